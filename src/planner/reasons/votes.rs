//! Votes: hosts with enough votes are always on, and another one stands in for a voter that is
//! missing.
//!
//! `plan/placement/pool/voters.rs` chooses the voters and journals its choice. This file follows
//! that choice, and where it lacks votes takes further hosts by their `Preference`. So it works with
//! little data: after a restart, and without quorum. A voter stays on because
//! `QuorumHosts::reason` gives it a reason to.
//!
//! **Does not know:** guests and runtime evidence. These are the votes in corosync.conf; the gate
//! decides by the votes that count at that moment.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::coded;
use spot_model::HostName;
use spot_policy::Rescue;

use super::reason::wake_blocks::is_frozen_or_drained_against;
use super::reason::{GuestScope, Reason, ReasonSource};
use crate::facts::hosts::cost::costs;
use crate::facts::hosts::spare;
use crate::facts::priority::order::Wish;
use crate::facts::priority::pause::{kept_off, pause_against, pauses};
use crate::facts::{Facts, leases};
use crate::ledger::{AttemptKind, CountQDevice, LeaveCause, SHORT_STAY};

/// Hosts that come up together reach quorum within this time.
pub(crate) const QUORUM_FORMS_WITHIN: Duration = Duration::from_secs(120);

/// The hosts that are on for the cluster's quorum.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct QuorumHosts {
    /// The present voters, including those that are always on and those that must be woken.
    hosts: BTreeSet<HostName>,
    /// The cheapest hosts that have the votes: the voters while no other host is on anyway.
    usual: BTreeSet<HostName>,
    /// The hosts that the voters are chosen from, the cheapest first.
    pub candidates: Vec<HostName>,
    /// The votes that the chosen ones must have together: what the quorum needs beyond those of
    /// the fixed voters.
    pub open_votes: u32,
    /// The spare votes among them that are kept for HA by default.
    default_spare: u32,
    /// The hosts that are no candidates, because such spare votes do not keep them on.
    pub excused: BTreeSet<HostName>,
    /// Hosts whose votes would help, but with `rescue: tell` they are only reported.
    pub reported_only: BTreeSet<HostName>,
    /// No host that can be woken would restore quorum.
    pub in_vain: bool,
}

/// The order in which hosts are selected for their votes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Preference {
    /// It is always on, or `quorum.voters` names it.
    Fixed,
    /// The journal names it as a voter.
    Chosen,
    /// It is on, but not for its vote.
    On,
    /// Its schedule is paused by `spot down`, but it has been started since then.
    StartedInPause,
    /// It is on, and a person wants it off. It keeps the vote rather than have another host woken.
    SentOff,
    /// It is off, or its power-off has been requested.
    Off,
}

impl QuorumHosts {
    /// Whether it is on for its votes now.
    pub fn keeps_on(&self, host: &HostName) -> bool {
        self.hosts.contains(host)
    }

    /// Whether `host` is among the cheapest hosts that have enough votes for the quorum together.
    pub fn is_usual(&self, host: &HostName) -> bool {
        self.usual.contains(host)
    }

    /// The reason of a host that is on for its vote, or is to be woken to replace another voter.
    pub(super) fn reason(&self, facts: &Facts<'_>, host: &HostName) -> Option<Reason> {
        if !self.keeps_on(host) {
            self.reason_of_called_host(facts, host)
        } else if facts.is_always_on(host) {
            None
        } else {
            Some(self.reason_of_voter(facts, host))
        }
    }

    fn reason_of_called_host(&self, facts: &Facts<'_>, host: &HostName) -> Option<Reason> {
        let since = facts.ledger.voters.called.get(host)?;
        let may_come = self.candidates.contains(host) && !kept_off(facts, host);
        may_come
            .then(|| Reason::new(ReasonSource::NextVoter, coded!(REASONS, "next_voter"), *since))
    }

