//! Random homes, requests and faults: the same seed gives the same storm.
//!
//! A storm is a list of rows, so that it can be repeated with fewer of them. Each row can be
//! written as a line of a script, ready for a story.

mod features;
mod fragile;
mod in_use;
mod needs;

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use fastrand::Rng;
use jiff::Timestamp;
use serde_json::{Value, json};
use spot_model::{Here, HostName, Mode, Period, Vmid};
use spot_policy::Policy;
use spot_policy::text::{self, PolicyFile};
use spot_service::Command;
use spot_sim::script::{Load, Share, Subject, Wrong};
use spot_sim::{Event as Fault, FaultScope, Scripted, World, draw_faults, draw_machine_faults};

pub use self::features::{Feature, Features};
use self::fragile::Weakness;
use crate::home::{self, Event, Halt, Home, Played, Refused};
use crate::story;

/// All faults and requests come within this time …
const STORM: Duration = Duration::from_secs(3 * 3600);
/// … and after this further time the home must have settled: the last window closes within the
/// hour, and failed actions are retried after growing pauses.
const CALM: Duration = Duration::from_secs(7 * 1800);
/// By then all faults have ended or been repaired, and the last window has closed.
const OVER: Duration = Duration::from_secs(STORM.as_secs() + 2_700);
/// The built-in homes, which are all drawn equally often.
const SHAPES: [&str; 5] = ["reference", "pair", "equals", "stock", SINGLE];
/// The host in no cluster.
const SINGLE: &str = "single";
/// The guest that migrates in every cluster.
const MOVES: Vmid = Vmid(101);
const FAULTS_AT_MOST: usize = 14;
const MACHINE_FAULTS: usize = 5;
const WISHES_AT_MOST: usize = 6;
const RESTARTS: usize = 4;
const BATCH: Vmid = Vmid(300);
const HIBERNATED: Vmid = Vmid(301);

/// Nights in which the clocks change in Berlin, from half past midnight: the windows are in the
/// hours that are skipped or repeated.
const NIGHTS: [&str; 2] = ["2026-03-28T23:30:00Z", "2026-10-24T22:30:00Z"];

/// One row of a storm.
#[derive(Clone)]
pub enum Row {
    Fault(Scripted),
    Happens(Duration, Event),
}

/// A random storm.
pub struct Drawn {
    seed: u64,
    shape: &'static str,
    pub features: Features,
    world: Value,
    policies: BTreeMap<String, Result<Policy, String>>,
    pub rows: Vec<Row>,
}

/// The built-in home of a seed.
pub fn shape(seed: u64) -> &'static str {
    draw_shape(&mut Rng::with_seed(seed))
}

fn draw_shape(random: &mut Rng) -> &'static str {
    SHAPES[random.usize(..SHAPES.len())]
}

/// The host that comes and goes most often.
fn sleeper(shape: &str) -> &'static str {
    if shape == SINGLE { "host1" } else { "host2" }
}

/// Whether a fault can only happen to a cluster.
fn needs_cluster(fault: &Fault) -> bool {
    matches!(
        fault,
        Fault::Partition(_)
            | Fault::Heal(_)
            | Fault::Qdevice(_)
            | Fault::QdeviceDaemon { .. }
            | Fault::ExpectedVotes(_)
            | Fault::EditVotes { .. }
            | Fault::RaiseConfig(_)
            | Fault::Maintenance { .. }
            | Fault::Migrate { .. }
            | Fault::MoveGuest { .. }
            | Fault::Relocate { .. }
            | Fault::Replicate { .. }
    )
}

