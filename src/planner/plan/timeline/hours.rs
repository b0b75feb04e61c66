//! The hours of one host, and the times of its switches that follow from it.

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_model::HostName;

use crate::ledger::OnKind;

/// When one host will be on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HostHours {
    pub host: HostName,
    /// In order and without overlaps.
    pub periods: Vec<WeekPeriod>,
}

/// A period in which a host is on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct WeekPeriod {
    pub from: Timestamp,
    pub until: Timestamp,
    pub kind: OnKind,
    pub sentence: String,
    /// The host may be on, but that depends on something whose end nobody knows, such as a guest in
    /// use, a backup or a signal. `until` then only says how far the period is drawn.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub open: bool,
    /// It belongs to a window that lasts until its backups have ended. This is known only in the
    /// service's process.
    #[serde(skip)]
    pub ends_with_backup: bool,
}

impl WeekPeriod {
    /// Appends this period to `periods`, or extends the last one if this continues it.
    pub(crate) fn append_to(self, periods: &mut Vec<WeekPeriod>) {
        if let Some(last) = periods.last_mut()
            && last.until == self.from
            && last.sentence == self.sentence
            && last.open == self.open
        {
            last.until = self.until;
            last.ends_with_backup = self.ends_with_backup;
        } else {
            periods.push(self);
        }
    }
}

/// The beginning and the end of each time in which `periods` follow each other without a break.
pub(super) fn spans(periods: &[WeekPeriod]) -> impl Iterator<Item = (Timestamp, Timestamp)> {
    periods
        .chunk_by(|period, next| period.until == next.from)
        .map(|periods| (periods[0].from, periods[periods.len() - 1].until))
}

impl HostHours {
    /// The beginning and the end of each time in which it is on without a break.
    pub fn spans(&self) -> Vec<(Timestamp, Timestamp)> {
        spans(&self.periods).collect()
    }

    /// When the host is next off, but not before `earliest`, and when it is on again after that.
    pub fn next_sleep(&self, earliest: Timestamp) -> (Timestamp, Option<Timestamp>) {
        let mut spans = self.spans().into_iter().filter(|(_, until)| earliest < *until).peekable();
        let present = spans.next_if(|(from, _)| *from <= earliest);
        (present.map_or(earliest, |(_, until)| until), spans.next().map(|(from, _)| from))
    }

    /// The first power-off that is not before `from`. An uncertain period may end at any moment, so
    /// the periods that it leads up to do not count for the earliest time.
    pub fn power_off_after(&self, from: Timestamp) -> PowerOffTime {
        let mut earliest = from;
        for period in self.periods.iter().filter(|period| !period.open) {
            if (period.from..period.until).contains(&earliest) {
                earliest = period.until;
            }
        }
        let (latest, _) = self.next_sleep(from);
        PowerOffTime { earliest, latest }
    }

    /// The first period for which the host may be woken if it goes off at `off_at`.
    pub fn wake_after(&self, off_at: Timestamp) -> Option<&WeekPeriod> {
        let (latest, _) = self.next_sleep(off_at);
        let only_delays_power_off = |period: &WeekPeriod| {
            let wakes = matches!(period.kind, OnKind::Schedule | OnKind::Upkeep | OnKind::Vote);
            period.open && period.from < latest && !wakes
        };
        self.periods.iter().find(|period| off_at < period.from && !only_delays_power_off(period))
    }

    /// What the host is woken for at the beginning of `wake`. The time in which it boots ahead of a
    /// window does not say that, so the window is then named with its own time.
    pub fn cause_of_wake(&self, wake: &WeekPeriod) -> String {
        let cause = self
            .periods
            .iter()
            .find(|period| wake.from <= period.from && period.kind != OnKind::Switching);
        match cause {
            Some(cause) if wake.from < cause.from => {
                format!("{} at {:.0}", cause.sentence, cause.from)
            }
            Some(_) | None => wake.sentence.clone(),
        }
    }

    /// What keeps the host on from `from` until its power-off at `until`: the reason that ends last.
    /// The notice after a reason explains less than that reason.
    pub fn cause_of_end(&self, from: Timestamp, until: Timestamp) -> Option<&WeekPeriod> {
        self.periods.iter().filter(|period| from <= period.until && period.from < until).max_by_key(
            |period| (from < period.until && period.kind != OnKind::Switching, period.from),
        )
    }

    /// Why a host never goes off after `from`: what keeps it on outside its windows and requests.
    pub fn cause_of_staying(&self, from: Timestamp) -> Option<&WeekPeriod> {
        self.periods.iter().filter(|period| from < period.until).max_by_key(|period| {
            let rank = match period.kind {
                OnKind::Switching => 0,
                OnKind::Schedule | OnKind::Upkeep => 1,
                OnKind::Person | OnKind::InUse => 2,
                OnKind::AlwaysOn
                | OnKind::Guests
                | OnKind::Vote
                | OnKind::Blocked
                | OnKind::LeftAlone => 3,
            };
            (rank, period.from)
        })
    }

    /// When the host is next switched, and whether it is on afterwards; `None` if that is
    /// uncertain.
    pub fn next_change(&self, now: Timestamp) -> Option<(Timestamp, bool)> {
        let off = self.power_off_after(now);
        if off.latest == now {
            let wake = self.periods.iter().find(|period| !period.open && now < period.from)?;
            return Some((wake.from, true));
        }
        off.is_certain().then_some((off.earliest, false))
    }
}

/// When a host goes off, depending on things whose end nobody knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PowerOffTime {
    pub earliest: Timestamp,
    pub latest: Timestamp,
}

impl PowerOffTime {
    pub fn is_certain(self) -> bool {
        self.earliest == self.latest
    }
}

/// `18:00`, or `18:00 or later`.
pub fn time_words(time: Timestamp, is_certain: bool) -> String {
    if is_certain { format!("{time:.0}") } else { format!("{time:.0} or later") }
}
