//! The search behind an assignment: a draft, chains of evictions, then branch and bound.
//!
//! The draft is nearly always final: when every workload has its cheapest choice, nothing can be
//! better. A search is needed only where capacity is tight, and each of its parts has a step limit,
//! so that it cannot delay a turn.

use super::{Cost, Draft, HostCapacity, Place, PlaceOption, Shortfall, Workload, bare_price};

/// Step limit of the exact search. 6 guests on 4 hosts (4,096 assignments) take far fewer; 20
/// guests on 4 hosts are usually decided within it.
const MAX_SEARCH_STEPS: u32 = 20_000;
/// Step limit of all evictions together.
const MAX_EVICTION_STEPS: u32 = 20_000;
/// The longest chain of evictions.
const MAX_EVICTION_CHAIN: u32 = 4;
/// Larger sets are searched only if the draft failed: their drafts are good, and an exact search
/// would not finish in time.
const MAX_WORKLOADS_TO_OPTIMISE: usize = 48;
/// Larger sets are not searched at all: the recursion is as deep as the set is large.
const MAX_WORKLOADS_TO_SEARCH: usize = 400;
/// Rounds of improvement of a draft; each one visits every guest once.
const MAX_POLISH_ROUNDS: u32 = 8;

pub(super) fn best(
    capacities: &[HostCapacity],
    workloads: &[Workload],
) -> Result<Vec<Place>, Shortfall> {
    let cheapest: Vec<Cost> = workloads.iter().map(lowest_cost).collect();
    let lower_bound = cheapest.iter().fold(Cost::default(), |sum, cost| sum.plus(*cost));

    let mut draft = first_draft(capacities, workloads);
    let mut found = draft.cost().map(|cost| (cost, draft.places.clone()));
    if found.as_ref().is_some_and(|(cost, _)| *cost > lower_bound) {
        polish(&mut draft);
        found = draft.cost().map(|cost| (cost, draft.places.clone()));
    }

    let is_optimal = found.as_ref().is_some_and(|(cost, _)| *cost <= lower_bound);
    let limit = if found.is_none() { MAX_WORKLOADS_TO_SEARCH } else { MAX_WORKLOADS_TO_OPTIMISE };
    if !is_optimal && workloads.len() <= limit {
        let mut search = Search::new(capacities, workloads, &cheapest, found);
        search.explore(0, Cost::default());
        found = search.found;
    }

    match found {
        Some((_, places)) => Ok(places.into_iter().flatten().collect()),
        None => Err(draft.shortfall()),
    }
}

/// The cheapest of a workload's own choices, regardless of other workloads.
fn lowest_cost(workload: &Workload) -> Cost {
    workload.choices.iter().map(|choice| bare_price(workload, *choice)).min().unwrap_or_default()
}

/// The hardest first: the fewest choices, then the largest.
fn by_difficulty(workloads: &[Workload]) -> Vec<usize> {
    let mut order: Vec<usize> = (0..workloads.len()).collect();
    order.sort_by_key(|index| {
        let workload = &workloads[*index];
        (workload.choices.len(), std::cmp::Reverse(workload.burden_bytes()), *index)
    });
    order
}

fn by_size(workloads: &[Workload]) -> Vec<usize> {
    let mut order: Vec<usize> = (0..workloads.len()).collect();
    order.sort_by_key(|workload| (std::cmp::Reverse(workloads[*workload].memory_bytes), *workload));
    order
}

/// Puts each workload in its cheapest place and evicts others where it does not fit. The better
/// result of two orders wins.
fn first_draft<'a>(capacities: &'a [HostCapacity], workloads: &'a [Workload]) -> Draft<'a> {
    let mut best: Option<Draft<'a>> = None;
    for order in [by_size(workloads), by_difficulty(workloads)] {
        let mut draft = Draft::new(capacities, workloads);
        let mut steps = MAX_EVICTION_STEPS;
        for workload in order {
            if let Some(place) = draft.cheapest(workload) {
                draft.assign(workload, place);
            } else {
                evict(&mut draft, workload, MAX_EVICTION_CHAIN, &mut steps);
            }
        }

        let unplaced = count_unplaced(&draft);
        if unplaced == 0 {
            return draft;
        }
        if best.as_ref().is_none_or(|best| unplaced < count_unplaced(best)) {
            best = Some(draft);
        }
    }
    best.expect("two drafts were made")
}

fn count_unplaced(draft: &Draft<'_>) -> usize {
    draft.places.iter().filter(|place| place.is_none()).count()
}

