//! Capacity: what a host can still take, what a guest needs, and the assignment of a whole set of
//! guests.
//!
//! No guest moves before all guests of the set have a place. Capacity counts as taken if it was
//! promised earlier in the turn, or if a guest arrived so recently that the host's own figures do
//! not show it yet.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_messages::{BlockCode, phrase};
use spot_model::request::Request;
use spot_model::{HostName, Memory, RunState, Vmid};
use spot_policy::{LocalDisks, MemoryReserve};

use super::assignment::{
    HostCapacity, MissingResource, Place, PlaceOption, Shortfall, Workload, assign,
};
use super::demand::Demand;
use crate::plan::constraints::affinity::along;
use crate::plan::constraints::load::{Excess, Margin};
use crate::plan::constraints::pci_cards::{gives_way, holders};
use crate::plan::constraints::shutdown::finishes;
use crate::plan::context::PlanContext;
use crate::reasons::{Blocker, Guest, PlanResult};

/// The minimum reserve on a target, if the reserve is given in percent.
const LEAST_RESERVE_BYTES: u64 = 1 << 30;
/// Hosts broadcast their figures every 10 s: a guest that arrived shows in the next report but one.
pub const SHOWN_WITHIN: Duration = Duration::from_secs(25);
/// What a host that is off is assumed to use for itself once it is on.
const OWN_USE_BYTES: u64 = 2 << 30;
/// Stopping a guest ranks below any host.
const STOP_RANK: u32 = 1_000;

