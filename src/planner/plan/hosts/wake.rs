//! Wakes: when packets are sent, when a wake has failed, and how long the next one waits.
//!
//! Packets are sent at 0, 1, 5, 15 and 30 s and then every 30 s, until the host is seen or its
//! `boot_within` has passed. After each failed wake the pause grows. A wake that could send
//! nothing is repeated as soon as sending may work again.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{ReasonCode, about, list};
use spot_model::HostName;
use spot_model::operation::{Operation, OperationStage};
use spot_model::request::{Move, Request};
use spot_policy::HostSettings;

use super::questions::is_overdue;
use super::silent::{self, may_be_running, may_be_under_repair};
use super::ways::{self, FIRST_PACKETS, NextWakeAction, WAKE_REPEATED_EVERY, pause_after};
use crate::detect::{SILENT_FOR, wake_failed};
use crate::facts::backups::backup_needs::time_after_a_sleep;
use crate::facts::hosts::ways::{TEST_WAKE_TIMEOUT, test_stops_waiting_at, usable};
use crate::facts::hosts::{readiness, sender};
use crate::facts::priority::order::Wish;
use crate::facts::priority::pause::pause_against;
use crate::facts::{Facts, PlanResult, blocked};
use crate::ledger::{AttemptKind, Failure, LeaveCause};
use crate::plan::constraints::servers_first::servers_first;
use crate::plan::context::{PlanContext, PlanDraft, StageOutput};
use crate::plan::state::{HostState, is_outside};
use crate::reasons::reason::wake_blocks;
use crate::reasons::{DesiredState, Reason, ReasonSource, Urgency, upkeep};

/// The pause after a wake that sent nothing, if only another attempt can show that sending works.
const UNSENT_RETRIED_AFTER: Duration = Duration::from_mins(1);

#[derive(Default)]
pub struct WakeOutput {
    pub output: StageOutput,
    /// The earliest time at which the next packets can be due.
    pub next_packets: Option<Timestamp>,
    /// All hosts, each after the servers that it needs at its boot.
    pub order: Vec<HostName>,
}

/// Wakes every host that is off and has a reason to be on, and notes them in the draft.
pub fn wake(draft: &mut PlanDraft<'_>) -> WakeOutput {
    let mut wakes = WakeOutput::default();

    // Servers come first, because hosts wait for them.
    let mut hosts: Vec<_> = draft.policy.hosts().iter().collect();
    hosts.sort_by_key(|(host, _)| (!draft.seen.is_machine(host), draft.graph.rank_at_boot(host)));
    wakes.order = hosts.iter().map(|(host, _)| (*host).clone()).collect();

    for (host, settings) in hosts {
        let ctx = &draft.context();
        let Some(desired) = ctx.desired_state(host).filter(|desired| desired.wanted()) else {
            continue;
        };
        silent::ask_whether_up(ctx, host);
        if desired.left_alone.is_some()
            || left_to_owner(ctx, host)
            || may_be_under_repair(ctx, host, &desired.reasons)
        {
            continue;
        }

        let host_output = plan_for_host(ctx, host, settings, desired);
        if host_output.moves.iter().any(|planned| !planned.requests.is_empty()) {
            wakes.next_packets = Some(ctx.now + FIRST_PACKETS[1]);
        }
        if is_being_woken(ctx, host, desired, &host_output) {
            draft.being_woken.insert(host.clone());
        }
        wakes.output.add(host_output);
    }
    wakes
}

/// Whether `host` is on its way up, given what is `planned` for it. That includes a host that only
/// waits for its storage, and a machine that must finish its shutdown first.
fn is_being_woken(
    ctx: &PlanContext<'_>,
    host: &HostName,
    desired: &DesiredState,
    planned: &StageOutput,
) -> bool {
    let waits_for_storage = servers_first(ctx, host, desired)
        .is_err_and(|blocker| planned.blocked.first() == blocker.blocked());
    let is_machine_shutting_down = ctx.seen.is_machine(host)
        && matches!(ctx.state(host), HostState::ShuttingDown(_) | HostState::ShutByOthers);
    !planned.moves.is_empty() || waits_for_storage || is_machine_shutting_down
}

