//! Plays the events of a [`Scenario`]: the simulated cluster in memory, the real client and
//! service, and a clock that leaps from one deadline to the next.
//!
//! The [`Hooks`] observe the run: they receive every call, request and turn, and can stop the
//! service in the middle of a turn, as a crash would.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, Ipv4Addr};
use std::rc::Rc;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use jiff::Timestamp;
use spot_backend::{AnyBackend, Backend, Call, Clock, Reply, Transport, TransportError};
use spot_io::machines::WithMachines;
use spot_messages::ReasonCode;
use spot_model::door::Caller;
use spot_model::request::{Request, RequestResult};
use spot_model::upkeep::CertificateIssuer;
use spot_model::{
    Here, HostName, Knock, Mode, Moment, Observation, Question, SignalReading, SignalValues,
};
use spot_planner::ledger::{Entry, Ledger};
use spot_planner::plan::{TURN_LASTS, may_end_early};
use spot_planner::status::Status;
use spot_policy::Policy;
use spot_pve::{Endpoint, Endpoints, PveBackend};
use spot_service::journal::{Journal, JournalStore};
use spot_service::{
    Command, CommandReply, Inbox, PolicyUpdate, Service, ServiceSettings, Submission, TurnReport,
};
use spot_sim::{LeapClock, MemoryLink, MemoryTransport, MemoryWaker, SharedWorld, World};
use tokio::sync::oneshot;

use super::host_hooks::PlayedHooks;
use super::machines::with_machines;
use super::truth::GroundTruth;
use super::use_watch::UseWatch;

/// systemd restarts a service that crashed in the middle of a turn after this time.
const STARTED_AGAIN_AFTER: Duration = Duration::from_secs(5);
/// No run needs more turns per hour; one that does is in an endless loop.
const TURNS_AN_HOUR_AT_MOST: usize = 3_000;

/// The sender of wake-up packets, and of requests without a named client: a phone.
const SENDER: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 168, 1, 40));

/// If the service waits this long after a turn, nothing was in progress.
const QUIET: Duration = Duration::from_secs(29);
/// After this long without an event, further turns would find nothing new.
const CALM: Duration = Duration::from_secs(300);
/// The same for a run in haste: PVE has reported what happened, and a turn has seen that.
const CALM_IN_HASTE: Duration = Duration::from_secs(40);

/// While work is under way, [`Pace::OnChange`] looks at the cluster in these steps …
const BUSY_STEP: Duration = Duration::from_secs(2);
/// … and lets at most this time pass without a turn.
const BUSY_PAUSE: Duration = Duration::from_secs(30);

/// How soon turns are skipped, if [`Hooks::turn_interval`] allows it. The closest pace comes first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Pace {
    /// Five minutes after the last change, and after the last read for which a turn came early.
    Close,
    /// Five minutes after the last change.
    #[default]
    Usual,
    /// As soon as nothing is under way. Some steps then come minutes late.
    InHaste,
    /// Soon after each change, and also while `spot` waits for a boot or a task. A step may come
    /// some seconds late.
    OnChange,
}

/// The input of a run: a simulated cluster, its policy, and the requests to the service.
pub struct Scenario {
    pub name: String,
    pub world: World,
    /// The journal's entries before the first start of the service.
    pub initial_entries: Vec<Entry>,
    pub policy: PolicyUpdate,
    pub mode: Mode,
    pub here: Here,
    /// Doors of `spot.yaml`, by name.
    pub doors: BTreeMap<String, spot_model::Door>,
    /// Signals of `spot.yaml`: the value of each source, `None` if it cannot be read.
    pub signals: BTreeMap<String, Option<SignalValues>>,
    pub lasts: Duration,
    /// In order of time.
    pub events: Vec<(Duration, ScenarioEvent)>,
    /// Records the state of the simulated cluster, if the caller needs it.
    pub truth: Option<Arc<Mutex<GroundTruth>>>,
}

