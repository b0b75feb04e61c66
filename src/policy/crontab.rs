//! Cron expressions as sets of civil times: the [`Crontab`].
//!
//! The `cron` crate parses them. It differs from crontab(5): seconds come first, 1 is Sunday, and
//! day of month *and* day of week must both match where crontab means *or*. So this module accepts
//! five fields as in crontab, or six with the seconds first, translates the days of the week, and
//! explains what the crate refuses. It also searches the resulting sets. The search is limited by a
//! date and ignores time zones, so clock changes cannot affect it.
//!
//! Beyond crontab, `Sat#1` is the first Saturday of a month, and a date is a set of one time. A
//! calendar event of PVE with a time of day, such as `mon..fri 07:30`, is translated. The end of
//! a window may also be `24:00`.

mod date;
mod nth;
mod words;

use std::str::FromStr;

use cron::{Schedule, TimeUnitSpec};
use jiff::ToSpan;
use jiff::civil::{Date, DateTime, Time};

use self::nth::Nth;
pub(crate) use self::words::clock;
use super::dialects;
use super::scalars::is_end_of_day;

/// The civil times that a cron expression matches. Expressions that match the same times are equal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Crontab {
    seconds: u64,
    minutes: u64,
    hours: u64,
    days: u64,
    months: u64,
    /// Bit 0 is Sunday.
    weekdays: u64,
    nth: Nth,
    /// Set only if the expression is a date.
    year: Option<i16>,
    /// Written with `24:00`: it matches the midnight after each of its days.
    ends_day: bool,
}

/// Why an expression was rejected, and what to write instead.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CronError {
    pub message: String,
    pub help: String,
}

fn fault<T>(message: impl Into<String>, help: impl Into<String>) -> Result<T, CronError> {
    Err(CronError { message: message.into(), help: help.into() })
}

const FORMS: &str = "write days and a time, such as `Mon-Fri 08:00`, or the five fields of a \
                     crontab, `minute hour day-of-month month day-of-week`";

impl FromStr for Crontab {
    type Err = CronError;

    fn from_str(text: &str) -> Result<Crontab, CronError> {
        if let Some(date) = date::read(text) {
            return date.map(Crontab::at);
        }
        if let Some(cron) = dialects::pve_event(text) {
            return parse_crontab(&cron);
        }

        let valid = |text: &str| {
            date::read(text).map_or_else(|| parse_crontab(text).is_ok(), |date| date.is_ok())
        };
        parse_crontab(text).map_err(|fault| {
            let meant =
                dialects::readings(text).into_iter().find(|suggestion| valid(&suggestion.cron));
            meant.map_or(fault, |dialects::Suggestion { message, cron }| CronError {
                message,
                help: format!("write `{}`", dialects::in_style_of(text, cron)),
            })
        })
    }
}

impl Crontab {
    /// Parses the start of a window. Only a date may have `24:00`, because `except` could not tell
    /// to which day a recurring one belongs.
    pub fn start_of_window(text: &str) -> Result<Crontab, CronError> {
        match days_before_end_of_day(text) {
            Some(_) => {
                fault("`24:00` can only end a window", "write `00:00`, with the following day")
            }
            None => text.parse(),
        }
    }

    /// Parses the end of a window, whose time may also be `24:00`.
    pub fn end_of_window(text: &str) -> Result<Crontab, CronError> {
        if let Some(days) = text.strip_suffix("midnight") {
            return fault("`midnight` is not accepted as a time", format!("write `{days}24:00`"));
        }
        let Some(days) = days_before_end_of_day(text) else { return text.parse() };

        // A suggestion must not move the end to the beginning of the day.
        let as_written = |said: String| said.replace("00:00`", "24:00`");
        match format!("{days} 00:00").parse::<Crontab>() {
            Ok(midnight) => Ok(Crontab { ends_day: true, ..midnight }),
            Err(CronError { message, help }) => fault(as_written(message), as_written(help)),
        }
    }
}

/// `Sat,Sun` of `Sat,Sun 24:00`; `None` for any other time, and for a date.
fn days_before_end_of_day(text: &str) -> Option<&str> {
    let text = text.trim();
    let (days, time) = text.rsplit_once(char::is_whitespace).unwrap_or(("", text));
    (is_end_of_day(time) && date::read(text).is_none()).then_some(days)
}

