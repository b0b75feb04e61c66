//! Which hosts the votes let sleep, and the change that would allow more.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::Serialize;
use spot_messages::{list, phrase};
use spot_model::HostName;
use spot_model::quorum::advise::{
    Advice, AdviceInput, Change, Remedy, advise, risk_of_uneven_votes,
};
use spot_model::quorum::conf::Conf;
use spot_model::quorum::disorder::written_device_votes;
use spot_model::quorum::foresight;
use spot_planner::facts::hosts::cost;
use spot_planner::facts::input::watts;
use spot_planner::ledger::HostRecord;
use spot_policy::votes::Votes;

use super::home::Home;

#[derive(Clone, Debug, Default, Serialize, JsonSchema)]
pub struct VoteAdvice {
    /// The hosts that may sleep, each at least while all others are on.
    pub may_sleep: Vec<HostName>,
    /// How many of them may be off together.
    pub off_together: usize,
    /// The present state first, then each way to change it with its cost.
    pub sentences: Vec<String>,
    /// The change with which all hosts but those that are always on may be off together.
    pub change: Option<String>,
}

/// The changes of corosync.conf with which all hosts that may sleep can be off together.
pub struct VoteRemedies {
    /// The present corosync.conf, and its text.
    pub conf: Conf,
    pub text: String,
    /// In the order of `spot quorum --advise`. There are none with HA guests, because a lost quorum
    /// then resets hosts.
    pub changes: Vec<Change>,
}

/// The votes of each host, and those of the QDevice.
pub(super) fn counted(home: &Home) -> Votes {
    let nodes = &home.findings.cluster.nodes;
    let votes = |node: &str| nodes.iter().find(|known| known.node == node)?.votes?.try_into().ok();
    let hosts = home
        .findings
        .seen
        .hosts
        .iter()
        .filter(|(_, observed)| observed.listed)
        .map(|(host, observed)| (host.clone(), votes(&observed.node).unwrap_or(1)))
        .collect();
    let device =
        home.findings.evidence().map_or(0, |evidence| written_device_votes(&evidence.conf));
    Votes { hosts, device, has_ha: home.findings.seen.has_ha_guests() }
}

/// The hosts that may sleep, but are on for their votes unless a more expensive one is on.
pub(super) fn usual_voters(home: &Home) -> Vec<HostName> {
    let RankedSleepers { hosts, voter_count } = by_cost(home, &sleepers(home));
    hosts.into_iter().take(voter_count).map(|(host, _)| host).collect()
}

/// Whether `host` is on for its vote outside its own hours, if the `kept_on` hosts never sleep. A
/// host that costs about as much as a usual voter keeps the vote after its windows.
pub(super) fn is_on_for_vote(home: &Home, host: &HostName, kept_on: &[&HostName]) -> bool {
    let mut sleepers = sleepers(home);
    sleepers.retain(|other| other == host || !kept_on.contains(&other));
    let RankedSleepers { hosts, voter_count } = by_cost(home, &sleepers);
    let Some((_, dearest_voter_cost)) = hosts[..voter_count].last() else { return false };
    let Some((_, host_cost)) = hosts.iter().find(|(other, _)| other == host) else { return false };
    !cost::saves_enough(*dearest_voter_cost, *host_cost)
}

/// The hosts that may sleep as far as their own votes go.
struct RankedSleepers {
    /// Each host with its cost, the cheapest first.
    hosts: Vec<(HostName, u64)>,
    /// How many of them must be on for the quorum.
    voter_count: usize,
}

fn by_cost(home: &Home, sleepers: &[HostName]) -> RankedSleepers {
    let (may_sleep, off_together) = allowed_by_votes(home, sleepers);
    let mut hosts: Vec<_> = may_sleep.iter().collect();
    let costs = cost::by_watts_or_tier(&hosts, |host| {
        let settings = home.policy.host(host);
        let watts = settings.and_then(|settings| watts::while_on(settings, &HostRecord::default()));
        (watts, settings.map(|settings| settings.tier))
    });

    hosts.sort_by_key(|host| costs[host]);
    RankedSleepers {
        hosts: hosts.into_iter().map(|host| (host.clone(), costs[host])).collect(),
        voter_count: may_sleep.len() - off_together,
    }
}

