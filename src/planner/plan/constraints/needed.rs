//! Whether a guest may be interrupted: not while anything else depends on it.
//!
//! A dependent is a guest that needs it and runs or is about to start, another host that has mounted
//! its share without PVE, or a running backup or restore. A shutdown, a hibernation and a move by
//! restart interrupt a guest; a live migration does not.

use std::collections::BTreeSet;
use std::net::IpAddr;

use jiff::Timestamp;
use spot_messages::phrase;
use spot_model::{HostName, ObservedTask, Question, TaskKind, Vmid};

use super::inhibit::backups::covers_guests_of;
use super::inhibit::served::{
    hosts_backing_up_with, mounts_in_use, storage_user, storages_are_read,
};
use super::inhibit::tasks::hosts_with_restore;
use super::out_of_reach::may_be_running;
use super::rules::running_tasks;
use crate::facts::guests::obstacle::uses_hardware_of_host;
use crate::facts::input::host_mounts;
use crate::facts::input::storage_servers::is_pbs;
use crate::facts::priority::outage;
use crate::facts::{Blocked, Blocker, Guest, PlanResult, blocked};
use crate::ledger::{RunningBackup, Server};
use crate::plan::context::PlanContext;

/// Why a guest is to be interrupted.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Interruption {
    /// Its host is being drained.
    Drain,
    /// It is shut down while its host stays on.
    Shutdown,
    /// It moves to a better host by a restart.
    Restart,
}

/// Something that depends on a guest.
#[derive(Clone, Copy)]
pub enum Dependent<'a> {
    Guest(Guest<'a>),
    /// A host that has mounted its share without PVE.
    Host(&'a HostName),
}

/// Whether nothing depends on `guest`. Dependents for which `goes_first` is true are ignored: they
/// will stop before `guest`, and so only delay it.
pub fn is_unneeded(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    interruption: Interruption,
    goes_first: &dyn Fn(Dependent<'_>) -> bool,
) -> PlanResult {
    let mut users = active_users(ctx, guest.vmid).peekable();
    // Among guests that need each other in a circle, none can stop before the others.
    let in_circle = users.peek().is_some() && ctx.graph.is_in_circle(guest.vmid);
    if let Some(user) = users.find(|user| in_circle || !goes_first(Dependent::Guest(*user))) {
        // Called only to read the configuration of `user` again now and then: if its disks move to
        // another storage, it may no longer need `guest`.
        let _ = disk_user(ctx, guest, &[user]);
        return needed_by(ctx, guest, user, interruption);
    }

    is_known_whether_it_serves(ctx, guest, interruption)?;
    no_backup_or_restore(ctx, guest, interruption)?;
    is_unmounted(ctx, guest, interruption, goes_first)?;

    if !serves_disks(ctx, guest) {
        return Ok(());
    }

    // This comes last, because it waits for the configurations of all other running guests.
    let known_users: BTreeSet<_> = ctx.graph.users_of(guest.vmid).collect();
    let others: Vec<_> = ctx.guests().filter(|other| !known_users.contains(&other.vmid)).collect();
    disk_user(ctx, guest, &others)?.map_or(Ok(()), |user| needed_by(ctx, guest, user, interruption))
}

/// The `goes_first` for [`is_unneeded`] under which every dependent counts.
pub fn nothing_goes_first(_dependent: Dependent<'_>) -> bool {
    false
}

fn needed_by(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    user: Guest<'_>,
    interruption: Interruption,
) -> PlanResult {
    let why = why_needed(ctx, guest, user.vmid);
    let blocked = still_needed(guest, interruption, why).remedy(phrase!(
        CAUSES,
        "remedy/user",
        user = user.vmid
    ));

    match interruption {
        Interruption::Restart => blocked.intrinsic(),
        Interruption::Drain if !stops_with_its_host(ctx, user, &guest.host) => {
            blocked.remedy(remedy_for_need(ctx, guest, user.vmid)).lasting()
        }
        Interruption::Drain | Interruption::Shutdown => blocked.temporary(),
    }
}

/// What `user` needs `server` for, as the rest of a sentence about `server`.
pub fn why_needed(ctx: &PlanContext<'_>, server: Guest<'_>, user: Vmid) -> String {
    match used_storage(ctx, server, user) {
        Some(storage) => phrase!(CAUSES, "needed/disk", storage, user),
        None => phrase!(CAUSES, "needed/guest", user),
    }
}

/// What would let the host of `server` sleep although `user` goes on running elsewhere. A server
/// with a device or a directory of its host cannot run on another one.
pub fn remedy_for_need(ctx: &PlanContext<'_>, server: Guest<'_>, user: Vmid) -> String {
    if !server.facts(ctx.seen).is_some_and(uses_hardware_of_host) {
        phrase!(CAUSES, "remedy/needed", user, vmid = server.vmid)
    } else if used_storage(ctx, server, user).is_some() {
        format!("stop guest {user}, or move its disks to another storage")
    } else {
        format!("stop guest {user}")
    }
}

/// A storage of `server` that `user` uses.
fn used_storage<'c>(ctx: &'c PlanContext<'_>, server: Guest<'_>, user: Vmid) -> Option<&'c str> {
    ctx.graph
        .edges_of(user)
        .filter(|edge| edge.is_certain && edge.kind.effects().orders_stop)
        .filter(|edge| edge.serving_guest() == Some(server.vmid))
        .find_map(|edge| edge.storage.as_deref())
}

