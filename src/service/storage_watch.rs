//! Keeps the planner's watch for inactive storages from turn to turn and across a restart, and
//! journals the sleeps that it undoes.

use spot_backend::Backend;
use spot_model::Observation;
use spot_planner::detect::inactive_storages::InactiveStorages;

use crate::Service;
use crate::journal::{Journal, StateRow};

pub(super) struct StorageWatch {
    pub storages: InactiveStorages,
    /// The state at the last write to the journal.
    saved: InactiveStorages,
}

impl StorageWatch {
    pub fn resumed(journal: &Journal) -> StorageWatch {
        let saved: InactiveStorages = journal.state(StateRow::InactiveStorages).unwrap_or_default();
        StorageWatch { storages: saved.clone(), saved }
    }
}

impl<S: Backend> Service<S> {
    pub(super) fn watch_storages(&mut self, seen: &Observation) {
        let Some(in_force) = &self.policy else { return };
        let now = self.backend.now();
        let StorageWatch { storages, saved } = &mut self.storage_watch;

        let undone = storages.follow(&in_force.policy, seen, self.store.ledger(), now.civil);
        // The store reports a failure itself, and the next turn tries both again.
        if !undone.is_empty() {
            let _ = self.store.record(now, &undone);
        }
        if storages != saved && self.store.save_state(StateRow::InactiveStorages, storages).is_ok()
        {
            saved.clone_from(storages);
        }
    }
}
