//! `spot doctor`: what is wrong with this installation, and the command that fixes it.
//!
//! Each check covers one thing that would prevent `spot` from acting, or make it act differently
//! than its owner expects. It reports the result, how it was found, and the command that fixes a
//! problem. What could not be checked is reported too and is no error, because a host that is off
//! cannot be asked. It only reads.

mod apis;
mod backups;
mod busy_checks;
pub mod candidates;
mod ceph;
mod door_addresses;
mod firewall;
mod guest_use;
mod here;
mod hibernation;
mod home_assistant;
mod hooks;
mod http_doors;
mod installation;
mod jobs;
mod knocks;
mod machines;
mod moves;
mod needs;
mod policy_zone;
mod problems;
mod quorum;
mod replication;
mod rights;
mod sender;
mod signals;
mod sleepers;
mod storages;
mod upkeep;
mod wake_cards;
mod waking;

use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

pub use hibernation::missing_hibernation_permissions;
use problems::ProblemPattern;
use schemars::JsonSchema;
use serde::Serialize;
use serde::de::DeserializeOwned;
pub use sleepers::hosts_kept_on;
use spot_backend::RealClock;
use spot_messages::phrase;
use spot_model::{Answer, HostName, Observation, Question, Tier};
use spot_planner::facts::Blocked;
use spot_planner::facts::guests::state_storage;
use spot_planner::ledger::Ledger;
use spot_policy::Policy;
use spot_pve::{ReportFacts, Survey, TlsTransport};
use spot_remote::control::{Admin, ControlClient, ControlError};

use crate::check::Diagnosis;
use crate::config::Config;
use crate::connect;
use crate::terminal::output::{Console, Style, escaped};
use crate::terminal::{Exit, OutputArgs, hints, output};

#[derive(Clone, Copy, Debug, clap::Args)]
pub struct DoctorArgs {
    /// Also list the checks that passed or are not possible now
    #[arg(long, short)]
    pub verbose: bool,
    #[command(flatten)]
    pub output: OutputArgs,
}

/// The codes of the checks that the setup shows before the first test wake.
const WAKE_CHECKS: [&str; 3] = ["wake_card", "wake_network", "knock_vlan"];
/// The codes of the warnings that `spot` itself may not come back after a power cut.
const POWER_CUT_CHECKS: [&str; 2] = ["wait_for_all", "here_without_quorum"];
/// The remedy for a check that an earlier fault has made impossible.
const FIX_EARLIER_PROBLEM: &str = "fix the problem above first";
/// A host that has not answered within this time counts as unreachable.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(12);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
enum FindingState {
    Good,
    /// Something does not work.
    Fault,
    /// Worth knowing, but everything works.
    Warning,
    /// It could not be checked now.
    Unknown,
}

#[derive(Clone, Debug, Serialize, JsonSchema)]
struct DoctorFinding {
    code: &'static str,
    state: FindingState,
    sentence: String,
    how: String,
    remedy: Option<String>,
    /// The problems of the service's list that it reports, so that these are not shown twice.
    #[serde(skip)]
    covers: Vec<ProblemPattern>,
}

#[derive(Serialize, JsonSchema)]
pub(crate) struct DoctorReport<'a> {
    version: u32,
    checks: &'a [DoctorFinding],
}

/// All results, in the order of the checks.
#[derive(Default)]
struct DoctorFindings(Vec<DoctorFinding>);

/// Records the findings of one check.
struct CheckRecorder<'a> {
    findings: &'a mut DoctorFindings,
    /// The code that the next finding gets.
    code: &'static str,
    /// Tells the owner what the check looks at.
    how: String,
}

/// A row of the message tables: its code, its sentence, and its remedy, which may be empty.
type CodedMessage = (&'static str, String, String);

/// Which findings are printed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Listing {
    FaultsAndWarnings,
    All,
}

/// The outcome of all checks.
struct Examination {
    findings: DoctorFindings,
    /// The hosts that only a packet can wake, and whose card is not set to do so.
    disarmed: Vec<HostName>,
    unreachable: Vec<HostName>,
}

impl DoctorFindings {
    /// Starts a check. `how` tells the owner what it looks at.
    fn start(&mut self, code: &'static str, how: impl Into<String>) -> CheckRecorder<'_> {
        self.start_with((code, how.into(), String::new()))
    }

    /// Starts a check that a row of the message tables describes.
    fn start_with(&mut self, (code, how, _): CodedMessage) -> CheckRecorder<'_> {
        CheckRecorder { findings: self, code, how }
    }

    fn contains(&self, state: FindingState) -> bool {
        self.0.iter().any(|check| check.state == state)
    }
}

