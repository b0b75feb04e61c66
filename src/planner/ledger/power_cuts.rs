//! When the latest power cuts began. Cuts in quick succession count as one outage.

use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::Ledger;

/// A cut that begins within this time after the power has returned continues the same outage.
const NEXT_CUT_WITHIN: Duration = Duration::from_mins(10);

/// The latest outage. Both times are the last at which the power was known to be on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PowerCuts {
    pub first_began: Timestamp,
    pub last_began: Timestamp,
}

impl Ledger {
    /// Each important host that boots reports the same cut again, with its own times.
    pub(super) fn power_was_out(&mut self, from: Timestamp, until: Timestamp) {
        let continues = self.power_back.is_some_and(|back| from <= back + NEXT_CUT_WITHIN);
        self.power_cuts = Some(match self.power_cuts.filter(|_| continues) {
            Some(known) => PowerCuts {
                first_began: known.first_began.min(from),
                // A machine that was shut down in order reports a cut that begins at its boot.
                last_began: known.last_began.max(from).min(until),
            },
            None => PowerCuts { first_began: from, last_began: from },
        });
        self.power_back = Some(until);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_cut_never_begins_after_the_power_is_back() {
        let minute = |minute: u64| Timestamp::UNIX_EPOCH + Duration::from_mins(minute);
        let mut ledger = Ledger::default();

        ledger.power_was_out(minute(45), minute(45));
        ledger.power_was_out(minute(0), minute(44));

        let cuts = ledger.power_cuts.expect("a cut is known");
        assert!(Some(cuts.last_began) <= ledger.power_back, "{cuts:?}");
    }
}
