//! The clauses about a host that `spot.yaml` calls standalone.
//!
//! Such a host is powered off without a count of votes, so the owner's word is not enough. Nor is
//! `/cluster/status`: a member whose corosync has never started answers there like a standalone
//! host. Only its corosync.conf tells them apart.

use std::collections::BTreeMap;

use spot_messages::list;
use spot_model::{Answer, Question, RunState, StampedAnswer, Vmid};

use super::quorum::fresh_answer;
use super::{ask, ask_again, refuse_if, this_turn};
use crate::{ClauseInput, ClauseResult};

/// The host's corosync.conf names no other node. Checked before the first guest is stopped.
pub(crate) fn in_no_cluster(input: &ClauseInput<'_>) -> ClauseResult {
    let question = Question::OtherNodes(input.host().clone());
    let stamped = fresh_answer(input.seen, &question);
    refuse_other_nodes(input, question, stamped)
}

/// Repeats [`in_no_cluster`] with an answer from the turn of the request.
pub(crate) fn still_in_no_cluster(input: &ClauseInput<'_>) -> ClauseResult {
    let question = Question::OtherNodes(input.host().clone());
    let stamped = this_turn(input.seen, &question);
    refuse_other_nodes(input, question, stamped)
}

fn refuse_other_nodes(
    input: &ClauseInput<'_>,
    question: Question,
    stamped: Option<&StampedAnswer>,
) -> ClauseResult {
    match stamped.map(|stamped| &stamped.answer) {
        Some(Ok(Answer::OtherNodes(others))) => refuse_if(!others.is_empty(), || {
            refuse!("in_no_cluster", host = input.host(), others = list(others))
        }),
        Some(Err(gap)) => ask_again(question, gap.to_string()),
        Some(Ok(_)) | None => ask([question]),
    }
}

/// Every guest by the host's own report, including those hidden from the API token.
pub(super) fn reported_guests<'a>(
    input: &ClauseInput<'a>,
) -> Result<&'a BTreeMap<Vmid, RunState>, ClauseResult> {
    let question = Question::ReportedGuests(input.host().clone());
    match fresh_answer(input.seen, &question).map(|stamped| &stamped.answer) {
        Some(Ok(Answer::ReportedGuests(guests, _))) => Ok(guests),
        Some(Err(gap)) => Err(ask_again(question, gap.to_string())),
        Some(Ok(_)) | None => Err(ask([question])),
    }
}
