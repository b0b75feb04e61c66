//! Plays the events of a [`Scenario`] like `spot_story`, with an observer that counts.
//!
//! The service can be stopped at any request, and restarts with the same journal as after a crash.
//! The journal is therefore a file.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::time::Duration;

use jiff::Timestamp;
use spot_backend::{Backend, Call, Clock, Method};
use spot_messages::BlockCode;
use spot_model::operation::OperationEvent;
use spot_model::request::{Request, RequestResult};
use spot_model::{Door, DoorTarget, Here, HostName, Mode, Period, SignalValues, Vmid};
use spot_planner::ledger::{Entry, Lease, Ledger};
use spot_planner::status::Status;
use spot_policy::{GuestRule, GuestTraits, Policy, SHORT_STAY};
use spot_pve::PveBackend;
use spot_service::journal::{HistoryFilter, Journal, JournalStore};
use spot_service::{
    Command, CommandReply, Inbox, PolicyUpdate, Service, ServiceSettings, Submission, entry_view,
};
use spot_sim::guests::Guest;
use spot_sim::{Tally, World};
use spot_story::play::{self, CompletedTurn, Hooks, Pace, Simulation};
use spot_story::{
    STRIDE, Story, Verdict, block_on_local, judge, record_beside, unexpected_warnings,
    unreported_backup_failure, vacuous_expectations,
};
use tokio::sync::Notify;

use crate::files;
use crate::log::{self, Line};
use crate::retries::WakeRetries;
use crate::statements::Statements;
use crate::watch::{self, Watch};

/// How long nothing may change at the end: many quiet turns, and longer than any observation is
/// kept, so that repeated messages are noticed.
const QUIET_AT_THE_END: Duration = Duration::from_secs(7 * 60);
/// The end of a state is reported within this time.
const A_MOMENT: Duration = Duration::from_secs(60);
/// A storm whose last minutes coincide with the end of a pause is extended by this time …
const PUT_OFF: Duration = Duration::from_secs(20 * 60);
/// … at most this often.
const PUT_OFF_AT_MOST: usize = 6;
/// The door of the guest that migrates.
pub const GUEST_DOOR: &str = "desktop";
/// The signals of every home, with their first values.
pub const SIGNALS: [(&str, &str); 4] =
    [("builds", "0"), ("mains", "online"), ("streams", "0"), ("smb", "open")];

/// The input of a run: a simulated cluster, its policies, and the requests to the service.
pub struct Home {
    pub name: String,
    pub world: World,
    /// By file name; `policy.yaml` is used from the start.
    pub policies: BTreeMap<String, Result<Policy, String>>,
    pub mode: Mode,
    pub here: Here,
    /// The journal is on a real disk, and every commit waits for it.
    pub on_disk: bool,
    pub lasts: Duration,
    /// In order of time.
    pub events: Vec<(Duration, Event)>,
    /// Events from the cluster's own script, for the log; `None` uses the log of the simulated
    /// cluster.
    pub faults: Option<Vec<(Duration, String)>>,
}

/// An event that affects the service.
#[derive(Clone)]
pub enum Event {
    Asked {
        ask: Command,
        by: String,
        confirmed: bool,
    },
    /// A request at the door of a host or of the guest.
    Visit {
        door: String,
    },
    /// The value of a signal from now on; `None` if it cannot be read.
    Signal {
        name: &'static str,
        value: Option<&'static str>,
    },
    /// A list of the signal `price` arrives.
    Prices(Vec<Period>),
    /// The service is killed, and started again after this time.
    Down {
        lasting: Duration,
    },
    /// The owner pushes another policy.
    Policy {
        file: String,
    },
    /// From now on the journal refuses entries of these kinds, like a full disk; `None` accepts all
    /// again.
    Disk {
        refuses: Option<Refused>,
    },
    /// A second `spot` starts in the same cluster, with the same token, and its own journal and
    /// policies.
    SecondSpot {
        policy: String,
    },
}

/// The entries for which a full disk has no space.
#[derive(Clone, Copy, Debug)]
pub enum Refused {
    Everything,
    /// Intents; without them no request may be sent.
    Intents,
    /// Results; without them the outcome must be looked up.
    Answers,
}

