//! Notations as an editor checks them: patterns for single values, and definitions that the schema
//! refers to by name.

use serde_json::{Value, json};

use super::crontab::{MONTHS, SHORT, WEEKDAYS};
use super::zones::zone_names;

/// Definitions by name. Bundles replace the names of nodes, cards, guests and the like by these.
pub(super) fn definitions() -> Value {
    json!({
        "zone": {
            "description": "IANA time zone of the times in this file or policy.",
            "enum": zone_names(),
        },
        "host": {
            "type": "string",
            "description": "Name of a host under `hosts`, in this file or another.",
            "pattern": HOST,
        },
        "node": {"type": "string", "pattern": HOST},
        "mac": {"type": "string", "pattern": MAC, "not": {"pattern": "^[0:-]*$"}},
        "guest": text(),
        "tag": text(),
        "pool": text(),
        "storage": text(),
        "group": text(),
        "policy": {
            "type": "string",
            "minLength": 1,
            "maxLength": 64,
            "pattern": r"^[^\x00-\x1f]*\S[^\x00-\x1f]*$",
        },
        "signal": {"type": "string", "pattern": "^[A-Za-z0-9_-]+$"},
        "condition": {"type": "string", "pattern": CONDITION},
        "length": {
            "type": ["string", "integer"],
            "description": "A duration: `90s`, `10m`, `4h30m`, `2d`; or `0`.",
            "maximum": 0,
            "minimum": 0,
            "allOf": [{"pattern": r"^\s*[0-9]"}, {"pattern": duration()}],
        },
        "some_length": {
            "type": "string",
            "description": "A duration of at least a second: `90s`, `10m`, `4h30m`, `2d`.",
            "allOf": [{"$ref": "#/$defs/length"}, {"not": {"pattern": r"^[0a-z\s]*$"}}],
        },
        "cron": cron(),
        "window_end": window_end(),
    })
}

/// A reference to one of the definitions.
pub(super) fn defined(name: &str) -> Value {
    json!({"$ref": format!("#/$defs/{name}")})
}

/// A single item or a list of them.
pub(super) fn one_or_more(item: Value) -> Value {
    json!({"anyOf": [item, {"type": "array", "items": item, "minItems": 1}]})
}

pub(super) fn text() -> Value {
    json!({"type": "string", "minLength": 1, "pattern": r"\S"})
}

/// A schema with an additional rule.
pub(super) fn with(mut schema: Value, key: &str, rule: Value) -> Value {
    schema[key] = rule;
    schema
}

pub(super) const HOST: &str = "^[0-9A-Za-z][0-9A-Za-z_.-]{0,62}$";
/// A signal, followed by an ordering with a number, or by an equality with a word.
const CONDITION: &str =
    r"^\s*[0-9A-Za-z_-]+\s*([<>]=?\s*[-+.]?[0-9][0-9.eE+-]*|(=|==|!=)\s*[^\s<>=&|][^<>=&|]*)\s*$";
pub(super) const CREDENTIAL: &str = "^[0-9A-Za-z_-][0-9A-Za-z_.-]{0,63}$";
/// The first byte is even; odd ones are group addresses.
const MAC: &str = "^[0-9A-Fa-f][02468ACEace]([:-][0-9A-Fa-f]{2}){5}$";
pub(super) const SIZE: &str = r"^\s*[0-9]+(\.[0-9]{1,3})?\s*(B|[KMGT]|[KMGT]iB|[kKMGT]B)\s*$";
pub(super) const SHARE: &str = r"^\s*([0-8]?[0-9]|90)\s*%\s*$";
/// The same, but not zero.
pub(super) const SOME_SHARE: &str = r"^\s*0*([1-9][0-9]?|100)\s*%\s*$";
/// The share at which a host counts as full.
pub(super) const FULL_SHARE: &str = r"^\s*0*([2-8][0-9]|9[0-5])\s*%\s*$";
pub(super) const BANDWIDTH: &str =
    r"^\s*[0-9]+(\.[0-9]{1,3})?\s*(B|[KMGT]|[KMGT]iB|[kKMGT]B|[kKMG]bit)\s*/s\s*$";
