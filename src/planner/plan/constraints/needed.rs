//! Whether a guest may be interrupted: not while anything else depends on it.
//!
//! A dependent is a guest that needs it and runs or is about to start, a running guest with a disk
//! on a storage that it is known to serve, another host that has its declared storage mounted, or a
//! running backup or restore. A shutdown, a hibernation and a move by restart interrupt a guest; a
//! live migration does not.

use std::collections::BTreeSet;
use std::net::Ipv4Addr;

use jiff::Timestamp;
use spot_messages::phrase;
use spot_model::{HostName, ObservedTask, Question, TaskKind, Vmid};

use super::inhibit::answers::has_pending_hook;
use super::inhibit::backups::covers_guests_of;
use super::inhibit::served::{
    judge_other_mounts, storage_user, storages_are_read, undeclared_user,
};
use super::inhibit::tasks::hosts_with_restore;
use super::out_of_reach::may_be_running;
use super::rules::running_tasks;
use crate::facts::storages::mounts::{restrict_to_users, step_before_unmount};
use crate::facts::storages::served::{is_mounted, served_by_guest};
use crate::facts::storages::undeclared::UndeclaredDiskStorages;
use crate::facts::{Blocked, Blocker, Guest, PlanResult, blocked};
use crate::ledger::RunningBackup;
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
    /// A guest with a disk on a storage that no `serves` declares. It is waited for, but never
    /// stopped for that, because nothing would keep it from being started again at once.
    DiskUser(Guest<'a>),
    /// A host that has its storage mounted.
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
    let in_circle = users.peek().is_some() && ctx.dependencies.is_in_circle(guest.vmid);
    no_circle_through_disks(ctx, guest, interruption)?;
    if let Some(user) = users.find(|user| in_circle || !goes_first(Dependent::Guest(*user))) {
        // Called only to read the configuration of `user` again now and then: if its disks move to
        // another storage, it may no longer need `guest`.
        let _ = disk_user(ctx, guest, std::iter::once(user));
        return needed_by(ctx, guest, user, interruption);
    }

    no_undeclared_user(ctx, guest, interruption, goes_first)?;
    no_backup_or_restore(ctx, guest, interruption)?;
    is_unmounted(ctx, guest, interruption, goes_first)?;

    // This comes last, because it waits for the configurations of all other running guests.
    let known_users: BTreeSet<_> = ctx.dependencies.users_of(guest.vmid).collect();
    let others = ctx.guests().filter(|other| !known_users.contains(&other.vmid));
    disk_user(ctx, guest, others)?.map_or(Ok(()), |user| needed_by(ctx, guest, user, interruption))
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
    waits_for(ctx, guest, user, interruption, phrase!(CAUSES, "needed/guest", user = user.vmid))
}

/// `why` says what `user` needs `guest` for.
fn waits_for(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    user: Guest<'_>,
    interruption: Interruption,
    why: String,
) -> PlanResult {
    let blocked = still_needed(guest, interruption, why).remedy(phrase!(
        CAUSES,
        "remedy/user",
        user = user.vmid
    ));

    match interruption {
        Interruption::Restart => blocked.intrinsic(),
        Interruption::Drain if !stops_with_its_host(ctx, user, &guest.host) => {
            let remedy = phrase!(CAUSES, "remedy/needed", user = user.vmid, vmid = guest.vmid);
            blocked.remedy(remedy).lasting()
        }
        Interruption::Drain | Interruption::Shutdown => blocked.temporary(),
    }
}

/// Blocks while a guest that does not go first has a disk on a storage that `server` is known to
/// serve, although its rule does not say so.
fn no_undeclared_user(
    ctx: &PlanContext<'_>,
    server: Guest<'_>,
    interruption: Interruption,
    goes_first: &dyn Fn(Dependent<'_>) -> bool,
) -> PlanResult {
    is_known_whether_it_serves(ctx, server, interruption)?;
    let storages = UndeclaredDiskStorages::of_guest(ctx, server);
    let blocked_by = |(user, storage): (Guest<'_>, &String)| {
        let why = phrase!(CAUSES, "needed/disk", storage, user = user.vmid);
        waits_for(ctx, server, user, interruption, why)
    };

    let known = disk_users(ctx, server);
    if let Some(found) = known.iter().find(|(user, _)| !goes_first(Dependent::DiskUser(*user))) {
        // Called only to read its configuration again now and then, because its disk may move.
        let _ = undeclared_user(ctx, &server.host, &storages, std::iter::once(found.0));
        return blocked_by(*found);
    }

    // A disk may have been added since the configuration of another guest was read.
    let others = ctx.guests().filter(|other| {
        other.vmid != server.vmid && known.iter().all(|(user, _)| user.vmid != other.vmid)
    });
    undeclared_user(ctx, &server.host, &storages, others)?.map_or(Ok(()), blocked_by)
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

    let has_open_address =
        ctx.seen.storage_configs().into_iter().flatten().any(|(name, config)| {
            config.server.as_ref().is_some_and(|server| server.parse::<Ipv4Addr>().is_ok())
                && ctx.storage_servers.of(name).is_none()
        });
    if has_open_address && !ctx.seen.answers.contains_key(&Question::Guest(guest.vmid)) {
        ctx.ask_for_configuration(guest.vmid);
        return Err(Blocker::AwaitingData);
    }
    Ok(())
}

/// Blocks if a guest with a disk on the undeclared storage of `server` is itself needed by `server`,
/// or by a guest that needs it in turn. Each would wait for the other in a drain that has begun.
fn no_circle_through_disks(
    ctx: &PlanContext<'_>,
    server: Guest<'_>,
    interruption: Interruption,
) -> PlanResult {
    let in_circle = |(user, _): &(Guest<'_>, &String)| {
        let mut visited = BTreeSet::new();
        let mut pending = vec![*user];
        while let Some(next) = pending.pop() {
            pending.extend(dependents(ctx, next).filter(|other| visited.insert(other.vmid)));
        }
        visited.contains(&server.vmid)
    };
    let Some((user, storage)) = disk_users(ctx, server).into_iter().find(in_circle) else {
        return Ok(());
    };

    let why = phrase!(CAUSES, "needed/disk", storage, user = user.vmid);
    let blocked = still_needed(server, interruption, format!("{why}, and also needs that guest"))
        .remedy(format!("move the disks of guest {} to another storage", user.vmid));
    if interruption == Interruption::Restart { blocked.intrinsic() } else { blocked.lasting() }
}

/// The running guests that are known to have a disk on an undeclared storage of `server`, each with
/// that storage.
pub fn disk_users<'a, 'c>(
    ctx: &'c PlanContext<'a>,
    server: Guest<'_>,
) -> Vec<(Guest<'a>, &'c String)> {
    let storages = UndeclaredDiskStorages::of_guest(ctx, server);
    if storages.is_empty() {
        return Vec::new();
    }

    ctx.guests()
        .filter(|user| user.vmid != server.vmid)
        .filter_map(|user| Some((user, storages.used_by(ctx, user)?)))
        .filter(|(user, _)| may_be_running(ctx, *user))
        .collect()
}

/// The [`active_users`] and the [`disk_users`] of a guest.
pub fn dependents<'a>(ctx: &PlanContext<'a>, guest: Guest<'_>) -> impl Iterator<Item = Guest<'a>> {
    let with_disks = disk_users(ctx, guest).into_iter().map(|(user, _)| user);
    active_users(ctx, guest.vmid).chain(with_disks)
}

/// The guests that need this one, and run or are about to.
pub fn active_users<'a>(ctx: &PlanContext<'a>, needed: Vmid) -> impl Iterator<Item = Guest<'a>> {
    ctx.dependencies
        .users_of(needed)
        .filter_map(|vmid| ctx.guest(vmid))
        .filter(|user| may_be_running(ctx, *user) || ctx.needs.about_to_start.contains(&user.vmid))
}