/// Makes room for `workload` by moving another one, which may in turn evict the next.
fn evict(draft: &mut Draft<'_>, workload: usize, chain: u32, steps: &mut u32) -> bool {
    if chain == 0 {
        return false;
    }

    let workloads = draft.workloads;
    for choice in &workloads[workload].choices {
        let Place::Room(room) = choice.place else { continue };
        let occupants: Vec<usize> = (0..workloads.len())
            .filter(|other| draft.places[*other] == Some(Place::Room(room)))
            .collect();
        for other in occupants {
            if *steps == 0 {
                return false;
            }
            *steps -= 1;

            let Some(before) = draft.unassign(other) else { continue };
            if draft.admits(workload, choice.place) {
                draft.assign(workload, choice.place);
                if let Some(place) = draft.cheapest(other) {
                    draft.assign(other, place);
                    return true;
                }
                if evict(draft, other, chain - 1, steps) {
                    return true;
                }
                draft.unassign(workload);
            }
            draft.assign(other, before);
        }
    }
    false
}

/// Moves workloads until a complete assignment gets no cheaper.
fn polish(draft: &mut Draft<'_>) {
    let Some(mut cost) = draft.cost() else { return };
    for _ in 0..MAX_POLISH_ROUNDS {
        let before = cost;
        for workload in 0..draft.workloads.len() {
            let Some(place) = draft.unassign(workload) else { continue };
            let better = draft.cheapest(workload).unwrap_or(place);
            draft.assign(workload, better);
        }
        cost = draft.cost().unwrap_or(before);
        if cost >= before {
            return;
        }
    }
}

/// What a number of workloads need, wherever they are placed.
#[derive(Clone, Copy, Default)]
struct LowerBound {
    cost: Cost,
    /// The memory of those that can neither stay nor be stopped.
    memory_bytes: u64,
}

/// Branch and bound over all assignments, the hardest workloads first.
struct Search<'a> {
    draft: Draft<'a>,
    order: Vec<usize>,
    /// For each depth, what the workloads from that depth on need at least.
    to_come: Vec<LowerBound>,
    found: Option<(Cost, Vec<Option<Place>>)>,
    steps: u32,
}

impl<'a> Search<'a> {
    fn new(
        capacities: &'a [HostCapacity],
        workloads: &'a [Workload],
        cheapest: &[Cost],
        found: Option<(Cost, Vec<Option<Place>>)>,
    ) -> Search<'a> {
        let order = by_difficulty(workloads);
        let mut to_come = vec![LowerBound::default()];
        for workload in order.iter().rev() {
            let later = to_come[to_come.len() - 1];
            let is_move = |choice: &PlaceOption| matches!(choice.place, Place::Room(_));
            let must_move = workloads[*workload].choices.iter().all(is_move);
            let needed = if must_move { workloads[*workload].memory_bytes } else { 0 };
            to_come.push(LowerBound {
                cost: later.cost.plus(cheapest[*workload]),
                memory_bytes: later.memory_bytes.saturating_add(needed),
            });
        }
        to_come.reverse();

        Search {
            draft: Draft::new(capacities, workloads),
            order,
            to_come,
            found,
            steps: MAX_SEARCH_STEPS,
        }
    }

    /// Tries every place for the workloads from `depth` on. The earlier ones have cost `cost`.
    fn explore(&mut self, depth: usize, cost: Cost) {
        if self.steps == 0 {
            return;
        }
        self.steps -= 1;

        let to_come = self.to_come[depth];
        let cannot_win =
            self.found.as_ref().is_some_and(|(known, _)| cost.plus(to_come.cost) >= *known);
        if cannot_win || to_come.memory_bytes > self.draft.free_bytes.iter().sum::<u64>() {
            return;
        }
        let Some(workload) = self.order.get(depth).copied() else {
            self.found = Some((cost, self.draft.places.clone()));
            return;
        };

        let mut open: Vec<(Cost, usize, Place)> = self.draft.workloads[workload]
            .choices
            .iter()
            .enumerate()
            .filter(|(_, choice)| self.draft.admits(workload, choice.place))
            .map(|(index, choice)| (self.draft.price(workload, *choice), index, choice.place))
            .collect();
        open.sort();

        for (price, _, place) in open {
            self.draft.assign(workload, place);
            self.explore(depth + 1, cost.plus(price));
            self.draft.unassign(workload);
        }
    }
}
