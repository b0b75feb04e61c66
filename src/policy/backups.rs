//! Calculates when PVE's backup jobs need a host: the windows of `for_backups`.
//!
//! PVE decides when its jobs run and when they end, so neither a cron expression nor a duration can
//! describe these windows; the runs are passed in as data. A window opens `before` ahead of the due
//! time and closes when the run has ended, however long it takes. If a run does not start when due,
//! the window stays open for a while and then closes.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{BackupRun, BackupStage, HostName};

use super::ForBackups;
use super::calendar::Opening;

/// PVE's scheduler runs once a minute and staggers jobs that are due at the same time.
const LATE_AT_MOST: Duration = Duration::from_secs(10 * 60);

impl ForBackups {
    /// The window open at `now`, with overlapping runs combined.
    pub fn open_at(&self, runs: &[BackupRun], now: Timestamp) -> Option<Opening> {
        let open = self.periods(runs, now).into_iter().find(|period| period.contains(now))?;
        Some(Opening { opens: open.opens, closes: open.closes })
    }

    /// The first window that opens after `now`, as far as the runs are known. A run that is due
    /// during an open window extends it and does not count as the next one.
    pub fn next_after(&self, runs: &[BackupRun], now: Timestamp) -> Option<Opening> {
        let next = self.periods(runs, now).into_iter().find(|period| period.opens > now)?;
        Some(Opening { opens: next.opens, closes: next.closes })
    }

    /// The windows from `from` to `end`, the one that is open at first included.
    pub fn windows(&self, runs: &[BackupRun], from: Timestamp, end: Timestamp) -> Vec<Opening> {
        let periods = self.periods(runs, from).into_iter();
        periods
            .filter(|period| period.contains(from) || (from < period.opens && period.opens < end))
            .map(|period| Opening { opens: period.opens, closes: period.closes })
            .collect()
    }

    /// The job for which the window of `host` `opens` at that time, if it is known.
    pub fn job_at<'r>(
        &self,
        runs: &'r [BackupRun],
        host: &HostName,
        opens: Timestamp,
    ) -> Option<&'r str> {
        let run = runs.iter().find(|run| {
            run.storage == self.storage
                && !run.spares.contains(host)
                && self.period_of(run, opens).is_some_and(|period| period.opens == opens)
        })?;
        Some(run.job.as_str()).filter(|job| !job.is_empty())
    }

    /// The periods in which runs need the host, in order, as known at `now`; overlapping or
    /// adjacent ones are combined.
    fn periods(&self, runs: &[BackupRun], now: Timestamp) -> Vec<BackupPeriod> {
        let mut all: Vec<BackupPeriod> = runs
            .iter()
            .filter(|run| run.storage == self.storage)
            .filter_map(|run| self.period_of(run, now))
            .collect();
        all.sort_by_key(|period| period.opens);

        let mut joined: Vec<BackupPeriod> = Vec::new();
        for period in all {
            match joined.last_mut().filter(|last| period.opens <= last.until) {
                Some(last) => {
                    last.until = last.until.max(period.until);
                    last.closes =
                        last.closes.zip(period.closes).map(|(first, second)| first.max(second));
                }
                None => joined.push(period),
            }
        }

        joined
    }

    fn period_of(&self, run: &BackupRun, now: Timestamp) -> Option<BackupPeriod> {
        let (begins, until, closes) = match run.stage {
            BackupStage::Due(at) => (at, at.checked_add(LATE_AT_MOST).ok()?, None),
            // The run may end at any moment, so a later one has a window of its own.
            BackupStage::Running { since } => {
                (since, now.max(since).checked_add(MOMENT).ok()?, None)
            }
            BackupStage::Ended { since, at } => (since, at, Some(at)),
        };

        let opens = begins.checked_sub(self.before).ok()?;
        // A job that ended immediately needs no window.
        (opens < until).then_some(BackupPeriod { opens, until, closes })
    }
}

/// The shortest duration that can be represented.
const MOMENT: Duration = Duration::from_nanos(1);

/// A period in which one or more runs need the host.
struct BackupPeriod {
    opens: Timestamp,
    /// The host is needed at least until this time.
    until: Timestamp,
    /// When it closes, if that is known.
    closes: Option<Timestamp>,
}

