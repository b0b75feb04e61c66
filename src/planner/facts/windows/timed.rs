//! Guests that a policy stops and starts itself: by the clock (`run:` of their rule), or while a
//! `rest_when` holds for them. `spot down --guest` stops a guest in the same way.
//!
//! A guest that a person starts in such a time keeps running: until its next window ends, or
//! through the outage.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::HostName;

use crate::facts::guests::originals::original_of;
use crate::facts::leases::{active, for_guest};
use crate::facts::priority::pause::condition_counts_since;
use crate::facts::usage::waits::{self, own_window_closes};
use crate::facts::{Facts, Guest};
use crate::ledger::{LeaseOrigin, NOTICE_BEFORE_SLEEP};

/// A guest that is first seen this soon after a policy came into force ran before it.
const RAN_BEFORE: Duration = Duration::from_mins(2);

/// Why a guest is to be down now, if it is.
pub fn why_down(facts: &Facts<'_>, guest: Guest<'_>) -> Option<String> {
    guest
        .record
        .pending_stop(facts.now)
        .map(|stop| format!("{} asked for it", stop.by))
        .or_else(|| why_stopped_by_signal(facts, guest))
        .or_else(|| why_kept_down_with_host(facts, guest))
        .or_else(|| outside_its_windows(facts, guest))
}

/// Why a guest stays down that was stopped for its host's `rest_when`, although the host never went
/// off. The guest waits until the condition no longer counts, as the host would have. Otherwise
/// unsteady mains would start and stop it again and again.
fn why_kept_down_with_host(facts: &Facts<'_>, guest: Guest<'_>) -> Option<String> {
    if !guest.phase.is_stopped() {
        return None;
    }

    let (stopped, _) = guest.record.stopped()?;
    let host = facts.ledger.host(&guest.host);
    let has_stayed_on = host.member && host.since.is_none_or(|joined| joined <= stopped.at);
    if !has_stayed_on || !guest.may_sleep_with_host() {
        return None;
    }

    facts.policy.rest_conditions(&guest.host).find_map(|(rule, rest)| {
        let since = facts.ledger.conditions.counting(&rest.is)?.since;
        let waits = since <= stopped.at && facts.has_ceased(&rest.is);
        (waits && !has_lease(facts, guest)).then(|| format!("{} (policy {})", rest.is, rule.name))
    })
}

/// Whether a stopped guest is to be started: it ran until its host went down or `spot` stopped it,
/// or a window of its own has opened since it stopped.
pub fn should_run(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    let is_due_back = guest.record.should_run() && !awaits_next_window(facts, guest);
    let is_due_by_own_window =
        || has_window_opened_since_last_event(facts, guest) && guest.record.runs().is_none();
    let is_due = is_due_back || is_due_by_own_window();
    is_due && why_down(facts, guest).is_none() && original_of(facts, guest).is_none()
}

/// Whether `spot down --guest` has stopped a guest, and its host has got no new window, lease or
/// condition since. The guest is started again only with the next of those.
fn awaits_next_window(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    let Some(stop) = guest.record.stopped_by_command() else { return false };
    let host = &guest.host;
    let windows = facts.open_windows(host).iter().filter(|window| !window.for_backups);
    let leases =
        active(facts, host).filter(|lease| lease.brings_guests() || lease.origin.is_manual());
    let beginnings = windows
        .map(|window| window.opening.opens)
        .chain(leases.map(|lease| lease.since))
        .chain(condition_counts_since(facts, host));

    let record = facts.ledger.host(host);
    match beginnings.max() {
        Some(newest) => newest <= stop.since,
        // Without any of those, the guest waits for the next boot of its host.
        None => record.member && record.came_up.is_none_or(|came_up| came_up <= stop.since),
    }
}

/// Whether a window of its own is open, and the guest has neither started nor stopped in it.
fn has_window_opened_since_last_event(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    let open = guest.own_window_open_at(facts.now);
    open.is_some_and(|open| guest.record.last_event_at().is_none_or(|at| at < open.opens))
}

