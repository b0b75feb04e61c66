//! One host at one future time: the reasons that it will have then, and how good its claim to the
//! vote will be.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::HostName;
use spot_policy::Policy;

use crate::plan::placement::pool::outlook::{Ending, HostOutlook, Trust};
use crate::plan::placement::pool::stay::{ExpectedStay, SHORTEST_VOTE_TURN};
use crate::plan::placement::pool::voters::cost::{
    Instruction, ReadyHost, Role, VoteCost, vote_cost,
};
use crate::plan::placement::pool::voters::search::{Precedence, VoteClaim};
use crate::reasons::cost::weighted;

/// The order in which hosts will get the vote.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum VoterPriority {
    /// It stays on anyway.
    Free(Precedence),
    /// It would be on only for the vote, at this cost.
    Costs(u64),
    /// It is on, and is taken only if no other host can vote.
    Unsuitable,
    /// It has the vote, but its owner wants it off.
    SentOff,
    /// Its owner wants it off, and it has passed its vote on. It does not get it back from another
    /// host that was sent off.
    SentOffWithoutVote,
    /// It is off, and is not woken only to replace a cheaper voter that was sent off.
    LastResort,
}

/// A candidate at the beginning of an interval.
pub(super) struct CandidateState<'a> {
    pub policy: &'a Policy,
    pub host: &'a HostName,
    pub outlook: &'a HostOutlook,
    pub at: Timestamp,
    pub ending: Ending,
    pub was_on: bool,
    pub was_voter: bool,
    /// It has stayed on since another host took a regular turn with its vote.
    pub was_relieved: bool,
    pub without_starts_until: Option<Timestamp>,
}

