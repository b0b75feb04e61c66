//! The macros that fill in a row of a table: `phrase!(CAUSES, "off", command)`.
//!
//! The compiler checks each call: the row exists, and the call names exactly its placeholders. A
//! value has the name of its placeholder (`host`), or is given one (`host = &one.host`).
//! A row with a command in brackets can only become a [`Text`], and the command must exist.

use std::fmt::Display;

use super::Row;
use super::text::{SuggestedCommand, Text, TextParts, Value, Verb};

/// Fills the placeholders of a row that offers no command. Only the macros below call it.
#[macro_export]
macro_rules! filled {
    ($part:ident, $rows:ident, $name:literal $(, $field:ident $(= $value:expr)?)* $(,)?) => {{
        const ROW: $crate::Row = $crate::sentence::plain($crate::sentence::$part(
            $crate::$rows,
            $name,
            &[$(stringify!($field)),*],
        ));
        $crate::fill(
            ROW,
            &[$((stringify!($field), &$crate::value!($field $($value)?))),*],
        )
    }};
}

/// Calls a function of this module with a row that may offer commands, and with its values.
#[macro_export]
macro_rules! offered {
    ($fill:ident, $part:ident, $rows:ident, $name:literal
        $(, $field:ident $(= $value:expr)?)* $(,)?) => {{
        use $crate::text::values::*;
        const ROW: $crate::Row = $crate::sentence::$part(
            $crate::$rows,
            $name,
            &[$(stringify!($field)),*],
        );
        $crate::sentence::$fill(
            ROW,
            &[$((stringify!($field), $crate::value!($field $($value)?).as_value())),*],
        )
    }};
}

/// Like `phrase!`, but returns a [`Text`], whose commands the web UI can show as buttons:
/// `text!(CAUSES, "remedy/undrain", host)`.
#[macro_export]
macro_rules! text {
    ($($row:tt)*) => { $crate::offered!(fill_text, sentence, $($row)*) };
}

/// The code and the sentence of a row, and its remedy with the commands that it offers.
#[macro_export]
macro_rules! remedied {
    ($($row:tt)*) => { $crate::offered!(fill_remedy, remedied, $($row)*) };
}

/// The code, the sentence and the remedy of a row: `row!(QUORUM, "two-node")`.
#[macro_export]
macro_rules! row {
    ($($row:tt)*) => { $crate::filled!(whole, $($row)*) };
}

/// A sentence and its remedy: `advice!(SERVICE, "busy")`.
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

