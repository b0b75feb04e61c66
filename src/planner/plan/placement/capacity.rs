//! Capacity: what a host can still take, what a guest needs, and the assignment of a whole set of
//! guests.
//!
//! No guest moves before all guests of the set have a place. Capacity counts as taken if it was
//! promised earlier in the turn, or if a guest arrived so recently that the host's own report does
//! not show it yet.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_messages::{BlockCode, phrase};
use spot_model::request::Request;
use spot_model::{HostName, Memory, RunState, Vmid};
use spot_policy::{LocalDisks, MemoryReserve};

use super::assignment::{
    HostCapacity, MissingResource, Place, PlaceOption, ResourceLack, Workload, assign,
};
use super::demand::{Demand, GuestDemand};
use crate::plan::constraints::affinity::partners_to_move;
use crate::plan::constraints::load::{Excess, Margin};
use crate::plan::constraints::pci_cards::{gives_way, holders};
use crate::plan::constraints::shutdown::is_stoppable_batch_work;
use crate::plan::context::PlanContext;
use crate::reasons::{Blocker, Guest, PlanResult};

/// The minimum reserve on a target, if the reserve is given in percent.
const LEAST_RESERVE_BYTES: u64 = 1 << 30;
/// A guest that has arrived shows in its host's reported load within this time. Hosts broadcast
/// their load every 10 s, and the first broadcast after the arrival may still miss it.
pub const SHOWN_WITHIN: Duration = Duration::from_secs(25);
/// What a host that is off is assumed to use for itself once it is on.
const OWN_USE_BYTES: u64 = 2 << 30;
/// Stopping a guest ranks below any host.
const STOP_RANK: u32 = 1_000;

/// Capacity promised to guests that the hosts' own reports do not show yet.
#[derive(Clone, Default)]
pub struct Reservations {
    memory: BTreeMap<HostName, u64>,
    disks: BTreeMap<(HostName, String), u64>,
    /// Guests on their way to a host, or assigned to it in this turn.
    guests: BTreeMap<HostName, BTreeSet<Vmid>>,
    /// Hosts assigned to a guest of each `apart` group.
    apart: BTreeMap<String, BTreeSet<HostName>>,
    /// Set if no host may come this close to the limits of `when_full:`.
    margin: Option<Margin>,
}

impl Reservations {
    /// The reservations for the guests that are on their way to a host, or have just arrived.
    pub fn in_flight(ctx: &PlanContext<'_>) -> Reservations {
        let mut promised = Reservations::default();
        for request in ctx.ledger.requested() {
            let Some((vmid, target)) = request.guest_and_destination() else { continue };
            let Some(guest) = ctx.guest(vmid) else { continue };
            promised.take(target, ctx.memory(guest).unwrap_or(0));
            promised.guests.entry(target.clone()).or_default().insert(vmid);
            for partner in partners_to_move(ctx, guest, target) {
                promised.take(target, ctx.memory(partner).unwrap_or(0));
            }
            if matches!(request, Request::Migrate { local_disks: true, .. }) {
                promised.take_disks(target, &local_bytes(ctx, vmid, [target]));
            }
        }
        for (vmid, record) in &ctx.ledger.guests {
            if let Some(placed) = &record.placed
                && ctx.now < placed.at + SHOWN_WITHIN
                && let Some(guest) = ctx.guest(*vmid)
                && guest.host == placed.to
            {
                promised.take(&placed.to, ctx.memory(guest).unwrap_or(0));
            }
        }
        promised
    }

    /// With a `margin`, a host has room only that far below its `when_full:` limits. With `None` it
    /// can be filled up to its reserve.
    pub fn within_limits(self, margin: Option<Margin>) -> Reservations {
        Reservations { margin, ..self }
    }

