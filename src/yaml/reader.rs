//! Reads a file's tree key by key, and collects every fault with its place.
//!
//! A [`Reader`] never stops at a fault. It records the fault and returns `None`, and the caller
//! continues with the next key, so that one run of `spot check` shows everything. A value that was
//! already rejected is skipped silently.

use std::ops::Range;
use std::time::Duration;

use jiff::tz::TimeZone;

use super::lookalikes::{self, Lookalike};
use super::scalars::{self, ValueError};
use super::yaml::{self, Entry, MERGE, Node, SyntaxError, Tree, Value, brief, has_colon};
use crate::diagnostic::{Diagnostic, FaultKind, Severity, SourceMark};

/// Shorter values are single characters or words that may be quoted in errors.
const SHORTEST_SECRET: usize = 3;
/// The maximum number of errors reported per file, and that of warnings.
const MOST_FAULTS: usize = 200;

/// A value with its path.
#[derive(Clone, Debug)]
pub struct Located<'n> {
    pub node: &'n Node,
    /// `policies[0].run[0].from`
    pub path: String,
    /// The range of its key, or of the value itself in a list.
    pub key: Range<usize>,
}

/// The place of a fault; stored for checks that need all files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Position {
    pub span: Range<usize>,
    pub path: String,
}

impl Located<'_> {
    pub fn place(&self) -> Position {
        Position { span: self.node.span.clone(), path: self.path.clone() }
    }

    pub fn key_place(&self) -> Position {
        Position { span: self.key.clone(), path: self.path.clone() }
    }
}

/// The keys of one mapping.
pub struct Fields<'n> {
    path: String,
    key: Range<usize>,
    entries: &'n [Entry],
}

impl<'n> Fields<'n> {
    pub fn get(&self, reader: &mut Reader<'_>, key: &str) -> Option<Located<'n>> {
        let entry = self.entries.iter().find(|entry| entry.key == key)?;
        let at = self.at(entry);
        if entry.node.is_nothing() {
            reader.error(
                &at.key_place(),
                format!("`{key}` has no value"),
                "write a value after the colon, or remove the key",
            );
            return None;
        }
        Some(at)
    }

    /// A key that may have no value, because JSON writers use `null` for omitted ones.
    pub fn given(&self, key: &str) -> Option<Located<'n>> {
        self.entries
            .iter()
            .find(|entry| entry.key == key)
            .filter(|entry| !entry.node.is_nothing())
            .map(|entry| self.at(entry))
    }

    /// A required key.
    pub fn need(&self, reader: &mut Reader<'_>, key: &str, help: &str) -> Option<Located<'n>> {
        if !reader.full() && !self.has_or_misspells(key) {
            reader.error(&self.place(), format!("the key `{key}` is missing"), help);
        }
        self.get(reader, key)
    }

    pub fn has(&self, key: &str) -> bool {
        self.entries.iter().any(|entry| entry.key == key)
    }

    /// Whether the key is present, even if misspelt. A misspelt key is reported at its own place
    /// and not as missing too. Keys that a rejected merge may contain do not count as missing
    /// either.
    pub fn has_or_misspells(&self, key: &str) -> bool {
        self.entries.iter().any(|entry| {
            entry.key == key
                || entry.key == MERGE
                || nearest(&entry.key, [key].into_iter()).is_some()
                || run_together(&entry.key, &[key]).is_some()
        })
    }

    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Every entry, whatever its key.
    pub fn all(&self) -> impl Iterator<Item = (&'n str, Located<'n>)> + '_ {
        self.entries
            .iter()
            .filter(|entry| entry.key != MERGE)
            .map(|entry| (entry.key.as_str(), self.at(entry)))
    }

    /// The place of the key whose value is this mapping.
    pub fn place(&self) -> Position {
        Position { span: self.key.clone(), path: self.path.clone() }
    }

    fn at(&self, entry: &'n Entry) -> Located<'n> {
        let key = brief(&entry.key);
        let path = if self.path.is_empty() { key } else { format!("{}.{key}", self.path) };
        Located { node: &entry.node, path, key: entry.key_span.clone() }
    }
}

/// The YAML errors in a text that another parser has rejected.
pub fn complaint(text: &str) -> Option<String> {
    let mut reader = Reader::new("", text);
    let tree = yaml::tree_with_aliases(reader.text());
    reader.broken(tree.broken);
    reader.faults.first().map(Diagnostic::in_line)
}

/// A file with the faults found so far.
pub struct Reader<'f> {
    file: &'f str,
    text: &'f str,
    line_starts: Vec<usize>,
    /// Whether values must not be quoted in errors, because they may be secrets.
    without_values: bool,
    pub faults: Vec<Diagnostic>,
    /// Every time zone in the file, with its place.
    pub zones: Vec<(TimeZone, Position)>,
}

