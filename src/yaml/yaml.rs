//! Parses YAML to a tree in which every key and value has its position.
//!
//! The tree is built from the parser's events, not through `serde`, because all faults in a policy
//! are reported at once, each under its own text. A deserialiser stops at the first one and points
//! at the parent. Only basic YAML is accepted: one document with mappings, lists and scalars.
//! Anchors, aliases, tags and merge keys are rejected, because they make a policy harder to read.
//! (Stories may contain aliases, because programs write stories too.) Scalars remain text, and
//! their type depends on the key, so `no` for Norway never becomes `false`.

mod syntax_errors;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use saphyr_parser::{Event, Parser, ScalarStyle, Span};

use crate::diagnostic::FaultKind;

/// Far deeper than any policy.
const DEEPEST: usize = 24;
/// Far more than any policy contains, and few enough to stay within 64 MiB.
const MOST_NODES: usize = 100_000;
/// The maximum number of syntax errors reported per file.
const MOST_BROKEN: usize = 50;
/// Characters that separate values in a flow collection. The parser buffers every part of an
/// outermost `[…]` or `{…}` until it ends, because it might be a key. A million parts of one byte
/// would take 160 MB.
const MARKS: &[char] = &[',', ':', '[', ']', '{', '}', '?'];
const MOST_MARKS: usize = 100_000;

#[derive(Clone, Debug)]
pub struct Node {
    /// Byte range of the value in the text, without a byte order mark.
    pub span: Range<usize>,
    pub value: Value,
}

#[derive(Clone, Debug)]
pub enum Value {
    Scalar {
        text: String,
        plain: bool,
    },
    List(Vec<Node>),
    Map(Vec<Entry>),
    /// A rejected value that was already reported.
    Refused,
}

#[derive(Clone, Debug)]
pub struct Entry {
    pub key: String,
    pub key_span: Range<usize>,
    pub node: Node,
}

impl Node {
    /// Whether nothing was written: an empty value, `~` or `null`.
    pub fn is_nothing(&self) -> bool {
        match &self.value {
            Value::Scalar { text, plain } => *plain && matches!(text.as_str(), "" | "~" | "null"),
            Value::List(_) | Value::Map(_) | Value::Refused => false,
        }
    }

    fn is_plain_word(&self) -> bool {
        matches!(&self.value, Value::Scalar { plain: true, .. }) && !self.is_nothing()
    }

    /// The number of nodes, including all below.
    fn size(&self) -> usize {
        1 + match &self.value {
            Value::Scalar { .. } | Value::Refused => 0,
            Value::List(nodes) => nodes.iter().map(Node::size).sum(),
            Value::Map(entries) => entries.iter().map(|entry| entry.node.size()).sum(),
        }
    }

    /// The kind of value, in words for messages.
    pub fn kind(&self) -> &'static str {
        match &self.value {
            Value::Scalar { .. } => "a single value",
            Value::List(_) => "a list",
            Value::Map(_) => "a mapping",
            Value::Refused => "something refused",
        }
    }
}

/// A YAML syntax error.
#[derive(Debug, PartialEq, Eq)]
pub struct SyntaxError {
    pub kind: FaultKind,
    pub span: Range<usize>,
    /// The path to the node that contains the error: `policies[0].run`.
    pub path: String,
    pub message: String,
    pub help: String,
}

/// The part of a text that could be parsed.
#[derive(Debug, Default)]
pub struct Tree {
    /// `None` for an empty text.
    pub root: Option<Node>,
    pub broken: Vec<SyntaxError>,
    /// Parsing stopped early: `root` contains only what was complete by then.
    pub cut: bool,
}

/// Parses `text` and collects all syntax errors.
///
/// If the text is invalid from some point on, the sections before that and their complete entries
/// are kept. So their faults are reported in the same run, and their names are known. If the text
/// exceeds one of the limits above, it cannot be a policy and nothing is kept.
pub fn tree(text: &str) -> Tree {
    build(text, Builder::of(text))
}

/// The same, but aliases are accepted and replaced by their anchor's value.
pub fn tree_with_aliases(text: &str) -> Tree {
    build(text, Builder { anchored: Some(BTreeMap::new()), ..Builder::of(text) })
}

