//! From the entries on disk to the ledger.

use spot_model::operation::OutOfOrder;
use spot_planner::ledger::{Effect, Entry, Ledger};

use super::{Journal, JournalError, from_nanoseconds};

/// What is stored beside an entry.
#[derive(serde::Deserialize)]
struct StoredEffects {
    effects: Vec<Effect>,
}

impl Journal {
    /// The ledger that results from all entries: the newest readable snapshot, and everything after
    /// it.
    pub fn replay(&self) -> Result<Ledger, JournalError> {
        // If a snapshot cannot be read, an older one with more entries gives the same result.
        let read = |(seq, text): (i64, String)| Some((seq, serde_json::from_str(&text).ok()?));
        let (last, mut ledger): (i64, Ledger) =
            self.snapshots()?.into_iter().find_map(read).unwrap_or_default();

        for (expected, (seq, at, text)) in (last + 1..).zip(self.entries_after(last)?) {
            if seq != expected {
                return Err(self.missing(expected));
            }

            let unreadable = |fault| self.unreadable(seq, &fault);
            let entry: Entry = serde_json::from_str(&text).map_err(unreadable)?;
            let StoredEffects { effects } = serde_json::from_str(&text).map_err(unreadable)?;
            ledger
                .write(from_nanoseconds(at), &entry, &effects)
                .map_err(|fault| self.out_of_order(seq, &fault))?;
        }
        Ok(ledger)
    }

    /// The number of the last entry and the JSON of each snapshot, the newest first.
    pub(super) fn snapshots(&self) -> Result<Vec<(i64, String)>, JournalError> {
        self.rows("SELECT seq, ledger FROM snapshots ORDER BY seq DESC", [], |row| {
            Ok((row.get(0)?, row.get(1)?))
        })
    }

    /// The number, the time and the JSON of each entry after `seq`.
    pub(super) fn entries_after(&self, seq: i64) -> Result<Vec<(i64, i64, String)>, JournalError> {
        self.rows("SELECT seq, at, entry FROM entries WHERE seq > ?1 ORDER BY seq", [seq], |row| {
            Ok((row.get(0)?, row.get(1)?, row.get(2)?))
        })
    }

    pub(super) fn missing(&self, seq: i64) -> JournalError {
        self.damaged(format!("entry {seq} is missing"))
    }

    pub(super) fn out_of_order(&self, seq: i64, fault: &OutOfOrder) -> JournalError {
        self.damaged(format!("entry {seq} cannot follow: {fault}"))
    }

    pub(super) fn unreadable(&self, seq: i64, fault: &serde_json::Error) -> JournalError {
        let what = format!("entry {seq} cannot be read: {fault}");
        // An unknown entry kind comes from a newer version.
        if fault.to_string().starts_with("unknown variant") {
            JournalError::Newer { place: self.place.clone(), what }
        } else {
            self.damaged(what)
        }
    }
}
