//! Output for people (lines, tables, colours, local times), and JSON for programs.
//!
//! Names from the cluster may contain anything, so every text passes [`escaped`] before it is
//! printed: a guest called `\x1b[2J` must not clear the screen. Colours are used only on a terminal
//! and not with `NO_COLOR`, and no information depends on them.

use std::io::{IsTerminal, Write};
use std::sync::OnceLock;

use anstream::{AutoStream, ColorChoice};
use anstyle::AnsiColor;
use jiff::tz::TimeZone;
use jiff::{Timestamp, Zoned};
use serde::Serialize;
use spot_messages::Text;
use spot_model::Vmid;
pub use spot_planner::status::escaped;
use spot_planner::status::{GuestNames, LocalClock, needs_escape};
use textwrap::core::Word;
pub use textwrap::core::display_width;
use textwrap::{WordSeparator, WordSplitter};

/// The time zone of the policies, once they are read; the machine of `spot` is often in UTC.
static ZONE: OnceLock<TimeZone> = OnceLock::new();

/// Shows all times in `zone` from now on.
pub fn set_time_zone(zone: TimeZone) {
    // An error means that it is set already; a command reads its policies once.
    let _ = ZONE.set(zone);
}

static GUEST_NAMES: OnceLock<GuestNames> = OnceLock::new();

/// Shows these names in place of the numbers of guests from now on.
pub fn set_guest_names(names: GuestNames) {
    GUEST_NAMES.get_or_init(|| names);
}

/// The line width if the terminal does not report its own.
const WIDTH: usize = 80;
/// In narrower terminals, tables would consist only of line breaks.
const WIDTH_AT_LEAST: usize = 40;

/// Why no more output is possible.
#[derive(Debug, thiserror::Error)]
pub enum OutputError {
    /// The reader has closed the pipe.
    #[error("the reader closed the pipe")]
    Closed,
    #[error("could not write to standard output")]
    Failed(#[source] std::io::Error),
}

impl From<std::io::Error> for OutputError {
    fn from(error: std::io::Error) -> OutputError {
        match error.kind() {
            std::io::ErrorKind::BrokenPipe => OutputError::Closed,
            _ => OutputError::Failed(error),
        }
    }
}

/// Prints one line.
pub fn line(text: &str) -> Result<(), OutputError> {
    raw(format!("{text}\n").as_bytes())
}

/// Prints bytes unchanged and flushes them.
pub fn raw(bytes: &[u8]) -> Result<(), OutputError> {
    let mut out = std::io::stdout().lock();
    out.write_all(bytes)?;
    Ok(out.flush()?)
}

/// Prints progress or remarks to standard error. A failure is ignored.
pub fn remark(text: &str) {
    let _ =
        writeln!(std::io::stderr(), "{}", readable(&crate::terminal::hints::adapt_commands(text)));
}

/// `text` for standard error; on a terminal it is wrapped between words.
pub fn readable(text: &str) -> String {
    let Some((width, _)) = terminal_size::terminal_size_of(std::io::stderr()) else {
        return text.to_owned();
    };

    let width = usize::from(width.0).max(WIDTH_AT_LEAST);
    let wrap_line = |line: &str| {
        let indent = &line[..line.len() - line.trim_start().len()];
        wrapped(width, indent, &format!("{indent}  "), line)
    };
    text.lines().map(wrap_line).collect::<Vec<_>>().join("\n")
}

/// Prints an indented JSON document.
pub fn json(document: &impl Serialize) -> anyhow::Result<()> {
    Ok(line(&escape_controls(&serde_json::to_string_pretty(document)?))?)
}

/// Prints a JSON document on one line.
pub fn json_line(document: &impl Serialize) -> anyhow::Result<()> {
    Ok(line(&escape_controls(&serde_json::to_string(document)?))?)
}

/// `serde_json` does not escape DEL, C1 control characters and direction marks. In JSON they occur
/// only in strings, where escapes are allowed.
fn escape_controls(json: &str) -> String {
    let mut text = String::with_capacity(json.len());
    for c in json.chars() {
        match c {
            '\n' => text.push(c),
            c if needs_escape(c) => text += &format!("\\u{:04x}", u32::from(c)),
            c => text.push(c),
        }
    }
    text
}

/// Whether standard output is a terminal.
pub fn terminal() -> bool {
    std::io::stdout().is_terminal()
}

/// Width and height of the terminal of standard output.
fn size() -> Option<(usize, usize)> {
    let (width, height) = terminal_size::terminal_size_of(std::io::stdout())?;
    Some((usize::from(width.0), usize::from(height.0)))
}

/// The height of the terminal in lines.
pub fn height() -> Option<usize> {
    size().map(|(_, height)| height)
}

/// Whether standard output supports colours.
pub fn colourful() -> bool {
    AutoStream::choice(&std::io::stdout()) != ColorChoice::Never
}

/// The style of a word.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Style {
    Bold,
    Dim,
    Green,
    Yellow,
    Red,
}

