//! Plays the events of a [`Scenario`]: the simulated cluster in memory, the real client and
//! service, and a clock that leaps from one deadline to the next.
//!
//! The [`Hooks`] observe the run: they receive every call, request and turn, and can stop the
//! service in the middle of a turn, as a crash would.

mod observed;
mod pacing;

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, Ipv4Addr};
use std::rc::Rc;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use jiff::Timestamp;
use spot_backend::{Backend, Call, Clock};
use spot_messages::ReasonCode;
use spot_model::door::Caller;
use spot_model::request::{Request, RequestResult};
use spot_model::{Here, HostName, Knock, Mode, SignalReading, SignalValues};
use spot_planner::ledger::{Entry, Ledger};
use spot_planner::plan::{SHORTEST_VOTE_TURN, may_end_early};
use spot_planner::status::Status;
use spot_policy::Policy;
use spot_pve::{Endpoint, Endpoints};
use spot_service::journal::{Journal, JournalStore};
use spot_service::{
    Command, CommandReply, Inbox, PolicyUpdate, Service, ServiceSettings, Signals, Submission,
    TurnReport,
};
use spot_sim::{LeapClock, MemoryTransport, MemoryWaker, SharedWorld, World};
use tokio::sync::oneshot;

use super::host_hooks::PlayedHooks;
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
    /// One request at that door from a certain client.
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
    /// Any other change to the simulation.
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
    fn before_call(&self, _call: &Call) {}

    /// Called for each request; `asked` sends it and returns the answer.
    fn on_request(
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
    fn reactions(&self, _simulation: &Simulation) -> Vec<ScenarioEvent> {
        Vec::new()
    }

    /// When [`Hooks::reactions`] must be called again at the latest.
    fn next_reaction(&self) -> Duration {
        Duration::MAX
    }

    /// Called with each event that affects the service.
    fn on_event(&self, _simulation: &Simulation, _event: &ScenarioEvent) {}

    /// Called before each turn, with the requests that it will handle.
    fn before_turn(&self, _simulation: &Simulation, _submissions: &[Submission]) {}

    /// Called with the answer to each request.
    fn on_reply(
        &self,
        _simulation: &Simulation,
        _by: &str,
        _command: &Command,
        _reply: &CommandReply,
    ) {
    }

    /// Called after each turn. Returns when the run ends, which is `lasts` by default.
    fn after_turn(
        &self,
        _simulation: &Simulation,
        _turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        lasts
    }
}

/// A completed turn, as [`Hooks::after_turn`] gets it.
pub struct CompletedTurn<'t> {
    /// When the turn began.
    pub at: Duration,
    pub report: &'t TurnReport,
    pub store: &'t JournalStore,
    /// Whether further events follow.
    pub more_to_come: bool,
    /// Whether the turn changed nothing, and left nothing in progress.
    pub is_idle: bool,
    /// Whether the turn is idle, and did not come early for an answer or for work in progress.
    pub is_quiet: bool,
}

/// Runs the future on this thread, with no other task beside it.
pub fn block_on_local<T>(future: impl Future<Output = T>) -> T {
    let runtime = tokio::runtime::Builder::new_current_thread().build().expect("a runtime");
    tokio::task::LocalSet::new().block_on(&runtime, future)
}

/// Plays `scenario` to the end.
pub async fn play<K: Hooks>(scenario: Scenario, hooks: &Rc<K>) -> Simulation {
    let Scenario {
        name,
        world,
        initial_entries,
        policy,
        mode,
        here,
        doors,
        signals,
        lasts,
        mut events,
        truth,
        ..
    } = scenario;

    let initial_entries = [initial_entries, cards_behind(&doors, &world)].concat();
    let simulation = Simulation::new(world, truth);
    let settings = ServiceSettings { cluster: "home".into(), mode, here, price: None };
    events.reverse();
    let mut run = ScenarioRun {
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
        last_activity: Duration::ZERO,
        changes: 0,
        use_watch: UseWatch::default(),
    };

    simulation.world().has_news();
    let mut store = hooks.journal(None);
    store.record(simulation.clock.now(), &initial_entries).expect("the journal takes what stands");

    while let Some(restart) = run.run_service(&simulation, hooks, store).await {
        drop(simulation.clock.sleep_until(restart.at, simulation.clock.working()).await);
        store = hooks.journal(Some(restart.store));
    }
    simulation
}

