//! Reads out of a remedy what its reader is to do.

use serde_json::{Value, json};
use spot_messages::Verb;

/// The commands of `spot` that change something, as events of a story.
pub fn commands(remedy: &str) -> Vec<Value> {
    let words: Vec<&str> = remedy
        .split(' ')
        .map(|word| word.trim_matches(['`', '.', ',', ';', '(', ')', '[', ']']))
        .collect();

    let command = |at: usize| match &words[at..] {
        ["spot", "up", "--guest", guest, ..] => Some(json!({ "up": guest })),
        ["spot", "learn", guest, ..] if guest.parse::<u32>().is_ok() => {
            Some(json!({ "learn": guest }))
        }
        ["spot", "up", host, "--for", length, ..] => Some(json!({ "up": host, "for": length })),
        ["spot", verb, host, ..] if Verb::ALL.iter().any(|known| known.cli_name() == *verb) => {
            Some(json!({ (*verb): host, "yes": true }))
        }
        _ => None,
    };
    (0..words.len()).filter_map(command).collect()
}

/// What stands in backticks and gives a value to a key.
pub fn policy_lines(remedy: &str) -> Vec<Value> {
    let quoted = remedy.split('`').skip(1).step_by(2).filter(|text| text.contains(": "));
    // A row with placeholders is not valid YAML yet.
    quoted.map(|text| serde_yaml::from_str(text).unwrap_or(Value::Null)).collect()
}

pub fn merge(base: &mut Value, over: &Value) {
    match (base, over) {
        (Value::Object(base), Value::Object(over)) => {
            for (key, value) in over {
                merge(base.entry(key.clone()).or_insert(Value::Null), value);
            }
            // `null` takes a key away.
            base.retain(|_, value| !value.is_null());
        }
        (base, over) => base.clone_from(over),
    }
}
