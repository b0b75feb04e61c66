//! Replies about QEMU's machine versions: the one that a VM runs with, and those that a host has.

use std::collections::BTreeSet;

use serde::Deserialize;

use super::{data, text};

/// `GET …/status/current`: the machine version as hosts list it, which is without `+pve0`. They
/// list only those of PCs, so any other counts as unknown.
pub fn running_machine(body: &[u8]) -> Result<Option<String>, String> {
    #[derive(Deserialize)]
    struct Status {
        #[serde(default, deserialize_with = "text", rename = "running-machine")]
        machine: Option<String>,
    }

    Ok(data::<Status>(body)?
        .machine
        .filter(|name| name.starts_with("pc-"))
        .map(|name| name.trim_end_matches("+pve0").to_owned()))
}

/// `GET /nodes/{n}/capabilities/qemu/machines`
pub fn qemu_machines(body: &[u8]) -> Result<BTreeSet<String>, String> {
    #[derive(Deserialize)]
    struct Machine {
        id: String,
    }

    let machines = data::<Vec<Machine>>(body)?;
    if machines.is_empty() {
        return Err("it lists no machine version".into());
    }
    Ok(machines.into_iter().map(|machine| machine.id).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_running_machine_is_named_as_hosts_list_it() {
        for (running, listed) in [
            ("pc-q35-10.0+pve0", Some("pc-q35-10.0")),
            ("pc-i440fx-9.2+pve1", Some("pc-i440fx-9.2+pve1")),
            ("virt-9.2+pve0", None),
        ] {
            let body = format!(r#"{{"data":{{"running-machine":"{running}"}}}}"#);
            assert_eq!(running_machine(body.as_bytes()).unwrap().as_deref(), listed);
        }
        assert!(qemu_machines(br#"{"data":[]}"#).is_err());
    }
}