pub(super) const ADDRESS: &str = r"^((25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])(\.|$)){4}$";

/// Each unit at most once, larger ones first.
fn duration() -> String {
    let units = ["w|weeks?", "d|days?", "h|hours?", "m|min|minutes?", "s|sec|seconds?"];
    let parts: String = units.iter().map(|unit| format!(r"([0-9]+\s*({unit})\s*)?")).collect();
    format!(r"^\s*{parts}$")
}

/// Five fields, or six with the seconds first. At most one of the two day fields may be restricted.
fn cron() -> Value {
    let months = names(&MONTHS);
    let weekdays = names(&WEEKDAYS);

    // `or` is what else may follow a number.
    let field_with = |number: &str, or: &str| {
        let part = format!(r"(\*(/[0-9]{{1,2}})?|({number})(-({number})(/[0-9]{{1,2}})?{or})?)");
        format!("{part}(,{part})*")
    };
    let field = |number: &str| field_with(number, "");
    let minute = field("[0-5]?[0-9]");
    let hour = field("[01]?[0-9]|2[0-3]");
    let day = field("0?[1-9]|[12][0-9]|3[01]");
    let month = field(&format!("0?[1-9]|1[0-2]|{months}"));
    let weekday = field_with(&format!("0?[0-7]|{weekdays}"), "|#[1-5Ll]");
    let any = r"[*?]";

    let clock = r"([01]?[0-9]|2[0-3])(:[0-5]?[0-9]){1,2}|24:00(:00)?";
    let half = r"(0?[1-9]|1[0-2])(:[0-5]?[0-9]){0,2}\s*[AaPp][Mm]";
    let once = format!(r"^\s*(19|2[0-9])[0-9]{{2}}-{DAY}(T|,? +)({clock}|{half})\s*$");

    let date = event_days();
    let time = format!("{}:{}", event_field("[01]?[0-9]|2[0-3]"), event_field("[0-5]?[0-9]"));
    let half_to_the_minute = r"(0?[1-9]|1[0-2])(:[0-5]?[0-9](:00)?)?\s*[AaPp][Mm]";
    let event = format!(r"^\s*(({date})\s+)?({time}(:00)?|{half_to_the_minute})\s*$");

    let whole = |day: &str, weekday: &str| {
        json!({"pattern":
            format!(r"^\s*({minute}\s+)?{minute}\s+{hour}\s+{day}\s+{month}\s+{weekday}\s*$")})
    };
    json!({
        "type": "string",
        "description": "Five fields as in crontab, `minute hour day-of-month month day-of-week`, \
                        such as `0 8 * * Mon-Fri`; or six with the seconds first. Set the day of \
                        the month or the day of the week, not both. `Sat#1` is the first \
                        Saturday of a month, `Fri#L` the last Friday. Or one date with its time: \
                        `2036-12-24 18:00`. Or days and a time as in PVE's jobs: `Mon-Fri 07:30`, \
                        or `*-*-1 08:00` for the first of each month.",
        "anyOf": [whole(any, &weekday), whole(&day, any), {"pattern": once}, {"pattern": event}],
    })
}

/// What `to` takes: all that `from` does, and `24:00` in a calendar event.
fn window_end() -> Value {
    let end_of_day = format!(r"^\s*(({})\s+)?24:00(:00)?\s*$", event_days());
    json!({"type": "string", "anyOf": [defined("cron"), {"pattern": end_of_day}]})
}

