//! The one reader of a time of day, and that of a day of the week, wherever people write them.

use jiff::civil::{Time, Weekday};

/// Beginning with Monday.
pub const WEEKDAY_NAMES: [&str; 7] =
    ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];

/// The day for its English name in any case, of which three letters are enough.
pub fn weekday(name: &str) -> Option<Weekday> {
    let name = name.to_lowercase();
    WEEKDAY_NAMES
        .into_iter()
        .zip(Weekday::Monday.cycle_forward())
        .find(|(full, _)| name.len() >= 3 && full.starts_with(&name))
        .map(|(_, day)| day)
}

/// The ways to write a time that a place accepts. Each includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Spellings {
    /// `8:00`, `18:30:15` and `8 pm`, as in files.
    Digits,
    /// Also `noon` and `midnight`.
    Words,
    /// Also `8` and `8.30`, where nothing but a time can be meant.
    Short,
}

/// What the way in which a time is written tells about it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Notation {
    /// `5` or `5:30`, which the writer may have meant to be in the afternoon.
    Ambiguous,
    /// `5 pm` or `noon`
    TwelveHour,
    /// `05:00` or `17`
    TwentyFourHour,
    /// `24:00` or `midnight`, whose time is 00:00 of the next day.
    EndOfDay,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimeOfDay {
    /// The time if the text is taken literally.
    pub time: Time,
    pub notation: Notation,
}

impl TimeOfDay {
    pub fn read(text: &str, spellings: Spellings) -> Option<TimeOfDay> {
        let lowercase = text.trim().to_ascii_lowercase();
        let text = match lowercase.as_str() {
            "noon" if spellings >= Spellings::Words => "12 pm",
            "midnight" if spellings >= Spellings::Words => "24:00",
            other => other,
        };
        let (clock, added_hours) = [("am", 0), ("pm", 12)]
            .into_iter()
            .find_map(|(suffix, hours)| Some((text.strip_suffix(suffix)?.trim_end(), Some(hours))))
            .unwrap_or((text, None));

        let is_short_allowed = spellings == Spellings::Short;
        let parts: Vec<&str> = match clock.split_once('.') {
            // `9.5` may be meant as half past nine.
            Some((hour, minute)) if is_short_allowed && minute.len() == 2 => vec![hour, minute],
            Some(_) | None => clock.split(':').collect(),
        };
        let (hour, minute, second) =
            match parts.into_iter().map(number).collect::<Option<Vec<_>>>()?[..] {
                [hour] if is_short_allowed || added_hours.is_some() => (hour, 0, 0),
                [hour, minute] => (hour, minute, 0),
                [hour, minute, second] => (hour, minute, second),
                _ => return None,
            };

        let (hour, notation) = match (hour, added_hours) {
            (1..=12, Some(added_hours)) => (hour % 12 + added_hours, Notation::TwelveHour),
            (_, Some(_)) => return None,
            (24, None) if (minute, second) == (0, 0) => (0, Notation::EndOfDay),
            (1..=12, None) if !clock.starts_with('0') => (hour, Notation::Ambiguous),
            (_, None) => (hour, Notation::TwentyFourHour),
        };
        Some(TimeOfDay { time: Time::new(hour, minute, second, 0).ok()?, notation })
    }

    pub fn ends_day(self) -> bool {
        self.notation == Notation::EndOfDay
    }
}

/// One or two digits, without a sign.
fn number(text: &str) -> Option<i8> {
    let is_plain = text.len() <= 2 && text.bytes().all(|byte| byte.is_ascii_digit());
    if is_plain { text.parse().ok() } else { None }
}

/// A time of day in a file: `8:00`, `18:30`, `8 pm`; `24:00` is the next midnight.
pub fn time_of_day(text: &str) -> Option<Time> {
    TimeOfDay::read(text, Spellings::Digits).map(|read| read.time)
}

/// Whether `text` is `24:00`, the midnight that ends a day. [`time_of_day`] cannot tell it from the
/// one that begins it.
pub fn is_end_of_day(text: &str) -> bool {
    TimeOfDay::read(text, Spellings::Digits).is_some_and(TimeOfDay::ends_day)
}

#[cfg(test)]
mod tests {
    use jiff::civil::time;

    use super::*;

    #[test]
    fn a_time_is_read_where_its_spelling_is_accepted() {
        for (text, needs, hour, minute, notation) in [
            ("8:00", Spellings::Digits, 8, 0, Notation::Ambiguous),
            ("08:00", Spellings::Digits, 8, 0, Notation::TwentyFourHour),
            ("18:30", Spellings::Digits, 18, 30, Notation::TwentyFourHour),
            ("24:00", Spellings::Digits, 0, 0, Notation::EndOfDay),
            ("8 PM", Spellings::Digits, 20, 0, Notation::TwelveHour),
            ("12:15am", Spellings::Digits, 0, 15, Notation::TwelveHour),
            ("Noon", Spellings::Words, 12, 0, Notation::TwelveHour),
            ("midnight", Spellings::Words, 0, 0, Notation::EndOfDay),
            ("8", Spellings::Short, 8, 0, Notation::Ambiguous),
            ("8.30pm", Spellings::Short, 20, 30, Notation::TwelveHour),
        ] {
            let meant = TimeOfDay { time: time(hour, minute, 0, 0), notation };
            for spellings in [Spellings::Digits, Spellings::Words, Spellings::Short] {
                let expected = (spellings >= needs).then_some(meant);
                assert_eq!(TimeOfDay::read(text, spellings), expected, "{text} {spellings:?}");
            }
        }

        for text in ["", "25:00", "24:01", "8:60", "13 pm", "0 8", "8:", "1:2:3:4", "-1:00", "9.5"]
        {
            assert_eq!(TimeOfDay::read(text, Spellings::Short), None, "{text}");
        }
    }

    #[test]
    fn three_letters_name_a_day() {
        for name in ["Thu", "thurs", "THURSDAY"] {
            assert_eq!(weekday(name), Some(Weekday::Thursday));
        }
        for name in ["", "th", "thursdays"] {
            assert_eq!(weekday(name), None);
        }
    }
}
