//! One problem or event as the tracker follows it, with the clock of its delay.

use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_messages::BlockCode;
use spot_messages::problems::Proof;
use spot_planner::status::{Phase, Problem, ProblemKey};

use super::renewal::{NEW_CAUSE_LASTS, ReportedCauses};

/// After a cause has ended, its symptom has this long to disappear before it is raised itself.
pub(super) const RECOVERY_GRACE: Duration = Duration::from_mins(15);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Tracked {
    pub problem: Problem,
    pub proof: Proof,
    /// The block that the problem's sentence names as the cause.
    #[serde(default)]
    pub cause: Option<ProblemKey>,
    /// Why a wake fails, if another problem reports that.
    #[serde(default)]
    pub wake_fault: Option<WakeFault>,
    pub last_found: Timestamp,
    #[serde(flatten)]
    pub delay: Delay,
    #[serde(default, rename = "told")]
    pub reported_causes: ReportedCauses,
    #[serde(default)]
    pub reading: Reading,
}

/// What the detectors have said of a problem in this turn.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Reading {
    Found,
    /// It was not found, but nothing shows that it is over. That changes nothing.
    #[default]
    Unknown,
    Ended {
        at: Timestamp,
        how: Ending,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Ending {
    /// What had failed was seen to work again.
    Solved,
    /// The host or guest is gone, the owner has chosen this state, or the problem is long past.
    Dropped,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum WakeFault {
    /// No packet can be sent. That is over as soon as one can, even if the host is no longer needed.
    NoSender,
    /// The host is lost, and has no reason to be on but those that it had at its loss.
    HostLost,
}

/// When a problem is raised, and what postpones that.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Delay {
    /// When the problem is raised, if it lasts until then.
    pub due: Timestamp,
    /// The time since the problem began that does not count.
    paused: Duration,
    /// While a host has a reason to be on, it wastes no power.
    pub paused_since: Option<Timestamp>,
    /// When an open warning last explained this problem as one of its symptoms.
    pub explained: Option<Timestamp>,
    #[serde(skip)]
    pub wait: Option<Wait>,
}

/// The wait for a host whose absence explains a problem, and that is expected back.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Wait {
    /// The problem is not raised while the host is expected.
    ForHost { clears_by: Timestamp },
    /// The same for the problem's own host, which has gone down in a power cut.
    ForBootAfterCut { clears_by: Timestamp },
    /// The host is no longer awaited, and the problem has until then to disappear.
    Over { clears_by: Timestamp },
}

impl Wait {
    pub fn clears_by(self) -> Timestamp {
        let (Wait::ForHost { clears_by }
        | Wait::ForBootAfterCut { clears_by }
        | Wait::Over { clears_by }) = self;
        clears_by
    }
}

impl Delay {
    /// Goes on in a turn that has found the problem again.
    pub fn resume(&mut self, now: Timestamp) {
        let Some(since) = self.paused_since.take() else { return };
        self.paused += now.duration_since(since).unsigned_abs();
        // A host cannot go off while it has a reason to be on, so its grace begins anew.
        self.explained = self.explained.map(|_| now);
    }

    /// Sets the time at which a problem is due that has lasted `since` then, and is raised `after`
    /// that long. `cause_since` is when the cause that it names began.
    pub fn set_due(&mut self, since: Timestamp, after: Duration, cause_since: Option<Timestamp>) {
        let elapsed = since + self.paused + after;
        let recovered = self.explained.map(|explained| explained + RECOVERY_GRACE);
        // The hours may have had another cause, and the host may now be on its way off. Causes that
        // keep changing postpone the warning only once.
        let free = self.explained.map_or(elapsed, |explained| explained.max(elapsed));
        let has_lasted = cause_since.map(|since| since.min(free) + NEW_CAUSE_LASTS);

        let limits = [recovered, has_lasted, self.wait.map(Wait::clears_by)];
        self.due = limits.into_iter().flatten().fold(elapsed, Timestamp::max);
    }
}

impl Tracked {
    pub fn phase(&self) -> Phase {
        match self.reading {
            Reading::Ended { how: Ending::Solved, .. } => Phase::Solved,
            Reading::Ended { how: Ending::Dropped, .. } => Phase::Dropped,
            Reading::Found | Reading::Unknown if self.problem.raised.is_some() => Phase::Open,
            Reading::Found | Reading::Unknown => Phase::Pending,
        }
    }

    pub fn is_found(&self) -> bool {
        self.reading == Reading::Found
    }

    pub fn is_open(&self) -> bool {
        self.phase() == Phase::Open
    }

    /// Whether the owner knows of it. The alarm about a lost host stands for its failed wakes.
    pub fn is_reported(&self) -> bool {
        let follows_from_loss = self.wake_fault == Some(WakeFault::HostLost);
        self.problem.raised.is_some() || (follows_from_loss && self.delay.explained.is_some())
    }

    pub fn is_due_by(&self, time: Timestamp) -> bool {
        let awaits_host = !matches!(self.delay.wait, None | Some(Wait::Over { .. }));
        self.is_found() && !awaits_host && self.problem.raised.is_none() && self.delay.due <= time
    }

    /// Whether its delay counts all the hours that its host was on in vain since it was last off.
    /// Such a delay is paused, not reset, while the problem is not found.
    pub fn delay_accumulates(&self) -> bool {
        matches!(self.problem.code, BlockCode::StaysOn | BlockCode::Unproven)
            && self.problem.raised.is_none()
            && self.proof != Proof::CardWorks
    }
}
