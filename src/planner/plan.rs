//! The plan: what happens next, worked out from a policy, an observation and the ledger.
//!
//! Pure and total. No input says *what changed*, so normal operation and recovery share one code
//! path. Nothing here acts: the next requests of each move are planned anew every turn, and the
//! gate judges each of them independently. Each stage returns its result as a [`StageOutput`].
//!
//! **Does not know:** clocks, sockets, the gate's clauses, how requests are sent.

mod backups;
pub mod constraints;
mod context;
pub(crate) mod delays;
pub mod guests;
pub mod hosts;
mod main_reason;
pub mod placement;
mod recent_objections;
pub mod reports;
mod state;
#[cfg(test)]
mod tests;
pub(crate) mod timeline;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

pub use crate::facts::input::own_times::without;
pub use constraints::inhibit::ceph::{CephVerdict, ceph_verdict};
pub use constraints::needs::fault_of_needs;
use constraints::{copies, harm, rights, target};
use context::PlanDraft;
pub use context::{PlanContext, PlannedMove, StageOutput};
use guests::{needs, pacing, place, preempt, servers, timed};
pub use hosts::coming_sleeps::{ComingSleeps, SleepVerdict};
pub use hosts::refusal_facts::fingerprint;
pub use hosts::ways::{MAX_METER_READING_AGE, unknown_ways};
use hosts::{ahead, hooks, power_off, questions, wake, warnings};
use jiff::Timestamp;
pub use main_reason::MainReason;
use placement::capacity::Reservations;
pub use placement::evacuation::may_be_moved;
use placement::immobile_guests;
pub use placement::immobile_guests::ImmobileGuest;
use placement::pool::{self, Readings, voters};
pub use placement::pool::{Carrier, NeedTimer, PoolState, SHORTEST_VOTE_TURN, may_end_early};
use placement::postponement::{self, SleepWatches};
pub use recent_objections::RecentObjections;
pub use reports::guest_use::GuestUse;
pub use reports::missed_backups::{missed, moved_from_node};
pub use reports::outcome::GuestOutcome;
pub use reports::watchdog::{no_spare_vote_without, no_spare_vote_without_journal};
use reports::{outage, outcome, overdue};
use spot_model::operation::{Operation, OperationStage};
use spot_model::request::{Move, Request};
use spot_model::{HostName, Mac, Moment, Observation, ObservationPart, Question, RunState, Vmid};
use spot_policy::{Condition, Policy};
pub(crate) use state::is_own_host_joining;
pub use state::{HostState, PowerOffStage, Transitions, WakeStage};
pub(crate) use timeline::Ending;
pub use timeline::{Cause, Outlook, Timeline, USE_KNOWN_WITHIN};

use crate::facts::backups::backup_resume;
use crate::facts::doors::door_address::DoorAddressView;
use crate::facts::doors::knock::{KnockTarget, watched_macs};
use crate::facts::input::storage_servers::StorageServers;
use crate::facts::{Blocked, Blocker, Facts, Nuance, PlanResult, blocked};
use crate::ledger::{Entry, Ledger, NotMoved, SHORTEST_SLEEP};
use crate::reasons::{AnnouncedEnd, DesiredState, schedule, signal};

/// After the last sign of another `spot`, nothing is moved or switched off for this long.
const PAUSE_AFTER_OTHER_INSTANCE: Duration = Duration::from_secs(1800);
/// A guest on its target must be reported running within this time; otherwise its placement is
/// dropped.
const ARRIVAL_TIMEOUT: Duration = Duration::from_secs(600);

/// State that is passed from one plan to the next and not stored.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct PreviousTurn {
    /// When the last reason of each host ends, as last announced.
    pub ends: BTreeMap<HostName, AnnouncedEnd>,
    pub pool: PoolState,
    pub sleep_watches: SleepWatches,
    pub objections: RecentObjections,
    pub coming_sleeps: ComingSleeps,
}

