//! The socket by which the command line asks the service.
//!
//! A Unix socket with mode 0660. The kernel reports the user of each peer, and the journal records
//! it. One JSON line is a request, and one JSON line the answer. Both have the version of their
//! program as `"v"`, and each side refuses any other than its own:
//!
//! ```text
//! {"v":…,"command":{"want":"up","hosts":["host3"],"for_seconds":14400}}
//!     {"v":…,"command_reply":{"said":"accepted","sentences":[…]}}
//! {"v":…,"query":{"at":"status"}}
//!     {"v":…,"query_result":{…}}
//! {"v":…,"follow":true}
//!     {"v":…,"status":{…}} and {"v":…,"entry":{…}} until closed
//! {"v":…,"admin":{"do":"reload"}}
//!     {"v":…,"query_result":…}, only at the socket
//! anything else
//!     {"v":…,"error":{"sentence":…,"remedy":…}}
//! ```
//!
//! The HTTP API carries the same lines, for a command line on another machine.
//!
//! Every input gets a sentence as its answer and never causes a panic. All lengths, numbers and
//! waits are limited. A connection that is silent for a minute is closed, and sooner if others need
//! its place: a client that waits for a person opens a new one afterwards.

mod admin;
mod client;
mod history;
mod progress;
mod remote;
mod server;

pub use admin::{Admin, AdminRequest, PolicyLocation};
pub use client::{ControlClient, Subscription};
pub use history::HistoryDocument;
use jiff::Timestamp;
pub use progress::CommandTracker;
pub use remote::RemoteService;
use serde::{Deserialize, Serialize};
pub use server::{ControlServer, EventFeed, bind, parse_request};
use spot_model::HostName;
use spot_planner::status::{EntryView, ServiceTrouble, Status};
use spot_service::{Command, CommandReply};

/// The version of this program. The protocol may change with every release.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");
/// The longest request.
const LINE_BYTES: usize = 64 * 1024;
/// The most connections, including followers. At the limit, a new one replaces the one that has
/// been idle longest.
const MAX_CONNECTIONS: usize = 32;

/// A message from a peer.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ClientEnvelope {
    pub v: String,
    #[serde(flatten)]
    pub what: ClientMessage,
    /// The user has confirmed the request: needed in dry-run mode, and to end leases of others.
    #[serde(default)]
    pub confirmed: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ClientMessage {
    Command(Command),
    Query(Query),
    Follow(bool),
    Admin(Admin),
}

/// The documents that a peer can read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "at", rename_all = "snake_case")]
pub enum Query {
    Status,
    Plan,
    /// Why the service does not run with the current spot.yaml; null if it does.
    Settings,
    /// The name of the time zone of the policy in force; null without one.
    Zone,
    /// The guests that the status leaves out, because they were never seen running.
    StoppedGuests,
    Templates,
    /// All hosts, each after the servers that it needs at its boot.
    WakeOrder,
    Why {
        host: HostName,
    },
    Agenda {
        days: u32,
        /// By default the time of the last observation.
        #[serde(default)]
        from: Option<Timestamp>,
    },
    /// Where the hours of the past week went, and the plan for the next.
    Week {
        #[serde(default)]
        host: Option<HostName>,
    },
    History {
        #[serde(default)]
        host: Option<HostName>,
        #[serde(default)]
        since: Option<Timestamp>,
        #[serde(default)]
        limit: Option<u32>,
        /// One entry for each event, without the steps between them.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        only_events: bool,
    },
}

impl Query {
    /// Whether answering this query reads the journal from the disk.
    pub fn reads_journal(&self) -> bool {
        matches!(self, Query::History { .. } | Query::Week { .. } | Query::Agenda { .. })
    }
}

/// A message from the service.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ServerEnvelope {
    pub v: String,
    #[serde(flatten)]
    pub what: ServerMessage,
}

impl From<ServerMessage> for ServerEnvelope {
    fn from(what: ServerMessage) -> ServerEnvelope {
        ServerEnvelope { v: VERSION.to_owned(), what }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ServerMessage {
    CommandReply(CommandReply),
    QueryResult(serde_json::Value),
    Status(Box<Status>),
    Entry(EntryView),
    Error(ServiceTrouble),
}

/// The part of a line that can be read whichever version has sent it.
#[derive(Deserialize)]
struct Versioned {
    v: serde_json::Value,
}

impl Versioned {
    fn ensure_same_version(&self) -> Result<(), ServiceTrouble> {
        if self.v == VERSION {
            return Ok(());
        }
        Err(ServiceTrouble {
            sentence: "the command and the service are of different versions".to_owned(),
            remedy:
                "restart the service after an upgrade; with SPOT_URL, install the same version \
                     on both machines"
                    .to_owned(),
        })
    }
}

/// Reads one line of the service. An error that the service has sent is returned as such.
fn parse_response(line: &str) -> Result<ServerMessage, ControlError> {
    let unexpected = |fault: serde_json::Error| ControlError::Unexpected(fault.to_string());
    let versioned: Versioned = serde_json::from_str(line).map_err(unexpected)?;
    versioned.ensure_same_version().map_err(ControlError::Refused)?;

    match serde_json::from_str::<ServerEnvelope>(line).map_err(unexpected)?.what {
        ServerMessage::Error(trouble) => Err(ControlError::Refused(trouble)),
        message => Ok(message),
    }
}

/// A message to a follower.
#[derive(Clone, Debug, PartialEq)]
pub enum FeedEvent {
    Status(Box<Status>),
    Entry(EntryView),
}

/// Why a request got no answer.
#[derive(Debug, thiserror::Error)]
pub enum ControlError {
    /// There is no socket, or no process listens on it: the service is not running.
    #[error("no service is listening at {path}")]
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
    #[error("the service did not respond in time")]
    TimedOut,
    #[error("talking to the service")]
    Broken(#[source] std::io::Error),
    #[error("the service sent a response that is not understood: {0}")]
    Unexpected(String),
    /// The service refused the request and gave a reason.
    #[error("{}", .0.sentence)]
    Refused(ServiceTrouble),
}

impl ControlError {
    /// The remedy for the user.
    pub fn remedy(&self) -> String {
        match self {
            ControlError::NotRunning { .. } => "start it: systemctl start spot".into(),
            ControlError::Forbidden { .. } => {
                "run the command as root, or as a member of the socket's group".into()
            }
            ControlError::Closed
            | ControlError::TimedOut
            | ControlError::Broken(_)
            | ControlError::Unexpected(_) => "`journalctl -u spot` shows why".into(),
            ControlError::Refused(trouble) => trouble.remedy.clone(),
        }
    }
}

#[cfg(test)]
mod tests;
