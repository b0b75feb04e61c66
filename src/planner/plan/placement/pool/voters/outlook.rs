//! Which hosts will be on for their votes at later times, by the turns that can be foreseen.
//!
//! At each edge of a window or a lease it asks [`vote_cost`], as the plan will when that time
//! comes. Each plan keeps the few facts that this needs, so that others can look ahead when they
//! want to.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::HostName;
use spot_policy::Policy;

use super::candidates::turns_are_safe;
use super::cost::{Instruction, ReadyHost, Role, VoteCost, vote_cost};
use super::search::Precedence;
use crate::plan::context::{Freshness, PlanContext};
use crate::plan::placement::pool::stay::{
    ExpectedStay, TURN_LASTS, stays_indefinitely, was_rebooted_in,
};
use crate::reasons::ReasonSource;
use crate::reasons::cost::{costs, saves_enough, weighted};
use crate::reasons::paused;
use crate::reasons::votes::votes_of;

/// An outlook ends after this many edges of windows and leases.
const EDGES_AT_MOST: usize = 2_000;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct VoteOutlook {
    /// The hosts that `quorum.voters` names.
    named: Vec<HostName>,
    /// When it was made.
    now: Timestamp,
    /// The cheapest first.
    candidates: Vec<FutureVoter>,
    /// The votes that the chosen ones must have together.
    open_votes: u32,
    turns_allowed: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct FutureVoter {
    host: HostName,
    votes: u32,
    cost: u64,
    is_voter_now: bool,
    is_usual: bool,
    /// It can never go off.
    stays_on: bool,
    paused_until: Option<Timestamp>,
    /// The beginnings and ends of its leases, also of later ones.
    leases: Vec<(Timestamp, Option<Timestamp>)>,
}

/// The time between two edges of windows, leases or pauses, in which the voters stay the same.
struct Stage<'a> {
    from: Timestamp,
    until: Option<Timestamp>,
    /// The candidates that have the vote, also those that are on anyway.
    voters: Vec<&'a HostName>,
    /// The hosts that are on without a window or a lease.
    on_for_vote: Vec<&'a HostName>,
}

/// The order in which hosts will get the vote.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Free(Precedence),
    Costs(u64),
    /// It is on, and is taken only if no other host can vote.
    Unsuitable,
    SentOff,
}

impl VoteOutlook {
    /// The hosts that have the vote in place of a cheaper one only because they cannot go off.
    pub fn stuck_voters(&self) -> impl Iterator<Item = &HostName> {
        self.candidates.iter().filter(|voter| voter.stays_on).map(|voter| &voter.host)
    }

    /// The usual voters that have the vote, although it is the turn of another host that is on.
    pub fn unrelieved_voters(&self, ctx: &PlanContext<'_>) -> Vec<&HostName> {
        if !self.turns_allowed {
            return Vec::new();
        }
        // The last hours of a turn would be too short to begin one.
        let stages = self.stages(ctx.policy, self.now - TURN_LASTS);
        let present = stages.take_while(|stage| stage.from <= self.now).last();
        let due = present.map(|stage| stage.voters).unwrap_or_default();
        if !due.iter().all(|host| ctx.open_to_guests(host) && ctx.wanted(host)) {
            return Vec::new();
        }
        let usual = self.candidates.iter().filter(|voter| voter.is_usual && voter.is_voter_now);
        usual.map(|voter| &voter.host).filter(|host| !due.contains(host)).collect()
    }

    pub fn new(ctx: &PlanContext<'_>) -> VoteOutlook {
        let quorum = &ctx.quorum_hosts;
        let named = ctx.policy.quorum().voters.iter().filter(|host| quorum.keeps_on(host));
        let by_cost: Vec<&HostName> = quorum.candidates.iter().collect();
        let costs = costs(ctx, &by_cost);
        ctx.with_freshness(Freshness::CachedOnly, || VoteOutlook {
            named: named.filter(|host| !ctx.is_always_on(host)).cloned().collect(),
            now: ctx.now,
            candidates: by_cost
                .iter()
                .map(|host| FutureVoter::new(ctx, host, costs[*host]))
                .collect(),
            open_votes: quorum.open_votes,
            turns_allowed: quorum.open_votes > 0 && turns_are_safe(ctx),
        })
    }

