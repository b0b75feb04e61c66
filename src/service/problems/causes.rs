//! Which warning explains which symptom, so that one fault makes one notification.

use jiff::Timestamp;
use spot_messages::BlockCode::{self, *};
use spot_messages::problems::{Flag, Proof};
use spot_planner::status::{Phase, Problem, ProblemKey, Severity};

use super::tracked::{RECOVERY_GRACE, Tracked, WakeFault};

/// One way in which a warning may explain a symptom.
type Explanation = fn(&Pair<'_>) -> bool;

/// The symptoms, each with the warnings that explain it. They are raised in this order, after all
/// other warnings, so a row comes after the rows of its causes. Of two that may explain each other,
/// the earlier one is raised.
const SYMPTOMS: &[(BlockCode, &[Explanation])] = &[
    (BackupMissed, &[names_stopped_guest]),
    (NoSender, &[is_failed_wake]),
    (NotSent, &[lacks_sender]),
    (StartedInDrain, &[is_of_same_drain]),
    (LowAbsent, &[is_loss_of_host]),
    (NotReady, &[lacks_quorum]),
    (RescueImpossible, &[lacks_quorum_for_rescue]),
    (WakeFailing, &[lacks_sender, is_loss_behind_wake]),
    (HostNotReady, &[stops_everything, has_host_down, has_plug_off]),
    (GuestWaits, &[reports_host_down, lacks_quorum, is_same_stop]),
    (BackupLost, &[reports_host_down, has_foreseen_loss]),
    (StaysOn, &[stops_power_offs, names_same_cause, keeps_host_on]),
    (StaysOnDaily, &[stops_power_offs, names_same_cause, keeps_host_on, covers_missed_sleeps]),
];

struct Pair<'a> {
    warning: &'a Tracked,
    symptom: &'a Tracked,
    now: Timestamp,
}

/// The order in which problems are raised: each one after those that may explain it.
pub(super) fn rank(problem: &Problem) -> (bool, Option<usize>) {
    let row = SYMPTOMS.iter().position(|(code, _)| *code == problem.code);
    (problem.severity == Severity::Remark, row)
}

/// Whether the owner knows of `warning`, so that `symptom` needs no notification of its own.
pub(super) fn explains(warning: &Tracked, symptom: &Tracked, now: Timestamp) -> bool {
    if warning.problem.severity == Severity::Remark || !is_known(warning) {
        return false;
    }

    let pair = Pair { warning, symptom, now };
    match SYMPTOMS.iter().find(|(code, _)| *code == symptom.problem.code) {
        Some((_, explanations)) => explanations.iter().any(|explains| explains(&pair)),
        None => quotes_remark(&pair),
    }
}

/// A failed wake that the warning about the sender has explained still explains what follows. So
/// does a host that is not ready because the quorum is lost.
fn is_known(warning: &Tracked) -> bool {
    let is_passed_on =
        warning.wake_fault == Some(WakeFault::NoSender) || warning.problem.code == NotReady;
    match warning.phase() {
        Phase::Open => true,
        Phase::Pending => is_passed_on && warning.delay.explained.is_some(),
        Phase::Solved | Phase::Dropped => false,
    }
}

impl Pair<'_> {
    fn has_same_host(&self) -> bool {
        let host = &self.warning.problem.host;
        host.is_some() && *host == self.symptom.problem.host
    }

    /// Whether the warning has this code, and is sent. An owner who has accepted a problem is still
    /// told of what follows from it.
    fn is_sent(&self, code: &BlockCode) -> bool {
        self.warning.problem.code == *code && !self.warning.problem.accepted
    }
}

fn stops_everything(pair: &Pair<'_>) -> bool {
    let code = &pair.warning.problem.code;
    code.blocks_all() || matches!(code, NoQuorum | Trouble)
}

fn stops_power_offs(pair: &Pair<'_>) -> bool {
    stops_everything(pair) || pair.warning.problem.code.stops_all_power_offs()
}

/// Without a quorum no host becomes ready, and no guest starts.
fn lacks_quorum(pair: &Pair<'_>) -> bool {
    pair.is_sent(&NoQuorum)
}

/// A rescue that names a host has a remedy of its own.
fn lacks_quorum_for_rescue(pair: &Pair<'_>) -> bool {
    lacks_quorum(pair) && pair.symptom.problem.host.is_none()
}

fn has_host_down(pair: &Pair<'_>) -> bool {
    pair.has_same_host() && matches!(pair.warning.proof, Proof::HostBack | Proof::HostReady)
}

fn reports_host_down(pair: &Pair<'_>) -> bool {
    has_host_down(pair) && !pair.warning.problem.accepted
}

fn has_plug_off(pair: &Pair<'_>) -> bool {
    pair.has_same_host() && pair.warning.problem.code == PlugOff
}

