//! `spot quorum --advise`: which changes of corosync.conf allow hosts to be off as the policies
//! require, and how to apply them safely. It never applies anything.
//!
//! With `--what-if FILE` the advice is for the nodes of that file, and no cluster is needed.
//! Otherwise the members are asked for their reports.

use std::collections::BTreeSet;
use std::path::Path;

use schemars::JsonSchema;
use serde::Serialize;
use spot_messages::phrase;
use spot_model::HostName;
use spot_model::quorum::advise::{Advice, AdviceInput, Change, Remedy, Warning, advise};
use spot_model::quorum::conf::Conf;
use spot_model::quorum::{diff, foresight};
use spot_policy::Policy;
use spot_policy::votes::off_together;

use super::procedure::{self, Procedure, ProcedureStep, algorithm_name};
use super::{QuorumArgs, whatif};
use crate::check;
use crate::config::Config;
use crate::config_path::ConfigPath;
use crate::terminal::output::{Console, Style, escaped};
use crate::terminal::{Exit, output};

#[derive(Serialize, JsonSchema)]
pub(crate) struct AdviceReport {
    version: u32,
    cluster: Option<String>,
    hosts: Vec<AdvisedVotes>,
    /// The smallest sets of hosts that the policies leave on.
    awake: Vec<Vec<HostName>>,
    reserve: u32,
    /// The sets that would not keep the quorum with the present votes, without and with the
    /// reserve.
    failing: Vec<Vec<HostName>>,
    failing_with_reserve: Vec<Vec<HostName>>,
    without_reserve: AdviceView,
    with_reserve: AdviceView,
    other: Option<AdviceView>,
    /// The change that makes the present votes safe for shared storage or HA, if they are not.
    repair: Option<AdviceView>,
    /// With `ha-watchdog` among them, no change but `repair` is recommended.
    warnings: Vec<AdviceWarningView>,
}

#[derive(Serialize, JsonSchema)]
struct AdvisedVotes {
    name: HostName,
    votes: u32,
}

#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
enum AdviceKind {
    Nothing,
    Votes,
    Qdevice,
    Impossible,
}

#[derive(Serialize, JsonSchema)]
struct AdviceView {
    kind: AdviceKind,
    sentence: String,
    hosts: Vec<AdvisedVotes>,
    device: Option<QdeviceView>,
    cost: Option<String>,
    /// All that the owner does, from turning the hosts on to reverting the change.
    procedure: Vec<ProcedureStep>,
}

impl AdviceView {
    fn has_steps(&self) -> bool {
        !self.procedure.is_empty()
    }
}

#[derive(Serialize, JsonSchema)]
struct QdeviceView {
    algorithm: &'static str,
    votes: Option<u32>,
}

#[derive(Serialize, JsonSchema)]
struct AdviceWarningView {
    code: &'static str,
    sentence: String,
}

/// Advice for the nodes of a what-if file.
pub(super) fn from_file(
    config: &ConfigPath,
    args: &QuorumArgs,
    file: &Path,
) -> anyhow::Result<Exit> {
    let (whatif, text) = whatif::read(file)?;
    let conf = whatif.conf;
    let policy = check::find_policy(config, args.policies.as_deref())?;
    let text = text.unwrap_or_else(|| diff::sketch(&conf));
    let input = advice_input(&policy, conf);
    print_advice(args, None, &input, &text, &policy)
}

/// Advice for the present cluster.
pub(super) async fn live(config: &Config, args: &QuorumArgs) -> anyhow::Result<Exit> {
    let policy = match args.policies.as_deref() {
        Some(path) => check::load_policy(path)?,
        None => check::current_policy(config)?,
    };
    let seen = super::reports(config, &policy).await?;
    let ctx = super::QuorumContext::new(config, &policy, &seen);

    let Some((_, report)) = ctx.evidence.first_key_value() else {
        anyhow::bail!(
            "spot reads corosync.conf from a host's system report, and no host has sent one: {}",
            ctx.gaps.join("; ")
        );
    };
    let Some(conf) = foresight::conf(&report.conf) else {
        anyhow::bail!(phrase!(QUORUM, "unknown_option"));
    };

    let mut input = advice_input(&policy, conf);
    input.shared_storage = !seen.shared_disk_storages().is_empty();
    input.has_ha = seen.has_ha_guests();
    input.spare = ctx.bounds.spare;
    input.server_inside = ctx.qnetd_hosts.first().map(ToString::to_string);
    input.server = report.conf.device.as_ref().and_then(|device| device.server.clone());
    print_advice(args, seen.cluster.clone(), &input, &report.conf.text, &policy)
}

