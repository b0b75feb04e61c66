//! Chooses the voters for one interval of the outlook after another.

use std::ops::Range;

use jiff::Timestamp;
use spot_model::HostName;
use spot_policy::Policy;

use super::candidate::{CandidateState, VoterPriority};
use super::wake_limits::WakeLimits;
use super::{Course, FutureVoter, Outlook};
use crate::plan::placement::pool::stay::ExpectedStay;
use crate::plan::placement::pool::voters::cost::{ReadyHost, Role};
use crate::plan::timeline::own_hours::{OwnHours, OwnReason};

/// An outlook ends after this many edges of windows and leases.
const EDGES_AT_MOST: usize = 3_000;

/// The time between two edges of windows, leases or pauses, in which the voters stay the same.
#[derive(Default)]
pub(super) struct Interval<'a> {
    from: Timestamp,
    until: Option<Timestamp>,
    /// The candidates that are on, for whatever reason.
    on: Vec<&'a HostName>,
    /// The candidates that have the vote, also those that are on anyway.
    pub voters: Vec<&'a HostName>,
    /// The hosts that are on without a window or a lease.
    pub on_for_vote: Vec<&'a HostName>,
    /// The hosts that were relieved when the outlook was made, and have not gone off since.
    relieved: Vec<&'a HostName>,
    /// The limits of each candidate at the end of this interval.
    limits: Vec<WakeLimits>,
}

impl Interval<'_> {
    /// A voter that is relieved for an unknown time may need one more start, to take the vote back
    /// before the next turn.
    fn count_possible_returns(&mut self, states: &[CandidateState<'_>]) {
        let votes = |state: &CandidateState<'_>| self.voters.contains(&state.host);
        if !states.iter().any(|state| votes(state) && state.may_begin_uncertain_turn()) {
            return;
        }

        for (state, limits) in states.iter().zip(&mut self.limits) {
            if state.was_voter && !votes(state) && state.hours.assumption.is_hindered {
                limits.count_start(state.policy, state.at);
            }
        }
    }
}

/// A candidate in one interval, with the facts by which `vote_cost` decides.
struct DescribedCandidate<'v, 's> {
    voter: &'v FutureVoter,
    state: &'s CandidateState<'s>,
    ready: ReadyHost,
}

/// A candidate that may get the vote in an interval.
struct RankedCandidate<'a> {
    voter: &'a FutureVoter,
    priority: VoterPriority,
    stay: ExpectedStay,
    was_on: bool,
    was_voter: bool,
    is_in_own_stay: bool,
}

impl RankedCandidate<'_> {
    /// Whether it has the vote and was sent off, but cannot go.
    fn is_stuck_after_being_sent_off(&self) -> bool {
        self.was_voter
            && self.priority == VoterPriority::SentOff
            && self.stay == ExpectedStay::Indefinitely
    }

    /// Whether it would have the vote during a window or a lease of its own.
    fn votes_during_own_stay(&self) -> bool {
        let has_end = self.is_in_own_stay && self.stay != ExpectedStay::Indefinitely;
        matches!(self.priority, VoterPriority::Free(_)) && has_end
    }
}

impl Outlook {
    /// The intervals that touch these `times`, beginning with the present voters.
    pub(super) fn intervals(
        &self,
        policy: &Policy,
        reasons: &[Vec<OwnReason<'_>>],
        times: &Range<Timestamp>,
        course: Course,
    ) -> Vec<Interval<'_>> {
        let hours: Vec<_> = self
            .candidates
            .iter()
            .zip(reasons)
            .map(|(FutureVoter { host, .. }, reasons)| {
                OwnHours::new(&self.hosts[host], reasons, self.assumption(course, host))
            })
            .collect();

        let present = Interval {
            voters: self.present_voters().collect(),
            on_for_vote: self.present_voters().collect(),
            limits: self
                .candidates
                .iter()
                .map(|voter| self.present_limits(voter, course))
                .collect(),
            on: self
                .hosts
                .iter()
                .filter(|(_, outlook)| outlook.is_on)
                .map(|(host, _)| host)
                .collect(),
            relieved: self
                .candidates
                .iter()
                .filter(|voter| voter.is_relieved)
                .map(|voter| &voter.host)
                .collect(),
            ..Interval::default()
        };

        let first = self.interval(policy, times.start, &hours, &present);
        std::iter::successors(Some(first), |last| {
            let at = last.until.filter(|at| *at <= times.end)?;
            Some(self.interval(policy, at, &hours, last))
        })
        .take(EDGES_AT_MOST)
        .collect()
    }

