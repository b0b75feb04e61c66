//! Draws a home: its hosts, guests, doors and backups, and a policy made of the manual's recipes or
//! written by `spot setup`.
//!
//! A [`Home`] has all that twice: as the head of a story for `spot`, and as plain facts for the
//! judge, which reads no policy.

use std::collections::BTreeMap;
use std::time::Duration;

use fastrand::Rng;
use serde_json::{Value, json};
use spot_model::Vmid;

use crate::hibernation::{self, Desktop};
use crate::periods::{Period, ZONE, hours, local, minutes, seconds};
use crate::setup;

pub type Host = &'static str;

/// Every host and machine that a home can have.
pub const HOSTS: [Host; 5] = ["host1", "host2", "host3", "host4", "vault"];
/// The host that joins or is retired.
pub const FOURTH_HOST: Host = "host4";
pub const FOURTH_MAC: &str = "a8:a1:59:00:00:04";
pub const NAS: Vmid = Vmid(110);
/// It has no door, runs in the windows of its host, and is backed up.
pub const PHOTOS: Vmid = Vmid(113);
pub const BACKUP_SERVER: Vmid = Vmid(121);
/// A VM that migrates while it runs.
pub const OFFICE: Vmid = Vmid(130);
/// The client that every door ignores.
pub const MONITOR: &str = "192.168.1.5";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    Stock,
    /// Three votes for host1, and one for each of the others.
    Reference,
    Pair,
    Single,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pastime {
    Film,
    Music,
    Game,
}

/// How people reach a guest.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Access {
    /// A door that hears nothing while the guest runs.
    OwnAddress,
    /// An HTTP or TCP door, which hears every request.
    Proxy,
    /// A wake-up packet. The player shuts the guest down afterwards.
    Knock,
    /// There is no door, so people keep to the windows of its host.
    Window,
}

/// How the policy tells that a guest is in use.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Measure {
    Default,
    LowTraffic,
    Signal,
}

/// A guest that the household uses. Its door has the same name.
pub struct App {
    pub name: &'static str,
    pub pastime: Pastime,
    pub guest: Vmid,
    pub host: Host,
    pub access: Access,
    pub measure: Measure,
    pub needs_nas: bool,
    /// How long its door, if any, is to keep it running after a use.
    pub idle: Duration,
}

#[derive(Clone, Copy)]
pub struct Window {
    pub only_weekdays: bool,
    pub from_hour: u64,
    pub to_hour: u64,
}

pub type Windows = BTreeMap<Host, Window>;

/// The nightly backup of [`PHOTOS`].
pub struct Backup {
    pub time: Duration,
    /// The hosts and machines that it needs.
    pub hosts: Vec<Host>,
}

pub struct Home {
    pub shape: Shape,
    /// A story without events.
    pub story: Value,
    /// The hosts that may sleep, but no fourth. The first has the media, and the last the games.
    pub sleepers: Vec<Host>,
    /// The time that each host that may sleep needs to shut down, boot, and start its guests.
    pub boot: BTreeMap<Host, Duration>,
    pub apps: Vec<App>,
    pub windows: Windows,
    pub backup: Option<Backup>,
    pub desktop: Option<Desktop>,
    /// Guests that move to host1 before a sleep, and so always run.
    pub movers: Vec<Vmid>,
    pub ha_guest: Option<Vmid>,
    pub is_from_setup: bool,
    pub has_nas: bool,
    pub has_pools: bool,
    pub has_runner: bool,
    pub has_ups: bool,
    /// Whether a rule shuts down every guest that has no rule of its own, as `spot init` writes it.
    pub has_rule_for_all: bool,
    /// Whether its version of PVE shows if a card is armed for Wake-on-LAN.
    pub shows_cards: bool,
}

pub fn chance(random: &mut Rng, percent: u32) -> bool {
    random.u32(..100) < percent
}

pub fn pick<T: Copy>(random: &mut Rng, choices: &[T]) -> T {
    choices[random.usize(..choices.len())]
}

pub fn list(value: &mut Value) -> &mut Vec<Value> {
    value.as_array_mut().expect("it is a list")
}

