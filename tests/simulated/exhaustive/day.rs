//! Plays a day in a small home from one decision point to the next.
//!
//! The simulated cluster is used directly as a backend: the real client gets every answer at once,
//! so the state consists only of the cluster and the ledger. At each point the service restarts
//! from its journal as after a crash. A [`State`] is therefore complete, and equal states have
//! equal futures.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use jiff::Timestamp;
use spot_backend::{Backend, Clock, WorkGuard};
use spot_model::operation::OperationEvent;
use spot_model::request::{Request, RequestResult};
use spot_model::{
    ClockState, Here, HostName, Mode, Moment, Observation, Question, SendErrors, WolTargets,
};
use spot_planner::ledger::{Entry, Ledger};
use spot_policy::Policy;
use spot_pve::{Endpoint, Endpoints, PveBackend};
use spot_service::journal::StateRow;
use spot_service::journal::{Journal, StoredEntry};
use spot_service::{
    Command, Inbox, PolicyUpdate, Service, ServiceSettings, Submission, TurnReport,
};
use spot_sim::{MemoryTransport, MemoryWaker, SharedWorld, SimClock, World};
use spot_testkit::watch::{self, Watch};

/// After a turn without changes the next one comes this many times later than in real use: changes
/// are noticed too, only later.
const LAZINESS: u32 = 3;
/// How many quiet turns in a row count as settled.
const QUIET_TURNS: usize = 3;
/// The time limit to settle after the last point.
const CALM: Duration = Duration::from_secs(3 * 3600);

/// All state that the future depends on.
#[derive(Clone)]
pub struct State {
    pub world: World,
    pub ledger: Ledger,
    /// The running timers, as the service saves them beside its journal.
    pub timers: Option<serde_json::Value>,
    /// Since the start of the day.
    pub at: Duration,
}

/// The result of a run.
pub struct Lived {
    pub state: State,
    pub turns: usize,
    /// Turns in which a request was sent, a host came up, left or became ready, or the voters
    /// changed.
    pub decisive: Vec<Duration>,
    /// Broken safety rules, one sentence each.
    pub broken: Vec<String>,
}

/// A clock that is advanced by the test between turns, and every answer comes at once.
#[derive(Clone)]
struct Still {
    start: Timestamp,
    now: Rc<tokio::sync::watch::Sender<Duration>>,
}

impl Still {
    fn elapsed(&self) -> Duration {
        *self.now.borrow()
    }
}

#[spot_backend::async_trait(?Send)]
impl Clock for Still {
    fn now(&self) -> Moment {
        let monotonic = self.elapsed();
        Moment { civil: self.start + monotonic, monotonic }
    }

    fn working(&self) -> WorkGuard {
        WorkGuard::untracked()
    }

    async fn sleep_until(&self, at: Duration, working: WorkGuard) -> WorkGuard {
        let reached = self.now.subscribe().wait_for(|now| *now >= at).await.is_ok();
        assert!(reached, "the clock is there as long as those who wait for it");
        working
    }

    fn state(&self) -> ClockState {
        ClockState::Synchronised
    }
}

impl SimClock for Still {
    async fn pass_until(&self, _at: Duration) {}
}

/// The service's access to the simulated cluster, with checks.
struct Door {
    live: PveBackend,
    watch: Rc<Watch>,
    left: Rc<RefCell<Vec<Request>>>,
}

#[spot_backend::async_trait(?Send)]
impl Backend for Door {
    fn now(&self) -> Moment {
        self.live.now()
    }

    async fn wait_until(&self, _at: Moment) {}

    fn name_nodes(&mut self, nodes: &BTreeMap<HostName, String>) {
        self.live.name_nodes(nodes);
    }

    fn check_senders(&self, targets: &WolTargets) -> SendErrors {
        self.live.check_senders(targets)
    }

    async fn observe(&mut self, questions: &[Question]) -> Observation {
        self.live.observe(questions).await
    }