/// Journal entries as if `spot` had already read the network cards of the guests that have a door
/// at their own address.
fn cards_behind(doors: &BTreeMap<String, spot_model::Door>, world: &World) -> Vec<Entry> {
    doors
        .values()
        .filter(|door| door.own_address.is_some())
        .filter_map(spot_model::Door::guest)
        .map(|guest| {
            let macs = world.mac_of(guest).into_iter().collect();
            Entry::GuestCards { guest, macs, addresses: BTreeMap::new(), answered: BTreeMap::new() }
        })
        .collect()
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
    /// The last valid policy.
    in_force: Option<Box<Policy>>,
    /// The start of each window that was open in the last turn, with its host. The windows of
    /// guest rules have no host.
    open: BTreeSet<(Option<HostName>, Timestamp)>,
    /// What lay ahead in the last turn: the beginnings and ends of leases and pauses, and the
    /// moments of `trusted_from`.
    edges: Vec<Timestamp>,
    lasts: Duration,
    /// In reverse order: the next event is the last item.
    events: Vec<(Duration, ScenarioEvent)>,
    /// When something last happened, and the simulated cluster's event counter at that time.
    last_activity: Duration,
    changes: u64,
    use_watch: UseWatch,
}

/// The future moments at which a reason that may end at any time will have lasted long enough for
/// the planner to rely on the vote of its host.
fn trusted_from(status: &Status) -> impl Iterator<Item = Timestamp> {
    status
        .hosts
        .iter()
        .flat_map(|host| &host.reasons)
        .filter(|reason| may_end_early(&reason.code))
        .filter_map(|reason| Some(reason.since? + SHORTEST_VOTE_TURN))
        .filter(|at| status.at < *at)
}

/// Whether a turn shows a cause that the simulated cluster cannot see, for which a host may be
/// woken or powered off again.
fn explains_circles(report: &TurnReport) -> bool {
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

    let hosts = &report.status().hosts;
    hosts.iter().flat_map(|host| &host.reasons).any(|reason| reason.code == ReasonCode::Ahead)
        || hosts.iter().any(|host| host.testing_wake)
        || report.entries.iter().any(|stored| is_cause(&stored.entry))
}

/// A request that waits for its answer.
struct PendingCommand {
    by: String,
    command: Command,
    answer: oneshot::Receiver<CommandReply>,
}

/// Shows the hooks the replies that have arrived, and keeps the commands that still wait for one.
fn deliver_replies(simulation: &Simulation, hooks: &impl Hooks, waiting: &mut Vec<PendingCommand>) {
    waiting.retain_mut(|pending| match pending.answer.try_recv() {
        Ok(reply) => {
            hooks.on_reply(simulation, &pending.by, &pending.command, &reply);
            false
        }
        Err(oneshot::error::TryRecvError::Empty) => true,
        Err(oneshot::error::TryRecvError::Closed) => false,
    });
}

/// The next start of a service that was stopped.
struct Restart {
    at: Duration,
    /// The journal that the stopped service has left.
    store: JournalStore,
}

