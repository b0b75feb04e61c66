//! Conditions on signals: which of them count, as last recorded. The record survives a restart and
//! a source that cannot be read.

use std::collections::BTreeMap;
use std::fmt::Display;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::entry::Entry;

/// Since when a condition counts, and the value behind it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConditionRecord {
    pub counts: bool,
    pub since: Timestamp,
    /// The value of its signal at that time.
    pub reading: String,
}

/// The record of each condition, keyed by its text in the policy: `builds > 0`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Conditions(BTreeMap<String, ConditionRecord>);

impl Conditions {
    /// The record of a condition, if it counts.
    pub fn counting(&self, condition: &impl Display) -> Option<&ConditionRecord> {
        self.0.get(&condition.to_string()).filter(|record| record.counts)
    }

    /// When a condition last began or ceased to count.
    pub fn changed_at(&self, condition: &impl Display) -> Option<Timestamp> {
        self.0.get(&condition.to_string()).map(|record| record.since)
    }

    pub(super) fn times_mut(&mut self) -> impl Iterator<Item = &mut Timestamp> {
        self.0.values_mut().map(|record| &mut record.since)
    }

    pub(super) fn apply(&mut self, at: Timestamp, entry: &Entry) {
        if let Entry::ConditionChanged { condition, counts, reading } = entry {
            let record = ConditionRecord { counts: *counts, since: at, reading: reading.clone() };
            self.0.insert(condition.clone(), record);
        }
    }
}
