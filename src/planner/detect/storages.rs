//! What is learned about network storages: which guests need them, whether a clue to a server was
//! wrong, and what came of a sleep that was undone.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{HostName, ReportedStatus, Vmid};

use crate::facts::Facts;
use crate::facts::input::storage_servers::{INACTIVE_WITHIN, Server, is_on_network};
use crate::ledger::{Entry, Experience, LeaveCause, Presence, ServerRecord, StartNeeds};

/// A host that is woken again has this long to bring a storage back.
const BACK_WITHIN: Duration = Duration::from_mins(30);

pub(super) fn learned(facts: &Facts<'_>) -> Vec<Entry> {
    if !facts.seen.is_complete() || facts.seen.storage_configs().is_none() {
        return Vec::new();
    }

    let needs = facts.seen.guests.keys().filter_map(|vmid| changed_needs(facts, *vmid));
    let wrong_clues = facts
        .storage_servers
        .iter()
        .filter(|found| found.source.may_be_wrong() && works(facts, &found.storage))
        .filter(|found| {
            off_since(facts, &found.server).is_some_and(|at| at + INACTIVE_WITHIN < facts.now)
        })
        .map(|found| judged(&found.storage, &found.server, Experience::Refuted));
    let suspects = facts.ledger.servers.with(Experience::Suspected).filter_map(|record| {
        Some(judged(&record.storage, &record.server, verdict(facts, record)?))
    });

    needs.chain(wrong_clues).chain(suspects).collect()
}

fn judged(storage: &str, server: &Server, experience: Experience) -> Entry {
    Entry::ServerJudged { storage: storage.to_owned(), server: server.clone(), experience }
}

/// Templates have needs too, for their backups.
fn changed_needs(facts: &Facts<'_>, guest: Vmid) -> Option<Entry> {
    let config = facts.seen.guest_facts(guest)?;
    let is_remote = |storage: &&str| {
        is_on_network(facts.seen, storage)
            || facts.storage_servers.has_server(storage)
            || facts.links.hosts_that_mount(storage).next().is_some()
    };

    let storages = facts.links.of_guest(guest)?.for_start.iter().copied().filter(is_remote);
    let mut needs = StartNeeds { storages: storages.map(str::to_owned).collect(), onboot: false };
    let rule = facts.guest(guest).and_then(|guest| guest.rule);
    needs.onboot = config.onboot
        && (!needs.storages.is_empty() || rule.is_some_and(|rule| !rule.needs.is_empty()));

    let known = facts.ledger.start_needs.get(&guest).cloned().unwrap_or_default();
    (needs != known).then_some(Entry::GuestNeeds { guest, needs })
}

/// Whether a host that sends reports has `storage` active.
fn works(facts: &Facts<'_>, storage: &str) -> bool {
    let reports = |host: &HostName| {
        facts.seen.is_member(host)
            && facts
                .seen
                .hosts
                .get(host)
                .is_some_and(|host| host.reported == ReportedStatus::Online)
    };
    let mut listed = facts.seen.storages.iter();
    listed.any(|listed| listed.name == storage && listed.available && reports(&listed.host))
}

/// When `server` was seen to stop, if it is still off. A lost host may only be out of reach.
fn off_since(facts: &Facts<'_>, server: &Server) -> Option<Timestamp> {
    match server {
        Server::Host(host) => {
            let record = facts.ledger.host(host);
            let is_off = record.presence() == Presence::Off && facts.ledger.waking(host).is_none();
            let off = record.off.filter(|off| is_off && off.by != LeaveCause::BeforeFirstLook)?;
            Some(off.gone(facts.now))
        }
        Server::Guest(vmid) => {
            let guest = facts.guest(*vmid)?;
            let host = facts.ledger.host(&guest.host);
            let may_run = guest.record.runs().is_some()
                || guest.status.may_run() && host.member
                || host.presence() == Presence::Lost
                || facts.ledger.waking(&guest.host).is_some();
            if may_run { None } else { guest.record.last_event_at() }
        }
    }
}

/// What the wake of a suspected host has shown; `None` while that is open.
fn verdict(facts: &Facts<'_>, suspicion: &ServerRecord) -> Option<Experience> {
    let Server::Host(host) = &suspicion.server else { return Some(Experience::Refuted) };
    if !works(facts, &suspicion.storage) {
        return (suspicion.since + BACK_WITHIN < facts.now).then_some(Experience::Refuted);
    }

    // The power-off may have been called off, and then only its guests had stopped.
    let has_returned = facts.ledger.host(host).since > Some(suspicion.since)
        || facts
            .guests_on(host)
            .any(|guest| guest.record.runs().is_some_and(|run| run.at > suspicion.since));
    let is_back = facts.seen.is_member(host) && has_returned;
    Some(if is_back { Experience::Confirmed } else { Experience::Refuted })
}
