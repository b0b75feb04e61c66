//! The comments of a policy file, each with the section, entry or key that it is about.

use std::collections::BTreeMap;
use std::ops::Range;

use spot_yaml::yaml::{Entry, Node, Value};

use super::generated::Place;

/// No comment of the advice has more lines.
const LINES_AT_MOST: usize = 40;

/// The comments of one section, entry or key. Each begins with its `#`.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Comments {
    pub above: Vec<String>,
    /// The comment at the end of its first line.
    pub beside: Option<String>,
}

/// What a comment is about.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum CommentedPart {
    Section(String),
    /// A host, rule or policy, by its section and its position there.
    Entry(String, usize),
    Key(String, usize, String),
    EndOfFile,
}

/// A part with the bytes from its first value to its last.
struct Anchor {
    part: CommentedPart,
    bytes: Range<usize>,
}

impl Comments {
    pub fn lines(&self) -> impl Iterator<Item = &String> {
        self.above.iter().chain(&self.beside)
    }

    pub fn append(&mut self, other: Comments) {
        self.above.extend(other.above);
        match self.beside {
            None => self.beside = other.beside,
            Some(_) => self.above.extend(other.beside),
        }
    }

    /// Takes out the sentence that an earlier advice wrote at this `place`. What
    /// remains is the owner's.
    pub fn take_generated(&mut self, place: &Place) -> Option<String> {
        let count = self.above.len();
        let ranges = (1..=count.min(LINES_AT_MOST))
            .flat_map(|length| (0..=count - length).map(move |first| first..first + length));
        let (sentence, range) = ranges
            .map(|range| (joined(&self.above[range.clone()]), range))
            .find(|(sentence, _)| place.is_generated(sentence))?;

        self.above.drain(range);
        Some(sentence)
    }
}

fn joined(lines: &[String]) -> String {
    lines.iter().map(|line| line.trim_start_matches('#').trim()).collect::<Vec<_>>().join(" ")
}

/// All comments of the text that `root` was read from.
pub fn by_part(text: &str, root: &Node) -> BTreeMap<CommentedPart, Comments> {
    let anchors = anchors(text, root);
    let mut values = Vec::new();
    collect_values(text, root, &mut values);

    let mut found: BTreeMap<CommentedPart, Comments> = BTreeMap::new();
    let mut start = 0;
    for line in text.split_inclusive('\n') {
        if let Some(column) = comment_column(line, start, &values) {
            let at = start + column;
            let comment = line[column..].trim_end().to_owned();
            let anchor = anchor_of_comment(text, &anchors, line, start, column);
            let part = anchor.map_or(CommentedPart::EndOfFile, |anchor| anchor.part.clone());
            let comments = found.entry(part).or_default();
            if anchor.is_some_and(|anchor| (start..at).contains(&anchor.bytes.start)) {
                comments.beside = Some(comment);
            } else {
                comments.above.push(comment);
            }
        }
        start += line.len();
    }

    found
}

/// The part that a comment is about; `None` if it follows the last one. The comment begins at
/// `column` of `line`, which begins at byte `start` of `text`.
fn anchor_of_comment<'a>(
    text: &str,
    anchors: &'a [Anchor],
    line: &str,
    start: usize,
    column: usize,
) -> Option<&'a Anchor> {
    let at = start + column;
    let (before, after) =
        anchors.split_at(anchors.partition_point(|anchor| anchor.bytes.start < at));
    let next = after.first();
    let Some(previous) = before.last() else { return next };

    let ends_a_line = !line[..column].trim().is_empty();
    let is_inside_previous = at < previous.bytes.end;
    let is_deeper_than_next = next.is_some_and(|next| column > indent(text, next.bytes.start));
    if ends_a_line || is_inside_previous || is_deeper_than_next { Some(previous) } else { next }
}

/// The column at which the comment of a line begins. `start` is the line's offset in the text.
fn comment_column(line: &str, start: usize, values: &[Range<usize>]) -> Option<usize> {
    line.match_indices('#').map(|(column, _)| column).find(|column| {
        let follows_blank = line[..*column].chars().next_back().is_none_or(char::is_whitespace);
        follows_blank && !values.iter().any(|value| value.contains(&(start + column)))
    })
}

/// The text from the beginning of the line up to byte `at`.
fn line_before(text: &str, at: usize) -> &str {
    text[..at].rsplit('\n').next().unwrap_or_default()
}

fn indent(text: &str, at: usize) -> usize {
    line_before(text, at).bytes().take_while(|byte| *byte == b' ').count()
}

/// Every part, in the order of the text.
fn anchors(text: &str, root: &Node) -> Vec<Anchor> {
    let mut all = Vec::new();
    for Entry { key: section, key_span, node } in entries(root) {
        let items: Vec<(usize, &Node)> = match (section.as_str(), &node.value) {
            ("hosts", _) => {
                entries(node).iter().map(|host| (host.key_span.start, &host.node)).collect()
            }
            ("guests" | "policies", Value::List(items)) => {
                items.iter().map(|item| (item.span.start, item)).collect()
            }
            _ => Vec::new(),
        };
        let end = if items.is_empty() { last_byte(text, node) } else { key_span.end };
        all.push(Anchor {
            part: CommentedPart::Section(section.clone()),
            bytes: key_span.start..end,
        });

        for (number, (start, item)) in items.into_iter().enumerate() {
            let keys: Vec<_> = entries(item)
                .iter()
                .filter(|entry| line_before(text, entry.key_span.start).trim().is_empty())
                .map(|entry| Anchor {
                    part: CommentedPart::Key(section.clone(), number, entry.key.clone()),
                    bytes: entry.key_span.start..last_byte(text, &entry.node),
                })
                .collect();
            let end = if keys.is_empty() { last_byte(text, item) } else { start };
            all.push(Anchor {
                part: CommentedPart::Entry(section.clone(), number),
                bytes: start..end,
            });
            all.extend(keys);
        }
    }

    all
}

fn entries(node: &Node) -> &[Entry] {
    match &node.value {
        Value::Map(entries) => entries,
        Value::Scalar { .. } | Value::List(_) | Value::Refused => &[],
    }
}

fn last_byte(text: &str, node: &Node) -> usize {
    let mut values = Vec::new();
    collect_values(text, node, &mut values);
    values.last().map_or(node.span.start, |last| last.end)
}

/// The bytes of every key and single value, in which a `#` begins no comment.
fn collect_values(text: &str, node: &Node, values: &mut Vec<Range<usize>>) {
    match &node.value {
        Value::Scalar { .. } => values.push(until_closing_quote(text, &node.span)),
        Value::List(items) => items.iter().for_each(|item| collect_values(text, item, values)),
        Value::Map(entries) => {
            for entry in entries {
                values.push(until_closing_quote(text, &entry.key_span));
                collect_values(text, &entry.node, values);
            }
        }
        Value::Refused => {}
    }
}

/// Cuts the span of a quoted value off after its closing quote, because the parser includes a
/// following comment in it.
fn until_closing_quote(text: &str, span: &Range<usize>) -> Range<usize> {
    let mut bytes = text[span.clone()].bytes().zip(span.clone()).peekable();
    let Some((quote @ (b'"' | b'\''), _)) = bytes.next() else { return span.clone() };
    while let Some((byte, at)) = bytes.next() {
        let is_doubled = byte == b'\'' && bytes.peek().is_some_and(|(next, _)| *next == b'\'');
        let escapes_next = if quote == b'"' { byte == b'\\' } else { is_doubled };
        if escapes_next {
            bytes.next();
        } else if byte == quote {
            return span.start..at + 1;
        }
    }
    span.clone()
}
