//! Answers [`Question`]s: which API calls each one needs, at which host, and how the replies
//! combine.
//!
//! A host's own state is read at its own address; for a host without an address the answer says so.
//! Anything doubtful becomes a [`Gap`] with a reason, never a default value.

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::time::Duration;

use jiff::Timestamp;
use spot_backend::{Clock, Transport, WorkGuard};
use spot_model::{
    Answer, BackupJob, ConfiguredVotes, Gap, GuestFacts, GuestKind, HaPlacement, HaStatus,
    HostName, LiveGuest, LocalVolume, Mac, Membership, Moment, ObservedCeph, ObservedReplication,
    ObservedTask, PassthroughDevice, Permissions, Question, Readiness, Replications, RunState,
    StampedAnswer, StorageConfig, Vmid, VolumeKind,
};

use super::client::ReadError;
use super::wire::{self, Precondition};
use super::{JobContext, TASK_AGAIN, api_name, evidence, tasks};
use crate::read_limiter;

/// PVE may delay its own start of guests by up to 300 s after the boot. If no such task is listed
/// long after that, it has been rotated out of the task list.
const STARTALL_TRACE: Duration = Duration::from_secs(1800);
/// How long after a failure the same question is asked once more: PVE's daemons restart in 3 s, at
/// each of their updates.
const ONCE_MORE_AFTER: Duration = Duration::from_secs(5);
/// A read that took longer to fail hangs on something, and would do so again.
const FAILS_WITHIN: Duration = Duration::from_secs(10);
/// Tolerated clock difference when a host's boot time is compared with its tasks.
const CLOCK_SLACK: Duration = Duration::from_secs(60);

/// API access for one background job. It holds the job's [`WorkGuard`], so that a simulated clock
/// does not jump while the job runs, and it respects the limit on concurrent reads per host.
pub struct ApiJob<'a, T, C> {
    context: &'a JobContext<T, C>,
    working: Option<WorkGuard>,
    /// Hosts whose last failure was transient, so that a retry may succeed.
    unreached: BTreeSet<HostName>,
}

/// Whether a question is retried once before it counts as failed. Questions about a booting host
/// or about a task are not retried, because they are asked again in the next turn anyway.
fn counts_at_once(question: &Question) -> bool {
    match question {
        Question::Up(_)
        | Question::Readiness(_)
        | Question::Task(_)
        | Question::TaskReason(_)
        | Question::TaskProgress(_) => true,
        Question::Evidence(_)
        | Question::LiveGuests(_)
        | Question::Membership(_)
        | Question::Device(_)
        | Question::OtherNodes(_)
        | Question::ReportedGuests(_)
        | Question::Permissions
        | Question::ConfiguredVotes
        | Question::BackupJobs
        | Question::WakeAddress(_)
        | Question::Guest(_)
        | Question::Replications
        | Question::HaStatus
        | Question::Ceph(_)
        | Question::Storages
        | Question::Check { .. }
        | Question::Hook(_)
        | Question::MachineTasks(_)
        | Question::Power(_)
        | Question::Tasks { .. } => false,
    }
}

/// The question's name in a gap.
pub fn name(question: &Question) -> String {
    match question {
        Question::Evidence(host) => format!("evidence of {host}"),
        Question::LiveGuests(host) => format!("guests of {host}"),
        Question::Membership(host) => format!("membership of {host}"),
        Question::Device(host) => format!("QDevice as {host} sees it"),
        Question::OtherNodes(host) => format!("whether {host} is in a cluster"),
        Question::ReportedGuests(host) => format!("all guests of {host}"),
        Question::Up(host) => format!("whether {host} is up"),
        Question::Readiness(host) => format!("readiness of {host}"),
        Question::Permissions => "permissions".into(),
        Question::ConfiguredVotes => "configured votes".into(),
        Question::BackupJobs => "backup jobs".into(),
        Question::WakeAddress(host) => format!("wake address of {host}"),
        Question::Guest(guest) => format!("configuration of guest {guest}"),
        Question::Replications => "replication jobs".into(),
        Question::HaStatus => "the HA manager's status".into(),
        Question::Ceph(host) => format!("Ceph on {host}"),
        Question::Storages => "storages as configured".into(),
        Question::Check { host, check } => format!("check {check} of {host}"),
        Question::Hook(run) => format!("hook {} of {}", run.hook, run.host),
        Question::MachineTasks(host) => format!("tasks of {host}"),
        Question::Power(way) => format!("what {way} shows"),
        Question::Task(upid) => format!("task {upid}"),
        Question::TaskReason(upid) | Question::TaskProgress(upid) => {
            format!("the log of task {upid}")
        }
        Question::Tasks { host, guest: Some(guest), .. } => {
            format!("tasks of guest {guest} on {host}")
        }
        Question::Tasks { host, guest: None, .. } => format!("tasks of {host}"),
    }
}

impl<'a, T: Transport, C: Clock> ApiJob<'a, T, C> {
    pub fn new(context: &'a JobContext<T, C>, working: WorkGuard) -> ApiJob<'a, T, C> {
        ApiJob { context, working: Some(working), unreached: BTreeSet::new() }
    }

    pub fn context(&self) -> &'a JobContext<T, C> {
        self.context
    }

    pub fn now(&self) -> Moment {
        self.context.clock.now()
    }

    /// Returns the guard, to be passed on with the result.
    pub fn end(self) -> WorkGuard {
        self.working.unwrap_or_default()
    }

    /// Whether this answer failed only because a host that is online could not be reached just now.
    pub fn may_pass(&self, question: &Question, found: &StampedAnswer) -> bool {
        let incomplete = match &found.answer {
            Ok(Answer::Replications(all)) => !all.unread.is_empty(),
            Ok(_) => false,
            Err(_) => true,
        };
        let online = &self.context.cache.borrow().online;
        incomplete
            && !counts_at_once(question)
            && self.now().since(found.asked) <= FAILS_WITHIN
            && self.unreached.iter().any(|host| online.contains(host))
    }

    /// Asks once more, a few seconds later.
    pub async fn once_more(&mut self, question: &Question) -> StampedAnswer {
        let at = self.now().monotonic + ONCE_MORE_AFTER;
        let working = self.working.take().unwrap_or_default();
        self.working = Some(self.context.clock.rest_until(at, working).await);
        StampedAnswer { asked: self.now(), answer: self.answer(question).await }
    }

