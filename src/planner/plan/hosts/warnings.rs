//! Blocks that are reported regardless of the plan: hosts that are unknown, lost or cannot rejoin,
//! guests locked by a failed migration, missing votes.

use std::time::Duration;

use crate::plan::constraints::rules::locked;
use crate::plan::scene::{Scene, StageOutput};
use crate::plan::state::{HostState, is_outside};
use super::wake::left_to_owner;
use spot_model::{HostName, RunState};
use crate::ledger::{GuestState, PausedBy, Presence, Tried};
use crate::reasons::{Blocked, Brings, Reason, blocked, cheapest, signal};
use spot_messages::{about, cause};

/// A request that takes longer is reported.
const SLOW_REQUEST: Duration = Duration::from_secs(3600);
/// A host drained for longer may have been forgotten.
const A_DAY: Duration = Duration::from_secs(24 * 3600);

pub fn tell(scene: &Scene<'_>) -> StageOutput {
    let mut blocked = Vec::new();
    for host in scene.policy.hosts().keys() {
        blocked.extend(of_host(scene, host));
    }
    for host in scene.ledger.frozen() {
        let mut seen = scene.seen.hosts.iter();
        let known = scene.policy.host(host).is_some()
            || seen.any(|(name, look)| name == host || look.node == host.as_str());
        if !known && scene.seen.whole() {
            blocked.push(blocked!("frozen_unknown", host));
        }
    }
    // The safety check would tell this only once a host is to be powered off.
    let unknown = scene.seen.hosts.iter().filter(|(_, look)| look.listed && !look.addressed);
    blocked.extend(unknown.map(|(host, look)| {
        let address = look.address.as_deref().unwrap_or("ADDRESS");
        let address = if address.contains(':') { format!("[{address}]") } else { address.into() };
        blocked!("no_url", host, address)
    }));
    blocked.extend(guests(scene));
    blocked.extend(short_stays(scene));
    blocked.extend(votes(scene));
    StageOutput { blocked, ..StageOutput::default() }
}

fn of_host(scene: &Scene<'_>, host: &HostName) -> Vec<Blocked> {
    let (mut blocked, record) = (Vec::new(), scene.ledger.host(host));
    let machine = scene.seen.is_machine(host);
    if scene.seen.quorate.is_some() && !scene.seen.knows(host) {
        blocked.push(blocked!("unknown_host", host));
    }
    if scene.seen.in_maintenance.contains(host) {
        blocked.push(blocked!("maintenance", host));
    }
    if let Some(mark) = record.drained().filter(|mark| !scene.before(mark.since + A_DAY)) {
        let days = about(scene.now.duration_since(mark.since).unsigned_abs());
        blocked.push(blocked!("drained_long", host, length = days));
    }
    blocked.extend(signal::unread(scene, host));
    blocked.extend(cheapest::unpriced(scene, host));
    let state = scene.state(host);
    let gone = matches!(state, HostState::Off | HostState::Lost);
    let on = matches!(state, HostState::On | HostState::Waking(_));
    // The host is frozen in a state that contradicts its reasons.
    let wanted = scene.wanted(host);
    if record.frozen().is_some() && if wanted { gone } else { on } {
        blocked.push(if wanted {
            blocked!("host_frozen/off", host)
        } else {
            blocked!("host_frozen", host)
        });
    }
    if is_outside(scene.seen, host) {
        blocked.push(blocked!("outside", host));
    } else if record.presence() == Presence::Lost && !record.off.is_some_and(|off| off.in_order) {
        blocked.push(match machine {
            true => blocked!(MACHINES, "host_missing", host),
            false => blocked!("host_missing", host),
        });
    }
    if let (false, Some(then), Some(now)) =
        (record.member, record.config_version_at_leave, scene.ledger.config_version)
        && now > then
        && record.since.is_some()
        && !machine
    {
        blocked.push(blocked!("config_rose", host, then, now));
    }
    if gone && left_to_owner(scene, host) {
        blocked.push(blocked!("low_absent", host));
    }
    // Its schedule would keep it on.
    let paused = scene.case(host).and_then(|case| case.paused.as_ref());
    if let Some(paused) =
        paused.filter(|paused| paused.by == PausedBy::Shutdown && !scene.wanted(host))
        && !scene.open(host).is_empty()
    {
        let drained = scene.drained(host);
        blocked.push(if drained {
            blocked!("off_while_emptied", host)
        } else {
            blocked!("shut_by_hand", host).until(paused.until)
        });
    }
    blocked
}

