//! Kills the real process at random moments beside `spot simulate`, and restarts it with the same
//! journal, which is on a real file system.
//!
//! After each kill the journal must be intact. At the end the simulated cluster reports whether a
//! safety rule was broken, or a request repeated while it was still in progress. The last run ends
//! by SIGTERM. It must stop in time, with an answer to every request.
//!
//! `SPOT_CRASH_KILLS` is the number of kills, `SPOT_CRASH_SEED` chooses the moments.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

use fastrand::Rng;
use jiff::Timestamp;
use rusqlite::{Connection, OpenFlags};
use spot_service::journal::Journal;
use spot_testkit::running::Running;
use spot_testkit::simulator::Simulator;

/// Longer than any step takes, even on a busy machine.
const LIMIT: Duration = Duration::from_secs(60);
/// Simulated seconds per real second: a boot takes a second, a window opens every ten.
const SPEED: u32 = 60;
const START: &str = "2026-11-23T05:00:00Z";
/// The longest run of the service; most are killed in the middle of some work.
const LIFE_AT_MOST_MILLISECONDS: u64 = 5_000;
/// Within this time a host is woken in every home.
const LAST_LIFE: Duration = Duration::from_secs(10);
/// The time limit for the end after SIGTERM.
const LEAVES_WITHIN: Duration = Duration::from_secs(10);

/// The homes that share the kills: a world and its policy.
const HOMES: [(&str, &str); 3] =
    [(STOCK_WORLD, STOCK_POLICY), (SINGLE_WORLD, SINGLE_POLICY), (WORLD, POLICY)];

/// What all worlds have.
const COMMON: &str = "
cluster: homelab
start: 2026-11-23T05:00:00Z
tokens: [{ id: 'root@pam!full', secret: '11111111-2222-3333-4444-555555555555' }]
";

const WORLD: &str = "
hosts:
  - { name: host1, votes: 3, always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02', boot_seconds: 40 }
  - { name: host3, votes: 1, mac: 'a8:a1:59:00:00:03', boot_seconds: 60, state: off }
storages: [{ name: shared, shared: true, kind: nfs }]
guests:
  - { vmid: 100, kind: vm, name: router, host: host1 }
  - { vmid: 201, kind: vm, name: desktop, host: host1, tags: [desktop], disks: [{ storage: shared }] }
  - { vmid: 202, kind: ct, name: web, host: host1, tags: [web], disks: [{ storage: shared }] }
";

const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true }, min_on: 1m, min_off: 1m }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03', wake: { proven: true }, min_on: 1m, min_off: 1m }
guests:
  - { match: { vmid: [100] }, pinned: true }
  - { match: { tag: desktop }, prefer: [host3, host2, host1] }
  - { match: { tag: web }, prefer: [host2, host1], restart: true }
policies:
  - { name: often, hosts: [host2], run: [{ from: '*/12 * * * *', for: 5m }] }
  - { name: less-often, hosts: [host3], run: [{ from: '3-59/20 * * * *', for: 8m }] }
";

const STOCK_WORLD: &str = "
hosts:
  - { name: host1, votes: 1, always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02', boot_seconds: 40 }
  - { name: host3, votes: 1, mac: 'a8:a1:59:00:00:03', boot_seconds: 60, state: off }
storages: [{ name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 201, kind: vm, name: desktop, host: host2, disks: [{ storage: local-lvm, gib: 1 }] }
  - { vmid: 202, kind: ct, name: web, host: host2, disks: [{ storage: local-lvm, gib: 1 }] }
";

const STOCK_POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true }, lease: 1m, min_on: 1m, min_off: 1m }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03', wake: { proven: true }, min_on: 1m, min_off: 1m }
guests:
  - { match: { any: true }, prefer: [host3, host2], local_disks: move, restart: true }
policies:
  - { name: often, hosts: [host3], run: [{ from: '3-59/15 * * * *', for: 5m }] }
";

