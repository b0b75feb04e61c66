//! The periods in which a host was on for the pool, because guests had no room elsewhere. They show
//! how often the host was started in a day, and how long the breaks last in which it is not needed.

use std::collections::VecDeque;
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

/// Older periods are dropped, because they say little about the present load.
const RETENTION: Duration = Duration::from_hours(14 * 24);
/// The most periods that are kept. A host with the usual `starts_a_day` has fewer in [`RETENTION`].
const KEPT: usize = 120;
/// A past break predicts a new one if both begin this close to the same time of day.
const NEAR_SECONDS: i64 = 2 * 3600;
/// With fewer such breaks, nothing is predicted.
const BREAKS_AT_LEAST: usize = 3;
const DAY_SECONDS: i64 = 24 * 3600;

/// One period in which a host was needed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OnPeriod {
    pub from: Timestamp,
    /// `None` while it is needed.
    pub until: Option<Timestamp>,
    /// When the host came up for it, if it was off.
    pub started: Option<Timestamp>,
}

/// The periods of one host, the newest last.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct OnPeriods(VecDeque<OnPeriod>);

impl OnPeriods {
    pub fn last(&self) -> Option<&OnPeriod> {
        self.0.back()
    }

    pub fn open(&self) -> Option<&OnPeriod> {
        self.last().filter(|period| period.until.is_none())
    }

    /// How often the host has come up for the pool since then.
    pub fn starts_since(&self, since: Timestamp) -> usize {
        self.0.iter().filter(|period| period.started >= Some(since)).count()
    }

    /// The median length of the breaks that began at about this time of day; `None` while there
    /// were too few.
    pub fn usual_break(&self, at: Timestamp) -> Option<Duration> {
        let is_near = |began: &Timestamp| {
            let apart = (at.as_second() - began.as_second()).rem_euclid(DAY_SECONDS);
            apart.min(DAY_SECONDS - apart) <= NEAR_SECONDS
        };
        let break_between = |(period, next): (&OnPeriod, &OnPeriod)| {
            let began = period.until.filter(is_near)?;
            Some(next.from.duration_since(began).unsigned_abs())
        };

        let mut breaks: Vec<Duration> =
            self.0.iter().zip(self.0.iter().skip(1)).filter_map(break_between).collect();
        breaks.sort_unstable();
        (breaks.len() >= BREAKS_AT_LEAST).then(|| breaks[(breaks.len() - 1) / 2])
    }

    pub(super) fn begin(&mut self, at: Timestamp) {
        self.end(at);
        self.0.retain(|period| period.until.is_some_and(|until| at < until + RETENTION));
        self.0.drain(..self.0.len().saturating_sub(KEPT));
        self.0.push_back(OnPeriod { from: at, until: None, started: None });
    }

    pub(super) fn end(&mut self, at: Timestamp) {
        if let Some(period) = self.0.back_mut() {
            period.until.get_or_insert(at);
        }
    }

    pub(super) fn host_came_up(&mut self, at: Timestamp) {
        if let Some(period) = self.0.back_mut().filter(|period| period.until.is_none()) {
            period.started.get_or_insert(at);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(day: u64, hour: u64) -> Timestamp {
        Timestamp::UNIX_EPOCH + Duration::from_hours(24 * day + hour)
    }

    #[test]
    fn a_lunch_break_is_expected_to_be_short_and_an_evening_long() {
        let mut periods = OnPeriods::default();
        let mut expected = Vec::new();
        for day in 0..4 {
            for (from, until) in [(8, 12), (13, 18)] {
                periods.begin(at(day, from));
                periods.end(at(day, until));
            }
            let hours =
                |hour| periods.usual_break(at(day + 1, hour)).map(|length| length.as_secs() / 3600);
            expected.push([hours(11), hours(19), hours(3)]);
        }

        let lunch = [Some(1), None, None];
        assert_eq!(expected, [[None; 3], [None; 3], lunch, [Some(1), Some(14), None]]);
    }

    #[test]
    fn only_a_boot_while_it_is_needed_counts_as_a_start() {
        let mut periods = OnPeriods::default();
        periods.host_came_up(at(0, 1));
        periods.begin(at(0, 2));
        periods.end(at(0, 3));
        periods.host_came_up(at(0, 4));
        periods.begin(at(0, 5));
        periods.host_came_up(at(0, 6));

        assert_eq!([at(0, 0), at(0, 7)].map(|since| periods.starts_since(since)), [1, 0]);
    }
}
