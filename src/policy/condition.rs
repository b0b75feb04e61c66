//! A condition on a signal, for `when:` and `rest_when:`: `builds > 0`, `mains = battery`.
//!
//! Only a single comparison is supported. Calculations belong in the signal's source, which has a
//! language for them.

use std::fmt;
use std::time::Duration;

use spot_messages::length;
use spot_yaml::yaml::brief;

use super::keys::Notation;
use super::patterns::defined;
use super::scalars::{ValueError, decimal, fault};
use crate::describe::Describe;

const FORM: &str =
    "write a signal of spot.yaml, a comparison and a value: `builds > 0` or `mains = battery`";

pub(super) const CONDITION: Notation<Condition> = Notation {
    schema: || defined("condition"),
    read: |reader, at, _| {
        let condition = reader.value(at, FORM, Condition::read)?;
        if let Some(ValueError { message, help }) = condition.warning() {
            reader.warning(&at.place(), message, help);
        }
        Some(condition)
    },
};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Condition {
    pub signal: String,
    comparison: Comparison,
    value: String,
    /// The condition counts only when it has held for this long.
    pub lasts: Option<Duration>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Comparison {
    AtLeast,
    AtMost,
    Is,
    IsNot,
    More,
    Less,
}

/// The operators as written, longer ones first.
const COMPARISONS: [(&str, Comparison); 7] = [
    (">=", Comparison::AtLeast),
    ("<=", Comparison::AtMost),
    ("==", Comparison::Is),
    ("!=", Comparison::IsNot),
    (">", Comparison::More),
    ("<", Comparison::Less),
    ("=", Comparison::Is),
];

impl Comparison {
    /// Whether the comparison works only with numbers.
    fn orders(self) -> bool {
        !matches!(self, Comparison::Is | Comparison::IsNot)
    }

    fn sign(self) -> &'static str {
        match self {
            Comparison::AtLeast => ">=",
            Comparison::AtMost => "<=",
            Comparison::Is => "=",
            Comparison::IsNot => "!=",
            Comparison::More => ">",
            Comparison::Less => "<",
        }
    }
}

impl fmt::Display for Condition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.signal, self.right_side())?;
        self.lasts.map_or(Ok(()), |lasts| write!(f, " for {}", length(lasts)))
    }
}

impl Describe for Condition {
    const NONE: &'static str = "nothing";

    fn describe(&self) -> String {
        format!("`{self}`")
    }
}

impl Condition {
    /// The operator and the value: `> 0`.
    pub fn right_side(&self) -> String {
        format!("{} {}", self.comparison.sign(), self.value)
    }

    pub(super) fn lasting(self, lasts: Option<Duration>) -> Condition {
        Condition { lasts, ..self }
    }

    pub fn read(text: &str) -> Result<Condition, ValueError> {
        let text = text.trim();
        let named = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_');
        let (signal, rest) = text.split_at(text.find(|c| !named(c)).unwrap_or(text.len()));
        let rest = rest.trim_start();
        let found = COMPARISONS.iter().find_map(|(sign, is)| Some((*is, rest.strip_prefix(sign)?)));
        let (comparison, value) = match found {
            Some(found) if !signal.is_empty() => found,
            Some(_) | None => {
                return fault(format!("`{}` is not a condition on a signal", brief(text)), FORM);
            }
        };

        let value = value.trim();
        let several = [" and ", " or ", "&&", "||"].iter().any(|word| value.contains(word));
        if several || value.contains(['<', '>', '=']) {
            return fault(
                format!("`{}` compares more than once", brief(text)),
                "write one policy for each comparison, or let the source combine them",
            );
        }
        if value.is_empty() {
            return fault(format!("`{}` compares with nothing", brief(text)), FORM);
        }
        if comparison.orders() && number(value).is_none() {
            let sign = comparison.sign();
            let help = number_meant(&format!("{signal} {sign}"), value)
                .unwrap_or_else(|| format!("write a number, such as `{signal} {sign} 10`"));
            let message =
                format!("`{}` is not a number, and `{sign}` compares numbers", brief(value));
            return fault(message, help);
        }

        Ok(Condition {
            signal: signal.to_owned(),
            comparison,
            value: value.to_owned(),
            lasts: None,
        })
    }

    /// A warning if the value is compared as a text that its source will hardly send.
    fn warning(&self) -> Option<ValueError> {
        let left = format!("{} {}", self.signal, self.comparison.sign());
        let value = brief(&self.value);

        let bare = value.trim_matches(['"', '\'']);
        if bare != value {
            let message = format!("the quotes in `{value}` are compared, too");
            return Some(ValueError { message, help: format!("write `{left} {bare}`") });
        }

        if number(&self.value).is_some() {
            return None;
        }

        let help = number_meant(&left, &value)?;
        let message = format!("`{value}` is not a number, so it is compared as a text");
        Some(ValueError { message, help })
    }

    /// Whether the condition holds for this value; `None` if the values cannot be compared.
    pub fn holds(&self, reading: &str) -> Option<bool> {
        let order = match (number(reading), number(&self.value)) {
            (Some(reading), Some(value)) => reading.partial_cmp(&value)?,
            (_, _) if self.comparison.orders() => return None,
            // Sources may display a value in a different case than they send it.
            (_, _) => reading.to_lowercase().cmp(&self.value.to_lowercase()),
        };

        Some(match self.comparison {
            Comparison::AtLeast => order.is_ge(),
            Comparison::AtMost => order.is_le(),
            Comparison::Is => order.is_eq(),
            Comparison::IsNot => order.is_ne(),
            Comparison::More => order.is_gt(),
            Comparison::Less => order.is_lt(),
        })
    }

