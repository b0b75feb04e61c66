//! `upkeep: true`: a host is on when PVE's timers would scrub its pools or renew its certificate.
//!
//! No API call starts a scrub, so `spot` can only have the host on at the right time. Once a scrub
//! runs, the inhibitor keeps the host on. Such a window brings no guests and no turn with the vote.

use std::ops::Range;
use std::time::Duration;

use jiff::civil::{Date, Time, Weekday, time};
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan};
use spot_messages::coded;
use spot_model::HostName;
use spot_model::upkeep::{Certificate, CertificateIssuer};
use spot_policy::{HostSettings, stretches, zones};

use super::reason::{Reason, ReasonSource};
use super::schedule;
use crate::facts::Facts;
use crate::facts::priority::order::Wish;
use crate::facts::priority::outage;
use crate::facts::priority::pause::{kept_off, pause_against};
use crate::ledger::upkeep::{Chore, PoolRecord, UpkeepRecord};
use crate::ledger::{Entry, HostRecord, Presence};

/// Debian's cron job starts the scrub at this time on the second Sunday of a month.
const SCRUB_AT: Time = time(0, 24, 0, 0);
/// `spot` sees a scrub run within this time after `SCRUB_AT`.
const SCRUB_SEEN_WITHIN: Duration = Duration::from_mins(20);
/// A pool with a more recent scrub needs no wake.
const SCRUB_DUE_AFTER: Duration = Duration::from_hours(21 * 24);
/// The timer of PVE's daily update, which renews certificates, fires at this time.
const RENEWAL_AT: Time = time(1, 0, 0, 0);
/// The update begins after a random delay of up to five hours, and takes some minutes. A run that
/// was missed comes within the same time after any boot.
const MAX_RENEWAL_TIME: Duration = Duration::from_mins(5 * 60 + 15);
/// The owner is warned this long before a certificate expires. PVE would normally have renewed it
/// some days earlier.
pub(crate) const EXPIRY_WARNED_BEFORE: Duration = Duration::from_hours(10 * 24);
/// So many windows of a host are searched for one that is long enough for a renewal.
const WINDOWS_SEARCHED: usize = 32;
/// So many tries for a renewal are searched for one that is allowed. They cover the forecast's week.
const RENEWALS_SEARCHED: usize = 8;
const DAY: Duration = Duration::from_hours(24);
/// After this many windows in which a chore was not done, the host is no longer woken for it.
const MAX_TRIES: u32 = 3;
/// How many dates of a timer are tried, from today or this month on. The first may have passed.
const DATES_SEARCHED: usize = 2;

/// A period in which a host is on for a chore.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UpkeepWindow {
    pub host: HostName,
    pub chore: Chore,
    pub opens: Timestamp,
    pub closes: Timestamp,
}

impl UpkeepWindow {
    pub fn coded(&self) -> (&'static str, String) {
        match self.chore {
            Chore::Scrub => coded!(REASONS, "upkeep"),
            Chore::Renewal => coded!(REASONS, "upkeep/renewal"),
        }
    }
}

pub(crate) fn reasons(facts: &Facts<'_>, host: &HostName) -> Vec<Reason> {
    let reason = |window: UpkeepWindow| Reason {
        until: Some(window.closes),
        ..Reason::new(ReasonSource::Upkeep, window.coded(), window.opens)
    };
    in_force(facts, host).into_iter().map(reason).collect()
}

/// The windows that count now. A host that is on does not go off just before one opens.
fn in_force(facts: &Facts<'_>, host: &HostName) -> Vec<UpkeepWindow> {
    let Some(settings) = facts.policy.host(host).filter(|settings| settings.upkeep) else {
        return Vec::new();
    };

    let stays_on = facts.ledger.host(host).member && !kept_off(facts, host);
    let ahead = if stays_on { schedule::soon(facts, host, settings) } else { Duration::ZERO };
    let must_stay_off = facts.pausing_signal(host).is_some()
        || outage::keeps_off(facts, host)
        || facts.policy.quiet_now(host, facts.now).is_some();
    if must_stay_off {
        return Vec::new();
    }

    let mut windows = next_windows(facts, host);
    windows.retain(|window| window.opens <= facts.now + ahead);
    windows
}

