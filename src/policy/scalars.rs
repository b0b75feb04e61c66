//! Single values that occur only in policies: excepted dates, guest numbers.

use jiff::civil::Date;
use spot_model::Vmid;
pub use spot_yaml::scalars::*;
use spot_yaml::yaml::brief;

use super::calendar::Except;

/// PVE's limits for the numbers of guests.
pub const VMIDS: std::ops::RangeInclusive<u32> = 100..=999_999_999;

pub fn vmid(text: &str) -> Result<Vmid, ValueError> {
    whole(text, *VMIDS.start(), *VMIDS.end()).map(Vmid)
}

const DATE_FORM: &str =
    "write `2026-12-24`, `2026-12-24..2027-01-02`, or without a year `05-01` or `12-24..01-02`";

/// A date or a range of dates, both ends with a year or both without.
pub fn except(text: &str) -> Result<Except, ValueError> {
    let not_a_date = || ValueError {
        message: format!("`{}` is not a date or a range of dates", brief(text)),
        help: written_otherwise(text)
            .map_or_else(|| DATE_FORM.into(), |date| format!("write `{date}`")),
    };

    let (first, last) = text.split_once("..").unwrap_or((text, text));
    match (first.trim().len(), last.trim().len()) {
        (10, 10) => {
            let day = |text: &str| text.trim().parse::<Date>().map_err(|_| not_a_date());
            let first = day(first)?;
            let last = day(last)?;
            if last < first {
                return fault(
                    format!("`{}` ends before it begins", brief(text)),
                    format!("write `{last}..{first}`"),
                );
            }
            Ok(Except::Dates { first, last })
        }
        (5, 5) => {
            // A leap year, so that 02-29 is valid.
            let day = |text: &str| {
                let date =
                    format!("2028-{}", text.trim()).parse::<Date>().map_err(|_| not_a_date())?;
                Ok::<_, ValueError>((date.month(), date.day()))
            };
            Ok(Except::Yearly { first: day(first)?, last: day(last)? })
        }
        (10, 5) | (5, 10) => fault(
            format!("`{}` has a year at one end only", brief(text)),
            "write the year at both ends, or at none",
        ),
        _ => Err(not_a_date()),
    }
}

/// The date meant by `24.12.2026`, `24.12.` or `2026/12/24`, or the range of two with a dash in
/// between. An ambiguous date such as `3/4/2026` (3 April or 4 March) gives none.
pub(super) fn written_otherwise(text: &str) -> Option<String> {
    /// Two dates with a word between them.
    const LONGEST: usize = 30;
    let ends = text.split_once(" - ").or_else(|| text.split_once(" to "));
    if text.len() <= LONGEST
        && let Some((first, last)) = ends
    {
        let date = |text: &str| match except(text) {
            Ok(_) => Some(text.trim().to_owned()),
            Err(_) => written_otherwise(text),
        };
        return Some(format!("{}..{}", date(first)?, date(last)?));
    }

    let sign = text.chars().find(|c| !c.is_ascii_digit())?;
    let parts: Vec<&str> = text.trim().trim_end_matches('.').split(sign).collect();
    let (year, month, day) = match (sign, parts.as_slice()) {
        ('.', [day, month, year]) => (Some(*year), *month, *day),
        ('.', [day, month]) => (None, *month, *day),
        ('-' | '/', [year, month, day]) if year.len() == 4 => (Some(*year), *month, *day),
        // A number above 12 can only be the day.
        ('-' | '/', [first, second, year]) if year.len() == 4 => {
            match [first, second].map(|number| number.parse().is_ok_and(|number: u8| number > 12)) {
                [true, false] => (Some(*year), *second, *first),
                [false, true] => (Some(*year), *first, *second),
                _ => return None,
            }
        }
        _ => return None,
    };

    let date = format!("{}-{month:0>2}-{day:0>2}", year.unwrap_or("2028")).parse::<Date>().ok()?;
    Some(date.strftime(if year.is_some() { "%Y-%m-%d" } else { "%m-%d" }).to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn date_ranges_have_a_year_at_both_ends_or_neither() {
        assert!(matches!(except("2026-12-24..2027-01-02"), Ok(Except::Dates { .. })));
        assert_eq!(except("05-01"), Ok(Except::Yearly { first: (5, 1), last: (5, 1) }));
        assert!(matches!(except("02-29"), Ok(Except::Yearly { .. })));
        for text in [
            "",
            "2026-13-01",
            "2026-02-30",
            "02-30",
            "2027-01-02..2026-12-24",
            "2026-12-24..01-02",
            "24.12.2026",
            "..",
            "é-01",
        ] {
            assert!(except(text).is_err(), "{text}");
        }

        for (text, date) in [
            ("24.12.2026", "`2026-12-24`"),
            ("24.12.", "`12-24`"),
            ("2026/12/24", "`2026-12-24`"),
            ("2026-5-1", "`2026-05-01`"),
            ("3/4/2026", DATE_FORM),
            ("27/12/2026", "`2026-12-27`"),
            ("12/27/2026", "`2026-12-27`"),
            ("2026-12-24 - 2027-01-02", "`2026-12-24..2027-01-02`"),
            ("24.12.2026 to 2.1.2027", "`2026-12-24..2027-01-02`"),
        ] {
            assert!(except(text).unwrap_err().help.contains(date), "{text}");
        }
    }
}