    /// Runs `call` as soon as the limit on concurrent reads at `host` allows it.
    pub async fn at<R>(
        &mut self,
        host: &HostName,
        call: impl Future<Output = Result<R, ReadError>>,
    ) -> Result<R, ReadError> {
        let working = self.working.take().unwrap_or_default();
        let (place, working) =
            read_limiter::enter(&self.context.limiter, &self.context.clock, host, working).await;
        self.working = Some(working);
        let answer = call.await;
        drop(place);
        if answer.as_ref().is_err_and(ReadError::is_transient) {
            self.unreached.insert(host.clone());
        }
        answer
    }

    /// Reads the state of a running task until it has ended, as long as observations ask about it
    /// and do not read it more often themselves.
    pub async fn watch(mut self, task: Question) {
        loop {
            let again = self.now().monotonic + TASK_AGAIN;
            let working = self.working.take().unwrap_or_default();
            self.working = Some(self.context.clock.rest_until(again, working).await);
            let (asked, names) = {
                let (now, cache) = (self.now(), self.context.cache.borrow());
                if !cache.watched.contains(&task) {
                    return;
                }
                let lately = |known: &StampedAnswer| now.since(known.asked) < TASK_AGAIN;
                if cache.pending.contains(&task) || cache.answers.get(&task).is_some_and(lately) {
                    continue;
                }
                (now, cache.names)
            };
            let found = StampedAnswer { asked, answer: self.answer(&task).await };
            if found.task_runs() {
                continue;
            }
            let mut cache = self.context.cache.borrow_mut();
            if cache.watched.remove(&task) {
                cache.answer(&task, found, names);
            }
            cache.tell(self.end());
            return;
        }
    }

    pub async fn answer(&mut self, question: &Question) -> Result<Answer, Gap> {
        let found = match question {
            Question::Evidence(host) => self.evidence(host).await,
            Question::LiveGuests(host) => self.live_guests(host).await,
            Question::Membership(host) => self.membership(host).await.map(Answer::Membership),
            Question::Device(host) => self.device(host).await,
            Question::OtherNodes(host) => self.other_nodes(host).await,
            Question::ReportedGuests(host) => self.reported_guests(host).await,
            Question::Up(host) => self.up(host).await,
            Question::Readiness(host) => self.readiness(host).await,
            Question::Permissions
            | Question::ConfiguredVotes
            | Question::BackupJobs
            | Question::HaStatus
            | Question::Storages => self.anywhere(question).await,
            Question::WakeAddress(host) => self.wake_address(host).await,
            Question::Guest(guest) => self.guest(*guest).await,
            Question::Replications => self.replications().await,
            Question::Ceph(host) => self.ceph(host).await,
            Question::Check { check, .. } => Err(format!("`{check}` is no question to PVE")),
            Question::Hook(_) | Question::MachineTasks(_) | Question::Power(_) => {
                Err("this is no question to PVE".to_owned())
            }
            Question::Task(upid) => self.task(upid).await,
            Question::TaskReason(upid) => {
                let lines = self.task_log_end(upid).await;
                lines.map(|lines| Answer::TaskReason(tasks::reason(&lines)))
            }
            Question::TaskProgress(upid) => {
                let lines = self.task_log_end(upid).await;
                lines.map(|lines| Answer::TaskProgress(tasks::progress(&lines)))
            }
            Question::Tasks { host, guest, since } => {
                self.tasks(host, *guest, since.as_second()).await
            }
        };
        found.map_err(|why| Gap { what: name(question), why })
    }

    /// An error if `spot.yaml` has no address for the host.
    fn own_address(&self, host: &HostName) -> Result<(), String> {
        if self.context.endpoints().has_url(host) {
            return Ok(());
        }
        Err(format!("spot.yaml names no address for {host}; add its URL under `hosts`"))
    }

    async fn evidence(&mut self, host: &HostName) -> Result<Answer, String> {
        self.own_address(host)?;
        let endpoints = self.context.endpoints();
        let node = endpoints.node(host);
        let report =
            self.at(host, self.context.client.report(host, node)).await.map_err(describe)?;
        let evidence = evidence::read(&report, node, |node| endpoints.host(node))
            .map_err(|why| format!("the report of {host}: {why}"))?;
        Ok(Answer::Evidence(evidence.into()))
    }

    async fn other_nodes(&mut self, host: &HostName) -> Result<Answer, String> {
        self.own_address(host)?;
        let endpoints = self.context.endpoints();
        let call = self.context.client.other_nodes(host, endpoints.node(host));
        Ok(Answer::OtherNodes(self.at(host, call).await.map_err(describe)?))
    }

    async fn reported_guests(&mut self, host: &HostName) -> Result<Answer, String> {
        self.own_address(host)?;
        let endpoints = self.context.endpoints();
        let call = self.context.client.report(host, endpoints.node(host));
        let report = self.at(host, call).await.map_err(describe)?;
        evidence::guests(&report).map(Answer::ReportedGuests)
    }

    async fn live_guests(&mut self, host: &HostName) -> Result<Answer, String> {
        self.own_address(host)?;
        let endpoints = self.context.endpoints();
        let node = endpoints.node(host);
        let mut guests = BTreeMap::new();
        for kind in [GuestKind::Vm, GuestKind::Ct] {
            let call = self.context.client.guests(host, node, api_name(kind));
            for entry in self.at(host, call).await.map_err(describe)? {
                let guest = LiveGuest {
                    kind,
                    status: RunState::parse(&entry.status),
                    memory_bytes: entry.memory_bytes,
                    lock: entry.lock,
                    template: entry.template,
                };
                if guests.insert(Vmid(entry.vmid), guest).is_some() {
                    return Err(format!("{host} lists guest {} twice", entry.vmid));
                }
            }
        }
        Ok(Answer::LiveGuests(guests))
    }

    async fn membership(&mut self, host: &HostName) -> Result<Membership, String> {
        self.own_address(host)?;
        let endpoints = self.context.endpoints();
        let status =
            self.at(host, self.context.client.cluster_status(host)).await.map_err(describe)?;
        let local = status.nodes.iter().find(|node| node.local);
        // If another host's view counted as this host's, one vote would count twice.
        match local {
            Some(local) if local.node == endpoints.node(host) => {}
            Some(local) if endpoints.hosts.values().all(|named| named.node != local.node) => {
                return Err(format!(
                    "what answers at the address of {host} calls itself `{}`, and its policy calls it \
                     `{}`; write `node: {}` at {host}, or correct its URL in spot.yaml",
                    local.node,
                    endpoints.node(host),
                    local.node
                ));
            }
            Some(local) => {
                return Err(format!(
                    "the address of {host} in spot.yaml is {}'s; correct its URL",
                    endpoints.host(&local.node)
                ));
            }
            None => return Err(format!("{host} does not say which host it is")),
        }
        let member = |node: wire::NodeMember| (endpoints.host(&node.node), node.online);
        Ok(Membership {
            quorate: status.quorate,
            config_version: status.config_version,
            members: status.nodes.into_iter().map(member).collect(),
        })
    }

