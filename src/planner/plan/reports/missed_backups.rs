//! Backups that will be missed: guests whose host is off when their job runs, and jobs that PVE
//! cannot run or reports nothing about. A host that its policy would wake for a job is reported if
//! something keeps it off.
//!
//! Each host that is on backs up its own guests; PVE silently skips the guests of all others. A
//! guest that migrates before its host sleeps is backed up on its new host, unless the job is bound
//! to one node.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{list, phrase, text};
use spot_model::{BackupJob, HostName, Question, StorageConfig, Tier};

use crate::facts::backups::backup_needs::servers_for;
use crate::facts::input::graph::Edge;
use crate::facts::input::own_times::windows;
use crate::facts::priority::order::Rank;
use crate::facts::priority::outage;
use crate::facts::priority::pause::paused;
use crate::facts::storages::awaits_hook;
use crate::facts::{Blocked, Guest, blocked};
use crate::ledger::{Presence, RESTART_WITHIN};
use crate::plan::backups::hosts::{
    is_on_for, lost_with, servers_of, sleeps_with_host, sleeps_with_storage,
};
use crate::plan::backups::quiet_hours::prevent_wake;
use crate::plan::backups::wakes::{BackupNeed, needs};
use crate::plan::constraints::inhibit::backups::waits_for_next_run;
use crate::plan::constraints::needed::{active_users, is_mounted};
use crate::plan::context::PlanContext;
use crate::plan::placement::immobile_guests::for_guest;
use crate::plan::timeline::{Cause, Outlook};
use crate::reasons::schedule::time_off::is_not_ready;

/// PVE's scheduler has begun a job this long after it was due.
pub(super) const BEGINS_WITHIN: Duration = Duration::from_mins(1);
/// Nobody knows how long a signal will keep a host off, so only a job that is due within this time
/// is reported.
pub(super) const NEAR_HORIZON: Duration = Duration::from_mins(30);
/// A drain, a freeze or a hibernation is often over within hours, so a job that it will cost is
/// reported only this long before.
pub(super) const WARNED_AHEAD: Duration = Duration::from_hours(24);
/// How often the configuration of a stopped backup server is read, to see whether PVE starts it.
const START_AT_BOOT_READ_EVERY: Duration = Duration::from_hours(1);

/// Everything that the jobs will miss in their next run, if the `voters` are on as foreseen.
/// `storages` are those that the API token may see.
pub fn missed(
    ctx: &PlanContext<'_>,
    voters: &Outlook,
    jobs: &[BackupJob],
    storages: &BTreeMap<String, StorageConfig>,
) -> Vec<Blocked> {
    let mut missed = Vec::new();
    for job in jobs.iter().filter(|job| job.enabled) {
        let storage = job.storage.as_deref().unwrap_or_default();
        // Owners disable a storage so that its server can sleep, and enable it in a hook.
        if !ctx.ledger.backups.has_script(job)
            && storages.get(storage).is_some_and(|config| config.disabled)
            && !awaits_hook(ctx, storage)
        {
            missed.push(blocked!("backup_missed/disabled", job = job.id, storage));
            continue;
        }
        let Some(at) = job.next_run else {
            missed.push(blocked!("backup_missed/untimed", job = job.id));
            continue;
        };

        missed.extend(server_outside_its_hours(ctx, job, at));
        missed.extend(server_never_started(ctx, job, at));
        missed.extend(needed_guest_stopped(ctx, job, at));
        for host in ctx.policy.hosts().keys() {
            missed.extend(missed_on_host(ctx, voters, host, job, at));
        }
    }
    missed
}

