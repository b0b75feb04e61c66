//! The load that the hosts have reported since the start, from which PVE's history is made.
//!
//! Only changes are stored, so a quiet month takes next to no memory.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{HostName, Vmid};

use super::load::{Draw, HostNetwork};
use super::rhythm::Cycle;

/// PVE's history bridges a gap of this many seconds between two reports.
const HEARTBEAT: i64 = 120;

/// The time for which the reports have shown one state, in Unix seconds.
#[derive(Clone, Debug)]
pub(crate) struct Period<T> {
    pub from: i64,
    pub until: i64,
    pub state: T,
}

/// The states of one host or guest, oldest first.
#[derive(Clone, Debug)]
pub(crate) struct Track<T>(Vec<Period<T>>);

impl<T> Default for Track<T> {
    fn default() -> Track<T> {
        Track(Vec::new())
    }
}

impl<T: PartialEq> Track<T> {
    /// Adds a report, whose state lasts until the next one.
    pub fn note(&mut self, now: i64, state: T) {
        if let Some(last) = self.0.last_mut().filter(|last| now - last.until <= HEARTBEAT) {
            last.until = now;
            if last.state == state {
                return;
            }
        }
        self.0.push(Period { from: now, until: now, state });
    }

    /// The parts of its periods that lie between these times.
    pub fn between(&self, from: i64, until: i64) -> impl Iterator<Item = Period<&T>> + Clone {
        let first = self.0.partition_point(|period| period.until <= from);
        self.0[first..].iter().take_while(move |period| period.from < until).map(move |period| {
            Period {
                from: period.from.max(from),
                until: period.until.min(until),
                state: &period.state,
            }
        })
    }
}

impl<T> Period<T> {
    pub fn seconds(&self) -> i64 {
        self.until - self.from
    }
}

/// The load of a running guest.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct RunningLoad {
    /// The number of its host.
    pub host: u32,
    pub steady: Draw,
    /// The bursts in which it has that load, and its load between them.
    pub bursts: Option<(Cycle, Draw)>,
}

impl RunningLoad {
    /// The average between these times.
    pub fn average(&self, from: i64, until: i64) -> Draw {
        let Some((cycle, between)) = self.bursts else { return self.steady };
        let share = cycle.loaded_seconds(from, until) as f64 / (until - from).max(1) as f64;
        between.zip(self.steady, |low, high| low + (high - low) * share)
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Played {
    /// A stopped guest has no load.
    pub guests: BTreeMap<Vmid, Track<Option<RunningLoad>>>,
    pub hosts: BTreeMap<HostName, Track<HostNetwork>>,
    /// The guests that were there at the start, and whether each had run until then.
    pub ran_before: BTreeMap<Vmid, bool>,
    /// The last replication that the script began for each guest.
    pub replications: BTreeMap<Vmid, PlayedReplication>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct PlayedReplication {
    pub began: Timestamp,
    pub takes: Duration,
    /// When the one before it began. Frequent runs stand for a job with such a schedule.
    pub previous: Option<Timestamp>,
}