/// The open or next window of each chore that will be due.
pub fn next_windows(facts: &Facts<'_>, host: &HostName) -> Vec<UpkeepWindow> {
    let Some(settings) = facts.policy.host(host) else { return Vec::new() };
    let record = facts.ledger.host(host);
    let is_available = record.hold.is_none() && record.presence() != Presence::Lost;
    if !settings.upkeep || !settings.can_wake() || !is_available || facts.is_always_on(host) {
        return Vec::new();
    }

    let zone = record.upkeep.health.zone.as_deref().and_then(zones::zone);
    let zone = zone.or_else(|| facts.policy.zone().cloned()).unwrap_or(TimeZone::UTC);
    [Chore::Scrub, Chore::Renewal]
        .into_iter()
        .filter(|chore| !is_given_up(&record.upkeep, *chore, facts.now))
        .filter_map(|chore| match chore {
            Chore::Scrub => scrub_window(facts, host, settings, &zone),
            Chore::Renewal => renewal_window(facts, host, settings, &zone),
        })
        .collect()
}

/// The open or next window for a scrub. The host must be up before the timer fires.
fn scrub_window(
    facts: &Facts<'_>,
    host: &HostName,
    settings: &HostSettings,
    zone: &TimeZone,
) -> Option<UpkeepWindow> {
    let record = facts.ledger.host(host);
    let due = due_from(record, Chore::Scrub, facts.now)?;
    let is_up = record.member || facts.ledger.waking(host).is_some();
    let earliest = if is_up { facts.now - SCRUB_SEEN_WITHIN } else { facts.now };
    let begins = next_timer(Chore::Scrub, due.max(earliest), zone)?;
    let opens = first_allowed(facts, host, begins.checked_sub(settings.boot_within).ok()?)?;
    let closes = begins.checked_add(SCRUB_SEEN_WITHIN).ok()?;

    (opens < begins).then(|| UpkeepWindow {
        host: host.clone(),
        chore: Chore::Scrub,
        opens,
        closes,
    })
}

/// The open or next window for a renewal. PVE makes up for a missed run, so the host may be late.
fn renewal_window(
    facts: &Facts<'_>,
    host: &HostName,
    settings: &HostSettings,
    zone: &TimeZone,
) -> Option<UpkeepWindow> {
    let chore = Chore::Renewal;
    let record = facts.ledger.host(host);
    let due = due_from(record, chore, facts.now)?;
    if is_renewed_in_a_window(facts, host, due) {
        return None;
    }

    let try_from = |from| {
        let begins = renewal_begins(settings, record, due, from, zone)?;
        let opens = first_allowed(facts, host, begins.checked_sub(settings.boot_within).ok()?)?;
        Some(opens..begins.checked_add(MAX_RENEWAL_TIME).ok()?)
    };
    // A try that lies wholly within a time off is followed by the first one after that time.
    let Range { start: opens, end: mut closes } =
        std::iter::successors(try_from(facts.now), |skipped| try_from(skipped.start))
            .take(RENEWALS_SEARCHED)
            .find(|times| !times.is_empty())?;

    // A renewal that begins late still gets its whole time.
    let has_begun = record.upkeep.tries.get(&chore).is_some_and(|tries| tries.until == closes);
    if !has_begun {
        closes = closes.max(opens.max(facts.now) + MAX_RENEWAL_TIME);
    }

    Some(UpkeepWindow { host: host.clone(), chore, opens, closes })
}

/// When `host` would be woken for the first try of a renewal that begins `after` that time.
pub(crate) fn wake_for_next_renewal(
    policy: &spot_policy::Policy,
    host: &HostName,
    after: Timestamp,
) -> Option<Timestamp> {
    let settings = policy.host(host)?;
    let zone = policy.zone().cloned().unwrap_or(TimeZone::UTC);
    let fires = next_timer(Chore::Renewal, after + settings.boot_within, &zone)?;

    Some(clear_of_quiet_hours(settings, fires) - settings.boot_within)
}

