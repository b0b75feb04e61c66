//! Whether and how a guest can migrate: its obstacles, each with its cause and remedy, and the
//! storages and replicas that a target needs.
//!
//! PVE accepts most migrations that cannot work and fails them in the task. So everything known
//! beforehand is checked here: the guest's configuration, PVE's precondition call and the observed
//! storages. PVE checks again.

use std::time::Duration;

use spot_messages::phrase;
use spot_model::request::Migration;
use spot_model::{
    Answer, GuestConfiguration, GuestKind, HaMoveBack, HaStatus, HostName, Observation, Question,
    REPORTED_WITHIN, RunState, StampedAnswer, Vmid,
};
use spot_policy::{Qnetd, Serves};

use super::harm::harm_allows_move;
use super::processor;
use super::replication::poll_during_replication;
use super::rules::{asked_since, guest_waits_block};
use super::target::{has_bridges, has_hook_script, has_machine_version, has_same_architecture};
use crate::facts::guests::obstacle::{may_restart, migration_method, needs_replica, or_shut_down};
use crate::facts::{Blocked, Blocker, Guest, PlanResult, blocked};
use crate::ledger::{AttemptKind, CountQDevice};
use crate::plan::context::PlanContext;

/// A guest's configuration is valid for planning up to this age. (PVE checks again.)
const FACTS_VALID_FOR: Duration = Duration::from_secs(300);
/// From this age on a guest's configuration is read again, so that a plan never has to wait for an
/// expired answer.
const FACTS_RENEWED_AFTER: Duration = Duration::from_secs(200);
/// The configuration of a container that stays anyway is read this often, for its other obstacles.
const FACTS_OF_STAYING_GUEST_EVERY: Duration = Duration::from_hours(3);

/// How a guest can leave its host, given its configuration and its rule, and whether its local
/// disks are copied along.
pub fn migratable(ctx: &PlanContext<'_>, guest: Guest<'_>) -> PlanResult<(Migration, bool)> {
    let runs = !guest.phase.is_stopped();
    if runs && guest.kind == GuestKind::Ct {
        device_allows_stop(ctx, guest.vmid, None)?;
    }

    // A container that may not restart stays whatever its configuration says, so nothing waits
    // for that.
    if may_restart(guest, runs).is_err() {
        read_configuration_for_remedy(ctx, guest);
        let unknown = GuestConfiguration::default();
        return migration_method(ctx.seen, guest, runs, guest.facts(ctx.seen).unwrap_or(&unknown));
    }

    let facts = configuration(ctx, guest).ok_or(Blocker::AwaitingData)?;
    migration_method(ctx.seen, guest, runs, facts)
}

/// Reads the configuration of a container that stays in any case now and then, because its remedy
/// also names the other obstacles in that configuration. A read that failed is repeated sooner.
fn read_configuration_for_remedy(ctx: &PlanContext<'_>, guest: Guest<'_>) {
    if guest.lock.is_some() || !ctx.seen.is_member(&guest.host) {
        return;
    }

    let question = Question::Guest(guest.vmid);
    let has_failed = ctx.seen.gap(&question).is_some();
    let every = if has_failed { FACTS_VALID_FOR } else { FACTS_OF_STAYING_GUEST_EVERY };
    ctx.ask_every(question, every);
}

/// Refuses to stop a guest that the policy names as the QDevice's server, or that might be that
/// server while the remaining hosts need the QDevice's votes. `leaving` is the host to be powered
/// off, if any.
pub fn device_allows_stop(
    ctx: &PlanContext<'_>,
    guest: Vmid,
    leaving: Option<&HostName>,
) -> PlanResult {
    let qnetd = ctx.policy.quorum().qnetd;
    if matches!(qnetd, Some(Qnetd::Guest(server)) if server == guest) {
        return blocked!("obstacle/qnetd").guest(guest).intrinsic();
    }

    // If the policy does not say where the QDevice's server runs, it may be in any guest.
    if qnetd.is_none()
        && let Some(device) = ctx.ledger.device
        && device.is_voting
        && !a_host_serves_qnetd(ctx)
        && device_votes_are_needed(ctx, device.votes, leaving)
    {
        return blocked!("obstacle/qnetd_maybe").guest(guest).intrinsic();
    }
    Ok(())
}

fn a_host_serves_qnetd(ctx: &PlanContext<'_>) -> bool {
    ctx.policy.hosts().values().any(|host| host.serves.contains(&Serves::Qnetd))
}