impl Refused {
    /// The SQL condition of the trigger.
    fn condition(self) -> &'static str {
        match self {
            Refused::Everything => "true",
            Refused::Intents => "json_extract(NEW.entry, '$.event.event') = 'intended'",
            Refused::Answers => "json_extract(NEW.entry, '$.event.event') = 'answered'",
        }
    }
}

/// The point at which the service is stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stop {
    /// Before the intent is on disk.
    Unmeant,
    /// After the intent is on disk, and before the request is sent.
    Unasked,
    /// After the request is sent, and before its answer is on disk.
    Unanswered,
}

/// The number of the request since the start of the story, and the point.
#[derive(Clone, Copy, Debug)]
pub struct Halt {
    pub request: usize,
    pub stop: Stop,
}

/// One request as it was sent.
#[derive(Clone, Debug)]
pub struct Asked {
    pub words: String,
    pub packets: bool,
    pub first_of_turn: bool,
}

/// The result of a run.
pub struct Played {
    name: String,
    pub turns: usize,
    /// The status of the last turn.
    status: Option<Status>,
    journaled: Vec<Line>,
    events: Vec<Line>,
    pub asked: Vec<Asked>,
    /// The number of API calls in each quiet turn.
    pub quiet_calls: Vec<usize>,
    /// Every API call that changes something.
    pub posts: Vec<String>,
    /// The final state of the simulated cluster: its hosts, and where each guest runs.
    pub end: String,
    pub tally: Tally,
    /// Changes in the last turns, which should have none.
    unrest: Vec<String>,
    /// The hosts whose wake is being retried at the end.
    retried: Vec<HostName>,
    /// Broken safety rules found by the observer: the rule, and a sentence.
    found: Vec<(&'static str, String)>,
    pub halted: bool,
}

impl Played {
    pub fn kept_its_promises(&self) -> Result<(), String> {
        let lost = self.tally.guests_lost;
        let lost = (lost > 0).then(|| format!("{lost} guests were lost by a power-off"));
        let found = self.found.iter().map(|(promise, what)| format!("{promise}: {what}"));
        let broken: Vec<String> =
            self.tally.promises_broken.iter().cloned().chain(lost).chain(found).collect();
        if broken.is_empty() { Ok(()) } else { Err(format!("broken: {}", broken.join("; "))) }
    }

    /// How often each safety rule was broken, by name.
    pub fn broken(&self) -> BTreeMap<String, u32> {
        let mut broken = BTreeMap::new();
        for (promise, times) in &self.tally.broken {
            let name = serde_json::to_value(promise).expect("a promise has a name");
            broken.insert(name.as_str().expect("a word").to_owned(), *times);
        }
        if self.tally.guests_lost > 0 {
            *broken.entry("guests".to_owned()).or_default() += self.tally.guests_lost;
        }
        for (promise, _) in &self.found {
            *broken.entry((*promise).to_owned()).or_default() += 1;
        }
        broken
    }

    /// Operations that are still open without a reason.
    pub fn never_ended(&self) -> Vec<String> {
        self.status.iter().flat_map(|status| watch::never_ended(status, &self.retried)).collect()
    }

    pub fn settled(&self) -> Result<(), String> {
        if self.unrest.is_empty() {
            return Ok(());
        }
        Err(format!("the last turns still change something: {}", self.unrest.join("; ")))
    }

    /// What is blocked at the end: each sentence and its remedy.
    pub fn holds(&self) -> Vec<(String, String)> {
        self.status
            .iter()
            .flat_map(|status| {
                let of_hosts = status.hosts.iter().flat_map(|host| &host.holds);
                status.holds.iter().chain(of_hosts)
            })
            .map(|hold| (hold.sentence.clone(), hold.remedy.to_string()))
            .collect()
    }

    /// What is wanted but not done, without a reason.
    pub fn left_undone(&self) -> Vec<String> {
        self.status.iter().flat_map(|status| watch::left_undone(status, &self.retried)).collect()
    }

