//! The schedule of a backup or replication job in PVE: `[WEEKDAYS] [[YEAR-]MONTH-DAY] [TIME]`.
//!
//! It is a calendar event of systemd, except that a time without a colon gives the minutes of every
//! hour. Unlike in a crontab, the weekday and the date must both match.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use jiff::civil::{Date, DateTime};
use jiff::tz::{AmbiguousOffset, TimeZone};
use jiff::{Timestamp, ToSpan};

/// A run is looked for this far ahead, which includes the next 29 February.
const DAYS_AHEAD: usize = 8 * 366;

/// The times at which a job starts. PVE's scheduler runs once a minute, so seconds do not count.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CalendarEvent {
    /// 0 is Monday.
    weekdays: BTreeSet<i16>,
    /// `None` is every year.
    years: Option<BTreeSet<i16>>,
    months: BTreeSet<i16>,
    days: BTreeSet<i16>,
    hours: BTreeSet<i16>,
    minutes: BTreeSet<i16>,
    is_in_utc: bool,
}

impl CalendarEvent {
    pub fn parse(text: &str) -> Option<CalendarEvent> {
        let text = text.trim().to_lowercase();
        let without_zone = text.strip_suffix(" utc");
        let text = written_out(without_zone.unwrap_or(&text).trim_end());

        let mut words = text.split_whitespace().peekable();
        words.peek()?;
        let weekdays = words.next_if(|word| word.starts_with(char::is_alphabetic));
        let date = words.next_if(|word| word.contains('-')).unwrap_or("*-*");
        let time = words.next().unwrap_or("0:0");

        let (year, month, day) = match date.split('-').collect::<Vec<_>>()[..] {
            [month, day] => ("*", month, day),
            [year, month, day] => (year, month, day),
            _ => return None,
        };
        let (hour, minute, second) = match time.split(':').collect::<Vec<_>>()[..] {
            [minute] => ("*", minute, "0"),
            [hour, minute] => (hour, minute, "0"),
            [hour, minute, second] => (hour, minute, second),
            _ => return None,
        };
        if words.next().is_some() {
            return None;
        }
        // The seconds must be valid, but are not kept.
        numbers(second, 0..=59)?;

        Some(CalendarEvent {
            weekdays: parse_weekdays(weekdays.unwrap_or("mon..sun"))?,
            years: if year == "*" { None } else { Some(numbers(year, 1970..=2200)?) },
            months: numbers(month, 1..=12)?,
            days: numbers(day, 1..=31)?,
            hours: numbers(hour, 0..=23)?,
            minutes: numbers(minute, 0..=59)?,
            is_in_utc: without_zone.is_some(),
        })
    }

    /// Whether it runs at the same times in every week.
    pub fn is_weekly(&self) -> bool {
        self.years.is_none() && self.months.len() == 12 && self.days.len() == 31
    }

    /// Its runs after `after`, on hosts whose clocks are in `zone`.
    pub fn runs_after(&self, after: Timestamp, zone: &TimeZone) -> impl Iterator<Item = Timestamp> {
        std::iter::successors(self.next_after(after, zone), |last| self.next_after(*last, zone))
    }

    pub fn next_after(&self, after: Timestamp, zone: &TimeZone) -> Option<Timestamp> {
        let zone = if self.is_in_utc { TimeZone::UTC } else { zone.clone() };
        let now = zone.to_datetime(after);

        // PVE skips a run whose time does not exist, because daylight saving time begins.
        let exists = |at: &DateTime| {
            !matches!(zone.to_ambiguous_timestamp(*at).offset(), AmbiguousOffset::Gap { .. })
        };

        now.date()
            .series(1.day())
            .take(DAYS_AHEAD)
            .filter(|date| self.runs_on(*date))
            .flat_map(|date| {
                self.times().map(move |(hour, minute)| date.at(hour as i8, minute as i8, 0, 0))
            })
            .filter(|at| *at > now && exists(at))
            .filter_map(|at| zone.to_timestamp(at).ok())
            .find(|at| *at > after)
    }

