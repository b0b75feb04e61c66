//! The observed facts behind a refused power-off, as far as every observation shows them without
//! the hosts' reports.
//!
//! Reports are expensive, so a refusal based on them stands for a while without new ones. It ends
//! sooner when its cause may be gone: another host joined, the hidden guest is visible, its task
//! has ended.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};

use jiff::Timestamp;
use spot_model::{HostName, Observation, ObservedTask, Vmid};

use crate::ledger::{Ledger, QDevice};

#[derive(Hash)]
struct RefusalFacts<'a> {
    /// The hosts that count for quorum. The next four fields are what else the votes depend on.
    members: BTreeSet<HostName>,
    set_aside: BTreeSet<&'a HostName>,
    quorate: Option<bool>,
    config_version: Option<u64>,
    device: Option<QDevice>,
    /// Guests on the host, with state and lock.
    guests: Vec<(Vmid, &'a str, Option<&'a String>)>,
    /// When the last task for a guest ended there. The guest itself may be hidden.
    last_task_ended: Option<Timestamp>,
    /// Whether some guests may be hidden from the API token.
    has_blind_spots: bool,
}

/// A hash of the observed facts behind a refused power-off of `host`. When it changes, the
/// power-off is worth trying again.
pub fn fingerprint(host: &HostName, seen: &Observation, ledger: &Ledger) -> u64 {
    let is_for_guest_there = |task: &&ObservedTask| task.host == *host && task.guest.is_some();
    // A host that is back soon after its shutdown counts as leaving until it reports its uptime.
    let leaving =
        seen.hosts.keys().filter(|host| seen.is_member(host) && seen.is_shutting_down(host));

    let facts = RefusalFacts {
        members: seen.members(),
        set_aside: ledger.drained().chain(&seen.in_maintenance).chain(leaving).collect(),
        quorate: seen.quorate,
        config_version: seen.config_version,
        device: ledger.device,
        guests: seen
            .guests_on(host)
            .map(|(vmid, guest)| (*vmid, guest.status.word(), guest.lock.as_ref()))
            .collect(),
        last_task_ended: seen
            .tasks
            .iter()
            .filter(is_for_guest_there)
            .filter_map(|task| task.ended_at)
            .max(),
        has_blind_spots: seen
            .permissions()
            .is_some_and(|permissions| !permissions.blind_spots().is_empty()),
    };

    let mut hasher = DefaultHasher::new();
    facts.hash(&mut hasher);
    hasher.finish()
}