/// The storm of a seed, except for when it ends.
pub fn drawn(seed: u64) -> Drawn {
    let mut random = Rng::with_seed(seed);
    let shape = draw_shape(&mut random);
    let storage = if matches!(shape, "stock" | SINGLE) { "local-lvm" } else { "nas" };
    let disks = json!([{ "storage": storage }]);
    let night = (random.u8(..8) == 0).then(|| NIGHTS[random.usize(..NIGHTS.len())]);

    let mut guests = vec![desktop(&mut random)];
    let features = Features::of(seed);
    if features.has(Feature::Batch) {
        guests.extend(batch_guests(&disks, sleeper(shape)));
    }
    if features.has(Feature::Staged) {
        guests.push(json!({ "vmid": 302, "kind": "ct", "name": "games", "host": "host1",
            "state": "stopped", "memory_mib": 512, "tags": ["kids"], "disks": disks }));
    }
    if features.has(Feature::InUse) {
        guests.push(in_use::guest(&disks, sleeper(shape)));
    }

    let mut world = json!({ "shape": shape, "seed": seed, "guests": guests });
    if let Some(night) = night {
        world["start"] = night.into();
    }
    let mut world = story::shaped(world);
    if features.has(Feature::Machines) {
        add_machines(&mut world, sleeper(shape));
    }
    if features.has(Feature::Needs) {
        needs::add_guests(&mut world, sleeper(shape), &disks);
    }
    let weakness = (features.has(Feature::Fragile) && shape != SINGLE).then(|| Weakness::of(seed));
    if let Some(weakness) = weakness {
        weakness.add_guest(&mut world, &disks);
    }

    let policies = policies(&mut random, shape, night.is_some(), &features);
    let mut drawn =
        Drawn { seed, shape, features: features.clone(), world, policies, rows: Vec::new() };
    let whole = drawn.world(&[]);
    let hosts: Vec<HostName> = whole.hosts().map(|host| host.name.clone()).collect();

    let faults = random.usize(1..=FAULTS_AT_MOST);
    let scope = FaultScope::over(&whole, STORM, faults);
    let possible = |line: &Scripted| shape != SINGLE || !needs_cluster(&line.event);
    let faults = draw_faults(seed, &scope).into_iter().filter(possible).map(Row::Fault);

    let mut happens = wishes(&mut random, &hosts);
    if features.has(Feature::Visits) {
        happens.extend(visits(seed, &hosts));
    }
    if features.has(Feature::Signals) || features.has(Feature::Staged) {
        happens.extend(signals(seed));
    }
    if features.has(Feature::InUse) {
        happens.extend(guest_signal(seed ^ 0x57_2ea3, "streams", "0", "2"));
    }
    if features.has(Feature::Needs) {
        happens.extend(guest_signal(seed ^ 0x53b, "smb", "open", "closed"));
    }
    if features.has(Feature::Restarts) {
        happens.extend(restarts(seed));
    }
    if features.has(Feature::Staged) {
        happens.extend(prices_and_bookings(seed, &hosts, whole.start()));
    }
    let beside: Vec<HostName> = whole.machines().map(|machine| machine.name.clone()).collect();
    if features.has(Feature::Machines) {
        happens.extend(
            wishes(&mut Rng::with_seed(seed ^ 0xba5e), &beside)
                .into_iter()
                .filter(|(_, event)| matches!(event, Event::Asked { .. })),
        );
    }

    let faults = faults.chain(
        draw_machine_faults(seed, &whole, STORM, MACHINE_FAULTS).into_iter().map(Row::Fault),
    );
    let happens = happens.into_iter().map(|(at, what)| Row::Happens(at, what));
    drawn.rows = faults.chain(happens).collect();
    if features.has(Feature::OnDemand) {
        drawn.rows.extend(used(seed, &hosts));
    }
    if features.has(Feature::Batch) {
        drawn.rows.extend(batch_rows(seed, &hosts));
    }
    if features.has(Feature::InUse) {
        drawn.rows.extend(in_use::loads(seed, STORM).into_iter().map(Row::Fault));
    }
    if let Some(weakness) = weakness {
        drawn.rows.extend(weakness.faults(seed, STORM).into_iter().map(Row::Fault));
    }

    drawn
}

impl Drawn {
    /// Whether `spot` is in dry-run mode: no request is confirmed, so none may reach the cluster.
    pub fn is_dry_run(&self) -> bool {
        self.features.has(Feature::DryRun)
    }

    /// Plays the storm with these rows.
    pub fn play(&self, rows: &[Row], halt: Option<Halt>) -> Played {
        if self.features.has(Feature::LongCalm) {
            return home::play(self.home(rows), halt);
        }
        home::play_until_calm(self.home(rows), halt, OVER)
    }

