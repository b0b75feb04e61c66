//! Votes: the cheapest hosts that reach quorum together are always on; the next one replaces a host
//! that is off or drained.
//!
//! **Does not know:** runtime evidence. These are the votes in corosync.conf; the gate decides by
//! the votes that count at that moment.

use std::collections::BTreeSet;
use std::time::Duration;

use spot_messages::coded;
use spot_model::HostName;
use spot_policy::Rescue;

use super::facts::Facts;
use super::reason::{GuestScope, Reason, ReasonSource};
use super::schedule::paused;
use crate::ledger::{AttemptKind, HALF_AN_HOUR, LeaveCause};

/// Hosts that come up together reach quorum within this time.
const SETTLES: Duration = Duration::from_secs(120);

/// The hosts that are on for the cluster's quorum.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct QuorumHosts {
    hosts: BTreeSet<HostName>,
    /// Hosts whose votes would help, but with `rescue: tell` they are only reported.
    pub reported_only: BTreeSet<HostName>,
    /// No host that can be woken would restore quorum.
    pub in_vain: bool,
}

impl QuorumHosts {
    /// Whether it is on for its votes, and so always.
    pub fn keeps_on(&self, host: &HostName) -> bool {
        self.hosts.contains(host)
    }

    pub(super) fn reason(&self, facts: &Facts<'_>, host: &HostName) -> Option<Reason> {
        let record = facts.ledger.host(host);
        (self.hosts.contains(host) && !facts.is_low(host)).then(|| {
            // This host replaces the vote of a cheaper host: the one that last went off or was
            // drained.
            let place = |host: &HostName| (facts.tier(host), host.clone());
            let others = facts.policy.hosts().keys().filter(|other| place(other) < place(host));
            let left = others.filter_map(|other| {
                let record = facts.ledger.host(other);
                record.off.map(|off| off.at).max(record.drained().map(|mark| mark.since))
            });
            let since = record.came_up.max(left.max()).unwrap_or(facts.now);
            // Until it is known whether a QDevice votes, no guest moves for a vote.
            let known = facts.ledger.device.is_some();
            let long = record.member && known && facts.now > since + HALF_AN_HOUR;
            let (source, said) = match record.member {
                true => (ReasonSource::Votes, coded!(REASONS, "votes")),
                false => (ReasonSource::Rescue, coded!(REASONS, "rescue")),
            };
            let guests = if long { GuestScope::All } else { GuestScope::None };
            Reason { guests, ..Reason::new(source, said, since) }
        })
    }
}

pub(crate) fn quorum_hosts(facts: &Facts<'_>) -> QuorumHosts {
    let mut quorum_hosts = QuorumHosts::default();
    let ledger = facts.ledger;
    // Until the votes are known, the gate keeps all hosts on.
    let Some((_, votes)) = &ledger.votes else { return quorum_hosts };
    let votes_of = |host: &HostName| votes.get(host).copied().unwrap_or(0);
    // Without any host, the votes present are those of the QDevice.
    let Some(count) = ledger.vote_count(&BTreeSet::new(), false) else { return quorum_hosts };
    let expected = count.expected;
    let needed =
        count.needed.saturating_add(facts.policy.quorum().spare).saturating_sub(count.present);
    // There are enough votes but no quorum: corosync waits until it has seen every host.
    let members = facts.seen.members();
    let there: u32 = members.iter().map(votes_of).sum();
    let long = |host: &HostName| ledger.host(host).since.is_some_and(|at| facts.now > at + SETTLES);
    let waits = facts.seen.quorate == Some(false) && there > expected / 2;
    let needed = if waits && members.iter().all(long) { expected } else { needed };
    // Hosts that are not in the policy stay as they are.
    let unnamed = facts.seen.members().into_iter().filter(|host| facts.policy.host(host).is_none());
    let mut reached: u32 = unnamed.map(|host| votes_of(&host)).sum();
    let mut able: Vec<&HostName> = facts
        .policy
        .hosts()
        .keys()
        .filter(|host| votes_of(host) > 0 && able(facts, host))
        .collect();
    able.sort_by_key(|host| (facts.tier(host), *host));
    let all: u32 = able.iter().map(|host| votes_of(host)).sum();
    if reached + all < needed {
        quorum_hosts.in_vain = facts.seen.quorate == Some(false);
        // Hosts that are on stay on: none of them can be spared.
        quorum_hosts.hosts =
            able.into_iter().filter(|it| facts.seen.is_member(it)).cloned().collect();
        return quorum_hosts;
    }
    for host in able {
        if reached >= needed {
            break;
        }
        // A lost host may have no power, and one that does not wake is no help. It is still woken,
        // but the next host is woken too.
        let record = ledger.host(host);
        let wakes = !record.member;
        let gone = record.off.is_some_and(|off| off.by == LeaveCause::Vanished);
        if !wakes || !gone && record.failure(AttemptKind::Wake).is_none() {
            reached += votes_of(host);
        }
        match facts.policy.quorum().rescue {
            Rescue::Tell if wakes => quorum_hosts.reported_only.insert(host.clone()),
            Rescue::Tell | Rescue::Wake => quorum_hosts.hosts.insert(host.clone()),
        };
    }
    quorum_hosts
}

/// Whether its votes can be relied on: it is on and stays on, or may be woken for them.
fn able(facts: &Facts<'_>, host: &HostName) -> bool {
    let record = facts.ledger.host(host);
    let aside = record.drained().is_some() || facts.seen.in_maintenance.contains(host);
    if record.member {
        return !aside;
    }
    let settings = facts.policy.host(host);
    let addressed = settings.is_some_and(|settings| settings.can_wake());
    // The host may be open for repair.
    let manually = facts.shut_down_manually(host).is_some() && paused(facts, host).is_some();
    // Whether a QDevice votes is read after the first look.
    let unread = facts.ledger.device.is_none() && facts.seen.quorate != Some(false);
    !aside && record.mark.is_none() && addressed && !manually && !unread
}