/// Parses crontab's syntax only.
fn parse_crontab(text: &str) -> Result<Crontab, CronError> {
    let fields = split(text)?;
    let [seconds, minutes, hours, days, months, weekdays] = fields;
    let (nth, weekly) = Nth::extract(weekdays)?;
    let every = if weekly.is_empty() { "*".to_owned() } else { weekly.join(",") };
    let fields = [seconds, minutes, hours, days, months, &every];
    let crontab = Crontab::parsed_by_crate(fields).ok_or_else(|| explain_refusal(fields))?;

    if !is_any(days) && !is_any(weekdays) {
        return fault(
            format!(
                "both the day of the month (`{days}`) and the day of the week (`{weekdays}`) are set"
            ),
            match nth::meant(days, weekdays) {
                Some(meant) => format!("write `*` as the day of the month, and `{meant}`"),
                None => "crontab means either of the two, most people mean both: set one to `*`, \
                         and write two windows if you want either"
                    .into(),
            },
        );
    }

    let weekdays = if weekly.is_empty() { 0 } else { crontab.weekdays };
    Ok(Crontab { weekdays, nth, ..crontab })
}

/// Why the crate refuses these fields.
fn explain_refusal(fields: [&str; 6]) -> CronError {
    FIELDS
        .iter()
        .zip(fields)
        .flat_map(|(field, text)| text.split(',').map(move |part| field.check_part(part)))
        .find_map(Result::err)
        .unwrap_or_else(|| CronError {
            message: "not a cron expression".into(),
            help: FORMS.into(),
        })
}

/// A warning if a valid expression may be meant differently: `?` comes from Quartz, where the days
/// of the week are numbered from 1 for Sunday.
pub fn ambiguity_warning(text: &str) -> Option<CronError> {
    let fields = split(text).ok()?;
    let [.., weekdays] = fields;
    let days: Vec<&str> = weekdays.split(',').filter_map(|part| part.split('#').next()).collect();
    let days = days.join(",");
    let counted = days.bytes().any(|b| b.is_ascii_digit()) && fields.contains(&"?");
    if !counted {
        return None;
    }

    let read = parse_crontab(text).ok().map(|read| read.weekdays | read.nth.weekdays())?;
    // Sunday is 1 in Quartz, so an expression with 0 is not meant for it.
    let quartz = days.split(|c: char| !c.is_ascii_digit()).all(|digits| digits != "0");

    // In Quartz each number means the day before, so the set of days is rotated by one.
    let meant = (read >> 1 | read << 6) & 0x7f;
    let read = day_names(read);
    let meant = day_names(meant);
    quartz.then(|| CronError {
        message: format!("`{weekdays}` is read as {read}; Quartz, which writes `?`, means {meant}"),
        help: format!("write the names of the days: {read} or {meant}"),
    })
}

/// `Mon-Fri`, `Sun,Sat`
fn day_names(set: u64) -> String {
    let days: Vec<u8> = (0..7).filter(|day| set & 1 << day != 0).collect();
    match days.as_slice() {
        [first, .., last] if usize::from(last - first) + 1 == days.len() && days.len() > 2 => {
            format!("{}-{}", WEEKDAY.show(*first), WEEKDAY.show(*last))
        }
        days => days.iter().map(|day| WEEKDAY.show(*day)).collect::<Vec<_>>().join(","),
    }
}

/// Whether a field matches everything.
fn is_any(field: &str) -> bool {
    field == "*" || field == "?"
}

/// Six fields, seconds first; crontab's five fields get `0` seconds.
fn split(text: &str) -> Result<[&str; 6], CronError> {
    let fields: Vec<&str> = text.split_ascii_whitespace().collect();
    match fields[..] {
        [] => fault("an empty cron expression", FORMS),
        [a, b, c, d, e] => Ok(["0", a, b, c, d, e]),
        [a, b, c, d, e, f] => Ok([a, b, c, d, e, f]),
        [_, _, _, _, _, _, _] => {
            fault("a cron expression with seven fields: years are not accepted", FORMS)
        }
        _ => fault(
            "this is neither days with a time, nor a cron expression with five or six fields",
            FORMS,
        ),
    }
}

/// One field of an expression: its name, its range, the names of its values.
struct Field {
    name: &'static str,
    first: u8,
    last: u8,
    names: &'static [&'static str],
}

/// Accepted in full or as the first three letters, in any case.
pub(super) const MONTHS: [&str; 12] = [
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
];
pub(super) const WEEKDAYS: [&str; 7] =
    ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"];
/// The length of an abbreviated name.
pub(super) const SHORT: usize = 3;

const FIELDS: [Field; 6] = [
    Field { name: "second", first: 0, last: 59, names: &[] },
    Field { name: "minute", first: 0, last: 59, names: &[] },
    Field { name: "hour", first: 0, last: 23, names: &[] },
    Field { name: "day of the month", first: 1, last: 31, names: &[] },
    Field { name: "month", first: 1, last: 12, names: &MONTHS },
    WEEKDAY,
];
/// In crontab both 0 and 7 mean Sunday, so that `0-6` and `1-7` are both a whole week.
const WEEKDAY: Field = Field { name: "day of the week", first: 0, last: 7, names: &WEEKDAYS };

