//! Parses single values: durations, sizes, yes and no.
//!
//! Each function is pure and handles one text, so it can be fuzzed and tested alone. Each error
//! says what is wrong and what to write.

use std::time::Duration;

pub use super::times::{is_end_of_day, time_of_day};
use super::yaml::brief;

/// Why a value was rejected, and what to write instead.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ValueError {
    pub message: String,
    pub help: String,
}

pub fn fault<T>(message: impl Into<String>, help: impl Into<String>) -> Result<T, ValueError> {
    Err(ValueError { message: message.into(), help: help.into() })
}

/// The longest duration accepted in a policy: ten years. Longer ones are typing errors.
const LONGEST_DURATION_SECONDS: u64 = 3653 * 86_400;

const DURATION_FORM: &str = "write a number with its unit, such as `90s`, `10m`, `4h30m` or `2d`";

/// Parses `90s`, `4h30m`, `2 days`, `1.5h`, `4 Hrs`: numbers with units, larger units first, as in
/// `jiff`. `0` needs no unit.
pub fn duration(text: &str) -> Result<Duration, ValueError> {
    /// More digits than ten years in seconds.
    const MOST_DIGITS: usize = 9;

    let short = brief(text);
    let normalised = text.trim().trim_end_matches('.').to_lowercase().replace(" and ", " ");
    let not_a_duration = || fault(format!("`{short}` is not a duration"), DURATION_FORM);
    let too_long = || fault(format!("`{short}` is too long: at most ten years"), DURATION_FORM);

    if normalised.starts_with('-') {
        return fault(format!("`{short}` is negative"), DURATION_FORM);
    }
    if normalised == "0" {
        return Ok(Duration::ZERO);
    }
    if !normalised.is_empty()
        && normalised.bytes().all(|b| b.is_ascii_digit() || b == b'.' || b == b',')
    {
        return fault(format!("`{short}` has no unit"), DURATION_FORM);
    }
    if let Some((first, second)) = normalised.split_once(':')
        && time_of_day(&normalised).is_some()
        && !second.contains(':')
    {
        let help = match (first.parse::<u8>(), second.parse::<u8>()) {
            (Ok(first), Ok(second)) => format!(
                "if you mean a length, write `{first}h{second:02}m` or `{first}m{second:02}s`"
            ),
            _ => DURATION_FORM.to_owned(),
        };
        return fault(
            format!("`{short}` looks like a time of day, but a length is expected"),
            help,
        );
    }
    if normalised.split(|c: char| !c.is_ascii_digit()).any(|digits| digits.len() > MOST_DIGITS) {
        return too_long();
    }

    let whole_days = jiff::SpanRelativeTo::days_are_24_hours();
    let length = with_small_units(normalised)
        .parse::<jiff::Span>()
        .and_then(|span| span.to_duration(whole_days))
        .map(Duration::try_from);
    match length {
        Ok(Ok(length)) if length.as_secs() <= LONGEST_DURATION_SECONDS => Ok(length),
        Ok(Ok(_)) => too_long(),
        Ok(Err(_)) | Err(_) => not_a_duration(),
    }
}

/// Rewrites two notations that `jiff` rejects: `4h30` for `4h30m`, and `1.5 days`, with days of 24
/// hours.
fn with_small_units(text: String) -> String {
    let digits = |part: &str| !part.is_empty() && part.bytes().all(|b| b.is_ascii_digit());
    if text.rsplit_once('h').is_some_and(|(_, minutes)| digits(minutes.trim())) {
        return text + "m";
    }

    let unit = text.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.' || c == ',');
    let (number, hours) = match unit.trim() {
        "d" | "day" | "days" => (&text[..text.len() - unit.len()], 24.0),
        "w" | "wk" | "week" | "weeks" => (&text[..text.len() - unit.len()], 7.0 * 24.0),
        _ => return text,
    };
    match decimal(number).and_then(|number| number.parse::<f64>().ok()) {
        Some(number) if number.fract() > 0.0 => format!("{}h", number * hours),
        Some(_) | None => text,
    }
}

/// Converts a decimal comma, common in many countries, to a point. `None` if it is ambiguous:
/// `1,500`.
pub fn decimal(text: &str) -> Option<String> {
    let Some((whole, places)) = text.split_once(',') else {
        return Some(text.to_owned());
    };
    let thousands = places.len() == 3 && whole != "0" && !whole.is_empty();
    (!thousands && !places.contains([',', '.']) && !whole.contains('.'))
        .then(|| format!("{whole}.{places}"))
}

