//! Whether a backup job needs a host that may sleep, and whether that host has been in use since its
//! last backup. Both are journaled, and the wakes of `upkeep`, the forecast and the warnings follow
//! from them.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::ReasonCode;
use spot_messages::problems::Flag;
use spot_model::{BackupJob, HostName, Vmid};

use super::hosts::{lost_with, sleeps_with_host, sleeps_with_storage};
use super::repeated::{is_repeated_on, server_off_at_boot};
use crate::facts::input::graph::{Edge, Kind, User};
use crate::facts::{Blocked, Guest};
use crate::ledger::Entry;
use crate::ledger::backup_wakes::{CoveredGuests, JobNeeds};
use crate::ledger::backups::Backups;
use crate::plan::context::PlanContext;
use crate::plan::timeline::Outlook;
use crate::reasons::{Reason, ReasonSource};

/// The load of a backup makes its guests look busy for a while. A longer wait is real use.
const WAIT_IS_USE_AFTER: Duration = Duration::from_hours(1);
/// A shorter login may be PVE's own SSH session for a replication.
const LOGIN_IS_USE_AFTER: Duration = Duration::from_mins(15);

/// One reason why a run of a job is missed while a host is off.
pub enum BackupNeed<'a> {
    /// The host, or a guest that sleeps with it, serves the storage of the job.
    Storage,
    /// The job covers these guests, which sleep with the host. PVE may repeat the run after the next
    /// boot, but not without this `late_server`.
    Guests { guests: Vec<Guest<'a>>, late_server: Option<String> },
    /// A stopped guest or a template on another host has a disk on this storage of the host.
    Disk { storage: String, guest: Vmid, on: HostName },
}

/// Why the run of `job` that is due `at` that time would be missed without `host`.
pub fn needs<'a>(
    ctx: &PlanContext<'a>,
    voters: &Outlook,
    host: &HostName,
    job: &BackupJob,
    at: Timestamp,
) -> Vec<BackupNeed<'a>> {
    let storage = sleeps_with_storage(ctx, host, job).then_some(BackupNeed::Storage);
    storage
        .into_iter()
        .chain(own_guests(ctx, voters, host, job, at))
        .chain(disks(ctx, host, job))
        .collect()
}

fn own_guests<'a>(
    ctx: &PlanContext<'a>,
    voters: &Outlook,
    host: &HostName,
    job: &BackupJob,
    at: Timestamp,
) -> Option<BackupNeed<'a>> {
    let guests: Vec<_> = ctx
        .guests_on(host)
        .filter(|guest| is_covered(job, *guest) && sleeps_with_host(ctx, *guest))
        .collect();
    if guests.is_empty() {
        return None;
    }
    if !is_repeated_on(ctx.policy, host, job) {
        return Some(BackupNeed::Guests { guests, late_server: None });
    }

    // PVE repeats the run while a server among the guests of the same host is still booting.
    let own_server = lost_with(ctx, host, job)
        .filter(|edge| edge.user == User::Writer)
        .find_map(Edge::serving_guest)
        .map(|server| format!("guest {server}"));
    let late_server = own_server.or_else(|| server_off_at_boot(ctx, voters, host, job, at))?;
    Some(BackupNeed::Guests { guests, late_server: Some(late_server) })
}