/// What a job whose next run is `at` that time will miss because of `host`.
fn missed_on_host(
    ctx: &PlanContext<'_>,
    voters: &Outlook,
    host: &HostName,
    job: &BackupJob,
    at: Timestamp,
) -> Vec<Blocked> {
    let drained = server_drained(ctx, host, job, at);
    // A host that stays on for the next run of the job can only miss the run after that one.
    let following = waits_for_next_run(ctx, host, job)
        .then(|| BackupJob { next_run: job.run_after(at, ctx.policy.zone()), ..job.clone() });
    let job = following.as_ref().unwrap_or(job);
    let Some(at) = job.next_run else { return drained.into_iter().collect() };

    let with_users = |block| name_other_hosts(ctx, voters, host, job, at, block);
    let kept_off = missed_while_kept_off(ctx, voters, host, job, at).map(with_users);
    let mut missed: Vec<_> = kept_off.or(drained).into_iter().collect();
    // A lost host has a warning of its own, and no policy would bring it back.
    if ctx.ledger.host(host).presence() == Presence::Lost {
        return missed;
    }

    let asleep = if sleeps_through(ctx, voters, host, job) {
        // `upkeep` lets a host sleep through a run only if that costs nothing.
        let storage = job.storage.as_ref();
        let is_skipped = storage.is_some_and(|storage| ctx.policy.leaves_to_upkeep(host, storage));
        if is_skipped { None } else { missed_without(ctx, voters, host, job, at) }
    } else {
        missed_in_quiet_hours(ctx, voters, host, job, at)
    };
    if !is_set_aside_and_off(ctx, host) {
        missed.extend(asleep);
    } else if asleep.is_some() && missed.is_empty() {
        missed.extend(missed_while_set_aside(ctx, host, job, at).map(with_users));
    }
    missed
}

/// Adds the other hosts whose guests would be backed up in this run if `host` were not kept off, and
/// the servers without which it would not help to wake `host`.
fn name_other_hosts(
    ctx: &PlanContext<'_>,
    voters: &Outlook,
    host: &HostName,
    job: &BackupJob,
    at: Timestamp,
    mut block: Blocked,
) -> Blocked {
    let mut users: BTreeSet<_> = lost_with(ctx, host, job)
        .filter(|edge| edge.joins_hosts())
        .map(|edge| &edge.from)
        .collect();
    let has_guests = |on: &HostName| {
        ctx.guests_on(on).any(|guest| job.covers(on, guest.vmid, guest.pool.as_deref()))
    };
    users.retain(|user| {
        has_guests(user) && (voters.is_on_at(ctx.policy, user, at) || is_on_for(ctx, user, job, at))
    });

    if !users.is_empty() {
        users.extend(has_guests(host).then_some(host));
        block.sentence += &format!(". The guests of {} will miss that run", list(users));
    }

    let is_also_off = |other: &&HostName| {
        (is_set_aside_and_off(ctx, other) || is_kept_off_at(ctx, other, at))
            && lost_with(ctx, other, job).any(|edge| edge.from == *host && edge.joins_hosts())
    };
    for server in ctx.policy.hosts().keys().filter(is_also_off) {
        block.remedy = text!(CAUSES, "remedy/server_too", first = block.remedy, server);
    }
    block
}

/// What the run of a job misses if `host` is off at that time.
fn missed_without(
    ctx: &PlanContext<'_>,
    voters: &Outlook,
    host: &HostName,
    job: &BackupJob,
    at: Timestamp,
) -> Option<Blocked> {
    let (id, time) = (&job.id, format!("{at:.0}"));
    let describe = |need| {
        Some(match need {
            BackupNeed::Storage => {
                let is_served =
                    |name: &&String| lost_with(ctx, host, job).any(|edge| edge.is_for(name));
                let storage = job.storage.iter().chain(&job.fleecing).find(is_served);
                let storage = storage.or(job.storage.as_ref())?;
                blocked!(MACHINES, "backup_missed", host, job = id, time, storage)
            }
            BackupNeed::Guests { guests, late_server } => {
                let guests = guests.into_iter().map(with_name).collect::<Vec<_>>().join(", ");
                match late_server {
                    Some(server) => {
                        blocked!("backup_missed/repeated", host, job = id, time, server, guests)
                    }
                    None => blocked!("backup_missed", host, job = id, at = time, guests),
                }
            }
            BackupNeed::Disk { on, .. } if sleeps_through(ctx, voters, &on, job) => return None,
            // It is started with its host, and then wakes the server.
            BackupNeed::Disk { guest, .. } if ctx.ledger.guest(guest).should_run() => return None,
            BackupNeed::Disk { storage, guest, .. } => {
                blocked!(
                    "backup_missed/disks",
                    host,
                    served = storage,
                    job = id,
                    time,
                    stopped = guest
                )
            }
        })
    };
    let missed = needs(ctx, voters, host, job, at).into_iter().find_map(describe)?;

    let settings = ctx.policy.host(host)?;
    Some(if settings.can_wake() {
        missed.remedy(phrase!(CAUSES, "remedy/backup_upkeep", host, job = id))
    } else {
        missed
    })
}

