//! Whether something lasting is in the way of a test wake. Such a test is refused, or ended, because
//! it would otherwise power its host off whenever the obstacle goes, with nobody watching.
//!
//! A test that waits for anything else has a time limit (`facts/hosts/ways.rs`).

use std::collections::BTreeMap;

use spot_messages::BlockCode;
use spot_model::HostName;

use crate::facts::Blocked;
use crate::plan::context::PlanContext;

/// Those `objections` to a power-off that end the test wake of their host.
pub fn obstacles(
    ctx: &PlanContext<'_>,
    objections: &BTreeMap<HostName, Blocked>,
) -> BTreeMap<HostName, Blocked> {
    // What is in progress may remove an objection.
    if !ctx.ledger.operations.is_empty() {
        return BTreeMap::new();
    }

    objections
        .iter()
        .filter(|(host, _)| ctx.desired_state(host).is_some_and(|state| state.off_for_test_wake))
        .filter(|(_, block)| is_lasting(ctx, &block.code))
        .map(|(host, block)| (host.clone(), block.clone()))
        .collect()
}

fn is_lasting(ctx: &PlanContext<'_>, code: &BlockCode) -> bool {
    if *code == BlockCode::VotesShort {
        return !votes_may_come(ctx);
    }
    code.is_lasting()
        || code.serves_others()
        || matches!(code, BlockCode::NoOff | BlockCode::ZfsSuspended)
}

/// Whether a host is to be woken, or another test will bring its votes back. While it is unknown
/// whether a QDevice votes, no host is woken for its votes yet.
fn votes_may_come(ctx: &PlanContext<'_>) -> bool {
    ctx.ledger.device.is_none()
        || ctx.ledger.test_wakes.len() > 1
        || ctx.desired.keys().any(|host| ctx.wanted(host) && !ctx.seen.is_member(host))
}
