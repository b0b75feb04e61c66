//! Reads what the advice needs from the cluster. Every call is a GET that a read-only token may
//! send.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::join_all;
use jiff::tz::TimeZone;
use spot_model::{
    Answer, BackupJob, Evidence, GuestHistory, HostName, Mac, Observation, Question, Tier, Vmid,
};
use spot_planner::facts::input::server_lookups::lookups;
use spot_planner::facts::input::storage_servers::{Server, StorageServers};
use spot_planner::ledger::Ledger;
use spot_policy::Policy;
use spot_pve::{PveBackend, ReportFacts, Survey, SurveyedCluster, SurveyedJob};
use spot_sim::World;
use spot_story::copy;
use spot_story::play::Simulation;

use super::hosts::wake_addresses_with_report;
use super::time_zone;

/// The time to find a host that answers. Hosts that are off may be tried first, and each takes
/// seconds to time out.
const MEMBERSHIP_TIMEOUT: Duration = Duration::from_secs(12);
/// Long enough to read the configurations of hundreds of guests.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(50);
/// The time for DNS, or for a storage server to accept a connection.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(15);

/// What the cluster has answered.
#[derive(Clone)]
pub struct Findings {
    pub seen: Observation,
    pub(super) cluster: SurveyedCluster,
    /// The time zone of the hosts.
    pub zone: Option<TimeZone>,
    /// From the report of a member; a standalone host has none.
    pub(super) evidence: Option<Evidence>,
    pub(super) histories: BTreeMap<Vmid, GuestHistory>,
    pub(super) replications: Vec<SurveyedJob>,
    pub(super) versions: BTreeMap<HostName, String>,
    /// Read only for hosts that the policy cannot wake yet.
    pub(super) macs: BTreeMap<HostName, Vec<Mac>>,
    /// [`Findings::find_servers`] fills this in.
    pub(super) remote_storages: Vec<RemoteStorage>,
    /// What could not be read, one sentence each.
    pub gaps: Vec<String>,
}

/// A storage that a guest serves, or an NFS, SMB or PBS storage whose server is unknown.
#[derive(Clone, Debug)]
pub struct RemoteStorage {
    pub name: String,
    /// `nfs`, `cifs`, `pbs`, …
    pub kind: String,
    pub server: String,
}

/// What the reading is busy with.
pub enum ReadingStep<'a> {
    Sentence(&'a str),
    Histories { done: usize, all: usize },
}

impl Findings {
    /// Works out who serves the storages. Only the `ledger` knows that for a host that is off.
    pub(super) fn find_servers(&mut self, policy: Option<&Policy>, ledger: &Ledger) {
        let servers = StorageServers::find(policy, &self.seen, ledger);
        self.remote_storages = remote_storages(&self.seen, &servers);
    }

    pub(super) fn evidence(&self) -> Option<&Evidence> {
        self.evidence.as_ref()
    }

    /// The backup jobs that are enabled.
    pub(super) fn backups(&self) -> Vec<BackupJob> {
        match self.seen.last_answer(&Question::BackupJobs) {
            Some(Answer::BackupJobs(jobs)) => {
                jobs.iter().filter(|job| job.enabled).cloned().collect()
            }
            _ => Vec::new(),
        }
    }
}

