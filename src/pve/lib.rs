//! The live [`Backend`]: observes and controls a cluster through PVE's API, and wakes hosts by
//! magic packets.
//!
//! A read that fails is repeated once, a few seconds later, and only then counts as failed. So the
//! code that uses an answer needs no retry logic.
//!
//! Slow answers never hold up a turn. Polls and questions run as background jobs. Each job writes
//! its result to a cache, stamped with the time its request began. [`PveBackend::observe`] starts
//! the jobs, waits at most 5 s for the quick ones and copies the cache. A late result is a gap now
//! and part of a later observation. A report (6 to 11 s) always arrives that way.
//!
//! The basic poll asks *one* host, the first that answers, so it costs 3 or 4 requests whatever the
//! cluster's size. A host's own state (guests, quorum, readiness) is read at that host's own
//! address, because a PVE node that forwards a request applies a timeout and answers from caches.
//!
//! Jobs run on the caller's thread (`spawn_local`), so run a [`PveBackend`] inside a
//! `tokio::task::LocalSet`. On a simulated clock, the caller counts as working except while it
//! waits inside one of the backend's methods. The backend holds the [`WorkGuard`] for the caller.
//!
//! **Does not know:** policies, plans, the gate, the ledger.

mod absences;
mod base_storages;
mod bulk_actions;
pub mod client;
mod counted;
mod dated;
mod endpoints;
mod equipment;
pub mod evidence;
mod failed_commands;
mod firewall;
mod guest_config;
mod history;
mod interfaces;
mod logins;
mod mounts;
mod network_layout;
mod poll;
mod probe;
mod question_kinds;
mod questions;
mod read_limiter;
mod requests;
mod survey;
pub mod tasks;
pub mod tls;
mod token;
mod wait;
mod wake;
mod wake_cards;
pub mod wire;
mod zfs_scan;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::rc::Rc;
use std::time::Duration;

use absences::Absences;
use base_storages::BaseStorages;
use bulk_actions::BulkActions;
use client::Client;
pub use counted::{CallCounts, CountingTransport};
use dated::{DateRecorder, HostClocks};
pub use endpoints::{Endpoint, Endpoints};
pub use evidence::corosync_file;
pub use firewall::{Firewall, FirewallOwner, Ingress};
pub use interfaces::Nic;
pub use network_layout::{Bond, vlan_in_name};
use poll::{PollResult, QuorumSource};
pub use probe::{PresentedCertificate, presented_certificate};
use question_kinds::{is_quick, needs_cluster_poll, wakes_caller};
use questions::ApiJob;
use read_limiter::ReadLimiter;
use spot_backend::{Backend, Clock, Transport, Waker, WorkGuard};
use spot_model::request::{Migration, Request, RequestResult};
use spot_model::{
    Answer, Answers, CowArc, Gap, GuestKind, Guests, HostName, Moment, Neighbours, Observation,
    ObservedEquipment, Question, SendErrors, StampedAnswer, WolTargets,
};
pub use spot_net::{Fingerprint, Trust};
pub use survey::{
    HaOptions, ReplicationFailure, ReportFacts, Survey, SurveyedCluster, SurveyedJob, SurveyedNode,
    nics_behind,
};
use tasks::TaskList;
pub use tls::{Access, ApiAddress, Secret, TlsTransport};
pub use token::TokenState;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use wait::Wait;
pub use wire::WakeProperty;

/// How long one observation may take.
const OBSERVE_LIMIT: Duration = Duration::from_secs(5);
/// A poll that finished too late for its own turn may be used by a later one up to this age.
const MAX_UNSHOWN_POLL_AGE: Duration = Duration::from_secs(15);
/// A poll that an observation has already included is reused up to this age, unless a request was
/// sent in between. A turn that comes so soon has only waited for an answer.
const MAX_SHOWN_POLL_AGE: Duration = Duration::from_secs(1);
/// How often the state of a running task is read between turns: as often as PVE's own page does.
const TASK_POLL_INTERVAL: Duration = Duration::from_secs(1);
/// How often the status of Ceph is read while it is asked for.
const CEPH_STATUS_READ_EVERY: Duration = Duration::from_secs(60);
/// Older answers are dropped.
const MAX_ANSWER_AGE: Duration = Duration::from_secs(600);
/// Guest configurations seldom change. Keeping them for up to a day saves requests when `spot`
/// announces what it will do.
const MAX_GUEST_CONFIG_AGE: Duration = Duration::from_secs(24 * 3600);