/// Parses a boolean in any of YAML's notations, for keys that expect one.
pub fn yes_or_no(text: &str) -> Result<bool, ValueError> {
    match text.trim().to_lowercase().as_str() {
        "true" | "yes" | "on" => Ok(true),
        "false" | "no" | "off" => Ok(false),
        _ => fault(format!("`{}` is neither true nor false", brief(text)), "write true or false"),
    }
}

/// A whole number within a range.
pub fn whole(text: &str, first: u32, last: u32) -> Result<u32, ValueError> {
    let digits = !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
    match text.parse::<u32>() {
        Ok(number) if digits && (first..=last).contains(&number) => Ok(number),
        Ok(_) | Err(_) => fault(
            format!("`{}` is not a whole number from {first} to {last}", brief(text)),
            format!("write a number from {first} to {last} in digits"),
        ),
    }
}

/// Parses a number of watts.
pub fn watts(text: &str) -> Result<f64, ValueError> {
    /// More than any socket supplies.
    const MOST_WATTS: f64 = 20_000.0;

    let number = text.trim().trim_end_matches(['W', 'w']).trim_end();
    let watts = decimal(number)
        .filter(|text| text.bytes().all(|b| b.is_ascii_digit() || b == b'.'))
        .and_then(|text| text.parse::<f64>().ok());
    match watts {
        Some(watts) if (0.0..=MOST_WATTS).contains(&watts) => Ok(watts),
        Some(_) | None => fault(
            format!("`{}` is not a power in watts", brief(text)),
            "write a number from 0 to 20000, such as `48` or `6.5`",
        ),
    }
}

const SIZE_FORM: &str = "write a number with its unit, such as `2 GiB` or `512 MiB`";

/// Parses `2 GiB`, `512 MB`, `1.5 TiB`, in any case, to bytes.
pub fn size(text: &str) -> Result<u64, ValueError> {
    let not_a_size = || fault(format!("`{}` is not a size", brief(text)), SIZE_FORM);
    let trimmed = text.trim();
    let (number, word) = split_number(trimmed);
    let unit: u64 = match word.to_ascii_lowercase().as_str() {
        "b" => 1,
        "kib" | "ki" | "k" => 1 << 10,
        "mib" | "mi" | "m" => 1 << 20,
        "gib" | "gi" | "g" => 1 << 30,
        "tib" | "ti" | "t" => 1 << 40,
        "kb" => 1_000,
        "mb" => 1_000_000,
        "gb" => 1_000_000_000,
        "tb" => 1_000_000_000_000,
        "" => return fault(format!("`{}` has no unit", brief(text)), SIZE_FORM),
        _ => return not_a_size(),
    };

    let Some(number) = decimal(number) else {
        let message = format!("the comma in `{}` may separate thousands or decimals", brief(text));
        return fault(message, "write the number without it, or with a point");
    };
    let (whole, fraction) = number.split_once('.').unwrap_or((&number, ""));
    if whole.is_empty() || fraction.len() > 3 || number.ends_with('.') {
        return not_a_size();
    }
    let Ok(whole) = whole.parse::<u64>() else {
        return not_a_size();
    };
    let Ok(thousandths) = format!("{fraction:0<3}").parse::<u64>() else {
        return not_a_size();
    };

    let bytes = whole.checked_mul(unit).and_then(|whole| {
        // Units are at most 2^40, so this product cannot overflow.
        whole.checked_add(thousandths * unit / 1000)
    });
    match bytes {
        Some(bytes) if bytes <= i64::MAX as u64 => Ok(bytes),
        Some(_) | None => fault(format!("`{}` is too large", brief(text)), SIZE_FORM),
    }
}

/// Splits a text into a number and the word after it.
fn split_number(text: &str) -> (&str, &str) {
    let number = |c: char| c.is_ascii_digit() || c == '.' || c == ',';
    let (number, word) = text.split_at(text.len() - text.trim_start_matches(number).len());
    (number, word.trim())
}

