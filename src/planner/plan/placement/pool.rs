//! The pool keeps the cheapest hosts on that have room for all guests that should run.
//!
//! Some hosts are on for reasons of their own, such as a window or a lease. In each turn the pool
//! asks which further ones are needed for the guests that fit nowhere else. It gives each of these
//! *carriers* a reason to be on. Drains, returns and relief follow from that reason as from any
//! other. Where hosts are needed for their votes, the same search is made with the votes first, and
//! the voters that it finds stay on.

mod cheapest;
mod choice;
mod fetch;
pub(in crate::plan) mod hysteresis;
mod night;
mod overflow;
pub(in crate::plan) mod stay;
pub(in crate::plan) mod voters;

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{coded, list};
use spot_model::{HostName, Tier};

use self::choice::PoolChoice;
pub use self::hysteresis::NeedTimer;
use self::hysteresis::PoolNeed;
pub use self::night::Carrier;
pub use self::stay::{LastingObstacle, SHORTEST_VOTE_TURN, lasting_obstacle, may_end_early};
use super::capacity::{LOAD_REPORTED_WITHIN, is_any_guest_arriving};
use super::postponement::SleepWatches;
use crate::facts::priority::pause::kept_off;
use crate::facts::{Blocked, blocked};
use crate::ledger::SAVING_LASTS;
use crate::plan::context::{PlanContext, PlanDraft, StageOutput};
use crate::plan::state::HostState;
use crate::reasons::{CarriedGuests, GuestScope, Reason, ReasonSource};

/// While hosts carry guests, they are chosen again at this interval …
const CHOICE_INTERVAL: Duration = Duration::from_secs(60);
/// … and the outlook for the night at this one.
const OUTLOOK_INTERVAL: Duration = Duration::from_mins(5);
/// While guests move or hosts come up, the choice and the outlook are kept for up to this long.
const MAX_CHOICE_AGE: Duration = Duration::from_mins(30);
/// The first choice of a service waits this long at most for the configurations of guests.
const GUESTS_READ_WITHIN: Duration = Duration::from_mins(1);

/// What the pool passes from turn to turn. Losing it is harmless: the timers start again.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct PoolState {
    choice: PoolChoice,
    chosen_at: Option<Timestamp>,
    /// Since when each host has been needed or spare. These timers survive a quick restart of the
    /// service.
    pub watches: BTreeMap<HostName, NeedTimer>,
    /// The hosts that will stay on for guests when all windows and leases have ended.
    pub night: Vec<Carrier>,
    /// When `night` was worked out.
    foreseen_at: Option<Timestamp>,
    /// The fingerprint of guests and commands, and when it last changed.
    fingerprint: u64,
    changed_at: Option<Timestamp>,
}

/// Whether what the hosts report of their memory can be used to choose among them.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Readings {
    Reliable,
    Unreliable,
}

/// What goes on in the cluster. It decides how long an earlier result of the pool is reused.
#[derive(Clone, Copy)]
enum ClusterActivity {
    /// A guest migrates and counts on two hosts, or a host comes up and reports no memory yet.
    InMotion,
    /// The [`fingerprint`] has changed in this turn.
    JustChanged,
    Quiet,
}

/// Whether the hosts can be chosen anew in this turn.
pub fn readings(ctx: &PlanContext<'_>, before: &PoolState) -> Readings {
    if is_measured(ctx)
        && !has_started_while_guests_move(ctx, before)
        && !awaits_guests_of_voters(ctx, before)
    {
        Readings::Reliable
    } else {
        Readings::Unreliable
    }
}

