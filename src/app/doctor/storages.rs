//! Who serves the storages, and how `spot` knows.

use spot_model::{Observation, Question, Tier};
use spot_planner::facts::input::host_mounts;
use spot_planner::facts::input::server_lookups::lookups;
use spot_planner::facts::input::storage_servers::{StorageServers, host_of, is_on_network};
use spot_planner::ledger::Ledger;
use spot_policy::Policy;
use spot_pve::PveBackend;

use super::{ANSWER_TIMEOUT, DoctorContext, DoctorFindings, needs};

/// The configurations that show which guest serves a storage, and which ones use it.
pub(super) fn questions(seen: &Observation) -> Vec<Question> {
    let mut configs = seen.storage_configs().into_iter().flatten();
    if configs.any(|(_, config)| config.server.is_some()) {
        needs::guest_configurations(seen)
    } else {
        Vec::new()
    }
}

/// Looks the servers up in the network. A name must be resolved before its address is contacted.
pub(super) async fn look_up_servers(
    backend: &mut PveBackend,
    policy: Option<&Policy>,
    mut seen: Observation,
) -> Observation {
    let ledger = Ledger::default();
    for _ in 0..2 {
        let mut open = lookups(&seen, &ledger, &StorageServers::find(policy, &seen, &ledger));
        open.retain(|lookup| !seen.answers.contains_key(lookup));
        if !open.is_empty() {
            let questions: Vec<_> = open.into_iter().collect();
            seen = backend.observe_once(&questions, ANSWER_TIMEOUT).await;
        }
    }
    seen
}

/// Adds the mounts and the addresses that the reports show: those of their own hosts, and those in corosync.conf.
pub(super) fn add_reported_addresses(doctor: &mut DoctorContext<'_>) {
    let seen = &mut doctor.seen;
    for (reporter, report) in &doctor.reports {
        let Ok(report) = report else { continue };
        let observed = seen.equipment.entry(reporter.clone()).or_default();
        observed.equipment.mounts.clone_from(&report.equipment.mounts);
        observed.reported = Some(seen.at);

        let Ok(evidence) = &report.evidence else { continue };
        for (host, observed) in &seen.hosts {
            let addresses =
                &mut seen.equipment.entry(host.clone()).or_default().equipment.addresses;
            let in_file = evidence.conf.addresses.get(&observed.node);
            addresses.extend(in_file.into_iter().flatten().cloned());
            if host == reporter {
                addresses.extend(evidence.addresses.iter().cloned());
            }
        }
    }
}

pub(super) fn servers(doctor: &DoctorContext<'_>, policy: &Policy, findings: &mut DoctorFindings) {
    let mut results = findings.start(
        "serves",
        "GET /storage, the addresses and mounts of hosts and guests, this machine's neighbour \
         table, and `serves` of the policies",
    );
    let Some(configs) = doctor.seen.storage_configs() else {
        results.unknown("the storages of PVE could not be read", "try again");
        return;
    };

    let servers = StorageServers::find(Some(policy), &doctor.seen, &doctor.ledger);
    let mut sentences: Vec<String> = servers.iter().map(ToString::to_string).collect();
    for (storage, config) in configs {
        if !config.disabled && is_on_network(&doctor.seen, storage) && !servers.has_server(storage)
        {
            sentences.push(format!(
                "no host, machine or guest was found to serve storage {storage}; if one does, list \
                 that storage under its `serves`"
            ));
        }
    }

    if sentences.is_empty() {
        results.good("no host, machine or guest serves a storage");
    }
    for sentence in sentences {
        results.good(sentence);
    }

    let seen = &doctor.seen;
    for (host, mount) in host_mounts::all(seen, &doctor.ledger) {
        let mut storages = host_mounts::storages_on(seen, host, mount);
        let Some((storage, _)) = storages.find(|(_, config)| !config.disabled) else { continue };
        let may_sleep = |server| policy.host(server).is_some_and(|host| host.tier != Tier::Low);
        let mut hosts = servers.of(&mount.source).filter_map(|found| host_of(seen, &found.server));

        if let Some(server) = hosts.find(|server| *server != host && may_sleep(server)) {
            let source = &mount.source;
            results.warning(
                format!(
                    "storage {storage} keeps {server} on whenever {host} is on: it is a directory on \
                     the mount of {source}, and PVE hangs if the server of such a mount is off"
                ),
                format!(
                    "add {source} as an NFS or SMB/CIFS storage in PVE instead of mounting it. PVE \
                     then checks the connection first, and {server} can sleep"
                ),
            );
        }
    }
}
