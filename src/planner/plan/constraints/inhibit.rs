//! Inhibitors: work or settings that keep a host on although it has no reason to be on, such as a
//! backup, a task or Ceph. Guests that cannot leave are not among them.
//!
//! Each one is active by default, can be switched off under `inhibit:`, counts as active when it
//! cannot be read, and has its own sentence and code. They are checked when a host is about to be
//! drained or powered off, once before that is announced, and rarely while one of them applies;
//! otherwise they cost no requests.

pub(in crate::plan) mod answers;
pub(in crate::plan) mod backups;
pub(in crate::plan) mod ceph;
pub(in crate::plan) mod ha;
pub(in crate::plan) mod in_use;
mod replication;
pub(in crate::plan) mod served;
pub(in crate::plan) mod tasks;
#[cfg(test)]
mod tests;

use std::time::Duration;

use spot_messages::{BlockCode, about};
use spot_model::upkeep::ScanKind;
use spot_model::{Answer, HostName, ObservedCeph, Question};
use spot_policy::{HostSettings, Inhibitor};

use self::answers::{Subject, has_pending_hook, judge_answer, shows_absence};
use self::backups::{no_backup, no_backup_soon};
use self::ha::ha_allows_power_off;
use self::in_use::{no_login, no_traffic, peaks_are_idle};
use self::replication::no_replication;
use self::served::served_verdicts;
use self::tasks::{no_foreign_task, no_machine_task};
use super::affinity::is_following_partner;
use super::rules::locked;
use crate::facts::hosts::pools::suspension_warning;
use crate::facts::priority::outage;
use crate::facts::{Blocker, PlanResult, blocked};
use crate::plan::context::PlanContext;

/// A host stays on for a scrub at most this long in one boot.
const MAX_WAIT_FOR_SCRUB: Duration = Duration::from_hours(24);
/// The same limit for a resilver, a raidz expansion, a device removal and a recovery of Ceph.
const MAX_WAIT_FOR_RESILVER: Duration = Duration::from_hours(72);

/// How far the drain of a host has come when its inhibitors are checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DrainPhase {
    /// Guests may still run on the host. The checks that must not hold up a drain are left out.
    Pending,
    /// All guests have left or stopped. The checks that block only the power-off apply too, such as
    /// that of the HA watchdog.
    Finished,
}

/// What stands against a power-off of `host`.
pub fn inhibitors(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
    phase: DrainPhase,
) -> Vec<Blocker> {
    inhibitors_of(Absence::Sleep, ctx, host, settings, phase)
}

/// Why a host is about to be away.
#[derive(PartialEq, Eq)]
enum Absence {
    Sleep,
    /// Before a reboot no hook sets Ceph's `noout` flag, and a scrub is always waited for.
    Reboot,
}

fn inhibitors_of(
    absence: Absence,
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
    phase: DrainPhase,
) -> Vec<Blocker> {
    let is_sleep = absence == Absence::Sleep;
    let mut verdicts: Vec<PlanResult> = Vec::new();
    let mut check = |inhibitor: Inhibitor, judge: &dyn Fn() -> PlanResult| {
        if !settings.uninhibited.contains(&inhibitor) {
            verdicts.push(judge());
        }
    };

    // Most inhibitors concern PVE only. For a machine, only its own tasks are checked.
    if let Some(machine) = ctx.seen.machines.get(host) {
        if machine.lists_tasks {
            check(Inhibitor::Tasks, &|| no_machine_task(ctx, host));
        }
    } else {
        check(Inhibitor::StayTag, &|| no_stay_tag(ctx, host));
        check(Inhibitor::Backups, &|| no_backup(ctx, host));
        check(Inhibitor::Backups, &|| no_backup_soon(ctx, host));
        check(Inhibitor::Tasks, &|| no_foreign_task(ctx, host));
        check(Inhibitor::Replication, &|| no_replication(ctx, host));
        let hook_may_set_flag = is_sleep && has_pending_hook(ctx, host);
        let may_interrupt_scan = is_sleep && must_go_off(ctx, host);
        let is_ceph_calm = |observed: &ObservedCeph| {
            if is_sleep {
                ceph::would_stay_off(ctx, host, observed)?;
            }
            if may_interrupt_scan {
                return Ok(());
            }
            ceph::no_recovery(ctx, host, observed, MAX_WAIT_FOR_RESILVER)
        };
        check(Inhibitor::Ceph, &|| ceph::can_spare(ctx, host, hook_may_set_flag, is_ceph_calm));
        // A test wake may interrupt a scan, but is not worth the risk of a suspended pool.
        if !may_interrupt_scan || ctx.ledger.test_wakes.contains_key(host) {
            check(Inhibitor::Zfs, &|| pools_allow_power_off(ctx, host, may_interrupt_scan));
        }
        if is_sleep && !must_go_off(ctx, host) {
            check(Inhibitor::Logins, &|| no_login(ctx, host));
            check(Inhibitor::Traffic, &|| no_traffic(ctx, host));
        }
        check(Inhibitor::Ha, &|| ha_allows_power_off(ctx, host, phase));
        check(Inhibitor::Locks, &|| no_lock(ctx, host));
    }

    verdicts.extend(settings.busy_while.iter().map(|check| is_not_busy(ctx, host, check)));
    verdicts.extend(served_verdicts(ctx, host, settings, phase));
    let mut blockers: Vec<_> = verdicts.into_iter().filter_map(Result::err).collect();

    // This takes a fresh reading each time, so it is left until nothing else is known to block.
    let is_free = blockers.iter().all(|blocker| blocker.blocked().is_none());
    if is_free && is_sleep && !must_go_off(ctx, host) {
        blockers.extend(peaks_are_idle(ctx, host).err());
    }
    blockers
}