    /// The limits of `voter` now, with the time for which `min_on` and hooks still keep it on.
    fn present_limits(&self, voter: &FutureVoter, course: Course) -> WakeLimits {
        let outlook = &self.hosts[&voter.host];
        let mut limits = voter.limits;
        if !outlook.is_on {
            return limits;
        }

        if let Some(end) = outlook.end_of_min_on {
            limits.stay_on_until(end);
        }

        let overrun = outlook.overrun_if(self.assumption(course, &voter.host).ending);
        if !overrun.is_zero() {
            limits.stay_on_until(self.now.checked_add(overrun).unwrap_or(Timestamp::MAX));
        }
        limits
    }

    /// The interval that begins `at` that time, and follows the one `before`.
    fn interval<'a>(
        &'a self,
        policy: &Policy,
        at: Timestamp,
        hours: &[OwnHours<'_>],
        before: &Interval<'a>,
    ) -> Interval<'a> {
        let on_for_vote = self.named.iter().collect();
        let mut interval = Interval { from: at, on_for_vote, ..Interval::default() };
        if self.open_votes == 0 {
            return interval;
        }

        let is_handover_early = before.voters.iter().any(|host| !before.on_for_vote.contains(host));
        let mut states = Vec::new();
        for ((voter, hours), limits) in self.candidates.iter().zip(hours).zip(&before.limits) {
            let FutureVoter { host, without_starts_until, .. } = voter;
            states.push(CandidateState {
                policy,
                host,
                outlook: &self.hosts[host],
                at,
                hours,
                limits: *limits,
                is_handover_early,
                was_on_for_vote: before.on_for_vote.contains(&host),
                was_on: before.on.contains(&host),
                was_voter: before.voters.contains(&host),
                was_relieved: before.relieved.contains(&host),
                without_starts_until: *without_starts_until,
            });
        }

        let mut ranked = self.rank_candidates(&states);
        let on_anyway = ranked.iter().filter(|candidate| candidate.stay.has_reason_besides_vote());
        interval.on.extend(on_anyway.map(|candidate| &candidate.voter.host));

        // No host is woken to replace a voter that was sent off, but cannot go.
        let stuck = ranked.iter().filter(|candidate| candidate.is_stuck_after_being_sent_off());
        if stuck.map(|candidate| candidate.voter.votes).sum::<u32>() >= self.open_votes {
            ranked.retain(|candidate| candidate.stay.has_reason_besides_vote() || candidate.was_on);
        }
        ranked.sort_by(|left, right| left.priority.cmp(&right.priority));

        let mut votes = 0;
        for candidate in ranked {
            if votes >= self.open_votes {
                break;
            }
            let voter = candidate.voter;
            votes += voter.votes;
            interval.voters.push(&voter.host);
            interval.on.push(&voter.host);
            if !candidate.votes_during_own_stay() {
                interval.on_for_vote.push(&voter.host);
            }
        }

        interval.relieved = before
            .relieved
            .iter()
            .filter(|host| interval.on.contains(host) && !interval.voters.contains(host))
            .copied()
            .collect();