/// The properties of the output: its width, whether it has colours, its time zone.
#[derive(Clone, Debug)]
pub struct Console {
    pub width: usize,
    colour: bool,
    zone: TimeZone,
    pub now: Timestamp,
    names: GuestNames,
}

impl Console {
    /// The present standard output.
    #[expect(clippy::disallowed_methods, reason = "how wide the terminal is, as the shell says")]
    pub fn stdout(now: Timestamp) -> Console {
        let from_shell = std::env::var("COLUMNS").ok().and_then(|text| text.parse().ok());
        let from_terminal = size().map(|(width, _)| width);
        Console {
            width: from_shell.or(from_terminal).unwrap_or(WIDTH).max(WIDTH_AT_LEAST),
            colour: colourful(),
            zone: ZONE.get().cloned().unwrap_or_else(TimeZone::system),
            now,
            names: GUEST_NAMES.get().cloned().unwrap_or_default(),
        }
    }

    /// The same output in another time zone: the demo uses that of the simulated cluster.
    pub fn in_zone(mut self, zone: TimeZone) -> Console {
        self.zone = zone;
        self
    }

    /// The same output with the names of guests.
    pub fn with_guest_names(mut self, names: GuestNames) -> Console {
        self.names = names;
        self
    }

    /// The same output at another time.
    pub fn at(mut self, now: Timestamp) -> Console {
        self.now = now;
        self
    }

    pub fn style(&self, style: Style, text: &str) -> String {
        let style = match style {
            _ if !self.colour => anstyle::Style::new(),
            Style::Bold => anstyle::Style::new().bold(),
            Style::Dim => anstyle::Style::new().dimmed(),
            Style::Green => AnsiColor::Green.on_default(),
            Style::Yellow => AnsiColor::Yellow.on_default(),
            Style::Red => AnsiColor::Red.on_default(),
        };
        format!("{style}{}{style:#}", escaped(text))
    }

    pub fn local(&self, at: Timestamp) -> Zoned {
        self.times().at(at)
    }

    /// `10:15` today, `Tue 10:15` within a week, otherwise with the date.
    pub fn when(&self, at: Timestamp) -> String {
        self.times().when(at)
    }

    /// `2026-11-23 10:15:04`
    pub fn stamp(&self, at: Timestamp) -> String {
        self.times().stamp(at)
    }

    /// A guest by its name, or by its number if it has none.
    pub fn guest(&self, guest: Vmid) -> String {
        self.names.get(&guest).cloned().unwrap_or_else(|| guest.to_string())
    }

    /// `text` with every time in it (RFC 3339, UTC) converted to local time, and with the names of
    /// guests.
    pub fn localised(&self, text: &str) -> String {
        self.times().with_names(&text.into(), &self.names).into()
    }

    /// A sentence that is ready to be printed: it has local times, the names of guests, and
    /// commands that work when they are copied.
    pub fn text(&self, text: &Text) -> String {
        escaped(&crate::terminal::hints::adapted(&self.times().with_names(text, &self.names)))
    }

    fn times(&self) -> LocalClock {
        LocalClock { now: self.now, zone: self.zone.clone() }
    }

    /// `text` wrapped at spaces, every line indented by `indent` (the first by `first`).
    pub fn wrapped(&self, first: &str, indent: &str, text: &str) -> String {
        wrapped(self.width, first, indent, text)
    }

    /// Like [`Console::wrapped`], with a line break at the end.
    pub fn paragraph(&self, first: &str, indent: &str, text: &str) -> String {
        self.wrapped(first, indent, text) + "\n"
    }
}

fn wrapped(width: usize, first: &str, indent: &str, text: &str) -> String {
    let words: Vec<&str> = text.split_whitespace().collect();
    if words.is_empty() {
        // textwrap would drop `first`, which may be the other cells of a row.
        return first.trim_end().to_owned();
    }

    // A command or a path must stay whole, so that it can be pasted.
    let options = textwrap::Options::new(width)
        .initial_indent(first)
        .subsequent_indent(indent)
        .break_words(false)
        .word_splitter(WordSplitter::NoHyphenation)
        .word_separator(WordSeparator::Custom(unbreakable_parts));
    textwrap::fill(&words.join(" "), options)
}

