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
//! The basic poll asks *one* host, the first that answers, so it costs 3 requests whatever the
//! cluster's size. A host's own state (guests, quorum, readiness) is read at that host's own
//! address, because a PVE node that forwards a request applies a timeout and answers from caches.
//!
//! Jobs run on the caller's thread (`spawn_local`), so run a [`PveBackend`] inside a
//! `tokio::task::LocalSet`. On a simulated clock, the caller counts as working except while it
//! waits inside one of the backend's methods. The backend holds the [`WorkGuard`] for the caller.
//!
//! **Does not know:** policies, plans, the gate, the ledger.

pub mod client;
mod counted;
mod dated;
mod equipment;
pub mod evidence;
mod firewall;
mod guest_config;
mod history;
mod interfaces;
mod poll;
mod probe;
mod questions;
mod read_limiter;
mod requests;
pub mod resolver;
mod survey;
pub mod tasks;
pub mod tls;
mod wake;
mod wake_cards;
pub mod wire;
mod zfs_scan;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll};
use std::time::Duration;

use client::Client;
pub use counted::{CallCounts, CountingTransport};
use dated::{DateRecorder, HostClocks};
pub use evidence::corosync_file;
pub use firewall::{Firewall, FirewallOwner};
pub use history::{GuestLoad, LoadSample, SampleState};
pub use interfaces::Nic;
use poll::PollResult;
pub use probe::{PresentedCertificate, presented_certificate};
use questions::ApiJob;
use read_limiter::ReadLimiter;
use spot_backend::{AnyClock, AnyWaker, Backend, Clock, Transport, Waker, WorkGuard};
use spot_model::request::{Migration, Request, RequestResult};
use spot_model::{
    Answer, Answers, CowArc, Gap, GuestKind, Guests, HostName, Moment, Observation,
    ObservedEquipment, Question, StampedAnswer,
};
pub use survey::{
    HaOptions, ReportFacts, Survey, SurveyedCluster, SurveyedJob, SurveyedNode, WakeProperty,
    nics_behind,
};
use tasks::TaskList;
pub use tls::{Access, ApiAddress, Fingerprint, Secret, TlsTransport, Trust, tls_config, unpinned};
use tokio::sync::mpsc;
use tokio::task::JoinSet;

/// How long one observation may take.
const OBSERVE_LIMIT: Duration = Duration::from_secs(5);
/// A look that finished too late for its own turn may be used by a later one up to this age.
const LATE_LOOK: Duration = Duration::from_secs(15);
/// A turn that follows another one this soon only waited for an answer, and uses the same look
/// unless a request was sent in between.
const SAME_LOOK: Duration = Duration::from_secs(1);
/// How often the state of a running task is read between turns: as often as PVE's own page does.
const TASK_AGAIN: Duration = Duration::from_secs(1);
/// Older answers are dropped.
const MAX_ANSWER_AGE: Duration = Duration::from_secs(600);
/// Guest configurations seldom change. Keeping them for up to a day saves requests when `spot`
/// announces what it will do.
const GUESTS_KEPT: Duration = Duration::from_secs(24 * 3600);

/// How the cluster can be reached, host by host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Endpoints {
    pub hosts: BTreeMap<HostName, Endpoint>,
    /// The hosts that the basic poll asks first; the others follow by name.
    pub prefer: Vec<HostName>,
    /// `user@realm!name`: the API token's ID.
    pub token: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Endpoint {
    /// The node name in PVE.
    pub node: String,
    /// `spot.yaml` names an address for it.
    pub has_url: bool,
    /// `spot.yaml` names the node itself, which outranks the policies.
    pub fixed: bool,
}

impl Endpoints {
    /// The owner's name for a node, or the node name itself if the owner gave it none.
    pub fn host(&self, node: &str) -> HostName {
        let named = self.hosts.iter().find(|(_, endpoint)| endpoint.node == node);
        named.map_or_else(|| HostName::from(node), |(host, _)| host.clone())
    }

    pub fn node<'a>(&'a self, host: &'a HostName) -> &'a str {
        self.hosts.get(host).map_or(host.as_str(), |endpoint| &endpoint.node)
    }

