//! Random faults drawn from a seed: a script of everything that can go wrong in a home.
//!
//! Every fault is limited in number or time, or followed by its repair: a cluster that stays broken
//! would only show that `spot` can wait. Permanent changes by an owner (guests created, moved or
//! deleted, votes edited) are rare.

use std::collections::BTreeSet;
use std::time::Duration;

use fastrand::Rng;
use jiff::SignedDuration;
use spot_model::{HostName, Vmid};

use super::file::GuestFile;
use super::script::{
    AnswerFault, BackupMode, ClockWord, DeviceState, Event, Scripted, Span, Wrong,
};
use super::world::World;

/// A fault that does not end by itself is repaired within this many seconds.
const MENDED_WITHIN: u64 = 1_800;
/// The first number for guests that a script creates.
const FIRST_NEW_GUEST: u32 = 900;
/// A restarting pmxcfs refuses every token for some seconds: this many answers in a row.
const BURST: std::ops::Range<u32> = 10..40;

/// What the faults are drawn for.
#[derive(Clone, Debug)]
pub struct FaultScope {
    pub hosts: Vec<HostName>,
    pub guests: Vec<Vmid>,
    pub storages: Vec<String>,
    /// Tokens that PVE may refuse for a while.
    pub tokens: Vec<String>,
    /// All faults begin within this time after the start.
    pub span: Duration,
    pub faults: usize,
}

impl FaultScope {
    /// Faults for all hosts, guests and tokens in `world`.
    pub fn over(world: &World, span: Duration, faults: usize) -> FaultScope {
        FaultScope {
            hosts: world.hosts().map(|host| host.name.clone()).collect(),
            guests: world.guests().map(|guest| guest.vmid).collect(),
            storages: world.storages.keys().cloned().collect(),
            tokens: world.tokens.keys().cloned().collect(),
            span,
            faults,
        }
    }
}

/// A script of faults drawn from `seed`; the same seed gives the same script.
pub fn draw_faults(seed: u64, scope: &FaultScope) -> Vec<Scripted> {
    let mut random = Rng::with_seed(seed);
    let mut lines = Vec::new();
    for _ in 0..scope.faults {
        let after = Duration::from_secs(random.u64(1..scope.span.as_secs().max(2)));
        let later = after + Duration::from_secs(random.u64(30..MENDED_WITHIN));
        let events = draw(&mut random, scope);
        let times = [after, later, later + Duration::from_secs(5)];
        lines.extend(times.iter().zip(events).map(|(at, event)| Scripted::after(*at, event)));
    }
    lines
}

/// A script of faults for the machines beside the cluster, drawn independently of `draw_faults`.
pub fn draw_machine_faults(
    seed: u64,
    world: &World,
    span: Duration,
    faults: usize,
) -> Vec<Scripted> {
    let mut random = Rng::with_seed(seed ^ 0xbe51de);
    let machines: Vec<&HostName> = world.machines().map(|machine| &machine.name).collect();

    let mut lines = Vec::new();
    for _ in 0..faults {
        let Some(host) = random.choice(&machines).map(|host| (*host).clone()) else { break };
        let after = Duration::from_secs(random.u64(1..span.as_secs().max(2)));
        let later = after + Duration::from_secs(random.u64(30..MENDED_WITHIN));
        let lasting = Span(Duration::from_secs(random.u64(5..900)));
        let events = match random.u8(0..8) {
            0 | 1 => vec![Event::Task { host, kind: "verify".into(), guest: None, lasting }],
            2 => vec![Event::ApiDown { host, lasting }],
            3 => vec![Event::Reboot(host)],
            _ => power_fault(&mut random, host),
        };

        let times = [after, later, later + Duration::from_secs(5)];
        lines.extend(
            times
                .into_iter()
                .zip(events)
                .filter(|(_, event)| event.takes_machines())
                .map(|(at, event)| Scripted::after(at, event)),
        );
    }
    lines
}

/// One fault, followed by its repair if it does not end by itself.
fn draw(random: &mut Rng, scope: &FaultScope) -> Vec<Event> {
    let Some(host) = random.choice(&scope.hosts).cloned() else {
        return Vec::new();
    };
    match random.u8(0..20) {
        0..6 => power_fault(random, host),
        6..11 => api_fault(random, scope, host),
        11..13 => task_fault(random, scope),
        13..16 => cluster_fault(random, scope, host),
        _ => match random.choice(&scope.guests).copied() {
            Some(guest) => guest_fault(random, guest, host),
            None => Vec::new(),
        },
    }
}