    /// The same for a job of `vzdump.cron`. If its time is skipped when daylight saving time begins,
    /// cron runs it right after the change.
    pub fn next_by_cron_after(&self, after: Timestamp, zone: &TimeZone) -> Option<Timestamp> {
        let regular = self.next_after(after, zone)?;
        let skips_a_run = |change: Timestamp| {
            let just_before = change - 1.second();
            let unchanged_clock = TimeZone::fixed(zone.to_offset(just_before));
            let skipped = zone.to_offset(change).duration_since(zone.to_offset(just_before));
            self.next_after(just_before, &unchanged_clock).is_some_and(|run| run < change + skipped)
        };

        let changes = zone.following(after).map(|change| change.timestamp());
        let caught_up = changes.take_while(|change| *change < regular).find(|at| skips_a_run(*at));
        Some(caught_up.unwrap_or(regular))
    }

    /// The first of `zones` in which it has a run at `run`. PVE does not report the time zone of a
    /// schedule, but only its next run.
    pub fn zone_of_run(
        &self,
        run: Timestamp,
        mut zones: impl Iterator<Item = TimeZone>,
    ) -> Option<TimeZone> {
        let before = run.checked_sub(1.second()).ok()?;
        zones.find(|zone| self.next_by_cron_after(before, zone) == Some(run))
    }

    fn times(&self) -> impl Iterator<Item = (i16, i16)> {
        self.hours.iter().flat_map(|hour| self.minutes.iter().map(|minute| (*hour, *minute)))
    }

    fn runs_on(&self, date: Date) -> bool {
        self.years.as_ref().is_none_or(|years| years.contains(&date.year()))
            && self.months.contains(&date.month().into())
            && self.days.contains(&date.day().into())
            && self.weekdays.contains(&date.weekday().to_monday_zero_offset().into())
    }
}

fn written_out(text: &str) -> &str {
    match text {
        "minutely" => "*:*",
        "hourly" => "*:0",
        "daily" => "0:0",
        "weekly" => "mon",
        "monthly" => "*-1",
        "quarterly" => "1,4,7,10-1",
        "semiannually" | "semi-annually" => "1,7-1",
        "yearly" | "annually" => "1-1",
        other => other,
    }
}

/// `mon..fri`, `sat,sunday` or `fri..mon`, in lower case; 0 is Monday.
pub fn parse_weekdays(text: &str) -> Option<BTreeSet<i16>> {
    let mut days = BTreeSet::new();
    for part in text.split(',') {
        let (first, last) = part.split_once("..").unwrap_or((part, part));
        let first = weekday(first)?;
        let last = weekday(last)?;
        days.extend((0..=(last - first).rem_euclid(7)).map(|step| (first + step) % 7));
    }
    Some(days)
}

fn weekday(name: &str) -> Option<i16> {
    spot_yaml::times::weekday(name).map(|day| day.to_monday_zero_offset().into())
}

