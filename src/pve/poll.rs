//! The basic poll: three requests to one host, combined into an [`Observation`].
//!
//! PVE caches the quorum in its status. A fourth request reads the live value if the caller asks
//! for it, and always before a quorum counts as lost.
//!
//! A host that does not answer is skipped and then avoided for a while, so that the poll stays at
//! three requests while the preferred host is off. It is tried again when the others see it online.
//! A host that answers without quorum may be partitioned, so another one is asked as well.
//!
//! Every member has the same list of tasks. Now and then it is read from one of the others, which
//! shows without a further request whether the API of that host still answers.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_model::{
    Answer, CLOCK_SKEW, CowArc, Gap, GuestKind, Guests, HostName, LiveGuest, Memory, Moment,
    Observation, ObservationPart, ObservedGuest, ObservedHost, ObservedStorage, ObservedTask,
    Question, REPORTED_WITHIN, ReportedStatus, RunState, StandaloneHost, TaskKind, Traffic, Vmid,
};

use super::client::{READ_LIMIT, ReadError};
use super::tasks::TaskList;
use super::wire::{ClusterStatus, GuestResource, NodeResource, Resources};
use super::{Endpoints, ResultCache};
use crate::questions::ApiJob;

/// How long the basic poll skips a host that did not answer.
const SILENT_HOST_BACKOFF: Duration = Duration::from_secs(300);

/// How often the API of each member is checked.
const API_CHECKED_EVERY: Duration = Duration::from_mins(10);
/// The time limit of that check, which leaves the poll enough time to ask its usual host instead.
const API_CHECK_LIMIT: Duration = Duration::from_secs(2);

/// The time limit for the live quorum, which leaves enough time for the rest of the poll.
const LIVE_QUORUM_LIMIT: Duration = Duration::from_secs(2);

/// A host that has just booted has not broadcast its memory yet. Until it has, the memory in its
/// answer about readiness is used, up to this age.
const MAX_READINESS_MEMORY_AGE: Duration = Duration::from_secs(30);

/// Where a poll takes the quorum from.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum QuorumSource {
    /// The cluster's status, as long as that shows a quorum.
    Cached,
    Live,
}

/// The result of a basic poll.
pub struct PollResult {
    pub began: Moment,
    /// Whether an observation has included it. A poll that was late for its own turn waits for the
    /// next.
    pub shown: bool,
    from: Option<HostName>,
    status: Option<ClusterStatus>,
    nodes: Vec<NodeResource>,
    guests: Option<CowArc<Guests>>,
    storages: CowArc<Vec<ObservedStorage>>,
    tasks: Option<TaskList>,
    gaps: Vec<Gap>,
    /// Hosts that did not answer, with the monotonic time of the next attempt.
    silent: Vec<(HostName, Duration)>,
    /// PVE did not answer at the address of a standalone host, not even with an error.
    unanswered: bool,
}

/// A guest in its own host's list, where that is newer than `/cluster/resources`.
struct NewerState<'a> {
    vmid: Vmid,
    live: &'a LiveGuest,
    /// How long before the poll the host was asked.
    age: Duration,
}

/// What a task has done to a guest. A hibernation counts as a stop.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PowerChange {
    Start,
    Stop,
}

/// Replaces the cached quorum in the `status` of `host` where it cannot be trusted.
async fn update_quorum(
    job: &mut ApiJob<'_>,
    host: &HostName,
    status: &mut ClusterStatus,
    source: QuorumSource,
) -> Result<(), ReadError> {
    if source == QuorumSource::Live || !status.quorate {
        let client = &job.context().client;
        status.quorate = job.at(host, client.live_quorum(host, LIVE_QUORUM_LIMIT)).await?;
    }
    Ok(())
}

