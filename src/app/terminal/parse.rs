//! Values typed on the command line: durations, times, host names; each with one sentence for wrong
//! input.

use std::time::Duration;

use jiff::civil::{Date, DateTime, Time, Weekday};
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan, Zoned};
use spot_model::{HostName, Vmid};
use spot_policy::scalars::time_of_day;
use spot_service::GuestRef;

/// PVE's own limits for VMIDs.
const VMIDS: std::ops::RangeInclusive<u32> = 100..=999_999_999;
/// No host name is longer; longer input was pasted by mistake.
const HOST_CHARACTERS: usize = 63;

pub fn host(text: &str) -> Result<HostName, String> {
    let fits = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '.' || c == '_';
    if !text.is_empty() && text.len() <= HOST_CHARACTERS && text.chars().all(fits) {
        Ok(HostName::new(text))
    } else {
        Err("a host is named by letters, digits, `-`, `_` and `.`, as in the policy".into())
    }
}

/// A guest by its number or name. PVE allows the same characters in it as in host names.
pub fn guest(text: &str) -> Result<GuestRef, String> {
    match text.parse::<u32>() {
        Ok(number) if VMIDS.contains(&number) => Ok(GuestRef::Number(Vmid(number))),
        Ok(_) => Err("PVE numbers guests from 100 on".into()),
        Err(_) => match host(text) {
            Ok(name) => Ok(GuestRef::Name(name.to_string())),
            Err(_) => Err("name a guest by its number or its name in PVE".into()),
        },
    }
}

pub fn duration(text: &str) -> Result<Duration, String> {
    match spot_policy::scalars::duration(text) {
        Ok(length) if length.is_zero() => Err("it must be longer than zero".into()),
        Ok(length) => Ok(length),
        Err(fault) => Err(format!("{}: {}", fault.message, fault.help)),
    }
}

/// A time with its zone, or a date and time in the displayed zone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StartTime {
    At(Timestamp),
    Civil(DateTime),
    Coming(ComingDay, Time),
}

/// A day that is counted from today.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ComingDay {
    Today,
    Tomorrow,
    Next(Weekday),
}

impl ComingDay {
    fn named(word: &str) -> Option<ComingDay> {
        const DAYS: [&str; 7] =
            ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];
        match word.trim_end_matches([',', '.']).to_lowercase().as_str() {
            "today" => Some(ComingDay::Today),
            "tomorrow" => Some(ComingDay::Tomorrow),
            word => {
                let mut days = DAYS.into_iter().zip(Weekday::Monday.cycle_forward());
                let found = days.find(|(name, _)| word.len() >= 3 && name.starts_with(word));
                found.map(|(_, day)| ComingDay::Next(day))
            }
        }
    }

    /// `tomorrow 8:00`, `Sat 09:00`; `24:00` is the end of that day.
    fn with_time(text: &str) -> Option<(ComingDay, Time, bool)> {
        let (day, time) = text.trim().split_once(' ')?;
        let time = time.trim().trim_start_matches("at ");
        Some((ComingDay::named(day)?, time_of_day(time)?, time.starts_with("24")))
    }

    /// Its date, if a day of the week may be `first` at the earliest.
    fn date(self, today: Date, first: Date) -> Option<Date> {
        match self {
            ComingDay::Today => Some(today),
            ComingDay::Tomorrow => today.tomorrow().ok(),
            ComingDay::Next(day) => first.yesterday().ok()?.nth_weekday(1, day).ok(),
        }
    }
}

impl StartTime {
    pub fn within(self, zone: &TimeZone) -> Option<Timestamp> {
        match self {
            StartTime::At(at) => Some(at),
            StartTime::Civil(civil) => Some(civil.to_zoned(zone.clone()).ok()?.timestamp()),
            StartTime::Coming(day, time) => {
                let today = crate::now().to_zoned(zone.clone()).date();
                StartTime::Civil(day.date(today, today)?.to_datetime(time)).within(zone)
            }
        }
    }

    fn named(text: &str) -> Option<StartTime> {
        if let Ok(at) = text.parse::<Timestamp>() {
            return Some(StartTime::At(at));
        }
        let day = || Some(text.parse::<Date>().ok()?.at(0, 0, 0, 0));
        text.parse::<DateTime>().ok().or_else(day).map(StartTime::Civil)
    }
}