    async fn perform(&self, request: &Request) -> RequestResult {
        self.watch.spares_the_frozen(request);
        self.left.borrow_mut().push(request.clone());
        self.live.perform(request).await
    }
}

/// A day in the home: its policy, and how it is played.
pub struct Day {
    pub policy: Policy,
}

impl Day {
    /// Runs from `state` until `until`, with a command at the start.
    pub fn live(&self, state: State, command: Option<&Command>, until: Duration) -> Lived {
        self.lived(state, command, until, false)
    }

    /// Runs from `state` until the home has settled, or until the time limit.
    pub fn calm(&self, state: State) -> Lived {
        let end = state.at + CALM;
        self.lived(state, None, end, true)
    }

    /// `to_rest`: the run ends as soon as the home has settled, which it must.
    fn lived(
        &self,
        state: State,
        command: Option<&Command>,
        end: Duration,
        to_rest: bool,
    ) -> Lived {
        let State { world, ledger, timers, at } = state;
        let clock =
            Still { start: world.start(), now: Rc::new(tokio::sync::watch::Sender::new(at)) };
        let shared: SharedWorld = Arc::new(Mutex::new(world));
        let runtime = tokio::runtime::Builder::new_current_thread().build().expect("a runtime");
        let tasks = tokio::task::LocalSet::new();
        let mut life = Life::new(&shared, &clock);

        let store = tasks.block_on(&runtime, async {
            let mut service = self.service(&shared, &clock, &life, ledger, timers);
            let policy = Box::new(self.policy.clone());
            let update = PolicyUpdate::Valid { policy, commit: "the day's".into() };
            let mut inbox = Inbox { policy: Some(update), ..Inbox::default() };

            // The command is sent after a first observation.
            let mut command = command.cloned();
            loop {
                let report = service.turn(std::mem::take(&mut inbox)).await;
                life.turned(&report);
                if let Some(command) = command.take() {
                    life.watch.asked(&command);
                    let by = "anna".to_owned();
                    inbox.commands.push(Submission {
                        command,
                        by,
                        confirmed: true,
                        reply_to: None,
                    });
                    continue;
                }

                let rests =
                    to_rest && life.quiet >= QUIET_TURNS && watch::is_idle(&report.published);
                if !life.broken.is_empty() || rests || clock.elapsed() >= end {
                    if to_rest && life.broken.is_empty() {
                        life.has_settled(&report);
                    }
                    return service.into_parts().1;
                }
                life.wait(&report, end);
            }
        });

        drop(tasks);
        let Life { turns, decisive, broken, .. } = life;
        let world = Arc::into_inner(shared)
            .expect("no other reference is left")
            .into_inner()
            .expect("not poisoned");
        let ledger = store.ledger().clone();
        let timers = store.journal().state(StateRow::Timers);
        let state = State { world, ledger, timers, at: clock.elapsed() };
        Lived { state, turns, decisive, broken }
    }

    fn service(
        &self,
        world: &SharedWorld,
        clock: &Still,
        life: &Life,
        ledger: Ledger,
        timers: Option<serde_json::Value>,
    ) -> Service<Door> {
        let mut store =
            Journal::in_memory_after(ledger, "home", "test").expect("a journal in memory");
        if let Some(timers) = timers {
            store.save_state(StateRow::Timers, &timers).expect("memory can be written");
        }

        let settings = ServiceSettings {
            cluster: "home".into(),
            mode: Mode::Act,
            here: Here::Outside,
            price: None,
        };

        let standalone = world.lock().expect("not poisoned").is_standalone();
        let endpoints = {
            let world = world.lock().expect("not poisoned");
            let endpoint = |host: &spot_sim::power::Host| {
                let endpoint = Endpoint { node: host.node.clone(), has_url: true, fixed: true };
                (host.name.clone(), endpoint)
            };
            Endpoints {
                hosts: world.hosts().map(endpoint).collect(),
                prefer: vec!["host1".into()],
                token: world.first_token().expect("a token").0.to_owned(),
            }
        };

        let transport = MemoryTransport::new(world.clone(), clock.clone());
        let waker = MemoryWaker::new(world.clone());
        let live =
            PveBackend::new(transport, waker, clock.clone(), endpoints).standalone(standalone);
        let door = Door { live, watch: life.watch.clone(), left: life.left.clone() };
        Service::new(door, store, settings)
    }
}