/// An event that affects the service.
#[derive(Clone)]
pub enum ScenarioEvent {
    Command {
        ask: Command,
        by: String,
        confirmed: bool,
    },
    /// One request at the door with this name.
    Visit(String),
    /// The same from a certain client.
    Call(String, Caller),
    /// A client calls again and again from now on, as one that has mounted a share.
    Mount(String, Caller),
    /// That client stops calling.
    Unmount(String, IpAddr),
    /// The value of a signal from now on; `None` if it cannot be read.
    Signal(String, Option<SignalValues>),
    /// The service is killed, and started again after this time.
    Down {
        lasting: Duration,
    },
    /// The owner pushes another policy.
    Policy(PolicyUpdate),
    /// Any other change to the stage.
    Custom(Rc<dyn Fn(&Simulation)>),
}

/// The simulated cluster and its clock during a run.
pub struct Simulation {
    pub world: SharedWorld,
    pub clock: LeapClock,
    pub start: Timestamp,
    pub(super) host_hooks: Rc<RefCell<PlayedHooks>>,
    /// The monotonic time at which the machine of `spot` booted, if it has lost power.
    pub(super) booted: Cell<Option<Duration>>,
}

/// Observes the service's calls and turns, and can interfere with them.
pub trait Hooks: 'static {
    /// Opens the journal for the next start of the service.
    fn journal(&self, before: Option<JournalStore>) -> JournalStore {
        match before {
            Some(store) => store.reopened(),
            None => Journal::in_memory("home", "story"),
        }
        .expect("memory takes a journal")
    }

    /// Called before each API call.
    fn sends(&self, _call: &Call) {}

    /// Called for each request; `asked` sends it and returns the answer.
    fn asks(
        &self,
        _request: &Request,
        asked: impl Future<Output = RequestResult>,
    ) -> impl Future<Output = RequestResult> {
        asked
    }

    /// Completes when the service must stop in the middle of its turn.
    fn stops(&self) -> impl Future<Output = ()> {
        std::future::pending()
    }

    /// How far apart turns may be while nothing happens; `None` keeps the service's own interval.
    fn turn_interval(&self) -> Option<Duration> {
        None
    }

    fn pace(&self) -> Pace {
        Pace::default()
    }

    /// Called before each turn, for people who react to what they see. Returns what they do now.
    fn reactions(&self, _stage: &Simulation) -> Vec<ScenarioEvent> {
        Vec::new()
    }

    /// When [`Hooks::reactions`] must be called again at the latest.
    fn next_reaction(&self) -> Duration {
        Duration::MAX
    }

    /// Called with each event that affects the service.
    fn happens(&self, _stage: &Simulation, _event: &ScenarioEvent) {}

    /// Called before each turn, with the requests that it will handle.
    fn begins(&self, _stage: &Simulation, _asks: &[Submission]) {}

    /// Called with the answer to each request.
    fn says(&self, _stage: &Simulation, _by: &str, _ask: &Command, _said: &CommandReply) {}

    /// Called after each turn. Returns when the run ends, which is `lasts` by default.
    fn turned(&self, _stage: &Simulation, _turn: &CompletedTurn<'_>, lasts: Duration) -> Duration {
        lasts
    }
}

/// A completed turn, as [`Hooks::turned`] gets it.
pub struct CompletedTurn<'t> {
    /// When it began.
    pub at: Duration,
    pub report: &'t TurnReport,
    pub store: &'t JournalStore,
    /// Whether further events follow.
    pub more_to_come: bool,
    /// Whether it changed nothing, and left nothing in progress.
    pub is_idle: bool,
    /// Whether it is idle, and did not come early for an answer or for work in progress.
    pub is_quiet: bool,
}

/// Runs the future on this thread, with no other task beside it.
pub fn block_on_local<T>(played: impl Future<Output = T>) -> T {
    let runtime = tokio::runtime::Builder::new_current_thread().build().expect("a runtime");
    tokio::task::LocalSet::new().block_on(&runtime, played)
}

