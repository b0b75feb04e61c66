//! Answers [`Question`]s: which API calls each one needs, at which host, and how the replies
//! combine.
//!
//! A host's own state is read at its own address; for a host without an address the answer says so.
//! Anything doubtful becomes a [`Gap`] with a reason, never a default value.

mod ceph;
mod guest;
mod ha;
mod history;
mod upkeep;
mod vzdump;

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::time::Duration;

use spot_backend::{Clock, WorkGuard};
use spot_model::{
    Answer, BackupJob, ConfiguredVotes, Gap, GuestKind, HostName, LiveGuest, Membership, Moment,
    ObservedEquipment, ObservedTask, Permissions, Question, Readiness, RunState, StampedAnswer,
    StorageConfig, Vmid,
};

use super::client::{READ_LIMIT, ReadError};
use super::evidence::ReportError;
use super::history::TimeFrame;
use super::question_kinds::{is_retried, name};
use super::{JobContext, TASK_POLL_INTERVAL, api_name, equipment, evidence, tasks, wire};
use crate::read_limiter;

/// PVE gives up on a system report after this time.
const REPORT_GIVEN_UP_AFTER: Duration = Duration::from_secs(30);
/// PVE may delay its own start of guests by up to 300 s after the boot. If no such task is listed
/// long after that, it has been rotated out of the task list.
const STARTALL_LISTED_FOR: Duration = Duration::from_secs(1800);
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
    /// A report was inconsistent, as when a host joins or leaves while it is written.
    got_inconsistent_report: bool,
}

impl<'a> ApiJob<'a> {
    pub fn new(context: &'a JobContext, working: WorkGuard) -> ApiJob<'a> {
        ApiJob {
            context,
            working: Some(working),
            unreached: BTreeSet::new(),
            got_inconsistent_report: false,
        }
    }

    pub fn context(&self) -> &'a JobContext {
        self.context
    }

    pub fn now(&self) -> Moment {
        self.context.clock.now()
    }

    /// The hosts that this job has failed to reach.
    pub fn take_unreached(&mut self) -> BTreeSet<HostName> {
        std::mem::take(&mut self.unreached)
    }

    /// Returns the guard, to be passed on with the result.
    pub fn end(self) -> WorkGuard {
        self.working.unwrap_or_default()
    }

    /// Whether this answer may have failed only because of the moment at which it was read: the
    /// membership was changing, or a host that is online could not be reached just now.
    pub fn is_worth_retrying(&self, question: &Question, found: &StampedAnswer) -> bool {
        if self.got_inconsistent_report {
            return true;
        }

        let incomplete = match &found.answer {
            Ok(Answer::Replications(all)) => !all.unread.is_empty(),
            Ok(Answer::Membership(view)) => view.quorate.is_err(),
            Ok(_) => false,
            Err(_) => true,
        };
        let online = &self.context.cache.borrow().online;
        incomplete
            && is_retried(question)
            && self.now().since(found.asked) <= QUICK_FAILURE_LIMIT
            && self.unreached.iter().any(|host| online.contains(host))
    }

    /// Asks once more, a few seconds later.
    pub async fn retry(&mut self, question: &Question) -> StampedAnswer {
        self.sleep(RETRY_DELAY).await;
        StampedAnswer { asked: self.now(), answer: self.answer(question).await }
    }

    /// Gives up the job's guard for this long, so that a simulated clock can advance.
    async fn sleep(&mut self, duration: Duration) {
        let until = self.now().monotonic + duration;
        let working = self.working.take().unwrap_or_default();
        self.working = Some(self.context.clock.sleep_until(until, working).await);
    }

    /// Runs `call` as soon as the limit on concurrent reads at `host` allows it.
    pub async fn at<R>(
        &mut self,
        host: &HostName,
        call: impl Future<Output = Result<R, ReadError>>,
    ) -> Result<R, ReadError> {
        let working = self.working.take().unwrap_or_default();
        let (permit, working) =
            read_limiter::enter(&self.context.limiter, &self.context.clock, host, working).await;
        self.working = Some(working);

        let answer = call.await;
        drop(permit);

        if answer.as_ref().is_err_and(ReadError::is_transient) {
            self.unreached.insert(host.clone());
        }
        answer
    }

