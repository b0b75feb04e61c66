//! A pause of a host's schedule, and who caused it.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::lease::{BY_HAND, CommandNumber};

/// Who paused the schedule of a host that was idle.
const IDLE: &str = "its idleness";

/// `spot down`: the schedule of the host does not apply.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pause {
    pub by: PausedBy,
    pub since: Timestamp,
    /// `None`: until its next window opens.
    pub until: Option<Timestamp>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<CommandNumber>,
}

/// Who or what paused a schedule. In the journal and in JSON this is one string: the name of the
/// user, or a fixed phrase for the other causes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "String", into = "String")]
pub enum PausedBy {
    /// `spot down` of this user.
    Command(String),
    /// `spot down --from` of this user. It is never stored as a pause.
    Booking(String),
    /// It was shut down manually.
    Shutdown,
    Idleness,
}

impl From<String> for PausedBy {
    fn from(by: String) -> PausedBy {
        match by.as_str() {
            BY_HAND => PausedBy::Shutdown,
            IDLE => PausedBy::Idleness,
            _user => PausedBy::Command(by),
        }
    }
}

impl From<PausedBy> for String {
    fn from(by: PausedBy) -> String {
        match by {
            PausedBy::Command(user) | PausedBy::Booking(user) => user,
            PausedBy::Shutdown => BY_HAND.into(),
            PausedBy::Idleness => IDLE.into(),
        }
    }
}

impl Pause {
    pub fn is_command(&self) -> bool {
        matches!(self.by, PausedBy::Command(_))
    }

    /// Whether it is a `spot down` of this user.
    pub fn is_of(&self, user: &str) -> bool {
        matches!(&self.by, PausedBy::Command(by) if by == user)
    }

    /// The number by which this pause is ordered among commands, leases and other pauses.
    pub fn number(&self) -> CommandNumber {
        self.command.unwrap_or(CommandNumber::at(self.since))
    }
}
