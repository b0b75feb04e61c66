//! The detectors that read only the status: [`states`] finds what is wrong, and [`events`] what has
//! just happened. Each says only whether something holds now; `problems` follows it over time.
//!
//! A blocked action becomes an alert only if waiting does not solve it. Blocks that end by
//! themselves or are intended (quiet hours, `min_on`, a frozen host) are never sent; other blocks
//! are sent after a day. What the owner asked for is a remark at most, so that an ordinary week
//! sends no warning.

mod events;
mod power_off;
mod risen_level;
mod states;

use std::time::Duration;

pub use events::events;
use jiff::Timestamp;
pub use power_off::announced_power_off;
pub(crate) use power_off::announces_present_wait;
use spot_messages::problems::{AlertRule, TRANSIENT_FAULT_GRACE, WASTES_POWER_FOR};
use spot_messages::{BlockCode, StateCode, Text};
use spot_planner::facts::{Blocked, Nuance};
use spot_planner::ledger::{StopCause, Wants};
pub use spot_planner::status::{AlertKind, Severity};
use spot_planner::status::{BlockView, ProblemDetail, ProblemKey, Status};
pub(crate) use states::silent_host_alert;
pub use states::{
    REFUSED_POLICY_REMEDY, refused_policy_sentence, states, unreached_policy_sentence,
};

/// How often the warnings that are still open are named.
pub const REMINDER_INTERVAL: Duration = Duration::from_hours(7 * 24);
/// The name of each kind.
pub const KINDS: [(&str, AlertKind); 6] = [
    ("quorum", AlertKind::Quorum),
    ("hosts", AlertKind::Hosts),
    ("guests", AlertKind::Guests),
    ("policies", AlertKind::Policies),
    ("service", AlertKind::Service),
    ("holds", AlertKind::Holds),
];

/// The name of each severity.
pub const SEVERITIES: [(&str, Severity); 3] =
    [("remark", Severity::Remark), ("warning", Severity::Warning), ("urgent", Severity::Urgent)];

/// A move that waits for a backup is reported only after this time, when that backup may hang.
const BACKUP_DELAYS_MOVE_FOR: Duration = Duration::from_hours(24);
/// An older event is no news.
const MAX_EVENT_AGE: Duration = Duration::from_mins(10);

/// What a detector has found in one turn.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Alert {
    pub key: ProblemKey,
    pub kind: AlertKind,
    pub severity: Severity,
    pub sentence: String,
    pub remedy: Text,
    pub details: Vec<ProblemDetail>,
    /// It is raised once it has lasted for this long.
    pub after: Duration,
    /// The block that its sentence names as the cause.
    pub cause: Option<ProblemKey>,
}

impl Alert {
    /// The alert as its code defines it; `None` if that code is never sent.
    fn defined(key: ProblemKey, sentence: String, remedy: impl Into<Text>) -> Option<Alert> {
        let AlertRule { kind, severity, after } = key.code.definition().alert?;
        let remedy = remedy.into();
        Some(Alert {
            key,
            kind,
            severity,
            sentence,
            remedy,
            details: Vec::new(),
            after,
            cause: None,
        })
    }
}

pub(crate) fn is_news(at: Timestamp, status: &Status) -> bool {
    status.at.duration_since(at).unsigned_abs() < MAX_EVENT_AGE
}

pub(crate) fn block_alert(block: &BlockView, status: &Status) -> Option<Alert> {
    let mut alert = Alert::defined(block.into(), block.sentence.clone(), block.remedy.clone())?;
    // A guest that only waits for the end of a drain gets no alert of its own: the reminder that
    // its host is still drained covers it.
    if block.nuance == Some(Nuance::AfterDrain) && !is_interrupted(block, status) {
        return None;
    }
    // After the journal was restored or deleted, such a task is most likely this service's own.
    if block.nuance == Some(Nuance::BeforeStart) {
        return None;
    }

    if waits_for_backup(block) {
        alert.after = BACKUP_DELAYS_MOVE_FOR;
    }
    // A host that wastes power is reported sooner than after a day, because a daily window ends
    // its block before that. A machine that a person has switched on is probably in use.
    if block.code != BlockCode::Unwatched && concerns_unneeded_host(block, status, &StateCode::On) {
        alert.after = alert.after.min(WASTES_POWER_FOR);
    }

    // If no host is the cause, the backup may still work: a hook script may enable the job's
    // storage, which the API does not always show. PVE itself reports a job that fails.
    let is_uncertain = block.code == BlockCode::BackupMissed && block.host.is_none();
    if is_uncertain || is_intended(block, status) {
        alert.severity = Severity::Remark;
    }
    Some(alert)
}

/// The alert for a problem that blocks nothing yet. A new doubt about a wake is told soon, because
/// the owner has probably just updated or opened that host, and still knows what has changed.
pub(crate) fn finding_alert(finding: &Blocked, status: &Status) -> Option<Alert> {
    let alert = block_alert(&finding.into(), status)?;
    let after =
        if finding.code == BlockCode::Unproven { TRANSIENT_FAULT_GRACE } else { alert.after };
    Some(Alert { after, ..alert })
}

/// Whether a block concerns a host that should be off, and is in this state.
fn concerns_unneeded_host(block: &BlockView, status: &Status, state: &StateCode) -> bool {
    status.hosts.iter().any(|host| {
        block.host.as_ref() == Some(&host.name)
            && host.state == *state
            && host.desired == Some(Wants::Off)
    })
}

/// Whether a guest waits only because its host is off as the policy says, for example on a date in
/// `except`.
fn is_intended(block: &BlockView, status: &Status) -> bool {
    block.code == BlockCode::GuestWaits
        && concerns_unneeded_host(block, status, &StateCode::Off)
        && !is_interrupted(block, status)
}

/// Whether a guest waits only for what an ordinary start takes, such as PVE's startup delays.
pub(crate) fn waits_for_ordinary_start(block: &BlockView) -> bool {
    block.code == BlockCode::GuestWaits && block.nuance == Some(Nuance::InTurn)
}

/// Whether a guest runs, and its move waits only for a backup.
pub(crate) fn waits_for_backup(block: &BlockView) -> bool {
    block.nuance == Some(Nuance::AfterBackup)
}

/// Whether the guest of a block went down with its host or died, and so was not meant to stop.
fn is_interrupted(block: &BlockView, status: &Status) -> bool {
    status.guests.iter().any(|guest| {
        let how = guest.stop_record.as_ref().map(|stopped| stopped.how);
        block.guest == Some(guest.vmid)
            && matches!(how, Some(StopCause::WithHost | StopCause::Died))
    })
}