/// The decisions of one turn: what is done next, what blocks everything else that is wanted, and
/// what the service watches until the next turn.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Plan {
    /// The reasons and blocks of each host in the policy.
    pub desired: BTreeMap<HostName, DesiredState>,
    pub transitions: Transitions,
    /// Where each host stands between on and off, as of [`Plan::refresh_states`].
    pub states: BTreeMap<HostName, HostState>,

    pub moves: Vec<PlannedMove>,
    /// Journal entries that the plan itself produces.
    pub entries: Vec<Entry>,
    /// Why the guests that the drains of this plan stop are not migrated.
    pub not_moved: BTreeMap<Vmid, NotMoved>,
    pub blocked: Vec<Blocked>,
    /// What hosts on their way off wait for, if they do not go on in this turn.
    pub waits: BTreeMap<HostName, Blocked>,
    /// The first objection of the plan or the safety check to draining or powering off each host.
    pub objections: BTreeMap<HostName, Blocked>,
    /// The objections that end the test wake of a host, and for which a new one is refused.
    pub against_test_wakes: BTreeMap<HostName, Blocked>,

    pub questions: BTreeSet<Question>,
    /// The latest time for the next turn, if nothing happens earlier.
    pub revisit_at: Option<Timestamp>,
    /// The earliest time at which the next wake-up packets are due, if this turn's packets are
    /// sent.
    pub next_packets: Option<Timestamp>,
    /// Conditions on signals that do not count yet. When a reading fulfils one, the service plans
    /// again at once.
    pub awaited: BTreeSet<Condition>,
    /// The addresses that wake-up packets are listened for.
    pub watched_macs: BTreeMap<Mac, KnockTarget>,

    pub reports: Reports,
    /// What the next plan receives as its previous turn.
    pub carried_over: PreviousTurn,
}

/// What a plan has found out beside its decisions, for the status and the list of problems.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Reports {
    /// Problems that block no action. They appear only on the list of problems.
    pub findings: Vec<Blocked>,
    /// What keeps those hosts from going off that got the vote, or carry guests, only because they
    /// cannot. No drain is tried there, so [`Plan::blocked`] does not show it.
    pub stuck_voters: Vec<Blocked>,
    /// The hosts that a lease keeps on for the next run of a backup job, each with that job. This
    /// plan does not show whether they will miss its later runs.
    pub leased_for_backups: Vec<(HostName, String)>,
    /// Guests that should run and do not, each with the host that wants it.
    pub missing_guests: Vec<(Vmid, HostName)>,
    /// The guests that are in use, and how long `spot` waits for each.
    pub in_use: BTreeMap<Vmid, GuestUse>,
    /// Those of them whose idle load counts as use.
    pub never_idle: BTreeMap<Vmid, reports::never_idle::NeverIdle>,
    /// Why guests do not move to a host that they prefer, although that is on.
    pub uninvited: BTreeMap<Vmid, String>,
    /// Who serves the storages.
    pub storage_servers: StorageServers,
    /// All hosts, each after the servers that it needs at its boot.
    pub wake_order: Vec<HostName>,

    /// The planned wakes ahead of the next windows.
    pub ahead: BTreeMap<HostName, ahead::WakeEstimate>,
    /// Guests that cannot migrate when their host sleeps, and what happens to them instead.
    pub forecasts: Vec<ImmobileGuest>,
    pub outlook: Outlook,
    /// When hosts are next on for a scrub or a renewal.
    pub upkeep: Vec<crate::reasons::upkeep::UpkeepWindow>,
    /// When the planned migrations are expected to have ended.
    pub migrated_at: Option<Timestamp>,

    /// Why doors stay closed, by the holders of their leases. The service adds these.
    pub closed_doors: BTreeMap<String, Blocked>,
    /// The doors that listen at the addresses of their guests. The service fills this in.
    pub door_addresses: BTreeMap<String, DoorAddressView>,
}

impl Plan {
    pub fn revisit(&mut self, at: Timestamp) {
        self.revisit_at = Some(self.revisit_at.map_or(at, |known| known.min(at)));
    }

