//! The steps by which the owner changes the votes or adds a QDevice, and takes that back.
//! `spot quorum --advise` and the advice of `spot setup` both print them; `spot` never runs them.

use schemars::JsonSchema;
use serde::Serialize;
use spot_messages::list;
use spot_model::quorum::advise::{Change, ConfEdit, change_steps};
use spot_model::quorum::conf::{Algorithm, Conf};
use spot_model::quorum::diff;
use spot_model::{HostName, Tier};
use spot_policy::Policy;

use crate::terminal::hints::adapt_commands;
use crate::terminal::output::{Console, Style, escaped};

/// Stands for the address of the QDevice in a command, as long as that is not known.
const UNKNOWN_ADDRESS: &str = "ADDRESS-OF-THE-QDEVICE";
const FILE: &str = "/etc/pve/corosync.conf";
const REVERT_HEADING: &str = "To revert the change later";

/// One thing that the owner does.
#[derive(Serialize, JsonSchema)]
pub struct ProcedureStep {
    sentence: String,
    commands: Vec<String>,
    /// The changes of corosync.conf that the owner makes in this step, if they can be shown.
    diff: Option<String>,
    /// The step is only for an owner who wants to revert the change.
    pub reverts: bool,
}

/// The cluster for which the steps are written.
pub struct Procedure<'a> {
    /// The present corosync.conf, and its text.
    pub conf: &'a Conf,
    pub text: &'a str,
    pub policy: &'a Policy,
    /// The address of the machine for a new QDevice.
    pub address: Option<&'a str>,
}

impl ProcedureStep {
    fn new<const N: usize>(sentence: impl Into<String>, commands: [&str; N]) -> ProcedureStep {
        let commands = commands.map(str::to_owned).into();
        ProcedureStep { sentence: sentence.into(), commands, diff: None, reverts: false }
    }
}

