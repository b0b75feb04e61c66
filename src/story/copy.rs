//! The simulated cluster that is closest to an observed one, for bundles and for `spot advise`.
//!
//! It has the hosts with their votes, processors and bridges, the storages, the backup jobs, and of
//! each guest what decides whether it can move. Every name goes through the caller's [`Names`],
//! which can replace it, and other texts are taken only in forms that cannot hold a secret.

mod ceph;
mod guests;
mod names;

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
pub use names::{NameKind, Names, is_word};
use names::{further_bridges, is_technical, is_version};
use serde_json::{Value, json};
use spot_model::backup::is_directory;
use spot_model::calendar_event::CalendarEvent;
use spot_model::processor::CpuVendor;
use spot_model::{
    BackupJob, BackupSelection, CpuModel, HostName, Observation, ObservedHost, PowerDeviceKind,
    Question, Tier, USUAL_ARCHITECTURE, Vmid,
};
use spot_planner::facts::guests::pci_mappings::device_count;
use spot_planner::facts::input::storage_servers::{Server, Source, StorageServers};
use spot_planner::ledger::Ledger;
use spot_policy::Policy;
use spot_sim::{LEAST_BOOT_SECONDS, LEAST_SHUTDOWN_SECONDS};

/// The number of guests whose configuration is read, with up to three requests each.
const GUESTS_AT_MOST: usize = 1_000;

/// What is known of the real cluster.
pub struct Original<'a> {
    pub seen: &'a Observation,
    /// The measured times of hosts, and the guests that `spot` stopped.
    pub ledger: &'a Ledger,
    pub policy: Option<&'a Policy>,
    /// PVE's version on each host that answered.
    pub versions: &'a BTreeMap<HostName, String>,
    pub votes: BTreeMap<HostName, u32>,
    pub device_votes: u32,
    pub backups: &'a [BackupJob],
    /// When the copy begins.
    pub at: Timestamp,
}

/// What a copy needs beyond the first observation. Hosts that are off answer none of it.
pub fn questions(seen: &Observation) -> Vec<Question> {
    let guests = seen
        .guests
        .iter()
        .filter(|(_, guest)| !guest.template && seen.is_member(&guest.host))
        .take(GUESTS_AT_MOST)
        .map(|(vmid, _)| Question::Guest(*vmid));
    let ha = seen.guests.values().any(|guest| guest.ha.is_some()).then_some(Question::HaStatus);
    let ceph = seen.members().into_iter().map(Question::Ceph);
    seen.members()
        .into_iter()
        .map(Question::Readiness)
        .chain(guests)
        .chain(ha)
        .chain(ceph)
        .collect()
}

