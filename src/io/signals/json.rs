//! Parses the JSON of a signal within a limit of memory.
//!
//! A parsed document can be a hundred times as large as its text. So the levels that the query
//! cannot reach are left out, and the size of the rest is estimated before it is parsed.

use serde::de::IgnoredAny;
use serde_json::Value;
use serde_json_path::JsonPath;

/// The most memory that a parsed answer may take.
const LARGEST_TREE_BYTES: usize = 32 << 20;
/// What `serde_json` allocates for a key or a value, and for an object that is not empty.
const ITEM_BYTES: usize = 64;
const OBJECT_BYTES: usize = 640;

pub(super) const ALL_LEVELS: usize = usize::MAX;

/// The number of matches of `path`.
pub(super) fn count(body: &str, path: &JsonPath) -> Result<usize, String> {
    Ok(path.query(&parse(body, levels_read_by(path))?).len())
}

/// How many levels of a document `path` can reach at most. Each step down is written with a dot or
/// a bracket.
fn levels_read_by(path: &JsonPath) -> usize {
    let text = path.to_string();
    let may_compare_trees = text.contains('=') && text.matches(['@', '$']).count() > 2;
    if text.contains("..") || text.contains('(') || may_compare_trees {
        ALL_LEVELS
    } else {
        text.matches(['.', '[']).count()
    }
}

/// The document, in which the lists and objects below the first `levels` are empty.
pub(super) fn parse(body: &str, levels: usize) -> Result<Value, String> {
    let invalid = |why| format!("the response is not valid JSON: {why}");
    serde_json::from_str::<IgnoredAny>(body).map_err(invalid)?;
    let kept = upper_levels(body, levels).ok_or_else(|| {
        format!(
            "the response has too many items to be read in {} MiB of memory; ask the source for fewer",
            LARGEST_TREE_BYTES >> 20
        )
    })?;
    serde_json::from_slice(&kept).map_err(invalid)
}

/// The text of the first `levels` of valid JSON; `None` if it would take too much memory.
fn upper_levels(json: &str, levels: usize) -> Option<Vec<u8>> {
    let mut kept = Vec::new();
    let mut tree_bytes = 0;
    let mut depth = 0;
    let mut in_string = false;
    let mut is_escaped = false;

    for byte in json.bytes() {
        let mut level = depth;
        let mut cost = 1;
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' => is_escaped = true,
            b'"' => in_string = !in_string,
            _ if in_string => {}
            b'{' | b'[' => {
                depth += 1;
                if depth <= levels {
                    cost = if byte == b'{' { OBJECT_BYTES } else { 2 * ITEM_BYTES };
                }
            }
            b'}' | b']' => {
                depth -= 1;
                level = depth;
            }
            b',' | b':' => cost = ITEM_BYTES,
            _ => {}
        }

        if level <= levels {
            kept.push(byte);
            tree_bytes += cost;
        }
        if tree_bytes > LARGEST_TREE_BYTES {
            return None;
        }
    }

    Some(kept)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_count_is_the_same_as_in_the_whole_document() {
        let body = r#"[{"a": {"b": [1, {"c": [[2]]}]}, "d": {"b": [1, {"c": [[3]]}]}, "s": "]\"{\\"},
                       {"a": {"b": []}, "d": {"b": []}}, [[[1]]]]"#;
        let whole: Value = serde_json::from_str(body).unwrap();
        let paths = "$ $.* $.*.*.* $[*].a.b[1].c $[0]['a']['b'][:] $..c $..* $[?@.s] $[?!@.a.b[0]] \
                     $[?@.a.b[1].c[0][0]==2] $[?@['a']['b'][0]>0] $[?@.a==@.d] $[?@==$[0]] \
                     $[?@[?@.b[0]]] $[?@[0][0][0]==1]";

        for text in paths.split(' ') {
            let path = JsonPath::parse(text).unwrap();
            assert_eq!(count(body, &path), Ok(path.query(&whole).len()), "{text} as {path}");
        }
    }

    #[test]
    fn very_many_items_are_refused_only_if_the_path_reaches_them() {
        let items = format!("[{}]", vec![r#"{"a":1}"#; 100_000].join(","));
        let count = |body: &str, path| count(body, &JsonPath::parse(path).unwrap());
        assert!(count(&items, "$[?@.a]").unwrap_err().contains("too many items"));
        assert_eq!(count(&items, "$[*]"), Ok(100_000));

        let sessions = format!(r#"[{{"NowPlayingItem": {{}}, "NowPlayingQueue": {items}}}, {{}}]"#);
        assert_eq!(count(&sessions, "$[?@.NowPlayingItem]"), Ok(1));
    }
}
