//! The JSON of `spot advise`, and its next steps.

use std::path::PathBuf;

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::Serialize;
use spot_advise::Home;
use spot_advise::answers::{ChoiceKind, Mover, Tariff};
use spot_advise::needs::HostNeeds;
use spot_advise::prices::{self, GuestGroup};
use spot_advise::summary::AdviceSummary;
use spot_advise::votes::VoteAdvice;
use spot_messages::list;
use spot_model::{HostName, Mode};

use super::review::{QNETD_HINT, Review, SavingsPart};

#[derive(Serialize, JsonSchema)]
pub(crate) struct Report {
    pub version: u32,
    pub cluster: Option<String>,
    pub at: Timestamp,
    pub timezone: Option<String>,
    pub summary: AdviceSummary,
    pub hosts: Vec<HostNeeds>,
    pub votes: VoteAdvice,
    pub guests: Vec<GuestGroup>,
    /// `null` with `--policy`.
    pub policy: Option<PolicyPart>,
    pub savings: SavingsPart,
    pub assumed: Vec<String>,
    pub next_steps: Vec<NextStep>,
    pub gaps: Vec<String>,
}

#[derive(Serialize, JsonSchema)]
pub(crate) struct PolicyPart {
    pub text: String,
    pub notes: Vec<String>,
    pub written: Option<PathBuf>,
    /// The copy of the file that was replaced.
    pub kept: Option<PathBuf>,
}

#[derive(Serialize, JsonSchema)]
pub(crate) struct NextStep {
    pub sentence: String,
    pub commands: Vec<String>,
}

/// What the owner must run as root, each with its host.
pub(super) fn root_commands(home: &Home, review: &Review, mover: Mover) -> Vec<(HostName, String)> {
    let advice = &review.advice;
    let newly_chosen: Vec<_> = advice
        .guests
        .iter()
        .filter(|guest| guest.chosen != guest.present && !guest.is_moved_by_spot(mover))
        .cloned()
        .collect();
    let groups = prices::groups(home, &advice.needs, &Tariff::default(), &newly_chosen);

    let mut commands = Vec::new();
    for group in groups.iter().filter(|group| group.chosen != ChoiceKind::Keep) {
        commands.extend(
            group
                .choices
                .iter()
                .filter(|choice| choice.kind == group.chosen)
                .flat_map(|choice| &choice.commands)
                .map(|command| (group.host.clone(), command.clone())),
        );
    }
    commands.extend(advice.startup_commands(home));
    commands.extend(
        review
            .summary
            .replications
            .iter()
            .filter_map(|conflict| Some((conflict.host.clone(), conflict.command.clone()?))),
    );

    commands.sort_by(|(left, _), (right, _)| left.cmp(right));
    commands
}

/// What the owner does until the first host sleeps, in order, after the steps that save the advice.
/// If no host would sleep, there is nothing to activate.
pub(super) fn next_steps(home: &Home, review: &Review, mover: Mover, mode: Mode) -> Vec<NextStep> {
    let mut steps = Vec::new();
    if !review.lets_a_host_sleep() {
        return steps;
    }

    let policy = &review.advice.policy;
    for on_host in root_commands(home, review, mover).chunk_by(|(host, _), (next, _)| host == next)
    {
        let commands = on_host.iter().map(|(_, command)| command.clone()).collect();
        let sentence = format!("Run this as root on {}:", on_host[0].0);
        steps.push(NextStep { sentence, commands });
    }
    if !review.advice.doors.is_empty() {
        steps.push(step_for_doors());
    }

    let mut step = |sentence, commands| steps.push(NextStep { sentence, commands });
    let sleepers = || review.summary.hosts.iter().filter(|host| host.can_sleep);
    let hosts = || sleepers().filter_map(|host| Some((&host.name, policy.host(&host.name)?)));
    let unwakeable: Vec<_> =
        hosts().filter(|(_, settings)| !settings.can_wake()).map(|(host, _)| host).collect();
    if !unwakeable.is_empty() {
        step(format!("Add the `mac:` of {} to the policy.", list(unwakeable)), Vec::new());
    }
    if home.lacks_qnetd() {
        step(format!("Tell spot where the QDevice runs. {QNETD_HINT}"), Vec::new());
    }

    if home.findings.seen.permissions().is_none_or(|permissions| permissions.read_only()) {
        let nodes: Vec<_> = hosts().map(|(_, settings)| settings.node.as_str()).collect();
        step(
            "Give the API token the permissions to control hosts and guests. This prints the commands \
             to run on any host:"
                .to_owned(),
            vec![format!("spot rights {}", nodes.join(" "))],
        );
    }

    let moves: Vec<_> = review
        .advice
        .guests
        .iter()
        .filter(|guest| guest.is_moved_by_spot(mover))
        .map(|guest| format!("spot up --guest {}", guest.vmid))
        .collect();
    if !moves.is_empty() {
        step(
            "spot moves these guests as soon as it is active. To move them now, run:".to_owned(),
            moves,
        );
    }

    let tests = hosts().map(|(host, _)| format!("spot test-wake {host}"));
    step(
        "Test that each host wakes, unless it has passed that test before:".to_owned(),
        tests.collect(),
    );
    if mode != Mode::Act {
        let sentence =
            "Write `mode: act` into spot.yaml, and reload the service (systemctl reload spot).";
        step(sentence.to_owned(), Vec::new());
    }

    steps
}

fn step_for_doors() -> NextStep {
    let sentence = "The doors wake nothing until the service has the capability CAP_NET_RAW. In a \
                    container, add NET_RAW to `cap_add`, as compose.yaml shows. Otherwise run this \
                    as root on the machine of spot:"
        .to_owned();
    let commands = [
        "mkdir -p /etc/systemd/system/spot.service.d",
        "cp /usr/share/doc/spot/examples/raw-frames.conf /etc/systemd/system/spot.service.d/",
        "systemctl daemon-reload",
        "systemctl restart spot",
    ];
    NextStep { sentence, commands: commands.map(str::to_owned).into() }
}
