//! Whether the votes allow a host to go off.

use std::collections::BTreeSet;

use spot_model::HostName;

use crate::facts::{PlanResult, blocked};
use crate::ledger::CountQDevice;
use crate::plan::context::PlanContext;

/// A power-off that the votes forbid is not begun. This counts configured votes, and the QDevice as
/// voting; the gate decides by the votes that count at that moment.
pub fn votes_suffice(
    ctx: &PlanContext<'_>,
    host: &HostName,
    going: &BTreeSet<HostName>,
) -> PlanResult {
    let voteless = ctx.ledger.votes.as_ref().is_some_and(|(_, votes)| votes.get(host) == Some(&0));
    let members = ctx.seen.members();
    let mut staying = &members - going;
    staying.retain(|other| {
        other != host && !ctx.drained_by_command(other) && !ctx.seen.in_maintenance.contains(other)
    });

    let Some(count) = ctx.ledger.vote_count(&staying, CountQDevice::Always) else { return Ok(()) };
    let needed = count.needed.saturating_add(ctx.policy.quorum().spare);
    if count.present >= needed || voteless || ctx.seen.is_machine(host) {
        return Ok(());
    }

    let leaving = members.difference(&staying).filter(|other| *other != host);
    let and_others: String =
        leaving.map(|other| format!(" and {other}, which is leaving,")).collect();
    let remaining = spot_model::quorum::votes(count.present);
    blocked!("votes_short", hosts = format!("{host}{and_others}"), remaining, needed)
        .host(host)
        .lasting()
}
