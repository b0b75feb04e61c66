//! The transfer plan: which guest transfers begin now, and when the last one will end.
//!
//! A transfer occupies a slot at both its hosts while it runs, and shares both their links with the
//! other transfers there. So with several hosts the order matters: two large guests left until the
//! end for the same target delay everything. The transfer whose host has the most work left goes
//! first. Whether full links get further transfers is simulated both ways, and the one that ends
//! first is started. It applies to this turn only: the next turn plans the rest again from what it
//! observes.

use std::time::Duration;

/// Above this number nothing is simulated: the time of a simulation grows with the square.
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

/// The limits under which transfers are planned.
#[derive(Clone, Debug)]
pub struct Network<'a> {
    pub links: &'a [Link],
    /// The maximum speed of one transfer.
    pub each: Option<f64>,
    /// The time each transfer takes in addition to its bytes: the target process starts, locks are
    /// taken and released, and its end is seen a moment later.
    pub overhead: Duration,
}

/// A link counts as full if a new transfer would get less than this share of its possible speed.
const WORTH_BEGINNING: f64 = 0.2;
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
    left: f64,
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
        if self.overhead_left > 0.0 { self.overhead_left } else { self.left / rate }
    }
}

pub struct TransferSchedule {
    /// How long it takes until the last transfer has ended.
    pub lasts: Duration,
    /// The indexes of the waiting transfers that begin now.
    pub begin: Vec<usize>,
}

