//! What would happen to each guest of a host if the host were drained now, for the preview of a
//! command.
//!
//! It uses the decisions of the drain itself, so the preview shows what will happen.

use std::collections::BTreeMap;

use spot_model::request::{Migration, Request};
use spot_model::{HostName, Vmid};

use crate::facts::Blocker;
use crate::ledger::NotMoved;
use crate::plan::constraints::affinity::kept_together;
use crate::plan::context::PlanContext;
use crate::plan::placement::capacity::Reservations;
use crate::plan::placement::evacuation::{Departure, awaited_target, departures};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum GuestOutcome {
    /// It migrates while it runs.
    Moves(HostName),
    /// It stops, migrates and starts again.
    Restarts(HostName),
    /// It migrates once that host, which is coming up, is ready.
    Awaits {
        to: HostName,
        restarts: bool,
    },
    Hibernates(NotMoved),
    ShutsDown(NotMoved),
    /// It does not leave; the blocks of the plan have the cause.
    Stays,
    /// Its configuration is not known yet, or a request for it is in flight.
    Unknown,
}

pub fn outcomes(ctx: &PlanContext<'_>, host: &HostName) -> Vec<(Vmid, GuestOutcome)> {
    let evacuations = departures(ctx, &mut Reservations::in_flight(ctx), host);
    let migration_of = |vmid: Vmid| {
        let (_, departure) = evacuations.iter().find(|(guest, _)| guest.vmid == vmid)?;
        let Ok(Departure::Migrate { to, how, .. }) = departure else { return None };
        Some(match how {
            Migration::Restart => GuestOutcome::Restarts(to.clone()),
            Migration::Live | Migration::Offline => GuestOutcome::Moves(to.clone()),
        })
    };

    // Guests that are still on their way to it leave it as well.
    let arriving = ctx.ledger.requested().filter_map(|request| {
        let Request::Migrate { guest, to, .. } = request else { return None };
        (to == host).then_some((*guest, GuestOutcome::Unknown))
    });
    let mut outcomes: BTreeMap<Vmid, GuestOutcome> = arriving.collect();

    for (guest, departure) in &evacuations {
        let outcome = match departure {
            Ok(Departure::Migrate { .. }) => migration_of(guest.vmid),
            Ok(Departure::WithPartner) => kept_together(ctx, *guest)
                .into_iter()
                .find_map(|partner| migration_of(partner.vmid)),
            Ok(Departure::Hibernate(why)) => Some(GuestOutcome::Hibernates(why.clone())),
            Ok(Departure::ShutDown(why)) => Some(GuestOutcome::ShutsDown(why.clone())),
            Ok(Departure::Unassigned { .. }) | Err(Blocker::AwaitingData) => None,
            Err(Blocker::Temporary(_)) => Some(match awaited_target(ctx, *guest) {
                Some((to, how)) => GuestOutcome::Awaits { to, restarts: how == Migration::Restart },
                None => GuestOutcome::Stays,
            }),
            Err(Blocker::Lasting(_) | Blocker::Intrinsic(_)) => Some(GuestOutcome::Stays),
        };
        outcomes.insert(guest.vmid, outcome.unwrap_or(GuestOutcome::Unknown));
    }

    // A sleep moves no guest if one has to stay. Only `spot drain` moves the others all the same.
    if !ctx.drained_by_command(host)
        && outcomes.values().any(|outcome| *outcome == GuestOutcome::Stays)
    {
        for outcome in outcomes.values_mut() {
            *outcome = GuestOutcome::Stays;
        }
    }
    outcomes.into_iter().collect()
}
