//! How planning grows with the cluster: from a home of 3 hosts and 10 guests to PVE's limit of 32
//! hosts with 10,000 guests.
//!
//! Two times each: the plan alone, which is `spot`'s own thinking, and a whole turn with client,
//! journal and status over the simulated cluster, whose own work is in it; and the most memory the
//! process ever held until then, simulated cluster included. Then whole turns while 31 of 32 hosts
//! are emptied, of up to 1,000 guests, a plan that chooses the hosts for 1,000 guests, and the
//! first turns with a rule and a policy for each ten guests, and turns with many served storages and
//! backup jobs. Ends standard output with one line of
//! JSON, with the exponents by which the time of a plan at 32 hosts, and of such first turns, grows
//! with the number of guests: 1 is linear. Times are means of CPU time, so that other work on the
//! machine does not count. They are measured here and asserted nowhere; the exponents are.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::time::Duration;

use spot_backend::{Backend, Clock};
use spot_model::{Here, Mode};
use spot_planner::ledger::Ledger;
use spot_planner::plan;
use spot_planner::status::Agenda;
use spot_policy::Policy;
use spot_policy::text::{self, PolicyFile};
use spot_pve::{Endpoint, Endpoints, PveBackend};
use spot_service::journal::Journal;
use spot_service::{Command, Inbox, PolicyUpdate, Service, ServiceSettings, Submission};
use spot_sim::{LeapClock, MemoryTransport, MemoryWaker, World};
use spot_story::block_on_local;

/// Turns measured, after the first few in which everything is new.
const TURNS: u32 = 30;
const FIRST: u32 = 5;

/// The most hosts of a cluster, at which growth with the guests is measured.
const MOST_HOSTS: usize = 32;
/// Growth with the guests may be this steep, in what one noisy machine can tell from linear.
const EXPONENT_AT_MOST: f64 = 1.25;

/// Demanding evenings: how many guests leave their hosts, and how many turns are measured. No drain
/// ends within them.
const EMPTIED_GUESTS: [usize; 3] = [100, 300, 1_000];
const EMPTYING_TURNS: u32 = 60;
/// Guests of a cluster in which each ten have their own rule and policy; a file has 1,000 at most.
const RULED_GUESTS: [usize; 2] = [900, 9_000];
/// Storages with a server in the cluster. Each has one guest and one backup job.
const SERVED_STORAGES: [usize; 3] = [4, 10, 40];
/// Guests whose configurations are not read yet, and served storages with a job for all of them each.
const FIRST_POLLS: [(usize, usize); 4] = [(100, 10), (100, 40), (400, 10), (400, 40)];
/// For ten minutes after its start the service powers nothing off.
const SETTLED: Duration = Duration::from_secs(700);

/// Hosts and guests, the small ones first: the peak of memory only grows.
const POINTS: [(usize, usize); 6] =
    [(3, 10), (8, 200), (32, 1_250), (32, 2_500), (32, 5_000), (32, 10_000)];

fn main() {
    let mut points = Vec::new();
    let mut growth: Vec<(f64, f64)> = Vec::new();
    for (hosts, guests) in POINTS {
        let (point, plan_seconds) = measure(hosts, guests);
        if hosts == MOST_HOSTS {
            growth.push(((guests as f64).ln(), plan_seconds.ln()));
        }
        points.push(point);
    }
    let exponent = slope(&growth);
    let shown = (exponent * 1e3).round() / 1e3;

    let emptying = EMPTIED_GUESTS.map(|guests| {
        let turn = figure(block_on_local(emptying(MOST_HOSTS, guests)));
        eprintln!("emptying {MOST_HOSTS} hosts of {guests} guests: turn {turn} ms");
        serde_json::json!({ "hosts": MOST_HOSTS, "guests": guests, "turn_ms": turn })
    });

    let ruled = RULED_GUESTS.map(|guests| {
        let policy = policy(MOST_HOSTS, guests / 10);
        let (mut service, inbox, _) = service(MOST_HOSTS, guests, &policy);
        let turn = block_on_local(rounds(&mut service, inbox, FIRST));
        eprintln!("the first turns with {} rules: {} ms", guests / 10, figure(turn));
        ((guests as f64).ln(), turn.as_secs_f64().ln())
    });
    let with_rules = (slope(&ruled) * 1e3).round() / 1e3;

    let pool = figure(block_on_local(pool(MOST_HOSTS, 1_000)));
    eprintln!("a plan that chooses among {MOST_HOSTS} hosts for 1,000 guests: {pool} ms");

    let served = SERVED_STORAGES.map(|storages| {
        let times = block_on_local(with_servers(storages));
        eprintln!("served storages and jobs: {times}");
        times
    });

    let first_polls = FIRST_POLLS.map(|(guests, storages)| {
        let poll = figure(block_on_local(first_poll(guests, storages)));
        eprintln!("a first poll with {guests} guests, and {storages} storages and jobs: {poll} ms");
        serde_json::json!({ "guests": guests, "storages": storages, "poll_ms": poll })
    });

    let growth = serde_json::json!({
        "first_polls": first_polls,
        "served": served,
        "pool_plan_ms": pool,
        "points": points, "exponent": shown, "emptying": emptying, "exponent_with_rules": with_rules,
    });
    println!("{growth}");

    if exponent.max(with_rules) > EXPONENT_AT_MOST {
        eprintln!("the time grows faster than the guests: exponents {shown}, {with_rules}");
        std::process::exit(1);
    }
}