    /// The outlook if these hosts never go off.
    pub fn with_hosts_kept_on(mut self, hosts: &[&HostName]) -> VoteOutlook {
        for candidate in &mut self.candidates {
            candidate.stays_on |= hosts.contains(&&candidate.host);
        }
        self
    }

    /// The hosts that are expected to have the vote `at` that time without a window or a lease.
    pub fn voters_at(&self, policy: &Policy, at: Timestamp) -> Vec<&HostName> {
        // Turns of more than a few hours ago matter only among hosts that cost about the same.
        let has_equals =
            self.candidates.windows(2).any(|two| !saves_enough(two[0].cost, two[1].cost));
        let from = match (self.turns_allowed, has_equals) {
            (true, true) => self.now.min(at),
            (true, false) => self.now.min(at).max(at - 2 * TURN_LASTS),
            (false, _) => at,
        };
        let so_far = self.stages(policy, from).take_while(|stage| stage.from <= at);
        so_far.last().map(|stage| stage.on_for_vote).unwrap_or_default()
    }

    /// The periods between `from` and `until` in which a host is expected to be on for its vote.
    pub fn periods(
        &self,
        policy: &Policy,
        from: Timestamp,
        until: Timestamp,
    ) -> Vec<(HostName, Timestamp, Timestamp)> {
        let mut periods: Vec<(HostName, Timestamp, Timestamp)> = Vec::new();
        for stage in self.stages(policy, from).take_while(|stage| stage.from < until) {
            let ends = stage.until.map_or(until, |ends| ends.min(until));
            for voter in stage.on_for_vote {
                match periods.iter_mut().rfind(|(host, _, end)| host == voter && *end == stage.from)
                {
                    Some((_, _, end)) => *end = ends,
                    None => periods.push((voter.clone(), stage.from, ends)),
                }
            }
        }
        periods
    }

    /// The stages from that time on, beginning with the present voters.
    fn stages<'a>(&'a self, policy: &Policy, from: Timestamp) -> impl Iterator<Item = Stage<'a>> {
        let voters = self.candidates.iter().filter(|it| it.is_voter_now).map(|it| &it.host);
        let first = self.stage(policy, from, &Vec::from_iter(voters));
        std::iter::successors(Some(first), |last| {
            Some(self.stage(policy, last.until?, &last.voters))
        })
        .take(EDGES_AT_MOST)
    }

    /// The facts by which [`vote_cost`] will decide about a host `at` that time.
    fn describe(
        policy: &Policy,
        at: Timestamp,
        candidate: &FutureVoter,
        is_voter: bool,
    ) -> ReadyHost {
        let stay = match candidate.on_until(policy, at) {
            _ if candidate.stays_on => ExpectedStay::Indefinitely,
            Some(end) if at + TURN_LASTS <= end => ExpectedStay::TwoHoursOrMore,
            Some(_) => ExpectedStay::BeyondHandover,
            None => ExpectedStay::NoReason,
        };
        let is_paused = candidate.is_paused_at(at);
        let window = policy.next_opening(&candidate.host, at, &[]).map(|(_, window)| window.opens);
        let mut openings = candidate.leases.iter().map(|(from, _)| *from).chain(window);
        ReadyHost {
            role: if is_voter { Role::Voter } else { Role::Bystander },
            is_usual_voter: candidate.is_usual,
            stay,
            instruction: (is_paused && !stay.has_own_reason()).then_some(Instruction::GoOff),
            window_opens_soon: !is_paused
                && openings.any(|opens| at < opens && opens < at + TURN_LASTS),
        }
    }

    /// The stage that begins `at` that time, if these hosts have had the vote `before`.
    fn stage(&self, policy: &Policy, at: Timestamp, before: &[&HostName]) -> Stage<'_> {
        let mut ranked = Vec::new();
        for candidate in &self.candidates {
            let is_voter = before.contains(&&candidate.host);
            let host = Self::describe(policy, at, candidate, is_voter);
            let is_on = is_voter || host.stay.has_own_reason();
            let rank = match vote_cost(&host, self.turns_allowed) {
                VoteCost::Free => {
                    Rank::Free(Precedence::of(is_voter, candidate.is_usual, host.stay.is_long()))
                }
                _ if host.instruction.is_some() && is_on => Rank::SentOff,
                _ if !is_on && !candidate.may_be_woken_at(policy, at) => continue,
                VoteCost::KeepsItOn => Rank::Costs(weighted(candidate.cost, is_voter)),
                VoteCost::Unsuitable => Rank::Unsuitable,
            };
            ranked.push((rank, candidate, host.stay));
        }
        ranked.sort_by(|left, right| left.0.cmp(&right.0));
        let (mut votes, mut voters, mut on_for_vote) = (0, Vec::new(), Vec::from_iter(&self.named));
        for (rank, candidate, stay) in ranked {
            if votes < self.open_votes {
                votes += candidate.votes;
                voters.push(&candidate.host);
                let has_turn = matches!(rank, Rank::Free(_)) && stay.has_own_reason();
                on_for_vote.extend((!has_turn).then_some(&candidate.host));
            }
            on_for_vote.extend(candidate.stays_on.then_some(&candidate.host));
        }
        on_for_vote.dedup();
        let edges = self.candidates.iter().flat_map(|candidate| candidate.edges(policy, at));
        Stage { from: at, until: edges.filter(|edge| *edge > at).min(), voters, on_for_vote }
    }
}

