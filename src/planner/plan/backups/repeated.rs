//! Whether "Repeat missed" makes up for a run that a host sleeps through.
//!
//! PVE repeats the run as soon as that host has booted. That helps only if the host boots at all,
//! and if the server of the job's storage is on by then.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{BackupJob, HostName};
use spot_policy::Policy;

use super::hosts::{servers_of, sleeps_with_storage};
use super::quiet_hours::first_opening;
use crate::facts::Guest;
use crate::facts::input::graph::Kind;
use crate::facts::input::storage_servers::Server;
use crate::plan::context::PlanContext;
use crate::plan::timeline::Outlook;

/// The next boot of a host is looked for this far ahead, which includes every weekly window.
const LOOKS_AHEAD: Duration = Duration::from_hours(8 * 24);

/// Whether PVE catches up on a run that `host` has missed. It does so after the next boot, which
/// may never come on a host without a window.
pub fn is_repeated_on(policy: &Policy, host: &HostName, job: &BackupJob) -> bool {
    job.repeats
        && policy
            .rules()
            .iter()
            .filter(|rule| rule.hosts.contains(host))
            .any(|rule| !rule.run.is_empty() || rule.for_backups.is_some())
}

/// The name of a server of the job's storage that may be off when `host` boots after the run `at`
/// that time. A server whose window opens together with that of `host` may still be booting.
pub fn server_off_at_boot(
    ctx: &PlanContext<'_>,
    voters: &Outlook,
    host: &HostName,
    job: &BackupJob,
    at: Timestamp,
) -> Option<String> {
    let name = job.storage.as_ref()?;
    // A server that is woken only for a repeated run is not relied on: a pause may keep it off.
    let is_woken_for_repeat = |server: &&Server| {
        let mut edges = ctx.graph.edges_to(server).filter(|edge| edge.from == *host).peekable();
        edges.peek().is_some() && edges.all(|edge| edge.kind == Kind::Repeat)
    };
    let woken_first: Vec<_> =
        ctx.graph.awaited_by(host).filter(|server| !is_woken_for_repeat(server)).cloned().collect();

    let mut hosts = ctx
        .policy
        .hosts()
        .keys()
        .filter(|server| *server != host && !ctx.is_always_on(server))
        .filter(|server| sleeps_with_storage(ctx, server, job))
        // A server of the guests of `host` is woken before it.
        .filter(|server| !woken_first.contains(&Server::Host((*server).clone())))
        .peekable();
    let mut guests = servers_of(ctx, name).filter(|server| server.has_schedule()).peekable();
    if hosts.peek().is_none() && guests.peek().is_none() {
        return None;
    }

    let boot =
        first_opening(ctx, host, at..at + LOOKS_AHEAD).map(|opens| [opens - ctx.lead(host), opens]);
    let is_on = |server: &HostName| {
        boot.is_some_and(|times| times.iter().all(|at| voters.is_on_at(ctx.policy, server, *at)))
    };
    let runs = |server: Guest<'_>| {
        boot.is_some_and(|times| times.iter().all(|at| server.own_window_open_at(*at).is_some()))
    };

    hosts.find(|server| !is_on(server)).map(HostName::to_string).or_else(|| {
        guests.find(|server| !runs(*server)).map(|server| format!("guest {}", server.vmid))
    })
}
