//! `spot doctor`: what is wrong with this installation, and the command that fixes it.
//!
//! Each check covers one thing that would prevent `spot` from acting, or make it act differently
//! than its owner expects. It reports the result, how it was found, and the command that fixes a
//! problem. What could not be checked is reported too and is no error, because a host that is off
//! cannot be asked. It only reads.

mod apis;
mod backups;
pub mod candidates;
mod door_addresses;
mod firewall;
mod guest_use;
mod here;
mod hooks;
mod http_doors;
mod installation;
mod jobs;
mod machines;
mod moves;
mod needs;
mod own_checks;
mod policy_zone;
mod problems;
mod quorum;
mod rights;
mod signals;
mod sleepers;
mod upkeep;
mod waking;

use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use problems::ProblemPattern;
use schemars::JsonSchema;
use serde::Serialize;
use serde::de::DeserializeOwned;
pub use sleepers::hosts_kept_on;
use spot_backend::RealClock;
use spot_messages::phrase;
use spot_model::{Answer, HostName, Observation, Question, Tier};
use spot_planner::reasons::Blocked;
use spot_policy::Policy;
use spot_pve::{ReportFacts, Survey, TlsTransport};
use spot_remote::control::{Admin, ControlClient, ControlError};

use crate::config::Config;
use crate::connect;
use crate::terminal::output::{Console, Style, plain};
use crate::terminal::{Exit, OutputArgs, hints, output};

#[derive(Clone, Copy, Debug, clap::Args)]
pub struct DoctorArgs {
    /// Also list the checks that passed or are not possible now
    #[arg(long, short)]
    pub verbose: bool,
    #[command(flatten)]
    pub look: OutputArgs,
}

/// The code of the check of a network card.
const WAKE_CARD_CHECK: &str = "wake_card";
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

/// One check, with the description that all its results share.
struct CheckRecorder<'a> {
    checks: &'a mut DoctorFindings,
    code: &'static str,
    how: String,
}