/// Capacity promised to guests that the hosts' own figures do not show yet.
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
    /// What guests need that are on their way or have just arrived.
    pub fn in_flight(ctx: &PlanContext<'_>) -> Reservations {
        let mut promised = Reservations::default();
        for request in ctx.ledger.requested() {
            let Some((vmid, target)) = request.guest_and_destination() else { continue };
            let Some(guest) = ctx.guest(vmid) else { continue };
            promised.take(target, ctx.memory(guest).unwrap_or(0));
            promised.guests.entry(target.clone()).or_default().insert(vmid);
            for partner in along(ctx, guest, target) {
                promised.take(target, ctx.memory(partner).unwrap_or(0));
            }
            if matches!(request, Request::Migrate { local_disks: true, .. }) {
                promised.take_disks(target, &local_bytes(ctx, vmid, [target]));
            }
        }
        for (vmid, record) in &ctx.ledger.guests {
            let placed = record.placed.as_ref().filter(|it| ctx.now < it.at + SHOWN_WITHIN);
            let there = placed.and_then(|placed| Some((placed, ctx.guest(*vmid)?)));
            if let Some((placed, guest)) = there.filter(|(placed, guest)| guest.host == placed.to) {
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

/// Whether a guest is arriving somewhere. Until its host's figures settle, they may count its
/// memory in addition to what was promised.
pub fn arriving(ctx: &PlanContext<'_>) -> bool {
    let mut placed = ctx.ledger.guests.values().filter_map(|record| record.placed.as_ref());
    ctx.ledger.requested().any(Request::migrates)
        || placed.any(|placed| ctx.replan_if_future(placed.at + SHOWN_WITHIN))
}

/// Whether `host` may have room for `guest` although its figures show none, because they may count
/// a guest that is arriving there in addition to what was promised to it.
pub fn is_room_uncertain(ctx: &PlanContext<'_>, guest: Guest<'_>, host: &HostName) -> bool {
    let unpromised = room(ctx, &Reservations::default(), host, (true, !guest.preemptible()));
    let fits = |room: HostCapacity| ctx.memory(guest).is_some_and(|needs| needs <= room.free_bytes);
    let mut coming = ctx.ledger.requested().filter_map(Request::guest_and_destination);
    let mut placed = ctx.ledger.guests.values().filter_map(|record| record.placed.as_ref());
    unpromised.is_ok_and(fits)
        && (coming.any(|(_, to)| to == host)
            || placed.any(|it| it.to == *host && ctx.replan_if_future(it.at + SHOWN_WITHIN)))
}

/// Whether a block of this kind stands for `guest`. A doubt about the room does not lift it.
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

/// The free capacity of a host, or why it is unknown.
fn room(
    ctx: &PlanContext<'_>,
    promised: &Reservations,
    host: &HostName,
    (reserves, preempts): (bool, bool),
) -> PlanResult<HostCapacity> {
    let observed = ctx.seen.hosts.get(host);
    let expected = |total_bytes| Memory { total_bytes, used_bytes: OWN_USE_BYTES };
    let memory = match ctx.seen.is_member(host) {
        true => observed.and_then(|observed| observed.memory),
        false => ctx.ledger.host(host).memory_bytes.map(expected),
    };
    let memory =
        memory.ok_or_else(|| Blocker::temporary(phrase!(CAUSES, "memory_unread", host)))?;
    let reserve = match ctx.policy.host(host).map(|host| host.reserve) {
        _ if !reserves => 0,
        Some(MemoryReserve::Bytes(bytes)) => bytes,
        Some(MemoryReserve::Percent(percent)) => {
            (memory.total_bytes / 100 * u64::from(percent)).max(LEAST_RESERVE_BYTES)
        }
        None => LEAST_RESERVE_BYTES,
    };
    let taken = promised.memory.get(host).copied().unwrap_or(0);
    // Preemptible guests finish when another one needs their room.
    let batch = if preempts { ctx.preemptible_use(host, |it| finishes(ctx, it)).0 } else { 0 };
    let used = memory.used_bytes.saturating_sub(batch);
    let free = memory.total_bytes.saturating_sub(reserve).saturating_sub(used);
    let excess = promised.margin.map(|margin| Excess::of_all(ctx, host, margin));
    // A host at its limit is full.
    let below = |over: i64| u64::try_from(-over - 1).unwrap_or(0);
    let free = excess.and_then(|it| it.bytes).map_or(free, |over| free.min(below(over)));
    let here = ctx.seen.storages.iter().filter(|storage| storage.host == *host);
    let storages = here.filter(|storage| ctx.seen.is_active(storage)).map(|storage| {
        let taken = promised.disks.get(&(host.clone(), storage.name.clone())).copied();
        // An unknown size does not count against the storage: PVE checks again before it copies.
        let free = storage.free_bytes.unwrap_or(u64::MAX);
        (storage.name.clone(), free.saturating_sub(taken.unwrap_or(0)))
    });
    let cpu = observed.and_then(|observed| observed.cpu);
    Ok(HostCapacity {
        free_bytes: free.saturating_sub(taken),
        most_millicores: excess.and_then(|it| it.millicores).map(below),
        // An unknown processor load limits nothing.
        free_millicores: cpu.map_or(u64::MAX / 4, |cpu| {
            (u64::from(cpu.cores) * 1000).saturating_sub(cpu.used_millicores)
        }),
        storages: storages.collect(),
    })
}

/// The memory that is free on a host while all its guests run on; `None` if it is not known.
pub fn free_bytes(ctx: &PlanContext<'_>, promised: &Reservations, host: &HostName) -> Option<u64> {
    room(ctx, promised, host, (true, false)).ok().map(|room| room.free_bytes)
}

/// Whether `host` has the memory for a guest, unless one of the two figures is unknown.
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
    /// It may be stopped instead.
    pub may_stop: bool,
    /// It only starts where it ran before, so the host's reserve is not kept free.
    pub starts_in_place: bool,
    /// It ran there together with all guests that run there now, so there is room for it, even if
    /// the figures say otherwise because they count a balloon, a container's limit or a full cache.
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
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Placement {
    At(HostName),
    Stays,
    /// It gets no host, and is stopped instead.
    Stopped,
}

/// The candidates without a place, by their indexes, and why: for now while a figure is missing,
/// or because no host has room for them beside the others.
pub type Unplaced = Vec<(usize, Blocker)>;

/// Why the first of them has no place.
pub fn first_cause(unplaced: Unplaced) -> Blocker {
    unplaced.into_iter().next().map_or(Blocker::AwaitingData, |(_, blocker)| blocker)
}

/// A place for each candidate, with no capacity promised yet.
pub struct Fit {
    names: Vec<HostName>,
    workloads: Vec<Workload>,
    places: Vec<Place>,
}

/// The rooms of all hosts in question, and what each candidate needs or why it has no place.
type Needs = (Vec<HostName>, Vec<PlanResult<HostCapacity>>, Vec<PlanResult<Workload>>);

fn survey(ctx: &PlanContext<'_>, promised: &Reservations, candidates: &[Candidate<'_>]) -> Needs {
    let wanted = candidates.iter().flat_map(|candidate| {
        candidate.hosts.iter().map(|(host, _)| host).chain([&candidate.guest.host])
    });
    let names: Vec<HostName> =
        wanted.collect::<BTreeSet<&HostName>>().into_iter().cloned().collect();
    let reserves = !candidates.iter().all(|candidate| candidate.starts_in_place);
    let preempts = !candidates.iter().any(|candidate| candidate.guest.preemptible());
    let room = |host| room(ctx, promised, host, (reserves, preempts));
    let known: Vec<PlanResult<HostCapacity>> = names.iter().map(room).collect();
    let taken = companions(ctx, promised, candidates);
    let needs = |candidate| workload(ctx, promised, candidate, (&names, &known), &taken);
    let workloads = candidates.iter().map(needs).collect();
    (names, known, workloads)
}

/// Whether all candidates fit.
pub fn fit(
    ctx: &PlanContext<'_>,
    promised: &Reservations,
    candidates: &[Candidate<'_>],
) -> Result<Fit, Unplaced> {
    let (names, known, needs) = survey(ctx, promised, candidates);
    let (mut unplaced, mut workloads) = (Vec::new(), Vec::new());
    for (index, needs) in needs.into_iter().enumerate() {
        match needs {
            Ok(workload) => workloads.push(workload),
            Err(why) => unplaced.push((index, why)),
        }
    }
    if !unplaced.is_empty() {
        return Err(unplaced);
    }
    let rooms: Vec<HostCapacity> =
        known.iter().map(|room| room.clone().unwrap_or_default()).collect();
    let all = (names.as_slice(), known.as_slice());
    let places = assign(&rooms, &workloads)
        .map_err(|short| sentences(ctx, &short, candidates, &workloads, all))?;
    Ok(Fit { names, workloads, places })
}

/// What candidates need and hosts offer, for trying many sets of both.
pub fn demand(
    ctx: &PlanContext<'_>,
    promised: &Reservations,
    candidates: &[Candidate<'_>],
) -> Demand {
    let (names, known, needs) = survey(ctx, promised, candidates);
    let home = |one: &Candidate<'_>| names.binary_search(&one.guest.host).expect("collected");
    let workloads = needs.into_iter().map(Result::unwrap_or_default);
    let workloads = workloads.zip(candidates.iter().map(home)).collect();
    Demand { rooms: known.into_iter().map(Result::unwrap_or_default).collect(), names, workloads }
}

/// A place for each candidate, in their order, with its capacity promised; or as [`fit`].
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
                let had = if candidate.had_capacity { needs(ctx, candidate).ok() } else { None };
                promised.take(&names[room], had.unwrap_or(workload.memory_bytes));
                promised.take_disks(&names[room], &workload.disks);
                promised
                    .guests
                    .entry(names[room].clone())
                    .or_default()
                    .insert(candidate.guest.vmid);
                if let Some(group) = candidate.guest.apart() {
                    let hosts = promised.apart.entry(group.clone()).or_default();
                    hosts.insert(names[room].clone());
                }
                debug_assert!(candidate.hosts.iter().any(|(host, _)| *host == names[room]));
                Placement::At(names[room].clone())
            }
        });
    }
    Ok(placements)
}

