//! Whether a home did its work. Without this check, leaving every host off would win the benchmark.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_model::Vmid;
use spot_sim::World;
use spot_sim::guests::GuestRunState;

use super::HOUR;

/// The work changes on the hour. `spot` has this long to notice that, wake a host and migrate.
const REACTS_WITHIN_SECONDS: u64 = 15 * 60;

/// What was seen at any poll in the rest of an hour.
#[derive(Default)]
pub struct Hour {
    /// Counted from 0.
    pub hosts_down: BTreeSet<usize>,
    pub guests_down: BTreeSet<Vmid>,
    pub guests_on_host1: BTreeSet<Vmid>,
}

#[derive(Default)]
pub struct Hours(BTreeMap<u64, Hour>);

impl Hours {
    pub fn observe(&mut self, world: &World, at: Duration) {
        if at.as_secs() % HOUR < REACTS_WITHIN_SECONDS {
            return;
        }

        let hour = self.0.entry(at.as_secs() / HOUR).or_default();
        for (number, host) in world.hosts().enumerate() {
            if !host.phase.in_cluster() {
                hour.hosts_down.insert(number);
            }
        }
        for guest in world.guests() {
            if guest.run == GuestRunState::Stopped {
                hour.guests_down.insert(guest.vmid);
            } else if guest.host.as_str() == "host1" {
                hour.guests_on_host1.insert(guest.vmid);
            }
        }
    }

    /// Which of the first `count` hours were not served. One without a poll was not.
    pub fn unserved(&self, count: u64, is_served: impl Fn(usize, &Hour) -> bool) -> Vec<u64> {
        (0..count)
            .filter(|number| {
                !self.0.get(number).is_some_and(|hour| is_served(*number as usize, hour))
            })
            .collect()
    }
}
