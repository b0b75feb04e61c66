//! What a turn has led to, as the detectors read it.

use std::cell::OnceCell;
use std::time::Duration;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use spot_messages::StateCode;
use spot_messages::problems::Flag;
use spot_model::{Observation, Vmid};
use spot_planner::facts::Facts;
use spot_planner::ledger::Ledger;
use spot_planner::plan::Plan;
use spot_planner::status::{GuestView, HostView, OtherwiseCode, Status};
use spot_policy::Policy;

/// What a turn under a policy has led to.
pub(super) struct Outcomes<'a> {
    pub status: &'a Status,
    pub policy: &'a Policy,
    pub plan: &'a Plan,
    pub seen: &'a Observation,
    pub ledger: &'a Ledger,
    pub facts: OnceCell<Facts<'a>>,
}

impl<'a> Outcomes<'a> {
    /// Working out the facts takes time, and most turns do not need them.
    pub fn facts(&self) -> &Facts<'a> {
        self.facts.get_or_init(|| Facts::new(self.policy, self.seen, self.ledger, self.status.at))
    }

    /// The date in the time zone of the policy.
    pub fn today(&self) -> Date {
        self.policy.zone().unwrap_or(&TimeZone::UTC).to_datetime(self.status.at).date()
    }

    /// How long a sleep waits for `guest` while it is in use, if its rule sets `in_use.at_most`.
    pub fn wait_limit(&self, guest: Vmid) -> Option<Duration> {
        self.facts().guest(guest)?.rule?.use_settings()?.at_most
    }
}

pub(super) fn is_ready(host: &HostView) -> bool {
    host.state == StateCode::On && host.ready.is_some()
}

/// Whether the owner has said that this host does not sleep as things are.
pub(super) fn is_kept_on_by_policy(host: &HostView, status: &Status) -> bool {
    host.always_on()
        || status
            .guests
            .iter()
            .any(|guest| host.guests.contains(&guest.vmid) && keeps_awake(guest, host, status))
        || host.holds.iter().any(|block| block.code.has(Flag::IntendedOn))
}

/// Whether `otherwise: keep-awake` applies to a guest, because no other host of its rule takes it.
fn keeps_awake(guest: &GuestView, host: &HostView, status: &Status) -> bool {
    let Some(rule) = &guest.rule else { return false };
    let can_leave = status
        .hosts
        .iter()
        .filter(|other| other.name != host.name)
        .any(|other| is_ready(other) && rule.prefer.contains(&other.name))
        && host.holds.iter().all(|block| block.guest != Some(guest.vmid));
    rule.otherwise == OtherwiseCode::KeepAwake && !can_leave
}
