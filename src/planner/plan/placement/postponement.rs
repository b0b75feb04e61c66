//! The sleep of a host waits while it would interrupt a guest that is in use.
//!
//! `spot drain` and `rest_when` wait for no guest. Nor does `spot down`, unless it is delayed for so
//! long that the owner cannot have meant a use that has begun meanwhile. Nothing waits for a guest that
//! migrates live, or whose rule ignores its load.
//!
//! The moment at which the sleep was due is journaled, because a limit counts from it. A new
//! window or lease resets it. A backup or upkeep does not, as long as a guest stays in use.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{ReasonCode, coded};
use spot_model::{GuestKind, HostName, LoadGap, LoadSample, Vmid};

use super::capacity::Reservations;
use super::evacuation::{GuestEvacuation, departures_by_rule, intrinsic_obstacle};
use crate::facts::hosts::wake_card::is_expected_to_wake;
use crate::facts::priority::outage;
use crate::facts::usage::activity::{
    Unwatched, burst_watch, load_record, spikes_count_from, use_state,
};
use crate::facts::usage::load::{SPIKES_DELAY_AT_MOST, UseState};
use crate::facts::usage::settings::{quiet_for, use_settings};
use crate::facts::usage::waits::{self, SleepWatch};
use crate::facts::windows::timed;
use crate::facts::{Blocked, Blocker, Guest, GuestPhase, blocked};
use crate::ledger::{Entry, NOTICE_BEFORE_SLEEP, Postponement};
use crate::plan::constraints::rules::fallback_hosts;
use crate::plan::context::{PlanContext, PlanDraft, StageOutput};
use crate::reasons::{Reason, ReasonSource};

/// The pool makes its choice at least this often while it keeps a host for a guest in use.
const POOL_REVIEW_INTERVAL: Duration = Duration::from_mins(2);
/// A postponement is over when nothing has waited for this long. A later sleep gets limits of its
/// own.
const POSTPONEMENT_EXPIRY: Duration = Duration::from_mins(30);

/// After waiting this long for something else, `spot down` waits for a use that began after it.
const DOWN_OVERRIDES_FOR: Duration = Duration::from_mins(30);

/// When and why the sleep of each host is due. The plan passes this on from turn to turn.
pub type SleepWatches = BTreeMap<HostName, SleepWatch>;

/// How close a host is to its sleep.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sleep {
    /// Nothing but the use of guests keeps it on, or a backup that began during that use.
    Due,
    /// Its last reason ends at this time, which is close.
    Soon(Timestamp),
    Far,
}

/// The guests in use for which the sleep of a host waits.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Awaited {
    All,
    /// Those whose use began after the `spot down` of this time, for as long as a booking waits.
    InUseAfter(Timestamp),
    None,
}

/// A guest for which a sleep waits.
struct Wait {
    guest: Vmid,
    limit: Option<Timestamp>,
    reason: Reason,
    is_in_use: bool,
}

impl Wait {
    /// Whether it keeps the host on for longer than its other reasons do.
    fn outlasts(&self, sleep: Sleep) -> bool {
        match sleep {
            Sleep::Soon(end) => self.reason.until.is_none_or(|until| until > end),
            Sleep::Due => true,
            Sleep::Far => false,
        }
    }
}

/// Carries the watches of the last turn over, for the hosts that are on and may sleep.
pub fn watches(ctx: &PlanContext<'_>, before: &SleepWatches) -> SleepWatches {
    ctx.policy
        .hosts()
        .keys()
        .filter(|host| ctx.ledger.host(host).member && !ctx.is_always_on(host))
        .map(|host| {
            let mut watch = before.get(host).copied().unwrap_or_else(|| first_watch(ctx, host));
            if has_own_reason(ctx, host) {
                watch.own_reason_at = Some(ctx.now);
            }
            (host.clone(), watch)
        })
        .collect()
}