/// An RFC 3339 time, or a date or a coming day [and time].
///
/// Only the years 1970 to 8999: RFC 3339 has no years before 0, and 400 days ahead must still be
/// possible.
pub fn start(text: &str) -> Result<StartTime, String> {
    let timed = ComingDay::with_time(text).filter(|(.., at_its_end)| !at_its_end);
    let coming = timed.map(|(day, time, _)| (day, time));
    let coming = coming.or_else(|| Some((ComingDay::named(text)?, Time::midnight())));
    let coming = coming.map(|(day, time)| StartTime::Coming(day, time));
    let start = coming.or_else(|| StartTime::named(text)).ok_or_else(|| {
        "write a day such as tomorrow or Sat, a date such as 2026-11-23, or a timestamp such as \
         2026-11-23T06:00:00Z"
            .to_owned()
    })?;
    match start.within(&TimeZone::UTC).filter(spot_model::outside_time::is_plausible) {
        Some(_) => Ok(start),
        None => Err("write a timestamp between the years 1970 and 8999".into()),
    }
}

fn absolute(text: &str, zone: &TimeZone) -> Option<Timestamp> {
    StartTime::named(text)?.within(zone)
}

/// The time given by `--from` or `--until`: the next occurrence of a time of day in `now`'s zone,
/// or the exact time.
pub fn time(flag: &str, text: &str, now: &Zoned) -> Result<Timestamp, String> {
    time_on(flag, text, crate::now().to_zoned(now.time_zone().clone()).date(), now)
}

/// The beginning of a booking, which may have passed. `None` stands for the word `now`.
pub fn booking(text: &str, now: &Zoned) -> Result<Option<Timestamp>, String> {
    if text == "now" {
        return Ok(None);
    }
    let long_ago = Timestamp::UNIX_EPOCH.to_zoned(now.time_zone().clone());
    time("from", text, now).or_else(|_| time("from", text, &long_ago)).map(Some)
}

/// Whether `text` names a day without a time.
pub fn is_whole_day(text: &str) -> bool {
    ComingDay::named(text).is_some() || Date::strptime("%F", text).is_ok()
}

/// `now` may be the later beginning of a lease; `tomorrow` still counts from `today`.
fn time_on(flag: &str, text: &str, today: Date, now: &Zoned) -> Result<Timestamp, String> {
    // `--until Sat` may mean either end of that day, so only a beginning can do without a time.
    let whole_day = if flag == "from" { ComingDay::named(text) } else { None };
    let coming = ComingDay::with_time(text).or(whole_day.map(|day| (day, Time::midnight(), false)));
    let at = match (time_of_day(text), coming) {
        (Some(time), _) => next(time, now),
        (None, Some((day, time, at_its_end))) => {
            let from = |first: Date| {
                let date = day.date(today, first)?.checked_add(i8::from(at_its_end).days()).ok()?;
                StartTime::Civil(date.to_datetime(time)).within(now.time_zone())
            };
            let first = from(now.date()).filter(|at| *at > now.timestamp());
            first.or_else(|| from(now.date().tomorrow().ok()?))
        }
        (None, None) => absolute(text, now.time_zone()),
    };
    match at {
        Some(at) if at > now.timestamp() => Ok(at),
        Some(_) => Err(format!(
            "--{flag} {text} is not after {}: give a later time",
            now.strftime("%a %Y-%m-%d %H:%M")
        )),
        None => Err(format!(
            "--{flag} {text}: write a time such as 18:00, a day and time such as \
             `tomorrow 8:00`, `Sat 09:00` or `2026-11-24 07:30`, or a timestamp such as 2026-11-24T06:30:00Z"
        )),
    }
}

fn next(time: Time, now: &Zoned) -> Option<Timestamp> {
    let on = |date: Date| {
        Some(date.to_datetime(time).to_zoned(now.time_zone().clone()).ok()?.timestamp())
    };
    let today = on(now.date())?;
    if today > now.timestamp() { Some(today) } else { on(now.date().checked_add(1.day()).ok()?) }
}

/// A clock for a service on a simulated cluster: its start and its speed.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct FastClock {
    pub start: Timestamp,
    pub speed: f64,
}

pub fn clock(text: &str) -> Result<FastClock, String> {
    let wrong = || "write START@SPEED, such as 2026-11-23T06:00:00Z@60".to_owned();
    let (start, speed) = text.rsplit_once('@').ok_or_else(wrong)?;
    let start = start.parse().map_err(|_| wrong())?;
    let speed = self::speed(speed).map_err(|_| wrong())?;
    Ok(FastClock { start, speed })
}

