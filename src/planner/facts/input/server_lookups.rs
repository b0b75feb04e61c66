//! What must be looked up in the network to find the server of a storage by its address: a name in
//! DNS, and the MAC address behind an address that the neighbour table lacks.

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddrV4};

use spot_model::{Observation, Question};

use super::host_mounts;
use super::storage_servers::{Server, StorageServers};
use crate::ledger::Ledger;

pub fn lookups(
    seen: &Observation,
    ledger: &Ledger,
    servers: &StorageServers,
) -> BTreeSet<Question> {
    let mut lookups = BTreeSet::new();
    let mut add = |storage: &str, server: &String, kind: &str, works: bool| {
        if servers.of(storage).any(|found| found.is_declared()) {
            return;
        }
        let addresses = seen.addresses_of(server);
        if server.trim_matches(['[', ']']).parse::<IpAddr>().is_err() {
            lookups.insert(Question::Addresses(server.clone()));
        }

        // A connection might wake a host that sleeps, or the guest behind a door.
        let needs_contact = works
            && servers.of(storage).all(|found| match found.server {
                Server::Host(_) => found.source.is_clue(),
                Server::Guest(vmid) => {
                    seen.guests.get(&vmid).is_some_and(|guest| guest.status.may_run())
                }
            });
        if !needs_contact {
            return;
        }

        for address in addresses {
            if let IpAddr::V4(address) = address
                && !seen.neighbours.contains_key(&address)
            {
                lookups.insert(Question::Contact(SocketAddrV4::new(address, port_of(kind))));
            }
        }
    };

    for (name, config) in seen.storage_configs().into_iter().flatten() {
        let works = seen.storages.iter().any(|listed| listed.name == *name && listed.available);
        for server in config.servers() {
            add(name, server, &config.kind, works);
        }
    }
    for (host, mount) in host_mounts::all(seen, ledger) {
        let kind = if mount.source.starts_with("//") { "cifs" } else { "nfs" };
        add(&mount.source, &mount.server, kind, seen.is_member(host));
    }
    lookups
}

/// The port at which a storage of this type is served. A plugin usually has an API at that of HTTPS.
fn port_of(kind: &str) -> u16 {
    match kind {
        "nfs" => 2049,
        "cifs" => 445,
        "pbs" => 8007,
        "iscsi" | "iscsidirect" | "zfs" => 3260,
        _of_a_plugin => 443,
    }
}