    async fn device(&mut self, host: &HostName) -> Result<Answer, String> {
        self.own_address(host)?;
        let link = self.at(host, self.context.client.device_link(host)).await.map_err(describe)?;
        Ok(Answer::Device(link))
    }

    /// Any reply means that the host is up. Without quorum or pmxcfs it may reject even a valid
    /// token.
    async fn up(&mut self, host: &HostName) -> Result<Answer, String> {
        self.own_address(host)?;
        let answered = self.at(host, self.context.client.cluster_status(host)).await;
        let silent = matches!(
            answered,
            Err(ReadError::Unreached(_) | ReadError::Untrusted(_) | ReadError::Lost(_))
        );
        Ok(Answer::Up(!silent))
    }

    async fn readiness(&mut self, host: &HostName) -> Result<Answer, String> {
        let quorate = self.membership(host).await?.quorate;
        let client = &self.context.client;
        let endpoints = self.context.endpoints();
        let node = endpoints.node(host);
        let (uptime, processor, memory) =
            self.at(host, client.node_status(host, node)).await.map_err(describe)?;
        let storages_missing =
            self.at(host, client.storages_missing(host, node)).await.map_err(describe)?;
        let filter = [("typefilter", "startall"), ("limit", "20")];
        let started = self.at(host, client.node_tasks(host, node, &filter)).await;
        let started = started.unwrap_or_default().into_iter();
        let started: Vec<ObservedTask> =
            started.filter_map(|task| self.task_seen(task).ok()).collect();
        let mut startall_done = startall_done(&started, uptime, self.now().civil.as_second());
        // A host that was off for weeks may have started the task with a wrong clock. Its own time
        // then tells which boot the task belongs to.
        if startall_done.is_none()
            && !started.is_empty()
            && let Ok(there) = self.at(host, client.node_time(host, node)).await
        {
            startall_done = self::startall_done(&started, uptime, there);
        }
        Ok(Answer::Readiness(Readiness {
            api: true,
            quorate,
            uptime_seconds: uptime,
            storages_missing,
            startall_done,
            processor,
            memory,
        }))
    }

    /// Asks for a cluster-wide fact at the host most likely to answer, then at the next, because
    /// the first host in spot.yaml may be off.
    async fn anywhere(&mut self, question: &Question) -> Result<Answer, String> {
        let mut told = Vec::new();
        for host in self.context.likeliest(self.now()) {
            let found = match question {
                Question::Permissions => self.permissions(&host).await,
                Question::ConfiguredVotes => self.configured_votes(&host).await,
                Question::BackupJobs => self.backup_jobs(&host).await,
                Question::HaStatus => self.ha_status(&host).await,
                _ => self.storages(&host).await,
            };
            match found {
                Ok(answer) => return Ok(answer),
                // The host has lost the cluster's files, and with them all tokens. Ask the next
                // one.
                Err(why @ ReadError::Refused { status: 401, .. }) => told.push(why.to_string()),
                // The host is up, and the others would give the same answer.
                Err(why @ (ReadError::Refused { .. } | ReadError::Unreadable(_))) => {
                    return Err(why.to_string());
                }
                Err(why) => told.push(why.to_string()),
            }
        }
        match told.as_slice() {
            [] => Err("spot.yaml names no host with an address".into()),
            whys => Err(whys.join("; ")),
        }
    }

    async fn permissions(&mut self, host: &HostName) -> Result<Answer, ReadError> {
        let by_path = self.at(host, self.context.client.permissions(host)).await?;
        Ok(Answer::Permissions(Permissions {
            token: self.context.endpoints().token.clone(),
            by_path,
        }))
    }

    async fn configured_votes(&mut self, host: &HostName) -> Result<Answer, ReadError> {
        let client = &self.context.client;
        // The version is read last. An edit between the two calls then shows as a file that is not
        // active yet.
        let votes = self.at(host, client.configured_votes(host)).await?;
        let config_version = self.at(host, client.config_version(host)).await?;
        let named = |(node, votes): (String, u32)| (self.context.endpoints().host(&node), votes);
        let hosts = votes.into_iter().map(named).collect();
        Ok(Answer::ConfiguredVotes(ConfiguredVotes { hosts, config_version }))
    }

    async fn backup_jobs(&mut self, host: &HostName) -> Result<Answer, ReadError> {
        let jobs = self.at(host, self.context.client.backup_jobs(host)).await?;
        let job = |job: wire::BackupEntry| {
            let next_run = job.next_run.map(|seconds| {
                let seconds = i64::try_from(seconds).unwrap_or(i64::MAX);
                Timestamp::from_second(seconds).map_err(|_| {
                    let why = format!("the next run of backup job {} is garbled", job.id);
                    ReadError::Unreadable(why)
                })
            });
            Ok(BackupJob {
                storage: job.storage,
                schedule: job.schedule.unwrap_or_default(),
                node: job.node.map(|node| self.context.endpoints().host(&node)),
                // Some versions report a next run for disabled jobs as well.
                next_run: next_run.transpose()?.filter(|_| job.enabled),
                enabled: job.enabled,
                id: job.id,
                whose: job.whose,
                repeats: job.repeats,
                has_script: job.has_script,
            })
        };
        Ok(Answer::BackupJobs(jobs.into_iter().map(job).collect::<Result<_, ReadError>>()?))
    }

    /// The setting is a file of the cluster, yet PVE forwards the call to the host. A host that is
    /// off gives no answer.
    async fn wake_address(&mut self, host: &HostName) -> Result<Answer, String> {
        let endpoints = self.context.endpoints();
        let node = endpoints.node(host);
        let to = self.context.entry_host(host);
        let mac =
            self.at(&to, self.context.client.wake_address(&to, node)).await.map_err(describe)?;
        Ok(Answer::WakeAddress(mac))
    }