/// The hosts that the policy lets sleep.
fn sleepers(home: &Home) -> Vec<HostName> {
    let fixed = &home.policy.quorum().voters;
    home.sleepers().into_iter().filter(|host| !fixed.contains(host)).cloned().collect()
}

/// The `sleepers` without whose votes the cluster stays quorate, and how many of them may be off at
/// the same time.
fn allowed_by_votes(home: &Home, sleepers: &[HostName]) -> (Vec<HostName>, usize) {
    if home.findings.seen.standalone.is_some() {
        return (sleepers.to_vec(), sleepers.len());
    }

    let votes = counted(home);
    let mut spare = votes.all().saturating_sub(votes.needed(&home.policy));
    let votes_of = |host: &HostName| votes.hosts[host];
    let may_sleep: Vec<HostName> =
        sleepers.iter().filter(|host| votes_of(host) <= spare).cloned().collect();

    let mut smallest_first: Vec<u32> = may_sleep.iter().map(votes_of).collect();
    smallest_first.sort_unstable();
    let mut off_together = 0;
    for host_votes in smallest_first {
        if host_votes > spare {
            break;
        }
        spare -= host_votes;
        off_together += 1;
    }
    (may_sleep, off_together)
}

/// The votes that are kept above the quorum.
pub fn spare(home: &Home) -> u32 {
    counted(home).spare(&home.policy)
}

/// The spare votes that HA would get by default, if the policy lets so many hosts sleep that fewer
/// remain.
pub fn missing_spare_for_ha(home: &Home) -> Option<u32> {
    let votes = counted(home);
    let above_quorum = votes.all().saturating_sub(votes.all() / 2 + 1);

    let (may_sleep, _) = allowed_by_votes(home, &sleepers(home));
    let sleeping: u32 = may_sleep.iter().map(|host| votes.hosts[host]).sum();
    let remaining = above_quorum.saturating_sub(sleeping).max(votes.spare(&home.policy));
    Some(votes.default_spare()).filter(|default| remaining < *default)
}

pub fn of(home: &Home) -> VoteAdvice {
    let sleepers = sleepers(home);
    let (may_sleep, off_together) = allowed_by_votes(home, &sleepers);
    if sleepers.is_empty() {
        return VoteAdvice {
            sentences: vec![
                "None: the policy keeps every host on, as `tier: low` or as a voter.".to_owned(),
            ],
            ..VoteAdvice::default()
        };
    }
    if home.findings.seen.standalone.is_some() {
        let sentences = vec![format!(
            "{} is in no cluster, so it has no votes to keep and may sleep.",
            list(&sleepers)
        )];
        return VoteAdvice { may_sleep, off_together, sentences, change: None };
    }

    let counted = counted(home);
    let all = counted.all();
    let needed = counted.needed(&home.policy);
    let hosts = list(&may_sleep);
    let verdict = match off_together {
        0 => "So no host may sleep.".to_owned(),
        count if count == may_sleep.len() => format!("So {hosts} may sleep at any time."),
        count => format!("So {hosts} may sleep, but only {count} at a time."),
    };

    let sentences = vec![format!("The cluster needs {needed} of its {all} votes. {verdict}")];
    let mut advice = VoteAdvice { may_sleep, off_together, sentences, change: None };
    add_changes_and_risks(&mut advice, home, &sleepers, &counted);
    advice
}

/// What `spot quorum --advise` says if only the hosts that never sleep are on, and the
/// corosync.conf that it is about. `None` if that file is not known.
///
/// That command asks which hosts the windows of a finished policy leave on. Here the windows and
/// MAC addresses are still being chosen, so the change must do for any of them.
fn quorum_advice(home: &Home) -> Option<(Advice, Conf)> {
    let conf = foresight::conf(&home.findings.evidence()?.conf)?;
    let seen = &home.findings.seen;
    let sleepers = sleepers(home);
    let staying = counted(home).hosts.into_keys().filter(|host| !sleepers.contains(host));
    // corosync.conf contains PVE's names.
    let awake = staying.map(|host| HostName::new(&seen.hosts[&host].node)).collect();

    let advice = advise(&AdviceInput {
        conf: conf.clone(),
        awake: BTreeSet::from([awake]),
        spare: spare(home),
        shared_storage: !seen.shared_disk_storages().is_empty(),
        has_ha: seen.has_ha_guests(),
        server_inside: None,
        server: None,
    });
    Some((advice, conf))
}

