//! The energy of a home over a month, compared with the least that serves the same work.
//!
//! The real service runs on the simulated cluster. In two months four VMs of host1 use more of
//! their memory when they are at work: on working days, with breaks and a few evenings, and at any
//! hour. The least is what an owner who knows the month beforehand could reach: host2 is on
//! whenever host1 would be full without it, with the time it takes to boot, and is started no more
//! often than `spot` may. In the third month two hosts have a window every day, and at night there
//! are more guests than host1 holds; the least is the cheapest host that takes the rest.
//!
//! Three more homes have one vote for each host ([`equal_votes`]). `SPOT_ENERGY_DAYS` plays only
//! these, for so many days.
//!
//! Prints the figures of each home as it ends, and all of them in a last line of JSON. Fails if a
//! host is started too often, or if the load was not [`served`].

#[path = "energy/equal_votes.rs"]
mod equal_votes;
#[path = "energy/served.rs"]
mod served;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use fastrand::Rng;
use spot_model::{Here, Mode, Vmid};
use spot_policy::text::must_read;
use spot_service::PolicyUpdate;
use spot_sim::World;
use spot_story::block_on_local;
use spot_story::play::{CompletedTurn, Hooks, Scenario, ScenarioEvent, Simulation, play};

const DAYS: u64 = 30;
const HOUR: u64 = 3600;
const MONTH: u64 = DAYS * 24 * HOUR;
const GUESTS: usize = 4;
/// Memory of host1, of each VM, and the rest in use, in GiB.
const HOST1: u64 = 24;
const EACH: u64 = 5;
const OTHERS: u64 = 3;
const LIMIT_PERCENT: u64 = 80;
const BOOT_SECONDS: u64 = 90;
/// The default of `starts_a_day`.
const STARTS_A_DAY: u32 = 4;
/// What host1, host2 and host3 draw while on, and what any of them draws while off.
const WATTS: [u64; 3] = [10, 60, 120];
const OFF_WATTS: u64 = 1;

const POLICY: &str = r#"timezone: Europe/Berlin
hosts:
  host1: { tier: low }
  host2: { tier: high, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
guests:
  - { match: { vmid: [100] }, pinned: true }
policies:
  - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 80%, for: 5m } }
"#;

const HOME: &str = r#"cluster: energy
start: 2026-01-05T23:00:00Z
hosts:
  - { name: host1, votes: 3, always_on: true, memory_gib: 24, starts_with_power: true }
  - { name: host2, votes: 1, mac: "a8:a1:59:00:00:02", memory_gib: 64, boot_seconds: 90, state: off }
storages: [{ name: nas, shared: true, kind: nfs }]
guests:
  - { vmid: 100, kind: vm, name: router, host: host1, memory_mib: 1024, disks: [{ storage: nas }] }
  - { vmid: 101, kind: vm, host: host1, memory_mib: 5120, disks: [{ storage: nas }] }
  - { vmid: 102, kind: vm, host: host1, memory_mib: 5120, disks: [{ storage: nas }] }
  - { vmid: 103, kind: vm, host: host1, memory_mib: 5120, disks: [{ storage: nas }] }
  - { vmid: 104, kind: vm, host: host1, memory_mib: 5120, disks: [{ storage: nas }] }
script:
"#;

const NIGHTS_POLICY: &str = r#"timezone: Europe/Berlin
hosts:
  host1: { tier: low, watts: { off: 1, idle: 10, busy: 30 } }
  host2: { tier: high, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: { off: 1, idle: 60, busy: 150 } }
  host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: { off: 1, idle: 120, busy: 300 } }
policies:
  - { name: day, hosts: [host2, host3], run: [{ from: "0 8 * * *", for: 12h }] }
"#;

const NIGHTS_HOME: &str = r#"cluster: energy
start: 2026-01-05T23:00:00Z
hosts:
  - { name: host1, votes: 3, always_on: true, memory_gib: 24 }
  - { name: host2, votes: 1, mac: "a8:a1:59:00:00:02", memory_gib: 32, boot_seconds: 90 }
  - { name: host3, votes: 1, mac: "a8:a1:59:00:00:03", memory_gib: 64, boot_seconds: 90 }
