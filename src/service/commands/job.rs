//! The leases of a program that `spot up` or `spot drain` runs at the caller.
//!
//! Each job is a holder of its own, so it ends no other lease of the same user. Its leases run out
//! unless the caller extends them.

use std::time::Duration;

use spot_model::{HostName, Tier};
use spot_planner::ledger::{Entry, Lease};

use super::progress::up_id;
use super::{Accepted, CommandContext, CommandReply, Requester};
use crate::{Command, JobStep};

/// How long a host stays on at most after the caller was killed.
const LEASE_LASTS: Duration = Duration::from_hours(1);
/// Early enough that the half hour of notice before a power-off never begins.
const EXTENDED_AFTER: Duration = Duration::from_mins(15);

/// The name under which a job of this user holds its leases.
pub(crate) fn job_holder(user: &str, number: u32) -> String {
    format!("{user} (job {number})")
}

impl CommandContext<'_> {
    pub(super) fn job(
        &self,
        number: u32,
        step: &JobStep,
        asker: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        let holder = job_holder(asker.by, number);
        match step.clone() {
            JobStep::Lease { mut hosts, guest, because, alone } => {
                hosts.retain(|host| !self.is_on_for_good(host));
                if hosts.is_empty() && guest.is_none() {
                    return Ok(Accepted::default());
                }
                let (from, until, for_seconds) = (None, None, Some(LEASE_LASTS.as_secs()));
                let up = Command::Up { hosts, guest, from, until, for_seconds, because, alone };
                self.evaluate(&up, Requester { by: &holder, ..asker })
            }
            JobStep::Extend => Ok(self.extend_leases(&holder)),
            JobStep::End => {
                let leases = self.leases_of(&holder).into_iter();
                let entries = leases.map(|(host, lease)| self.end_lease(host, &lease, &holder));
                Ok(Accepted { entries: entries.collect(), ..Accepted::default() })
            }
            JobStep::CheckHosts(hosts) => self.each(&hosts, |host, _| {
                self.unfrozen(host)?;
                self.not_here(host).map_err(|_| refused!("job/own_host", host))?;
                Ok(Accepted::default())
            }),
            // The safety check answers it after the observation, so only its preview gets here.
            JobStep::CheckReboot(host) => Err(refused!("job/unchecked", host)),
            JobStep::Undrain(host) => self.undrain(&host, asker.by, |_| false),
        }
    }

    fn is_on_for_good(&self, host: &HostName) -> bool {
        self.seen.is_member(host)
            && self.known_host(host).is_ok_and(|settings| settings.tier == Tier::Low)
    }

    fn leases_of(&self, holder: &str) -> Vec<(&HostName, Lease)> {
        let all =
            self.ledger.hosts.keys().flat_map(|host| {
                self.active_leases(host).into_iter().map(move |lease| (host, lease))
            });
        all.filter(|(_, lease)| lease.by == holder).collect()
    }

    /// A lease that has ended is not taken again: a person may have sent its host off.
    fn extend_leases(&self, holder: &str) -> Accepted {
        let (mut leases, until) = (self.leases_of(holder), self.now.civil + LEASE_LASTS);
        let follow = leases.iter().map(|(host, lease)| up_id(host, lease.guest, holder)).collect();
        leases.retain(|(_, lease)| lease.until.is_some_and(|end| end + EXTENDED_AFTER <= until));
        let entries = leases.into_iter().map(|(host, Lease { by, guest, .. })| {
            Entry::LeaseExtended { host: host.clone(), by, guest, until }
        });
        Accepted { entries: entries.collect(), follow, ..Accepted::default() }
    }
}