/// The checks during one run.
struct Life {
    world: std::sync::Weak<Mutex<World>>,
    clock: Still,
    watch: Rc<Watch>,
    left: Rc<RefCell<Vec<Request>>>,
    turns: usize,
    /// The number of quiet turns in a row.
    quiet: usize,
    /// The last changes.
    stirred: Vec<String>,
    decisive: Vec<Duration>,
    broken: Vec<String>,
}

impl Life {
    fn new(world: &SharedWorld, clock: &Still) -> Life {
        Life {
            world: Arc::downgrade(world),
            clock: clock.clone(),
            // Without a journal file, the order of intents and requests cannot be checked; storms
            // do that.
            watch: Rc::new(Watch::new("".as_ref())),
            left: Rc::default(),
            turns: 0,
            quiet: 0,
            stirred: Vec::new(),
            decisive: Vec::new(),
            broken: Vec::new(),
        }
    }

    fn turned(&mut self, report: &TurnReport) {
        self.turns += 1;

        let left = std::mem::take(&mut *self.left.borrow_mut());
        let meant = |request: &Request| {
            report.entries.iter().any(|stored| match &stored.entry {
                Entry::Progress {
                    event: OperationEvent::Intended { request: meant, .. }, ..
                } => meant == request,
                _ => false,
            })
        };
        for request in left.iter().filter(|request| !meant(request)) {
            self.broken.push(format!("{request} left without an intent"));
        }

        self.watch.turned(&report.published);
        self.broken.extend(
            self.watch.found().into_iter().map(|(promise, what)| format!("{promise}: {what}")),
        );

        let world = self.world.upgrade().expect("the world is there");
        let tally = world.lock().expect("not poisoned").tally();
        self.broken.extend(tally.promises_broken);
        if tally.guests_lost > 0 {
            self.broken.push(format!("{} guests were lost", tally.guests_lost));
        }

        let decides = |stored: &StoredEntry| {
            matches!(
                stored.entry,
                Entry::HostJoined { .. }
                    | Entry::HostReady { .. }
                    | Entry::HostLeft { .. }
                    | Entry::VotersChosen { .. }
            )
        };
        if !left.is_empty() || report.entries.iter().any(decides) {
            self.decisive.push(self.clock.elapsed());
        }

        let changed = !left.is_empty() || !report.entries.is_empty();
        self.quiet = if changed { 0 } else { self.quiet + 1 };
        if changed {
            self.stirred = report.entries.iter().map(|stored| stored.entry.to_string()).collect();
        }
    }

    /// Advances the time to the next turn.
    fn wait(&self, report: &TurnReport, end: Duration) {
        let now = self.clock.elapsed();
        let soon = report.revisit.monotonic.saturating_sub(now);
        let patience = if self.quiet > 0 { soon * LAZINESS } else { soon };
        let edge = report
            .published
            .plan
            .revisit_at
            .map(|at| at.duration_since(self.clock.now().civil))
            .and_then(|left| Duration::try_from(left).ok())
            .unwrap_or(patience);
        let next = (now + patience.min(edge.max(soon))).min(end);

        self.clock.now.send_replace(next);
        let world = self.world.upgrade().expect("the world is there");
        let mut world = world.lock().expect("not poisoned");
        world.advance_to(self.clock.start + next);
    }

    /// Whether nothing changes any more, and everything wanted is done, or blocked with a reason.
    fn has_settled(&mut self, report: &TurnReport) {
        if self.quiet < QUIET_TURNS {
            self.broken.push(format!("it never comes to rest: {}", self.stirred.join("; ")));
        }
        let status = report.status();
        self.broken.extend(watch::left_undone(status, &[]));
        self.broken.extend(watch::never_ended(status, &[]));
    }
}
