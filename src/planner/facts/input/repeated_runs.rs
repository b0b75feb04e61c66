//! With "Repeat missed", PVE repeats a run that a host has slept through as soon as that host has
//! booted, whether the servers of the job are on or not. So these are woken for that boot.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{BackupJob, HostName};
use spot_policy::Policy;

use crate::ledger::Ledger;

/// PVE has started its guests and begun the repeated run this long after a boot.
const BEGINS_WITHIN: Duration = Duration::from_mins(15);

/// Whether `server` may be woken for a repeated run of `job`, as it may for a regular one.
pub fn wakes(policy: &Policy, job: &BackupJob, server: &HostName) -> bool {
    let is_woken = |storage: &String| {
        policy.leaves_to_upkeep(server, storage) || policy.is_on_for_backups(server, storage)
    };
    job.enabled && job.repeats && job.storage.as_ref().is_some_and(is_woken)
}

/// Whether `host` has slept through the last run of `job`, and is still off.
pub fn is_pending(ledger: &Ledger, job: &BackupJob, host: &HostName) -> bool {
    let record = ledger.host(host);
    let off_since = record.since.filter(|_| !record.member);
    off_since.zip(ledger.backups.last_due.get(&job.id)).is_some_and(|(off, due)| off <= *due)
}

/// Whether `host` has booted since the last run of `job`, and may still be repeating it.
pub fn may_be_running(ledger: &Ledger, job: &BackupJob, host: &HostName, now: Timestamp) -> bool {
    let record = ledger.host(host);
    let due = ledger.backups.last_due.get(&job.id);
    let Some(boot) = record.since.filter(|boot| record.member && due.is_some_and(|due| due < boot))
    else {
        return false;
    };

    let begins_by = boot + BEGINS_WITHIN;
    let mut running = ledger.backups.running.values();
    now < begins_by || running.any(|backup| backup.host == *host && backup.started < begins_by)
}
