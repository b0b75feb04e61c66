//! The list of problems: one row that is overwritten. No decision depends on it.

use super::{Journal, JournalError, JournalStore};

pub(super) const TABLE: &str = "CREATE TABLE IF NOT EXISTS problems (json TEXT NOT NULL) STRICT;";

impl Journal {
    pub(crate) fn saved_problems(&self) -> Result<Option<String>, JournalError> {
        Ok(self.rows("SELECT json FROM problems", [], |row| row.get(0))?.pop())
    }
}

impl JournalStore {
    pub(crate) fn save_problems(&mut self, json: &str) -> Result<(), JournalError> {
        self.refresh()?;
        let sql = "INSERT OR REPLACE INTO problems (rowid, json) VALUES (1, ?1)";
        self.journal
            .connection
            .execute(sql, [json])
            .map(drop)
            .map_err(|fault| self.journal.fault(fault))
    }
}
