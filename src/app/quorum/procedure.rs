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

/// One thing that the owner does.
#[derive(Serialize, JsonSchema)]
pub struct ProcedureStep {
    sentence: String,
    commands: Vec<String>,
    /// The changes of corosync.conf that the owner makes in this step, if they can be shown.
    diff: Option<String>,
    /// The step is only for an owner who wants to revert the change.
    #[serde(skip)]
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

    /// The sentence and the commands on one line.
    pub fn in_one_line(&self) -> String {
        let commands = Vec::from_iter(self.commands.iter().map(|command| format!("`{command}`")));
        format!("{} {}", self.sentence, commands.join(", ")).trim_end().to_owned()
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
        let mut now = self.conf.clone();
        for (index, step) in change_steps(self.conf, &change.conf).into_iter().enumerate() {
            match step.how {
                ConfEdit::Remove => steps.push(ProcedureStep::new(
                    format!("As root on {}, remove the old QDevice.", self.first_node()),
                    ["pvecm qdevice remove"],
                )),
                ConfEdit::SetUp { forced } => steps.extend(self.set_up_qdevice(forced)),
                ConfEdit::ByHand => {
                    // PVE's commands lay the file out anew, so a later diff would not match it.
                    let changed = diff::change(self.text, &now, &step.conf).ok();
                    let diff = changed.filter(|_| index == 0).map(|changed| changed.diff);
                    steps.extend(self.edit(&now, &step.conf, diff));
                }
            }
            now = step.conf;
        }
        steps.push(self.check(&change.conf));
        if change.conf.device.is_some() && !self.policy.locates_qnetd() {
            steps.push(ProcedureStep::new(
                "Add `quorum: { qnetd: outside }` to the policy, or let `spot setup` do so in the \
                 next step. Otherwise spot stops no guest while the QDevice's votes are needed.",
                [],
            ));
        }
        steps.push(self.finish());
        let revert = self.revert(&change.conf).into_iter();
        steps.extend(revert.map(|step| ProcedureStep { reverts: true, ..step }));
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

    fn set_up_qdevice(&self, is_odd: bool) -> [ProcedureStep; 3] {
        let node = self.first_node();
        let machine = self.address.unwrap_or("the separate machine");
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
                [&format!("cp {FILE} /root/corosync.conf.bak"), &format!("cp {FILE} {FILE}.new")],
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
        let total = of_hosts + conf.device.and_then(|device| device.votes).unwrap_or(0);
        ProcedureStep::new(
            format!(
                "Check that each of {} shows `Quorate: Yes` and `Total votes: {total}`.",
                self.all_nodes()
            ),
            ["pvecm status"],
        )
    }

    /// The command that ends the requests of `spot up --all`, if the policy lets any host sleep.
    fn release(&self) -> Option<String> {
        let is_member =
            |node: &str| self.conf.nodes.values().any(|known| known.name.as_str() == node);
        let hosts = self.policy.hosts().iter();
        let sleepers = hosts.filter(|(_, host)| host.tier != Tier::Low && is_member(&host.node));
        let sleepers = Vec::from_iter(sleepers.map(|(name, _)| HostName::as_str(name))).join(" ");
        (!sleepers.is_empty()).then(|| format!("spot release {sleepers}"))
    }

    fn finish(&self) -> ProcedureStep {
        let sentence = "See the new saving, and then let the hosts sleep again.";
        let mut step = ProcedureStep::new(sentence, ["spot setup"]);
        step.commands.extend(self.release());
        step
    }

    fn revert(&self, changed: &Conf) -> [ProcedureStep; 2] {
        let without_device = |conf: &Conf| Conf { device: None, ..conf.clone() };
        let mut sentences = Vec::new();
        let mut commands = Vec::new();
        if changed.device != self.conf.device {
            sentences.push(format!("As root on {}, remove the QDevice.", self.first_node()));
            commands.push("pvecm qdevice remove".to_owned());
        }
        if without_device(changed) != without_device(self.conf) {
            sentences.push(format!(
                "Edit a new copy of corosync.conf as above: {}. Do not copy the backup back, \
                 because corosync ignores a file with a lower `config_version`.",
                edits(&without_device(changed), &without_device(self.conf))
            ));
        }
        if changed.device != self.conf.device && self.conf.device.is_some() {
            sentences.push("Set up the old QDevice again.".to_owned());
        }
        sentences.push("Then check the quorum, and let the hosts sleep again.".to_owned());
        commands.push("pvecm status".to_owned());
        commands.extend(self.release());
        [
            ProcedureStep::new(
                "You are done. To revert the change later, first turn all hosts on again.",
                ["spot up --all"],
            ),
            ProcedureStep { sentence: sentences.join(" "), commands, diff: None, reverts: false },
        ]
    }
}

/// The QDevice's server does not allow different algorithms within one cluster.
pub fn changes_algorithm(from: &Conf, to: &Conf) -> bool {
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
        match after {
            _ if before == after => {}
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
    let critical = conf.nodes.values().filter(|node| node.votes * 2 >= all);
    let hosts = Vec::from_iter(critical.map(|node| node.name.as_str())).join(" or ");
    let of_votes = (!hosts.is_empty() && conf.device.is_none()).then(|| {
        format!(
            "The risk: if {hosts} fails or reboots, the other hosts lose the quorum. Their guests \
             keep running, but none can be started or changed until it is back. This is for a \
             homelab only, and never with HA or with guest disks on shared storage."
        )
    });
    change.cost.clone().or(of_votes)
}

/// Numbered steps. Each command stands on a line of its own, so that it can be pasted.
pub fn draw(console: &Console, steps: &[ProcedureStep]) -> String {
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