    /// Polls a running task between turns, and notifies the caller when the task has ended. A round
    /// is skipped if an observation has just asked about the task. The watch ends early when
    /// observations no longer ask about it.
    pub async fn watch(mut self, task: Question) {
        loop {
            self.sleep(TASK_POLL_INTERVAL).await;

            let (asked, names_generation) = {
                let now = self.now();
                let cache = self.context.cache.borrow();
                if !cache.watched.contains(&task) {
                    return;
                }
                let is_recent = |known: &StampedAnswer| now.since(known.asked) < TASK_POLL_INTERVAL;
                if cache.pending.contains(&task) || cache.answers.get(&task).is_some_and(is_recent)
                {
                    continue;
                }
                (now, cache.names_generation)
            };

            let found = StampedAnswer { asked, answer: self.answer(&task).await };
            if found.task_runs() {
                continue;
            }

            let mut cache = self.context.cache.borrow_mut();
            if cache.watched.remove(&task) {
                cache.store_answer(&task, found, names_generation);
            }
            cache.notify_caller(self.end());
            return;
        }
    }

    pub async fn answer(&mut self, question: &Question) -> Result<Answer, Gap> {
        let found = match question {
            Question::Evidence(host) => self.evidence(host).await,
            Question::LiveGuests(host) => self.live_guests(host).await,
            Question::LiveQuorum => Err("the basic poll reads this".to_owned()),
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
            | Question::Storages => self.ask_any_host(question).await,
            Question::Addresses(name) => {
                Ok(Answer::Addresses(self.context.waker.resolve(name).await))
            }
            Question::Contact(server) => {
                self.context.waker.contact(*server).await;
                Ok(Answer::Contacted)
            }
            Question::BackupDefaults(host) => self.backup_defaults(host).await,
            Question::WakeAddress(host) => self.wake_address(host).await,
            Question::Guest(guest) => self.guest(*guest).await,
            Question::GuestHistory(guest) => self.guest_history(*guest, TimeFrame::Longest).await,
            Question::GuestDay(guest) => self.guest_history(*guest, TimeFrame::Day).await,
            Question::GuestMinutes(guest) => self.guest_history(*guest, TimeFrame::Hour).await,
            Question::HostTraffic(host) => self.host_traffic(host).await,
            Question::Replications => self.replications().await,
            Question::Ceph(host) => self.ceph(host).await.map(Box::new).map(Answer::Ceph),
            Question::CephLayout => self.ceph_layout().await,
            Question::CephStatus => self.ceph_status().await.map(Answer::CephStatus),
            Question::Pools(host) => {
                upkeep::pools(self, host).await.map(Answer::Pools).map_err(String::from)
            }
            Question::Certificates(host) => {
                upkeep::certificates(self, host).await.map_err(String::from)
            }
            Question::QemuMachines(host) => self.qemu_machines(host).await,
            Question::Check { check, .. } => Err(format!("`{check}` is not a question for PVE")),
            Question::Hook(_) | Question::MachineTasks(_) | Question::Power(_) => {
                Err("this is not a question for PVE".to_owned())
            }
            Question::Task(upid) => self.task(upid).await,
            Question::TaskReason(upid) => {
                self.task_log_end(upid).await.map(|lines| Answer::TaskReason(tasks::reason(&lines)))
            }
            Question::TaskProgress(upid) => self
                .task_log_end(upid)
                .await
                .map(|lines| Answer::TaskProgress(tasks::progress(&lines))),
            Question::Tasks { host, guest, since } => {
                self.tasks(host, *guest, since.as_second()).await
            }
        };
        found.map_err(|why| Gap { what: name(question), why })
    }

    /// An error if `spot.yaml` has no address for the host.
    fn require_address(&self, host: &HostName) -> Result<(), String> {
        if self.context.endpoints().has_url(host) {
            return Ok(());
        }
        Err(format!("spot.yaml names no address for {host}; add its URL under `hosts`"))
    }

    async fn evidence(&mut self, host: &HostName) -> Result<Answer, String> {
        self.require_address(host)?;
        let endpoints = self.context.endpoints();
        let node = endpoints.node(host);

        let asked = self.now();
        let report = self.report(host).await?;
        let evidence = evidence::read(&report, node, |node| endpoints.host(node));
        self.got_inconsistent_report = matches!(evidence, Err(ReportError::Inconsistent(_)));
        let evidence = evidence.map_err(|why| format!("the report of {host}: {why}"))?;

        self.keep_equipment(host, &report, asked);
        Ok(Answer::Evidence(evidence.into()))
    }