impl Field {
    fn is_weekday(&self) -> bool {
        self.last == 7
    }

    /// Checks one comma-separated part: `*`, `*/n`, `a`, `a-b` or `a-b/n`.
    fn check_part(&self, text: &str) -> Result<(), CronError> {
        let (range, step) = match text.split_once('/') {
            Some((range, step)) => (range, Some(step)),
            None => (text, None),
        };
        match (range, range.split_once('-')) {
            ("*", _) => {}
            ("?", _) if step.is_none() && (self.is_weekday() || self.last == 31) => {}
            (_, Some((first, last))) => self.check_range(first, last)?,
            (_, None) => {
                let only = self.number(range)?;
                if let Some(step) = step {
                    let last = if self.is_weekday() { 6 } else { self.last };
                    return fault(
                        format!(
                            "`{text}` has a step but no range in the field for the {}",
                            self.name
                        ),
                        format!("write `{only}-{last}/{step}`"),
                    );
                }
            }
        }

        match step {
            Some(step) if !self.is_valid_step(step) => fault(
                format!("`{step}` is not a step for the {}", self.name),
                format!("write a number from 1 to {}", self.last),
            ),
            _ => Ok(()),
        }
    }

    fn is_valid_step(&self, step: &str) -> bool {
        digits(step).is_some_and(|step| (1..=self.last).contains(&step))
    }

    /// Checks both ends of a range, which must be in ascending order.
    fn check_range(&self, first: &str, last: &str) -> Result<(), CronError> {
        let from = self.number(first)?;
        let mut to = self.number(last)?;
        // In `Sat-Sun` the range ends with Sunday as 7.
        if self.is_weekday() && to == 0 && from > 0 {
            to = 7;
        }

        if from > to {
            let low = self.first;
            let high = if self.is_weekday() { 6 } else { self.last };
            return fault(
                format!("`{first}-{last}` runs backwards in the field for the {}", self.name),
                format!(
                    "write `{}-{},{}-{}`",
                    self.show(from),
                    self.show(high),
                    self.show(low),
                    self.show(to)
                ),
            );
        }
        Ok(())
    }

    fn show(&self, number: u8) -> String {
        match self.names.get(usize::from(number - self.first)) {
            Some(name) => name[..1].to_uppercase() + &name[1..SHORT],
            None => number.to_string(),
        }
    }

    /// A number or a name; weekdays and months also in full.
    fn number(&self, text: &str) -> Result<u8, CronError> {
        if let Some(number) = digits(text) {
            if (self.first..=self.last).contains(&number) {
                return Ok(number);
            }
        } else if let Some(number) = self.named(text) {
            return Ok(number);
        }

        if self.is_weekday()
            && let Some(day) = dialects::weekday(text)
        {
            return fault(
                format!("`{text}` does not fit the field for the {}", self.name),
                format!("write `{day}`"),
            );
        }

        let names = match self.names {
            [] => String::new(),
            [first, .., last] => {
                format!(" or a name from {} to {}", &first[..SHORT], &last[..SHORT])
            }
            [only] => format!(" or {only}"),
        };
        fault(
            format!("`{text}` does not fit the field for the {}", self.name),
            format!("write a number from {} to {}{names}, `*` for any", self.first, self.last),
        )
    }

    fn named(&self, text: &str) -> Option<u8> {
        let fits = |name: &&str| {
            text.eq_ignore_ascii_case(name) || text.eq_ignore_ascii_case(&name[..SHORT])
        };
        let at = self.names.iter().position(fits)?;
        u8::try_from(at).ok().map(|at| at + self.first)
    }
}

/// Months or days of the week as ranges of numbers. 7 is the Sunday at the end of a range.
fn numbered(field: &Field, text: &str) -> Option<String> {
    let number = |name: &str| digits(name).or_else(|| field.named(name));
    let part = |part: &str| {
        let (range, step) = part.split_once('/').unwrap_or((part, "1"));
        let is_any_weekday = range == "?" && field.is_weekday();
        let (first, last) = match range.split_once('-') {
            _ if range == "*" || is_any_weekday => {
                (field.first, if field.is_weekday() { 6 } else { field.last })
            }
            Some((first, last)) => (number(first)?, number(last)?),
            None => (number(range)?, number(range)?),
        };
        let last = if field.is_weekday() && last == 0 && first > 0 { 7 } else { last };
        field.is_valid_step(step).then(|| format!("{first}-{last}/{step}"))
    };

    text.split(',').map(part).collect::<Option<Vec<_>>>().map(|parts| parts.join(","))
}

/// A number of at most two digits, without sign or blanks.
fn digits(text: &str) -> Option<u8> {
    let plain = (1..=2).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_digit());
    if plain { text.parse().ok() } else { None }
}