fn is_for_backups(rule: &Value) -> bool {
    !rule["for_backups"].is_null()
}

/// A running guest with a local disk.
pub fn guest(vmid: Vmid, kind: &str, name: &str, host: Host) -> Value {
    json!({
        "vmid": vmid, "kind": kind, "name": name, "host": host, "memory_mib": 1024,
        "disks": [{ "storage": "local-lvm", "gib": 8 }],
    })
}

impl Window {
    pub fn draw(random: &mut Rng) -> Window {
        let usual =
            [(false, 17, 23), (false, 15, 20), (false, 18, 22), (true, 8, 18), (false, 7, 25)];
        let (only_weekdays, from_hour, to_hour) = pick(random, &usual);
        Window { only_weekdays, from_hour, to_hour }
    }

    pub fn on(self, day: u32) -> Option<Period> {
        let opens = !self.only_weekdays || day % 7 < 5;
        opens.then(|| local(day, hours(self.from_hour))..local(day, hours(self.to_hour)))
    }

    pub fn policy(self, host: Host) -> Value {
        let days = if self.only_weekdays { "Mon-Fri " } else { "" };
        let from = format!("{days}{:02}:00", self.from_hour);
        let run = json!({ "from": from, "for": format!("{}h", self.to_hour - self.from_hour) });
        json!({ "name": format!("{host}-hours"), "hosts": [host], "run": [run] })
    }
}

impl Home {
    pub fn draw(random: &mut Rng) -> Home {
        let shape = pick(random, &[Shape::Stock, Shape::Reference, Shape::Pair, Shape::Single]);
        let mut home = Home::of_shape(shape, random);
        if chance(random, 30) {
            home.add_ups();
        }
        hibernation::add_desktop(&mut home, &mut random.fork());
        if chance(random, 60) {
            list(&mut home.story["policy"]["policies"]).retain(|rule| !is_for_backups(rule));
        }
        home
    }

    /// Whether the policy asks for every run of the backup, even if nothing has changed.
    pub fn wakes_for_every_backup(&self) -> bool {
        self.story["policy"]["policies"].as_array().into_iter().flatten().any(is_for_backups)
    }

    fn add_ups(&mut self) {
        self.has_ups = true;
        self.story["settings"]["signals"]["mains"] = json!("online");
        let rest = json!({ "is": "mains = battery", "for": "5m" });
        self.add(
            "/policy/policies",
            json!({ "name": "ups", "hosts": self.sleepers, "rest_when": rest }),
        );
    }

    pub fn of_shape(shape: Shape, random: &mut Rng) -> Home {
        let mut home = Home::bare(shape, random);
        home.add_nas(random);
        home.add_guest(guest(PHOTOS, "ct", "photos", home.media_host()), json!({}), random);
        for pastime in [Pastime::Film, Pastime::Music, Pastime::Game] {
            if pastime == Pastime::Film || chance(random, 60) {
                home.add_app(pastime, random);
            }
        }
        if shape != Shape::Single {
            home.add_movers(random);
        }

        if chance(random, 70) {
            home.add_backup(random);
        }
        if chance(random, 15) {
            home.has_runner = true;
            home.story["settings"]["signals"]["builds"] = json!(0);
            let policy = json!({ "name": "ci", "hosts": [home.game_host()], "when": "builds > 0" });
            home.add("/policy/policies", policy);
        }

        home.has_rule_for_all = shape == Shape::Single || random.bool();
        if home.has_rule_for_all {
            home.add(
                "/policy/guests",
                json!({ "match": { "any": true }, "otherwise": "shutdown" }),
            );
        } else if shape == Shape::Stock {
            home.add(
                "/policy/guests",
                json!({ "match": { "vmid": [103] }, "otherwise": "shutdown" }),
            );
        }

        if chance(random, 35) {
            home.add_upkeep(random);
        }
        if chance(random, 30) {
            setup::write_policy(&mut home);
        }

        if shape == Shape::Reference {
            home.boot.insert(FOURTH_HOST, minutes(8));
        }
        if let Some(rule) = home.rule_of_fourth_host()
            && chance(random, 25)
        {
            home.add_fourth_host(rule, random);
        }
        home
    }

