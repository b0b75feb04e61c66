//! Joins overlapping or adjacent openings of one window into runs, and finds the start and end of a
//! run.

use jiff::civil::{Date, DateTime};
use jiff::{Timestamp, ToSpan};

use super::{Close, HORIZON_DAYS, JOINS_AT_MOST, Window};

/// The end of a run of joined openings.
pub(super) struct RunEnd {
    pub(super) closes: Option<Timestamp>,
}

// Functions on runs of joined openings.
impl Window {
    /// An opening of the run at `now`, and the run's end.
    pub(super) fn run_at(&self, now: Timestamp) -> Option<(DateTime, RunEnd)> {
        let reached = self.latest_civil_time(now);
        let from = match &self.close {
            // All openings have the same length, so the latest one closes last.
            Close::For { length, .. } => {
                let longest = i32::try_from(length.as_hours() / 24).expect("at most 366") + 2;
                let limit = reached.date().saturating_sub(longest.days());
                self.previous_from(reached, limit)?
            }
            // All earlier openings were closed by the latest `to`.
            Close::To(to) => {
                let limit = reached.date().saturating_sub(HORIZON_DAYS.days());
                let last_close = to.previous(reached, limit).unwrap_or(limit.into());
                self.next_from(last_close, reached.date()).filter(|from| *from <= reached)?
            }
        };

        let run = self.run_from(from, self.instant(from));
        run.closes.is_none_or(|closes| closes > now).then_some((from, run))
    }

    /// The end of the run that `from` belongs to.
    pub(super) fn run_from(&self, mut from: DateTime, mut opens: Timestamp) -> RunEnd {
        let limit = from.date().saturating_add(HORIZON_DAYS.days());
        for _ in 0..JOINS_AT_MOST {
            let closes = match &self.close {
                Close::For { length, dense } => {
                    if *dense && let Some(last) = self.last_opening_of_day(from) {
                        (from, opens) = last;
                    }
                    opens.checked_add(*length).ok()
                }
                Close::To(to) => {
                    to.next(from.saturating_add(1.second()), limit).map(|to| self.instant(to))
                }
            };
            let Some(closes) = closes else { return RunEnd { closes: None } };

            // Openings that are adjacent by civil time are also joined on the night that is an hour
            // longer.
            let reached = match &self.close {
                Close::For { length, .. } => {
                    self.latest_civil_time(closes).max(from.saturating_add(*length))
                }
                Close::To(_) => self.latest_civil_time(closes),
            };

            // The latest opening within the run extends it furthest.
            let Some(joined) = self.previous_from(reached, from.date()) else {
                return RunEnd { closes: Some(closes) };
            };
            if joined <= from {
                return RunEnd { closes: Some(closes) };
            }

            let at = self.instant(joined);
            let extends_run = match &self.close {
                Close::For { .. } => true,
                // Compared as civil times: an opening whose own `to` has already passed does not
                // extend the run.
                Close::To(to) => to
                    .next(joined.saturating_add(1.second()), limit)
                    .is_none_or(|to| self.instant(to) > closes),
            };
            if !extends_run {
                return RunEnd { closes: Some(closes) };
            }

            if joined.date() >= limit {
                break;
            }
            from = joined;
            opens = at;
        }
        RunEnd { closes: None }
    }

    /// The start of the run that `from` belongs to.
    pub(super) fn run_began(&self, mut from: DateTime) -> Timestamp {
        // A window that is always open has no start; a fixed date for the whole year keeps the
        // result constant.
        let year = from.year().saturating_sub(1);
        let limit = Date::new(year, 1, 1).unwrap_or(Date::MIN);
        let mut opens = self.instant(from);

        for _ in 0..JOINS_AT_MOST {
            if let Close::For { dense: true, .. } = self.close
                && let Some(first) = self.first_opening_of_day(from)
            {
                (from, opens) = first;
            }

            let Ok(before) = from.checked_sub(1.second()) else { break };
            let Some((earlier, closed)) = self.opening_before(before, limit) else { break };
            if closed < opens {
                break;
            }

            from = earlier;
            opens = self.instant(earlier);
        }
        opens
    }

    /// The latest opening not after `until`, with its end; among openings with the same end, the
    /// earliest.
    fn opening_before(&self, until: DateTime, limit: Date) -> Option<(DateTime, Timestamp)> {
        let latest = self.previous_from(until, limit)?;
        match &self.close {
            Close::For { length, .. } => {
                let by_the_clock = self.instant(latest.saturating_add(*length));
                let elapsed = self.instant(latest).checked_add(*length).ok()?;
                Some((latest, elapsed.max(by_the_clock)))
            }
            Close::To(to) => {
                let ahead = until.date().saturating_add(HORIZON_DAYS.days());
                let closes = to.next(latest.saturating_add(1.second()), ahead)?;
                let last_close = to.previous(latest, limit).unwrap_or(limit.into());
                let earliest = self.next_from(last_close, latest.date()).unwrap_or(latest);
                Some((earliest.min(latest), self.instant(closes)))
            }
        }
    }

    /// The last opening on the date of `from`, if the clock does not change in between.
    fn last_opening_of_day(&self, from: DateTime) -> Option<(DateTime, Timestamp)> {
        self.without_clock_change(from, from.date().to_datetime(self.from.last_in_day()))
    }

    /// The first opening on the date of `from`, if the clock does not change in between.
    fn first_opening_of_day(&self, from: DateTime) -> Option<(DateTime, Timestamp)> {
        self.without_clock_change(from, from.date().to_datetime(self.from.first_in_day()))
    }

    /// `to` with its instant, if the clock does not change between `from` and `to`.
    fn without_clock_change(&self, from: DateTime, to: DateTime) -> Option<(DateTime, Timestamp)> {
        let at = self.instant(to);
        let elapsed = at.duration_since(self.instant(from));
        (elapsed == to.duration_since(from)).then_some((to, at))
    }

    /// The first time from `at` on that matches `from` and is not on an excepted date.
    pub(super) fn next_from(&self, mut at: DateTime, limit: Date) -> Option<DateTime> {
        loop {
            let from = self.from.next(at, limit)?;
            if !self.excepted(from.date()) {
                return Some(from);
            }
            // Ends at `limit`, because each iteration moves to a later date.
            at = from.date().checked_add(1.day()).ok()?.into();
        }
    }

    /// The last time up to `at` that matches `from` and is not on an excepted date.
    fn previous_from(&self, mut at: DateTime, limit: Date) -> Option<DateTime> {
        loop {
            let from = self.from.previous(at, limit)?;
            if !self.excepted(from.date()) {
                return Some(from);
            }
            // Ends at `limit`, because each iteration moves to an earlier date.
            at = from
                .date()
                .to_datetime(jiff::civil::Time::midnight())
                .checked_sub(1.second())
                .ok()?;
        }
    }

    fn excepted(&self, date: Date) -> bool {
        self.except.iter().any(|except| except.holds(date))
    }
}
