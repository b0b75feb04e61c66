//! Reads the signals of `spot.yaml` regularly, over HTTP, from a NUT server or at a TCP port.
//!
//! Each signal is read by its own task, and turns never wait for it.

mod http;
mod json;
mod limits;
mod list;
mod nut;
mod port;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan};
use serde_json_path::JsonPath;
use spot_backend::{Clock, Secret, WorkGuard};
use spot_model::{Period, SignalReading, SignalValues};
use spot_net::Fingerprint;
use tokio::sync::watch;

use self::limits::RateLimiter;
pub use self::list::ListFormat;

/// The default interval. Including the next turn, a host is woken within half a minute.
const EVERY: Duration = Duration::from_secs(10);
/// The default interval of a list. It can be long, because a list also gives the values until the
/// next read.
const LIST_EVERY: Duration = Duration::from_secs(15 * 60);
/// In the URL or the body of a list's request: it is sent for today and for tomorrow, in UTC.
pub const DATE: &str = "{date}";
/// The pause after a failed read; it doubles up to the interval. So one missed answer does not
/// leave a signal that is read once an hour unreadable for an hour.
const RETRY_DELAY: Duration = Duration::from_secs(5);
/// The time limit of a read.
const READ_TIMEOUT: Duration = Duration::from_secs(5);
/// Tariffs' servers are slow when tomorrow's prices appear, and nothing waits for a list.
const LIST_TIMEOUT: Duration = Duration::from_secs(20);
/// The longest value, because it appears in sentences and in the journal.
const LONGEST: usize = 60;
/// Placeholders that Home Assistant and others send in place of a value.
/// Prometheus sends `NaN` for 0/0.
const NO_VALUES: [&str; 5] = ["unavailable", "unknown", "none", "null", "nan"];

