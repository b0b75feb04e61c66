//! Homes with random needs: chains and circles of hosts, servers in guests, mounts and backup jobs.
//!
//! Each seed is played three times. A drawn household with its life is judged by the safety rules.
//! In a home in which nothing happens, every guest must run in the window of its host, every backup
//! must succeed, and all hosts must sleep in between. That home must then behave the same under other
//! names for its hosts.

use std::collections::BTreeMap;
use std::fs;
use std::ops::Range;
use std::rc::Rc;
use std::time::Duration;

use fastrand::Rng;
use libtest_mimic::Failed;
use serde_json::{Value, json};
use spot_model::Vmid;
use spot_model::request::Request;
use spot_story::{block_on_local, judge, record};
use spot_testkit::files;

use crate::home::{Home, Host, Shape, chance, guest, list, pick};
use crate::house::read_story;
use crate::noisy::write_log;
use crate::periods::{ZONE, local, minutes};
use crate::run::Household;
use crate::{folder, life, seeds};

/// In a story, `spot` runs on the first host by name, which must remain host1.
const NAMES: [Host; 3] = ["ibis", "kiwi", "lark"];
/// The last host is the first by its name.
const OTHER_NAMES: [Host; 3] = ["wren", "tern", "rook"];
/// Hosts that are due at the same time go off in the order of their names.
const TIES_MOVE_BY: Duration = minutes(12);

pub fn are_met(seeds: Range<u64>, days: u32, threads: usize) -> Result<(), Failed> {
    let panicked = || vec!["a panic".to_owned()];
    let failures = seeds::play_each(seeds, threads, |seed| play(seed, days), panicked).concat();
    if failures.is_empty() { Ok(()) } else { Err(failures.join("\n").into()) }
}

fn play(seed: u64, days: u32) -> Vec<String> {
    let mut faults = play_household(seed, days);

    let (switches, failed) = play_quiet_home(seed, NAMES);
    let (renamed_switches, failed_renamed) = play_quiet_home(seed, OTHER_NAMES);
    faults.extend(failed.into_iter().chain(failed_renamed));
    if !are_alike(&switches, &renamed_switches) {
        faults.push(format!("other names change {switches:?} into {renamed_switches:?}"));
    }

    faults.iter().map(|what| format!("seed {seed}: {what}")).collect()
}

fn play_household(seed: u64, days: u32) -> Vec<String> {
    let random = &mut Rng::with_seed(seed);
    let mut home = std::iter::repeat_with(|| Home::draw(&mut random.fork()))
        .find(|home| home.shape == Shape::Reference && !home.is_from_setup)
        .expect("homes are drawn until one fits");
    add_needs(&mut home.story, &home.sleepers, random);

    let household = Household { home: Rc::new(home), episodes: life::draw(random, days), days };
    let mut played = household.play_and_leave_alone(local(days, Duration::ZERO), Duration::ZERO);
    if !played.diary.promises_broken.is_empty() {
        played.log.sort_by_key(|(at, _)| *at);
        write_log(&format!("needs-{seed}"), &household.home, &played.log);
    }
    played.diary.promises_broken.into_iter().map(|(_, what)| what).collect()
}

