//! Converts the tree of `spot.yaml` to a [`Config`] and collects every fault.
//!
//! The file is read key by key, with the same reader as policies. Each key has its own function,
//! which reports a fault with its remedy and continues, so that the owner can fix everything in one
//! go.

mod doors;
mod hooks;
mod machines;
mod page;
mod policies;
mod signals;
mod tokens;

mod home_assistant;
mod notices;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use nix::unistd::{Uid, User};
use spot_io::policy_source::PolicyOrigin;
use spot_model::{Here, HostName, Mode, Vmid};
use spot_planner::status::Price;
use spot_policy::scalars;
use spot_pve::{Access, ApiAddress, Fingerprint, Secret, Trust};
use spot_yaml::diagnostic::Diagnostic;
use spot_yaml::reader::{self, Fields, Located, nearest};
use spot_yaml::yaml::Value;

use super::keys::{self, Section};
use super::{
    BusyCheck, CheckMethod, Config, DEFAULT_POLICIES, DEFAULT_SOCKET, DEFAULT_STATE, DeadMan,
    address, bare_token, credential, secret_of, text_of,
};

/// Parses the keys of `spot.yaml`.
pub struct ConfigReader<'f> {
    read: reader::Reader<'f>,
    /// The base of relative paths.
    folder: PathBuf,
    warnings: Vec<(String, String)>,
    /// Whether secrets are not read.
    secretless: bool,
    /// By the path of its key, each secret that was looked for; `None` if it could not be read.
    pub secrets: BTreeMap<String, Option<Secret>>,
}

/// The placeholder for a secret that was not read; longer than any required minimum.
const UNREAD: &str = "----------------------------------------------------------------";
const UNREAD_URL: &str = "https://unread.invalid/unread";

/// Longer currencies would not fit in tables.
pub const LONGEST_CURRENCY: usize = 8;
/// The maximum duration of a check; later answers would be too old for a power-off.
const MAX_CHECK_TIMEOUT: Duration = Duration::from_secs(30);

const HOSTS_HELP: &str = "list the address of each host, such as `host1: { url: \
                          \"https://192.168.1.11:8006\", pins: [\"AB:CD:…\"] }`";
const TOKEN_HELP: &str = "write `token: { id: \"spot@pve!spot\", file: token }`; make one with `pveum \
                          user token add spot@pve spot`";

/// The entries of a mapping that have a value, by key.
type MappingEntries<'n> = BTreeMap<&'n str, Located<'n>>;

