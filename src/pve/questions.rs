//! Answers [`Question`]s: which API calls each one needs, at which host, and how the replies
//! combine.
//!
//! A host's own state is read at its own address; for a host without an address the answer says so.
//! Anything doubtful becomes a [`Gap`] with a reason, never a default value.

mod upkeep;

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::time::Duration;

use spot_backend::{Clock, WorkGuard};
use spot_model::{
    Answer, BackupJob, ConfiguredVotes, Gap, GuestFacts, GuestKind, HaPlacement, HaStatus,
    HookScript, HostName, LiveGuest, Membership, Moment, ObservedCeph, ObservedEquipment,
    ObservedReplication, ObservedTask, Permissions, Question, Readiness, Replications, RunState,
    StampedAnswer, StorageConfig, Vmid,
};

use super::client::ReadError;
use super::guest_config::{facts, precondition_of};
use super::wire;
use super::{JobContext, TASK_AGAIN, api_name, equipment, evidence, tasks};
use crate::read_limiter;

/// PVE may delay its own start of guests by up to 300 s after the boot. If no such task is listed
/// long after that, it has been rotated out of the task list.
const STARTALL_TRACE: Duration = Duration::from_secs(1800);
/// How long after a failure the same question is asked once more: PVE's daemons restart in 3 s, at
/// each of their updates.
const RETRY_DELAY: Duration = Duration::from_secs(5);
/// A read that took longer to fail hangs on something, and would do so again.
const QUICK_FAILURE_LIMIT: Duration = Duration::from_secs(10);
/// Tolerated clock difference when a host's boot time is compared with its tasks.
const CLOCK_SLACK: Duration = Duration::from_secs(60);

/// API access for one background job. It holds the job's [`WorkGuard`], so that a simulated clock
/// does not jump while the job runs, and it respects the limit on concurrent reads per host.
pub struct ApiJob<'a> {
    context: &'a JobContext,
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
        | Question::Pools(_)
        | Question::Certificates(_)
        | Question::QemuMachines(_)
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
        Question::Pools(host) => format!("ZFS pools of {host}"),
        Question::Certificates(host) => format!("certificates of {host}"),
        Question::QemuMachines(host) => format!("machine versions of {host}"),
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

impl<'a> ApiJob<'a> {
    pub fn new(context: &'a JobContext, working: WorkGuard) -> ApiJob<'a> {
        ApiJob { context, working: Some(working), unreached: BTreeSet::new() }
    }

    pub fn context(&self) -> &'a JobContext {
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
            && self.now().since(found.asked) <= QUICK_FAILURE_LIMIT
            && self.unreached.iter().any(|host| online.contains(host))
    }

