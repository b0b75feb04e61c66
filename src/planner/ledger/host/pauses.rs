//! Which windows the pauses of a host skip, as far as the journal alone tells.

use std::ops::Range;

use jiff::Timestamp;

use super::HostRecord;
use crate::ledger::durations::WINDOW_COUNTS_AS_OPEN;

impl HostRecord {
    /// The latest opening of a window that a pause without a named end skips, if it began at `since`.
    pub fn skips_windows_until(&self, since: Timestamp) -> Timestamp {
        (since + WINDOW_COUNTS_AS_OPEN).max(self.last_booked_off.unwrap_or(since))
    }

    /// Whether such a pause, or a manual shutdown, skips the window that `opens` then.
    pub fn skips_window(&self, opens: Timestamp) -> bool {
        let untimed = self.pauses.iter().filter(|pause| pause.until.is_none());
        let mut beginnings = untimed.map(|pause| pause.since).chain(self.manual_shutdown());
        beginnings.any(|since| opens <= self.skips_windows_until(since))
    }

    /// The pauses with a named end, and the bookings to be off.
    pub fn stated_times_off(&self) -> Vec<Range<Timestamp>> {
        let timed = self.pauses.iter().filter_map(|pause| Some(pause.since..pause.until?));
        timed.chain(self.off_bookings.iter().map(|booking| booking.from..booking.until)).collect()
    }
}
