//! The end of a time in which a person keeps a host off: `spot down` with an end, or a booking.
//!
//! An end at a clock time is kept exactly, because somebody may rely on it, for example an
//! electrician. The end of a booking of whole days is adjusted to the schedule once, when it is
//! booked.

use std::time::Duration;

use jiff::civil::Time;
use jiff::{Timestamp, ToSpan, Zoned};
use spot_model::{BackupRun, BackupStage, HostName};

use super::lead_of_servers;
use crate::facts::Facts;
use crate::facts::power_cycle::boot_time;

const DAY_SECONDS: i64 = 24 * 3_600;
/// A window that is open at midnight belongs to the evening before if it closes by this time.
const NIGHT_ENDS: Time = Time::constant(6, 0, 0, 0);
const MOMENT: Duration = Duration::from_nanos(1);

/// A window for whose beginning a host will not be ready.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DelayedWindow {
    pub policy: String,
    pub opens: Timestamp,
}

impl DelayedWindow {
    pub fn sentence(&self, host: &HostName) -> String {
        format!("{host} is not woken before then, so it will be {self}")
    }
}

impl std::fmt::Display for DelayedWindow {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "late for the schedule {} at {:.0}", self.policy, self.opens)
    }
}

/// The window that opens before `host` can have booted after it was off `until` then.
pub fn delayed_window(
    facts: &Facts<'_>,
    host: &HostName,
    until: Timestamp,
) -> Option<DelayedWindow> {
    let first = facts
        .policy
        .upcoming_windows(host, until - MOMENT, &[])
        .min_by_key(|window| window.opening.opens)?;
    let opens = first.opening.opens;
    let is_skipped = facts.ledger.host(host).booked_off_until(opens).is_some();
    let is_late = is_not_ready(facts, host, until, opens) && !is_skipped;
    is_late.then(|| DelayedWindow { policy: first.policy.to_owned(), opens })
}

/// Whether `host` is still off or booting `at` that time, if it is kept off `until` then.
pub fn is_not_ready(facts: &Facts<'_>, host: &HostName, until: Timestamp, at: Timestamp) -> bool {
    at < until + boot_time(facts.ledger.host(host))
}

/// The midnight at which a time off ends if it consists of whole days: it begins at midnight, and
/// ends at one or lasts a multiple of 24 hours. A day may have 23 or 25 hours.
pub fn last_midnight(from: &Zoned, until: Timestamp) -> Option<Zoned> {
    let is_midnight = |time: &Zoned| time.start_of_day().is_ok_and(|start| start == *time);
    if !is_midnight(from) {
        return None;
    }

    let end = until.to_zoned(from.time_zone().clone());
    if is_midnight(&end) {
        return Some(end);
    }

    let seconds = until.duration_since(from.timestamp()).as_secs();
    if seconds % DAY_SECONDS != 0 {
        return None;
    }
    from.checked_add((seconds / DAY_SECONDS).days()).ok()?.start_of_day().ok()
}

/// The real end of whole days off that last until `midnight`. It is earlier if the host must be
/// woken for the next day, and later if only the rest of an evening's window would be left.
/// `backups` are the runs around that time.
pub fn end_of_whole_days(
    facts: &Facts<'_>,
    host: &HostName,
    midnight: &Zoned,
    backups: &[BackupRun],
) -> Timestamp {
    let morning = midnight.with().time(NIGHT_ENDS).build().map(|time| time.timestamp());
    let midnight = midnight.timestamp();
    if facts.ledger.host(host).booked_off_until(midnight).is_some() {
        return midnight;
    }

    let needed_from = first_wake_of_day(facts, host, midnight, backups).unwrap_or(Timestamp::MAX);
    if needed_from < midnight {
        return needed_from;
    }

    let evening_ends = facts
        .policy
        .scheduled(host, midnight, &[])
        .map(|window| window.opening.closes.unwrap_or(Timestamp::MAX))
        .max();
    match (evening_ends, morning) {
        (Some(closes), Ok(morning)) if closes <= morning.min(needed_from) => closes,
        (Some(_) | None, _) => midnight,
    }
}

/// When `host` must be woken for the first window or backup of the day that begins at `midnight`.
fn first_wake_of_day(
    facts: &Facts<'_>,
    host: &HostName,
    midnight: Timestamp,
    backups: &[BackupRun],
) -> Option<Timestamp> {
    let mut wakes: Vec<_> = facts
        .policy
        .upcoming_windows(host, midnight - MOMENT, &[])
        .map(|window| window.opening.opens - facts.lead(host))
        .collect();
    for run in backups {
        let BackupStage::Due(due) = run.stage else { continue };
        if due < midnight {
            continue;
        }
        for (policy, jobs) in facts.policy.backups(host) {
            if jobs.storage == run.storage {
                wakes.push(due - jobs.before - lead_of_servers(facts, host, policy));
            }
        }
    }

    wakes.into_iter().min()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whole_days_end_at_midnight_also_when_the_clocks_change() {
        let table = [
            ("2026-11-24T00:00", 24, Some("2026-11-25T00:00:00")),
            // These days have 23 and 25 hours.
            ("2027-03-28T00:00", 24, Some("2027-03-29T00:00:00")),
            ("2027-03-28T00:00", 23, Some("2027-03-29T00:00:00")),
            ("2026-10-25T00:00", 48, Some("2026-10-27T00:00:00")),
            ("2026-11-24T00:00", 12, None),
            ("2026-11-24T18:00", 24, None),
        ];
        for (from, hours, expected) in table {
            let from: Zoned = format!("{from}[Europe/Berlin]").parse().unwrap();
            let end = last_midnight(&from, from.timestamp() + Duration::from_hours(hours));
            assert_eq!(end.map(|end| end.datetime().to_string()).as_deref(), expected, "{from}");
        }
    }
}
