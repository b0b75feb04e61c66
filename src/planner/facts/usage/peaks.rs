//! Whether the short peaks of a guest's CPU usage are part of its idle load. A cron job and a chat
//! with a language model have the same peaks. But the job is part of the guest's idle level, while
//! the chat raises its average above that level.
//!
//! The average comes from the minutes in PVE's history, because polls miss most of a short peak.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{
    Answer, CpuMinutes, HistoryStep, IdleWatch, LoadFigures, LoadRecord, LoadSample,
    MinutesReading, PeakWatch, Question,
};

use super::idle_level::WHOLE_DAY;
use super::load::{self, BURST_RETURNS_WITHIN, LONGEST_SPIKE, UseState};
use super::settings::{KnownIdleLoad, cores, quiet_for, thresholds, use_settings};
use super::thresholds::{JUST_ABOVE_IDLE, Sign};
use crate::facts::{Facts, Guest};

const AVERAGED_MINUTES: u32 = 20;
const MINUTE: Duration = Duration::from_mins(1);
/// An average that exceeds the idle level by this share of the processors shows a use.
const USE_ADDS: f64 = 0.02;
/// While a guest has peaks, its minutes are read this often.
const READ_EVERY: Duration = Duration::from_mins(10);
/// A reading counts until the next one has arrived.
const READING_COUNTS_FOR: Duration = Duration::from_mins(15);
/// No sleep relies on an older reading.
const FRESH_FOR: Duration = Duration::from_mins(2);
/// The newest minutes may still be missing in the history, so many of them.
const HISTORY_LAGS_BY_MINUTES: u32 = 2;

/// The record of a guest after a `sample` of it, in which `figures` were measured.
pub(super) fn after_sample(
    facts: &Facts<'_>,
    guest: Guest<'_>,
    watch: &mut IdleWatch,
    mut record: LoadRecord,
    (sample, figures): (LoadSample, Option<LoadFigures>),
) -> LoadRecord {
    let now = facts.now;
    let has_new_reading = add_reading(facts, guest, &mut watch.peaks);
    let is_peak = sample == LoadSample::Load
        && figures.is_some_and(|figures| is_cpu_alone(facts, guest, figures));
    let is_idle = (is_peak || has_new_reading) && are_idle(facts, guest, watch);
    let peaks = &mut watch.peaks;

    // A use may have begun since the last reading, and must not be cut between two of its bursts.
    if has_new_reading && !is_idle {
        record = load::with_peaks(record, &std::mem::take(&mut peaks.passed_over));
    }

    if is_peak && is_idle {
        record = load::after_usual_peak(record, now);
        let passed_over = load::after_sample(peaks.passed_over, LoadSample::Load, now);
        peaks.passed_over = LoadRecord { last_load: figures, ..passed_over };
    } else {
        record = load::after_sample(record, sample, now);
        peaks.passed_over = load::after_sample(peaks.passed_over, LoadSample::Quiet, now);
    }

    if is_peak {
        peaks.last = (!is_lasting(&record, now)).then_some(now);
    }
    record
}

/// Whether only the processors have load, and the guest's rule leaves their threshold to `spot`.
fn is_cpu_alone(facts: &Facts<'_>, guest: Guest<'_>, figures: LoadFigures) -> bool {
    use_settings(guest).is_some_and(|settings| !Sign::Cpu.is_set_by(settings))
        && thresholds(facts, guest).is_cpu_alone(&figures.load())
}

/// Whether the present load has lasted too long for a peak.
fn is_lasting(record: &LoadRecord, now: Timestamp) -> bool {
    record.stretch.is_some_and(|load| load.until.is_none() && now > load.since + LONGEST_SPIKE)
}

/// Whether the last load of a guest was a short peak that no longer counts.
pub(super) fn was_last_load_idle(facts: &Facts<'_>, guest: Guest<'_>, watch: &IdleWatch) -> bool {
    let last_load = facts.seen.activity.guests.get(&guest.vmid).and_then(|record| record.last_load);
    watch.peaks.last.is_some()
        && last_load.is_some_and(|figures| is_cpu_alone(facts, guest, figures))
        && are_idle(facts, guest, watch)
}

