//! The times in the reply to a command, and in its dialog. They are read from the forecast as it is
//! after the command, which the status and the week show too.
//!
//! Without a forecast, and beyond its seven days, a reply states only the command's own times.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{HostName, Vmid};
use spot_planner::ledger::OnKind;
use spot_planner::status::Published;
use spot_planner::status::week::{DAYS, HostHours, Timeline, WeekPeriod, forecast_end, time_words};

/// A request that adds no more than this to a host's time on counts as adding nothing. That happens
/// when a user repeats `--for 2h` to get two more hours.
const NEGLIGIBLE_GAIN: Duration = Duration::from_mins(5);

/// How a reply names the cause of a time on if that is a request of its reader.
const EARLIER_REQUEST: &str = "your earlier request";

/// The forecast after a command, and the state before it to compare with.
pub(crate) struct CommandForecast<'a> {
    before: &'a Published,
    after: &'a Published,
    timeline: Timeline,
}

/// How long a host is on after a request.
pub(super) struct TimeOn {
    /// The words that follow the length of the request: `, until 18:00`. If the host is on anyway,
    /// they replace that length.
    pub end: String,
    pub without_request: WithoutRequest,
}

/// What a host would do without the request.
#[derive(Clone, Copy)]
pub(super) enum WithoutRequest {
    OffSooner,
    /// It would be on for at least as long.
    OnAnyway,
    /// The same, because its user has asked for that before.
    OnAsAskedEarlier,
}

/// The first time off of a host after a `spot down`.
pub(super) enum TimeOff {
    /// It cannot go off within the forecast.
    NotInSight,
    Planned {
        /// When it goes off, unless it does so as soon as it can.
        begins: Option<String>,
        wake: Option<Wake>,
    },
}

pub(super) struct Wake {
    pub at: Timestamp,
    /// `18:00 (schedule evenings)`
    pub words: String,
}

impl TimeOn {
    pub(super) fn until(end: Timestamp, is_certain: bool) -> TimeOn {
        let end = format!(", until {}", time_words(end, is_certain));
        TimeOn { end, without_request: WithoutRequest::OffSooner }
    }
}

impl<'a> CommandForecast<'a> {
    /// `None` without a policy.
    pub(crate) fn new(before: &'a Published, after: &'a Published) -> Option<Self> {
        Some(CommandForecast { before, after, timeline: after.timeline(DAYS)? })
    }

    /// How long `host` is on after a request that ends at `until`. The earlier requests of the same
    /// user end at `earlier_end`.
    pub(super) fn time_on(
        &self,
        host: &HostName,
        until: Timestamp,
        earlier_end: Option<Timestamp>,
    ) -> Option<TimeOn> {
        if self.timeline.end() <= until {
            return Some(TimeOn::until(until, true));
        }
        let hours = self.timeline.hours(host);
        let off = hours.power_off_after(until);
        let is_on_anyway = hours_of(self.before, host)
            .is_some_and(|hours| until <= hours.power_off_after(self.now()).earliest);
        if off.earliest == until && !is_on_anyway {
            return Some(TimeOn::until(until, off.is_certain()));
        }

        let without_request =
            if is_on_anyway { WithoutRequest::OnAnyway } else { WithoutRequest::OffSooner };
        if self.timeline.end() <= off.earliest {
            let cause = hours.cause_of_staying(until)?;
            let is_own = is_own_request(cause, earlier_end);
            let why = if is_own { EARLIER_REQUEST } else { &cause.sentence };
            let end = if is_on_anyway {
                format!(" for the next {DAYS} days ({why})")
            } else {
                format!(", and stays on after that ({why})")
            };
            return Some(TimeOn { end, without_request });
        }

        let cause = hours.cause_of_end(until, off.earliest)?;
        let is_own = is_own_request(cause, earlier_end);
        let time = time_words(off.earliest, off.is_certain());
        if is_on_anyway && is_own {
            let without_request = WithoutRequest::OnAsAskedEarlier;
            return Some(TimeOn { end: format!(" until {time}"), without_request });
        }

        let why = if is_own { EARLIER_REQUEST } else { &cause.sentence };
        let stays = if is_on_anyway { "" } else { ", and stays on" };
        Some(TimeOn { end: format!("{stays} until {time} ({why})"), without_request })
    }