/// Plays `home` to the end.
pub async fn play<K: Hooks>(home: Scenario, hooks: &Rc<K>) -> Simulation {
    let Scenario {
        name,
        world,
        initial_entries: standing,
        policy,
        mode,
        here,
        doors,
        signals,
        lasts,
        mut events,
        truth,
        ..
    } = home;
    let standing = [standing, cards_behind(&doors, &world)].concat();
    let stage = Simulation::new(world, truth);
    let settings = ServiceSettings { cluster: "home".into(), mode, here, price: None };
    events.reverse();
    let mut played = ScenarioRun {
        name,
        settings,
        doors,
        mounts: Vec::new(),
        signals,
        policy,
        in_force: None,
        open: BTreeSet::new(),
        edges: Vec::new(),
        lasts,
        events,
        stirred: Duration::ZERO,
        changes: 0,
        use_watch: UseWatch::default(),
    };
    stage.world().has_news();
    let mut store = hooks.journal(None);
    store.record(stage.clock.now(), &standing).expect("the journal takes what stands");
    while let Some((until, before)) = played.run_service(&stage, hooks, store).await {
        drop(stage.clock.rest_until(until, stage.clock.working()).await);
        store = hooks.journal(Some(before));
    }
    stage
}

/// `spot` has read the network cards of the guests that have a door at their own address.
fn cards_behind(doors: &BTreeMap<String, spot_model::Door>, world: &World) -> Vec<Entry> {
    let at_addresses = doors.values().filter(|door| door.own_address.is_some());
    let card = |guest| {
        let macs = world.mac_of(guest).into_iter().collect();
        Entry::GuestCards { guest, macs, addresses: BTreeMap::new() }
    };
    at_addresses.filter_map(spot_model::Door::guest).map(card).collect()
}

/// The state of a run in progress, with the events that are still to come.
struct ScenarioRun {
    name: String,
    settings: ServiceSettings,
    doors: BTreeMap<String, spot_model::Door>,
    /// The clients that call at a door in every turn.
    mounts: Vec<(String, Caller)>,
    signals: BTreeMap<String, Option<SignalValues>>,
    policy: PolicyUpdate,
    /// The last valid policy, and the windows that were open in the last turn.
    in_force: Option<Box<Policy>>,
    open: BTreeSet<(HostName, Timestamp)>,
    /// What lay ahead in the last turn: the beginnings and ends of leases and pauses, and the
    /// moments from which reasons are trusted with the vote.
    edges: Vec<Timestamp>,
    lasts: Duration,
    /// In reverse order: the next event is the last item.
    events: Vec<(Duration, ScenarioEvent)>,
    /// When something last happened, and the simulated cluster's event counter at that time.
    stirred: Duration,
    changes: u64,
    use_watch: UseWatch,
}

/// The coming moments at which a reason that may end at any time has held for long enough to take
/// the vote.
fn trusted_from(status: &Status) -> impl Iterator<Item = Timestamp> {
    let reasons = status.hosts.iter().flat_map(|host| &host.reasons);
    let open = reasons.filter(|reason| may_end_early(&reason.code));
    open.filter_map(|reason| Some(reason.since? + TURN_LASTS)).filter(|at| status.at < *at)
}

/// Whether a turn shows a cause that the simulated cluster cannot see, for which a host may be
/// woken or powered off again.
fn explains_circles(report: &TurnReport) -> bool {
    let mut reasons = report.status().hosts.iter().flat_map(|host| &host.reasons);
    let is_cause = |entry: &Entry| {
        matches!(
            entry,
            Entry::ConditionChanged { .. }
                | Entry::HoursChosen { .. }
                | Entry::UpkeepTried { .. }
                | Entry::PowerOffDeclined { .. }
                | Entry::PowerOffFailed { .. }
                | Entry::WakeFailed { .. }
                | Entry::BackupOver { .. }
                | Entry::DoorQuiet { .. }
                | Entry::LeaseEnded { .. }
                | Entry::ScheduleResumed { .. }
                | Entry::ShutdownEnded { .. }
        )
    };
    reasons.any(|reason| reason.code == ReasonCode::Ahead)
        || report.status().hosts.iter().any(|host| host.testing_wake)
        || report.entries.iter().any(|stored| is_cause(&stored.entry))
}

/// A request that waits for its answer.
struct PendingCommand {
    by: String,
    ask: Command,
    answer: oneshot::Receiver<CommandReply>,
}