/// A run that needs `host`, for which its schedule would wake it but for its quiet hours.
fn missed_in_quiet_hours(
    ctx: &PlanContext<'_>,
    voters: &Outlook,
    host: &HostName,
    job: &BackupJob,
    at: Timestamp,
) -> Option<Blocked> {
    if is_set_aside_and_on(ctx, host) || !prevent_wake(ctx, voters, host, job, at) {
        return None;
    }

    // PVE repeats a run after the next boot, and the wakes for this job never bring one.
    let has_hours =
        ctx.policy.rules().iter().any(|rule| rule.hosts.contains(host) && !rule.run.is_empty());
    let job = &BackupJob { repeats: job.repeats && has_hours, ..job.clone() };
    missed_without(ctx, voters, host, job, at)?;
    Some(blocked!("backup_missed/quiet", host, job = job.id, time = format!("{at:.0}")))
}

/// Whether `host` stays on until the owner ends its freeze or drain.
fn is_set_aside_and_on(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let record = ctx.ledger.host(host);
    (record.is_frozen() || record.drained().is_some()) && !is_set_aside_and_off(ctx, host)
}

/// Whether `host` is off or is being turned off, and no policy wakes it until the owner ends its
/// freeze or drain.
fn is_set_aside_and_off(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let record = ctx.ledger.host(host);
    if record.is_frozen() {
        return !record.member;
    }

    let is_sent_off =
        ctx.desired_state(host).is_some_and(|desired| desired.commanded() && !desired.wanted());
    record.drained().is_some() && (!record.member || is_sent_off)
}

/// The warning about a run that needs such a host, from a day before the run.
fn missed_while_set_aside(
    ctx: &PlanContext<'_>,
    host: &HostName,
    job: &BackupJob,
    at: Timestamp,
) -> Option<Blocked> {
    if ctx.set_timer(at - WARNED_AHEAD).is_running() || at + BEGINS_WITHIN <= ctx.now {
        return None;
    }

    let time = format!("{at:.0}");
    Some(if ctx.ledger.host(host).is_frozen() {
        blocked!("backup_held_off/frozen", host, job = job.id, time)
    } else {
        blocked!("backup_held_off/drained", host, job = job.id, time)
    })
}

/// Whether a person or a signal keeps `host` off for the run of `job` at this time.
pub(super) fn is_held_off(
    ctx: &PlanContext<'_>,
    voters: &Outlook,
    host: &HostName,
    job: &BackupJob,
    at: Timestamp,
) -> bool {
    let is_off_in_outage = outage::affecting(ctx, host, None).is_some() && !ctx.wanted(host);
    is_set_aside_and_off(ctx, host)
        || (is_off_in_outage && relies_on(ctx, host, job, at))
        || missed_while_kept_off(ctx, voters, host, job, at).is_some()
}

/// The jobs that are bound to one node, and skip guests that `spot` moves away while that node
/// sleeps. PVE reports no error for those, and a wake for the job does not bring them back.
pub fn moved_from_node(
    ctx: &PlanContext<'_>,
    voters: &Outlook,
    jobs: &[BackupJob],
) -> Vec<Blocked> {
    let skipped_by = |job: &BackupJob| {
        let (host, at) = job.node.as_ref().zip(job.next_run)?;
        if voters.is_on_at(ctx.policy, host, at) && !is_kept_off_at(ctx, host, at) {
            return None;
        }

        let has_other_job = |guest: &Guest<'_>| {
            jobs.iter().filter(|other| other.node.as_ref() != Some(host)).any(|other| {
                other.enabled && other.whose.includes(guest.vmid, guest.pool.as_deref())
            })
        };
        let is_leased = voters.is_on_for(&[Cause::Request], ctx.policy, host, at..at);
        let skipped: Vec<_> = ctx
            .guests()
            .filter(|guest| job.covers(host, guest.vmid, guest.pool.as_deref()))
            .filter(|guest| !is_leased || guest.host != *host)
            .filter(|guest| is_moved_from(ctx, *guest, host) && !has_other_job(guest))
            .collect();

        let first = skipped.first()?.vmid;
        let guests = list(skipped.iter().map(|guest| format!("guest {}", with_name(*guest))));
        let time = format!("{at:.0}");
        Some(blocked!("backup_missed/node", job = job.id, host, guests, time).guest(first))
    };

    jobs.iter().filter_map(skipped_by).collect()
}

