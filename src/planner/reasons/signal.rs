//! Signals: hosts that are on, or whose schedule is paused, because of a value from outside the
//! cluster.
//!
//! A condition counts from the first reading that fulfils it until it has not been fulfilled for a
//! quarter of an hour. So a value that flips keeps a host on and does not switch it on and off.
//! Only a UPS on battery must first stay so for longer than its self-test takes. A signal that
//! cannot be read changes nothing, but the return of the power ends an outage.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{about, coded};
use spot_model::signal::on_battery;
use spot_model::{HostName, Observation, SIGNAL_COUNTS_ON, Signal};
use spot_policy::{Condition, GuestRule, GuestTraits, Policy, Rule};

use super::blocked::Blocked;
use super::facts::Facts;
use super::order::Wish;
use super::pause::condition_counts_since;
use super::reason::{GuestScope, Reason, ReasonSource};
use super::schedule::kept_off_against;
use crate::blocked;
use crate::ledger::{ConditionRecord, Entry};

/// A source may be restarted; after this long without a reading it is reported.
const REPORTED_UNREAD_AFTER: Duration = Duration::from_secs(300);
/// A UPS that tests itself is on battery for up to a minute, and no host goes off because of that.
const SELF_TEST: Duration = Duration::from_secs(90);

pub(crate) fn reasons(facts: &Facts<'_>, host: &HostName) -> Vec<Reason> {
    let wish = condition_counts_since(facts, host).map_or(Wish::ROUTINE, Wish::demand);
    if kept_off_against(facts, host, wish) {
        return Vec::new();
    }
    let wanted = facts.policy.signalled(host, facts.now).filter_map(|one| {
        let verdict = facts.ledger.conditions.counting(one.condition)?;
        let (reading, ago, holds) = describe(facts, one.condition, verdict);
        let (policy, signal, ago) = (&one.rule.name, &one.condition.signal, about(ago));
        let sentence = match holds {
            true => coded!(REASONS, "signal", signal, reading, ago, policy),
            false => coded!(REASONS, "signal/was", signal, reading, ago, policy),
        };
        let reason = Reason::new(ReasonSource::Signal { holds }, sentence, verdict.since);
        let until =
            one.closes.map(|end| facts.ledger.host(host).end_before_booking(facts.now, end));
        Some(Reason { until, guests: GuestScope::All, ..reason })
    });
    wanted.collect()
}

/// Why the schedule of a host is paused by a signal, if it is.
pub(super) fn schedule_pause(facts: &Facts<'_>, host: &HostName) -> Option<(&'static str, String)> {
    let (Rule { name: policy, .. }, condition, verdict) = facts.pausing_signal(host)?;
    let (reading, ago, holds) = describe(facts, condition, verdict);
    let (signal, ago) = (&condition.signal, about(ago));
    Some(if holds {
        coded!(REASONS, "rested", signal, reading, ago, policy)
    } else {
        coded!(REASONS, "rested/was", signal, reading, ago, policy)
    })
}

/// The value because of which a condition counts, how long ago that was read or ended, and whether
/// it is still the present one.
fn describe(
    facts: &Facts<'_>,
    condition: &Condition,
    verdict: &ConditionRecord,
) -> (String, Duration, bool) {
    let signal = facts.seen.signals.get(&condition.signal);
    let ago = |at: Timestamp| facts.now.duration_since(at).unsigned_abs();
    let Some((last, at)) = signal.and_then(|signal| signal.last.as_ref()) else {
        return (verdict.reading.clone(), ago(verdict.since), true);
    };
    if condition.holds(last) != Some(false) {
        return (last.clone(), ago(*at), true);
    }
    match signal.and_then(|signal| last_fulfilment(condition, signal)) {
        Some((reading, until)) => (reading.clone(), ago(until), false),
        None => (verdict.reading.clone(), ago(verdict.since), false),
    }
}

/// The last of the earlier values that fulfilled a condition, and until when.
fn last_fulfilment<'a>(
    condition: &Condition,
    signal: &'a Signal,
) -> Option<(&'a String, Timestamp)> {
    let known = signal.before.iter().filter(|(value, _)| !value.is_empty());
    let held = known.filter(|(value, _)| condition.holds(value) == Some(true));
    held.map(|(value, until)| (value, *until)).max_by_key(|(_, until)| *until)
}

/// Conditions that begin or cease to count now.
pub fn turned(facts: &Facts<'_>) -> Vec<Entry> {
    let turned = turning(facts).into_iter().filter(|(at, _)| *at <= facts.now);
    turned.map(|(_, entry)| entry).collect()
}

/// Conditions whose last reading differs from what counts, and when they turn if it stays so.
pub fn turning(facts: &Facts<'_>) -> Vec<(Timestamp, Entry)> {
    let conditions: BTreeSet<&Condition> = facts.policy.conditions().collect();
    conditions.into_iter().filter_map(|condition| next_change(facts, condition)).collect()
}

