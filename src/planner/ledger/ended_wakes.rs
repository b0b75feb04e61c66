//! The wakes that ended before their host was seen. They may have woken it all the same.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::operation::{Operation, OperationStage};

use super::clock_correction::ClockCorrection;

/// This many wakes last longer than any boot, so an older one cannot be its cause.
const KEPT: usize = 3;

/// The latest of them since the host went off; the newest last.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EndedWakes(Vec<EndedWake>);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct EndedWake {
    wake: Operation,
    ended: Timestamp,
}

impl EndedWakes {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn add(&mut self, wake: Operation, ended: Timestamp) {
        self.0.push(EndedWake { wake, ended });
        self.0.drain(..self.0.len().saturating_sub(KEPT));
    }

    pub(super) fn clear(&mut self) {
        self.0.clear();
    }

    /// Those that may have caused a boot at this time, the newest first. A boot after the notice of
    /// a failure may be the owner's answer to it.
    pub fn possible_causes(&self, booted: Timestamp) -> impl Iterator<Item = &Operation> {
        let possible = self.0.iter().rev().filter(move |EndedWake { wake, ended }| {
            wake.stage != OperationStage::Failed || booted <= *ended
        });
        possible.map(|ended| &ended.wake)
    }

    pub(super) fn correct_times(&mut self, correction: ClockCorrection) {
        for EndedWake { wake, ended } in &mut self.0 {
            correction.shift_operation(wake);
            correction.shift([ended]);
        }
    }
}
