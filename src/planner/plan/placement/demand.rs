//! What guests need and hosts offer, worked out once, so that many sets of hosts can be tried.

use std::collections::BTreeSet;

use spot_model::HostName;

use super::assignment::{HostCapacity, MissingResource, Place, PlaceOption, Workload, assign};

/// The reserve and the limits keep part of any new memory free, too.
const USABLE_PERCENT: u64 = 90;

pub struct Demand {
    pub(crate) names: Vec<HostName>,
    pub(crate) rooms: Vec<HostCapacity>,
    /// Each with the room where it runs now.
    pub(crate) workloads: Vec<(Workload, usize)>,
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
        let (needed, free) = self.memory(&leaves, &self.open(open));
        needed <= free && {
            let (_, workloads) = self.workloads(leaves, open);
            let possible = workloads.iter().all(|one| !one.choices.is_empty());
            possible && assign(&self.rooms, &workloads).is_ok()
        }
    }

    /// What the `open` hosts lack to take the guests that leave.
    pub fn lack(&self, leaves: impl Fn(usize) -> bool, open: &BTreeSet<&HostName>) -> CapacityLack {
        let (needed, free) = self.memory(&leaves, &self.open(open));
        let (indexes, workloads) = self.workloads(leaves, open);
        let Err(short) = assign(&self.rooms, &workloads) else { return CapacityLack::default() };
        let mut rooms: Vec<usize> = Vec::new();
        for lack in &short.lacks {
            rooms.extend((!rooms.contains(&lack.room)).then_some(lack.room));
        }
        // More memory helps only if memory is what the first of these hosts lacks for every guest
        // that is left over.
        let memory = |workload: &usize| {
            let mut lacks = short.lacks.iter().filter(|lack| lack.workload == *workload);
            lacks.any(|it| it.room == rooms[0] && matches!(it.what, MissingResource::Memory { .. }))
        };
        let bytes = match rooms.len() {
            _ if rooms.is_empty() || !short.left_over.iter().all(memory) => 0,
            1 if needed > free && open.len() == 1 => needed - free,
            1.. | 0 => short.left_over.iter().map(|one| workloads[*one].memory_bytes).sum(),
        };
        CapacityLack {
            guests: short.left_over.iter().map(|one| indexes[*one]).collect(),
            hosts: rooms.into_iter().map(|room| self.names[room].clone()).collect(),
            bytes: bytes / USABLE_PERCENT * 100,
        }
    }

    fn open(&self, open: &BTreeSet<&HostName>) -> Vec<bool> {
        self.names.iter().map(|name| open.contains(name)).collect()
    }

    /// The memory that the leaving guests need together, and what is free.
    fn memory(&self, leaves: impl Fn(usize) -> bool, open: &[bool]) -> (u64, u64) {
        let leaving = self.workloads.iter().enumerate().filter(|(index, _)| leaves(*index));
        let needed = leaving.map(|(_, (one, _))| one.memory_bytes).fold(0, u64::saturating_add);
        let rooms = self.rooms.iter().zip(open).filter(|(_, open)| **open);
        (needed, rooms.map(|(room, _)| room.free_bytes).fold(0, u64::saturating_add))
    }

    /// The guests that matter, with their indexes. Any place will do, so all have the same rank.
    fn workloads(
        &self,
        leaves: impl Fn(usize) -> bool,
        open: &BTreeSet<&HostName>,
    ) -> (Vec<usize>, Vec<Workload>) {
        let open = self.open(open);
        let limited = self.rooms.iter().any(|room| room.most_millicores.is_some());
        let one = |(index, (workload, home)): (usize, &(Workload, usize))| {
            let open = |place: &Place| matches!(place, Place::Room(room) if open[*room]);
            let places: Vec<Place> = match leaves(index) {
                true => workload.choices.iter().map(|choice| choice.place).filter(open).collect(),
                // A guest that stays matters only if it has an `apart` group: it keeps the others
                // of that group off its host.
                false => vec![workload.apart.as_ref().map(|_| Place::Stay(*home))?],
            };
            let workload = Workload {
                memory_bytes: workload.memory_bytes,
                millicores: if limited { workload.millicores } else { 0 },
                disks: workload.disks.clone(),
                apart: workload.apart.clone(),
                choices: places.into_iter().map(|place| PlaceOption { place, rank: 0 }).collect(),
            };
            Some((index, workload))
        };
        self.workloads.iter().enumerate().filter_map(one).unzip()
    }
}
