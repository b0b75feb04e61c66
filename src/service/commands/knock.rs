//! A magic packet acts like `spot up` for the guest or host with that network card.

use std::time::Duration;

use spot_model::{HostName, Knock, Vmid};
use spot_planner::ledger::{Lease, LeaseOrigin};
use spot_planner::reasons::knock::KnockTarget;

use super::{Accepted, CommandContext, LeaseRequest};
use crate::CommandReply;

/// Senders repeat their packets while nothing answers; within this time they count as one.
const ONE_LEASE_A: Duration = Duration::from_secs(60);
/// A packet this close to one of `spot` is its own, if it came from this machine or from the host's
/// relay.
const OWN_PACKET_TOLERANCE: Duration = Duration::from_secs(5);

impl CommandContext<'_> {
    /// The lease that the packet asks for; nothing, if `spot` sent it or it repeats an earlier one.
    pub(crate) fn knock(
        &self,
        knock: &Knock,
        called: &KnockTarget,
    ) -> Result<Accepted, CommandReply> {
        let lease_request = |because| LeaseRequest {
            end: None,
            because,
            alone: false,
            by: &knock.from,
            origin: LeaseOrigin::Knock,
            from: None,
            confirmed: false,
        };
        match called {
            KnockTarget::Guest(guest) if self.knocked(Some(*guest), None) => {
                Ok(Accepted::default())
            }
            KnockTarget::Guest(guest) => {
                if let Some(cause) = self.wake_in_vain(*guest) {
                    return Err(CommandReply::Refused {
                        sentence: cause.sentence,
                        remedy: cause.remedy,
                    });
                }
                let seen = self.seen.guests.get(guest).and_then(|seen| seen.name.clone());
                let known = self.ledger.guest(*guest).name.clone();
                self.up_guest(*guest, &lease_request(seen.or(known)))
            }
            KnockTarget::Host(host) if self.ours(knock, host) || self.knocked(None, Some(host)) => {
                Ok(Accepted::default())
            }
            KnockTarget::Host(host) => self.up(host, self.known_host(host)?, &lease_request(None)),
        }
    }

    fn ours(&self, knock: &Knock, host: &HostName) -> bool {
        let settings = self.policy.and_then(|policy| policy.host(host));
        let relayed = settings.is_some_and(|settings| settings.wake.relay.is_some());
        let called = self.ledger.host(host).last_wake_packet;
        let near = called
            .is_some_and(|at| at.duration_since(knock.at).unsigned_abs() < OWN_PACKET_TOLERANCE);
        near && (knock.from_here || relayed)
    }

    /// Whether a packet asked for the same a moment ago.
    fn knocked(&self, guest: Option<Vmid>, host: Option<&HostName>) -> bool {
        let lately = |lease: &Lease| {
            let same = lease.origin == LeaseOrigin::Knock && lease.guest == guest;
            same && self.now.civil < lease.since + ONE_LEASE_A
        };
        self.ledger.leases().any(|(on, lease)| host.is_none_or(|it| it == on) && lately(lease))
    }
}
