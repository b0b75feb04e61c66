//! Sentences about backups.

use std::collections::BTreeSet;

use spot_model::backup::SOME_DIRECTORY;
use spot_model::{BackupDefaults, BackupJob, BackupTarget, HostName, Vmid};

use crate::ledger::backup_results::JobResult;
use crate::ledger::backup_wakes::JobNeeds;
use crate::ledger::backups::HOST_OUT_OF_REACH;

pub(super) fn defaults(host: &HostName, defaults: &BackupDefaults) -> String {
    let settings = match (defaults.stops_guests, defaults.has_script) {
        (true, true) => "mode stop and a hook script",
        (true, false) => "mode stop",
        (false, true) => "a hook script",
        (false, false) => "neither mode stop nor a hook script",
    };
    let target = match &defaults.target {
        Some(BackupTarget::Storage(name)) => format!("; backups go to {name} by default"),
        Some(BackupTarget::Directory) => "; backups go to a directory by default".to_owned(),
        None => String::new(),
    };
    format!("/etc/vzdump.conf of {host} sets {settings}{target}")
}

/// The next run of each job that has one.
pub(super) fn next_runs(jobs: &[BackupJob]) -> String {
    let next = |job: &BackupJob| {
        let storage = job.storage.as_deref().unwrap_or(SOME_DIRECTORY);
        job.next_run.map(|at| format!("{} to {storage} at {at}", job.id))
    };
    let coming: Vec<String> = jobs.iter().filter_map(next).collect();

    if coming.is_empty() {
        "no backup jobs scheduled".to_owned()
    } else {
        format!("next backups: {}", coming.join(", "))
    }
}

/// This is also said of a backup that is found again when its host is back in reach.
pub(super) fn began(host: &HostName, storages: &BTreeSet<String>) -> String {
    let storages: Vec<&str> = storages.iter().map(String::as_str).collect();
    format!("a backup to {} is running on {host}", storages.join(" or "))
}

pub(super) fn ended(host: &HostName, how: &str) -> String {
    if how == HOST_OUT_OF_REACH {
        format!("{host} is out of reach, so spot cannot tell whether its backup continues")
    } else {
        format!("the backup on {host} ended: {how}")
    }
}

pub(super) fn result(job: &str, result: &JobResult) -> String {
    format!("backup job {job} {}", result.summary())
}

pub(super) fn guest_resumed(guest: Vmid, job: &str) -> String {
    format!("guest {guest} was resumed for backup job {job}")
}

pub(super) fn guest_kept(guest: Vmid) -> String {
    format!("guest {guest} keeps running after its backup")
}

pub(super) fn guest_restarted(guest: Vmid) -> String {
    format!(
        "guest {guest} was stopped during a backup with a hook script, so its start counts \
         as a restart"
    )
}

pub(super) fn needs_changed(
    host: &HostName,
    jobs: &JobNeeds,
    targets: &BTreeSet<String>,
) -> String {
    let jobs: BTreeSet<_> = jobs.keys().chain(targets).collect();
    if jobs.is_empty() {
        format!("{host} no longer needs a wake for any backup job")
    } else {
        format!("these backup jobs need {host}: {}", spot_messages::list(jobs))
    }
}
