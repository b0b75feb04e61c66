//! Weekly habits: when people use a guest, in the past and in the days to come.
//!
//! Whether and when a habit occurs on a day depends only on the seed, the guest and the date. So
//! the history that `rrddata` shows and the days that are played follow the same habits.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fastrand::Rng;
use jiff::civil::{Date, Time};
use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp, ToSpan};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_model::Vmid;

use super::notations::{Rate, Share, Span, Weekdays};
use super::rhythm::Bursts;

const LONGEST_USE: Duration = Duration::from_hours(7 * 24);
const VARIES_AT_MOST: Duration = Duration::from_hours(12);

/// One entry of a guest's `habits`.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Habit {
    #[serde(default)]
    pub days: Weekdays,
    pub from: Time,
    #[serde(rename = "for")]
    pub lasting: Span,
    /// The share of its processors that the guest uses meanwhile.
    #[serde(default = "default_cpu")]
    pub cpu: Share,
    #[serde(default)]
    pub network: Option<Rate>,
    /// The load comes only in bursts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bursts: Option<Bursts>,
    /// How likely the use is on each of its days.
    #[serde(default = "certain")]
    pub chance: Share,
    /// The use begins up to this much earlier or later. Its length varies by as much, but by no
    /// more than a quarter.
    #[serde(default)]
    pub varies: Option<Span>,
    /// How likely a use is to last twice as long, as when somebody watches a second film.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub overruns: Option<Share>,
    /// The user sends a wake-up packet to a guest that is off.
    #[serde(default)]
    pub knocks: bool,
}

fn default_cpu() -> Share {
    Share(0.4)
}

fn certain() -> Share {
    Share(1.0)
}

impl Habit {
    /// What is wrong with the habit, if anything.
    pub(crate) fn fault(&self) -> Option<&'static str> {
        if self.lasting.0.is_zero() || self.lasting.0 > LONGEST_USE {
            return Some("`for` must be more than nothing and at most 168h");
        }
        if let Some(fault) = self.bursts.as_ref().and_then(Bursts::fault) {
            return Some(fault);
        }
        self.varies
            .is_some_and(|varies| varies.0 > VARIES_AT_MOST)
            .then_some("`varies` is at most 12h")
    }

    /// The start and the end of the use on this date, if the habit occurs then.
    fn period_on(
        &self,
        date: Date,
        zone: &TimeZone,
        mut random: Rng,
    ) -> Option<(Timestamp, Timestamp)> {
        let planned = self.days.0.contains(&date.weekday().to_monday_zero_offset());
        if !planned || random.f64() >= self.chance.0 {
            return None;
        }

        let mut jitter = |most: Duration| {
            SignedDuration::from_secs(((random.f64() * 2.0 - 1.0) * most.as_secs_f64()) as i64)
        };
        let varies = self.varies.map_or(Duration::ZERO, |varies| varies.0);
        let from = zone.to_timestamp(date.to_datetime(self.from)).ok()? + jitter(varies);
        let length_varies = varies.min(self.lasting.0 / 4);
        let until = from + self.lasting.0 + jitter(length_varies);

        let overruns = self.overruns.is_some_and(|chance| random.f64() < chance.0);
        Some((from, if overruns { until + until.duration_since(from) } else { until }))
    }
}

/// One time that a habit occurs.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Occurrence<'a> {
    pub from: Timestamp,
    pub until: Timestamp,
    pub habit: &'a Habit,
}

/// The habits of one guest.
#[derive(Clone, Debug)]
pub(crate) struct Routine {
    pub habits: Vec<Habit>,
    /// The user starts the guest for each use, and shuts it down afterwards.
    pub on_demand: bool,
}

/// A time in which somebody wanted to use a guest that was not running.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct MissedUse {
    pub guest: Vmid,
    pub from: Timestamp,
    pub until: Timestamp,
}

/// The habits of all guests, and what has become of them.
#[derive(Clone, Debug)]
pub(crate) struct GuestUsage {
    pub routines: BTreeMap<Vmid, Routine>,
    /// The guests that somebody uses now, or wants to.
    pub in_use: BTreeSet<Vmid>,
    /// The time in use, summed over all guests.
    pub time_in_use: Duration,
    pub missed: Vec<MissedUse>,
    /// PVE has no history from before this time.
    pub history_since: Timestamp,
    pub zone: TimeZone,
    seed: u64,
}

impl GuestUsage {
    pub fn new(zone: TimeZone, seed: u64, history_since: Timestamp) -> GuestUsage {
        GuestUsage {
            routines: BTreeMap::new(),
            in_use: BTreeSet::new(),
            time_in_use: Duration::ZERO,
            missed: Vec::new(),
            history_since,
            zone,
            seed,
        }
    }

    /// A generator that depends only on the seed and the arguments. `stream` says what is drawn,
    /// such as the number of a habit, and `index` for which day or time.
    pub fn rng_for(&self, guest: Vmid, stream: i64, index: i64) -> Rng {
        let parts = [u64::from(guest.0), stream.cast_unsigned(), index.cast_unsigned()];
        let mixed = parts.iter().fold(self.seed, |seed, part| Rng::with_seed(seed ^ part).u64(..));
        Rng::with_seed(mixed)
    }

    /// The uses of a guest that overlap this period.
    pub fn between(&self, guest: Vmid, from: Timestamp, until: Timestamp) -> Vec<Occurrence<'_>> {
        let date = |at: Timestamp| at.to_zoned(self.zone.clone()).date();
        let Some(routine) = self.routines.get(&guest) else { return Vec::new() };

        let mut found = Vec::new();
        for (habit, number) in routine.habits.iter().zip(0..) {
            // A use can both begin late and last longer.
            let usual = habit.lasting.0 + VARIES_AT_MOST;
            let longest = if habit.overruns.is_some() { 2 * usual } else { usual };
            let first = date(from - longest - VARIES_AT_MOST);
            let last = date(until + VARIES_AT_MOST);
            for day in first.series(1.day()).take_while(|day| *day <= last) {
                // Any factor of at least 366 gives each day its own key.
                let day_key = i64::from(day.year()) * 400 + i64::from(day.day_of_year());
                let random = self.rng_for(guest, number, day_key);
                if let Some((start, end)) = habit.period_on(day, &self.zone, random) {
                    found.push(Occurrence { from: start, until: end, habit });
                }
            }
        }

        found.retain(|occurrence| occurrence.until > from && occurrence.from < until);
        found
    }
}