/// Returns the sentence of a row as a `String`, with its placeholders filled as by `format!`.
///
/// `phrase!(SETUP, "edit", file = path.display())` takes the row `edit` of this crate's `setup.rs`.
/// The row and its placeholders are checked when the program is built.
#[macro_export]
macro_rules! phrase {
    ($($row:tt)*) => { $crate::filled!(sentence, $($row)*).1 };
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

/// The whole row, if only its remedy offers commands.
pub const fn remedied(rows: &[Row], name: &str, fields: &[&str]) -> Row {
    let row = whole(rows, name, fields);
    plain((row.0, row.1, ""));
    row
}

/// The row, if it offers no command, which would be lost in a string.
pub const fn plain(row: Row) -> Row {
    let offers = offer(row.1, 0).is_some() || offer(row.2, 0).is_some();
    assert!(!offers, "this sentence offers a command: use `text!` or `remedied!`");
    row
}

const fn find(rows: &[Row], name: &str) -> Row {
    let mut at = 0;
    while at < rows.len() {
        let known = rows[at].0;
        // The compiler interprets this for every sentence, and a call costs it most.
        if known.len() == name.len() && same(known.as_bytes(), 0, known.len(), name) {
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
    offers_exist(row.1);
    offers_exist(row.2);
    row
}

const fn offers_exist(text: &str) {
    let mut at = 0;
    while let Some((_, to, ..)) = offer(text, at) {
        at = to;
    }
}

/// The brackets around the next command, its verb, and whether it follows `until`.
const fn offer(text: &str, mut from: usize) -> Option<(usize, usize, Verb, bool)> {
    let text = text.as_bytes();
    while from < text.len() {
        if text[from] == b'[' {
            let (until, at) = match after(text, from + 1, "until ") {
                Some(at) => (true, at),
                None => (false, from + 1),
            };
            if let Some(at) = after(text, at, "spot ") {
                let mut to = at;
                while text[to] != b']' {
                    to += 1;
                }
                return Some((from, to, verb(text, at), until));
            }
        }
        from += 1;
    }
    None
}

const fn verb(text: &[u8], at: usize) -> Verb {
    if after(text, at, "undo {host} --from").is_some() {
        return Verb::CancelBooking;
    }
    let mut one = 0;
    while one < Verb::ALL.len() {
        if let Some(at) = after(text, at, Verb::ALL[one].typed())
            && after(text, at, " {host}").is_some()
        {
            return Verb::ALL[one];
        }
        one += 1;
    }
    panic!("the brackets of this sentence hold no command for its host")
}

/// Where `word` ends, if it begins there.
const fn after(text: &[u8], from: usize, word: &str) -> Option<usize> {
    let to = from + word.len();
    if to <= text.len() && same(text, from, to, word) { Some(to) } else { None }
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
    let with: Vec<_> = with.iter().map(|(name, value)| (*name, Value::Plain(*value))).collect();
    (bare(code), filled(sentence, &with), filled(remedy, &with))
}

pub fn fill_text((_, sentence, _): Row, with: &[(&str, Value<'_>)]) -> Text {
    offering(sentence, with)
}

pub fn fill_remedy(
    (code, sentence, remedy): Row,
    with: &[(&str, Value<'_>)],
) -> (&'static str, String, Text) {
    (bare(code), filled(sentence, with), offering(remedy, with))
}

fn bare(code: &str) -> &str {
    code.split('/').next().unwrap_or(code)
}

fn filled(text: &str, with: &[(&str, Value<'_>)]) -> String {
    let mut written = TextParts::default();
    write(&mut written, text, with);
    written.text
}

pub(crate) fn offering(text: &str, with: &[(&str, Value<'_>)]) -> Text {
    let (mut written, mut after) = (TextParts::default(), 0);
    while let Some((from, to, verb, until)) = offer(text, after) {
        write(&mut written, &text[after..from], with);
        let begins = written.text.len();
        write(&mut written, &text[from + 1..to], with);
        let offer = SuggestedCommand { verb, host: filled("{host}", with), until };
        written.offers.push((begins..written.text.len(), offer));
        after = to + 1;
    }
    write(&mut written, &text[after..], with);
    written.into()
}

fn write(written: &mut TextParts, text: &str, with: &[(&str, Value<'_>)]) {
    let mut after = 0;
    while let Some((from, to)) = placeholder(text.as_bytes(), after) {
        written.text += &text[after..from - 1];
        let value = with.iter().find(|(name, _)| *name == &text[from..to]);
        value.into_iter().for_each(|(_, value)| written.push(value));
        after = to + 1;
    }
    written.text += &text[after..];
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_stays_one_inside_another_sentence_and_a_value_never_becomes_one() {
        let guests = text!(REPLIES, "up/drained", host = "nas");
        let until = "[spot down {host}] spot down nas";
        let said = text!(REPLIES, "up", host = "nas", length = "1 h", until, guests);
        let undrain = SuggestedCommand { verb: Verb::Undrain, host: "nas".into(), until: true };
        let first = format!("nas stays on for 1 h (until {until}), drained ");
        let pieces = [(&*first, None), ("until spot undrain nas", Some(&undrain)), ("", None)];
        assert_eq!(said.pieces(), pieces);
        assert_eq!(serde_json::json!(said), first + "until spot undrain nas");
    }

    #[test]
    fn a_time_and_an_offer_stay_known_when_their_words_change() {
        let until: jiff::Timestamp = "2026-11-23T18:00:00.5Z".parse().unwrap();
        let off = text!(REPLIES, "down", host = "nas", until);
        let sentence = text!(REPLIES, "booking/stays", booking = off, host = "nas", from = "now");
        assert!(sentence.contains("until 2026-11-23T18:00:00Z stays;"), "{sentence}");
        // The words lack the fraction, so this span does not come from reading them.
        let shown = sentence.reworded(|words, span| {
            if span == crate::Span::Time(until) { "six".into() } else { words.into() }
        });
        assert!(shown.contains("until six stays;") && shown.names_time(until), "{shown}");
        assert_eq!(shown.pieces()[1], sentence.pieces()[1]);
    }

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