/// A real cluster, or any other server that speaks PVE's API.
pub struct PveBackend {
    context: Rc<JobContext>,
    clock: Rc<dyn Clock>,
    /// The guard of the code that uses this backend; `None` only while that code is in a [`Wait`].
    caller_guard: RefCell<Option<WorkGuard>>,
    /// Aborted when the backend is dropped.
    jobs: RefCell<JoinSet<()>>,
}

/// State shared by the jobs.
struct JobContext {
    client: Client,
    waker: Rc<dyn Waker>,
    dates: HostClocks,
    clock: Rc<dyn Clock>,
    endpoints: RefCell<Rc<Endpoints>>,
    limiter: RefCell<ReadLimiter>,
    cache: RefCell<ResultCache>,
}

impl JobContext {
    /// How hosts are reached now; a policy may change their node names at any turn.
    fn endpoints(&self) -> Rc<Endpoints> {
        self.endpoints.borrow().clone()
    }

    /// The order in which hosts are asked for cluster-wide facts: preferred hosts first, and hosts
    /// that the last poll saw online before the others. Hosts to avoid come last, because no other
    /// may be left.
    fn hosts_to_ask(&self, now: Moment) -> Vec<HostName> {
        let cache = self.cache.borrow();
        let all = self.endpoints().in_order();
        let (last, mut first): (Vec<_>, Vec<_>) =
            all.into_iter().partition(|host| cache.is_asked_last(host, now));
        first.sort_by_key(|host| !cache.online.contains(host));
        first.into_iter().chain(last).collect()
    }

    /// The host to ask about `host` when a forwarded answer is good enough.
    fn entry_host(&self, host: &HostName) -> HostName {
        if self.endpoints().has_url(host) {
            return host.clone();
        }
        self.hosts_to_ask(self.clock.now()).into_iter().next().unwrap_or_else(|| host.clone())
    }
}

/// Results of the jobs.
#[derive(Default)]
struct ResultCache {
    answers: Answers,
    absences: Absences,
    /// Incremented when hosts are renamed; a job that started under older names is discarded.
    names_generation: u64,
    /// Questions with a running job.
    pending: BTreeSet<Question>,
    /// Pending questions that failed once and are being retried. No turn waits for them: the last
    /// answer remains valid until the retry ends.
    failed_once: BTreeSet<Question>,
    /// See [`Observation::unready_since`].
    unready_since: BTreeMap<HostName, jiff::Timestamp>,
    /// Questions answered since the last observation. They are not asked again until a caller has
    /// seen the answer.
    unshown: BTreeSet<Question>,
    /// Tasks that began recently or that the last observation found running. Their end wakes a
    /// waiting caller.
    watched: BTreeSet<Question>,
    /// A job for the basic poll is running.
    is_polling: bool,
    /// Refusals of the API token in the current poll, one sentence per host.
    token_refusals: Vec<String>,
    /// A host has refused the API token, and none has accepted it since.
    is_token_refused: bool,
    poll: Option<PollResult>,
    /// Notified when a job ends, if a caller waits. The job's guard is sent along, so that time
    /// cannot jump before the result is read.
    listener: Option<mpsc::UnboundedSender<WorkGuard>>,
    /// Hosts that did not answer the basic poll, each with the monotonic time of the next attempt.
    backoff_until: BTreeMap<HostName, Duration>,
    /// When the basic poll last checked the API of each member that it does not usually ask.
    api_checked: BTreeMap<HostName, Moment>,
    /// A member whose API failed the short check of the basic poll. It is then asked for its
    /// membership, with the usual time limit.
    doubtful_api: Option<HostName>,
    /// The host that last reported Ceph's status.
    ceph_entry: Option<HostName>,
    /// Since when nothing has answered at the address of a standalone host.
    silent_since: Option<Moment>,
    /// From the last poll that saw them: nodes listed in corosync.conf, and members online.
    listed: Option<BTreeSet<String>>,
    online: BTreeSet<HostName>,
    /// From the last poll that saw them: the guests, the shared storages, and the tasks.
    guests: CowArc<Guests>,
    shared: BTreeSet<String>,
    tasks: Option<TaskList>,
    /// A storage in that poll had a content type of PVE 9.3.
    has_volume_types: bool,
    bulk_actions: BulkActions,
    base_storages: BaseStorages,
    /// The number of jobs that are asking a host about a `stopall` task.
    stopall_checks: usize,
    /// The uptime in each node's last report to the cluster, and when that report was first seen.
    reports: BTreeMap<String, (u64, Moment)>,
    /// What the last readable report of each host showed. It is kept longer than its evidence.
    equipment: BTreeMap<HostName, ObservedEquipment>,
    logins: BTreeMap<HostName, spot_model::ObservedLogins>,
}

