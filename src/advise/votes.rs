//! Which hosts the votes let sleep, and the change that would allow more.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::Serialize;
use spot_messages::list;
use spot_model::HostName;
use spot_model::quorum::advise::{AdviceInput, Remedy, advise};
use spot_model::quorum::disorder::written_device_votes;
use spot_model::quorum::foresight;
use spot_planner::ledger::HostRecord;
use spot_planner::reasons::{cost, watts};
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

/// The votes of each host, and those of the QDevice.
pub(super) fn counted(home: &Home) -> Votes {
    let nodes = &home.findings.cluster.nodes;
    let votes = |node: &str| nodes.iter().find(|known| known.node == node)?.votes?.try_into().ok();
    let listed = home.findings.seen.hosts.iter().filter(|(_, observed)| observed.listed);
    let hosts = listed.map(|(host, observed)| (host.clone(), votes(&observed.node).unwrap_or(1)));
    let device =
        home.findings.evidence().map_or(0, |evidence| written_device_votes(&evidence.conf));
    Votes { hosts: hosts.collect(), device }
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
    let mut hosts = Vec::from_iter(&may_sleep);
    let costs = cost::by_watts_or_tier(&hosts, |host| {
        let settings = home.policy.host(host);
        let watts = settings.and_then(|settings| watts::while_on(settings, &HostRecord::default()));
        (watts, settings.map(|settings| settings.tier))
    });
    hosts.sort_by_key(|host| costs[host]);
    let hosts = hosts.into_iter().map(|host| (host.clone(), costs[host]));
    RankedSleepers { hosts: hosts.collect(), voter_count: may_sleep.len() - off_together }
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

/// The spare votes with which the cluster outlasts the reboot of any host while others sleep.
/// `None` if HA has no guests, if the policy keeps that many, or if a reboot costs the quorum even
/// with all hosts on.
pub fn spare_for_ha(home: &Home) -> Option<u32> {
    let mut states = home.findings.seen.guests.values().filter_map(|guest| guest.ha.as_deref());
    let has_ha = states.any(|state| state != "ignored");
    let votes = counted(home);
    let largest = votes.hosts.values().copied().max()?;
    let above_quorum = votes.all().saturating_sub(votes.all() / 2 + 1);
    let (may_sleep, _) = allowed_by_votes(home, &sleepers(home));
    let sleeping: u32 = may_sleep.iter().map(|host| votes.hosts[host]).sum();
    let spare = above_quorum.saturating_sub(sleeping).max(home.policy.quorum().spare);
    (has_ha && spare < largest && largest <= above_quorum).then_some(largest)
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

/// Adds the changes of the votes that would let more hosts sleep, and the risk of uneven votes.
fn add_changes_and_risks(
    advice: &mut VoteAdvice,
    home: &Home,
    sleepers: &[HostName],
    votes: &Votes,
) {
    let Some(evidence) = home.findings.evidence() else { return };
    let Some(conf) = foresight::conf(&evidence.conf) else { return };
    let seen = &home.findings.seen;
    // corosync.conf contains PVE's names.
    let staying = votes.hosts.keys().filter(|host| !sleepers.contains(host));
    let awake = staying.map(|host| HostName::new(&seen.hosts[host].node)).collect();
    let shared_storage = seen.shares_disks();
    let remedies = advise(&AdviceInput {
        conf,
        awake: BTreeSet::from([awake]),
        spare: home.policy.quorum().spare,
        shared_storage,
        server_inside: None,
        server: None,
    });
    if let Remedy::Change(found) = remedies.with_spare
        && advice.off_together < sleepers.len()
    {
        let uneven = || {
            "When the host with the most votes fails, the whole cluster stops. Never use uneven \
             votes with shared storage or HA."
                .to_owned()
        };
        let first = format!("{} could sleep at any time with {}.", list(sleepers), found.sentence);
        advice.sentences.push(format!("{first} {}", found.cost.unwrap_or_else(uneven)));
        if let Some(other) = remedies.other {
            let second = format!("Another way to let more hosts sleep is {}.", other.sentence);
            advice.sentences.push(format!("{second} {}", other.cost.unwrap_or_else(uneven)));
        }
        let count = votes.hosts.len() - advice.off_together;
        advice.sentences.push(format!(
            "With the present votes, {count} of the hosts must be on. `spot quorum --advise` shows \
             how to change the votes."
        ));
        advice.change = Some(found.sentence);
    }
    let are_uneven = votes.hosts.values().any(|votes| *votes > 1);
    if shared_storage
        && are_uneven
        && let Some(risk) = remedies.warnings.first()
    {
        advice
            .sentences
            .push(format!("Your votes are uneven, and that is a risk: {}.", risk.sentence));
    }
}
