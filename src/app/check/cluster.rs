//! `spot check --live`: compares the policies with their cluster.
//!
//! It finds names without a host, rules that match no guest, needs that cannot be met, guests that
//! cannot migrate (with the consequences) or are never idle, and hosts that the votes never allow to
//! be off. None of this shows in the files.
//! It only reads, and uses the same answers as the service. Data that
//! could not be read is reported and does not count as an error of the policy.
//!
//! **Does not know:** the journal: a guest that `spot` stopped is shown as stopped.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Serialize;
use spot_messages::advice;
use spot_model::quorum::disorder::written_device_votes;
use spot_model::{
    Answer, HostName, Observation, ObservationPart, ObservedGuest, Question, RunState, Vmid,
};
use spot_planner::facts::storages::served_by_guest;
use spot_planner::facts::{Guest, GuestPhase};
use spot_planner::ledger::GuestRecord;
use spot_planner::plan::placement::immobile_guests::for_guest;
use spot_planner::plan::reports::never_idle::{self, NeverIdle};
use spot_planner::plan::{
    ImmobileGuest, PlanContext, fault_of_needs, plan_without_journal, voters_without_journal,
    voters_without_report,
};
use spot_policy::Policy;
use spot_policy::text::{Diagnostic, Severity, SourceMarks};
use spot_policy::votes::{Votes, never_off};

use super::cluster_view::ClusterView;
use super::matches::{rule_index, unmatched_rule};
use super::topic::Topic;
use super::warnings::{self, MacComparison, PolicyWarning, WarningSubject};
use crate::terminal::output::{Console, Style, escaped, table};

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
    warnings: Vec<PolicyWarning>,
    /// Hosts that do not exist, and findings that are certain to keep guests from starting.
    #[serde(skip)]
    errors: Vec<PolicyWarning>,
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

/// A stopped guest is judged as it will be when it runs.
pub(super) fn with_all_guests_running(seen: &Observation) -> Observation {
    let mut running = seen.clone();
    for (vmid, guest) in seen.guests.iter() {
        if GuestPhase::of(*vmid, guest, &GuestRecord::default(), seen).is_stopped() {
            running.guests.get_mut(vmid).expect("a copy has it").status = RunState::Running;
        }
    }
    running
}

impl ClusterComparison {
    pub(super) fn of(policy: &Policy, view: &ClusterView) -> ClusterComparison {
        let seen = &view.seen;
        let voters = match (reported_device_votes(seen), view.qdevice_votes) {
            (None, Some(votes)) => voters_without_report(policy, seen, votes),
            (Some(_), _) | (None, None) => voters_without_journal(policy, seen, None),
        };

        let rule_indexes = 0..policy.guest_rules().len();
        let mut comparison = ClusterComparison {
            rules: rule_indexes
                .clone()
                .map(|at| RuleMatch { path: format!("guests[{at}]"), guests: Vec::new() })
                .collect(),
            gaps: seen.gaps.iter().map(ToString::to_string).collect(),
            addresses: warnings::addresses(policy, seen),
            ..ClusterComparison::default()
        };
        comparison.add_hosts(policy, seen);
        comparison.warnings.extend(warnings::warnings(policy, seen, &voters));

        plan_without_journal(policy, &with_all_guests_running(seen), |ctx| {
            ctx.guests().for_each(|guest| comparison.add_guest(ctx, view, guest));
            comparison.warnings.extend(rule_indexes.filter_map(|at| unmatched_rule(ctx, at)));
            comparison.warnings.extend(guests_never_idle(ctx, view));
        });

        comparison.warnings.extend(hosts_never_off(policy, view));
        comparison.gaps.extend(warnings::gaps(policy, seen));
        comparison
    }

    /// Records the hosts that only the policy has, or only the cluster.
    fn add_hosts(&mut self, policy: &Policy, seen: &Observation) {
        let listed = seen.hosts.iter().filter(|(_, observed)| observed.listed);
        let cluster_hosts: Vec<&HostName> = listed.map(|(host, _)| host).collect();
        let names: Vec<&str> = cluster_hosts.iter().map(|host| host.as_str()).collect();

        for (host, settings) in policy.hosts() {
            let is_known = cluster_hosts.contains(&host) || seen.machines.contains_key(host);
            if !names.is_empty() && !is_known {
                self.errors.push(PolicyWarning {
                    topic: Topic::UnknownNode(host.clone(), settings.node.clone()),
                    about: WarningSubject::Host(host.clone()),
                    sentence: format!("the cluster has no node named `{}`", settings.node),
                    remedy: format!(
                        "its hosts are {}; set `node` to its node name in PVE",
                        names.join(", ")
                    ),
                });
            }
        }

        for host in cluster_hosts.into_iter().filter(|host| policy.host(host).is_none()) {
            self.warnings.push(PolicyWarning {
                topic: Topic::UndescribedHost(host.clone()),
                about: WarningSubject::Hosts,
                sentence: format!("the cluster has a host {host} that no policy describes"),
                remedy: "describe it under `hosts`; until then it is left as it is".to_owned(),
            });
        }
    }

