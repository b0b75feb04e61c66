//! Reads journals of schema 1, which described hosts and guests differently.
//!
//! Their snapshot is converted once, and each later entry is translated before it is applied.
//! Everything with an unchanged meaning is read as it is.
//!
//! These journals do not say how a guest stopped unless `spot` had stopped it. Such a guest stays
//! off, and `spot status` names it. They also do not say how a host that is on came up; this is
//! decided when it next answers.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::Deserialize;
use serde_json::Value;
use spot_messages::phrase;
use spot_model::{GuestKind, HostName, Vmid};
use spot_planner::ledger::{
    AttemptKind, BY_HAND, BlockKey, BlockRecord, Entry, Failure, GuestState, Home, HostRecord,
    LastGuestEvent, LastMigration, Lease, LeaseOrigin, LeaveCause, Ledger, OffRecord, StopCause,
    Wants,
};

use super::snapshots;

/// In schema 1, a guest that was started manually kept its host on for this long.
const MANUAL_START_LEASE: std::time::Duration = std::time::Duration::from_secs(24 * 3600);

/// The parts of an old snapshot that need conversion.
#[derive(Deserialize)]
struct OldSnapshot {
    hosts: BTreeMap<HostName, OldHost>,
    guests: Vec<(Vmid, OldGuest)>,
    leases: BTreeMap<HostName, OldLease>,
    emptying: BTreeMap<HostName, String>,
    frozen: BTreeMap<HostName, String>,
    #[serde(rename = "held")]
    blocked: Vec<(BlockKey, String)>,
    #[serde(rename = "standing")]
    block_times: Vec<(BlockKey, OldBlockTimes)>,
    noted_at: Option<Timestamp>,
}

#[derive(Deserialize)]
struct OldHost {
    presence: String,
    left: Option<(Timestamp, LeaveCause)>,
    #[serde(default)]
    shut_without_quorum: bool,
    #[serde(default)]
    failed_wakes: u32,
    last_failed_wake: Option<Timestamp>,
    last_failed_stop: Option<Timestamp>,
    #[serde(rename = "deadly")]
    last_failed_arrival: Option<Timestamp>,
    #[serde(default, rename = "deaths")]
    failed_arrivals: u32,
}

#[derive(Deserialize)]
struct OldLease {
    wants: Wants,
    until: Option<Timestamp>,
    because: Option<String>,
    by: String,
    granted: Timestamp,
    guest: Option<Vmid>,
}

#[derive(Deserialize)]
struct OldGuest {
    name: Option<String>,
    memory_bytes: Option<u64>,
    parked: Option<OldStop>,
    asked: Option<OldRequest>,
    #[serde(rename = "back")]
    running: Option<OldStart>,
    placed: Option<LastMigration>,
    home: Option<HostName>,
    started_again: Option<(HostName, Timestamp)>,
    #[serde(default)]
    failures: u32,
    last_failure: Option<Timestamp>,
    failed_because: Option<String>,
}

#[derive(Deserialize)]
struct OldStop {
    kind: GuestKind,
    host: HostName,
    how: StopCause,
    at: Timestamp,
    #[serde(default)]
    beside: BTreeSet<Vmid>,
}

#[derive(Deserialize)]
struct OldRequest {
    host: HostName,
    until: Timestamp,
    by: String,
    at: Timestamp,
}

#[derive(Deserialize)]
struct OldStart {
    host: HostName,
    at: Timestamp,
}

#[derive(Deserialize)]
struct OldBlockTimes {
    since: Timestamp,
    told: Timestamp,
}

/// The entries that were leases in all but their names.
#[derive(Deserialize)]
#[serde(tag = "entry", rename_all = "snake_case")]
enum OldLeaseEntry {
    LeaseFollowed { guest: Vmid, from: HostName, to: HostName },
    GuestAsked { guest: Vmid, host: HostName, until: Timestamp, by: String },
    GuestStartedLate { guest: Vmid, host: HostName, started: Option<Timestamp> },
}

/// Converts a snapshot of schema 1.
pub(super) fn snapshot(mut value: Value) -> serde_json::Result<Ledger> {
    let old = OldSnapshot::deserialize(&value)?;

    // This field kept its name but changed its meaning; all others are read as they are.
    if let Some(fields) = value.as_object_mut() {
        fields.remove("guests");
    }
    let mut ledger = snapshots::read_fields(value)?;

    let noted_at = old.noted_at.unwrap_or_default();
    for (host, old_host) in old.hosts {
        old_host.convert(ledger.hosts.entry(host).or_default());
    }

    let mut commands: Vec<(Timestamp, Entry)> = Vec::new();
    // A freeze ended a drain.
    for (host, by) in old.emptying.into_iter().filter(|(host, _)| !old.frozen.contains_key(host)) {
        commands.push((noted_at, Entry::DrainRequested { host, by, command: None }));
    }
    for (host, by) in old.frozen {
        commands.push((noted_at, Entry::Frozen { host, by }));
    }
    for (host, lease) in old.leases {
        commands.push((lease.granted, lease.into_entry(&host)));
    }
    for (vmid, guest) in old.guests {
        commands.extend(guest.convert(&mut ledger, vmid));
    }

    for (at, entry) in commands {
        let written = ledger.write(at, &entry, &[]);
        debug_assert!(written.is_ok(), "what people asked is never out of order");
    }
    // Writing the commands has overwritten this time.
    ledger.noted_at = old.noted_at;

    let block_times: BTreeMap<BlockKey, OldBlockTimes> = old.block_times.into_iter().collect();
    for (key, sentence) in old.blocked {
        let times = block_times.get(&key);
        let since = times.map_or(noted_at, |times| times.since);
        let reported_at = times.map_or(noted_at, |times| times.told);
        let block = BlockRecord { since, reported_at, sentence, ..BlockRecord::default() };
        ledger.blocked.insert(key, block);
    }

    Ok(ledger)
}

