//! Converts the tree of `spot.yaml` to a [`Config`] and collects every fault.
//!
//! The file is read key by key, with the same reader as policies. Each key has its own function,
//! which reports a fault with its remedy and continues, so that the owner can fix everything in one
//! go.

mod doors;
mod hooks;
mod hosts;
mod machines;
mod page;
mod policies;
mod price;
mod signals;
mod tokens;

mod home_assistant;
mod notices;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use hosts::ClusterCa;
use nix::unistd::{Uid, User};
use spot_io::address::{is_address_not_path, may_have_login};
use spot_io::policy_source::PolicyOrigin;
use spot_model::{Here, HostName, Mode, Vmid};
use spot_policy::scalars;
use spot_pve::{Access, Secret};
use spot_yaml::diagnostic::Diagnostic;
use spot_yaml::reader::{self, Fields, Located, nearest};
use spot_yaml::yaml::Value;

use super::keys::{self, Section};
use super::{
    BusyCheck, CheckMethod, Config, DEFAULT_POLICIES, DEFAULT_SOCKET, DEFAULT_STATE, DeadMan,
    address, bare_token, credential, secret_of,
};

/// Whether the secrets that `spot.yaml` refers to are read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Secrets {
    Read,
    /// Placeholders stand in for them, so the result cannot be used to access anything.
    Skip,
}

/// Parses the keys of `spot.yaml`. A method that returns `None` has reported a fault, unless it
/// says otherwise.
pub struct ConfigReader<'f> {
    read: reader::Reader<'f>,
    /// The base of relative paths.
    folder: PathBuf,
    warnings: Vec<(String, String)>,
    secret_mode: Secrets,
    /// The keys whose secret is written in the file itself.
    pub inline_secrets: Vec<String>,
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

const MODES: [(&str, Mode); 2] = [("dry-run", Mode::DryRun), ("act", Mode::Act)];
/// The values of `clock`, and whether each trusts the clock unchecked.
const CLOCK_TRUST: [(&str, bool); 2] = [("check", false), ("trust", true)];

const HOSTS_HELP: &str = "list the address of each host, such as `host1: { url: \
                          \"https://192.168.1.11:8006\", pins: [\"AB:CD:…\"] }`";
const TOKEN_HELP: &str = "write `token: { id: \"spot@pve!spot\", file: token }`; make one with `pveum \
                          user token add spot@pve spot`";

/// The entries of a mapping that have a value, by key.
type MappingEntries<'n> = BTreeMap<&'n str, Located<'n>>;

