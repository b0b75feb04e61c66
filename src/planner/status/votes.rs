//! The current votes, how reliable they are, and the hosts that are on for them.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_messages::{ReasonCode, codes};
use spot_model::{Answer, EvidenceKind, HostName, Observation, Question};
use spot_policy::EvidencePolicy;

use super::hosts::HostView;
use crate::ledger::{CountQDevice, Ledger, VoteCount};

/// Older runtime votes are ignored; the configured ones are then shown and marked as such.
const RUNTIME_VOTES_WITHIN: Duration = Duration::from_secs(60);

codes! {
    /// Where votes come from: the members' own count, or the weaker corosync.conf.
    EvidenceCode { Runtime "runtime" Configured "configured" }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct VotesView {
    pub expected: Option<u32>,
    pub present: Option<u32>,
    pub needed: Option<u32>,
    /// How many votes exceed the majority; negative without quorum.
    pub spare: Option<i64>,
    pub source: Option<EvidenceCode>,
}

/// A host that is on for its vote, or is to take one over.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct VoterView {
    pub host: HostName,
    pub sentence: String,
    /// When it passes the vote on; `null` if that is not foreseen.
    pub until: Option<Timestamp>,
}

impl VoterView {
    pub fn all(hosts: &[HostView]) -> Vec<VoterView> {
        let of_host = |host: &HostView| {
            let reason = host
                .reasons
                .iter()
                .find(|reason| matches!(reason.code, ReasonCode::Votes | ReasonCode::NextVoter))?;
            let sentence = reason.sentence.clone();
            Some(VoterView { host: host.name.clone(), sentence, until: reason.until })
        };
        hosts.iter().filter_map(of_host).collect()
    }
}

/// The votes as the members count them, otherwise the configured ones, otherwise unknown.
pub(super) fn votes(seen: &Observation, ledger: &Ledger) -> VotesView {
    runtime_votes(seen).or_else(|| configured_votes(seen, ledger)).unwrap_or_default()
}

/// Uses the newest answer of any member; members of one ring agree.
fn runtime_votes(seen: &Observation) -> Option<VotesView> {
    let (_, newest) = seen
        .answers
        .iter()
        .filter(|(_, stamped)| seen.at.since(stamped.asked) <= RUNTIME_VOTES_WITHIN)
        .filter_map(|(question, stamped)| match (question, &stamped.answer) {
            (Question::Evidence(host), Ok(Answer::Evidence(evidence))) => {
                let member = seen.is_member(host);
                member.then_some((stamped.asked.monotonic, evidence))
            }
            _ => None,
        })
        .max_by_key(|(asked, _)| *asked)?;

    // A host has joined or left since the answer, so it no longer describes the current members.
    if newest.members.keys().cloned().collect::<BTreeSet<_>>() != seen.members() {
        return None;
    }
    // The QDevice has failed or returned since then.
    if seen.quorate == Some(!newest.quorate) {
        return None;
    }

    Some(VotesView {
        expected: Some(newest.expected),
        present: Some(newest.total),
        needed: Some(newest.quorum),
        spare: Some(i64::from(newest.total) - i64::from(newest.quorum)),
        source: Some(EvidenceCode::Runtime),
    })
}

/// Computed from corosync.conf and the members, as recorded in the ledger.
fn configured_votes(seen: &Observation, ledger: &Ledger) -> Option<VotesView> {
    seen.quorate?;
    let VoteCount { expected, present, needed } =
        ledger.vote_count(&seen.members(), CountQDevice::IfVoting)?;
    Some(VotesView {
        expected: Some(expected),
        present: Some(present),
        needed: Some(needed),
        spare: Some(i64::from(present) - i64::from(needed)),
        source: Some(EvidenceCode::Configured),
    })
}

pub(super) fn evidence_word(evidence: EvidencePolicy) -> EvidenceCode {
    match EvidenceKind::from(evidence) {
        EvidenceKind::Runtime => EvidenceCode::Runtime,
        EvidenceKind::Configured => EvidenceCode::Configured,
    }
}

/// A sentence shown wherever the configured evidence weakens the safety check.
pub(super) fn evidence_weakness(evidence: EvidencePolicy) -> Option<String> {
    match EvidenceKind::from(evidence) {
        EvidenceKind::Runtime => None,
        EvidenceKind::Configured => Some(
            "with `quorum: {evidence: configured}`, spot cannot see changed votes or a dead \
             QDevice"
                .to_owned(),
        ),
    }
}
