//! `spot quorum`: the votes as reported by the members themselves, and the result of possible
//! power-offs.
//!
//! It asks every member for its own report, as the gate does before a power-off; this takes 6 to 11
//! seconds on real servers. Whether a set of hosts may be off is decided by the gate's own clauses
//! and bounds. The state of absent hosts comes from the journal, if there is one. Without reports
//! the configured votes are shown and labelled as such, because they are weaker evidence. It only
//! reads, and before a real power-off the gate checks many more clauses.

pub(crate) mod advice;
mod overview;
pub(crate) mod procedure;
mod whatif;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::time::Duration;

use anyhow::Context;
use schemars::JsonSchema;
use serde::Serialize;
use spot_backend::RealClock;
use spot_gate::{Bounds, QuorumVerdict};
use spot_messages::{list, phrase};
use spot_model::operation::Operation;
use spot_model::quorum::disorder::{VoteProblem, recognise, written_device_votes};
use spot_model::quorum::foresight::{CalibratedModel, NextFailure};
use spot_model::quorum::{VoteTally, sets, votes};
use spot_model::{Answer, Evidence, EvidenceKind, HostName, Observation, Question, Tier};
use spot_planner::ledger::Ledger;
use spot_planner::plan::no_spare_vote_without_journal;
use spot_planner::status::EvidenceCode;
use spot_policy::Policy;
use spot_service::journal::{Journal, JournalError};
use spot_service::{ServiceSettings, bounds};

use crate::config::Config;
use crate::config_path::ConfigPath;
use crate::terminal::output::Console;
use crate::terminal::{Exit, OutputArgs, output, parse};
use crate::{check, connect};

#[derive(Debug, clap::Args)]
pub struct QuorumArgs {
    /// Check whether the cluster keeps its quorum with these hosts off; exit code 1 if not
    #[arg(long, value_name = "HOST,…", value_delimiter = ',', value_parser = parse::host)]
    pub off: Vec<HostName>,
    /// Compute the votes of the cluster described in FILE, step by step (- for stdin)
    #[arg(long, value_name = "FILE", conflicts_with = "off", long_help = whatif::LANGUAGE)]
    pub what_if: Option<PathBuf>,
    /// Suggest votes for corosync.conf that let hosts sleep as the policies want; spot changes
    /// nothing itself. With --what-if, the advice is for the cluster in that file
    #[arg(long, conflicts_with = "off")]
    pub advise: bool,
    /// Advise for these policies instead of those in spot.yaml
    #[arg(long, value_name = "DIR", requires = "advise")]
    pub policies: Option<PathBuf>,
    #[command(flatten)]
    pub output: OutputArgs,
}

/// A request to a host that is off takes seconds to fail, and several such hosts may be tried
/// before one answers.
const MEMBERSHIP_TIMEOUT: Duration = Duration::from_secs(12);
/// A report may take 45 s; after this time it counts as missing.
const REPORT_TIMEOUT: Duration = Duration::from_secs(50);

#[derive(Serialize, JsonSchema)]
pub(crate) struct QuorumReport {
    version: u32,
    cluster: Option<String>,
    at: jiff::Timestamp,
    source: EvidenceCode,
    quorate: Option<bool>,
    expected: Option<u32>,
    present: Option<u32>,
    needed: Option<u32>,
    spare: Option<i64>,
    reserve: u32,
    /// Whether `needed` and `lost_with` rest on `two_node`, unlike the sets of hosts.
    #[serde(skip)]
    has_two_node: bool,
    device: Option<String>,
    hosts: Vec<HostVotes>,
    without: Vec<PowerOffOutcome>,
    /// Every set of members that could be off together; empty if there are too many.
    sets: Vec<PowerOffOutcome>,
    /// The smallest sets that must not be off together, and whether these are all of them.
    forbidden: Vec<Vec<HostName>>,
    forbidden_all: bool,
    /// Single failures that would end the quorum now; `null` if this cannot be predicted.
    lost_with: Option<Vec<String>>,
    off: Option<PowerOffOutcome>,
    /// Irregularities of the votes, by name; the gate refuses power-offs because of the same ones.
    disorders: Vec<DisorderView>,
    /// Risks that block no power-off.
    warnings: Vec<DisorderView>,
    gaps: Vec<String>,
}