/// Reads the cluster's status into `poll`, from a host with quorum if there is one. Returns that
/// host; if none answers, `poll` gets the reasons as gaps.
async fn read_status(
    job: &mut ApiJob<'_>,
    poll: &mut PollResult,
    source: QuorumSource,
) -> Option<HostName> {
    let context = job.context();
    let client = &context.client;

    let mut errors = Vec::new();
    let mut refused = Vec::new();
    let mut quorum_error = None;
    let hosts = context.hosts_to_ask(poll.began);
    for host in hosts {
        if poll.from.is_some() && context.cache.borrow().is_backing_off(&host, job.now().monotonic)
        {
            continue;
        }

        match job.at(&host, client.cluster_status(&host)).await {
            Ok(mut status) => {
                context.cache.borrow_mut().is_token_refused = false;
                let updated = update_quorum(job, &host, &mut status, source).await;
                let quorate = status.quorate;
                if quorate || poll.from.is_none() {
                    poll.from = Some(host.clone());
                    poll.status = Some(status);
                    quorum_error = updated.err();
                }
                if quorate {
                    break;
                }
            }
            Err(error) => {
                let lacks_privilege = matches!(error, ReadError::Refused { status: 403, .. });
                poll.unanswered = client.standalone.get()
                    && matches!(error, ReadError::Unreached(_) | ReadError::Lost(_));

                let is_about_token = matches!(error, ReadError::Refused { status: 401, .. });
                // The advice about a refused token is long, so it is given only once.
                let why = if is_about_token && !refused.is_empty() {
                    format!("{host} does not accept it either")
                } else {
                    error.to_string()
                };
                errors.push(why.clone());
                if is_about_token {
                    let mut cache = context.cache.borrow_mut();
                    cache.token_refusals.push(why);
                    cache.is_token_refused = poll.from.is_none();
                    refused.push(host.clone());
                }

                // The same privilege is missing at every host.
                if lacks_privilege {
                    break;
                }
                poll.silent.push((host, job.now().monotonic + SILENT_HOST_BACKOFF));
                // A host without quorum has answered, so most others are off. Each of them costs
                // seconds until the timeout, so only one is tried per poll.
                if poll.from.is_some() {
                    break;
                }
            }
        }
    }

    if let Some(error) = quorum_error {
        poll.gap(ObservationPart::LiveQuorum, error.to_string());
    }
    if poll.from.is_none() {
        // Keep asking hosts that reject the token, so that the message stays the same and the same
        // host gives it first.
        poll.silent.retain(|(host, _)| !refused.contains(host));
        if errors.is_empty() {
            errors.push("spot.yaml names no host with an address".into());
        }
        poll.gap(ObservationPart::Status, errors.join("; "));
        poll.gap(ObservationPart::Resources, "no host answered".into());
        poll.gap(ObservationPart::Tasks, "no host answered".into());
    }

    poll.from.clone()
}

/// Asks the first host that answers; `began` is when the poll was asked for.
pub async fn run(job: &mut ApiJob<'_>, began: Moment, source: QuorumSource) -> PollResult {
    let mut poll = PollResult::blank(began);
    let Some(host) = read_status(job, &mut poll, source).await else { return poll };

    let context = job.context();
    let client = &context.client;
    let resources = job.at(&host, client.resources(&host)).await;
    let endpoints = context.endpoints();
    match resources {
        Ok(resources) => poll.add_resources(resources, &endpoints, &context.cache.borrow().guests),
        Err(error) => poll.gap(ObservationPart::Resources, error.to_string()),
    }

    let last = context.cache.borrow().tasks.clone();
    let read = |body: &[u8]| TaskList::read(body, last.clone(), &endpoints);
    let due = poll.next_api_to_check(&endpoints, &mut context.cache.borrow_mut());
    if let Some(other) = due {
        // This read bypasses the limit on concurrent reads, because others that hang at that host
        // must not hold up the poll.
        poll.tasks = client.cluster_tasks(&other, API_CHECK_LIMIT, read).await.ok();
        if poll.tasks.is_some() {
            return poll;
        }
        context.cache.borrow_mut().doubtful_api = Some(other);
    }

    match job.at(&host, client.cluster_tasks(&host, READ_LIMIT, read)).await {
        Ok(tasks) => poll.tasks = Some(tasks),
        Err(error) => poll.gap(ObservationPart::Tasks, error.to_string()),
    }
    poll
}

