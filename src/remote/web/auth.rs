//! Authentication: one password, sessions, and limits on guessing.
//!
//! A session has a random cookie that scripts cannot read and that forms of other sites do not
//! carry, and a CSRF token that all our forms repeat. Sessions live in memory, so a restart ends
//! them. Guessing is limited per address and in total, with bounded memory.
//!
//! **Does not know:** what is requested, or the cluster's time: attempts are limited in real time.

use std::collections::{BTreeMap, VecDeque};
use std::net::IpAddr;
use std::time::Duration;

use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use ring::digest;
use ring::rand::{SecureRandom, SystemRandom};
use spot_backend::Secret;
use spot_io::address::Address;
use tokio::time::Instant;

/// The cookie's name.
const COOKIE: &str = "spot_session";
/// The most sessions; a new one replaces the one unused for longest.
const SESSIONS: usize = 32;
/// A session ends after this long without use …
const SESSION_IDLE_LIMIT: Duration = Duration::from_secs(7 * 24 * 3600);
/// … and always after this long.
const SESSION_LIFETIME: Duration = Duration::from_secs(30 * 24 * 3600);

/// How many addresses with failed attempts are remembered; the oldest is dropped first.
const GUESSERS: usize = 64;
/// After this many wrong passwords, an address has to wait before each further attempt.
const FREE_GUESSES: u32 = 5;
/// The wait starts at this length and doubles with each further wrong password …
const FIRST_WAIT: Duration = Duration::from_secs(5);
/// … up to this limit.
const LONGEST_WAIT: Duration = Duration::from_secs(900);
/// The most failed attempts of all addresses within [`TOTAL_FAILURES_WITHIN`]. This limits
/// attackers who have many addresses.
const TOTAL_FAILURES: usize = 60;
const TOTAL_FAILURES_WITHIN: Duration = Duration::from_secs(600);

/// The longest name that can be given at the login.
const NAME_CHARACTERS: usize = 40;

/// Domains that cannot be registered on the internet, so no foreign site can use them.
const HOME_DOMAINS: [&str; 6] =
    [".local", ".lan", ".home", ".home.arpa", ".internal", ".localhost"];

/// Whether a request's `Host` is one of our names.
pub(super) fn is_own_host(host: &str, names: &[String]) -> bool {
    let Some(Address { host: name, .. }) = Address::parse(host) else { return false };
    let at_home = || HOME_DOMAINS.iter().any(|domain| name.ends_with(domain));
    name.parse::<IpAddr>().is_ok() || !name.contains('.') || at_home() || names.contains(&name)
}

/// Whether a form came from our own page. Every browser sends the origin of a form.
///
/// nginx omits the port from its `$host`. Then `Sec-Fetch-Site` tells another port of the same
/// machine from ours; browsers send it only over TLS and to this machine itself. Without that
/// header, the CSRF token of the form still keeps other sites out.
pub(super) fn is_same_origin(headers: &HeaderMap) -> bool {
    let text = |name| headers.get(name).and_then(|value| value.to_str().ok());
    // Browsers omit the usual port, and a proxy may add it.
    let Some(origin) = text(header::ORIGIN).and_then(Address::of_url) else { return false };
    let Some(requested) = text(header::HOST).and_then(Address::parse) else { return false };
    let site = headers.get("sec-fetch-site");
    origin.host == requested.host
        && (requested.port.is_none() || requested.port == origin.port)
        && site.is_none_or(|site| site == "same-origin")
}

/// The secret in `Authorization: Bearer …`; the scheme may be written in any case (RFC 9110).
pub(super) fn bearer(headers: &HeaderMap) -> Option<&str> {
    // A password may contain more than ASCII.
    let value = std::str::from_utf8(headers.get(header::AUTHORIZATION)?.as_bytes()).ok()?;
    let (scheme, secret) = value.split_once(' ')?;
    scheme.eq_ignore_ascii_case("bearer").then(|| secret.trim())
}

/// The answer to an unauthorised request, with the header that RFC 9110 demands.
pub(super) fn unauthorised(body: impl IntoResponse) -> Response {
    let challenge = [(header::WWW_AUTHENTICATE, "Bearer realm=\"spot\"")];
    (StatusCode::UNAUTHORIZED, challenge, body).into_response()
}

/// Whether `from` is a proxy that `spot.yaml` names.
pub(super) fn trusted(proxies: &[IpAddr], from: IpAddr) -> bool {
    proxies.contains(&from.to_canonical())
}

