//! Converts journals of schema 1.
//!
//! A snapshot is converted once, and each later entry is translated before it is applied.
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

use super::entry::{Entry, LeaveCause, StopCause, Wants};
use super::failure::{AttemptKind, Failure};
use super::guest::{GuestState, Home, LastGuestEvent};
use super::host::OffRecord;
use super::lease::{Lease, LeaseOrigin};
use super::{BY_HAND, PausedBy};
use super::{BlockKey, BlockRecord, Ledger};

/// How long a guest that was started manually was not interrupted.
const AT_WORK: std::time::Duration = std::time::Duration::from_secs(24 * 3600);

/// The parts of an old snapshot that need conversion.
#[derive(Deserialize)]
struct Then {
    hosts: BTreeMap<HostName, HostThen>,
    guests: Vec<(Vmid, GuestThen)>,
    leases: BTreeMap<HostName, LeaseThen>,
    emptying: BTreeMap<HostName, String>,
    frozen: BTreeMap<HostName, String>,
    held: Vec<(BlockKey, String)>,
    standing: Vec<(BlockKey, StandingThen)>,
    noted_at: Option<Timestamp>,
}

#[derive(Deserialize)]
struct HostThen {
    presence: String,
    left: Option<(Timestamp, LeaveCause)>,
    #[serde(default)]
    shut_without_quorum: bool,
    #[serde(default)]
    failed_wakes: u32,
    last_failed_wake: Option<Timestamp>,
    last_failed_stop: Option<Timestamp>,
    deadly: Option<Timestamp>,
    #[serde(default)]
    deaths: u32,
}

#[derive(Deserialize)]
struct LeaseThen {
    wants: Wants,
    until: Option<Timestamp>,
    because: Option<String>,
    by: String,
    granted: Timestamp,
    guest: Option<Vmid>,
}

#[derive(Deserialize)]
struct GuestThen {
    name: Option<String>,
    memory_bytes: Option<u64>,
    parked: Option<ParkedThen>,
    asked: Option<AskedThen>,
    back: Option<BackThen>,
    placed: Option<super::learned::LastMigration>,
    home: Option<HostName>,
    started_again: Option<(HostName, Timestamp)>,
    #[serde(default)]
    failures: u32,
    last_failure: Option<Timestamp>,
    failed_because: Option<String>,
}

#[derive(Deserialize)]
struct ParkedThen {
    kind: GuestKind,
    host: HostName,
    how: StopCause,
    at: Timestamp,
    #[serde(default)]
    beside: BTreeSet<Vmid>,
}

#[derive(Deserialize)]
struct AskedThen {
    host: HostName,
    until: Timestamp,
    by: String,
    at: Timestamp,
}

#[derive(Deserialize)]
struct BackThen {
    host: HostName,
    at: Timestamp,
}

#[derive(Deserialize)]
struct StandingThen {
    since: Timestamp,
    told: Timestamp,
}

/// Reads a snapshot of schema 2 or later.
///
/// Up to schema 5 a manual shutdown was also kept as a pause, and had ended when there was none.
/// The first versions, which kept `power_off_asked` with each host, did not store that pause.
pub fn read(text: &str) -> serde_json::Result<Ledger> {
    let mut ledger: Ledger = serde_json::from_str(text)?;
    if !text.contains("\"shutdown_ended\":") && !text.contains("\"power_off_asked\":") {
        for record in ledger.hosts.values_mut() {
            record.shutdown_ended = record.manual_shutdown().is_some() && record.pauses.is_empty();
            record.pauses.retain(|pause| pause.by != PausedBy::Shutdown);
        }
    }
    Ok(ledger)
}

/// Converts a snapshot of schema 1.
pub fn snapshot(text: &str) -> serde_json::Result<Ledger> {
    let mut value: Value = serde_json::from_str(text)?;
    let then = Then::deserialize(&value)?;
    // This field kept its name but changed its meaning; all others are read as they are.
    if let Some(fields) = value.as_object_mut() {
        fields.remove("guests");
    }
    let mut ledger = Ledger::deserialize(value)?;
    let noted = then.noted_at.unwrap_or_default();
    for (host, old) in then.hosts {
        let record = ledger.host_mut(&host);
        record.member = old.presence == "awake";
        if let Some((at, by)) = old.left.filter(|_| !record.member) {
            record.off = Some(OffRecord { at, by, gone: None, in_order: old.shut_without_quorum });
        }
        let failures = [
            (AttemptKind::Wake, old.failed_wakes, old.last_failed_wake),
            (AttemptKind::PowerOff, 1, old.last_failed_stop),
            (AttemptKind::Arrival, old.deaths, old.deadly),
        ];
        for (tried, times, at) in failures {
            if let Some(at) = at.filter(|_| times > 0) {
                record.failures.insert(tried, Failure { times, at, because: None, to: None });
            }
        }
    }
    let mut asked: Vec<(Timestamp, Entry)> = Vec::new();
    for (host, by) in then.emptying {
        asked.push((noted, Entry::DrainRequested { host, by, command: None }));
    }
    for (host, by) in then.frozen {
        asked.push((noted, Entry::Frozen { host, by, keeps_drain: false }));
    }
    for (host, old) in then.leases {
        let LeaseThen { wants, until, because, by, granted, guest } = old;
        let lease = match wants {
            Wants::On => Lease { by, until, because, guest, ..Lease::default() }.granted(&host),
            Wants::Off => Entry::pause(&host, &by, until, None),
        };
        asked.push((granted, lease));
    }
    for (vmid, old) in then.guests {
        asked.extend(old.convert(&mut ledger, vmid));
    }
    for (at, entry) in asked {
        let taken = ledger.write(at, &entry, &[]);
        debug_assert!(taken.is_ok(), "what people asked is never out of order");
    }
    ledger.noted_at = then.noted_at;
    let since: BTreeMap<BlockKey, StandingThen> = then.standing.into_iter().collect();
    for (key, sentence) in then.held {
        let (since, told) = since.get(&key).map_or((noted, noted), |it| (it.since, it.told));
        ledger.blocked.insert(
            key,
            BlockRecord { since, reported_at: told, sentence, ..BlockRecord::default() },
        );
    }
    Ok(ledger)
}