    /// Keeps room for stopped guests that should run on their present host and have no place yet.
    pub fn keep_for_waiting(&mut self, ctx: &PlanContext<'_>) {
        for guest in ctx.guests() {
            let waits =
                guest.status == RunState::Stopped && ctx.should_run(guest) && !guest.preemptible();
            if waits && !self.guests.values().any(|placed| placed.contains(&guest.vmid)) {
                self.take(&guest.host, ctx.memory(guest).unwrap_or(0));
            }
        }
    }

    pub fn guests_bound_for(&self, host: &HostName) -> impl Iterator<Item = Vmid> {
        self.guests.get(host).into_iter().flatten().copied()
    }

    fn take(&mut self, host: &HostName, bytes: u64) {
        let taken = self.memory.entry(host.clone()).or_default();
        *taken = taken.saturating_add(bytes);
    }

    fn take_disks(&mut self, host: &HostName, disks: &BTreeMap<String, u64>) {
        for (storage, bytes) in disks {
            let taken = self.disks.entry((host.clone(), storage.clone())).or_default();
            *taken = taken.saturating_add(*bytes);
        }
    }
}

/// Whether a guest is arriving somewhere. Its memory may then count twice: in the report of its new
/// host, and in the [`Reservations`].
pub fn is_any_guest_arriving(ctx: &PlanContext<'_>) -> bool {
    let mut placed = ctx.ledger.guests.values().filter_map(|record| record.placed.as_ref());
    ctx.ledger.requested().any(Request::migrates)
        || placed.any(|placed| ctx.replan_if_future(placed.at + SHOWN_WITHIN))
}

/// Whether `host` may have room for `guest` although it seems full, because another guest is
/// arriving there whose memory may count twice.
pub fn is_room_uncertain(ctx: &PlanContext<'_>, guest: Guest<'_>, host: &HostName) -> bool {
    let rules = RoomRules { keeps_reserve: true, preempts: !guest.preemptible() };
    let Ok(unpromised) = room(ctx, &Reservations::default(), host, rules) else { return false };
    if ctx.memory(guest).is_none_or(|needed| needed > unpromised.free_bytes) {
        return false;
    }
    let mut coming = ctx.ledger.requested().filter_map(Request::guest_and_destination);
    let mut moves = ctx.ledger.guests.values().filter_map(|record| record.placed.as_ref());
    coming.any(|(_, to)| to == host)
        || moves.any(|placed| placed.to == *host && ctx.replan_if_future(placed.at + SHOWN_WITHIN))
}

/// Whether a block with this `code` has already been reported for `guest`. Callers keep such a
/// block while the room is uncertain.
pub fn is_reported(ctx: &PlanContext<'_>, guest: Vmid, code: &BlockCode) -> bool {
    ctx.ledger.blocked.keys().any(|key| key.guest == Some(guest) && key.code == *code)
}

/// Bytes of a guest's local disks, by storage, that migrate with it to any of `hosts`, as far as
/// known.
pub fn local_bytes<'a>(
    ctx: &PlanContext<'_>,
    vmid: Vmid,
    hosts: impl IntoIterator<Item = &'a HostName>,
) -> BTreeMap<String, u64> {
    ctx.seen.guest_facts(vmid).map_or_else(BTreeMap::new, |facts| facts.copied_volumes(hosts))
}

/// What counts as free memory of a host.
#[derive(Clone, Copy)]
struct RoomRules {
    /// The host's reserve must stay free.
    keeps_reserve: bool,
    /// The memory of preemptible guests counts as free, because they finish when another guest
    /// needs their room.
    preempts: bool,
}