/// When a condition begins or ceases to count if its signal stays as it is, and the entry for that.
fn next_change(facts: &Facts<'_>, condition: &Condition) -> Option<(Timestamp, Entry)> {
    if super::outage::is_outdated(facts.ledger, facts.seen, condition) {
        facts.ledger.conditions.counting(condition)?;
        let (condition, reading) =
            (condition.to_string(), "unknown since the power returned".into());
        return Some((facts.now, Entry::ConditionChanged { condition, counts: false, reading }));
    }
    let signal = facts.seen.signals.get(&condition.signal)?;
    let (reading, _) = signal.last.as_ref()?;
    let holds = condition.holds(reading)?;
    let counts = facts.ledger.conditions.counting(condition).is_some();
    // No condition begins to count while its signal cannot be read.
    if holds == counts || (holds && signal.fault.is_some()) {
        return None;
    }
    let delay = match (holds, condition.lasts) {
        (true, Some(lasts)) => lasts,
        (true, None) if on_battery(reading) => SELF_TEST,
        (true, None) => Duration::ZERO,
        (false, _) => SIGNAL_COUNTS_ON,
    };
    let earlier = signal.before.iter();
    let differing =
        earlier.filter(|(value, _)| value.is_empty() || condition.holds(value) != Some(holds));
    let unchanged_since = differing.map(|(_, until)| *until).max();
    let entry = Entry::ConditionChanged {
        condition: condition.to_string(),
        counts: holds,
        reading: reading.clone(),
    };
    Some((unchanged_since.map_or(facts.now, |since| since + delay), entry))
}

/// Conditions that do not count yet. A reading that fulfils one of them triggers a turn at once.
pub fn awaited(facts: &Facts<'_>) -> BTreeSet<Condition> {
    let idle = |one: &&Condition| facts.ledger.conditions.counting(one).is_none();
    facts.policy.conditions().filter(idle).cloned().collect()
}

/// The signals that only the rules of guests name, while none of those guests runs. They are not
/// read, and what was known of them is forgotten.
pub fn of_stopped_guests(policy: &Policy, seen: &Observation) -> BTreeSet<String> {
    let mut signals: BTreeSet<&String> = policy.guest_conditions().map(|it| &it.signal).collect();
    let prices = policy.rules().iter().filter_map(|rule| rule.cheapest.as_ref());
    for always_read in policy.conditions().map(|condition| &condition.signal).chain(prices) {
        signals.remove(always_read);
    }
    if signals.is_empty() {
        return BTreeSet::new();
    }
    let matcher = policy.matcher();
    let running = seen.guests.iter().filter(|(_, guest)| {
        guest.status.may_run() && !guest.status.is_interrupted() && seen.is_member(&guest.host)
    });
    for (vmid, guest) in running {
        let rule = matcher.rule(&GuestTraits::of(*vmid, guest, || None));
        for condition in rule.into_iter().flat_map(GuestRule::conditions) {
            signals.remove(&condition.signal);
        }
    }
    signals.into_iter().cloned().collect()
}

/// Signals in the policies of a host that cannot be read, or whose value cannot be compared.
pub fn unread(facts: &Facts<'_>, host: &HostName) -> Vec<Blocked> {
    let rules = facts.policy.rules().iter().filter(|rule| rule.hosts.contains(host));
    let unread = |condition: &Condition| {
        let signal = facts.seen.signals.get(&condition.signal)?;
        let signalled = &condition.signal;
        if signal.last.is_none()
            && let Some(block) = unread_before_restart(facts, host)
        {
            return Some(block);
        }
        if let Some((why, since)) = &signal.fault {
            let long = *since + REPORTED_UNREAD_AFTER <= facts.now;
            return long.then(|| blocked!("signal_unread", host, signal = signalled, why));
        }
        let (reading, _) = signal.last.as_ref()?;
        let odd = condition.holds(reading).is_none();
        odd.then(|| blocked!("signal_unread/odd", host, signal = signalled, reading, condition))
    };
    rules.flat_map(Rule::conditions).filter_map(unread).collect()
}

/// The delay of [`unread`] begins anew with the service, so the journal's block stands meanwhile.
fn unread_before_restart(facts: &Facts<'_>, host: &HostName) -> Option<Blocked> {
    let started = facts.ledger.started.filter(|at| facts.now < *at + 2 * REPORTED_UNREAD_AFTER)?;
    let block = blocked!("signal_unread", host, signal = "", why = "");
    let known = facts.ledger.blocked.get(&block.key()).filter(|known| known.since < started)?;
    Some(Blocked { sentence: known.sentence.clone(), ..block })
}
