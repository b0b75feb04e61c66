//! The document of `spot history`: journal entries as they are shown.

use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};
use spot_messages::{EntryKind, Text};
use spot_model::operation::{OperationEvent, OperationId};
use spot_model::request::{Move, Request, RequestResult};
use spot_model::{HostName, Vmid};

use super::{GuestNames, LocalClock, Who};
use crate::ledger::Entry;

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
    /// The entry itself, for an interface that needs more than its sentence. It is known only in
    /// the service's process, and so is what the methods derive from it.
    #[serde(skip)]
    pub source: Option<Box<Entry>>,
}

impl EntryView {
    /// One line: the sentence, preceded by its subject if the sentence does not name it.
    pub fn describe(&self) -> String {
        let EntryView { who, sentence, .. } = self;
        // A request calls its guest `vm 201` or `ct 201`.
        let subject = who.as_str().strip_prefix("guest ").unwrap_or(who.as_str());
        let named = *who == Who::Spot || Text::from(sentence.as_str()).names(subject);
        if named { sentence.clone() } else { format!("{who}: {sentence}") }
    }

    /// The line with the names of guests and local times. It stands under the day of the entry, so
    /// a time without a day is on that day.
    pub fn shown(&self, zone: &TimeZone, names: &GuestNames) -> String {
        let clock = LocalClock { now: self.at, zone: zone.clone() };
        clock.with_names(&self.describe().into(), names).into()
    }

    /// The move that this entry begins.
    pub fn begun_move(&self) -> Option<&Move> {
        let Entry::Begun { purpose, .. } = self.source.as_deref()? else { return None };
        Some(purpose)
    }

    /// Whether the entry names a limit of the cluster, and nothing that has happened.
    pub fn is_limit(&self) -> bool {
        matches!(self.source.as_deref(), Some(Entry::Blocked { code, .. }) if code.is_limit())
    }

    /// Whether the entry is a round of wake-up packets, or the answer to one.
    pub fn is_about_packets(&self) -> bool {
        let Some(Entry::Progress { event, .. }) = self.source.as_deref() else { return false };
        if let OperationEvent::Intended { request: Request::Wake { step, .. }, .. } = event {
            return step.as_ref().is_none_or(|step| !step.uses_power_device());
        }
        let OperationEvent::Answered { answer, .. } = event else { return false };
        matches!(answer, RequestResult::Sent { packets: 1.., .. })
    }
}

/// `spot history`, oldest entry first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct History {
    pub version: u32,
    pub cluster: Option<String>,
    pub entries: Vec<EntryView>,
}