    async fn guest(&mut self, guest: Vmid) -> Result<Answer, String> {
        let (place, shared) = {
            let cache = self.context.cache.borrow();
            let place = cache.guests.get(&guest).map(|seen| (seen.host.clone(), seen.kind));
            (place, cache.shared.clone())
        };
        let (host, kind) = place.ok_or("it is not among the guests that the token sees")?;
        let to = self.context.entry_host(&host);
        let path =
            format!("/nodes/{}/{}/{guest}", self.context.endpoints().node(&host), api_name(kind));
        let client = &self.context.client;
        let config = self.at(&to, client.guest_config(&to, &path)).await.map_err(describe)?;
        let precondition = self.at(&to, client.precondition(&to, &path)).await.map_err(describe)?;
        let named = |node: &str| self.context.endpoints().host(node);
        let mut facts = facts(kind, &config, precondition, &shared, named);
        // Only guests with local volumes can be replicated.
        if facts.local.iter().any(|volume| volume.replicated) {
            let node = self.context.endpoints().node(&host).to_owned();
            let vmid = guest.to_string();
            let call = client.replications(&to, &node, Some(&vmid));
            let jobs = self.at(&to, call).await.map_err(describe)?;
            let good =
                |job: &&wire::Replication| job.guest == guest.0 && !job.disabled && job.synced;
            facts.replicated_to = jobs.iter().filter(good).map(|job| named(&job.target)).collect();
            facts.replicating = jobs.iter().any(|job| job.guest == guest.0 && job.running);
            let all = jobs.iter().filter(|job| job.guest == guest.0);
            facts.replication_targets = all.map(|job| named(&job.target)).collect();
        }
        facts.on = Some(host);
        Ok(Answer::Guest(facts.into()))
    }

    /// Each node lists only the jobs of its own guests, so every member is asked.
    async fn replications(&mut self) -> Result<Answer, String> {
        let members = self.context.cache.borrow().online.clone();
        let mut all = Replications::default();
        for host in members {
            let to = self.context.entry_host(&host);
            let node = self.context.endpoints().node(&host).to_owned();
            let call = self.context.client.replications(&to, &node, None);
            let jobs = match self.at(&to, call).await {
                Ok(jobs) => jobs,
                // A member that is shutting down may not answer; the others still count.
                Err(why) => {
                    all.unread.insert(host, why.to_string());
                    continue;
                }
            };
            for job in jobs {
                all.jobs.push(ObservedReplication {
                    guest: Vmid(job.guest),
                    from: host.clone(),
                    to: self.context.endpoints().host(&job.target),
                    running: job.running,
                    disabled: job.disabled,
                    error: job.error,
                });
            }
        }
        Ok(Answer::Replications(all))
    }

    async fn ha_status(&mut self, to: &HostName) -> Result<Answer, ReadError> {
        let client = &self.context.client;
        let manager = self.at(to, client.manager_status(to)).await?;
        let shutdown_policy = self.at(to, client.shutdown_policy(to)).await?;
        let named = |node: &str| self.context.endpoints().host(node);
        let by_host = |all: BTreeMap<String, String>| {
            all.into_iter().map(|(node, word)| (named(&node), word)).collect()
        };
        // Without HA resources no placement needs to be read.
        let places = if manager.services.is_empty() {
            BTreeMap::new()
        } else {
            self.ha_places(to, &manager.nodes).await?
        };
        let services = manager.services.into_iter();
        Ok(Answer::HaStatus(Box::new(HaStatus {
            disarmed: manager.disarmed,
            hosts: by_host(manager.nodes),
            agents: by_host(manager.agents),
            services: services.map(|(sid, (node, word))| (sid, (named(&node), word))).collect(),
            shutdown_policy,
            places,
        })))
    }

    /// Where the HA resources belong. `nodes` lists every node that the HA manager tracks.
    async fn ha_places(
        &mut self,
        to: &HostName,
        nodes: &BTreeMap<String, String>,
    ) -> Result<BTreeMap<String, HaPlacement>, ReadError> {
        let client = &self.context.client;
        let resources = self.at(to, client.ha_resources(to)).await?;
        let rules = self.at(to, client.ha_rules(to)).await?;
        let by_group = rules.is_none();
        let all = match rules {
            Some(rules) => rules,
            None => self.at(to, client.ha_groups(to)).await?,
        };
        // While a node is still off after an upgrade, PVE 9 shows PVE 8's groups as rules. Their
        // `nofailback` still applies, but only the groups list it.
        let kept = !by_group && resources.iter().any(|resource| resource.group.is_some());
        let groups = if kept {
            self.at(to, client.ha_groups(to)).await.unwrap_or_default()
        } else {
            Vec::new()
        };
        let stays = |group: Option<&String>| {
            groups.iter().any(|one| Some(&one.name) == group && !one.failback)
        };
        let named =
            |(node, priority): &(String, u32)| (self.context.endpoints().host(node), *priority);
        let others = |place: &wire::HaAffinity| -> Vec<(String, u32)> {
            let avoided = |node: &&String| place.nodes.iter().any(|(one, _)| one == *node);
            nodes.keys().filter(|node| !avoided(node)).map(|node| (node.clone(), 0)).collect()
        };
        let mut places = BTreeMap::new();
        for resource in resources {
            let its = |one: &&wire::HaAffinity| {
                if by_group {
                    resource.group.as_ref() == Some(&one.name)
                } else {
                    one.resources.contains(&resource.sid)
                }
            };
            // A rule that `spot` does not understand takes precedence, because it may restrict
            // anything.
            let place = all.iter().filter(its).min_by_key(|one| one.unknown.is_none());
            let Some(place) = place else { continue };
            let nodes = if place.avoids { others(place) } else { place.nodes.clone() };
            // PVE ignores a rule that excludes every host.
            if place.avoids && nodes.is_empty() {
                continue;
            }
            let place = HaPlacement {
                name: place.name.clone(),
                by_group,
                strict: place.strict,
                failback: place.failback && resource.failback && !stays(resource.group.as_ref()),
                hosts: nodes.iter().map(named).collect(),
                avoids: place.avoids,
                unknown: place.unknown.clone(),
            };
            places.insert(resource.sid, place);
        }
        Ok(places)
    }

    async fn ceph(&mut self, host: &HostName) -> Result<Answer, String> {
        let to = self.context.entry_host(host);
        let node = self.context.endpoints().node(host).to_owned();
        let client = &self.context.client;
        let monitors = self.at(&to, client.ceph_monitors(&to, &node)).await.map_err(describe)?;
        let Some(monitors) = monitors else { return Ok(Answer::Ceph(ObservedCeph::default())) };
        let disks = self.at(&to, client.ceph_disks(&to, &node)).await.map_err(describe)?;
        let own = monitors.iter().filter(|(_, on)| *on == node).map(|(name, _)| ("mon", name));
        let mut daemons: Vec<(&str, String)> = own.map(|(kind, id)| (kind, id.clone())).collect();
        daemons.extend(disks.iter().map(|number| ("osd", number.to_string())));
        let mut seen = ObservedCeph {
            daemons: daemons.iter().map(|(kind, id)| format!("{kind}.{id}")).collect(),
            ..ObservedCeph::default()
        };
        if daemons.is_empty() {
            return Ok(Answer::Ceph(seen));
        }
        seen.noout = self.at(&to, client.ceph_noout(&to)).await.map_err(describe)?;
        for (kind, id) in daemons {
            let call = client.ceph_safety(&to, &node, kind, &id);
            if let Some(words) = self.at(&to, call).await.map_err(describe)? {
                seen.needed = Some((format!("{kind}.{id}"), words));
                break;
            }
        }
        Ok(Answer::Ceph(seen))
    }

