//! What is remembered of a host's ZFS pools and certificates, so that it is known while it is off.

use std::collections::BTreeMap;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::upkeep::{Certificate, ObservedPools, PoolScan, ScanKind, ZfsPool};
use spot_model::{Answer, HostName, Observation, Question};

/// What PVE does by a timer, and only while the host is on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Chore {
    Scrub,
    Renewal,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct UpkeepRecord {
    pub health: HostHealth,
    pub tries: BTreeMap<Chore, Tries>,
}

/// How many windows the host was on for a chore since that chore was last seen to be completed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tries {
    pub count: u32,
    /// The end of the last window for it.
    pub until: Timestamp,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct HostHealth {
    pub pools: BTreeMap<String, PoolRecord>,
    pub certificates: Vec<Certificate>,
    /// The time zone of its timers; `None` until the host has been read.
    pub zone: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PoolRecord {
    pub healthy: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub suspended: bool,
    pub first_seen: Timestamp,
    /// The end of the last scrub that was seen. ZFS itself forgets it with the next scan.
    pub scrubbed: Option<Timestamp>,
    /// The scan that runs, and since when.
    pub running: Option<(ScanKind, Timestamp)>,
}

impl UpkeepRecord {
    pub fn is_empty(&self) -> bool {
        *self == UpkeepRecord::default()
    }

    pub fn update(&mut self, health: HostHealth) {
        for (chore, tries) in &mut self.tries {
            if health.shows_completed(*chore, &self.health) {
                tries.count = 0;
            }
        }
        self.health = health;
    }

    pub(super) fn tried(&mut self, chore: Chore, until: Timestamp) {
        let count = self.tries.get(&chore).map_or(0, |tries| tries.count) + 1;
        self.tries.insert(chore, Tries { count, until });
    }
}

impl HostHealth {
    /// This record, updated from the last answers about `host`. What could not be read stays as it
    /// was.
    #[must_use]
    pub fn updated_by(&self, seen: &Observation, host: &HostName) -> HostHealth {
        let mut health = self.clone();

        if let Some(Answer::Pools(observed)) = seen.last_answer(&Question::Pools(host.clone())) {
            for pool in health.pools.values_mut() {
                pool.running = None;
            }
            if let ObservedPools::Listed(pools) = observed {
                health.pools.clear();
                for (name, pool) in pools {
                    let record = PoolRecord::of(pool, self.pools.get(name), seen.at.civil);
                    health.pools.insert(name.clone(), record);
                }
            }
        }

        let answer = seen.last_answer(&Question::Certificates(host.clone()));
        if let Some(Answer::Certificates { certificates, zone }) = answer {
            health.certificates.clone_from(certificates);
            health.zone = Some(zone.clone());
        }

        health
    }

    pub fn has_chores(&self) -> bool {
        !self.pools.is_empty() || !self.certificates.is_empty()
    }

    /// Each pool with a running scan, its kind and its beginning.
    pub fn running_scans(&self) -> impl Iterator<Item = (&str, ScanKind, Timestamp)> {
        self.pools.iter().filter_map(|(name, pool)| {
            pool.running.map(|(kind, since)| (name.as_str(), kind, since))
        })
    }

    pub fn suspended_pools(&self) -> impl Iterator<Item = &str> {
        self.pools.iter().filter(|(_, pool)| pool.suspended).map(|(name, _)| name.as_str())
    }

    fn shows_completed(&self, chore: Chore, before: &HostHealth) -> bool {
        let last_scrub =
            |health: &HostHealth| health.pools.values().filter_map(|pool| pool.scrubbed).max();
        let is_new = |new: &Certificate| before.certificates.iter().all(|old| old.ends != new.ends);

        match chore {
            Chore::Scrub => last_scrub(self) > last_scrub(before),
            Chore::Renewal => self.certificates.iter().any(is_new),
        }
    }
}

impl PoolRecord {
    fn of(pool: &ZfsPool, known: Option<&PoolRecord>, now: Timestamp) -> PoolRecord {
        let mut record = PoolRecord {
            healthy: pool.healthy,
            suspended: pool.suspended,
            first_seen: known.map_or(now, |known| known.first_seen),
            scrubbed: known.and_then(|known| known.scrubbed),
            running: None,
        };

        match pool.scan {
            PoolScan::Idle => {}
            PoolScan::Scrubbed(at) => record.scrubbed = Some(at),
            PoolScan::Running { kind, since } => {
                let known_start = known
                    .and_then(|known| known.running)
                    .filter(|(known_kind, _)| *known_kind == kind)
                    .map(|(_, at)| at);
                let shown_start = since.filter(|at| *at <= now);
                let since = match kind {
                    ScanKind::Scrub | ScanKind::Expansion | ScanKind::Removal => {
                        shown_start.or(known_start)
                    }
                    // With a failing disk a resilver begins again and again. The first beginning is
                    // kept, so that the time limit that counts from it does not move.
                    ScanKind::Resilver => known_start.or(shown_start),
                };
                record.running = Some((kind, since.unwrap_or(now)));
            }
        }

        record
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_resilver_neither_hides_the_last_scrub_nor_moves_its_own_beginning() {
        let day = |number: i64| Timestamp::from_second(number * 86_400).unwrap();
        let resilver = |since| PoolScan::Running { kind: ScanKind::Resilver, since: Some(since) };
        let pool = |scan| ZfsPool { healthy: true, suspended: false, scan };

        let mut record = PoolRecord::of(&pool(PoolScan::Scrubbed(day(1))), None, day(2));
        for number in [3, 4] {
            record = PoolRecord::of(&pool(resilver(day(number))), Some(&record), day(number));
        }
        assert_eq!(record.running, Some((ScanKind::Resilver, day(3))));

        record = PoolRecord::of(&pool(PoolScan::Idle), Some(&record), day(5));
        assert_eq!(
            (record.scrubbed, record.first_seen, record.running),
            (Some(day(1)), day(2), None)
        );
    }
}
