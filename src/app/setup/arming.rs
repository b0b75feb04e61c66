//! Step 5: `mode: act`, the web UI and notifications, as one change of `spot.yaml`.

use std::io::ErrorKind;
use std::net::{IpAddr, SocketAddr, TcpListener, ToSocketAddrs, UdpSocket};
use std::path::Path;

use anyhow::Context;
use ring::rand::{SecureRandom, SystemRandom};
use spot_messages::{list, phrase};
use spot_model::Mode;
use spot_pve::Secret;

use super::channels::NewChannel;
use super::interrupt::defer_interrupts;
use super::service::ServiceAction;
use super::{LocalSystem, Setup, heading, say, show};
use crate::config::{Config, edit};
use crate::terminal::output;
use crate::{files, notify};

pub const PASSWORD_CREDENTIAL: &str = "page-password";
/// The ntfy URL is stored as a credential: whoever knows a topic can read it, and every user can
/// read `spot.yaml`.
const NTFY_CREDENTIAL: &str = "ntfy-url";
/// The first free one is proposed for the web UI.
const PAGE_PORTS: std::ops::Range<u16> = 8010..8030;
/// 32 characters, so that each is equally likely; none can be mistaken for another.
const PASSWORD_ALPHABET: &[u8; 32] = b"abcdefghijkmnpqrstuvwxyz23456789";

/// What is to change in `spot.yaml`.
#[derive(Default)]
pub struct ConfigEdit {
    pub mode: Option<Mode>,
    pub listen: Option<SocketAddr>,
    pub url: Option<String>,
    pub new_password: bool,
    pub channel: Option<NewChannel>,
}

impl ConfigEdit {
    /// The edit that puts the web UI at `listen`. An existing web UI keeps its password, and a
    /// `url` that the owner has chosen.
    pub fn of_page(config: &Config, listen: SocketAddr) -> anyhow::Result<ConfigEdit> {
        let page = config.page.as_ref();
        let default_url = |listen: SocketAddr| -> anyhow::Result<String> {
            let host =
                if listen.ip().is_unspecified() { local_address(config)? } else { listen.ip() };
            Ok(format!("http://{}", SocketAddr::new(host, listen.port())))
        };
        let has_custom_url = match page.and_then(|page| Some((page.url.as_ref()?, page.listen))) {
            Some((url, before)) => *url != default_url(before)?,
            None => false,
        };

        Ok(ConfigEdit {
            listen: Some(listen),
            url: if has_custom_url { None } else { Some(default_url(listen)?) },
            new_password: page.is_none_or(|page| page.private && page.password.is_none()),
            ..ConfigEdit::default()
        })
    }

    fn is_empty(&self) -> bool {
        let changes_page = self.listen.is_some() || self.url.is_some();
        self.mode.is_none() && !changes_page && !self.new_password && self.channel.is_none()
    }

    fn adds_credentials(&self) -> bool {
        self.new_password || matches!(self.channel, Some(NewChannel::Ntfy(_)))
    }

    fn service_action(&self) -> ServiceAction {
        if self.adds_credentials() { ServiceAction::Restart } else { ServiceAction::Reload }
    }

    /// One line for each change.
    fn describe(&self) -> Vec<String> {
        let mode = self.mode.map(|mode| match mode {
            Mode::Act => "spot switches hosts and guests by itself (`mode: act`).".to_owned(),
            Mode::DryRun => {
                "spot no longer acts by itself, so hosts that are off stay off.".to_owned()
            }
        });
        let listen = self.listen.map(|address| format!("The web UI listens at {address}."));
        let url = match &self.url {
            Some(url) if listen.is_none() => Some(format!("Links to the web UI lead to {url}.")),
            Some(_) | None => None,
        };
        let password = self.new_password.then(|| "The web UI gets a new password.".to_owned());
        let channel = self.channel.as_ref().map(|channel| match channel {
            NewChannel::Ntfy(_) => {
                "Notifications go to your ntfy topic, including those before a host goes to sleep."
                    .to_owned()
            }
            NewChannel::Pve(_) => {
                "Warnings go to PVE's notification targets, as mail to root.".to_owned()
            }
        });

        [mode, listen, url, password, channel].into_iter().flatten().collect()
    }