    async fn storages(&mut self, to: &HostName) -> Result<Answer, ReadError> {
        let entries = self.at(to, self.context.client.storages(to)).await?;
        let named = |node: &String| self.context.endpoints().host(node);
        let one = |entry: wire::StorageEntry| {
            let hosts = entry.nodes.map(|nodes| nodes.iter().map(named).collect());
            (entry.name, StorageConfig { kind: entry.kind, disabled: entry.disabled, hosts })
        };
        Ok(Answer::Storages(entries.into_iter().map(one).collect()))
    }

    async fn task(&mut self, upid: &str) -> Result<Answer, String> {
        let parsed = tasks::Upid::parse(upid)?;
        let host = self.context.endpoints().host(parsed.node);
        let to = self.context.entry_host(&host);
        let call = self.context.client.task(&to, parsed.node, upid);
        let entry = self.at(&to, call).await.map_err(describe)?;
        Ok(Answer::Task(entry.map(|entry| self.task_seen(entry)).transpose()?))
    }

    async fn task_log_end(&mut self, upid: &str) -> Result<Vec<String>, String> {
        let parsed = tasks::Upid::parse(upid)?;
        let host = self.context.endpoints().host(parsed.node);
        let to = self.context.entry_host(&host);
        let call = self.context.client.task_log_end(&to, parsed.node, upid);
        self.at(&to, call).await.map_err(describe)
    }

    async fn tasks(
        &mut self,
        host: &HostName,
        guest: Option<Vmid>,
        since: i64,
    ) -> Result<Answer, String> {
        let to = self.context.entry_host(host);
        let endpoints = self.context.endpoints();
        let node = endpoints.node(host);
        let (since, guest) = (since.max(0).to_string(), guest.map(|guest| guest.to_string()));
        let mut filter = vec![("since", since.as_str()), ("limit", "500")];
        if let Some(guest) = &guest {
            filter.push(("vmid", guest));
        }
        let entries = self
            .at(&to, self.context.client.node_tasks(&to, node, &filter))
            .await
            .map_err(describe)?;
        let seen: Result<Vec<ObservedTask>, String> =
            entries.into_iter().map(|entry| self.task_seen(entry)).collect();
        Ok(Answer::Tasks(seen?))
    }

    fn task_seen(&self, entry: wire::TaskEntry) -> Result<ObservedTask, String> {
        let endpoints = self.context.endpoints();
        tasks::seen(entry, |node| endpoints.host(node), &endpoints.token)
    }
}

/// Whether PVE has finished starting guests since this boot; `now` is the time on the clock that
/// dated the tasks.
fn startall_done(started: &[ObservedTask], uptime_seconds: u64, now: i64) -> Option<bool> {
    let boot = now - i64::try_from(uptime_seconds).ok()? - CLOCK_SLACK.as_secs() as i64;
    let since = started.iter().filter(|task| task.started.as_second() >= boot);
    match since.max_by_key(|task| task.started) {
        Some(task) => Some(!task.running()),
        None => (uptime_seconds > STARTALL_TRACE.as_secs()).then_some(true),
    }
}

fn describe(trouble: ReadError) -> String {
    trouble.to_string()
}

/// Combines a guest's configuration with PVE's migration precondition.
fn facts(
    kind: GuestKind,
    config: &BTreeMap<String, String>,
    precondition: Option<Precondition>,
    shared: &BTreeSet<String>,
    host: impl Fn(&str) -> HostName,
) -> GuestFacts {
    let seen = precondition.unwrap_or_default();
    let number = |key: &str| startup_value(config, key).and_then(|value| value.parse().ok());
    let flag = |key: &str| matches!(config.get(key).map(String::as_str), Some("1" | "yes" | "on"));
    let in_snapshot = seen.local_disks.iter().any(|disk| disk.in_snapshot);
    let args = config.get("args").map(String::as_str).unwrap_or_default();
    let (local, devices): (Vec<LocalVolume>, Vec<PassthroughDevice>) = match kind {
        // PVE lists a VM's local resources itself, except those that the owner passes to QEMU in
        // `args`.
        GuestKind::Vm => (
            seen.local_disks.into_iter().map(|disk| volume(disk, config)).collect(),
            seen.devices.into_iter().map(device).chain(device_in_args(args, shared)).collect(),
        ),
        // PVE does not check the storages of containers.
        GuestKind::Ct => container_locals(config, shared),
    };
    let holding = |used: bool| {
        let volumes = storages(config).filter(move |(key, _)| !used || !key.starts_with("unused"));
        volumes.map(|(_, storage)| storage.to_owned()).collect::<BTreeSet<String>>()
    };
    GuestFacts {
        on: None,
        local,
        devices,
        cards: cards(config),
        snapshots: config.contains_key("parent") || in_snapshot,
        cpu: cpu_in_args(args)
            .or_else(|| config.get("cpu").and_then(|line| cpu_type(line)))
            .map(str::to_owned),
        allowed: seen.allowed.map(|nodes| nodes.iter().map(|node| host(node)).collect()),
        barred: seen.barred.into_iter().map(|(node, why)| (host(&node), why)).collect(),
        dependents: seen.dependents,
        replicated_to: BTreeSet::new(),
        replicating: false,
        replication_targets: BTreeSet::new(),
        storages: holding(false),
        needed: holding(true),
        onboot: flag("onboot"),
        startup_order: number("order"),
        startup_seconds: number("up"),
        shutdown_seconds: number("down"),
        protection: flag("protection"),
        macs: macs(config),
    }
}