impl<'f> ConfigReader<'f> {
    pub fn new(text: &'f str, folder: PathBuf, secret_mode: Secrets) -> ConfigReader<'f> {
        let read = reader::Reader::without_values("spot.yaml", text);
        ConfigReader {
            read,
            folder,
            warnings: Vec::new(),
            secret_mode,
            inline_secrets: Vec::new(),
            secrets: BTreeMap::new(),
        }
    }

    fn skips_secrets(&self) -> bool {
        self.secret_mode == Secrets::Skip
    }

    /// All faults that were reported, sorted by position and without duplicates.
    pub fn faults(self) -> Vec<Diagnostic> {
        let mut faults = self.read.faults;
        faults.sort_by(|left, right| {
            (left.span.start, &left.message).cmp(&(right.span.start, &right.message))
        });
        faults.dedup();
        faults
    }

    /// Reports an error at a key, in one sentence with its remedy.
    fn report(&mut self, at: &Located<'_>, why: impl Into<String>) {
        self.read.error(&at.key_place(), why, "");
    }

    /// Like [`Self::report`], but returns `None` for the caller to pass on.
    fn fault<T>(&mut self, at: &Located<'_>, why: impl Into<String>) -> Option<T> {
        self.report(at, why);
        None
    }

    /// A mapping that allows only the keys of `section`.
    fn entries<'n>(&mut self, at: &Located<'n>, section: &Section) -> Option<MappingEntries<'n>> {
        let fields = self.read.fields(at, &section.names())?;
        Some(self.values(&fields))
    }

    fn values<'n>(&mut self, fields: &Fields<'n>) -> MappingEntries<'n> {
        fields.all().filter_map(|(key, _)| Some((key, fields.get(&mut self.read, key)?))).collect()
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
            let shown = if may_have_login(text) {
                "an address with a login".to_owned()
            } else {
                format!("`{text}`")
            };
            self.read.refuse(&at.place(), format!("{shown} is not valid here"), form);
        }
        found
    }

    fn path(&mut self, at: &Located<'_>) -> Option<PathBuf> {
        let text = self.text(at)?;
        // Paths appear in the log and on pages that need no login.
        if is_address_not_path(text) {
            return self.fault(at, format!("`{}` must be a path, not an address", at.path));
        }
        Some(self.resolve_path(text))
    }

    fn path_or(&mut self, at: Option<&Located<'_>>, default: &str) -> Option<PathBuf> {
        match at {
            Some(at) => self.path(at),
            None => Some(PathBuf::from(default)),
        }
    }

    /// Resolves a path. A leading `~` or `$HOME` means the home directory, as in a shell.
    fn resolve_path(&self, text: &str) -> PathBuf {
        let user = || User::from_uid(Uid::effective()).ok().flatten();
        ["~/", "$HOME/", "${HOME}/"]
            .iter()
            .find_map(|home| text.strip_prefix(home))
            .and_then(|in_home| Some(user()?.dir.join(in_home)))
            .unwrap_or_else(|| self.folder.join(text))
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

        let ca = get("ca").map_or(ClusterCa::NotGiven, |at| self.cluster_ca(at));
        let hosts =
            fields.need(&mut self.read, "hosts", HOSTS_HELP).and_then(|at| self.hosts(&at, &ca));
        let token = fields.need(&mut self.read, "token", TOKEN_HELP).and_then(|at| self.token(&at));
        let apis: Vec<_> = hosts.iter().flatten().map(|host| (&host.name, &host.api)).collect();
        let standalone = get("standalone").and_then(|at| self.standalone(at, apis.len()));
        let machines_config = self.machines(&entries, &apis);
        let names: Vec<&HostName> =
            apis.iter().map(|(host, _)| *host).chain(machines_config.machines.keys()).collect();

        let mode = get("mode").and_then(|at| self.read.one_of(at, &MODES));
        let valid_names = hosts.is_some().then_some(&names[..]);
        let here = get("here").map_or(Some(Here::Unknown), |at| self.here(at, valid_names));
        let clock_trusted = get("clock").and_then(|at| self.read.one_of(at, &CLOCK_TRUST));
        let state = self.path_or(get("state"), DEFAULT_STATE);
        let socket = self.path_or(get("socket"), DEFAULT_SOCKET);
        let usual = || Some((PolicyOrigin::Folder(DEFAULT_POLICIES.into()), None));
        let policies = get("policies").map_or_else(usual, |at| self.policies(at));
        let wake_only = get("wake_only").map_or(Some(Vec::new()), |at| self.wake_only(at));

        let page = get("page").and_then(|at| self.page(at));
        let page_address = page.as_ref().map(|page| page.listen);
        let machines: Vec<&HostName> = machines_config.machines.keys().collect();
        let mut doors = get("doors").map_or_else(BTreeMap::new, |at| {
            self.doors(at, &names, &machines, get("page").is_some(), page_address)
        });
        doors::ignore_hosts(&mut doors, apis.iter().map(|(_, api)| api.url.as_str()));

        let signals = get("signals").map_or_else(BTreeMap::new, |at| self.signals(at));
        let (price, price_signal) = get("price").and_then(|at| self.price(at, &signals)).unzip();
        let checks = get("checks").map_or_else(BTreeMap::new, |at| self.checks(at));
        let host_hooks = get("hooks").map_or_else(BTreeMap::new, |at| self.host_hooks(at));
        let notices = get("notices").map_or_else(Vec::new, |at| self.notices(at));
        let home_assistant = get("home_assistant").and_then(|at| self.home_assistant(at));
        let dead_man = get("dead_man").and_then(|at| self.dead_man(at));

        // Give up only now, so that the faults of all keys have been reported.
        let hosts = hosts?;
        let (id, secret) = token?;
        let (policies, hook) = policies?;
        let addresses = hosts.iter().map(|host| (host.name.clone(), host.api.clone())).collect();
        Some(Config {
            hosts: hosts.into_iter().map(|host| (host.name, host.node)).collect(),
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
            doors,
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

    /// Whether `name` looks like an environment variable, so that a fault may quote it. A secret
    /// pasted in its place does not have this form.
    fn looks_like_variable(name: &str) -> bool {
        let is_allowed = |b: u8| b.is_ascii_uppercase() || b == b'_';
        name.contains('_') && name.bytes().all(is_allowed)
    }

    /// Reads the secret that `entries` names by `file`, `env` or `credential`. Also returns that
    /// entry, at which a caller can report a fault of the secret.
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
        let places: Vec<(&str, &Located<'n>)> = keys::SECRET_PLACE
            .names()
            .into_iter()
            .filter_map(|key| Some((key, entries.get(key)?)))
            .collect();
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
            _ if self.skips_secrets() => Ok(Secret::new(UNREAD)),
            "file" => secret_of(&self.path(place)?),
            "env" => match std::env::var(&named) {
                Ok(text) if !text.trim().is_empty() => Ok(Secret::new(text.trim())),
                Ok(_) | Err(_) if ConfigReader::looks_like_variable(&named) => {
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
                self.token_id(at, id)
            }
            None => {
                self.fault(at, "`token` has no `id`: write USER@REALM!NAME such as spot@pve!spot")
            }
        };
        let (secret, place) = self.secret(&entries, at)?;
        let id = id?;

        let text = bare_token(secret.reveal(), &id);
        let is_allowed = |b: u8| b.is_ascii_graphic() && b != b';' && b != b'=';
        if !text.bytes().all(is_allowed) {
            return self.fault(
                &place,
                "the secret contains more than one word; store only the `value` that `pveum user \
                 token add` showed",
            );
        }
        Some((id, Secret::new(text)))
    }

    fn token_id(&mut self, at: &Located<'_>, id: &str) -> Option<String> {
        let has_all_parts =
            id.split_once('!').is_some_and(|(user, name)| user.contains('@') && !name.is_empty());
        if has_all_parts && !id.contains(['=', ' ', ';']) {
            return Some(id.to_owned());
        }

        // People paste `ID=SECRET`, so the text after `=` is not quoted.
        let shown = id.split_once('=').map_or(id.to_owned(), |(id, _)| format!("{id}=…"));
        let why =
            format!("`token.id` must be USER@REALM!NAME such as spot@pve!spot, not `{shown}`");
        self.fault(at, why)
    }

    /// `names` is `None` if the hosts have an error of their own, so that no name can be checked.
    fn here(&mut self, at: &Located<'_>, names: Option<&[&HostName]>) -> Option<Here> {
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
        let names = names?;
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

    fn checks(&mut self, at: &Located<'_>) -> BTreeMap<String, BusyCheck> {
        let Some(fields) = self.read.open_fields(at) else {
            return BTreeMap::new();
        };
        fields
            .all()
            .filter_map(|(name, at)| Some((name.to_owned(), self.check(name, &at)?)))
            .collect()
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
                        "`within` of {what} must be at most {most}s; a later response is too old"
                    ),
                )
            }
        });

        let method = self.run_or_url(&entries, at, &what);
        Some(BusyCheck { method: method?, timeout: within? })
    }

    fn run_or_url(
        &mut self,
        entries: &MappingEntries<'_>,
        at: &Located<'_>,
        what: &str,
    ) -> Option<CheckMethod> {
        match (entries.get("run"), entries.get("url")) {
            (Some(run), None) => self.command(run, what).map(CheckMethod::Run),
            (None, Some(_)) => self.url_entry(entries, at).map(Secret::new).map(CheckMethod::Url),
            (Some(_), Some(_)) => {
                self.fault(at, format!("{what} has both `run` and `url`; keep one"))
            }
            (None, None) => self.fault(at, format!("{what} needs a command in `run`, or a `url`")),
        }
    }

    /// A program with an absolute path, and its arguments.
    fn command(&mut self, at: &Located<'_>, what: &str) -> Option<Vec<String>> {
        let items = self.read.list(at, "write a list: the program, then each argument")?;
        let words: Vec<String> =
            items.iter().map(|item| self.text(item).map(str::to_owned)).collect::<Option<_>>()?;
        if words.first().is_some_and(|program| program.starts_with('/')) {
            return Some(words);
        }
        self.fault(at, format!("`run` of {what} must begin with the full path of a program"))
    }

    /// A URL that is written in the file, or stored like a secret because it contains one.
    fn url_or_secret(&mut self, at: &Located<'_>) -> Option<String> {
        match &at.node.value {
            Value::Map(_) => {
                let (secret, _) = self.secret_at(at)?;
                Some(if self.skips_secrets() {
                    UNREAD_URL.to_owned()
                } else {
                    address::small_scheme(secret.reveal())
                })
            }
            Value::Scalar { .. } | Value::List(_) | Value::Refused => {
                let text = self.text(at)?;
                if may_have_login(text) {
                    self.note_secret(at);
                }
                Some(address::small_scheme(text))
            }
        }
    }

    /// Notes that the value of this key is a secret, unless it only says where one is stored.
    fn note_secret(&mut self, at: &Located<'_>) {
        if !matches!(at.node.value, Value::Map(_)) && !self.inline_secrets.contains(&at.path) {
            self.inline_secrets.push(at.path.clone());
        }
    }

    /// The same for a URL that anybody can use who knows its path.
    fn note_secret_url(&mut self, at: &Located<'_>, url: &str) {
        let uri = url.parse::<http::Uri>().ok();
        if uri.as_ref().and_then(http::Uri::path_and_query).is_some_and(|rest| rest != "/") {
            self.note_secret(at);
        }
    }

    /// The `url` of a mapping, which must be an HTTP or HTTPS one.
    fn url_entry(&mut self, entries: &MappingEntries<'_>, at: &Located<'_>) -> Option<String> {
        let Some(at) = entries.get("url") else {
            return self.fault(at, format!("`{}` has no `url`", at.path));
        };
        let text = self.url_or_secret(at)?;
        if text.starts_with("https://") || text.starts_with("http://") {
            return Some(text);
        }
        self.fault(at, format!("`{}` must begin with https:// or http://", at.path))
    }

    fn dead_man(&mut self, at: &Located<'_>) -> Option<DeadMan> {
        let entries = self.entries(at, &keys::DEAD_MAN)?;
        let url = self.url_entry(&entries, at)?;
        self.note_secret_url(&entries["url"], &url);
        let every = match entries.get("every") {
            Some(at) => Some(self.duration(at)?),
            None => None,
        };
        Some(DeadMan { url: Secret::new(url), every })
    }
}

/// Whether the name is valid for a PVE node: letters, digits and inner hyphens.
fn plain_name(name: &str) -> bool {
    let inner = name.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-');
    inner && !name.is_empty() && !name.starts_with('-') && !name.ends_with('-')
}
