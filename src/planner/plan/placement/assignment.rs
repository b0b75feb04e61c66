//! Assigns a set of guests to hosts: the whole set at once, or none of them.
//!
//! A *room* is the free capacity of one host (`HostCapacity`), and is referred to by its index in
//! the `capacities` that `assign` is given.
//!
//! A drain that gets stuck halfway has moved guests for nothing, so finding an assignment for *all*
//! guests, whenever there is one, comes first. Memory and free storage space are hard limits,
//! processors are a soft one. Among the possible assignments, the best follows the owner's
//! preferences, then moves the fewest bytes, then loads the processors least. A guest that may stay
//! is not moved, so a second call changes nothing.
//!
//! A quick draft comes first: the largest guests first, with chains of evictions where one does not
//! fit. Then follows a search that is exact for small sets and gives up on large ones after a
//! number of steps. There is no randomness: the same input gives the same result in every turn.
//!
//! Memory and space that a leaving guest will free are not counted until it has left; the next turn
//! sees them.

mod search;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

/// The free capacity of a host.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HostCapacity {
    /// Memory for guests: what is free now, minus the `reserve` of the host and the reservations
    /// for other guests.
    pub free_bytes: u64,
    /// Unused processor capacity, in thousandths of a core.
    pub free_millicores: u64,
    /// What its guests may add at most, if the processors have a limit.
    pub most_millicores: Option<u64>,
    /// Free bytes by storage, for guests that bring their disks.
    pub storages: BTreeMap<String, u64>,
}

/// A guest that needs a host.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Workload {
    pub memory_bytes: u64,
    pub millicores: u64,
    /// Bytes of local disks that migrate with it, by storage.
    pub disks: BTreeMap<String, u64>,
    /// Workloads with the same group name never share a host.
    pub apart: Option<String>,
    /// Where it may go; among equals the first one wins.
    pub choices: Vec<PlaceOption>,
}

impl Workload {
    /// Bytes that a move transfers.
    pub fn burden_bytes(&self) -> u64 {
        self.disks.values().fold(self.memory_bytes, |sum, bytes| sum.saturating_add(*bytes))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PlaceOption {
    pub place: Place,
    /// 0 is the most preferred.
    pub rank: u32,
}

/// A possible place for a workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Place {
    /// The room where it runs already; this takes no additional capacity.
    Stay(usize),
    Room(usize),
    /// Stopped: it needs no room.
    Away,
}

/// The cost of an assignment; the first field that differs decides.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Cost {
    /// Steps down the preference lists.
    pub rank: u64,
    /// Memory and local disks moved.
    pub bytes: u64,
    /// Thousandths of cores requested beyond what is free.
    pub strain: u64,
}

impl Cost {
    fn plus(self, other: Cost) -> Cost {
        Cost {
            rank: self.rank + other.rank,
            bytes: self.bytes.saturating_add(other.bytes),
            strain: self.strain + other.strain,
        }
    }
}

/// Not all workloads fit.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Shortfall {
    /// Workloads without a place, as few as were found.
    pub left_over: Vec<usize>,
    /// What each possible room lacks for each of them, with all others in place.
    pub lacks: Vec<ResourceLack>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ResourceLack {
    pub workload: usize,
    pub room: usize,
    pub what: MissingResource,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MissingResource {
    Memory {
        bytes: u64,
    },
    Storage {
        name: String,
        /// How much more free space it needs; `None` if the storage does not exist there.
        bytes: Option<u64>,
    },
    /// It would take the processors beyond their limit.
    Processors,
    /// Another guest of its `apart` group is there.
    Apart,
}

/// A place for every workload, in their order; or the workloads left over, and what is missing.
pub fn assign(
    capacities: &[HostCapacity],
    workloads: &[Workload],
) -> Result<Vec<Place>, Shortfall> {
    search::best(capacities, workloads)
}

/// A tentative assignment, with the free capacity of each room as workloads are put in and taken
/// out.
#[derive(Clone)]
struct Draft<'a> {
    capacities: &'a [HostCapacity],
    workloads: &'a [Workload],
    free_bytes: Vec<u64>,
    taken_millicores: Vec<u64>,
    free_disks: Vec<BTreeMap<&'a str, u64>>,
    /// The `apart` groups that have a workload in each room.
    groups: Vec<BTreeSet<&'a str>>,
    /// The place of each workload, if it has one yet.
    places: Vec<Option<Place>>,
}

