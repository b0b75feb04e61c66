//! The rows on the page of one action: what was requested, and what came of it.
//!
//! The journal confirms each request with "accepted" and "done". Here those receipts are left out,
//! or replaced by the result that they stand for.

use std::collections::BTreeMap;

use spot_model::operation::{OperationEvent, OperationStage, Outcome};
use spot_model::request::{Move, Request, RequestResult};
use spot_planner::ledger::Entry;
use spot_planner::status::EntryView;

/// The rows for the `entries` of one operation. Both have the oldest first.
pub fn action_rows(entries: &[EntryView]) -> Vec<EntryView> {
    // The end of any other operation tells the result of its requests already.
    let is_drain = matches!(entries.iter().find_map(EntryView::begun_move), Some(Move::Drain(_)));
    let mut requests = BTreeMap::new();
    let mut rows = Vec::new();

    for view in entries {
        let Some(Entry::Progress { event, .. }) = view.source.as_deref() else {
            rows.push(view.clone());
            continue;
        };
        if let OperationEvent::Intended { request_id, request, .. } = event {
            requests.insert(*request_id, request);
        }

        let sentence = match event {
            OperationEvent::Ended { stage: OperationStage::Done, because } => {
                // A host that has left without a request of `spot` may be lost, and not off.
                let power_off =
                    requests.values().find(|request| matches!(request, Request::PowerOff { .. }));
                power_off.and_then(|request| result_of(request)).or(Some(because.clone()))
            }
            OperationEvent::Settled { request_id, outcome: Outcome::Effective } if is_drain => {
                requests.get(request_id).and_then(|request| result_of(request))
            }
            _ if is_receipt(event) || restates_purpose(event) => None,
            _ => Some(view.sentence.clone()),
        };
        rows.extend(sentence.map(|sentence| EntryView { sentence, ..view.clone() }));
    }
    rows
}

/// Whether the event says only that a request was accepted, or that it is done.
fn is_receipt(event: &OperationEvent) -> bool {
    matches!(
        event,
        OperationEvent::Answered { answer: RequestResult::Accepted { .. }, .. }
            | OperationEvent::Settled { outcome: Outcome::Effective, .. }
    )
}

/// Only a power-off has a request that equals its purpose. If the quorum was checked by configured
/// votes, the request says that too.
fn restates_purpose(event: &OperationEvent) -> bool {
    matches!(
        event,
        OperationEvent::Intended {
            request: Request::PowerOff { .. },
            by_configured_votes: false,
            ..
        }
    )
}

/// The state that a successful request leaves. A wake only sends packets, which proves nothing.
fn result_of(request: &Request) -> Option<String> {
    Some(match request {
        Request::Wake { .. } => return None,
        Request::PowerOff { host } => format!("{host} is off"),
        Request::Migrate { guest, to, .. } => format!("guest {guest} is on {to}"),
        Request::Hibernate { guest, .. } => format!("guest {guest} is hibernated"),
        Request::ShutDownGuest { guest, .. } => format!("guest {guest} is shut down"),
        Request::StartGuest { guest, host, .. } | Request::ResumeGuest { guest, host } => {
            format!("guest {guest} runs on {host}")
        }
    })
}
