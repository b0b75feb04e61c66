//! What the service has seen of the load of guests and hosts in earlier observations.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;

use super::{Cpu, GuestLoad, HostName, Traffic, Vmid};

/// The load records of guests and hosts. They are kept in memory only; the journal has only the
/// beginning and the end of each use.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct GuestActivity {
    /// The guests whose use may matter.
    pub guests: BTreeMap<Vmid, LoadRecord>,
    /// The hosts with `idle:`, by the load that none of their guests accounts for.
    pub hosts: BTreeMap<HostName, LoadRecord>,
    /// The guests that have had load on a host that may sleep.
    pub idle: BTreeMap<Vmid, IdleWatch>,
    /// Since when each VM has been seen suspended.
    pub suspended: BTreeMap<Vmid, Timestamp>,
}

/// Whether the report of a host, which was read `at` that time, shows a user who is logged in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ObservedLogins {
    pub is_anybody_in: bool,
    pub at: Timestamp,
}

/// What one observation shows of a guest or host.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum LoadSample {
    #[default]
    Quiet,
    /// Load above a threshold, which may be only a spike.
    Load,
    /// Certain use: a signal says so.
    Use,
    /// PVE reports no load, or the load is that of a backup.
    Unmeasured,
    /// The first rate of its traffic, or the first value of its signal, is still to come.
    Awaited,
    /// Its signal cannot be read.
    Unreadable,
}

/// The load that one observation has measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LoadFigures {
    pub cpu: Cpu,
    /// Over the network cards and disks of a guest together; `None` while it is unknown.
    pub bytes_per_second: Option<u64>,
    /// The part that it has sent over the network.
    pub sent_per_second: Option<u64>,
    /// The part that it has received.
    pub received_per_second: Option<u64>,
}

impl LoadFigures {
    pub fn new(cpu: Cpu, traffic: Option<Traffic>) -> LoadFigures {
        LoadFigures {
            cpu,
            bytes_per_second: traffic.and_then(|traffic| traffic.bytes_per_second),
            sent_per_second: traffic.and_then(|traffic| traffic.sent_per_second),
            received_per_second: traffic.and_then(|traffic| traffic.received_per_second),
        }
    }

    /// These figures, with no traffic where that is unknown.
    pub fn load(self) -> GuestLoad {
        let rate = |rate: Option<u64>| rate.unwrap_or(0) as f64;
        GuestLoad {
            cpu: self.cpu.used_millicores as f64 / (f64::from(self.cpu.cores.max(1)) * 1000.0),
            bytes_per_second: rate(self.bytes_per_second),
            sent_per_second: rate(self.sent_per_second),
            received_per_second: rate(self.received_per_second),
        }
    }
}

/// Load that was seen in every observation from `since` on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LoadStretch {
    pub since: Timestamp,
    /// The time of the first observation without this load.
    pub until: Option<Timestamp>,
    /// The load counts as use, not just as a spike.
    pub is_use: bool,
}

/// Why the load of a running guest cannot be measured for a while.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LoadGap {
    Backup,
    /// Its host is outside the cluster.
    OutOfReach,
}

/// The past load of one guest or host, as far as it still matters.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LoadRecord {
    /// The time of the last observation; `sample` is what it showed.
    pub looked: Timestamp,
    pub sample: LoadSample,
    /// What that observation has measured, unless the guest or host was still starting.
    pub figures: Option<LoadFigures>,
    /// The figures of the last observation that showed load.
    pub last_load: Option<LoadFigures>,
    /// Since when the load has been measured without a break.
    pub measured_since: Option<Timestamp>,
    /// What hid the load of the guest in the last observation.
    pub gap: Option<LoadGap>,
    /// The last gap that is over, with the time of the first observation after it.
    pub ended_gap: Option<(LoadGap, Timestamp)>,
    /// The present load, or the last one.
    pub stretch: Option<LoadStretch>,
    /// Since when it has had a peak that is taken for idle load, unless it lasts.
    pub peak_since: Option<Timestamp>,
    /// Until when it was in use.
    pub last_use: Option<Timestamp>,
}

/// What the service has seen of a guest in order to tell its idle load from its use.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct IdleWatch {
    /// Its load as it would count if nothing were known of its idle load.
    pub plain: LoadRecord,
    /// When its history was last requested.
    pub asked: Option<Timestamp>,
    /// What the last history that could be read has shown.
    pub history: Option<HistorySummary>,
    /// Why the last one could not be read.
    pub unreadable: Option<String>,
    pub peaks: PeakWatch,
}

/// What the last week in which a guest ran says about its idle load.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct HistorySummary {
    /// Its lowest steady load.
    pub level: GuestLoad,
    /// How much of that week the history has.
    pub ran_for: Duration,
    /// In that time it ran for a whole day without a break.
    pub has_whole_day: bool,
}

/// The short peaks of a guest's CPU usage, and its average.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct PeakWatch {
    /// When it last had one, unless that load has lasted.
    pub last: Option<Timestamp>,
    /// The peaks that were taken for idle load, as they would have counted otherwise.
    pub passed_over: LoadRecord,
    /// Until when its start or a backup has loaded it.
    pub hidden_until: Option<Timestamp>,
    pub reading: Option<MinutesReading>,
}

/// The last minutes of a guest in PVE's history.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MinutesReading {
    pub asked: Timestamp,
    /// `None` if they could not be read.
    pub cpu: Option<CpuMinutes>,
}

/// So many minutes, and the sum of the shares of its processors that a guest used in them.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct CpuMinutes {
    pub count: u32,
    pub sum: f64,
}
