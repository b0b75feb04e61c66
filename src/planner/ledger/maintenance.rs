//! Short runs of a stopped guest for its maintenance, such as those of a nightly update script.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::Vmid;

use super::{GuestRecord, GuestState, StopCause};

/// A run that somebody else began while the guest was due to return with its host, and that host
/// was on only for a backup or upkeep.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MaintenanceRun {
    Running {
        /// The guests that ran beside it before `spot` stopped it.
        beside: BTreeSet<Vmid>,
    },
    /// It was stopped soon enough to be due to return as before.
    Ended,
}

impl GuestRecord {
    pub fn is_stopped_after_maintenance(&self) -> bool {
        self.maintenance == Some(MaintenanceRun::Ended)
    }

    pub(super) fn end_maintenance(&mut self, at: Timestamp, how: StopCause) {
        let Some(last) = self.last.clone() else { return };
        let beside = match (self.maintenance.take(), last.what) {
            (Some(MaintenanceRun::Running { beside }), _)
            | (_, GuestState::Stopped { beside, .. }) => beside,
            (Some(MaintenanceRun::Ended) | None, _) => BTreeSet::new(),
        };

        self.set_state(at, &last.host, GuestState::Stopped { how, beside });
        self.maintenance = Some(MaintenanceRun::Ended);
    }
}
