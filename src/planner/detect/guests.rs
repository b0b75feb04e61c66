//! Guests that start, stop and move: the last thing that happened to each of them.
//!
//! PVE does not say why a guest stopped, but its tasks do if there are any: those of `spot`, of a
//! person, or of a host that shuts down. A guest that stopped without a task was shut down from
//! inside, or died. One that PVE will start again has not stopped (`interruptions`).

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::operation::InFlight;
use spot_model::request::{Migration, Move, Request};
use spot_model::{
    Answer, CLOCK_SKEW, GuestKind, HostName, Observation, ObservedGuest, ObservedTask, Question,
    REPORTED_WITHIN, RunState, TaskKind, TaskStarter, Vmid, shutting_down,
};

use super::hosts::LONG_UP;
use super::interruptions::EXPLAINS_STOP_FOR;
use super::outcome::{failed_at, gone};
use super::{ChangeDetector, REPORT_KEPT_FOR, usual_hours, whole_seconds};
use crate::ledger::{
    AttemptKind, Entry, GuestRecord, GuestState, HA_FOLLOW_TIMEOUT, LATE_STOP_WITHIN,
    LastGuestEvent, LeaveCause, Ledger, StopCause,
};
use crate::reasons::{Facts, Guest, timed};

/// A guest that was just started or stopped may show its old state for this long.
const OLD_STATE_SHOWN_FOR: Duration = Duration::from_secs(30);
/// A host that came up has reported its guests by then.
const FIRST_REPORT: Duration = Duration::from_secs(60);
/// A failed start at boot that is older than this when it is first seen is left to the owner.
const MAX_FAILED_START_AGE: Duration = Duration::from_secs(3600);