impl PollResult {
    fn blank(began: Moment) -> PollResult {
        PollResult {
            began,
            shown: false,
            from: None,
            status: None,
            nodes: Vec::new(),
            guests: None,
            storages: CowArc::default(),
            tasks: None,
            gaps: Vec::new(),
            silent: Vec::new(),
            unanswered: false,
        }
    }

    /// A poll that has not finished. PVE delays the rejection of a token by 3 s, so two such
    /// replies never arrive in time; the first one already tells the owner what is wrong.
    pub fn late(began: Moment, limit: Duration, refused: &[String]) -> PollResult {
        let mut poll = PollResult::blank(began);
        let (of_status, of_others) = match refused {
            [] => {
                let why = format!("no response within {} s", limit.as_secs());
                (why.clone(), why)
            }
            refused => (refused.join("; "), "PVE refuses the API token".to_owned()),
        };

        poll.gap(ObservationPart::Status, of_status);
        poll.gap(ObservationPart::Resources, of_others.clone());
        poll.gap(ObservationPart::Tasks, of_others);
        poll
    }

    /// The member whose API this poll checks, if one is due. A member that has just come online is
    /// first due after a whole interval.
    fn next_api_to_check(
        &self,
        endpoints: &Endpoints,
        cache: &mut ResultCache,
    ) -> Option<HostName> {
        let others = self
            .status
            .as_ref()?
            .nodes
            .iter()
            .filter(|node| node.online)
            .map(|node| endpoints.host(&node.node))
            .filter(|host| endpoints.has_url(host) && Some(host) != self.from.as_ref());

        let before = std::mem::take(&mut cache.api_checked);
        for host in others {
            let checked = before.get(&host).copied().unwrap_or(self.began);
            cache.api_checked.insert(host, checked);
        }

        let (host, checked) = cache.api_checked.iter_mut().min_by_key(|(_, at)| at.monotonic)?;
        if self.began.since(*checked) < API_CHECKED_EVERY {
            return None;
        }
        *checked = self.began;
        Some(host.clone())
    }

    fn gap(&mut self, part: ObservationPart, why: String) {
        self.gaps.push(Gap { what: part.name().into(), why });
    }

    /// Translates PVE's names, and compares the counters of guests with those `before`.
    fn add_resources(&mut self, resources: Resources, endpoints: &Endpoints, before: &Guests) {
        let mut guests = BTreeMap::new();
        for guest in resources.guests {
            let vmid = Vmid(guest.vmid);
            let host = endpoints.host(&guest.node);
            let traffic = traffic(&guest, before.get(&vmid).filter(|last| last.host == host));
            let guest = ObservedGuest { traffic, ..observed_guest(guest, host) };
            if guests.insert(vmid, guest).is_some() {
                self.gap(ObservationPart::Resources, format!("guest {vmid} is listed twice"));
            }
        }

        let storages: Vec<_> = resources
            .storages
            .into_iter()
            .map(|storage| ObservedStorage {
                host: endpoints.host(&storage.node),
                name: storage.storage,
                kind: storage.kind,
                shared: storage.shared,
                content: storage.content,
                available: storage.available,
                free_bytes: storage.free_bytes,
            })
            .collect();

        self.storages = storages.into();
        self.guests = Some(Guests::from(guests).into());
        self.nodes = resources.nodes;
    }

