//! Which hosts will be on for their votes at later times, as far as that can be foreseen.
//!
//! The outlook asks `vote_cost` at each beginning and end of a window or a lease, as the plan
//! will when that time comes. Each plan keeps the few facts that this needs, so that the status and
//! the reports can look ahead on demand.

mod candidate;
mod intervals;
mod wake_limits;

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::HostName;
use spot_policy::Policy;

use self::intervals::{Interval, times_on_for_vote};
use self::wake_limits::WakeLimits;
use super::host::{Assumption, HostOutlook};
use super::own_hours::{OwnReason, own_reasons};
use super::stay::Ending;
use crate::facts::hosts::cost::{costs, saves_enough};
use crate::facts::priority::pause::paused;
use crate::ledger::{LeaveCause, OnKind};
use crate::plan::context::PlanContext;
use crate::plan::placement::pool::hysteresis::{local_day, starts_since};
use crate::plan::placement::pool::stay::{SHORTEST_VOTE_TURN, Stay, stays_indefinitely};
use crate::plan::placement::pool::voters::candidates::{turns_are_safe, was_relieved_for_a_turn};
use crate::reasons::votes::votes_of;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Outlook {
    /// Every host that may sleep.
    pub(crate) hosts: BTreeMap<HostName, HostOutlook>,
    /// The voters that no other host can replace, such as those that `quorum.voters` names.
    named: Vec<HostName>,
    /// When this outlook was made.
    now: Timestamp,
    /// The hosts that may be chosen as voters, the cheapest first.
    candidates: Vec<FutureVoter>,
    /// The votes that the chosen voters must have together.
    open_votes: u32,
    /// Whether more expensive hosts may take turns with the vote.
    turns_allowed: bool,
    /// The service has just started, and has not read yet whether a QDevice votes.
    pub is_provisional: bool,
    /// The hosts with votes that were shut down manually and may only be rebooting, each with the
    /// time until which it would otherwise stay off.
    rebooting: Vec<(HostName, Timestamp)>,
}

/// One way in which the coming days may go. The more hours one host has, the fewer another may need
/// for the vote, so the hosts that take turns have separate assumptions.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Course {
    /// For the candidates that have the vote only in place of a cheaper one.
    stand_ins: Assumption,
    others: Assumption,
}

impl Course {
    pub const AS_PLANNED: Course = Course::for_all(Assumption::AS_PLANNED);

