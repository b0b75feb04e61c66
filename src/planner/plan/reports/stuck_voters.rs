//! A host that cannot go off takes the vote, so that a cheaper one can sleep. Its vote must not
//! hide why it stays on.

use spot_model::HostName;

use crate::plan::VoteOutlook;
use crate::plan::context::{Freshness, PlanContext};
use crate::plan::placement::evacuation::why_it_stays;
use crate::plan::placement::pool::{LastingObstacle, lasting_obstacle};
use crate::reasons::{Blocked, ReasonSource, blocked, wake_card};

/// What would block the sleep of each such host that has no other reason to be on.
pub(in crate::plan) fn report(ctx: &PlanContext<'_>, outlook: &VoteOutlook) -> Vec<Blocked> {
    let idle = outlook.stuck_voters().filter(|host| {
        ctx.seen.is_member(host)
            && ctx.reasons(host).iter().all(|reason| matches!(reason.source, ReasonSource::Votes))
    });
    ctx.with_freshness(Freshness::CachedOnly, || {
        idle.filter_map(|host| obstacle(ctx, host)).collect()
    })
}

/// `None` for a tag or a need, which the owner has chosen. The list of problems judges the rules of
/// the guests, as it does for any other host.
fn obstacle(ctx: &PlanContext<'_>, host: &HostName) -> Option<Blocked> {
    match lasting_obstacle(ctx, host)? {
        LastingObstacle::DoubtfulWake => {
            wake_card::setback(ctx, host).or_else(|| Some(blocked!("unproven", host)))
        }
        LastingObstacle::StuckGuest(guest) => Some(why_it_stays(ctx, guest)),
        LastingObstacle::StayTag | LastingObstacle::NeededGuest => None,
    }
}
