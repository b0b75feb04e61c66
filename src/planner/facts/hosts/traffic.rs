//! Whether a host has network traffic of its own, as when somebody watches a film from a share that
//! runs on the host and not in a guest.
//!
//! PVE's history shows the traffic of the host, minute by minute. That of its guests is subtracted
//! when it is read, and the minutes in which PVE itself has copied data are left out here.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::history::HOST_BUSY_BYTES_PER_SECOND;
use spot_model::{
    Answer, HostName, ObservedReplication, Question, StampedAnswer, TaskKind, TrafficMinute,
};
use spot_policy::Inhibitor;

use crate::facts::Facts;
use crate::facts::usage::load::BURST_RETURNS_WITHIN;
use crate::ledger::Entry;

/// The history of a host is read again after this time, just before its last reading expires.
const READ_EVERY: Duration = Duration::from_secs(570);
/// It is read sooner if a use is about to end, or if the sleep waits for a reading that has failed.
/// But never more often than this.
const READ_AT_MOST_EVERY: Duration = Duration::from_mins(2);
/// So many busy minutes in a row are a use. One minute of traffic can show in two.
const MINUTES_IN_A_ROW: u32 = 3;
/// A use is over after so many quiet minutes.
const QUIET_MINUTES: u32 = 20;
/// Fewer minutes than these cannot show that a host is idle.
const FEWEST_MINUTES: usize = 10;
/// A sleep waits this long for a history that cannot be read.
const UNREAD_WAIT: Duration = Duration::from_mins(20);
const MINUTE: Duration = Duration::from_mins(1);
/// PVE measures every ten seconds, so the traffic of a task can show this long before and after it.
const COPY_MARGIN: Duration = Duration::from_secs(30);
/// The history of a host covers this time.
const HISTORY: Duration = Duration::from_hours(1);

/// What the minutes of a host show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verdict {
    Idle,
    /// The use is over after so many further quiet minutes.
    InUse {
        minutes_left: u32,
    },
}

/// Since when `host` has had traffic of its own, if that matters for its sleep.
pub fn since(facts: &Facts<'_>, host: &HostName) -> Option<Timestamp> {
    facts.ledger.host(host).sends_since.filter(|_| matters(facts, host))
}

/// What must be read to judge the traffic of `host`.
pub fn questions(host: &HostName) -> [Question; 2] {
    [Question::HostTraffic(host.clone()), Question::Replications]
}

/// When the history of `host` must be read again.
pub fn next_reading(facts: &Facts<'_>, host: &HostName) -> Timestamp {
    let Some(age) = age_of_reading(facts, host) else { return facts.now };

    let every = match verdict(facts, host) {
        Some(Verdict::InUse { minutes_left }) => MINUTE * minutes_left,
        None if end_of_unread_wait(facts, host).is_some() => READ_AT_MOST_EVERY,
        Some(Verdict::Idle) | None => READ_EVERY,
    };
    facts.now + every.clamp(READ_AT_MOST_EVERY, READ_EVERY).saturating_sub(age)
}

/// How old the last reading of the history is, unless it has expired or is of an earlier boot.
pub fn age_of_reading(facts: &Facts<'_>, host: &HostName) -> Option<Duration> {
    reading_of_this_boot(facts, host)?;
    facts.seen.age(&Question::HostTraffic(host.clone()))
}

fn reading_of_this_boot<'a>(facts: &Facts<'a>, host: &HostName) -> Option<&'a StampedAnswer> {
    let read = facts.seen.answers.get(&Question::HostTraffic(host.clone()))?;
    (facts.ledger.host(host).since <= Some(read.asked.civil)).then_some(read)
}

/// Why the last reading of the history has failed, if it has.
pub fn why_unreadable<'a>(facts: &Facts<'a>, host: &HostName) -> Option<&'a str> {
    let gap = reading_of_this_boot(facts, host)?.answer.as_ref().err()?;
    Some(&gap.why)
}

/// Until when the sleep of `host` waits for a history that cannot be read, if it still does.
pub fn end_of_unread_wait(facts: &Facts<'_>, host: &HostName) -> Option<Timestamp> {
    let read = reading_of_this_boot(facts, host).filter(|read| read.answer.is_err())?;
    let began = unread_since(facts, host, read).unwrap_or(read.asked.civil);
    Some(began + UNREAD_WAIT).filter(|end| facts.now < *end)
}

/// When the wait began to which a failed reading belongs. One that comes an hour later belongs to
/// another sleep.
fn unread_since(facts: &Facts<'_>, host: &HostName, read: &StampedAnswer) -> Option<Timestamp> {
    let since = *facts.ledger.uses.traffic_unread.get(host)?;
    (read.asked.civil < since + HISTORY).then_some(since)
}