storages: [{ name: nas, shared: true, kind: nfs }]
guests:
  - { vmid: 100, kind: vm, host: host1, memory_mib: 6144, disks: [{ storage: nas }] }
  - { vmid: 101, kind: vm, host: host2, memory_mib: 7168, disks: [{ storage: nas }] }
  - { vmid: 102, kind: vm, host: host2, memory_mib: 7168, disks: [{ storage: nas }] }
  - { vmid: 103, kind: vm, host: host3, memory_mib: 7168, disks: [{ storage: nas }] }
  - { vmid: 104, kind: vm, host: host3, memory_mib: 7168, disks: [{ storage: nas }] }
"#;

/// The share of its memory that each VM uses, in percent, by hour.
type Loads = Vec<[u64; GUESTS]>;

#[derive(Default)]
struct Figures {
    last: Duration,
    /// Of each host in turn.
    on: [bool; 5],
    on_seconds: [u64; 5],
    without_quorum: u64,
    /// How often host2 was woken, by day.
    wakes: BTreeMap<u64, u32>,
    hours: served::Hours,
}

#[derive(Default)]
struct Meter(RefCell<Figures>);

impl Hooks for Meter {
    fn turn_interval(&self) -> Option<Duration> {
        Some(Duration::from_secs(120))
    }

    fn after_turn(
        &self,
        simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        let mut figures = self.0.borrow_mut();
        let passed = turn.at.saturating_sub(figures.last).as_secs();
        for (host, machine) in simulation.world().hosts().enumerate() {
            let on = machine.phase.draws_power();
            figures.on_seconds[host] += if figures.on[host] { passed } else { 0 };
            if host == 1 && on && !figures.on[host] {
                *figures.wakes.entry(turn.at.as_secs() / (24 * HOUR)).or_default() += 1;
            }
            figures.on[host] = on;
        }

        figures.without_quorum = simulation.world().tally().seconds_without_quorum();
        figures.hours.observe(&simulation.world(), turn.at);
        figures.last = turn.at;
        lasts
    }
}

/// Whether the VMs would fill host1 if all of them ran there.
fn fills(shares: &[u64; GUESTS]) -> bool {
    let used = OTHERS * 100 + shares.iter().map(|share| share * EACH).sum::<u64>();
    used >= HOST1 * LIMIT_PERCENT
}

/// Seconds that host2 has to be on: the best of all ways through the month, hour by hour, by
/// whether it is on and how often it was started that day.
fn least(loads: &Loads) -> u64 {
    let mut best = BTreeMap::from([((false, 0), 0)]);
    for (hour, shares) in loads.iter().enumerate() {
        let mut next = BTreeMap::new();
        for ((was_on, starts), seconds) in best {
            let starts = if hour % 24 == 0 { 0 } else { starts };
            let comes = u32::from(!was_on);
            let boots = if was_on { 0 } else { BOOT_SECONDS };
            let ways = [
                (!fills(shares)).then_some(((false, starts), seconds)),
                (starts + comes <= STARTS_A_DAY)
                    .then_some(((true, starts + comes), seconds + HOUR + boots)),
            ];
            for (state, seconds) in ways.into_iter().flatten() {
                let known = next.entry(state).or_insert(seconds);
                *known = seconds.min(*known);
            }
        }
        best = next;
    }

    best.into_values().min().expect("it may be on all the time")
}

/// Working days with a break now and then, and some evenings.
fn working_days(random: &mut Rng) -> Loads {
    let day = |day: u64| {
        // The month begins on a Tuesday.
        let weekend = [4, 5].contains(&(day % 7));
        let begins = random.u64(7..=10);
        let ends = random.u64(16..=20);
        let break_at = random.u64(11..=15);
        let evening = random.u64(19..=60);

        let at_work = |hour: u64| {
            !weekend && (begins..ends).contains(&hour) && !(break_at <= 13 && hour == break_at)
                || (evening..evening + 2).contains(&hour)
        };
        let mut share = |hour| if at_work(hour) { random.u64(80..100) } else { random.u64(20..60) };
        (0..24).map(|hour| [share(hour), share(hour), share(hour), share(hour)]).collect::<Loads>()
    };
    (0..DAYS).flat_map(day).collect()
}

/// Each VM may need all of its memory in any hour.
fn any_hour(random: &mut Rng) -> Loads {
    let hour = |hour: u64| {
        let by_day = (8..22).contains(&(hour % 24));
        let mut one = || match random.u8(..10) {
            0 => 100,
            _ if by_day => random.u64(50..95),
            _ => random.u64(20..60),
        };
        [one(), one(), one(), one()]
    };
    (0..DAYS * 24).map(hour).collect()
}

