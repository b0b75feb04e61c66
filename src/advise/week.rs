//! The week in half hours: which of them a guest is used in regularly.

use std::collections::BTreeSet;

use jiff::Timestamp;
use jiff::tz::TimeZone;

/// All lengths and times in this file are counted in half hours.
pub(super) const DAY: usize = 48;
pub(super) const WEEK: usize = 7 * DAY;
pub(super) const DAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];

/// Use this close to regular use is the same habit on a day when it came early or late.
const NEAR: usize = 2;
/// A window opens this many half hours before a use. It stays open as long after each half hour of
/// [`WeeklyUse::unprotected`].
const MARGIN: usize = 1;
/// A day without use still counts as part of a daily habit if, with that habit, the chance of
/// seeing no use on that day is at least this.
const BY_CHANCE: f64 = 0.05;

/// Half hours of the week, from Monday at midnight.
pub(super) type HalfHours = BTreeSet<usize>;

pub(super) fn half_hour(at: Timestamp, zone: &TimeZone) -> usize {
    let local = zone.to_datetime(at);
    let count = |number: i8| usize::from(number.unsigned_abs());
    count(local.weekday().to_monday_zero_offset()) * DAY
        + count(local.hour()) * 2
        + count(local.minute()) / 30
}

/// `Mon-Wed,Fri` for these days, which are in order.
pub(super) fn day_names(days: &[usize]) -> String {
    days.chunk_by(|day, next| day + 1 == *next)
        .map(|run| match run {
            [first, _, .., last] => format!("{}-{}", DAYS[*first], DAYS[*last]),
            few => few.iter().map(|day| DAYS[*day]).collect::<Vec<_>>().join(","),
        })
        .collect::<Vec<_>>()
        .join(",")
}

/// These half hours, and those up to `by` before them.
fn with_earlier(all: &HalfHours, by: usize) -> HalfHours {
    all.iter().flat_map(|at| (0..=by).map(move |step| (at + WEEK - step) % WEEK)).collect()
}

/// These half hours, and those up to `by` after them.
fn with_later(all: &HalfHours, by: usize) -> HalfHours {
    all.iter().flat_map(|at| (0..=by).map(move |step| (at + step) % WEEK)).collect()
}

/// These half hours with a margin on both sides.
fn with_margins(all: &HalfHours) -> HalfHours {
    with_later(&with_earlier(all, MARGIN), MARGIN)
}

/// For each half hour of the week: how often the history has it, and how often with use.
pub(super) struct WeeklyUse {
    known: Vec<u32>,
    used: Vec<u32>,
    /// The half hours with use that only a window protects. Where the service waits for the end of
    /// a use, these are the ones in which a use began.
    unprotected: HalfHours,
}

impl WeeklyUse {
    /// `is_waited_for`: the service puts a sleep off while this guest is in use.
    pub fn of(half_hours: &[(Timestamp, bool)], zone: &TimeZone, is_waited_for: bool) -> WeeklyUse {
        let mut week =
            WeeklyUse { known: vec![0; WEEK], used: vec![0; WEEK], unprotected: HalfHours::new() };
        let mut was_used = false;
        for (at, used) in half_hours {
            let at = half_hour(*at, zone);
            week.known[at] += 1;
            week.used[at] += u32::from(*used);
            let service_waits = was_used && is_waited_for;
            if *used && !service_waits {
                week.unprotected.insert(at);
            }
            was_used = *used;
        }
        week
    }

    /// The half hours with any use.
    pub fn ever(&self) -> HalfHours {
        (0..WEEK).filter(|at| self.used[*at] > 0).collect()
    }

    /// The half hours in which use is to be expected.
    pub fn regular(&self) -> HalfHours {
        // One or two weeks cannot tell a habit from a single use.
        let recurs = |at: &usize| self.used[*at] >= if self.known[*at] > 2 { 2 } else { 1 };
        let mut found: HalfHours =
            (0..WEEK).filter(|at| recurs(at) || self.is_daily(*at)).collect();

        // If these half hours cover less than 80 % of the use, the repetitions were mostly chance.
        // Then only those stay that were in use in three weeks out of four.
        let covered: u32 = with_margins(&found).iter().map(|at| self.used[*at]).sum();
        if covered * 5 < self.used.iter().sum::<u32>() * 4 {
            found.retain(|at| self.used[*at] * 4 >= self.known[*at] * 3);
        }

        let early = &with_earlier(&found, NEAR) & &self.ever();
        let late = &with_later(&found, NEAR) & &self.unprotected;
        found.extend(early.into_iter().chain(late));
        found
    }

    /// The half hours in which its host should be on for the regular use.
    pub fn needed(&self) -> HalfHours {
        let regular = self.regular();
        &with_earlier(&regular, MARGIN) | &with_later(&(&regular & &self.unprotected), MARGIN)
    }

