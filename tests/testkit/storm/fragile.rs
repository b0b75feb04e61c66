//! A guest whose moves go wrong, or that cannot stay on a host that sleeps although it is stopped.

use std::time::Duration;

use fastrand::Rng;
use serde_json::{Value, json};
use spot_model::Vmid;
use spot_sim::{Event as Fault, Scripted};

const GUEST: Vmid = Vmid(340);

/// The head of a policy's `guests:`, with the rule for this guest.
pub const RULE: &str = "guests:\n  - { match: { vmid: [340] }, prefer: [host2, host1], \
    restart: true, local_disks: move }\n";

#[derive(Clone, Copy)]
pub enum Weakness {
    /// Only host1 has its bridge.
    Bridge,
    /// It starts on host1 alone, and PVE does not show why.
    StartsOnOneHost,
    /// It crashes in its first live migrations.
    Crashes,
    /// It belongs to the HA manager, and its owner stops it.
    StoppedUnderHa,
}

impl Weakness {
    pub fn of(seed: u64) -> Weakness {
        use Weakness::*;
        let all = [Bridge, StartsOnOneHost, Crashes, StoppedUnderHa];
        all[random(seed).usize(..all.len())]
    }

    /// Adds the guest to host1 of a home.
    pub fn add_guest(self, world: &mut Value, disks: &Value) {
        let mut guest = match self {
            Weakness::Bridge => {
                world["hosts"][0]["bridges"] = json!(["vmbr1"]);
                json!({ "kind": "ct", "config": { "net0": "name=eth0,bridge=vmbr1" } })
            }
            Weakness::StartsOnOneHost => json!({ "kind": "ct", "starts_on": ["host1"] }),
            Weakness::Crashes => json!({ "kind": "vm" }),
            Weakness::StoppedUnderHa => json!({ "kind": "vm", "ha": "started" }),
        };
        guest["vmid"] = json!(GUEST);
        guest["name"] = json!("fragile");
        guest["host"] = json!("host1");
        guest["memory_mib"] = json!(512);
        guest["disks"] = disks.clone();

        world["guests"].as_array_mut().expect("every shape has guests").push(guest);
    }

    /// What happens to the guest in a storm of this length.
    pub fn faults(self, seed: u64, storm: Duration) -> Vec<Scripted> {
        let faults = match self {
            Weakness::Bridge | Weakness::StartsOnOneHost => vec![],
            Weakness::Crashes => vec![Fault::DiesOnArrival(GUEST); 2],
            Weakness::StoppedUnderHa => vec![Fault::StopGuest(GUEST)],
        };
        let at = Duration::from_secs(random(!seed).u64(..storm.as_secs() / 2));
        faults.into_iter().map(|fault| Scripted::after(at, fault)).collect()
    }
}

/// Random numbers of their own, so that the rest of the storm does not depend on them.
fn random(seed: u64) -> Rng {
    Rng::with_seed(seed ^ 0xf2a6_0000_0000)
}
