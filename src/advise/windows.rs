//! At most two windows that cover some half hours of the week, such as a person would type them.
//!
//! All lengths and times in this file are counted in half hours.

use jiff::civil::Time;

use super::typed_hours::HourRange;
use super::week::{DAY, HalfHours, WEEK};
use super::weekdays::Weekdays;

/// A gap of this length is not worth a boot.
const SHORT_GAP: usize = 2;
/// Two windows whose times differ by no more than this are written as one.
const ALIKE: usize = 2;
/// A second window must save more than this in a week.
const COST_OF_A_WINDOW: usize = 6;
/// So must days other than every day, the working days or the weekend.
const COST_OF_ODD_DAYS: usize = 4;
/// Hours before 06:00 may count as the end of the evening before.
const END_OF_NIGHT: usize = 12;
/// So many scattered days are no longer listed, but stand for the range that they span.
const MANY_DAYS: usize = 4;

/// Half hours without a gap. It lasts a day at most, but may end on the next one.
#[derive(Clone, Copy)]
struct Stretch {
    /// Since Monday at midnight.
    first: usize,
    length: usize,
}

impl Stretch {
    fn day(self) -> usize {
        self.first / DAY
    }

    fn opens(self) -> usize {
        self.first % DAY
    }
}

pub(super) fn covering(needed: &HalfHours) -> Vec<HourRange> {
    let open = with_short_gaps_filled(needed);
    if open.len() == WEEK {
        return vec![whole_days(Weekdays::ALL)];
    }

    let all = stretches(&open);
    let mut groupings = vec![all.iter().partition(|_| true)];
    for first in 0..7 {
        let is_among = |stretch: &Stretch, days| (stretch.day() + 7 - first) % 7 < days;
        groupings.extend((1..7).map(|days| all.iter().partition(|one| is_among(one, days))));
    }
    for border in &all {
        groupings.push(all.iter().partition(|stretch| stretch.opens() < border.opens()));
    }

    let windows_of = |(some, others): (Vec<Stretch>, Vec<Stretch>)| {
        [some, others].iter().filter_map(|group| one_window(group)).collect::<Vec<_>>()
    };
    let candidates = groupings.into_iter().map(windows_of).filter(|ranges| !are_alike(ranges));
    let best = candidates.min_by_key(|ranges| cost(ranges));

    let mut ranges = best.unwrap_or_default();
    ranges.sort_by_key(|range| (range.days.numbers()[0], range.from));
    ranges
}

/// The half hours in which one of these windows is open.
pub(super) fn half_hours(ranges: &[HourRange]) -> HalfHours {
    ranges.iter().flat_map(|range| range.days.window_between(range.from, range.until).1).collect()
}

fn are_alike(ranges: &[HourRange]) -> bool {
    let is_near = |one: Time, other: Time| {
        let apart = (one.duration_until(other).as_mins().unsigned_abs() / 30) as usize;
        apart.min(DAY - apart) <= ALIKE
    };
    matches!(ranges, [one, other] if is_near(one.from, other.from) && is_near(one.until, other.until))
}

fn cost(ranges: &[HourRange]) -> usize {
    let usual_days = [Weekdays::ALL, Weekdays::of(0..5), Weekdays::of(5..7)];
    let with_odd_days = ranges.iter().filter(|range| !usual_days.contains(&range.days)).count();
    half_hours(ranges).len() + ranges.len() * COST_OF_A_WINDOW + with_odd_days * COST_OF_ODD_DAYS
}

/// These half hours, and the gaps between them that are not worth a boot.
fn with_short_gaps_filled(needed: &HalfHours) -> HalfHours {
    let mut filled = needed.clone();
    for at in needed {
        let next = (1..=SHORT_GAP + 1).find(|step| needed.contains(&((at + step) % WEEK)));
        if let Some(next) = next {
            filled.extend((1..next).map(|step| (at + step) % WEEK));
        }
    }
    filled
}

