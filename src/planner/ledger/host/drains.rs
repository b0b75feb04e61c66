//! The drain and the freeze of a host, and the commands behind a drain.
//!
//! A host can be drained and frozen at once. Then `hold` has the freeze, and `drain_during_freeze`
//! has the drain.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::HostRecord;
use crate::ledger::lease::CommandNumber;
use crate::ledger::undo_log::UNDO_STEPS;

/// A drain or a freeze: who asked for it, and when.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HoldRecord {
    pub what: HostHold,
    pub by: String,
    pub since: Timestamp,
}

/// One `spot drain`. A host stays drained until each of them is undone, or until `spot undrain`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrainCommand {
    pub by: String,
    pub number: CommandNumber,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum HostHold {
    /// Its guests leave, and none enters.
    Drained,
    /// Left exactly as it is.
    Frozen,
}

impl HostRecord {
    pub fn drained(&self) -> Option<&HoldRecord> {
        self.hold
            .iter()
            .chain(&self.drain_during_freeze)
            .find(|hold| hold.what == HostHold::Drained)
    }

    pub fn frozen(&self) -> Option<&HoldRecord> {
        self.hold.as_ref().filter(|hold| hold.what == HostHold::Frozen)
    }

    pub fn is_frozen(&self) -> bool {
        self.frozen().is_some()
    }

    /// The commands behind its drain. A drain without a numbered command counts as one.
    pub fn drain_commands(&self) -> Vec<DrainCommand> {
        match self.drained() {
            Some(drain) if self.drains.is_empty() => {
                vec![DrainCommand { by: drain.by.clone(), number: CommandNumber::at(drain.since) }]
            }
            Some(_) | None => self.drains.clone(),
        }
    }

    /// Whether a `spot down` is newer than the drain of the host, if it has one. A drain alone
    /// leaves the host on.
    pub fn is_sent_off_after_drain(&self) -> bool {
        self.down_since() > self.drained().map(|hold| hold.since)
    }

    pub(super) fn add_drain(&mut self, at: Timestamp, by: &str, command: Option<CommandNumber>) {
        self.drains = self.drain_commands();
        if command.is_none() || self.drained().is_none() {
            let drain = HoldRecord { what: HostHold::Drained, by: by.to_owned(), since: at };
            self.set_holds(self.frozen().cloned(), Some(drain));
            self.drains.clear();
        }

        if let Some(number) = command {
            self.drains.push(DrainCommand { by: by.to_owned(), number });
        }
        if self.drains.len() > UNDO_STEPS {
            // Drop the second oldest command. The oldest began the drain, and is kept.
            self.drains.remove(1);
        }
    }

    /// Takes back one of several commands behind the drain, which goes on.
    pub(super) fn remove_drain(&mut self, command: CommandNumber) {
        self.drains.retain(|drain| drain.number != command);
        if let (Some(drain), Some(first)) = (self.drained(), self.drains.first()) {
            let drain = HoldRecord { by: first.by.clone(), ..drain.clone() };
            self.set_holds(self.frozen().cloned(), Some(drain));
        }
    }

    pub(super) fn end_drain(&mut self) {
        self.set_holds(self.frozen().cloned(), None);
        self.rebooted_by = None;
    }

    pub(super) fn freeze(&mut self, at: Timestamp, by: &str) {
        let freeze = HoldRecord { what: HostHold::Frozen, by: by.to_owned(), since: at };
        self.set_holds(Some(freeze), self.drained().cloned());
    }

    pub(super) fn unfreeze(&mut self) {
        self.set_holds(None, self.drained().cloned());
    }

    fn set_holds(&mut self, freeze: Option<HoldRecord>, drain: Option<HoldRecord>) {
        if drain.is_none() {
            self.drains.clear();
        }

        if freeze.is_some() {
            self.hold = freeze;
            self.drain_during_freeze = drain;
        } else {
            self.hold = drain;
            self.drain_during_freeze = None;
        }
    }
}