impl Crontab {
    /// `None` if the crate refuses a field, or would read it in another way than crontab.
    fn parsed_by_crate(fields: [&str; 6]) -> Option<Crontab> {
        // The crate skips blanks, so `0,` would continue in the next field; and it reads `5/15`.
        let whole = |part: &str| {
            let stepped = part.contains('/') && !part.contains(['*', '-']);
            !stepped && part.split(['-', '/']).all(|value| !value.is_empty())
        };
        if !fields.iter().flat_map(|field| field.split(',')).all(whole) {
            return None;
        }

        let [seconds, minutes, hours, days, months, weekdays] = fields;
        // With the year given, no field can be read as two.
        let months = numbered(&FIELDS[4], months)?;
        let times = format!("{seconds} {minutes} {hours} {days} {months} * *");
        // Crontab counts from 0 to 7, which fits the crate's hours but not its days of the week.
        let week = format!("* * {} * * * *", numbered(&WEEKDAY, weekdays)?);
        let times = Schedule::from_str(&times).ok()?;
        let week = Schedule::from_str(&week).ok()?;

        let set = |unit: &dyn Fn() -> Vec<u32>| unit().into_iter().fold(0, |set, n| set | 1 << n);
        let week: u64 = set(&|| week.hours().iter().collect());
        (week < 1 << 8).then(|| Crontab {
            seconds: set(&|| times.seconds().iter().collect()),
            minutes: set(&|| times.minutes().iter().collect()),
            hours: set(&|| times.hours().iter().collect()),
            days: set(&|| times.days_of_month().iter().collect()),
            months: set(&|| times.months().iter().collect()),
            // 7 is the same Sunday as 0.
            weekdays: week & 0x7f | week >> 7,
            nth: Nth::default(),
            year: None,
            ends_day: false,
        })
    }

    fn at(only: DateTime) -> Crontab {
        Crontab {
            seconds: 1 << only.second(),
            minutes: 1 << only.minute(),
            hours: 1 << only.hour(),
            days: 1 << only.day(),
            months: 1 << only.month(),
            weekdays: 0x7f,
            nth: Nth::default(),
            year: Some(only.year()),
            ends_day: false,
        }
    }

    /// Its only time, if it was written as a date.
    pub fn once(&self) -> Option<DateTime> {
        let date = Date::new(self.year?, lowest(self.months), lowest(self.days)).ok()?;
        Some(date.to_datetime(self.first_in_day()))
    }

    /// Whether it names a day by its place in the month.
    pub fn counts_weeks(&self) -> bool {
        self.nth.weekdays() != 0
    }

    /// Whether any time on `date` matches.
    pub fn names_day(&self, date: Date) -> bool {
        let named = if self.ends_day { date.yesterday().ok() } else { Some(date) };
        let Some(date) = named else { return false };

        has(self.months, date.month())
            && has(self.days, date.day())
            && self.year.is_none_or(|year| year == date.year())
            && (has(self.weekdays, date.weekday().to_sunday_zero_offset()) || self.nth.names(date))
    }

    /// The earliest matching time from `from` on, up to the date `limit`.
    pub fn next(&self, from: DateTime, limit: Date) -> Option<DateTime> {
        let mut date = from.date();
        if self.names_day(date)
            && date <= limit
            && let Some(time) = self.next_in_day(from.time())
        {
            return Some(date.to_datetime(time));
        }

        while date < limit {
            date = date.checked_add(1.day()).ok()?;
            if self.names_day(date) {
                return Some(date.to_datetime(self.first_in_day()));
            }
        }
        None
    }

    /// The latest matching time until `until`, back to the date `limit`.
    pub fn previous(&self, until: DateTime, limit: Date) -> Option<DateTime> {
        let mut date = until.date();
        if self.names_day(date)
            && date >= limit
            && let Some(time) = self.previous_in_day(until.time())
        {
            return Some(date.to_datetime(time));
        }

        while date > limit {
            date = date.checked_sub(1.day()).ok()?;
            if self.names_day(date) {
                return Some(date.to_datetime(self.last_in_day()));
            }
        }
        None
    }

    /// The first time on each matching day.
    pub fn first_in_day(&self) -> Time {
        time(lowest(self.hours), lowest(self.minutes), lowest(self.seconds))
    }

    /// The last time on each matching day.
    pub fn last_in_day(&self) -> Time {
        time(highest(self.hours), highest(self.minutes), highest(self.seconds))
    }

