//! Signals of `spot.yaml` as last read: their readers note them, and each turn takes them.
//!
//! A reading triggers a turn only if it makes a condition true, or brings new periods of a list. So
//! a signal costs no turn while nothing follows from it, however often its value changes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard};

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use spot_model::{Signal, SignalReading, SignalValues};
use spot_planner::ledger::ClockCorrection;
use spot_policy::{Condition, Policy};
use tokio::sync::{Notify, watch};

/// In the history of a signal, this stands for its unknown value before the first reading.
const UNKNOWN_VALUE: &str = "";

#[derive(Clone, Debug, Default)]
pub struct Signals(Arc<SharedSignals>);

#[derive(Debug, Default)]
struct SharedSignals {
    known: Mutex<SignalState>,
    notify: Notify,
    /// The signals that are not read now, because the guests that provide them are off.
    paused: watch::Sender<BTreeSet<String>>,
}

#[derive(Debug, Default)]
struct SignalState {
    signals: BTreeMap<String, Signal>,
    /// The conditions that the plan waits for. A reading that makes one of them true triggers a
    /// turn.
    awaited: BTreeSet<Condition>,
    /// How far the time of the service is ahead of the system clock, which dates the readings.
    clock_offset: SignedDuration,
}

/// The recent values of a signal, which show for how long a condition has held.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct SignalHistory {
    pub last: String,
    before: BTreeMap<String, Timestamp>,
}

impl SignalHistory {
    pub fn of(signal: &Signal) -> Option<SignalHistory> {
        Some(SignalHistory { last: signal.last.clone()?.0, before: signal.before.clone() })
    }
}

impl Signals {
    /// Puts the `history` from before a restart in place of the unknown value before the first
    /// reading. Returns `false` while there is no reading.
    pub(super) fn resume(&self, name: &str, history: &SignalHistory) -> bool {
        let mut known = self.known();
        let Some(signal) = known.signals.get_mut(name) else { return false };
        let Some((value, _)) = signal.last.clone() else { return false };

        let first_read = signal.before.remove(UNKNOWN_VALUE);
        let mut before = history.before.clone();
        if let Some(first_read) = first_read
            && value != history.last
        {
            before.insert(history.last.clone(), first_read);
        }
        before.append(&mut signal.before);
        signal.before = before;
        true
    }

    /// Sets the signals that `spot.yaml` names.
    pub fn register<'n>(&self, names: impl IntoIterator<Item = &'n String>) {
        let blank = names.into_iter().map(|name| (name.clone(), Signal::default()));
        self.known().signals.extend(blank);
    }

    /// Drops what is known of a signal whose source has changed or is gone.
    pub fn forget(&self, name: &str) {
        self.known().signals.remove(name);
    }

    /// Marks a signal as read from a UPS.
    pub fn mark_as_ups(&self, name: &str) {
        self.known().signals.entry(name.to_owned()).or_default().ups = true;
    }

    /// Tells the readers which signals are not to be read.
    pub fn paused(&self) -> watch::Receiver<BTreeSet<String>> {
        self.0.paused.subscribe()
    }

    /// Forgets the values of these signals and ends their reading. All others are read.
    pub(super) fn pause(&self, names: BTreeSet<String>) {
        if *self.0.paused.borrow() == names {
            return;
        }
        for (name, signal) in &mut self.known().signals {
            if names.contains(name) {
                *signal = Signal { ups: signal.ups, ..Signal::default() };
            }
        }
        self.0.paused.send_replace(names);
    }

    pub fn note(&self, name: &str, reading: SignalReading<impl Into<SignalValues>>) {
        if self.0.paused.borrow().contains(name) {
            return;
        }

        let mut known = self.known();
        let reading = SignalReading { at: reading.at + known.clock_offset, ..reading };
        let Some(signal) = known.signals.get_mut(name) else { return };

        let last_value = |signal: &Signal| signal.last.as_ref().map(|(value, _)| value.clone());
        let old_value = last_value(signal);
        let old_last_period = signal.list.last().copied();
        signal.take(reading);

        if signal.list.last() != old_last_period.as_ref() {
            self.0.notify.notify_one();
            return;
        }
        let Some(value) = last_value(signal) else { return };
        let holds_now = |condition: &Condition| {
            condition.signal == name && condition.holds(&value) == Some(true)
        };
        if old_value.as_ref() != Some(&value) && known.awaited.iter().any(holds_now) {
            self.0.notify.notify_one();
        }
    }

    /// The present signals. One that only the policy names counts as unreadable.
    pub(super) fn seen(&self, policy: Option<&Policy>, now: Timestamp) -> BTreeMap<String, Signal> {
        let mut known = self.known();
        let fault = || Some(("spot.yaml does not name it".to_owned(), now));
        let unnamed = || Signal { fault: fault(), ..Signal::default() };
        for condition in policy.into_iter().flat_map(Policy::conditions) {
            let signal = known.signals.entry(condition.signal.clone()).or_insert_with(unnamed);
            signal.delay = signal.delay.max(condition.lasts.unwrap_or_default());
        }
        let rules = policy.into_iter().flat_map(Policy::rules);
        for name in rules.filter_map(|rule| rule.cheapest.as_ref()) {
            known.signals.entry(name.clone()).or_insert_with(unnamed);
        }

        for signal in known.signals.values_mut() {
            signal.advance(now);
        }

        let mut signals = known.signals.clone();
        for condition in policy.into_iter().flat_map(Policy::guest_conditions) {
            signals.entry(condition.signal.clone()).or_insert_with(unnamed);
        }
        signals
    }

    pub(super) fn set_clock_offset(&self, offset: SignedDuration) {
        self.known().clock_offset = offset;
    }

    pub(super) fn correct_times(&self, correction: ClockCorrection) {
        for signal in self.known().signals.values_mut() {
            correction.shift(signal.last.iter_mut().chain(&mut signal.fault).map(|(_, at)| at));
            correction.shift(signal.before.values_mut());
            for time in &mut signal.battery_times {
                correction.shift(time.from.iter_mut().chain(&mut time.until));
            }
        }
    }

    pub(super) fn wait_for(&self, awaited: BTreeSet<Condition>) {
        self.known().awaited = awaited;
    }

    pub(super) async fn notified(&self) {
        self.0.notify.notified().await;
    }

    fn known(&self) -> MutexGuard<'_, SignalState> {
        self.0.known.lock().expect("no code panics while it holds them")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_paused_signal_is_forgotten_and_takes_no_reading() {
        let signals = Signals::default();
        let name = "streams".to_owned();
        let at = Timestamp::UNIX_EPOCH;
        signals.register([&name]);
        let after_reading = |value: &str| {
            signals.note(&name, SignalReading { at, value: Ok(value.to_owned()) });
            signals.seen(None, at)[&name].last.clone().map(|(value, _)| value)
        };

        assert_eq!(after_reading("2").as_deref(), Some("2"));
        signals.pause([name.clone()].into());
        assert_eq!(after_reading("3"), None);
        signals.pause(BTreeSet::new());
        assert_eq!(after_reading("0").as_deref(), Some("0"));
    }
}
