//! How the inhibitors use the answers of the cluster: how long an answer is valid, when it is asked
//! for again, and what is reported if it cannot be read.

use std::time::Duration;

use spot_messages::BlockCode;
use spot_model::{Answer, HostName, Question};

use crate::facts::{Blocked, Blocker, Nuance, PlanResult, blocked};
use crate::plan::constraints::replication::REPLICATION_RENEWED_AFTER;
use crate::plan::context::PlanContext;

/// How long an answer that shows no inhibitor is valid.
pub const ALL_CLEAR_VALID_FOR: Duration = Duration::from_secs(100);
/// An answer that shows no inhibitor is renewed at this age while the host is being drained,
/// because a person may log in at any time.
pub(super) const ALL_CLEAR_RENEWED_AFTER: Duration = Duration::from_secs(15);
/// An answer that shows an inhibitor is renewed at this age.
pub(super) const FINDING_RENEWED_AFTER: Duration = Duration::from_secs(300);
/// A question that failed is asked again sooner, because the host asked may just have left.
pub(super) const FAILURE_RENEWED_AFTER: Duration = Duration::from_secs(60);
/// An answer that a host has no Ceph or no ZFS is renewed at this age. Neither is set up faster.
const ABSENCE_RENEWED_AFTER: Duration = Duration::from_mins(9);

/// Describes the data that an inhibitor needs, for the block that is reported if that data cannot
/// be read.
pub(super) struct Subject<'a> {
    pub host: &'a HostName,
    /// For a sentence: `the backup jobs`.
    pub what: &'a str,
    pub code: BlockCode,
}

impl Subject<'_> {
    /// An inhibitor that cannot be read counts as active.
    pub fn unreadable<T>(&self, why: &str) -> PlanResult<T> {
        let blocked = blocked!("unread", host = self.host, what = self.what, why);
        Blocked { code: self.code.clone(), ..blocked }.nuance(Nuance::Unread).lasting()
    }
}

/// Lets `judge` decide by the last answer to `question`, and asks again before that answer expires.
/// An all-clear expires sooner than a finding. Without a valid answer, the result is
/// [`Blocker::AwaitingData`].
pub(super) fn judge_answer(
    ctx: &PlanContext<'_>,
    question: Question,
    subject: &Subject<'_>,
    judge: impl FnOnce(&Answer) -> PlanResult,
) -> PlanResult {
    let Some(stamped) = ctx.seen.answers.get(&question) else {
        ctx.ask(question);
        return Err(Blocker::AwaitingData);
    };

    let age = ctx.seen.turn_began.since(stamped.asked);
    let verdict = match &stamped.answer {
        Ok(answer) => judge(answer),
        Err(gap) => subject.unreadable(&gap.why),
    };

    let renewed_after = match (&stamped.answer, &verdict) {
        (Err(_), _) => FAILURE_RENEWED_AFTER,
        (Ok(Answer::Replications(_)), Err(_)) => REPLICATION_RENEWED_AFTER,
        (Ok(_), Err(_)) => FINDING_RENEWED_AFTER,
        (Ok(_), Ok(())) => ALL_CLEAR_RENEWED_AFTER,
    };
    if age > renewed_after {
        ctx.ask(question);
    }

    let is_valid = match &verdict {
        Ok(()) => age <= ALL_CLEAR_VALID_FOR,
        // An outdated finding is not reported before the question was asked again. But a block that
        // was already reported stays until the new answer arrives. Otherwise it would be lifted and
        // reported again each time.
        Err(blocker) => {
            let is_reported = blocker
                .blocked()
                .is_some_and(|block| ctx.ledger.blocked.contains_key(&block.key()));
            is_reported || age <= renewed_after + ALL_CLEAR_VALID_FOR
        }
    };
    if is_valid { verdict } else { Err(Blocker::AwaitingData) }
}

/// Whether a recent answer shows that what an inhibitor protects `is_absent` from the host. It stays
/// valid while it is renewed, because even one turn without it restarts the delay of an exchange
/// of hosts.
pub(super) fn shows_absence(
    ctx: &PlanContext<'_>,
    question: &Question,
    is_absent: impl FnOnce(&Answer) -> bool,
) -> bool {
    let valid_for = ABSENCE_RENEWED_AFTER + ALL_CLEAR_VALID_FOR;
    if !ctx.seen.answer(question, valid_for).is_some_and(is_absent) {
        return false;
    }

    ctx.ask_every(question.clone(), ABSENCE_RENEWED_AFTER);
    true
}

/// Whether a hook is still to run before the sleep. It may set Ceph's flag or disable a storage, so
/// those are judged after it.
pub fn has_pending_hook(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let Some(settings) = ctx.policy.host(host) else { return false };
    ctx.ledger.host(host).hooks.next_before_off(&settings.before_off).is_some()
}

/// Waits for an answer that is newer than the last hook of `host`.
pub(super) fn read_since_hooks(
    ctx: &PlanContext<'_>,
    host: &HostName,
    question: &Question,
) -> PlanResult {
    let ended = ctx.ledger.host(host).hooks.ended_at;
    let asked = ctx.seen.answers.get(question).map(|read| read.asked.civil);
    let is_outdated = asked.zip(ended).is_some_and(|(asked, ended)| asked < ended);
    if !is_outdated {
        return Ok(());
    }
    ctx.ask(question.clone());
    Err(Blocker::AwaitingData)
}
