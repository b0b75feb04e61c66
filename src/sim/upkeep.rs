//! ZFS pools and certificates of a host, and the timers that scrub and renew them while it is on.

use std::time::Duration;

use jiff::civil::Weekday;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan};
use serde::{Deserialize, Serialize};

use super::notations::Span;

const DAY: Duration = Duration::from_hours(24);
/// `RandomizedDelaySec` of `pve-daily-update.timer`.
const DELAY_SECONDS_AT_MOST: u64 = 5 * 3600;

/// A pool as a world file describes it.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct PoolFile {
    pub name: String,
    pub scrubbed_days_ago: Option<u16>,
    /// How long its host must be on for a scrub or a resilver.
    pub scan_takes: Span,
    /// The monthly scrub skips a degraded pool.
    pub degraded: bool,
}

impl Default for PoolFile {
    fn default() -> PoolFile {
        let scan_takes = Span(Duration::from_hours(2));
        PoolFile { name: "rpool".into(), scrubbed_days_ago: None, scan_takes, degraded: false }
    }
}

/// The certificate that a host shows.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CertificateFile {
    pub ends_in_days: u16,
    #[serde(default)]
    pub acme: bool,
    /// How long each certificate is valid: by default 90 days with ACME, and otherwise two years.
    pub lifetime_days: Option<u16>,
    #[serde(default)]
    pub renewal_fails: bool,
    /// `spot.yaml` has only its fingerprint.
    #[serde(default)]
    pub pinned: bool,
}

impl CertificateFile {
    pub(crate) fn lifetime(&self) -> Duration {
        DAY * self.lifetime_days.map_or(if self.acme { 90 } else { 730 }, u32::from)
    }

    /// How long before its end this `version` of PVE renews it.
    fn renewed_within(&self, version: (u32, u32, u32)) -> Duration {
        if !self.acme {
            return DAY * 14;
        }
        if version < (9, 2, 25) {
            return DAY * 30;
        }

        let divisor = if self.lifetime() < DAY * 10 { 2 } else { 3 };
        (self.lifetime() / divisor).max(DAY * 3)
    }
}

/// What happens to the pools of a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum PoolAction {
    Scrub,
    Pause,
    Resilver,
    Expand,
    Remove,
    /// Its devices fail, until `Clear`.
    Suspend,
    Clear,
}

#[derive(Clone, Copy, Debug)]
enum Scan {
    Never,
    Scrubbing { since: Timestamp },
    Paused { since: Timestamp, at: Timestamp },
    Resilvering { since: Timestamp },
    Expanding { since: Timestamp },
    Removing { since: Timestamp },
    Scrubbed(Timestamp),
    Resilvered(Timestamp),
}

#[derive(Clone, Debug)]
pub(crate) struct Pool {
    pub file: PoolFile,
    scan: Scan,
    /// What remains of the present scan.
    left: Duration,
    suspended: bool,
}

/// When the timers fire next in one boot. A missed scrub is not made up, but a missed update is
/// (`Persistent=true`).
#[derive(Clone, Copy, Debug)]
struct Timers {
    boot: u64,
    scrub: Timestamp,
    update: Timestamp,
    last_update: Timestamp,
}

#[derive(Clone, Debug, Default)]
pub struct Upkeep {
    pub(crate) pools: Vec<Pool>,
    /// The certificate, and when it expires.
    pub(crate) certificate: Option<(CertificateFile, Timestamp)>,
    timers: Option<Timers>,
    /// The number of completed scrubs, and of renewals.
    pub scrubs: u32,
    pub renewals: u32,
}

impl Upkeep {
    pub(crate) fn new(
        pools: &[PoolFile],
        certificate: Option<CertificateFile>,
        now: Timestamp,
    ) -> Upkeep {
        let pool = |file: &PoolFile| {
            let scrubbed = file.scrubbed_days_ago.map(|days| now - DAY * u32::from(days));
            Pool {
                file: file.clone(),
                scan: scrubbed.map_or(Scan::Never, Scan::Scrubbed),
                left: Duration::ZERO,
                suspended: false,
            }
        };
        Upkeep {
            pools: pools.iter().map(pool).collect(),
            certificate: certificate.map(|file| (file, now + DAY * u32::from(file.ends_in_days))),
            ..Upkeep::default()
        }
    }

    pub fn certificate_ends(&self) -> Option<Timestamp> {
        self.certificate.map(|(_, ends)| ends)
    }

    pub(crate) fn is_pinned(&self) -> bool {
        self.certificate.is_some_and(|(file, _)| file.pinned)
    }

    /// The host has run for a further `step` in this `boot`. Returns the lines for the log.
    pub(crate) fn run(
        &mut self,
        now: Timestamp,
        step: Duration,
        boot: u64,
        version: (u32, u32, u32),
        zone: &TimeZone,
    ) -> Vec<String> {
        let mut log = Vec::new();
        if self.pools.is_empty() && self.certificate.is_none() {
            return log;
        }

        let armed = self.timers.filter(|timers| timers.boot == boot);
        let last_update = self.timers.map_or(now, |timers| timers.last_update);
        let mut timers = armed.unwrap_or_else(|| Timers {
            boot,
            scrub: next_scrub(now, zone),
            update: next_update(last_update, now, zone),
            last_update,
        });

        for pool in &mut self.pools {
            if pool.advance_scan(step, now) {
                self.scrubs += u32::from(matches!(pool.scan, Scan::Scrubbed(_)));
                log.push(format!("finished the scan of its pool {}", pool.file.name));
            }
            if timers.scrub <= now && !pool.file.degraded {
                pool.act(PoolAction::Scrub, now);
                log.push(format!("cron scrubs its pool {}", pool.file.name));
            }
        }

        if timers.scrub <= now {
            timers.scrub = next_scrub(now, zone);
        }
        if timers.update <= now {
            timers.update = next_update(now, now, zone);
            timers.last_update = now;
            if self.renew_certificate(now, version) {
                log.push("renewed its certificate".to_owned());
            }
        }

        self.timers = Some(timers);
        log
    }