#[derive(Serialize, JsonSchema)]
struct DisorderView {
    code: &'static str,
    sentence: String,
    remedy: String,
}

#[derive(Serialize, JsonSchema)]
struct HostVotes {
    name: HostName,
    /// The votes counted now.
    votes: Option<u32>,
    configured: Option<u32>,
    member: Option<bool>,
}

/// The result if these hosts were powered off together.
#[derive(Clone, Serialize, JsonSchema)]
struct PowerOffOutcome {
    hosts: Vec<HostName>,
    /// The remaining votes, those of the QDevice, and those needed; `null` if they cannot be
    /// counted.
    remaining: Option<u32>,
    credit: Option<u32>,
    needed: Option<u32>,
    /// Whether the gate would have no objection because of the votes.
    keeps: bool,
    /// Single failures that would then end the quorum of the remaining hosts; `null` if this cannot
    /// be predicted.
    lost_with: Option<Vec<String>>,
    sentence: String,
}

/// Whether the command works without a configuration.
pub fn needs_no_cluster(args: &QuorumArgs) -> bool {
    args.what_if.is_some()
}

pub fn from_file(config: &ConfigPath, args: &QuorumArgs) -> anyhow::Result<Exit> {
    let file = args.what_if.as_ref().context("a file is asked about")?;
    if args.advise {
        advice::from_file(config, args, file)
    } else {
        whatif::what_if(file, args.output.json)
    }
}

pub async fn quorum(config: &Config, args: &QuorumArgs) -> anyhow::Result<Exit> {
    anyhow::ensure!(
        !config.standalone,
        "spot.yaml says `standalone: true`, and a host in no cluster has no votes".to_owned()
    );
    if args.advise {
        return advice::live(config, args).await;
    }

    let policy = check::current_policy(config)?;
    let seen = reports(config, &policy).await?;
    let ctx = QuorumContext::new(config, &policy, &seen);
    for host in &args.off {
        let known = list(seen.hosts.keys());
        anyhow::ensure!(
            seen.hosts.contains_key(host),
            "the cluster has no host {host}; it has {known}"
        );
    }

    // A host that is given twice counts once.
    let off: Vec<HostName> =
        args.off.iter().collect::<BTreeSet<_>>().into_iter().cloned().collect();
    let report = ctx.report(&off)?;
    let keeps = report.off.as_ref().is_none_or(|off| off.keeps);

    if args.output.json {
        output::json(&report)?
    } else {
        output::raw(overview::draw(&Console::stdout(crate::now()), &report).as_bytes())?
    }
    Ok(if keeps { Exit::Success } else { Exit::Failure })
}

/// Asks every member for its report, once, and waits until each has arrived or failed.
async fn reports(config: &Config, policy: &Policy) -> anyhow::Result<Observation> {
    let mut backend = connect::backend(config, Some(policy), RealClock::trusted())?;
    let seen = backend.observe_once(&[Question::ConfiguredVotes], MEMBERSHIP_TIMEOUT).await;
    if seen.members().is_empty() {
        anyhow::bail!(check::why_no_answer(&seen));
    }

    output::remark(&phrase!(COMMANDS, "reports"));
    let reports: Vec<Question> = seen.members().into_iter().map(Question::Evidence).collect();
    Ok(backend.observe_once(&reports, REPORT_TIMEOUT).await)
}

