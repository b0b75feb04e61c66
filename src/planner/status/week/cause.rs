//! Attributes the time in which a host is on to one cause, for the report of the week.

use spot_messages::{BlockCode, ReasonCode, Text, phrase, text};
use spot_model::{HostName, Mode};

use crate::facts::{Blocked, blocked};
use crate::ledger::{OnCause, OnKind};
use crate::plan::{MainReason, Plan};
use crate::reasons::{DesiredState, Reason, ReasonSource, ReasonText, idle};

/// The cause for which `host` is on now.
pub fn on_cause(plan: &Plan, host: &HostName, mode: Mode) -> OnCause {
    match plan.main_reason(host, mode) {
        MainReason::SetAside(reason @ ReasonText { code, sentence, .. }) => {
            // Ending the freeze or the drain would save nothing while the host has reasons to be
            // on.
            let is_needed = plan.desired.get(host).is_some_and(DesiredState::wanted);
            let remedy = if is_needed { Text::default() } else { reason.remedy(host) };
            cause(OnKind::LeftAlone, code.as_str(), sentence.clone(), remedy)
        }
        MainReason::Needed(reason) if reason.kind() == OnKind::Vote => cause_of_voter(plan, host),
        MainReason::Needed(reason) => cause_for_reason(host, reason),
        MainReason::DryRun => {
            let remedy = text!(WEEK, "change/dry_run");
            cause(OnKind::LeftAlone, "dry_run", "spot is in a dry run".to_owned(), remedy)
        }
        MainReason::Blocked(block) => cause_for_block(block),
        MainReason::GoingOff => cause(
            OnKind::Switching,
            "switching",
            "it is about to be powered off".to_owned(),
            Text::default(),
        ),
    }
}

/// A host that cannot go off is given the vote, so that another one can sleep. Other votes would
/// not save its hours.
fn cause_of_voter(plan: &Plan, host: &HostName) -> OnCause {
    match plan.reports.outlook.hosts.get(host).and_then(|outlook| outlook.obstacle.as_ref()) {
        // It is not expected to wake. The findings say why if it has been tested before.
        Some((OnKind::Blocked, _)) => {
            let setback = plan.reports.findings.iter().find(|block| {
                matches!(block.code, BlockCode::Unproven | BlockCode::NoSender)
                    && block.host.as_ref() == Some(host)
            });
            cause_for_block(&setback.cloned().unwrap_or_else(|| blocked!("unproven", host)))
        }
        Some(_) => OnCause { remedy: Text::default(), ..vote() },
        None => vote(),
    }
}

/// The cause for a `block` against the power-off.
pub fn cause_for_block(block: &Blocked) -> OnCause {
    let sentence = block.sentence.clone();
    let blocked = cause(OnKind::Blocked, block.code.as_str(), sentence, block.remedy.clone());
    OnCause { guest: block.guest, ..blocked }
}

/// The cause for a `reason`. A sentence that changes from minute to minute is replaced by a fixed
/// one, so that the hours of the reason add up.
pub fn cause_for_reason(host: &HostName, reason: &Reason) -> OnCause {
    let kind = if reason.code == ReasonCode::Ahead { OnKind::Switching } else { reason.kind() };
    let (sentence, remedy) = match (kind, &reason.code) {
        (OnKind::Vote, _) => return vote(),
        (OnKind::Schedule, ReasonCode::Signal) => {
            ("a signal in its policy keeps it on".to_owned(), Text::default())
        }
        (OnKind::Schedule, _) if reason.is_upkeep() => {
            return cause(
                kind,
                ReasonCode::Upkeep.as_str(),
                reason.sentence.clone(),
                Text::default(),
            );
        }
        (OnKind::Schedule | OnKind::Upkeep, _) => (
            reason.sentence.clone(),
            Text::from("shorten its windows; `spot advise` shows the hours in which it was used"),
        ),
        (OnKind::Person, code) => (reason.sentence.clone(), shorter_lease(host, code)),
        (OnKind::InUse, ReasonCode::Door) => (
            "somebody is connecting to it or to one of its guests".to_owned(),
            text!(WEEK, "change/in_use"),
        ),
        (OnKind::InUse, _) if let Some(guest) = reason.used_guest => {
            (phrase!(REASONS, "at_work/guest", guest), text!(WEEK, "change/guest_in_use", guest))
        }
        (OnKind::InUse, _) if idle::is_own_load(reason) => {
            ("its own load is above `idle.below`".to_owned(), text!(WEEK, "change/own_load", host))
        }
        (OnKind::InUse, _) if reason.source == ReasonSource::Postponed => {
            // This includes the minutes after a backup, in which an idle guest is only watched.
            let sentence = "spot waits for a guest that may still be in use";
            (sentence.to_owned(), text!(WEEK, "change/in_use"))
        }
        (OnKind::InUse, _) => {
            ("it or one of its guests is in use".to_owned(), text!(WEEK, "change/in_use"))
        }
        (OnKind::Guests, _) => (
            reason.sentence.clone(),
            Text::from(format!("`spot plan` shows what would let {host} sleep")),
        ),
        (OnKind::AlwaysOn | OnKind::Blocked | OnKind::LeftAlone | OnKind::Switching, _) => {
            (reason.sentence.clone(), Text::default())
        }
    };

    OnCause { guest: reason.used_guest, ..cause(kind, reason.code.as_str(), sentence, remedy) }
}

/// What would shorten the next lease of this kind.
fn shorter_lease(host: &HostName, code: &ReasonCode) -> Text {
    // Without that key, such a wake counts as the power button.
    let knock = format!("`knock: true` if another device wakes {host} with a wake-up packet");
    if *code == ReasonCode::LeaseAwake {
        format!(
            "choose an earlier end when you request {host}, or shorten its `lease` in the policy"
        )
        .into()
    } else if *code == ReasonCode::ByHand {
        format!("set a shorter `lease:` for {host}, or {knock}").into()
    } else if [ReasonCode::CameBack, ReasonCode::Knock].contains(code) {
        format!("set a shorter `lease:` for {host}").into()
    } else if *code == ReasonCode::GuestByHand {
        format!("stop a guest that you have started when you no longer need it, and set {knock}")
            .into()
    } else {
        Text::default()
    }
}

fn vote() -> OnCause {
    let code = ReasonCode::Votes;
    cause(
        OnKind::Vote,
        code.as_str(),
        phrase!(REASONS, "votes/any"),
        Text::from("`spot quorum --advise` shows whether more hosts could sleep, and how"),
    )
}

fn cause(kind: OnKind, code: &str, sentence: String, remedy: Text) -> OnCause {
    OnCause { kind, code: code.to_owned(), guest: None, sentence, remedy }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hours_that_a_wake_up_packet_may_have_caused_name_the_key_for_it() {
        for code in [ReasonCode::ByHand, ReasonCode::GuestByHand] {
            let remedy = shorter_lease(&"host3".into(), &code);
            assert!(remedy.contains("`knock: true`"), "{remedy}");
        }
    }
}