impl ScenarioRun {
    /// Runs the service until it stops. Returns when it starts again, and its journal; `None` at
    /// the end of the run.
    async fn run_service<K: Hooks>(
        &mut self,
        stage: &Simulation,
        hooks: &Rc<K>,
        store: JournalStore,
    ) -> Option<(Duration, JournalStore)> {
        let mut service =
            Service::new(AnyBackend::new(stage.backend(hooks)), store, self.settings.clone());
        service.set_doors(&self.doors);
        self.use_watch.service_starts(&self.doors);
        let readings = service.signals();
        readings.register(self.signals.keys());
        let mut inbox = Inbox { policy: Some(self.policy.clone()), ..Inbox::default() };
        let mut waiting: Vec<PendingCommand> = Vec::new();
        // Packets sent while the service was down are lost.
        drop(stage.world().take_woken_macs());
        let hours = usize::try_from(self.lasts.as_secs() / 3600 + 1).expect("some hours");
        let mut has_rested = false;
        for _ in 0..hours * TURNS_AN_HOUR_AT_MOST {
            let at = stage.clock.now().monotonic;
            let now = stage.clock.now().civil;
            let mut has_news = self.windows_change(now);
            has_news |= self.edge_passes(service.store().ledger(), now);
            self.events.extend(hooks.reactions(stage).into_iter().rev().map(|event| (at, event)));
            while let Some((_, event)) = self.events.pop_if(|(after, _)| *after <= at) {
                hooks.happens(stage, &event);
                has_news |= !matches!(event, ScenarioEvent::Down { .. });
                match event {
                    ScenarioEvent::Command { ask, by, confirmed } => {
                        let (reply_to, answer) = oneshot::channel();
                        waiting.push(PendingCommand { by: by.clone(), ask: ask.clone(), answer });
                        inbox.commands.push(Submission {
                            command: ask,
                            by,
                            confirmed,
                            reply_to: Some(reply_to),
                        });
                    }
                    ScenarioEvent::Signal(name, value) => drop(self.signals.insert(name, value)),
                    ScenarioEvent::Visit(name) => {
                        let caller = self.doors.get(&name).map(|door| door.caller(SENDER));
                        match caller.filter(|caller| caller.port.is_some()) {
                            Some(at_own_address) => inbox.calls.push((name, at_own_address)),
                            None => drop(inbox.visits.insert(name)),
                        }
                    }
                    ScenarioEvent::Call(door, caller) => inbox.calls.push((door, caller)),
                    ScenarioEvent::Mount(door, caller) => self.mounts.push((door, caller)),
                    ScenarioEvent::Unmount(door, client) => {
                        self.mounts.retain(|(at, by)| (at, by.client) != (&door, client));
                    }
                    ScenarioEvent::Policy(news) => {
                        self.policy = news.clone();
                        inbox.policy = Some(news);
                    }
                    ScenarioEvent::Down { lasting } => {
                        if has_news {
                            stage.world().has_news();
                        }
                        let alive = service.now().civil;
                        let mut store = service.into_parts().1;
                        // The skipped quiet turns would have recorded that the service was alive.
                        store.heartbeat(alive).expect("memory can be written");
                        return Some((at + lasting, store));
                    }
                    ScenarioEvent::Custom(act) => act(stage),
                }
            }
            // The simulated cluster cannot see them.
            if has_news {
                stage.world().has_news();
            }
            inbox.knocks = stage.heard();
            inbox.calls.extend(self.mounts.iter().cloned());
            for (name, value) in &self.signals {
                let value = value.clone().ok_or_else(|| "the source does not answer".to_owned());
                readings.note(name, SignalReading { at: stage.clock.now().civil, value });
            }
            if let Some(policy) = &self.in_force {
                let ledger = service.store().ledger();
                self.use_watch.before_turn(policy, &stage.world(), ledger, &self.signals);
            }
            hooks.begins(stage, &inbox.commands);
            let report = tokio::select! {
                biased;
                () = hooks.stops() => None,
                report = service.turn(std::mem::take(&mut inbox)) => Some(report),
            };
            let Some(report) = report else {
                let again = stage.clock.now().monotonic + STARTED_AGAIN_AFTER;
                return Some((again, service.into_parts().1));
            };
            self.use_watch.after_turn(&report, &mut stage.world());
            self.edges.extend(trusted_from(report.status()));
            // The simulated cluster does not see the calls of a mounted share.
            if report
                .entries
                .iter()
                .any(|stored| matches!(stored.entry, Entry::DoorCalled { reconnects: true, .. }))
            {
                stage.world().has_news();
            }
            if explains_circles(&report) {
                stage.world().explains_circles();
            }
            waiting.retain_mut(|pending| match pending.answer.try_recv() {
                Ok(reply) => {
                    hooks.says(stage, &pending.by, &pending.ask, &reply);
                    false
                }
                Err(oneshot::error::TryRecvError::Empty) => true,
                Err(oneshot::error::TryRecvError::Closed) => false,
            });
            let more_to_come = !self.events.is_empty();
            let rests = report.revisit.monotonic >= stage.clock.now().monotonic + QUIET;
            let is_idle = rests && report.entries.is_empty();
            let is_quiet = std::mem::replace(&mut has_rested, rests) && is_idle;
            let store = service.store();
            let turn =
                CompletedTurn { at, report: &report, store, more_to_come, is_idle, is_quiet };
            self.lasts = hooks.turned(stage, &turn, self.lasts);
            if at >= self.lasts {
                return None;
            }
            if hooks.pace() == Pace::OnChange {
                self.wait_for_change(stage, service.backend(), &report, &**hooks).await;
            } else {
                self.wait_for_next_turn(stage, service.backend(), &report, &**hooks).await;
            }
        }
        panic!("{} goes round in a circle", self.name);
    }

