//! Plays the life of one home with the real service, and keeps its diary.

use std::cell::{Cell, OnceCell, RefCell};
use std::collections::VecDeque;
use std::rc::Rc;
use std::sync::Arc;
use std::task::{Context, Waker};
use std::time::Duration;

use fastrand::Rng;
use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde_json::Value;
use spot_backend::{Call, Clock};
use spot_model::request::{Request, RequestResult};
use spot_planner::status::Published;
use spot_planner::status::{self, Problem, Severity};
use spot_service::journal::{Journal, JournalStore};
use spot_service::outbox::{NoticeContent, Outbox};
use spot_service::{Command, CommandReply, PolicyUpdate, entry_view};
use spot_story::block_on_local;
use spot_story::play::{self, CompletedTurn, Hooks, Pace, Scenario, ScenarioEvent, Simulation};
use spot_testkit::statements::Statements;

use crate::costs::Meter;
use crate::diary::{Diary, ProblemKey, Warning, host_named};
use crate::home::Home;
use crate::house::{House, story_with};
use crate::inbox::Inbox;
use crate::judge::{Finding, judge};
use crate::life::{self, Episode, Running};
use crate::periods::{NEVER, instant, local, widened};
use crate::{chores, hardware, idle_guests, owner};

/// `spot` takes a quarter of an hour without a turn for its own absence.
const STRIDE: Duration = Duration::from_mins(14);
/// The length of a scrub or resilver in the simulated cluster.
const SCAN_TAKES: Duration = Duration::from_hours(2);
/// PVE renews a certificate at a random moment within this time.
const RENEWAL_WITHIN: Duration = Duration::from_hours(5);
/// What a person has set off last, such as a boot, has reached `spot` after this time.
const SETTLES_WITHIN: Duration = Duration::from_mins(10);

/// A home, and what is to happen in it.
#[derive(Clone)]
pub struct Household {
    pub home: Rc<Home>,
    pub episodes: Vec<Episode>,
    pub days: u32,
}

#[derive(Default)]
pub struct Outcome {
    pub findings: Vec<Finding>,
    pub uses: usize,
    pub turns: usize,
    /// What people did, as events of a story.
    pub events: Vec<(Duration, Value)>,
    pub log: Vec<(Duration, String)>,
}

/// A run in which people stopped doing anything.
pub struct LeftAlone {
    /// What `spot` published shortly afterwards, and when.
    pub snapshot: (Duration, Arc<Published>),
    pub diary: Diary,
    pub log: Vec<(Duration, String)>,
}

impl Household {
    pub fn draw(seed: u64, days: u32) -> Household {
        let mut random = Rng::with_seed(seed);
        let mut home = Home::draw(&mut random.fork());
        idle_guests::add_to_sleepers(&mut home, &mut random.clone());
        Household { home: Rc::new(home), episodes: life::draw(&mut random, days), days }
    }

    /// With a meter, the outcome has no events and no log, which would count as memory.
    pub fn play(&self, meter: Option<Rc<Meter>>) -> Outcome {
        self.play_with(meter, None)
    }

    /// The same, and every notification is written to the `inbox`.
    pub fn play_with(&self, meter: Option<Rc<Meter>>, inbox: Option<Inbox>) -> Outcome {
        let run = self.run(local(self.days, Duration::ZERO), NEVER, meter, inbox);
        let diary = run.house().diary();
        let findings = judge(&self.home, &diary, self.days);
        Outcome { findings, uses: diary.uses.len(), ..run.outcome.take() }
    }

    /// Nobody does anything `from` that time, and the run goes on for `length` after the snapshot.
    pub fn play_and_leave_alone(&self, from: Duration, length: Duration) -> LeftAlone {
        let run = self.run(from + SETTLES_WITHIN + STRIDE + length, from, None, None);
        let diary = std::mem::take(&mut *run.house().diary());
        let snapshot = run.snapshot.get().expect("the service has run").clone();
        LeftAlone { snapshot, diary, log: run.outcome.take().log }
    }

    fn run(
        &self,
        lasts: Duration,
        left_alone: Duration,
        meter: Option<Rc<Meter>>,
        inbox: Option<Inbox>,
    ) -> Rc<Run> {
        let scenario = Scenario { lasts, ..story_with(&self.home.story, &[]).home() };
        if let PolicyUpdate::Refused { sentence } = &scenario.policy {
            panic!("the drawn policy is refused: {sentence}");
        }

        let run = Rc::new(Run {
            home: self.home.clone(),
            house: OnceCell::new(),
            to_come: RefCell::new(
                self.episodes.iter().map(|episode| (episode.begins(), episode.clone())).collect(),
            ),
            running: RefCell::default(),
            outbox: RefCell::new(Outbox::for_all(Severity::Warning, TimeZone::UTC)),
            inbox: RefCell::new(inbox),
            outcome: RefCell::default(),
            changes: Cell::default(),
            statements: Statements::default(),
            meter,
            left_alone,
            snapshot: OnceCell::new(),
        });

        block_on_local(play::play(scenario, &run));
        run.statements.counts().add_to_total();
        run
    }
}