/// These names, in full or abbreviated, in any case.
fn names(full: &[&str]) -> String {
    let any_case = |letter: char| format!("[{}{letter}]", letter.to_ascii_uppercase());
    let word = |name: &&str| {
        let (short, rest) = name.split_at(SHORT);
        let [short, rest] =
            [short, rest].map(|part| part.chars().map(any_case).collect::<String>());
        format!("{short}({rest})?")
    };
    full.iter().map(word).collect::<Vec<_>>().join("|")
}

/// What stands before the time in a calendar event: `Mon-Fri` or `*-*-1`.
fn event_days() -> String {
    let weekdays = names(&WEEKDAYS);
    let days = format!(r"({weekdays})((-|\.\.)({weekdays})|#[1-5Ll])?");
    let month = event_field("0?[1-9]|1[0-2]");
    let day = event_field("0?[1-9]|[12][0-9]|3[01]");
    format!(r"{days}(,{days})*(\s+\*-{month}-\*)?|\*-({month}-)?{day}")
}

fn event_field(number: &str) -> String {
    let part = format!(r"((\*|{number})(/[0-9]{{1,2}})?|({number})\.\.({number}))");
    format!("{part}(,{part})*")
}

/// Month and day.
const DAY: &str = "((0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|(0[469]|11)-(0[1-9]|[12][0-9]|30)|\
                   02-(0[1-9]|[12][0-9]))";

/// A date or a range of dates, both ends with a year or both without.
pub(super) fn dates() -> String {
    let dated = format!("[0-9]{{4}}-{DAY}");
    format!(r"^\s*({dated}(\s*\.\.\s*{dated})?|{DAY}(\s*\.\.\s*{DAY})?)\s*$")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::crontab::Crontab;

    #[test]
    fn the_schema_and_the_parser_take_a_recurring_24_00_only_as_an_end() {
        let validator = |name| {
            jsonschema::draft202012::new(&with(defined(name), "$defs", definitions())).unwrap()
        };
        let (start, end) = (validator("cron"), validator("window_end"));
        for (text, starts, ends) in [
            ("24:00", false, true),
            ("Sat,Sun 24:00", false, true),
            ("*-*-1 24:00:00", false, true),
            ("2026-12-31 24:00", true, true),
            ("Sat 23:00", true, true),
            ("24:01", false, false),
            ("0 24 * * *", false, false),
        ] {
            let parsed = (Crontab::start_of_window(text), Crontab::end_of_window(text));
            assert_eq!((parsed.0.is_ok(), parsed.1.is_ok()), (starts, ends), "{text}");
            let value = json!(text);
            assert_eq!((start.is_valid(&value), end.is_valid(&value)), (starts, ends), "{text}");
        }
    }

    #[test]
    fn the_schema_and_the_parser_agree_on_dates_and_places_in_a_month() {
        let validator = jsonschema::draft202012::new(&cron()).unwrap();
        for (text, fits) in [
            ("0 9 * * Sat#1", true),
            ("0 9 ? 3-10 Mon,friday#l,7#5", true),
            ("0 9 * * Sat#6", false),
            ("0 9 * * Mon-Fri#1", false),
            ("0 9 1-7 * Sat#1", false),
            ("0 9 * Jan#1 *", false),
            ("2026-12-24 18:00", true),
            ("2026-12-24T18:00:30", true),
            ("2026-12-24 6:30 pm", true),
            ("2026-12-31 24:00", true),
            ("Mon-Fri 07:30", true),
            ("mon..wed,Sat#1 7:30", true),
            ("22:00", true),
            ("Mon-Thu 9am", true),
            ("6:30 PM", true),
            ("Mon-Thu 13pm", false),
            ("Mon Wed 07:30", false),
            ("Mon-Fri", false),
            ("2026-12-24", false),
            ("2026-12-24 24:30", false),
            ("2026-11-31 18:00", false),
            ("2026-12-24T18:00Z", false),
        ] {
            assert_eq!(validator.is_valid(&json!(text)), fits, "{text}");
            assert_eq!(text.parse::<Crontab>().is_ok(), fits, "{text}");
        }
    }
}
