//! The files that `spot init` writes: `spot.yaml`, the token's secret and a first policy, with
//! comments that explain how to change them.

use std::fmt::Write as _;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use nix::unistd::{AccessFlags, access};
use spot_model::{Mac, Tier};
use spot_pve::{Fingerprint, Secret};

use super::discovery::SpotLocation;
use crate::files::{FIRST_POLICY, STARTER_MARK, back_up, create_folder, write_file};
use crate::terminal::hints::instance;

/// The folder that the package and systemd's unit use.
const DEFAULT_DIRECTORY: &str = "/etc/spot";
pub const CREDENTIAL: &str = "pve-token";
/// The same name as in PVE.
const AUTHORITY: &str = "pve-root-ca.pem";

/// The comment in spot.yaml on how the hosts' certificates are checked.
const VOUCHED: &str = "\
    # Every host with its own address. The cluster's own CA (`ca` below) vouches for the\n\
    # certificates that PVE gives them, and goes on doing so when PVE renews them. A host with\n\
    # another one, or that could not be asked when this was written, has the SHA-256 fingerprint\n\
    # of its certificate under `pins`, as `pvenode cert info` shows it.\n";
const PINNED: &str = "\
    # Every host with its own address, and the SHA-256 fingerprint of its certificate as\n\
    # `pvenode cert info` shows it. PVE renews certificates about every two years; then a second\n\
    # pin belongs here, and `spot doctor` shows it.\n";

/// The section `guests` of the first policy.
const GUESTS_IN_A_CLUSTER: &str = "\n\
    # Where guests run; the first rule that matches counts. Without a rule a VM stays where it is\n\
    # until its host is to sleep, goes wherever it fits, and returns with its host.\n\
    # For a first rule, remove the # from the next line, and write the rule below it.\n\
    # guests:\n\
    #   - { match: { vmid: [100] }, pinned: true }                # never moved\n\
    #   - { match: { tag: desktop }, prefer: [HOST], otherwise: shutdown }\n\n";
const GUESTS_ALONE: &str = "
# What becomes of running guests when the host is to sleep; the first rule that matches counts.
# They start again when the host is back. A guest without a rule keeps the host on.
guests:
  # - { match: { tag: desktop }, otherwise: { hibernate: { else: shutdown } } }
  - { match: { any: true }, otherwise: shutdown }

";

/// All findings and answers.
pub(super) struct InitAnswers {
    pub cluster: String,
    pub standalone: bool,
    pub hosts: Vec<HostAnswers>,
    /// The certificate (PEM) of the cluster's own CA, if it covers a host.
    pub authority: Option<String>,
    pub token: String,
    pub here: SpotLocation,
    pub wake_only: Option<SocketAddr>,
    pub clock_trusted: bool,
    pub timezone: String,
}

pub(super) struct HostAnswers {
    pub name: String,
    pub url: String,
    /// Set if the CA does not cover the host, or this could not be checked.
    pub pin: Option<Fingerprint>,
    /// The name in its public certificate, which takes the place of the pin.
    pub certificate_name: Option<String>,
    pub tier: Tier,
    pub macs: Vec<Mac>,
    /// Whether it may be powered off although it was switched on manually.
    pub enforce: bool,
    pub online: bool,
    pub votes: Option<u64>,
}

/// Whether a first policy is written beside `spot.yaml`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum StarterPolicy {
    Write,
    Skip,
}

/// The paths of the files.
pub(super) struct InitPaths {
    pub config: PathBuf,
    folder: PathBuf,
    pub secret: PathBuf,
    pub policies: PathBuf,
    pub policy: PathBuf,
    state: PathBuf,
    socket: PathBuf,
}