/// After a restart of the service it is not known when the host's own reasons ended, so the end
/// that was announced is taken instead.
fn first_watch(ctx: &PlanContext<'_>, host: &HostName) -> SleepWatch {
    let announced = ctx.ends.get(host).and_then(|end| end.at).filter(|at| *at <= ctx.now);
    let own_reason_at = if ctx.pausing_signal(host).is_some() { None } else { announced };
    SleepWatch { own_reason_at, kept_at: None, contested_at: Some(ctx.now) }
}

/// Whether `host` must keep its vote or its guests for now, because its sleep would interrupt a
/// guest in use. No host is then woken to replace it, until shortly before any limit of that wait.
/// A yes is noted in the host's watch, where `postpone` finds it later in the turn.
pub fn defers_replacement(
    ctx: &PlanContext<'_>,
    host: &HostName,
    watches: &mut SleepWatches,
) -> bool {
    let watch = &watches.get(host).copied().unwrap_or_default();
    let waits = waits_of(ctx, host, watch, postponement(ctx, host, ctx.now));
    let keeps = waits.iter().any(|wait| {
        wait.is_in_use
            && wait
                .limit
                .is_none_or(|limit| ctx.set_timer(limit - NOTICE_BEFORE_SLEEP).is_running())
            && ctx.guest(wait.guest).is_some_and(|guest| never_migrates_live(ctx, guest))
    });

    if keeps && let Some(watch) = watches.get_mut(host) {
        watch.kept_at = Some(ctx.now);
    }
    keeps
}

fn never_migrates_live(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let hosts = fallback_hosts(ctx, guest).map(|(host, _)| host);
    guest.kind == GuestKind::Ct || intrinsic_obstacle(ctx, guest, hosts).is_some()
}

/// Gives each host whose sleep waits for a guest a reason to be on. This must run after the pool
/// has added its reasons and chosen the voters, because only then is it known whose sleep is due.
pub fn postpone(draft: &mut PlanDraft<'_>, watches: &mut SleepWatches) -> StageOutput {
    let mut output = StageOutput::default();
    for (host, watch) in watches.iter_mut() {
        let ctx = &draft.context();
        if has_own_reason(ctx, host) {
            watch.own_reason_at = Some(ctx.now);
            // A wait that goes on through a backup must not expire in it.
            if standing_postponement(ctx, host).is_some() {
                watch.contested_at = Some(ctx.now);
            }
        }
        output.entries.extend(entry_if_ended(ctx, host, watch));

        let sleep = sleep_of(ctx, host, watch);
        let postponement = match sleep {
            Sleep::Due => postponement(ctx, host, ctx.now),
            Sleep::Soon(at) => postponement(ctx, host, at),
            Sleep::Far => continue,
        };
        let mut waits = waits_of(ctx, host, watch, postponement);
        if sleep == Sleep::Due {
            if !loaded_guests(ctx, host, watch).is_empty() {
                watch.contested_at = Some(ctx.now);
            }
            draft.waited_for.extend(waits.iter().map(|wait| wait.guest));
        } else {
            waits.retain(|wait| wait.is_in_use && wait.outlasts(sleep));
        }

        let ctx = &draft.context();
        let interrupted = interrupted(&ctx.cached(), host, watch, &waits);
        waits.retain(|wait| interrupted.contains(&wait.guest));
        if sleep == Sleep::Due {
            output.entries.extend(entry_if_begun(ctx, host, postponement, &waits));
        }
        add_reasons(draft, host, waits);
    }

    let ctx = &draft.context();
    output.and(watches.iter().flat_map(|(host, watch)| unread_signals(ctx, host, watch)).collect())
}

/// Whether `host` has a reason of its own, such as a schedule, a lease or a signal. The pool, its
/// vote and a postponed sleep do not count.
fn has_own_reason(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    ctx.reasons(host).iter().any(is_own_reason)
}

fn is_own_reason(reason: &Reason) -> bool {
    reason.source.properties().is_own
}

