//! Characters that look like ASCII ones but are not: blanks, quotes and dashes as inserted by web
//! pages and word processors.
//!
//! A copied character like this is invisible to the owner, so a fault caused by one names the
//! character instead of its consequence.

use std::ops::Range;

/// Characters, their names, and what to type instead.
const SIGNS: &[(&str, &str, &str)] = &[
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

/// The first such character in `text`: its range, its name, and the remedy.
pub fn first(text: &str) -> Option<(Range<usize>, String, String)> {
    let found = |(at, sign): (usize, char)| {
        let known = SIGNS.iter().find(|(signs, ..)| signs.contains(sign));
        let (name, help) = match known {
            Some((_, name, help)) => (*name, (*help).to_owned()),
            None => ("a wide letter", format!("type `{}`", narrow(sign)?)),
        };
        let message = format!("this is {name}, as copied from a web page or a letter");
        Some((at..at + sign.len_utf8(), message, help))
    };
    text.char_indices().filter(|(_, sign)| !sign.is_ascii()).find_map(found)
}

/// The ASCII character for a full-width one, as used in Asian scripts.
fn narrow(sign: char) -> Option<char> {
    const SHIFT: u32 = 0xff01 - 0x21;
    let wide = ('\u{ff01}'..='\u{ff5e}').contains(&sign);
    wide.then(|| char::from_u32(u32::from(sign) - SHIFT))?
}
