//! Converts a journal of the schemas 1 to 13. Only this module knows their forms.
//!
//! The ledger is worked out by the old rules, and stored as a snapshot at the last entry. The old
//! entries are then only history. They keep their numbers, kinds and sentences, and are rewritten
//! where today's types could not read them.

mod entries;
mod problems;
mod schema_1;
mod snapshots;
#[cfg(test)]
mod tests;

use jiff::Timestamp;
pub(crate) use problems::upgraded_receipts;
use rusqlite::params;
use serde_json::Value;
use spot_model::operation::OutOfOrder;
use spot_planner::detect;
use spot_planner::ledger::{BY_HAND, Effect, Entry, Ledger, Wants};

use super::schema::SCHEMA;
use super::{Journal, JournalError, StateRow, from_nanoseconds, nanoseconds};

/// From this schema on, entries and snapshots have their present form.
const FIRST_OF_PRESENT_FORM: i64 = 11;
/// The same for the saved problems.
const FIRST_WITH_PRESENT_PROBLEMS: i64 = 13;

/// The state after the last old entry, and the entries that have a new form, by number.
struct Conversion {
    ledger: Ledger,
    rewritten: Vec<(i64, Value)>,
}

impl Journal {
    /// Converts the journal in one transaction.
    pub(super) fn migrate(&self) -> Result<(), JournalError> {
        let schema = self.schema()?;
        let conversion =
            if schema < FIRST_OF_PRESENT_FORM { Some(self.conversion()?) } else { None };

        let sql = |fault| self.fault(fault);
        let transaction = self.connection.unchecked_transaction().map_err(sql)?;
        if let Some(conversion) = conversion {
            self.write_conversion(conversion).map_err(sql)?;
        }
        self.keep_peaks_as_notes().map_err(sql)?;
        if schema < FIRST_WITH_PRESENT_PROBLEMS {
            self.convert_problems()?;
        }
        transaction.pragma_update(None, "user_version", SCHEMA).map_err(sql)?;
        transaction.commit().map_err(sql)
    }

    fn write_conversion(
        &self,
        Conversion { ledger, rewritten }: Conversion,
    ) -> rusqlite::Result<()> {
        let snapshot = serde_json::to_string(&ledger).expect("a ledger is always JSON");
        let at = nanoseconds(ledger.noted_at.unwrap_or(Timestamp::UNIX_EPOCH));

        for (seq, entry) in &rewritten {
            self.rewrite(*seq, entry)?;
        }

        self.connection.execute_batch("DELETE FROM snapshots; DROP TABLE IF EXISTS converted;")?;
        self.connection.execute(
            "INSERT INTO snapshots (seq, at, ledger)
             SELECT coalesce(max(seq), 0), ?1, ?2 FROM entries",
            params![at, snapshot],
        )?;
        Ok(())
    }

    fn conversion(&self) -> Result<Conversion, JournalError> {
        let last_of_schema_1 = self.last_of_schema_1()?;
        let (mut applied, mut ledger) = self.newest_old_snapshot(last_of_schema_1)?;
        let mut rewritten = Vec::new();

        for (seq, at, text) in self.entries_after(0)? {
            let is_history = seq <= applied;
            let old: Value = match serde_json::from_str(&text) {
                Ok(old) => old,
                // The state does not depend on this entry, so it must not stop the service.
                Err(_) if is_history => continue,
                Err(fault) => return Err(self.unreadable(seq, &fault)),
            };
            let mut new = entries::upgraded(old.clone());

            if !is_history {
                applied += 1;
                if seq != applied {
                    return Err(self.missing(applied));
                }

                let is_of_schema_1 = seq <= last_of_schema_1;
                self.apply_old(&mut ledger, (seq, at), &old, &mut new, is_of_schema_1)?;
                if seq == last_of_schema_1 {
                    schema_1::finish(&mut ledger);
                }
            }
            if new != old {
                rewritten.push((seq, new));
            }
        }

        if last_of_schema_1 == i64::MAX {
            schema_1::finish(&mut ledger);
        }
        Ok(Conversion { ledger, rewritten })
    }

    /// Schema 13 had entries about the peaks of guests. Nothing depends on them any more.
    fn keep_peaks_as_notes(&self) -> rusqlite::Result<()> {
        let old: Vec<(i64, String)> = self
            .connection
            .prepare("SELECT seq, entry FROM entries WHERE kind = 'idle_peaks_learned'")?
            .query_map([], |row| Ok((row.get(0)?, row.get(1)?)))?
            .collect::<Result<_, _>>()?;

        for (seq, text) in old {
            let Ok(entry) = serde_json::from_str(&text) else { continue };
            self.rewrite(seq, &entries::upgraded(entry))?;
        }
        Ok(())
    }

