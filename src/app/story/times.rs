//! The times of a story: a weekday and a local time, always in the same winter week.
//!
//! Every story begins in the week of 5 January 2026 and lasts less than seven days. A weekday and a
//! time therefore mean exactly one moment, and daylight saving time never begins or ends.

use std::time::Duration;

use jiff::civil::{Date, Time};
use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp};
use spot_policy::scalars::ValueError;

const DAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];
const MONDAY: Date = Date::constant(2026, 1, 5);
const WEEK: SignedDuration = SignedDuration::from_hours(7 * 24);

pub(super) const FORM: &str = "write a weekday and a time, such as `Mon 07:30`";

/// The calendar of one story.
#[derive(Clone, Debug)]
pub struct StoryCalendar {
    pub zone: TimeZone,
    pub begins: Timestamp,
}

impl StoryCalendar {
    pub(super) fn read(begins: &str, zone: TimeZone) -> Result<StoryCalendar, ValueError> {
        let begins = in_the_week(begins, &zone)?;
        Ok(StoryCalendar { zone, begins })
    }

    /// The time from the start until this moment first occurs.
    pub(super) fn after(&self, text: &str) -> Result<Duration, ValueError> {
        let at = in_the_week(text, &self.zone)?.duration_since(self.begins);
        let at = if at.is_negative() { at + WEEK } else { at };
        Ok(at.unsigned_abs())
    }

    /// A moment in the notation of a story.
    pub fn shown(&self, after: Duration) -> String {
        let at = (self.begins + after).to_zoned(self.zone.clone());
        let form = if at.second() == 0 { "%a %H:%M" } else { "%a %H:%M:%S" };
        at.strftime(form).to_string()
    }
}

fn in_the_week(text: &str, zone: &TimeZone) -> Result<Timestamp, ValueError> {
    let read = || {
        let (day, time) = text.trim().split_once(' ')?;
        let days = DAYS.iter().position(|known| *known == day)?;
        let date = MONDAY.checked_add(SignedDuration::from_hours(24 * i64::try_from(days).ok()?));
        let time: Time = time.trim().parse().ok()?;
        Some(date.ok()?.to_datetime(time).to_zoned(zone.clone()).ok()?.timestamp())
    };
    read().ok_or_else(|| ValueError {
        message: format!("`{text}` is not a moment of a story"),
        help: FORM.into(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_weekday_before_the_start_is_in_the_next_week() {
        let zone = TimeZone::get("Europe/Berlin").unwrap();
        let times = StoryCalendar::read("Fri 17:30", zone).unwrap();
        assert_eq!(times.begins.to_string(), "2026-01-09T16:30:00Z");
        let hours = |text: &str| times.after(text).unwrap().as_secs() / 3600;
        assert_eq!([hours("Fri 17:30"), hours("Fri 18:30"), hours("Fri 16:30")], [0, 1, 167]);
        assert_eq!(times.shown(times.after("Mon 10:00:20").unwrap()), "Mon 10:00:20");
        assert_eq!(times.shown(times.after("Mon 08:15").unwrap()), "Mon 08:15");
        for text in ["Mon", "07:30", "Mo 07:30", "Mon 25:00", "Mon 7.30", ""] {
            assert!(times.after(text).is_err(), "{text}");
        }
    }
}
