//! What has just happened or is about to. The owner is told once, and no all-clear follows.

use jiff::Timestamp;
use spot_messages::{BlockCode, ReasonCode};
use spot_planner::ledger::{BY_HAND, EndedLease};
use spot_planner::status::{HostView, NOTHING, ProblemKey, ReasonView, Severity, Status};

use super::power_off::{power_off_alert, use_limit_alert};
use super::risen_level::risen_level_alert;
use super::{Alert, block_alert, is_news};

/// The events in this status. `began` is the first turn of the running service.
pub fn events(status: &Status, began: Timestamp) -> Vec<Alert> {
    let mut found: Vec<_> = status
        .holds
        .iter()
        .filter(|block| block.code.is_event())
        .filter_map(|block| block_alert(block, status))
        .collect();
    found.extend(status.hosts.iter().flat_map(|host| host_events(host, began, status)));
    found.extend(status.hosts.iter().filter_map(|host| power_off_alert(host, status)));
    found.extend(status.guests.iter().filter_map(|guest| use_limit_alert(guest, status)));
    found.extend(status.guests.iter().filter_map(|guest| risen_level_alert(guest, status)));
    found.extend(commit_alert(status));
    found.extend(power_cut_alert(status));
    found
}

/// Events that may need a reaction: a host was found on, started by itself, or lost a lease that
/// another person or program ended.
fn host_events(host: &HostView, began: Timestamp, status: &Status) -> Vec<Alert> {
    let is_new = |reason: &&ReasonView| reason.since.is_some_and(|since| is_news(since, status));
    let new_reasons = host.reasons.iter().filter(is_new);
    let arrivals = new_reasons.filter_map(|reason| arrival_alert(host, reason, began));
    let ended = host.ended.iter().filter(|ended| is_news(ended.at, status));
    arrivals.chain(ended.filter_map(|ended| ended_lease_alert(host, ended))).collect()
}

fn arrival_alert(host: &HostView, reason: &ReasonView, began: Timestamp) -> Option<Alert> {
    let name = &host.name;
    let until = reason.until?;
    let (code, remedy) = match &reason.code {
        // Only a host that this run of the service found on is reported. Otherwise every restart
        // during setup would repeat the alert.
        ReasonCode::FoundOn if reason.since >= Some(began) => (
            BlockCode::FoundOn,
            format!(
                "to keep it on longer, run spot up {name}; to stop spot from switching it, run \
                 spot freeze {name}"
            ),
        ),
        ReasonCode::CameBack if host.may_be_in_use_unnoticed => {
            let sentence = format!(
                "{name} came up again right after its power-off. spot cannot tell whether it is in \
                 use, so it stays on until you run spot down {name}"
            );
            let remedy = "with `busy_while` in its policy, it goes off when it is unused; if it was \
                          not switched on manually, check its firmware's wake-up and power-loss \
                          settings";
            return Alert::defined(
                ProblemKey::of_host(BlockCode::CameBack, name),
                sentence,
                remedy,
            );
        }
        ReasonCode::CameBack => (
            BlockCode::CameBack,
            "if it was not switched on manually, check its firmware's wake-up and power-loss \
             settings"
                .to_owned(),
        ),
        _ => return None,
    };

    let sentence =
        format!("{name} stays on at least until {until:.0}, because {}", reason.sentence);
    Alert::defined(ProblemKey::of_host(code, name), sentence, remedy)
}

fn ended_lease_alert(host: &HostView, ended: &EndedLease) -> Option<Alert> {
    let name = &host.name;
    let EndedLease { by, ended_by, .. } = ended;
    let (severity, sentence) = if ended_by == BY_HAND {
        (
            Severity::Remark,
            format!("{name} was shut down manually, which ended the request by {by}"),
        )
    } else {
        (Severity::Warning, format!("{ended_by} ended the request by {by} for {name}"))
    };

    let remedy = format!("if it is still needed, run spot up {name}");
    let key =
        ProblemKey { part: Some(by.clone()), ..ProblemKey::of_host(BlockCode::LeaseEnded, name) };
    Some(Alert { severity, ..Alert::defined(key, sentence, remedy)? })
}

/// A commit that changes when hosts run or where guests go, sent while it can still be reverted.
fn commit_alert(status: &Status) -> Option<Alert> {
    let policy = &status.policy;
    let commit = policy.commit.clone()?;
    let author = policy.author.as_ref()?;
    let changes: Vec<&str> =
        policy.changes.iter().map(String::as_str).filter(|change| *change != NOTHING).collect();
    if !is_news(policy.taken?, status) || changes.is_empty() {
        return None;
    }

    let subject = policy.subject.as_deref().unwrap_or("a commit");
    let sentence =
        format!("the commit \"{subject}\" by {author} is in force: {}", changes.join("; "));
    let key = ProblemKey { part: Some(commit), ..ProblemKey::of_cluster(BlockCode::PolicyTaken) };
    Alert::defined(key, sentence, "")
}

/// A power cut after which nobody needs to do anything. It is only probable, because the crash of
/// the only host that was on looks the same.
fn power_cut_alert(status: &Status) -> Option<Alert> {
    let back = status.hosts.iter().find_map(|host| host.power_back)?;
    let sentence = format!(
        "there was probably a power cut until {back:.0}; every host that is needed is on again"
    );
    Alert::defined(ProblemKey::of_cluster(BlockCode::PowerCut), sentence, "")
}
