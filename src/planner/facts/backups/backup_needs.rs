//! The guests that must run for a backup job: those that serve the storage it writes to, or a
//! storage with a disk that it reads. And how long their starts, the resumes of hibernated VMs and
//! PVE's own start-up take.

use std::collections::BTreeSet;
use std::time::Duration;

use spot_model::{BackupJob, HostName, Vmid};

use super::backup_resume::{is_hibernated_by_spot, jobs_of};
use crate::facts::input::graph::Edge;
use crate::facts::input::storage_servers::Source;
use crate::facts::{Facts, Guest};

/// The time that a guest is given from its start until it serves, unless its startup delay in PVE
/// is longer.
const GUEST_STARTS_IN: Duration = Duration::from_mins(5);
/// PVE's start-up is to end this long before a job.
const STARTUP_MARGIN: Duration = Duration::from_mins(3);

/// The guests that serve a storage which `job` uses, or may use.
pub fn servers_for<'a>(facts: &Facts<'a>, job: &BackupJob) -> Vec<Guest<'a>> {
    let edges = facts.graph.edges_of_job(job).iter();
    let servers: BTreeSet<Vmid> = edges.filter_map(Edge::serving_guest).collect();
    servers.into_iter().filter_map(|vmid| facts.guest(vmid)).collect()
}

/// The guests of `host`, if `job` needs a storage that was seen to fail when they stopped. Any of
/// them may be its server.
pub fn possible_servers<'a>(facts: &Facts<'a>, job: &BackupJob, host: &HostName) -> Vec<Guest<'a>> {
    let is_needed = |storage: &str| {
        facts.graph.edges_of_job(job).iter().any(|edge| edge.is_certain && edge.is_for(storage))
    };
    let mut served = facts.storage_servers.on_host(host);
    if served.any(|found| found.source == Source::Experience && is_needed(&found.storage)) {
        facts.guests_on(host).collect()
    } else {
        Vec::new()
    }
}

/// The jobs for which `policy` has `host` on.
pub fn jobs_for<'a>(facts: &Facts<'a>, host: &HostName, policy: &str) -> Vec<&'a BackupJob> {
    let Some((_, backups)) = facts.policy.backups(host).find(|(name, _)| *name == policy) else {
        return Vec::new();
    };

    let jobs = facts.ledger.backups.jobs.iter();
    jobs.filter(|job| job.enabled && job.storage.as_ref() == Some(&backups.storage)).collect()
}

/// The guests of `host` that the backups of its `policy` need.
pub fn servers_on<'a>(facts: &Facts<'a>, host: &HostName, policy: &str) -> Vec<Guest<'a>> {
    let jobs = jobs_for(facts, host, policy).into_iter();
    let mut servers: Vec<_> = jobs.flat_map(|job| servers_for(facts, job)).collect();
    servers.retain(|server| server.preferred_hosts().contains(host));
    servers.sort_by_key(|server| server.vmid);
    servers.dedup_by_key(|server| server.vmid);
    servers
}

/// How long before its next window `host` must be ready, so that PVE's scheduler runs and the
/// guests which its backups need serve when the jobs begin.
pub fn time_for_starts(facts: &Facts<'_>, host: &HostName) -> Duration {
    let Some(first) = facts.next_opening(host) else { return Duration::ZERO };

    facts
        .policy
        .backups(host)
        .filter_map(|(policy, backups)| {
            let window = facts
                .next_windows(host)
                .iter()
                .find(|window| window.for_backups && window.policy == policy)?;
            let opens_later_by =
                window.opening.opens.duration_since(first.opening.opens).unsigned_abs();
            let mut guests = guests_to_start(facts, host, policy);
            guests.retain(|vmid| facts.ledger.guest(*vmid).runs().is_none());
            let resumed = resumed_for(facts, host, &backups.storage, is_hibernated_by_spot);
            Some(
                until_jobs_can_run(facts, host, guests, &resumed)
                    .saturating_sub(opens_later_by + backups.before),
            )
        })
        .max()
        .unwrap_or_default()
}

