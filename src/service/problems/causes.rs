//! Which warning explains which symptom, so that one fault makes one notification.

use std::collections::BTreeMap;

use jiff::Timestamp;
use spot_messages::BlockCode;
use spot_messages::problems::{Flag, Proof};
use spot_model::HostName;
use spot_planner::status::{Problem, Severity};

use super::losses::Loss;
use super::{RECOVERY_GRACE, TrackedProblem};
use crate::alerts::{AlertKey, AlertTopic};

/// The order in which problems are raised: each one after those that may explain it.
pub(super) fn rank(problem: &Problem) -> u8 {
    if problem.severity == Severity::Remark {
        return 5;
    }
    match problem.code {
        BlockCode::StaysOn | BlockCode::StaysOnDaily | BlockCode::BackupLost => 4,
        BlockCode::GuestWaits => 3,
        BlockCode::HostNotReady => 2,
        BlockCode::NotReady
        | BlockCode::WakeFailing
        | BlockCode::LowAbsent
        | BlockCode::RescueImpossible => 1,
        _ => 0,
    }
}

/// Whether `problem` is a wake that fails because its host is among the `unreachable` ones. `known`
/// is the same problem in the previous turn.
pub(super) fn lacks_sender(
    problem: &Problem,
    known: Option<&TrackedProblem>,
    unreachable: &[HostName],
) -> bool {
    let is_unreachable = problem.host.as_ref().is_some_and(|host| unreachable.contains(host));
    match problem.code {
        // It is still found until the next round of packets.
        BlockCode::NotSent => is_unreachable || known.is_some_and(|known| known.lacks_sender),
        // A host that has ignored packets before must still be seen to wake.
        BlockCode::WakeFailing => is_unreachable && known.is_none_or(|known| known.lacks_sender),
        _ => false,
    }
}

/// Whether `problem` is the failed wake of a lost host, which has no reason to be on but those that
/// it had at its loss.
pub(super) fn follows_from_loss(problem: &Problem, losses: &BTreeMap<HostName, Loss>) -> bool {
    let loss = problem.host.as_ref().and_then(|host| losses.get(host));
    problem.code == BlockCode::WakeFailing && loss.is_some_and(|loss| !loss.has_later_reason)
}

/// Whether the owner knows of `cause`, so that `symptom` needs no notification of its own.
pub(super) fn covers(cause: &TrackedProblem, symptom: &TrackedProblem, now: Timestamp) -> bool {
    if symptom.lacks_sender {
        return cause.is_open()
            && !cause.problem.accepted
            && cause.problem.host == symptom.problem.host
            && (cause.lacks_sender || cause.problem.code == BlockCode::NoSender);
    }

    if symptom.problem.code == BlockCode::WakeFailing {
        return symptom.follows_from_loss
            && cause.is_open()
            && cause.problem.code == BlockCode::HostLost
            && cause.problem.host == symptom.problem.host
            && cause.problem.needs_attention();
    }

    // A failed wake that the warning about the sender has covered still explains what follows. So
    // does a host that is not ready because the quorum is lost.
    let may_be_covered = cause.lacks_sender || cause.problem.code == BlockCode::NotReady;
    let is_covered = may_be_covered && cause.explained.is_some() && cause.ended.is_none();
    (cause.is_open() || is_covered) && explains(cause, symptom, now)
}