    /// Whether a window of the policy in force has opened or closed since the last turn.
    fn windows_change(&mut self, now: Timestamp) -> bool {
        if let PolicyUpdate::Valid { policy, .. } | PolicyUpdate::Remembered { policy, .. } =
            &self.policy
            && self.in_force.as_ref().is_none_or(|known| known != policy)
        {
            self.in_force = Some(policy.clone());
        }
        let Some(policy) = &self.in_force else { return false };
        let open = policy.hosts().keys().flat_map(|host| {
            let open = policy.scheduled(host, now, &[]);
            open.map(move |window| (host.clone(), window.opening.opens))
        });
        let rules = policy.guest_rules().iter().filter_map(|rule| rule.window_at(now).0);
        let open = open.chain(rules.map(|window| (HostName::from(""), window.opens))).collect();
        std::mem::replace(&mut self.open, open) != self.open
    }

    /// Whether one of the `edges` has passed since the last turn.
    fn edge_passes(&mut self, ledger: &Ledger, now: Timestamp) -> bool {
        let edges = ledger.hosts.values().flat_map(|host| {
            let ends = host.leases.iter().filter_map(|lease| lease.until);
            let booked_off = host.off_bookings.iter().flat_map(|off| [off.from, off.until]);
            let ends = ends.chain(booked_off);
            let beginnings = host.bookings.iter().map(|lease| lease.since);
            ends.chain(beginnings).chain(host.pauses.iter().filter_map(|pause| pause.until))
        });
        let ahead = edges.filter(|edge| now < *edge).collect();
        std::mem::replace(&mut self.edges, ahead).iter().any(|edge| *edge <= now)
    }

    fn next_event(&self, hooks: &impl Hooks) -> Duration {
        let next = self.events.last().map_or(self.lasts, |(after, _)| *after);
        next.min(self.lasts).min(hooks.next_reaction())
    }

