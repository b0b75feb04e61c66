//! Learns the idle level of the guests on hosts that may sleep, from PVE's history. It is journaled,
//! because a guest that sleeps every night would never show it again.

use std::time::Duration;

use spot_model::{
    Answer, HistorySummary, IdleWatch, LoadFigures, LoadSample, Observation, Question, Vmid,
};

use super::idle_level::{self, WHOLE_DAY};
use super::settings::{
    KnownIdleLoad, cores, plain_thresholds, quiet_for, thresholds, thresholds_at,
};
use super::{load, peaks};
use crate::facts::{Facts, Guest};
use crate::ledger::{Entry, IdleLevel, LastUse};

/// The history of a guest is read no more often than this.
const READ_EVERY: Duration = Duration::from_hours(1);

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

    let plain = match figures.map(LoadFigures::load) {
        Some(load) if plain_thresholds(facts, guest).is_load(&load) => LoadSample::Load,
        None if !is_resting => LoadSample::Unmeasured,
        Some(_) | None => LoadSample::Quiet,
    };
    let mut watch = before.or_else(|| (plain == LoadSample::Load).then(IdleWatch::default))?;

    watch.plain = load::after_sample(watch.plain, plain, facts.now);
    add_history(facts, guest.vmid, &mut watch);
    Some(watch)
}

/// Evaluates a history once, when it has arrived.
fn add_history(facts: &Facts<'_>, guest: Vmid, watch: &mut IdleWatch) {
    let Some(read) = facts.seen.answers.get(&Question::GuestHistory(guest)) else { return };
    if watch.asked.replace(read.asked.civil) == Some(read.asked.civil) {
        return;
    }

    watch.unreadable = read.answer.as_ref().err().map(|gap| gap.why.clone());
    if let Ok(Answer::GuestHistory(history)) = &read.answer {
        watch.history = idle_level::summary(&history.steps);
    }
}

/// What must be read of the past load of guests.
pub(crate) fn due_questions<'a>(facts: &'a Facts<'_>) -> impl Iterator<Item = Question> + 'a {
    facts.seen.activity.idle.iter().filter_map(|(vmid, watch)| {
        let guest = facts.guest(*vmid)?;
        if is_history_due(facts, guest, watch) {
            Some(Question::GuestHistory(*vmid))
        } else {
            peaks::is_reading_due(facts, guest, watch).then_some(Question::GuestMinutes(*vmid))
        }
    })
}

/// A history is due while the load of its guest would be use without an idle level. The first reading
/// does not wait for that, because a level that came later would leave a use behind.
fn is_history_due(facts: &Facts<'_>, guest: Guest<'_>, watch: &IdleWatch) -> bool {
    let is_use = || load::state(&watch.plain, quiet_for(facts, guest), facts.now).is_in_use();
    watch.plain.sample == LoadSample::Load
        && watch.asked.is_none_or(|asked| asked + READ_EVERY <= facts.now && is_use())
}

/// Why the history of a guest could not be read, the last time that it was needed.
pub fn why_unreadable(seen: &Observation, guest: Vmid) -> Option<&str> {
    let gap = |question| seen.gap(&question).map(|gap| gap.why.as_str());
    let with_its_host = || {
        let question = Question::HostTraffic(seen.guests.get(&guest)?.host.clone());
        let Answer::HostTraffic(traffic) = seen.last_answer(&question)? else { return None };
        traffic.unreadable_guests.get(&guest).map(String::as_str)
    };

    let remembered = seen.activity.idle.get(&guest).and_then(|watch| watch.unreadable.as_deref());
    remembered
        .or_else(|| gap(Question::GuestHistory(guest)))
        .or_else(|| gap(Question::GuestMinutes(guest)))
        .or_else(with_its_host)
}

/// The levels that differ from those in the journal.
pub(crate) fn learned(facts: &Facts<'_>) -> Vec<Entry> {
    let changed = |(vmid, watch): (&Vmid, &IdleWatch)| {
        let known = facts.ledger.uses.idle_levels.get(vmid).copied();
        let level = next_level(known, watch.history?).filter(|level| Some(*level) != known)?;

        let ends_use = ends_long_use(facts, facts.guest(*vmid)?, watch, level);
        Some(Entry::IdleLevelLearned { guest: *vmid, level, ends_use })
    };
    facts.seen.activity.idle.iter().filter_map(changed).collect()
}

/// The level to remember. While that of the `history` does not count, a `known` one can only fall.
pub(crate) fn next_level(known: Option<IdleLevel>, history: HistorySummary) -> Option<IdleLevel> {
    if idle_level::counts(&history) {
        Some(IdleLevel::new(history.level))
    } else {
        known.map(|known| known.at_most(history.level))
    }
}

/// Whether a guest has been in use for a day or more, by a load that no longer counts at this `level`.
fn ends_long_use(facts: &Facts<'_>, guest: Guest<'_>, watch: &IdleWatch, level: IdleLevel) -> bool {
    let uses = &facts.ledger.uses;
    let began = uses.began(guest.vmid, facts.now);
    let record = facts.seen.activity.guests.get(&guest.vmid);
    let Some(load) = record.and_then(|record| record.last_load).map(LoadFigures::load) else {
        return false;
    };
    // A journal of schema 13 does not say when a use began.
    let goes_on = uses.guests.get(&guest.vmid) == Some(&LastUse::Ongoing);
    if !began.map_or(goes_on, |began| began + WHOLE_DAY <= facts.now) {
        return false;
    }

    let known = KnownIdleLoad::of(uses, guest.vmid);
    let risen = KnownIdleLoad { level: level.load(), ..known };
    let is_below_thresholds = thresholds(facts, guest).is_load(&load)
        && !thresholds_at(facts, guest, cores(guest), risen).is_load(&load);
    let has_cpu_risen =
        uses.idle_levels.get(&guest.vmid).is_some_and(|old| old.cpu_percent < level.cpu_percent);

    is_below_thresholds || (has_cpu_risen && peaks::was_last_load_idle(facts, guest, watch))
}

#[cfg(test)]
mod tests {
    use spot_model::GuestLoad;

    use super::*;

    #[test]
    fn a_level_rises_only_with_a_week_that_has_a_whole_day() {
        let load =
            |percent: u32| GuestLoad { cpu: f64::from(percent) / 100.0, ..GuestLoad::default() };
        let known = Some(IdleLevel::new(load(12)));

        for (what, known, percent, hours, has_whole_day, expected) in [
            ("a desktop", None, 14, 168, false, None),
            ("a new guest", None, 14, 90, true, None),
            ("a server", None, 14, 168, true, Some(14)),
            ("evenings of use", known, 16, 168, false, Some(12)),
            ("a short history", known, 16, 90, true, Some(12)),
            ("quieter evenings", known, 3, 40, false, Some(3)),
            ("a week of new load", known, 16, 168, true, Some(16)),
        ] {
            let ran_for = Duration::from_hours(hours);
            let history = HistorySummary { level: load(percent), ran_for, has_whole_day };
            let level = next_level(known, history);
            assert_eq!(level.map(|level| level.cpu_percent), expected, "{what}");
        }
    }
}
