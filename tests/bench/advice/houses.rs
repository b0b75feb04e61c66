//! Homes like those that the helper scripts build: a dozen containers, a media server that streams
//! in bursts, a NAS in a VM, a camera recorder that is always busy, and nightly backups.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::rc::Rc;
use std::time::Duration;

use fastrand::Rng;
use jiff::Timestamp;
use serde_json::{Value, json};
use spot_advise::answers::{Answers, HostHours, Mover};
use spot_advise::trial::{Trial, WARM_UP};
use spot_advise::{Home, WholeAdvice};
use spot_backend::Call;
use spot_model::{Here, HostName, Vmid};
use spot_policy::Policy;
use spot_sim::guests::GuestRunState;
use spot_sim::{SafetyRule, World};
use spot_story::play::{CompletedTurn, Hooks, Simulation, play};

use super::homes::{ZONE, clock};
use super::{WEEK, now, read_home};

const NAS: Vmid = Vmid(100);
const FILMS: Vmid = Vmid(101);
const MUSIC: Vmid = Vmid(102);
const CAMERAS: Vmid = Vmid(103);
const QUIET_CONTAINERS: [&str; 9] = [
    "pihole",
    "mqtt",
    "vaultwarden",
    "nginxproxymanager",
    "uptimekuma",
    "wireguard",
    "homepage",
    "gitea",
    "grafana",
];
const BACKUP_AT: usize = 2 * 60 + 30;
const BACKUP_MINUTES: usize = 25;
/// An evening begins up to so many minutes earlier or later, and lasts that much more or less.
const VARIES: usize = 20;
/// A guest must run this long after the window of its host has opened.
const STARTS_WITHIN: Duration = Duration::from_mins(20);

/// Times are in minutes of the day.
pub struct House {
    seed: u64,
    music_from: usize,
    films_from: usize,
}

pub struct HouseOutcome {
    pub uses: usize,
    pub uses_cut_off: usize,
    /// Uses that came too early or too late for a window.
    pub uses_begun_while_off: usize,
    /// Guests that were left stopped, or that ran without one that they need.
    pub guests_harmed: usize,
    pub hours_off: f64,
    pub best_hours_off: f64,
    pub requests_of_a_quiet_turn: usize,
}

impl House {
    pub fn of(seed: u64) -> House {
        let mut random = Rng::with_seed(seed);
        let music_from = random.usize(26..36) * 15;
        let films_from = random.usize(74..82) * 15;
        House { seed, music_from, films_from }
    }

    /// `commands` are those that the owner has run.
    fn world(&self, start: Timestamp, commands: &[String]) -> World {
        let bursts = json!({ "every": "3m", "for": "20s" });
        let film = |from: usize, chance: &str| {
            json!({
                "from": clock(from), "for": "3h", "varies": format!("{VARIES}m"), "chance": chance,
                "cpu": "3%", "network": "6 MB/s", "bursts": bursts,
            })
        };
        let music = json!({
            "days": "Mon-Fri", "from": clock(self.music_from), "for": "2h", "varies": format!("{VARIES}m"),
            "cpu": "2%", "network": "40 kB/s",
        });
        let recording = json!({ "from": "00:00", "for": "24h", "cpu": "35%", "network": "2 MB/s" });

        let mut guests = vec![
            json!({
                "vmid": NAS, "kind": "vm", "name": "truenas", "host": "host2", "memory_mib": 8192, "onboot": true,
                "hostpci": ["0000:01:00.0"], "disks": [{ "storage": "local-lvm" }],
            }),
            container(
                FILMS,
                "jellyfin",
                json!([film(self.films_from, "90%"), film(self.films_from + 120, "12%")]),
            ),
            container(MUSIC, "navidrome", json!([music])),
            container(CAMERAS, "frigate", json!([recording])),
        ];
        guests.extend(
            QUIET_CONTAINERS
                .iter()
                .zip(104..)
                .map(|(name, vmid)| container(Vmid(vmid), name, json!([]))),
        );
        guests[1]["needs"] = json!([NAS]);
        guests[2]["needs"] = json!([NAS]);

        let tank = json!({ "name": "tank", "kind": "nfs", "shared": true, "served_by_guest": NAS });
        for command in commands {
            match command.as_str() {
                "qm set 100 --startup order=1,up=60" => {
                    guests[0]["startup"] = json!({ "order": 1, "up": 60 });
                }
                other => panic!("the simulated owner cannot run `{other}`"),
            }
        }

        let world = json!({
            "start": start, "seed": self.seed, "timezone": ZONE, "guests": guests,
            "hosts": [
                { "name": "host1", "votes": 2, "mac": "a8:a1:59:00:00:01", "version": "9.2.11", "memory_gib": 16, "always_on": true },
                { "name": "host2", "mac": "a8:a1:59:00:00:02", "version": "9.2.11", "memory_gib": 64 },
            ],
            "storages": [{ "name": "local", "content": "backup" }, { "name": "local-lvm", "kind": "lvmthin" }, tank],
            "backups": [{ "schedule": clock(BACKUP_AT), "storage": "local", "all": 1, "lasts": format!("{BACKUP_MINUTES}m") }],
        });
        World::read(&world.to_string()).expect("the house is sound")
    }