fn is_loss_of_host(pair: &Pair<'_>) -> bool {
    pair.has_same_host() && pair.is_sent(&HostLost)
}

fn is_loss_behind_wake(pair: &Pair<'_>) -> bool {
    pair.symptom.wake_fault == Some(WakeFault::HostLost) && is_loss_of_host(pair)
}

fn is_failed_wake(pair: &Pair<'_>) -> bool {
    pair.has_same_host() && matches!(pair.warning.problem.code, NotSent | WakeFailing)
}

fn lacks_sender(pair: &Pair<'_>) -> bool {
    let Pair { warning, symptom, .. } = pair;
    let has_no_sender = |tracked: &Tracked| tracked.wake_fault == Some(WakeFault::NoSender);
    pair.has_same_host()
        && has_no_sender(symptom)
        && warning.is_open()
        && !warning.problem.accepted
        && (has_no_sender(warning) || warning.problem.code == NoSender)
}

/// One explanation is enough for each drain.
fn is_of_same_drain(pair: &Pair<'_>) -> bool {
    pair.has_same_host() && pair.is_sent(&StartedInDrain)
}

fn is_same_stop(Pair { warning, symptom, .. }: &Pair<'_>) -> bool {
    let is_about_stop = warning.proof == Proof::GuestRuns
        || matches!(warning.problem.code, NeedsCircle | NeedsUnknown);
    is_about_stop && warning.problem.guest == symptom.problem.guest
}

fn has_foreseen_loss(pair: &Pair<'_>) -> bool {
    let warning = &pair.warning.problem;
    warning.code == BackupMissed
        && warning.part == pair.symptom.problem.part
        && (pair.has_same_host() || warning.host.is_none())
}

/// The failure has already named the stopped guest that the job needs.
fn names_stopped_guest(pair: &Pair<'_>) -> bool {
    let (warning, symptom) = (&pair.warning.problem, &pair.symptom.problem);
    warning.code == BackupLost
        && warning.part == symptom.part
        && warning.guest.is_some()
        && warning.guest == symptom.guest
}

fn names_same_cause(pair: &Pair<'_>) -> bool {
    let causes = pair.warning.cause.as_ref().zip(pair.symptom.cause.as_ref());
    pair.has_same_host() && causes.is_some_and(|(one, other)| is_same_cause(one, other))
}

fn keeps_host_on(pair: &Pair<'_>) -> bool {
    let Pair { warning, now, .. } = *pair;
    // Such a warning stays listed until the host is off, even after the owner has mended it. So it
    // counts only while it was found recently, or it would hide the next obstacle.
    let is_recent_obstacle =
        warning.proof.awaits_sleep() && now < warning.last_found + RECOVERY_GRACE;
    let keeps_on = match warning.problem.code {
        Unproven => true,
        // A guest that is never idle must not hide an obstacle that comes later.
        StaysOnDaily => warning.is_found() && !warning.cause.as_ref().is_some_and(is_intended_wait),
        NoSender | SleepUndone | BackupsUnseen | OutageHeld | RightMissing | BackupStuck => {
            warning.is_found()
        }
        _ => false,
    };
    pair.has_same_host() && (is_recent_obstacle || keeps_on)
}

/// Whether the warning is already about the cause of missed sleeps. That cause is not found while
/// the host is wanted, which is when a sleep may turn out to be missed.
fn covers_missed_sleeps(pair: &Pair<'_>) -> bool {
    let warning = &pair.warning.problem;
    let is_about = |cause: &ProblemKey| {
        if cause.code == GuestInUse {
            return warning.code == SignalUnread && warning.guest == cause.guest;
        }
        // Such a warning is raised again by itself when its cause changes.
        let is_about_a_block = pair.warning.proof.awaits_sleep() && !is_intended_wait(cause);
        is_about_a_block || is_same_cause(&warning.key(), cause)
    };
    pair.has_same_host()
        && (warning.code == StaysOnDaily || pair.symptom.cause.as_ref().is_some_and(is_about))
}

/// A block that is only worth a remark is no news once a warning has quoted it.
fn quotes_remark(pair: &Pair<'_>) -> bool {
    let remark = &pair.symptom.problem;
    let is_quoted = || {
        let is_obstacle = remark.code.keeps_on() || remark.code.is_lasting();
        (pair.warning.problem.code == OutageHeld && is_obstacle)
            || pair.warning.cause == Some(remark.key())
    };
    remark.severity == Severity::Remark && pair.has_same_host() && is_quoted()
}

fn is_same_cause(one: &ProblemKey, other: &ProblemKey) -> bool {
    one.code == other.code && one.guest == other.guest
}

fn is_intended_wait(cause: &ProblemKey) -> bool {
    cause.code.has(Flag::IntendedWait)
}