    pub fn starts_with_power(&self, host: Host) -> bool {
        self.story["hosts"]
            .as_array()
            .into_iter()
            .flatten()
            .any(|keys| keys["name"] == host && keys["starts_with_power"] == true)
    }

    pub fn may_sleep(&self, host: Host) -> bool {
        self.boot.contains_key(host)
    }

    /// `None` for a home that never has one.
    pub fn rule_of_fourth_host(&self) -> Option<Value> {
        match self.shape {
            Shape::Stock => Some(json!({ "tier": "low" })),
            Shape::Reference => Some(json!({ "tier": "medium", "mac": FOURTH_MAC })),
            Shape::Pair | Shape::Single => None,
        }
    }

    /// An old host with one guest, which will be retired some day.
    fn add_fourth_host(&mut self, rule: Value, random: &mut Rng) {
        let mut hardware = self.story["hosts"][0].clone();
        hardware["name"] = json!(FOURTH_HOST);
        hardware["mac"] = json!(FOURTH_MAC);
        self.add("/hosts", hardware);
        self.story["policy"]["hosts"][FOURTH_HOST] = rule;
        if self.may_sleep(FOURTH_HOST) {
            self.story["hosts"][0]["votes"] = json!(4);
            self.add_window(FOURTH_HOST, random);
        }

        let vmid = Vmid(140);
        let mut printer = guest(vmid, "ct", "printer", FOURTH_HOST);
        printer["onboot"] = json!(true);
        self.add("/guests", printer);
        let rule = json!({
            "match": { "vmid": [vmid] }, "prefer": [FOURTH_HOST, "host1"],
            "restart": true, "local_disks": "move",
        });
        list(&mut self.story["policy"]["guests"]).insert(0, rule);
        self.movers.push(vmid);
    }

    /// The hosts that sleep have a ZFS pool and an ACME certificate, and are woken for both by default.
    fn add_upkeep(&mut self, random: &mut Rng) {
        self.has_pools = true;
        for name in self.sleepers.clone() {
            for host in
                list(&mut self.story["hosts"]).iter_mut().filter(|host| host["name"] == name)
            {
                host["pools"] = json!([{ "name": "tank", "scrubbed_days_ago": 22 }]);
                host["certificate"] = json!({ "acme": true, "ends_in_days": random.u32(30..60) });
            }
        }
    }

    /// A home with hosts and their windows, and only the guests of its shape.
    pub fn bare(shape: Shape, random: &mut Rng) -> Home {
        let mut home = Home {
            shape,
            story: json!({
                "home": format!("{shape:?}").to_lowercase(),
                "hosts": [], "machines": [], "guests": [], "backups": [],
                "storages": [{ "name": "local-lvm", "kind": "lvmthin" }],
                "settings": { "doors": {}, "signals": {} },
                "policy": { "timezone": ZONE, "hosts": {}, "guests": [], "policies": [] },
                "begins": "Mon 00:00",
            }),
            sleepers: match shape {
                Shape::Stock | Shape::Reference => vec!["host2", "host3"],
                Shape::Pair => vec!["host2"],
                Shape::Single => vec!["host1"],
            },
            boot: BTreeMap::new(),
            apps: Vec::new(),
            windows: Windows::new(),
            backup: None,
            desktop: None,
            movers: Vec::new(),
            ha_guest: None,
            is_from_setup: false,
            has_nas: false,
            has_pools: false,
            has_runner: false,
            has_ups: false,
            has_rule_for_all: false,
            shows_cards: chance(random, 70),
        };

        if shape != Shape::Single {
            home.add("/hosts", json!({ "name": "host1", "starts_with_power": true }));
            home.story["policy"]["hosts"]["host1"] = json!({ "tier": "low" });
        }
        if shape == Shape::Pair {
            // With the spare vote that HA gets by default, neither host could sleep.
            home.story["policy"]["quorum"] = json!({ "qnetd": "outside", "spare": 0 });
        }

        for host in home.sleepers.clone() {
            home.add_sleeper(host, random);
        }
        for host in list(&mut home.story["hosts"]) {
            host["version"] = json!(if home.shows_cards { "9.2.11" } else { "8.4.21" });
        }
        home
    }

