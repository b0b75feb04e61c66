//! What an edit gets wrong about the cluster: the findings of `spot check --live` that the new
//! policy has and the old one has not, and guest rules that will have an unexpected effect.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use spot_messages::list;
use spot_model::{Answer, HostName, Observation, Question, Vmid};
use spot_planner::plan::placement::immobile_guests::for_guest;
use spot_planner::plan::reports::rule_effects::{
    Effect, hibernates_no_guest, is_shut_down_instead_of_moved, keeps_host_on,
};
use spot_planner::plan::{PlanContext, plan_without_journal};
use spot_policy::text::{Diagnostic, SourceMarks};
use spot_policy::{GuestTraits, NeededGuest, Policy};

use super::cluster::{ClusterComparison, with_all_guests_running};
use super::cluster_view::ClusterView;
use super::matches::{has_uncertain_rule, may_have_unknown_guests, rule_index};
use super::topic::Topic;
use super::warnings::{self, PolicyWarning, WarningSubject};

/// How long the cluster is read. An edit waits five seconds at most, including the comparison.
pub const READ_WITHIN: Duration = Duration::from_millis(4_500);

/// When the reading of the cluster ends, if it begins now.
#[expect(clippy::disallowed_methods, reason = "a person waits in real time, also in the demo")]
pub fn deadline() -> tokio::time::Instant {
    tokio::time::Instant::now() + READ_WITHIN
}

/// It is serialisable, because a demo makes the comparison in its own process.
#[derive(Default, Serialize, Deserialize)]
pub struct DraftComparison {
    warnings: Vec<(WarningSubject, Effect)>,
    /// Lines for the list of changes: the hosts that guests will now keep on, as their rules say.
    pub hosts_kept_on: Vec<String>,
    /// One line about what could not be checked.
    pub unchecked: Option<String>,
}

impl DraftComparison {
    /// `before` is missing if the old policy is invalid. `read` observes the cluster under the host
    /// names of a policy.
    pub async fn of(
        before: Option<&Policy>,
        after: &Policy,
        read: impl AsyncFn(&Policy) -> anyhow::Result<ClusterView>,
    ) -> DraftComparison {
        // One observation serves both policies, unless they give the nodes different names.
        let read_under_old_names = async {
            let renamed = before.filter(|before| node_names(before) != node_names(after))?;
            read(renamed).await.ok()
        };
        let (view, old_view) = tokio::join!(read(after), read_under_old_names);
        let view = match view {
            Ok(view) => view,
            Err(why) => return DraftComparison::failed(&why),
        };

        let old_view = old_view.as_ref().unwrap_or(&view);
        let old = before.map(|before| findings(before, old_view)).unwrap_or_default();
        let new = findings(after, &view);

        let kept_before = before.map(|before| guests_keeping_hosts_on(before, old_view));
        let mut newly_kept = guests_keeping_hosts_on(after, &view);
        newly_kept.retain(|vmid| {
            let has_warning = new.iter().any(|finding| finding.topic == Topic::KeepsHostOn(*vmid));
            !has_warning && kept_before.as_ref().is_some_and(|kept| !kept.contains(vmid))
        });

        // A guest that is never idle is named at every edit, because that is where its rule goes.
        let is_shown = |topic: &Topic| {
            matches!(topic, Topic::NeverIdle(_)) || old.iter().all(|known| known.topic != *topic)
        };
        let warnings = new
            .into_iter()
            .filter(|finding| is_shown(&finding.topic))
            .filter(|finding| is_worth_a_warning(&finding.topic, before, after, &view.seen))
            .map(|finding| (finding.about, (finding.sentence, finding.remedy)))
            .collect();
        let hosts_kept_on = hosts_kept_on(&newly_kept, &view.seen);
        DraftComparison { warnings, hosts_kept_on, unchecked: unchecked(after, &view.seen) }
    }

