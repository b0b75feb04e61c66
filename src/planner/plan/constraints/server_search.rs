//! What is read to find the servers of storages, and the guests that use them.

use std::time::Duration;

use spot_model::{HostName, Question, StorageConfig};
use spot_policy::EvidencePolicy;

use crate::facts::input::host_mounts;
use crate::facts::input::server_lookups::lookups;
use crate::facts::input::storage_servers::{Server, StorageServer, is_on_network};
use crate::facts::{Blocker, PlanResult};
use crate::plan::context::PlanContext;

/// How often the configurations of guests are read. A long interval suffices, because they are read
/// again before a server is stopped.
pub const GUESTS_READ_EVERY: Duration = Duration::from_hours(3);
/// How often the storages are read while a host lists one that they did not include.
const NEW_STORAGE_READ_EVERY: Duration = Duration::from_mins(5);
/// A name or an address is looked up at most this often.
const LOOKUP_VALID_FOR: Duration = Duration::from_hours(1);

/// Lets no sleep of `host` begin before the addresses of the servers were looked up within the hour.
pub fn is_up_to_date(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    // The reports of a sleep that has begun may still show a new mount.
    let has_begun = ctx.ledger.has_begun_power_off(host);
    let mut outdated = lookups(ctx.seen, ctx.ledger, &ctx.storage_servers);
    outdated.retain(|lookup| {
        let is_due = ctx.seen.age(lookup).is_none_or(|age| age >= LOOKUP_VALID_FOR && !has_begun);
        // Nothing is looked up while a standalone host is off, and no guest uses a storage then.
        is_due && ctx.seen.can_answer(lookup)
    });
    if outdated.is_empty() {
        return Ok(());
    }
    for lookup in outdated {
        ctx.ask(lookup);
    }
    Err(Blocker::AwaitingData)
}

pub fn ask(ctx: &PlanContext<'_>) {
    let Some(configs) = ctx.seen.storage_configs() else { return };
    if ctx.seen.storages.iter().any(|listed| listed.shared && !configs.contains_key(&listed.name)) {
        ctx.ask_every(Question::Storages, NEW_STORAGE_READ_EVERY);
    }

    for lookup in lookups(ctx.seen, ctx.ledger, &ctx.storage_servers) {
        if ctx.seen.age(&lookup).is_none() {
            ctx.ask(lookup);
        }
    }

    let has_mounts = host_mounts::all(ctx.seen, ctx.ledger).next().is_some();
    if has_mounts || configs.iter().any(|(name, config)| needs_watching(ctx, name, config)) {
        // Templates are among them, because backups read their disks.
        let readable = ctx.seen.guests.iter().filter(|(_, guest)| ctx.seen.is_member(&guest.host));
        for (vmid, _) in readable.filter(|(_, guest)| guest.lock.is_none()) {
            ctx.ask_every(Question::Guest(*vmid), GUESTS_READ_EVERY);
        }
    }

    let has_unknown_server = configs.iter().any(|(name, config)| {
        !config.disabled && is_on_network(ctx.seen, name) && !ctx.storage_servers.has_server(name)
    });
    ask_for_reports(ctx, has_unknown_server);
}

/// Whether the configurations of guests may show who serves a storage, or what its sleep would do.
fn needs_watching(ctx: &PlanContext<'_>, name: &str, config: &StorageConfig) -> bool {
    if !ctx.storage_servers.has_server(name) {
        return !config.disabled && is_on_network(ctx.seen, name);
    }
    ctx.storage_servers.of(name).any(|found: &StorageServer| match &found.server {
        Server::Host(host) => !config.is_pbs() && ctx.may_sleep(host),
        Server::Guest(_) => !config.is_pbs() || !found.is_declared(),
    })
}

/// Only its own report shows the mounts of a host, and its address on a separate storage network.
/// One is enough, because the power-off of any host reads the reports again. That of a machine does
/// not.
fn ask_for_reports(ctx: &PlanContext<'_>, has_unknown_server: bool) {
    if ctx.policy.quorum().evidence != EvidencePolicy::Runtime {
        return;
    }
    let may_serve_mounts =
        ctx.seen.machines.iter().any(|(name, machine)| ctx.may_sleep(name) && !machine.lists_tasks);

    for host in ctx.seen.members() {
        let is_read = ctx.seen.equipment.get(&host).is_some_and(|seen| seen.reported.is_some());
        let may_be_server =
            has_unknown_server && ctx.may_sleep(&host) && ctx.seen.standalone.is_none();
        if !is_read && (may_be_server || may_serve_mounts) && ctx.open_to_guests(&host) {
            ctx.ask_every(ctx.seen.report_question(&host), GUESTS_READ_EVERY);
        }
    }
}
