//! The schedule of a host: the windows of its policies.

pub mod time_off;

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{coded, phrase};
use spot_model::{HostName, Tier};
use spot_policy::calendar::Opening;
use spot_policy::{HostSettings, Rule, ScheduledWindow};

use super::reason::{GuestScope, Reason, ReasonSource};
use crate::facts::Facts;
use crate::facts::backups::backup_needs;
use crate::facts::power_cycle::{power_cycle_time, shortest_sleep, sleep_before_backups};
use crate::facts::priority::pause::{allows_staying_on, paused};
use crate::facts::windows::timed;
use crate::ledger::SHORTEST_SLEEP;

/// On a host that is on already, a backup server gets at least this long to start.
pub(crate) const SERVERS_START_AHEAD: Duration = Duration::from_mins(15);

pub(crate) fn reasons(facts: &Facts<'_>, host: &HostName) -> Vec<Reason> {
    let Some(settings) = facts.policy.host(host) else { return Vec::new() };
    if settings.tier == Tier::Low
        || !allows_staying_on(facts, host)
        || facts.pausing_signal(host).is_some()
    {
        return Vec::new();
    }

    let horizon = facts.now + soon(facts, host, settings);
    let is_on = facts.ledger.host(host).member;
    let pause = paused(facts, host);
    let counts =
        |window: Opening| pause.as_ref().is_none_or(|pause| is_on && pause.end() <= window.opens);
    let open =
        facts.open_windows(host).iter().filter(|window| !skips_remainder_of(facts, host, window));
    let coming = facts.next_windows(host).iter().filter(|window| window.opening.opens <= horizon);

    let mut reasons = Vec::new();
    for window in open.chain(coming).filter(|window| counts(window.opening)) {
        let scopes = if window.for_backups {
            backup_servers(facts, host, window)
        } else {
            vec![GuestScope::All]
        };
        let reason = window_reason(facts, host, window.policy, window.opening);
        reasons.extend(scopes.into_iter().map(|guests| Reason { guests, ..reason.clone() }));
    }

    // If the `when:` of a rule already holds, the host is woken ahead of that rule's next window as
    // for any other window.
    for (rule, next) in signalled(facts, host) {
        if let Some(next) = next
            && next.opens <= horizon
            && counts(next)
        {
            reasons.push(window_reason(facts, host, &rule.name, next));
        }
    }

    reasons
}

/// Whether so little of a window is left after a time off that the host is not woken for it.
pub fn is_remainder_too_short(off_until: Timestamp, closes: Timestamp, min_on: Duration) -> bool {
    closes < off_until + min_on
}

/// Whether a time off has left too little of `window` to wake `host` for it.
fn skips_remainder_of(facts: &Facts<'_>, host: &HostName, window: &ScheduledWindow<'_>) -> bool {
    let record = facts.ledger.host(host);
    if record.member {
        return false;
    }
    let (Some(settings), Some(closes)) = (facts.policy.host(host), window.opening.closes) else {
        return false;
    };

    record.ends_of_times_off().any(|end| {
        window.opening.opens < end
            && end <= facts.now
            && is_remainder_too_short(end, closes, settings.min_on)
    })
}

fn window_reason(facts: &Facts<'_>, host: &HostName, policy: &str, opening: Opening) -> Reason {
    let is_upkeep = facts.policy.is_upkeep(policy);
    // The rule that `upkeep` implies is for all jobs that write to one storage.
    let job = facts
        .policy
        .backups(host)
        .find(|(name, _)| is_upkeep && *name == policy)
        .and_then(|(_, jobs)| jobs.job_at(&facts.backups, host, opening.opens));
    let title = match job {
        Some(job) => phrase!(REASONS, "window/upkeep", job),
        None => facts.policy.title_of(policy),
    };

    let (source, sentence) = if opening.opens <= facts.now {
        let (code, _) = coded!(REASONS, "window", policy);
        (ReasonSource::Window, (code, title))
    } else if is_upkeep {
        (ReasonSource::Ahead, coded!(REASONS, "ahead/upkeep", upkeep = title))
    } else {
        (ReasonSource::Ahead, coded!(REASONS, "ahead", policy))
    };

    let record = facts.ledger.host(host);
    let from = opening.opens.max(facts.now);
    Reason {
        until: opening.closes.map(|closes| record.end_before_booking(from, closes)),
        schedule: (!is_upkeep).then(|| policy.to_owned()),
        guests: GuestScope::All,
        ..Reason::new(source, sentence, opening.opens)
    }
}