/// A guest that runs would keep the server of its disks on anyway, and so would a host that always
/// needs it.
fn disks<'a>(ctx: &PlanContext<'a>, host: &HostName, job: &BackupJob) -> Vec<BackupNeed<'a>> {
    let runs = |guest: Guest<'_>| guest.record.runs().is_some() || guest.phase.is_running();
    let guest_of = |edge: &Edge| ctx.guest(edge.guest()?);
    let mut accounted_for: BTreeSet<_> = ctx
        .graph
        .edges_into(host)
        .filter(|edge| edge.is_certain && edge.wakes())
        .filter(|edge| !matches!(edge.kind, Kind::Boot | Kind::Repeat))
        .filter(|edge| guest_of(edge).is_none_or(runs))
        .map(|edge| (&edge.from, edge.storage_name()))
        .collect();

    let mut found = Vec::new();
    for edge in lost_with(ctx, host, job).filter(|edge| edge.joins_hosts()) {
        let Some(guest) = edge.guest().filter(|_| !guest_of(edge).is_some_and(runs)) else {
            continue;
        };
        // A guest that should run on a host that is on is about to be started.
        let is_due = ctx.ledger.guest(guest).should_run()
            && ctx.reasons(&edge.from).iter().any(|reason| reason.brings(guest));

        if !is_due && accounted_for.insert((&edge.from, edge.storage_name())) {
            let storage = edge.storage_name().to_owned();
            found.push(BackupNeed::Disk { storage, guest, on: edge.from.clone() });
        }
    }
    found
}

fn is_covered(job: &BackupJob, guest: Guest<'_>) -> bool {
    job.covers(&guest.host, guest.vmid, guest.pool.as_deref())
}

/// The jobs for which `upkeep` may wake `host`.
fn job_needs(ctx: &PlanContext<'_>, voters: &Outlook, host: &HostName) -> JobNeeds {
    let mut by_job = JobNeeds::new();
    for job in ctx.ledger.backups.jobs.iter().filter(|job| job.enabled) {
        let Some((storage, at)) = job.storage.as_ref().zip(job.next_run) else { continue };
        if !ctx.policy.leaves_to_upkeep(host, storage) {
            continue;
        }

        let mut users = BTreeSet::new();
        for need in needs(ctx, voters, host, job, at) {
            match need {
                BackupNeed::Storage => {
                    let writers = lost_with(ctx, host, job)
                        .filter(|edge| edge.user == User::Writer && edge.joins_hosts());
                    users.extend(writers.map(|edge| edge.from.clone()));
                }
                BackupNeed::Guests { .. } => users.extend([host.clone()]),
                BackupNeed::Disk { on, .. } => users.extend([on]),
            }
        }
        if !users.is_empty() {
            by_job.insert(job.id.clone(), users);
        }
    }
    by_job
}

/// An entry for each host for which the needs of the jobs differ from the journal.
pub fn changed_needs(ctx: &PlanContext<'_>, voters: &Outlook) -> Vec<Entry> {
    let known = &ctx.ledger.backups.wakes;
    let mut entries = Vec::new();
    for host in ctx.policy.hosts().keys() {
        let mut jobs = job_needs(ctx, voters, host);
        let mut targets = targets_on(ctx, host);
        let mut sources = sources_on(ctx, host);
        // No server is found while the storages cannot be read, as when a standalone host is off.
        if ctx.seen.storage_configs().is_none() {
            targets.extend(known.targets_on(host));
            sources.extend(known.sources_on(host));
            for (job, users) in known.needs_of(host).into_iter().flatten() {
                jobs.entry(job.clone()).or_default().extend(users.iter().cloned());
            }
        }

        // While a host is on, its guests come and go.
        let known_guests = known.covered_on(host).cloned().unwrap_or_default();
        let is_on = ctx.ledger.host(host).member;
        let guests = if is_on { known_guests.clone() } else { covered_guests(ctx, host, &jobs) };

        let has_other_needs = known.needs_of(host).map_or(!jobs.is_empty(), |known| *known != jobs);
        let serves_others = targets != known.targets_on(host) || sources != known.sources_on(host);
        if has_other_needs || guests != known_guests || serves_others {
            let host = host.clone();
            entries.push(Entry::BackupNeedsChanged { host, jobs, guests, targets, sources });
        }
    }
    entries
}

/// The jobs that write to a storage of `host`, of those for which `upkeep` wakes any host.
fn targets_on(ctx: &PlanContext<'_>, host: &HostName) -> BTreeSet<String> {
    let Backups { jobs, wakes, .. } = &ctx.ledger.backups;
    jobs.iter()
        .filter(|job| {
            wakes.needed_by(&job.id).next().is_some() && sleeps_with_storage(ctx, host, job)
        })
        .map(|job| job.id.clone())
        .collect()
}