    /// Works out the state of each host again. The service calls this after it has journaled the
    /// requests of this turn, so that the states show them.
    pub fn refresh_states(&mut self, seen: &Observation, ledger: &Ledger, now: Timestamp) {
        self.states = self.transitions.states(self.desired.keys(), seen, ledger, now);
    }

    pub fn state(&self, host: &HostName) -> HostState {
        self.states.get(host).copied().unwrap_or(HostState::Unknown)
    }

    /// Adds the blocks for the requests that the safety check has refused.
    pub fn add_refusals(&mut self, refusals: Vec<Blocked>) {
        for refusal in refusals {
            if let Some(host) = &refusal.host {
                self.objections.entry(host.clone()).or_insert_with(|| refusal.clone());
            }
            self.blocked.push(refusal);
        }
    }

    /// What keeps `host` from being drained or powered off. The other blocks that name `host` may
    /// be mere reports, which prevent nothing.
    pub fn block_against_sleep(&self, host: &HostName) -> Option<&Blocked> {
        let blocks_all_hosts = self.blocked.iter().find(|block| block.code.blocks_all());
        self.objections.get(host).or(blocks_all_hosts)
    }

    /// The entry that says why `request` stops a guest instead of migrating it.
    pub fn cause_of_stop(&self, request: &Request) -> Option<Entry> {
        let guest = request.guest()?;
        if !request.stops_guest() {
            return None;
        }
        Some(Entry::GuestNotMoved { guest, why: self.not_moved.get(&guest)?.clone() })
    }

    /// Whether the move with this `purpose` is planned, but has no request to send in this turn.
    pub fn awaits(&self, purpose: &Move) -> bool {
        self.moves.iter().any(|planned| planned.requests.is_empty() && planned.purpose == *purpose)
    }
}

/// The plan for this turn. The order of the stages sets the priorities.
pub fn plan(
    policy: &Policy,
    seen: &Observation,
    ledger: &Ledger,
    now: Moment,
    before: &PreviousTurn,
) -> Plan {
    let mut draft = new_draft(policy, seen, ledger, now.civil, before);
    let (mut plan, mut collected) = early_stages(&mut draft, before, Run::Turn);
    act_as_far_as_safe(&mut draft, &mut plan, &mut collected);

    let ctx = draft.context();
    note_revisit_times(&ctx);
    for until in collected.blocked.iter().filter_map(|block| block.until) {
        ctx.set_timer(until);
    }
    report_in_every_turn(&ctx, before, &mut plan, &mut collected);

    plan.questions = draft.take_questions();
    plan.revisit_at = draft.revisit_at();
    plan.desired = draft.desired;
    plan.carried_over.ends = draft.ends;
    plan.moves = collected.moves;
    plan.entries = collected.entries;
    plan.blocked = collected.blocked;
    plan.not_moved = collected.not_moved;
    plan.carried_over.objections = before.objections.after(&plan.objections, now.civil);
    plan.refresh_states(seen, ledger, now.civil);
    plan
}

/// What the early stages are run for.
#[derive(Clone, Copy)]
enum Run {
    Turn,
    /// Only the draft is used, so the stages that merely ask or report are skipped.
    Preview,
}

