//! A [`Window`] and its exceptions in words.

use jiff::SignedDuration;
use jiff::civil::{Date, date};
use spot_messages::length;

use super::{Close, Except, Window};
use crate::crontab::clock;

/// A shorter window is described by the time of its end, which then needs no day.
const DAY: SignedDuration = SignedDuration::from_hours(24);
/// A leap year, in which every yearly exception is a date.
const ANY_YEAR: i16 = 2000;

impl Window {
    /// `Mon-Fri 08:00 to 18:00`, `Fri 18:00 to Mon 08:00`, `Sat 19:00 for 29 h`.
    pub(crate) fn in_words(&self) -> String {
        let opens = self.from.only_time();
        let end = match &self.close {
            Close::For { length: lasts, .. } => match opens {
                Some(opens) if *lasts < DAY => format!("to {}", clock(opens.wrapping_add(*lasts))),
                Some(_) | None => format!("for {}", length(lasts.unsigned_abs())),
            },
            Close::To(to) => match opens.zip(to.only_time()) {
                Some((opens, closes)) => {
                    let is_later_that_day = opens < closes || to.ends_day();
                    if to.is_daily() || (to.has_days_of(&self.from) && is_later_that_day) {
                        format!("to {}", to.times_in_words())
                    } else {
                        format!("to {}", to.in_words())
                    }
                }
                None => format!("to {}", to.in_words()),
            },
        };
        format!("{} {end}", self.from.in_words())
    }

    pub(crate) fn exceptions(&self) -> &[Except] {
        &self.except
    }

    /// Whether both have the same `from` and the same end, whatever their zones and exceptions are.
    pub(crate) fn has_times_of(&self, other: &Window) -> bool {
        self.from == other.from && self.close == other.close
    }

    /// The exceptions that are not over on `today`.
    pub(crate) fn coming_exceptions(&self, today: Date) -> Vec<String> {
        self.except.iter().filter(|except| !except.is_over(today)).map(Except::in_words).collect()
    }
}

impl Except {
    pub(crate) fn is_over(&self, today: Date) -> bool {
        matches!(self, Except::Dates { last, .. } if *last < today)
    }

    /// `1 May`, `24 Dec 2036 to 2 Jan 2037`.
    pub(crate) fn in_words(&self) -> String {
        let yearly = |(month, day)| date(ANY_YEAR, month, day);
        let (first, last, form) = match *self {
            Except::Dates { first, last } => (first, last, "%-d %b %Y"),
            Except::Yearly { first, last } => (yearly(first), yearly(last), "%-d %b"),
        };

        if first == last {
            first.strftime(form).to_string()
        } else {
            format!("{} to {}", first.strftime(form), last.strftime(form))
        }
    }
}
