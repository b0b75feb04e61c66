//! A NAS in a VM on the host that comes and goes. One guest beside it mounts its share, and one on
//! host1, which has hours of its own, has its disk on its storage.

use fastrand::Rng;
use serde_json::{Value, json};

const NAS: u32 = 370;

pub(super) fn add_guests(world: &mut Value, host: &str, disks: &Value) {
    let vault = json!({ "name": "vault", "kind": "iscsi", "shared": true, "served_by_guest": NAS });
    world["storages"].as_array_mut().expect("every shape has storages").push(vault);
    world["guests"].as_array_mut().expect("every shape has guests").extend([
        json!({ "vmid": NAS, "kind": "vm", "name": "truenas", "host": host, "memory_mib": 256,
                "disks": disks, "startup": { "order": 5 } }),
        json!({ "vmid": 371, "kind": "ct", "name": "player", "host": host, "memory_mib": 128,
                "disks": disks, "needs": [NAS], "startup": { "order": 1 }, "shutdown_seconds": 40 }),
        json!({ "vmid": 372, "kind": "ct", "name": "archive", "host": "host1", "memory_mib": 128,
                "disks": [{ "storage": "vault" }] }),
    ]);
}

/// The policy with the rules of these guests. `hours` are those in which windows open.
pub(super) fn with_rules(written: &str, host: &str, hours: &str, random: &mut Rng) -> String {
    let ready_when = if random.bool() { ", ready_when: smb = open" } else { "" };
    let rules = format!(
        "guests:\n  \
         - {{ match: {{ vmid: {NAS} }}, prefer: [{host}], otherwise: shutdown, \
             serves: vault{ready_when} }}\n  \
         - {{ match: {{ vmid: 371 }}, prefer: [{host}], otherwise: shutdown, needs: {NAS} }}\n  \
         - {{ match: {{ vmid: 372 }}, pinned: true, otherwise: shutdown, \
             run: [{{ from: 10 {hours} * * *, for: 25m }}] }}\n"
    );
    written.replace("guests:\n", &rules)
}
