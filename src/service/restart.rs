//! What a restart of the service carries over beyond the ledger: the timers that are running, and
//! which power-offs have been announced.
//!
//! They are saved whenever they change. After a quick restart all of them go on. After a longer
//! absence nobody knows what happened meanwhile, so the timers begin anew.
//!
//! The rest of the service's memory is not saved, because the next service does without it:
//!
//! - `activity`: uses are entries, and it watches for a burst before it interrupts a guest.
//! - `door_addresses`: clients that only reconnect are entries, and count as having just called.
//! - `plugs`: one that was switched off is an entry, and is switched on in the first turn.
//! - `policy_updates`: the source of policies is read again at the start.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_backend::Backend;
use spot_model::{Here, HostName, Mode, Observation, Signal, Silence};
use spot_planner::ledger::{Entry, Ledger, NOTICE_BEFORE_SLEEP, QUICK_RESTART};
use spot_planner::plan::NeedTimer;
use spot_planner::reasons::AnnouncedEnd;
use spot_policy::Policy;

use super::Service;
use super::signals::SignalHistory;
use super::timekeeping::ClockRecord;
use crate::journal::{JournalError, JournalStore, StateRow};

/// A signal that worked when a service ended was last read about this long before.
const SIGNAL_READ_WITHIN: Duration = Duration::from_mins(1);

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
struct Timers {
    /// The timers were saved in a dry run, whose announcements have warned nobody.
    dry_run: bool,
    ends: BTreeMap<HostName, AnnouncedEnd>,
    /// The last request at each door that is in use.
    doors: BTreeMap<String, Timestamp>,
    /// The signals on which a condition is about to begin or cease to count.
    signals: BTreeMap<String, SignalHistory>,
    sources: SignalSources,
    /// Since when the pool has needed each host, or has not.
    pool: BTreeMap<HostName, NeedTimer>,
    /// Since when each power-off has only been waiting.
    waiting: BTreeMap<HostName, Timestamp>,
    /// Since when no wake-up packet can be sent to each host.
    unsendable: BTreeMap<HostName, Timestamp>,
    clock: ClockRecord,
}

/// Which signals could be read. This shows after a restart whether one sleeps with its host.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct SignalSources {
    working: BTreeSet<String>,
    silent: BTreeMap<String, Silence>,
}

impl SignalSources {
    fn of(seen: &Observation) -> SignalSources {
        let mut sources = SignalSources::default();
        for (name, signal) in &seen.signals {
            if let Some(silence) = signal.silence() {
                sources.silent.insert(name.clone(), silence);
            } else if signal.last.is_some() {
                sources.working.insert(name.clone());
            }
        }
        sources
    }

    /// When each signal fell silent, if it cannot be read after this `absence`.
    fn silences_after(&self, absence: &Absence<'_>) -> BTreeMap<String, Silence> {
        let meanwhile =
            Silence { last_read: absence.alive - SIGNAL_READ_WITHIN, first_failed: absence.now };
        let mut silences = self.silent.clone();
        silences.extend(self.working.iter().map(|name| (name.clone(), meanwhile)));
        silences
    }
}

/// What the previous service knew about the system clock.
pub(super) fn saved_clock(store: &JournalStore) -> ClockRecord {
    let json = store.journal().state_json(StateRow::Timers).ok().flatten().unwrap_or_default();
    serde_json::from_str::<Timers>(&json).unwrap_or_default().clock
}

#[derive(Default)]
pub(super) struct RestartState {
    /// The last sign of life of the previous service.
    pub previous_alive: Option<Timestamp>,
    /// Whether that service ended without an orderly stop.
    pub was_killed: bool,
    /// The timers on disk; `None` until they have been taken over.
    saved: Option<Timers>,
    /// The saved histories of signals that have not been read since the restart. Each is resumed
    /// with its first reading.
    unread_signals: BTreeMap<String, SignalHistory>,
    /// When the signals fell silent that have not been read since the restart.
    silences: BTreeMap<String, Silence>,
}

impl RestartState {
    /// Adds what the previous service knew to the `signals` that have not been read yet.
    pub(super) fn recall_silences(&mut self, signals: &mut BTreeMap<String, Signal>) {
        for (name, signal) in signals {
            if signal.last.is_some() {
                self.silences.remove(name);
            }
            signal.silence_at_start = self.silences.get(name).copied();
        }
    }
}

impl<S: Backend> Service<S> {
    /// Takes over the timers of the previous service, once there is a policy to judge them by.
    pub(super) fn resume_timers(&mut self) -> Result<(), JournalError> {
        let (None, Some(in_force)) = (&self.restart.saved, &self.policy) else { return Ok(()) };
        let json = self.store.journal().state_json(StateRow::Timers)?;
        // Timers that cannot be read are dropped. Hosts then only stay on longer.
        let saved: Timers =
            json.and_then(|json| serde_json::from_str(&json).ok()).unwrap_or_default();

        let now = self.backend.now().civil;
        if let Some(alive) = self.restart.previous_alive {
            let absence =
                Absence { policy: &in_force.policy, ledger: self.store.ledger(), alive, now };
            self.restart.silences = saved.sources.silences_after(&absence);

            let is_newly_armed = saved.dry_run && self.settings.mode == Mode::Act;
            if !is_newly_armed {
                for host in in_force.policy.hosts().keys() {
                    if let Some(end) = absence.announced_end(host, &saved) {
                        self.previous_turn.ends.insert(host.clone(), end);
                    }
                }
            }

            if now <= alive + QUICK_RESTART {
                for (holder, door) in &mut self.doors {
                    door.asked = saved.doors.get(holder).copied().or(door.asked);
                }
                self.restart.unread_signals.clone_from(&saved.signals);
                self.previous_turn.pool.watches.clone_from(&saved.pool);
                self.power_off_watch.waits.clone_from(&saved.waiting);
                self.unsendable_since.clone_from(&saved.unsendable);
            }
        }

        self.restart.saved = Some(saved);
        Ok(())
    }

