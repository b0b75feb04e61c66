//! The height of the short peaks of CPU usage that count as use in every hour, like those of a cron
//! job. PVE's history averages them away, so they are taken from the service's own polls.
//!
//! **Does not know:** whose load it is, or what follows from its peaks.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{CpuLoad, PeakHour, PeakWatch};

use super::load::{BURST_RETURNS_WITHIN, LONGEST_SPIKE};

const HOUR: Duration = Duration::from_hours(1);
const HOURS_OF_A_DAY: usize = 24;
/// Peaks still recur hourly if they are missing in one of this many hours, because a poll can miss
/// them.
pub const MISSING_ONE_IN: usize = 10;

/// What one observation shows of a guest.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum PeakSample {
    Stopped,
    Quiet,
    /// It has load by this percentage of its processors, and by nothing else.
    Cpu(f64),
    /// It has other load, or its load is unknown.
    Other,
}

/// Adds one observation.
pub fn note(watch: &mut PeakWatch, sample: PeakSample, now: Timestamp) {
    let shown = match sample {
        PeakSample::Stopped => {
            *watch = PeakWatch { hours: std::mem::take(&mut watch.hours), ..PeakWatch::default() };
            return;
        }
        PeakSample::Quiet => end_load(watch, now),
        PeakSample::Cpu(percent) => add_load(watch, PeakHour::Peaks(whole_percent(percent)), now),
        PeakSample::Other => add_load(watch, PeakHour::Hidden, now),
    };

    let (began, hour) = watch.hour.get_or_insert((now, PeakHour::Quiet));
    *hour = shown.max(*hour);
    if now < *began + HOUR {
        return;
    }

    watch.hours.push_back(*hour);
    watch.hour = Some((now, PeakHour::Quiet));
    watch.unbroken_hours += 1;
    if watch.hours.len() > HOURS_OF_A_DAY {
        watch.hours.pop_front();
    }
}

/// A peak as its height is remembered and compared.
pub fn whole_percent(percent: f64) -> u32 {
    percent.round() as u32
}

/// Notes load of this `kind`. What it is shows only at its end, unless it is no peak any more.
fn add_load(watch: &mut PeakWatch, kind: PeakHour, now: Timestamp) -> PeakHour {
    let load = watch.load.get_or_insert(CpuLoad { since: now, counts_as: kind });
    let is_peak = kind != PeakHour::Hidden
        && load.counts_as != PeakHour::Hidden
        && now <= load.since + LONGEST_SPIKE;

    load.counts_as = if is_peak { kind.max(load.counts_as) } else { PeakHour::Hidden };
    if is_peak { PeakHour::Quiet } else { PeakHour::Hidden }
}

/// A peak counts only if it follows other load closely, because one alone is no use.
fn end_load(watch: &mut PeakWatch, now: Timestamp) -> PeakHour {
    let Some(load) = watch.load.take() else { return PeakHour::Quiet };

    let earlier = watch.load_ended.replace(now);
    let is_use = earlier.is_some_and(|ended| load.since <= ended + BURST_RETURNS_WITHIN);
    if is_use { load.counts_as } else { PeakHour::Quiet }
}

/// The percentage that peaks have reached in every hour so far, if they have. It is that of the
/// quieter hours, because the higher peaks of the others may be a use.
pub fn hourly_height(watch: &PeakWatch) -> Option<u32> {
    let mut heights = Vec::new();
    let mut quiet = 0;
    for hour in &watch.hours {
        match hour {
            PeakHour::Peaks(percent) => heights.push(*percent),
            PeakHour::Quiet => quiet += 1,
            PeakHour::Hidden => {}
        }
    }

    let hours = watch.hours.len();
    let recur = quiet <= hours / MISSING_ONE_IN && 2 * heights.len() >= hours;
    heights.sort_unstable();
    heights.get(heights.len() / 4).copied().filter(|_| recur)
}

/// The height to remember from now on, if it was `known` so far. It rises only after a whole day
/// without a break, and is forgotten when the guest has run for 24 hours in all without a peak.
pub fn to_remember(watch: &PeakWatch, known: Option<u32>) -> Option<u32> {
    if watch.hours.len() < HOURS_OF_A_DAY {
        return known;
    }

    if watch.hours.iter().all(|hour| *hour == PeakHour::Quiet) {
        return None;
    }
    let after_whole_day = hourly_height(watch).filter(|_| watch.unbroken_hours >= HOURS_OF_A_DAY);
    after_whole_day.max(known)
}

#[cfg(test)]
mod tests {
    use super::*;

    type Minutes = fn(u64) -> PeakSample;

    fn remembered(hours: u64, known: Option<u32>, sample_at: Minutes) -> Option<u32> {
        let mut watch = PeakWatch::default();
        for minute in 0..=hours * 60 {
            note(
                &mut watch,
                sample_at(minute),
                Timestamp::UNIX_EPOCH + Duration::from_mins(minute),
            );
        }
        to_remember(&watch, known)
    }

    /// `load` for the first `lasts` of `every` minutes.
    fn job(minute: u64, (lasts, every): (u64, u64), load: PeakSample) -> PeakSample {
        if minute % every < lasts { load } else { PeakSample::Quiet }
    }

    fn cron(minute: u64) -> PeakSample {
        job(minute, (1, 5), PeakSample::Cpu(35.0))
    }

    #[test]
    fn only_short_peaks_of_cpu_in_every_hour_of_a_day_are_remembered() {
        use PeakSample::{Cpu, Other, Quiet, Stopped};
        let cases: [(&str, Minutes, _); 8] = [
            ("a cron job", cron, Some(35)),
            ("beside a film", |at| if at < 180 { Other } else { cron(at) }, Some(35)),
            (
                "beside a chat",
                |at| if at < 240 { job(at, (1, 3), Cpu(80.0)) } else { cron(at) },
                Some(35),
            ),
            ("with a break", |at| if at == 600 { Stopped } else { cron(at) }, None),
            ("not at night", |at| if at < 360 { Quiet } else { cron(at) }, None),
            ("too rare to be use", |at| job(at, (1, 15), Cpu(35.0)), None),
            ("too long", |at| job(at, (4, 6), Cpu(35.0)), None),
            ("a player", |at| job(at, (1, 4), Other), None),
        ];

        for (what, sample_at, expected) in cases {
            assert_eq!(remembered(24, None, sample_at), expected, "{what}");
        }
        assert_eq!(remembered(23, None, cron), None);
    }

    #[test]
    fn peaks_are_forgotten_when_they_stay_away() {
        let evenings =
            |minute| if minute % 1440 <= 360 { PeakSample::Quiet } else { PeakSample::Stopped };
        assert_eq!(remembered(3 * 24, Some(35), evenings), Some(35));
        assert_eq!(remembered(4 * 24, Some(35), evenings), None);
    }
}