impl InitPaths {
    pub(super) fn of(config: &Path, state: Option<PathBuf>, socket: Option<PathBuf>) -> InitPaths {
        let folder = match config.parent() {
            Some(folder) if !folder.as_os_str().is_empty() => folder.to_owned(),
            Some(_) | None => PathBuf::from("."),
        };

        // The name of the folders that systemd makes for the unit of this file.
        let name = match instance(config) {
            Some(name) => Some(format!("spot-{name}")),
            None => (folder == Path::new(DEFAULT_DIRECTORY)).then(|| "spot".to_owned()),
        };
        let usual_state = name.as_ref().map_or("state".into(), |name| format!("/var/lib/{name}"));
        let usual_socket = name.map_or("spot.sock".into(), |name| format!("/run/{name}/spot.sock"));
        let policies = folder.join("policies");

        InitPaths {
            config: config.to_owned(),
            secret: folder.join("credentials").join(CREDENTIAL),
            policy: policies.join(FIRST_POLICY),
            policies,
            state: state.unwrap_or_else(|| usual_state.into()),
            socket: socket.unwrap_or_else(|| usual_socket.into()),
            folder,
        }
    }

    /// Checks that the files can be written, before the first question.
    pub(super) fn writable(&self) -> anyhow::Result<()> {
        let existing = self
            .folder
            .ancestors()
            .find(|folder| folder.exists())
            .filter(|folder| !folder.as_os_str().is_empty())
            .unwrap_or(Path::new("."));
        access(existing, AccessFlags::W_OK).map_err(|why| {
            anyhow::anyhow!(
                "{} cannot be written in ({}); run it as root, or name another file with --config",
                existing.display(),
                why.desc()
            )
        })
    }

    /// Files that would be overwritten.
    pub(super) fn existing_files(&self) -> Vec<&Path> {
        let mut all = vec![self.config.as_path(), self.secret.as_path()];
        if self.other_policies().is_empty() {
            all.push(&self.policy);
        }
        all.retain(|path| path.exists());
        all
    }

    /// The owner's own policies: a generated first one beside them would only contradict them.
    pub(super) fn other_policies(&self) -> Vec<PathBuf> {
        let mut found: Vec<PathBuf> = std::fs::read_dir(&self.policies)
            .into_iter()
            .flatten()
            .flatten()
            .map(|entry| entry.path())
            .filter(|path| path.extension().is_some_and(|end| end == "yaml" || end == "yml"))
            .filter(|path| *path != self.policy)
            .collect();
        found.sort();
        found
    }

    /// Writes all files, and returns a line for the owner about each.
    pub(super) fn write(
        &self,
        answers: &InitAnswers,
        secret: &Secret,
        starter: StarterPolicy,
    ) -> anyhow::Result<Vec<String>> {
        let mut messages = Vec::new();
        for path in self.existing_files().into_iter().filter(|path| *path != self.secret) {
            messages.push(format!(
                "kept the old {} as {}",
                path.display(),
                back_up(path)?.display()
            ));
        }

        if let Some(old) = self.write_secret(secret)? {
            messages.push(format!("kept the old {} as {}", self.secret.display(), old.display()));
        }
        messages
            .push(format!("wrote {} (the secret, readable by you alone)", self.secret.display()));

        if let Some(authority) = &answers.authority {
            let path = self.folder.join(AUTHORITY);
            if path.exists() {
                let old = back_up(&path)?;
                messages.push(format!("kept the old {} as {}", path.display(), old.display()));
            }
            write_file(&path, authority, 0o644)?;
            messages.push(format!("wrote {} (the cluster's own CA)", path.display()));
        }

        write_file(&self.config, &self.spot_yaml(answers), 0o644)?;
        messages.push(format!("wrote {} (how to reach the cluster)", self.config.display()));
        if starter == StarterPolicy::Write {
            create_folder(&self.policies, 0o755)?;
            write_file(&self.policy, &policy(answers), 0o644)?;
            messages.push(format!("wrote {} (when its hosts are on)", self.policy.display()));
        }
        Ok(messages)
    }

