//! `spot.yaml`: how `spot` reaches the cluster and acts on it. What it should do is defined by
//! policies.
//!
//! The file decides whether `spot` acts at all (`mode`), which certificates are trusted, and where
//! the token's secret is. So it is parsed strictly: unknown keys are faults, all faults are
//! reported at once with their line and remedy, and nothing is guessed. Secrets are read from
//! files, the environment or systemd's credentials, and never appear in the text, in an error or in
//! `Debug` output. In the log and the status, a fault quotes nothing of the file but known keys.

pub mod address;
pub mod changes;
pub mod edit;
pub mod keys;
mod page;
mod reading;
mod redactor;
pub mod reference;
mod salvage;
pub mod schema;
mod withdrawn;

use std::collections::{BTreeMap, BTreeSet};
use std::io::Read;
use std::net::SocketAddr;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

pub use page::*;
pub use reading::LONGEST_CURRENCY;
use reading::{ConfigReader, Secrets};
use redactor::Redactor;
use spot_io::address::may_have_login;
use spot_io::checks::{BusyCheck, CheckMethod};
use spot_io::hooks::HostHook;
use spot_io::machines::MachinesConfig;
use spot_io::policy_source::PolicyOrigin;
use spot_io::signals;
use spot_model::{Here, HostName, Mode};
use spot_planner::status::Price;
use spot_pve::{Access, Endpoint, Endpoints, Secret};
use spot_remote::home_assistant;
use spot_remote::notify::Channel;
use spot_yaml::diagnostic::{Diagnostic, Severity};
use spot_yaml::text::{HELP, decoded};

/// The default path of `spot.yaml`.
pub const DEFAULT_FILE: &str = "/etc/spot/spot.yaml";
const DEFAULT_STATE: &str = "/var/lib/spot";
const DEFAULT_SOCKET: &str = "/run/spot/spot.sock";
const DEFAULT_POLICIES: &str = "/etc/spot/policies";
/// A `spot.yaml` of 32 hosts is about 8 KiB.
const LARGEST_FILE_BYTES: u64 = 1 << 20;

/// The contents of `spot.yaml`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// Hosts in the order of the file, with the node name if it differs.
    pub hosts: Vec<(HostName, Option<String>)>,
    /// The one host is in no cluster.
    pub standalone: bool,
    /// Addresses, certificates and the token.
    pub access: Access,
    pub mode: Mode,
    pub here: Here,
    /// The folder of the journal and the lock.
    pub state: PathBuf,
    /// The socket through which the command line talks to the service.
    pub socket: PathBuf,
    /// If not empty, magic packets are sent only to these addresses.
    pub wake_only: Vec<SocketAddr>,
    /// A folder, or a branch of a git repository.
    pub policies: PolicyOrigin,
    /// The secret that signs push webhooks (`POST /hooks/policies`).
    pub hook: Option<Secret>,
    /// The owner states that the wall clock is right.
    pub clock_trusted: bool,
    /// The web page, if it is enabled.
    pub page: Option<PageConfig>,
    /// Guests and hosts that are on while requests for them arrive at the page's address, by name.
    pub doors: BTreeMap<String, DoorConfig>,
    /// The sources of signals, by name.
    pub signals: BTreeMap<String, signals::SignalSource>,
    /// The price of a kilowatt-hour.
    pub price: Option<Price>,
    /// The signal that supplies the price instead, if the price changes by the hour.
    pub price_signal: Option<String>,
    /// Machines beside the cluster, and the ways to switch something on.
    pub machines: MachinesConfig,
    /// Commands and URLs that `busy_while` may name.
    pub checks: BTreeMap<String, BusyCheck>,
    /// Commands and URLs that `before_off` and `after_on` may name.
    pub host_hooks: BTreeMap<String, HostHook>,
    /// The recipients of notifications, and the ways to reach them.
    pub notices: Vec<Channel>,
    /// The MQTT broker through which Home Assistant shows and switches hosts.
    pub home_assistant: Option<home_assistant::MqttSettings>,
    /// The external monitor that is pinged after each turn and alerts if `spot` stops.
    pub dead_man: Option<DeadMan>,
    /// The folder beside `spot.yaml` that holds credentials without systemd.
    pub credentials: PathBuf,
    /// Settings that are valid but probably not intended, each with a remedy.
    pub warnings: Vec<(String, String)>,
}

impl Config {
    /// The time zone of the policies, also if they have errors.
    pub fn zone(&self) -> Option<jiff::tz::TimeZone> {
        let reading = self.policies.in_force(&self.state).read();
        reading
            .policy
            .as_ref()
            .and_then(|policy| policy.zone().cloned())
            .or_else(|| reading.marks.zones.into_iter().next().map(|(zone, _)| zone))
    }