/// The hosts that run the QDevice's server, according to the policy or to the server's address.
/// `named` translates the node names of corosync.conf.
fn qnetd_hosts(
    evidence: &BTreeMap<HostName, &Evidence>,
    bounds: &Bounds,
    named: impl Fn(&HostName) -> HostName,
) -> BTreeSet<HostName> {
    let mut hosts = BTreeSet::new();
    for (host, report) in evidence {
        let Some(device) = &report.conf.device else { continue };
        hosts.extend(bounds.qnetd_on.iter().cloned());

        let Some(server) = &device.server else { continue };
        if report.addresses.contains(server) {
            hosts.insert(host.clone());
        }
        for (node, addresses) in &report.conf.addresses {
            if node == server || addresses.contains(server) {
                hosts.insert(named(&HostName::new(node)));
            }
        }
    }
    hosts
}

/// The votes of the whole cluster; each is `None` if it is not known.
#[derive(Default)]
struct VoteTotals {
    expected: Option<u32>,
    present: Option<u32>,
    needed: Option<u32>,
}

/// The members' reports, and the bounds of the gate.
struct QuorumContext<'a> {
    policy: &'a Policy,
    seen: &'a Observation,
    bounds: Bounds,
    /// Power-offs in progress count as completed.
    under_way: Vec<Operation>,
    evidence: BTreeMap<HostName, &'a Evidence>,
    configured: Option<&'a BTreeMap<HostName, u32>>,
    qnetd_hosts: BTreeSet<HostName>,
    foresight: Option<CalibratedModel>,
    gaps: Vec<String>,
}

impl<'a> QuorumContext<'a> {
    fn new(config: &Config, policy: &'a Policy, seen: &'a Observation) -> QuorumContext<'a> {
        let mut gaps: Vec<String> = seen.gaps.iter().map(ToString::to_string).collect();
        let mut evidence = BTreeMap::new();
        for host in seen.members() {
            match seen.answers.get(&Question::Evidence(host.clone())).map(|stamped| &stamped.answer)
            {
                Some(Ok(Answer::Evidence(report))) => {
                    evidence.insert(host, &**report);
                }
                Some(Ok(_)) | None => gaps.push(format!("{host} has not sent its report in time")),
                Some(Err(gap)) => gaps.push(gap.to_string()),
            }
        }

        let configured =
            match seen.answers.get(&Question::ConfiguredVotes).map(|stamped| &stamped.answer) {
                Some(Ok(Answer::ConfiguredVotes(file))) => Some(&file.hosts),
                Some(Ok(_)) | None => None,
                Some(Err(gap)) => {
                    gaps.push(gap.to_string());
                    None
                }
            };

        let ledger = replay_journal(config).unwrap_or_else(|fault| {
            gaps.push(format!(
                "it is not known whether an absent host is off: {}",
                fault.sentence()
            ));
            Ledger::default()
        });
        let settings = ServiceSettings {
            cluster: seen.cluster.clone().unwrap_or_default(),
            mode: config.mode,
            here: config.here.clone(),
            price: config.price.clone(),
        };
        let mut bounds = bounds(policy, seen, &ledger, &settings, seen.at.civil);

        // A report shows the QDevice as well as the journal does, and is newer.
        let by_report = evidence.values().next().map(|report| written_device_votes(&report.conf));
        bounds.device_votes = by_report.or(bounds.device_votes);

        let rings: BTreeSet<&str> = evidence.values().map(|report| report.ring.as_str()).collect();
        let reports_agree = evidence.len() == seen.members().len() && rings.len() == 1;
        let named = |node: &HostName| {
            seen.hosts
                .iter()
                .find(|(_, observed)| observed.node == node.as_str())
                .map_or_else(|| node.clone(), |(host, _)| host.clone())
        };
        let qnetd_hosts = qnetd_hosts(&evidence, &bounds, named);
        let foresight = if reports_agree {
            CalibratedModel::of(&evidence, named)
                .map(|model| model.with_server_on(qnetd_hosts.clone()))
        } else {
            None
        };

