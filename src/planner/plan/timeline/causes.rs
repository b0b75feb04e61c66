//! Whether a host is to be on at a later time, and why. This needs only the first two layers, so the
//! reports can ask it in every turn.
//!
//! It goes by the times that the policy and the commands state. A pause that covers them has a
//! warning of its own.

use std::ops::Range;

use jiff::Timestamp;
use spot_model::{HostName, Tier};
use spot_policy::Policy;

use super::own_hours::own_stays;
use super::stay::StaySource;
use super::votes::Outlook;
use crate::facts::input::own_times;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    Window,
    /// A lease or a booking.
    Request,
    /// The same, or any other present reason with a known end.
    AnyReason,
    Vote,
}

impl Outlook {
    /// Whether `host` will be on at this time by its tier, a window or its vote.
    pub fn is_on_at(&self, policy: &Policy, host: &HostName, at: Timestamp) -> bool {
        policy.host(host).is_none_or(|settings| settings.tier == Tier::Low)
            || self.is_on_for(&[Cause::Window, Cause::Vote], policy, host, at..at)
    }

    /// Whether one of these `causes` has `host` on at any of these `times`, whose end is included.
    pub fn is_on_for(
        &self,
        causes: &[Cause],
        policy: &Policy,
        host: &HostName,
        times: Range<Timestamp>,
    ) -> bool {
        let sources = || {
            let stays = own_stays(self.hosts.get(host)).filter(|stay| {
                let stated = stay.stated_times();
                !stated.is_empty() && stated.start <= times.end && times.start < stated.end
            });
            stays.map(|stay| stay.source())
        };
        let has_vote_at = |at| self.voters_at(policy, at).contains(&host);

        causes.iter().any(|cause| match cause {
            Cause::Window => own_times::windows(policy, host, times.clone()).next().is_some(),
            Cause::Request => {
                sources().any(|source| matches!(source, StaySource::Lease | StaySource::Booking))
            }
            Cause::AnyReason => sources().next().is_some(),
            Cause::Vote => {
                has_vote_at(times.end) || (!times.is_empty() && has_vote_at(times.start))
            }
        })
    }
}
