//! What a host provides to others keeps it on while it is in use: the QDevice's server, and storages
//! for guests, backups and the mounts of other hosts.

use spot_messages::BlockCode;
use spot_model::{Answer, BackupJob, HostName, Question, TaskKind};
use spot_policy::{HostSettings, Serves};

use super::answers::{ALL_CLEAR_RENEWED_AFTER, FINDING_RENEWED_AFTER, Subject, judge_answer};
use super::backups::{BACKUP_AWAITED_WITHIN, due_backup, next_run};
use super::tasks::hosts_with_restore;
use super::{DrainPhase, must_go_off};
use crate::facts::input::graph::{Edge, Kind};
use crate::facts::input::storage_servers::{StorageServer, is_pbs};
use crate::facts::{Blocked, Blocker, Guest, PlanResult, blocked};
use crate::ledger::Server;
use crate::plan::constraints::out_of_reach::{may_be_running, may_run_out_of_reach};
use crate::plan::constraints::rules::running_tasks;
use crate::plan::context::PlanContext;

/// One verdict for each check of what `host` provides to others.
pub fn served_verdicts(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
    phase: DrainPhase,
) -> Vec<PlanResult> {
    let mut verdicts = Vec::new();
    // A QDevice without votes means that the cluster has none.
    if settings.serves.contains(&Serves::Qnetd)
        && ctx.ledger.device.is_none_or(|device| device.votes > 0)
    {
        verdicts.push(blocked!("serves_qnetd", host).lasting());
    }

    verdicts.push(no_guest_needs(ctx, host, phase));
    verdicts.push(storages_are_read(ctx, host));
    for served in ctx.storage_servers.on_host(host) {
        let storage = &served.storage;
        let in_use = no_guest_uses(ctx, host, storage, phase);
        let is_unused = in_use.is_ok();
        verdicts.push(in_use);
        verdicts.push(no_backup_uses(ctx, host, served));

        let mut restoring = hosts_with_restore(ctx).filter(|on| *on != host);
        if let Some(on) = restoring.find(|on| ctx.links.is_available_to(storage, on)) {
            verdicts.push(blocked!("serves_backups/restore", host, storage, on).lasting());
        }

        let mut mounts = mounts_in_use(ctx, &served.server).filter(|mount| mount.is_for(storage));
        // A host that waits for the guests of this one to stop must not prevent that.
        let waits_for_drain = |other: &HostName| {
            phase == DrainPhase::Pending
                && ctx.needs.sleeping_together.contains(other)
                && ctx.graph.uses_now(host, other)
        };
        if is_unused && let Some(mount) = mounts.find(|mount| !waits_for_drain(&mount.from)) {
            verdicts.push(blocked!("storage_mounted", host, storage, by = mount.from).lasting());
        }
    }
    verdicts
}

/// Blocks while a guest on another host uses `storage`.
fn no_guest_uses(
    ctx: &PlanContext<'_>,
    host: &HostName,
    storage: &str,
    phase: DrainPhase,
) -> PlanResult {
    let elsewhere =
        ctx.guests().filter(|guest| guest.host != *host && !is_exempt(ctx, *guest, phase));

    let Some(user) = storage_user(ctx, host, elsewhere, storage)? else { return Ok(()) };
    let blocked = blocked!("serves_guests", host, storage, guest = user.vmid, on = user.host);
    kept_on_for(ctx, host, user, blocked)
}

/// Blocks while a guest on another host has `host` in its `needs`.
fn no_guest_needs(ctx: &PlanContext<'_>, host: &HostName, phase: DrainPhase) -> PlanResult {
    let edges = ctx.graph.edges_to(&Server::Host(host.clone()));
    let Some(user) = edges
        .filter(|edge| edge.kind == Kind::Declared)
        .filter_map(|edge| ctx.guest(edge.guest()?))
        .filter(|user| !is_exempt(ctx, *user, phase))
        .find(|user| may_be_running(ctx, *user) || ctx.is_stopped_for_test(*user))
    else {
        return Ok(());
    };

    let blocked = blocked!("serves_guests/needed", host, guest = user.vmid, on = user.host);
    kept_on_for(ctx, host, user, blocked)
}

