//! From the entries on disk to the ledger.

use spot_planner::detect;
use spot_planner::ledger::{Effect, Entry, Ledger, legacy};

use super::{Journal, JournalError, from_nanoseconds};

/// What is stored beside an entry. Earlier versions stored no effects, so their entries are judged
/// as they are read.
#[derive(serde::Deserialize)]
struct StoredEffects {
    effects: Option<Vec<Effect>>,
}

impl Journal {
    /// The ledger that results from all entries: the newest readable snapshot, and everything after
    /// it.
    pub fn replay(&self) -> Result<Ledger, JournalError> {
        let snapshots: Vec<(i64, String)> =
            self.rows("SELECT seq, ledger FROM snapshots ORDER BY seq DESC", [], |row| {
                Ok((row.get(0)?, row.get(1)?))
            })?;
        let last_legacy_seq = self.last_legacy_seq()?;

        for (seq, text) in snapshots {
            let read =
                if seq < last_legacy_seq { legacy::snapshot(&text) } else { legacy::read(&text) };
            // If a snapshot cannot be read, an older one with more entries gives the same result.
            if let Ok(ledger) = read {
                return self.replay_from(ledger, seq, last_legacy_seq);
            }
        }
        self.replay_from(Ledger::default(), 0, last_legacy_seq)
    }

    /// Applies every entry after `seq` to `ledger`; those up to `last_legacy_seq` are of schema 1.
    fn replay_from(
        &self,
        mut ledger: Ledger,
        seq: i64,
        last_legacy_seq: i64,
    ) -> Result<Ledger, JournalError> {
        let rows: Vec<(i64, i64, String)> = self.rows(
            "SELECT seq, at, entry FROM entries WHERE seq > ?1 ORDER BY seq",
            [seq],
            |row| Ok((row.get(0)?, row.get(1)?, row.get(2)?)),
        )?;

        for (expected, (seq, at, text)) in (seq + 1..).zip(rows) {
            if seq != expected {
                return Err(self.damaged(format!("entry {expected} is missing")));
            }

            let unreadable = |fault: serde_json::Error| {
                let what = format!("entry {seq} cannot be read: {fault}");
                // An unknown entry kind comes from a newer version.
                if fault.to_string().starts_with("unknown variant") {
                    JournalError::Newer { place: self.place.clone(), what }
                } else {
                    self.damaged(what)
                }
            };
            let entry: Entry = serde_json::from_str(&text).map_err(unreadable)?;
            let at = from_nanoseconds(at);
            let entries = if seq <= last_legacy_seq {
                legacy::translate(&ledger, at, entry)
            } else {
                vec![entry]
            };
            let effects = serde_json::from_str::<StoredEffects>(&text).map_err(unreadable)?.effects;

            for entry in entries {
                let applied = match &effects {
                    Some(effects) => ledger.write(at, &entry, effects),
                    None => detect::apply(&mut ledger, at, &entry).map(drop),
                };
                applied
                    .map_err(|fault| self.damaged(format!("entry {seq} cannot follow: {fault}")))?;
            }
            if seq == last_legacy_seq {
                ledger = legacy::finish_conversion(ledger);
            }
        }

        Ok(if last_legacy_seq == i64::MAX { legacy::finish_conversion(ledger) } else { ledger })
    }
}