fn guests(scene: &Scene<'_>) -> Vec<Blocked> {
    let mut blocked = Vec::new();
    for (guest, record) in &scene.ledger.guests {
        let left = record.failures.contains_key(&Tried::Guest) || record.should_run();
        let off = record.last.as_ref().is_some_and(|last| last.what == GuestState::Off);
        let paused = record.failures.contains_key(&Tried::Arrival);
        if !left && !off && !paused {
            continue;
        }
        let Some(look) = scene.guest(*guest) else { continue };
        // A migration that fails because its host loses power leaves its lock behind; until the
        // owner removes it, the guest cannot start.
        let left_locked = left && look.locked_by_migration();
        if left_locked && scene.seen.is_member(&look.host) && !scene.ledger.at_work_on(*guest) {
            blocked.push(locked(look, "migrate"));
        }
        let asked = scene.asked_for(*guest);
        // Batch work that is done starts again by itself.
        let batch = look.preemptible();
        let stays_off = off && !asked && !batch && !scene.should_run(look);
        if stays_off && matches!(look.status, RunState::Stopped | RunState::Unknown) {
            blocked.push(blocked!("guest_off", guest = *guest).host(&look.host));
        }
        if let RunState::Other(state) = &look.status
            && paused
        {
            blocked.push(blocked!("guest_left_paused", host = look.host, guest = *guest, state));
        }
    }
    for (_, _, asked) in scene.ledger.in_flight() {
        let late = !scene.before(asked.asked + SLOW_REQUEST);
        if let Some(guest) = asked.request.guest().filter(|_| late) {
            let why = cause!("no_result", request = asked.request);
            let host = asked.request.hosts().first().map(|host| (*host).clone());
            blocked.push(Blocked { host, ..blocked!("guest_waits", guest, why) });
        }
    }
    blocked
}

/// Guests that do not move to the host they prefer, because its window is too short for that.
fn short_stays(scene: &Scene<'_>) -> Vec<Blocked> {
    let stays = scene.guests().filter_map(|guest| {
        let host = guest.rule?.prefer.first().filter(|host| **host != guest.host)?;
        let case = scene.case(host)?;
        let ready = scene.ledger.host(host).ready?;
        let lasted = |one: &Reason| one.guests == Brings::All && one.lasts(one.since.max(ready));
        let short = case.brings_guests()
            && !case.brings(guest.vmid, scene.now)
            && !case.reasons.iter().any(lasted);
        let moves = guest.status.may_run() && !guest.pinned() && scene.open_to_guests(host);
        let blocked = || blocked!("guest_cannot_come/short", host, guest = guest.vmid);
        (short && moves).then(|| blocked().until(case.until()))
    });
    stays.collect()
}

fn votes(scene: &Scene<'_>) -> Vec<Blocked> {
    let told = scene.quorum_hosts.told.iter().map(|host| blocked!("rescue_told", host));
    let in_vain = scene.quorum_hosts.in_vain.then(|| {
        let votes = scene.ledger.votes.as_ref().map(|(_, votes)| votes);
        let mut hosts = votes.into_iter().flatten().filter(|(_, votes)| **votes > 0);
        match hosts.find(|(host, _)| scene.shut_down_manually(host).is_some()) {
            Some((host, _)) => blocked!("rescue_impossible/by_hand", host),
            None => blocked!("rescue_impossible"),
        }
    });
    // The loss of the QDevice changes neither members nor quorum until a host leaves.
    let silent = matches!(scene.ledger.device, Some((_, 1.., false)));
    let silent = scene.seen.seen_from.as_ref().filter(|_| silent);
    let silent = silent.map(|host| blocked!("device_silent", host));
    told.chain(in_vain).chain(silent).collect()
}