impl CheckRecorder<'_> {
    fn good(&mut self, sentence: impl Into<String>) {
        self.add(
            FindingState::Good,
            Diagnosis { sentence: sentence.into(), remedy: String::new() },
        );
    }

    fn fault(&mut self, sentence: impl Into<String>, remedy: impl Into<String>) {
        self.add(
            FindingState::Fault,
            Diagnosis { sentence: sentence.into(), remedy: remedy.into() },
        );
    }

    fn warning(&mut self, sentence: impl Into<String>, remedy: impl Into<String>) {
        self.add(
            FindingState::Warning,
            Diagnosis { sentence: sentence.into(), remedy: remedy.into() },
        );
    }

    fn unknown(&mut self, sentence: impl Into<String>, remedy: impl Into<String>) {
        self.add(
            FindingState::Unknown,
            Diagnosis { sentence: sentence.into(), remedy: remedy.into() },
        );
    }

    /// Changes the code for all further findings of this check.
    fn with_code(&mut self, code: &'static str) -> &mut Self {
        self.code = code;
        self
    }

    /// Adds a row of the message tables. Its code stays in force, as after [`Self::with_code`].
    fn record(&mut self, state: FindingState, (code, sentence, remedy): CodedMessage) {
        self.with_code(code).add(state, Diagnosis { sentence, remedy });
    }

    fn add(&mut self, state: FindingState, diagnosis: impl Into<Diagnosis>) {
        let Diagnosis { sentence, remedy } = diagnosis.into();
        let remedy = (!remedy.is_empty()).then_some(remedy);
        self.findings.0.push(DoctorFinding {
            code: self.code,
            state,
            sentence,
            how: self.how.clone(),
            remedy,
            covers: Vec::new(),
        });
    }

    /// Adds a finding that the service makes too, in the same words.
    fn add_block(&mut self, state: FindingState, block: Blocked) {
        let pattern = ProblemPattern::from(&block);
        self.add(state, Diagnosis { sentence: block.sentence, remedy: block.remedy.into() });
        self.covers(pattern);
    }

    /// Call this right after adding a finding that the service's list of problems has too.
    /// `problems::problems` then leaves the matching entries out, so that none is shown twice.
    fn covers(&mut self, problems: impl Into<ProblemPattern>) {
        if let Some(finding) = self.findings.0.last_mut() {
            finding.covers.push(problems.into());
        }
    }
}

pub async fn doctor(config: &Config, args: DoctorArgs) -> anyhow::Result<Exit> {
    let mut findings = examine(config).await?.findings;
    // Switching hosts does not depend on this, so `spot setup` leaves it out.
    home_assistant::home_assistant(config, &mut findings).await;
    // This comes last, because it leaves out the problems that other checks have reported.
    problems::problems(config, &mut findings).await;

    if args.output.json {
        output::json(&DoctorReport { version: 1, checks: &findings.0 })?
    } else {
        let listing = if args.verbose { Listing::All } else { Listing::FaultsAndWarnings };
        output::raw(draw(&Console::stdout(crate::now()), &findings.0, listing).as_bytes())?
    }
    Ok(if findings.contains(FindingState::Fault) { Exit::Failure } else { Exit::Success })
}

/// Prints only the faults and the counts, because a new installation has many warnings.
pub async fn faults(config: &Config) -> anyhow::Result<Exit> {
    let DoctorFindings(findings) = examine(config).await?.findings;
    let faults: Vec<_> =
        findings.iter().filter(|finding| finding.state == FindingState::Fault).cloned().collect();
    let listed = draw_findings(&Console::stdout(crate::now()), &faults, Listing::FaultsAndWarnings);
    output::raw(with_counts(listed, &findings, Listing::FaultsAndWarnings).as_bytes())?;
    Ok(if faults.is_empty() { Exit::Success } else { Exit::Failure })
}

/// What `spot setup` shows of the checks.
pub struct SetupFindings {
    /// The network cards, and every fault.
    pub text: String,
    pub has_faults: bool,
    /// The warnings that `spot` itself may not come back after a power cut.
    pub power_cut_warnings: String,
    /// The hosts whose card is not set to wake them, and that have no other way.
    pub disarmed: Vec<HostName>,
    /// The hosts to which no wake-up packet can be sent, and that nothing else can wake.
    pub unreachable: Vec<HostName>,
}