impl<'a> Draft<'a> {
    fn new(capacities: &'a [HostCapacity], workloads: &'a [Workload]) -> Draft<'a> {
        let disks = |capacity: &'a HostCapacity| {
            capacity.storages.iter().map(|(name, bytes)| (name.as_str(), *bytes)).collect()
        };
        Draft {
            capacities,
            workloads,
            free_bytes: capacities.iter().map(|capacity| capacity.free_bytes).collect(),
            taken_millicores: vec![0; capacities.len()],
            free_disks: capacities.iter().map(disks).collect(),
            groups: vec![BTreeSet::new(); capacities.len()],
            places: vec![None; workloads.len()],
        }
    }

    /// Why a workload cannot go to a place; only the first cause.
    fn missing(&self, workload: usize, place: Place) -> Option<MissingResource> {
        let needs = &self.workloads[workload];
        let room = match place {
            Place::Away => return None,
            Place::Stay(room) | Place::Room(room) => room,
        };

        let has_group_member =
            needs.apart.as_ref().is_some_and(|name| self.groups[room].contains(name.as_str()));
        if has_group_member {
            return Some(MissingResource::Apart);
        }
        if matches!(place, Place::Stay(_)) {
            return None;
        }

        if needs.memory_bytes > self.free_bytes[room] {
            return Some(MissingResource::Memory {
                bytes: needs.memory_bytes - self.free_bytes[room],
            });
        }
        let busy = self.taken_millicores[room].saturating_add(needs.millicores);
        if self.capacities[room].most_millicores.is_some_and(|most| busy > most) {
            return Some(MissingResource::Processors);
        }

        needs.disks.iter().find_map(|(name, bytes)| {
            let Some(free) = self.free_disks[room].get(name.as_str()) else {
                // This also applies to a volume without a size, such as a container's directory.
                return Some(MissingResource::Storage { name: name.clone(), bytes: None });
            };
            let bytes = bytes.checked_sub(*free).filter(|missing| *missing > 0)?;
            Some(MissingResource::Storage { name: name.clone(), bytes: Some(bytes) })
        })
    }

    fn admits(&self, workload: usize, place: Place) -> bool {
        let needs = &self.workloads[workload];
        match place {
            Place::Away => true,
            // Memory first, as the cheapest check: this is the innermost loop.
            Place::Room(room) if needs.memory_bytes > self.free_bytes[room] => false,
            Place::Stay(_) | Place::Room(_) => self.missing(workload, place).is_none(),
        }
    }

    /// The cost of putting the workload there now.
    fn price(&self, workload: usize, choice: PlaceOption) -> Cost {
        let strain = match choice.place {
            Place::Stay(_) | Place::Away => 0,
            Place::Room(room) => {
                let taken = self.taken_millicores[room];
                let free = self.capacities[room].free_millicores;
                let after = taken.saturating_add(self.workloads[workload].millicores);
                // The workload pays only for the part of the overload that it adds.
                let overload_before = taken.saturating_sub(free);
                let overload_after = after.saturating_sub(free);
                overload_after - overload_before
            }
        };
        Cost { strain, ..bare_price(&self.workloads[workload], choice) }
    }

    fn assign(&mut self, workload: usize, place: Place) {
        self.places[workload] = Some(place);
        let needs = &self.workloads[workload];
        let room = match place {
            Place::Away => return,
            Place::Stay(room) | Place::Room(room) => room,
        };

        if let Some(name) = &needs.apart {
            self.groups[room].insert(name);
        }
        if matches!(place, Place::Stay(_)) {
            return;
        }

        self.free_bytes[room] -= needs.memory_bytes;
        self.taken_millicores[room] += needs.millicores;
        for (name, bytes) in &needs.disks {
            let free = self.free_disks[room].get_mut(name.as_str());
            *free.expect("`admits` has checked that the storage exists") -= bytes;
        }
    }

    fn unassign(&mut self, workload: usize) -> Option<Place> {
        let place = self.places[workload].take()?;
        let needs = &self.workloads[workload];
        let room = match place {
            Place::Away => return Some(place),
            Place::Stay(room) | Place::Room(room) => room,
        };

        if let Some(name) = &needs.apart {
            self.groups[room].remove(name.as_str());
        }
        if matches!(place, Place::Stay(_)) {
            return Some(place);
        }

        self.free_bytes[room] += needs.memory_bytes;
        self.taken_millicores[room] -= needs.millicores;
        for (name, bytes) in &needs.disks {
            *self.free_disks[room].entry(name.as_str()).or_default() += bytes;
        }
        Some(place)
    }

    /// The cheapest choice that is possible now; among equals the first.
    fn cheapest(&self, workload: usize) -> Option<Place> {
        self.workloads[workload]
            .choices
            .iter()
            .filter(|choice| self.admits(workload, choice.place))
            .min_by_key(|choice| self.price(workload, **choice))
            .map(|choice| choice.place)
    }

    /// The total cost; `None` while a workload has no place.
    fn cost(&self) -> Option<Cost> {
        let mut sum = Cost::default();
        for (workload, place) in self.workloads.iter().zip(&self.places) {
            let place = (*place)?;
            let choice = workload.choices.iter().find(|choice| choice.place == place)?;
            sum = sum.plus(bare_price(workload, *choice));
        }

        sum.strain = self
            .taken_millicores
            .iter()
            .zip(self.capacities)
            .map(|(taken, capacity)| taken.saturating_sub(capacity.free_millicores))
            .sum();
        Some(sum)
    }

    /// The workloads without a place, and what each room lacks for them.
    fn shortfall(&self) -> Shortfall {
        let left_over: Vec<usize> =
            (0..self.workloads.len()).filter(|workload| self.places[*workload].is_none()).collect();

        let mut lacks: Vec<ResourceLack> = Vec::new();
        for workload in &left_over {
            for choice in &self.workloads[*workload].choices {
                let (Place::Room(room) | Place::Stay(room)) = choice.place else { continue };
                let Some(what) = self.missing(*workload, choice.place) else { continue };
                lacks.push(ResourceLack { workload: *workload, room, what });
            }
        }
        Shortfall { left_over, lacks }
    }
}

/// The cost of a choice, regardless of other workloads.
fn bare_price(workload: &Workload, choice: PlaceOption) -> Cost {
    let bytes = match choice.place {
        Place::Stay(_) | Place::Away => 0,
        Place::Room(_) => workload.burden_bytes(),
    };
    Cost { rank: u64::from(choice.rank), bytes, strain: 0 }
}
