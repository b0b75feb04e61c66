//! PCI cards, which only one running guest can have.
//!
//! **Does not know:** which guest gives way.

use super::scene::Scene;
use crate::cluster::{GuestFacts, HostName, Question, Vmid};
use crate::reasons::Guest;

/// The guests on `host`, running or among those `coming`, that have a card which `vmid` needs.
/// Where a configuration is unknown, PVE decides.
pub fn holders<'a>(
    scene: &Scene<'a>,
    vmid: Vmid,
    host: &HostName,
    coming: impl Iterator<Item = Vmid>,
) -> Vec<Guest<'a>> {
    let Some(needs) = needs(scene, vmid) else { return Vec::new() };
    let shares = |other: &Vmid| {
        *other != vmid && scene.seen.guest_facts(*other).is_some_and(|it| it.shares_card(needs))
    };
    let others = occupants(scene, host).chain(coming).filter(shares);
    others.filter_map(|other| scene.guest(other)).collect()
}

/// Whether it is known who has the cards that `vmid` needs on `host`; if not, that is asked for.
pub fn known(scene: &Scene<'_>, vmid: Vmid, host: &HostName) -> bool {
    let unread = |other: &Vmid| !scene.seen.answers.contains_key(&Question::Guest(*other));
    let others = needs(scene, vmid).into_iter().flat_map(|_| occupants(scene, host));
    others.filter(unread).inspect(|other| scene.ask_facts(*other)).count() == 0
}

fn needs<'a>(scene: &Scene<'a>, vmid: Vmid) -> Option<&'a GuestFacts> {
    scene.seen.guest_facts(vmid).filter(|facts| !facts.cards.is_empty())
}

/// The guests that run on `host` or are being started there.
fn occupants(scene: &Scene<'_>, host: &HostName) -> impl Iterator<Item = Vmid> {
    scene.running_on(host).map(|guest| guest.vmid).chain(scene.starting(host))
}