    /// The home with these rows of its storm.
    fn home(&self, rows: &[Row]) -> Home {
        let mut events: Vec<(Duration, Event)> = rows
            .iter()
            .filter_map(|row| match row {
                Row::Fault(_) => None,
                Row::Happens(at, event) => Some((*at, event.clone())),
            })
            .collect();
        events.sort_by_key(|(at, _)| *at);

        Home {
            name: format!("seed {} over {}", self.seed, self.shape),
            world: self.world(rows),
            policies: self.policies.clone(),
            mode: if self.is_dry_run() { Mode::DryRun } else { Mode::Act },
            here: Here::Outside,
            on_disk: self.features.has(Feature::JournalOnDisk),
            lasts: STORM + CALM,
            events,
            faults: None,
        }
    }

    fn world(&self, rows: &[Row]) -> World {
        let text = serde_yaml::to_string(&self.world).expect("a world is plain");
        let mut world = World::read(&text).expect("the shapes are sound");

        let faults = rows.iter().filter_map(|row| match row {
            Row::Fault(line) => Some(line.clone()),
            Row::Happens(..) => None,
        });
        world.add_script(faults.collect());
        world
    }
}

/// Wake-up packets, and load that begins and ends. (They have their own random numbers, so that the
/// rest of the storm does not depend on them.)
fn used(seed: u64, hosts: &[HostName]) -> Vec<Row> {
    let mut random = Rng::with_seed(!seed);
    let mut rows = Vec::new();
    for _ in 0..random.usize(1..=4) {
        let after = Duration::from_secs(random.u64(..STORM.as_secs()));
        let later = after + Duration::from_secs(random.u64(60..3600));
        let host = hosts[random.usize(..hosts.len())].clone();
        let load = |share| Load { guest: Some(MOVES), cpu: Some(share), ..Load::default() };
        let full = |share| Load { host: Some("host1".into()), cpu: Some(share), ..Load::default() };
        let mut row = |at, event| rows.push(Row::Fault(Scripted::after(at, event)));

        match random.u8(..4) {
            0 => row(after, Fault::Knock(Subject::Guest(MOVES))),
            1 => row(after, Fault::Knock(Subject::Host(host))),
            2 => {
                row(after, Fault::Load(full(Share(0.95))));
                row(later, Fault::Load(full(Share(0.01))));
            }
            _ => {
                row(after, Fault::Load(load(Share(0.8))));
                row(later, Fault::Load(load(Share(0.01))));
            }
        }
    }
    rows
}

/// A backup server with one job in the storm, and the NAS of `host`, which gets a BMC and a plug.
fn add_machines(world: &mut Value, host: &str) {
    world["machines"] = json!([
        { "name": "backup", "kind": "pbs", "state": "off", "mac": "a8:a1:59:00:00:07", "bmc": true },
        { "name": "filer", "state": "off", "mac": "a8:a1:59:00:00:08", "plug": true },
    ]);
    world["backups"] = json!([{ "id": "morning", "schedule": "07:40", "storage": "pbs", "vmid": "100", "lasts": "15m" }]);
    world["storages"].as_array_mut().expect("every shape has storages").extend([
        json!({ "name": "pbs", "kind": "pbs", "content": "backup", "shared": true, "served_by": "backup" }),
        json!({ "name": "tank", "kind": "nfs", "shared": true, "served_by": "filer", "hosts": [host] }),
    ]);

    let hosts = world["hosts"].as_array_mut().expect("every shape has hosts");
    let host =
        hosts.iter_mut().find(|entry| entry["name"] == host).expect("the shape has this host");
    host["bmc"] = true.into();
    host["plug"] = true.into();
}

/// The policy of such a home.
fn with_machines(written: &str, host: &str) -> String {
    let mut policy: Value = serde_yaml::from_str(written).expect("the policies are YAML");

    let wake = |by: &[&str]| json!({ "by": by, "proven": true });
    let hosts = &mut policy["hosts"];
    let bmc = format!("bmc-{host}");
    let plug = format!("plug-{host}");
    hosts[host]["wake"] = wake(&["packet", &bmc, &plug]);
    hosts[host]["watts"] = json!({ "from": plug });
    hosts["backup"] = json!({ "tier": "medium", "mac": "a8:a1:59:00:00:07", "wake": wake(&["packet", "bmc-backup"]) });
    hosts["filer"] = json!({
        "tier": "medium", "mac": "a8:a1:59:00:00:08", "wake": wake(&["plug-filer", "packet"]),
        "serves": [{ "storage": "tank", "busy_when": "guests" }],
    });

    let rule =
        json!({ "name": "backups", "hosts": ["backup"], "for_backups": { "storage": "pbs" } });
    policy["policies"].as_array_mut().expect("every shape has policies").push(rule);
    policy.to_string()
}

