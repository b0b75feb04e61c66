//! Compares the search with all possible assignments where they can be enumerated, and with known
//! solutions where they cannot.
//!
//! **Does not know:** how the search works: rooms and costs are added up here independently.

use fastrand::Rng;
use proptest::prelude::*;

use super::*;

const GIB: u64 = 1 << 30;

/// Whether every place is one of the workload's choices and no capacity is used twice.
fn holds_up(capacities: &[HostCapacity], workloads: &[Workload], places: &[Place]) -> bool {
    let chosen = workloads
        .iter()
        .zip(places)
        .all(|(workload, place)| workload.choices.iter().any(|choice| choice.place == *place));
    let inside = |room: usize| {
        workloads.iter().zip(places).filter(move |(_, place)| **place == Place::Room(room))
    };
    let around = |room: usize| {
        let there = move |place: &Place| *place == Place::Room(room) || *place == Place::Stay(room);
        workloads.iter().zip(places).filter(move |(_, place)| there(place))
    };

    chosen
        && (0..capacities.len()).all(|room| {
            let memory: u64 = inside(room).map(|(workload, _)| workload.memory_bytes).sum();
            let mut disks: BTreeMap<&String, u64> = BTreeMap::new();
            for (workload, _) in inside(room) {
                for (name, bytes) in &workload.disks {
                    *disks.entry(name).or_default() += bytes;
                }
            }
            let space = disks
                .iter()
                .all(|(name, bytes)| capacities[room].storages.get(*name).unwrap_or(&0) >= bytes);

            let names: Vec<&String> =
                around(room).filter_map(|(workload, _)| workload.apart.as_ref()).collect();
            let distinct: BTreeSet<&String> = names.iter().copied().collect();
            memory <= capacities[room].free_bytes && space && names.len() == distinct.len()
        })
}

/// Rank and bytes of an assignment, added up guest by guest.
fn cost(workloads: &[Workload], places: &[Place]) -> (u64, u64) {
    let mut sum = (0, 0);
    for (workload, place) in workloads.iter().zip(places) {
        let choice = workload.choices.iter().find(|choice| choice.place == *place).unwrap();
        sum.0 += u64::from(choice.rank);
        if matches!(place, Place::Room(_)) {
            sum.1 += workload.memory_bytes + workload.disks.values().sum::<u64>();
        }
    }
    sum
}

/// The best assignment, found by trying all.
fn best_of_all(capacities: &[HostCapacity], workloads: &[Workload]) -> Option<(u64, u64)> {
    let count: usize = workloads.iter().map(|workload| workload.choices.len()).product();
    let nth = |mut number: usize| -> Vec<Place> {
        let pick = |workload: &Workload| {
            let index = number % workload.choices.len();
            number /= workload.choices.len();
            workload.choices[index].place
        };
        workloads.iter().map(pick).collect()
    };

    (0..count)
        .map(nth)
        .filter(|places| holds_up(capacities, workloads, places))
        .map(|places| cost(workloads, &places))
        .min()
}

/// Up to 6 guests on 4 hosts: tight rooms, local disks, `apart` groups, guests that may stay or be
/// stopped.
fn drawn(rng: &mut Rng) -> (Vec<HostCapacity>, Vec<Workload>) {
    let hosts = rng.usize(1..=4);
    let room = |rng: &mut Rng| HostCapacity {
        most_millicores: None,
        free_bytes: rng.u64(0..20) * GIB,
        free_millicores: rng.u64(0..8000),
        storages: [("local".to_owned(), rng.u64(0..200) * GIB)].into(),
    };
    let capacities: Vec<HostCapacity> = (0..hosts).map(|_| room(rng)).collect();

    let workload = |rng: &mut Rng| {
        let mut choices = Vec::new();
        for room in 0..hosts {
            if rng.u8(..4) > 0 {
                choices.push(PlaceOption { place: Place::Room(room), rank: rng.u32(0..3) });
            }
        }
        rng.shuffle(&mut choices);
        if rng.u8(..4) == 0 {
            let room = rng.usize(..hosts);
            choices.retain(|choice| choice.place != Place::Room(room));
            choices.push(PlaceOption { place: Place::Stay(room), rank: rng.u32(0..3) });
        }
        if rng.u8(..6) == 0 || choices.is_empty() {
            choices.push(PlaceOption { place: Place::Away, rank: 100 });
        }

        let disks = match rng.u8(..3) {
            0 => [("local".to_owned(), rng.u64(1..100) * GIB)].into(),
            _ => BTreeMap::new(),
        };
        Workload {
            memory_bytes: rng.u64(1..10) * GIB,
            millicores: rng.u64(0..4000),
            disks,
            apart: (rng.u8(..4) == 0).then(|| "twins".into()),
            choices,
        }
    };

    let workloads = (0..rng.usize(0..=6)).map(|_| workload(rng)).collect();
    (capacities, workloads)
}

#[test]
fn the_best_assignment_is_found_if_one_exists() {
    compare_with_all_assignments(300);
}

#[test]
#[ignore = "slow; tests/run unit runs it"]
fn the_best_assignment_is_found_on_many_more_seeds() {
    compare_with_all_assignments(3000);
}

