//! Gives a sleep up for a day when a person or another program keeps bringing a guest back, so that
//! `spot` does not fight them.

use std::time::Duration;

use spot_model::HostName;

use crate::plan::constraints::rules::sent_off_since;
use crate::plan::context::PlanContext;
use crate::reasons::{PlanResult, blocked, outage};

/// The sleep is given up when a guest has been brought back this many times.
const UNDONE_AT_MOST: u32 = 3;
const RETRY_DELAY: Duration = Duration::from_hours(24);

/// Whether the guests of `host` may be moved or stopped once more.
pub(super) fn may_evict_again(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    for guest in ctx.running_on(host).map(|guest| guest.vmid) {
        let Some(eviction) = ctx.ledger.evictions.undone(guest, host) else { continue };
        let until = eviction.at + RETRY_DELAY;
        if eviction.times_undone >= UNDONE_AT_MOST
            && !sent_off_since(ctx, host, eviction.at)
            && outage::affecting(ctx, host, None).is_none()
            && ctx.set_timer(until).is_running()
        {
            return blocked!("sleep_undone", host, guest).until(until).lasting();
        }
    }
    Ok(())
}