/// What is done in this turn for a host that has a reason to be on.
fn plan_for_host(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
    desired: &DesiredState,
) -> StageOutput {
    let leaving = |with: &str| StageOutput::blocked(blocked!("busy/leaving", host, with));
    match ctx.state(host) {
        HostState::Off | HostState::Lost => plan_packets(ctx, host, settings, desired),
        HostState::Waking(_) if ctx.seen.is_absent(host) => {
            plan_packets(ctx, host, settings, desired)
        }
        // A gap in the data neither ends a wake nor prevents one: the only host that was on may
        // have died, and a packet does no harm.
        HostState::Unknown => plan_despite_gap(ctx, host, settings, desired),
        HostState::On | HostState::Waking(_) => await_ready(ctx, host, settings, desired),
        HostState::ShuttingDown(_) => leaving("it is shutting down; spot wakes it once it is off"),
        HostState::ShutByOthers => leaving("it is being shut down or rebooted manually"),
    }
}

/// Whether `operation` is a wake whose host has no reason to be on and has had its time to boot.
/// Such a wake is ended even during a gap in the data. Otherwise the next reason would continue it,
/// and it would fail at once because its time is up.
pub fn is_abandoned(ctx: &PlanContext<'_>, operation: &Operation) -> bool {
    let Move::Wake(host) = &operation.purpose else { return false };
    let had_time_to_boot =
        |settings: &HostSettings| ctx.now >= operation.since + settings.boot_within;
    !ctx.wanted(host) && ctx.policy.host(host).is_none_or(had_time_to_boot)
}

/// Whether an always-on host that is off is left to its owner to switch on: it has no address, or
/// it was shut down manually.
pub fn left_to_owner(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let can_wake = ctx.policy.host(host).is_some_and(HostSettings::can_wake);
    let request = ctx.reasons(host).iter().find(|reason| reason.commanded());
    let wish = request.map_or(Wish::QUORUM, |request| Wish::request(request.since));
    ctx.is_always_on(host) && (!can_wake || pause_against(ctx, host, wish).is_some())
}

/// The state of the host is unknown: sends packets unless it answers, or may do so in a moment.
fn plan_despite_gap(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
    desired: &DesiredState,
) -> StageOutput {
    if !may_be_running(ctx, host) {
        return plan_packets(ctx, host, settings, desired);
    }

    if let Some(wake) = ctx.ledger.waking(host)
        && silent::answers_itself(ctx, host)
    {
        let because = format!("{host} is on, but its state cannot be read");
        return StageOutput::ending(wake.id, OperationStage::Dropped, because);
    }

    match silent::may_wake(ctx, host, &desired.reasons) {
        Ok(()) => plan_packets(ctx, host, settings, desired),
        Err(blocker) => StageOutput::objections([&blocker]),
    }
}

/// The host is up: no more packets, but the operation stays open until it is ready.
fn await_ready(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
    desired: &DesiredState,
) -> StageOutput {
    if ctx.ledger.host(host).ready.is_some() {
        return StageOutput::default();
    }

    let wake = ctx.ledger.waking(host);
    if !is_overdue(ctx, host, settings) {
        return match wake {
            Some(_) => StageOutput::moving(Move::Wake(host.clone()), first_reason(desired), vec![]),
            None => StageOutput::default(),
        };
    }

    let why = readiness::why_not_ready(ctx.seen, host);
    let mut output = StageOutput::blocked(if ctx.seen.standalone.is_some() {
        blocked!("not_ready/standalone", host, why)
    } else {
        blocked!("not_ready", host, why)
    });
    if let Some(wake) = wake {
        let because = format!("{host} is on but not ready; spot keeps checking");
        output.add(StageOutput::ending(wake.id, OperationStage::Dropped, because));
    }
    output
}

