//! The warnings of a story: those that it expects, and those that it sent without a cause.

use std::collections::BTreeMap;
use std::time::Duration;

use spot_service::PolicyUpdate;
use spot_service::alerts::{Alert, AlertKey, AlertTopic};
use spot_sim::Event;

use super::expect::{CountedEvent, Expectation, Subject};
use super::format::Story;
use super::play::ScenarioEvent;
use super::record::Recording;

/// How the warnings and their ends differ from what an expectation says of them.
pub(super) fn missing(expects: &Expectation, record: &Recording) -> Vec<String> {
    let mut missing = Vec::new();
    for code in &expects.warned {
        let sent = || {
            let within = record.warnings.iter().filter(|(at, _)| expects.period().contains(at));
            within.map(|(_, alert)| alert).filter(|alert| alert.key.topic.code() == code)
        };
        if sent().next().is_none() {
            missing.push(format!("no warning {code} was sent"));
            continue;
        }
        let untold =
            expects.of.iter().filter(|subject| !sent().any(|alert| is_about(&alert.key, subject)));
        missing.extend(untold.map(|subject| format!("no warning {code} was about {subject}")));
    }
    let counts = |at: &Duration, key: &AlertKey, subject: &Subject| {
        expects.period().contains(at) && is_about(key, subject)
    };
    for subject in &expects.warned_of {
        // That a host was found on or will go off says nothing about a problem.
        let mut problems = record.warnings.iter().filter(|(_, alert)| {
            !matches!(alert.key.topic, AlertTopic::FoundOn | AlertTopic::Sleeps)
        });
        if !problems.any(|(at, alert)| counts(at, &alert.key, subject)) {
            missing.push(format!("no warning about {subject} was sent"));
        }
    }
    let ended = |subject: &Subject| record.ended.iter().find(|(at, key)| counts(at, key, subject));
    for subject in expects.over.iter().filter(|subject| ended(subject).is_none()) {
        missing.push(format!("no warning about {subject} was declared over"));
    }
    for (_, key) in expects.not_over.iter().filter_map(ended) {
        missing.push(format!("the warning {} was declared over", key.topic.code()));
    }
    missing
}

/// The warnings that a story without faults sent and does not expect, each with the line that would
/// expect it. Every story is a first start, so the hosts that were found on are left out.
pub fn unexpected_warnings(story: &Story, record: &Recording) -> Vec<String> {
    if injects_faults(story) {
        return Vec::new();
    }
    let mut unexpected = BTreeMap::new();
    for (at, alert) in &record.warnings {
        let expected = story.expects.iter().any(|expects| allows(expects, *at, alert));
        if expected || alert.key.topic == AlertTopic::FoundOn {
            continue;
        }
        let subject = alert.key.guest.as_ref().or(alert.key.host.as_ref());
        let of = subject.map_or(String::new(), |subject| format!(", of: [{subject}]"));
        let line = format!("  - {{ warned: [{}]{of} }}", alert.key.topic.code());
        let message = format!(
            "{}: this story injects no fault, but spot warned: {}\nIf that is a false alarm, fix \
             spot. If the warning is right, add this line under `expect:`\n{line}",
            story.times.shown(*at),
            alert.sentence,
        );
        unexpected.entry(line).or_insert(message);
    }
    unexpected.into_values().collect()
}

/// The uses of `told` that cannot fail, because the notice at the first start names their host.
pub fn vacuous_expectations(story: &Story, record: &Recording) -> Vec<String> {
    let was_found_on = |subject: &Subject| {
        let mut keys = record.warnings.iter().map(|(_, alert)| &alert.key);
        keys.any(|key| key.topic == AlertTopic::FoundOn && is_about(key, subject))
    };
    let vacuous = story.expects.iter().filter(|expects| {
        let mut subjects = expects.states.iter().map(|state| state.subject());
        let is_excused = expects.or_told && subjects.any(|subject| was_found_on(&subject));
        is_excused || expects.told.iter().any(was_found_on)
    });
    let describe = |expects: &Expectation| {
        format!(
            "`{}` cannot fail, because the notice at the first start names that host. Expect a \
             code with `shown` or `warned` instead.",
            expects.shown(&story.times)
        )
    };
    vacuous.map(describe).collect()
}

fn is_about(key: &AlertKey, subject: &Subject) -> bool {
    match subject {
        Subject::Host(host) => key.host.as_deref() == Some(host.as_str()),
        Subject::Guest(guest) => key.guest == Some(guest.to_string()),
    }
}

/// Whether an expectation names this warning, counts it, or says that its owner is told of it.
fn allows(expects: &Expectation, at: Duration, alert: &Alert) -> bool {
    let concerns = |subject: &Subject| is_about(&alert.key, subject);
    if expects.told.iter().any(concerns) {
        return true;
    }
    if !expects.period().contains(&at) {
        return false;
    }
    if expects.warned_of.iter().any(concerns) {
        return true;
    }
    let is_named = expects.warned.iter().any(|code| code == alert.key.topic.code());
    let mut limits = expects.at_most.iter();
    let is_counted = limits.any(|(count, most)| *count == CountedEvent::Notices && *most > 0);
    let is_in_scope = expects.of.is_empty() || expects.of.iter().any(concerns);
    (is_named || is_counted) && is_in_scope
}

/// Whether anything goes wrong in a story. What people do on purpose is no fault, and neither is a
/// restart of the service.
fn injects_faults(story: &Story) -> bool {
    let refused = |policy: &PolicyUpdate| matches!(policy, PolicyUpdate::Refused { .. });
    let fails = |(_, event): &(Duration, ScenarioEvent)| {
        matches!(event, ScenarioEvent::Signal(_, None))
            || matches!(event, ScenarioEvent::Policy(policy) if refused(policy))
    };
    let home = story.home();
    refused(&home.policy)
        || home.signals.values().any(Option::is_none)
        || home.events.iter().any(fails)
        || !story.home_events().all(is_ordinary)
}

fn is_ordinary(event: &Event) -> bool {
    matches!(
        event,
        Event::Press(_)
            | Event::SwitchOn(_)
            | Event::Reboot(_)
            | Event::Knock(_)
            | Event::Maintenance { .. }
            | Event::StartGuest(_)
            | Event::StopGuest(_)
            | Event::PauseGuest(_)
            | Event::SuspendGuest(_)
            | Event::RebootGuest { .. }
            | Event::Snapshot { .. }
            | Event::Rollback { .. }
            | Event::BulkStart(_)
            | Event::BulkShutdown(_)
            | Event::BulkSuspend(_)
            | Event::BulkMigrate { .. }
            | Event::CreateGuest(_)
            | Event::DeleteGuest(_)
            | Event::Migrate { .. }
            | Event::MoveGuest { .. }
            | Event::Relocate { .. }
            | Event::HaState { .. }
            | Event::Configure { .. }
            | Event::AddNode { .. }
            | Event::DeleteNode(_)
            | Event::AddBridge { .. }
            | Event::Upgrade { .. }
            | Event::Zpool { .. }
            | Event::UpgradeQemu { .. }
            | Event::Load(_)
            | Event::Backup { .. }
            | Event::Reschedule { .. }
            | Event::Replicate { .. }
            | Event::Task { .. }
            | Event::Noout(_)
    )
}
