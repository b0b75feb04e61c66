//! Ranges of hours as people type them: `Mon-Fri 19:00-01:00, Sat,Sun 9 to 24`.

use std::fmt;

use jiff::civil::Time;
use spot_policy::scalars;

use super::hours::{clock, end_clock};
use super::weekdays::Weekdays;

/// What may stand between two ranges, or between two days.
const SEPARATORS: [char; 3] = [',', ';', '&'];
/// The words that belong to a range of times. Any other word begins the next range.
const WORDS_OF_TIMES: [&str; 3] = ["am", "pm", "to"];

/// The time between `from` and the next `until`, beginning on each of these days. The two are equal
/// only for a whole day, from `00:00` to `24:00`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HourRange {
    pub days: Weekdays,
    pub from: Time,
    pub until: Time,
}

impl HourRange {
    /// All ranges of a text in lower case; at least one. A range without days has those of the one
    /// before it, as in `mon-fri 7-9, 17-23`.
    pub(super) fn read_all(text: &str) -> Option<Vec<HourRange>> {
        let mut ranges: Vec<HourRange> = Vec::new();
        let mut rest = text;
        while let Some(first_digit) = rest.find(|c: char| c.is_ascii_digit()) {
            let (days, after_days) = rest.split_at(first_digit);
            let (times, after_times) = after_days.split_at(length_of_times(after_days));

            let days = match (day_list(days).as_str(), ranges.last()) {
                ("", Some(previous)) => previous.days,
                (days, _) => Weekdays::read(days)?,
            };
            let (from, until) = start_and_end(times)?;
            let range = HourRange { days, from, until };
            if !ranges.contains(&range) {
                ranges.push(range);
            }
            rest = after_times;
        }

        (day_list(rest).is_empty() && !ranges.is_empty()).then_some(ranges)
    }

    /// Like its usual form, but with `daily` if it has no other days to name.
    pub(super) fn with_days(self) -> String {
        if self.days == Weekdays::ALL { format!("daily {self}") } else { self.to_string() }
    }
}

impl fmt::Display for HourRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}-{}", self.days.prefix(), clock(self.from), end_clock(self.until))
    }
}

/// How much of `text` is the range of times with which it begins.
fn length_of_times(text: &str) -> usize {
    let ends_here = |at: &usize| {
        let (before, after) = text.split_at(*at);
        let word = after.split(|c: char| !c.is_alphabetic()).next().unwrap_or_default();
        let begins_word = !word.is_empty() && !before.ends_with(char::is_alphabetic);
        after.starts_with(SEPARATORS) || (begins_word && !WORDS_OF_TIMES.contains(&word))
    };
    text.char_indices().map(|(at, _)| at).find(ends_here).unwrap_or(text.len())
}

/// `mon-wed,fri` for `, and on mon to wed & fri from`.
fn day_list(text: &str) -> String {
    let spaced = text.replace(SEPARATORS, " ").replace("..", "-").replace('–', "-");
    let words: Vec<_> = spaced
        .split_whitespace()
        .filter(|word| !["and", "on", "from"].contains(word))
        .map(|word| if word == "to" { "-" } else { word })
        .collect();
    words.join(",").replace(",-", "-").replace("-,", "-")
}

fn start_and_end(times: &str) -> Option<(Time, Time)> {
    let (from, until) = times.split_once(['-', '–']).or_else(|| times.split_once(" to "))?;
    let [from, until] = [from, until].map(with_minutes);
    let is_whole_day = scalars::is_end_of_day(&until) && !scalars::is_end_of_day(&from);

    let in_minutes = |text: &str| scalars::time_of_day(text).filter(|time| time.second() == 0);
    let (from, until) = (in_minutes(&from)?, in_minutes(&until)?);
    (from != until || is_whole_day).then_some((from, until))
}

/// `7:00` for an hour alone.
fn with_minutes(time: &str) -> String {
    let time = time.trim();
    if time.bytes().all(|b| b.is_ascii_digit()) { format!("{time}:00") } else { time.to_owned() }
}
