//! Reads what the advice needs from the cluster. Every call is a GET that a read-only token may
//! send.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::join_all;
use jiff::tz::TimeZone;
use spot_model::{Answer, BackupJob, Evidence, HostName, Mac, Observation, Question, Tier, Vmid};
use spot_policy::Policy;
use spot_pve::{LoadSample, PveBackend, ReportFacts, Survey, SurveyedCluster, SurveyedJob};
use spot_sim::World;
use spot_story::copy;
use spot_story::play::Simulation;

use super::hosts::{ServedStorage, served, wake_addresses_with_report};
use super::time_zone;

/// For hosts that are off the timeout takes seconds, and they may come before the one that answers.
const MEMBERSHIP_TIMEOUT: Duration = Duration::from_secs(12);
/// The configurations of hundreds of guests take this long.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(50);

/// What the cluster has answered.
pub struct Findings {
    pub seen: Observation,
    pub(super) cluster: SurveyedCluster,
    /// The time zone of the hosts.
    pub zone: Option<TimeZone>,
    /// From the report of a member; a standalone host has none.
    evidence: Option<Evidence>,
    pub(super) histories: BTreeMap<Vmid, Vec<LoadSample>>,
    pub(super) replications: Vec<SurveyedJob>,
    pub(super) versions: BTreeMap<HostName, String>,
    /// Read only for hosts that the policy cannot wake yet.
    pub(super) macs: BTreeMap<HostName, Vec<Mac>>,
    /// By PVE's name of their host.
    pub(super) served: BTreeMap<String, Vec<ServedStorage>>,
    pub(super) remote_storages: Vec<RemoteStorage>,
    /// What could not be read, one sentence each.
    pub gaps: Vec<String>,
}

/// An NFS, SMB or PBS storage whose server is no host of the cluster.
#[derive(Clone, Debug)]
pub struct RemoteStorage {
    pub name: String,
    /// `nfs`, `cifs` or `pbs`
    pub kind: String,
    pub server: String,
}

/// What the reading is busy with.
pub enum ReadingStep<'a> {
    Sentence(&'a str),
    Histories { done: usize, all: usize },
}

impl Findings {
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
    progress: &dyn Fn(ReadingStep<'_>),
) -> Result<Findings, Box<Observation>> {
    let tell = |sentence: &str| progress(ReadingStep::Sentence(sentence));
    tell("Reading the cluster. That takes some seconds, and changes nothing.");
    let first = backend.observe_once(&[], MEMBERSHIP_TIMEOUT).await;
    let Some(asked) = longest_on(&first, policy) else { return Err(Box::new(first)) };
    let questions = required_questions(&first);
    let all = Vec::from_iter(questions.iter().cloned().chain(upkeep_questions(&first)));
    let mut seen = backend.observe_once(&all, ANSWER_TIMEOUT).await;
    if seen.members().is_empty() {
        return Err(Box::new(seen));
    }
    let unanswered = questions.iter().filter_map(|question| seen.gap(question));
    let mut gaps: Vec<String> =
        seen.gaps.iter().chain(unanswered).map(ToString::to_string).collect();
    let cluster = or_gap(survey.cluster(&asked).await, &mut gaps);
    let zone = time_zone::of_hosts(survey, &asked, &cluster).await;
    let served = served(survey, &asked, &cluster).await;
    let remote_storages = remote_storages(survey, &asked, &cluster).await;
    let replications = or_gap(survey.replications(&asked).await, &mut gaps);

    let mut reports = read_reports(survey, &seen, &asked).await;
    let evidence = evidence_from(&reports, &mut gaps);
    add_equipment(&mut seen, &reports);

    let mut versions = BTreeMap::new();
    let mut macs = BTreeMap::new();
    for (host, look) in seen.hosts.iter().filter(|(host, _)| seen.is_member(host)) {
        let to = if look.has_url { host } else { &asked };
        versions.extend(survey.version(to).await.map(|version| (host.clone(), version)));
        let node = cluster.nodes.iter().find(|node| node.node == look.node);
        let known = policy.and_then(|policy| policy.host(host));
        let lacks_mac = known.is_none_or(|known| known.tier != Tier::Low && !known.can_wake());
        if lacks_mac && let Some(node) = node {
            let found = wake_addresses_with_report(survey, to, node, reports.remove(host), &tell);
            macs.insert(host.clone(), found.await.0);
        }
    }

    let histories = read_histories(survey, &seen, &asked, progress).await;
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
        served,
        remote_storages,
        gaps,
    })
}

