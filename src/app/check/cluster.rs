//! `spot check --live`: compares the policies with their cluster.
//!
//! It finds names without a host, rules that match no guest, needs that cannot be met, guests that
//! cannot migrate (with the consequences), and hosts that the votes never allow to be off. None of
//! this shows in the files. It only reads, and uses the same answers as the service. Data that
//! could not be read is reported and does not count as an error of the policy.
//!
//! **Does not know:** the journal: a guest that `spot` stopped is shown as stopped.

use std::collections::BTreeMap;
use std::time::Duration;

use schemars::JsonSchema;
use serde::Serialize;
use spot_advise::{MOVE_TAG, STOP_TAG};
use spot_backend::RealClock;
use spot_messages::advice;
use spot_model::quorum::disorder::written_device_votes;
use spot_model::{
    Answer, HostName, Observation, ObservationPart, ObservedGuest, Question, RunState, Vmid,
};
use spot_planner::ledger::GuestRecord;
use spot_planner::plan::reports::immobile_guests::for_guest;
use spot_planner::plan::{ImmobileGuest, PlanContext, fault_of_needs, plan_without_journal};
use spot_planner::reasons::storage::served_by_guest;
use spot_planner::reasons::{Guest, GuestPhase};
use spot_policy::Policy;
use spot_policy::text::{Diagnostic, SourceMarks};
use spot_policy::votes::{Votes, never_off};

use super::warnings::{self, MacComparison, PolicyWarning, WarningSubject};
use crate::config::Config;
use crate::connect;
use crate::terminal::output::{self, Console, Style, escaped, table};

/// Long enough for a host's system report, which may take 45 s and is the only source for the
/// QDevice.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(50);
/// A request to a host that is off takes seconds to fail, and several such hosts may be tried
/// before one answers.
const MEMBERSHIP_TIMEOUT: Duration = Duration::from_secs(12);
/// The number of guests whose configuration is read, with one or two requests each.
const GUESTS_AT_MOST: usize = 1_000;

/// The result of the comparison with the cluster.
#[derive(Debug, Default, Serialize, JsonSchema)]
pub(super) struct ClusterComparison {
    /// The guests of every rule, in the order of the policies.
    rules: Vec<RuleMatch>,
    /// Guests that no rule matches: they may run on any host with room.
    unmatched: Vec<MatchedGuest>,
    /// Guests that cannot migrate although their rule or the sleep of their host requires it.
    stuck: Vec<StuckGuest>,
    /// The wake-up address of each host, by the policies and by PVE.
    addresses: Vec<MacComparison>,
    gaps: Vec<String>,
    #[serde(skip)]
    cluster_hosts: Vec<HostName>,
    #[serde(skip)]
    machines: Vec<HostName>,
    #[serde(skip)]
    votes: Option<Votes>,
    #[serde(skip)]
    warnings: Vec<PolicyWarning>,
    /// The warnings that are certain to keep guests from starting.
    #[serde(skip)]
    errors: Vec<PolicyWarning>,
    #[serde(skip)]
    has_no_gaps: bool,
    #[serde(skip)]
    all_guests_named: bool,
}

#[derive(Debug, Serialize, JsonSchema)]
struct RuleMatch {
    path: String,
    guests: Vec<MatchedGuest>,
}

#[derive(Clone, Debug, Serialize, JsonSchema)]
struct MatchedGuest {
    vmid: Vmid,
    name: Option<String>,
    host: HostName,
}

#[derive(Debug, Serialize, JsonSchema)]
struct StuckGuest {
    #[serde(flatten)]
    guest: MatchedGuest,
    why: String,
    then: String,
}

/// A hibernated guest keeps no host on.
fn is_hibernated(guest: &ObservedGuest) -> bool {
    guest.lock.as_deref() == Some("suspended")
}

/// Why no member answers.
pub fn why_no_answer(seen: &Observation) -> String {
    if let Some(only) =
        seen.standalone.as_ref().filter(|standalone| standalone.silent_for.is_some())
    {
        let host = &only.host;
        return format!(
            "{host} is off or does not answer, and there is no other host; spot up {host} --for 1h"
        );
    }
    let gaps: Vec<String> = seen.gaps.iter().map(ToString::to_string).collect();
    format!("no member of the cluster could be asked: {}", gaps.join("; "))
}