impl ResultCache {
    /// Whether `host` recently failed to answer.
    fn is_backing_off(&self, host: &HostName, monotonic: Duration) -> bool {
        self.backoff_until.get(host).is_some_and(|until| monotonic < *until)
    }

    /// A host that failed to answer is asked last, until its backoff is over and the other hosts
    /// see it online.
    fn is_asked_last(&self, host: &HostName, now: Moment) -> bool {
        if !self.backoff_until.contains_key(host) {
            return false;
        }
        self.is_backing_off(host, now.monotonic) || !self.online.contains(host)
    }

    /// Whether new answers are ready that a turn waits for. All of them must be in, because most
    /// decisions need every host's answer.
    fn has_new_answers(&self) -> bool {
        self.unshown.iter().any(wakes_caller)
            && !self
                .pending
                .iter()
                .any(|question| wakes_caller(question) && self.awaits_first_answer(question))
    }

    /// Drops the answers that are too old to be shown.
    fn forget_old_answers(&mut self, now: Moment) {
        let guests = self.guests.clone();
        let is_kept = |question: &Question, stamped: &StampedAnswer| {
            // The code that uses these answers checks their age itself.
            let never_expires = matches!(
                question,
                Question::Permissions
                    | Question::BackupJobs
                    | Question::BackupDefaults(_)
                    | Question::Storages
                    | Question::Addresses(_)
                    | Question::Contact(_)
                    | Question::HaStatus
                    | Question::CephLayout
                    | Question::QemuMachines(_)
                    | Question::Pools(_)
                    | Question::Certificates(_)
            );
            if never_expires {
                return true;
            }

            let max_age = match (question, &stamped.answer) {
                (Question::Guest(vmid), Ok(_)) if guests.contains_key(vmid) => MAX_GUEST_CONFIG_AGE,
                (_, Ok(_) | Err(_)) => MAX_ANSWER_AGE,
            };
            now.since(stamped.asked) <= max_age
        };

        // Checked first, because `retain` on shared answers copies them.
        if !self.answers.iter().all(|(question, stamped)| is_kept(question, stamped)) {
            self.answers.retain(|question, stamped| is_kept(question, stamped));
        }
    }

    /// Drops the errors that only say that a host was away which is back, so that their questions
    /// are asked again.
    fn forget_errors_of_absences(&mut self) {
        for question in self.absences.take_outdated() {
            if self.answers.get(&question).is_some_and(|stamped| stamped.answer.is_err()) {
                self.answers.remove(&question);
                self.unshown.remove(&question);
            }
        }
    }

    /// Whether the first answer to a question is still on its way.
    fn awaits_first_answer(&self, question: &Question) -> bool {
        self.pending.contains(question) && !self.failed_once.contains(question)
    }

    /// Stores the result of a job, unless hosts were renamed since the job began.
    fn store_answer(
        &mut self,
        question: &Question,
        mut found: StampedAnswer,
        names_generation: u64,
    ) {
        if self.names_generation == names_generation {
            if let Ok(answer) = &mut found.answer {
                self.base_storages.complete(answer, &mut self.answers);
            }
            self.unshown.insert(question.clone());
            self.answers.insert(question.clone(), found);
        }
    }

    /// Notifies a waiting caller that a job has ended.
    fn notify_caller(&self, working: WorkGuard) {
        if let Some(listener) = &self.listener {
            // If the listener is gone, the guard is dropped, as it should be.
            let _ = listener.send(working);
        }
    }
}