/// The words of `text`. A quoted item of a YAML list or a quoted path stays whole, so that it can
/// be pasted.
fn unbreakable_parts(mut text: &str) -> Box<dyn Iterator<Item = Word<'_>> + '_> {
    Box::new(std::iter::from_fn(move || {
        let quoted = if text.starts_with("`- {") { text.find("}`") } else { end_of_quotes(text) };
        let quoted = quoted.unwrap_or(0);
        let end = text[quoted..].find(' ').map_or(text.len(), |at| quoted + at + 1);
        let part = &text[..end];
        text = &text[end..];
        (!part.is_empty()).then(|| Word::from(part))
    }))
}

/// Where the closing quote is, if `text` begins with a word that is quoted for a shell.
fn end_of_quotes(text: &str) -> Option<usize> {
    // A quote within the word is written like this.
    let rest = text.strip_prefix('\'')?.replace(r"'\''", "....");
    Some(rest.find('\'')? + 1)
}

/// Columns as wide as their widest cell, with two spaces between them. The last column is wrapped
/// at the output's width.
pub fn table(console: &Console, rows: &[Vec<String>]) -> String {
    let columns = rows.iter().map(Vec::len).max().unwrap_or(0);
    let width = |column: usize| {
        rows.iter()
            .filter_map(|row| row.get(column))
            .map(|cell| display_width(cell))
            .max()
            .unwrap_or(0)
    };
    let widths: Vec<usize> = (0..columns).map(width).collect();

    let mut out = String::new();
    for row in rows {
        let mut start = String::new();
        let last = row.len().saturating_sub(1);
        for (column, cell) in row.iter().enumerate().take(last) {
            let gap = widths[column] - display_width(cell) + 2;
            start += cell;
            start += &" ".repeat(gap);
        }

        let cell = row.last().map_or("", String::as_str);
        let column = display_width(&start);
        // A text of up to two lines stays in its column. A longer one continues further left if
        // that is needed to give it half of the width.
        let is_short = display_width(cell) <= 2 * console.width.saturating_sub(column);
        let indent = " ".repeat(if is_short { column } else { column.min(console.width / 2) });
        out += &console.wrapped(&start, &indent, cell);
        out.push('\n');
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    fn console() -> Console {
        Console {
            width: 40,
            colour: true,
            zone: TimeZone::UTC,
            now: "2026-11-23T10:15:00Z".parse().unwrap(),
            names: GuestNames::new(),
        }
    }

    #[test]
    fn hostile_names_are_escaped() {
        assert_eq!(escaped("a\x1b[2Jb\u{9b}c\u{202e}d\n"), "a\\u{1b}[2Jb\\u{9b}c\\u{202e}d\\u{a}");
        assert_eq!(escape_controls("{\"a\":\"\u{9b}\u{7f}\"}"), "{\"a\":\"\\u009b\\u007f\"}");
        assert_eq!(console().style(Style::Red, "x\x1b"), "\x1b[31mx\\u{1b}\x1b[0m");
    }

    #[test]
    fn a_quoted_path_is_not_wrapped() {
        let path = r"'/srv/my lab/anna'\''s home/spot.yaml'";
        let text = wrapped(24, "", "", &format!("run spot --config {path} status"));
        assert_eq!(text, format!("run spot --config\n{path}\nstatus"));
    }

    #[test]
    fn the_last_column_wraps_with_its_indent() {
        let rows = vec![
            vec![
                console().style(Style::Green, "host1"),
                "awake".into(),
                "a long story told".into(),
            ],
            vec!["h2".into(), "resting".into(), "in more than thirty places".into()],
        ];

        assert_eq!(
            table(&console(), &rows),
            "\x1b[32mhost1\x1b[0m  awake    a long story told\n\
             h2     resting  in more than thirty\n                places\n"
        );
    }

    #[test]
    fn a_row_whose_last_cell_is_empty_is_kept() {
        assert_eq!(table(&console(), &[vec!["host1".into(), String::new()]]), "host1\n");
    }

    #[test]
    fn timestamps_in_a_sentence_become_local_times() {
        let text = "anna wants host3 until 2026-11-23T11:45:00.5Z, asked at 2026-11-24T07:00:00Z.";
        assert_eq!(console().localised(text), "anna wants host3 until 11:45, asked at Tue 07:00.");
        for same in ["vm 201: 10.0.0.1 - a8:a1:59:00:00:03", "", "2026", "T-Z.", "5 votes"] {
            assert_eq!(console().localised(same), same);
        }
    }

    #[test]
    fn times_are_as_short_as_possible() {
        for (at, expected) in [
            ("2026-11-23T18:00:00Z", "18:00"),
            ("2026-11-24T07:30:00Z", "Tue 07:30"),
            ("2026-12-24T07:30:00Z", "Thu 24 Dec 07:30"),
            ("2027-12-24T07:30:00Z", "2027-12-24 07:30"),
        ] {
            assert_eq!(console().when(at.parse().unwrap()), expected);
        }
    }
}