    /// The hosts, and the machines beside them.
    pub fn host_names(&self) -> BTreeSet<HostName> {
        self.hosts
            .iter()
            .map(|(host, _)| host)
            .chain(self.machines.machines.keys())
            .cloned()
            .collect()
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeadMan {
    /// A secret, because it lets anyone ping the monitor in place of `spot`.
    pub url: Secret,
    /// The shortest time between two calls, if the owner has set one.
    pub every: Option<Duration>,
}

impl AsRef<Access> for Config {
    fn as_ref(&self) -> &Access {
        &self.access
    }
}

impl Config {
    /// Reads `path` and the files it refers to. Every fault is one sentence with its place.
    pub fn read(path: impl AsRef<Path>) -> Result<Config, Vec<String>> {
        Config::read_with(path.as_ref(), Secrets::Read)
    }

    /// Reads only `path`, without secrets, so the result cannot be used to access the cluster.
    pub fn read_without_secrets(path: impl AsRef<Path>) -> Result<Config, Vec<String>> {
        Config::read_with(path.as_ref(), Secrets::Skip)
    }

    /// Reads `path` for the log or the status: a fault quotes nothing of it but known keys.
    pub fn read_redacted(path: &Path, secretless: bool) -> Result<Config, Vec<String>> {
        let text = text_of(path).map_err(|why| vec![why])?;
        let secrets = if secretless { Secrets::Skip } else { Secrets::Read };
        Config::parse(path, &text, secrets).map_err(|faults| {
            let redactor = Redactor::of(path, &text);
            faults.into_iter().map(|fault| describe(path, &redactor.fault(fault))).collect()
        })
    }

    fn read_with(path: &Path, secrets: Secrets) -> Result<Config, Vec<String>> {
        let text = text_of(path).map_err(|why| vec![why])?;
        Config::parse(path, &text, secrets)
            .map_err(|faults| faults.iter().map(|fault| describe(path, fault)).collect())
    }

    /// The faults and warnings of `path`, judged without its secrets; an error if it cannot be
    /// read. None of them quotes a token.
    pub fn check(path: &Path) -> Result<Vec<Diagnostic>, String> {
        let file = path.display().to_string();
        let warning = |(message, help): (String, String)| Diagnostic {
            severity: Severity::Warning,
            ..Diagnostic::of_file(&file, message, help)
        };
        let fault = |fault: Diagnostic| Diagnostic {
            file: file.clone(),
            path: redacted(&fault.path),
            message: redacted(&fault.message),
            help: redacted(&fault.help),
            ..fault
        };

        Ok(match Config::parse(path, &text_of(path)?, Secrets::Skip) {
            Ok(config) => config.warnings.into_iter().map(warning).collect(),
            Err(faults) => faults.into_iter().map(fault).collect(),
        })
    }

    fn parse(path: &Path, text: &str, secrets: Secrets) -> Result<Config, Vec<Diagnostic>> {
        let folder = path.parent().unwrap_or(Path::new("")).to_owned();
        let mut reader = ConfigReader::new(text, folder, secrets);
        let mut config = reader.config();
        if let Some(config) = &mut config
            && grants_access(path, GROUP_AND_OTHERS)
        {
            config.warnings.extend(reader.inline_secrets.iter().map(|key| exposed_secret(key)));
        }

        let faults = reader.faults();
        match config {
            Some(config) if faults.is_empty() => Ok(config),
            Some(_) | None => Err(faults),
        }
    }

    /// The addresses of every host for the live site. `nodes` are the policy's hosts with their
    /// node names; a host named only in a policy has no address.
    pub fn endpoints(&self, nodes: &BTreeMap<HostName, String>) -> Endpoints {
        let hosts: BTreeMap<HostName, Endpoint> = self
            .hosts
            .iter()
            .map(|(host, node)| {
                let fixed = node.is_some();
                let node = node.clone().unwrap_or_else(|| host.to_string());
                (host.clone(), Endpoint { node, has_url: true, fixed })
            })
            .collect();

        let mut prefer: Vec<HostName> = self.hosts.iter().map(|(host, _)| host.clone()).collect();
        if let Here::Host(here) = &self.here {
            // The host on which `spot` runs is reachable without the network, so it comes first.
            prefer.sort_by_key(|host| host != here);
        }

        Endpoints { hosts, prefer, token: self.access.token.clone() }.renamed(nodes)
    }

    /// The secret named `name`: a systemd credential, or a file beside `spot.yaml`.
    pub fn credential(&self, name: &str) -> Result<Secret, String> {
        credential(name, &self.credentials)
    }
}

/// The secret of an API token in what people paste: the output of `pveum` or the whole HTTP header,
/// with or without quotes.
pub fn bare_token<'t>(text: &'t str, id: &str) -> &'t str {
    let bare = |text: &'t str| text.trim().trim_matches(['"', '\'']);
    let text = bare(text);
    let text = text.strip_prefix("PVEAPIToken=").unwrap_or(text);
    bare(text.strip_prefix(&format!("{id}=")).unwrap_or(text))
}

