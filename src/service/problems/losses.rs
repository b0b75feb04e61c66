//! What the loss of a host means for the owner: whether a power cut explains it, and for which
//! reasons the host is missed.

use std::collections::BTreeMap;

use jiff::Timestamp;
use spot_model::{Answer, HostName, Question};
use spot_planner::facts::Facts;
use spot_planner::facts::priority::outage;
use spot_planner::ledger::Presence;
use spot_planner::plan::Plan;
use spot_planner::reasons::{Reason, ReasonSource, Urgency};
use spot_planner::status::Severity;

use super::expected::ExpectedHosts;
use crate::alerts::{self, Alert};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Cause {
    Unknown,
    PowerCut,
    /// No host has responded since a power cut, so the network may have failed instead.
    PowerCutOrNetwork,
}

pub(super) struct Loss {
    cause: Cause,
    /// How much the host is missed, by the reasons that it had at the loss and still has.
    severity: Severity,
    /// Whether it has got a further reason since.
    pub has_later_reason: bool,
    /// It is frozen or drained, so `spot` does not wake it.
    is_set_aside: bool,
}

/// The hosts that are lost now.
pub(super) fn find(
    facts: &Facts<'_>,
    plan: &Plan,
    expected: &ExpectedHosts,
) -> BTreeMap<HostName, Loss> {
    facts
        .ledger
        .hosts
        .keys()
        .filter_map(|host| Some((host.clone(), Loss::of(facts, plan, expected, host)?)))
        .collect()
}

/// The alerts about the hosts that have stayed silent after a power cut. The status does not show
/// them as lost, because no other host can confirm that.
pub(super) fn silent_hosts(losses: &BTreeMap<HostName, Loss>) -> Vec<Alert> {
    losses
        .iter()
        .filter(|(_, loss)| loss.cause == Cause::PowerCutOrNetwork)
        .filter_map(|(host, _)| alerts::silent_host_alert(host))
        .collect()
}

/// When the power returned, if the node `host` has had its time since, and nothing answers there.
fn silent_since_cut(
    facts: &Facts<'_>,
    expected: &ExpectedHosts,
    host: &HostName,
) -> Option<Timestamp> {
    let responds = facts.seen.quorate.is_some()
        || facts.seen.refused_token.is_some()
        || facts.seen.last_answer(&Question::Up(host.clone())) == Some(&Answer::Up(true));
    let is_awaited = expected.back_by(host).is_some() || outage::is_on_battery(facts, host);
    if responds || is_awaited || facts.seen.is_machine(host) {
        return None;
    }
    outage::end_of_cut_before_silence(facts, host).filter(|back| *back <= facts.now)
}

impl Loss {
    fn of(
        facts: &Facts<'_>,
        plan: &Plan,
        expected: &ExpectedHosts,
        host: &HostName,
    ) -> Option<Loss> {
        let record = facts.ledger.host(host);
        let (cause, returned) = match record.presence() {
            Presence::Lost => {
                record.lost_at()?;
                let returned = outage::end_of_cut_behind_loss(facts, host);
                (if returned.is_some() { Cause::PowerCut } else { Cause::Unknown }, returned)
            }
            Presence::On => {
                (Cause::PowerCutOrNetwork, Some(silent_since_cut(facts, expected, host)?))
            }
            Presence::Off | Presence::Unseen => return None,
        };

        // A window that opens during a power cut belongs to the reasons at the loss.
        let noticed = record.since.max(returned)?;
        let desired = plan.desired.get(host);
        let reasons = || desired.into_iter().flat_map(|desired| &desired.reasons);

        // `spot` cannot tell what a host is needed for that is frozen or in no policy.
        let severity = if desired.is_none() || record.is_frozen() {
            Severity::Urgent
        } else {
            let earlier = reasons().filter(|reason| !reason.began_after(noticed));
            earlier.map(severity_of).max().unwrap_or(Severity::Remark)
        };

        // A host that must always be on, or is needed for its vote, is woken without a break. Its
        // next window causes no further wake, so only a person's request is news.
        let is_woken_anyway = reasons().any(|reason| reason.source.urgency() == Urgency::Vital);
        let has_later_reason = reasons()
            .filter(|reason| !is_woken_anyway || reason.commanded())
            .any(|reason| reason.began_after(noticed));

        let is_set_aside = record.is_frozen() || record.drained().is_some();
        Some(Loss { cause, severity, has_later_reason, is_set_aside })
    }

    pub(super) fn is_power_cut(&self) -> bool {
        self.cause == Cause::PowerCut
    }

    /// Names a power cut in the `alert` about this loss of `host`, which may be expected `back_by`
    /// some time. If nobody misses the host, that is only worth a remark.
    pub(super) fn explain(&self, alert: &mut Alert, host: &HostName, back_by: Option<Timestamp>) {
        if self.cause != Cause::Unknown {
            alert.severity = self.severity;
        }
        if !self.is_power_cut() {
            return;
        }

        alert.sentence = match back_by {
            Some(by) => {
                format!("{host} is not back yet after a power cut; spot waits until {by:.0}")
            }
            None => format!("there was a power cut, and {host} has not come back on"),
        };
        if !self.is_set_aside {
            let remedy =
                format!("spot tries to wake {host} if it is needed; if it stays off, switch it on");
            alert.remedy = remedy.into();
        }
    }
}

/// A host that is wanted only for a guest that is stuck there is worth a warning, like that guest.
fn severity_of(reason: &Reason) -> Severity {
    if reason.source == ReasonSource::Fetch { Severity::Warning } else { Severity::Urgent }
}