    /// When `host` would have gone off without a request that ends at `until`, if that request
    /// extends nothing.
    pub(super) fn unextended_end(&self, host: &HostName, until: Timestamp) -> Option<Timestamp> {
        let timeline = self.before.timeline(DAYS)?;
        let end = timeline.hours(host).power_off_after(self.now()).earliest;

        // The end of the forecast is no power-off.
        (end < timeline.end() && extends_nothing(self.now(), end, until)).then_some(end)
    }

    /// The earliest time at which `host` may go off, but not before `from`.
    pub(super) fn earliest_power_off(&self, host: &HostName, from: Timestamp) -> Option<Timestamp> {
        Some(self.timeline.hours(host).power_off_after(from).earliest)
    }

    /// The first time off of `host` that does not begin before `from`.
    pub(super) fn time_off(&self, host: &HostName, from: Timestamp) -> Option<TimeOff> {
        let hours = self.timeline.hours(host);
        let off = hours.power_off_after(from);
        if self.timeline.end() <= off.earliest {
            return Some(TimeOff::NotInSight);
        }

        let begins = (from < off.earliest).then(|| time_words(off.earliest, off.is_certain()));
        let wake = hours.wake_after(off.earliest).map(|period| {
            let time = time_words(period.from, !period.open);
            Wake { at: period.from, words: format!("{time} ({})", hours.cause_of_wake(period)) }
        });
        Some(TimeOff::Planned { begins, wake })
    }

    /// Whether the quorum may keep `host` on after `from`, before it can first go off.
    pub(super) fn may_stay_on_for_vote(&self, host: &HostName, from: Timestamp) -> bool {
        let hours = self.timeline.hours(host);
        let off = hours.power_off_after(from).latest;
        let mut periods = hours.periods.iter();
        periods
            .any(|period| period.kind == OnKind::Vote && from < period.until && period.from < off)
    }

    /// Whether the hours of `host` are known to be different if nobody kept it off.
    pub(super) fn depends_on_pause(&self, host: &HostName) -> bool {
        if self.after.outlook.is_provisional {
            return false;
        }

        let mut unpaused = self.after.clone();
        unpaused.outlook.remove_pauses(host, |pause| pause.start <= self.now());
        hours_of(&unpaused, host)
            .is_some_and(|usual| usual.spans() != self.timeline.hours(host).spans())
    }

    pub(super) fn host_of_booking(&self, guest: Vmid, from: Timestamp) -> Option<&HostName> {
        self.timeline.host_of_booking(guest, from)
    }

    /// Whether the forecast says anything about that time.
    pub(super) fn reaches(&self, time: Timestamp) -> bool {
        time < forecast_end(self.now())
    }

    fn now(&self) -> Timestamp {
        self.after.status.at
    }
}

/// Whether the user's own requests, which end at `earlier_end`, account for `period`. The forecast
/// is the same for everybody, so it has them under the user's name.
fn is_own_request(period: &WeekPeriod, earlier_end: Option<Timestamp>) -> bool {
    period.kind == OnKind::Person && earlier_end.is_some_and(|end| period.until <= end)
}

/// Whether a request from `now` `until` then adds nothing for a host that is on until `end` anyway.
pub(super) fn extends_nothing(now: Timestamp, end: Timestamp, until: Timestamp) -> bool {
    let is_on_for_a_while = now + NEGLIGIBLE_GAIN < end;
    until <= end || (is_on_for_a_while && until <= end + NEGLIGIBLE_GAIN)
}

fn hours_of(published: &Published, host: &HostName) -> Option<HostHours> {
    Some(published.timeline(DAYS)?.hours(host))
}
