//! A signal: one external value that policies use, such as the length of a build queue or a UPS's
//! power source.
//!
//! If it cannot be read, the last value stays in force. A source may also give a list with times;
//! the value is then that of the period in force.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

/// How long earlier values are kept. A condition that held within this time still counts, so that a
/// fluctuating value does not switch hosts on and off.
pub const SIGNAL_COUNTS_ON: Duration = Duration::from_secs(15 * 60);

/// How long past periods are kept. Some sources drop an hour when it ends, but a window that has
/// begun is still judged by it.
const PAST_KEPT: Duration = Duration::from_secs(2 * 86_400);

/// How many times on battery are kept.
const BATTERY_TIMES_KEPT: usize = 20;

/// Whether a reading says that a UPS runs on its battery: `battery` from a NUT server, `On Battery`
/// from Home Assistant. The latter also names the battery while the mains are there.
pub fn on_battery(reading: &str) -> bool {
    let reading = reading.to_lowercase();
    let words: Vec<_> = reading.split(|c: char| !c.is_alphanumeric()).collect();
    let has_mains =
        ["online", "charging", "charged", "replaced"].iter().any(|word| words.contains(word));
    reading.contains("on battery") || (reading.contains("battery") && !has_mains)
}

/// One attempt to read a signal.
#[derive(Clone, Debug, PartialEq)]
pub struct SignalReading<T = SignalValues> {
    pub at: Timestamp,
    /// Or the reason why it could not be read.
    pub value: Result<T, String>,
}

/// What a source gives.
#[derive(Clone, Debug, PartialEq)]
pub enum SignalValues {
    One(String),
    /// In order and without overlaps.
    List(Vec<Period>),
}

impl From<String> for SignalValues {
    fn from(value: String) -> SignalValues {
        SignalValues::One(value)
    }
}

/// A value of a list, from one instant until just before another.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Period {
    pub from: Timestamp,
    pub until: Timestamp,
    pub value: f64,
}

/// A time in which a UPS said that it was on battery.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct BatteryTime {
    /// `None` if the UPS was on battery at its first reading.
    pub from: Option<Timestamp>,
    /// `None` while the UPS is still on battery.
    pub until: Option<Timestamp>,
}

/// The times between which a signal that used to work became unreadable.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Silence {
    pub last_read: Timestamp,
    pub first_failed: Timestamp,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Signal {
    /// The last value, and when it was read.
    pub last: Option<(String, Timestamp)>,
    /// Earlier values, with the time until which each was in force; an unknown one is empty.
    pub before: BTreeMap<String, Timestamp>,
    /// Why the signal has no present value, and since when.
    pub fault: Option<(String, Timestamp)>,
    /// In order and without overlaps, but perhaps with gaps. It outlasts failed reads.
    pub list: Vec<Period>,
    /// When the list was read, and why the last read since then failed.
    pub listed: Option<(Timestamp, Option<String>)>,
    /// The signal is read from a UPS.
    pub ups: bool,
    /// The latest times in which its value was "on battery", the newest last.
    pub battery_times: Vec<BatteryTime>,
    /// The longest time for which a condition on it must hold; earlier values are kept that long.
    pub delay: Duration,
    /// Set if an earlier service could read the signal, and this one has not yet.
    pub silence_at_start: Option<Silence>,
}

impl Signal {
    /// When the signal became unreadable. `None` if it works, or never did.
    pub fn silence(&self) -> Option<Silence> {
        let Some((_, last_read)) = self.last else { return self.silence_at_start };
        let (_, first_failed) = self.fault.as_ref()?;
        Some(Silence { last_read, first_failed: *first_failed })
    }

    pub fn take(&mut self, reading: SignalReading<impl Into<SignalValues>>) {
        let at = reading.at;
        // First apply the old list up to now, so that its last value is recorded before the reading
        // replaces it. The second call, below, applies the new list.
        self.advance(at);

        match (reading.value.map(Into::into), &mut self.listed) {
            (Ok(SignalValues::One(value)), _) => {
                self.list = Vec::new();
                self.listed = None;
                self.set(value, at, at);
            }
            (Ok(SignalValues::List(list)), _) => {
                let begins = list.first().map_or(Timestamp::MAX, |first| first.from);
                self.list.retain(|old| old.from < begins && old.until > at - PAST_KEPT);
                for old in &mut self.list {
                    old.until = old.until.min(begins);
                }
                self.list.extend(list);
                self.listed = Some((at, None));
            }
            (Err(why), Some((_, failed))) => *failed = Some(why),
            (Err(why), None) => self.fail(why, at),
        }

        self.advance(at);
    }

    /// Takes the value that the list has for `now`. While it has one, a failed read is no fault.
    pub fn advance(&mut self, now: Timestamp) {
        let Some((read, failed)) = self.listed.clone() else { return };
        match self.list.iter().rfind(|period| period.from <= now).copied() {
            Some(period) if now < period.until => {
                self.set(period.value.to_string(), read, period.from.max(read));
            }
            Some(ended) => {
                let why = failed.unwrap_or_else(|| "its list has no value for this time".into());
                self.fail(why, ended.until.max(read));
            }
            // The list has not begun yet. That is no fault: a solar forecast, for example, begins
            // at sunrise.
            None => self.fault = None,
        }
    }