/// The stages that decide which hosts are needed, and wake them.
fn early_stages(draft: &mut PlanDraft<'_>, before: &PreviousTurn, run: Run) -> (Plan, StageOutput) {
    let mut plan = Plan::default();

    // The order matters: each stage up to `start_needed` gives hosts further reasons to be on, which
    // the later ones see, and which `wake` acts on.
    let mut sleep_watches = postponement::watches(&draft.context(), &before.sleep_watches);
    let readings = pool::readings(&draft.context(), &before.pool);
    let voters_output = match readings {
        Readings::Reliable => voters::choose(draft, &mut sleep_watches),
        Readings::Unreliable => StageOutput::default(),
    };
    let (pool, pool_output) = pool::pool(draft, &before.pool, readings, &mut sleep_watches);

    servers::add_reasons(draft);
    let postponement_output = postponement::postpone(draft, &mut sleep_watches);
    // A host whose sleep now waits for a guest has gained a reason, and needs its servers too.
    if !draft.waited_for.is_empty() {
        servers::add_reasons(draft);
    }

    plan.carried_over.pool = pool;
    plan.carried_over.sleep_watches = sleep_watches;
    let needs_output = needs::start_needed(draft);

    let output = match run {
        Run::Turn => {
            let ctx = &draft.context();
            plan.reports.outlook = Outlook::new(ctx);
            questions::ask(ctx, &plan.reports.outlook)
                .and(warnings::report(ctx))
                .and(voters_output)
                .and(pool_output)
                .and(postponement_output)
                .and(needs_output)
                .and(hooks::report(ctx))
        }
        Run::Preview => StageOutput::default(),
    };

    let wakes = wake::wake(draft);
    plan.next_packets = wakes.next_packets;
    plan.reports.wake_order = wakes.order;
    (plan, output.and(wakes.output))
}

/// Plans as much beyond the wakes as is safe: nothing if the data is incomplete or another `spot`
/// is active, only the starts of guests if the clock is in doubt, and otherwise everything. Then
/// ends the open operations that are no longer wanted.
fn act_as_far_as_safe(draft: &mut PlanDraft<'_>, plan: &mut Plan, collected: &mut StageOutput) {
    let ctx = &draft.context();
    let dropped = if let Err(blocker) = may_act(ctx) {
        // Without complete data nothing is moved or switched off. What is under way continues.
        collected.add(StageOutput::objections([&blocker]));
        plan.transitions.sleeping = power_off::hosts_going_off(ctx);
        drop_unwanted(ctx, collected, |operation| wake::is_abandoned(ctx, operation))
    } else if !clock_allows_stops(ctx) {
        collected.blocked.push(blocked!("clock_unsure"));
        plan.transitions.sleeping = power_off::hosts_going_off(ctx);
        collected.add(start_only(ctx));
        collected.entries.extend(reports::lost_backups::judge(ctx));
        drop_unwanted(ctx, collected, |operation| {
            matches!(operation.purpose, Move::Wake(_) | Move::Place(..))
        })
    } else {
        stop_and_move(draft, plan, collected);
        let ctx = &draft.context();
        report_and_look_ahead(ctx, plan, collected);
        collected.entries.extend(backups::wakes::changed_needs(ctx, &plan.reports.outlook));
        drop_unwanted(ctx, collected, |_| true)
    };
    collected.add(dropped);

    // A host is also used while nothing may be stopped.
    collected.entries.extend(backups::wakes::new_uses(&draft.context(), &collected.blocked));
}

/// The findings and outlooks that are made even in a turn in which nothing may be moved.
fn report_in_every_turn(
    ctx: &PlanContext<'_>,
    before: &PreviousTurn,
    plan: &mut Plan,
    collected: &mut StageOutput,
) {
    let findings = &mut plan.reports.findings;
    let outlook = &plan.reports.outlook;

    reports::lost_backups::report(ctx, collected, findings);
    findings.extend(reports::hibernated_backups::report(ctx, outlook, collected));
    findings.extend(moved_from_node(ctx, outlook, &ctx.ledger.backups.jobs));
    plan.reports.leased_for_backups = reports::missed_backups::leased_for_backups(ctx, outlook);
    findings.extend(warnings::backup_wakes(ctx));
    findings.extend(reports::watchdog::report(ctx));
    findings.extend(reports::ceph::watch(ctx));

    plan.carried_over.coming_sleeps =
        hosts::coming_sleeps::report(ctx, outlook, &before.coming_sleeps);
    plan.reports.storage_servers = ctx.storage_servers.clone();
    plan.reports.ahead = ahead::estimates(ctx);
    plan.reports.in_use = reports::guest_use::guests_in_use(ctx);
    let never_idle =
        |vmid: &Vmid| Some((*vmid, reports::never_idle::as_watched(ctx, ctx.guest(*vmid)?)?));
    plan.reports.never_idle = plan.reports.in_use.keys().filter_map(never_idle).collect();

    findings.extend(crate::facts::hosts::wake_card::obstacles_of_tested_hosts(ctx));
    findings.extend(constraints::wakeable::report(ctx));
    findings.extend(constraints::machines::insufficient_tokens(ctx));
    plan.reports.stuck_voters = reports::stuck_voters::report(ctx, outlook);
    findings.extend(reports::upkeep::report(ctx));
    if let Some(permissions) = ctx.seen.permissions() {
        findings.extend(reports::token::expiry_warning(permissions, ctx.now));
    }
    plan.reports.upkeep = reports::upkeep::windows(ctx);

    plan.awaited = signal::awaited(ctx);
    plan.watched_macs = watched_macs(ctx);
}

