//! Checks a window on its own: whether it never opens, never closes, or overlaps itself.
//!
//! Some of these faults are independent of the date, and the window is rejected. Others show only
//! in a look ahead from a given day: exceptions that leave no date, clock changes. They are
//! reported to the caller that looks ahead, and a running service never rejects a window for them,
//! because a policy that is valid today must still be valid after a restart tomorrow.

use std::time::Duration;

use jiff::civil::{Date, DateTime, date};
use jiff::{Timestamp, ToSpan};
use spot_messages::exactly;

use super::{
    CHANGES_AT_MOST, Close, Except, HORIZON_DAYS, LONGEST_OPENING, Until, Window, WindowError,
    WindowPart,
};

/// The maximum number of a day's openings compared with their ends; beyond that only the first ones
/// count.
const OPENINGS_OF_A_DAY: u32 = 4_000;
/// The maximum number of openings examined around one clock change: every second of an hour, which
/// a gap may skip.
const OPENINGS_OF_A_NIGHT: u32 = 4_000;

/// An opening that begins before the previous one has closed, because the clock was put forward in
/// between.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClockOverlap {
    pub opens: Timestamp,
    /// When the previous opening closes.
    pub closes: Timestamp,
}

impl Window {
    /// Three years, one of them with a 29 February. They contain every kind of day and month,
    /// whatever the date is today. A window that opens once is judged from its own date.
    fn every_kind_of_day(&self) -> (Date, Date) {
        match self.from.once() {
            Some(once) => (once.date(), once.date().saturating_add(HORIZON_DAYS.days())),
            None => (date(2027, 1, 1), date(2030, 1, 31)),
        }
    }

    /// Rejects a window that never opens or never closes, whatever the date.
    pub(super) fn check(&self, until: &Until<'_>) -> Result<(), WindowError> {
        let fault = |part, message: &str, help: &str| {
            Err(WindowError { part, message: message.into(), help: help.into() })
        };

        let (first, last) = self.every_kind_of_day();
        let never = "this never happens: no month named has such a day";
        if self.from.next(first.into(), last).is_none() {
            return fault(WindowPart::From, never, "write a date that exists");
        }

        if let (Close::To(to), Until::To(_)) = (&self.close, until) {
            let is_too_long = |from: DateTime, to: DateTime| {
                Duration::try_from(to.duration_since(from))
                    .is_ok_and(|length| length > LONGEST_OPENING)
            };
            match (self.from.once(), to.once()) {
                (None, Some(to)) => {
                    let after = to.date().saturating_add(1.day());
                    return fault(
                        WindowPart::To,
                        "a date closes the window once, but `from` opens it again and again",
                        &format!(
                            "write a date in `from`, too; or end each opening, and the series by \
                             `except: [\"{after}..2999-12-31\"]`"
                        ),
                    );
                }
                (Some(from), Some(to)) if to < from => {
                    let help = "write a later `to`; after New Year's Eve, with the next year";
                    return fault(WindowPart::To, "the window would close before it opens", help);
                }
                (Some(from), Some(to)) if is_too_long(from, to) => {
                    let message = "a window is open for at most 366 days";
                    let help = "correct the year, or write two windows";
                    return fault(WindowPart::To, message, help);
                }
                (_, None) if to.next(first.into(), last).is_none() => {
                    return fault(WindowPart::To, never, "write a date that exists");
                }
                (Some(_), Some(_)) | (_, None) => {}
            }

            if *to == self.from {
                let help = "write a later `to`, or `for: 24h` for a whole day";
                return fault(WindowPart::To, "the window would close when it opens", help);
            }
        }

        // An excepted date is reported by the look ahead, which knows whether it is past.
        if self.from.once().is_none() && self.in_any_year().next_from(first.into(), last).is_none()
        {
            return fault(
                WindowPart::Whole,
                "the window never opens: its exceptions leave no date",
                "shorten `except`, or remove the window",
            );
        }
        Ok(())
    }

