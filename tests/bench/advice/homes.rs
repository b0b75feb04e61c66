//! Homes with habits, drawn from a seed, and the policy that their owner would write if they knew
//! those habits exactly.

use std::fmt;

use fastrand::Rng;
use jiff::Timestamp;
use serde_json::{Value, json};
use spot_model::HostName;
use spot_sim::World;

const DAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];
pub const ZONE: &str = "Europe/Berlin";

pub struct DrawnHome {
    pub regular: bool,
    pub old_pve: bool,
    seed: u64,
    votes: Vec<usize>,
    qdevice: bool,
    /// The storage of most guests.
    storage: &'static str,
    backup: bool,
    guests: Vec<DrawnGuest>,
}

struct DrawnGuest {
    host: usize,
    container: bool,
    passthrough: bool,
    /// Its user starts it.
    on_demand: bool,
    storage: &'static str,
    habits: Vec<DrawnHabit>,
}

/// Times are in minutes.
struct DrawnHabit {
    days: Vec<usize>,
    from: usize,
    lasts: usize,
    varies: usize,
    chance: u32,
    /// It loads the network instead of the processors.
    streams: bool,
}

impl fmt::Display for DrawnHome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let votes = self.votes.iter().map(ToString::to_string).collect::<Vec<_>>().join("/");
        let device = if self.qdevice { "+QDevice" } else { "" };
        let pve = if self.old_pve { 8 } else { 9 };
        let habits = if self.regular { "regular" } else { "irregular" };
        write!(f, "{votes}{device}, {}, PVE {pve}, {habits}", self.storage)
    }
}

fn name(host: usize) -> String {
    format!("host{}", host + 1)
}

fn mac(host: usize) -> String {
    format!("a8:a1:59:00:00:0{}", host + 1)
}

fn pci_address(number: u32) -> String {
    format!("{:04x}:{:02x}:00.0", number / 256, number % 256)
}

pub fn clock(minutes: usize) -> String {
    format!("{:02}:{:02}", minutes / 60, minutes % 60)
}

impl DrawnHabit {
    /// Working hours, some evenings, the weekend, or a job at night.
    fn regular(random: &mut Rng) -> DrawnHabit {
        let some_days = |random: &mut Rng| {
            let first = random.usize(..7);
            (0..7).filter(|day| *day == first || random.u8(..5) < 2).collect::<Vec<_>>()
        };
        let (days, from, hours, by_person) = match random.u8(..4) {
            0 => ((0..5).collect(), 7..10, 6..10, true),
            1 => (some_days(random), 18..21, 2..5, true),
            2 => (vec![5, 6], 9..16, 3..9, true),
            _ => ((0..7).collect(), 1..5, 1..3, false),
        };

        DrawnHabit {
            days,
            from: random.usize(from) * 60 + random.usize(..4) * 15,
            lasts: random.usize(hours) * 60 + random.usize(..4) * 15,
            varies: if by_person { random.usize(1..=3) * 10 } else { 0 },
            chance: if by_person && random.bool() { 90 } else { 100 },
            streams: random.u8(..4) == 0,
        }
    }

    fn irregular(random: &mut Rng) -> DrawnHabit {
        let lasts = random.usize(1..=3) * 60;
        let chance = random.u32(20..=50);
        DrawnHabit {
            days: (0..7).collect(),
            from: 15 * 60,
            lasts,
            varies: 7 * 60,
            chance,
            streams: false,
        }
    }

    fn day_names(&self) -> String {
        self.days.iter().map(|day| DAYS[*day]).collect::<Vec<_>>().join(",")
    }

    fn in_world(&self) -> Value {
        let (cpu, network) = if self.streams { ("4%", "3 MB/s") } else { ("35%", "100 kB/s") };
        json!({
            "days": self.day_names(), "from": clock(self.from), "for": format!("{}m", self.lasts),
            "varies": format!("{}m", self.varies), "chance": format!("{}%", self.chance),
            "cpu": cpu, "network": network,
        })
    }

    /// The shortest window that contains every use.
    fn window(&self) -> Value {
        let lasts = self.lasts + 2 * self.varies + self.varies.min(self.lasts / 4);
        let from = format!("{} {}", self.day_names(), clock(self.from - self.varies));
        json!({ "from": from, "for": format!("{lasts}m") })
    }
}

impl DrawnHome {
    pub fn of(seed: u64) -> DrawnHome {
        let mut random = Rng::with_seed(seed);
        let hosts = [1, 2, 2, 3, 3, 3, 3, 4, 5][random.usize(..9)];
        let per_host: Vec<_> = (0..hosts).map(|_| random.usize(1..=3)).collect();
        let regular = random.u8(..5) > 0;
        DrawnHome::with(seed, &per_host, regular, &mut random)
    }

    /// Three hosts with this many guests. The same 30 guests are repeated, so that the hosts sleep
    /// in the same hours whatever the size.
    pub fn large(guests: usize) -> DrawnHome {
        let draw = || DrawnHome::with(0, &[10; 3], true, &mut Rng::with_seed(0));
        let guests = std::iter::repeat_with(draw).flat_map(|home| home.guests).take(guests);

        DrawnHome { old_pve: false, guests: guests.collect(), ..draw() }
    }

