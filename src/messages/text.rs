//! A sentence that knows the guests, times and commands in it, so that the place that prints it can
//! show names, local times and buttons.
//!
//! A row marks a command with brackets: `wait, or [spot up {host}]`. What follows the host inside
//! them is for the command line alone, such as `--yes`, which on the page is the confirmation.
//! A value that is a guest's number or a time becomes a [`Span`] by its type.
//!
//! JSON, the journal and a `String` have only the text. `reader` finds the spans in those.

mod reader;

use std::fmt::{self, Display};
use std::ops::Range;

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What can be asked for one host or guest, on the command line and on the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verb {
    Up,
    Down,
    Undo,
    /// `spot undo HOST --from TIME`
    CancelBooking,
    Release,
    Drain,
    Undrain,
    Freeze,
    Unfreeze,
    TestWake,
    /// `spot learn GUEST`
    Learn,
}

impl Verb {
    /// Those that take only a host.
    pub const ALL: [Verb; 9] = {
        use Verb::*;
        [Up, Down, Undo, Release, Drain, Undrain, Freeze, Unfreeze, TestWake]
    };

    /// Its name on the command line.
    pub const fn cli_name(self) -> &'static str {
        match self {
            Verb::Up => "up",
            Verb::Down => "down",
            Verb::Undo | Verb::CancelBooking => "undo",
            Verb::Release => "release",
            Verb::Drain => "drain",
            Verb::Undrain => "undrain",
            Verb::Freeze => "freeze",
            Verb::Unfreeze => "unfreeze",
            Verb::TestWake => "test-wake",
            Verb::Learn => "learn",
        }
    }
}

/// A command that a sentence offers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SuggestedCommand {
    pub verb: Verb,
    /// Empty if the command is for a guest.
    pub host: String,
    pub guest: Option<u32>,
    /// It is given as an end: `[until spot undrain {host}]`.
    pub until: bool,
}

/// What a part of a sentence stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Span {
    /// Words that are shown as they are.
    Words,
    /// The number of a guest, at a place where its name may stand instead.
    Guest(u32),
    Time(Timestamp),
    /// The word `spot` in a command that reads `spot.yaml`.
    Program,
    /// A command for systemd's unit, with the backticks around it.
    Unit(UnitCommand),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UnitCommand {
    Reload,
    Start,
    Restart,
    Stop,
    Status,
    Log,
}

/// A sentence for a person, which may suggest commands.
// In a box, because a block that contains it is the error of many functions.
#[derive(Clone, Default, Serialize, Deserialize, JsonSchema)]
#[serde(from = "String", into = "String")]
pub struct Text(Box<TextParts>);

#[derive(Clone, Default)]
pub(crate) struct TextParts {
    pub text: String,
    pub offers: Vec<(Range<usize>, SuggestedCommand)>,
    /// The parts whose meaning is known from the type of their value, in order.
    spans: Vec<(Range<usize>, Span)>,
}

impl TextParts {
    pub fn push(&mut self, value: &Value<'_>) {
        match value {
            Value::Plain(plain) => self.text += &plain.to_string(),
            Value::Time(time) => self.push_span(&format!("{time:.0}"), Span::Time(*time)),
            Value::Guest(number) if reader::ends_with_guest_noun(&self.text) => {
                self.push_span(&number.to_string(), Span::Guest(*number));
            }
            Value::Guest(number) => self.text += &number.to_string(),
            Value::Text(Text(inner)) => {
                self.offers.extend(shifted(&inner.offers, self.text.len()));
                self.spans.extend(shifted(&inner.spans, self.text.len()));
                self.text += &inner.text;
            }
        }
    }

    fn push_span(&mut self, words: &str, span: Span) {
        let start = self.text.len();
        self.text += words;
        self.spans.push((start..self.text.len(), span));
    }
}

fn shifted<T: Clone>(
    marks: &[(Range<usize>, T)],
    by: usize,
) -> impl Iterator<Item = (Range<usize>, T)> {
    marks.iter().map(move |(place, mark)| (place.start + by..place.end + by, mark.clone()))
}