impl BackupPeriod {
    fn contains(&self, now: Timestamp) -> bool {
        self.opens <= now && now < self.until
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn at(time: &str) -> Timestamp {
        format!("2026-11-24T{time}:00Z").parse().unwrap()
    }

    fn due(time: &str) -> BackupRun {
        BackupRun::new("pbs", BackupStage::Due(at(time)))
    }

    fn running(since: &str) -> BackupRun {
        let stage = BackupStage::Running { since: at(since) };
        BackupRun::new("pbs", stage)
    }

    fn ended(since: &str, until: &str) -> BackupRun {
        let stage = BackupStage::Ended { since: at(since), at: at(until) };
        BackupRun::new("pbs", stage)
    }

    /// The current window as `02:20-?`, and the next one.
    fn describe(runs: &[BackupRun], now: &str) -> String {
        let nightly = ForBackups { storage: "pbs".into(), before: Duration::from_secs(10 * 60) };
        let time = |at: Timestamp| at.strftime("%H:%M").to_string();
        let open = nightly.open_at(runs, at(now)).map_or("shut".into(), |open| {
            format!("{}-{}", time(open.opens), open.closes.map_or("?".into(), time))
        });
        match nightly.next_after(runs, at(now)) {
            Some(next) => format!("{open}, next {}", time(next.opens)),
            None => open,
        }
    }

    #[test]
    fn a_backup_window_opens_before_its_job_and_closes_after_it() {
        assert_eq!(describe(&[due("02:30")], "02:00"), "shut, next 02:20");
        assert_eq!(describe(&[due("02:30")], "02:20"), "02:20-?");
        assert_eq!(describe(&[running("02:31")], "05:00"), "02:21-?");
        assert_eq!(describe(&[ended("02:31", "05:12")], "05:11"), "02:21-05:12");
        assert_eq!(describe(&[ended("02:31", "05:12")], "05:12"), "shut");
    }

    #[test]
    fn a_job_that_does_not_begin_stops_keeping_hosts_on() {
        assert_eq!(describe(&[due("02:30")], "02:39"), "02:20-?");
        assert_eq!(describe(&[due("02:30")], "02:40"), "shut");
    }

    #[test]
    fn consecutive_jobs_form_one_window() {
        let night = [ended("02:00", "02:50"), running("02:45"), due("04:00")];
        assert_eq!(describe(&night, "03:00"), "01:50-?, next 03:50");
        let over = [ended("02:00", "02:50"), ended("03:00", "03:30")];
        assert_eq!(describe(&over, "03:10"), "01:50-03:30");
        let apart = [ended("02:00", "02:50"), ended("03:30", "04:00")];
        assert_eq!(describe(&apart, "03:40"), "03:20-04:00");
    }

    #[test]
    fn jobs_of_other_storages_open_no_window() {
        let other = BackupRun { storage: "nas".into(), ..running("02:00") };
        assert_eq!(describe(&[other], "02:30"), "shut");
        assert_eq!(describe(&[], "02:30"), "shut");
    }

    /// A run whose times are even minutes after midnight, so that nothing starts or ends at odd
    /// ones.
    fn drawn_run() -> impl Strategy<Value = BackupRun> {
        let times = (0i64..200, 0i64..60, 0u8..6, prop::bool::weighted(0.9));
        times.prop_map(|(since, length, stage, ours)| {
            let since_at = minute(since * 2);
            let stage = match stage {
                0 => BackupStage::Running { since: since_at },
                1 | 2 => BackupStage::Ended { since: since_at, at: minute((since + length) * 2) },
                _ => BackupStage::Due(since_at),
            };
            BackupRun::new(if ours { "pbs" } else { "nas" }, stage)
        })
    }

    fn minute(after_midnight: i64) -> Timestamp {
        at("00:00") + jiff::SignedDuration::from_mins(after_midnight)
    }

    /// The same rule evaluated for a single minute: whether a run needs the host at `at`, as known
    /// at `now`, and whether its end is known.
    fn wanted(run: &BackupRun, before: i64, now: i64, at: i64) -> Option<bool> {
        let minutes = |at: Timestamp| at.duration_since(minute(0)).as_mins();
        let (from, until, known) = match run.stage {
            BackupStage::Due(at) => (minutes(at), minutes(at) + 10, false),
            BackupStage::Running { since } => (minutes(since), now.max(minutes(since)) + 1, false),
            BackupStage::Ended { since, at } => (minutes(since), minutes(at), true),
        };
        (run.storage == "pbs" && (from - before..until).contains(&at)).then_some(known)
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(500))]
        #[test]
        fn the_result_equals_a_search_minute_by_minute(
            runs in prop::collection::vec(drawn_run(), 0..6), before in 0i64..20, now in 0i64..250,
        ) {
            let before = before * 2;
            let now = now * 2;
            let nightly = ForBackups {
                storage: "pbs".into(),
                before: Duration::from_secs(before.unsigned_abs() * 60),
            };

            let open = |at: i64| runs.iter().any(|run| wanted(run, before, now, at).is_some());
            let first = (-100..=now).rev().take_while(|at| open(*at)).last();
            let last = (now..1_000).take_while(|at| open(*at)).last();
            let expected = first.zip(last).map(|(first, last)| {
                let ends = |at| runs.iter().filter_map(move |run| wanted(run, before, now, at));
                let known = (first..=last).flat_map(ends).all(|known| known);
                Opening { opens: minute(first), closes: known.then(|| minute(last + 1)) }
            });
            prop_assert_eq!(nightly.open_at(&runs, minute(now)), expected);

            let rise = (now + 1..1_000).find(|at| open(*at) && !open(at - 1));
            let next = nightly.next_after(&runs, minute(now)).map(|next| next.opens);
            prop_assert_eq!(next, rise.map(minute));
        }
    }
}
