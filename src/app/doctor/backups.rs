//! Whether policies that wait for PVE's backup jobs will ever open: a job must write to their
//! storage, and the token must be allowed to see it.

use spot_messages::BlockCode;
use spot_model::{Answer, Question};

use super::{DoctorContext, DoctorFindings, FindingState, answer_to};
use crate::check::warnings;

pub(super) const JOBS_NOT_LISTED: &str = "no host listed PVE's backup jobs in time";

pub(super) fn backups(doctor: &DoctorContext<'_>, findings: &mut DoctorFindings) {
    let Some(policy) = doctor.policy else { return };
    let waits_for_backups = policy.rules().iter().any(|rule| rule.for_backups.is_some());
    if !waits_for_backups {
        return;
    }

    let mut results = findings.start("backup_jobs", "GET /cluster/backup, against `for_backups`");
    match answer_to(&doctor.seen, &Question::BackupJobs) {
        Some(Ok(Answer::BackupJobs(jobs))) => {
            let missing = warnings::missing_backup_jobs(policy, &doctor.seen);
            if missing.is_empty() {
                results.good(format!("the API token can see PVE's backup jobs ({})", jobs.len()));
            }
            for warning in missing {
                results.add(FindingState::Warning, (warning.sentence, warning.remedy));
                results.covers(BlockCode::NoBackupJob);
            }
        }
        Some(Err(why)) => results.fault(
            format!("PVE's backup jobs cannot be read, so hosts with `for_backups` stay on: {why}"),
            "remove that cause, and try again",
        ),
        Some(Ok(_)) | None => results.unknown(JOBS_NOT_LISTED, "try again"),
    }
}
