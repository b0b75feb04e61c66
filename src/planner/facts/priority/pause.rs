//! What pauses the schedule of a host: `spot down`, a booking, a manual shutdown, or idleness.
//! Each has its own end, and its line in the [order](super::order).

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{BackupRun, HostName};
use spot_policy::Rule;
use spot_policy::calendar::Opening;

use super::order::{Rank, Wish, wins};
use crate::facts::Facts;
use crate::facts::input::later_backups::first_later_run;
use crate::facts::input::view::next_windows;
use crate::ledger::{Pause, PausedBy};

/// For this long after a manual shutdown, a host may be open for repair. A `spot down` of a
/// `when_full` host without windows lasts just as long.
const STAYS_OFF_FOR: Duration = Duration::from_hours(12);

/// A pause: the schedule of a host does not apply now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ActivePause {
    pub by: PausedBy,
    pub rank: Rank,
    pub since: Timestamp,
    pub until: Option<Timestamp>,
}

impl ActivePause {
    /// Whether a person's command paused the schedule.
    pub fn is_command(&self) -> bool {
        matches!(self.by, PausedBy::Command(_))
    }

    /// Whether a person has told `spot` to keep the host off, now or in advance.
    pub fn is_instruction(&self) -> bool {
        matches!(self.by, PausedBy::Command(_) | PausedBy::Booking(_))
    }

    /// Whether it still applies after a request has woken the host. A manual shutdown is over as
    /// soon as the host is on again.
    pub fn outlasts_wake(&self) -> bool {
        self.by != PausedBy::Shutdown
    }

    /// Its end, or the end of time.
    pub fn end(&self) -> Timestamp {
        self.until.unwrap_or(Timestamp::MAX)
    }

    /// When a manual shutdown loses its high rank and counts only like a plain `spot down`. `None`
    /// for other pauses, and if the pause ends before that.
    pub fn drops_at(&self) -> Option<Timestamp> {
        let at = self.since + STAYS_OFF_FOR;
        (self.rank == Rank::Shutdown && at < self.end()).then_some(at)
    }

    /// This pause, shortened to the time for which it wins against `wish`; `None` if the wish wins
    /// at once.
    fn against(self, wish: Wish) -> Option<ActivePause> {
        let loses_as = |rank| wins(wish, Wish { rank, since: self.since });
        if loses_as(self.rank) {
            return None;
        }

        let until = match self.drops_at() {
            Some(drops_at) if loses_as(Rank::Down) => Some(drops_at),
            Some(_) | None => self.until,
        };
        Some(ActivePause { until, ..self })
    }
}

/// The pauses of `host` that are in force, the one that lasts longest first.
pub fn pauses(facts: &Facts<'_>, host: &HostName) -> Vec<ActivePause> {
    let mut pauses: Vec<_> = manual_shutdown(facts, host).into_iter().collect();
    let stored = &facts.ledger.host(host).pauses;
    pauses.extend(stored.iter().filter_map(|pause| down_or_idle(facts, host, pause)));
    pauses.extend(booked(facts, host));

    pauses.sort_by_key(|pause| std::cmp::Reverse(pause.end()));
    pauses
}

/// The pause of `host` that lasts longest.
pub fn paused(facts: &Facts<'_>, host: &HostName) -> Option<ActivePause> {
    pauses(facts, host).into_iter().next()
}

/// Whether `host` may stay on in spite of its pauses, to avoid a short sleep before its next window
/// or booking. A pause without a named end allows that once the host has been off for it.
pub fn allows_staying_on(facts: &Facts<'_>, host: &HostName) -> bool {
    let record = facts.ledger.host(host);
    pauses(facts, host).iter().all(|pause| {
        let has_been_off = !record.member || record.came_up > Some(pause.since);
        has_been_off && pause.outlasts_wake() && pause.rank != Rank::TimedDown
    })
}

/// The pause that keeps `host` off against `wish`. Its `until` is when the wish gets through.
pub fn pause_against(facts: &Facts<'_>, host: &HostName, wish: Wish) -> Option<ActivePause> {
    pauses(facts, host)
        .into_iter()
        .filter_map(|pause| pause.against(wish))
        .max_by_key(ActivePause::end)
}

/// Whether a person or a signal keeps `host` off against routine, such as making room for guests.
pub fn kept_off(facts: &Facts<'_>, host: &HostName) -> bool {
    kept_off_against(facts, host, Wish::ROUTINE)
}

/// Whether a person or a signal keeps `host` off against a wish of its policy.
pub(crate) fn kept_off_against(facts: &Facts<'_>, host: &HostName, wish: Wish) -> bool {
    facts.pausing_signal(host).is_some() || pause_against(facts, host, wish).is_some()
}

/// A booking ranks like `spot down --for`. Unlike that command, it interrupts nobody. Like a
/// window, it follows the estimated time while the clock is in doubt.
fn booked(facts: &Facts<'_>, host: &HostName) -> Option<ActivePause> {
    let record = facts.ledger.host(host);
    let booking = record.off_bookings.iter().find(|booking| booking.covers(facts.now))?;
    let by = PausedBy::Booking(booking.by.clone());
    let until = record.booked_off_until(booking.from);
    Some(ActivePause { by, rank: Rank::TimedDown, since: booking.from, until })
}

