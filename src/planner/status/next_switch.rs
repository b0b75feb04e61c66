//! When a host will really go off or come on. The end of one reason does not tell: another one may
//! follow it. So this is read from the same hours that the week and the agenda show.

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_messages::{ReasonCode, StateCode};

use super::hosts::HostView;
use super::week::{DAYS, HostHours, Timeline, WeekPeriod, is_paused, time_words};
use super::{Published, ReasonView, Status, WindowView};
use crate::ledger::{OnKind, WINDOW_COUNTS_AS_OPEN, Wants};
use crate::plan::timeline::SHOWN_LEAD;

/// What happens to a host next if nobody intervenes. In a dry run it is what would happen.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum NextSwitch {
    /// It goes off. If that is not `certain`, `at` is the earliest time.
    Off { at: Timestamp, certain: bool },
    /// It is on again. If that is not `certain`, it depends on a signal, a price or a repair.
    On { at: Timestamp, certain: bool, because: String },
    /// It is on for the next seven days.
    StaysOn,
    /// It is off for the next seven days.
    StaysOff,
}

impl Published {
    /// The status with the next switch of each host. That takes a forecast of the whole week, so it
    /// is made on request and not in every turn.
    pub fn status_with_forecast(&self) -> Status {
        let mut status = self.status.clone();
        self.add_forecast(&mut status.hosts);
        status
    }

    /// Sets `next_switch`, `next_reason` and `skips_window_at` of these hosts.
    pub fn add_forecast(&self, hosts: &mut [HostView]) {
        if let Some(timeline) = self.timeline(DAYS) {
            timeline.add_next_switches(hosts, self.status.at);
        }
        for host in hosts {
            host.skips_window_at = self.window_skipped_after_down(host);
        }
    }

    /// A backup is no window: a missed one has its own warning.
    fn window_skipped_after_down(&self, host: &HostView) -> Option<Timestamp> {
        let down = host.reasons.iter().find(|reason| reason.code == ReasonCode::LeaseRest)?.since?;
        let window = WindowView::next(self.policy.as_deref()?, &host.name, down, &[])?;
        let is_skipped = window.opens <= down + WINDOW_COUNTS_AS_OPEN && is_paused(&window, self);
        is_skipped.then_some(window.opens)
    }
}

impl Timeline {
    /// Sets `next_switch` and `next_reason` of these hosts, for a caller that already has the
    /// timeline. Unlike [`Published::add_forecast`], it does not set `skips_window_at`.
    pub fn add_next_switches(&self, hosts: &mut [HostView], now: Timestamp) {
        for host in hosts.iter_mut().filter(|host| host.switchable()) {
            // A test wake powers the host off now, whatever its hours are.
            if host.testing_wake && host.state == StateCode::On {
                continue;
            }

            let hours = self.hours(&host.name);
            // The vote returns only after the power-off that is due now.
            let gets_vote_back = hours
                .periods
                .first()
                .is_some_and(|first| first.kind == OnKind::Vote && first.from <= now);
            if host.should_be_off() && host.main_reason.is_none() && gets_vote_back {
                continue;
            }

            end_pauses_with_their_windows(host, &hours);
            host.next_switch = next_switch(&host.state, &hours, now, self.end())
                .filter(|switch| !is_before_end_of_door(host, switch));
            // The plan has the wake for the next window, but the host may be needed before.
            if let Some(NextSwitch::On { at, certain: true, .. }) = host.next_switch {
                host.ahead.take_if(|ahead| at + SHOWN_LEAD < ahead.wakes_at);
            }
            host.next_reason =
                next_reason(host, &hours, now, self.is_kept_on_by_guests(&host.name));
            host.stays_on_for = stays_on_for(host, &hours);
            name_wake_for_others(host, &hours, now);
        }
    }
}

impl ReasonView {
    /// Whether the forecast has `period` for this reason.
    pub fn explains(&self, period: &WeekPeriod) -> bool {
        let is_vote =
            matches!(self.code, ReasonCode::Votes | ReasonCode::NextVoter | ReasonCode::Rescue);
        // Two requests of one person have the same sentence, and so have two windows of a schedule.
        let lasts = self.until.is_none_or(|until| period.until <= until);
        (self.sentence == period.sentence && lasts) || (is_vote && period.kind == OnKind::Vote)
    }
}

/// A pause without a named end lasts until the wake for the next window or backup. Screens have only
/// one time for that: the beginning of the window or backup.
fn end_pauses_with_their_windows(host: &mut HostView, hours: &HostHours) {
    for pause in &mut host.reasons {
        let is_named =
            host.leases.iter().any(|lease| lease.wants == Wants::Off && lease.until == pause.until);
        if is_named || !matches!(pause.code, ReasonCode::LeaseRest | ReasonCode::ShutByHand) {
            continue;
        }

        let ends_pause = |period: &&WeekPeriod| {
            matches!(period.kind, OnKind::Schedule | OnKind::Upkeep)
                && pause.ends_for_boot_before(period.from)
        };
        if let Some(window) = hours.periods.iter().find(ends_pause) {
            pause.until = Some(window.from);
        }
    }
}

/// Adds to each pause of a host that is off when the need of another host will interrupt it.
fn name_wake_for_others(host: &mut HostView, hours: &HostHours, now: Timestamp) {
    // A host that is booting may show at any moment that it needs this one.
    let present_need = hours
        .periods
        .iter()
        .find(|period| period.kind == OnKind::Guests && (period.from..period.until).contains(&now));
    let Some(wake) = present_need.or_else(|| hours.wake_after(now)) else { return };
    if host.state != StateCode::Off || wake.kind != OnKind::Guests {
        return;
    }

    let time = time_words(wake.from, !wake.open);
    for pause in host.reasons.iter_mut().filter(|reason| reason.keeps_off()) {
        if pause.until.is_some_and(|end| wake.from < end) {
            pause.sentence += &format!(", but {} from {time}", wake.sentence);
        }
    }
}

