//! What the service saves beside the entries, each as one row that is overwritten. It changes too
//! often to be entries, and its past is of no interest.

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::{Journal, JournalError, JournalStore};

#[derive(Clone, Copy)]
pub enum StateRow {
    Timers,
    /// No decision depends on it.
    Problems,
    InactiveStorages,
}

impl StateRow {
    const ALL: [StateRow; 3] = [StateRow::Timers, StateRow::Problems, StateRow::InactiveStorages];

    fn table(self) -> &'static str {
        match self {
            StateRow::Timers => "timers",
            StateRow::Problems => "problems",
            StateRow::InactiveStorages => "inactive_storages",
        }
    }
}

impl Journal {
    pub(super) fn create_state_rows(&self) -> Result<(), JournalError> {
        for table in StateRow::ALL.map(StateRow::table) {
            let sql = format!("CREATE TABLE IF NOT EXISTS {table} (json TEXT NOT NULL) STRICT;");
            self.connection.execute_batch(&sql).map_err(|fault| self.fault(fault))?;
        }
        Ok(())
    }

    /// The row as last saved, by this service or an earlier one.
    pub(crate) fn state_json(&self, row: StateRow) -> Result<Option<String>, JournalError> {
        let sql = format!("SELECT json FROM {}", row.table());
        Ok(self.rows(&sql, [], |row| row.get(0))?.pop())
    }

    /// `None` also if the row cannot be read.
    pub fn state<T: DeserializeOwned>(&self, row: StateRow) -> Option<T> {
        serde_json::from_str(&self.state_json(row).ok()??).ok()
    }

    pub(super) fn write_state(&self, row: StateRow, json: &str) -> Result<(), JournalError> {
        let sql = format!("INSERT OR REPLACE INTO {} (rowid, json) VALUES (1, ?1)", row.table());
        self.connection.execute(&sql, [json]).map(drop).map_err(|fault| self.fault(fault))
    }
}

impl JournalStore {
    pub fn save_state(
        &mut self,
        row: StateRow,
        state: &impl Serialize,
    ) -> Result<(), JournalError> {
        self.refresh()?;
        let json = serde_json::to_string(state).expect("the state is always JSON");
        self.journal.write_state(row, &json)
    }
}