/// The code, the sentence and the remedy of a result. The remedy may be empty.
type CodedMessage = (&'static str, String, String);

impl DoctorFindings {
    /// Starts a check. `how` tells the owner what it looks at.
    fn start(&mut self, code: &'static str, how: impl Into<String>) -> CheckRecorder<'_> {
        self.start_with((code, how.into(), String::new()))
    }

    /// Starts a check that a row of the message tables describes.
    fn start_with(&mut self, (code, how, _): CodedMessage) -> CheckRecorder<'_> {
        CheckRecorder { checks: self, code, how }
    }

    fn any(&self, state: FindingState) -> bool {
        self.0.iter().any(|check| check.state == state)
    }
}

impl CheckRecorder<'_> {
    fn good(&mut self, code: &'static str, sentence: impl Into<String>) {
        self.record(FindingState::Good, (code, sentence.into(), String::new()));
    }

    fn fault(
        &mut self,
        code: &'static str,
        sentence: impl Into<String>,
        remedy: impl Into<String>,
    ) {
        self.record(FindingState::Fault, (code, sentence.into(), remedy.into()));
    }

    fn warning(
        &mut self,
        code: &'static str,
        sentence: impl Into<String>,
        remedy: impl Into<String>,
    ) {
        self.record(FindingState::Warning, (code, sentence.into(), remedy.into()));
    }

    fn unknown(
        &mut self,
        code: &'static str,
        sentence: impl Into<String>,
        remedy: impl Into<String>,
    ) {
        self.record(FindingState::Unknown, (code, sentence.into(), remedy.into()));
    }

    fn record(&mut self, state: FindingState, (code, sentence, remedy): CodedMessage) {
        self.code = code;
        self.add(state, (sentence, remedy));
    }

    /// Adds a sentence and its remedy, worded elsewhere.
    fn add(&mut self, state: FindingState, (sentence, remedy): (String, String)) {
        let remedy = (!remedy.is_empty()).then_some(remedy);
        self.checks.0.push(DoctorFinding {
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
        self.add(state, (block.sentence, block.remedy.into()));
        self.covers(pattern);
    }

    /// Notes that the last finding reports these problems of the service's list.
    fn covers(&mut self, problems: impl Into<ProblemPattern>) {
        if let Some(finding) = self.checks.0.last_mut() {
            finding.covers.push(problems.into());
        }
    }
}

pub async fn doctor(config: &Config, args: DoctorArgs) -> anyhow::Result<Exit> {
    let (mut checks, _) = examine(config).await?;
    problems::problems(config, &mut checks).await;
    if args.look.json {
        output::json(&DoctorReport { version: 1, checks: &checks.0 })?
    } else {
        output::raw(draw(&Console::stdout(crate::now()), &checks.0, args.verbose).as_bytes())?
    }
    Ok(if checks.any(FindingState::Fault) { Exit::Failure } else { Exit::Success })
}

/// Prints only the faults and the counts, because a new installation has many warnings.
pub async fn faults(config: &Config) -> anyhow::Result<Exit> {
    let (DoctorFindings(checks), _) = examine(config).await?;
    let faults = Vec::from_iter(
        checks.iter().filter(|finding| finding.state == FindingState::Fault).cloned(),
    );
    let listed = draw_findings(&Console::stdout(crate::now()), &faults, false);
    output::raw(with_counts(listed, &checks, false).as_bytes())?;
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
}

pub async fn before_first_sleep(config: &Config) -> anyhow::Result<SetupFindings> {
    let (checks, disarmed) = examine(config).await?;
    let has_faults = checks.any(FindingState::Fault);
    let is_shown = |finding: &DoctorFinding| {
        finding.state == FindingState::Fault || finding.code == WAKE_CARD_CHECK
    };
    let of_power_cuts = ["wait_for_all", "here_without_quorum"];
    let drawn = |is_wanted: &dyn Fn(&DoctorFinding) -> bool| {
        let wanted = checks.0.iter().filter(|finding| is_wanted(finding)).cloned();
        let wanted =
            Vec::from_iter(wanted.map(|finding| DoctorFinding { how: String::new(), ..finding }));
        draw_findings(&Console::stdout(crate::now()), &wanted, true)
    };
    let power_cut_warnings = drawn(&|finding| of_power_cuts.contains(&finding.code));
    Ok(SetupFindings { text: drawn(&is_shown), has_faults, power_cut_warnings, disarmed })
}

/// The rules that PVE's firewall lacks, as `spot setup` shows them; empty if there are none.
pub async fn missing_firewall_rules(config: &Config) -> anyhow::Result<String> {
    let policy = config.policies.in_force(&config.state).read().policy;
    let mut backend = connect::backend(config, policy.as_ref(), RealClock::new(true))?;
    let seen = backend.observe_once(&[], ANSWER_TIMEOUT).await;
    let transport = TlsTransport::new(config).map_err(anyhow::Error::msg)?;
    let survey = Survey::new(transport, config.access.token.clone());
    let mut checks = DoctorFindings::default();
    firewall::firewall((config, policy.as_ref()), (&survey, &seen), &mut checks).await;
    for finding in &mut checks.0 {
        finding.how.clear();
    }
    Ok(draw_findings(&Console::stdout(crate::now()), &checks.0, false))
}

/// The results of all checks, and the hosts whose card is not set to wake them.
async fn examine(config: &Config) -> anyhow::Result<(DoctorFindings, Vec<HostName>)> {
    let mut checks = DoctorFindings::default();
    let (policy, blind) = installation::installation(config, &mut checks).await;
    let visit = DoctorContext::observe(config, policy.as_ref()).await?;
    apis::apis(&visit, &mut checks).await;
    installation::blind(blind, visit.seen.quorate.is_some(), &mut checks);
    apis::names(&visit, &mut checks).await;
    policy_zone::policy_zone(&visit, &mut checks).await;
    here::here(&visit, &mut checks);
    rights::rights(&visit, &mut checks).await;
    quorum::quorum(&visit, &mut checks);
    waking::waking(&visit, &mut checks).await;
    upkeep::upkeep(&visit, &mut checks).await?;
    machines::machines(&visit, &mut checks).await?;
    own_checks::own_checks(&visit, &mut checks).await;
    hooks::hooks(&visit, &mut checks).await;
    http_doors::http_doors(&visit, &mut checks);
    door_addresses::door_addresses(&visit, &mut checks).await?;
    firewall::firewall((config, visit.policy), (&visit.survey, &visit.seen), &mut checks).await;
    guest_use::guest_use(&visit, &mut checks).await?;
    signals::signals(&visit, &mut checks).await;
    backups::backups(&visit, &mut checks);
    jobs::jobs(&visit, &mut checks).await;
    needs::needs(&visit, &mut checks);
    moves::moves(&visit, &mut checks).await?;
    Ok((checks, waking::disarmed(&visit)))
}

/// One observation of the cluster, shared by all checks.
struct DoctorContext<'a> {
    config: &'a Config,
    policy: Option<&'a Policy>,
    seen: Observation,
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
        let mut seen = look(config, policy).await?;
        connect::complete_standalone(config, &mut seen);
        config.machines.describe(&mut seen);
        let transport = TlsTransport::new(config).map_err(anyhow::Error::msg)?;
        let survey = Rc::new(Survey::new(transport, config.access.token.clone()));
        let answered = |host: &HostName| {
            let answer = seen.answers.get(&Question::Membership(host.clone()));
            answer.is_some_and(|stamped| stamped.answer.is_ok())
        };
        let of_host = |host: &HostName| {
            let node = seen.hosts.get(host).map(|look| look.node.clone());
            (host.clone(), node.unwrap_or_else(|| host.to_string()))
        };
        let hosts = config.hosts.iter().map(|(host, _)| host);
        let awake: BTreeMap<_, _> = hosts.filter(|host| answered(host)).map(of_host).collect();
        let mut visit =
            DoctorContext { config, policy, seen, survey, awake, reports: BTreeMap::new() };
        visit.gather_reports().await;
        Ok(visit)
    }

    /// All hosts that are on are asked for their reports at once, because each takes 6 to 11 s.
    async fn gather_reports(&mut self) {
        let names: Vec<(String, HostName)> =
            self.seen.hosts.iter().map(|(host, look)| (look.node.clone(), host.clone())).collect();
        let mut asked = Vec::new();
        for (host, node) in self.awake.clone() {
            let survey = self.survey.clone();
            let names = names.clone();
            let ask = async move {
                let named = |node: &str| {
                    let found = names.iter().find(|(other, _)| other == node);
                    found.map_or_else(|| HostName::from(node), |(_, host)| host.clone())
                };
                (host.clone(), survey.report(&host, &node, named).await)
            };
            asked.push(tokio::task::spawn_local(ask));
        }
        if !asked.is_empty() {
            output::remark(&phrase!(COMMANDS, "reports"));
        }
        for ask in asked {
            if let Ok((host, report)) = ask.await {
                self.reports.insert(host, report);
            }
        }
    }

    /// Has the running service try something as its own user, and in its sandbox.
    async fn ask_service<T: DeserializeOwned>(&self, what: Admin) -> Result<T, ControlError> {
        ControlClient::connect(&self.config.socket).await?.admin(what).await
    }

    /// Why something is unknown. If no host answers, the cause has already been reported for each
    /// of them.
    fn because(&self, why: &str) -> String {
        match &self.seen.standalone {
            Some(only) if self.seen.standalone_is_off() => format!(" while {} is off", only.host),
            _ if self.seen.quorate.is_some() => format!(": {why}"),
            _ => String::new(),
        }
    }

    /// Whether the cluster sees that a host is off; else it was asked, and gave no answer.
    fn is_off(&self, host: &HostName) -> bool {
        self.seen.hosts.get(host).and_then(|look| look.member) == Some(false)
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
    fn sleeps(&self, host: &HostName) -> bool {
        self.tier(host).is_some_and(|tier| tier != Tier::Low)
    }

    /// Hosts of the cluster that the policy allows to be off.
    fn may_power_off(&self) -> Vec<&HostName> {
        let hosts = self.policy.into_iter().flat_map(Policy::hosts);
        hosts
            .map(|(name, _)| name)
            .filter(|name| self.sleeps(name) && !self.seen.is_machine(name))
            .collect()
    }
}

async fn look(config: &Config, policy: Option<&Policy>) -> anyhow::Result<Observation> {
    let mut backend = connect::backend(config, policy, RealClock::new(true))?;
    let mut questions = vec![Question::Permissions];
    questions.push(match config.hosts.first() {
        Some((host, _)) if config.standalone => Question::OtherNodes(host.clone()),
        Some(_) | None => Question::ConfiguredVotes,
    });
    questions.extend(config.hosts.iter().map(|(host, _)| Question::Membership(host.clone())));
    if policy.is_some() {
        questions.extend([Question::BackupJobs, Question::Storages]);
    }
    let seen = backend.observe_once(&questions, ANSWER_TIMEOUT).await;
    let of_guests = policy.map(|policy| needs::questions(policy, &seen)).unwrap_or_default();
    if of_guests.is_empty() {
        return Ok(seen);
    }
    Ok(backend.observe_once(&of_guests, ANSWER_TIMEOUT).await)
}

/// The answer to `question`, if there is one.
fn answer<'s>(seen: &'s Observation, question: &Question) -> Option<Result<&'s Answer, String>> {
    let stamped = seen.answers.get(question)?;
    Some(stamped.answer.as_ref().map_err(|gap| gap.why.clone()))
}