/// The memory of a guest and of its partners.
fn needs(ctx: &PlanContext<'_>, candidate: &Candidate<'_>) -> PlanResult<u64> {
    let own = ctx
        .memory(candidate.guest)
        .ok_or_else(|| Blocker::temporary("its memory size is not known".to_owned()))?;
    candidate.along.iter().try_fold(own, |bytes, one| {
        let unread = || {
            Blocker::temporary(format!(
                "the memory of {kind} {partner} is not known",
                kind = one.kind,
                partner = one.vmid
            ))
        };
        Ok(bytes.saturating_add(ctx.memory(*one).ok_or_else(unread)?))
    })
}

fn workload(
    ctx: &PlanContext<'_>,
    promised: &Reservations,
    candidate: &Candidate<'_>,
    (names, known): (&[HostName], &[PlanResult<HostCapacity>]),
    taken: &BTreeMap<String, BTreeSet<HostName>>,
) -> PlanResult<Workload> {
    let memory_bytes = if candidate.had_capacity { 0 } else { needs(ctx, candidate)? };
    let all = candidate.along.iter().chain([&candidate.guest]);
    let millicores = all.filter_map(|observed| observed.cpu).map(|cpu| cpu.used_millicores).sum();
    let number = |host: &HostName| names.binary_search(host).expect("every host was collected");
    let mut choices = Vec::new();
    let (mut unknown, mut barred) = (None, None);
    for (host, rank) in &candidate.hosts {
        let others = candidate.guest.apart().and_then(|name| Some((name, taken.get(name)?)));
        if let Some((name, _)) = others.filter(|(_, hosts)| hosts.contains(host)) {
            barred = Some(format!("another guest of `apart: {name}` runs on {host}"));
            continue;
        }
        let keeps = |holder: &Guest<'_>| !gives_way(ctx, *holder, candidate.guest);
        let holders = holders(ctx, candidate.guest.vmid, host, promised.guests_bound_for(host));
        if let Some(holder) = holders.into_iter().find(keeps) {
            barred =
                Some(format!("guest {holder} uses its PCI card on {host}", holder = holder.vmid));
            continue;
        }
        match &known[number(host)] {
            Ok(_) => choices.push(PlaceOption { place: Place::Room(number(host)), rank: *rank }),
            Err(why) => unknown = Some(why.clone()),
        }
    }
    if let Some(rank) = candidate.stays {
        choices.push(PlaceOption { place: Place::Stay(number(&candidate.guest.host)), rank });
    }
    if candidate.may_stop {
        choices.push(PlaceOption { place: Place::Away, rank: STOP_RANK });
    }
    match (choices.is_empty(), unknown, barred) {
        (true, Some(why), _) => return Err(why),
        (true, None, Some(why)) => return Err(Blocker::lasting(why)),
        (true, None, None) | (false, _, _) => {}
    }
    let hosts = candidate.hosts.iter().map(|(host, _)| host);
    let disks = if candidate.local_disks {
        local_bytes(ctx, candidate.guest.vmid, hosts)
    } else {
        BTreeMap::new()
    };
    Ok(Workload {
        memory_bytes,
        millicores,
        disks,
        apart: candidate.guest.apart().cloned(),
        choices,
    })
}

