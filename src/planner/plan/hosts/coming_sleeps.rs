//! Whether a host can go off when its last reason ends. Its inhibitors are read before the
//! power-off is announced, so that the owner is not told a time that `spot` could know to be wrong.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{BlockCode, ReasonCode};
use spot_model::{GuestKind, HostName, Vmid};

use super::hourly_limit::below_hourly_limit;
use super::power_off::{may_go_off, may_try_again};
use super::undone::may_drain_again;
use crate::facts::hosts::sender;
use crate::facts::usage::activity::{awaits_measurement, use_state};
use crate::facts::usage::load::SPIKES_DELAY_AT_MOST;
use crate::facts::usage::waits;
use crate::facts::{Blocked, Blocker, Facts, Guest, PlanResult, leases};
use crate::ledger::NOTICE_BEFORE_SLEEP;
use crate::plan::constraints::inhibit::backups::backup_soon_at;
use crate::plan::constraints::inhibit::tasks::has_only_brief_tasks;
use crate::plan::constraints::inhibit::{DrainPhase, inhibitors};
use crate::plan::constraints::machines;
use crate::plan::constraints::needed::{Dependent, Interruption, active_users, is_unneeded};
use crate::plan::context::PlanContext;
use crate::plan::placement::capacity::Reservations;
use crate::plan::placement::evacuation::departures_by_rule;
use crate::plan::placement::postponement::is_next_sleep_overridden;
use crate::plan::placement::staying::cannot_migrate;
use crate::plan::timeline::Outlook;
use crate::plan::timeline::awaited_guests;
use crate::reasons::{DesiredState, Reason, ReasonSource, desires};

/// The power-off after a use is announced this far ahead.
pub const END_OF_USE_ANNOUNCED: Duration = Duration::from_mins(10);
/// A lease of at least this length gets the full notice. The end of a shorter one is announced when
/// half of it is over.
const SHORTEST_WITH_FULL_NOTICE: Duration = Duration::from_hours(1);
/// The end of a lease that is shorter than this is not announced at all.
const SHORTEST_ANNOUNCED: Duration = Duration::from_mins(20);
/// The announcement waits this long for missing answers, because it must not be lost.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(30);
const ANSWERS_CHECKED_EVERY: Duration = Duration::from_secs(2);
/// What stands against a sleep may come and go, so older answers are read again.
const READ_AGAIN_AFTER: Duration = Duration::from_mins(5);

/// A power-off that is due within the next half hour.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ComingSleep {
    pub verdict: SleepVerdict,
    /// The host is expected to have the vote by then, which would keep it on.
    pub may_get_vote: bool,
    /// The guests that are in use, and for which the power-off waits if their use goes on.
    pub awaited_guests: Vec<Vmid>,
    /// One of them runs because a person has requested or started it.
    pub awaits_requested_guest: bool,
    /// A lease ends then whose holder has not named that end, and may not expect it.
    pub ends_open_lease: bool,
    /// A guest for which it would wait has only just started, and may be in use already.
    pub awaits_measurement: bool,
    /// When the host really goes off. The service fills this in.
    pub forecast: Option<ExpectedPowerOff>,
    /// The verdict is reused until this time.
    next_read: Timestamp,
    /// Since when answers have been missing, if any are.
    asked_at: Option<Timestamp>,
}

/// The time of a power-off according to the forecast.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExpectedPowerOff {
    /// The earliest time, unless it is certain.
    pub at: Timestamp,
    pub is_certain: bool,
    /// What keeps the host on until then, if its present reasons end earlier.
    pub delayed_by: Option<String>,
}

