//! What counts as use for one guest, by its rule, its host and its idle level.

use std::time::Duration;

use spot_model::{GuestLoad, HostName, Tier};
use spot_policy::{GuestRule, Idle, UseSettings};

use super::thresholds::Thresholds;
use crate::facts::{Facts, Guest};
use crate::ledger::IdleLevel;

/// Unless the policy says otherwise, a use is over when there has been none for this long.
pub const USUAL_QUIET_FOR: Duration = Duration::from_mins(20);

/// The settings under `in_use` that apply to a guest, unless its rule ignores its load.
pub fn use_settings(guest: Guest<'_>) -> Option<&UseSettings> {
    static USUAL: UseSettings = UseSettings::USUAL;
    guest.rule.map_or(Some(&USUAL), GuestRule::use_settings)
}

/// The `idle:` of a host that may sleep.
pub(crate) fn idle_rule(facts: &Facts<'_>, host: &HostName) -> Option<Idle> {
    let settings = facts.policy.host(host)?;
    let idle = settings.idle?;
    let applies = settings.tier != Tier::Low && !facts.seen.is_machine(host);
    applies.then_some(idle)
}

/// How long a guest must be quiet until its use is over.
pub fn quiet_for(facts: &Facts<'_>, guest: Guest<'_>) -> Duration {
    let own = use_settings(guest).and_then(|settings| settings.quiet_for);
    own.or_else(|| Some(idle_rule(facts, &guest.host)?.lasts)).unwrap_or(USUAL_QUIET_FOR)
}

/// The thresholds from which a guest has load. There are none if only its signal counts.
pub fn thresholds(facts: &Facts<'_>, guest: Guest<'_>) -> Thresholds {
    thresholds_at(facts, guest, cores(guest), level(facts, guest))
}

/// The thresholds that a guest would have without an idle level.
pub(super) fn plain_thresholds(facts: &Facts<'_>, guest: Guest<'_>) -> Thresholds {
    thresholds_at(facts, guest, cores(guest), GuestLoad::default())
}

/// The thresholds of a guest if it has so many processors and this idle `level`.
pub(crate) fn thresholds_at(
    facts: &Facts<'_>,
    guest: Guest<'_>,
    cores: u32,
    level: GuestLoad,
) -> Thresholds {
    let Some(settings) = use_settings(guest) else { return Thresholds::default() };
    Thresholds::of(settings, idle_rule(facts, &guest.host), cores, level)
}

fn cores(guest: Guest<'_>) -> u32 {
    guest.cpu.map_or(1, |cpu| cpu.cores)
}

/// The remembered idle level of a guest, or no load at all.
fn level(facts: &Facts<'_>, guest: Guest<'_>) -> GuestLoad {
    facts.ledger.uses.idle_levels.get(&guest.vmid).map(IdleLevel::load).unwrap_or_default()
}