/// The slope of the straight line nearest to the points (least squares).
fn slope(points: &[(f64, f64)]) -> f64 {
    let count = points.len() as f64;
    let middle = |of: fn(&(f64, f64)) -> f64| points.iter().map(of).sum::<f64>() / count;
    let x = middle(|point| point.0);
    let y = middle(|point| point.1);
    let along: f64 = points.iter().map(|point| (point.0 - x) * (point.1 - y)).sum();
    along / points.iter().map(|point| (point.0 - x).powi(2)).sum::<f64>()
}

/// The most memory this process ever held, as Linux counts it.
fn peak_mib() -> Option<f64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"))?;
    let kib: f64 = line.trim().trim_end_matches("kB").trim().parse().ok()?;
    Some((kib / 102.4).round() / 10.0)
}

/// Milliseconds.
fn figure(time: Duration) -> f64 {
    (time.as_secs_f64() * 1e6).round() / 1e3
}

fn measure(hosts: usize, guests: usize) -> (serde_json::Value, f64) {
    let (plan, turn) = block_on_local(turns(hosts, guests));
    let point = serde_json::json!({
        "hosts": hosts,
        "guests": guests,
        "plan_ms": figure(plan),
        "turn_ms": figure(turn),
        "peak_mib": peak_mib(),
    });
    eprintln!("{point}");
    (point, plan.as_secs_f64())
}

/// A service that is about to take up `policy`.
fn service(
    hosts: usize,
    guests: usize,
    policy: &Policy,
) -> (Service<PveBackend>, Inbox, LeapClock) {
    service_of(&world(hosts, guests), policy)
}

fn service_of(world: &str, policy: &Policy) -> (Service<PveBackend>, Inbox, LeapClock) {
    let world = World::read(world).expect("a sound world");
    let clock = LeapClock::new(world.now());
    let endpoint = |host: &spot_sim::power::Host| {
        (host.name.clone(), Endpoint { node: host.node.clone(), has_url: true, fixed: true })
    };
    let endpoints = Endpoints {
        hosts: world.hosts().map(endpoint).collect::<BTreeMap<_, _>>(),
        prefer: vec!["host1".into()],
        token: spot_sim::rights::DEFAULT_TOKEN.into(),
    };

    let world = world.share(&clock);
    let transport = MemoryTransport::new(world.clone(), clock.clone());
    let live =
        PveBackend::new(transport, MemoryWaker::new(world), clock.clone(), endpoints.clone());

    let store = Journal::in_memory("bench", "bench").expect("a journal in memory");
    let settings = ServiceSettings {
        cluster: "bench".into(),
        mode: Mode::Act,
        here: Here::Host("host1".into()),
        price: None,
    };
    let update = PolicyUpdate::Valid { policy: Box::new(policy.clone()), commit: "bench".into() };
    let inbox = Inbox { policy: Some(update), ..Inbox::default() };
    (Service::new(live, store, settings), inbox, clock)
}

/// Turns from the moment on at which all hosts but the first are to be off.
async fn emptying(hosts: usize, guests: usize) -> Duration {
    let (mut service, mut inbox, clock) = service(hosts, guests, &policy(hosts, 0));
    while clock.now().monotonic < SETTLED {
        let report = service.turn(std::mem::take(&mut inbox)).await;
        service.backend().wait_until(report.revisit).await;
    }

    let hosts = (2..=hosts).map(|host| format!("host{host}").as_str().into()).collect();
    let command = Command::Down { hosts, until: None, for_seconds: None, leave_others: false };
    inbox.commands.push(Submission {
        command,
        by: "bench".into(),
        confirmed: true,
        reply_to: None,
    });

    // The first turns read what the guests are.
    loop {
        let report = service.turn(std::mem::take(&mut inbox)).await;
        service.backend().wait_until(report.revisit).await;
        if report.requests_sent > 0 {
            break;
        }
    }

    rounds(&mut service, inbox, EMPTYING_TURNS).await
}

