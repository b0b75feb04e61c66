//! Sentences about operations, and what blocks them.

use spot_messages::BlockCode;
use spot_messages::problems::Severity;
use spot_model::request::{Move, Request};

pub(super) fn begun(purpose: &Move, because: &str) -> String {
    format!("{}: {because}", spot_messages::purpose(&purpose.to_string()))
}

pub(super) fn blocked(code: &BlockCode, sentence: &str, for_seconds: Option<u64>) -> String {
    if code.is_limit() {
        format!("a limit of this cluster: {sentence}")
    } else if code.is_missed_backup() {
        format!("a backup will be missed: {sentence}")
    } else if let Some(seconds) = for_seconds {
        format!("blocked for {} h: {sentence}", seconds / 3600)
    } else {
        format!("blocked: {sentence}")
    }
}

pub(super) fn block_lifted(code: &BlockCode, sentence: &str) -> String {
    let label = if code.is_missed_backup() { "no longer applies" } else { "no longer blocked" };
    format!("{label}: {sentence}")
}

pub(super) fn refused(request: &Request, sentence: &str) -> String {
    if let Request::PowerOff { host } = request {
        format!("{host} stays on: {sentence}")
    } else {
        format!("the safety check refused to {request}: {sentence}")
    }
}

pub(super) fn problem_raised(severity: Severity, accepted: bool, sentence: &str) -> String {
    let label = if accepted { "accepted problem" } else { severity.word() };
    format!("{label}: {sentence}")
}
