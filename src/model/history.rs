//! The past load of guests and hosts, as PVE has recorded it.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::list;

use super::Vmid;

/// A host is busy while it sends or receives this much more than its guests. A film takes 250 kB/s
/// or more, and corosync a tenth of that.
pub const HOST_BUSY_BYTES_PER_SECOND: u64 = 200_000;

/// What a guest draws.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct GuestLoad {
    /// The share of its processors: 1 if all of them are busy.
    pub cpu: f64,
    /// What its network cards and disks carry together.
    pub bytes_per_second: f64,
    /// The part of that which it sends over the network.
    pub sent_per_second: f64,
    /// The part which it receives.
    pub received_per_second: f64,
}

/// `12 % CPU and 40 kB/s sent`. Traffic of 1 kB/s or less is left out.
impl fmt::Display for GuestLoad {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let disks = self.bytes_per_second - self.sent_per_second - self.received_per_second;
        let rates = [
            (self.sent_per_second, "sent"),
            (self.received_per_second, "received"),
            (disks, "of disk traffic"),
        ];

        let traffic = rates
            .into_iter()
            .filter(|(rate, _)| *rate > 1_000.0)
            .map(|(rate, what)| format!("{} {what}", rate_in_words(rate as u64)));
        let cpu = format!("{:.0} % CPU", self.cpu * 100.0);
        f.write_str(&list(std::iter::once(cpu).chain(traffic)))
    }
}

/// A measured rate, rounded: `12 kB/s`, `2.4 MB/s`.
pub fn rate_in_words(bytes_per_second: u64) -> String {
    let kilobytes = bytes_per_second.saturating_add(500) / 1_000;
    if kilobytes < 1_000 {
        return format!("{kilobytes} kB/s");
    }

    let tenths = (kilobytes + 50) / 100;
    format!("{} MB/s", tenths as f64 / 10.0)
}

/// One step of a guest's history.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct HistoryStep {
    pub from: Timestamp,
    pub until: Timestamp,
    pub state: StepState,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum StepState {
    /// Its host was off, or the guest did not exist yet.
    Unknown,
    /// It was stopped for more than half of the step.
    Stopped,
    /// `peak` is its busiest minute, or the average if that was not read.
    Running { average: GuestLoad, peak: GuestLoad, memory_bytes: Option<u64> },
}

impl HistoryStep {
    pub fn length(&self) -> Duration {
        self.until.duration_since(self.from).unsigned_abs()
    }

    /// Its average load, if the guest ran.
    pub fn average(&self) -> Option<GuestLoad> {
        match self.state {
            StepState::Running { average, .. } => Some(average),
            StepState::Unknown | StepState::Stopped => None,
        }
    }
}

/// The history of a guest, oldest step first.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct GuestHistory {
    pub steps: Vec<HistoryStep>,
    /// Its processors in the newest step. PVE shows them nowhere else while its host is off.
    pub cores: Option<u32>,
}

/// The network traffic of a host in the last hour, beyond that of its guests.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HostTraffic {
    /// Oldest first.
    pub minutes: Vec<TrafficMinute>,
    /// The guests whose traffic could not be subtracted, each with the reason.
    pub unreadable_guests: BTreeMap<Vmid, String>,
}

/// What a host has sent or received in the minute before `until`, whichever is more.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TrafficMinute {
    pub until: Timestamp,
    pub bytes_per_second: u64,
}