/// Whether the hosts that remain without `leaving` have no quorum without the QDevice's `votes`.
fn device_votes_are_needed(ctx: &PlanContext<'_>, votes: u32, leaving: Option<&HostName>) -> bool {
    let mut remaining = &ctx.seen.members() - &ctx.ledger.stopping();
    remaining.retain(|host| Some(host) != leaving);
    let count = ctx.ledger.vote_count(&remaining, CountQDevice::IfVoting);
    count.is_some_and(|count| count.present.saturating_sub(votes) < count.needed)
}

/// Whether a guest may go to `target`, judged by its configuration and the storages there. (A
/// target that is off is never tried: PVE accepts that migration and fails it later.)
fn storages_allow(
    seen: &Observation,
    guest: Guest<'_>,
    facts: &GuestConfiguration,
    target: &HostName,
) -> PlanResult {
    if let Some(why) = facts.barred.get(target) {
        return Err(Blocker::lasting(format!(
            "PVE does not allow its migration to {target}: {why}"
        )));
    }
    if facts.allowed.as_ref().is_some_and(|allowed| !allowed.contains(target)) {
        return Err(Blocker::lasting(format!("PVE does not allow its migration to {target}")));
    }
    if needs_replica(guest, facts) && !facts.replicated_to.contains(target) {
        return Err(Blocker::lasting(format!("its disks are not replicated to {target}")));
    }

    // PVE's precondition call ignores a container's storages, and whether a storage is active.
    for name in &facts.storages {
        let mut listed = seen.storages.iter().filter(|storage| storage.name == *name).peekable();
        if listed.peek().is_none() {
            continue;
        }
        match listed.find(|storage| storage.host == *target) {
            None => {
                return Err(Blocker::lasting(format!(
                    "{target} has no storage {name}, or it is disabled there"
                )));
            }
            Some(storage) if !seen.is_active(storage) => {
                return Err(Blocker::temporary(phrase!(CAUSES, "storage_inactive", name, target)));
            }
            Some(_) => {}
        }
    }
    Ok(())
}

/// The maximum age of the HA manager's view, and the age at which it is read again.
const HA_STATUS_VALID_FOR: Duration = Duration::from_secs(60);
const HA_STATUS_RENEWED_AFTER: Duration = Duration::from_secs(20);

/// The HA manager's view. The HA manager silently drops a request to move a guest to a host that it
/// does not see online, so its view is checked first.
fn ha_manager_status<'a>(ctx: &PlanContext<'a>) -> PlanResult<&'a HaStatus> {
    let question = Question::HaStatus;
    if ctx.seen.answer(&question, HA_STATUS_RENEWED_AFTER).is_none() {
        ctx.ask(question.clone());
    }

    let max_age = ctx.max_answer_age(HA_STATUS_VALID_FOR);
    let last_read = ctx.seen.answers.get(&question);
    match last_read.filter(|read| ctx.seen.turn_began.since(read.asked) <= max_age) {
        Some(StampedAnswer { answer: Ok(Answer::HaStatus(status)), .. }) => Ok(status),
        Some(StampedAnswer { answer: Err(gap), .. }) => Err(Blocker::temporary(gap.to_string())),
        Some(_) | None => Err(Blocker::AwaitingData),
    }
}

/// Whether the HA manager would leave a guest on `target`.
fn ha_leaves_it_there(
    ctx: &PlanContext<'_>,
    status: &HaStatus,
    guest: Guest<'_>,
    target: &HostName,
) -> PlanResult {
    if let Some(mode) = status.disarmed_mode() {
        return blocked!("obstacle/disarmed", mode).guest(guest.vmid).intrinsic();
    }
    status
        .moved_back_by_ha(guest.kind, guest.vmid, target)
        .map_or(Ok(()), |back| moved_back_obstacle(ctx.seen, guest.vmid, &back).intrinsic())
}

