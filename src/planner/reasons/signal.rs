//! Signals: hosts that are on, or whose schedule is paused, because of a value from outside the
//! cluster.
//!
//! A condition counts from the first reading that fulfils it until it has not been fulfilled for a
//! quarter of an hour. So a value that flips keeps a host on and does not switch it on and off.
//! Only a UPS on battery must first stay so for longer than its self-test takes. A signal that
//! cannot be read changes nothing, but the return of the power ends an outage.

use super::reason::{GuestScope, Reason, ReasonSource};
use crate::facts::priority::order::Wish;
use crate::facts::priority::outage;
use crate::facts::priority::pause::{condition_counts_since, kept_off_against};
use crate::facts::{Blocked, Facts, GuestPhase};
use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{about, coded};
use spot_model::signal::on_battery;
use spot_model::{HostName, Observation, SIGNAL_COUNTS_ON, Signal};
use spot_policy::{Condition, GuestRule, GuestTraits, Policy, Rule};

use crate::blocked;
use crate::ledger::{ConditionRecord, Entry, Ledger};

/// A source may be restarted; after this long without a reading it is reported.
const REPORTED_UNREAD_AFTER: Duration = Duration::from_secs(300);
/// A UPS that tests itself is on battery for up to a minute, and no host goes off because of that.
const UPS_SELF_TEST_TIME: Duration = Duration::from_secs(90);

pub(crate) fn reasons(facts: &Facts<'_>, host: &HostName) -> Vec<Reason> {
    let wish = condition_counts_since(facts, host).map_or(Wish::ROUTINE, Wish::demand);
    if kept_off_against(facts, host, wish) {
        return Vec::new();
    }

    let mut reasons = Vec::new();
    for signalled in facts.policy.signalled(host, facts.now) {
        let condition = signalled.condition;
        let Some(record) = facts.ledger.conditions.counting(condition) else { continue };

        let DecisiveReading { reading, age, holds } = decisive_reading(facts, condition, record);
        let policy = &signalled.rule.name;
        let signal = &condition.signal;
        let ago = about(age);
        let sentence = if holds {
            coded!(REASONS, "signal", signal, reading, ago, policy)
        } else {
            coded!(REASONS, "signal/was", signal, reading, ago, policy)
        };

        let reason = Reason::new(ReasonSource::Signal { holds }, sentence, record.since);
        let until =
            signalled.closes.map(|end| facts.ledger.host(host).end_before_booking(facts.now, end));
        reasons.push(Reason { until, guests: GuestScope::All, ..reason });
    }
    reasons
}

/// Why the schedule of a host is paused by a signal, if it is.
pub(super) fn schedule_pause(facts: &Facts<'_>, host: &HostName) -> Option<(&'static str, String)> {
    let (rule, condition, record) = facts.pausing_signal(host)?;
    let DecisiveReading { reading, age, holds } = decisive_reading(facts, condition, record);
    let policy = &rule.name;
    let signal = &condition.signal;
    let ago = about(age);

    Some(if holds {
        coded!(REASONS, "rested", signal, reading, ago, policy)
    } else {
        coded!(REASONS, "rested/was", signal, reading, ago, policy)
    })
}

/// The value of a signal because of which a condition counts.
struct DecisiveReading {
    reading: String,
    /// How long ago it was read, or ended.
    age: Duration,
    /// Whether it is still the present value.
    holds: bool,
}

fn decisive_reading(
    facts: &Facts<'_>,
    condition: &Condition,
    record: &ConditionRecord,
) -> DecisiveReading {
    let decisive = |reading: &str, at: Timestamp, holds: bool| DecisiveReading {
        reading: reading.to_owned(),
        age: facts.now.duration_since(at).unsigned_abs(),
        holds,
    };

    let signal = facts.seen.signals.get(&condition.signal);
    let Some((last, at)) = signal.and_then(|signal| signal.last.as_ref()) else {
        return decisive(&record.reading, record.since, true);
    };
    if condition.holds(last) != Some(false) {
        return decisive(last, *at, true);
    }
    match signal.and_then(|signal| last_fulfilment(condition, signal)) {
        Some((reading, until)) => decisive(reading, until, false),
        None => decisive(&record.reading, record.since, false),
    }
}

/// The last of the earlier values that fulfilled a condition, and until when.
fn last_fulfilment<'a>(
    condition: &Condition,
    signal: &'a Signal,
) -> Option<(&'a String, Timestamp)> {
    signal
        .before
        .iter()
        .filter(|(value, _)| !value.is_empty())
        .filter(|(value, _)| condition.holds(value) == Some(true))
        .map(|(value, until)| (value, *until))
        .max_by_key(|(_, until)| *until)
}

/// Conditions that begin or cease to count now.
pub fn changed_conditions(facts: &Facts<'_>) -> Vec<Entry> {
    pending_changes(facts)
        .into_iter()
        .filter(|(at, _)| *at <= facts.now)
        .map(|(_, entry)| entry)
        .collect()
}

/// Conditions whose last reading differs from what counts, and when they flip if it stays so.
pub fn pending_changes(facts: &Facts<'_>) -> Vec<(Timestamp, Entry)> {
    let conditions: BTreeSet<&Condition> = facts.policy.conditions().collect();
    conditions.into_iter().filter_map(|condition| next_change(facts, condition)).collect()
}