    /// Stores in the cache what later polls and questions need.
    pub fn remember(&self, cache: &mut ResultCache, endpoints: &Endpoints, ended: Moment) {
        if let Some(host) = &self.from {
            cache.backoff_until.remove(host);
        }
        cache.backoff_until.extend(self.silent.iter().cloned());

        if self.unanswered {
            // A standalone host that is off refuses nothing.
            cache.is_token_refused = false;
            cache.silent_since.get_or_insert(self.began);
        } else if cache.silent_since.take().is_some() {
            // What could not be read while the host was off is asked again at once.
            cache.answers.retain(|_, stamped| stamped.answer.is_ok());
        }

        if let Some(status) = &self.status {
            cache.listed = Some(status.nodes.iter().map(|node| node.node.clone()).collect());
            cache.online = status
                .nodes
                .iter()
                .filter(|node| node.online)
                .map(|node| endpoints.host(&node.node))
                .collect();
        }

        let present = if self.status.is_some() { cache.online.clone() } else { BTreeSet::new() };
        cache.absences.note_poll(present, ended);
        cache.forget_errors_of_absences();

        if let Some(guests) = &self.guests {
            cache.guests = guests.clone();
            cache.has_volume_types =
                self.storages.iter().any(|storage| storage.content.has_volume_types);
            cache.shared = self
                .storages
                .iter()
                .filter(|storage| storage.shared)
                .map(|storage| storage.name.clone())
                .collect();
        }

        for node in &self.nodes {
            let Some(uptime) = node.uptime_seconds else { continue };
            if cache.reports.get(&node.node).is_none_or(|(known, _)| *known != uptime) {
                cache.reports.insert(node.node.clone(), (uptime, self.began));
            }
        }
        if self.tasks.is_some() {
            cache.tasks.clone_from(&self.tasks);
        }
    }

    /// The poll as an observation.
    pub fn observation(&self, endpoints: &Endpoints, cache: &ResultCache) -> Observation {
        let mut seen = Observation::blank(self.began);
        seen.gaps = self.gaps.clone();
        if let Some(status) = &self.status {
            seen.cluster = status.name.clone();
            seen.quorate = Some(status.quorate);
            seen.config_version = status.config_version;
            // The host states its own name; spot.yaml may list its address under the wrong one.
            seen.seen_from = status
                .nodes
                .iter()
                .find(|node| node.local)
                .map(|node| endpoints.host(&node.node))
                .or_else(|| self.from.clone());
        } else if cache.is_token_refused {
            seen.refused_token = Some(endpoints.token.clone());
        }

        self.add_hosts(endpoints, cache, &mut seen);

        seen.guests = self.guests.clone().unwrap_or_default();
        for NewerState { vmid, live, age } in self.newer_states(endpoints, cache) {
            let Some(guest) = seen.guests.get_mut(&vmid) else { continue };
            if guest.status == RunState::Stopped {
                guest.uptime_seconds = Some(age.as_secs());
                guest.lock = guest.lock.take().or(live.lock.clone());
            }
            guest.status = live.status.clone();
            guest.memory_bytes = guest.memory_bytes.or(live.memory_bytes);
            guest.template |= live.template;
        }

        seen.storages = self.storages.clone();
        seen.tasks = self.tasks(cache);
        seen
    }

    /// The cluster's list of tasks. That list lags, so a running task is replaced by its host's
    /// answer if that shows it ended.
    fn tasks(&self, cache: &ResultCache) -> CowArc<Vec<ObservedTask>> {
        let Some(list) = &self.tasks else { return CowArc::default() };
        let mut tasks = list.tasks.clone();
        for (index, task) in list.tasks.iter().enumerate().filter(|(_, task)| task.running()) {
            let at_host = cache.answers.get(&Question::Task(task.upid.clone()));
            if let Some(Ok(Answer::Task(Some(at_host)))) = at_host.map(|known| &known.answer)
                && !at_host.running()
            {
                tasks[index] = at_host.clone();
            }
        }
        tasks
    }

    /// The memory of a host that has booted and not yet reported to the cluster.
    fn memory_from_readiness(&self, cache: &ResultCache, host: &HostName) -> Option<Memory> {
        let stamped = cache.answers.get(&Question::Readiness(host.clone()))?;
        match &stamped.answer {
            Ok(Answer::Readiness(ready))
                if self.began.since(stamped.asked) < MAX_READINESS_MEMORY_AGE =>
            {
                ready.memory
            }
            Ok(_) | Err(_) => None,
        }
    }