    /// The entry for a power cut that took down the machine on which `spot` runs outside the
    /// cluster, unless the ledger has that outage already.
    pub(super) fn own_outage(&self) -> Option<Entry> {
        let booted = self.backend.booted()?;
        if self.settings.here != Here::Outside {
            return None;
        }
        let power_back = self.store.ledger().power_back;
        let alive = self
            .restart
            .previous_alive
            .filter(|alive| power_back.is_none_or(|back| back <= *alive))?;
        spot_planner::detect::own_outage(self.restart.was_killed, alive, booted)
    }

    /// Resumes the saved history of each signal that has been read again. Once the restart no
    /// longer counts as quick, the remaining histories are dropped.
    pub(super) fn resume_signals(&mut self, now: Timestamp) {
        let RestartState { previous_alive, unread_signals, .. } = &mut self.restart;
        let in_time = previous_alive.is_some_and(|alive| now <= alive + QUICK_RESTART);
        unread_signals.retain(|name, history| in_time && !self.signals.resume(name, history));
    }

    /// Saves the timers if they have changed; those of signals only if an observation is given.
    pub(super) fn save_timers(&mut self, seen: Option<&Observation>) -> Result<(), JournalError> {
        let (Some(saved), Some(policy)) = (&self.restart.saved, self.policy()) else {
            return Ok(());
        };
        let ledger = self.store.ledger();
        let now = self.backend.now().civil;

        let ends = self.previous_turn.ends.iter().map(|(host, end)| {
            // Once an end has passed, each plan moves it to the present, which would cause a write
            // in every turn. So the time that was saved first is kept.
            let saved_at = saved.ends.get(host).and_then(|end| end.at);
            let at = match (end.at, saved_at) {
                (Some(at), Some(saved_at)) if at <= now && saved_at <= now => Some(saved_at),
                (at, _) => at,
            };
            (host.clone(), AnnouncedEnd { at, ..*end })
        });
        let last_request = |holder: &String| Some((holder.clone(), self.doors.get(holder)?.asked?));
        let mut signals = match seen {
            Some(seen) => changing_signals(policy, ledger, seen),
            None => saved.signals.clone(),
        };
        signals.extend(self.restart.unread_signals.clone());

        let timers = Timers {
            dry_run: self.settings.mode == Mode::DryRun,
            ends: ends.collect(),
            doors: ledger.in_use.doors().filter_map(last_request).collect(),
            signals,
            sources: seen.map_or_else(|| saved.sources.clone(), SignalSources::of),
            pool: self.previous_turn.pool.watches.clone(),
            waiting: self.power_off_watch.waits.clone(),
            unsendable: self.unsendable_since.clone(),
            clock: self.time.record,
        };

        if timers != *saved {
            self.store.save_state(StateRow::Timers, &timers)?;
            self.restart.saved = Some(timers);
        }
        Ok(())
    }
}

/// The signals on which a condition is about to begin or cease to count: their last reading says
/// otherwise than the ledger.
fn changing_signals(
    policy: &Policy,
    ledger: &Ledger,
    seen: &Observation,
) -> BTreeMap<String, SignalHistory> {
    policy
        .conditions()
        .filter_map(|condition| {
            let history = SignalHistory::of(seen.signals.get(&condition.signal)?)?;
            let counts = ledger.conditions.counting(condition).is_some();
            (condition.holds(&history.last)? != counts).then(|| (condition.signal.clone(), history))
        })
        .collect()
}

/// The time in which no service ran.
struct Absence<'a> {
    policy: &'a Policy,
    ledger: &'a Ledger,
    alive: Timestamp,
    now: Timestamp,
}

impl Absence<'_> {
    /// The time for the power-off of `host` that still counts as announced after the absence.
    /// Without one, the host gets half an hour of notice before it goes off.
    fn announced_end(&self, host: &HostName, saved: &Timers) -> Option<AnnouncedEnd> {
        // The previous service has given notice of every end within this time.
        if self.now <= self.alive + NOTICE_BEFORE_SLEEP && saved.ends.contains_key(host) {
            return saved.ends.get(host).copied();
        }
        let needs_no_notice = self.window_has_closed(host) || self.guests_were_stopped(host);
        (self.ledger.host(host).member && needs_no_notice)
            .then_some(AnnouncedEnd { at: Some(self.now), ..AnnouncedEnd::default() })
    }

    /// Whether a window has closed during the absence. Its end needs no notice, because the owner
    /// knows it from the policy, unless the policy is newer or a lease has lasted longer.
    fn window_has_closed(&self, host: &HostName) -> bool {
        let window = self
            .policy
            .opening(host, self.alive, &[])
            .or_else(|| self.policy.next_opening(host, self.alive, &[]));
        let Some(closes) = window.and_then(|(_, window)| window.closes) else { return false };

        self.ledger.policy_in_force_since().is_none_or(|since| since <= self.alive)
            && closes <= self.now
            && self
                .ledger
                .host(host)
                .leases
                .iter()
                .all(|lease| lease.until.is_some_and(|until| until <= closes))
    }

    /// Whether all guests of `host` had already been stopped for its power-off.
    fn guests_were_stopped(&self, host: &HostName) -> bool {
        self.ledger.stopped_for_power_off(host).is_some()
            && self.ledger.host(host).leases.is_empty()
            && !self
                .ledger
                .guests
                .values()
                .filter_map(|guest| guest.runs())
                .any(|last| last.host == *host)
    }
}
