//! Homes with one vote for each host and disks on `local-lvm`, whose windows, leases and pinned
//! guests are drawn from a seed.
//!
//! The least is found hour by hour among all sets of hosts: the cheapest that contains the hosts
//! that must be on and has the votes. As for `spot`, a host stands in for a cheaper one only if it
//! must be on for two hours or more.

use std::time::Duration;

use fastrand::Rng;
use serde_json::{Value, json};
use spot_service::Command;
use spot_story::play::ScenarioEvent;

use super::{BOOT_SECONDS, HOUR, OFF_WATTS, played, shown};

/// `spot` may use this much of the least energy.
const PERCENT_AT_MOST: u64 = 105;
const TURN_HOURS: usize = 2;

struct Home {
    name: &'static str,
    /// What each host draws while it is on, the least first. The first host is always on.
    watts: &'static [u64],
    qdevice: bool,
}

const HOMES: [Home; 3] = [
    Home { name: "stock", watts: &[10, 40, 90], qdevice: false },
    Home { name: "five_hosts", watts: &[10, 30, 45, 70, 120], qdevice: false },
    Home { name: "pair_with_qdevice", watts: &[10, 60], qdevice: true },
];

/// What a home is asked for.
#[derive(Default)]
struct Work {
    policies: Vec<Value>,
    script: Vec<Value>,
    leases: Vec<(Duration, ScenarioEvent)>,
    /// For each host and hour, whether it must be on.
    needed: Vec<Vec<bool>>,
}

/// Plays every home, and fails if one loses its quorum or uses too much.
pub fn all(days: u64) -> Value {
    let figures: Value = HOMES
        .iter()
        .zip(1..)
        .map(|(home, seed)| (home.name, shown(home.name, home.play(days, seed))))
        .collect();

    for home in &HOMES {
        let its = &figures[home.name];
        let percent = its["energy_percent_of_the_least"].as_u64().expect("a whole number");
        assert!(percent <= PERCENT_AT_MOST && its["seconds_without_quorum"] == 0, "{figures}");
    }
    figures
}

fn name(host: usize) -> String {
    format!("host{}", host + 1)
}

fn mac(host: usize) -> String {
    format!("a8:a1:59:00:00:0{}", host + 1)
}

impl Home {
    fn play(&self, days: u64, seed: u64) -> Value {
        let work = self.draw(days as usize, &mut Rng::with_seed(seed));
        let least = self.least(&work.needed);
        let seconds = days * 24 * HOUR;
        let figures = played(&self.world(&work), &self.policy(&work), work.leases, seconds);

        let unserved = figures.hours.unserved(days * 24, |number, hour| {
            hour.hosts_down.iter().all(|host| !work.needed[*host][number])
        });

        let on = &figures.on_seconds[..self.watts.len()];
        let energy = |on: &[u64]| -> u64 {
            on.iter()
                .zip(self.watts)
                .map(|(on, watts)| on * watts + seconds.saturating_sub(*on) * OFF_WATTS)
                .sum()
        };
        let hours = |on: &[u64]| on.iter().map(|seconds| seconds / HOUR).collect::<Vec<_>>();
        json!({
            "energy_percent_of_the_least": (energy(on) * 100).div_ceil(energy(&least)),
            "hours_on": hours(on),
            "least_hours": hours(&least),
            "seconds_without_quorum": figures.without_quorum,
            "unserved_hours": unserved,
        })
    }

    /// How many hosts have the votes.
    fn voters(&self) -> usize {
        let device = usize::from(self.qdevice);
        (self.watts.len() + device) / 2 + 1 - device
    }

    /// Each host has a window on some days of the week, and a lease now and then. In some of the
    /// leases a person starts its pinned guest, which then runs for a day or two.
    fn draw(&self, days: usize, random: &mut Rng) -> Work {
        // The month begins on a Tuesday.
        const WEEK: [&str; 7] = ["Tue", "Wed", "Thu", "Fri", "Sat", "Sun", "Mon"];

        let mut work = Work { needed: vec![vec![true; days * 24]], ..Work::default() };
        for host in 1..self.watts.len() {
            let mut needed = vec![false; days * 24];
            let mut need = |from: usize, hours: usize| {
                needed.iter_mut().skip(from).take(hours).for_each(|hour| *hour = true);
            };

            let opens = random.usize(6..=18);
            let hours = random.usize(3..=10);
            let first = random.usize(..7);
            let open: Vec<usize> = (0..7).filter(|day| *day == first || random.bool()).collect();
            let weekdays = open.iter().map(|day| WEEK[*day]).collect::<Vec<_>>().join(",");
            let run = json!([{ "from": format!("0 {opens} * * {weekdays}"), "for": format!("{hours}h") }]);
            work.policies.push(json!({ "name": name(host), "hosts": [name(host)], "run": run }));

            let mut stopped = 0;
            for day in 0..days {
                if open.contains(&(day % 7)) {
                    need(day * 24 + opens, hours);
                }
                if random.u8(..3) > 0 {
                    continue;
                }

                let from = day * 24 + random.usize(7..=22);
                let hours = random.usize(1..=6);
                need(from, hours);
                work.leases.push(lease(host, from, hours));
                if from > stopped && random.u8(..4) == 0 {
                    stopped = from + random.usize(24..=48);
                    need(from, stopped - from);
                    let start = format!("{}m", from * 60 + 10);
                    let stop = format!("{stopped}h");
                    work.script.push(json!({ "after": start, "start_guest": 200 + host }));
                    work.script.push(json!({ "after": stop, "stop_guest": 200 + host }));
                }
            }
            work.needed.push(needed);
        }

        work.leases.sort_by_key(|(at, _)| *at);
        work
    }