    pub fn log(&self) -> String {
        let told = log::written(&self.events, &self.journaled);
        let Tally { wakes, power_offs, migrations, restarts, hibernations, shutdowns, .. } =
            &self.tally;
        let lost = self.tally.guests_lost;
        let without = self.tally.seconds_without_quorum();

        format!(
            "{}\n{told}\n\
             the world saw: wakes {wakes}, power-offs {power_offs}, migrations {migrations}, \
             restarts {restarts}, hibernations {hibernations}, shutdowns {shutdowns}, \
             guests lost {lost}, seconds without quorum {without}, bad luck {}\n{}",
            self.name, self.tally.bad_luck, self.end
        )
    }
}

/// Plays `home` to its end, and stops the service once where `halt` says. A broken safety rule ends
/// the run at once.
pub fn play(home: Home, halt: Option<Halt>) -> Played {
    played(home, Recorder::new(halt))
}

/// The same, but the run ends as soon as all work is done, nothing is planned, and nothing has
/// changed for long enough; at the earliest after `earliest`.
pub fn play_until_calm(home: Home, halt: Option<Halt>, earliest: Duration) -> Played {
    played(home, Recorder { calm_from: Some(earliest), ..Recorder::new(halt) })
}

/// Plays a story without a stop, and makes every check that applies to all stories.
pub fn check_story(story: &Story, pace: Pace) -> Result<Played, String> {
    let recorder = Rc::new(Recorder::of_story(story, pace, None));
    let (record, simulation) = block_on_local(record_beside(story, &recorder));
    let played = recorder.result(&simulation);
    let statements = recorder.statements.as_ref().expect("the story had no stop");

    let mut faults = files::failed(&judge(story, &record));
    faults.extend(unexpected_warnings(story, &record));
    faults.extend(unreported_backup_failure(story, &record));
    faults.extend(statements.failures(story));
    faults.extend(vacuous_expectations(story, &record));
    if !faults.is_empty() {
        // A broken rule ends the play early, and is then the cause of the other faults.
        played.kept_its_promises()?;
        return Err(faults.join("\n"));
    }

    statements.counts().add_to_total();
    Ok(played)
}

/// Plays a story with one stop, and returns the verdicts on its expectations.
pub fn interrupt_story(story: &Story, pace: Pace, halt: Halt) -> (Played, Vec<Verdict>) {
    let recorder = Rc::new(Recorder::of_story(story, pace, Some(halt)));
    let (record, simulation) = block_on_local(record_beside(story, &recorder));
    (recorder.result(&simulation), judge(story, &record))
}

fn played(home: Home, recorder: Recorder) -> Played {
    let Home { name, world, policies, mode, here, on_disk, lasts, events, faults } = home;
    let settings =
        ServiceSettings { cluster: "home".into(), mode, here: here.clone(), price: None };
    let recorder = Recorder { name: name.clone(), settings, policies, faults, ..recorder };
    let recorder = Rc::new(if on_disk { recorder.on_disk() } else { recorder });

    let events = events.into_iter().map(|(after, event)| (after, recorder.event(event))).collect();
    let policy = recorder.news("policy.yaml");
    let doors = doors(&world);
    let signals =
        SIGNALS.map(|(name, value)| (name.to_owned(), Some(value.to_owned().into()))).into();
    let scenario = play::Scenario {
        name,
        world,
        initial_entries: Vec::new(),
        policy,
        mode,
        here,
        doors,
        signals,
        lasts,
        events,
        truth: None,
    };

    let simulation = block_on_local(play::play(scenario, &recorder));
    recorder.result(&simulation)
}

/// A door for each host, named like it, and one for the guest that migrates.
fn doors(world: &World) -> BTreeMap<String, Door> {
    let door = |behind| Door::new(behind, Duration::from_secs(300));
    world
        .hosts()
        .map(|host| (host.name.to_string(), door(DoorTarget::Host(host.name.clone()))))
        .chain([(GUEST_DOOR.to_owned(), door(DoorTarget::Guest(Vmid(101))))])
        .collect()
}

/// Observes the service: counts its requests, and stops it at the chosen one.
struct Recorder {
    name: String,
    settings: ServiceSettings,
    policies: BTreeMap<String, Result<Policy, String>>,
    faults: Option<Vec<(Duration, String)>>,
    halt: Option<Halt>,
    calm_from: Option<Duration>,
    turn_interval: Option<Duration>,
    pace: Pace,
    journal: PathBuf,
    _folder: tempfile::TempDir,
    asked: RefCell<Vec<Asked>>,
    posts: RefCell<Vec<String>>,
    /// How many changes had been requested before this turn.
    posted: Cell<usize>,
    /// Whether the first request of this turn has been sent.
    turn_asked: Cell<bool>,
    halted: Cell<bool>,
    /// The service is being stopped: no further requests are sent.
    stopping: Cell<bool>,
    stopped: Notify,
    watch: Watch,
    /// Only for a story that is played without a stop.
    statements: Option<Statements>,
    turns: RefCell<Turns>,
}

type LeasesByHost = BTreeMap<HostName, Vec<Lease>>;

/// The totals of all turns.
#[derive(Default)]
struct Turns {
    /// The API calls of this turn, and of each quiet one.
    calls: usize,
    quiet_calls: Vec<usize>,
    count: usize,
    /// When the last turn began, by the monotonic clock.
    began: Duration,
    unrest: Vec<String>,
    status: Option<Status>,
    /// When something last changed or a request was sent.
    stirred: Duration,
    /// How often the end was postponed.
    put_off: usize,
    /// When work was last in progress.
    busy: Option<Duration>,
    /// The leases after the last turn.
    leases: LeasesByHost,
    retries: WakeRetries,
    /// The hosts whose wake was being retried in the last turn.
    retried: Vec<HostName>,
}

impl Recorder {
    fn new(halt: Option<Halt>) -> Recorder {
        let folder = tempfile::tempdir_in(memory_folder()).expect("a folder for the journal");
        let journal = folder.path().join("journal.sqlite");
        let mode = Mode::Act;
        let here = Here::Unknown;

        Recorder {
            name: String::new(),
            settings: ServiceSettings { cluster: "home".into(), mode, here, price: None },
            policies: BTreeMap::new(),
            faults: None,
            halt,
            calm_from: None,
            turn_interval: None,
            pace: Pace::default(),
            statements: None,
            watch: Watch::new(&journal),
            journal,
            _folder: folder,
            asked: RefCell::default(),
            posts: RefCell::default(),
            posted: Cell::new(0),
            turn_asked: Cell::new(false),
            halted: Cell::new(false),
            stopping: Cell::new(false),
            stopped: Notify::new(),
            turns: RefCell::default(),
        }
    }

