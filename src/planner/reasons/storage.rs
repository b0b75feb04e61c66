//! Storages that a machine or a host serves. A host or guest that needs such a storage gives its
//! server a reason to be on.
//!
//! PVE mounts a network file system on every host that has it enabled, and such a host hangs while
//! the server is off. So a machine that serves one must be on while any of those hosts is on, or
//! about to be. Any other kind of storage is needed by the guests that use it, and by a host that
//! boots: PVE starts its guests before `spot` can read what they use.
//!
//! The hooks of a machine may disable its storage while it sleeps. The mount is then no reason, so
//! that they get to run, unless it is a [`LastingMount`]. PVE does not list a disabled storage, but
//! the guests that need it still wake its server.
//!
//! A server that is itself a host of the cluster gets a reason only until it is up and those guests
//! run. After that the inhibitors keep it on. A lasting reason would draw guests to it, and might
//! end just when they have moved. A guest that serves a storage is needed by the same guests
//! (`dependencies`), and is kept running by the same checks.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::coded;
use spot_model::{HostName, Question, RunState};

use super::desired::DesiredState;
use super::reason::{GuestScope, Reason, ReasonSource, wake_blocks};
use crate::facts::backups::backup_resume::jobs_of;
use crate::facts::guests::state_storage::starts_at_boot;
use crate::facts::priority::order::Wish;
use crate::facts::priority::outage;
use crate::facts::priority::pause::pause_against;
use crate::facts::storages::served::{LastingMount, ServedStorage, lasting_mount, served};
use crate::facts::windows::timed;
use crate::facts::{Facts, Guest};

/// A host unmounts its storages after it has left the cluster.
const MAX_UNMOUNT_TIME: Duration = Duration::from_secs(120);
/// PVE has started the guests of a host within this time after its boot.
const MAX_STARTUP_TIME: Duration = Duration::from_secs(900);

/// The reasons of `server`, given those of the cluster's hosts.
pub fn reasons(
    facts: &Facts<'_>,
    server: &HostName,
    hosts: &BTreeMap<HostName, DesiredState>,
) -> Vec<Reason> {
    let mut reasons: Vec<Reason> = served(facts, server)
        .filter_map(|storage| reason_to_serve(facts, server, storage, hosts.get(storage.host)))
        .collect();
    if reasons.is_empty() || outage::suspends(facts, server) {
        return Vec::new();
    }

    reasons.retain(|reason| pause_against(facts, server, Wish::demand(reason.since)).is_none());
    reasons
}

/// Whether a machine is in use by the cluster, so that nobody can have meant it to go off.
pub(crate) fn in_use(facts: &Facts<'_>, machine: &HostName) -> bool {
    facts.open_windows(machine).iter().any(|window| window.for_backups)
        || served(facts, machine)
            .any(|storage| reason_to_serve(facts, machine, storage, None).is_some())
}

/// The reason that one host's use of a storage gives its server. `user` is the desired state of
/// that host.
fn reason_to_serve(
    facts: &Facts<'_>,
    server: &HostName,
    storage: ServedStorage<'_>,
    user: Option<&DesiredState>,
) -> Option<Reason> {
    let host = storage.host;
    let reasons: &[Reason] = match user {
        Some(user) if user.left_alone.is_none() => &user.reasons,
        Some(_) | None => &[],
    };
    let wanted_since = wanted_since(facts, host, reasons);
    let since = needed_since(facts, server, host, wanted_since)?;

    let is_machine = facts.seen.is_machine(server);
    let source = if is_machine { ReasonSource::Use } else { ReasonSource::Fetch };
    if is_machine && let Some(text) = need_of_host(facts, server, storage) {
        return Some(Reason::new(source, text, since));
    }

    let guest = facts
        .guests_on(host)
        .filter(|guest| {
            guest.facts(facts.seen).is_some_and(|config| config.needed.contains(storage.name))
        })
        .find(|guest| guest_needs_server(facts, *guest, server, reasons, wanted_since));
    let Some(guest) = guest else {
        let relies_on_hooks = is_machine && (storage.is_mounted() || !storage.is_enabled);
        let guest = facts.guests_on(host).find(|guest| {
            relies_on_hooks && may_need(facts, *guest, storage.name, wanted_since.is_some())
        })?;
        let text = coded!(
            REASONS,
            "storage/maybe",
            guest = guest.vmid,
            user = host,
            storage = storage.name
        );
        return Some(Reason::new(source, text, since));
    };

    // A request for the guest is new demand, however long its host has been on.
    let since = reasons
        .iter()
        .filter(|reason| reason.guests == GuestScope::Only(guest.vmid))
        .map(|request| request.since)
        .fold(since, Timestamp::max);
    let text =
        coded!(REASONS, "storage/guest", guest = guest.vmid, user = host, storage = storage.name);
    Some(Reason::new(source, text, since))
}