    /// The guests for which their host's own list is newer than its last broadcast to the cluster:
    /// the host has booted and not broadcast yet, or the guest has started or stopped since.
    fn newer_states<'a>(
        &self,
        endpoints: &Endpoints,
        cache: &'a ResultCache,
    ) -> Vec<NewerState<'a>> {
        if !cache.answers.keys().any(|question| matches!(question, Question::LiveGuests(_))) {
            return Vec::new();
        }

        self.guests
            .iter()
            .flat_map(|guests| guests.iter())
            .filter_map(|(vmid, guest)| self.newer_state(*vmid, guest, endpoints, cache))
            .collect()
    }

    /// `guest` is what the broadcast shows. It is compared with the last list read from its host.
    fn newer_state<'a>(
        &self,
        vmid: Vmid,
        guest: &ObservedGuest,
        endpoints: &Endpoints,
        cache: &'a ResultCache,
    ) -> Option<NewerState<'a>> {
        let stamped = cache.answers.get(&Question::LiveGuests(guest.host.clone()))?;
        let Ok(Answer::LiveGuests(list)) = &stamped.answer else { return None };
        let live = list.get(&vmid)?;
        let age = self.began.since(stamped.asked);

        // If pvestatd hangs, the last broadcast stays older than the list however old that gets.
        let broadcast = cache.reports.get(endpoints.node(&guest.host));
        let no_broadcast_since =
            broadcast.is_some_and(|(_, seen)| seen.monotonic <= stamped.asked.monotonic);
        // A list of this turn always wins. An earlier one wins while the broadcast may be older
        // still, unless a task has made the `change` that the broadcast shows.
        let list_wins_against = |change: PowerChange| {
            if age.is_zero() {
                return true;
            }
            let broadcast_may_be_older = age < REPORTED_WITHIN || no_broadcast_since;
            broadcast_may_be_older && self.last_power_change(vmid, stamped.asked) != Some(change)
        };

        let is_newer = match (&guest.status, &live.status) {
            (RunState::Unknown, _) => age < REPORTED_WITHIN,
            (RunState::Stopped, RunState::Running) => list_wins_against(PowerChange::Stop),
            (RunState::Running | RunState::Other(_), RunState::Stopped) => {
                // A run that began before the list showed the guest stopped is over.
                let began_before_list = guest.uptime_seconds > Some(age.as_secs());
                list_wins_against(PowerChange::Start) || began_before_list
            }
            _ => false,
        };
        is_newer.then_some(NewerState { vmid, live, age })
    }

    /// The last start or stop of a guest that has not failed. Tasks that ended well before its host
    /// was `asked` are left out: they cannot explain a state that is newer than the host's answer.
    fn last_power_change(&self, vmid: Vmid, asked: Moment) -> Option<PowerChange> {
        let last = self
            .tasks
            .iter()
            .flat_map(|list| list.tasks.iter())
            .filter(|task| task.ended_at.is_none_or(|end| asked.civil <= end + CLOCK_SKEW))
            .filter(|task| {
                matches!(task.kind, TaskKind::Start | TaskKind::Stop | TaskKind::Hibernate)
            })
            .filter(|task| task.guest == Some(vmid) && task.succeeded() != Some(false))
            .max_by_key(|task| (task.started, task.running(), task.ended_at))?;
        Some(if last.kind == TaskKind::Start { PowerChange::Start } else { PowerChange::Stop })
    }

    /// Adds every host that `spot.yaml` or PVE names.
    fn add_hosts(&self, endpoints: &Endpoints, cache: &ResultCache, seen: &mut Observation) {
        let nodes = self.status.as_ref().map(|status| &status.nodes);
        let configured =
            endpoints.hosts.iter().map(|(host, endpoint)| (host.clone(), endpoint.node.clone()));
        let found = nodes
            .into_iter()
            .flatten()
            .map(|entry| (endpoints.host(&entry.node), entry.node.clone()));

        for (host, node) in configured.chain(found) {
            let reported = self.nodes.iter().find(|entry| entry.node == node);
            let member = nodes.and_then(|nodes| nodes.iter().find(|entry| entry.node == node));
            // While no host answers, the last known node list applies.
            let listed = cache.listed.as_ref().is_none_or(|listed| listed.contains(&node));

            // A shutdown may leave HA's maintenance mode set until the host is back, although no
            // person asked for it. So the mode is ignored while the host is off.
            let off = member.is_some_and(|entry| !entry.online);
            if !off && reported.is_some_and(|entry| entry.maintenance) {
                seen.in_maintenance.insert(host.clone());
            }

            let entry = ObservedHost {
                member: member.map(|entry| entry.online),
                listed: member.is_some() || (nodes.is_none() && listed),
                has_url: endpoints.has_url(&host),
                address: member.and_then(|entry| entry.address.clone()),
                reported: reported.map_or(ReportedStatus::Unknown, reported_as),
                uptime_seconds: reported.and_then(|entry| entry.uptime_seconds),
                memory: reported.and_then(memory).or_else(|| {
                    let online = member.is_some_and(|entry| entry.online);
                    if online { self.memory_from_readiness(cache, &host) } else { None }
                }),
                cpu: reported.and_then(|entry| entry.cpu),
                node,
            };

            let mut observed = cache.equipment.get(&host).cloned().unwrap_or_default();
            observed.equipment.architecture = reported.and_then(|entry| entry.architecture.clone());
            seen.equipment.insert(host.clone(), observed);
            seen.logins.extend(cache.logins.get(&host).map(|logins| (host.clone(), *logins)));
            seen.hosts.insert(host, entry);
        }
    }
}