impl PveBackend {
    pub fn new(
        transport: impl Transport,
        waker: impl Waker,
        clock: impl Clock,
        endpoints: Endpoints,
    ) -> PveBackend {
        let waker: Rc<dyn Waker> = Rc::new(waker);
        let clock: Rc<dyn Clock> = Rc::new(clock);
        let transport = DateRecorder::new(transport, clock.clone());
        let context = JobContext {
            waker,
            dates: transport.dates(),
            client: Client::new(transport, endpoints.token.clone()),
            clock: clock.clone(),
            endpoints: RefCell::new(Rc::new(endpoints)),
            limiter: RefCell::default(),
            cache: RefCell::default(),
        };

        let caller_guard = RefCell::new(Some(clock.working()));
        PveBackend { context: Rc::new(context), clock, caller_guard, jobs: RefCell::default() }
    }

    /// With `standalone`, the one host with an address is in no cluster.
    #[must_use]
    pub fn standalone(self, standalone: bool) -> PveBackend {
        self.context.client.standalone.set(standalone);
        self
    }

    /// For a caller that never acts. If the token may not ask whether a VM can migrate, that is
    /// then judged by its configuration, which does not show everything.
    #[must_use]
    pub fn only_reading(self) -> PveBackend {
        self.context.client.only_reads.set(true);
        self
    }

    /// Starts a job for the basic poll, unless one is running or the last result is still fresh.
    fn start_poll(&mut self, quorum: QuorumSource) {
        {
            let mut cache = self.context.cache.borrow_mut();
            let now = self.clock.now();
            let is_fresh = |poll: &PollResult| {
                let max_age = if poll.shown { MAX_SHOWN_POLL_AGE } else { MAX_UNSHOWN_POLL_AGE };
                now.since(poll.began) < max_age
            };
            if cache.is_polling || cache.poll.as_ref().is_some_and(is_fresh) {
                return;
            }

            cache.is_polling = true;
            cache.poll = None;
            cache.token_refusals.clear();
        }

        let context = self.context.clone();
        let working = self.clock.working();
        // The time is read here and not when the job first runs. On a real clock, the job runs
        // after the questions of the same turn were stamped, and their answers would seem older
        // than the poll.
        let began = self.clock.now();
        let names_generation = context.cache.borrow().names_generation;

        self.jobs.get_mut().spawn_local(async move {
            let mut job = ApiJob::new(&context, working);
            let poll = poll::run(&mut job, began, quorum).await;
            let working = job.end();

            let mut cache = context.cache.borrow_mut();
            cache.is_polling = false;
            if cache.names_generation == names_generation {
                poll.remember(&mut cache, &context.endpoints(), context.clock.now());
                cache.poll = Some(poll);
            }
            cache.notify_caller(working);
        });
    }

    /// Starts a job for `question`, unless one is running or has a slow answer that no observation
    /// has shown yet.
    fn start_question(&mut self, question: &Question) {
        {
            let mut cache = self.context.cache.borrow_mut();
            let answered = !is_quick(question) && cache.unshown.contains(question);
            let is_recent = |known: &StampedAnswer| {
                self.clock.now().since(known.asked) < CEPH_STATUS_READ_EVERY
            };
            let is_too_soon = *question == Question::CephStatus
                && cache.answers.get(question).is_some_and(is_recent);
            if answered || is_too_soon || !cache.pending.insert(question.clone()) {
                return;
            }
        }

        let context = self.context.clone();
        let question = question.clone();
        let working = self.clock.working();
        let asked = self.clock.now();
        let names_generation = context.cache.borrow().names_generation;

        self.jobs.get_mut().spawn_local(async move {
            let mut job = ApiJob::new(&context, working);
            let mut found = StampedAnswer { asked, answer: job.answer(&question).await };
            if job.is_worth_retrying(&question, &found) {
                {
                    let mut cache = context.cache.borrow_mut();
                    cache.failed_once.insert(question.clone());
                    cache.notify_caller(context.clock.working());
                }
                found = job.retry(&question).await;
            }
            let unreached = job.take_unreached();
            let working = job.end();

            let watch_job = {
                let mut cache = context.cache.borrow_mut();
                cache.pending.remove(&question);
                cache.failed_once.remove(&question);
                let needs_watch = found.task_runs() && cache.watched.insert(question.clone());
                cache.absences.note_unreached(&question, &found, unreached);
                cache.store_answer(&question, found, names_generation);
                cache.forget_errors_of_absences();
                // Begun before the job's guard is passed on, so that time cannot jump in between.
                let watch_job = needs_watch.then(|| ApiJob::new(&context, context.clock.working()));
                cache.notify_caller(working);
                watch_job
            };

            if let Some(watch_job) = watch_job {
                watch_job.watch(question).await;
            }
        });
    }