    pub fn media_host(&self) -> Host {
        self.sleepers[0]
    }

    pub fn game_host(&self) -> Host {
        self.sleepers[self.sleepers.len() - 1]
    }

    fn add(&mut self, path: &str, item: Value) {
        list(self.story.pointer_mut(path).expect("every home has this list")).push(item);
    }

    fn add_sleeper(&mut self, host: Host, random: &mut Rng) {
        let tier = if host == "host3" { "high" } else { "medium" };
        let mut rule = json!({ "tier": tier, "mac": host.replace("host", "a8:a1:59:00:00:0") });
        let (boot, shutdown) = if chance(random, 15) {
            rule["boot_within"] = json!("20m");
            (random.u64(240..420), random.u64(120..360))
        } else {
            (random.u64(40..160), random.u64(30..60))
        };
        self.story["policy"]["hosts"][host] = rule;
        self.boot.insert(host, seconds(boot + shutdown) + minutes(6));

        let hardware = json!({
            "name": host, "state": "on", "wol": "armed", "starts_with_power": chance(random, 40),
            "boot_seconds": boot, "shutdown_seconds": shutdown,
        });
        self.add("/hosts", hardware);

        if chance(random, if host == "host3" { 35 } else { 80 }) {
            self.add_window(host, random);
        }
    }

    fn add_window(&mut self, host: Host, random: &mut Rng) {
        let window = Window::draw(random);
        self.windows.insert(host, window);
        self.add("/policy/policies", window.policy(host));
    }

    /// Adds a guest that is shut down with its host.
    fn add_guest(&mut self, mut guest: Value, mut rule: Value, random: &mut Rng) {
        if guest["onboot"].is_null() {
            guest["onboot"] = json!(chance(random, 35));
        }
        if chance(random, 15) {
            guest["spikes"] =
                json!({ "every": "12h", "offset": format!("{}m", random.u32(1..700)) });
        }

        rule["match"] = if random.bool() {
            json!({ "name": guest["name"] })
        } else {
            guest["tags"] = json!([guest["name"]]);
            json!({ "tag": guest["name"] })
        };
        rule["otherwise"] = json!("shutdown");

        self.add("/guests", guest);
        self.add("/policy/guests", rule);
    }

    fn add_nas(&mut self, random: &mut Rng) {
        self.has_nas = chance(random, 65);
        if self.has_nas {
            let mut nas = guest(NAS, "vm", "truenas", self.media_host());
            nas["startup"] = json!({ "order": 1, "up": 60 });
            self.add_guest(nas, json!({}), random);
        }
    }

    fn add_app(&mut self, pastime: Pastime, random: &mut Rng) {
        let (name, vmid, host, own_measure) = match pastime {
            Pastime::Film => ("jellyfin", Vmid(111), self.media_host(), Measure::Signal),
            Pastime::Music => ("music", Vmid(112), self.media_host(), Measure::LowTraffic),
            Pastime::Game => ("games", Vmid(120), self.game_host(), Measure::Default),
        };
        let doorless = if pastime == Pastime::Game { Access::Knock } else { Access::Window };
        let access =
            pick(random, &[Access::OwnAddress, Access::OwnAddress, Access::Proxy, doorless]);
        let measure = if chance(random, 35) { own_measure } else { Measure::Default };

        let mut guest = guest(vmid, if access == Access::Knock { "vm" } else { "ct" }, name, host);
        let mut rule = match measure {
            Measure::Signal => {
                self.story["settings"]["signals"]["streams"] = json!(0);
                json!({ "in_use": { "when": "streams > 0" } })
            }
            Measure::LowTraffic => json!({ "in_use": { "traffic": "10 kB/s" } }),
            Measure::Default if access != doorless && random.bool() => json!({ "in_use": "wait" }),
            Measure::Default => json!({}),
        };

        let needs_nas = self.has_nas && pastime != Pastime::Game;
        if needs_nas {
            rule["needs"] = json!(["truenas"]);
            guest["onboot"] = self.story["guests"][0]["onboot"].clone();
            guest["startup"] = json!({ "order": 2 });
        }

        let idle = pick(random, &[20, 20, 30]);
        let mut door = json!({ "guest": vmid, "idle": format!("{idle}m"), "ignore": [MONITOR] });
        match access {
            Access::OwnAddress => {
                door["address"] = json!(format!("192.168.1.{vmid}"));
                door["ports"] = json!([8096]);
                self.story["settings"]["doors"][name] = door;
            }
            Access::Proxy => self.story["settings"]["doors"][name] = door,
            Access::Knock => {
                rule["knock"] = json!(true);
                rule["idle"] = json!("5m");
                guest["state"] = json!("stopped");
                guest["onboot"] = json!(false);
            }
            Access::Window => {}
        }

        self.add_guest(guest, rule, random);
        let idle = minutes(if access == doorless { 0 } else { idle });
        self.apps.push(App { name, pastime, guest: vmid, host, access, measure, needs_nas, idle });
    }

