//! What guests need and hosts offer, worked out once, so that many sets of hosts can be tried.

use std::collections::BTreeSet;

use spot_model::HostName;

use super::assignment::{
    HostCapacity, MissingResource, Place, PlaceOption, Shortfall, Workload, assign,
};

/// The share of added memory that guests could use. The host's reserve and the limits of
/// `when_full:` keep the remainder free.
const USABLE_PERCENT: u64 = 90;

pub struct Demand {
    pub(crate) names: Vec<HostName>,
    pub(crate) capacities: Vec<HostCapacity>,
    pub(crate) workloads: Vec<GuestDemand>,
}

/// What one guest needs, and where it runs now.
pub struct GuestDemand {
    pub workload: Workload,
    /// The index of its host in the names and capacities of the [`Demand`].
    pub present_room: usize,
}

/// What a set of hosts lacks.
#[derive(Default)]
pub struct CapacityLack {
    /// The guests without a place, by their indexes.
    pub guests: Vec<usize>,
    /// The hosts that they may use, the cheapest first.
    pub hosts: Vec<HostName>,
    /// With this much more memory in the first of these they would fit; 0 if memory does not help.
    pub bytes: u64,
}

impl Demand {
    /// Whether the guests that leave, by their indexes, fit on the `open` hosts.
    pub fn fits(&self, leaves: impl Fn(usize) -> bool, open: &BTreeSet<&HostName>) -> bool {
        if self.needed_bytes(&leaves) > self.free_bytes(open) {
            return false;
        }

        let (_, workloads) = self.workloads(leaves, open);
        let all_have_a_choice = workloads.iter().all(|workload| !workload.choices.is_empty());
        all_have_a_choice && assign(&self.capacities, &workloads).is_ok()
    }

    /// What the `open` hosts lack to take the guests that leave.
    pub fn lack(&self, leaves: impl Fn(usize) -> bool, open: &BTreeSet<&HostName>) -> CapacityLack {
        let needed = self.needed_bytes(&leaves);
        let free = self.free_bytes(open);
        let (indexes, workloads) = self.workloads(leaves, open);
        let Err(Shortfall { left_over, lacks }) = assign(&self.capacities, &workloads) else {
            return CapacityLack::default();
        };

        let mut rooms: Vec<usize> = Vec::new();
        for lack in &lacks {
            if !rooms.contains(&lack.room) {
                rooms.push(lack.room);
            }
        }

        // More memory helps only if memory is what the first of these hosts lacks for every guest
        // that is left over.
        let lacks_memory = |workload: &usize| {
            lacks.iter().any(|lack| {
                lack.workload == *workload
                    && lack.room == rooms[0]
                    && matches!(lack.what, MissingResource::Memory { .. })
            })
        };
        let bytes: u64 = if rooms.is_empty() || !left_over.iter().all(lacks_memory) {
            0
        } else if rooms.len() == 1 && open.len() == 1 && needed > free {
            needed - free
        } else {
            left_over.iter().map(|workload| workloads[*workload].memory_bytes).sum()
        };

        CapacityLack {
            guests: left_over.iter().map(|workload| indexes[*workload]).collect(),
            hosts: rooms.into_iter().map(|room| self.names[room].clone()).collect(),
            bytes: bytes / USABLE_PERCENT * 100,
        }
    }

    /// For each room, whether its host is among the `open` ones.
    fn open_rooms(&self, open: &BTreeSet<&HostName>) -> Vec<bool> {
        self.names.iter().map(|name| open.contains(name)).collect()
    }

    /// The memory that the leaving guests need together.
    fn needed_bytes(&self, leaves: impl Fn(usize) -> bool) -> u64 {
        self.workloads
            .iter()
            .enumerate()
            .filter(|(index, _)| leaves(*index))
            .map(|(_, guest)| guest.workload.memory_bytes)
            .fold(0, u64::saturating_add)
    }

    /// The memory that is free on the `open` hosts together.
    fn free_bytes(&self, open: &BTreeSet<&HostName>) -> u64 {
        self.capacities
            .iter()
            .zip(self.open_rooms(open))
            .filter(|(_, is_open)| *is_open)
            .map(|(capacity, _)| capacity.free_bytes)
            .fold(0, u64::saturating_add)
    }

    /// The workloads to assign if the guests that `leaves` selects must go to `open` hosts, and the
    /// index of the guest behind each. Any place will do, so all choices have the same rank.
    fn workloads(
        &self,
        leaves: impl Fn(usize) -> bool,
        open: &BTreeSet<&HostName>,
    ) -> (Vec<usize>, Vec<Workload>) {
        let open_rooms = self.open_rooms(open);
        let is_open = |place: &Place| matches!(place, Place::Room(room) if open_rooms[*room]);
        let has_cpu_limit =
            self.capacities.iter().any(|capacity| capacity.most_millicores.is_some());

        let mut indexes = Vec::new();
        let mut workloads = Vec::new();
        for (index, GuestDemand { workload, present_room }) in self.workloads.iter().enumerate() {
            let places: Vec<Place> = if leaves(index) {
                workload.choices.iter().map(|choice| choice.place).filter(is_open).collect()
            } else if workload.apart.is_some() {
                // A guest that stays matters only if it has an `apart` group: it keeps the others
                // of that group off its host.
                vec![Place::Stay(*present_room)]
            } else {
                continue;
            };

            indexes.push(index);
            workloads.push(Workload {
                memory_bytes: workload.memory_bytes,
                millicores: if has_cpu_limit { workload.millicores } else { 0 },
                disks: workload.disks.clone(),
                apart: workload.apart.clone(),
                choices: places.into_iter().map(|place| PlaceOption { place, rank: 0 }).collect(),
            });
        }
        (indexes, workloads)
    }
}
