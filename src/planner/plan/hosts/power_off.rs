//! Power-offs: which host may go off, in what order, and what keeps the others on.
//!
//! Each host without a reason to be on passes the same checks in the same order. The first
//! objection is reported, and no guest leaves a host that could not go off anyway. Only one host at
//! a time is powered off. The gate makes its own checks after all of these.
//!
//! Once guests have left a host, it keeps its stage while it only waits: for answers, for the HA
//! manager's watchdog, for another host's power-off. What was stopped for it stays stopped. Its way
//! off ends if a guest refuses to leave, if the gate refuses the power-off, or after 20 minutes of
//! waiting (`service/power_off_watch.rs`); then its guests are started again.
//!
//! **Does not know:** the quorum state that the members report. It plans with the votes in
//! corosync.conf.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_messages::{BlockCode, phrase};
use spot_model::request::{Move, Request};
use spot_model::{Answer, BackupJob, HookPoint, HookRun, HostName, Question, Vmid};
use spot_policy::HostSettings;

use super::hourly_limit::below_hourly_limit;
use super::questions::backups_unseen;
use super::refusal_facts::fingerprint;
use super::undone::{may_drain_again, may_evict_again};
use super::{ceph_order, servers_last};
use crate::facts::guests::hook_scripts;
use crate::facts::hosts::wake_card;
use crate::facts::power_cycle::end_of_min_on;
use crate::facts::priority::outage;
use crate::facts::priority::pause::kept_off;
use crate::facts::{Blocked, Blocker, Guest, PlanResult, blocked};
use crate::ledger::{AttemptKind, StopCause, Wants};
use crate::plan::constraints::inhibit::answers::ALL_CLEAR_VALID_FOR;
use crate::plan::constraints::inhibit::served::served_verdicts;
use crate::plan::constraints::inhibit::{DrainPhase, inhibitors};
use crate::plan::constraints::needed::is_needed_by_others;
use crate::plan::constraints::rules::sent_off_since;
use crate::plan::constraints::votes::votes_suffice;
use crate::plan::constraints::{machines, server_search, wakeable};
use crate::plan::context::{PlanContext, PlanDraft, StageOutput};
use crate::plan::guests::drain::drain;
use crate::plan::guests::undo::guest_that_may_return;
use crate::plan::placement::capacity::Reservations;
use crate::plan::placement::evacuation::guests_to_stop;
use crate::plan::state::HostState;
use crate::reasons::DesiredState;

/// After the pause that follows a refused power-off, another refusal is expected for this long.
const REFUSAL_COUNTS_FOR: Duration = Duration::from_mins(30);
/// A power-off that takes longer is reported.
const SLOW_STOP: Duration = Duration::from_secs(900);
/// A host stays on for this long for a stopped guest that should run and does not yet.
const GUEST_RETURN_TIMEOUT: Duration = Duration::from_secs(600);
/// The API of a host that has joined the cluster is waited for this long.
const API_TIMEOUT: Duration = Duration::from_secs(120);

#[derive(Default)]
pub struct PowerOffOutput {
    pub output: StageOutput,
    /// Hosts on their way off.
    pub sleeping: BTreeSet<HostName>,
    /// What each of those hosts waits for, if it makes no progress in this turn.
    pub waits: BTreeMap<HostName, Blocked>,
    /// The first objection to the drain or the power-off of each host.
    pub objections: BTreeMap<HostName, Blocked>,
}

impl PowerOffOutput {
    fn add(&mut self, host: &HostName, output: StageOutput) {
        if let Some(block) = output.blocked.first() {
            self.objections.entry(host.clone()).or_insert_with(|| block.clone());
        }
        self.output.add(output);
    }
}