    fn of_story(story: &Story, pace: Pace, halt: Option<Halt>) -> Recorder {
        let policies = match story.home().policy {
            PolicyUpdate::Valid { policy, .. } | PolicyUpdate::Remembered { policy, .. } => {
                [("policy.yaml".to_owned(), Ok(*policy))].into()
            }
            PolicyUpdate::Refused { .. } => BTreeMap::new(),
        };

        Recorder {
            name: story.name.clone(),
            policies,
            turn_interval: Some(STRIDE),
            pace,
            statements: halt.is_none().then(Statements::default),
            ..Recorder::new(halt)
        }
    }

    /// Puts the journal on a real disk, so that every commit waits.
    fn on_disk(self) -> Recorder {
        let folder = tempfile::tempdir().expect("a folder for the journal");
        let journal = folder.path().join("journal.sqlite");
        Recorder { watch: Watch::new(&journal), journal, _folder: folder, ..self }
    }

    /// Converts an event for the player.
    fn event(self: &Rc<Recorder>, event: Event) -> play::ScenarioEvent {
        let recorder = self.clone();
        match event {
            Event::Asked { ask, by, confirmed } => {
                play::ScenarioEvent::Command { ask, by, confirmed }
            }
            Event::Visit { door } => play::ScenarioEvent::Visit(door),
            Event::Signal { name, value } => play::ScenarioEvent::Signal(
                name.to_owned(),
                value.map(|value| value.to_owned().into()),
            ),
            Event::Prices(list) => {
                play::ScenarioEvent::Signal("price".into(), Some(SignalValues::List(list)))
            }
            Event::Down { lasting } => play::ScenarioEvent::Down { lasting },
            Event::Policy { file } => play::ScenarioEvent::Policy(self.news(&file)),
            Event::Disk { refuses } => {
                play::ScenarioEvent::Custom(Rc::new(move |_| recorder.disk(refuses)))
            }
            Event::SecondSpot { policy } => {
                play::ScenarioEvent::Custom(Rc::new(move |simulation| {
                    recorder.second_spot(simulation, &policy)
                }))
            }
        }
    }