    fn rewrite(&self, seq: i64, entry: &Value) -> rusqlite::Result<()> {
        self.connection
            .prepare_cached("UPDATE entries SET entry = ?2 WHERE seq = ?1")?
            .execute(params![seq, entry.to_string()])?;
        Ok(())
    }

    fn convert_problems(&self) -> Result<(), JournalError> {
        self.create_state_rows()?;
        let json = self.state_json(StateRow::Problems)?;
        let saved = json.and_then(|json| serde_json::from_str(&json).ok());
        let Some(mut saved) = saved.filter(Value::is_object) else { return Ok(()) };

        if let Some(storages) = problems::take_count(&mut saved, "inactive_storages") {
            self.write_state(StateRow::InactiveStorages, &storages.to_string())?;
        }
        problems::upgrade_row(&mut saved);
        self.write_state(StateRow::Problems, &saved.to_string())
    }

    /// The number of the last entry written in schema 1: 0 if there is none, and `i64::MAX` if the
    /// whole journal is in that schema.
    fn last_of_schema_1(&self) -> Result<i64, JournalError> {
        if self.schema()? == 1 {
            return Ok(i64::MAX);
        }
        self.number("SELECT coalesce(max(seq), 0) FROM converted")
    }

    /// The newest snapshot that can be read, with the number of its last entry.
    fn newest_old_snapshot(&self, last_of_schema_1: i64) -> Result<(i64, Ledger), JournalError> {
        let read = |(seq, text): (i64, String)| {
            let old = serde_json::from_str(&text).ok()?;
            let ledger =
                if seq < last_of_schema_1 { schema_1::snapshot(old) } else { snapshots::read(old) };
            Some((seq, ledger.ok()?))
        };
        Ok(self.snapshots()?.into_iter().find_map(read).unwrap_or_default())
    }

    /// Applies one entry with the meaning that it had. `old` is the entry as it was stored, and
    /// `new` its present form, which gets its effects here if it has none.
    fn apply_old(
        &self,
        ledger: &mut Ledger,
        (seq, at): (i64, i64),
        old: &Value,
        new: &mut Value,
        is_of_schema_1: bool,
    ) -> Result<(), JournalError> {
        let at = from_nanoseconds(at);
        let unreadable = |fault| self.unreadable(seq, &fault);
        let entry: Entry = serde_json::from_value(new.clone()).map_err(unreadable)?;
        let stored: Option<Vec<Effect>> =
            serde_json::from_value(new["effects"].clone()).map_err(unreadable)?;

        let entries =
            if is_of_schema_1 { schema_1::translate(ledger, at, old, entry) } else { vec![entry] };
        for entry in entries {
            let effects = apply_by_old_rules(ledger, at, old, &entry, stored.clone())
                .map_err(|fault| self.out_of_order(seq, &fault))?;
            // An entry of schema 1 may stand for several, so no effects would make it complete.
            if stored.is_none() && !is_of_schema_1 {
                new["effects"] = serde_json::json!(effects);
            }
        }
        Ok(())
    }
}

/// Applies `entry`, and returns its effects. The first versions `stored` none, so today's rules
/// judge their entries.
fn apply_by_old_rules(
    ledger: &mut Ledger,
    at: Timestamp,
    old: &Value,
    entry: &Entry,
    stored: Option<Vec<Effect>>,
) -> Result<Vec<Effect>, OutOfOrder> {
    let mut kept_pauses = None;
    match entry {
        // Until 0.2.0, a freeze ended a drain.
        Entry::Frozen { host, .. } if old["keeps_drain"] != true => {
            let record = ledger.hosts.entry(host.clone()).or_default();
            record.hold = None;
            record.drain_during_freeze = None;
        }
        // Up to schema 5, the end of a manual shutdown had no entry of its own.
        Entry::ScheduleResumed { host, .. } if ledger.host(host).pauses.is_empty() => {
            ledger.hosts.entry(host.clone()).or_default().shutdown_ended = true;
        }
        // Up to schema 5, `spot undo` restored a manual shutdown as a pause.
        Entry::LeaseOrPause { host, wants: Wants::Off, by, .. } if by == BY_HAND => {
            kept_pauses = Some((host, ledger.host(host).pauses.clone()));
        }
        _ => {}
    }

    let effects = match stored {
        Some(effects) => ledger.write(at, entry, &effects).map(|()| effects)?,
        None => detect::apply(ledger, at, entry)?,
    };
    if let Some((host, pauses)) = kept_pauses {
        ledger.hosts.entry(host.clone()).or_default().pauses = pauses;
    }
    Ok(effects)
}