    const fn for_all(assumption: Assumption) -> Course {
        Course { stand_ins: assumption, others: assumption }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct FutureVoter {
    host: HostName,
    votes: u32,
    cost: u64,
    is_voter_now: bool,
    /// It has the vote in place of a cheaper host only because it cannot go off.
    is_stuck: bool,
    /// It is still on, but has passed its vote to a host that takes a regular turn with it.
    is_relieved: bool,
    /// A host that was shut down manually is no candidate before this time.
    away_until: Option<Timestamp>,
    /// It has used up its `starts_a_day`, and is not woken for its vote before this time.
    without_starts_until: Option<Timestamp>,
    limits: WakeLimits,
}

impl Outlook {
    /// Why the guests of `host` will not let it go off, if that is so.
    pub fn kept_on_by_guests(&self, host: &HostName) -> Option<&str> {
        let (kind, why) = self.hosts.get(host)?.obstacle.as_ref()?;
        (*kind == OnKind::Guests).then_some(why)
    }

    /// The hosts that have the vote in place of a cheaper one only because they cannot go off.
    pub fn stuck_voters(&self) -> impl Iterator<Item = &HostName> {
        self.candidates.iter().filter(|voter| voter.is_stuck).map(|voter| &voter.host)
    }

    /// The usual voters that still have the vote, although another host is on that should have
    /// taken it over.
    pub fn unrelieved_voters(&self, ctx: &PlanContext<'_>) -> Vec<&HostName> {
        if !self.turns_allowed {
            return Vec::new();
        }

        let unhindered = self.clone().without_obstacles();
        // The intervals begin two hours ago. A host with less than two hours left would not be
        // given the vote now, but may have been due to get it earlier.
        let due = unhindered
            .last_interval(ctx.policy, self.now - SHORTEST_VOTE_TURN..self.now)
            .map(|interval| interval.voters)
            .unwrap_or_default();
        if !due.iter().all(|host| ctx.open_to_guests(host) && ctx.wanted(host)) {
            return Vec::new();
        }

        self.present_voters()
            .filter(|host| ctx.quorum_hosts.is_usual(host) && !due.contains(host))
            .collect()
    }

    pub(crate) fn present_voters(&self) -> impl Iterator<Item = &HostName> {
        self.candidates.iter().filter(|voter| voter.is_voter_now).map(|voter| &voter.host)
    }

    pub fn new(ctx: &PlanContext<'_>) -> Outlook {
        let quorum = &ctx.quorum_hosts;
        let sleepers = ctx.policy.hosts().iter().filter(|(host, _)| !ctx.is_always_on(host));
        let (mut by_cost, mut named): (Vec<&HostName>, Vec<&HostName>) =
            sleepers.clone().map(|(host, _)| host).partition(|host| {
                quorum.candidates.contains(host)
                    || away_until(ctx, host).is_some()
                    || awaits_first_choice(ctx, host)
            });
        named.retain(|host| quorum.keeps_on(host));
        let costs = costs(ctx, &by_cost);
        by_cost.sort_by_key(|host| (costs[*host], ctx.tier(host)));

        let today = local_day(ctx.policy, ctx.now);
        let ctx = &ctx.cached_only();
        Outlook {
            hosts: sleepers
                .map(|(host, settings)| (host.clone(), HostOutlook::new(ctx, host, settings)))
                .collect(),
            named: named.into_iter().cloned().collect(),
            now: ctx.now,
            candidates: by_cost
                .iter()
                .map(|host| FutureVoter::new(ctx, host, costs[*host], &today))
                .collect(),
            open_votes: quorum.open_votes,
            turns_allowed: quorum.open_votes > 0 && turns_are_safe(ctx),
            is_provisional: quorum.open_votes > 0 && ctx.ledger.device.is_none(),
            rebooting: rebooting_voters(ctx),
        }
    }

    /// The time before which the vote of `host` may turn out not to be needed, because the outlook
    /// lacks votes that may be there at any moment.
    pub(crate) fn vote_is_in_doubt_until(&self, host: &HostName) -> Option<Timestamp> {
        if self.is_provisional {
            return Some(Timestamp::MAX);
        }
        self.rebooting.iter().filter(|(other, _)| other != host).map(|(_, until)| *until).max()
    }

    /// The outlook if every host could go off, except those that have the vote because they cannot.
    pub(in crate::plan) fn without_obstacles(mut self) -> Outlook {
        for candidate in self.candidates.iter().filter(|candidate| !candidate.is_stuck) {
            self.hosts.entry(candidate.host.clone()).or_default().obstacle = None;
        }
        self
    }

    /// The outlook if these hosts never go off.
    pub fn with_hosts_kept_on(mut self, hosts: &[&HostName]) -> Outlook {
        for host in hosts {
            self.keep_on(host, String::new());
        }
        self
    }

    /// Takes away some pauses of `host`, to show what difference they make.
    pub fn remove_pauses(&mut self, host: &HostName, is_meant: impl Fn(&Range<Timestamp>) -> bool) {
        let Some(outlook) = self.hosts.get_mut(host) else { return };
        if outlook.pauses.iter().any(|pause| pause.start <= self.now && is_meant(pause)) {
            outlook.woken_for_backups_after = None;
        }
        outlook.pauses.retain(|pause| !is_meant(pause));
        outlook.pauses_against_demand.retain(|pause| !is_meant(pause));
    }

    /// Notes that guests keep `host` on for good, as the `sentence` says.
    pub(crate) fn keep_on(&mut self, host: &HostName, sentence: String) {
        let outlook = self.hosts.entry(host.clone()).or_default();
        if !outlook.is_paused_at(self.now, Assumption::AS_PLANNED) {
            outlook.is_on = true;
        }
        outlook.obstacle = Some((OnKind::Guests, sentence));
    }

    /// Whether `host` is a candidate that has the vote only in place of a cheaper one.
    pub(crate) fn is_stand_in(&self, host: &HostName) -> bool {
        self.candidates.iter().position(|voter| voter.host == *host).is_some_and(|cheaper| {
            self.candidates[..cheaper].iter().map(|voter| voter.votes).sum::<u32>()
                >= self.open_votes
        })
    }

    /// The courses on which a time must agree to be certain.
    pub(crate) fn courses(&self) -> Vec<Course> {
        let [fewest, most] = [Assumption::FEWEST_HOURS, Assumption::MOST_HOURS];
        let mut courses = vec![Course::for_all(fewest), Course::for_all(most)];
        if self.open_votes == 0 {
            // In both courses, a signal or upkeep wakes a host early. If that wake does not come,
            // its `min_on` ends later.
            if self.hosts.values().any(|host| host.possible_demand().next().is_some()) {
                courses.push(Course::AS_PLANNED);
            }
            return courses;
        }

        let planned = Assumption::AS_PLANNED;
        let hindered_late = Assumption { is_hindered: true, ..most };
        courses.extend([planned, hindered_late].map(Course::for_all));
        for (one, other) in [(fewest, most), (planned, most), (fewest, hindered_late)] {
            courses.push(Course { stand_ins: one, others: other });
            courses.push(Course { stand_ins: other, others: one });
        }
        courses
    }

    pub(crate) fn assumption(&self, course: Course, host: &HostName) -> Assumption {
        if self.is_stand_in(host) { course.stand_ins } else { course.others }
    }

    /// The reasons of `host` that make a difference within these `times`.
    pub(crate) fn own_reasons<'a>(
        &'a self,
        policy: &'a Policy,
        host: &'a HostName,
        times: &Range<Timestamp>,
    ) -> Vec<OwnReason<'a>> {
        let outlook = self.hosts.get(host);
        let foresight = outlook.map(HostOutlook::foresight).unwrap_or_default();
        let end = times.end.checked_add(foresight).unwrap_or(Timestamp::MAX);
        own_reasons(policy, host, outlook, times.start..end).collect()
    }