/// `None` if the time depends on something whose end nobody knows. The forecast stops at `end`.
fn next_switch(
    state: &StateCode,
    hours: &HostHours,
    now: Timestamp,
    end: Timestamp,
) -> Option<NextSwitch> {
    let is_up = matches!(state, StateCode::On | StateCode::Starting);
    let off = hours.power_off_after(now);
    // A host may boot without a reason, and then nobody knows yet when it turns off again.
    if off.latest == now && *state != StateCode::Starting {
        let Some(wake) = hours.wake_after(now) else {
            return (*state == StateCode::Off).then_some(NextSwitch::StaysOff);
        };
        let because = hours.cause_of_wake(wake);
        return Some(NextSwitch::On { at: wake.from, certain: !wake.open, because });
    }

    if !is_up || off.earliest == now {
        None
    } else if off.earliest < end {
        Some(NextSwitch::Off { at: off.earliest, certain: off.is_certain() })
    } else {
        Some(NextSwitch::StaysOn)
    }
}

/// Whether `switch` is an earliest power-off at which a door still keeps the host on. The forecast
/// lets every use end at once, so that time would contradict the one shown for the door.
fn is_before_end_of_door(host: &HostView, switch: &NextSwitch) -> bool {
    let NextSwitch::Off { at, certain: false } = switch else { return false };
    host.reasons
        .iter()
        .filter(|reason| reason.code == ReasonCode::Door)
        .any(|reason| reason.until.is_some_and(|until| *at < until))
}

/// The period that keeps the host on, without a break, after its main reason has ended.
///
/// That may be a lease that nobody requested: the host was found on, or a guest was started
/// manually. If guests keep the host on anyway, their period is returned instead, because the end
/// of that lease would change nothing.
fn next_reason(
    host: &HostView,
    hours: &HostHours,
    now: Timestamp,
    is_kept_on_by_guests: bool,
) -> Option<WeekPeriod> {
    let main = host.main_reason.as_ref()?;
    let ends = main.until?;
    let (off_at, _) = hours.next_sleep(now);

    let mut later = hours
        .periods
        .iter()
        .take_while(|period| !period.open && period.until <= off_at)
        .filter(|period| ends < period.until)
        .filter(|period| period.kind != OnKind::Switching && !main.explains(period));
    let next = later.next()?;

    let is_unrequested = host.reasons.iter().any(|reason| {
        matches!(reason.code, ReasonCode::FoundOn | ReasonCode::GuestByHand)
            && reason.explains(next)
    });
    if is_kept_on_by_guests && is_unrequested {
        return Some(later.find(|period| period.kind == OnKind::Guests).unwrap_or(next).clone());
    }
    Some(next.clone())
}

/// What fills the gaps between the windows and requests of a host that stays on all week.
fn stays_on_for(host: &HostView, hours: &HostHours) -> Option<WeekPeriod> {
    if host.next_switch != Some(NextSwitch::StaysOn) {
        return None;
    }

    let ends = host.main_reason.as_ref()?.until?;
    let fills_gap = |period: &&WeekPeriod| {
        ends < period.until
            && matches!(period.kind, OnKind::Vote | OnKind::Guests | OnKind::Blocked)
    };
    hours.periods.iter().find(fills_gap).cloned()
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn at(hour: u64) -> Timestamp {
        Timestamp::UNIX_EPOCH + Duration::from_hours(hour)
    }

    #[test]
    fn a_blocked_power_off_is_not_dated_by_the_window_that_follows() {
        let period = |from, until, kind, open| WeekPeriod {
            from: at(from),
            until: at(until),
            kind,
            sentence: String::new(),
            open,
            ends_with_backup: false,
        };
        let periods =
            vec![period(0, 2, OnKind::Blocked, true), period(2, 6, OnKind::Schedule, false)];
        let hours = HostHours { host: "host2".into(), periods };

        assert_eq!(next_switch(&StateCode::On, &hours, at(0), at(9)), None);
    }

    #[test]
    fn only_a_time_that_the_forecast_knows_is_announced() {
        use NextSwitch::*;
        let on = StateCode::On;
        let off = StateCode::Off;
        let wake = |certain| On { at: at(5), certain, because: "evenings".into() };

        for (state, periods, expected) in [
            (&on, &[(0, 2, false), (2, 6, false)][..], Some(Off { at: at(6), certain: true })),
            (&on, &[(0, 2, false), (2, 6, true)], Some(Off { at: at(2), certain: false })),
            (
                &on,
                &[(0, 2, false), (2, 4, true), (4, 6, false)],
                Some(Off { at: at(2), certain: false }),
            ),
            (&on, &[(0, 4, true), (4, 6, false)], None),
            (&on, &[(0, 6, true)], None),
            (&on, &[(0, 9, false)], Some(StaysOn)),
            (&on, &[], None),
            (&off, &[(5, 6, false)], Some(wake(true))),
            (&off, &[(5, 6, true)], Some(wake(false))),
            (&off, &[(0, 6, false)], None),
            (&off, &[], Some(StaysOff)),
        ] {
            let period = |&(from, until, open): &(u64, u64, bool)| WeekPeriod {
                from: at(from),
                until: at(until),
                kind: OnKind::Schedule,
                sentence: "evenings".into(),
                open,
                ends_with_backup: false,
            };
            let hours =
                HostHours { host: "host2".into(), periods: periods.iter().map(period).collect() };

            assert_eq!(next_switch(state, &hours, at(0), at(9)), expected, "{state} {periods:?}");
        }
    }
}
