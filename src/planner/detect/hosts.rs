//! Hosts that join, answer and leave.
//!
//! Membership alone is not enough: a host is ready when its own API has confirmed it twice. How a
//! host left decides whether it counts as off or lost. How it came up is decided when it has
//! reported its boot time (`arrival`).

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use spot_model::request::Request;
use spot_model::undertaking::InFlight;
use spot_model::{HostName, ObservedHost, ObservedTask, SHUTDOWN_AT_MOST, shutdown_began};

use super::{BOOT_MARGIN, ChangeDetector, whole_seconds};
use crate::ledger::{Entry, HostRecord, LeaveCause, Presence};
use crate::reasons::{Facts, outage, storage};

/// Two answers this far apart must both find a host ready.
pub const READY_TWICE_APART: Duration = Duration::from_millis(2_500);
/// A host that is up for this long at the first look is not coming up: one answer is enough.
const LONG_UP: Duration = Duration::from_secs(600);
/// How long a host that came up waits for its storages.
const STORAGES_WITHIN: Duration = Duration::from_secs(180);
/// A host whose reported uptime is this much shorter than expected has rebooted. (Reports may be 5
/// minutes old.)
const REBOOT_MARGIN: Duration = Duration::from_secs(600);
/// What is seen this soon after the service started may have happened before …
const FIRST_LOOK: Duration = Duration::from_secs(60);
/// … at most this long ago, which is as far as PVE's task list reaches.
const UNWATCHED_AT_MOST: SignedDuration = SignedDuration::from_hours(12);