    /// The hours off of an owner who writes the windows from the true habits, stays on for each
    /// late use and for the backup, and loses no time to boots.
    fn best_hours_off(&self, world: &World, from: Timestamp, until: Timestamp) -> f64 {
        let uses = [FILMS, MUSIC].map(|guest| world.uses_of(guest, from, until)).concat();
        let minutes = std::iter::successors(Some(from), |at| Some(*at + Duration::from_mins(1)));
        let off = minutes.take_while(|at| *at < until).filter(|at| {
            let local = world.zone().to_datetime(*at);
            let minute = (local.hour() as usize) * 60 + local.minute() as usize;
            let is_within =
                |opens: usize, lasts: usize| (minute + 24 * 60 - opens) % (24 * 60) < lasts;
            let is_on = is_within(self.films_from - VARIES, 180 + 3 * VARIES)
                || (local.weekday().to_monday_zero_offset() < 5
                    && is_within(self.music_from - VARIES, 120 + 3 * VARIES))
                || is_within(BACKUP_AT, BACKUP_MINUTES)
                || uses.iter().any(|used| used.contains(at));
            !is_on
        });
        off.count() as f64 / 60.0
    }

    /// Advises the house, and then plays so many weeks that the advice has not seen.
    pub async fn lived(&self, weeks: u32) -> HouseOutcome {
        let here = Here::Host("host1".into());
        let home = read_home(self.world(now(), &[]), here.clone()).await;
        let (home, advice) = accepted_advice(&home);

        let startup = advice.startup_commands(&home).into_iter().map(|(_, command)| command);
        let commands: Vec<_> = startup.collect();
        let world = self.world(now() - WARM_UP, &commands);

        let mut policy = advice.policy;
        policy.hosts.values_mut().for_each(|host| host.wake.proven = true);
        let watch = Rc::new(HouseWatch { policy: policy.clone(), ..HouseWatch::default() });
        let trial = Trial { world, policy, here, doors: Default::default(), events: Vec::new() };
        let simulation = play(trial.scenario(WEEK * weeks), &watch).await;

        let world = simulation.world();
        let until = now() + WEEK * weeks;
        let uses = [FILMS, MUSIC].map(|guest| (guest, world.uses_of(guest, now(), until)));
        let cut_off = world.missed_use().iter().filter(|missed| {
            uses.iter()
                .filter(|(guest, _)| *guest == missed.guest)
                .flat_map(|(_, periods)| periods)
                .any(|used| used.start < missed.from && missed.from < used.end)
        });
        let begun_while_off = uses.iter().flat_map(|(guest, all)| {
            world
                .missed_use()
                .iter()
                .filter(|missed| missed.guest == *guest)
                .filter(|missed| all.iter().any(|used| used.start == missed.from))
        });

        let tally = world.tally();
        let on = Duration::from_secs(tally.awake_seconds(&"host2".into()) - watch.on_before.get());
        let mut requests = watch.requests_of_turns.take();
        requests.sort_unstable();

        HouseOutcome {
            uses: uses.iter().map(|(_, all)| all.len()).sum(),
            uses_cut_off: cut_off.count(),
            uses_begun_while_off: begun_while_off.count(),
            guests_harmed: watch.harmed.borrow().len()
                + tally.broken.get(&SafetyRule::Needs).map_or(0, |count| *count as usize),
            hours_off: (WEEK * weeks).saturating_sub(on).as_secs_f64() / 3600.0,
            best_hours_off: self.best_hours_off(&world, now(), until),
            requests_of_a_quiet_turn: requests[requests.len() / 2],
        }
    }
}

