//! Formats faults for people: the place, the line with carets under the faulty text, and the
//! remedy.

use annotate_snippets::{AnnotationKind, Group, Level, Origin, Renderer, Snippet};

use super::text::{Diagnostic, PolicyFile, Severity};

/// Longer lines are not shown. They are unreadable, and would be copied for each of their faults.
const LONGEST_LINE: usize = 4_096;

/// All faults in the style of the Rust compiler, with a count at the end; empty without faults.
pub fn render(faults: &[Diagnostic], files: &[PolicyFile]) -> String {
    draw(faults, files, &Renderer::plain())
}

/// The same with colours, for a terminal.
pub fn render_coloured(faults: &[Diagnostic], files: &[PolicyFile]) -> String {
    draw(faults, files, &Renderer::styled())
}

fn draw(faults: &[Diagnostic], files: &[PolicyFile], renderer: &Renderer) -> String {
    let mut text = String::new();
    for fault in faults {
        let file = files.iter().find(|file| file.name == fault.file);
        text += &renderer.render(&[group(&escaped(fault), file)]);
        text += "\n\n";
    }

    if !faults.is_empty() {
        text += &count(faults);
        text.push('\n');
    }
    text
}

/// Replaces characters that could control the reader's terminal, because file and host names may
/// contain anything. (The renderer itself does not filter C1 controls.)
fn without_controls(text: &str) -> String {
    let printable = |c: char| match c {
        '\t' => c,
        // These characters change the text direction.
        '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => {
            char::REPLACEMENT_CHARACTER
        }
        c if c.is_control() => char::REPLACEMENT_CHARACTER,
        c => c,
    };
    text.chars().map(printable).collect()
}

fn escaped(fault: &Diagnostic) -> Diagnostic {
    Diagnostic {
        file: without_controls(&fault.file),
        path: without_controls(&fault.path),
        message: without_controls(&fault.message),
        help: without_controls(&fault.help),
        ..fault.clone()
    }
}

fn group<'a>(fault: &'a Diagnostic, file: Option<&'a PolicyFile>) -> Group<'a> {
    let level = match fault.severity {
        Severity::Error => Level::ERROR,
        Severity::Warning => Level::WARNING,
    };
    let group = level.primary_title(fault.message.as_str());

    let group = match file.and_then(|file| line_of(fault, &file.text)) {
        Some((line, span)) => {
            let [before, at, after] =
                [&line[..span.start], &line[span.clone()], &line[span.end..]].map(without_controls);
            let span = before.len()..before.len() + at.len();
            let line = before + &at + &after;

            // Only the line itself is passed on, so that long files cost no time.
            let label = (!fault.path.is_empty()).then_some(fault.path.as_str());
            let carets = AnnotationKind::Primary.span(span).label(label);
            let snippet = Snippet::source(line)
                .line_start(fault.line)
                .path(fault.file.as_str())
                .annotation(carets);
            group.element(snippet)
        }
        None => {
            let origin = Origin::path(fault.file.as_str());
            group.element(origin.line(fault.line).char_column(fault.column))
        }
    };

    if fault.help.is_empty() {
        group
    } else {
        group.element(Level::HELP.message(fault.help.as_str()))
    }
}

/// The first line of the fault, and the range within it.
fn line_of<'t>(fault: &Diagnostic, text: &'t str) -> Option<(&'t str, std::ops::Range<usize>)> {
    let before = text.get(..fault.span.start)?;
    let start = before.rfind(['\n', '\r']).map_or(0, |end| end + 1);
    let rest = &text[start..];
    let line = &rest[..rest.find(['\n', '\r']).unwrap_or(rest.len())];
    if line.is_empty() || line.len() > LONGEST_LINE {
        return None;
    }

    let from = fault.span.start.saturating_sub(start).min(line.len());
    let to = fault.span.end.saturating_sub(start).clamp(from, line.len());
    Some((line, from..to))
}

/// `2 errors and 1 warning`
fn count(faults: &[Diagnostic]) -> String {
    let of = |severity| faults.iter().filter(|fault| fault.severity == severity).count();
    let some = |count: usize, word: &str| match count {
        0 => None,
        1 => Some(format!("1 {word}")),
        _ => Some(format!("{count} {word}s")),
    };

    let parts = [some(of(Severity::Error), "error"), some(of(Severity::Warning), "warning")];
    parts.into_iter().flatten().collect::<Vec<_>>().join(" and ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::read;

    #[test]
    fn file_contents_cannot_control_the_terminal() {
        let text = "hosts:\n  host1: { tier: low, \u{9b}31m: 1 } # \u{9b}2J\n";
        let file = PolicyFile { name: "m\u{1b}[31mX\n.yaml".into(), text: text.into() };

        let faults = read(std::slice::from_ref(&file)).faults;
        assert!(!faults.is_empty());

        let drawn = render(&faults, &[file]);
        let wild = drawn.chars().find(|c| c.is_control() && *c != '\n');
        assert_eq!(wild, None, "{drawn:?}");
        assert!(drawn.contains("m\u{fffd}[31mX\u{fffd}.yaml"), "{drawn}");
        assert_eq!(without_controls("a\u{202e}b\u{2066}\tc"), "a\u{fffd}b\u{fffd}\tc");
    }
}