    fn reason_of_voter(&self, facts: &Facts<'_>, host: &HostName) -> Reason {
        let since = needed_since(facts, host);
        let is_member = facts.ledger.host(host).member;
        let sentence = if self.default_spare > 0 && facts.seen.quorate == Some(true) {
            let (code, for_quorum) = coded!(REASONS, "votes");
            (code, format!("{for_quorum}, with a vote to spare for HA"))
        } else if is_member {
            coded!(REASONS, "votes")
        } else {
            coded!(REASONS, "rescue")
        };
        if !is_member {
            return Reason::new(ReasonSource::Rescue, sentence, since);
        }

        // Guests move only to a usual voter, not to a host that has the vote because it is on
        // anyway. They also wait until the voter's boot is explained: after a power cut it may
        // merely be the first host that is back.
        let is_explained = facts.ledger.host(host).off.is_none();
        let gets_guests =
            self.is_usual(host) && is_explained && is_lasting_voter(facts, host, since);
        let guests = if gets_guests { GuestScope::All } else { GuestScope::None };
        Reason { guests, ..Reason::new(ReasonSource::Votes, sentence, since) }
    }
}

/// Since when the vote of `host` is needed: since it came up, since the last cheaper host went off
/// or was drained, or since the QDevice failed.
fn needed_since(facts: &Facts<'_>, host: &HostName) -> Timestamp {
    let cheaper = by_cost(facts).into_iter().take_while(|other| *other != host);
    let departures = cheaper.filter_map(|other| {
        let record = facts.ledger.host(other);
        record.off.map(|off| off.at).max(record.drained().map(|drain| drain.since))
    });

    let last_loss = departures.max().max(facts.ledger.device_failed);
    facts.ledger.host(host).came_up.max(last_loss).unwrap_or(facts.now)
}

/// Whether a voter will probably stay one, so that guests may move to it: it was woken to replace
/// another voter, or has been needed for longer than a short stay.
fn is_lasting_voter(facts: &Facts<'_>, host: &HostName, needed_since: Timestamp) -> bool {
    let joined = facts.ledger.host(host).since;
    let was_called = joined.is_some_and(|at| facts.ledger.voters.starts_since(host, at) > 0);
    // Until it is known whether a QDevice votes, no guest moves for a vote.
    facts.ledger.device.is_some() && (was_called || facts.now > needed_since + SHORT_STAY)
}

/// The first available hosts by their `Preference` that have the needed votes together.
pub(crate) fn quorum_hosts(facts: &Facts<'_>) -> QuorumHosts {
    // Until the votes are known, the gate keeps all hosts on.
    let Some(needed) = needed_votes(facts) else { return QuorumHosts::default() };
    let mut available = by_cost(facts);
    available.retain(|host| is_available(facts, host));
    if total_votes(facts, available.iter().copied()) < needed {
        // Hosts that are on stay on: none of them can be spared.
        let hosts: BTreeSet<HostName> =
            available.into_iter().filter(|host| facts.seen.is_member(host)).cloned().collect();
        let in_vain = facts.seen.quorate == Some(false) && !others_may_be_booting(facts);
        return QuorumHosts { usual: hosts.clone(), hosts, in_vain, ..QuorumHosts::default() };
    }

    let (default_spare, excused) = spare_and_excused(facts, &available, needed);
    available.retain(|host| !excused.contains(*host));
    let needed = needed + default_spare;

    let (fixed, candidates): (Vec<&HostName>, Vec<&HostName>) =
        available.iter().partition(|host| is_fixed(facts, host));
    let reliable = fixed.into_iter().filter(|host| vote_is_expected(facts, host));
    let open_votes = needed.saturating_sub(total_votes(facts, reliable));

    let usual = select_until_quorate(facts, &available, needed);
    available.sort_by_cached_key(|host| preference(facts, host));
    let may_wake = facts.policy.quorum().rescue == Rescue::Wake;
    let (hosts, reported_only) = select_until_quorate(facts, &available, needed)
        .into_iter()
        .partition(|host| may_wake || facts.ledger.host(host).member);

    let candidates = candidates.into_iter().cloned().collect();
    QuorumHosts {
        hosts,
        usual,
        candidates,
        open_votes,
        default_spare,
        excused,
        reported_only,
        in_vain: false,
    }
}

