//! The homes of the exhaustive day, each with its faults and commands.

use std::collections::BTreeSet;
use std::time::Duration;

use spot_model::Vmid;
use spot_planner::ledger::Ledger;
use spot_policy::text::must_read;
use spot_service::Command;
use spot_sim::script::{AnswerFault, Span, Wrong};
use spot_sim::{Event, World};

use crate::day::{Day, State};

/// A fault, and its repair some time later.
pub type Fault = (Event, Option<(Duration, Event)>);

pub struct Home {
    pub name: &'static str,
    world: &'static str,
    policy: &'static str,
    /// The last window closes long before this time.
    pub lasts: Duration,
    pub faults: fn() -> Vec<Fault>,
    pub commands: fn() -> Vec<Command>,
}

impl Home {
    pub fn day(&self) -> Day {
        Day { policy: must_read(self.policy) }
    }

    /// The state before the first turn.
    pub fn morning(&self) -> State {
        let world = World::read(self.world).expect("the home is sound");
        State { world, ledger: Ledger::default(), timers: None, at: Duration::ZERO }
    }
}

pub const REFERENCE: Home = Home {
    name: "reference",
    world: WORLD,
    policy: POLICY,
    lasts: Duration::from_mins(75),
    faults: cluster_faults,
    commands: cluster_commands,
};
pub const STOCK: Home = Home {
    name: "stock",
    world: STOCK_WORLD,
    policy: STOCK_POLICY,
    lasts: Duration::from_mins(170),
    ..REFERENCE
};
pub const SINGLE: Home = Home {
    name: "single",
    world: SINGLE_WORLD,
    policy: SINGLE_POLICY,
    lasts: Duration::from_mins(95),
    faults: single_faults,
    commands: single_commands,
};

const WORLD: &str = "
cluster: home
start: 2026-01-05T06:45:00Z
hosts:
  - { name: host1, votes: 3, always_on: true, memory_gib: 24 }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02', boot_seconds: 60, state: off }
  - { name: host3, votes: 1, mac: 'a8:a1:59:00:00:03', boot_seconds: 90, state: off }
storages: [{ name: nas, shared: true, kind: nfs }]
guests:
  - { vmid: 100, kind: vm, name: router, host: host1, disks: [{ storage: nas }] }
  - { vmid: 101, kind: vm, name: desktop, host: host1, tags: [desktop], disks: [{ storage: nas }] }
";

const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true }, min_on: 2m, min_off: 1m }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03', wake: { proven: true }, min_on: 2m, min_off: 1m }
guests:
  - { match: { vmid: [100] }, pinned: true }
  - { match: { tag: desktop }, prefer: [host3, host2, host1] }
policies:
  - { name: morning, hosts: [host2], run: [{ from: '0 7 * * *', for: 15m }] }
  - { name: render, hosts: [host3], run: [{ from: '7 7 * * *', for: 15m }] }
";

const STOCK_WORLD: &str = "
cluster: home
start: 2026-01-05T06:45:00Z
hosts:
  - { name: host1, votes: 1, always_on: true, memory_gib: 24 }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02', boot_seconds: 60 }
  - { name: host3, votes: 1, mac: 'a8:a1:59:00:00:03', boot_seconds: 90, state: off }
storages: [{ name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 100, kind: ct, name: router, host: host1, disks: [{ storage: local-lvm, gib: 1 }] }
  - { vmid: 101, kind: vm, name: desktop, host: host2, tags: [desktop], disks: [{ storage: local-lvm, gib: 1 }] }
";

const STOCK_POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true }, lease: 5m, min_on: 2m, min_off: 1m }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03', wake: { proven: true }, lease: 5m, min_on: 2m, min_off: 1m }
guests:
  - { match: { vmid: [100] }, pinned: true }
  - { match: { tag: desktop }, prefer: [host2, host1], local_disks: move }
policies:
  - { name: render, hosts: [host3], run: [{ from: '0 7 * * *', for: 125m }] }
";

const SINGLE_WORLD: &str = "
cluster: home
standalone: true
start: 2026-01-05T06:45:00Z
hosts: [{ name: host1, mac: 'a8:a1:59:00:00:01', boot_seconds: 60 }]
storages: [{ name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 100, kind: ct, name: media, host: host1, disks: [{ storage: local-lvm, gib: 1 }] }
  - { vmid: 101, kind: vm, name: desktop, host: host1, disks: [{ storage: local-lvm, gib: 1 }] }
";

const SINGLE_POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: medium, mac: 'a8:a1:59:00:00:01', wake: { proven: true }, lease: 5m, min_on: 2m, min_off: 1m }
guests:
  - { match: { vmid: [101] }, otherwise: { hibernate: { else: shutdown } } }
  - { match: { any: true }, otherwise: shutdown }
policies:
  - { name: morning, hosts: [host1], run: [{ from: '0 8 * * *', for: 10m }] }
";

const DESKTOP: Vmid = Vmid(101);
const FOR_SECONDS: Option<u64> = Some(600);

/// The faults of every home. `sleeper` comes and goes, and `crashes` may be another host.
fn faults(sleeper: &str, crashes: &str) -> Vec<Fault> {
    let method = Some("POST".to_owned());
    let how = Wrong::ActThenTimeOut;
    let lock = Event::LockGuest { guest: DESKTOP, lock: "backup".into() };
    let after = |minutes, repair| Some((Duration::from_mins(minutes), repair));
    vec![
        (Event::Press(sleeper.into()), None),
        (Event::Cut(sleeper.into()), after(4, Event::MainsBack(sleeper.into()))),
        (Event::Crash(crashes.into()), after(4, Event::Press(crashes.into()))),
        (Event::ApiHang { host: "host1".into(), lasting: Span(Duration::from_mins(1)) }, None),
        (Event::Answers(AnswerFault { host: None, path: None, method, times: 1, how }), None),
        (lock, after(5, Event::UnlockGuest(DESKTOP))),
    ]
}

fn cluster_faults() -> Vec<Fault> {
    let apart = vec![BTreeSet::from(["host2".into()])];
    let mut faults = faults("host2", "host3");
    faults.extend([
        (Event::TaskVanishes { kind: "qmigrate".into(), guest: None }, None),
        (Event::Partition(apart), Some((Duration::from_mins(3), Event::Heal(true)))),
        (Event::Migrate { guest: DESKTOP, to: "host2".into() }, None),
    ]);
    faults
}

fn single_faults() -> Vec<Fault> {
    let mut faults = faults("host1", "host1");
    faults.extend([(Event::HibernationFails(DESKTOP), None), (Event::StartGuest(DESKTOP), None)]);
    faults
}

fn up(host: &str) -> Command {
    Command::Up {
        from: None,
        hosts: vec![host.into()],
        guest: None,
        until: None,
        for_seconds: FOR_SECONDS,
        because: None,
        alone: false,
    }
}

fn down(host: &str) -> Command {
    let hosts = vec![host.into()];
    Command::Down { hosts, until: None, for_seconds: FOR_SECONDS, leave_others: true }
}

fn cluster_commands() -> Vec<Command> {
    vec![
        up("host2"),
        up("host3"),
        down("host2"),
        down("host3"),
        Command::Drain { host: "host3".into(), leave_others: true },
        Command::Freeze { host: "host2".into() },
    ]
}

fn single_commands() -> Vec<Command> {
    vec![up("host1"), down("host1"), Command::Freeze { host: "host1".into() }]
}