/// Whether `spot` has migrated a guest away from `host`, or will when that host sleeps.
fn is_moved_from(ctx: &PlanContext<'_>, guest: Guest<'_>, host: &HostName) -> bool {
    if guest.host != *host {
        let has_left = guest.record.placed.as_ref().is_some_and(|moved| moved.from == *host);
        return has_left && guest.preferred_hosts().contains(host);
    }
    // Without its configuration, nothing is known of what may keep the guest in place.
    guest.phase.is_running() && guest.facts(ctx.seen).is_some() && for_guest(ctx, guest).is_none()
}

/// Whether the policy has `host` on for the run of a job at this time, and the job needs it: for
/// its storage, for guests that lie there, or for the disks of guests on other hosts.
pub(super) fn relies_on(
    ctx: &PlanContext<'_>,
    host: &HostName,
    job: &BackupJob,
    at: Timestamp,
) -> bool {
    let may_sleep = ctx.policy.host(host).is_some_and(|settings| settings.tier != Tier::Low);
    if !may_sleep {
        return false;
    }

    let covered = |guest: Guest<'_>| {
        (!job.repeats || is_needed_for_own_guests(ctx, host, job))
            && job.covers(host, guest.vmid, guest.pool.as_deref())
            && sleeps_with_host(ctx, guest)
    };
    let is_scheduled = |host: &HostName| {
        is_on_for(ctx, host, job, at) || windows(ctx.policy, host, at..at).next().is_some()
    };
    let is_read = |edge: &Edge| {
        edge.joins_hosts() && (ctx.is_always_on(&edge.from) || is_scheduled(&edge.from))
    };

    is_scheduled(host)
        && (sleeps_with_storage(ctx, host, job)
            || ctx.guests_on(host).any(covered)
            || lost_with(ctx, host, job).any(is_read))
}

/// Whether `upkeep` wakes `host` for the backup of its guests, even if PVE would repeat that.
fn is_needed_for_own_guests(ctx: &PlanContext<'_>, host: &HostName, job: &BackupJob) -> bool {
    ctx.ledger.backups.wakes.is_needed_for(host, &job.id, host)
}

/// A run that will miss `host`, because a person or a signal keeps it off.
fn missed_while_kept_off(
    ctx: &PlanContext<'_>,
    voters: &Outlook,
    host: &HostName,
    job: &BackupJob,
    at: Timestamp,
) -> Option<Blocked> {
    let record = ctx.ledger.host(host);
    let id = &job.id;
    let time = format!("{at:.0}");
    let blocked = if is_set_aside_and_off(ctx, host) {
        missed_while_set_aside(ctx, host, job, at)?
    } else if voters.is_on_for(&[Cause::AnyReason], ctx.policy, host, at..at) || record.is_frozen()
    {
        return None;
    } else if has_stayed_on_for_a_run(ctx, host, job, at) {
        // It is reported when the host does go off.
        return None;
    } else if is_booked_off_at(ctx, host, at) {
        blocked!("backup_held_off/booked", host, job = id, time)
    } else if is_still_paused_at(ctx, host, at) {
        blocked!("backup_held_off/paused", host, job = id, time)
    } else {
        let (_, condition, _) = ctx.pausing_signal(host)?;
        if at > ctx.now + NEAR_HORIZON || ctx.wanted(host) {
            return None;
        }
        // The owner cannot save this run, and is warned as soon as it is lost.
        if outage::affecting(ctx, host, None).is_some() {
            return None;
        }
        blocked!("backup_held_off/rested", host, job = id, time, condition)
    };

    (ctx.now < at + BEGINS_WITHIN && relies_on(ctx, host, job, at)).then_some(blocked)
}

