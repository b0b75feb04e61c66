//! The last lines of a terminal, which are rewritten in place while a command runs.
//!
//! `indicatif` fills its last line to the margin. The `^C` that a terminal echoes then begins a new
//! line, and clearing would leave the first one behind.

use std::io::Write;

use unicode_width::UnicodeWidthChar;

/// Columns and rows, if the terminal does not report its own.
const USUAL_SIZE: (usize, usize) = (80, 24);
/// The columns that stay free, so that an echoed `^C` fits into the line.
const MARGIN: usize = 3;

/// Lines on standard error. They disappear when this is dropped.
#[derive(Default)]
pub(super) struct StatusLines {
    /// The cursor is at the end of the last one.
    shown: Vec<String>,
}

impl StatusLines {
    /// Replaces the lines. What does not fit into the terminal is left out, because a line that has
    /// wrapped or scrolled away cannot be overwritten.
    pub(super) fn show(&mut self, lines: &[String]) {
        let (columns, rows) = terminal_size::terminal_size_of(std::io::stderr())
            .map_or(USUAL_SIZE, |(width, height)| (width.0.into(), height.0.into()));
        let lines: Vec<_> =
            lines.iter().take(rows).map(|line| cut(line, columns.saturating_sub(MARGIN))).collect();
        if lines == self.shown {
            return;
        }

        let erase = match self.shown.len() {
            0 => String::new(),
            1 => "\r\x1b[K".to_owned(),
            many => format!("\r\x1b[K{}", "\x1b[A\x1b[K".repeat(many - 1)),
        };
        // A single write does not flicker. If it fails, the command goes on without its lines.
        let _ = std::io::stderr().write_all((erase + &lines.join("\n")).as_bytes());
        self.shown = lines;
    }

    pub(super) fn clear(&mut self) {
        self.show(&[]);
    }
}

impl Drop for StatusLines {
    fn drop(&mut self) {
        self.clear();
    }
}

/// The beginning of `line` that fits into so many columns.
fn cut(line: &str, columns: usize) -> String {
    let mut used = 0;
    let fits = |letter: &char| {
        used += letter.width().unwrap_or(0);
        used <= columns
    };
    line.chars().take_while(fits).collect()
}