/// When a condition begins or ceases to count if its signal stays as it is, and the entry for that.
fn next_change(facts: &Facts<'_>, condition: &Condition) -> Option<(Timestamp, Entry)> {
    if outage::is_outdated(facts.ledger, facts.seen, condition) {
        facts.ledger.conditions.counting(condition)?;
        let entry = Entry::ConditionChanged {
            condition: condition.to_string(),
            counts: false,
            reading: "unknown since the power returned".into(),
        };
        return Some((facts.now, entry));
    }

    let signal = facts.seen.signals.get(&condition.signal)?;
    let (reading, _) = signal.last.as_ref()?;
    let holds = condition.holds(reading)?;
    let counts = facts.ledger.conditions.counting(condition).is_some();
    if holds == counts {
        return None;
    }
    // No condition begins to count while its signal cannot be read.
    if holds && signal.fault.is_some() {
        return None;
    }

    let delay = if !holds {
        SIGNAL_COUNTS_ON
    } else if let Some(lasts) = condition.lasts {
        lasts
    } else if on_battery(reading) {
        UPS_SELF_TEST_TIME
    } else {
        Duration::ZERO
    };
    let unchanged_since = signal
        .before
        .iter()
        .filter(|(value, _)| value.is_empty() || condition.holds(value) != Some(holds))
        .map(|(_, until)| *until)
        .max();

    let entry = Entry::ConditionChanged {
        condition: condition.to_string(),
        counts: holds,
        reading: reading.clone(),
    };
    Some((unchanged_since.map_or(facts.now, |since| since + delay), entry))
}

/// Conditions that do not count yet. A reading that fulfils one of them triggers a turn at once.
pub fn awaited(facts: &Facts<'_>) -> BTreeSet<Condition> {
    let is_awaited = |condition: &&Condition| facts.ledger.conditions.counting(condition).is_none();
    facts.policy.conditions().filter(is_awaited).cloned().collect()
}

/// The signals that only the rules of guests name, while none of those guests runs. They are not
/// read, and what was known of them is forgotten.
pub fn of_stopped_guests(policy: &Policy, seen: &Observation, ledger: &Ledger) -> BTreeSet<String> {
    let mut signals: BTreeSet<&String> =
        policy.guest_conditions().map(|condition| &condition.signal).collect();
    let prices = policy.rules().iter().filter_map(|rule| rule.cheapest.as_ref());
    for always_read in policy.conditions().map(|condition| &condition.signal).chain(prices) {
        signals.remove(always_read);
    }
    if signals.is_empty() {
        return BTreeSet::new();
    }

    let matcher = policy.matcher();
    let running = seen.guests.iter().filter(|(vmid, guest)| {
        let phase = GuestPhase::of(**vmid, guest, ledger.guest(**vmid), seen);
        phase.may_be_up() && phase != GuestPhase::Restarting
    });
    for (vmid, guest) in running {
        let rule = matcher.rule(&GuestTraits::of(*vmid, guest));
        for condition in rule.into_iter().flat_map(GuestRule::conditions) {
            signals.remove(&condition.signal);
        }
    }

    signals.into_iter().cloned().collect()
}

/// Signals in the policies of a host that cannot be read, or whose value cannot be compared.
pub fn unread(facts: &Facts<'_>, host: &HostName) -> Vec<Blocked> {
    facts
        .policy
        .rules()
        .iter()
        .filter(|rule| rule.hosts.contains(host))
        .flat_map(Rule::conditions)
        .filter_map(|condition| why_unread(facts, host, condition))
        .collect()
}

fn why_unread(facts: &Facts<'_>, host: &HostName, condition: &Condition) -> Option<Blocked> {
    let name = &condition.signal;
    let signal = facts.seen.signals.get(name)?;
    if signal.last.is_none()
        && let Some(block) = unread_before_restart(facts, host)
    {
        return Some(block);
    }
    if let Some((why, since)) = &signal.fault {
        let since = signal.silence().map_or(*since, |silence| silence.first_failed);
        let has_lasted = since + REPORTED_UNREAD_AFTER <= facts.now;
        return has_lasted.then(|| blocked!("signal_unread", host, signal = name, why));
    }

    let (reading, _) = signal.last.as_ref()?;
    let is_incomparable = condition.holds(reading).is_none();
    is_incomparable.then(|| blocked!("signal_unread/odd", host, signal = name, reading, condition))
}

/// The block for an unreadable signal that was journaled before the service restarted. A new
/// service reports such a signal only after `REPORTED_UNREAD_AFTER`, so the old block is kept
/// meanwhile, or it would seem to have been resolved.
fn unread_before_restart(facts: &Facts<'_>, host: &HostName) -> Option<Blocked> {
    let started = facts.ledger.started.filter(|at| facts.now < *at + 2 * REPORTED_UNREAD_AFTER)?;
    let block = blocked!("signal_unread", host, signal = "", why = "");
    let journaled =
        facts.ledger.blocked.get(&block.key()).filter(|journaled| journaled.since < started)?;
    Some(Blocked { sentence: journaled.sentence.clone(), ..block })
}
