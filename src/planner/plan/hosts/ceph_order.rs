//! Ceph hosts are drained one at a time. Ceph judges each host as if all others stayed on, so it
//! may let two begin and then refuse the second, whose guests have left in vain.

use std::collections::BTreeSet;
use std::time::Duration;

use spot_messages::ReasonCode;
use spot_model::HostName;
use spot_policy::{HostSettings, Inhibitor};

use crate::facts::priority::outage;
use crate::facts::usage::load::SPIKES_DELAY_AT_MOST;
use crate::facts::{PlanResult, blocked};
use crate::plan::constraints::inhibit::must_go_off;
use crate::plan::context::PlanContext;
use crate::reasons::Reason;

/// A host keeps its place for this long after its last guest has migrated. The HA manager's
/// watchdog alone can delay its power-off by ten minutes.
const KEEPS_PLACE_FOR: Duration = Duration::from_mins(20);

/// Blocks while another Ceph host is `going` off. A battery does not last for that.
pub fn is_next(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
    going: &BTreeSet<HostName>,
) -> PlanResult {
    if !runs_ceph(ctx, host)
        || settings.uninhibited.contains(&Inhibitor::Ceph)
        || outage::affecting(ctx, host, None).is_some()
    {
        return Ok(());
    }

    // Hosts whose guests need each other can only be drained together.
    let together = &ctx.needs.sleeping_together;
    let is_partner = |other: &HostName| together.contains(host) && together.contains(other);
    let Some(other) = going
        .iter()
        .chain(about_to_go_before(ctx, host))
        .find(|other| runs_ceph(ctx, other) && !is_partner(other))
    else {
        return Ok(());
    };

    let with = format!("{other} goes off first, and Ceph hosts take turns");
    blocked!("busy", host, with).temporary()
}

/// The hosts of a higher tier that stay on only for some minutes, to see whether their guests are in
/// use. If `host` overtook one of them, Ceph might keep the more expensive host on all day.
fn about_to_go_before<'c>(ctx: &'c PlanContext<'_>, host: &HostName) -> Vec<&'c HostName> {
    if must_go_off(ctx, host) || ctx.is_leaving(host) {
        return Vec::new();
    }

    let ends_soon = |reason: &Reason| {
        reason.code == ReasonCode::AtWork
            && reason.until.is_some_and(|until| until <= ctx.now + SPIKES_DELAY_AT_MOST)
    };
    ctx.policy
        .hosts()
        .keys()
        .filter(|other| ctx.tier(other) > ctx.tier(host))
        .filter(|other| !ctx.reasons(other).is_empty() && ctx.reasons(other).iter().all(ends_soon))
        .collect()
}

/// Whether `host` runs Ceph and has just been drained, so that no other may overtake it.
pub fn is_drained_already(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    if !runs_ceph(ctx, host) || !ctx.runs_no_guest(host) {
        return false;
    }

    ctx.ledger.has_begun_power_off(host)
        || ctx
            .ledger
            .guests
            .values()
            .filter_map(|guest| guest.placed.as_ref())
            .any(|last| last.from == *host && ctx.now < last.at + KEEPS_PLACE_FOR)
}

fn runs_ceph(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    ctx.ledger.ceph.hosts.contains(host)
        || ctx.seen.ceph(host).is_some_and(|ceph| !ceph.daemons.is_empty())
}
