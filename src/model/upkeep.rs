//! What PVE looks after by timers that a sleeping host misses: ZFS pools and certificates.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

/// The ZFS pools of a host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ObservedPools {
    /// The API token lacks `Sys.Audit` on `/`.
    Forbidden,
    Listed(BTreeMap<String, ZfsPool>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ZfsPool {
    /// It is `ONLINE`. The monthly scrub skips any other pool.
    pub healthy: bool,
    /// ZFS has stopped all I/O after failures of its devices.
    pub suspended: bool,
    pub scan: PoolScan,
}

/// The work that runs on a pool, or else its latest scan, which is the only one that ZFS shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PoolScan {
    /// There was none, it is paused or cancelled, or it was a resilver.
    Idle,
    /// A scrub was completed at this time.
    Scrubbed(Timestamp),
    Running {
        kind: ScanKind,
        since: Option<Timestamp>,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ScanKind {
    Scrub,
    Resilver,
    Expansion,
    Removal,
}

impl fmt::Display for ScanKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            ScanKind::Scrub => "scrub",
            ScanKind::Resilver => "resilver",
            ScanKind::Expansion => "raidz expansion",
            ScanKind::Removal => "device removal",
        })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Certificate {
    pub issuer: CertificateIssuer,
    pub ends: Timestamp,
    /// `spot` accepts it only by its fingerprint, and would refuse a renewed one.
    pub pinned: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CertificateIssuer {
    /// PVE's own CA.
    Cluster,
    Acme,
    /// The owner has uploaded it.
    Custom,
}

impl Certificate {
    /// From when PVE's daily timer renews it; `None` if it never does.
    pub fn renewed_from(&self) -> Option<Timestamp> {
        let days = match self.issuer {
            CertificateIssuer::Cluster => 14,
            CertificateIssuer::Acme => 30,
            CertificateIssuer::Custom => return None,
        };
        self.ends.checked_sub(Duration::from_hours(24 * days)).ok()
    }
}
