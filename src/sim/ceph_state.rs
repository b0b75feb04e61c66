//! The settings and failures of the simulated Ceph. `ceph.rs` derives its health from them.

use std::collections::BTreeSet;

use serde::Deserialize;
use spot_model::HostName;

/// How many copies Ceph keeps, and how many it needs to serve reads and writes.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CephPoolFile {
    pub size: usize,
    pub min_size: usize,
    #[serde(default)]
    pub failure_domain: FailureDomain,
}

/// No two copies lie on the same one of these.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FailureDomain {
    #[default]
    Host,
    Osd,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Ceph {
    pub pool: Option<CephPoolFile>,
    /// The flag for the whole cluster.
    pub noout: bool,
    pub noout_for: BTreeSet<HostName>,
    /// The hosts of which one OSD has failed.
    pub failed_disks: BTreeSet<HostName>,
    /// Data is degraded, so that no daemon is safe to stop.
    pub needs_all: bool,
    pub is_recovering: bool,
    pub times_out: bool,
}
