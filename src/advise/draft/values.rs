//! The values of a draft: read as the policy's own reader sees them, and written on one line.

use serde_yaml::Value;
use serde_yaml::value::{Tag, TaggedValue};
use spot_yaml::flow::{list, mapping, quoted};
use spot_yaml::yaml::{self, Node};

/// In a policy every single value is text, and its key says what it means. So `1.30` must not
/// become the number 1.3. Such a value gets a tag, which makes [`flow`] write it as it was.
pub fn as_written(node: &Node) -> Value {
    if node.is_nothing() {
        return Value::Null;
    }

    match &node.value {
        yaml::Value::Scalar { text, plain: true } => match serde_yaml::from_str(text) {
            Ok(typed @ (Value::Bool(_) | Value::Number(_))) if flow(&typed) == *text => typed,
            Ok(Value::Bool(_) | Value::Number(_)) => {
                let tagged = TaggedValue { tag: Tag::new("plain"), value: text.as_str().into() };
                Value::Tagged(Box::new(tagged))
            }
            _ => text.as_str().into(),
        },
        yaml::Value::Scalar { text, plain: false } => text.as_str().into(),
        yaml::Value::List(items) => items.iter().map(as_written).collect(),
        yaml::Value::Map(entries) => {
            let pairs =
                entries.iter().map(|entry| (entry.key.as_str().into(), as_written(&entry.node)));
            Value::Mapping(pairs.collect())
        }
        yaml::Value::Refused => Value::Null,
    }
}

/// A name, which may look like a number.
pub fn name(value: &Value) -> String {
    value.as_str().map_or_else(|| flow(value), str::to_owned)
}

/// A list, or a single value that stands for one.
pub fn items(value: &Value) -> Vec<Value> {
    value.as_sequence().cloned().unwrap_or_else(|| vec![value.clone()])
}

/// A value on one line. `serde_yaml` writes only the block style, in which a rule takes six lines.
pub fn flow(value: &Value) -> String {
    match value {
        Value::Null => "null".into(),
        Value::Bool(flag) => flag.to_string(),
        Value::Number(number) => number.to_string(),
        Value::String(text) => {
            let is_word = text.bytes().all(|b| b.is_ascii_alphanumeric() || b"_-/% ".contains(&b));
            let stays_text =
                is_word && serde_yaml::from_str(text).is_ok_and(|parsed: Value| parsed == *value);
            if stays_text { text.clone() } else { quoted(text) }
        }
        Value::Sequence(all) => list(all.iter().map(flow)),
        Value::Mapping(keys) => mapping(keys.iter().map(|(key, value)| (flow(key), flow(value)))),
        Value::Tagged(tagged) => name(&tagged.value),
    }
}
