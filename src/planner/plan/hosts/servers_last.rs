//! A server that is sent off by a command goes after those of its users that go off too.
//!
//! A mount from fstab does not keep such a server on. But a host that loses the mount while it shuts
//! down may lose what it has not written yet, and waits for minutes to unmount it.

use std::collections::BTreeSet;

use spot_model::HostName;

use crate::facts::priority::outage;
use crate::facts::storages::boot_order::{boot_rank, hosts_before};
use crate::facts::{Blocked, PlanResult, blocked};
use crate::plan::constraints::needed::is_needed_by_others;
use crate::plan::context::PlanContext;

/// Of the `hosts` that should be off, those with a higher rank are planned first.
pub fn rank(ctx: &PlanContext<'_>, host: &HostName, hosts: &[&HostName]) -> usize {
    if hosts.iter().any(|other| lets_users_go_first(ctx, other)) { boot_rank(ctx, host) } else { 0 }
}

/// Blocks while a host that needs `server` is `going` off.
pub fn is_next(ctx: &PlanContext<'_>, server: &HostName, going: &BTreeSet<HostName>) -> PlanResult {
    if !lets_users_go_first(ctx, server) {
        return Ok(());
    }

    // A host that waits for the guests of `server` to stop cannot go first.
    let waits_for_server = |user| is_needed_by_others(ctx, user, &BTreeSet::from([server.clone()]));
    let first = going
        .iter()
        .find(|user| hosts_before(ctx, user).contains(server) && !waits_for_server(user));
    let Some(user) = first else { return Ok(()) };
    blocked!("busy/user_first", host = server, user).part(&Blocked::IN_TURN).temporary()
}

/// Without a command the needs of the users decide the order, and a battery may not last for the
/// wait. Once guests have stopped, it is too late.
fn lets_users_go_first(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let record = ctx.ledger.host(host);
    ctx.desired_state(host).is_some_and(|desired| desired.commanded_off(record))
        && ctx.ledger.stopped_for_power_off(host).is_none()
        && outage::affecting(ctx, host, None).is_none()
}