impl ChangeDetector<'_> {
    pub(super) fn host(&mut self, host: &HostName, look: &ObservedHost) {
        let record = self.ledger.host(host);
        match (look.member, record.presence()) {
            (None, _) => {}
            (Some(true), Presence::On) => {
                // Until the host has answered itself, it may have rebooted unnoticed.
                let answered = record.answering.is_some();
                if answered && rebooted(record, look, self.at) {
                    let up = Duration::from_secs(look.uptime_seconds.unwrap_or(0));
                    let booted = Some(self.at - up);
                    self.left(host, booted);
                    self.came(host, false, false);
                }
                self.readiness(host);
            }
            (Some(true), Presence::Unseen) => self.came(host, true, false),
            (Some(true), Presence::Off | Presence::Lost) => {
                self.came(host, false, may_be_same_boot(record));
            }
            (Some(false), Presence::On | Presence::Unseen) => self.left(host, None),
            // The host may have shut down in order while there was no quorum. Only a quorate
            // cluster can tell, so its leave is judged again now.
            (Some(false), Presence::Lost) if self.quorate() => {
                let ours = self.stopping(host);
                let shut = record.off.filter(|off| !ours && off.in_order);
                if ours || shut.is_some() {
                    let leaving = match ours {
                        true => LeaveCause::BySpot,
                        false if self.on_battery(host) => LeaveCause::OnBattery,
                        false => LeaveCause::ByOthers,
                    };
                    let (host, began) = (host.clone(), shut.map(|off| off.at));
                    let (config_version, seconds, gone) = (self.seen.config_version, None, None);
                    let left =
                        Entry::HostLeft { host, leaving, config_version, seconds, began, gone };
                    self.note(left);
                }
            }
            (Some(false), Presence::Off | Presence::Lost) => {}
        }
    }

    /// Whether this view is one of the majority. A host that is cut off sees all others gone,
    /// although they may well be up.
    fn quorate(&self) -> bool {
        self.seen.quorate == Some(true)
    }

    /// Whether a power-off by `spot` is in flight and may have reached the host.
    fn stopping(&self, host: &HostName) -> bool {
        self.power_offs(host).any(|asked| !asked.was_refused())
    }

    fn power_offs(&self, host: &HostName) -> impl Iterator<Item = &InFlight> {
        self.ledger.in_flight().map(|(_, _, asked)| asked).filter(move |asked| {
            matches!(&asked.request, Request::PowerOff { host: stopping } if stopping == host)
        })
    }

    fn first_look(&self) -> bool {
        self.ledger.started.is_some_and(|started| self.at < started + FIRST_LOOK)
    }

    fn came(&mut self, host: &HostName, first_look: bool, same_boot: bool) {
        self.note(Entry::HostJoined { host: host.clone(), first_look, same_boot });
    }

    /// A host has left; it is up again since `back` if that is noticed only now.
    fn left(&mut self, host: &HostName, back: Option<Timestamp>) {
        let record = self.ledger.host(host);
        let machine = self.seen.is_machine(host);
        let began = match machine {
            true => self.machine_shut_down(host),
            false => self.stopped_in_order(host, record, back),
        };
        // A request that was refused or never sent has switched nothing off.
        let asked = self.power_offs(host).find(|asked| !asked.was_refused());
        let asked = asked.map(|asked| asked.requested_at);
        let leaving = match (record.presence(), asked) {
            (Presence::Unseen, _) => LeaveCause::BeforeFirstLook,
            // Only the majority can tell an orderly leave; until then the host counts as lost.
            _ if !self.quorate() && !machine => LeaveCause::Vanished,
            (_, Some(_)) => LeaveCause::BySpot,
            // A shutdown on battery is the work of the UPS, so it does not count as a manual
            // shutdown.
            (_, None) if began.is_some() && self.on_battery(host) => LeaveCause::OnBattery,
            (_, None) if began.is_some() => LeaveCause::ByOthers,
            // No other host keeps the tasks of a standalone one, so only the UPS explains its end.
            (_, None) if self.is_standalone_in_an_outage(host) => LeaveCause::OnBattery,
            (_, None) => LeaveCause::Vanished,
        };
        let others = match leaving {
            LeaveCause::ByOthers | LeaveCause::OnBattery => true,
            LeaveCause::Vanished => asked.is_none(),
            LeaveCause::BySpot | LeaveCause::BeforeFirstLook => false,
        };
        let began = began.filter(|_| others);
        let ours = asked.filter(|_| leaving == LeaveCause::BySpot);
        let seconds = ours.map(|asked| whole_seconds(self.at, asked));
        let config_version = self.seen.config_version;
        // A service that has just started knows only when the previous one last wrote.
        let last = self.ledger.noted_before.filter(|_| self.first_look());
        let gone = back.map(|back| last.map_or(back, |last| last.min(back)));
        // While the cluster could not be seen, the host may have left at any time.
        // A reboot in that time may show only with a later report.
        let within = |(from, until): &(Timestamp, Timestamp)| {
            back.is_some_and(|it| *from <= it && it <= *until)
        };
        let before = self.ledger.was_unseen.filter(within).map(|(from, _)| from);
        let unseen =
            self.ledger.unseen_since().or(before).filter(|_| leaving == LeaveCause::Vanished);
        // It may have left at any time since the previous service.
        let missed = last.filter(|_| leaving == LeaveCause::Vanished);
        let gone = gone.into_iter().chain(unseen).chain(missed).min();
        let host = host.clone();
        self.stopped_before(&host);
        self.note(Entry::HostLeft { host, leaving, config_version, seconds, began, gone });
    }

    /// A machine does not tell how it went off. It counts as shut down manually, unless it is
    /// always on or the cluster was using it.
    fn machine_shut_down(&self, host: &HostName) -> Option<Timestamp> {
        let needed = self.policy.is_some_and(|policy| {
            let facts = Facts::new(policy, self.seen, &self.ledger, self.at);
            facts.is_always_on(host) || storage::in_use(&facts, host)
        });
        (!needed || self.on_battery(host)).then_some(self.at)
    }

    fn is_standalone_in_an_outage(&self, host: &HostName) -> bool {
        self.seen.standalone.as_ref().is_some_and(|standalone| standalone.host == *host)
            && (self.on_battery(host) || outage::any_ups_on_battery(self.seen))
    }

    fn on_battery(&self, host: &HostName) -> bool {
        let fails = |policy| outage::mains_fail(policy, &self.ledger, self.seen, host);
        self.policy.is_some_and(fails)
    }

    /// When the orderly stop of its guests began, if that was the last thing the host did before it
    /// left.
    fn stopped_in_order(
        &self,
        host: &HostName,
        record: &HostRecord,
        back: Option<Timestamp>,
    ) -> Option<Timestamp> {
        // Nothing was observed until now, so it may have left long ago.
        let unwatched = self.first_look() || back.is_some();
        let age = if unwatched { UNWATCHED_AT_MOST } else { SHUTDOWN_AT_MOST };
        let up_since = record.booted.or(record.since);
        // Tasks that started after the host came back say nothing about how it left.
        let before =
            |task: &&ObservedTask| back.is_none_or(|back| task.started + BOOT_MARGIN < back);
        let tasks: Vec<ObservedTask> = self.seen.tasks.iter().filter(before).cloned().collect();
        shutdown_began(&tasks, host, up_since, self.at, age)
    }

    /// Notes what is new about the equipment of each host.
    pub(super) fn equipment(&mut self) {
        for (host, observed) in &self.seen.equipment {
            let known = &self.ledger.host(host).equipment;
            let equipment = known.updated_by(&observed.equipment);
            if equipment != *known {
                self.note(Entry::HostEquipped { host: host.clone(), equipment });
            }
        }
    }

    fn readiness(&mut self, host: &HostName) {
        let record = self.ledger.host(host);
        let Some((asked, readiness)) = self.seen.readiness(host, record.since) else { return };
        if record.ready.is_some() {
            let processor = readiness.processor.clone().filter(|_| readiness.api);
            if let Some(processor) = processor.filter(|one| Some(one) != record.processor.as_ref())
            {
                self.note(Entry::HostProcessor { host: host.clone(), processor });
            }
            return;
        }
        // A missing storage holds back only the guests that need it.
        let since = record.since.unwrap_or(asked);
        let missing = &readiness.storages_missing;
        let awaits_storage = asked < since + STORAGES_WITHIN
            && missing.iter().any(|name| self.is_awaited(record, name));
        if !readiness.api || !readiness.quorate || awaits_storage {
            return;
        }
        let missing: BTreeSet<String> = missing.iter().cloned().collect();
        let news = (missing != record.missing_storages)
            .then(|| Entry::StoragesMissing { host: host.clone(), storages: missing });
        let Some(answering) = record.answering else {
            let (uptime_seconds, processor) =
                (readiness.uptime_seconds, readiness.processor.clone());
            let found = self.first_look() && record.came_up.is_none() && record.off.is_none();
            let memory_bytes = readiness.memory.map(|it| it.total_bytes);
            self.note(Entry::HostAnswered {
                host: host.clone(),
                uptime_seconds,
                processor,
                memory_bytes,
            });
            if found && uptime_seconds >= LONG_UP.as_secs() {
                self.note(Entry::HostReady { host: host.clone(), boot_seconds: None });
                news.into_iter().for_each(|entry| self.note(entry));
            }
            return;
        };
        if asked < answering + READY_TWICE_APART {
            return;
        }
        let wake = self.ledger.waking(host);
        let called = wake.filter(|wake| wake.fingerprint.is_some());
        let measured = called.filter(|wake| self.ledger.is_watched_since(wake.since));
        let boot_seconds = measured.map(|wake| whole_seconds(self.at, wake.since));
        self.note(Entry::HostReady { host: host.clone(), boot_seconds });
        news.into_iter().for_each(|entry| self.note(entry));
    }

    /// Whether a host that comes up waits for this storage. It does not wait for one that was
    /// missing the last time too, or that a guest serves: `spot` starts guests only on a ready host.
    fn is_awaited(&self, record: &HostRecord, storage: &String) -> bool {
        let mut rules = self.policy.into_iter().flat_map(|policy| policy.guest_rules());
        !record.missing_storages.contains(storage)
            && !rules.any(|rule| rule.serves.contains(storage))
    }
}

/// Whether a host that is a member again may never have been off: a lost host may have been running
/// behind a failed switch.
fn may_be_same_boot(record: &HostRecord) -> bool {
    record.off.is_some_and(|off| off.by == LeaveCause::Vanished) && record.booted.is_some()
}

fn rebooted(record: &HostRecord, look: &ObservedHost, at: Timestamp) -> bool {
    let (Some(booted), Some(uptime)) = (record.booted, look.uptime_seconds) else { return false };
    let up_at_least = whole_seconds(at, booted);
    Duration::from_secs(uptime).saturating_add(REBOOT_MARGIN) < Duration::from_secs(up_at_least)
}
