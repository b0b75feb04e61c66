//! The wakes for backups as screens list them, each as one row.

use std::collections::BTreeMap;
use std::ops::Range;

use jiff::Timestamp;

use super::{Timeline, WeekPeriod};
use crate::plan::timeline::{BackupWake, KEPT_BY_MIN_ON};
use crate::status::{Published, WindowView};

/// The wakes of a `timeline`, and those that a pause skips. A backup stays due throughout a pause,
/// but only the wakes that would have happened without that pause count as skipped.
pub(in crate::status) fn wakes(published: &Published, timeline: &Timeline) -> Vec<WindowView> {
    let mut usual_by_pause = BTreeMap::new();
    let mut listed = Vec::new();

    for wake in timeline.backup_wakes() {
        let pause = timeline.pauses(&wake.host).into_iter().find(|pause| pause.contains(&wake.at));
        if let Some(Range { start, end }) = pause {
            let usual = usual_by_pause
                .entry((start, end))
                .or_insert_with(|| wakes_without_pauses_at(published, wake.at, timeline.end()));
            if !usual.iter().any(|usual| (usual.at, &usual.host) == (wake.at, &wake.host)) {
                continue;
            }
        }
        listed.push(WindowView::backup_wake(wake, pause.is_some()));
    }
    listed
}

/// The wakes up to `end` if no host were kept off `at` that time.
fn wakes_without_pauses_at(
    published: &Published,
    at: Timestamp,
    end: Timestamp,
) -> Vec<BackupWake> {
    let Published { status, policy: Some(policy), backups, outlook, .. } = published else {
        return Vec::new();
    };

    let mut unpaused = outlook.clone();
    for host in outlook.hosts.keys() {
        unpaused.remove_pauses(host, |pause| pause.contains(&at));
    }
    Timeline::as_planned(policy, backups, &unpaused, status.at..end).backup_wakes().to_vec()
}

/// The `periods` of a host with one for each backup. The forecast has several, because it does not
/// know when the backup ends. In the result, only such a period has `ends_with_backup`.
pub fn with_whole_backups(periods: &[WeekPeriod], now: Timestamp) -> Vec<WeekPeriod> {
    let mut joined = Vec::new();
    let mut rest = periods;
    while let Some(first) = rest.first() {
        let parts = &rest[..parts_of_backup(rest)];
        let backup = parts.iter().find(|part| part.ends_with_backup && part.open);

        if let Some((backup, last)) = backup.zip(parts.last()) {
            // A backup that is in progress may end at any moment, but the host is on.
            let open = first.open && now < first.from;
            joined.push(WeekPeriod { from: first.from, until: last.until, open, ..backup.clone() });
            rest = &rest[parts.len()..];
        } else {
            joined.push(WeekPeriod { ends_with_backup: false, ..first.clone() });
            rest = &rest[1..];
        }
    }
    joined
}

/// How many of the first `periods` belong to one backup, or to the `min_on` after its wake.
fn parts_of_backup(periods: &[WeekPeriod]) -> usize {
    let Some(first) = periods.first() else { return 0 };
    let mut job = None;
    let mut end = first.from;

    let belongs = |period: &&WeekPeriod| {
        let is_adjacent = std::mem::replace(&mut end, period.until) == period.from;
        let is_of_job = period.ends_with_backup
            && *job.get_or_insert_with(|| period.sentence.clone()) == period.sentence;
        is_adjacent && (is_of_job || period.sentence == KEPT_BY_MIN_ON)
    };
    periods.iter().take_while(belongs).count()
}
