//! Gives an old entry the form that today's types read.

use jiff::Timestamp;
use serde_json::{Map, Value, json};

/// The effects that no longer exist.
const DROPPED_EFFECTS: &[&str] = &["brought_up", "pause"];
/// The kinds of notes that the history shows only among the details.
const STEPS: &[&str] = &["guest_in_use", "host_wanted", "idle_peaks_learned", "sending_changed"];

type Fields = Map<String, Value>;

pub(super) fn upgraded(entry: Value) -> Value {
    let Value::Object(mut fields) = entry else { return entry };

    let kind = text(&fields, "entry");
    match kind.as_str() {
        "lease_granted" => end_of_pause_as_time(&mut fields),
        "host_came" => fill_in(&mut fields, "same_boot", json!(false)),
        "guest_moved" => fill_in(&mut fields, "beside", json!(0)),
        "guest_parked" => fill_in(&mut fields, "beside", json!([])),
        // The sentence of this entry says that anyway.
        "guest_back" if text(&fields, "why") == "it runs" => {
            fields.insert("why".into(), json!(""));
        }
        _ => keep_as_note(&kind, &mut fields),
    }

    if let Some(Value::Array(effects)) = fields.get_mut("effects") {
        effects.retain(|effect| DROPPED_EFFECTS.iter().all(|name| effect.get(name).is_none()));
    }
    Value::Object(fields)
}

/// A field as a sentence shows it.
fn text(fields: &Fields, key: &str) -> String {
    match fields.get(key) {
        Some(Value::String(text)) => text.clone(),
        Some(Value::Null) | None => String::new(),
        Some(other) => other.to_string(),
    }
}

fn fill_in(fields: &mut Fields, key: &str, value: Value) {
    fields.entry(key).or_insert(value);
}

/// The pause of `spot down` had the opening of the next window in its `because`.
fn end_of_pause_as_time(fields: &mut Fields) {
    if text(fields, "wants") == "rest"
        && let Ok(opens) = text(fields, "because").parse::<Timestamp>()
    {
        fields.insert("opens".into(), json!(opens));
        fields.insert("because".into(), Value::Null);
    }
}

/// Turns an entry of a kind that is no longer written into a note with its sentence. Its other
/// fields stay in the journal.
fn keep_as_note(kind: &str, fields: &mut Fields) {
    let field = |key: &str| text(fields, key);
    let time = |value: String| value.parse::<Timestamp>().map_or(value, |at| format!("{at:.0}"));
    let (host, guest) = (field("host"), format!("guest {}", field("guest")));

    let (who, sentence) = match kind {
        "lease_followed" => {
            let (from, to) = (field("from"), field("to"));
            let sentence = format!("{guest} now keeps {to} on instead of {from}");
            (to, sentence)
        }
        "guest_asked" => {
            let (by, until) = (field("by"), time(field("until")));
            (guest.clone(), format!("{by} needs {guest} on {host} until {until}"))
        }
        "guest_ask_over" => {
            (guest.clone(), format!("{guest} is no longer needed: {}", field("why")))
        }
        "guest_started_late" => (
            guest.clone(),
            format!("{guest} was started on {host}, which had no other reason to be on"),
        ),
        "guest_unlisted" => (
            guest.clone(),
            format!("{guest} is not listed: it was deleted, or spot's API token cannot see it"),
        ),
        "host_wanted" => (host.clone(), format!("{host} is in use ({})", field("because"))),
        "rest_in_vain" => (
            host.clone(),
            format!(
                "{host} stays on, and guests that were stopped for its power-off start again: {}",
                field("why")
            ),
        ),
        "guest_in_use" => (
            guest.clone(),
            format!(
                "{guest} is in use, and is not stopped while that lasts, until {} at the latest",
                time(field("until"))
            ),
        ),
        "idle_peaks_learned" => {
            let sentence = match fields.get("cpu_percent") {
                Some(Value::Null) | None => {
                    format!("{guest} no longer has short peaks of CPU usage around the clock")
                }
                Some(percent) => format!(
                    "{guest} has short peaks of up to {percent} % CPU around the clock, which no \
                     longer count as use"
                ),
            };
            (guest.clone(), sentence)
        }
        "sending_changed" => {
            let sentence = match fields.get("sending") {
                Some(Value::Null) | None => {
                    format!("the data that {guest} sends counts as a normal sign of use again")
                }
                Some(Value::String(_constant)) => {
                    format!("{guest} never stops sending data, so that no longer counts as use")
                }
                Some(_alone) => format!("{guest} counts as in use only because it sends data"),
            };
            (guest.clone(), sentence)
        }
        _ => return,
    };

    fields.insert("entry".into(), json!("note"));
    fields.insert("who".into(), json!(who));
    fields.insert("sentence".into(), json!(sentence));
    fields.insert("is_step".into(), json!(STEPS.contains(&kind)));
}
