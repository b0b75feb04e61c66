//! The macros that fill in a row of a table: `cause!("off", command)`.
//!
//! The compiler checks each call: the row exists, and the call names exactly its placeholders. A
//! value has the name of its placeholder (`host`), or is given one (`host = &one.host`).
//!
//! **Does not know:** the rows.

use std::fmt::Display;

use super::Row;

/// A row with its values, or only its sentence.
#[macro_export]
macro_rules! filled {
    ($part:ident, $rows:ident, $name:literal $(, $field:ident $(= $value:expr)?)* $(,)?) => {{
        const ROW: $crate::Row = $crate::sentence::$part(
            $crate::$rows,
            $name,
            &[$(stringify!($field)),*],
        );
        $crate::fill(
            ROW,
            &[$((stringify!($field), &$crate::value!($field $($value)?))),*],
        )
    }};
}

/// The code, the sentence and the remedy of a row: `row!(QUORUM, "two-node")`.
#[macro_export]
macro_rules! row {
    ($($row:tt)*) => { $crate::filled!(whole, $($row)*) };
}

/// A sentence and its remedy: `advice!(NOTICES, "missing", host)`.
#[macro_export]
macro_rules! advice {
    ($($row:tt)*) => {{
        let (_, sentence, remedy) = $crate::row!($($row)*);
        (sentence, remedy)
    }};
}

/// The code and the sentence of a row: `coded!(REASONS, "ahead", policy)`.
#[macro_export]
macro_rules! coded {
    ($($row:tt)*) => {{
        let (code, sentence, _) = $crate::filled!(sentence, $($row)*);
        (code, sentence)
    }};
}

/// A sentence: `phrase!(PAGE, "stopping")`.
#[macro_export]
macro_rules! phrase {
    ($($row:tt)*) => { $crate::filled!(sentence, $($row)*).1 };
}

/// A part of a sentence: why something waits, stays or failed, or its remedy.
#[macro_export]
macro_rules! cause {
    ($($row:tt)*) => { $crate::phrase!(CAUSES, $($row)*) };
}

/// Why a host is on or off.
#[macro_export]
macro_rules! reason {
    ($($row:tt)*) => { $crate::phrase!(REASONS, $($row)*) };
}

/// An entry of the journal.
#[macro_export]
macro_rules! entry {
    ($($row:tt)*) => { $crate::phrase!(JOURNAL, $($row)*) };
}

/// The answer to a request.
#[macro_export]
macro_rules! reply {
    ($($row:tt)*) => { $crate::phrase!(REPLIES, $($row)*) };
}

#[macro_export]
macro_rules! value {
    ($name:ident) => {
        $name
    };
    ($name:ident $value:expr) => {
        $value
    };
}

/// The row of that name, if its placeholders are exactly `fields`.
pub const fn whole(rows: &[Row], name: &str, fields: &[&str]) -> Row {
    checked(find(rows, name), fields)
}

/// The same without its remedy.
pub const fn sentence(rows: &[Row], name: &str, fields: &[&str]) -> Row {
    let (code, sentence, _) = find(rows, name);
    checked((code, sentence, ""), fields)
}

const fn find(rows: &[Row], name: &str) -> Row {
    let mut at = 0;
    while at < rows.len() {
        let known = rows[at].0;
        if same(known.as_bytes(), 0, known.len(), name) {
            return rows[at];
        }
        at += 1;
    }
    panic!("no sentence of this table has this name")
}

const fn checked(row: Row, fields: &[&str]) -> Row {
    let mut at = 0;
    while at < fields.len() {
        let used = names(row.1, fields[at]) || names(row.2, fields[at]);
        assert!(used, "the sentence has no placeholder for one of these values");
        at += 1;
    }
    let filled = given(row.1, fields) && given(row.2, fields);
    assert!(filled, "a placeholder of the sentence has no value");
    row
}

/// Whether all placeholders of `text` are among `fields`.
const fn given(text: &str, fields: &[&str]) -> bool {
    let mut at = 0;
    while let Some((from, to)) = placeholder(text.as_bytes(), at) {
        let mut field = 0;
        while field < fields.len() && !same(text.as_bytes(), from, to, fields[field]) {
            field += 1;
        }
        if field == fields.len() {
            return false;
        }
        at = to;
    }
    true
}

/// Whether `text` has the placeholder `field`.
const fn names(text: &str, field: &str) -> bool {
    let mut at = 0;
    while let Some((from, to)) = placeholder(text.as_bytes(), at) {
        if same(text.as_bytes(), from, to, field) {
            return true;
        }
        at = to;
    }
    false
}

/// Whether `text` has `word` from there to there.
const fn same(text: &[u8], from: usize, to: usize, word: &str) -> bool {
    let (word, mut at) = (word.as_bytes(), 0);
    while at < word.len() && from + at < to && text[from + at] == word[at] {
        at += 1;
    }
    at == word.len() && from + at == to
}

/// Where the name of the next placeholder begins and ends. Other braces are text:
/// `wake: {proven: true}`.
const fn placeholder(text: &[u8], mut at: usize) -> Option<(usize, usize)> {
    while at < text.len() {
        at += 1;
        let from = at;
        while at < text.len() && (text[at].is_ascii_lowercase() || text[at] == b'_') {
            at += 1;
        }
        if text[from - 1] == b'{' && from < at && at < text.len() && text[at] == b'}' {
            return Some((from, at));
        }
    }
    None
}

/// The code, without the suffix of the row, and the sentences with their values. Braces in these
/// stay.
pub fn fill(
    (code, sentence, remedy): Row,
    with: &[(&str, &dyn Display)],
) -> (&'static str, String, String) {
    let fill = |text: &str| {
        let (mut filled, mut after) = (String::new(), 0);
        while let Some((from, to)) = placeholder(text.as_bytes(), after) {
            filled += &text[after..from - 1];
            let value = with.iter().find(|(name, _)| *name == &text[from..to]);
            value.into_iter().for_each(|(_, value)| filled += &value.to_string());
            after = to + 1;
        }
        filled + &text[after..]
    };
    (code.split('/').next().unwrap_or(code), fill(sentence), fill(remedy))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_is_shown_as_it_is() {
        let row = ("", "{by} woke {host}", "`{proven: true}` {host}");
        let with: [(&str, &dyn Display); 2] = [("by", &"{host}"), ("host", &"host1")];
        let (_, sentence, remedy) = fill(row, &with);
        assert_eq!(
            (sentence.as_str(), remedy.as_str()),
            ("{host} woke host1", "`{proven: true}` host1")
        );
    }
}