struct Run {
    home: Rc<Home>,
    house: OnceCell<Rc<House>>,
    to_come: RefCell<VecDeque<(Duration, Episode)>>,
    /// The episodes under way, each with the time at which it is broken off.
    running: RefCell<Vec<(Duration, Running<'static>)>>,
    outbox: RefCell<Outbox>,
    inbox: RefCell<Option<Inbox>>,
    outcome: RefCell<Outcome>,
    /// The simulated cluster's count of events at the last look.
    changes: Cell<u64>,
    statements: Statements,
    meter: Option<Rc<Meter>>,
    /// From this time on nobody does anything.
    left_alone: Duration,
    snapshot: OnceCell<(Duration, Arc<Published>)>,
}

fn key(key: &status::ProblemKey) -> ProblemKey {
    let host = key.host.as_ref().map(|host| host_named(host.as_str()));
    (key.code.to_string(), host, key.guest)
}

fn warning(alert: Problem, at: Duration) -> Warning {
    let (code, host, guest) = key(&alert.key());
    Warning {
        at,
        code,
        host,
        guest,
        sentence: alert.sentence,
        remedy: alert.remedy.to_string(),
        over: None,
    }
}

impl Run {
    fn house(&self) -> &Rc<House> {
        self.house.get().expect("people react before the first turn")
    }

    fn begin(&self, until: Duration, episode: impl AsyncFnOnce(&House) -> Option<()> + 'static) {
        let house = self.house().clone();
        self.running.borrow_mut().push((until, Box::pin(async move { episode(&house).await })));
    }

    fn log(&self, at: Duration, line: String) {
        if self.meter.is_none() {
            self.outcome.borrow_mut().log.push((at, line));
        }
    }

    fn receive(&self, notice: NoticeContent, at: Duration) {
        let mut diary = self.house().diary();
        for (sentence, remedy) in &notice.sentences {
            let kind = if notice.over { "over" } else { notice.severity.word() };
            self.log(at, format!("notification: ({kind}) {sentence} → {remedy}"));
        }

        for ended in notice.ended.iter().map(key) {
            if let Some(earlier) = diary.warnings.iter_mut().rfind(|sent| sent.key() == ended) {
                earlier.over = Some(at);
            }
        }

        for warning in notice.alerts.into_iter().map(|alert| warning(alert, at)) {
            diary.warnings.push(warning.clone());
            if !warning.is_announcement() {
                let mut random = Rng::with_seed(at.as_secs() / 3600);
                self.begin(self.left_alone, async move |house| {
                    owner::follow_remedy(house, warning, &mut random).await
                });
            }
        }
    }

    /// Notes what has happened in the simulated cluster.
    fn read_world(&self, simulation: &Simulation) {
        let since_start = |at: Timestamp| at.duration_since(simulation.start).unsigned_abs();
        let mut world = simulation.world();
        let mut diary = self.house().diary();
        diary.look_at(&world, simulation.clock.now().monotonic);
        if self.changes.replace(world.changes()) != world.changes() {
            diary.backups.extend(world.completed_backups().map(|(at, _)| since_start(at)));
        }

        for event in world.take_log() {
            self.log(since_start(event.at), format!("({}: {})", event.who, event.what));
            if event.what.starts_with("finished the scan of its pool") {
                let end = since_start(event.at);
                let scan = end.saturating_sub(SCAN_TAKES)..end;
                diary.held_by_policy.push((host_named(&event.who), scan));
            }
            if event.what.starts_with("renewed") {
                let wait = widened(&instant(since_start(event.at)), RENEWAL_WITHIN, Duration::ZERO);
                diary.held_by_policy.push((host_named(&event.who), wait));
            }
            if event.who == "promise" {
                diary.promises_broken.push((since_start(event.at), event.what));
            }
        }
    }
}

impl Hooks for Run {
    fn journal(&self, before: Option<JournalStore>) -> JournalStore {
        self.outbox.borrow_mut().restart();
        if let Some(inbox) = &mut *self.inbox.borrow_mut() {
            inbox.restart();
        }

        let opened = match (&self.meter, before) {
            (Some(meter), before) => {
                drop(before);
                Journal::open(&meter.journal(), "home", "household")
            }
            (None, Some(before)) => before.reopened(),
            (None, None) => Journal::in_memory("home", "household"),
        };
        opened.expect("the journal opens")
    }

