//! A [`Crontab`] in words: `Mon-Fri 08:00`, `the first Sat of the month 09:00`.

use jiff::civil::Time;
use spot_messages::{length, list};

use super::{Crontab, FIELDS, WEEKDAY, has, time};

/// More times of day than this are summarised.
const LISTED_TIMES: u32 = 4;
const MONDAY_FIRST: [i8; 7] = [1, 2, 3, 4, 5, 6, 0];

impl Crontab {
    /// Its days, followed by its times of day.
    pub(crate) fn in_words(&self) -> String {
        format!("{} {}", self.days_in_words(), self.times_in_words())
    }

    /// Its time of day, if it has only one.
    pub(crate) fn only_time(&self) -> Option<Time> {
        (self.times_in_day() == 1).then(|| self.first_in_day())
    }

    /// Whether its time was written as `24:00`.
    pub(crate) fn ends_day(&self) -> bool {
        self.ends_day
    }

    pub(crate) fn is_daily(&self) -> bool {
        self.year.is_none() && self.has_every_month() && self.days_within_month().is_empty()
    }

    /// Whether both match on the same dates.
    pub(crate) fn has_days_of(&self, other: &Crontab) -> bool {
        let days = |of: &Crontab| (of.year, of.months, of.days, of.weekdays, of.nth);
        days(self) == days(other)
    }

    fn has_every_month(&self) -> bool {
        self.months.count_ones() == 12
    }

    fn days_in_words(&self) -> String {
        if let Some(once) = self.once() {
            return once.strftime("%a %-d %b %Y").to_string();
        }

        let days = self.days_within_month();
        let days = if days.is_empty() { "every day".to_owned() } else { list(days) };
        if self.has_every_month() {
            return days;
        }
        let months = ranges(1..=12, self.months, |month| FIELDS[4].show(month.unsigned_abs()));
        format!("{days} in {}", list(months))
    }

    /// Empty if it matches every day. The days of the month and of the week are never both set.
    fn days_within_month(&self) -> Vec<String> {
        if self.days.count_ones() < 31 {
            let days = ranges(1..=31, self.days, |day| day.to_string());
            let noun = if self.days.count_ones() == 1 { "day" } else { "days" };
            return vec![format!("{noun} {} of the month", list(days))];
        }
        if self.weekdays.count_ones() == 7 {
            return Vec::new();
        }

        let mut days = ranges(MONDAY_FIRST, self.weekdays, |day| WEEKDAY.show(day.unsigned_abs()));
        if self.counts_weeks() {
            days.push(format!("the {} of the month", list(self.nth.in_words())));
        }
        days
    }

    pub(crate) fn times_in_words(&self) -> String {
        if self.ends_day {
            return "24:00".to_owned();
        }
        if self.times_in_day() <= LISTED_TIMES {
            return list(self.times().map(clock));
        }

        let widest = self.widest_gap_in_day_seconds();
        let how_often = if self.narrowest_gap_in_day_seconds() == Some(widest) {
            format!("every {}", length(std::time::Duration::from_secs(widest.into())))
        } else {
            format!("{} times", self.times_in_day())
        };
        format!(
            "({how_often} from {} to {})",
            clock(self.first_in_day()),
            clock(self.last_in_day())
        )
    }

    fn times(&self) -> impl Iterator<Item = Time> {
        let members = |set: u64| (0..60).filter(move |number| has(set, *number));
        members(self.hours).flat_map(move |hour| {
            members(self.minutes).flat_map(move |minute| {
                members(self.seconds).map(move |second| time(hour, minute, second))
            })
        })
    }
}

/// `08:00`, with seconds only if there are any.
pub(crate) fn clock(time: Time) -> String {
    time.strftime(if time.second() == 0 { "%H:%M" } else { "%H:%M:%S" }).to_string()
}

/// The members of `set` in the given `order`. Three or more in a row become a range: `Mon-Wed`.
fn ranges(
    order: impl IntoIterator<Item = i8>,
    set: u64,
    name: impl Fn(i8) -> String,
) -> Vec<String> {
    let order: Vec<i8> = order.into_iter().collect();
    order
        .split(|number| !has(set, *number))
        .flat_map(|run| match run {
            [first, _, .., last] => vec![format!("{}-{}", name(*first), name(*last))],
            few => few.iter().map(|number| name(*number)).collect(),
        })
        .collect()
}
