//! Combines several windows: the periods in which at least one is open, with overlapping or
//! adjacent ones merged.

use jiff::civil::date;
use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp};

use super::calendar::{HORIZON_DAYS, Opening, Window};

/// The maximum number of merged windows, many times the result of three shifts a day over the
/// horizon.
const JOINS: usize = 10_000;
/// Each merge examines every window, so with many windows the limit is lower, but never below this.
const LEAST_JOINS: usize = 500;

/// The period open at `now`, if any.
pub fn open_at(windows: &[Window], now: Timestamp) -> Option<Opening> {
    let opens = began(windows, now)?;
    Some(Opening { opens, closes: closes(windows, now) })
}

/// The first period that opens after `now`. The current one does not count, nor does a window that
/// only extends it.
pub fn next_after(windows: &[Window], now: Timestamp) -> Option<Opening> {
    let opens = next(windows, closes(windows, now)?)?;
    Some(Opening { opens, closes: closes(windows, opens) })
}

/// The periods in which at least one of `windows` is open, in order, if they close after `from` and
/// open before `end`.
pub fn between(
    windows: &[Window],
    from: Timestamp,
    end: Timestamp,
) -> impl Iterator<Item = Opening> + '_ {
    let mut opens = began(windows, from).or_else(|| next(windows, from));
    std::iter::from_fn(move || {
        let start = opens.filter(|start| *start < end)?;
        let closes = closes(windows, start);
        opens = closes.and_then(|closes| next(windows, closes));
        Some(Opening { opens: start, closes })
    })
}

/// The start of the period open at `at`.
fn began(windows: &[Window], at: Timestamp) -> Option<Timestamp> {
    let earliest = |at| {
        windows.iter().filter_map(|window| window.open_at(at)).map(|opening| opening.opens).min()
    };
    let mut start = earliest(at)?;

    // A window that never closes has no start. The search stops at a date that stays the same all
    // year, so that the result does not change.
    let year = at.to_zoned(TimeZone::UTC).year().saturating_sub(1);
    let limit = date(year.max(1), 1, 2).to_zoned(TimeZone::UTC).ok()?.timestamp();
    for _ in 0..joins(windows) {
        if start <= limit {
            break;
        }
        let before = start.checked_sub(SignedDuration::from_nanos(1)).ok()?;
        match earliest(before) {
            Some(earlier) if earlier < start => start = earlier,
            Some(_) | None => break,
        }
    }

    Some(start)
}

/// The end of the period open at `start`, or `start` itself if none is open. `None` if the end is
/// unknown or beyond the horizon.
pub fn closes(windows: &[Window], start: Timestamp) -> Option<Timestamp> {
    let limit = start.checked_add(horizon()).unwrap_or(Timestamp::MAX);
    let mut reached = start;
    for _ in 0..joins(windows) {
        let open: Vec<Opening> =
            windows.iter().filter_map(|window| window.open_at(reached)).collect();
        if open.is_empty() {
            return Some(reached);
        }

        // If one end is unknown, so is the end of the whole period.
        let closes: Option<Vec<Timestamp>> = open.iter().map(|opening| opening.closes).collect();
        reached = closes?.into_iter().max()?;
        if reached > limit {
            return None;
        }
    }
    None
}

fn next(windows: &[Window], after: Timestamp) -> Option<Timestamp> {
    windows.iter().filter_map(|window| window.next_after(after)).map(|opening| opening.opens).min()
}

/// The maximum number of merges for these windows, which keeps a large policy from delaying a turn.
fn joins(windows: &[Window]) -> usize {
    (JOINS / windows.len().max(1)).max(LEAST_JOINS)
}

fn horizon() -> SignedDuration {
    SignedDuration::from_hours(24 * i64::from(HORIZON_DAYS))
}
