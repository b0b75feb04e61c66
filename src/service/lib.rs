//! The service runs one turn after another. Each turn takes the inbox, observes the cluster,
//! detects changes, plans, runs the safety check, sends requests and publishes the status.
//!
//! A turn does not depend on *what changed*. It looks at everything and plans afresh, so a missed
//! message needs no code of its own, and a restart only takes over the running timers. Commands
//! enter only here, and each becomes a journal entry before it has any effect.
//!
//! While the journal cannot be written, nothing is requested: `spot` reports that, keeps observing
//! and tries again. Only a plug that it has switched off is switched on all the same.
//!
//! The service must not use PVE, sockets or the system clock directly. It is generic over
//! [`Backend`], which also provides the time, so that it runs unchanged against a simulated
//! cluster.

pub mod alerts;
mod block_log;
mod bounds;
mod commands;
mod dead_jobs;
mod debug_log;
mod door_addresses;
mod door_callers;
mod doors;
mod energy;
mod entry_log;
mod execute;
mod history;
mod hooks;
mod inbox;
mod intake;
pub mod journal;
mod link_key;
mod on_causes;
pub mod outbox;
mod pace;
mod plugs;
mod policies;
mod power_off_watch;
pub mod problems;
mod reboot_check;
mod reload;
mod restart;
mod return_check;
mod run_loop;
mod senders;
mod signals;
mod sleep_forecasts;
mod spans;
mod storage_watch;
mod task_faults;
mod timekeeping;
mod turn;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

pub use bounds::bounds;
pub use door_addresses::{ArpProxyOrders, ArpProxyReports};
pub use doors::DoorVisits;
pub use history::{
    HistoryRequest, HistorySearch, SearchResults, action_rows, backup_took, entry_view, events,
    history, is_failure, search, timeline,
};
pub use inbox::{Command, CommandReply, GuestRef, Inbox, JobStep, PolicyUpdate, Submission};
use jiff::Timestamp;
pub use link_key::LinkKey;
pub use reload::{Reload, ReloadSender};
pub use run_loop::{InboxReceivers, hangups, terminated};
pub use signals::Signals;
use spot_backend::Backend;
use spot_backend::revision::Reachability;
use spot_model::{Door, GuestActivity, Here, HostName, Mac, Mode, Moment, Observation, Question};
use spot_planner::detect::Interruptions;
pub use spot_planner::facts::doors::knock::KnockTarget;
use spot_planner::facts::input::foreign_backups::ForeignBackups;
use spot_planner::ledger::Ledger;
use spot_planner::plan::{Plan, PreviousTurn};
use spot_planner::status::{
    Counters, EntryView, OffPeriods, PlanView, PolicyView, Price, Published, ServiceState,
    ServiceTrouble, Status, stopped_guests, templates,
};
use spot_policy::Policy;
pub use task_faults::TaskFaults;
use tokio::sync::{broadcast, oneshot, watch};

use crate::journal::{JournalStore, StoredEntry};

/// Subscribers that fall this far behind miss entries (the history has them).
const SUBSCRIBER_BACKLOG: usize = 1_024;

/// Settings from `spot.yaml`.
#[derive(Clone, Debug)]
pub struct ServiceSettings {
    /// The cluster's name, part of every entry and document.
    pub cluster: String,
    pub mode: Mode,
    pub here: Here,
    /// The price of a kilowatt-hour.
    pub price: Option<Price>,
}

/// What a turn journaled, published and requested.
#[derive(Clone, Debug)]
pub struct TurnReport {
    /// The entries journaled in this turn, in order.
    pub entries: Vec<StoredEntry>,
    pub published: Arc<Published>,
    /// The number of requests sent.
    pub requests_sent: usize,
    /// When the next turn is due at the latest.
    pub revisit: Moment,
}

impl TurnReport {
    pub fn status(&self) -> &Status {
        &self.published.status
    }
}

struct ActivePolicy {
    policy: Arc<Policy>,
    commit: String,
    since: Moment,
}

/// How often the source of policies has been reached, and when it was last reached.
#[derive(Default)]
struct SourceContacts {
    count: u64,
    last: Option<Timestamp>,
    /// Whether it has sent a policy or a refusal.
    has_sent_update: bool,
}