    /// Writes the token's secret. If that replaces a different one, returns the path of its copy.
    pub(super) fn write_secret(&self, secret: &Secret) -> anyhow::Result<Option<PathBuf>> {
        create_folder(&self.folder, 0o755)?;
        create_folder(&self.folder.join("credentials"), 0o700)?;

        let text = format!("{}\n", secret.reveal());
        let is_other = std::fs::read(&self.secret).is_ok_and(|old| old != text.as_bytes());
        let backup = is_other.then(|| back_up(&self.secret)).transpose()?;
        write_file(&self.secret, &text, 0o600)?;
        Ok(backup)
    }

    fn spot_yaml(&self, answers: &InitAnswers) -> String {
        let mut out = format!(
            "# How spot reaches cluster {}. The policies say when its hosts run.\n# Relative paths start at this file's directory.\n\n{}hosts:\n",
            quoted_comment(&answers.cluster),
            match answers.authority {
                Some(_) => VOUCHED,
                None => PINNED,
            }
        );
        for host in &answers.hosts {
            let _ = write!(out, "  {}:\n    url: \"{}\"\n", host.name, host.url);
            if let Some(name) = &host.certificate_name {
                let _ = writeln!(out, "    certificate_name: {name}   # verified by a public CA");
            } else if let Some(pin) = host.pin {
                let _ = write!(out, "    pins:\n      - \"{pin}\"\n");
            }
        }

        if answers.authority.is_some() {
            let _ = writeln!(out, "ca: {AUTHORITY}");
        }
        if answers.standalone {
            out += "\n# The host is in no cluster, so it has no votes to keep and may be powered off.\n\
                    standalone: true\n";
        }

        let _ = write!(
            out,
            "\n# The token; its secret lies in credentials/{CREDENTIAL} beside this file, or comes from\n# systemd's `LoadCredential={CREDENTIAL}:…`.\ntoken: {{ id: \"{}\", credential: {CREDENTIAL} }}\n\n# dry-run: only report what would be done; your own commands are carried out after a\n# confirmation. act: do it.\nmode: dry-run\n\n# Where spot itself runs, so that it never powers off its own host.\n",
            answers.token
        );
        let _ = match &answers.here {
            SpotLocation::Host(host) => writeln!(out, "here: {host}"),
            SpotLocation::Guest(vmid) => writeln!(out, "here: {{ vmid: {vmid} }}"),
            SpotLocation::Outside => writeln!(out, "here: outside"),
        };

        let clock = if answers.clock_trusted { "trust" } else { "check" };
        let _ = write!(
            out,
            "\n# check: power nothing off while systemd says that this machine's clock is not synchronised.\n\
             # trust: you vouch for it.\nclock: {clock}\n\n\
             # The journal, the socket by which `spot status` and the others ask, the policies.\n\
             state: {}\nsocket: {}\npolicies: policies\n",
            quoted(&self.state),
            quoted(&self.socket)
        );
        if let Some(address) = answers.wake_only {
            let _ = write!(
                out,
                "\n# Wake-up packets go here and nowhere else: this cluster is a simulated one.\n\
                 wake_only: [\"{address}\"]\n"
            );
        }
        out
    }
}

/// A first policy without risk: windows during the day for hosts that are on now, the others on
/// demand.
fn policy(answers: &InitAnswers) -> String {
    let mut out = format!(
        "# The power policy of the cluster {}. Keep this file in git; check it with `spot check`.\n\
         {STARTER_MARK}\n\n\
         timezone: {}\n\nhosts:\n",
        quoted_comment(&answers.cluster),
        answers.timezone
    );
    for host in &answers.hosts {
        out += &host_section(host);
    }

    out += if answers.standalone { GUESTS_ALONE } else { GUESTS_IN_A_CLUSTER };
    let by_day: Vec<&str> = answers
        .hosts
        .iter()
        .filter(|host| host.tier == Tier::Medium && !host.macs.is_empty())
        .map(|host| host.name.as_str())
        .collect();

    out += "# When hosts are on: minute, hour, day, month, weekday as in crontab, and for how long.\n# A host without an open window or a request powers off.\n";
    if by_day.is_empty() {
        out += "# policies:\n#   - { name: by-day, hosts: [HOST], run: [{ from: \"0 8 * * *\", for: 14h }] }\n";
    } else {
        let _ = write!(
            out,
            "policies:\n  - {{ name: by-day, hosts: [{}], run: [{{ from: \"0 8 * * *\", for: 14h }}] }}\n",
            by_day.join(", ")
        );
    }
    out
}

