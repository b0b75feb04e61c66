//! Blocks that are reported regardless of the plan: hosts that are unknown, lost or cannot rejoin,
//! guests locked by a failed migration, missing votes.

use std::collections::BTreeSet;
use std::time::Duration;

use spot_messages::{BlockCode, about, list};
use spot_model::{HostName, RunState, Signal};

use super::wake::left_to_owner;
use super::{ahead, unresponsive};
use crate::ledger::{AttemptKind, GuestState, LeaveCause, PausedBy, Presence};
use crate::plan::constraints::copies;
use crate::plan::constraints::rules::{locked, may_go_anywhere};
use crate::plan::context::{PlanContext, StageOutput};
use crate::plan::state::{HostState, is_outside};
use crate::reasons::{
    ActivePause, Blocked, Guest, GuestScope, Reason, ReasonSource, Wish, blocked, cheapest,
    pause_against, signal, timed,
};

/// A request that takes longer is reported.
const SLOW_REQUEST: Duration = Duration::from_secs(3600);
/// A host drained for longer may have been forgotten.
const DRAIN_FORGOTTEN_AFTER: Duration = Duration::from_secs(24 * 3600);
/// The fence of a sleeping host is reported for this long.
const FENCE_REPORTED_FOR: Duration = Duration::from_hours(24);
/// The guests of a host stop at most this long before it is off.
const MAX_DRAIN_TIME: Duration = Duration::from_mins(20);

pub fn report(ctx: &PlanContext<'_>) -> StageOutput {
    let mut blocked = Vec::new();
    for host in ctx.policy.hosts().keys() {
        blocked.extend(of_host(ctx, host));
    }
    for host in ctx.ledger.frozen() {
        let mut seen = ctx.seen.hosts.iter();
        let known = ctx.policy.host(host).is_some()
            || seen.any(|(name, observed)| name == host || observed.node == host.as_str());
        if !known && ctx.seen.is_complete() {
            blocked.push(blocked!("frozen_unknown", host));
        }
    }
    // The safety check would tell this only once a host is to be powered off.
    let unknown =
        ctx.seen.hosts.iter().filter(|(_, observed)| observed.listed && !observed.has_url);
    blocked.extend(unknown.map(|(host, observed)| {
        let address = observed.address.as_deref().unwrap_or("ADDRESS");
        let address = if address.contains(':') { format!("[{address}]") } else { address.into() };
        blocked!("no_url", host, address)
    }));
    blocked.extend(guests(ctx));
    blocked.extend(ctx.guests().filter_map(|guest| fence(ctx, guest)));
    blocked.extend(copies::report(ctx));
    blocked.extend(short_stays(ctx));
    blocked.extend(votes(ctx));
    StageOutput { blocked, ..StageOutput::default() }
}

fn of_host(ctx: &PlanContext<'_>, host: &HostName) -> Vec<Blocked> {
    let (mut blocked, record) = (Vec::new(), ctx.ledger.host(host));
    let machine = ctx.seen.is_machine(host);
    let is_unknown = ctx.seen.quorate.is_some() && !ctx.seen.knows(host);
    if is_unknown {
        blocked.push(blocked!("unknown_host", host));
    }
    if ctx.seen.in_maintenance.contains(host) {
        blocked.push(blocked!("maintenance", host));
    }
    if let Some(mark) =
        record.drained().filter(|mark| !ctx.replan_if_future(mark.since + DRAIN_FORGOTTEN_AFTER))
    {
        let days = about(ctx.now.duration_since(mark.since).unsigned_abs());
        blocked.push(blocked!("drained_long", host, length = days));
    }
    blocked.extend(unresponsive::dead_api(ctx, host));
    blocked.extend(unread_signals(ctx, host));
    blocked.extend(cheapest::unpriced(ctx, host));
    let state = ctx.state(host);
    let gone = matches!(state, HostState::Off | HostState::Lost);
    let on = matches!(state, HostState::On | HostState::Waking(_));
    // The host is frozen in a state that contradicts its reasons.
    let wanted = ctx.wanted(host);
    if record.frozen().is_some() && if wanted { gone } else { on } {
        blocked.push(if wanted {
            blocked!("host_frozen/off", host)
        } else {
            blocked!("host_frozen", host)
        });
    }
    if is_outside(ctx.seen, host) {
        blocked.push(blocked!("outside", host));
    } else if record.presence() == Presence::Lost && !record.off.is_some_and(|off| off.in_order) {
        blocked.push(match machine {
            true => blocked!(MACHINES, "host_missing", host),
            false if ctx.seen.standalone.is_some() => blocked!("host_missing/standalone", host),
            false if was_lost_in_power_cut(ctx, host) => {
                blocked!("host_missing", host).part(&Blocked::POWER_CUT)
            }
            false => blocked!("host_missing", host),
        });
    }
    if let (false, Some(then), Some(now)) =
        (record.member, record.config_version_at_leave, ctx.ledger.config_version)
        && now > then
        && record.since.is_some()
        && !machine
// A host that was removed from the cluster is not meant to rejoin.
&& !is_unknown
    {
        blocked.push(blocked!("config_rose", host, then, now));
    }
    if let Some(stuck) = unresponsive::stuck_in_reboot(ctx, host) {
        blocked.push(stuck);
    } else if gone && left_to_owner(ctx, host) {
        blocked.push(blocked!("low_absent", host));
    }
    // Its schedule would keep it on.
    let paused = ctx.desired_state(host).and_then(|desired| desired.paused());
    if let Some(paused) =
        paused.filter(|paused| paused.by == PausedBy::Shutdown && !ctx.wanted(host))
        && !ctx.open(host).is_empty()
    {
        let drained = ctx.drained_by_command(host);
        blocked.push(if drained {
            blocked!("off_while_emptied", host)
        } else {
            shut_down_manually(ctx, host, paused)
        });
    }
    blocked
}

