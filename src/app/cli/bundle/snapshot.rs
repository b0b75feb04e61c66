//! The cluster of a bundle: the simulated cluster that is closest to the observed one, and the
//! state that the observation does not contain.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde_json::{Value, json};
use spot_model::{
    BackupJob, BackupSelection, HostName, Observation, ObservedGuest, PowerDeviceKind, RunState,
    Tier, Vmid,
};
use spot_planner::ledger::{AttemptKind, LeaseOrigin, Presence, StopCause, Wants};
use spot_policy::Policy;
use spot_sim::{LEAST_BOOT_SECONDS, LEAST_SHUTDOWN_SECONDS};

use super::shapes::{self, Anonymiser, NameKind};
use super::{BundleInput, BundleLease, BundleState, BundleStoppedGuest};

/// PVE's highest VMID, used as a number that no guest has.
const NO_GUEST: u32 = 999_999_999;

/// The simulated cluster that is closest to the observed one.
pub(super) fn world(
    found: &BundleInput<'_>,
    policy: Option<&Policy>,
    names: &mut Anonymiser,
) -> Value {
    let BundleInput { seen, ledger, .. } = found;
    let votes = ledger.votes.as_ref().map(|(_, votes)| votes);
    let mut hosts = Vec::new();
    for (name, look) in seen.hosts.iter().filter(|(_, look)| look.listed) {
        let told = policy.and_then(|policy| policy.host(name));
        let mut host = json!({
            "name": names.of(NameKind::Host, name.as_str()),
            "votes": votes.and_then(|votes| votes.get(name)).copied().unwrap_or(1),
            "state": if look.member == Some(true) { "on" } else { "off" },
            "always_on": told.is_some_and(|told| told.tier == Tier::Low),
        });
        if look.node != name.as_str() {
            host["node"] = names.of(NameKind::Node, &look.node).into();
        }
        if let Some(version) = found.versions.get(name).filter(|text| shapes::is_version(text)) {
            host["version"] = version.as_str().into();
        }
        // Its boot and shutdown take as long as the longest measured ones.
        let record = ledger.host(name);
        if let Some(seconds) = record.boot_seconds().and_then(|it| u32::try_from(it).ok()) {
            host["boot_seconds"] = seconds.max(LEAST_BOOT_SECONDS).into();
        }
        let slowest = record.shutdowns.iter().max().and_then(|it| u32::try_from(*it).ok());
        if let Some(seconds) = slowest {
            host["shutdown_seconds"] = seconds.max(LEAST_SHUTDOWN_SECONDS).into();
        }
        if let Some(mac) = told.and_then(|told| told.macs.first()) {
            host["mac"] = names.of(NameKind::Mac, &mac.to_string()).into();
        }
        if let Some(memory) = look.memory {
            host["memory_gib"] = (memory.total_bytes >> 30).max(1).into();
        }
        hosts.push(host);
    }
    let listed = |host: &HostName| seen.hosts.get(host).is_some_and(|look| look.listed);
    let mut storages: BTreeMap<&str, Value> = BTreeMap::new();
    for storage in seen.storages.iter().filter(|storage| listed(&storage.host)) {
        let host = names.of(NameKind::Host, storage.host.as_str());
        let name = names.of(NameKind::Storage, &storage.name);
        let kind = storage.kind.clone().filter(|kind| shapes::is_word(kind));
        let one = storages.entry(&storage.name).or_insert_with(|| {
            let mut one = json!({ "name": name, "shared": storage.shared, "hosts": [] });
            if let Some(kind) = kind {
                one["kind"] = kind.into();
            }
            one
        });
        if let Some(hosts) = one["hosts"].as_array_mut() {
            hosts.push(host.into());
        }
    }
    let mut guests = Vec::new();
    for (vmid, look) in seen.guests.iter().filter(|(_, look)| listed(&look.host)) {
        let stopped = ledger.guests.get(vmid).and_then(|record| record.stopped());
        let state = match (&look.status, stopped.map(|(_, how)| how)) {
            (RunState::Stopped, Some(StopCause::Hibernated)) => "hibernated",
            (RunState::Stopped | RunState::Unknown, _) => "stopped",
            (RunState::Running | RunState::Other(_), _) => "running",
        };
        let tags: Vec<String> = look.tags.iter().map(|tag| names.of(NameKind::Tag, tag)).collect();
        let mut guest = json!({
            "vmid": vmid, "kind": look.kind, "host": names.of(NameKind::Host, look.host.as_str()),
            "state": state, "tags": tags, "template": look.template,
        });
        if let Some(name) = &look.name {
            guest["name"] = names.of(NameKind::Guest, name).into();
        }
        if let Some(pool) = &look.pool {
            guest["pool"] = names.of(NameKind::Pool, pool).into();
        }
        if let Some(bytes) = look.memory_bytes {
            guest["memory_mib"] = (bytes >> 20).max(16).into();
        }
        guests.push(guest);
    }
    let jobs = ledger.backups.jobs.iter();
    let backups: Vec<Value> = jobs.map(|job| backup(found, job, names)).collect();
    let mut world = json!({
        "cluster": "bundle",
        "start": found.at(),
        "hosts": hosts,
        "storages": storages.into_values().collect::<Vec<_>>(),
        "guests": guests,
        "backups": backups,
    });
    if let Some(policy) = policy {
        add_beside(&mut world, found, policy, names);
    }
    if let Some((_, votes @ 1.., _)) = ledger.device {
        // The journal does not name the algorithm. PVE chooses ffsplit, which has one vote, for an
        // even number of hosts, and lms for an odd one.
        let even = seen.hosts.values().filter(|look| look.listed).count().is_multiple_of(2);
        let algorithm = if even && votes == 1 { "ffsplit" } else { "lms" };
        world["qdevice"] = json!({ "algorithm": algorithm, "votes": votes });
    }
    if seen.standalone.is_some() {
        world["standalone"] = true.into();
    }
    if let Some(version) = seen.config_version {
        world["config_version"] = version.into();
    }
    world
}

