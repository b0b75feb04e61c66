//! The outlook for the night: which hosts stay on for guests when all windows and leases have
//! ended, and what would let one more sleep.
//!
//! It is the pool's own choice, made for the guests as they are now.

use std::collections::BTreeSet;

use spot_messages::phrase;
use spot_model::{HostName, Observation, Vmid};

use super::choice::PoolProblem;
use crate::facts::guests::obstacle::{may_restart, with_missing_rule_remedy};
use crate::facts::{Blocked, Blocker, Guest};
use crate::plan::constraints::migratable::{never_goes, unfit_preferred_hosts};
use crate::plan::constraints::rules::fallback_hosts;
use crate::plan::context::PlanContext;
use crate::plan::placement::evacuation::{may_stop, stays_because_of_ha};
use crate::plan::placement::staying::{StaysOn, kept_for_others, lasting_need, stuck_guest};
use crate::reasons::CarriedGuests;

/// A host that stays on at night.
#[derive(Clone, Debug, PartialEq)]
pub struct Carrier {
    pub host: HostName,
    pub carries: CarriedGuests,
    /// Why the host cannot sleep, told of one of the guests that it carries: what depends on that
    /// guest, or what keeps it from migrating.
    pub obstacle: Option<(Vmid, Blocked)>,
}

impl Carrier {
    pub fn sentence(&self, seen: &Observation) -> String {
        let Carrier { host, carries, obstacle } = self;
        let (_, carried) = carries.coded();
        let why = match obstacle {
            Some((guest, block)) if carries.guests == [*guest] => {
                format!("guest {guest} {}", block.sentence)
            }
            Some((guest, block)) => format!("{carried}; guest {guest} {}", block.sentence),
            None => carried,
        };

        if seen.is_member(host) {
            phrase!(REASONS, "night", host, why)
        } else {
            format!("{host} is to be woken in place of a more expensive host: {why}")
        }
    }
}

pub fn carriers(ctx: &PlanContext<'_>) -> Vec<Carrier> {
    let problem =
        PoolProblem::new(ctx, |host| is_on_for_good(ctx, host), |guest| !guest.has_schedule());
    let on = problem.cheapest_without_wakes();
    let mut carriers = problem.carriers(&problem.exchange(&on).unwrap_or(on));
    for host in problem.kept_on_anyway.iter().filter(|host| !ctx.is_always_on(host)) {
        if let Some(guest) = stuck_guest(ctx, host)
            && !is_free_after_guest_windows(ctx, host)
        {
            carriers.insert(host.clone(), carrying_stuck_guest(ctx, guest));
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
            carriers.insert(host.clone(), carrying_stuck_guest(ctx, guest.vmid));
        }
    }

    carriers
        .into_iter()
        .map(|(host, carries)| Carrier {
            obstacle: obstacle(ctx, &carries, &stays_on),
            host,
            carries,
        })
        .collect()
}

/// Whether guests that may not be stopped run on `host`, but all of them only in their own windows.
fn is_free_after_guest_windows(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let staying =
        || ctx.guests_on(host).filter(|guest| guest.needs_room() && !may_stop(ctx, *guest));
    staying().next().is_some() && staying().all(Guest::has_schedule)
}

/// Whether a host is always on, or has the vote with no end in sight.
fn is_on_for_good(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    ctx.reasons(host)
        .iter()
        .any(|reason| reason.source.properties().is_permanent && reason.until.is_none())
}

/// A guest that stays on its host whatever room the others have.
fn carrying_stuck_guest(ctx: &PlanContext<'_>, vmid: Vmid) -> CarriedGuests {
    let stay_because_of_ha = ctx.guest(vmid).is_some_and(|guest| stays_because_of_ha(ctx, guest));
    CarriedGuests { guests: vec![vmid], full: Vec::new(), bytes: 0, stay_because_of_ha }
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
        let obstacle = lasting_need(ctx, guest, stays_on).or_else(|| {
            Some(with_missing_rule_remedy(ctx, guest, migration_obstacle(ctx, guest)?))
        });
        Some((guest.vmid, obstacle?))
    })
}

/// What keeps a guest from a host that it prefers, or else from any other that its rule allows.
fn migration_obstacle(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<Blocked> {
    let intrinsic = |blocker| match blocker {
        Blocker::Intrinsic(obstacle) => Some(obstacle),
        Blocker::AwaitingData | Blocker::Temporary(_) | Blocker::Lasting(_) => None,
    };
    let obstacle_on = |host: &HostName| intrinsic(never_goes(ctx, guest, host)?);
    if guest.pinned() {
        return None;
    }

    let preferred = unfit_preferred_hosts(ctx, guest).into_iter().find_map(intrinsic);
    let allowed = || fallback_hosts(ctx, guest).find_map(|(host, _)| obstacle_on(host));
    preferred.or_else(allowed).or_else(|| {
        // A guest of the HA manager can only migrate, so what prevents that matters under any rule.
        let is_bound_by_rule = guest.ha.is_some() && fallback_hosts(ctx, guest).next().is_none();
        if !is_bound_by_rule {
            return None;
        }

        let obstacle = ctx
            .policy
            .hosts()
            .keys()
            .filter(|host| **host != guest.host && !ctx.seen.is_machine(host))
            .find_map(obstacle_on)?;

        // The remedy for a container that may not restart names that key already.
        let needs_rule = may_restart(guest, true).is_ok();
        let rule = if needs_rule { "; also give its rule `otherwise: migrate`" } else { "" };
        let remedy = format!("{}{rule}", obstacle.remedy);
        Some(obstacle.remedy(remedy))
    })
}