impl Procedure<'_> {
    /// Everything from turning the hosts on to reverting the change.
    pub fn steps(&self, change: &Change) -> Vec<ProcedureStep> {
        let mut steps = vec![ProcedureStep::new(
            "Turn all hosts on, and keep them on until you are done. A host that is off during \
             the change cannot rejoin the cluster.",
            ["spot up --all"],
        )];
        steps.extend(self.changes(self.conf, &change.conf, Some(self.text)));
        steps.push(self.check(&change.conf));
        if change.conf.device.is_some() && !self.policy.locates_qnetd() {
            steps.push(ProcedureStep::new(
                "Add `quorum: { qnetd: outside }` to the policy, or let `spot setup` do so in the \
                 next step. Otherwise spot stops no guest while the QDevice's votes are needed.",
                [],
            ));
        }
        steps.push(self.finish());

        steps.extend(
            self.revert(&change.conf)
                .into_iter()
                .map(|step| ProcedureStep { reverts: true, ..step }),
        );
        steps
    }

    /// The steps from one corosync.conf to another. `text` is the file before them, if it is known.
    fn changes(&self, from: &Conf, to: &Conf, mut text: Option<&str>) -> Vec<ProcedureStep> {
        let mut steps = Vec::new();
        let mut now = from.clone();
        for step in change_steps(from, to) {
            // PVE's commands lay the file out anew, so a diff matches only in the first step.
            let text = text.take();
            match step.how {
                ConfEdit::Remove => steps.push(self.remove_qdevice()),
                ConfEdit::SetUp { forced } => steps.extend(self.set_up_qdevice(forced)),
                ConfEdit::ByHand => {
                    let changed = text.and_then(|text| diff::change(text, &now, &step.conf).ok());
                    steps.extend(self.edit(&now, &step.conf, changed.map(|changed| changed.diff)));
                }
            }
            now = step.conf;
        }
        steps
    }

    /// The node on which the commands are run: one that is always on.
    fn first_node(&self) -> String {
        let mut nodes = self.conf.nodes.values().map(|node| node.name.as_str());
        let is_always_on = |node: &&str| {
            self.policy.hosts().values().any(|host| host.node == *node && host.tier == Tier::Low)
        };
        nodes.clone().find(is_always_on).or(nodes.next()).unwrap_or_default().to_owned()
    }

    fn all_nodes(&self) -> String {
        list(self.conf.nodes.values().map(|node| &node.name))
    }

    fn remove_qdevice(&self) -> ProcedureStep {
        let sentence = format!("As root on {}, remove the QDevice.", self.first_node());
        ProcedureStep::new(sentence, ["pvecm qdevice remove"])
    }

    fn set_up_qdevice(&self, is_odd: bool) -> [ProcedureStep; 3] {
        let node = self.first_node();
        let machine = self.address.unwrap_or("a separate machine that is always on");
        let address = self.address.unwrap_or(UNKNOWN_ADDRESS);
        let force = if is_odd { " --force" } else { "" };
        let why_forced =
            if is_odd { " PVE requires --force for an odd number of hosts." } else { "" };

        [
            ProcedureStep::new(
                format!(
                    "As root on {machine}, install the QDevice's server. That machine must accept \
                     an SSH login as root from {node}, and connections to TCP port 5403."
                ),
                ["apt install corosync-qnetd"],
            ),
            ProcedureStep::new(
                format!("As root on each of {}, install its client.", self.all_nodes()),
                ["apt install corosync-qdevice"],
            ),
            ProcedureStep::new(
                format!("As root on {node}, add the QDevice to the cluster.{why_forced}"),
                [&format!("pvecm qdevice setup {address}{force}")],
            ),
        ]
    }

    /// The procedure of PVE's manual: corosync loads the file at once, so a copy is edited.
    fn edit(&self, from: &Conf, to: &Conf, diff: Option<String>) -> Vec<ProcedureStep> {
        let node = self.first_node();
        let mut steps = vec![
            ProcedureStep::new(
                format!("As root on {node}, back up corosync.conf and make a copy to edit."),
                [
                    // The backup of an earlier edit is kept under a numbered name.
                    &format!("cp --backup=numbered {FILE} /root/corosync.conf.bak"),
                    &format!("cp {FILE} {FILE}.new"),
                ],
            ),
            ProcedureStep {
                diff,
                ..ProcedureStep::new(
                    format!("In the copy, {}.", edits(from, to)),
                    [&format!("nano {FILE}.new")],
                )
            },
            ProcedureStep::new(
                "Check that the copy has these changes and no others.",
                [&format!("diff -u {FILE} {FILE}.new")],
            ),
            ProcedureStep::new(
                "Replace the file. The change takes effect on all hosts at once.",
                [&format!("mv {FILE}.new {FILE}")],
            ),
        ];

        if changes_algorithm(from, to) {
            steps.push(ProcedureStep::new(
                format!(
                    "Run the first command on each of {}, and only then the second.",
                    self.all_nodes()
                ),
                ["systemctl stop corosync-qdevice", "systemctl start corosync-qdevice"],
            ));
        }
        steps
    }

    fn check(&self, conf: &Conf) -> ProcedureStep {
        let of_hosts: u32 = conf.nodes.values().map(|node| node.votes).sum();
        // Without `votes`, it depends on the algorithm whether a QDevice votes at all.
        let total = match conf.device.map_or(Some(0), |device| device.votes) {
            Some(of_device) => format!(" and `Total votes: {}`", of_hosts + of_device),
            None => String::new(),
        };
        ProcedureStep::new(
            format!("Check that each of {} shows `Quorate: Yes`{total}.", self.all_nodes()),
            ["pvecm status"],
        )
    }

    /// The hosts that the policy lets sleep, as arguments of a command.
    fn sleepers(&self) -> Option<String> {
        let is_member =
            |node: &str| self.conf.nodes.values().any(|known| known.name.as_str() == node);
        let sleepers = self
            .policy
            .hosts()
            .iter()
            .filter(|(_, host)| host.tier != Tier::Low && is_member(&host.node))
            .map(|(name, _)| HostName::as_str(name))
            .collect::<Vec<_>>()
            .join(" ");
        (!sleepers.is_empty()).then_some(sleepers)
    }

    fn finish(&self) -> ProcedureStep {
        let sentence = "The setup shows the new saving, and tests the wake of each \
                        host that can now sleep, at the earliest ten minutes after the change.";
        let Some(sleepers) = self.sleepers() else {
            return ProcedureStep::new(sentence, ["spot setup"]);
        };

        // A test wake ends the lease of its host, so a later `spot release` would fail.
        ProcedureStep::new(
            format!(
                "Let the hosts sleep again. {sentence} Hosts that were on when spot first ran \
                 stay on for at least four hours, unless you run `spot down {sleepers}`."
            ),
            [&format!("spot release {sleepers}"), "spot setup"],
        )
    }

    fn revert(&self, changed: &Conf) -> Vec<ProcedureStep> {
        let mut sentence = "Turn all hosts on again.".to_owned();
        if change_steps(self.conf, changed).iter().any(|step| step.how == ConfEdit::ByHand) {
            sentence += " Do not copy the backup back, because corosync ignores a file with a \
                         lower `config_version`.";
        }
        let mut steps = vec![ProcedureStep::new(sentence, ["spot up --all"])];

        let mut now = changed.clone();
        if self.conf.device.is_none() && now.device.take().is_some() {
            steps.push(self.remove_qdevice());
        }
        if now != *self.conf {
            // A former QDevice need not have run at the address of the new one.
            steps.extend(Procedure { address: None, ..*self }.changes(&now, self.conf, None));
        }

        steps.push(self.check(self.conf));
        if let Some(sleepers) = self.sleepers() {
            let release = format!("spot release {sleepers}");
            steps.push(ProcedureStep::new("Let the hosts sleep again.", [release.as_str()]));
        }
        steps
    }
}

