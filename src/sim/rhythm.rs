//! Load that is not flat: a player that fetches a film in bursts, and the spikes of an idle guest's
//! cron jobs.

use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::Vmid;

use super::notations::{Share, Span};
use super::world::{QueuedEvent, World};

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

/// `spikes` of a guest: load that is no use.
#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Spikes {
    pub every: Span,
    #[serde(rename = "for", default = "usual_length")]
    pub lasting: Span,
    #[serde(default = "usual_cpu")]
    pub cpu: Share,
    /// Cycles are counted from midnight UTC, and each spike begins this far into its cycle.
    #[serde(default)]
    pub offset: Option<Span>,
}

fn usual_length() -> Span {
    Span(Duration::from_mins(1))
}

fn usual_cpu() -> Share {
    Share(0.35)
}

impl Bursts {
    /// What is wrong with them, if anything.
    pub fn fault(&self) -> Option<&'static str> {
        cycle_fault(self.every, self.lasting)
    }

    /// The share of the time in which there is load.
    pub(crate) fn duty(&self) -> f64 {
        self.lasting.0.as_secs_f64() / self.every.0.as_secs_f64()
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
#[derive(Clone, Copy, Debug)]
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

    /// Whether a look every half minute finds each burst, and the next one within five minutes.
    pub(crate) fn is_plain_to_see(&self) -> bool {
        self.lasts >= 60 && self.every - self.lasts <= 240
    }

    /// How far `at` is into its cycle.
    fn position(&self, at: i64) -> i64 {
        (at - self.first).rem_euclid(self.every)
    }

    fn has_load(&self, at: i64) -> bool {
        self.position(at) < self.lasts
    }

    /// When the load next begins or ends.
    fn next_edge(&self, at: i64) -> i64 {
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
    /// Its load pauses until the next burst.
    pub between_bursts: bool,
    /// The share of its processors that a spike takes now.
    pub spike_cpu: f64,
    /// The edge that is queued already.
    next_edge: Option<Timestamp>,
}

impl Rhythm {
    pub fn with_spikes(spikes: Option<Spikes>) -> Rhythm {
        Rhythm { spikes, ..Rhythm::default() }
    }
}

impl World {
    /// Gives a guest the load of this moment, and queues its next change.
    pub(crate) fn follow_rhythm(&mut self, vmid: Vmid) {
        let now = self.now.as_second();
        let Some(rhythm) = self.guests.get_mut(&vmid).map(|guest| &mut guest.rhythm) else {
            return;
        };
        rhythm.between_bursts = rhythm.bursts.is_some_and(|bursts| !bursts.has_load(now));
        let spike = rhythm.spikes.filter(|spikes| spikes.cycle().has_load(now));
        rhythm.spike_cpu = spike.map_or(0.0, |spikes| spikes.cpu.0);
        let cycles = rhythm.bursts.into_iter().chain(rhythm.spikes.map(|spikes| spikes.cycle()));
        let next = cycles.map(|cycle| cycle.next_edge(now)).min();
        let next = next.and_then(|second| Timestamp::from_second(second).ok());
        let queued = std::mem::replace(&mut rhythm.next_edge, next);
        if let Some(next) = next.filter(|next| Some(*next) != queued) {
            self.at(next, QueuedEvent::Rhythm(vmid));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const WORLD: &str = "
start: 2026-01-05T05:00:00Z
hosts: [{ name: a }]
guests:
  - { vmid: 100, kind: ct, host: a,
      habits: [{ from: '08:00', for: 1h, bursts: { every: 4m, for: 20s } }] }
  - { vmid: 101, kind: ct, host: a, spikes: { every: 1h, offset: 17m } }
  - { vmid: 102, kind: ct, host: a }
script:
  - { at: 2026-01-05T06:00:00Z, load: { guest: 102, cpu: 50%, bursts: { every: 5m, for: 1m } } }
  - { at: 2026-01-05T07:00:00Z, load: { guest: 102, cpu: 1% } }
";

    #[test]
    fn bursts_and_spikes_load_a_guest_for_their_share_of_the_time() {
        let mut world = World::read(WORLD).unwrap();
        let mut loaded_seconds = [0; 3];
        for _ in 0..6 * 360 {
            world.advance_to(world.now() + Duration::from_secs(10));
            for (guest, seconds) in world.guests().zip(&mut loaded_seconds) {
                *seconds += if guest.cpu_share() > 0.1 { 10 } else { 0 };
            }
        }
        assert_eq!(loaded_seconds, [15 * 20, 6 * 60, 12 * 60]);
    }

    #[test]
    fn a_burst_that_fills_its_cycle_is_refused() {
        let error = World::read(&WORLD.replace("for: 20s", "for: 4m")).err().unwrap();
        assert!(error.contains("guest 100") && error.contains("shorter than"), "{error}");
    }
}
