//! Votes: hosts with enough votes are always on, and another one stands in for a voter that is
//! missing.
//!
//! The pool chooses the voters and journals its choice. This file only follows that choice, so it
//! works with little data: after a restart, and without quorum.
//!
//! **Does not know:** guests and runtime evidence. These are the votes in corosync.conf; the gate
//! decides by the votes that count at that moment.

use std::collections::BTreeSet;
use std::time::Duration;

use spot_messages::coded;
use spot_model::{HostName, shutting_down};
use spot_policy::Rescue;

use super::cost::costs;
use super::facts::Facts;
use super::reason::{GuestScope, Reason, ReasonSource};
use super::schedule::{kept_off, paused};
use crate::ledger::{AttemptKind, LeaveCause, SHORT_STAY};

/// Hosts that come up together reach quorum within this time.
const SETTLES: Duration = Duration::from_secs(120);

/// The hosts that are on for the cluster's quorum.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct QuorumHosts {
    hosts: BTreeSet<HostName>,
    /// The cheapest hosts that have the votes: the voters while no other host is on anyway.
    usual: BTreeSet<HostName>,
    /// The hosts that the voters are chosen from, the cheapest first.
    pub candidates: Vec<HostName>,
    /// The votes that the chosen ones must have together.
    pub open_votes: u32,
    /// Hosts whose votes would help, but with `rescue: tell` they are only reported.
    pub reported_only: BTreeSet<HostName>,
    /// No host that can be woken would restore quorum.
    pub in_vain: bool,
}

/// The order in which hosts are taken for their votes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// It is always on, or `quorum.voters` names it.
    Fixed,
    Chosen,
    On,
    /// It is on, and a person wants it off. No host is woken for that.
    SentOff,
    Off,
}

impl QuorumHosts {
    /// Whether it is on for its votes now.
    pub fn keeps_on(&self, host: &HostName) -> bool {
        self.hosts.contains(host)
    }

    /// Whether it is among the cheapest hosts that have the votes.
    pub fn is_usual(&self, host: &HostName) -> bool {
        self.usual.contains(host)
    }

    pub(super) fn reason(&self, facts: &Facts<'_>, host: &HostName) -> Option<Reason> {
        if !self.keeps_on(host) {
            let since = facts.ledger.voters.called.get(host)?;
            let may = self.candidates.contains(host) && !kept_off(facts, host);
            let said = coded!(REASONS, "next_voter");
            return may.then(|| Reason::new(ReasonSource::NextVoter, said, *since));
        }
        let record = facts.ledger.host(host);
        (!facts.is_always_on(host)).then(|| {
            // This host replaces the vote of a cheaper host: the one that last went off or was
            // drained.
            let others = by_cost(facts).into_iter().take_while(|other| *other != host);
            let left = others.filter_map(|other| {
                let record = facts.ledger.host(other);
                record.off.map(|off| off.at).max(record.drained().map(|mark| mark.since))
            });
            let since = record.came_up.max(left.max()).unwrap_or(facts.now);
            // Until it is known whether a QDevice votes, no guest moves for a vote.
            let known = facts.ledger.device.is_some();
            // A stand-in may be needed only for minutes. A host that was called is there to stay.
            let called =
                record.since.is_some_and(|at| facts.ledger.voters.starts_since(host, at) > 0);
            let long = record.member && known && (called || facts.now > since + SHORT_STAY);
            let (source, said) = match record.member {
                true => (ReasonSource::Votes, coded!(REASONS, "votes")),
                false => (ReasonSource::Rescue, coded!(REASONS, "rescue")),
            };
            // A host that has the vote because it is on anyway gets no further guests for it.
            let brings = long && self.is_usual(host);
            let guests = if brings { GuestScope::All } else { GuestScope::None };
            Reason { guests, ..Reason::new(source, said, since) }
        })
    }
}

pub(crate) fn quorum_hosts(facts: &Facts<'_>) -> QuorumHosts {
    let mut quorum_hosts = QuorumHosts::default();
    let ledger = facts.ledger;
    // Until the votes are known, the gate keeps all hosts on. Without any host, the votes present
    // are those of the QDevice.
    let Some(count) = ledger.vote_count(&BTreeSet::new(), false) else { return quorum_hosts };
    let votes_of = |host: &HostName| votes_of(facts, host);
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
    let unnamed = members.iter().filter(|host| facts.policy.host(host).is_none());
    let needed = needed.saturating_sub(unnamed.map(votes_of).sum());
    let mut hosts = by_cost(facts);
    hosts.retain(|host| able(facts, host));
    if hosts.iter().map(|host| votes_of(host)).sum::<u32>() < needed {
        quorum_hosts.in_vain = facts.seen.quorate == Some(false);
        // Hosts that are on stay on: none of them can be spared.
        quorum_hosts.hosts =
            hosts.into_iter().filter(|it| facts.seen.is_member(it)).cloned().collect();
        quorum_hosts.usual = quorum_hosts.hosts.clone();
        return quorum_hosts;
    }
    let (fixed, others): (Vec<&HostName>, Vec<&HostName>) =
        hosts.iter().partition(|host| is_fixed(facts, host));
    let fixed = fixed.into_iter().filter(|host| counts(facts, host));
    quorum_hosts.open_votes = needed.saturating_sub(fixed.map(votes_of).sum());
    quorum_hosts.candidates = others.into_iter().cloned().collect();
    quorum_hosts.usual = first(facts, &hosts, needed).into_iter().cloned().collect();
    hosts.sort_by_cached_key(|host| rank(facts, host));
    for host in first(facts, &hosts, needed) {
        match facts.policy.quorum().rescue {
            Rescue::Tell if !ledger.host(host).member => {
                quorum_hosts.reported_only.insert(host.clone())
            }
            Rescue::Tell | Rescue::Wake => quorum_hosts.hosts.insert(host.clone()),
        };
    }
    quorum_hosts
}