    /// Reads the report of `host`, and notes whether anybody is logged in there. If that cannot be
    /// read, nobody is. If it times out, the error names the likely cause.
    async fn report(&mut self, host: &HostName) -> Result<String, String> {
        let endpoints = self.context.endpoints();
        let asked = self.now();
        let report = self.at(host, self.context.client.report(host, endpoints.node(host))).await;

        let users = report.as_ref().ok().and_then(|report| crate::logins::count(report));
        let logins =
            spot_model::ObservedLogins { is_anybody_in: users > Some(0), at: self.now().civil };
        self.context.cache.borrow_mut().logins.insert(host.clone(), logins);

        report.map_err(String::from).map_err(|why| {
            let is_timeout = self.now().since(asked) >= REPORT_GIVEN_UP_AFTER;
            match self.offline_mount(host).filter(|_| is_timeout) {
                Some(storage) => format!(
                    "{why}; that report takes 20 s longer while storage {storage} is offline (see \
                     \"A NAS that sleeps\" in docs/machines.md)"
                ),
                None => why,
            }
        })
    }

    /// An NFS or CIFS storage that is inactive on `host`.
    fn offline_mount(&self, host: &HostName) -> Option<String> {
        let cache = self.context.cache.borrow();
        let seen = cache.poll.as_ref()?.observation(&self.context.endpoints(), &cache);
        let inactive =
            seen.storages.iter().filter(|listed| listed.host == *host && !listed.available);
        inactive
            .filter(|listed| matches!(listed.kind.as_deref(), Some("nfs" | "cifs")))
            .map(|listed| listed.name.clone())
            .min()
    }

    fn keep_equipment(&self, host: &HostName, report: &str, asked: Moment) {
        let observed = ObservedEquipment {
            equipment: equipment::read(report),
            reported: Some(asked),
            mounted: crate::mounts::mounted(report).into_iter().map(|mount| mount.path).collect(),
        };
        self.context.cache.borrow_mut().equipment.insert(host.clone(), observed);
    }

    async fn other_nodes(&mut self, host: &HostName) -> Result<Answer, String> {
        self.require_address(host)?;
        let endpoints = self.context.endpoints();
        let call = self.context.client.other_nodes(host, endpoints.node(host));
        Ok(Answer::OtherNodes(self.at(host, call).await?))
    }

    async fn reported_guests(&mut self, host: &HostName) -> Result<Answer, String> {
        self.require_address(host)?;
        let asked = self.now();
        let report = self.report(host).await?;

        self.keep_equipment(host, &report, asked);
        Ok(Answer::ReportedGuests(evidence::guests(&report)?, crate::wake_cards::read(&report)))
    }

