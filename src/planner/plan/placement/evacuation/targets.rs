//! Shares the free room of the other hosts out among the guests that can leave a host.

use std::collections::BTreeSet;

use spot_messages::{BlockCode, phrase};
use spot_model::HostName;

use super::otherwise::{may_stop, without_target};
use super::{Departure, GuestEvacuation, leaves_stopped};
use crate::facts::priority::pause::kept_off;
use crate::facts::{Blocker, Guest, PlanResult};
use crate::plan::constraints::affinity::{kept_together, partners_on_same_host};
use crate::plan::constraints::load::Margin;
use crate::plan::context::PlanContext;
use crate::plan::placement::capacity::{
    Candidate, Placement, Reservations, first_cause, fit, is_any_guest_arriving, is_reported,
    is_room_uncertain, place_all,
};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum PlacementGoal {
    /// For a power-off: if one guest stays, its host stays on, and no other has to move.
    AllOrNone,
    /// For a drain by command.
    AsManyAsFit,
}

/// What the search for room has found for one guest.
enum FoundPlace {
    Placed(Placement),
    NoRoom(Blocker),
    /// It would have had a place, but another guest has none, so no guest moves.
    OthersLackRoom,
}

/// Gives every guest that needs a host its outcome: a host, a stop, or staying.
pub(super) fn assign_targets(
    ctx: &PlanContext<'_>,
    reservations: &mut Reservations,
    evacuations: &mut [GuestEvacuation<'_>],
    goal: PlacementGoal,
) {
    join_ha_partners(ctx, evacuations);

    let mut unassigned = Vec::new();
    let mut candidates = Vec::new();
    for (index, (guest, departure)) in evacuations.iter().enumerate() {
        let Ok(Departure::Unassigned { local_disks, hosts, .. }) = departure else { continue };
        unassigned.push(index);
        candidates.push(Candidate {
            may_stop: may_stop(ctx, *guest) || leaves_stopped(ctx, *guest),
            local_disks: *local_disks,
            along: partners_on_same_host(ctx, *guest),
            ..Candidate::new(*guest, hosts.clone())
        });
    }

    let places = find_places(ctx, reservations, candidates, goal);
    for (index, place) in unassigned.into_iter().zip(places) {
        let (guest, departure) = &mut evacuations[index];
        let undecided = std::mem::replace(departure, Err(Blocker::AwaitingData));
        *departure = undecided
            .and_then(|unassigned| apply_place(ctx, reservations, *guest, unassigned, place, goal));
    }
}

/// Searches room for all candidates together. The results are in their order.
fn find_places(
    ctx: &PlanContext<'_>,
    reservations: &mut Reservations,
    candidates: Vec<Candidate<'_>>,
    goal: PlacementGoal,
) -> Vec<FoundPlace> {
    if let Some(placements) = place_within_limits(ctx, reservations, &candidates) {
        return placements.into_iter().map(FoundPlace::Placed).collect();
    }

    let mut places: Vec<_> = candidates.iter().map(|_| FoundPlace::OthersLackRoom).collect();
    // The candidates that are still tried, and the position of each in `places`.
    let (mut positions, mut candidates): (Vec<usize>, Vec<Candidate<'_>>) =
        candidates.into_iter().enumerate().unzip();
    while !candidates.is_empty() {
        let unplaced = match place_all(ctx, reservations, &candidates) {
            Ok(placements) => {
                for (position, placement) in positions.iter().zip(placements) {
                    places[*position] = FoundPlace::Placed(placement);
                }
                break;
            }
            Err(unplaced) => unplaced,
        };

        let mut without_place = BTreeSet::new();
        for (index, why) in unplaced {
            places[positions[index]] = FoundPlace::NoRoom(why);
            without_place.insert(positions[index]);
        }
        if goal == PlacementGoal::AllOrNone || without_place.is_empty() {
            break;
        }

        (positions, candidates) = positions
            .into_iter()
            .zip(candidates)
            .filter(|(position, _)| !without_place.contains(position))
            .unzip();
    }
    places
}

/// Places all candidates so that no host is filled beyond the limits of `when_full:`, if that is
/// possible without stopping a guest. It is not tried for a host that a person or a signal sends
/// off.
fn place_within_limits(
    ctx: &PlanContext<'_>,
    reservations: &mut Reservations,
    candidates: &[Candidate<'_>],
) -> Option<Vec<Placement>> {
    let has_limits = ctx.policy.rules().iter().any(|rule| rule.when_full.is_some());
    if !has_limits || kept_off(ctx, &candidates.first()?.guest.host) {
        return None;
    }

    let mut within_limits = reservations.clone().within_limits(Some(Margin::NONE));
    let placements = place_all(ctx, &mut within_limits, candidates).ok()?;
    if placements.contains(&Placement::Stopped) {
        return None;
    }

    *reservations = within_limits.within_limits(None);
    Some(placements)
}

/// Decides the `departure` of an unassigned guest by the `place` that the search has found for it.
fn apply_place(
    ctx: &PlanContext<'_>,
    reservations: &Reservations,
    guest: Guest<'_>,
    departure: Departure,
    place: FoundPlace,
    goal: PlacementGoal,
) -> PlanResult<Departure> {
    let Departure::Unassigned { how, local_disks, hosts, if_unplaced } = departure else {
        return Ok(departure);
    };

    // While a guest arrives, its memory may count twice: in its new host's report, and as a
    // reservation. Such a false lack of room must neither stop a guest nor be reported as new.
    let needs_certain_room = match &place {
        FoundPlace::Placed(Placement::Stopped) => true,
        FoundPlace::NoRoom(_) => {
            goal == PlacementGoal::AsManyAsFit
                && !is_reported(ctx, guest.vmid, &BlockCode::GuestStays)
        }
        FoundPlace::Placed(Placement::At(_) | Placement::Stays) | FoundPlace::OthersLackRoom => {
            false
        }
    };
    if needs_certain_room && hosts.iter().any(|(host, _)| is_room_uncertain(ctx, guest, host)) {
        return Ok(Departure::Unassigned { how, local_disks, hosts, if_unplaced });
    }

    match place {
        FoundPlace::Placed(Placement::At(to)) => Ok(Departure::Migrate { to, how, local_disks }),
        FoundPlace::Placed(Placement::Stays | Placement::Stopped) => {
            // The search names no cause for a guest that may stop. To learn the cause, it is
            // repeated for this guest alone, without that choice.
            let alone = Candidate { local_disks, ..Candidate::new(guest, hosts) };
            let lack = match fit(ctx, reservations, &[alone]) {
                Ok(_) => phrase!(CAUSES, "memory_needed"),
                Err(unplaced) => first_cause(unplaced).to_string(),
            };
            without_target(ctx, guest, if_unplaced, Some(Blocker::lasting(lack)))
        }
        // The guest may fit once the arriving guests no longer count twice.
        FoundPlace::NoRoom(_) if goal == PlacementGoal::AllOrNone && is_any_guest_arriving(ctx) => {
            Err(Blocker::AwaitingData)
        }
        FoundPlace::NoRoom(why) => without_target(ctx, guest, if_unplaced, Some(why)),
        // Another guest is why the host stays on, so nothing is reported of this one.
        FoundPlace::OthersLackRoom => Err(Blocker::AwaitingData),
    }
}

/// Guests that the HA manager keeps together need one common target. The first of them chooses for
/// all: a host that each may use, preferably one where a partner already runs.
fn join_ha_partners(ctx: &PlanContext<'_>, evacuations: &mut [GuestEvacuation<'_>]) {
    for first in 0..evacuations.len() {
        let (guest, Ok(Departure::Unassigned { hosts, .. })) = &evacuations[first] else {
            continue;
        };
        let kept_together = kept_together(ctx, *guest);
        if kept_together.is_empty() {
            continue;
        }

        let mut hosts = hosts.clone();
        for (partner, departure) in &mut evacuations[first + 1..] {
            if let Ok(Departure::Unassigned { hosts: partner_targets, .. }) = departure
                && kept_together.iter().any(|other| other.vmid == partner.vmid)
            {
                hosts.retain(|(host, _)| partner_targets.iter().any(|(other, _)| other == host));
                *departure = Ok(Departure::WithPartner);
            }
        }

        let partner_hosts: BTreeSet<&HostName> =
            kept_together.iter().map(|partner| &partner.host).collect();
        if hosts.iter().any(|(host, _)| partner_hosts.contains(host)) {
            hosts.retain(|(host, _)| partner_hosts.contains(host));
        }

        if let Ok(Departure::Unassigned { hosts: open, .. }) = &mut evacuations[first].1 {
            *open = hosts;
        }
    }
}
