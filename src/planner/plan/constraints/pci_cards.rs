//! PCI cards, which only one running guest can have. A resource mapping may hold several.

use std::collections::BTreeSet;

use spot_model::{GuestConfiguration, HostName, ObservedTask, REPORTED_WITHIN, TaskKind, Vmid};

use super::inhibit::{DrainPhase, inhibitors};
use super::known::is_configuration_read;
use super::shutdown::{is_stoppable_batch_work, may_shut_down};
use crate::facts::Guest;
use crate::facts::guests::pci_mappings;
use crate::facts::usage::waits::may_be_waited_for;
use crate::ledger::{AttemptKind, GuestState, StopCause};
use crate::plan::context::PlanContext;
use crate::reasons::{GuestScope, Reason};

/// The guests on `host`, running or among those `coming`, that have a card which `vmid` needs.
/// Of the users of a mapping, only as many are returned as would have to stop. Where a
/// configuration is unknown, PVE decides.
pub fn holders<'a>(
    ctx: &PlanContext<'a>,
    vmid: Vmid,
    host: &HostName,
    coming: impl Iterator<Item = Vmid>,
) -> Vec<Guest<'a>> {
    let Some(wanting) = facts_if_it_has_cards(ctx, vmid) else { return Vec::new() };
    let Some(guest) = ctx.guest(vmid) else { return Vec::new() };

    let others: BTreeSet<Vmid> = occupants(ctx, host).chain(coming).collect();
    let (mut holders, mut rest): (Vec<_>, Vec<_>) = others
        .into_iter()
        .filter(|other| *other != vmid)
        .filter_map(|other| ctx.guest(other).zip(facts_if_it_has_cards(ctx, other)))
        .partition(|(_, facts)| facts.shares_card(wanting));

    for (name, mapping) in &wanting.mappings {
        let devices = pci_mappings::device_count(ctx.ledger, host, name, mapping);
        let taken_by =
            |facts: &GuestConfiguration| facts.mappings.get(name).map_or(0, |used| used.takes);

        let users = rest.iter().filter(|(_, facts)| taken_by(facts) > 0).map(|(user, _)| user.vmid);
        if mapping.devices.is_empty() && went_down_beside(guest, users) {
            continue;
        }

        while mapping.takes + rest.iter().map(|(_, facts)| taken_by(facts)).sum::<u32>() > devices {
            let first_to_stop = rest
                .iter()
                .enumerate()
                .filter(|(_, (_, facts))| taken_by(facts) > 0)
                .min_by_key(|(_, (user, _))| !gives_way(ctx, *user, guest));
            let Some((index, _)) = first_to_stop else { break };
            holders.push(rest.remove(index));
        }
    }

    holders.into_iter().map(|(holder, _)| holder).collect()
}

/// Whether `guest` ran beside all these `users` until its host went down, and no start has failed
/// since. Without a drain their devices may never have been counted, so PVE decides.
fn went_down_beside(guest: Guest<'_>, mut users: impl Iterator<Item = Vmid>) -> bool {
    let state = guest.record.last.as_ref().map(|last| &last.what);
    let Some(GuestState::Stopped { how: StopCause::WithHost, beside }) = state else {
        return false;
    };

    !guest.record.failures.contains_key(&AttemptKind::Guest)
        && users.all(|user| beside.contains(&user))
}

/// Whether `holder` stops so that `guest` gets its card: it is batch work, or it would be shut down
/// now anyway if its host were not on for `guest`.
pub fn gives_way(ctx: &PlanContext<'_>, holder: Guest<'_>, guest: Guest<'_>) -> bool {
    !guest.preemptible()
        && (is_stoppable_batch_work(ctx, holder) || would_be_shut_down(ctx, holder, guest))
}

/// Whether `holder` would be shut down now if its host were not on for `guest`.
fn would_be_shut_down(ctx: &PlanContext<'_>, holder: Guest<'_>, guest: Guest<'_>) -> bool {
    let host = &holder.host;
    let has_no_inhibitor =
        |settings| inhibitors(ctx, host, settings, DrainPhase::Pending).is_empty();
    ctx.reasons(host).iter().any(|reason| reason.guests == GuestScope::Only(guest.vmid))
        && holder.status.can_shut_down()
        && is_host_on_only_for_others(ctx, holder)
        && may_shut_down(ctx, holder).is_ok()
        && ctx.policy.host(host).is_some_and(has_no_inhibitor)
}

/// Whether the host of a guest is on only for other single guests, and its rule lets it stop now.
pub fn is_host_on_only_for_others(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let reasons = ctx.reasons(&guest.host);
    let is_for_another_guest =
        |reason: &Reason| matches!(reason.guests, GuestScope::Only(other) if other != guest.vmid);
    let may_stop = guest.may_be_shut_down() && !guest.has_schedule();
    may_stop
        && !may_be_waited_for(ctx, guest)
        && !reasons.is_empty()
        && reasons.iter().all(is_for_another_guest)
}

/// Whether it is known who has the cards that `vmid` needs on `host`; if not, that is asked for.
pub fn are_holders_known(ctx: &PlanContext<'_>, vmid: Vmid, host: &HostName) -> bool {
    if facts_if_it_has_cards(ctx, vmid).is_none() {
        return true;
    }

    // The loop does not end early, so that all missing configurations are asked for at once.
    let mut are_all_read = true;
    for other in occupants(ctx, host) {
        are_all_read &= is_configuration_read(ctx, other, host);
    }
    are_all_read
}

fn facts_if_it_has_cards<'a>(ctx: &PlanContext<'a>, vmid: Vmid) -> Option<&'a GuestConfiguration> {
    ctx.seen.guest_facts(vmid).filter(|facts| facts.has_cards())
}

/// The guests that run on `host`, or that anybody is starting or stopping there. A guest has its
/// card from the first moment of its start to the last of its stop, whatever PVE's report shows.
fn occupants(ctx: &PlanContext<'_>, host: &HostName) -> impl Iterator<Item = Vmid> {
    let with_task = ctx
        .seen
        .tasks
        .iter()
        .filter(|task| task.host == *host && task_holds_cards(ctx, task))
        .filter_map(|task| task.guest);
    let occupants: BTreeSet<_> = ctx
        .occupying(host)
        .map(|guest| guest.vmid)
        .chain(ctx.guests_starting_on(host))
        .chain(with_task)
        .collect();
    occupants.into_iter()
}

/// Whether the guest of a task has its cards, although PVE may report it as stopped.
fn task_holds_cards(ctx: &PlanContext<'_>, task: &ObservedTask) -> bool {
    let Some(ended) = task.ended_at else {
        return matches!(task.kind, TaskKind::Start | TaskKind::Stop | TaskKind::Hibernate);
    };
    task.kind == TaskKind::Start
        && task.succeeded() == Some(true)
        && ctx.set_timer(ended + REPORTED_WITHIN).is_running()
}
