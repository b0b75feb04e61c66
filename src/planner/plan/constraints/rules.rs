//! What the policy and the ledger say about one guest: its rule, where it belongs, and what keeps
//! it where it is for a while.

use jiff::Timestamp;
use spot_messages::about;
use spot_model::{GuestConfiguration, GuestKind, HostName, ObservedTask, TaskKind, Tier, Vmid};
use spot_policy::{OrElse, Otherwise};

use crate::facts::leases::for_guest;
use crate::facts::{Blocked, Facts, Guest, GuestPhase, Nuance, PlanResult, blocked};
use crate::ledger::{AttemptKind, Failure};
use crate::plan::context::PlanContext;

/// Where a guest may go when its host sleeps: the hosts that it prefers, with their rank, then, if
/// its rule allows it or it has none, any other, the cheapest tier first.
pub fn fallback_hosts<'a>(
    ctx: &PlanContext<'a>,
    guest: Guest<'a>,
) -> impl Iterator<Item = (&'a HostName, u32)> + use<'a> {
    let policy = ctx.policy;
    let preferred = guest.rule.map(|rule| rule.prefer.as_slice()).unwrap_or_default();
    let tiers: &'static [Tier] =
        if may_go_anywhere(ctx, guest) { &[Tier::Low, Tier::Medium, Tier::High] } else { &[] };
    let others = tiers.iter().copied().flat_map(move |tier| {
        policy
            .hosts()
            .iter()
            .filter(move |(_, host)| host.tier == tier)
            .map(|(name, _)| name)
            .filter(move |name| !preferred.contains(name))
    });

    let last_rank = u32::try_from(preferred.len()).unwrap_or(u32::MAX);
    preferred
        .iter()
        .zip(0..)
        .chain(others.map(move |name| (name, last_rank)))
        .filter(move |(host, _)| **host != guest.host)
}

/// Whether a guest may also go to hosts that its rule does not prefer.
pub fn may_go_anywhere(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    guest.rule.is_none_or(|rule| match rule.otherwise {
        Otherwise::Migrate => true,
        Otherwise::Hibernate { or: OrElse::Migrate } => {
            !pve_hibernates(guest, guest.facts(ctx.seen))
                || failed_stop(ctx, guest, AttemptKind::Hibernate).is_some()
        }
        Otherwise::Hibernate { or: OrElse::ShutDown | OrElse::KeepAwake }
        | Otherwise::ShutDown
        | Otherwise::KeepAwake => false,
    })
}

/// PVE hibernates no container, no guest of the HA manager, and no device's state. Without `facts`,
/// no device is assumed.
pub fn pve_hibernates(guest: Guest<'_>, facts: Option<&GuestConfiguration>) -> bool {
    guest.kind == GuestKind::Vm
        && guest.ha.is_none()
        && facts.is_none_or(|facts| facts.blocks_hibernation().is_none())
}

/// Whether `spot` stopped a guest with one of its preferred hosts although `other` was on. The guest
/// could not move there, so it is off as its rule says, and does not wait for `other`.
pub fn is_off_by_its_rule(ctx: &PlanContext<'_>, guest: Guest<'_>, other: &HostName) -> bool {
    let Some((stop, cause)) = guest.record.stopped() else { return false };

    let may_sleep_here = guest.may_sleep_with_host()
        && guest.rule.is_some_and(|rule| rule.prefer.contains(&guest.host));
    let was_on = ctx.is_always_on(other)
        || ctx.ledger.host(other).ready.is_some_and(|since| since <= stop.at);
    *other != guest.host && may_sleep_here && cause.is_for_drain() && was_on
}

/// The block for a guest whose move or start on `host` has to wait.
pub fn guest_waits_block(guest: Vmid, host: &HostName, why: impl std::fmt::Display) -> Blocked {
    blocked!("guest_waits", guest, why).host(host)
}

/// The same `block` for a guest that waits only until the drain of `host` has ended.
pub fn until_undrained(block: Blocked, host: &HostName) -> Blocked {
    block.remedy(spot_messages::text!(CAUSES, "remedy/undrain", host)).nuance(Nuance::AfterDrain)
}

/// The block of a waiting guest for a `cause` that may have a remedy of its own.
pub fn guest_waits_for(guest: Vmid, host: &HostName, cause: &Blocked) -> Blocked {
    let block = guest_waits_block(guest, host, &cause.sentence);
    if cause.remedy.is_empty() { block } else { block.remedy(cause.remedy.clone()) }
}

/// Blocks for now if the guest has this `lock`. Nobody is advised to remove the lock of a backup that
/// is running. A stopped VM counts as locked until PVE has reported the end of its backup.
pub fn unlocked(ctx: &PlanContext<'_>, guest: Guest<'_>, lock: Option<&str>) -> PlanResult {
    let is_backed_up = match lock {
        Some(_) => guest.locked_by_backup() && is_backup_running(ctx, &guest.host),
        None => guest.phase == GuestPhase::StoppedInBackup,
    };
    if is_backed_up {
        return blocked!("guest_locked/backup", host = guest.host, guest = guest.vmid).temporary();
    }
    lock.map_or(Ok(()), |lock| locked(guest, lock).temporary())
}

pub fn running_tasks<'a>(ctx: &PlanContext<'a>) -> impl Iterator<Item = &'a ObservedTask> {
    // The task list of a host that is off no longer changes.
    ctx.seen
        .tasks
        .iter()
        .filter(|task| task.running())
        .filter(move |task| ctx.seen.is_member(&task.host))
}

