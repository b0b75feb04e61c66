//! What a host's network card says about its next wake.
//!
//! Some firmware wakes a host whatever Linux shows. So a card that is not armed keeps its host on
//! only if it was armed for the last wake that `spot` saw.

use spot_model::{HostName, PACKET, WakeCard, WolState};

use super::facts::Facts;
use super::ways::usable;

/// The card that is to wake `host`, as its last report shows it.
pub fn reported<'a>(facts: &Facts<'a>, host: &HostName) -> Option<&'a WakeCard> {
    facts.seen.wake_card(host, &facts.policy.host(host)?.macs)
}

/// Whether `spot` may power `host` off by itself, as far as its next wake is concerned.
pub fn is_expected_to_wake(facts: &Facts<'_>, host: &HostName) -> bool {
    facts.proven(host) && disarmed_since_last_wake(facts, host).is_none()
}

/// The name of the card of `host`, if it was armed for its last wake and is disarmed now, and there
/// is no other way to switch the host on.
pub fn disarmed_since_last_wake<'a>(facts: &Facts<'a>, host: &HostName) -> Option<&'a str> {
    let card = &facts.ledger.hosts.get(host)?.card;
    let was_disarmed = card.armed_for_last_wake && card.wol == WolState::Disarmed;
    (was_disarmed && usable(facts, host).iter().all(|way| *way == PACKET)).then_some(&card.name)
}