    fn turn_interval(&self) -> Option<Duration> {
        self.meter.as_ref().is_none_or(|meter| meter.skips_turns).then_some(STRIDE)
    }

    fn pace(&self) -> Pace {
        Pace::OnChange
    }

    fn reactions(&self, simulation: &Simulation) -> Vec<ScenarioEvent> {
        if self.house.get().is_none() {
            self.house
                .get_or_init(|| Rc::new(House::new(self.home.clone(), simulation.world.clone())));
            self.begin(self.left_alone, chores::move_in);
            self.begin(self.left_alone, hardware::follow_machine_versions);
        }

        let house = self.house();
        let now = simulation.clock.now().monotonic;
        house.clock.set(now);
        self.read_world(simulation);

        let mut to_come = self.to_come.borrow_mut();
        let due = to_come.partition_point(|(begins, _)| *begins <= now);
        for (_, Episode { kind, seed, .. }) in to_come.drain(..due) {
            self.log(now, format!("episode: {}", kind.name));
            let until = if kind.runs_out() { NEVER } else { self.left_alone };
            self.begin(until, async move |house| {
                (kind.begin)(house, &mut Rng::with_seed(seed)).await
            });
        }
        house.alarm.set(to_come.front().map_or(NEVER, |(begins, _)| *begins));

        let mut context = Context::from_waker(Waker::noop());
        self.running.borrow_mut().retain_mut(|(until, episode)| {
            now < *until && episode.as_mut().poll(&mut context).is_pending()
        });

        let done = house.done.take();
        if self.meter.is_none() {
            for (at, event) in done {
                self.log(at, format!("event: {event}"));
                self.outcome.borrow_mut().events.push((at, event));
            }
        }
        house.for_spot.take()
    }

    fn next_reaction(&self) -> Duration {
        self.house().alarm.get()
    }

    fn before_call(&self, call: &Call) {
        if let Some(meter) = &self.meter {
            meter.count_call(call);
        }
    }

    async fn on_request(
        &self,
        request: &Request,
        asked: impl Future<Output = RequestResult>,
    ) -> RequestResult {
        self.statements.note_request(request);
        if let Request::StartGuest { guest, host, .. } = request {
            let house = self.house();
            house.diary().starts.push((house.now(), *guest, host_named(host.as_str())));
        }
        if let Some(guest) = request.guest().filter(|_| request.stops_guest()) {
            let house = self.house();
            house.diary().last_stops.insert(guest, house.now());
        }
        if let Request::Wake { host, .. } = request {
            self.house().note_wake(host_named(host.as_str()));
        }
        asked.await
    }

    fn on_event(&self, simulation: &Simulation, event: &ScenarioEvent) {
        self.statements.on_event(simulation, event);
    }

    fn on_reply(&self, simulation: &Simulation, by: &str, command: &Command, reply: &CommandReply) {
        self.statements.on_reply(simulation, by, command, reply);
        if let CommandReply::Refused { sentence, remedy } = reply {
            self.house().refusal.set(Some(remedy.to_string()));
            self.log(self.house().now(), format!("refused: {sentence} → {remedy}"));
        }
    }

    fn after_turn(
        &self,
        simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        self.outcome.borrow_mut().turns += 1;
        if turn.at >= self.left_alone + SETTLES_WITHIN {
            self.snapshot.get_or_init(|| (turn.at, turn.report.published.clone()));
        }

        self.statements.after_turn(simulation, turn, lasts);
        for (at, what) in self.statements.take_false() {
            self.house().diary().promises_broken.push((at, format!("false statement: {what}")));
        }

        for stored in &turn.report.entries {
            let entry = entry_view(stored);
            self.log(stored.monotonic, format!("{}: {}", entry.who, entry.sentence));
        }

        let status = turn.report.status();
        let notices = self.outbox.borrow_mut().contents(status);
        if let Some(inbox) = &mut *self.inbox.borrow_mut() {
            inbox.receive(&notices, status, turn.at);
        }
        for notice in notices {
            self.receive(notice, turn.at);
        }

        let listed = status.problems.iter().map(|problem| key(&problem.key()));
        self.house().listed.replace(listed.collect());

        if let Some(meter) = &self.meter {
            meter.count_turn(turn);
        }
        lasts
    }
}