    fn add_guest(&mut self, ctx: &PlanContext<'_>, view: &ClusterView, guest: Guest<'_>) {
        let vmid = guest.vmid;
        let found = MatchedGuest { vmid, name: guest.name.clone(), host: guest.host.clone() };
        let rule_index = rule_index(ctx, guest);
        match rule_index.and_then(|rule_index| self.rules.get_mut(rule_index)) {
            Some(rule) => rule.guests.push(found.clone()),
            None => self.unmatched.push(found.clone()),
        }

        if let Some(rule_index) = rule_index
            && ctx.seen.has_part(ObservationPart::Resources)
        {
            self.add_needs(ctx, view, guest, rule_index);
            self.add_served_storages(ctx, guest, rule_index);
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
                then: format!("it {consequence}"),
            });
        }
    }

    /// Records what is wrong with the `needs` of the guest `user`.
    fn add_needs(
        &mut self,
        ctx: &PlanContext<'_>,
        view: &ClusterView,
        user: Guest<'_>,
        rule_index: usize,
    ) {
        let Some(fault) = fault_of_needs(ctx, user) else { return };

        // An error rests only on names that PVE shows now.
        let circle = ctx.graph.circle_of(user.vmid);
        let unknown = ctx.graph.unknown_needs().get(&user.vmid);
        let (topic, is_certain) = match unknown {
            Some(unknown) if circle.is_empty() => {
                let rule = ctx.policy.guest_rules()[rule_index].matches.clone();
                let all_are_named = view.seen.guests.values().all(|guest| guest.name.is_some());
                let topic = Topic::UnknownNeed(rule, unknown.needed.clone());
                (topic, all_are_named && view.named_by_service.is_empty())
            }
            Some(_) | None => {
                let is_certain = circle.is_disjoint(&view.named_by_service);
                (Topic::NeedsCircle(circle), is_certain)
            }
        };

        // A rule may match many guests, but each of its faults is reported only once.
        let about = WarningSubject::Guests(rule_index);
        let remedy = String::from(fault.remedy);
        let found = if is_certain { &mut self.errors } else { &mut self.warnings };
        if !found.iter().any(|known| known.about == about && known.remedy == remedy) {
            found.push(PolicyWarning { topic, about, sentence: fault.sentence, remedy });
        }
    }

    /// Records the storages that `server` serves by its rule, and that PVE does not have.
    fn add_served_storages(&mut self, ctx: &PlanContext<'_>, server: Guest<'_>, rule_index: usize) {
        for storage in server.rule.into_iter().flat_map(|rule| &rule.serves) {
            if !served_by_guest(ctx, server).any(|listed| listed.name == *storage) {
                let (sentence, remedy) =
                    advice!(BLOCKED, "needs_mismatch/no_storage", guest = server.vmid, storage);
                self.warnings.push(PolicyWarning {
                    topic: Topic::UnknownStorage(server.vmid, storage.clone()),
                    about: WarningSubject::Guests(rule_index),
                    sentence,
                    remedy,
                });
            }
        }
    }

    /// The errors and warnings at their places in the files.
    pub(super) fn faults(&self, marks: &SourceMarks) -> Vec<Diagnostic> {
        let errors = self.errors.iter().map(|finding| (Severity::Error, finding));
        let warnings = self.warnings.iter().map(|finding| (Severity::Warning, finding));
        errors
            .chain(warnings)
            .filter_map(|(severity, PolicyWarning { about, sentence, remedy, .. })| {
                Some(about.mark(marks)?.fault(severity, sentence, remedy))
            })
            .collect()
    }

    /// The errors and warnings, without their severity.
    pub(super) fn into_findings(self) -> Vec<PolicyWarning> {
        self.errors.into_iter().chain(self.warnings).collect()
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

/// The guests whose idle load would keep their hosts on.
fn guests_never_idle(ctx: &PlanContext<'_>, view: &ClusterView) -> Vec<PolicyWarning> {
    let warning = |(vmid, NeverIdle { sentence, remedy }): (Vmid, _)| {
        let about = WarningSubject::Guests(rule_index(ctx, ctx.guest(vmid)?)?);
        Some(PolicyWarning {
            topic: Topic::NeverIdle(vmid),
            about,
            sentence,
            remedy: remedy.into(),
        })
    };
    never_idle::by_histories(ctx, &view.uses).into_iter().filter_map(warning).collect()
}

/// The hosts that should be off together, and cannot be because of their votes.
fn hosts_never_off(policy: &Policy, view: &ClusterView) -> Vec<PolicyWarning> {
    let Some(votes) = configured_votes(view) else { return Vec::new() };

    never_off(policy, &votes, crate::now())
        .into_iter()
        .map(|group| PolicyWarning {
            about: group.hosts.first().cloned().map_or(WarningSubject::Hosts, WarningSubject::Host),
            sentence: group.sentence(),
            remedy: "spot keeps enough hosts on by itself; `spot quorum --advise` shows whether \
                     more can sleep"
                .to_owned(),
            topic: Topic::NeverOff(group.hosts),
        })
        .collect()
}

/// `None` unless a report or the service tells whether there is a QDevice.
fn configured_votes(view: &ClusterView) -> Option<Votes> {
    let hosts: BTreeMap<HostName, u32> = match view.seen.last_answer(&Question::ConfiguredVotes) {
        Some(Answer::ConfiguredVotes(file)) => file.hosts.clone(),
        Some(_) | None => return None,
    };
    let device = reported_device_votes(&view.seen).or(view.qdevice_votes)?;
    Some(Votes { hosts, device, has_ha: view.seen.has_ha_guests() })
}

/// The votes of the QDevice as a host's report shows them.
fn reported_device_votes(seen: &Observation) -> Option<u32> {
    match seen.last_answer(&Question::Evidence(seen.seen_from.clone()?)) {
        Some(Answer::Evidence(evidence)) => Some(written_device_votes(&evidence.conf)),
        Some(_) | None => None,
    }
}
