//! What PVE looks after by timers that a sleeping host misses: ZFS pools and certificates.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

const DAY: Duration = Duration::from_hours(24);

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
    /// The start of its validity, if its host times the renewal by its lifetime.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub begins: Option<Timestamp>,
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
        let lead = match self.issuer {
            CertificateIssuer::Cluster => 14 * DAY,
            CertificateIssuer::Acme => self.lifetime().map_or(30 * DAY, lead_by_lifetime),
            CertificateIssuer::Custom => return None,
        };
        self.ends.checked_sub(lead).ok()
    }

    fn lifetime(&self) -> Option<Duration> {
        let lifetime = Duration::try_from(self.ends.duration_since(self.begins?)).ok()?;
        (!lifetime.is_zero()).then_some(lifetime)
    }
}

/// How long before its end PVE renews an ACME certificate, from pve-manager 9.2.25 on
/// (`pve-common`, `Certificate.pm#get_cert_renew_lead_time`).
fn lead_by_lifetime(lifetime: Duration) -> Duration {
    let share = if lifetime < 10 * DAY { lifetime / 2 } else { lifetime / 3 };
    share.max(3 * DAY)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_acme_certificate_is_renewed_by_its_lifetime_if_that_counts() {
        let ends = Timestamp::UNIX_EPOCH + 400 * DAY;
        for (lifetime_days, lead_hours) in [
            (None, 720),
            (Some(0), 720),
            (Some(90), 720),
            (Some(64), 512),
            (Some(10), 80),
            (Some(9), 108),
            (Some(4), 72),
        ] {
            let begins = lifetime_days.map(|days: u32| ends - days * DAY);
            let certificate =
                Certificate { issuer: CertificateIssuer::Acme, ends, begins, pinned: false };
            let expected = ends - Duration::from_hours(lead_hours);
            assert_eq!(certificate.renewed_from(), Some(expected), "{lifetime_days:?}");
        }
    }
}
