//! Which hosts will be on for their votes at later times, by the turns that can be foreseen.
//!
//! Each plan keeps the few facts that this needs, so that others can look ahead when they want to.

use jiff::Timestamp;
use spot_model::HostName;
use spot_policy::Policy;

use super::candidates::turns_are_safe;
use crate::plan::context::{Freshness, PlanContext};
use crate::plan::placement::pool::choice::saves_enough;
use crate::plan::placement::pool::stay::{TURN_LASTS, stays_indefinitely, was_rebooted_in};
use crate::reasons::ReasonSource;
use crate::reasons::cost::costs;
use crate::reasons::schedule::paused;
use crate::reasons::votes::votes_of;

/// An outlook ends after this many edges of windows and leases.
const EDGES_AT_MOST: usize = 2_000;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct VoteOutlook {
    /// The hosts that `quorum.voters` names.
    named: Vec<HostName>,
    /// In the order in which they are chosen.
    candidates: Vec<FutureVoter>,
    /// The votes that the chosen ones must have together.
    open_votes: u32,
    turns_allowed: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct FutureVoter {
    host: HostName,
    votes: u32,
    is_voter_now: bool,
    /// It can never go off.
    stays_on: bool,
    paused_until: Option<Timestamp>,
    /// The beginnings and ends of its leases, also of later ones.
    leases: Vec<(Timestamp, Option<Timestamp>)>,
}

impl VoteOutlook {
    pub fn new(ctx: &PlanContext<'_>) -> VoteOutlook {
        let quorum = &ctx.quorum_hosts;
        let named = ctx.policy.quorum().voters.iter().filter(|host| quorum.keeps_on(host));
        let by_cost: Vec<&HostName> = quorum.candidates.iter().collect();
        let costs = costs(ctx, &by_cost);
        let mut order = by_cost.clone();
        // The cheapest hosts come first, but a present voter yields only to one that saves a tenth.
        order.sort_by_key(|host| {
            let mut others = by_cost.iter().filter(|other| !quorum.keeps_on(other));
            !quorum.keeps_on(host) || others.any(|other| saves_enough(costs[*other], costs[*host]))
        });
        ctx.with_freshness(Freshness::CachedOnly, || VoteOutlook {
            named: named.filter(|host| !ctx.is_always_on(host)).cloned().collect(),
            candidates: order.iter().map(|host| FutureVoter::new(ctx, host)).collect(),
            open_votes: quorum.open_votes,
            turns_allowed: quorum.open_votes > 0 && turns_are_safe(ctx),
        })
    }

    /// The hosts that are expected to have the vote `at` that time without a window or a lease.
    pub fn voters_at(&self, policy: &Policy, at: Timestamp) -> Vec<&HostName> {
        let (on_anyway, others): (Vec<&FutureVoter>, Vec<&FutureVoter>) =
            self.candidates.iter().partition(|candidate| {
                candidate.stays_on || (self.turns_allowed && candidate.has_turn_at(policy, at))
            });
        let mut votes: u32 = on_anyway.iter().map(|candidate| candidate.votes).sum();
        let mut voters: Vec<&HostName> = self.named.iter().collect();
        voters.extend(on_anyway.iter().filter(|it| it.stays_on).map(|it| &it.host));
        for candidate in others {
            if votes < self.open_votes && candidate.can_vote_at(policy, at) {
                votes += candidate.votes;
                voters.push(&candidate.host);
            }
        }
        voters
    }

    /// The periods between `from` and `until` in which a host is expected to be on for its vote.
    pub fn periods(
        &self,
        policy: &Policy,
        from: Timestamp,
        until: Timestamp,
    ) -> Vec<(HostName, Timestamp, Timestamp)> {
        let mut periods: Vec<(HostName, Timestamp, Timestamp)> = Vec::new();
        let mut at = from;
        for _ in 0..EDGES_AT_MOST {
            if at >= until {
                break;
            }
            let edges = self.candidates.iter().flat_map(|candidate| candidate.edges(policy, at));
            let next = edges.filter(|edge| *edge > at).fold(until, Timestamp::min);
            for voter in self.voters_at(policy, at) {
                match periods.iter_mut().rfind(|(host, _, end)| host == voter && *end == at) {
                    Some((_, _, end)) => *end = next,
                    None => periods.push((voter.clone(), at, next)),
                }
            }
            at = next;
        }
        periods
    }
}

impl FutureVoter {
    fn new(ctx: &PlanContext<'_>, host: &HostName) -> FutureVoter {
        let is_voter_now = ctx.quorum_hosts.keeps_on(host);
        let booked = ctx.ledger.host(host).bookings.iter().map(|lease| (lease.since, lease.until));
        let reasons = ctx.reasons(host).iter().filter(|reason| !was_rebooted_in(ctx, host, reason));
        let leases = reasons.filter(|reason| matches!(reason.source, ReasonSource::Lease { .. }));
        let replaces_another = is_voter_now && !ctx.quorum_hosts.is_usual(host);
        FutureVoter {
            host: host.clone(),
            votes: votes_of(ctx, host),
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

    /// Whether it is a voter now or may be woken then, and nobody has sent it off.
    fn can_vote_at(&self, policy: &Policy, at: Timestamp) -> bool {
        (self.is_voter_now || policy.quiet_now(&self.host, at).is_none()) && !self.is_paused_at(at)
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

    /// The periods of the first 30 hours, if host2 is paused until then.
    fn periods(turns_allowed: bool, paused_until: Option<u64>) -> Vec<(String, i64, i64)> {
        let candidate = |host: &str, paused_until: Option<u64>| FutureVoter {
            host: host.into(),
            votes: 1,
            is_voter_now: false,
            stays_on: false,
            paused_until: paused_until.map(at),
            leases: Vec::new(),
        };
        let candidates = vec![candidate("host2", paused_until), candidate("host3", None)];
        let outlook = VoteOutlook { named: Vec::new(), candidates, open_votes: 1, turns_allowed };
        let hour = |time: Timestamp| time.duration_since(at(0)).as_hours();
        let periods = outlook.periods(&spot_policy::text::must_read(POLICY), at(0), at(30));
        periods.iter().map(|(host, from, to)| (host.to_string(), hour(*from), hour(*to))).collect()
    }

    #[test]
    fn the_usual_voter_rests_during_long_windows_of_another_host() {
        assert_eq!(periods(true, None), [("host2".into(), 0, 12), ("host2".into(), 22, 30)]);
        assert_eq!(periods(false, None), [("host2".into(), 0, 30)]);
    }

    #[test]
    fn the_next_host_votes_until_a_pause_ends() {
        assert_eq!(periods(false, Some(3)), [("host3".into(), 0, 3), ("host2".into(), 3, 30)]);
    }
}