/// `hostpci0: 0000:01:00.0;0000:01:00.1,pcie=1`, `hostpci1: host=01:00`, `hostpci2: mapping=gpu`.
/// Several guests can share a device that is divided (`mdev=`).
fn cards(config: &BTreeMap<String, String>) -> BTreeSet<String> {
    let passed = |key: &str| key.strip_prefix("hostpci").is_some_and(|n| n.parse::<u32>().is_ok());
    let lines = config.iter().filter(|(key, line)| passed(key) && !line.contains("mdev="));
    let named = lines.filter_map(|(_, line)| {
        let mut parts = line.split(',');
        parts.find(|part| {
            !part.contains('=') || part.starts_with("host=") || part.starts_with("mapping=")
        })
    });
    let each = named.flat_map(|part| part.trim_start_matches("host=").split(';'));
    let whole = |card: &str| match card.matches(':').count() {
        1 => format!("0000:{card}"),
        _ => card.to_owned(),
    };
    each.map(whole).collect()
}

/// `net0: virtio=BC:24:11:00:00:65,bridge=vmbr0` of a VM, `net0: name=eth0,hwaddr=…` of a
/// container.
fn macs(config: &BTreeMap<String, String>) -> BTreeSet<Mac> {
    let is_card =
        |key: &str| key.strip_prefix("net").is_some_and(|rest| rest.parse::<u32>().is_ok());
    let lines = config.iter().filter(|(key, _)| is_card(key));
    let values = lines.flat_map(|(_, line)| line.split(',').filter_map(|it| it.split_once('=')));
    values.filter_map(|(_, value)| value.parse().ok()).collect()
}

fn volume(disk: wire::LocalDisk, config: &BTreeMap<String, String>) -> LocalVolume {
    let is = |key: &str| {
        let mut parts = config.get(key).into_iter().flat_map(|line| line.split(','));
        !disk.in_snapshot && parts.any(|part| part.trim_start_matches("file=") == disk.volume)
    };
    let kind = match (disk.cdrom, disk.cloud_init, disk.unused) {
        // A disk of the host, passed through by its path.
        _ if disk.volume.starts_with('/') => VolumeKind::Mount,
        _ if is("efidisk0") => VolumeKind::EfiVariables,
        _ if is("tpmstate0") => VolumeKind::TpmState,
        (true, _, _) => VolumeKind::Iso,
        (false, true, _) => VolumeKind::CloudInit,
        (false, false, true) => VolumeKind::Unused,
        (false, false, false) => VolumeKind::Disk,
    };
    LocalVolume {
        linked: is_linked(&disk.volume),
        // PVE replicates used disks and unused ones (`get_replicatable_volumes`), but none of the
        // volumes that it generates anew.
        replicated: !matches!(kind, VolumeKind::CloudInit | VolumeKind::Iso | VolumeKind::Mount)
            && !disk.unreplicated,
        name: disk.volume,
        kind,
        bytes: disk.bytes,
    }
}

fn device(found: wire::LocalDevice) -> PassthroughDevice {
    PassthroughDevice { key: found.key, mapped: found.mapped, holds: found.holds }
}

/// Accepts `host,flags=+aes`, `cputype=host`, and `flags=+aes` alone, which keeps the default type.
fn cpu_type(line: &str) -> Option<&str> {
    let named = |part: &'_ str| part.strip_prefix("cputype=").is_some() || !part.contains('=');
    let part = line.split(',').map(str::trim).find(|part| named(part))?;
    Some(part.strip_prefix("cputype=").unwrap_or(part)).filter(|name| !name.is_empty())
}

/// The CPU type in a VM's `args`. QEMU reads it after PVE's own and uses the last one.
fn cpu_in_args(args: &str) -> Option<&str> {
    let mut words = args.split_whitespace().skip_while(|word| *word != "-cpu").skip(1);
    let named = words.next()?.trim_matches(['\'', '"']).split(',').next();
    named.filter(|name| !name.is_empty())
}

/// A host resource in a VM's `args`: a passed-through device, or a file by its path. (Sockets are
/// created wherever the VM starts.)
fn device_in_args(args: &str, shared: &BTreeSet<String>) -> Option<PassthroughDevice> {
    let local = |option: &str| {
        let path = option.split_once('=').map_or(option, |(_, value)| value);
        path.starts_with('/') && !on_every_host(path, shared)
    };
    let of_host = |word: &str| {
        let word = word.trim_matches(['\'', '"']);
        let by_path = !word.starts_with("socket,") && word.split(',').any(local);
        by_path || word.starts_with("vfio-") || word.starts_with("usb-host")
    };
    let found = args.split_whitespace().any(of_host);
    found.then(|| PassthroughDevice { key: "args".into(), mapped: false, holds: true })
}

/// A linked clone: `local-zfs:base-100-disk-0/vm-101-disk-0`, or the same with directories.
fn is_linked(volume: &str) -> bool {
    let name = volume.split_once(':').map_or(volume, |(_, name)| name);
    let mut parts = name.split('/');
    parts.next_back();
    parts.any(|part| part.starts_with("base-") || part.starts_with("basevol-"))
}

/// Every volume in a configuration, as key and storage.
fn storages(config: &BTreeMap<String, String>) -> impl Iterator<Item = (&str, &str)> {
    const KEYS: [&str; 12] = [
        "ide", "sata", "scsi", "virtio", "efidisk", "tpmstate", "unused", "rootfs", "mp",
        "vmstate", "nvme", "disk",
    ];
    config.iter().filter_map(|(key, line)| {
        let plain = key.trim_end_matches(|c: char| c.is_ascii_digit());
        if !KEYS.contains(&plain) {
            return None;
        }
        let volume = line.split(',').next().unwrap_or("");
        let volume = volume.strip_prefix("file=").unwrap_or(volume);
        let volume = volume.strip_prefix("volume=").unwrap_or(volume);
        let (storage, _) = volume.split_once(':').filter(|(name, _)| !name.contains('/'))?;
        Some((key.as_str(), storage))
    })
}

/// `startup: order=2,up=30,down=60`, where a bare number is the order.
fn startup_value<'a>(config: &'a BTreeMap<String, String>, key: &str) -> Option<&'a str> {
    config.get("startup")?.split(',').find_map(|part| match part.trim().split_once('=') {
        Some((name, value)) => (name == key).then_some(value),
        None => (key == "order").then_some(part.trim()),
    })
}