/// The client of a trusted proxy. Each proxy appends the address of its client to
/// `X-Forwarded-For`, so the last entry that is not a trusted proxy counts: the client may have
/// invented the ones before it.
pub(super) fn forwarded_client(
    headers: &HeaderMap,
    from: IpAddr,
    proxies: &[IpAddr],
) -> Option<IpAddr> {
    if !trusted(proxies, from) {
        return None;
    }

    let mut chain: Vec<&str> = headers
        .get_all("x-forwarded-for")
        .iter()
        .filter_map(|value| value.to_str().ok())
        .flat_map(|value| value.split(','))
        .map(str::trim)
        .collect();
    while let Some(last) = chain.pop() {
        let last: IpAddr = last.parse().ok()?;
        if !trusted(proxies, last) {
            return Some(last);
        }
    }
    None
}

/// One login.
#[derive(Clone, Debug)]
pub(super) struct Session {
    /// The hash of the cookie; the cookie itself is not stored.
    fingerprint: Vec<u8>,
    /// The CSRF token that every form repeats.
    pub form: String,
    /// The user's name in the journal.
    pub by: String,
    began: Instant,
    used: Instant,
}

/// Why a login was refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LoginRefusal {
    /// The password is wrong.
    Wrong,
    /// Too many failed attempts; the remaining wait.
    LockedOut(Duration),
}

#[derive(Clone, Copy, Debug)]
struct LoginAttempts {
    wrong: u32,
    last: Instant,
}

/// Sessions and attempts.
#[derive(Debug, Default)]
pub(super) struct Authenticator {
    sessions: Vec<Session>,
    guesses: BTreeMap<IpAddr, LoginAttempts>,
    /// The times of the latest failed attempts of all addresses, the oldest first.
    latest_failures: VecDeque<Instant>,
}

impl Authenticator {
    /// Checks one login attempt.
    pub(super) fn check_login(
        &mut self,
        password: &Secret,
        given: &str,
        from: IpAddr,
        now: Instant,
    ) -> Result<(), LoginRefusal> {
        let from = network(from);
        let wait = self.wait(from, now);
        if !wait.is_zero() {
            return Err(LoginRefusal::LockedOut(wait));
        }

        if password.is(given) {
            self.guesses.remove(&from);
            return Ok(());
        }
        self.record_failure(from, now);
        Err(LoginRefusal::Wrong)
    }

    fn wait(&self, from: IpAddr, now: Instant) -> Duration {
        let wait_of_address = self.guesses.get(&from).map_or(Duration::ZERO, |guesses| {
            (guesses.last + wait_after(guesses.wrong)).saturating_duration_since(now)
        });

        let is_recent = |at: &&Instant| now.saturating_duration_since(**at) < TOTAL_FAILURES_WITHIN;
        let recent_failures = self.latest_failures.iter().filter(is_recent).count();
        let wait_of_all = match self.latest_failures.front() {
            Some(oldest) if recent_failures >= TOTAL_FAILURES => {
                (*oldest + TOTAL_FAILURES_WITHIN).saturating_duration_since(now)
            }
            Some(_) | None => Duration::ZERO,
        };

        wait_of_address.max(wait_of_all)
    }

    fn record_failure(&mut self, from: IpAddr, now: Instant) {
        if !self.guesses.contains_key(&from) && self.guesses.len() >= GUESSERS {
            let oldest = self.guesses.iter().min_by_key(|(_, guesses)| guesses.last);
            if let Some((&oldest, _)) = oldest {
                self.guesses.remove(&oldest);
            }
        }

        let guesses = self.guesses.entry(from).or_insert(LoginAttempts { wrong: 0, last: now });
        guesses.wrong = guesses.wrong.saturating_add(1);
        guesses.last = now;

        self.latest_failures.push_back(now);
        while self.latest_failures.len() > TOTAL_FAILURES {
            self.latest_failures.pop_front();
        }
    }

    /// Begins a session for a user who gave this `name`; returns the value of the cookie.
    pub(super) fn begin(&mut self, name: &str, now: Instant) -> String {
        if self.sessions.len() >= SESSIONS {
            let oldest = self.sessions.iter().enumerate().min_by_key(|(_, session)| session.used);
            if let Some((index, _)) = oldest {
                self.sessions.remove(index);
            }
        }

        let cookie = random();
        let form = random();
        let session = Session {
            fingerprint: fingerprint(&cookie),
            form,
            by: journal_name(name),
            began: now,
            used: now,
        };
        self.sessions.push(session);
        cookie
    }

