//! What the plan does differently for machines beside the cluster: what keeps one on, and which
//! guests wait for it.

use std::time::Duration;

use spot_model::{HostName, Question, Vmid};
use spot_policy::Inhibitor;

use super::needs::is_running;
use super::server_search;
use crate::facts::backups::backup_resume::jobs_of;
use crate::facts::input::graph::Kind;
use crate::facts::input::storage_servers::is_pbs;
use crate::facts::priority::outage;
use crate::facts::storages::served_by_guest;
use crate::facts::{Blocked, GuestPhase, PlanResult, blocked};
use crate::plan::context::PlanContext;
use crate::reasons::DesiredState;

/// How often the configuration of a guest is read that may need a storage whose server sleeps.
const CONFIGURATION_READ_EVERY: Duration = Duration::from_secs(1800);
/// A configuration that could not be read is asked for again sooner, because that may keep a server
/// on.
const FAILED_READ_REPEATED_AFTER: Duration = Duration::from_mins(5);

/// Whether a machine that nothing needs may be switched off, whatever runs on it.
pub fn may_go_off(ctx: &PlanContext<'_>, host: &HostName, desired: &DesiredState) -> PlanResult {
    let Some(machine) = ctx.seen.machines.get(host) else { return Ok(()) };
    let record = ctx.ledger.host(host);
    // On battery a machine goes off even if it may be in use, because it would soon lose power
    // anyway.
    let on_battery = outage::affecting(ctx, host, None).is_some()
        && outage::mains_fail(ctx.policy, ctx.ledger, ctx.seen, host);

    if !machine.stoppable {
        blocked!(MACHINES, "no_off", host).lasting()
    } else if let Some(block) = insufficient_token(ctx, host) {
        block.lasting()
    } else if ctx.may_be_in_use_unnoticed(host) && !on_battery && !desired.commanded_off(record) {
        blocked!(MACHINES, "unwatched", host).lasting()
    } else {
        Ok(())
    }
}

/// The block for a backup server whose token is not enough to power it off.
fn insufficient_token(ctx: &PlanContext<'_>, host: &HostName) -> Option<Blocked> {
    let denied = &ctx.seen.machines.get(host)?.denied;
    let waits_for_tasks = !ctx.policy.host(host)?.uninhibited.contains(&Inhibitor::Tasks);

    let why = denied.tasks.as_ref().filter(|_| waits_for_tasks).or(denied.shutdown.as_ref())?;
    Some(blocked!(MACHINES, "right_missing/machine", host, why))
}

/// Reports insufficient tokens before a power-off is due.
pub fn insufficient_tokens(ctx: &PlanContext<'_>) -> Vec<Blocked> {
    let may_sleep = ctx.seen.machines.keys().filter(|host| !ctx.is_always_on(host));
    may_sleep.filter_map(|host| insufficient_token(ctx, host)).collect()
}

/// Why a machine that is on will stay on when its present reasons have ended.
pub fn why_left_on(ctx: &PlanContext<'_>, host: &HostName) -> Option<Blocked> {
    if !ctx.seen.is_machine(host) || ctx.ledger.host(host).is_boot_undecided() {
        return None;
    }

    let afterwards = DesiredState { reasons: Vec::new(), ..ctx.desired_state(host)?.clone() };
    may_go_off(ctx, host, &afterwards).err()?.blocked().cloned()
}

/// A storage that `guest` needs, and whose machine is not on or whose hooks disable it, or a mount
/// of fstab whose server is not on. PVE may still report it as active, or not list it at all.
pub fn storage_asleep<'a>(ctx: &'a PlanContext<'_>, guest: Vmid) -> Option<&'a str> {
    let needed = &ctx.storages_of(ctx.guest(guest)?)?.for_start;
    let is_asleep = |machine: &HostName| {
        ctx.state(machine).is_known_not_to_serve() || ctx.ledger.host(machine).prepares_sleep()
    };

    ctx.links
        .all_served()
        .filter(|(server, storage)| {
            let is_mount = ctx.links.hosts_that_mount(&storage.name).next().is_some();
            !storage.is_enabled || ((ctx.seen.is_machine(server) || is_mount) && is_asleep(server))
        })
        .map(|(_, storage)| storage.name.as_str())
        .find(|name| needed.contains(name))
}

/// Asks for the configurations of the guests that may need a storage whose server sleeps.
pub fn ask(ctx: &PlanContext<'_>) {
    server_search::ask(ctx);

    let served_by_machines =
        ctx.seen.machines.keys().filter(|machine| ctx.may_sleep(machine)).flat_map(|machine| {
            let is_needed_anyway = move |host: &HostName| {
                let mut edges = ctx.graph.edges_into(machine);
                edges.any(|edge| {
                    edge.from == *host && matches!(edge.kind, Kind::Mount | Kind::Share)
                })
            };
            ctx.links
                .served_by(machine)
                .iter()
                .filter(move |storage| !is_needed_anyway(storage.host))
        });
    let served_by_absent_hosts = ctx
        .policy
        .hosts()
        .keys()
        .filter(|host| ctx.seen.is_absent(host) && !ctx.seen.is_machine(host))
        .flat_map(|host| ctx.links.served_by(host));
    let served_by_stopped_guests = ctx
        .guests()
        .filter(|guest| !is_running(ctx, *guest))
        .flat_map(|server| served_by_guest(ctx, server))
        .filter(|storage| !is_pbs(ctx.seen, &storage.name));
    let hosts = served_by_machines
        .chain(served_by_absent_hosts)
        .map(|storage| storage.host)
        .chain(served_by_stopped_guests.map(|storage| &storage.host));

    for host in hosts.filter(|host| ctx.seen.is_member(host)) {
        for guest in ctx.guests_on(host) {
            // PVE reports nothing about a stopped VM during its backup.
            if matches!(guest.phase, GuestPhase::StoppedInBackup | GuestPhase::Unconfirmed) {
                continue;
            }
            let question = Question::Guest(guest.vmid);
            if guest.phase.may_be_up() || ctx.asked_for(guest.vmid) || ctx.should_run(guest) {
                let has_failed = ctx.seen.gap(&question).is_some();
                let every =
                    if has_failed { FAILED_READ_REPEATED_AFTER } else { CONFIGURATION_READ_EVERY };
                ctx.ask_every(question, every);
            } else if jobs_of(ctx, guest).next().is_some() {
                // Its backup reads its disks, although it does not run.
                ctx.ask_every(question, server_search::GUESTS_READ_EVERY);
            }
        }
    }
}
