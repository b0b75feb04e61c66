//! Explains YAML syntax errors in plain words and at the place of the mistake.
//!
//! A parser notices a mistake late: an unclosed bracket at the next line's colon, a tab after it.
//! The owner looks at the reported place, so the actual place is searched for in the text.

use std::ops::Range;

use super::{SyntaxError, brief};
use crate::diagnostic::FaultKind;

/// Explains the error at `at`, where the parser stopped with its message `info`. `bracket` is the
/// position of the innermost open bracket. The first explanation that fits is taken.
pub(super) fn explain(text: &str, at: usize, info: &str, bracket: Option<usize>) -> SyntaxError {
    // After a colon, YAML takes a tab for a space. No position changes.
    let text = &text.replace(":\t", ": ");
    conflict(text)
        .or_else(|| fence(text))
        .or_else(|| unquoted_value(text, at))
        .or_else(|| tab(text, at, info))
        .or_else(|| quote(text, at, info))
        .or_else(|| bracket.and_then(|open| unclosed(text, open)))
        .or_else(|| second_colon(text, at, info))
        .or_else(|| comma(text, at, info))
        .or_else(|| needless_bracket(text, at, info))
        .or_else(|| missing_space(text, at, info))
        .or_else(|| missing_colon(text, at, info))
        .or_else(|| indent(text, at, info))
        .unwrap_or_else(|| {
            let end = text[at..].chars().next().filter(|c| !c.is_control());
            syntax_error(
                at..end.map_or(at, |c| at + c.len_utf8()),
                format!("this is not YAML: {info}"),
                "look for a missing quote, bracket or colon, or a wrong indent, here or in the \
                 line before",
            )
        })
}

fn syntax_error(
    span: Range<usize>,
    message: impl Into<String>,
    help: impl Into<String>,
) -> SyntaxError {
    SyntaxError {
        kind: FaultKind::Other,
        span,
        path: String::new(),
        message: message.into(),
        help: help.into(),
    }
}

/// The line that contains `at`, without its end.
fn line_of(text: &str, at: usize) -> Range<usize> {
    let start = text[..at].rfind(['\n', '\r']).map_or(0, |before| before + 1);
    start..text[at..].find(['\n', '\r']).map_or(text.len(), |after| at + after)
}

/// The byte range of `part`, which is a slice of `text`.
fn span_of(text: &str, part: &str) -> Range<usize> {
    let start = part.as_ptr() as usize - text.as_ptr() as usize;
    start..start + part.len()
}

/// Conflict markers that git leaves in a file after a failed merge.
fn conflict(text: &str) -> Option<SyntaxError> {
    let line = text.lines().find(|line| line.starts_with("<<<<<<< "))?;
    Some(syntax_error(
        span_of(text, line),
        "a merge conflict was left in this file",
        "keep one of the two versions, and remove the lines `<<<<<<<`, `=======` and `>>>>>>>`",
    ))
}

/// A Markdown code fence, copied along with the file.
fn fence(text: &str) -> Option<SyntaxError> {
    let line = text.lines().find(|line| line.starts_with("```"))?;
    let help = "remove the lines that begin with ```";
    Some(syntax_error(
        span_of(text, line),
        "this marks code in a chat or a README, and is not YAML",
        help,
    ))
}

/// A value that needs quotes, usually a cron expression.
fn unquoted_value(text: &str, at: usize) -> Option<SyntaxError> {
    // The parser often notices a mistake lines later; a value that begins with a special character
    // is in the line of `at`.
    let value = value_in(&text[line_of(text, at)])?;
    let message = match value.chars().next()? {
        '*' => "an unquoted `*` begins an alias in YAML",
        '@' | '`' | '%' => "a value may not begin with this character in YAML",
        _ => return None,
    };
    Some(syntax_error(
        span_of(text, value),
        message,
        format!("put it in quotes: \"{}\"", brief(value)),
    ))
}