    /// Asks once more, a few seconds later.
    pub async fn once_more(&mut self, question: &Question) -> StampedAnswer {
        let at = self.now().monotonic + RETRY_DELAY;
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
                let now = self.now();
                let cache = self.context.cache.borrow();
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
            Question::Pools(host) => {
                upkeep::pools(self, host).await.map(Answer::Pools).map_err(describe)
            }
            Question::Certificates(host) => {
                upkeep::certificates(self, host).await.map_err(describe)
            }
            Question::QemuMachines(host) => self.qemu_machines(host).await,
            Question::Check { check, .. } => Err(format!("`{check}` is not a question for PVE")),
            Question::Hook(_) | Question::MachineTasks(_) | Question::Power(_) => {
                Err("this is not a question for PVE".to_owned())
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
        let reported = Some(self.now());
        let report =
            self.at(host, self.context.client.report(host, node)).await.map_err(describe)?;
        let evidence = evidence::read(&report, node, |node| endpoints.host(node))
            .map_err(|why| format!("the report of {host}: {why}"))?;
        let offered = ObservedEquipment { equipment: equipment::read(&report), reported };
        self.context.cache.borrow_mut().equipment.insert(host.clone(), offered);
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
        Ok(Answer::ReportedGuests(evidence::guests(&report)?, crate::wake_cards::read(&report)))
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
        let mut errors = Vec::new();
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
                Err(why @ ReadError::Refused { status: 401, .. }) => errors.push(why.to_string()),
                // The host is up, and the others would give the same answer.
                Err(why @ (ReadError::Refused { .. } | ReadError::Unreadable(_))) => {
                    return Err(why.to_string());
                }
                Err(why) => errors.push(why.to_string()),
            }
        }
        match errors.as_slice() {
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
                spot_model::outside_time::from_seconds(seconds).ok_or_else(|| {
                    let why = format!("the next run of backup job {} is garbled", job.id);
                    ReadError::Unreadable(why)
                })
            });
            let next_run = next_run.transpose()?;
            Ok(BackupJob {
                storage: job.storage,
                schedule: job.schedule.unwrap_or_default(),
                node: job.node.map(|node| self.context.endpoints().host(&node)),
                // Some versions report a next run for disabled jobs as well.
                next_run: if job.enabled { next_run } else { None },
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
        let precondition = match self.at(&to, client.precondition(&to, &path)).await {
            Err(ReadError::Refused { status: 403, .. }) if client.only_reads.get() => {
                Some(precondition_of(&config, &shared))
            }
            other => other.map_err(describe)?,
        };
        let named = |node: &str| self.context.endpoints().host(node);
        let mut facts = facts(kind, &config, precondition, &shared, named);
        let runs = self
            .context
            .cache
            .borrow()
            .guests
            .get(&guest)
            .is_some_and(|seen| seen.status.may_run());
        let migrates_live = kind == GuestKind::Vm && runs && !client.standalone.get();
        if facts.local.iter().any(|volume| volume.replicated) {
            self.add_replications(&mut facts, guest, &host).await.map_err(describe)?;
        } else if migrates_live {
            // A job limits the targets of a live migration even if it has no disk left to
            // replicate. That is rare, so without an answer the migration is tried.
            let _unread = self.add_replications(&mut facts, guest, &host).await;
        }
        if let Some(script) = &mut facts.hook_script {
            script.is_on = self.hosts_with(script, guest, &host).await;
        }
        if migrates_live {
            facts.machine = self.at(&to, client.running_machine(&to, &path)).await.ok().flatten();
        }
        facts.on = Some(host);
        Ok(Answer::Guest(facts.into()))
    }

    /// Adds what the replication jobs of a guest on `host` say.
    async fn add_replications(
        &mut self,
        facts: &mut GuestFacts,
        guest: Vmid,
        host: &HostName,
    ) -> Result<(), ReadError> {
        let to = self.context.entry_host(host);
        let endpoints = self.context.endpoints();
        let vmid = guest.to_string();
        let call = self.context.client.replications(&to, endpoints.node(host), Some(&vmid));
        let jobs = self.at(&to, call).await?;
        for job in jobs.iter().filter(|job| job.guest == guest.0) {
            let target = endpoints.host(&job.target);
            if job.synced && !job.disabled {
                facts.replicated_to.insert(target.clone());
            }
            facts.replicating |= job.running;
            facts.replication_targets.insert(target);
        }
        Ok(())
    }

    async fn qemu_machines(&mut self, host: &HostName) -> Result<Answer, String> {
        let to = self.context.entry_host(host);
        let endpoints = self.context.endpoints();
        let call = self.context.client.qemu_machines(&to, endpoints.node(host));
        Ok(Answer::QemuMachines(self.at(&to, call).await.map_err(describe)?))
    }

    /// Which hosts have the hook script of a guest on `own`. A host that cannot be asked now keeps
    /// its last answer.
    async fn hosts_with(
        &mut self,
        script: &HookScript,
        guest: Vmid,
        own: &HostName,
    ) -> BTreeMap<HostName, bool> {
        let (mut is_on, online) = {
            let cache = self.context.cache.borrow();
            let known = cache.answers.get(&Question::Guest(guest));
            let last = match known.map(|stamped| &stamped.answer) {
                Some(Ok(Answer::Guest(facts))) => facts.hook_script.as_ref(),
                Some(_) | None => None,
            };
            let last = last.filter(|last| last.volume == script.volume);
            (last.map(|last| last.is_on.clone()).unwrap_or_default(), cache.online.clone())
        };
        // PVE hides snippets from a token without an error. Unless some host shows the script, an
        // empty list therefore proves nothing.
        let mut lists = BTreeMap::new();
        for host in [own].into_iter().chain(online.iter().filter(|host| *host != own)) {
            let to = self.context.entry_host(host);
            let endpoints = self.context.endpoints();
            let call = self.context.client.snippets(&to, endpoints.node(host), script.storage());
            if let Ok(volumes) = self.at(&to, call).await {
                lists.insert(host.clone(), volumes.contains(&script.volume));
            }
        }
        if lists.values().any(|listed| *listed) {
            is_on.extend(lists);
        }
        is_on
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
        // Without HA resources nothing more needs to be read.
        let mut places = BTreeMap::new();
        let mut requested = BTreeMap::new();
        if !manager.services.is_empty() {
            let resources = self.at(to, client.ha_resources(to)).await?;
            let states = resources
                .iter()
                .filter_map(|resource| Some((resource.sid.clone(), resource.state.clone()?)));
            requested = states.collect();
            places = self.ha_places(to, resources, &manager.nodes).await?;
        }
        let services = manager.services.into_iter();
        Ok(Answer::HaStatus(Box::new(HaStatus {
            disarmed: manager.disarmed,
            hosts: by_host(manager.nodes),
            agents: by_host(manager.agents),
            services: services.map(|(sid, (node, word))| (sid, (named(&node), word))).collect(),
            requested,
            shutdown_policy,
            places,
        })))
    }

    /// Where the HA resources belong. `nodes` lists every node that the HA manager tracks.
    async fn ha_places(
        &mut self,
        to: &HostName,
        resources: Vec<wire::HaResource>,
        nodes: &BTreeMap<String, String>,
    ) -> Result<BTreeMap<String, HaPlacement>, ReadError> {
        let client = &self.context.client;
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
        let stays = |name: Option<&String>| {
            groups.iter().any(|group| Some(&group.name) == name && !group.failback)
        };
        let named =
            |(node, priority): &(String, u32)| (self.context.endpoints().host(node), *priority);
        let others = |place: &wire::HaAffinity| -> Vec<(String, u32)> {
            let avoided = |node: &&String| place.nodes.iter().any(|(name, _)| name == *node);
            nodes.keys().filter(|node| !avoided(node)).map(|node| (node.clone(), 0)).collect()
        };
        let mut places = BTreeMap::new();
        for resource in resources {
            let Some(place) = affinity_of(&resource, &all, by_group) else { continue };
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
        let servers =
            self.at(&to, client.ceph_daemons(&to, &node, "mds")).await.map_err(describe)?;
        let own_servers = servers.into_iter().filter(|server| server.node == node);
        daemons.extend(own_servers.map(|server| ("mds", server.name)));
        let managers =
            self.at(&to, client.ceph_daemons(&to, &node, "mgr")).await.map_err(describe)?;
        let (own_managers, other_managers): (Vec<_>, Vec<_>) =
            managers.into_iter().partition(|manager| manager.node == node);
        let mut seen = ObservedCeph {
            daemons: daemons.iter().map(|(kind, id)| format!("{kind}.{id}")).collect(),
            ..ObservedCeph::default()
        };
        seen.daemons.extend(own_managers.iter().map(|manager| format!("mgr.{}", manager.name)));
        // `cmd-safety` does not know managers.
        let online = self.context.cache.borrow().online.clone();
        let endpoints = self.context.endpoints();
        let has_relief =
            other_managers.iter().any(|manager| online.contains(&endpoints.host(&manager.node)));
        if !has_relief && let Some(last) = own_managers.first() {
            seen.needed = Some((format!("mgr.{}", last.name), "no other manager runs".into()));
        }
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
        let parse = |entry: wire::StorageEntry| {
            let hosts = entry.nodes.map(|nodes| nodes.iter().map(named).collect());
            (
                entry.name,
                StorageConfig {
                    server: entry.server,
                    kind: entry.kind,
                    disabled: entry.disabled,
                    hosts,
                },
            )
        };
        Ok(Answer::Storages(entries.into_iter().map(parse).collect()))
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
        let since = since.max(0).to_string();
        let guest = guest.map(|guest| guest.to_string());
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

/// The HA group or rule that places `resource`. A rule that `spot` does not understand takes
/// precedence, because it may restrict anything.
fn affinity_of<'a>(
    resource: &wire::HaResource,
    affinities: &'a [wire::HaAffinity],
    by_group: bool,
) -> Option<&'a wire::HaAffinity> {
    let applies = |affinity: &&wire::HaAffinity| {
        if by_group {
            resource.group.as_ref() == Some(&affinity.name)
        } else {
            affinity.resources.contains(&resource.sid)
        }
    };
    affinities.iter().filter(applies).min_by_key(|affinity| affinity.unknown.is_none())
}