/// The guests of a home with batch work.
fn batch_guests(disks: &Value, host: &str) -> [Value; 2] {
    [
        json!({ "vmid": BATCH, "kind": "vm", "name": "batch", "host": "host1", "state": "stopped",
                "memory_mib": 8192, "tags": ["batch"], "disks": disks }),
        json!({ "vmid": HIBERNATED, "kind": "vm", "name": "studio", "host": host,
                "onboot": true, "tags": ["studio"], "disks": disks }),
    ]
}

/// Hibernations that fail, lost lists of tasks, and memory that fills up. (With their own random
/// numbers, like [`used`].)
fn batch_rows(seed: u64, hosts: &[HostName]) -> Vec<Row> {
    let mut random = Rng::with_seed(seed ^ 0xba7c4);
    let mut rows = Vec::new();
    for _ in 0..random.usize(1..=4) {
        let after = Duration::from_secs(random.u64(..STORM.as_secs()));
        let later = after + Duration::from_secs(random.u64(600..3600));
        let host = hosts[random.usize(..hosts.len())].clone();
        let mut row = |at, event| rows.push(Row::Fault(Scripted::after(at, event)));
        let memory = |share| {
            Fault::Load(Load {
                host: Some("host1".into()),
                memory: Some(Share(share)),
                ..Load::default()
            })
        };

        match random.u8(..4) {
            0 | 1 => row(after, Fault::HibernationFails(HIBERNATED)),
            2 => row(after, Fault::ForgetTasks(host)),
            _ => {
                row(after, memory(0.9));
                row(later, memory(0.1));
            }
        }
    }
    rows
}

/// The guest that migrates has a different configuration in every home.
fn desktop(random: &mut Rng) -> Value {
    match random.u8(..10) {
        0 | 1 => json!({ "vmid": 101, "ha": "started" }),
        2 => json!({ "vmid": 101, "deaf": true }),
        3 => json!({ "vmid": 101, "shutdown_seconds": 100 }),
        4 => json!({ "vmid": 101, "onboot": true }),
        _ => json!({ "vmid": 101 }),
    }
}

