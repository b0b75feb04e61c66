//! Storages that became inactive just after `spot` had stopped something, although nothing pointed
//! to their server. What was stopped may be that server, or a router on the way to it.
//!
//! If a running guest has lost its disk after the sleep of a host, that sleep is undone, once for
//! each storage and host. The planner then judges whether that has brought the storage back.
//!
//! The suspicion is kept while the storage works again, so that it is one warning and not one for
//! each night. It ends when the server is known, or when the same stop does no harm.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_messages::BlockCode;
use spot_model::{HostName, Observation, ObservedStorage, ReportedStatus};
use spot_policy::Policy;

use crate::facts::input::storage_servers::{Server, is_on_network};
use crate::facts::priority::outage;
use crate::facts::{Facts, Guest};
use crate::ledger::{Entry, Experience, GuestState, LeaveCause, Ledger, StopCause};

/// PVE lists a storage as available for five minutes after it last worked, and a host takes a while
/// to shut down.
const SHOWS_WITHIN: Duration = Duration::from_mins(7);
/// A storage that is back sooner has only missed a report, or its server has restarted.
const CONFIRMED_AFTER: Duration = Duration::from_mins(2);
/// Only this soon after a stop does a working storage clear a suspect. Later, the suspect may have
/// been started again a moment before `spot` sees that.
const CLEARS_WITHIN: Duration = Duration::from_mins(30);
/// A sleep is undone this long before a backup job that needs the storage.
const UNDONE_BEFORE_BACKUP: Duration = Duration::from_mins(20);
/// Enough for a stop that happens once a week.
const SUSPECTED_FOR: Duration = Duration::from_hours(8 * 24);

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct InactiveStorages {
    /// By storage, and by the host on which it is inactive.
    interruptions: BTreeMap<String, BTreeMap<HostName, Interruption>>,
    suspicions: BTreeMap<String, Suspicion>,
    /// The network storages that still worked when a host went to sleep, until they work again or
    /// cause a suspicion.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    worked_until_sleep: BTreeMap<HostName, BTreeSet<String>>,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Interruption {
    /// Since when the host has reported it without a break; `None` while that host reports nothing.
    since: Option<Timestamp>,
    /// What `spot` had just stopped when it began, until that has become a [`Suspicion`].
    stopped: BTreeSet<Server>,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Suspicion {
    /// What was stopped each time.
    pub suspects: BTreeSet<Server>,
    /// Where and when the storage last became inactive.
    pub host: HostName,
    at: Timestamp,
    /// A sleep was undone for it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_undone: bool,
}

impl InactiveStorages {
    /// The storages whose server may have been stopped.
    pub fn suspicions(&self) -> &BTreeMap<String, Suspicion> {
        &self.suspicions
    }

    /// Follows one turn, and returns the entries that undo a sleep.
    pub fn follow(
        &mut self,
        policy: &Policy,
        seen: &Observation,
        ledger: &Ledger,
        now: Timestamp,
    ) -> Vec<Entry> {
        if seen.is_complete() {
            self.follow_interruptions(seen, ledger, now);
            self.follow_sleeps(policy, seen, ledger, now);
            // Only its configuration shows whether a storage is on the network.
            if seen.storage_configs().is_some() {
                self.confirm(ledger, now);
            }
            self.clear_suspects(seen, ledger, now);
        }
        // Working out the facts takes time, and most clusters never have a suspicion.
        if self.suspicions.is_empty() {
            return Vec::new();
        }

        let facts = Facts::new(policy, seen, ledger, now);
        self.suspicions.retain(|storage, _| {
            // A suspicion outlasts a restart, after which the storages are not read yet.
            let is_unread = seen.storage_configs().is_none();
            !is_in_policy(&facts, storage) && (is_unread || has_unknown_server(&facts, storage))
        });

        let mut entries = Vec::new();
        for (storage, suspicion) in &mut self.suspicions {
            if self.interruptions.contains_key(storage)
                && let Some(host) = suspicion.sleep_to_undo(&facts, storage)
            {
                suspicion.is_undone = true;
                entries.push(Entry::ServerJudged {
                    storage: storage.clone(),
                    server: Server::Host(host),
                    experience: Experience::Suspected,
                });
            }
        }
        entries
    }

    fn follow_interruptions(&mut self, seen: &Observation, ledger: &Ledger, now: Timestamp) {
        let mut earlier = std::mem::take(&mut self.interruptions);

        let unavailable =
            seen.storages.iter().filter(|listed| !listed.available && seen.is_member(&listed.host));
        for listed in unavailable {
            let known = earlier.get_mut(&listed.name).and_then(|hosts| hosts.remove(&listed.host));
            let interruption = match (known, is_reliable(seen, ledger, listed)) {
                (Some(known), true) => Interruption { since: known.since.or(Some(now)), ..known },
                (Some(known), false) => Interruption { since: None, ..known },
                (None, true) => {
                    Interruption { since: Some(now), stopped: just_stopped(ledger, now) }
                }
                (None, false) => continue,
            };
            let hosts = self.interruptions.entry(listed.name.clone()).or_default();
            hosts.insert(listed.host.clone(), interruption);
        }
    }

    /// A host that goes off shows no more what the stops of its guests have taken away. So they are
    /// suspected if it is back without them, and a backup lacks a storage that worked until then.
    fn follow_sleeps(
        &mut self,
        policy: &Policy,
        seen: &Observation,
        ledger: &Ledger,
        now: Timestamp,
    ) {
        for listed in seen.storages.iter().filter(|listed| seen.is_member(&listed.host)) {
            let ObservedStorage { name, host, .. } = listed;
            if ledger.is_leaving(host) && listed.available && is_on_network(seen, name) {
                self.worked_until_sleep.entry(host.clone()).or_default().insert(name.clone());
            }

            let Some(worked) = self.worked_until_sleep.get_mut(host) else { continue };
            let is_back = || is_reliable(seen, ledger, listed) && !ledger.has_begun_power_off(host);
            if !worked.contains(name) || !is_back() {
                continue;
            }

            let interruption =
                self.interruptions.get_mut(name).and_then(|hosts| hosts.get_mut(host));
            let Some(interruption) = interruption else {
                worked.remove(name);
                continue;
            };

            let facts = Facts::new(policy, seen, ledger, now);
            if is_needed_for_backup(&facts, name) {
                let guests = facts.guests_on(host).map(|guest| Server::Guest(guest.vmid));
                interruption.stopped.extend(guests);
                worked.remove(name);
            }
        }
        self.worked_until_sleep.retain(|_, names| !names.is_empty());
    }

    /// Turns the interruptions that have lasted into suspicions.
    fn confirm(&mut self, ledger: &Ledger, now: Timestamp) {
        for (storage, hosts) in &mut self.interruptions {
            for (host, interruption) in hosts {
                let Some(at) = interruption.since.filter(|since| *since + CONFIRMED_AFTER <= now)
                else {
                    continue;
                };

                let mut suspects = std::mem::take(&mut interruption.stopped);
                suspects.retain(|suspect| stopped_at(ledger, suspect, now).is_some());
                if let Some(earlier) = self.suspicions.get(storage)
                    && !earlier.suspects.is_disjoint(&suspects)
                {
                    suspects.retain(|suspect| earlier.suspects.contains(suspect));
                }
                if !suspects.is_empty() {
                    let suspicion =
                        Suspicion { suspects, host: host.clone(), at, is_undone: false };
                    self.suspicions.insert(storage.clone(), suspicion);
                }
            }
        }
    }

    /// Drops the suspects without which their storage works, and suspicions that are long past.
    fn clear_suspects(&mut self, seen: &Observation, ledger: &Ledger, now: Timestamp) {
        self.suspicions.retain(|storage, suspicion| {
            if self.interruptions.contains_key(storage) {
                return true;
            }

            let works = seen.storages.iter().any(|listed| {
                listed.name == *storage && listed.available && is_reliable(seen, ledger, listed)
            });
            let is_cleared = |suspect: &Server| {
                stopped_at(ledger, suspect, now)
                    .is_some_and(|at| works && at + SHOWS_WITHIN < now && now < at + CLEARS_WITHIN)
            };
            suspicion.suspects.retain(|suspect| !is_cleared(suspect));
            !suspicion.suspects.is_empty() && now < suspicion.at + SUSPECTED_FOR
        });
    }
}

impl Suspicion {
    /// The next host to wake again. They are tried one after the other, so that it shows which one
    /// brings the storage back.
    fn sleep_to_undo(&self, facts: &Facts<'_>, storage: &str) -> Option<HostName> {
        let records = &facts.ledger.servers;
        let is_being_tried =
            records.with(Experience::Suspected).any(|tried| tried.storage == storage);
        let is_needed = running_user(facts, storage).is_some()
            || is_needed_for_start(facts, storage)
            || is_needed_for_backup(facts, storage);
        if is_being_tried || !is_needed {
            return None;
        }

        self.suspects
            .iter()
            .filter_map(|suspect| sleeping_host(facts, suspect))
            .find(|host| records.of(storage, &Server::Host((*host).clone())).is_none())
            .cloned()
    }
}

/// A running guest with a disk on `storage`.
pub fn running_user<'a>(facts: &Facts<'a>, storage: &str) -> Option<Guest<'a>> {
    facts.guests().find(|guest| {
        guest.phase.is_running()
            && facts.storages_of(*guest).is_some_and(|known| known.in_use.contains(storage))
    })
}