/// The free capacity of a host, or why it is unknown.
fn room(
    ctx: &PlanContext<'_>,
    promised: &Reservations,
    host: &HostName,
    rules: RoomRules,
) -> PlanResult<HostCapacity> {
    let memory = host_memory(ctx, host)
        .ok_or_else(|| Blocker::temporary(phrase!(CAUSES, "memory_unread", host)))?;
    let reserve =
        if rules.keeps_reserve { reserve_bytes(ctx, host, memory.total_bytes) } else { 0 };
    let preemptible = if rules.preempts {
        let (bytes, _millicores) =
            ctx.preemptible_use(host, |guest| is_stoppable_batch_work(ctx, guest));
        bytes
    } else {
        0
    };
    let used = memory.used_bytes.saturating_sub(preemptible);
    let mut free = memory.total_bytes.saturating_sub(reserve).saturating_sub(used);
    let excess = promised.margin.map(|margin| Excess::of_all(ctx, host, margin));
    if let Some(excess_bytes) = excess.and_then(|excess| excess.bytes) {
        free = free.min(headroom(excess_bytes));
    }
    let promised_bytes = promised.memory.get(host).copied().unwrap_or(0);
    let cpu = ctx.seen.hosts.get(host).and_then(|observed| observed.cpu);
    Ok(HostCapacity {
        free_bytes: free.saturating_sub(promised_bytes),
        most_millicores: excess.and_then(|excess| excess.millicores).map(headroom),
        // An unknown processor load limits nothing.
        free_millicores: cpu.map_or(u64::MAX / 4, |cpu| {
            (u64::from(cpu.cores) * 1000).saturating_sub(cpu.used_millicores)
        }),
        storages: free_storage_bytes(ctx, promised, host),
    })
}

/// The memory that a host reports, or is expected to have once it is on.
fn host_memory(ctx: &PlanContext<'_>, host: &HostName) -> Option<Memory> {
    if ctx.seen.is_member(host) {
        return ctx.seen.hosts.get(host)?.memory;
    }
    let total_bytes = ctx.ledger.host(host).memory_bytes?;
    Some(Memory { total_bytes, used_bytes: OWN_USE_BYTES })
}

fn reserve_bytes(ctx: &PlanContext<'_>, host: &HostName, total_bytes: u64) -> u64 {
    match ctx.policy.host(host).map(|settings| settings.reserve) {
        Some(MemoryReserve::Bytes(bytes)) => bytes,
        Some(MemoryReserve::Percent(percent)) => {
            (total_bytes / 100 * u64::from(percent)).max(LEAST_RESERVE_BYTES)
        }
        None => LEAST_RESERVE_BYTES,
    }
}

/// How much a host can still take if its use exceeds a limit by `excess`, which is negative below
/// the limit. One is subtracted because a host that is exactly at its limit is full.
fn headroom(excess: i64) -> u64 {
    u64::try_from(-excess - 1).unwrap_or(0)
}

/// The space that is neither used nor promised on each active storage of `host`.
fn free_storage_bytes(
    ctx: &PlanContext<'_>,
    promised: &Reservations,
    host: &HostName,
) -> BTreeMap<String, u64> {
    let on_host = ctx.seen.storages.iter().filter(|storage| storage.host == *host);
    on_host
        .filter(|storage| ctx.seen.is_active(storage))
        .map(|storage| {
            let taken = promised.disks.get(&(host.clone(), storage.name.clone())).copied();
            // An unknown size does not count against the storage: PVE checks again before it
            // copies.
            let free = storage.free_bytes.unwrap_or(u64::MAX);
            (storage.name.clone(), free.saturating_sub(taken.unwrap_or(0)))
        })
        .collect()
}

/// The memory that is free on a host while all its guests run on; `None` if it is not known.
pub fn free_bytes(ctx: &PlanContext<'_>, promised: &Reservations, host: &HostName) -> Option<u64> {
    let rules = RoomRules { keeps_reserve: true, preempts: false };
    room(ctx, promised, host, rules).ok().map(|room| room.free_bytes)
}

/// Whether `host` has the memory for a guest. It is assumed to if either amount is unknown.
pub fn has_room(
    ctx: &PlanContext<'_>,
    promised: &Reservations,
    guest: Guest<'_>,
    host: &HostName,
) -> bool {
    let free = free_bytes(ctx, promised, host);
    free.zip(ctx.memory(guest)).is_none_or(|(free, needs)| needs <= free)
}

