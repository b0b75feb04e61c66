//! Counts the runs of the service that ended without an orderly stop, while their machine ran on.

use std::time::Duration;

use jiff::Timestamp;

use super::Ledger;

/// Crashes are reported from this number on, because systemd restarts the service after each.
const MIN_REPORTED_CRASHES: u32 = 3;
/// A run of this length ends a series of crashes.
const STABLE_AFTER: Duration = Duration::from_hours(1);

impl Ledger {
    /// How often the service has crashed in a row, if that is worth a warning.
    pub fn repeated_crashes(&self, now: Timestamp) -> Option<u32> {
        let crashes = self.recent_crashes(now);
        (crashes >= MIN_REPORTED_CRASHES).then_some(crashes)
    }

    /// Counts the previous run, when the next one starts `at` that time.
    pub(super) fn count_crash(&mut self, at: Timestamp, is_after_boot: bool) {
        let has_crashed = self.watched && !is_after_boot;
        self.crashes = self.recent_crashes(at) + u32::from(has_crashed);
    }

    fn recent_crashes(&self, now: Timestamp) -> u32 {
        let is_stable = self.started.is_none_or(|started| started + STABLE_AFTER <= now);
        if is_stable { 0 } else { self.crashes }
    }
}
