//! How fast hosts are drained: the planner's order of migrations, compared with the least possible
//! time, with one migration at a time, and with PVE's own `migrateall`.
//!
//! Instances are drawn by seed: 3 to 16 hosts with different links, some of which are drained, with
//! 5 to 200 guests. All orders use the planner's targets and differ only in when each migration
//! begins. Time is simulated by a small model: running transfers share the links of source and
//! target max-min fairly. Whenever one ends, the order under test chooses the next. Prints one line
//! of JSON at the end, and fails if the median exceeds the promised one.

use std::time::Duration;

use fastrand::Rng;
use spot_planner::plan::guests::transfers::{Link, Network, Transfer};
use spot_planner::plan::placement::assignment::{
    HostCapacity, Place, PlaceOption, Workload, assign,
};

const INSTANCES: u64 = 1000;
/// The limit for the median of our time relative to the least possible one.
const MEDIAN_AT_MOST: f64 = 1.10;
const GIGABIT: f64 = 125e6;
const GIB: u64 = 1 << 30;

/// A guest to migrate, with the model's own figures.
#[derive(Clone, Copy)]
struct Job {
    vmid: u32,
    from: usize,
    to: usize,
    bytes: f64,
}

struct Instance {
    /// Bytes per second of each host's link.
    links: Vec<f64>,
    per_host: usize,
    jobs: Vec<Job>,
}

fn main() {
    let asked = std::env::args().skip(1).find_map(|argument| argument.parse().ok());
    let instances: u64 = asked.unwrap_or(INSTANCES);

    let mut over_bound = vec![];
    let mut one_at_a_time = vec![];
    let mut migrateall = vec![];
    for seed in 0..instances {
        let instance = drawn(seed);
        let ours = instance.ours();
        over_bound.push(ours / instance.bound());
        one_at_a_time.push(instance.one_at_a_time() / ours);
        migrateall.push(instance.migrateall() / ours);
    }

    let median = at(&mut over_bound, 0.5);
    let figures = serde_json::json!({
        "instances": instances,
        "median_over_bound": rounded(median),
        "p95_over_bound": rounded(at(&mut over_bound, 0.95)),
        "one_at_a_time_over_ours": rounded(mean(&one_at_a_time)),
        "migrateall_order_over_ours": rounded(mean(&migrateall)),
    });
    println!("{figures}");

    if median > MEDIAN_AT_MOST {
        eprintln!("the median is above {MEDIAN_AT_MOST}");
        std::process::exit(1);
    }
}

fn at(figures: &mut [f64], share: f64) -> f64 {
    figures.sort_by(f64::total_cmp);
    let place = (figures.len().saturating_sub(1)) as f64 * share;
    figures.get(place.round() as usize).copied().unwrap_or(f64::NAN)
}

fn mean(figures: &[f64]) -> f64 {
    figures.iter().sum::<f64>() / figures.len() as f64
}

fn rounded(figure: f64) -> f64 {
    (figure * 1e4).round() / 1e4
}

/// Guests as in real homes: many small ones, a few large, some with local disks.
fn drawn(seed: u64) -> Instance {
    let mut rng = Rng::with_seed(seed);
    let hosts = rng.usize(3..=16);
    let guests = rng.usize(5..=200);
    let leaving = rng.usize(1..=hosts / 2);
    let links: Vec<f64> =
        (0..hosts).map(|_| [1.0, 1.0, 2.5, 10.0][rng.usize(..4)] * GIGABIT).collect();
    let per_host = rng.usize(1..=4);

    let workloads: Vec<(usize, Workload)> = (0..guests)
        .map(|_| {
            let choices = (leaving..hosts)
                .map(|room| PlaceOption { place: Place::Room(room), rank: 0 })
                .collect();
            let memory_bytes = [1, 1, 2, 2, 4, 4, 8, 16, 32][rng.usize(..9)] * GIB;
            let disks = match rng.u8(..6) {
                0 => [("local".to_owned(), rng.u64(8..64) * GIB)].into(),
                _ => std::collections::BTreeMap::new(),
            };
            (rng.usize(..leaving), Workload { memory_bytes, disks, choices, ..Workload::default() })
        })
        .collect();

    let needed: u64 = workloads.iter().map(|(_, workload)| workload.memory_bytes).sum();
    // The remaining hosts have 1.2 to 2 times the needed memory in total.
    let spare = rng.f64() * 0.8 + 1.2;
    let each = (needed as f64 * spare) as u64 / (hosts - leaving) as u64 + 32 * GIB;
    let capacity = HostCapacity {
        most_millicores: None,
        free_bytes: each,
        free_millicores: 0,
        storages: [("local".to_owned(), u64::MAX / 2)].into(),
    };
    let capacities = vec![capacity; hosts];

    let wanted: Vec<Workload> = workloads.iter().map(|(_, workload)| workload.clone()).collect();
    let places = assign(&capacities, &wanted).expect("all guests fit");
    let job = |(index, (from, workload)): (usize, &(usize, Workload))| {
        let Place::Room(to) = places[index] else { panic!("every guest migrates") };
        let vmid = 100 + u32::try_from(index).expect("few guests");
        Job { vmid, from: *from, to, bytes: workload.burden_bytes() as f64 }
    };
    Instance { links, per_host, jobs: workloads.iter().enumerate().map(job).collect() }
}