/// Whether the votes keep some hosts from being off together.
fn limit_sleep(home: &Home) -> bool {
    let sleepers = sleepers(home);
    allowed_by_votes(home, &sleepers).1 < sleepers.len()
}

/// `None` if the votes need no change, or corosync.conf is not known.
pub fn remedies(home: &Home) -> Option<VoteRemedies> {
    if !limit_sleep(home) {
        return None;
    }

    let (advice, conf) = quorum_advice(home)?;
    let changes = match advice.with_spare {
        Remedy::Change(first) if !advice.discourages_remedies => {
            std::iter::once(*first).chain(advice.other).collect()
        }
        Remedy::Change(_) | Remedy::Nothing | Remedy::Impossible(_) => Vec::new(),
    };
    Some(VoteRemedies { conf, text: home.findings.evidence()?.conf.text.clone(), changes })
}

/// `With one vote per host, host2 and host3 cannot be off together.` `None` if the votes
/// let all hosts sleep for which `is_kept_on` does not hold.
pub(super) fn limit_sentence(
    home: &Home,
    is_kept_on: impl Fn(&HostName) -> bool,
) -> Option<String> {
    let mut sleepers = sleepers(home);
    sleepers.retain(|host| !is_kept_on(host));
    let (_, off_together) = allowed_by_votes(home, &sleepers);
    if off_together == sleepers.len() {
        return None;
    }

    let votes = counted(home);
    let is_default = votes.device == 0 && votes.hosts.values().all(|votes| *votes == 1);
    let present = if is_default { "one vote per host" } else { "the present votes" };
    let spare = match spare(home) {
        0 => String::new(),
        spare => format!(" and {spare} to spare"),
    };

    let hosts = list(&sleepers);
    let limit = match (off_together, sleepers.len()) {
        (0, _) => format!("{hosts} cannot be off"),
        (1, 2) => format!("{hosts} cannot be off together"),
        (count, _) => format!("only {count} of {hosts} can be off at a time"),
    };
    Some(format!("With {present}{spare}, {limit}."))
}

/// Adds the changes of the votes that would let more hosts sleep, and the risk of uneven votes.
fn add_changes_and_risks(
    advice: &mut VoteAdvice,
    home: &Home,
    sleepers: &[HostName],
    votes: &Votes,
) {
    let Some((remedies, _)) = quorum_advice(home) else { return };
    let seen = &home.findings.seen;

    if let Remedy::Change(found) = remedies.with_spare
        && advice.off_together < sleepers.len()
    {
        if remedies.discourages_remedies {
            advice.sentences.push(phrase!(ADVISE, "votes/ha"));
        } else {
            let uneven = || {
                "When the host with the most votes fails, no guest can be started. Never use \
                 uneven votes with HA, or with guest disks on shared storage."
                    .to_owned()
            };
            let first =
                format!("{} could sleep at any time with {}.", list(sleepers), found.sentence);
            advice.sentences.push(format!("{first} {}", found.cost.unwrap_or_else(uneven)));
            if let Some(other) = remedies.other {
                let second = format!("Another way to let more hosts sleep is {}.", other.sentence);
                advice.sentences.push(format!("{second} {}", other.cost.unwrap_or_else(uneven)));
            }

            let count = votes.hosts.len() - advice.off_together;
            advice.sentences.push(format!(
                "With the present votes, {count} of the hosts must be on. `spot quorum --advise` \
                 shows how to change the votes."
            ));
        }
        advice.change = Some(found.sentence);
    }

    let has_shared_storage = !seen.shared_disk_storages().is_empty();
    if risk_of_uneven_votes(&votes.hosts, has_shared_storage, seen.has_ha_guests()).is_some()
        && let Some(risk) = remedies.risks.first()
    {
        advice
            .sentences
            .push(format!("Your votes are uneven, and that is a risk: {}.", risk.sentence));
    }
}