fn host_section(host: &HostAnswers) -> String {
    let votes = match host.votes {
        Some(1) => " (1 vote)".to_owned(),
        Some(votes) => format!(" ({votes} votes)"),
        None => String::new(),
    };
    let note = match (host.tier, host.online) {
        (Tier::Low, _) => "always on: spot never powers it off",
        (Tier::Medium | Tier::High, true) => "it was on when this was written",
        (Tier::Medium | Tier::High, false) => "it was off when this was written",
    };

    let mut out =
        format!("  {}:                      # {note}{votes}\n    tier: {}\n", host.name, host.tier);
    match (host.tier, host.macs.as_slice()) {
        (Tier::Low, _) => {}
        (Tier::Medium | Tier::High, []) => {
            out += "    # mac: \"aa:bb:cc:dd:ee:ff\"   # without it spot cannot wake it and leaves it on\n";
        }
        (Tier::Medium | Tier::High, macs) => {
            let macs: Vec<String> = macs.iter().map(|mac| format!("\"{mac}\"")).collect();
            let _ = match macs.as_slice() {
                [mac] => writeln!(out, "    mac: {mac}"),
                many => writeln!(out, "    mac: [{}]", many.join(", ")),
            };
        }
    }

    if host.tier != Tier::Low {
        out += "    lease: 4h               # what `spot up` means without --for\n";
    }
    if host.enforce && host.tier != Tier::Low {
        out += "    enforce: true           # powers off even if you switched it on yourself\n";
    }
    out
}

/// In a comment a name must not end the line.
fn quoted_comment(name: &str) -> String {
    name.chars().filter(|c| !c.is_control()).collect()
}

fn quoted(path: &Path) -> String {
    let text = path.display().to_string();
    let is_allowed = |b: u8| b.is_ascii_alphanumeric() || b"/._-".contains(&b);
    if text.bytes().all(is_allowed) { text } else { spot_yaml::flow::quoted(&text) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_public_certificate_is_named_and_not_pinned() {
        let pin = ["AB"; 32].join(":");
        let host = |name: &str, certificate_name: Option<&str>| HostAnswers {
            name: name.into(),
            url: format!("https://{name}:8006"),
            pin: pin.parse().ok(),
            certificate_name: certificate_name.map(str::to_owned),
            tier: Tier::Low,
            macs: Vec::new(),
            enforce: false,
            online: true,
            votes: Some(1),
        };
        let answers = InitAnswers {
            cluster: "homelab".into(),
            standalone: false,
            hosts: vec![host("host1", Some("pve1.example.org")), host("host2", None)],
            authority: None,
            token: "spot@pve!spot".into(),
            here: SpotLocation::Outside,
            wake_only: None,
            clock_trusted: false,
            timezone: "UTC".into(),
        };

        let text = InitPaths::of(Path::new("spot.yaml"), None, None).spot_yaml(&answers);

        let written: serde_yaml::Value = serde_yaml::from_str(&text).unwrap();
        let hosts = &written["hosts"];
        assert_eq!(hosts["host1"]["certificate_name"], "pve1.example.org");
        assert!(hosts["host1"]["pins"].is_null() && hosts["host2"]["pins"][0] == pin, "{text}");
    }
}