impl CandidateState<'_> {
    pub fn is_paused(&self) -> bool {
        self.outlook.is_paused_at(self.at, self.ending)
    }

    fn quiet_until(&self) -> Option<Timestamp> {
        self.outlook.quiet_until(self.policy, self.host, self.at)
    }

    /// Whether the vote alone may keep the host on, or have it woken.
    fn may_be_on_for_vote(&self) -> bool {
        if self.is_paused() {
            return false;
        }
        self.was_on || self.may_be_woken()
    }

    /// Whether its quiet hours and its `starts_a_day` allow a wake for its vote.
    fn may_be_woken(&self) -> bool {
        let has_starts_left = self.without_starts_until.is_none_or(|until| until <= self.at);
        has_starts_left && self.quiet_until().is_none()
    }

    /// The end of each of its own reasons, and how that reason counts.
    pub fn reasons(&self) -> Vec<(Timestamp, Trust)> {
        let &CandidateState { policy, host, outlook, at, ending, .. } = self;
        let follows_routine = !self.is_paused() && (self.was_on || self.quiet_until().is_none());
        let window = policy
            .opening(host, at, &[])
            .filter(|(name, _)| follows_routine && !outlook.awaits_prices(name, at))
            .map(|(_, window)| {
                let pauses =
                    outlook.pauses.iter().map(|pause| pause.start).filter(|from| at < *from);
                (pauses.chain(window.closes).min().unwrap_or(Timestamp::MAX), Trust::From(at))
            });

        outlook
            .stays
            .iter()
            .filter(|stay| {
                (stay.from..stay.end(ending)).contains(&at) && (follows_routine || !stay.is_routine)
            })
            .map(|stay| (stay.end(ending), stay.trust))
            .chain(window)
            .collect()
    }

    /// The facts by which [`vote_cost`] will decide.
    pub fn describe(&self, is_usual_voter: bool) -> ReadyHost {
        let reasons = self.reasons();
        let stay = reasons
            .iter()
            .map(|(end, trust)| self.expected_stay(*end, *trust))
            .max()
            .unwrap_or_default();

        // As in `stays_indefinitely`, an obstacle does not count while a person may switch the host
        // off at any moment.
        let is_distrusted = reasons.iter().any(|(_, trust)| {
            *trust == Trust::PowerButton || matches!(*trust, Trust::From(from) if self.at < from)
        });
        let is_stuck = self.outlook.obstacle.is_some() && (self.was_on || !reasons.is_empty());
        let instruction = if self.outlook.set_aside.is_some() {
            Some(Instruction::LeaveAlone)
        } else if self.is_paused() && !stay.has_reason_besides_vote() {
            Some(Instruction::GoOff)
        } else {
            None
        };

        ReadyHost {
            role: if self.was_voter { Role::Voter } else { Role::Bystander },
            is_usual_voter,
            stay: if is_stuck && !is_distrusted { ExpectedStay::Indefinitely } else { stay },
            instruction,
            window_opens_soon: self.window_opens_soon(),
        }
    }

    /// How a reason that lasts until `end` counts for the vote.
    fn expected_stay(&self, end: Timestamp, trust: Trust) -> ExpectedStay {
        // A host is woken a little before its window or lease begins, so one of exactly two hours
        // is enough to get the vote. A host that has the vote already needs more than two hours.
        let margin = if self.was_voter { Duration::from_secs(1) } else { Duration::ZERO };
        let two_hours_later = self.at + SHORTEST_VOTE_TURN + margin;
        match trust {
            Trust::From(from) if from <= self.at && two_hours_later <= end => {
                ExpectedStay::TwoHoursOrMore
            }
            Trust::From(_) | Trust::KeepsVote => ExpectedStay::BeyondHandover,
            Trust::PowerButton => ExpectedStay::PowerButton,
            Trust::Ignored => ExpectedStay::NoReason,
        }
    }

    /// Whether a window or a lease of its own begins within two hours, outside of any pause.
    fn window_opens_soon(&self) -> bool {
        if self.is_paused() {
            return false;
        }

        let &CandidateState { policy, host, outlook, at, ending, .. } = self;
        let window = policy.next_opening(host, at, &[]).map(|(_, window)| window.opens);
        outlook
            .stays
            .iter()
            .filter(|stay| stay.trust != Trust::Ignored)
            .map(|stay| stay.from)
            .chain(window)
            .any(|opens| {
                at < opens
                    && opens < at + SHORTEST_VOTE_TURN
                    && !outlook.is_paused_at(opens, ending)
            })
    }

    /// `None` if it is off, and is not woken for its vote.
    pub fn priority(
        &self,
        host: &ReadyHost,
        cost: u64,
        turns_allowed: bool,
    ) -> Option<VoterPriority> {
        let is_on = self.was_voter || host.stay.has_reason_besides_vote();
        if is_on && host.instruction == Some(Instruction::GoOff) {
            return Some(if self.was_voter {
                VoterPriority::SentOff
            } else {
                VoterPriority::SentOffWithoutVote
            });
        }

        let vote_cost = vote_cost(host, turns_allowed);
        if vote_cost == VoteCost::Free {
            let claim = VoteClaim {
                is_voter: self.was_voter,
                is_usual: host.is_usual_voter,
                stays_long: host.stay.is_long(),
            };
            return Some(VoterPriority::Free(claim.precedence()));
        }

        if host.instruction == Some(Instruction::LeaveAlone) {
            return Some(VoterPriority::Unsuitable);
        }
        if !is_on && !self.may_be_on_for_vote() {
            return None;
        }
        Some(if vote_cost == VoteCost::KeepsItOn {
            VoterPriority::Costs(weighted(cost, host.role == Role::Voter))
        } else {
            VoterPriority::Unsuitable
        })
    }

    /// The times at which its priority may change. Some of them may be in the past.
    pub fn edges(&self) -> Vec<Timestamp> {
        let &CandidateState { policy, host, outlook, at, ending, .. } = self;
        let mut edges: Vec<_> = outlook.stays.iter().map(|stay| stay.from).collect();
        edges.extend(policy.next_opening(host, at, &[]).map(|(_, window)| window.opens));
        edges.extend(outlook.pauses_if(ending).flat_map(|pause| [pause.start, pause.end]));
        edges.extend(self.quiet_until());
        edges.extend(self.without_starts_until);
        for (end, trust) in self.reasons() {
            let two_hours_before_end = end - SHORTEST_VOTE_TURN;
            edges.extend([end, two_hours_before_end]);
            if let Trust::From(trusted) = trust {
                edges.push(trusted);
            }
        }

        // A reason without an end is stored as ending at `Timestamp::MAX`, which is no edge.
        edges.retain(|edge| *edge < Timestamp::MAX - SHORTEST_VOTE_TURN);
        edges
    }
}
