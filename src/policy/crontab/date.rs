//! A date with its time in place of a cron expression: `2026-12-24 18:00`.

use jiff::civil::{Date, DateTime};
use spot_yaml::yaml::brief;

use super::{CronError, fault};
use crate::scalars::{is_end_of_day, time_of_day, written_otherwise};

/// Any other year is a typing error.
const YEARS: std::ops::RangeInclusive<i16> = 1900..=2999;
const FORM: &str = "write year, month, day and time: `2036-12-24 18:00`";

/// The civil time that `text` names; `None` if it does not begin with a date.
pub(super) fn read(text: &str) -> Option<Result<DateTime, CronError>> {
    let text = text.trim();
    let (day, time) = text.split_once([' ', 'T']).unwrap_or((text, ""));
    let numbers: Vec<&str> = day.trim_end_matches(',').split(['-', '.', '/']).collect();
    let digits = |part: &&str| !part.is_empty() && part.bytes().all(|b| b.is_ascii_digit());
    let has_year = numbers.iter().any(|part| part.len() == 4);
    (numbers.len() == 3 && numbers.iter().all(digits) && has_year)
        .then(|| civil(text, day.trim_end_matches(','), time.trim()))
}

fn civil(text: &str, day: &str, time: &str) -> Result<DateTime, CronError> {
    let Some(date) = day.parse::<Date>().ok().filter(|date| YEARS.contains(&date.year())) else {
        let time = if time_of_day(time).is_some() { time } else { "18:00" };
        let meant = written_otherwise(day).filter(|meant| meant != day);
        let help = meant.map_or_else(|| FORM.into(), |date| format!("write `{date} {time}`"));
        return fault(format!("`{}` is not a date", brief(day)), help);
    };

    match time_of_day(time) {
        Some(_) if is_end_of_day(time) => Ok(date.tomorrow().expect("within the years").into()),
        Some(time) => Ok(date.to_datetime(time)),
        None if time.is_empty() => fault(
            format!("`{date}` has no time of day"),
            format!(
                "write `{date} 00:00` for the beginning of that day, `{date} 24:00` for its end"
            ),
        ),
        None => {
            let clock = time.split(|c: char| !c.is_ascii_digit() && c != ':').next();
            match clock.filter(|clock| time_of_day(clock).is_some()) {
                Some(clock) => fault(
                    format!("`{}` goes on after its time", brief(text)),
                    format!(
                        "write `{date} {clock}`; an end belongs under `to`, a zone under `timezone`"
                    ),
                ),
                None => fault(format!("`{}` is not a time of day", brief(time)), FORM),
            }
        }
    }
}
