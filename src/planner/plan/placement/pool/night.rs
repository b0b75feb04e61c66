//! The outlook for the night: which hosts stay on for guests when all windows and leases have
//! ended, and what would let one more sleep.
//!
//! It is the pool's own choice, made for the guests as they are now.

use spot_model::{HostName, Vmid};

use super::choice::PoolProblem;
use crate::plan::constraints::migratable::unfit_preferred_hosts;
use crate::plan::context::PlanContext;
use crate::plan::placement::evacuation::stuck;
use crate::reasons::{Blocked, Blocker, CarriedGuests, ReasonSource};

/// A host that stays on at night.
#[derive(Clone, Debug, PartialEq)]
pub struct Carrier {
    pub host: HostName,
    pub carries: CarriedGuests,
    /// One of these guests, with what it would miss on another host that it prefers.
    pub obstacle: Option<(Vmid, Blocked)>,
}

pub fn carriers(ctx: &PlanContext<'_>) -> Vec<Carrier> {
    let is_on_for_good = |host: &HostName| {
        let mut reasons = ctx.reasons(host).iter();
        reasons.any(|reason| {
            matches!(reason.source, ReasonSource::AlwaysOn | ReasonSource::Votes)
                && reason.until.is_none()
        })
    };
    let problem = PoolProblem::new(ctx, is_on_for_good, |guest| !guest.has_schedule());
    let on = problem.cheapest(false);
    let mut carriers = problem.carriers(&problem.exchange(&on).unwrap_or(on));
    let held = problem.held.iter().filter_map(|host| {
        let guests = vec![stuck(ctx, host)?];
        Some((host.clone(), CarriedGuests { guests, full: Vec::new(), bytes: 0 }))
    });
    carriers.extend(held);
    let carrier = |(host, carries)| Carrier { obstacle: obstacle(ctx, &carries), host, carries };
    carriers.into_iter().map(carrier).collect()
}

/// The first obstacle of guests that do not stay for lack of room.
fn obstacle(ctx: &PlanContext<'_>, carries: &CarriedGuests) -> Option<(Vmid, Blocked)> {
    let mut bound = ctx
        .guests()
        .filter(|guest| carries.full.is_empty() && carries.guests.contains(&guest.vmid));
    bound.find_map(|guest| {
        unfit_preferred_hosts(ctx, guest).into_iter().find_map(|blocker| match blocker {
            Blocker::Intrinsic(obstacle) => Some((guest.vmid, obstacle)),
            Blocker::AwaitingData | Blocker::Temporary(_) | Blocker::Lasting(_) => None,
        })
    })
}