/// The stages that stop guests, drain and power off hosts, and place guests. The calls from
/// `pacing` on are filters: they remove or amend the requests that the stages before them have
/// planned.
fn stop_and_move(draft: &mut PlanDraft<'_>, plan: &mut Plan, collected: &mut StageOutput) {
    let stops = timed::stop(&draft.context());
    collected.add(stops.output);
    draft.stopping = stops.stopping;

    power_off::find_joint_sleeps(draft);
    let ctx = &draft.context();
    let mut reservations = Reservations::in_flight(ctx);
    let power_offs = power_off::power_off(ctx, &mut reservations);
    collected.add(power_offs.output);
    plan.objections = power_offs.objections;
    plan.waits = power_offs.waits;
    plan.transitions.sleeping = power_offs.sleeping;
    draft.apply_transitions(&plan.transitions);

    let ctx = &draft.context();
    collected.add(place::place(ctx, &mut reservations));

    plan.reports.migrated_at = pacing::select_migrations(ctx, &mut collected.moves);
    copies::start_one_for_each_mac(ctx, &mut collected.moves);
    preempt::make_room(ctx, &mut collected.moves);
    needs::stop_users_first(ctx, &mut collected.moves);
    target::name_optional_mounts(ctx, &mut collected.moves);
}

/// Starts the guests that should run, and leaves every running guest as it is.
fn start_only(ctx: &PlanContext<'_>) -> StageOutput {
    let is_running = |vmid| ctx.guest(vmid).is_some_and(|guest| guest.status == RunState::Running);
    let mut output = place::place(ctx, &mut Reservations::in_flight(ctx));
    output.moves.retain(|planned| !planned.purpose.guest().is_some_and(is_running));

    pacing::select_migrations(ctx, &mut output.moves);
    copies::start_one_for_each_mac(ctx, &mut output.moves);

    // `make_room` replaces a start that lacks room with shutdowns of batch work. Those are removed
    // below, so such a guest simply waits.
    preempt::make_room(ctx, &mut output.moves);
    for planned in &mut output.moves {
        planned.requests.retain(|request| !request.stops_guest());
    }

    target::name_optional_mounts(ctx, &mut output.moves);
    output
}

fn clock_allows_stops(ctx: &PlanContext<'_>) -> bool {
    // A standalone host that is off shows no time to compare with, and nothing is left to stop.
    let idle = ctx.seen.standalone_is_off() && ctx.seen.machines.is_empty();
    ctx.seen.clock_is_trusted() || (idle && !ctx.is_clock_in_doubt())
}