impl FutureVoter {
    fn new(ctx: &PlanContext<'_>, host: &HostName, cost: u64) -> FutureVoter {
        let is_voter_now = ctx.quorum_hosts.keeps_on(host);
        let booked = ctx.ledger.host(host).bookings.iter().map(|lease| (lease.since, lease.until));
        let reasons = ctx.reasons(host).iter().filter(|reason| !was_rebooted_in(ctx, host, reason));
        let leases = reasons.filter(|reason| matches!(reason.source, ReasonSource::Lease { .. }));
        let replaces_another = is_voter_now && !ctx.quorum_hosts.is_usual(host);
        FutureVoter {
            host: host.clone(),
            votes: votes_of(ctx, host),
            cost,
            is_voter_now,
            is_usual: ctx.quorum_hosts.is_usual(host),
            stays_on: replaces_another && stays_indefinitely(ctx, host),
            paused_until: paused(ctx, host).map(|pause| pause.until.unwrap_or(Timestamp::MAX)),
            leases: booked.chain(leases.map(|lease| (lease.since, lease.until))).collect(),
        }
    }

    /// The end of the windows and leases that keep it on `at` that time.
    fn on_until(&self, policy: &Policy, at: Timestamp) -> Option<Timestamp> {
        let window = policy.opening(&self.host, at, &[]).filter(|_| !self.is_paused_at(at));
        let window = window.map(|(_, window)| (window.opens, window.closes));
        let begun = self.leases.iter().copied().chain(window).filter(|(from, _)| *from <= at);
        begun.map(|(_, until)| until.unwrap_or(Timestamp::MAX)).max().filter(|end| at < *end)
    }

    fn may_be_woken_at(&self, policy: &Policy, at: Timestamp) -> bool {
        policy.quiet_now(&self.host, at).is_none() && !self.is_paused_at(at)
    }

    fn is_paused_at(&self, at: Timestamp) -> bool {
        self.paused_until.is_some_and(|until| at < until)
    }