    async fn live_guests(&mut self, host: &HostName) -> Result<Answer, String> {
        self.require_address(host)?;
        let endpoints = self.context.endpoints();
        let node = endpoints.node(host);

        let mut guests = BTreeMap::new();
        for kind in [GuestKind::Vm, GuestKind::Ct] {
            let call = self.context.client.guests(host, node, api_name(kind));
            for entry in self.at(host, call).await? {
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
        let cached = self.cached_membership(host).await?;
        let quorate = self.live_quorum(host).await.map_err(String::from);

        // The poll needs this host at once if its present one is about to be powered off.
        self.context.cache.borrow_mut().backoff_until.remove(host);
        Ok(Membership { quorate, ..cached })
    }

    async fn live_quorum(&mut self, host: &HostName) -> Result<bool, ReadError> {
        self.at(host, self.context.client.live_quorum(host, READ_LIMIT)).await
    }

    /// The host's `/cluster/status`. Its members are current, but its quorum may not be.
    async fn cached_membership(&mut self, host: &HostName) -> Result<Membership, String> {
        self.require_address(host)?;
        let status = self.at(host, self.context.client.cluster_status(host)).await?;
        self.membership_in(host, status)
    }

    fn membership_in(
        &self,
        host: &HostName,
        status: wire::ClusterStatus,
    ) -> Result<Membership, String> {
        let endpoints = self.context.endpoints();
        let local = status.nodes.iter().find(|node| node.local);
        // Make sure that this host has answered and not another one, whose vote would count twice.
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

        Ok(Membership {
            quorate: Ok(status.quorate),
            config_version: status.config_version,
            members: status
                .nodes
                .into_iter()
                .map(|node| (endpoints.host(&node.node), node.online))
                .collect(),
        })
    }

    async fn device(&mut self, host: &HostName) -> Result<Answer, String> {
        self.require_address(host)?;
        let link = self.at(host, self.context.client.device_link(host)).await?;
        Ok(Answer::Device(link))
    }

    /// Any reply means that the host is up. Without quorum or pmxcfs it may reject even a valid
    /// token.
    async fn up(&mut self, host: &HostName) -> Result<Answer, String> {
        self.require_address(host)?;
        let answered = self.at(host, self.context.client.cluster_status(host)).await;
        let silent = matches!(
            answered,
            Err(ReadError::Unreached(_) | ReadError::Untrusted(_) | ReadError::Lost(_))
        );
        Ok(Answer::Up(!silent))
    }

    /// Reads whether `host` is ready, and notes since when it responds without being so.
    async fn readiness(&mut self, host: &HostName) -> Result<Answer, String> {
        self.require_address(host)?;
        let asked = self.now().civil;
        let status = self.at(host, self.context.client.cluster_status(host)).await;
        let is_silent = matches!(status, Err(ReadError::Unreached(_) | ReadError::Lost(_)));
        let readiness = match status {
            Ok(status) => self.read_readiness(host, status).await,
            Err(error) if is_silent => Err(error.into()),
            Err(error) => Err(error.with_request("/cluster/status")),
        };

        let mut cache = self.context.cache.borrow_mut();
        if is_silent || readiness.as_ref().is_ok_and(Readiness::ready) {
            cache.unready_since.remove(host);
        } else {
            cache.unready_since.entry(host.clone()).or_insert(asked);
        }
        readiness.map(Answer::Readiness)
    }

    async fn read_readiness(
        &mut self,
        host: &HostName,
        status: wire::ClusterStatus,
    ) -> Result<Readiness, String> {
        let cached = self.membership_in(host, status)?;
        // A damaged status file of the HA manager must not keep the host's guests from starting.
        // PVE itself refuses a start without quorum.
        let quorate = self.live_quorum(host).await.unwrap_or(cached.quorate == Ok(true));

        let client = &self.context.client;
        let endpoints = self.context.endpoints();
        let node = endpoints.node(host);
        let wire::NodeStatus { uptime_seconds: uptime, processor, memory } = self
            .at(host, client.node_status(host, node))
            .await
            .map_err(|error| error.with_request(&format!("/nodes/{node}/status")))?;
        let has_volume_types = self.context.cache.borrow().has_volume_types;
        let storages_missing = self
            .at(host, client.storages_missing(host, node, has_volume_types))
            .await
            .map_err(|error| error.with_request(&format!("/nodes/{node}/storage")))?;

        let filter = [("typefilter", "startall"), ("limit", "20")];
        let started: Vec<ObservedTask> = self
            .at(host, client.node_tasks(host, node, &filter))
            .await
            .unwrap_or_default()
            .into_iter()
            .filter_map(|task| self.observed_task(task).ok())
            .collect();
        let mut startall_done = startall_done(&started, uptime, self.now().civil.as_second());
        // A host that was off for weeks may have started the task with a wrong clock. Its own time
        // then tells which boot the task belongs to.
        if startall_done.is_none()
            && !started.is_empty()
            && let Ok(host_time) = self.at(host, client.node_time(host, node)).await
        {
            startall_done = self::startall_done(&started, uptime, host_time);
        }

        Ok(Readiness {
            api: true,
            quorate,
            uptime_seconds: uptime,
            storages_missing,
            startall_done,
            processor,
            memory,
        })
    }

    /// Asks for a cluster-wide fact at the host most likely to answer, then at the next, because
    /// the first host in spot.yaml may be off.
    async fn ask_any_host(&mut self, question: &Question) -> Result<Answer, String> {
        let mut errors = Vec::new();
        for host in self.context.hosts_to_ask(self.now()) {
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
            errors => Err(errors.join("; ")),
        }
    }

    async fn permissions(&mut self, host: &HostName) -> Result<Answer, ReadError> {
        let by_path = self.at(host, self.context.client.permissions(host)).await?;
        let expiry = self.at(host, self.context.client.token_expiry(host)).await;
        // The expiry date is only for a warning, so a failed read must not hide the permissions.
        let expires = expiry.unwrap_or_else(|_| self.last_token_expiry());
        let token = self.context.endpoints().token.clone();
        Ok(Answer::Permissions(Permissions { token, by_path, expires }))
    }

    fn last_token_expiry(&self) -> Option<jiff::Timestamp> {
        match &self.context.cache.borrow().answers.get(&Question::Permissions)?.answer {
            Ok(Answer::Permissions(last)) => last.expires,
            Ok(_) | Err(_) => None,
        }
    }

    async fn configured_votes(&mut self, host: &HostName) -> Result<Answer, ReadError> {
        let client = &self.context.client;
        // The version is read last. An edit between the two calls then shows as a file that is not
        // active yet.
        let votes = self.at(host, client.configured_votes(host)).await?;
        let config_version = self.at(host, client.config_version(host)).await?;

        let hosts = votes
            .into_iter()
            .map(|(node, votes)| (self.context.endpoints().host(&node), votes))
            .collect();
        Ok(Answer::ConfiguredVotes(ConfiguredVotes { hosts, config_version }))
    }

    async fn backup_jobs(&mut self, host: &HostName) -> Result<Answer, ReadError> {
        let jobs = self.at(host, self.context.client.backup_jobs(host)).await?;

        let parse = |job: wire::BackupEntry| {
            let next_run = job
                .next_run
                .map(|seconds| {
                    spot_model::outside_time::from_seconds(seconds).ok_or_else(|| {
                        let why = format!("the next run of backup job {} is garbled", job.id);
                        ReadError::Unreadable(why)
                    })
                })
                .transpose()?;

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
                stops_guests: job.stops_guests,
                inherits_mode: job.inherits_mode,
                inherits_storage: job.inherits_storage,
                fleecing: job.fleecing,
            })
        };

        let mut jobs = jobs.into_iter().map(parse).collect::<Result<Vec<_>, ReadError>>()?;
        self.calculate_next_runs(host, &mut jobs).await?;
        Ok(Answer::BackupJobs(jobs))
    }