/// The memory of the guests on `host` that wait to be started in their windows.
pub fn waiting_bytes(facts: &Facts<'_>, host: &HostName) -> u64 {
    if facts.policy.guest_rules().iter().all(|rule| rule.run.is_empty()) {
        return 0;
    }

    facts
        .guests_on(host)
        .filter(|guest| guest.awaits_window())
        .filter(|guest| should_run(facts, *guest))
        .filter_map(|guest| facts.memory(guest))
        .sum()
}

/// When the windows of guests next open or close.
pub fn edges<'a>(facts: &'a Facts<'_>) -> impl Iterator<Item = Timestamp> + 'a {
    facts.policy.guest_rules().iter().filter(|rule| !rule.run.is_empty()).filter_map(|rule| {
        let (open, next) = rule.window_at(facts.now);
        open.and_then(|open| open.closes).or(next.map(|next| next.opens))
    })
}

/// Why a `rest_when` keeps a guest down, if one does.
pub fn why_stopped_by_signal(facts: &Facts<'_>, guest: Guest<'_>) -> Option<String> {
    facts.policy.guest_rest_conditions(guest.traits()).find_map(|(rule, rest)| {
        let since = facts.ledger.conditions.counting(&rest.is)?.since;
        let was_started_manually_since =
            guest.record.started_manually && guest.record.runs().is_some_and(|run| run.at >= since);
        let is_up = guest.phase.may_be_up() && !facts.ledger.has_request_for(guest.vmid);

        if was_started_manually_since {
            return None;
        }
        // A condition that only lingers after its last fulfilment stops no running guest.
        if is_up && facts.has_ceased(&rest.is) {
            return None;
        }
        // A lease for the guest wins, unless the `rest_when` overrides leases.
        if !rest.over_leases && has_lease(facts, guest) {
            return None;
        }

        Some(format!("{} (policy {})", rest.is, rule.name))
    })
}

/// Why a guest with windows of its own is to be down outside them, unless something lets it run.
fn outside_its_windows(facts: &Facts<'_>, guest: Guest<'_>) -> Option<String> {
    if !guest.has_schedule() || guest.own_window_open_at(facts.now).is_some() {
        return None;
    }

    // The guest has just started, and it is not known yet whether a person did that.
    let has_just_started = guest.phase.may_be_up() && guest.record.runs().is_none();
    let may_run = runs_until_next_window_ends(facts, guest)
        || has_notice_after_restart(facts, guest)
        || has_just_started
        || has_lease(facts, guest)
        || waits::outside_windows(facts, guest).is_some();
    (!may_run).then(|| "none of its windows is open".to_owned())
}

/// A guest that a person has started, or that ran before the policy came into force, goes on until
/// the first end of a window after its start.
fn runs_until_next_window_ends(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    let Some((started, manually)) = guest.record.run_began() else { return false };
    let policy_since = facts.ledger.policy_in_force_since();
    let ran_before_policy = policy_since.is_some_and(|since| started < since + RAN_BEFORE);
    (manually || ran_before_policy) && scheduled_stop(guest).is_none_or(|stop| facts.now < stop)
}

/// When its own schedule ends the present run of `guest`, even if a person has started it.
pub(crate) fn scheduled_stop(guest: Guest<'_>) -> Option<Timestamp> {
    let (started, _) = guest.record.run_began()?;
    own_window_closes(guest, started)
}

/// A restart outside its windows gives a guest only the half hour of notice.
fn has_notice_after_restart(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    guest.record.continued_run().is_some()
        && guest.record.last_event_at().is_some_and(|restarted| {
            facts.now < restarted + NOTICE_BEFORE_SLEEP
                && guest.own_window_open_at(restarted).is_none()
        })
}

/// Whether a lease for the guest stands: of a person, a wake-up packet or a door.
fn has_lease(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    for_guest(facts, guest.vmid).any(|lease| lease.origin != LeaseOrigin::Start)
}