/// A test wake comes first: without it, the host would not have been off.
fn first_reason(desired: &DesiredState) -> String {
    let test = desired.reasons.iter().find(|reason| reason.source == ReasonSource::TestWake);
    test.or(desired.reasons.first()).map(|reason| reason.sentence.clone()).unwrap_or_default()
}

/// The host is on but outside the cluster, so packets do not help. Its operation ends without a
/// failure, because the host did wake.
fn await_outside_host(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
    desired: &DesiredState,
) -> StageOutput {
    let purpose = Move::Wake(host.clone());
    let Some(wake) = ctx.ledger.operation(&purpose) else { return StageOutput::default() };
    if ctx.set_timer(wake.since + settings.boot_within).is_running() {
        return StageOutput::moving(purpose, first_reason(desired), vec![]);
    }
    StageOutput::ending(
        wake.id,
        OperationStage::Dropped,
        format!("{host} is on but outside the cluster"),
    )
}

/// The host is off: sends packets unless something prevents it.
fn plan_packets(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
    desired: &DesiredState,
) -> StageOutput {
    if is_outside(ctx.seen, ctx.ledger, host) {
        return await_outside_host(ctx, host, settings, desired);
    }
    if let Err(blocker) = may_wake(ctx, host, settings, desired) {
        return StageOutput::objections([&blocker]);
    }

    let wake = ctx.ledger.waking(host);
    let next = if settings.wake.by.is_empty() {
        next_by_packets(ctx, host, settings)
    } else {
        ways::next_action(ctx, host, settings)
    };
    let requests = match (next, wake) {
        (NextWakeAction::Send(request), _) => vec![request],
        (NextWakeAction::Wait, _) => vec![],
        // None of the host's ways is defined in spot.yaml. That is reported elsewhere.
        (NextWakeAction::Exhausted, None) => return StageOutput::default(),
        (NextWakeAction::Exhausted, Some(wake)) => {
            return end_as_failed(ctx, host, settings, desired, wake);
        }
    };

    let mut output = StageOutput::moving(Move::Wake(host.clone()), first_reason(desired), requests);
    output.blocked.extend(wake.and_then(|wake| sender::failed_send(host, wake)));
    output
}

/// Ends a wake that has had its time, and reports the pause before the next one.
fn end_as_failed(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
    desired: &DesiredState,
    wake: &Operation,
) -> StageOutput {
    let because = if let Some(token) = hidden_by_token(ctx, host) {
        format!("spot cannot see whether {host} came up, because PVE refuses the API token {token}")
    } else if let Some(unsent) = sender::failed_send(host, wake)
        && wake.why_nothing_sent().is_some()
    {
        unsent.sentence
    } else if wake.ways.is_empty() {
        let limit = about(settings.boot_within);
        let partly = wake.partial_failure.as_ref().map_or(String::new(), |why| format!(" ({why})"));
        format!("{host} did not come up within {limit}{partly}")
    } else {
        let ways = list(wake.ways.iter().map(|attempt| &attempt.way));
        format!("{host} did not come up by {ways}")
    };

    // Wakes that sent nothing are not counted together with those that did.
    let unsent = wake.why_nothing_sent();
    let unsent_before = ctx.ledger.host(host).ended_wakes.why_nothing_sent();
    let failed_in_same_way = unsent.is_some() == unsent_before.is_some();
    let before = if failed_in_same_way { last_failure(ctx, host, desired) } else { None };
    let failure = Failure::again(before, ctx.now, None);

    let entries = wake_failed(ctx, host, &because, failure.times);
    let mut output = StageOutput::ending(wake.id, OperationStage::Failed, because);
    output.entries.extend(entries);
    if let Err(blocker) = backoff(ctx, host, &failure, unsent) {
        output.add(StageOutput::objections([&blocker]));
    }
    output
}

/// The API token, if `host` cannot be seen because PVE refuses it. A machine is seen without PVE.
fn hidden_by_token<'a>(ctx: &PlanContext<'a>, host: &HostName) -> Option<&'a str> {
    if ctx.seen.is_machine(host) { None } else { ctx.seen.refused_token.as_deref() }
}

