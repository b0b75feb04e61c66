//! What the plan does differently for machines beside the cluster: what keeps one on, and which
//! hosts wait for it.

use std::time::Duration;

use spot_model::{HostName, Question, Vmid};

use super::needed::holds_disks;
use super::needs::is_running;
use crate::ledger::AttemptKind;
use crate::plan::context::PlanContext;
use crate::plan::state::HostState;
use crate::reasons::storage::{is_mounted, served, served_by_guest, servers};
use crate::reasons::{DesiredState, PlanResult, Urgency, blocked, outage};

/// How old the configuration of a guest may be that could need a sleeping storage.
const CONFIGURATION_FOR: Duration = Duration::from_secs(1800);
/// The same while the guest that serves the storage runs: until it is to stop, only the status
/// shows who needs it.
const USERS_READ_EVERY: Duration = Duration::from_hours(3);

/// Whether a machine that nothing needs may be switched off, whatever runs on it.
pub fn may_go_off(ctx: &PlanContext<'_>, host: &HostName, desired: &DesiredState) -> PlanResult {
    let Some(machine) = ctx.seen.machines.get(host) else { return Ok(()) };
    let record = ctx.ledger.host(host);
    // The battery would cut it off, whoever uses it.
    let on_battery = outage::affecting(ctx, host, None).is_some()
        && outage::mains_fail(ctx.policy, ctx.ledger, ctx.seen, host);
    if !machine.stoppable {
        blocked!(MACHINES, "no_off", host).lasting()
    } else if ctx.may_be_in_use_unnoticed(host) && !on_battery && !desired.commanded_off(record) {
        blocked!(MACHINES, "unwatched", host).lasting()
    } else {
        Ok(())
    }
}

/// A host is woken after the machines that serve its storages, because PVE starts its guests as it
/// boots. It does not wait for one that fails to wake, nor when the cluster needs its votes.
pub fn storage_first(ctx: &PlanContext<'_>, host: &HostName, desired: &DesiredState) -> PlanResult {
    let vital = desired.reasons.iter().any(|one| one.source.urgency() == Urgency::Vital);
    let awaited = |machine: &&HostName| {
        ctx.being_woken.contains(*machine)
            && ctx.ledger.host(machine).failure(AttemptKind::Wake).is_none()
    };
    let Some(machine) = servers(ctx, host).find(awaited).filter(|_| !vital) else {
        return Ok(());
    };
    let wake = ctx.ledger.waking(machine);
    let began = wake.map(|wake| wake.ways.last().map_or(wake.since, |tried| tried.since));
    let until = began.zip(ctx.policy.host(machine)).map(|(at, it)| at + it.boot_within);
    blocked!(MACHINES, "busy/storage", host, machine).until(until).temporary()
}

/// A storage that `guest` needs while its machine does not serve. PVE's report of it may be older.
pub fn storage_asleep<'a>(ctx: &'a PlanContext<'_>, guest: Vmid) -> Option<&'a str> {
    let needed = &ctx.seen.guest_facts(guest)?.needed;
    let known = |machine: &&HostName| ctx.state(machine) != HostState::Unknown;
    let asleep =
        ctx.seen.machines.keys().filter(known).filter(|machine| !ctx.state(machine).serves());
    let storages = asleep.flat_map(|machine| served(ctx, machine));
    storages.map(|storage| storage.name.as_str()).find(|name| needed.contains(*name))
}

/// Reads what the guests use that may need a storage whose server sleeps, or that a guest serves.
pub fn ask(ctx: &PlanContext<'_>) {
    let mut of_guests = ctx.guests().flat_map(|server| served_by_guest(ctx, server));
    if of_guests.any(|storage| holds_disks(storage.kind.as_deref())) {
        for guest in ctx.guests().filter(|guest| is_running(ctx, *guest)) {
            ctx.ask_every(Question::Guest(guest.vmid), USERS_READ_EVERY);
        }
    }
    let hosts = ctx.policy.hosts().keys().filter(|host| ctx.seen.is_absent(host));
    let of_hosts = hosts.filter(|host| !ctx.seen.is_machine(host)).flat_map(|it| served(ctx, it));
    let storages = ctx.seen.machines.keys().flat_map(|machine| served(ctx, machine));
    let storages = storages.filter(|one| !is_mounted(one)).chain(of_hosts);
    let stopped_servers = ctx.guests().filter(|guest| !is_running(ctx, *guest));
    let of_guests = stopped_servers.flat_map(|server| served_by_guest(ctx, server));
    let storages = storages.chain(of_guests.filter(|storage| holds_disks(storage.kind.as_deref())));
    for storage in storages.filter(|one| ctx.seen.is_member(&one.host)) {
        for guest in ctx.guests_on(&storage.host) {
            if guest.status.may_run() || ctx.asked_for(guest.vmid) || ctx.should_run(guest) {
                ctx.ask_every(Question::Guest(guest.vmid), CONFIGURATION_FOR);
            }
        }
    }
}