    /// The longest gap between consecutive times of one day, in seconds; 0 if there is only one
    /// time.
    pub fn widest_gap_in_day_seconds(&self) -> u32 {
        // The gap from the last second of a minute to the first of the next matching minute;
        // likewise for hours.
        let within_minute = lowest(self.seconds).abs_diff(highest(self.seconds));
        let within_hour = u32::from(lowest(self.minutes).abs_diff(highest(self.minutes))) * 60
            + u32::from(within_minute);
        let minutes = (widest(self.minutes) * 60).saturating_sub(u32::from(within_minute));
        let hours = (widest(self.hours) * 3600).saturating_sub(within_hour);
        widest(self.seconds).max(minutes).max(hours)
    }

    /// The shortest gap between consecutive times of one day, in seconds; `None` if there is only
    /// one time.
    pub fn narrowest_gap_in_day_seconds(&self) -> Option<u32> {
        let within_minute = u32::from(lowest(self.seconds).abs_diff(highest(self.seconds)));
        let minutes_apart = u32::from(lowest(self.minutes).abs_diff(highest(self.minutes)));
        let within_hour = minutes_apart * 60 + within_minute;
        let minutes = narrowest(self.minutes).map(|gap| gap * 60 - within_minute);
        let hours = narrowest(self.hours).map(|gap| gap * 3600 - within_hour);
        [narrowest(self.seconds), minutes, hours].into_iter().flatten().min()
    }

    /// The number of times on each matching day.
    pub fn times_in_day(&self) -> u32 {
        self.hours.count_ones() * self.minutes.count_ones() * self.seconds.count_ones()
    }

    fn next_in_day(&self, from: Time) -> Option<Time> {
        let hour = from.hour();
        let minute = from.minute();
        let second = from.second();
        // With a fraction of a second, this second has already passed.
        let second = second + i8::from(from.subsec_nanosecond() > 0);

        if has(self.hours, hour) {
            if has(self.minutes, minute)
                && let Some(second) = at_least(self.seconds, second)
            {
                return Some(time(hour, minute, second));
            }
            if let Some(minute) = at_least(self.minutes, minute + 1) {
                return Some(time(hour, minute, lowest(self.seconds)));
            }
        }

        let hour = at_least(self.hours, hour + 1)?;
        Some(time(hour, lowest(self.minutes), lowest(self.seconds)))
    }

    fn previous_in_day(&self, until: Time) -> Option<Time> {
        let hour = until.hour();
        let minute = until.minute();
        let second = until.second();

        if has(self.hours, hour) {
            if has(self.minutes, minute)
                && let Some(second) = below(self.seconds, second + 1)
            {
                return Some(time(hour, minute, second));
            }
            if let Some(minute) = below(self.minutes, minute) {
                return Some(time(hour, minute, highest(self.seconds)));
            }
        }

        let hour = below(self.hours, hour)?;
        Some(time(hour, highest(self.minutes), highest(self.seconds)))
    }
}

fn has(set: u64, n: i8) -> bool {
    set & 1 << n != 0
}

/// The smallest element that is at least `n`; `n` is at most 60.
fn at_least(set: u64, n: i8) -> Option<i8> {
    let rest = set & (u64::MAX << n);
    (rest != 0).then(|| lowest(rest))
}

/// The largest element below `n`; `n` is at most 60.
fn below(set: u64, n: i8) -> Option<i8> {
    let rest = set & !(u64::MAX << n);
    (rest != 0).then(|| highest(rest))
}

fn lowest(set: u64) -> i8 {
    i8::try_from(set.trailing_zeros()).expect("below 64").min(59)
}

fn highest(set: u64) -> i8 {
    i8::try_from(63u32.saturating_sub(set.leading_zeros())).expect("below 64")
}

/// The smallest gap between consecutive elements; `None` if there is only one.
fn narrowest(set: u64) -> Option<u32> {
    let members: Vec<u32> = (0..64).filter(|n| set & 1 << n != 0).collect();
    members.windows(2).map(|pair| pair[1] - pair[0]).min()
}

/// The largest gap between consecutive elements; 0 if there is only one.
fn widest(set: u64) -> u32 {
    let members: Vec<u32> = (0..64).filter(|n| set & 1 << n != 0).collect();
    members.windows(2).map(|pair| pair[1] - pair[0]).max().unwrap_or(0)
}

fn time(hour: i8, minute: i8, second: i8) -> Time {
    Time::new(hour, minute, second, 0).expect("fields within their ranges")
}

#[cfg(test)]
mod tests {
    use jiff::civil::{date, datetime};
    use proptest::prelude::*;

    use super::*;

    fn read(text: &str) -> Crontab {
        text.parse().unwrap_or_else(|fault: CronError| panic!("{text}: {}", fault.message))
    }

    fn refusal(text: &str) -> String {
        match text.parse::<Crontab>() {
            Ok(_) => panic!("`{text}` was accepted"),
            Err(CronError { message, help }) => format!("{message}; {help}"),
        }
    }

