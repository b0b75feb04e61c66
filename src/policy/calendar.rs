//! Calculates when a window is open: civil times in a time zone, evaluated anew each turn.
//!
//! The edges of a window are civil times without a zone (a [`Crontab`]), and this module converts
//! them to instants. With a zone, the `cron` crate skips a window in spring, doubles one in autumn,
//! and returns times in the past (measured). The rule here is: **a civil time occurs when the local
//! clock first shows it or any later time.** So a window in the spring gap opens at the first
//! instant after the gap, and a repeated hour in autumn counts only the first time. This applies to
//! both `from` and `to`.
//!
//! With this rule instants have the same order as civil times, so almost everything here is
//! calculated with civil times, and only the edges are converted. `from` and `to` are paired as
//! civil times too: a window with both edges in a spring gap does not open that day, instead of
//! staying open until the next.

mod judging;
mod runs;
#[cfg(test)]
mod tests;
mod words;

use std::time::Duration;

use jiff::civil::{Date, DateTime};
use jiff::tz::{AmbiguousOffset, Offset, TimeZone};
use jiff::{SignedDuration, Timestamp, ToSpan};

use super::crontab::{CronError, Crontab};
use super::zones::zone;

/// How far ahead windows are searched, enough for every yearly one.
pub const HORIZON_DAYS: i32 = 400;
/// The maximum length of an opening, so that a search backwards always finds its start.
pub const LONGEST_OPENING: Duration = Duration::from_secs(366 * 86_400);
/// The maximum number of clock changes examined in 400 days; Morocco has four a year.
const CHANGES_AT_MOST: usize = 100;
/// The maximum number of openings joined into one: 16 a day over the horizon. Only a window that
/// opens every few seconds exceeds it; its edges are then those found so far.
const JOINS_AT_MOST: u32 = 6_400;

/// One period in which a window is open. `closes` is after `opens`, or `None` if it is unknown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Opening {
    pub opens: Timestamp,
    pub closes: Option<Timestamp>,
}

/// A window: when it opens, how it closes, and on which dates it does not open.
#[derive(Clone, Debug, PartialEq)]
pub struct Window {
    from: Crontab,
    close: Close,
    except: Vec<Except>,
    zone: TimeZone,
    needs: Option<Duration>,
}

#[derive(Clone, Debug, PartialEq)]
enum Close {
    /// After this elapsed time. On the local clock that is an hour more or less on two nights a
    /// year.
    For {
        length: SignedDuration,
        /// All openings of an ordinary day join into one.
        dense: bool,
    },
    /// At the first matching civil time after the opening.
    To(Crontab),
}

/// A window as written in a policy.
#[derive(Clone, Debug)]
pub struct WindowSpec<'a> {
    pub from: &'a str,
    pub until: Until<'a>,
    pub except: Vec<Except>,
    pub zone: TimeZone,
}

#[derive(Clone, Copy, Debug)]
pub enum Until<'a> {
    For(Duration),
    To(&'a str),
}

/// The part of a window that is wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WindowPart {
    From,
    For,
    To,
    Whole,
}

/// Why a window was rejected, and what to write instead.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WindowError {
    pub part: WindowPart,
    pub message: String,
    pub help: String,
}

/// Civil dates, both ends included, on which no window opens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Except {
    Dates {
        first: Date,
        last: Date,
    },
    /// Month and day, every year; a range may cross the new year.
    Yearly {
        first: (i8, i8),
        last: (i8, i8),
    },
}

impl Except {
    pub fn holds(&self, date: Date) -> bool {
        match self {
            Except::Dates { first, last } => (*first..=*last).contains(&date),
            Except::Yearly { first, last } => {
                let day = (date.month(), date.day());
                if first <= last {
                    (*first..=*last).contains(&day)
                } else {
                    day >= *first || day <= *last
                }
            }
        }
    }
}

impl Window {
    pub fn new(spec: WindowSpec<'_>) -> Result<Window, WindowError> {
        let error_in =
            |part| move |CronError { message, help }| WindowError { part, message, help };

        let from = Crontab::start_of_window(spec.from).map_err(error_in(WindowPart::From))?;
        let close = match spec.until {
            Until::For(length) => Close::lasting(length, &from)?,
            Until::To(text) => {
                Close::To(Crontab::end_of_window(text).map_err(error_in(WindowPart::To))?)
            }
        };

        let window = Window { from, close, except: spec.except, zone: spec.zone, needs: None };
        window.check(&spec.until)?;
        Ok(window)
    }