    /// Adds the policies' hosts and node names. Those of earlier policies are dropped, entries of
    /// `spot.yaml` stay.
    pub fn renamed(&self, nodes: &BTreeMap<HostName, String>) -> Endpoints {
        let mut hosts: BTreeMap<HostName, Endpoint> = self
            .hosts
            .iter()
            .filter(|(_, endpoint)| endpoint.has_url)
            .map(|(host, endpoint)| {
                let own = if endpoint.fixed { endpoint.node.as_str() } else { host.as_str() };
                (host.clone(), Endpoint { node: own.to_owned(), ..endpoint.clone() })
            })
            .collect();
        for (host, node) in nodes {
            let fresh = Endpoint { node: node.clone(), has_url: false, fixed: false };
            let endpoint = hosts.entry(host.clone()).or_insert(fresh);
            if !endpoint.fixed {
                endpoint.node.clone_from(node);
            }
        }
        Endpoints { hosts, ..self.clone() }
    }

    pub fn has_url(&self, host: &HostName) -> bool {
        self.hosts.get(host).is_some_and(|endpoint| endpoint.has_url)
    }

    /// Every host with an address, the preferred ones first.
    fn in_order(&self) -> Vec<HostName> {
        let mut order: Vec<HostName> = Vec::new();
        for host in self.prefer.iter().chain(self.hosts.keys()) {
            if self.has_url(host) && !order.contains(host) {
                order.push(host.clone());
            }
        }
        order
    }
}

/// A real cluster, or any other server that speaks PVE's API.
pub struct PveBackend {
    context: Rc<JobContext>,
    waker: AnyWaker,
    clock: AnyClock,
    /// The owner's guard; `None` only while the owner waits in here.
    caller_guard: RefCell<Option<WorkGuard>>,
    /// Aborted when the backend is dropped.
    jobs: RefCell<JoinSet<()>>,
}

/// State shared by the jobs.
struct JobContext {
    client: Client,
    dates: HostClocks,
    clock: AnyClock,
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
    /// that the last look saw online before the others. Hosts to avoid come last, because no other
    /// may be left.
    fn likeliest(&self, now: Moment) -> Vec<HostName> {
        let cache = self.cache.borrow();
        let avoided = |host: &HostName| {
            // A host that is off stays silent. Retry early only if the other hosts see it online.
            let silent = cache.avoid.contains_key(host);
            silent && (cache.avoids(host, now.monotonic) || !cache.online.contains(host))
        };
        let all = self.endpoints().in_order();
        let (last, mut first): (Vec<_>, Vec<_>) = all.into_iter().partition(avoided);
        first.sort_by_key(|host| !cache.online.contains(host));
        first.into_iter().chain(last).collect()
    }

    /// The host to ask about `host` when a forwarded answer is good enough.
    fn entry_host(&self, host: &HostName) -> HostName {
        if self.endpoints().has_url(host) {
            return host.clone();
        }
        let likeliest = self.likeliest(self.clock.now()).into_iter().next();
        likeliest.unwrap_or_else(|| host.clone())
    }
}

/// Results of the jobs.
#[derive(Default)]
struct ResultCache {
    answers: Answers,
    /// Incremented when hosts are renamed; a job that started under older names is discarded.
    names: u64,
    /// Questions with a running job.
    pending: BTreeSet<Question>,
    /// Those of them that failed once and are asked once more. No turn waits for them: the last
    /// answer remains valid until then.
    failed_once: BTreeSet<Question>,
    /// Questions answered since the last observation. They are not asked again until a caller has
    /// seen the answer.
    unshown: BTreeSet<Question>,
    /// Tasks that began recently or that the last observation found running. Their end wakes a
    /// waiting caller.
    watched: BTreeSet<Question>,
    looking: bool,
    /// Refusals of the API token in the current look, one sentence per host.
    refused: Vec<String>,
    look: Option<PollResult>,
    /// Notified when a job ends, if a caller waits. The job's guard is sent along, so that time
    /// cannot jump before the result is read.
    listener: Option<mpsc::UnboundedSender<WorkGuard>>,
    /// Hosts that did not answer the basic poll, each with the monotonic time of the next attempt.
    avoid: BTreeMap<HostName, Duration>,
    /// When the basic poll last checked the API of each member that it does not usually ask.
    api_checked: BTreeMap<HostName, Moment>,
    /// A member that has failed this check. It is asked again with the usual patience.
    doubtful_api: Option<HostName>,
    /// Since when nothing has answered at the address of a standalone host.
    silent_since: Option<Moment>,
    /// From the last look that saw them: nodes listed in corosync.conf, and members online.
    listed: Option<BTreeSet<String>>,
    online: BTreeSet<HostName>,
    /// From the last look that saw them: the guests, the shared storages, and the tasks.
    guests: CowArc<Guests>,
    shared: BTreeSet<String>,
    tasks: Option<TaskList>,
    /// The uptime in each node's last report to the cluster, and when that report was first seen.
    reports: BTreeMap<String, (u64, Moment)>,
    /// What the last readable report of each host showed. It is kept longer than its evidence.
    equipment: BTreeMap<HostName, ObservedEquipment>,
}

