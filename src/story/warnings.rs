//! The warnings of a story: those that it expects, and those that it sent without a cause.

use std::collections::BTreeMap;
use std::time::Duration;

use spot_messages::BlockCode;
use spot_planner::status::{Problem, ProblemKey};
use spot_service::PolicyUpdate;
use spot_sim::Event;

use super::expect::{CountedEvent, Expectation, Subject};
use super::format::Story;
use super::play::ScenarioEvent;
use super::record::Recording;

/// How the warnings and their ends differ from what an expectation says of them.
pub(super) fn missing(expectation: &Expectation, recording: &Recording) -> Vec<String> {
    let mut missing = Vec::new();
    for code in &expectation.warned {
        let sent = || {
            recording
                .warnings
                .iter()
                .filter(|(at, _)| expectation.period().contains(at))
                .map(|(_, alert)| alert)
                .filter(|alert| alert.code.as_str() == code)
        };
        if sent().next().is_none() {
            missing.push(format!("no warning {code} was sent"));
            continue;
        }

        let untold = expectation
            .of
            .iter()
            .filter(|subject| !sent().any(|alert| is_about(&alert.key(), subject)));
        missing.extend(untold.map(|subject| format!("no warning {code} was about {subject}")));
    }

    let counts = |at: &Duration, key: &ProblemKey, subject: &Subject| {
        expectation.period().contains(at) && is_about(key, subject)
    };
    for subject in &expectation.warned_of {
        // That a host was found on or will go off says nothing about a problem.
        let was_warned = recording
            .warnings
            .iter()
            .filter(|(_, alert)| !matches!(alert.code, BlockCode::FoundOn | BlockCode::GoesOff))
            .any(|(at, alert)| counts(at, &alert.key(), subject));
        if !was_warned {
            missing.push(format!("no warning about {subject} was sent"));
        }
    }

    let ended =
        |subject: &Subject| recording.ended.iter().find(|(at, key)| counts(at, key, subject));
    for subject in expectation.over.iter().filter(|subject| ended(subject).is_none()) {
        missing.push(format!("no warning about {subject} was declared over"));
    }
    for (_, key) in expectation.not_over.iter().filter_map(ended) {
        missing.push(format!("the warning {} was declared over", key.code.as_str()));
    }
    missing
}

/// The warnings that a story without faults sent and does not expect, each with the line that would
/// expect it. Every story is a first start, so the hosts that were found on are left out.
pub fn unexpected_warnings(story: &Story, recording: &Recording) -> Vec<String> {
    if injects_faults(story) {
        return Vec::new();
    }

    let mut unexpected = BTreeMap::new();
    for (at, alert) in &recording.warnings {
        let expected = story.expects.iter().any(|expectation| allows(expectation, *at, alert));
        if expected || alert.code == BlockCode::FoundOn {
            continue;
        }

        let subject = alert
            .guest
            .map(|guest| guest.to_string())
            .or(alert.host.as_ref().map(ToString::to_string));
        let of = subject.map_or(String::new(), |subject| format!(", of: [{subject}]"));
        let line = format!("  - {{ warned: [{}]{of} }}", alert.code.as_str());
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

/// The complaint about a story without faults in which a backup has failed and nobody was warned.
pub fn unreported_backup_failure(story: &Story, recording: &Recording) -> Option<String> {
    use BlockCode::*;
    const ABOUT_BACKUPS: &[BlockCode] = &[
        BackupFailed,
        BackupHeldOff,
        BackupHibernated,
        BackupLost,
        BackupMissed,
        BackupStopsGuest,
        BackupStuck,
        BackupWake,
    ];

    let failed = recording.tally.backup_errors;
    let was_warned =
        recording.warnings.iter().any(|(_, alert)| ABOUT_BACKUPS.contains(&alert.code));
    (failed > 0 && !was_warned && !injects_faults(story))
        .then(|| format!("{failed} backups have failed, and spot sent no warning about a backup"))
}

/// The uses of `told` that cannot fail, because the notice at the first start names their host.
pub fn vacuous_expectations(story: &Story, recording: &Recording) -> Vec<String> {
    let was_found_on = |subject: &Subject| {
        recording
            .warnings
            .iter()
            .any(|(_, alert)| alert.code == BlockCode::FoundOn && is_about(&alert.key(), subject))
    };

    let vacuous = story.expects.iter().filter(|expectation| {
        let is_excused = expectation.or_told
            && expectation.states.iter().any(|state| was_found_on(&state.subject()));
        is_excused || expectation.told.iter().any(was_found_on)
    });
    let describe = |expectation: &Expectation| {
        format!(
            "`{}` cannot fail, because the notice at the first start names that host. Expect a \
             code with `shown` or `warned` instead.",
            expectation.shown(&story.times)
        )
    };
    vacuous.map(describe).collect()
}

fn is_about(key: &ProblemKey, subject: &Subject) -> bool {
    match subject {
        Subject::Host(host) => key.host.as_ref() == Some(host),
        Subject::Guest(guest) => key.guest == Some(*guest),
    }
}

/// Whether an expectation names this warning, counts it, or says that its owner is told of it.
fn allows(expectation: &Expectation, at: Duration, alert: &Problem) -> bool {
    let concerns = |subject: &Subject| is_about(&alert.key(), subject);
    if expectation.told.iter().any(concerns) {
        return true;
    }
    if !expectation.period().contains(&at) {
        return false;
    }
    if expectation.warned_of.iter().any(concerns) {
        return true;
    }

    let is_named = expectation.warned.iter().any(|code| code == alert.code.as_str());
    let is_counted = expectation
        .at_most
        .iter()
        .any(|(count, most)| *count == CountedEvent::Notices && *most > 0);
    let is_in_scope = expectation.of.is_empty() || expectation.of.iter().any(concerns);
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

    let scenario = story.home();
    refused(&scenario.policy)
        || scenario.signals.values().any(Option::is_none)
        || scenario.events.iter().any(fails)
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
            | Event::IdleLoad(_)
            | Event::Backup { .. }
            | Event::Reschedule { .. }
            | Event::Replicate { .. }
            | Event::Task { .. }
            | Event::Noout(_)
            | Event::NooutFor(_)
            | Event::CephRecovers(_)
    )
}
