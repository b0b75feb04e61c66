//! The past load of guests and hosts, as PVE has recorded it.

use std::time::Duration;

use jiff::Timestamp;

/// A host has load of its own while it sends this much more than its guests. A film takes 250 kB/s
/// or more, and corosync a tenth of that.
pub const HOST_SENT_BYTES_PER_SECOND: u64 = 200_000;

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

/// What a host has sent in the minute before `until`, beyond what its guests have sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SentMinute {
    pub until: Timestamp,
    pub bytes_per_second: u64,
}