    /// The times at which its part may change next after `at`, among others.
    fn edges(&self, policy: &Policy, at: Timestamp) -> Vec<Timestamp> {
        let host = &self.host;
        let closes = policy.opening(host, at, &[]).and_then(|(_, window)| window.closes);
        let opens = policy.next_opening(host, at, &[]).map(|(_, window)| window.opens);
        let quiet_ends = policy.quiet_now(host, at).and_then(|quiet| quiet.closes);
        let leases = self.leases.iter().flat_map(|(from, until)| [Some(*from), *until]);
        let end = self.on_until(policy, at).filter(|end| *end < Timestamp::MAX);
        let too_short_for_a_turn = end.map(|end| end - TURN_LASTS + Duration::from_secs(1));
        leases
            .chain([closes, too_short_for_a_turn, opens, quiet_ends, self.paused_until])
            .flatten()
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03' }
policies:
  - { name: day, hosts: [host3], run: [{ from: '12:00', to: '22:00' }] }
  - { name: brief, hosts: [host3], run: [{ from: '06:00', for: 1h }] }
";

    fn at(hour: u64) -> Timestamp {
        "2026-11-23T00:00:00Z".parse::<Timestamp>().unwrap() + std::time::Duration::from_hours(hour)
    }

    /// host2 costs 40, and is paused until this hour.
    fn outlook(turns_allowed: bool, paused_until: Option<u64>, cost_of_host3: u64) -> VoteOutlook {
        let candidate = |host: &str, cost, paused_until: Option<u64>| FutureVoter {
            host: host.into(),
            votes: 1,
            cost,
            is_voter_now: false,
            is_usual: host == "host2",
            stays_on: false,
            paused_until: paused_until.map(at),
            leases: Vec::new(),
        };
        let candidates =
            vec![candidate("host2", 40, paused_until), candidate("host3", cost_of_host3, None)];
        VoteOutlook { named: Vec::new(), now: at(0), candidates, open_votes: 1, turns_allowed }
    }

    /// The periods of the first 30 hours.
    fn periods(outlook: &VoteOutlook) -> Vec<(String, i64, i64)> {
        let hour = |time: Timestamp| time.duration_since(at(0)).as_hours();
        let periods = outlook.periods(&spot_policy::text::must_read(POLICY), at(0), at(30));
        periods.iter().map(|(host, from, to)| (host.to_string(), hour(*from), hour(*to))).collect()
    }

    #[test]
    fn the_usual_voter_rests_during_long_windows_of_another_host() {
        assert_eq!(
            periods(&outlook(true, None, 90)),
            [("host2".into(), 0, 12), ("host2".into(), 22, 30)]
        );
        assert_eq!(periods(&outlook(false, None, 90)), [("host2".into(), 0, 30)]);
    }

    #[test]
    fn a_host_that_costs_about_the_same_keeps_the_vote_after_its_window() {
        let outlook = outlook(true, None, 42);
        assert_eq!(periods(&outlook), [("host2".into(), 0, 12), ("host3".into(), 22, 30)]);
        let voters = outlook.voters_at(&spot_policy::text::must_read(POLICY), at(25));
        assert_eq!(voters, [&HostName::from("host3")]);
    }

    #[test]
    fn a_voter_stays_on_if_its_own_window_opens_within_two_hours() {
        let mut outlook = outlook(true, None, 90);
        outlook.candidates[0].leases.push((at(13), Some(at(14))));
        let expected = [("host2".into(), 0, 13), ("host2".into(), 22, 30)];
        assert_eq!(periods(&outlook), expected);
    }

    #[test]
    fn the_last_hour_of_a_long_window_is_too_short_for_a_turn() {
        let mut outlook = outlook(true, None, 90);
        outlook.candidates[0].leases.push((at(10), Some(at(21))));
        let expected = [("host2".into(), 0, 10), ("host2".into(), 21, 30)];
        assert_eq!(periods(&outlook), expected);
    }

    #[test]
    fn the_next_host_votes_until_a_pause_ends() {
        assert_eq!(
            periods(&outlook(false, Some(3), 90)),
            [("host3".into(), 0, 3), ("host2".into(), 3, 30)]
        );
    }
}
