//! A server that is sent off by a command goes after those of its users that are to go off too.
//!
//! A mount from fstab does not keep such a server on. But a host that loses the mount while it shuts
//! down may lose what it has not written yet, and waits for minutes to unmount it.

use spot_model::HostName;

use crate::facts::priority::outage;
use crate::facts::{Nuance, PlanResult, blocked};
use crate::plan::constraints::inhibit::must_go_off;
use crate::plan::context::PlanContext;

/// Blocks while a host that needs `server` is still on, but is going off or was sent off.
pub fn is_next(ctx: &PlanContext<'_>, server: &HostName) -> PlanResult {
    // Without a command the needs of the users decide the order, and a battery may not last for the
    // wait. Once guests have stopped, it is too late.
    if !must_go_off(ctx, server)
        || outage::affecting(ctx, server, None).is_some()
        || ctx.ledger.stopped_for_power_off(server).is_some()
    {
        return Ok(());
    }

    let mut others = ctx.desired.keys().filter(|host| *host != server);
    let Some(user) =
        others.find(|host| is_to_go_off(ctx, host) && ctx.graph.goes_off_before(host, server))
    else {
        return Ok(());
    };

    let is_held_up = !ctx.ledger.has_begun_power_off(user)
        && ctx
            .ledger
            .blocked
            .keys()
            .any(|key| key.host.as_ref() == Some(user) && key.code.keeps_on());
    if is_held_up {
        blocked!("busy/user_stays", host = server, user).temporary()
    } else {
        blocked!("busy/user_first", host = server, user).nuance(Nuance::InTurn).temporary()
    }
}

fn is_to_go_off(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    ctx.seen.is_member(host)
        && !ctx.wanted(host)
        && !ctx.left_alone(host)
        && (must_go_off(ctx, host) || ctx.ledger.has_begun_power_off(host))
}