/// Waits for the storages of PVE, and for the network cards of `guest` if it may be a server that
/// is not known yet.
fn is_known_whether_it_serves(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    interruption: Interruption,
) -> PlanResult {
    storages_are_read(ctx, &guest.host).map_err(|blocker| {
        if blocker == Blocker::AwaitingData || interruption == Interruption::Drain {
            return blocker;
        }
        let why = "may serve a storage, and the storages of PVE cannot be read".to_owned();
        Blocker::Temporary(still_needed(guest, interruption, why))
    })?;

    let of_storages = ctx
        .seen
        .storage_configs()
        .into_iter()
        .flatten()
        .flat_map(|(name, config)| config.servers().map(move |server| (name, server)));
    let of_mounts =
        host_mounts::all(ctx.seen, ctx.ledger).map(|(_, mount)| (&mount.source, &mount.server));
    let has_open_address = of_storages.chain(of_mounts).any(|(name, server)| {
        !ctx.storage_servers.has_server(name)
            && ctx.seen.addresses_of(server).iter().any(IpAddr::is_ipv4)
    });
    if has_open_address && !ctx.seen.answers.contains_key(&Question::Guest(guest.vmid)) {
        ctx.ask_for_configuration(guest.vmid);
        return Err(Blocker::AwaitingData);
    }
    Ok(())
}

/// The guests that need this one, and run or are about to.
pub fn active_users<'a>(ctx: &PlanContext<'a>, needed: Vmid) -> impl Iterator<Item = Guest<'a>> {
    let is_back_soon = move |user: Guest<'_>| {
        ctx.is_stopped_for_test(user)
            && ctx.guest(needed).is_some_and(|server| server.host != user.host)
    };
    ctx.graph.users_of(needed).filter_map(|vmid| ctx.guest(vmid)).filter(move |user| {
        may_be_running(ctx, *user)
            || ctx.needs.about_to_start.contains(&user.vmid)
            || is_back_soon(*user)
    })
}

/// Whether `spot` has asked this guest to stop, and waits for that.
pub fn is_being_stopped(ctx: &PlanContext<'_>, vmid: Vmid) -> bool {
    ctx.ledger.is_stopping(vmid)
}

/// One of `others` that has a disk on a storage of `server`, by a configuration that is up to date.
fn disk_user<'a>(
    ctx: &PlanContext<'_>,
    server: Guest<'_>,
    others: &[Guest<'a>],
) -> PlanResult<Option<Guest<'a>>> {
    for storage in ctx.storage_servers.in_guest(server.vmid) {
        let others = others.iter().copied().filter(|other| other.vmid != server.vmid);
        if let Some(user) = storage_user(ctx, &server.host, others, storage)? {
            return Ok(Some(user));
        }
    }
    Ok(None)
}

/// Whether other guests may have disks on a storage that this one serves. A backup server holds
/// none.
pub fn serves_disks(ctx: &PlanContext<'_>, server: Guest<'_>) -> bool {
    let is_listed = |name: &String| ctx.seen.storages.iter().any(|listed| listed.name == *name);
    let is_mount = |name: &String| ctx.links.hosts_that_mount(name).next().is_some();
    let mut served = ctx.storage_servers.in_guest(server.vmid);
    served.any(|name| !is_pbs(ctx.seen, name) && (is_listed(name) || is_mount(name)))
}

/// Whether a user on another host than `host` is expected to stop soon, because that host has no
/// reason to be on either.
fn stops_with_its_host(ctx: &PlanContext<'_>, user: Guest<'_>, host: &HostName) -> bool {
    let may_stop = user.may_sleep_with_host();
    may_stop && user.host != *host && !ctx.wanted(&user.host) && !ctx.left_alone(&user.host)
}

fn no_backup_or_restore(
    ctx: &PlanContext<'_>,
    server: Guest<'_>,
    interruption: Interruption,
) -> PlanResult {
    let served: Vec<_> = ctx.storage_servers.in_guest(server.vmid).collect();
    let backup = served
        .iter()
        .find_map(|storage| Some((storage, hosts_backing_up_with(ctx, storage).next()?)));

    let blocked = if let Some((storage, on)) = backup {
        let why = format!("serves storage {storage}, which a backup on {on} uses");
        still_needed(server, interruption, why).remedy(phrase!(CAUSES, "remedy/backup_ends"))
    } else if let Some(storage) = served.first()
        && let Some(task) = running_tasks(ctx).find(|task| is_backup_without_job(ctx, task))
    {
        let why = format!("serves storage {storage}, which a backup on {} may use", task.host);
        still_needed(server, interruption, why).remedy(phrase!(CAUSES, "remedy/backup_ends"))
    } else if let Some(storage) = served.first()
        && let Some(on) = hosts_with_restore(ctx).next()
    {
        let why = format!("serves storage {storage}, which a restore on {on} may use");
        still_needed(server, interruption, why).remedy(phrase!(CAUSES, "remedy/restore_ends"))
    } else {
        return Ok(());
    };

    if interruption == Interruption::Restart { blocked.intrinsic() } else { blocked.temporary() }
}

