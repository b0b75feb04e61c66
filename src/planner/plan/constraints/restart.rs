//! Whether a container may be restarted to move while its host stays on.

use spot_model::{GuestKind, HostName};

use crate::plan::context::PlanContext;
use crate::reasons::activity::{use_settings, use_state};
use crate::reasons::load::UseState;
use crate::reasons::{Guest, GuestScope, May, ReasonSource, blocked};

/// The way back to a preferred host saves nothing, so it waits for the end of a use without any
/// limit. A move that relieves a full host waits only if the guest's rule says so, and one that a
/// person asked for does not wait.
pub fn use_allows_move(ctx: &PlanContext<'_>, guest: Guest<'_>, target: &HostName) -> May {
    let restarts = guest.kind == GuestKind::Ct && guest.rule.is_some_and(|rule| rule.restart);
    if !restarts || use_state(ctx, guest) == UseState::Unused {
        return Ok(());
    }
    let bringing = || ctx.reasons(target).iter().filter(|reason| reason.brings(guest.vmid));
    let is_asked_for =
        bringing().any(|it| it.commanded() && it.guests == GuestScope::Only(guest.vmid));
    let relieves = bringing().any(|reason| matches!(reason.source, ReasonSource::Pressure { .. }));
    if is_asked_for || (relieves && use_settings(guest).is_none()) {
        return Ok(());
    }
    blocked!("guest_in_use", host = target, guest = guest.vmid).temporary()
}