    #[test]
    fn numbers_and_names_follow_crontab_in_both_forms() {
        for (text, equivalent) in [
            ("0 8 * * 1-5", "0 8 * * Mon-Fri"),
            ("0 8 * * 1-5", "0 0 8 * * 1-5"),
            ("0 8 * * 0", "0 8 * * 7"),
            ("0 8 * * 0", "0 0 8 * * sunday"),
            ("0 8 * * 6-7", "0 8 * * Sat-Sun"),
            ("0 8 * * 6-7", "0 8 * * 0,6"),
            ("0 8 * * 0-6", "0 8 * * 1-7"),
            ("0 8 * * *", "0 8 ? * ?"),
            ("0 8 * * */2", "0 8 * * Sun,Tue,Thu,Sat"),
            ("0 8 1 Jan-mar *", "0 8 1 1-3 *"),
            ("0 8 1 Jan-3,12 *", "0 8 1 1-3,dec *"),
            ("0 8 * * Mon-5", "0 8 * * 1-Fri"),
            ("5-59/15 8 * * *", "5,20,35,50 8 * * *"),
            ("30 7 * * Mon-Fri", "Mon-Fri 07:30"),
            ("0 8 * * Mon-Fri", "mon..fri 08:00"),
            ("30 9 * * Sat,Sun", "Sat,Sun *-*-* 09:30:00"),
            ("0 2 1 * *", "*-*-1 02:00"),
            ("*/15 8-17 * * *", "8..17:0/15"),
            ("5 8 * * *", "08:05"),
            ("0 9 * * Sat#1", "Sat#1 09:00"),
        ] {
            assert_eq!(read(text), read(equivalent), "{text} | {equivalent}");
        }
    }

    #[test]
    fn unsupported_syntax_is_refused_with_a_remedy() {
        for (text, says) in [
            ("", "five fields"),
            ("0 0 0***", "with five or six fields"),
            ("0 1 - 5 2 * *", "write `0 1-5 2 * *`"),
            ("60 8 * * *", "`60` does not fit the field for the minute"),
            ("0 24 * * *", "`24` does not fit the field for the hour"),
            ("0 8 0 * *", "`0` does not fit the field for the day of the month"),
            ("0 8 * 13 *", "`13` does not fit the field for the month"),
            ("0 8 * * 8", "`8` does not fit the field for the day of the week"),
            ("0 8 * * Fri-Mon", "`Fri-Sat,Sun-Mon`"),
            ("0 22-6 * * *", "`22-23,0-6`"),
            ("0 8 13 * Fri", "set one to `*`"),
            ("0 8 */2 * Mon", "set one to `*`"),
            ("5/15 * * * *", "`5-59/15`"),
            ("*/0 * * * *", "not a step"),
            ("*/99 * * * *", "not a step"),
            ("0 8 * * Mo", "`Mo` does not fit the field for the day of the week"),
            ("@daily", "write `0 0 * * *`"),
            ("0 0 8 * * * 2027", "seven fields"),
            (
                "0 8 * * 1-5 /usr/bin/wakeonlan a8:a1:59:00:00:02",
                "this is a crontab's command; write `0 8 * * 1-5`",
            ),
            (
                "00 02 * * 0-6 root /sbin/shutdown -h now",
                "this is a crontab's command; write `00 02 * * 0-6`",
            ),
            ("0 8 * * 1-5 root", "the user in a system's crontab; write `0 8 * * 1-5`"),
            ("0 8 * * * www-data", "the user in a system's crontab; write `0 8 * * *`"),
            ("10 12 * * * poweroff", "this is a crontab's command; write `10 12 * * *`"),
            ("0 0 8 * * Mno", "`Mno` does not fit the field for the day of the week"),
            ("0 8 * * 1-5 # at work", "write `0 8 * * 1-5`"),
            ("0 8 * * Mon - Fri", "a field has a space in it; write `0 8 * * Mon-Fri`"),
            ("0 8 * * Mon, Wed", "a field has a space in it; write `0 8 * * Mon,Wed`"),
            ("CRON_TZ=Asia/Tokyo 0 8 * * *", "under `timezone`; write `0 8 * * *`"),
            ("cron(0 8 ? * MON-FRI *)", "write `0 8 ? * MON-FRI`"),
            ("0 0 8 ? * MON-FRI 2027", "years are not accepted; write `0 0 8 ? * MON-FRI`"),
            ("mon..fri", "write `Mon-Fri 00:00`"),
            ("Mo-Fr 08:00", "write `Mon-Fri 08:00`"),
            ("Mon-Fry 17:00", "such as `Mon-Fri 08:00`"),
            ("Mon Wed 08:00", "with five or six fields"),
            ("Sat 2026-12-26 08:00", "with five or six fields"),
            ("Sat *-*-1..7 02:30", "and `Sat#1`"),
            ("Fri-Mon 08:00", "`Fri-Sat,Sun-Mon`"),
            ("Mon 25:00", "`25` does not fit the field for the hour"),
            ("24:00", "`24` does not fit the field for the hour"),
            ("first saturday", "write `Sat#1 09:00`"),
            ("last Friday of the month at 6 pm", "write `Fri#L 18:00`"),
            ("every Sunday at 7:30", "write `Sun 07:30`"),
            ("weekdays 8:00", "write `Mon-Fri 08:00`"),
            ("31 Dec 2026 20:00", "write `2026-12-31 20:00`"),
            ("December 31st, 2026 8 pm", "write `2026-12-31 20:00`"),
            ("weekly", "write `Mon 00:00`"),
            ("58 11", "five fields"),
            ("0 8 * * Mo-Fr", "write `Mon`"),
            ("+5 8 * * *", "`+5` does not fit the field for the minute"),
            ("0 8 L * *", "`L` does not fit the field for the day of the month"),
            ("0 8 * * Mon#0", "write `Mon#1` to `Mon#5`, or `Mon#L`"),
            ("0 8 * * Fri#last", "or `Fri#L` for the last"),
            ("0 8 * * Fri#-1", "or `Fri#L` for the last"),
            ("0 8 * * FriL", "write `Fri#L`"),
            ("0 8 * * 5L", "write `5#L`"),
            ("0 8 * * Mon-Fri#1", "one day before each `#`"),
            ("0 8 * * Sa#1", "write `Sat`"),
            ("0 8 * * Sat#1,3", "write `Sat#3`"),
            ("0 8 * * Sat #1", "write `0 8 * * Sat#1`"),
            ("0 8 1-7 * 6", "and `Sat#1`"),
            ("0 8 25-31 * Fri", "and `Fri#L`"),
            ("0 8 13 * Fri#2", "set one to `*`"),
            ("2026-12-24", "`2026-12-24 24:00` for its end"),
            ("24.12.2026 19:30", "write `2026-12-24 19:30`"),
            ("2026/12/24 19:30", "write `2026-12-24 19:30`"),
            ("3/4/2026 19:30", "write year, month, day and time"),
            ("2026-02-30 18:00", "`2026-02-30` is not a date"),
            ("9999-12-31 24:00", "is not a date"),
            ("2026-12-24 25:00", "`25:00` is not a time of day"),
            ("2026-12-24T18:00:00+01:00", "write `2026-12-24 18:00:00`;"),
            ("2026-12-24 18:00-23:00", "an end belongs under `to`"),
            ("12-24 18:00", "write `0 18 24 12 *`"),
            ("0, 8 * * *", "`` does not fit the field for the minute"),
            ("? 8 * * *", "`?` does not fit the field for the minute"),
        ] {
            let said = refusal(text);
            assert!(said.contains(says), "{text}: {said}");
        }
    }

