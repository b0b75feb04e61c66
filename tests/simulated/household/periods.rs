//! Times since the beginning of a run, and sets of periods.

use std::ops::Range;
use std::time::Duration;

use jiff::ToSpan;
use jiff::civil::date;

pub type Period = Range<Duration>;

pub const ZONE: &str = "Europe/Berlin";
/// The end of a period that still lasts.
pub const NEVER: Duration = hours(1_000_000);

pub const fn seconds(count: u64) -> Duration {
    Duration::from_secs(count)
}

pub const fn minutes(count: u64) -> Duration {
    Duration::from_mins(count)
}

pub const fn hours(count: u64) -> Duration {
    Duration::from_hours(count)
}

/// When the clocks show `time` on this day. Like a story, a run begins on Monday, 5 January 2026.
pub fn local(day: u32, time: Duration) -> Duration {
    let first = date(2026, 1, 5).at(0, 0, 0, 0);
    let [first, then] = [first, first + i64::from(day).days() + time]
        .map(|civil| civil.in_tz(ZONE).expect("zones are bundled"));
    then.duration_since(&first).unsigned_abs()
}

pub fn instant(at: Duration) -> Period {
    at..at + seconds(1)
}

pub fn length(period: &Period) -> Duration {
    period.end.saturating_sub(period.start)
}

pub fn widened(period: &Period, before: Duration, after: Duration) -> Period {
    period.start.saturating_sub(before)..period.end + after
}

/// The part that both periods share, which may be empty.
pub fn overlap(one: &Period, other: &Period) -> Period {
    one.start.max(other.start)..one.end.min(other.end)
}

/// The parts of `periods` that lie in none of the `holes`.
pub fn without(
    periods: impl IntoIterator<Item = Period>,
    holes: impl IntoIterator<Item = Period>,
) -> Vec<Period> {
    let mut left: Vec<Period> = periods.into_iter().filter(|part| !part.is_empty()).collect();
    for hole in holes.into_iter().filter(|hole| !hole.is_empty()) {
        left = left
            .into_iter()
            .flat_map(|Range { start, end }| [start..end.min(hole.start), start.max(hole.end)..end])
            .filter(|part| !part.is_empty())
            .collect();
    }
    left
}