/// A guest whose host sleeps together with its server blocks only the power-off, not the drain: it
/// may be waiting for a guest of the server to stop first.
fn is_exempt(ctx: &PlanContext<'_>, user: Guest<'_>, phase: DrainPhase) -> bool {
    phase == DrainPhase::Pending && ctx.needs.stopping_together.contains(&user.vmid)
}

fn kept_on_for(
    ctx: &PlanContext<'_>,
    host: &HostName,
    user: Guest<'_>,
    blocked: Blocked,
) -> PlanResult {
    // In a circle, the guest is stopped only if this host counts as going off too.
    if ctx.needs.stopping_together.contains(&user.vmid) && ctx.graph.uses_now(host, &user.host) {
        return Err(Blocker::AwaitingData);
    }
    Blocked { guest: None, ..blocked }.lasting()
}

/// Waits until the servers of the storages are known, if any storage may have one.
pub fn storages_are_read(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let is_known = ctx.seen.storage_configs().is_some()
        || ctx.seen.standalone_is_off()
        || !ctx.seen.storages.iter().any(|storage| storage.shared);
    if is_known {
        return Ok(());
    }

    let subject = Subject { host, what: "who serves the storages", code: BlockCode::ServesGuests };
    judge_answer(ctx, Question::Storages, &subject, |_| Ok(()))
}

/// The first of `guests` that runs and uses a `storage` that `host` or one of its guests serves. One
/// user is enough to block, so the configurations of the others are asked for only while no user is
/// known.
pub fn storage_user<'a>(
    ctx: &PlanContext<'_>,
    host: &HostName,
    guests: impl Iterator<Item = Guest<'a>>,
    storage: &str,
) -> PlanResult<Option<Guest<'a>>> {
    // A backup server holds no disks of guests.
    if is_pbs(ctx.seen, storage) {
        return Ok(None);
    }
    let uses = |guest: Guest<'_>| {
        let mut edges = ctx.graph.edges_of(guest.vmid);
        edges.any(|edge| edge.is_certain && edge.keeps_on() && edge.is_for(storage))
    };

    let mut unknown = Vec::new();
    for guest in
        guests.filter(|guest| ctx.links.is_available_to(storage, &guest.host) || uses(*guest))
    {
        // Its host cannot be asked, so the last known configuration counts.
        let is_back_soon = guest.host != *host && ctx.is_stopped_for_test(guest);
        if (may_run_out_of_reach(ctx, guest) || is_back_soon) && uses(guest) {
            return Ok(Some(guest));
        }
        let may_use_disks = guest.status.may_run() || may_be_running(ctx, guest);
        if !may_use_disks || !ctx.seen.is_member(&guest.host) {
            continue;
        }

        let stamped = ctx.seen.answers.get(&Question::Guest(guest.vmid));
        let age = stamped.map(|read| ctx.seen.turn_began.since(read.asked));
        match stamped.map(|read| &read.answer) {
            Some(Ok(Answer::Guest(_))) if uses(guest) => {
                if age > Some(FINDING_RENEWED_AFTER) {
                    ctx.ask_for_configuration(guest.vmid);
                }
                return Ok(Some(guest));
            }
            Some(Ok(Answer::Guest(_))) if age <= Some(FINDING_RENEWED_AFTER) => {}
            // PVE does not answer for a guest that is being hibernated or moved. Giving up the
            // sleep for that would start the guests again that have just been stopped.
            Some(Err(_)) if ctx.ledger.has_request_for(guest.vmid) => unknown.push(guest.vmid),
            Some(Err(gap)) => {
                if age > Some(ALL_CLEAR_RENEWED_AFTER) {
                    ctx.ask_for_configuration(guest.vmid);
                }
                let what = "what other guests have on its storage";
                let subject = Subject { host, what, code: BlockCode::ServesGuests };
                return subject.unreadable(&gap.to_string());
            }
            Some(Ok(_)) | None => unknown.push(guest.vmid),
        }
    }

    if unknown.is_empty() {
        return Ok(None);
    }
    for vmid in unknown {
        ctx.ask_for_configuration(vmid);
    }
    Err(Blocker::AwaitingData)
}

