//! The leases of a program that `spot up` or `spot drain` runs at the caller.
//!
//! Each job is a holder of its own, so it ends no other lease of the same user. Its leases run out
//! unless the caller extends them.

use std::time::Duration;

use spot_model::{HostName, Tier};
use spot_planner::ledger::{Entry, Lease, Pause, job_holder};

use super::progress::up_id;
use super::{Accepted, CommandContext, CommandReply, LeaseRequest, Requester};
use crate::{Command, JobStep};

/// How long a host stays on at most after the caller was killed.
const LEASE_LASTS: Duration = Duration::from_hours(1);
/// Leases are extended this often, so they never get close enough to their end for the half-hour
/// notice before a power-off to begin.
const LEASE_RENEWAL_INTERVAL: Duration = Duration::from_mins(15);

impl CommandContext<'_> {
    pub(super) fn job(
        &self,
        number: u32,
        step: &JobStep,
        requester: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        let holder = job_holder(requester.by, number);
        match step.clone() {
            JobStep::Lease { mut hosts, guest, because, alone } => {
                hosts.retain(|host| !self.is_up_and_always_on(host));
                if hosts.is_empty() && guest.is_none() {
                    return Ok(Accepted::default());
                }

                let up = Command::Up {
                    hosts,
                    guest,
                    from: None,
                    until: None,
                    for_seconds: Some(LEASE_LASTS.as_secs()),
                    because,
                    alone,
                };
                self.evaluate(&up, Requester { by: &holder, ..requester })
            }
            JobStep::Extend => Ok(self.extend_leases(&holder)),
            JobStep::End => Ok(Accepted { entries: self.end_job(&holder), ..Accepted::default() }),
            JobStep::CheckHosts(hosts) => {
                self.for_each_host(&hosts, |host, _| self.may_ever_reboot(host))
            }
            JobStep::ExpectReboot(host) if self.ledger.host(&host).drained().is_some() => {
                let entries = vec![Entry::RebootExpected { host, by: holder }];
                Ok(Accepted { entries, ..Accepted::default() })
            }
            // The checks are answered after the observation, so only their previews get here.
            JobStep::ExpectReboot(host)
            | JobStep::CheckReboot(host)
            | JobStep::CheckApi(host)
            | JobStep::CheckGuests { host, .. } => Err(refused!("job/unchecked", host)),
            JobStep::Undrain(host) => {
                let may_end_pause = |_: &Pause| false;
                self.end_own_drain(&host, requester.by, may_end_pause)
            }
        }
    }

    fn may_ever_reboot(&self, host: &HostName) -> Result<Accepted, CommandReply> {
        self.ensure_not_frozen(host)?;
        if self.ensure_not_own_host(host).is_err() {
            return Err(CommandReply::refused(
                format!("spot itself runs on {host}, so it could not watch that host reboot"),
                format!(
                    "leave {host} out; to update it, run `spot up --all`, and then drain it \
                     without a program"
                ),
            ));
        }
        Ok(Accepted::default())
    }

    fn is_up_and_always_on(&self, host: &HostName) -> bool {
        self.seen.is_member(host)
            && self.known_host(host).is_ok_and(|settings| settings.tier == Tier::Low)
    }

    /// The leases of a job, including those that go on only if their host returns from a reboot.
    fn leases_of(&self, holder: &str) -> impl Iterator<Item = (&HostName, &Lease)> {
        self.ledger.leases().filter(move |(_, lease)| lease.by == holder)
    }

    /// Ends the leases of a job. A host that its program has shut down is still expected back.
    pub(crate) fn end_job(&self, holder: &str) -> Vec<Entry> {
        let mut entries: Vec<Entry> = self
            .leases_of(holder)
            .map(|(host, lease)| self.end_lease(host, lease, holder))
            .collect();

        for (host, record) in self.ledger.hosts.iter() {
            let stays_on = self.seen.is_member(host) && !self.seen.is_shutting_down(host);
            if stays_on && record.rebooted_by.as_deref() == Some(holder) {
                entries.push(Entry::RebootNoLongerExpected { host: host.clone() });
            }
            // A `spot down` has ended this lease already, and its undo must not bring it back.
            if record.undo_log.has_lease_of(holder) {
                let lease = Lease { by: holder.to_owned(), ..Lease::default() };
                entries.push(lease.ended(host, "its program has ended".to_owned(), None));
            }
        }
        entries
    }

    /// Extends the leases of a job. A lease that has expired meanwhile is granted again, but not
    /// one that a person has ended.
    fn extend_leases(&self, holder: &str) -> Accepted {
        let until = self.now.civil + LEASE_LASTS;
        let mut accepted = Accepted::default();
        for (host, lease) in self.leases_of(holder) {
            accepted.follow.push(up_id(host, lease.guest, holder));
            if lease.until.is_some_and(|end| end + LEASE_RENEWAL_INTERVAL <= until) {
                accepted.entries.push(Entry::LeaseExtended {
                    host: host.clone(),
                    by: lease.by.clone(),
                    guest: lease.guest,
                    until,
                });
            }
        }

        for (host, record) in self.ledger.hosts.iter() {
            if let Some(lapsed) = record.lapsed.iter().find(|lease| lease.by == holder)
                && let Some(regranted) = self.regrant(host, lapsed)
            {
                accepted.add(regranted);
            }
        }
        accepted
    }

    /// Grants an expired lease again; `None` while a new lease would be refused, as in a power
    /// outage.
    fn regrant(&self, host: &HostName, lease: &Lease) -> Option<Accepted> {
        let request = LeaseRequest {
            end: Some(self.now.civil + LEASE_LASTS),
            is_for_length: false,
            because: lease.because.clone(),
            alone: lease.alone,
            by: &lease.by,
            origin: lease.origin,
            from: None,
            confirmed: false,
        };
        self.lease(host, self.known_host(host).ok()?, &request, lease.guest).ok()
    }
}
