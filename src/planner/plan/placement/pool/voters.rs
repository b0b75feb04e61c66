//! Which hosts are on for their votes: the cheapest set that contains those that stay on anyway,
//! has the votes and carries the guests.
//!
//! The vote passes only to hosts that are ready. One that is off is called first, and the voter
//! stays what it is until then. The choice is journaled, and `reasons/votes.rs` follows it.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{coded, list, reason};
use spot_model::{HostName, Question};
use spot_policy::Rescue;

use super::cheapest::cheapest;
use super::choice::{PoolProblem, is_uninhibited, saves};
use super::hysteresis::{may_start, out_of_starts};
use super::stay::{Stay, TURN_LASTS};
use crate::ledger::{AttemptKind, Entry};
use crate::plan::context::{Freshness, PlanContext, StageOutput};
use crate::plan::placement::capacity::arriving;
use crate::reasons::cost::costs;
use crate::reasons::schedule::{kept_off, openings};
use crate::reasons::votes::{sent_off, votes_of};
use crate::reasons::{Guest, Reason, ReasonSource};

/// A handover is given the slowest boot, but no less than this …
const BOOTS_WITHIN: Duration = Duration::from_mins(5);
/// … and this much more.
const MARGIN: Duration = Duration::from_mins(3);
/// The options of corosync.conf are asked for at this interval while they are unknown.
const OPTIONS_AGAIN: Duration = Duration::from_hours(1);

type Hosts<'a> = BTreeSet<&'a HostName>;

#[derive(Default)]
struct VoterChoice<'a> {
    /// The voters from now on. All of them are ready.
    voters: Hosts<'a>,
    /// The hosts that are woken to take a vote over, or have no start left for that.
    called: Hosts<'a>,
    /// The voters once those are ready.
    then: Hosts<'a>,
}

/// Chooses the voters, and tells in their reasons when a vote changes hands.
pub fn choose(ctx: &mut PlanContext<'_>) -> StageOutput {
    let Some(problem) = ctx.with_freshness(Freshness::Cached, || VoteProblem::new(ctx)) else {
        return StageOutput::default();
    };
    let choice = ctx.with_freshness(Freshness::Cached, || problem.solve(ctx));
    let known = &ctx.ledger.voters;
    let (called, spent): (Hosts<'_>, Hosts<'_>) = choice
        .called
        .iter()
        .partition(|host| known.called.contains_key(**host) || may_start(ctx, host));
    let mut output: StageOutput = spent.iter().map(|host| out_of_starts(ctx, host)).collect();
    // A voter that is missing stays one, so that it is woken until it is back.
    let missing = |host: &&HostName| {
        let candidate = ctx.quorum_hosts.candidates.contains(host);
        candidate && ctx.quorum_hosts.keeps_on(host) && !problem.voters.contains(*host)
    };
    let missing = known.hosts.iter().filter(missing);
    let hosts: BTreeSet<HostName> = choice.voters.iter().copied().chain(missing).cloned().collect();
    if hosts != known.hosts || !called.iter().copied().eq(known.called.keys()) {
        let called = called.into_iter().cloned().collect();
        output.entries.push(Entry::VotersChosen { hosts, called });
    }
    for &host in &choice.voters {
        if let Some((until, next)) = problem.handover(ctx, &choice, host) {
            let reasons = ctx.desired.get_mut(host).into_iter().flat_map(|case| &mut case.reasons);
            for one in reasons.filter(|one| one.source == ReasonSource::Votes) {
                (one.until, one.sentence) = (until, reason!("votes/turn", next));
            }
        }
        // It must not begin to go off before the next plan finds it in the journal.
        if !ctx.wanted(host) {
            let reason = Reason::new(ReasonSource::Votes, coded!(REASONS, "votes"), ctx.now);
            ctx.add_reason(host, reason);
        }
    }
    output
}

/// Whether a host may have the vote only for a while. Whoever shuts such a host down manually costs
/// the cluster its quorum until a stand-in has booted. That must be harmless: no watchdog of the HA
/// manager runs, a stand-in is woken, and its vote restores the quorum.
fn turns_are_safe(ctx: &PlanContext<'_>) -> bool {
    if let (None, Some(host)) = (ctx.ledger.plain_majority, &ctx.seen.seen_from) {
        ctx.ask_every(Question::Evidence(host.clone()), OPTIONS_AGAIN);
    }
    let managed = ctx.guests().any(|guest| guest.ha.as_deref().is_some_and(|ha| ha != "ignored"));
    ctx.ledger.plain_majority == Some(true)
        && !managed
        && ctx.policy.quorum().rescue == Rescue::Wake
}

