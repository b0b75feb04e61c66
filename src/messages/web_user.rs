//! The names of users of the web UI. All share one password and can type any name, so the journal
//! and JSON mark these names. Text for people has a shorter form of that mark.

use crate::Text;

const MARK: &str = " (at the page)";
const NAMELESS: &str = "page user";

/// How the journal and JSON name somebody who typed `name` at the login.
pub fn recorded(name: &str) -> String {
    if name.is_empty() { NAMELESS.to_owned() } else { format!("{name}{MARK}") }
}

/// `words` with the recorded names as people read them: `anna (web)`.
pub fn reworded(words: &str) -> String {
    let words = Text::from(words.replace(MARK, " (web)"));
    if words.names(NAMELESS) { words.replace(NAMELESS, "a web user") } else { words.into() }
}

/// `words` without the mark, for the web UI itself.
pub fn unmarked(words: &str) -> String {
    words.replace(MARK, "")
}