/// Says when a host that was shut down manually can be switched on again.
fn shut_down_manually(ctx: &PlanContext<'_>, host: &HostName, pause: &ActivePause) -> Blocked {
    let wake = ctx.policy.host(host).and_then(|settings| ahead::announced(ctx, host, settings));
    let delayed_until = wake.and_then(|wake| wake.delay).map(|(_, until)| until);
    let mut ends = match delayed_until.or(pause.until) {
        Some(until) => format!("spot wakes it again at {until:.0}"),
        None => "no wake is scheduled".to_owned(),
    };
    if let Some(at) = pause.drops_at() {
        ends += &format!(". From {at:.0}, the quorum or new demand such as a door can wake it");
    }
    let block = match ctx.desired_state(host).is_some_and(|desired| desired.may_be_rebooting) {
        true => blocked!("shut_by_hand/lately", host, ends),
        false => blocked!("shut_by_hand", host, ends),
    };
    block.until(pause.until)
}

fn was_lost_in_power_cut(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    ctx.ledger.host(host).off.is_some_and(|off| ctx.ledger.power_back >= Some(off.at))
}

/// The signals of a host that cannot be read. It is no fault if all of them fell silent as a host
/// went off: then their server runs there.
fn unread_signals(ctx: &PlanContext<'_>, host: &HostName) -> Vec<Blocked> {
    let unread = signal::unread(ctx, host);
    if unread.is_empty() {
        return unread;
    }
    let mut asleep = BTreeSet::new();
    for rule in ctx.policy.rules().iter().filter(|rule| rule.hosts.contains(host)) {
        for name in rule.conditions().map(|condition| &condition.signal) {
            match ctx.seen.signals.get(name).filter(|signal| signal.fault.is_some()) {
                Some(signal) if sleeps_with_host(ctx, signal) => _ = asleep.insert(name),
                Some(_) => return unread,
                None => {}
            }
        }
    }
    if asleep.is_empty() {
        unread
    } else {
        vec![blocked!("signal_asleep", host, signals = list(asleep))]
    }
}

