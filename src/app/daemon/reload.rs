//! `spot reload` and SIGHUP: the running service takes up a changed `spot.yaml`.
//!
//! Everything that can fail is prepared first, so a faulty file changes nothing, except that
//! withdrawn secrets stop working. The keys that need a restart keep their values, and the others
//! are taken.

use std::io::ErrorKind;
use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard};

use serde_json::json;
use spot_backend::{Backend, Clock};
use spot_io::machines::RealLink;
use spot_model::Mode;
use spot_planner::status::ServiceTrouble;
use spot_pve::CallCounts;
use spot_pve::PveBackend;
use spot_remote::control::{Admin, AdminRequest, PolicyLocation};
use spot_service::{Reload, ReloadSender, ServiceSettings};
use tokio::sync::{Notify, mpsc};

use super::parts::Parts;
use super::{Equipped, NAMELESS, trials};
use crate::config::Config;
use crate::config::changes::ConfigChanges;
use crate::terminal::{hints, output};
use crate::{connect, local_machine};

/// How often new hosts are asked for the name of their cluster.
const OBSERVATIONS: usize = 3;

type LiveBackend = Equipped<PveBackend>;

/// The settings with which the service runs, and the file that they came from.
#[derive(Clone)]
pub struct RunningConfig {
    config_file: PathBuf,
    state: Arc<Mutex<RunningState>>,
}

struct RunningState {
    config: Config,
    /// The counters of the present connections to the cluster.
    calls: CallCounts,
    /// A valid file that the last reload could not use, and why.
    refused: Option<(Config, String)>,
}

/// Why the running settings are not those of `spot.yaml`.
enum Outdated {
    /// The first fault of the file.
    Faulty(String),
    /// Why the last reload refused the file.
    Refused(String),
    NeedsRestart(Vec<&'static str>),
    NeedsReload(Vec<&'static str>),
}

impl RunningState {
    fn difference_from(&self, config_file: &Path) -> Option<Outdated> {
        let from_file = match Config::read_redacted(config_file, false) {
            Ok(config) => config,
            Err(faults) => return faults.into_iter().next().map(Outdated::Faulty),
        };
        if let Some((refused, why)) = &self.refused
            && from_file == *refused
        {
            return Some(Outdated::Refused(why.clone()));
        }

        let ConfigChanges { reloaded, restart, .. } = ConfigChanges::of(&self.config, &from_file);
        if !restart.is_empty() {
            Some(Outdated::NeedsRestart(restart))
        } else if !reloaded.is_empty() {
            Some(Outdated::NeedsReload(reloaded))
        } else {
            None
        }
    }
}

impl RunningConfig {
    pub fn new(config_file: &Path, config: &Config, calls: CallCounts) -> RunningConfig {
        let state = RunningState { config: config.clone(), calls, refused: None };
        RunningConfig { config_file: config_file.to_owned(), state: Arc::new(Mutex::new(state)) }
    }

    fn state(&self) -> MutexGuard<'_, RunningState> {
        self.state.lock().expect("no code panics while it holds the settings")
    }

    pub fn calls(&self) -> CallCounts {
        self.state().calls.clone()
    }

    /// Why the service does not run with the file as it is now, if so.
    pub fn outdated(&self) -> Option<ServiceTrouble> {
        let config_file = self.config_file.display();
        let state = self.state();
        let (sentence, remedy) = match state.difference_from(&self.config_file)? {
            Outdated::Faulty(fault) => (
                format!(
                    "the service still runs on the old {config_file}, because the new one has an \
                     error: {fault}"
                ),
                format!(
                    "correct it before the next restart; `spot check {config_file}` shows every \
                     error"
                ),
            ),
            Outdated::Refused(why) => (
                format!(
                    "the service still runs on the old {config_file}, because it refused the new \
                     one: {why}"
                ),
                "correct it, and then: systemctl reload spot".to_owned(),
            ),
            Outdated::NeedsRestart(keys) => (
                format!("{config_file} has a change that needs a restart ({})", keys.join(", ")),
                "systemctl restart spot".to_owned(),
            ),
            Outdated::NeedsReload(keys) => (
                format!(
                    "{config_file} has changed ({}), and the service still runs on the old one",
                    keys.join(", ")
                ),
                "systemctl reload spot".to_owned(),
            ),
        };

        Some(ServiceTrouble { sentence, remedy: hints::adapt_commands(&remedy) })
    }
}

pub struct Reloader<C> {
    pub running: RunningConfig,
    pub parts: Parts<C>,
    pub service: ReloadSender<LiveBackend>,
    /// Refuses settings that conflict with the command line.
    pub allowed: fn(&Config) -> anyhow::Result<()>,
}

impl<C: Clock + Clone> Reloader<C> {
    /// Handles SIGHUP and the administrative requests of clients; never ends by itself.
    pub fn follow(
        mut self,
        mut requests: mpsc::Receiver<AdminRequest>,
    ) -> impl Future<Output = ()> {
        let hangup = Arc::new(Notify::new());
        tokio::task::spawn_local(spot_service::hangups(hangup.clone()));
        async move {
            loop {
                tokio::select! {
                    () = hangup.notified() => {
                        tracing::info!("SIGHUP: spot.yaml and the policies are read again");
                        // The log has the outcome.
                        let _ = self.reload().await;
                    }
                    Some(request) = requests.recv() => self.serve(request).await,
                }
            }
        }
    }