const SINGLE_WORLD: &str = "
standalone: true
hosts: [{ name: host1, mac: 'a8:a1:59:00:00:01', boot_seconds: 40, state: off }]
storages: [{ name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 201, kind: vm, name: desktop, host: host1, state: stopped, disks: [{ storage: local-lvm }] }
  - { vmid: 202, kind: ct, name: web, host: host1, state: stopped, disks: [{ storage: local-lvm }] }
";

const SINGLE_POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: medium, mac: 'a8:a1:59:00:00:01', wake: { proven: true }, lease: 1m, min_on: 1m, min_off: 1m }
guests:
  - { match: { any: true }, otherwise: shutdown, run: [{ from: '*/6 * * * *', for: 3m }] }
policies:
  - { name: morning, hosts: [host1], run: [{ from: '2 5 * * *', for: 20m }] }
";

/// The totals of all kills.
#[derive(Debug, Default)]
pub struct Figures {
    pub kills: u32,
    pub promises_broken: Vec<String>,
    pub journal_errors: Vec<String>,
    pub asked_twice: Vec<String>,
    pub wakes: u64,
    pub power_offs: u64,
}

impl Figures {
    pub fn line(&self) -> String {
        let Figures { kills, promises_broken, journal_errors, asked_twice, wakes, power_offs } =
            self;
        serde_json::json!({
            "kills": kills,
            "promises_broken": promises_broken.len(),
            "journal_errors": journal_errors.len(),
            "asked_twice": asked_twice.len(),
            "wakes": wakes,
            "power_offs": power_offs,
        })
        .to_string()
    }
}

/// Reads the output until `most` has passed, the process ends, or a line contains `text`.
fn lives(service: &mut Running, most: Duration, text: &str) -> bool {
    let end = now() + most;
    while let Ok(line) = service.lines.recv_timeout(end.saturating_duration_since(now())) {
        let found = line.contains(text);
        service.seen.push(line);
        if found {
            return true;
        }
    }
    false
}

/// SIGKILL: no handler runs, nothing is flushed.
fn killed(mut service: Running) {
    service.child.kill().expect("it can be killed");
    service.child.wait().expect("it has ended");
}

/// SIGTERM, as systemd sends it; returns the output, and how long the process took.
fn stopped(service: Running) -> (String, Duration) {
    let began = now();
    service.signal("TERM");
    let (code, said) = service.ends();
    assert_eq!(code, 0, "{said}");
    (said, began.elapsed())
}

#[expect(clippy::disallowed_methods, reason = "real processes live in real time")]
fn now() -> Instant {
    Instant::now()
}

fn spot(folder: &Path) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_spot"));
    command
        .current_dir(folder)
        .env_remove("JOURNAL_STREAM")
        .env("NO_COLOR", "1")
        .env("TZ", "UTC")
        .env("SPOT_TOKEN", "11111111-2222-3333-4444-555555555555");
    command
}

/// A simulated cluster and the folder of its service.
struct Lab {
    folder: tempfile::TempDir,
    cluster: Simulator,
    began: Instant,
}

impl Lab {
    fn new(world: &str, policy: &str) -> Lab {
        let folder = tempfile::tempdir().expect("a folder");
        let write = |name: &str, text: &str| {
            std::fs::write(folder.path().join(name), text).expect("written");
        };
        write("world.yaml", &format!("{COMMON}{world}"));
        std::fs::create_dir(folder.path().join("policies")).expect("made");
        write("policies/home.yaml", policy);

        let cluster = Simulator::start(&mut spot(folder.path()), &["--speed", &SPEED.to_string()]);
        let began = now();
        let config = cluster.config();
        write("spot.yaml", &(config + "\n"));
        Lab { folder, cluster, began }
    }

    fn instant(&self) -> Timestamp {
        let start: Timestamp = START.parse().expect("an instant");
        start + self.began.elapsed() * SPEED
    }

