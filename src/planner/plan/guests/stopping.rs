//! How guests that cannot migrate are stopped: in what order, and how long each may take.
//!
//! They stop in PVE's reverse start order, so that none loses a guest it depends on. No guest is
//! stopped by force. A guest that ignored its last shutdown request is asked first: if it does so
//! again, the others have not been stopped for nothing.

use spot_model::Vmid;
use spot_model::request::{Migration, Request};

use crate::ledger::AttemptKind;
use crate::plan::context::PlanContext;
use crate::plan::placement::evacuation::{Departure, GuestEvacuation};
use crate::reasons::{Blocker, Guest};

/// PVE's default for a guest without `startup: down=`.
const SHUTDOWN_SECONDS: u32 = 180;
/// The longest shutdown of a container that only migrates, whatever its `down=` says: if it does
/// not stop, PVE waits as long again, and even then the request ends within the hour.
const LONGEST_STOP_SECONDS: u32 = 1500;

/// A guest that did not stop the last time, so that others were stopped in vain. It is asked first
/// and alone, whatever its place in the order.
pub fn unresponsive(ctx: &PlanContext<'_>, departures: &[GuestEvacuation<'_>]) -> Option<Vmid> {
    let failed = |vmid: &Vmid| {
        let failures = &ctx.ledger.guest(*vmid).failures;
        [AttemptKind::Stop, AttemptKind::Hibernate].iter().any(|tried| failures.contains_key(tried))
    };
    stops(ctx, departures).find(failed)
}

/// The highest start order among the guests that are being stopped or will be.
pub fn stopping_turn(ctx: &PlanContext<'_>, departures: &[GuestEvacuation<'_>]) -> Option<u32> {
    stops(ctx, departures).map(|vmid| startup_order(ctx, vmid)).max()
}

/// The guests that are being stopped or will be.
fn stops(ctx: &PlanContext<'_>, departures: &[GuestEvacuation<'_>]) -> impl Iterator<Item = Vmid> {
    let being_stopped = |guest: Vmid| {
        let its = |request: &&Request| request.guest() == Some(guest) && !request.migrates();
        ctx.ledger.requested().find(its).is_some()
    };
    let stops = departures.iter().filter(move |(guest, departure)| match departure {
        Ok(departure) => matches!(departure, Departure::Hibernate | Departure::ShutDown),
        Err(not) => *not == Blocker::AwaitingData && being_stopped(guest.vmid),
    });
    stops.map(|(guest, _)| guest.vmid)
}

/// `startup: order=`, if known. Guests without one start last.
pub fn startup_order(ctx: &PlanContext<'_>, vmid: Vmid) -> u32 {
    ctx.seen.guest_facts(vmid).and_then(|facts| facts.startup_order).unwrap_or(u32::MAX)
}

/// The next request to hibernate a VM.
pub fn hibernation(guest: Guest<'_>) -> Request {
    let host = guest.host.clone();
    resume_first(guest).unwrap_or(Request::Hibernate { guest: guest.vmid, host })
}

/// PVE refuses to shut down a VM that has suspended itself, so that is resumed first.
fn resume_first(guest: Guest<'_>) -> Option<Request> {
    let resume = || Request::ResumeGuest { guest: guest.vmid, host: guest.host.clone() };
    guest.status.is_suspended().then(resume)
}

/// The next request to shut a guest down.
pub fn shutdown(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Request {
    resume_first(guest).unwrap_or_else(|| Request::ShutDownGuest {
        guest: guest.vmid,
        kind: guest.kind,
        host: guest.host.clone(),
        timeout_seconds: shutdown_seconds(ctx, guest.vmid),
    })
}

/// How long a guest may take to shut down, by its own `startup: down=`.
fn shutdown_seconds(ctx: &PlanContext<'_>, vmid: Vmid) -> u32 {
    let told = ctx.seen.guest_facts(vmid).and_then(|facts| facts.shutdown_seconds);
    told.unwrap_or(SHUTDOWN_SECONDS)
}

/// How long a guest may take to stop if it stops only to migrate.
pub fn stop_seconds(ctx: &PlanContext<'_>, vmid: Vmid, how: Migration) -> Option<u32> {
    match how {
        Migration::Restart => Some(shutdown_seconds(ctx, vmid).min(LONGEST_STOP_SECONDS)),
        Migration::Live | Migration::Offline => None,
    }
}
