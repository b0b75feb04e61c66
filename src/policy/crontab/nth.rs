//! Days of the week by their place in the month: `Sat#1` is the first Saturday, `Fri#L` the last
//! Friday. The `cron` crate knows neither.

use jiff::civil::Date;

use super::{CronError, WEEKDAY, fault};

/// As written after `#`.
const PLACES: [&str; 6] = ["1", "2", "3", "4", "5", "L"];
const LAST: usize = 5;

/// For each place, its days of the week; bit 0 is Sunday.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Nth([u8; PLACES.len()]);

impl Nth {
    /// Takes the parts with `#` out of the field for the day of the week; also returns the others.
    pub(super) fn extract(field: &str) -> Result<(Nth, Vec<&str>), CronError> {
        let mut nth = Nth::default();
        let mut others = Vec::new();
        for part in field.split(',') {
            let Some((day, place)) = part.split_once('#') else {
                if let Some(day) =
                    part.strip_suffix(['L', 'l']).filter(|day| WEEKDAY.number(day).is_ok())
                {
                    let help = format!("write `{day}#L` for the last one of the month");
                    return fault(format!("`{part}` lacks a `#`"), help);
                }
                others.push(part);
                continue;
            };

            if day.is_empty() || day.contains(['-', '*', '/']) {
                let help = "write one day before each `#`: `Sat#1,Sun#1`";
                return fault(format!("`{part}` does not name one day of the week"), help);
            }
            let number = WEEKDAY.number(day)? % 7;
            let Some(place) = PLACES.iter().position(|known| known.eq_ignore_ascii_case(place))
            else {
                return fault(
                    format!("`{part}` names no {} of a month", WEEKDAY.show(number)),
                    format!(
                        "write `{day}#1` to `{day}#5`, or `{day}#L` for the last; two are `{day}#1,{day}#3`"
                    ),
                );
            };
            nth.0[place] |= 1 << number;
        }

        // `Sat#1,3` would add every Wednesday.
        let bare_place = field
            .split(',')
            .zip(field.split(',').skip(1))
            .filter_map(|(part, next)| Some((part.split_once('#')?.0, next)))
            .find(|(_, next)| PLACES.contains(next));
        if let Some((day, place)) = bare_place {
            return fault(
                format!("`{place}` in `{field}` may be a day of the week or a week of the month"),
                format!("write `{day}#{place}`, or the name of the day"),
            );
        }

        Ok((nth, others))
    }

    pub(super) fn names(self, date: Date) -> bool {
        let has = |place: usize| self.0[place] & 1 << date.weekday().to_sunday_zero_offset() != 0;
        if self.weekdays() == 0 {
            return false;
        }
        let week_of_month = usize::from(date.day().unsigned_abs() - 1) / 7;
        let is_in_last_week = date.day() + 7 > date.days_in_month();
        has(week_of_month) || (is_in_last_week && has(LAST))
    }

    /// `first Sat`, `last Fri`.
    pub(super) fn in_words(self) -> Vec<String> {
        const ORDINALS: [&str; PLACES.len()] =
            ["first", "second", "third", "fourth", "fifth", "last"];

        let mut words = Vec::new();
        for (ordinal, days) in ORDINALS.iter().zip(self.0) {
            let days = (0..7).filter(|day| days & 1 << day != 0);
            words.extend(days.map(|day| format!("{ordinal} {}", WEEKDAY.show(day))));
        }
        words
    }

    /// The days of the week that occur at any place.
    pub(super) fn weekdays(self) -> u64 {
        self.0.iter().fold(0, |all, days| all | u64::from(*days))
    }
}

/// The expression for crontab's way to the first Saturday: the days `1-7` beside `Sat`.
pub(super) fn meant(days: &str, weekday: &str) -> Option<String> {
    let weeks = ["1-7", "8-14", "15-21", "22-28", "29-31", "25-31"];
    let place = PLACES[weeks.iter().position(|week| *week == days)?];
    Some(format!("{}#{place}", WEEKDAY.show(WEEKDAY.number(weekday).ok()? % 7)))
}