/// Whether the warning `tracked` explains `symptom`.
fn explains(tracked: &TrackedProblem, symptom: &TrackedProblem, now: Timestamp) -> bool {
    use BlockCode::*;
    let TrackedProblem { problem: cause, cause: quoted, proof, .. } = tracked;
    let TrackedProblem { problem: symptom, cause: named, .. } = symptom;
    if cause.severity == Severity::Remark {
        return false;
    }

    let stops_everything = cause.code.blocks_all() || matches!(cause.code, NoQuorum | Trouble);
    let same_host = cause.host.is_some() && cause.host == symptom.host;
    let host_is_down = same_host && matches!(proof, Proof::HostBack | Proof::HostReady);
    // An owner who has accepted that a host is down is still notified of its guests and backups.
    let host_is_reported_down = host_is_down && !cause.accepted;
    // Without a quorum no host becomes ready, and no guest starts.
    let lacks_quorum = cause.code == NoQuorum && !cause.accepted;

    match &symptom.code {
        HostNotReady => {
            let plug_is_off = same_host && cause.code == PlugOff;
            stops_everything || host_is_down || plug_is_off
        }
        NotReady => lacks_quorum,
        LowAbsent => host_is_reported_down && cause.code == HostLost,
        // If it names a host, it has a remedy of its own.
        RescueImpossible => lacks_quorum && symptom.host.is_none(),
        NoSender => same_host && matches!(cause.code, NotSent | WakeFailing),
        GuestWaits => {
            let is_same_stop =
                *proof == Proof::GuestRuns || matches!(cause.code, NeedsCircle | NeedsUnknown);
            host_is_reported_down || lacks_quorum || (cause.guest == symptom.guest && is_same_stop)
        }
        StaysOn | StaysOnDaily => {
            let stops_all = stops_everything || cause.code.stops_all_power_offs();
            let is_same_news = symptom.code == StaysOnDaily
                && (cause.code == StaysOnDaily || is_reported_by(tracked, named.as_ref()));
            let is_named = quoted.as_ref().zip(named.as_ref()).is_some_and(is_same_cause);
            stops_all
                || (same_host && (is_same_news || is_named || keeps_its_host_on(tracked, now)))
        }
        BackupLost => {
            let same_job = (same_host || cause.host.is_none()) && cause.part == symptom.part;
            host_is_reported_down || (same_job && cause.code == BackupMissed)
        }
        // The failure has already named the stopped guest that the job needs.
        BackupMissed => {
            cause.code == BackupLost
                && cause.part == symptom.part
                && cause.guest.is_some()
                && cause.guest == symptom.guest
        }
        // One explanation is enough for each drain.
        StartedInDrain => same_host && cause.code == StartedInDrain && !cause.accepted,
        code => {
            let is_quoted = *quoted == Some(AlertKey::from(symptom))
                || (cause.code == OutageHeld && (code.keeps_on() || code.is_lasting()));
            symptom.severity == Severity::Remark && same_host && is_quoted
        }
    }
}

/// Whether `warning` is already about the `cause` of missed sleeps. That cause is not found while
/// the host is wanted, which is when a sleep may turn out to be missed.
fn is_reported_by(warning: &TrackedProblem, cause: Option<&AlertKey>) -> bool {
    let Some(cause) = cause else { return false };
    let own = AlertKey::from(&warning.problem);

    if is_use(cause) {
        return warning.problem.code == BlockCode::SignalUnread && own.guest == cause.guest;
    }
    // Such a warning is raised again by itself when its cause changes.
    let is_about_a_block = warning.proof == Proof::HostOff && !is_intended_wait(cause);
    is_about_a_block || is_same_cause((&own, cause))
}

fn is_same_cause((one, other): (&AlertKey, &AlertKey)) -> bool {
    one.topic == other.topic && one.guest == other.guest
}

fn is_use(cause: &AlertKey) -> bool {
    cause.topic == AlertTopic::Blocked(BlockCode::GuestInUse)
}

fn is_intended_wait(cause: &AlertKey) -> bool {
    BlockCode::from(cause.topic.code()).has(Flag::IntendedWait)
}

/// Whether `cause` explains why its host stays on.
fn keeps_its_host_on(cause: &TrackedProblem, now: Timestamp) -> bool {
    use BlockCode::*;
    // A problem with the proof `HostOff` stays listed until the host is off, even after the owner
    // has mended it. So it counts only while it was found recently, or it would hide the next
    // obstacle.
    if cause.proof == Proof::HostOff && now < cause.last_found + RECOVERY_GRACE {
        return true;
    }
    match cause.problem.code {
        Unproven => true,
        // A guest that is never idle must not hide an obstacle that comes later.
        StaysOnDaily => cause.is_found && !cause.cause.as_ref().is_some_and(is_intended_wait),
        NoSender | SleepUndone | BackupsUnseen | OutageHeld | RightMissing | BackupStuck => {
            cause.is_found
        }
        _ => false,
    }
}