impl OldHost {
    fn convert(self, record: &mut HostRecord) {
        record.member = self.presence == "awake";
        if !record.member
            && let Some((at, by)) = self.left
        {
            // `in_order` marks a manual shutdown during which the cluster lost its quorum.
            record.off = Some(OffRecord { at, by, gone: None, in_order: self.shut_without_quorum });
        }

        let failures = [
            (AttemptKind::Wake, self.failed_wakes, self.last_failed_wake),
            (AttemptKind::PowerOff, 1, self.last_failed_stop),
            (AttemptKind::Arrival, self.failed_arrivals, self.last_failed_arrival),
        ];
        for (tried, times, at) in failures {
            if times > 0
                && let Some(at) = at
            {
                record.failures.insert(tried, Failure { times, at, because: None, to: None });
            }
        }
    }
}

impl OldLease {
    fn into_entry(self, host: &HostName) -> Entry {
        let OldLease { wants, until, because, by, guest, .. } = self;
        match wants {
            Wants::On => Lease { by, until, because, guest, ..Lease::default() }.granted(host),
            Wants::Off => Entry::pause(host, by, until, None),
        }
    }
}

impl OldGuest {
    /// Fills its record, and returns the leases for it.
    fn convert(self, ledger: &mut Ledger, vmid: Vmid) -> Vec<(Timestamp, Entry)> {
        let record = ledger.guests.entry(vmid).or_default();
        record.name = self.name;
        record.memory_bytes = self.memory_bytes;
        record.placed = self.placed;
        record.home = self.home.map(|host| Home { host, since: None });

        if self.failures > 0
            && let Some(at) = self.last_failure
        {
            let failure =
                Failure { times: self.failures, at, because: self.failed_because, to: None };
            record.failures.insert(AttemptKind::Guest, failure);
        }

        record.last = match (self.parked, self.running) {
            (Some(OldStop { kind, host, how, at, beside }), _) => {
                record.kind = Some(kind);
                Some(LastGuestEvent { at, host, what: GuestState::Stopped { how, beside } })
            }
            (None, Some(OldStart { host, at })) => {
                Some(LastGuestEvent { at, host, what: GuestState::Runs })
            }
            (None, None) => None,
        };

        let requested = self.asked.map(|OldRequest { host, until, by, at }| {
            (at, guest_lease(&host, vmid, &by, Some(until), LeaseOrigin::Requested))
        });
        let started = self.started_again.map(|(host, at)| {
            let until = Some(at + MANUAL_START_LEASE);
            (at, guest_lease(&host, vmid, BY_HAND, until, LeaseOrigin::Start))
        });
        requested.into_iter().chain(started).collect()
    }
}

fn guest_lease(
    host: &HostName,
    guest: Vmid,
    by: &str,
    until: Option<Timestamp>,
    origin: LeaseOrigin,
) -> Entry {
    Lease { by: by.to_owned(), origin, until, guest: Some(guest), ..Lease::default() }.granted(host)
}

/// The entry that ends the leases of all holders for `guest`, or else all leases of `host`.
fn leases_ended(host: &HostName, guest: Option<Vmid>, why: String) -> Entry {
    Entry::LeaseEnded { host: host.clone(), why, by: None, guest, ended_by: None, undone: false }
}

/// The entries that stand for one of schema 1, given the state in `ledger`. `old` is the entry as it
/// was stored.
pub(super) fn translate(ledger: &Ledger, at: Timestamp, old: &Value, entry: Entry) -> Vec<Entry> {
    // A host had one lease, and each new one replaced it.
    if let Entry::LeaseOrPause { host, .. } = &entry {
        let ended = leases_ended(host, None, "a newer request replaced it".to_owned());
        return vec![ended, entry];
    }

    match OldLeaseEntry::deserialize(old) {
        Ok(OldLeaseEntry::LeaseFollowed { guest, from, to }) => {
            let leases = &ledger.host(&from).leases;
            let Some(lease) = leases.iter().find(|lease| lease.guest == Some(guest)) else {
                return Vec::new();
            };

            let why = phrase!(CAUSES, "done/runs", guest, host = to);
            let ended = leases_ended(&from, Some(guest), why);
            vec![ended, guest_lease(&to, guest, &lease.by, lease.until, LeaseOrigin::Requested)]
        }
        Ok(OldLeaseEntry::GuestAsked { guest, host, until, by }) => {
            vec![guest_lease(&host, guest, &by, Some(until), LeaseOrigin::Requested)]
        }
        Ok(OldLeaseEntry::GuestStartedLate { guest, host, started }) => {
            let until = started.unwrap_or(at) + MANUAL_START_LEASE;
            vec![guest_lease(&host, guest, BY_HAND, Some(until), LeaseOrigin::Start)]
        }
        Err(_) => vec![entry],
    }
}

/// Finishes the ledger after the last entry of schema 1. How its hosts came up was recorded
/// differently, so it is decided again when they next answer.
pub(super) fn finish(ledger: &mut Ledger) {
    for record in ledger.hosts.values_mut() {
        if record.member {
            record.off = None;
            record.came_up = None;
        }
        record.shutdown_ended = false;
    }
}