/// The shape's policy, one that is pushed later, and one that is refused.
fn policies(
    random: &mut Rng,
    shape: &str,
    by_night: bool,
    features: &Features,
) -> BTreeMap<String, Result<Policy, String>> {
    let file = format!("{}/policies/{shape}.yaml", env!("CARGO_MANIFEST_DIR"));
    let mut written = std::fs::read_to_string(Path::new(&file)).expect("the shape has a policy");
    let host = sleeper(shape);
    let alone = shape == SINGLE;

    if by_night {
        written = written.replace("0 8-10", "0 1-3").replace("30 8", "30 1");
        // No window may open in the morning, when the home must have settled.
        written = written.replace("35 0,7", "35 0").replace("5 1,8", "5 1");
    }
    if features.has(Feature::OnDemand) {
        let idle = "knock: true, idle: { below: 5%, for: 10m }, min_on: 5m";
        written =
            written.replace("min_on: 5m", idle).replace(", prefer:", ", knock: true, prefer:");
        if !alone {
            written = with_overflow(&written, "cpu");
        }
        // In some homes the web server is batch work.
        written = written.replace("restart: true", "preemptible: true");
    }
    if features.has(Feature::Signals) {
        let rule = format!(
            "policies:\n  - {{ name: builds, hosts: [{host}], when: \"builds > 0\", \
             rest_when: \"mains = battery\" }}\n"
        );
        written = written.replace("policies:\n", &rule);
    }
    if features.has(Feature::Staged) {
        let (first, last) = if by_night { (1, 3) } else { (8, 10) };
        let rules = format!(
            "policies:\n  \
             - {{ name: shed, rest_when: {{ is: mains = battery, for: 2m, \
                 guests: {{ tag: desktop }} }} }}\n  \
             - {{ name: all, hosts: [{host}], \
                 rest_when: {{ is: mains = battery, for: 10m, over_leases: true }} }}\n  \
             - {{ name: cheap, hosts: [{host}], cheapest: price, \
                 run: [{{ from: 0 {first} * * *, to: 0 {last} * * *, for: 30m }}] }}\n"
        );
        let games = format!(
            "guests:\n  - {{ match: {{ tag: kids }}, \
             run: [{{ from: 15 {first}-{last} * * *, for: 20m }}] }}\n"
        );
        written = written.replace("guests:\n", &games).replace("policies:\n", &rules);
    }
    if features.has(Feature::Batch) {
        let hosts = if alone { "host1" } else { "host2, host1" };
        let rules = format!(
            "guests:\n  - {{ match: {{ tag: batch }}, prefer: [{hosts}], preemptible: true }}\n  \
             - {{ match: {{ tag: studio }}, prefer: [{host}], \
             otherwise: {{ hibernate: {{ else: shutdown }} }} }}\n"
        );
        written = written.replace("guests:\n", &rules);
        if !alone {
            written = with_overflow(&written, "memory");
        }
    }

    let otherwise = match random.u8(..8) {
        0 => Some("shutdown"),
        1 => Some("{ hibernate: { else: shutdown } }"),
        2 => Some("{ hibernate: { else: keep-awake } }"),
        3 => Some("keep-awake"),
        _ => None,
    };
    if let Some(otherwise) = otherwise {
        let own = format!("], otherwise: {otherwise} }}");
        written = written.replace("], otherwise: shutdown }", &own).replace(", host1] }", &own);
    }

    if features.has(Feature::InUse) {
        written = written.replace("guests:\n", &in_use::rule(host, &mut random.clone()));
    }
    if features.has(Feature::Needs) {
        written = needs::with_rules(
            &written,
            host,
            if by_night { "1-3" } else { "8-10" },
            &mut random.clone().fork(),
        );
    }
    if features.has(Feature::Fragile) && !alone {
        written = written.replace("guests:\n", fragile::RULE);
    }

    written += match random.u8(..16) {
        0 => "quorum: { spare: 1, qnetd: outside }\n",
        1 => "quorum: { evidence: configured, qnetd: outside }\n",
        2 => "quorum: { rescue: tell, qnetd: outside }\n",
        3 => "",
        _ => "quorum: { qnetd: outside }\n",
    };

    let later = written.replace("for: 25m", "for: 40m").replace("min_on: 5m", "min_on: 10m");
    let sound = |text: &str| {
        let text = if features.has(Feature::Machines) {
            with_machines(text, host)
        } else {
            text.to_owned()
        };
        let file = PolicyFile { name: "policy.yaml".into(), text };
        Ok(text::read(&[file]).policy.expect("the policies are sound"))
    };
    BTreeMap::from([
        ("policy.yaml".to_owned(), sound(&written)),
        ("later.yaml".to_owned(), sound(&later)),
        ("slip.yaml".to_owned(), Err("slip.yaml:3:1: a slip of the pen".to_owned())),
    ])
}

/// The policy with a rule by which host2 helps when host1 lacks `resource`.
fn with_overflow(written: &str, resource: &str) -> String {
    let full = format!("when_full: {{ hosts: [host1], {resource}: 80% }}");
    let rule = format!("policies:\n  - {{ name: lacks-{resource}, hosts: [host2], {full} }}\n");
    written.replace("policies:\n", &rule)
}

