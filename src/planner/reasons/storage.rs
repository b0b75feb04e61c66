//! Storages that a machine or a host serves. A host or guest that needs such a storage gives its
//! server a reason to be on, and so does a guest that names the server in its `needs`.
//!
//! The graph has these needs. This module adds whether their users are on, or are going to be.
//!
//! A server that is itself a host of the cluster gets a reason only until it is up and those guests
//! run. After that the inhibitors keep it on. A lasting reason would draw guests to it, and might
//! end just when they have moved. A guest that serves a storage is started by
//! `plan/guests/needs.rs`.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::coded;
use spot_model::{HostName, Question, RunState};

use super::desired::DesiredState;
use super::reason::{GuestScope, Reason, ReasonSource, wake_blocks};
use crate::facts::backups::backup_resume::jobs_of;
use crate::facts::guests::start_at_boot::is_started_by_boot;
use crate::facts::guests::state_storage::starts_at_boot;
use crate::facts::input::graph::{Edge, Kind, User};
use crate::facts::input::storage_servers::{Server, Source};
use crate::facts::priority::order::Wish;
use crate::facts::priority::outage;
use crate::facts::priority::pause::pause_against;
use crate::facts::windows::timed;
use crate::facts::{Facts, Guest};
use crate::ledger::Experience;

/// A host unmounts its storages after it has left the cluster.
const MAX_UNMOUNT_TIME: Duration = Duration::from_secs(120);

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
    let mut reasons = for_users(facts, server, hosts, will_use);
    reasons.extend(undone_sleep(facts, server));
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
        || !for_users(facts, machine, &BTreeMap::new(), &|_| false).is_empty()
}

/// One reason for each storage of `server` and each host that needs it now.
fn for_users(
    facts: &Facts<'_>,
    server: &HostName,
    hosts: &BTreeMap<HostName, DesiredState>,
    will_use: WillUse<'_>,
) -> Vec<Reason> {
    let mut edges: Vec<_> =
        facts.graph.edges_to(&Server::Host(server.clone())).filter(|edge| edge.wakes()).collect();
    // The need of a host explains more than that of a guest, and a certain one more than a guess.
    edges
        .sort_by_key(|edge| (&edge.from, &edge.storage, edge.user != User::Host, !edge.is_certain));

    let mut reasons = Vec::new();
    for of_host in edges.chunk_by(|one, next| one.from == next.from) {
        let host = &of_host[0].from;
        let own_reasons: &[Reason] = match hosts.get(host) {
            Some(desired) if desired.left_alone.is_none() => &desired.reasons,
            Some(_) | None => &[],
        };
        let wanted_since = wanted_since(facts, host, own_reasons);
        let Some(since) = needed_since(facts, server, host, wanted_since) else { continue };

        let is_wanted = wanted_since.is_some();
        let user = UsingHost { facts, host, server, own_reasons, is_wanted, since, will_use };
        for of_storage in of_host.chunk_by(|one, next| one.storage == next.storage) {
            reasons.extend(of_storage.iter().find_map(|edge| user.reason_for(edge)));
        }
    }
    reasons
}

/// A host that is on or is going to be, and a `server` that it or its guests need.
struct UsingHost<'u> {
    facts: &'u Facts<'u>,
    host: &'u HostName,
    server: &'u HostName,
    own_reasons: &'u [Reason],
    is_wanted: bool,
    since: Timestamp,
    will_use: WillUse<'u>,
}

