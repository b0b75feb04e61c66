//! The log of a story: the journal's sentences, with the events in the home between them, and the
//! simulated cluster's counts at the end.

use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;

/// One line: local time, who, what.
#[derive(Clone, Debug)]
pub struct Line {
    /// Since the start of the story, by the monotonic clock.
    after: Duration,
    text: String,
}

/// The local time of the home.
fn local(at: Timestamp) -> String {
    let zone = TimeZone::get("Europe/Berlin").expect("zones are bundled");
    at.to_zoned(zone).strftime("%a %H:%M:%S").to_string()
}

impl Line {
    /// `at` is the time of the wall clock.
    pub fn journaled(after: Duration, at: Timestamp, who: &str, sentence: &str) -> Line {
        // Otherwise every release would change every log.
        let sentence = sentence.replace(env!("CARGO_PKG_VERSION"), "VERSION");
        Line { after, text: format!("{} {who:<9} {sentence}", local(at)) }
    }

    pub fn events(after: Duration, at: Timestamp, what: &str) -> Line {
        Line { after, text: format!("{} ~         {what}", local(at)) }
    }
}

/// All lines in order of time; events come before the reactions to them.
pub fn written(events: &[Line], journaled: &[Line]) -> String {
    let mut lines: Vec<(bool, &Line)> = events.iter().map(|line| (false, line)).collect();
    lines.extend(journaled.iter().map(|line| (true, line)));
    lines.sort_by_key(|(journaled, line)| (line.after, *journaled));
    lines.iter().map(|(_, line)| format!("{}\n", line.text)).collect()
}

/// Some of the lines in which two texts differ, for readers without a diff tool.
pub fn difference(expected: &str, found: &str) -> String {
    const SHOWN: usize = 12;

    let expected: Vec<&str> = expected.lines().collect();
    let found: Vec<&str> = found.lines().collect();
    let same = expected.iter().zip(&found).take_while(|(a, b)| a == b).count();

    let show = |sign: &str, lines: &[&str]| -> String {
        lines.iter().skip(same).take(SHOWN).map(|line| format!("{sign} {line}\n")).collect()
    };
    let before = same.saturating_sub(3);
    let context: String = expected[before..same].iter().map(|line| format!("  {line}\n")).collect();
    format!("from line {}:\n{context}{}{}", same + 1, show("-", &expected), show("+", &found))
}
