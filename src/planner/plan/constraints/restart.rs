//! Whether a container may be restarted to move while its host stays on.

use spot_model::{GuestKind, HostName};

use super::affinity::partners_to_move;
use crate::facts::usage::waits::may_be_waited_for;
use crate::facts::{Guest, PlanResult, blocked};
use crate::plan::context::PlanContext;
use crate::reasons::GuestScope;

/// Makes a container that is in use wait before it is restarted on `target`. It waits for as
/// long as the use lasts, unless a person has asked for the move.
///
/// The HA manager moves the partners of a guest along, so their use counts too.
pub fn use_allows_move(ctx: &PlanContext<'_>, guest: Guest<'_>, target: &HostName) -> PlanResult {
    let is_asked_for = ctx
        .reasons(target)
        .iter()
        .filter(|reason| reason.brings(guest.vmid))
        .any(|reason| reason.commanded() && reason.guests == GuestScope::Only(guest.vmid));
    if is_asked_for {
        return Ok(());
    }

    for moved in std::iter::once(guest).chain(partners_to_move(ctx, guest, target)) {
        let restarts = moved.kind == GuestKind::Ct && moved.rule.is_some_and(|rule| rule.restart);
        if restarts && may_be_waited_for(ctx, moved) {
            return blocked!("guest_in_use", host = target, guest = moved.vmid).temporary();
        }
    }
    Ok(())
}