/// The obstacle of a guest that the HA manager would move away again.
fn moved_back_obstacle(seen: &Observation, vmid: Vmid, back: &HaMoveBack) -> Blocked {
    let name = &back.place.name;
    let not_to = &back.not_to;
    if let Some(word) = &back.place.unknown {
        return blocked!("obstacle/unknown_rule", guest = vmid, name, word);
    }

    let by_group = back.place.by_group;
    let by = if by_group { "group" } else { "rule" };
    let node = seen.node(not_to);
    let mend = match back.to {
        Some(_) if by_group => phrase!(CAUSES, "remedy/group_failback", name),
        Some(_) => phrase!(CAUSES, "remedy/failback", vmid),
        None if by_group => phrase!(CAUSES, "remedy/group_nodes", not_to = node, name),
        None if back.place.avoids => phrase!(CAUSES, "remedy/rule_avoids", not_to = node, name),
        None => phrase!(CAUSES, "remedy/rule_nodes", not_to = node, name),
    };

    let obstacle = match &back.to {
        Some(to) => blocked!("obstacle/taken_back", not_to, to, by, name, mend),
        None => blocked!("obstacle/kept_away", not_to, by, name, mend),
    };
    obstacle.guest(vmid)
}

/// Whether the HA manager can move a guest to `target` now.
fn ha_sees_target(status: &HaStatus, target: &HostName) -> PlanResult {
    if status.ignores() {
        return Ok(());
    }
    match status.hosts.get(target).map(String::as_str) {
        Some("online") => Ok(()),
        Some("maintenance") => {
            Err(Blocker::temporary(format!("{target} is in the HA manager's maintenance mode")))
        }
        Some(_) | None => {
            Err(Blocker::temporary(format!("the HA manager does not see {target} online yet")))
        }
    }
}

/// Whether the HA manager, the guest itself and its target allow that it goes there now.
pub fn may_go(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    how: Migration,
    target: &HostName,
) -> PlanResult {
    if guest.ha.is_none() {
        return target_allows(ctx, guest, how, target);
    }

    let status = ha_manager_status(ctx)?;
    ha_leaves_it_there(ctx, status, guest, target)?;
    target_allows(ctx, guest, how, target)?;
    ha_sees_target(status, target)
}

/// The lasting obstacle that keeps a guest from migrating to `target`, as far as known.
pub fn never_goes(ctx: &PlanContext<'_>, guest: Guest<'_>, target: &HostName) -> Option<Blocker> {
    harm_allows_move(ctx, guest, target)
        .and_then(|()| migratable(ctx, guest))
        .and_then(|(how, _)| may_go(ctx, guest, how, target))
        .err()
        .filter(Blocker::is_lasting)
}