pub(super) async fn compare(config: &Config, policy: &Policy) -> anyhow::Result<ClusterComparison> {
    let mut backend = connect::backend(config, Some(policy), RealClock::trusted())?.only_reading();
    let has_votes = !config.standalone;
    let mut questions = if has_votes { vec![Question::ConfiguredVotes] } else { Vec::new() };
    let seen = backend.observe_once(&questions, MEMBERSHIP_TIMEOUT).await;
    if seen.members().is_empty() {
        anyhow::bail!(why_no_answer(&seen));
    }

    // The reports show the QDevice, and the bridges of each host.
    let reporting = seen.members().into_iter().filter(|host| has_votes && seen.hosts[host].has_url);
    questions.extend(reporting.map(Question::Evidence));
    questions.extend(warnings::questions(policy, &seen));
    questions.extend(seen.members().into_iter().map(Question::Readiness));
    questions.extend(
        seen.guests
            .iter()
            .filter(|(_, guest)| !guest.template)
            .take(GUESTS_AT_MOST)
            .map(|(vmid, _)| Question::Guest(*vmid)),
    );
    if seen.guests.values().any(|guest| guest.ha.is_some()) {
        questions.push(Question::HaStatus);
    }

    output::remark("Asking the cluster about its hosts and guests; that can take a while.");
    questions.retain(|question| !seen.answers.contains_key(question));
    let mut seen = backend.observe_once(&questions, ANSWER_TIMEOUT).await;
    config.machines.describe(&mut seen);
    connect::complete_backup_jobs(config, Some(policy), &mut seen);
    Ok(ClusterComparison::of(policy, &seen))
}

impl ClusterComparison {
    fn of(policy: &Policy, seen: &Observation) -> ClusterComparison {
        let mut comparison = ClusterComparison {
            rules: policy
                .guest_rules()
                .iter()
                .enumerate()
                .map(|(at, _)| RuleMatch { path: format!("guests[{at}]"), guests: Vec::new() })
                .collect(),
            gaps: seen.gaps.iter().map(ToString::to_string).collect(),
            cluster_hosts: seen
                .hosts
                .iter()
                .filter(|(_, observed)| observed.listed)
                .map(|(host, _)| host.clone())
                .collect(),
            machines: seen.machines.keys().cloned().collect(),
            votes: configured_votes(seen),
            addresses: warnings::addresses(policy, seen),
            warnings: warnings::warnings(policy, seen),
            all_guests_named: seen.has_part(ObservationPart::Resources)
                && seen.guests.values().all(|guest| guest.name.is_some()),
            ..ClusterComparison::default()
        };

        // A stopped guest is judged as it will be when it runs.
        let mut running = seen.clone();
        for (vmid, guest) in seen.guests.iter() {
            if GuestPhase::of(*vmid, guest, &GuestRecord::default(), seen).is_stopped() {
                running.guests.get_mut(vmid).expect("a copy has it").status = RunState::Running;
            }
        }
        plan_without_journal(policy, &running, |ctx| {
            ctx.guests().for_each(|guest| comparison.add_guest(ctx, guest))
        });

        comparison.has_no_gaps = comparison.gaps.is_empty();
        // Added last, because these gaps hide no guest and so must not count in `has_no_gaps`.
        comparison.gaps.extend(warnings::gaps(policy, seen));
        comparison
    }