/// Whether a recent reading shows an average that is close to the idle level.
fn are_idle(facts: &Facts<'_>, guest: Guest<'_>, watch: &IdleWatch) -> bool {
    let (Some(level), Some(reading)) = (level(facts, guest, watch), watch.peaks.reading) else {
        return false;
    };
    facts.now < reading.asked + READING_COUNTS_FOR
        && reading.cpu.is_some_and(|minutes| is_close_to(level, minutes))
}

/// The minutes that are left out count as idle ones.
fn is_close_to(level: f64, minutes: CpuMinutes) -> bool {
    let excess = (minutes.sum - level * f64::from(minutes.count)) / f64::from(AVERAGED_MINUTES);
    excess < USE_ADDS.min(level * JUST_ABOVE_IDLE - level)
}

/// The unrounded share of its processors that a guest uses while it is idle. The level in its history
/// counts after a day in all, so that a guest that sleeps every night gets one too. But it must be
/// below the guest's threshold, which only a week or `spot learn` raises.
fn level(facts: &Facts<'_>, guest: Guest<'_>, watch: &IdleWatch) -> Option<f64> {
    let by_history = watch.history.filter(|history| {
        history.ran_for >= WHOLE_DAY
            && Sign::Cpu.value(&history.level) < Sign::Cpu.limit(cores(guest))
            && !thresholds(facts, guest).is_reached(Sign::Cpu, &history.level)
    });
    let confirmed = KnownIdleLoad::of(&facts.ledger.uses, guest.vmid).confirmed;

    let levels = by_history.map(|history| history.level).into_iter().chain(confirmed);
    levels.map(|level| level.cpu).reduce(f64::max)
}

/// Evaluates the minutes of a guest once, when they have arrived, and returns whether they have.
fn add_reading(facts: &Facts<'_>, guest: Guest<'_>, peaks: &mut PeakWatch) -> bool {
    let Some(read) = facts.seen.answers.get(&Question::GuestMinutes(guest.vmid)) else {
        return false;
    };
    let asked = read.asked.civil;
    if peaks.reading.is_some_and(|known| known.asked == asked) {
        return false;
    }

    let cpu = if let Ok(Answer::GuestHistory(history)) = &read.answer {
        last_minutes(&history.steps, peaks.hidden_until, asked)
    } else {
        None
    };
    peaks.reading = Some(MinutesReading { asked, cpu });
    true
}

/// The last minutes before `now`, without those in which a start or a backup has loaded the guest.
/// `None` if the history lacks most of them.
fn last_minutes(
    steps: &[HistoryStep],
    hidden_until: Option<Timestamp>,
    now: Timestamp,
) -> Option<CpuMinutes> {
    let earliest = now - MINUTE * (AVERAGED_MINUTES + HISTORY_LAGS_BY_MINUTES);
    let from = hidden_until.map_or(earliest, |until| until.clamp(earliest, now));

    let loads =
        steps.iter().rev().filter(|step| from <= step.from).filter_map(HistoryStep::average);
    let shares: Vec<f64> = loads.take(AVERAGED_MINUTES as usize).map(|load| load.cpu).collect();
    let count = shares.len() as u32;

    let is_enough = from + MINUTE * (2 * count + HISTORY_LAGS_BY_MINUTES) >= now;
    is_enough.then(|| CpuMinutes { count, sum: shares.iter().sum() })
}

fn was_read_within(facts: &Facts<'_>, peaks: &PeakWatch, time: Duration) -> bool {
    peaks.reading.is_some_and(|reading| facts.now < reading.asked + time)
}

fn has_recent_peak(facts: &Facts<'_>, peaks: &PeakWatch) -> bool {
    peaks.last.is_some_and(|at| facts.now <= at + BURST_RETURNS_WITHIN)
}