/// Parses `110 MiB/s`, `1 Gbit/s`, `100 Mbps` to bytes per second.
pub fn bandwidth(text: &str) -> Result<u64, ValueError> {
    const FORM: &str = "write bytes or bits a second, such as `110 MiB/s` or `1 Gbit/s`";
    let not_a_bandwidth = || fault(format!("`{}` is not a bandwidth", brief(text)), FORM);

    let trimmed = text.trim();
    let slashed = trimmed.strip_suffix("/s").or_else(|| trimmed.strip_suffix("/sec"));
    let Some(amount) = slashed.or_else(|| trimmed.strip_suffix("ps")) else {
        return not_a_bandwidth();
    };

    let (number, unit) = split_number(amount.trim_end());
    let mut bits = unit.strip_suffix("bits").or_else(|| unit.strip_suffix("bit"));
    // `Mbps` always means bits; `Mb/s` is used for both.
    if bits.is_none() && slashed.is_none() {
        bits = unit.strip_suffix('b');
    }
    if bits.is_none() && unit.len() > 1 && unit.ends_with('b') {
        let unit = unit.trim_end_matches('b').to_ascii_uppercase();
        return fault(
            format!("`{}` may be bits or bytes", brief(text)),
            format!("write `{number} {unit}bit/s` or `{number} {unit}B/s`"),
        );
    }

    let bytes = match bits {
        Some(bits) => size(&format!("{number}{bits}B")).map(|bits| bits / 8),
        None => size(amount),
    };
    match bytes {
        Ok(0) => fault("with a bandwidth of zero a migration would never end", FORM),
        Ok(bytes) => Ok(bytes),
        Err(_) => not_a_bandwidth(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_are_numbers_with_units() {
        for (text, seconds) in [
            ("90s", 90),
            ("4h30m", 16_200),
            ("10m", 600),
            ("2d", 172_800),
            ("1h 5s", 3605),
            ("0s", 0),
            ("0", 0),
            ("1 week", 604_800),
            ("4hrs", 14_400),
            ("4H", 14_400),
            ("1.5h", 5_400),
            ("1,5 h", 5_400),
            ("0.5d", 43_200),
            ("4h30", 16_200),
            ("1 hour and 5 minutes", 3_900),
            ("PT4H30M", 16_200),
            ("04:30:00", 16_200),
        ] {
            assert_eq!(duration(text), Ok(Duration::from_secs(seconds)), "{text}");
        }

        for text in [
            "",
            "10",
            "-5m",
            "5x",
            "m",
            "1m1h",
            "1m1m",
            "4:30",
            "1 month",
            "99999999999999999999s",
            "9999999999w",
            "10m5",
            "∞",
        ] {
            assert!(duration(text).is_err(), "{text}");
        }
    }

    #[test]
    fn a_time_of_day_is_told_that_a_length_is_expected() {
        for (text, help) in [("03:00", "`3h00m` or `3m00s`"), ("3:30 am", "`4h30m`")] {
            let error = duration(text).unwrap_err();
            assert!(error.message.contains("time of day, but a length"), "{error:?}");
            assert!(error.help.contains(help), "{error:?}");
        }
    }

    #[test]
    fn sizes_and_bandwidths_have_units() {
        for (text, bytes) in [
            ("2 GiB", 2 << 30),
            ("512MiB", 512 << 20),
            ("1.5 KiB", 1536),
            ("3 kB", 3000),
            ("7 B", 7),
            ("1 gib", 1 << 30),
            ("2gb", 2_000_000_000),
            ("1,5 KiB", 1536),
        ] {
            assert_eq!(size(text), Ok(bytes), "{text}");
        }

        for text in [
            "",
            "5",
            "GiB",
            "1. GiB",
            "-1 GiB",
            "1.2345 GiB",
            "99999999 TiB",
            "1,500 MiB",
            "1..2 GiB",
        ] {
            assert!(size(text).is_err(), "{text}");
        }

        assert_eq!(bandwidth("110 MiB/s"), Ok(110 << 20));
        for text in ["1 Gbit/s", "1 Gbps", "1000 mbps", "125 MB/s"] {
            assert_eq!(bandwidth(text), Ok(125_000_000), "{text}");
        }
        assert!(bandwidth("100 Mb/s").unwrap_err().help.contains("`100 Mbit/s` or `100 MB/s`"));
        assert!(bandwidth("110 MiB").is_err() && bandwidth("0 MiB/s").is_err());
    }
}
