//! Hosts that join, answer and leave.
//!
//! Membership alone is not enough: a host is ready when its own API has confirmed it twice. How a
//! host left decides whether it counts as off or lost. How it came up is decided when it has
//! reported its boot time (`arrival`).

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use spot_model::request::Request;
use spot_model::{
    Answer, HostName, ObservedHost, Question, Readiness, SHUTDOWN_AT_MOST, shutdown_began,
};

use super::{BOOT_MARGIN, ChangeDetector, boot_by_wake, reboots, whole_seconds};
use crate::facts::Facts;
use crate::facts::input::host_mounts;
use crate::facts::input::storage_servers::{Server, StorageServers, is_server_address};
use crate::facts::priority::outage;
use crate::ledger::{Entry, HostRecord, LeaveCause, Presence};
use crate::reasons::storage;

/// Two answers this far apart must both find a host ready.
pub const READY_TWICE_APART: Duration = Duration::from_millis(2_500);
/// A host that is up for this long at the first observation is not coming up: one answer is enough.
pub(super) const LONG_UP: Duration = Duration::from_secs(600);
/// How long a host that came up waits for its storages.
const STORAGE_TIMEOUT: Duration = Duration::from_secs(180);
/// For this long after the service has started, a change that it observes may be an old one.
const JUST_STARTED_FOR: Duration = Duration::from_secs(60);
/// How far back the shutdown of a host is searched for if nobody saw it leave. PVE's task list
/// reaches no further.
const UNWATCHED_AT_MOST: SignedDuration = SignedDuration::from_hours(12);

/// What is known of the boot of a host that joins the cluster.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Join {
    FirstSeen,
    NewBoot,
    /// Only its membership may have been interrupted.
    MaybeSameBoot,
}

