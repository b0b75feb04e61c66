//! Reads a list with times from a JSON answer: a tariff's prices, a forecast of the sun.
//!
//! Providers write such a list in three ways: as rows, as one column for each field, or as an
//! object whose keys are the times. The answer shows which it is, so nobody has to say.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};
use serde_json::{Map, Value};
use spot_model::Period;

/// Larger numbers are milliseconds: as seconds they would lie beyond the year 5000.
const SECONDS_AT_MOST: i64 = 100_000_000_000;
/// A smaller number is an hour or an index, and no Unix time of this century.
const SECONDS_AT_LEAST: i64 = 946_684_800;
/// How long the only entry of a list without ends lasts.
const SINGLE_ENTRY_LENGTH: SignedDuration = SignedDuration::from_hours(1);
/// The most fields that an error names.
const FIELDS_NAMED: usize = 8;

/// Where a list stands in an answer, and what its fields are called.
#[derive(Clone, Debug, PartialEq)]
pub struct ListFormat {
    /// JSON pointers; several lists, such as today's and tomorrow's, are joined.
    pub at: Vec<String>,
    /// Without it, the keys of an object are the times.
    pub start: Option<String>,
    /// Without it, an entry lasts until the next begins.
    pub end: Option<String>,
    /// Without it, the entry itself is the value.
    pub value: Option<String>,
    /// Never NaN.
    pub factor: f64,
}

impl Eq for ListFormat {}

/// Entries by their start.
type Entries = BTreeMap<Timestamp, Entry>;

#[derive(Clone, Copy)]
struct Entry {
    until: Option<Timestamp>,
    /// `None` if it is not known yet.
    value: Option<f64>,
}

impl ListFormat {
    /// The periods in `answers`, in order. Some of the lists may be missing or empty, because
    /// tomorrow's is published in the afternoon.
    pub(super) fn periods(&self, answers: &[Value]) -> Result<Vec<Period>, String> {
        let mut entries = Entries::new();
        let mut found = false;
        for answer in answers {
            for at in &self.at {
                let Some(list) = answer.pointer(at).filter(|list| !list.is_null()) else {
                    continue;
                };
                found = true;
                for (key, row) in self.rows(list, at)? {
                    self.add_entry(key, &row, &mut entries)?;
                }
            }
        }
        if !found {
            return Err(format!("there is nothing at `{}` in the response", self.at.join("`, `")));
        }

        let periods = to_periods(&entries);
        if periods.is_empty() {
            return Err("the list in the response is empty".into());
        }
        Ok(periods)
    }

    /// Each entry as one value, with its key if it has one.
    fn rows<'v>(&self, list: &'v Value, at: &str) -> Result<Vec<(Option<&'v str>, Value)>, String> {
        let fields = match list {
            Value::Array(rows) => return Ok(rows.iter().map(|row| (None, row.clone())).collect()),
            Value::Object(fields) => fields,
            _ => {
                return Err(format!(
                    "`{at}` leads to a single value in the response, not to a list"
                ));
            }
        };

        let Some(start) = &self.start else {
            return Ok(fields.iter().map(|(key, row)| (Some(key.as_str()), row.clone())).collect());
        };
        let Some(times) = fields.get(start).and_then(Value::as_array) else {
            return Err(format!("`{at}` leads to no list in the response{}", field_hint(list)));
        };
        Ok((0..times.len()).map(|index| (None, row_from_columns(fields, index))).collect())
    }

    fn add_entry(
        &self,
        key: Option<&str>,
        row: &Value,
        entries: &mut Entries,
    ) -> Result<(), String> {
        let field = |name: &str| {
            row.get(name)
                .or_else(|| row.pointer(&format!("/{name}")))
                .ok_or_else(|| format!("an entry of the list has no `{name}`{}", field_hint(row)))
        };

        let from = match (&self.start, key) {
            (Some(start), _) => time(field(start)?)?,
            (None, Some(key)) => time(&key.into())?,
            (None, None) => {
                return Err(format!(
                    "say by `start:` which field is an entry's time{}",
                    field_hint(row)
                ));
            }
        };

        let end = self.end.as_deref().map(field).transpose()?.filter(|end| !end.is_null());
        let until = end.map(time).transpose()?;
        if until.is_some_and(|until| until <= from) {
            return Err(format!("the entry of {from} does not end after its start"));
        }

        let value = number(self.value.as_deref().map_or(Ok(row), field)?)?
            .map(|value| rounded(value * self.factor))
            .filter(|value| value.is_finite());

        // Of several entries with the same start, the first with a value counts.
        let entry = Entry { until, value };
        let known = entries.entry(from).or_insert(entry);
        if known.value.is_none() {
            *known = entry;
        }
        Ok(())
    }
}