/// Whether a guest would be in use, or might be, if the peaks that were passed over counted.
fn has_passed_over(facts: &Facts<'_>, guest: Guest<'_>, peaks: &PeakWatch) -> bool {
    load::state(&peaks.passed_over, quiet_for(facts, guest), facts.now) != UseState::Unused
}

/// Whether the minutes of a guest are due: it has short peaks, and a level to compare them with.
pub(super) fn is_reading_due(facts: &Facts<'_>, guest: Guest<'_>, watch: &IdleWatch) -> bool {
    // A level that has arrived since may have raised the threshold above that load.
    let counted = facts.seen.activity.guests.get(&guest.vmid).and_then(|record| record.last_load);
    let mut last_loads = counted.into_iter().chain(watch.peaks.passed_over.last_load);

    has_recent_peak(facts, &watch.peaks)
        && !was_read_within(facts, &watch.peaks, READ_EVERY)
        && last_loads.any(|figures| is_cpu_alone(facts, guest, figures))
        && level(facts, guest, watch).is_some()
}

/// Whether a guest has peaks that the next reading may show to be a use.
pub(super) fn may_turn_out_to_be_use(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    facts.seen.activity.idle.get(&guest.vmid).is_some_and(|IdleWatch { peaks, .. }| {
        has_recent_peak(facts, peaks) || has_passed_over(facts, guest, peaks)
    })
}

/// Whether the minutes of a guest must be read again before it is interrupted, because it is idle
/// only as long as its peaks do not count.
pub(crate) fn needs_fresh_reading(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    facts.seen.activity.idle.get(&guest.vmid).is_some_and(|IdleWatch { peaks, .. }| {
        has_passed_over(facts, guest, peaks) && !was_read_within(facts, peaks, FRESH_FOR)
    })
}

#[cfg(test)]
mod tests {
    use spot_model::{GuestLoad, StepState};

    use super::*;

    fn minute(number: u32) -> Timestamp {
        Timestamp::UNIX_EPOCH + Duration::from_hours(1) + MINUTE * number
    }

    /// Whether the first hour has ended with so many minutes at each percentage of CPU, and its
    /// average is close to a level of so many percent.
    fn is_idle(level: f64, parts: &[(usize, f64)], hidden_until: Option<u32>) -> Option<bool> {
        let percents = parts.iter().flat_map(|&(count, cpu)| std::iter::repeat_n(cpu, count));
        let step = |(percent, number): (f64, u32)| {
            let average = GuestLoad { cpu: percent / 100.0, ..GuestLoad::default() };
            let state = StepState::Running { average, peak: average, memory_bytes: None };
            HistoryStep { from: minute(number), until: minute(number + 1), state }
        };
        let mut steps: Vec<_> = percents.rev().zip((0..60).rev()).map(step).collect();
        steps.reverse();

        let minutes = last_minutes(&steps, hidden_until.map(minute), minute(60))?;
        Some(is_close_to(level / 100.0, minutes))
    }

    #[test]
    fn peaks_are_idle_load_while_the_average_stays_close_to_the_level() {
        let cron = [(1, 36.0), (4, 1.0)].repeat(12);
        for (what, level, minutes, hidden_until, expected) in [
            ("a cron job", 8.0, cron.clone(), None, Some(true)),
            ("that is new", 1.0, cron.clone(), None, Some(false)),
            ("two points above a high level", 5.9, cron, None, Some(false)),
            ("half as much again as a low one", 0.4, vec![(60, 0.7)], None, Some(false)),
            ("a job that has ended", 1.0, vec![(40, 90.0), (20, 1.0)], None, Some(true)),
            ("the load of a backup", 1.0, vec![(55, 90.0), (5, 1.0)], Some(55), Some(true)),
            ("a guest that has just started", 1.0, vec![], Some(59), Some(true)),
            ("a history with gaps", 1.0, vec![(5, 1.0)], None, None),
        ] {
            assert_eq!(is_idle(level, &minutes, hidden_until), expected, "{what}");
        }
    }
}