    /// How long its openings last by the clock, if it closes by `to`.
    fn lengths(&self) -> Vec<Duration> {
        let Close::To(to) = &self.close else { return Vec::new() };
        let window = self.in_any_year();
        let (first, last) = self.every_kind_of_day();

        let after = |opens: &DateTime| window.next_from(*opens + 1.second(), last);
        let openings = std::iter::successors(window.next_from(first.into(), last), after);
        let lasts = |from: DateTime| Some(to.next(from + 1.second(), last)?.duration_since(from));
        openings
            .take(OPENINGS_OF_A_DAY as usize)
            .filter_map(lasts)
            .map(|length| length.unsigned_abs())
            .collect()
    }

    /// The longest opening, if the window stays open for weeks in some months only. That happens
    /// from `Sat#1` to `Sun#1` in a month whose first Sunday comes before its first Saturday.
    pub fn misses_its_week(&self) -> Option<Duration> {
        const WEEK: Duration = Duration::from_secs(7 * 86_400);
        if !matches!(&self.close, Close::To(to) if to.counts_weeks()) {
            return None;
        }

        let lengths = self.lengths();
        let shortest = *lengths.iter().min()?;
        let longest = *lengths.iter().max()?;
        (shortest < WEEK && longest > 2 * WEEK).then_some(longest)
    }

    /// Rejects a length that does not fit into every opening.
    pub(super) fn check_needed_length(&self, length: Duration) -> Result<(), WindowError> {
        match self.lengths().into_iter().min().filter(|shortest| *shortest < length) {
            None => Ok(()),
            Some(shortest) => Err(WindowError {
                part: WindowPart::For,
                message: format!(
                    "`for` is longer than the window, which lasts {} from `from` to `to`",
                    exactly(shortest)
                ),
                help: "shorten `for`; or remove `to`, so that it is open that long".into(),
            }),
        }
    }

    /// The window without exceptions that have a year, because those end at some time.
    fn in_any_year(&self) -> Window {
        let yearly = |except: &&Except| match except {
            Except::Yearly { .. } => true,
            Except::Dates { .. } => false,
        };
        Window { except: self.except.iter().filter(yearly).copied().collect(), ..self.clone() }
    }

    /// The window without any exception.
    fn unexcepted(&self) -> Window {
        Window { except: Vec::new(), ..self.clone() }
    }

    /// Whether openings overlap by civil time, so that some end only with the next one. Adjacent
    /// openings do not overlap.
    pub fn overlaps_itself(&self) -> bool {
        let window = self.in_any_year();
        let (first, last) = self.every_kind_of_day();
        let Some(mut from) = window.next_from(first.into(), last) else { return false };

        // Days differ in two ways: whether `to` matches them, and how far off the next opening is.
        let mut walked = [false; 2];
        loop {
            let kind = match &window.close {
                Close::For { .. } => 0,
                Close::To(to) => usize::from(to.names_day(from.date())),
            };

            // One day of each kind is enough to find an overlap within a day.
            if !walked[kind] && window.overlaps_within_day(from) {
                return true;
            }
            walked[kind] = true;

            let latest = from.date().to_datetime(window.from.last_in_day());
            let Some(next) = window.next_from(latest + 1.second(), last) else { return false };
            if window.is_open_still(latest, next) {
                return true;
            }
            from = next;
        }
    }

    /// Whether two openings on the day of `first` overlap, from that one on.
    fn overlaps_within_day(&self, first: DateTime) -> bool {
        if let Close::For { length, .. } = &self.close {
            let narrowest = self.from.narrowest_gap_in_day_seconds();
            return narrowest.is_some_and(|gap| i64::from(gap) < length.as_secs());
        }

        let mut opening = first;
        for _ in 0..OPENINGS_OF_A_DAY {
            let Some(next) = self.from.next(opening + 1.second(), first.date()) else {
                return false;
            };
            if self.is_open_still(opening, next) {
                return true;
            }
            opening = next;
        }
        false
    }

    /// Whether what opened at `opening` is still open at `next`, by civil time.
    fn is_open_still(&self, opening: DateTime, next: DateTime) -> bool {
        match &self.close {
            Close::For { length, .. } => {
                opening.checked_add(*length).is_ok_and(|closes| next < closes)
            }
            Close::To(to) => to.next(opening + 1.second(), next.date()).is_none_or(|to| next < to),
        }
    }