/// Whether `spot down`, a test wake or an outage wants the host off. None of them waits for a scrub,
/// a resilver or a recovery, because ZFS and Ceph continue those after a boot.
pub(in crate::plan) fn must_go_off(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let record = ctx.ledger.host(host);
    ctx.desired_state(host).is_some_and(|desired| desired.commanded_off(record))
        || outage::affecting(ctx, host, None).is_some()
}

/// The work that a reboot of a drained host would interrupt. The host comes back, so tags and
/// mounts do not count.
pub(in crate::plan) fn against_reboot(ctx: &PlanContext<'_>, host: &HostName) -> Option<Blocker> {
    let settings = ctx.policy.host(host)?;
    let blockers = inhibitors_of(Absence::Reboot, ctx, host, settings, DrainPhase::Finished);
    blockers.into_iter().find(blocks_reboot)
}

/// Whether an inhibitor stands for work that a reboot would interrupt. A missing answer might.
fn blocks_reboot(blocker: &Blocker) -> bool {
    use BlockCode::{
        BusyWhile, Ceph, CephRecovery, ReplicationRunning, ServesBackups, ServesGuests, ZfsScan,
    };

    let Some(block) = blocker.blocked() else { return true };
    matches!(
        block.code,
        BusyWhile
            | Ceph
            | CephRecovery
            | ReplicationRunning
            | ServesBackups
            | ServesGuests
            | ZfsScan
    )
}

/// The tag with which an owner keeps a guest, and so its host, where it is.
pub const STAY_TAG: &str = "spot-stay";

/// Blocks while a running guest on `host` has the [`STAY_TAG`].
pub fn no_stay_tag(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    ctx.running_on(host)
        .find(|guest| guest.tags.contains(STAY_TAG))
        .map_or(Ok(()), |guest| blocked!("spot_stay", host, guest = guest.vmid).lasting())
}

/// Blocks while another program or a person has locked a guest on `host`. The locks of hibernated
/// guests and of migrations by `spot` do not count.
fn no_lock(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    for guest in ctx.guests_on(host) {
        let Some(lock) = guest.busy_lock() else { continue };
        // A running backup has its own sentence.
        let already_reported = guest.locked_by_backup() && no_backup(ctx, host).is_err();
        let is_ours = ctx.ledger.has_request_for(guest.vmid) || is_following_partner(ctx, guest);
        if !already_reported && !is_ours {
            return locked(guest, lock).lasting();
        }
    }
    Ok(())
}

fn is_not_busy(ctx: &PlanContext<'_>, host: &HostName, check: &str) -> PlanResult {
    let question = Question::Check { host: host.clone(), check: check.to_owned() };
    let subject = Subject { host, what: "a check", code: BlockCode::BusyWhile };
    judge_answer(ctx, question, &subject, |answer| {
        let busy = matches!(answer, Answer::Check(true));
        if busy { blocked!("busy_while", host, check).lasting() } else { Ok(()) }
    })
}

/// Blocks while a pool of `host` is suspended, and up to a time limit while ZFS scrubs, resilvers or
/// reshapes one.
fn pools_allow_power_off(
    ctx: &PlanContext<'_>,
    host: &HostName,
    may_interrupt_scan: bool,
) -> PlanResult {
    let record = ctx.ledger.host(host);
    let question = Question::Pools(host.clone());
    let health = record.upkeep.health.updated_by(ctx.seen, host);
    if shows_absence(ctx, &question, |_| health.pools.is_empty()) {
        return Ok(());
    }

    let subject = Subject { host, what: "its ZFS pools", code: BlockCode::Unread };
    judge_answer(ctx, question, &subject, |_| {
        if let Some(suspension) = suspension_warning(host, &health) {
            return suspension.lasting();
        }
        if may_interrupt_scan {
            return Ok(());
        }

        for (pool, kind, since) in health.running_scans() {
            let limit = match kind {
                ScanKind::Scrub => MAX_WAIT_FOR_SCRUB,
                ScanKind::Resilver | ScanKind::Expansion | ScanKind::Removal => {
                    MAX_WAIT_FOR_RESILVER
                }
            };
            // A scan that ZFS resumes after a boot keeps the date of its first start.
            let since = record.booted.map_or(since, |booted| booted.max(since));
            if ctx.set_timer(since + limit).is_running() {
                return blocked!("zfs_scan", host, kind, pool, limit = about(limit)).lasting();
            }
        }
        Ok(())
    })
}
