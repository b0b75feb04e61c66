//! The one reader of the times in `--from` and `--until`, for the command line and the HTTP API.

use std::time::Duration;

use jiff::civil::{Date, DateTime, Time, Weekday};
use jiff::fmt::temporal::Pieces;
use jiff::tz::{TimeZone, TimeZoneDatabase};
use jiff::{Timestamp, Zoned};
use spot_model::outside_time::without_hour_24;
use spot_policy::scalars::duration;
use spot_yaml::times::{Spellings, TimeOfDay, weekday};

const FORMS: &str = "write a time such as 18:00, a day and time such as `tomorrow 8:00`, \
                     `Sat 09:00` or `YYYY-MM-DD 07:30`, or a timestamp such as YYYY-MM-DDT06:30:00Z";
/// Times are typed to the minute, so a beginning in the present minute means now, not tomorrow.
const PRESENT_MINUTE: Duration = Duration::from_mins(1);

/// A time as it was typed. Most forms need a zone and the present time to name an instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TypedTime {
    Now,
    Instant(Timestamp),
    TimeOfDay(Time),
    WholeDay(Day),
    DayAndTime(Day, Time),
    /// `Sat 24:00`
    EndOfDay(Day),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Day {
    Today,
    Tomorrow,
    Next(Weekday),
    Date(Date),
}

impl Day {
    /// A day without a time.
    pub fn parse(text: &str) -> Result<Day, String> {
        match TypedTime::with_day(text) {
            Some(TypedTime::WholeDay(day)) => Ok(day),
            _ => Err("write a day, such as today, tomorrow, Sat or YYYY-MM-DD".into()),
        }
    }

    fn named(word: &str) -> Option<Day> {
        match word.trim_end_matches([',', '.']).to_lowercase().as_str() {
            "today" => Some(Day::Today),
            "tomorrow" => Some(Day::Tomorrow),
            word if let Some(date) = date_with_full_year(word) => Some(Day::Date(date)),
            word => weekday(word).map(Day::Next),
        }
    }

    /// The day with which `words` begin, and the rest. `spot` itself prints `Fri 2030-01-11`.
    fn split_off<'a>(words: &'a [&'a str]) -> Option<(Day, &'a [&'a str])> {
        let (first, rest) = words.split_first()?;
        match (Day::named(first)?, rest.first().and_then(|word| Day::named(word))) {
            (Day::Next(weekday), Some(Day::Date(date))) if date.weekday() == weekday => {
                Some((Day::Date(date), &rest[1..]))
            }
            (day, _) => Some((day, rest)),
        }
    }

    /// The date of this day. A weekday means the first such day on or after `first`.
    fn date(self, today: Date, first: Date) -> Option<Date> {
        match self {
            Day::Today => Some(today),
            Day::Tomorrow => today.tomorrow().ok(),
            Day::Next(day) => first.yesterday().ok()?.nth_weekday(1, day).ok(),
            Day::Date(date) => Some(date),
        }
    }
}

impl TypedTime {
    pub(super) fn read(text: &str) -> Option<TypedTime> {
        let text = &without_hour_24(text);
        if text.trim().eq_ignore_ascii_case("now") {
            Some(TypedTime::Now)
        } else if let Ok(at) = text.parse() {
            Some(TypedTime::Instant(at))
        } else if let Some(read) = TimeOfDay::read(text, Spellings::Words) {
            Some(TypedTime::TimeOfDay(read.time))
        } else if let Some(typed) = TypedTime::with_day(text) {
            Some(typed)
        } else {
            TypedTime::in_iso_8601(text)
        }
    }

    /// A date and time without an offset, which may have a zone in brackets.
    fn in_iso_8601(text: &str) -> Option<TypedTime> {
        let civil: DateTime = text.parse().ok()?;
        let zone =
            Pieces::parse(text).ok()?.to_time_zone_with(&TimeZoneDatabase::bundled()).ok()?;
        match zone {
            Some(zone) => zone.to_timestamp(civil).ok().map(TypedTime::Instant),
            None => Some(TypedTime::DayAndTime(Day::Date(civil.date()), civil.time())),
        }
    }