/// The service: a backend, the journal, a policy, and the state that one turn passes to the next.
pub struct Service<S: Backend> {
    backend: timekeeping::AdjustedTime<S>,
    store: JournalStore,
    settings: ServiceSettings,
    policy: Option<ActivePolicy>,
    /// Policy updates that could not be journaled yet, the oldest first.
    policy_updates: VecDeque<PolicyUpdate>,
    /// The state of the source of policies, if it can be unreachable.
    source: Option<watch::Receiver<Reachability>>,
    source_contacts: SourceContacts,
    previous_turn: PreviousTurn,
    restart: restart::RestartState,
    /// Doors of `spot.yaml`, by the holders of their leases.
    doors: BTreeMap<String, Door>,
    door_addresses: door_addresses::DoorAddresses,
    activity: GuestActivity,
    interruptions: Interruptions,
    signals: Signals,
    /// What the last plan and safety check still need to know; the next observation reads it.
    questions: BTreeSet<Question>,
    /// The last observation, by which commands are judged.
    last_observation: Option<Observation>,
    time: timekeeping::Timekeeping,
    power_off_watch: power_off_watch::PowerOffWatch,
    /// Since when no wake-up packet can be sent to each of these hosts.
    unsendable_since: BTreeMap<HostName, Timestamp>,
    plugs: plugs::CutPlugs,
    energy: energy::EnergyCounter,
    on_causes: on_causes::OnCauses,
    sleep_forecasts: sleep_forecasts::SleepForecasts,
    commands: commands::ProgressTracker,
    never_off_together: Option<turn::NeverOffTogether>,
    /// Replies sent only after this turn is published, so that the status read next already
    /// contains the command's effect and no outdated block.
    pending_replies: Vec<(oneshot::Sender<CommandReply>, CommandReply)>,
    /// The jobs that had a lease when the service started, and have not called since.
    silent_jobs: BTreeSet<String>,
    /// For the log: maps the number of each entry that a command has made in this turn to the
    /// number of that command's first entry.
    command_of_entry: BTreeMap<u64, u64>,
    /// The addresses that magic packets are listened for.
    watched_macs: watch::Sender<BTreeMap<Mac, KnockTarget>>,
    /// Why magic packets cannot be received, if so.
    listen_error: watch::Sender<Option<String>>,
    reloads: reload::ReloadQueue<S>,
    task_faults: TaskFaults,
    no_channel: bool,
    problems: problems::ProblemList,
    storage_watch: storage_watch::StorageWatch,
    /// Whether the start of this service has been journaled.
    started: bool,
    trouble: Option<ServiceTrouble>,
    /// Set once the service has been asked to stop. Nothing new is requested then.
    halting: Arc<AtomicBool>,
    tally: Counters,
    published: watch::Sender<Arc<Published>>,
    entries: broadcast::Sender<EntryView>,
}

