//! What a host provides to others (`serves:` in the policy) keeps it on while it is in use: the
//! QDevice's server, and storages for guests or backups. So does a storage that it is known to serve
//! without `serves`, but only for the running guests that have a disk there.

use spot_messages::{BlockCode, phrase};
use spot_model::{Answer, BackupJob, GuestFacts, HostName, Question, TaskKind, Vmid};
use spot_policy::{BusyWhen, HostSettings, Serves};

use super::DrainPhase;
use super::answers::{
    ALL_CLEAR_RENEWED_AFTER, FINDING_RENEWED_AFTER, Subject, has_pending_hook, judge_answer,
    read_since_hooks,
};
use super::backups::{BACKUP_AWAITED_WITHIN, due_backup, next_run};
use super::tasks::hosts_with_restore;
use crate::facts::storages::served::MOUNTED;
use crate::facts::storages::undeclared::UndeclaredDiskStorages;
use crate::facts::{Blocked, Blocker, Guest, PlanResult, blocked};
use crate::plan::constraints::out_of_reach::{may_be_running, may_run_out_of_reach};
use crate::plan::constraints::rules::running_tasks;
use crate::plan::context::PlanContext;

/// One verdict for each check of what `host` provides to others.
pub(super) fn served_verdicts(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
    phase: DrainPhase,
) -> Vec<PlanResult> {
    let mut verdicts = Vec::new();
    for served in &settings.serves {
        match served {
            // A QDevice without votes means that the cluster has none.
            Serves::Qnetd if ctx.ledger.device.is_some_and(|device| device.votes == 0) => {}
            Serves::Qnetd => verdicts.push(blocked!("serves_qnetd", host).lasting()),
            Serves::Storage { name, busy_when } => {
                verdicts.push(match busy_when {
                    BusyWhen::Guests => no_guest_uses(ctx, host, name, phase),
                    BusyWhen::Backups => no_backup_uses(ctx, host, name),
                });
                if let Some(on) = hosts_with_restore(ctx).find(|on| *on != host) {
                    let blocked = blocked!("serves_backups/restore", host, storage = name, on);
                    verdicts.push(blocked.lasting());
                }
                verdicts.push(not_mounted_elsewhere(ctx, host, name));
            }
        }
    }
    verdicts.push(no_guest_uses_undeclared(ctx, host, phase));
    verdicts
}

/// Blocks while a guest on another host uses `storage`. A guest whose host sleeps together with
/// `host` blocks only the power-off, not the drain: it may be waiting for a guest of `host` to stop
/// first.
fn no_guest_uses(
    ctx: &PlanContext<'_>,
    host: &HostName,
    storage: &str,
    phase: DrainPhase,
) -> PlanResult {
    let elsewhere = guests_elsewhere(ctx, host, phase);
    let user = storage_user(ctx, host, elsewhere, |config| config.storages.contains(storage))?;
    user.map_or(Ok(()), |user| used_by(host, storage, user))
}

/// The same for the storages that `host` is known to serve, although its policy does not say so.
fn no_guest_uses_undeclared(
    ctx: &PlanContext<'_>,
    host: &HostName,
    phase: DrainPhase,
) -> PlanResult {
    storages_are_read(ctx, host)?;
    let storages = UndeclaredDiskStorages::of_host(ctx, host);
    let user = undeclared_user(ctx, host, &storages, guests_elsewhere(ctx, host, phase))?;
    user.map_or(Ok(()), |(user, storage)| used_by(host, storage, user))
}

fn guests_elsewhere<'a>(
    ctx: &PlanContext<'a>,
    host: &HostName,
    phase: DrainPhase,
) -> impl Iterator<Item = Guest<'a>> {
    let is_exempt = move |vmid: Vmid| {
        phase == DrainPhase::Pending && ctx.needs.stopping_together.contains(&vmid)
    };
    ctx.guests().filter(move |guest| guest.host != *host && !is_exempt(guest.vmid))
}

