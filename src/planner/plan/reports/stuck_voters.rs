//! Reports obstacles that a vote or the pool would hide.
//!
//! A host that cannot go off takes the vote or keeps it, so that another one can sleep. It then has
//! a reason to be on, and no drain reports its obstacle. The same goes for a host that the pool
//! keeps on for a VM that cannot leave until the other hosts are updated.

use spot_model::{GuestKind, HostName};

use crate::facts::hosts::wake_card;
use crate::facts::priority::pause::kept_off;
use crate::facts::{Blocked, Guest};
use crate::plan::Outlook;
use crate::plan::constraints::rules::fallback_hosts;
use crate::plan::constraints::target::has_machine_version;
use crate::plan::context::PlanContext;
use crate::plan::placement::evacuation::{block_for_obstacle, may_stop, why_it_stays};
use crate::plan::placement::pool::{LastingObstacle, lasting_obstacle};
use crate::plan::placement::staying::{lasting_need, only_always_on};
use crate::reasons::ReasonSource;
use crate::reasons::votes::votes_of;

/// What would block the sleep of each such host that has no other reason to be on.
pub(in crate::plan) fn report(ctx: &PlanContext<'_>, outlook: &Outlook) -> Vec<Blocked> {
    let voters = outlook.stuck_voters().chain(outlook.unrelieved_voters(ctx));

    let ctx = &ctx.cached_only();
    let idle = voters.filter(|host| is_on_only_for_vote(ctx, host) && others_could_vote(ctx, host));
    let outdated = ctx
        .policy
        .hosts()
        .keys()
        .filter(|host| only_carries_guests(ctx, host))
        .flat_map(|host| ctx.running_on(host))
        .filter_map(|guest| awaits_update(ctx, guest));
    idle.filter_map(|host| obstacle(ctx, host)).chain(outdated).collect()
}

fn is_on_only_for_vote(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    ctx.seen.is_member(host)
        && ctx.reasons(host).iter().all(|reason| matches!(reason.source, ReasonSource::Votes))
}

/// Whether the hosts that nobody keeps off have enough votes without `host`.
fn others_could_vote(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let quorum = &ctx.quorum_hosts;
    let other_votes: u32 = quorum
        .candidates
        .iter()
        .filter(|other| *other != host && !kept_off(ctx, other))
        .map(|other| votes_of(ctx, other))
        .sum();
    other_votes >= quorum.open_votes
}

/// The block that keeps `host` from sleeping. There is none for a stay tag or a needed guest,
/// because the owner has chosen those. Whether a stuck guest is a problem is decided later by the
/// list of problems, as for any other host.
fn obstacle(ctx: &PlanContext<'_>, host: &HostName) -> Option<Blocked> {
    match lasting_obstacle(ctx, host)? {
        LastingObstacle::UnreliableWake => wake_card::obstacle(ctx, host),
        LastingObstacle::StuckGuest(guest) => {
            // No rule would let a needed container move.
            let is_needed_container =
                guest.kind == GuestKind::Ct && lasting_need(ctx, guest, &only_always_on).is_some();
            (!is_needed_container).then(|| why_it_stays(ctx, guest))
        }
        LastingObstacle::StayTag | LastingObstacle::NeededGuest => None,
    }
}

/// Whether a host is on only for the pool, or for a vote that a cheaper host would usually have.
fn only_carries_guests(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let reasons = ctx.reasons(host);
    ctx.seen.is_member(host)
        && !reasons.is_empty()
        && reasons.iter().all(|reason| {
            let is_expensive_voter =
                matches!(reason.source, ReasonSource::Votes) && !ctx.quorum_hosts.is_usual(host);
            is_expensive_voter || matches!(reason.source, ReasonSource::Pool)
        })
}

/// The block of a VM whose machine version none of the always-on hosts has.
fn awaits_update(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<Blocked> {
    let facts = guest.facts(ctx.seen)?;
    if guest.pinned() || may_stop(ctx, guest) {
        return None;
    }

    let obstacles: Option<Vec<_>> = fallback_hosts(ctx, guest)
        .filter(|(target, _)| ctx.is_always_on(target))
        .map(|(target, _)| has_machine_version(ctx, guest, facts, target).err())
        .collect();
    Some(block_for_obstacle(guest, obstacles?.first()?))
}
