//! Whether Ceph can do without a host.

use std::time::Duration;

use spot_messages::{BlockCode, about, list};
use spot_model::ceph::is_osd;
use spot_model::{Answer, HostName, Observation, ObservedCeph, Question};
use spot_policy::{Inhibitor, Policy};

use super::answers::{Subject, judge_answer, read_since_hooks, shows_absence};
use crate::facts::{Blocked, Blocker, PlanResult, blocked};
use crate::ledger::CephTrouble;
use crate::plan::context::PlanContext;
use crate::reasons::ceph::{lost_host, may_rescue};

/// Ceph's monitors notice the loss of one of them within this time.
const CEPH_NOTICES_LOSS_WITHIN: Duration = Duration::from_secs(30);

/// What Ceph will say to a later sleep of a host, judged by what it says now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CephVerdict {
    Spares,
    /// It needs the host while another one is off, or until its recovery has ended.
    NeedsForNow(Blocked),
    /// The host stays on until its owner removes the cause.
    KeepsOn(Blocked),
}

/// `None` if `host` has no daemon of Ceph, if that was not read, or if its policy ignores Ceph.
pub fn ceph_verdict(policy: &Policy, seen: &Observation, host: &HostName) -> Option<CephVerdict> {
    let settings = policy.host(host)?;
    let ceph = seen.ceph(host)?;
    if ceph.daemons.is_empty() || settings.uninhibited.contains(&Inhibitor::Ceph) {
        return None;
    }

    let may_pass = ceph.status.recovering_pgs > 0 || absent_hosts(seen, ceph).next().is_some();
    let flag = if settings.before_off.is_empty() { missing_flag(seen, host, ceph) } else { None };
    Some(match (objection(seen, host, ceph), several_copies(host, ceph).or(flag)) {
        (Some(objection), _) if !may_pass => CephVerdict::KeepsOn(objection),
        (_, Some(setting)) => CephVerdict::KeepsOn(setting),
        (Some(objection), None) => CephVerdict::NeedsForNow(objection),
        (None, None) => CephVerdict::Spares,
    })
}

/// Blocks unless Ceph lets all daemons of `host` stop, and will not mark its OSDs out. The
/// `further_checks` judge the same answer, so that it is read less often while one of them blocks.
pub(super) fn can_spare(
    ctx: &PlanContext<'_>,
    host: &HostName,
    hook_may_set_flag: bool,
    further_checks: impl FnOnce(&ObservedCeph) -> PlanResult,
) -> PlanResult {
    let question = Question::Ceph(host.clone());
    let has_daemons =
        |answer: &Answer| matches!(answer, Answer::Ceph(ceph) if !ceph.daemons.is_empty());
    if shows_absence(ctx, &question, |answer| !has_daemons(answer)) {
        return Ok(());
    }

    read_since_hooks(ctx, host, &question)?;
    let subject = Subject { host, what: "Ceph", code: BlockCode::Ceph };
    judge_answer(ctx, question.clone(), &subject, |answer| {
        let Answer::Ceph(ceph) = answer else { return Ok(()) };
        let flag = if hook_may_set_flag { None } else { missing_flag(ctx.seen, host, ceph) };
        let setting = several_copies(host, ceph).or(flag);
        objection(ctx.seen, host, ceph).or(setting).map_or(Ok(()), Blocked::lasting)?;
        further_checks(ceph)
    })?;

    read_since_last_host_left(ctx, question)
}

/// Blocks a sleep after which `host` would be woken for Ceph at once.
pub(super) fn would_stay_off(
    ctx: &PlanContext<'_>,
    host: &HostName,
    ceph: &ObservedCeph,
) -> PlanResult {
    if !ceph.layout.contains_key(host) || may_rescue(ctx, host).is_err() {
        return Ok(());
    }

    let why = match lost_host(ctx) {
        Some((_, lost)) => CephTrouble::HostLost(lost.clone()),
        None if ceph.status.inactive_pgs > 0 => CephTrouble::Inactive,
        None => return Ok(()),
    };
    blocked!("ceph/trouble", host, why).lasting()
}

/// Blocks during a recovery, for up to `limit` in one boot. Ceph lets an OSD stop that is still
/// catching up, so a host with short hours would never get a full copy.
pub(super) fn no_recovery(
    ctx: &PlanContext<'_>,
    host: &HostName,
    ceph: &ObservedCeph,
    limit: Duration,
) -> PlanResult {
    if ceph.status.recovering_pgs == 0 || !ceph.has_osds() {
        return Ok(());
    }

    let began = ctx.ledger.ceph.recovering_since.unwrap_or(ctx.now);
    let since = ctx.ledger.host(host).booted.map_or(began, |booted| booted.max(began));
    if ctx.set_timer(since + limit).is_running() {
        return blocked!("ceph_recovery", host, limit = about(limit)).lasting();
    }
    Ok(())
}

/// Ceph's own objection. Only if its cause is unknown does the remedy offer to ignore Ceph, because
/// with the other causes that would stop the guests' disks.
fn objection(seen: &Observation, host: &HostName, ceph: &ObservedCeph) -> Option<Blocked> {
    let (daemon, words) = ceph.needed.as_ref()?;
    let others = list(absent_hosts(seen, ceph));

    Some(if !others.is_empty() {
        blocked!("ceph/off", host, daemon, others)
    } else if !ceph.status.is_healthy {
        blocked!("ceph", host, daemon, words)
    } else if is_osd(daemon) {
        let cause = match &ceph.pool_without_spare {
            Some(pool) => pool.to_string(),
            None => "a pool has no copy to spare, as with size 2 and min_size 2".to_owned(),
        };
        blocked!("ceph/copies", host, cause)
    } else {
        blocked!("ceph/daemon", host, daemon, words)
    })
}

fn absent_hosts<'a>(
    seen: &Observation,
    ceph: &'a ObservedCeph,
) -> impl Iterator<Item = &'a HostName> {
    ceph.layout.keys().filter(|host| seen.is_absent(host))
}

fn several_copies(host: &HostName, ceph: &ObservedCeph) -> Option<Blocked> {
    let pool = ceph.pool_by_osd.as_ref()?;
    Some(blocked!("ceph/domain", host, pool))
}

fn missing_flag(seen: &Observation, host: &HostName, ceph: &ObservedCeph) -> Option<Blocked> {
    let node = seen.node(host);
    ceph.misses_noout().then(|| blocked!("ceph/flag", host, node, daemons = list(ceph.osds())))
}

/// Waits for an answer from after Ceph has noticed the last host that left. An earlier answer still
/// counts on the daemons of that host.
fn read_since_last_host_left(ctx: &PlanContext<'_>, question: Question) -> PlanResult {
    let left_at = ctx
        .ledger
        .hosts
        .values()
        .filter(|record| !record.member)
        .filter_map(|record| record.since)
        .max();
    let Some(left_at) = left_at else {
        return Ok(());
    };
    let noticed_at = left_at + CEPH_NOTICES_LOSS_WITHIN;
    if ctx.seen.answers.get(&question).is_some_and(|read| read.asked.civil >= noticed_at) {
        return Ok(());
    }

    if ctx.set_timer(noticed_at).has_expired() {
        ctx.ask(question);
    }
    Err(Blocker::AwaitingData)
}