    fn add_guest(&mut self, ctx: &PlanContext<'_>, guest: Guest<'_>) {
        let vmid = guest.vmid;
        let found = MatchedGuest { vmid, name: guest.name.clone(), host: guest.host.clone() };
        let rule_index = guest.rule.map(|rule| ctx.policy.rule_number(rule));
        match rule_index.and_then(|rule_index| self.rules.get_mut(rule_index)) {
            Some(rule) => rule.guests.push(found.clone()),
            None => self.unmatched.push(found.clone()),
        }

        if let Some(rule_index) = rule_index
            && ctx.seen.has_part(ObservationPart::Resources)
        {
            self.add_needs(ctx, guest, rule_index);
        }

        if is_hibernated(&guest) {
            return;
        }
        if ctx.seen.guest_facts(vmid).is_none() {
            let gap = ctx.seen.gap(&Question::Guest(vmid)).map(ToString::to_string);
            self.gaps.push(gap.unwrap_or_else(|| {
                format!("the configuration of guest {vmid} could not be read in time")
            }));
        } else if let Some(ImmobileGuest { why, consequence, .. }) = for_guest(ctx, guest) {
            self.stuck.push(StuckGuest {
                guest: found,
                why: format!("it {why}"),
                then: consequence,
            });
        }
    }

    /// Records what is wrong with the `needs` and `serves` of the guest `user`.
    fn add_needs(&mut self, ctx: &PlanContext<'_>, user: Guest<'_>, rule_index: usize) {
        let about_rule = |(sentence, remedy): (String, String)| PolicyWarning {
            about: WarningSubject::Guests(rule_index),
            sentence,
            remedy,
        };
        if let Some(fault) = fault_of_needs(ctx, user) {
            // The name that is missing may be that of a guest whose host is off.
            let is_certain = self.all_guests_named || ctx.dependencies.is_in_circle(user.vmid);
            let found = if is_certain { &mut self.errors } else { &mut self.warnings };
            // A rule may match many guests, but each of its faults is reported only once.
            let fault = about_rule((fault.sentence, fault.remedy.into()));
            if !found.iter().any(|known| known.about == fault.about && known.remedy == fault.remedy)
            {
                found.push(fault);
            }
        }

        for storage in user.served_storages() {
            if !served_by_guest(ctx, user).any(|listed| listed.name == *storage) {
                let advice =
                    advice!(BLOCKED, "needs_mismatch/no_storage", guest = user.vmid, storage);
                self.warnings.push(about_rule(advice));
            }
        }
    }

    /// The findings that are errors of the policies.
    pub(super) fn faults(&self, policy: &Policy, marks: &SourceMarks) -> Vec<Diagnostic> {
        let mut faults = Vec::new();
        let names: Vec<&str> = self.cluster_hosts.iter().map(HostName::as_str).collect();
        let first_host_mark = marks.hosts.values().min_by_key(|mark| (&mark.file, mark.line));
        for (host, mark) in &marks.hosts {
            let is_known = self.cluster_hosts.contains(host) || self.machines.contains(host);
            if !names.is_empty() && !is_known {
                let node = policy.host(host).map_or(host.as_str(), |host| host.node.as_str());
                let why = format!("the cluster has no node named `{node}`");
                let help = format!(
                    "its hosts are {}; set `node` to its node name in PVE",
                    names.join(", ")
                );
                faults.push(mark.error(why, help));
            }
        }
        for host in self.cluster_hosts.iter().filter(|host| policy.host(host).is_none()) {
            let why = format!("the cluster has a host {host} that no policy describes");
            let help = "describe it under `hosts`; until then it is left as it is".to_owned();
            faults.extend(first_host_mark.map(|mark| mark.warning(why, help)));
        }

        let mark_of = |subject: &WarningSubject| match subject {
            WarningSubject::Mac(host) => marks.macs.get(host).or_else(|| marks.hosts.get(host)),
            WarningSubject::Host(host) => marks.hosts.get(host),
            WarningSubject::Rule(name) => marks.rules.get(name),
            WarningSubject::Guests(at) => marks.guests.get(*at),
        };
        for PolicyWarning { about, sentence, remedy } in &self.errors {
            faults.extend(mark_of(about).map(|mark| mark.error(sentence, remedy)));
        }
        for PolicyWarning { about, sentence, remedy } in &self.warnings {
            faults.extend(mark_of(about).map(|mark| mark.warning(sentence, remedy)));
        }

        faults.extend(self.unmatched_rules(policy, marks));
        if let (Some(votes), Some(mark)) = (&self.votes, first_host_mark) {
            let never = never_off(policy, votes, crate::now());
            faults.extend(never.iter().map(|group| {
                let at = group.hosts.first().and_then(|host| marks.hosts.get(host)).unwrap_or(mark);
                let why = group.sentence();
                let help = "spot keeps enough hosts on by itself; `spot quorum --advise` shows \
                            whether more can sleep"
                    .to_owned();
                at.warning(why, help)
            }));
        }
        faults
    }