/// When each host is woken and powered off, by its place among the names.
type Switches = BTreeMap<(usize, &'static str), Vec<Duration>>;

/// Returns the switches, and the expectations that have failed.
fn play_quiet_home(seed: u64, names: [Host; 3]) -> (Switches, Vec<String>) {
    let text = quiet_home(names, &mut Rng::with_seed(seed)).to_string();
    let story = read_story(text.clone());
    let recording = block_on_local(record(&story));

    let mut failed = files::failed(&judge(&story, &recording));
    if recording.tally.backup_errors > 0 {
        failed.push(format!("{} backups have failed", recording.tally.backup_errors));
    }
    if !failed.is_empty() {
        let path = folder().join(format!("needs-{seed}-{}.yaml", names[0]));
        fs::create_dir_all(folder()).and_then(|()| fs::write(&path, text)).expect("it is writable");
        eprintln!("  See {}.", path.display());
    }

    let mut switches = Switches::new();
    for (at, request) in &recording.requests {
        let (host, switch) = match request {
            Request::Wake { host, .. } => (host, "on"),
            Request::PowerOff { host } => (host, "off"),
            _ => continue,
        };
        let place = names.iter().position(|name| *name == host.as_str()).expect("it may sleep");
        let times = switches.entry((place, switch)).or_default();
        // A wake has several rounds of packets.
        if times.last().is_none_or(|last| *last + TIES_MOVE_BY < *at) {
            times.push(*at);
        }
    }
    (switches, failed)
}

fn are_alike(one: &Switches, other: &Switches) -> bool {
    let is_close = |(one, other): (&Duration, &Duration)| one.abs_diff(*other) <= TIES_MOVE_BY;
    one.keys().eq(other.keys())
        && one.values().zip(other.values()).all(|(times, other_times)| {
            times.len() == other_times.len() && times.iter().zip(other_times).all(is_close)
        })
}

/// Three hosts with random needs beside the always-on one, from one evening to the next.
fn quiet_home(hosts: [Host; 3], random: &mut Rng) -> Value {
    let mut story = json!({
        "home": "reference",
        "hosts": [{ "name": "host1", "votes": 7 }, { "name": "host2", "state": "off" }],
        "storages": [{ "name": "local-lvm", "kind": "lvmthin" }], "guests": [], "backups": [],
        "policy": { "timezone": ZONE, "hosts": { "host1": { "tier": "low" } }, "guests": [] },
        "begins": "Mon 18:00", "ends": "Tue 19:00",
    });
    for (host, number) in hosts.into_iter().zip(4..) {
        let mac = format!("a8:a1:59:00:00:0{number}");
        list(&mut story["hosts"]).push(json!({ "name": host, "mac": mac, "state": "on" }));
        story["policy"]["hosts"][host] = json!({ "tier": "medium", "mac": mac });
    }
    let Added { guests, backed_up } = add_needs(&mut story, &hosts, random);

    let in_window: Vec<_> = hosts.into_iter().take(random.usize(1..=2)).collect();
    let run = json!([{ "from": "17:00", "to": "23:00" }]);
    story["policy"]["policies"] = json!([{ "name": "evenings", "hosts": in_window, "run": run }]);

    let running = guests.iter().filter(|(_, host)| in_window.contains(host));
    let running: Vec<_> = running.map(|(vmid, _)| vmid).collect();
    story["expect"] = json!([
        { "from": "Tue 06:00", "until": "Tue 15:00", "off": hosts },
        { "from": "Tue 17:30", "running": running },
    ]);
    if !backed_up.is_empty() {
        list(&mut story["expect"]).push(json!({ "backed_up": backed_up }));
    }
    story
}

struct Added {
    guests: Vec<(Vmid, Host)>,
    backed_up: Vec<Vmid>,
}

/// Adds guests that are shut down with these `hosts`, and what they serve and need. A guest needs
/// only earlier ones, because a circle of guests is a mistake of the owner.
fn add_needs(story: &mut Value, hosts: &[Host], random: &mut Rng) -> Added {
    let mut storages = Vec::new();
    for (number, host) in hosts.iter().enumerate() {
        if chance(random, 60) {
            storages.push(add_storage(story, number, json!({ "served_by": host })));
        }
    }

    let mut guests: Vec<(Vmid, Host)> = Vec::new();
    for (host, vmid) in hosts.iter().chain(hosts).zip((400..).map(Vmid)) {
        let mut keys = guest(vmid, pick(random, &["vm", "ct"]), &format!("app{vmid}"), host);
        let mut rule = json!({ "match": { "vmid": [vmid] }, "otherwise": "shutdown" });
        if chance(random, 60) && !storages.is_empty() {
            keys["disks"][0]["storage"] = json!(storages[random.usize(..storages.len())]);
        }
        if chance(random, 25) && !guests.is_empty() {
            let (needed, _) = pick(random, &guests);
            keys["needs"] = json!([needed]);
            rule["needs"] = json!([needed]);
        }
        // PVE itself would start a guest before its server, if both hosts boot together.
        keys["onboot"] =
            json!(keys["disks"][0]["storage"] == "local-lvm" && keys["needs"].is_null());
        if chance(random, 25) {
            storages.push(add_storage(story, vmid.0 as usize, json!({ "served_by_guest": vmid })));
        }

        guests.push((vmid, host));
        list(&mut story["guests"]).push(keys);
        list(&mut story["policy"]["guests"]).insert(0, rule);
    }

    for host in hosts {
        let server = pick(random, hosts);
        if server != *host && chance(random, 35) {
            let keys = list(&mut story["hosts"]).iter_mut().find(|keys| keys["name"] == *host);
            let mounts = json!([{ "path": "/mnt/share", "served_by": server }]);
            keys.expect("the home has this host")["mounts"] = mounts;
        }
    }

    let mut backed_up = Vec::new();
    if chance(random, 70) && !storages.is_empty() {
        backed_up = guests.iter().map(|(vmid, _)| *vmid).filter(|_| random.bool()).collect();
        backed_up.push(Vmid(400));
        backed_up.sort();
        backed_up.dedup();

        let vmids = backed_up.iter().map(Vmid::to_string).collect::<Vec<_>>().join(",");
        let target = &storages[random.usize(..storages.len())];
        list(&mut story["backups"]).push(json!({
            "id": "apps", "schedule": "02:30", "storage": target, "vmid": vmids, "lasts": "10m",
        }));
    }
    Added { guests, backed_up }
}

fn add_storage(story: &mut Value, number: usize, mut keys: Value) -> String {
    let name = format!("share{number}");
    keys["name"] = json!(name);
    keys["kind"] = json!("nfs");
    keys["content"] = json!("images,rootdir,backup");
    keys["shared"] = json!(true);
    list(&mut story["storages"]).push(keys);
    name
}