pub async fn before_first_sleep(config: &Config) -> anyhow::Result<SetupFindings> {
    let Examination { findings, disarmed, unreachable } = examine(config).await?;
    let has_faults = findings.contains(FindingState::Fault);
    let is_shown = |finding: &DoctorFinding| {
        finding.state == FindingState::Fault || WAKE_CHECKS.contains(&finding.code)
    };
    let is_about_power_cuts = |finding: &DoctorFinding| POWER_CUT_CHECKS.contains(&finding.code);

    Ok(SetupFindings {
        text: draw_for_setup(&findings, is_shown),
        has_faults,
        power_cut_warnings: draw_for_setup(&findings, is_about_power_cuts),
        disarmed,
        unreachable,
    })
}

/// Draws the wanted findings, whatever their state, without the line on how each was checked.
fn draw_for_setup(findings: &DoctorFindings, is_wanted: impl Fn(&DoctorFinding) -> bool) -> String {
    let wanted: Vec<_> = findings
        .0
        .iter()
        .filter(|finding| is_wanted(finding))
        .cloned()
        .map(|finding| DoctorFinding { how: String::new(), ..finding })
        .collect();
    draw_findings(&Console::stdout(crate::now()), &wanted, Listing::All)
}

/// The rules that PVE's firewall lacks, as `spot setup` shows them; empty if there are none.
pub async fn missing_firewall_rules(config: &Config) -> anyhow::Result<String> {
    let policy = config.policies.in_force(&config.state).read().policy;
    let mut backend = connect::backend(config, policy.as_ref(), RealClock::trusted())?;
    let seen = backend.observe_once(&[], ANSWER_TIMEOUT).await;
    let transport = TlsTransport::new(config).map_err(anyhow::Error::msg)?;
    let survey = Survey::new(transport, config.access.token.clone());

    let mut findings = DoctorFindings::default();
    firewall::firewall(config, policy.as_ref(), &survey, &seen, &mut findings).await;
    for finding in &mut findings.0 {
        finding.how.clear();
    }

    Ok(draw_findings(&Console::stdout(crate::now()), &findings.0, Listing::FaultsAndWarnings))
}

/// Runs all checks, in the order in which their findings are printed.
async fn examine(config: &Config) -> anyhow::Result<Examination> {
    let mut findings = DoctorFindings::default();
    let installation::Installation { policy, service_gap } =
        installation::installation(config, &mut findings).await;

    let doctor = DoctorContext::observe(config, policy.as_ref()).await?;
    apis::apis(&doctor, &mut findings).await;
    installation::report_service_gap(service_gap, &doctor.seen, &mut findings);
    apis::names(&doctor, &mut findings).await;
    policy_zone::policy_zone(&doctor, &mut findings).await;
    here::here(&doctor, &mut findings);
    rights::rights(&doctor, &mut findings).await;
    hibernation::unchecked_vms(&doctor, &mut findings);
    quorum::quorum(&doctor, &mut findings);
    let unreachable = sender::sender(&doctor, &mut findings).await?;
    waking::waking(&doctor, &mut findings).await;
    upkeep::upkeep(&doctor, &mut findings).await?;
    ceph::ceph(&doctor, &mut findings);
    machines::machines(&doctor, &mut findings).await?;
    busy_checks::busy_checks(&doctor, &mut findings).await;
    hooks::hooks(&doctor, &mut findings).await;
    http_doors::http_doors(&doctor, &mut findings);
    door_addresses::door_addresses(&doctor, &mut findings).await?;
    firewall::firewall(config, doctor.policy, &doctor.survey, &doctor.seen, &mut findings).await;
    knocks::knocks(&doctor, &mut findings).await?;
    guest_use::guest_use(&doctor, &mut findings).await?;
    signals::signals(&doctor, &mut findings).await;
    backups::backups(&doctor, &mut findings);
    jobs::jobs(&doctor, &mut findings).await;
    needs::needs(&doctor, &mut findings);
    moves::moves(&doctor, &mut findings).await?;

    Ok(Examination { findings, disarmed: waking::disarmed_hosts(&doctor), unreachable })
}

/// One observation of the cluster, shared by all checks.
struct DoctorContext<'a> {
    config: &'a Config,
    policy: Option<&'a Policy>,
    seen: Observation,
    /// What the journal remembers about the servers of storages.
    ledger: Ledger,
    survey: Rc<Survey>,
    /// Hosts whose own API answered, with PVE's name of each.
    awake: BTreeMap<HostName, String>,
    reports: BTreeMap<HostName, Result<ReportFacts, String>>,
}

impl<'a> DoctorContext<'a> {
    async fn observe(
        config: &'a Config,
        policy: Option<&'a Policy>,
    ) -> anyhow::Result<DoctorContext<'a>> {
        let mut seen = observe_cluster(config, policy).await?;
        connect::complete_standalone(config, &mut seen);
        connect::complete_backup_jobs(config, policy, &mut seen);
        config.machines.describe(&mut seen);