fn build(text: &str, mut builder: Builder<'_>) -> Tree {
    if let Some((at, _)) = text.char_indices().filter(|(_, c)| MARKS.contains(c)).nth(MOST_MARKS) {
        let message = format!("more than {MOST_MARKS} commas, colons and brackets in one file");
        builder.refuse(at..at + 1, message, "split the file");
        return builder.into_abandoned_tree();
    }

    let mut parser = Parser::new_from_str(text);
    while let Some(event) = parser.next_event() {
        match event {
            Ok((event, span)) => {
                if !builder.process(event, span) {
                    // Once a second document begins, the first one is complete.
                    return if builder.root.is_some() {
                        builder.into_tree()
                    } else {
                        builder.into_abandoned_tree()
                    };
                }
            }
            Err(error) => {
                let at = builder.bytes.at(error.marker().index());
                let broken = syntax_errors::explain(text, at, error.info(), builder.bracket());
                let path = builder.path_to(broken.span.start);
                builder.broken.push(SyntaxError { path, ..broken });
                builder.keep_complete_entries(at);
                return Tree { cut: true, ..builder.into_tree() };
            }
        }
    }

    builder.into_tree()
}

/// Converts the parser's character positions to byte positions.
struct ByteOffsets {
    /// Empty for plain ASCII, where both are equal.
    of_char: Vec<u32>,
    length: usize,
}

impl ByteOffsets {
    fn of(text: &str) -> ByteOffsets {
        let of_char = if text.is_ascii() {
            Vec::new()
        } else {
            text.char_indices()
                .map(|(at, _)| u32::try_from(at).expect("at most 1 MiB is read"))
                .collect()
        };
        ByteOffsets { of_char, length: text.len() }
    }

    fn at(&self, index: usize) -> usize {
        if self.of_char.is_empty() {
            index.min(self.length)
        } else {
            self.of_char.get(index).map_or(self.length, |at| *at as usize)
        }
    }

    fn range(&self, span: Span) -> Range<usize> {
        self.at(span.start.index())..self.at(span.end.index())
    }
}

/// A list or mapping that has not ended yet.
struct OpenCollection {
    start: usize,
    anchor: usize,
    /// It is written in brackets or braces, not as an indented block.
    flow: bool,
    contents: CollectionItems,
}

enum CollectionItems {
    List(Vec<Node>),
    Map {
        entries: Vec<Entry>,
        /// The position of each key so far, for the error about a duplicate.
        seen: BTreeMap<String, usize>,
        /// The key whose value comes next.
        key: Option<(String, Range<usize>)>,
    },
}

struct Builder<'t> {
    text: &'t str,
    bytes: ByteOffsets,
    open: Vec<OpenCollection>,
    root: Option<Node>,
    documents: usize,
    nodes: usize,
    broken: Vec<SyntaxError>,
    /// The value of each anchor, if aliases are accepted.
    anchored: Option<BTreeMap<usize, Node>>,
}

impl<'t> Builder<'t> {
    fn of(text: &'t str) -> Builder<'t> {
        Builder {
            text,
            bytes: ByteOffsets::of(text),
            open: Vec::new(),
            root: None,
            documents: 0,
            nodes: 0,
            broken: Vec::new(),
            anchored: None,
        }
    }

    fn refuse(&mut self, span: Range<usize>, message: impl Into<String>, help: impl Into<String>) {
        let path = self.path();
        self.refuse_at(path, span, message, help);
    }

    fn refuse_at(
        &mut self,
        path: String,
        span: Range<usize>,
        message: impl Into<String>,
        help: impl Into<String>,
    ) {
        self.record(SyntaxError {
            kind: FaultKind::Other,
            span,
            path,
            message: message.into(),
            help: help.into(),
        });
    }

    fn record(&mut self, error: SyntaxError) {
        if self.broken.len() < MOST_BROKEN {
            self.broken.push(error);
        }
    }

    /// The position of the innermost open bracket.
    fn bracket(&self) -> Option<usize> {
        self.open.last().filter(|open| open.flow).map(|open| open.start)
    }

    /// The path to the text at `start`, near the point where the parser stopped. Within brackets
    /// the parser may not have reported the key yet.
    fn path_to(&self, start: usize) -> String {
        // Outside brackets, collections with the same or a deeper indent are siblings, not parents.
        let lead = syntax_errors::leads_line(self.text, start);
        let beside = |open: &OpenCollection| {
            let column = syntax_errors::column(self.text, open.start);
            !open.flow && lead.is_some_and(|lead| lead <= column)
        };
        let around = self.open.iter().take_while(|open| open.start < start && !beside(open));
        let mut path = self.path_of(around);

        let key = syntax_errors::key_before(&self.text[..start]);
        if let Some(key) = key.filter(|key| path.rsplit('.').next() != Some(key)) {
            push_key(&mut path, key);
        }
        path
    }

    /// The path to the current position.
    fn path(&self) -> String {
        self.path_of(self.open.iter())
    }

    fn path_of<'o>(&self, opens: impl Iterator<Item = &'o OpenCollection>) -> String {
        let mut path = String::new();
        for open in opens {
            match &open.contents {
                CollectionItems::List(nodes) => path += &format!("[{}]", nodes.len()),
                CollectionItems::Map { key: Some((key, _)), .. } => push_key(&mut path, key),
                CollectionItems::Map { key: None, .. } => {}
            }
        }
        path
    }