impl ChangeDetector<'_> {
    pub(super) fn note_guests(&mut self) {
        let failed = |(host, record): (&HostName, &crate::ledger::HostRecord)| {
            Some((host.clone(), record.failure(AttemptKind::Arrival)?.at))
        };
        let hosts_with_deaths: Vec<_> = self.ledger.hosts.iter().filter_map(failed).collect();
        for (host, died) in hosts_with_deaths {
            self.note_survivor(&host, died);
        }
        let deleted = |task: &ObservedTask| {
            let over = task.kind == TaskKind::Delete && task.succeeded() == Some(true);
            task.guest.filter(|_| over).map(|guest| (guest, task.started))
        };
        let deleted: Vec<_> = self.seen.tasks.iter().filter_map(deleted).collect();
        for (guest, at) in deleted {
            let is_unlisted =
                self.ledger.guests.contains_key(&guest) && !self.seen.guests.contains_key(&guest);
            if self.ledger.guest(guest).last_event_at().map_or(is_unlisted, |last| last < at) {
                self.note(Entry::GuestGone { guest });
            }
        }
        let guests = self.seen.guests.iter().filter(|(_, observed)| !observed.template);
        for (guest, observed) in guests.clone() {
            if is_another_guest(self.ledger.guest(*guest), observed) {
                self.note(Entry::GuestGone { guest: *guest });
            }
        }
        self.note_namesakes();
        let noted_before = self.entries.len();
        for (guest, observed) in guests {
            self.note_guest(*guest, observed);
        }
        // A start or a stop may pass a name on.
        if self.entries.len() > noted_before {
            self.note_namesakes();
        }
    }

    fn note_guest(&mut self, guest: Vmid, observed: &ObservedGuest) {
        if let Some(moved) = self.moved_away(guest, observed) {
            let fence = self.fence_behind(&moved, observed);
            [moved].into_iter().chain(fence).for_each(|entry| self.note(entry));
        }
        self.start_or_stop(guest, observed).into_iter().for_each(|entry| self.note(entry));
        let record = self.ledger.guest(guest);
        // While PVE creates or restores a guest, it shows a placeholder for its name.
        let is_being_created = record.last.is_none() && observed.busy_lock().is_some();
        if !is_being_created
            && has_new_name_or_size(record, observed)
            && let name @ Some(_) = observed.name.clone().or(record.name.clone())
        {
            let memory_bytes = observed.memory_bytes.or(record.memory_bytes);
            self.note(Entry::GuestKnown { guest, name, memory_bytes });
        }
    }

    /// Whether it started or stopped.
    fn start_or_stop(&self, guest: Vmid, observed: &ObservedGuest) -> Option<Entry> {
        let record = self.ledger.guest(guest);
        let last = record.last.as_ref();
        let ran = record.runs().is_some();
        let up_since = observed.up_since(self.at);
        let report_is_current = last.is_none_or(|last| self.at >= last.at + OLD_STATE_SHOWN_FOR);
        match &observed.status {
            RunState::Running
                if !ran
                    && self.boot_is_decided(&observed.host)
                    && !self.start_is_in_doubt(guest)
                    && really_runs(&self.ledger, self.seen, guest, observed) =>
            {
                // PVE starts a stopped VM for its backup, paused, and stops it again.
                let backup = observed.locked_by_backup();
                let has_started_anew =
                    last.zip(up_since).is_some_and(|(last, up)| up + REPORTED_WITHIN > last.at);
                if backup || !(report_is_current || has_started_anew) {
                    return None;
                }
                let (by_others, why) = self.start_cause(guest, observed, last);
                let host = Some(observed.host.clone());
                Some(Entry::GuestRunning { guest, why, by_others, host })
            }
            RunState::Stopped
                if ran
                    && (report_is_current || self.host_lists_as_stopped(guest, observed))
                    && self.stop_needs_a_cause(guest, observed) =>
            {
                self.stop_entry(guest, observed, last?)
            }
            RunState::Stopped | RunState::Unknown if self.was_set_to_stopped(guest, observed) => {
                Some(Entry::GuestLeftAlone {
                    guest,
                    why: "its state in the HA manager was set to stopped or disabled".to_owned(),
                })
            }
            RunState::Stopped => self
                .stopped_manually_meanwhile(guest, &observed.host)
                .or_else(|| self.missed_storage(guest, &observed.host)),
            RunState::Running | RunState::Unknown | RunState::Other(_) => None,
        }
    }

    /// Whether a guest may only seem to run, as it does during a start that fails. A start by
    /// `spot` is judged with its request.
    fn start_is_in_doubt(&self, guest: Vmid) -> bool {
        let is_requested = self.ledger.requested().any(|request| {
            matches!(request, Request::StartGuest { .. }) && request.guest() == Some(guest)
        });
        let starts = self.tasks_of(guest, |what| what == TaskKind::Start);
        let recent = Vec::from_iter(starts.filter(|task| {
            !task.ha && self.at < task.ended_at.unwrap_or(task.started) + OLD_STATE_SHOWN_FOR
        }));
        is_requested
            || (!recent.is_empty() && recent.iter().all(|task| task.succeeded() != Some(true)))
    }

    /// Whether the guest's own host has said in this turn that it is stopped.
    fn host_lists_as_stopped(&self, guest: Vmid, observed: &ObservedGuest) -> bool {
        let own_list = Question::LiveGuests(observed.host.clone());
        let Some(Answer::LiveGuests(guests)) = self.seen.answer(&own_list, Duration::ZERO) else {
            return false;
        };
        guests.get(&guest).is_some_and(|live| live.status == RunState::Stopped)
    }

    /// Whether a guest was to be started again, but a person has told the HA manager to keep it
    /// stopped. `spot` itself shuts down no guest of the HA manager.
    fn was_set_to_stopped(&self, guest: Vmid, observed: &ObservedGuest) -> bool {
        matches!(observed.ha.as_deref(), Some("stopped" | "request_stop" | "disabled"))
            && self.ledger.guest(guest).should_run()
            && !self.ledger.has_request_for(guest)
    }

    /// The HA manager takes a guest from a sleeping host only after it has fenced that host.
    fn fence_behind(&self, moved: &Entry, observed: &ObservedGuest) -> Option<Entry> {
        let Entry::GuestMovedAway { guest, from, .. } = moved else { return None };
        let record = self.ledger.host(from);
        let sleeps = !record.member && record.off.is_some_and(|off| off.by == LeaveCause::BySpot);
        (sleeps && observed.ha.is_some())
            .then(|| Entry::HostFenced { host: from.clone(), guest: *guest })
    }

    /// Whether a guest shows as stopped on a host that is up, and neither a migration nor a request
    /// in flight explains that.
    fn stop_needs_a_cause(&self, guest: Vmid, observed: &ObservedGuest) -> bool {
        !self.stopped_by_migration(guest, observed)
            && self.seen.is_member(&observed.host)
            && !self.ledger.has_request_for(guest)
    }

    /// Whether a migration explains why a guest shows as stopped. PVE stops a container for that
    /// and starts it again by itself, and its report lags behind an arrival. The ledger knows the
    /// migrations of `spot`; only their tasks show those of a person.
    fn stopped_by_migration(&self, guest: Vmid, observed: &ObservedGuest) -> bool {
        let recent = |ended: Timestamp| self.at < ended + OLD_STATE_SHOWN_FOR;
        let placed = self.ledger.guest(guest).placed.as_ref();
        let mut migrations = self.tasks_of(guest, |what| what == TaskKind::Migrate);
        let restarts = |task: &ObservedTask| {
            self.by_person(task) && (task.running() || task.ended_at.is_some_and(recent))
        };
        placed.is_some_and(|placed| recent(placed.at))
            || (observed.kind == GuestKind::Ct && migrations.any(restarts))
    }

    /// Whether it is decided how this host came up; who started its guests depends on that.
    fn boot_is_decided(&self, host: &HostName) -> bool {
        let record = self.ledger.host(host);
        let has_url = self.seen.hosts.get(host).is_some_and(|observed| observed.has_url);
        !record.undecided() || !has_url
    }

    /// Whether a person or another program did this. What a host does to its guests while it boots
    /// or shuts down is nobody's wish.
    fn by_person(&self, task: &ObservedTask) -> bool {
        task.by_others() && !self.ledger.tasks.may_be_ours(task)
    }

    /// Whether it was started manually, and the sentence that reports it.
    fn start_cause(
        &self,
        guest: Vmid,
        observed: &ObservedGuest,
        last: Option<&LastGuestEvent>,
    ) -> (bool, String) {
        if self.ledger.has_request_for(guest) {
            // A guest that is seen for the first time may have run before.
            return (false, last.map_or(String::new(), |_| "started by spot".to_owned()));
        }
        // The HA manager starts what has gone down with a host, and its task looks like one of
        // root. A person's start of such a guest has a task that passes the request on.
        let is_recovered = observed.ha.as_deref().is_some_and(|state| state != "ignored")
            && matches!(self.ledger.guest(guest).stopped(), Some((_, StopCause::WithHost)));
        let task = self
            .tasks_of(guest, |what| what == TaskKind::Start)
            .filter(|task| task.ha || !is_recovered)
            .filter(|task| last.is_none_or(|last| task.started + CLOCK_SKEW >= last.at))
            .max_by_key(|task| task.started);
        match task {
            Some(task) if self.by_person(task) => {
                // A start that is noticed late does not undo a `spot down` that came after it.
                let down_since = self.ledger.host(&observed.host).down_since();
                let started = observed.up_since(self.at).unwrap_or(self.at).max(task.started);
                let is_last_word = down_since <= Some(started);
                (is_last_word, format!("started manually ({label})", label = task.label))
            }
            // PVE starts it at boot, whoever switched the host on.
            Some(task) if task.starter == TaskStarter::System => {
                (false, "started with its host".to_owned())
            }
            Some(_) | None => (false, String::new()),
        }
    }

    /// Why it stopped, which decides whether it is started again; `None` until that can be told.
    fn stop_entry(
        &self,
        guest: Vmid,
        observed: &ObservedGuest,
        last: &LastGuestEvent,
    ) -> Option<Entry> {
        let (kind, host) = (observed.kind, observed.host.clone());
        let stays_off = |why: String| Entry::GuestLeftAlone { guest, why };
        let starts_again = |how: StopCause| self.stopped(guest, kind, host.clone(), how);
        let task = self.stopping_task(guest, last);
        let moved =
            self.tasks_of(guest, |what| what == TaskKind::Migrate).map(|task| task.started).max();
        let with_host = self.stopped_with_host(guest, &host, last);
        let failed_within = |tried: AttemptKind, within: Duration| {
            let failure = self.ledger.guest(guest).failures.get(&tried);
            failure.is_some_and(|failure| self.at < failure.at + within)
        };
        let reported =
            self.seen.hosts.get(&host).is_some_and(|observed| observed.uptime_seconds.is_some());
        Some(match task {
            Some(task) if task.starter == TaskStarter::System => starts_again(StopCause::WithHost),
            Some(task) if self.ledger.tasks.may_be_ours(task) => {
                starts_again(self.stopped_for(guest, &host, None))
            }
            Some(task) if task.starter != TaskStarter::Us && !with_host => {
                stays_off(format!("it was shut down ({label})", label = task.label))
            }
            _ if with_host => starts_again(StopCause::WithHost),
            _ if observed.locked_by_migration() => {
                starts_again(self.cause_of_stop_on_arrival(&host, moved.unwrap_or(last.at)))
            }
            _ if failed_within(AttemptKind::Stop, LATE_STOP_WITHIN)
                || failed_within(AttemptKind::Restart, LATE_STOP_WITHIN) =>
            {
                starts_again(self.stopped_for(guest, &host, None))
            }
            // A host without a report may have lost power and booted between two looks.
            _ if !reported => return None,
            Some(_) | None => stays_off("it was shut down from inside, or died".to_owned()),
        })
    }

    /// The task that has stopped a guest since `last`, if one has.
    fn stopping_task(&self, guest: Vmid, last: &LastGuestEvent) -> Option<&ObservedTask> {
        let stops = |what| matches!(what, TaskKind::Stop | TaskKind::Hibernate | TaskKind::Restart);
        // The start that follows these tasks may have no task of its own.
        let is_outdated = |task: &ObservedTask| {
            (task.kind == TaskKind::Restart || task.starter == TaskStarter::Backup)
                && task.ended_at.is_some_and(|ended| ended + EXPLAINS_STOP_FOR <= self.at)
        };
        // A task that failed, such as a shutdown that the guest ignored, stopped nothing.
        self.tasks_of(guest, stops)
            .filter(|task| task.started + REPORTED_WITHIN >= last.at)
            .filter(|task| task.succeeded() != Some(false) && !is_outdated(task))
            .max_by_key(|task| task.started)
    }

    /// Whether its host is shutting down, or has stopped all guests and rebooted since `last`.
    fn stopped_with_host(&self, guest: Vmid, host: &HostName, last: &LastGuestEvent) -> bool {
        let since = self.ledger.guest(guest).arrived().map_or(last.at, |at| at.max(last.at));
        let stopall = self.bulk_stop(host, since..=self.at);
        shutting_down(&self.seen.tasks, host, self.ledger.host(host).booted, self.at)
            || stopall.is_some_and(|stopall| self.rebooted_after(stopall))
    }

    /// What became of a VM that stopped as it arrived on `host`: it died of that only if the host
    /// has stayed up since.
    fn cause_of_stop_on_arrival(&self, host: &HostName, since: Timestamp) -> StopCause {
        let fell = self.ledger.host(host).since > Some(since);
        if fell { StopCause::WithHost } else { StopCause::Died }
    }

    /// A guest that was to be started again, but was started and stopped manually while `spot` was
    /// not looking, or stopped with all guests of a host that stays on.
    fn stopped_manually_meanwhile(&self, guest: Vmid, host: &HostName) -> Option<Entry> {
        let (last, how) = self.ledger.guest(guest).stopped()?;
        if how == StopCause::WithHost
            && let Some(label) = self.stopped_in_bulk(host, last.at)
        {
            return Some(Entry::GuestLeftAlone {
                guest,
                why: format!("it was shut down ({label})"),
            });
        }
        let task = self
            .tasks_of(guest, |what| matches!(what, TaskKind::Start | TaskKind::Stop))
            .find(|task| {
                let over = task.ended_at.is_some_and(|ended| ended + OLD_STATE_SHOWN_FOR < self.at);
                let done = task.succeeded() == Some(true);
                done && over && task.started > last.at && self.by_person(task)
            })?;
        let why = format!("it was started and stopped manually ({label})", label = task.label);
        Some(Entry::GuestLeftAlone { guest, why })
    }

    /// A guest whose "Start at boot" has just failed, because a storage was not there yet.
    fn missed_storage(&self, guest: Vmid, host: &HostName) -> Option<Entry> {
        let starts = self.tasks_of(guest, |what| what == TaskKind::Start);
        let task = starts.max_by_key(|task| task.started)?;
        let why = task.exit_status.as_ref().filter(|_| task.succeeded() == Some(false))?;
        let record = self.ledger.guest(guest);
        let known = matches!(record.stopped(), Some((_, StopCause::WithHost)))
            || record.last.as_ref().is_some_and(|last| last.at >= task.started);
        let missed = task.starter == TaskStarter::System
            && task.host == *host
            && self.at < task.started + MAX_FAILED_START_AGE
            && ["storage", "mount"].iter().any(|word| why.contains(*word));
        (missed && !known && record.runs().is_none()).then(|| Entry::GuestStartFailed {
            guest,
            host: host.clone(),
            why: why.clone(),
        })
    }

    /// The task that stopped all guests of `host` by then, if no shutdown of the host followed.
    fn stopped_in_bulk(&self, host: &HostName, by: Timestamp) -> Option<&String> {
        let up_since = self.ledger.host(host).booted.filter(|booted| *booted < by)?;
        let host_stays_on = self.seen.is_member(host)
            && self.boot_is_decided(host)
            && !shutting_down(&self.seen.tasks, host, Some(up_since), self.at);
        let bulk = self.bulk_stop(host, up_since..=by)?;
        if !host_stays_on {
            return None;
        }
        (!self.rebooted_after(bulk)).then_some(&bulk.label)
    }

    fn bulk_stop(
        &self,
        host: &HostName,
        within: std::ops::RangeInclusive<Timestamp>,
    ) -> Option<&ObservedTask> {
        let bulk = |task: &&ObservedTask| task.host == *host && task.kind == TaskKind::StopAll;
        self.seen.tasks.iter().filter(bulk).find(|task| within.contains(&task.started))
    }

    /// Whether a host has rebooted since it stopped all its guests, which no look may have seen.
    fn rebooted_after(&self, stopall: &ObservedTask) -> bool {
        let observed = self.seen.hosts.get(&stopall.host);
        let booted = observed.and_then(|observed| observed.up_since(self.at));
        let starts = |task: &ObservedTask| {
            task.host == stopall.host
                && task.kind == TaskKind::StartAll
                && task.started > stopall.started
        };
        booted > Some(stopall.started) || self.seen.tasks.iter().any(starts)
    }

    /// Guests that were stopped manually before their host went down: they did not stop with it.
    /// `spot` saw the host until `last_seen`.
    pub(super) fn note_stopped_before(&mut self, host: &HostName, last_seen: Timestamp) {
        let is_manual = |(guest, record): (&Vmid, &GuestRecord)| {
            let last = record.runs().filter(|last| last.host == *host)?;
            let turns =
                self.tasks_of(*guest, |what| matches!(what, TaskKind::Start | TaskKind::Stop));
            let latest = turns
                .filter(|task| task.started > last.at && task.succeeded() == Some(true))
                .max_by_key(|task| task.started);
            let task = latest.filter(|task| task.kind == TaskKind::Stop && self.by_person(task))?;
            // It was seen to run long after that stop, so it had been started without a task. The
            // backup that did this may no longer be listed.
            if task.ended_at.is_some_and(|ended| ended + REPORT_KEPT_FOR < last_seen) {
                return None;
            }
            // PVE still showed it as running.
            let shown = self.seen.guests.get(guest).is_none_or(|observed| observed.host == *host);
            shown.then(|| (*guest, format!("it was shut down ({label})", label = task.label)))
        };
        let stopped: Vec<_> = self.ledger.guests.iter().filter_map(is_manual).collect();
        for (guest, why) in stopped {
            self.note(Entry::GuestLeftAlone { guest, why });
        }
    }

    fn tasks_of(
        &self,
        guest: Vmid,
        what: impl Fn(TaskKind) -> bool,
    ) -> impl Iterator<Item = &ObservedTask> {
        self.seen.tasks.iter().filter(move |task| task.guest == Some(guest) && what(task.kind))
    }

    /// The guests that ran on `host` together with this one. If a guest stopped earlier that had
    /// run with all that are left, its list is used; otherwise it is those that run there or are
    /// being stopped.
    fn ran_beside(&self, guest: Vmid, host: &HostName) -> BTreeSet<Vmid> {
        let runs = self.seen.guests_on(host).filter(|(_, observed)| observed.status.may_run());
        let runs: BTreeSet<Vmid> = runs.map(|(other, _)| *other).collect();
        let before = self.ledger.guests.iter().filter_map(|(other, record)| {
            let last = record.last.as_ref().filter(|last| last.host == *host)?;
            let GuestState::Stopped { beside, .. } = &last.what else { return None };
            let knows = |vmid: &Vmid| vmid == other || beside.contains(vmid);
            (knows(&guest) && runs.iter().all(knows)).then_some((*other, last.at, beside))
        });
        let mut beside = match before.min_by_key(|(_, at, _)| *at) {
            Some((first, _, beside)) => beside.iter().copied().chain([first]).collect(),
            None => {
                let here = |request: &&Request| request.hosts().contains(&host);
                let stops = self.ledger.requested().filter(here).filter_map(Request::guest);
                runs.into_iter().chain(stops).collect::<BTreeSet<Vmid>>()
            }
        };
        beside.remove(&guest);
        beside
    }

    /// It is on another host, but `spot` did not request that.
    fn moved_away(&self, guest: Vmid, observed: &ObservedGuest) -> Option<Entry> {
        let record = self.ledger.guest(guest);
        let last = record.last.as_ref().map(|last| &last.host);
        let known = last.or(record.home.as_ref().map(|home| &home.host))?;
        // A guest that was just created has no name yet, and may be another one of that number.
        let unnamed = observed.name.is_none() && record.name.is_some();
        let there = observed.host == *known;
        if there || unnamed || observed.lock.is_some() || self.ledger.has_request_for(guest) {
            return None;
        }
        let (from, to) = (known.clone(), observed.host.clone());
        // The HA manager moves partners along with a guest that `spot` migrated.
        let mut placed = self.ledger.guests.values().filter_map(|other| other.placed.as_ref());
        let along = observed.ha.is_some()
            && placed.any(|other| {
                other.from == from && other.to == to && self.at < other.at + HA_FOLLOW_TIMEOUT
            });
        let (bytes, seconds, beside) = (None, None, 0);
        Some(if along {
            Entry::GuestMoved { guest, from, to, bytes, seconds, beside }
        } else {
            Entry::GuestMovedAway { guest, from, to }
        })
    }

    /// A VM that runs on after a live migration to a host where another had died, even if `spot`
    /// did not request that migration.
    fn note_survivor(&mut self, host: &HostName, died: Timestamp) {
        let guest = self.seen.tasks.iter().find_map(|task| {
            let guest = task.guest.filter(|_| task.moves() && !task.ha && task.started > died)?;
            let observed =
                self.seen.guests.get(&guest).filter(|observed| observed.host == *host)?;
            let runs =
                observed.lock.is_none() && really_runs(&self.ledger, self.seen, guest, observed);
            (task.succeeded() == Some(true) && runs && observed.kind == GuestKind::Vm)
                .then_some(guest)
        });
        if let Some(guest) = guest {
            self.note(Entry::GuestSurvived { guest, host: host.clone() });
        }
    }

    fn note_stopped(&mut self, guest: Vmid, kind: GuestKind, host: HostName, how: StopCause) {
        self.note(self.stopped(guest, kind, host, how));
    }

    fn stopped(&self, guest: Vmid, kind: GuestKind, host: HostName, how: StopCause) -> Entry {
        let command = self.ledger.guest(guest).stop_request.as_ref();
        let how = match command.filter(|stop| stop.explains_stop(self.at)) {
            Some(stop) if !stop.returns => {
                return Entry::GuestLeftAlone { guest, why: format!("{} stopped it", stop.by) };
            }
            // It waits for a reason that brings guests, as it did before it was requested.
            Some(_) if how == StopCause::ByPolicy => StopCause::ShutDown,
            Some(_) | None => how,
        };
        let stays_off = how.is_for_drain()
            && self.policy.is_some_and(|policy| {
                let facts = Facts::new(policy, self.seen, &self.ledger, self.at);
                usual_hours::stays_off_after_sleep(&facts, guest, &host)
            });
        let beside = self.ran_beside(guest, &host);
        let not_moved = self.ledger.guest(guest).not_moved.clone().filter(|_| how.is_for_drain());
        Entry::GuestStopped { guest, kind, host, how, beside, not_moved, stays_off }
    }

    /// Whether it had been stopped manually when `spot` requested that, while PVE still showed it
    /// as running.
    fn was_stopped(&self, guest: Vmid, asked: Timestamp) -> bool {
        self.tasks_of(guest, |what| what == TaskKind::Stop).any(|task| {
            let ended = task.ended_at.filter(|_| task.succeeded() == Some(true));
            let before =
                ended.is_some_and(|ended| ended <= asked && ended + REPORTED_WITHIN >= asked);
            before && self.by_person(task)
        })
    }

    /// A container that was stopped by a migration of `spot` and not started again is left to
    /// `spot` to start. So is a VM that died on arrival, as its task shows.
    pub(super) fn note_left_stopped(&mut self, asked: &InFlight) {
        let Request::Migrate { guest, kind, from, to, how, .. } = &asked.request else { return };
        let shown = self.seen.guests.get(guest).filter(|observed| observed.host == *to);
        let paused = shown.is_some_and(|observed| matches!(observed.status, RunState::Other(_)));
        let moved = || {
            let (from, to, bytes, seconds, beside) = (from.clone(), to.clone(), None, None, 0);
            Entry::GuestMoved { guest: *guest, from, to, bytes, seconds, beside }
        };
        if paused && *how == Migration::Live && failed_at(self.pending_request(asked)).is_some() {
            self.note(moved());
            return self.note(Entry::GuestLeftPaused { guest: *guest, host: to.clone() });
        }
        let there = shown.is_some_and(|observed| {
            // For guests on a host that has left, PVE shows the last report.
            let stopped = observed.status == RunState::Stopped || gone(to, &self.ledger, self.seen);
            observed.lock.is_none() && stopped
        });
        let by_us = match how {
            Migration::Restart => true,
            Migration::Live => failed_at(self.pending_request(asked)).is_some(),
            Migration::Offline => false,
        };
        if there && by_us {
            self.note(moved());
            let how = match how {
                Migration::Live => self.cause_of_stop_on_arrival(to, asked.requested_at),
                Migration::Restart | Migration::Offline => StopCause::ShutDown,
            };
            self.note_stopped(*guest, *kind, to.clone(), how);
        }
    }

    /// A container that was shut down for a migration of `spot`, and never left its host. The tasks
    /// would blame somebody else if that of the migration has vanished, or if the HA manager has
    /// shut it down with a task of its own.
    pub(super) fn note_stopped_on_source(&mut self, asked: &InFlight, has_vanished: bool) {
        let Request::Migrate { guest, kind, from, how: Migration::Restart, .. } = &asked.request
        else {
            return;
        };
        let Some(observed) = self.seen.guests.get(guest) else { return };
        let is_by_ha_manager = observed.ha.is_some() && asked.upid().is_some();
        if (has_vanished || is_by_ha_manager)
            && observed.host == *from
            && observed.status == RunState::Stopped
            && self.ledger.guest(*guest).runs().is_some()
            && !self.was_stopped(*guest, asked.requested_at)
        {
            self.note_stopped(*guest, *kind, from.clone(), StopCause::ShutDown);
        }
    }

    /// Bytes that a migration transferred: memory if it was live, and the disks that went along.
    fn migrated_bytes(
        &self,
        vmid: Vmid,
        to: &HostName,
        how: Migration,
        local_disks: bool,
    ) -> Option<u64> {
        let (seen, record) = (self.seen.guests.get(&vmid)?, self.ledger.guest(vmid));
        let memory = match how {
            Migration::Live => {
                Guest { vmid, seen, record, rule: None, door: None }.memory(self.at)?
            }
            Migration::Restart | Migration::Offline => 0,
        };
        let disks =
            || Some(self.seen.guest_facts(vmid)?.copied_volumes([to]).values().sum::<u64>());
        Some(memory + if local_disks { disks()? } else { 0 })
    }

    /// Whether `spot` stopped a guest for the power-off of its host. Its `purpose` is unknown if
    /// the request was not seen to succeed.
    fn stopped_for(&self, guest: Vmid, host: &HostName, purpose: Option<&Move>) -> StopCause {
        let down = |policy| {
            let facts = Facts::new(policy, self.seen, &self.ledger, self.at);
            facts
                .guest(guest)
                .is_some_and(|it| it.preemptible() || timed::down(&facts, it).is_some())
        };
        match purpose {
            Some(Move::Drain(emptied)) if emptied == host => StopCause::ShutDown,
            None if !self.policy.is_some_and(down) => StopCause::ShutDown,
            Some(_) | None => StopCause::ByPolicy,
        }
    }

    /// Applies a successful request to its guest.
    pub(super) fn note_effect(&mut self, purpose: &Move, asked: &InFlight) {
        match &asked.request {
            Request::Migrate { guest, from, to, how, local_disks, .. } => {
                let bytes = self.migrated_bytes(*guest, to, *how, *local_disks);
                let seconds = task_seconds(asked, self.seen);
                let beside = parallel_migrations(&self.ledger, [from, to]);
                let (guest, from, to) = (*guest, from.clone(), to.clone());
                self.note(Entry::GuestMoved { guest, from, to, bytes, seconds, beside });
            }
            Request::Hibernate { guest, host } => {
                self.note_stopped(*guest, GuestKind::Vm, host.clone(), StopCause::Hibernated);
            }
            Request::ShutDownGuest { guest, .. }
                if self.was_stopped(*guest, asked.requested_at) =>
            {
                let (guest, why) = (*guest, "it was shut down manually just before".to_owned());
                self.note(Entry::GuestLeftAlone { guest, why });
            }
            Request::ShutDownGuest { guest, kind, host, .. } => {
                let how = self.stopped_for(*guest, host, Some(purpose));
                self.note_stopped(*guest, *kind, host.clone(), how);
            }
            Request::StartGuest { guest, host, .. } => {
                if self.ledger.guest(*guest).runs().is_none() {
                    let (guest, host, why) =
                        (*guest, Some(host.clone()), "started by spot".to_owned());
                    self.note(Entry::GuestRunning { guest, why, by_others: false, host });
                }
            }
            Request::ResumeGuest { guest, host } => {
                let (guest, host, why) = (*guest, Some(host.clone()), "resumed by spot".to_owned());
                self.note(Entry::GuestRunning { guest, why, by_others: false, host });
            }
            Request::Wake { .. } | Request::PowerOff { .. } => {}
        }
    }
}

