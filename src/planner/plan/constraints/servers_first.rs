//! A host is woken only when the servers that it needs at its boot are ready.
//!
//! It does not wait for a server that is held off or has failed to start, and never when the cluster
//! needs its votes.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{BlockCode, ReasonCode};
use spot_model::request::Request;
use spot_model::{HostName, Vmid};

use super::needs::{READINESS_CHECKED_EVERY, READY_TIMEOUT, missing_for_readiness};
use super::rules::recent_failure;
use crate::facts::guests::start_at_boot::is_started_by_boot;
use crate::facts::input::storage_servers::{Server, host_of};
use crate::facts::storages::served_by_guest;
use crate::facts::{Guest, PlanResult, blocked};
use crate::ledger::AttemptKind;
use crate::plan::context::PlanContext;
use crate::reasons::{DesiredState, Urgency};

/// A server that is still shutting down is waited for this long.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_mins(10);

pub fn servers_first(ctx: &PlanContext<'_>, host: &HostName, desired: &DesiredState) -> PlanResult {
    if desired.reasons.iter().any(|reason| reason.source.urgency() == Urgency::Vital) {
        return Ok(());
    }

    // A machine may be woken for a guest that `spot` starts, or whose disks are not known.
    let machines = ctx.seen.machines.keys().filter(|machine| {
        ctx.graph.edges_into(machine).any(|edge| edge.from == *host)
            && ctx.reasons(machine).iter().any(|reason| reason.code == ReasonCode::Storage)
    });
    let mut servers =
        ctx.graph.awaited_by(host).cloned().chain(machines.cloned().map(Server::Host));
    let Some(server) = servers.find(|server| is_on_its_way(ctx, server)) else { return Ok(()) };

    let until = host_of(ctx.seen, &server).and_then(|first| {
        let wake = ctx.ledger.waking(first)?;
        let began = wake.ways.last().map_or(wake.since, |attempt| attempt.since);
        Some(began + ctx.policy.host(first)?.boot_within)
    });
    match server {
        Server::Host(machine) => blocked!(MACHINES, "busy/storage", host, machine).until(until),
        Server::Guest(needed) => {
            let until = until.unwrap_or_else(|| guest_deadline(ctx, needed).unwrap_or(ctx.now));
            blocked!(MACHINES, "busy/needed", host, needed).until(Some(until))
        }
    }
    .temporary()
}

fn is_on_its_way(ctx: &PlanContext<'_>, server: &Server) -> bool {
    match server {
        Server::Host(host) => is_coming_up(ctx, host) || enables_storage(ctx, host),
        Server::Guest(vmid) => ctx.guest(*vmid).is_some_and(|guest| is_starting(ctx, guest)),
    }
}

fn is_coming_up(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let power_off = Request::PowerOff { host: host.clone() };
    let is_woken_after_shutdown = ctx.wanted(host)
        && ctx.ledger.in_flight().any(|(_, _, in_flight)| {
            in_flight.request == power_off && ctx.now < in_flight.requested_at + SHUTDOWN_TIMEOUT
        });
    (ctx.being_woken.contains(host) || is_woken_after_shutdown)
        && ctx.ledger.host(host).failure(AttemptKind::Wake).is_none()
}

/// Whether the hooks of `host` are about to enable one of its storages.
fn enables_storage(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let record = ctx.ledger.host(host);
    !record.hooks.due.is_empty()
        && record.hooks.failure.is_none()
        && !record.is_frozen()
        && ctx.links.served_by(host).iter().any(|storage| !storage.is_enabled)
}

/// Whether a guest is being started or is booting, and has not had its time for that yet.
fn is_starting(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let run = guest.record.runs().filter(|_| ctx.seen.is_member(&guest.host));
    let is_in_time = || {
        ctx.seen.is_member(&guest.host)
            && guest_deadline(ctx, guest.vmid).is_some_and(|at| ctx.set_timer(at).is_running())
    };

    let Some(run) = run else {
        let is_due = ctx.needs.to_start.contains(&guest.vmid) || is_started_by_boot(ctx, guest);
        return is_due
            && recent_failure(ctx, guest.vmid, AttemptKind::Guest).is_none()
            && (is_coming_up(ctx, &guest.host) || is_in_time());
    };

    // The host that waits is off, so another one must show whether the storage works.
    let mut listing = served_by_guest(ctx, guest).map(|storage| &storage.host);
    let witness = listing.find(|host| ctx.seen.is_member(host)).unwrap_or(&guest.host);
    let is_booting = is_in_time() && missing_for_readiness(ctx, guest, run.at, witness) != Ok(None);
    if is_booting {
        ctx.set_timer(ctx.now + READINESS_CHECKED_EVERY);
    }
    is_booting
}

/// Until when a guest is waited for: counted from its start, or else from when it could have been
/// started.
fn guest_deadline(ctx: &PlanContext<'_>, vmid: Vmid) -> Option<Timestamp> {
    let guest = ctx.guest(vmid)?;
    let since = match guest.record.runs() {
        Some(run) => run.at,
        None if ctx.needs.to_start.contains(&vmid) && ctx.open_to_guests(&guest.host) => {
            let waiting = ctx.ledger.blocked.iter().filter(|(key, _)| {
                key.code == BlockCode::Busy
                    && key.host.as_ref().is_some_and(|host| ctx.seen.is_absent(host))
            });
            let waits_since = waiting.map(|(_, block)| block.since).max().unwrap_or(ctx.now);
            waits_since.max(ctx.ledger.host(&guest.host).ready?)
        }
        None => ctx.ledger.host(&guest.host).since?,
    };
    Some(since + READY_TIMEOUT)
}