impl GuestThen {
    /// Fills its record, and returns the leases for it.
    fn convert(self, ledger: &mut Ledger, vmid: Vmid) -> Vec<(Timestamp, Entry)> {
        let record = ledger.guest_mut(vmid);
        (record.name, record.memory_bytes) = (self.name, self.memory_bytes);
        record.placed = self.placed;
        record.home = self.home.map(|host| Home { host, since: None });
        if let Some(at) = self.last_failure.filter(|_| self.failures > 0) {
            let (times, because) = (self.failures, self.failed_because);
            record.failures.insert(AttemptKind::Guest, Failure { times, at, because, to: None });
        }
        record.last = match (self.parked, self.back) {
            (Some(ParkedThen { kind, host, how, at, beside }), _) => {
                record.kind = Some(kind);
                Some(LastGuestEvent { at, host, what: GuestState::Stopped { how, beside } })
            }
            (None, Some(BackThen { host, at })) => {
                Some(LastGuestEvent { at, host, what: GuestState::Runs })
            }
            (None, None) => None,
        };
        let asked = self.asked.map(|AskedThen { host, until, by, at }| {
            (at, grant(&host, vmid, &by, Some(until), LeaseOrigin::Requested))
        });
        let started = self.started_again.map(|(host, at)| {
            (at, grant(&host, vmid, BY_HAND, Some(at + AT_WORK), LeaseOrigin::Start))
        });
        asked.into_iter().chain(started).collect()
    }
}

fn grant(
    host: &HostName,
    guest: Vmid,
    by: &str,
    until: Option<Timestamp>,
    origin: LeaseOrigin,
) -> Entry {
    let (by, guest) = (by.to_owned(), Some(guest));
    Lease { by, origin, until, guest, ..Lease::default() }.granted(host)
}

/// Translates an entry of schema 1, given the state in `ledger`.
#[expect(clippy::wildcard_enum_match_arm, reason = "all others say today what they said then")]
pub fn translate(ledger: &Ledger, at: Timestamp, entry: Entry) -> Vec<Entry> {
    match &entry {
        // A host had one lease, and each new one replaced it.
        Entry::LeaseOrPause { host, .. } => {
            let (host, why) = (host.clone(), "a newer lease replaced it".to_owned());
            vec![
                Entry::LeaseEnded {
                    host,
                    why,
                    by: None,
                    guest: None,
                    ended_by: None,
                    undone: false,
                },
                entry,
            ]
        }
        Entry::LeaseFollowed { guest, from, to } => {
            let leases = &ledger.host(from).leases;
            let Some(lease) = leases.iter().find(|lease| lease.guest == Some(*guest)) else {
                return Vec::new();
            };
            let (host, why) = (from.clone(), phrase!(CAUSES, "done/runs", guest, host = to));
            let ended = Entry::LeaseEnded {
                host,
                why,
                by: None,
                guest: Some(*guest),
                ended_by: None,
                undone: false,
            };
            vec![ended, grant(to, *guest, &lease.by, lease.until, LeaseOrigin::Requested)]
        }
        Entry::GuestAsked { guest, host, until, by, .. } => {
            vec![grant(host, *guest, by, Some(*until), LeaseOrigin::Requested)]
        }
        Entry::GuestStartedLate { guest, host, started } => {
            let until = started.unwrap_or(at) + AT_WORK;
            vec![grant(host, *guest, BY_HAND, Some(until), LeaseOrigin::Start)]
        }
        other => vec![other.clone()],
    }
}

/// Finishes a converted journal: how its hosts came up was recorded differently, so it is decided
/// again when they next answer.
pub fn over(mut ledger: Ledger) -> Ledger {
    for record in ledger.hosts.values_mut() {
        if record.member {
            (record.off, record.came_up) = (None, None);
        }
        record.shutdown_ended = false;
    }
    ledger
}