    fn add_movers(&mut self, random: &mut Rng) {
        let bridge = pick(random, &["vmbr1", "lan", "vmbr0v20"]);
        for host in list(&mut self.story["hosts"]) {
            host["bridges"] = json!([bridge]);
        }

        for (vmid, kind, name) in [(OFFICE, "vm", "office"), (Vmid(131), "ct", "wiki")] {
            if !chance(random, 35) {
                continue;
            }

            let host = pick(random, &self.sleepers);
            let mut guest = guest(vmid, kind, name, host);
            let mut rule = json!({ "match": { "vmid": [vmid] }, "prefer": [host, "host1"] });
            guest["onboot"] = json!(true);
            if self.shape == Shape::Pair {
                guest["disks"][0]["storage"] = json!("nas");
            } else {
                rule["local_disks"] = json!("move");
            }
            if kind == "ct" {
                guest["config"] = json!({ "net0": format!("name=eth0,bridge={bridge}") });
                rule["restart"] = json!(true);
            } else if self.shape == Shape::Pair && chance(random, 70) {
                guest["ha"] = json!("started");
                self.ha_guest = Some(vmid);
            }

            self.movers.push(vmid);
            self.add("/guests", guest);
            self.add("/policy/guests", rule);
        }
    }

    /// The storage is always there, or on a machine that sleeps, or in a VM.
    fn add_backup(&mut self, random: &mut Rng) {
        let mut storage =
            json!({ "name": "pbs", "kind": "pbs", "content": "backup", "shared": true });
        let mut hosts = vec![self.media_host()];
        match random.u8(..3) {
            0 => {}
            1 => {
                let mac = "a8:a1:59:00:00:07";
                self.add("/machines", json!({ "name": "vault", "kind": "pbs", "mac": mac }));
                self.story["policy"]["hosts"]["vault"] = json!({ "tier": "medium", "mac": mac });
                storage["served_by"] = json!("vault");
                hosts.push("vault");
            }
            _ => {
                let mut server = guest(BACKUP_SERVER, "vm", "pbs", self.game_host());
                server["boot_seconds"] = json!(random.u32(20..150));
                self.add_guest(server, json!({ "serves": "pbs" }), random);
                storage["served_by_guest"] = json!(BACKUP_SERVER);
                hosts.clone_from(&self.sleepers);
            }
        }

        let hour = pick(random, &[1, 3, 4]);
        let job = json!({
            "id": "nightly", "schedule": format!("{hour}:30"), "storage": "pbs",
            "vmid": PHOTOS.to_string(), "lasts": format!("{}m", random.u32(5..30)),
        });
        self.add("/storages", storage);
        self.add("/backups", job);

        let mut jobs = json!({ "storage": "pbs" });
        if self.shape == Shape::Single || random.bool() {
            jobs["before"] = json!("5m");
        }
        let policy = json!({ "name": "backups", "hosts": hosts, "for_backups": jobs });
        self.add("/policy/policies", policy);

        self.backup = Some(Backup { time: hours(hour) + minutes(30), hosts });
    }
}