    /// The session of a request.
    pub(super) fn session(&mut self, headers: &HeaderMap, now: Instant) -> Option<Session> {
        self.sessions.retain(|session| {
            let age = now.saturating_duration_since(session.began);
            let unused = now.saturating_duration_since(session.used);
            age < SESSION_LIFETIME && unused < SESSION_IDLE_LIMIT
        });

        let fingerprint = fingerprint(cookie(headers)?);
        let session =
            self.sessions.iter_mut().find(|session| session.fingerprint == fingerprint)?;
        session.used = now;
        Some(session.clone())
    }

    pub(super) fn end(&mut self, session: &Session) {
        self.sessions.retain(|other| other.fingerprint != session.fingerprint);
    }
}

/// How long an address must wait after so many wrong passwords.
fn wait_after(wrong_passwords: u32) -> Duration {
    let Some(doublings) = wrong_passwords.checked_sub(FREE_GUESSES) else { return Duration::ZERO };
    (FIRST_WAIT * 2_u32.saturating_pow(doublings.min(16))).min(LONGEST_WAIT)
}

impl Session {
    /// Whether a form contains the token of this session.
    pub(super) fn has_token(&self, form: &str) -> bool {
        fingerprint(form) == fingerprint(&self.form)
    }
}

/// The cookie to set. `Secure` if a proxy reports that the browser uses TLS; without TLS the
/// browser would not send such a cookie back.
pub(super) fn set_cookie(value: &str, headers: &HeaderMap) -> String {
    let tls = headers.get("x-forwarded-proto").is_some_and(|value| value == "https");
    let secure = if tls { "; Secure" } else { "" };
    let age = if value.is_empty() { 0 } else { SESSION_LIFETIME.as_secs() };
    format!("{COOKIE}={value}; Path=/; HttpOnly; SameSite=Strict; Max-Age={age}{secure}")
}

fn cookie(headers: &HeaderMap) -> Option<&str> {
    headers
        .get_all(header::COOKIE)
        .iter()
        .filter_map(|value| value.to_str().ok())
        .flat_map(|value| value.split(';'))
        .find_map(|pair| pair.trim().strip_prefix(COOKIE)?.strip_prefix('='))
}

/// A hash: the time to compare two hashes reveals nothing about their input.
fn fingerprint(text: &str) -> Vec<u8> {
    digest::digest(&digest::SHA256, text.as_bytes()).as_ref().to_vec()
}

fn random() -> String {
    let mut bytes = [0; 32];
    SystemRandom::new().fill(&mut bytes).expect("the system has random numbers");
    hex::encode(bytes)
}

/// The name for the journal. It is marked as typed at the login, because all users share one
/// password and can give any name.
fn journal_name(name: &str) -> String {
    let clean: String = name
        .chars()
        .filter(|c| !spot_planner::status::needs_escape(*c))
        .take(NAME_CHARACTERS)
        .collect();
    spot_messages::web_user::recorded(clean.trim())
}

