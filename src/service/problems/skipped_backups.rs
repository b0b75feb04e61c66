//! Backups that were skipped because the owner kept their host off. The owner was warned before the
//! job, so afterwards they are only remarks. They become warnings once the freeze or pause is so
//! old that it may have been forgotten.

use jiff::Timestamp;
use spot_messages::BlockCode;
use spot_model::HostName;
use spot_planner::ledger::backup_results::{JobResult, Loss, LossKind};
use spot_planner::ledger::{HostRecord, Ledger};
use spot_planner::status::ProblemKey;

use crate::alerts::REMINDER_INTERVAL;

/// The keys of the problems of such backups, which are no more than remarks. A key of the `earlier`
/// turn is kept while its loss is gone, because the plan still reports a problem in the turn
/// after its end, and it must not become a warning then.
pub(super) fn intended(ledger: &Ledger, earlier: &[ProblemKey], now: Timestamp) -> Vec<ProblemKey> {
    let skipped = ledger.backups.results.iter().flat_map(|(job, result)| {
        result
            .losses()
            .filter(move |loss| {
                loss.kind == LossKind::Skipped
                    && !is_missed_by_others(result, &loss.host)
                    && !may_be_forgotten(ledger.host(&loss.host), now)
            })
            .map(move |loss| ProblemKey {
                part: Some(job.clone()),
                ..ProblemKey::of_host(BlockCode::BackupFailed, &loss.host)
            })
    });

    let has_ended = |key: &&ProblemKey| {
        let result = key.part.as_ref().and_then(|job| ledger.backups.results.get(job));
        result.zip(key.host.as_ref()).is_some_and(|(result, host)| {
            result.losses().all(|loss| loss.host != *host) && !is_missed_by_others(result, host)
        })
    };
    skipped.chain(earlier.iter().filter(has_ended).cloned()).collect()
}

/// Whether the job has failed elsewhere because `host`, which serves its storage, was off.
fn is_missed_by_others(result: &JobResult, host: &HostName) -> bool {
    let misses_host =
        |loss: &Loss| matches!(&loss.kind, LossKind::NeededHostOff(off) if off == host);
    result.losses().any(misses_host)
}

/// Whether a freeze or a pause without an end has lasted for a week. A drain has a reminder of its
/// own.
fn may_be_forgotten(host: &HostRecord, now: Timestamp) -> bool {
    let is_old = |since: Timestamp| since + REMINDER_INTERVAL <= now;
    host.frozen().is_some_and(|freeze| is_old(freeze.since))
        || (!host.pause_has_named_end() && host.down_since().is_some_and(is_old))
}