/// The code and sentence of the reason that the host of `storage` gives a `machine`, whatever its
/// guests use: it has the storage mounted, or it boots.
fn need_of_host(
    facts: &Facts<'_>,
    machine: &HostName,
    storage: ServedStorage<'_>,
) -> Option<(&'static str, String)> {
    let user = storage.host;
    if !storage.is_enabled {
        // A job may be added while the machine sleeps, and would fail on the disabled storage.
        let Some(LastingMount::Backup(job)) = lasting_mount(facts, machine, storage.name) else {
            return None;
        };
        let is_woken_for_job = job
            .storage
            .as_ref()
            .is_some_and(|target| facts.policy.is_on_for_backups(machine, target));
        return (storage.is_mounted() && !is_woken_for_job).then(|| {
            coded!(REASONS, "storage/backup", user, storage = storage.name, job = job.id)
        });
    }

    let is_up = facts.seen.is_member(machine) && facts.ledger.host(machine).ready.is_some();
    let mount = if storage.is_mounted() {
        // No hook has disabled the storage of a machine that is down, so its mounts hang.
        lasting_mount(facts, machine, storage.name).or((!is_up).then_some(LastingMount::Plain))
    } else {
        None
    };

    let storage = storage.name;
    match mount {
        Some(LastingMount::LeftEnabled) => Some(coded!(REASONS, "storage/hooks", user, storage)),
        Some(LastingMount::Backup(job)) => {
            Some(coded!(REASONS, "storage/backup", user, storage, job = job.id))
        }
        None if !may_be_booting(facts, user) => None,
        Some(LastingMount::Plain) | None => Some(coded!(REASONS, "storage", user, storage)),
    }
}

/// Whether `guest` may need a `storage` that hooks disable, without being known to: it runs and its
/// configuration cannot be read, or its host is about to boot and then starts it or backs it up.
///
/// A running guest that was only not asked about yet does not count. Otherwise each start of the
/// service would wake the server. The inhibitors wait for its configuration.
fn may_need(facts: &Facts<'_>, guest: Guest<'_>, storage: &str, is_host_wanted: bool) -> bool {
    if is_on(facts, &guest.host) {
        // PVE does not answer for a guest that is being hibernated or moved.
        return guest.phase.is_running()
            && facts.seen.gap(&Question::Guest(guest.vmid)).is_some()
            && !facts.ledger.has_request_for(guest.vmid);
    }

    let config = facts.seen.guest_facts(guest.vmid);
    let will_be_used = || {
        starts_at_boot(facts, guest)
            || timed::should_run(facts, guest)
            || jobs_of(facts, guest).next().is_some()
    };
    is_host_wanted && config.is_none_or(|config| config.needed.contains(storage)) && will_be_used()
}

/// Whether a guest with a disk on a storage of `server` is a reason for that server now.
/// `host_reasons` and `host_wanted_since` describe the guest's own host.
fn guest_needs_server(
    facts: &Facts<'_>,
    guest: Guest<'_>,
    server: &HostName,
    host_reasons: &[Reason],
    host_wanted_since: Option<Timestamp>,
) -> bool {
    // A machine stays on for as long as the guest may be running.
    if facts.seen.is_machine(server) && guest.status.may_run() {
        return true;
    }
    // A host of the cluster is only woken for a running guest. Then the inhibitors keep it on.
    if is_on(facts, &guest.host) && guest.status == RunState::Running {
        return !facts.seen.is_member(server);
    }
    // Somebody has asked for this very guest.
    if host_reasons.iter().any(|reason| reason.guests == GuestScope::Only(guest.vmid)) {
        return true;
    }
    // A wake for upkeep starts only the guests with "Start at boot", and those that they need.
    let is_only_upkeep = host_reasons.iter().all(|reason| reason.source == ReasonSource::Upkeep);
    let has_users = facts.dependencies.users_of(guest.vmid).next().is_some();
    if is_only_upkeep && !starts_at_boot(facts, guest) && !has_users {
        return false;
    }
    // The guest is due to be started, and its host has a reason to be on.
    host_wanted_since.is_some() && timed::should_run(facts, guest)
}

/// Since when `host` has had these `reasons`; `None` if it has none, or is left off in spite of
/// them.
fn wanted_since(facts: &Facts<'_>, host: &HostName, reasons: &[Reason]) -> Option<Timestamp> {
    let since = reasons.iter().map(|reason| reason.since).min()?;
    let will_be_on = is_on(facts, host) || wake_blocks::may_wake(facts, host, reasons).is_ok();
    will_be_on.then_some(since)
}

fn is_on(facts: &Facts<'_>, host: &HostName) -> bool {
    facts.seen.is_member(host) || facts.ledger.host(host).member
}

/// Since when `host` may use the storages of `server`: it is on, is about to be, or has left the
/// cluster a moment ago and still unmounts them.
pub(crate) fn needed_since(
    facts: &Facts<'_>,
    server: &HostName,
    host: &HostName,
    wanted_since: Option<Timestamp>,
) -> Option<Timestamp> {
    let record = facts.ledger.host(host);
    if is_on(facts, host) {
        let came_up = if record.off.is_none() { record.came_up } else { None };
        return came_up.or(record.since).or(wanted_since);
    }

    let unmounts = record.since.is_some_and(|left| facts.now < left + MAX_UNMOUNT_TIME);
    // A host that unmounts keeps a server on, but wakes none.
    if unmounts && is_on(facts, server) { wanted_since.or(record.came_up) } else { wanted_since }
}

/// Whether PVE may still start guests of `host` by itself.
fn may_be_booting(facts: &Facts<'_>, host: &HostName) -> bool {
    let record = facts.ledger.host(host);
    let reported = facts.seen.hosts.get(host).and_then(|observed| observed.up_since(facts.now));
    let booted = reported.or(record.booted).or(record.since);
    !is_on(facts, host) || booted.is_none_or(|booted| facts.now < booted + MAX_STARTUP_TIME)
}