impl<'f> ConfigReader<'f> {
    pub fn new(text: &'f str, folder: PathBuf, secretless: bool) -> ConfigReader<'f> {
        let read = reader::Reader::without_values("spot.yaml", text);
        ConfigReader { read, folder, warnings: Vec::new(), secretless, secrets: BTreeMap::new() }
    }

    /// Sorted by position, without duplicates.
    pub fn faults(self) -> Vec<Diagnostic> {
        let mut faults = self.read.faults;
        faults.sort_by(|left, right| {
            (left.span.start, &left.message).cmp(&(right.span.start, &right.message))
        });
        faults.dedup();
        faults
    }

    /// Reports a fault at a key, in one sentence with its remedy.
    fn fault<T>(&mut self, at: &Located<'_>, why: impl Into<String>) -> Option<T> {
        self.read.error(&at.key_place(), why, "");
        None
    }

    /// A mapping that allows only the keys of `section`.
    fn entries<'n>(&mut self, at: &Located<'n>, section: &Section) -> Option<MappingEntries<'n>> {
        let fields = self.read.fields(at, &section.names())?;
        Some(self.values(&fields))
    }

    fn values<'n>(&mut self, fields: &Fields<'n>) -> MappingEntries<'n> {
        let keys = fields.all().map(|(key, _)| key);
        keys.filter_map(|key| Some((key, fields.get(&mut self.read, key)?))).collect()
    }

    fn text<'n>(&mut self, at: &Located<'n>) -> Option<&'n str> {
        self.read.word(at, "write one text").map(str::trim)
    }

    /// A text parsed by `read`; `form` says what to write.
    fn value<T>(
        &mut self,
        at: &Located<'_>,
        form: &str,
        read: impl FnOnce(&str) -> Option<T>,
    ) -> Option<T> {
        let text = self.text(at)?;
        let found = read(text);
        if found.is_none() {
            self.read.refuse(&at.place(), format!("`{text}` is not valid here"), form);
        }
        found
    }

    fn path(&mut self, at: &Located<'_>) -> Option<PathBuf> {
        let text = self.text(at)?;
        Some(self.place(text))
    }

    /// Resolves a path. A leading `~` or `$HOME` means the home folder, as in a shell. If an
    /// earlier version has created a folder of that literal name, it stays in use.
    fn place(&mut self, text: &str) -> PathBuf {
        let beside = self.folder.join(text);
        let below = ["~/", "$HOME/", "${HOME}/"].iter().find_map(|home| text.strip_prefix(home));
        let user = || User::from_uid(Uid::effective()).ok().flatten();
        let Some(home) = below.and_then(|below| Some(user()?.dir.join(below))) else {
            return beside;
        };
        if !beside.exists() {
            return home;
        }
        let shown = beside.display();
        let home = home.display();
        let warning = (
            format!("`{text}` is read as {shown}, where earlier versions put it"),
            format!("stop spot, and mv {shown} {home}"),
        );
        if !self.warnings.contains(&warning) {
            self.warnings.push(warning);
        }
        beside
    }

    fn socket_address(&mut self, at: &Located<'_>) -> Option<SocketAddr> {
        self.value(at, "it must be ADDRESS:PORT such as 127.0.0.1:8010", address::socket)
    }

    fn duration(&mut self, at: &Located<'_>) -> Option<Duration> {
        self.read.positive_duration(at)
    }

    /// Parses the whole file; `None` if a fault makes the result unusable.
    pub fn config(&mut self) -> Option<Config> {
        let root = self.read.root("`spot init` writes one")?;
        let root = Located { node: &root, path: String::new(), key: 0..0 };
        let fields = self.read.fields(&root, &keys::FILE.names())?;
        let entries = self.values(&fields);
        let get = |key: &str| entries.get(key);
        let authority = get("ca").map(|at| self.authority(at));
        let hosts = fields.need(&mut self.read, "hosts", HOSTS_HELP);
        let hosts = hosts.and_then(|at| self.hosts(&at, authority.as_ref()));
        let token = fields.need(&mut self.read, "token", TOKEN_HELP);
        let token = token.and_then(|at| self.token(&at));
        let apis: Vec<_> = hosts.iter().flatten().map(|(host, api, _)| (host, api)).collect();
        let standalone = get("standalone").and_then(|at| self.standalone(at, apis.len()));
        let machines_config = self.machines(&entries, &apis);
        let names: Vec<&HostName> =
            apis.iter().map(|(host, _)| *host).chain(machines_config.machines.keys()).collect();
        // `rehearse` is the former name of `dry-run`.
        let modes = [("dry-run", Mode::DryRun), ("act", Mode::Act), ("rehearse", Mode::DryRun)];
        let mode = get("mode").and_then(|at| self.read.one_of(at, &modes));
        let here = get("here").map_or(Some(Here::Unknown), |at| self.here(at, &names));
        let clocks = [("check", false), ("trust", true)];
        let clock_trusted = get("clock").and_then(|at| self.read.one_of(at, &clocks));
        let path = |reader: &mut Self, key: &str, default: &str| match get(key) {
            Some(at) => reader.path(at),
            None => Some(PathBuf::from(default)),
        };
        let state = path(self, "state", DEFAULT_STATE);
        let socket = path(self, "socket", DEFAULT_SOCKET);
        let usual = || Some((PolicyOrigin::Folder(DEFAULT_POLICIES.into()), None));
        let policies = get("policies").map_or_else(usual, |at| self.policies(at));
        let wake_only = get("wake_only").map_or(Some(Vec::new()), |at| self.wake_only(at));
        let page = get("page").and_then(|at| self.page(at));
        let listens = page.as_ref().map(|page| page.listen);
        let machines: Vec<&HostName> = machines_config.machines.keys().collect();
        let mut opened = get("doors").map_or_else(BTreeMap::new, |at| {
            self.doors(at, &names, &machines, get("page").is_some(), listens)
        });
        doors::ignore_hosts(&mut opened, apis.iter().map(|(_, api)| api.url.as_str()));
        let signals = get("signals").map_or_else(BTreeMap::new, |at| self.signals(at));
        let (price, price_signal) = get("price").and_then(|at| self.price(at, &signals)).unzip();
        let checks = get("checks").map_or_else(BTreeMap::new, |at| self.checks(at));
        let host_hooks = get("hooks").map_or_else(BTreeMap::new, |at| self.host_hooks(at));
        let notices = get("notices").map_or_else(Vec::new, |at| self.notices(at));
        let home_assistant = get("home_assistant").and_then(|at| self.home_assistant(at));
        let dead_man = get("dead_man").and_then(|at| self.dead_man(at));
        let hosts = hosts?;
        let (id, secret) = token?;
        let (policies, hook) = policies?;
        let addresses =
            hosts.iter().map(|(host, address, _)| (host.clone(), address.clone())).collect();
        Some(Config {
            hosts: hosts.into_iter().map(|(host, _, node)| (host, node)).collect(),
            standalone: standalone.unwrap_or(false),
            access: Access { addresses, token: id, secret },
            mode: mode.unwrap_or(Mode::DryRun),
            here: here?,
            state: state?,
            socket: socket?,
            wake_only: wake_only?,
            policies,
            hook,
            clock_trusted: clock_trusted.unwrap_or(false),
            page,
            doors: opened,
            signals,
            price,
            price_signal: price_signal.flatten(),
            machines: machines_config,
            checks,
            host_hooks,
            notices,
            home_assistant,
            dead_man,
            credentials: self.folder.join("credentials"),
            warnings: std::mem::take(&mut self.warnings),
        })
    }

    fn standalone(&mut self, at: &Located<'_>, hosts: usize) -> Option<bool> {
        let standalone = self.read.yes_or_no(at)?;
        if standalone && hosts > 1 {
            let why = "`standalone` is for a single host; give every other host a spot.yaml of its \
                       own, such as /etc/spot/lab/spot.yaml for the service `spot@lab`";
            return self.fault(at, why);
        }
        Some(standalone)
    }

    /// The certificate of the cluster's CA (PEM); `None` after a fault.
    fn authority(&mut self, at: &Located<'_>) -> Option<Vec<u8>> {
        let path = self.path(at)?;
        match text_of(&path) {
            Ok(text) if text.contains("BEGIN CERTIFICATE") => Some(text.into_bytes()),
            Ok(_) => self.fault(
                at,
                format!(
                    "{} contains no certificate; copy PVE's /etc/pve/pve-root-ca.pem there",
                    path.display()
                ),
            ),
            Err(why) => self.fault(at, format!("`ca`: {why}; copy PVE's /etc/pve/pve-root-ca.pem")),
        }
    }

    /// `authority` is `None` without a `ca` key, and `Some(None)` if that key is faulty.
    fn hosts(
        &mut self,
        at: &Located<'_>,
        authority: Option<&Option<Vec<u8>>>,
    ) -> Option<Vec<(HostName, ApiAddress, Option<String>)>> {
        let fields = self.read.open_fields(at)?;
        let named: Vec<(&str, Located<'_>)> = fields.all().collect();
        if named.is_empty() {
            return self.fault(at, "`hosts` is empty: name at least the host that is always on");
        }
        let mut hosts: Vec<(HostName, ApiAddress, Option<String>)> = Vec::new();
        for (name, at) in &named {
            let Some((endpoint, own)) = self.host(name, at, authority) else {
                continue;
            };
            let called = |host: &HostName, node: &Option<String>| {
                node.clone().unwrap_or_else(|| host.to_string())
            };
            let host = HostName::new(*name);
            for (other, other_endpoint, other_node) in &hosts {
                if other_endpoint.url == endpoint.url {
                    self.fault::<()>(at, format!("{name} and {other} have the same URL"));
                }
                if called(other, other_node) == called(&host, &own) {
                    self.fault::<()>(at, format!("{name} and {other} are the same node of PVE"));
                }
            }
            hosts.push((host, endpoint, own));
        }
        (hosts.len() == named.len()).then_some(hosts)
    }

    fn host(
        &mut self,
        name: &str,
        at: &Located<'_>,
        authority: Option<&Option<Vec<u8>>>,
    ) -> Option<(ApiAddress, Option<String>)> {
        if !plain_name(name) {
            let why = format!("`{name}` is not a valid host name: use letters, digits and `-`");
            self.fault::<()>(at, why);
        }
        let entries = self.entries(at, &keys::HOST)?;
        let url = match entries.get("url") {
            Some(at) => self.url(at),
            None => {
                self.fault(at, format!("host `{name}` has no `url`: write https://ADDRESS:8006"))
            }
        };
        let pins = entries.get("pins").map(|at| self.pins(at, name));
        let own = match entries.get("node") {
            Some(at) => {
                let own = self.text(at)?;
                if !plain_name(own) || own.eq_ignore_ascii_case("localhost") {
                    return self.fault(at, format!("`{own}` is not a valid name for a PVE node"));
                }
                Some(own.to_owned())
            }
            None => None,
        };
        if let Some(at) = entries.get("certificate_name") {
            let name = self.value(at, "write a name such as pve1.example.org", dns_name);
            let trust = Trust::Public { name: name?, pins: pins.unwrap_or(Some(Vec::new()))? };
            return Some((ApiAddress { url: url?, trust }, own));
        }
        let trust = match (pins, authority) {
            (Some(pins), Some(Some(authority))) => {
                pins.map(|pins| Trust::Either(pins, authority.clone()))
            }
            (Some(pins), _) => pins.map(Trust::Pins),
            // The faulty `ca` key was already reported.
            (None, Some(authority)) => authority.clone().map(Trust::Authority),
            // So was a `pins` without a value.
            (None, None) if self.read.open_fields(at).is_some_and(|all| all.has("pins")) => None,
            (None, None) => self.fault(
                at,
                format!(
                    "the certificate of {name} cannot be verified: add its `pins` (as `pvenode \
                     cert info` shows them), a `ca` for the whole cluster, or the \
                     `certificate_name` of a public certificate"
                ),
            ),
        };
        Some((ApiAddress { url: url?, trust: trust? }, own))
    }

    fn url(&mut self, at: &Located<'_>) -> Option<String> {
        match address::api(self.text(at)?) {
            Ok(url) => Some(url),
            Err(why) => self.fault(at, why),
        }
    }

    fn pins(&mut self, at: &Located<'_>, name: &str) -> Option<Vec<Fingerprint>> {
        let mut pins = Vec::new();
        for item in self.read.list_or_one(at, "write a list of fingerprints")? {
            match self.text(&item)?.parse() {
                Ok(pin) => pins.push(pin),
                Err(why) => return self.fault(&item, why),
            }
        }
        if pins.is_empty() {
            let why = format!("`pins` of {name} is empty, so no certificate would be accepted");
            return self.fault(at, why);
        }
        Some(pins)
    }

    /// Whether the name can be quoted. A secret written in its place does not have this form.
    fn is_variable(name: &str) -> bool {
        let plain = |b: u8| b.is_ascii_uppercase() || b == b'_';
        name.contains('_') && name.bytes().all(plain)
    }

    /// Reads a secret from the one place that `entries` contains; also returns that place.
    #[expect(
        clippy::disallowed_methods,
        reason = "spot.yaml names the variable that holds the secret"
    )]
    fn secret<'n>(
        &mut self,
        entries: &MappingEntries<'n>,
        at: &Located<'_>,
    ) -> Option<(Secret, Located<'n>)> {
        self.secrets.insert(at.path.clone(), None);
        let places = keys::SECRET_PLACE.names().into_iter();
        let places: Vec<(&str, &Located<'n>)> =
            places.filter_map(|key| Some((key, entries.get(key)?))).collect();
        let [(kind, place)] = places.as_slice() else {
            return self.fault(
                at,
                format!(
                    "`{}` must say where its secret is: write `file`, `env` or `credential`",
                    at.path
                ),
            );
        };
        let named = self.text(place)?.to_owned();
        let secret = match *kind {
            _ if self.secretless => Ok(Secret::new(UNREAD)),
            "file" => secret_of(&self.place(&named)),
            "env" => match std::env::var(&named) {
                Ok(text) if !text.trim().is_empty() => Ok(Secret::new(text.trim())),
                Ok(_) | Err(_) if ConfigReader::is_variable(&named) => {
                    Err(format!("the environment variable {named} is not set, or empty"))
                }
                // The name is not quoted, because it may be the secret itself.
                Ok(_) | Err(_) => Err("this environment variable is not set, or empty".to_owned()),
            },
            _ => credential(&named, &self.folder.join("credentials")),
        };
        match secret {
            Ok(secret) => {
                self.secrets.insert(at.path.clone(), Some(secret.clone()));
                Some((secret, (*place).clone()))
            }
            Err(why) => self.fault(place, format!("`{}`: {why}", place.path)),
        }
    }

    /// Reads a mapping that only says where a secret is stored.
    fn secret_at<'n>(&mut self, at: &Located<'n>) -> Option<(Secret, Located<'n>)> {
        let entries = self.entries(at, &keys::SECRET_PLACE)?;
        self.secret(&entries, at)
    }

    fn token(&mut self, at: &Located<'_>) -> Option<(String, Secret)> {
        let entries = self.entries(at, &keys::TOKEN)?;
        let id = match entries.get("id") {
            Some(at) => {
                let id = self.text(at)?;
                let parts = id.split_once('!').filter(|(user, name)| {
                    user.contains('@') && !name.is_empty() && !id.contains(['=', ' ', ';'])
                });
                match parts {
                    Some(_) => Some(id.to_owned()),
                    None => {
                        // People paste `ID=SECRET`, so the text after `=` is not quoted.
                        let (id, more) = id.split_once('=').map_or((id, ""), |(id, _)| (id, "=…"));
                        self.fault(
                            at,
                            format!(
                                "`token.id` must be USER@REALM!NAME such as spot@pve!spot, not \
                                 `{id}{more}`"
                            ),
                        )
                    }
                }
            }
            None => {
                self.fault(at, "`token` has no `id`: write USER@REALM!NAME such as spot@pve!spot")
            }
        };
        let (secret, place) = self.secret(&entries, at)?;
        let id = id?;
        let text = bare_token(secret.reveal(), &id);
        let plain = |b: u8| b.is_ascii_graphic() && b != b';' && b != b'=';
        if !text.bytes().all(plain) {
            return self.fault(
                &place,
                "the secret contains more than one word; store only the `value` that `pveum user \
                 token add` showed",
            );
        }
        Some((id, Secret::new(text)))
    }

    fn here(&mut self, at: &Located<'_>, names: &[&HostName]) -> Option<Here> {
        if let Value::Map(_) = at.node.value {
            let entries = self.entries(at, &keys::HERE)?;
            let Some(at) = entries.get("vmid") else {
                return self.fault(at, "`here` has no `vmid`: write `here: { vmid: 105 }`");
            };
            let guest = |text: &str| scalars::whole(text, 0, u32::MAX).map(Vmid);
            return self.read.value(at, "write a VMID", guest).map(Here::Guest);
        }
        let text = self.text(at)?;
        if text.eq_ignore_ascii_case("outside") {
            return Some(Here::Outside);
        }
        if let Some(host) = names.iter().find(|host| host.as_str() == text) {
            return Some(Here::Host((*host).clone()));
        }
        let remedy = match nearest(text, names.iter().map(|host| host.as_str())) {
            Some(meant) => format!("did you mean `{meant}`?"),
            None => "name a host of `hosts`, `{ vmid: 105 }` or `outside`".into(),
        };
        self.fault(at, format!("`here: {text}` is not a host in this file; {remedy}"))
    }

    fn wake_only(&mut self, at: &Located<'_>) -> Option<Vec<SocketAddr>> {
        let items = self.read.list_or_one(at, "write a list such as [\"127.0.0.1:18009\"]")?;
        if items.is_empty() {
            // An empty list could mean "nowhere" or "no restriction", so it is rejected.
            return self.fault(at, "`wake_only` is empty; leave it out to send everywhere");
        }
        items.iter().map(|item| self.socket_address(item)).collect()
    }

    /// The price of a kilowatt-hour, with up to six decimals as on bills; or its signal.
    fn price<S>(
        &mut self,
        at: &Located<'_>,
        signals: &BTreeMap<String, S>,
    ) -> Option<(Price, Option<String>)> {
        let read = |text: &str| {
            if signals.contains_key(text) {
                Some((0, Some(text.to_owned())))
            } else {
                Some((millionths(text)?, None))
            }
        };
        let form = "write a number such as 0.32, or the name of a signal";
        let short = |text: &str| {
            let fits = text.chars().count() <= LONGEST_CURRENCY;
            (fits && !text.chars().any(|c| c.is_ascii_digit())).then(|| text.to_owned())
        };
        if let Value::Scalar { .. } = at.node.value {
            let (amount, currency) = self.value(at, form, |text| {
                let (amount, currency) = text.split_once(' ').unwrap_or((text, ""));
                read(amount).zip(short(currency.trim()))
            })?;
            return Some((Price { per_kwh_millionths: amount.0, currency }, amount.1));
        }
        let entries = self.entries(at, &keys::PRICE)?;
        let missing = "`price` needs both keys: write `price: { per_kwh: 0.32, currency: EUR }`";
        let (Some(per_kwh), Some(currency)) = (entries.get("per_kwh"), entries.get("currency"))
        else {
            return self.fault(at, missing);
        };
        let (per_kwh_millionths, signal) = self.value(per_kwh, form, read)?;
        let currency = self.value(currency, "write a short word such as EUR or €", short)?;
        Some((Price { per_kwh_millionths, currency }, signal))
    }

    fn checks(&mut self, at: &Located<'_>) -> BTreeMap<String, BusyCheck> {
        let Some(fields) = self.read.open_fields(at) else {
            return BTreeMap::new();
        };
        let named = fields.all().collect::<Vec<_>>().into_iter();
        named.filter_map(|(name, at)| Some((name.to_owned(), self.check(name, &at)?))).collect()
    }

    fn check(&mut self, name: &str, at: &Located<'_>) -> Option<BusyCheck> {
        let what = format!("check `{name}`");
        let entries = self.entries(at, &keys::CHECK)?;
        let within = entries.get("within").map_or(Some(Duration::from_secs(10)), |at| {
            let within = self.duration(at)?;
            let most = MAX_CHECK_TIMEOUT.as_secs();
            if within <= MAX_CHECK_TIMEOUT {
                Some(within)
            } else {
                self.fault(
                    at,
                    format!(
                        "`within` of {what} must be at most {most}s; a later answer is too old"
                    ),
                )
            }
        });
        let asks = self.run_or_url(&entries, at, &what);
        Some(BusyCheck { method: asks?, timeout: within? })
    }

    fn run_or_url(
        &mut self,
        entries: &MappingEntries<'_>,
        at: &Located<'_>,
        what: &str,
    ) -> Option<CheckMethod> {
        match (entries.get("run"), entries.get("url")) {
            (Some(run), None) => self.command(run, what).map(CheckMethod::Run),
            (None, Some(_)) => self.web_address(entries, at).map(Secret::new).map(CheckMethod::Url),
            (Some(_), Some(_)) => {
                self.fault(at, format!("{what} has both `run` and `url`; keep one"))
            }
            (None, None) => self.fault(at, format!("{what} needs a command in `run`, or a `url`")),
        }
    }

    /// A program with an absolute path, and its arguments.
    fn command(&mut self, at: &Located<'_>, what: &str) -> Option<Vec<String>> {
        let items = self.read.list(at, "write a list: the program, then each argument")?;
        let words: Option<Vec<String>> =
            items.iter().map(|item| self.text(item).map(str::to_owned)).collect();
        let words = words?;
        if words.first().is_some_and(|program| program.starts_with('/')) {
            return Some(words);
        }
        self.fault(at, format!("`run` of {what} must begin with the full path of a program"))
    }

    /// A URL, or where it is stored, because some URLs contain secrets.
    fn address(&mut self, at: &Located<'_>) -> Option<String> {
        match &at.node.value {
            Value::Map(_) => {
                let (secret, _) = self.secret_at(at)?;
                let unread = self.secretless.then(|| UNREAD_URL.to_owned());
                Some(unread.unwrap_or_else(|| address::small_scheme(secret.reveal())))
            }
            Value::Scalar { .. } | Value::List(_) | Value::Refused => {
                self.text(at).map(address::small_scheme)
            }
        }
    }

    fn web_address(&mut self, entries: &MappingEntries<'_>, at: &Located<'_>) -> Option<String> {
        let Some(at) = entries.get("url") else {
            return self.fault(at, format!("`{}` has no `url`", at.path));
        };
        let text = self.address(at)?;
        if text.starts_with("https://") || text.starts_with("http://") {
            return Some(text);
        }
        self.fault(at, format!("`{}` must begin with https:// or http://", at.path))
    }

    fn dead_man(&mut self, at: &Located<'_>) -> Option<DeadMan> {
        let entries = self.entries(at, &keys::DEAD_MAN)?;
        let url = self.web_address(&entries, at)?;
        let every = match entries.get("every") {
            Some(at) => Some(self.duration(at)?),
            None => None,
        };
        Some(DeadMan { url: Secret::new(url), every })
    }
}

/// Converts `0.3215` to 321500; `None` unless it is a plain decimal number below a million.
fn millionths(text: &str) -> Option<u64> {
    let text = scalars::decimal(text)?;
    let (whole, places) = text.split_once('.').unwrap_or((&text, "0"));
    let digits =
        |text: &str| (1..=6).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_digit());
    if !digits(whole) || !digits(places) {
        return None;
    }
    let padded = format!("{places:0<6}");
    Some(whole.parse::<u64>().ok()? * 1_000_000 + padded.parse::<u64>().ok()?)
}

fn dns_name(text: &str) -> Option<String> {
    let is_name = text.split('.').all(plain_name) && text.parse::<std::net::IpAddr>().is_err();
    is_name.then(|| text.to_ascii_lowercase())
}

/// Whether the name is valid for a PVE node: letters, digits and inner hyphens.
fn plain_name(name: &str) -> bool {
    let inner = name.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-');
    inner && !name.is_empty() && !name.starts_with('-') && !name.ends_with('-')
}