    /// Waits until the next turn is due, and then until the cluster changes or the plan does. The
    /// longer nothing has happened, the further apart are the turns in between.
    async fn wait_for_change(
        &mut self,
        stage: &Simulation,
        backend: &impl Backend,
        report: &TurnReport,
        hooks: &impl Hooks,
    ) {
        let began = stage.clock.now();
        let plan = &report.published.plan;
        if !report.entries.is_empty() {
            self.stirred = began.monotonic;
        }
        let asked = report.revisit.monotonic.saturating_sub(began.monotonic);
        let calm = began.monotonic - self.stirred;
        let (step, pause) = if asked >= QUIET {
            (QUIET, calm * 5)
        } else if report.requests_sent > 0 {
            (BUSY_STEP, BUSY_PAUSE)
        } else {
            (BUSY_STEP, (calm * 8).min(BUSY_PAUSE).max(calm / 8))
        };
        let edge = plan.revisit_at.map(|edge| edge.duration_since(began.civil));
        let edge = edge.map_or(pause, |left| Duration::try_from(left).unwrap_or_default());
        let pause = pause.min(edge).min(hooks.turn_interval().unwrap_or_default());
        let pause = if asked.is_zero() { asked } else { pause.max(asked) };
        let pause = pause.min(self.next_event(hooks).saturating_sub(began.monotonic));
        let mut waited = asked.min(pause);
        loop {
            backend.wait_until(began.plus(waited)).await;
            let now = stage.clock.now().monotonic;
            let changes = stage.world().changes();
            // What falls due may take a further turn before it leaves a trace in the journal.
            let is_due = plan.revisit_at.is_some_and(|edge| edge <= stage.clock.now().civil);
            if std::mem::replace(&mut self.changes, changes) != changes || is_due {
                self.stirred = now;
                return;
            }
            // The wait ends early for an answer that the next turn needs.
            if waited == pause || now < began.monotonic + waited {
                return;
            }
            waited = pause.min(waited + step);
        }
    }

    /// Waits until the next turn is due. With a `turn_interval` it also skips turns that would
    /// repeat the last one: nothing has happened for long, and no work is due.
    async fn wait_for_next_turn(
        &mut self,
        stage: &Simulation,
        backend: &impl Backend,
        report: &TurnReport,
        hooks: &impl Hooks,
    ) {
        let began = stage.clock.now();
        let next = self.next_event(hooks);
        let wait = |until: Duration| {
            let now = stage.clock.now();
            backend.wait_until(now.plus(until.saturating_sub(now.monotonic)))
        };
        let until = report.revisit.monotonic.min(next);
        // Turns with work in progress are not skipped: after a leap, every answer would be
        // outdated.
        let planned = !report.published.plan.moves.is_empty();
        let is_busy = until < began.monotonic + QUIET;
        if planned || !report.entries.is_empty() || is_busy && hooks.pace() == Pace::Close {
            self.stirred = began.monotonic;
        }
        wait(until).await;
        let Some(stride) = hooks.turn_interval() else { return };
        if is_busy {
            return;
        }
        let calm = if hooks.pace() == Pace::InHaste { CALM_IN_HASTE } else { CALM };
        let edge = report.published.plan.revisit_at.map(|edge| edge.duration_since(began.civil));
        let edge = edge.map_or(stride, |left| Duration::try_from(left).unwrap_or_default());
        let latest = (began.monotonic + edge.min(stride)).min(next);
        loop {
            let now = stage.clock.now().monotonic;
            let changes = stage.world().changes();
            if std::mem::replace(&mut self.changes, changes) != changes {
                self.stirred = now;
            }
            if now < self.stirred + calm || now + QUIET > latest {
                return;
            }
            wait(now + QUIET).await;
            // An answer has arrived that the next turn needs.
            if stage.clock.now().monotonic < now + QUIET {
                return;
            }
        }
    }
}

impl Simulation {
    /// A stage whose clock advances the simulated cluster.
    pub fn new(world: World, truth: Option<Arc<Mutex<GroundTruth>>>) -> Simulation {
        let start = world.now();
        let clock = LeapClock::new(start);
        let Some(truth) = truth else {
            return Simulation {
                world: world.share(&clock),
                clock,
                start,
                host_hooks: Rc::default(),
                booted: Cell::default(),
            };
        };
        let world = Arc::new(Mutex::new(world));
        let moved = world.clone();
        clock.on_leap(move |at| {
            let mut world = moved.lock().expect("no code panics while it holds the world");
            let mut truth = truth.lock().expect("no code panics while it holds the truth");
            truth.sample(&world, start);
            // One event at a time, because a state may change twice on the way.
            while let Some(next) = world.next_event_at().filter(|next| *next < at) {
                world.advance_to(next);
                truth.sample(&world, start);
            }
            world.advance_to(at);
            truth.sample(&world, start);
            world.wall()
        });
        Simulation { world, clock, start, host_hooks: Rc::default(), booted: Cell::default() }
    }

