//! Which guests are in use, and for how long `spot` waits for them.

use std::collections::BTreeMap;

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_model::Vmid;

use crate::plan::context::PlanContext;
use crate::reasons::activity::{sending_threshold, thresholds, use_state};
use crate::reasons::in_use::limit_after_lease;
use crate::reasons::load::UseState;

/// The use of one guest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GuestUse {
    /// While it is quiet: when the use is over unless it goes on.
    pub over_at: Option<Timestamp>,
    /// While an interruption waits for it: until when at the latest.
    pub limit: Option<Timestamp>,
    /// The share of its processors from which it has load, if that counts.
    #[serde(default)]
    pub cpu_percent: Option<u32>,
    /// The traffic from which it has load, if that counts.
    #[serde(default)]
    pub bytes_per_second: Option<u64>,
    /// The same for what it sends over the network.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sent_bytes_per_second: Option<u64>,
}

/// The guests that are in use. The plan is made again when a use is over or reaches its limit.
pub fn guests_in_use(ctx: &PlanContext<'_>) -> BTreeMap<Vmid, GuestUse> {
    let mut in_use = BTreeMap::new();
    for guest in ctx.seen.activity.guests.keys().filter_map(|vmid| ctx.guest(*vmid)) {
        let over_at = match use_state(ctx, guest) {
            UseState::Active => None,
            UseState::Paused { over_at } => Some(over_at),
            UseState::Uncertain | UseState::Unused => continue,
        };

        let limit = ctx
            .use_limits
            .get(&guest.vmid)
            .copied()
            .into_iter()
            .chain(limit_after_lease(ctx, guest))
            .min();
        for at in [over_at, limit].into_iter().flatten() {
            ctx.set_timer(at);
        }

        let thresholds = thresholds(ctx, guest);
        let cpu_percent = thresholds.and_then(|thresholds| thresholds.cpu_percent);
        let bytes_per_second = thresholds.and_then(|thresholds| thresholds.bytes_per_second);
        let sent_bytes_per_second = sending_threshold(ctx, guest);
        in_use.insert(
            guest.vmid,
            GuestUse { over_at, limit, cpu_percent, bytes_per_second, sent_bytes_per_second },
        );
    }
    in_use
}