/// Whether `task` is a backup that no job explains, such as one from "Backup now" or cron. It may
/// write to any storage, because PVE names the storage only of a job.
fn is_backup_without_job(ctx: &PlanContext<'_>, task: &ObservedTask) -> bool {
    if task.kind != TaskKind::Backup {
        return false;
    }

    let backups = &ctx.ledger.backups;
    let Some(backup) = backups.running.get(&task.upid) else { return true };
    let runs = backups.runs_of(backup);
    if tasks_of_runs(ctx, backup, &runs) > runs.len() {
        return true;
    }

    let mut due_jobs = backups.jobs.iter().filter(|job| runs.iter().any(|(id, _)| *id == job.id));

    // The task of a single guest bears its number, and belongs to no job that leaves it out.
    let guest = task.guest.and_then(|vmid| ctx.guest(vmid));
    !due_jobs.any(|job| match guest {
        Some(guest) => job.covers(&task.host, guest.vmid, guest.pool.as_deref()),
        None => covers_guests_of(ctx, &task.host, job),
    })
}

/// How many tasks on the host of `backup` had begun when it did, itself included, and fit one of
/// these `runs`. A run has only one task on each host.
fn tasks_of_runs(
    ctx: &PlanContext<'_>,
    backup: &RunningBackup,
    runs: &[(String, Timestamp)],
) -> usize {
    ctx.seen
        .tasks
        .iter()
        .filter(|task| task.kind == TaskKind::Backup && task.host == backup.host)
        .filter(|task| task.started <= backup.started)
        .map(|task| RunningBackup { started: task.started, ..backup.clone() })
        .filter(|earlier| ctx.ledger.backups.runs_of(earlier).iter().any(|run| runs.contains(run)))
        .count()
}

fn is_unmounted(
    ctx: &PlanContext<'_>,
    server: Guest<'_>,
    interruption: Interruption,
    goes_first: &dyn Fn(Dependent<'_>) -> bool,
) -> PlanResult {
    if outage::affecting(ctx, &server.host, Some(server)).is_some() {
        return Ok(());
    }

    let mut mounts = mounts_in_use(ctx, &Server::Guest(server.vmid));
    let Some(mount) = mounts.find(|mount| !goes_first(Dependent::Host(&mount.from))) else {
        return Ok(());
    };

    let (storage, by) = (mount.storage_name(), &mount.from);
    let blocked = still_needed(server, interruption, phrase!(CAUSES, "needed/mount", storage, by))
        .remedy(phrase!(CAUSES, "remedy/mount", storage, by));
    if interruption == Interruption::Restart { blocked.intrinsic() } else { blocked.lasting() }
}

/// Whether another host needs a share of `server` now.
pub fn is_mounted(ctx: &PlanContext<'_>, server: Guest<'_>) -> bool {
    mounts_in_use(ctx, &Server::Guest(server.vmid)).next().is_some()
}

/// Whether a guest or a storage of `host` may be needed on another one of `hosts`.
pub fn is_needed_by_others(
    ctx: &PlanContext<'_>,
    host: &HostName,
    hosts: &BTreeSet<HostName>,
) -> bool {
    let is_on_another = |user: Guest<'_>| user.host != *host && hosts.contains(&user.host);
    let has_needed_guest = ctx
        .running_on(host)
        .any(|guest| is_mounted(ctx, guest) || active_users(ctx, guest.vmid).any(is_on_another));

    let mut users = ctx
        .graph
        .edges_to(&Server::Host(host.clone()))
        .filter(|edge| edge.is_certain && edge.kind.effects().orders_stop)
        .filter_map(|edge| ctx.guest(edge.guest()?));
    has_needed_guest || users.any(|user| is_on_another(user) && may_be_running(ctx, user))
}

/// `why` continues a sentence about the guest: `is needed by guest 141`.
fn still_needed(guest: Guest<'_>, interruption: Interruption, why: String) -> Blocked {
    match interruption {
        Interruption::Drain => blocked!("guest_needed", guest = guest.vmid, host = guest.host, why),
        Interruption::Shutdown => {
            blocked!("still_needed", guest = guest.vmid, why).host(&guest.host)
        }
        Interruption::Restart => blocked!("obstacle/needed", why).guest(guest.vmid),
    }
}