        let transport = TlsTransport::new(config).map_err(anyhow::Error::msg)?;
        let survey = Rc::new(Survey::new(transport, config.access.token.clone()));
        let answered = |host: &HostName| {
            seen.answers
                .get(&Question::Membership(host.clone()))
                .is_some_and(|stamped| stamped.answer.is_ok())
        };
        let with_node = |host: &HostName| {
            let node = seen.hosts.get(host).map(|observed| observed.node.clone());
            (host.clone(), node.unwrap_or_else(|| host.to_string()))
        };
        let awake: BTreeMap<_, _> = config
            .hosts
            .iter()
            .map(|(host, _)| host)
            .filter(|host| answered(host))
            .map(with_node)
            .collect();

        let ledger = connect::ledger_for_storages(config, &seen);
        let mut doctor =
            DoctorContext { config, policy, seen, ledger, survey, awake, reports: BTreeMap::new() };
        doctor.gather_reports().await;
        storages::add_reported_addresses(&mut doctor);
        Ok(doctor)
    }

    /// All hosts that are on are asked for their reports at once, because each takes 6 to 11 s.
    async fn gather_reports(&mut self) {
        let names: Vec<(String, HostName)> = self
            .seen
            .hosts
            .iter()
            .map(|(host, observed)| (observed.node.clone(), host.clone()))
            .collect();

        let mut requests = Vec::new();
        for (host, node) in self.awake.clone() {
            let survey = self.survey.clone();
            let names = names.clone();
            let request = async move {
                let named = |node: &str| {
                    names
                        .iter()
                        .find(|(other, _)| other == node)
                        .map_or_else(|| HostName::from(node), |(_, host)| host.clone())
                };
                (host.clone(), survey.report(&host, &node, named).await)
            };
            requests.push(tokio::task::spawn_local(request));
        }
        if !requests.is_empty() {
            output::remark(&phrase!(COMMANDS, "reports"));
        }

        for request in requests {
            if let Ok((host, report)) = request.await {
                self.reports.insert(host, report);
            }
        }
    }

    /// Has the running service try something as its own user, and in its sandbox.
    async fn ask_service<T: DeserializeOwned>(&self, what: Admin) -> Result<T, ControlError> {
        ControlClient::connect(&self.config.socket).await?.admin(what).await
    }

    /// The end of a sentence that says that something is unknown. It is empty if no host answers,
    /// because the cause has then been reported for each host already.
    fn cause_suffix(&self, why: &str) -> String {
        match &self.seen.standalone {
            Some(only) if self.seen.standalone_is_off() => format!(" while {} is off", only.host),
            _ if self.seen.quorate.is_some() => format!(": {why}"),
            _ => String::new(),
        }
    }

    /// The report of `host`, if it could be read.
    fn report(&self, host: &HostName) -> Option<&ReportFacts> {
        self.reports.get(host)?.as_ref().ok()
    }

    fn host_policy(&self, host: &HostName) -> Option<&'a spot_policy::HostSettings> {
        self.policy?.host(host)
    }

    /// Says why `host` does not respond, and what was not checked as a consequence.
    fn unreachable(&self, host: &HostName, consequence: &str) -> Diagnosis {
        if self.is_off(host) {
            Diagnosis {
                sentence: format!("{host} is off, so {consequence}"),
                remedy: "try again while it is on".to_owned(),
            }
        } else {
            Diagnosis {
                sentence: format!("{host} could not be asked, so {consequence}"),
                remedy: FIX_EARLIER_PROBLEM.to_owned(),
            }
        }
    }

    /// Whether the cluster reports `host` as absent. A host may also be silent while it is a
    /// member.
    fn is_off(&self, host: &HostName) -> bool {
        self.seen.hosts.get(host).and_then(|observed| observed.member) == Some(false)
    }

    /// The host to ask first for data that every host has.
    fn any_host(&self) -> Option<&HostName> {
        self.seen
            .seen_from
            .as_ref()
            .filter(|host| self.awake.contains_key(*host))
            .or_else(|| self.awake.keys().next())
    }

    fn tier(&self, host: &HostName) -> Option<Tier> {
        Some(self.policy?.host(host)?.tier)
    }

    /// Whether the policy allows a host or machine to be off.
    fn may_sleep(&self, host: &HostName) -> bool {
        self.tier(host).is_some_and(|tier| tier != Tier::Low)
    }

    /// Hosts of the cluster that the policy allows to be off.
    fn hosts_that_may_sleep(&self) -> Vec<&HostName> {
        self.policy
            .into_iter()
            .flat_map(Policy::hosts)
            .map(|(name, _)| name)
            .filter(|name| self.may_sleep(name) && !self.seen.is_machine(name))
            .collect()
    }
}

