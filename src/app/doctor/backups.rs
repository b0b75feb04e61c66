//! Whether policies that wait for PVE's backup jobs will ever open: a job must write to their
//! storage, and the token must be allowed to see it.

use spot_messages::BlockCode;
use spot_model::{Answer, Question};

use super::{DoctorContext, DoctorFindings, FindingState, answer};
use crate::check::warnings;

pub(super) fn backups(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    let Some(policy) = visit.policy else { return };
    let waits = policy.rules().iter().any(|rule| rule.for_backups.is_some());
    if !waits {
        return;
    }
    let mut by = checks.by(told!("backup_jobs"));
    match answer(&visit.seen, &Question::BackupJobs) {
        Some(Ok(Answer::BackupJobs(jobs))) => {
            let without = warnings::jobless(policy, &visit.seen);
            if without.is_empty() {
                by.good(told!("backup_jobs/seen", count = jobs.len()));
            }
            for one in without {
                by.add(FindingState::Warning, (one.sentence, one.remedy));
                by.covers(BlockCode::NoBackupJob);
            }
        }
        Some(Err(why)) => by.fault(told!("backup_jobs/unread", why)),
        Some(Ok(_)) | None => by.unknown(told!("backup_jobs/late")),
    }
}