impl ResultCache {
    /// Whether `host` recently failed to answer.
    fn avoids(&self, host: &HostName, monotonic: Duration) -> bool {
        self.avoid.get(host).is_some_and(|until| monotonic < *until)
    }

    /// Whether new answers are ready that a turn waits for. All of them must be in, because most
    /// decisions need every host's answer.
    fn answered(&self) -> bool {
        let awaited = |question: &Question| !not_awaited(question);
        self.unshown.iter().any(awaited)
            && !self.pending.iter().any(|question| awaited(question) && self.delays(question))
    }

    /// Drops the answers that are too old to be shown.
    fn forget_old_answers(&mut self, now: Moment) {
        let guests = self.guests.clone();
        let kept = |question: &Question, stamped: &StampedAnswer| {
            // The code that uses these answers checks their age itself.
            let never_expires = matches!(
                question,
                Question::Permissions
                    | Question::BackupJobs
                    | Question::Storages
                    | Question::HaStatus
                    | Question::QemuMachines(_)
                    | Question::Pools(_)
                    | Question::Certificates(_)
            );
            if never_expires {
                return true;
            }
            let max_age = match (question, &stamped.answer) {
                (Question::Guest(vmid), Ok(_)) if guests.contains_key(vmid) => GUESTS_KEPT,
                (_, Ok(_) | Err(_)) => MAX_ANSWER_AGE,
            };
            now.since(stamped.asked) <= max_age
        };
        // Checked first, because `retain` on shared answers copies them.
        if !self.answers.iter().all(|(question, stamped)| kept(question, stamped)) {
            self.answers.retain(|question, stamped| kept(question, stamped));
        }
    }

    /// Whether the first answer to a question is still on its way.
    fn delays(&self, question: &Question) -> bool {
        self.pending.contains(question) && !self.failed_once.contains(question)
    }

    /// Takes the result of a job that began when `names` were in force.
    fn answer(&mut self, question: &Question, found: StampedAnswer, names: u64) {
        if self.names == names {
            self.unshown.insert(question.clone());
            self.answers.insert(question.clone(), found);
        }
    }

