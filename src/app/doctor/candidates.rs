//! Servers of PVE's storages that could sleep as machines, with the lines that `spot.yaml` and a
//! policy need for them. `spot doctor` offers them.

use std::collections::BTreeMap;

use spot_messages::list;
use spot_model::Observation;
use spot_planner::facts::input::storage_servers::{StorageServers, is_same_address};

/// The types of storage that a machine can serve, and the port at which it does.
const PORTS: [(&str, u16); 3] = [("pbs", 8007), ("nfs", 2049), ("cifs", 445)];

/// A sentence and the lines to paste for each storage server that is no host, machine or guest.
/// The addresses `in_config` are left out too, because `spot.yaml` has them already.
pub fn offers(
    seen: &Observation,
    servers: &StorageServers,
    in_config: &[String],
) -> Vec<(String, String)> {
    let mut by_server: BTreeMap<&str, Vec<(String, String)>> = BTreeMap::new();
    for (name, config) in seen.storage_configs().into_iter().flatten() {
        if let Some(server) = config.server.as_ref().filter(|_| !config.disabled) {
            by_server.entry(server).or_default().push((name.clone(), config.kind.clone()));
        }
    }

    let is_taken = |server: &str| {
        let local = ["localhost", "127.0.0.1", "::1"].into_iter();
        local.chain(in_config.iter().map(String::as_str)).any(|own| is_same_address(own, server))
    };
    let has_server = |(storage, _): &(String, String)| servers.has_server(storage);
    by_server
        .iter()
        .filter(|(server, storages)| !is_taken(server) && !storages.iter().any(has_server))
        .filter_map(|(server, storages)| offer(server, storages))
        .collect()
}

/// The offer for one server, whose `storages` are pairs of a name and a type.
fn offer(server: &str, storages: &[(String, String)]) -> Option<(String, String)> {
    let storage_of_kind = |kind: &str| storages.iter().find(|(_, other)| other == kind);
    let ((storage, kind), port) =
        PORTS.iter().find_map(|(kind, port)| Some((storage_of_kind(kind)?, port)))?;
    let name: String =
        storage.chars().map(|c| if c.is_ascii_alphanumeric() { c } else { '-' }).collect();
    let address = if server.contains(':') { format!("[{server}]") } else { server.to_owned() };

    let machine_keys = match kind.as_str() {
        "pbs" => format!(
            "pbs: \"https://{address}:{port}\", pins: [\"FINGERPRINT\"], token: {{ id: \
             \"spot@pbs!spot\", credential: {name} }}"
        ),
        _ => format!(
            "tcp: \"{address}:{port}\", off: {{ run: [/usr/bin/ssh, root@{server}, poweroff] }}"
        ),
    };

    let config = format!("    machines:\n      {name}: {{ {machine_keys} }}");
    let policy = format!("    hosts:\n      {name}: {{ tier: medium, mac: \"MAC\" }}");
    let storages = list(storages.iter().map(|(name, _)| name));
    Some((
        format!("{server} serves {storages}, and could be off while no host needs that storage"),
        format!(
            "if it is a guest, add `serves` to its rule. Otherwise, in spot.yaml:\n{config}\nin a \
             policy (docs/machines.md explains both):\n{policy}"
        ),
    ))
}