impl Network<'_> {
    /// The schedule that ends first, given the transfers that are `running` (with their remaining
    /// bytes).
    pub fn schedule(&self, waiting: &[Transfer], running: &[Transfer]) -> TransferSchedule {
        let begun: Vec<RunningTransfer> = running.iter().map(|entry| self.begin(*entry)).collect();
        // A lower bound: no order of transfers can end before the busiest host has finished.
        let lower_bound =
            self.busy_seconds(&self.queue(waiting), &begun).into_iter().fold(0.0, f64::max);
        let (seconds, begin) = if waiting.len() > SIMULATED_AT_MOST {
            let picked = self.take_beginning(&mut self.queue(waiting), &begun, false);
            (lower_bound, picked.into_iter().map(|entry| entry.index).collect())
        } else {
            let careful = self.simulate(waiting, running, true);
            let eager = (careful.0 > lower_bound * GOOD_ENOUGH)
                .then(|| self.simulate(waiting, running, false));
            eager.filter(|eager| eager.0 < careful.0).unwrap_or(careful)
        };
        TransferSchedule { lasts: Duration::from_secs_f64(seconds.clamp(0.0, 1e9)), begin }
    }

    /// Simulates a schedule to its end and returns that end, with the transfers that begin at once.
    fn simulate(
        &self,
        waiting: &[Transfer],
        running: &[Transfer],
        spare_full_links: bool,
    ) -> (f64, Vec<usize>) {
        let mut running: Vec<RunningTransfer> =
            running.iter().map(|entry| self.begin(*entry)).collect();
        let mut waiting = self.queue(waiting);
        let mut first: Option<Vec<usize>> = None;
        let mut now = 0.0;
        loop {
            let begun = self.take_beginning(&mut waiting, &running, spare_full_links);
            first.get_or_insert_with(|| begun.iter().map(|entry| entry.index).collect());
            running.extend(begun.into_iter().map(|entry| self.begin(entry.transfer)));
            if running.is_empty() {
                return (now, first.unwrap_or_default());
            }
            let rates = self.rates(&running);
            let step = running
                .iter()
                .zip(&rates)
                .map(|(entry, rate)| entry.seconds_to_next_change(*rate))
                .fold(f64::MAX, f64::min);
            now += step;
            for (entry, rate) in running.iter_mut().zip(&rates) {
                if entry.overhead_left > 0.0 {
                    entry.overhead_left -= step;
                } else {
                    entry.left -= rate * step;
                }
            }
            // Less than a byte or a millisecond is a rounding error.
            running
                .iter_mut()
                .filter(|entry| entry.overhead_left < 1e-3)
                .for_each(|entry| entry.overhead_left = 0.0);
            running.retain(|entry| entry.left >= 1.0 || entry.overhead_left > 0.0);
        }
    }

    fn begin(&self, transfer: Transfer) -> RunningTransfer {
        let left = transfer.bytes.max(1.0);
        RunningTransfer { transfer, left, overhead_left: self.overhead.as_secs_f64() }
    }

    fn queue(&self, waiting: &[Transfer]) -> Vec<QueuedTransfer> {
        let queued = waiting.iter().enumerate().map(|(index, transfer)| {
            let seconds_alone =
                self.overhead.as_secs_f64() + transfer.bytes / self.speed_alone(transfer);
            QueuedTransfer { index, transfer: *transfer, seconds_alone }
        });
        queued.collect()
    }

    /// Bytes per second of a transfer that has both links to itself.
    fn speed_alone(&self, transfer: &Transfer) -> f64 {
        let links = self.links[transfer.from]
            .bytes_per_second
            .min(self.links[transfer.to].bytes_per_second);
        self.each.map_or(links, |each| each.min(links)).max(1.0)
    }

    /// The speed of each running transfer: an equal share of the slower link.
    fn rates(&self, running: &[RunningTransfer]) -> Vec<f64> {
        let mut sharing = vec![0u32; self.links.len()];
        for entry in running.iter().filter(|entry| entry.overhead_left <= 0.0) {
            sharing[entry.transfer.from] += 1;
            sharing[entry.transfer.to] += 1;
        }
        let share =
            |host: usize| self.links[host].bytes_per_second / f64::from(sharing[host].max(1));
        let rate = |entry: &RunningTransfer| {
            let links = share(entry.transfer.from).min(share(entry.transfer.to));
            self.each.map_or(links, |each| each.min(links)).max(1.0)
        };
        running.iter().map(rate).collect()
    }

    /// The minimum number of seconds that each host stays busy: its bytes over its link, or its
    /// transfers through its slots.
    fn busy_seconds(&self, waiting: &[QueuedTransfer], running: &[RunningTransfer]) -> Vec<f64> {
        let mut bytes = vec![0.0; self.links.len()];
        let mut slots = vec![0.0; self.links.len()];
        let mut add = |transfer: &Transfer, left: f64, seconds_alone: f64| {
            for host in [transfer.from, transfer.to] {
                bytes[host] += left;
                slots[host] += seconds_alone;
            }
        };
        for entry in waiting {
            add(&entry.transfer, entry.transfer.bytes, entry.seconds_alone);
        }
        for entry in running {
            add(
                &entry.transfer,
                entry.left,
                entry.overhead_left + entry.left / self.speed_alone(&entry.transfer),
            );
        }
        let load = |(host, link): (usize, &Link)| {
            let over = bytes[host] / link.bytes_per_second.max(1.0);
            over.max(slots[host] / f64::from(link.at_once.max(1)))
        };
        self.links.iter().enumerate().map(load).collect()
    }

    /// The unused speed of each link.
    fn unused_speeds(&self, running: &[RunningTransfer]) -> Vec<f64> {
        let mut left: Vec<f64> = self.links.iter().map(|link| link.bytes_per_second).collect();
        for entry in running {
            let Transfer { from, to, .. } = entry.transfer;
            let gets = self.speed_alone(&entry.transfer).min(left[from]).min(left[to]).max(0.0);
            left[from] -= gets;
            left[to] -= gets;
        }
        left
    }

    /// Removes the transfers that begin now from `waiting`. With `spare_full_links` none begins on
    /// a full link: it would only slow down the others and occupy a slot that is of use later.
    fn take_beginning(
        &self,
        waiting: &mut Vec<QueuedTransfer>,
        running: &[RunningTransfer],
        spare_full_links: bool,
    ) -> Vec<QueuedTransfer> {
        let mut slots: Vec<u32> = self.links.iter().map(|link| link.at_once).collect();
        for entry in running {
            for host in [entry.transfer.from, entry.transfer.to] {
                slots[host] = slots[host].saturating_sub(1);
            }
        }
        if !waiting.iter().any(|entry| entry.has_free_slots(&slots)) {
            return Vec::new();
        }
        let loads = self.busy_seconds(waiting, running);
        let urgency = |entry: &QueuedTransfer| {
            let (from, to) = (loads[entry.transfer.from], loads[entry.transfer.to]);
            (from.max(to), from.min(to), entry.seconds_alone)
        };
        let mut queue: Vec<(u32, (f64, f64, f64), usize)> = waiting
            .iter()
            .enumerate()
            .filter(|(_, entry)| entry.has_free_slots(&slots))
            .map(|(at, entry)| (entry.transfer.class, urgency(entry), at))
            .collect();
        queue.sort_by(|first, second| {
            let ((a, b, c), (x, y, z)) = (first.1, second.1);
            let urgent = x.total_cmp(&a).then(y.total_cmp(&b)).then(z.total_cmp(&c));
            first.0.cmp(&second.0).then(urgent).then(first.2.cmp(&second.2))
        });
        let mut chosen = vec![false; waiting.len()];
        let mut left = self.unused_speeds(running);
        for (_, _, at) in queue {
            let entry = &waiting[at].transfer;
            let pace = self.speed_alone(entry);
            let gets = pace.min(left[entry.from]).min(left[entry.to]);
            let worth = !spare_full_links || gets >= pace * WORTH_BEGINNING;
            if worth && waiting[at].has_free_slots(&slots) {
                for host in [entry.from, entry.to] {
                    slots[host] -= 1;
                    left[host] -= gets.max(0.0);
                }
                chosen[at] = true;
            }
        }
        let (begun, left): (Vec<_>, Vec<_>) =
            std::mem::take(waiting).into_iter().enumerate().partition(|(at, _)| chosen[*at]);
        *waiting = left.into_iter().map(|(_, entry)| entry).collect();
        begun.into_iter().map(|(_, entry)| entry).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GIB: f64 = (1u64 << 30) as f64;
    const GIGABIT: f64 = 125e6;

    fn network(links: &[Link]) -> Network<'_> {
        Network { links, each: None, overhead: Duration::ZERO }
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
        let limited = Network { each: Some(GIGABIT / 2.0), ..network(&links) };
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