impl<S: Backend> Service<S> {
    /// Nothing is observed or requested before the first turn.
    pub fn new(backend: S, store: JournalStore, settings: ServiceSettings) -> Service<S> {
        let mut backend = timekeeping::AdjustedTime::new(backend);
        let time =
            timekeeping::Timekeeping::resume(restart::saved_clock(&store), &store, &mut backend);
        let signals = Signals::default();
        signals.set_clock_offset(backend.offset());

        let service_state = ServiceState {
            price: settings.price.clone(),
            ..ServiceState::new(&settings.cluster, settings.mode, settings.here.clone())
        };
        let published = Published::unplanned(service_state.blank_status(backend.now()));
        let problems = problems::ProblemList::resumed(
            store.journal(),
            store.last_alive(),
            backend.now().civil,
        );

        let storage_watch = storage_watch::StorageWatch::resumed(store.journal());

        Service {
            backend,
            store,
            settings,
            policy: None,
            policy_updates: VecDeque::new(),
            source: None,
            source_contacts: SourceContacts::default(),
            previous_turn: PreviousTurn::default(),
            restart: restart::RestartState::default(),
            doors: BTreeMap::new(),
            door_addresses: door_addresses::DoorAddresses::default(),
            activity: GuestActivity::default(),
            interruptions: Interruptions::default(),
            signals,
            questions: BTreeSet::new(),
            last_observation: None,
            time,
            power_off_watch: power_off_watch::PowerOffWatch::default(),
            unsendable_since: BTreeMap::new(),
            plugs: plugs::CutPlugs::default(),
            energy: energy::EnergyCounter::default(),
            on_causes: on_causes::OnCauses::default(),
            sleep_forecasts: sleep_forecasts::SleepForecasts::default(),
            commands: commands::ProgressTracker::default(),
            never_off_together: None,
            pending_replies: Vec::new(),
            command_of_entry: BTreeMap::new(),
            watched_macs: watch::Sender::default(),
            listen_error: watch::Sender::default(),
            reloads: reload::ReloadQueue::new(),
            task_faults: TaskFaults::default(),
            no_channel: false,
            problems,
            storage_watch,
            silent_jobs: BTreeSet::new(),
            started: false,
            trouble: None,
            halting: Arc::new(AtomicBool::new(false)),
            tally: Counters::default(),
            published: watch::Sender::new(Arc::new(published)),
            entries: broadcast::Sender::new(SUBSCRIBER_BACKLOG),
        }
    }

    /// Follows the state of the source of policies, and reports its changes.
    pub fn watch_policy_source(&mut self, reachability: watch::Receiver<Reachability>) {
        self.source = Some(reachability);
    }

    /// Takes the price of a kilowatt-hour from this signal.
    pub fn set_price_signal(&mut self, signal: Option<String>) {
        self.energy.price_signal = signal;
    }

    /// Has the status say that there is no notification channel. Only the real service calls this.
    pub fn set_no_channel(&mut self, no_channel: bool) {
        self.no_channel = no_channel;
    }

    /// The time that the service goes by, which is an estimate while the clock is in doubt.
    pub fn now(&self) -> Moment {
        self.backend.now()
    }

    pub fn backend(&self) -> &S {
        &self.backend
    }

    pub fn store(&self) -> &JournalStore {
        &self.store
    }

    /// The addresses that magic packets are listened for.
    pub fn watched_macs(&self) -> watch::Receiver<BTreeMap<Mac, KnockTarget>> {
        self.watched_macs.subscribe()
    }

    /// Where readings of signals are noted.
    pub fn signals(&self) -> Signals {
        self.signals.clone()
    }

    /// Where the listener reports that it cannot receive magic packets, and why.
    pub fn listen_error(&self) -> watch::Sender<Option<String>> {
        self.listen_error.clone()
    }

    /// Where the web UI and the doors report that they cannot listen.
    pub fn task_faults(&self) -> TaskFaults {
        self.task_faults.clone()
    }

    /// Subscribes to the state that is published after each turn.
    pub fn published(&self) -> watch::Receiver<Arc<Published>> {
        self.published.subscribe()
    }

    /// Every entry as it is journaled, for subscribers.
    pub fn entries(&self) -> broadcast::Sender<EntryView> {
        self.entries.clone()
    }

    /// Stops without cleaning up, as a crash would; returns the backend and the journal.
    pub fn into_parts(self) -> (S, JournalStore) {
        (self.backend.inner, self.store)
    }

    fn service_state(&self) -> ServiceState {
        ServiceState {
            cluster: self.settings.cluster.clone(),
            mode: self.settings.mode,
            here: self.settings.here.clone(),
            policy: self.policy_view(),
            price: self.energy.price(self.settings.price.as_ref()),
            trouble: self.trouble.clone(),
        }
    }

    fn policy_view(&self) -> PolicyView {
        let now = self.backend.now();
        let reached = self.source_contacts.last;
        let unreached = self.source.as_ref().and_then(|source| source.borrow().trouble.clone());
        let Some(in_force) = &self.policy else {
            // A refused policy is not shown here, because the service's trouble names it.
            return PolicyView { reached, unreached, ..PolicyView::default() };
        };

        let ledger = self.store.ledger();
        PolicyView {
            commit: Some(in_force.commit.clone()),
            age: Some(now.since(in_force.since).as_secs()),
            refused: self.refusal().cloned(),
            reached,
            unreached,
            ..PolicyView::remembered(ledger)
        }
    }

