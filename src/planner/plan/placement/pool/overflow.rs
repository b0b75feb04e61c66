//! Hosts that help: they are on while other hosts are full, if a policy has `when_full:`.

use std::collections::BTreeSet;

use super::calm::{Need, may_start, stayed};
use spot_model::HostName;
use crate::ledger::Tried;
use crate::plan::placement::capacity::{Candidate, Promised, demand, fit};
use crate::plan::placement::fate::reachable;
use crate::plan::constraints::load::{Margin, full};
use crate::plan::placement::relief::may_help;
use crate::plan::scene::Scene;
use spot_policy::WhenFull;
use crate::reasons::schedule::kept_off;
use crate::reasons::{Guest, Not};

/// The limits for which `host` is woken, unless a person or a signal keeps it off.
pub fn helps<'a>(scene: &Scene<'a>, host: &HostName) -> impl Iterator<Item = &'a WhenFull> {
    let all: Vec<&WhenFull> = scene.policy.helps(host).collect();
    let none = all.is_empty() || kept_off(scene, host);
    all.into_iter().filter(move |_| !none)
}

/// How far below their limits the other hosts must stay without this one, if it is a helper.
pub fn margin(scene: &Scene<'_>, host: &HostName) -> Option<Margin> {
    helps(scene, host)
        .next()
        .map(|_| if stayed(scene, host) { Margin::RETURN } else { Margin::NONE })
}

/// Whether a helper has guests of a full host, and no reason that the journal knows: older versions
/// wrote none.
pub fn inherited(scene: &Scene<'_>, host: &HostName) -> bool {
    let record = scene.ledger.host(host);
    let unexplained = record.spells.last().is_none() && !scene.wanted(host) && !scene.leaves(host);
    let hosts = helps(scene, host).flat_map(|when| &when.hosts).collect();
    record.member && unexplained && taken(scene, host, &hosts).next().is_some()
}

/// The guests that have come to `helper` from one of `hosts`.
fn taken<'a, 's>(
    scene: &'s Scene<'a>,
    helper: &'s HostName,
    hosts: &'s BTreeSet<&HostName>,
) -> impl Iterator<Item = Guest<'a>> + 's {
    scene.guests_on(helper).filter(|guest| {
        let came = guest.record.placed.as_ref().is_some_and(|it| hosts.contains(&it.from));
        came && guest.needs_room()
    })
}

/// Why `host` is needed as a helper, or because it was lost with guests.
pub fn need(scene: &Scene<'_>, host: &HostName) -> Option<Need> {
    if helps(scene, host).any(|when| needed(scene, host, when)) {
        return Some(Need::Full);
    }
    let record = scene.ledger.host(host);
    let lies = |guest: Guest<'_>| scene.should_run(guest) && !guest.preemptible();
    // Until they run again, nothing shows whether they have room elsewhere.
    let lost = record.off.is_some_and(|off| off.is_unwanted()) && scene.guests_on(host).any(lies);
    if lost && record.spells.open().is_some() {
        return Some(Need::Lost);
    }
    helps(scene, host).next().filter(|_| !returns(scene, host)).map(|_| Need::Room)
}

/// Whether `helper` would be of use: the hosts in `when` are full, a guest there may go to it, and
/// none of them is about to help first.
fn needed(scene: &Scene<'_>, helper: &HostName, when: &WhenFull) -> bool {
    let leaves = |guest: Guest<'_>| {
        let there = || [Candidate::new(guest, vec![(helper.clone(), 0)])];
        let unplaced = || fit(scene, &Promised::default(), &there()).err().unwrap_or_default();
        may_help(scene, guest, helper) && !matches!(unplaced()[..], [(_, Not::Never(_))])
    };
    let mut hosts = when.hosts.iter();
    full(scene, when)
        && hosts.clone().any(|host| scene.guests_on(host).any(leaves))
        && !hosts.any(|host| comes_first(scene, host, when))
}

/// Whether `host` is off and will be woken to help others of `when`.
fn comes_first(scene: &Scene<'_>, host: &HostName, when: &WhenFull) -> bool {
    let record = scene.ledger.host(host);
    let able = record.mark.is_none() && record.failure(Tried::Wake).is_none();
    let theirs = |one: &WhenFull| one.hosts.iter().all(|other| when.hosts.contains(other));
    let mut helps = helps(scene, host);
    !scene.seen.is_member(host)
        && able
        && may_start(scene, host)
        && helps.any(|one| theirs(one) && full(scene, one))
}

/// Whether the guests that a helper has taken can return without filling their hosts again. They
/// return even if their rule would let them stop, or if the helper stays on for another reason.
fn returns(scene: &Scene<'_>, helper: &HostName) -> bool {
    if !stayed(scene, helper) || !scene.seen.is_member(helper) {
        return true;
    }
    let hosts = helps(scene, helper).flat_map(|when| &when.hosts);
    let hosts: BTreeSet<&HostName> = hosts.filter(|host| scene.open_to_guests(host)).collect();
    let guests = taken(scene, helper, &hosts);
    let candidates = guests.map(|guest| reachable(scene, guest, &hosts));
    let candidates: Vec<_> = candidates.filter(|one| !one.hosts.is_empty()).collect();
    let promised = Promised::in_flight(scene).within_limits(Some(Margin::RETURN));
    demand(scene, &promised, &candidates).fits(|_| true, &hosts)
}
