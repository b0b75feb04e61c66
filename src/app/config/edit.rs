//! Changes one value of `spot.yaml`, and leaves every other value and every comment as it is.

use std::path::Path;

use anyhow::Context;
use spot_yaml::yaml::{Entry, Node, Value, tree};

use super::{Config, Secrets, describe};

/// The text of the file at `path`, as `spot` reads it.
pub fn read(path: &Path) -> anyhow::Result<String> {
    super::text_of(path).map_err(anyhow::Error::msg)
}

/// `text` with `value`, which is YAML on one line, at `path`. Missing keys are added.
pub fn set(text: &str, path: &[&str], value: &str) -> anyhow::Result<String> {
    let root = root_of(text)?;

    let mut map = &root;
    for (depth, key) in path.iter().enumerate() {
        let Some(entry) = entries(map, key)?.iter().find(|entry| entry.key == *key) else {
            return with_entry(text, map, &path[depth..], value);
        };
        if depth + 1 == path.len() {
            let start = entry.key_span.end;
            let end = end_of(text, &entry.node);
            return Ok(format!("{}: {value}{}", &text[..start], &text[end..]));
        }
        map = &entry.node;
    }
    anyhow::bail!("no key is named")
}

/// `text` with `item` first in the list of the top-level `key`.
pub fn push(text: &str, key: &str, item: &str) -> anyhow::Result<String> {
    let root = root_of(text)?;
    let list = entries(&root, key)?.iter().find(|entry| entry.key == key);
    let first = list.and_then(|entry| match &entry.node.value {
        Value::List(items) => Some((&entry.node, items.first()?)),
        Value::Map(_) | Value::Scalar { .. } | Value::Refused => None,
    });
    let Some((list, first)) = first else {
        let is_empty =
            |entry: &Entry| matches!(entry.node.value, Value::List(_)) || entry.node.is_nothing();
        anyhow::ensure!(
            list.is_none_or(is_empty),
            "`{key}` of spot.yaml is not a list; add `{item}` yourself"
        );
        return set(text, &[key], &format!("[{item}]"));
    };

    let start = first.span.start;
    let (at, new) = if is_flow(text, list) {
        (start, format!("{item}, "))
    } else {
        let dash = text[..start].rfind('-').context("an item of a list begins with `-`")?;
        (dash, format!("- {item}\n{}", indent_at(text, dash)))
    };
    Ok(format!("{}{new}{}", &text[..at], &text[at..]))
}

/// Refuses a `text` with which the service could not run in place of the file at `path`.
pub fn validate(path: &Path, text: &str) -> anyhow::Result<()> {
    Config::parse(path, text, Secrets::Skip).map(drop).map_err(|faults| {
        let faults: Vec<String> = faults.iter().map(|fault| describe(path, fault)).collect();
        anyhow::anyhow!(
            "the change is not made, because it would be an error: {}",
            faults.join("; ")
        )
    })
}

fn root_of(text: &str) -> anyhow::Result<Node> {
    let tree = tree(text);
    let root = if tree.broken.is_empty() { tree.root } else { None };
    root.context("spot.yaml is not valid YAML")
}

fn entries<'a>(map: &'a Node, key: &str) -> anyhow::Result<&'a [Entry]> {
    match &map.value {
        Value::Map(entries) => Ok(entries),
        Value::List(_) | Value::Scalar { .. } | Value::Refused => {
            anyhow::bail!("spot.yaml has no mapping for `{key}`; write that key yourself")
        }
    }
}

/// `text` with a new last entry in `map`.
fn with_entry(text: &str, map: &Node, path: &[&str], value: &str) -> anyhow::Result<String> {
    let last = entries(map, path[0])?.last().context("spot.yaml has an empty mapping")?;
    let end = end_of(text, &last.node);
    if is_flow(text, map) {
        let nest = |inner: String, key: &&str| format!("{{ {key}: {inner} }}");
        let value = path[1..].iter().rev().fold(value.to_owned(), nest);
        return Ok(format!("{}, {}: {value}{}", &text[..end], path[0], &text[end..]));
    }

    let indent = indent_at(text, last.key_span.start);
    // A top-level key goes behind the comments at the end, as a paragraph of its own.
    let (at, gap) = if indent.is_empty() {
        (text.trim_end().len(), "\n")
    } else {
        (text[end..].find(['\r', '\n']).map_or(text.len(), |rest| end + rest), "")
    };

    let keys: String = path
        .iter()
        .enumerate()
        .map(|(depth, key)| format!("\n{indent}{}{key}:", "  ".repeat(depth)))
        .collect();
    Ok(format!("{}{gap}{keys} {value}{}", &text[..at], &text[at..]))
}