fn second_colon(text: &str, at: usize, info: &str) -> Option<SyntaxError> {
    let colon = ["mapping values are not allowed", "illegal placement of ':'"];
    let (_, value) = text[line_of(text, at)].split_once(": ")?;
    let second = value.contains(": ") || value.trim_end().ends_with(':');
    let value = value.trim();
    (second && colon.iter().any(|known| info.starts_with(known))).then(|| {
        let help = format!("put it in quotes: \"{}\"", brief(value));
        syntax_error(span_of(text, value), "this value has a second colon", help)
    })
}

/// An unclosed quoted text; the parser stops at its opening quote.
fn quote(text: &str, at: usize, info: &str) -> Option<SyntaxError> {
    let sign = text[at..].chars().next().filter(|sign| matches!(sign, '"' | '\''));
    match (info, sign) {
        (
            "while scanning a quoted scalar, found unexpected end of stream"
            | "while scanning a quoted scalar, found unexpected document indicator"
            | "invalid indentation in quoted scalar",
            Some(sign),
        ) => {
            let help = format!("write `{sign}` where the text ends");
            Some(syntax_error(at..at + 1, "this quote is not closed", help))
        }
        ("invalid trailing content after double-quoted scalar", _) if !after_blank(text, at) => {
            Some(syntax_error(
                at..at + text[at..].chars().next().map_or(0, char::len_utf8),
                "the quotes close before this",
                "put the whole value into one pair of quotes; inside of '…' a quote is written twice",
            ))
        }
        ("while parsing a quoted scalar, found unknown escape character", _) => Some(syntax_error(
            at..at + text[at..].chars().next().map_or(0, char::len_utf8),
            "a backslash in double quotes begins an escape sequence that YAML does not know",
            "use single quotes, or write the backslash twice",
        )),
        _ => None,
    }
}

/// The bracket at `open`, if it is not closed or closed by the wrong one.
fn unclosed(text: &str, open: usize) -> Option<SyntaxError> {
    let (sign, closing, what) = match text[open..].chars().next()? {
        '[' => ('[', ']', "list"),
        '{' => ('{', '}', "mapping"),
        _ => return None,
    };

    match closed_by(text, open) {
        Some(at) if text[at..].starts_with(closing) => None,
        Some(at) => {
            let message = format!("`{}` does not close the `{sign}` before it", &text[at..=at]);
            Some(syntax_error(at..at + 1, message, format!("write `{closing}`")))
        }
        None => Some(syntax_error(
            open..open + 1,
            format!("this `{sign}` is not closed"),
            format!("write `{closing}` where the {what} ends"),
        )),
    }
}

/// The bracket that closes the one at `open`, whether it matches or not.
fn closed_by(text: &str, open: usize) -> Option<usize> {
    let mut depth = 0u32;
    let mut quoted: Option<char> = None;
    let mut before = ' ';
    let mut signs = text[open..].char_indices();
    while let Some((at, sign)) = signs.next() {
        match (quoted, sign) {
            (Some('"'), '\\') => drop(signs.next()),
            (Some(quote), _) if quote == sign => quoted = None,
            (Some(_), _) => {}
            // Within a word a quote is an ordinary character: don't.
            (None, '"' | '\'') if " \t\r\n,:[{".contains(before) => quoted = Some(sign),
            (None, '#') if before.is_whitespace() => {
                signs.by_ref().find(|(_, sign)| matches!(sign, '\n' | '\r'));
            }
            (None, '[' | '{') => depth += 1,
            (None, ']' | '}') if depth == 1 => return Some(open + at),
            (None, ']' | '}') => depth -= 1,
            (None, _) => {}
        }
        before = sign;
    }
    None
}

fn after_blank(text: &str, at: usize) -> bool {
    text[..at].ends_with([' ', '\t'])
}