/// What is known to keep a guest from one of the hosts that its rule prefers, although it could
/// migrate to others.
pub fn unfit_preferred_hosts(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Vec<Blocker> {
    if guest.pinned() || migratable(ctx, guest).is_err() {
        return Vec::new();
    }
    guest
        .rule
        .into_iter()
        .flat_map(|rule| &rule.prefer)
        .filter(|host| **host != guest.host)
        .filter_map(|host| never_goes(ctx, guest, host))
        .collect()
}

/// Whether no lasting obstacle is known that keeps a guest from migrating to `target`.
pub fn may_ever_go(ctx: &PlanContext<'_>, guest: Guest<'_>, target: &HostName) -> bool {
    !guest.pinned() && never_goes(ctx, guest, target).is_none()
}

/// [`may_go`] without the HA manager. An unknown configuration counts as no obstacle; for a live
/// migration the processors are compared too.
fn target_allows(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    how: Migration,
    target: &HostName,
) -> PlanResult {
    let vmid = guest.vmid;
    has_same_architecture(ctx, guest, target)?;
    may_arrive(ctx, vmid, how, target)?;
    has_enough_processors(ctx, guest, target)?;

    let answer = ctx.seen.answer(&Question::Guest(vmid), ctx.max_answer_age(FACTS_VALID_FOR));
    let Some(Answer::Guest(facts)) = answer else {
        return Ok(());
    };
    if facts.replicating {
        ctx.ask_for_configuration(vmid);
        poll_during_replication(ctx);
        return blocked!("guest_waits/replicating").temporary();
    }

    storages_allow(ctx.seen, guest, facts, target)?;
    has_bridges(ctx, guest, facts, how, target)?;
    has_hook_script(ctx, guest, facts, target)?;
    if how != Migration::Live {
        return Ok(());
    }

    // PVE migrates a replicated VM live only to its replication targets.
    if !facts.replication_targets.is_empty() && !facts.replication_targets.contains(target) {
        return Err(Blocker::lasting(format!("it is running and not replicated to {target}")));
    }
    processor_allows(ctx, guest, facts, target)?;
    has_machine_version(ctx, guest, facts, target)
}

/// PVE starts no VM with more processors than its host has, and a live migration starts it there
/// (`MAX 4 vcpus allowed per VM on this node`).
fn has_enough_processors(ctx: &PlanContext<'_>, guest: Guest<'_>, target: &HostName) -> PlanResult {
    let configured = guest.facts(ctx.seen).and_then(|facts| facts.processors);
    if let Some(needs) = configured.or(guest.cpu.map(|cpu| cpu.cores))
        && let Some(has) = ctx.seen.hosts.get(target).and_then(|host| Some(host.cpu?.cores))
        && guest.kind == GuestKind::Vm
        && needs > has
    {
        return Err(Blocker::lasting(format!(
            "{target} has {has} processors, and it needs {needs}"
        )));
    }
    Ok(())
}

/// After a VM has died in its live migration to a host, no other is sent there for a while unless a
/// person asks for it: the cause (another QEMU or kernel) is likely still there.
pub fn may_arrive(
    ctx: &PlanContext<'_>,
    vmid: Vmid,
    how: Migration,
    target: &HostName,
) -> PlanResult {
    if how == Migration::Live
        && let Some(failure) = ctx.ledger.host(target).failure(AttemptKind::Arrival)
        && !asked_since(ctx, vmid, failure.at)
        && ctx.set_timer(failure.until(AttemptKind::Arrival)).is_running()
    {
        return Err(Blocker::temporary(format!(
            "a VM stopped after its last live migration to {target} (try `qm migrate {vmid} \
             {} --online`)",
            ctx.seen.node(target)
        )));
    }
    Ok(())
}

/// Whether a running VM can continue on the processor of `target`. If one of the two is unknown, it
/// is asked for and the guest waits.
fn processor_allows(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    facts: &GuestConfiguration,
    target: &HostName,
) -> PlanResult {
    if !processor::depends_on_processor(facts) {
        return Ok(());
    }

    let here = &guest.host;
    let processor_of = |host: &HostName| ctx.ledger.host(host).processor.as_ref();
    let (Some(from), Some(to)) = (processor_of(here), processor_of(target)) else {
        let unseen = if processor_of(here).is_none() { here } else { target };
        ctx.ask(Question::Readiness(unseen.clone()));
        return Err(Blocker::temporary(format!("the processor of {unseen} is not known yet")));
    };

    let Some(processor) = processor::incompatibility(facts, from, to, target) else {
        return Ok(());
    };
    or_shut_down(guest, blocked!("obstacle/processor", guest = guest.vmid, processor)).intrinsic()
}

/// Why the configuration of a guest is not known: it is being read, or could not be.
pub fn why_configuration_unknown(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Blocker {
    ctx.seen.gap(&Question::Guest(guest.vmid)).map_or(Blocker::AwaitingData, |why| {
        Blocker::Temporary(guest_waits_block(guest.vmid, &guest.host, why))
    })
}

/// A guest's configuration, if known; if it is missing or old, it is asked for.
pub fn configuration<'a>(
    ctx: &PlanContext<'a>,
    guest: Guest<'_>,
) -> Option<&'a GuestConfiguration> {
    let question = Question::Guest(guest.vmid);
    if ctx.seen.answer(&question, FACTS_RENEWED_AFTER).is_none() {
        ctx.ask_for_configuration(guest.vmid);
    }

    let seen: &'a Observation = ctx.seen;
    let Some(Answer::Guest(facts)) = seen.answer(&question, ctx.max_answer_age(FACTS_VALID_FOR))
    else {
        return None;
    };

    let was_read_on_its_host = facts.on.as_ref().is_none_or(|on| *on == guest.host);
    let lacks_precondition = facts.was_locked && guest.lock.is_none() && ctx.is_for_a_request();
    if !was_read_on_its_host || lacks_precondition || has_started_since_last_read(ctx, guest) {
        ctx.ask_for_configuration(guest.vmid);
        return None;
    }
    Some(facts)
}

/// Whether a guest has started since its configuration was read. Pending changes take effect at a
/// start, so that answer may be outdated.
pub fn has_started_since_last_read(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let Some(age) = ctx.seen.age(&Question::Guest(guest.vmid)) else { return false };
    let Some(uptime) = guest.uptime_seconds else { return false };
    guest.status == RunState::Running
        && age > ctx.max_answer_age(Duration::from_secs(uptime) + REPORTED_WITHIN)
}