/// The host to wake so that `host` may go off, if the other hosts that are on lack its votes.
pub fn stand_in(facts: &Facts<'_>, host: &HostName) -> Option<HostName> {
    let QuorumHosts { candidates, open_votes, .. } = quorum_hosts(facts);
    let others = || candidates.iter().filter(|other| *other != host);
    let on = others().filter(|other| facts.seen.is_member(other));
    let there: u32 = on.map(|other| votes_of(facts, other)).sum();
    let needed = candidates.contains(host) && facts.seen.is_member(host) && there < open_votes;
    let helps = |other: &&HostName| {
        !facts.seen.is_member(other) && there + votes_of(facts, other) >= open_votes
    };
    others().find(helps).filter(|_| needed).cloned()
}

/// The votes of `host` in corosync.conf.
pub fn votes_of(facts: &Facts<'_>, host: &HostName) -> u32 {
    facts.ledger.votes.as_ref().and_then(|(_, votes)| votes.get(host)).copied().unwrap_or(0)
}

/// Whether a person has sent `host` off with `spot down`.
pub fn sent_off(facts: &Facts<'_>, host: &HostName) -> bool {
    paused(facts, host).is_some_and(|paused| paused.asked())
}

/// The hosts of the policy that have votes: the fixed voters first, then the cheapest.
fn by_cost<'a>(facts: &Facts<'a>) -> Vec<&'a HostName> {
    let voting = facts.policy.hosts().keys().filter(|host| votes_of(facts, host) > 0);
    let (mut hosts, mut others): (Vec<&HostName>, Vec<&HostName>) =
        voting.partition(|host| is_fixed(facts, host));
    let costs = costs(facts, &others);
    hosts.sort_by_key(|host| facts.tier(host));
    others.sort_by_key(|host| (costs[*host], facts.tier(host)));
    hosts.extend(others);
    hosts
}

fn is_fixed(facts: &Facts<'_>, host: &HostName) -> bool {
    facts.is_always_on(host) || facts.policy.quorum().voters.contains(host)
}

fn rank(facts: &Facts<'_>, host: &HostName) -> Rank {
    let member = facts.ledger.host(host).member;
    if is_fixed(facts, host) {
        Rank::Fixed
    } else if member && facts.ledger.stopping().contains(host) {
        Rank::Off
    } else if sent_off(facts, host) {
        if member { Rank::SentOff } else { Rank::Off }
    } else if facts.ledger.voters.hosts.contains(host) {
        Rank::Chosen
    } else if member {
        Rank::On
    } else {
        Rank::Off
    }
}

/// The first of `hosts` that have the `needed` votes together, and all that `quorum.voters` names.
fn first<'h>(facts: &Facts<'_>, hosts: &[&'h HostName], needed: u32) -> Vec<&'h HostName> {
    let (mut taken, mut reached) = (Vec::new(), 0);
    for &host in hosts {
        if reached < needed || facts.policy.quorum().voters.contains(host) {
            reached += if counts(facts, host) { votes_of(facts, host) } else { 0 };
            taken.push(host);
        }
    }
    taken
}

/// Whether the votes of a voter can be expected. A lost host may have no power, one that does not
/// wake is no help, and one that is shutting down is about to be missing. Each is still wanted, but
/// the next host is woken too.
fn counts(facts: &Facts<'_>, host: &HostName) -> bool {
    let record = facts.ledger.host(host);
    if record.member {
        let up_since = record.booted.or(record.since);
        return facts.is_always_on(host)
            || !shutting_down(&facts.seen.tasks, host, up_since, facts.now);
    }
    let gone = record.off.is_some_and(|off| off.by == LeaveCause::Vanished);
    !gone && record.failure(AttemptKind::Wake).is_none()
}

/// Whether its votes can be relied on: it is on and stays on, or may be woken for them.
fn able(facts: &Facts<'_>, host: &HostName) -> bool {
    let record = facts.ledger.host(host);
    let aside = record.drained().is_some() || facts.seen.in_maintenance.contains(host);
    if record.member {
        return !aside;
    }
    let settings = facts.policy.host(host);
    let has_url = settings.is_some_and(|settings| settings.can_wake());
    // The host may be open for repair.
    let manually = facts.shut_down_manually(host).is_some() && paused(facts, host).is_some();
    // Whether a QDevice votes is read after the first look.
    let unread = facts.ledger.device.is_none() && facts.seen.quorate != Some(false);
    !aside && record.mark.is_none() && has_url && !manually && !unread
}