/// The address under which attempts are counted. For IPv6 that is the /64, because the owner of one
/// address controls all of it.
fn network(address: IpAddr) -> IpAddr {
    match address {
        IpAddr::V4(_) => address,
        IpAddr::V6(six) => match six.to_ipv4_mapped() {
            Some(four) => four.into(),
            None => {
                let mut segments = six.segments();
                segments[4..].fill(0);
                IpAddr::from(segments)
            }
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(seconds: u64) -> Instant {
        static BEGAN: std::sync::OnceLock<Instant> = std::sync::OnceLock::new();
        *BEGAN.get_or_init(crate::web::real_time::now) + Duration::from_secs(seconds)
    }

    fn headers(pairs: &[(&'static str, &str)]) -> HeaderMap {
        pairs
            .iter()
            .map(|(name, text)| {
                (header::HeaderName::from_static(name), text.parse().expect("a header's value"))
            })
            .collect()
    }

    const HOME: IpAddr = IpAddr::V4(std::net::Ipv4Addr::new(192, 168, 1, 20));

    #[test]
    fn guessing_is_slowed_down_and_a_correct_login_after_a_typo_is_not() {
        let password = Secret::new("correct horse");
        let mut auth = Authenticator::default();

        for _ in 0..4 {
            assert_eq!(auth.check_login(&password, "wrong", HOME, at(0)), Err(LoginRefusal::Wrong));
        }
        assert_eq!(auth.check_login(&password, "correct horse", HOME, at(0)), Ok(()));

        for _ in 0..5 {
            assert_eq!(auth.check_login(&password, "wrong", HOME, at(1)), Err(LoginRefusal::Wrong));
        }
        let waits = |seconds| Err(LoginRefusal::LockedOut(Duration::from_secs(seconds)));
        // During the wait even the right password is refused, so that the answer reveals nothing.
        assert_eq!(auth.check_login(&password, "correct horse", HOME, at(1)), waits(5));
        assert_eq!(auth.check_login(&password, "wrong", HOME, at(6)), Err(LoginRefusal::Wrong));
        assert_eq!(auth.check_login(&password, "wrong", HOME, at(6)), waits(10));

        // Other addresses do not have to wait.
        let other = "192.168.1.21".parse().unwrap();
        assert_eq!(auth.check_login(&password, "correct horse", other, at(6)), Ok(()));

        for guess in 0..20 {
            let at = at(1_000 * (guess + 1));
            assert_eq!(auth.check_login(&password, "wrong", HOME, at), Err(LoginRefusal::Wrong));
        }
        assert_eq!(auth.check_login(&password, "correct horse", HOME, at(20_000)), waits(900));
    }

    #[test]
    fn many_addresses_give_no_advantage_in_guessing() {
        let password = Secret::new("correct horse");
        let mut auth = Authenticator::default();
        let address = |n: u16| IpAddr::from([0x2001, 0xdb8, 0, n, 0, 0, 0, 1]);

        let guessed = (0..1_000)
            .filter(|n| {
                auth.check_login(&password, "wrong", address(*n), at(0)) == Err(LoginRefusal::Wrong)
            })
            .count();
        assert_eq!(guessed, TOTAL_FAILURES);

        for n in 0..1_000 {
            auth.record_failure(network(address(n)), at(u64::from(n)));
        }
        assert!(auth.guesses.len() <= GUESSERS && auth.latest_failures.len() <= TOTAL_FAILURES);

        let neighbour = "2001:db8:0:999::beef".parse().unwrap();
        assert_eq!(network(neighbour), network("2001:db8:0:999::1".parse().unwrap()));
    }

    #[test]
    fn sessions_end_by_logout_inactivity_and_age_and_are_limited() {
        let mut auth = Authenticator::default();
        let first = auth.begin("anna\u{202e}", at(0));
        let with = |cookie: &str| headers(&[("cookie", &format!("a=b; {COOKIE}={cookie}"))]);

        let session = auth.session(&with(&first), at(1)).expect("it was just begun");
        assert_eq!(session.by, "anna (at the page)");
        assert!(
            session.has_token(&session.form)
                && !session.has_token("")
                && !session.has_token(&first)
        );
        assert!(auth.session(&with("other"), at(1)).is_none());
        assert!(auth.session(&headers(&[]), at(1)).is_none());

        auth.end(&session);
        assert!(auth.session(&with(&first), at(2)).is_none());

        let day = 24 * 3600;
        let second = auth.begin("", at(0));
        assert!(auth.session(&with(&second), at(8 * day)).is_none(), "not used for a week");

        let third = auth.begin("", at(0));
        for days in 0..30 {
            assert!(auth.session(&with(&third), at(days * day)).is_some(), "{days}");
        }
        assert!(auth.session(&with(&third), at(30 * day)).is_none(), "a month old");

        for n in 0..100 {
            auth.begin("", at(n));
        }
        assert_eq!(auth.sessions.len(), SESSIONS);
    }

    #[test]
    fn only_private_host_names_are_accepted() {
        let names = ["spot.example.org".to_owned()];
        for (host, ours) in [
            ("127.0.0.1:8010", true),
            ("[fe80::1]:8010", true),
            ("localhost:8010", true),
            ("pve1", true),
            ("pve1.lan:8010", true),
            ("SPOT.example.org", true),
            ("evil.example.org", false),
            ("127.0.0.1.evil.example.org:8010", false),
            ("spot.example.org.evil.net", false),
        ] {
            assert_eq!(is_own_host(host, &names), ours, "{host}");
        }
    }

    #[test]
    fn only_the_last_address_added_by_a_trusted_proxy_counts() {
        let proxy: IpAddr = "127.0.0.1".parse().unwrap();
        let other: IpAddr = "192.168.1.9".parse().unwrap();
        let client_of = |from, forwarded: &str| {
            forwarded_client(&headers(&[("x-forwarded-for", forwarded)]), from, &[proxy, other])
                .map(|address| address.to_string())
                .unwrap_or_default()
        };

        assert_eq!(client_of(proxy, "192.168.1.20"), "192.168.1.20");
        assert_eq!(
            client_of(proxy, "10.0.0.1, 192.168.1.20"),
            "192.168.1.20",
            "the rest is made up"
        );
        assert_eq!(
            client_of(proxy, "192.168.1.20, 192.168.1.9"),
            "192.168.1.20",
            "one behind the other"
        );
        assert_eq!(client_of("::ffff:127.0.0.1".parse().unwrap(), "fd00::7"), "fd00::7");
        for odd in ["", "nobody", "192.168.1.20, unknown", "127.0.0.1"] {
            assert_eq!(client_of(proxy, odd), "", "{odd}: then it counts for the proxy itself");
        }
        assert_eq!(client_of(HOME, "10.0.0.1"), "", "a stranger says for whom it asks");
        assert_eq!(forwarded_client(&headers(&[]), proxy, &[proxy]), None);
    }

    #[test]
    fn a_form_of_another_site_is_refused() {
        for (origin, host, site, ours) in [
            ("http://pve1:8010", "pve1:8010", "same-origin", true),
            ("http://pve1:8010", "pve1:8010", "", true),
            ("http://[fd00::7]:8010", "[fd00::7]:8010", "", true),
            ("http://[fd00::7]", "[fd00::7]", "", true),
            ("https://spot.example.org", "spot.example.org", "same-origin", true),
            ("http://pve1:8010", "pve1:8010", "cross-site", false),
            ("http://pve1:9000", "pve1:8010", "same-site", false),
            ("http://pve1:9000", "pve1:8010", "", false),
            ("null", "pve1:8010", "same-origin", false),
            // nginx with `Host $host`, …
            ("https://spot.lan:8443", "spot.lan", "same-origin", true),
            ("https://spot.lan:8443", "spot.lan", "same-site", false),
            ("https://other.lan:8443", "spot.lan", "same-origin", false),
            ("http://spot.lan:8080", "spot.lan", "", true),
            ("http://other.lan:8080", "spot.lan", "", false),
            // … and with `Host $host:$server_port`.
            ("https://spot.lan", "spot.lan:443", "same-origin", true),
            ("http://spot.lan", "spot.lan:80", "", true),
            ("http://spot.lan", "spot.lan:443", "", false),
        ] {
            let mut sent = headers(&[("origin", origin), ("host", host)]);
            if !site.is_empty() {
                sent.insert("sec-fetch-site", site.parse().unwrap());
            }
            assert_eq!(is_same_origin(&sent), ours, "{origin} {host} {site}");
        }

        assert!(!is_same_origin(&headers(&[("host", "pve1:8010")])), "no browser sends none");
    }

    #[test]
    fn the_cookie_is_inaccessible_to_scripts_and_other_sites() {
        let plain = set_cookie("abc", &headers(&[]));
        assert!(plain.contains("HttpOnly; SameSite=Strict") && !plain.contains("Secure"));
        assert!(set_cookie("abc", &headers(&[("x-forwarded-proto", "https")])).ends_with("Secure"));
        assert!(set_cookie("", &headers(&[])).contains("Max-Age=0"));
        assert_eq!(format!("{:?}", Secret::new("secret")), "Secret(not shown)");
    }

    proptest::proptest! {
        #![proptest_config(proptest::prelude::ProptestConfig {
            failure_persistence: None,
            ..proptest::prelude::ProptestConfig::with_cases(20_000)
        })]
        #[test]
        fn request_headers_neither_log_in_nor_set_the_client_address(
            names in proptest::collection::vec(0usize..8, 0..8),
            values in proptest::collection::vec(
                "[ -~]{0,20}|spot=[0-9a-f;= ]{0,70}|([0-9a-f.:]{1,16},? ?){1,4}|https://[a-z]{1,9}",
                8,
            ),
        ) {
            const NAMES: [&str; 8] = [
                "cookie", "host", "origin", "sec-fetch-site", "x-forwarded-for",
                "x-forwarded-proto", "authorization", "forwarded",
            ];
            let pairs: Vec<(&'static str, &str)> = names
                .iter()
                .zip(&values)
                .map(|(name, value)| (NAMES[*name], value.as_str()))
                .collect();
            let headers = headers(&pairs);

            assert!(Authenticator::default().session(&headers, at(0)).is_none());
            assert_eq!(forwarded_client(&headers, HOME, &[]), None);
            let client = forwarded_client(&headers, HOME, &[HOME]);
            assert!(client.is_none_or(|address| address != HOME));
            assert!(!is_same_origin(&headers) || headers.contains_key(header::ORIGIN));
            assert!(!set_cookie("abc", &headers).contains(['\r', '\n']));
        }
    }
}