fn main() {
    if std::env::var_os("SPOT_ENERGY_DAYS").is_some() {
        let days = spot_testkit::sample::size("SPOT_ENERGY_DAYS", DAYS, DAYS);
        return println!("{}", serde_json::json!({ "equal_votes": equal_votes::all(days) }));
    }

    let mut random = Rng::with_seed(1);
    let line = serde_json::json!({
        "working_days": shown("working_days", month(&working_days(&mut random))),
        "any_hour": shown("any_hour", month(&any_hour(&mut random))),
        "full_nights": shown("full_nights", nights()),
        "equal_votes": equal_votes::all(DAYS),
    });
    println!("{line}");
}

/// Prints the figures of a home at once, because the whole run takes minutes. Fails if they
/// were reached by leaving work undone.
fn shown(home: &str, figures: serde_json::Value) -> serde_json::Value {
    println!("{home}: {figures}");
    assert_eq!(figures["unserved_hours"], serde_json::json!([]), "{home} did not serve its load");
    figures
}

/// Plays a month, and what it took.
fn month(loads: &Loads) -> serde_json::Value {
    let mut home = HOME.to_owned();
    for (hour, shares) in loads.iter().enumerate() {
        for (vmid, share) in (101..).zip(shares) {
            home += &format!(
                "  - {{ after: {}m, load: {{ guest: {vmid}, memory: {share}% }} }}\n",
                hour * 60
            );
        }
    }

    let figures = played(&home, POLICY, Vec::new(), MONTH);
    let most = figures.wakes.values().max().copied().unwrap_or(0);
    assert!(most <= STARTS_A_DAY, "host2 came on {most} times on one day");

    let unserved = figures.hours.unserved(DAYS * 24, |number, hour| {
        let on_host1 = std::array::from_fn(|guest| {
            let is_there = hour.guests_on_host1.contains(&Vmid(101 + guest as u32));
            if is_there { loads[number][guest] } else { 0 }
        });
        hour.guests_down.is_empty() && !fills(&on_host1)
    });

    let on = figures.on_seconds[1];
    let least = least(loads);
    serde_json::json!({
        "energy_percent_of_the_least": energy(&figures.on_seconds[..2]) * 100 / energy(&[MONTH, least]),
        "hours_on": on / HOUR,
        "least_hours": least / HOUR,
        "percent_of_the_least": on * 100 / least,
        "hours_if_always_on": DAYS * 24,
        "starts": figures.wakes.values().sum::<u32>(),
        "starts_a_day_at_most": most,
        "unserved_hours": unserved,
    })
}

/// A month in which host2 has to carry every night.
fn nights() -> serde_json::Value {
    let figures = played(NIGHTS_HOME, NIGHTS_POLICY, Vec::new(), MONTH);
    let least = [MONTH, MONTH, DAYS * (12 * HOUR + BOOT_SECONDS)];
    let unserved = figures.hours.unserved(DAYS * 24, |number, hour| {
        let is_in_window = (8..20).contains(&(number % 24));
        hour.guests_down.is_empty() && (hour.hosts_down.is_empty() || !is_in_window)
    });

    serde_json::json!({
        "unserved_hours": unserved,
        "energy_percent_of_the_least": energy(&figures.on_seconds) * 100 / energy(&least),
        "hours_on": figures.on_seconds[..3].iter().map(|seconds| seconds / HOUR).collect::<Vec<_>>(),
    })
}

/// Watt-seconds of a month in which the hosts are on for so long.
fn energy(on_seconds: &[u64]) -> u64 {
    on_seconds
        .iter()
        .zip(WATTS)
        .map(|(on, watts)| on * watts + MONTH.saturating_sub(*on) * OFF_WATTS)
        .sum()
}

fn played(
    home: &str,
    policy: &str,
    events: Vec<(Duration, ScenarioEvent)>,
    seconds: u64,
) -> Figures {
    let meter = Rc::new(Meter::default());
    let home = Scenario {
        name: "energy".into(),
        world: World::read(home).expect("the home is sound"),
        initial_entries: Vec::new(),
        policy: PolicyUpdate::Valid {
            policy: Box::new(must_read(policy)),
            commit: "energy".to_owned().into(),
        },
        mode: Mode::Act,
        here: Here::Host("host1".into()),
        doors: BTreeMap::new(),
        signals: BTreeMap::new(),
        lasts: Duration::from_secs(seconds),
        events,
        truth: None,
    };

    drop(block_on_local(play(home, &meter)));
    meter.0.take()
}
