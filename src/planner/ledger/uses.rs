//! When guests and hosts were last in use, what guests draw while they are not, and which sleeps wait for the end of a use.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::{GuestLoad, HostName, Vmid};

use super::entry::{Entry, Postponement};

/// A use that begins within this time after another goes on with that one.
const SAME_USE_WITHIN: Duration = Duration::from_mins(20);
const MILLION: f64 = 1e6;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LastUse {
    Ongoing,
    Ended(Timestamp),
}

/// The lowest steady load of a guest. It is rounded, so that it is journaled only when it really
/// changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdleLevel {
    pub cpu_percent: u32,
    pub bytes_per_second: u64,
    pub sent_per_second: u64,
    pub received_per_second: u64,
}

impl IdleLevel {
    pub fn new(load: GuestLoad) -> IdleLevel {
        IdleLevel {
            cpu_percent: (load.cpu * 100.0).round() as u32,
            bytes_per_second: in_kilobytes(load.bytes_per_second),
            sent_per_second: in_kilobytes(load.sent_per_second),
            received_per_second: in_kilobytes(load.received_per_second),
        }
    }

    /// This level, lowered to `load` wherever that is less.
    pub fn at_most(self, load: GuestLoad) -> IdleLevel {
        let other = IdleLevel::new(load);
        IdleLevel {
            cpu_percent: self.cpu_percent.min(other.cpu_percent),
            bytes_per_second: self.bytes_per_second.min(other.bytes_per_second),
            sent_per_second: self.sent_per_second.min(other.sent_per_second),
            received_per_second: self.received_per_second.min(other.received_per_second),
        }
    }

    pub fn load(&self) -> GuestLoad {
        GuestLoad {
            cpu: f64::from(self.cpu_percent) / 100.0,
            bytes_per_second: self.bytes_per_second as f64,
            sent_per_second: self.sent_per_second as f64,
            received_per_second: self.received_per_second as f64,
        }
    }
}

/// The load that `spot learn` has found. Its CPU usage is not rounded, because the average of the
/// guest is compared with it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConfirmedLevel {
    pub cpu_millionths: u32,
    pub bytes_per_second: u64,
    pub sent_per_second: u64,
    pub received_per_second: u64,
}

impl ConfirmedLevel {
    pub fn new(load: GuestLoad) -> ConfirmedLevel {
        ConfirmedLevel {
            cpu_millionths: (load.cpu * MILLION).round() as u32,
            bytes_per_second: in_kilobytes(load.bytes_per_second),
            sent_per_second: in_kilobytes(load.sent_per_second),
            received_per_second: in_kilobytes(load.received_per_second),
        }
    }

    pub fn load(&self) -> GuestLoad {
        GuestLoad {
            cpu: f64::from(self.cpu_millionths) / MILLION,
            bytes_per_second: self.bytes_per_second as f64,
            sent_per_second: self.sent_per_second as f64,
            received_per_second: self.received_per_second as f64,
        }
    }
}

fn in_kilobytes(rate: f64) -> u64 {
    ((rate / 1e3).round() as u64).saturating_mul(1_000)
}

/// Who has said that a load is the idle load of a guest, and when.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Confirmation {
    pub level: ConfirmedLevel,
    pub by: String,
    pub at: Timestamp,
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
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub idle_levels: BTreeMap<Vmid, IdleLevel>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub confirmed: BTreeMap<Vmid, Confirmation>,
    /// When the last use of each guest began.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    beginnings: BTreeMap<Vmid, Timestamp>,
    /// When a risen idle level last ended a long use of each guest.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub ended_by_level: BTreeMap<Vmid, Timestamp>,
    /// Since when the sleep of each host has waited for a history of its traffic.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub traffic_unread: BTreeMap<HostName, Timestamp>,
}

impl Uses {
    pub fn is_empty(&self) -> bool {
        *self == Uses::default()
    }

    /// When `guest` came into use, if that use goes on or only pauses at `now`.
    pub fn began(&self, guest: Vmid, now: Timestamp) -> Option<Timestamp> {
        match self.guests.get(&guest)? {
            LastUse::Ended(at) if *at + SAME_USE_WITHIN < now => None,
            LastUse::Ended(_) | LastUse::Ongoing => self.beginnings.get(&guest).copied(),
        }
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "no other entry concerns use")]
    pub(super) fn apply(&mut self, at: Timestamp, entry: &Entry) {
        match entry {
            Entry::UseChanged { host, guest, quiet_since } => {
                let last = quiet_since.map_or(LastUse::Ongoing, LastUse::Ended);
                if let (Some(guest), LastUse::Ongoing) = (guest, last) {
                    self.beginnings.insert(*guest, self.began(*guest, at).unwrap_or(at));
                }
                match guest {
                    Some(guest) => self.guests.insert(*guest, last),
                    None => self.hosts.insert(host.clone(), last),
                };
            }
            Entry::IdleLevelLearned { guest, level, ends_use } => {
                self.idle_levels.insert(*guest, *level);
                self.ended_by_level.extend(ends_use.then_some((*guest, at)));
            }
            Entry::IdleLoadConfirmed { guest, level, by, .. } => {
                self.confirmed.insert(*guest, Confirmation { level: *level, by: by.clone(), at });
                self.ended_by_level.remove(guest);
            }
            Entry::IdleLoadForgotten { guest, .. } => {
                self.confirmed.remove(guest);
            }
            Entry::TrafficUnread { host, .. } => {
                self.traffic_unread.insert(host.clone(), at);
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
                self.traffic_unread.remove(host);
            }
            Entry::LeaseEnded { guest: Some(guest), .. }
            | Entry::DoorQuiet { guest: Some(guest), .. } => {
                self.lease_ends.insert(*guest, at);
            }
            Entry::GuestGone { guest } => {
                self.guests.remove(guest);
                self.spikes.remove(guest);
                self.lease_ends.remove(guest);
                self.idle_levels.remove(guest);
                self.confirmed.remove(guest);
                self.beginnings.remove(guest);
                self.ended_by_level.remove(guest);
            }
            _others => {}
        }
    }
}
