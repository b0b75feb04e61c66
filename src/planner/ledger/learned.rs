//! Learned speeds and durations: how fast guests migrate, and how long a wake really took.
//!
//! The error of each estimate is recorded, but only a delay corrects the next estimate: a host that
//! is ready early wastes some minutes of power, while one that is late misses its window.

use std::collections::VecDeque;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::HostName;

use super::SAMPLES;

/// The time a migration takes in addition to its transfer, as measured on a real cluster: the
/// target process starts, and locks are taken and released.
pub const OVERHEAD_SECONDS: u64 = 6;

/// The last migration of a guest by `spot`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LastMigration {
    pub from: HostName,
    pub to: HostName,
    pub at: Timestamp,
}

/// A wake ahead of a window, as planned when it began.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExpectedWake {
    pub policy: String,
    /// When the window opens.
    pub opens: Timestamp,
    pub began: Timestamp,
    pub boot_seconds: u64,
    pub guests: u32,
    pub move_seconds: u64,
    /// All expected guests have arrived.
    #[serde(default)]
    pub served: bool,
}

impl ExpectedWake {
    pub fn seconds(&self) -> u64 {
        self.boot_seconds.saturating_add(self.move_seconds)
    }
}

/// Adds a sample, and drops the oldest ones beyond [`SAMPLES`].
pub(super) fn keep_sample<T>(samples: &mut VecDeque<T>, sample: T) {
    samples.push_back(sample);
    while samples.len() > SAMPLES {
        samples.pop_front();
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_delays_are_added_to_the_next_estimate() {
        let mut record = super::super::HostRecord::default();
        assert_eq!(record.late_seconds(), 0);
        record.estimate_errors.extend([400, -30, -60, 45, -10, 20]);
        assert_eq!(record.late_seconds(), 45, "the 400 was too long ago");
    }
}