/// The spare votes to keep for HA by default, and the `available` hosts that may go off in spite of
/// them. While the quorum itself needs such a host, no vote is kept to spare.
fn spare_and_excused(
    facts: &Facts<'_>,
    available: &[&HostName],
    needed: u32,
) -> (u32, BTreeSet<HostName>) {
    let spare = spare::by_default(facts);
    if spare == 0 {
        return (0, BTreeSet::new());
    }

    let (excused, mut others): (Vec<&HostName>, Vec<&HostName>) = available
        .iter()
        .partition(|host| !is_fixed(facts, host) && spare::is_ordered_off(facts, host));
    others.retain(|host| {
        facts.ledger.host(host).member
            && vote_is_expected(facts, host)
            && !facts.ledger.is_powering_off(host)
    });
    if !excused.is_empty() && total_votes(facts, others) < needed {
        return (0, BTreeSet::new());
    }
    (spare, excused.into_iter().cloned().collect())
}

/// Whether a host has just come up for an unknown cause. After an outage, the others follow it.
fn others_may_be_booting(facts: &Facts<'_>) -> bool {
    facts.ledger.hosts.values().any(|record| {
        let is_new = record.since.is_some_and(|joined| facts.now < joined + QUORUM_FORMS_WITHIN);
        record.member && record.off.is_some() && is_new
    })
}

/// The hosts with votes that remain when as many sleep as the policy allows, and none has failed.
pub(crate) fn voters_when_others_sleep(facts: &Facts<'_>) -> BTreeSet<HostName> {
    let mut sleepers = by_cost(facts);
    sleepers.retain(|host| !is_fixed(facts, host));
    let mut on: BTreeSet<HostName> = facts
        .ledger
        .votes
        .iter()
        .flat_map(|(_, votes)| votes.keys())
        .filter(|host| !sleepers.contains(host))
        .cloned()
        .collect();

    let spare = spare::named(facts) + spare::by_default(facts);
    for host in sleepers {
        let count = facts.ledger.vote_count(&on, CountQDevice::Always);
        if count.is_some_and(|count| count.present < count.needed.saturating_add(spare)) {
            on.insert(host.clone());
        }
    }
    on
}

/// The votes that the hosts of the policy must have together, without those for HA by default.
fn needed_votes(facts: &Facts<'_>) -> Option<u32> {
    // Without any host, the votes present are those of the QDevice.
    let count = facts.ledger.vote_count(&BTreeSet::new(), CountQDevice::IfVoting)?;
    let members = facts.seen.members();
    let needed = if corosync_waits_for_all(facts, &members, count.expected) {
        count.expected
    } else {
        count.needed.saturating_add(spare::named(facts)).saturating_sub(count.present)
    };

    // Hosts that are not in the policy stay as they are.
    let unmanaged = members.iter().filter(|host| facts.policy.host(host).is_none());
    Some(needed.saturating_sub(total_votes(facts, unmanaged)))
}

/// There are enough votes but no quorum: corosync waits until it has seen every host.
fn corosync_waits_for_all(facts: &Facts<'_>, members: &BTreeSet<HostName>, expected: u32) -> bool {
    facts.seen.quorate == Some(false)
        && total_votes(facts, members) > expected / 2
        && members
            .iter()
            .map(|host| facts.ledger.host(host).since)
            .all(|at| at.is_some_and(|at| facts.now > at + QUORUM_FORMS_WITHIN))
}

/// The host to wake so that `host` may go off, if the other hosts that are on lack its votes.
pub fn stand_in(facts: &Facts<'_>, host: &HostName) -> Option<HostName> {
    let QuorumHosts { candidates, open_votes, default_spare, .. } = quorum_hosts(facts);
    let open_votes = open_votes.saturating_sub(default_spare);
    let (on, off): (Vec<&HostName>, Vec<&HostName>) =
        candidates.iter().partition(|other| facts.seen.is_member(other));
    let remaining = total_votes(facts, on.iter().copied().filter(|other| *other != host));
    if !on.contains(&host) || remaining >= open_votes {
        return None;
    }

    off.into_iter().find(|other| remaining + votes_of(facts, other) >= open_votes).cloned()
}

fn total_votes<'h>(facts: &Facts<'_>, hosts: impl IntoIterator<Item = &'h HostName>) -> u32 {
    hosts.into_iter().map(|host| votes_of(facts, host)).sum()
}

/// The votes of `host` in corosync.conf.
pub fn votes_of(facts: &Facts<'_>, host: &HostName) -> u32 {
    facts.ledger.votes.as_ref().and_then(|(_, votes)| votes.get(host)).copied().unwrap_or(0)
}