/// Plans the drain and power-off of every host without a reason to be on, and the drain of those
/// that a person drained.
pub fn power_off(ctx: &PlanContext<'_>, reservations: &mut Reservations) -> PowerOffOutput {
    let mut off = PowerOffOutput::default();
    plan_commanded_drains(ctx, reservations, &mut off);

    // The hosts that this loop expects to go off. `votes_suffice` leaves out their votes, so that
    // no further host is drained for a power-off that would then break the quorum.
    let mut going: BTreeSet<HostName> = BTreeSet::new();
    for host in candidates(ctx) {
        let Some(settings) = ctx.policy.host(&host) else { continue };
        let Some(desired) = ctx.desired_state(&host) else { continue };
        let (output, step) = match power_off_in_flight(ctx, &host) {
            Some(output) => (output, PowerOffStep::Goes),
            None => next_step(ctx, reservations, &host, settings, desired, &going),
        };

        let under_way = ctx.ledger.has_begun_power_off(&host);
        let sleeps = match step {
            PowerOffStep::Goes => true,
            PowerOffStep::Waits | PowerOffStep::WaitsBriefly => under_way,
            PowerOffStep::Stays => false,
        };
        if sleeps {
            off.sleeping.insert(host.clone());
            if matches!(step, PowerOffStep::Waits | PowerOffStep::WaitsBriefly)
                && let Some(block) = output.blocked.first()
            {
                off.waits.insert(host.clone(), block.clone());
            }
        }

        let refused = !under_way && was_refused(ctx, &host);
        let goes_soon = matches!(step, PowerOffStep::WaitsBriefly) && ctx.runs_no_guest(&host);
        let is_on_its_way = sleeps && !refused;
        if is_on_its_way || goes_soon {
            going.insert(host.clone());
        }
        off.add(&host, output);
    }

    off
}

/// Drains the hosts that a person has drained and that `spot` is not to power off.
fn plan_commanded_drains(
    ctx: &PlanContext<'_>,
    reservations: &mut Reservations,
    off: &mut PowerOffOutput,
) {
    for (host, desired) in &ctx.desired {
        let Some(drained) = &desired.drained else { continue };
        if !ctx.seen.is_member(host)
            || desired.left_alone.is_some()
            || should_be_off(ctx, host, desired)
        {
            continue;
        }

        let output = match may_evict_again(ctx, host) {
            Ok(()) => drain(ctx, reservations, host).planned(host, &drained.sentence),
            Err(blocker) => StageOutput::objections([&blocker]),
        };
        off.add(host, output);
        if let Err(blocker) = votes_suffice(ctx, host, &BTreeSet::new()) {
            off.add(host, StageOutput::objections([&blocker]));
        }
    }
}

/// Notes the hosts that go to sleep together although guests of one need guests of another. Each of
/// them would otherwise wait for the other, perhaps for ever.
///
/// The search first assumes that all candidates sleep. It then drops each host that could not sleep
/// even so, until all that remain could. That way no guest is stopped in reliance on a host that
/// stays on.
pub fn find_joint_sleeps(draft: &mut PlanDraft<'_>) {
    let mut hosts: BTreeSet<HostName> = candidates(&draft.context()).into_iter().collect();
    while hosts.len() > 1
        && hosts.iter().any(|host| is_needed_by_others(&draft.context(), host, &hosts))
    {
        match try_joint_sleep(draft, &hosts) {
            Some(able) if able == hosts => return,
            Some(able) => hosts = able,
            None => {
                draft.needs.undecided_sleeps = hosts;
                break;
            }
        }
    }

    draft.needs.sleeping_together.clear();
    draft.needs.stopping_together.clear();
}

/// Notes that all of `hosts` sleep, and returns those that could then do so; `None` while answers
/// are missing.
fn try_joint_sleep(
    draft: &mut PlanDraft<'_>,
    hosts: &BTreeSet<HostName>,
) -> Option<BTreeSet<HostName>> {
    let to_stop: Option<Vec<_>> =
        hosts.iter().map(|host| guests_to_stop(&draft.context(), host)).collect();
    draft.needs.stopping_together = to_stop?.into_iter().flatten().collect();
    draft.needs.sleeping_together = hosts.clone();

    // A trial run: its moves are never sent.
    let ctx = &draft.context();
    let trial = power_off(ctx, &mut Reservations::in_flight(ctx)).output.moves;
    let purposes: Vec<_> = trial.into_iter().map(|planned| planned.purpose).collect();

    let mut able = BTreeSet::new();
    for host in hosts {
        let goes_off = purposes.contains(&Move::PowerOff(host.clone()));
        if purposes.contains(&Move::Drain(host.clone())) || (goes_off && ctx.runs_no_guest(host)) {
            able.insert(host.clone());
        } else if goes_off {
            // Its drain begins only when its inhibitors have been read.
            return None;
        }
    }
    Some(able)
}

