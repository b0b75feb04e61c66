//! What the status shows to be wrong: its blocks, lost hosts, the quorum and the policy.

use spot_messages::{BlockCode, ReasonCode, StageCode, StateCode, list};
use spot_model::HostName;
use spot_planner::status::{HostView, ProblemKey, ReasonView, Severity, Status};

use super::{Alert, block_alert, is_news};

/// Says that a newer policy was refused. The command line shows the same sentence.
pub fn refused_policy_sentence(why: &str) -> String {
    format!("a newer policy was refused, the last valid one stays: {why}")
}

/// What to do about a policy that was refused.
pub const REFUSED_POLICY_REMEDY: &str =
    "fix that, and run spot reload; spot check shows each error in the text with its line";

/// Says that the policies cannot be fetched. The command line shows the same sentence.
pub fn unreached_policy_sentence(why: &str, status: &Status) -> String {
    match status.policy.commit {
        Some(_) => format!("{why}; the policy in force stays"),
        None => why.to_owned(),
    }
}

/// What this status shows to be wrong now, as far as its cause is known.
pub fn states(status: &Status) -> Vec<Alert> {
    let mut found = Vec::new();
    if status.quorate == Some(false) {
        found.extend(no_quorum_alert(status));
    }
    if let Some(trouble) = &status.trouble {
        let key = ProblemKey::of_cluster(BlockCode::Trouble);
        found.extend(Alert::defined(key, trouble.sentence.clone(), trouble.remedy.clone()));
    }
    if let Some(why) = &status.policy.refused {
        let sentence = refused_policy_sentence(why);
        let remedy = REFUSED_POLICY_REMEDY;
        found.extend(Alert::defined(
            ProblemKey::of_cluster(BlockCode::PolicyRefused),
            sentence,
            remedy,
        ));
    }
    if let Some(why) = &status.policy.unreached {
        let sentence = unreached_policy_sentence(why, status);
        let remedy = "spot doctor tries to fetch the policies and shows the error";
        found.extend(Alert::defined(
            ProblemKey::of_cluster(BlockCode::PolicyUnreached),
            sentence,
            remedy,
        ));
    }

    for host in &status.hosts {
        if has_stopped_responding(host) {
            found.extend(lost_host_alert(host));
        }
        if is_being_woken(host, status) {
            let rescues = host.reasons.iter().filter(|reason| reason.code == ReasonCode::Rescue);
            found.extend(rescues.filter_map(|reason| rescue_alert(host, reason, status)));
        }
    }

    let blocks = status.holds.iter().filter(|block| !block.code.is_event());
    found.extend(blocks.filter_map(|block| block_alert(block, status)));
    found
}

/// Whether the plan reports that a host has left without a shutdown.
fn is_missing(host: &HostView) -> bool {
    host.holds.iter().any(|block| block.code == BlockCode::HostMissing)
}

fn has_just_changed_state(host: &HostView, status: &Status) -> bool {
    host.since.is_some_and(|since| is_news(since, status))
}

fn has_stopped_responding(host: &HostView) -> bool {
    // The guests of a node have crashed even if it is woken at once. A machine beside the cluster
    // may only be rebooting.
    let is_lost_node = host.node.is_some() && is_missing(host);
    // A voter that is shut down in order counts as lost until the quorum is back. The plan knows
    // the difference for every host of the policy.
    let left_in_order = host.tier.is_some() && !is_missing(host);
    (host.state == StateCode::Lost && !host.is_in_transition() && !left_in_order) || is_lost_node
}

fn lost_host_alert(host: &HostView) -> Option<Alert> {
    let name = &host.name;
    let remedy = if host.frozen {
        format!("spot wakes no frozen host; switch {name} on, or spot unfreeze {name}")
    } else if host.draining {
        format!(
            "if you have cut its power, nothing is wrong; when your work is done: spot undrain {name}"
        )
    } else if host.always_on() {
        format!("check {name}, and switch it on")
    } else {
        format!("check {name}; press its power button, or wake it from here: spot up {name}")
    };

    Alert::defined(
        ProblemKey::of_host(BlockCode::HostLost, &host.name),
        format!("{name} stopped responding"),
        remedy,
    )
}

/// The alert about a host that was on before a power cut, while no host responds.
pub(crate) fn silent_host_alert(host: &HostName) -> Option<Alert> {
    let key = ProblemKey::of_host(BlockCode::HostLost, host);
    let sentence = format!(
        "{host} has not responded since a power cut; either it is still off, or the network is down"
    );
    let remedy = format!("check {host}, and switch it on; if it is on, check the network");
    Alert::defined(key, sentence, remedy)
}

/// Whether `spot` is waking a host, so that a rescue of the quorum is worth an alert. A host that
/// is needed for a rescue may also be frozen, or have no MAC address.
fn is_being_woken(host: &HostView, status: &Status) -> bool {
    // During its test wake a voter still has the rescue of the quorum as a reason, although the
    // other hosts are quorate without it.
    let is_tested = host.testing_wake && status.quorate == Some(true);
    // A lost host has its own warning, and is still woken when another one has replaced it.
    // So has a host that is on outside the cluster.
    let is_outside = host.holds.iter().any(|block| block.code == BlockCode::Outside);
    host.wake.is_some() && !is_tested && !is_missing(host) && !is_outside
}

fn rescue_alert(host: &HostView, reason: &ReasonView, status: &Status) -> Option<Alert> {
    let sentence = format!("spot is waking {}, because {}", host.name, reason.sentence);
    let mut alert =
        Alert::defined(ProblemKey::of_host(BlockCode::Rescue, &host.name), sentence, "")?;
    if is_rescue_asked_for(status) {
        alert.severity = Severity::Remark;
    }
    Some(alert)
}

/// Whether a rescue only replaces the vote of a host that the owner has drained, is testing or is
/// shutting down.
fn is_rescue_asked_for(status: &Status) -> bool {
    let is_set_aside = |host: &HostView| {
        let is_shut_down = host.stage == StageCode::ShutByOthers;
        (host.draining || host.testing_wake || is_shut_down) && !host.state.is_down()
    };
    status.quorate == Some(true)
        && status.hosts.iter().any(is_set_aside)
        && status.hosts.iter().all(|host| host.state != StateCode::Lost)
}

/// The loss of the quorum, with the hosts that have just left the cluster.
fn no_quorum_alert(status: &Status) -> Option<Alert> {
    let just_lost = status.hosts.iter().filter(|host| {
        host.node.is_some() && host.state == StateCode::Lost && has_just_changed_state(host, status)
    });
    let just_lost = list(just_lost.map(|host| &host.name));
    let mut sentence =
        "the cluster has lost its quorum, so no guest can be started or changed".to_owned();
    if !just_lost.is_empty() {
        sentence += &format!("; {just_lost} went down just before");
    }

    let remedy = "spot quorum shows whose votes are missing";
    Alert::defined(ProblemKey::of_cluster(BlockCode::NoQuorum), sentence, remedy)
}
