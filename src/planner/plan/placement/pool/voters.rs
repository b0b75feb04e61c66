//! Which hosts are on for their votes: the cheapest set that contains those that stay on anyway,
//! has the votes and carries the guests.
//!
//! Every member votes in corosync. A host "has the vote", or is a *voter*, if `spot` relies on it
//! for the quorum and therefore keeps it on. The hosts that are always on or that `quorum.voters`
//! names are fixed voters (`reasons/votes.rs`); only the rest are chosen here. The *usual* voters
//! are the cheapest that suffice. A more expensive host that is on anyway takes a *turn with the
//! vote*, so that a usual voter can sleep.
//!
//! The choice is made in four steps, one file each:
//!
//! 1. `pool/stay.rs` foresees how long each host is on without a vote.
//! 2. `cost` says what it costs to let that host have the vote. It is the list "Which host stays
//!    on for the quorum?" of `docs/reference/exceptions.md`.
//! 3. `search` finds the cheapest set among the `candidates`.
//! 4. `handover` says when a voter passes its vote on.
//!
//! The vote passes only to hosts that are ready. One that is off is *called* first, and the voter
//! stays what it is until then. The choice is journaled, and `reasons/votes.rs` follows it.

pub(in crate::plan) mod candidates;
pub(in crate::plan) mod cost;
mod handover;
pub(in crate::plan) mod search;

use std::collections::BTreeSet;

use spot_messages::coded;
use spot_model::HostName;

use self::candidates::{Candidates, Hosts, is_called};
use self::handover::Handover;
use self::search::VoterChoice;
use super::hysteresis::{may_start, out_of_starts};
use crate::ledger::Entry;
use crate::plan::context::{PlanContext, PlanDraft, StageOutput};
use crate::plan::placement::postponement::SleepWatches;
use crate::reasons::{Reason, ReasonSource};

/// Chooses the voters. If one of them will pass its vote on, its reason says when and to which
/// hosts.
pub fn choose(draft: &mut PlanDraft<'_>, sleep_watches: &mut SleepWatches) -> StageOutput {
    let ctx = &draft.context();
    let Some(candidates) = Candidates::collect(&ctx.cached()) else {
        return StageOutput::default();
    };

    let choice = search::best_choice(&ctx.cached(), &candidates, sleep_watches);
    let output = record_choice(ctx, &candidates, &choice);
    let handovers: Vec<_> = choice
        .voters
        .iter()
        .map(|&voter| (voter.clone(), handover::next_handover(ctx, &candidates, &choice, voter)))
        .collect();

    for (voter, handover) in &handovers {
        if let Some(handover) = handover {
            announce_handover(draft, voter, handover);
        }
        // `reasons/votes.rs` learns of a new voter only in the next plan, from the journal. Until
        // then this reason keeps the host from being drained.
        if !draft.wanted(voter) {
            let reason = Reason::new(ReasonSource::Votes, coded!(REASONS, "votes"), draft.now);
            draft.add_reason(voter, reason);
        }
    }
    output
}

/// The journal entry of a new choice, and the blocks of hosts that have no start left for a call.
fn record_choice(
    ctx: &PlanContext<'_>,
    candidates: &Candidates<'_>,
    choice: &VoterChoice<'_>,
) -> StageOutput {
    let (called, without_starts): (Hosts<'_>, Hosts<'_>) =
        choice.called.iter().partition(|host| is_called(ctx, host) || may_start(ctx, host));
    let mut output: StageOutput =
        without_starts.iter().map(|host| out_of_starts(ctx, host)).collect();

    let journaled = &ctx.ledger.voters;
    let missing = journaled.hosts.iter().filter(|host| is_missing_voter(ctx, candidates, host));
    let hosts: BTreeSet<HostName> = choice.voters.iter().copied().chain(missing).cloned().collect();
    if hosts != journaled.hosts || !called.iter().copied().eq(journaled.called.keys()) {
        let called = called.into_iter().cloned().collect();
        output.entries.push(Entry::VotersChosen { hosts, called });
    }
    output
}

/// A voter that is not ready stays a voter, so that it is woken until it is back.
fn is_missing_voter(ctx: &PlanContext<'_>, candidates: &Candidates<'_>, host: &HostName) -> bool {
    ctx.quorum_hosts.candidates.contains(host)
        && ctx.quorum_hosts.keeps_on(host)
        && !candidates.voters.contains(host)
}

/// Writes into the reason of a voter when it will pass the vote on, and to which hosts.
fn announce_handover(draft: &mut PlanDraft<'_>, voter: &HostName, handover: &Handover) {
    let Some(desired) = draft.desired.get_mut(voter) else { return };
    let successors = &handover.successors;
    for reason in desired.reasons.iter_mut().filter(|reason| reason.source == ReasonSource::Votes) {
        reason.until = handover.at;
        reason.sentence =
            format!("the cluster needs its votes until it is replaced by {successors}");
    }
}