/// Whether a guest that needs `storage` waits to be started.
fn is_needed_for_start(facts: &Facts<'_>, storage: &str) -> bool {
    let waiting = facts.ledger.blocked.keys().filter(|key| key.code == BlockCode::GuestWaits);
    waiting
        .filter_map(|key| facts.storages_of(facts.guest(key.guest?)?))
        .any(|known| known.for_start.contains(storage))
}

/// Whether a job needs `storage` soon, on a host that will be on for it. The hook script of a job
/// may start the server itself.
fn is_needed_for_backup(facts: &Facts<'_>, storage: &str) -> bool {
    let backups = &facts.ledger.backups;
    backups.jobs.iter().filter(|job| job.enabled && !backups.has_script(job)).any(|job| {
        let Some(at) = job.next_run.filter(|at| *at <= facts.now + UNDONE_BEFORE_BACKUP) else {
            return false;
        };
        let is_on = |host: &&HostName| {
            facts.seen.is_member(host)
                || facts.next_opening(host).is_some_and(|window| window.opening.opens <= at)
        };
        let mut hosts = facts.links.hosts_with_task(job).filter(is_on);
        hosts.any(|host| facts.links.is_needed_by(storage, job, host))
    })
}

/// The host for whose sleep `suspect` is stopped, unless a person or an outage wants it off, or the
/// policy says that it serves nothing.
fn sleeping_host<'a>(facts: &Facts<'a>, suspect: &'a Server) -> Option<&'a HostName> {
    stopped_at(facts.ledger, suspect, facts.now)?;
    let host = match suspect {
        Server::Host(host) => host,
        Server::Guest(vmid) => {
            let guest = facts.guest(*vmid)?;
            let (last, how) = guest.record.stopped()?;
            let is_excluded = guest.rule.is_some_and(|rule| rule.serves.is_nothing());
            (how.is_for_drain() && !is_excluded).then_some(&last.host)?
        }
    };

    let record = facts.ledger.host(host);
    let is_held_off = record.down_since().is_some()
        || record.booked_off_until(facts.now).is_some()
        || record.drained().is_some()
        || outage::affecting(facts, host, None).is_some();
    (!is_held_off && !facts.policy.host(host)?.serves.is_nothing()).then_some(host)
}