/// Adds what is known of a standalone host. Whether a silent one is off depends on the journal.
pub fn as_standalone(seen: &mut Observation, host: HostName, cache: &ResultCache) {
    let silent_for = cache.silent_since.map(|since| seen.at.since(since));
    // Its last tasks show whether it was shut down.
    if silent_for.is_some()
        && let Some(list) = &cache.tasks
    {
        seen.tasks = list.tasks.clone();
    }

    // The vote of a cluster of one is no reason to stay on.
    seen.config_version = None;
    seen.standalone = Some(StandaloneHost { host, silent_for });
}

fn reported_as(entry: &NodeResource) -> ReportedStatus {
    match entry.status.as_str() {
        "online" => ReportedStatus::Online,
        "offline" => ReportedStatus::Offline,
        _ => ReportedStatus::Unknown,
    }
}

fn memory(entry: &NodeResource) -> Option<Memory> {
    Some(Memory { total_bytes: entry.memory_total_bytes?, used_bytes: entry.memory_used_bytes? })
}

/// A guest's traffic, with its rates since the poll `before`. The counters change only with a
/// broadcast of its host, so the time between them is taken from the guest's uptime.
fn traffic(guest: &GuestResource, before: Option<&ObservedGuest>) -> Option<Traffic> {
    let bytes = guest.carried_bytes?;
    let GuestResource { sent_bytes, received_bytes, .. } = *guest;
    let rates = || {
        let (last, uptime) = before.and_then(|last| Some((last.traffic?, last.uptime_seconds?)))?;
        Some(match guest.uptime_seconds?.checked_sub(uptime)? {
            // The same broadcast again.
            0 => [last.bytes_per_second, last.sent_per_second, last.received_per_second],
            passed => [
                bytes.checked_sub(last.bytes)?,
                sent_bytes.saturating_sub(last.sent_bytes),
                received_bytes.saturating_sub(last.received_bytes),
            ]
            .map(|carried| Some(carried / passed)),
        })
    };

    let [bytes_per_second, sent_per_second, received_per_second] = rates().unwrap_or_default();
    Some(Traffic {
        bytes,
        bytes_per_second,
        sent_bytes,
        sent_per_second,
        received_bytes,
        received_per_second,
    })
}

fn observed_guest(guest: GuestResource, host: HostName) -> ObservedGuest {
    ObservedGuest {
        kind: if guest.container { GuestKind::Ct } else { GuestKind::Vm },
        host,
        name: guest.name,
        status: guest.status,
        template: guest.template,
        tags: guest.tags,
        pool: guest.pool,
        lock: guest.lock,
        memory_bytes: guest.memory_bytes,
        used_bytes: guest.used_bytes,
        cpu: guest.cpu,
        ha: guest.ha,
        uptime_seconds: guest.uptime_seconds,
        traffic: None,
    }
}
