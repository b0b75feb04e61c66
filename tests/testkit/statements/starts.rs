//! Which guests should have started by now, and have not.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::Vmid;
use spot_model::request::Request;
use spot_planner::ledger::StopCause;
use spot_planner::status::GuestView;
use spot_sim::guests::GuestRunState;
use spot_sim::{Event, Phase};

use super::Turn;

/// A start has failed unless the guest runs this long after its request.
const STARTS_WITHIN: Duration = Duration::from_mins(1);
/// A guest that was asked for may wait this long for its storage, or for the guests that it needs.
const WAITS_AT_MOST: Duration = Duration::from_mins(15);

#[derive(Default)]
pub(super) struct GuestStarts {
    /// The last request to start each guest that has not been seen running since.
    requested: BTreeMap<Vmid, Timestamp>,
    /// Since when each guest that a person has asked for is stopped on a host that is up.
    waiting: BTreeMap<Vmid, Timestamp>,
}

impl GuestStarts {
    /// A guest that a person stops has started, even if no turn has seen it run for a minute.
    pub fn note_event(&mut self, event: &Event) {
        if let Event::StopGuest(vmid) = event {
            self.requested.remove(vmid);
        }
    }

    pub fn follow(&mut self, turn: &Turn<'_>) {
        let now = turn.world.now();
        for request in turn.requests {
            if let Request::StartGuest { guest, .. } = request {
                self.requested.insert(*guest, now);
            }
        }
        self.requested.retain(|vmid, at| now < *at + STARTS_WITHIN || is_left_waiting(*vmid, turn));

        let guests = turn.published.status.guests.iter().chain(&turn.published.stopped);
        // An outage that overrides leases keeps a guest off on purpose.
        let is_rested = |guest: &GuestView| {
            guest.stop_record.as_ref().is_some_and(|stopped| stopped.how == StopCause::ByPolicy)
        };
        // So does a drain of its host.
        let is_drained = |guest: &GuestView| {
            turn.published.status.hosts.iter().any(|host| host.name == guest.host && host.draining)
        };

        self.waiting = guests
            .filter(|guest| guest.asked.is_some() && !is_rested(guest) && !is_drained(guest))
            .map(|guest| guest.vmid)
            .filter(|vmid| is_left_waiting(*vmid, turn))
            .map(|vmid| (vmid, self.waiting.get(&vmid).copied().unwrap_or(now)))
            .collect();
    }

    /// Whether this guest is still wanted, and its start has failed or has not come.
    pub fn is_overdue(&self, guest: &GuestView, turn: &Turn<'_>) -> bool {
        let now = turn.world.now();
        let is_wanted = guest.asked.is_some()
            || turn.published.status.holds.iter().any(|block| block.guest == Some(guest.vmid));
        let has_failed =
            self.requested.get(&guest.vmid).is_some_and(|at| *at + STARTS_WITHIN <= now);
        let has_waited = self.waiting.get(&guest.vmid).is_some_and(|at| *at + WAITS_AT_MOST <= now);
        (has_failed && is_wanted) || has_waited
    }
}

/// Whether a guest is stopped although its host is up.
fn is_left_waiting(vmid: Vmid, turn: &Turn<'_>) -> bool {
    turn.world.guest(vmid).is_some_and(|guest| {
        guest.run == GuestRunState::Stopped && turn.world.phase(&guest.host) == Some(Phase::Up)
    })
}