    /// A window without exceptions; `until` is a duration such as `10h`, or a cron expression.
    pub fn parse(from: &str, until: &str, zone_name: &str) -> Result<Window, WindowError> {
        let zone = zone(zone_name).ok_or_else(|| WindowError {
            part: WindowPart::Whole,
            message: format!("`{zone_name}` is not a time zone"),
            help: "write an IANA name such as Europe/Berlin".into(),
        })?;
        let until = match super::scalars::duration(until) {
            Ok(length) => Until::For(length),
            Err(_) => Until::To(until),
        };
        Window::new(WindowSpec { from, until, except: Vec::new(), zone })
    }

    /// The same window, of which only `length` is needed each time.
    pub fn needing(self, length: Duration) -> Result<Window, WindowError> {
        self.check_needed_length(length)?;
        Ok(Window { needs: Some(length), ..self })
    }

    /// How much of each opening is needed, if not all of it: `for` beside `to`. It fits by the
    /// clock, so an opening may be too short for it in the night when an hour is skipped.
    pub fn needs(&self) -> Option<Duration> {
        self.needs
    }

    /// Its only opening, if `from` is a date; whatever its exceptions say.
    pub fn once(&self) -> Option<Opening> {
        let from = self.from.once()?;
        let opens = self.instant(from);
        Some(Opening { opens, closes: self.run_from(from, opens).closes })
    }

    pub fn zone(&self) -> &TimeZone {
        &self.zone
    }

    /// The period open at `now`, if any. Overlapping openings are joined: `opens` is the earliest
    /// start, `closes` the latest end.
    ///
    /// `closes` is `None` if the window stays open beyond the horizon.
    pub fn open_at(&self, now: Timestamp) -> Option<Opening> {
        let (from, run) = self.run_at(now)?;
        Some(Opening { opens: self.run_began(from), closes: run.closes })
    }

    /// The first opening that opens after `now`; `None` if none within 400 days.
    pub fn next_after(&self, now: Timestamp) -> Option<Opening> {
        let limit = self.latest_civil_time(now).date().saturating_add(HORIZON_DAYS.days());
        let mut after = match self.run_at(now) {
            Some((_, run)) => self.latest_civil_time(run.closes?),
            None => self.latest_civil_time(now),
        };

        // Repeats only if an opening lies entirely within a spring gap.
        for _ in 0..JOINS_AT_MOST {
            let from = self.next_from(after.checked_add(1.second()).ok()?, limit)?;
            let opens = self.instant(from);
            let run = self.run_from(from, opens);
            if run.closes.is_none_or(|closes| closes > opens) {
                return Some(Opening { opens, closes: run.closes });
            }
            after = from;
        }
        None
    }
}

impl Close {
    fn lasting(length: Duration, from: &Crontab) -> Result<Close, WindowError> {
        if length.is_zero() || length > LONGEST_OPENING {
            return Err(WindowError {
                part: WindowPart::For,
                message: "a window is open for at least a second and at most 366 days".into(),
                help: "write a duration such as `10h`".into(),
            });
        }

        let widest = Duration::from_secs(from.widest_gap_in_day_seconds().into());
        let length = SignedDuration::try_from(length).expect("at most 366 days");
        Ok(Close::For {
            length,
            dense: from.times_in_day() > 1
                && length >= SignedDuration::try_from(widest).expect("a day"),
        })
    }
}

// Civil times and instants.
impl Window {
    /// The instant at which the local clock first shows `civil` or any later time.
    fn instant(&self, civil: DateTime) -> Timestamp {
        let by = |offset: Offset| offset.to_timestamp(civil).unwrap_or(Timestamp::MAX);
        match self.zone.to_ambiguous_timestamp(civil).offset() {
            AmbiguousOffset::Unambiguous { offset } => by(offset),
            AmbiguousOffset::Fold { before, .. } => by(before),
            // With the offset after the change, a time in the gap falls before the change.
            AmbiguousOffset::Gap { after, .. } => {
                let change = self.zone.following(by(after)).next();
                change.map_or_else(|| by(after), |change| change.timestamp())
            }
        }
    }

    /// The latest civil time, in whole seconds, that the local clock has shown by `now`. During a
    /// repeated hour that is the end of its first pass.
    fn latest_civil_time(&self, now: Timestamp) -> DateTime {
        let shown = whole_seconds(self.zone.to_datetime(now));
        let just_after = now.checked_add(SignedDuration::from_nanos(1)).unwrap_or(now);
        let before_change = self.zone.preceding(just_after).next().and_then(|change| {
            let last = change.timestamp().checked_sub(SignedDuration::from_secs(1)).ok()?;
            Some(whole_seconds(self.zone.to_datetime(last)))
        });
        before_change.map_or(shown, |before| before.max(shown))
    }
}

/// Windows open and close on whole seconds, so fractions are rounded down.
fn whole_seconds(at: DateTime) -> DateTime {
    at.with().subsec_nanosecond(0).build().expect("every second has a beginning")
}
