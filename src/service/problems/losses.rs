//! What the loss of a host means for the owner: whether a power cut explains it, and for which
//! reasons the host is missed.

use std::collections::BTreeMap;

use jiff::Timestamp;
use spot_model::HostName;
use spot_planner::ledger::Presence;
use spot_planner::plan::Plan;
use spot_planner::reasons::{Facts, Reason, ReasonSource, Urgency, outage};
use spot_planner::status::Severity;

use crate::alerts::Alert;

pub(super) struct Loss {
    is_by_power_cut: bool,
    /// How much the host is missed, by the reasons that it had at the loss and still has.
    severity: Severity,
    /// Whether it has got a further reason since.
    pub has_later_reason: bool,
    is_frozen: bool,
}

/// The hosts that are lost now.
pub(super) fn find(facts: &Facts<'_>, plan: &Plan) -> BTreeMap<HostName, Loss> {
    facts
        .ledger
        .hosts
        .keys()
        .filter_map(|host| Some((host.clone(), Loss::of(facts, plan, host)?)))
        .collect()
}

impl Loss {
    fn of(facts: &Facts<'_>, plan: &Plan, host: &HostName) -> Option<Loss> {
        let record = facts.ledger.host(host);
        if record.presence() != Presence::Lost {
            return None;
        }

        let lost = record.lost_at()?;
        let returned = outage::end_of_known_cut(facts, lost);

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

        Some(Loss {
            is_by_power_cut: returned.is_some(),
            severity,
            has_later_reason,
            is_frozen: record.is_frozen(),
        })
    }

    /// Names a power cut in the `alert` about this loss of `host`, which may be expected `back_by`
    /// some time. If nobody misses the host, that is only worth a remark.
    pub(super) fn explain(&self, alert: &mut Alert, host: &HostName, back_by: Option<Timestamp>) {
        if !self.is_by_power_cut {
            return;
        }

        alert.sentence = match back_by {
            Some(by) => {
                format!("{host} is not back yet after a power cut; spot waits until {by:.0}")
            }
            None => format!("there was a power cut, and {host} has not come back on"),
        };
        if !self.is_frozen {
            let remedy =
                format!("spot tries to wake {host} if it is needed; if it stays off, switch it on");
            alert.remedy = remedy.into();
        }
        alert.severity = self.severity;
    }
}

/// A host that is wanted only for a guest that is stuck there is worth a warning, like that guest.
fn severity_of(reason: &Reason) -> Severity {
    if reason.source == ReasonSource::Fetch { Severity::Warning } else { Severity::Urgent }
}