    fn into_tree(self) -> Tree {
        Tree { root: self.root, broken: self.broken, cut: false }
    }

    fn into_abandoned_tree(self) -> Tree {
        Tree { root: None, broken: self.broken, cut: true }
    }

    /// Closes all sections at `at` and drops the entry in which parsing stopped. If it stopped
    /// between two entries, the last one is dropped, because a wrong indent may have cut it short.
    fn keep_complete_entries(&mut self, at: usize) {
        /// The root, and one of its sections.
        const KEPT: usize = 2;

        if self.root.is_some() {
            return;
        }

        let inside = self.open.len() > KEPT;
        self.open.truncate(KEPT);
        let nothing_left = match self.open.last_mut().map(|open| &mut open.contents) {
            Some(CollectionItems::List(nodes)) => {
                if !inside {
                    nodes.pop();
                }
                nodes.is_empty()
            }
            Some(CollectionItems::Map { entries, key, .. }) => {
                if key.take().is_none() && !inside {
                    entries.pop();
                }
                entries.is_empty()
            }
            None => return,
        };

        if nothing_left && self.open.len() == KEPT {
            // Even the type of this section is unknown.
            self.open.pop();
            if let Some(OpenCollection { contents: CollectionItems::Map { key, .. }, .. }) =
                self.open.last_mut()
            {
                *key = None;
            }
        }

        while !self.open.is_empty() {
            self.end(at..at);
        }
    }

    /// Processes one event; returns false if parsing cannot continue, as do `document`, `begin`,
    /// `end` and `add_node`.
    fn process(&mut self, event: Event<'_>, span: Span) -> bool {
        let range = self.bytes.range(span);
        // The parser includes the blanks after a quoted value.
        let range = range.start..range.start + self.text[range].trim_end().len();

        match event {
            Event::Nothing | Event::StreamStart | Event::StreamEnd | Event::DocumentEnd => true,
            Event::DocumentStart(_) => self.document(range),
            Event::Alias(anchor) => {
                if let Some(anchored) = &self.anchored
                    && let Some(node) = anchored.get(&anchor)
                {
                    let node = node.clone();
                    self.nodes += node.size();
                    return self.add_node(node);
                }

                self.refuse(
                    range.clone(),
                    "aliases are not accepted in a policy",
                    "write the value out where it is wanted, or put it in quotes if `*` was meant",
                );
                self.add_node(Node { span: range, value: Value::Refused })
            }
            Event::Scalar(text, style, anchor, tag) => {
                self.refuse_anchor_and_tag(&range, anchor, tag.is_some());
                let plain = style == ScalarStyle::Plain;
                let value = Value::Scalar { text: text.into_owned(), plain };
                let node = Node { span: range, value };
                self.remember_anchor(anchor, &node);
                self.add_node(node)
            }
            Event::SequenceStart(anchor, tag) => {
                self.refuse_anchor_and_tag(&range, anchor, tag.is_some());
                self.begin(range, anchor, CollectionItems::List(Vec::new()))
            }
            Event::MappingStart(anchor, tag) => {
                self.refuse_anchor_and_tag(&range, anchor, tag.is_some());
                let items =
                    CollectionItems::Map { entries: Vec::new(), seen: BTreeMap::new(), key: None };
                self.begin(range, anchor, items)
            }
            Event::SequenceEnd | Event::MappingEnd => self.end(range),
        }
    }

