//! When guests and hosts were last in use, and which sleeps wait for the end of a use.

use std::collections::BTreeMap;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::{HostName, Vmid};

use super::entry::{Entry, Postponement};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LastUse {
    Ongoing,
    Ended(Timestamp),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Uses {
    pub guests: BTreeMap<Vmid, LastUse>,
    /// The last use of each host with `idle:`, since that host came up.
    pub hosts: BTreeMap<HostName, LastUse>,
    pub postponed: BTreeMap<HostName, Postponement>,
    /// For each guest, when a sleep last began to wait to see whether its load means use.
    pub spikes: BTreeMap<Vmid, Timestamp>,
    /// When a lease for each guest last ended.
    pub lease_ends: BTreeMap<Vmid, Timestamp>,
    /// When the schedule of each host was resumed after a pause, since it last went off.
    pub resumed: BTreeMap<HostName, Timestamp>,
}

impl Uses {
    pub fn is_empty(&self) -> bool {
        *self == Uses::default()
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "no other entry concerns use")]
    pub(super) fn apply(&mut self, at: Timestamp, entry: &Entry) {
        match entry {
            Entry::UseChanged { host, guest, quiet_since } => {
                let last = quiet_since.map_or(LastUse::Ongoing, LastUse::Ended);
                match guest {
                    Some(guest) => self.guests.insert(*guest, last),
                    None => self.hosts.insert(host.clone(), last),
                };
            }
            Entry::SleepPostponed { host, guest, is_in_use, postponement, .. } => {
                if !is_in_use {
                    self.spikes.insert(*guest, at);
                }
                self.postponed.insert(host.clone(), *postponement);
            }
            Entry::PostponementEnded { host, .. } => {
                self.postponed.remove(host);
            }
            Entry::ScheduleResumed { host, .. } => {
                self.resumed.insert(host.clone(), at);
            }
            Entry::HostLeft { host, .. } => {
                self.hosts.remove(host);
                self.postponed.remove(host);
                self.resumed.remove(host);
            }
            Entry::LeaseEnded { guest: Some(guest), .. }
            | Entry::DoorQuiet { guest: Some(guest), .. } => {
                self.lease_ends.insert(*guest, at);
            }
            Entry::GuestGone { guest } => {
                self.guests.remove(guest);
                self.spikes.remove(guest);
                self.lease_ends.remove(guest);
            }
            _others => {}
        }
    }
}