    fn with_day(text: &str) -> Option<TypedTime> {
        let words: Vec<_> = text.split_whitespace().filter(|word| *word != "at").collect();
        let (day, rest) = Day::split_off(&words)?;
        let clock = rest.join(" ");
        if clock.is_empty() {
            return Some(TypedTime::WholeDay(day));
        }

        let read = TimeOfDay::read(&clock, Spellings::Words)?;
        Some(if read.ends_day() {
            TypedTime::EndOfDay(day)
        } else {
            TypedTime::DayAndTime(day, read.time)
        })
    }

    /// The instant on the day of `earliest`, or on the first day after it that fits.
    pub(super) fn on_or_after(self, today: Date, earliest: &Zoned) -> Option<Timestamp> {
        let date = |day: Day| day.date(today, earliest.date());
        let civil = match self {
            TypedTime::Now => return Some(earliest.timestamp()),
            TypedTime::Instant(at) => return Some(at),
            TypedTime::TimeOfDay(time) => earliest.date().to_datetime(time),
            TypedTime::WholeDay(day) => date(day)?.into(),
            TypedTime::DayAndTime(day, time) => date(day)?.to_datetime(time),
            TypedTime::EndOfDay(day) => date(day)?.tomorrow().ok()?.into(),
        };
        earliest.time_zone().to_timestamp(civil).ok()
    }

    /// The first matching instant later than `after`. A form that does not recur, such as a date,
    /// gives its one instant even if that is earlier.
    fn next(self, today: Date, after: &Zoned) -> Option<Timestamp> {
        let first = self.on_or_after(today, after)?;
        if first > after.timestamp() || self == TypedTime::Now {
            return Some(first);
        }
        self.on_or_after(today, &after.tomorrow().ok()?)
    }

    /// Whether this time would have meant `beginning`, had it been typed earlier on that day or on
    /// the day before.
    fn could_have_named(self, beginning: &Zoned) -> bool {
        let just_before = beginning.saturating_sub(Duration::from_secs(1));
        [beginning.date()]
            .into_iter()
            .chain(beginning.date().yesterday())
            .filter_map(|today| self.next(today, &just_before))
            .any(|at| at == beginning.timestamp())
    }

    fn day(self) -> Option<Day> {
        match self {
            TypedTime::WholeDay(day) | TypedTime::DayAndTime(day, _) | TypedTime::EndOfDay(day) => {
                Some(day)
            }
            TypedTime::Now | TypedTime::Instant(_) | TypedTime::TimeOfDay(_) => None,
        }
    }

    /// Whether this is a day such as `Sat` or `tomorrow`, without a time of day.
    fn is_relative_day(self) -> bool {
        matches!(self, TypedTime::WholeDay(Day::Today | Day::Tomorrow | Day::Next(_)))
    }