    /// The hosts that are expected to have the vote `at` that time without a window or a lease.
    pub fn voters_at(&self, policy: &Policy, at: Timestamp) -> Vec<&HostName> {
        // Who had the vote more than a few hours before `at` matters only among hosts that cost
        // about the same, because there the vote stays where it is. Otherwise fewer intervals
        // suffice.
        let has_equals =
            self.candidates.windows(2).any(|pair| !saves_enough(pair[0].cost, pair[1].cost));
        let from = if !self.turns_allowed {
            at
        } else if has_equals {
            self.now.min(at)
        } else {
            self.now.min(at).max(at - 2 * SHORTEST_VOTE_TURN)
        };

        self.last_interval(policy, from..at)
            .map(|interval| interval.on_for_vote)
            .unwrap_or_default()
    }

    /// The periods between `from` and `until` in which a host is expected to be on for its vote.
    pub(crate) fn periods(
        &self,
        policy: &Policy,
        from: Timestamp,
        until: Timestamp,
        ending: Ending,
    ) -> Vec<(HostName, Timestamp, Timestamp)> {
        let course = Course::for_all(Assumption { ending, ..Assumption::AS_PLANNED });
        self.periods_in(policy, &(from..until), &[course]).concat()
    }

    /// The same for each of these `courses`.
    pub(crate) fn periods_in(
        &self,
        policy: &Policy,
        times: &Range<Timestamp>,
        courses: &[Course],
    ) -> Vec<Vec<(HostName, Timestamp, Timestamp)>> {
        let reasons = self.reasons_of_candidates(policy, times);
        courses
            .iter()
            .map(|course| {
                times_on_for_vote(self.intervals(policy, &reasons, times, *course), times.end)
            })
            .collect()
    }

    /// The interval at the end of these `times`, if everything goes as planned.
    fn last_interval(&self, policy: &Policy, times: Range<Timestamp>) -> Option<Interval<'_>> {
        let reasons = self.reasons_of_candidates(policy, &times);
        self.intervals(policy, &reasons, &times, Course::AS_PLANNED).pop()
    }

    /// One list for each candidate, unless no vote is needed.
    fn reasons_of_candidates<'a>(
        &'a self,
        policy: &'a Policy,
        times: &Range<Timestamp>,
    ) -> Vec<Vec<OwnReason<'a>>> {
        if self.open_votes == 0 {
            return Vec::new();
        }
        self.candidates.iter().map(|voter| self.own_reasons(policy, &voter.host, times)).collect()
    }
}

impl FutureVoter {
    fn new(
        ctx: &PlanContext<'_>,
        host: &HostName,
        cost: u64,
        today: &Range<Timestamp>,
    ) -> FutureVoter {
        let is_voter_now = ctx.quorum_hosts.keeps_on(host);
        let replaces_another = is_voter_now && !ctx.quorum_hosts.is_usual(host);

        let record = ctx.ledger.host(host);
        let went_off = record.off.filter(|off| off.by != LeaveCause::BeforeFirstLook);
        let off_at = if record.member {
            Some(ctx.seen.at.civil.min(ctx.now))
        } else {
            went_off.map(|off| off.at)
        };
        let starts = starts_since(ctx, host, today.start);
        let most_starts = ctx.policy.host(host).map_or(0, |settings| settings.starts_a_day);

        FutureVoter {
            host: host.clone(),
            votes: votes_of(ctx, host),
            cost,
            is_voter_now,
            is_stuck: replaces_another && stays_indefinitely(ctx, host),
            is_relieved: !is_voter_now && is_relieved(ctx, host),
            away_until: away_until(ctx, host),
            without_starts_until: (starts >= most_starts as usize).then_some(today.end),
            limits: WakeLimits { off_at, last_start: ctx.now, starts },
        }
    }
}