/// Whether a list or a mapping is written in brackets.
fn is_flow(text: &str, node: &Node) -> bool {
    // A list whose dashes are not indented begins at its first item, which may have brackets.
    let begins_at_an_item = matches!(&node.value, Value::List(items)
        if items.first().is_some_and(|item| item.span.start == node.span.start));
    text[node.span.start..].starts_with(['{', '[']) && !begins_at_an_item
}

/// The end of a node's own text, without the comments that follow it.
fn end_of(text: &str, node: &Node) -> usize {
    let last = match &node.value {
        Value::Map(entries) => entries.last().map(|entry| &entry.node),
        Value::List(items) => items.last(),
        Value::Scalar { .. } | Value::Refused => None,
    };

    let start = node.span.start;
    if is_flow(text, node) {
        return end_of_brackets(text, last.map_or(start + 1, |last| end_of(text, last)));
    }

    match (last, text[start..].chars().next()) {
        (Some(last), _) => end_of(text, last),
        // The parser's span of a quoted value includes the comment after it.
        (None, Some(quote @ ('"' | '\''))) => end_of_quotes(text, start, quote),
        (None, _) => node.span.end,
    }
}

/// The position after the first closing bracket at or after `from`, outside comments.
fn end_of_brackets(text: &str, from: usize) -> usize {
    let mut in_comment = false;
    let closing = text[from..].find(|c| {
        in_comment = c == '#' || (in_comment && c != '\n');
        !in_comment && matches!(c, ']' | '}')
    });
    closing.map_or(text.len(), |at| from + at + 1)
}

/// The end of the value whose opening `quote` stands at `start`.
fn end_of_quotes(text: &str, start: usize, quote: char) -> usize {
    let mut chars = text[start..].char_indices().skip(1).peekable();
    while let Some((at, c)) = chars.next() {
        let is_doubled = c == '\'' && chars.peek().is_some_and(|(_, next)| *next == '\'');
        // Double quotes escape by a backslash, single quotes by doubling the quote.
        let is_escape = if quote == '"' { c == '\\' } else { is_doubled };
        if is_escape {
            chars.next();
        } else if c == quote {
            return start + at + 1;
        }
    }
    text.len()
}

/// Spaces up to the column of `at`.
fn indent_at(text: &str, at: usize) -> String {
    " ".repeat(text[..at].chars().rev().take_while(|c| *c != '\n').count())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_is_set_in_every_notation_and_comments_stay() {
        for (before, after) in [
            ("page:\n  url: old  # mine\n", "page:\n  url: new  # mine\n"),
            ("page:\n  url: 'old' # für\nb: 1\n", "page:\n  url: new # für\nb: 1\n"),
            ("# ä\npage: { url: \"old\" } # c\n", "# ä\npage: { url: new } # c\n"),
            ("page:\n  url: 'it''s # ]' # c\n", "page:\n  url: new # c\n"),
            ("page:\n  url: [\"a\\\"\", # ]\n    ] # c\n", "page:\n  url: new # c\n"),
            ("page:\n  url: { file: a } # c\n", "page:\n  url: new # c\n"),
            ("page:\n  url:\n    file: a\n# c\nb: 1\n", "page:\n  url: new\n# c\nb: 1\n"),
            ("page: { a: [1] } # c\n", "page: { a: [1], url: new } # c\n"),
            ("page:\n    a: 1 # c\n# d\nb: 1", "page:\n    a: 1 # c\n    url: new\n# d\nb: 1"),
            ("page:\n  a:\n  - [1]\nb: [2]\n", "page:\n  a:\n  - [1]\n  url: new\nb: [2]\n"),
            ("b: 1\n# d\n", "b: 1\n# d\n\npage:\n  url: new\n"),
        ] {
            assert_eq!(set(before, &["page", "url"], "new").unwrap(), after);
        }
        assert!(set("page: 8010\n", &["page", "url"], "new").is_err());
    }

    #[test]
    fn an_item_joins_a_list_in_every_notation() {
        for (before, after) in [
            ("b: 1\n", "b: 1\n\nn: [new]\n"),
            ("n: [] # c\n", "n: [new] # c\n"),
            ("n: [{ a: 1 }]\n", "n: [new, { a: 1 }]\n"),
            ("n:\n  # c\n  - a: 1\n    b: 2\n", "n:\n  # c\n  - new\n  - a: 1\n    b: 2\n"),
            ("n:\n- { a: 1 }\n", "n:\n- new\n- { a: 1 }\n"),
        ] {
            assert_eq!(push(before, "n", "new").unwrap(), after);
        }
        assert!(push("n: { a: 1 }\n", "n", "new").is_err());
    }
}