fn compare_with_all_assignments(seeds: u64) {
    let mut possible = 0;
    let mut impossible = 0;
    let mut ours = 0.0;
    let mut least = 0.0;

    for seed in 0..seeds {
        let mut rng = Rng::with_seed(seed);
        let (capacities, workloads) = drawn(&mut rng);
        match (assign(&capacities, &workloads), best_of_all(&capacities, &workloads)) {
            (Ok(places), Some(best)) => {
                assert!(holds_up(&capacities, &workloads, &places), "seed {seed}: {places:?}");
                let paid = cost(&workloads, &places);
                assert_eq!(paid.0, best.0, "seed {seed}: preferences come first");
                ours += paid.1 as f64;
                least += best.1 as f64;
                possible += 1;
            }
            (Err(short), None) => {
                assert!(!short.left_over.is_empty(), "seed {seed}");
                impossible += 1;
            }
            (ours, all) => panic!("seed {seed}: {ours:?}, and of all assignments {all:?}"),
        }
    }

    assert!(
        possible > seeds / 3 && impossible > seeds / 10,
        "{possible} possible, {impossible} not"
    );
    assert!(ours <= 1.1 * least, "{ours} bytes moved where {least} would do");
}

#[test]
fn a_guest_is_not_moved_for_an_equal_one() {
    let capacities = vec![HostCapacity { free_bytes: 64 * GIB, ..HostCapacity::default() }; 2];
    let stay = PlaceOption { place: Place::Stay(0), rank: 0 };
    let go = PlaceOption { place: Place::Room(1), rank: 0 };
    let workload = Workload { memory_bytes: GIB, choices: vec![go, stay], ..Workload::default() };

    assert_eq!(assign(&capacities, &[workload]), Ok(vec![Place::Stay(0)]));
}

#[test]
fn every_guest_without_a_place_names_the_missing_capacity() {
    let capacities = vec![HostCapacity { free_bytes: 10 * GIB, ..HostCapacity::default() }];
    let choices = vec![PlaceOption { place: Place::Room(0), rank: 0 }];
    let workload = |gib: u64| Workload {
        memory_bytes: gib * GIB,
        choices: choices.clone(),
        ..Workload::default()
    };

    let short = assign(&capacities, &[workload(8), workload(3), workload(4)]).unwrap_err();
    assert_eq!(short.left_over, vec![1, 2]);
    let lack = |workload, gib| {
        let what = MissingResource::Memory { bytes: gib * GIB };
        ResourceLack { workload, room: 0, what }
    };
    assert_eq!(short.lacks, [lack(1, 1), lack(2, 2)]);
}

#[test]
fn a_volume_of_unknown_size_still_needs_its_storage() {
    let capacities = [HostCapacity { free_bytes: GIB, ..HostCapacity::default() }];
    let choices = vec![PlaceOption { place: Place::Room(0), rank: 0 }];
    let disks = BTreeMap::from([("media".to_owned(), 0)]);

    let short =
        assign(&capacities, &[Workload { choices, disks, ..Workload::default() }]).unwrap_err();
    let what = MissingResource::Storage { name: "media".into(), bytes: None };
    assert_eq!(short.lacks, [ResourceLack { workload: 0, room: 0, what }]);
}

#[test]
fn busy_processors_are_avoided_but_not_forbidden() {
    let room = |cores: u64| HostCapacity {
        free_bytes: 64 * GIB,
        free_millicores: cores * 1000,
        most_millicores: None,
        storages: BTreeMap::new(),
    };
    let capacities = vec![room(1), room(8)];
    let choices = [0, 1].map(|room| PlaceOption { place: Place::Room(room), rank: 0 }).to_vec();
    let workload = Workload { memory_bytes: GIB, millicores: 4000, choices, ..Workload::default() };

    assert_eq!(assign(&capacities, std::slice::from_ref(&workload)), Ok(vec![Place::Room(1)]));
    assert!(assign(&capacities, &vec![workload; 9]).is_ok(), "slow is better than off");
}

/// Rooms with a known solution in which all workloads fit, with `slack` percent to spare.
fn planted(
    seed: u64,
    guests: usize,
    hosts: usize,
    slack: u64,
) -> (Vec<HostCapacity>, Vec<Workload>) {
    let mut rng = Rng::with_seed(seed);
    let mut capacities = vec![HostCapacity::default(); hosts];
    let mut workloads = Vec::new();
    for _ in 0..guests {
        let home = rng.usize(..hosts);
        let memory_bytes = [1, 2, 2, 4, 4, 8, 16, 32][rng.usize(..8)] * GIB / 2;
        capacities[home].free_bytes += memory_bytes;
        let mut choices = vec![PlaceOption { place: Place::Room(home), rank: rng.u32(0..2) }];
        for room in (0..hosts).filter(|room| *room != home) {
            if rng.u8(..3) > 0 {
                choices.push(PlaceOption { place: Place::Room(room), rank: rng.u32(0..2) });
            }
        }
        workloads.push(Workload { memory_bytes, choices, ..Workload::default() });
    }

    for capacity in &mut capacities {
        capacity.free_bytes += capacity.free_bytes / 100 * slack;
    }
    (capacities, workloads)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn large_sets_that_fit_are_placed(
        seed in any::<u64>(), guests in 7usize..200, hosts in 2usize..16,
    ) {
        let (capacities, workloads) = planted(seed, guests, hosts, 3);
        let places = assign(&capacities, &workloads);
        prop_assert!(places.is_ok(), "{places:?}");
        let places = places.unwrap();
        prop_assert!(holds_up(&capacities, &workloads, &places));
        prop_assert_eq!(Ok(places), assign(&capacities, &workloads));
    }

    #[test]
    fn no_capacity_is_assigned_twice(
        seed in any::<u64>(), guests in 7usize..80, hosts in 1usize..8,
    ) {
        let (mut capacities, workloads) = planted(seed, guests, hosts, 0);
        let lucky = assign(&capacities, &workloads);
        prop_assert!(lucky.is_err() || holds_up(&capacities, &workloads, &lucky.unwrap()));

        for capacity in &mut capacities {
            capacity.free_bytes = capacity.free_bytes / 10 * 7;
        }
        let short = assign(&capacities, &workloads);
        prop_assert!(short.is_err_and(|short| !short.lacks.is_empty()));
    }
}
