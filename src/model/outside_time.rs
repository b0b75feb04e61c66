//! The limits of times that come from outside: from PVE, a price list, a request or a file.
//!
//! They are checked where they enter. Every duration in `spot` is far shorter than the distance
//! from these limits to those of a `Timestamp`, so later arithmetic cannot overflow.

use std::ops::Range;

use jiff::Timestamp;
pub use spot_yaml::times::time_of_day;

/// The years 1970 to 8999, in seconds since 1970.
const PLAUSIBLE_SECONDS: Range<i64> = 0..221_845_392_000;

/// No host or guest has been running for longer: fifty years.
pub const LONGEST_UPTIME_SECONDS: u64 = 50 * 365 * 24 * 3600;

/// Whether it is in the years 1970 to 8999.
pub fn is_plausible(at: &Timestamp) -> bool {
    PLAUSIBLE_SECONDS.contains(&at.as_second())
}

/// The time that is so many seconds after 1970, if it is plausible.
pub fn from_seconds(seconds: impl TryInto<i64>) -> Option<Timestamp> {
    Timestamp::from_second(seconds.try_into().ok()?).ok().filter(is_plausible)
}

/// `2030-04-01T00:00` for `2030-03-31T24:00`, which jiff does not parse. Any other text stays as it is.
pub fn without_hour_24(text: &str) -> String {
    let next_day = || {
        let (date, time) = text.split_once(['T', 't'])?;
        let rest = time.strip_prefix("24:00:00").or_else(|| time.strip_prefix("24:00"))?;
        let date = date.parse::<jiff::civil::Date>().ok()?.tomorrow().ok()?;
        (!rest.starts_with([':', '.'])).then(|| format!("{date}T00:00{rest}"))
    };
    next_day().unwrap_or_else(|| text.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_years_1970_to_8999_are_plausible() {
        let plausible = |text: &str| is_plausible(&text.parse().unwrap());
        assert!(plausible("1970-01-01T00:00:00Z") && plausible("8999-12-31T23:59:59Z"));
        assert!(!plausible("1969-12-31T23:59:59Z") && !plausible("9000-01-01T00:00:00Z"));
        assert_eq!(from_seconds(u64::MAX), None);
    }
}