/// Volumes on storages that are not shared, bind mounts not marked as shared, and host devices.
fn container_locals(
    config: &BTreeMap<String, String>,
    shared: &BTreeSet<String>,
) -> (Vec<LocalVolume>, Vec<PassthroughDevice>) {
    let numbered = |key: &str, prefix: &str| {
        key.strip_prefix(prefix)
            .is_some_and(|n| !n.is_empty() && n.bytes().all(|b| b.is_ascii_digit()))
    };
    let (mut disks, mut devices) = (Vec::new(), Vec::new());
    for (key, line) in config {
        let unused = numbered(key, "unused");
        if key == "rootfs" || numbered(key, "mp") || unused {
            let name = line.split(',').next().unwrap_or("");
            let name = name.strip_prefix("volume=").unwrap_or(name);
            let option = |option: &str| line.split(',').any(|part| part == option);
            let storage = name.split_once(':').map(|(storage, _)| storage);
            let on_shared = storage.is_some_and(|storage| shared.contains(storage));
            if option("shared=1") || on_shared {
                continue;
            }
            let kind = match (name.starts_with('/'), unused) {
                (true, _) => VolumeKind::Mount,
                (false, true) => VolumeKind::Unused,
                (false, false) => VolumeKind::Disk,
            };
            disks.push(LocalVolume {
                name: name.to_owned(),
                kind,
                replicated: kind == VolumeKind::Disk && !option("replicate=0"),
                linked: is_linked(name),
                bytes: line.split(',').find_map(|part| bytes(part.strip_prefix("size=")?)),
            });
        } else if numbered(key, "dev") && !on_every_host(line.trim_start_matches("path="), shared) {
            devices.push(PassthroughDevice { key: key.clone(), mapped: false, holds: true });
        } else if key == "lxc.mount.entry" {
            disks.extend(raw_mounts(line, shared));
        }
    }
    (disks, devices)
}

/// Host paths that a container mounts by raw `lxc.` lines. PVE ignores them and migrates the
/// container anyway; on the target it does not start, or starts without its data.
fn raw_mounts(lines: &str, shared: &BTreeSet<String>) -> Vec<LocalVolume> {
    // As in fstab(5): source, target, type, options.
    let optional = |line: &&str| {
        let options = line.split_whitespace().nth(3).unwrap_or_default();
        options.split(',').any(|option| option == "optional")
    };
    let needed = lines.lines().filter(|line| !optional(line));
    let sources = needed.filter_map(|line| line.split_whitespace().next());
    let local = sources.filter(|source| source.starts_with('/') && !on_every_host(source, shared));
    let mount = |source: &str| {
        let (name, kind) = (source.to_owned(), VolumeKind::Mount);
        LocalVolume { name, kind, replicated: false, linked: false, bytes: None }
    };
    local.map(mount).collect()
}