/// Adds the machines as the journal last saw them, and a BMC or a socket for each way.
fn add_beside(world: &mut Value, found: &BundleInput<'_>, policy: &Policy, names: &mut Anonymiser) {
    let BundleInput { seen, ledger, .. } = found;
    for (name, machine) in &seen.machines {
        let mac = policy.host(name).and_then(|told| told.macs.first());
        let machine = json!({
            "name": names.of(NameKind::Host, name.as_str()),
            "kind": if machine.lists_tasks { "pbs" } else { "plain" },
            "state": if ledger.host(name).member { "on" } else { "off" },
            "mac": mac.map(|mac| names.of(NameKind::Mac, &mac.to_string())),
        });
        match world["machines"].as_array_mut() {
            Some(machines) => machines.push(machine),
            None => world["machines"] = json!([machine]),
        }
    }
    for (host, told) in policy.hosts().iter().filter(|(host, _)| seen.knows(host)) {
        let list = if seen.is_machine(host) { "machines" } else { "hosts" };
        let host = names.of(NameKind::Host, host.as_str());
        for name in told.wake.by.iter().chain(&told.watts.from) {
            let (has, is) = match seen.ways.get(name).map(|way| way.kind) {
                Some(PowerDeviceKind::Bmc | PowerDeviceKind::Button) => ("bmc", "redfish"),
                Some(PowerDeviceKind::Socket | PowerDeviceKind::Meter) => ("plug", "plug"),
                None => continue,
            };
            world["ways"][names.of(NameKind::Way, name)] = json!({ is: host });
            let all = world[list].as_array_mut().into_iter().flatten();
            all.filter(|one| one["name"] == host).for_each(|one| one[has] = true.into());
        }
    }
}

/// Replaces information that only the real names contain: PVE's name of a host from `spot.yaml`,
/// and the guests that match a pattern.
pub(super) fn spell_out(file: &mut Value, seen: &Observation) {
    let hosts = file.get_mut("hosts").and_then(Value::as_object_mut);
    for (name, host) in hosts.into_iter().flatten() {
        let look = seen.hosts.get(&HostName::from(name.as_str()));
        let node = look.map(|look| &look.node).filter(|node| *node != name);
        if let (Some(node), Some(host)) = (node, host.as_object_mut()) {
            host.entry("node").or_insert_with(|| node.as_str().into());
        }
    }
    let rules = file.get_mut("guests").and_then(Value::as_array_mut);
    let matches = rules.into_iter().flatten().filter_map(|rule| rule.get_mut("match"));
    for traits in matches.filter_map(Value::as_object_mut) {
        let pattern = traits.get("name").and_then(Value::as_str).filter(|name| name.contains('*'));
        let Some(pattern) = pattern.map(str::to_owned) else { continue };
        let fits = |look: &&ObservedGuest| {
            look.name.as_ref().is_some_and(|name| spot_policy::matches_pattern(&pattern, name))
        };
        let given = traits.get("vmid").map(|given| match given {
            Value::Array(all) => all.clone(),
            one => vec![one.clone()],
        });
        let keep_known = seen.guests.iter().filter(|(_, look)| fits(look));
        let keep_known = keep_known.map(|(vmid, _)| Value::from(vmid.0));
        let mut vmids: Vec<Value> =
            keep_known.filter(|vmid| given.as_ref().is_none_or(|all| all.contains(vmid))).collect();
        if vmids.is_empty() {
            vmids.push(NO_GUEST.into());
        }
        traits.remove("name");
        traits.insert("vmid".into(), vmids.into());
    }
}

