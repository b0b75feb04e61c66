//! Which hosts lose the window that is open now?

use std::collections::BTreeMap;

use jiff::Timestamp;
use spot_model::HostName;

use super::windows::has_variable_hours;
use crate::Policy;

/// What becomes of the present window of a host that has no open one under the new policy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WindowLoss {
    /// The window of this schedule was open.
    Certain { schedule: String },
    /// One of its schedules changes, and only the service knows whether that has it on now.
    Possible,
}

pub(super) fn find(
    before: &Policy,
    after: &Policy,
    now: Timestamp,
) -> BTreeMap<HostName, WindowLoss> {
    before
        .hosts()
        .keys()
        .filter(|host| after.host(host).is_some() && after.opening(host, now, &[]).is_none())
        .filter_map(|host| Some((host.clone(), loss(host, before, after, now)?)))
        .collect()
}

fn loss(host: &HostName, before: &Policy, after: &Policy, now: Timestamp) -> Option<WindowLoss> {
    if let Some((schedule, _)) = before.opening(host, now, &[]) {
        return Some(WindowLoss::Certain { schedule: schedule.to_owned() });
    }

    before
        .rules_for(host)
        .filter(|rule| has_variable_hours(rule) || rule.for_backups.is_some())
        .any(|rule| !after.rules().contains(rule))
        .then_some(WindowLoss::Possible)
}