/// Whether a person has sent `host` off with `spot down` or a booking, and no lease keeps it on.
pub fn sent_off(facts: &Facts<'_>, host: &HostName) -> bool {
    pauses(facts, host).iter().any(|pause| pause.is_instruction())
        && leases::unsuspended(facts, host).next().is_none()
}

/// The hosts of the policy that have votes: the fixed voters first, then the cheapest.
fn by_cost<'a>(facts: &Facts<'a>) -> Vec<&'a HostName> {
    let (mut fixed, mut others): (Vec<&HostName>, Vec<&HostName>) = facts
        .policy
        .hosts()
        .keys()
        .filter(|host| votes_of(facts, host) > 0)
        .partition(|host| is_fixed(facts, host));

    let costs = costs(facts, &others);
    fixed.sort_by_key(|host| facts.tier(host));
    others.sort_by_key(|host| (costs[*host], facts.tier(host)));
    [fixed, others].concat()
}

fn is_fixed(facts: &Facts<'_>, host: &HostName) -> bool {
    facts.is_always_on(host) || facts.policy.quorum().voters.contains(host)
}

fn preference(facts: &Facts<'_>, host: &HostName) -> Preference {
    let record = facts.ledger.host(host);
    let member = record.member;
    if is_fixed(facts, host) {
        Preference::Fixed
    } else if member && facts.ledger.is_powering_off(host) {
        Preference::Off
    } else if sent_off(facts, host) {
        if !member {
            Preference::Off
        } else if pauses(facts, host).iter().all(|pause| record.came_up > Some(pause.since)) {
            Preference::StartedInPause
        } else {
            Preference::SentOff
        }
    } else if !member && pause_against(facts, host, Wish::ROUTINE).is_some() {
        Preference::Off
    } else if facts.ledger.voters.hosts.contains(host) {
        Preference::Chosen
    } else if member {
        Preference::On
    } else {
        Preference::Off
    }
}

/// The first of `hosts` that have the `needed` votes together, and all that `quorum.voters` names.
fn select_until_quorate(facts: &Facts<'_>, hosts: &[&HostName], needed: u32) -> BTreeSet<HostName> {
    let mut selected = BTreeSet::new();
    let mut reached = 0;
    for &host in hosts {
        if reached < needed || facts.policy.quorum().voters.contains(host) {
            if vote_is_expected(facts, host) {
                reached += votes_of(facts, host);
            }
            selected.insert(host.clone());
        }
    }
    selected
}

/// Whether the votes of a voter can be expected. A lost host may have no power, one that does not
/// wake is no help, and one that is tested or shutting down is about to be missing. Each is still
/// wanted, but the next host is woken too.
fn vote_is_expected(facts: &Facts<'_>, host: &HostName) -> bool {
    let record = facts.ledger.host(host);
    if facts.ledger.test_wakes.contains_key(host) {
        return false;
    }
    if record.member {
        return facts.is_always_on(host)
            || !facts.ledger.shows_shutdown(host, &facts.seen.tasks, facts.now);
    }

    let is_lost = record.off.is_some_and(|off| off.by == LeaveCause::Vanished);
    !is_lost && record.failure(AttemptKind::Wake).is_none()
}

/// Whether a host can be a voter at all: it is neither drained nor in maintenance, and it is on or
/// may be woken for its votes.
fn is_available(facts: &Facts<'_>, host: &HostName) -> bool {
    let record = facts.ledger.host(host);
    let is_set_aside = record.drained().is_some() || facts.seen.in_maintenance.contains(host);
    !is_set_aside && (record.member || may_be_woken_for_votes(facts, host))
}

fn may_be_woken_for_votes(facts: &Facts<'_>, host: &HostName) -> bool {
    let can_wake = facts.policy.host(host).is_some_and(|settings| settings.can_wake());
    let is_left_off = is_frozen_or_drained_against(facts, host, Wish::QUORUM)
        || pause_against(facts, host, Wish::QUORUM).is_some();
    // Whether a QDevice votes is read after the first observation.
    let need_is_known = facts.ledger.device.is_some() || facts.seen.quorate == Some(false);
    can_wake && !is_left_off && need_is_known
}
