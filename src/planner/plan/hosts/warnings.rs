//! Blocks that are reported regardless of the plan: hosts that are unknown, lost or cannot rejoin,
//! guests locked by a failed migration, missing votes.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{BlockCode, about, list};
use spot_model::{HostName, RunState, Signal};

use super::questions::is_overdue;
use super::wake::left_to_owner;
use super::{ahead, unresponsive};
use crate::facts::hosts::readiness;
use crate::facts::priority::order::Wish;
use crate::facts::priority::pause::{ActivePause, pause_against, window_after};
use crate::facts::windows::{cheapest, timed};
use crate::facts::{Blocked, Guest, blocked};
use crate::ledger::{AttemptKind, GuestState, LeaveCause, PausedBy, Presence};
use crate::plan::constraints::copies;
use crate::plan::constraints::rules::{locked, may_go_anywhere};
use crate::plan::context::{PlanContext, StageOutput};
use crate::plan::state::{HostState, is_outside, is_own_host_joining};
use crate::reasons::votes::votes_of;
use crate::reasons::{GuestScope, Reason, signal};

/// A request that takes longer is reported.
const SLOW_REQUEST: Duration = Duration::from_secs(3600);
/// A host drained for longer may have been forgotten.
const DRAIN_FORGOTTEN_AFTER: Duration = Duration::from_secs(24 * 3600);
/// The fence of a sleeping host is reported for this long.
const FENCE_REPORTED_FOR: Duration = Duration::from_hours(24);
/// The guests of a host stop at most this long before it is off.
const MAX_DRAIN_TIME: Duration = Duration::from_mins(20);
/// A wake of a host that was shut down manually is announced this long before.
const BACKUP_WAKE_WARNED_AHEAD: Duration = Duration::from_hours(12);

pub fn report(ctx: &PlanContext<'_>) -> StageOutput {
    let mut blocked = Vec::new();
    for host in ctx.policy.hosts().keys() {
        blocked.extend(host_warnings(ctx, host));
    }
    for host in ctx.ledger.frozen() {
        if ctx.seen.is_complete() && !is_name_of_a_host(ctx, host) {
            blocked.push(blocked!("frozen_unknown", host));
        }
    }

    // Hosts without a URL are reported now. The safety check would notice them only once a host is
    // to be powered off.
    let without_url =
        ctx.seen.hosts.iter().filter(|(_, observed)| observed.listed && !observed.has_url);
    for (host, observed) in without_url {
        let address = observed.address.as_deref().unwrap_or("ADDRESS");
        let address = if address.contains(':') { format!("[{address}]") } else { address.into() };
        blocked.push(blocked!("no_url", host, address));
    }

    blocked.extend(guest_warnings(ctx));
    blocked.extend(slow_requests(ctx));
    blocked.extend(ctx.guests().filter_map(|guest| fence(ctx, guest)));
    blocked.extend(copies::report(ctx));
    blocked.extend(ctx.guests().filter_map(|guest| short_stay(ctx, guest)));
    blocked.extend(vote_warnings(ctx));
    StageOutput { blocked, ..StageOutput::default() }
}

/// Whether the policy or the cluster knows a host or a PVE node by this `name`.
fn is_name_of_a_host(ctx: &PlanContext<'_>, name: &HostName) -> bool {
    ctx.policy.host(name).is_some()
        || ctx
            .seen
            .hosts
            .iter()
            .any(|(host, observed)| host == name || observed.node == name.as_str())
}