/// Faults of power and hardware, and power buttons pressed by the owner.
fn power_fault(random: &mut Rng, host: HostName) -> Vec<Event> {
    let slower = Span(Duration::from_secs(random.u64(30..400)));
    match random.u8(0..12) {
        0 | 1 => vec![Event::Press(host)],
        2 => vec![Event::Crash(host.clone()), Event::Press(host)],
        3 | 4 => vec![Event::Cut(host.clone()), Event::MainsBack(host)],
        5 => vec![Event::BootSlow { host, by: slower }],
        6 => vec![Event::NoBoot(host.clone()), Event::Press(host)],
        7 => vec![
            Event::HangInShutdown(host.clone()),
            Event::Cut(host.clone()),
            Event::MainsBack(host),
        ],
        8 => vec![Event::BootTwice(host)],
        9 => vec![Event::ComesBack(host)],
        10 => vec![Event::Press(host.clone()), Event::Press(host)],
        _ => vec![Event::LosePackets { host, packets: random.u32(1..30) }],
    }
}

/// Faults of the API.
fn api_fault(random: &mut Rng, scope: &FaultScope, host: HostName) -> Vec<Event> {
    let lasting = Span(Duration::from_secs(random.u64(5..120)));
    let fault = |host: Option<HostName>, path: Option<&str>, method: Option<&str>, times, how| {
        let path = path.map(str::to_owned);
        let method = method.map(str::to_owned);
        vec![Event::Answers(AnswerFault { host, path, method, times, how })]
    };

    match random.u8(0..12) {
        0 => vec![Event::ApiHang { host, lasting }],
        1 => vec![Event::ApiDown { host, lasting }],
        2 | 3 => fault(Some(host), None, None, random.u32(1..6), wrong_answer(random)),
        4 => fault(None, None, None, random.u32(BURST), Wrong::Status(401)),
        5 | 6 => fault(None, None, Some("POST"), 1, Wrong::ActThenTimeOut),
        7 => fault(None, None, Some("POST"), random.u32(1..4), wrong_answer(random)),
        8 => {
            let paths =
                ["/cluster/resources", "/cluster/status", "/cluster/tasks", "/report", "/config"];
            let path = random.choice(paths).unwrap_or("/cluster/status");
            fault(None, Some(path), None, random.u32(1..10), wrong_answer(random))
        }
        9 => vec![Event::FiguresFreeze { host, lasting: Span(lasting.0 * 6) }],
        10 => vec![Event::TasksFreeze { lasting: Span(lasting.0 * 3) }],
        _ => match random.choice(&scope.tokens).cloned() {
            Some(token) => vec![Event::TokenExpires(token.clone()), Event::TokenRenewed(token)],
            None => Vec::new(),
        },
    }
}

/// Failing tasks, and tasks of other programs.
fn task_fault(random: &mut Rng, scope: &FaultScope) -> Vec<Event> {
    let kinds =
        ["qmigrate", "qmstart", "qmshutdown", "qmsuspend", "vzmigrate", "vzstart", "vzshutdown"];
    let kind = random.choice(kinds).unwrap_or("qmigrate").to_owned();
    let lasting = Span(Duration::from_secs(random.u64(20..600)));
    // In one case of three, the host's whole task list is lost instead of one task. The duration
    // decides that and picks the host, so this takes no further random number.
    let seconds = usize::try_from(lasting.0.as_secs()).unwrap_or(0);

    match random.u8(0..4) {
        0 if seconds.is_multiple_of(3) => {
            vec![Event::ForgetTasks(scope.hosts[seconds % scope.hosts.len()].clone())]
        }
        0 => vec![Event::TaskVanishes { kind, guest: None }],
        1 => vec![Event::TaskIdle { kind, guest: None }],
        2 => match random.choice(&scope.hosts).cloned() {
            Some(host) => {
                let kinds = ["aptupdate", "vzdump", "qmclone", "imgcopy", "srvrestart"];
                let kind = random.choice(kinds).unwrap_or("aptupdate").to_owned();
                vec![Event::Task { host, kind, guest: None, lasting }]
            }
            None => Vec::new(),
        },
        _ => match random.choice(&scope.storages).cloned() {
            Some(storage) => {
                let gone = Event::Storage { storage: storage.clone(), active: false };
                vec![gone, Event::Storage { storage, active: true }]
            }
            None => Vec::new(),
        },
    }
}