/// `spot.yaml:4: mode: `on` is not known here; write `dry-run` or `act``
fn describe(path: &Path, Diagnostic { line, path: key, message, help, .. }: &Diagnostic) -> String {
    let sentence = match (key.as_str(), help.as_str()) {
        (_, "") => message.clone(),
        ("", help) => format!("{message}; {help}"),
        (key, help) => format!("{key}: {message}; {help}"),
    };
    format!("{}:{line}: {}", path.display(), redacted(&sentence))
}

/// A systemd credential (`LoadCredential=`), otherwise `credentials/NAME` beside `spot.yaml`.
fn credential(name: &str, folder: &Path) -> Result<Secret, String> {
    let path = credential_file(name, folder)?;
    if path.starts_with(folder) { secret_of(&path) } else { read_secret(&path, OTHERS) }
}

/// The ID that the systemd unit gives to the credentials folder; systemd adds it as a prefix to
/// each name.
const SYSTEMD_FOLDER_ID: &str = "credentials";

/// The path of a credential.
fn credential_file(name: &str, folder: &Path) -> Result<PathBuf, String> {
    let is_allowed = |b: u8| b.is_ascii_alphanumeric() || b"-_.".contains(&b);
    if name.is_empty() || name.starts_with('.') || !name.bytes().all(is_allowed) {
        return Err(format!(
            "`{name}` is not a valid credential name: use letters, digits, `-`, `_` and `.`"
        ));
    }

    let systemd_folder = std::env::var_os("CREDENTIALS_DIRECTORY");
    let names = [name.to_owned(), format!("{SYSTEMD_FOLDER_ID}_{name}")];
    if let Some(systemd_folder) = &systemd_folder
        && let Some(path) =
            names.iter().map(|name| Path::new(systemd_folder).join(name)).find(|path| path.exists())
    {
        return Ok(path);
    }

    let path = folder.join(name);
    match path.try_exists() {
        Ok(true) => Ok(path),
        // systemd runs this process, and has not passed the folder on as the unit says.
        Err(_) if systemd_folder.is_none() && std::env::var_os("INVOCATION_ID").is_some() => {
            let folder = folder.display();
            let why = format!(
                "systemd gave the service no credentials, so `{name}` is missing. The LXC images \
                 of linuxcontainers.org clear `LoadCredential` in every unit"
            );
            let remedy = format!(
                "set it again with the lines `[Service]` and \
                 `LoadCredential=credentials:{folder}` in a drop-in whose name sorts last, such \
                 as `/etc/systemd/system/spot.service.d/zzzz-credentials.conf`"
            );
            Err(format!("{why}; {remedy}"))
        }
        // Without access to the folder, it is unknown whether the credential exists.
        Err(_) if systemd_folder.is_none() => Err(format!(
            "the credential `{name}` cannot be read, because only root may enter {}: run this as \
             root, or give it to the service with systemd's `LoadCredential={name}:{}`",
            folder.display(),
            path.display()
        )),
        Err(_) => {
            let why = format!(
                "there is no credential `{name}` among those that the service got at its start"
            );
            let remedy = format!(
                "write it to {} (mode 0600), and then: systemctl restart spot",
                path.display()
            );
            Err(format!("{why}; {remedy}"))
        }
        Ok(false) => Err(format!(
            "there is no credential `{name}`: write it to {} (mode 0600), and restart the service",
            path.display()
        )),
    }
}

/// Removes logins and token secrets from a fault's sentence. A fault quotes the text it found, and
/// people paste the secret beside the token's name or in place of a file name.
fn redacted(sentence: &str) -> String {
    let sentence = without_logins(sentence);
    let mut rest = sentence.as_str();
    let mut rendered = String::new();
    while let Some(at) = (0..rest.len()).find(|at| begins_with_uuid(&rest.as_bytes()[*at..])) {
        rendered += &rest[..at];
        rendered += "(a secret, not shown)";
        rest = &rest[at + UUID_LENGTH..];
    }
    rendered + rest
}

