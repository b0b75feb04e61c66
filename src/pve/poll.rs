//! The basic poll: three requests to one host, combined into an [`Observation`].
//!
//! A host that does not answer is skipped and then avoided for a while, so that the look stays at
//! three requests while the preferred host is off. It is tried again when the others see it online.
//! A host that answers without quorum may be partitioned, so another one is asked as well.
//!
//! Every member has the same list of tasks. Now and then it is read from one of the others, which
//! shows without a further request whether the API of that host still answers.

use std::collections::BTreeMap;
use std::time::Duration;

use spot_model::{
    Answer, CLOCK_SKEW, CowArc, Gap, GuestKind, Guests, HostName, LiveGuest, Memory, Moment,
    Observation, ObservationPart, ObservedGuest, ObservedHost, ObservedStorage, ObservedTask,
    Question, REPORTED_WITHIN, ReportedStatus, RunState, StandaloneHost, TaskKind, Traffic, Vmid,
};

use super::client::{READ_LIMIT, ReadError};
use super::tasks::TaskList;
use super::wire::{ClusterStatus, GuestResource, NodeResource, Resources, StorageResource};
use super::{Endpoints, ResultCache};
use crate::questions::ApiJob;

/// How long the basic poll skips a host that did not answer.
const SILENT_HOST_BACKOFF: Duration = Duration::from_secs(300);

/// How often the API of each member is checked.
const API_CHECKED_EVERY: Duration = Duration::from_mins(10);
/// The time limit of that check, which leaves the look enough time to ask its usual host instead.
const API_CHECK_LIMIT: Duration = Duration::from_secs(2);

/// Until the first report after a boot, what a host says of its memory is used for this long.
const SAID_ITSELF: Duration = Duration::from_secs(30);

