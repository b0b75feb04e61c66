//! The JSON of `spot advise`, the sums of its savings, and its next steps.

use std::collections::BTreeMap;
use std::path::PathBuf;

use jiff::Timestamp;
use serde::Serialize;
use spot_messages::{list, phrase};
use spot_model::{HostName, Mode};
use spot_policy::Policy;

use crate::advise::Home;
use crate::advise::choices::{ChoiceKind, GuestGroup};
use crate::advise::needs::HostNeeds;
use crate::advise::savings::{Tariff, YearlySaving};
use crate::advise::trial::{PlayedHost, PlayedWeek};
use crate::advise::votes::VoteAdvice;

#[derive(Serialize)]
pub(super) struct Report {
    pub version: u32,
    pub cluster: Option<String>,
    pub at: Timestamp,
    pub timezone: Option<String>,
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

#[derive(Serialize)]
pub(super) struct PolicyPart {
    pub text: String,
    pub notes: Vec<String>,
    pub written: Option<PathBuf>,
    /// The copy of the file that was replaced.
    pub kept: Option<PathBuf>,
}

#[derive(Serialize)]
pub(super) struct SavingsPart {
    pub week: PlayedWeek,
    pub a_year: YearlySaving,
    pub a_year_by_host: BTreeMap<HostName, YearlySaving>,
}

impl SavingsPart {
    pub fn of(week: PlayedWeek, policy: &Policy, tariff: &Tariff) -> SavingsPart {
        let watt_hours =
            |host: &PlayedHost| host.hours_off * tariff.saved_watts(policy, &host.name);
        let by_host = week.hosts.iter().map(|it| (it.name.clone(), tariff.yearly(watt_hours(it))));
        let a_year = tariff.yearly(week.hosts.iter().map(watt_hours).sum::<f64>().abs());
        SavingsPart { a_year, a_year_by_host: by_host.collect(), week }
    }
}

#[derive(Serialize)]
pub(super) struct NextStep {
    pub sentence: String,
    pub commands: Vec<String>,
}

/// The command that writes the same policy.
pub(super) fn write_command(groups: &[GuestGroup], tariff: &Tariff, needs_file: bool) -> String {
    let mut chosen: BTreeMap<ChoiceKind, Vec<String>> = BTreeMap::new();
    for group in groups.iter().filter(|it| it.chosen != ChoiceKind::Keep) {
        chosen
            .entry(group.chosen)
            .or_default()
            .extend(group.guests.iter().map(|it| it.vmid.to_string()));
    }
    let choices =
        chosen.iter().map(|(kind, guests)| format!(" --choose {}={kind}", guests.join(",")));
    let watts = tariff.watts.iter().map(|(host, watts)| format!(" --watts {host}={watts}"));
    let price = tariff.price.iter().map(|_| format!(" --price '{}'", tariff.price_text()));
    let file = if needs_file { " FILE" } else { "" };
    format!("spot advise{} --write{file}", choices.chain(watts).chain(price).collect::<String>())
}

/// What the owner does until the first host sleeps, in order. `write` saves the policy, unless that
/// is done.
pub(super) fn next_steps(
    home: &Home,
    policy: &Policy,
    votes: &VoteAdvice,
    groups: &[GuestGroup],
    (write, mode): (Option<String>, Mode),
) -> Vec<NextStep> {
    let mut steps = Vec::new();
    if votes.may_sleep.is_empty() {
        return steps;
    }
    let mut step = |sentence, commands| steps.push(NextStep { sentence, commands });
    if let Some(command) = write {
        step(phrase!(ADVISE, "next/write"), vec![command]);
    }
    for group in groups {
        let chosen = group.choices.iter().find(|it| it.kind == group.chosen);
        if let Some(choice) = chosen.filter(|it| !it.commands.is_empty()) {
            step(phrase!(ADVISE, "next/commands", host = group.host), choice.commands.clone());
        }
    }
    let hosts = || votes.may_sleep.iter().filter_map(|host| Some((host, policy.host(host)?)));
    let unwakeable = Vec::from_iter(hosts().filter(|(_, it)| !it.can_wake()).map(|(host, _)| host));
    if !unwakeable.is_empty() {
        step(phrase!(ADVISE, "next/mac", hosts = list(unwakeable)), Vec::new());
    }
    if home.has_qdevice() && !policy.locates_qnetd() {
        step(phrase!(ADVISE, "next/qnetd"), Vec::new());
    }
    if home.findings.seen.permissions().is_none_or(|it| it.read_only()) {
        let nodes = Vec::from_iter(hosts().map(|(_, it)| it.node.as_str()));
        step(phrase!(ADVISE, "next/rights"), vec![format!("spot rights {}", nodes.join(" "))]);
    }
    let tests = hosts().map(|(host, _)| format!("spot test-wake {host}"));
    step(phrase!(ADVISE, "next/test_wake"), tests.collect());
    if mode != Mode::Act {
        step(phrase!(ADVISE, "next/act"), Vec::new());
    }
    steps
}
