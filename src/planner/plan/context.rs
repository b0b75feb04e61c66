//! The input of all stages of a plan, and what one stage passes to the next.
//!
//! A [`PlanDraft`] owns the data. Rules read it through a [`PlanContext`], a view that also says
//! how recent the answers of the cluster must be.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Deref;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::operation::{OperationEvent, OperationId, OperationStage};
use spot_model::request::{Move, Request};
use spot_model::{HostName, Question, Vmid};

use super::state::{HostState, Transitions, is_outside};
use crate::facts::hosts::ways::TEST_WAKE_TIMEOUT;
use crate::facts::windows::timed;
use crate::facts::{Blocked, Blocker, Facts, Guest, PlanResult};
use crate::ledger::{Entry, NotMoved};
use crate::reasons::{
    AnnouncedEnd, DesiredState, GuestScope, QuorumHosts, Reason, ReasonSource, desires,
};

/// How recent the answers of the cluster must be for a decision, and whether new ones are asked
/// for. The methods of [`PlanContext`] with the same names explain the variants.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Freshness {
    Fresh,
    Cached,
    CachedOnly,
}

/// A move with its next requests (none while its requests are in flight).
#[derive(Clone, Debug, PartialEq)]
pub struct PlannedMove {
    pub purpose: Move,
    pub because: String,
    pub requests: Vec<Request>,
}

/// The result of one stage.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct StageOutput {
    pub moves: Vec<PlannedMove>,
    pub entries: Vec<Entry>,
    pub blocked: Vec<Blocked>,
    pub not_moved: BTreeMap<Vmid, NotMoved>,
}

impl StageOutput {
    pub fn blocked(blocked: Blocked) -> StageOutput {
        StageOutput { blocked: vec![blocked], ..StageOutput::default() }
    }

    pub fn moving(
        purpose: Move,
        because: impl Into<String>,
        requests: Vec<Request>,
    ) -> StageOutput {
        let because = because.into();
        StageOutput {
            moves: vec![PlannedMove { purpose, because, requests }],
            ..StageOutput::default()
        }
    }

    /// Ends an operation that has not reached its purpose.
    pub fn ending(id: OperationId, stage: OperationStage, because: String) -> StageOutput {
        let entries = vec![Entry::Progress { id, event: OperationEvent::Ended { stage, because } }];
        StageOutput { entries, ..StageOutput::default() }
    }

    /// The output that reports these blockers. A blocker that only awaits data reports nothing.
    pub fn objections<'n>(objections: impl IntoIterator<Item = &'n Blocker>) -> StageOutput {
        objections.into_iter().filter_map(Blocker::blocked).cloned().collect()
    }

    pub fn and(mut self, more: StageOutput) -> StageOutput {
        self.add(more);
        self
    }

    pub fn add(&mut self, more: StageOutput) {
        self.moves.extend(more.moves);
        self.entries.extend(more.entries);
        self.not_moved.extend(more.not_moved);
        for blocked in more.blocked {
            if !self.blocked.contains(&blocked) {
                self.blocked.push(blocked);
            }
        }
    }
}

impl FromIterator<Blocked> for StageOutput {
    fn from_iter<I: IntoIterator<Item = Blocked>>(blocked: I) -> StageOutput {
        StageOutput { blocked: blocked.into_iter().collect(), ..StageOutput::default() }
    }
}

/// The guests that will move to a host once it is on, and how long that takes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct IncomingGuests {
    pub guests: u32,
    pub seconds: u64,
}

/// What follows in this plan from guests that need each other.
#[derive(Clone, Debug, Default)]
pub struct NeedsState {
    /// Stopped guests that are started because another one needs them.
    pub to_start: BTreeSet<Vmid>,
    /// Stopped guests that start as soon as the guests that they need are ready. Those are kept
    /// running meanwhile.
    pub about_to_start: BTreeSet<Vmid>,
    /// Hosts that go to sleep together, so that they do not wait for each other's guests to stop.
    pub sleeping_together: BTreeSet<HostName>,
    /// The guests that stop with those hosts.
    pub stopping_together: BTreeSet<Vmid>,
    /// Hosts that may go to sleep together, once the missing answers about them have arrived.
    pub undecided_sleeps: BTreeSet<HostName>,
}

