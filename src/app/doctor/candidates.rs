//! Servers of PVE's storages that could sleep as machines, with the lines that `spot.yaml` and a
//! policy need for them. `spot init` and `spot doctor` offer them.

use spot_messages::list;
use spot_model::HostName;
use spot_pve::Survey;

/// The types of storage that a machine can serve, and the port at which it does.
const PORTS: [(&str, u16); 3] = [("pbs", 8007), ("nfs", 2049), ("cifs", 445)];

/// A sentence and the lines to paste for each storage server that `host` reports. Servers in
/// `known`, the addresses and names of hosts and machines, are left out.
pub async fn offers(survey: &Survey, host: &HostName, known: &[String]) -> Vec<(String, String)> {
    let servers = survey.servers(host).await.unwrap_or_default();
    let is_local = |server: &str| ["localhost", "127.0.0.1", "::1"].contains(&server);
    let is_unknown = |server: &String| {
        !is_local(server) && !known.iter().any(|name| name.eq_ignore_ascii_case(server))
    };
    servers
        .iter()
        .filter(|(server, _)| is_unknown(server))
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

    let served = |(storage, kind): &(String, String)| {
        let when = if kind == "pbs" { "backups" } else { "guests" };
        format!("{{ storage: {storage}, busy_when: {when} }}")
    };
    let serves = storages.iter().map(served).collect::<Vec<_>>().join(", ");

    let (machine_keys, rule) = match kind.as_str() {
        "pbs" => (
            format!(
                "pbs: \"https://{address}:{port}\", pins: [\"FINGERPRINT\"], token: {{ id: \
                 \"spot@pbs!spot\", credential: {name} }}"
            ),
            format!(
                "\n    policies:\n      - {{ name: {name}, hosts: [{name}], for_backups: {{ storage: {storage} }} }}"
            ),
        ),
        _ => (
            format!(
                "tcp: \"{address}:{port}\", off: {{ run: [/usr/bin/ssh, root@{server}, poweroff] }}"
            ),
            String::new(),
        ),
    };

    let config = format!("    machines:\n      {name}: {{ {machine_keys} }}");
    let policy = format!(
        "    hosts:\n      {name}: {{ tier: medium, mac: \"MAC\", serves: [{serves}] }}{rule}"
    );
    let storages = list(storages.iter().map(|(name, _)| name));
    Some((
        format!("{server} serves {storages}, and could be off while no host needs that storage"),
        format!("in spot.yaml:\n{config}\nin a policy (docs/machines.md explains both):\n{policy}"),
    ))
}