/// What a host without a reason to be on does in this turn.
enum PowerOffStep {
    /// It makes progress, or its answers are on their way.
    Goes,
    /// Something prevents its power-off, but may end.
    Waits,
    /// Something prevents its power-off, and ends by itself within minutes.
    WaitsBriefly,
    /// A guest does not leave.
    Stays,
}

/// The next step for a host without a reason to be on.
fn next_step(
    ctx: &PlanContext<'_>,
    reservations: &mut Reservations,
    host: &HostName,
    settings: &HostSettings,
    desired: &DesiredState,
    going: &BTreeSet<HostName>,
) -> (StageOutput, PowerOffStep) {
    if let Some(run) = &ctx.ledger.host(host).hooks.running {
        return step_during_hook(host, run);
    }
    if let Err(blocker) = may_drain_again(ctx, host) {
        return (StageOutput::objections([&blocker]), PowerOffStep::Stays);
    }

    let verdict = may_go_off(ctx, host, settings, desired)
        .and_then(|()| votes_suffice(ctx, host, going))
        .and_then(|()| may_try_again(ctx, host))
        .and_then(|()| below_hourly_limit(ctx, host))
        .and_then(|()| members_answer(ctx, host));
    if let Err(blocker) = verdict {
        // `min_on` does not explain a host that others need, and its remedy would cut them off.
        let is_min_on = blocker.blocked().is_some_and(|block| block.code == BlockCode::MinOn);
        let need = if is_min_on { need_of_others(ctx, reservations, host, settings) } else { None };
        return (StageOutput::objections([&need.unwrap_or(blocker)]), PowerOffStep::Waits);
    }

    let mut reservations_with_drain = reservations.clone();
    let drain = drain(ctx, &mut reservations_with_drain, host);
    let has_own_obstacle =
        drain.objections.iter().any(|objection| objection.is_lasting() && !is_need(objection));
    if !has_own_obstacle && let Err(blocker) = servers_last::is_next(ctx, host) {
        return (StageOutput::objections([&blocker]), PowerOffStep::Waits);
    }

    // A guest that stays keeps its host on. Nothing else needs to be read as long as it does.
    if drain.requests.is_none() && !drain.objections.is_empty() {
        let guest_stays =
            ctx.drained_by_command(host) || drain.objections.iter().any(Blocker::is_lasting);
        let step = if guest_stays { PowerOffStep::Stays } else { PowerOffStep::Waits };
        return (StageOutput::objections(&drain.objections), step);
    }

    let phase = if ctx.runs_no_guest(host) { DrainPhase::Finished } else { DrainPhase::Pending };
    let mut inhibitors = inhibitors(ctx, host, settings, phase);
    inhibitors.extend(starts_have_ended(ctx, host).err());
    inhibitors.extend(server_search::is_up_to_date(ctx, host).err());
    inhibitors.extend(hook_scripts_have_ended(ctx, host, phase).err());
    inhibitors.extend(backup_jobs_are_read(ctx, host).err());
    if !inhibitors.is_empty() {
        return step_while_inhibited(ctx, host, &inhibitors);
    }
    if let Err(blocker) = ceph_order::is_next(ctx, host, settings, going) {
        return (StageOutput::objections([&blocker]), PowerOffStep::Waits);
    }

    *reservations = reservations_with_drain;
    let because = why_it_goes_off(ctx, host, desired);
    let output = if drain.requests.is_some() {
        drain.planned(host, &because)
    } else {
        let request = Request::PowerOff { host: host.clone() };
        StageOutput::moving(Move::PowerOff(host.clone()), because, vec![request])
    };
    (output, PowerOffStep::Goes)
}

/// What other hosts or their guests need `host` for, as far as that is known.
fn need_of_others(
    ctx: &PlanContext<'_>,
    reservations: &Reservations,
    host: &HostName,
    settings: &HostSettings,
) -> Option<Blocker> {
    let mut objections = Vec::new();
    if is_needed_by_others(ctx, host, &ctx.desired.keys().cloned().collect()) {
        objections = drain(&ctx.cached(), &mut reservations.clone(), host).objections;
    }
    let served = served_verdicts(&ctx.cached_only(), host, settings, DrainPhase::Pending);
    objections.extend(served.into_iter().filter_map(Result::err));

    objections.into_iter().find(|objection| objection.is_lasting() && is_need(objection))
}