impl Text {
    /// The same sentence, with each part as `word` gives it. Its spans and offers stay.
    pub fn reworded(&self, mut word: impl FnMut(&str, Span) -> String) -> Text {
        let mut written = TextParts::default();
        let mut start = 0;
        for (piece, offer) in self.pieces() {
            let begins = written.text.len();
            for (words, span) in self.spans_within(start..start + piece.len()) {
                written.push_span(&word(words, span), span);
            }
            if let Some(offer) = offer {
                written.offers.push((begins..written.text.len(), offer.clone()));
            }
            start += piece.len();
        }

        written.into()
    }

    /// Whether it names this time, to the second.
    pub fn names_time(&self, time: Timestamp) -> bool {
        self.spans_within(0..self.len())
            .into_iter()
            .any(|(_, span)| matches!(span, Span::Time(at) if at.as_second() == time.as_second()))
    }

    /// Whether it names this host or guest. `pve10` does not name `pve1`.
    pub fn names(&self, subject: &str) -> bool {
        reader::has_word(self, subject)
    }

    fn spans_within(&self, range: Range<usize>) -> Vec<(&str, Span)> {
        let mut spans = Vec::new();
        let mut after = range.start;
        for (place, span) in self.0.spans.iter().filter(|(place, _)| range.contains(&place.start)) {
            spans.extend(reader::read(&self[after..place.start]));
            spans.push((&self[place.clone()], *span));
            after = place.end;
        }
        spans.extend(reader::read(&self[after..range.end]));
        spans
    }

    /// Its pieces in order, as the command line shows them, each with the command that it is.
    pub fn pieces(&self) -> Vec<(&str, Option<&SuggestedCommand>)> {
        let mut pieces = Vec::new();
        let mut after = 0;
        for (place, offer) in &self.0.offers {
            pieces.push((&self[after..place.start], None));
            pieces.push((&self[place.clone()], Some(offer)));
            after = place.end;
        }
        pieces.push((&self[after..], None));
        pieces
    }

    /// The guests for which it offers `spot learn`.
    pub fn guests_to_learn(&self) -> impl Iterator<Item = u32> {
        self.0.offers.iter().filter_map(|(_, offer)| offer.guest)
    }

    /// Takes precedence over [`values::Plain`], so a text keeps its spans inside another.
    pub fn as_value(&self) -> Value<'_> {
        Value::Text(self)
    }
}

/// The value of a placeholder.
pub enum Value<'a> {
    Plain(&'a dyn Display),
    Text(&'a Text),
    Guest(u32),
    Time(Timestamp),
}

/// How the macros turn a value into a [`Value`]. Method lookup takes the most specific way.
pub mod values {
    use super::{Display, Timestamp, Value};

    pub trait Plain: Display + Sized {
        fn as_value(&self) -> Value<'_> {
            Value::Plain(self)
        }
    }

    impl<T: Display> Plain for T {}

    pub trait Time: Copy {
        fn as_value(self) -> Value<'static>;
    }

    impl Time for Timestamp {
        fn as_value(self) -> Value<'static> {
            Value::Time(self)
        }
    }
}

impl From<TextParts> for Text {
    fn from(written: TextParts) -> Text {
        Text(Box::new(written))
    }
}

impl From<String> for Text {
    fn from(text: String) -> Text {
        TextParts { text, ..TextParts::default() }.into()
    }
}

impl From<&str> for Text {
    fn from(text: &str) -> Text {
        text.to_owned().into()
    }
}

impl From<Text> for String {
    fn from(text: Text) -> String {
        text.0.text
    }
}

impl std::ops::Deref for Text {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0.text
    }
}

impl AsRef<str> for Text {
    fn as_ref(&self) -> &str {
        self
    }
}

impl std::borrow::Borrow<str> for Text {
    fn borrow(&self) -> &str {
        self
    }
}

/// By the text alone: what was read back from the journal equals what was written.
impl<T: AsRef<str> + ?Sized> PartialEq<T> for Text {
    fn eq(&self, other: &T) -> bool {
        **self == *other.as_ref()
    }
}

impl Eq for Text {}

impl Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Display::fmt(&**self, f)
    }
}

impl fmt::Debug for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&**self, f)
    }
}
