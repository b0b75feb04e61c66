//! How guests that cannot migrate are stopped: in what order, and how long each may take.
//!
//! They stop in PVE's reverse start order, so that none loses a guest it depends on. No guest is
//! stopped by force. A guest that ignored its last shutdown request is asked first: if it does so
//! again, the others have not been stopped for nothing.

use crate::plan::placement::fate::{Departure, Fate};
use crate::plan::scene::Scene;
use spot_model::Vmid;
use crate::ledger::Tried;
use crate::reasons::{Guest, Not};
use spot_model::request::{Migration, Request};

/// PVE's default for a guest without `startup: down=`.
const SHUTDOWN_SECONDS: u32 = 180;
/// The longest shutdown of a container that only migrates, whatever its `down=` says: if it does
/// not stop, PVE waits as long again, and even then the request ends within the hour.
const LONGEST_STOP_SECONDS: u32 = 1500;

/// A guest that did not stop the last time, so that others were stopped in vain. It is asked first
/// and alone, whatever its place in the order.
pub fn unresponsive(scene: &Scene<'_>, departures: &[Fate<'_>]) -> Option<Vmid> {
    let failed = |vmid: &Vmid| {
        let failures = &scene.ledger.guest(*vmid).failures;
        [Tried::Stop, Tried::Hibernate].iter().any(|tried| failures.contains_key(tried))
    };
    stops(scene, departures).find(failed)
}

/// The highest start order among the guests that are being stopped or will be.
pub fn stopping_turn(scene: &Scene<'_>, departures: &[Fate<'_>]) -> Option<u32> {
    stops(scene, departures).map(|vmid| startup_order(scene, vmid)).max()
}

/// The guests that are being stopped or will be.
fn stops(scene: &Scene<'_>, departures: &[Fate<'_>]) -> impl Iterator<Item = Vmid> {
    let being_stopped = |guest: Vmid| {
        let its = |request: &&Request| request.guest() == Some(guest) && !request.migrates();
        scene.ledger.requested().find(its).is_some()
    };
    let stops = departures.iter().filter(move |(guest, departure)| match departure {
        Ok(departure) => matches!(departure, Departure::Hibernate | Departure::ShutDown),
        Err(not) => *not == Not::Asked && being_stopped(guest.vmid),
    });
    stops.map(|(guest, _)| guest.vmid)
}

/// `startup: order=`, if known. Guests without one start last.
pub fn startup_order(scene: &Scene<'_>, vmid: Vmid) -> u32 {
    scene.seen.guest_facts(vmid).and_then(|facts| facts.startup_order).unwrap_or(u32::MAX)
}

/// The request to shut a guest down.
pub fn shutdown(scene: &Scene<'_>, guest: Guest<'_>) -> Request {
    Request::ShutDownGuest {
        guest: guest.vmid,
        kind: guest.kind,
        host: guest.host.clone(),
        timeout_seconds: shutdown_seconds(scene, guest.vmid),
    }
}

/// How long a guest may take to shut down, by its own `startup: down=`.
fn shutdown_seconds(scene: &Scene<'_>, vmid: Vmid) -> u32 {
    let told = scene.seen.guest_facts(vmid).and_then(|facts| facts.shutdown_seconds);
    told.unwrap_or(SHUTDOWN_SECONDS)
}

/// How long a guest may take to stop if it stops only to migrate.
pub fn stop_seconds(scene: &Scene<'_>, vmid: Vmid, how: Migration) -> Option<u32> {
    match how {
        Migration::Restart => Some(shutdown_seconds(scene, vmid).min(LONGEST_STOP_SECONDS)),
        Migration::Live | Migration::Offline => None,
    }
}