/// What the advice needs from the policy and corosync.conf. The fields that only a live cluster can
/// tell are left blank.
fn advice_input(policy: &Policy, conf: Conf) -> AdviceInput {
    let all: BTreeSet<HostName> = conf.nodes.values().map(|node| node.name.clone()).collect();
    // corosync.conf contains PVE's names.
    let node = |host: &HostName| {
        HostName::new(policy.host(host).map_or(host.as_str(), |settings| &settings.node))
    };
    let awake = off_together(policy, crate::now())
        .into_iter()
        .map(|asleep| {
            let asleep: BTreeSet<HostName> = asleep.into_iter().map(node).collect();
            all.difference(&asleep).cloned().collect()
        })
        .collect();

    AdviceInput {
        conf,
        awake,
        spare: policy.quorum().spare.unwrap_or(0),
        shared_storage: false,
        has_ha: false,
        server_inside: None,
        server: None,
    }
}

fn print_advice(
    args: &QuorumArgs,
    cluster: Option<String>,
    input: &AdviceInput,
    text: &str,
    policy: &Policy,
) -> anyhow::Result<Exit> {
    let advice = advise(input);
    let procedure = Procedure { conf: &input.conf, text, policy, address: None };
    let document = document(cluster, input, &advice, &procedure);

    if args.output.json {
        output::json(&document)?
    } else {
        output::raw(draw(&Console::stdout(crate::now()), &document, &advice).as_bytes())?;
    }
    Ok(Exit::Success)
}

fn document(
    cluster: Option<String>,
    input: &AdviceInput,
    advice: &Advice,
    procedure: &Procedure<'_>,
) -> AdviceReport {
    let lists = |sets: &[BTreeSet<HostName>]| -> Vec<Vec<HostName>> {
        sets.iter().map(|set| set.iter().cloned().collect()).collect()
    };

    let with_reserve = describe(procedure, &advice.with_spare);
    let without_reserve = describe(procedure, &advice.without_spare);
    let other = advice.other.as_ref().map(|change| describe_change(procedure, change));

    let warning_view = |warning: &Warning| AdviceWarningView {
        code: warning.code,
        sentence: warning.sentence.clone(),
    };
    AdviceReport {
        version: 1,
        cluster,
        hosts: hosts(&input.conf),
        awake: lists(&advice.awake),
        reserve: input.spare,
        failing: lists(&advice.failing),
        failing_with_reserve: lists(&advice.failing_with_spare),
        without_reserve,
        with_reserve,
        other,
        repair: advice.repair.as_ref().map(|change| describe_repair(procedure, change)),
        warnings: advice.warnings.iter().map(warning_view).collect(),
    }
}

fn hosts(conf: &Conf) -> Vec<AdvisedVotes> {
    conf.nodes
        .values()
        .map(|node| AdvisedVotes { name: node.name.clone(), votes: node.votes })
        .collect()
}

fn describe(procedure: &Procedure<'_>, remedy: &Remedy) -> AdviceView {
    let without_steps = |kind, sentence: &str| AdviceView {
        kind,
        sentence: sentence.to_owned(),
        hosts: hosts(procedure.conf),
        device: None,
        cost: None,
        procedure: Vec::new(),
    };
    match remedy {
        Remedy::Nothing => without_steps(AdviceKind::Nothing, "nothing needs to change"),
        Remedy::Impossible(why) => without_steps(AdviceKind::Impossible, why),
        Remedy::Change(change) => describe_change(procedure, change),
    }
}

/// A repair has no steps to revert it, because they would bring the risk back.
fn describe_repair(procedure: &Procedure<'_>, repair: &Change) -> AdviceView {
    let mut view = describe_change(procedure, repair);
    view.procedure.retain(|step| !step.reverts);
    view
}

fn describe_change(procedure: &Procedure<'_>, change: &Change) -> AdviceView {
    let sentence = match diff::change(procedure.text, procedure.conf, &change.conf) {
        Ok(_) => change.sentence.clone(),
        Err(why) => format!("{} (no diff can be shown: {why})", change.sentence),
    };
    AdviceView {
        kind: if change.device.is_some() { AdviceKind::Qdevice } else { AdviceKind::Votes },
        sentence,
        hosts: hosts(&change.conf),
        device: change.device.map(|device| QdeviceView {
            algorithm: algorithm_name(device.algorithm),
            votes: device.votes,
        }),
        cost: procedure::risk(change),
        procedure: procedure.steps(change),
    }
}