    /// Runs beside the first one until the end; only its requests appear in the log.
    fn second_spot(&self, simulation: &Simulation, policy: &str) {
        let transport = simulation.transport();
        let clock = simulation.clock.clone();
        let live = PveBackend::new(transport, simulation.waker(), clock, simulation.endpoints());
        let store = Journal::open(&self.second_journal(), "home", "second").expect("a journal");
        let settings = self.settings.clone();
        let mut inbox = Inbox { policy: Some(self.news(policy)), ..Inbox::default() };

        tokio::task::spawn_local(async move {
            let mut service = Service::new(live, store, settings);
            loop {
                let report = service.turn(std::mem::take(&mut inbox)).await;
                service.backend().wait_until(report.revisit).await;
            }
        });
    }

    fn second_journal(&self) -> PathBuf {
        self.journal.with_file_name("second.sqlite")
    }

    /// Guests that `spot` starts by their rule: batch work, and those with windows.
    fn started_by_rule(&self, world: &World) -> Vec<Vmid> {
        let starts = |rule: &GuestRule| rule.preemptible || !rule.run.is_empty();
        let by_rule = |guest: &&Guest| {
            let traits = GuestTraits {
                vmid: guest.vmid,
                kind: guest.kind,
                name: Some(guest.name.as_str()),
                tags: &guest.tags(),
                pool: guest.pool(),
            };
            self.policies
                .values()
                .flatten()
                .any(|policy| policy.guest_rule(&traits).is_some_and(starts))
        };

        world.guests().filter(by_rule).map(|guest| guest.vmid).collect()
    }

    /// Guests that a rule `needs`: `spot up --guest` starts them also after a manual stop.
    fn needed_by_rule(&self, world: &World) -> Vec<Vmid> {
        let names: Vec<String> = self
            .policies
            .values()
            .flatten()
            .flat_map(|policy| policy.guest_rules())
            .flat_map(|rule| &rule.needs)
            .map(|need| need.to_string())
            .collect();

        world
            .guests()
            .filter(|guest| names.contains(&guest.name) || names.contains(&guest.vmid.to_string()))
            .map(|guest| guest.vmid)
            .collect()
    }

    fn news(&self, file: &str) -> PolicyUpdate {
        match self.policies.get(file).expect("the home has this policy") {
            Ok(policy) => {
                PolicyUpdate::Valid { policy: Box::new(policy.clone()), commit: file.into() }
            }
            Err(sentence) => PolicyUpdate::Refused { sentence: sentence.clone() },
        }
    }

    /// Fills the disk for some entries, or frees it: a trigger refuses them during a turn, like a
    /// full disk.
    fn disk(&self, refuses: Option<Refused>) {
        let journal = rusqlite::Connection::open(&self.journal).expect("the journal opens");
        let free = "DROP TRIGGER IF EXISTS full;".to_owned();
        let fill = refuses.map_or(String::new(), |refused| {
            let condition = refused.condition();
            format!(
                "CREATE TRIGGER full BEFORE INSERT ON entries WHEN {condition}
                 BEGIN SELECT RAISE(ABORT, 'the disk is full'); END;"
            )
        });

        journal.execute_batch(&(free + &fill)).expect("the journal takes a trigger");
    }

