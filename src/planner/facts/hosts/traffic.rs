//! Whether a host sends data of its own, as when somebody watches a film from a share that runs on
//! the host and not in a guest.
//!
//! PVE's history shows what has left the host. What its guests have sent is subtracted when that is
//! read, and the minutes in which PVE itself has copied data are left out here.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::history::HOST_SENT_BYTES_PER_SECOND;
use spot_model::{
    Answer, HostName, ObservedReplication, Question, SentMinute, StampedAnswer, TaskKind,
};
use spot_policy::Inhibitor;

use crate::facts::Facts;
use crate::ledger::Entry;

/// The history of a host is read again after this time, just before its last reading expires.
const READ_EVERY: Duration = Duration::from_secs(570);
/// The traffic is averaged over so many minutes.
const AVERAGED_MINUTES: usize = 10;
const MINUTE: Duration = Duration::from_mins(1);
/// PVE measures every ten seconds, so the traffic of a task can show this long before and after it.
const COPY_MARGIN: Duration = Duration::from_secs(30);
/// The history of a host covers this time.
const HISTORY: Duration = Duration::from_hours(1);

/// Since when `host` has been sending data of its own, if that matters for its sleep.
pub fn since(facts: &Facts<'_>, host: &HostName) -> Option<Timestamp> {
    facts.ledger.host(host).sends_since.filter(|_| matters(facts, host))
}

/// What must be read to judge the traffic of `host`; nothing while the last reading is recent.
pub fn due_questions(facts: &Facts<'_>, host: &HostName) -> Vec<Question> {
    if age_of_reading(facts, host).is_some_and(|age| age < READ_EVERY) {
        return Vec::new();
    }
    vec![Question::HostTraffic(host.clone()), Question::Replications]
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

/// Whether the guests of `host` are leaving it, or have just left. Its history then still shows their
/// traffic, which can no longer be told from its own.
pub fn is_after_drain(facts: &Facts<'_>, host: &HostName) -> bool {
    let since = facts.now - MINUTE * AVERAGED_MINUTES as u32;
    let has_moved_a_guest = facts.seen.tasks.iter().any(|task| {
        task.moves() && task.host == *host && task.ended_at.is_none_or(|ended| since < ended)
    });
    facts.ledger.has_begun_power_off(host) || (has_moved_a_guest && facts.runs_no_guest(host))
}

/// Whether the traffic of `host` can show a use. It cannot if the host also sends the data of disks.
pub fn matters(facts: &Facts<'_>, host: &HostName) -> bool {
    let settings = facts.policy.host(host);
    !facts.is_always_on(host)
        && settings.is_some_and(|settings| !settings.uninhibited.contains(&Inhibitor::Traffic))
        && !replicates_disks(facts, host)
        && !has_guest_on_network_storage(facts, host)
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

/// The hosts whose newest history says something else than the journal. A host keeps its verdict
/// while it is being drained, and while its history cannot be read or says nothing.
pub(crate) fn changed(facts: &Facts<'_>) -> Vec<Entry> {
    let mut entries = Vec::new();
    for host in facts.policy.hosts().keys().filter(|host| !facts.is_leaving(host)) {
        let record = facts.ledger.host(host);
        let (true, Some(read)) = (record.member, reading_of_this_boot(facts, host)) else {
            continue;
        };

        let Ok(Answer::HostTraffic(minutes)) = &read.answer else { continue };
        let Some(sends) = is_use(minutes, record.booted, &copies(facts, host)) else { continue };
        if sends != record.sends_since.is_some() {
            entries.push(Entry::TrafficChanged { host: host.clone(), sends });
        }
    }
    entries
}

/// Whether a host has sent enough in the last ten of its minutes since it `booted` that are free of
/// `copies`. So a film that goes on during a backup is still seen when that backup ends. `None` if
/// too few minutes are left to tell.
fn is_use(
    minutes: &[SentMinute],
    booted: Option<Timestamp>,
    copies: &[Range<Timestamp>],
) -> Option<bool> {
    let is_free = |minute: &&SentMinute| {
        let (from, until) = (minute.until - MINUTE - COPY_MARGIN, minute.until + COPY_MARGIN);
        booted <= Some(minute.until)
            && copies.iter().all(|copy| copy.end < from || until < copy.start)
    };

    let last: Vec<_> = minutes.iter().rev().filter(is_free).take(AVERAGED_MINUTES).collect();
    let sum = last.iter().fold(0, |sum: u64, minute| sum.saturating_add(minute.bytes_per_second));
    let is_enough = sum / AVERAGED_MINUTES as u64 >= HOST_SENT_BYTES_PER_SECOND;
    (is_enough || last.len() == AVERAGED_MINUTES).then_some(is_enough)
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
    fn minutes(text: &str) -> Vec<SentMinute> {
        let sent = |(sign, number)| {
            let bytes_per_second = match sign {
                '.' => 20_000,
                'f' => 500_000,
                _ => 100_000_000,
            };
            SentMinute { until: minute(number), bytes_per_second }
        };
        text.chars().zip(1..).map(sent).collect()
    }

    #[test]
    fn the_last_ten_minutes_without_a_copy_count() {
        for (what, text, copy, expected) in [
            ("a film", "......ffffff", None, Some(true)),
            ("its last minutes", "ffffff.......", None, Some(false)),
            ("a backup", "............#####..", Some(12..17), Some(false)),
            ("a film during a backup", "ffffff############", Some(6..18), Some(true)),
            ("nothing but a backup", "############", Some(0..12), None),
        ] {
            let copy = copy.map(|copy: Range<u64>| minute(copy.start)..minute(copy.end));
            assert_eq!(is_use(&minutes(text), None, copy.as_slice()), expected, "{what}");
        }
        assert_eq!(is_use(&minutes("ffffffff.."), Some(minute(9)), &[]), None, "before the boot");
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
        assert_eq!(is_use(&sent, None, &runs_of(&job, minute(23))), Some(false));
    }
}
