//! One host at one future time: the reasons that it will have then, and how good its claim to the
//! vote will be.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::HostName;
use spot_policy::Policy;

use super::wake_limits::WakeLimits;
use crate::facts::hosts::cost::weighted;
use crate::ledger::NOTICE_BEFORE_SLEEP;
use crate::plan::placement::pool::stay::{ExpectedStay, SHORTEST_VOTE_TURN};
use crate::plan::placement::pool::voters::candidates::SHORTEST_HANDOVER;
use crate::plan::placement::pool::voters::cost::{
    Instruction, ReadyHost, Role, VoteCost, vote_cost,
};
use crate::plan::placement::pool::voters::search::{Precedence, VoteClaim};
use crate::plan::timeline::own_hours::{OwnHours, OwnPeriod, Wakes};
use crate::plan::timeline::settings::wakes_for_votes;
use crate::plan::timeline::{Ending, HostOutlook, StaySource, Trust};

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
    /// It is off, and only a lost quorum would wake it.
    Rescue,
}

/// A candidate at the beginning of an interval.
pub(super) struct CandidateState<'a> {
    pub policy: &'a Policy,
    pub host: &'a HostName,
    pub outlook: &'a HostOutlook,
    pub at: Timestamp,
    pub hours: &'a OwnHours<'a>,
    pub limits: WakeLimits,
    pub was_on: bool,
    pub was_voter: bool,
    pub was_on_for_vote: bool,
    /// A voter was on for its own reasons, and begins a handover shortly before they end.
    pub is_handover_early: bool,
    /// It has stayed on since another host took a regular turn with its vote.
    pub was_relieved: bool,
    pub without_starts_until: Option<Timestamp>,
}

