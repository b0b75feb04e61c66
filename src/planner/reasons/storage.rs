//! Storages that a machine or a host serves: what needs one is a reason for its server.
//!
//! PVE mounts a network file system on every host that has it enabled, and such a host hangs while
//! the server is off. So there each host that is on, or about to be, is a reason for a machine. Any
//! other kind of storage is needed by the guests that use it, and by a host that boots: PVE starts
//! its guests before `spot` can read what they use.
//!
//! A host of the cluster is only woken for such guests. Once they run, the inhibitors keep it on,
//! so that it takes no guests for a reason which ends when they have moved.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::coded;
use spot_model::{HostName, ObservedStorage, RunState};
use spot_policy::{BusyWhen, Serves};

use super::desired::DesiredState;
use super::facts::{Facts, Guest};
use super::reason::{GuestScope, Reason, ReasonSource};
use super::schedule::paused;
use super::{outage, timed, wake_blocks};

/// Network file systems: a host that has them mounted hangs when their server is off.
pub const MOUNTED: [&str; 2] = ["nfs", "cifs"];
/// A host unmounts its storages after it has left the cluster.
const UNMOUNTS_WITHIN: Duration = Duration::from_secs(120);
/// PVE has started the guests of a host within this time after its boot.
const STARTS_WITHIN: Duration = Duration::from_secs(900);

/// The storages for guests that `server` serves, once for each other host that has them.
pub fn served<'a>(
    facts: &Facts<'a>,
    server: &'a HostName,
) -> impl Iterator<Item = &'a ObservedStorage> + use<'a> {
    let serves = facts.policy.host(server).map_or(&[][..], |it| &it.serves);
    let storages = facts.seen.storages.iter().filter(move |storage| storage.host != *server);
    let names = serves.iter().filter_map(|served| match served {
        Serves::Storage { name, busy_when: BusyWhen::Guests } => Some(name),
        Serves::Storage { busy_when: BusyWhen::Backups, .. } | Serves::Qnetd => None,
    });
    names.flat_map(move |name| storages.clone().filter(move |storage| storage.name == *name))
}

/// The machines that serve a storage of `host`.
pub fn servers<'a>(facts: &'a Facts<'a>, host: &'a HostName) -> impl Iterator<Item = &'a HostName> {
    let serves = move |machine: &&HostName| served(facts, machine).any(|one| one.host == *host);
    facts.seen.machines.keys().filter(serves)
}

pub fn is_mounted(storage: &ObservedStorage) -> bool {
    storage.kind.as_deref().is_some_and(|kind| MOUNTED.contains(&kind))
}

/// The reasons of `server`, given those of the cluster's hosts.
pub fn reasons(
    facts: &Facts<'_>,
    server: &HostName,
    hosts: &BTreeMap<HostName, DesiredState>,
) -> Vec<Reason> {
    let mut reasons: Vec<Reason> = served(facts, server)
        .filter_map(|one| need(facts, server, one, hosts.get(&one.host)))
        .collect();
    if reasons.is_empty() || outage::suspends(facts, server) {
        return Vec::new();
    }
    // If the storage becomes needed during a pause of its server, that ends the pause, just as the
    // opening of a window does.
    let pause = facts.ledger.host(server).pause.as_ref();
    if let Some(pause) = pause.filter(|_| paused(facts, server).is_some()) {
        reasons.retain(|reason| pause.until.is_none() && reason.since > pause.since);
    }
    reasons
}

/// Whether a machine is in use by the cluster, so that nobody can have meant it to go off.
pub(crate) fn in_use(facts: &Facts<'_>, machine: &HostName) -> bool {
    facts.open(machine).iter().any(|window| window.for_backups)
        || served(facts, machine).any(|one| need(facts, machine, one, None).is_some())
}

fn need(
    facts: &Facts<'_>,
    server: &HostName,
    storage: &ObservedStorage,
    case: Option<&DesiredState>,
) -> Option<Reason> {
    let (host, record) = (&storage.host, facts.ledger.host(&storage.host));
    let reasons = case.filter(|case| case.left_alone.is_none()).map_or(&[][..], |it| &it.reasons);
    let on = facts.seen.is_member(host) || record.member;
    let wanted = reasons.iter().map(|reason| reason.since).min();
    let wanted = wanted.filter(|_| on || wake_blocks::may_wake(facts, host, reasons).is_ok());
    let left = record.since.filter(|_| !record.member && record.came_up.is_some());
    // That keeps a server on, but wakes none.
    let serves = facts.seen.is_member(server) || facts.ledger.host(server).member;
    let unmounts = serves && left.is_some_and(|left| facts.now < left + UNMOUNTS_WITHIN);
    let came = record.came_up.filter(|_| record.off.is_none()).or(record.since);
    let since: Timestamp =
        if on { came.or(wanted)? } else { wanted.or(record.came_up.filter(|_| unmounts))? };
    let machine = facts.seen.is_machine(server);
    let reason = |said| {
        Reason::new(if machine { ReasonSource::Use } else { ReasonSource::Fetch }, said, since)
    };
    let booted = facts.seen.hosts.get(host).and_then(|look| look.up_since(facts.now));
    let booted = booted.or(record.booted).or(record.since);
    let boots = !on || booted.is_none_or(|booted| facts.now < booted + STARTS_WITHIN);
    if machine && (is_mounted(storage) || boots) {
        return Some(reason(coded!(REASONS, "storage", user = host, storage = storage.name)));
    }
    let asked =
        |guest: &Guest<'_>| reasons.iter().any(|one| one.guests == GuestScope::Only(guest.vmid));
    let needs = |guest: &Guest<'_>| {
        let starts = wanted.is_some() && timed::should_run(facts, *guest) || asked(guest);
        let uses = guest.facts(facts.seen).is_some_and(|it| it.needed.contains(&storage.name));
        let runs = on && guest.status == RunState::Running;
        let needs = if runs { !facts.seen.is_member(server) } else { starts };
        uses && (needs || machine && guest.status.may_run())
    };
    let guest = facts.guests_on(host).find(needs)?.vmid;
    Some(reason(coded!(REASONS, "storage/guest", guest, user = host, storage = storage.name)))
}
