//! To which cause the present hour of a host is attributed.

use spot_messages::{ReasonCode, Text, ends_by, phrase, text};
use spot_model::{HostName, Mode};

use crate::ledger::{OnCause, OnKind};
use crate::plan::Plan;
use crate::reasons::{Reason, ReasonSource};

/// The cause for which `host` is on now.
pub fn on_cause(plan: &Plan, host: &HostName, mode: Mode) -> OnCause {
    let desired = plan.desired.get(host);
    let reasons = desired.iter().flat_map(|desired| &desired.reasons);
    // A host that has another reason is not on its way for the window ahead.
    if let Some(reason) = reasons.min_by_key(|it| (it.code == ReasonCode::Ahead, kind_of(it))) {
        return of_reason(host, reason);
    }
    // A drained host stays on whatever else blocks it, unless a person sends it off.
    let drained = desired.filter(|it| !it.commanded()).and_then(|it| it.drained.as_ref());
    if let Some(left_alone) = desired.and_then(|it| it.left_alone.as_ref()).or(drained) {
        let (code, sentence) = (left_alone.code.as_str(), left_alone.sentence.clone());
        return cause(OnKind::LeftAlone, code, sentence, ends_by(&left_alone.code, host));
    }
    let mut blocks = plan.blocked.iter().filter(|block| block.host.as_ref() == Some(host));
    match (mode, blocks.find(|block| block.code.keeps_on() || block.code.is_lasting())) {
        (Mode::DryRun, _) => {
            let (sentence, remedy) = (phrase!(WEEK, "dry_run"), text!(WEEK, "change/dry_run"));
            cause(OnKind::LeftAlone, "dry_run", sentence, remedy)
        }
        (Mode::Act, Some(block)) => {
            let (sentence, remedy) = (block.sentence.clone(), block.remedy.clone());
            let blocked = cause(OnKind::Blocked, block.code.as_str(), sentence, remedy);
            OnCause { guest: block.guest, ..blocked }
        }
        (Mode::Act, None) => switching(),
    }
}

fn kind_of(reason: &Reason) -> OnKind {
    use ReasonCode::{AtWork, Door, Knock, Storage};
    match &reason.source {
        ReasonSource::AlwaysOn => OnKind::AlwaysOn,
        ReasonSource::Window | ReasonSource::Ahead | ReasonSource::Signal { .. } => {
            OnKind::Schedule
        }
        ReasonSource::Lease { .. } | ReasonSource::Use => match reason.code {
            AtWork | Door | Knock => OnKind::InUse,
            Storage => OnKind::Guests,
            _ => OnKind::Person,
        },
        ReasonSource::Postponed => OnKind::InUse,
        ReasonSource::Pressure { .. }
        | ReasonSource::Pool
        | ReasonSource::Fetch
        | ReasonSource::NeededGuest => OnKind::Guests,
        ReasonSource::Rescue | ReasonSource::Votes | ReasonSource::NextVoter => OnKind::Vote,
        ReasonSource::Notice | ReasonSource::TestWake => OnKind::Switching,
    }
}

fn of_reason(host: &HostName, reason: &Reason) -> OnCause {
    let kind = kind_of(reason);
    let (sentence, remedy) = match (kind, &reason.code) {
        (OnKind::Switching, _) | (_, ReasonCode::Ahead) => return switching(),
        (OnKind::Vote, _) => return vote(),
        (OnKind::Schedule, ReasonCode::Signal) => (phrase!(WEEK, "signal"), Text::default()),
        (OnKind::Schedule, _) => (reason.sentence.clone(), text!(WEEK, "change/schedule")),
        (OnKind::Person, _) => (reason.sentence.clone(), text!(WEEK, "change/person", host)),
        (OnKind::InUse, ReasonCode::Door) => (phrase!(WEEK, "door"), text!(WEEK, "change/in_use")),
        (OnKind::InUse, _) => (phrase!(WEEK, "in_use"), text!(WEEK, "change/in_use")),
        (OnKind::Guests, _) => (reason.sentence.clone(), text!(WEEK, "change/guests", host)),
        (OnKind::AlwaysOn | OnKind::Blocked | OnKind::LeftAlone, _) => {
            (reason.sentence.clone(), Text::default())
        }
    };
    cause(kind, reason.code.as_str(), sentence, remedy)
}

pub(super) fn vote() -> OnCause {
    let code = ReasonCode::Votes;
    cause(OnKind::Vote, code.as_str(), phrase!(WEEK, "vote"), text!(WEEK, "change/vote"))
}

fn switching() -> OnCause {
    cause(OnKind::Switching, "switching", phrase!(WEEK, "switching"), Text::default())
}

fn cause(kind: OnKind, code: &str, sentence: String, remedy: Text) -> OnCause {
    OnCause { kind, code: code.to_owned(), guest: None, sentence, remedy }
}