fn is_need(objection: &Blocker) -> bool {
    objection.blocked().is_some_and(|block| block.code.serves_others())
}

fn step_during_hook(host: &HostName, run: &HookRun) -> (StageOutput, PowerOffStep) {
    let hook_runs = format!("its hook {} runs", run.hook);
    match run.point {
        HookPoint::BeforeOff => {
            let output = StageOutput::moving(Move::PowerOff(host.clone()), hook_runs, vec![]);
            (output, PowerOffStep::Goes)
        }
        HookPoint::AfterOn => {
            (StageOutput::blocked(blocked!("busy", host, with = hook_runs)), PowerOffStep::Waits)
        }
    }
}

/// The step of a host with `inhibitors`, which may also be answers that are still missing.
fn step_while_inhibited(
    ctx: &PlanContext<'_>,
    host: &HostName,
    inhibitors: &[Blocker],
) -> (StageOutput, PowerOffStep) {
    let objections = StageOutput::objections(inhibitors);
    if !objections.blocked.is_empty() {
        let lasts = inhibitors.iter().any(Blocker::is_lasting);
        return (objections, if lasts { PowerOffStep::Waits } else { PowerOffStep::WaitsBriefly });
    }

    // What is under way for the host continues while answers are missing.
    let because = "spot checks whether anything still needs it";
    let mut output = StageOutput::moving(Move::PowerOff(host.clone()), because, vec![]);
    if ctx.ledger.draining(host) {
        output.add(StageOutput::moving(Move::Drain(host.clone()), because, vec![]));
    }
    (output, PowerOffStep::Goes)
}

/// The sentence with the main cause of a power-off.
fn why_it_goes_off(ctx: &PlanContext<'_>, host: &HostName, desired: &DesiredState) -> String {
    let record = ctx.ledger.host(host);
    // A pause from before the host came up is not the cause of this power-off.
    let has_older_pause =
        record.paused_since().zip(record.came_up).is_some_and(|(paused, came_up)| paused < came_up);
    // A drain alone switches nothing off, so it is not named as the cause.
    let causes = DesiredState { drained: None, ..desired.clone() }.texts();
    match causes.into_iter().next() {
        Some(main_cause) if !has_older_pause => main_cause.sentence,
        Some(_) | None => phrase!(REASONS, "nothing"),
    }
}

/// The hosts whose way off has begun. They keep their stage in a turn in which no power-off is
/// planned.
pub fn hosts_going_off(ctx: &PlanContext<'_>) -> BTreeSet<HostName> {
    candidates(ctx).into_iter().filter(|host| ctx.ledger.has_begun_power_off(host)).collect()
}

/// Whether the safety check has refused the power-off of a host, and may well do so again.
fn was_refused(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let refused =
        ctx.ledger.refused().any(|key| key.host.as_ref() == Some(host) && key.guest.is_none());
    let declined_lately = ctx
        .ledger
        .host(host)
        .declined
        .as_ref()
        .is_some_and(|declined| ctx.now < declined.again + REFUSAL_COUNTS_FOR);
    (refused || declined_lately) && !ctx.ledger.is_powering_off(host)
}

/// Blocks a power-off that was declined until its pause is over. A new command, or a change in what
/// the refusal rested on, ends the pause early.
pub(in crate::plan) fn may_try_again(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let Some(declined) = &ctx.ledger.host(host).declined else { return Ok(()) };

    // Several kinds of refusal are remedied by a change of the policy.
    let has_new_policy = ctx.ledger.policy_in_force_since() > Some(declined.since);
    let have_facts_changed = |refused_on: u64| {
        ctx.seen.is_complete() && refused_on != fingerprint(host, ctx.seen, ctx.ledger)
    };
    let may_be_remedied = declined
        .rests_on
        .is_some_and(|refused_on| has_new_policy || have_facts_changed(refused_on));
    if may_be_remedied || sent_off_since(ctx, host, declined.since) {
        return Ok(());
    }

    // The usual pause may be long, to spare the guests repeated drains. In an outage the battery
    // would not last that long, so the pause after a failed drain applies instead.
    let again = match outage::affecting(ctx, host, None) {
        Some(_) => declined.pause_ends(AttemptKind::Drain),
        None => declined.again,
    };
    ctx.not_before(again, || Blocked::declined(host, declined))
}