/// Reads the cluster. If no host answers, the error is the observation that says why.
pub async fn read(
    backend: &mut PveBackend,
    survey: &Survey,
    policy: Option<&Policy>,
    ledger: &Ledger,
    progress: &dyn Fn(ReadingStep<'_>),
) -> Result<Findings, Box<Observation>> {
    let announce = |sentence: &str| progress(ReadingStep::Sentence(sentence));
    announce("Reading the cluster. That takes some seconds, and changes nothing.");
    let first = backend.observe_once(&[], MEMBERSHIP_TIMEOUT).await;
    let Some(api_host) = longest_on(&first, policy) else { return Err(Box::new(first)) };

    let questions = required_questions(&first);
    let all: Vec<_> = questions.iter().cloned().chain(optional_questions(&first)).collect();
    let mut seen = backend.observe_once(&all, ANSWER_TIMEOUT).await;
    if seen.members().is_empty() {
        return Err(Box::new(seen));
    }

    look_up_servers(backend, &mut seen, policy, ledger).await;

    let unanswered = questions.iter().filter_map(|question| seen.gap(question));
    let mut gaps: Vec<String> =
        seen.gaps.iter().chain(unanswered).map(ToString::to_string).collect();
    let cluster = or_gap(survey.cluster(&api_host).await, &mut gaps);
    let zone = time_zone::of_hosts(survey, &api_host, &cluster).await;
    let replications = or_gap(survey.replications(&api_host).await, &mut gaps);

    let mut reports = read_reports(survey, &seen, &api_host).await;
    let evidence = evidence_from(&reports, &mut gaps);
    add_equipment(&mut seen, &reports);

    let mut versions = BTreeMap::new();
    let mut macs = BTreeMap::new();
    for (host, observed) in seen.hosts.iter().filter(|(host, _)| seen.is_member(host)) {
        let to = if observed.has_url { host } else { &api_host };
        versions.extend(survey.version(to).await.map(|version| (host.clone(), version)));
        let node = cluster.nodes.iter().find(|node| node.node == observed.node);
        let known = policy.and_then(|policy| policy.host(host));
        let lacks_mac = known.is_none_or(|known| !known.can_wake());
        if lacks_mac && let Some(node) = node {
            let (found, _) =
                wake_addresses_with_report(survey, to, node, reports.remove(host), &announce).await;
            macs.insert(host.clone(), found);
        }
    }

    let histories = read_histories(survey, &seen, &api_host, progress).await;
    let histories = readable_histories(histories, &mut gaps);
    Ok(Findings {
        seen,
        cluster,
        zone,
        evidence,
        histories,
        replications,
        versions,
        macs,
        remote_storages: Vec::new(),
        gaps,
    })
}

/// Makes the service's lookups for the servers of storages, and adds their results to `seen`.
async fn look_up_servers(
    backend: &mut PveBackend,
    seen: &mut Observation,
    policy: Option<&Policy>,
    ledger: &Ledger,
) {
    // The address of a name can be contacted only in the second round.
    for _ in 0..2 {
        let servers = StorageServers::find(policy, seen, ledger);
        let open: Vec<_> = lookups(seen, ledger, &servers)
            .into_iter()
            .filter(|lookup| !seen.answers.contains_key(lookup))
            .collect();
        if open.is_empty() {
            return;
        }

        let later = backend.observe_once(&open, LOOKUP_TIMEOUT).await;
        for lookup in open {
            if let Some(answer) = later.answers.get(&lookup) {
                seen.answers.insert(lookup, answer.clone());
            }
        }
        seen.neighbours.extend(later.neighbours);
    }
}

/// The questions that leave a gap if they get no answer.
fn required_questions(seen: &Observation) -> Vec<Question> {
    let mut questions = copy::questions(seen);
    questions.extend([Question::BackupJobs, Question::Permissions]);
    questions
}

/// The questions about upkeep, backup defaults and storages, for which a missing answer is no gap.
fn optional_questions(seen: &Observation) -> Vec<Question> {
    seen.members()
        .into_iter()
        .flat_map(|host| {
            [
                Question::BackupDefaults(host.clone()),
                Question::Pools(host.clone()),
                Question::Certificates(host),
            ]
        })
        .chain([Question::Storages])
        .collect()
}

/// Adds what the reports show of the equipment of their hosts.
fn add_equipment(
    seen: &mut Observation,
    reports: &BTreeMap<HostName, Result<ReportFacts, String>>,
) {
    for (host, report) in reports {
        if let Ok(report) = report {
            let known = &mut seen.equipment.entry(host.clone()).or_default().equipment;
            *known = known.updated_by(&report.equipment);
        }
    }
}

/// The evidence of the first report that has one. Each report without one is a gap.
fn evidence_from(
    reports: &BTreeMap<HostName, Result<ReportFacts, String>>,
    gaps: &mut Vec<String>,
) -> Option<Evidence> {
    let mut evidence = None;
    for (host, report) in reports {
        match report.as_ref().and_then(|report| report.evidence.as_ref()) {
            Ok(found) => evidence = evidence.or_else(|| Some(found.clone())),
            Err(why) => gaps.push(format!("the report of {host} could not be read: {why}")),
        }
    }
    evidence
}

/// The histories that could be read. Each of the others is a gap.
fn readable_histories(
    answers: BTreeMap<Vmid, Result<GuestHistory, String>>,
    gaps: &mut Vec<String>,
) -> BTreeMap<Vmid, GuestHistory> {
    let mut histories = BTreeMap::new();
    for (vmid, history) in answers {
        match history {
            Ok(samples) => {
                histories.insert(vmid, samples);
            }
            Err(why) => gaps.push(format!("the history of guest {vmid} could not be read: {why}")),
        }
    }
    histories
}

/// The report of each member of a cluster, which alone shows a QDevice and the host's bridges. One
/// takes up to 11 s, so all hosts are asked at the same time.
async fn read_reports(
    survey: &Survey,
    seen: &Observation,
    api_host: &HostName,
) -> BTreeMap<HostName, Result<ReportFacts, String>> {
    let host_of = |node: &str| {
        seen.hosts
            .iter()
            .find(|(_, observed)| observed.node == node)
            .map_or_else(|| node.into(), |(host, _)| host.clone())
    };
    let members =
        seen.hosts.iter().filter(|(host, _)| seen.standalone.is_none() && seen.is_member(host));
    let reports = members.map(|(host, observed)| async move {
        let to = if observed.has_url { host } else { api_host };
        (host.clone(), survey.report(to, &observed.node, host_of).await)
    });
    join_all(reports).await.into_iter().collect()
}

/// Reads two histories at a time. PVE runs three workers, and one is left for the owner's browser.
async fn read_histories(
    survey: &Survey,
    seen: &Observation,
    api_host: &HostName,
    progress: &dyn Fn(ReadingStep<'_>),
) -> BTreeMap<Vmid, Result<GuestHistory, String>> {
    let guests: Vec<_> = seen.guests.iter().filter(|(_, observed)| !observed.template).collect();

    // Both readers take the next guest from the same list.
    let next_index = Cell::new(0);
    let found = RefCell::new(BTreeMap::new());
    let reader = async || {
        while let Some((vmid, observed)) = guests.get(next_index.replace(next_index.get() + 1)) {
            let history =
                survey.history(api_host, &seen.hosts[api_host].node, (observed.kind, **vmid)).await;
            found.borrow_mut().insert(**vmid, history);
            progress(ReadingStep::Histories { done: found.borrow().len(), all: guests.len() });
        }
    };

    tokio::join!(reader(), reader());
    found.into_inner()
}

/// If PVE does not report its storages, there are none here.
fn remote_storages(seen: &Observation, servers: &StorageServers) -> Vec<RemoteStorage> {
    let may_be_in_guest = |name: &str, kind: &str| match servers.of(name).next() {
        Some(found) => matches!(found.server, Server::Guest(_)),
        None => ["nfs", "cifs", "pbs"].contains(&kind),
    };

    seen.storage_configs()
        .into_iter()
        .flatten()
        .filter(|(name, config)| !config.disabled && may_be_in_guest(name, &config.kind))
        .filter_map(|(name, config)| {
            let server = config.server.clone()?;
            Some(RemoteStorage { name: name.clone(), kind: config.kind.clone(), server })
        })
        .collect()
}

/// Reads a simulated cluster in memory, with its first token.
pub async fn read_simulated(
    world: World,
    policy: Option<&Policy>,
    progress: &dyn Fn(ReadingStep<'_>),
) -> Result<Findings, Box<Observation>> {
    let standalone = world.is_standalone();
    let simulation = Simulation::new(world, None);
    let endpoints = simulation.endpoints();
    let clock = simulation.clock.clone();
    let survey = Survey::new(simulation.transport(), endpoints.token.clone());
    let mut backend = PveBackend::new(simulation.transport(), simulation.waker(), clock, endpoints)
        .standalone(standalone)
        .only_reading();
    read(&mut backend, &survey, policy, &Ledger::default(), progress).await
}

/// The member whose history has the fewest gaps: one that is always on, or else the one that has
/// been on the longest.
fn longest_on(seen: &Observation, policy: Option<&Policy>) -> Option<HostName> {
    let always_on = |host: &HostName| {
        policy
            .and_then(|policy| policy.host(host))
            .is_some_and(|settings| settings.tier == Tier::Low)
    };
    seen.hosts
        .iter()
        .filter(|(host, observed)| observed.has_url && seen.is_member(host))
        .max_by_key(|(host, observed)| (always_on(host), observed.uptime_seconds))
        .map(|(host, _)| host.clone())
}

fn or_gap<T: Default>(answer: Result<T, String>, gaps: &mut Vec<String>) -> T {
    answer.unwrap_or_else(|why| {
        gaps.push(why);
        T::default()
    })
}