/// The row at `index` of a list that has one column for each field. A field that is no column is
/// left out, and a column that is too short gives `null`.
fn row_from_columns(columns: &Map<String, Value>, index: usize) -> Value {
    let mut row = Map::new();
    for (name, column) in columns {
        if let Some(cells) = column.as_array() {
            row.insert(name.clone(), cells.get(index).cloned().unwrap_or_default());
        }
    }
    Value::Object(row)
}

/// An entry ends when the next begins, at the latest; the last lasts as long as the one before it.
/// One without a value leaves a gap.
fn to_periods(entries: &Entries) -> Vec<Period> {
    let starts: Vec<Timestamp> = entries.keys().copied().collect();
    let last_entry_length = match starts[..] {
        [.., previous_start, last_start] => last_start.duration_since(previous_start),
        _ => SINGLE_ENTRY_LENGTH,
    };

    entries
        .iter()
        .enumerate()
        .filter_map(|(index, (from, entry))| {
            let until = [entry.until, starts.get(index + 1).copied()]
                .into_iter()
                .flatten()
                .min()
                .or_else(|| from.checked_add(last_entry_length).ok())?;
            Some(Period { from: *from, until, value: entry.value? })
        })
        .collect()
}

/// RFC 3339, or Unix time in seconds or milliseconds.
fn time(written: &Value) -> Result<Timestamp, String> {
    let text = written.as_str().map_or_else(|| written.to_string(), str::to_owned);
    let whole = text.strip_suffix(".0").unwrap_or(&text).parse::<i64>();
    let time = match whole {
        Ok(..SECONDS_AT_LEAST) => None,
        Ok(seconds @ ..SECONDS_AT_MOST) => Timestamp::from_second(seconds).ok(),
        Ok(milliseconds) => Timestamp::from_millisecond(milliseconds).ok(),
        Err(_) => match text.parse::<Timestamp>() {
            Ok(time) => Some(time),
            Err(_) if text.parse::<jiff::civil::DateTime>().is_ok() => {
                return Err(format!(
                    "the time `{}` names no zone; ask the source for UTC or Unix time",
                    brief(&text)
                ));
            }
            Err(_) => None,
        },
    };

    time.filter(spot_model::outside_time::is_plausible)
        .ok_or_else(|| format!("`{}` in the list is neither RFC 3339 nor Unix time", brief(&text)))
}

/// A number, also in quotes; `None` for one that is not known yet.
fn number(written: &Value) -> Result<Option<f64>, String> {
    match written {
        Value::Null => Ok(None),
        Value::Number(number) => Ok(number.as_f64()),
        Value::String(text) if super::is_no_value(text) => Ok(None),
        Value::String(text) => match text.trim().parse() {
            Ok(number) => Ok(Some(number)),
            Err(_) => Err(format!("`{}` in the list is not a number", brief(text))),
        },
        Value::Bool(_) | Value::Array(_) | Value::Object(_) => Err(format!(
            "say by `value:` which field of an entry is a number{}",
            field_hint(written)
        )),
    }
}

/// Six decimals, so that 87.3 times 0.001 is shown and compared as 0.0873. Adding zero turns -0
/// into 0.
fn rounded(value: f64) -> f64 {
    (value * 1e6).round() / 1e6 + 0.0
}

/// The fields of an object, as the end of an error.
fn field_hint(object: &Value) -> String {
    let keys: Vec<String> = object
        .as_object()
        .into_iter()
        .flat_map(|fields| fields.keys())
        .take(FIELDS_NAMED)
        .map(|key| brief(key))
        .collect();
    if keys.is_empty() { String::new() } else { format!("; it has `{}`", keys.join("`, `")) }
}