fn used_by(host: &HostName, storage: &str, user: Guest<'_>) -> PlanResult {
    let blocked = blocked!("serves_guests", host, storage, guest = user.vmid, on = user.host);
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

/// The first of `guests` that runs with a disk on one of these `storages`, and that storage.
pub fn undeclared_user<'a, 's>(
    ctx: &PlanContext<'_>,
    host: &HostName,
    storages: &UndeclaredDiskStorages<'s>,
    guests: impl Iterator<Item = Guest<'a>>,
) -> PlanResult<Option<(Guest<'a>, &'s String)>> {
    if storages.is_empty() {
        return Ok(None);
    }

    let possible = guests.filter(|guest| storages.may_be_used_by(ctx, *guest));
    let user = storage_user(ctx, host, possible, |config| storages.attached_in(config).is_some())?;
    Ok(user.and_then(|user| Some((user, storages.used_by(ctx, user)?))))
}

/// The first of `guests` that runs, and whose configuration `uses` a storage that `host` or one of
/// its guests serves. One user is enough to block, so the configurations of the others are asked
/// for only while no user is known.
pub fn storage_user<'a>(
    ctx: &PlanContext<'_>,
    host: &HostName,
    guests: impl Iterator<Item = Guest<'a>>,
    uses: impl Fn(&GuestFacts) -> bool,
) -> PlanResult<Option<Guest<'a>>> {
    let mut unknown = Vec::new();
    for guest in guests {
        // Its host cannot be asked, so the last known configuration counts.
        if may_run_out_of_reach(ctx, guest) && ctx.seen.guest_facts(guest.vmid).is_some_and(&uses) {
            return Ok(Some(guest));
        }
        let may_use_disks = guest.status.may_run() || may_be_running(ctx, guest);
        if !may_use_disks || !ctx.seen.is_member(&guest.host) {
            continue;
        }

        let stamped = ctx.seen.answers.get(&Question::Guest(guest.vmid));
        let age = stamped.map(|read| ctx.seen.turn_began.since(read.asked));
        match stamped.map(|read| &read.answer) {
            Some(Ok(Answer::Guest(config))) if uses(config) => {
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

/// Blocks while a backup may write to `storage`, or soon will. PVE does not list the target storage
/// of a running backup, so any backup on another host counts. The target of a backup that is due is
/// known from its job.
fn no_backup_uses(ctx: &PlanContext<'_>, host: &HostName, storage: &str) -> PlanResult {
    let elsewhere =
        running_tasks(ctx).find(|task| task.kind == TaskKind::Backup && task.host != *host);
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

/// Blocks while `storage` is a network file system that is still enabled on another host that is
/// on, because its mount would hang there.
pub(super) fn not_mounted_elsewhere(
    ctx: &PlanContext<'_>,
    host: &HostName,
    storage: &str,
) -> PlanResult {
    if has_pending_hook(ctx, host) {
        return Ok(());
    }
    judge_other_mounts(ctx, host, storage, |by, kind| {
        let blocked = blocked!("storage_mounted", host, storage, by, kind);
        // The usual remedy disables the storage on all hosts, which would take a disk away.
        let user = guests_elsewhere(ctx, host, DrainPhase::Pending).find(|guest| {
            let config = ctx.seen.guest_facts(guest.vmid);
            guest.status.may_run() && config.is_some_and(|config| config.storages.contains(storage))
        });
        match user {
            Some(user) => blocked.remedy(phrase!(CAUSES, "remedy/mount_in_use", user = user.vmid)),
            None => blocked,
        }
        .lasting()
    })
}

/// Lets `judge` decide about each other host that has `storage` mounted, given the storage's type.
pub fn judge_other_mounts(
    ctx: &PlanContext<'_>,
    host: &HostName,
    storage: &str,
    judge: impl Fn(&HostName, &str) -> PlanResult,
) -> PlanResult {
    if ctx.seen.standalone_is_off() {
        return Ok(());
    }

    read_since_hooks(ctx, host, &Question::Storages)?;
    let subject = Subject { host, what: "who mounts the storage", code: BlockCode::StorageMounted };
    judge_answer(ctx, Question::Storages, &subject, |answer| {
        let Answer::Storages(storages) = answer else { return Ok(()) };
        let Some(config) = storages.get(storage) else { return Ok(()) };
        if config.disabled || !MOUNTED.contains(&config.kind.as_str()) {
            return Ok(());
        }

        ctx.seen
            .members()
            .iter()
            .filter(|member| {
                *member != host && config.hosts.as_ref().is_none_or(|hosts| hosts.contains(*member))
            })
            .try_for_each(|by| judge(by, &config.kind))
    })
}
