//! Preemptible guests: batch work on spare capacity.
//!
//! They start where a preferred host is on for another reason and has room: memory, and the PCI
//! cards that they need. When another guest needs the room they are asked to finish, by a shutdown
//! that takes as long as their own `startup: down=` says. A guest that ends by itself is done until
//! its host boots again.

use std::collections::BTreeMap;
use std::time::Duration;

use spot_messages::{BlockCode, reason};
use spot_model::{HostName, RunState, Vmid};

use super::start::{self, PendingStart};
use super::stopping::shutdown;
use crate::ledger::GuestState;
use crate::plan::constraints::pci_cards;
use crate::plan::constraints::shutdown::finishes;
use crate::plan::context::{PlanContext, PlannedMove, StageOutput};
use crate::plan::placement::capacity::{Candidate, Reservations, fit, free_bytes};
use crate::reasons::{Guest, outage, timed};

/// A guest that was asked to finish starts again after this time at the earliest.
const PAUSE: Duration = Duration::from_secs(900);

/// Whether a stopped preemptible guest may start, and where.
pub fn wanted<'a>(ctx: &PlanContext<'_>, guest: Guest<'a>) -> Option<PendingStart<'a>> {
    let rule = guest.rule.filter(|rule| rule.preemptible)?;
    let spare = |host: &&HostName| {
        !ctx.leaving(host)
            && ctx.open_to_guests(host)
            && ctx.lasts(host, Duration::ZERO)
            && outage::of(ctx, host, None).is_none()
    };
    if guest.status != RunState::Stopped
        || !rested(ctx, guest.vmid)
        || timed::down(ctx, guest).is_some()
    {
        return None;
    }
    // It does not start elsewhere while a better host is coming up.
    let host =
        rule.prefer.iter().find(|host| spare(host) || ctx.is_coming_up(host)).filter(spare)?;
    let fetch_to = (*host != guest.host).then(|| host.clone());
    Some(PendingStart { guest, asked: false, fetch_to })
}

/// Whether a guest may start again: since its host came up it has not ended by itself, and it was
/// not asked to finish recently.
fn rested(ctx: &PlanContext<'_>, vmid: Vmid) -> bool {
    ctx.ledger.since_boot(vmid).is_none_or(|last| match last.what {
        GuestState::Off => false,
        GuestState::Runs => true,
        GuestState::Stopped { .. } => !ctx.waits_until(last.at + PAUSE),
    })
}

/// Starts the guests for which there is room after all other guests have been placed.
pub fn start(
    ctx: &PlanContext<'_>,
    promised: &mut Reservations,
    waiting: Vec<PendingStart<'_>>,
) -> StageOutput {
    let mut part = StageOutput::default();
    if waiting.is_empty() {
        return part;
    }
    promised.keep_for_waiting(ctx);
    for one in waiting {
        let host = one.fetch_to.clone().unwrap_or_else(|| one.guest.host.clone());
        let candidate = Candidate::new(one.guest, vec![(host.clone(), 0)]);
        let known = pci_cards::known(ctx, one.guest.vmid, &host);
        if !known || fit(ctx, promised, &[candidate]).is_err() {
            continue;
        }
        part.add(match &one.fetch_to {
            Some(host) => start::fetch(ctx, promised, &one, host),
            None => start::start(ctx, promised, &host, vec![one]),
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
pub fn make_room(ctx: &PlanContext<'_>, moves: &mut [PlannedMove]) {
    if moves.iter().all(|planned| planned.requests.is_empty()) {
        return;
    }
    let promised = Reservations::in_flight(ctx);
    let mut taken: BTreeMap<HostName, u64> = BTreeMap::new();
    let mut stopping = ctx.in_flight_guests();
    for planned in moves {
        let mut stops = Vec::new();
        planned.requests.retain(|request| {
            let Some((vmid, host)) = request.guest_and_destination() else { return true };
            let Some(guest) = ctx.guest(vmid) else { return true };
            let mut batch = Vec::from_iter(ctx.running_on(host).filter(|it| finishes(ctx, *it)));
            let mut with_card = pci_cards::holders(ctx, vmid, host, std::iter::empty());
            with_card.retain(|holder| pci_cards::gives_way(ctx, *holder, guest));
            batch.retain(|one| with_card.iter().all(|holder| holder.vmid != one.vmid));
            if batch.is_empty() && with_card.is_empty() || guest.preemptible() {
                return true;
            }
            if !pci_cards::known(ctx, vmid, host) {
                return false;
            }
            let taken = taken.entry(host.clone()).or_default();
            *taken += ctx.memory(guest).unwrap_or(0);
            let free = free_bytes(ctx, &promised, host).unwrap_or(0);
            let missing = taken.saturating_sub(free);
            let free_cards = with_card.is_empty();
            let freed: u64 = with_card.iter().filter_map(|one| ctx.memory(*one)).sum();
            let stopped =
                with_card.into_iter().chain(enough(ctx, batch, missing.saturating_sub(freed)));
            let stopped = stopped.filter(|guest| stopping.insert(guest.vmid));
            stops.extend(stopped.map(|guest| shutdown(ctx, guest)));
            missing == 0 && free_cards
        });
        planned.requests.extend(stops);
    }
}

/// The smallest guest that frees enough; if none does, the largest first until it is enough.
fn enough<'a>(ctx: &PlanContext<'_>, batch: Vec<Guest<'a>>, mut missing: u64) -> Vec<Guest<'a>> {
    let memory = |guest: &Guest<'_>| ctx.memory(*guest).unwrap_or(0);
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