impl<'f> Reader<'f> {
    pub fn new(file: &'f str, text: &'f str) -> Reader<'f> {
        Reader {
            file,
            text,
            line_starts: line_starts(text),
            without_values: false,
            faults: Vec::new(),
            zones: Vec::new(),
        }
    }

    /// A reader that never quotes a value it could not parse, because people paste secrets in wrong
    /// places.
    pub fn without_values(file: &'f str, text: &'f str) -> Reader<'f> {
        Reader { without_values: true, ..Reader::new(file, text) }
    }

    /// The tree of a file that must be complete and not empty.
    pub fn root(&mut self, help: &str) -> Option<Node> {
        let Tree { root, broken, .. } = yaml::tree(self.text);
        let sound = broken.is_empty();
        self.broken(broken);
        if sound && root.is_none() {
            let start = Position { span: 0..0, path: String::new() };
            self.error(&start, "this file is empty", help);
        }
        if sound { root } else { None }
    }

    pub fn file(&self) -> &'f str {
        self.file
    }

    /// Whether further errors would not be shown, so that searching for remedies is pointless.
    pub fn full(&self) -> bool {
        self.errors() > MOST_FAULTS
    }

    /// The number of errors so far.
    pub fn errors(&self) -> usize {
        self.count(Severity::Error)
    }

    fn count(&self, severity: Severity) -> usize {
        self.faults.iter().filter(|fault| fault.severity == severity).count()
    }

    /// Whether this key or its value contains an error.
    pub fn refused(&self, at: &Located<'_>) -> bool {
        let begins = at.key.start;
        let ends = at.node.span.end;
        self.faults
            .iter()
            .filter(|fault| fault.severity == Severity::Error)
            .any(|fault| begins <= fault.span.start && fault.span.start <= ends)
    }

    /// The text without its byte order mark.
    pub fn text(&self) -> &'f str {
        self.text
    }

    pub fn error(&mut self, at: &Position, message: impl Into<String>, help: impl Into<String>) {
        self.report(Severity::Error, FaultKind::Other, at, message.into(), help.into());
    }

    /// Adds an error about a word. If the word contains a character that only looks like an ASCII
    /// one, that is reported as the cause.
    pub fn refuse(&mut self, at: &Position, message: impl Into<String>, help: impl Into<String>) {
        self.report_word(Severity::Error, FaultKind::Other, at, message.into(), help.into());
    }

    /// Warns about a name that cannot exist in PVE, because it contains characters other than
    /// letters, digits and `signs`.
    pub fn warn_of_name(&mut self, at: &Located<'_>, what: &str, signs: &str, help: &str) {
        let Value::Scalar { text, .. } = &at.node.value else {
            return;
        };

        let odd = text.chars().find(|c| !c.is_ascii_alphanumeric() && !signs.contains(*c));
        if let Some(odd) = odd {
            let odd = if odd == ' ' { "a blank".to_owned() } else { format!("`{odd}`") };
            let message = format!("no {what} of PVE holds {odd}, so this never matches");
            self.report_word(
                Severity::Warning,
                FaultKind::Other,
                &at.place(),
                message,
                help.to_owned(),
            );
        }
    }

    fn report_word(
        &mut self,
        severity: Severity,
        kind: FaultKind,
        at: &Position,
        message: String,
        help: String,
    ) {
        match lookalikes::first(&self.text[at.span.clone()]) {
            Some(Lookalike { span, message, help }) => {
                let span = at.span.start + span.start..at.span.start + span.end;
                let at = Position { span, path: at.path.clone() };
                self.report(severity, FaultKind::Other, &at, message, help);
            }
            None => self.report(severity, kind, at, message, help),
        }
    }

    fn refuse_run_together(&mut self, at: &Position, joined: RunTogether<'_>) {
        let RunTogether { message, key, value } = joined;
        let value = if self.without_values { "…".to_owned() } else { brief(value) };
        self.refuse(at, message, format!("write `{key}: {value}`"));
    }

    /// Adds the YAML syntax errors.
    pub fn broken(&mut self, broken: Vec<SyntaxError>) {
        for SyntaxError { kind, span, path, message, mut help } in broken {
            if self.without_values && span.len() > SHORTEST_SECRET {
                help = help.replace(&brief(&self.text[span.clone()]), "…");
            }

            // A lookalike character may be the real cause. It can be anywhere in the line where the
            // parser stopped, or in the line before if the parser considered it unfinished.
            let line = self.text[..span.start].rfind('\n').map_or(0, |end| end + 1);
            let before = previous_content_line(self.text, line).unwrap_or(line);
            let odd = [line, before].into_iter().find_map(|line| {
                let content = self.text[line..].lines().next()?.split(" #").next()?;
                lookalikes::first(content).map(|odd| (line, odd))
            });

            match odd {
                Some((line, Lookalike { span: odd, message, help })) => {
                    let span = line + odd.start..line + odd.end;
                    self.error(&Position { span, path }, message, help);
                }
                None => self.report(Severity::Error, kind, &Position { span, path }, message, help),
            }
        }
    }

    pub fn warning(&mut self, at: &Position, message: impl Into<String>, help: impl Into<String>) {
        self.report(Severity::Warning, FaultKind::Other, at, message.into(), help.into());
    }

    fn report(
        &mut self,
        severity: Severity,
        kind: FaultKind,
        at: &Position,
        message: String,
        help: String,
    ) {
        // Errors and warnings are counted apart: a file with many warnings is valid.
        let (kind, message, help) = match self.count(severity) {
            0..MOST_FAULTS => (kind, message, help),
            // The last one says that there are more.
            MOST_FAULTS => {
                let what = if severity == Severity::Error { "faults" } else { "warnings" };
                let message = format!("more {what} than are shown");
                (FaultKind::Other, message, "fix those above first".to_owned())
            }
            _ => return,
        };
        self.faults.push(Diagnostic { kind, ..self.mark(at).fault(severity, message, help) });
    }

    /// Converts a position to a file name, line and column.
    pub fn mark(&self, at: &Position) -> SourceMark {
        let (line, column) = self.line_and_column(at.span.start);
        // A range over several lines is reduced to the first one.
        let end = self.line_starts.get(line).map_or(self.text.len(), |next| *next);
        let end = at.span.end.min(at.span.start.max(self.text[..end].trim_end().len()));
        let span = at.span.start..end;
        SourceMark { file: self.file.to_owned(), line, column, path: at.path.clone(), span }
    }

    /// Counted from 1, in characters.
    fn line_and_column(&self, byte: usize) -> (usize, usize) {
        let line = self.line_starts.partition_point(|start| *start <= byte);
        let start = self.line_starts[line - 1];
        (line, self.text[start..byte].chars().count() + 1)
    }

    /// A mapping that allows only the keys in `known`.
    pub fn fields<'n>(&mut self, at: &Located<'n>, known: &[&str]) -> Option<Fields<'n>> {
        if let Value::Scalar { text, .. } = &at.node.value
            && let Some(joined) = run_together(text, known)
        {
            self.refuse_run_together(&at.place(), joined);
            return None;
        }

        let fields = self.open_fields(at)?;
        for entry in fields.entries {
            let known_here = known.contains(&entry.key.as_str()) || entry.key == MERGE;
            if !known_here && !self.full() {
                let place = Position { span: entry.key_span.clone(), path: fields.at(entry).path };
                self.refuse_unknown_key(&place, entry, known);
            }
        }
        Some(fields)
    }

    /// Reports a key that is not among `known`, by its most likely cause.
    fn refuse_unknown_key(&mut self, place: &Position, entry: &Entry, known: &[&str]) {
        if let Some(joined) = run_together(&entry.key, known) {
            self.refuse_run_together(place, joined);
            return;
        }
        if entry.node.is_nothing() && !has_colon(self.text, &entry.key_span) {
            let help = "put the whole value in quotes, from before the comma on";
            self.error(place, "a comma ends a value in braces", help);
            return;
        }

        let message = format!("unknown key `{}`", brief(&entry.key));
        let (kind, help) = match nearest(&entry.key, known.iter().copied()) {
            Some(near) => (FaultKind::MisspeltKey, format!("did you mean `{near}`?")),
            None => (FaultKind::UnknownKey, format!("the keys here are {}", listed(known))),
        };
        self.report_word(Severity::Error, kind, place, message, help);
    }

    /// A mapping whose keys are chosen by the owner.
    pub fn open_fields<'n>(&mut self, at: &Located<'n>) -> Option<Fields<'n>> {
        match &at.node.value {
            Value::Map(entries) => {
                Some(Fields { path: at.path.clone(), key: at.key.clone(), entries })
            }
            Value::Refused => None,
            Value::Scalar { .. } | Value::List(_) => {
                self.wrong_kind(
                    at,
                    "`key: value` pairs",
                    "write `key: value` pairs, such as `{ a: 1, b: 2 }`",
                );
                None
            }
        }
    }

    pub fn list<'n>(&mut self, at: &Located<'n>, help: &str) -> Option<Vec<Located<'n>>> {
        match &at.node.value {
            Value::List(nodes) => Some(items(at, nodes)),
            Value::Refused => None,
            Value::Scalar { .. } | Value::Map(_) => {
                self.wrong_kind(at, "a list", help);
                None
            }
        }
    }

    /// A list; a single value counts as a list of one.
    pub fn list_or_one<'n>(&mut self, at: &Located<'n>, help: &str) -> Option<Vec<Located<'n>>> {
        match &at.node.value {
            Value::Scalar { .. } => Some(vec![at.clone()]),
            Value::List(_) | Value::Map(_) | Value::Refused => self.list(at, help),
        }
    }

    /// A single, non-empty value.
    pub fn word<'n>(&mut self, at: &Located<'n>, help: &str) -> Option<&'n str> {
        match &at.node.value {
            Value::Scalar { .. } if at.node.is_nothing() => {
                self.error(&at.key_place(), "there is no value here", help);
                None
            }
            Value::Scalar { text, .. } if text.trim().is_empty() => {
                self.error(&at.place(), "the text is empty", help);
                None
            }
            Value::Scalar { text, .. } => Some(text),
            Value::Refused => None,
            Value::List(_) | Value::Map(_) => {
                self.wrong_kind(at, "a single value", help);
                None
            }
        }
    }

    /// A single value, parsed by `read`.
    pub fn value<T>(
        &mut self,
        at: &Located<'_>,
        help: &str,
        read: impl FnOnce(&str) -> Result<T, ValueError>,
    ) -> Option<T> {
        let word = self.word(at, help)?;
        read(word)
            .map_err(|ValueError { message, help }| self.refuse(&at.place(), message, help))
            .ok()
    }

    pub fn duration(&mut self, at: &Located<'_>) -> Option<Duration> {
        self.value(at, "write a duration such as `10m`", scalars::duration)
    }

    /// A duration above zero.
    pub fn positive_duration(&mut self, at: &Located<'_>) -> Option<Duration> {
        let duration = self.duration(at)?;
        if duration.is_zero() {
            self.error(&at.place(), "this duration is zero", "write at least `1s`");
            return None;
        }
        Some(duration)
    }

    pub fn yes_or_no(&mut self, at: &Located<'_>) -> Option<bool> {
        self.value(at, "write true or false", scalars::yes_or_no)
    }

    /// One of several keywords.
    pub fn one_of<T: Copy>(&mut self, at: &Located<'_>, words: &[(&str, T)]) -> Option<T> {
        let names: Vec<&str> = words.iter().map(|(word, _)| *word).collect();
        let word = self.word(at, &format!("write {}", either(&names)))?;

        let plain = word.trim().to_lowercase().replace(['_', ' '], "-");
        let fits = |name: &str| name == word || name == plain;
        let found = words.iter().find(|(name, _)| fits(name)).map(|(_, value)| *value);
        if found.is_none() {
            let help = match nearest(word, names.iter().copied()) {
                Some(near) => format!("did you mean `{near}`? It is {}", either(&names)),
                None => format!("write {}", either(&names)),
            };
            self.refuse(&at.place(), format!("`{}` is not known here", brief(word)), help);
        }
        found
    }

    fn wrong_kind(&mut self, at: &Located<'_>, wanted: &str, help: &str) {
        let message = format!("expected {wanted}, not {}", at.node.kind());
        self.refuse(&at.place(), message, help);
    }
}

