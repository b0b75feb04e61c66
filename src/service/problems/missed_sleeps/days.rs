//! Counts the days in a row on which a host loses time, for each trigger that the manual names.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use jiff::civil::Date;
use serde::{Deserialize, Serialize};
use spot_model::HostName;

/// A day counts when more than this is lost.
const LOST_A_DAY: Duration = Duration::from_hours(1);

/// Why a host loses time.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Trigger {
    /// Something blocks its power-off.
    Blocked,
    /// A guest is started and left idle.
    IdleGuest,
    GuestsInUse,
    /// Its guests fit nowhere else.
    NoRoom,
}

impl Trigger {
    /// A loss that may be just what the owner wants is reported later.
    fn reported_after_days(self) -> u32 {
        match self {
            Trigger::Blocked | Trigger::IdleGuest => 3,
            Trigger::GuestsInUse => 5,
            Trigger::NoRoom => 6,
        }
    }
}

/// The last day that has counted for each host, and how many such days there were in a row.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct DaysInARow(BTreeMap<Trigger, BTreeMap<HostName, (Date, u32)>>);

impl DaysInARow {
    /// Counts `today`, and returns whether there have been enough days for a warning.
    pub fn count(&mut self, trigger: Trigger, host: &HostName, today: Date) -> bool {
        self.end_broken_row(trigger, host, today);
        let days = self.0.entry(trigger).or_default();
        let (last_day, in_a_row) = days.entry(host.clone()).or_insert((today, 1));
        if *last_day != today {
            *in_a_row += 1;
            *last_day = today;
        }
        self.are_enough(trigger, host)
    }

    /// A whole day without a loss ends the row.
    pub fn end_broken_row(&mut self, trigger: Trigger, host: &HostName, today: Date) {
        let Some(days) = self.0.get_mut(&trigger) else { return };
        let is_recent = |day: Date| day == today || day.tomorrow().ok() == Some(today);
        if days.get(host).is_some_and(|(last_day, _)| !is_recent(*last_day)) {
            days.remove(host);
        }
    }

    /// A host for which days are being counted.
    pub fn first_host(&self, trigger: Trigger) -> Option<&HostName> {
        self.0.get(&trigger)?.keys().next()
    }

    pub fn are_enough(&self, trigger: Trigger, host: &HostName) -> bool {
        let row = self.0.get(&trigger).and_then(|days| days.get(host));
        row.is_some_and(|(_, in_a_row)| *in_a_row >= trigger.reported_after_days())
    }
}

/// The time that one trigger has cost a host today.
#[derive(Default)]
pub(super) struct LostTime {
    day: Date,
    length: Duration,
    /// The part of `length` that was lost before the host last began to lose time.
    earlier: Duration,
    /// Set while the host is losing time.
    counted_until: Option<Timestamp>,
}

impl LostTime {
    /// Counts one turn, and returns whether the host goes on losing time on a day that counts.
    pub fn follow(&mut self, is_losing: bool, now: Timestamp, today: Date) -> bool {
        let previous_turn = std::mem::replace(&mut self.counted_until, is_losing.then_some(now));
        let (true, Some(previous_turn)) = (is_losing, previous_turn) else {
            self.earlier = self.length;
            return false;
        };

        if self.day != today {
            *self = LostTime { day: today, counted_until: Some(now), ..LostTime::default() };
        }
        self.length += Duration::try_from(now.duration_since(previous_turn)).unwrap_or_default();
        self.length > LOST_A_DAY
    }

    /// Whether the present delay has made the day count. A punctual sleep in the evening is not
    /// reported for the hours of the morning.
    pub fn is_to_blame(&self) -> bool {
        self.earlier <= LOST_A_DAY
    }
}