fn is_relieved(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let quorum = &ctx.quorum_hosts;
    if !ctx.ledger.host(host).member || !quorum.is_usual(host) {
        return false;
    }

    quorum
        .candidates
        .iter()
        .filter(|voter| quorum.keeps_on(voter) && !quorum.is_usual(voter))
        .any(|voter| was_relieved_for_a_turn(ctx, host, Stay::foresee(ctx, voter, Duration::ZERO)))
}

/// Whether a host that is off will be a candidate as soon as the QDevice has been read.
fn awaits_first_choice(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    ctx.ledger.device.is_none() && !ctx.ledger.host(host).member && may_vote(ctx, host)
}

fn rebooting_voters(ctx: &PlanContext<'_>) -> Vec<(HostName, Timestamp)> {
    ctx.desired
        .iter()
        .filter(|(host, desired)| desired.may_be_rebooting && may_vote(ctx, host))
        .map(|(host, _)| (host.clone(), away_until(ctx, host).unwrap_or(Timestamp::MAX)))
        .collect()
}

/// Whether a host has votes, and is neither drained nor frozen.
fn may_vote(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    votes_of(ctx, host) > 0 && ctx.ledger.host(host).hold.is_none()
}

/// When a host that was shut down manually, or is excused from a spare vote, can be a voter again.
fn away_until(ctx: &PlanContext<'_>, host: &HostName) -> Option<Timestamp> {
    let stays_down = ctx.quorum_hosts.excused.contains(host)
        || (ctx.shut_down_manually(host).is_some() && !ctx.request_ends_shutdown(host));
    if !may_vote(ctx, host) || !stays_down {
        return None;
    }

    paused(ctx, host)?.until
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plan::timeline::{ForeseenStay, Trust};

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
    fn outlook(turns_allowed: bool, paused_until: Option<u64>, cost_of_host3: u64) -> Outlook {
        let candidate = |host: &str, cost| FutureVoter {
            host: host.into(),
            votes: 1,
            cost,
            is_voter_now: false,
            is_stuck: false,
            is_relieved: false,
            away_until: None,
            without_starts_until: None,
            limits: WakeLimits::default(),
        };
        let candidates = vec![candidate("host2", 40), candidate("host3", cost_of_host3)];
        let pauses = paused_until.into_iter().map(|until| at(0)..at(until)).collect();
        let host2 = HostOutlook { pauses, ..HostOutlook::default() };
        let hosts = [("host2".into(), host2), ("host3".into(), HostOutlook::default())].into();
        Outlook {
            hosts,
            named: Vec::new(),
            now: at(0),
            candidates,
            open_votes: 1,
            turns_allowed,
            is_provisional: false,
            rebooting: Vec::new(),
        }
    }

    fn lease_host2(outlook: &mut Outlook, from: u64, until: u64) {
        let open = ForeseenStay::open(at(from), OnKind::Person, String::new());
        let lease = ForeseenStay { earliest_end: at(until), trust: Trust::From(at(from)), ..open };
        outlook.hosts.entry("host2".into()).or_default().stays.push(lease);
    }

    /// The periods of the first 30 hours.
    fn periods(outlook: &Outlook) -> Vec<(String, i64, i64)> {
        let hour = |time: Timestamp| time.duration_since(at(0)).as_hours();
        let periods =
            outlook.periods(&spot_policy::text::must_read(POLICY), at(0), at(30), Ending::Early);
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
        lease_host2(&mut outlook, 13, 14);
        let expected = [("host2".into(), 0, 13), ("host2".into(), 22, 30)];
        assert_eq!(periods(&outlook), expected);
    }

    #[test]
    fn the_last_hour_of_a_long_window_is_too_short_for_a_turn() {
        let mut outlook = outlook(true, None, 90);
        lease_host2(&mut outlook, 10, 21);
        let expected = [("host2".into(), 0, 10), ("host2".into(), 21, 30)];
        assert_eq!(periods(&outlook), expected);
    }

    #[test]
    fn a_usual_voter_that_is_still_on_takes_the_vote_back_for_the_last_two_hours() {
        let mut outlook = outlook(true, None, 90);
        lease_host2(&mut outlook, 16, 20);
        assert_eq!(periods(&outlook), [("host2".into(), 0, 12), ("host2".into(), 20, 30)]);
    }

    #[test]
    fn the_next_host_votes_until_a_pause_ends() {
        assert_eq!(
            periods(&outlook(false, Some(3), 90)),
            [("host3".into(), 0, 3), ("host2".into(), 3, 30)]
        );
    }
}
