//! Learns the idle load of the guests on hosts that may sleep: its level from PVE's history, and its
//! peaks from the service's own polls. Both are journaled, because a guest that sleeps every night
//! would never show them again.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{Answer, HistorySummary, IdleWatch, LoadFigures, LoadSample, Question, Vmid};

use super::idle_level::{self, WHOLE_DAY};
use super::load;
use super::peaks::{self, PeakSample};
use super::settings::{plain_thresholds, quiet_for, thresholds, use_settings};
use crate::facts::{Facts, Guest};
use crate::ledger::{Entry, IdleLevel};

/// The history of a guest is read no more often than this.
const READ_EVERY: Duration = Duration::from_hours(1);
/// The history that was last read may lack this much: the time since then, and a step of PVE 8.
const HISTORY_LAGS_BY: Duration = Duration::from_hours(4);

/// Whether load with these figures is no higher than the remembered peaks of a guest.
pub(super) fn is_usual_peak(facts: &Facts<'_>, guest: Guest<'_>, figures: LoadFigures) -> bool {
    let load = figures.load();
    let height = facts.ledger.uses.idle_peaks.get(&guest.vmid);
    height.is_some_and(|percent| peaks::whole_percent(load.cpu * 100.0) <= *percent)
        && has_default_for_cpu(guest)
        && thresholds(facts, guest).is_cpu_alone(&load)
}

fn has_default_for_cpu(guest: Guest<'_>) -> bool {
    use_settings(guest).is_some_and(|settings| settings.cpu_percent.is_none())
}

/// The watch of a guest after an observation that has measured `figures`; `None` as long as it needs
/// none. A guest that `is_resting` is off or shutting down.
pub(super) fn observe(
    facts: &Facts<'_>,
    guest: Guest<'_>,
    before: Option<IdleWatch>,
    figures: Option<LoadFigures>,
    is_resting: bool,
) -> Option<IdleWatch> {
    if facts.is_always_on(&guest.host) {
        return None;
    }

    let load = figures.map(LoadFigures::load);
    let plain = match load {
        Some(load) if plain_thresholds(facts, guest).is_load(&load) => LoadSample::Load,
        None if !is_resting => LoadSample::Unmeasured,
        Some(_) | None => LoadSample::Quiet,
    };
    let is_needed =
        plain == LoadSample::Load || facts.ledger.uses.idle_peaks.contains_key(&guest.vmid);
    let mut watch = before.or_else(|| is_needed.then(IdleWatch::default))?;

    watch.plain = load::after_sample(watch.plain, plain, facts.now);
    add_history(facts, guest.vmid, &mut watch);

    let thresholds = thresholds(facts, guest);
    let sample = match load {
        Some(load) if thresholds.is_cpu_alone(&load) => PeakSample::Cpu(load.cpu * 100.0),
        Some(load) if !thresholds.is_load(&load) => PeakSample::Quiet,
        None if is_resting => PeakSample::Stopped,
        Some(_) | None => PeakSample::Other,
    };
    peaks::note(&mut watch.peaks, sample, facts.now);
    Some(watch)
}

/// Evaluates a history once, when it has arrived.
fn add_history(facts: &Facts<'_>, guest: Vmid, watch: &mut IdleWatch) {
    let Some(read) = facts.seen.answers.get(&Question::GuestHistory(guest)) else { return };
    if watch.asked.replace(read.asked.civil) != Some(read.asked.civil)
        && let Ok(Answer::GuestHistory(history)) = &read.answer
    {
        watch.history = idle_level::summary(&history.steps);
    }
}

/// The guests whose history is due: their load would be use without an idle level. The first reading
/// does not wait for that, because a level that came later would leave a use behind.
pub(crate) fn unread<'a>(facts: &'a Facts<'_>) -> impl Iterator<Item = Vmid> + 'a {
    facts.seen.activity.idle.iter().filter_map(|(vmid, watch)| {
        let guest = facts.guest(*vmid)?;
        let is_use = || load::state(&watch.plain, quiet_for(facts, guest), facts.now).is_in_use();
        let is_due = watch.plain.sample == LoadSample::Load
            && watch.asked.is_none_or(|asked| asked + READ_EVERY <= facts.now && is_use());
        is_due.then_some(*vmid)
    })
}

/// The levels and peaks that differ from those in the journal.
pub(crate) fn learned(facts: &Facts<'_>) -> Vec<Entry> {
    let journaled = &facts.ledger.uses;
    let mut entries = Vec::new();
    for (vmid, watch) in &facts.seen.activity.idle {
        let Some(guest) = facts.guest(*vmid) else { continue };

        let known = journaled.idle_levels.get(vmid).copied();
        let uptime = guest.uptime_seconds.map(Duration::from_secs);
        let level = watch.history.and_then(|history| next_level(known, history, uptime, facts.now));
        if let Some(level) = level.filter(|level| Some(*level) != known) {
            entries.push(Entry::IdleLevelLearned { guest: *vmid, level });
        }

        let known = journaled.idle_peaks.get(vmid).copied();
        let cpu_percent = peaks::to_remember(&watch.peaks, known);
        if cpu_percent != known && has_default_for_cpu(guest) {
            entries.push(Entry::IdlePeaksLearned { guest: *vmid, cpu_percent });
        }
    }
    entries
}

/// The level to remember. Until the guest has run for another whole day, a `known` one can only
/// fall. Its `uptime` shows such a day some hours before its history does.
fn next_level(
    known: Option<IdleLevel>,
    history: HistorySummary,
    uptime: Option<Duration>,
    now: Timestamp,
) -> Option<IdleLevel> {
    let has_run_a_day = uptime >= Some(WHOLE_DAY) && history.ran_for + HISTORY_LAGS_BY >= WHOLE_DAY;
    let day_ended = if has_run_a_day { Some(now) } else { history.day_ended };

    match day_ended.filter(|ended| known.is_none_or(|known| known.day_ended + WHOLE_DAY <= *ended))
    {
        Some(ended) => Some(IdleLevel::new(history.level, ended)),
        None => known.map(|known| known.at_most(history.level)),
    }
}

#[cfg(test)]
mod tests {
    use spot_model::GuestLoad;

    use super::*;

    #[test]
    fn a_level_rises_only_with_another_whole_day() {
        let hour = |number: u64| Timestamp::UNIX_EPOCH + Duration::from_hours(number);
        let load =
            |percent: u32| GuestLoad { cpu: f64::from(percent) / 100.0, ..GuestLoad::default() };
        let known = Some(IdleLevel::new(load(12), hour(100)));

        for (what, known, percent, ran_for, day_ended, uptime, expected) in [
            ("a desktop", None, 14, 90, None, 7, None),
            ("a server", None, 14, 90, Some(100), 1, Some(14)),
            ("a new guest", None, 14, 23, None, 24, Some(14)),
            ("a history that was just begun", None, 14, 2, None, 24, None),
            ("evenings of use", known, 16, 90, Some(100), 6, Some(12)),
            ("the same day is no longer in the history", known, 16, 90, None, 6, Some(12)),
            ("quieter evenings", known, 3, 90, None, 6, Some(3)),
            ("another day", known, 16, 90, Some(124), 6, Some(16)),
        ] {
            let history = HistorySummary {
                level: load(percent),
                ran_for: Duration::from_hours(ran_for),
                day_ended: day_ended.map(hour),
            };
            let level = next_level(known, history, Some(Duration::from_hours(uptime)), hour(200));
            assert_eq!(level.map(|level| level.cpu_percent), expected, "{what}");
        }
    }
}
