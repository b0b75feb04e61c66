//! Inhibitors: what keeps a host on without a reason of its own, other than its guests.
//!
//! Each one is active by default, can be switched off under `inhibit:`, counts as active when it
//! cannot be read, and has its own sentence and code. They are checked when a host is about to be
//! drained or powered off, and rarely while one of them applies; otherwise they cost no requests.

#[cfg(test)]
mod tests;

use std::time::Duration;

use jiff::Timestamp;

use super::affinity::follows;
use super::rights::shows_pool;
use super::rules::locked;
use crate::plan::scene::Scene;
use spot_model::{Answer, BackupJob, CLOCK_SKEW, GuestSeen, HostName, Question, ReplicationSeen, TaskSeen, Vmid, What, Whose};
use spot_policy::{BusyWhen, Host, Inhibitor, Serves};
use crate::reasons::storage::MOUNTED;
use crate::reasons::{Blocked, May, Not, blocked};
use spot_messages::{BlockCode, cause};

/// How long an answer that found nothing is valid …
const CLEAR_FOR: Duration = Duration::from_secs(100);
/// … and the age at which it is renewed while the host is being drained: a person may log in at any
/// time.
const RENEWED: Duration = Duration::from_secs(15);
/// How long an answer that found something stands before it is asked for again …
const SELDOM: Duration = Duration::from_secs(300);
/// … and a question without an answer: the host asked may just have left.
const UNREAD_FOR: Duration = Duration::from_secs(60);
/// A backup that begins within this time is waited for, because moving guests takes minutes …
const IMMINENT: Duration = Duration::from_secs(1800);
/// … or within this time, if the drain has begun already.
const AT_ONCE: Duration = Duration::from_secs(300);
/// How long a host without Ceph counts as such: Ceph is not installed faster than this.
const WITHOUT_CEPH_FOR: Duration = Duration::from_secs(540);
/// Ceph's monitors notice the loss of one of them within this time.
const CEPH_MISSES_AFTER: Duration = Duration::from_secs(30);
/// How long the HA manager keeps its watchdog after the last service has left a host.
const ARMED_FOR: Duration = Duration::from_secs(600);
/// How often the tasks of a machine are read while one runs: it goes off soon after the last.
const TASKS_AGAIN: Duration = Duration::from_secs(60);

/// What stands against a power-off of `host`. `empty` adds what concerns only a host without
/// guests: the HA manager's services and its watchdog.
pub fn inhibitors(scene: &Scene<'_>, host: &HostName, settings: &Host, empty: bool) -> Vec<Not> {
    let machine = scene.seen.machines.get(host);
    let mut all: Vec<May> = Vec::new();
    let mut check = |inhibitor, applies: bool, check: &dyn Fn() -> May| {
        all.extend((applies && !settings.uninhibited.contains(&inhibitor)).then(check));
    };
    // Most inhibitors concern PVE only. For a machine, only its own tasks are checked.
    let (pve, lists_tasks) = (machine.is_none(), machine.is_some_and(|it| it.lists_tasks));

    check(Inhibitor::Tasks, lists_tasks, &|| machine_tasks(scene, host));
    check(Inhibitor::StayTag, pve, &|| untagged(scene, host));
    check(Inhibitor::Backups, pve, &|| no_backup(scene, host));
    check(Inhibitor::Backups, pve, &|| backup_soon(scene, host));
    check(Inhibitor::Tasks, pve, &|| no_foreign_task(scene, host));
    check(Inhibitor::Replication, pve, &|| replication(scene, host));
    check(Inhibitor::Ceph, pve, &|| ceph(scene, host));
    check(Inhibitor::Ha, pve, &|| ha(scene, host, empty));
    check(Inhibitor::Locks, pve, &|| no_lock(scene, host));
    all.extend(settings.busy_while.iter().map(|check| busy(scene, host, check)));
    all.extend(serves(scene, host, settings));
    all.into_iter().filter_map(Result::err).collect()
}

