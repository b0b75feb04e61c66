//! Doors of `spot.yaml`: whether their guests or hosts exist.

use spot_model::DoorTarget;
use spot_planner::ledger::Ledger;
use spot_planner::plan::reports::checks::door_without_target;
use spot_planner::reasons::Facts;

use super::{DoctorContext, DoctorFindings, FindingState};

pub(super) fn http_doors(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    let (Some(policy), seen, ledger) = (visit.policy, &visit.seen, Ledger::default()) else {
        return;
    };
    let facts = Facts::new(policy, seen, &ledger, seen.at.civil);
    let bearers =
        |name| seen.guests.values().filter(|guest| guest.name.as_ref() == Some(name)).count();
    for (door, config) in &visit.config.doors {
        let (mut by, target) = (checks.by(told!("door", door)), &config.door.behind);
        match (target, door_without_target(&facts, door, target)) {
            // The service may know from the history which guest a name means.
            (DoorTarget::GuestNamed(guest), _) if bearers(guest) == 0 => {
                by.unknown(told!("door/nameless", guest, door));
            }
            (DoorTarget::GuestNamed(guest), _) if bearers(guest) > 1 => {
                by.warning(told!("door/ambiguous", guest, door));
            }
            (_, Some(fault)) => by.add_block(FindingState::Fault, fault),
            (DoorTarget::Guest(guest), None) if !seen.guests.contains_key(guest) => {
                by.unknown(told!("door/unseen", guest, door));
            }
            (DoorTarget::Guest(guest), None) => by.good(told!("door/guest", guest, door)),
            (DoorTarget::GuestNamed(guest), None) => by.good(told!("door/guest", guest, door)),
            (DoorTarget::Host(host), None) => by.good(told!("door/host", host, door)),
        }
    }
}
