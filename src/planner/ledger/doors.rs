//! Doors that are in use. A user may have ended a door's lease in the meantime; further requests at
//! that door do not renew it.
//!
//! The time of the last request is not journaled, because each request would be an entry.

use std::collections::BTreeMap;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::entry::Entry;
use super::lease::LeaseOrigin;

/// The doors in use, keyed by the name under which each holds its lease. The value says when that
/// lease was ended, if it was.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct DoorsInUse(BTreeMap<String, Option<Timestamp>>);

impl DoorsInUse {
    pub fn doors(&self) -> impl Iterator<Item = &String> {
        self.0.keys()
    }

    /// When the door's lease was ended although the door is still in use.
    pub fn ended(&self, door: &str) -> Option<Timestamp> {
        self.0.get(door).copied().flatten()
    }

    pub(super) fn apply(&mut self, at: Timestamp, entry: &Entry) {
        if let Entry::LeaseOrPause { by, origin: LeaseOrigin::Door, .. } = entry {
            self.0.insert(by.clone(), None);
        }
        if let Entry::LeaseEnded { by: Some(by), .. } = entry
            && let Some(ended) = self.0.get_mut(by)
        {
            *ended = Some(at);
        }
        if let Entry::DoorQuiet { door, .. } = entry {
            self.0.remove(door);
        }
    }
}