/// Whether something has kept `host` on against a command, through an earlier run than this one.
fn has_stayed_on_for_a_run(
    ctx: &PlanContext<'_>,
    host: &HostName,
    job: &BackupJob,
    at: Timestamp,
) -> bool {
    let record = ctx.ledger.host(host);
    let booked = record.off_bookings.iter().filter(|booking| booking.covers(ctx.now));
    let sent_off = booked.map(|booking| booking.from).chain(record.down_since()).min();
    let first_run = sent_off
        .zip(record.since)
        .and_then(|(sent_off, on_since)| job.run_after(sent_off.max(on_since), ctx.policy.zone()));

    record.member
        && !ctx.ledger.is_powering_off(host)
        && first_run.is_some_and(|run| run < at && run <= ctx.now)
}

/// Whether a command keeps `host` from being ready at this time.
fn is_kept_off_at(ctx: &PlanContext<'_>, host: &HostName, at: Timestamp) -> bool {
    is_booked_off_at(ctx, host, at) || is_still_paused_at(ctx, host, at)
}

fn is_booked_off_at(ctx: &PlanContext<'_>, host: &HostName, at: Timestamp) -> bool {
    let mut bookings = ctx.ledger.host(host).off_bookings.iter();
    bookings.any(|booking| booking.from <= at && is_not_ready(ctx, host, booking.until, at))
}

/// Whether the present pause of `host` keeps it from being ready at this time.
fn is_still_paused_at(ctx: &PlanContext<'_>, host: &HostName, at: Timestamp) -> bool {
    let Some(pause) = paused(ctx, host) else { return false };
    match pause.until {
        Some(until) if pause.rank == Rank::TimedDown => is_not_ready(ctx, host, until, at),
        Some(until) => at < until,
        None => true,
    }
}

/// A job that will fail, because the guest with its storage is stopped on a host that is drained.
fn server_drained(
    ctx: &PlanContext<'_>,
    host: &HostName,
    job: &BackupJob,
    at: Timestamp,
) -> Option<Blocked> {
    let storage = job.storage.as_ref()?;
    let record = ctx.ledger.host(host);
    if record.drained().is_none() || !record.member || at + BEGINS_WITHIN <= ctx.now {
        return None;
    }

    let guest = servers_of(ctx, storage)
        .filter(|guest| guest.phase.is_stopped())
        .find(|server| server.host == *host)?
        .vmid;
    Some(blocked!("backup_held_off/server", host, guest, job = job.id, time = format!("{at:.0}")))
}

/// A job that will fail, because a person has stopped a guest that it needs. Its hook script may
/// start and stop that guest, so nothing is said of a job that has one.
fn needed_guest_stopped(ctx: &PlanContext<'_>, job: &BackupJob, at: Timestamp) -> Option<Blocked> {
    if ctx.ledger.backups.has_script(job) || at + BEGINS_WITHIN <= ctx.now {
        return None;
    }

    let guest = servers_for(ctx, job)
        .into_iter()
        .filter(|server| server.record.runs().is_none())
        .flat_map(|server| [server.vmid].into_iter().chain(ctx.graph.all_needs_of(server.vmid)))
        .filter_map(|vmid| ctx.guest(vmid))
        .find(|guest| is_left_off_until(ctx, *guest, at))?
        .vmid;
    Some(blocked!("backup_held_off/stopped", guest, job = job.id, time = format!("{at:.0}")))
}

/// Whether a person has stopped a guest, and nothing will have started it by `at`.
fn is_left_off_until(ctx: &PlanContext<'_>, guest: Guest<'_>, at: Timestamp) -> bool {
    let Some(stopped) = guest.record.manual_stop_since(Timestamp::MIN) else { return false };
    let may_be_a_restart = ctx.now < stopped + RESTART_WITHIN && ctx.now + RESTART_WITHIN < at;
    let window = match guest.rule {
        Some(rule) if guest.has_schedule() => rule.window_at(at).0,
        Some(_) | None => None,
    };
    !may_be_a_restart && window.is_none_or(|window| window.opens < stopped)
}

/// A job that fails because the guest with its storage runs only in windows of its own.
fn server_outside_its_hours(
    ctx: &PlanContext<'_>,
    job: &BackupJob,
    at: Timestamp,
) -> Option<Blocked> {
    let storage = job.storage.as_ref()?;
    let server = servers_of(ctx, storage).find(|server| server.has_schedule())?;
    let guest = server.vmid;
    let host = &server.host;
    let time = format!("{at:.0}");
    let runs = is_needed(ctx, server) || server.rule?.window_at(at).0.is_some();
    (!runs).then(|| blocked!("backup_missed/hours", host, guest, job = job.id, time, storage))
}

