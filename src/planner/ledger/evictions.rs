//! Guests that `spot` moved or stopped to drain a host, and how often something brought them back.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::{HostName, Vmid};

use super::entry::{Entry, LeaveCause};

/// Evictions that are further apart belong to different sleeps.
const SAME_SLEEP_WITHIN: Duration = Duration::from_hours(12);

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Evictions(BTreeMap<Vmid, Eviction>);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Eviction {
    host: HostName,
    /// When the guest last left or came back.
    pub at: Timestamp,
    is_back: bool,
    pub times_undone: u32,
}

impl Evictions {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The last eviction of `guest` from `host`, if it was undone.
    pub fn undone(&self, guest: Vmid, host: &HostName) -> Option<&Eviction> {
        self.0.get(&guest).filter(|eviction| eviction.is_back && eviction.host == *host)
    }

    /// When a drain last took `guest` from `host`, unless somebody else has brought it back.
    pub fn left_at(&self, guest: Vmid, host: &HostName) -> Option<Timestamp> {
        let eviction = self.0.get(&guest)?;
        (!eviction.is_back && eviction.host == *host).then_some(eviction.at)
    }

    pub(super) fn evicted(&mut self, at: Timestamp, guest: Vmid, host: &HostName) {
        let earlier = self.undone(guest, host).filter(|last| at < last.at + SAME_SLEEP_WITHIN);
        let times_undone = earlier.map_or(0, |last| last.times_undone);
        self.0.insert(guest, Eviction { host: host.clone(), at, is_back: false, times_undone });
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "no other entry ends an eviction")]
    pub(super) fn apply(&mut self, at: Timestamp, entry: &Entry) {
        match entry {
            // Somebody else moved or started the guest, perhaps on the host that it had left.
            Entry::GuestMovedAway { guest, to: host, .. }
            | Entry::GuestStartedByScript { guest, host, .. }
            | Entry::GuestRunning { guest, host: Some(host), by_others: true, .. } => {
                if let Some(last) = self.0.get_mut(guest)
                    && last.host == *host
                    && !last.is_back
                    && at < last.at + SAME_SLEEP_WITHIN
                {
                    last.at = at;
                    last.is_back = true;
                    last.times_undone += 1;
                }
            }
            // A break in the network is no sleep.
            Entry::HostLeft { leaving: LeaveCause::Vanished, .. } => {}
            // The count limits the retries of one drain. It ends with the sleep or a new command.
            Entry::HostLeft { host, .. }
            | Entry::DrainRequested { host, .. }
            | Entry::DrainReleased { host, .. } => {
                self.0.retain(|_, eviction| eviction.host != *host);
            }
            Entry::GuestGone { guest } => {
                self.0.remove(guest);
            }
            _others => {}
        }
    }
}