fn list_sets(sets: &[Vec<HostName>]) -> String {
    let joined = |set: &Vec<HostName>| match set.as_slice() {
        [] => "none".to_owned(),
        hosts => hosts.iter().map(HostName::as_str).collect::<Vec<_>>().join(" + "),
    };
    sets.iter().map(joined).collect::<Vec<_>>().join("; ")
}

fn draw(console: &Console, report: &AdviceReport, advice: &Advice) -> String {
    let mut out = draw_sets(console, report);

    let warnings = if advice.discourages_remedies { &advice.risks } else { &advice.warnings };
    for warning in warnings {
        let mark = format!("{}  ", console.style(Style::Red, "!"));
        out += &format!("\n{}", console.wrapped(&mark, "   ", &escaped(&warning.sentence)));
    }
    if !warnings.is_empty() {
        out.push('\n');
    }

    let mut sections: Vec<_> = report.repair.iter().map(|repair| ("Advice", repair)).collect();
    if advice.discourages_remedies {
        out += &format!("\n{}", console.paragraph("", "", &phrase!(ADVISE, "votes/ha")));
        if sections.is_empty() {
            let leave_it =
                "Leave the votes as they are. spot keeps enough hosts on for the quorum.";
            out += &(heading(console, "Advice") + &console.paragraph("", "", leave_it));
        }
    } else if sections.is_empty() {
        sections = remedies(report);
    } else {
        // Beside a repair, "nothing needs to change" would be wrong.
        sections.extend(
            remedies(report)
                .into_iter()
                .filter(|(_, view)| view.has_steps())
                .map(|(_, view)| ("Alternative", view)),
        );
    }

    for (title, view) in &sections {
        out += &section(console, title, view);
    }

    let end = match sections.iter().filter(|(_, view)| view.has_steps()).count() {
        0 => return out,
        1 => "spot never makes this change itself.",
        _ => {
            "These were alternatives, and the first is further up. Make only one of the changes, \
             and never combine them. spot makes none itself."
        }
    };
    out + "\n" + &console.paragraph("", "", end)
}

/// The remedies in their order, each with its title.
fn remedies(report: &AdviceReport) -> Vec<(&'static str, &AdviceView)> {
    let mut remedies = if report.reserve > 0 {
        vec![
            ("Without the spare", &report.without_reserve),
            ("With the spare", &report.with_reserve),
        ]
    } else {
        vec![("Advice", &report.with_reserve)]
    };
    remedies.extend(report.other.as_ref().map(|other| ("Alternative", other)));
    remedies
}

/// The sets of hosts that stay on, and which of them lack votes.
fn draw_sets(console: &Console, report: &AdviceReport) -> String {
    let mut out = String::new();
    let spare = report.reserve;
    let mut say = |text: String| {
        out += &format!("{}\n", console.wrapped("", "", &escaped(&text)));
    };

    say(format!("Hosts that the policies leave on: {}.", list_sets(&report.awake)));
    match report.failing.as_slice() {
        [] => say("With the current votes, each of these sets of hosts has quorum.".to_owned()),
        failing => say(format!(
            "The cluster would have no quorum with only these hosts on: {}.",
            list_sets(failing)
        )),
    }

    if report.reserve > 0 {
        match report.failing_with_reserve.as_slice() {
            [] => say(format!(
                "Each set also has the spare votes that quorum.spare ({spare}) asks for."
            )),
            failing => say(format!(
                "With only these hosts on, there are fewer spare votes than quorum.spare \
                 ({spare}): {}.",
                list_sets(failing)
            )),
        }
    }
    out
}

fn heading(console: &Console, title: &str) -> String {
    format!("\n{}\n", console.style(Style::Bold, title))
}

fn section(console: &Console, title: &str, view: &AdviceView) -> String {
    let mut out = heading(console, title);
    let sentence = match view.kind {
        AdviceKind::Votes | AdviceKind::Qdevice => format!("Use {}.", view.sentence),
        AdviceKind::Nothing | AdviceKind::Impossible => view.sentence.clone(),
    };

    for sentence in std::iter::once(&sentence).chain(&view.cost) {
        out += &console.paragraph("", "", &escaped(sentence));
    }
    if !view.has_steps() {
        return out;
    }
    out + "\n" + &procedure::draw(console, &view.procedure)
}
