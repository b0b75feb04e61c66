//! How guests that cannot migrate are stopped: in what order, and how long each may take.
//!
//! They stop in PVE's reverse start order, and a needed guest after those that need it. Where
//! neither separates them, the guests that are least likely to be a NAS stop first, because `spot`
//! cannot identify every server, and cannot see a share that is mounted inside a guest.
//!
//! No guest is stopped by force. A guest that ignored its last shutdown request is asked first: if it
//! does so again, the others have not been stopped for nothing.
//!
//! Whether a guest is shut down, is hibernated or keeps its host on is decided in
//! `plan/placement/evacuation/otherwise.rs`. The tests of `evacuation` are the table of that rule.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use spot_model::Vmid;
use spot_model::request::{Migration, Request};

use crate::facts::input::storage_servers::is_on_network;
use crate::facts::{Blocker, Guest};
use crate::ledger::AttemptKind;
use crate::plan::constraints::needed::Interruption;
use crate::plan::constraints::shutdown::waits_for_dependents;
use crate::plan::context::PlanContext;
use crate::plan::placement::evacuation::GuestEvacuation;

/// PVE's default for a guest without `startup: down=`.
const DEFAULT_SHUTDOWN_SECONDS: u32 = 180;
/// The longest shutdown of a container that only migrates, whatever its `down=` says: if it does
/// not stop, PVE waits as long again, and even then the request ends within the hour.
const LONGEST_STOP_SECONDS: u32 = 1500;

/// Which of the guests that are to stop are asked to do so now.
pub struct StopOrder {
    /// The guests that wait until those that need them, or may, have stopped.
    waiting: BTreeSet<Vmid>,
    next: NextToStop,
}

enum NextToStop {
    /// A guest that did not stop the last time, so that others were stopped in vain. It is asked
    /// first and alone, whatever its place in the order.
    Unresponsive(Vmid),
    /// The guests with the highest start order among those that still run.
    StartOrder(u32),
    /// The guests with the highest start order all wait for their users. So the guests that need
    /// others go ahead, again by their start order.
    UsersFirst(u32),
}

impl StopOrder {
    pub fn in_drain(ctx: &PlanContext<'_>, evacuations: &[GuestEvacuation<'_>]) -> StopOrder {
        let stopping: Vec<Guest<'_>> = evacuations
            .iter()
            .filter(|evacuation| is_to_stop(ctx, evacuation))
            .map(|(guest, _)| *guest)
            .collect();
        let mut order = StopOrder::among(ctx, &stopping, Interruption::Drain);

        if let Some(guest) = stopping
            .iter()
            .filter(|guest| has_failed_to_stop(**guest))
            .find(|guest| !waits_for_dependents(ctx, **guest, Interruption::Drain))
        {
            order.waiting.remove(&guest.vmid);
            order.next = NextToStop::Unresponsive(guest.vmid);
        }
        order
    }

    pub fn among(
        ctx: &PlanContext<'_>,
        guests: &[Guest<'_>],
        interruption: Interruption,
    ) -> StopOrder {
        let waiting: BTreeSet<Vmid> = guests
            .iter()
            .filter(|guest| waits_for_dependents(ctx, **guest, interruption))
            .map(|guest| guest.vmid)
            .collect();

        let vmids = guests.iter().map(|guest| guest.vmid);
        let not_waiting = vmids.clone().filter(|vmid| !waiting.contains(vmid));
        let last_order = highest_order(ctx, vmids);
        let one_of_the_last_may_stop =
            not_waiting.clone().any(|vmid| startup_order(ctx, vmid) == last_order);

        let next = if one_of_the_last_may_stop || waiting.is_empty() {
            NextToStop::StartOrder(last_order)
        } else {
            let users = not_waiting.filter(|vmid| needs_others(ctx, *vmid));
            NextToStop::UsersFirst(highest_order(ctx, users))
        };

        let mut order = StopOrder { waiting, next };
        let mut in_line = guests.to_vec();
        in_line.retain(|guest| order.includes(ctx, guest.vmid));
        order.waiting.extend(likely_servers(ctx, &in_line));
        order
    }

    pub fn includes(&self, ctx: &PlanContext<'_>, vmid: Vmid) -> bool {
        if self.waiting.contains(&vmid) {
            return false;
        }
        match self.next {
            NextToStop::Unresponsive(first) => vmid == first,
            NextToStop::StartOrder(order) => startup_order(ctx, vmid) >= order,
            NextToStop::UsersFirst(order) => {
                needs_others(ctx, vmid) && startup_order(ctx, vmid) >= order
            }
        }
    }
}

