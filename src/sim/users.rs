//! The people who use guests by their habits, and the count of the time in which they could not.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::Vmid;

use super::guests::GuestRunState;
use super::habit::MissedUse;
use super::script::{Event, Subject};
use super::world::{QueuedEvent, World};

/// A user who cannot start a guest tries again after this time.
const RETRY_DELAY: Duration = Duration::from_mins(5);
/// How far ahead the next use is looked for at once.
const LOOKAHEAD: Duration = Duration::from_hours(24);

impl World {
    /// The time for which guests were in use or wanted, summed over all of them.
    pub fn time_in_use(&self) -> Duration {
        self.habits.time_in_use
    }

    /// Every time at which a guest was wanted and not running.
    pub fn missed_use(&self) -> &[MissedUse] {
        &self.habits.missed
    }

    /// The times at which somebody uses a guest by its habits, or wants to.
    pub fn uses_of(
        &self,
        guest: Vmid,
        from: Timestamp,
        until: Timestamp,
    ) -> Vec<std::ops::Range<Timestamp>> {
        self.habits
            .between(guest, from, until)
            .iter()
            .map(|occurrence| occurrence.from..occurrence.until)
            .collect()
    }

    /// Begins or ends the use of a guest, and queues the next change.
    pub(crate) fn follow_habits(&mut self, vmid: Vmid) {
        let now = self.now;
        let routine = self.habits.routines.get(&vmid);
        let Some((guest, routine)) = self.guests.get_mut(&vmid).zip(routine) else {
            self.habits.in_use.remove(&vmid);
            return;
        };

        let occurrences = self.habits.between(vmid, now, now + LOOKAHEAD);
        let mut next = occurrences
            .iter()
            .flat_map(|occurrence| [occurrence.from, occurrence.until])
            .filter(|at| *at > now)
            .fold(now + LOOKAHEAD, Timestamp::min);

        let present = || {
            occurrences
                .iter()
                .filter(|occurrence| occurrence.from <= now)
                .map(|occurrence| occurrence.habit)
        };
        let wanted = present().next().is_some();
        let was_wanted = self.habits.in_use.contains(&vmid);
        if wanted || was_wanted {
            let idle_cpu = guest.load.idle().cpu;
            let rates = present().filter_map(|habit| habit.network).map(|rate| rate.0 as f64);
            guest.load.set.cpu = present().map(|habit| habit.cpu.0.max(idle_cpu)).reduce(f64::max);
            guest.load.set.sent = rates.reduce(|sum, rate| sum + rate);
            // Beside a steady use, bursts make no difference.
            let bursts: Option<Vec<_>> = occurrences
                .iter()
                .filter(|occurrence| occurrence.from <= now)
                .map(|occurrence| Some(occurrence.habit.bursts?.starting(occurrence.from)))
                .collect();
            guest.rhythm.bursts = bursts.and_then(|all| all.first().copied());
        }

        let stopped = guest.run == GuestRunState::Stopped;
        let action = if stopped && present().any(|habit| habit.knocks) {
            Some(Event::Knock(Subject::Guest(vmid)))
        } else if routine.on_demand && stopped && wanted {
            Some(Event::StartGuest(vmid))
        } else {
            let has_finished = routine.on_demand && was_wanted && !wanted && !stopped;
            has_finished.then_some(Event::StopGuest(vmid))
        };

        if wanted {
            self.habits.in_use.insert(vmid);
        } else {
            self.habits.in_use.remove(&vmid);
        }
        if let Some(action) = action {
            next = if wanted { next.min(now + RETRY_DELAY) } else { next };
            self.apply_event(&action);
        }

        self.follow_rhythm(vmid);
        self.queue_at(next, QueuedEvent::Habits(vmid));
    }

    /// Counts the time from now until `until`, in which nothing changes.
    pub(crate) fn count_use(&mut self, until: Timestamp, passed: Duration) {
        let from = self.now;
        let habits = &mut self.habits;
        for vmid in &habits.in_use {
            habits.time_in_use += passed;
            if self.guests.get(vmid).is_none_or(|guest| guest.run == GuestRunState::Running) {
                continue;
            }
            match habits.missed.iter_mut().rfind(|last| last.guest == *vmid) {
                Some(last) if last.until == from => last.until = until,
                Some(_) | None => habits.missed.push(MissedUse { guest: *vmid, from, until }),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const WORLD: &str = "
start: 2026-01-05T05:00:00Z
hosts: [{ name: a }]
guests:
  - { vmid: 100, kind: vm, host: a, habits: [{ days: Mon-Tue, from: '08:00', for: 2h }] }
  - { vmid: 101, kind: vm, host: a, state: stopped,
      habits: [{ days: Mon, from: '20:00', for: 1h }] }
script: [{ at: 2026-01-06T09:00:00Z, stop_guest: 100 }]
";

    #[test]
    fn users_start_their_guests_and_miss_those_that_are_off() {
        let mut world = World::read(WORLD).unwrap();
        let at = |time: &str| format!("2026-01-{time}:00Z").parse::<Timestamp>().unwrap();
        let mut runs = |time: &str| {
            world.advance_to(at(time));
            world.guest(Vmid(101)).unwrap().run == GuestRunState::Running
        };

        assert_eq!([runs("05T19:59"), runs("05T20:01"), runs("05T21:01")], [false, true, false]);

        world.advance_to(at("08T00:00"));
        assert_eq!(world.time_in_use(), Duration::from_hours(5));
        let missed = MissedUse { guest: Vmid(100), from: at("06T09:00"), until: at("06T10:00") };
        assert_eq!(world.missed_use().last(), Some(&missed));
    }

    #[test]
    fn a_use_that_overruns_lasts_twice_as_long() {
        let world = World::read(&WORLD.replace("for: 2h", "for: 2h, overruns: 100%")).unwrap();
        let at = |time: &str| format!("2026-01-05T{time}:00Z").parse::<Timestamp>().unwrap();

        assert_eq!(world.uses_of(Vmid(100), at("11:00"), at("23:00")), [at("08:00")..at("12:00")]);
    }

    #[test]
    fn a_faulty_habit_is_refused_with_its_place() {
        for (right, wrong, part) in [
            ("Mon-Tue", "Moon", "guests[0].habits[0].days"),
            ("for: 2h", "for: 200h", "guest 100: `for`"),
        ] {
            let error = World::read(&WORLD.replace(right, wrong)).err().unwrap();
            assert!(error.contains(part), "{error}");
        }
    }
}
