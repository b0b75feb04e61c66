//! Characters that look like ASCII ones but are not: blanks, quotes and dashes as inserted by web
//! pages and word processors.
//!
//! A copied character like this is invisible to the owner, so a fault caused by one names the
//! character instead of its consequence.

use std::ops::Range;

/// Characters, their names, and what to type instead.
const LOOKALIKES: &[(&str, &str, &str)] = &[
    ("\u{a0}\u{202f}\u{2007}", "a no-break space", "type a normal one"),
    (
        "\u{2000}\u{2001}\u{2002}\u{2003}\u{2004}\u{2005}\u{2006}\u{2008}\u{2009}\u{200a}\u{3000}",
        "a typographic space",
        "type a normal one",
    ),
    (
        "\u{200b}\u{200c}\u{200d}\u{200e}\u{200f}\u{2060}\u{ad}\u{feff}",
        "an invisible sign",
        "delete what lies between the letters beside it, and type them again",
    ),
    ("“”„‟«»＂", "a typographic quote", "type `\"`"),
    ("‘’‚‛‹›´′", "a typographic quote", "type `'`"),
    ("–—−‑‐―", "a typographic dash", "type `-`"),
    ("…", "a typographic ellipsis", "type `..`"),
];

/// A character that only looks like an ASCII one, with the error for it.
pub struct Lookalike {
    /// Its bytes in the text that was searched.
    pub span: Range<usize>,
    pub message: String,
    pub help: String,
}

pub fn first(text: &str) -> Option<Lookalike> {
    text.char_indices().filter(|(_, character)| !character.is_ascii()).find_map(
        |(at, character)| {
            let known = LOOKALIKES.iter().find(|(characters, ..)| characters.contains(character));
            let (name, help) = match known {
                Some((_, name, help)) => (*name, (*help).to_owned()),
                None => ("a wide letter", format!("type `{}`", narrow(character)?)),
            };
            let message = format!("this is {name}, as copied from a web page or a letter");
            Some(Lookalike { span: at..at + character.len_utf8(), message, help })
        },
    )
}

/// The ASCII character for a full-width one, as used in Asian scripts.
fn narrow(character: char) -> Option<char> {
    const SHIFT: u32 = 0xff01 - 0x21;
    let wide = ('\u{ff01}'..='\u{ff5e}').contains(&character);
    if wide { char::from_u32(u32::from(character) - SHIFT) } else { None }
}