/// The postponement in the journal, unless a new reason for `host` has ended it. A backup or upkeep
/// does that only once all guests are idle, so that a later use gets a wait of its own.
fn standing_postponement(ctx: &PlanContext<'_>, host: &HostName) -> Option<Postponement> {
    let postponement = *ctx.ledger.uses.postponed.get(host)?;
    let use_may_go_on = || {
        !ctx.seen.is_complete()
            || ctx.guests_on(host).any(|guest| use_state(ctx, guest).is_in_use())
    };

    ctx.reasons(host)
        .iter()
        .filter(|reason| is_own_reason(reason))
        .all(|reason| reason.is_for_backups_or_upkeep() && use_may_go_on())
        .then_some(postponement)
}

/// Whether the pool or the vote keeps the watched host on only because a guest is in use.
fn is_kept_for_guest_in_use(ctx: &PlanContext<'_>, watch: &SleepWatch) -> bool {
    watch.kept_at.is_some_and(|at| ctx.now < at + POOL_REVIEW_INTERVAL)
}

fn sleep_of(ctx: &PlanContext<'_>, host: &HostName, watch: &SleepWatch) -> Sleep {
    // The limit of a wait is shown and announced during a backup too.
    let is_postponed = standing_postponement(ctx, host).is_some();
    let others = || {
        ctx.reasons(host)
            .iter()
            .filter(move |reason| !(is_postponed && reason.is_for_backups_or_upkeep()))
    };
    let is_kept_only_for_use = is_kept_for_guest_in_use(ctx, watch) && !has_own_reason(ctx, host);
    if others().next().is_none() || is_kept_only_for_use {
        return Sleep::Due;
    }

    let ends: Option<Vec<Timestamp>> = others().map(|reason| reason.until).collect();
    match ends.and_then(|ends| ends.into_iter().max()) {
        Some(end) if end <= ctx.now + NOTICE_BEFORE_SLEEP => Sleep::Soon(end),
        Some(_) | None => Sleep::Far,
    }
}

/// The postponement in the journal, or the one that would begin if the sleep is `due` then.
fn postponement(ctx: &PlanContext<'_>, host: &HostName, due: Timestamp) -> Postponement {
    standing_postponement(ctx, host).unwrap_or(Postponement { due })
}

/// A person or a `rest_when` may want the host off whatever its guests do. A lease that goes on in
/// spite of a paused schedule ends like any other.
fn awaited(ctx: &PlanContext<'_>, host: &HostName, watch: &SleepWatch) -> Awaited {
    let Some(desired) = ctx.desired_state(host) else { return Awaited::None };
    let record = ctx.ledger.host(host);
    let postponed = ctx.ledger.uses.postponed.get(host).map(|postponement| postponement.due);
    let own_end = postponed.or(watch.own_reason_at);

    let was_asked_for_since_down = || {
        let lease_end = |guest: Guest<'_>| ctx.ledger.uses.lease_ends.get(&guest.vmid).copied();
        ctx.running_on(host).any(|guest| lease_end(guest) > record.down_since())
    };
    let is_sent_off =
        desired.down().is_some() && record.is_sent_off_since_boot() && !was_asked_for_since_down();
    let is_paused_by_signal = ctx
        .pausing_signal(host)
        .is_some_and(|(_, _, pause)| own_end.is_none_or(|end| end <= pause.since));

    let is_set_aside = desired.left_alone.is_some() || desired.drained.is_some();
    let is_commanded = desired.off_for_test_wake || is_set_aside;
    if is_commanded || is_paused_by_signal || outage::affecting(ctx, host, None).is_some() {
        return Awaited::None;
    }

    match record.down_since() {
        _ if !is_sent_off => Awaited::All,
        Some(since) if since + DOWN_OVERRIDES_FOR <= ctx.now => Awaited::InUseAfter(since),
        Some(_) | None => Awaited::None,
    }
}

/// Whether the sleep after the present reasons of `host` will wait for no guest.
pub fn is_next_sleep_overridden(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let watch = SleepWatch { own_reason_at: Some(ctx.now), ..SleepWatch::default() };
    match awaited(ctx, host, &watch) {
        Awaited::All => false,
        Awaited::InUseAfter(_) => loaded_guests(ctx, host, &watch).is_empty(),
        Awaited::None => true,
    }
}