/// Whether the guests of `host` are leaving it, or have just left. Its history then still shows their
/// traffic, which can no longer be told from its own.
pub fn is_after_drain(facts: &Facts<'_>, host: &HostName) -> bool {
    let since = facts.now - MINUTE * QUIET_MINUTES;
    let has_moved_a_guest = facts.seen.tasks.iter().any(|task| {
        task.moves() && task.host == *host && task.ended_at.is_none_or(|ended| since < ended)
    });
    facts.ledger.has_begun_power_off(host) || (has_moved_a_guest && facts.runs_no_guest(host))
}

/// Whether the traffic of `host` can show a use. It cannot if that includes the data of disks.
pub fn matters(facts: &Facts<'_>, host: &HostName) -> bool {
    may_matter(facts, host) && !has_guest_on_network_storage(facts, host)
}

/// The same, whichever guests run on it.
pub fn may_matter(facts: &Facts<'_>, host: &HostName) -> bool {
    let settings = facts.policy.host(host);
    !facts.is_always_on(host)
        && settings.is_some_and(|settings| !settings.uninhibited.contains(&Inhibitor::Traffic))
        && !replicates_disks(facts, host)
}

/// Whether `host` takes part in Ceph or DRBD, which send whenever any guest writes.
fn replicates_disks(facts: &Facts<'_>, host: &HostName) -> bool {
    let mut storages = facts.seen.storages.iter().filter(|storage| storage.host == *host);
    facts.ledger.ceph.hosts.contains(host)
        || facts.seen.ceph(host).is_some_and(|ceph| !ceph.daemons.is_empty())
        || storages.any(|storage| storage.kind.as_deref() == Some("drbd"))
}

/// A guest whose configuration is unknown counts too. It is read before that guest is stopped.
fn has_guest_on_network_storage(facts: &Facts<'_>, host: &HostName) -> bool {
    let is_local = |name: &&str| {
        let mut storages = facts.seen.storages.iter();
        storages.any(|storage| storage.host == *host && storage.name == *name && !storage.shared)
    };
    facts.running_on(host).any(|guest| {
        let storages = facts.storages_of(guest);
        storages.is_none_or(|storages| !storages.in_use.iter().all(is_local))
    })
}

/// The hosts whose newest history says something else than the journal, or cannot be read. A host
/// keeps its verdict while it is being drained, and while its history says nothing.
pub(crate) fn changed(facts: &Facts<'_>) -> Vec<Entry> {
    let mut entries = Vec::new();
    for host in facts.policy.hosts().keys() {
        let record = facts.ledger.host(host);
        let (true, Some(read)) = (record.member, reading_of_this_boot(facts, host)) else {
            continue;
        };

        let is_in_use = record.sends_since.is_some();
        if let Err(gap) = &read.answer {
            if !is_in_use && unread_since(facts, host, read).is_none() {
                entries.push(Entry::TrafficUnread { host: host.clone(), why: gap.why.clone() });
            }
        } else if !facts.is_leaving(host)
            && verdict(facts, host).is_some_and(|verdict| (verdict != Verdict::Idle) != is_in_use)
        {
            entries.push(Entry::TrafficChanged { host: host.clone(), sends: !is_in_use });
        }
    }
    entries
}

fn verdict(facts: &Facts<'_>, host: &HostName) -> Option<Verdict> {
    let Ok(Answer::HostTraffic(traffic)) = &reading_of_this_boot(facts, host)?.answer else {
        return None;
    };
    judge(&traffic.minutes, facts.ledger.host(host).booted, &copies(facts, host))
}

/// Judges the minutes since a host `booted` that are free of `copies`. The others do not count as
/// quiet, so a film that goes on during a backup is still seen when that backup ends. `None` if too
/// few minutes are left to tell.
fn judge(
    minutes: &[TrafficMinute],
    booted: Option<Timestamp>,
    copies: &[Range<Timestamp>],
) -> Option<Verdict> {
    let is_free = |minute: &&TrafficMinute| {
        let (from, until) = (minute.until - MINUTE - COPY_MARGIN, minute.until + COPY_MARGIN);
        booted <= Some(minute.until)
            && copies.iter().all(|copy| copy.end < from || until < copy.start)
    };
    let free: Vec<_> = minutes.iter().filter(is_free).collect();

    let mut minutes_left: u32 = 0;
    let mut in_a_row = 0;
    let mut busy_until: Option<Timestamp> = None;
    for minute in &free {
        if minute.bytes_per_second < HOST_BUSY_BYTES_PER_SECOND {
            minutes_left = minutes_left.saturating_sub(1);
            continue;
        }

        let from = minute.until - MINUTE;
        let goes_on = busy_until == Some(from);
        let returns = !goes_on && busy_until.is_some_and(|at| from <= at + BURST_RETURNS_WITHIN);
        in_a_row = if goes_on { in_a_row + 1 } else { 1 };
        if minutes_left > 0 || in_a_row >= MINUTES_IN_A_ROW || returns {
            minutes_left = QUIET_MINUTES;
        }
        busy_until = Some(minute.until);
    }

    if minutes_left > 0 {
        return Some(Verdict::InUse { minutes_left });
    }
    (free.len() >= FEWEST_MINUTES).then_some(Verdict::Idle)
}