/// The most configurations read for one plan: each takes several requests, and a drain may need
/// hundreds.
const MOST_CONFIGURATIONS_PER_TURN: usize = 16;
/// With [`Freshness::Cached`], a question is asked again when its answer has this age.
const CACHED_ANSWERS_RENEWED_AFTER: Duration = Duration::from_hours(3);
/// A host reports its memory use within this time after it is ready, or not at all.
const FIRST_USAGE_REPORT_TIMEOUT: Duration = Duration::from_secs(60);

/// Collects the questions whose answers a rule lacks, and the next time at which a rule would
/// decide differently.
///
/// This is the only part of a [`PlanDraft`] that changes through a shared reference, and it does so
/// on purpose: almost any rule can ask a question or set a timer, so every function would otherwise
/// have to return both. No rule reads them back, so they cannot affect this plan's decisions.
#[derive(Default)]
struct Collector {
    questions: RefCell<BTreeSet<Question>>,
    revisit_at: Cell<Option<Timestamp>>,
}

/// A plan in progress: the [`Facts`], to which it dereferences, and what the earlier stages
/// have found.
///
/// The fields here are those that the shared constraints read; other results are passed from stage
/// to stage as arguments. Only a stage that takes `&mut PlanDraft` writes these fields, in this
/// order:
///
/// 1. `pool`: `on_for_guests`, `waited_for`, `use_limits`, and further reasons.
/// 2. `start_needed`: the guests to start in `needs`, and further reasons.
/// 3. `wake`: `being_woken`.
/// 4. `stop_and_move`: `stopping`, the joint sleeps in `needs`, and the states of the hosts.
pub struct PlanDraft<'a> {
    facts: Facts<'a>,
    pub desired: BTreeMap<HostName, DesiredState>,
    pub ends: BTreeMap<HostName, AnnouncedEnd>,
    pub quorum_hosts: QuorumHosts,
    states: BTreeMap<HostName, HostState>,
    /// Hosts that are being woken in this plan.
    pub being_woken: BTreeSet<HostName>,
    /// Hosts that stay on for guests, whether or not they have a reason.
    pub on_for_guests: BTreeSet<HostName>,
    /// Guests that are being shut down because a policy wants them down.
    pub stopping: BTreeSet<Vmid>,
    /// Guests that no drain may interrupt now, because they are or may be in use.
    pub waited_for: BTreeSet<Vmid>,
    /// Until when at the latest a sleep waits for each guest in use.
    pub use_limits: BTreeMap<Vmid, Option<Timestamp>>,
    pub needs: NeedsState,
    collector: Collector,
    incoming: BTreeMap<HostName, IncomingGuests>,
}

impl<'a> Deref for PlanDraft<'a> {
    type Target = Facts<'a>;

    fn deref(&self) -> &Facts<'a> {
        &self.facts
    }
}