/// The mean time of so many turns.
async fn rounds(service: &mut Service<PveBackend>, mut inbox: Inbox, turns: u32) -> Duration {
    let mut taken = Duration::ZERO;
    for _ in 0..turns {
        let began = worked();
        let report = service.turn(std::mem::take(&mut inbox)).await;
        taken += worked() - began;
        service.backend().wait_until(report.revisit).await;
    }
    taken / turns
}

/// The mean times of a plan and of a turn.
async fn turns(hosts: usize, guests: usize) -> (Duration, Duration) {
    let policy = policy(hosts, 0);
    let (mut service, inbox, clock) = service(hosts, guests, &policy);
    rounds(&mut service, inbox, FIRST).await;
    let turn = rounds(&mut service, Inbox::default(), TURNS).await;
    (planned(service, &policy, &clock, guests).await, turn)
}

/// A night on which no host has a reason of its own, and a third of them is needed. The plan knows
/// nothing of the last turn, so it chooses anew.
async fn pool(hosts: usize, guests: usize) -> Duration {
    let policy = read(
        written(hosts, 0)
            .replace("Mon-Fri", "Sun")
            .replace("tier: medium", "tier: medium, enforce: true"),
    );
    let world = world(hosts, guests).replace("memory_gib: 4096", "memory_gib: 56");
    let (mut service, inbox, clock) = service_of(&world, &policy);

    // Enough to read what the guests are.
    rounds(&mut service, inbox, 80).await;
    planned(service, &policy, &clock, guests).await
}

/// A cluster in which host2 and a VM on it serve the disks of the guests of host3. Each storage has
/// a backup job, and `selection` says which guests the job of that number covers.
fn served_world(guests: usize, storages: usize, selection: fn(usize) -> String) -> String {
    let mut text = "hosts:
  - { name: host1, always_on: true, votes: 3 }
  - { name: host2, mac: 'a8:a1:59:00:00:02' }
  - { name: host3, mac: 'a8:a1:59:00:00:03', memory_gib: 4096 }
storages:
  - { name: local-lvm, kind: lvmthin }\n"
        .to_owned();
    for number in 0..storages {
        let server = if number % 2 == 0 { "served_by: host2" } else { "served_by_guest: 100" };
        let _written =
            writeln!(text, "  - {{ name: s{number}, kind: nfs, shared: true, {server} }}");
    }

    text += "guests:\n  - { vmid: 100, kind: vm, host: host2, disks: [] }\n";
    for number in 0..guests {
        let (vmid, storage) = (101 + number, number % storages);
        let _written = writeln!(
            text,
            "  - {{ vmid: {vmid}, kind: vm, host: host3, disks: [{{ storage: s{storage} }}] }}"
        );
    }

    text += "backups:\n";
    for number in 0..storages {
        let guests = selection(number);
        let _written = writeln!(text, "  - {{ schedule: '03:00', storage: s{number}, {guests} }}");
    }
    text
}

/// The longest of the first polls, in which the storages and jobs are known before the guests are.
async fn first_poll(guests: usize, storages: usize) -> Duration {
    let world = served_world(guests, storages, |_| "all: 1".to_owned());
    let (mut service, mut inbox, _) = service_of(&world, &policy(3, 0));

    let mut longest = Duration::ZERO;
    for _ in 0..FIRST {
        longest = longest.max(rounds(&mut service, std::mem::take(&mut inbox), 1).await);
    }
    longest
}

/// The mean times of a turn and of the service's answers, with one guest for each storage and job.
async fn with_servers(storages: usize) -> serde_json::Value {
    let world = served_world(storages, storages, |number| format!("vmid: '{}'", 101 + number));
    let policy = policy(3, 0);
    let (mut service, inbox, _) = service_of(&world, &policy);
    // Enough to read what the guests are.
    rounds(&mut service, inbox, 20).await;
    let turn = rounds(&mut service, Inbox::default(), TURNS).await;

    let published = service.published().borrow().clone();
    let agenda = || Agenda::of(&policy, &published.backups, None, published.status.at, 7);
    serde_json::json!({
        "storages": storages,
        "turn_ms": figure(turn),
        "status_ms": figure(mean(|| published.status_with_forecast())),
        "why_ms": figure(mean(|| {
            (published.status_with_forecast(), published.why(&"host2".into()))
        })),
        "agenda_ms": figure(mean(|| agenda().with_hours(&published))),
    })
}

