//! Follows a power cut until its hosts are back, for the one remark about it.
//!
//! If a host stays off, the owner gets the problem `host_lost` or `wake_failing` instead.

use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_messages::BlockCode;
use spot_model::{HostName, Observation};
use spot_planner::facts::Facts;
use spot_planner::facts::priority::outage;
use spot_planner::ledger::{HostRecord, Ledger, Presence};
use spot_planner::plan::Plan;
use spot_planner::status::Status;
use spot_policy::Policy;

use crate::alerts::is_news;

/// The boot of a host and the end of its outage are computed from the same uptime, but not at the
/// same moment.
const BOOT_TIMES_DIFFER_BY: Duration = Duration::from_secs(30);

#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct PowerCutWatch {
    /// When a host was last lost. Whether that was a power cut shows only when the power is back.
    last_loss: Option<Timestamp>,
    stage: Stage,
}

#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Stage {
    /// The last loss needs no remark: it was no power cut, or has been reported as a problem.
    #[default]
    Closed,
    AwaitingHosts,
    Recovered {
        power_back: Timestamp,
        at: Timestamp,
    },
}

impl PowerCutWatch {
    /// Follows one turn, whose `status` has its problems already.
    pub(super) fn follow(
        &mut self,
        policy: Option<&Policy>,
        seen: &Observation,
        ledger: &Ledger,
        plan: &Plan,
        status: &mut Status,
    ) {
        if let Some(policy) = policy
            && self.applies(ledger)
        {
            self.advance(&Facts::new(policy, seen, ledger, status.at), plan, status);
        }
        self.write_into(status);
    }

    fn advance(&mut self, facts: &Facts<'_>, plan: &Plan, status: &Status) {
        if self.has_new_loss(facts.ledger) {
            *self =
                PowerCutWatch { last_loss: last_loss(facts.ledger), stage: Stage::AwaitingHosts };
        }

        if self.is_open()
            && let Some(lost) = self.last_loss
        {
            self.stage = stage_after(lost, facts, plan, status);
        }
    }

    /// Whether this turn must be followed.
    pub(super) fn applies(&self, ledger: &Ledger) -> bool {
        self.is_open() || self.has_new_loss(ledger)
    }

    fn has_new_loss(&self, ledger: &Ledger) -> bool {
        last_loss(ledger) > self.last_loss
    }

    fn is_open(&self) -> bool {
        self.stage == Stage::AwaitingHosts
    }

    /// Marks the hosts that are on, for as long as the recovery from a power cut is news.
    fn write_into(&self, status: &mut Status) {
        if let Stage::Recovered { power_back, at } = self.stage
            && is_news(at, status)
        {
            for host in status.hosts.iter_mut().filter(|host| !host.state.is_down()) {
                host.power_back = Some(power_back);
            }
        }
    }
}

/// When a host was last lost. If its loss shows only in its uptime, it may be lost and back within
/// one turn. Then only the power cut is left in the ledger.
fn last_loss(ledger: &Ledger) -> Option<Timestamp> {
    let cut = ledger.power_cuts.zip(ledger.power_back).filter(|(cuts, back)| {
        let with_power = cuts.last_began..=*back + BOOT_TIMES_DIFFER_BY;
        ledger.hosts.values().filter_map(|record| record.booted).any(|at| with_power.contains(&at))
    });

    let losses = ledger.hosts.values().filter_map(HostRecord::lost_at);
    losses.chain(cut.map(|(cuts, _)| cuts.last_began)).max()
}

/// How far the hosts have come since one of them was `lost`.
fn stage_after(lost: Timestamp, facts: &Facts<'_>, plan: &Plan, status: &Status) -> Stage {
    let reports: Vec<(&HostName, Timestamp)> = status
        .problems
        .iter()
        .filter(|problem| matches!(problem.code, BlockCode::HostLost | BlockCode::WakeFailing))
        .filter_map(|problem| problem.host.as_ref().zip(problem.raised))
        .collect();
    if reports.iter().any(|(_, raised)| lost <= *raised) {
        return Stage::Closed;
    }

    let awaits_a_host = facts.ledger.hosts.iter().any(|(host, record)| {
        if plan.desired.get(host).is_some_and(|desired| desired.wanted()) {
            // It may also have slept through the power cut.
            let is_waking = facts.ledger.waking(host).is_some();
            return !record.member || is_waking || record.lost_at().is_some();
        }

        // A host that its UPS has shut down counts as off, and returns only if it is needed.
        let is_lost = record.lost_at().is_some() && record.presence() != Presence::Off;
        is_lost && !reports.iter().any(|(reported, _)| *reported == host)
    });
    if awaits_a_host || !status.is_complete() || status.quorate != Some(true) {
        return Stage::AwaitingHosts;
    }

    let is_on_battery = || facts.ledger.hosts.keys().any(|host| outage::is_on_battery(facts, host));
    // The boot of its own host may still turn out to be the end of a power cut.
    let has_just_booted = facts.seen.own_boot.is_some_and(|at| lost < at && is_news(at, status));
    match outage::end_of_known_cut(facts, lost) {
        Some(_) if may_have_rebooted(facts, lost) => Stage::Closed,
        Some(power_back) => Stage::Recovered { power_back, at: status.at },
        None if has_just_booted || is_on_battery() => Stage::AwaitingHosts,
        None => Stage::Closed,
    }
}

/// Whether a standalone host that was `lost` at that time is the only sign of a power cut. Its
/// ordinary reboot looks the same.
fn may_have_rebooted(facts: &Facts<'_>, lost: Timestamp) -> bool {
    let other_sign = facts.seen.own_boot.max(outage::mains_reported_back(facts));
    facts.seen.standalone.is_some() && other_sign < Some(lost)
}