    /// Whether this time of day is in use on most working days, or on both days of the weekend.
    fn is_daily(&self, at: usize) -> bool {
        let (days, least) = if at / DAY < 5 { (0..5, 4) } else { (5..7, 2) };
        let all = days.map(|day| day * DAY + at % DAY);
        let sum = |counts: &[u32]| f64::from(all.clone().map(|at| counts[at]).sum::<u32>());
        let used = sum(&self.used);
        let known = sum(&self.known);

        // The chance of use on one such day, by Laplace's rule of succession.
        let on_other_days = (used + 1.0) / (known - f64::from(self.known[at]) + 2.0);
        let could_be_chance = (1.0 - on_other_days).powf(f64::from(self.known[at])) >= BY_CHANCE;
        all.clone().filter(|at| self.used[*at] > 0).count() >= least
            && used * 3.0 >= known
            && (self.used[at] > 0 || could_be_chance)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    /// The windows of a guest whose use the service does not wait for.
    fn advised(weeks: u32, uses: Vec<(u32, u32, u32)>) -> Vec<String> {
        windows_for(weeks, uses, false)
    }

    /// The windows for so many weeks of history, with use from and until these hours of these days.
    fn windows_for(weeks: u32, uses: Vec<(u32, u32, u32)>, is_waited_for: bool) -> Vec<String> {
        let monday: Timestamp = "2026-01-05T00:00:00Z".parse().unwrap();
        let used: BTreeSet<u32> = uses
            .into_iter()
            .flat_map(|(day, from, until)| day * 24 + from..day * 24 + until)
            .collect();
        let half_hour = |at: u32| (monday + Duration::from_mins(30) * at, used.contains(&(at / 2)));
        let history: Vec<_> = (0..weeks * 336).map(half_hour).collect();

        let needed = WeeklyUse::of(&history, &TimeZone::UTC, is_waited_for).needed();
        crate::windows::covering(&needed).iter().map(ToString::to_string).collect()
    }

    fn weekly(weeks: u32, days: &[u32], from: u32, until: u32) -> Vec<(u32, u32, u32)> {
        (0..weeks)
            .flat_map(|week| days.iter().map(move |day| (week * 7 + day, from, until)))
            .collect()
    }

    #[test]
    fn a_habit_gets_one_window_and_a_single_use_none() {
        let mut office = weekly(4, &[0, 1, 2, 3, 4], 8, 17);
        // Wednesday was free three times, one day began early, and there was one night of work.
        office.retain(|(day, ..)| ![2, 9, 16].contains(day));
        office.extend([(7, 7, 8), (12, 1, 4)]);
        assert_eq!(advised(4, office), ["Mon-Fri 06:30-17:30"]);
        assert_eq!(advised(4, weekly(4, &[0, 2, 4], 19, 21)), ["Mon,Wed,Fri 18:30-21:30"]);
    }

    #[test]
    fn a_day_that_is_always_free_stays_free_but_one_week_cannot_show_that() {
        assert_eq!(advised(4, weekly(4, &[0, 1, 2, 3], 8, 17)), ["Mon-Thu 07:30-17:30"]);
        assert_eq!(advised(1, weekly(1, &[0, 1, 2, 3], 8, 17)), ["Mon-Fri 07:30-17:30"]);
    }

    #[test]
    fn windows_pass_midnight_and_the_end_of_the_week_and_close_short_gaps() {
        assert_eq!(advised(2, weekly(2, &[6], 22, 26)), ["Sun 21:30-02:30"]);
        let lunch = [weekly(4, &[5], 8, 12), weekly(4, &[5], 14, 18)].concat();
        assert_eq!(advised(4, lunch), ["Sat 07:30-18:30"]);
        assert_eq!(advised(1, weekly(1, &[0, 1, 2, 3, 4, 5, 6], 1, 23)), ["00:00-24:00"]);
    }

    #[test]
    fn a_use_that_is_waited_for_needs_a_window_for_a_late_start_but_not_for_a_late_end() {
        let evenings = weekly(4, &[0, 1, 2, 3, 4, 5, 6], 19, 22);
        let one_is_longer = [evenings.clone(), vec![(9, 22, 24)]].concat();
        assert_eq!(windows_for(4, one_is_longer.clone(), true), ["18:30-22:00"]);
        assert_eq!(windows_for(4, one_is_longer, false), ["18:30-23:30"]);

        let mut one_is_later = evenings;
        one_is_later[9] = (9, 22, 24);
        assert_eq!(windows_for(4, one_is_later, true), ["18:30-23:00"]);
    }

    #[test]
    fn use_at_random_times_gets_no_window() {
        let random = [(0, 9, 11), (3, 20, 22), (7, 10, 12), (11, 14, 16), (16, 6, 8), (26, 17, 19)];
        assert_eq!(advised(4, random.into()), [""; 0]);
    }
}
