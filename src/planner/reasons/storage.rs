//! Storages that a machine or a host serves. A host or guest that needs such a storage gives its
//! server a reason to be on.
//!
//! A storage is needed by the guests that use it, and by a host that has mounted it without PVE. If
//! the policy names it for a machine, a host that boots needs it too: its guests may use it in a way
//! that PVE cannot see.
//!
//! The hooks of a machine may disable its storage while it sleeps. PVE does not list a disabled
//! storage, but the guests that need it still wake its server.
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
use crate::facts::input::storage_links::ServedStorage;
use crate::facts::input::storage_servers::{Server, Source};
use crate::facts::priority::order::Wish;
use crate::facts::priority::outage;
use crate::facts::priority::pause::pause_against;
use crate::facts::storages::boot_order::is_started_by_boot;
use crate::facts::windows::timed;
use crate::facts::{Facts, Guest};
use crate::ledger::Experience;

/// A host unmounts its storages after it has left the cluster.
const MAX_UNMOUNT_TIME: Duration = Duration::from_secs(120);
/// PVE has started the guests of a host within this time after its boot.
const MAX_STARTUP_TIME: Duration = Duration::from_secs(900);

/// Says whether a stopped guest that should run will use its storages while its host is on for its
/// present reasons.
pub type WillUse<'w> = &'w dyn Fn(Guest<'_>) -> bool;

/// The reasons of `server`, given those of the cluster's hosts.
pub fn reasons(
    facts: &Facts<'_>,
    server: &HostName,
    hosts: &BTreeMap<HostName, DesiredState>,
    will_use: WillUse<'_>,
) -> Vec<Reason> {
    let mut reasons: Vec<Reason> = facts
        .links
        .served_by(server)
        .iter()
        .filter_map(|storage| {
            reason_to_serve(facts, server, storage, hosts.get(storage.host), will_use)
        })
        .chain(undone_sleep(facts, server))
        .collect();
    if reasons.is_empty() || outage::suspends(facts, server) {
        return Vec::new();
    }

    reasons.retain(|reason| pause_against(facts, server, Wish::demand(reason.since)).is_none());
    reasons
}

/// The reason of a host whose sleep may have taken a storage away. Its guests are started too,
/// because any of them may be the server.
fn undone_sleep(facts: &Facts<'_>, host: &HostName) -> Option<Reason> {
    let mut suspected = facts.ledger.servers.with(Experience::Suspected);
    let record =
        suspected.find(|record| matches!(&record.server, Server::Host(name) if name == host))?;

    let text = coded!(REASONS, "storage/suspected", storage = record.storage);
    Some(Reason { guests: GuestScope::All, ..Reason::new(ReasonSource::Use, text, record.since) })
}

/// Whether a machine is in use by the cluster, so that nobody can have meant it to go off.
pub(crate) fn in_use(facts: &Facts<'_>, machine: &HostName) -> bool {
    facts.open_windows(machine).iter().any(|window| window.for_backups)
        || facts
            .links
            .served_by(machine)
            .iter()
            .any(|storage| reason_to_serve(facts, machine, storage, None, &|_| false).is_some())
}

/// The reason that one host's use of a storage gives its server. `user` is the desired state of
/// that host.
fn reason_to_serve(
    facts: &Facts<'_>,
    server: &HostName,
    storage: &ServedStorage<'_>,
    user: Option<&DesiredState>,
    will_use: WillUse<'_>,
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
    if is_needed_by_host(facts, server, storage, wanted_since.is_some()) {
        let text = coded!(REASONS, "storage", user = host, storage = storage.name);
        return Some(Reason::new(source, text, since));
    }

    let guest = facts
        .guests_on(host)
        .filter(|guest| facts.storages_of(*guest).is_some_and(|known| known.needs(&storage.name)))
        .find(|guest| {
            let is_due = || {
                (wanted_since.is_some() || is_on(facts, host))
                    && timed::should_run(facts, *guest)
                    && will_use(*guest)
            };
            guest_needs_server(facts, *guest, server, storage, reasons, wanted_since, is_due)
        });
    let Some(guest) = guest else {
        let guest = facts
            .guests_on(host)
            .find(|guest| is_machine && may_need(facts, *guest, storage, wanted_since.is_some()))?;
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
    let guests =
        if storage.source == Source::Experience { GuestScope::All } else { GuestScope::None };
    Some(Reason { guests, ..Reason::new(source, text, since) })
}

/// Whether the host of `storage` gives `server` a reason, whatever its guests use.
fn is_needed_by_host(
    facts: &Facts<'_>,
    server: &HostName,
    storage: &ServedStorage<'_>,
    is_host_wanted: bool,
) -> bool {
    if !facts.seen.is_machine(server) {
        let both_are_on = facts.seen.is_member(server) && is_on(facts, storage.host);
        return storage.is_always_needed && is_host_wanted && !both_are_on;
    }
    storage.is_always_needed
        || (storage.is_declared_for_guests()
            && storage.is_enabled
            && may_be_booting(facts, storage.host))
}

/// Whether `guest` may need the `storage` of a machine, without being known to: it runs and its
/// configuration cannot be read, or its host is about to boot and then starts it or backs it up.
///
/// A running guest that was only not asked about yet does not count. Otherwise each start of the
/// service would wake the server. The inhibitors wait for its configuration.
fn may_need(
    facts: &Facts<'_>,
    guest: Guest<'_>,
    storage: &ServedStorage<'_>,
    is_host_wanted: bool,
) -> bool {
    let config = facts.seen.storage_configs().and_then(|configs| configs.get(&storage.name));
    let is_for_disks =
        storage.is_declared_for_guests() || config.is_some_and(|config| config.content.holds_disks);
    if is_on(facts, &guest.host) {
        // PVE does not answer for a guest that is being hibernated or moved.
        return is_for_disks
            && guest.phase.is_running()
            && facts.seen.gap(&Question::Guest(guest.vmid)).is_some()
            && !facts.ledger.has_request_for(guest.vmid);
    }

    // The journal has the network cards of every guest whose configuration was ever read.
    let was_never_read =
        facts.seen.guest_facts(guest.vmid).is_none() && guest.record.macs.is_empty();
    let may_use_it = match facts.storages_of(guest) {
        Some(known) => known.for_start.contains(storage.name.as_str()),
        None => storage.is_declared_for_guests() || (is_for_disks && was_never_read),
    };
    let will_be_used = || {
        starts_at_boot(facts, guest)
            || timed::should_run(facts, guest)
            || jobs_of(facts, guest).next().is_some()
    };
    is_host_wanted && may_use_it && will_be_used()
}

/// Whether a guest with a disk on a storage of `server` is a reason for that server now.
/// `host_reasons` and `host_wanted_since` describe the guest's own host, and `is_due` says whether
/// `spot` starts the guest or PVE backs it up.
fn guest_needs_server(
    facts: &Facts<'_>,
    guest: Guest<'_>,
    server: &HostName,
    storage: &ServedStorage<'_>,
    host_reasons: &[Reason],
    host_wanted_since: Option<Timestamp>,
    is_due: impl Fn() -> bool,
) -> bool {
    // A machine stays on for as long as the guest may be running.
    if facts.seen.is_machine(server) && guest.status.may_run() {
        return true;
    }
    // A host of the cluster is only woken for a running guest. Then the inhibitors keep it on.
    if is_on(facts, &guest.host) && guest.status == RunState::Running {
        let awaits_guests = storage.source == Source::Experience && !is_active(facts, storage);
        return !facts.seen.is_member(server) || awaits_guests;
    }
    if host_wanted_since.is_some() && is_started_by_boot(facts, guest) {
        return true;
    }
    // Somebody has asked for this very guest.
    host_reasons.iter().any(|reason| reason.guests == GuestScope::Only(guest.vmid)) || is_due()
}

fn is_active(facts: &Facts<'_>, storage: &ServedStorage<'_>) -> bool {
    let mut listed = facts.seen.storages.iter();
    listed.any(|listed| {
        listed.name == storage.name && listed.host == *storage.host && listed.available
    })
}

/// Since when `host` has had these `reasons`; `None` if it has none, or is left off in spite of
/// them.
pub(crate) fn wanted_since(
    facts: &Facts<'_>,
    host: &HostName,
    reasons: &[Reason],
) -> Option<Timestamp> {
    let since = reasons.iter().map(|reason| reason.since).min()?;
    if is_on(facts, host) {
        return Some(since);
    }
    wake_blocks::may_wake(facts, host, reasons).ok()?;

    // A window that was open all along counts only from when the host was no longer kept off.
    let resumed = facts.ledger.uses.resumed.get(host).copied();
    let ends = facts.ledger.host(host).ends_of_times_off().filter(|end| *end <= facts.now);
    Some(ends.chain(resumed).fold(since, Timestamp::max))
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
