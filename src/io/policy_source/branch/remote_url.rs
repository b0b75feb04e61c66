//! The address of a repository, and how much of it may be shown.
//!
//! An `@` in the path cannot be told from the end of a login that contains a slash. Git gets such
//! an address unchanged, but messages leave out everything before its last `@`.

use std::fmt;

/// Git may shorten the address, so parts of its words are masked too, from this length.
const SHORTEST_MASKED_PART: usize = 4;

#[derive(Clone, PartialEq, Eq)]
pub(super) struct RemoteUrl(String);

impl RemoteUrl {
    pub(super) fn new(url: &str) -> RemoteUrl {
        RemoteUrl(url.to_owned())
    }

    pub(super) fn reveal(&self) -> &str {
        &self.0
    }

    /// The text before and after the last `@`, if that is in the path on a server.
    pub(super) fn split_at_possible_login(&self) -> Option<(&str, &str)> {
        let (address, separator) = match self.0.split_once("://") {
            Some((_, rest)) => (rest, '/'),
            None => (self.reveal(), ':'),
        };
        let (login, rest) = address.rsplit_once('@')?;

        (login.contains(separator) && !login.starts_with('/')).then_some((login, rest))
    }

    /// Masks a possible login in an error of git, which also names the host, port and path
    /// separately, and may decode them.
    pub(super) fn mask_in(&self, error: &str) -> String {
        let Some((login, _)) = self.split_at_possible_login() else { return error.to_owned() };
        let decoded: String = url::form_urlencoded::parse(login.as_bytes())
            .map(|(key, value)| format!(" {key} {value}"))
            .collect();
        let secret = format!("{login}{decoded}").to_lowercase();
        let is_secret = |part: &str| {
            alphanumeric_parts(&secret).any(|known| known == part)
                || (part.len() >= SHORTEST_MASKED_PART && secret.contains(part))
        };

        let words: Vec<String> = error
            .replace(self.reveal(), &self.to_string())
            .split_whitespace()
            .map(|word| {
                let is_masked = word.contains("…@");
                let hide = !is_masked && alphanumeric_parts(&word.to_lowercase()).any(is_secret);
                if hide { "…" } else { word }.to_owned()
            })
            .collect();
        words.join(" ")
    }
}

fn alphanumeric_parts(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric()).filter(|part| !part.is_empty())
}

impl fmt::Display for RemoteUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.split_at_possible_login() {
            Some((_, rest)) => write!(f, "…@{rest}"),
            None => f.write_str(&self.0),
        }
    }
}

impl fmt::Debug for RemoteUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