    fn document(&mut self, range: Range<usize>) -> bool {
        self.documents += 1;
        if self.documents > 1 {
            self.refuse(
                range,
                "a second document begins here",
                "keep one document a file: remove `---`, or put the rest into a file of its own",
            );
        }
        self.documents == 1
    }

    /// Stores the value of an anchor.
    fn remember_anchor(&mut self, anchor: usize, node: &Node) {
        if anchor > 0
            && let Some(anchored) = &mut self.anchored
        {
            anchored.insert(anchor, node.clone());
        }
    }

    fn refuse_anchor_and_tag(&mut self, range: &Range<usize>, anchor: usize, tag: bool) {
        if anchor > 0 && self.anchored.is_none() {
            self.refuse(
                range.clone(),
                "anchors are not accepted in a policy",
                "remove the `&name` before it",
            );
        }
        if tag {
            self.refuse(
                range.clone(),
                "tags are not accepted in a policy",
                "remove the `!tag` before it",
            );
        }
    }

    fn begin(&mut self, range: Range<usize>, anchor: usize, contents: CollectionItems) -> bool {
        if self.open.len() >= DEEPEST {
            self.refuse(
                range,
                format!("nested more than {DEEPEST} levels deep"),
                "a policy needs about six",
            );
            return false;
        }

        let flow = !range.is_empty();
        self.open.push(OpenCollection { start: range.start, anchor, flow, contents });
        true
    }

    fn end(&mut self, range: Range<usize>) -> bool {
        let open = self.open.pop().expect("the parser ends only what it began");
        // A block's range extends to the next item, so trailing blanks are removed.
        let stop = if open.flow { range.end } else { range.start };
        let inside = &self.text[open.start..stop.max(open.start)];
        let span = open.start..open.start + inside.trim_end().len();

        let value = match open.contents {
            CollectionItems::List(nodes) => Value::List(nodes),
            CollectionItems::Map { entries, .. } if open.flow => {
                Value::Map(self.rejoin_split_values(entries))
            }
            CollectionItems::Map { entries, .. } => Value::Map(entries),
        };

        let node = Node { span, value };
        self.remember_anchor(open.anchor, &node);
        self.add_node(node)
    }

    /// Rejoins values that were split at commas. In `{ from: 0 8 * * Mon,Wed, for: 1h }` YAML sees
    /// a key `Wed` without a value.
    fn rejoin_split_values(&mut self, entries: Vec<Entry>) -> Vec<Entry> {
        let mut kept: Vec<Entry> = Vec::new();
        let mut rejoined = BTreeSet::new();
        for entry in entries {
            let last = kept.len().wrapping_sub(1);
            match kept.last_mut() {
                Some(before)
                    if is_split_off(self.text, &entry.key_span)
                        && (rejoined.contains(&last) || before.node.is_plain_word()) =>
                {
                    let span = before.node.span.start..entry.key_span.end;
                    before.node = Node { span, value: Value::Refused };
                    rejoined.insert(last);
                }
                Some(_) | None => kept.push(entry),
            }
        }

        for Entry { key, node, .. } in rejoined.into_iter().map(|at| &kept[at]) {
            let mut path = self.path();
            push_key(&mut path, key);
            let value = brief(&self.text[node.span.clone()]);
            let list = if value.contains(' ') {
                String::new()
            } else {
                format!(", or in brackets if it is a list: [{value}]")
            };
            let help = format!("put it in quotes: \"{value}\"{list}");
            self.refuse_at(path, node.span.clone(), "a comma ends a value in braces", help);
        }
        kept
    }

    /// Adds a finished node as a key, a value, an item or the root.
    fn add_node(&mut self, node: Node) -> bool {
        self.nodes += 1;
        if self.nodes > MOST_NODES {
            self.refuse(
                node.span,
                format!("more than {MOST_NODES} values in one file"),
                "split it, if it is a policy at all",
            );
            return false;
        }

        match self.open.last_mut() {
            None => self.root = Some(node),
            Some(OpenCollection { contents: CollectionItems::List(nodes), .. }) => nodes.push(node),
            Some(OpenCollection {
                contents: CollectionItems::Map { key: key @ None, .. }, ..
            }) => match node.value {
                Value::Scalar { text, .. } => *key = Some((text, node.span)),
                Value::List(_) | Value::Map(_) | Value::Refused => {
                    // A rejected key was already reported, but its value still follows.
                    let reported = matches!(node.value, Value::Refused);
                    *key = Some((String::new(), node.span.clone()));
                    if !reported {
                        self.refuse(
                            node.span,
                            "a list or mapping is where a key belongs",
                            "write a plain word before the colon",
                        );
                    }
                }
            },
            Some(OpenCollection {
                contents: CollectionItems::Map { key: Some(_), .. }, ..
            }) => self.add_entry(node),
        }
        true
    }