    /// Starts a job for each `stopall` in the last poll that may have been a Bulk Shutdown.
    fn check_stopalls(&mut self, began: Moment) {
        {
            let cache = self.context.cache.borrow();
            let has_undecided = cache
                .tasks
                .iter()
                .flat_map(|list| list.tasks.iter())
                .any(|task| cache.bulk_actions.is_undecided(task));
            if !has_undecided {
                return;
            }
        }

        let seen = self.cached_observation(began);
        let due = self.context.cache.borrow_mut().bulk_actions.due_checks(&seen);
        for stopall in due {
            let context = self.context.clone();
            let working = self.clock.working();
            context.cache.borrow_mut().stopall_checks += 1;
            self.jobs.get_mut().spawn_local(async move {
                let mut job = ApiJob::new(&context, working);
                bulk_actions::check(&mut job, &stopall).await;

                let mut cache = context.cache.borrow_mut();
                cache.stopall_checks -= 1;
                cache.notify_caller(job.end());
            });
        }
    }

    /// Reads the state of a task that has just begun until it ends.
    fn watch(&self, upid: &str) {
        let task = Question::Task(upid.to_owned());
        self.context.cache.borrow_mut().watched.insert(task.clone());
        let context = self.context.clone();
        let working = self.clock.working();
        self.jobs
            .borrow_mut()
            .spawn_local(async move { ApiJob::new(&context, working).watch(task).await });
    }

    /// Sends a call, and follows the task that it starts.
    async fn post(&self, call: requests::ApiCall) -> RequestResult {
        let entry = self.context.entry_host(&call.host);
        let result = self.context.client.post(&entry, call.path, call.form).await;
        if let RequestResult::Accepted { task: Some(upid) } = &result {
            self.watch(upid);
        }
        result
    }

    /// Whether a request is a live migration between two hosts that can both hand over the
    /// firewall's state of connections. PVE's web UI decides the same way, and PVE 8 rejects the
    /// parameter.
    async fn keeps_connections(&self, request: &Request) -> bool {
        let Request::Migrate { guest, to, how: Migration::Live, .. } = request else {
            return false;
        };

        let answers = self.context.cache.borrow().answers.clone();
        let known = answers.get(&Question::Guest(*guest)).map(|stamped| &stamped.answer);
        if !matches!(known, Some(Ok(Answer::Guest(facts))) if facts.hands_connections_over) {
            return false;
        }
        drop(answers);

        let endpoints = self.context.endpoints();
        let entry = self.context.entry_host(to);
        self.context.client.takes_connections(&entry, endpoints.node(to)).await == Ok(true)
    }

    /// Collects ended jobs. A panic in a job is a bug in `spot` and is raised again here.
    fn reap(&mut self) {
        while let Some(ended) = self.jobs.get_mut().try_join_next() {
            if let Err(why) = ended
                && let Ok(panic) = why.try_into_panic()
            {
                std::panic::resume_unwind(panic);
            }
        }
    }

    /// Waits until the poll and all questions are answered, slow ones included, or until
    /// `deadline`. For callers that observe only once.
    pub async fn answered(&self, deadline: Moment) {
        let (listener, mut ends) = mpsc::unbounded_channel();
        self.context.cache.borrow_mut().listener = Some(listener);

        let waits = |cache: &ResultCache| cache.is_polling || !cache.pending.is_empty();
        while waits(&self.context.cache.borrow()) {
            tokio::select! {
                biased;
                _ended = ends.recv() => {}
                () = Wait::until(deadline.monotonic, &self.caller_guard, &self.clock) => break,
            }
        }

        self.context.cache.borrow_mut().listener = None;
    }