/// The speed of a clock as a multiple of real time.
pub fn speed(text: &str) -> Result<f64, String> {
    match text.parse() {
        // Beyond these limits durations become meaningless.
        Ok(speed) if (0.001..=100_000.0).contains(&speed) => Ok(speed),
        Ok(_) | Err(_) => Err("write a number from 0.001 to 100000".into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_of_day_means_its_next_occurrence() {
        let now: Zoned = "2026-11-23T17:30:00+01:00[Europe/Berlin]".parse().unwrap();
        for (text, at) in [
            ("18:00", "2026-11-23T17:00:00Z"),
            ("07:30", "2026-11-24T06:30:00Z"),
            ("8:00", "2026-11-24T07:00:00Z"),
            ("6 pm", "2026-11-23T17:00:00Z"),
            ("24:00", "2026-11-23T23:00:00Z"),
            ("2026-11-24 07:30", "2026-11-24T06:30:00Z"),
            ("tomorrow 8:00", "2026-11-24T07:00:00Z"),
            ("Today at 6 pm", "2026-11-23T17:00:00Z"),
            ("Sat 09:00", "2026-11-28T08:00:00Z"),
            ("saturday 24:00", "2026-11-28T23:00:00Z"),
            ("Mon 18:00", "2026-11-23T17:00:00Z"),
            ("Mon 17:00", "2026-11-30T16:00:00Z"),
            ("2026-12-01", "2026-11-30T23:00:00Z"),
            ("2026-11-24T06:30:00Z", "2026-11-24T06:30:00Z"),
        ] {
            assert_eq!(time_on("until", text, now.date(), &now), Ok(at.parse().unwrap()), "{text}");
        }
        for bad in ["25:00", "soon", "2026-11-01", "18", "", "today 8:00", "Sat", "s 9:00"] {
            assert!(time_on("until", bad, now.date(), &now).is_err(), "{bad}");
        }
        let midnight = time_on("from", "tomorrow", now.date(), &now);
        assert_eq!(midnight, Ok("2026-11-23T23:00:00Z".parse().unwrap()));
        let begins: Zoned = "2026-11-24T08:00:00+01:00[Europe/Berlin]".parse().unwrap();
        let ends = time_on("until", "tomorrow 18:00", now.date(), &begins);
        assert_eq!(ends, Ok("2026-11-24T17:00:00Z".parse().unwrap()));
    }

    #[test]
    fn a_timestamp_has_a_year_within_the_calendar() {
        for text in ["2026-11-23T06:00:00Z", "2026-11-23", "1970-01-02", "8999-12-30"] {
            assert!(start(text).is_ok(), "{text}");
        }
        for bad in [
            "-009999-01-02T01:59:59Z",
            "-000001-06-01T00:00:00Z",
            "0000-06-01",
            "9000-06-01",
            "9999-12-30T22:00:00Z",
            "9999-12-31T23:59:59Z",
            "yesterday",
        ] {
            assert!(start(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn a_date_begins_in_the_displayed_zone() {
        let berlin = TimeZone::get("Europe/Berlin").unwrap();
        let begins = |text| start(text).unwrap().within(&berlin).unwrap().to_string();
        assert_eq!(begins("2026-11-02"), "2026-11-01T23:00:00Z");
        assert_eq!(begins("2026-11-02T00:00:00Z"), "2026-11-02T00:00:00Z");
    }

    #[test]
    fn a_clock_speed_has_limits() {
        assert_eq!(speed("60"), Ok(60.0));
        for bad in ["0", "-1", "1e308", "1e9", "inf", "NaN", "fast"] {
            assert!(speed(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn a_fast_clock_has_a_start_and_a_speed() {
        assert_eq!(clock("2026-11-23T06:00:00Z@60").unwrap().speed, 60.0);
        for bad in [
            "",
            "@",
            "2026-11-23T06:00:00Z",
            "2026-11-23T06:00:00Z@0",
            "x@60",
            "2026-11-23T06:00:00Z@-1",
        ] {
            assert!(clock(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn host_names_are_validated() {
        assert!(host("pve-3.lan").is_ok());
        for bad in ["", "a b", "h\x1b[0m", "../x", &"a".repeat(64)] {
            assert!(host(bad).is_err(), "{bad:?}");
        }
        assert_eq!(guest("201"), Ok(GuestRef::Number(Vmid(201))));
        assert_eq!(guest("desktop"), Ok(GuestRef::Name("desktop".into())));
        assert!(guest("99").is_err() && guest("a b").is_err());
    }
}
