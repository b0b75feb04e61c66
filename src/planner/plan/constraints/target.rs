//! What a guest needs to start on another host, beyond memory and storages: its architecture, its
//! bridges, its hook script and its machine version.
//!
//! PVE checks none of them before it moves a container or a stopped VM. What is not known is no
//! obstacle: the move goes on, and is undone if the guest does not start.

use std::time::Duration;

use spot_messages::{list, phrase};
use spot_model::request::{Migration, Request};
use spot_model::{Answer, Equipment, GuestConfiguration, HostName, Question};

use crate::facts::guests::obstacle::or_shut_down;
use crate::facts::{Blocked, Blocker, Guest, PlanResult, blocked};
use crate::ledger::AttemptKind;
use crate::plan::context::{PlanContext, PlannedMove};

/// A host that lacks a bridge or a machine version is asked this often whether it has it now.
const LACK_READ_EVERY: Duration = Duration::from_mins(30);

/// What keeps a guest from starting on each other host whose equipment is known, told of the first.
pub fn lacking_on_other_hosts(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<Blocked> {
    let facts = guest.facts(ctx.seen)?;
    let is_known = |host: &&HostName| !ctx.ledger.host(host).equipment.bridges.is_empty();
    let others = ctx.policy.hosts().keys().filter(|host| **host != guest.host).filter(is_known);
    let lack = |target: &HostName| {
        has_same_architecture(ctx, guest, target)
            .and_then(|()| has_bridges(ctx, guest, facts, Migration::Offline, target))
            .and_then(|()| has_hook_script(ctx, guest, facts, target))
            .err()?
            .blocked()
            .cloned()
    };

    others.map(lack).collect::<Option<Vec<_>>>()?.into_iter().next()
}

/// Whether both hosts have the same architecture.
pub fn has_same_architecture(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    target: &HostName,
) -> PlanResult {
    let own = ctx.ledger.host(&guest.host).equipment.architecture();
    let other = ctx.ledger.host(target).equipment.architecture();
    if own == other {
        return Ok(());
    }
    let obstacle = blocked!("obstacle/architecture", own, target, other).guest(guest.vmid);
    or_shut_down(guest, obstacle).intrinsic()
}

/// Whether `target` has the bridges of a guest's network cards.
pub fn has_bridges(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    facts: &GuestConfiguration,
    how: Migration,
    target: &HostName,
) -> PlanResult {
    let Equipment { bridges, bridges_without_vlans, .. } = &ctx.ledger.host(target).equipment;
    if bridges.is_empty() {
        // An empty list means that the bridges of `target` have not been read yet. A live migration
        // that lacks a bridge fails without harm, so it waits for them only after a failure, or if
        // the preview of a command would promise the move.
        let has_failed = guest.record.failures.contains_key(&AttemptKind::Guest);
        let source = ctx.ledger.host(&guest.host);
        let is_commanded = source.drained().is_some() || source.down_since().is_some();
        let must_be_sure = how != Migration::Live || has_failed || is_commanded;
        let matters = must_be_sure && !facts.bridges.is_empty();
        return if matters { await_first_report(ctx, target) } else { Ok(()) };
    }

    let obstacle = if let Some(bridge) = facts.bridges.difference(bridges).next() {
        blocked!("obstacle/bridge", bridge, target)
    } else if let Some(bridge) = facts.tagged_bridges.intersection(bridges_without_vlans).next() {
        blocked!("obstacle/vlan", bridge, target)
    } else {
        return Ok(());
    };

    read_report_if_older(ctx, target, max_age_of_lack(ctx, guest, target));
    or_shut_down(guest, obstacle.guest(guest.vmid)).intrinsic()
}

/// The greatest age of an answer which says that `target` lacks something. The answer must be newer
/// than the last boot of `target` and the last `spot down` for the host of the guest, because the
/// owner may have added what was missing before either.
fn max_age_of_lack(ctx: &PlanContext<'_>, guest: Guest<'_>, target: &HostName) -> Duration {
    let changed = ctx.ledger.host(target).ready.max(ctx.ledger.host(&guest.host).down_since());
    let since_change = changed.and_then(|at| ctx.now.duration_since(at).try_into().ok());
    since_change.unwrap_or(Duration::MAX).min(LACK_READ_EVERY)
}

/// Whether the QEMU of `target` can continue a running VM.
pub fn has_machine_version(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    facts: &GuestConfiguration,
    target: &HostName,
) -> PlanResult {
    let Some(machine) = &facts.machine else { return Ok(()) };
    let question = Question::QemuMachines(target.clone());
    let is_lacking = match ctx.seen.last_answer(&question) {
        Some(Answer::QemuMachines(machines)) if machines.contains(machine) => return Ok(()),
        answer => answer.is_some(),
    };

    let age = ctx.seen.age(&question);
    let is_outdated = age.is_none_or(|age| age > max_age_of_lack(ctx, guest, target));
    if is_outdated && ctx.open_to_guests(target) {
        // An update must be noticed even while no move is planned because of this obstacle.
        ctx.fresh().ask(question);
        if age.is_none() && ctx.is_for_a_request() {
            return Err(Blocker::AwaitingData);
        }
    }

    if !is_lacking {
        return Ok(());
    }
    or_shut_down(guest, blocked!("obstacle/machine", machine, target).guest(guest.vmid)).intrinsic()
}

/// Makes a request wait until the first report of `target` has been asked for, unless that host
/// cannot be asked.
fn await_first_report(ctx: &PlanContext<'_>, target: &HostName) -> PlanResult {
    let question = Question::Evidence(target.clone());
    let was_asked = report_age(ctx, target).is_some() || ctx.seen.age(&question).is_some();
    if was_asked || !ctx.is_for_a_request() || !can_report(ctx, target) {
        return Ok(());
    }
    ctx.ask(question);
    Err(Blocker::AwaitingData)
}

/// Asks for the report of a host, which shows its equipment, unless one was asked for lately.
pub(super) fn read_report_if_older(ctx: &PlanContext<'_>, host: &HostName, max_age: Duration) {
    if can_report(ctx, host) && report_age(ctx, host).is_none_or(|age| age > max_age) {
        ctx.ask_every(Question::Evidence(host.clone()), max_age);
    }
}

fn report_age(ctx: &PlanContext<'_>, host: &HostName) -> Option<Duration> {
    Some(ctx.seen.turn_began.since(ctx.seen.equipment.get(host)?.reported?))
}

fn can_report(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    ctx.open_to_guests(host) && ctx.seen.hosts.get(host).is_some_and(|seen| seen.has_url)
}

/// Whether `target` has the guest's hook script.
pub fn has_hook_script(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    facts: &GuestConfiguration,
    target: &HostName,
) -> PlanResult {
    let Some(script) = facts.hook_script.as_ref().filter(|script| !script.is_on.is_empty()) else {
        return Ok(());
    };

    let read_at = ctx.seen.answers.get(&Question::Guest(guest.vmid)).map(|read| read.asked.civil);
    let read_while_off = ctx.open_to_guests(target) && read_at < ctx.ledger.host(target).ready;
    if read_while_off && ctx.is_for_a_request() {
        ctx.ask_for_configuration(guest.vmid);
        return Err(Blocker::AwaitingData);
    }

    if script.is_on.get(target) == Some(&false) {
        let volume = &script.volume;
        return blocked!("obstacle/hook_script", guest = guest.vmid, volume, target).intrinsic();
    }
    Ok(())
}

/// Adds a note to each planned migration of a container with optional mounts, which may be missing
/// on the target.
pub fn name_optional_mounts(ctx: &PlanContext<'_>, moves: &mut [PlannedMove]) {
    for planned in moves {
        for request in &planned.requests {
            let Request::Migrate { guest, to, .. } = request else { continue };
            let facts = ctx.seen.guest_facts(*guest);
            if let Some(facts) = facts.filter(|facts| !facts.optional_mounts.is_empty()) {
                let mounts = list(&facts.optional_mounts);
                let note = phrase!(CAUSES, "without_mounts", guest, mounts, to);
                planned.because = format!("{}; {note}", planned.because);
            }
        }
    }
}
