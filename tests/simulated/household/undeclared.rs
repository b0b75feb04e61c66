//! Homes with a storage server that the policy does not declare. No guest may run without its
//! storage, and the server must sleep when nothing uses it.
//!
//! The homes and their lives are drawn like the others, and then get the server. Its user keeps a
//! host on against the policy, so a full life is judged only by the safety rules of the simulator.
//! The hours are judged in a life in which nothing happens, against the same home without that user.

use std::ops::Range;
use std::rc::Rc;
use std::time::Duration;

use fastrand::Rng;
use libtest_mimic::Failed;
use serde_json::{Value, json};
use spot_model::Vmid;

use crate::diary::{Diary, Subject};
use crate::home::{Home, Host, Shape, guest, list, pick};
use crate::noisy::write_log;
use crate::periods::{Period, local, minutes, widened, without};
use crate::run::{Household, LeftAlone};
use crate::{life, seeds};

const SERVER: Vmid = Vmid(180);
const USER: Vmid = Vmid(181);
const MACHINE: Host = "vault";
const STORAGE: &str = "share";
const OWN_STORAGE: &str = "own";

/// A server is woken this long before its user at most, and is off this long after it.
const MARGIN: Duration = minutes(45);

/// What serves the storage, and what shows that.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ServerKind {
    GuestInNeighbourTable,
    HostAtFurtherAddress,
    GuestWithFixedAddress,
    Machine,
    Host,
    /// This server and the next are found by a clue.
    HostByDnsName,
    LvmWithoutBase,
}

/// Consecutive seeds go through all of them.
const SERVER_KINDS: [ServerKind; 7] = [
    ServerKind::LvmWithoutBase,
    ServerKind::GuestInNeighbourTable,
    ServerKind::HostAtFurtherAddress,
    ServerKind::GuestWithFixedAddress,
    ServerKind::Machine,
    ServerKind::Host,
    ServerKind::HostByDnsName,
];

/// Where and when the guest runs that has its disk on the storage.
#[derive(Clone, Copy, Debug)]
enum UserKind {
    /// All the time, on the always-on host.
    Always,
    /// On the always-on host, until an hour after the window of the server has closed.
    Late,
    /// With the host of the server.
    Beside,
}

pub fn no_guest_loses_its_disk(seeds: Range<u64>, days: u32, threads: usize) -> Result<(), Failed> {
    let panicked = || vec!["a panic".to_owned()];
    let failures = seeds::play_each(seeds, threads, |seed| play(seed, days), panicked).concat();
    if failures.is_empty() { Ok(()) } else { Err(failures.join("\n").into()) }
}

fn play(seed: u64, days: u32) -> Vec<String> {
    let random = &mut Rng::with_seed(seed);
    let server = SERVER_KINDS[usize::try_from(seed).expect("seeds are small") % SERVER_KINDS.len()];
    let user = match server {
        // It is off at first, and `spot` switches off only a machine that it has woken.
        ServerKind::Machine => UserKind::Late,
        _ => pick(random, &[UserKind::Always, UserKind::Late, UserKind::Late, UserKind::Beside]),
    };

    let home_seed = random.u64(..);
    let household = |has_user: bool, episodes| {
        let random = &mut Rng::with_seed(home_seed);
        let (mut home, host) = std::iter::repeat_with(|| Home::draw(&mut random.fork()))
            .find_map(|home| host_for_server(&home).map(|host| (home, host)))
            .expect("homes are drawn until one fits");
        add_server(&mut home, host, server);
        add_user(&mut home, host, user, if has_user { STORAGE } else { OWN_STORAGE });
        (Household { home: Rc::new(home), episodes, days }, host)
    };
    let end = local(days, Duration::ZERO);
    let judged = |name: &str, household: &Household, judge: &dyn Fn(&Diary) -> Vec<String>| {
        let LeftAlone { diary, mut log, .. } = household.play_and_leave_alone(end, Duration::ZERO);
        let mut faults = judge(&diary);
        faults.extend(diary.promises_broken.into_iter().map(|(_, what)| what));

        if !faults.is_empty() {
            log.sort_by_key(|(at, _)| *at);
            write_log(&format!("undeclared-{name}-{seed}"), &household.home, &log);
        }
        faults
    };

    let (lively, host) = household(true, life::draw(random, days));
    let mut faults = judged("lively", &lively, &|_| Vec::new());

    let host = if server == ServerKind::Machine { MACHINE } else { host };
    let unused = household(false, Vec::new()).0.play_and_leave_alone(end, Duration::ZERO).diary;
    faults.extend(judged("quiet", &household(true, Vec::new()).0, &|diary| {
        let serving = match server {
            ServerKind::GuestInNeighbourTable | ServerKind::GuestWithFixedAddress => {
                Subject::Guest(SERVER)
            }
            _ => Subject::Host(host),
        };
        let deprived = uncovered(diary, Subject::Guest(USER), diary.times_up(serving), end)
            .map(|time| format!("guest {USER} ran without its storage during {time:?}"));

        let explained = diary
            .times_up(Subject::Guest(USER))
            .chain(unused.times_up(Subject::Host(host)))
            .map(|time| widened(&time, MARGIN, MARGIN));
        let wasted = uncovered(diary, Subject::Host(host), explained, end)
            .map(|time| format!("{host} was on during {time:?}, although nothing used it"));
        deprived.chain(wasted).collect()
    }));

    faults.iter().map(|what| format!("seed {seed} ({server:?}, {user:?}): {what}")).collect()
}

