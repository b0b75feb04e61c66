//! What the journal says about the last days: for what hosts were on, which guests left them, and
//! how long backups took.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{HostName, Vmid};

use super::week::OnTimes;
use crate::ledger::Entry;

/// The history since `from`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterHistory {
    pub from: Timestamp,
    /// Guests that left a host: migrated, or stopped by `spot`.
    pub departures: Vec<GuestDeparture>,
    /// The duration of the longest completed backup.
    pub backup: Option<Duration>,
    /// Running backups by UPID.
    pub backups: BTreeMap<String, Timestamp>,
    /// For what the hosts were on.
    pub on_times: OnTimes,
}

/// A guest that left a host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GuestDeparture {
    pub guest: Vmid,
    pub host: HostName,
    pub at: Timestamp,
    /// Bytes per second, if the task's log contained the speed.
    pub pace: Option<u64>,
}

impl ClusterHistory {
    /// Reads `entries` since `from`, oldest first.
    pub fn of<'a>(
        from: Timestamp,
        entries: impl IntoIterator<Item = (Timestamp, &'a Entry)>,
    ) -> ClusterHistory {
        let mut history = ClusterHistory { from, ..ClusterHistory::default() };
        for (at, entry) in entries {
            history.note_entry(at, entry);
            history.on_times.take(at, entry);
        }
        history
    }

    fn note_departure(&mut self, guest: Vmid, host: &HostName, at: Timestamp, pace: Option<u64>) {
        self.departures.push(GuestDeparture { guest, host: host.clone(), at, pace });
    }

    fn note_entry(&mut self, at: Timestamp, entry: &Entry) {
        match entry {
            Entry::BackupBegan { upid, started, .. } => {
                self.backups.insert(upid.clone(), *started);
            }
            Entry::BackupOver { upid, .. } => {
                let began = self.backups.remove(upid);
                let took = began.map(|began| at.duration_since(began).unsigned_abs());
                self.backup = self.backup.max(took);
            }
            Entry::GuestMoved { guest, from, bytes, seconds, .. } => {
                let pace =
                    bytes.zip(*seconds).and_then(|(bytes, seconds)| bytes.checked_div(seconds));
                self.note_departure(*guest, from, at, pace);
            }
            Entry::GuestStopped { guest, host, .. } => self.note_departure(*guest, host, at, None),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_known_kind_is_an_entry() {
        for kind in spot_messages::EntryKind::KNOWN {
            let json = serde_json::json!({ "entry": kind });
            if let Err(error) = serde_json::from_value::<Entry>(json) {
                assert!(error.to_string().contains("missing field"), "{kind}: {error}");
            }
        }
    }
}