/// A backup job as PVE lists it. If the simulated cluster does not support its schedule, the job is
/// due once, at its real next run.
fn backup(found: &BundleInput<'_>, job: &BackupJob, names: &mut Anonymiser) -> Value {
    let mut entry =
        json!({ "id": names.of(NameKind::Backup, &job.id), "enabled": u8::from(job.enabled) });
    match job.next_run {
        _ if spot_sim::understands(&job.schedule) => {
            entry["schedule"] = job.schedule.as_str().into();
        }
        Some(next) => entry["next-run"] = next.as_second().into(),
        None => {}
    }
    if let Some(storage) = &job.storage {
        entry["storage"] = names.of(NameKind::Storage, storage).into();
    }
    if let Some(host) = &job.node {
        let node = found.seen.hosts.get(host).map_or(host.as_str(), |look| look.node.as_str());
        let kind = if node == host.as_str() { NameKind::Host } else { NameKind::Node };
        entry["node"] = names.of(kind, node).into();
    }
    let list = |guests: &BTreeSet<Vmid>| {
        let guests: Vec<String> = guests.iter().map(ToString::to_string).collect();
        guests.join(",")
    };
    match &job.whose {
        BackupSelection::AllBut(guests) => {
            (entry["all"], entry["exclude"]) = (1.into(), list(guests).into());
        }
        BackupSelection::Only(guests) => entry["vmid"] = list(guests).into(),
        BackupSelection::Pool(pool) => entry["pool"] = names.of(NameKind::Pool, pool).into(),
    }
    entry
}

/// A lease or a pause: host, kind, end, guest and origin.
type LeaseRow<'a> = (&'a HostName, Wants, Option<Timestamp>, Option<Vmid>, LeaseOrigin);

pub(super) fn bundle_state(found: &BundleInput<'_>, names: &mut Anonymiser) -> BundleState {
    let BundleInput { seen, ledger, .. } = found;
    let mut all = |hosts: Vec<&HostName>| -> Vec<HostName> {
        hosts
            .iter()
            .map(|host| HostName::from(names.of(NameKind::Host, host.as_str()).as_str()))
            .collect()
    };
    let member = |host: &&HostName| {
        seen.hosts.get(*host).is_some_and(|look| look.listed && look.member == Some(true))
    };
    let mut taken: Vec<LeaseRow<'_>> = Vec::new();
    for (host, record) in &ledger.hosts {
        let leases = record.leases.iter();
        taken.extend(leases.map(|one| (host, Wants::On, one.until, one.guest, one.origin)));
        let pause = record.pause.iter();
        taken.extend(pause.map(|one| (host, Wants::Off, one.until, None, LeaseOrigin::Requested)));
    }
    let renamed = all(taken.iter().map(|(host, ..)| *host).collect());
    let taken = taken.into_iter().zip(renamed).map(|((_, wants, until, guest, origin), host)| {
        BundleLease { host, wants, until, guest, origin }
    });
    let parked = ledger.guests.iter().filter_map(|(vmid, record)| {
        let (last, how) = record.stopped()?;
        Some((*vmid, record.kind.or(seen.guests.get(vmid).map(|look| look.kind))?, last, how))
    });
    let parked: Vec<_> = parked.filter(|(vmid, ..)| seen.guests.contains_key(vmid)).collect();
    let places = all(parked.iter().map(|(_, _, last, _)| &last.host).collect());
    let parked = parked.into_iter().zip(places);
    let parked =
        parked.map(|((guest, kind, _, how), host)| BundleStoppedGuest { guest, kind, host, how });
    let missing = ledger.hosts.iter().filter(|(_, record)| record.presence() == Presence::Lost);
    let failed = ledger.hosts.iter();
    let failed =
        failed.filter_map(|(host, record)| Some((host, record.failure(AttemptKind::Wake)?)));
    let failed: Vec<_> = failed.map(|(host, failure)| (host, failure.times)).collect();
    let unwakeable = all(failed.iter().map(|(host, _)| *host).collect());
    let proven = ledger.hosts.iter().filter(|(_, record)| record.proof.is_some());
    let ours = ledger.hosts.iter().filter_map(|(host, record)| Some((host, record.came_up?)));
    let (ours, came_up): (Vec<_>, Vec<_>) = ours.filter(|(host, _)| member(host)).unzip();
    let ours = all(ours);
    BundleState {
        leases: taken.collect(),
        frozen: all(ledger.frozen().collect()),
        emptying: all(ledger.drained().collect()),
        proven: all(proven.map(|(host, _)| host).collect()),
        came_up: ours.iter().cloned().zip(came_up).collect(),
        ours,
        missing: all(missing.map(|(host, _)| host).filter(|host| !member(host)).collect()),
        parked: parked.collect(),
        failed_wakes: unwakeable.into_iter().zip(failed.iter().map(|(_, times)| *times)).collect(),
        awake: all(seen.hosts.keys().filter(member).collect()),
    }
}