/// Blocks while a backup may write to a storage, or soon will. PVE does not list the target storage
/// of a running backup, so any backup on another host counts. The target of a backup that is due is
/// known from its job.
fn no_backup_uses(ctx: &PlanContext<'_>, host: &HostName, served: &StorageServer) -> PlanResult {
    let storage = served.storage.as_str();
    let mut repeats = ctx.graph.edges_to(&served.server).filter(|edge| {
        let is_on = ctx.seen.is_member(&edge.from) || ctx.being_woken.contains(&edge.from);
        edge.kind == Kind::Repeat && edge.is_for(storage) && is_on && !must_go_off(ctx, host)
    });
    if let Some(repeat) = repeats.next() {
        return blocked!("serves_backups", host, storage, on = repeat.from).lasting();
    }

    if !served.takes_backups(ctx.seen) {
        // Even with `busy_when: guests`, a job that is known to need it is not cut off.
        let known = hosts_backing_up_with(ctx, storage).find(|on| *on != host);
        return known.map_or(Ok(()), |on| blocked!("serves_backups", host, storage, on).lasting());
    }

    let elsewhere = running_tasks(ctx).find(|task| {
        task.kind == TaskKind::Backup
            && task.host != *host
            && ctx.links.is_available_to(storage, &task.host)
    });
    if let Some(task) = elsewhere {
        return blocked!("serves_backups", host, storage, on = task.host).lasting();
    }

    let writes_to_storage = |job: &BackupJob| job.storage.as_deref() == Some(storage);
    let subject = Subject { host, what: "the backup jobs", code: BlockCode::ServesBackups };
    judge_answer(ctx, Question::BackupJobs, &subject, |answer| {
        let Answer::BackupJobs(jobs) = answer else { return Ok(()) };
        let next = due_backup(ctx, None, &writes_to_storage)
            .or_else(|| next_run(ctx, jobs, BACKUP_AWAITED_WITHIN, &writes_to_storage));
        let Some((job, at)) = next else { return Ok(()) };
        blocked!("serves_backups/due", host, storage, job = job.id, at = format!("{at:.0}"))
            .lasting()
    })
}

/// The hosts on which a backup runs that needs `storage`.
pub fn hosts_backing_up_with<'a>(
    ctx: &'a PlanContext<'_>,
    storage: &'a str,
) -> impl Iterator<Item = &'a HostName> {
    // One that began before the service did counts for the storages of all jobs.
    let running = ctx.ledger.backups.running.values();
    let writing = running.filter(move |backup| backup.storages.contains(storage));
    let needing = ctx.graph.edges_of_running_backups().filter(move |edge| edge.is_for(storage));
    writing.map(|backup| &backup.host).chain(needing.map(|edge| &edge.from))
}

/// The mounts outside PVE by which hosts that are on or being woken keep `server` on.
pub fn mounts_in_use<'a>(
    ctx: &'a PlanContext<'a>,
    server: &Server,
) -> impl Iterator<Item = &'a Edge> + use<'a> {
    ctx.graph.edges_to(server).filter(|edge| edge.kind == Kind::Mount).filter(move |mount| {
        let (host, by) = (&mount.to, &mount.from);
        // A host that is off for its test wake is back within minutes.
        let is_on_or_coming = ctx.seen.is_member(by)
            || ctx.being_woken.contains(by)
            || ctx.ledger.test_wakes.contains_key(by);
        // Hosts that mount each other's shares would wait for each other for ever.
        let is_in_circle = !ctx.wanted(by) && ctx.graph.mounts_from(host, by);
        let yields = mount.kind.effects().yields && must_go_off(ctx, host);

        is_on_or_coming && !is_in_circle && !yields
    })
}