/// Missing commas between values in brackets.
fn comma(text: &str, at: usize, info: &str) -> Option<SyntaxError> {
    let follows_quotes =
        info == "invalid trailing content after double-quoted scalar" && after_blank(text, at);
    let expected = info.contains("',' or") || follows_quotes;
    if !expected {
        return None;
    }

    // The parser treats the key as part of the previous value, and stops at the colon.
    let key =
        key_before(&text[..at + usize::from(text[at..].starts_with(':'))]).map_or(0, str::len);
    let at = at - key;
    let word = text[at..].split([',', ' ', ':', ']', '}', '\n', '\r']).next().unwrap_or_default();
    Some(syntax_error(
        at..at + word.len(),
        "there is no comma before this",
        "write `, ` between two values",
    ))
}

fn needless_bracket(text: &str, at: usize, info: &str) -> Option<SyntaxError> {
    let sign = text[at..].chars().next().filter(|sign| matches!(sign, ']' | '}'))?;
    (info == "misplaced bracket").then(|| {
        let message = format!("this `{sign}` closes nothing");
        syntax_error(at..at + 1, message, "remove it, or look for the bracket that it should close")
    })
}

/// The lines that are neither blank nor comments, from the one at `at` upwards.
fn content_lines_upwards(text: &str, at: usize) -> impl Iterator<Item = &str> {
    text[..line_of(text, at).end]
        .lines()
        .rev()
        .map(str::trim)
        .filter(|line| !line.is_empty() && !line.starts_with('#'))
}

/// `tier:high`, which YAML reads as one word that continues in the next line.
fn missing_space(text: &str, at: usize, info: &str) -> Option<SyntaxError> {
    let unexpected = [
        "simple key expect",
        "mapping values are not allowed",
        "illegal placement",
        "while parsing a block mapping",
    ];
    if !unexpected.iter().any(|known| info.starts_with(known)) {
        return None;
    }

    // The parser stops in the faulty line, or in the next one with content.
    let (key, value) = content_lines_upwards(text, at)
        .take(2)
        .filter(|line| !line.contains(": "))
        .find_map(|line| {
            let (key, value) = line.trim_start_matches("- ").split_once(':')?;
            let is_key = key.chars().all(|c| c.is_ascii_alphabetic() || matches!(c, '_' | '-'));
            let has_both = !key.is_empty() && !value.is_empty();
            let joined = is_key && has_both && !value.starts_with([' ', '/']);
            joined.then_some((key, value))
        })?;

    let help = format!("write `{key}: {}`", brief(value));
    let at = span_of(text, key).start..span_of(text, value).end;
    Some(syntax_error(at, "the space after the colon is missing", help))
}

/// A missing colon; the parser stops at the next one, some lines below.
fn missing_colon(text: &str, at: usize, info: &str) -> Option<SyntaxError> {
    if !info.starts_with("simple key expect") {
        return None;
    }
    let key = content_lines_upwards(text, at).find(|line| !line.contains(':'))?;
    let help = format!("write `{}:`", brief(key));
    Some(syntax_error(span_of(text, key), "the colon after this key is missing", help))
}

fn indent(text: &str, at: usize, info: &str) -> Option<SyntaxError> {
    let fits_nothing = [
        "mapping values are not allowed in this context",
        "while parsing a block mapping, did not find expected key",
        "while parsing a block collection, did not find expected '-' indicator",
        "block sequence entries are not allowed in this context",
        "invalid indentation",
    ];
    let line = text[line_of(text, at)].trim();
    (fits_nothing.contains(&info) && !line.is_empty()).then(|| {
        let key = line.split_once(':').map_or(line, |(key, _)| key);
        syntax_error(
            span_of(text, key),
            "the indentation of this line does not fit the lines above",
            "items of one block begin in the same column; look at the indent here and above, \
             and for a `- ` too many or too few",
        )
    })
}

/// The column of a position in its line.
pub(super) fn column(text: &str, at: usize) -> usize {
    at - line_of(text, at).start
}