/// Gives the hosts that the pool needs their reasons, and notes which others stay on anyway.
pub fn pool(
    draft: &mut PlanDraft<'_>,
    before: &PoolState,
    readings: Readings,
    sleep_watches: &mut SleepWatches,
) -> (PoolState, StageOutput) {
    let mut pool = PoolState { watches: BTreeMap::new(), ..before.clone() };
    if readings == Readings::Reliable {
        pool = renew_choice(&draft.context(), pool, sleep_watches);
    }

    let mut output = StageOutput::default();
    let ctx = &draft.context();
    let mut reasons = fetch::reasons(ctx);
    let mut wakes = Vec::new();
    for (host, settings) in ctx.policy.hosts() {
        if settings.tier == Tier::Low || ctx.left_alone(host) {
            continue;
        }

        let choice = &pool.choice;
        let timer = next_timer(ctx, choice, host, before.watches.get(host), readings);
        let replaced =
            choice.carriers.keys().any(|other| needed_since(ctx, other) > needed_since(ctx, host));
        let verdict = hysteresis::judge(ctx, host, timer, replaced);

        if let Some(on) = verdict.on {
            reasons.push((host.clone(), reason_to_be_on(ctx, choice, host, on)));
        }
        if let Some(at) = verdict.exchange_at {
            wakes.push((at, host.clone()));
        }
        output.entries.extend(verdict.entry);
        output.blocked.extend(verdict.blocked);
        pool.watches.insert(host.clone(), timer);
    }
    output.blocked.extend(announce_exchanges(ctx, &pool.choice, &wakes));

    let PoolChoice { kept_on_anyway, carriers, .. } = &pool.choice;
    draft.on_for_guests = kept_on_anyway
        .iter()
        .chain(carriers.keys())
        .filter(|host| !kept_off(ctx, host))
        .cloned()
        .collect();
    for (host, reason) in reasons {
        draft.add_reason(&host, reason);
    }
    (pool, output)
}

/// Whether the pool needs `host`, and since when. `last` is the timer of the previous turn.
fn next_timer(
    ctx: &PlanContext<'_>,
    choice: &PoolChoice,
    host: &HostName,
    last: Option<&NeedTimer>,
    readings: Readings,
) -> NeedTimer {
    let is_unreliable = readings == Readings::Unreliable;
    let need = match last {
        // Without reliable readings, the need of the previous turn is kept.
        Some(last) if is_unreliable => last.need,
        None if overflow::has_inherited_guests(ctx, host) => Some(PoolNeed::Room),
        // There is no previous turn either, so the journal says whether the host was needed.
        None if is_unreliable => ctx.ledger.host(host).on_periods.open().map(|_| PoolNeed::Full),
        Some(_) | None => present_need(&ctx.cached(), choice, host),
    };

    let is_overruled = need.is_some() && kept_off(ctx, host);
    NeedTimer::after(last, if is_overruled { None } else { need }, ctx.now)
}

/// When the pool last began to need `host`.
fn needed_since(ctx: &PlanContext<'_>, host: &HostName) -> Option<Timestamp> {
    ctx.ledger.host(host).on_periods.last().map(|period| period.from)
}

/// Reports for each host that will be replaced when the exchange begins. `wakes` are the hosts that
/// take its place, each with the time at which it is woken.
fn announce_exchanges(
    ctx: &PlanContext<'_>,
    choice: &PoolChoice,
    wakes: &[(Timestamp, HostName)],
) -> Vec<Blocked> {
    let Some(at) = wakes.iter().map(|(at, _)| *at).min() else { return Vec::new() };
    let others = list(wakes.iter().map(|(_, host)| host));
    choice
        .replaced
        .iter()
        .filter(|host| !kept_off(ctx, host))
        .map(|host| blocked!("pool_exchange", host, others).until(at))
        .collect()
}

/// The fingerprint of what people change at any moment: where guests run, and what commands say of
/// each host.
fn fingerprint(ctx: &PlanContext<'_>) -> u64 {
    let mut hasher = DefaultHasher::new();
    for (vmid, guest) in &ctx.seen.guests {
        (vmid.0, guest.host.as_str(), guest.status.may_run()).hash(&mut hasher);
    }
    for (host, desired) in &ctx.desired {
        let marked = ctx.ledger.host(host).hold.is_some();
        (desired.commanded(), marked, kept_off(ctx, host)).hash(&mut hasher);
    }
    hasher.finish()
}