    /// The status after `plan`, and what the hours of the hosts are worked out from. A turn adds the
    /// rest before it publishes this.
    fn describe(&self, plan: &Plan, seen: &Observation, ledger: &Ledger, now: Moment) -> Published {
        let policy = self.policy.as_ref().map(|in_force| in_force.policy.clone());
        let status = Status::of(policy.as_deref(), seen, ledger, plan, &self.service_state());
        let backups = match policy.as_deref() {
            Some(policy) => ForeignBackups { policy, seen, ledger }.runs(now.civil),
            None => Vec::new(),
        };

        let outlook =
            policy.as_deref().map(|policy| plan.outlook(policy, seen, self.settings.mode));
        let outlook = outlook.unwrap_or_default();

        Published {
            plan: PlanView::of(plan, &status),
            stopped: stopped_guests(policy.as_deref(), seen, ledger, &status.guests),
            off_periods: OffPeriods::by_host(policy.as_deref(), ledger, status.at),
            status,
            policy,
            backups,
            templates: templates(seen),
            guest_refusals: Default::default(),
            tally: Counters::default(),
            links: ledger.links.clone(),
            outlook,
            upkeep: plan.reports.upkeep.iter().map(Into::into).collect(),
            wake_order: plan.reports.wake_order.clone(),
        }
    }

    fn publish(&mut self, seen: Observation, result: turn::TurnResult) -> TurnReport {
        let turn::TurnResult { plan, requests_sent, pace } = result;
        let now = self.backend.now();
        let ledger = self.store.ledger();
        let mut published = self.describe(&plan, &seen, ledger, now);
        published.guest_refusals = self.context(&seen, now).guest_refusals(&published);

        let Published { status, stopped, .. } = &mut published;
        status.energy = self.energy.view(ledger, self.settings.price.as_ref());
        status.no_channel = self.no_channel;
        self.watch_storages(&seen);
        self.list_problems(status, &plan, &seen, stopped);

        let entries = self.store.take_new_entries();
        published.status.commands = self.commands.update(&commands::TurnSnapshot {
            policy: published.policy.as_deref(),
            plan: &plan,
            ledger: self.store.ledger(),
            seen: &seen,
            hosts: &published.status.hosts,
            published: Some(&published),
            entries: &entries,
            now: now.civil,
        });
        self.questions.append(&mut self.commands.questions);

        for stored in &entries {
            self.tally.record(&stored.entry);
        }
        published.tally = self.tally.clone();

        if !entries.is_empty() {
            self.sleep_forecasts.forget_delays();
        }
        self.sleep_forecasts.add_to(&mut published);
        self.problems.update_events(&mut published.status, published.policy.as_deref());

        let published = Arc::new(published);
        self.log_and_broadcast(&entries);
        self.published.send_replace(published.clone());
        for (reply_to, reply) in self.pending_replies.drain(..) {
            // A client that has disconnected does not cancel its command.
            let _ = reply_to.send(reply);
        }

        self.last_observation = Some(seen);
        let revisit = now.plus(self.until_next(&plan, pace, now.civil));
        TurnReport { entries, published, requests_sent, revisit }
    }

    fn log_and_broadcast(&mut self, entries: &[StoredEntry]) {
        for stored in entries {
            let view = entry_view(stored);
            let span = spans::of_entry(&view, self.command_of_entry.remove(&stored.seq));
            entry_log::write(&stored.entry, &view.describe(), &span);
            // An error only means that there are no subscribers.
            let _ = self.entries.send(view);
        }
    }

    /// Keeps a reply until this turn is published, unless nobody waits for it.
    fn queue_reply(
        &mut self,
        reply_to: Option<oneshot::Sender<CommandReply>>,
        reply: CommandReply,
    ) {
        if let Some(reply_to) = reply_to {
            self.pending_replies.push((reply_to, reply));
        }
    }
}

#[cfg(test)]
mod tests;