/// A guest that needs a host.
#[derive(Clone)]
pub struct Candidate<'a> {
    pub guest: Guest<'a>,
    /// Hosts that may take it, with their rank in its preferences.
    pub hosts: Vec<(HostName, u32)>,
    /// The rank of its present host, if it may stay there.
    pub stays: Option<u32>,
    /// The guest may be stopped if no host takes it.
    pub may_stop: bool,
    /// The guest only starts where it ran before, so the host's reserve need not stay free.
    pub starts_in_place: bool,
    /// The guest ran on its host together with all guests that run there now. So it fits, even if
    /// the host seems full because a balloon, a container's limit or a full cache counts as used.
    pub had_capacity: bool,
    /// Its local disks migrate with it.
    pub local_disks: bool,
    /// Guests that move along with it, wherever it goes.
    pub along: Vec<Guest<'a>>,
}

impl<'a> Candidate<'a> {
    /// A guest that moves to one of `hosts`, alone.
    pub fn new(guest: Guest<'a>, hosts: Vec<(HostName, u32)>) -> Candidate<'a> {
        Candidate {
            guest,
            hosts,
            stays: None,
            may_stop: false,
            starts_in_place: false,
            had_capacity: false,
            local_disks: guest.rule.is_some_and(|rule| rule.local_disks == LocalDisks::Move),
            along: Vec::new(),
        }
    }

    /// A guest that has only one possible target.
    pub fn for_host(guest: Guest<'a>, host: &HostName) -> Candidate<'a> {
        let best_rank = 0;
        Candidate::new(guest, vec![(host.clone(), best_rank)])
    }

    fn may_go_to(&self, host: &HostName) -> bool {
        self.hosts.iter().any(|(allowed, _)| allowed == host)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Placement {
    At(HostName),
    Stays,
    /// It gets no host, and is stopped instead.
    Stopped,
}

/// The candidates without a place, each as its index and the cause. The cause is temporary while a
/// memory size is unknown, and lasting if no host has room beside the other candidates.
pub type Unplaced = Vec<(usize, Blocker)>;

/// Why the first of the `unplaced` candidates has no place.
pub fn first_cause(unplaced: Unplaced) -> Blocker {
    unplaced.into_iter().next().map_or(Blocker::AwaitingData, |(_, blocker)| blocker)
}

/// A place for each candidate. No capacity has been reserved for it yet.
pub struct Fit {
    names: Vec<HostName>,
    workloads: Vec<Workload>,
    places: Vec<Place>,
}

/// The hosts in question, numbered as the rooms of an assignment.
struct Rooms {
    /// In alphabetical order.
    names: Vec<HostName>,
    /// The free capacity of each, or why it is unknown.
    capacities: Vec<PlanResult<HostCapacity>>,
}

impl Rooms {
    fn index_of(&self, host: &HostName) -> usize {
        self.names.binary_search(host).expect("every host was collected")
    }
}

/// The rooms of all hosts in question, and what each candidate needs or why it has no place.
fn survey(
    ctx: &PlanContext<'_>,
    promised: &Reservations,
    candidates: &[Candidate<'_>],
) -> (Rooms, Vec<PlanResult<Workload>>) {
    let hosts = candidates.iter().flat_map(|candidate| {
        candidate.hosts.iter().map(|(host, _)| host).chain([&candidate.guest.host])
    });
    let names: Vec<HostName> =
        hosts.collect::<BTreeSet<&HostName>>().into_iter().cloned().collect();
    let rules = RoomRules {
        keeps_reserve: !candidates.iter().all(|candidate| candidate.starts_in_place),
        preempts: !candidates.iter().any(|candidate| candidate.guest.preemptible()),
    };
    let capacities = names.iter().map(|host| room(ctx, promised, host, rules)).collect();
    let rooms = Rooms { names, capacities };
    let group_hosts = hosts_of_apart_groups(ctx, promised, candidates);
    let workloads = candidates
        .iter()
        .map(|candidate| workload(ctx, promised, candidate, &rooms, &group_hosts))
        .collect();
    (rooms, workloads)
}

/// Finds a place for all candidates together, without reserving it.
pub fn fit(
    ctx: &PlanContext<'_>,
    promised: &Reservations,
    candidates: &[Candidate<'_>],
) -> Result<Fit, Unplaced> {
    let (rooms, surveyed) = survey(ctx, promised, candidates);
    let mut unplaced = Vec::new();
    let mut workloads = Vec::new();
    for (index, workload) in surveyed.into_iter().enumerate() {
        match workload {
            Ok(workload) => workloads.push(workload),
            Err(why) => unplaced.push((index, why)),
        }
    }
    if !unplaced.is_empty() {
        return Err(unplaced);
    }
    let capacities: Vec<HostCapacity> =
        rooms.capacities.iter().map(|capacity| capacity.clone().unwrap_or_default()).collect();
    let shortfall = match assign(&capacities, &workloads) {
        Ok(places) => return Ok(Fit { names: rooms.names, workloads, places }),
        Err(shortfall) => shortfall,
    };
    let has_others = candidates.len() > 1;
    for index in shortfall.left_over {
        let left_over = LeftOver {
            candidate: &candidates[index],
            workload: &workloads[index],
            lacks: shortfall.lacks.iter().filter(|lack| lack.workload == index).collect(),
        };
        unplaced.push((index, left_over.cause(ctx, &rooms, has_others)));
    }
    Err(unplaced)
}

/// What candidates need and hosts offer, for trying many sets of both.
pub fn demand(
    ctx: &PlanContext<'_>,
    promised: &Reservations,
    candidates: &[Candidate<'_>],
) -> Demand {
    let (rooms, surveyed) = survey(ctx, promised, candidates);
    let present_rooms = candidates.iter().map(|candidate| rooms.index_of(&candidate.guest.host));
    let workloads = surveyed
        .into_iter()
        .zip(present_rooms)
        .map(|(workload, present_room)| GuestDemand {
            workload: workload.unwrap_or_default(),
            present_room,
        })
        .collect();
    Demand {
        names: rooms.names,
        rooms: rooms.capacities.into_iter().map(Result::unwrap_or_default).collect(),
        workloads,
    }
}

/// Finds a place for all candidates together, like [`fit`], and reserves its capacity. The
/// placements are in the order of the candidates.
pub fn place_all(
    ctx: &PlanContext<'_>,
    promised: &mut Reservations,
    candidates: &[Candidate<'_>],
) -> Result<Vec<Placement>, Unplaced> {
    let Fit { names, workloads, places } = fit(ctx, promised, candidates)?;
    let mut placements = Vec::new();
    for ((place, workload), candidate) in places.into_iter().zip(&workloads).zip(candidates) {
        placements.push(match place {
            Place::Stay(_) => Placement::Stays,
            Place::Away => Placement::Stopped,
            Place::Room(room) => {
                let host = &names[room];
                debug_assert!(candidate.may_go_to(host));
                promise_room(ctx, promised, candidate, workload, host);
                Placement::At(host.clone())
            }
        });
    }
    Ok(placements)
}

/// Notes what a candidate will take on `host`.
fn promise_room(
    ctx: &PlanContext<'_>,
    promised: &mut Reservations,
    candidate: &Candidate<'_>,
    workload: &Workload,
    host: &HostName,
) {
    // The workload of a guest that is known to fit has no memory, but the guest will use some.
    let bytes = if candidate.had_capacity {
        needed_memory(ctx, candidate).unwrap_or(workload.memory_bytes)
    } else {
        workload.memory_bytes
    };
    promised.take(host, bytes);
    promised.take_disks(host, &workload.disks);
    promised.guests.entry(host.clone()).or_default().insert(candidate.guest.vmid);
    if let Some(group) = candidate.guest.apart() {
        promised.apart.entry(group.clone()).or_default().insert(host.clone());
    }
}

/// The memory of a guest and of its partners.
fn needed_memory(ctx: &PlanContext<'_>, candidate: &Candidate<'_>) -> PlanResult<u64> {
    let Some(mut bytes) = ctx.memory(candidate.guest) else {
        return Err(Blocker::temporary("its memory size is not known".to_owned()));
    };
    for partner in &candidate.along {
        let Some(partner_bytes) = ctx.memory(*partner) else {
            let why = format!("the memory of {} {} is not known", partner.kind, partner.vmid);
            return Err(Blocker::temporary(why));
        };
        bytes = bytes.saturating_add(partner_bytes);
    }
    Ok(bytes)
}

/// What a candidate needs and where it may go, or why it can go nowhere.
fn workload(
    ctx: &PlanContext<'_>,
    promised: &Reservations,
    candidate: &Candidate<'_>,
    rooms: &Rooms,
    group_hosts: &BTreeMap<String, BTreeSet<HostName>>,
) -> PlanResult<Workload> {
    let guest = candidate.guest;
    let memory_bytes = if candidate.had_capacity { 0 } else { needed_memory(ctx, candidate)? };
    let moving = candidate.along.iter().chain([&guest]);
    let millicores = moving.filter_map(|guest| guest.cpu).map(|cpu| cpu.used_millicores).sum();
    let mut choices = Vec::new();
    let mut unknown = None;
    let mut barred = None;
    for (host, rank) in &candidate.hosts {
        if let Some(why) = conflict_on(ctx, promised, guest, host, group_hosts) {
            barred = Some(Blocker::lasting(why));
            continue;
        }
        let room = rooms.index_of(host);
        match &rooms.capacities[room] {
            Ok(_) => choices.push(PlaceOption { place: Place::Room(room), rank: *rank }),
            Err(why) => unknown = Some(why.clone()),
        }
    }
    if let Some(rank) = candidate.stays {
        choices.push(PlaceOption { place: Place::Stay(rooms.index_of(&guest.host)), rank });
    }
    if candidate.may_stop {
        choices.push(PlaceOption { place: Place::Away, rank: STOP_RANK });
    }
    if choices.is_empty()
        && let Some(why) = unknown.or(barred)
    {
        return Err(why);
    }
    let disks = if candidate.local_disks {
        local_bytes(ctx, guest.vmid, candidate.hosts.iter().map(|(host, _)| host))
    } else {
        BTreeMap::new()
    };
    Ok(Workload { memory_bytes, millicores, disks, apart: guest.apart().cloned(), choices })
}

/// Why another guest keeps `guest` off `host`, if one does.
fn conflict_on(
    ctx: &PlanContext<'_>,
    promised: &Reservations,
    guest: Guest<'_>,
    host: &HostName,
    group_hosts: &BTreeMap<String, BTreeSet<HostName>>,
) -> Option<String> {
    if let Some(group) = guest.apart()
        && group_hosts.get(group).is_some_and(|hosts| hosts.contains(host))
    {
        return Some(format!("another guest of `apart: {group}` runs on {host}"));
    }
    let holders = holders(ctx, guest.vmid, host, promised.guests_bound_for(host));
    let holder = holders.into_iter().find(|holder| !gives_way(ctx, *holder, guest))?;
    Some(format!("guest {} uses its PCI card on {host}", holder.vmid))
}

/// Hosts on which another guest of an `apart` group runs, will run, or was placed earlier in this
/// turn. The candidates themselves do not count.
fn hosts_of_apart_groups(
    ctx: &PlanContext<'_>,
    promised: &Reservations,
    candidates: &[Candidate<'_>],
) -> BTreeMap<String, BTreeSet<HostName>> {
    if candidates.iter().all(|candidate| candidate.guest.apart().is_none()) {
        return BTreeMap::new();
    }
    let mut taken = promised.apart.clone();
    let candidate_ids: BTreeSet<Vmid> =
        candidates.iter().map(|candidate| candidate.guest.vmid).collect();
    let destination = |request: &Request| {
        let Request::Migrate { guest, to, .. } = request else { return None };
        Some((*guest, to.clone()))
    };
    let destinations: BTreeMap<Vmid, HostName> =
        ctx.ledger.requested().filter_map(destination).collect();
    for guest in ctx.guests() {
        if candidate_ids.contains(&guest.vmid) || !guest.status.may_run() {
            continue;
        }
        if let Some(name) = guest.apart().cloned() {
            let hosts = taken.entry(name).or_default();
            hosts.insert(guest.host.clone());
            hosts.extend(destinations.get(&guest.vmid).cloned());
        }
    }
    taken
}

/// PVE counts the ZFS cache as used memory, although ZFS would free it. PVE 8.4 does not report its
/// size.
const CACHE_COUNTS: &str = " (ZFS's cache counts as used there; `zfs_arc_max` limits it)";

fn has_zfs(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let mut storages = ctx.seen.storages.iter();
    storages.any(|storage| storage.host == *host && storage.kind.as_deref() == Some("zfspool"))
}

/// A candidate for which the assignment has found no place.
struct LeftOver<'a> {
    candidate: &'a Candidate<'a>,
    workload: &'a Workload,
    /// What each of its hosts lacks for it.
    lacks: Vec<&'a ResourceLack>,
}

impl LeftOver<'_> {
    /// Why it has no place. `has_others` says whether other guests were assigned with it.
    fn cause(&self, ctx: &PlanContext<'_>, rooms: &Rooms, has_others: bool) -> Blocker {
        // A host whose memory is not known yet may have room.
        for (host, capacity) in rooms.names.iter().zip(&rooms.capacities) {
            if let Err(why) = capacity
                && self.candidate.may_go_to(host)
            {
                return why.clone();
            }
        }
        if self.lacks.is_empty() {
            let guests = self.with_partners();
            let mib = self.workload.memory_bytes >> 20;
            return Blocker::lasting(format!(
                "no host has enough free memory for {guests} ({mib} MiB)"
            ));
        }
        let causes: Vec<String> = self
            .lacks
            .iter()
            .map(|lack| self.describe_lack(ctx, &rooms.names[lack.room], &lack.what))
            .collect();
        let beside = if has_others { " beside the others" } else { "" };
        Blocker::lasting(format!("{}{beside}", causes.join(", ")))
    }

    fn describe_lack(
        &self,
        ctx: &PlanContext<'_>,
        host: &HostName,
        what: &MissingResource,
    ) -> String {
        match what {
            // The message names the memory that the guest needs. The amount that is missing would
            // change with every report.
            MissingResource::Memory { .. } => {
                let guests = self.with_partners();
                let mib = self.workload.memory_bytes.div_ceil(1 << 20);
                let cached = if has_zfs(ctx, host) { CACHE_COUNTS } else { "" };
                format!("{host} has too little free memory for {guests} ({mib} MiB){cached}")
            }
            MissingResource::Storage { name, bytes: Some(_) } => {
                let bytes = self.workload.disks.get(name).copied().unwrap_or(0);
                let mib = bytes.div_ceil(1 << 20);
                format!("storage {name} of {host} has too little space for its disks ({mib} MiB)")
            }
            MissingResource::Storage { name, bytes: None } => {
                format!("{host} has no storage {name} for its disks, or it is not active there")
            }
            MissingResource::Apart => {
                format!("a guest with the same `apart` value is moving to {host}")
            }
            MissingResource::Processors => format!("the processors of {host} would be too busy"),
        }
    }

    /// How a sentence refers to the guest and to those that move along with it.
    fn with_partners(&self) -> String {
        let partners = self.candidate.along.iter();
        let partners: Vec<String> =
            partners.map(|partner| format!("{} {}", partner.kind, partner.vmid)).collect();
        if partners.is_empty() {
            return "it".to_owned();
        }
        format!("it and {}, which the HA manager keeps with it", partners.join(", "))
    }
}