impl ScenarioRun {
    /// Runs the service until it stops. Returns `None` at the end of the run.
    async fn run_service<K: Hooks>(
        &mut self,
        simulation: &Simulation,
        hooks: &Rc<K>,
        store: JournalStore,
    ) -> Option<Restart> {
        let mut service = Service::<Box<dyn Backend>>::new(
            Box::new(simulation.backend(hooks)),
            store,
            self.settings.clone(),
        );
        service.set_doors(&self.doors);
        self.use_watch.service_starts();
        let readings = service.signals();
        readings.register(self.signals.keys());

        let mut inbox = Inbox { policy: Some(self.policy.clone()), ..Inbox::default() };
        let mut waiting: Vec<PendingCommand> = Vec::new();
        // Packets sent while the service was down are lost.
        drop(simulation.world().take_woken_macs());

        let hours = usize::try_from(self.lasts.as_secs() / 3600 + 1).expect("some hours");
        let mut was_unhurried = false;
        for _ in 0..hours * TURNS_AN_HOUR_AT_MOST {
            let at = simulation.clock.now().monotonic;
            let ledger = service.store().ledger();
            if let Some(lasting) =
                self.apply_due_events(simulation, &**hooks, ledger, &mut inbox, &mut waiting)
            {
                let alive = service.now().civil;
                let mut store = service.into_parts().1;
                // The skipped quiet turns would have recorded that the service was alive.
                store.heartbeat(alive).expect("memory can be written");
                return Some(Restart { at: at + lasting, store });
            }

            self.prepare_turn(simulation, service.store().ledger(), &readings, &mut inbox);
            hooks.before_turn(simulation, &inbox.commands);
            let report = tokio::select! {
                biased;
                () = hooks.stops() => None,
                report = service.turn(std::mem::take(&mut inbox)) => Some(report),
            };
            let Some(report) = report else {
                let at = simulation.clock.now().monotonic + STARTED_AGAIN_AFTER;
                return Some(Restart { at, store: service.into_parts().1 });
            };

            self.inform_safety_rules(simulation, &report);
            deliver_replies(simulation, &**hooks, &mut waiting);

            let more_to_come = !self.events.is_empty();
            let is_unhurried = report.revisit.monotonic >= simulation.clock.now().monotonic + QUIET;
            let is_idle = is_unhurried && report.entries.is_empty();
            let is_quiet = was_unhurried && is_idle;
            was_unhurried = is_unhurried;
            let store = service.store();
            let turn =
                CompletedTurn { at, report: &report, store, more_to_come, is_idle, is_quiet };
            self.lasts = hooks.after_turn(simulation, &turn, self.lasts);
            if at >= self.lasts {
                return None;
            }

            self.wait_after_turn(simulation, service.backend(), &report, &**hooks).await;
        }
        panic!("{} goes round in a circle", self.name);
    }

    /// Carries out the events whose time has come. If one of them kills the service, returns for
    /// how long, and leaves the later events for its next start.
    fn apply_due_events(
        &mut self,
        simulation: &Simulation,
        hooks: &impl Hooks,
        ledger: &Ledger,
        inbox: &mut Inbox,
        waiting: &mut Vec<PendingCommand>,
    ) -> Option<Duration> {
        let now = simulation.clock.now();
        let at = now.monotonic;
        // Both calls remember what they saw, so neither may be skipped.
        let mut has_news = self.windows_change(now.civil);
        has_news |= self.edge_passes(ledger, now.civil);

        self.events.extend(hooks.reactions(simulation).into_iter().rev().map(|event| (at, event)));
        let mut down_for = None;
        while let Some((_, event)) = self.events.pop_if(|(after, _)| *after <= at) {
            hooks.on_event(simulation, &event);
            match event {
                ScenarioEvent::Command { ask, by, confirmed } => {
                    let (reply_to, answer) = oneshot::channel();
                    waiting.push(PendingCommand { by: by.clone(), command: ask.clone(), answer });
                    let reply_to = Some(reply_to);
                    inbox.commands.push(Submission { command: ask, by, confirmed, reply_to });
                }
                ScenarioEvent::Signal(name, value) => {
                    self.signals.insert(name, value);
                }
                ScenarioEvent::Visit(name) => {
                    let caller = self.doors.get(&name).map(|door| door.caller(SENDER));
                    match caller.filter(|caller| caller.port.is_some()) {
                        Some(at_own_address) => inbox.calls.push((name, at_own_address)),
                        None => {
                            inbox.visits.insert(name);
                        }
                    }
                }
                ScenarioEvent::Call(door, caller) => inbox.calls.push((door, caller)),
                ScenarioEvent::Mount(door, caller) => self.mounts.push((door, caller)),
                ScenarioEvent::Unmount(door, client) => {
                    self.mounts.retain(|(name, caller)| *name != door || caller.client != client);
                }
                ScenarioEvent::Policy(update) => {
                    self.policy = update.clone();
                    inbox.policy = Some(update);
                }
                ScenarioEvent::Down { lasting } => {
                    down_for = Some(lasting);
                    break;
                }
                ScenarioEvent::Custom(act) => act(simulation),
            }
            has_news = true;
        }

        // The simulated cluster cannot see commands, signals and windows, which justify requests.
        if has_news {
            simulation.world().has_news();
        }
        down_for
    }