/// Hosts on which another guest of an `apart` group runs, will run, or was placed earlier in this
/// turn. The candidates themselves do not count.
fn companions(
    ctx: &PlanContext<'_>,
    promised: &Reservations,
    candidates: &[Candidate<'_>],
) -> BTreeMap<String, BTreeSet<HostName>> {
    if candidates.iter().all(|candidate| candidate.guest.apart().is_none()) {
        return BTreeMap::new();
    }
    let mut taken = promised.apart.clone();
    let candidate_ids: BTreeSet<Vmid> = candidates.iter().map(|one| one.guest.vmid).collect();
    let bound = |request: &Request| {
        let Request::Migrate { guest, to, .. } = request else { return None };
        Some((*guest, to.clone()))
    };
    let bound: BTreeMap<Vmid, HostName> = ctx.ledger.requested().filter_map(bound).collect();
    for guest in ctx.guests() {
        if candidate_ids.contains(&guest.vmid) || !guest.status.may_run() {
            continue;
        }
        if let Some(name) = guest.apart().cloned() {
            let hosts = taken.entry(name).or_default();
            hosts.insert(guest.host.clone());
            hosts.extend(bound.get(&guest.vmid).cloned());
        }
    }
    taken
}

/// PVE counts the ZFS cache as used memory, although ZFS would free it. PVE 8.4 does not report its
/// size.
const CACHE_COUNTS: &str = " (ZFS's cache counts as used there; `zfs_arc_max` limits it)";

fn has_zfs(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let zfs = |kind: &Option<String>| kind.as_deref() == Some("zfspool");
    ctx.seen.storages.iter().any(|storage| storage.host == *host && zfs(&storage.kind))
}

/// For each guest left over: what every host lacks for it.
fn sentences(
    ctx: &PlanContext<'_>,
    short: &Shortfall,
    candidates: &[Candidate<'_>],
    workloads: &[Workload],
    (names, known): (&[HostName], &[PlanResult<HostCapacity>]),
) -> Unplaced {
    let beside = if candidates.len() > 1 { " beside the others" } else { "" };
    let lacks = |index: &usize| {
        let along = candidates[*index].along.iter();
        let along: Vec<String> =
            along.map(|partner| format!("{} {}", partner.kind, partner.vmid)).collect();
        let it = match along.as_slice() {
            [] => "it".to_owned(),
            along => format!(
                "it and {join}, which the HA manager keeps with it",
                join = along.join(", ")
            ),
        };
        let mut parts = Vec::new();
        for lack in short.lacks.iter().filter(|lack| lack.workload == *index) {
            let host = &names[lack.room];
            parts.push(match &lack.what {
                // The message names the memory that the guest needs. The amount that is missing
                // would change with every report.
                MissingResource::Memory { .. } => {
                    let mib = workloads[*index].memory_bytes.div_ceil(1 << 20);
                    let cached = if has_zfs(ctx, host) { CACHE_COUNTS } else { "" };
                    format!("{host} has too little free memory for {it} ({mib} MiB){cached}")
                }
                MissingResource::Storage { name, bytes: Some(_) } => {
                    let bytes = workloads[*index].disks.get(name).copied().unwrap_or(0);
                    let mib = bytes.div_ceil(1 << 20);
                    format!(
                        "storage {name} of {host} has too little space for its disks ({mib} MiB)"
                    )
                }
                MissingResource::Storage { name, bytes: None } => {
                    format!("{host} has no storage {name} for its disks, or it is not active there")
                }
                MissingResource::Apart => {
                    format!("a guest with the same `apart` value is moving to {host}")
                }
                MissingResource::Processors => {
                    format!("the processors of {host} would be too busy")
                }
            });
        }
        let theirs = |host: &HostName| candidates[*index].hosts.iter().any(|(one, _)| one == host);
        let mut unknown = names.iter().zip(known).filter(|(host, _)| theirs(host));
        let unknown = unknown.find_map(|(_, room)| room.as_ref().err().cloned());
        match (parts.is_empty(), unknown) {
            // A host whose figures are still missing may have room.
            (_, Some(why)) => why,
            (true, None) => {
                let mib = workloads[*index].memory_bytes >> 20;
                Blocker::lasting(if along.is_empty() {
                    format!("no host has enough free memory for it ({mib} MiB)")
                } else {
                    format!("no host has enough free memory for {it} ({mib} MiB)")
                })
            }
            (false, None) => Blocker::lasting(format!("{}{beside}", parts.join(", "))),
        }
    };
    short.left_over.iter().map(|index| (*index, lacks(index))).collect()
}
