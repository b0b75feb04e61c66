//! When guests and hosts were last in use, what guests draw while they are not, and which sleeps wait for the end of a use.

use std::collections::BTreeMap;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::{GuestLoad, HostName, Vmid};

use super::entry::{Entry, Postponement};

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
    /// The end of the whole day after which it has counted.
    pub day_ended: Timestamp,
}

impl IdleLevel {
    pub fn new(load: GuestLoad, day_ended: Timestamp) -> IdleLevel {
        let in_kilobytes = |rate: f64| ((rate / 1e3).round() as u64).saturating_mul(1_000);
        IdleLevel {
            cpu_percent: (load.cpu * 100.0).round() as u32,
            bytes_per_second: in_kilobytes(load.bytes_per_second),
            sent_per_second: in_kilobytes(load.sent_per_second),
            received_per_second: in_kilobytes(load.received_per_second),
            day_ended,
        }
    }

    /// This level, lowered to `load` wherever that is less.
    pub fn at_most(self, load: GuestLoad) -> IdleLevel {
        let other = IdleLevel::new(load, self.day_ended);
        IdleLevel {
            cpu_percent: self.cpu_percent.min(other.cpu_percent),
            bytes_per_second: self.bytes_per_second.min(other.bytes_per_second),
            sent_per_second: self.sent_per_second.min(other.sent_per_second),
            received_per_second: self.received_per_second.min(other.received_per_second),
            day_ended: self.day_ended,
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
    /// The height of the short peaks that each guest has around the clock, in percent.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub idle_peaks: BTreeMap<Vmid, u32>,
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
            Entry::IdleLevelLearned { guest, level } => {
                self.idle_levels.insert(*guest, *level);
            }
            Entry::IdlePeaksLearned { guest, cpu_percent } => {
                match cpu_percent {
                    Some(percent) => self.idle_peaks.insert(*guest, *percent),
                    None => self.idle_peaks.remove(guest),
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
                self.idle_levels.remove(guest);
                self.idle_peaks.remove(guest);
            }
            _others => {}
        }
    }
}