    /// For a stop before the intents of a turn are on disk: removes them, as if they had never been
    /// written.
    fn lose_intents(&self) {
        if self.halt.is_none_or(|halt| halt.stop != Stop::Unmeant) {
            return;
        }

        let journal = rusqlite::Connection::open(&self.journal).expect("the journal opens");
        // The batch is at the end: begun operations and intents with the same time.
        let last_other = "SELECT coalesce(max(seq), 0) FROM entries WHERE NOT (
                kind = 'begun'
                OR (kind = 'progress' AND json_extract(entry, '$.event.event') = 'intended'))";
        let lost = journal
            .execute(&format!("DELETE FROM entries WHERE seq > ({last_other})"), [])
            .expect("rows can be deleted");
        assert!(lost > 0, "there was an intent at the journal's end");
    }

    fn result(&self, simulation: &Simulation) -> Played {
        let turns = self.turns.borrow();

        let journal = Journal::read_only(&self.journal).expect("the journal opens");
        let stored = journal.history(&HistoryFilter::default()).expect("the journal can be read");
        let journaled = stored.iter().map(|stored| {
            let shown = entry_view(stored);
            Line::journaled(stored.monotonic, stored.at, shown.who.as_str(), &shown.sentence)
        });

        let world = simulation.world();
        let events: Vec<Line> = match &self.faults {
            Some(lines) => lines
                .iter()
                .map(|(after, what)| Line::events(*after, simulation.start + *after, what))
                .collect(),
            None => world
                .log()
                .iter()
                .map(|event| {
                    let after = Duration::try_from(event.at.duration_since(simulation.start))
                        .unwrap_or_default();
                    Line::events(after, event.at, &format!("{}: {}", event.who, event.what))
                })
                .collect(),
        };

        let second = self.second_journal();
        let second = second.exists().then(|| {
            let journal = Journal::read_only(&second).expect("the journal opens");
            journal.history(&HistoryFilter::default()).expect("the journal can be read")
        });
        let asked = second.iter().flatten().filter_map(|stored| {
            let Entry::Progress { event: OperationEvent::Intended { request, .. }, .. } =
                &stored.entry
            else {
                return None;
            };
            let after = Duration::try_from(stored.at.duration_since(simulation.start)).ok()?;
            Some(Line::events(after, stored.at, &format!("the second spot asks: {request}")))
        });
        let events = events.into_iter().chain(asked).collect();

        Played {
            name: self.name.clone(),
            turns: turns.count,
            quiet_calls: turns.quiet_calls.clone(),
            status: turns.status.clone(),
            journaled: journaled.collect(),
            events,
            asked: self.asked.borrow().clone(),
            posts: self.posts.borrow().clone(),
            end: standing(&world),
            tally: world.tally(),
            unrest: turns.unrest.clone(),
            retried: turns.retried.clone(),
            found: self.watch.found(),
            halted: self.halted.get(),
        }
    }
}

impl Hooks for Recorder {
    fn journal(&self, before: Option<JournalStore>) -> JournalStore {
        drop(before);
        if self.stopping.replace(false) {
            self.lose_intents();
        }
        Journal::open(&self.journal, "home", "test").expect("the journal opens")
    }

    fn turn_interval(&self) -> Option<Duration> {
        self.turn_interval
    }

    fn pace(&self) -> Pace {
        self.pace
    }

    /// Records every call that changes something.
    fn before_call(&self, call: &Call) {
        self.turns.borrow_mut().calls += 1;
        if call.method != Method::Get {
            let params: Vec<String> =
                call.params.iter().map(|(name, value)| format!("{name}={value}")).collect();
            let method = call.method.as_str();
            let post = format!("{method} {} {}", call.path, params.join(" "));
            self.posts.borrow_mut().push(post);
        }
    }