/// The stages that plan no move, but say what follows from the moves and blocks in `collected`.
fn report_and_look_ahead(ctx: &PlanContext<'_>, plan: &mut Plan, collected: &mut StageOutput) {
    let overdue = overdue::report(ctx, collected);
    collected.blocked.extend(overdue);
    plan.reports.missing_guests = overdue::missing_guests(ctx);

    collected.entries.extend(reports::lost_backups::judge(ctx));
    plan.reports.findings.extend(reports::checks::report(ctx));
    collected.blocked.extend(reports::checks::votes_in_disorder(ctx));
    collected.add(harm::report(ctx).into_iter().collect());
    collected.blocked.extend(outage::report(ctx, &collected.blocked));

    plan.reports.forecasts = immobile_guests::look_ahead(ctx);
    plan.reports.uninvited = ctx
        .guests()
        .filter_map(|guest| Some((guest.vmid, place::why_not_invited(&ctx.cached_only(), guest)?)))
        .collect();
    collected.entries.extend(ahead::entries(ctx, &collected.moves));
    collected.entries.extend(hosts::undone::abandoned_drains(
        ctx,
        &collected.moves,
        &plan.objections,
    ));
    plan.against_test_wakes = hosts::test_wake::obstacles(ctx, &plan.objections);
    collected.entries.extend(plan.against_test_wakes.iter().map(|(host, obstacle)| {
        Entry::TestWakeEnded { host: host.clone(), why: obstacle.sentence.clone() }
    }));
    plan.transitions.filling = ctx
        .desired
        .keys()
        .filter(|host| ahead::has_guests_coming(ctx, &collected.moves, host))
        .cloned()
        .collect();
}

/// What would happen to each guest of `host` if the host were drained now.
pub fn outcomes(
    policy: &Policy,
    seen: &Observation,
    ledger: &Ledger,
    now: Moment,
    before: &PreviousTurn,
    host: &HostName,
) -> Vec<(Vmid, GuestOutcome)> {
    let mut draft = new_draft(policy, seen, ledger, now.civil, before);
    early_stages(&mut draft, before, Run::Preview);
    power_off::find_joint_sleeps(&mut draft);
    outcome::outcomes(&draft.context(), host)
}

/// The warning that `guest`, if it is started on `host`, may keep that host on after its lease has
/// ended. `None` if it will not.
pub fn outlasts_lease(facts: &Facts<'_>, guest: Vmid, host: &HostName) -> Option<String> {
    let draft =
        new_draft(facts.policy, facts.seen, facts.ledger, facts.now, &PreviousTurn::default());
    immobile_guests::outlasts_lease(&draft.context().cached_only(), draft.guest(guest)?, host)
}

/// The work that a reboot of `host` would interrupt, if any, and the questions whose answers are
/// still needed to tell.
pub fn work_against_reboot(
    policy: &Policy,
    seen: &Observation,
    ledger: &Ledger,
    now: Moment,
    host: &HostName,
) -> (Option<Blocker>, BTreeSet<Question>) {
    let draft = new_draft(policy, seen, ledger, now.civil, &PreviousTurn::default());
    let work = constraints::inhibit::against_reboot(&draft.context(), host);
    (work, draft.take_questions())
}

/// A sentence about the first guest that is not back in service on a host that was undrained at
/// `since`, and the questions whose answers are still needed to tell.
pub fn guest_not_back(
    policy: &Policy,
    seen: &Observation,
    ledger: &Ledger,
    plan: &Plan,
    host: &HostName,
    since: Timestamp,
) -> (Option<String>, BTreeSet<Question>) {
    let draft = new_draft(policy, seen, ledger, seen.at.civil, &PreviousTurn::default());
    let moves: Vec<_> = plan.moves.iter().map(|planned| &planned.purpose).collect();
    let missing = reports::returning_guests::first_missing(&draft.context(), &moves, host, since);
    (missing, draft.take_questions())
}

