//! The transfer plan: which guest transfers begin now, and when the last one will end.
//!
//! A transfer occupies a slot at both its hosts while it runs, and shares both their links with the
//! other transfers there. So with several hosts the order matters: two large guests left until the
//! end for the same target delay everything. The transfer whose host has the most work left goes
//! first.
//!
//! Two schedules are simulated: one begins further transfers on links that are already full, and
//! the other does not. The one that ends first is used, but only for this turn: the next turn plans
//! the remaining transfers again from what it observes.

use std::cmp::Ordering;
use std::time::Duration;

/// With more waiting transfers than this nothing is simulated, because the time for a simulation
/// grows with the square of their number.
const SIMULATED_AT_MOST: usize = 250;

/// What a host can send and receive at once.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Link {
    pub bytes_per_second: f64,
    /// The number of transfers at once, in both directions together.
    pub at_once: u32,
}

/// A guest on its way, or waiting to be moved.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Transfer {
    pub from: usize,
    pub to: usize,
    pub bytes: f64,
    /// Of two transfers that need the same slot, the lower class goes first, even if everything
    /// then takes longer.
    pub class: u32,
}

impl Transfer {
    /// The class that goes before all others.
    pub const FIRST_CLASS: u32 = 0;
}

/// The limits under which transfers are planned.
#[derive(Clone, Debug)]
pub struct Network<'a> {
    pub links: &'a [Link],
    /// The maximum speed of one transfer.
    pub speed_limit: Option<f64>,
    /// The time each transfer takes in addition to its bytes: the target process starts, locks are
    /// taken and released, and its end is seen a moment later.
    pub overhead: Duration,
}

/// A link counts as full if a new transfer would get less than this share of its possible speed.
const MIN_SPEED_SHARE: f64 = 0.2;
/// A schedule within this factor of the lower bound is good enough.
const GOOD_ENOUGH: f64 = 1.005;

/// A transfer that waits in the simulation.
struct QueuedTransfer {
    index: usize,
    transfer: Transfer,
    seconds_alone: f64,
}

struct RunningTransfer {
    transfer: Transfer,
    bytes_left: f64,
    /// Remaining seconds of its overhead.
    overhead_left: f64,
}

impl QueuedTransfer {
    fn has_free_slots(&self, slots: &[u32]) -> bool {
        slots[self.transfer.from] > 0 && slots[self.transfer.to] > 0
    }
}

impl RunningTransfer {
    /// The seconds until its overhead is over, or else until its last byte is sent at this `rate`.
    fn seconds_to_next_change(&self, rate: f64) -> f64 {
        if self.overhead_left > 0.0 { self.overhead_left } else { self.bytes_left / rate }
    }

    /// Lets these `seconds` pass, which must not go beyond its next change.
    fn advance(&mut self, seconds: f64, rate: f64) {
        if self.overhead_left > 0.0 {
            self.overhead_left -= seconds;
        } else {
            self.bytes_left -= rate * seconds;
        }
        // Less than a millisecond is a rounding error.
        if self.overhead_left < 1e-3 {
            self.overhead_left = 0.0;
        }
    }

    /// Whether the transfer has not ended yet. Less than a byte is a rounding error.
    fn goes_on(&self) -> bool {
        self.bytes_left >= 1.0 || self.overhead_left > 0.0
    }
}

pub struct TransferSchedule {
    /// How long it takes until the last transfer has ended.
    pub lasts: Duration,
    /// The indexes of the waiting transfers that begin now.
    pub begin: Vec<usize>,
}

/// The result of simulating one way of scheduling.
struct Simulation {
    /// The time until the last transfer has ended.
    seconds: f64,
    /// The indexes of the waiting transfers that begin at once.
    begin: Vec<usize>,
}

/// Whether a transfer may begin on a link that others fill already.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FullLinks {
    /// It may not: it would only slow down the others and occupy a slot that is of use later.
    Spared,
    Shared,
}

/// What decides which of the waiting transfers gets a free slot first.
struct Priority {
    class: u32,
    /// How long the busier of its two hosts stays busy, in seconds.
    busier_host: f64,
    /// The same for the other host.
    other_host: f64,
    seconds_alone: f64,
    /// Its place in the queue.
    position: usize,
}