/// For each job, the hosts that may sleep and whose guests in it all have a disk on `host`.
fn sources_on(ctx: &PlanContext<'_>, host: &HostName) -> JobNeeds {
    let mut by_job = JobNeeds::new();
    for job in ctx.ledger.backups.jobs.iter().filter(|_| ctx.may_sleep(host)) {
        let mut readers: BTreeMap<&HostName, BTreeSet<Vmid>> = BTreeMap::new();
        for edge in lost_with(ctx, host, job).filter(|edge| edge.joins_hosts()) {
            if let Some(guest) = edge.guest().filter(|_| ctx.may_sleep(&edge.from)) {
                readers.entry(&edge.from).or_default().insert(guest);
            }
        }

        for (user, guests) in readers {
            if ctx.links.covered_on(job, user).all(|vmid| guests.contains(&vmid)) {
                by_job.entry(job.id.clone()).or_default().insert(user.clone());
            }
        }
    }
    by_job
}

fn covered_guests(ctx: &PlanContext<'_>, host: &HostName, needs: &JobNeeds) -> CoveredGuests {
    let covered = |job: &BackupJob| {
        let guests = ctx.guests_on(host).filter(|guest| is_covered(job, *guest));
        (job.id.clone(), guests.map(|guest| guest.vmid).collect())
    };

    // A job that has lost its last guest there may get another one.
    let known = ctx.ledger.backups.wakes.covered_on(host);
    let is_followed = |job: &&BackupJob| {
        needs.contains_key(&job.id) || known.is_some_and(|known| known.contains_key(&job.id))
    };
    ctx.ledger.backups.jobs.iter().filter(is_followed).map(covered).collect()
}

/// The hosts whose use makes a backup due. `blocked` are the objections of this turn.
pub fn new_uses(ctx: &PlanContext<'_>, blocked: &[Blocked]) -> Vec<Entry> {
    ctx.policy.hosts().keys().filter_map(|host| use_since_backup(ctx, host, blocked)).collect()
}

/// A guest that keeps its host on after a backup earns one more. If it did so each time, its own
/// night work would wake the host for ever.
fn use_since_backup(ctx: &PlanContext<'_>, host: &HostName, blocked: &[Blocked]) -> Option<Entry> {
    let known = &ctx.ledger.backups.wakes;
    let (is_up_to_date, last_wait) = (known.has_any_up_to_date(host), known.last_wait(host));
    if (is_up_to_date || last_wait.is_some()) && is_in_use(ctx, host, blocked) {
        return Some(Entry::UsedSinceBackup { host: host.clone(), wait: None });
    }

    let since = ctx.ledger.uses.postponed.get(host)?.due;
    let is_use = ctx.ledger.host(host).member
        && since + WAIT_IS_USE_AFTER <= ctx.now
        && last_wait.is_none_or(|last| last == since);
    (is_up_to_date && is_use)
        .then(|| Entry::UsedSinceBackup { host: host.clone(), wait: Some(since) })
}

/// Whether `host` is on for anything but backups, other upkeep and the waits after them.
fn is_in_use(ctx: &PlanContext<'_>, host: &HostName, blocked: &[Blocked]) -> bool {
    let record = ctx.ledger.host(host);
    let is_use = |reason: &Reason| {
        let is_wait = matches!(
            reason.source,
            ReasonSource::Postponed | ReasonSource::Notice | ReasonSource::Fetch
        );
        !is_wait && !reason.is_for_backups_or_upkeep() && reason.code != ReasonCode::Ahead
    };
    let is_kept_on =
        |block: &Blocked| block.host.as_ref() == Some(host) && block.code.has(Flag::Use);

    record.member
        && (ctx.reasons(host).iter().any(is_use)
            || blocked.iter().any(is_kept_on)
            || record.hold.is_some()
            || record.login_since.is_some_and(|since| since + LOGIN_IS_USE_AFTER <= ctx.now)
            || ctx.seen.is_dry_run)
}
