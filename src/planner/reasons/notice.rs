//! No host goes off unannounced: if its last reason ends earlier than was announced, it stays on
//! for another half hour. It does the same after a person's task has outlasted that end.

use jiff::Timestamp;
use spot_messages::coded;
use spot_model::{HostName, ObservedTask, TaskKind, TaskStarter};

use super::desired::{AnnouncedEnd, DesiredState};
use super::reason::{Reason, ReasonSource};
use crate::facts::Facts;
use crate::ledger::{NOTICE_BEFORE_SLEEP, PausedBy};

/// The power-off time that is announced for a host from now on; `before` is that of the last turn.
/// If the host would go off earlier than was announced, a reason for the half hour of notice is
/// added to `desired`.
pub(super) fn announce_end(
    facts: &Facts<'_>,
    host: &HostName,
    desired: &mut DesiredState,
    before: Option<AnnouncedEnd>,
) -> AnnouncedEnd {
    let announced = before.unwrap_or_default();
    if desired.wanted() {
        let end = last_end(desired.reasons.iter(), facts.now);
        if !is_window_cut_short(desired, end, announced.at, facts.now) {
            return ends_at(end);
        }
    }

    let announced_end_has_come = announced.at.is_some_and(|at| at <= facts.now);
    // No notice is given once a power-off has begun. Nor is it for a host that is left alone, such
    // as a frozen one, whose announced end has passed: it may go off as soon as it is released.
    let is_held_past_its_end = announced_end_has_come && desired.left_alone.is_some();
    if facts.is_leaving(host) || is_held_past_its_end {
        return ends_at(Some(facts.now));
    }

    if let Some(ended) = end_of_overrunning_task(facts, host, desired, announced) {
        desired.reasons.push(notice(facts, host, ended, coded!(REASONS, "notice")));
        return announced;
    }
    if announced_end_has_come || is_paused_on_purpose(desired) || !facts.ledger.host(host).member {
        return announced;
    }

    let since = announced.notice.unwrap_or(facts.now);
    if facts.now < since + NOTICE_BEFORE_SLEEP {
        // A vote that was handed over before the host's last boot is not why it was on.
        let came_up = facts.ledger.host(host).came_up;
        let is_in_this_boot = |at: &&Timestamp| came_up.is_none_or(|came_up| came_up <= **at);
        let passed = facts.ledger.voters.passed.get(host).filter(is_in_this_boot);
        let had_vote =
            announced.had_vote || passed.is_some_and(|at| since < *at + NOTICE_BEFORE_SLEEP);
        // Being replaced as a voter is as ordinary as the end of a window, so it gets a reason that
        // triggers no warning.
        let text =
            if had_vote { coded!(REASONS, "vote_passed") } else { coded!(REASONS, "notice") };
        desired.reasons.push(notice(facts, host, since, text));
    }

    AnnouncedEnd { notice: Some(since), ..announced }
}

/// When the last task of a person ended for which the sleep of `host` has waited, if that was less
/// than half an hour ago. They may want to go on, for example by starting a restored guest.
fn end_of_overrunning_task(
    facts: &Facts<'_>,
    host: &HostName,
    desired: &DesiredState,
    announced: AnnouncedEnd,
) -> Option<Timestamp> {
    let record = facts.ledger.host(host);
    if !record.member || desired.commanded_off(record) || desired.paused_by_signal.is_some() {
        return None;
    }

    let mut due = announced.notice.map(|since| since + NOTICE_BEFORE_SLEEP).or(announced.at)?;
    let mut tasks: Vec<_> = facts
        .seen
        .tasks
        .iter()
        .filter(|task| task.concerns(host, facts.seen) && is_manual_work(task))
        .filter_map(|task| Some((task.started, task.ended_at?)))
        .collect();
    tasks.sort();

    // Each task that runs when the power-off is due moves it to half an hour after that task.
    let mut last_end = None;
    for (started, ended) in tasks {
        if (started..ended).contains(&due) {
            last_end = Some(ended);
            due = ended + NOTICE_BEFORE_SLEEP;
        }
    }

    if facts.now < due { last_end } else { None }
}

/// Whether a task shows that a person is working on the host. Backup jobs, the HA manager and
/// snapshot scripts also act as root, so their kinds of task do not count.
fn is_manual_work(task: &ObservedTask) -> bool {
    task.starter == TaskStarter::Person
        && matches!(
            task.kind,
            TaskKind::Restore | TaskKind::Restart | TaskKind::Console | TaskKind::Other
        )
}

/// The announced end of a host that has the vote in place of a cheaper one. Only its other reasons
/// count, not the vote. Their end is remembered for half an hour, so that the host needs no further
/// notice if the cheaper one takes the vote back in that time.
pub(super) fn end_of_stand_in(
    facts: &Facts<'_>,
    host: &HostName,
    desired: &DesiredState,
    before: Option<AnnouncedEnd>,
) -> AnnouncedEnd {
    let own_reasons = desired.reasons.iter().filter(|reason| reason.source != ReasonSource::Votes);
    if own_reasons.clone().next().is_some() {
        return ends_at(last_end(own_reasons, facts.now));
    }

    let came_up = facts.ledger.host(host).came_up;
    let ended = before
        .and_then(|announced| announced.at)
        .filter(|at| came_up.is_none_or(|came_up| came_up <= *at));
    ends_at(ended.filter(|at| (*at..*at + NOTICE_BEFORE_SLEEP).contains(&facts.now)))
}

fn ends_at(at: Option<Timestamp>) -> AnnouncedEnd {
    AnnouncedEnd { at, ..AnnouncedEnd::default() }
}

/// When the last of these reasons ends; `None` if unknown.
fn last_end<'r>(reasons: impl Iterator<Item = &'r Reason>, now: Timestamp) -> Option<Timestamp> {
    let ends = reasons.map(|reason| if needs_no_notice(reason) { Some(now) } else { reason.until });
    ends.collect::<Option<Vec<Timestamp>>>()?.into_iter().max()
}

/// The end of a backup, of upkeep, of a signal's condition or of a test wake is never announced.
fn needs_no_notice(reason: &Reason) -> bool {
    !reason.source.properties().announces_end || reason.for_backups()
}

/// Whether another policy has moved the end of the last window into the next half hour.
fn is_window_cut_short(
    desired: &DesiredState,
    end: Option<Timestamp>,
    announced: Option<Timestamp>,
    now: Timestamp,
) -> bool {
    let is_near = end.is_some_and(|end| now < end && end < now + NOTICE_BEFORE_SLEEP);
    is_near
        && end < announced
        && desired
            .reasons
            .iter()
            .filter(|reason| reason.source == ReasonSource::Window)
            .any(|window| window.until == end)
}

/// Whether a command, a signal or idleness has paused the schedule, which takes effect at once.
fn is_paused_on_purpose(desired: &DesiredState) -> bool {
    desired.paused_by_signal.is_some()
        || desired.pauses.iter().any(|pause| pause.by != PausedBy::Shutdown)
}

/// The reason that keeps a host on for the half hour of notice, or until it is booked to be off.
fn notice(facts: &Facts<'_>, host: &HostName, since: Timestamp, text: (&str, String)) -> Reason {
    let until = facts
        .ledger
        .host(host)
        .off_bookings
        .iter()
        .map(|booking| booking.from)
        .filter(|from| facts.now < *from)
        .fold(since + NOTICE_BEFORE_SLEEP, Timestamp::min);

    Reason { until: Some(until), ..Reason::new(ReasonSource::Notice, text, since) }
}