    /// The host's `wakeonlan` option. It is stored in the cluster's files, yet PVE forwards the
    /// call to the host, so there is no answer while that host is off.
    async fn wake_address(&mut self, host: &HostName) -> Result<Answer, String> {
        let endpoints = self.context.endpoints();
        let node = endpoints.node(host);
        let to = self.context.entry_host(host);
        let mac = self.at(&to, self.context.client.wake_address(&to, node)).await?;
        Ok(Answer::WakeAddress(mac))
    }

    async fn qemu_machines(&mut self, host: &HostName) -> Result<Answer, String> {
        let to = self.context.entry_host(host);
        let endpoints = self.context.endpoints();
        let call = self.context.client.qemu_machines(&to, endpoints.node(host));
        Ok(Answer::QemuMachines(self.at(&to, call).await?))
    }

    async fn storages(&mut self, to: &HostName) -> Result<Answer, ReadError> {
        let entries = self.at(to, self.context.client.storages(to)).await?;
        let host_of_node = |node: &String| self.context.endpoints().host(node);
        let parse = |entry: wire::StorageEntry| {
            let hosts = entry.nodes.map(|nodes| nodes.iter().map(host_of_node).collect());
            (
                entry.name,
                StorageConfig {
                    server: entry.server,
                    other_servers: entry.other_servers,
                    path: entry.path,
                    kind: entry.kind,
                    disabled: entry.disabled,
                    hosts,
                    content: entry.content,
                    base: entry.base,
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
        let entry = self.at(&to, call).await?;
        Ok(Answer::Task(entry.map(|entry| self.observed_task(entry)).transpose()?))
    }

    async fn task_log_end(&mut self, upid: &str) -> Result<Vec<String>, String> {
        let parsed = tasks::Upid::parse(upid)?;
        let host = self.context.endpoints().host(parsed.node);
        let to = self.context.entry_host(&host);
        let call = self.context.client.task_log_end(&to, parsed.node, upid);
        self.at(&to, call).await.map_err(String::from)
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

        let entries = self.at(&to, self.context.client.node_tasks(&to, node, &filter)).await?;
        let tasks =
            entries.into_iter().map(|entry| self.observed_task(entry)).collect::<Result<_, _>>()?;
        Ok(Answer::Tasks(tasks))
    }

    fn observed_task(&self, entry: wire::TaskEntry) -> Result<ObservedTask, String> {
        let endpoints = self.context.endpoints();
        tasks::seen(entry, |node| endpoints.host(node), &endpoints.token)
    }
}

/// Whether PVE has finished starting guests since this boot; `now` is the time on the clock that
/// dated the tasks.
fn startall_done(started: &[ObservedTask], uptime_seconds: u64, now: i64) -> Option<bool> {
    let boot = now - i64::try_from(uptime_seconds).ok()? - CLOCK_SLACK.as_secs() as i64;
    let last_since_boot = started
        .iter()
        .filter(|task| task.started.as_second() >= boot)
        .max_by_key(|task| task.started);
    match last_since_boot {
        Some(task) => Some(!task.running()),
        None => (uptime_seconds > STARTALL_LISTED_FOR.as_secs()).then_some(true),
    }
}