    /// The seconds for which each host is on in the cheapest sets, with the time it takes to boot.
    fn least(&self, needed: &[Vec<bool>]) -> Vec<u64> {
        let hosts = || 0..self.watts.len();
        let has = |set: u32, host: usize| set >> host & 1 == 1;

        let mut seconds = vec![0; self.watts.len()];
        let mut before = u32::MAX;
        for hour in 0..needed[0].len() {
            let brief = |host: usize| {
                let (earlier, later) = needed[host].split_at(hour);
                let on = earlier.iter().rev().take_while(|on| **on).count();
                needed[host][hour] && on + later.iter().take_while(|on| **on).count() < TURN_HOURS
            };
            let serves = |set: &u32| {
                let votes =
                    |host: &usize| has(*set, *host) && (*host < self.voters() || !brief(*host));
                hosts().all(|host| has(*set, host) || !needed[host][hour])
                    && hosts().filter(votes).count() >= self.voters()
            };
            let watts = |set: &u32| -> u64 {
                hosts().filter(|host| has(*set, *host)).map(|host| self.watts[host]).sum()
            };

            let set = (0..1_u32 << self.watts.len())
                .filter(serves)
                .min_by_key(watts)
                .expect("all hosts together have the votes");
            for host in hosts().filter(|host| has(set, *host)) {
                seconds[host] += HOUR + if has(before, host) { 0 } else { BOOT_SECONDS };
            }
            before = set;
        }
        seconds
    }

    fn world(&self, work: &Work) -> String {
        let mut hosts = Vec::new();
        let mut guests = Vec::new();
        let disks = json!([{ "storage": "local-lvm", "gib": 2 }]);
        for host in 0..self.watts.len() {
            let state = if host < self.voters() { "on" } else { "off" };
            hosts.push(json!({ "name": name(host), "votes": 1, "mac": mac(host), "state": state,
                "always_on": host == 0, "boot_seconds": BOOT_SECONDS }));
            let state = if host == 0 { "running" } else { "stopped" };
            guests.push(json!({ "vmid": 200 + host, "kind": "ct", "host": name(host),
                "state": state, "disks": disks }));
        }

        let mut world = json!({
            "cluster": "energy", "start": "2026-01-05T23:00:00Z", "hosts": hosts, "guests": guests,
            "storages": [{ "name": "local-lvm", "kind": "lvmthin" }], "script": work.script,
        });
        if self.qdevice {
            world["qdevice"] = json!({ "algorithm": "ffsplit", "votes": 1 });
        }
        world.to_string()
    }

    fn policy(&self, work: &Work) -> String {
        let host = |(host, watts): (usize, &u64)| {
            let watts = json!({ "off": OFF_WATTS, "idle": watts, "busy": watts });
            let settings = match host {
                0 => json!({ "tier": "low", "watts": watts }),
                _ => {
                    json!({ "tier": "medium", "mac": mac(host), "wake": { "proven": true }, "watts": watts })
                }
            };
            (name(host), settings)
        };
        let hosts: Value = self.watts.iter().enumerate().map(host).collect();

        let policy = json!({
            "timezone": "Europe/Berlin", "hosts": hosts, "policies": work.policies,
            "guests": [{ "match": { "any": true }, "pinned": true }], "quorum": { "qnetd": "outside" },
        });
        policy.to_string()
    }
}

fn lease(host: usize, from: usize, hours: usize) -> (Duration, ScenarioEvent) {
    let ask = Command::Up {
        hosts: vec![name(host).as_str().into()],
        guest: None,
        from: None,
        until: None,
        for_seconds: Some(hours as u64 * HOUR),
        because: None,
        alone: false,
    };
    let event = ScenarioEvent::Command { ask, by: "anna".into(), confirmed: true };
    (Duration::from_hours(from as u64), event)
}