/// From when the owner is warned that a certificate expires. A short-lived one is not yet due for
/// its renewal at the usual time, so PVE gets two tries first.
pub(crate) fn expiry_warned_from(certificate: &Certificate) -> Timestamp {
    let usual = certificate.ends - EXPIRY_WARNED_BEFORE;
    certificate.renewed_from().map_or(usual, |due| usual.max(due + 2 * DAY))
}

/// Whether a window of `host` gives PVE enough time for the renewal before the owner is warned.
fn is_renewed_in_a_window(facts: &Facts<'_>, host: &HostName, due: Timestamp) -> bool {
    let Some(warned) = facts
        .ledger
        .host(host)
        .upkeep
        .health
        .certificates
        .iter()
        .filter(|certificate| certificate.renewed_from().is_some())
        .map(expiry_warned_from)
        .min()
    else {
        return false;
    };

    let next = |after| facts.policy.next_opening(host, after, &[]).map(|(_, window)| window);
    let first = next(due.max(facts.now - MAX_RENEWAL_TIME));
    std::iter::successors(first, |window| next(window.opens))
        .take(WINDOWS_SEARCHED)
        .take_while(|window| window.opens + MAX_RENEWAL_TIME <= warned)
        .any(|window| {
            first_allowed(facts, host, window.opens)
                .zip(window.closes)
                .is_some_and(|(opens, closes)| opens + MAX_RENEWAL_TIME <= closes)
        })
}

/// When the present or the next try for a renewal begins. There is one a day.
fn renewal_begins(
    settings: &HostSettings,
    record: &HostRecord,
    due: Timestamp,
    now: Timestamp,
    zone: &TimeZone,
) -> Option<Timestamp> {
    let last_try = record.upkeep.tries.get(&Chore::Renewal);
    if let Some(tries) = last_try.filter(|tries| due <= now && now < tries.until) {
        return Some(tries.until - MAX_RENEWAL_TIME);
    }

    let next = |after: &Timestamp| next_timer(Chore::Renewal, *after, zone);
    let timers = std::iter::successors(next(&due.max(now - DAY - MAX_RENEWAL_TIME)), next);
    timers
        .map(|fires| clear_of_quiet_hours(settings, fires))
        .find(|begins| now < *begins + MAX_RENEWAL_TIME)
}

/// The first time within a day after the timer `fires` from which no quiet hours cut a renewal
/// short. If there is none, the timer's own time is tried.
fn clear_of_quiet_hours(settings: &HostSettings, fires: Timestamp) -> Timestamp {
    let mut begins = fires;
    let from = fires - settings.boot_within;
    for quiet in stretches::between(&settings.quiet, from, fires + 2 * DAY) {
        if begins + MAX_RENEWAL_TIME <= quiet.opens {
            break;
        }
        match quiet.closes {
            Some(closes) if closes < fires + DAY => begins = closes + settings.boot_within,
            Some(_) | None => return fires,
        }
    }
    begins
}

/// The time `from`, or the end of the pause and the quiet hours that cover it.
fn first_allowed(facts: &Facts<'_>, host: &HostName, from: Timestamp) -> Option<Timestamp> {
    let after_pause = match pause_against(facts, host, Wish::demand(from)) {
        Some(pause) => pause.until?.max(from),
        None => from,
    };
    let after_booking =
        facts.ledger.host(host).booked_off_until(after_pause).unwrap_or(after_pause);
    match facts.policy.quiet_now(host, after_booking) {
        Some(quiet) => quiet.closes,
        None => Some(after_booking),
    }
}

