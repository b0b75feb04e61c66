//! The key `price`: what a kilowatt-hour costs, as a number or as the name of a signal.

use std::collections::BTreeMap;

use spot_planner::status::Price;
use spot_policy::scalars;

use super::{ConfigReader, LONGEST_CURRENCY, Located, Value};
use crate::config::keys;

const AMOUNT_HELP: &str = "write a number such as 0.32, or the name of a signal";

enum Amount {
    /// Up to six decimals, as on bills.
    Millionths(u64),
    Signal(String),
}

impl ConfigReader<'_> {
    /// The price, and the signal that supplies its amount, if one does. The amount is 0 then.
    pub(super) fn price<S>(
        &mut self,
        at: &Located<'_>,
        signals: &BTreeMap<String, S>,
    ) -> Option<(Price, Option<String>)> {
        let (amount, currency) = self.amount_and_currency(at, signals)?;
        Some(match amount {
            Amount::Millionths(per_kwh_millionths) => {
                (Price { per_kwh_millionths, currency }, None)
            }
            Amount::Signal(name) => (Price { per_kwh_millionths: 0, currency }, Some(name)),
        })
    }

    /// Reads `0.32 EUR`, or `{ per_kwh: 0.32, currency: EUR }`.
    fn amount_and_currency<S>(
        &mut self,
        at: &Located<'_>,
        signals: &BTreeMap<String, S>,
    ) -> Option<(Amount, String)> {
        if let Value::Scalar { .. } = at.node.value {
            return self.value(at, AMOUNT_HELP, |text| {
                let (amount, currency) = text.split_once(' ').unwrap_or((text, ""));
                parse_amount(amount, signals).zip(parse_currency(currency.trim()))
            });
        }

        let entries = self.entries(at, &keys::PRICE)?;
        let missing = "`price` needs both keys: write `price: { per_kwh: 0.32, currency: EUR }`";
        let (Some(per_kwh), Some(currency)) = (entries.get("per_kwh"), entries.get("currency"))
        else {
            return self.fault(at, missing);
        };

        let amount = self.value(per_kwh, AMOUNT_HELP, |text| parse_amount(text, signals))?;
        let currency =
            self.value(currency, "write a short word such as EUR or €", parse_currency)?;
        Some((amount, currency))
    }
}

fn parse_amount<S>(text: &str, signals: &BTreeMap<String, S>) -> Option<Amount> {
    if signals.contains_key(text) {
        return Some(Amount::Signal(text.to_owned()));
    }
    millionths(text).map(Amount::Millionths)
}

fn parse_currency(text: &str) -> Option<String> {
    let is_short = text.chars().count() <= LONGEST_CURRENCY;
    let has_digit = text.chars().any(|c| c.is_ascii_digit());
    (is_short && !has_digit).then(|| text.to_owned())
}

/// Converts `0.3215` to 321500; `None` unless it is a plain decimal number below a million.
fn millionths(text: &str) -> Option<u64> {
    let text = scalars::decimal(text)?;
    let (whole, places) = text.split_once('.').unwrap_or((&text, "0"));
    let digits =
        |text: &str| (1..=6).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_digit());
    if !digits(whole) || !digits(places) {
        return None;
    }
    let padded = format!("{places:0<6}");
    Some(whole.parse::<u64>().ok()? * 1_000_000 + padded.parse::<u64>().ok()?)
}
