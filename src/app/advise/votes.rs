//! Which hosts the votes let sleep, and the change that would allow more.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;
use spot_messages::{list, phrase};
use spot_model::quorum::advise::{AdviceInput, Remedy, advise};
use spot_model::quorum::disorder::written_device_votes;
use spot_model::quorum::foresight;
use spot_model::{HostName, Tier};

use super::home::Home;

#[derive(Clone, Debug, Default, Serialize)]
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
pub(super) fn counted(home: &Home) -> (BTreeMap<HostName, u32>, u32) {
    let nodes = &home.findings.cluster.nodes;
    let votes = |node: &str| nodes.iter().find(|it| it.node == node)?.votes?.try_into().ok();
    let listed = home.findings.seen.hosts.iter().filter(|(_, look)| look.listed);
    let hosts = listed.map(|(host, look)| (host.clone(), votes(&look.node).unwrap_or(1)));
    (hosts.collect(), home.findings.evidence().map_or(0, |it| written_device_votes(&it.conf)))
}

/// The hosts that may sleep, but are on for their votes unless a more expensive one is on.
pub(super) fn usual_voters(home: &Home) -> Vec<HostName> {
    let VoteAdvice { may_sleep: mut hosts, off_together, .. } = of(home);
    hosts.sort_by_key(|host| home.policy.host(host).map(|it| it.tier == Tier::High));
    hosts.truncate(hosts.len() - off_together);
    hosts
}

pub fn of(home: &Home) -> VoteAdvice {
    let (seen, quorum) = (&home.findings.seen, home.policy.quorum());
    let mut sleepers: Vec<HostName> = home.sleepers().into_iter().cloned().collect();
    sleepers.retain(|host| !quorum.voters.contains(host));
    if sleepers.is_empty() {
        return VoteAdvice {
            sentences: vec![phrase!(ADVISE, "votes/no_sleeper")],
            ..VoteAdvice::default()
        };
    }
    if seen.standalone.is_some() {
        let sentences = vec![phrase!(ADVISE, "votes/standalone", host = list(&sleepers))];
        return VoteAdvice { may_sleep: sleepers, off_together: 1, sentences, change: None };
    }
    let (votes, device) = counted(home);
    let all = votes.values().fold(device, |sum, one| sum.saturating_add(*one));
    let needed = (all / 2 + 1).saturating_add(quorum.spare);
    let (mut left, own) = (all.saturating_sub(needed), |host: &HostName| votes[host]);
    let may_sleep: Vec<HostName> =
        sleepers.iter().filter(|host| own(host) <= left).cloned().collect();
    let mut smallest_first: Vec<u32> = may_sleep.iter().map(own).collect();
    smallest_first.sort_unstable();
    let goes = |votes: &&u32| left.checked_sub(**votes).map(|rest| left = rest).is_some();
    let off_together = smallest_first.iter().take_while(goes).count();

    let hosts = list(&may_sleep);
    let verdict = match off_together {
        0 => phrase!(ADVISE, "votes/none"),
        count if count == may_sleep.len() => phrase!(ADVISE, "votes/all", hosts),
        count => phrase!(ADVISE, "votes/some", hosts, count),
    };
    let mut sentences = vec![format!("{} {verdict}", phrase!(ADVISE, "votes", needed, all))];
    let mut change = None;
    if let Some(conf) = home.findings.evidence().and_then(|it| foresight::conf(&it.conf)) {
        // corosync.conf contains PVE's names.
        let staying = votes.keys().filter(|host| !sleepers.contains(host));
        let awake = staying.map(|host| HostName::new(&seen.hosts[host].node)).collect();
        let (spare, shared_storage) = (quorum.spare, seen.shares_disks());
        let awake = BTreeSet::from([awake]);
        let advice = advise(&AdviceInput {
            conf,
            awake,
            spare,
            shared_storage,
            server_inside: None,
            server: None,
        });
        if let Remedy::Change(found) = advice.with_spare
            && off_together < sleepers.len()
        {
            let (hosts, sentence) = (list(&sleepers), &found.sentence);
            let uneven = || phrase!(ADVISE, "votes/uneven");
            let first = phrase!(ADVISE, "votes/change", hosts, change = sentence);
            sentences.push(format!("{first} {}", found.cost.unwrap_or_else(uneven)));
            if let Some(other) = advice.other {
                let second = phrase!(ADVISE, "votes/other", change = other.sentence);
                sentences.push(format!("{second} {}", other.cost.unwrap_or_else(uneven)));
            }
            let count = votes.len() - off_together;
            sentences.push(phrase!(ADVISE, "votes/steps", count));
            change = Some(found.sentence);
        }
        let risks = advice.warnings.into_iter().filter(|_| shared_storage);
        let risks = risks.filter(|_| votes.values().any(|votes| *votes > 1));
        sentences.extend(risks.map(|it| phrase!(ADVISE, "votes/risk", risk = it.sentence)).take(1));
    }
    VoteAdvice { may_sleep, off_together, sentences, change }
}