/// Judges the answer to a question while it is fresh enough for its result, and asks again before
/// it expires.
fn asked(
    scene: &Scene<'_>,
    question: Question,
    (host, what, code): (&HostName, &str, BlockCode),
    judge: impl FnOnce(&Answer) -> May,
) -> May {
    let Some(stamped) = scene.seen.answers.get(&question) else {
        scene.ask(question);
        return Err(Not::Asked);
    };
    let age = scene.seen.turn_began.since(stamped.asked);
    let found = match &stamped.answer {
        Ok(answer) => judge(answer),
        Err(gap) => unread(host, what, code, &gap.why),
    };
    let good_for = match (&stamped.answer, &found) {
        (Err(_), _) => UNREAD_FOR,
        (Ok(_), Err(_)) => SELDOM,
        (Ok(_), Ok(())) => RENEWED,
    };
    if age > good_for {
        scene.ask(question);
    }
    // A block that was already reported stays until the new answer arrives. Otherwise it would be
    // lifted and reported again each time.
    let reported =
        |not: &Not| not.blocked().is_some_and(|it| scene.ledger.blocked.contains_key(&it.key()));
    // An outdated finding is not reported: the question is asked again first.
    let stands = found.as_ref().is_err_and(|not| age <= good_for + CLEAR_FOR || reported(not));
    if stands || age <= CLEAR_FOR { found } else { Err(Not::Asked) }
}

/// What cannot be read counts as active.
fn unread(host: &HostName, what: &str, code: BlockCode, why: &str) -> May {
    Blocked { code, ..blocked!("unread", host, what, why) }.never()
}

/// The tag with which an owner keeps a guest, and so its host, where it is.
pub const STAY_TAG: &str = "spot-stay";

pub fn untagged(scene: &Scene<'_>, host: &HostName) -> May {
    let tagged = scene.running_on(host).find(|guest| guest.tags.contains(STAY_TAG));
    tagged.map_or(Ok(()), |it| blocked!("spot_stay", host, guest = it.vmid).never())
}

/// A guest locked by another program or person. (Hibernated guests are always locked, and
/// migrations by `spot` have their own lock.)
fn no_lock(scene: &Scene<'_>, host: &HostName) -> May {
    scene.guests_on(host).try_for_each(|guest| {
        let Some(lock) = guest.busy_lock() else { return Ok(()) };
        // A running backup has its own sentence.
        let told = guest.locked_by_backup() && no_backup(scene, host).is_err();
        let ours = scene.ledger.at_work_on(guest.vmid) || follows(scene, guest);
        if told || ours { Ok(()) } else { locked(guest, lock).never() }
    })
}

fn running<'a>(scene: &Scene<'a>) -> impl Iterator<Item = &'a TaskSeen> {
    // The task list of a host that is off no longer changes.
    let up = move |task: &&TaskSeen| scene.seen.is_member(&task.host);
    scene.seen.tasks.iter().filter(|task| task.running()).filter(up)
}

fn no_backup(scene: &Scene<'_>, host: &HostName) -> May {
    let here = running(scene).any(|task| task.what == What::Backup && task.host == *host);
    if here { blocked!("backup_running", host).never() } else { Ok(()) }
}

/// Whether a guest that prefers another host may leave before its backup: PVE lists a host's guests
/// when the backup begins, and a guest that has left before its turn is not backed up at all.
pub fn backed_up(scene: &Scene<'_>, vmid: Vmid, guest: &GuestSeen) -> May {
    let host = &guest.host;
    scene.ask_every(Question::BackupJobs, SELDOM);
    scene.seen.age(&Question::BackupJobs).ok_or(Not::Asked)?;
    let jobs = &scene.ledger.backups.jobs;
    let its = |job: &BackupJob| {
        let here = job.node.as_ref().is_none_or(|node| node == host);
        job.enabled && here && job.whose.includes(vmid, guest.pool.as_deref())
    };
    // The backup task of a single guest bears its number.
    let several =
        |task: &TaskSeen| task.host == *host && task.what == What::Backup && task.guest.is_none();
    if running(scene).any(several) && (jobs.is_empty() || jobs.iter().any(its)) {
        return Err(Not::yet(cause!("backup/may_come", host)));
    }
    if next_run(scene, jobs, AT_ONCE, &its).or_else(|| awaited(scene, Some(host), &its)).is_some() {
        return Err(Not::yet(cause!("backup/soon", host)));
    }
    Ok(())
}