/// The next step of a wake by packets alone.
fn next_by_packets(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
) -> NextWakeAction {
    let send = || {
        NextWakeAction::Send(Request::Wake {
            host: host.clone(),
            targets: settings.wol_targets(),
            step: None,
        })
    };
    let Some(wake) = ctx.ledger.waking(host) else { return send() };

    // A wake fails only after enough time and enough packets. Time alone would fail it too early if
    // the clock steps forward.
    let fewest_rounds = settings.boot_within.as_secs() / WAKE_REPEATED_EVERY.as_secs() / 2;
    let deadline = wake.since + settings.boot_within;
    // Sending may have become possible since the last round.
    let gets_last_round = wake.why_nothing_sent().is_some()
        && wake.last_wake_round.is_none_or(|round| round < deadline)
        && sender::why_unreachable(ctx, host).is_none();
    if ctx.now >= deadline && !gets_last_round && u64::from(wake.wake_rounds) >= fewest_rounds {
        return NextWakeAction::Exhausted;
    }

    let due = wake.last_wake_round.map_or(wake.since, |last| last + pause_after(wake.wake_rounds));
    if ctx.set_timer(due).is_running() { NextWakeAction::Wait } else { send() }
}

fn may_wake(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
    desired: &DesiredState,
) -> PlanResult {
    let record = ctx.ledger.host(host);
    if !settings.can_wake() {
        return blocked!("no_mac", host).lasting();
    }
    wake_blocks::may_wake(ctx, host, &desired.reasons)?;
    ways::may_begin(ctx, host)?;

    // A lost host is woken at once, and may have lost its power together with its storage.
    let already_waking = ctx.ledger.waking(host).is_some();
    if !already_waking || record.off.is_some_and(|off| off.is_unwanted()) {
        servers_first(ctx, host, desired)?;
    }
    if already_waking {
        return Ok(());
    }

    let sources = || desired.reasons.iter().map(|reason| &reason.source);
    // An open window, a command and a rescue do not wait for `min_off`; an early start for a window
    // and a signal do.
    let early = sources().all(|source| source.urgency() == Urgency::Early);
    if early && let Some(end) = end_of_min_off(ctx, host, settings) {
        ctx.not_before(end, || blocked!("min_off", host))?;
    }

    // The host may still be shutting down, and a test wake would then show nothing about its
    // packet.
    let is_test = sources().any(|source| *source == ReasonSource::TestWake);
    if is_test && let Some(off) = record.off {
        ctx.not_before(off.at + SILENT_FOR, || {
            if off.by == LeaveCause::BeforeFirstLook {
                blocked!("not_silent_yet/found_off", host)
            } else {
                blocked!("not_silent_yet", host)
            }
        })?;
    }

    let unsent = record.ended_wakes.why_nothing_sent();
    last_failure(ctx, host, desired).map_or(Ok(()), |failed| backoff(ctx, host, failed, unsent))
}

/// When `host` will have been off for its `min_off`. That is unknown if it was already off when
/// `spot` first observed it. That time ends early for a backup, because PVE drops a job for which its
/// host comes late.
pub(super) fn end_of_min_off(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
) -> Option<Timestamp> {
    let off = ctx.ledger.host(host).off.filter(|off| off.by != LeaveCause::BeforeFirstLook)?;
    let end = off.at + settings.min_off;
    if end <= ctx.now {
        return Some(end);
    }

    ctx.next_windows(host)
        .iter()
        .filter(|window| window.for_backups)
        .map(|window| {
            window.opening.opens - ctx.lead(host) - time_after_a_sleep(ctx, host, window.policy)
        })
        .chain([end])
        .min()
}

