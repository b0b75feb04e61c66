//! The clause about the HA manager, which fences a host that goes off with one of its guests.

use spot_model::{Answer, Question};

use super::{ask, ask_again, fresh_answer};
use crate::{ClauseInput, ClauseResult};

/// The HA manager fences the host a minute after it has left, even for a stopped guest, and moves
/// the guest's configuration to another host without its local disks.
pub(crate) fn no_fence(input: &ClauseInput<'_>) -> ClauseResult {
    let host = input.host();
    let would_be_recovered = |state: &str| !matches!(state, "error" | "freeze");
    let services: Vec<String> = input
        .seen
        .guests_on(host)
        .filter(|(_, guest)| guest.ha.as_deref().is_some_and(would_be_recovered))
        .map(|(vmid, guest)| guest.kind.service_id(*vmid))
        .collect();
    if services.is_empty() {
        return ClauseResult::Pass;
    }

    let question = Question::HaStatus;
    let status = match fresh_answer(input.seen, &question).map(|stamped| &stamped.answer) {
        Some(Ok(Answer::HaStatus(status))) => status,
        Some(Err(gap)) => return ask_again(question, gap.to_string()),
        Some(Ok(_)) | None => return ask([question]),
    };
    if status.disarmed.is_some() || status.shutdown_policy.as_deref() == Some("freeze") {
        return ClauseResult::Pass;
    }

    let is_disabled =
        |sid: &&String| status.requested.get(*sid).is_some_and(|state| state == "disabled");
    match services.iter().find(|sid| !is_disabled(sid)) {
        Some(sid) => refuse!("no_fence", host, sid),
        None => ClauseResult::Pass,
    }
}