    pub fn failed(why: &anyhow::Error) -> DraftComparison {
        let why = format!("{why:#}").split_whitespace().collect::<Vec<_>>().join(" ");
        let unchecked = Some(format!("The policy was not compared with the cluster: {why}"));
        DraftComparison { unchecked, ..DraftComparison::default() }
    }

    /// The new findings at their places in the new policy.
    pub fn warnings(&self, marks: &SourceMarks) -> Vec<Diagnostic> {
        self.warnings
            .iter()
            .filter_map(|(about, (sentence, remedy))| {
                Some(about.mark(marks)?.warning(sentence, remedy))
            })
            .collect()
    }
}

/// The hosts whose node has another name in PVE.
fn node_names(policy: &Policy) -> BTreeMap<&HostName, &str> {
    policy
        .hosts()
        .iter()
        .map(|(name, host)| (name, host.node.as_str()))
        .filter(|(name, node)| name.as_str() != *node)
        .collect()
}

fn findings(policy: &Policy, view: &ClusterView) -> Vec<PolicyWarning> {
    let mut findings = ClusterComparison::of(policy, view).into_findings();
    findings.extend(plan_without_journal(policy, &with_all_guests_running(&view.seen), effects));
    findings
}

/// The guests whose host cannot sleep while they run.
fn guests_keeping_hosts_on(policy: &Policy, view: &ClusterView) -> Vec<Vmid> {
    plan_without_journal(policy, &with_all_guests_running(&view.seen), |ctx| {
        ctx.guests()
            .filter(|guest| !has_uncertain_rule(ctx, *guest))
            .filter(|guest| for_guest(ctx, *guest).is_some_and(|forecast| forecast.keeps_host_on))
            .map(|guest| guest.vmid)
            .collect()
    })
}

/// One sentence for each host of these guests.
fn hosts_kept_on(guests: &[Vmid], seen: &Observation) -> Vec<String> {
    let mut names_by_host: BTreeMap<&HostName, Vec<String>> = BTreeMap::new();
    for vmid in guests {
        let guest = &seen.guests[vmid];
        let name = guest.name.clone().unwrap_or_else(|| format!("guest {vmid}"));
        names_by_host.entry(&guest.host).or_default().push(name);
    }

    names_by_host
        .into_iter()
        .map(|(host, names)| {
            let any_of = if names.len() > 1 { "any of " } else { "" };
            format!("{host} will stay on while {any_of}{} runs", list(names))
        })
        .collect()
}

/// The unexpected effects of rules. `spot check --live` has only rows of its table for them.
fn effects(ctx: &PlanContext<'_>) -> Vec<PolicyWarning> {
    let warning =
        |topic, about, (sentence, remedy): Effect| PolicyWarning { topic, about, sentence, remedy };

    let mut found = Vec::new();
    let mut guests_by_rule: BTreeMap<usize, Vec<Vmid>> = BTreeMap::new();
    for guest in ctx.guests().filter(|guest| !has_uncertain_rule(ctx, *guest)) {
        let vmid = guest.vmid;
        let about = match rule_index(ctx, guest) {
            Some(index) => {
                guests_by_rule.entry(index).or_default().push(vmid);
                WarningSubject::Guests(index)
            }
            None => WarningSubject::Host(guest.host.clone()),
        };

        if let Some(effect) = keeps_host_on(ctx, guest) {
            found.push(warning(Topic::KeepsHostOn(vmid), about, effect));
        } else if let Some(effect) = is_shut_down_instead_of_moved(ctx, guest) {
            found.push(warning(Topic::ShutDownInsteadOfMoved(vmid), about, effect));
        }
    }

    for (index, guests) in guests_by_rule {
        let has_uncertain_guest = ctx
            .guests()
            .any(|guest| rule_index(ctx, guest) == Some(index) && !guests.contains(&guest.vmid));
        if !has_uncertain_guest
            && !may_have_unknown_guests(ctx, index)
            && let Some(effect) = hibernates_no_guest(ctx, &guests)
        {
            let topic = Topic::HibernatesNoGuest(ctx.policy.guest_rules()[index].matches.clone());
            found.push(warning(topic, WarningSubject::Guests(index), effect));
        }
    }
    found
}

