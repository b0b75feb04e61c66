//! The four weeks, and sets of times within them.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;

pub type Period = Range<Timestamp>;

pub const LENGTH: Duration = Duration::from_hours(28 * 24);

/// From a Thursday noon in Berlin. The Sunday after it is that of the monthly scrub.
pub fn weeks() -> Period {
    let start: Timestamp = "2026-06-11T10:00:00Z".parse().expect("an instant");
    start..start + LENGTH
}

/// The same times in their order, without overlaps.
pub fn merged(periods: impl IntoIterator<Item = Period>) -> Vec<Period> {
    let mut periods: Vec<_> = periods.into_iter().collect();
    periods.sort_by_key(|period| period.start);

    let mut merged: Vec<Period> = Vec::new();
    for period in periods {
        match merged.last_mut() {
            Some(last) if period.start <= last.end => last.end = last.end.max(period.end),
            Some(_) | None => merged.push(period),
        }
    }
    merged
}

/// The time that `periods` without overlaps have within the four weeks.
pub fn total(periods: &[Period]) -> Duration {
    let weeks = weeks();
    let within =
        |period: &Period| period.end.min(weeks.end).duration_since(period.start.max(weeks.start));
    periods.iter().filter_map(|period| Duration::try_from(within(period)).ok()).sum()
}

pub fn in_hours(time: Duration) -> u64 {
    (time.as_secs() + 1800) / 3600
}
