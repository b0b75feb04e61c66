//! PCI cards, which only one running guest can have.

use super::inhibit::inhibitors;
use crate::plan::scene::Scene;
use super::shutdown::{finishes, may_shut_down};
use spot_model::{GuestFacts, HostName, Question, RunState, Vmid};
use crate::reasons::{Brings, Guest, Reason};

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

/// Whether `holder` stops so that `guest` gets its card: it is batch work, or it would be shut down
/// now anyway if its host were not on for `guest`.
pub fn gives_way(scene: &Scene<'_>, holder: Guest<'_>, guest: Guest<'_>) -> bool {
    let host = &holder.host;
    let unused = |settings| inhibitors(scene, host, settings, false).is_empty();
    let anyway = || {
        scene.reasons(host).iter().any(|one| one.guests == Brings::Only(guest.vmid))
            && holder.status == RunState::Running
            && left_over(scene, holder)
            && may_shut_down(scene, holder).is_ok()
            && scene.policy.host(host).is_some_and(unused)
    };
    !guest.preemptible() && (finishes(scene, holder) || anyway())
}

/// Whether the host of a guest is on only for other single guests, and its rule lets it stop.
pub fn left_over(scene: &Scene<'_>, guest: Guest<'_>) -> bool {
    let reasons = scene.reasons(&guest.host);
    let others = |one: &Reason| matches!(one.guests, Brings::Only(other) if other != guest.vmid);
    let stops = guest.rule.is_some_and(|rule| rule.otherwise.shuts_down()) && !guest.clocked();
    stops && !reasons.is_empty() && reasons.iter().all(others)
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