/// The column of `at`, if only spaces precede it in its line.
pub(super) fn leads_line(text: &str, at: usize) -> Option<usize> {
    let column = column(text, at);
    text[at - column..at].trim_matches(' ').is_empty().then_some(column)
}

/// The key before the colon at the end of `text`.
pub(super) fn key_before(text: &str) -> Option<&str> {
    let before = text.trim_end_matches([' ', '\t']).strip_suffix(':')?;
    let named = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.');
    Some(&before[before.trim_end_matches(named).len()..]).filter(|key| !key.is_empty())
}

/// The tab that caused the error, if there is one. The parser stops after the tab, or at the value
/// before it, some lines above.
fn tab(text: &str, at: usize, info: &str) -> Option<SyntaxError> {
    let found = |tab: usize, message: &str, help: &str| syntax_error(tab..tab + 1, message, help);
    let indents = |tab: usize| text[line_of(text, tab).start..tab].trim().is_empty();
    let indented =
        |tab| found(tab, "a tab indents this line, which YAML does not allow", "indent by spaces");

    let line = line_of(text, at);
    let here = text[line.clone()].find('\t').map(|tab| line.start + tab);
    if let Some(tab) = here.filter(|tab| indents(*tab)) {
        return Some(indented(tab));
    }

    if !info.split(' ').any(|word| word.starts_with("tab")) {
        return None;
    }
    let mut ahead = text[at..].match_indices('\t').map(|(tab, _)| at + tab);
    if let Some(tab) = ahead.clone().find(|tab| indents(*tab)) {
        return Some(indented(tab));
    }
    let tab = ahead.next()?;
    Some(found(tab, "this is a tab, which YAML does not allow", "write spaces instead"))
}

/// The text after the first `: ` or `- ` of a line.
fn value_in(line: &str) -> Option<&str> {
    let mut rest = line.trim_start();
    while let Some(item) = rest.strip_prefix("- ") {
        rest = item.trim_start();
    }
    if !rest.starts_with('*') {
        // In `{ from: *, … }` the special character may follow a later key.
        let after = rest.match_indices(": ").map(|(at, _)| rest[at + 2..].trim_start());
        let signed = after.clone().find(|value| value.starts_with(['*', '@', '`', '%']));
        rest = signed.or_else(|| after.clone().next())?;
    }

    // In brackets the value ends at a comma, but not at the one in `8,12`.
    let bracketed = line[..line.len() - rest.len()].contains(['{', '[']);
    let ends: &[&str] = if bracketed { &[" #", ", ", "}", "]"] } else { &[" #"] };
    let end = ends.iter().filter_map(|end| rest.find(end)).min().unwrap_or(rest.len());
    Some(rest[..end].trim_end()).filter(|value| !value.is_empty())
}

#[cfg(test)]
mod tests {
    use super::super::tree;

    /// The errors of a text, as `line:column path: message`.
    fn describe(text: &str) -> String {
        let broken = tree(text).broken;
        let [error] = &broken[..] else { panic!("{text:?}: {broken:?}") };
        let before = &text[..error.span.start];
        let column = before.rsplit('\n').next().unwrap().chars().count() + 1;
        format!("{}:{column} {}: {}", before.matches('\n').count() + 1, error.path, error.message)
    }