    #[test]
    fn weekday_numbers_beside_a_question_mark_may_mean_quartz() {
        let said = |text| ambiguity_warning(text).map(|fault| fault.message).unwrap_or_default();
        assert!(
            said("0 0 8 ? * 2-6")
                .contains("read as Tue-Sat; Quartz, which writes `?`, means Mon-Fri")
        );
        assert!(
            said("0 8 ? * 1,7")
                .contains("read as Sun,Mon; Quartz, which writes `?`, means Sun,Sat")
        );
        assert!(said("0 0 8 ? * 6#3").contains("read as Sat; Quartz, which writes `?`, means Fri"));
        for text in
            ["0 0 8 ? * Mon-Fri", "0 0 8 * * 2-6", "0 0 8 1 * ?", "0 8 ? * 0-4", "0 8 ? * Sat#1"]
        {
            assert_eq!(ambiguity_warning(text), None, "{text}");
        }
    }

    #[test]
    fn a_date_matches_once() {
        for (text, only) in [
            ("2026-12-24 18:00", datetime(2026, 12, 24, 18, 0, 0, 0)),
            ("2026-12-24T6:30:15", datetime(2026, 12, 24, 6, 30, 15, 0)),
            ("2026-12-24 6 pm", datetime(2026, 12, 24, 18, 0, 0, 0)),
            ("2026-12-31 24:00", datetime(2027, 1, 1, 0, 0, 0, 0)),
        ] {
            let read = read(text);
            let limit = date(2040, 1, 1);
            assert_eq!(read.once(), Some(only));
            assert_eq!(read.next(date(2020, 1, 1).into(), limit), Some(only));
            assert_eq!(read.next(only + 1.second(), limit), None);
        }
    }