impl Priority {
    /// The lowest class first, and within a class the most work first.
    fn compare(&self, other: &Priority) -> Ordering {
        self.class
            .cmp(&other.class)
            .then(other.busier_host.total_cmp(&self.busier_host))
            .then(other.other_host.total_cmp(&self.other_host))
            .then(other.seconds_alone.total_cmp(&self.seconds_alone))
            .then(self.position.cmp(&other.position))
    }
}

impl Network<'_> {
    /// The schedule that ends first, given the transfers that are `running` (with their remaining
    /// bytes).
    pub fn schedule(&self, waiting: &[Transfer], running: &[Transfer]) -> TransferSchedule {
        let begun: Vec<RunningTransfer> =
            running.iter().map(|transfer| self.begin(*transfer)).collect();
        // A lower bound: no order of transfers can end before the busiest host has finished.
        let lower_bound =
            self.busy_seconds(&self.queue(waiting), &begun).into_iter().fold(0.0, f64::max);

        let Simulation { seconds, begin } = if waiting.len() > SIMULATED_AT_MOST {
            let beginning =
                self.dequeue_beginning(&mut self.queue(waiting), &begun, FullLinks::Shared);
            let begin = beginning.iter().map(|queued| queued.index).collect();
            Simulation { seconds: lower_bound, begin }
        } else {
            let careful = self.simulate(waiting, running, FullLinks::Spared);
            if careful.seconds > lower_bound * GOOD_ENOUGH {
                let eager = self.simulate(waiting, running, FullLinks::Shared);
                if eager.seconds < careful.seconds { eager } else { careful }
            } else {
                careful
            }
        };

        TransferSchedule { lasts: Duration::from_secs_f64(seconds.clamp(0.0, 1e9)), begin }
    }

    /// Simulates a schedule to its end.
    fn simulate(
        &self,
        waiting: &[Transfer],
        running: &[Transfer],
        full_links: FullLinks,
    ) -> Simulation {
        let mut running: Vec<RunningTransfer> =
            running.iter().map(|transfer| self.begin(*transfer)).collect();
        let mut waiting = self.queue(waiting);
        let mut beginning = self.dequeue_beginning(&mut waiting, &running, full_links);
        let begin = beginning.iter().map(|queued| queued.index).collect();

        let mut seconds = 0.0;
        loop {
            running.extend(beginning.iter().map(|queued| self.begin(queued.transfer)));
            if running.is_empty() {
                return Simulation { seconds, begin };
            }

            let rates = self.rates(&running);
            let step = running
                .iter()
                .zip(&rates)
                .map(|(active, rate)| active.seconds_to_next_change(*rate))
                .fold(f64::MAX, f64::min);
            seconds += step;
            for (active, rate) in running.iter_mut().zip(&rates) {
                active.advance(step, *rate);
            }

            running.retain(RunningTransfer::goes_on);
            beginning = self.dequeue_beginning(&mut waiting, &running, full_links);
        }
    }

    fn begin(&self, transfer: Transfer) -> RunningTransfer {
        let bytes_left = transfer.bytes.max(1.0);
        RunningTransfer { transfer, bytes_left, overhead_left: self.overhead.as_secs_f64() }
    }

    fn queue(&self, waiting: &[Transfer]) -> Vec<QueuedTransfer> {
        waiting
            .iter()
            .enumerate()
            .map(|(index, transfer)| {
                let seconds_alone =
                    self.overhead.as_secs_f64() + transfer.bytes / self.speed_alone(transfer);
                QueuedTransfer { index, transfer: *transfer, seconds_alone }
            })
            .collect()
    }

    /// Bytes per second of a transfer that has both links to itself.
    fn speed_alone(&self, transfer: &Transfer) -> f64 {
        let link_speed = self.links[transfer.from]
            .bytes_per_second
            .min(self.links[transfer.to].bytes_per_second);
        self.limited(link_speed)
    }

    /// The speed of a transfer whose links allow `link_speed`.
    fn limited(&self, link_speed: f64) -> f64 {
        self.speed_limit.map_or(link_speed, |limit| limit.min(link_speed)).max(1.0)
    }

    /// The speed of each running transfer: an equal share of the slower link.
    fn rates(&self, running: &[RunningTransfer]) -> Vec<f64> {
        let mut sharing = vec![0u32; self.links.len()];
        for active in running.iter().filter(|active| active.overhead_left <= 0.0) {
            sharing[active.transfer.from] += 1;
            sharing[active.transfer.to] += 1;
        }

        let share =
            |host: usize| self.links[host].bytes_per_second / f64::from(sharing[host].max(1));
        running
            .iter()
            .map(|active| {
                let link_speed = share(active.transfer.from).min(share(active.transfer.to));
                self.limited(link_speed)
            })
            .collect()
    }

    /// The minimum number of seconds that each host stays busy: its bytes over its link, or its
    /// transfers through its slots.
    fn busy_seconds(&self, waiting: &[QueuedTransfer], running: &[RunningTransfer]) -> Vec<f64> {
        let mut bytes = vec![0.0; self.links.len()];
        let mut slot_seconds = vec![0.0; self.links.len()];
        let mut add = |transfer: &Transfer, bytes_left: f64, seconds_alone: f64| {
            for host in [transfer.from, transfer.to] {
                bytes[host] += bytes_left;
                slot_seconds[host] += seconds_alone;
            }
        };
        for queued in waiting {
            add(&queued.transfer, queued.transfer.bytes, queued.seconds_alone);
        }
        for RunningTransfer { transfer, bytes_left, overhead_left } in running {
            add(transfer, *bytes_left, overhead_left + bytes_left / self.speed_alone(transfer));
        }

        self.links
            .iter()
            .enumerate()
            .map(|(host, link)| {
                let by_link = bytes[host] / link.bytes_per_second.max(1.0);
                by_link.max(slot_seconds[host] / f64::from(link.at_once.max(1)))
            })
            .collect()
    }

    /// The unused speed of each link.
    fn unused_speeds(&self, running: &[RunningTransfer]) -> Vec<f64> {
        let mut unused: Vec<f64> = self.links.iter().map(|link| link.bytes_per_second).collect();
        for active in running {
            let Transfer { from, to, .. } = active.transfer;
            let speed =
                self.speed_alone(&active.transfer).min(unused[from]).min(unused[to]).max(0.0);
            unused[from] -= speed;
            unused[to] -= speed;
        }
        unused
    }

    /// Removes the transfers that begin now from `waiting`, and returns them.
    fn dequeue_beginning(
        &self,
        waiting: &mut Vec<QueuedTransfer>,
        running: &[RunningTransfer],
        full_links: FullLinks,
    ) -> Vec<QueuedTransfer> {
        let mut slots = self.free_slots(running);
        if !waiting.iter().any(|queued| queued.has_free_slots(&slots)) {
            return Vec::new();
        }

        let mut begins = vec![false; waiting.len()];
        let mut unused = self.unused_speeds(running);
        for Priority { position, .. } in self.by_priority(waiting, running, &slots) {
            let transfer = &waiting[position].transfer;
            let speed_alone = self.speed_alone(transfer);
            let speed = speed_alone.min(unused[transfer.from]).min(unused[transfer.to]);
            let is_worth_it =
                full_links == FullLinks::Shared || speed >= speed_alone * MIN_SPEED_SHARE;
            if is_worth_it && waiting[position].has_free_slots(&slots) {
                for host in [transfer.from, transfer.to] {
                    slots[host] -= 1;
                    unused[host] -= speed.max(0.0);
                }
                begins[position] = true;
            }
        }

        let mut beginning = Vec::new();
        for (queued, begins_now) in std::mem::take(waiting).into_iter().zip(begins) {
            if begins_now {
                beginning.push(queued);
            } else {
                waiting.push(queued);
            }
        }
        beginning
    }

    /// How many more transfers each host may take part in.
    fn free_slots(&self, running: &[RunningTransfer]) -> Vec<u32> {
        let mut slots: Vec<u32> = self.links.iter().map(|link| link.at_once).collect();
        for active in running {
            for host in [active.transfer.from, active.transfer.to] {
                slots[host] = slots[host].saturating_sub(1);
            }
        }
        slots
    }

    /// The waiting transfers that have free `slots` at both hosts, the most urgent first.
    fn by_priority(
        &self,
        waiting: &[QueuedTransfer],
        running: &[RunningTransfer],
        slots: &[u32],
    ) -> Vec<Priority> {
        let busy_seconds = self.busy_seconds(waiting, running);
        let mut priorities = Vec::new();
        for (position, queued) in waiting.iter().enumerate() {
            if queued.has_free_slots(slots) {
                let source = busy_seconds[queued.transfer.from];
                let target = busy_seconds[queued.transfer.to];
                priorities.push(Priority {
                    class: queued.transfer.class,
                    busier_host: source.max(target),
                    other_host: source.min(target),
                    seconds_alone: queued.seconds_alone,
                    position,
                });
            }
        }
        priorities.sort_by(Priority::compare);
        priorities
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GIB: f64 = (1u64 << 30) as f64;
    const GIGABIT: f64 = 125e6;

    fn network(links: &[Link]) -> Network<'_> {
        Network { links, speed_limit: None, overhead: Duration::ZERO }
    }

    fn transfer(from: usize, to: usize, gib: f64) -> Transfer {
        Transfer { from, to, bytes: gib * GIB, class: 0 }
    }

    #[test]
    fn no_host_exceeds_its_transfer_limit() {
        let links = [Link { bytes_per_second: GIGABIT, at_once: 1 }; 4];
        let waiting = [transfer(0, 1, 1.0), transfer(0, 2, 8.0), transfer(3, 2, 2.0)];

        assert_eq!(network(&links).schedule(&waiting, &[]).begin, [1]);
        assert_eq!(
            network(&links).schedule(&waiting, &[transfer(0, 3, 1.0)]).begin,
            [] as [usize; 0]
        );
        assert_eq!(network(&links).schedule(&waiting, &[transfer(0, 1, 1.0)]).begin, [2]);
    }

    #[test]
    fn the_transfer_on_the_critical_path_begins_first() {
        // Host 0 sends 9 GiB in any case; its transfer to host 1 must not wait for the one of host
        // 2.
        let links = [Link { bytes_per_second: GIGABIT, at_once: 1 }; 3];
        let waiting = [transfer(2, 1, 4.0), transfer(0, 1, 4.0), transfer(0, 2, 5.0)];

        let lasts = network(&links).schedule(&waiting, &[]).lasts;
        let bound = 9.0 * GIB / GIGABIT;
        assert!(lasts.as_secs_f64() < bound * 1.5, "{lasts:?}, at least {bound} s");
        assert_eq!(network(&links).schedule(&waiting, &[]).begin.len(), 1);
    }

    #[test]
    fn the_order_of_the_policy_takes_precedence_over_an_early_end() {
        let links = [Link { bytes_per_second: GIGABIT, at_once: 1 }; 2];
        let late = Transfer { class: 2, ..transfer(0, 1, 9.0) };
        let early = Transfer { class: 1, ..transfer(0, 1, 1.0) };
        assert_eq!(network(&links).schedule(&[late, early], &[]).begin, [1]);
    }

    #[test]
    fn transfers_share_the_narrower_link() {
        let links =
            [10.0, 1.0, 1.0].map(|wide| Link { bytes_per_second: wide * GIGABIT, at_once: 2 });
        let waiting = [transfer(0, 1, 1.0), transfer(0, 2, 1.0)];
        let seconds = network(&links).schedule(&waiting, &[]).lasts.as_secs_f64();
        assert!((seconds - GIB / GIGABIT).abs() < 0.01, "side by side: {seconds}");

        let limited = Network { speed_limit: Some(GIGABIT / 2.0), ..network(&links) };
        let seconds = limited.schedule(&waiting, &[]).lasts.as_secs_f64();
        assert!((seconds - 2.0 * GIB / GIGABIT).abs() < 0.01, "half as fast: {seconds}");
    }

    #[test]
    fn an_empty_schedule_takes_no_time() {
        assert_eq!(network(&[]).schedule(&[], &[]).lasts, Duration::ZERO);
        assert_eq!(network(&[]).schedule(&[], &[]).begin, [] as [usize; 0]);
    }

    #[test]
    fn a_thousand_transfers_are_ordered_without_a_search() {
        let links = [Link { bytes_per_second: GIGABIT, at_once: 2 }; 4];
        let waiting: Vec<Transfer> = (0..1000).map(|n| transfer(0, 1 + n % 3, 1.0)).collect();
        assert_eq!(network(&links).schedule(&waiting, &[]).begin.len(), 2);
        let bound = 1000.0 * GIB / GIGABIT;
        assert!(network(&links).schedule(&waiting, &[]).lasts.as_secs_f64() >= bound - 1.0);
    }
}