/// How long before a job of `policy` its `host` must be ready after a later sleep, when none of its
/// guests runs any more.
pub fn time_after_a_sleep(facts: &Facts<'_>, host: &HostName, policy: &str) -> Duration {
    let mut guests = guests_to_start(facts, host, policy);
    let servers = servers_on(facts, host, policy);
    let running = servers.iter().filter(|server| server.record.runs().is_some());
    guests.extend(facts.graph.with_needs(running.map(|server| server.vmid)));
    guests.retain(|vmid| facts.ledger.guest(*vmid).runs().is_none_or(|run| run.host == *host));

    let will_be_hibernated = |guest: Guest<'_>| {
        let hibernates = guest.rule.is_some_and(|rule| rule.otherwise.hibernates());
        is_hibernated_by_spot(guest) || (hibernates && guest.record.runs().is_some())
    };
    let resumed: Vec<_> = facts
        .policy
        .backups(host)
        .filter(|(name, _)| *name == policy)
        .flat_map(|(_, jobs)| resumed_for(facts, host, &jobs.storage, will_be_hibernated))
        .collect();

    until_jobs_can_run(facts, host, guests, &resumed)
}

/// The VMs of `host` that are resumed for the backups to `storage`, of those that are `hibernated`.
fn resumed_for(
    facts: &Facts<'_>,
    host: &HostName,
    storage: &str,
    hibernated: impl Fn(Guest<'_>) -> bool,
) -> Vec<Vmid> {
    let resumes = |job: &BackupJob| {
        !facts.ledger.backups.stops_guests(job, host) && job.storage.as_deref() == Some(storage)
    };

    facts
        .guests_on(host)
        .filter(|guest| hibernated(*guest))
        .filter(|guest| jobs_of(facts, *guest).any(resumes))
        .map(|guest| guest.vmid)
        .collect()
}

/// The time from the boot of `host` until PVE's scheduler runs, these `guests` serve, and the
/// `resumed` VMs run. Those are resumed together, after the guests that they need.
fn until_jobs_can_run(
    facts: &Facts<'_>,
    host: &HostName,
    mut guests: BTreeSet<Vmid>,
    resumed: &[Vmid],
) -> Duration {
    let needed = resumed.iter().flat_map(|vmid| facts.graph.all_needs_of(*vmid));
    guests
        .extend(needed.filter(|vmid| facts.guest(*vmid).is_some_and(|guest| guest.host == *host)));

    let resumes = if resumed.is_empty() { Duration::ZERO } else { GUEST_STARTS_IN };
    let servers = time_to_start(facts, &guests) + resumes;
    pve_startup_time(facts, host).map_or(servers, |startup| startup + servers.max(STARTUP_MARGIN))
}

/// How long PVE takes for the "Start at boot" guests of `host` and their delays; `None` if it has
/// no guests. Its scheduler starts only then, and drops the jobs that were due earlier.
fn pve_startup_time(facts: &Facts<'_>, host: &HostName) -> Option<Duration> {
    let has_guests = facts.guests_on(host).next().is_some();
    if !has_guests {
        return None;
    }

    let configured: u64 = facts
        .guests_on(host)
        .filter_map(|guest| facts.seen.guest_facts(guest.vmid))
        .filter(|config| config.onboot)
        .filter_map(|config| config.startup_seconds)
        .map(u64::from)
        .sum();
    Some(Duration::from_secs(configured.max(facts.ledger.host(host).startup_seconds)))
}

/// How long it takes to start the backup servers of one policy and all guests that they need.
/// Needed guests that already run are included, so that the time does not shrink while they are
/// being started.
pub fn all_starts_take(facts: &Facts<'_>, host: &HostName, policy: &str) -> Duration {
    time_to_start(facts, &guests_to_start(facts, host, policy))
}

/// The servers of a policy that are to be started, and the guests that they need.
fn guests_to_start(facts: &Facts<'_>, host: &HostName, policy: &str) -> BTreeSet<Vmid> {
    let servers = servers_on(facts, host, policy);
    let stopped = servers.iter().filter(|server| server.record.should_run());
    facts.graph.with_needs(stopped.map(|server| server.vmid))
}

/// How long it takes to start these guests, one after the other.
fn time_to_start(facts: &Facts<'_>, guests: &BTreeSet<Vmid>) -> Duration {
    guests
        .iter()
        .map(|vmid| facts.seen.guest_facts(*vmid)?.startup_seconds)
        .map(|delay| Duration::from_secs(delay.unwrap_or(0).into()).max(GUEST_STARTS_IN))
        .sum()
}
