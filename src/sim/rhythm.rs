//! Load that is not flat: a player that fetches a film in bursts, and the spikes of an idle guest's
//! cron jobs.

use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::notations::{Share, Span};

/// Shorter cycles would only slow the simulation down, because PVE reports every ten seconds.
const SHORTEST_CYCLE: Duration = Duration::from_secs(10);
const LONGEST_CYCLE: Duration = Duration::from_hours(7 * 24);

/// `bursts` of a habit or of a `load`: the load is there only `for` a part of `every` cycle.
#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Bursts {
    pub every: Span,
    #[serde(rename = "for")]
    pub lasting: Span,
}

/// `spikes` of a guest: short load that does not come from people.
#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Spikes {
    pub every: Span,
    #[serde(rename = "for", default = "default_length")]
    pub lasting: Span,
    #[serde(default = "default_cpu")]
    pub cpu: Share,
    /// Cycles are counted from midnight UTC, and each spike begins this far into its cycle.
    #[serde(default)]
    pub offset: Option<Span>,
}

fn default_length() -> Span {
    Span(Duration::from_mins(1))
}

fn default_cpu() -> Share {
    Share(0.35)
}

impl Bursts {
    /// What is wrong with these bursts, if anything.
    pub fn fault(&self) -> Option<&'static str> {
        cycle_fault(self.every, self.lasting)
    }

    pub(crate) fn starting(&self, first: Timestamp) -> Cycle {
        Cycle::new(first.as_second(), self.every, self.lasting)
    }
}

impl Spikes {
    pub(crate) fn fault(&self) -> Option<&'static str> {
        cycle_fault(self.every, self.lasting)
    }

    pub(crate) fn cycle(&self) -> Cycle {
        let offset = self.offset.map_or(0, |offset| offset.0.as_secs() % self.every.0.as_secs());
        Cycle::new(offset.cast_signed(), self.every, self.lasting)
    }
}

fn cycle_fault(every: Span, lasting: Span) -> Option<&'static str> {
    if !(SHORTEST_CYCLE..=LONGEST_CYCLE).contains(&every.0) {
        return Some("`every` must be between 10s and 168h");
    }
    let fits = (1..every.0.as_secs()).contains(&lasting.0.as_secs());
    (!fits).then_some("`for` must be at least 1s, and shorter than `every`")
}

/// Load that repeats, in Unix seconds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Cycle {
    first: i64,
    every: i64,
    lasts: i64,
}

impl Cycle {
    fn new(first: i64, every: Span, lasting: Span) -> Cycle {
        let every = every.0.clamp(SHORTEST_CYCLE, LONGEST_CYCLE).as_secs().cast_signed();
        Cycle { first, every, lasts: lasting.0.as_secs().cast_signed().clamp(1, every) }
    }

    /// Whether a reading every half minute finds each burst, and the next one within five minutes.
    pub(crate) fn is_easy_to_detect(&self) -> bool {
        self.lasts >= 60 && self.every - self.lasts <= 240
    }

    /// The share of its busiest minute in which there is load.
    pub(crate) fn share_of_busiest_minute(&self) -> f64 {
        (self.lasts as f64 / self.every.min(60) as f64).min(1.0)
    }

    /// How far `at` is into its cycle.
    fn position(&self, at: i64) -> i64 {
        (at - self.first).rem_euclid(self.every)
    }

    pub(crate) fn has_load(&self, at: i64) -> bool {
        self.position(at) < self.lasts
    }

    /// When the load next begins or ends.
    pub(crate) fn next_edge(&self, at: i64) -> i64 {
        at - self.position(at) + if self.has_load(at) { self.lasts } else { self.every }
    }

    /// The seconds with load in this period.
    pub(crate) fn loaded_seconds(&self, from: i64, until: i64) -> i64 {
        self.loaded_before(until) - self.loaded_before(from)
    }

    fn loaded_before(&self, at: i64) -> i64 {
        (at - self.first).div_euclid(self.every) * self.lasts + self.position(at).min(self.lasts)
    }
}

/// The bursts and spikes of one guest, and where it stands in them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Rhythm {
    pub bursts: Option<Cycle>,
    pub spikes: Option<Spikes>,
    /// The guest's load pauses until the next burst.
    pub between_bursts: bool,
    /// The share of its processors that a spike takes now.
    pub spike_cpu: f64,
    /// The next start or end of a burst or spike, for which an event is queued already.
    pub next_edge: Option<Timestamp>,
}

impl Rhythm {
    pub fn with_spikes(spikes: Option<Spikes>) -> Rhythm {
        Rhythm { spikes, ..Rhythm::default() }
    }
}