/// What lasts longer than a day is cut at each midnight. `open` is not the whole week.
fn stretches(open: &HalfHours) -> Vec<Stretch> {
    let mut all = Vec::new();
    for &first in open.iter().filter(|at| !open.contains(&((*at + WEEK - 1) % WEEK))) {
        let members: Vec<usize> = (first..).take_while(|at| open.contains(&(at % WEEK))).collect();
        let parts = members.chunk_by(|_, next| members.len() <= DAY || next % DAY != 0);
        all.extend(parts.map(|part| Stretch { first: part[0] % WEEK, length: part.len() }));
    }
    all
}

/// The shortest window that covers all of `stretches`; `None` if there are none.
fn one_window(stretches: &[Stretch]) -> Option<HourRange> {
    let windows = [0, END_OF_NIGHT].map(|day_begins| window_with_days_from(stretches, day_begins));
    windows.into_iter().flatten().min_by_key(|range| cost(&[*range]))
}

/// The window for `stretches`, if each belongs to the day that has begun at the time `day_begins`.
fn window_with_days_from(stretches: &[Stretch], day_begins: usize) -> Option<HourRange> {
    let shifted = stretches
        .iter()
        .map(|stretch| Stretch { first: (stretch.first + WEEK - day_begins) % WEEK, ..*stretch });
    let opens = shifted.clone().map(Stretch::opens).min()? + day_begins;
    let closes = shifted.clone().map(|one| one.opens() + one.length).max()? + day_begins;

    if closes - opens + SHORT_GAP >= DAY {
        let touched =
            |stretch: &Stretch| [stretch.day(), (stretch.first + stretch.length - 1) / DAY];
        return Some(whole_days(Weekdays::of(stretches.iter().flat_map(touched))));
    }

    let days = Weekdays::of(shifted.map(|stretch| stretch.day() + opens / DAY));
    Some(HourRange { days: as_typed(days), from: time(opens), until: time(closes) })
}

/// `Mon-Fri` for `Mon,Tue,Thu,Fri`.
fn as_typed(days: Weekdays) -> Weekdays {
    let numbers = days.numbers();
    let ranges = numbers.iter().filter(|day| !numbers.contains(&((*day + 6) % 7))).count();
    if numbers.len() < MANY_DAYS || ranges == 1 {
        return days;
    }
    Weekdays::of(numbers[0]..=numbers[numbers.len() - 1])
}

fn whole_days(days: Weekdays) -> HourRange {
    HourRange { days, from: Time::midnight(), until: Time::midnight() }
}

fn time(half_hours: usize) -> Time {
    Time::midnight().wrapping_add(super::usage::HALF_HOUR * half_hours as u32)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::answers::TypedHours;

    fn needed(hours: &str) -> HalfHours {
        half_hours(&TypedHours::read(hours).unwrap().ranges)
    }

    #[test]
    fn ragged_hours_become_the_windows_that_a_person_would_type() {
        for (hours, expected) in [
            ("Mon-Thu 19-23, Fri 18:30-23:30", "Mon-Fri 18:30-23:30"),
            ("Mon,Tue,Thu,Fri 08-17", "Mon-Fri 08:00-17:00"),
            ("Mon,Wed,Fri 19-21", "Mon,Wed,Fri 19:00-21:00"),
            (
                "daily 19-23, Sat 09:00-12:00, Sun 10:00-12:00, Sat,Sun 14-18",
                "Mon-Fri 19:00-23:00, Sat,Sun 09:00-23:00",
            ),
            ("daily 07:00-09:00, 18-23", "07:00-09:00, 18:00-23:00"),
            ("Fri 22-02, Sun 00:30-03:00", "Fri,Sat 22:00-03:00"),
            ("Mon-Fri 17-24, Sat,Sun all day", "Mon-Fri 17:00-24:00, Sat,Sun 00:00-24:00"),
            ("daily 00:30-24:00", "00:00-24:00"),
        ] {
            let windows: Vec<_> =
                covering(&needed(hours)).iter().map(HourRange::to_string).collect();
            assert_eq!(windows.join(", "), expected, "{hours}");
        }
    }

    #[test]
    fn two_windows_cover_any_hours() {
        for step in 1..WEEK {
            let scattered: HalfHours = (1..=9).map(|count| count * step % WEEK).collect();
            let windows = covering(&scattered);
            assert!(windows.len() <= 2, "{windows:?}");
            assert!(half_hours(&windows).is_superset(&scattered), "{scattered:?}: {windows:?}");
        }
    }
}
