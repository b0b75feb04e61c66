//! Shuts down the guests that a policy wants down now, in PVE's reverse start order.

use std::collections::BTreeSet;

use spot_model::Vmid;
use spot_model::request::Move;

use super::stopping::{shutdown, startup_order};
use crate::plan::constraints::migratable::{facts, unread};
use crate::plan::constraints::shutdown::may_shut_down;
use crate::plan::context::{PlanContext, StageOutput};
use crate::reasons::{Blocker, Guest, timed};

/// The shutdowns, and the guests that no other stage touches meanwhile.
pub fn stop(ctx: &PlanContext<'_>) -> (StageOutput, BTreeSet<Vmid>) {
    timed::edges(ctx).for_each(|at| _ = ctx.waits_until(at));
    let mut part = StageOutput::default();
    let mut going: Vec<(Guest<'_>, String)> = Vec::new();
    for guest in ctx.guests().filter(|guest| guest.status.can_shut_down()) {
        let Some(why) = timed::down(ctx, guest) else { continue };
        if !ctx.state(&guest.host).serves() || ctx.left_alone(&guest.host) {
            continue;
        }
        match may_shut_down(ctx, guest) {
            Ok(()) => going.push((guest, why)),
            Err(not) => part.add(StageOutput::objections([&not])),
        }
    }
    // The configurations are needed first: they have the shutdown order and the timeouts.
    let asked = |(guest, _): &&(Guest<'_>, String)| {
        facts(ctx, *guest).is_none() && unread(ctx, *guest) == Blocker::AwaitingData
    };
    let read = going.iter().filter(asked).count() == 0;
    // A guest whose shutdown the safety check has refused does not delay the others.
    let refused: BTreeSet<Vmid> = ctx.ledger.refused().filter_map(|key| key.guest).collect();
    let next = going.iter().filter(|(guest, _)| !refused.contains(&guest.vmid));
    let turn = next.map(|(guest, _)| startup_order(ctx, guest.vmid)).max();
    for (guest, why) in &going {
        let begins = read && turn <= Some(startup_order(ctx, guest.vmid));
        let request =
            (begins && !ctx.ledger.has_request_for(guest.vmid)).then(|| shutdown(ctx, *guest));
        let purpose = Move::Stop(guest.vmid, guest.host.clone());
        part.add(StageOutput::moving(purpose, why, request.into_iter().collect()));
    }
    (part, going.into_iter().map(|(guest, _)| guest.vmid).collect())
}
