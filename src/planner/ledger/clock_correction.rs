//! Corrects the times that were recorded while the clock was wrong.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use spot_model::operation::Operation;

/// Every time that was read from the clock after `since` is wrong by the same amount.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockCorrection {
    pub since: Timestamp,
    pub by: SignedDuration,
}

impl ClockCorrection {
    /// Corrects the times of past events.
    pub fn shift<'a>(self, times: impl IntoIterator<Item = &'a mut Timestamp>) {
        for at in times {
            if *at > self.since {
                *at += self.by;
            }
        }
    }

    pub(super) fn shift_operation(self, operation: &mut Operation) {
        self.shift(operation.last_wake_round.iter_mut().chain([&mut operation.since]));
        self.shift(operation.in_flight.values_mut().map(|sent| &mut sent.requested_at));
        for way in &mut operation.ways {
            self.shift(way.accepted_at.iter_mut().chain(&mut way.cut));
            self.shift([&mut way.since]);
        }
    }

    /// Corrects the time of an event together with one that was computed from it, such as the
    /// beginning and the end of a lease.
    fn shift_with(self, event: &mut Timestamp, derived: &mut Option<Timestamp>) {
        if *event > self.since {
            *event += self.by;
            *derived = derived.map(|at| at.checked_add(self.by).unwrap_or(at));
        }
    }
}

impl super::Ledger {
    /// Shifts the times that were recorded with the wrong clock, except those of statistics and
    /// bookings. A lease or pause keeps its length, even if its end was given as a time of day.
    pub(super) fn correct_times(&mut self, correction: ClockCorrection) {
        for (name, host) in &mut self.hosts {
            for lease in &mut host.leases {
                let old_end = lease.until;
                correction.shift_with(&mut lease.since, &mut lease.until);
                self.claims.move_end(name, old_end, lease.until);
            }
            for pause in &mut host.pauses {
                correction.shift_with(&mut pause.since, &mut pause.until);
            }

            for replaced in host.undo_log.records_mut() {
                for lease in &mut replaced.leases {
                    correction.shift_with(&mut lease.since, &mut lease.until);
                }
                if let Some(pause) = &mut replaced.pause {
                    correction.shift_with(&mut pause.since, &mut pause.until);
                }
            }

            if let Some(answering) = &mut host.answering {
                correction.shift_with(answering, &mut host.booted);
            }
            if let Some(off) = &mut host.off {
                correction.shift(off.gone.iter_mut().chain([&mut off.at]));
            }
            correction.shift(host.since.iter_mut().chain(&mut host.came_up).chain(&mut host.ready));
            correction.shift(host.joined_before_loss.iter_mut().chain(&mut host.login_since));
            correction.shift(&mut host.sends_since);
            correction.shift(host.last_wake_packet.iter_mut().chain(&mut host.plug_restored));
            let holds = host.hold.iter_mut().chain(&mut host.drain_during_freeze);
            correction.shift(holds.map(|hold| &mut hold.since));
            host.ended_wakes.correct_times(correction);
            correction.shift(host.failures.values_mut().map(|failure| &mut failure.at));
        }

        for guest in self.guests.values_mut() {
            correction.shift(guest.last.iter_mut().map(|last| &mut last.at));
            correction.shift(guest.placed.iter_mut().map(|placed| &mut placed.at));
            correction.shift(guest.stop_request.iter_mut().map(|stop| &mut stop.since));
            correction.shift(&mut guest.script_starts);
            correction.shift(guest.failures.values_mut().map(|failure| &mut failure.at));
        }

        for before in self.before_loss.values_mut() {
            correction.shift([&mut before.lost_at]);
            correction.shift(before.runs.iter_mut().map(|run| &mut run.start.at));
        }
        for operation in self.operations.values_mut() {
            correction.shift_operation(operation);
        }
        for block in self.blocked.values_mut() {
            correction.shift([&mut block.since, &mut block.reported_at]);
        }

        correction.shift(self.started.iter_mut().chain(&mut self.back_from_absence));
        correction.shift(self.power_back.iter_mut().chain(&mut self.config_changed));
        if let Some(cuts) = &mut self.power_cuts {
            correction.shift([&mut cuts.first_began, &mut cuts.last_began]);
        }
        correction.shift(&mut self.device_failed);
        correction.shift(self.ceph.times_mut());
        correction.shift(self.policy_record.iter_mut().map(|policy| &mut policy.taken));
        correction.shift(self.test_wakes.values_mut().chain(self.conditions.times_mut()));
    }
}
