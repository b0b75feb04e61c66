//! How long a host takes to go off and to come back, and how long it must stay on or off.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::HostName;
use spot_policy::{HostSettings, Policy};

use super::Facts;
use super::backups::backup_needs;
use super::priority::outage;
use crate::ledger::{HookRecord, HostRecord, SHORTEST_SLEEP};

/// The assumed duration of a shutdown and of a boot until they have been measured.
const DEFAULT_SHUTDOWN_SECONDS: u64 = 120;
const DEFAULT_BOOT_SECONDS: u64 = 180;
/// The hooks of `after_on` that have never run are together assumed to take this long.
const UNMEASURED_HOOK_TIME: Duration = Duration::from_mins(5);
/// Each measured hook gets this margin, because no two runs take equally long.
const HOOK_MARGIN: Duration = Duration::from_secs(15);

/// The time that a host needs to go off, and to be back with the guests that its backups need.
pub(crate) fn sleep_before_backups(
    facts: &Facts<'_>,
    host: &HostName,
    settings: &HostSettings,
) -> Duration {
    power_cycle_time(facts.ledger.host(host), settings) + backup_needs::time_for_starts(facts, host)
}

/// A host does not begin to go off for less than this time.
pub(crate) fn shortest_sleep(record: &HostRecord, settings: &HostSettings) -> Duration {
    power_cycle_time(record, settings).max(SHORTEST_SLEEP)
}

/// The time that a shutdown, `min_off` and a boot take.
pub(crate) fn power_cycle_time(record: &HostRecord, settings: &HostSettings) -> Duration {
    let stop = record.shutdowns.iter().max().copied().unwrap_or(DEFAULT_SHUTDOWN_SECONDS);
    Duration::from_secs(stop) + boot_time(record) + settings.min_off
}

/// Until when `min_on` keeps a host on after its last boot. A power-off that a person has commanded
/// since then does not wait for that, and neither does an outage.
pub(crate) fn end_of_min_on(
    facts: &Facts<'_>,
    host: &HostName,
    settings: &HostSettings,
    is_commanded_off: bool,
) -> Option<Timestamp> {
    if is_commanded_off || outage::affecting(facts, host, None).is_some() {
        return None;
    }

    let record = facts.ledger.host(host);
    let since = record.booted.max(record.came_up)?;
    Some(since + settings.min_on)
}

pub(crate) fn boot_time(record: &HostRecord) -> Duration {
    Duration::from_secs(record.boot_seconds().unwrap_or(DEFAULT_BOOT_SECONDS))
}

/// The expected time of the hooks for which `host` is woken earlier.
pub(crate) fn hook_time(policy: &Policy, host: &HostName, record: &HookRecord) -> Duration {
    let runs = awaited_hooks(policy, host).iter().filter_map(|hook| record.longest_run(hook));
    let measured: Duration = runs.map(|run| run + HOOK_MARGIN).sum();
    if has_unmeasured_hook(policy, host, record) {
        measured + UNMEASURED_HOOK_TIME
    } else {
        measured
    }
}

pub(crate) fn has_unmeasured_hook(policy: &Policy, host: &HostName, record: &HookRecord) -> bool {
    awaited_hooks(policy, host).iter().any(|hook| record.longest_run(hook).is_none())
}

/// The `after_on` hooks of `host`, if a backup or a storage may depend on them. Its own guests do
/// not wait for them.
fn awaited_hooks<'p>(policy: &'p Policy, host: &HostName) -> &'p [String] {
    policy
        .host(host)
        .filter(|settings| !settings.serves.is_empty() || policy.backups(host).next().is_some())
        .map_or(&[], |settings| &settings.after_on)
}