/// Works out the choice of hosts and the outlook for the night again, unless they can be reused.
fn renew_choice(
    ctx: &PlanContext<'_>,
    mut pool: PoolState,
    sleep_watches: &mut SleepWatches,
) -> PoolState {
    let activity = note_activity(ctx, &mut pool);
    let without_reason = hosts_without_reason(ctx);
    let has_new_host_without_reason = !without_reason.is_subset(&pool.choice.without_reason);
    if without_reason.is_empty() {
        pool.choice = PoolChoice::default();
        pool.chosen_at = Some(ctx.now);
    } else if has_new_host_without_reason || !can_reuse_choice(ctx, &pool, activity) {
        let choice = choice::choose_carriers(&ctx.cached(), sleep_watches, |host| {
            ctx.stays_on_for(host, SAVING_LASTS)
        });
        pool.choice = PoolChoice { without_reason, ..choice };
        pool.chosen_at = Some(ctx.now);
    }

    // If the answers about inhibitors expired before the next choice, it would cancel the exchange.
    if let Some(chosen_at) = pool.chosen_at
        && pool.choice.needs_recent_answers
    {
        ctx.set_timer(chosen_at + CHOICE_INTERVAL);
    }

    if !can_reuse_outlook(ctx, &pool, activity) {
        pool.night = night::carriers(&ctx.cached_only());
        pool.foreseen_at = Some(ctx.now);
    }
    pool
}

/// Finds out what goes on in the cluster, and notes a change of the fingerprint in `pool`.
fn note_activity(ctx: &PlanContext<'_>, pool: &mut PoolState) -> ClusterActivity {
    let in_motion = is_any_guest_arriving(ctx)
        || ctx.desired.keys().any(|host| matches!(ctx.state(host), HostState::Waking(_)));

    let fingerprint = fingerprint(ctx);
    let has_changed = pool.fingerprint != fingerprint;
    if has_changed {
        pool.fingerprint = fingerprint;
        pool.changed_at = Some(ctx.now);
    }

    if in_motion {
        ClusterActivity::InMotion
    } else if has_changed {
        ClusterActivity::JustChanged
    } else {
        ClusterActivity::Quiet
    }
}

fn can_reuse_choice(ctx: &PlanContext<'_>, pool: &PoolState, activity: ClusterActivity) -> bool {
    match activity {
        ClusterActivity::InMotion => is_recent(ctx, pool.chosen_at, MAX_CHOICE_AGE),
        ClusterActivity::JustChanged => false,
        // A choice that keeps no host on, or that lacked a guest's configuration, is checked in
        // every turn.
        ClusterActivity::Quiet if pool.choice.carriers.is_empty() || !pool.choice.certain => false,
        ClusterActivity::Quiet => {
            is_recent(ctx, pool.chosen_at, CHOICE_INTERVAL)
                && !predates_change(ctx, pool.chosen_at, pool.changed_at)
        }
    }
}

fn can_reuse_outlook(ctx: &PlanContext<'_>, pool: &PoolState, activity: ClusterActivity) -> bool {
    match activity {
        ClusterActivity::InMotion => is_recent(ctx, pool.foreseen_at, MAX_CHOICE_AGE),
        ClusterActivity::JustChanged => false,
        ClusterActivity::Quiet => {
            is_recent(ctx, pool.foreseen_at, OUTLOOK_INTERVAL)
                && !predates_change(ctx, pool.foreseen_at, pool.changed_at)
        }
    }
}

/// Whether a result was `made` under the present policy, and less than `max_age` ago.
fn is_recent(ctx: &PlanContext<'_>, made: Option<Timestamp>, max_age: Duration) -> bool {
    made >= ctx.ledger.policy_in_force_since()
        && made.is_some_and(|at| (at..at + max_age).contains(&ctx.now))
}