/// Runs `judge` on a single observation, for commands that have no journal.
pub fn plan_without_journal<T>(
    policy: &Policy,
    seen: &Observation,
    judge: impl FnOnce(&PlanContext<'_>) -> T,
) -> T {
    let mut ledger = Ledger::default();
    for host in seen.hosts.keys() {
        let processor =
            seen.readiness(host, None).and_then(|(_, readiness)| readiness.processor.clone());
        let record = ledger.hosts.entry(host.clone()).or_default();
        record.processor = processor;
        record.equipment =
            seen.equipment.get(host).map(|observed| observed.equipment.clone()).unwrap_or_default();
    }
    ledger.backups.defaults = seen.backup_defaults().collect();

    let draft = new_draft(policy, seen, &ledger, seen.at.civil, &PreviousTurn::default());
    judge(&draft.context())
}

/// Foresees which hosts will be on for their votes from a single observation, for commands that
/// have no journal. A caller that has also read the quorum `evidence` of a member passes it.
pub fn voters_without_journal(
    policy: &Policy,
    seen: &Observation,
    evidence: Option<&spot_model::Evidence>,
) -> Outlook {
    let Some(ledger) = crate::detect::ledger_of_votes(seen, evidence) else {
        return Outlook::default();
    };
    let draft = new_draft(policy, seen, &ledger, seen.at.civil, &PreviousTurn::default());
    Outlook::new(&draft.context()).without_obstacles()
}

/// The same for a caller that has read no report, but knows the votes of the QDevice.
pub fn voters_without_report(policy: &Policy, seen: &Observation, qdevice_votes: u32) -> Outlook {
    let Some(ledger) = crate::detect::ledger_without_report(seen, qdevice_votes) else {
        return Outlook::default();
    };
    let draft = new_draft(policy, seen, &ledger, seen.at.civil, &PreviousTurn::default());
    Outlook::new(&draft.context()).without_obstacles()
}

/// Foresees which hosts would be on for their votes under a proposed policy, whichever hosts happen
/// to be on now.
pub fn voters_of_proposal(
    policy: &Policy,
    seen: &Observation,
    votes: BTreeMap<HostName, u32>,
    evidence: &spot_model::Evidence,
) -> Outlook {
    let hosts = votes.keys().cloned().collect();
    let config_version = 0;
    let ledger = crate::detect::ledger_with_votes((config_version, votes), evidence, hosts);

    let draft = new_draft(policy, seen, &ledger, seen.at.civil, &PreviousTurn::default());
    Outlook::new(&draft.context()).without_obstacles()
}

/// The draft before any stage has run.
fn new_draft<'a>(
    policy: &'a Policy,
    seen: &'a Observation,
    ledger: &'a Ledger,
    now: Timestamp,
    before: &PreviousTurn,
) -> PlanDraft<'a> {
    let mut facts = Facts::new(policy, seen, ledger, now);
    let incoming = ahead::guests_before_windows(&facts);
    facts.leads = ahead::lead_times(&facts, &incoming);
    PlanDraft::new(facts, incoming, &before.ends)
}

/// Whether anything may be moved or switched off.
fn may_act(ctx: &PlanContext<'_>) -> PlanResult {
    if !ctx.seen.is_complete() {
        let what = match (ctx.seen.gaps.first(), &ctx.seen.standalone) {
            (Some(gap), Some(standalone)) if gap.what == ObservationPart::Status.name() => {
                format!("could not see {}: {}", standalone.host, gap.why)
            }
            (Some(gap), _) => gap.to_string(),
            (None, _) => "PVE has not responded".to_owned(),
        };
        return blocked!("unseen", what).temporary();
    }

    if let Some((at, what)) = &ctx.ledger.other_instance {
        ctx.not_before(*at + PAUSE_AFTER_OTHER_INSTANCE, || blocked!("another_spot", what))?;
    }
    if let Some((at, what)) = &ctx.ledger.earlier_task {
        ctx.not_before(*at + PAUSE_AFTER_OTHER_INSTANCE, || {
            blocked!("another_spot/earlier", what).nuance(Nuance::BeforeStart)
        })?;
    }

    rights::hidden_pool(ctx).map_or(Ok(()), Blocked::lasting)
}