impl<'a> PlanDraft<'a> {
    /// `incoming`: the guests that will move to each host before its next window opens.
    pub fn new(
        facts: Facts<'a>,
        incoming: BTreeMap<HostName, IncomingGuests>,
        ends: &BTreeMap<HostName, AnnouncedEnd>,
    ) -> PlanDraft<'a> {
        let (desired, ends, quorum_hosts) = desires(&facts, ends);
        let states =
            Transitions::default().states(desired.keys(), facts.seen, facts.ledger, facts.now);
        PlanDraft {
            facts,
            desired,
            ends,
            quorum_hosts,
            states,
            being_woken: BTreeSet::new(),
            on_for_guests: BTreeSet::new(),
            stopping: BTreeSet::new(),
            waited_for: BTreeSet::new(),
            use_limits: BTreeMap::new(),
            needs: NeedsState::default(),
            collector: Collector::default(),
            incoming,
        }
    }

    /// The view for decisions from which a request may follow, like [`PlanContext::fresh`].
    pub fn context(&self) -> PlanContext<'_> {
        PlanContext { draft: self, freshness: Freshness::Fresh }
    }

    pub fn desired_state(&self, host: &HostName) -> Option<&DesiredState> {
        self.desired.get(host)
    }

    /// The reasons of `host` to be on.
    pub fn reasons(&self, host: &HostName) -> &[Reason] {
        self.desired_state(host).map_or(&[], |desired| &desired.reasons)
    }

    /// Whether a manual shutdown of `host` is about to end, because a person has requested the host.
    pub fn request_ends_shutdown(&self, host: &HostName) -> bool {
        self.reasons(host).iter().any(Reason::commanded)
    }

    /// Whether `host` has a reason to be on.
    pub fn wanted(&self, host: &HostName) -> bool {
        self.desired_state(host).is_some_and(DesiredState::wanted)
    }

    /// Gives `host` a further reason to be on. If that is the first reason of a machine or of a
    /// host that is off, its end is not announced to the owner.
    pub fn add_reason(&mut self, host: &HostName, reason: Reason) {
        let is_machine = self.facts.seen.is_machine(host);
        let reasons = &mut self.desired.entry(host.clone()).or_default().reasons;
        if is_machine {
            reasons.retain(|other| other.source != ReasonSource::Notice);
        }
        if reasons.is_empty() && (is_machine || !self.facts.seen.is_member(host)) {
            let ended = AnnouncedEnd { at: Some(self.facts.now), ..AnnouncedEnd::default() };
            self.ends.insert(host.clone(), ended);
        }
        reasons.push(reason);
    }

    /// Updates the states of the hosts, so that the later stages see which ones are on their way
    /// off.
    pub fn apply_transitions(&mut self, transitions: &Transitions) {
        self.states = transitions.states(self.desired.keys(), self.seen, self.ledger, self.now);
    }

    /// Removes and returns the questions that have been collected so far.
    pub fn take_questions(&self) -> BTreeSet<Question> {
        self.collector.questions.take()
    }

    /// The earliest time for which a stage has asked that the plan be made again.
    pub fn revisit_at(&self) -> Option<Timestamp> {
        self.collector.revisit_at.get()
    }
}

/// A read-only view of a [`PlanDraft`], to which it dereferences. Views differ in which answers of
/// the cluster count, and in which questions are asked.
pub struct PlanContext<'a> {
    draft: &'a PlanDraft<'a>,
    freshness: Freshness,
}

impl<'a> Deref for PlanContext<'a> {
    type Target = PlanDraft<'a>;

    fn deref(&self) -> &PlanDraft<'a> {
        self.draft
    }
}