fn host_warnings(ctx: &PlanContext<'_>, host: &HostName) -> Vec<Blocked> {
    let mut blocked = Vec::new();
    if is_unknown_to_cluster(ctx, host) {
        blocked.push(blocked!("unknown_host", host));
    }
    if ctx.seen.in_maintenance.contains(host) {
        blocked.push(blocked!("maintenance", host, node = ctx.seen.node(host)));
    }
    if let Some(drain) = ctx.ledger.host(host).drained()
        && ctx.set_timer(drain.since + DRAIN_FORGOTTEN_AFTER).has_expired()
    {
        let length = about(ctx.now.duration_since(drain.since).unsigned_abs());
        blocked.push(blocked!("drained_long", host, length));
    }

    blocked.extend(slow_start(ctx, host));
    blocked.extend(unresponsive::dead_api(ctx, host));
    blocked.extend(unread_signals(ctx, host));
    blocked.extend(cheapest::unpriced(ctx, host));
    blocked.extend(frozen_against_reasons(ctx, host));
    blocked.extend(missing_from_cluster(ctx, host));
    blocked.extend(outdated_corosync_conf(ctx, host));
    if let Some(stuck) = unresponsive::stuck_in_reboot(ctx, host) {
        blocked.push(stuck);
    } else if is_off_or_lost(ctx, host) && left_to_owner(ctx, host) {
        blocked.push(if is_own_host_joining(ctx.seen, host) {
            blocked!("low_absent/here", host)
        } else {
            blocked!("low_absent", host)
        });
    }
    blocked.extend(off_during_window(ctx, host));
    blocked
}

fn is_unknown_to_cluster(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    ctx.seen.quorate.is_some() && !ctx.seen.knows(host)
}

fn is_off_or_lost(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    matches!(ctx.state(host), HostState::Off | HostState::Lost)
}

/// What a starting host waits for, until its wake reports that as `not_ready`.
fn slow_start(ctx: &PlanContext<'_>, host: &HostName) -> Option<Blocked> {
    let delay = readiness::delay(ctx.seen, ctx.ledger, host)?;
    let is_reported = ctx.wanted(host) && is_overdue(ctx, host, ctx.policy.host(host)?);
    (!is_reported).then_some(delay)
}

/// A host that is frozen in a state that contradicts its reasons.
fn frozen_against_reasons(ctx: &PlanContext<'_>, host: &HostName) -> Option<Blocked> {
    let is_frozen = ctx.ledger.host(host).is_frozen();
    let is_on = matches!(ctx.state(host), HostState::On | HostState::Waking(_));
    if is_frozen && ctx.wanted(host) && is_off_or_lost(ctx, host) {
        Some(blocked!("host_frozen/off", host))
    } else if is_frozen && !ctx.wanted(host) && is_on {
        Some(blocked!("host_frozen", host))
    } else {
        None
    }
}

/// A host that is on outside the cluster, or has left it without a shutdown.
fn missing_from_cluster(ctx: &PlanContext<'_>, host: &HostName) -> Option<Blocked> {
    if is_outside(ctx.seen, ctx.ledger, host) {
        return Some(blocked!("outside", host));
    }
    let record = ctx.ledger.host(host);
    if record.presence() != Presence::Lost || record.off.is_some_and(|off| off.in_order) {
        return None;
    }

    let is_joining = is_own_host_joining(ctx.seen, host);
    Some(if record.drained().is_some() && !is_joining {
        blocked!("host_missing/drained", host)
    } else if ctx.seen.is_machine(host) {
        blocked!(MACHINES, "host_missing", host)
    } else if ctx.seen.standalone.is_some() {
        blocked!("host_missing/standalone", host)
    } else if is_joining {
        blocked!("host_missing/here", host)
    } else {
        blocked!("host_missing", host)
    })
}

/// A host that cannot rejoin, because corosync.conf has changed while it was off.
fn outdated_corosync_conf(ctx: &PlanContext<'_>, host: &HostName) -> Option<Blocked> {
    let record = ctx.ledger.host(host);
    let has_left = !record.member && record.since.is_some();
    // A host that was removed from the cluster is not meant to rejoin.
    if !has_left || ctx.seen.is_machine(host) || is_unknown_to_cluster(ctx, host) {
        return None;
    }

    let its_version = record.config_version_at_leave?;
    let version = ctx.ledger.config_version?;
    (version > its_version)
        .then(|| blocked!("config_rose", host, then = its_version, now = version))
}

