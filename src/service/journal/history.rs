//! Past entries, read by their host, time or kind.

use std::time::Duration;

use jiff::Timestamp;
use rusqlite::params;
use spot_model::operation::OperationId;
use spot_model::{HostName, Vmid};

use super::{Journal, JournalError, StoredEntry, from_nanoseconds, nanoseconds};

/// The maximum number of past entries returned at once.
pub const ENTRIES_AT_MOST: u32 = 10_000;

/// The criteria for reading past entries.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HistoryFilter {
    pub host: Option<HostName>,
    /// Also the migrations away from `host`, which are filed under their target.
    pub with_departures: bool,
    pub since: Option<Timestamp>,
    /// Only entries older than this one.
    pub before: Option<u64>,
    /// Only entries of these kinds; all if empty.
    pub kinds: &'static [spot_messages::EntryKind],
    /// Only entries about this operation.
    pub operation: Option<OperationId>,
    /// The maximum number, counted from the newest.
    pub limit: Option<u32>,
}

impl Journal {
    /// Past entries, the oldest first.
    pub fn history(&self, filter: &HistoryFilter) -> Result<Vec<StoredEntry>, JournalError> {
        let limit = filter.limit.unwrap_or(ENTRIES_AT_MOST).min(ENTRIES_AT_MOST);
        let host = filter.host.as_ref().map(|host| host.as_str().to_owned());
        let since = filter.since.map_or(i64::MIN, nanoseconds);
        let before = filter.before.and_then(|seq| i64::try_from(seq).ok()).unwrap_or(i64::MAX);
        let kinds: String = filter.kinds.iter().map(|kind| format!(" {kind} ")).collect();
        let operation = filter.operation.and_then(|id| i64::try_from(id).ok());

        let rows: Vec<EntryRow> = self.rows(
            "SELECT seq, at, monotonic, cluster, term, kind, host, guest, entry FROM entries
             WHERE (?1 IS NULL OR host = ?1
                    OR ?7 AND kind IN ('guest_moved', 'guest_moved_away')
                    AND entry ->> '$.from' = ?1)
             AND at >= ?2 AND seq < ?4
             AND (?5 = '' OR instr(?5, ' ' || kind || ' '))
             AND (?6 IS NULL OR kind IN ('begun', 'progress', 'quorum_checked')
                  AND entry ->> '$.id' = ?6)
             ORDER BY seq DESC LIMIT ?3",
            params![host, since, limit, before, kinds, operation, filter.with_departures],
            EntryRow::read,
        )?;
        rows.into_iter().rev().map(|row| row.into_stored(self)).collect()
    }
}

struct EntryRow {
    seq: i64,
    at: i64,
    monotonic: i64,
    cluster: String,
    term: i64,
    kind: String,
    host: Option<String>,
    guest: Option<u32>,
    entry: String,
}

impl EntryRow {
    fn read(row: &rusqlite::Row<'_>) -> rusqlite::Result<EntryRow> {
        Ok(EntryRow {
            seq: row.get(0)?,
            at: row.get(1)?,
            monotonic: row.get(2)?,
            cluster: row.get(3)?,
            term: row.get(4)?,
            kind: row.get(5)?,
            host: row.get(6)?,
            guest: row.get(7)?,
            entry: row.get(8)?,
        })
    }

    fn into_stored(self, journal: &Journal) -> Result<StoredEntry, JournalError> {
        let entry = serde_json::from_str(&self.entry).map_err(|fault| {
            journal.damaged(format!("entry {} cannot be read: {fault}", self.seq))
        })?;
        Ok(StoredEntry {
            seq: u64::try_from(self.seq).unwrap_or(0),
            at: from_nanoseconds(self.at),
            monotonic: Duration::from_millis(u64::try_from(self.monotonic).unwrap_or(0)),
            cluster: self.cluster,
            term: u64::try_from(self.term).unwrap_or(0),
            kind: self.kind,
            host: self.host.map(HostName::new),
            guest: self.guest.map(Vmid),
            entry,
        })
    }
}