/// When PVE has backed up, restored, migrated or replicated guests. The tasks of other hosts count
/// too, because `host` may have been their source or target.
fn copies(facts: &Facts<'_>, host: &HostName) -> Vec<Range<Timestamp>> {
    let tasks = facts.seen.tasks.iter().filter(|task| {
        matches!(task.kind, TaskKind::Backup | TaskKind::Restore | TaskKind::Migrate)
            && (!task.running() || facts.seen.is_member(&task.host))
    });
    let mut copies: Vec<_> =
        tasks.map(|task| task.started..task.ended_at.unwrap_or(facts.now)).collect();

    if let Some(Answer::Replications(all)) = facts.seen.last_answer(&Question::Replications) {
        let jobs = all.jobs.iter().filter(|job| job.from == *host || job.to == *host);
        copies.extend(jobs.flat_map(|job| runs_of(job, facts.now)));
    }
    copies
}

/// The runs of a replication job within the history. PVE shows only the last one, so the earlier
/// ones are taken to be like it.
fn runs_of(job: &ObservedReplication, now: Timestamp) -> Vec<Range<Timestamp>> {
    let Some(last) = job.last_run else { return Vec::new() };
    let took = last.took.min(HISTORY);
    let every = last.next.and_then(|next| Duration::try_from(next.duration_since(last.began)).ok());

    let earlier = |began: &Timestamp| began.checked_sub(every?.max(MINUTE)).ok();
    let mut runs: Vec<_> = std::iter::successors(Some(last.began.min(now)), earlier)
        .take_while(|began| now - HISTORY < *began + took)
        .map(|began| began..began + took)
        .collect();
    runs.extend(job.running.then_some(last.began..now));
    runs
}

#[cfg(test)]
mod tests {
    use spot_model::{ReplicationRun, Vmid};

    use super::*;

    fn minute(number: u64) -> Timestamp {
        Timestamp::UNIX_EPOCH + Duration::from_hours(24) + Duration::from_mins(number)
    }

    /// One character for each minute: quiet, a film, or 100 MB/s.
    fn minutes(text: &str) -> Vec<TrafficMinute> {
        let sent = |(sign, number)| {
            let bytes_per_second = match sign {
                '.' => 20_000,
                'f' => 500_000,
                _ => 100_000_000,
            };
            TrafficMinute { until: minute(number), bytes_per_second }
        };
        text.chars().zip(1..).map(sent).collect()
    }

    #[test]
    fn traffic_is_use_when_it_lasts_or_returns_outside_a_copy() {
        let in_use = |minutes_left| Some(Verdict::InUse { minutes_left });
        let idle = Some(Verdict::Idle);
        for (what, text, copy, expected) in [
            ("a film that has just begun", ".........fff", None, in_use(20)),
            ("a short copy every quarter of an hour", "##.............##", None, idle),
            ("a player", "......f....f..", None, in_use(18)),
            ("bursts that are further apart", "...f......f", None, idle),
            ("a pause", "fff...................", None, in_use(1)),
            ("its end", "fff...................f", None, in_use(20)),
            ("the end of the film", "fff....................", None, idle),
            ("a backup", "............#####..", Some(12..17), idle),
            ("a film during a backup", "ffffff############", Some(6..18), in_use(20)),
            ("nothing but a backup", "############", Some(0..12), None),
        ] {
            let copy = copy.map(|copy: Range<u64>| minute(copy.start)..minute(copy.end));
            assert_eq!(judge(&minutes(text), None, copy.as_slice()), expected, "{what}");
        }
        assert_eq!(judge(&minutes("ffffffff.."), Some(minute(9)), &[]), None, "before the boot");
    }

    #[test]
    fn the_earlier_runs_of_a_frequent_replication_are_left_out_too() {
        let took = Duration::from_secs(20);
        let job = ObservedReplication {
            guest: Vmid(100),
            from: "a".into(),
            to: "b".into(),
            running: false,
            disabled: false,
            error: None,
            last_run: Some(ReplicationRun { began: minute(20), took, next: Some(minute(25)) }),
        };

        let sent = minutes("#....#....#....#....#..");
        assert_eq!(judge(&sent, None, &runs_of(&job, minute(23))), Some(Verdict::Idle));
    }
}
