//! The main reason of a host as the cause to which its present hour is attributed.

use spot_messages::{ReasonCode, Text, ends_by, phrase, text};
use spot_model::{HostName, Mode};

use crate::ledger::{OnCause, OnKind};
use crate::plan::{MainReason, Plan};
use crate::reasons::{DesiredState, Reason, ReasonText};

/// The cause for which `host` is on now.
pub fn on_cause(plan: &Plan, host: &HostName, mode: Mode) -> OnCause {
    match plan.main_reason(host, mode) {
        MainReason::SetAside(ReasonText { code, sentence, .. }) => {
            // To end that would save nothing while the host has reasons to be on.
            let is_needed = plan.desired.get(host).is_some_and(DesiredState::wanted);
            let remedy = if is_needed { Text::default() } else { ends_by(code, host) };
            cause(OnKind::LeftAlone, code.as_str(), sentence.clone(), remedy)
        }
        MainReason::Needed(reason) => of_reason(host, reason),
        MainReason::DryRun => {
            let (sentence, remedy) = (phrase!(WEEK, "dry_run"), text!(WEEK, "change/dry_run"));
            cause(OnKind::LeftAlone, "dry_run", sentence, remedy)
        }
        MainReason::Blocked(block) => {
            let (sentence, remedy) = (block.sentence.clone(), block.remedy.clone());
            let blocked = cause(OnKind::Blocked, block.code.as_str(), sentence, remedy);
            OnCause { guest: block.guest, ..blocked }
        }
        MainReason::GoingOff => {
            cause(OnKind::Switching, "switching", phrase!(WEEK, "switching"), Text::default())
        }
    }
}

/// Sentences that change from minute to minute are replaced, so that their hours add up.
fn of_reason(host: &HostName, reason: &Reason) -> OnCause {
    let kind = if reason.code == ReasonCode::Ahead { OnKind::Switching } else { reason.kind() };
    let (sentence, remedy) = match (kind, &reason.code) {
        (OnKind::Vote, _) => return vote(),
        (OnKind::Schedule, ReasonCode::Signal) => (phrase!(WEEK, "signal"), Text::default()),
        (OnKind::Schedule, ReasonCode::Upkeep) => (reason.sentence.clone(), Text::default()),
        (OnKind::Schedule, _) => (reason.sentence.clone(), text!(WEEK, "change/schedule")),
        (OnKind::Person, _) => (reason.sentence.clone(), text!(WEEK, "change/person", host)),
        (OnKind::InUse, ReasonCode::Door) => (phrase!(WEEK, "door"), text!(WEEK, "change/in_use")),
        (OnKind::InUse, _) => (phrase!(WEEK, "in_use"), text!(WEEK, "change/in_use")),
        (OnKind::Guests, _) => (reason.sentence.clone(), text!(WEEK, "change/guests", host)),
        (OnKind::AlwaysOn | OnKind::Blocked | OnKind::LeftAlone | OnKind::Switching, _) => {
            (reason.sentence.clone(), Text::default())
        }
    };
    cause(kind, reason.code.as_str(), sentence, remedy)
}

pub(super) fn vote() -> OnCause {
    let code = ReasonCode::Votes;
    cause(OnKind::Vote, code.as_str(), phrase!(WEEK, "vote"), text!(WEEK, "change/vote"))
}

fn cause(kind: OnKind, code: &str, sentence: String, remedy: Text) -> OnCause {
    OnCause { kind, code: code.to_owned(), guest: None, sentence, remedy }
}
