//! What the status says about the idle load of guests.

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_model::{Observation, Vmid};
use spot_policy::Policy;

use crate::facts::Facts;
use crate::facts::usage::settings::thresholds;
use crate::ledger::Ledger;

/// The idle load that `spot learn` has set for a guest.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LearnedLoadView {
    /// `8 % CPU and 40 kB/s sent`
    pub load: String,
    pub by: String,
    pub at: Timestamp,
    /// While it runs, the load from which it counts as in use: `12 % CPU or 60 kB/s sent`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub busy_from: Option<String>,
}

impl LearnedLoadView {
    pub(super) fn of(
        policy: Option<&Policy>,
        seen: &Observation,
        ledger: &Ledger,
        vmid: Vmid,
    ) -> Option<LearnedLoadView> {
        let confirmation = ledger.uses.confirmed.get(&vmid)?;
        let busy_from = || {
            ledger.guest(vmid).runs()?;
            let facts = Facts::new(policy?, seen, ledger, seen.at.civil);
            let thresholds = thresholds(&facts, facts.guest(vmid)?);
            (!thresholds.is_empty()).then(|| thresholds.to_string())
        };

        Some(LearnedLoadView {
            load: confirmation.level.load().to_string(),
            by: confirmation.by.clone(),
            at: confirmation.at,
            busy_from: busy_from(),
        })
    }
}

/// Whether a risen idle level has ended a long use of this guest, and it has been running on its
/// host since.
pub(super) fn is_idle_by_risen_level(ledger: &Ledger, vmid: Vmid) -> bool {
    let rose_at = ledger.uses.ended_by_level.get(&vmid);
    let record = ledger.guest(vmid);
    rose_at
        .zip(record.runs())
        .is_some_and(|(rose_at, run)| run.at <= *rose_at && record.arrived() <= Some(*rose_at))
}