    /// Whether `other` holds whenever this one does.
    pub(crate) fn implies(&self, other: &Condition) -> bool {
        if self.signal != other.signal {
            return false;
        }

        // Each condition compares with one value, so it is enough to test both values, one between
        // them and one beyond each.
        let mut samples = vec![self.value.clone(), other.value.clone()];
        match (number(&self.value), number(&other.value)) {
            (Some(ours), Some(theirs)) => {
                let beyond =
                    [ours.min(theirs) - 1.0, (ours + theirs) / 2.0, ours.max(theirs) + 1.0];
                samples.extend(beyond.map(|sample| sample.to_string()));
            }
            (_, _) => samples.push("neither of them".into()),
        }

        samples
            .iter()
            .all(|sample| self.holds(sample) != Some(true) || other.holds(sample) == Some(true))
    }
}

/// What to write for a number with a comma or a unit; `left` is the signal with its operator.
fn number_meant(left: &str, value: &str) -> Option<String> {
    let is_numeric = |c: char| c.is_ascii_digit() || matches!(c, '.' | ',' | '-');
    let (digits, unit) = value.split_at(value.find(|c| !is_numeric(c)).unwrap_or(value.len()));
    // `12:30` is a time, and no number with a unit.
    if unit.contains(|c: char| c.is_ascii_digit()) {
        return None;
    }

    let meant = match decimal(digits) {
        Some(plain) => vec![plain],
        // In `1.500,5` the comma is the decimal sign.
        None if digits.rfind(',') > digits.rfind('.') && digits.contains('.') => {
            vec![digits.replace('.', "").replace(',', ".")]
        }
        None => vec![digits.replace(',', ""), digits.replace(',', ".")],
    };

    let meant: Vec<String> = meant
        .iter()
        .filter(|candidate| number(candidate).is_some())
        .map(|candidate| format!("`{left} {candidate}`"))
        .collect();
    let unit =
        if unit.is_empty() { "" } else { ": the number as the source sends it, without a unit" };
    (!meant.is_empty()).then(|| format!("write {}{unit}", meant.join(" or ")))
}

/// A plain decimal number, as in JSON.
fn number(text: &str) -> Option<f64> {
    let is_allowed = |b: u8| b.is_ascii_digit() || matches!(b, b'.' | b'-' | b'+' | b'e' | b'E');
    let begins = text.starts_with(|c: char| c.is_ascii_digit() || matches!(c, '-' | '+' | '.'));
    if !begins || !text.bytes().all(is_allowed) {
        return None;
    }
    text.parse::<f64>().ok().filter(|number| number.is_finite())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn conditions_are_parsed_and_evaluated() {
        for (text, shown, reading, holds) in [
            ("builds > 0", "builds > 0", "3", Some(true)),
            ("builds>0", "builds > 0", "0", Some(false)),
            ("builds >= 3", "builds >= 3", "3.0", Some(true)),
            ("price < 0.18", "price < 0.18", "0.1799999", Some(true)),
            ("price <= -1e-3", "price <= -1e-3", "-0.002", Some(true)),
            ("price < 0.18", "price < 0.18", "cheap", None),
            ("price < 0.18", "price < 0.18", "NaN", None),
            ("mains = battery", "mains = battery", "Battery", Some(true)),
            ("mains == battery", "mains = battery", "online", Some(false)),
            ("mains != online", "mains != online", "battery", Some(true)),
            ("count = 3", "count = 3", "3.0", Some(true)),
            ("sun = below horizon", "sun = below horizon", "below horizon", Some(true)),
        ] {
            let condition = Condition::read(text).unwrap_or_else(|why| panic!("{text}: {why:?}"));
            assert_eq!(condition.to_string(), shown);
            assert_eq!(condition.holds(reading), holds, "{text} at {reading}");
        }
    }

    #[test]
    fn an_invalid_condition_is_refused_with_a_suggestion() {
        for (text, said, help) in [
            ("builds", "is not a condition", "`builds > 0`"),
            ("> 0", "is not a condition", "`builds > 0`"),
            ("builds is 3", "is not a condition", "`builds > 0`"),
            ("builds >", "compares with nothing", "`builds > 0`"),
            ("price < 0,18", "is not a number", "write `price < 0.18`"),
            ("price < 18 ct", "is not a number", "without a unit"),
            ("charge < 60%", "is not a number", "write `charge < 60`: the number as the source"),
            ("sun > 1,500", "is not a number", "write `sun > 1500` or `sun > 1.500`"),
            ("sun > 1,500,000", "is not a number", "write `sun > 1500000`"),
            ("sun > 1.500,5", "is not a number", "write `sun > 1500.5`"),
            ("mains < battery", "is not a number", "`mains < 10`"),
            ("builds > 0 and price < 1", "more than once", "one policy for each"),
            ("0 < builds < 9", "more than once", "one policy for each"),
        ] {
            let ValueError { message, help: told } = Condition::read(text).unwrap_err();
            assert!(message.contains(said), "{text}: {message}");
            assert!(told.contains(help), "{text}: {told}");
        }
    }

    #[test]
    fn one_condition_implies_another() {
        for (premise, conclusion, implies) in [
            ("a > 3", "a > 0", true),
            ("a > 0", "a > 3", false),
            ("a = 3", "a >= 3", true),
            ("a < 3", "a != 3", true),
            ("a != 3", "a < 3", false),
            ("a > 0", "b > 0", false),
            ("a = battery", "a != online", true),
            ("a != online", "a = battery", false),
        ] {
            let read = |text| Condition::read(text).unwrap();
            assert_eq!(
                read(premise).implies(&read(conclusion)),
                implies,
                "{premise}, {conclusion}"
            );
        }
    }
}
