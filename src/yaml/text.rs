//! Decodes a file's bytes to text, however an editor saved them.
//!
//! Accepts UTF-8 with or without a byte order mark, and UTF-16 with one; Windows writes both.
//! Legacy code pages cannot be identified reliably, so they are rejected.

/// The position of the first invalid bytes, counted from 1, in characters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EncodingError {
    pub line: usize,
    pub column: usize,
}

impl std::fmt::Display for EncodingError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "line {} is not UTF-8", self.line)
    }
}

pub const HELP: &str = "save this file as UTF-8, or remove what is not text";

/// The text of a file, without its byte order mark.
pub fn decoded(bytes: Vec<u8>) -> Result<String, EncodingError> {
    decode(bytes).map(join_surrogate_escapes)
}

/// JSON may write a character as two escapes, `\ud83e\udd80`, which YAML does not know. Replaces
/// each such pair by its character.
fn join_surrogate_escapes(text: String) -> String {
    let unit = |at: usize| {
        let escape = text.get(at..at + 6)?.strip_prefix("\\u")?;
        u16::from_str_radix(escape, 16).ok()
    };

    let mut joined = String::new();
    let mut from = 0;
    for (at, _) in text.match_indices("\\u") {
        let pair = [unit(at), unit(at + 6)].map(|unit| unit.unwrap_or_default());
        // After an odd number of backslashes, this one is itself escaped and begins no `\u`.
        let escaped = text[..at].bytes().rev().take_while(|b| *b == b'\\').count() % 2 == 1;
        let character = char::decode_utf16(pair).next().and_then(Result::ok);
        let is_consumed = at < from;
        if escaped || is_consumed {
            continue;
        }
        if let Some(character) = character.filter(|character| *character > '\u{ffff}') {
            joined += &text[from..at];
            joined.push(character);
            from = at + 12;
        }
    }

    if from == 0 { text } else { joined + &text[from..] }
}

fn decode(bytes: Vec<u8>) -> Result<String, EncodingError> {
    let utf16 = |pairs: &[u8], unit: fn([u8; 2]) -> u16| {
        let units = pairs.chunks(2).map(|pair| unit([pair[0], pair.get(1).copied().unwrap_or(0)]));
        let mut text = String::with_capacity(pairs.len());
        for character in char::decode_utf16(units) {
            match character {
                Ok(character) => text.push(character),
                Err(_) => return Err(error_after(&text)),
            }
        }
        Ok(text)
    };

    match bytes.as_slice() {
        [0xff, 0xfe, pairs @ ..] => return utf16(pairs, u16::from_le_bytes),
        [0xfe, 0xff, pairs @ ..] => return utf16(pairs, u16::from_be_bytes),
        _ => {}
    }

    match String::from_utf8(bytes) {
        Ok(text) => Ok(text.strip_prefix('\u{feff}').map(str::to_owned).unwrap_or(text)),
        Err(error) => {
            let valid = &error.as_bytes()[..error.utf8_error().valid_up_to()];
            Err(error_after(&String::from_utf8_lossy(valid)))
        }
    }
}

/// The error for invalid bytes that follow the valid `text`.
fn error_after(text: &str) -> EncodingError {
    let line = text.matches('\n').count() + 1;
    EncodingError { line, column: text.rsplit('\n').next().unwrap_or_default().chars().count() + 1 }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn encoding_and_line_endings_do_not_matter() {
        let units = |to_bytes: fn(u16) -> [u8; 2]| {
            "\u{feff}ä: 🦀\n".encode_utf16().flat_map(to_bytes).collect()
        };
        for bytes in [
            "ä: 🦀\n".as_bytes().to_vec(),
            "\u{feff}ä: 🦀\n".as_bytes().to_vec(),
            units(u16::to_le_bytes),
            units(u16::to_be_bytes),
        ] {
            assert_eq!(decoded(bytes).as_deref(), Ok("ä: 🦀\n"));
        }

        for (text, read) in [
            (r#"{"a": "\ud83e\udd80 \ud83e\udd80"}"#, "{\"a\": \"🦀 🦀\"}"),
            (r#"{"a": "\\ud83e\udd80 \u00e4"}"#, r#"{"a": "\\ud83e\udd80 \u00e4"}"#),
        ] {
            assert_eq!(decoded(text.into()).as_deref(), Ok(read));
        }

        assert_eq!(decoded(b"a: b\nc: \xe4\n".to_vec()), Err(EncodingError { line: 2, column: 4 }));
        assert_eq!(
            decoded(b"\xff\xfea\0\0\xd8".to_vec()),
            Err(EncodingError { line: 1, column: 2 })
        );
    }
}