    #[test]
    fn a_place_in_the_month_is_the_day_that_the_calendar_library_finds() {
        let months = date(2026, 1, 1).series(1.month()).take(28 * 12);
        for (month, day) in months.flat_map(|month| (0..7).map(move |day| (month, day))) {
            let weekday = jiff::civil::Weekday::from_sunday_zero_offset(day).unwrap();
            for (place, nth) in [("1", 1), ("2", 2), ("3", 3), ("4", 4), ("5", 5), ("L", -1)] {
                let set = Nth::extract(&format!("{day}#{place}")).unwrap().0;
                let named: Vec<Date> = month
                    .series(1.day())
                    .take_while(|date| date.month() == month.month())
                    .filter(|date| set.names(*date))
                    .collect();
                let expected: Vec<Date> =
                    month.nth_weekday_of_month(nth, weekday).into_iter().collect();
                assert_eq!(named, expected);
            }
        }
    }

    #[test]
    fn impossible_dates_never_match() {
        let from = datetime(2028, 1, 1, 0, 0, 0, 0);
        assert_eq!(read("0 8 30 2 *").next(from, date(2029, 2, 4)), None);
        assert!(read("0 8 29 2 *").next(from, date(2029, 2, 4)).is_some());
    }

    #[test]
    fn the_widest_and_narrowest_gaps_equal_those_of_a_walk() {
        for text in [
            "0 8 * * *",
            "0 8,17 * * *",
            "*/7 * * * *",
            "30 5,10 3-5 * * *",
            "0,59 59 * * * *",
            "*/20 1,2 0,23 * * *",
            "* * * * * *",
            "5 0,23 * * *",
            "10,20 * 4,5 * * *",
        ] {
            let cron = read(text);
            let day = date(2026, 1, 1);

            let mut walked = 0;
            let mut shortest = None;
            let mut at = day.to_datetime(cron.first_in_day());
            while let Some(next) = cron.next(at + 1.second(), day) {
                let gap = next.duration_since(at).as_secs();
                walked = walked.max(gap);
                shortest = Some(shortest.map_or(gap, |least: i64| least.min(gap)));
                at = next;
                if at.date() != day {
                    break;
                }
            }

            assert_eq!(i64::from(cron.widest_gap_in_day_seconds()), walked, "{text}");
            assert_eq!(cron.narrowest_gap_in_day_seconds().map(i64::from), shortest, "{text}");
        }
    }

    /// The crate's own search without a zone, as an independent check.
    fn crate_walk(text: &str, from: DateTime) -> Vec<DateTime> {
        use chrono::{Datelike, NaiveDate, Timelike};
        let day = NaiveDate::from_ymd_opt(
            from.year().into(),
            u32::try_from(from.month()).unwrap(),
            u32::try_from(from.day()).unwrap(),
        );
        let at = day.unwrap().and_hms_opt(
            u32::try_from(from.hour()).unwrap(),
            u32::try_from(from.minute()).unwrap(),
            u32::try_from(from.second()).unwrap(),
        );

        let schedule = cron::Schedule::from_str(text).unwrap();
        let civil = |t: chrono::DateTime<chrono::Utc>| {
            let small = |n: u32| i8::try_from(n).unwrap();
            datetime(
                i16::try_from(t.year()).unwrap(),
                small(t.month()),
                small(t.day()),
                small(t.hour()),
                small(t.minute()),
                small(t.second()),
                0,
            )
        };

        schedule.after(&at.unwrap().and_utc()).take(20).map(civil).collect()
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]
        #[test]
        fn the_results_equal_those_of_the_cron_crate(
            second in 0u8..60, minute in 0u8..60, step in 1u8..30, hour in 0u8..24,
            weekday in 0u8..7, shape in 0u8..4, day in 0i32..1200, at in 0i32..86_400,
        ) {
            let names = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"];
            let text = match shape {
                0 => format!("{second} {minute} {hour} * * *"),
                1 => format!("{second} */{step} {hour},23 * * {}", names[usize::from(weekday)]),
                2 => format!("*/{step} {minute} * * 2,11 *"),
                _ => format!("{second} {minute} * {} * *", weekday + 25),
            };
            let from = datetime(2026, 1, 1, 0, 0, 0, 0) + day.days() + at.seconds();
            let cron = read(&text);
            let limit = from.date() + 4000.days();

            let mut ours = Vec::new();
            let mut at = from;
            while ours.len() < 20 {
                at = cron.next(at + 1.second(), limit).unwrap();
                ours.push(at);
            }

            prop_assert_eq!(&ours, &crate_walk(&text, from));
            // Searching backwards must find the same times.
            for pair in ours.windows(2) {
                let back = cron.previous(pair[1] - 1.second(), date(2020, 1, 1));
                prop_assert_eq!(back, Some(pair[0]));
            }
        }
    }
}
