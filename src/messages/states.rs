//! The states of a host: their codes in JSON, their displayed names, and what follows from them.

use super::{Row, codes};

codes! {
    /// Where a host stands between on and off.
    StateCode {
        On "awake"
        Off "resting"
        Lost "missing"
        Starting "waking"
        ShuttingDown "leaving"
        Unknown "unknown"
    }
}

codes! {
    /// The same more exactly.
    StageCode {
        On "on"
        Checking "checking"
        Draining "draining"
        Confirming "confirming"
        PoweringOff "powering_off"
        ShutByOthers "shut_by_others"
        Off "off"
        Calling "calling"
        Booting "booting"
        Settling "settling"
        Lost "lost"
        Unknown "unknown"
    }
}

impl StateCode {
    /// Its displayed name.
    pub fn word(&self) -> &str {
        ROWS.iter()
            .find(|(code, ..)| *code == self.as_str())
            .map_or(self.as_str(), |(_, word, _)| word)
    }

    /// Whether the host is coming up or going down at this moment.
    pub fn is_in_transition(&self) -> bool {
        matches!(self, StateCode::Starting | StateCode::ShuttingDown)
    }

    /// Whether the host is gone, on purpose or not, and not on its way back.
    pub fn is_down(&self) -> bool {
        matches!(self, StateCode::Off | StateCode::Lost)
    }
}

pub const ROWS: &[Row] = &[
    ("awake", "on", ""),
    ("resting", "off", ""),
    ("waking", "starting", ""),
    ("leaving", "shutting down", ""),
    ("missing", "lost", ""),
    ("unknown", "unknown", ""),
];
