//! A host that cannot go off takes the vote, so that a cheaper one can sleep. Its vote must not
//! hide why it stays on.

use spot_messages::cause;
use spot_model::HostName;
use spot_policy::Otherwise;

use crate::plan::VoteOutlook;
use crate::plan::context::{Freshness, PlanContext};
use crate::plan::placement::evacuation::may_stop;
use crate::plan::placement::staying::stuck;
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

/// `None` if the owner has chosen it.
fn obstacle(ctx: &PlanContext<'_>, host: &HostName) -> Option<Blocked> {
    if !wake_card::is_expected_to_wake(ctx, host) {
        return wake_card::setback(ctx, host).or_else(|| Some(blocked!("unproven", host)));
    }
    let guest = ctx.guest(stuck(ctx, host)?)?;
    // A guest that may stop stays only because the policy says that another one needs it.
    let is_chosen = guest.pinned()
        || may_stop(ctx, guest)
        || guest.rule.is_some_and(|rule| rule.otherwise == Otherwise::KeepAwake);
    (!is_chosen).then(|| {
        blocked!("guest_stays", host, guest = guest.vmid, why = cause!("stuck_on_voter"))
            .remedy(cause!("remedy/stuck_on_voter", guest = guest.vmid))
    })
}
