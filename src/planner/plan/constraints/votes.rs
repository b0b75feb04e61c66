//! Whether the votes allow a host to go off.

use std::collections::BTreeSet;

use spot_messages::{Text, text};
use spot_model::HostName;

use crate::facts::hosts::spare;
use crate::facts::{PlanResult, blocked};
use crate::ledger::CountQDevice;
use crate::plan::context::PlanContext;
use crate::reasons::votes::votes_of;

const ALL_ARE_ON: &str =
    "leave it on; `spot quorum --advise` shows how the quorum could do without it";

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
    let needed = count.needed.saturating_add(spare::without(ctx, host));
    if count.present >= needed || voteless || ctx.seen.is_machine(host) {
        return Ok(());
    }

    let leaving: Vec<_> = members.difference(&staying).filter(|other| *other != host).collect();
    let and_others: String =
        leaving.iter().map(|other| format!(" and {other}, which is leaving,")).collect();
    let hosts = format!("{host}{and_others}");
    let remaining = spot_model::quorum::votes(count.present);

    // The votes hold up no drain, but only what its user may do next.
    let is_only_drained =
        ctx.drained_by_command(host) && !ctx.ledger.host(host).is_sent_off_after_drain();
    let block = if is_only_drained {
        blocked!("votes_short/drain", host, hosts, remaining, needed)
    } else {
        blocked!("votes_short", hosts, remaining, needed).host(host)
    };

    if is_voter_absent(ctx) {
        return block.lasting();
    }
    match leaving.into_iter().find(|other| ctx.drained_by_command(other)) {
        Some(drained) => block.remedy(text!(CAUSES, "remedy/undrain", host = drained)).lasting(),
        None => block.remedy(Text::from(ALL_ARE_ON)).lasting(),
    }
}

/// Whether a host with votes is not on, so that waking it would add some.
fn is_voter_absent(ctx: &PlanContext<'_>) -> bool {
    ctx.seen.hosts.keys().any(|host| !ctx.seen.is_member(host) && votes_of(ctx, host) > 0)
}