fn brief(text: &str) -> String {
    text.chars().filter(|c| !c.is_control()).take(super::LONGEST).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `fields` are start, end and value; a period is `from-until=value` in hours of 2027-01-04.
    fn read(body: &str, at: &[&str], fields: [&str; 3], factor: f64) -> Result<String, String> {
        let [start, end, value] = fields.map(|name| (!name.is_empty()).then(|| name.to_owned()));
        let at = at.iter().map(|at| (*at).to_owned()).collect();
        let list = ListFormat { at, start, end, value, factor };
        let periods = list.periods(&[serde_json::from_str(body).unwrap()])?;

        let hour = |at: Timestamp| (at.as_second() - 1_799_020_800) as f64 / 3_600.0;
        let shown = |period: &Period| {
            format!("{}-{}={}", hour(period.from), hour(period.until), period.value)
        };
        Ok(periods.iter().map(shown).collect::<Vec<_>>().join(" "))
    }

    #[test]
    fn rows_columns_and_keys_give_periods_in_order() {
        for (body, at, fields, factor, periods) in [
            (
                r#"[{"s": 1799024400000, "e": 1799028000000, "v": -4.1},
                    {"s": 1799020800000, "e": 1799022600000, "v": 87.3}]"#,
                &[""][..],
                ["s", "e", "v"],
                0.001,
                "0-0.5=0.0873 1-2=-0.0041",
            ),
            (
                r#"{"today": [{"s": "2027-01-04T01:00:00.000+01:00", "p": {"net": "0.2"}}],
                    "tomorrow": [{"s": "2027-01-04 00:15:00Z", "p": {"net": 0.3}}]}"#,
                &["/today", "/tomorrow", "/later"],
                ["s", "", "p/net"],
                1.0,
                "0-0.25=0.2 0.25-0.5=0.3",
            ),
            (
                r#"{"w": {"2027-01-04T08:00:00+00:00": 0, "1799053200": 450}}"#,
                &["/w"],
                ["", "", ""],
                -1.0,
                "8-9=0 9-10=-450",
            ),
            (
                r#"{"t": [1799020800, 1799024400, 1799028000], "v": [1, null, 3], "unit": "W"}"#,
                &[""],
                ["t", "", "v"],
                1.0,
                "0-1=1 2-3=3",
            ),
            // Entries that overlap, repeat each other, or have no end.
            (
                r#"[{"s": 1799020800, "e": 1799031600, "v": 1}, {"s": 1799020800, "e": null, "v": 9},
                    {"s": 1799024400, "e": null, "v": 2}]"#,
                &[""],
                ["s", "e", "v"],
                1.0,
                "0-1=1 1-2=2",
            ),
        ] {
            assert_eq!(read(body, at, fields, factor).as_deref(), Ok(periods), "{body}");
        }
    }

    #[test]
    fn a_list_that_cannot_be_read_says_what_to_change() {
        let rows = r#"{"d": [{"begin": 1799020800, "price": 3}], "n": 1}"#;
        for (body, at, fields, why) in [
            (rows, "/x", ["begin", "", "price"], "nothing at `/x`"),
            (rows, "/n", ["begin", "", "price"], "a single value"),
            (rows, "", ["begin", "", "price"], "no list in the response; it has `d`, `n`"),
            (rows, "/d", ["start", "", "price"], "no `start`; it has `begin`, `price`"),
            (rows, "/d", ["", "", "price"], "say by `start:`"),
            (rows, "/d", ["begin", "", ""], "say by `value:`"),
            (rows, "/d", ["price", "", "price"], "`3` in the list is neither"),
            (rows, "/d", ["begin", "begin", "price"], "does not end after its start"),
            (r#"{"2027-01-04 08:00:00": 1}"#, "", ["", "", ""], "names no zone"),
            (r#"{"1799020800": "dear"}"#, "", ["", "", ""], "`dear` in the list is not a number"),
            (r#"{"1799020800": "inf"}"#, "", ["", "", ""], "is empty"),
            ("[]", "", ["s", "", "v"], "is empty"),
        ] {
            let said = read(body, &[at], fields, 1.0).unwrap_err();
            assert!(said.contains(why), "{said}");
        }
    }
}