    pub fn world(&self) -> MutexGuard<'_, World> {
        self.world.lock().expect("nothing is played on after a panic")
    }

    /// Wake-up packets sent since the last turn.
    fn heard(&self) -> Vec<Knock> {
        let at = self.clock.now().civil;
        let knock = |mac| Knock { mac, from: SENDER.to_string(), from_here: false, at };
        self.world().take_woken_macs().into_iter().map(knock).collect()
    }

    /// The API addresses: every host has its own.
    pub fn endpoints(&self) -> Endpoints {
        let world = self.world();
        let endpoint = |host: &spot_sim::power::Host| {
            let endpoint = Endpoint { node: host.node.clone(), has_url: true, fixed: true };
            (host.name.clone(), endpoint)
        };
        let hosts: BTreeMap<HostName, Endpoint> = world.hosts().map(endpoint).collect();
        let prefer = hosts.keys().next().cloned().into_iter().collect();
        let token = world.first_token().expect("a world has a token").0.to_owned();
        Endpoints { hosts, prefer, token }
    }

    /// Access to the simulated cluster that the hooks do not observe.
    pub fn transport(&self) -> MemoryTransport<LeapClock> {
        MemoryTransport::new(self.world.clone(), self.clock.clone())
    }

    pub fn waker(&self) -> MemoryWaker {
        MemoryWaker::new(self.world.clone())
    }

    fn backend<K: Hooks>(&self, hooks: &Rc<K>) -> ObservedSite<K> {
        let transport = ObservedTransport { below: self.transport(), hooks: hooks.clone() };
        let live = PveBackend::new(transport, self.waker(), self.clock.clone(), self.endpoints());
        let live = live.standalone(self.world().is_standalone());
        ObservedSite {
            live: with_machines(live, &self.world),
            hooks: hooks.clone(),
            world: self.world.clone(),
            host_hooks: self.host_hooks.clone(),
            booted: self.booted.get(),
        }
    }
}

/// The service's access to the simulated cluster, observed by the hooks.
struct ObservedSite<K> {
    live: WithMachines<PveBackend, MemoryLink>,
    hooks: Rc<K>,
    world: SharedWorld,
    host_hooks: Rc<RefCell<PlayedHooks>>,
    booted: Option<Duration>,
}

impl<K: Hooks> Backend for ObservedSite<K> {
    fn now(&self) -> Moment {
        self.live.now()
    }

    fn booted(&self) -> Option<Timestamp> {
        let now = self.now();
        self.booted.map(|booted| now.civil - now.monotonic + booted)
    }

    async fn wait_until(&self, at: Moment) {
        self.live.wait_until(at).await;
    }

    fn name_nodes(&mut self, nodes: &BTreeMap<HostName, String>) {
        self.live.name_nodes(nodes);
    }

    async fn observe(&mut self, questions: &[Question]) -> Observation {
        let mut ends = Vec::new();
        let mut others = Vec::new();
        for question in questions {
            let Question::Hook(run) = question else {
                others.push(question.clone());
                continue;
            };
            let now = self.live.now();
            let mut world = self.world.lock().expect("nothing is played on after a panic");
            let end = self.host_hooks.borrow_mut().end_of(run, now, &mut world);
            ends.extend(end.map(|end| (question.clone(), end)));
        }
        let mut seen = self.live.observe(&others).await;
        for (question, end) in ends {
            seen.answers.insert(question, end);
        }
        seen
    }

    async fn perform(&self, request: &Request) -> RequestResult {
        self.hooks.asks(request, self.live.perform(request)).await
    }
}

struct ObservedTransport<K> {
    below: MemoryTransport<LeapClock>,
    hooks: Rc<K>,
}

impl<K> Clone for ObservedTransport<K> {
    fn clone(&self) -> ObservedTransport<K> {
        ObservedTransport { below: self.below.clone(), hooks: self.hooks.clone() }
    }
}

impl<K: Hooks> Transport for ObservedTransport<K> {
    fn accepts_renewal(&self, host: &HostName, issuer: CertificateIssuer) -> bool {
        self.below.accepts_renewal(host, issuer)
    }

    async fn send(&self, call: Call) -> Result<Reply, TransportError> {
        self.hooks.sends(&call);
        self.below.send(call).await
    }
}
