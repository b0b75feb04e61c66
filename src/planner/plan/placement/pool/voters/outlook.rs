//! Which hosts will be on for their votes at later times, by the turns that can be foreseen.
//!
//! Each plan keeps the few facts that this needs, so that others can look ahead when they want to.

use jiff::Timestamp;
use spot_model::HostName;
use spot_policy::Policy;

use super::candidates::turns_are_safe;
use crate::plan::context::{Freshness, PlanContext};
use crate::plan::placement::pool::stay::{TURN_LASTS, stays_indefinitely, was_rebooted_in};
use crate::reasons::ReasonSource;
use crate::reasons::cost::{costs, saves_enough};
use crate::reasons::schedule::paused;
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

impl VoteOutlook {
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

    /// The hosts that are expected to have the vote `at` that time without a window or a lease.
    pub fn voters_at(&self, policy: &Policy, at: Timestamp) -> Vec<&HostName> {
        // Earlier turns matter only among hosts that cost about the same.
        let has_equals =
            self.candidates.windows(2).any(|two| !saves_enough(two[0].cost, two[1].cost));
        let from = if has_equals && self.turns_allowed { self.now.min(at) } else { at };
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

    /// The stage that begins `at` that time, if these hosts have had the vote `before`.
    fn stage(&self, policy: &Policy, at: Timestamp, before: &[&HostName]) -> Stage<'_> {
        let (on_anyway, mut others): (Vec<&FutureVoter>, Vec<&FutureVoter>) =
            self.candidates.iter().partition(|candidate| {
                candidate.stays_on || (self.turns_allowed && candidate.has_turn_at(policy, at))
            });
        others.retain(|it| it.can_vote_at(policy, at, before.contains(&&it.host)));
        // The cheapest hosts come first, but a voter yields only to one that saves a tenth.
        let rival = others.iter().find(|it| !before.contains(&&it.host)).map(|it| it.cost);
        others.sort_by_key(|it| {
            !before.contains(&&it.host) || rival.is_some_and(|rival| saves_enough(rival, it.cost))
        });
        let mut votes: u32 = on_anyway.iter().map(|candidate| candidate.votes).sum();
        let mut voters = Vec::from_iter(on_anyway.iter().map(|it| &it.host));
        let mut on_for_vote = Vec::from_iter(&self.named);
        on_for_vote.extend(on_anyway.iter().filter(|it| it.stays_on).map(|it| &it.host));
        for candidate in others {
            if votes < self.open_votes {
                votes += candidate.votes;
                voters.push(&candidate.host);
                on_for_vote.push(&candidate.host);
            }
        }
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
            stays_on: replaces_another && stays_indefinitely(ctx, host),
            paused_until: paused(ctx, host).map(|pause| pause.until.unwrap_or(Timestamp::MAX)),
            leases: booked.chain(leases.map(|lease| (lease.since, lease.until))).collect(),
        }
    }

    /// Whether a window or a lease keeps it on `at` that time, and lasts long enough for a turn.
    fn has_turn_at(&self, policy: &Policy, at: Timestamp) -> bool {
        let window = policy.opening(&self.host, at, &[]).filter(|_| !self.is_paused_at(at));
        let window = window.map(|(_, window)| (window.opens, window.closes));
        self.leases.iter().copied().chain(window).any(|(from, until)| {
            from <= at && until.is_none_or(|until| at < until && from + TURN_LASTS <= until)
        })
    }

    /// Whether it is a voter already or may be woken then, and nobody has sent it off.
    fn can_vote_at(&self, policy: &Policy, at: Timestamp, is_voter: bool) -> bool {
        (is_voter || policy.quiet_now(&self.host, at).is_none()) && !self.is_paused_at(at)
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
        leases.chain([closes, opens, quiet_ends, self.paused_until]).flatten().collect()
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
    fn the_next_host_votes_until_a_pause_ends() {
        assert_eq!(
            periods(&outlook(false, Some(3), 90)),
            [("host3".into(), 0, 3), ("host2".into(), 3, 30)]
        );
    }
}