async fn observe_cluster(config: &Config, policy: Option<&Policy>) -> anyhow::Result<Observation> {
    let mut backend = connect::backend(config, policy, RealClock::trusted())?;
    let mut questions = vec![Question::Permissions];
    questions.push(match config.hosts.first() {
        Some((host, _)) if config.standalone => Question::OtherNodes(host.clone()),
        Some(_) | None => Question::ConfiguredVotes,
    });
    questions.extend(config.hosts.iter().map(|(host, _)| Question::Membership(host.clone())));
    questions.push(Question::Storages);
    questions.extend(policy.map(|_| Question::BackupJobs));

    let seen = backend.observe_once(&questions, ANSWER_TIMEOUT).await;
    let seen = storages::look_up_servers(&mut backend, policy, seen).await;

    let mut further = storages::questions(&seen);
    if let Some(policy) = policy {
        further.extend(needs::questions(policy, &seen));
        further.extend(state_storage::questions(policy, &seen));
        further.extend(seen.members().into_iter().map(Question::BackupDefaults));
        further.extend(ceph::questions(policy, &seen));
    }
    further.sort();
    further.dedup();
    if further.is_empty() {
        return Ok(seen);
    }
    Ok(backend.observe_once(&further, ANSWER_TIMEOUT).await)
}

/// The answer to `question`, if there is one.
fn answer_to<'s>(seen: &'s Observation, question: &Question) -> Option<Result<&'s Answer, String>> {
    let stamped = seen.answers.get(question)?;
    Some(stamped.answer.as_ref().map_err(|gap| gap.why.clone()))
}

fn draw_findings(console: &Console, findings: &[DoctorFinding], listing: Listing) -> String {
    let mut out = String::new();
    let is_listed = |state| {
        listing == Listing::All || matches!(state, FindingState::Fault | FindingState::Warning)
    };

    for finding in findings.iter().filter(|finding| is_listed(finding.state)) {
        let mark = match finding.state {
            FindingState::Good => console.style(Style::Green, "good   "),
            FindingState::Fault => console.style(Style::Red, "ERROR  "),
            FindingState::Warning => console.style(Style::Yellow, "warning"),
            FindingState::Unknown => console.style(Style::Dim, "unknown"),
        };
        let indent = "         ";
        out += &format!(
            "{}\n",
            console.wrapped(&format!("{mark}  "), indent, &escaped(&finding.sentence))
        );

        let Some(remedy) = &finding.remedy else { continue };
        // Commands to copy are on lines of their own, without breaks.
        for (nth, line) in hints::adapt_commands(remedy).lines().enumerate() {
            let first = if nth == 0 { "       → " } else { indent };
            if line.starts_with("    ") {
                out += &format!("{indent}{}\n", escaped(line))
            } else {
                out += &format!("{}\n", console.wrapped(first, indent, &escaped(line)))
            }
        }

        if finding.how.is_empty() || listing != Listing::All {
            continue;
        }
        let how =
            console.wrapped(indent, indent, &escaped(&format!("(checked by: {})", finding.how)));
        for line in how.lines() {
            out += &format!("{}\n", console.style(Style::Dim, line));
        }
    }
    out
}

fn draw(console: &Console, findings: &[DoctorFinding], listing: Listing) -> String {
    with_counts(draw_findings(console, findings, listing), findings, listing)
}

/// One line that counts the findings, followed by the `listed` ones.
fn with_counts(listed: String, findings: &[DoctorFinding], listing: Listing) -> String {
    let count = |state| findings.iter().filter(|finding| finding.state == state).count();
    let faults = count(FindingState::Fault);
    let warnings = count(FindingState::Warning);
    let unknown = count(FindingState::Unknown);

    let mut out = match faults {
        0 => "No errors".to_owned(),
        1 => "1 error".to_owned(),
        many => format!("{many} errors"),
    };
    out += &match warnings {
        0 => String::new(),
        1 => ", 1 warning".to_owned(),
        many => format!(", {many} warnings"),
    };
    out += &match unknown {
        0 => ".".to_owned(),
        1 => ", 1 check not possible now.".to_owned(),
        many => format!(", {many} checks not possible now."),
    };

    if listing != Listing::All {
        let passed =
            format!("{} checks passed; `spot doctor -v` lists all.", count(FindingState::Good));
        out += &format!(" {}", hints::adapt_commands(&passed));
    }
    if listed.is_empty() { out + "\n" } else { format!("{out}\n\n{listed}") }
}
