//! A drained host that was shut down in order is probably rebooting. The problems that its absence
//! causes are raised only if it is not back within its `boot_within`. The same goes for the host
//! that `spot` runs on, where the service starts before the host has rejoined the cluster.

use std::collections::BTreeMap;

use jiff::Timestamp;
use spot_messages::BlockCode;
use spot_model::{Here, HostName, Observation};
use spot_planner::ledger::{CountQDevice, Ledger};
use spot_planner::status::Problem;
use spot_policy::Policy;

#[derive(Default)]
pub(super) struct PlannedReboots {
    /// The time by which each such host should be back.
    back_by: BTreeMap<HostName, Timestamp>,
    /// The time by which they should have restored the quorum, if the cluster can wait for that.
    quorum_back_by: Option<Timestamp>,
}

impl PlannedReboots {
    pub(super) fn find(
        policy: &Policy,
        here: &Here,
        seen: &Observation,
        ledger: &Ledger,
        now: Timestamp,
    ) -> PlannedReboots {
        let mut back_by = BTreeMap::new();
        for (host, settings) in policy.hosts() {
            let record = ledger.host(host);
            let Some(off) = record.off.filter(|off| off.is_manual()) else { continue };
            let is_own_host = matches!(here, Here::Host(own) if own == host);
            let restarted = ledger.started.filter(|started| is_own_host && off.at <= *started);
            let left = record.drained().map(|_| off.gone.unwrap_or(off.at));
            if let Some(since) = restarted.or(left) {
                back_by.insert(host.clone(), since + settings.boot_within);
            }
        }
        back_by.retain(|_, by| now < *by);

        let can_wait = !back_by.is_empty() && quorum_can_wait(&back_by, seen, ledger);
        let quorum_back_by = if can_wait { back_by.values().max().copied() } else { None };
        PlannedReboots { back_by, quorum_back_by }
    }

    /// The time before which `problem` is not due, if a reboot explains it.
    pub(super) fn explains_until(&self, problem: &Problem) -> Option<Timestamp> {
        match problem.code {
            BlockCode::NoQuorum | BlockCode::RescueImpossible => self.quorum_back_by,
            BlockCode::LowAbsent => self.back_by.get(problem.host.as_ref()?).copied(),
            _ => None,
        }
    }
}

/// Whether the quorum returns with the `rebooting` hosts, and nothing is harmed until then. Without
/// quorum, the watchdog resets a host with HA guests after a minute.
fn quorum_can_wait(
    rebooting: &BTreeMap<HostName, Timestamp>,
    seen: &Observation,
    ledger: &Ledger,
) -> bool {
    let has_ha_guests_elsewhere = seen
        .guests
        .values()
        .filter(|guest| !rebooting.contains_key(&guest.host))
        .any(|guest| guest.ha.as_deref().is_some_and(|state| state != "ignored"));
    if has_ha_guests_elsewhere {
        return false;
    }

    let mut members = seen.members();
    members.extend(rebooting.keys().cloned());
    ledger
        .vote_count(&members, CountQDevice::IfVoting)
        .is_some_and(|count| count.present >= count.needed)
}
