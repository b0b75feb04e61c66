//! Reasons: why each host is on. A host is on while there is a reason for it, and off when there is
//! none.
//!
//! [`reason`] defines a reason, and `desired` the result for one host. Every other module is one
//! source of reasons. Most are listed in `SOURCES`; `votes`, `idle` and `notice` are added after them.
//! The plan adds those of `storage`, and those that depend on where guests fit.
//!
//! All reasons add up, and none overrides another. If the last reason of a host ends earlier than
//! announced, the host stays on for another half hour, which is reported.

pub(crate) mod booking;
pub(crate) mod ceph;
pub(crate) mod desired;
pub mod idle;
pub(crate) mod lease;
mod notice;
pub mod reason;
pub mod schedule;
pub mod signal;
pub mod storage;
pub mod upkeep;
pub mod votes;

use std::collections::{BTreeMap, BTreeSet};

pub use desired::{AnnouncedEnd, DesiredState, ReasonText, end_now};
pub use reason::{CarriedGuests, GuestScope, Reason, ReasonSource, Urgency};
use spot_messages::coded;
use spot_model::HostName;
pub use votes::QuorumHosts;

use crate::facts::{Facts, Guest, leases};
use crate::ledger::NOTICE_BEFORE_SLEEP;

type Reasons = fn(&Facts<'_>, &HostName) -> Vec<Reason>;

/// The sources, in the order in which their reasons are shown.
const SOURCES: &[Reasons] = &[
    always_on,
    schedule::reasons,
    signal::reasons,
    lease::reasons,
    booking::reasons,
    upkeep::reasons,
    ceph::reasons,
];

/// The desired state of every host in the policy or in the cluster, the announced end of each
/// host's reasons, and the hosts that are on for the quorum. `before` has the announced ends of the
/// last turn.
pub fn desires(
    facts: &Facts<'_>,
    before: &BTreeMap<HostName, AnnouncedEnd>,
) -> (BTreeMap<HostName, DesiredState>, BTreeMap<HostName, AnnouncedEnd>, QuorumHosts) {
    let quorum_hosts = votes::quorum_hosts(facts);
    let hosts: BTreeSet<&HostName> =
        facts.policy.hosts().keys().chain(facts.seen.hosts.keys()).collect();

    let mut desired = BTreeMap::new();
    let mut ends = BTreeMap::new();
    for host in hosts {
        let mut state = DesiredState {
            leases: leases::active_with_ends(facts, host),
            ..DesiredState::without_reasons(facts, host)
        };

        if facts.policy.host(host).is_some() && !state.off_for_test_wake {
            state.reasons = SOURCES.iter().flat_map(|source| source(facts, host)).collect();
            state.reasons.extend(quorum_hosts.reason(facts, host));
            state.reasons.extend(idle::reason(facts, host));

            let last_announced = last_announced_end(facts, host, before.get(host).copied());
            let end = if quorum_hosts.keeps_on(host) && !quorum_hosts.is_usual(host) {
                notice::end_of_stand_in(facts, host, &state, last_announced)
            } else {
                notice::announce_end(facts, host, &mut state, last_announced)
            };
            let had_vote =
                (end.had_vote || quorum_hosts.keeps_on(host)) && facts.ledger.host(host).member;
            ends.insert(host.clone(), AnnouncedEnd { had_vote, ..end });
        }

        desired.insert(host.clone(), state);
    }

    (desired, ends, quorum_hosts)
}

/// The power-off time that was last announced for a host. If its sleep has been put off for a guest
/// in use, the time at which that sleep was due counts as announced, so that no half hour of notice
/// follows the use.
fn last_announced_end(
    facts: &Facts<'_>,
    host: &HostName,
    before: Option<AnnouncedEnd>,
) -> Option<AnnouncedEnd> {
    let Some(postponed) = facts.ledger.uses.postponed.get(host) else {
        return before.map(|end| restart_notice_after_manual_stop(facts, host, end));
    };

    let before = before.unwrap_or_default();
    Some(AnnouncedEnd { at: before.at.or(Some(postponed.due)), ..before })
}

/// A guest that may not be stopped can keep its host on long past the announced `end`. When a person
/// stops it, perhaps only to give it more memory, the half hour of notice begins.
fn restart_notice_after_manual_stop(
    facts: &Facts<'_>,
    host: &HostName,
    end: AnnouncedEnd,
) -> AnnouncedEnd {
    let Some(due) = end.notice.map(|since| since + NOTICE_BEFORE_SLEEP).or(end.at) else {
        return end;
    };
    if facts.now < due || facts.ledger.host(host).drained().is_some() {
        return end;
    }

    let could_keep_host_on = |guest: &Guest<'_>| {
        !guest.may_sleep_with_host() && !guest.has_schedule() && !guest.preemptible()
    };
    let stops = facts
        .guests_on(host)
        .filter(|guest| could_keep_host_on(guest) && guest.record.stop_request.is_none())
        .filter_map(|guest| guest.record.manual_stop_since(due));
    match stops.max() {
        Some(stopped) if stopped > due => AnnouncedEnd { at: None, notice: Some(stopped), ..end },
        Some(_) | None => end,
    }
}

fn always_on(facts: &Facts<'_>, host: &HostName) -> Vec<Reason> {
    if !facts.is_always_on(host) {
        return Vec::new();
    }

    let since = facts.ledger.host(host).came_up.unwrap_or(facts.now);
    let reason = Reason::new(ReasonSource::AlwaysOn, coded!(REASONS, "always_on"), since);
    vec![Reason { guests: GuestScope::All, ..reason }]
}
