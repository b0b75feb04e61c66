//! Lengths of time, shares, rates and weekdays as a world file writes them.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::SignedDuration;
use serde::{Deserialize, Serialize};
use spot_model::calendar_event::parse_weekdays;

/// A length of time as people write it: `90s`, `5m`, `2h 30m`.
pub(crate) fn span(text: &str) -> Result<Duration, String> {
    let wrong = || format!("`{text}` is not a length of time such as 90s, 5m or 2h");
    let length: SignedDuration = text.parse().map_err(|_| wrong())?;
    Duration::try_from(length).map_err(|_| wrong())
}

/// A [`Duration`] in that notation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(try_from = "String", into = "String")]
pub struct Span(pub Duration);

impl TryFrom<String> for Span {
    type Error = String;

    fn try_from(text: String) -> Result<Span, String> {
        span(&text).map(Span)
    }
}

impl From<Span> for String {
    fn from(span: Span) -> String {
        format!("{}s", span.0.as_secs())
    }
}

/// `40 MB/s`, in bytes per second.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(try_from = "String", into = "String")]
pub struct Rate(pub u64);

impl TryFrom<String> for Rate {
    type Error = String;

    fn try_from(text: String) -> Result<Rate, String> {
        let units = [("kB/s", 1_000), ("MB/s", 1_000_000), ("GB/s", 1_000_000_000)];
        let read = |(unit, bytes): (&str, u64)| {
            let number: u64 = text.trim().strip_suffix(unit)?.trim().parse().ok()?;
            number.checked_mul(bytes)
        };
        units
            .into_iter()
            .find_map(read)
            .map(Rate)
            .ok_or(format!("`{text}` is not a rate: write `40 MB/s`"))
    }
}

impl From<Rate> for String {
    fn from(Rate(bytes): Rate) -> String {
        format!("{} kB/s", bytes / 1_000)
    }
}

/// `60%`, as a fraction of one.
#[derive(Clone, Copy, Debug, PartialEq, Deserialize, Serialize)]
#[serde(try_from = "String", into = "String")]
pub struct Share(pub f64);

impl TryFrom<String> for Share {
    type Error = String;

    fn try_from(text: String) -> Result<Share, String> {
        text.trim()
            .strip_suffix('%')
            .and_then(|number| number.trim().parse::<f64>().ok())
            .filter(|percent| (0.0..=100.0).contains(percent))
            .map(|percent| Share(percent / 100.0))
            .ok_or(format!("`{text}` is not a share: write `60%`"))
    }
}

impl From<Share> for String {
    fn from(Share(share): Share) -> String {
        format!("{}%", share * 100.0)
    }
}

const DAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

/// `Mon-Fri`, `Sat,Sun`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(try_from = "String", into = "String")]
pub struct Weekdays(pub(crate) BTreeSet<i8>);

impl Default for Weekdays {
    fn default() -> Weekdays {
        Weekdays((0..7).collect())
    }
}

impl TryFrom<String> for Weekdays {
    type Error = String;

    fn try_from(text: String) -> Result<Weekdays, String> {
        parse_weekdays(&text.to_lowercase().replace('-', "..").replace(' ', ""))
            .map(|days| Weekdays(days.into_iter().map(|day| day as i8).collect()))
            .ok_or(format!("`{text}` names no weekdays: write `Mon-Fri` or `Sat,Sun`"))
    }
}

impl From<Weekdays> for String {
    fn from(Weekdays(days): Weekdays) -> String {
        let names: Vec<_> = DAYS
            .iter()
            .zip(0..)
            .filter(|(_, day)| days.contains(day))
            .map(|(name, _)| *name)
            .collect();
        names.join(",")
    }
}
