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
const TRIED: usize = 250;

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
    alone: f64,
}

struct RunningTransfer {
    transfer: Transfer,
    left: f64,
    /// Remaining seconds of its overhead.
    idle: f64,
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
        let begun: Vec<RunningTransfer> = running.iter().map(|one| self.run(*one)).collect();
        // A lower bound: no order of transfers can end before the busiest host has finished.
        let least = self.loads(&self.queue(waiting), &begun).into_iter().fold(0.0, f64::max);
        let (seconds, begin) = if waiting.len() > TRIED {
            let picked = self.pick(&mut self.queue(waiting), &begun, false);
            (least, picked.into_iter().map(|one| one.index).collect())
        } else {
            let careful = self.play(waiting, running, true);
            let eager =
                (careful.0 > least * GOOD_ENOUGH).then(|| self.play(waiting, running, false));
            eager.filter(|eager| eager.0 < careful.0).unwrap_or(careful)
        };
        TransferSchedule { lasts: Duration::from_secs_f64(seconds.clamp(0.0, 1e9)), begin }
    }

    /// Simulates a schedule to its end and returns that end, with the transfers that begin at once.
    fn play(
        &self,
        waiting: &[Transfer],
        running: &[Transfer],
        small_steps: bool,
    ) -> (f64, Vec<usize>) {
        let mut running: Vec<RunningTransfer> = running.iter().map(|one| self.run(*one)).collect();
        let mut waiting = self.queue(waiting);
        let mut first: Option<Vec<usize>> = None;
        let mut now = 0.0;
        loop {
            let begun = self.pick(&mut waiting, &running, small_steps);
            first.get_or_insert_with(|| begun.iter().map(|one| one.index).collect());
            running.extend(begun.into_iter().map(|one| self.run(one.transfer)));
            if running.is_empty() {
                return (now, first.unwrap_or_default());
            }
            let rates = self.rates(&running);
            let ends = |one: &RunningTransfer, rate: f64| {
                if one.idle > 0.0 { one.idle } else { one.left / rate }
            };
            let step = running
                .iter()
                .zip(&rates)
                .map(|(one, rate)| ends(one, *rate))
                .fold(f64::MAX, f64::min);
            now += step;
            for (one, rate) in running.iter_mut().zip(&rates) {
                if one.idle > 0.0 {
                    one.idle -= step;
                } else {
                    one.left -= rate * step;
                }
            }
            // Less than a byte or a millisecond is a rounding error.
            running.iter_mut().filter(|one| one.idle < 1e-3).for_each(|one| one.idle = 0.0);
            running.retain(|one| one.left >= 1.0 || one.idle > 0.0);
        }
    }

    fn run(&self, transfer: Transfer) -> RunningTransfer {
        let left = transfer.bytes.max(1.0);
        RunningTransfer { transfer, left, idle: self.overhead.as_secs_f64() }
    }

    fn queue(&self, waiting: &[Transfer]) -> Vec<QueuedTransfer> {
        let one = |(index, transfer): (usize, &Transfer)| {
            let alone = self.overhead.as_secs_f64() + transfer.bytes / self.pace(transfer);
            QueuedTransfer { index, transfer: *transfer, alone }
        };
        waiting.iter().enumerate().map(one).collect()
    }

    /// Bytes per second of a transfer that has both links to itself.
    fn pace(&self, transfer: &Transfer) -> f64 {
        let links = self.links[transfer.from]
            .bytes_per_second
            .min(self.links[transfer.to].bytes_per_second);
        self.each.map_or(links, |each| each.min(links)).max(1.0)
    }

    /// The speed of each running transfer: an equal share of the slower link.
    fn rates(&self, running: &[RunningTransfer]) -> Vec<f64> {
        let mut sharing = vec![0u32; self.links.len()];
        for one in running.iter().filter(|one| one.idle <= 0.0) {
            sharing[one.transfer.from] += 1;
            sharing[one.transfer.to] += 1;
        }
        let share =
            |host: usize| self.links[host].bytes_per_second / f64::from(sharing[host].max(1));
        let rate = |one: &RunningTransfer| {
            let links = share(one.transfer.from).min(share(one.transfer.to));
            self.each.map_or(links, |each| each.min(links)).max(1.0)
        };
        running.iter().map(rate).collect()
    }

    /// The minimum number of seconds that each host stays busy: its bytes over its link, or its
    /// transfers through its slots.
    fn loads(&self, waiting: &[QueuedTransfer], running: &[RunningTransfer]) -> Vec<f64> {
        let mut bytes = vec![0.0; self.links.len()];
        let mut places = vec![0.0; self.links.len()];
        let mut add = |transfer: &Transfer, left: f64, alone: f64| {
            for host in [transfer.from, transfer.to] {
                bytes[host] += left;
                places[host] += alone;
            }
        };
        for one in waiting {
            add(&one.transfer, one.transfer.bytes, one.alone);
        }
        for one in running {
            add(&one.transfer, one.left, one.idle + one.left / self.pace(&one.transfer));
        }
        let load = |(host, link): (usize, &Link)| {
            let over = bytes[host] / link.bytes_per_second.max(1.0);
            over.max(places[host] / f64::from(link.at_once.max(1)))
        };
        self.links.iter().enumerate().map(load).collect()
    }

    /// The unused speed of each link.
    fn left(&self, running: &[RunningTransfer]) -> Vec<f64> {
        let mut left: Vec<f64> = self.links.iter().map(|link| link.bytes_per_second).collect();
        for one in running {
            let Transfer { from, to, .. } = one.transfer;
            let gets = self.pace(&one.transfer).min(left[from]).min(left[to]).max(0.0);
            left[from] -= gets;
            left[to] -= gets;
        }
        left
    }

    /// Removes the transfers that begin now from `waiting`. In small steps none begins on a full
    /// link: it would only slow down the others and occupy a slot that is more useful later.
    fn pick(
        &self,
        waiting: &mut Vec<QueuedTransfer>,
        running: &[RunningTransfer],
        small_steps: bool,
    ) -> Vec<QueuedTransfer> {
        let mut places: Vec<u32> = self.links.iter().map(|link| link.at_once).collect();
        for one in running {
            for host in [one.transfer.from, one.transfer.to] {
                places[host] = places[host].saturating_sub(1);
            }
        }
        let open = |places: &[u32], one: &QueuedTransfer| {
            places[one.transfer.from] > 0 && places[one.transfer.to] > 0
        };
        if !waiting.iter().any(|one| open(&places, one)) {
            return Vec::new();
        }
        let loads = self.loads(waiting, running);
        let urgency = |one: &QueuedTransfer| {
            let (from, to) = (loads[one.transfer.from], loads[one.transfer.to]);
            (from.max(to), from.min(to), one.alone)
        };
        let mut queue: Vec<(u32, (f64, f64, f64), usize)> = waiting
            .iter()
            .enumerate()
            .filter(|(_, one)| open(&places, one))
            .map(|(at, one)| (one.transfer.class, urgency(one), at))
            .collect();
        queue.sort_by(|one, other| {
            let ((a, b, c), (x, y, z)) = (one.1, other.1);
            let urgent = x.total_cmp(&a).then(y.total_cmp(&b)).then(z.total_cmp(&c));
            one.0.cmp(&other.0).then(urgent).then(one.2.cmp(&other.2))
        });
        let mut chosen = vec![false; waiting.len()];
        let mut left = self.left(running);
        for (_, _, at) in queue {
            let one = &waiting[at].transfer;
            let pace = self.pace(one);
            let gets = pace.min(left[one.from]).min(left[one.to]);
            let worth = !small_steps || gets >= pace * WORTH_BEGINNING;
            if worth && open(&places, &waiting[at]) {
                for host in [one.from, one.to] {
                    places[host] -= 1;
                    left[host] -= gets.max(0.0);
                }
                chosen[at] = true;
            }
        }
        let (begun, left): (Vec<_>, Vec<_>) =
            std::mem::take(waiting).into_iter().enumerate().partition(|(at, _)| chosen[*at]);
        *waiting = left.into_iter().map(|(_, one)| one).collect();
        begun.into_iter().map(|(_, one)| one).collect()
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
