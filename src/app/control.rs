//! The socket by which the command line asks the service.
//!
//! A Unix socket with mode 0660. The kernel reports the user of each peer, and the journal records
//! it. One JSON line is a request, one JSON line the answer, both with `"v": 1`:
//!
//! ```text
//! {"v":1,"ask":{"want":"up","hosts":["host3"],"for_seconds":14400}}
//!     {"v":1,"answered":{"said":"taken","sentences":[…]}}
//! {"v":1,"look":{"at":"status"}}
//!     {"v":1,"seen":{…}}
//! {"v":1,"follow":true}
//!     {"v":1,"status":{…}} and {"v":1,"entry":{…}} until closed
//! anything else
//!     {"v":1,"error":{"sentence":…,"remedy":…}}
//! ```
//!
//! Every input gets a sentence as its answer and never causes a panic. All lengths, numbers and
//! waits are limited. A connection that is silent for a minute is closed, and sooner if others need
//! its place: a client that waits for a person opens a new one afterwards.

mod client;
mod server;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use spot_model::HostName;
use crate::service::{Ask, Asked};
use spot_planner::status::{EntryShown, Status, Trouble};

pub use client::{Client, Following};
pub use server::{Control, bind};

/// The protocol's version; a request with another one is refused.
pub const VERSION: u32 = 1;
/// The longest request.
const LINE_BYTES: usize = 64 * 1024;
/// The most connections, including followers. Silent ones give way to new ones.
const PEERS: usize = 32;

/// A message from a peer.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Sent {
    pub v: u32,
    #[serde(flatten)]
    pub what: Operation,
    /// The user has confirmed the request: needed in dry-run mode, and to end leases of others.
    #[serde(default)]
    pub confirmed: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Operation {
    Ask(Ask),
    Look(Look),
    Follow(bool),
}

/// The documents that a peer can read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "at", rename_all = "snake_case")]
pub enum Look {
    Status,
    Plan,
    /// Why a restart is needed to use the current spot.yaml; null if it is not.
    Settings,
    Why {
        host: HostName,
    },
    Agenda {
        days: u32,
        /// By default the time of the last observation.
        #[serde(default)]
        from: Option<Timestamp>,
    },
    History {
        #[serde(default)]
        host: Option<HostName>,
        #[serde(default)]
        since: Option<Timestamp>,
        #[serde(default)]
        limit: Option<u32>,
    },
}

/// A message from the service.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Reply {
    pub v: u32,
    #[serde(flatten)]
    pub what: Said,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Said {
    Answered(Asked),
    Seen(serde_json::Value),
    Status(Box<Status>),
    Entry(EntryShown),
    Error(Trouble),
}

/// A message to a follower.
#[derive(Clone, Debug, PartialEq)]
pub enum News {
    Status(Box<Status>),
    Entry(EntryShown),
}

/// Why a request got no answer.
#[derive(Debug, thiserror::Error)]
pub enum ControlError {
    /// There is no socket, or no process listens on it: the service is not running.
    #[error("no service answers at {path}")]
    NotRunning {
        path: String,
        #[source]
        source: std::io::Error,
    },
    /// The socket exists, but the user has no permission to use it.
    #[error("no permission to use the socket {path}")]
    Forbidden {
        path: String,
        #[source]
        source: std::io::Error,
    },
    #[error("the service closed the connection")]
    Closed,
    #[error("the service did not answer in time")]
    Late,
    #[error("talking to the service over its socket")]
    Broken(#[source] std::io::Error),
    #[error("the service answered something this version does not understand: {0}")]
    Strange(String),
    /// The service refused the request and gave a reason.
    #[error("{}", .0.sentence)]
    Said(Trouble),
}

impl ControlError {
    /// The remedy for the user.
    pub fn remedy(&self) -> String {
        match self {
            ControlError::NotRunning { .. } => "start it: systemctl start spot".into(),
            ControlError::Forbidden { .. } => {
                "run the command as root, or as a member of the socket's group".into()
            }
            ControlError::Closed | ControlError::Late | ControlError::Broken(_) => {
                "look at the service: journalctl -u spot".into()
            }
            ControlError::Strange(_) => {
                "the command and the service are of different versions: restart the service".into()
            }
            ControlError::Said(trouble) => trouble.remedy.clone(),
        }
    }
}

#[cfg(test)]
mod tests;
