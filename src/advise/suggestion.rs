//! The hours that Enter gives a host, and what they are based on.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use spot_model::{HostName, Vmid};

use super::answers::{Answers, ChoiceKind, HostHours};
use super::home::Home;
use super::usage::Activity;
use super::week::{HalfHours, WEEK, half_hour};
use super::{needs, windows};

/// A host that was off less often than this had an outage or a holiday, and no schedule.
const FEWEST_REGULAR_BREAKS: usize = 3;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Suggestion {
    pub hours: HostHours,
    pub basis: Basis,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Basis {
    PresentPolicy,
    RegularUse,
    /// The host was regularly off.
    PastHours,
    /// It has no guest that usually runs.
    StoppedGuests,
    TooLittleHistory,
    NoRegularUse,
}

impl Suggestion {
    /// `home` is the one before [`Home::with_answers`].
    pub fn of(home: &Home, answers: &Answers, host: &HostName) -> Suggestion {
        if home.settled_hosts.contains(host) || !home.sleepers().contains(&host) {
            return Suggestion { hours: HostHours::Unchanged, basis: Basis::PresentPolicy };
        }
        Suggestion::from_history(home, answers, host)
    }

    /// What the history suggests, whatever the present policy says.
    pub fn from_history(home: &Home, answers: &Answers, host: &HostName) -> Suggestion {
        let leaving: BTreeSet<Vmid> = answers
            .choices
            .iter()
            .filter(|(_, choice)| **choice == ChoiceKind::MoveOnce)
            .map(|(vmid, _)| *vmid)
            .collect();
        let regular_use = needs::regular_hours(home, host, &leaving);
        let has_running_guest = home
            .guests_of(host)
            .any(|vmid| !leaving.contains(&vmid) && !home.is_usually_stopped(vmid));

        let (hours, basis) = match regular_use {
            Some(ranges) if !ranges.is_empty() => (HostHours::on(ranges), Basis::RegularUse),
            _ if let Some(on) = usual_hours_on(home, host) => match windows::covering(&on) {
                ranges if ranges.is_empty() => (HostHours::OnDemand, Basis::PastHours),
                ranges => (HostHours::on(ranges), Basis::PastHours),
            },
            _ if !has_running_guest => (HostHours::OnDemand, Basis::StoppedGuests),
            None => (HostHours::AlwaysOn, Basis::TooLittleHistory),
            Some(_) => (HostHours::AlwaysOn, Basis::NoRegularUse),
        };
        Suggestion { hours: hours.or_always_on(), basis }
    }
}

/// The half hours of the week in which `host` was usually on, if it was regularly off. PVE records
/// nothing for the guests of a host that is off.
pub(super) fn usual_hours_on(home: &Home, host: &HostName) -> Option<HalfHours> {
    if !home.guests_of(host).any(|vmid| home.has_history(vmid)) {
        return None;
    }

    let mut was_on = BTreeMap::<Timestamp, bool>::new();
    for (at, activity) in home.guests_of(host).flat_map(|vmid| &home.uses[&vmid].half_hours) {
        *was_on.entry(*at).or_default() |= *activity != Activity::Unknown;
    }

    // For each half hour of the week: how much more often the host was on than off.
    let mut balance = [0; WEEK];
    for (at, is_on) in &was_on {
        balance[half_hour(*at, &home.zone)] += if *is_on { 1 } else { -1 };
    }
    let usually_on: HalfHours = (0..WEEK).filter(|at| balance[*at] >= 0).collect();

    let states: Vec<bool> = was_on.into_values().collect();
    let breaks = states.windows(2).filter(|pair| pair == &[true, false]).count();
    (breaks >= FEWEST_REGULAR_BREAKS && usually_on.len() < WEEK).then_some(usually_on)
}

#[cfg(test)]
mod tests {
    use jiff::tz::TimeZone;
    use spot_model::{Here, StepState};
    use spot_sim::World;

    use super::*;
    use crate::{Setting, WholeAdvice, reading};

    const WORLD: &str = "
start: 2026-06-08T12:00:00Z
standalone: true
hosts: [{ name: tower, version: '9.2.11', mac: 'a8:a1:59:00:00:01' }]
guests: [{ vmid: 100, kind: ct, name: wiki, host: tower }]
";

    /// The suggestion for a host with a quiet guest, and whether cron jobs are mentioned.
    fn suggested(was_off: fn(jiff::civil::DateTime) -> bool) -> (String, bool) {
        let reading = reading::read_simulated(World::read(WORLD).unwrap(), None, &|_| ());
        let mut findings = spot_story::block_on_local(reading).unwrap();
        for step in findings.histories.values_mut().flat_map(|history| &mut history.steps) {
            if was_off(TimeZone::UTC.to_datetime(step.from)) {
                step.state = StepState::Unknown;
            }
        }

        let (doors, ledger) = Default::default();
        let setting = Setting { here: Here::Outside, doors, ledger, zone: TimeZone::UTC };
        let home = Home::new(findings, &[], setting).unwrap();
        let answers = Answers::default();
        let notes = WholeAdvice::proposing(&home, &answers).unwrap().1.proposal.unwrap().notes;

        let hours = Suggestion::of(&home, &answers, &"tower".into()).hours;
        (hours.as_answer(), notes.concat().contains("cron jobs"))
    }

    #[test]
    fn a_host_that_was_off_every_night_keeps_those_hours_but_a_holiday_gives_none() {
        assert_eq!(suggested(|at| !(7..23).contains(&at.hour())), ("07:00-23:00".into(), true));
        assert_eq!(suggested(|at| (20..28).contains(&at.day())), ("always on".into(), false));
    }
}