/// The rules of `host` whose `when:` counts, each with its next window.
fn signalled<'a>(
    facts: &'a Facts<'_>,
    host: &HostName,
) -> impl Iterator<Item = (&'a Rule, Option<Opening>)> {
    facts.policy.rules().iter().filter(move |rule| rule.hosts.contains(host)).filter_map(
        move |rule| {
            facts.ledger.conditions.counting(rule.when.as_ref()?)?;
            let (_, next) = rule.open_at(facts.now);
            let record = facts.ledger.host(host);
            Some((rule, next.filter(|next| record.booked_off_until(next.opens).is_none())))
        },
    )
}

/// When the next windows of `host` open, by the present signals.
pub fn openings<'a>(facts: &'a Facts<'_>, host: &'a HostName) -> impl Iterator<Item = Timestamp> {
    let certain = facts.next_windows(host).iter().map(|window| window.opening.opens);
    let booked = facts.ledger.host(host).bookings.iter().map(|booked| booked.since);
    certain.chain(booked).chain(signalled(facts, host).filter_map(|(_, next)| Some(next?.opens)))
}

/// How long before a window for backups the guests that serve them are started.
pub fn lead_of_servers(facts: &Facts<'_>, host: &HostName, policy: &str) -> Duration {
    let starts = backup_needs::all_starts_take(facts, host, policy);
    facts.lead(host).max(starts).max(SERVERS_START_AHEAD)
}

/// The backup servers that are due to be started for this window, one scope each. If there are
/// none, a single `GuestScope::None` is returned, so that the window still gives the host a reason.
fn backup_servers(
    facts: &Facts<'_>,
    host: &HostName,
    window: &ScheduledWindow<'_>,
) -> Vec<GuestScope> {
    if facts.now + lead_of_servers(facts, host, window.policy) < window.opening.opens {
        return vec![GuestScope::None];
    }

    let mut servers = backup_needs::servers_on(facts, host, window.policy);
    for job in backup_needs::jobs_for(facts, host, window.policy) {
        servers.extend(backup_needs::possible_servers(facts, job, host));
    }
    servers.retain(|server| timed::should_run(facts, *server));

    let vmids: BTreeSet<_> = servers.iter().map(|server| server.vmid).collect();
    let guests: Vec<_> = vmids.into_iter().map(GuestScope::Only).collect();
    if guests.is_empty() { vec![GuestScope::None] } else { guests }
}

/// How long before its opening a window counts as a reason. For a host that is off, that is the
/// time it needs to wake. A host that is on stays on unless it could sleep for half an hour and for
/// its `min_off`. The half hour is waived once guests have been stopped or moved for the sleep,
/// because they would only return.
pub(super) fn soon(facts: &Facts<'_>, host: &HostName, settings: &HostSettings) -> Duration {
    let record = facts.ledger.host(host);
    if !record.member {
        return facts.lead(host);
    }

    let sleep = if are_guests_interrupted(facts, host) || are_guests_moving_out(facts, host) {
        power_cycle_time(record, settings)
    } else {
        shortest_sleep(record, settings)
    };
    sleep.max(sleep_before_backups(facts, host, settings)).max(facts.lead(host))
}

/// Whether guests were stopped for a power-off of `host`, and none has started there since. One
/// that could not start again after a cancelled power-off says nothing about the others.
fn are_guests_interrupted(facts: &Facts<'_>, host: &HostName) -> bool {
    facts.ledger.stopped_for_power_off(host).is_some_and(|stopped| {
        facts.guests_on(host).filter_map(|guest| guest.record.runs()).all(|run| run.at <= stopped)
    })
}

/// Whether `host` is being drained, or its drain has just moved a guest that is still away.
fn are_guests_moving_out(facts: &Facts<'_>, host: &HostName) -> bool {
    let ledger = facts.ledger;
    ledger.draining(host)
        || facts.guests().filter(|guest| guest.host != *host).any(|guest| {
            let left_at = ledger.evictions.left_at(guest.vmid, host);
            left_at.is_some_and(|left| facts.now < left + SHORTEST_SLEEP)
        })
}
