//! Whether policies that wait for PVE's backup jobs will ever open: a job must write to their
//! storage, and the token must be allowed to see it.

use spot_messages::BlockCode;
use spot_model::{Answer, Question};

use super::{DoctorContext, DoctorFindings, FindingState, answer};
use crate::check::warnings;

pub(super) const JOBS_NOT_LISTED: &str = "no host listed PVE's backup jobs in time";

pub(super) fn backups(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    let Some(policy) = visit.policy else { return };
    let waits = policy.rules().iter().any(|rule| rule.for_backups.is_some());
    if !waits {
        return;
    }
    let mut results = checks.start("backup_jobs", "GET /cluster/backup, against `for_backups`");
    match answer(&visit.seen, &Question::BackupJobs) {
        Some(Ok(Answer::BackupJobs(jobs))) => {
            let without = warnings::jobless(policy, &visit.seen);
            if without.is_empty() {
                results.good(
                    "backup_jobs",
                    format!("the API token can see PVE's backup jobs ({})", jobs.len()),
                );
            }
            for warning in without {
                results.add(FindingState::Warning, (warning.sentence, warning.remedy));
                results.covers(BlockCode::NoBackupJob);
            }
        }
        Some(Err(why)) => results.fault(
            "backup_jobs",
            format!("PVE's backup jobs cannot be read, so hosts with `for_backups` stay on: {why}"),
            "remove that cause, and try again",
        ),
        Some(Ok(_)) | None => results.unknown("backup_jobs", JOBS_NOT_LISTED, "try again"),
    }
}