/// Leaves out the new findings that a correct edit may cause too.
fn is_worth_a_warning(
    topic: &Topic,
    before: Option<&Policy>,
    after: &Policy,
    seen: &Observation,
) -> bool {
    match topic {
        // Such a rule is there for the guests that will be created.
        Topic::UnmatchedRule(matches) => !matches.any,
        // The name may be that of a guest whose host is off.
        Topic::UnknownNeed(_, NeededGuest::Name(_)) => {
            seen.guests.values().all(|guest| guest.name.is_some())
        }
        Topic::ShutDownInsteadOfMoved(vmid) => before.is_none_or(|before| {
            let traits = GuestTraits::of(*vmid, &seen.guests[vmid]);
            before.matcher().rule(&traits) != after.matcher().rule(&traits)
        }),
        Topic::HibernatesNoGuest(matches) => before.is_none_or(|before| {
            let mut rules = after.guest_rules().iter().filter(|rule| rule.matches == *matches);
            rules.any(|rule| !before.guest_rules().contains(rule))
        }),
        // It is among the warnings of the text.
        Topic::UnknownWay(_) => false,
        _ => true,
    }
}

/// What could not be checked, if anything.
fn unchecked(policy: &Policy, seen: &Observation) -> Option<String> {
    let is_off = |host: &HostName| {
        seen.hosts.get(host).is_some_and(|observed| observed.listed) && !seen.is_member(host)
    };
    let hosts_off: Vec<&HostName> = policy.hosts().keys().filter(|host| is_off(host)).collect();

    let mut sentences = Vec::new();
    if !hosts_off.is_empty() {
        let guests: Vec<_> = seen.guests.values().filter(|guest| is_off(&guest.host)).collect();
        let (verb, its, addresses) = match hosts_off.len() {
            1 => ("is", "its", "MAC address"),
            _ => ("are", "their", "MAC addresses"),
        };
        let of_guests = if guests.iter().any(|guest| guest.name.is_none()) {
            format!(", or the names, disks and devices of {its} guests")
        } else if guests.is_empty() {
            String::new()
        } else {
            format!(", or the disks and devices of {its} guests")
        };
        let hosts = list(hosts_off);
        sentences.push(format!(
            "{hosts} {verb} off, so spot could not check {its} {addresses}{of_guests}."
        ));
    }

    match unread(policy, seen).as_slice() {
        [] => {}
        [only] => sentences.push(format!("The comparison is incomplete: {only}.")),
        [first, more @ ..] => sentences
            .push(format!("The comparison is incomplete: {first} (and {} more).", more.len())),
    }
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

/// Why data of the hosts that are on is missing.
fn unread(policy: &Policy, seen: &Observation) -> Vec<String> {
    let guests = seen
        .guests
        .iter()
        .filter(|(_, guest)| !guest.template && seen.is_member(&guest.host))
        .map(|(vmid, _)| Question::Guest(*vmid));
    let why_missing = |question: Question| match seen.answers.get(&question) {
        Some(stamped) => stamped.answer.as_ref().err().map(ToString::to_string),
        None => Some("PVE did not answer a request in time".to_owned()),
    };

    // A host's defaults for backups can be read only for a job, and matter only then.
    let has_backup_job = match seen.last_answer(&Question::BackupJobs) {
        Some(Answer::BackupJobs(jobs)) => jobs.iter().any(|job| job.enabled),
        Some(_) | None => false,
    };
    let questions = warnings::questions(policy, seen)
        .into_iter()
        .filter(|question| has_backup_job || !matches!(question, Question::BackupDefaults(_)));

    let mut unread: Vec<String> = seen.gaps.iter().map(ToString::to_string).collect();
    for why in questions.chain(guests).filter_map(why_missing) {
        if !unread.contains(&why) {
            unread.push(why);
        }
    }
    unread
}