/// A host that was shut down manually although its schedule would keep it on.
fn off_during_window(ctx: &PlanContext<'_>, host: &HostName) -> Option<Blocked> {
    let pause = ctx.desired_state(host)?.paused()?;
    if pause.by != PausedBy::Shutdown || ctx.wanted(host) || ctx.open_windows(host).is_empty() {
        return None;
    }
    // The owner of a frozen host expects nothing of `spot`, which will not wake it either.
    if ctx.ledger.host(host).is_frozen() {
        return None;
    }

    Some(if ctx.drained_by_command(host) {
        blocked!("off_while_emptied", host)
    } else {
        shut_down_manually(ctx, host, pause)
    })
}

/// The hosts that were shut down manually, and will soon be woken for a backup outside their
/// windows. The owner may be working inside such a host, and not think of that wake.
pub fn backup_wakes(ctx: &PlanContext<'_>) -> Vec<Blocked> {
    if ctx.seen.is_dry_run {
        return Vec::new();
    }
    ctx.policy
        .hosts()
        .iter()
        .filter(|(_, settings)| settings.can_wake())
        .filter_map(|(host, _)| backup_wake(ctx, host))
        .collect()
}

fn backup_wake(ctx: &PlanContext<'_>, host: &HostName) -> Option<Blocked> {
    let desired = ctx.desired_state(host)?;
    let pause = desired.paused().filter(|pause| pause.by == PausedBy::Shutdown)?;
    let stays_off = desired.drained.is_some()
        || desired.left_alone.is_some()
        || desired.paused_by_signal.is_some();
    if stays_off
        || desired.wanted()
        || desired.may_be_rebooting
        || ctx.state(host) != HostState::Off
    {
        return None;
    }

    let (policy, window) = window_after(ctx, host, pause.since)?;
    let is_expected = ctx.policy.opening(host, window.opens, &[]).is_some()
        || ctx.ledger.host(host).bookings.iter().any(|booking| booking.since <= window.opens);
    let at = wake_after(ctx, host, pause)?;
    if is_expected || ctx.set_timer(at - BACKUP_WAKE_WARNED_AHEAD).is_running() {
        return None;
    }
    Some(blocked!(
        "backup_wake",
        host,
        at = format!("{at:.0}"),
        schedule = ctx.policy.title_of(policy)
    ))
}

/// When `host` is woken at the end of `pause`.
fn wake_after(ctx: &PlanContext<'_>, host: &HostName, pause: &ActivePause) -> Option<Timestamp> {
    let delayed_until = ctx
        .policy
        .host(host)
        .and_then(|settings| ahead::announced_estimate(ctx, host, settings))
        .and_then(|wake| wake.delay)
        .map(|(_, until)| until);
    delayed_until.or(pause.until)
}

/// Says when a host that was shut down manually can be switched on again.
fn shut_down_manually(ctx: &PlanContext<'_>, host: &HostName, pause: &ActivePause) -> Blocked {
    let mut ends = match wake_after(ctx, host, pause) {
        Some(until) => format!("spot wakes it again at {until:.0}"),
        None => "no wake is scheduled".to_owned(),
    };
    if let Some(at) = pause.drops_at() {
        let is_in_cluster = ctx.desired_state(host).is_some_and(|desired| desired.is_in_cluster);
        let quorum = if is_in_cluster { "the quorum or " } else { "" };
        ends += &format!(". From {at:.0}, {quorum}new demand such as a door can wake it");
    }

    let block = if ctx.desired_state(host).is_some_and(|desired| desired.may_be_rebooting) {
        blocked!("shut_by_hand/lately", host, ends)
    } else {
        blocked!("shut_by_hand", host, ends)
    };
    block.until(pause.until)
}

/// The blocks for the signals of a host that cannot be read. If all of them fell silent just as
/// some host went off, their server presumably runs there, and one milder block says so.
fn unread_signals(ctx: &PlanContext<'_>, host: &HostName) -> Vec<Blocked> {
    let unread = signal::unread(ctx, host);
    if unread.is_empty() {
        return unread;
    }

    let mut asleep = BTreeSet::new();
    for rule in ctx.policy.rules().iter().filter(|rule| rule.hosts.contains(host)) {
        for name in rule.conditions().map(|condition| &condition.signal) {
            let faulty = ctx.seen.signals.get(name).filter(|signal| signal.fault.is_some());
            let Some(signal) = faulty else { continue };
            if !sleeps_with_host(ctx, signal) {
                return unread;
            }
            asleep.insert(name);
        }
    }

    if asleep.is_empty() {
        unread
    } else {
        vec![blocked!("signal_asleep", host, signals = list(asleep))]
    }
}

