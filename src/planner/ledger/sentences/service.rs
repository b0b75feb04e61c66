//! Sentences about the service itself: its start, its clock and its policies.

use std::time::Duration;

use spot_messages::{ModeCode, about};

use crate::ledger::ClockCorrection;

pub(super) fn started(version: &str, mode: &ModeCode) -> String {
    if *mode == ModeCode::Act {
        format!("spot {version} started")
    } else {
        format!("spot {version} started in dry-run mode")
    }
}

pub(super) fn clock_corrected(correction: ClockCorrection) -> String {
    let length = about(correction.by.unsigned_abs());
    let direction = if correction.by.is_negative() { "back" } else { "forward" };
    format!("spot has set its time {direction} by {length}; new requests keep their length")
}

pub(super) fn clock_stepped(seconds: i64) -> String {
    if seconds == 0 {
        return "the clock is not synchronised".to_owned();
    }

    let length = about(Duration::from_secs(seconds.unsigned_abs()));
    format!("the clock differs from that of the hosts by {length}")
}

pub(super) fn other_instance_seen(what: &str, before_start: bool) -> String {
    if before_start {
        format!("found an earlier task of spot's API token that the journal lacks: {what}")
    } else {
        format!("another program uses spot's API token: {what}")
    }
}

pub(super) fn policy_applied(
    commit: &str,
    subject_and_author: Option<(&str, &str)>,
    is_rewritten: bool,
    changes: &[String],
) -> String {
    let mut sentence = format!("policy {} is in force", short_commit(commit));
    if let Some((subject, author)) = subject_and_author {
        sentence += &format!(" (\"{subject}\" by {author})");
    }
    if is_rewritten {
        sentence += ", of a branch whose history was rewritten";
    }

    let changes = changes.join("; ");
    if !changes.is_empty() {
        sentence += &format!("; it changes: {changes}");
    }
    sentence
}

pub(super) fn policy_refused(sentence: &str) -> String {
    format!("policy refused: {sentence}")
}

pub(super) fn policies_unreached(sentence: &str) -> String {
    format!("{sentence}; the policy in force stays")
}

pub(super) fn config_reloaded(changes: &[String]) -> String {
    format!("spot.yaml was reloaded; it changes: {}", changes.join(", "))
}

/// A commit is usually identified by its first characters.
fn short_commit(commit: &str) -> &str {
    let is_hash = commit.len() > 12 && commit.bytes().all(|byte| byte.is_ascii_hexdigit());
    if is_hash { &commit[..12] } else { commit }
}