/// Whether a result was `made` before the last change. A change outdates results twice: at once,
/// and again when it shows in the memory that the hosts report.
fn predates_change(
    ctx: &PlanContext<'_>,
    made: Option<Timestamp>,
    changed: Option<Timestamp>,
) -> bool {
    let Some(changed) = changed else { return false };
    [changed, changed + LOAD_REPORTED_WITHIN]
        .into_iter()
        .any(|at| at <= ctx.now && made.is_none_or(|made| made < at))
}

/// Whether the cluster was seen completely, with the memory of every host that has been on for a
/// while.
fn is_measured(ctx: &PlanContext<'_>) -> bool {
    ctx.seen.is_complete()
        && ctx.seen.quorate == Some(true)
        && !ctx
            .seen
            .hosts
            .keys()
            .any(|host| ctx.open_to_guests(host) && ctx.awaits_memory_report(host))
}

/// Whether the service has started while guests move. Until they have arrived, the hosts that the
/// journal names stay chosen.
fn has_started_while_guests_move(ctx: &PlanContext<'_>, before: &PoolState) -> bool {
    let has_started_lately = ctx.ledger.started.is_some_and(|at| ctx.now < at + MAX_CHOICE_AGE);
    before.chosen_at.is_none() && has_started_lately && is_any_guest_arriving(ctx)
}

/// Whether the service has just started, and has not read the guests of the voters yet. One of them
/// may be why its host has the vote.
fn awaits_guests_of_voters(ctx: &PlanContext<'_>, before: &PoolState) -> bool {
    let has_just_started = ctx.ledger.started.is_some_and(|at| ctx.now < at + GUESTS_READ_WITHIN);
    if before.chosen_at.is_some() || !has_just_started {
        return false;
    }

    let guests = ctx.ledger.voters.hosts.iter().flat_map(|voter| ctx.running_on(voter));
    let unread: Vec<_> = guests.filter(|guest| guest.facts(ctx.seen).is_none()).collect();
    for guest in &unread {
        ctx.ask_for_configuration(guest.vmid);
    }
    !unread.is_empty()
}

/// Hosts that are on without a reason of their own.
fn hosts_without_reason(ctx: &PlanContext<'_>) -> BTreeSet<HostName> {
    ctx.policy
        .hosts()
        .keys()
        .filter(|host| ctx.open_to_guests(host) && !ctx.wanted(host))
        .cloned()
        .collect()
}

/// Why the pool needs `host` at this moment, if it does.
fn present_need(ctx: &PlanContext<'_>, choice: &PoolChoice, host: &HostName) -> Option<PoolNeed> {
    let is_needed_already = ctx.ledger.host(host).on_periods.open().is_some();
    // The pool takes over a host that has a reason of its own only when that reason has ended.
    let carries = choice.carriers.contains_key(host) && (is_needed_already || !ctx.wanted(host));
    overflow::need(ctx, host).or(carries.then_some(PoolNeed::Room))
}

fn reason_to_be_on(
    ctx: &PlanContext<'_>,
    choice: &PoolChoice,
    host: &HostName,
    on: hysteresis::OnForPool,
) -> Reason {
    let hysteresis::OnForPool { need, since, until } = on;
    let full: Vec<HostName> =
        overflow::helper_rules(ctx, host).flat_map(|when| when.hosts.iter().cloned()).collect();
    if full.is_empty() {
        let sentence = choice
            .carriers
            .get(host)
            .map_or_else(|| coded!(REASONS, "pool/room"), CarriedGuests::coded);
        return Reason { until, ..Reason::new(ReasonSource::Pool, sentence, since) };
    }

    let hosts = list(full.iter());
    let sentence = match need {
        PoolNeed::Full | PoolNeed::Room => coded!(REASONS, "pressure", hosts),
        PoolNeed::Lost => coded!(REASONS, "pressure/lost", hosts),
        PoolNeed::Past => coded!(REASONS, "pressure/room", hosts),
    };
    Reason {
        until,
        guests: GuestScope::All,
        ..Reason::new(ReasonSource::Pressure { hosts: full }, sentence, since)
    }
}
