//! Drains: what is requested next, until a host can be powered off.
//!
//! The outcome of *every* guest is decided before the first one moves: a drain that cannot finish
//! is not begun, unless a person asked for it, and the guests that cannot leave are reported.
//! Nothing is forced: a guest that does not stop keeps its host on.

use std::collections::BTreeMap;

use spot_messages::phrase;
use spot_model::request::{Move, Request};
use spot_model::{HostName, REPORTED_WITHIN, TaskKind, Vmid};

use super::pacing::migration;
use super::stopping::{StopOrder, hibernation, shutdown};
use crate::facts::{Blocked, Blocker, Guest, blocked};
use crate::ledger::NotMoved;
use crate::plan::constraints::affinity::kept_together;
use crate::plan::constraints::needed::{Interruption, is_being_stopped};
use crate::plan::constraints::shutdown::waits_for_dependents;
use crate::plan::context::{PlanContext, StageOutput};
use crate::plan::placement::capacity::Reservations;
use crate::plan::placement::evacuation::{Departure, GuestEvacuation, departures};
use crate::plan::placement::postponement::spare_guests_in_use;
use crate::plan::placement::staying::stuck_guest;

/// Guests shut down or hibernated at once on one host.
const STOPS_AT_ONCE: usize = 2;

/// What a drain does in this turn. If it has neither requests nor objections, no guest is left on
/// the host.
#[derive(Default)]
pub struct DrainStep {
    /// The next requests. The list is empty while the drain waits, and `None` if it does not go on.
    pub requests: Option<Vec<Request>>,
    /// Why guests do not leave.
    pub objections: Vec<Blocker>,
    /// Why guests are stopped instead of being migrated.
    pub not_moved: BTreeMap<Vmid, NotMoved>,
}

impl DrainStep {
    /// Turns this step into the planned move of one drain operation.
    pub fn planned(self, host: &HostName, because: &str) -> StageOutput {
        let mut output = StageOutput::objections(&self.objections);
        output.not_moved = self.not_moved;
        if let Some(requests) = self.requests {
            output.add(StageOutput::moving(Move::Drain(host.clone()), because, requests));
        }
        output
    }
}

/// Where a drain stands.
enum DrainProgress {
    NoGuestsLeft,
    /// A request is in flight, or an answer is missing.
    Waits,
    /// A guest does not leave, so the host stays on and the others remain too.
    Blocked,
    /// A guest does not leave, but a person asked for the drain, so the others do.
    SomeLeave,
    AllLeave,
}

/// The next step of the drain of `host`.
pub fn drain(ctx: &PlanContext<'_>, reservations: &mut Reservations, host: &HostName) -> DrainStep {
    // Capacity is reserved only if the drain goes ahead: a blocked one must not take room from
    // others.
    let mut reservations_with_drain = reservations.clone();
    let mut evacuations = departures(ctx, &mut reservations_with_drain, host);
    if ctx.drained_by_command(host)
        && !evacuations.is_empty()
        && starts_at_boot_are_unreported(ctx, host)
    {
        let starts = blocked!("busy", host, with = phrase!(CAUSES, "startall", host));
        return DrainStep {
            requests: Some(Vec::new()),
            objections: vec![Blocker::Temporary(starts)],
            ..DrainStep::default()
        };
    }

    spare_guests_in_use(ctx, &mut evacuations);
    let objections = objections(ctx, host, &evacuations);
    let requests = match progress(ctx, host, &evacuations, &objections) {
        DrainProgress::NoGuestsLeft | DrainProgress::Blocked => None,
        DrainProgress::Waits => Some(Vec::new()),
        DrainProgress::SomeLeave => possible_migrations(ctx, host, &evacuations)
            .or_else(|| possible_stops(ctx, host, &evacuations)),
        DrainProgress::AllLeave => Some(next_requests(ctx, host, &evacuations)),
    };

    if requests.is_some() {
        *reservations = reservations_with_drain;
    }
    DrainStep { requests, objections, not_moved: why_not_moved(ctx, &evacuations) }
}