        let under_way = ledger.operations.values().cloned().collect();
        QuorumContext {
            policy,
            seen,
            bounds,
            under_way,
            evidence,
            configured,
            qnetd_hosts,
            foresight,
            gaps,
        }
    }

    /// Whether every member has sent its report and they agree.
    fn reports_agree(&self) -> bool {
        let rings: BTreeSet<&str> =
            self.evidence.values().map(|report| report.ring.as_str()).collect();
        rings.len() == 1 && self.evidence.len() == self.seen.members().len()
    }

    fn report(self, off: &[HostName]) -> anyhow::Result<QuorumReport> {
        let counted = if self.reports_agree() { self.evidence.values().next() } else { None };
        let runtime = if self.bounds.evidence == EvidenceKind::Runtime { counted } else { None };
        let source =
            if runtime.is_some() { EvidenceCode::Runtime } else { EvidenceCode::Configured };

        let members = self.seen.members();
        let VoteTotals { expected, present, needed } = self.totals(runtime.copied());
        let spare = present.zip(needed).map(|(has, needs)| i64::from(has) - i64::from(needs));
        let off = match off {
            [] => None,
            hosts => Some(self.outcome_without(hosts)?),
        };

        let stoppable: Vec<HostName> =
            if self.anything_known() { members.iter().cloned().collect() } else { Vec::new() };
        let every_set = sets::every(&stoppable).unwrap_or_default();
        let listed = self.outcomes(every_set.into_iter().map(|set| set.into_iter().collect()))?;
        let (forbidden, forbidden_all) = self.forbidden(&stoppable);

        let host = |(name, observed): (&HostName, &spot_model::ObservedHost)| HostVotes {
            name: name.clone(),
            votes: counted.and_then(|report| Some(report.members.get(name)?.votes)),
            configured: self.configured.and_then(|votes| votes.get(name)).copied(),
            member: observed.member,
        };
        Ok(QuorumReport {
            version: 1,
            cluster: self.seen.cluster.clone(),
            at: self.seen.at.civil,
            source,
            quorate: self.seen.quorate,
            expected,
            present,
            needed,
            spare,
            reserve: self.bounds.spare,
            has_two_node: counted.is_some_and(|report| two_node_remark(report).is_some()),
            device: counted.and_then(|report| device(report)),
            hosts: self.seen.hosts.iter().map(host).collect(),
            without: self.outcomes(self.typical_sets())?,
            sets: listed,
            forbidden: forbidden.into_iter().map(|set| set.into_iter().collect()).collect(),
            forbidden_all,
            lost_with: self.foresight.as_ref().map(failures),
            off,
            disorders: self.disorders(),
            warnings: no_spare_vote_without_journal(self.policy, self.seen, counted.copied())
                .into_iter()
                .map(|risk| DisorderView {
                    code: "ha_no_spare_vote",
                    sentence: risk.sentence,
                    remedy: risk.remedy.to_string(),
                })
                .collect(),
            gaps: self.gaps,
        })
    }

    /// The votes by the `runtime` report of a member, or else by corosync.conf.
    fn totals(&self, runtime: Option<&Evidence>) -> VoteTotals {
        if let Some(report) = runtime {
            return VoteTotals {
                expected: Some(report.expected),
                present: Some(report.total),
                needed: Some(report.quorum),
            };
        }

        let Some(configured) = self.configured else { return VoteTotals::default() };
        let members = self.seen.members();
        let present: u32 = configured
            .iter()
            .filter(|(host, _)| members.contains(*host))
            .map(|(_, votes)| votes)
            .sum();
        let expected: u32 = configured.values().sum();
        // The majority is counted with the votes of a QDevice, whether it votes or not.
        let needed = self.bounds.device_votes.map(|device| (expected + device) / 2 + 1);
        VoteTotals { expected: Some(expected), present: Some(present), needed }
    }

    /// The result of powering off each of these sets of hosts.
    fn outcomes(
        &self,
        sets: impl IntoIterator<Item = Vec<HostName>>,
    ) -> anyhow::Result<Vec<PowerOffOutcome>> {
        sets.into_iter().map(|hosts| self.outcome_without(&hosts)).collect()
    }

    fn disorders(&self) -> Vec<DisorderView> {
        let views = self.evidence.iter().map(|(host, report)| (host.clone(), *report)).collect();
        let node = |host: &HostName| {
            self.seen
                .hosts
                .get(host)
                .map_or_else(|| host.to_string(), |observed| observed.node.clone())
        };
        let shown = |problem: &VoteProblem| DisorderView {
            code: problem.code(),
            sentence: problem.to_string(),
            remedy: problem.remedy(),
        };

        let remark = self
            .evidence
            .values()
            .find_map(|report| two_node_remark(report))
            .map(|(code, sentence, remedy)| DisorderView { code, sentence, remedy });
        recognise(&views, &node).iter().map(shown).chain(remark).collect()
    }

    /// The power-offs that the report always lists: each member that may sleep by itself, and then
    /// all of them together.
    fn typical_sets(&self) -> Vec<Vec<HostName>> {
        let is_always_on = |host: &HostName| {
            self.policy.host(host).is_some_and(|settings| settings.tier == Tier::Low)
        };
        if !self.anything_known() {
            return Vec::new();
        }

        let sleepers: Vec<HostName> =
            self.seen.members().into_iter().filter(|host| !is_always_on(host)).collect();
        let mut sets: Vec<Vec<HostName>> = sleepers.iter().map(|host| vec![host.clone()]).collect();
        if sleepers.len() > 1 {
            sets.push(sleepers);
        }
        sets
    }

    fn outcome_without(&self, hosts: &[HostName]) -> anyhow::Result<PowerOffOutcome> {
        let off_hosts: BTreeSet<HostName> = hosts.iter().cloned().collect();
        let verdict = if self.anything_known() { self.verdict(&off_hosts) } else { None };
        let Some(verdict) = verdict else {
            anyhow::bail!(
                "spot can read the votes neither from corosync nor from corosync.conf: {}",
                self.gaps.join("; ")
            );
        };

        let leaving: BTreeSet<&HostName> = self
            .bounds
            .drained
            .iter()
            .chain(&self.seen.in_maintenance)
            .filter(|host| self.seen.is_member(host) && !off_hosts.contains(*host))
            .collect();

        let mut off = describe(hosts, &leaving, verdict, self.bounds.spare);
        off.lost_with = self.foresight.as_ref().map(|now| failures(&now.without(&off_hosts)));
        Ok(off)
    }

    /// The smallest sets that must not be off together, and whether these are all. This gives the
    /// same result as [`Self::verdict`], but for thousands of sets: objections to all of them and
    /// the members' data are evaluated only once.
    fn forbidden(&self, stoppable: &[HostName]) -> (Vec<BTreeSet<HostName>>, bool) {
        let under_way: Vec<&Operation> = self.under_way.iter().collect();
        let against = |host| spot_gate::against_all(host, &under_way, self.seen, &self.bounds);
        let has_no_objection = stoppable.first().is_some_and(|host| against(host).is_none());
        let remaining_votes = spot_gate::remaining_votes(&under_way, self.seen, &self.bounds);
        sets::smallest_forbidden(stoppable, &mut |set| {
            has_no_objection
                && remaining_votes(set).is_some_and(|tally| tally.keeps(self.bounds.spare))
        })
    }

    fn anything_known(&self) -> bool {
        !self.evidence.is_empty() || self.configured.is_some()
    }

    /// The gate's decision on powering off `off_hosts`. If the gate cannot count the votes for lack
    /// of reports, the configured votes are filled in for display; its refusal still stands.
    fn verdict(&self, off_hosts: &BTreeSet<HostName>) -> Option<QuorumVerdict> {
        let under_way: Vec<&Operation> = self.under_way.iter().collect();
        let verdict = spot_gate::quorum_verdict(off_hosts, &under_way, self.seen, &self.bounds)?;
        if verdict.tally.is_some() {
            return Some(verdict);
        }

        let weaker = Bounds { evidence: EvidenceKind::Configured, ..self.bounds.clone() };
        let counted = spot_gate::quorum_verdict(off_hosts, &under_way, self.seen, &weaker)?;
        Some(QuorumVerdict { tally: counted.tally, ..verdict })
    }
}