    async fn on_request(
        &self,
        request: &Request,
        asked: impl Future<Output = RequestResult>,
    ) -> RequestResult {
        if self.stopping.get() {
            return std::future::pending().await;
        }

        self.watch.leaves(request);
        if let Some(statements) = &self.statements {
            statements.note_request(request);
        }

        let halt = {
            let mut asked = self.asked.borrow_mut();
            let packets = matches!(request, Request::Wake { .. });
            // Giving a smart plug its power back has no intent that could be lost.
            let first_of_turn = !request.restores_power() && !self.turn_asked.replace(true);
            asked.push(Asked { words: request.to_string(), packets, first_of_turn });
            self.halt.filter(|halt| halt.request == asked.len() - 1)
        };
        match halt.map(|halt| halt.stop) {
            None => return asked.await,
            Some(Stop::Unmeant | Stop::Unasked) => {}
            Some(Stop::Unanswered) => drop(asked.await),
        }

        self.halted.set(true);
        self.stopping.set(true);
        self.stopped.notify_one();
        std::future::pending().await
    }

    async fn stops(&self) {
        self.stopped.notified().await;
    }

    fn on_reply(&self, simulation: &Simulation, by: &str, command: &Command, reply: &CommandReply) {
        if let Some(statements) = &self.statements {
            statements.on_reply(simulation, by, command, reply);
        }
    }

    fn on_event(&self, simulation: &Simulation, event: &play::ScenarioEvent) {
        if let Some(statements) = &self.statements {
            statements.on_event(simulation, event);
        }
    }

    fn before_turn(&self, simulation: &Simulation, submissions: &[Submission]) {
        self.turns.borrow_mut().calls = 0;

        let now = simulation.clock.now().monotonic;
        let last_turn = std::mem::replace(&mut self.turns.borrow_mut().began, now);
        self.watch.waited(now.saturating_sub(last_turn));

        submissions.iter().for_each(|submission| self.watch.asked(&submission.command));
        if submissions
            .iter()
            .any(|submission| matches!(submission.command, Command::Up { guest: Some(_), .. }))
        {
            self.watch.died(self.needed_by_rule(&simulation.world()).into_iter());
        }
        self.watch.died(simulation.world().died());
        self.watch.died(self.started_by_rule(&simulation.world()).into_iter());
        self.watch.went_with_host(simulation.world().went_with_host());

        self.turn_asked.set(false);
        self.posted.set(self.posts.borrow().len());
    }

    fn after_turn(
        &self,
        simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        if let Some(statements) = &self.statements {
            statements.after_turn(simulation, turn, lasts);
        }

        let turns = &mut *self.turns.borrow_mut();
        let now = turn.at;
        let report = turn.report;
        let mut lasts = lasts;

        let earlier_leases = std::mem::replace(&mut turns.leases, leases_in(turn.store.ledger()));
        // The status has the time of the observation, and a lease may expire later in the turn.
        let turn_ended = simulation.clock.now().civil;
        let posts = self.posts.borrow()[self.posted.get()..].to_vec();
        let entries = report.entries.iter().map(|stored| &stored.entry);
        turns.retries.note(entries.clone(), now);
        turns.retried = turns.retries.hosts(now).cloned().collect();
        let changes: Vec<String> = entries
            .filter(|entry| !only_records_time(entry, &earlier_leases, turn_ended))
            .filter(|entry| !turns.retries.explains(entry, now))
            .map(ToString::to_string)
            .chain(posts)
            .collect();

        if turn.is_quiet {
            turns.quiet_calls.push(turns.calls);
        }
        if !changes.is_empty() {
            turns.stirred = now;
        }

        if now >= lasts.saturating_sub(QUIET_AT_THE_END) {
            turns.unrest.extend(changes);
            // A failed action is retried after a pause, which is no fault.
            let left = lasts.saturating_sub(now);
            let is_storm = self.faults.is_none();
            // The end of recent work is no fault either.
            let lately = turns.busy.is_some_and(|busy| now < busy + A_MOMENT);
            // Nor is a change that the last turn has announced.
            let until = report.status().at + left;
            let mut announced = turns.status.iter().chain([report.status()]);
            let is_avoided = !turns.unrest.is_empty() && last_half_hour_begins(report.status());
            // Retries of a wake never end, so only one that is too early for their usual pace
            // postpones the end.
            let changes = |status: &Status| {
                is_busy(status, &turns.retried)
                    || changes_by(status, until)
                    || (!turns.unrest.is_empty() && retries_wake_by(status, until))
            };
            let goes_on = lately || is_avoided || announced.any(changes);
            if is_storm && turns.put_off < PUT_OFF_AT_MOST && goes_on {
                lasts += PUT_OFF;
                turns.put_off += 1;
                turns.unrest.clear();
            }
        }

        if is_busy(report.status(), &turns.retried) {
            turns.busy = Some(now);
        }
        turns.count += 1;
        self.watch.turned(&report.published);
        turns.status = Some(report.status().clone());

        let broken =
            !simulation.world().tally().promises_broken.is_empty() || self.watch.found_something();
        let calm = self.calm_from.is_some_and(|earliest| now >= earliest)
            && !turn.more_to_come
            && now >= turns.stirred + QUIET_AT_THE_END
            && watch::is_idle(&report.published);
        if broken || calm { now } else { lasts }
    }
}