impl ComingSleep {
    fn new(verdict: SleepVerdict, next_read: Timestamp) -> ComingSleep {
        ComingSleep {
            verdict,
            may_get_vote: false,
            awaited_guests: Vec::new(),
            awaits_requested_guest: false,
            ends_open_lease: false,
            awaits_measurement: false,
            forecast: None,
            next_read,
            asked_at: None,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SleepVerdict {
    /// The answers about its inhibitors have not arrived yet.
    Unread,
    /// Nothing is known that would keep the host on.
    Free,
    /// Its next window, booking or upkeep comes too soon for a sleep.
    NeededAgain,
    /// It is a machine that `spot` does not power off by itself.
    LeftOn,
    Inhibited(Blocked),
}

pub type ComingSleeps = BTreeMap<HostName, ComingSleep>;

pub(in crate::plan) fn report(
    ctx: &PlanContext<'_>,
    voters: &Outlook,
    before: &ComingSleeps,
) -> ComingSleeps {
    // Looking ahead goes through the whole cluster, so hosts with the same end share the result.
    let mut scheduled_by_end = BTreeMap::new();
    let mut voters_by_end = BTreeMap::new();
    let mut sleeps = ComingSleeps::new();

    for host in ctx.policy.hosts().keys() {
        let Some(end) = announced_end(ctx, host) else { continue };
        let needed_again = scheduled_by_end.entry(end).or_insert_with(|| scheduled_at(ctx, end));
        let sleep = if needed_again.contains(host) {
            Some(ComingSleep::new(SleepVerdict::NeededAgain, ctx.now))
        } else if machines::why_left_on(ctx, host).is_some() {
            Some(ComingSleep::new(SleepVerdict::LeftOn, ctx.now))
        } else {
            judge_sleep(ctx, host, end, before.get(host))
        };
        let Some(sleep) = sleep else { continue };

        let voters_then =
            voters_by_end.entry(end).or_insert_with(|| voters.voters_at(ctx.policy, end));
        let may_get_vote = voters_then.contains(&host);
        let awaited_guests: Vec<_> = awaited_guests(ctx, host)
            .filter(|guest| use_state(ctx, *guest).is_in_use())
            .map(|guest| guest.vmid)
            .collect();
        let awaits_requested_guest = awaited_guests.iter().any(|vmid| {
            let record = ctx.ledger.guest(*vmid);
            record.is_only_requested() || record.started_manually
        });
        let ends_open_lease = leases::unsuspended(ctx, host)
            .any(|lease| leases::end(ctx, lease) == Some(end) && !lease.has_named_end());
        let awaits_measurement = !is_next_sleep_overridden(ctx, host)
            && ctx
                .running_on(host)
                .any(|guest| waits::delays_sleep(ctx, guest) && awaits_measurement(ctx, guest));
        sleeps.insert(
            host.clone(),
            ComingSleep {
                may_get_vote,
                awaited_guests,
                awaits_requested_guest,
                ends_open_lease,
                awaits_measurement,
                ..sleep
            },
        );
    }
    sleeps
}

fn judge_sleep(
    ctx: &PlanContext<'_>,
    host: &HostName,
    end: Timestamp,
    before: Option<&ComingSleep>,
) -> Option<ComingSleep> {
    let settings = ctx.policy.host(host)?;
    let desired = ctx.desired_state(host)?;
    let previous = before.cloned().unwrap_or(ComingSleep::new(SleepVerdict::Unread, ctx.now));
    if ctx.now < previous.next_read {
        return Some(previous);
    }

    let mut blockers = inhibitors(ctx, host, settings, DrainPhase::Pending);
    // Judge the host as it will be at `end`: its reasons are over, so a lease no longer counts as a
    // command of the owner.
    let afterwards = DesiredState { reasons: Vec::new(), ..desired.clone() };
    blockers.extend(may_go_off(ctx, host, settings, &afterwards).err());
    blockers.extend(no_guest_is_needed_elsewhere(ctx, host, end).err());
    blockers.extend(guests_without_place(ctx, host, end));
    blockers.extend(backup_soon_at(ctx, host, end));
    blockers.extend(may_try_again(ctx, host).err());
    blockers.extend(may_drain_again(ctx, host).err());
    blockers.extend(below_hourly_limit(ctx, host).err());
    blockers.extend(wake_card_is_read(ctx, host).err());

    let is_brief = |block: &Blocked| {
        block.code == BlockCode::Busy
            || (block.code == BlockCode::TaskRunning && has_only_brief_tasks(ctx, host))
            || (block.code == BlockCode::NoSender && !sender::is_long_unreachable(ctx, host))
    };
    if let Some(block) = blockers
        .iter()
        .filter_map(Blocker::blocked)
        .filter(|block| !is_brief(block))
        .find(|block| block.until.is_none_or(|until| end < until))
    {
        return Some(ComingSleep::new(
            SleepVerdict::Inhibited(block.clone()),
            ctx.now + READ_AGAIN_AFTER,
        ));
    }

    let asked_at = previous.asked_at.unwrap_or(ctx.now);
    if blockers.contains(&Blocker::AwaitingData) && ctx.now < asked_at + ANSWER_TIMEOUT {
        ctx.set_timer(ctx.now + ANSWERS_CHECKED_EVERY);
        return Some(ComingSleep { asked_at: Some(asked_at), ..previous });
    }
    Some(ComingSleep::new(SleepVerdict::Free, ctx.now + NOTICE_BEFORE_SLEEP))
}

/// The guests that will keep `host` on against a booking to be off. Without a booking, the pool
/// would give it a reason for them.
fn guests_without_place(ctx: &PlanContext<'_>, host: &HostName, end: Timestamp) -> Vec<Blocker> {
    if ctx.ledger.host(host).booked_off_until(end).is_none() {
        return Vec::new();
    }

    let departures = departures_by_rule(&ctx.cached(), &mut Reservations::in_flight(ctx), host);
    let blockers = departures.into_iter().filter_map(|(_, departure)| departure.err());
    blockers.filter(Blocker::is_lasting).collect()
}

/// Blocks if a guest on another host will run beyond `end`, and depends on one that cannot leave
/// `host` without an interruption. Batch work does not count, because it is stopped first.
fn no_guest_is_needed_elsewhere(
    ctx: &PlanContext<'_>,
    host: &HostName,
    end: Timestamp,
) -> PlanResult {
    let stops_in_time = |user: Guest<'_>| {
        let own_end = user.own_window_open_at(ctx.now).and_then(|window| window.closes);
        let host_end = ctx.desired_state(&user.host).and_then(DesiredState::until);
        user.host == *host
            || own_end.is_some_and(|at| at <= end)
            || (user.may_sleep_with_host() && host_end.is_some_and(|at| at <= end))
    };
    let goes_first = |dependent: Dependent<'_>| match dependent {
        Dependent::Guest(user) => stops_in_time(user) || user.preemptible(),
        Dependent::Host(_) => true,
    };

    ctx.running_on(host)
        .filter(|guest| active_users(ctx, guest.vmid).any(|user| !stops_in_time(user)))
        .filter(|guest| guest.kind == GuestKind::Ct || cannot_migrate(ctx, *guest))
        .try_for_each(|guest| is_unneeded(ctx, guest, Interruption::Drain, &goes_first))
}

/// The hosts that a window, a booking or upkeep will keep on `at` that time, as things stand.
fn scheduled_at(ctx: &PlanContext<'_>, at: Timestamp) -> BTreeSet<HostName> {
    let mut facts_then = Facts::new(ctx.policy, ctx.seen, ctx.ledger, at);
    facts_then.leads.clone_from(&ctx.leads);
    let (desired, ..) = desires(&facts_then, &ctx.ends);

    let is_scheduled = |reason: &Reason| {
        let is_booking = reason.source == ReasonSource::Use && reason.code == ReasonCode::Ahead;
        is_booking || reason.source.properties().is_foreseeable
    };
    desired
        .into_iter()
        .filter(|(_, state)| state.reasons.iter().any(is_scheduled))
        .map(|(host, _)| host)
        .collect()
}

/// Waits for a recent report of `host`, because only that shows whether its network card can still
/// wake it.
fn wake_card_is_read(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let report = ctx.seen.report_question(host);
    // A reboot may have brought another driver.
    let since = ctx.ledger.host(host).answering.max(Some(ctx.now - READ_AGAIN_AFTER));
    let is_read = ctx.seen.answers.get(&report).is_some_and(|read| Some(read.asked.civil) >= since);
    if is_read || ctx.seen.is_machine(host) {
        return Ok(());
    }

    ctx.ask(report);
    Err(Blocker::AwaitingData)
}

/// The end of a host's last reason, once that is due to be announced.
fn announced_end(ctx: &PlanContext<'_>, host: &HostName) -> Option<Timestamp> {
    let end = ctx.desired_state(host)?.until()?;
    let is_due = ctx
        .reasons(host)
        .iter()
        .filter(|reason| reason.until == Some(end))
        .any(|reason| is_end_announced(&reason.code, Some(reason.since), end, ctx.now));
    let is_ready = ctx.seen.is_member(host) && ctx.ledger.host(host).ready.is_some();
    (is_due && is_ready && !ctx.seen.is_dry_run && !ctx.left_alone(host)).then_some(end)
}

/// Whether the owner is told by `now` that the last reason of a host ends. The end of a window is
/// never announced, and that of a short lease only if a command or the power button began it.
pub fn is_end_announced(
    code: &ReasonCode,
    since: Option<Timestamp>,
    end: Timestamp,
    now: Timestamp,
) -> bool {
    if now + NOTICE_BEFORE_SLEEP < end {
        return false;
    }

    if *code == ReasonCode::AtWork {
        // The end of a use is announced only shortly before, and that of a brief use not at all.
        // Otherwise every pause in the use would cause an announcement.
        let is_spike = since.is_some_and(|since| end <= since + SPIKES_DELAY_AT_MOST);
        return end <= now + END_OF_USE_ANNOUNCED && !is_spike;
    }

    if let Some(since) = since
        && code.by_person()
    {
        if since + SHORTEST_WITH_FULL_NOTICE <= end {
            return true;
        }
        let is_half_over = now.duration_since(since) >= end.duration_since(now);
        let is_deliberate = matches!(code, ReasonCode::LeaseAwake | ReasonCode::ByHand);
        return is_deliberate && since + SHORTEST_ANNOUNCED <= end && is_half_over;
    }

    *code == ReasonCode::Notice
}