/// If `two_node` is in force, the code, sentence and remedy that say why `spot` ignores it.
pub fn two_node_remark(evidence: &Evidence) -> Option<(&'static str, String, String)> {
    let sentence = "spot does not rely on two_node, and keeps a majority of the votes on. With \
        two_node, both hosts carry on alone after a network failure (split brain), and by default \
        a host that boots while the other is off gets no quorum";
    let remedy = "`spot quorum --advise` shows whether a QDevice can replace two_node";
    evidence.flags.contains("2Node").then(|| ("two_node", sentence.into(), remedy.into()))
}

/// The journal's data about absent hosts; without a journal nothing is known about them.
fn replay_journal(config: &Config) -> Result<Ledger, JournalError> {
    match Journal::read_only(&connect::journal_path(config)).and_then(|journal| journal.replay()) {
        Err(JournalError::Absent { .. }) => Ok(Ledger::default()),
        other => other,
    }
}

/// The failures that would end the quorum, in words: `host1`, `the QDevice`.
fn failures(cluster: &CalibratedModel) -> Vec<String> {
    let name = |failure: NextFailure| match failure {
        NextFailure::Host(host) => host.to_string(),
        NextFailure::QDevice => "the QDevice".to_owned(),
    };
    cluster.lost_with().into_iter().map(name).collect()
}

