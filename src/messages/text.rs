//! A sentence that knows the commands in it, so that the page can show them as buttons.
//!
//! A row marks a command with brackets: `wait, or [spot up {host}]`. What follows the host inside
//! them is for the command line alone, such as `--yes`, which on the page is the confirmation.
//! JSON and the journal have only the text.

use std::fmt::{self, Display};
use std::ops::Range;

use serde::{Deserialize, Serialize};

/// What can be asked for one host, on the command line and on the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verb {
    Up,
    Down,
    Release,
    Drain,
    Undrain,
    Freeze,
    Unfreeze,
    TestWake,
}

impl Verb {
    pub const ALL: [Verb; 8] = {
        use Verb::*;
        [Up, Down, Release, Drain, Undrain, Freeze, Unfreeze, TestWake]
    };

    /// Its name on the command line.
    pub const fn typed(self) -> &'static str {
        match self {
            Verb::Up => "up",
            Verb::Down => "down",
            Verb::Release => "release",
            Verb::Drain => "drain",
            Verb::Undrain => "undrain",
            Verb::Freeze => "freeze",
            Verb::Unfreeze => "unfreeze",
            Verb::TestWake => "test-wake",
        }
    }
}

/// A command that a sentence offers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SuggestedCommand {
    pub verb: Verb,
    pub host: String,
    /// It is given as an end: `[until spot undrain {host}]`.
    pub until: bool,
}

/// In a box, because a block that contains it is the error of many functions.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(from = "String", into = "String")]
pub struct Text(Box<TextParts>);

#[derive(Clone, Default)]
pub(crate) struct TextParts {
    pub text: String,
    pub offers: Vec<(Range<usize>, SuggestedCommand)>,
}

impl TextParts {
    pub fn push(&mut self, value: &Value<'_>) {
        match value {
            Value::Plain(plain) => self.text += &plain.to_string(),
            Value::Text(Text(inner)) => {
                let at = self.text.len();
                let moved = |(place, offer): (Range<usize>, SuggestedCommand)| {
                    (at + place.start..at + place.end, offer)
                };
                self.offers.extend(inner.offers.iter().cloned().map(moved));
                self.text += &inner.text;
            }
        }
    }
}

impl Text {
    /// Its pieces in order, as the command line shows them, each with the command that it is.
    pub fn pieces(&self) -> Vec<(&str, Option<&SuggestedCommand>)> {
        let (mut pieces, mut after) = (Vec::new(), 0);
        for (place, offer) in &self.0.offers {
            pieces.push((&self[after..place.start], None));
            pieces.push((&self[place.clone()], Some(offer)));
            after = place.end;
        }
        pieces.push((&self[after..], None));
        pieces
    }

    /// Takes precedence over [`Plain::as_value`], so a text keeps its commands inside another.
    pub fn as_value(&self) -> Value<'_> {
        Value::Text(self)
    }
}

/// The value of a placeholder.
pub enum Value<'a> {
    Plain(&'a dyn Display),
    Text(&'a Text),
}

pub trait Plain: Display + Sized {
    fn as_value(&self) -> Value<'_> {
        Value::Plain(self)
    }
}

impl<T: Display> Plain for T {}

impl From<TextParts> for Text {
    fn from(written: TextParts) -> Text {
        Text(Box::new(written))
    }
}

impl From<String> for Text {
    fn from(text: String) -> Text {
        TextParts { text, offers: Vec::new() }.into()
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