/// Those of `guests` that wait for the others, because nothing else orders them and they may serve
/// those. Users of a network storage stop first, and guests with disks or cards of their host last.
/// The last one, which has the lowest VMID, stops alone.
fn likely_servers(ctx: &PlanContext<'_>, guests: &[Guest<'_>]) -> Vec<Vmid> {
    let rank =
        |guest: Guest<'_>| (!uses_network_storage(ctx, guest), has_disks_or_cards(ctx, guest));
    let first_rank = guests.iter().map(|guest| rank(*guest)).min();
    let last = guests
        .iter()
        .max_by_key(|guest| (rank(**guest), Reverse(guest.vmid)))
        .filter(|_| guests.len() > 1)
        .map(|guest| guest.vmid);

    guests
        .iter()
        .filter(|guest| Some(rank(**guest)) != first_rank || Some(guest.vmid) == last)
        .map(|guest| guest.vmid)
        .filter(|vmid| !ctx.ledger.has_request_for(*vmid))
        .collect()
}

/// Whether a disk or a PCI card of its host is passed through to a guest.
fn has_disks_or_cards(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let is_disk = |path: &String| {
        ["/dev/disk/", "/dev/sd", "/dev/nvme"].iter().any(|at| path.starts_with(at))
    };
    ctx.seen.guest_facts(guest.vmid).is_some_and(|config| {
        !config.cards.is_empty()
            || !config.mappings.is_empty()
            || config.host_paths.iter().any(is_disk)
    })
}

fn highest_order(ctx: &PlanContext<'_>, guests: impl Iterator<Item = Vmid>) -> u32 {
    guests.map(|vmid| startup_order(ctx, vmid)).max().unwrap_or(0)
}

fn needs_others(ctx: &PlanContext<'_>, vmid: Vmid) -> bool {
    let mut edges = ctx.graph.edges_of(vmid);
    edges.any(|edge| edge.is_certain && edge.keeps_on() && edge.serving_guest().is_some())
        || ctx.graph.unknown_needs().contains_key(&vmid)
}

fn uses_network_storage(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let mut storages = ctx.storages_of(guest).into_iter().flat_map(|storages| &storages.in_use);
    storages.any(|name| {
        is_on_network(ctx.seen, name) || ctx.links.hosts_that_mount(name).next().is_some()
    })
}

fn has_failed_to_stop(guest: Guest<'_>) -> bool {
    let failures = &guest.record.failures;
    failures.contains_key(&AttemptKind::Stop) || failures.contains_key(&AttemptKind::Hibernate)
}

/// Whether a guest is being stopped or will be.
fn is_to_stop(ctx: &PlanContext<'_>, (guest, departure): &GuestEvacuation<'_>) -> bool {
    match departure {
        Ok(departure) => !departure.migrates(),
        Err(Blocker::AwaitingData) => ctx
            .ledger
            .requested()
            .any(|request| request.guest() == Some(guest.vmid) && !request.migrates()),
        Err(Blocker::Temporary(_) | Blocker::Lasting(_) | Blocker::Intrinsic(_)) => false,
    }
}

/// `startup: order=`, if known. Guests without one start last.
pub fn startup_order(ctx: &PlanContext<'_>, vmid: Vmid) -> u32 {
    ctx.seen.guest_facts(vmid).and_then(|facts| facts.startup_order).unwrap_or(u32::MAX)
}

/// The next request to hibernate a VM.
pub fn hibernation(guest: Guest<'_>) -> Request {
    let host = guest.host.clone();
    resume_first(guest).unwrap_or(Request::Hibernate { guest: guest.vmid, host })
}

/// PVE refuses to shut down a VM that has suspended itself, so that is resumed first.
fn resume_first(guest: Guest<'_>) -> Option<Request> {
    guest
        .status
        .is_suspended()
        .then(|| Request::ResumeGuest { guest: guest.vmid, host: guest.host.clone() })
}

/// The next request to shut a guest down.
pub fn shutdown(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Request {
    resume_first(guest).unwrap_or_else(|| Request::ShutDownGuest {
        guest: guest.vmid,
        kind: guest.kind,
        host: guest.host.clone(),
        timeout_seconds: shutdown_seconds(ctx, guest.vmid),
    })
}

/// How long a guest may take to shut down, by its own `startup: down=`.
fn shutdown_seconds(ctx: &PlanContext<'_>, vmid: Vmid) -> u32 {
    ctx.seen
        .guest_facts(vmid)
        .and_then(|facts| facts.shutdown_seconds)
        .unwrap_or(DEFAULT_SHUTDOWN_SECONDS)
}

/// How long a guest may take to stop if it stops only to migrate.
pub fn stop_seconds(ctx: &PlanContext<'_>, vmid: Vmid, how: Migration) -> Option<u32> {
    match how {
        Migration::Restart => Some(shutdown_seconds(ctx, vmid).min(LONGEST_STOP_SECONDS)),
        Migration::Live | Migration::Offline => None,
    }
}