impl ChangeDetector<'_> {
    /// Compares the membership of a host with what the ledger knows.
    pub(super) fn note_host(&mut self, host: &HostName, observed: &ObservedHost) {
        let Some(is_member) = observed.member else { return };
        let record = self.ledger.host(host);

        match (is_member, record.presence()) {
            (true, Presence::On) => {
                if let Some(booted) = reboots::unnoticed(&self.ledger, self.seen, host) {
                    self.note_leave(host, Some(booted));
                    self.note_join(host, Join::NewBoot);
                }
                self.note_readiness(host);
            }
            (true, Presence::Unseen) => self.note_join(host, Join::FirstSeen),
            // A lost host may have been running behind a failed switch.
            (true, Presence::Lost) if record.booted.is_some() => {
                self.note_join(host, Join::MaybeSameBoot);
            }
            (true, Presence::Off | Presence::Lost) => self.note_join(host, Join::NewBoot),
            (false, Presence::On | Presence::Unseen) => self.note_leave(host, None),
            (false, Presence::Lost) if self.sees_majority() => self.judge_leave_again(host),
            (false, Presence::Off | Presence::Lost) => {}
        }
    }

    /// Whether the cluster is observed through a host that has quorum. A host that is cut off sees
    /// all others gone, although they may well be up.
    fn sees_majority(&self) -> bool {
        self.seen.quorate == Some(true)
    }

    /// When `spot` requested the power-off of `host`, if that is in flight. A request that was
    /// refused or never sent has switched nothing off.
    fn power_off_requested_at(&self, host: &HostName) -> Option<Timestamp> {
        let power_off = Request::PowerOff { host: host.clone() };
        self.ledger
            .in_flight()
            .map(|(_, _, sent)| sent)
            .find(|sent| sent.request == power_off && !sent.was_refused())
            .map(|sent| sent.requested_at)
    }

    fn has_just_started(&self) -> bool {
        self.had_just_started_at(self.at)
    }

    fn had_just_started_at(&self, at: Timestamp) -> bool {
        self.ledger.started.is_some_and(|started| at < started + JUST_STARTED_FOR)
    }

    fn note_join(&mut self, host: &HostName, join: Join) {
        self.note(Entry::HostJoined {
            host: host.clone(),
            first_look: join == Join::FirstSeen,
            same_boot: join == Join::MaybeSameBoot,
        });
    }

    /// Notes that a host has left. `returned_at` is its boot time, if the leave is noticed only
    /// after the host has come back.
    fn note_leave(&mut self, host: &HostName, returned_at: Option<Timestamp>) {
        let shutdown_began = if self.seen.is_machine(host) {
            self.assumed_machine_shutdown(host)
        } else {
            self.orderly_shutdown_began(host, self.ledger.host(host), returned_at)
        };
        let requested = self.power_off_requested_at(host);
        let leaving = self.leave_cause(host, requested.is_some(), shutdown_began);

        let by_others = requested.is_none() && leaving != LeaveCause::BeforeFirstLook;
        let seconds = if leaving == LeaveCause::BySpot {
            requested.map(|requested| whole_seconds(self.at, requested))
        } else {
            None
        };

        let unobserved_since = self.unobserved_since(returned_at);
        let gone = if leaving == LeaveCause::Vanished {
            unobserved_since
        } else {
            self.unobserved_shutdown_since(returned_at)
        };

        let left = Entry::HostLeft {
            host: host.clone(),
            leaving,
            config_version: self.seen.config_version,
            seconds,
            began: if by_others { shutdown_began } else { None },
            gone,
        };

        // Manual stops are noted first, because the host's entry marks every guest that still runs
        // as stopped with its host.
        self.note_stopped_before(host, unobserved_since.unwrap_or(self.at));
        self.note(left);
    }

    /// Why `host` has left the cluster. The cases are checked in this order.
    fn leave_cause(
        &self,
        host: &HostName,
        was_requested: bool,
        shutdown_began: Option<Timestamp>,
    ) -> LeaveCause {
        let began_on_battery = shutdown_began.is_some_and(|at| self.was_on_battery(host, at));

        if self.ledger.host(host).presence() == Presence::Unseen {
            LeaveCause::BeforeFirstLook
        } else if began_on_battery && !was_requested {
            // The UPS client shut the host down. This is checked before the majority, because the
            // UPS may have taken the quorum down as well.
            LeaveCause::OnBattery
        } else if !self.sees_majority() && !self.seen.is_machine(host) {
            // Only the majority can tell an orderly leave; until then the host counts as lost.
            LeaveCause::Vanished
        } else if was_requested {
            LeaveCause::BySpot
        } else if shutdown_began.is_some() {
            LeaveCause::ByOthers
        } else if self.is_standalone_in_an_outage(host) {
            // No other host keeps the tasks of a standalone one, so only the UPS explains its end.
            LeaveCause::OnBattery
        } else if self.is_standalone(host) && self.ledger.host(host).drained().is_some() {
            // Its owner has drained it to shut it down or to reboot it.
            LeaveCause::ByOthers
        } else {
            LeaveCause::Vanished
        }
    }

    /// A lost host may have shut down in order while there was no quorum. Only a quorate cluster
    /// can tell, so its leave is judged again now.
    fn judge_leave_again(&mut self, host: &HostName) {
        let orderly = self.ledger.host(host).off.filter(|off| off.in_order);
        let (leaving, began) = match (self.power_off_requested_at(host), orderly) {
            (Some(_), _) => (LeaveCause::BySpot, None),
            (None, Some(off)) => (LeaveCause::ByOthers, Some(off.at)),
            (None, None) => return,
        };

        self.note(Entry::HostLeft {
            host: host.clone(),
            leaving,
            config_version: self.seen.config_version,
            seconds: None,
            began,
            gone: None,
        });
    }

    /// The earliest time at which a host may have left in order, if that is noticed only after its
    /// return.
    fn unobserved_shutdown_since(&self, returned_at: Option<Timestamp>) -> Option<Timestamp> {
        let booted = returned_at?;
        let previous_service = self.end_of_previous_service(self.at, returned_at);
        Some(previous_service.map_or(booted, |ended| ended.min(booted)))
    }

    /// When a host was last known to be up, if it left while `spot` was not watching.
    fn unobserved_since(&self, returned_at: Option<Timestamp>) -> Option<Timestamp> {
        let blind_since = self.ledger.unseen_since();
        let previous_service =
            self.end_of_previous_service(blind_since.unwrap_or(self.at), returned_at);

        // While the cluster could not be seen, the host may have left at any time. A reboot in that
        // time may show only with a later report.
        let gap_with_boot = self.ledger.was_unseen.filter(|(from, until)| {
            returned_at.is_some_and(|booted| (*from..=*until).contains(&booted))
        });
        let gap_began = blind_since.or(gap_with_boot.map(|(from, _)| from));

        [returned_at, previous_service, gap_began].into_iter().flatten().min()
    }

    /// When the previous run of the service last wrote to the journal. `None` unless this run had
    /// only just started at `last_observed`, or at `returned_at`.
    fn end_of_previous_service(
        &self,
        last_observed: Timestamp,
        returned_at: Option<Timestamp>,
    ) -> Option<Timestamp> {
        // PVE may report a boot from before the service's start only after its first minute.
        let has_seen_nothing = self.had_just_started_at(last_observed)
            || returned_at.is_some_and(|booted| self.had_just_started_at(booted));
        if has_seen_nothing { self.ledger.noted_before } else { None }
    }

    /// When a machine outside the cluster is assumed to have been shut down, for it does not tell
    /// how it went off. `None` if it counts as lost instead: it is always on or the cluster was
    /// using it, and no UPS was on battery.
    fn assumed_machine_shutdown(&self, host: &HostName) -> Option<Timestamp> {
        let needed = self.policy.is_some_and(|policy| {
            let facts = Facts::new(policy, self.seen, &self.ledger, self.at);
            facts.is_always_on(host) || storage::in_use(&facts, host)
        });
        (!needed || self.was_on_battery(host, self.at)).then_some(self.at)
    }

    fn is_standalone(&self, host: &HostName) -> bool {
        self.seen.standalone.as_ref().is_some_and(|standalone| standalone.host == *host)
    }

    fn is_standalone_in_an_outage(&self, host: &HostName) -> bool {
        let fell_silent = self.ledger.unseen_since().unwrap_or(self.at);
        self.is_standalone(host) && self.was_on_battery(host, fell_silent)
    }

    fn was_on_battery(&self, host: &HostName, at: Timestamp) -> bool {
        let Some(policy) = self.policy else { return false };
        outage::was_on_battery(policy, &self.ledger, self.seen, host, at)
    }

    /// When the orderly stop of its guests began, if that was the last thing the host did before it
    /// left.
    fn orderly_shutdown_began(
        &self,
        host: &HostName,
        record: &HostRecord,
        returned_at: Option<Timestamp>,
    ) -> Option<Timestamp> {
        // Nothing was observed until now, so it may have left long ago.
        let unwatched = self.has_just_started() || returned_at.is_some();
        let age = if unwatched { UNWATCHED_AT_MOST } else { SHUTDOWN_AT_MOST };
        let up_since = record.booted.or(record.since);

        // Tasks that started after the host came back say nothing about how it left.
        let mut tasks = self.seen.tasks.to_vec();
        tasks.retain(|task| returned_at.is_none_or(|booted| task.started + BOOT_MARGIN < booted));
        shutdown_began(&tasks, host, up_since, self.at, age)
    }

    /// Notes what is new about the equipment of each host.
    pub(super) fn note_equipment(&mut self) {
        for (host, observed) in &self.seen.equipment {
            let known = &self.ledger.host(host).equipment;
            let mut equipment = known.updated_by(&observed.equipment);
            // Other addresses may change every day, and each change would be an entry.
            equipment.addresses.retain(|address| {
                known.addresses.contains(address)
                    || is_server_address(self.seen, &self.ledger, address)
            });
            equipment.mounts =
                host_mounts::of_host(self.seen, &self.ledger, host).cloned().collect();
            if equipment != *known {
                self.note(Entry::HostEquipped { host: host.clone(), equipment });
            }
        }
    }

    fn note_readiness(&mut self, host: &HostName) {
        let record = self.ledger.host(host);
        let Some((asked, readiness)) = self.seen.readiness(host, record.since) else { return };
        if record.ready.is_some() {
            self.note_processor(host, readiness);
            return;
        }

        // Storages are awaited only for a while. After that the host becomes ready without them,
        // and only the guests that need them wait.
        let since = record.since.unwrap_or(asked);
        let awaits_storage = asked < since + STORAGE_TIMEOUT
            && readiness.storages_missing.iter().any(|name| self.is_awaited(record, name));
        if !readiness.api || !readiness.quorate || awaits_storage {
            return;
        }

        match record.answering {
            None => self.note_first_answer(host, readiness),
            Some(answering) if asked >= answering + READY_TWICE_APART => {
                let boot_seconds = self.measured_boot_seconds(host);
                self.note_ready(host, readiness, boot_seconds);
            }
            Some(_) => {}
        }
    }

    fn note_processor(&mut self, host: &HostName, readiness: &Readiness) {
        if readiness.api
            && let Some(processor) = &readiness.processor
            && self.ledger.host(host).processor.as_ref() != Some(processor)
        {
            self.note(Entry::HostProcessor { host: host.clone(), processor: processor.clone() });
        }
    }

    fn note_first_answer(&mut self, host: &HostName, readiness: &Readiness) {
        let record = self.ledger.host(host);
        let was_found_on =
            self.has_just_started() && record.came_up.is_none() && record.off.is_none();

        self.note(Entry::HostAnswered {
            host: host.clone(),
            uptime_seconds: readiness.uptime_seconds,
            processor: readiness.processor.clone(),
            memory_bytes: readiness.memory.map(|memory| memory.total_bytes),
        });

        if was_found_on && readiness.uptime_seconds >= LONG_UP.as_secs() {
            self.note_ready(host, readiness, None);
        }
    }

    fn note_ready(&mut self, host: &HostName, readiness: &Readiness, boot_seconds: Option<u64>) {
        self.note(Entry::HostReady { host: host.clone(), boot_seconds });

        let storages: BTreeSet<String> = readiness.storages_missing.iter().cloned().collect();
        if storages != self.ledger.host(host).missing_storages {
            self.note(Entry::StoragesMissing { host: host.clone(), storages });
        }
    }

    /// How long the wake of `host` has taken, if it has sent anything and was watched throughout.
    fn measured_boot_seconds(&self, host: &HostName) -> Option<u64> {
        let wake = self.ledger.waking(host)?;
        let is_measured = wake.fingerprint.is_some() && self.ledger.is_watched_since(wake.since);
        let may_be_button = self.ledger.host(host).booted.is_some_and(|booted| {
            boot_by_wake::may_be_button_after_failure(&self.ledger, host, booted)
        });
        (is_measured && !may_be_button && !self.was_cut_off_since(host, wake.since))
            .then(|| whole_seconds(self.at, wake.since))
    }

    /// Whether `host` was running while the cluster did not see it. Its wake has then lasted as
    /// long as the break in the network, which says nothing about its next boot.
    fn was_cut_off_since(&self, host: &HostName, woken: Timestamp) -> bool {
        let question = Question::Up(host.clone());
        let answered_outside = !self.is_standalone(host)
            && self.seen.last_answer(&question) == Some(&Answer::Up(true))
            && self.seen.was_asked_since(&question, woken);

        let record = self.ledger.host(host);
        let was_on_before =
            record.off.is_none() && record.came_up.is_some_and(|at| at + BOOT_MARGIN < woken);
        answered_outside || was_on_before
    }

    /// Whether a host that comes up waits for this storage. It does not wait for one that was
    /// missing the last time too, whose server sleeps, or that a guest serves: guests start only on
    /// a ready host.
    fn is_awaited(&self, record: &HostRecord, storage: &String) -> bool {
        let config = self.seen.storage_configs().and_then(|configs| configs.get(storage));
        let base = config.and_then(|config| config.base.as_ref());

        let may_stay_off = |server: &Server| match server {
            Server::Host(host) => self.seen.is_absent(host) && self.ledger.waking(host).is_none(),
            Server::Guest(_) => true,
        };
        !record.missing_storages.contains(storage)
            && !StorageServers::find(self.policy, self.seen, &self.ledger)
                .iter()
                .filter(|found| found.storage == *storage || Some(&found.storage) == base)
                .any(|found| may_stay_off(&found.server))
    }
}
