//! A schedule for a replication job that lies inside the hours of its hosts, in PVE's notation.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan};

const WEEKDAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
/// No run starts this close to either end of a window, because guests migrate then.
const MARGIN: Duration = Duration::from_mins(5);
/// A job that runs no more often than this in a week gets one run a day.
const RARE_RUNS: usize = 14;

/// A schedule at about the pace of `runs`, which are those of a week, that runs only while `is_on`.
pub(super) fn inside(
    runs: &[Timestamp],
    zone: &TimeZone,
    is_on: impl Fn(Timestamp) -> bool,
) -> Option<String> {
    let first_run = *runs.first()?;
    let own_minutes: BTreeSet<i8> = runs.iter().map(|at| zone.to_datetime(*at).minute()).collect();
    let own_minutes: Vec<i8> = own_minutes.into_iter().collect();
    let fits = |at: Timestamp| is_on(at - MARGIN) && is_on(at + MARGIN);

    // A short window may have room for only a single run.
    let single_runs = [0, 15, 30, 45].map(|minute| vec![minute]);
    [own_minutes].into_iter().chain(single_runs).find_map(|minutes| {
        let (days, hours) = largest_block(&hours_by_weekday(first_run, zone, &minutes, fits))?;
        let hours = if runs.len() <= RARE_RUNS { &hours[hours.len() - 1..] } else { &hours[..] };
        Some(written(&days, hours, &minutes))
    })
}

/// For each weekday from Monday, the hours in which the runs at all of `minutes` fit.
fn hours_by_weekday(
    after: Timestamp,
    zone: &TimeZone,
    minutes: &[i8],
    fits: impl Fn(Timestamp) -> bool,
) -> [Vec<i8>; 7] {
    let mut week: [Vec<i8>; 7] = Default::default();
    for date in zone.to_datetime(after).date().series(1.day()).skip(1).take(7) {
        let hour_fits = |hour: &i8| {
            minutes
                .iter()
                .all(|minute| zone.to_timestamp(date.at(*hour, *minute, 0, 0)).is_ok_and(&fits))
        };
        week[date.weekday().to_monday_zero_offset() as usize] = (0..24).filter(hour_fits).collect();
    }
    week
}

/// The weekdays and hours that give the most runs. A schedule has the same hours on all its days.
fn largest_block(week: &[Vec<i8>; 7]) -> Option<(Vec<i8>, Vec<i8>)> {
    let sets_of_days =
        (1..1u8 << 7).map(|set| (0..7).filter(|day| set & (1 << day) != 0).collect::<Vec<i8>>());

    sets_of_days
        .map(|days| {
            let is_common = |hour: &i8| days.iter().all(|day| week[*day as usize].contains(hour));
            let hours: Vec<i8> = (0..24).filter(is_common).collect();
            (days, hours)
        })
        .filter(|(_, hours)| !hours.is_empty())
        .max_by_key(|(days, hours)| (days.len() * hours.len(), days.len()))
}

/// `mon..fri 9..17:00/15`
fn written(days: &[i8], hours: &[i8], minutes: &[i8]) -> String {
    let hours = ranges(hours, |hour| hour.to_string());
    let minutes = match *minutes {
        [0, step, ..] if (0..60).step_by(step as usize).eq(minutes.iter().copied()) => {
            format!("00/{step}")
        }
        _ => ranges(minutes, |minute| format!("{minute:02}")),
    };

    if days.len() == WEEKDAYS.len() {
        format!("{hours}:{minutes}")
    } else {
        format!("{} {hours}:{minutes}", ranges(days, |day| WEEKDAYS[day as usize].to_owned()))
    }
}

/// `0..1,20..23` for ascending numbers.
fn ranges(numbers: &[i8], name: impl Fn(i8) -> String) -> String {
    numbers
        .chunk_by(|number, next| number + 1 == *next)
        .map(|range| match *range {
            [first, .., last] => format!("{}..{}", name(first), name(last)),
            _ => name(range[0]),
        })
        .collect::<Vec<_>>()
        .join(",")
}
