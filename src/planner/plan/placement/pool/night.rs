//! The outlook for the night: which hosts stay on for guests when all windows and leases have
//! ended, and what would let one more sleep.
//!
//! It is the pool's own choice, made for the guests as they are now.

use spot_model::HostName;

use super::choice::PoolProblem;
use crate::plan::context::PlanContext;
use crate::plan::placement::evacuation::stuck;
use crate::reasons::{CarriedGuests, ReasonSource};

/// A host that stays on at night.
#[derive(Clone, Debug, PartialEq)]
pub struct Carrier {
    pub host: HostName,
    pub carries: CarriedGuests,
}

pub fn carriers(ctx: &PlanContext<'_>) -> Vec<Carrier> {
    let always = |host: &HostName| {
        let mut reasons = ctx.reasons(host).iter();
        reasons.any(|one| {
            matches!(one.source, ReasonSource::AlwaysOn | ReasonSource::Votes)
                && one.until.is_none()
        })
    };
    let question = PoolProblem::new(ctx, always, |guest| !guest.has_schedule());
    let on = question.cheapest(false);
    let mut carriers = question.carriers(&question.exchange(&on).unwrap_or(on));
    let held = question.held.iter().filter_map(|host| {
        let guests = vec![stuck(ctx, host)?];
        Some((host.clone(), CarriedGuests { guests, full: Vec::new(), bytes: 0 }))
    });
    carriers.extend(held);
    carriers.into_iter().map(|(host, carries)| Carrier { host, carries }).collect()
}
