//! Guests that should run but do not, ten minutes after their host was ready: each is reported with
//! its remedy.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{cause, text};
use spot_model::{HostName, Vmid};

use crate::plan::constraints::rules::waits;
use crate::plan::context::{PlanContext, StageOutput};
use crate::reasons::{Blocked, Guest};

/// A guest without obstacles starts within this time.
const STARTS_WITHIN: Duration = Duration::from_secs(600);
/// A host with a reason to be on should be ready within this time.
const READY_WITHIN: Duration = Duration::from_secs(900);

/// The blocks for overdue guests. `known` has the blocks and moves of the other stages.
pub fn report(ctx: &PlanContext<'_>, known: &StageOutput) -> Vec<Blocked> {
    let told = known.blocked.iter().filter_map(|one| one.guest);
    let begun = known.moves.iter().filter_map(|one| one.purpose.guest());
    // It may have been started a moment ago, and PVE does not show it running yet.
    let open = ctx.ledger.undertakings.values().filter(|one| one.open());
    let open = open.filter_map(|one| one.purpose.guest());
    let at_work = open.chain(ctx.in_flight_guests());
    let known: BTreeSet<Vmid> = told.chain(begun).chain(at_work).collect();
    let silent = ctx.guests().filter(|one| !known.contains(&one.vmid) && ctx.should_run(*one));
    silent.filter_map(|guest| one(ctx, guest)).collect()
}

fn one(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<Blocked> {
    let vmid = guest.vmid;
    if guest.preemptible() || guest.status.may_run() && ctx.seen.is_member(&guest.host) {
        return None;
    }
    let opened = guest.rule.and_then(|rule| rule.window_at(ctx.now).0).map(|open| open.opens);
    let stopped = guest.record.last.as_ref().map(|last| last.at).max(opened)?;
    let (host, since) = wants(ctx, guest)?;
    // A guest is not fetched from a host that is off or frozen; both are reported elsewhere.
    let frozen = ctx.ledger.host(&guest.host).frozen().is_some();
    if frozen || host != guest.host && !ctx.seen.is_member(&guest.host) {
        return None;
    }
    let ready = ctx.ledger.host(&host).ready;
    let since = match ready {
        Some(ready) => since.max(ready).max(stopped) + STARTS_WITHIN,
        None => since.max(stopped) + READY_WITHIN,
    };
    if ctx.waits_until(since) {
        return None;
    }
    let (why, remedy) = if ctx.ledger.host(&host).drained().is_some() {
        (cause!("drained", host), text!(CAUSES, "remedy/undrain", host))
    } else if ready.is_none() {
        (cause!("not_ready", host), text!(CAUSES, "remedy/why", host))
    } else {
        (cause!("not_started", host), text!(CAUSES, "remedy/start", vmid))
    };
    Some(waits(vmid, &host, why).remedy(remedy))
}

/// The first host with a reason that brings this guest, even if it cannot take it, and since when.
fn wants(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<(HostName, Timestamp)> {
    let preferred_hosts = guest.preferred_hosts().iter().chain([&guest.host]);
    let mut reasons = preferred_hosts.filter_map(|host| {
        let case = ctx.desired_state(host).filter(|case| case.left_alone.is_none())?;
        let brings = case.reasons.iter().filter(|reason| reason.brings(guest.vmid));
        Some((host.clone(), brings.map(|reason| reason.since).min()?))
    });
    reasons.next()
}
