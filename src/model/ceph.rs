//! What is observed of Ceph: where its data is, how it is doing, and whether it can spare a host.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use crate::host::HostName;

/// The hosts that have a monitor or OSDs, each with their names: `mon.host3`, `osd.2`.
pub type CephLayout = BTreeMap<HostName, Vec<String>>;

/// The state of the whole Ceph cluster. Its `HEALTH_WARN` is left out, because every sleep and the
/// flag `noout` cause that.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CephStatus {
    /// The placement groups that serve no reads and writes.
    pub inactive_pgs: u64,
    /// Those that are recovering or backfilling, or are queued for that.
    pub recovering_pgs: u64,
    /// All placement groups are active and clean, and no monitor or OSD is down.
    pub is_healthy: bool,
    /// The nodes and OSDs that have a `noout` flag of their own.
    pub noout_for: BTreeSet<String>,
}

/// The result of a request for Ceph's status.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CephReading {
    Status(CephStatus),
    /// PVE responds, but Ceph does not.
    TimedOut,
    /// No host that is on has Ceph.
    NotInstalled,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CephPool {
    pub name: String,
    /// The number of copies.
    pub size: u64,
    /// With fewer copies than this, Ceph blocks reads and writes.
    pub min_size: u64,
    /// The ID of the CRUSH rule that places its copies.
    pub crush_rule: Option<u64>,
}

impl fmt::Display for CephPool {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "pool {} has size {} and min_size {}", self.name, self.size, self.min_size)
    }
}

/// Ceph as it concerns one host; empty if Ceph is not in use.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ObservedCeph {
    /// `mon.host3`, `osd.2`, `mds.host3`, `mgr.host3`.
    pub daemons: Vec<String>,
    /// Whether `noout` is set for the cluster, for this host, or for each of its OSDs. Without it,
    /// Ceph copies a missing disk's data elsewhere after a while.
    pub noout: bool,
    /// The first daemon that Ceph does not consider safe to stop, and its reason.
    pub needed: Option<(String, String)>,
    /// A pool that cannot lose a single copy. It is read only if a healthy Ceph needs an OSD.
    pub pool_without_spare: Option<CephPool>,
    /// A pool that may keep several copies on one host. It is read only for a host with several
    /// OSDs, because PVE can ask Ceph only whether each of them may stop alone.
    pub pool_by_osd: Option<String>,
    /// Read only for a host that has daemons.
    pub status: CephStatus,
    pub layout: CephLayout,
}

/// Whether the daemon with this name is an OSD.
pub fn is_osd(daemon: &str) -> bool {
    daemon.starts_with("osd.")
}

impl ObservedCeph {
    pub fn osds(&self) -> impl Iterator<Item = &String> {
        self.daemons.iter().filter(|daemon| is_osd(daemon))
    }

    pub fn has_osds(&self) -> bool {
        self.osds().next().is_some()
    }

    /// Whether `noout` has to be set before the host goes off. The flag affects only OSDs.
    pub fn misses_noout(&self) -> bool {
        !self.noout && self.has_osds()
    }
}
