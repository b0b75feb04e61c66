//! Jobs that gave up while the service was away, and so could not end their leases.
//!
//! Such a lease runs out within an hour. It is ended sooner only if it would block the user's next
//! attempt at the same `spot drain`.

use std::time::Duration;

use spot_backend::Backend;
use spot_model::HostName;
use spot_planner::ledger::job_holder;

use super::{Command, Inbox, JobStep, Service};
use crate::journal::JournalError;

/// A job that is alive calls twice in this time.
const HEARTBEAT_TIMEOUT: Duration = Duration::from_mins(1);

impl<S: Backend> Service<S> {
    /// Notes which jobs have called, and ends the dead predecessor of one that asks for a reboot.
    pub(super) fn end_dead_jobs(&mut self, inbox: &Inbox) -> Result<(), JournalError> {
        for submission in &inbox.commands {
            let Command::Job { number, step } = &submission.command else { continue };
            let holder = job_holder(&submission.by, *number);
            self.silent_jobs.remove(&holder);
            if let JobStep::CheckReboot(host) = step
                && let Some(dead) = self.dead_predecessor(&holder, host)
                && let Some(seen) = &self.last_observation
            {
                let now = self.backend.now();
                let entries = self.context(seen, now).end_job(dead);
                self.store.record(now, &entries)?;
            }
        }
        Ok(())
    }

    /// A job of the same user and program that has not called since the service started.
    fn dead_predecessor(&self, holder: &str, host: &HostName) -> Option<&str> {
        let ledger = self.store.ledger();
        let service_started = ledger.started?;
        if self.backend.now().civil < service_started + HEARTBEAT_TIMEOUT {
            return None;
        }

        let leases = &ledger.host(host).leases;
        let new_lease = leases.iter().find(|lease| lease.by == holder)?;
        let dead_lease = leases.iter().find(|lease| {
            self.silent_jobs.contains(&lease.by)
                && lease.job_user() == new_lease.job_user()
                && lease.because == new_lease.because
                && lease.alone == new_lease.alone
                && lease.guest == new_lease.guest
        })?;
        Some(&dead_lease.by)
    }
}