/// Whether a path exists on every host: system paths, the cluster's files, and shared storages.
fn on_every_host(path: &str, shared: &BTreeSet<String>) -> bool {
    const ALIKE: [&str; 14] = [
        "/dev/net",
        "/dev/fuse",
        "/dev/kmsg",
        "/dev/kvm",
        "/dev/null",
        "/dev/zero",
        "/dev/random",
        "/dev/urandom",
        "/lib/modules",
        "/usr/share",
        "/usr/lib",
        "/sys",
        "/proc",
        "/etc/pve",
    ];
    let path = path.split(',').next().unwrap_or_default();
    let below = |top: &str| {
        path.strip_prefix(top).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    let mounted = path.strip_prefix("/mnt/pve/").and_then(|rest| rest.split('/').next());
    ALIKE.into_iter().any(below) || mounted.is_some_and(|storage| shared.contains(storage))
}

/// `8G`, `512M`, `4096K`, `1T`, or plain bytes.
fn bytes(text: &str) -> Option<u64> {
    let (number, shift) = match text.char_indices().last()? {
        (end, 'K') => (&text[..end], 10),
        (end, 'M') => (&text[..end], 20),
        (end, 'G') => (&text[..end], 30),
        (end, 'T') => (&text[..end], 40),
        _ => (text, 0),
    };
    number.parse::<u64>().ok()?.checked_mul(1 << shift)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn config(lines: &[(&str, &str)]) -> BTreeMap<String, String> {
        lines.iter().map(|(k, v)| ((*k).to_owned(), (*v).to_owned())).collect()
    }

    #[test]
    fn local_devices_and_volumes_keep_a_container_on_its_host() {
        let config = config(&[
            ("rootfs", "nas:203/vm-203-disk-0.raw,size=8G"),
            ("mp0", "local-lvm:vm-203-disk-1,mp=/data"),
            ("mp1", "/srv/media,mp=/media"),
            ("mp2", "/srv/same,mp=/same,shared=1"),
            ("dev0", "/dev/dri/renderD128"),
            ("dev1", "path=/dev/net/tun,mode=0666"),
            ("lxc.idmap", "u 0 100000 65536"),
            (
                "lxc.mount.entry",
                "/dev/net/tun dev/net/tun none bind,create=file\n\
                 /mnt/tank media none rbind,create=dir 0 0\n\
                 /dev/dri dev/dri none bind,optional,create=dir\n\
                 /dev/kmsg dev/kmsg none bind,create=file\n\
                 /mnt/pve/nas/films films none bind\n\
                 tmpfs tmp tmpfs defaults",
            ),
            ("mpx", "no"),
            ("onboot", "1"),
            ("startup", "order=2,up=30,down=90"),
        ]);
        let shared = BTreeSet::from(["nas".to_owned()]);
        let facts = facts(GuestKind::Ct, &config, None, &shared, |node| node.into());
        let local: Vec<_> = facts.local.iter().map(|one| (one.name.as_str(), one.kind)).collect();
        let disk = ("local-lvm:vm-203-disk-1", VolumeKind::Disk);
        let mounts = ["/mnt/tank", "/srv/media"].map(|path| (path, VolumeKind::Mount));
        assert_eq!(local, [mounts[0], disk, mounts[1]]);
        assert!(facts.local[1].replicated && !facts.local[2].replicated);
        let devices: Vec<_> = facts.devices.iter().map(PassthroughDevice::described).collect();
        assert_eq!(devices, ["a device of its host (dev0)"], "every host has a tun");
        assert_eq!(facts.storages, BTreeSet::from(["local-lvm".to_owned(), "nas".to_owned()]));
        assert_eq!(facts.allowed, None);
        assert!(facts.onboot && !facts.protection);
        assert_eq!((facts.startup_order, facts.shutdown_seconds), (Some(2), Some(90)));
    }

    #[test]
    fn local_devices_and_volumes_of_a_vm_are_distinguished() {
        let body = br#"{"data":{"running":1,"allowed_nodes":["pve2"],
            "not_allowed_nodes":{"pve2":{},"pve3":{"unavailable_storages":["fast"]},
              "pve4":{"blocking-ha-resources":[{"sid":"vm:101","cause":"resource-affinity"}]}},
            "local_disks":[
              {"volid":"local:100/vm-100-disk-0.qcow2","cdrom":0,"shared":0,"replicate":1,"size":1024},
              {"volid":"local:100/vm-100-disk-1.qcow2","shared":0,"replicate":0},
              {"volid":"local:iso/debian.iso","cdrom":1,"shared":0},
              {"volid":"local:100/vm-100-cloudinit.qcow2","cdrom":1,"shared":0},
              {"volid":"local:100/vm-100-disk-2.qcow2","is_unused":1,"shared":0},
              {"volid":"local:9/base-9-disk-0.qcow2/100/vm-100-disk-3.qcow2","shared":0},
              {"volid":"/dev/disk/by-id/ata-one","cdrom":0,"shared":0,"replicate":1}],
            "local_resources":["hostpci0","usb0"],"mapped-resources":["usb0"],
            "mapped-resource-info":{"usb0":{"name":"key"}},"dependent-ha-resources":["vm:102"]}}"#;
        let seen = wire::precondition(body).unwrap();
        let config = config(&[
            ("scsi0", "local:100/vm-100-disk-0.qcow2,size=1G"),
            ("ide2", "nas:iso/tools.iso,media=cdrom"),
            ("cpu", "host,flags=+aes"),
            ("parent", "before-upgrade"),
        ]);
        let found = facts(GuestKind::Vm, &config, Some(seen), &BTreeSet::new(), |node| node.into());
        let kinds: Vec<_> = found.local.iter().map(|one| one.kind).collect();
        use VolumeKind::{CloudInit, Disk, Iso, Mount, Unused};
        assert_eq!(kinds, [Disk, Disk, Iso, CloudInit, Unused, Disk, Mount]);
        let copied: Vec<_> = found.local.iter().map(|one| one.replicated).collect();
        assert_eq!(copied, [true, false, false, false, true, true, false]);
        assert!(found.local[5].linked && !found.local[0].linked);
        assert_eq!(
            found.copied_volumes([&"host9".into()]),
            BTreeMap::from([("local".to_owned(), 1024)])
        );
        assert_eq!(found.barred.len(), 2, "allowed nodes stand there with nothing in them");
        assert_eq!(found.barred[&HostName::from("pve3")], "it has no storage fast");
        assert_eq!(
            found.barred[&HostName::from("pve4")],
            "an affinity rule keeps it away from vm:101"
        );
        let devices: Vec<_> =
            found.devices.iter().map(|one| (one.described(), one.holds)).collect();
        assert_eq!(devices[0], ("a PCI device (hostpci0)".into(), true));
        assert_eq!(devices[1], ("a USB device (usb0, mapped)".into(), true));
        assert!(found.snapshots);
        assert_eq!(found.cpu.as_deref(), Some("host"));
        let storages: Vec<_> = found.storages.iter().map(String::as_str).collect();
        assert_eq!(storages, ["local", "nas"], "an image in the drive counts");
        assert_eq!(found.dependents, ["vm:102"]);
    }

    #[test]
    fn one_pci_card_serves_one_running_guest() {
        let with = |line: &str| GuestFacts {
            cards: cards(&config(&[("hostpci0", line)])),
            ..GuestFacts::default()
        };
        for (one, other, shares) in [
            ("0000:01:00.0,pcie=1", "pcie=1,host=01:00.0", true),
            ("0000:01:00", "0000:01:00.1", true),
            ("0000:01:10.1", "0000:01:10.2", false),
            ("0000:01:00.0;0000:01:00.1", "01:00.1", true),
            ("mapping=gpu,pcie=1", "mapping=gpu", true),
            ("mapping=gpu", "mapping=gpu2", false),
            ("0000:00:02.0,mdev=i915-GVTg_V5_4", "0000:00:02.0,mdev=i915-GVTg_V5_4", false),
        ] {
            assert_eq!(with(one).shares_card(&with(other)), shares, "{one} and {other}");
        }
    }

    #[test]
    fn unused_volumes_are_not_needed_for_a_start() {
        let config = config(&[("rootfs", "nas:vm-1-disk-0"), ("unused0", "oldnas:vm-1-disk-0")]);
        let facts = facts(GuestKind::Ct, &config, None, &BTreeSet::new(), |node| node.into());
        assert_eq!(facts.storages.len(), 2);
        assert_eq!(facts.needed, ["nas".to_owned()].into());
    }

    #[test]
    fn devices_in_the_args_option_count_too() {
        let with = |args: &str| {
            let config = config(&[("cpu", "x86-64-v2-AES"), ("args", args)]);
            let facts = facts(GuestKind::Vm, &config, None, &BTreeSet::new(), |node| node.into());
            (facts.cpu.unwrap(), facts.devices.len())
        };
        let named = |cpu: &str, devices| (cpu.to_owned(), devices);
        assert_eq!(with("-device isa-applesmc,osk=x -smbios type=2"), named("x86-64-v2-AES", 0));
        assert_eq!(with("-cpu 'host,kvm=off' -vga none"), named("host", 0));
        assert_eq!(with("-device vfio-pci,host=01:00.0"), named("x86-64-v2-AES", 1));
        assert_eq!(with("-virtfs local,path=/srv/share,mount_tag=s"), named("x86-64-v2-AES", 1));
        assert_eq!(with("-chardev socket,path=/tmp/s,server=on"), named("x86-64-v2-AES", 0));
    }

    #[test]
    fn every_notation_of_a_cpu_type_is_parsed() {
        let spellings = [
            ("host", Some("host")),
            ("x86-64-v2-AES,flags=+pcid", Some("x86-64-v2-AES")),
            ("flags=+aes;-pcid,cputype=custom-lab", Some("custom-lab")),
            ("flags=+aes", None),
            ("", None),
        ];
        for (line, cpu) in spellings {
            assert_eq!(cpu_type(line), cpu, "{line}");
        }
    }

    #[test]
    fn a_plain_number_in_startup_is_the_order() {
        assert_eq!(startup_value(&config(&[("startup", "7")]), "order"), Some("7"));
        assert_eq!(startup_value(&config(&[("startup", "7,down=5")]), "down"), Some("5"));
        assert_eq!(startup_value(&config(&[]), "order"), None);
    }

    #[test]
    fn local_volumes_add_up_by_storage() {
        let config = config(&[
            ("rootfs", "local-zfs:subvol-203-disk-0,size=8G"),
            ("mp0", "local-zfs:subvol-203-disk-1,mp=/data,size=512M"),
            ("mp1", "scratch:subvol-203-disk-2,mp=/tmp,size=many"),
        ]);
        let facts = facts(GuestKind::Ct, &config, None, &BTreeSet::new(), |node| node.into());
        assert_eq!(
            facts.copied_volumes([&"host9".into()]),
            BTreeMap::from([("local-zfs".into(), (8 << 30) + (512 << 20))])
        );
    }
}
