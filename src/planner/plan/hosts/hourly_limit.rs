//! The last defence against a host that is switched off and on without end, whatever the cause.

use std::time::Duration;

use spot_model::HostName;

use crate::plan::constraints::rules::sent_off_since;
use crate::plan::context::PlanContext;
use crate::reasons::{PlanResult, blocked, outage};

/// `spot` powers a host off by itself at most this many times within an hour.
const POWER_OFFS_AN_HOUR: usize = 6;

/// A new command does not wait, and neither does a battery.
pub fn below_hourly_limit(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let latest = &ctx.ledger.host(host).power_offs;
    let mut past = latest.iter().rev().copied().filter(|at| *at <= ctx.now);
    let (Some(last), Some(first)) = (past.clone().next(), past.nth(POWER_OFFS_AN_HOUR - 1)) else {
        return Ok(());
    };
    if sent_off_since(ctx, host, last) || outage::affecting(ctx, host, None).is_some() {
        return Ok(());
    }
    ctx.not_before(first + Duration::from_hours(1), || {
        blocked!("power_offs_an_hour", host, most = POWER_OFFS_AN_HOUR)
    })
}