    /// One observation, with the answers to `questions` that arrive `within` this time.
    pub async fn observe_once(&mut self, questions: &[Question], within: Duration) -> Observation {
        let deadline = self.now().plus(within);
        // Without a journal it is not known whether the cached quorum can be trusted.
        let with_live_quorum =
            |questions: &[Question]| [questions, &[Question::LiveQuorum]].concat();
        let mut seen = self.observe(&with_live_quorum(questions)).await;

        // Some questions can be asked only after the first observation, and need another round.
        for _ in 0..2 {
            let open: Vec<Question> = questions
                .iter()
                .filter(|question| !seen.answers.contains_key(question))
                .cloned()
                .collect();
            let is_silent = seen.standalone.as_ref().is_some_and(|host| host.silent_for.is_some());
            let has_poll_result = seen.quorate.is_some() || is_silent;
            let is_complete = has_poll_result && open.is_empty();
            if is_complete || self.now() >= deadline {
                break;
            }

            self.answered(deadline).await;
            seen = self.observe(&with_live_quorum(&open)).await;
        }

        seen
    }

    /// The answers that have arrived, for a caller that has given up waiting for an observation.
    pub fn answers_so_far(&self) -> Answers {
        self.context.cache.borrow().answers.clone()
    }

    /// What the cache holds, with every `startall` and `stopall` of root as PVE's own.
    fn cached_observation(&self, began: Moment) -> Observation {
        let cache = self.context.cache.borrow();
        let mut seen = match &cache.poll {
            Some(poll) => poll.observation(&self.context.endpoints(), &cache),
            None => {
                let late = PollResult::late(began, OBSERVE_LIMIT, &cache.token_refusals);
                late.observation(&self.context.endpoints(), &cache)
            }
        };

        seen.turn_began = began;
        seen.clock = self.clock.state();
        seen.clocks = self.context.dates.ahead(self.clock.now());
        seen.answers = cache.answers.clone();

        let first_host = self.context.endpoints().in_order().into_iter().next();
        if self.context.client.standalone.get()
            && let Some(host) = first_host
        {
            poll::as_standalone(&mut seen, host, &cache);
        }
        seen
    }

    /// The entries of the neighbour table for the servers of storages and mounts.
    fn neighbours_with_storages(&self, seen: &Observation) -> Neighbours {
        let configs = seen.storage_configs().into_iter().flat_map(BTreeMap::values);
        let mounts = seen.equipment.values().flat_map(|host| &host.equipment.mounts);
        let servers: BTreeSet<IpAddr> = configs
            .flat_map(|config| config.servers())
            .chain(mounts.map(|mount| &mount.server))
            .flat_map(|server| seen.addresses_of(server))
            .collect();
        if servers.is_empty() {
            return Neighbours::new();
        }

        let mut neighbours = self.context.waker.neighbours();
        neighbours.retain(|address, _| servers.contains(&IpAddr::V4(*address)));
        neighbours
    }

    /// The cache as an observation. `late` lists the quick questions that were not answered in
    /// time.
    fn observation(&self, began: Moment, late: &[&Question]) -> Observation {
        {
            let mut cache = self.context.cache.borrow_mut();
            cache.unshown.clear();
            if let Some(poll) = &mut cache.poll {
                poll.shown = true;
            }
        }

        let mut seen = self.cached_observation(began);
        self.context.cache.borrow_mut().bulk_actions.remember(&seen);
        self.context.cache.borrow().bulk_actions.attribute(&mut seen);
        seen.unready_since.clone_from(&self.context.cache.borrow().unready_since);
        seen.neighbours = self.neighbours_with_storages(&seen);

        for question in late {
            let seconds = OBSERVE_LIMIT.as_secs();
            let why = format!("no response within {seconds} s");
            seen.gaps.push(Gap { what: question_kinds::name(question), why });
        }
        seen
    }
}

#[spot_backend::async_trait(?Send)]
impl Backend for PveBackend {
    fn now(&self) -> Moment {
        self.clock.now()
    }

    fn booted(&self) -> Option<jiff::Timestamp> {
        self.clock.booted()
    }

    async fn wait_until(&self, at: Moment) {
        let (listener, mut ends) = mpsc::unbounded_channel();
        self.context.cache.borrow_mut().listener = Some(listener);

        while !self.context.cache.borrow().has_new_answers() {
            tokio::select! {
                biased;
                _ended = ends.recv() => {}
                () = Wait::until(at.monotonic, &self.caller_guard, &self.clock) => break,
            }
        }

        self.context.cache.borrow_mut().listener = None;
    }

