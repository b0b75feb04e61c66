//! Guests that the HA manager keeps together (PVE 9: positive resource affinity). When one of them
//! migrates, the HA manager moves the others along.
//!
//! So they are placed as one, a single request moves them all, and the others get no request of
//! their own: that would separate them, and the HA manager would move them back.

use std::collections::BTreeSet;
use std::time::Duration;

use super::migratable::migratable;
use crate::plan::scene::Scene;
use spot_model::{HostName, Vmid};
use crate::reasons::{Guest, May, Not};
use spot_model::request::Request;
use spot_messages::cause;

/// For this long after one of them has moved, the others count as on their way. (The HA manager
/// starts all of them in one round; the largest arrives last.)
const FOLLOWS_WITHIN: Duration = Duration::from_secs(900);

/// The running guests that move when this guest does.
pub fn kept_together<'a>(scene: &Scene<'a>, guest: Guest<'_>) -> Vec<Guest<'a>> {
    if guest.ha.is_none() {
        return Vec::new();
    }
    let partners = named(scene, guest.vmid).into_iter().filter_map(|vmid| scene.guest(vmid));
    partners.filter(|partner| partner.status.may_run()).collect()
}

/// The running guests that move with `guest` and are not at `target` yet.
pub fn along<'a>(scene: &Scene<'a>, guest: Guest<'_>, target: &HostName) -> Vec<Guest<'a>> {
    let mut along = kept_together(scene, guest);
    along.retain(|partner| partner.host != *target);
    along
}

/// The running guests that move with `guest` and are on the same host.
pub fn beside<'a>(scene: &Scene<'a>, guest: Guest<'_>) -> Vec<Guest<'a>> {
    let mut beside = kept_together(scene, guest);
    beside.retain(|partner| partner.host == guest.host);
    beside
}

/// The HA resources that move along with a guest, as PVE lists them.
fn named(scene: &Scene<'_>, vmid: Vmid) -> BTreeSet<Vmid> {
    let sids = scene.seen.guest_facts(vmid).into_iter().flat_map(|facts| &facts.dependents);
    let guests = sids.filter_map(|sid| sid.split_once(':')?.1.parse().ok().map(Vmid));
    guests.filter(|partner| *partner != vmid).collect()
}

/// Whether a guest is leaving its host, or about to, because a partner was asked to migrate.
pub fn follows(scene: &Scene<'_>, guest: Guest<'_>) -> bool {
    let vmid = guest.vmid;
    if guest.ha.is_none() {
        return false;
    }
    let together = |other: Vmid| {
        other != vmid
            && (named(scene, other).contains(&vmid) || named(scene, vmid).contains(&other))
    };
    let asked = scene.ledger.requested().any(|request| {
        matches!(request, Request::Migrate { guest: other, from, .. }
            if *from == guest.host && together(*other))
    });
    asked
        || scene.ledger.guests.iter().any(|(other, record)| {
            record.placed.as_ref().is_some_and(|placed| {
                let lately = scene.now < placed.at + FOLLOWS_WITHIN;
                let there = scene.seen.guests.get(other).is_some_and(|look| look.host == placed.to);
                lately && there && placed.from == guest.host && together(*other)
            })
        })
}

/// Whether the partners of a guest can migrate with it.
pub fn partners_may_go(scene: &Scene<'_>, guest: Guest<'_>, target: &HostName) -> May {
    let mut all = Ok(());
    for partner in along(scene, guest, target) {
        match migratable(scene, partner) {
            Err(Not::Bound(obstacle)) => {
                let who = cause!("partner_stays", kind = partner.kind, partner = partner.vmid);
                return Err(Not::yet(format!("{who}, {}", obstacle.sentence)));
            }
            Err(unknown) => all = Err(unknown),
            Ok(_) => {}
        }
    }
    all
}