/// The guests on `host` that have load, and that its sleep might interrupt.
fn loaded_guests<'a>(ctx: &PlanContext<'a>, host: &HostName, watch: &SleepWatch) -> Vec<Guest<'a>> {
    let is_on = ctx.seen.is_member(host) && !ctx.ledger.is_powering_off(host);
    if ctx.seen.activity.guests.is_empty() || !is_on {
        return Vec::new();
    }

    let awaited = awaited(ctx, host, watch);
    let has_load = |guest: &Guest<'_>| match awaited {
        Awaited::All => use_state(ctx, *guest) != UseState::Unused,
        Awaited::InUseAfter(command) => {
            // A use that has only just begun is not in the journal yet.
            let began = ctx.ledger.uses.began(guest.vmid, ctx.now);
            use_state(ctx, *guest).is_in_use() && began.is_none_or(|began| began > command)
        }
        Awaited::None => false,
    };

    ctx.running_on(host)
        .filter(has_load)
        .filter(|guest| waits::delays_sleep(ctx, *guest))
        .filter(|guest| !ctx.ledger.has_request_for(guest.vmid))
        .filter(|guest| timed::why_down(ctx, *guest).is_none())
        .collect()
}

/// The guests for which the sleep of `host` waits now, unless they migrate live.
fn waits_of(
    ctx: &PlanContext<'_>,
    host: &HostName,
    watch: &SleepWatch,
    sleep: Postponement,
) -> Vec<Wait> {
    loaded_guests(ctx, host, watch)
        .into_iter()
        .filter_map(|guest| {
            let is_sent_off = awaited(ctx, host, watch) != Awaited::All;
            let by_command = is_sent_off.then(|| sleep.due + waits::BOOKING_WAITS_AT_MOST);
            let limit = waits::limit(ctx, guest, sleep.due).into_iter().chain(by_command).min();
            let is_in_use = use_state(ctx, guest).is_in_use();
            let reason = if is_in_use {
                while_in_use(ctx, guest, sleep.due.min(ctx.now), limit)?
            } else {
                while_uncertain(ctx, guest, sleep, limit)?
            };
            Some(Wait { guest: guest.vmid, limit, reason, is_in_use })
        })
        .collect()
}

/// The reason that a guest gives its host while it is in use, and until its `limit` at the latest.
fn while_in_use(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    since: Timestamp,
    limit: Option<Timestamp>,
) -> Option<Reason> {
    let vmid = guest.vmid;
    let (until, text) = match use_state(ctx, guest) {
        UseState::Active => {
            let announced = limit.filter(|limit| *limit <= ctx.now + NOTICE_BEFORE_SLEEP);
            // PVE shows it as stopped, and it is not known yet whether it will start again.
            let text = if guest.phase == GuestPhase::Restarting {
                coded!(REASONS, "at_work/was", guest = vmid)
            } else {
                coded!(REASONS, "at_work/guest", guest = vmid)
            };
            (announced, text)
        }
        UseState::Paused { over_at } => {
            (Some(within(over_at, limit)), coded!(REASONS, "at_work/was", guest = vmid))
        }
        UseState::Uncertain | UseState::Unused => return None,
    };

    let reason = Reason::new(ReasonSource::Postponed, text, since);
    let reason = Reason { used_guest: Some(vmid), until, latest_end: limit, ..reason };
    limit.is_none_or(|limit| ctx.now < limit).then_some(reason)
}

fn within(at: Timestamp, limit: Option<Timestamp>) -> Timestamp {
    limit.map_or(at, |limit| at.min(limit))
}

