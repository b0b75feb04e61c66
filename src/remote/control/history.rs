//! The history as `spot history --json` and the API show it.

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::Serialize;
use spot_model::{HostName, Vmid};
use spot_planner::status::{EntryView, History};

#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "History")]
pub struct HistoryDocument {
    version: u32,
    cluster: Option<String>,
    entries: Vec<HistoryRow>,
}

#[derive(Debug, Serialize, JsonSchema)]
struct HistoryRow {
    seq: u64,
    at: Timestamp,
    who: String,
    what: String,
    kind: String,
    host: Option<HostName>,
    guest: Option<Vmid>,
}

impl From<History> for HistoryDocument {
    fn from(History { version, cluster, entries }: History) -> HistoryDocument {
        let row = |EntryView { seq, at, who, kind, sentence, host, guest, .. }| HistoryRow {
            seq,
            at,
            who: who.into(),
            what: sentence,
            kind: kind.into(),
            host,
            guest,
        };
        HistoryDocument { version, cluster, entries: entries.into_iter().map(row).collect() }
    }
}