    /// All other lines of `text` stay as they are.
    fn applied_to(&self, text: &str) -> anyhow::Result<String> {
        let mut text = text.to_owned();
        if let Some(mode) = self.mode {
            text = edit::set(&text, &["mode"], if mode == Mode::Act { "act" } else { "dry-run" })?;
        }
        if let Some(listen) = self.listen {
            text = edit::set(&text, &["page", "listen"], &format!("\"{listen}\""))?;
        }
        if let Some(url) = &self.url {
            text = edit::set(&text, &["page", "url"], &serde_json::to_string(url)?)?;
        }
        if self.new_password {
            let place = format!("{{ credential: {PASSWORD_CREDENTIAL} }}");
            text = edit::set(&text, &["page", "password"], &place)?;
        }

        let ntfy = format!("ntfy: {{ credential: {NTFY_CREDENTIAL} }}");
        let has_channel = |text: &str| {
            text.lines().any(|line| !line.trim_start().starts_with('#') && line.contains(&ntfy))
        };
        match &self.channel {
            // Most notifications that a host is about to sleep have only the severity `remark`.
            Some(NewChannel::Ntfy(_)) if !has_channel(&text) => {
                edit::push(&text, "notices", &format!("{{ {ntfy}, severity: remark }}"))
            }
            Some(NewChannel::Pve(mail)) => {
                edit::push(&text, "notices", &format!("{{ {} }}", mail.config_item()))
            }
            Some(NewChannel::Ntfy(_)) | None => Ok(text),
        }
    }
}

impl<S: LocalSystem> Setup<'_, S> {
    pub(super) async fn arm(&mut self) -> anyhow::Result<()> {
        let config = self.config()?;
        let args = self.args;
        let arms = config.mode == Mode::DryRun && args.arm != Some(false);
        let needs_page = config.page.is_none() && (arms || args.changes_page());

        let mut change = match args.page {
            Some(listen) => {
                let listen = usable_address(&config, listen).map_err(anyhow::Error::msg)?;
                ConfigEdit::of_page(&config, listen)?
            }
            None if needs_page => ConfigEdit::of_page(&config, proposed_address(&config)?)?,
            None => ConfigEdit::default(),
        };
        change.url = args.page_url.clone().or(change.url);
        change.new_password |= args.new_password;
        change.channel = args.ntfy.clone().map(NewChannel::Ntfy);

        if !arms {
            // Each of these changes was asked for by its option.
            if config.mode == Mode::Act && args.arm == Some(false) {
                change.mode = Some(Mode::DryRun);
            }
            if change.is_empty() {
                return Ok(());
            }
            self.show_change(&change)?;
            return self.apply(&change).await;
        }

        heading(5, "activate spot")?;
        change.mode = Some(Mode::Act);
        if change.channel.is_none() && config.notices.is_empty() && self.prompter.is_interactive() {
            change.channel = self.ask_for_channel(&config).await?;
        }

        let status = self.status().await?;
        let untested: Vec<_> = status
            .hosts
            .iter()
            .filter(|host| !host.proven)
            .map(|host| &host.name)
            .filter(|name| self.sleepers.iter().any(|(host, _)| host == *name))
            .collect();
        if !untested.is_empty() {
            say(&format!(
                "These hosts have not passed a test wake, so they stay on even when spot is active: \
                 {}.",
                list(untested)
            ))?;
        }

        output::raw(self.power_cut_warnings.as_bytes())?;
        self.show_change(&change)?;
        if self.consent("--arm", args.arm, "Activate spot, so that it switches hosts by itself?")? {
            self.apply(&change).await?;
        }
        Ok(())
    }

    pub(super) fn show_change(&self, change: &ConfigEdit) -> anyhow::Result<()> {
        say(&phrase!(SETUP, "edit", file = self.file.display()))?;
        change.describe().iter().try_for_each(|line| say(&format!("  - {line}")))?;
        if let Some(command) = self.service_command(change.service_action()) {
            say("Then spot runs:")?;
            show(&[command])?;
        }
        Ok(())
    }

    /// Makes a change that has been shown.
    pub(super) async fn apply(&mut self, change: &ConfigEdit) -> anyhow::Result<()> {
        let config = self.config()?;
        let before = edit::read(self.file)?;
        let after = change.applied_to(&before)?;
        edit::validate(self.file, &after)?;

        {
            let _uninterrupted = defer_interrupts().await;
            if change.new_password {
                let password = new_password()?;
                save_credential(&config.credentials, PASSWORD_CREDENTIAL, password.reveal())?;
                self.password = Some(password);
            }
            if let Some(NewChannel::Ntfy(url)) = &change.channel {
                save_credential(&config.credentials, NTFY_CREDENTIAL, url)?;
            }
            files::replace(self.file, &after)?;
        }

        self.run_service_action(change.service_action()).await?;
        // The test of the other channel has already arrived.
        if matches!(change.channel, Some(NewChannel::Ntfy(_))) {
            say("A test notification goes to each channel:")?;
            notify::notify(&self.config()?).await?;
        }
        Ok(())
    }
}