/// The pause after a `failed` wake. `unsent` says why that wake sent nothing, if so.
fn backoff(
    ctx: &PlanContext<'_>,
    host: &HostName,
    failed: &Failure,
    unsent: Option<&str>,
) -> PlanResult {
    let times = match failed.times {
        1 => "one attempt".to_owned(),
        many => format!("{many} attempts"),
    };
    let unreachable = sender::why_unreachable(ctx, host);
    let next_try = if unsent.is_some() && unreachable.is_none() {
        failed.at + UNSENT_RETRIED_AFTER
    } else {
        failed.until(AttemptKind::Wake)
    };
    if ctx.set_timer(next_try).has_expired() {
        return Ok(());
    }

    let announced = is_woken_at(ctx, host, next_try).then_some(next_try);
    let block = if let Some(token) = hidden_by_token(ctx, host) {
        blocked!("wake_failing/token", host, token)
    } else if let Some(why) = unreachable.as_deref().or(unsent) {
        blocked!("wake_failing/not_sent", host, why)
    } else if may_be_running(ctx, host) {
        blocked!("wake_failing/unseen", host, times)
    } else if ctx.policy.host(host).is_some_and(|settings| !settings.wakes_by_packet()) {
        blocked!("wake_failing/no_packet", host, times, methods = list(usable(ctx, host)))
    } else {
        blocked!("wake_failing", host, times)
    };
    block.until(announced).temporary()
}

/// Whether the present reasons of `host` will still wake it `at` that time.
fn is_woken_at(ctx: &PlanContext<'_>, host: &HostName, at: Timestamp) -> bool {
    let mut reasons = ctx.reasons(host).to_vec();
    reasons.retain(|reason| lasts_until(ctx, reason, at));
    let facts_then = Facts::new(ctx.policy, ctx.seen, ctx.ledger, at);
    // A host that is off when its scrub should begin is no longer woken for it.
    if upkeep::reasons(&facts_then, host).is_empty() {
        reasons.retain(|reason| reason.source != ReasonSource::Upkeep);
    }

    !reasons.is_empty()
        && !may_be_under_repair(ctx, host, &reasons)
        && wake_blocks::may_wake(&facts_then, host, &reasons).is_ok()
}

/// Whether a reason still holds `at` that time, unless something new occurs.
fn lasts_until(ctx: &PlanContext<'_>, reason: &Reason, at: Timestamp) -> bool {
    // A condition that is no longer fulfilled counts only for some minutes more.
    if reason.source == (ReasonSource::Signal { holds: false }) {
        return false;
    }
    if let Some(end) = reason.until {
        return at < end;
    }

    // A rescue may only replace the votes of a host that is off for a test wake, so it counts as
    // ended if a test wake has timed out by `at`.
    let test_lapses = ctx.ledger.test_wakes.iter().any(|(host, since)| {
        test_stops_waiting_at(ctx, host).unwrap_or(*since + TEST_WAKE_TIMEOUT) <= at
    });
    let ends_at_unknown_time = reason.for_backups()
        || reason.source.properties().is_brief
        || reason.code == ReasonCode::Storage;
    let has_ended = ends_at_unknown_time || (reason.code == ReasonCode::Rescue && test_lapses);
    !has_ended
}

/// The last failed wake, unless a new reason has appeared since, or another policy, which may
/// correct an address.
fn last_failure<'a>(
    ctx: &PlanContext<'a>,
    host: &HostName,
    desired: &DesiredState,
) -> Option<&'a Failure> {
    let failure = ctx.ledger.host(host).failure(AttemptKind::Wake)?;
    let has_newer_reason = desired.reasons.iter().any(|reason| {
        reason.source.urgency() != Urgency::Vital
            && reason.since > failure.at
            && reason.since <= ctx.now
    });

    // Quorum was lost with a host that has left since then.
    let has_lost_quorum = ctx.seen.quorate == Some(false)
        && ctx
            .ledger
            .hosts
            .iter()
            .filter(|(other, _)| *other != host)
            .any(|(_, record)| record.off.is_some_and(|off| off.at > failure.at));
    let has_newer_policy = ctx.ledger.policy_in_force_since() > Some(failure.at);

    if has_newer_reason || has_lost_quorum || has_newer_policy { None } else { Some(failure) }
}