/// The QDevice's server does not allow different algorithms within one cluster.
fn changes_algorithm(from: &Conf, to: &Conf) -> bool {
    from.device.zip(to.device).is_some_and(|(from, to)| from.algorithm != to.algorithm)
}

pub fn algorithm_name(algorithm: Algorithm) -> &'static str {
    match algorithm {
        Algorithm::Ffsplit => "ffsplit",
        Algorithm::Lms => "lms",
    }
}

/// The edits that turn one corosync.conf into another, in words.
fn edits(from: &Conf, to: &Conf) -> String {
    let mut edits = Vec::new();
    for (_, node) in to.nodes.iter().filter(|(id, node)| from.votes_of(**id) != Some(node.votes)) {
        edits.push(format!("set `quorum_votes` of {} to {}", node.name, node.votes));
    }

    if let (Some(before), Some(after)) = (from.device, to.device) {
        match after.votes {
            Some(votes) if before.votes.is_none() => edits.push(format!(
                "add the line `votes: {votes}` below `model: net` in the section `device`"
            )),
            Some(votes) if before.votes != after.votes => {
                edits.push(format!("set `votes` in the section `device` to {votes}"));
            }
            Some(_) | None => {}
        }
        if before.algorithm != after.algorithm {
            edits.push(format!("set `algorithm` to {}", algorithm_name(after.algorithm)));
        }
    }

    for ((key, before), (_, after)) in from.quorum.numbers().into_iter().zip(to.quorum.numbers()) {
        if before == after {
            continue;
        }

        match after {
            Some(value) => edits.push(format!("write `{key}: {value}` in the section `quorum`")),
            None => edits.push(format!("remove `{key}`")),
        }
    }

    edits.push("raise `config_version` by one".to_owned());
    list(edits)
}

/// What the owner risks with a change.
pub fn risk(change: &Change) -> Option<String> {
    let conf = &change.conf;
    let all: u32 = conf.nodes.values().map(|node| node.votes).sum();
    // Without such a host the others are no majority.
    let hosts = conf
        .nodes
        .values()
        .filter(|node| node.votes * 2 >= all)
        .map(|node| node.name.as_str())
        .collect::<Vec<_>>()
        .join(" or ");

    let of_votes = (!hosts.is_empty() && conf.device.is_none()).then(|| {
        format!(
            "The risk: if {hosts} fails or reboots, the other hosts lose the quorum. Their guests \
             keep running, but none can be started or changed until it is back. This is for a \
             homelab only, and never with HA or with guest disks on shared storage."
        )
    });
    change.cost.clone().or(of_votes)
}

/// Numbered steps, with those that revert the change under a heading of their own.
pub fn draw(console: &Console, steps: &[ProcedureStep]) -> String {
    let (applying, reverting) = steps.split_at(steps.partition_point(|step| !step.reverts));
    if reverting.is_empty() {
        return numbered(console, applying);
    }
    let heading = console.style(Style::Bold, REVERT_HEADING);
    format!("{}\n  {heading}\n{}", numbered(console, applying), numbered(console, reverting))
}

/// Each command stands on a line of its own, so that it can be pasted.
fn numbered(console: &Console, steps: &[ProcedureStep]) -> String {
    const INDENT: &str = "       ";
    let mut out = String::new();
    for (step, number) in steps.iter().zip(1..) {
        let sentence = escaped(&adapt_commands(&step.sentence));
        out += &console.paragraph(&format!("{number:>3}. "), "     ", &sentence);
        for command in &step.commands {
            out += &format!("{INDENT}{}\n", escaped(&adapt_commands(command)));
        }

        for line in step.diff.iter().flat_map(|diff| diff.lines()) {
            let styled = match line.chars().next() {
                Some('+') => console.style(Style::Green, line),
                Some('-') => console.style(Style::Red, line),
                Some(_) | None => escaped(line),
            };
            out += format!("{INDENT}  {styled}").trim_end();
            out.push('\n');
        }
    }
    out
}