/// `*`, `8`, `8..17,22`, `0/15` or `*/2`.
fn numbers(text: &str, allowed: RangeInclusive<i16>) -> Option<BTreeSet<i16>> {
    let mut found = BTreeSet::new();
    for part in text.split(',') {
        let (range, step) = match part.split_once('/') {
            Some((range, step)) => {
                (range, Some(step.parse::<usize>().ok().filter(|step| *step > 0)?))
            }
            None => (part, None),
        };
        let (first, last) = match range.split_once("..") {
            Some((first, last)) => (first.parse().ok()?, last.parse().ok()?),
            None if range == "*" => (*allowed.start(), *allowed.end()),
            None if step.is_some() => (range.parse().ok()?, *allowed.end()),
            None => (range.parse().ok()?, range.parse().ok()?),
        };

        if !allowed.contains(&first) || !allowed.contains(&last) {
            return None;
        }
        found.extend((first..=last).step_by(step.unwrap_or(1)));
    }
    (!found.is_empty()).then_some(found)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The next two runs after Monday, 5 January 2026, 05:10:30.
    fn next_two(schedule: &str) -> String {
        let now: Timestamp = "2026-01-05T05:10:30Z".parse().unwrap();
        let event = CalendarEvent::parse(schedule).expect(schedule);
        let zone = TimeZone::UTC;
        event
            .runs_after(now, &zone)
            .take(2)
            .map(|at| at.strftime("%y-%m-%d %H:%M").to_string())
            .collect::<Vec<_>>()
            .join(", ")
    }

    #[test]
    fn every_schedule_that_the_web_ui_of_pve_offers_is_read() {
        for (schedule, runs) in [
            ("*/30", "26-01-05 05:30, 26-01-05 06:00"),
            ("*/2:00", "26-01-05 06:00, 26-01-05 08:00"),
            ("21:00", "26-01-05 21:00, 26-01-06 21:00"),
            ("2,22:30", "26-01-05 22:30, 26-01-06 02:30"),
            ("mon..fri 00:00", "26-01-06 00:00, 26-01-07 00:00"),
            ("mon..fri */1:00", "26-01-05 06:00, 26-01-05 07:00"),
            ("mon..fri 7..18:00/15", "26-01-05 07:00, 26-01-05 07:15"),
            ("sun 01:00", "26-01-11 01:00, 26-01-18 01:00"),
            ("monthly", "26-02-01 00:00, 26-03-01 00:00"),
            ("sat *-1..7 15:00", "26-02-07 15:00, 26-03-07 15:00"),
            ("yearly", "27-01-01 00:00, 28-01-01 00:00"),
        ] {
            assert_eq!(next_two(schedule), runs, "{schedule}");
        }
    }

    #[test]
    fn a_run_is_skipped_in_the_night_that_lacks_its_time() {
        let berlin = TimeZone::posix("CET-1CEST,M3.5.0,M10.5.0/3").unwrap();
        let saturday: Timestamp = "2026-03-28T12:00:00Z".parse().unwrap();
        let next = CalendarEvent::parse("02:30").unwrap().next_after(saturday, &berlin).unwrap();
        assert_eq!(next.to_string(), "2026-03-30T00:30:00Z");
    }

    #[test]
    fn typed_schedules_are_read_or_refused() {
        for (schedule, runs) in [
            ("*-*-* 03:00", "26-01-06 03:00, 26-01-07 03:00"),
            ("Sunday", "26-01-11 00:00, 26-01-18 00:00"),
            ("sun..mon 06:00:00", "26-01-05 06:00, 26-01-11 06:00"),
            ("05:10", "26-01-06 05:10, 26-01-07 05:10"),
            ("45", "26-01-05 05:45, 26-01-05 06:45"),
            ("quarterly", "26-04-01 00:00, 26-07-01 00:00"),
            ("2026-10-21 01:00 UTC", "26-10-21 01:00"),
            ("*-02-30", ""),
        ] {
            assert_eq!(next_two(schedule), runs, "{schedule}");
        }

        for odd in ["", "25:00", "moon 02:00", "monsoon", "2:60", "0/0", "02:30 mon", "*-13-01"] {
            assert_eq!(CalendarEvent::parse(odd), None, "{odd}");
        }
    }

    #[test]
    fn cron_runs_a_job_whose_time_is_skipped_right_after_the_change() {
        let berlin = TimeZone::get("Europe/Berlin").unwrap();
        for (schedule, after, expected) in [
            ("02:30", "2026-03-28T12:00Z", "2026-03-29T01:00Z"),
            ("02:30", "2026-03-29T01:00Z", "2026-03-30T00:30Z"),
            ("03:30", "2026-03-28T12:00Z", "2026-03-29T01:30Z"),
            ("mon 02:30", "2026-03-28T12:00Z", "2026-03-30T00:30Z"),
            ("03:00", "2026-10-24T12:00Z", "2026-10-25T02:00Z"),
        ] {
            let event = CalendarEvent::parse(schedule).unwrap();
            let run = event.next_by_cron_after(after.parse().unwrap(), &berlin).unwrap();

            assert_eq!(run, expected.parse().unwrap(), "{schedule} after {after}");
            assert!(event.zone_of_run(run, [berlin.clone()].into_iter()).is_some(), "{schedule}");
        }
    }
}