    #[test]
    fn a_mistake_is_reported_where_it_was_made() {
        for (text, said) in [
            (
                "hosts:\n  a: { tier: low\n  b: { tier: low }\n",
                "2:6 hosts.a: this `{` is not closed",
            ),
            ("hosts:\n  a: { tier: low\n", "2:6 hosts.a: this `{` is not closed"),
            (
                "policies:\n- name: a\n  hosts: [b\n  run: [{ from: 'a', for: 1h }]\n",
                "3:10 policies[0].hosts: this `[` is not closed",
            ),
            (
                "policies:\n- name: a\n  run: [{ from: 'a' } # don't ]\n- name: b\n",
                "3:8 policies[0].run: this `[` is not closed",
            ),
            (
                "hosts:\n  a: { mac: [b} }\n",
                "2:15 hosts.a.mac[1]: `}` does not close the `[` before it",
            ),
            ("hosts:\n  a: { tier: low }}\n", "2:19 hosts: this `}` closes nothing"),
            ("hosts:\n  a: { mac: \"b }\n  c: {}\n", "2:13 hosts.a.mac: this quote is not closed"),
            (
                "hosts:\n  a:\n    mac: 'b\n    tier: low\n",
                "3:10 hosts.a.mac: this quote is not closed",
            ),
            (
                "hosts:\n  a: { tier: low }\npolicies\n  - name: a\n",
                "3:1 : the colon after this key is missing",
            ),
            (
                "hosts:\n  a:\n    tier: low\n   mac: b\n",
                "4:4 hosts: the indentation of this line does not fit the lines above",
            ),
            (
                "policies:\n  name: a\n    hosts: b\n",
                "3:5 policies: the indentation of this line does not fit the lines above",
            ),
            (
                "hosts:\n  a:\n    tier:high\n    # its card\n    mac: b\n",
                "3:5 hosts: the space after the colon is missing",
            ),
            ("a: { b: c d: e }\n", "1:11 a: there is no comma before this"),
            ("a: { b: \"c\" d: e }\n", "1:13 a.b: there is no comma before this"),
            ("a: 'it's'\n", "1:8 a: the quotes close before this"),
            ("<<<<<<< HEAD\na: b\n=======\n", "1:1 : a merge conflict was left in this file"),
            ("a: [\n  b,\n  c\n  d: e: f\n]\n", "4:6 a[1].d: this value has a second colon"),
        ] {
            assert_eq!(describe(text), said, "{text}");
        }
    }

    #[test]
    fn a_tab_after_a_colon_is_not_blamed_for_another_mistake() {
        for text in ["a: 'b\n", "a: b: c\n", "a:\n  b: c\n d: e\n"] {
            assert_eq!(describe(&text.replace(": ", ":\t")), describe(text), "{text:?}");
        }
        assert!(describe("a: \0\nb: 'c\td'\n").ends_with("found unprintable character"));
    }

    #[test]
    fn an_unquoted_star_is_shown_completely() {
        for (text, value) in [
            ("from: */5 8,12 * * * # often\n", "*/5 8,12 * * *"),
            ("run: [{ from: */5 8,12 * * *, for: 1m }]\n", "*/5 8,12 * * *"),
            ("- * * * * *\n", "* * * * *"),
        ] {
            let broken = tree(text).broken;
            assert_eq!(&text[broken[0].span.clone()], value, "{broken:?}");
        }
    }

    #[test]
    fn a_tab_is_reported_at_its_line() {
        assert!(tree("timezone:\tUTC\nhosts:\n").broken.is_empty(), "YAML allows this tab");
        for (text, line) in [
            ("hosts:\n\thost1: { tier: low }\n", 2),
            ("hosts:\n  host1: { tier: low }\n\thost2: { tier: low }\n", 3),
            ("policies:\n  - name: a\n\thosts: [x]\n", 3),
            ("hosts:\n  host1:\n    tier: low\n\t  mac: x\n  host2:\n    tier: low\n", 4),
            ("hosts:\n  host1:\n    tier:\t low\n    \tmac: x\n", 4),
            ("hosts:\n  host1: {\n\ttier: low }\n", 3),
        ] {
            let broken = tree(text).broken;
            let [error] = &broken[..] else { panic!("{text:?}: {broken:?}") };
            let found = text[..error.span.start].matches('\n').count() + 1;
            assert_eq!((found, &text[error.span.clone()]), (line, "\t"), "{text:?}: {error:?}");
            assert!(error.message.starts_with("a tab "), "{error:?}");
        }
    }
}
