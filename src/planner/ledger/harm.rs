//! Moves that did harm to their guest: it crashed, did not start, or was interrupted for nothing.
//!
//! Harm is counted for each guest and target. The move is tried once more after a pause, and then
//! not again while the circumstances stay the same.

use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::HostName;
use spot_model::request::Migration;

/// A live migration that did harm is tried once more after this time.
const LIVE_RETRIED_AFTER: Duration = Duration::from_hours(1);
/// Any other move waits this long, because it interrupts the guest even if it works.
const RESTART_RETRIED_AFTER: Duration = Duration::from_hours(24);
/// After this many harmful moves in a row, `spot` makes no further one by itself.
const HARMS_AT_MOST: u32 = 2;

/// The last harmful move of a guest to one host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Harm {
    pub from: HostName,
    pub how: Migration,
    pub at: Timestamp,
    /// The number of harmful moves to this host in a row.
    pub times: u32,
    /// What went wrong, with PVE's own error message.
    pub why: String,
    /// `spot` has tried to start the guest on the target since, and that failed.
    pub start_failed: bool,
    pub circumstances: Circumstances,
}

/// What the outcome of a move may depend on. A part is `None` if it was not known.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Circumstances {
    /// The checksum of the guest's configuration.
    pub configuration: Option<u32>,
    /// The versions of PVE.
    pub source_version: Option<String>,
    pub target_version: Option<String>,
}

impl Harm {
    /// When the move may be tried again; `None` if it has done harm too often.
    pub fn retry_at(&self) -> Option<Timestamp> {
        if self.times >= HARMS_AT_MOST {
            return None;
        }

        let pause =
            if self.is_of_live_state() { LIVE_RETRIED_AFTER } else { RESTART_RETRIED_AFTER };
        self.at.checked_add(pause).ok()
    }

    /// Whether only the live migration failed, so that the VM may still be moved while it is
    /// stopped.
    pub fn is_of_live_state(&self) -> bool {
        self.how == Migration::Live && !self.start_failed
    }
}

impl Circumstances {
    /// Whether a part is known to have changed.
    pub fn differ_from(&self, other: &Circumstances) -> bool {
        fn differs<T: PartialEq>(left: Option<T>, right: Option<T>) -> bool {
            left.zip(right).is_some_and(|(left, right)| left != right)
        }

        differs(self.configuration, other.configuration)
            || differs(self.source_version.as_ref(), other.source_version.as_ref())
            || differs(self.target_version.as_ref(), other.target_version.as_ref())
    }

    /// These circumstances, with the unknown parts taken from `earlier` ones.
    #[must_use]
    pub fn or(self, earlier: Circumstances) -> Circumstances {
        Circumstances {
            configuration: self.configuration.or(earlier.configuration),
            source_version: self.source_version.or(earlier.source_version),
            target_version: self.target_version.or(earlier.target_version),
        }
    }
}