/// A backup that begins within half an hour and includes guests that are still there.
fn backup_soon(scene: &Scene<'_>, host: &HostName) -> May {
    if scene.guests_on(host).next().is_none() {
        return Ok(());
    }
    let theirs = |job: &BackupJob| {
        let here = job.node.as_ref().is_none_or(|node| node == host);
        // If PVE does not list the guests of a pool, any guest may belong to it.
        let untold = matches!(&job.whose, Whose::Pool(pool) if !shows_pool(scene, pool));
        let mut guests = scene.guests_on(host);
        here && (untold || guests.any(|it| job.whose.includes(it.vmid, it.pool.as_deref())))
    };
    // A drain that has begun continues, unless the backup is only minutes away.
    let within = if scene.ledger.emptying(host) { AT_ONCE } else { IMMINENT };
    let soon = |(job, at): (&BackupJob, Timestamp)| {
        blocked!("backup_soon", host, job = job.id, at = format!("{at:.0}")).never()
    };
    awaited(scene, Some(host), &theirs).map_or(Ok(()), soon)?;
    asked(scene, Question::BackupJobs, (host, "the backup jobs", BlockCode::BackupSoon), |answer| {
        let Answer::BackupJobs(jobs) = answer else { return Ok(()) };
        next_run(scene, jobs, within, &theirs).map_or(Ok(()), soon)
    })
}

type Jobs<'a> = &'a dyn Fn(&BackupJob) -> bool;

/// One of `these` jobs that is due, unless its backup has begun `on` that host.
fn awaited<'a>(
    scene: &Scene<'a>,
    on: Option<&HostName>,
    these: Jobs<'_>,
) -> Option<(&'a BackupJob, Timestamp)> {
    let begun = |due: Timestamp| {
        let mut backups = scene.seen.tasks.iter().filter(|task| task.what == What::Backup);
        backups.any(|task| Some(&task.host) == on && task.started + CLOCK_SKEW >= due)
    };
    scene.ledger.backups.awaited(scene.now).find(|(job, at)| these(job) && !begun(*at))
}

/// The first of `these` jobs to begin `within` this time.
fn next_run<'a>(
    scene: &Scene<'_>,
    jobs: &'a [BackupJob],
    within: Duration,
    these: Jobs<'_>,
) -> Option<(&'a BackupJob, Timestamp)> {
    let runs = jobs.iter().filter_map(|job| Some((job, job.next_run.filter(|_| job.enabled)?)));
    let soon = runs.filter(|(job, at)| scene.now < *at && *at <= scene.now + within && these(job));
    soon.min_by_key(|(_, at)| *at)
}

/// Any task on the host that `spot` did not start. (Backups have their own sentence.)
fn no_foreign_task(scene: &Scene<'_>, host: &HostName) -> May {
    // Guests that the HA manager moves along with one of ours are ours too.
    let along = |task: &TaskSeen| {
        let guest = task.guest.and_then(|guest| scene.guest(guest));
        task.moves() && guest.is_some_and(|guest| follows(scene, guest))
    };
    let ours = |task: &TaskSeen| {
        scene.ledger.in_flight().any(|(_, _, asked)| {
            // Tasks that the HA manager starts for us belong to root, and an answer may have been
            // lost.
            let same_kind = match asked.request.migrates() {
                true => task.moves(),
                false => asked.request.task() == Some(task.what),
            };
            asked.upid() == Some(&task.upid) || same_kind && asked.request.guest() == task.guest
        })
    };
    let task = running(scene).find(|task| {
        task.host == *host && task.what != What::Backup && !ours(task) && !along(task)
    });
    task.map_or(Ok(()), |task| blocked!("task_running", host, task = task.label).never())
}

fn machine_tasks(scene: &Scene<'_>, host: &HostName) -> May {
    let question = Question::MachineTasks(host.clone());
    scene.ask_every(question.clone(), TASKS_AGAIN);
    asked(scene, question, (host, "the task list", BlockCode::TaskRunning), |answer| {
        let Answer::MachineTasks(tasks) = answer else { return Ok(()) };
        tasks.first().map_or(Ok(()), |task| blocked!(MACHINES, "task_running", host, task).never())
    })
}

fn busy(scene: &Scene<'_>, host: &HostName, check: &str) -> May {
    let question = Question::Check { host: host.clone(), check: check.to_owned() };
    asked(scene, question, (host, "a check", BlockCode::BusyWhile), |answer| {
        let busy = matches!(answer, Answer::Check(true));
        if busy { blocked!("busy_while", host, check).never() } else { Ok(()) }
    })
}