/// The questions that leave a gap if they get no answer.
fn required_questions(seen: &Observation) -> Vec<Question> {
    let mut questions = copy::questions(seen);
    questions.extend([Question::BackupJobs, Question::Permissions]);
    questions
}

/// These only decide whether `upkeep` is proposed, so a missing answer is no gap.
fn upkeep_questions(seen: &Observation) -> Vec<Question> {
    let members = seen.members().into_iter();
    members.flat_map(|host| [Question::Pools(host.clone()), Question::Certificates(host)]).collect()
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
    answers: BTreeMap<Vmid, Result<Vec<LoadSample>, String>>,
    gaps: &mut Vec<String>,
) -> BTreeMap<Vmid, Vec<LoadSample>> {
    let mut histories = BTreeMap::new();
    for (vmid, history) in answers {
        match history {
            Ok(samples) => drop(histories.insert(vmid, samples)),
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
    asked: &HostName,
) -> BTreeMap<HostName, Result<ReportFacts, String>> {
    let host_of = |node: &str| {
        let known = seen.hosts.iter().find(|(_, look)| look.node == node);
        known.map_or_else(|| node.into(), |(host, _)| host.clone())
    };
    let members =
        seen.hosts.iter().filter(|(host, _)| seen.standalone.is_none() && seen.is_member(host));
    let reports = members.map(|(host, look)| async move {
        let to = if look.has_url { host } else { asked };
        (host.clone(), survey.report(to, &look.node, host_of).await)
    });
    join_all(reports).await.into_iter().collect()
}

/// Reads two histories at a time. PVE runs three workers, and one is left for the owner's browser.
async fn read_histories(
    survey: &Survey,
    seen: &Observation,
    asked: &HostName,
    progress: &dyn Fn(ReadingStep<'_>),
) -> BTreeMap<Vmid, Result<Vec<LoadSample>, String>> {
    let guests = Vec::from_iter(seen.guests.iter().filter(|(_, look)| !look.template));
    let taken = Cell::new(0);
    let found = RefCell::new(BTreeMap::new());
    let reader = async || {
        while let Some((vmid, look)) = guests.get(taken.replace(taken.get() + 1)) {
            let history = survey.history(asked, &seen.hosts[asked].node, (look.kind, **vmid)).await;
            found.borrow_mut().insert(**vmid, history);
            progress(ReadingStep::Histories { done: found.borrow().len(), all: guests.len() });
        }
    };
    tokio::join!(reader(), reader());
    found.into_inner()
}

/// If PVE does not report its storages, there are none here.
async fn remote_storages(
    survey: &Survey,
    asked: &HostName,
    cluster: &SurveyedCluster,
) -> Vec<RemoteStorage> {
    let mut servers = survey.servers(asked).await.unwrap_or_default();
    servers.retain(|server, _| {
        !cluster
            .nodes
            .iter()
            .any(|node| node.address.as_ref() == Some(server) || node.node == *server)
    });
    let all = servers.into_iter().flat_map(|(server, storages)| {
        storages.into_iter().map(move |(name, kind)| RemoteStorage {
            name,
            kind,
            server: server.clone(),
        })
    });
    all.filter(|storage| ["nfs", "cifs", "pbs"].contains(&storage.kind.as_str())).collect()
}

/// Reads a simulated cluster in memory, with its first token.
pub async fn read_simulated(
    world: World,
    policy: Option<&Policy>,
    progress: &dyn Fn(ReadingStep<'_>),
) -> Result<Findings, Box<Observation>> {
    let standalone = world.is_standalone();
    let stage = Simulation::new(world, None);
    let endpoints = stage.endpoints();
    let clock = stage.clock.clone();
    let survey = Survey::new(stage.transport(), endpoints.token.clone());
    let mut backend = PveBackend::new(stage.transport(), stage.waker(), clock, endpoints)
        .standalone(standalone)
        .only_reading();
    read(&mut backend, &survey, policy, progress).await
}

/// The member whose history has the fewest gaps: one that is always on, or else the one that has
/// been on the longest.
fn longest_on(seen: &Observation, policy: Option<&Policy>) -> Option<HostName> {
    let always_on = |host: &HostName| {
        policy
            .and_then(|policy| policy.host(host))
            .is_some_and(|settings| settings.tier == Tier::Low)
    };
    let members = seen.hosts.iter().filter(|(host, look)| look.has_url && seen.is_member(host));
    let best = members.max_by_key(|(host, look)| (always_on(host), look.uptime_seconds));
    best.map(|(host, _)| host.clone())
}

fn or_gap<T: Default>(answer: Result<T, String>, gaps: &mut Vec<String>) -> T {
    answer.unwrap_or_else(|why| {
        gaps.push(why);
        T::default()
    })
}