/// Requests to `spot`, pushed policies, and faults of the service itself.
fn wishes(random: &mut Rng, hosts: &[HostName]) -> Vec<(Duration, Event)> {
    let mut wishes = Vec::new();
    for _ in 0..random.usize(..=WISHES_AT_MOST) {
        let at = Duration::from_secs(random.u64(..STORM.as_secs()));
        let host = hosts[random.usize(..hosts.len())].clone();
        let later = at + Duration::from_secs(random.u64(60..3600));
        let for_seconds = Some(random.u64(60..7200));
        let mut wish = |at: Duration, ask: Command| {
            wishes.push((at, Event::Asked { ask, by: "anna".into(), confirmed: false }));
        };
        let up = |hosts| Command::Up {
            from: None,
            hosts,
            guest: None,
            until: None,
            for_seconds,
            because: None,
            alone: false,
        };

        match random.u8(..10) {
            0 => wish(at, up(vec![host])),
            1 => {
                wish(at, up(vec![host.clone()]));
                wish(later, Command::Release { host });
            }
            2 => wish(
                at,
                Command::Down { hosts: vec![host], until: None, for_seconds, leave_others: true },
            ),
            3 => {
                wish(at, Command::Freeze { host: host.clone() });
                wish(later, Command::Unfreeze { host });
            }
            4 => {
                wish(at, Command::Drain { host: host.clone(), leave_others: true });
                wish(later, Command::Release { host });
            }
            5 => wish(at, Command::TestWake { host }),
            6 => {
                let first = if random.bool() { "slip.yaml" } else { "later.yaml" };
                wishes.push((at, Event::Policy { file: first.into() }));
                wishes.push((later, Event::Policy { file: "policy.yaml".into() }));
            }
            7 => {
                let refuses = [Refused::Everything, Refused::Intents, Refused::Answers];
                let refuses = Some(refuses[random.usize(..refuses.len())]);
                let freed = at + Duration::from_secs(random.u64(10..900));
                wishes.push((at, Event::Disk { refuses }));
                wishes.push((freed, Event::Disk { refuses: None }));
            }
            _ => {
                let lasting = Duration::from_secs(random.u64(5..600));
                wishes.push((at, Event::Down { lasting }));
            }
        }
    }
    wishes
}

/// Short restarts of the service, as after an upgrade. They are spread over the whole time until
/// the last window has closed, so that most of them come while nothing is in progress.
fn restarts(seed: u64) -> Vec<(Duration, Event)> {
    let mut random = Rng::with_seed(seed ^ 0x2e57a27);
    (0..RESTARTS)
        .map(|_| {
            let at = Duration::from_secs(random.u64(..OVER.as_secs()));
            (at, Event::Down { lasting: Duration::from_secs(random.u64(1..10)) })
        })
        .collect()
}

/// Visitors that use a guest or host for a while. They have their own random numbers, so that the
/// rest does not depend on them.
fn visits(seed: u64, hosts: &[HostName]) -> Vec<(Duration, Event)> {
    let mut random = Rng::with_seed(seed ^ 0xd00d);
    let host = &hosts[random.usize(..hosts.len())];
    let door = if random.bool() { home::GUEST_DOOR.to_owned() } else { host.to_string() };
    let began = random.u64(..STORM.as_secs() / 2);
    let length = random.u64(..STORM.as_secs() / 2);

    (began..=began + length)
        .step_by(240)
        .map(|at| (Duration::from_secs(at), Event::Visit { door: door.clone() }))
        .collect()
}

/// Builds start and end, some within minutes, and the mains fail for a while; neither signal can
/// always be read. Drawn with their own random numbers, so that the rest does not depend on them.
fn signals(seed: u64) -> Vec<(Duration, Event)> {
    let mut random = Rng::with_seed(seed ^ 0x516_4a1);
    let builds = [Some("3"), Some("0"), None];
    let mut at = random.u64(..1_800);
    let mut drawn = Vec::new();
    while at < STORM.as_secs() {
        let value = builds[random.usize(..builds.len())];
        drawn.push((at, Event::Signal { name: "builds", value }));
        at += if random.bool() { 60 } else { random.u64(60..2_400) };
    }

    let fails = random.u64(..STORM.as_secs() / 2);
    let back = fails + random.u64(30..3_600);
    drawn.push((fails, Event::Signal { name: "mains", value: Some("battery") }));
    drawn.push((back, Event::Signal { name: "mains", value: Some("online") }));
    drawn.push((STORM.as_secs(), Event::Signal { name: "builds", value: Some("0") }));

    drawn.into_iter().map(|(at, event)| (Duration::from_secs(at), event)).collect()
}

