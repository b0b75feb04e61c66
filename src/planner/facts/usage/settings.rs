//! What counts as use for one guest, by its rule, its host and its idle load.

use std::time::Duration;

use spot_model::{GuestLoad, HostName, Tier, Vmid};
use spot_policy::{GuestRule, Idle, UseSettings};

use super::thresholds::Thresholds;
use crate::facts::{Facts, Guest};
use crate::ledger::{IdleLevel, Uses};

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

/// What is known of the idle load of a guest.
#[derive(Clone, Copy, Debug, Default)]
pub struct KnownIdleLoad {
    /// The level from its history, or no load at all.
    pub level: GuestLoad,
    /// The load that `spot learn` has confirmed.
    pub confirmed: Option<GuestLoad>,
}

impl KnownIdleLoad {
    pub fn of(uses: &Uses, guest: Vmid) -> KnownIdleLoad {
        KnownIdleLoad {
            level: uses.idle_levels.get(&guest).map(IdleLevel::load).unwrap_or_default(),
            confirmed: uses.confirmed.get(&guest).map(|confirmation| confirmation.level.load()),
        }
    }
}

/// The thresholds from which a guest has load. There are none if only its signal counts.
pub fn thresholds(facts: &Facts<'_>, guest: Guest<'_>) -> Thresholds {
    thresholds_at(facts, guest, cores(guest), KnownIdleLoad::of(&facts.ledger.uses, guest.vmid))
}

/// The thresholds that a guest would have if nothing were known of its idle load.
pub(super) fn plain_thresholds(facts: &Facts<'_>, guest: Guest<'_>) -> Thresholds {
    thresholds_at(facts, guest, cores(guest), KnownIdleLoad::default())
}

/// The thresholds of a guest if it has so many processors and this idle load. Of its level and a
/// confirmed load the higher counts, so that neither takes the other back.
pub fn thresholds_at(
    facts: &Facts<'_>,
    guest: Guest<'_>,
    cores: u32,
    known: KnownIdleLoad,
) -> Thresholds {
    let Some(settings) = use_settings(guest) else { return Thresholds::default() };
    let idle = idle_rule(facts, &guest.host);

    let by_level = Thresholds::of(settings, idle, cores, known.level);
    match known.confirmed {
        Some(load) => by_level.at_least(Thresholds::confirmed(settings, idle, cores, load)),
        None => by_level,
    }
}

/// The number of processors of a running guest.
pub fn cores(guest: Guest<'_>) -> u32 {
    guest.cpu.map_or(1, |cpu| cpu.cores)
}
