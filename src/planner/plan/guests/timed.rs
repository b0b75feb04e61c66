//! Shuts down the guests that a policy wants down now, in PVE's reverse start order. In an outage
//! these include the guests that would stop with a host which cannot be powered off.

use std::collections::BTreeSet;

use spot_messages::BlockCode;
use spot_model::request::Move;
use spot_model::{HostName, Vmid};

use super::stopping::{StopTurn, hibernation, shutdown};
use crate::plan::constraints::inhibit::inhibitors;
use crate::plan::constraints::migratable::{facts, unread};
use crate::plan::constraints::needed::{Interruption, is_being_stopped};
use crate::plan::constraints::shutdown::may_shut_down;
use crate::plan::context::{PlanContext, StageOutput};
use crate::plan::placement::capacity::Reservations;
use crate::plan::placement::evacuation::{Departure, departures};
use crate::reasons::outage::{self, Outage};
use crate::reasons::{Blocker, Guest, timed};

/// The shutdowns, and the guests that no other stage touches meanwhile.
pub fn stop(ctx: &PlanContext<'_>) -> (StageOutput, BTreeSet<Vmid>) {
    timed::edges(ctx).for_each(|at| _ = ctx.replan_if_future(at));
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
    let mut hibernating = BTreeSet::new();
    for host in ctx.policy.hosts().keys() {
        let Some(outage) = outage_of_held_host(ctx, host) else { continue };
        let (policy, condition) = (outage.policy, outage.condition);
        for (guest, hibernates) in dispensable_guests(ctx, host, outage) {
            hibernating.extend(hibernates.then_some(guest.vmid));
            stopping.push((
                guest,
                format!("{condition} (policy {policy}), and {host} cannot be powered off"),
            ));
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
        let request = (in_turn && !ctx.ledger.has_request_for(guest.vmid)).then(|| {
            if hibernating.contains(&guest.vmid) {
                hibernation(*guest)
            } else {
                shutdown(ctx, *guest)
            }
        });
        let purpose = Move::Stop(guest.vmid, guest.host.clone());
        output.add(StageOutput::moving(purpose, because, request.into_iter().collect()));
    }
    (output, stopping.into_iter().map(|(guest, _)| guest.vmid).collect())
}

/// The outage for which `host` would be off, if it has been reported to stay on all the same.
fn outage_of_held_host<'a>(ctx: &PlanContext<'a>, host: &HostName) -> Option<Outage<'a>> {
    let mut reported = ctx.ledger.blocked.keys().filter(|key| key.host.as_ref() == Some(host));
    let is_held = reported.any(|key| key.code == BlockCode::OutageHeld) && !ctx.wanted(host);
    outage::affecting(ctx, host, None).filter(|_| is_held && ctx.open_to_guests(host))
}

/// The guests that the power-off of `host` would stop, and whether it would hibernate them. None
/// stops while work goes on there, such as a backup, and what a person has started goes on.
fn dispensable_guests<'a>(
    ctx: &PlanContext<'a>,
    host: &HostName,
    outage: Outage<'_>,
) -> Vec<(Guest<'a>, bool)> {
    let began = ctx.ledger.conditions.counting(outage.condition).map(|record| record.since);
    let may_stop = |guest: Guest<'_>| {
        let started = guest.record.runs().filter(|_| guest.record.started_manually);
        guest.may_sleep_with_host()
            && guest.status.can_shut_down()
            && started.is_none_or(|run| Some(run.at) < began)
            && timed::down(ctx, guest).is_none()
            && may_shut_down(ctx, guest).is_ok()
    };
    let is_at_work = |settings| !inhibitors(ctx, host, settings, false).is_empty();
    if !ctx.guests_on(host).any(may_stop) || ctx.policy.host(host).is_none_or(is_at_work) {
        return Vec::new();
    }
    let mut fates = departures(ctx, &mut Reservations::in_flight(ctx), host);
    fates.retain(|(guest, _)| may_stop(*guest));
    let stops = fates.into_iter().filter_map(|(guest, fate)| match fate {
        Ok(Departure::Hibernate(_)) => Some((guest, true)),
        Ok(Departure::ShutDown(_)) => Some((guest, false)),
        Ok(_) | Err(_) => is_being_stopped(ctx, guest.vmid).then_some((guest, false)),
    });
    stops.collect()
}

/// Whether the configuration of a guest is being read.
fn awaits_configuration(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    facts(ctx, guest).is_none() && unread(ctx, guest) == Blocker::AwaitingData
}