/// A job that fails because the guest with its storage is stopped, and nothing will start it. A
/// server that a person has stopped is left to [`needed_guest_stopped`].
fn server_never_started(ctx: &PlanContext<'_>, job: &BackupJob, at: Timestamp) -> Option<Blocked> {
    let storage = job.storage.as_ref().filter(|_| !ctx.ledger.backups.has_script(job))?;
    // While the storage works, something else serves it.
    if ctx.seen.storages.iter().any(|listed| listed.name == *storage && listed.available) {
        return None;
    }

    let mut servers = servers_of(ctx, storage)
        .filter(|server| server.record.manual_stop_since(Timestamp::MIN).is_none());
    let server = servers.find(|server| {
        server.phase.is_stopped() && server.record.runs().is_none() && !may_be_started(ctx, *server)
    })?;

    let guest = server.vmid;
    let host = &server.host;
    let time = format!("{at:.0}");
    Some(blocked!("backup_missed/stopped", host, guest, job = job.id, time, storage))
}

/// Whether `spot` or PVE may start a stopped `server` without a further command.
fn may_be_started(ctx: &PlanContext<'_>, server: Guest<'_>) -> bool {
    let is_asked_for = server.has_door || ctx.asked_for(server.vmid);
    if server.has_schedule() || is_asked_for || is_needed(ctx, server) {
        return true;
    }
    // After `spot down --guest` it waits for the next boot of its host.
    if ctx.is_always_on(&server.host) {
        return server.record.should_run() && server.record.stopped_by_command().is_none();
    }
    // Only the journal knows whether it was stopped for the sleep of its host.
    if server.record.should_run() || ctx.ledger.started.is_none() {
        return true;
    }

    if ctx.seen.is_member(&server.host) {
        ctx.ask_every(Question::Guest(server.vmid), START_AT_BOOT_READ_EVERY);
    }
    server.facts(ctx.seen).is_none_or(|config| config.onboot)
}

/// Whether other guests or hosts need a `server` now, so that it runs at any hour.
fn is_needed(ctx: &PlanContext<'_>, server: Guest<'_>) -> bool {
    active_users(ctx, server.vmid).next().is_some() || is_mounted(ctx, server)
}

/// Whether neither the policy, nor its vote, nor a person has `host` on for the next run of a job.
pub fn sleeps_through(
    ctx: &PlanContext<'_>,
    voters: &Outlook,
    host: &HostName,
    job: &BackupJob,
) -> bool {
    !is_set_aside_and_on(ctx, host)
        && job.next_run.is_none_or(|at| {
            !is_on_for(ctx, host, job, at)
                && !voters.is_on_at(ctx.policy, host, at)
                && !voters.is_on_for(&[Cause::Request], ctx.policy, host, at..at)
        })
}

/// Each host that a lease keeps on for the next run of a job, with the ID of that job.
pub fn leased_for_backups(ctx: &PlanContext<'_>, voters: &Outlook) -> Vec<(HostName, String)> {
    let mut leased = Vec::new();
    for job in ctx.ledger.backups.jobs.iter().filter(|job| job.enabled) {
        let Some(at) = job.next_run else { continue };
        let hosts = ctx
            .policy
            .hosts()
            .keys()
            .filter(|host| voters.is_on_for(&[Cause::Request], ctx.policy, host, at..at));
        leased.extend(hosts.map(|host| (host.clone(), job.id.clone())));
    }
    leased
}

/// `104 (nas)`, or only the number if the name is not known.
fn with_name(guest: Guest<'_>) -> String {
    let vmid = guest.vmid;
    guest.name.as_ref().map_or_else(|| vmid.to_string(), |name| format!("{vmid} ({name})"))
}

#[cfg(test)]
mod tests {
    use spot_model::{
        Answer, BackupSelection, GuestKind, Moment, Observation, ObservedGuest, ObservedHost,
        RunState, StampedAnswer, Vmid,
    };
    use spot_policy::text::{PolicyFile, read};

    use super::*;
    use crate::plan::backups::repeated::is_repeated_on;

    const POLICY: &str = "
timezone: UTC
hosts:
  small: { tier: low }
  big: { tier: medium, mac: 'a8:a1:59:00:00:01', upkeep: false }
guests:
  - { match: { vmid: [104] }, prefer: [big], otherwise: shutdown }
policies:
  - { name: daytime, hosts: [big], run: [{ from: '0 8 * * *', to: '0 23 * * *' }] }
";