/// The signal of a guest has its `other` value for a while, or cannot be read.
fn guest_signal(
    seed: u64,
    name: &'static str,
    usual: &'static str,
    other: &'static str,
) -> Vec<(Duration, Event)> {
    let mut random = Rng::with_seed(seed);
    let mut drawn = Vec::new();
    for _ in 0..random.usize(1..=3) {
        let begins = Duration::from_secs(random.u64(..STORM.as_secs() - 3_600));
        let ends = begins + Duration::from_secs(random.u64(60..3_600));
        let value = (random.u8(..4) > 0).then_some(other);
        drawn.push((begins, Event::Signal { name, value }));
        drawn.push((ends, Event::Signal { name, value: Some(usual) }));
    }
    drawn
}

/// Lists with a price for each quarter of an hour, and leases that begin later.
fn prices_and_bookings(seed: u64, hosts: &[HostName], start: Timestamp) -> Vec<(Duration, Event)> {
    const QUARTER: Duration = Duration::from_mins(15);
    let mut random = Rng::with_seed(seed ^ 0xc4ea9);
    let mut drawn = Vec::new();
    for _ in 0..random.usize(1..=3) {
        let mut at = || Duration::from_secs(random.u64(..STORM.as_secs() / 2));
        let listed = at();
        let booked = at();
        let later = at();

        let period = |quarter: u32| {
            let from = start + QUARTER * quarter;
            Period { from, until: from + QUARTER, value: random.f64() }
        };
        drawn.push((listed, Event::Prices((0..48).map(period).collect())));

        let ask = Command::Up {
            hosts: vec![hosts[random.usize(..hosts.len())].clone()],
            guest: None,
            from: Some(start + booked + later),
            until: None,
            for_seconds: Some(random.u64(60..3600)),
            because: None,
            alone: false,
        };
        drawn.push((booked, Event::Asked { ask, by: "ben".into(), confirmed: false }));
    }
    drawn
}

impl Row {
    /// The kind of row: the event's name, and for faulty answers the way they fail.
    pub fn kind(&self) -> String {
        let first = |value: &Value| match value {
            Value::Object(fields) => fields.keys().next().cloned().unwrap_or_default(),
            Value::String(word) => word.clone(),
            other => other.to_string(),
        };

        match self {
            Row::Fault(line) => match &line.event {
                Fault::Answers(fault) => match &fault.how {
                    Wrong::Status(status) => format!("answers {status}"),
                    how => format!("answers {}", first(&json!(how))),
                },
                event => first(&json!(event)),
            },
            Row::Happens(_, Event::Asked { ask, .. }) => {
                format!("asks {}", first(&json!(ask)["want"]))
            }
            Row::Happens(_, Event::Visit { .. }) => "door".into(),
            Row::Happens(_, Event::Signal { name, .. }) => format!("signal {name}"),
            Row::Happens(_, Event::Prices(_)) => "prices".into(),
            Row::Happens(_, Event::Down { .. }) => "service_down".into(),
            Row::Happens(_, Event::Policy { .. }) => "policy".into(),
            Row::Happens(_, Event::Disk { .. }) => "disk_refuses".into(),
            Row::Happens(_, Event::SecondSpot { .. }) => "second_spot".into(),
        }
    }
}

/// As a line of a script (not for a full disk, which no story supports yet).
impl std::fmt::Display for Row {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (after, what) = match self {
            Row::Fault(line) => return write!(f, "- {line}"),
            Row::Happens(after, event) => (after, event),
        };
        let after = format!("{}s", after.as_secs());

        let line = match what {
            Event::Asked { ask, by, .. } => json!({ "after": after, "ask": ask, "by": by }),
            Event::Visit { door } => json!({ "after": after, "door": door }),
            Event::Signal { name, value } => {
                json!({ "after": after, "signal": { *name: value } })
            }
            Event::Prices(list) => {
                let prices = list.iter().map(|price| (price.from.to_string(), json!(price.value)));
                json!({ "after": after, "signal": { "price": prices.collect::<Value>() } })
            }
            Event::Down { lasting } => {
                json!({ "after": after, "service_down": format!("{}s", lasting.as_secs()) })
            }
            Event::Policy { file } => json!({ "after": after, "policy": file }),
            Event::Disk { refuses } => {
                json!({ "after": after, "disk_refuses": format!("{refuses:?}") })
            }
            Event::SecondSpot { policy } => json!({ "after": after, "second_spot": policy }),
        };
        write!(f, "- {line}")
    }
}
