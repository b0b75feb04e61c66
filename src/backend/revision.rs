//! What the service knows about the source of its policies.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

/// How many hexadecimal digits identify a folder's state, like git's short commit names.
pub const SHORT_DIGITS: usize = 12;

/// Describes one state of the policies.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Commit {
    /// The commit's hash, or the hash of a folder's contents.
    pub id: String,
    #[serde(default)]
    pub author: Option<String>,
    #[serde(default)]
    pub subject: Option<String>,
    /// The commit's own date.
    #[serde(default)]
    pub committed: Option<Timestamp>,
    /// The previously used commit is not part of its history.
    #[serde(default)]
    pub rewritten: bool,
}

impl Commit {
    /// `3f2ab1c9d0e1 "host3 rests on Sundays" by Ada`
    pub fn named(&self) -> String {
        let short: String = self.id.chars().take(SHORT_DIGITS).collect();
        match (&self.subject, &self.author) {
            (Some(subject), Some(author)) => format!("{short} \"{subject}\" by {author}"),
            _ => short,
        }
    }
}

impl From<String> for Commit {
    fn from(id: String) -> Commit {
        Commit { id, ..Commit::default() }
    }
}

impl From<&str> for Commit {
    fn from(id: &str) -> Commit {
        Commit::from(id.to_owned())
    }
}

/// Whether a source can be reached.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reachability {
    /// Successful attempts since the service started.
    pub successes: u64,
    /// Failed attempts since the last success.
    pub failures: u32,
    /// Why the last attempt failed, and its remedy; `None` after a success.
    pub trouble: Option<String>,
}
