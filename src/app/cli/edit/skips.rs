//! Finds the skips and bookings that no longer cover their windows. They keep a host off for fixed
//! times, and do not follow a window that moves.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use spot_planner::ledger::Wants;
use spot_planner::plan::without;
use spot_planner::status::BookingView;
use spot_policy::{Policy, stretches};

/// A window that moves within its day is found this far from its booking.
const SEARCHED_AROUND: Duration = Duration::from_hours(25);
/// The most windows of one schedule that are compared for one booking.
const WINDOWS_AT_MOST: usize = 1_000;

/// What is still to come of one window.
struct ComingWindow<'p> {
    schedule: &'p str,
    times: Range<Timestamp>,
}

impl ComingWindow<'_> {
    fn overlaps(&self, other: &ComingWindow<'_>) -> bool {
        self.times.start < other.times.end && other.times.start < self.times.end
    }
}

/// One sentence for each booking that covered a window `before`, and leaves some of it open `after`.
pub fn no_longer_covering(
    bookings: &[BookingView],
    before: &Policy,
    after: &Policy,
    now: Timestamp,
) -> Vec<String> {
    let times_off = || bookings.iter().filter(|booking| booking.wants == Wants::Off);
    let zone = after.zone().cloned().unwrap_or(TimeZone::UTC);

    let describe = |booking: &BookingView| {
        let booked: Vec<_> = times_off()
            .filter(|other| other.host == booking.host)
            .map(|other| other.from..other.until)
            .collect();
        let old = windows_around(booking, before, now);
        let new = windows_around(booking, after, now);

        let (schedule, uncovered) = old
            .iter()
            .filter(|window| {
                booking.from <= window.times.start && window.times.end <= booking.until
            })
            .flat_map(|window| successors(window, &old, &new, &zone))
            .map(|window| (window.schedule, without(window.times.clone(), &booked)))
            .find(|(_, uncovered)| !uncovered.is_empty())?;
        let uncovered: Vec<String> = uncovered
            .iter()
            .map(|Range { start, end }| format!("from {start:.0} until {end:.0}"))
            .collect();
        Some(format!(
            "{} no longer covers the schedule {schedule}, which still applies {}",
            booking.describe(),
            uncovered.join(" and ")
        ))
    };
    times_off().filter_map(describe).collect()
}

fn windows_around<'p>(
    booking: &BookingView,
    policy: &'p Policy,
    now: Timestamp,
) -> Vec<ComingWindow<'p>> {
    let from = (booking.from - SEARCHED_AROUND).max(now);
    let end = booking.until + SEARCHED_AROUND;

    let mut windows = Vec::new();
    for rule in policy.rules().iter().filter(|rule| rule.hosts.contains(&booking.host)) {
        for window in stretches::between(&rule.run, from, end).take(WINDOWS_AT_MOST) {
            let times = window.opens.max(now)..window.closes.unwrap_or(end);
            windows.push(ComingWindow { schedule: &rule.name, times });
        }
    }
    windows
}

/// The `new` windows that take the place of `window`: those that have changed and overlap it, or
/// else those that have appeared on its day.
fn successors<'w, 'p>(
    window: &ComingWindow<'_>,
    old: &[ComingWindow<'_>],
    new: &'w [ComingWindow<'p>],
    zone: &TimeZone,
) -> Vec<&'w ComingWindow<'p>> {
    let day = |window: &ComingWindow<'_>| zone.to_datetime(window.times.start).date();
    let is_in_place = new.iter().any(|other| other.overlaps(window));

    new.iter()
        .filter(|other| {
            if is_in_place {
                other.overlaps(window) && old.iter().all(|old| old.times != other.times)
            } else {
                day(other) == day(window) && !old.iter().any(|old| old.overlaps(other))
            }
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use spot_policy::text::must_read;

    use super::*;

    /// What is said about a skip of Tuesday's evening if the windows become these.
    fn said(morning: &str, evening: &str) -> Vec<String> {
        let policy = |morning: &str, evening: &str| {
            must_read(&format!(
                "timezone: UTC
hosts: {{ host1: {{ tier: low }}, host2: {{ tier: high, mac: 'a8:a1:59:00:00:02' }} }}
policies:
  - {{ name: mornings, hosts: [host2], run: [{{ from: '{morning}', for: 2h }}] }}
  - {{ name: evenings, hosts: [host2], run: [{{ from: '{evening}', for: 3h }}] }}"
            ))
        };
        let at = |time: &str| format!("2026-11-{time}:00Z").parse().unwrap();
        let skip = BookingView {
            host: "host2".into(),
            wants: Wants::Off,
            by: "ada".into(),
            from: at("24T18:00"),
            until: at("24T21:00"),
            guest: None,
            asked_on: None,
        };

        let (before, after) = (policy("06:00", "18:00"), policy(morning, evening));
        no_longer_covering(&[skip], &before, &after, at("23T12:00"))
    }

    #[test]
    fn a_window_that_leaves_its_skip_is_named_with_the_uncovered_time() {
        for (evening, uncovered) in [
            ("19:00", "from 2026-11-24T21:00:00Z until 2026-11-24T22:00:00Z"),
            ("12:00", "from 2026-11-24T12:00:00Z until 2026-11-24T15:00:00Z"),
        ] {
            let said = said("06:00", evening);
            assert!(said.len() == 1 && said[0].ends_with(uncovered), "{said:?}");
        }
    }

    #[test]
    fn a_skip_is_not_named_if_its_window_stays_or_is_removed() {
        assert_eq!(said("07:00", "18:00"), [""; 0]);
        assert_eq!(said("07:00", "Sat 18:00"), [""; 0]);
    }
}