/// `sentence` with only the server of each address that has a login.
fn without_logins(sentence: &str) -> String {
    sentence
        .split_inclusive([' ', '`'])
        .map(|word| match word.rsplit_once('@') {
            Some((_, server)) if may_have_login(word) => format!("…@{server}"),
            // A long value is quoted only in part, and may have lost its `@`.
            _ if word.ends_with("…`") && word.contains("://") => "…`".to_owned(),
            Some(_) | None => word.to_owned(),
        })
        .collect()
}

/// `11111111-2222-3333-4444-555555555555`: every secret that PVE generates is a UUID.
const UUID_LENGTH: usize = 36;

fn begins_with_uuid(bytes: &[u8]) -> bool {
    bytes.len() >= UUID_LENGTH
        && bytes[..UUID_LENGTH].iter().enumerate().all(|(at, byte)| match at {
            8 | 13 | 18 | 23 => *byte == b'-',
            _ => byte.is_ascii_hexdigit(),
        })
}

/// Reads a text file of limited size.
fn text_of(path: &Path) -> Result<String, String> {
    let shown = path.display();
    let describe = |why: std::io::Error| match why.kind() {
        std::io::ErrorKind::NotFound => format!("{shown} does not exist"),
        std::io::ErrorKind::PermissionDenied => format!(
            "{shown} cannot be read by this user: `chown` it to the service's user (`spot` if installed from the package), or pass it as a credential"
        ),
        _ => format!("{shown} cannot be read: {why}"),
    };

    // Reading a pipe could block, and a device may never end.
    if !std::fs::metadata(path).map_err(describe)?.is_file() {
        return Err(format!("{shown} is not a file"));
    }

    let mut bytes = Vec::new();
    let file = std::fs::File::open(path).map_err(describe)?;
    file.take(LARGEST_FILE_BYTES + 1).read_to_end(&mut bytes).map_err(describe)?;
    if bytes.len() as u64 > LARGEST_FILE_BYTES {
        return Err(format!("{shown} is larger than the limit of 1 MiB"));
    }

    decoded(bytes).map_err(|why| format!("{shown}: {why}; {HELP}"))
}

/// Reads a secret from a file that only its owner can read.
pub fn secret_of(path: &Path) -> Result<Secret, String> {
    read_secret(path, GROUP_AND_OTHERS)
}

/// Before a path, the command that closes the file to others.
const PROTECT_COMMAND: &str = "chmod 600 ";
const GROUP_AND_OTHERS: u32 = 0o077;
const GROUP_READS: u32 = 0o040;
/// The permissions that a systemd credential must not have. Those of the group are allowed: systemd
/// gives the service's user access by an ACL, whose mask appears in their place. The folder is
/// closed to all other users.
const OTHERS: u32 = 0o007;

/// The permission bits of a file with this owner that count as access for others. If root owns the
/// file and the group is another one (`root:spot`, 0640), the group is meant to read it, so that
/// bit is cleared.
fn open_to((user, group): (u32, u32), mode: u32) -> u32 {
    let shared = user == 0 && group != 0;
    if shared { mode & !GROUP_READS } else { mode }
}

/// Whether the file gives others any of these `permissions`.
fn grants_access(path: &Path, permissions: u32) -> bool {
    std::fs::metadata(path)
        .is_ok_and(|file| open_to((file.uid(), file.gid()), file.mode()) & permissions != 0)
}

/// The warning about a secret in a `spot.yaml` that others may read. It is no error, because a URL
/// only probably holds a secret, and because a service that refuses to start wakes no host.
fn exposed_secret(key: &str) -> (String, String) {
    (
        format!("`{key}` contains a secret, and others may read spot.yaml"),
        "write `{ credential: NAME }` in its place, and put the value into credentials/NAME beside \
         spot.yaml (mode 0600)"
            .to_owned(),
    )
}

/// Reads a secret from a file without any of the permissions in `closed_to`.
fn read_secret(path: &Path, closed_to: u32) -> Result<Secret, String> {
    let text = text_of(path)?;
    let shown = path.display();
    if grants_access(path, closed_to) {
        return Err(format!(
            "{shown} contains a secret and others may read it; protect it with `{PROTECT_COMMAND}{shown}`"
        ));
    }

    let text = text.trim();
    if text.is_empty() {
        return Err(format!("{shown} is empty; it must contain the secret and nothing else"));
    }
    Ok(Secret::new(text))
}

#[cfg(test)]
mod tests;
