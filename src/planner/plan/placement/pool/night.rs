//! The outlook for the night: which hosts stay on for guests when all windows and leases have
//! ended, and what would let one more sleep.
//!
//! It is the pool's own choice, made for the guests as they are now.

use std::collections::BTreeSet;

use spot_model::{HostName, Vmid};

use super::choice::PoolProblem;
use crate::plan::constraints::migratable::unfit_preferred_hosts;
use crate::plan::context::PlanContext;
use crate::plan::placement::staying::{StaysOn, kept_for_others, lasting_need, stuck_guest};
use crate::reasons::{Blocked, Blocker, CarriedGuests, ReasonSource};

/// A host that stays on at night.
#[derive(Clone, Debug, PartialEq)]
pub struct Carrier {
    pub host: HostName,
    pub carries: CarriedGuests,
    /// Why the host cannot sleep, told of one of the guests that it carries: what depends on that
    /// guest, or what the guest would lack on another host that it prefers.
    pub obstacle: Option<(Vmid, Blocked)>,
}

pub fn carriers(ctx: &PlanContext<'_>) -> Vec<Carrier> {
    let problem =
        PoolProblem::new(ctx, |host| is_on_for_good(ctx, host), |guest| !guest.has_schedule());
    let on = problem.cheapest_without_wakes();
    let mut carriers = problem.carriers(&problem.exchange(&on).unwrap_or(on));
    for host in problem.kept_on_anyway.iter().filter(|host| !ctx.is_always_on(host)) {
        if let Some(guest) = stuck_guest(ctx, host) {
            carriers.insert(host.clone(), carrying_stuck_guest(guest));
        }
    }
    let carrying: BTreeSet<HostName> = carriers.keys().cloned().collect();
    let stays_on = |host: &HostName| carrying.contains(host) || is_on_for_good(ctx, host);
    // Voters are checked too: a needed guest would keep one on even while another has the vote.
    let others = ctx.policy.hosts().keys().filter(|host| {
        ctx.open_to_guests(host) && !ctx.is_always_on(host) && !carrying.contains(*host)
    });
    for host in others {
        if let Some(guest) = kept_for_others(ctx, host, &stays_on) {
            carriers.insert(host.clone(), carrying_stuck_guest(guest.vmid));
        }
    }
    let carrier =
        |(host, carries)| Carrier { obstacle: obstacle(ctx, &carries, &stays_on), host, carries };
    carriers.into_iter().map(carrier).collect()
}

/// Whether a host is always on, or has the vote with no end in sight.
fn is_on_for_good(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    ctx.reasons(host).iter().any(|reason| {
        matches!(reason.source, ReasonSource::AlwaysOn | ReasonSource::Votes)
            && reason.until.is_none()
    })
}

/// A guest that stays on its host whatever room the others have.
fn carrying_stuck_guest(guest: Vmid) -> CarriedGuests {
    CarriedGuests { guests: vec![guest], full: Vec::new(), bytes: 0 }
}

/// What keeps the first of the carried guests on its host. `None` if the cause is lack of room.
fn obstacle(
    ctx: &PlanContext<'_>,
    carries: &CarriedGuests,
    stays_on: StaysOn<'_>,
) -> Option<(Vmid, Blocked)> {
    if !carries.full.is_empty() {
        return None;
    }
    ctx.guests().filter(|guest| carries.guests.contains(&guest.vmid)).find_map(|guest| {
        if let Some(need) = lasting_need(ctx, guest, stays_on) {
            return Some((guest.vmid, need));
        }
        unfit_preferred_hosts(ctx, guest).into_iter().find_map(|blocker| match blocker {
            Blocker::Intrinsic(obstacle) => Some((guest.vmid, obstacle)),
            Blocker::AwaitingData | Blocker::Temporary(_) | Blocker::Lasting(_) => None,
        })
    })
}