impl UsingHost<'_> {
    fn reason_for(&self, edge: &Edge) -> Option<Reason> {
        let UsingHost { facts, host: user, server, since, .. } = *self;
        let storage = edge.storage_name();
        let is_machine = facts.seen.is_machine(server);
        let source = if is_machine { ReasonSource::Use } else { ReasonSource::Fetch };

        let Some(guest) = edge.guest().and_then(|vmid| facts.guest(vmid)) else {
            let both_are_on = facts.seen.is_member(server) && is_on(facts, user);
            let is_needed = is_machine || (self.is_wanted && !both_are_on);
            return is_needed.then(|| Reason::new(source, need_of_host(edge), since));
        };
        if !edge.is_certain {
            let text = || coded!(REASONS, "storage/maybe", guest = guest.vmid, user, storage);
            let is_needed = is_machine && self.is_worth_a_guess(guest);
            return is_needed.then(|| Reason::new(source, text(), since));
        }
        if !self.needs_server_now(guest, storage) {
            return None;
        }

        // A request for the guest is new demand, however long its host has been on.
        let since = self.requests_for(guest).map(|request| request.since).fold(since, Ord::max);
        let text = if edge.kind == Kind::Declared {
            coded!(REASONS, "storage/needed", guest = guest.vmid, user)
        } else {
            coded!(REASONS, "storage/guest", guest = guest.vmid, user, storage)
        };
        let guests =
            if self.is_by_experience(storage) { GuestScope::All } else { GuestScope::None };
        Some(Reason { guests, ..Reason::new(source, text, since) })
    }

    /// Whether a machine is woken for a `guest` that may need it: that runs and its configuration
    /// cannot be read, or its host is about to boot and then starts it or backs it up.
    ///
    /// A running guest that was only not asked about yet does not count. Otherwise each start of the
    /// service would wake the machine. The inhibitors wait for its configuration.
    fn is_worth_a_guess(&self, guest: Guest<'_>) -> bool {
        let facts = self.facts;
        if is_on(facts, self.host) {
            // PVE does not answer for a guest that is being hibernated or moved.
            return guest.phase.is_running()
                && facts.seen.gap(&Question::Guest(guest.vmid)).is_some()
                && !facts.ledger.has_request_for(guest.vmid);
        }

        self.is_wanted
            && (starts_at_boot(facts, guest)
                || timed::should_run(facts, guest)
                || jobs_of(facts, guest).next().is_some())
    }

    /// Whether a `guest` that has a `storage` of the server runs, or is going to.
    fn needs_server_now(&self, guest: Guest<'_>, storage: &str) -> bool {
        let UsingHost { facts, host, server, is_wanted, .. } = *self;
        // A machine stays on for as long as the guest may be running, or its host unmounts.
        if facts.seen.is_machine(server) && guest.status.may_run() {
            let may_be_in_use =
                is_on(facts, server) && (is_on(facts, host) || unmounts(facts, host));
            if may_be_in_use || guest.status != RunState::Unknown || guest.record.runs().is_some() {
                return true;
            }
        }
        // A host of the cluster is only woken for a running guest. Then the inhibitors keep it on.
        if is_on(facts, host) && guest.status == RunState::Running {
            let awaits_guests = self.is_by_experience(storage) && !self.is_active(storage);
            return !facts.seen.is_member(server) || awaits_guests;
        }

        let is_due = || {
            (is_wanted || is_on(facts, host))
                && timed::should_run(facts, guest)
                && (self.will_use)(guest)
        };
        (is_wanted && is_started_by_boot(facts, guest))
            || self.requests_for(guest).next().is_some()
            || is_due()
    }

    fn requests_for(&self, guest: Guest<'_>) -> impl Iterator<Item = &Reason> {
        let scope = GuestScope::Only(guest.vmid);
        self.own_reasons.iter().filter(move |reason| reason.guests == scope)
    }

    /// Whether the real server of `storage` may be any guest of the server.
    fn is_by_experience(&self, storage: &str) -> bool {
        self.facts.storage_servers.of(storage).any(|found| found.source == Source::Experience)
    }

    fn is_active(&self, storage: &str) -> bool {
        let mut listed = self.facts.seen.storages.iter();
        listed.any(|listed| listed.name == storage && listed.host == *self.host && listed.available)
    }
}

/// Why a host itself needs the server of `edge`.
pub(crate) fn need_of_host(edge: &Edge) -> (&'static str, String) {
    let (user, storage) = (&edge.from, edge.storage_name());
    if edge.kind == Kind::Repeat {
        coded!(REASONS, "storage/repeat", user, storage)
    } else {
        coded!(REASONS, "storage", user, storage)
    }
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

    // A host that unmounts keeps a server on, but wakes none.
    let keeps_it_on = unmounts(facts, host) && is_on(facts, server);
    if keeps_it_on { wanted_since.or(record.came_up) } else { wanted_since }
}

/// Whether a host that is not on has left the cluster only a moment ago.
fn unmounts(facts: &Facts<'_>, host: &HostName) -> bool {
    facts.ledger.host(host).since.is_some_and(|left| facts.now < left + MAX_UNMOUNT_TIME)
}