    /// A client that has left gets no reply, and its request is carried out all the same.
    async fn serve(&mut self, AdminRequest { what, reply_to }: AdminRequest) {
        let config = self.running.state().config.clone();
        match what {
            Admin::Reload => {
                let outcome = self.reload().await;
                let _ = reply_to.send(outcome.map(|warnings| json!(warnings)));
            }
            Admin::LocatePolicies => {
                let _ = reply_to.send(Ok(json!(PolicyLocation::from(&config.policies))));
            }
            Admin::ReloadPolicies => {
                let links = &self.parts.links;
                let policy_trouble = links.policies.read_now(links.control.published.clone());
                tokio::task::spawn_local(async move {
                    let _ = reply_to.send(Ok(json!(policy_trouble.await)));
                });
            }
            Admin::Check { host, check } => {
                tokio::task::spawn_local(async move {
                    let _ = reply_to.send(trials::check(&config, &host, &check).await);
                });
            }
            Admin::FindHook { host, hook } => {
                let _ = reply_to.send(trials::find_hook(&config, &host, &hook));
            }
            Admin::CheckSenders { targets } => {
                let _ = reply_to.send(Ok(trials::check_senders(&config, &targets)));
            }
        }
    }

    /// Returns the warnings and what still needs a restart, or why the file was not taken.
    async fn reload(&mut self) -> Result<Vec<ServiceTrouble>, ServiceTrouble> {
        let is_applied = match Config::read_redacted(&self.running.config_file, false) {
            Ok(from_file) => {
                let refused = self.apply(&from_file).await.err();
                let is_applied = refused.is_none();
                self.running.state().refused = refused.map(|why| (from_file, format!("{why:#}")));
                is_applied
            }
            Err(faults) => {
                faults.iter().for_each(|fault| tracing::error!("{}", output::escaped(fault)));
                false
            }
        };
        if !is_applied {
            self.drop_withdrawn_secrets().await;
        }

        let warnings = self
            .running
            .state()
            .config
            .warnings
            .clone()
            .into_iter()
            .map(|(sentence, remedy)| ServiceTrouble { sentence, remedy });
        let Some(trouble) = self.running.outdated() else { return Ok(warnings.collect()) };
        tracing::warn!("{}", output::escaped(&format!("{}; {}", trouble.sentence, trouble.remedy)));
        if is_applied { Ok(warnings.chain([trouble]).collect()) } else { Err(trouble) }
    }

    /// After a refused reload, stops accepting the secrets whose files were deleted or changed.
    /// This restarts only the page and its doors, which cannot fail.
    async fn drop_withdrawn_secrets(&mut self) {
        let old = self.running.state().config.clone();
        let next = old.without_withdrawn_secrets(&self.running.config_file);
        if next != old {
            self.parts.renew(&old, &next).await;
            self.running.state().config = next;
            tracing::warn!(
                "the new spot.yaml is refused, but secrets whose files were deleted or changed \
                 are revoked"
            );
        }
    }