    /// A warning for each rule that matches no guest.
    fn unmatched_rules(&self, policy: &Policy, marks: &SourceMarks) -> Vec<Diagnostic> {
        let mut faults = Vec::new();
        for (rule_index, mark) in marks.guests.iter().enumerate() {
            if self.is_surely_unmatched(policy, rule_index) {
                let why = "no guest of the cluster matches this rule".to_owned();
                let help =
                    "check its `match`, and whether earlier rules already match those guests"
                        .to_owned();
                faults.push(mark.warning(why, help));
            }
        }
        faults
    }

    /// Whether the guest rule at `rule_index` is known to match no guest, although it is meant to.
    fn is_surely_unmatched(&self, policy: &Policy, rule_index: usize) -> bool {
        let has_no_guests = self.rules.get(rule_index).is_some_and(|rule| rule.guests.is_empty());
        if !has_no_guests || !self.has_no_gaps {
            return false;
        }
        let Some(rule) = policy.guest_rules().get(rule_index) else { return true };
        // The advice writes rules for these tags in advance, for guests that get them later.
        if matches!(rule.matches.tag.as_deref(), Some(STOP_TAG | MOVE_TAG)) {
            return false;
        }
        // PVE forgets the names of guests whose host has been off for long; one of them may match.
        self.all_guests_named || rule.matches.name.is_none()
    }

    pub(super) fn draw(&self, console: &Console) -> String {
        let mut out = String::new();
        let mut rows = Vec::new();
        for rule in &self.rules {
            rows.push(vec![rule.path.clone(), names(&rule.guests)]);
        }
        rows.push(vec!["no rule".into(), names(&self.unmatched)]);
        out += &format!("{}\n", console.style(Style::Bold, "Guests by rule"));
        out += &table(console, &rows);

        if !self.stuck.is_empty() {
            out += &format!("\n{}\n", console.style(Style::Bold, "Guests that cannot move"));
            let row = |stuck: &StuckGuest| {
                vec![
                    guest_label(&stuck.guest),
                    stuck.guest.host.to_string(),
                    escaped(&format!("{}: {}", stuck.why, stuck.then)),
                ]
            };
            out += &table(console, &self.stuck.iter().map(row).collect::<Vec<_>>());
        }

        for gap in &self.gaps {
            out += &format!("{}\n", console.wrapped("!  ", "   ", &escaped(gap)));
        }
        out + "\n"
    }
}

fn guest_label(guest: &MatchedGuest) -> String {
    match &guest.name {
        Some(name) => escaped(&format!("{} {name}", guest.vmid)),
        None => guest.vmid.to_string(),
    }
}

fn names(guests: &[MatchedGuest]) -> String {
    match guests {
        [] => "no guest".into(),
        some => some.iter().map(guest_label).collect::<Vec<_>>().join(", "),
    }
}

/// The configured votes, with the QDevice as shown by the report.
fn configured_votes(seen: &Observation) -> Option<Votes> {
    let hosts: BTreeMap<HostName, u32> =
        match seen.answers.get(&Question::ConfiguredVotes).map(|stamped| &stamped.answer) {
            Some(Ok(Answer::ConfiguredVotes(file))) => file.hosts.clone(),
            Some(Ok(_) | Err(_)) | None => return None,
        };
    // Only the report shows whether there is a QDevice. Without it the votes count as unknown.
    let from = seen.seen_from.clone()?;
    match seen.answers.get(&Question::Evidence(from)).map(|stamped| &stamped.answer) {
        Some(Ok(Answer::Evidence(evidence))) => {
            Some(Votes { hosts, device: written_device_votes(&evidence.conf) })
        }
        Some(Ok(_) | Err(_)) | None => None,
    }
}
