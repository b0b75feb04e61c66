//! What it costs to let a host that is on have the vote.
//!
//! This is the list "Which host stays on for the quorum?" of `docs/reference/exceptions.md`, as far
//! as it is about hosts that are on. Each case has an arm in [`vote_cost`] and a test below.

use crate::plan::placement::pool::stay::ExpectedStay;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VoteCost {
    /// Nothing, because it stays on anyway. The search prefers such a host to all others.
    Free,
    /// Its power, because it would otherwise go off.
    KeepsItOn,
    /// It is not considered.
    Unsuitable,
}

/// What a host has to do with the vote at present.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// It has the vote.
    Voter,
    /// It has the vote only because a usual voter was missing, and that one is back.
    StandIn,
    /// It was woken to take the vote over.
    Called,
    /// It has no vote, and was not woken for one.
    Bystander,
}

/// What the owner has said about a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Instruction {
    /// It is frozen or in maintenance, and so stays as it is.
    LeaveAlone,
    /// `spot down`.
    GoOff,
}

/// A host that is on and ready.
#[derive(Clone, Copy, Debug)]
pub struct ReadyHost {
    pub role: Role,
    /// It is among the cheapest hosts that have the votes, which vote when no other host is on.
    pub is_usual_voter: bool,
    pub stay: ExpectedStay,
    pub instruction: Option<Instruction>,
    /// A window of its own opens within two hours.
    pub window_opens_soon: bool,
}

/// The first arm that fits decides.
pub fn vote_cost(host: &ReadyHost, turns_allowed: bool) -> VoteCost {
    use ExpectedStay::{
        BeyondHandover, Briefly, Indefinitely, Inhibited, NoReason, PowerButton, TwoHoursOrMore,
    };
    let is_voter = matches!(host.role, Role::Voter | Role::StandIn);
    let is_newcomer = host.role == Role::Bystander && !host.is_usual_voter;
    match host.stay {
        // A host that is frozen or was sent off gets no vote, but a frozen voter keeps its own.
        _ if host.instruction.is_some() && !is_voter => VoteCost::Unsuitable,
        _ if host.instruction == Some(Instruction::LeaveAlone) => VoteCost::Free,
        // A host that can never go off takes the vote, even if turns with the vote are not allowed.
        Indefinitely => VoteCost::Free,
        // A host that stays on for two hours or more takes a turn with the vote.
        TwoHoursOrMore | Inhibited if turns_allowed => VoteCost::Free,
        // A host that is on for less, or for its power button, replaces no cheaper voter.
        TwoHoursOrMore | BeyondHandover | PowerButton | Briefly if is_newcomer => {
            VoteCost::Unsuitable
        }
        // If turns with the vote are not allowed, it stays with the cheapest hosts.
        _ if !turns_allowed => VoteCost::KeepsItOn,
        // A stand-in counts with its power, so that the usual voter gets the vote back.
        _ if host.role == Role::StandIn => VoteCost::KeepsItOn,
        // A voter keeps the vote until it is time to wake the cheaper host.
        BeyondHandover if is_voter => VoteCost::Free,
        // A usual voter needs no two hours: its reason only has to outlast a handover.
        BeyondHandover | PowerButton if host.is_usual_voter => VoteCost::Free,
        // A voter does not sleep for less than two hours before its own window.
        _ if is_voter && host.window_opens_soon => VoteCost::Free,
        // Any other host would go off without the vote.
        TwoHoursOrMore | Inhibited | BeyondHandover | PowerButton | Briefly | NoReason => {
            VoteCost::KeepsItOn
        }
    }
}

#[cfg(test)]
mod tests {
    use ExpectedStay::*;
    use VoteCost::*;

    use super::*;

    const TURNS: bool = true;
    const NO_TURNS: bool = false;

    /// An expensive host without the vote.
    fn bystander(stay: ExpectedStay) -> ReadyHost {
        ReadyHost {
            role: Role::Bystander,
            is_usual_voter: false,
            stay,
            instruction: None,
            window_opens_soon: false,
        }
    }

    fn voter(stay: ExpectedStay) -> ReadyHost {
        ReadyHost { role: Role::Voter, ..bystander(stay) }
    }

