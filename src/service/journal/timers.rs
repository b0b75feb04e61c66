//! The service's running timers: one row that is overwritten. They change too often to be entries,
//! and their past is of no interest.

use super::{JournalError, JournalStore};

pub(super) const TABLE: &str = "CREATE TABLE IF NOT EXISTS timers (json TEXT NOT NULL) STRICT;";

impl JournalStore {
    /// The timers as last saved, by this service or an earlier one.
    pub fn saved_timers(&self) -> Result<Option<String>, JournalError> {
        Ok(self.journal.rows("SELECT json FROM timers", [], |row| row.get(0))?.pop())
    }

    pub fn save_timers(&mut self, json: &str) -> Result<(), JournalError> {
        self.refresh()?;
        let sql = "INSERT OR REPLACE INTO timers (rowid, json) VALUES (1, ?1)";
        self.journal
            .connection
            .execute(sql, [json])
            .map(drop)
            .map_err(|fault| self.journal.fault(fault))
    }
}