/// Changes to membership, votes and clocks.
fn cluster_fault(random: &mut Rng, scope: &FaultScope, host: HostName) -> Vec<Event> {
    let clock_step = |seconds| Event::ClockStep(SignedDuration::from_secs(seconds));

    match random.u8(0..12) {
        0 | 1 => vec![Event::Qdevice(DeviceState::Dead), Event::Qdevice(DeviceState::Alive)],
        2 => vec![
            Event::QdeviceDaemon { host: host.clone(), runs: false },
            Event::QdeviceDaemon { host, runs: true },
        ],
        3 | 4 => vec![Event::Partition(vec![BTreeSet::from([host])]), Event::Heal(true)],
        5 => vec![clock_step(random.i64(-7_200..7_200)), clock_step(0)],
        6 => vec![clock_step(random.i64(-90..90)), clock_step(0)],
        7 => vec![
            Event::ClockState(ClockWord::Unsynchronised),
            Event::ClockState(ClockWord::Synchronised),
        ],
        8 => {
            let on = |on| Event::Maintenance { host: host.clone(), on };
            vec![on(true), on(false)]
        }
        9 => vec![Event::RaiseConfig(true)],
        10 => {
            let all = u32::try_from(scope.hosts.len()).unwrap_or(u32::MAX);
            vec![Event::ExpectedVotes(random.u32(1..=all)), Event::ExpectedVotes(all)]
        }
        _ => match random.u8(0..6) {
            0 => vec![Event::EditVotes { host, votes: random.u32(1..4) }],
            _ => vec![Event::Qdevice(DeviceState::Dead), Event::Qdevice(DeviceState::Alive)],
        },
    }
}

/// Actions on guests by people, HA and other programs, and failing migrations.
fn guest_fault(random: &mut Rng, guest: Vmid, host: HostName) -> Vec<Event> {
    let lasting = Span(Duration::from_secs(random.u64(20..600)));

    match random.u8(0..18) {
        0 => vec![Event::MigrationAborted(guest)],
        1 if guest.0.is_multiple_of(4) => vec![Event::PausedOnArrival(guest)],
        1 if guest.0.is_multiple_of(2) => vec![Event::DiesOnArrival(guest)],
        1 => vec![Event::MigrationProblems(guest)],
        2 => vec![Event::StorageFull(guest)],
        3 => vec![Event::HibernationFails(guest)],
        4 => {
            let lock = random.choice(["backup", "snapshot", "clone"]).unwrap_or("backup");
            vec![Event::LockGuest { guest, lock: lock.into() }, Event::UnlockGuest(guest)]
        }
        5 => vec![Event::Hide(guest), Event::Show(guest)],
        6 => vec![Event::StopGuest(guest)],
        7 => vec![Event::StopGuest(guest), Event::StartGuest(guest)],
        8 => vec![Event::PauseGuest(guest)],
        9 => vec![Event::TokenStartsGuest(guest)],
        10 | 11 => vec![Event::Migrate { guest, to: host }],
        12 => vec![Event::MoveGuest { guest, to: host }],
        13 => vec![Event::Relocate { guest, to: host }],
        14 => vec![Event::Replicate { guest, to: host, lasting }],
        15 => vec![backup(host, guest, lasting)],
        16 => {
            let vmid = Vmid(FIRST_NEW_GUEST + random.u32(0..5));
            vec![Event::CreateGuest(Box::new(small_guest(vmid, host))), Event::DeleteGuest(vmid)]
        }
        _ => match random.u8(0..4) {
            0 => vec![Event::DeleteGuest(guest)],
            _ => vec![backup(host, guest, lasting)],
        },
    }
}

fn backup(host: HostName, guest: Vmid, lasting: Span) -> Event {
    Event::Backup { host, mode: BackupMode::Snapshot, guests: BTreeSet::from([guest]), lasting }
}

/// A small guest without disks.
fn small_guest(vmid: Vmid, host: HostName) -> GuestFile {
    let file = serde_json::json!({ "vmid": vmid, "kind": "vm", "host": host, "memory_mib": 512 });
    serde_json::from_value(file).expect("the file of a guest")
}

fn wrong_answer(random: &mut Rng) -> Wrong {
    match random.u8(0..10) {
        0 => Wrong::Status(595),
        1 => Wrong::Status(596),
        2 => Wrong::Status(599),
        3 => Wrong::Status(401),
        4 => Wrong::Status(500),
        5 => Wrong::Empty,
        6 => Wrong::Half,
        7 => Wrong::Hang,
        8 => Wrong::Reason("got timeout\u{1b}[31m <b>&".into()),
        _ => Wrong::Types,
    }
}
