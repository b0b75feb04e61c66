//! Backups that were skipped because the owner kept their host off. The owner was warned before the
//! job, so afterwards they are only remarks. They become warnings once the freeze or pause is so
//! old that it may have been forgotten.

use jiff::Timestamp;
use spot_messages::BlockCode;
use spot_planner::ledger::backup_results::LossKind;
use spot_planner::ledger::{HostRecord, Ledger};

use crate::alerts::{AlertKey, AlertTopic, REMINDER_INTERVAL};

/// The keys of the problems of such backups, which are no more than remarks. A key of the `earlier`
/// turn is kept while its job has no problem, because the plan still reports a problem in the turn
/// after its end, and it must not become a warning then.
pub(super) fn intended(ledger: &Ledger, earlier: &[AlertKey], now: Timestamp) -> Vec<AlertKey> {
    let skipped = ledger.backups.results.iter().filter_map(|(job, result)| {
        let loss = result.problem.as_ref().filter(|loss| loss.kind == LossKind::Skipped)?;
        if may_be_forgotten(ledger.host(&loss.host), now) {
            return None;
        }
        Some(AlertKey {
            topic: AlertTopic::Blocked(BlockCode::BackupFailed),
            host: Some(loss.host.to_string()),
            guest: None,
            part: Some(job.clone()),
        })
    });
    let has_ended = |key: &&AlertKey| {
        let result = key.part.as_ref().and_then(|job| ledger.backups.results.get(job));
        result.is_some_and(|result| result.problem.is_none())
    };
    skipped.chain(earlier.iter().filter(has_ended).cloned()).collect()
}

/// Whether a freeze or a pause without an end has lasted for a week. A drain has a reminder of its
/// own.
fn may_be_forgotten(host: &HostRecord, now: Timestamp) -> bool {
    let is_old = |since: Timestamp| since + REMINDER_INTERVAL <= now;
    host.frozen().is_some_and(|freeze| is_old(freeze.since))
        || (!host.pause_has_named_end() && host.down_since().is_some_and(is_old))
}