    /// Adds a value to its key, unless the key is not allowed there.
    fn add_entry(&mut self, node: Node) {
        let path = self.path();
        let Some(OpenCollection { contents: CollectionItems::Map { entries, seen, key }, .. }) =
            self.open.last_mut()
        else {
            return;
        };
        let Some((key, key_span)) = key.take() else {
            return;
        };

        if let Some(first) = seen.get(&key)
            && !is_split_off(self.text, &key_span)
        {
            let line = self.text[..*first].matches('\n').count() + 1;
            let message = format!("the key `{}` is given twice", brief(&key));
            let help = format!("keep one of them; the first is in line {line}");
            return self.record(SyntaxError {
                kind: FaultKind::DuplicateKey,
                span: key_span,
                path,
                message,
                help,
            });
        }

        seen.insert(key.clone(), key_span.start);
        let merges = key == MERGE;
        // A merge is kept as a rejected value, so that the keys it may contain are not reported as
        // missing.
        let node = if merges { Node { value: Value::Refused, ..node } } else { node };
        entries.push(Entry { key, key_span: key_span.clone(), node });
        if merges {
            self.refuse_at(
                path,
                key_span,
                "merge keys are not accepted in a policy",
                "write the keys out where they are wanted",
            );
        }
    }
}

/// Whether a key in braces is really the rest of the previous value: it follows a comma without a
/// blank, and has no colon.
fn is_split_off(text: &str, key: &Range<usize>) -> bool {
    text[..key.start].ends_with(',') && !has_colon(text, key)
}

/// Whether a key has a colon, which is optional only in braces.
pub fn has_colon(text: &str, key: &Range<usize>) -> bool {
    text[key.end..].trim_start().starts_with(':')
}

/// The key that merges another mapping in YAML 1.1.
pub const MERGE: &str = "<<";

/// Extends a path by a key.
fn push_key(path: &mut String, key: &str) {
    if !path.is_empty() {
        path.push('.');
    }
    *path += &brief(key);
}