fn has_new_name_or_size(record: &GuestRecord, observed: &ObservedGuest) -> bool {
    (observed.name.is_some() && observed.name != record.name)
        || (observed.memory_bytes.is_some() && observed.memory_bytes != record.memory_bytes)
}

/// Whether the number belongs to another guest now. (A new name alone is a rename.)
fn is_another_guest(record: &GuestRecord, observed: &ObservedGuest) -> bool {
    let renamed = observed.name.is_some() && record.name.is_some() && observed.name != record.name;
    let size = observed.memory_bytes.zip(record.memory_bytes);
    let resized = size.is_some_and(|(is, was)| is != was);
    let moved = record.stopped().is_some_and(|(last, _)| last.host != observed.host);
    record.kind.is_some_and(|kind| kind != observed.kind) || (renamed && (resized || moved))
}

/// The duration of a request's task, by its own host's clock.
fn task_seconds(asked: &InFlight, seen: &Observation) -> Option<u64> {
    let upid = asked.upid()?;
    let listed = seen.tasks.iter().find(|task| task.upid == *upid);
    let reported_by_host = match seen.last_answer(&Question::Task(upid.clone())) {
        Some(Answer::Task(task)) => task.as_ref(),
        Some(_) | None => None,
    };
    let over =
        [listed, reported_by_host].into_iter().flatten().find(|task| task.ended_at.is_some())?;
    // An HA task only passes the request on.
    let moved = over.moves() && !over.ha;
    moved.then(|| whole_seconds(over.ended_at.unwrap_or(over.started), over.started))
}

