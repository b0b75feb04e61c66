//! Carries out cleared requests: the intent goes to disk, the request to the cluster, the answer to
//! disk.
//!
//! All intents of a turn are on disk before its first request is sent, so that after a crash the
//! journal lists everything that may have been requested. An intent without an answer may have been
//! carried out and is looked up. The answers of one turn are awaited together, and each is
//! journaled as it arrives.
//!
//! This module must not know the policy or the plan. It chooses nothing, and accepts only requests
//! that the gate has cleared. The one exception gives mains power back.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use futures_util::stream::{FuturesUnordered, StreamExt};
use spot_backend::Backend;
use spot_gate::Cleared;
use spot_model::operation::{OperationEvent, OperationId, RequestId};
use spot_model::request::{Move, Request, RequestResult};
use spot_model::{HostName, Moment};
use spot_planner::ledger::{Entry, Ledger};
use tracing::Instrument;

use crate::journal::{JournalError, JournalStore};
use crate::spans;

/// A request with its numbers.
struct Intent<'a> {
    operation: OperationId,
    request_id: RequestId,
    clearance: &'a Cleared,
}

/// Begins an operation for each purpose that has none, journals every intent, sends the requests,
/// and journals every answer. `because` has the reason for each purpose.
///
/// If the intents cannot be written, nothing is sent. A request whose clearance expires while they
/// are written is not sent either, and is recorded as undelivered. If an answer cannot be written,
/// the others are still awaited; what the journal then lacks is looked up, as after a crash.
pub async fn send_cleared<S: Backend>(
    cleared: Vec<Cleared>,
    because: &BTreeMap<Move, String>,
    store: &mut JournalStore,
    backend: &S,
) -> Result<(), JournalError> {
    if cleared.is_empty() {
        return Ok(());
    }

    let now = backend.now();
    let (entries, intents) = prepare_intents(&cleared, because, store.ledger(), now);
    store.record(now, &entries)?;

    let written_at = backend.now();
    let mut answers: FuturesUnordered<_> =
        intents.into_iter().map(|intent| send(intent, written_at, backend)).collect();

    let mut all_written = Ok(());
    while let Some(answer) = answers.next().await {
        let answer_written = store.record(backend.now(), &[answer]);
        all_written = all_written.and(answer_written);
    }
    all_written
}

/// Sends one request unless its clearance has expired, and returns the entry with its answer.
async fn send(intent: Intent<'_>, now: Moment, backend: &impl Backend) -> Entry {
    let Intent { operation, request_id, clearance } = intent;
    let purpose = clearance.purpose();
    let request = clearance.request();
    let span = spans::operation(operation, Some(purpose.host()), request.guest());
    let answer = match clearance.expired(now) {
        Some(sentence) => RequestResult::Undelivered { sentence },
        None => backend.perform(request).instrument(span).await,
    };
    Entry::Progress { id: operation, event: OperationEvent::Answered { request_id, answer } }
}

/// Switches a plug on again, without a clearance and without an intent on disk. It may be
/// repeated at will. The error says why the plug is not known to be on.
pub async fn restore_power(
    host: &HostName,
    way: &str,
    backend: &impl Backend,
) -> Result<(), String> {
    match backend.perform(&Request::restore_power(host, way)).await {
        RequestResult::Sent { .. } | RequestResult::Accepted { .. } => Ok(()),
        RequestResult::Refused { sentence }
        | RequestResult::Undelivered { sentence }
        | RequestResult::Ambiguous { sentence } => Err(sentence),
    }
}

/// The entries that record the intents, and the requests with their numbers.
fn prepare_intents<'a>(
    cleared: &'a [Cleared],
    because: &BTreeMap<Move, String>,
    ledger: &Ledger,
    now: Moment,
) -> (Vec<Entry>, Vec<Intent<'a>>) {
    let mut entries = Vec::new();
    let mut intents = Vec::new();
    let mut begun: BTreeMap<&Move, OperationId> = BTreeMap::new();
    let mut last_operation = ledger.last_operation;
    for (request_id, clearance) in (ledger.last_request + 1..).zip(cleared) {
        let purpose = clearance.purpose();
        let open = ledger.operation(purpose).map(|operation| operation.id);
        let id = match open.or_else(|| begun.get(purpose).copied()) {
            Some(id) => id,
            None => {
                last_operation += 1;
                let id = last_operation;
                begun.insert(purpose, id);
                let because = because.get(purpose).cloned().unwrap_or_default();
                entries.push(Entry::Begun { id, purpose: purpose.clone(), because });
                id
            }
        };

        if let Some(quorum) = clearance.quorum() {
            entries.push(Entry::QuorumChecked { id, host: purpose.host().clone(), quorum });
        }

        let by_configured_votes = clearance.by_configured_votes();
        let event = OperationEvent::Intended {
            request_id,
            request: clearance.request().clone(),
            at: now.civil,
            by_configured_votes,
        };
        entries.push(Entry::Progress { id, event });
        intents.push(Intent { operation: id, request_id, clearance });
    }
    (entries, intents)
}
