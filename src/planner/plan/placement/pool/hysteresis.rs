//! A host is woken for the pool only when the lack of room has lasted, and its guests are
//! gathered elsewhere only when room is expected to last.
//!
//! How long room lasts is learned for each time of day, from the last two weeks. A host is started
//! for the pool at most `starts_a_day` times.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};
use spot_model::HostName;
use spot_policy::Policy;

use crate::facts::priority::pause::kept_off;
use crate::facts::{Blocked, blocked};
use crate::ledger::{Entry, SAVING_LASTS};
use crate::plan::context::PlanContext;
use crate::plan::state::HostState;

/// A host is woken to replace a more expensive one when that has been possible for this long.
const EXCHANGE_AFTER: Duration = Duration::from_mins(5);
/// When the other hosts have had room for this long, the host counts as spare. If the room is
/// expected to last, its guests move then.
const ROOM_COUNTS_AFTER: Duration = Duration::from_mins(10);
/// If the room is not expected to last, the guests move only when it has outlasted a lunch break …
const SHORTEST_BREAK: Duration = Duration::from_mins(65);
/// … and has lasted this much longer than it usually does at that time of day.
const BEYOND_USUAL_BREAK: Duration = Duration::from_mins(5);

/// Why the pool needs a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PoolNeed {
    /// The other hosts are full.
    Full,
    /// Guests would have no room without it.
    Room,
    /// The helper was lost, and its guests wait for it.
    Lost,
    /// The need has ended, but the host lingers until the room on the others is expected to last.
    Past,
}

/// Whether a host is needed, and since when without a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NeedTimer {
    pub need: Option<PoolNeed>,
    since: Timestamp,
}

impl NeedTimer {
    pub fn after(last: Option<&NeedTimer>, need: Option<PoolNeed>, now: Timestamp) -> NeedTimer {
        let since = match last {
            Some(last) if last.need.is_some() == need.is_some() => last.since.min(now),
            Some(_) | None => now,
        };
        NeedTimer { need, since }
    }
}

/// A host is on for the pool.
pub struct OnForPool {
    pub need: PoolNeed,
    pub since: Timestamp,
    pub until: Option<Timestamp>,
}

#[derive(Default)]
pub struct PoolVerdict {
    pub on: Option<OnForPool>,
    pub entry: Option<Entry>,
    pub blocked: Option<Blocked>,
    /// When the host will be woken in place of another one.
    pub exchange_at: Option<Timestamp>,
}

/// Decides whether `host` is on for the pool. `replaced` says that another host has begun to carry
/// guests since this one did.
pub fn judge(
    ctx: &PlanContext<'_>,
    host: &HostName,
    timer: NeedTimer,
    replaced: bool,
) -> PoolVerdict {
    match timer.need {
        Some(need) => while_needed(ctx, host, need, timer.since),
        None => while_spare(ctx, host, timer.since, replaced),
    }
}

/// The pool has had this `need` for `host` from `since` on.
fn while_needed(
    ctx: &PlanContext<'_>,
    host: &HostName,
    need: PoolNeed,
    since: Timestamp,
) -> PoolVerdict {
    let on = |since| Some(OnForPool { need, since, until: None });
    if let Some(period) = ctx.ledger.host(host).on_periods.open() {
        return PoolVerdict { on: on(period.from), ..PoolVerdict::default() };
    }

    let is_on = is_on(ctx, host);
    let delay = match need {
        PoolNeed::Full if !is_on_for_pool(ctx, host) => {
            ctx.policy.when_full_rules(host).map(|when| when.lasts).min()
        }
        PoolNeed::Room if !is_on => Some(EXCHANGE_AFTER),
        PoolNeed::Full | PoolNeed::Room | PoolNeed::Lost | PoolNeed::Past => None,
    };
    if delay.is_some_and(|delay| ctx.set_timer(since + delay).is_running()) {
        let exchange_at = (need == PoolNeed::Room).then(|| since + EXCHANGE_AFTER);
        return PoolVerdict { exchange_at, ..PoolVerdict::default() };
    }

    if !is_on && !may_start(ctx, host) {
        return PoolVerdict { blocked: Some(out_of_starts(ctx, host)), ..PoolVerdict::default() };
    }
    PoolVerdict {
        on: on(ctx.now),
        entry: Some(Entry::PoolNeeds { host: host.clone() }),
        ..PoolVerdict::default()
    }
}

