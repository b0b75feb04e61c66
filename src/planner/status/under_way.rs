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
    #[serde(default, rename = "carried")]
    pub migrations: Vec<MigrationProgressView>,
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
        let amount = format!("{} of {} GB", tenths(self.bytes), tenths(self.of_bytes));
        match self.bytes_per_second {
            Some(pace) => format!("{amount}, {} MB/s", pace / MB),
            None => amount,
        }
    }
}

impl From<&Operation> for OperationView {
    fn from(operation: &Operation) -> OperationView {
        OperationView {
            id: operation.id,
            purpose: Purpose(operation.purpose.to_string()),
            host: operation.purpose.host().clone(),
            requests: operation
                .in_flight
                .values()
                .map(|in_flight| in_flight.request.to_string())
                .collect(),
            since: operation.since,
            migrations: Vec::new(),
        }
    }
}

pub(super) fn operations(ledger: &Ledger, seen: &Observation) -> Vec<OperationView> {
    let show = |operation: &Operation| OperationView {
        migrations: operation
            .in_flight
            .values()
            .filter_map(|in_flight| migration_progress(in_flight, seen))
            .collect(),
        ..operation.into()
    };
    ledger.operations.values().map(show).collect()
}

fn migration_progress(in_flight: &InFlight, seen: &Observation) -> Option<MigrationProgressView> {
    let guest = in_flight.request.guest()?;
    let Some(RequestResult::Accepted { task: Some(upid) }) = &in_flight.result else { return None };
    let stamped = seen.answers.get(&Question::TaskProgress(upid.clone()))?;
    let Ok(Answer::TaskProgress(Some(progress))) = &stamped.answer else { return None };
    let MigrationProgress { bytes, of_bytes, bytes_a_second: bytes_per_second } = *progress;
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
