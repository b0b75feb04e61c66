//! The times that `spot` announces for a host.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{BlockCode, ReasonCode};
use spot_planner::ledger::NOTICE_BEFORE_SLEEP;
use spot_planner::status::{CommandWant, HostView, Published, ReasonView, StateCode};
use spot_service::alerts::{self, announced_power_off};

/// A time that is corrected this soon, as in the first turns of a service, has misled nobody.
const READ_WITHIN: Duration = Duration::from_secs(5);
/// Today and tomorrow, because a window may close just after midnight.
pub(super) const OUTLOOK_DAYS: u32 = 2;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    WakesAt,
    GoesOffAt,
    /// The same in a notification, which is sent only once.
    NotifiedOffAt,
    /// The same in the headline, the agenda and Week, when its last window closes.
    OffAfterWindowAt,
    StaysOffUntil,
    RetriesWakeAt,
    RetriesSleepAt,
}

#[derive(Clone, Copy)]
pub(super) struct Claim {
    pub kind: Kind,
    pub time: Timestamp,
    /// How long it must stand before it reaches the owner.
    pub heard_after: Duration,
}

/// The times that the status and the notifications name for a host.
pub(super) fn shown(host: &HostView, published: &Published) -> Vec<Claim> {
    let status = &published.status;
    let mut times = Vec::new();
    if host.state == StateCode::Off {
        times.push((Kind::WakesAt, host.ahead.as_ref().map(|ahead| ahead.wakes_at)));
        // A pause names the upkeep that interrupts it.
        let upkeep = published
            .upkeep
            .iter()
            .filter(|window| window.host == host.name)
            .map(|window| window.opens);
        // The status then says only what happens if the host stays off.
        let end = kept_off_until(host, published).filter(|_| !host.may_be_rebooting);
        times.push((Kind::StaysOffUntil, end.map(|end| upkeep.fold(end, Ord::min))));
    }

    for block in host.holds.iter().filter(|block| block.code.is_retried()) {
        let is_wake = block.code == BlockCode::WakeFailing;
        times.push((if is_wake { Kind::RetriesWakeAt } else { Kind::RetriesSleepAt }, block.until));
    }

    let downs = status.commands.iter().flatten().filter(|command| {
        command.host == host.name && command.want == CommandWant::Down && command.guest.is_none()
    });
    times.extend(downs.map(|down| (Kind::GoesOffAt, down.until)));

    let in_status = times
        .into_iter()
        .filter_map(|(kind, time)| Some(Claim { kind, time: time?, heard_after: READ_WITHIN }));
    let notified = announced_power_off(host, status).map(|(time, heard_after)| Claim {
        kind: Kind::NotifiedOffAt,
        time,
        heard_after,
    });
    in_status.chain(notified).collect()
}

/// Until when the status says that a pause keeps `host` off. The forecast adds when another host
/// will need its storage; it is too slow to be made for other hosts as well.
fn kept_off_until(host: &HostView, published: &Published) -> Option<Timestamp> {
    let end = holds_until(host, host.why().filter(|reason| reason.keeps_off())?)?;
    let settings = published.policy.as_ref().and_then(|policy| policy.host(&host.name));
    if settings.is_none_or(|settings| settings.serves.is_empty()) {
        return Some(end);
    }

    let mut shown = [host.clone()];
    published.add_forecast(&mut shown);
    holds_until(&shown[0], shown[0].why()?)
}

/// The end of a pause, or the earlier time from which its sentence says that the host can be woken.
fn holds_until(host: &HostView, pause: &ReasonView) -> Option<Timestamp> {
    let named = pause.sentence.split([' ', ')']).filter_map(|word| word.parse::<Timestamp>().ok());
    Some(named.fold(host.shown_end(pause)?, Ord::min))
}

/// The end of a host's last reason, if that is a window and closes within half an hour.
pub(super) fn closing_window(host: &HostView, now: Timestamp) -> Option<Timestamp> {
    let end = host.reasons_end().filter(|end| now < *end && *end <= now + NOTICE_BEFORE_SLEEP)?;
    let is_window = host
        .reasons
        .iter()
        .any(|reason| reason.until == Some(end) && reason.code == ReasonCode::Window);
    (is_window && host.state == StateCode::On && host.switchable()).then_some(end)
}

/// When the headline says that a host will be off; `None` if it leaves that open.
pub(super) fn next_power_off(host: &HostView, published: &Published) -> Option<Timestamp> {
    let hours = published.timeline(OUTLOOK_DAYS)?.hours(&host.name);
    let (time, is_on_then) = hours.next_change(published.status.at)?;
    (!is_on_then).then_some(time)
}

/// The end of a host's last reason, if a notification says that its power-off may come later.
pub(super) fn doubted_power_off(host: &HostView, published: &Published) -> Option<Timestamp> {
    let status = &published.status;
    let is_doubted = status.coming_sleeps.contains_key(&host.name)
        && announced_power_off(host, status).is_none()
        && alerts::events(status, status.at).iter().any(|alert| {
            alert.key.code == BlockCode::GoesOff && alert.key.host.as_ref() == Some(&host.name)
        });
    if is_doubted { host.reasons_end() } else { None }
}
