//! Writes YAML in one line: for the files that `spot` writes, and for messages that quote a value.

use std::fmt::Display;

use crate::yaml::{Node, Value};

/// Within brackets or braces, these end a value that has no quotes.
const FLOW_INDICATORS: &[char] = &[',', '[', ']', '{', '}'];

/// The value in YAML's flow style, without its comments.
pub fn in_one_line(node: &Node) -> String {
    match &node.value {
        Value::Scalar { text, plain: true }
            if !text.contains(FLOW_INDICATORS) && !text.contains(is_invisible) =>
        {
            text.clone()
        }
        Value::Scalar { text, .. } => quoted(text),
        Value::List(items) => list(items.iter().map(in_one_line)),
        Value::Map(entries) => {
            mapping(entries.iter().map(|entry| (entry.key.as_str(), in_one_line(&entry.node))))
        }
        Value::Refused => String::new(),
    }
}

/// A list of values that are already written in one line.
pub fn list(items: impl IntoIterator<Item = String>) -> String {
    format!("[{}]", items.into_iter().collect::<Vec<_>>().join(", "))
}

/// A mapping of keys to values that are already written in one line.
pub fn mapping(entries: impl IntoIterator<Item = (impl Display, String)>) -> String {
    let entries: Vec<String> =
        entries.into_iter().map(|(key, value)| format!("{key}: {value}")).collect();
    if entries.is_empty() { "{}".to_owned() } else { format!("{{ {} }}", entries.join(", ")) }
}

/// Any text, in double quotes.
pub fn quoted(text: &str) -> String {
    let escaped: String = text
        .chars()
        .map(|c| match c {
            '\\' | '"' => format!("\\{c}"),
            _ if is_invisible(c) => format!("\\u{:04x}", u32::from(c)),
            _ => c.to_string(),
        })
        .collect();
    format!("\"{escaped}\"")
}

/// Such a character would break the line, or be lost when it is copied from a screen.
fn is_invisible(c: char) -> bool {
    c.is_control() || (c.is_whitespace() && c != ' ')
}