/// Ends each operation that `may_drop` selects and that is no longer wanted, once it has no
/// request in flight: a running migration is finished, never aborted.
fn drop_unwanted(
    ctx: &PlanContext<'_>,
    collected: &StageOutput,
    may_drop: impl Fn(&Operation) -> bool,
) -> StageOutput {
    let mut output = StageOutput::default();
    for operation in ctx.ledger.operations.values() {
        if operation.open() && may_drop(operation) && is_left_over(ctx, collected, operation) {
            let because = why_dropped(ctx, collected, &operation.purpose);
            output.add(StageOutput::ending(operation.id, OperationStage::Dropped, because));
        }
    }
    output
}

/// Whether an operation is orphaned: no stage continues it or ends it, and it has no request in
/// flight.
fn is_left_over(ctx: &PlanContext<'_>, collected: &StageOutput, operation: &Operation) -> bool {
    let wanted = collected.moves.iter().any(|planned| planned.purpose == operation.purpose)
        || is_arriving(ctx, &operation.purpose, operation.since);
    let ended = collected
        .entries
        .iter()
        .any(|entry| matches!(entry, Entry::Progress { id, .. } if *id == operation.id));
    !wanted && !ended && operation.in_flight.is_empty()
}

/// The sentence of the first block that stands against a move, or else that it is not needed.
fn why_dropped(ctx: &PlanContext<'_>, collected: &StageOutput, purpose: &Move) -> String {
    // The blocks of such a host are about its power-off, and did not end its wake.
    if let Move::Wake(host) = purpose
        && ctx.seen.is_member(host)
        && !ctx.wanted(host)
    {
        return format!("{host} has come up, but is not needed any more");
    }

    // Any block on a host that should sleep explains why its drain ends.
    let is_drain_for_sleep = matches!(purpose, Move::Drain(host) if !ctx.wanted(host));
    collected
        .blocked
        .iter()
        .find(|block| {
            block.host.as_ref() == Some(purpose.host())
                && (block.guest == purpose.guest() || is_drain_for_sleep)
        })
        .map_or_else(|| "not needed any more".to_owned(), |block| block.sentence.clone())
}

/// Whether a guest has reached its target, and only PVE's report that it runs is missing.
fn is_arriving(ctx: &PlanContext<'_>, purpose: &Move, since: Timestamp) -> bool {
    let Move::Place(vmid, host) = purpose else { return false };
    ctx.guest(*vmid).is_some_and(|guest| guest.host == *host) && ctx.now < since + ARRIVAL_TIMEOUT
}

/// Notes the next times at which the plan may change by itself.
fn note_revisit_times(ctx: &PlanContext<'_>) {
    let mut edges: Vec<Timestamp> =
        signal::pending_changes(ctx).into_iter().map(|(at, _)| at).collect();
    edges.extend(ctx.seen.signals.values().filter_map(|signal| signal.next_edge(ctx.now)));

    for (host, desired) in ctx.desired.iter().filter(|(host, _)| !ctx.is_always_on(host)) {
        let lead = if ctx.ledger.host(host).member { SHORTEST_SLEEP } else { ctx.lead(host) };
        for opens in schedule::openings(ctx, host) {
            edges.push(opens);
            edges.extend(opens.checked_sub(lead));
        }
        for backups in ctx.next_windows(host).iter().filter(|window| window.for_backups) {
            let lead = schedule::lead_of_servers(ctx, host, backups.policy);
            edges.extend(backups.opening.opens.checked_sub(lead));
        }

        edges.extend(ctx.open_windows(host).iter().filter_map(|window| window.opening.closes));
        edges.extend(desired.reasons.iter().filter_map(|reason| reason.until));
        edges.extend(ctx.ledger.host(host).off_bookings.iter().map(|off| off.from));
        edges.extend(desired.pauses.iter().filter_map(|pause| pause.drops_at().or(pause.until)));
    }

    if ctx.guests().any(|guest| guest.is_hibernated()) {
        edges.extend(
            ctx.ledger
                .backups
                .jobs
                .iter()
                .filter_map(|job| job.next_run)
                .map(|at| at - backup_resume::RESUMED_AHEAD),
        );
    }

    for at in edges {
        ctx.set_timer(at);
    }
}