/// A key and its value that YAML has read as a single word: `tier:low` or `tier low`.
struct RunTogether<'w> {
    /// Says whether the colon or the space is missing.
    message: &'static str,
    key: &'w str,
    value: &'w str,
}

/// Splits `word` if it begins with one of the `known` keys.
fn run_together<'w>(word: &'w str, known: &[&str]) -> Option<RunTogether<'w>> {
    let (key, value) = word.split_once([':', ' '])?;
    let message = if word[key.len()..].starts_with(':') {
        "the space after the colon is missing"
    } else {
        "the colon after the key is missing"
    };
    let wanted = known.contains(&key) && !value.is_empty();
    wanted.then(|| RunTogether { message, key, value: value.trim() })
}

fn items<'n>(at: &Located<'n>, nodes: &'n [Node]) -> Vec<Located<'n>> {
    nodes
        .iter()
        .enumerate()
        .map(|(index, node)| Located {
            node,
            path: format!("{}[{index}]", at.path),
            key: node.span.clone(),
        })
        .collect()
}

/// Byte positions at which lines begin, for all line breaks that YAML allows.
fn line_starts(text: &str) -> Vec<usize> {
    let bytes = text.as_bytes();
    let ends = (0..bytes.len()).filter(|at| match bytes[*at] {
        b'\n' => true,
        b'\r' => bytes.get(at + 1) != Some(&b'\n'),
        _ => false,
    });
    std::iter::once(0).chain(ends.map(|at| at + 1)).collect()
}