/// Faults and warnings, or `all` results.
fn draw_findings(console: &Console, checks: &[DoctorFinding], all: bool) -> String {
    let mut out = String::new();
    let wrong = |state| matches!(state, FindingState::Fault | FindingState::Warning);
    for finding in checks.iter().filter(|finding| all || wrong(finding.state)) {
        let mark = match finding.state {
            FindingState::Good => console.style(Style::Green, "good   "),
            FindingState::Fault => console.style(Style::Red, "FAULT  "),
            FindingState::Warning => console.style(Style::Yellow, "warning"),
            FindingState::Unknown => console.style(Style::Dim, "unknown"),
        };
        let indent = "         ";
        out += &format!(
            "{}\n",
            console.wrapped(&format!("{mark}  "), indent, &plain(&finding.sentence))
        );
        let Some(remedy) = &finding.remedy else { continue };
        // Commands to copy are on lines of their own, without breaks.
        for (nth, line) in hints::adapt_commands(remedy).lines().enumerate() {
            let first = if nth == 0 { "       → " } else { indent };
            if line.starts_with("    ") {
                out += &format!("{indent}{}\n", plain(line))
            } else {
                out += &format!("{}\n", console.wrapped(first, indent, &plain(line)))
            }
        }
        if finding.how.is_empty() {
            continue;
        }
        let how =
            console.wrapped(indent, indent, &plain(&format!("(checked by: {})", finding.how)));
        for line in how.lines() {
            out += &format!("{}\n", console.style(Style::Dim, line));
        }
    }
    out
}

fn draw(console: &Console, checks: &[DoctorFinding], all: bool) -> String {
    with_counts(draw_findings(console, checks, all), checks, all)
}

/// `out`, and one line that counts the findings.
fn with_counts(mut out: String, checks: &[DoctorFinding], all: bool) -> String {
    let count = |state| checks.iter().filter(|finding| finding.state == state).count();
    let faults = count(FindingState::Fault);
    let warnings = count(FindingState::Warning);
    let unknown = count(FindingState::Unknown);
    if !out.is_empty() {
        out += "\n";
    }
    out += &match faults {
        0 => "No faults".to_owned(),
        1 => "1 fault".to_owned(),
        many => format!("{many} faults"),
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
    if !all {
        let passed =
            format!("{} checks passed; `spot doctor -v` lists all.", count(FindingState::Good));
        out += &format!(" {}", hints::adapt_commands(&passed));
    }
    out + "\n"
}