    /// Renews the certificate if that is due, and returns whether it did. PVE 8.4 does not renew an
    /// expired certificate from the cluster's CA.
    fn renew_certificate(&mut self, now: Timestamp, version: (u32, u32, u32)) -> bool {
        let Some((file, ends)) = &mut self.certificate else { return false };
        let is_due = *ends <= now + file.renewed_within(version);
        let can_renew = file.acme || now < *ends;
        if !is_due || !can_renew || file.renewal_fails {
            return false;
        }

        *ends = now + file.lifetime();
        self.renewals += 1;
        true
    }
}

impl Pool {
    pub fn act(&mut self, action: PoolAction, now: Timestamp) {
        let whole = self.file.scan_takes.0;
        (self.scan, self.left) = match (action, self.scan) {
            (PoolAction::Suspend | PoolAction::Clear, _) => {
                self.suspended = action == PoolAction::Suspend;
                return;
            }
            (PoolAction::Expand, _) => (Scan::Expanding { since: now }, whole),
            (PoolAction::Remove, _) => (Scan::Removing { since: now }, whole),
            (PoolAction::Resilver, _) => (Scan::Resilvering { since: now }, whole),
            (PoolAction::Pause, Scan::Scrubbing { since }) => {
                (Scan::Paused { since, at: now }, self.left)
            }
            (PoolAction::Pause, _)
            | (
                _,
                Scan::Scrubbing { .. }
                | Scan::Resilvering { .. }
                | Scan::Expanding { .. }
                | Scan::Removing { .. },
            ) => {
                return;
            }
            (PoolAction::Scrub, Scan::Paused { since, .. }) => {
                (Scan::Scrubbing { since }, self.left)
            }
            (PoolAction::Scrub, _) => (Scan::Scrubbing { since: now }, whole),
        };
    }

    /// Lets a running scan go on for `step`, and returns whether that finished it.
    fn advance_scan(&mut self, step: Duration, now: Timestamp) -> bool {
        let finished = match self.scan {
            Scan::Scrubbing { .. } => Scan::Scrubbed(now),
            Scan::Resilvering { .. } => Scan::Resilvered(now),
            Scan::Expanding { .. } | Scan::Removing { .. } => Scan::Never,
            _ => return false,
        };

        self.left = self.left.saturating_sub(step);
        if self.left.is_zero() {
            self.scan = finished;
        }
        self.left.is_zero()
    }

    pub fn health(&self) -> &'static str {
        if self.suspended {
            "SUSPENDED"
        } else if self.file.degraded {
            "DEGRADED"
        } else {
            "ONLINE"
        }
    }

    /// The section of `zpool status` that shows the present work.
    pub fn scan_heading(&self) -> &'static str {
        match self.scan {
            Scan::Expanding { .. } => "expand",
            Scan::Removing { .. } => "remove",
            _ => "scan",
        }
    }

    /// The text of that section, as PVE joins its lines.
    pub fn scan_text(&self, zone: &TimeZone) -> Option<String> {
        let date = |at| zone.to_datetime(at).strftime("%a %b %e %H:%M:%S %Y");
        let progress = "1.2T / 3T scanned, 600G / 3T issued";
        let result = "0B in 02:00:00 with 0 errors";

        Some(match self.scan {
            Scan::Never => return None,
            Scan::Scrubbing { since } => {
                format!("scrub in progress since {} {progress}", date(since))
            }
            Scan::Resilvering { since } => {
                format!("resilver in progress since {} {progress}", date(since))
            }
            Scan::Expanding { since } => {
                format!("expansion of raidz1-0 in progress since {} 1T / 3T copied", date(since))
            }
            Scan::Removing { since } => format!(
                "Evacuation of mirror in progress since {} 1T copied out of 3T",
                date(since)
            ),
            Scan::Paused { since, at } => {
                format!("scrub paused since {} scrub started on {}", date(at), date(since))
            }
            Scan::Scrubbed(at) => format!("scrub repaired {result} on {}", date(at)),
            Scan::Resilvered(at) => format!("resilvered {result} on {}", date(at)),
        })
    }
}

/// The cron job runs at 00:24 from the 8th to the 14th, and acts only on a Sunday.
fn next_scrub(now: Timestamp, zone: &TimeZone) -> Timestamp {
    zone.to_datetime(now)
        .date()
        .series(1.day())
        .filter(|day| (8..=14).contains(&day.day()) && day.weekday() == Weekday::Sunday)
        .filter_map(|day| zone.to_timestamp(day.at(0, 24, 0, 0)).ok())
        .find(|at| *at > now)
        .unwrap_or(Timestamp::MAX)
}

/// The first 01:00 after the `last` run, or now if that has passed, with a delay that is drawn anew
/// each time.
fn next_update(last: Timestamp, now: Timestamp, zone: &TimeZone) -> Timestamp {
    let mut random = fastrand::Rng::with_seed(now.as_second().unsigned_abs());
    let delay = Duration::from_secs(random.u64(..DELAY_SECONDS_AT_MOST));

    zone.to_datetime(last)
        .date()
        .series(1.day())
        .filter_map(|day| zone.to_timestamp(day.at(1, 0, 0, 0)).ok())
        .find(|at| *at > last)
        .map_or(Timestamp::MAX, |at| at.max(now) + delay)
}
