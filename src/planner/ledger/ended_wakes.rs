//! The wakes that ended before their host was seen. A host that boots slowly may still appear
//! afterwards, and its boot is then explained by such a wake.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::operation::{Operation, OperationStage};

use super::clock_correction::ClockCorrection;

/// How many wakes are kept. Together they last longer than any boot, so an older wake cannot have
/// caused one.
const KEPT: usize = 3;

/// The latest wakes that have ended since the host went off; the newest last.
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

    /// Why the last failed wake sent nothing, if that is how it failed.
    pub fn why_nothing_sent(&self) -> Option<&str> {
        let failed = self.0.iter().rfind(|ended| ended.wake.stage == OperationStage::Failed)?;
        failed.wake.why_nothing_sent()
    }

    /// When the last wake began, if it was called off after it had sent something.
    pub fn called_off_since(&self) -> Option<Timestamp> {
        let EndedWake { wake, .. } = self.0.last()?;
        let has_sent = wake.failed_rounds < wake.wake_rounds;
        (wake.stage == OperationStage::Dropped && has_sent).then_some(wake.since)
    }

    /// When each of the failed wakes was given up.
    pub fn failures(&self) -> impl Iterator<Item = Timestamp> {
        self.0
            .iter()
            .filter(|ended| ended.wake.stage == OperationStage::Failed)
            .map(|failed| failed.ended)
    }

    pub(super) fn add(&mut self, wake: Operation, ended: Timestamp) {
        self.0.push(EndedWake { wake, ended });
        self.0.drain(..self.0.len().saturating_sub(KEPT));
    }

    pub(super) fn clear(&mut self) {
        self.0.clear();
    }

    /// The wakes that may have caused the boot at `booted`, the newest first. A failed wake does
    /// not explain a later boot: the owner was told of the failure, and may have pressed the power
    /// button.
    pub fn possible_causes(&self, booted: Timestamp) -> impl Iterator<Item = &Operation> {
        self.0
            .iter()
            .rev()
            .filter(move |EndedWake { wake, ended }| {
                wake.stage != OperationStage::Failed || booted <= *ended
            })
            .map(|ended| &ended.wake)
    }

    pub(super) fn correct_times(&mut self, correction: ClockCorrection) {
        for EndedWake { wake, ended } in &mut self.0 {
            correction.shift_operation(wake);
            correction.shift([ended]);
        }
    }
}