    /// What a job of 02:00 or 10:00 misses, while `big` is on or off.
    fn missed_by(job: &BackupJob, on: bool, more: &str, disabled: bool) -> Vec<String> {
        let file = PolicyFile { name: "home.yaml".into(), text: format!("{POLICY}{more}") };
        let policy = read(&[file]).policy.unwrap();

        let civil = "2026-11-23T20:00:00Z".parse().unwrap();
        let mut seen = Observation::blank(Moment { civil, monotonic: Default::default() });
        for (host, member) in [("small", true), ("big", on)] {
            let observed = ObservedHost::plain(host, Some(member));
            seen.hosts.insert(host.into(), observed);
        }
        for (vmid, host) in [(104, "big"), (105, "big"), (200, "small")] {
            let guest = ObservedGuest::plain(GuestKind::Ct, host.into(), RunState::Running);
            seen.guests.insert(Vmid(vmid), guest);
        }
        let answer = Ok(Answer::BackupJobs(vec![job.clone()]));
        seen.answers.insert(Question::BackupJobs, StampedAnswer { asked: seen.at, answer });
        let nas = StorageConfig { disabled, ..StorageConfig::plain("nfs") };
        let storages = BTreeMap::from([("nas".to_owned(), nas)]);

        let found = crate::plan::plan_without_journal(&policy, &seen, |ctx| {
            missed(ctx, &Outlook::new(ctx), std::slice::from_ref(job), &storages)
        });
        found.into_iter().map(|block| format!("{}: {}", block.code, block.sentence)).collect()
    }

    #[test]
    fn a_missed_run_is_repeated_only_on_a_host_that_has_a_window() {
        let job = r#"{ "id": "nightly", "schedule": "02:00", "enabled": true, "repeats": true }"#;
        let job: BackupJob = serde_json::from_str(job).unwrap();
        let (without_windows, _) = POLICY.split_once("policies:").unwrap();

        for (text, is_repeated) in [(POLICY, true), (without_windows, false)] {
            let policy = spot_policy::text::must_read(text);
            assert_eq!(is_repeated_on(&policy, &"big".into(), &job), is_repeated);
        }
    }

    #[test]
    fn guests_on_a_sleeping_host_miss_their_backup_unless_it_keeps_the_host_on() {
        let at = |time: &str| BackupJob {
            id: "nightly".into(),
            storage: Some("nas".into()),
            schedule: "02:00".into(),
            node: None,
            enabled: true,
            next_run: Some(format!("2026-11-24T{time}:00Z").parse().unwrap()),
            whose: BackupSelection::default(),
            repeats: false,
            has_script: false,
            stops_guests: false,
            inherits_mode: false,
            inherits_storage: false,
            fleecing: None,
        };
        let night = at("02:00");

        let only_104 = missed_by(&night, true, "", false);
        assert!(
            only_104.len() == 1 && only_104[0].contains("104") && !only_104[0].contains("105"),
            "{only_104:?}"
        );

        let both = missed_by(&night, false, "", false);
        assert!(both.len() == 1 && both[0].contains("104") && both[0].contains("105"), "{both:?}");

        let woken = "  - { name: backups, hosts: [big], for_backups: { storage: nas } }\n";
        let none = Vec::<String>::new();
        assert_eq!(missed_by(&night, false, woken, false), none);
        assert_eq!(missed_by(&at("10:00"), false, "", false), none, "inside its window");

        let only = |vmid| BackupSelection::Only([Vmid(vmid)].into());
        for job in [
            BackupJob { whose: only(200), ..night.clone() },
            BackupJob { node: Some("small".into()), ..night.clone() },
            BackupJob { repeats: true, ..night.clone() },
            BackupJob { enabled: false, ..night.clone() },
        ] {
            assert_eq!(missed_by(&job, false, "", false), none, "{job:?}");
        }

        // Neither job is disabled: one cannot run, and the next run of the other is unknown.
        assert!(missed_by(&night, true, "", true)[0].contains("disabled"));
        let old = BackupJob { next_run: None, ..night };
        assert!(missed_by(&old, true, "", false)[0].contains("next run"));
    }
}