    /// The instant in `zone` at which an agenda starts. A weekday may mean today, even though its
    /// midnight has passed; a time of day means its next occurrence.
    pub fn within(self, zone: &TimeZone) -> Option<Timestamp> {
        let now = crate::now().to_zoned(zone.clone());
        if let TypedTime::TimeOfDay(_) = self {
            self.next(now.date(), &now)
        } else {
            self.on_or_after(now.date(), &now)
        }
    }
}

/// A date such as `2030-01-06`. With a shorter year, `30-01-06` might as well begin with the day.
fn date_with_full_year(word: &str) -> Option<Date> {
    let (year, _) = word.split_once('-')?;
    let is_full = year.len() == 4 && year.bytes().all(|byte| byte.is_ascii_digit());
    if is_full { Date::strptime("%F", word).ok() } else { None }
}

/// What is wrong with a text that is no [`TypedTime`], if it was plainly meant as one.
pub(super) fn mistake_in(text: &str) -> Option<String> {
    let words: Vec<_> = text.split_whitespace().collect();
    if let Some(missing) = words.iter().find_map(|word| missing_date(word)) {
        return Some(missing);
    }

    if let [first, second, ..] = words[..]
        && let (Some(Day::Next(named)), Some(Day::Date(date))) =
            (Day::named(first), Day::named(second))
        && date.weekday() != named
    {
        let real = date.weekday();
        return Some(format!("{date} is a {real:?}, not a {named:?}; correct the day or the date"));
    }

    let pieces = Pieces::parse(text).ok()?;
    pieces.to_time_zone_with(&TimeZoneDatabase::bundled()).is_err().then(|| {
        "the time zone in brackets is not known; write an IANA name such as [Europe/Berlin]".into()
    })
}

/// Why a word that begins like `2030-02-30` names no day of the calendar.
fn missing_date(word: &str) -> Option<String> {
    let mut numbers = word.split(['-', 'T', 't', ',', '[']);
    let year: i16 = numbers.next().filter(|year| year.len() == 4)?.parse().ok()?;
    let month: i8 = numbers.next()?.parse().ok()?;
    let day: i8 = numbers.next()?.parse().ok()?;

    match Date::new(year, month, 1) {
        Ok(first) if (1..=first.days_in_month()).contains(&day) => None,
        Ok(first) => Some(format!(
            "{} has no day {day}; it ends on {}",
            first.strftime("%B %Y"),
            first.last_of_month()
        )),
        Err(_) => Some(format!("there is no month {month}; write a date as YYYY-MM-DD")),
    }
}

fn why_unreadable(text: &str) -> String {
    mistake_in(text).unwrap_or_else(|| FORMS.to_owned())
}

/// The start of an agenda, which may have passed.
///
/// Only the years 1970 to 8999: RFC 3339 has no years before 0, and 400 days ahead must still be
/// possible.
pub fn start(text: &str) -> Result<TypedTime, String> {
    let start = TypedTime::read(text).ok_or_else(|| why_unreadable(text))?;
    match start.within(&TimeZone::UTC).filter(spot_model::outside_time::is_plausible) {
        Some(_) => Ok(start),
        None => Err("write a timestamp between the years 1970 and 8999".into()),
    }
}

/// The time given by `--from` or `--until`, in the zone of `now`. For an end, `now` is the
/// beginning.
pub fn time(flag: &str, text: &str, now: &Zoned) -> Result<Timestamp, String> {
    let present = if flag == "from" { now.timestamp() } else { crate::now() };
    time_on(flag, text, now.time_zone().to_datetime(present).date(), now)
}

/// `now` may be the later beginning of a lease; `tomorrow` still counts from `today`.
fn time_on(flag: &str, text: &str, today: Date, now: &Zoned) -> Result<Timestamp, String> {
    let is_beginning = flag == "from";
    let unreadable = || {
        let why = match duration(text) {
            Ok(length) if length.is_zero() => why_unreadable(text),
            Ok(_) if is_beginning => format!("that is a length, not a time; {FORMS}"),
            Ok(_) => {
                format!("that is a length, not a time; write `--for {}`", text.replace(' ', ""))
            }
            Err(_) => why_unreadable(text),
        };
        format!("--{flag} {text}: {why}")
    };
    if ["tonight", "evening", "this evening"].contains(&text.trim().to_lowercase().as_str()) {
        let example =
            if is_beginning { "`--from 18:00`" } else { "`--until 23:00` or `--until midnight`" };
        return Err(format!("--{flag} {text}: give the time, as in {example}"));
    }

    let typed = TypedTime::read(text).ok_or_else(unreadable)?;
    let is_today = [Day::Today, Day::Date(today)].map(TypedTime::WholeDay).contains(&typed);
    if is_beginning && (is_today || typed == TypedTime::Now) {
        return Ok(now.timestamp());
    }
    if !is_beginning && typed.is_relative_day() {
        return Err(format!(
            "--{flag} {text}: that may be the start or the end of the day; add a time, as in \
             `{text} 18:00`, or `{text} 24:00` for its end"
        ));
    }

    let after = if is_beginning { now.saturating_sub(PRESENT_MINUTE) } else { now.clone() };
    let at = typed.next(today, &after).ok_or_else(unreadable)?;
    if at <= after.timestamp() {
        let now = now.strftime("%a %Y-%m-%d %H:%M");
        return Err(format!("--{flag} {text} is not after {now}: give a later time"));
    }
    Ok(at)
}

/// The beginning of the booking that `spot undo --from` names; `None` stands for the word `now`.
///
/// `beginnings` are those of the host's bookings. A day without a time means the booking of that
/// day if there is exactly one, and otherwise its midnight. A time such as `Sat 09:00` means
/// its next occurrence, or a booking that has begun at such a time. Words that fit several bookings
/// are an error.
pub fn booking(
    text: &str,
    now: &Zoned,
    beginnings: &[Timestamp],
) -> Result<Option<Timestamp>, String> {
    let unreadable = || format!("--from {text}: {}", why_unreadable(text));
    let typed = TypedTime::read(text).ok_or_else(unreadable)?;
    if typed == TypedTime::Now {
        return Ok(None);
    }

    let at = typed.next(now.date(), now).ok_or_else(unreadable)?;
    let date = |at: Timestamp| now.time_zone().to_datetime(at).date();
    let on_that_day: Vec<_> =
        beginnings.iter().filter(|begins| date(**begins) == date(at)).collect();
    let coming = match (typed, on_that_day.as_slice()) {
        (TypedTime::WholeDay(_), [only]) => **only,
        _ => at,
    };

    let minute = |at: &Timestamp| at.as_second() / 60;
    let is_booked = beginnings.iter().any(|begins| minute(begins) == minute(&coming));
    // `tomorrow` names a booking that has begun only if it can mean nothing else.
    if is_booked && typed.day() == Some(Day::Tomorrow) {
        return Ok(Some(coming));
    }

    let local = |at: Timestamp| at.to_zoned(now.time_zone().clone());
    let begun = beginnings.iter().copied().filter(|begins| *begins <= now.timestamp());
    let fits = |begins: &Timestamp| {
        typed == TypedTime::WholeDay(Day::Next(local(*begins).weekday()))
            || typed.could_have_named(&local(*begins))
    };
    let mut named: Vec<_> = begun.filter(fits).collect();
    named.extend(is_booked.then_some(coming));
    named.sort();
    named.dedup_by_key(|at| minute(at));

    if named.len() > 1 {
        let dates: Vec<_> =
            named.iter().map(|at| local(*at).strftime("%Y-%m-%dT%H:%M").to_string()).collect();
        return Err(format!(
            "--from {text} fits more than one booking, so none was cancelled: give the date too, \
             as in --from {}",
            dates.join(" or --from ")
        ));
    }
    Ok(Some(named.pop().unwrap_or(coming)))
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
            ("midnight", "2026-11-23T23:00:00Z"),
            ("noon", "2026-11-24T11:00:00Z"),
            ("Sat at Midnight", "2026-11-28T23:00:00Z"),
            ("2026-11-24 07:30", "2026-11-24T06:30:00Z"),
            ("tomorrow 8:00", "2026-11-24T07:00:00Z"),
            ("Today at 6 pm", "2026-11-23T17:00:00Z"),
            ("Sat 09:00", "2026-11-28T08:00:00Z"),
            ("saturday 24:00", "2026-11-28T23:00:00Z"),
            ("Mon 18:00", "2026-11-23T17:00:00Z"),
            ("Mon 17:00", "2026-11-30T16:00:00Z"),
            ("2026-12-01", "2026-11-30T23:00:00Z"),
            ("2030-03-31T24:00", "2030-03-31T22:00:00Z"),
            ("2030-03-31T24:00:00Z", "2030-04-01T00:00:00Z"),
            ("2030-12-31T24:00[America/New_York]", "2031-01-01T05:00:00Z"),
            ("2026-11-24T06:30:00Z", "2026-11-24T06:30:00Z"),
            ("2026-11-24T06:30[America/New_York]", "2026-11-24T11:30:00Z"),
            ("2026-11-24 06:30[UTC]", "2026-11-24T06:30:00Z"),
            ("2026-11-24T06:30+09:00[Asia/Tokyo]", "2026-11-23T21:30:00Z"),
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
    fn a_mistake_in_an_end_is_named() {
        let now: Zoned = "2026-11-23T17:30:00+01:00[Europe/Berlin]".parse().unwrap();
        for (text, said) in [
            ("Fri", "`Fri 24:00` for its end"),
            ("2h", "a length, not a time; write `--for 2h`"),
            ("2027-02-30", "February 2027 has no day 30; it ends on 2027-02-28"),
            ("2027-02-30T18:00", "February 2027 has no day 30"),
            ("Tue 2027-02-30 18:00", "February 2027 has no day 30"),
            ("2027-30-01", "no month 30"),
            ("Thu 2030-01-11 08:00", "2030-01-11 is a Friday, not a Thursday"),
            ("2027-01-11T08:00[Europe/Berln]", "time zone in brackets is not known"),
            ("2027-01-11 25:00", FORMS),
            ("2027-01-11T24:00:30", FORMS),
            ("soon", FORMS),
        ] {
            let why = time_on("until", text, now.date(), &now).unwrap_err();
            assert!(why.starts_with(&format!("--until {text}: ")) && why.contains(said), "{why}");
        }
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
    fn a_year_has_four_digits() {
        assert_eq!(Day::parse("2030-1-6"), Ok(Day::Date(Date::constant(2030, 1, 6))));
        for text in ["30-01-06", "6-1-30", "+030-01-06", "30-01-06 08:00"] {
            assert_eq!(TypedTime::read(text), None, "{text}");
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
    fn the_words_that_made_a_booking_name_it_after_it_has_begun() {
        let now: Zoned = "2026-11-23T17:30:00+01:00[Europe/Berlin]".parse().unwrap();
        let begun: Timestamp = "2026-11-20T17:00:00Z".parse().unwrap();
        let coming: Timestamp = "2026-11-27T17:00:00Z".parse().unwrap();

        for text in ["Fri 18:00", "18:00", "tomorrow 18:00", "2026-11-20 18:00"] {
            assert_eq!(booking(text, &now, &[begun]), Ok(Some(begun)), "{text}");
        }
        for text in ["Sat 18:00", "19:00", "2026-11-27 18:00"] {
            assert_ne!(booking(text, &now, &[begun]), Ok(Some(begun)), "{text}");
        }
        assert_eq!(booking("Fri 18:00", &now, &[coming]), Ok(Some(coming)));
    }

    #[test]
    fn words_that_fit_two_bookings_name_neither() {
        let now: Zoned = "2026-11-23T09:06:00+01:00[Europe/Berlin]".parse().unwrap();
        let [begun, tomorrow, next_week]: [Timestamp; 3] =
            [23, 24, 30].map(|day| format!("2026-11-{day}T08:05:00Z").parse().unwrap());
        let named = |text| booking(text, &now, &[begun, tomorrow, next_week]);

        for (text, other) in [
            ("Mon 09:05", "2026-11-30T09:05"),
            ("Mon", "2026-11-30T09:05"),
            ("09:05", "2026-11-24T09:05"),
        ] {
            let why = named(text).unwrap_err();
            assert!(why.ends_with(&format!("--from 2026-11-23T09:05 or --from {other}")), "{why}");
        }

        assert_eq!(named("2026-11-23T09:05"), Ok(Some(begun)));
        assert_eq!(named("2026-11-30T09:05"), Ok(Some(next_week)));
        assert_eq!(named("today 09:05"), Ok(Some(begun)));
        assert_eq!(named("tomorrow 09:05"), Ok(Some(tomorrow)));
        assert_eq!(booking("Mon 09:05", &now, &[begun, begun]), Ok(Some(begun)));
    }

    #[test]
    fn every_beginning_takes_the_same_words() {
        let now: Zoned = "2026-11-23T17:30:20+01:00[Europe/Berlin]".parse().unwrap();
        for (text, at) in [
            ("now", "2026-11-23T16:30:20Z"),
            ("today", "2026-11-23T16:30:20Z"),
            ("2026-11-23", "2026-11-23T16:30:20Z"),
            ("17:30", "2026-11-23T16:30:00Z"),
            ("6pm", "2026-11-23T17:00:00Z"),
            ("Mon", "2026-11-29T23:00:00Z"),
            ("2030-01-09 8:00", "2030-01-09T07:00:00Z"),
            ("2030-01-09T08:00", "2030-01-09T07:00:00Z"),
            ("2030-01-09 6 pm", "2030-01-09T17:00:00Z"),
            ("2030-01-09 24:00", "2030-01-09T23:00:00Z"),
            ("Fri 2030-01-11 08:00", "2030-01-11T07:00:00Z"),
        ] {
            assert_eq!(time_on("from", text, now.date(), &now), Ok(at.parse().unwrap()), "{text}");
            assert!(start(text).is_ok() && booking(text, &now, &[]).is_ok(), "{text}");
        }

        assert!(start("Thu 2030-01-11 08:00").is_err(), "that day is a Friday");
        assert!(time_on("until", "now", now.date(), &now).is_err());
    }
}