fn mean<T>(work: impl Fn() -> T) -> Duration {
    let began = worked();
    for _ in 0..TURNS {
        std::hint::black_box(work());
    }
    (worked() - began) / TURNS
}

/// The mean time of a plan for the cluster as it is.
async fn planned(
    service: Service<PveBackend>,
    policy: &Policy,
    clock: &LeapClock,
    guests: usize,
) -> Duration {
    let (mut live, store) = service.into_parts();
    let ledger: Ledger = store.ledger().clone();
    let seen = live.observe(&[]).await;
    assert_eq!(seen.guests.len(), guests, "every guest is seen");

    mean(|| plan::plan(policy, &seen, &ledger, clock.now(), &plan::PreviousTurn::default()))
}

/// The CPU time of this thread, which does all the work.
fn worked() -> Duration {
    // Linux brings the figure up to date when the thread yields.
    std::thread::yield_now();
    let stat = std::fs::read_to_string("/proc/thread-self/schedstat").expect("Linux counts it");
    let nanoseconds = stat.split(' ').next().and_then(|field| field.parse().ok());
    Duration::from_nanos(nanoseconds.expect("its first field is a number"))
}

fn world(hosts: usize, guests: usize) -> String {
    let mut text = "hosts:\n".to_owned();
    for host in 1..=hosts {
        let low = if host == 1 { ", always_on: true, votes: 40" } else { "" };
        let mac = format!("a8:a1:59:00:00:{host:02x}");
        let _written =
            writeln!(text, "  - {{ name: host{host}, mac: \"{mac}\", memory_gib: 4096{low} }}");
    }

    text += "storages: [{ name: shared, shared: true }]\nguests:\n";
    for guest in 0..guests {
        let vmid = 100 + guest;
        let host = 1 + guest % hosts;
        let kind = if guest % 4 == 0 { "ct" } else { "vm" };
        let _written = writeln!(
            text,
            "  - {{ vmid: {vmid}, kind: {kind}, name: guest{vmid}, host: host{host}, memory_mib: 512, \
             tags: [t{}], disks: [{{ storage: shared }}] }}",
            guest % 7
        );
    }
    text
}

/// Every host but the first in a window, every guest under a rule; and `more` rules and policies of
/// which each is for a few.
fn policy(hosts: usize, more: usize) -> Policy {
    read(written(hosts, more))
}

fn written(hosts: usize, more: usize) -> String {
    let mut text = "timezone: Europe/Berlin\nhosts:\n  host1: { tier: low }\n".to_owned();
    for host in 2..=hosts {
        let mac = format!("a8:a1:59:00:00:{host:02x}");
        let _written = writeln!(
            text,
            "  host{host}: {{ tier: medium, mac: \"{mac}\", wake: {{ proven: true }} }}"
        );
    }

    text += "guests:\n";
    for rule in 0..more {
        let _written = writeln!(
            text,
            "  - {{ match: {{ name: \"guest{}*\" }}, prefer: [host1, host2] }}",
            100 + rule
        );
    }
    text += "  - { match: { tag: t1 }, prefer: [host2, host1] }\n\
             \x20 - { match: { type: ct }, prefer: [host1], restart: true }\n\
             \x20 - { match: { any: true }, prefer: [host1] }\n\
             policies:\n  - { name: working-days, hosts: [";
    text += &(2..=hosts).map(|host| format!("host{host}")).collect::<Vec<_>>().join(", ");
    text += "], run: [{ from: \"0 5 * * Mon-Fri\", for: 14h }] }\n";

    for policy in 0..more {
        let host = 2 + policy % (hosts - 1);
        let minute = policy % 60;
        let hour = 6 + policy % 12;
        let _written = writeln!(
            text,
            "  - {{ name: p{policy}, hosts: [host{host}], run: [{{ from: \"{minute} {hour} * * Mon-Fri\", for: 1h }}] }}"
        );
    }
    text
}

fn read(text: String) -> Policy {
    let reading = text::read(&[PolicyFile { name: "bench.yaml".into(), text }]);
    reading.policy.unwrap_or_else(|| panic!("a sound policy: {:?}", reading.faults))
}