/// The times before `end` at which `subject` was up, and which are not among those of `cover`.
fn uncovered(
    diary: &Diary,
    subject: Subject,
    cover: impl Iterator<Item = Period>,
    end: Duration,
) -> impl Iterator<Item = Period> {
    let cover: Vec<_> = cover.collect();
    let up = diary.times_up(subject).filter(move |time| time.start < end);
    let parts: Vec<_> =
        up.flat_map(|time| without([time.start..time.end.min(end)], cover.clone())).collect();
    parts.into_iter()
}

/// A host that sleeps after its window, in a cluster without machines and without iSCSI.
fn host_for_server(home: &Home) -> Option<Host> {
    let has_other_server = home.story["machines"] != json!([])
        || home.desktop.is_some_and(|desktop| desktop.storage_host.is_some());
    if home.shape == Shape::Single || home.is_from_setup || has_other_server {
        return None;
    }

    let is_voter = |host: Host| home.shape == Shape::Stock && host == "host2";
    home.sleepers.iter().copied().find(|host| home.windows.contains_key(host) && !is_voter(host))
}

fn add_server(home: &mut Home, host: Host, kind: ServerKind) {
    let mut storage = json!({ "name": STORAGE, "kind": "nfs", "shared": true });
    match kind {
        ServerKind::Host => storage["served_by"] = json!(host),
        ServerKind::HostAtFurtherAddress => {
            storage["served_by"] = json!(host);
            storage["server"] = json!("10.9.0.2");
        }
        ServerKind::HostByDnsName => {
            storage["served_by"] = json!(host);
            storage["server"] = json!(format!("{host}.home.arpa"));
        }
        ServerKind::GuestInNeighbourTable => {
            storage["served_by_guest"] = json!(SERVER);
            add_guest_that_stops(home, guest(SERVER, "vm", "filer", host), 1);
        }
        ServerKind::GuestWithFixedAddress => {
            storage["served_by_guest"] = json!(SERVER);
            storage["server"] = json!("10.9.0.3");
            storage["mac_unseen"] = json!(true);
            let mut server = guest(SERVER, "ct", "filer", host);
            let card = "name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:09:03,ip=10.9.0.3/24";
            server["config"] = json!({ "net0": card });
            add_guest_that_stops(home, server, 1);
        }
        ServerKind::Machine => {
            storage["served_by"] = json!(MACHINE);
            add_machine(home, host);
        }
        ServerKind::LvmWithoutBase => {
            storage["kind"] = json!("lvm");
            storage["served_by"] = json!(host);
            let lun = json!({ "name": "lun", "kind": "iscsi", "shared": true, "served_by": host });
            list(&mut home.story["storages"]).push(lun);
            home.story["policy"]["hosts"][host]["serves"] =
                json!([{ "storage": "lun", "busy_when": "guests" }]);
        }
    }
    let own = json!({ "name": OWN_STORAGE, "kind": "lvmthin" });
    list(&mut home.story["storages"]).extend([storage, own]);
}

/// A NAS that has the same window as `host`.
fn add_machine(home: &mut Home, host: Host) {
    let mac = "a8:a1:59:00:00:07";
    let policy = home.windows[host].policy(MACHINE);
    list(&mut home.story["machines"]).push(json!({ "name": MACHINE, "state": "off", "mac": mac }));
    list(&mut home.story["policy"]["policies"]).push(policy);
    home.story["policy"]["hosts"][MACHINE] =
        json!({ "tier": "medium", "mac": mac, "wake": { "proven": true } });
}

fn add_user(home: &mut Home, server_host: Host, kind: UserKind, storage: &str) {
    let mut user = guest(USER, "vm", "archive", "host1");
    user["disks"][0]["storage"] = json!(storage);

    match kind {
        UserKind::Always => add_guest(home, user, json!({ "pinned": true })),
        UserKind::Late => {
            let mut window = home.windows[server_host];
            window.from_hour += 1;
            window.to_hour += 1;
            user["state"] = json!("stopped");
            add_guest(home, user, json!({ "pinned": true, "run": window.policy("host1")["run"] }));
        }
        UserKind::Beside => {
            user["host"] = json!(server_host);
            add_guest_that_stops(home, user, 2);
        }
    }
}

/// Adds a guest that boots with its host in this `order`, and is shut down with it.
fn add_guest_that_stops(home: &mut Home, mut guest: Value, order: u32) {
    guest["onboot"] = json!(true);
    guest["startup"] = json!({ "order": order, "up": 40 });
    add_guest(home, guest, json!({ "otherwise": "shutdown" }));
}

fn add_guest(home: &mut Home, guest: Value, mut rule: Value) {
    rule["match"] = json!({ "vmid": [guest["vmid"]] });
    list(&mut home.story["policy"]["guests"]).insert(0, rule);
    list(&mut home.story["guests"]).push(guest);
}