impl<'a> PlanContext<'a> {
    /// The view in which only recent answers count, and missing ones are asked for, because a
    /// request may follow.
    pub fn fresh(&self) -> PlanContext<'a> {
        PlanContext { draft: self.draft, freshness: Freshness::Fresh }
    }

    /// The view in which answers of any age count, and are renewed only every few hours. It is for
    /// decisions that are made in every turn, even when nothing happens.
    pub fn cached(&self) -> PlanContext<'a> {
        PlanContext { draft: self.draft, freshness: Freshness::Cached }
    }

    /// The view in which answers of any age count, and none is asked for. It is for forecasts.
    pub fn cached_only(&self) -> PlanContext<'a> {
        PlanContext { draft: self.draft, freshness: Freshness::CachedOnly }
    }

    pub fn incoming_guests(&self, host: &HostName) -> IncomingGuests {
        self.incoming.get(host).copied().unwrap_or_default()
    }

    /// Has `question` asked with the next observation, if this view allows it. A question for the
    /// configuration of a guest is dropped once the limit for one turn is reached.
    pub fn ask(&self, question: Question) {
        if !self.should_ask(&question) {
            return;
        }

        let is_configuration = |question: &Question| matches!(question, Question::Guest(_));
        let mut questions = self.collector.questions.borrow_mut();
        if is_configuration(&question) {
            let being_read = questions.iter().filter(|asked| is_configuration(asked)).count();
            if being_read >= MOST_CONFIGURATIONS_PER_TURN {
                return;
            }
        }
        questions.insert(question);
    }

    pub fn ask_for_configuration(&self, guest: Vmid) {
        self.ask(Question::Guest(guest));
    }

    /// Asks `question` if it was never asked, or was last asked at least `every` ago.
    pub fn ask_every(&self, question: Question, every: Duration) {
        if self.seen.age(&question).is_none_or(|age| age >= every) {
            self.ask(question);
        }
    }

    /// Whether this view lets `question` be asked.
    fn should_ask(&self, question: &Question) -> bool {
        match self.freshness {
            Freshness::Fresh => true,
            Freshness::Cached => {
                self.seen.age(question).is_none_or(|age| age > CACHED_ANSWERS_RENEWED_AFTER)
                    || self.is_answer_from_former_host(question)
            }
            Freshness::CachedOnly => false,
        }
    }

    /// Whether `question` is for the configuration of a guest that has moved since it was read.
    fn is_answer_from_former_host(&self, question: &Question) -> bool {
        let Question::Guest(vmid) = question else { return false };
        let on_present_host = self.guest(*vmid).and_then(|guest| guest.facts(self.seen));
        self.seen.guest_facts(*vmid).is_some() && on_present_host.is_none()
    }

    /// Whether a request may follow from the present decision, so that it must wait for missing
    /// answers.
    pub fn is_for_a_request(&self) -> bool {
        self.freshness == Freshness::Fresh
    }

    /// The greatest age at which an answer is used: `fresh` if a request may follow, otherwise any.
    pub fn max_answer_age(&self, fresh: Duration) -> Duration {
        if self.is_for_a_request() { fresh } else { Duration::MAX }
    }

    /// Has the plan made again at `at`, unless that time has passed.
    ///
    /// A rule that compares a time with the present sets a timer and asks it, so that the service
    /// wakes up when the result changes. The earliest timer becomes `Plan::revisit_at`. A timer in
    /// a condition that is not evaluated is not set, because its time does not matter then.
    pub fn set_timer(&self, at: Timestamp) -> Timer {
        if at <= self.now {
            return Timer::Expired;
        }
        let earliest = self.revisit_at().map_or(at, |known| known.min(at));
        self.collector.revisit_at.set(Some(earliest));
        Timer::Running
    }

    /// Blocks with `why` while `until` is in the future, and schedules a new plan for that time.
    pub fn not_before(&self, until: Timestamp, why: impl FnOnce() -> Blocked) -> PlanResult {
        if self.set_timer(until).is_running() { why().until(until).temporary() } else { Ok(()) }
    }

    /// Whether a host is left exactly as it is: frozen, in maintenance, or not in any policy.
    pub fn left_alone(&self, host: &HostName) -> bool {
        self.desired_state(host).is_none_or(|desired| desired.left_alone.is_some())
    }

    /// Whether guests may move to `host` at all: it is ready, neither frozen nor drained.
    pub fn open_to_guests(&self, host: &HostName) -> bool {
        let ready = self.ledger.host(host).ready.is_some();
        ready
            && self.state(host).serves()
            && !self.left_alone(host)
            && !self.drained_by_command(host)
            && !self.seen.is_machine(host)
    }

    pub fn state(&self, host: &HostName) -> HostState {
        self.states.get(host).copied().unwrap_or(HostState::Unknown)
    }

    /// Whether all guests of `host` leave, for its power-off or because it is drained. This goes by
    /// the state in this plan; [`Facts::is_leaving`] knows only the power-offs in the ledger.
    pub fn is_being_drained(&self, host: &HostName) -> bool {
        matches!(self.state(host), HostState::ShuttingDown(_))
            || (self.drained_by_command(host) && !self.left_alone(host))
    }

    /// Whether a reason keeps `host` on for longer than `length`, and also long enough to be worth
    /// the migration or start of a guest.
    pub fn stays_on_for(&self, host: &HostName, length: Duration) -> bool {
        self.reasons(host).iter().any(|reason| {
            reason.lasts(self.now) && reason.until.is_none_or(|until| until > self.now + length)
        })
    }

    /// Whether `host` stays on for long enough to take guests of a host that goes off.
    pub fn accepts_evacuees(&self, host: &HostName) -> bool {
        let goes_off = || self.is_leaving(host) || self.needs.sleeping_together.contains(host);
        self.open_to_guests(host)
            && (self.stays_on_for(host, Duration::ZERO)
                || (self.on_for_guests.contains(host) && !goes_off()))
    }

    /// Whether a host is ready but has not reported its memory yet. Guests that prefer it wait for
    /// the report, so that they do not move twice.
    pub fn awaits_memory_report(&self, host: &HostName) -> bool {
        let reported = self.seen.hosts.get(host).is_some_and(|observed| observed.memory.is_some());
        let ready = self.ledger.host(host).ready;
        !reported
            && !self.seen.is_machine(host)
            && ready.is_some_and(|ready| self.now < ready + FIRST_USAGE_REPORT_TIMEOUT)
    }

    /// Whether `guest` should come to `host` now: a reason of that host invites it, or it returns
    /// after a test wake.
    pub fn brings_guest(&self, host: &HostName, guest: Vmid) -> bool {
        let brings =
            self.desired_state(host).is_some_and(|desired| desired.brings(guest, self.now));
        (brings || self.returns_after_test(host, guest)) && self.open_to_guests(host)
    }

    /// Whether `guest` was moved or stopped for a test wake of `host`, the test is over, and the
    /// host stays on.
    pub fn returns_after_test(&self, host: &HostName, guest: Vmid) -> bool {
        let left = self.ledger.guest(guest).left_for_test.as_ref();
        left.is_some_and(|(from, at)| from == host && self.now < *at + TEST_WAKE_TIMEOUT)
            && !self.ledger.test_wakes.contains_key(host)
            && self.stays_on_after_test(host)
    }

    /// Whether `guest` is stopped only until the test wake of its host is over. Its servers on other
    /// hosts stay on meanwhile.
    pub fn is_stopped_for_test(&self, guest: Guest<'_>) -> bool {
        self.ledger.test_wakes.contains_key(&guest.host)
            && guest.record.should_run()
            && guest
                .record
                .left_for_test
                .as_ref()
                .is_some_and(|(from, at)| *from == guest.host && self.now < *at + TEST_WAKE_TIMEOUT)
    }

    /// Whether `host` stays on after its test wake. A lease does not count, because each lease says
    /// itself which guests come along. In a dry run a host stays on without a reason, unless a
    /// person has sent it off.
    fn stays_on_after_test(&self, host: &HostName) -> bool {
        let has_reason = self.reasons(host).iter().any(|reason| {
            reason.lasts(self.now) && !matches!(reason.source, ReasonSource::Lease { .. })
        });
        has_reason || (self.seen.is_dry_run && self.ledger.host(host).down_since().is_none())
    }

    /// Whether a host has a reason to be on and is being woken or not quite ready.
    pub fn is_coming_up(&self, host: &HostName) -> bool {
        let may_get_guests = !self.left_alone(host)
            && !self.drained_by_command(host)
            && !is_outside(self.seen, self.ledger, host);
        let waking =
            matches!(self.state(host), HostState::Waking(_)) || self.being_woken.contains(host);
        may_get_guests && self.wanted(host) && waking
    }

    /// The guests that have a request in flight, or that this plan shuts down for a policy.
    pub fn in_flight_guests(&self) -> BTreeSet<Vmid> {
        self.ledger.requested().filter_map(Request::guest).chain(self.stopping.clone()).collect()
    }

    /// Whether a stopped guest is to be started.
    pub fn should_run(&self, guest: Guest<'_>) -> bool {
        timed::should_run(self, guest)
    }

    /// Whether some host has a reason to be on that names only this guest, such as a lease for it.
    pub fn asked_for(&self, guest: Vmid) -> bool {
        self.desired
            .values()
            .flat_map(|desired| &desired.reasons)
            .any(|reason| reason.guests == GuestScope::Only(guest))
    }

    /// The guests that are being started on `host`.
    pub fn guests_starting_on(&self, host: &HostName) -> impl Iterator<Item = Vmid> {
        self.ledger
            .requested()
            .filter(|request| !request.migrates())
            .filter_map(Request::guest_and_destination)
            .filter(move |(_, destination)| *destination == host)
            .map(|(guest, _)| guest)
    }

    /// Whether a person has asked for a drain of `host`. The host may still have guests.
    pub fn drained_by_command(&self, host: &HostName) -> bool {
        self.ledger.host(host).drained().is_some()
    }
}

/// The state of a timer that a rule has set with [`PlanContext::set_timer`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timer {
    Running,
    Expired,
}

impl Timer {
    pub fn is_running(self) -> bool {
        self == Timer::Running
    }

    pub fn has_expired(self) -> bool {
        self == Timer::Expired
    }
}