/// Whether a signal fell silent just as a host was shut down.
fn sleeps_with_host(ctx: &PlanContext<'_>, signal: &Signal) -> bool {
    let Some(silence) = signal.silence() else { return false };
    !signal.ups
        && ctx.ledger.hosts.values().filter_map(|record| record.off).any(|off| {
            let intended = matches!(off.by, LeaveCause::BySpot | LeaveCause::ByOthers);
            intended
                && silence.last_read <= off.gone.unwrap_or(off.at)
                && off.at <= silence.first_failed + MAX_DRAIN_TIME
        })
}

/// Whether a guest would run now if it had not been stopped. One that runs only on demand, or only
/// while its host is on, is not missed at other times.
fn is_missed(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    if guest.record.stop_request.is_some() {
        return false;
    }
    let Some(rule) = guest.rule else { return true };
    if guest.has_schedule() {
        return timed::why_down(ctx, guest).is_none();
    }
    let mut hosts = guest.preferred_hosts().iter().chain([&guest.host]);
    let brings =
        |host: &HostName| ctx.desired_state(host).is_some_and(|desired| desired.brings_guests());

    // A guest that a wake-up packet starts runs only on demand.
    if rule.knock {
        return false;
    }
    let runs_on_any_host = may_go_anywhere(ctx, guest) && !rule.pinned;
    runs_on_any_host || hosts.any(brings)
}

/// Guests that are locked, off or paused, and stay so until the owner acts.
fn guest_warnings(ctx: &PlanContext<'_>) -> Vec<Blocked> {
    let mut blocked = Vec::new();
    for (&vmid, record) in &ctx.ledger.guests {
        let may_be_left_locked =
            record.failures.contains_key(&AttemptKind::Guest) || record.should_run();
        let off_since =
            record.last.as_ref().filter(|last| last.what == GuestState::Off).map(|last| last.at);
        let has_failed_to_arrive = record.failures.contains_key(&AttemptKind::Arrival);
        if !may_be_left_locked && off_since.is_none() && !has_failed_to_arrive {
            continue;
        }

        let Some(guest) = ctx.guest(vmid) else { continue };
        // A migration that fails because its host loses power leaves its lock behind; until the
        // owner removes it, the guest cannot start.
        if may_be_left_locked
            && guest.locked_by_migration()
            && ctx.seen.is_member(&guest.host)
            && !ctx.ledger.has_request_for(vmid)
        {
            blocked.push(locked(guest, "migrate"));
        }

        if let Some(since) = off_since
            && !will_be_started(ctx, guest)
            && is_missed(ctx, guest)
            && (guest.phase.is_stopped() || guest.status == RunState::Unknown)
        {
            blocked.push(blocked!("guest_off", guest = vmid, since).host(&guest.host));
        }
        if has_failed_to_arrive && let RunState::Other(state) = &guest.status {
            blocked.push(blocked!("guest_left_paused", host = guest.host, guest = vmid, state));
        }
    }
    blocked
}

fn will_be_started(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let is_asked_for = ctx.asked_for(guest.vmid) || ctx.needs.to_start.contains(&guest.vmid);
    // Batch work that is done starts again by itself.
    is_asked_for || guest.preemptible() || ctx.should_run(guest)
}

/// The requests for guests that have had no result for too long.
fn slow_requests(ctx: &PlanContext<'_>) -> Vec<Blocked> {
    let mut blocked = Vec::new();
    for (_, _, in_flight) in ctx.ledger.in_flight() {
        let request = &in_flight.request;
        let is_late = ctx.set_timer(in_flight.requested_at + SLOW_REQUEST).has_expired();
        if is_late && let Some(guest) = request.guest() {
            let why = format!("after an hour there is no result yet ({request})");
            let host = request.hosts().first().map(|host| (*host).clone());
            blocked.push(Blocked { host, ..blocked!("guest_waits", guest, why) });
        }
    }
    blocked
}

