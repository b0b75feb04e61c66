//! The value of `--since`: a duration, or a time that has passed.

use std::time::Duration;

use jiff::{Timestamp, ToSpan, Zoned};
use spot_policy::scalars::{duration, time_of_day};

use super::time::{TypedTime, mistake_in};

const FORMS: &str = "write a duration such as 1h or 2d, or a past time such as 18:00, yesterday, \
                     `Sat 09:00` or `2026-11-24 07:30`";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PastTime {
    Ago(Duration),
    /// The last time that fits.
    At(TypedTime),
    /// What this time with the word `today` has meant a day ago.
    Yesterday(TypedTime),
}

pub fn past(text: &str) -> Result<PastTime, String> {
    let lowercase = text.trim().to_lowercase();
    // journalctl, which owners know, writes `-1h` or `1h ago`.
    let length = lowercase.trim_start_matches('-').trim_end_matches(" ago");

    // `08:00:00` is a valid duration too.
    let is_time_of_day = time_of_day(text).is_some();

    let time = if !is_time_of_day && let Ok(length) = duration(length) {
        Some(PastTime::Ago(length))
    } else if let Some(clock) = lowercase.strip_prefix("yesterday") {
        TypedTime::read(&format!("today{clock}")).map(PastTime::Yesterday)
    } else {
        TypedTime::read(text).map(PastTime::At)
    };
    time.ok_or_else(|| mistake_in(text).unwrap_or_else(|| FORMS.to_owned()))
}

impl PastTime {
    /// The instant in the zone of `now`; an error if it has not come yet.
    pub fn before(self, now: &Zoned) -> Result<Timestamp, String> {
        let days_ago = |days: i32| now.saturating_sub(days.days());
        let at = match self {
            PastTime::Ago(length) => Some(now.saturating_sub(length).timestamp()),
            PastTime::Yesterday(time) => time.on_or_after(days_ago(1).date(), now),
            PastTime::At(time) => (0..=7)
                .filter_map(|days| time.on_or_after(now.date(), &days_ago(days)))
                .find(|at| *at <= now.timestamp()),
        };

        at.ok_or_else(|| {
            let now = now.strftime("%a %Y-%m-%d %H:%M");
            format!("--since must not be later than now ({now}): {FORMS}")
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn since(text: &str) -> Result<String, String> {
        let now: Zoned = "2026-11-23T17:30:00+01:00[Europe/Berlin]".parse().unwrap();
        let at = past(text)?.before(&now)?;
        Ok(at.to_zoned(now.time_zone().clone()).strftime("%a %d %H:%M").to_string())
    }

    #[test]
    fn a_time_means_its_last_occurrence() {
        for (text, expected) in [
            ("1h", "Mon 23 16:30"),
            ("-1h", "Mon 23 16:30"),
            ("2 days ago", "Sat 21 17:30"),
            ("8:00", "Mon 23 08:00"),
            ("08:00:00", "Mon 23 08:00"),
            ("08:00:00 ago", "Mon 23 09:30"),
            ("18:00", "Sun 22 18:00"),
            ("midnight", "Mon 23 00:00"),
            ("today", "Mon 23 00:00"),
            ("Yesterday", "Sun 22 00:00"),
            ("yesterday 6 pm", "Sun 22 18:00"),
            ("Sat", "Sat 21 00:00"),
            ("Mon 17:00", "Mon 23 17:00"),
            ("Mon 18:00", "Mon 16 18:00"),
            ("2026-11-02 07:30", "Mon 02 07:30"),
            ("2026-11-02T06:30:00Z", "Mon 02 07:30"),
        ] {
            assert_eq!(since(text).as_deref(), Ok(expected), "{text}");
        }
    }

    #[test]
    fn the_future_and_other_words_are_refused() {
        for text in
            ["tomorrow", "today 18:00", "2026-11-24", "9999-12-31", "26-11-02", "", "5", "soon"]
        {
            assert!(since(text).is_err(), "{text}");
        }
    }
}