/// A host joins the cluster some seconds before its API answers. The safety check needs the report
/// of every member, and its refusal would stand for minutes.
fn members_answer(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let is_api_awaited = |member: &HostName| {
        let record = ctx.ledger.host(member);
        record.answering.is_none()
            && ctx.seen.hosts[member].has_url
            && record.since.is_some_and(|joined| ctx.set_timer(joined + API_TIMEOUT).is_running())
    };
    if let Some(member) = ctx.seen.members().into_iter().find(is_api_awaited)
        && !ctx.seen.is_machine(host)
    {
        let with = phrase!(CAUSES, "starting", host = member);
        return blocked!("busy", host, with).temporary();
    }
    Ok(())
}

/// A guest that is being started may keep its host on, so no drain begins before it runs.
fn starts_have_ended(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let starts_guest_there =
        |request: &Request| matches!(request, Request::StartGuest { host: on, .. } if on == host);
    let waits = !ctx.ledger.draining(host) && ctx.ledger.requested().any(starts_guest_there);
    if waits { Err(Blocker::AwaitingData) } else { Ok(()) }
}

/// A guest that a hook script is about to start would otherwise go down with its host.
fn hook_scripts_have_ended(
    ctx: &PlanContext<'_>,
    host: &HostName,
    phase: DrainPhase,
) -> PlanResult {
    let waits = phase == DrainPhase::Finished
        && hook_scripts::may_run_until(ctx, host)
            .is_some_and(|until| ctx.set_timer(until).is_running());
    if waits { Err(Blocker::AwaitingData) } else { Ok(()) }
}

fn should_be_off(ctx: &PlanContext<'_>, host: &HostName, desired: &DesiredState) -> bool {
    desired.wants(ctx.ledger.host(host)) == Some(Wants::Off)
}

/// Hosts that are on and should be off: those already on their way first, then the most expensive
/// tier.
fn candidates(ctx: &PlanContext<'_>) -> Vec<HostName> {
    let mut hosts: Vec<&HostName> = ctx
        .desired
        .iter()
        .filter(|(host, desired)| should_be_off(ctx, host, desired) && !ctx.is_always_on(host))
        .map(|(host, _)| host)
        .filter(|host| ctx.seen.is_member(host))
        .collect();

    hosts.sort_by_key(|host| {
        let is_drained = ceph_order::is_drained_already(ctx, host);
        (!ctx.is_leaving(host), !is_drained, std::cmp::Reverse((ctx.tier(host), (*host).clone())))
    });
    hosts.into_iter().cloned().collect()
}

/// A power-off in flight; reported when it takes long.
fn power_off_in_flight(ctx: &PlanContext<'_>, host: &HostName) -> Option<StageOutput> {
    let power_off = Request::PowerOff { host: host.clone() };
    let (_, _, in_flight) =
        ctx.ledger.in_flight().find(|(_, _, in_flight)| in_flight.request == power_off)?;

    let since = in_flight.requested_at;
    let mut output =
        StageOutput::moving(Move::PowerOff(host.clone()), "it is shutting down".to_owned(), vec![]);
    if ctx.set_timer(since + SLOW_STOP).has_expired() {
        output.add(StageOutput::blocked(blocked!("slow_stop", host, since)));
    }
    Some(output)
}

/// Whether the state of `host` itself allows its power-off now. Its votes, its inhibitors and the
/// drain of its guests are checked separately.
pub(in crate::plan) fn may_go_off(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
    desired: &DesiredState,
) -> PlanResult {
    let record = ctx.ledger.host(host);
    let busy = |with: String| blocked!("busy", host, with).temporary();
    match ctx.state(host) {
        HostState::ShutByOthers => return blocked!("busy/shut", host).temporary(),
        HostState::Waking(_) => return busy("it is still starting".to_owned()),
        HostState::On
        | HostState::ShuttingDown(_)
        | HostState::Off
        | HostState::Lost
        | HostState::Unknown => {}
    }
    if record.is_boot_undecided() {
        return busy("its boot time is not known yet".to_owned());
    }

    machines::may_go_off(ctx, host, desired)?;
    if let Some((guest, on)) = guest_that_may_return(ctx, host) {
        return busy(format!("guest {guest} has moved to {on} but does not run there yet"));
    }
    let commanded = desired.commanded_off(record);
    if let Some(guest) = guest_to_restart_first(ctx, host)
        && !commanded
    {
        return busy(format!(
            "guest {guest} stopped when the host went off, and is started again first"
        ));
    }

    wakeable::may_go_off(ctx, host, desired)?;
    if !commanded {
        backups_known(ctx, host)?;
        if let Some(obstacle) = wake_card::obstacle(ctx, host) {
            return obstacle.lasting();
        }
    }

    if let Some(end) = end_of_min_on(ctx, host, settings, commanded) {
        ctx.not_before(end, || blocked!("min_on", host))?;
    }
    pause_after_failure(ctx, host)
}

