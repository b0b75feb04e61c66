//! Which hosts can do without the mount of a storage. No fix may take it from any other.

use spot_messages::phrase;
use spot_model::{Answer, BackupJob, HostName, Observation, Question};
use spot_policy::{OrElse, Otherwise};

use crate::facts::guests::pve_settings::restrict_storage;
use crate::facts::{Facts, Guest};

/// A guest that is known to use `storage`, and is on `host` or may be moved there.
fn user_on<'a>(facts: &Facts<'a>, storage: &str, host: &HostName) -> Option<Guest<'a>> {
    facts.guests().find(|guest| {
        let config = facts.seen.guest_facts(guest.vmid);
        config.is_some_and(|config| config.storages.contains(storage))
            && may_be_on(facts, *guest, host)
    })
}

fn may_be_on(facts: &Facts<'_>, guest: Guest<'_>, host: &HostName) -> bool {
    guest.host == *host || may_move_to(facts, guest, host)
}

fn may_move_to(facts: &Facts<'_>, guest: Guest<'_>, host: &HostName) -> bool {
    let is_pinned = guest.template || guest.rule.is_some_and(|rule| rule.pinned);
    let migrates = guest.rule.is_none_or(|rule| {
        matches!(rule.otherwise, Otherwise::Migrate | Otherwise::Hibernate { or: OrElse::Migrate })
    });
    let may_be_evacuated = migrates && !facts.is_always_on(&guest.host);
    !is_pinned && (guest.preferred_hosts().contains(host) || may_be_evacuated)
}

/// The enabled jobs that write to `storage`.
pub fn jobs_to<'s>(seen: &'s Observation, storage: &str) -> impl Iterator<Item = &'s BackupJob> {
    let jobs = match seen.last_answer(&Question::BackupJobs) {
        Some(Answer::BackupJobs(jobs)) => jobs.as_slice(),
        Some(_) | None => &[],
    };
    jobs.iter().filter(move |job| job.enabled && job.storage.as_deref() == Some(storage))
}

/// Whether a job backs up a guest to `storage` that is on `host`, or may be moved there.
fn takes_backups_from(facts: &Facts<'_>, storage: &str, host: &HostName) -> bool {
    facts.guests().filter(|guest| may_be_on(facts, *guest, host)).any(|guest| {
        jobs_to(facts.seen, storage).any(|job| job.covers(host, guest.vmid, guest.pool.as_deref()))
    })
}

/// What must happen before `host` can do without `storage`; `None` if it can already.
pub fn step_before_unmount(facts: &Facts<'_>, storage: &str, host: &HostName) -> Option<String> {
    if let Some(user) = user_on(facts, storage, host) {
        return Some(phrase!(CAUSES, "remedy/mount_needed", user = user.vmid, host, storage));
    }
    takes_backups_from(facts, storage, host)
        .then(|| phrase!(CAUSES, "remedy/mount_for_backups", host, storage))
}

/// The host of the server of `storage`, followed by the other hosts that cannot do without it.
pub fn hosts_that_need<'a>(
    facts: &Facts<'a>,
    storage: &str,
    server_host: &'a HostName,
) -> Vec<&'a HostName> {
    let listed = facts.seen.storages.iter().filter(|listed| listed.name == storage);
    let needing = listed
        .map(|listed| &listed.host)
        .filter(|host| *host != server_host && step_before_unmount(facts, storage, host).is_some());
    [server_host].into_iter().chain(needing).collect()
}

/// The command that leaves `storage` only on the [`hosts_that_need`] it.
pub fn restrict_to_users(facts: &Facts<'_>, storage: &str, server: Guest<'_>) -> String {
    restrict_storage(facts.seen, storage, hosts_that_need(facts, storage, &server.host))
}