/// Whether a storage that is not available is known to be inactive. PVE shows the same status for
/// all storages of a host that sends no reports, and a host that is being emptied will not miss it.
fn is_reliable(seen: &Observation, ledger: &Ledger, listed: &ObservedStorage) -> bool {
    let reports = seen.hosts.get(&listed.host).map(|host| host.reported);
    reports == Some(ReportedStatus::Online)
        && seen.is_member(&listed.host)
        && !ledger.is_leaving(&listed.host)
}

/// The policy implies a server by waking a machine for the backups to a storage.
fn is_in_policy(facts: &Facts<'_>, storage: &str) -> bool {
    let mut machines = facts.seen.machines.keys();
    facts.storage_servers.has_server(storage)
        || machines.any(|machine| facts.policy.is_on_for_backups(machine, storage))
}

/// Whether `storage` is an enabled network storage without a known server.
fn has_unknown_server(facts: &Facts<'_>, storage: &str) -> bool {
    let config = facts.seen.storage_configs().and_then(|configs| configs.get(storage));
    config.is_some_and(|config| !config.disabled)
        && is_on_network(facts.seen, storage)
        && !facts.storage_servers.has_server(storage)
}

/// The guests, hosts and machines whose stop by `spot` may show in PVE's storages just now.
fn just_stopped(ledger: &Ledger, now: Timestamp) -> BTreeSet<Server> {
    let guests = ledger.guests.keys().copied().map(Server::Guest);
    let hosts = ledger.hosts.keys().cloned().map(Server::Host);
    guests
        .chain(hosts)
        .filter(|server| stopped_at(ledger, server, now).is_some_and(|at| now <= at + SHOWS_WITHIN))
        .collect()
}

/// When `spot` stopped a `server` that has not been started since; `now` while it is stopping.
pub fn stopped_at(ledger: &Ledger, server: &Server, now: Timestamp) -> Option<Timestamp> {
    match server {
        Server::Host(host) if ledger.is_powering_off(host) => Some(now),
        Server::Host(host) => {
            let record = ledger.host(host);
            let is_off = !record.member && ledger.waking(host).is_none();
            let off = record.off.filter(|off| is_off && off.by == LeaveCause::BySpot)?;
            Some(off.gone.unwrap_or(off.at))
        }
        Server::Guest(vmid) if ledger.is_stopping(*vmid) => Some(now),
        Server::Guest(vmid) => {
            let last = ledger.guest(*vmid).last.as_ref()?;
            let is_by_spot = match last.what {
                GuestState::Stopped { how, .. } => how.is_for_drain() || how == StopCause::ByPolicy,
                GuestState::OffAfterRequest => true,
                GuestState::Runs | GuestState::Off => false,
            };
            is_by_spot.then_some(last.at)
        }
    }
}