/// After a power-off has failed, the next one waits.
fn pause_after_failure(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let Some(failed) = ctx.ledger.host(host).failure(AttemptKind::PowerOff) else { return Ok(()) };
    // The owner may have removed the cause, so a command after the failure does not wait.
    if sent_off_since(ctx, host, failed.at + Duration::from_millis(1)) {
        return Ok(());
    }

    ctx.not_before(failed.until(AttemptKind::PowerOff), || match &failed.because {
        Some(why) if ctx.seen.is_machine(host) => blocked!(MACHINES, "stop_failing", host, why),
        Some(_) | None => blocked!("stop_failing", host),
    })
}

/// A host that is woken for backups sleeps only if the backup jobs were just read. While the jobs
/// are being read nothing is reported, because that would call off a drain.
fn backup_jobs_are_read(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    if ctx.policy.backups(host).next().is_none() {
        return Ok(());
    }

    ctx.ask_every(Question::BackupJobs, ALL_CLEAR_VALID_FOR / 2);
    let is_fresh =
        ctx.seen.age(&Question::BackupJobs).is_some_and(|age| age <= ALL_CLEAR_VALID_FOR);
    if is_fresh { Ok(()) } else { Err(Blocker::AwaitingData) }
}

/// A host that is on for PVE's backups stays on while their schedule is unknown.
fn backups_known(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let block_if_untimed = |job: &BackupJob| {
        let storage = job.storage.as_ref()?;
        if !job.untimed() {
            return None;
        }
        let (policy, _) =
            ctx.policy.backups(host).find(|(_, wanted)| wanted.storage == *storage)?;
        Some(blocked!(
            "backups_unseen/untimed",
            host,
            schedule = ctx.policy.title_of(policy),
            id = job.id
        ))
    };

    let why = match ctx.seen.answers.get(&Question::BackupJobs).map(|read| &read.answer) {
        Some(Ok(Answer::BackupJobs(jobs))) => {
            return jobs.iter().find_map(block_if_untimed).map_or(Ok(()), Blocked::temporary);
        }
        Some(Ok(_)) | None => return Ok(()),
        Some(Err(gap)) => &gap.why,
    };
    backups_unseen(ctx, host, why).map_or(Ok(()), Blocked::temporary)
}

/// A guest that went down with `host` although its rule does not let it sleep there. The power-off
/// waits up to [`GUEST_RETURN_TIMEOUT`] for its start, so that the drain can then migrate it. That
/// time counts from when the host is ready or its last reason has ended.
fn guest_to_restart_first(ctx: &PlanContext<'_>, host: &HostName) -> Option<Vmid> {
    let restarts = |guest: &Guest<'_>| {
        let with_host = matches!(guest.record.stopped(), Some((_, StopCause::WithHost)));
        let stays_down = guest.may_sleep_with_host();
        with_host
            && guest.is_plainly_stopped()
            && !stays_down
            && !guest.preemptible()
            && ctx.should_run(*guest)
    };
    let guest = ctx.guests_on(host).find(restarts)?;
    if !ctx.open_to_guests(host) {
        return None;
    }

    let since = ctx.ledger.host(host).ready.max(ctx.ends.get(host).and_then(|end| end.at))?;
    let waits = !kept_off(ctx, host) && !ctx.ledger.has_begun_power_off(host);
    (waits && ctx.set_timer(since + GUEST_RETURN_TIMEOUT).is_running()).then_some(guest.vmid)
}