fn replication(scene: &Scene<'_>, host: &HostName) -> May {
    let (what, code) = ("the replication", BlockCode::ReplicationRunning);
    asked(scene, Question::Replications, (host, what, code.clone()), |answer| {
        let Answer::Replications(all) = answer else { return Ok(()) };
        let its = |job: &&ReplicationSeen| job.running && (job.from == *host || job.to == *host);
        let Some(ReplicationSeen { guest, from, to, .. }) = all.jobs.iter().find(its) else {
            return Ok(());
        };
        let blocked = blocked!("replication_running", host, guest = *guest, from, to);
        Blocked { guest: None, ..blocked }.never()
    })?;
    // A host that is starting or shutting down replicates nothing.
    let stays = |other: &HostName| scene.seen.is_member(other) && !scene.state(other).passes();
    let Some(Answer::Replications(all)) = scene.seen.last(&Question::Replications) else {
        return Ok(());
    };
    let silent = all.unread.iter().find(|(other, _)| stays(other));
    silent.map_or(Ok(()), |(_, why)| unread(host, what, code, why))
}

fn ceph(scene: &Scene<'_>, host: &HostName) -> May {
    let (question, unread) = (Question::Ceph(host.clone()), (host, "Ceph", BlockCode::Ceph));
    let serves = |known: &Answer| matches!(known, Answer::Ceph(seen) if !seen.daemons.is_empty());
    if scene.seen.answer(&question, WITHOUT_CEPH_FOR).is_some_and(|known| !serves(known)) {
        return Ok(());
    }
    asked(scene, question.clone(), unread, |answer| {
        let Answer::Ceph(seen) = answer else { return Ok(()) };
        match (&seen.needed, seen.daemons.is_empty() || seen.noout) {
            (Some((daemon, words)), _) => blocked!("ceph", host, daemon, words).never(),
            (None, false) => blocked!("ceph/flag", host, daemons = seen.daemons.join(", ")).never(),
            (None, true) => Ok(()),
        }
    })?;
    // Hosts that left after the answer still counted in it.
    let left = scene.ledger.hosts.values().filter(|record| !record.member);
    let counts = left.filter_map(|record| record.since).max().map(|at| at + CEPH_MISSES_AFTER);
    let asked = scene.seen.answers.get(&question).map(|known| known.asked.civil);
    let Some(counts) = counts.filter(|_| asked < counts) else { return Ok(()) };
    if !scene.before(counts) {
        scene.ask(question);
    }
    Err(Not::Asked)
}

/// HA services that are guests migrate like any other guest. Services that remain on an empty host,
/// and the watchdog, block the power-off.
fn ha(scene: &Scene<'_>, host: &HostName, empty: bool) -> May {
    if scene.seen.in_maintenance.contains(host) {
        return blocked!("maintenance", host).never();
    }
    let unread = (host, "the HA manager's view", BlockCode::Ha);
    asked(scene, Question::HaStatus, unread, |answer| {
        let Answer::HaStatus(status) = answer else { return Ok(()) };
        if status.hosts.get(host).is_some_and(|word| word == "maintenance") {
            return blocked!("maintenance", host).never();
        }
        let stuck = status.immovable_on(host);
        if let Some(mode) = status.disarmed_mode().filter(|_| !stuck.is_empty()) {
            return blocked!("ha/disarmed", host, mode, sids = stuck.join(", ")).never();
        }
        if !empty {
            return Ok(());
        }
        // Guests that left after the HA manager was asked are gone.
        let left = |sid: &str| {
            let number = sid.split_once(':').and_then(|(_, number)| number.parse().ok());
            let look = number.and_then(|number| scene.seen.guests.get(&Vmid(number)));
            look.is_some_and(|look| look.host != *host)
        };
        let ha_managed = status.ha_managed(host).filter(|(sid, _)| !left(sid));
        let sids: Vec<String> = ha_managed.map(|(sid, _)| sid.to_owned()).collect();
        if !sids.is_empty() {
            return ha_services(host, &sids, status.shutdown_policy.as_deref()).never();
        }
        if !status.armed(host) {
            return Ok(());
        }
        scene.ask_every(Question::HaStatus, UNREAD_FOR);
        blocked!("ha/armed", host).until(disarmed_at(scene, host)).yet()
    })
}

/// When the HA manager closes its watchdog, if a guest has left the host lately.
fn disarmed_at(scene: &Scene<'_>, host: &HostName) -> Option<Timestamp> {
    let last = *scene.ledger.last_left().get(host)?;
    Some(last + ARMED_FOR).filter(|until| *until > scene.now)
}

fn ha_services(host: &HostName, sids: &[String], policy: Option<&str>) -> Blocked {
    let what = match policy {
        Some("migrate") => "it would wait until it has moved them",
        Some("failover") => "they would stop and start elsewhere",
        Some("freeze") => "they would stop until the host is back",
        Some(_) | None => "they would stop and start elsewhere a minute later",
    };
    blocked!("ha", host, sids = sids.join(", "), policy = policy.unwrap_or("conditional"), what)
}