/// The pool has not needed `host` from `since` on. It stays on until that is expected to last.
fn while_spare(
    ctx: &PlanContext<'_>,
    host: &HostName,
    since: Timestamp,
    replaced: bool,
) -> PoolVerdict {
    let Some(period) = ctx.ledger.host(host).on_periods.last() else {
        return PoolVerdict::default();
    };

    let room_since = period.until.unwrap_or(since);
    let may_linger = may_linger(ctx, host, replaced);
    let until = gathers_at(ctx, host, room_since);
    let lingers = may_linger && ctx.set_timer(until).is_running();

    let period_is_open = period.until.is_none();
    // While the host lingers, the journal ends its period only once the room has lasted, so that a
    // short dip in the load does not count as a break.
    let awaits_lasting_room =
        || lingers && ctx.set_timer(room_since + ROOM_COUNTS_AFTER).is_running();
    let period_ends = period_is_open && !awaits_lasting_room();

    // If the host has been off since that period, it is now on for another reason.
    let stays_on = lingers && (period_is_open || is_on_for_pool(ctx, host));
    let on = OnForPool { need: PoolNeed::Past, since: period.from, until: Some(until) };
    PoolVerdict {
        on: stays_on.then_some(on),
        entry: period_ends.then(|| Entry::PoolSpares { host: host.clone(), since: room_since }),
        ..PoolVerdict::default()
    }
}

/// Whether a host that the pool no longer needs may stay on for a while, in case the need returns.
fn may_linger(ctx: &PlanContext<'_>, host: &HostName, replaced: bool) -> bool {
    if !is_on(ctx, host) || kept_off(ctx, host) {
        return false;
    }
    // A host that another has replaced goes at once, unless `when_full:` could wake it again.
    let is_helper = ctx.policy.when_full_rules(host).next().is_some();
    is_helper || !replaced
}

/// When the guests of `host` are gathered elsewhere, if they have had room since `room_since`.
fn gathers_at(ctx: &PlanContext<'_>, host: &HostName, room_since: Timestamp) -> Timestamp {
    // The longer waits below avoid waking a host again soon, which only `when_full:` would do.
    if ctx.policy.when_full_rules(host).next().is_none() {
        return room_since + ROOM_COUNTS_AFTER;
    }

    let usual_break = ctx.ledger.host(host).on_periods.usual_break(room_since);
    // A host that has used its last start of the day could not be woken again, so it counts as
    // needed until the day ends.
    let day = local_day(ctx.policy, room_since);
    let room_needed_until =
        if has_starts_left(ctx, host, day.start) { room_since + SAVING_LASTS } else { day.end };

    if usual_break.is_some_and(|length| room_since + length >= room_needed_until) {
        room_since + ROOM_COUNTS_AFTER
    } else if room_needed_until == day.end {
        day.end.max(room_since + SHORTEST_BREAK)
    } else {
        room_since + SHORTEST_BREAK.max(usual_break.unwrap_or_default() + BEYOND_USUAL_BREAK)
    }
}

/// Whether the pool needs a host, or needed it during this boot and still lets it linger.
pub fn is_on_for_pool(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let record = ctx.ledger.host(host);
    let Some(period) = record.on_periods.last() else { return false };
    let Some(room_since) = period.until else { return true };
    let same_boot = record.member && record.came_up.is_some_and(|came_up| came_up <= room_since);
    same_boot && ctx.now < gathers_at(ctx, host, room_since)
}

/// The block of a host that has had all its starts of today.
pub fn out_of_starts(ctx: &PlanContext<'_>, host: &HostName) -> Blocked {
    let starts = ctx.policy.host(host).map_or(0, |settings| settings.starts_a_day);
    blocked!("starts_a_day", host, starts).until(local_day(ctx.policy, ctx.now).end)
}

/// Whether a host may be started for the pool or for a vote today.
pub fn may_start(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    has_starts_left(ctx, host, local_day(ctx.policy, ctx.now).start)
}

fn has_starts_left(ctx: &PlanContext<'_>, host: &HostName, since: Timestamp) -> bool {
    let most = ctx.policy.host(host).map_or(0, |settings| settings.starts_a_day);
    starts_since(ctx, host, since) < most as usize
}

/// The starts of a host that count towards its `starts_a_day`.
pub fn starts_since(ctx: &PlanContext<'_>, host: &HostName, since: Timestamp) -> usize {
    let for_room = ctx.ledger.host(host).on_periods.starts_since(since);
    for_room + ctx.ledger.voters.starts_since(host, since)
}

fn is_on(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let state = ctx.state(host);
    state.serves() || matches!(state, HostState::Waking(_) | HostState::Unknown)
}

/// When the owner's day around `at` begins and ends.
pub fn local_day(policy: &Policy, at: Timestamp) -> Range<Timestamp> {
    let zone = policy.zone().cloned().unwrap_or(TimeZone::UTC);
    let begins = at.to_zoned(zone).start_of_day().ok();
    let ends = begins.as_ref().and_then(|begins| begins.tomorrow().ok());
    let instant = |edge: Option<jiff::Zoned>| edge.map_or(at, |edge| edge.timestamp());
    instant(begins)..instant(ends)
}
