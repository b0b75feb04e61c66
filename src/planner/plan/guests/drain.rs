//! Drains: what is requested next, until a host can be powered off.
//!
//! The outcome of *every* guest is decided before the first one moves: a drain that cannot finish
//! is not begun, and the guests that cannot leave are reported. Nothing is forced: a guest that
//! does not stop keeps its host on.

use spot_model::request::{Move, Request};
use spot_model::{HostName, Vmid};

use super::pacing::migration;
use super::stopping::{hibernation, shutdown, startup_order, stopping_turn, unresponsive};
use crate::plan::constraints::affinity::kept_together;
use crate::plan::context::{PlanContext, StageOutput};
use crate::plan::placement::capacity::Reservations;
use crate::plan::placement::evacuation::{Departure, GuestEvacuation, departures};
use crate::plan::placement::postponement::spare_guests_in_use;
use crate::reasons::{Blocker, Guest};

/// Guests shut down or hibernated at once on one host.
const STOPS_AT_ONCE: usize = 2;

/// A drain in this turn. With neither requests nor objections, the host is empty.
#[derive(Default)]
pub struct DrainStep {
    /// If it goes on, the next requests; none while others are in flight.
    pub requests: Option<Vec<Request>>,
    /// Why guests do not leave.
    pub objections: Vec<Blocker>,
}

impl DrainStep {
    /// Turns this step into the planned move of one drain undertaking.
    pub fn planned(self, host: &HostName, because: &str) -> StageOutput {
        let moving = |requests| StageOutput::moving(Move::Drain(host.clone()), because, requests);
        StageOutput::objections(&self.objections).and(self.requests.map(moving).unwrap_or_default())
    }
}

/// The next step of the drain of `host`.
pub fn drain(ctx: &PlanContext<'_>, promised: &mut Reservations, host: &HostName) -> DrainStep {
    // Capacity is promised only if the drain goes ahead: a blocked one must not take room from
    // others.
    let mut booked = promised.clone();
    let mut fates = departures(ctx, &mut booked, host);
    spare_guests_in_use(ctx, &mut fates);
    let objections = fates.iter().filter_map(|(_, fate)| fate.as_ref().err());
    let objections: Vec<Blocker> =
        objections.filter(|not| **not != Blocker::AwaitingData).cloned().collect();
    let requests = if fates.is_empty() {
        let here = |request: &Request| request.guest().is_some() && request.hosts().contains(&host);
        ctx.ledger.requested().any(here).then(Vec::new)
    } else if objections.is_empty() {
        // An answer that is still missing might show that a guest cannot leave.
        let undecided = |(guest, fate): &GuestEvacuation<'_>| {
            fate.is_err() && !ctx.ledger.has_request_for(guest.vmid)
        };
        Some(if fates.iter().any(undecided) { vec![] } else { next(ctx, host, &fates) })
    } else {
        ctx.drained(host).then(|| migrations(ctx, host, &fates)).flatten()
    };
    if requests.is_some() {
        *promised = booked;
    }
    DrainStep { requests, objections }
}

/// For a power-off, all guests leave or none does. A host drained by command will be switched off
/// by its owner, so every guest that can migrate leaves it, and no guest is stopped.
fn migrations(
    ctx: &PlanContext<'_>,
    host: &HostName,
    fates: &[GuestEvacuation<'_>],
) -> Option<Vec<Request>> {
    let stays = |partner: &Guest<'_>| {
        fates
            .iter()
            .any(|(one, fate)| one.vmid == partner.vmid && matches!(fate, Err(Blocker::Lasting(_))))
    };
    // The HA manager would move its partners along, so all of them must be able to leave.
    let moves = |request: &Request| {
        let guest = request.guest().filter(|_| request.migrates());
        let guest = guest.and_then(|guest| ctx.guest(guest));
        guest.is_some_and(|guest| !kept_together(ctx, guest).iter().any(stays))
    };
    let requests: Vec<Request> = next(ctx, host, fates).into_iter().filter(moves).collect();
    (!requests.is_empty() || moves_away(ctx, host)).then_some(requests)
}

/// All requests that are decided. Pacing selects the migrations that begin now.
fn next(ctx: &PlanContext<'_>, host: &HostName, fates: &[GuestEvacuation<'_>]) -> Vec<Request> {
    let mut requests: Vec<Request> = Vec::new();
    let here = |request: &&Request| request.stops_guest() && request.hosts() == [host];
    let stopping = ctx.ledger.requested().filter(here);
    // Guests are stopped only after the others have migrated: a migration that fails keeps the host
    // on, and then no guest was stopped for nothing. (PVE shows a guest on its target seconds
    // before it has arrived.)
    let leaving = moves_away(ctx, host)
        || fates.iter().any(|(_, departure)| {
            matches!(
                departure,
                Ok(Departure::Migrate { .. }
                    | Departure::Unassigned { .. }
                    | Departure::WithPartner)
            )
        });
    // Guests stop in PVE's reverse start order, so that none loses a guest it depends on.
    let turn = stopping_turn(ctx, fates);
    let unresponsive = unresponsive(ctx, fates);
    let its_turn = |vmid: Vmid| match unresponsive {
        Some(first) => vmid == first,
        None => turn.is_none_or(|turn| startup_order(ctx, vmid) >= turn),
    };
    let mut stops = if leaving { STOPS_AT_ONCE } else { stopping.count() };
    // A guest between its windows goes first: it moves in seconds, and after the others it would
    // have to wait until their memory no longer counts twice.
    let first = fates
        .iter()
        .any(|(one, how)| one.awaits_window() && matches!(how, Ok(Departure::Migrate { .. })));
    for (guest, departure) in fates {
        let stop = match departure {
            Ok(Departure::Migrate { to, how, local_disks }) if !first || guest.awaits_window() => {
                requests.push(migration(ctx, *guest, to, (*how, *local_disks)));
                continue;
            }
            Ok(Departure::Hibernate) => hibernation(*guest),
            Ok(Departure::ShutDown) => shutdown(ctx, *guest),
            Ok(_) | Err(_) => continue,
        };
        if stops < STOPS_AT_ONCE && its_turn(guest.vmid) {
            stops += 1;
            requests.push(stop);
        }
    }
    requests
}

/// Whether a guest is migrating away from `host`.
fn moves_away(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let away = |request: &Request| matches!(request, Request::Migrate { from, .. } if from == host);
    ctx.ledger.requested().any(away)
}
