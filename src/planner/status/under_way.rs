//! What is in progress, and how far the migrations of guests have come.

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_messages::Purpose;
use spot_model::operation::{InFlight, Operation, OperationId};
use spot_model::request::RequestResult;
use spot_model::{Answer, HostName, MigrationProgress, Observation, Question, Vmid};

use crate::ledger::Ledger;

const MB: u64 = 1_000_000;
const GB: u64 = 1_000_000_000;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OperationView {
    pub id: OperationId,
    pub purpose: Purpose,
    pub host: HostName,
    /// The requests in progress, one sentence each.
    pub requests: Vec<String>,
    pub since: Timestamp,
    /// The progress of migrations, if PVE's task log shows it.
    #[serde(default)]
    pub carried: Vec<MigrationProgressView>,
}

/// The progress of one migration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MigrationProgressView {
    pub guest: Vmid,
    pub bytes: u64,
    /// The size of the guest's memory, or of the disk being copied.
    pub of_bytes: u64,
    pub bytes_per_second: Option<u64>,
}

impl MigrationProgressView {
    /// `2.1 of 8.6 GB, 118 MB/s`
    pub fn describe(&self) -> String {
        let tenths = |bytes: u64| format!("{}.{}", bytes / GB, bytes % GB * 10 / GB);
        let far = format!("{} of {} GB", tenths(self.bytes), tenths(self.of_bytes));
        match self.bytes_per_second {
            Some(pace) => format!("{far}, {} MB/s", pace / MB),
            None => far,
        }
    }
}

impl From<&Operation> for OperationView {
    fn from(one: &Operation) -> OperationView {
        OperationView {
            id: one.id,
            purpose: Purpose(one.purpose.to_string()),
            host: one.purpose.host().clone(),
            requests: one.in_flight.values().map(|asked| asked.request.to_string()).collect(),
            since: one.since,
            carried: Vec::new(),
        }
    }
}

pub(super) fn operations(ledger: &Ledger, seen: &Observation) -> Vec<OperationView> {
    let show = |one: &Operation| OperationView {
        carried: one.in_flight.values().filter_map(|asked| carried(asked, seen)).collect(),
        ..one.into()
    };
    ledger.operations.values().map(show).collect()
}

fn carried(asked: &InFlight, seen: &Observation) -> Option<MigrationProgressView> {
    let guest = asked.request.guest()?;
    let Some(RequestResult::Accepted { task: Some(upid) }) = &asked.result else { return None };
    let known = seen.answers.get(&Question::TaskProgress(upid.clone()))?;
    let Ok(Answer::TaskProgress(Some(told))) = &known.answer else { return None };
    let MigrationProgress { bytes, of_bytes, bytes_a_second: bytes_per_second } = *told;
    Some(MigrationProgressView { guest, bytes, of_bytes, bytes_per_second })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn progress_uses_the_units_of_disks_and_networks() {
        let shown = |bytes, bytes_per_second| {
            MigrationProgressView { guest: Vmid(201), bytes, of_bytes: 8 << 30, bytes_per_second }
                .describe()
        };
        assert_eq!(shown(2 << 30, Some(118_400_000)), "2.1 of 8.5 GB, 118 MB/s");
        assert_eq!(shown(40 << 20, None), "0.0 of 8.5 GB");
    }
}