    /// Starts the service with the cluster's current time.
    fn service(&self) -> Running {
        let clock = format!("{}@{SPEED}", self.instant());
        let arguments = ["--config", "spot.yaml", "run", "--clock", &clock];
        Running::start(spot(self.folder.path()).args(arguments))
    }

    fn journal(&self) -> PathBuf {
        self.folder.path().join("state/journal.db")
    }

    /// A fault in the journal file, if any.
    fn journal_error(&self) -> Option<String> {
        let look = || -> rusqlite::Result<String> {
            let flags = OpenFlags::SQLITE_OPEN_READ_ONLY;
            let journal = Connection::open_with_flags(self.journal(), flags)?;
            journal.query_row("PRAGMA integrity_check(1)", [], |row| row.get(0))
        };

        // Killed before the journal was created.
        if !self.journal().exists() {
            return None;
        }

        match look() {
            Ok(verdict) if verdict == "ok" => Journal::read_only(&self.journal())
                .and_then(|journal| journal.replay())
                .err()
                .map(|fault| fault.sentence()),
            Ok(verdict) => Some(verdict),
            Err(fault) => Some(fault.to_string()),
        }
    }
}

/// Kills the service this many times, in the homes by turns.
pub fn kill(kills: u32, seed: u64) -> Figures {
    let mut random = Rng::with_seed(seed);
    let mut figures = Figures::default();
    for (first, (world, policy)) in (0..kills).zip(HOMES) {
        let kills = (first..kills).step_by(HOMES.len()).count();
        kill_in(Lab::new(world, policy), kills, &mut random, &mut figures);
    }
    figures
}

/// Kills the service this many times, then lets it finish the day.
fn kill_in(lab: Lab, kills: usize, random: &mut Rng, figures: &mut Figures) {
    for _ in 0..kills {
        let mut service = lab.service();
        let life = Duration::from_millis(random.u64(1..LIFE_AT_MOST_MILLISECONDS));
        // Three in four runs are timed from their first turn; the others may be killed during the
        // start.
        if random.u8(..4) != 0 {
            let started = concat!(env!("CARGO_PKG_VERSION"), " started");
            assert!(lives(&mut service, LIMIT, started), "{}", service.seen.join("\n"));
        }
        lives(&mut service, life, "\0");

        killed(service);
        figures.kills += 1;
        figures.journal_errors.extend(lab.journal_error());
    }

    let last_life = lab.instant();
    let mut service = lab.service();
    lives(&mut service, LAST_LIFE, "\0");
    let (said, took) = stopped(service);
    assert!(took < LEAVES_WITHIN, "it left after {took:?}: {said}");

    figures.journal_errors.extend(lab.journal_error());
    let ledger = Journal::read_only(&lab.journal())
        .and_then(|journal| journal.replay())
        .expect("the journal can be read");

    let (told, _) = stopped(lab.cluster.process);
    let seen: serde_json::Value = serde_json::from_str(told.lines().last().expect("a last line"))
        .expect("what the world saw");
    let list = |key: &str| {
        seen[key]
            .as_array()
            .expect("a list")
            .iter()
            .map(|sentence| sentence.as_str().expect("a sentence").to_owned())
            .collect::<Vec<String>>()
    };
    figures.promises_broken.extend(list("promises_broken"));
    figures.asked_twice.extend(list("asked_twice"));
    let count = |key: &str| seen[key].as_u64().expect("a count");
    figures.wakes += count("wakes");
    figures.power_offs += count("power_offs");
    assert!(count("wakes") > 0, "it was never in the middle of anything");

    let unanswered: Vec<String> = ledger
        .in_flight()
        // Requests of earlier runs are looked up first, which may take longer than this run lasted.
        .filter(|(_, _, asked)| asked.result.is_none() && asked.requested_at >= last_life)
        .map(|(_, _, asked)| asked.request.to_string())
        .collect();
    assert!(unanswered.is_empty(), "left without an answer in the journal: {unanswered:?}");
}
