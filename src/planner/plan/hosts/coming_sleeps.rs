//! Whether a host can go off when its last reason ends. That is read once before the power-off is
//! announced, so that the owner is not told a time that `spot` could know to be wrong.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{BlockCode, ReasonCode};
use spot_model::HostName;

use crate::ledger::NOTICE_BEFORE_SLEEP;
use crate::plan::constraints::inhibit::{backup_soon_at, inhibitors};
use crate::plan::context::PlanContext;
use crate::plan::hosts::power_off::{may_go_off, may_try_again};
use crate::reasons::schedule::{openings, shortest_sleep};
use crate::reasons::{Blocked, Blocker};

/// The announcement waits this long for missing answers, because it must not be lost.
const ANSWERS_WITHIN: Duration = Duration::from_secs(30);
const LOOKS_AGAIN: Duration = Duration::from_secs(2);
/// An inhibitor may end in time, so it is read again.
const INHIBITED_FOR: Duration = Duration::from_mins(5);

/// A power-off that is due within the next half hour.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ComingSleep {
    pub verdict: SleepVerdict,
    next_read: Timestamp,
    /// Set while answers are missing.
    asked_at: Option<Timestamp>,
}

impl ComingSleep {
    fn new(verdict: SleepVerdict, next_read: Timestamp) -> ComingSleep {
        ComingSleep { verdict, next_read, asked_at: None }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SleepVerdict {
    Unread,
    Free,
    /// Its next window opens too soon for a sleep.
    NeededAgain,
    Inhibited(Blocked),
}

pub type ComingSleeps = BTreeMap<HostName, ComingSleep>;

pub(in crate::plan) fn report(ctx: &PlanContext<'_>, before: &ComingSleeps) -> ComingSleeps {
    let hosts = ctx.policy.hosts().keys();
    hosts.filter_map(|host| Some((host.clone(), of_host(ctx, host, before.get(host))?))).collect()
}

fn of_host(
    ctx: &PlanContext<'_>,
    host: &HostName,
    before: Option<&ComingSleep>,
) -> Option<ComingSleep> {
    let (end, desired) = (announced_end(ctx, host)?, ctx.desired_state(host)?);
    let (settings, record) = (ctx.policy.host(host)?, ctx.ledger.host(host));
    let is_paused = desired.paused().is_some_and(|pause| end < pause.end())
        || desired.paused_by_signal.is_some();
    let follows = |opens: Timestamp| {
        (end..=end + shortest_sleep(record, settings).max(ctx.lead(host))).contains(&opens)
            && record.booked_off_until(opens).is_none()
    };
    if !is_paused && openings(ctx, host).any(follows) {
        return Some(ComingSleep::new(SleepVerdict::NeededAgain, ctx.now));
    }
    let known = before.cloned().unwrap_or(ComingSleep::new(SleepVerdict::Unread, ctx.now));
    if ctx.now < known.next_read {
        return Some(known);
    }
    let mut found = inhibitors(ctx, host, settings, false);
    found.extend(may_go_off(ctx, host, settings, desired).err());
    found.extend(backup_soon_at(ctx, host, end));
    found.extend(may_try_again(ctx, host).err());
    let mut blocks =
        found.iter().filter_map(Blocker::blocked).filter(|block| block.code != BlockCode::Busy);
    if let Some(block) = blocks.find(|block| block.until.is_none_or(|until| end < until)) {
        return Some(ComingSleep::new(
            SleepVerdict::Inhibited(block.clone()),
            ctx.now + INHIBITED_FOR,
        ));
    }
    let asked_at = known.asked_at.unwrap_or(ctx.now);
    if found.contains(&Blocker::AwaitingData) && ctx.now < asked_at + ANSWERS_WITHIN {
        ctx.waits_until(ctx.now + LOOKS_AGAIN);
        return Some(ComingSleep { asked_at: Some(asked_at), ..known });
    }
    Some(ComingSleep::new(SleepVerdict::Free, ctx.now + NOTICE_BEFORE_SLEEP))
}

/// The end of a host's last reason, if it is near and of a kind that is announced.
fn announced_end(ctx: &PlanContext<'_>, host: &HostName) -> Option<Timestamp> {
    let end =
        ctx.desired_state(host)?.until().filter(|end| *end <= ctx.now + NOTICE_BEFORE_SLEEP)?;
    let mut last = ctx.reasons(host).iter().filter(|reason| reason.until == Some(end));
    let is_announced = last.any(|reason| {
        reason.code.by_person() || matches!(reason.code, ReasonCode::Notice | ReasonCode::AtWork)
    });
    let is_ready = ctx.seen.is_member(host) && ctx.ledger.host(host).ready.is_some();
    (is_announced && is_ready && !ctx.seen.is_dry_run && !ctx.left_alone(host)).then_some(end)
}