    /// Notifies a waiting caller that a job has ended.
    fn tell(&self, working: WorkGuard) {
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
        let waker = AnyWaker::new(waker);
        let clock = AnyClock::new(clock);
        let transport = DateRecorder::new(transport, clock.clone());
        let context = JobContext {
            dates: transport.dates(),
            client: Client::new(transport, endpoints.token.clone()),
            clock: clock.clone(),
            endpoints: RefCell::new(Rc::new(endpoints)),
            limiter: RefCell::default(),
            cache: RefCell::default(),
        };
        let caller_guard = RefCell::new(Some(clock.working()));
        PveBackend {
            context: Rc::new(context),
            waker,
            clock,
            caller_guard,
            jobs: RefCell::default(),
        }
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

    fn begin_look(&mut self) {
        {
            let mut cache = self.context.cache.borrow_mut();
            let now = self.clock.now();
            let good = |look: &PollResult| {
                now.since(look.began) < if look.shown { SAME_LOOK } else { LATE_LOOK }
            };
            if cache.looking || cache.look.as_ref().is_some_and(good) {
                return;
            }
            cache.looking = true;
            cache.look = None;
            cache.refused.clear();
        }
        let context = self.context.clone();
        let working = self.clock.working();
        // Taken here and not when the job first runs. On a real clock that is later than the
        // questions of the same turn, and their answers would never count as this turn's.
        let began = self.clock.now();
        let names = context.cache.borrow().names;
        self.jobs.get_mut().spawn_local(async move {
            let mut asking = ApiJob::new(&context, working);
            let look = poll::look(&mut asking, began).await;
            let working = asking.end();
            let mut cache = context.cache.borrow_mut();
            cache.looking = false;
            if cache.names == names {
                look.remember(&mut cache, &context.endpoints());
                cache.look = Some(look);
            }
            cache.tell(working);
        });
    }

    /// Starts a job for `question`, unless one is running or has a slow answer that no observation
    /// has shown yet.
    fn begin_asking(&mut self, question: &Question) {
        {
            let mut cache = self.context.cache.borrow_mut();
            let answered = !quick(question) && cache.unshown.contains(question);
            if answered || !cache.pending.insert(question.clone()) {
                return;
            }
        }
        let context = self.context.clone();
        let question = question.clone();
        let working = self.clock.working();
        let asked = self.clock.now();
        let names = context.cache.borrow().names;
        self.jobs.get_mut().spawn_local(async move {
            let mut asking = ApiJob::new(&context, working);
            let mut found = StampedAnswer { asked, answer: asking.answer(&question).await };
            if asking.may_pass(&question, &found) {
                {
                    let mut cache = context.cache.borrow_mut();
                    cache.failed_once.insert(question.clone());
                    cache.tell(context.clock.working());
                }
                found = asking.once_more(&question).await;
            }
            let working = asking.end();
            let watching = {
                let mut cache = context.cache.borrow_mut();
                cache.pending.remove(&question);
                cache.failed_once.remove(&question);
                let watches = found.task_runs() && cache.watched.insert(question.clone());
                cache.answer(&question, found, names);
                // Begun before the job's guard is passed on, so that time cannot jump in between.
                let watching = watches.then(|| ApiJob::new(&context, context.clock.working()));
                cache.tell(working);
                watching
            };
            if let Some(watching) = watching {
                watching.watch(question).await;
            }
        });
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

    /// Waits until the look and all questions are answered, slow ones included, or until
    /// `deadline`. For callers that look only once.
    pub async fn answered(&self, deadline: Moment) {
        let (listener, mut ends) = mpsc::unbounded_channel();
        self.context.cache.borrow_mut().listener = Some(listener);
        let waits = |cache: &ResultCache| cache.looking || !cache.pending.is_empty();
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
        let mut seen = self.observe(questions).await;
        // Some questions can be asked only after the first observation, and need another round.
        for _ in 0..2 {
            let open = questions.iter().filter(|question| !seen.answers.contains_key(question));
            let open: Vec<Question> = open.cloned().collect();
            let silent = seen.standalone.as_ref().is_some_and(|host| host.silent_for.is_some());
            if (seen.quorate.is_some() || silent) && open.is_empty() || self.now() >= deadline {
                break;
            }
            self.answered(deadline).await;
            seen = self.observe(&open).await;
        }
        seen
    }

    /// The cache as an observation. `late` lists the quick questions that were not answered in
    /// time.
    fn observation(&self, began: Moment, late: &[&Question]) -> Observation {
        {
            let mut cache = self.context.cache.borrow_mut();
            cache.unshown.clear();
            if let Some(look) = &mut cache.look {
                look.shown = true;
            }
        }
        let cache = self.context.cache.borrow();
        let mut seen = match &cache.look {
            Some(look) => look.observation(&self.context.endpoints(), &cache),
            None => {
                let late = PollResult::late(began, OBSERVE_LIMIT, &cache.refused);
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
        for question in late {
            let seconds = OBSERVE_LIMIT.as_secs();
            let why = format!("no answer within {seconds} s");
            seen.gaps.push(Gap { what: questions::name(question), why });
        }
        seen
    }
}

/// Whether no turn waits for the answer.
fn not_awaited(question: &Question) -> bool {
    matches!(question, Question::Up(_) | Question::TaskProgress(_))
}

/// Whether the observation that asks waits for the answer; other answers appear in a later one.
fn quick(question: &Question) -> bool {
    match question {
        Question::Evidence(_) | Question::ReportedGuests(_) => false,
        // Ceph's commands take seconds each.
        Question::Ceph(_) => false,
        // A host that is off answers only by a timeout of several seconds.
        Question::Up(_) => false,
        // Only displayed: no turn waits for it, and a missing value is no gap.
        Question::TaskProgress(_) => false,
        Question::LiveGuests(_)
        | Question::Membership(_)
        | Question::Device(_)
        | Question::OtherNodes(_)
        | Question::Readiness(_)
        | Question::Permissions
        | Question::ConfiguredVotes
        | Question::BackupJobs
        | Question::WakeAddress(_)
        | Question::Pools(_)
        | Question::Certificates(_)
        | Question::QemuMachines(_)
        | Question::Guest(_)
        | Question::Replications
        | Question::HaStatus
        | Question::Storages
        | Question::Check { .. }
        | Question::Hook(_)
        | Question::MachineTasks(_)
        | Question::Power(_)
        | Question::Task(_)
        | Question::TaskReason(_)
        | Question::Tasks { .. } => true,
    }
}

/// Whether the question needs the look's result first. That is where the guests are and, while
/// `blind` (before any look has succeeded), which hosts are up to be asked.
fn after_look(question: &Question, blind: bool) -> bool {
    match question {
        Question::Guest(_) | Question::Replications => true,
        Question::Permissions
        | Question::ConfiguredVotes
        | Question::BackupJobs
        | Question::HaStatus
        | Question::Storages => blind,
        _ => false,
    }
}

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
        while !self.context.cache.borrow().answered() {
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
        cache.names += 1;
        cache.look = None;
        cache.answers.clear();
        cache.listed = None;
        cache.online.clear();
        cache.equipment.clear();
        cache.guests = CowArc::default();
        cache.tasks = None;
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
        let blind = self.context.cache.borrow().listed.is_none();
        let after_look = |question: &&Question| after_look(question, blind);
        self.begin_look();
        for question in questions.iter().filter(|question| !after_look(question)) {
            self.begin_asking(question);
        }
        let mut looked = false;
        loop {
            if !looked && !self.context.cache.borrow().looking {
                looked = true;
                for question in questions.iter().filter(after_look) {
                    self.begin_asking(question);
                }
            }
            let waits = {
                let cache = self.context.cache.borrow();
                cache.looking || questions.iter().any(|q| quick(q) && cache.delays(q))
            };
            if !waits {
                break;
            }
            tokio::select! {
                biased;
                // The ended job's guard is dropped here, after the owner has taken its own again.
                _ended = ends.recv() => {}
                () = Wait::until(deadline, &self.caller_guard, &self.clock) => break,
            }
        }
        self.context.cache.borrow_mut().listener = None;
        let doubtful = self.context.cache.borrow_mut().doubtful_api.take();
        if let Some(host) = doubtful {
            self.begin_asking(&Question::Membership(host));
        }
        let late: Vec<&Question> = {
            let cache = self.context.cache.borrow();
            let open = |q: &&Question| quick(q) && (cache.delays(q) || (after_look(q) && !looked));
            questions.iter().filter(open).collect()
        };
        self.observation(began, &late)
    }

    async fn perform(&self, request: &Request) -> RequestResult {
        self.context.cache.borrow_mut().look = None;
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

/// A wait of the backend's caller. It releases the caller's guard so that simulated time can pass,
/// and takes a new guard when the wait ends or is cancelled.
struct Wait<'a, C: Clock> {
    caller_guard: &'a RefCell<Option<WorkGuard>>,
    clock: &'a C,
    sleep: Pin<Box<dyn Future<Output = WorkGuard> + 'a>>,
}

impl<'a, C: Clock> Wait<'a, C> {
    fn until(
        at: Duration,
        caller_guard: &'a RefCell<Option<WorkGuard>>,
        clock: &'a C,
    ) -> Wait<'a, C> {
        let working = caller_guard.borrow_mut().take().unwrap_or_else(|| clock.working());
        Wait { caller_guard, clock, sleep: Box::pin(clock.rest_until(at, working)) }
    }
}

impl<C: Clock> Future for Wait<'_, C> {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        let rested = self.sleep.as_mut().poll(context);
        rested.map(|working| *self.caller_guard.borrow_mut() = Some(working))
    }
}

impl<C: Clock> Drop for Wait<'_, C> {
    /// Takes the guard before the sleep is dropped; otherwise time could jump in between.
    fn drop(&mut self) {
        self.caller_guard.borrow_mut().get_or_insert_with(|| self.clock.working());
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