/// Shortens a word for use in a sentence.
pub fn brief(word: &str) -> String {
    const LONGEST: usize = 60;
    if word.chars().count() <= LONGEST {
        word.to_owned()
    } else {
        word.chars().take(LONGEST).chain(['…']).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn broken(text: &str) -> Vec<(String, String)> {
        let diagnose = |broken: SyntaxError| {
            (text[broken.span].to_owned(), broken.message + "; " + &broken.help)
        };
        tree(text).broken.into_iter().map(diagnose).collect()
    }

    #[test]
    fn every_value_knows_its_place() {
        let text = "ä: {b: \"ö\", c: [x, 'y z']}\n";
        let Tree { root: Some(Node { value: Value::Map(top), span }), broken, .. } = tree(text)
        else {
            panic!("a mapping")
        };

        assert_eq!(broken, []);
        assert_eq!((&text[span], &text[top[0].key_span.clone()]), (text.trim_end(), "ä"));
        assert_eq!(&text[top[0].node.span.clone()], "{b: \"ö\", c: [x, 'y z']}");
        let Value::Map(inner) = &top[0].node.value else { panic!("a mapping") };
        assert_eq!(&text[inner[0].node.span.clone()], "\"ö\"");
        let Value::List(list) = &inner[1].node.value else { panic!("a list") };
        assert_eq!(&text[list[1].span.clone()], "'y z'");
    }

    #[test]
    fn ambiguous_characters_are_refused_at_their_place() {
        for (text, place, says) in [
            ("a: &x 1\nb: *x\n", "&x 1", "anchors"),
            ("a: !!str 1\n", "!!str 1", "tags"),
            ("a: {<<: {b: 1}}\n", "<<", "merge keys"),
            ("a: 1\n---\nb: 2\n", "---", "second document"),
            ("a: 1\nb: 2\na: 3\n", "a", "the first is in line 1"),
            ("[a]: 1\n", "[a]", "where a key belongs"),
            ("from: * * * * *\n", "* * * * *", "in quotes"),
            ("run: [{ from: */5 * * * *, for: 1m }]\n", "*/5 * * * *", "in quotes"),
            ("a:\n\t- b\n", "\t", "indent by spaces"),
            ("a: @daily\n", "@daily", "in quotes"),
            ("name: a: b\n", "a: b", "in quotes: \"a: b\""),
            (
                "{ from: 0 8 * * Mon,Wed,Fri, to: 0 9 * * Mon,Wed }\n",
                "0 8 * * Mon,Wed,Fri",
                "a comma ends a value in braces; put it in quotes: \"0 8 * * Mon,Wed,Fri\"",
            ),
        ] {
            let found = broken(text);
            assert!(
                found.iter().any(|(at, value)| at == place && value.contains(says)),
                "{text:?}: {found:?}"
            );
        }
    }

    #[test]
    fn an_encoding_error_names_its_position() {
        for (text, path) in [
            ("policies:\n- name: a\n- run:\n  - from: * * * * *\n", "policies[1].run[0].from"),
            ("hosts:\n  a: { tier: low, tier: low }\n", "hosts.a.tier"),
            ("hosts:\n  a: { <<: {} }\n", "hosts.a.<<"),
            ("hosts:\n  a: &x { tier: low }\n", "hosts.a"),
            ("guests:\n- match: { vmid: [1, !!int 2] }\n", "guests[0].match.vmid[1]"),
            ("guests:\n- prefer: *x\n", "guests[0].prefer"),
            ("hosts:\n  a:\n    tier: @low\n", "hosts.a.tier"),
            ("a: 1\n---\nb: 2\n", ""),
        ] {
            let broken = tree(text).broken;
            assert_eq!(broken[0].path, path, "{text:?}: {broken:?}");
        }
    }

    #[test]
    fn entries_before_a_syntax_error_are_kept() {
        let kept = |text: &str| {
            let Tree { root, cut, .. } = tree(text);
            assert!(cut, "{text:?}");
            let Some(Node { value: Value::Map(sections), .. }) = root else {
                panic!("{text:?}: {root:?}")
            };

            let diagnose = |section: &Entry| match &section.node.value {
                Value::Map(entries) => {
                    let keys: Vec<&str> = entries.iter().map(|entry| entry.key.as_str()).collect();
                    format!("{}: {}", section.key, keys.join(" "))
                }
                Value::List(items) => format!("{}: {}", section.key, items.len()),
                Value::Scalar { text, .. } => format!("{}: {text}", section.key),
                Value::Refused => format!("{}: refused", section.key),
            };
            sections.iter().map(diagnose).collect::<Vec<_>>().join("; ")
        };

        let text = "zone: UTC\nhosts:\n  a: { tier: low }\n  b: { tier: [ }\n";
        assert_eq!(kept(text), "zone: UTC; hosts: a");

        let text = "hosts:\n  a: {}\npolicies:\n- name: a\n- name: b\n- name: c: d\n";
        assert_eq!(kept(text), "hosts: a; policies: 2");

        // An entry may have been cut short by a syntax error that follows it.
        let text = "hosts:\n  a: {}\npolicies:\n  - name: a\n  - name: b\n   run: c\n";
        assert_eq!(kept(text), "hosts: a; policies: 1");
        assert_eq!(kept("zone: UTC\nhosts:\n  a:\n    tier: low\n mac: b\n"), "zone: UTC");
        assert_eq!(kept("zone: UTC\nhosts:\n  name: a\n  - tier: low\n"), "zone: UTC");
        assert_eq!(kept("zone: UTC\nhosts: [\n"), "zone: UTC");
        assert!(tree("[[[").root.is_some_and(|root| matches!(root.value, Value::List(_))));
    }

    #[test]
    fn hostile_texts_are_parsed_quickly() {
        for text in [
            "[".repeat(100_000),
            "- ".repeat(100_000),
            "{a: ".repeat(50_000),
            "[],".repeat(200_000),
        ] {
            assert!(!tree(&text).broken.is_empty());
        }
        assert!(!tree(&format!("[{}]", "1,".repeat(200_000))).broken.is_empty());
        assert!(tree("").root.is_none());
    }
}