/// A manual shutdown lasts until the next window or backup, or until the host is on again.
pub(crate) fn manual_shutdown(facts: &Facts<'_>, host: &HostName) -> Option<ActivePause> {
    let record = facts.ledger.host(host);
    let since = record.manual_shutdown()?;
    if facts.enforced(host) {
        return None;
    }

    let drops_at = since + STAYS_OFF_FOR;
    // A booking and `tier: low` have the host on again at a time that is known now.
    let booked = record.bookings.iter().filter_map(|booked| wake_for(facts, host, booked.since));
    let on_again = booked.chain(facts.is_always_on(host).then_some(drops_at));
    let until = on_again.chain(wake_for_next_window(facts, host, since)).min();

    let rank = if facts.has_expired(drops_at) { Rank::Down } else { Rank::Shutdown };
    let pause = ActivePause { by: PausedBy::Shutdown, rank, since, until };
    (!facts.has_expired(pause.end())).then_some(pause)
}

/// A stored pause, by `spot down` or idleness, if it is still in force. Without a named end it
/// lasts until the next window or backup, or until a condition becomes true.
pub fn down_or_idle(facts: &Facts<'_>, host: &HostName, pause: &Pause) -> Option<ActivePause> {
    let rank = if !pause.is_command() {
        // Idleness ends only the open windows.
        Rank::Routine
    } else if pause.until.is_some() {
        Rank::TimedDown
    } else {
        Rank::Down
    };

    let since = pause.since;
    let signalled = condition_counts_since(facts, host).filter(|at| *at > since);
    // A host that is on only when others are full (`when_full`) has no next window.
    let end_for_overflow_host =
        facts.policy.when_full_rules(host).next().map(|_| since + STAYS_OFF_FOR);
    let until = pause
        .until
        .or(signalled)
        .or_else(|| wake_for_next_window(facts, host, since))
        .or(end_for_overflow_host);

    let pause = ActivePause { by: pause.by.clone(), rank, since, until };
    (!facts.has_expired(pause.end())).then_some(pause)
}

/// When `host` is woken for the window that ends a pause.
fn wake_for_next_window(facts: &Facts<'_>, host: &HostName, since: Timestamp) -> Option<Timestamp> {
    let (_, window) = window_after(facts, host, since)?;
    wake_for(facts, host, window.opens)
}

/// The first window or backup after a pause that began at `since`, with the name of its policy.
/// One that opens within half an hour counts as open already, and one that a booking skips does
/// not count.
pub fn window_after<'a>(
    facts: &Facts<'a>,
    host: &HostName,
    since: Timestamp,
) -> Option<(&'a str, Opening)> {
    let record = facts.ledger.host(host);
    let after = record.skips_windows_until(since);
    let backups = backups_after(facts, host, after);
    let (policy, first) = facts.policy.next_opening(host, after, &backups)?;
    if record.booked_off_until(first.opens).is_none() {
        return Some((policy, first));
    }

    let later = next_windows(facts.policy, facts.ledger, host, first.opens, &backups);
    let next = later.into_iter().min_by_key(|window| window.opening.opens)?;
    Some((next.policy, next.opening))
}

/// The known backups, and the first run of each job `after` that time and after each time off. The
/// one run that PVE announces may be skipped, and the pause then ends with a later one.
fn backups_after(facts: &Facts<'_>, host: &HostName, after: Timestamp) -> Vec<BackupRun> {
    let ends = facts.ledger.host(host).off_bookings.iter().map(|booking| booking.until);
    let mut runs = Vec::new();
    for (_, jobs) in facts.policy.backups(host) {
        for run in facts.backups.iter().filter(|run| run.storage == jobs.storage) {
            let later =
                |end: Timestamp| first_later_run(run, facts.policy.zone(), end + jobs.before);
            runs.push(run.clone());
            runs.extend(ends.clone().chain([after]).filter_map(later));
        }
    }
    runs
}

fn wake_for(facts: &Facts<'_>, host: &HostName, opens: Timestamp) -> Option<Timestamp> {
    opens.checked_sub(facts.lead(host)).ok()
}

/// Since when a `when:` condition has been a reason for `host` to be on. Of several, the latest
/// counts.
pub(crate) fn condition_counts_since(facts: &Facts<'_>, host: &HostName) -> Option<Timestamp> {
    let counts_since = |rule: &Rule| {
        let since = facts.ledger.conditions.counting(rule.when.as_ref()?)?.since;
        let (open, _) = rule.open_at(facts.now);
        if rule.run.is_empty() { Some(since) } else { Some(since.max(open?.opens)) }
    };

    facts
        .policy
        .rules()
        .iter()
        .filter(|rule| rule.hosts.contains(host))
        .filter_map(counts_since)
        .max()
}