/// The copy, in the format of a world file.
pub fn world(original: &Original<'_>, names: &mut Names<'_>) -> Value {
    let Original { seen, ledger, policy, .. } = *original;
    let hosts: Vec<Value> = seen
        .hosts
        .iter()
        .filter(|(_, observed)| observed.listed)
        .map(|(name, observed)| host(original, name, observed, names))
        .collect();
    let storages = storages(original, names);
    let guests: Vec<Value> = seen
        .guests
        .iter()
        .filter(|(_, observed)| is_listed(seen, &observed.host))
        .map(|(vmid, observed)| guests::guest(seen, ledger, *vmid, observed, names))
        .collect();
    let backups: Vec<Value> =
        original.backups.iter().map(|job| backup(original, job, names)).collect();

    let mut world = json!({
        "start": original.at,
        "hosts": hosts,
        "storages": storages,
        "guests": guests,
        "backups": backups,
    });

    ceph::add_pool(&mut world, seen);
    if let Some(policy) = policy {
        add_machines_and_ways(&mut world, original, policy, names);
    }
    if let votes @ 1.. = original.device_votes {
        // The algorithm follows from the votes: PVE chooses ffsplit, which has one vote, for an
        // even number of hosts, and lms for an odd one.
        let even = seen.hosts.values().filter(|observed| observed.listed).count().is_multiple_of(2);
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

fn is_listed(seen: &Observation, host: &HostName) -> bool {
    seen.hosts.get(host).is_some_and(|observed| observed.listed)
}

fn host(
    original: &Original<'_>,
    name: &HostName,
    observed: &ObservedHost,
    names: &mut Names<'_>,
) -> Value {
    let Original { seen, ledger, policy, .. } = *original;
    let settings = policy.and_then(|policy| policy.host(name));
    let mut host = json!({
        "name": names(NameKind::Host, name.as_str()),
        "votes": original.votes.get(name).copied().unwrap_or(1),
        "state": if observed.member == Some(true) { "on" } else { "off" },
        "always_on": settings.is_some_and(|settings| settings.tier == Tier::Low),
    });
    if observed.node != name.as_str() {
        host["node"] = names(NameKind::Node, &observed.node).into();
    }
    if let Some(version) = original.versions.get(name).filter(|text| is_version(text)) {
        host["version"] = version.as_str().into();
    }

    // The host's boot and shutdown take as long as the longest measured ones.
    let record = ledger.host(name);
    if let Some(seconds) = record.boot_seconds().and_then(|seconds| u32::try_from(seconds).ok()) {
        host["boot_seconds"] = seconds.max(LEAST_BOOT_SECONDS).into();
    }
    let slowest = record.shutdowns.iter().max().and_then(|seconds| u32::try_from(*seconds).ok());
    if let Some(seconds) = slowest {
        host["shutdown_seconds"] = seconds.max(LEAST_SHUTDOWN_SECONDS).into();
    }

    if let Some(mac) = settings.and_then(|settings| settings.macs.first()) {
        host["mac"] = names(NameKind::Mac, &mac.to_string()).into();
    }
    if let Some(memory) = observed.memory {
        host["memory_gib"] = (memory.total_bytes >> 30).max(1).into();
    }
    if let Some(cpu) = observed.cpu {
        host["cores"] = cpu.cores.max(1).into();
    }

    let reported =
        seen.readiness(name, None).and_then(|(_, readiness)| readiness.processor.as_ref());
    if let Some(model) = reported.or(record.processor.as_ref()) {
        host["processor"] = processor(model, names);
    }

    let defaults = seen
        .backup_defaults()
        .find(|(other, _)| other == name)
        .map_or_else(|| ledger.backups.defaults_of(name), |(_, defaults)| defaults);
    if defaults.stops_guests {
        host["vzdump"]["mode"] = "stop".into();
    }
    if defaults.has_script {
        host["vzdump"]["script"] = "/usr/local/bin/hook".into();
    }

    ceph::add_daemons(&mut host, seen, name);
    add_equipment(&mut host, original, name, names);
    add_pci_mappings(&mut host, original, name, names);
    host
}

/// PVE lists a storage once for each host; the copy has it once, with a list of those hosts.
fn storages(original: &Original<'_>, names: &mut Names<'_>) -> Vec<Value> {
    let Original { seen, ledger, policy, .. } = *original;
    let servers = StorageServers::find(policy, seen, ledger);
    let mut storages: BTreeMap<&str, Value> = BTreeMap::new();
    for storage in seen.storages.iter().filter(|storage| is_listed(seen, &storage.host)) {
        let host = names(NameKind::Host, storage.host.as_str());
        let name = names(NameKind::Storage, &storage.name);
        let kind = storage.kind.clone().filter(|kind| is_word(kind));
        let entry = storages.entry(&storage.name).or_insert_with(|| {
            let mut entry = json!({ "name": name, "shared": storage.shared, "hosts": [] });
            if let Some(server) = server_of(&servers, seen, &storage.name) {
                entry["served_by"] = names(NameKind::Host, server.as_str()).into();
            }
            if let Some(kind) = kind {
                entry["kind"] = kind.into();
            }
            entry
        });

        if let Some(hosts) = entry["hosts"].as_array_mut() {
            hosts.push(host.into());
        }
    }
    storages.into_values().collect()
}

/// Adds the bridges and the architecture of a host. If its bridges were never read, it gets all
/// that guests use: a bridge that is merely unknown must not prevent a migration.
fn add_equipment(
    host: &mut Value,
    original: &Original<'_>,
    name: &HostName,
    names: &mut Names<'_>,
) {
    let Original { seen, ledger, .. } = *original;
    let read_now = seen.equipment.get(name).map(|read| read.equipment.clone()).unwrap_or_default();
    let mut equipment = ledger.host(name).equipment.updated_by(&read_now);
    if equipment.bridges.is_empty() {
        let used = seen
            .guests
            .keys()
            .filter_map(|vmid| seen.guest_facts(*vmid))
            .flat_map(|facts| facts.bridges.iter().cloned());
        equipment.bridges.extend(used);
    }

    let bridges = further_bridges(&equipment.bridges, names);
    if !bridges.is_empty() {
        host["bridges"] = bridges.into();
    }

    let architecture = equipment.architecture();
    if architecture != USUAL_ARCHITECTURE && is_technical(architecture) {
        host["architecture"] = architecture.into();
    }
}

/// Adds the PCI mappings that the guests of a host use, with enough devices for those that run.
fn add_pci_mappings(
    host: &mut Value,
    original: &Original<'_>,
    name: &HostName,
    names: &mut Names<'_>,
) {
    let mut in_use: BTreeMap<&String, u32> = BTreeMap::new();
    for (vmid, guest) in original.seen.guests_on(name) {
        let Some(facts) = original.seen.guest_facts(*vmid) else { continue };
        for (id, mapping) in &facts.mappings {
            let taken = in_use.entry(id).or_default();
            if guest.status.may_run() {
                *taken += mapping.takes;
            }

            let devices = device_count(original.ledger, name, id, mapping).max(*taken);
            host["pci_mappings"][names(NameKind::Card, id)] = devices.into();
        }
    }
}

/// Adds the machines as the journal last saw them, and a BMC or a plug for each way.
fn add_machines_and_ways(
    world: &mut Value,
    original: &Original<'_>,
    policy: &Policy,
    names: &mut Names<'_>,
) {
    let Original { seen, ledger, .. } = *original;
    for (name, machine) in &seen.machines {
        let mac = policy.host(name).and_then(|settings| settings.macs.first());
        let machine = json!({
            "name": names(NameKind::Host, name.as_str()),
            "kind": if machine.lists_tasks { "pbs" } else { "plain" },
            "state": if ledger.host(name).member { "on" } else { "off" },
            "mac": mac.map(|mac| names(NameKind::Mac, &mac.to_string())),
        });
        match world["machines"].as_array_mut() {
            Some(machines) => machines.push(machine),
            None => world["machines"] = json!([machine]),
        }
    }

    for (host, settings) in policy.hosts().iter().filter(|(host, _)| seen.knows(host)) {
        let list = if seen.is_machine(host) { "machines" } else { "hosts" };
        let host = names(NameKind::Host, host.as_str());
        for name in settings.wake.by.iter().chain(&settings.watts.from) {
            let (flag, way_kind) = match seen.ways.get(name).map(|way| way.kind) {
                Some(PowerDeviceKind::Bmc | PowerDeviceKind::Button) => ("bmc", "redfish"),
                Some(PowerDeviceKind::Plug | PowerDeviceKind::Meter) => ("plug", "plug"),
                None => continue,
            };

            world["ways"][names(NameKind::Way, name)] = json!({ way_kind: host });
            for entry in world[list].as_array_mut().into_iter().flatten() {
                if entry["name"] == host {
                    entry[flag] = true.into();
                }
            }
        }
    }
}

/// A backup job as PVE lists it. If the simulated cluster does not support its schedule, the job is
/// due once, at its real next run.
fn backup(original: &Original<'_>, job: &BackupJob, names: &mut Names<'_>) -> Value {
    let mut entry =
        json!({ "id": names(NameKind::Backup, &job.id), "enabled": u8::from(job.enabled) });
    if CalendarEvent::parse(&job.schedule).is_some() {
        entry["schedule"] = job.schedule.as_str().into();
    } else if let Some(next) = job.next_run {
        entry["next-run"] = next.as_second().into();
    }

    if let Some(storage) = job.storage.as_ref().filter(|storage| !is_directory(storage)) {
        entry["storage"] = names(NameKind::Storage, storage).into();
    } else {
        entry["dumpdir"] = "/mnt/backups".into();
    }
    if let Some(storage) = &job.fleecing {
        entry["fleecing"] = json!({ "enabled": 1, "storage": names(NameKind::Storage, storage) });
    }
    if job.repeats {
        entry["repeat-missed"] = 1.into();
    }
    if job.stops_guests {
        entry["mode"] = "stop".into();
    } else if !job.inherits_mode {
        entry["mode"] = "snapshot".into();
    }
    if job.has_script {
        entry["script"] = "/usr/local/bin/hook".into();
    }

    if let Some(host) = &job.node {
        let node =
            original.seen.hosts.get(host).map_or(host.as_str(), |observed| observed.node.as_str());
        let kind = if node == host.as_str() { NameKind::Host } else { NameKind::Node };
        entry["node"] = names(kind, node).into();
    }

    let list = |guests: &BTreeSet<Vmid>| {
        let guests: Vec<String> = guests.iter().map(ToString::to_string).collect();
        guests.join(",")
    };
    match &job.whose {
        BackupSelection::AllBut(guests) => {
            entry["all"] = 1.into();
            entry["exclude"] = list(guests).into();
        }
        BackupSelection::Only(guests) => entry["vmid"] = list(guests).into(),
        BackupSelection::Pool(pool) => entry["pool"] = names(NameKind::Pool, pool).into(),
    }
    entry
}

/// The host or machine that serves a storage. The copy finds the servers of a DRBD storage by its
/// type.
fn server_of<'a>(
    servers: &'a StorageServers,
    seen: &Observation,
    storage: &str,
) -> Option<&'a HostName> {
    servers.of(storage).filter(|found| found.source != Source::Drbd).find_map(|found| match &found
        .server
    {
        Server::Host(host) => seen.knows(host).then_some(host),
        Server::Guest(_) => None,
    })
}

fn processor(model: &CpuModel, names: &mut Names<'_>) -> Value {
    let flags: Vec<_> =
        model.flags.iter().map(String::as_str).filter(|flag| is_technical(flag)).collect();
    let (maker, vendor) = match model.maker() {
        Some(CpuVendor::Intel) => ("Intel", "GenuineIntel"),
        Some(CpuVendor::Amd) => ("AMD", "AuthenticAMD"),
        None => ("Other", "Other"),
    };

    // PVE 8 shows the maker only in the name of the model.
    let name = names(NameKind::Processor, &model.model);
    let name = if name.contains(maker) { name } else { format!("{maker} {name}") };
    json!({ "model": name, "vendor": vendor, "flags": flags.join(" ") })
}