    fn name_nodes(&mut self, nodes: &BTreeMap<HostName, String>) {
        let renamed = self.context.endpoints().renamed(nodes);
        if *self.context.endpoints() == renamed {
            return;
        }
        *self.context.endpoints.borrow_mut() = Rc::new(renamed);

        // Results under the old names belong to no host now.
        let mut cache = self.context.cache.borrow_mut();
        cache.names_generation += 1;
        cache.poll = None;
        cache.answers.clear();
        cache.absences = Absences::default();
        cache.listed = None;
        cache.online.clear();
        cache.equipment.clear();
        cache.guests = CowArc::default();
        cache.tasks = None;
    }

    fn check_senders(&self, targets: &WolTargets) -> SendErrors {
        self.context.waker.check_senders(targets)
    }

    async fn observe(&mut self, questions: &[Question]) -> Observation {
        self.reap();
        self.context.cache.borrow_mut().watched.retain(|task| questions.contains(task));

        let began = self.clock.now();
        // A clock that runs faster than real time does not make the network faster.
        let deadline = began.monotonic + OBSERVE_LIMIT.max(self.clock.real_second());
        let (listener, mut ends) = mpsc::unbounded_channel();
        {
            let mut cache = self.context.cache.borrow_mut();
            cache.listener = Some(listener);
            cache.forget_old_answers(began);
        }

        let is_cluster_known = self.context.cache.borrow().listed.is_some();
        let waits_for_poll = |question: &&Question| needs_cluster_poll(question, is_cluster_known);
        let needs_live_quorum = questions.contains(&Question::LiveQuorum);
        self.start_poll(if needs_live_quorum { QuorumSource::Live } else { QuorumSource::Cached });
        for question in questions.iter().filter(|question| !waits_for_poll(question)) {
            if *question != Question::LiveQuorum {
                self.start_question(question);
            }
        }

        let mut poll_has_ended = false;
        loop {
            if !poll_has_ended && !self.context.cache.borrow().is_polling {
                poll_has_ended = true;
                self.check_stopalls(began);
                for question in questions.iter().filter(waits_for_poll) {
                    self.start_question(question);
                }
            }

            let waits = {
                let cache = self.context.cache.borrow();
                cache.is_polling
                    || cache.stopall_checks > 0
                    || questions
                        .iter()
                        .any(|question| is_quick(question) && cache.awaits_first_answer(question))
            };
            if !waits {
                break;
            }

            tokio::select! {
                biased;
                // The ended job's guard is dropped here, after the caller has taken its own again.
                _ended = ends.recv() => {}
                () = Wait::until(deadline, &self.caller_guard, &self.clock) => break,
            }
        }
        self.context.cache.borrow_mut().listener = None;

        let doubtful = self.context.cache.borrow_mut().doubtful_api.take();
        if let Some(host) = doubtful {
            self.start_question(&Question::Membership(host));
        }

        let late: Vec<&Question> = {
            let cache = self.context.cache.borrow();
            let is_unanswered = |question: &&Question| {
                let was_never_asked = waits_for_poll(question) && !poll_has_ended;
                cache.awaits_first_answer(question) || was_never_asked
            };
            questions.iter().filter(|question| is_quick(question)).filter(is_unanswered).collect()
        };
        self.observation(began, &late)
    }

    async fn perform(&self, request: &Request) -> RequestResult {
        // The request changes the cluster, so the next observation must not reuse the last poll.
        self.context.cache.borrow_mut().poll = None;

        match request {
            Request::Wake { host, targets, .. } => self.wake(host, targets).await,
            Request::Migrate { .. }
            | Request::Hibernate { .. }
            | Request::ShutDownGuest { .. }
            | Request::ResumeGuest { .. }
            | Request::StartGuest { .. }
            | Request::PowerOff { .. } => match self.context.endpoints().api_call(request) {
                Ok(call) if self.keeps_connections(request).await => {
                    self.post(call.with("with-conntrack-state", 1)).await
                }
                Ok(call) => self.post(call).await,
                Err(sentence) => RequestResult::Refused { sentence },
            },
        }
    }
}

/// PVE's name for the kind of guest in API paths.
fn api_name(kind: GuestKind) -> &'static str {
    match kind {
        GuestKind::Vm => "qemu",
        GuestKind::Ct => "lxc",
    }
}

#[cfg(test)]
mod tests;
