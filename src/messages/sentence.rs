//! The macros that fill in a row of a table: `phrase!(CAUSES, "off", command)`.
//!
//! The compiler checks each call: the row exists, and the call names exactly its placeholders. A
//! value has the name of its placeholder (`host`), or is given one (`host = &guest.host`).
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

/// The value of a placeholder in a call: the expression that is given for it, or else the variable
/// with its name.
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
    let offers = next_offer(row.1, 0).is_some() || next_offer(row.2, 0).is_some();
    assert!(!offers, "this sentence offers a command: use `text!` or `remedied!`");
    row
}

const fn find(rows: &[Row], name: &str) -> Row {
    let mut at = 0;
    while at < rows.len() {
        let known = rows[at].0;
        // The compiler interprets this for every sentence, and calls are slow there. Comparing the
        // lengths first avoids most of them.
        if known.len() == name.len() && is_word(known.as_bytes(), 0, known.len(), name) {
            return rows[at];
        }
        at += 1;
    }
    panic!("no sentence of this table has this name")
}

const fn checked(row: Row, fields: &[&str]) -> Row {
    let mut at = 0;
    while at < fields.len() {
        let used = has_placeholder(row.1, fields[at]) || has_placeholder(row.2, fields[at]);
        assert!(used, "the sentence has no placeholder for one of these values");
        at += 1;
    }

    let filled = has_all_values(row.1, fields) && has_all_values(row.2, fields);
    assert!(filled, "a placeholder of the sentence has no value");

    offers_exist(row.1);
    offers_exist(row.2);
    row
}

/// Fails the build if a pair of brackets holds no known command.
const fn offers_exist(text: &str) {
    let mut at = 0;
    while let Some(found) = next_offer(text, at) {
        at = found.close;
    }
}

/// A command in brackets.
#[derive(Clone, Copy)]
struct Offer {
    /// The positions of its two brackets.
    open: usize,
    close: usize,
    verb: Verb,
    /// Whether it begins with `until`.
    until: bool,
}

const fn next_offer(text: &str, mut from: usize) -> Option<Offer> {
    let text = text.as_bytes();
    while from < text.len() {
        if text[from] == b'[' {
            let (until, at) = match end_of_word(text, from + 1, "until ") {
                Some(at) => (true, at),
                None => (false, from + 1),
            };
            if let Some(at) = end_of_word(text, at, "spot ") {
                let mut to = at;
                while text[to] != b']' {
                    to += 1;
                }
                return Some(Offer { open: from, close: to, verb: verb(text, at), until });
            }
        }
        from += 1;
    }
    None
}

const fn verb(text: &[u8], at: usize) -> Verb {
    if end_of_word(text, at, "undo {host} --from").is_some() {
        return Verb::CancelBooking;
    }
    if end_of_word(text, at, "learn {guest}").is_some() {
        return Verb::Learn;
    }

    let mut index = 0;
    while index < Verb::ALL.len() {
        if let Some(at) = end_of_word(text, at, Verb::ALL[index].cli_name())
            && end_of_word(text, at, " {host}").is_some()
        {
            return Verb::ALL[index];
        }
        index += 1;
    }
    panic!("the brackets of this sentence hold no command for its host")
}

/// Where `word` ends, if it begins there.
const fn end_of_word(text: &[u8], from: usize, word: &str) -> Option<usize> {
    let to = from + word.len();
    if to <= text.len() && is_word(text, from, to, word) { Some(to) } else { None }
}