/// From when the timer of a chore has something to do.
fn due_from(record: &HostRecord, chore: Chore, now: Timestamp) -> Option<Timestamp> {
    let health = &record.upkeep.health;
    match chore {
        Chore::Scrub => {
            let due = |pool: &PoolRecord| {
                pool.scrubbed.map_or(pool.first_seen, |at| at + SCRUB_DUE_AFTER)
            };
            health.pools.values().filter(|pool| pool.healthy).map(due).min()
        }
        Chore::Renewal => {
            let due = health
                .certificates
                .iter()
                .filter(|certificate| can_be_renewed(record, certificate, now))
                .filter_map(Certificate::renewed_from)
                .min()?;

            // PVE renews all certificates that are due at once. A new one in place of a pinned one
            // would lock `spot` out, so the host is not woken if a pinned one is due too.
            let mut lockouts = health
                .certificates
                .iter()
                .filter(|certificate| certificate.pinned)
                .filter_map(Certificate::renewed_from);
            lockouts.all(|from| due.max(now) + MAX_RENEWAL_TIME < from).then_some(due)
        }
    }
}

/// Before version 9, PVE does not renew its own certificate once that has expired.
fn can_be_renewed(record: &HostRecord, certificate: &Certificate, now: Timestamp) -> bool {
    let version = record.equipment.version.as_deref().unwrap_or_default();
    let major = version.split('.').next().and_then(|major| major.parse::<u32>().ok());
    now < certificate.ends || certificate.issuer != CertificateIssuer::Cluster || major >= Some(9)
}

/// When the timer of a chore first fires `after` that time, without its random delay.
fn next_timer(chore: Chore, after: Timestamp, zone: &TimeZone) -> Option<Timestamp> {
    let today = zone.to_datetime(after).date();
    let dates = match chore {
        Chore::Scrub => today.first_of_month().series(1.month()),
        Chore::Renewal => today.series(1.day()),
    };
    let fires = |date: Date| {
        let local = match chore {
            Chore::Scrub => {
                date.nth_weekday_of_month(2, Weekday::Sunday).ok()?.to_datetime(SCRUB_AT)
            }
            Chore::Renewal => date.to_datetime(RENEWAL_AT),
        };
        zone.to_timestamp(local).ok()
    };

    dates.take(DATES_SEARCHED).filter_map(fires).find(|at| *at > after)
}

pub fn is_given_up(record: &UpkeepRecord, chore: Chore, now: Timestamp) -> bool {
    record.tries.get(&chore).is_some_and(|tries| tries.count >= MAX_TRIES && tries.until <= now)
}

/// What is new of pools and certificates, and the windows in which a host has been woken or is on.
pub(crate) fn changes(facts: &Facts<'_>) -> Vec<Entry> {
    let mut entries = Vec::new();
    for host in facts.policy.hosts().keys() {
        let record = facts.ledger.host(host);
        for UpkeepWindow { host, chore, opens, closes } in in_force(facts, host) {
            let is_tried = record.member || record.last_wake_packet >= Some(opens);
            let is_new = record.upkeep.tries.get(&chore).is_none_or(|tries| tries.until != closes);
            if opens <= facts.now && is_tried && is_new {
                entries.push(Entry::UpkeepTried { host, chore, until: closes });
            }
        }

        if record.member {
            let health = record.upkeep.health.updated_by(facts.seen, host);
            if health != record.upkeep.health {
                entries.push(Entry::HealthSeen { host: host.clone(), health });
            }
        }
    }
    entries
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_timers_fire_in_the_time_of_the_host() {
        for (chore, zone, after, expected) in [
            (Chore::Scrub, "Europe/Berlin", "2026-01-31T12:00Z", "2026-02-07T23:24Z"),
            (Chore::Scrub, "Europe/Berlin", "2026-03-07T23:24Z", "2026-04-11T22:24Z"),
            (Chore::Scrub, "America/New_York", "2026-06-01T00:00Z", "2026-06-14T04:24Z"),
            // There is no 01:00 on this day.
            (Chore::Renewal, "Europe/London", "2026-03-28T12:00Z", "2026-03-29T01:00Z"),
        ] {
            let fires = next_timer(chore, after.parse().unwrap(), &zones::zone(zone).unwrap());
            assert_eq!(fires, Some(expected.parse().unwrap()), "{zone} {after}");
        }
    }
}
