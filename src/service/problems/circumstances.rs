//! The facts of one turn that the status does not show, and that decide whether a problem is due or
//! may end.

use std::collections::BTreeMap;

use jiff::Timestamp;
use spot_messages::BlockCode;
use spot_messages::problems::Proof;
use spot_model::{HostName, Vmid};
use spot_planner::ledger::backup_results::JobResult;
use spot_planner::status::{GuestView, Problem, Status};

use super::expected::ExpectedHosts;
use super::losses::Loss;
use super::proof;
use super::tracked::{Ending, RECOVERY_GRACE, Tracked, Wait, WakeFault};
use crate::alerts;

#[derive(Default)]
pub(super) struct Circumstances {
    /// The problems that cannot end, because the observation lacks the answer that would show them.
    pub unjudged: Vec<BlockCode>,
    /// What came of the last run of each backup job.
    pub backup_results: BTreeMap<String, JobResult>,
    /// See [`spot_planner::plan::Reports::leased_for_backups`].
    pub leased_for_backups: Vec<(HostName, String)>,
    pub expected: ExpectedHosts,
    pub losses: BTreeMap<HostName, Loss>,
    /// The guests whose signal is a problem, and has not been read since.
    pub unread_guests: Vec<Vmid>,
    /// The guests that have kept their host on, and no longer would.
    pub freed_guests: Vec<Vmid>,
    /// The hosts that `spot` has no means to wake.
    pub unreachable: Vec<HostName>,
}

impl Circumstances {
    /// Why `problem` is a failed wake. `known` is the same problem in the previous turn.
    pub fn wake_fault(&self, problem: &Problem, known: Option<&Tracked>) -> Option<WakeFault> {
        let host = problem.host.as_ref()?;
        let is_unreachable = self.unreachable.contains(host);
        let lacked_sender = known.map(|known| known.wake_fault == Some(WakeFault::NoSender));
        let follows_from_loss = self.losses.get(host).is_some_and(|loss| !loss.has_later_reason);

        match problem.code {
            // It is still found until the next round of packets.
            BlockCode::NotSent if is_unreachable || lacked_sender == Some(true) => {
                Some(WakeFault::NoSender)
            }
            // A host that has ignored packets before must still be seen to wake.
            BlockCode::WakeFailing if is_unreachable && lacked_sender != Some(false) => {
                Some(WakeFault::NoSender)
            }
            BlockCode::WakeFailing if follows_from_loss => Some(WakeFault::HostLost),
            _ => None,
        }
    }

    /// The wait for a host that explains `problem`, after the `earlier` one. If that host returns
    /// early, the problem has until `latest` to disappear.
    pub fn wait(
        &self,
        problem: &Problem,
        earlier: Option<Wait>,
        latest: Timestamp,
    ) -> Option<Wait> {
        let Some(back_by) = self.expected.explains_until(problem) else {
            return earlier.map(|wait| Wait::Over { clears_by: wait.clears_by() });
        };

        let clears_by = back_by.min(latest);
        let loss = problem.host.as_ref().and_then(|host| self.losses.get(host));
        Some(if loss.is_some_and(Loss::is_power_cut) {
            Wait::ForBootAfterCut { clears_by }
        } else {
            Wait::ForHost { clears_by }
        })
    }

    /// Whether this turn would have found the problem if it were still there.
    pub fn would_show(&self, tracked: &Tracked, status: &Status) -> bool {
        let is_hidden = tracked.is_open() && self.is_hidden_by_backup(&tracked.problem, status);
        !self.unjudged.contains(&tracked.problem.code)
            && !is_hidden
            && proof::is_looked_for(tracked, status)
    }

    /// Whether a backup, or a request for one, hides `problem` for a while without mending it.
    fn is_hidden_by_backup(&self, problem: &Problem, status: &Status) -> bool {
        match problem.code {
            BlockCode::BackupMissed => self.leased_for_backups.iter().any(|(host, job)| {
                problem.host.as_ref() == Some(host) && problem.part.as_ref() == Some(job)
            }),
            BlockCode::GuestWaits => status
                .holds
                .iter()
                .any(|block| block.guest == problem.guest && alerts::waits_for_backup(block)),
            _ => false,
        }
    }

    /// How a problem ends that this turn has not found; `None` while it stays.
    pub fn ending(
        &self,
        tracked: &Tracked,
        status: &Status,
        stopped: &[GuestView],
    ) -> Option<Ending> {
        let problem = &tracked.problem;
        let result = problem.part.as_ref().and_then(|job| self.backup_results.get(job));

        // The forecast of a missed backup also disappears when it has come true.
        let mut losses = result.into_iter().flat_map(JobResult::losses);
        if problem.code == BlockCode::BackupMissed
            && losses.any(|loss| status.at < loss.due + RECOVERY_GRACE)
        {
            return Some(Ending::Dropped);
        }
        if !self.would_show(tracked, status) {
            return None;
        }

        let ending = proof::ending(self.proof_of(tracked), tracked, status, stopped)?;
        // A failed or lost backup is solved only by a run that succeeds.
        let lacks_good_run =
            matches!(problem.code, BlockCode::BackupFailed | BlockCode::BackupLost)
                && !result.is_some_and(JobResult::has_succeeded);
        Some(if lacks_good_run { Ending::Dropped } else { ending })
    }

    /// What must still be seen before a problem is over.
    fn proof_of(&self, tracked: &Tracked) -> Proof {
        let problem = &tracked.problem;
        // The signal of a guest is reported only while it keeps a host on.
        let is_unread = proof::guest_with_unread_signal(problem)
            .is_some_and(|guest| self.unread_guests.contains(&guest));
        let can_send_again = tracked.wake_fault == Some(WakeFault::NoSender)
            && problem.host.as_ref().is_some_and(|host| !self.unreachable.contains(host));
        let is_freed =
            proof::immobile_guest(tracked).is_some_and(|guest| self.freed_guests.contains(&guest));

        if is_unread {
            Proof::QuietWeek
        } else if can_send_again || is_freed {
            Proof::NotFound
        } else {
            tracked.proof
        }
    }
}