/// Whether `spot` has asked this guest to stop, and waits for that.
pub fn is_being_stopped(ctx: &PlanContext<'_>, vmid: Vmid) -> bool {
    ctx.ledger.is_stopping(vmid)
}

/// One of `others` that has a disk on a storage of `server`, by a configuration that is up to date.
fn disk_user<'a>(
    ctx: &PlanContext<'_>,
    server: Guest<'_>,
    others: impl Iterator<Item = Guest<'a>>,
) -> PlanResult<Option<Guest<'a>>> {
    if !serves_disks(ctx, server) {
        return Ok(None);
    }
    let others = others.filter(|other| other.vmid != server.vmid);
    storage_user(ctx, &server.host, others, |config| {
        server.served_storages().iter().any(|name| config.needed.contains(name))
    })
}

/// Whether other guests may have disks on a storage that this one serves.
pub fn serves_disks(ctx: &PlanContext<'_>, server: Guest<'_>) -> bool {
    served_by_guest(ctx, server).any(|storage| holds_disks(storage.kind.as_deref()))
}

/// A backup server holds no disks of guests.
pub fn holds_disks(storage_kind: Option<&str>) -> bool {
    storage_kind != Some("pbs")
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
    let served = server.served_storages();
    let backup = ctx.ledger.backups.running.values().find_map(|backup| {
        let storage = served.iter().find(|name| backup.storages.contains(*name))?;
        Some((storage, &backup.host))
    });

    let blocked = if let Some((storage, on)) = backup {
        let why = format!("serves storage {storage}, to which a backup on {on} writes");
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
    let host = &server.host;
    // A hook before the sleep may disable the storage, so that is judged after it.
    let is_sleep = interruption == Interruption::Drain && !ctx.drained_by_command(host);
    if !serves_other_hosts(ctx, server) || (is_sleep && has_pending_hook(ctx, host)) {
        return Ok(());
    }

    server.served_storages().iter().try_for_each(|storage| {
        judge_other_mounts(ctx, host, storage, |by, kind| {
            if goes_first(Dependent::Host(by)) {
                return Ok(());
            }
            let NeedWording { why, remedy } = mounted_by(ctx, server, storage, by, kind);
            let blocked = still_needed(server, interruption, why).remedy(remedy);
            if interruption == Interruption::Restart {
                blocked.intrinsic()
            } else {
                blocked.lasting()
            }
        })
    })
}

/// Why a guest is still needed, in words for the owner.
pub struct NeedWording {
    /// Continues a sentence about the guest: `serves storage nas, which …`.
    pub why: String,
    pub remedy: String,
}

/// Says that the host `by` has mounted a storage of `server`.
pub fn mounted_by(
    ctx: &PlanContext<'_>,
    server: Guest<'_>,
    storage: &str,
    by: &HostName,
    kind: &str,
) -> NeedWording {
    let remedy = step_before_unmount(ctx, storage, by).unwrap_or_else(|| {
        let command = restrict_to_users(ctx, storage, server);
        phrase!(CAUSES, "remedy/restrict_storage", by, command, storage)
    });
    NeedWording {
        why: format!("serves storage {storage}, which {by} has mounted ({kind})"),
        remedy,
    }
}

/// Whether a guest serves a network file system that another host, which is on, lists.
pub fn serves_other_hosts(ctx: &PlanContext<'_>, server: Guest<'_>) -> bool {
    served_by_guest(ctx, server).any(|storage| {
        is_mounted(storage) && storage.host != server.host && ctx.seen.is_member(&storage.host)
    })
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
