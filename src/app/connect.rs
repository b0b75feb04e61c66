//! Builds the real cluster from `spot.yaml` and the policies, for every command that contacts it
//! directly: `run`, `quorum`, `doctor`, and commands without a running service.

use std::collections::BTreeMap;
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use anyhow::Context;
use spot_backend::{Clock, ClockOffset};
use spot_io::wol::NetworkWaker;
use spot_model::{HostName, Observation};
use spot_planner::detect;
use spot_planner::ledger::{Ledger, Presence};
use spot_policy::Policy;
use spot_pve::{CallCounts, CountingTransport, PveBackend, TlsTransport};
use spot_service::journal::{Journal, JournalError};

use crate::config::Config;
use crate::terminal::output;

/// The journal's name in the state folder.
const JOURNAL: &str = "journal.db";

/// How far the system clock is behind, as the service of this process estimates it. It is a static
/// because the TLS connections that use it are prepared before the service exists, and at a reload.
pub static CLOCK_OFFSET: LazyLock<ClockOffset> = LazyLock::new(ClockOffset::default);

/// Reads `spot.yaml`; reports all errors, each with its line.
pub fn read_config(path: &Path) -> anyhow::Result<Config> {
    ensure_exists(path)?;
    Config::read(path).map_err(faults_as_error)
}

/// Reads `spot.yaml` but not the secrets that it refers to, which may be unreadable for this user,
/// or exist only in the service's environment.
pub fn read_config_without_secrets(path: &Path) -> anyhow::Result<Config> {
    ensure_exists(path)?;
    Config::read_without_secrets(path).map_err(faults_as_error)
}

/// Reads `spot.yaml` for a command whose output may end in a log, so no error quotes the file.
pub fn read_config_redacted(path: &Path, secretless: bool) -> anyhow::Result<Config> {
    ensure_exists(path)?;
    Config::read_redacted(path, secretless).map_err(|faults| {
        let note = format!(
            "This message does not quote the file, which may hold secrets. `spot check {}` shows \
             the full error.",
            path.display()
        );
        anyhow::anyhow!("{}\n{note}", faults_as_error(faults))
    })
}

/// Reads `spot.yaml` for a command that only talks to the service: without secrets, and with
/// redacted errors. Faults in the file are only a warning as long as the service's socket answers.
pub fn read_config_for_service(path: &Path) -> anyhow::Result<Config> {
    let secretless = true;
    read_config_redacted(path, secretless).or_else(|faults| {
        let answers = |config: &Config| UnixStream::connect(&config.socket).is_ok();
        let config = Config::salvage(path).filter(answers).ok_or(faults)?;
        let place = path.display();
        output::remark(&format!(
            "{place} has errors (see `spot check {place}`); the command still goes to the running \
             service."
        ));
        Ok(config)
    })
}

fn ensure_exists(path: &Path) -> anyhow::Result<()> {
    let absent =
        std::fs::metadata(path).is_err_and(|why| why.kind() == std::io::ErrorKind::NotFound);
    anyhow::ensure!(
        !absent,
        "{} does not exist: name yours with --config FILE, or make one with `spot setup` or `spot init`",
        path.display()
    );
    Ok(())
}

fn faults_as_error(faults: Vec<String>) -> anyhow::Error {
    match faults.as_slice() {
        [fault] => anyhow::anyhow!("{fault}"),
        many => anyhow::anyhow!("spot.yaml has {} errors:\n  {}", many.len(), many.join("\n  ")),
    }
}

pub fn journal_path(config: &Config) -> PathBuf {
    config.state.join(JOURNAL)
}

/// Completes the observation of a standalone host that the journal knows as shut down. Without
/// that knowledge its silence stays a gap, because its address may be wrong.
pub fn complete_standalone(config: &Config, seen: &mut Observation) {
    let Some(silent) =
        seen.standalone.as_ref().filter(|standalone| standalone.silent_for.is_some())
    else {
        return;
    };

    let ledger = Journal::read_only(&journal_path(config)).and_then(|journal| journal.replay());
    let Ok(ledger) = ledger else { return };
    let record = ledger.host(&silent.host);
    if record.presence() == Presence::Off && ledger.inventory.is_some() {
        detect::complete_standalone(seen, &ledger, None);
    }
}

/// Fills in the storage of each backup job that names none. The journal has the defaults of the
/// hosts that are off.
pub fn complete_backup_jobs(config: &Config, policy: Option<&Policy>, seen: &mut Observation) {
    if detect::has_job_without_storage(seen) {
        let ledger = Journal::read_only(&journal_path(config)).and_then(|journal| journal.replay());
        detect::complete_backup_jobs(seen, &ledger.unwrap_or_default(), policy);
    }
}

/// What the journal remembers, if a storage has a server. That may be a guest or an address of a
/// host that is off now, which only the journal can tell.
pub fn ledger_for_storages(config: &Config, seen: &Observation) -> Ledger {
    let mut configs = seen.storage_configs().into_iter().flat_map(BTreeMap::values);
    if configs.all(|storage| storage.server.is_none()) {
        return Ledger::default();
    }
    Journal::read_only(&journal_path(config))
        .and_then(|journal| journal.replay())
        .unwrap_or_default()
}

/// The cluster as configured in `spot.yaml`; `policy` has PVE's names of its hosts.
pub fn backend<C: Clock + Clone>(
    config: &Config,
    policy: Option<&Policy>,
    clock: C,
) -> anyhow::Result<PveBackend> {
    Ok(counted_backend(config, policy, clock)?.0)
}

/// Builds the backend for the configured cluster, and also returns the counters of its API calls.
pub fn counted_backend<C: Clock + Clone>(
    config: &Config,
    policy: Option<&Policy>,
    clock: C,
) -> anyhow::Result<(PveBackend, CallCounts)> {
    let transport = TlsTransport::with_clock_offset(config, &CLOCK_OFFSET)
        .map_err(anyhow::Error::msg)
        .context("cannot prepare the connections to the cluster")?;
    let transport = CountingTransport::new(transport);
    let calls = transport.calls();

    let nodes: BTreeMap<HostName, String> = policy
        .into_iter()
        .flat_map(|policy| policy.hosts())
        .filter(|(name, _)| !config.machines.machines.contains_key(*name))
        .map(|(name, host)| (name.clone(), host.node.clone()))
        .collect();
    let backend = PveBackend::new(transport, waker(config), clock, config.endpoints(&nodes));
    Ok((backend.standalone(config.standalone), calls))
}

/// The sender of wake-up packets.
pub fn waker(config: &Config) -> NetworkWaker {
    let credentials = config.clone();
    let passwords = move |name: &str| Ok(credentials.credential(name)?.reveal().to_owned());
    NetworkWaker::new(config.wake_only.clone(), passwords)
}

/// The error with its remedy.
pub fn journal_error(fault: JournalError) -> anyhow::Error {
    anyhow::anyhow!("{}; {}", fault.sentence(), fault.remedy())
}
