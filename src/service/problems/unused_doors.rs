//! A door that keeps waking its guest for nobody.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::Vmid;
use spot_planner::blocked;
use spot_planner::ledger::{LastUse, Ledger};
use spot_planner::status::{DoorState, DoorView, Status};

use crate::alerts::{Alert, finding_alert};

const UNUSED_WAKES: usize = 6;
const WAKES_COUNT_FOR: Duration = Duration::from_hours(24);

/// When each door began its last wakes that nobody used.
pub(super) type UnusedWakes = BTreeMap<String, Vec<Timestamp>>;

/// The wakes that are still being watched, by door.
#[derive(Default)]
pub(super) struct DoorWakes(BTreeMap<String, DoorWake>);

/// A wake by a door whose guest has not stopped again.
struct DoorWake {
    began: Timestamp,
    phase: WakePhase,
}

#[derive(Clone, Copy)]
enum WakePhase {
    /// The door has not been open yet.
    Opening,
    /// The door opened at this time, and nobody has used the guest so far.
    Opened(Timestamp),
}

impl DoorWakes {
    /// Follows one turn, and finds the doors that have just had one unused wake too many.
    pub fn follow(
        &mut self,
        unused: &mut UnusedWakes,
        status: &Status,
        ledger: &Ledger,
    ) -> Vec<Alert> {
        unused.retain(|name, _| status.doors.iter().any(|door| door.name == *name));

        let mut found = Vec::new();
        for door in &status.doors {
            let Some(guest) = door.guest else { continue };
            let Some(began) = self.ended_unused(door, guest, ledger, status.at) else { continue };
            let wakes = unused.entry(door.name.clone()).or_default();
            wakes.retain(|earlier| began < *earlier + WAKES_COUNT_FOR);
            wakes.push(began);
            if wakes.len() >= UNUSED_WAKES {
                let finding = blocked!("door_unused", door = door.name, guest);
                found.extend(finding_alert(&finding, status));
            }
        }
        found
    }

    /// The beginning of a wake whose guest has stopped in this turn without having been used.
    fn ended_unused(
        &mut self,
        door: &DoorView,
        guest: Vmid,
        ledger: &Ledger,
        now: Timestamp,
    ) -> Option<Timestamp> {
        let guest_is_running = ledger.guest(guest).runs().is_some();
        let Some(wake) = self.0.get_mut(&door.name) else {
            if door.state == DoorState::Opening && !guest_is_running {
                let wake = DoorWake { began: now, phase: WakePhase::Opening };
                self.0.insert(door.name.clone(), wake);
            }
            return None;
        };

        let began = wake.began;
        if door.state == DoorState::Open {
            let opened = match wake.phase {
                WakePhase::Opening => now,
                WakePhase::Opened(at) => at,
            };
            wake.phase = WakePhase::Opened(opened);
            if had_requests_since(door, opened) || was_used_since(guest, ledger, began) {
                self.0.remove(&door.name);
            }
            return None;
        }

        if guest_is_running {
            return None;
        }
        match wake.phase {
            WakePhase::Opening if door.state == DoorState::Opening => None,
            // The door never opened, so nobody could have used the guest.
            WakePhase::Opening => {
                self.0.remove(&door.name);
                None
            }
            WakePhase::Opened(_) => {
                self.0.remove(&door.name);
                Some(began)
            }
        }
    }
}

fn had_requests_since(door: &DoorView, opened: Timestamp) -> bool {
    // A door at the guest's own address listens only while the guest is off, so its requests say
    // nothing about the use of the running guest.
    let sees_requests_while_open = door.own_address.is_none();
    sees_requests_while_open && door.asked > Some(opened)
}

/// Whether the ledger shows a use of `guest` in the wake that `began` at this time.
fn was_used_since(guest: Vmid, ledger: &Ledger, began: Timestamp) -> bool {
    ledger.uses.guests.get(&guest).is_some_and(|last| match last {
        LastUse::Ongoing => true,
        LastUse::Ended(at) => began < *at,
    })
}