/// A sleeping host that the HA manager has fenced for this guest.
fn fence(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<Blocked> {
    let (fenced, at) = guest.record.fenced_host.as_ref()?;
    (ctx.now < *at + FENCE_REPORTED_FOR)
        .then(|| blocked!("host_fenced", fenced, guest = guest.vmid, to = guest.host))
}

/// A guest that does not move to the host it prefers, because its window is too short for that.
fn short_stay(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<Blocked> {
    let host = guest.rule?.prefer.first().filter(|host| **host != guest.host)?;
    let desired = ctx.desired_state(host)?;
    let ready = ctx.ledger.host(host).ready?;

    let was_long_enough =
        |reason: &Reason| reason.guests == GuestScope::All && reason.lasts(reason.since.max(ready));
    // Nobody expects migrations from a lease of a few minutes.
    let invites_guests = |reason: &Reason| {
        let is_lease = reason.source.properties().is_lease;
        reason.guests == GuestScope::All && (!is_lease || reason.lasts(reason.since))
    };

    let is_too_short = desired.reasons.iter().any(invites_guests)
        && !desired.brings(guest.vmid, ctx.now)
        && !desired.reasons.iter().any(was_long_enough);
    let could_move = !guest.phase.is_stopped() && !guest.pinned() && ctx.open_to_guests(host);
    if !is_too_short || !could_move {
        return None;
    }
    Some(blocked!("guest_cannot_come/short", host, guest = guest.vmid).until(desired.until()))
}

/// The cluster has too few votes, and no host can be woken for them. If the owner keeps such a host
/// off, the block names that host and the command that releases it.
fn why_no_vote_comes(ctx: &PlanContext<'_>) -> Blocked {
    let voters: Vec<_> = ctx
        .ledger
        .votes
        .iter()
        .flat_map(|(_, votes)| votes)
        .filter(|(_, votes)| **votes > 0)
        .map(|(host, _)| host)
        .collect();
    let is_frozen = |host: &HostName| ctx.ledger.host(host).is_frozen();
    let is_paused = |host: &HostName| pause_against(ctx, host, Wish::QUORUM).is_some();
    let its_votes = |host: &HostName| match votes_of(ctx, host) {
        1 => "1 vote".to_owned(),
        votes => format!("{votes} votes"),
    };

    if let Some(&host) = voters.iter().find(|host| is_paused(host) && !is_frozen(host)) {
        return blocked!("rescue_impossible/by_hand", host, votes = its_votes(host));
    }
    match voters.iter().find(|host| is_frozen(host) && is_off_or_lost(ctx, host)) {
        Some(&host) => blocked!("rescue_impossible/frozen", host, votes = its_votes(host)),
        None => blocked!("rescue_impossible"),
    }
}

fn vote_warnings(ctx: &PlanContext<'_>) -> Vec<Blocked> {
    let mut blocked: Vec<Blocked> =
        ctx.quorum_hosts.reported_only.iter().map(|host| blocked!("rescue_told", host)).collect();
    if ctx.quorum_hosts.in_vain {
        blocked.push(why_no_vote_comes(ctx));
    }

    // The loss of the QDevice changes neither members nor quorum until a host leaves.
    let is_device_silent =
        ctx.ledger.device.is_some_and(|device| device.votes > 0 && !device.is_voting);
    if is_device_silent {
        // The block keeps the host that first reported it, so that it does not count as a new
        // problem when the cluster is read from another host.
        let reported = ctx.ledger.blocked.keys().find(|key| key.code == BlockCode::DeviceSilent);
        let first_witness = reported.and_then(|key| key.host.as_ref());
        if let Some(host) = first_witness.or(ctx.seen.seen_from.as_ref()) {
            blocked.push(blocked!("device_silent", host));
        }
    }
    blocked
}
