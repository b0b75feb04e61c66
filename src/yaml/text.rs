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
    let (text, _, has_errors) = encoding_rs::UTF_8.decode(&bytes);
    match text.split_once(char::REPLACEMENT_CHARACTER) {
        Some((valid, _)) if has_errors => Err(error_after(valid)),
        Some(_) | None => Ok(text.into_owned()),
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

        assert_eq!(decoded(b"a: b\nc: \xe4\n".to_vec()), Err(EncodingError { line: 2, column: 4 }));
        assert_eq!(
            decoded(b"\xff\xfea\0\0\xd8".to_vec()),
            Err(EncodingError { line: 1, column: 2 })
        );
    }
}
