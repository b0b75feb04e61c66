//! The document of `spot history`: journal entries as they are shown.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_messages::{EntryKind, Text};
use spot_model::operation::OperationId;
use spot_model::request::Move;
use spot_model::{HostName, Vmid};

use super::Who;

/// One journal entry as it is shown and streamed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntryView {
    pub seq: u64,
    pub at: Timestamp,
    pub who: Who,
    pub kind: EntryKind,
    pub sentence: String,
    pub host: Option<HostName>,
    pub guest: Option<Vmid>,
    /// The host that its guest has left, and the one it has reached.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub moved: Option<[HostName; 2]>,
    /// The operation that it belongs to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "undertaking")]
    pub operation: Option<OperationId>,
    /// The entry says only that a request was accepted, or that it is done.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_receipt: bool,
    /// The move that this entry begins. Like `packets`, it is known only in the service's process.
    #[serde(skip)]
    pub begins: Option<Move>,
    /// The entry is a round of wake-up packets, or the answer to one.
    #[serde(skip)]
    pub packets: bool,
    /// The entry names a limit of the cluster, and nothing that has happened.
    #[serde(skip)]
    pub is_limit: bool,
    /// The entry itself, for an interface that needs more than its sentence.
    #[serde(skip)]
    pub source: Option<Box<crate::ledger::Entry>>,
}

impl EntryView {
    /// One line: the sentence, preceded by its subject if the sentence does not name it.
    pub fn describe(&self) -> String {
        let EntryView { who, sentence, .. } = self;
        let named = *who == Who::Spot || Text::from(sentence.as_str()).names(who.as_str());
        if named { sentence.clone() } else { format!("{who}: {sentence}") }
    }
}

/// `spot history`, oldest entry first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct History {
    pub version: u32,
    pub cluster: Option<String>,
    pub entries: Vec<EntryView>,
}