        interval.until = states
            .iter()
            .flat_map(|state| state.edges(interval.voters.contains(&state.host)))
            .filter(|edge| *edge > at)
            .min();
        if let Some(until) = interval.until {
            interval.limits = states
                .iter()
                .map(|state| state.limits_after(until, interval.on_for_vote.contains(&state.host)))
                .collect();
            interval.count_possible_returns(&states);
        }
        interval
    }

    /// The candidates that may get the vote, the cheapest first. `states` has one entry for each
    /// of `self.candidates`.
    fn rank_candidates(&self, states: &[CandidateState<'_>]) -> Vec<RankedCandidate<'_>> {
        let mut described = Vec::new();
        let mut cheaper_votes = 0;
        for (voter, state) in self.candidates.iter().zip(states) {
            let is_away = voter.away_until.is_some_and(|until| state.at < until);
            if is_away || state.outlook.never_returns_if(state.hours.assumption) {
                continue;
            }
            let is_usual_voter = cheaper_votes < self.open_votes;
            described.push(DescribedCandidate {
                voter,
                state,
                ready: state.describe(is_usual_voter),
            });
            cheaper_votes += voter.votes;
        }
        mark_stand_ins(&mut described);

        let mut ranked = Vec::new();
        let mut is_cheaper_voter_sent_off = false;
        for DescribedCandidate { voter, state, ready } in described {
            let &CandidateState { was_on, was_voter, .. } = state;
            let Some(mut priority) = state.priority(&ready, voter.cost, self.turns_allowed) else {
                continue;
            };

            // `spot down` on a cheap voter is no reason to wake a more expensive host that would be
            // off.
            let stays_off = || !was_on && !ready.is_usual_voter && !state.has_reason();
            if is_cheaper_voter_sent_off && stays_off() {
                priority = priority.max(VoterPriority::LastResort);
            }
            is_cheaper_voter_sent_off |=
                matches!(priority, VoterPriority::SentOff | VoterPriority::SentOffWithoutVote);
            ranked.push(RankedCandidate {
                voter,
                priority,
                stay: ready.stay,
                was_on,
                was_voter,
                is_in_own_stay: state.is_in_own_stay(),
            });
        }
        ranked
    }
}

/// Joins the intervals before `end` in which the same host is on for its vote.
pub(super) fn times_on_for_vote(
    intervals: Vec<Interval<'_>>,
    end: Timestamp,
) -> Vec<(HostName, Timestamp, Timestamp)> {
    let mut periods: Vec<(HostName, Timestamp, Timestamp)> = Vec::new();
    for interval in intervals.into_iter().filter(|interval| interval.from < end) {
        let ends = interval.until.map_or(end, |ends| ends.min(end));
        for voter in interval.on_for_vote {
            let continued = periods
                .iter_mut()
                .rfind(|(host, _, until)| host == voter && *until == interval.from);
            match continued {
                Some((_, _, until)) => *until = ends,
                None => periods.push((voter.clone(), interval.from, ends)),
            }
        }
    }
    periods
}

/// Marks the more expensive voters that give the vote back to usual voters which are on again. As
/// in the plan, the most expensive host that could soon go off is relieved first.
fn mark_stand_ins(cheapest_first: &mut [DescribedCandidate<'_, '_>]) {
    let mut returned_votes = 0;
    let mut expensive_voters = Vec::new();
    for DescribedCandidate { voter, state, ready } in cheapest_first.iter_mut().rev() {
        let is_on = state.was_on || state.is_on_for_upkeep();
        let is_back = is_on && !state.was_voter && !state.was_relieved;
        if ready.is_usual_voter && is_back && !state.is_paused() {
            returned_votes += voter.votes;
        } else if !ready.is_usual_voter && state.was_voter {
            expensive_voters.push((voter.votes, ready));
        }
    }

    expensive_voters.sort_by_key(|(_, ready)| ready.stay.is_long());
    for (votes, ready) in expensive_voters {
        if returned_votes == 0 {
            break;
        }
        returned_votes -= votes.min(returned_votes);
        ready.role = Role::StandIn;
    }
}