/// The hosts to choose from.
struct VoteProblem<'a> {
    /// The voters that are ready.
    voters: Hosts<'a>,
    /// The hosts that are ready and may have the vote.
    ready: BTreeMap<&'a HostName, Stay>,
    /// Those of them that cost nothing, because they stay on anyway.
    free: Hosts<'a>,
    /// All candidates that are ready or may be woken, the cheapest first.
    hosts: Vec<&'a HostName>,
    costs: BTreeMap<&'a HostName, u64>,
    handover: Duration,
}

impl<'a> VoteProblem<'a> {
    /// `None` while the present voters do not suffice, or a test wake switches a host off and on.
    fn new(ctx: &PlanContext<'a>) -> Option<VoteProblem<'a>> {
        // Until it is known whether a QDevice votes, it is not known how many voters are needed.
        ctx.ledger.device?;
        let quorum = &ctx.quorum_hosts;
        let named = |host: &HostName| Some(ctx.policy.hosts().get_key_value(host)?.0);
        let mut hosts: Vec<&'a HostName> = quorum.candidates.iter().filter_map(named).collect();
        let is_ready = |host: &HostName| {
            let record = ctx.ledger.host(host);
            ctx.state(host).serves() && record.ready.is_some() && !record.undecided()
        };
        let voters = hosts.iter().copied().filter(|host| quorum.keeps_on(host) && is_ready(host));
        let voters: Hosts<'a> = voters.collect();
        if !has_votes(ctx, &voters) || !ctx.ledger.test_wakes.is_empty() {
            return None;
        }
        let costs = costs(ctx, &hosts);
        let boots = hosts.iter().filter_map(|host| ctx.ledger.host(host).boot_seconds()).max();
        let handover = Duration::from_secs(boots.unwrap_or(0)).max(BOOTS_WITHIN) + MARGIN;
        let (mut ready, mut free) = (BTreeMap::new(), Hosts::new());
        if voters.is_empty() || voters.len() == hosts.len() {
            hosts.retain(|host| voters.contains(host));
            ready.extend(voters.iter().map(|host| (*host, Stay::default())));
            return Some(VoteProblem {
                free: voters.clone(),
                voters,
                ready,
                hosts,
                costs,
                handover,
            });
        }
        let turns = turns_are_safe(ctx);
        for &host in hosts.iter().filter(|host| is_ready(host)) {
            let (votes, usual) = (voters.contains(host), quorum.is_usual(host));
            if !votes && (ctx.left_alone(host) || sent_off(ctx, host)) {
                continue;
            }
            let stay = Stay::of(ctx, host, handover);
            // A host that is on only for a short time, or for its button, replaces no cheaper one.
            let passing = stay.wanted && !(stay.for_good || turns && stay.long);
            if passing && !votes && !usual && !ctx.ledger.voters.called.contains_key(host) {
                continue;
            }
            let opens_soon =
                || !kept_off(ctx, host) && openings(ctx, host).any(|at| at < ctx.now + TURN_LASTS);
            let for_now = stay.long
                || votes && (stay.goes_on || opens_soon())
                || usual && (stay.goes_on || stay.manual_goes_on);
            if stay.for_good || ctx.left_alone(host) || turns && for_now {
                free.insert(host);
            }
            ready.insert(host, stay);
        }
        hosts.retain(|host| ready.contains_key(host) || !is_ready(host) && may_call(ctx, host));
        Some(VoteProblem { voters, ready, free, hosts, costs, handover })
    }

    /// The choice in which only hosts give up the vote that could go off without it.
    fn solve(&self, ctx: &PlanContext<'a>) -> VoterChoice<'a> {
        let mut free = self.free.clone();
        // A handover that has begun is finished.
        let begun = !ctx.ledger.voters.called.is_empty();
        loop {
            let choice = VoteSearch::new(ctx, self, &free).choice();
            let stays = |host: &&HostName| {
                let idle = !free.contains(*host) && !self.ready[*host].wanted;
                !choice.then.contains(*host) && idle && !begun && !is_uninhibited(ctx, host)
            };
            let Some(held) = self.voters.iter().copied().find(stays) else { return choice };
            free.insert(held);
        }
    }

    /// When a voter passes its vote on, if that is known, and to which hosts.
    fn handover(
        &self,
        ctx: &PlanContext<'_>,
        choice: &VoterChoice<'a>,
        host: &HostName,
    ) -> Option<(Option<Timestamp>, String)> {
        let own = self.ready.get(host)?.until;
        if !choice.then.contains(host) {
            let since = |next: &&HostName| ctx.ledger.voters.called.get(*next).copied();
            let due = choice.called.iter().filter_map(since).max().unwrap_or(ctx.now);
            let hindered = choice.called.iter().any(|next| is_hindered(ctx, next));
            // A handover that began in time does not move the end that has been announced.
            let due = due + self.handover;
            let due =
                own.filter(|own| *own > ctx.now && due <= *own + MARGIN).unwrap_or(due).min(due);
            let until = Some(due).filter(|due| !hindered && *due > ctx.now);
            return Some((until, list(choice.then.difference(&choice.voters))));
        }
        let cheaper = |next: &&&HostName| {
            !choice.voters.contains(**next) && saves(self.costs[**next], self.costs[host])
        };
        let next = self.hosts.iter().find(cheaper)?;
        own.map(|until| (Some(until), next.to_string()))
    }
}

/// The search among the sets of hosts.
struct VoteSearch<'s, 'a> {
    ctx: &'s PlanContext<'a>,
    problem: &'s VoteProblem<'a>,
    free: &'s Hosts<'a>,
    /// The hosts that are on only if they are chosen, the cheapest first.
    options: Vec<&'a HostName>,
    /// Worked out only if a set is tried for which guests would have to move.
    room: OnceCell<PoolProblem<'s, 'a>>,
}

impl<'s, 'a> VoteSearch<'s, 'a> {
    fn new(
        ctx: &'s PlanContext<'a>,
        problem: &'s VoteProblem<'a>,
        free: &'s Hosts<'a>,
    ) -> VoteSearch<'s, 'a> {
        let options = problem.hosts.iter().copied().filter(|host| !free.contains(host)).collect();
        VoteSearch { ctx, problem, free, options, room: OnceCell::new() }
    }

    fn choice(&self) -> VoterChoice<'a> {
        let (ctx, problem) = (self.ctx, self.problem);
        let ready = |host: &HostName| problem.ready.contains_key(host);
        let present = self.cheapest(ready, &(&problem.voters - self.free));
        let best = self.cheapest(ready, &Hosts::new());
        let better = best.is_subset(&present) || self.saves(&best, &present);
        let on = if better { best } else { present };
        let voters = self.voters(&on);
        let mut choice = VoterChoice { then: voters.clone(), voters, called: Hosts::new() };
        // A host that may not come is still wanted, but the next one is called too.
        for hindered in [true, false] {
            let among = |host: &HostName| hindered || ready(host) || !is_hindered(ctx, host);
            let all = self.cheapest(among, &Hosts::new());
            let then = self.voters(&all);
            if !self.saves(&all, &on) || then == choice.voters {
                break;
            }
            let waits = |host: &&HostName| {
                let called = !ready(host) || ctx.ledger.voters.called.contains_key(*host);
                called && !choice.voters.contains(*host)
            };
            let called: Hosts<'a> = all.into_iter().filter(waits).collect();
            let comes = called.iter().all(|host| ready(host) || !is_hindered(ctx, host));
            choice.called.extend(called);
            choice.then = then;
            if comes {
                break;
            }
        }
        // While guests move or their configurations are being read, their room is not known.
        if self.room.get().is_some_and(|room| !room.certain || arriving(ctx)) {
            return self.unchanged();
        }
        choice
    }

    fn unchanged(&self) -> VoterChoice<'a> {
        let (problem, known) = (self.problem, &self.ctx.ledger.voters.called);
        let waits = |host: &&HostName| known.contains_key(*host) && !problem.voters.contains(*host);
        let called: Hosts<'a> = problem.hosts.iter().copied().filter(waits).collect();
        VoterChoice { voters: problem.voters.clone(), then: problem.voters.clone(), called }
    }

