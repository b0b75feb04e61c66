//! The times of a story: a weekday and a local time.
//!
//! They mean the first such moment of the story, and `Mon 07:30 +1w` a week later. A story begins
//! in the week of 5 January 2026, in which daylight saving time never begins or ends. A story on a
//! bundle begins in the week after the bundle was written, so that the dates of its policy apply.

use std::time::Duration;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan};
use spot_policy::scalars::ValueError;
use spot_yaml::times::{self, Spellings, TimeOfDay};

const MONDAY: Date = Date::constant(2026, 1, 5);

pub(super) const FORM: &str = "write a weekday and a time, such as `Mon 07:30`";

/// The calendar of one story.
#[derive(Clone, Debug)]
pub struct StoryCalendar {
    pub zone: TimeZone,
    pub begins: Timestamp,
}

impl StoryCalendar {
    /// `written` is the time of the story's bundle, if it has one.
    pub(super) fn read(
        begins: &str,
        zone: TimeZone,
        written: Option<Timestamp>,
    ) -> Result<StoryCalendar, ValueError> {
        let monday = || MONDAY.to_zoned(zone.clone()).expect("an ordinary day").timestamp();
        let begins = first_from(begins, written.unwrap_or_else(monday), &zone)?;
        Ok(StoryCalendar { zone, begins })
    }

    /// The time from the start until this moment first occurs.
    pub(super) fn after(&self, text: &str) -> Result<Duration, ValueError> {
        Ok(first_from(text, self.begins, &self.zone)?.duration_since(self.begins).unsigned_abs())
    }

    /// A moment in the notation of a story.
    pub fn shown(&self, after: Duration) -> String {
        let at = (self.begins + after).to_zoned(self.zone.clone());
        let form = if at.second() == 0 { "%a %H:%M" } else { "%a %H:%M:%S" };
        let begins = self.zone.to_datetime(self.begins);
        match at.datetime().duration_since(begins).as_hours() / (7 * 24) {
            0 => at.strftime(form).to_string(),
            weeks => format!("{} +{weeks}w", at.strftime(form)),
        }
    }
}

/// The first moment with this weekday and time that is not before `from`.
fn first_from(text: &str, from: Timestamp, zone: &TimeZone) -> Result<Timestamp, ValueError> {
    let read = || {
        let (text, weeks) = text.trim().split_once(" +").unwrap_or((text, "0w"));
        let weeks: u8 = weeks.strip_suffix('w')?.parse().ok()?;
        let (day, time) = text.trim().split_once(' ')?;
        let weekday = times::weekday(day)?;
        let time = TimeOfDay::read(time, Spellings::Digits).filter(|read| !read.ends_day())?.time;

        let first = zone
            .to_datetime(from)
            .date()
            .series(1.day())
            .take(8)
            .filter(|date| date.weekday() == weekday)
            .filter_map(|date| date.to_datetime(time).to_zoned(zone.clone()).ok())
            .find(|at| at.timestamp() >= from)?;
        Some(first.checked_add(i64::from(weeks).weeks()).ok()?.timestamp())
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
        let times = StoryCalendar::read("Fri 17:30", zone, None).unwrap();
        assert_eq!(times.begins.to_string(), "2026-01-09T16:30:00Z");

        let hours = |text: &str| times.after(text).unwrap().as_secs() / 3600;
        assert_eq!([hours("Fri 17:30"), hours("Fri 18:30"), hours("Fri 16:30")], [0, 1, 167]);
        assert_eq!(times.shown(times.after("Mon 10:00:20").unwrap()), "Mon 10:00:20");
        assert_eq!(times.shown(times.after("Mon 08:15").unwrap()), "Mon 08:15");

        assert_eq!([hours("Fri 17:30 +1w"), hours("Fri 16:30 +1w")], [168, 335]);
        assert_eq!(times.shown(times.after("Mon 08:15 +20w").unwrap()), "Mon 08:15 +20w");

        for text in ["Mon", "Mon 07:30 +1", "07:30", "Mo 07:30", "Mon 25:00", "Mon 7.30", ""] {
            assert!(times.after(text).is_err(), "{text}");
        }
    }

    #[test]
    fn a_story_on_a_bundle_follows_it_through_a_change_of_the_clocks() {
        let zone = TimeZone::get("Europe/Berlin").unwrap();
        let written = "2026-10-21T12:00:00Z".parse().ok();
        let times = StoryCalendar::read("Sat 12:00", zone, written).unwrap();
        assert_eq!(times.begins.to_string(), "2026-10-24T10:00:00Z");
        assert_eq!(times.after("Sun 12:00").unwrap(), Duration::from_hours(25));
    }
}