/// Services that the host provides to others, according to the policy.
fn serves(scene: &Scene<'_>, host: &HostName, settings: &Host) -> Vec<May> {
    let mut said = Vec::new();
    for served in &settings.serves {
        match served {
            // 0: the cluster has no QDevice.
            Serves::Qnetd if matches!(scene.ledger.device, Some((_, 0, _))) => {}
            Serves::Qnetd => said.push(blocked!("serves_qnetd", host).never()),
            Serves::Storage { name, busy_when } => {
                said.push(match busy_when {
                    BusyWhen::Guests => guests_use(scene, host, name),
                    BusyWhen::Backups => backups_use(scene, host, name),
                });
                said.push(mounted(scene, host, name));
            }
        }
    }
    said
}

/// The first guest that runs on another host and uses `storage`. One is enough, so no other is
/// asked about while it is known.
fn guests_use(scene: &Scene<'_>, host: &HostName, storage: &str) -> May {
    let mut unknown = Vec::new();
    for guest in scene.guests().filter(|it| it.status.may_run() && scene.seen.is_member(&it.host)) {
        let vmid = &guest.vmid;
        if guest.host == *host {
            continue;
        }
        let stamped = scene.seen.answers.get(&Question::Guest(*vmid));
        let age = stamped.map(|one| scene.seen.turn_began.since(one.asked));
        match stamped.map(|one| &one.answer) {
            Some(Ok(Answer::Guest(facts))) if facts.storages.contains(storage) => {
                if age > Some(SELDOM) {
                    scene.ask_facts(*vmid);
                }
                let (guest, on) = (*vmid, &guest.host);
                let blocked = blocked!("serves_guests", host, storage, guest, on);
                return Blocked { guest: None, ..blocked }.never();
            }
            Some(Ok(Answer::Guest(_))) if age <= Some(SELDOM) => {}
            Some(Err(gap)) => {
                if age > Some(RENEWED) {
                    scene.ask_facts(*vmid);
                }
                let what = "what other guests have on its storage";
                return unread(host, what, BlockCode::ServesGuests, &gap.to_string());
            }
            Some(Ok(_)) | None => unknown.push(*vmid),
        }
    }
    if unknown.is_empty() {
        return Ok(());
    }
    for vmid in unknown {
        scene.ask_facts(vmid);
    }
    Err(Not::Asked)
}

/// PVE does not list the target storage of a running backup, so any backup on another host may use
/// this one. A backup that is due is known from its job.
fn backups_use(scene: &Scene<'_>, host: &HostName, storage: &str) -> May {
    let elsewhere = running(scene).find(|task| task.what == What::Backup && task.host != *host);
    if let Some(task) = elsewhere {
        return blocked!("serves_backups", host, storage, on = task.host).never();
    }
    let due = |(job, at): (&BackupJob, Timestamp)| {
        blocked!("serves_backups/due", host, storage, job = job.id, at = format!("{at:.0}")).never()
    };
    let to_it = |job: &BackupJob| job.storage.as_deref() == Some(storage);
    awaited(scene, None, &to_it).map_or(Ok(()), due)?;
    let unread = (host, "the backup jobs", BlockCode::ServesBackups);
    asked(scene, Question::BackupJobs, unread, |answer| {
        let Answer::BackupJobs(jobs) = answer else { return Ok(()) };
        next_run(scene, jobs, IMMINENT, &to_it).map_or(Ok(()), due)
    })
}

/// A network file system that remains enabled on a host that stays on: its mount would hang there.
fn mounted(scene: &Scene<'_>, host: &HostName, storage: &str) -> May {
    let unread = (host, "who mounts the storage", BlockCode::StorageMounted);
    let members = scene.seen.members();
    asked(scene, Question::Storages, unread, |answer| {
        let Answer::Storages(storages) = answer else { return Ok(()) };
        let config =
            storages.get(storage).filter(|it| !it.disabled && MOUNTED.contains(&&*it.kind));
        let Some(config) = config else { return Ok(()) };
        let uses = |member: &&HostName| {
            *member != host && config.hosts.as_ref().is_none_or(|hosts| hosts.contains(*member))
        };
        let Some(by) = members.iter().find(uses) else { return Ok(()) };
        blocked!("storage_mounted", host, storage, by, kind = config.kind).never()
    })
}