    fn usual_voter(stay: ExpectedStay) -> ReadyHost {
        ReadyHost { is_usual_voter: true, ..bystander(stay) }
    }

    #[test]
    fn a_host_that_is_frozen_or_was_sent_off_gets_no_vote() {
        for instruction in [Instruction::LeaveAlone, Instruction::GoOff] {
            let host = ReadyHost { instruction: Some(instruction), ..usual_voter(Indefinitely) };
            assert_eq!(vote_cost(&host, TURNS), Unsuitable);
        }
    }

    #[test]
    fn a_frozen_voter_keeps_the_vote_and_one_that_was_sent_off_may_lose_it() {
        let instructed =
            |instruction| ReadyHost { instruction: Some(instruction), ..voter(NoReason) };
        assert_eq!(vote_cost(&instructed(Instruction::LeaveAlone), NO_TURNS), Free);
        assert_eq!(vote_cost(&instructed(Instruction::GoOff), TURNS), KeepsItOn);
    }

    #[test]
    fn a_host_that_can_never_go_off_takes_the_vote_even_without_turns() {
        assert_eq!(vote_cost(&bystander(Indefinitely), NO_TURNS), Free);
    }

    #[test]
    fn a_host_that_stays_on_for_two_hours_takes_a_turn() {
        assert_eq!(vote_cost(&bystander(TwoHoursOrMore), TURNS), Free);
        assert_eq!(vote_cost(&bystander(Inhibited), TURNS), Free);
    }

    #[test]
    fn a_host_that_is_on_for_a_short_time_or_its_button_replaces_no_cheaper_voter() {
        for stay in [BeyondHandover, PowerButton, Briefly] {
            assert_eq!(vote_cost(&bystander(stay), TURNS), Unsuitable);
            let called = ReadyHost { role: Role::Called, ..bystander(stay) };
            assert_eq!(vote_cost(&called, TURNS), KeepsItOn, "it was woken for the vote");
        }
    }

    #[test]
    fn without_turns_the_vote_stays_with_the_cheapest_hosts() {
        assert_eq!(vote_cost(&bystander(TwoHoursOrMore), NO_TURNS), Unsuitable);
        assert_eq!(vote_cost(&voter(TwoHoursOrMore), NO_TURNS), KeepsItOn);
    }

    #[test]
    fn a_stand_in_gives_the_vote_back_unless_it_stays_on_for_two_hours() {
        let stand_in = |stay| ReadyHost { role: Role::StandIn, ..bystander(stay) };
        assert_eq!(vote_cost(&stand_in(BeyondHandover), TURNS), KeepsItOn);
        assert_eq!(vote_cost(&stand_in(TwoHoursOrMore), TURNS), Free);
    }

    #[test]
    fn a_voter_keeps_the_vote_until_it_is_time_to_wake_the_cheaper_host() {
        assert_eq!(vote_cost(&voter(BeyondHandover), TURNS), Free);
        assert_eq!(vote_cost(&voter(Briefly), TURNS), KeepsItOn);
    }

    #[test]
    fn a_usual_voter_takes_the_vote_if_its_reason_outlasts_a_handover() {
        assert_eq!(vote_cost(&usual_voter(BeyondHandover), TURNS), Free);
        assert_eq!(vote_cost(&usual_voter(PowerButton), TURNS), Free);
        assert_eq!(vote_cost(&usual_voter(Briefly), TURNS), KeepsItOn);
    }

    #[test]
    fn a_voter_does_not_sleep_just_before_its_own_window() {
        let before_window = |host| ReadyHost { window_opens_soon: true, ..host };
        assert_eq!(vote_cost(&before_window(voter(NoReason)), TURNS), Free);
        assert_eq!(vote_cost(&before_window(bystander(NoReason)), TURNS), KeepsItOn);
    }

    #[test]
    fn any_other_host_costs_its_power() {
        assert_eq!(vote_cost(&voter(NoReason), TURNS), KeepsItOn);
        assert_eq!(vote_cost(&voter(PowerButton), TURNS), KeepsItOn);
    }
}