fn leases_in(ledger: &Ledger) -> LeasesByHost {
    ledger.hosts.iter().map(|(host, record)| (host.clone(), record.leases.clone())).collect()
}

/// Energy and hours are counted for ever. The lease of a host that was shut down manually expires
/// without having been announced. A problem is raised because nothing has changed for a while.
fn only_records_time(entry: &Entry, earlier_leases: &LeasesByHost, now: Timestamp) -> bool {
    match entry {
        Entry::EnergyCounted { .. } | Entry::OnFor { .. } | Entry::ProblemRaised { .. } => true,
        Entry::LeaseEnded { host, by: Some(by), guest, ended_by: None, undone: false, .. } => {
            // One entry ends all leases of a holder for a guest, and is written for the last one.
            earlier_leases
                .get(host)
                .into_iter()
                .flatten()
                .rfind(|lease| lease.by == *by && lease.guest == *guest)
                .and_then(|lease| lease.until)
                .is_some_and(|until| until <= now)
        }
        _ => false,
    }
}

/// Whether something is in progress, other than the wakes of the `retried` hosts.
fn is_busy(status: &Status, retried: &[HostName]) -> bool {
    status.operations.iter().any(|operation| !retried.contains(&operation.host))
}

/// Whether a failed wake is tried again by `until`.
fn retries_wake_by(status: &Status, until: Timestamp) -> bool {
    let failed_wakes = status.holds.iter().filter(|hold| hold.code == BlockCode::WakeFailing);
    failed_wakes.filter_map(|hold| hold.until).any(|at| at <= until)
}

/// Whether any other pause, or a host's reason, ends by `until`.
fn changes_by(status: &Status, until: Timestamp) -> bool {
    let others = status.holds.iter().filter(|hold| hold.code != BlockCode::WakeFailing);
    let pauses = others.map(|hold| hold.until);
    let reasons = status.hosts.iter().flat_map(|host| &host.reasons).map(|reason| reason.until);
    pauses.chain(reasons).flatten().any(|at| at <= until)
}

/// Whether a host has just come so close to the end of a reason that guests now avoid it.
fn last_half_hour_begins(status: &Status) -> bool {
    status
        .hosts
        .iter()
        .flat_map(|host| &host.reasons)
        .filter_map(|reason| reason.until)
        .any(|end| (status.at - A_MOMENT..=status.at).contains(&(end - SHORT_STAY)))
}

/// The actual state of the simulated cluster.
pub fn standing(world: &World) -> String {
    let mut text = String::new();
    for host in world.hosts() {
        let mut guests = Vec::new();
        for guest in world.guests().filter(|guest| guest.host == host.name) {
            let lock = guest.lock.as_ref().map(|lock| format!(" ({lock})")).unwrap_or_default();
            guests.push(format!("{} {}{lock}", guest.vmid, guest.run.word()));
        }
        let phase = format!("{:?}", host.phase).to_lowercase();
        text += &format!("{} is {phase}: {}\n", host.name, guests.join(", "));
    }
    text
}

/// A test's journal need not survive a power cut, so it is kept in memory, where commits are fast.
fn memory_folder() -> PathBuf {
    let memory = Path::new("/dev/shm");
    if memory.is_dir() { memory.to_owned() } else { std::env::temp_dir() }
}