/// Other migrations by `spot` from or to either host.
fn parallel_migrations(ledger: &Ledger, hosts: [&HostName; 2]) -> u32 {
    let shares = |request: &&Request| {
        request.migrates() && request.hosts().iter().any(|host| hosts.contains(host))
    };
    u32::try_from(ledger.requested().filter(shares).count()).unwrap_or(u32::MAX)
}

/// Whether a guest that PVE shows as running does run. PVE shows the last report of a lost host for
/// five minutes, and that of a host that came back until it reports again. An old report may show
/// an uptime of seconds, so until then only a task proves a start.
fn really_runs(ledger: &Ledger, seen: &Observation, guest: Vmid, observed: &ObservedGuest) -> bool {
    let up = seen.is_member(&observed.host);
    let began = observed.up_since(seen.at.civil);
    let started = |came: Timestamp| {
        let its = |task: &&ObservedTask| task.guest == Some(guest);
        seen.tasks.iter().filter(its).any(|task| {
            (task.kind == TaskKind::Start || task.moves()) && task.started + REPORTED_WITHIN >= came
        })
    };
    let host = ledger.host(&observed.host);
    // A host that `spot` finds running at its first start has not come back.
    let was_found_running = |came: Timestamp| {
        ledger.guest(guest).last.is_none() && host.booted.is_some_and(|at| at + LONG_UP <= came)
    };
    let came_back = host.since.filter(|came| !was_found_running(*came));
    let old_report = came_back.is_some_and(|came| {
        seen.at.civil < came + FIRST_REPORT && !(began >= Some(came) && started(came))
    });
    observed.status == RunState::Running && up && !old_report
}