/// A container on host2 with a spike of its own cron jobs every four hours.
fn container(vmid: Vmid, name: &str, habits: Value) -> Value {
    json!({
        "vmid": vmid, "kind": "ct", "name": name, "host": "host2", "memory_mib": 512, "onboot": true,
        "disks": [{ "storage": "local-lvm", "gib": 4 }], "habits": habits,
        "spikes": { "every": "4h", "offset": format!("{}m", vmid.0 % 12 * 20) },
    })
}

/// The owner accepts the suggested hours, and says which guests mount the NAS.
fn accepted_advice(home: &Home) -> (Home, WholeAdvice) {
    let answers = Answers {
        takes_proposal: true,
        mover: Mover::Spot,
        hours: [("host2".into(), HostHours::History)].into(),
        users: [(NAS, [FILMS, MUSIC].into())].into(),
        ..Answers::default()
    };
    WholeAdvice::proposing(home, &answers).expect("a proposal")
}

/// Looks at the simulated cluster itself after each turn.
#[derive(Default)]
struct HouseWatch {
    policy: Policy,
    harmed: RefCell<BTreeSet<Vmid>>,
    /// The seconds for which host2 was on during the warm-up.
    on_before: Cell<u64>,
    requests: Cell<usize>,
    /// Of the turns in which nothing was planned or written down.
    requests_of_turns: RefCell<Vec<usize>>,
}

impl HouseWatch {
    /// Whether the guests of a host should all run by now.
    fn should_serve(&self, host: &HostName, now: Timestamp) -> bool {
        let window = self.policy.opening(host, now, &[]);
        host.as_str() == "host1"
            || window.is_some_and(|(_, opening)| opening.opens + STARTS_WITHIN <= now)
    }
}

impl Hooks for HouseWatch {
    fn before_call(&self, _call: &Call) {
        self.requests.set(self.requests.get() + 1);
    }

    fn turn_interval(&self) -> Option<Duration> {
        Some(spot_story::STRIDE)
    }

    fn after_turn(
        &self,
        simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        let world = simulation.world();
        let requests = self.requests.take();
        if turn.at <= WARM_UP {
            let rest = (WARM_UP - turn.at).as_secs();
            let host2 = "host2".into();
            let is_on = world.host(&host2).is_some_and(|host| host.phase.draws_power());
            self.on_before.set(world.tally().awake_seconds(&host2) + if is_on { rest } else { 0 });
            return lasts;
        }

        if turn.report.entries.is_empty() && turn.report.published.plan.moves.is_empty() {
            self.requests_of_turns.borrow_mut().push(requests);
        }

        let nas_runs = world.guest(NAS).is_some_and(|nas| nas.run == GuestRunState::Running);
        let harmed = world.guests().filter(|guest| match guest.run {
            GuestRunState::Running => {
                [FILMS, MUSIC].contains(&guest.vmid) && !nas_runs && guest.lock.is_none()
            }
            _ => self.should_serve(&guest.host, world.now()),
        });
        self.harmed.borrow_mut().extend(harmed.map(|guest| guest.vmid));
        lasts
    }
}
