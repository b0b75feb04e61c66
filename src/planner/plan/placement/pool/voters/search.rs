//! The search for the cheapest set of hosts that has the votes and carries the guests.

use std::cell::{Cell, OnceCell};

use spot_model::{HostName, Question};

use super::candidates::{Candidates, Hosts, have_enough_votes, is_called, may_not_come};
use crate::facts::Guest;
use crate::facts::hosts::cost::{saves_enough, weighted};
use crate::facts::storages::keeps_server_on;
use crate::facts::usage::activity::use_state;
use crate::facts::usage::load::UseState;
use crate::plan::context::PlanContext;
use crate::plan::placement::capacity::is_any_guest_arriving;
use crate::plan::placement::pool::cheapest::cheapest;
use crate::plan::placement::pool::choice::{PoolProblem, is_uninhibited};
use crate::plan::placement::pool::stay::SHORTEST_VOTE_TURN;
use crate::plan::placement::postponement::{SleepWatches, defers_replacement};
use crate::plan::placement::staying::{kept_for_others, possible_disk_users};

pub struct VoterChoice<'a> {
    /// The voters from now on. All of them are ready.
    pub voters: Hosts<'a>,
    /// The hosts that are woken to take a vote over, or have no start left for that.
    pub called: Hosts<'a>,
    /// The voters once those are ready.
    pub next_voters: Hosts<'a>,
}

/// The cheapest choice of voters. A host gives up its vote only if it could then go off.
pub fn best_choice<'a>(
    ctx: &PlanContext<'a>,
    candidates: &Candidates<'a>,
    sleep_watches: &mut SleepWatches,
) -> VoterChoice<'a> {
    let mut free = candidates.free.clone();
    // Once a host has been woken to take a vote over, an inhibitor or a guest in use on the present
    // voter does not cancel that handover.
    let handover_has_begun = !ctx.ledger.voters.called.is_empty();

    loop {
        let choice = VoteSearch::new(ctx, candidates, &free).choose();
        if handover_has_begun {
            return choice;
        }

        let mut relieved = candidates.voters.difference(&choice.next_voters).copied();
        let still_on = relieved.find(|host| {
            !free.contains(*host) && stays_on_without_vote(ctx, candidates, host, sleep_watches)
        });
        let Some(still_on) = still_on else { return choice };
        // Replacing this voter would save nothing, so the search is repeated with it as free.
        free.insert(still_on);
    }
}

/// Whether an inhibitor or a guest in use would keep `voter` on after it has passed its vote on.
fn stays_on_without_vote(
    ctx: &PlanContext<'_>,
    candidates: &Candidates<'_>,
    voter: &HostName,
    sleep_watches: &mut SleepWatches,
) -> bool {
    // Inhibitors matter only if the voter would go off now, which it does without a reason.
    let has_reason_besides_vote = candidates.ready[voter].expected.has_reason_besides_vote();
    if !has_reason_besides_vote && !is_uninhibited(ctx, voter) {
        return true;
    }

    // The guests of this stand-in have gone quiet, so their use is about to end. If it kept the
    // vote, the usual voter would go off, only to be woken again a few minutes later.
    if candidates.stand_ins.contains(voter) && !is_used_now(ctx, voter) {
        return false;
    }

    defers_replacement(ctx, voter, sleep_watches)
}

fn is_used_now(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    ctx.running_on(host).any(|guest| use_state(ctx, guest) == UseState::Active)
}

/// Which hosts a search may take.
#[derive(Clone, Copy)]
enum Eligible {
    Ready,
    /// Also those that are off, if a call would bring them up soon.
    ReadyOrReachable,
    All,
}

/// The order in which hosts that are on get the vote.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub enum Precedence {
    /// A voter that stays on for two hours or more remains one, a usual voter first.
    UsualVoterThatStays,
    VoterThatStays,
    /// Otherwise the vote returns to a usual voter that is on anyway. That host would else go off,
    /// and be woken for the vote again within two hours.
    UsualVoterThatVotes,
    UsualVoter,
    Voter,
    Other,
}

/// The facts about a host that decide its [`Precedence`].
pub struct VoteClaim {
    pub is_voter: bool,
    /// The host is a usual voter, and is on anyway.
    pub is_usual: bool,
    /// The host stays on for two hours or more.
    pub stays_long: bool,
}

impl VoteClaim {
    pub fn precedence(&self) -> Precedence {
        if !self.is_voter {
            if self.is_usual { Precedence::UsualVoter } else { Precedence::Other }
        } else if self.stays_long {
            if self.is_usual { Precedence::UsualVoterThatStays } else { Precedence::VoterThatStays }
        } else if self.is_usual {
            Precedence::UsualVoterThatVotes
        } else {
            Precedence::Voter
        }
    }
}