    /// When a period of the list next begins or ends.
    pub fn next_edge(&self, now: Timestamp) -> Option<Timestamp> {
        self.list.iter().flat_map(|period| [period.from, period.until]).find(|edge| *edge > now)
    }

    fn set(&mut self, value: String, read: Timestamp, since: Timestamp) {
        self.note_battery(on_battery(&value), since);

        // The value before the first reading is unknown.
        let last =
            self.last.replace((value.clone(), read)).map_or_else(String::new, |(last, _)| last);
        if last != value {
            self.before.insert(last, since);
        }
        self.before.retain(|_, until| *until + SIGNAL_COUNTS_ON.max(self.delay) >= since);
        self.fault = None;
    }

    fn note_battery(&mut self, is_on_battery: bool, since: Timestamp) {
        let lasting = self.battery_times.last_mut().filter(|time| time.until.is_none());
        match (lasting, is_on_battery) {
            (Some(time), false) => time.until = Some(since),
            (None, true) => {
                let from = self.last.is_some().then_some(since);
                self.battery_times.push(BatteryTime { from, until: None });
                if self.battery_times.len() > BATTERY_TIMES_KEPT {
                    self.battery_times.remove(0);
                }
            }
            (Some(_), true) | (None, false) => {}
        }
    }

    fn fail(&mut self, why: String, at: Timestamp) {
        let since = self.fault.as_ref().map_or(at, |(_, since)| *since);
        self.fault = Some((why, since));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(minute: u64) -> Timestamp {
        Timestamp::UNIX_EPOCH + Duration::from_secs(60 * minute)
    }

    fn list(minute: u64, periods: &[(u64, u64, f64)]) -> SignalReading {
        let period = |&(from, until, value): &_| Period { from: at(from), until: at(until), value };
        SignalReading {
            at: at(minute),
            value: Ok(SignalValues::List(periods.iter().map(period).collect())),
        }
    }

    #[test]
    fn a_battery_that_is_charging_is_no_outage() {
        for reading in ["battery", "on_battery", "On Battery, Battery Discharging", "Low Battery"] {
            assert!(on_battery(reading), "{reading}");
        }
        for reading in
            ["online", "Battery Charging", "Online, Low Battery", "Battery Needs Replaced"]
        {
            assert!(!on_battery(reading), "{reading}");
        }
    }

    #[test]
    fn a_list_gives_its_values_without_another_read() {
        let mut signal = Signal::default();
        signal.take(list(10, &[(0, 60, 0.3), (60, 120, 0.1)]));
        assert_eq!(signal.last, Some(("0.3".to_owned(), at(10))));
        assert_eq!(signal.next_edge(at(10)), Some(at(60)));

        signal.take(SignalReading::<SignalValues> { at: at(30), value: Err("refused".into()) });
        signal.advance(at(62));
        assert_eq!((&signal.last, &signal.fault), (&Some(("0.1".to_owned(), at(10))), &None));
        assert_eq!(signal.before, BTreeMap::from([("0.3".to_owned(), at(60))]));

        signal.advance(at(125));
        assert_eq!(signal.last, Some(("0.1".to_owned(), at(10))));
        assert_eq!(signal.fault, Some(("refused".to_owned(), at(120))));
        assert_eq!(signal.next_edge(at(125)), None);
    }

    #[test]
    fn a_new_list_replaces_the_old_from_its_first_period() {
        let mut signal = Signal::default();
        signal.take(list(10, &[(0, 60, 1.0), (60, 120, 2.0), (120, 180, 3.0)]));
        signal.take(list(100, &[(90, 150, 4.0)]));

        let whole = list(0, &[(0, 60, 1.0), (60, 90, 2.0), (90, 150, 4.0)]).value;
        assert_eq!(Ok(SignalValues::List(signal.list.clone())), whole);
        assert_eq!(signal.before.get("2"), Some(&at(100)));

        signal.take(list(5_000, &[(5_000, 5_060, 5.0)]));
        assert_eq!((signal.list.len(), signal.fault), (1, None));
    }

    #[test]
    fn an_unreadable_signal_keeps_its_last_value() {
        let mut signal = Signal::default();
        for (minute, value) in [(0, Ok("3")), (1, Err("refused")), (30, Err("late")), (40, Ok("0"))]
        {
            let value = value.map(str::to_owned).map_err(str::to_owned);
            signal.take(SignalReading { at: at(minute), value });
            match minute {
                30 => {
                    assert_eq!(signal.last, Some(("3".to_owned(), at(0))));
                    assert_eq!(signal.fault, Some(("late".to_owned(), at(1))), "since the first");
                }
                40 => {
                    assert_eq!(signal.last, Some(("0".to_owned(), at(40))));
                    assert_eq!(signal.before, BTreeMap::from([("3".to_owned(), at(40))]));
                    assert_eq!(signal.fault, None);
                }
                _ => {}
            }
        }

        signal.take(SignalReading { at: at(56), value: Ok("0".to_owned()) });
        assert_eq!(signal.before, BTreeMap::new());
    }
}