/// The start of the last line before `line_start` that is neither blank nor a comment.
fn previous_content_line(text: &str, line_start: usize) -> Option<usize> {
    let mut start = line_start;
    for line in text[..line_start].split_inclusive('\n').rev() {
        start -= line.len();
        let content = line.trim_start();
        if !content.is_empty() && !content.starts_with('#') {
            return Some(start);
        }
    }
    None
}

/// `a`, `b` or `c`
pub fn either(words: &[&str]) -> String {
    match words {
        [] => String::new(),
        [only] => format!("`{only}`"),
        [first @ .., last] => {
            let first: Vec<String> = first.iter().map(|word| format!("`{word}`")).collect();
            format!("{} or `{last}`", first.join(", "))
        }
    }
}

fn listed(words: &[&str]) -> String {
    let quoted: Vec<String> = words.iter().map(|word| format!("`{word}`")).collect();
    quoted.join(", ")
}

/// The name most similar to `word`, if any is similar enough.
pub fn nearest<'a>(word: &str, names: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    // The calculation takes time proportional to the product of the lengths, and longer words are
    // rarely misspelt names.
    const LONGEST: usize = 64;
    if word.is_empty() || word.chars().count() > LONGEST {
        return None;
    }

    let lower = word.to_lowercase();
    // `host4` is not a misspelt `host1`.
    let letters = |text: &str| text.replace(|c: char| c.is_ascii_digit(), "");
    let differs_only_in_digits = |name: &&str| {
        let name = name.to_lowercase();
        name != lower && letters(&name) == letters(&lower)
    };

    names
        .filter(|name| name.chars().count() <= LONGEST && !differs_only_in_digits(name))
        .map(|name| {
            let limit = (name.chars().count().min(lower.chars().count()) / 3).max(1);
            (strsim::osa_distance(&lower, &name.to_lowercase()), limit, name)
        })
        .filter(|(distance, limit, _)| distance <= limit)
        .min_by_key(|(distance, _, _)| *distance)
        .map(|(_, _, name)| name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_misspelt_word_gets_a_suggestion() {
        let known = ["tier", "mac", "boot_within", "min_on", "min_off", "host1", "host3"];
        for (word, near) in [
            ("teir", Some("tier")),
            ("Mac", Some("mac")),
            ("boot_withn", Some("boot_within")),
            ("boot-within", Some("boot_within")),
            ("hots3", Some("host3")),
            ("colour", None),
            ("host2", None),
            ("", None),
        ] {
            assert_eq!(nearest(word, known.into_iter()), near, "{word}");
        }
    }

    #[test]
    fn lines_and_columns_count_characters_from_one() {
        let reader = Reader::new("a.yaml", "ä: b\r\n  cö: d\n");
        let at = reader.text().find('d').unwrap();
        assert_eq!(reader.line_and_column(at), (2, 7));
    }
}