/// Why guests do not leave `host`, with the main cause first.
fn objections(
    ctx: &PlanContext<'_>,
    host: &HostName,
    evacuations: &[GuestEvacuation<'_>],
) -> Vec<Blocker> {
    let mut objections: Vec<Blocker> = evacuations
        .iter()
        .filter_map(|(_, departure)| departure.as_ref().err())
        .filter(|blocker| **blocker != Blocker::AwaitingData)
        .cloned()
        .collect();

    // The first objection is reported as the cause. Other guests may be on this host only because
    // one that can never leave keeps it on anyway.
    if objections.len() > 1
        && let Some(stuck_vmid) = stuck_guest(&ctx.cached_only(), host)
    {
        let is_cause = |block: &Blocked| block.guest == Some(stuck_vmid);
        objections.sort_by_key(|objection| !objection.blocked().is_some_and(is_cause));
    }
    objections
}

fn progress(
    ctx: &PlanContext<'_>,
    host: &HostName,
    evacuations: &[GuestEvacuation<'_>],
    objections: &[Blocker],
) -> DrainProgress {
    if evacuations.is_empty() {
        if has_guest_request_in_flight(ctx, host) {
            DrainProgress::Waits
        } else {
            DrainProgress::NoGuestsLeft
        }
    } else if !objections.is_empty() {
        if ctx.drained_by_command(host) { DrainProgress::SomeLeave } else { DrainProgress::Blocked }
    } else if evacuations.iter().any(|evacuation| is_undecided(ctx, evacuation)) {
        // An answer that is still missing might show that a guest cannot leave.
        DrainProgress::Waits
    } else {
        DrainProgress::AllLeave
    }
}

/// Why each guest that is stopped does not migrate instead.
fn why_not_moved(
    ctx: &PlanContext<'_>,
    evacuations: &[GuestEvacuation<'_>],
) -> BTreeMap<Vmid, NotMoved> {
    // On a standalone host nobody expects a migration.
    if ctx.seen.standalone.is_some() {
        return BTreeMap::new();
    }

    evacuations
        .iter()
        .filter_map(|(guest, departure)| {
            Some((guest.vmid, departure.as_ref().ok()?.not_moved()?.clone()))
        })
        .collect()
}

/// Whether PVE starts the `onboot` guests of `host`, or may not have reported the last of them yet.
/// No guest may leave before all of them are known, because those that start later may need the
/// ones that already run.
fn starts_at_boot_are_unreported(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    ctx.seen
        .tasks
        .iter()
        .filter(|task| task.host == *host)
        .filter(|task| task.kind == TaskKind::StartAll)
        .any(|task| {
            // PVE's reports come at longer intervals while a host is busy with its boot.
            task.running()
                || task
                    .ended_at
                    .is_some_and(|at| ctx.set_timer(at + 2 * REPORTED_WITHIN).is_running())
        })
}

fn has_guest_request_in_flight(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    ctx.ledger
        .requested()
        .any(|request| request.guest().is_some() && request.hosts().contains(&host))
}

/// Whether it is still unknown how a guest leaves, and no request for it is in flight.
fn is_undecided(ctx: &PlanContext<'_>, (guest, departure): &GuestEvacuation<'_>) -> bool {
    departure.is_err() && !ctx.ledger.has_request_for(guest.vmid)
}

/// The migrations of a drain by command in which some guests cannot leave; `None` if none is left.
/// Unlike a drain for a power-off, this one moves every guest that it can, because the owner will
/// switch the host off in any case.
fn possible_migrations(
    ctx: &PlanContext<'_>,
    host: &HostName,
    evacuations: &[GuestEvacuation<'_>],
) -> Option<Vec<Request>> {
    let mut requests = migration_requests(ctx, evacuations);
    // The HA manager would move the partners of a guest along, so all must be able to leave.
    requests.retain(|request| {
        request.guest().and_then(|vmid| ctx.guest(vmid)).is_some_and(|guest| {
            !kept_together(ctx, guest).iter().any(|partner| must_stay(evacuations, partner.vmid))
        })
    });
    (!requests.is_empty() || has_outgoing_migration(ctx, host)).then_some(requests)
}

/// The stops that follow [`possible_migrations`]: guests whose rule lets them stop do so, although
/// others stay. Nothing is stopped while a guest has a temporary obstacle, to keep the stop order.
/// `None` if there is nothing to request or to wait for.
fn possible_stops(
    ctx: &PlanContext<'_>,
    host: &HostName,
    evacuations: &[GuestEvacuation<'_>],
) -> Option<Vec<Request>> {
    let is_decided = evacuations.iter().all(|(guest, departure)| match departure {
        Ok(_) => true,
        Err(blocker) => blocker.is_lasting() || is_being_stopped(ctx, guest.vmid),
    });
    let requests = if is_decided { stop_requests(ctx, host, evacuations) } else { Vec::new() };

    let awaits_data =
        evacuations.iter().any(|(_, departure)| matches!(departure, Err(Blocker::AwaitingData)));
    // A drain that has begun stays open while answers are missing.
    let stays_open = awaits_data && ctx.ledger.draining(host);
    (!requests.is_empty() || stays_open).then_some(requests)
}

fn must_stay(evacuations: &[GuestEvacuation<'_>], vmid: Vmid) -> bool {
    evacuations.iter().any(|(guest, departure)| {
        guest.vmid == vmid && matches!(departure, Err(Blocker::Lasting(_)))
    })
}

/// Guests are stopped only after the others have migrated: a migration that fails keeps the host
/// on, and then no guest was stopped for nothing.
fn next_requests(
    ctx: &PlanContext<'_>,
    host: &HostName,
    evacuations: &[GuestEvacuation<'_>],
) -> Vec<Request> {
    // PVE shows a guest on its target seconds before it has arrived.
    let migrations_are_left = has_outgoing_migration(ctx, host)
        || evacuations.iter().any(|evacuation| can_migrate_now(ctx, evacuation));
    if migrations_are_left {
        migration_requests(ctx, evacuations)
    } else {
        stop_requests(ctx, host, evacuations)
    }
}

/// A container that moves by a restart waits until the guests that need it have stopped.
fn can_migrate_now(ctx: &PlanContext<'_>, (guest, departure): &GuestEvacuation<'_>) -> bool {
    let Ok(departure) = departure else { return false };
    if !departure.migrates() {
        return false;
    }
    let waits =
        departure.interrupts(*guest) && waits_for_dependents(ctx, *guest, Interruption::Drain);
    !waits
}

/// All migrations whose target is decided. Pacing selects those that begin now.
fn migration_requests(ctx: &PlanContext<'_>, evacuations: &[GuestEvacuation<'_>]) -> Vec<Request> {
    let mut migrations: Vec<(Guest<'_>, Request)> = Vec::new();
    for (guest, departure) in
        evacuations.iter().filter(|evacuation| can_migrate_now(ctx, evacuation))
    {
        if let Ok(Departure::Migrate { to, how, local_disks }) = departure {
            migrations.push((*guest, migration(ctx, *guest, to, *how, *local_disks)));
        }
    }

    // Guests that are stopped until their next window go first, because they move in seconds. After
    // the others they would have to wait while the memory of those counts twice on the target: as
    // used, and as reserved.
    if migrations.iter().any(|(guest, _)| guest.awaits_window()) {
        migrations.retain(|(guest, _)| guest.awaits_window());
    }
    migrations.into_iter().map(|(_, request)| request).collect()
}

/// The shutdowns and hibernations that are next in the stop order, the highest VMID first.
fn stop_requests(
    ctx: &PlanContext<'_>,
    host: &HostName,
    evacuations: &[GuestEvacuation<'_>],
) -> Vec<Request> {
    let order = StopOrder::in_drain(ctx, evacuations);
    let stops_in_flight =
        ctx.ledger.requested().filter(|request| request.stops_guest() && request.hosts() == [host]);

    let mut next: Vec<_> =
        evacuations.iter().filter(|(guest, _)| order.includes(ctx, guest.vmid)).collect();
    next.sort_by_key(|(guest, _)| std::cmp::Reverse(guest.vmid));

    next.into_iter()
        .filter_map(|(guest, departure)| match departure {
            Ok(Departure::Hibernate(_)) => Some(hibernation(*guest)),
            Ok(Departure::ShutDown(_)) => Some(shutdown(ctx, *guest)),
            Ok(_) | Err(_) => None,
        })
        .take(STOPS_AT_ONCE.saturating_sub(stops_in_flight.count()))
        .collect()
}

/// Whether a guest is migrating away from `host`.
fn has_outgoing_migration(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    ctx.ledger
        .requested()
        .any(|request| matches!(request, Request::Migrate { from, .. } if from == host))
}