/// The source of one signal, and its interval.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignalSource {
    pub protocol: SignalProtocol,
    /// `None` unless the owner has chosen one.
    pub every: Option<Duration>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SignalProtocol {
    /// The JSON pointer leads to the value (RFC 6901); by default the whole answer is the value.
    Http(SignalRequest, Option<String>),
    /// The value is the number of matches in the answer.
    Count(SignalRequest, JsonPath),
    List(SignalRequest, ListFormat),
    Nut {
        server: String,
        port: u16,
        ups: String,
        variable: String,
    },
    /// `open` if this TCP port accepts connections, else `closed`.
    Port {
        server: String,
        port: u16,
    },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignalRequest {
    /// A secret, because some URLs contain a key.
    pub url: Secret,
    /// Sent as a bearer token.
    pub token: Option<Secret>,
    /// Further headers by their names. A value is often a key.
    pub headers: BTreeMap<String, Secret>,
    /// JSON to send by POST.
    pub post: Option<String>,
    /// The certificates that are accepted; without any, the system's CAs verify the server.
    pub pins: Vec<Fingerprint>,
}

impl SignalSource {
    /// All possible values, if known.
    pub fn values(&self) -> Option<Vec<String>> {
        match &self.protocol {
            SignalProtocol::Nut { variable, .. } => nut::values(variable),
            SignalProtocol::Port { .. } => Some(vec![port::OPEN.into(), port::CLOSED.into()]),
            SignalProtocol::Http(..) | SignalProtocol::Count(..) | SignalProtocol::List(..) => None,
        }
    }

    fn request(&self) -> Option<&SignalRequest> {
        match &self.protocol {
            SignalProtocol::Http(request, _)
            | SignalProtocol::Count(request, _)
            | SignalProtocol::List(request, _) => Some(request),
            SignalProtocol::Nut { .. } | SignalProtocol::Port { .. } => None,
        }
    }

    /// The time between two reads that succeed.
    fn interval(&self) -> Duration {
        if let Some(every) = self.every {
            return every;
        }
        if let Some(public_server) = self.request().and_then(limits::limit_for) {
            return public_server.every;
        }
        if matches!(self.protocol, SignalProtocol::List(..)) { LIST_EVERY } else { EVERY }
    }

    /// The pause after a read, with the number of reads that have failed since the last value.
    fn pause(&self, failures: u32) -> Duration {
        if failures == 0 {
            return self.interval();
        }
        let doublings = (failures - 1).min(16);
        RETRY_DELAY.saturating_mul(1 << doublings).min(self.interval())
    }
}

/// Reads every source until the service ends, and passes each result to `note`. A `paused` signal
/// is not read, and is read at once when its pause ends.
pub fn follow<C: Clock + Clone>(
    sources: &BTreeMap<String, SignalSource>,
    clock: &C,
    paused: &watch::Receiver<BTreeSet<String>>,
    note: impl Fn(&str, SignalReading) + Clone + 'static,
) {
    let limiter = RateLimiter::default();
    for (name, source) in sources.clone() {
        let clock = clock.clone();
        let note = note.clone();
        let limiter = limiter.clone();
        let mut paused = paused.clone();

        tokio::task::spawn_local(async move {
            let mut failures = 0;
            while paused.wait_for(|names| !names.contains(&name)).await.is_ok() {
                // Now, or later if the rate limit of a public server requires it.
                let read_at = limiter.reserve(source.request(), clock.now().monotonic);
                let _rested = clock.sleep_until(read_at, WorkGuard::untracked()).await;

                let value = logged_read(&name, &source, clock.now().civil).await;
                failures = if value.is_ok() { 0 } else { failures + 1 };
                note(&name, SignalReading { at: clock.now().civil, value });

                let next = read_at + source.pause(failures);
                tokio::select! {
                    _rested = clock.sleep_until(next, WorkGuard::untracked()) => {}
                    _paused = paused.wait_for(|names| names.contains(&name)) => failures = 0,
                }
            }
        });
    }
}

/// Like [`read`], and writes the request to the debug log.
pub async fn logged_read(
    name: &str,
    source: &SignalSource,
    now: Timestamp,
) -> Result<SignalValues, String> {
    let describe = |values: &SignalValues| match values {
        SignalValues::One(value) => format!("value {value}"),
        SignalValues::List(periods) => format!("a list of length {}", periods.len()),
    };
    crate::request_log::logged("signal", name, read(source, now), describe).await
}

/// The current value or list of a signal, or why it cannot be read.
pub async fn read(source: &SignalSource, now: Timestamp) -> Result<SignalValues, String> {
    let exchange = async {
        let value = match &source.protocol {
            SignalProtocol::Http(request, json) => {
                http::value(&http::fetch(request).await?, json.as_deref())?
            }
            SignalProtocol::Count(request, path) => {
                json::count(&http::fetch(request).await?, path)?.to_string()
            }
            SignalProtocol::List(request, list) => {
                return periods(request, list, now).await.map(SignalValues::List);
            }
            SignalProtocol::Nut { server, port, ups, variable } => {
                nut::read(server, *port, ups, variable).await?
            }
            SignalProtocol::Port { server, port } => port::read(server, *port).await?,
        };
        checked_value(&value).map(SignalValues::One)
    };

    let within = if matches!(source.protocol, SignalProtocol::List(..)) {
        LIST_TIMEOUT
    } else {
        READ_TIMEOUT
    };
    tokio::time::timeout(within, exchange)
        .await
        .unwrap_or_else(|_| Err(format!("no response within {} s", within.as_secs())))
}

async fn periods(
    request: &SignalRequest,
    list: &ListFormat,
    now: Timestamp,
) -> Result<Vec<Period>, String> {
    let request_in = |days: i32| {
        let date = now.to_zoned(TimeZone::UTC).date().saturating_add(days.days()).to_string();
        let url = Secret::new(request.url.reveal().replace(DATE, &date));
        let post = request.post.as_ref().map(|post| post.replace(DATE, &date));
        SignalRequest { url, post, ..request.clone() }
    };

    let body = http::fetch(&request_in(0)).await?;
    let mut answers = vec![json::parse(&body, json::ALL_LEVELS)?];
    if request_in(1) != request_in(0) {
        // The source refuses tomorrow's list until it is published, so that failure is ignored.
        answers.extend(
            http::fetch(&request_in(1))
                .await
                .and_then(|body| json::parse(&body, json::ALL_LEVELS))
                .ok(),
        );
    }

    // GraphQL reports errors with the status 200, so the body may explain a missing list.
    list.periods(&answers).map_err(|why| match http::refusal(request, &body) {
        Some(explanation) => format!("{why}; the source says: {explanation}"),
        None => why,
    })
}

fn is_no_value(value: &str) -> bool {
    NO_VALUES.iter().any(|none| value.eq_ignore_ascii_case(none))
}

/// Checks that a value is short and printable.
fn checked_value(value: &str) -> Result<String, String> {
    let value = value.trim();
    if value.is_empty() {
        return Err("the response is empty".into());
    }
    if is_no_value(value) {
        return Err(format!("the source says `{value}`"));
    }
    if value.chars().count() > LONGEST || value.contains(char::is_control) {
        return Err("the response is a whole text; say by `json:` where its value stands".into());
    }
    Ok(value.to_owned())
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader, Write};
    use std::net::TcpListener;

    use super::*;

    /// Reads `protocol` from a loopback server that answers `answer`; also returns the request.
    fn from(
        answer: &str,
        protocol: impl FnOnce(u16) -> SignalProtocol,
    ) -> (Result<String, String>, String) {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let protocol = protocol(listener.local_addr().unwrap().port());
        let answer = answer.to_owned();
        let server = std::thread::spawn(move || {
            let (mut peer, _) = listener.accept().unwrap();
            let mut asked = String::new();
            let mut lines = BufReader::new(peer.try_clone().unwrap());
            // An HTTP request ends with an empty line, a NUT request is a single line.
            while lines.read_line(&mut asked).unwrap() > 0
                && !asked.ends_with("\r\n\r\n")
                && asked.contains("HTTP")
            {}
            peer.write_all(answer.as_bytes()).unwrap();
            asked
        });

        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        let source = SignalSource { protocol, every: None };
        let value = runtime.block_on(read(&source, Timestamp::UNIX_EPOCH)).map(|read| match read {
            SignalValues::One(value) => value,
            SignalValues::List(list) => panic!("{list:?}"),
        });
        (value, server.join().unwrap())
    }

    fn get(url: &str, token: Option<&str>, json: Option<&str>) -> SignalProtocol {
        let url = Secret::new(url);
        let token = token.map(Secret::new);
        let request =
            SignalRequest { url, token, headers: BTreeMap::new(), post: None, pins: Vec::new() };
        SignalProtocol::Http(request, json.map(str::to_owned))
    }

    #[test]
    fn sessions_with_long_play_queues_are_read_up_to_the_size_limit() {
        let too_large = Err("the response is larger than 16 MiB".to_owned());
        for (length, expected) in [(2 << 20, Ok("1".to_owned())), ((16 << 20) + 1, too_large)] {
            let (start, end) = (r#"[{"NowPlayingQueue": ""#, r#""}]"#);
            let body = [start, &"x".repeat(length - start.len() - end.len()), end].concat();
            let answer = format!("HTTP/1.1 200 OK\r\ncontent-length: {length}\r\n\r\n{body}");
            let sessions = |port| get(&format!("http://127.0.0.1:{port}/Sessions"), None, None);
            assert_eq!(from(&answer, sessions).0, expected);
        }
    }

    #[test]
    fn a_value_is_read_over_http() {
        for (status, body, json, value) in [
            ("200 OK", r#"{"total_count": 3, "jobs": []}"#, Some("/total_count"), Ok("3")),
            ("200 OK", r#"{"state": "0.1799", "a": 1}"#, Some("/state"), Ok("0.1799")),
            ("200 OK", "42\n", None, Ok("42")),
            ("200 OK", r#"{"state": "unavailable"}"#, Some("/state"), Err("says `unavailable`")),
            ("200 OK", r#"{"state": 1}"#, Some("/stat"), Err("nothing at `/stat`")),
            ("200 OK", "<html>", Some("/state"), Err("not valid JSON")),
            ("200 OK", "{\n\"a\": 0,32}", Some("/a"), Err("at line 2 column 8")),
            ("200 OK", "NaN", None, Err("says `NaN`")),
            ("401 Unauthorized", "", Some("/state"), Err("401")),
            ("404 Not Found", r#"{"message": "Entity not found."}"#, None, Err("Entity not found")),
            ("302 Found", "", Some("/state"), Err("302")),
            ("307 Moved\r\nlocation: https://plug/api", "", None, Err("leads to https://plug")),
        ] {
            let length = body.len();
            let answer = format!("HTTP/1.1 {status}\r\ncontent-length: {length}\r\n\r\n{body}");
            let (read, asked) = from(&answer, |port| {
                get(&format!("http://127.0.0.1:{port}/api?key=hunter2"), Some("a-token"), json)
            });

            assert!(asked.starts_with("GET /api?key=hunter2 HTTP/1.1"), "{asked}");
            assert!(asked.to_lowercase().contains("authorization: bearer a-token"), "{asked}");
            match value {
                Ok(value) => assert_eq!(read.as_deref(), Ok(value), "{body}"),
                Err(why) => assert!(read.as_ref().unwrap_err().contains(why), "{read:?}"),
            }
        }
    }

    #[test]
    fn the_matches_of_a_path_are_counted() {
        let sessions = r#"[{"Client": "Web"}, {"NowPlayingItem": {}, "PlayState": {"IsPaused": true}},
            {"NowPlayingItem": {}, "PlayState": {"IsPaused": false}}]"#;
        for (body, path, count) in [
            (sessions, "$[?@.NowPlayingItem]", Ok("2")),
            (sessions, "$[?@.NowPlayingItem && @.PlayState.IsPaused == false]", Ok("1")),
            (r#"{"MediaContainer": {"size": 0}}"#, "$.MediaContainer.Metadata[*]", Ok("0")),
            (r#"{"models": [{"name": "llama"}]}"#, "$.models[*]", Ok("1")),
            ("<MediaContainer/>", "$.MediaContainer.Metadata[*]", Err("not valid JSON")),
        ] {
            let answer = format!("HTTP/1.1 200 OK\r\ncontent-length: {}\r\n\r\n{body}", body.len());
            let (read, _) = from(&answer, |port| {
                let url = Secret::new(format!("http://127.0.0.1:{port}/"));
                let request = SignalRequest {
                    url,
                    token: None,
                    headers: BTreeMap::new(),
                    post: None,
                    pins: Vec::new(),
                };
                SignalProtocol::Count(request, JsonPath::parse(path).unwrap())
            });

            match count {
                Ok(count) => assert_eq!(read.as_deref(), Ok(count), "{path}"),
                Err(why) => assert!(read.as_ref().unwrap_err().contains(why), "{read:?}"),
            }
        }
    }

    #[test]
    fn a_paused_signal_is_read_only_when_its_pause_ends() {
        let unused = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let protocol = get(&format!("http://{unused}/"), None, None);
        let source = SignalSource { protocol, every: Some(Duration::from_hours(1)) };
        let sources = ["a-guest", "b-other"].map(|name| (name.to_owned(), source.clone())).into();
        let paused = watch::Sender::new(BTreeSet::from(["a-guest".to_owned()]));
        let (note, mut noted) = tokio::sync::mpsc::unbounded_channel();

        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        tokio::task::LocalSet::new().block_on(&runtime, async {
            let clock = spot_backend::RealClock::trusted();
            follow(&sources, &clock, &paused.subscribe(), move |name, _| {
                note.send(name.to_owned()).unwrap();
            });
            assert_eq!(noted.recv().await.unwrap(), "b-other");
            assert!(noted.is_empty());

            paused.send_replace(BTreeSet::new());
            while noted.recv().await.unwrap() != "a-guest" {}
        });
    }

    #[test]
    fn a_failed_read_is_repeated_soon_and_public_servers_are_spared() {
        let source = |url: &str, token: Option<&str>, every| SignalSource {
            protocol: get(url, token, None),
            every,
        };
        let hour = Duration::from_secs(3_600);
        let github = "https://api.github.com/repos/a/b";
        let awattar = "https://api.awattar.at/v1/marketdata";

        for (source, seconds) in [
            (source("http://192.168.1.5:8123/api", None, None), [10, 5, 10, 10]),
            (source("http://192.168.1.5:8123/api", None, Some(hour)), [3_600, 5, 10, 20]),
            (source(github, None, None), [300, 5, 10, 20]),
            (source(github, Some("token"), None), [10, 5, 10, 10]),
            (source(awattar, None, None), [1_200, 5, 10, 20]),
            (source(awattar, None, Some(hour / 4)), [900, 5, 10, 20]),
            (source(github, None, Some(EVERY)), [10, 5, 10, 10]),
        ] {
            let pauses = [0, 1, 2, 3].map(|failures| source.pause(failures).as_secs());
            assert_eq!(pauses, seconds, "{source:?}");
            assert_eq!(source.pause(u32::MAX), source.pause(0), "it is given up only for so long");
        }
    }

    #[test]
    fn a_value_is_read_from_a_nut_server() {
        for (answer, variable, value) in [
            ("VAR ups ups.status \"OL CHRG\"\n", "ups.status", Ok("online")),
            ("VAR ups ups.status \"OB DISCHRG LB\"\n", "ups.status", Ok("battery")),
            ("VAR ups ups.status \"OB CAL DISCHRG\"\n", "ups.status", Ok("online")),
            ("VAR ups ups.status \"OB CAL LB FSD\"\n", "ups.status", Ok("battery")),
            ("VAR ups ups.status \"BYPASS\"\n", "ups.status", Ok("online")),
            ("VAR ups ups.status \"OFF\"\n", "ups.status", Err("neither OL nor OB")),
            ("VAR ups battery.charge \"87\"\n", "battery.charge", Ok("87")),
            ("ERR DATA-STALE\n", "ups.status", Err("driver")),
            ("ERR UNKNOWN-UPS\n", "ups.status", Err("no UPS `ups`")),
            ("", "ups.status", Err("closed")),
        ] {
            let (read, asked) = from(answer, |port| SignalProtocol::Nut {
                server: "127.0.0.1".into(),
                port,
                ups: "ups".into(),
                variable: variable.into(),
            });

            assert_eq!(asked, format!("GET VAR ups {variable}\n"));
            match value {
                Ok(value) => assert_eq!(read.as_deref(), Ok(value), "{answer}"),
                Err(why) => assert!(read.as_ref().unwrap_err().contains(why), "{read:?}"),
            }
        }
    }

    #[test]
    fn an_explanation_that_repeats_a_secret_is_not_shown() {
        for (explanation, shown) in
            [("no key hunter2 here", "no key … here"), ("a-token is too old", "… is too old")]
        {
            let answer = format!(
                "HTTP/1.1 403 Forbidden\r\ncontent-length: {}\r\n\r\n{explanation}",
                explanation.len()
            );
            let (read, _) = from(&answer, |port| {
                get(&format!("http://127.0.0.1:{port}/api?key=hunter2"), Some("a-token"), None)
            });

            assert_eq!(
                read.unwrap_err(),
                format!("the source responds with 403 Forbidden: {shown}")
            );
        }
    }

    #[test]
    fn errors_of_a_signal_do_not_contain_its_url() {
        let unused = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let protocol = get(&format!("http://{unused}/api?key=hunter2"), None, None);
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        let why = runtime
            .block_on(read(&SignalSource { protocol, every: None }, Timestamp::UNIX_EPOCH))
            .unwrap_err();
        assert!(!why.contains("hunter2") && why.contains("refused"), "{why}");
    }
}