    /// The cheapest options that have the votes and carry the guests, together with the hosts that
    /// stay on anyway. They contain `kept`, and otherwise only hosts `among` these.
    fn cheapest(&self, among: impl Fn(&HostName) -> bool, kept: &Hosts<'a>) -> Hosts<'a> {
        let open = self.options.iter().copied().filter(|host| among(host) && !kept.contains(host));
        let open: Vec<&'a HostName> = open.collect();
        let costs: Vec<u64> = open.iter().map(|host| self.problem.costs[*host]).collect();
        let hosts = |set: &[bool]| -> Hosts<'a> {
            let taken = open.iter().zip(set).filter(|(_, taken)| **taken);
            taken.map(|(host, _)| *host).chain(kept.iter().copied()).collect()
        };
        hosts(&cheapest(&costs, |set| self.is_enough(&hosts(set))))
    }

    fn is_enough(&self, set: &Hosts<'a>) -> bool {
        let ctx = self.ctx;
        let emptied = |host: &&HostName| !set.contains(*host) && !ctx.runs_no_guest(host);
        let room = || {
            let stays = |host: &&'a HostName| {
                let other = !ctx.quorum_hosts.candidates.contains(host);
                let stays = self.free.contains(*host) || other && ctx.lasts(host, TURN_LASTS);
                stays && ctx.open_to_guests(host)
            };
            let base = ctx.policy.hosts().keys().filter(stays).collect();
            // No host takes the vote for a guest that runs only until its window closes.
            let runs = |guest: Guest<'_>| {
                !guest.has_schedule() || self.problem.voters.contains(&guest.seen.host)
            };
            PoolProblem::among(ctx, base, self.options.clone(), &runs)
        };
        has_votes(ctx, &(set | self.free))
            && (!self.options.iter().any(emptied) || self.room.get_or_init(room).has_room(set))
    }

    fn saves(&self, new: &Hosts<'a>, old: &Hosts<'a>) -> bool {
        let cost = |set: &Hosts<'a>| set.iter().map(|host| self.problem.costs[*host]).sum();
        saves(cost(new), cost(old))
    }

    /// The voters if `set` is on. A voter that stays on for long remains one. Otherwise the vote
    /// returns to a usual voter that is on anyway, so that this does not sleep for a short time.
    fn voters(&self, set: &Hosts<'a>) -> Hosts<'a> {
        let (ctx, problem) = (self.ctx, self.problem);
        let on = |host: &&HostName| set.contains(*host) || self.free.contains(*host);
        let mut hosts: Vec<&'a HostName> = problem.hosts.iter().copied().filter(on).collect();
        hosts.sort_by_key(|host| {
            let votes = problem.voters.contains(*host);
            let long = problem.ready.get(*host).is_some_and(|stay| stay.long);
            let usual = ctx.quorum_hosts.is_usual(host) && self.free.contains(*host);
            (!(votes && long), !usual, !votes)
        });
        let mut voters = Hosts::new();
        for host in hosts {
            if !has_votes(ctx, &voters) {
                voters.insert(host);
            }
        }
        voters
    }
}

fn has_votes(ctx: &PlanContext<'_>, hosts: &Hosts<'_>) -> bool {
    hosts.iter().map(|host| votes_of(ctx, host)).sum::<u32>() >= ctx.quorum_hosts.open_votes
}

/// Whether a host that is not ready may be called. One that is missing as a voter is woken anyway.
fn may_call(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let coming =
        ctx.ledger.voters.called.contains_key(host) && !ctx.ledger.stopping().contains(host);
    (ctx.seen.is_absent(host) || coming)
        && ctx.policy.quorum().rescue == Rescue::Wake
        && !ctx.quorum_hosts.keeps_on(host)
        && !ctx.left_alone(host)
        && !kept_off(ctx, host)
}

/// Whether a call may not bring the host up soon.
fn is_hindered(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let record = ctx.ledger.host(host);
    let spent = !ctx.ledger.voters.called.contains_key(host) && !may_start(ctx, host);
    !record.member
        && (spent
            || record.failure(AttemptKind::Wake).is_some()
            || record.off.is_some_and(|off| off.is_unwanted())
            || ctx.policy.quiet_now(host, ctx.now).is_some())
}