struct VoteSearch<'s, 'a> {
    ctx: &'s PlanContext<'a>,
    candidates: &'s Candidates<'a>,
    /// The hosts that stay on whether or not they are chosen.
    free: &'s Hosts<'a>,
    /// The hosts that are on only if they are chosen, the cheapest first.
    options: Vec<&'a HostName>,
    /// Worked out only if a set is tried for which guests would have to move.
    room: OnceCell<PoolProblem<'s, 'a>>,
    /// Set when a set of hosts was judged by room that is not known for sure, because guests are
    /// moving or their configurations are being read. The result of the search is then discarded.
    has_used_uncertain_room: Cell<bool>,
}

impl<'s, 'a> VoteSearch<'s, 'a> {
    fn new(
        ctx: &'s PlanContext<'a>,
        candidates: &'s Candidates<'a>,
        free: &'s Hosts<'a>,
    ) -> VoteSearch<'s, 'a> {
        VoteSearch {
            ctx,
            candidates,
            free,
            options: candidates
                .by_cost
                .iter()
                .copied()
                .filter(|host| !free.contains(host))
                .collect(),
            room: OnceCell::new(),
            has_used_uncertain_room: Cell::new(false),
        }
    }

    fn choose(&self) -> VoterChoice<'a> {
        // Until their configurations have been read, it is not known which hosts guests keep on.
        let is_unread = |vmid| !self.ctx.seen.answers.contains_key(&Question::Guest(vmid));
        if possible_disk_users(self.ctx).into_iter().any(is_unread) {
            return self.unchanged();
        }

        let kept_on = self.best_of_ready_hosts();
        let voters = self.voters_among(&kept_on);
        let mut choice = VoterChoice { next_voters: voters.clone(), voters, called: Hosts::new() };
        self.call_cheaper_hosts(&kept_on, &mut choice);