/// Whether all placeholders of `text` are among `fields`.
const fn has_all_values(text: &str, fields: &[&str]) -> bool {
    let mut at = 0;
    while let Some((from, to)) = next_placeholder(text.as_bytes(), at) {
        let mut field = 0;
        while field < fields.len() && !is_word(text.as_bytes(), from, to, fields[field]) {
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
const fn has_placeholder(text: &str, field: &str) -> bool {
    let mut at = 0;
    while let Some((from, to)) = next_placeholder(text.as_bytes(), at) {
        if is_word(text.as_bytes(), from, to, field) {
            return true;
        }
        at = to;
    }
    false
}

/// Whether `text[from..to]` is `word`.
const fn is_word(text: &[u8], from: usize, to: usize, word: &str) -> bool {
    let word = word.as_bytes();
    let mut at = 0;
    while at < word.len() && from + at < to && text[from + at] == word[at] {
        at += 1;
    }
    at == word.len() && from + at == to
}

/// Where the name of the next placeholder begins and ends. Other braces are text:
/// `wake: {proven: true}`.
const fn next_placeholder(text: &[u8], mut at: usize) -> Option<(usize, usize)> {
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

/// The code, without the suffix of the row, and the sentences with their values. Braces within a
/// value are not taken for placeholders.
pub fn fill(
    (code, sentence, remedy): Row,
    values: &[(&str, &dyn Display)],
) -> (&'static str, String, String) {
    let values: Vec<_> = values.iter().map(|(name, value)| (*name, Value::Plain(*value))).collect();
    (without_suffix(code), filled(sentence, &values), filled(remedy, &values))
}

pub fn fill_text((_, sentence, _): Row, values: &[(&str, Value<'_>)]) -> Text {
    offering(sentence, values)
}

pub fn fill_remedy(
    (code, sentence, remedy): Row,
    values: &[(&str, Value<'_>)],
) -> (&'static str, String, Text) {
    (without_suffix(code), filled(sentence, values), offering(remedy, values))
}

fn without_suffix(code: &str) -> &str {
    code.split('/').next().unwrap_or(code)
}

fn filled(text: &str, values: &[(&str, Value<'_>)]) -> String {
    let mut written = TextParts::default();
    write(&mut written, text, values);
    written.text
}

/// Fills `text`, and marks the commands that it has in brackets.
pub(crate) fn offering(text: &str, values: &[(&str, Value<'_>)]) -> Text {
    let mut written = TextParts::default();
    let mut done = 0;
    while let Some(Offer { open, close, verb, until }) = next_offer(text, done) {
        write(&mut written, &text[done..open], values);

        let begins = written.text.len();
        write(&mut written, &text[open + 1..close], values);
        let guest = filled("{guest}", values).parse().ok().filter(|_| verb == Verb::Learn);
        let command = SuggestedCommand { verb, host: filled("{host}", values), guest, until };
        written.offers.push((begins..written.text.len(), command));
        done = close + 1;
    }

    write(&mut written, &text[done..], values);
    written.into()
}

fn write(written: &mut TextParts, text: &str, values: &[(&str, Value<'_>)]) {
    let mut done = 0;
    while let Some((from, to)) = next_placeholder(text.as_bytes(), done) {
        written.text += &text[done..from - 1];
        if let Some((_, value)) = values.iter().find(|(name, _)| *name == &text[from..to]) {
            written.push(value);
        }
        done = to + 1;
    }
    written.text += &text[done..];
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_stays_one_inside_another_sentence_and_a_value_never_becomes_one() {
        let guests = text!(REPLIES, "up/drained", host = "nas");
        let end = ", until [spot down {host}] spot down nas";
        let said = text!(REPLIES, "up", host = "nas", length = "1 h", end, guests);

        let undrain =
            SuggestedCommand { verb: Verb::Undrain, host: "nas".into(), guest: None, until: true };
        let first = format!("nas will be on for 1 h{end}, drained ");
        let pieces = [(&*first, None), ("until spot undrain nas", Some(&undrain)), ("", None)];
        assert_eq!(said.pieces(), pieces);
        assert_eq!(serde_json::json!(said), first + "until spot undrain nas");
    }

    #[test]
    fn a_time_and_an_offer_stay_known_when_their_words_change() {
        let until: jiff::Timestamp = "2026-11-23T18:00:00.5Z".parse().unwrap();
        let off = text!(REPLIES, "down", host = "nas", first = "", until);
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