fn sleeps_with_host(ctx: &PlanContext<'_>, signal: &Signal) -> bool {
    let (Some((_, read)), Some((_, silent))) = (&signal.last, &signal.fault) else { return false };
    let mut offs = ctx.ledger.hosts.values().filter_map(|record| record.off);
    !signal.ups
        && offs.any(|off| {
            let intended = matches!(off.by, LeaveCause::BySpot | LeaveCause::ByOthers);
            intended && *read <= off.gone.unwrap_or(off.at) && off.at <= *silent + MAX_DRAIN_TIME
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
        return timed::down(ctx, guest).is_none();
    }
    let mut hosts = guest.preferred_hosts().iter().chain([&guest.host]);
    let brings =
        |host: &HostName| ctx.desired_state(host).is_some_and(|desired| desired.brings_guests());
    !rule.knock && ((may_go_anywhere(ctx, guest) && !rule.pinned) || hosts.any(brings))
}

fn guests(ctx: &PlanContext<'_>) -> Vec<Blocked> {
    let mut blocked = Vec::new();
    for (guest, record) in &ctx.ledger.guests {
        let left = record.failures.contains_key(&AttemptKind::Guest) || record.should_run();
        let off = record.last.as_ref().is_some_and(|last| last.what == GuestState::Off);
        let paused = record.failures.contains_key(&AttemptKind::Arrival);
        if !left && !off && !paused {
            continue;
        }
        let Some(observed) = ctx.guest(*guest) else { continue };
        // A migration that fails because its host loses power leaves its lock behind; until the
        // owner removes it, the guest cannot start.
        let left_locked = left && observed.locked_by_migration();
        if left_locked && ctx.seen.is_member(&observed.host) && !ctx.ledger.has_request_for(*guest)
        {
            blocked.push(locked(observed, "migrate"));
        }
        let asked = ctx.asked_for(*guest) || ctx.needs.to_start.contains(guest);
        // Batch work that is done starts again by itself.
        let batch = observed.preemptible();
        let stays_off =
            off && !asked && !batch && !ctx.should_run(observed) && is_missed(ctx, observed);
        if stays_off && matches!(observed.status, RunState::Stopped | RunState::Unknown) {
            blocked.push(blocked!("guest_off", guest = *guest).host(&observed.host));
        }
        if let RunState::Other(state) = &observed.status
            && paused
        {
            blocked.push(blocked!(
                "guest_left_paused",
                host = observed.host,
                guest = *guest,
                state
            ));
        }
    }
    for (_, _, asked) in ctx.ledger.in_flight() {
        let late = !ctx.replan_if_future(asked.requested_at + SLOW_REQUEST);
        if let Some(guest) = asked.request.guest().filter(|_| late) {
            let why = format!(
                "after an hour there is no result yet ({request})",
                request = asked.request
            );
            let host = asked.request.hosts().first().map(|host| (*host).clone());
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

/// Guests that do not move to the host they prefer, because its window is too short for that.
fn short_stays(ctx: &PlanContext<'_>) -> Vec<Blocked> {
    let stays = ctx.guests().filter_map(|guest| {
        let host = guest.rule?.prefer.first().filter(|host| **host != guest.host)?;
        let desired = ctx.desired_state(host)?;
        let ready = ctx.ledger.host(host).ready?;
        let lasted = |reason: &Reason| {
            reason.guests == GuestScope::All && reason.lasts(reason.since.max(ready))
        };
        // Nobody expects migrations from a lease of a few minutes.
        let invites_guests = |reason: &Reason| {
            let is_lease = matches!(reason.source, ReasonSource::Lease { .. } | ReasonSource::Use);
            reason.guests == GuestScope::All && (!is_lease || reason.lasts(reason.since))
        };
        let short = desired.reasons.iter().any(invites_guests)
            && !desired.brings(guest.vmid, ctx.now)
            && !desired.reasons.iter().any(lasted);
        let moves = guest.status.may_run() && !guest.pinned() && ctx.open_to_guests(host);
        let blocked = || blocked!("guest_cannot_come/short", host, guest = guest.vmid);
        (short && moves).then(|| blocked().until(desired.until()))
    });
    stays.collect()
}

fn votes(ctx: &PlanContext<'_>) -> Vec<Blocked> {
    let rescues = ctx.quorum_hosts.reported_only.iter().map(|host| blocked!("rescue_told", host));
    let in_vain = ctx.quorum_hosts.in_vain.then(|| {
        let votes = ctx.ledger.votes.as_ref().map(|(_, votes)| votes);
        let mut hosts = votes.into_iter().flatten().filter(|(_, votes)| **votes > 0);
        match hosts.find(|(host, _)| pause_against(ctx, host, Wish::QUORUM).is_some()) {
            Some((host, _)) => blocked!("rescue_impossible/by_hand", host),
            None => blocked!("rescue_impossible"),
        }
    });
    // The loss of the QDevice changes neither members nor quorum until a host leaves.
    let silent = matches!(ctx.ledger.device, Some((_, 1.., false)));
    // It is still the same problem when another host reports it.
    let reported = ctx.ledger.blocked.keys().find(|key| key.code == BlockCode::DeviceSilent);
    let first_witness = reported.and_then(|key| key.host.as_ref());
    let silent = first_witness.or(ctx.seen.seen_from.as_ref()).filter(|_| silent);
    let silent = silent.map(|host| blocked!("device_silent", host));
    rescues.chain(in_vain).chain(silent).collect()
}
