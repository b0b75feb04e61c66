//! The weekdays of typed hours, and the windows that result from those hours.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::civil::Time;
use schemars::JsonSchema;
use serde::Serialize;

use super::hours::clock;
use super::week::{HalfHours, WEEK, day_names};

const MINUTES_A_DAY: usize = 24 * 60;

/// A window as a policy writes it.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct WindowText {
    pub from: String,
    #[serde(rename = "for")]
    pub length: String,
}

/// A set of weekdays that is never empty. Index 0 is Monday.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Weekdays([bool; 7]);

impl Weekdays {
    pub const ALL: Weekdays = Weekdays([true; 7]);

    /// The days with these numbers, of which there is at least one. 7 is Monday again.
    pub(super) fn of(numbers: impl Iterator<Item = usize>) -> Weekdays {
        let mut days = [false; 7];
        for number in numbers {
            days[number % 7] = true;
        }
        Weekdays(days)
    }

    /// `Mon-Fri`, `sun..thu`, `Sat,Sunday` or `weekends`; nothing means every day.
    pub(super) fn read(text: &str) -> Option<Weekdays> {
        if text.is_empty() {
            return Some(Weekdays::ALL);
        }

        let mut days = [false; 7];
        for range in text.replace("..", "-").split(',') {
            let (first, last) = match range {
                "daily" => ("Mon", "Sun"),
                "weekdays" => ("Mon", "Fri"),
                "weekend" | "weekends" => ("Sat", "Sun"),
                _ => range.split_once(['-', '–']).unwrap_or((range, range)),
            };
            let first = day_number(first)?;
            let last = day_number(last)?;
            // A range may wrap around the end of the week.
            for step in 0..=(last + 7 - first) % 7 {
                days[(first + step) % 7] = true;
            }
        }
        Some(Weekdays(days))
    }

    pub(super) fn a_day_later(mut self) -> Weekdays {
        self.0.rotate_right(1);
        self
    }

    /// What stands before a time of day: `Mon-Fri `, or nothing for every day.
    pub(super) fn prefix(self) -> String {
        if self == Weekdays::ALL { String::new() } else { day_names(&self.numbers()) + " " }
    }

    pub(super) fn numbers(self) -> Vec<usize> {
        (0..7).filter(|day| self.0[*day]).collect()
    }

    /// The window of a host that is on between these times, and its half hours.
    pub(super) fn window_between(self, from: Time, until: Time) -> (WindowText, HalfHours) {
        let minutes = minute_of_week(usize::from(until <= from), until) - minute_of_week(0, from);
        let open = self
            .numbers()
            .into_iter()
            .flat_map(|day| half_hours(minute_of_week(day, from), minutes))
            .collect();
        (self.window(from, minutes), open)
    }

    fn window(self, opens: Time, minutes: usize) -> WindowText {
        WindowText {
            from: self.prefix() + &clock(opens),
            length: format!("{}h{}m", minutes / 60, minutes % 60).replace("h0m", "h"),
        }
    }

    /// The windows of a host that is off between these times, and their half hours. Those that
    /// would be shorter than `shortest` are left out.
    pub(super) fn windows_around(
        self,
        from: Time,
        until: Time,
        shortest: Duration,
    ) -> (Vec<WindowText>, HalfHours) {
        let days = self.numbers();
        let next_days = days.iter().skip(1).copied().chain([days[0] + 7]);

        let mut by_length = BTreeMap::<usize, [bool; 7]>::new();
        let mut open = HalfHours::new();
        for (day, next_day) in days.iter().zip(next_days) {
            let wake_day = day + usize::from(until <= from);
            let opens = minute_of_week(wake_day, until);
            let closes = minute_of_week(next_day, from);
            if opens == closes || Duration::from_mins((closes - opens) as u64) < shortest {
                continue;
            }
            by_length.entry(closes - opens).or_default()[wake_day % 7] = true;
            open.extend(half_hours(opens, closes - opens));
        }

        let windows = by_length
            .into_iter()
            .map(|(minutes, days)| Weekdays(days).window(until, minutes))
            .collect();
        (windows, open)
    }
}

/// The half hours of a window that `opens` in this minute of the week.
fn half_hours(opens: usize, minutes: usize) -> impl Iterator<Item = usize> {
    (0..minutes.div_ceil(30)).map(move |step| (opens / 30 + step) % WEEK)
}

fn day_number(name: &str) -> Option<usize> {
    let day = spot_yaml::times::weekday(name.trim())?;
    usize::try_from(day.to_monday_zero_offset()).ok()
}

fn minute_of_week(day: usize, time: Time) -> usize {
    day * MINUTES_A_DAY + time.duration_since(Time::MIN).as_mins().unsigned_abs() as usize
}