    /// Gives the service the packets, calls and signal values for its next turn.
    fn prepare_turn(
        &mut self,
        simulation: &Simulation,
        ledger: &Ledger,
        readings: &Signals,
        inbox: &mut Inbox,
    ) {
        inbox.knocks = simulation.heard();
        inbox.calls.extend(self.mounts.iter().cloned());
        for (name, value) in &self.signals {
            let value = value.clone().ok_or_else(|| "the source does not answer".to_owned());
            readings.note(name, SignalReading { at: simulation.clock.now().civil, value });
        }

        if let Some(policy) = &self.in_force {
            self.use_watch.before_turn(policy, &simulation.world(), ledger, &self.signals);
        }
    }

    /// Passes on what the safety rules need to know of a turn, and the cluster cannot see itself.
    fn inform_safety_rules(&mut self, simulation: &Simulation, report: &TurnReport) {
        self.use_watch.after_turn(report, &mut simulation.world());
        self.edges.extend(trusted_from(report.status()));

        // The simulated cluster does not see the calls of a mounted share.
        let has_reconnected = report
            .entries
            .iter()
            .any(|stored| matches!(stored.entry, Entry::DoorCalled { reconnects: true, .. }));
        if has_reconnected {
            simulation.world().has_news();
        }
        if explains_circles(report) {
            simulation.world().explains_circles();
        }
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

        let of_hosts = policy.hosts().keys().flat_map(|host| {
            policy
                .scheduled(host, now, &[])
                .map(move |window| (Some(host.clone()), window.opening.opens))
        });
        let of_rules = policy
            .guest_rules()
            .iter()
            .filter_map(|rule| rule.window_at(now).0)
            .map(|window| (None, window.opens));
        let open = of_hosts.chain(of_rules).collect();
        std::mem::replace(&mut self.open, open) != self.open
    }

    /// Whether one of the `edges` has passed since the last turn.
    fn edge_passes(&mut self, ledger: &Ledger, now: Timestamp) -> bool {
        let edges = ledger.hosts.values().flat_map(|host| {
            let ends = host.leases.iter().filter_map(|lease| lease.until);
            let booked_off = host.off_bookings.iter().flat_map(|off| [off.from, off.until]);
            let beginnings = host.bookings.iter().map(|lease| lease.since);
            let pause_ends = host.pauses.iter().filter_map(|pause| pause.until);
            ends.chain(booked_off).chain(beginnings).chain(pause_ends)
        });

        let ahead = edges.filter(|edge| now < *edge).collect();
        std::mem::replace(&mut self.edges, ahead).iter().any(|edge| *edge <= now)
    }
}

impl Simulation {
    /// A simulation whose clock advances the cluster.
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
        self.world()
            .take_woken_macs()
            .into_iter()
            .map(|mac| Knock { mac, from: SENDER.to_string(), from_here: false, at })
            .collect()
    }

    /// The API addresses: every host has its own.
    pub fn endpoints(&self) -> Endpoints {
        let world = self.world();
        let hosts: BTreeMap<HostName, Endpoint> = world
            .hosts()
            .map(|host| {
                let endpoint = Endpoint { node: host.node.clone(), has_url: true, fixed: true };
                (host.name.clone(), endpoint)
            })
            .collect();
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
}