    /// Whether the window, once open, stays open beyond the horizon.
    pub fn never_closes(&self) -> bool {
        let window = self.in_any_year();
        let (first, last) = self.every_kind_of_day();
        let opening = window.next_from(first.into(), last);
        opening.is_some_and(|from| window.run_from(from, window.instant(from)).closes.is_none())
    }

    /// The first opening in `[from, until)` that overlaps the previous one because of a clock
    /// change.
    ///
    /// This happens only with `for`, and only in spring: the duration is elapsed time, while the
    /// next opening comes an hour earlier. Openings that fall on the same instant because of the
    /// gap count as one. Openings that are adjacent on all other days are ignored, because the
    /// overlap makes no difference.
    pub fn clock_overlap(&self, from: Timestamp, until: Timestamp) -> Option<ClockOverlap> {
        let Close::For { length, .. } = &self.close else { return None };

        let changes = self
            .zone
            .following(from)
            .map(|change| change.timestamp())
            .take_while(|at| *at < until)
            .take(CHANGES_AT_MOST);
        for change in changes {
            let Ok(earliest) = change.checked_sub(*length) else { continue };
            let limit = self.latest_civil_time(change).date().saturating_add(HORIZON_DAYS.days());
            let Some(mut opening) = self.next_from(self.latest_civil_time(earliest), limit) else {
                continue;
            };

            for _ in 0..OPENINGS_OF_A_NIGHT {
                let opened = self.instant(opening);
                let Some(next) = self.next_from(opening + 1.second(), limit) else { break };
                let opens = self.instant(next);
                let Ok(closes) = opened.saturating_add(*length) else { break };
                let are_adjacent = next.duration_since(opening) == *length;
                if opened < opens && opens < closes && !are_adjacent {
                    return Some(ClockOverlap { opens, closes });
                }
                if opened > change {
                    break;
                }
                opening = next;
            }
        }
        None
    }

    /// The first opening that a clock change in `[from, until)` skips, because it would open and
    /// close at the same instant. Returned as a civil time, because the clock never shows it.
    ///
    /// This happens only with `to`, which is a time on the local clock.
    pub fn clock_skips(&self, from: Timestamp, until: Timestamp) -> Option<DateTime> {
        let Close::To(to) = &self.close else { return None };
        let changes = self.zone.following(from).map(|change| change.timestamp());
        changes.take_while(|at| *at < until).take(CHANGES_AT_MOST).find_map(|change| {
            // The last time that the clock shows before the change, and the first one after it.
            let before = self.latest_civil_time(change.checked_sub(1.second()).ok()?);
            let after = self.latest_civil_time(change);

            let mut opening = before;
            for _ in 0..OPENINGS_OF_A_NIGHT {
                opening = self.next_from(opening.checked_add(1.second()).ok()?, after.date())?;
                if opening >= after {
                    return None;
                }
                if to.next(opening + 1.second(), after.date()).is_some_and(|closes| closes <= after)
                {
                    return Some(opening);
                }
            }
            None
        })
    }

    /// Whether the window is open at some time in the 400 days from `now`.
    pub fn opens_from(&self, now: Timestamp) -> bool {
        self.open_at(now).is_some() || self.next_after(now).is_some()
    }

    /// Whether the window would open in the 400 days from `now` without its exceptions.
    pub fn is_excepted_from(&self, now: Timestamp) -> bool {
        self.unexcepted().opens_from(now)
    }

    /// Its next opening, even beyond the horizon.
    pub fn next_beyond_horizon(&self, now: Timestamp) -> Option<Timestamp> {
        // Around 2100 there are eight years between two 29 Februaries; exceptions may last even
        // longer.
        const STRETCHES: i64 = 12;
        let step = jiff::SignedDuration::from_hours(24 * i64::from(HORIZON_DAYS - 1));
        let mut at = now;

        for _ in 0..STRETCHES {
            if let Some(next) = self.next_after(at) {
                return Some(next.opens);
            }
            at = at.checked_add(step).ok()?;
        }
        None
    }
}