pub fn is_backup_running(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    running_tasks(ctx).any(|task| task.kind == TaskKind::Backup && task.host == *host)
}

pub fn locked(guest: Guest<'_>, lock: &str) -> Blocked {
    let unlock = guest.kind.unlock(guest.vmid, &guest.host);
    if lock == "suspending"
        && let Some(failure) = guest.record.failures.get(&AttemptKind::Hibernate)
        && let Some(why) = &failure.because
        && guest.record.last_event_at() <= Some(failure.at)
    {
        return blocked!(
            "guest_locked/hibernation",
            host = guest.host,
            guest = guest.vmid,
            why,
            unlock
        );
    }

    blocked!("guest_locked", host = guest.host, guest = guest.vmid, lock, unlock)
}

/// A guest whose last request failed waits, longer after each failure.
pub fn backoff(ctx: &PlanContext<'_>, guest: Vmid, host: &HostName) -> PlanResult {
    let Some(failed) = recent_failure(ctx, guest, AttemptKind::Guest) else { return Ok(()) };
    ctx.not_before(failed.until(AttemptKind::Guest), || {
        let pause = about(failed.pause(AttemptKind::Guest));
        let because = failed.because.as_ref().map_or(String::new(), |why| format!(" ({why})"));
        let times = failed.times;
        let times = if times == 1 { String::new() } else { format!(" {times} times in a row") };

        // After a move that did harm, the guest's rule may have it shut down instead.
        let harms = &ctx.ledger.guest(guest).harms;
        if harms.values().any(|harm| harm.at >= failed.at && !harm.is_of_live_state()) {
            return blocked!("guest_waits/interrupted", guest, because, pause).host(host);
        }

        // A request that interrupts the guest has a longer pause, and may not be repeated at all.
        let failures = &ctx.ledger.guest(guest).failures;
        let has_own_pause = [AttemptKind::Stop, AttemptKind::Hibernate, AttemptKind::Restart]
            .iter()
            .any(|kind| failures.get(kind).is_some_and(|own| own.at == failed.at));
        let next = if has_own_pause {
            format!("spot leaves it alone for {pause}")
        } else {
            format!("spot retries after {pause} at the earliest")
        };
        let why = format!("its last request failed{times}{because}; {next}");
        guest_waits_block(guest, host, why)
    })
}

/// The last failure of this kind for a guest, unless a lease for the guest was taken since: a new
/// request is tried at once.
pub fn recent_failure<'a>(
    ctx: &PlanContext<'a>,
    guest: Vmid,
    tried: AttemptKind,
) -> Option<&'a Failure> {
    let failure = ctx.ledger.guest(guest).failures.get(&tried)?;
    if asked_since(ctx, guest, failure.at) { None } else { Some(failure) }
}

/// Whether a person has asked for this guest since then.
pub fn asked_since(facts: &Facts<'_>, guest: Vmid, since: Timestamp) -> bool {
    for_guest(facts, guest).any(|lease| (since..=facts.now).contains(&lease.since))
}

/// Whether a command has sent a host off, or to a test of its wake-up, since then: what failed or
/// was refused before is tried again. A command dated by a clock that was ahead would stay newer
/// than every further failure, so it does not count.
pub fn sent_off_since(facts: &Facts<'_>, host: &HostName, since: Timestamp) -> bool {
    let down = facts.ledger.host(host).down_since();
    let test_wake = facts.ledger.test_wakes.get(host).copied();
    down.max(test_wake).is_some_and(|commanded| (since..=facts.now).contains(&commanded))
}

/// The failure to stop a guest and the time of the next try, while that is still to come. A command
/// that sends the host off ends the wait. A guest that ignored a shutdown would likely do so again,
/// so the next try is when the host's current or next window closes, unless it has stopped since.
pub fn failed_stop<'a>(
    ctx: &PlanContext<'a>,
    guest: Guest<'a>,
    tried: AttemptKind,
) -> Option<(&'a Failure, Timestamp)> {
    let failed = guest.record.failures.get(&tried)?;
    let has_stopped_since = guest.record.last.as_ref().is_some_and(|last| failed.at < last.at);
    if tried == AttemptKind::Stop && has_stopped_since {
        return None;
    }

    let host = &guest.host;
    let window_closes =
        if tried == AttemptKind::Stop { next_window_end(ctx, host, failed.at) } else { None };
    let until = window_closes.unwrap_or_else(|| failed.until(tried));
    let still_waits = !sent_off_since(ctx, host, failed.at) && ctx.set_timer(until).is_running();
    still_waits.then_some((failed, until))
}

/// When the window of `host` closes that is open `at` that time, or else the next one.
fn next_window_end(ctx: &PlanContext<'_>, host: &HostName, at: Timestamp) -> Option<Timestamp> {
    let open = ctx.policy.opening(host, at, &ctx.backups);
    let (_, opening) = open.or_else(|| ctx.policy.next_opening(host, at, &ctx.backups))?;
    opening.closes
}

/// The cause for a guest whose shutdown has failed, and is tried again `at` that time.
pub fn ignored_shutdown(guest: Guest<'_>, why: &str, at: &str) -> String {
    let hint = match guest.kind {
        GuestKind::Vm => ", and may need the QEMU guest agent for that",
        GuestKind::Ct => "",
    };
    format!("it ignored its shutdown ({why}){hint}; spot tries again at {at}")
}
