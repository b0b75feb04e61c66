//! What would happen to each guest of a host if the host were drained now, for the preview of a
//! command.
//!
//! It uses the decisions of the drain itself, so the preview shows what will happen.

use std::collections::BTreeMap;

use crate::plan::constraints::affinity::kept_together;
use crate::plan::placement::capacity::Promised;
use crate::plan::placement::fate::{Departure, departures};
use crate::plan::scene::Scene;
use spot_model::{HostName, Vmid};
use crate::reasons::Not;
use spot_model::request::{Migration, Request};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum GuestOutcome {
    /// It migrates while it runs.
    Moves(HostName),
    /// It stops, migrates and starts again.
    Restarts(HostName),
    Hibernates,
    ShutsDown,
    /// It does not leave; the blocks of the plan have the cause.
    Stays,
    /// Its configuration is not known yet, or a request for it is in flight.
    Unknown,
}

pub fn outcomes(scene: &Scene<'_>, host: &HostName) -> Vec<(Vmid, GuestOutcome)> {
    let departures = departures(scene, &mut Promised::in_flight(scene), host);
    let moves = |guest: Vmid| {
        let (_, departure) = departures.iter().find(|(one, _)| one.vmid == guest)?;
        let Ok(Departure::Migrate { to, how, .. }) = departure else { return None };
        Some(match how {
            Migration::Restart => GuestOutcome::Restarts(to.clone()),
            Migration::Live | Migration::Offline => GuestOutcome::Moves(to.clone()),
        })
    };
    // Guests that are still on their way to it leave it as well.
    let arriving = scene.ledger.requested().filter_map(|request| {
        let Request::Migrate { guest, to, .. } = request else { return None };
        (to == host).then_some((*guest, GuestOutcome::Unknown))
    });
    let mut outcomes: BTreeMap<Vmid, GuestOutcome> = arriving.collect();
    outcomes.extend(departures.iter().map(|(guest, departure)| {
        let outcome = match departure {
            Ok(Departure::Migrate { .. }) => moves(guest.vmid),
            Ok(Departure::WithPartner) => {
                kept_together(scene, *guest).into_iter().find_map(|partner| moves(partner.vmid))
            }
            Ok(Departure::Hibernate) => Some(GuestOutcome::Hibernates),
            Ok(Departure::ShutDown) => Some(GuestOutcome::ShutsDown),
            Ok(Departure::Unassigned { .. }) | Err(Not::Asked) => None,
            Err(_) => Some(GuestOutcome::Stays),
        };
        (guest.vmid, outcome.unwrap_or(GuestOutcome::Unknown))
    }));
    // If one guest stays, no other is stopped, and unless the host is drained none migrates either.
    let drained = scene.drained(host);
    if outcomes.values().any(|outcome| *outcome == GuestOutcome::Stays) {
        for outcome in outcomes.values_mut() {
            if !(drained && matches!(outcome, GuestOutcome::Moves(_) | GuestOutcome::Restarts(_))) {
                *outcome = GuestOutcome::Stays;
            }
        }
    }
    outcomes.into_iter().collect()
}