        if self.has_used_uncertain_room.get() {
            return self.unchanged();
        }
        choice
    }

    /// The ready hosts to keep on. These are the present voters, unless they only stood in, fewer
    /// of them are enough, or other hosts cost a tenth less.
    fn best_of_ready_hosts(&self) -> Hosts<'a> {
        let regular = &self.candidates.voters - &self.candidates.stand_ins;
        let present = self.cheapest_set(Eligible::Ready, &(&regular - self.free));
        let best = self.cheapest_set(Eligible::Ready, &Hosts::new());
        if best.is_subset(&present) || self.is_worth_an_exchange(&best, &present) {
            best
        } else {
            present
        }
    }

    /// Calls hosts that are off if they cost a tenth less than those that are `kept_on`. If the
    /// cheapest host may not come up, for example because its last wake failed, it is called all
    /// the same, and a second round also calls the cheapest that is expected to come.
    fn call_cheaper_hosts(&self, kept_on: &Hosts<'a>, choice: &mut VoterChoice<'a>) {
        for eligible in [Eligible::All, Eligible::ReadyOrReachable] {
            let cheaper = self.cheapest_set(eligible, &Hosts::new());
            let next_voters = self.voters_among(&cheaper);
            if !self.is_worth_an_exchange(&cheaper, kept_on) || next_voters == choice.voters {
                return;
            }

            let called: Hosts<'a> = cheaper
                .difference(&choice.voters)
                .copied()
                .filter(|host| !self.candidates.is_ready(host) || is_called(self.ctx, host))
                .collect();
            let all_will_come =
                called.iter().all(|host| self.admits(Eligible::ReadyOrReachable, host));
            choice.called.extend(called);
            choice.next_voters = next_voters;
            if all_will_come {
                return;
            }
        }
    }

    fn unchanged(&self) -> VoterChoice<'a> {
        let Candidates { voters, by_cost, .. } = self.candidates;
        let called = by_cost
            .iter()
            .copied()
            .filter(|host| !voters.contains(*host))
            .filter(|host| is_called(self.ctx, host))
            .collect();
        VoterChoice { voters: voters.clone(), next_voters: voters.clone(), called }
    }

    fn admits(&self, eligible: Eligible, host: &HostName) -> bool {
        match eligible {
            Eligible::Ready => self.candidates.is_ready(host),
            Eligible::ReadyOrReachable => {
                self.candidates.is_ready(host) || !may_not_come(self.ctx, host)
            }
            Eligible::All => true,
        }
    }

    /// The cheapest options that contain `kept`, and that have the votes and carry the guests
    /// together with the free hosts.
    fn cheapest_set(&self, eligible: Eligible, kept: &Hosts<'a>) -> Hosts<'a> {
        let mut open = self.options.clone();
        open.retain(|host| self.admits(eligible, host) && !kept.contains(host));
        open.sort_by_key(|host| self.weight(host));

        let costs: Vec<u64> = open.iter().map(|host| self.weight(host)).collect();
        let chosen = cheapest(&costs, |chosen| {
            let set = with_chosen(kept, &open, chosen);
            self.contains_its_servers(&set, &open) && self.is_enough(&set)
        });
        with_chosen(kept, &open, &chosen)
    }

    /// The cost of a host in the search. A host that is on gets a discount, so that no host is
    /// woken to replace one that costs about the same.
    fn weight(&self, host: &HostName) -> u64 {
        let is_on = self.candidates.is_ready(host) || is_called(self.ctx, host);
        weighted(self.candidates.costs[host], is_on)
    }

    /// Whether `set` includes every `open` host that it would keep on anyway: the servers of its
    /// storages, and the hosts of guests that its own guests need. A set without them would look
    /// cheaper than it is.
    fn contains_its_servers(&self, set: &Hosts<'a>, open: &[&'a HostName]) -> bool {
        let mut left_out = open.iter().filter(|host| !set.contains(**host));
        let stays_on = |host: &HostName| set.contains(host) || self.takes_guests_anyway(host);
        !left_out.any(|server| {
            self.serves_storage_to(server, set)
                || kept_for_others(self.ctx, server, &stays_on).is_some()
        })
    }

    fn serves_storage_to(&self, server: &HostName, set: &Hosts<'a>) -> bool {
        set.iter().any(|host| keeps_server_on(self.ctx, host, server))
    }

    fn is_enough(&self, set: &Hosts<'a>) -> bool {
        have_enough_votes(self.ctx, &(set | self.free)) && self.carries_the_guests(set)
    }

    fn carries_the_guests(&self, set: &Hosts<'a>) -> bool {
        let mut left_out = self.options.iter().filter(|host| !set.contains(*host));
        if left_out.all(|host| self.ctx.runs_no_guest(host)) {
            return true;
        }

        let room = self.room.get_or_init(|| self.measure_room());
        if !room.certain || is_any_guest_arriving(self.ctx) {
            self.has_used_uncertain_room.set(true);
        }
        room.has_room(set)
    }

    fn measure_room(&self) -> PoolProblem<'s, 'a> {
        let base =
            self.ctx.policy.hosts().keys().filter(|host| self.takes_guests_anyway(host)).collect();
        PoolProblem::among(self.ctx, base, self.options.clone(), &|guest: Guest<'_>| {
            // No host takes the vote for a guest that runs only until its window closes.
            !guest.has_schedule() || self.candidates.voters.contains(&guest.seen.host)
        })
    }

    fn takes_guests_anyway(&self, host: &HostName) -> bool {
        let ctx = self.ctx;
        let is_candidate = ctx.quorum_hosts.candidates.contains(host);
        let is_on_for_long = !is_candidate && ctx.stays_on_for(host, SHORTEST_VOTE_TURN);
        let stays_on = self.free.contains(host) || is_on_for_long;
        stays_on && ctx.open_to_guests(host)
    }

    fn is_worth_an_exchange(&self, new: &Hosts<'a>, old: &Hosts<'a>) -> bool {
        saves_enough(self.cost_of(new), self.cost_of(old))
    }

    fn cost_of(&self, set: &Hosts<'a>) -> u64 {
        set.iter().map(|host| self.candidates.costs[*host]).sum()
    }

    /// The voters if `set` and the free hosts are on: no more of them than the quorum needs.
    fn voters_among(&self, set: &Hosts<'a>) -> Hosts<'a> {
        let mut on = self.candidates.by_cost.clone();
        on.retain(|host| set.contains(*host) || self.free.contains(*host));
        on.sort_by_key(|host| self.precedence(host));

        let mut voters = Hosts::new();
        for host in on {
            if have_enough_votes(self.ctx, &voters) {
                break;
            }
            voters.insert(host);
        }
        voters
    }

    fn precedence(&self, host: &HostName) -> Precedence {
        let is_voter = self.candidates.voters.contains(host);
        let stays_long =
            self.candidates.ready.get(host).is_some_and(|stay| stay.expected.is_long());
        let is_usual = self.ctx.quorum_hosts.is_usual(host) && self.free.contains(host);
        VoteClaim { is_voter, is_usual, stays_long }.precedence()
    }
}

/// `kept`, and those of the `open` hosts that are `chosen`.
fn with_chosen<'a>(kept: &Hosts<'a>, open: &[&'a HostName], chosen: &[bool]) -> Hosts<'a> {
    open.iter()
        .zip(chosen)
        .filter(|(_, chosen)| **chosen)
        .map(|(host, _)| *host)
        .chain(kept.iter().copied())
        .collect()
}