impl CandidateState<'_> {
    pub fn is_paused(&self) -> bool {
        self.outlook.kept_off_if(self.hours.assumption).any(|pause| pause.contains(&self.at))
    }

    fn is_sent_off(&self) -> bool {
        self.outlook.pauses.iter().any(|pause| pause.contains(&self.at))
    }

    /// Whether it needs no wake. That includes its notice and its `min_on`.
    fn is_up(&self) -> bool {
        self.was_on || self.limits.is_still_on(self.at)
    }

    fn quiet_until(&self) -> Option<Timestamp> {
        self.outlook.quiet_until(self.policy, self.host, self.at)
    }

    /// Whether the vote alone may keep the host on, or have it woken.
    fn may_be_on_for_vote(&self) -> bool {
        if self.is_paused() {
            return false;
        }
        self.is_up() || self.may_be_woken()
    }

    fn may_be_woken(&self) -> bool {
        wakes_for_votes(self.policy.quorum())
            && self.wake_delay().is_none_or(|until| until <= self.at)
            && self.quiet_until().is_none()
    }

    /// Until when its `starts_a_day` or its `min_off` prevents a wake for its vote.
    fn wake_delay(&self) -> Option<Timestamp> {
        if self.hours.assumption.is_hindered {
            self.limits.delay(self.policy, &self.outlook.terms)
        } else {
            self.without_starts_until
        }
    }

    /// Its own periods, if it is on or one of them wakes it.
    pub fn reasons(&self) -> impl Iterator<Item = &OwnPeriod<'_>> {
        let wakes = |period: &OwnPeriod<'_>| match period.wakes {
            Wakes::Never => false,
            Wakes::OutsideQuietHours => self.quiet_until().is_none(),
            Wakes::Always => true,
        };
        let is_on = self.is_up() || self.hours.at(self.at).any(wakes);
        self.hours.at(self.at).filter(move |_| is_on)
    }

    pub fn has_reason(&self) -> bool {
        self.reasons().next().is_some()
    }

    /// Upkeep earns no turn with the vote, but a usual voter that is on for it takes its vote back.
    pub fn is_on_for_upkeep(&self) -> bool {
        self.reasons().any(|period| {
            period.trust == Trust::Ignored && period.reason.source() == StaySource::Demand
        })
    }

    /// Whether it would be on for a reason of its own. A voter's wait for a window counts as time
    /// with the vote, unless it was woken for that window.
    pub fn is_in_own_stay(&self) -> bool {
        self.reasons().filter(|period| period.trust != Trust::Ignored).any(|period| {
            let is_woken_for_it = period.wakes != Wakes::Never && !self.was_on_for_vote;
            period.reason.source() != StaySource::Delay
                && (!period.is_ahead || !self.was_voter || is_woken_for_it)
        })
    }

    /// Its limits after an interval that lasts `until` then, in which it may be `on_for_vote`.
    pub fn limits_after(&self, until: Timestamp, is_on_for_vote: bool) -> WakeLimits {
        let mut limits = self.limits;
        let has_reason = self.has_reason();
        if !is_on_for_vote && !has_reason {
            return limits;
        }

        if !self.is_up() {
            limits.stay_on_until(self.at + self.outlook.terms.min_on);
            if !has_reason && self.hours.assumption.is_hindered {
                limits.count_start(self.policy, self.at);
            }
        }
        let gets_notice = is_on_for_vote && self.hours.gets_notice_at(until);
        let due = if gets_notice { until + NOTICE_BEFORE_SLEEP } else { until };
        let overrun = self.outlook.overrun_if(self.hours.assumption.ending);
        limits.stay_on_until(due.checked_add(overrun).unwrap_or(Timestamp::MAX));
        limits
    }

    /// Whether a turn that it begins now may end at any time.
    pub fn may_begin_uncertain_turn(&self) -> bool {
        !self.was_voter && self.reasons().any(|period| period.reason.has_unknown_end())
    }

    /// Whether it may have the vote all the time, because other hosts would keep it on anyway.
    fn may_vote_as_server(&self) -> bool {
        self.hours.assumption.ending == Ending::Late
            && !self.outlook.users.is_empty()
            && self.may_be_on_for_vote()
    }

    /// The facts by which [`vote_cost`] will decide.
    pub fn describe(&self, is_usual_voter: bool) -> ReadyHost {
        let stay =
            self.reasons().map(|period| self.expected_stay(period)).max().unwrap_or_default();

        // As in `stays_indefinitely`, an obstacle does not count while a person may switch the host
        // off at any moment.
        let is_distrusted = || {
            self.reasons().filter(|period| !period.reason.is_window()).any(|period| {
                period.trust == Trust::PowerButton
                    || matches!(period.trust, Trust::From(from) if self.at < from)
            })
        };
        let is_stuck = self.may_vote_as_server()
            || (self.outlook.obstacle.is_some() && (self.was_on || self.has_reason()));
        let instruction = if self.outlook.set_aside.is_some() {
            Some(Instruction::LeaveAlone)
        } else if self.is_sent_off() && !stay.has_reason_besides_vote() {
            Some(Instruction::GoOff)
        } else {
            None
        };

        ReadyHost {
            role: if self.was_voter { Role::Voter } else { Role::Bystander },
            is_usual_voter,
            stay: if is_stuck && !is_distrusted() { ExpectedStay::Indefinitely } else { stay },
            instruction,
            window_opens_soon: self.window_opens_soon(),
        }
    }

    /// How a reason counts for the vote.
    fn expected_stay(&self, period: &OwnPeriod<'_>) -> ExpectedStay {
        // A host is woken a little before its window or lease begins, so one of exactly two hours
        // is enough to get the vote. It needs more if it has the vote already, or if quiet hours or
        // a pause have delayed its wake.
        let is_woken_late = !self.is_up()
            && period.reason.is_window()
            && period.reason.stated_times().start < self.at;
        let decided_at = if self.was_voter || is_woken_late {
            self.at + Duration::from_secs(1)
        } else if self.was_on && self.is_handover_early {
            self.at - SHORTEST_HANDOVER
        } else {
            self.at
        };
        let two_hours_later = decided_at + SHORTEST_VOTE_TURN;
        match period.trust {
            Trust::From(from) if from <= self.at && two_hours_later <= period.reason_ends => {
                ExpectedStay::TwoHoursOrMore
            }
            Trust::From(_) | Trust::KeepsVote => ExpectedStay::BeyondHandover,
            Trust::PowerButton | Trust::Rebooted => ExpectedStay::PowerButton,
            Trust::Ignored => ExpectedStay::NoReason,
        }
    }

    /// Whether a window or a lease of its own begins within two hours, outside of any pause.
    fn window_opens_soon(&self) -> bool {
        if self.is_paused() {
            return false;
        }

        self.hours
            .after(self.at)
            .iter()
            .take_while(|period| period.times.start < self.at + SHORTEST_VOTE_TURN)
            .any(|period| {
                !period.is_ahead && period.wakes != Wakes::Never && period.trust != Trust::Ignored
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
            return wakes_for_votes(self.policy.quorum()).then_some(VoterPriority::Rescue);
        }
        Some(if vote_cost == VoteCost::KeepsItOn {
            VoterPriority::Costs(weighted(cost, host.role == Role::Voter))
        } else {
            VoterPriority::Unsuitable
        })
    }

    /// The times at which its priority may change. Some of them may be in the past.
    pub fn edges(&self, is_voter: bool) -> Vec<Timestamp> {
        let mut edges: Vec<_> =
            self.hours.pauses.iter().flat_map(|pause| [pause.start, pause.end]).collect();
        edges.extend(self.hours.after(self.at).first().map(|period| period.times.start));
        edges.extend(self.quiet_until());
        if !is_voter && !self.has_reason() {
            edges.extend(self.wake_delay());
        }
        for period in self.reasons() {
            edges.extend([period.times.end, period.reason_ends - SHORTEST_VOTE_TURN]);
            if let Trust::From(trusted) = period.trust {
                edges.push(trusted);
            }
        }

        // A reason without an end is stored as ending at `Timestamp::MAX`, which is no edge.
        edges.retain(|edge| *edge < Timestamp::MAX - SHORTEST_VOTE_TURN);
        edges
    }
}
