//! Preemptible guests: batch work on spare capacity.
//!
//! They start where a preferred host is on for another reason and has room: memory, and the PCI
//! cards that they need. When another guest needs the room they are asked to finish, by a shutdown
//! that takes as long as their own `startup: down=` says. A guest that ends by itself is done until
//! its host boots again.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::plan::placement::capacity::{Candidate, Promised, fit, free_bytes};
use crate::plan::constraints::cards;
use crate::plan::scene::{PlannedMove, Scene, StageOutput};
use crate::plan::constraints::shutdown::finishes;
use super::start::{self, Waiting};
use super::stopping::shutdown;
use spot_model::{HostName, RunState, Vmid};
use crate::ledger::GuestState;
use crate::reasons::{Guest, outage, timed};
use spot_messages::{BlockCode, reason};

/// A guest that was asked to finish starts again after this time at the earliest.
const PAUSE: Duration = Duration::from_secs(900);

/// Whether a stopped preemptible guest may start, and where.
pub fn wanted<'a>(scene: &Scene<'_>, guest: Guest<'a>) -> Option<Waiting<'a>> {
    let rule = guest.rule.filter(|rule| rule.preemptible)?;
    let spare = |host: &&HostName| {
        !scene.leaving(host)
            && scene.open_to_guests(host)
            && scene.lasts(host, Duration::ZERO)
            && outage::of(scene, host, None).is_none()
    };
    if guest.status != RunState::Stopped
        || !rested(scene, guest.vmid)
        || timed::down(scene, guest).is_some()
    {
        return None;
    }
    // It does not start elsewhere while a better host is coming up.
    let host = rule.prefer.iter().find(|host| spare(host) || scene.coming(host)).filter(spare)?;
    let fetch_to = (*host != guest.host).then(|| host.clone());
    Some(Waiting { guest, asked: false, fetch_to })
}

/// Whether a guest may start again: since its host came up it has not ended by itself, and it was
/// not asked to finish recently.
fn rested(scene: &Scene<'_>, vmid: Vmid) -> bool {
    scene.ledger.since_boot(vmid).is_none_or(|last| match last.what {
        GuestState::Off => false,
        GuestState::Runs => true,
        GuestState::Stopped { .. } => !scene.before(last.at + PAUSE),
    })
}

/// Starts the guests for which there is room after all other guests have been placed.
pub fn start(scene: &Scene<'_>, promised: &mut Promised, waiting: Vec<Waiting<'_>>) -> StageOutput {
    let mut part = StageOutput::default();
    if waiting.is_empty() {
        return part;
    }
    promised.keep_for_waiting(scene);
    for one in waiting {
        let host = one.fetch_to.clone().unwrap_or_else(|| one.guest.host.clone());
        let candidate = Candidate::new(one.guest, vec![(host.clone(), 0)]);
        let known = cards::known(scene, one.guest.vmid, &host);
        if !known || fit(scene, promised, &[candidate]).is_err() {
            continue;
        }
        part.add(match &one.fetch_to {
            Some(host) => start::fetch(scene, promised, &one, host),
            None => start::start(scene, promised, &host, vec![one]),
        });
    }
    // Batch work that waits for room is normal, so it is not reported.
    part.blocked.retain(|blocked| blocked.code != BlockCode::GuestWaits || blocked.until.is_some());
    for planned in &mut part.moves {
        planned.because = reason!("preemptible");
    }
    part
}

/// Guests that give way to one that is about to arrive, with their memory or their card, are asked
/// to finish first.
pub fn make_room(scene: &Scene<'_>, moves: &mut [PlannedMove]) {
    if moves.iter().all(|planned| planned.requests.is_empty()) {
        return;
    }
    let promised = Promised::in_flight(scene);
    let mut taken: BTreeMap<HostName, u64> = BTreeMap::new();
    let mut stopping = scene.in_flight_guests();
    for planned in moves {
        let mut stops = Vec::new();
        planned.requests.retain(|request| {
            let Some((vmid, host)) = request.brings() else { return true };
            let Some(guest) = scene.guest(vmid) else { return true };
            let mut batch =
                Vec::from_iter(scene.running_on(host).filter(|it| finishes(scene, *it)));
            let mut with_card = cards::holders(scene, vmid, host, std::iter::empty());
            with_card.retain(|holder| cards::gives_way(scene, *holder, guest));
            batch.retain(|one| with_card.iter().all(|holder| holder.vmid != one.vmid));
            if batch.is_empty() && with_card.is_empty() || guest.preemptible() {
                return true;
            }
            if !cards::known(scene, vmid, host) {
                return false;
            }
            let taken = taken.entry(host.clone()).or_default();
            *taken += scene.memory(guest).unwrap_or(0);
            let free = free_bytes(scene, &promised, host).unwrap_or(0);
            let missing = taken.saturating_sub(free);
            let free_cards = with_card.is_empty();
            let freed: u64 = with_card.iter().filter_map(|one| scene.memory(*one)).sum();
            let stopped =
                with_card.into_iter().chain(enough(scene, batch, missing.saturating_sub(freed)));
            let stopped = stopped.filter(|guest| stopping.insert(guest.vmid));
            stops.extend(stopped.map(|guest| shutdown(scene, guest)));
            missing == 0 && free_cards
        });
        planned.requests.extend(stops);
    }
}

/// The smallest guest that frees enough; if none does, the largest first until it is enough.
fn enough<'a>(scene: &Scene<'_>, batch: Vec<Guest<'a>>, mut missing: u64) -> Vec<Guest<'a>> {
    let memory = |guest: &Guest<'_>| scene.memory(*guest).unwrap_or(0);
    let mut left = batch;
    left.sort_by_key(|one| (memory(one), one.vmid));
    let mut chosen = Vec::new();
    while missing > 0 && !left.is_empty() {
        let alone = left.iter().position(|one| memory(one) >= missing);
        let one = left.remove(alone.unwrap_or(left.len() - 1));
        missing = missing.saturating_sub(memory(&one));
        chosen.push(one);
    }
    chosen
}