    fn with(seed: u64, per_host: &[usize], regular: bool, random: &mut Rng) -> DrawnHome {
        let hosts = per_host.len();
        let storage = ["local-lvm", "local-lvm", "local-zfs", "nas"][random.usize(..4)];
        let mut votes = vec![1; hosts];
        let uneven = storage != "nas" && random.u8(..5) < 2;
        votes[0] = if uneven { hosts } else { 1 };
        let qdevice = !uneven && hosts.is_multiple_of(2) && random.u8(..4) > 0;

        let mut guests = Vec::new();
        for (host, count) in per_host.iter().enumerate() {
            for _ in 0..*count {
                let container = random.u8(..5) < 2;
                let is_used = (host > 0 || hosts == 1) && random.u8(..5) > 0;
                let mut habits = if is_used { vec![DrawnHabit::regular(random)] } else { vec![] };
                if is_used && !regular {
                    habits.truncate(random.usize(..2));
                    habits.push(DrawnHabit::irregular(random));
                }

                let on_demand = habits.iter().any(|habit| habit.varies > 0) && random.u8(..5) == 0;
                let passthrough = !container && random.u8(..4) == 0;
                let storage = if random.u8(..5) == 0 { "local-lvm" } else { storage };
                guests.push(DrawnGuest {
                    host,
                    container,
                    passthrough,
                    on_demand,
                    storage,
                    habits,
                });
            }
        }

        let old_pve = random.u8(..5) == 0;
        let backup = random.bool();
        DrawnHome { regular, old_pve, seed, votes, qdevice, storage, backup, guests }
    }

    pub fn is_standalone(&self) -> bool {
        self.votes.len() == 1
    }

    /// What a host saves while it is off.
    pub fn watts(&self, host: &HostName) -> f64 {
        let number = (0..self.votes.len()).find(|at| name(*at) == host.as_str());
        30.0 + 15.0 * number.expect("one of its hosts") as f64
    }

    pub fn world(&self, start: Timestamp) -> World {
        // A larger home has larger hosts, so that its guests fit.
        let memory_gib = 64 * self.guests.len().div_ceil(30).max(1);
        let host = |(at, votes): (usize, &usize)| {
            json!({
                "name": name(at), "votes": votes, "mac": mac(at), "memory_gib": memory_gib,
                "always_on": at == 0 && !self.is_standalone(), "boot_seconds": 45 + 20 * at,
                "version": if self.old_pve { "8.4.21" } else { "9.2.11" },
            })
        };
        let guest = |(guest, vmid): (&DrawnGuest, u32)| {
            json!({
                "vmid": vmid, "kind": if guest.container { "ct" } else { "vm" }, "host": name(guest.host),
                "state": if guest.on_demand { "stopped" } else { "running" }, "onboot": !guest.on_demand,
                "cores": 2, "disks": [{ "storage": guest.storage, "gib": 16 }],
                "hostpci": guest.passthrough.then(|| pci_address(vmid - 99)).as_slice(),
                "habits": guest.habits.iter().map(DrawnHabit::in_world).collect::<Value>(),
            })
        };

        let mut storages = vec![
            json!({ "name": "local", "content": "backup" }),
            json!({ "name": "local-lvm", "kind": "lvmthin" }),
            json!({ "name": "local-zfs", "kind": "zfspool" }),
        ];
        if self.storage == "nas" {
            storages.push(json!({ "name": "nas", "kind": "nfs", "shared": true }));
        }
        let backup = json!({ "schedule": "02:30", "storage": "local", "all": 1, "lasts": "25m" });

        let world = json!({
            "start": start, "seed": self.seed, "timezone": ZONE, "standalone": self.is_standalone(),
            "hosts": self.votes.iter().enumerate().map(host).collect::<Value>(),
            "guests": self.guests.iter().zip(100..).map(guest).collect::<Value>(),
            "storages": storages,
            "backups": self.backup.then_some(backup).as_slice(),
            "qdevice": self.qdevice.then(|| json!({ "algorithm": "ffsplit", "votes": 1 })),
        });
        World::read(&world.to_string()).expect("the home is sound")
    }

    /// One window for each habit, and a shutdown for each guest that cannot migrate.
    pub fn true_policy(&self) -> String {
        let sleepers = usize::from(!self.is_standalone())..self.votes.len();
        let tier = |at: usize| if sleepers.contains(&at) { "medium" } else { "low" };
        let host = |at: usize| (name(at), json!({ "tier": tier(at), "mac": mac(at) }));

        let stays = |guest: &DrawnGuest| {
            guest.container
                || guest.passthrough
                || guest.on_demand
                || guest.storage != "nas"
                || self.is_standalone()
        };
        let rules: Value = self
            .guests
            .iter()
            .zip(100_u32..)
            .filter(|(guest, _)| stays(guest))
            .map(|(_, vmid)| json!({ "match": { "vmid": [vmid] }, "otherwise": "shutdown" }))
            .collect();

        let mut policies = Vec::new();
        for at in sleepers.clone() {
            let guests = || self.guests.iter().filter(|guest| guest.host == at);
            let run: Vec<_> =
                guests().flat_map(|guest| &guest.habits).map(DrawnHabit::window).collect();
            if !run.is_empty() {
                policies.push(json!({ "name": name(at), "hosts": [name(at)], "run": run }));
            }
            if self.backup && guests().any(stays) {
                let jobs = json!({ "storage": "local" });
                policies.push(json!({ "name": format!("backup{at}"), "hosts": [name(at)], "for_backups": jobs }));
            }
        }

        let policy = json!({
            "timezone": ZONE, "hosts": (0..self.votes.len()).map(host).collect::<Value>(),
            "guests": rules, "policies": policies,
        });
        policy.to_string()
    }
}
