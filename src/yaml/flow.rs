//! Writes a parsed value in one line again, so that a message can quote it for pasting.

use crate::yaml::{Node, Value};

/// Within brackets or braces, these end a value that has no quotes.
const FLOW_INDICATORS: &[char] = &[',', '[', ']', '{', '}'];

/// The value in YAML's flow style, without its comments.
pub fn in_one_line(node: &Node) -> String {
    match &node.value {
        Value::Scalar { text, plain: true } if !text.contains(FLOW_INDICATORS) => text.clone(),
        Value::Scalar { text, .. } => quoted(text),
        Value::List(items) => {
            let items: Vec<String> = items.iter().map(in_one_line).collect();
            format!("[{}]", items.join(", "))
        }
        Value::Map(entries) => {
            mapping(entries.iter().map(|entry| (entry.key.as_str(), in_one_line(&entry.node))))
        }
        Value::Refused => String::new(),
    }
}

/// A mapping of keys to values that are already written in one line.
pub fn mapping<'a>(entries: impl IntoIterator<Item = (&'a str, String)>) -> String {
    let entries: Vec<String> =
        entries.into_iter().map(|(key, value)| format!("{key}: {value}")).collect();
    if entries.is_empty() { "{}".to_owned() } else { format!("{{ {} }}", entries.join(", ")) }
}

fn quoted(text: &str) -> String {
    let escaped = text.replace('\\', r"\\").replace('"', "\\\"").replace('\n', r"\n");
    format!("\"{escaped}\"")
}