/// The reason to wait for a guest whose load may or may not turn out to be use. Such load delays a
/// sleep only briefly, counted from when the sleep was due, or from the end of the last use that
/// delayed it. It delays nothing once guests have been stopped for the sleep.
fn while_uncertain(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    sleep: Postponement,
    limit: Option<Timestamp>,
) -> Option<Reason> {
    let host = &guest.seen.host;
    let use_ends =
        ctx.running_on(host).filter(|other| waits::delays_sleep(ctx, *other)).filter_map(|other| {
            let over_at = load_record(ctx, other)?.last_use? + quiet_for(ctx, other);
            Some(within(over_at, waits::limit(ctx, other, sleep.due)).min(ctx.now))
        });
    let since = spikes_count_from(ctx, guest, use_ends.fold(sleep.due, Timestamp::max));
    let until = within(since + SPIKES_DELAY_AT_MOST, limit);

    let has_stopped_guests =
        ctx.is_leaving(host) && ctx.ledger.stopped_for_power_off(host).is_some();
    let is_too_late = has_stopped_guests
        || ctx
            .ledger
            .requested()
            .filter(|request| request.stops_guest())
            .any(|request| request.hosts() == [host]);

    let watch = burst_watch(ctx, guest, load_record(ctx, guest))
        .filter(|(watch_ends, _)| ctx.set_timer(*watch_ends).is_running());
    // The minutes for spikes begin only after the watch, and a quiet guest needs none of them.
    let until = watch.map_or(until, |(watch_ends, _)| until.min(watch_ends));
    let text = match watch.map(|(_, why)| why) {
        Some(Unwatched::ServiceStarted) => coded!(REASONS, "at_work/unwatched", guest = guest.vmid),
        Some(Unwatched::Gap(LoadGap::OutOfReach)) => {
            coded!(REASONS, "at_work/out_of_reach", guest = guest.vmid)
        }
        Some(Unwatched::Gap(LoadGap::Backup)) => {
            coded!(REASONS, "at_work/backed_up", guest = guest.vmid)
        }
        None => coded!(REASONS, "at_work/may", guest = guest.vmid),
    };
    let reason = Reason { until: Some(until), ..Reason::new(ReasonSource::Postponed, text, since) };
    (ctx.now < until && !is_too_late).then_some(reason)
}

/// The guests among `waits` that the sleep of `host` would interrupt.
fn interrupted(
    ctx: &PlanContext<'_>,
    host: &HostName,
    watch: &SleepWatch,
    waits: &[Wait],
) -> BTreeSet<Vmid> {
    if waits.is_empty() {
        return BTreeSet::new();
    }

    // No replacement for this host has been woken yet, so a trial drain would find no targets. Only
    // the guests that can never migrate live count as interrupted.
    if is_kept_for_guest_in_use(ctx, watch) {
        return waits
            .iter()
            .filter_map(|wait| ctx.guest(wait.guest))
            .filter(|guest| never_migrates_live(ctx, *guest))
            .map(|guest| guest.vmid)
            .collect();
    }

    // Needs between guests are ignored here: they are known only when other hosts are planned.
    let evacuations = departures_by_rule(ctx, &mut Reservations::in_flight(ctx), host);
    let is_postponed = ctx.ledger.uses.postponed.contains_key(host);
    let is_blocked =
        evacuations.iter().any(|(_, departure)| departure.as_ref().is_err_and(Blocker::is_lasting));
    // A host that will not go off anyway interrupts no guest.
    if !is_expected_to_wake(ctx, host) || (is_blocked && !is_postponed) {
        return BTreeSet::new();
    }

    // While the departure of a guest is undecided, a sleep that has waited for it goes on waiting.
    let is_interrupted = |(guest, departure): &&GuestEvacuation<'_>| match departure {
        Ok(departure) => departure.interrupts(*guest),
        Err(_) => is_postponed,
    };
    evacuations.iter().filter(is_interrupted).map(|(guest, _)| guest.vmid).collect()
}