fn device(evidence: &Evidence) -> Option<String> {
    let device = evidence.conf.device.as_ref()?;
    let votes = evidence.device_votes.unwrap_or(0);
    let server = device.server.as_deref().unwrap_or("a server not named");
    Some(match votes {
        0 => format!("a QDevice at {server}, which casts no vote now"),
        votes => format!("a QDevice at {server}, which casts {votes} now"),
    })
}

/// Words the outcome of powering off `hosts`. `leaving` has the drained hosts and those in
/// maintenance, which count as off too.
fn describe(
    hosts: &[HostName],
    leaving: &BTreeSet<&HostName>,
    verdict: QuorumVerdict,
    reserve: u32,
) -> PowerOffOutcome {
    let leaving = leaving.iter().map(|host| format!("{host} (drained)"));
    let names = list(hosts.iter().map(ToString::to_string).chain(leaving));
    let QuorumVerdict { tally, against } = verdict;
    let keeps = against.is_none();
    let against = against.map(|refusal| refusal.sentence).unwrap_or_default();

    let sentence = match &tally {
        None => format!("the votes without {names} cannot be counted: {against}"),
        Some(tally) => {
            let has = tally.remaining.saturating_add(tally.credit);
            let device = match &tally.no_credit_because {
                Some(why) => format!(" (the QDevice does not count: {})", why.sentence),
                None => String::new(),
            };
            let votes = votes(has);
            let needed = tally.needed;
            match (keeps, tally.keeps(reserve)) {
                (true, _) => format!(
                    "without {names} the cluster has {votes} and needs {needed}: it keeps its \
                     quorum"
                ),
                (false, true) => format!(
                    "without {names} the cluster has {votes} and needs {needed}: that is enough, \
                     but {against}"
                ),
                (false, false) if has >= needed => {
                    format!(
                        "without {names} the cluster has {votes} and needs {needed}: no spare vote \
                         is left{device}"
                    )
                }
                (false, false) => format!(
                    "without {names} the cluster has {votes} and needs {needed}: it loses its \
                     quorum{device}"
                ),
            }
        }
    };

    let of_tally = |count: fn(&VoteTally) -> u32| tally.as_ref().map(count);
    PowerOffOutcome {
        hosts: hosts.to_vec(),
        remaining: of_tally(|tally| tally.remaining),
        credit: of_tally(|tally| tally.credit),
        needed: of_tally(|tally| tally.needed),
        keeps,
        lost_with: None,
        sentence,
    }
}
