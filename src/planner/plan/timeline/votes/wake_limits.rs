//! Follows the switches of a candidate through a forecast, to tell when its `min_off` or its
//! `starts_a_day` may delay a wake for its vote. The result only makes hours uncertain.

use std::time::Duration;

use jiff::Timestamp;
use spot_policy::Policy;

use crate::plan::placement::pool::hysteresis::local_day;
use crate::plan::timeline::settings::HostTerms;

/// A delayed wake cannot begin ahead of its time, so the host is this much later still.
const ASSUMED_BOOT: Duration = Duration::from_mins(5);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct WakeLimits {
    /// When the host has gone off, or will unless it gets another reason.
    pub off_at: Option<Timestamp>,
    /// The time of its last start for a vote or for guests, and the starts of that day.
    pub last_start: Timestamp,
    pub starts: usize,
}

impl WakeLimits {
    pub fn is_still_on(self, at: Timestamp) -> bool {
        self.off_at.is_some_and(|off_at| at < off_at)
    }

    pub fn stay_on_until(&mut self, until: Timestamp) {
        self.off_at = self.off_at.max(Some(until));
    }

    pub fn count_start(&mut self, policy: &Policy, at: Timestamp) {
        let is_same_day = local_day(policy, at).contains(&self.last_start);
        self.starts = if is_same_day { self.starts + 1 } else { 1 };
        self.last_start = at;
    }

    /// Until when a wake for its vote may have to wait.
    pub fn delay(self, policy: &Policy, terms: &HostTerms) -> Option<Timestamp> {
        if terms.starts_a_day == 0 {
            return Some(Timestamp::MAX);
        }

        let is_out_of_starts = self.starts >= terms.starts_a_day as usize;
        let next_day = is_out_of_starts.then(|| local_day(policy, self.last_start).end);
        let rested = self.off_at.and_then(|off_at| off_at.checked_add(terms.min_off).ok());
        next_day.max(rested)?.checked_add(ASSUMED_BOOT).ok()
    }
}