fn save_credential(folder: &Path, name: &str, secret: &str) -> anyhow::Result<()> {
    files::create_folder(folder, 0o700)?;
    files::write_file(&folder.join(name), &format!("{secret}\n"), 0o600)
}

/// `k7mq-2xfa-9dtw-hn4c`: 80 bits that can be typed on a phone.
fn new_password() -> anyhow::Result<Secret> {
    let mut bytes = [0; 16];
    SystemRandom::new().fill(&mut bytes).ok().context("the system has no random numbers")?;
    let letter = |byte: &u8| char::from(PASSWORD_ALPHABET[usize::from(*byte) % 32]);
    let groups: Vec<String> =
        bytes.chunks(4).map(|group| group.iter().map(letter).collect()).collect();
    Ok(Secret::new(groups.join("-")))
}

/// Where the web UI listens, or else this machine's address in the network of the cluster.
pub fn proposed_address(config: &Config) -> anyhow::Result<SocketAddr> {
    if let Some(page) = &config.page {
        return Ok(page.listen);
    }
    let host = local_address(config)?;
    PAGE_PORTS
        .map(|port| SocketAddr::new(host, port))
        .find(|address| TcpListener::bind(address).is_ok())
        .with_context(|| phrase!(SETUP, "page/unknown"))
}

/// `listen`, unless the service could not listen there and would refuse its `spot.yaml`.
pub fn usable_address(config: &Config, listen: SocketAddr) -> Result<SocketAddr, String> {
    let is_own_port = config.page.as_ref().is_some_and(|page| page.listen.port() == listen.port());
    match TcpListener::bind(listen) {
        Ok(_) => Ok(listen),
        Err(why) if why.kind() == ErrorKind::AddrInUse && is_own_port => Ok(listen),
        Err(why) => Err(format!("The web UI cannot listen at {listen}: {why}.")),
    }
}

/// The address from which this machine reaches the hosts. No packet is sent to find it.
fn local_address(config: &Config) -> anyhow::Result<IpAddr> {
    let source = |url: &str| {
        let place = url.trim_start_matches("https://").trim_end_matches('/');
        let host = place.to_socket_addrs().ok()?.next()?;
        let socket = UdpSocket::bind(if host.is_ipv4() { "0.0.0.0:0" } else { "[::]:0" }).ok()?;
        socket.connect(host).ok()?;
        Some(socket.local_addr().ok()?.ip())
    };
    config
        .access
        .addresses
        .values()
        .find_map(|api| source(&api.url))
        .with_context(|| phrase!(SETUP, "page/unknown"))
}
