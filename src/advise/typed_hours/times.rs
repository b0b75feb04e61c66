//! Decides which times of day the two ends of a typed range mean, such as those of `5-11pm`.

use jiff::SignedDuration;
use jiff::civil::Time;
use spot_yaml::times::{Notation, Spellings, TimeOfDay};

use crate::hours::{clock, end_clock};

const HALF_A_DAY: SignedDuration = SignedDuration::from_hours(12);

/// One end of a range.
#[derive(Clone, Copy)]
pub(super) struct TypedClock<'t> {
    text: &'t str,
    /// The time if `text` is taken literally.
    time: Time,
    notation: Notation,
}

impl<'t> TypedClock<'t> {
    pub fn read(text: &'t str) -> Result<TypedClock<'t>, String> {
        let TimeOfDay { time, notation } = TimeOfDay::read(text, Spellings::Short)
            .filter(|read| read.time.second() == 0)
            .ok_or_else(|| not_a_time(text))?;
        Ok(TypedClock { text, time, notation })
    }

    /// The times that it may mean on a twelve-hour clock, in the order of the day.
    fn am_and_pm(self) -> [Time; 2] {
        let other = self.time.wrapping_add(HALF_A_DAY);
        [self.time.min(other), self.time.max(other)]
    }
}

/// The start and the end of a range.
pub(super) struct Times {
    pub from: Time,
    pub until: Time,
    /// The start was typed as `24:00`, which is 00:00 of the day after the named one.
    pub begins_next_day: bool,
}

impl Times {
    pub const WHOLE_DAY: Times =
        Times { from: Time::MIN, until: Time::MIN, begins_next_day: false };

    pub fn between(start: TypedClock<'_>, end: TypedClock<'_>) -> Result<Times, String> {
        let typed = format!("{}-{}", start.text, end.text);
        if let Some(meanings) = possible_meanings(start, end) {
            return Err(format!("`{typed}` is ambiguous; write {meanings}"));
        }

        let (from, until) = match (start.notation, end.notation) {
            (Notation::Ambiguous, Notation::TwelveHour) => {
                shorter(start.am_and_pm().map(|from| (from, end.time)))
            }
            (Notation::TwelveHour, Notation::Ambiguous) => {
                shorter(end.am_and_pm().map(|until| (start.time, until)))
            }
            _ => (start.time, end.time),
        };

        let begins_next_day = start.notation == Notation::EndOfDay;
        let is_whole_day = end.notation == Notation::EndOfDay && !begins_next_day;
        if from == until && !is_whole_day {
            return Err(format!(
                "`{typed}` ends when it begins; write another end, or `all day` for a whole day"
            ));
        }
        Ok(Times { from, until, begins_next_day })
    }
}

/// What to write instead of `9-5`, `5:30-11` or `7-midnight`, which people mean in different ways.
fn possible_meanings(start: TypedClock<'_>, end: TypedClock<'_>) -> Option<String> {
    let ends_at_midnight = end.text == "midnight";
    let is_open = end.notation == Notation::Ambiguous || ends_at_midnight;
    // `10:00-12:00` has no room for a leading zero, and `spot` itself writes these hours so.
    let is_in_full = |clock: TypedClock<'_>| clock.text.len() >= "10:00".len();
    if start.notation != Notation::Ambiguous || !is_open || (is_in_full(start) && is_in_full(end)) {
        return None;
    }

    let ends = if ends_at_midnight { [end.time; 2] } else { end.am_and_pm() };
    let [early, late] = start.am_and_pm().map(|from| shorter(ends.map(|until| (from, until))));
    let written = |(from, until): (Time, Time)| format!("`{}-{}`", clock(from), end_clock(until));

    let literal = (start.time, end.time);
    Some(if [early, late].contains(&literal) || start.time == end.time {
        format!("{} or {}", written(early), written(late))
    } else {
        format!("{}, {} or {}", written(early), written(late), written(literal))
    })
}

/// Of two ranges whose lengths differ by twelve hours, the one that lasts twelve hours at most.
fn shorter([first, second]: [(Time, Time); 2]) -> (Time, Time) {
    let minutes = first.0.duration_until(first.1).as_mins().rem_euclid(24 * 60);
    if (1..=HALF_A_DAY.as_mins()).contains(&minutes) { first } else { second }
}

pub(super) fn not_a_time(text: &str) -> String {
    format!("`{text}` is not a time of day; write it like `19:00`, `7 pm` or `24:00`")
}
