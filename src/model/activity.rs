//! What the service has seen of the load of guests and hosts in earlier observations.

use std::collections::BTreeMap;

use jiff::Timestamp;

use super::{Cpu, HostName, Vmid};

/// The load records of guests and hosts. They are kept in memory only; the journal has only the
/// beginning and the end of each use.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GuestActivity {
    /// The guests whose use may matter.
    pub guests: BTreeMap<Vmid, LoadRecord>,
    /// The hosts with `idle:`, by the load that none of their guests accounts for.
    pub hosts: BTreeMap<HostName, LoadRecord>,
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
    /// Until when it was in use.
    pub last_use: Option<Timestamp>,
}
