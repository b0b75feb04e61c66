//! What the use of a guest delays, and for how long.
//!
//! A wait has no limit of its own. Only `in_use.at_most` and a booking to be off end it while the
//! use goes on.
//!
//! Whether the sleep of a host waits for a guest depends on what would become of that guest, so the
//! plan decides that, in `plan/placement/postponement.rs`.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::GuestKind;

use super::activity::{spikes_count_from, use_state};
use super::load::{SPIKES_DELAY_AT_MOST, UseState};
use super::settings::use_settings;
use crate::facts::guests::hook_scripts;
use crate::facts::{Facts, Guest};

/// A host that is booked to be off, as for a holiday, waits for a guest in use for this long at most.
pub const BOOKING_WAITS_AT_MOST: Duration = Duration::from_hours(6);

/// What the plan remembers of a host from turn to turn, to know when and why its sleep is due.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SleepWatch {
    /// The last turn in which the host had a reason of its own to be on.
    pub own_reason_at: Option<Timestamp>,
    /// The last turn in which a guest in use kept `spot` from waking another host to replace this
    /// one.
    pub kept_at: Option<Timestamp>,
    /// The last turn in which its sleep was due while a guest had load.
    pub contested_at: Option<Timestamp>,
}

/// Whether a guest is in use, and its rule does not ignore that.
pub fn is_waited_for(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    use_settings(guest).is_some() && use_state(facts, guest).is_in_use()
}

/// Like [`is_waited_for`], but load that may still turn out to be use also counts. Such a guest is
/// not stopped yet.
pub fn may_be_waited_for(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    use_settings(guest).is_some() && use_state(facts, guest) != UseState::Unused
}

/// Whether the sleep of its host waits for this guest while it is in use, unless it migrates live.
pub fn delays_sleep(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    let is_container = guest.kind == GuestKind::Ct;
    let may_be_interrupted = guest
        .rule
        .is_some_and(|rule| rule.otherwise.interrupts() || (rule.restart && is_container));
    may_be_interrupted
        && use_settings(guest).is_some()
        && !hook_scripts::runs_during_power_off(facts, guest)
}

/// The latest time until which a stop that is `due` waits for a guest; `None` if it waits for as
/// long as the use lasts.
pub fn limit(facts: &Facts<'_>, guest: Guest<'_>, due: Timestamp) -> Option<Timestamp> {
    let at_most = use_settings(guest).and_then(|settings| settings.at_most);

    let host = facts.ledger.host(&guest.host);
    let by_booking = host
        .off_bookings
        .iter()
        .filter(|booking| booking.from <= facts.now.max(due))
        .map(|booking| booking.from.max(due) + BOOKING_WAITS_AT_MOST)
        .filter(|limit| host.booked_off_until(facts.now.max(*limit)).is_some());

    by_booking.chain(at_most.map(|at_most| due + at_most)).min()
}

/// The first end of a window of the guest's own after `since`.
pub(crate) fn own_window_closes(guest: Guest<'_>, since: Timestamp) -> Option<Timestamp> {
    let (open, next) = guest.rule_with_schedule()?.window_at(since);
    open.or(next)?.closes
}

/// The wait for a guest with windows of its own, outside those windows.
pub struct OutsideWindows {
    pub limit: Option<Timestamp>,
}

/// The wait for a guest with windows of its own after the lease for it has ended, or for a backup
/// server after its window. `None` if its use does not keep it running now.
pub fn outside_windows(facts: &Facts<'_>, guest: Guest<'_>) -> Option<OutsideWindows> {
    if !guest.has_schedule() || !may_be_waited_for(facts, guest) {
        return None;
    }

    let started = guest.record.runs()?.at;
    let due = lease_end(facts, guest, started).max(backup_window_end(facts, guest, started))?;
    let spikes_end = (use_state(facts, guest) == UseState::Uncertain)
        .then(|| spikes_count_from(facts, guest, due) + SPIKES_DELAY_AT_MOST);
    let limit = limit(facts, guest, due).into_iter().chain(spikes_end).min();
    limit.is_none_or(|limit| facts.now < limit).then_some(OutsideWindows { limit })
}

/// When a lease for a guest that `started` then has ended outside its windows, unless a window has
/// closed since.
fn lease_end(facts: &Facts<'_>, guest: Guest<'_>, started: Timestamp) -> Option<Timestamp> {
    let ended = *facts.ledger.uses.lease_ends.get(&guest.vmid)?;
    let counts = started <= ended
        && guest.own_window_open_at(ended).is_none()
        && own_window_closes(guest, ended).is_none_or(|closes| facts.now < closes);
    counts.then_some(ended)
}

/// When the last window of a backup server has closed, if it `started` before that. Its hours are
/// those of the jobs, but it verifies, prunes and collects garbage afterwards.
fn backup_window_end(facts: &Facts<'_>, guest: Guest<'_>, started: Timestamp) -> Option<Timestamp> {
    if !guest.is_backup_server || guest.own_window_open_at(facts.now).is_some() {
        return None;
    }

    let first = own_window_closes(guest, started);
    std::iter::successors(first, |last| own_window_closes(guest, *last).filter(|next| next > last))
        .take_while(|closes| *closes <= facts.now)
        .last()
}
