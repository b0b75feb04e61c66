//! Checks ahead of a power-off: before its host is drained, before one of its guests is stopped,
//! before a program that may reboot it, and for displays of which hosts may be off together.
//!
//! These checks use the clauses that judge a real power-off, so nothing is promised here that the
//! gate would refuse for the same reason. Nothing here clears a request.

use std::collections::BTreeSet;

use spot_model::operation::Operation;
use spot_model::quorum::VoteTally;
use spot_model::request::{Move, Request};
use spot_model::{HostName, Observation, Question};

use super::{
    Bounds, Clause, ClauseInput, ClauseStage, Cleared, Objection, Refusal, Topic, clauses, judge,
};

/// The objection to a request of a drain: the power-off that the drain is for would be refused.
///
/// Judged by everything that does not depend on the host's guests. The members' evidence is part of
/// that before the first guest is touched, and again before each batch of guests that is stopped:
/// the outage would be pointless if the host then stayed on. A drain that has begun goes on moving
/// its guests. `None` means only that this check has no objection; the request's own clauses must
/// pass too.
pub(super) fn against_its_power_off(
    input: &ClauseInput<'_>,
    stage: ClauseStage,
) -> Option<Objection> {
    let Move::Drain(host) = input.purpose else { return None };
    let begun = input
        .under_way
        .iter()
        .any(|operation| operation.open() && operation.purpose == *input.purpose);

    // A host that a person drains stays on afterwards, so there is no power-off to check.
    if input.bounds.drained.contains(host) {
        return None;
    }
    // Once a drain has begun, only the requests that stop a guest are checked again.
    if begun && !input.request.stops_guest() {
        return None;
    }

    let applies = |clause: &Clause| {
        // Once a drain has begun, its own migrations are among the running tasks.
        let checks_tasks = !begun && clause.topic == Topic::Tasks;
        clause.stage == stage && (is_independent_of_guests(clause) || checks_tasks)
    };
    let purpose = Move::PowerOff(host.clone());
    let request = Request::PowerOff { host: host.clone() };
    judge(&applies, &ClauseInput { purpose: &purpose, request: &request, ..*input })
}

/// The objection to a reboot of `host` by its owner's program, and what must be read to lift it.
///
/// The host may not come back, so a reboot is judged like a power-off. Only the clauses that say
/// whether `spot` itself may switch this host are left out.
pub fn against_reboot(
    host: &HostName,
    under_way: &[&Operation],
    seen: &Observation,
    bounds: &Bounds,
) -> Option<(Refusal, BTreeSet<Question>)> {
    let applies = |clause: &Clause| !["rehearsal", "never_low", "may_rest"].contains(&clause.name);
    let purpose = Move::PowerOff(host.clone());
    let request = Request::PowerOff { host: host.clone() };
    let input =
        ClauseInput { purpose: &purpose, request: &request, under_way, cleared: &[], seen, bounds };

    judge(&applies, &input).map(|objection| (objection.refusal, objection.questions))
}

/// The result of the vote clauses for powering several hosts off together.
#[derive(Clone, Debug, PartialEq)]
pub struct QuorumVerdict {
    /// The votes that would remain; `None` if they cannot be counted.
    pub tally: Option<VoteTally>,
    /// The first objection, which may be the votes themselves.
    pub against: Option<Refusal>,
}

/// Whether the cluster would keep its quorum without `hosts`, judged by the same clauses as a
/// power-off. It is for information: it clears nothing and checks no other condition. `None` if
/// `hosts` is empty.
pub fn quorum_verdict(
    hosts: &BTreeSet<HostName>,
    under_way: &[&Operation],
    seen: &Observation,
    bounds: &Bounds,
) -> Option<QuorumVerdict> {
    off_together(hosts, under_way, seen, bounds, |input| QuorumVerdict {
        tally: clauses::what_would_stay(input, clauses::counted(seen).as_ref()),
        against: judge(&about_votes, input).map(|objection| objection.refusal),
    })
}

fn is_independent_of_guests(clause: &Clause) -> bool {
    match clause.topic {
        Topic::Counting | Topic::Staying | Topic::Host => true,
        Topic::Tasks | Topic::Transient => false,
    }
}

fn about_votes(clause: &Clause) -> bool {
    match clause.topic {
        Topic::Counting | Topic::Staying => true,
        Topic::Host | Topic::Tasks | Topic::Transient => false,
    }
}

fn about_counting(clause: &Clause) -> bool {
    clause.topic == Topic::Counting
}

/// The objection to every [`quorum_verdict`], whichever hosts leave: the clauses about counting,
/// without the votes.
pub fn against_all(
    any_host: &HostName,
    under_way: &[&Operation],
    seen: &Observation,
    bounds: &Bounds,
) -> Option<Refusal> {
    let alone = BTreeSet::from([any_host.clone()]);
    off_together(&alone, under_way, seen, bounds, |input| {
        judge(&about_counting, input).map(|objection| objection.refusal)
    })
    .flatten()
}

/// A function that gives only the tally of a [`quorum_verdict`], cheap enough for thousands of
/// sets because the members' evidence is gathered once. The tally alone decides only if
/// [`against_all`] found nothing.
pub fn remaining_votes<'a>(
    under_way: &'a [&'a Operation],
    seen: &'a Observation,
    bounds: &'a Bounds,
) -> impl Fn(&BTreeSet<HostName>) -> Option<VoteTally> + 'a {
    let counted = clauses::counted(seen);
    move |hosts| {
        off_together(hosts, under_way, seen, bounds, |input| {
            clauses::what_would_stay(input, counted.as_ref())
        })
        .flatten()
    }
}

/// Calls `evaluate` for a power-off of the first host, as if those of the others had just been
/// cleared. `None` if `hosts` is empty.
fn off_together<R>(
    hosts: &BTreeSet<HostName>,
    under_way: &[&Operation],
    seen: &Observation,
    bounds: &Bounds,
    evaluate: impl FnOnce(&ClauseInput<'_>) -> R,
) -> Option<R> {
    let mut hosts = hosts.iter().cloned();
    let host = hosts.next()?;
    let purpose = Move::PowerOff(host.clone());
    let request = Request::PowerOff { host };

    let cleared: Vec<Cleared> = hosts
        .map(|host| Cleared {
            purpose: Move::PowerOff(host.clone()),
            request: Request::PowerOff { host },
            quorum: None,
            observed_at: seen.at,
        })
        .collect();

    let input = ClauseInput {
        purpose: &purpose,
        request: &request,
        under_way,
        cleared: &cleared,
        seen,
        bounds,
    };
    Some(evaluate(&input))
}