impl Instance {
    /// A lower bound for any order: the largest guest must pass both its links, and every link must
    /// pass all its bytes. (With few parallel migrations over links of mixed speed, no order comes
    /// close to it.)
    fn bound(&self) -> f64 {
        let widest = |job: &Job| self.links[job.from].min(self.links[job.to]);
        let largest = self.jobs.iter().map(|job| job.bytes / widest(job)).fold(0.0, f64::max);
        let over = |host: usize| {
            let bytes: f64 = self
                .jobs
                .iter()
                .filter(|job| job.from == host || job.to == host)
                .map(|job| job.bytes)
                .sum();
            bytes / self.links[host]
        };
        (0..self.links.len()).map(over).fold(largest, f64::max)
    }

    fn ours(&self) -> f64 {
        let at_once = u32::try_from(self.per_host).expect("a small limit");
        let links: Vec<Link> = self
            .links
            .iter()
            .map(|bytes_per_second| Link { bytes_per_second: *bytes_per_second, at_once })
            .collect();
        let network = Network { links: &links, speed_limit: None, overhead: Duration::ZERO };
        let transfer =
            |job: &Job| Transfer { from: job.from, to: job.to, bytes: job.bytes, class: 0 };

        self.simulate(true, |waiting, running| {
            let waiting: Vec<Transfer> = waiting.iter().map(transfer).collect();
            let running: Vec<Transfer> = running.iter().map(transfer).collect();
            network.schedule(&waiting, &running).begin
        })
    }

    fn one_at_a_time(&self) -> f64 {
        self.simulate(true, |waiting, running| match (waiting.is_empty(), running.is_empty()) {
            (false, true) => vec![0],
            (true, _) | (_, false) => vec![],
        })
    }

    /// Every drained host migrates its guests by VMID with the allowed number of workers,
    /// regardless of how many arrive at a target.
    fn migrateall(&self) -> f64 {
        self.simulate(false, |waiting, running| {
            let mut begun = Vec::new();
            for host in 0..self.links.len() {
                let busy = running.iter().filter(|job| job.from == host).count();
                let mine = (0..waiting.len()).filter(|index| waiting[*index].from == host);
                begun.extend(mine.take(self.per_host.saturating_sub(busy)));
            }
            begun
        })
    }

    /// Seconds until the last guest has arrived if `next` chooses which migrations begin. `strict`
    /// checks the choice against the limit of every host.
    fn simulate(&self, strict: bool, next: impl Fn(&[Job], &[Job]) -> Vec<usize>) -> f64 {
        let mut waiting = self.jobs.clone();
        waiting.sort_by_key(|job| job.vmid);
        let mut running: Vec<Job> = Vec::new();
        let mut seconds = 0.0;

        loop {
            let begun = next(&waiting, &running);
            running.extend(begun.iter().map(|index| waiting[*index]));
            let mut index = 0;
            waiting.retain(|_| {
                index += 1;
                !begun.contains(&(index - 1))
            });

            if strict {
                self.keeps_to_the_limits(&running);
            }
            if running.is_empty() {
                assert!(waiting.is_empty(), "guests wait and none migrates");
                return seconds;
            }

            let rates = self.rates(&running);
            let step = running
                .iter()
                .zip(&rates)
                .map(|(job, rate)| job.bytes / rate)
                .fold(f64::MAX, f64::min);
            seconds += step;
            for (job, rate) in running.iter_mut().zip(&rates) {
                job.bytes -= rate * step;
            }
            running.retain(|job| job.bytes >= 1.0);
        }
    }

    fn keeps_to_the_limits(&self, running: &[Job]) {
        for host in 0..self.links.len() {
            let there = running.iter().filter(|job| job.from == host || job.to == host).count();
            assert!(there <= self.per_host, "{there} transfers at host {host}");
        }
    }

    /// Max-min fair rates: the tightest link is divided first, and its transfers get no larger
    /// share on other links.
    fn rates(&self, running: &[Job]) -> Vec<f64> {
        let mut rates = vec![f64::NAN; running.len()];
        let mut left = self.links.clone();
        loop {
            let unset = |host: usize| {
                running
                    .iter()
                    .zip(&rates)
                    .filter(|(job, rate)| rate.is_nan() && (job.from == host || job.to == host))
                    .count()
            };
            let tightest = (0..left.len())
                .map(|host| (host, unset(host)))
                .filter(|(_, sharing)| *sharing > 0)
                .map(|(host, sharing)| (left[host] / sharing as f64, host))
                .min_by(|(share, _), (other, _)| share.total_cmp(other));
            let Some((share, tight)) = tightest else { return rates };

            for (job, rate) in running.iter().zip(&mut rates) {
                if rate.is_nan() && (job.from == tight || job.to == tight) {
                    *rate = share;
                    for host in [job.from, job.to] {
                        left[host] -= share;
                    }
                }
            }
        }
    }
}
