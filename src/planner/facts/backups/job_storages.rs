//! Which storages does a backup job need? Its target, and those of the volumes that it backs up, on
//! every host on which PVE starts its task.

use std::collections::BTreeSet;

use spot_model::{BackupJob, BackupSelection, HostName};

use crate::facts::storages::served::is_available_to;
use crate::facts::{Facts, Guest};

/// The guests of `host` that `job` backs up.
pub fn covered_on<'a>(
    facts: &Facts<'a>,
    job: &BackupJob,
    host: &HostName,
) -> impl Iterator<Item = Guest<'a>> {
    facts.guests_on(host).filter(|guest| job.covers(&guest.host, guest.vmid, guest.pool.as_deref()))
}

/// The hosts on which PVE starts a task for `job`, if they are on. A job for all guests gets one
/// even where it has no guest (`PVE/API2/VZDump.pm`).
pub fn hosts_with_task<'a>(
    facts: &Facts<'a>,
    job: &BackupJob,
) -> impl Iterator<Item = &'a HostName> {
    let is_for_all = matches!(job.whose, BackupSelection::AllBut(_));
    facts
        .seen
        .hosts
        .keys()
        .filter(|host| !facts.seen.is_machine(host))
        .filter(|host| job.node.as_ref().is_none_or(|node| node == *host))
        .filter(move |host| is_for_all || covered_on(facts, job, host).next().is_some())
}

/// The storage `target` of a job, and the mounts of `host` on which it lies.
pub fn written<'a>(facts: &Facts<'a>, target: &'a str, host: &HostName) -> Vec<&'a str> {
    if !is_available_to(facts, target, host) {
        return Vec::new();
    }

    let config = facts.seen.storage_configs().and_then(|configs| configs.get(target));
    let directory = config.and_then(|config| config.path.as_deref()).unwrap_or(target);
    let mut storages = facts.links.mounts_under(host, directory);
    storages.push(target);
    storages
}

/// What `job` writes to on any host.
pub fn targets<'a>(facts: &Facts<'a>, job: &'a BackupJob) -> BTreeSet<&'a str> {
    let Some(target) = job.storage.as_deref() else { return BTreeSet::new() };
    let below = hosts_with_task(facts, job).flat_map(|host| written(facts, target, host));
    below.chain([target]).collect()
}

/// What `job` reads for a `guest` that it backs up; `None` if that is not known.
pub fn read_for<'a>(
    facts: &Facts<'a>,
    job: &BackupJob,
    guest: Guest<'_>,
) -> Option<BTreeSet<&'a str>> {
    let stops = facts.ledger.backups.stops_guests(job, &guest.host);
    Some(facts.storages_of(guest)?.for_backup(stops))
}

/// All that the task of `job` on `host` is known to need.
pub fn needed_on<'a>(facts: &Facts<'a>, job: &'a BackupJob, host: &HostName) -> BTreeSet<&'a str> {
    let read = covered_on(facts, job, host).filter_map(|guest| read_for(facts, job, guest));
    let targets = job.storage.iter().flat_map(|target| written(facts, target, host));
    read.flatten().chain(targets).collect()
}

/// The hosts on which a backup runs that needs `storage`.
pub fn hosts_backing_up_with<'a>(
    facts: &Facts<'a>,
    storage: &str,
) -> impl Iterator<Item = &'a HostName> {
    let backups = &facts.ledger.backups;
    let running = backups.running.values().filter(move |backup| {
        let runs = backups.runs_of(backup);
        let mut jobs = backups.jobs.iter().filter(|job| runs.iter().any(|(id, _)| *id == job.id));
        backup.storages.contains(storage)
            || jobs.any(|job| needed_on(facts, job, &backup.host).contains(storage))
    });
    running.map(|backup| &backup.host)
}