/// Keeps a drain from interrupting a guest in use that was expected to migrate live. Another drain
/// may have taken its room in this turn.
pub fn spare_guests_in_use(ctx: &PlanContext<'_>, evacuations: &mut [GuestEvacuation<'_>]) {
    for (guest, departure) in evacuations {
        if ctx.waited_for.contains(&guest.vmid)
            && departure.as_ref().is_ok_and(|departure| departure.interrupts(*guest))
        {
            let block = if use_state(ctx, *guest).is_in_use() {
                blocked!("guest_in_use/stays", host = &guest.host, guest = guest.vmid)
            } else {
                blocked!("guest_in_use/checked", host = &guest.host, guest = guest.vmid)
            };
            *departure = block.temporary();
        }
    }
}

/// Adds the reasons of `waits`. If any guest is in use, those that only may be in use add none.
fn add_reasons(draft: &mut PlanDraft<'_>, host: &HostName, mut waits: Vec<Wait>) {
    if waits.iter().any(|wait| wait.is_in_use) {
        waits.retain(|wait| wait.is_in_use);
    }

    for wait in waits {
        if wait.is_in_use {
            draft.use_limits.insert(wait.guest, wait.limit);
        }
        draft.add_reason(host, wait.reason);
    }
}

/// The entry for a sleep that waits from now on.
fn entry_if_begun(
    ctx: &PlanContext<'_>,
    host: &HostName,
    postponement: Postponement,
    waits: &[Wait],
) -> Option<Entry> {
    if ctx.ledger.uses.postponed.contains_key(host) {
        return None;
    }

    let &Wait { guest, limit, ref reason, is_in_use } =
        waits.iter().max_by_key(|wait| (wait.is_in_use, wait.limit.unwrap_or(Timestamp::MAX)))?;
    let until = if is_in_use { limit } else { reason.until };
    Some(Entry::SleepPostponed { host: host.clone(), guest, is_in_use, until, postponement })
}

/// The entry for a sleep that is no longer due, or no longer waits.
fn entry_if_ended(ctx: &PlanContext<'_>, host: &HostName, watch: &SleepWatch) -> Option<Entry> {
    if !ctx.ledger.uses.postponed.contains_key(host) {
        return None;
    }

    let has_expired = has_postponement_expired(ctx, host, watch);
    let is_over = standing_postponement(ctx, host).is_none() || has_expired;
    is_over.then(|| Entry::PostponementEnded {
        host: host.clone(),
        stays_on: has_own_reason(ctx, host) || !loaded_guests(ctx, host, watch).is_empty(),
    })
}

/// Whether no guest has had load during a due sleep of `host` for [`POSTPONEMENT_EXPIRY`], and none
/// is about to.
fn has_postponement_expired(ctx: &PlanContext<'_>, host: &HostName, watch: &SleepWatch) -> bool {
    let was_contested_lately =
        watch.contested_at.is_some_and(|at| ctx.now < at + POSTPONEMENT_EXPIRY);
    if was_contested_lately || !ctx.seen.is_complete() {
        return false;
    }
    sleep_of(ctx, host, watch) == Sleep::Far || loaded_guests(ctx, host, watch).is_empty()
}

/// The signals that keep `host` on only because they cannot be read.
fn unread_signals(ctx: &PlanContext<'_>, host: &HostName, watch: &SleepWatch) -> Vec<Blocked> {
    let reasons = ctx.reasons(host);
    let only_use =
        !reasons.is_empty() && reasons.iter().all(|reason| reason.code == ReasonCode::AtWork);
    if !only_use && !is_kept_for_guest_in_use(ctx, watch) {
        return Vec::new();
    }

    let unread = |guest: Guest<'_>| {
        if load_record(ctx, guest)?.sample != LoadSample::Unreadable {
            return None;
        }
        let condition = use_settings(guest)?.when.as_ref()?;
        let signal = ctx.seen.signals.get(&condition.signal)?;
        let why = if let Some((fault, _)) = &signal.fault {
            fault.clone()
        } else {
            let reading = &signal.last.as_ref()?.0;
            format!("its value {reading} does not fit the condition `{condition}`")
        };
        let signal = &condition.signal;
        Some(blocked!("signal_unread/guest", host, guest = guest.vmid, signal, why))
    };
    ctx.running_on(host).filter_map(unread).collect()
}