    /// Applies all changes in `from_file` that need no restart, or none of them.
    async fn apply(&mut self, from_file: &Config) -> anyhow::Result<()> {
        let old = self.running.state().config.clone();
        let ConfigChanges { next, reloaded, .. } = ConfigChanges::of(&old, from_file);
        for (sentence, remedy) in
            next.warnings.iter().filter(|warning| !old.warnings.contains(warning))
        {
            tracing::warn!("{}; {}", output::escaped(sentence), output::escaped(remedy));
        }

        if reloaded.is_empty() {
            self.running.state().config = next;
            return Ok(());
        }

        (self.allowed)(&next)?;
        try_new_addresses(&old, &next)?;
        let link = RealLink::new(&next.machines).map_err(anyhow::Error::msg)?;
        let (cluster, calls) = self.reconnect(&old, &next).await?.unzip();

        let with_value = |key: &&str| match *key {
            "mode" if next.mode == Mode::Act => "mode (now act)".to_owned(),
            "mode" => "mode (now dry-run)".to_owned(),
            key => key.to_owned(),
        };
        let config = next.clone();
        let reload = Reload {
            changes: reloaded.iter().map(with_value).collect(),
            settings: ServiceSettings {
                cluster: self.parts.links.cluster.clone(),
                mode: next.mode,
                here: local_machine::here(&next),
                price: next.price.clone(),
            },
            doors: next
                .doors
                .iter()
                .map(|(name, settings)| (name.clone(), settings.door.clone()))
                .collect(),
            price_signal: next.price_signal.clone(),
            no_channel: next.notices.is_empty(),
            new_ways: old.machines.ways != next.machines.ways,
            new_source: old.policies != next.policies,
            backend: Box::new(move |backend: &mut LiveBackend| {
                let hooks = backend.reconfigure(config.checks.clone(), config.host_names());
                let machines = hooks.reconfigure(config.host_hooks.clone(), config.host_names());
                let present = machines.reconfigure(config.machines, link);
                if let Some(cluster) = cluster {
                    *present = cluster;
                }
            }),
        };

        // An error means that the service is stopping.
        let _ = self.service.send(reload).await;
        self.parts.renew(&old, &next).await;

        let mut state = self.running.state();
        state.config = next;
        if let Some(calls) = calls {
            state.calls = calls;
        }
        Ok(())
    }

    /// New connections to the cluster, if their settings have changed.
    async fn reconnect(
        &self,
        old: &Config,
        next: &Config,
    ) -> anyhow::Result<Option<(PveBackend, CallCounts)>> {
        if (&old.hosts, &old.access, &old.wake_only, &old.here)
            == (&next.hosts, &next.access, &next.wake_only, &next.here)
        {
            return Ok(None);
        }

        let links = &self.parts.links;
        let policy = links.control.published.borrow().policy.clone();
        let (mut backend, calls) =
            connect::counted_backend(next, policy.as_deref(), links.clock.clone())?;

        // Frozen hosts and stopped guests of one cluster mean nothing in another.
        let cluster = links.cluster.as_str();
        if let Some(other) = reported_name(&mut backend).await {
            let same = cluster == other || cluster == NAMELESS;
            anyhow::ensure!(
                same,
                "the hosts in spot.yaml belong to the cluster `{other}`, but spot's data is for \
                 `{cluster}`"
            );
        } else {
            // A standalone host may be off, and an address that stays leads to the same cluster.
            let known = |url: &String| old.access.addresses.values().any(|api| api.url == *url);
            let stays = next.access.addresses.values().any(|api| known(&api.url));
            let same = stays || next.standalone || cluster == NAMELESS;
            anyhow::ensure!(
                same,
                "no host answers at the new addresses, so they may not belong to the cluster \
                 `{cluster}`"
            );
        }

        Ok(Some((backend, calls)))
    }
}

/// Fails if the web UI or a door could not listen at its new address, so that the old one is kept.
fn try_new_addresses(old: &Config, next: &Config) -> anyhow::Result<()> {
    let in_use: Vec<_> = listeners(old).map(|(_, address)| address).collect();
    for (key, address) in listeners(next).filter(|(_, address)| !in_use.contains(address)) {
        let Err(fault) = TcpListener::bind(address) else { continue };
        // The service itself may have the port, and gives it up for the new listener.
        let is_own_port = fault.kind() == ErrorKind::AddrInUse
            && in_use.iter().any(|present| overlaps(*present, address));
        anyhow::ensure!(is_own_port, "spot cannot listen at {address} (`{key}`): {fault}");
    }
    Ok(())
}

/// The addresses at which the service listens, each with its key in `spot.yaml`.
fn listeners(config: &Config) -> impl Iterator<Item = (String, SocketAddr)> {
    let page = config.page.iter().map(|page| ("page.listen".to_owned(), page.listen));
    page.chain(config.doors.iter().filter_map(|(name, door)| {
        Some((format!("doors.{name}.listen"), door.forward.as_ref()?.listen))
    }))
}

fn overlaps(first: SocketAddr, second: SocketAddr) -> bool {
    first.port() == second.port() && (first.ip().is_unspecified() || second.ip().is_unspecified())
}

/// The name that the cluster reports. New connections may take longer than one observation waits.
async fn reported_name(backend: &mut impl Backend) -> Option<String> {
    for _ in 0..OBSERVATIONS {
        if let Some(name) = backend.observe(&[]).await.cluster {
            return Some(name);
        }
    }
    None
}