/// The result of a basic poll.
pub struct PollResult {
    pub began: Moment,
    /// Whether an observation has included it. A look that was late for its own turn waits for the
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

/// Reads the cluster's status into `look`, from a host with quorum if there is one. Returns that
/// host; if none answers, `look` gets the reasons as gaps.
async fn read_status(asking: &mut ApiJob<'_>, look: &mut PollResult) -> Option<HostName> {
    let context = asking.context();
    let client = &context.client;
    let mut errors = Vec::new();
    let mut refused = Vec::new();
    let hosts = context.likeliest(look.began);
    for host in hosts {
        if look.from.is_some() && context.cache.borrow().avoids(&host, asking.now().monotonic) {
            continue;
        }
        match asking.at(&host, client.cluster_status(&host)).await {
            Ok(status) => {
                let quorate = status.quorate;
                if quorate || look.from.is_none() {
                    look.from = Some(host.clone());
                    look.status = Some(status);
                }
                if quorate {
                    break;
                }
            }
            Err(trouble) => {
                let everywhere = matches!(trouble, ReadError::Refused { status: 403, .. });
                look.unanswered = client.standalone.get()
                    && matches!(trouble, ReadError::Unreached(_) | ReadError::Lost(_));
                errors.push(trouble.to_string());
                if matches!(trouble, ReadError::Refused { status: 401, .. }) {
                    context.cache.borrow_mut().refused.push(trouble.to_string());
                    refused.push(host.clone());
                }
                // The same privilege is missing at every host.
                if everywhere {
                    break;
                }
                look.silent.push((host, asking.now().monotonic + SILENT_HOST_BACKOFF));
                // Without quorum most other hosts are off, and each costs seconds until the
                // timeout; so one per look.
                if look.from.is_some() {
                    break;
                }
            }
        }
    }
    if look.from.is_none() {
        // Keep asking hosts that reject the token, so that the message stays the same and the same
        // host gives it first.
        look.silent.retain(|(host, _)| !refused.contains(host));
        if errors.is_empty() {
            errors.push("spot.yaml names no host with an address".into());
        }
        look.gap(ObservationPart::Status, errors.join("; "));
        look.gap(ObservationPart::Resources, "no host answered".into());
        look.gap(ObservationPart::Tasks, "no host answered".into());
    }
    look.from.clone()
}

/// Asks the first host that answers; `began` is when the look was asked for.
pub async fn look(asking: &mut ApiJob<'_>, began: Moment) -> PollResult {
    let mut look = PollResult::blank(began);
    let Some(host) = read_status(asking, &mut look).await else { return look };
    let context = asking.context();
    let client = &context.client;
    let resources = asking.at(&host, client.resources(&host)).await;
    let endpoints = context.endpoints();
    match resources {
        Ok(resources) => look.take(resources, &endpoints, &context.cache.borrow().guests),
        Err(trouble) => look.gap(ObservationPart::Resources, trouble.to_string()),
    }
    let last = context.cache.borrow().tasks.clone();
    let read = |body: &[u8]| TaskList::read(body, last.clone(), &endpoints);
    let due = look.next_api_to_check(&endpoints, &mut context.cache.borrow_mut());
    if let Some(other) = due {
        // It takes no permit, because reads that hang at that host must not hold up the look.
        look.tasks = client.cluster_tasks(&other, API_CHECK_LIMIT, read).await.ok();
        if look.tasks.is_some() {
            return look;
        }
        context.cache.borrow_mut().doubtful_api = Some(other);
    }
    match asking.at(&host, client.cluster_tasks(&host, READ_LIMIT, read)).await {
        Ok(tasks) => look.tasks = Some(tasks),
        Err(trouble) => look.gap(ObservationPart::Tasks, trouble.to_string()),
    }
    look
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

    /// A look that has not finished. PVE delays the rejection of a token by 3 s, so two such
    /// replies never arrive in time; the first one already tells the owner what is wrong.
    pub fn late(began: Moment, limit: Duration, refused: &[String]) -> PollResult {
        let mut look = PollResult::blank(began);
        let why = match refused {
            [] => format!("no answer within {} s", limit.as_secs()),
            refused => refused.join("; "),
        };
        for what in [ObservationPart::Status, ObservationPart::Resources, ObservationPart::Tasks] {
            look.gap(what, why.clone());
        }
        look
    }

    /// The member whose API this look checks, if one is due. A new one is due after an interval.
    fn next_api_to_check(
        &self,
        endpoints: &Endpoints,
        cache: &mut ResultCache,
    ) -> Option<HostName> {
        let online = self.status.as_ref()?.nodes.iter().filter(|node| node.online);
        let others = online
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
    fn take(&mut self, resources: Resources, endpoints: &Endpoints, before: &Guests) {
        let mut guests = BTreeMap::new();
        for guest in resources.guests {
            let vmid = Vmid(guest.vmid);
            let host = endpoints.host(&guest.node);
            let traffic = traffic(&guest, before.get(&vmid).filter(|last| last.host == host));
            let guest = ObservedGuest { traffic, ..guest_seen(guest, host) };
            if guests.insert(vmid, guest).is_some() {
                self.gap(ObservationPart::Resources, format!("guest {vmid} is listed twice"));
            }
        }
        let storage = |storage: StorageResource| ObservedStorage {
            host: endpoints.host(&storage.node),
            name: storage.storage,
            kind: storage.kind,
            shared: storage.shared,
            available: storage.available,
            free_bytes: storage.free_bytes,
        };
        self.storages = resources.storages.into_iter().map(storage).collect::<Vec<_>>().into();
        self.guests = Some(Guests::from(guests).into());
        self.nodes = resources.nodes;
    }

    /// Stores in the cache what later polls and questions need.
    pub fn remember(&self, cache: &mut ResultCache, endpoints: &Endpoints) {
        if let Some(host) = &self.from {
            cache.avoid.remove(host);
        }
        cache.avoid.extend(self.silent.iter().cloned());
        if self.unanswered {
            cache.silent_since.get_or_insert(self.began);
        } else if cache.silent_since.take().is_some() {
            // What could not be read while the host was off is asked again at once.
            cache.answers.retain(|_, stamped| stamped.answer.is_ok());
        }
        if let Some(status) = &self.status {
            cache.listed = Some(status.nodes.iter().map(|node| node.node.clone()).collect());
            let online = status.nodes.iter().filter(|node| node.online);
            cache.online = online.map(|node| endpoints.host(&node.node)).collect();
        }
        if let Some(guests) = &self.guests {
            cache.guests = guests.clone();
            let shared = self.storages.iter().filter(|storage| storage.shared);
            cache.shared = shared.map(|storage| storage.name.clone()).collect();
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

    /// The look as an observation.
    pub fn observation(&self, endpoints: &Endpoints, cache: &ResultCache) -> Observation {
        let mut seen = Observation::blank(self.began);
        seen.gaps = self.gaps.clone();
        if let Some(status) = &self.status {
            seen.cluster = status.name.clone();
            seen.quorate = Some(status.quorate);
            seen.config_version = status.config_version;
            // The host states its own name; spot.yaml may list its address under the wrong one.
            let local = status.nodes.iter().find(|node| node.local);
            seen.seen_from =
                local.map(|node| endpoints.host(&node.node)).or_else(|| self.from.clone());
        }
        self.hosts(endpoints, cache, &mut seen);
        seen.guests = self.guests.clone().unwrap_or_default();
        for (vmid, own, age) in self.own_guests(endpoints, cache) {
            if let Some(guest) = seen.guests.get_mut(&vmid) {
                if guest.status == RunState::Stopped {
                    guest.uptime_seconds = Some(age.as_secs());
                    guest.lock = guest.lock.take().or(own.lock.clone());
                }
                guest.status = own.status.clone();
                guest.memory_bytes = guest.memory_bytes.or(own.memory_bytes);
            }
        }
        seen.storages = self.storages.clone();
        seen.tasks = self.tasks(cache);
        seen
    }

    /// The cluster's list of tasks. It may still show one as running whose end its host has told.
    fn tasks(&self, cache: &ResultCache) -> CowArc<Vec<ObservedTask>> {
        let Some(list) = &self.tasks else { return CowArc::default() };
        let mut tasks = list.tasks.clone();
        for (place, task) in list.tasks.iter().enumerate().filter(|(_, task)| task.running()) {
            let own = cache.answers.get(&Question::Task(task.upid.clone()));
            if let Some(Ok(Answer::Task(Some(own)))) = own.map(|known| &known.answer)
                && !own.running()
            {
                tasks[place] = own.clone();
            }
        }
        tasks
    }

    /// The memory of a host that has booted and not yet reported to the cluster.
    fn own_report(&self, cache: &ResultCache, host: &HostName) -> Option<Memory> {
        let stamped = cache.answers.get(&Question::Readiness(host.clone()))?;
        match &stamped.answer {
            Ok(Answer::Readiness(ready)) if self.began.since(stamped.asked) < SAID_ITSELF => {
                ready.memory
            }
            Ok(_) | Err(_) => None,
        }
    }

    /// The guests whose state their host's own list knows better than its last report to the
    /// cluster: it has booted and not reported yet, or they have started or stopped since.
    fn own_guests<'a>(
        &self,
        endpoints: &Endpoints,
        cache: &'a ResultCache,
    ) -> Vec<(Vmid, &'a LiveGuest, Duration)> {
        if !cache.answers.keys().any(|question| matches!(question, Question::LiveGuests(_))) {
            return Vec::new();
        }
        // The cluster's list of tasks may stand still. A task that was over long before the host
        // was `asked` explains nothing that is newer than its answer.
        let last_turn = |vmid: Vmid, asked: Moment| {
            let tasks = self.tasks.iter().flat_map(|list| list.tasks.iter());
            let tasks = tasks
                .filter(|task| task.ended_at.is_none_or(|end| asked.civil <= end + CLOCK_SKEW));
            let turns = tasks.filter(|task| {
                let turns =
                    matches!(task.kind, TaskKind::Start | TaskKind::Stop | TaskKind::Hibernate);
                turns && task.guest == Some(vmid) && task.succeeded() != Some(false)
            });
            let last = turns.max_by_key(|task| (task.started, task.running(), task.ended_at));
            last.map(|task| task.kind == TaskKind::Start)
        };
        let if_newer = |(vmid, guest): (&Vmid, &ObservedGuest)| {
            let stamped = cache.answers.get(&Question::LiveGuests(guest.host.clone()))?;
            let Ok(Answer::LiveGuests(live)) = &stamped.answer else { return None };
            let listed = live.get(vmid)?;
            let age = self.began.since(stamped.asked);
            // A host whose pvestatd hangs has not reported since, however long ago that is.
            let report = cache.reports.get(endpoints.node(&guest.host));
            let hangs = report.is_some_and(|(_, seen)| seen.monotonic <= stamped.asked.monotonic);
            // The report may be older than the list, unless a task explains what it shows.
            let unless = |started| {
                let may_be_older = age < REPORTED_WITHIN || hangs;
                age.is_zero() || may_be_older && last_turn(*vmid, stamped.asked) != Some(started)
            };
            let newer = match (&guest.status, &listed.status) {
                (RunState::Unknown, _) => age < REPORTED_WITHIN,
                (RunState::Stopped, RunState::Running) => unless(false),
                // However late the report is: it may show a run that had begun before.
                (RunState::Running | RunState::Other(_), RunState::Stopped) => {
                    unless(true) || guest.uptime_seconds > Some(age.as_secs())
                }
                _ => false,
            };
            newer.then_some((*vmid, listed, age))
        };
        self.guests.iter().flat_map(|guests| guests.iter()).filter_map(if_newer).collect()
    }

    /// Every host that `spot.yaml` or PVE names.
    fn hosts(&self, endpoints: &Endpoints, cache: &ResultCache, seen: &mut Observation) {
        let nodes = self.status.as_ref().map(|status| &status.nodes);
        let configured = endpoints.hosts.iter().map(|(host, end)| (host.clone(), end.node.clone()));
        let found = nodes.into_iter().flatten().map(|node| &node.node);
        let found = found.map(|node| (endpoints.host(node), node.clone()));
        for (host, node) in configured.chain(found) {
            let reported = self.nodes.iter().find(|entry| entry.node == node);
            let member = nodes.and_then(|nodes| nodes.iter().find(|entry| entry.node == node));
            // While no host answers, the last known node list applies.
            let listed = cache.listed.as_ref().is_none_or(|listed| listed.contains(&node));
            // A shutdown may leave this mode set until the host is back, although no person asked
            // for it.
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
                    if online { self.own_report(cache, &host) } else { None }
                }),
                cpu: reported.and_then(|entry| entry.cpu),
                node,
            };
            let mut offered = cache.equipment.get(&host).cloned().unwrap_or_default();
            offered.equipment.architecture = reported.and_then(|entry| entry.architecture.clone());
            seen.equipment.insert(host.clone(), offered);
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

/// The rate between two broadcasts of a guest's host, which count the guest's uptime too.
fn traffic(guest: &GuestResource, before: Option<&ObservedGuest>) -> Option<Traffic> {
    let bytes = guest.carried_bytes?;
    let sent_bytes = guest.sent_bytes;
    let rates = || {
        let (last, uptime) = before.and_then(|last| Some((last.traffic?, last.uptime_seconds?)))?;
        match guest.uptime_seconds?.checked_sub(uptime)? {
            // The same broadcast again.
            0 => last.bytes_per_second.zip(last.sent_per_second),
            passed => Some((
                bytes.checked_sub(last.bytes)? / passed,
                sent_bytes.saturating_sub(last.sent_bytes) / passed,
            )),
        }
    };
    let (bytes_per_second, sent_per_second) = rates().unzip();
    Some(Traffic { bytes, bytes_per_second, sent_bytes, sent_per_second })
}

fn guest_seen(guest: GuestResource, host: HostName) -> ObservedGuest {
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
