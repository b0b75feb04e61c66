//! Watches the simulated cluster: while a request for a guest stands, the guest runs or the owner
//! is warned.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::BlockCode;
use spot_model::{HostName, Vmid};
use spot_planner::status::{Severity, Status};
use spot_service::alerts;
use spot_sim::World;
use spot_sim::guests::GuestRunState;

use crate::standing::Standing;

/// Time for a host to finish its shutdown and boot again, and for the guest to move and start.
const RUNS_WITHIN: Duration = Duration::from_mins(15);

/// A period in which a guest was requested without a break, and not on a drained host.
pub struct Demand {
    pub guest: Vmid,
    /// When the guest had first been down for too long without a warning, counted from the start of
    /// the story.
    pub missed_at: Option<Duration>,
    since: Timestamp,
    down_since: Option<Timestamp>,
    is_warned: bool,
}

#[derive(Default)]
pub struct Watcher {
    open: BTreeMap<Vmid, Demand>,
    closed: Vec<Demand>,
}

impl Watcher {
    /// Looks at the cluster after the turn that began `at` that time. `standing` was read after the
    /// last command, so a request that `spot` has dropped since then still counts.
    pub fn look(&mut self, standing: &Standing, status: &Status, world: &World, at: Duration) {
        let now = status.at;
        let mut requested: BTreeSet<_> = standing
            .as_of(now)
            .into_iter()
            .filter(|request| request.from.is_none())
            .filter_map(|request| request.guest)
            .collect();
        let simulated = |vmid| world.guest(vmid).expect("no guest is deleted");
        // A drain takes priority over a request.
        requested.retain(|vmid| !is_drained(status, &simulated(*vmid).host));

        let ended = self
            .open
            .extract_if(.., |vmid, _| !requested.contains(vmid))
            .map(|(_, demand)| demand)
            .filter(|demand| demand.since + RUNS_WITHIN <= now);
        self.closed.extend(ended);

        for vmid in requested {
            let demand = self.open.entry(vmid).or_insert(Demand {
                guest: vmid,
                missed_at: None,
                since: now,
                down_since: None,
                is_warned: false,
            });
            let guest = simulated(vmid);
            if guest.run == GuestRunState::Running {
                demand.down_since = None;
                demand.is_warned = false;
                continue;
            }

            demand.is_warned |= warns(status, vmid);
            if *demand.down_since.get_or_insert(now) + RUNS_WITHIN <= now && !demand.is_warned {
                demand.missed_at.get_or_insert(at);
            }
        }
    }

    /// The periods that lasted long enough to be checked.
    pub fn demands(mut self) -> Vec<Demand> {
        self.closed.extend(self.open.into_values().filter(|demand| demand.missed_at.is_some()));
        self.closed
    }
}

fn is_drained(status: &Status, name: &HostName) -> bool {
    status.hosts.iter().any(|host| host.name == *name && host.draining)
}

/// Whether the owner gets a warning about this guest, or that somebody has ended a lease which is
/// still counted here.
fn warns(status: &Status, guest: Vmid) -> bool {
    let has_problem = status
        .problems
        .iter()
        .filter(|problem| problem.raised.is_some())
        .any(|problem| problem.needs_attention() && problem.guest == Some(guest));
    let is_dropped =
        !status.hosts.iter().flat_map(|host| &host.leases).any(|lease| lease.guest == Some(guest));
    let reports_ended_lease = || {
        alerts::events(status, status.at).iter().any(|alert| {
            alert.severity >= Severity::Warning && alert.key.code == BlockCode::LeaseEnded
        })
    };

    has_problem || (is_dropped && reports_ended_lease())
}
