//! Shuts down the guests that a policy wants down now, in PVE's reverse start order.

use std::collections::BTreeSet;

use spot_model::Vmid;
use spot_model::request::Move;

use super::stopping::{StopTurn, shutdown};
use crate::plan::constraints::migratable::{facts, unread};
use crate::plan::constraints::needed::Interruption;
use crate::plan::constraints::shutdown::may_shut_down;
use crate::plan::context::{PlanContext, StageOutput};
use crate::reasons::{Blocker, Guest, timed};

/// The shutdowns, and the guests that no other stage touches meanwhile.
pub fn stop(ctx: &PlanContext<'_>) -> (StageOutput, BTreeSet<Vmid>) {
    timed::edges(ctx).for_each(|at| _ = ctx.waits_until(at));
    let mut output = StageOutput::default();
    let mut stopping: Vec<(Guest<'_>, String)> = Vec::new();
    for guest in ctx.guests().filter(|guest| guest.status.can_shut_down()) {
        let Some(because) = timed::down(ctx, guest) else { continue };
        if !ctx.state(&guest.host).serves() || ctx.left_alone(&guest.host) {
            continue;
        }
        match may_shut_down(ctx, guest) {
            Ok(()) => stopping.push((guest, because)),
            Err(blocker) => output.add(StageOutput::objections([&blocker])),
        }
    }
    // The configurations are needed first: they have the shutdown order and the timeouts. Counting
    // asks for all of them at once.
    let unread = stopping.iter().filter(|(guest, _)| awaits_configuration(ctx, *guest)).count();
    // A guest whose shutdown the safety check has refused does not delay the others.
    let refused: BTreeSet<Vmid> = ctx.ledger.refused().filter_map(|key| key.guest).collect();
    let in_line = stopping.iter().filter(|(guest, _)| !refused.contains(&guest.vmid));
    let in_line: Vec<Guest<'_>> = in_line.map(|(guest, _)| *guest).collect();
    let turn = StopTurn::among(ctx, &in_line, Interruption::Shutdown);
    for (guest, because) in &stopping {
        let in_turn = unread == 0 && turn.includes(ctx, guest.vmid);
        let request =
            (in_turn && !ctx.ledger.has_request_for(guest.vmid)).then(|| shutdown(ctx, *guest));
        let purpose = Move::Stop(guest.vmid, guest.host.clone());
        output.add(StageOutput::moving(purpose, because, request.into_iter().collect()));
    }
    (output, stopping.into_iter().map(|(guest, _)| guest.vmid).collect())
}

/// Whether the configuration of a guest is being read.
fn awaits_configuration(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    facts(ctx, guest).is_none() && unread(ctx, guest) == Blocker::AwaitingData
}
