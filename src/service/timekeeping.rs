//! Decides whether the system clock can be trusted, and which time applies while it cannot.
//!
//! The clock is trusted if it agrees with most hosts and was synchronised in this boot, with no
//! step since. Otherwise the service goes on with an estimate, because the time server may be
//! behind a router that only `spot` can bring back. It then wakes and starts, but stops nothing.
//! When the estimate turns out to be wrong, the times that were recorded by it are corrected.

mod adjusted;

use std::time::Duration;

pub(crate) use adjusted::AdjustedTime;
use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use spot_backend::{Backend, ClockOffset};
use spot_model::{ClockState, GuestActivity, Here, HostName, Moment, Observation, Question};
use spot_planner::ledger::{ClockCorrection, Entry, QUICK_RESTART};

use crate::Service;
use crate::journal::{JournalError, JournalStore};

/// The largest accepted difference: windows last minutes at least, and a host's clock may be
/// adjusted slowly for a while after its boot.
const CLOCK_TOLERANCE: Duration = Duration::from_secs(120);
/// A smaller difference between two readings is not a step of the clock.
const SMALLEST_STEP: Duration = Duration::from_secs(1);

/// What is known about the system clock until it steps or the machine reboots. It is saved for the
/// next start of the service.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct ClockRecord {
    /// The boot time by the system clock. Both a step and a reboot change it.
    booted: Timestamp,
    was_synchronised: bool,
    /// How far the estimate is ahead of the system clock.
    offset_seconds: i64,
}

impl ClockRecord {
    /// This record, or a blank one if the clock has stepped or the machine has rebooted since.
    fn renewed(self, system: &impl Backend) -> ClockRecord {
        let now = system.now();
        let booted = system.booted().unwrap_or(now.civil - now.monotonic);
        let has_changed = booted.duration_since(self.booted).unsigned_abs() >= SMALLEST_STEP;
        if has_changed { ClockRecord { booted, ..ClockRecord::default() } } else { self }
    }
}

pub(super) struct Timekeeping {
    pub record: ClockRecord,
    last_check: Moment,
    /// When the time was last known to be right.
    trusted_until: Moment,
    /// Whether the time was right earlier in this boot. The estimate then needs no host's clock.
    was_right: bool,
    hosts_disagree: bool,
    /// The latest time that the clock has shown.
    latest: Option<Timestamp>,
    /// Tells the connections to the cluster the estimate, for the dates of certificates.
    shared_offset: ClockOffset,
    /// The last time that the previous service knew to be right.
    trusted_before_start: Timestamp,
}

impl Timekeeping {
    /// Goes on from the previous service, and never with a time before its last sign of life.
    pub fn resume(
        saved: ClockRecord,
        store: &JournalStore,
        backend: &mut AdjustedTime<impl Backend>,
    ) -> Timekeeping {
        let record = saved.renewed(&backend.inner);
        let system = backend.now();
        let alive = store.last_alive().unwrap_or_default();
        let estimate = system.civil + SignedDuration::from_secs(record.offset_seconds);
        let civil = if estimate < alive { alive + SMALLEST_STEP } else { estimate };
        let now = Moment { civil, ..system };
        if now != system {
            backend.estimate(Duration::ZERO, now);
        }

        let continues_estimate = record == saved || now != system;
        let doubted_since = if continues_estimate { store.ledger().clock_stepped } else { None };
        Timekeeping {
            record,
            last_check: now,
            // The first observation may have begun before the service did.
            trusted_until: Moment {
                civil: doubted_since.unwrap_or(alive),
                monotonic: Duration::ZERO,
            },
            was_right: record.was_synchronised && doubted_since.is_none(),
            hosts_disagree: false,
            latest: store.last_alive(),
            shared_offset: ClockOffset::default(),
            trusted_before_start: doubted_since.unwrap_or(alive),
        }
    }

    /// Whether the clock has stepped back a little, and has not yet caught up with the latest time
    /// that it showed. The service decides nothing until then, because new entries would be dated
    /// before older ones.
    pub fn is_repeating_time(&mut self, now: Timestamp) -> bool {
        let repeats =
            self.latest.is_some_and(|latest| now < latest && latest <= now + CLOCK_TOLERANCE);
        if !repeats {
            self.latest = Some(now);
        }
        repeats
    }

    /// A quiet turn reads the clock of only one host. All are asked while they disagree.
    pub fn questions(&self, seen: &Observation) -> Vec<Question> {
        if !self.hosts_disagree {
            return Vec::new();
        }
        seen.members().into_iter().map(Question::Readiness).collect()
    }

    /// Whether the system clock may be used. The verdict replaces the state in `seen`.
    fn judge(&mut self, seen: &mut Observation, here: &Here, system: &impl Backend) -> bool {
        self.record = self.record.renewed(system);
        self.record.was_synchronised |= seen.clock == ClockState::Synchronised;
        if self.record.was_synchronised && seen.clock != ClockState::Vouched {
            seen.clock = ClockState::Synchronised;
        }

        let has_gone_back = system.now().civil + CLOCK_TOLERANCE < self.trusted_until.civil;
        let is_usable = is_plausible(seen, here) && (seen.clock_is_trusted() || !has_gone_back);
        if !is_usable {
            seen.clock = ClockState::Unsynchronised;
        }
        self.hosts_disagree = !is_usable && behind(seen, here).is_some();
        is_usable
    }

    /// The best estimate: the time that was `extrapolated` on since the last check, or the hosts' time.
    fn estimate(&self, extrapolated: Timestamp, of_hosts: Option<Timestamp>) -> Timestamp {
        let is_better = |hosts_time: &Timestamp| {
            !self.was_right
                && *hosts_time > self.trusted_until.civil
                && hosts_time.duration_since(extrapolated).unsigned_abs() > CLOCK_TOLERANCE
        };
        of_hosts.filter(is_better).unwrap_or(extrapolated)
    }
}

impl<S: Backend> Service<S> {
    /// Keeps `offset` at the difference between the time of the service and the system clock.
    pub fn share_clock_offset(&mut self, offset: ClockOffset) {
        self.time.shared_offset = offset;
        self.update_shared_offset();
    }

    /// Updates the offset by which the dates of certificates are checked, so that they are never
    /// checked against a time before the last trusted one. With `clock: trust` the service goes by
    /// the system clock even if a power cut has set it back; certificates would then seem not yet
    /// valid, and no host would be woken.
    fn update_shared_offset(&self) {
        let system = self.backend.inner.now().civil;
        let at_least = self.time.trusted_before_start.duration_since(system);
        self.time.shared_offset.set(self.backend.offset().max(at_least));
    }

    /// Judges the clock, journals a change of the verdict, and dates `seen` by the time that
    /// applies from now on.
    pub(super) fn check_clock(&mut self, seen: &mut Observation) -> Result<(), JournalError> {
        let system = self.backend.inner.now();
        let here = &self.settings.here;
        let is_usable = self.time.judge(seen, here, &self.backend.inner);
        let behind = behind(seen, here);
        let Timekeeping { last_check, trusted_until, .. } = self.time;
        let extrapolated = last_check.civil + system.since(last_check);
        let of_hosts = behind.map(|behind| system.civil + behind);
        let civil =
            if is_usable { system.civil } else { self.time.estimate(extrapolated, of_hosts) };
        let now = Moment { civil, ..system };

        let since = trusted_until.civil;
        let by = civil.duration_since(extrapolated);
        let is_estimated = !is_usable || self.backend.is_estimating();
        let correction = (is_estimated && by.unsigned_abs() >= SMALLEST_STEP)
            .then_some(ClockCorrection { since, by });

        let doubted_since = self.store.ledger().clock_stepped;
        let mut entries = Vec::new();
        if !is_usable && doubted_since.is_none() {
            let seconds = behind.unwrap_or_default().as_secs().saturating_neg();
            entries.push(Entry::ClockStepped { seconds, trusted_until: Some(since) });
        }
        if let Some(correction) = correction {
            entries.push(Entry::ClockCorrected { correction });
        }
        if is_usable && doubted_since.is_some() {
            entries.push(Entry::ClockSettled);
        }
        self.store.record(now, &entries)?;

        if !is_usable || correction.is_some() {
            self.backend.estimate(trusted_until.monotonic, now);
            self.backend.adjust(seen);
        }
        if is_usable {
            self.backend.end_estimate();
            if doubted_since.is_some_and(|since| since + QUICK_RESTART < civil) {
                self.withdraw_announced_ends();
            }
        }

        if seen.clock_is_trusted() {
            self.time.trusted_until = now;
            self.time.was_right = true;
        }
        self.time.last_check = now;
        self.time.record.offset_seconds = civil.duration_since(system.civil).as_secs();

        self.signals.set_clock_offset(self.backend.offset());
        self.update_shared_offset();
        if let Some(correction) = correction {
            self.correct_timers(correction)?;
        }
        Ok(())
    }

    /// Corrects the times that are not in the ledger.
    fn correct_timers(&mut self, correction: ClockCorrection) -> Result<(), JournalError> {
        correction.shift(&mut self.time.latest);
        correction.shift(self.doors.values_mut().filter_map(|door| door.asked.as_mut()));
        self.signals.correct_times(correction);
        if correction.by.unsigned_abs() > CLOCK_TOLERANCE {
            self.activity = GuestActivity::default();
            self.previous_turn.pool.watches.clear();
            self.withdraw_announced_ends();
        }

        // On a machine without a hardware clock, only the corrected time shows that it was off in a
        // power cut.
        let outage = self.own_outage();
        self.store.record(self.backend.now(), outage.as_slice())
    }

    /// Every host gets a new half hour of notice before it goes off.
    pub(super) fn withdraw_announced_ends(&mut self) {
        for end in self.previous_turn.ends.values_mut() {
            end.at = None;
            end.notice = None;
        }
    }
}

/// Whether neither the operating system nor the hosts speak against the system clock.
fn is_plausible(seen: &Observation, here: &Here) -> bool {
    match seen.clock {
        ClockState::Vouched => true,
        ClockState::Synchronised | ClockState::Unknown => behind(seen, here).is_none(),
        ClockState::Unsynchronised => false,
    }
}

/// By how much the clock of `spot` is behind, if most machines other than its own say so.
fn behind(seen: &Observation, here: &Here) -> Option<SignedDuration> {
    let is_own_host = |host: &HostName| matches!(here, Here::Host(own_host) if own_host == host);
    let mut offsets: Vec<SignedDuration> = seen
        .clocks
        .iter()
        .filter(|(host, _)| !is_own_host(host))
        .map(|(_, ahead)| *ahead)
        .collect();
    offsets.sort();
    let disagreeing = offsets.iter().filter(|ahead| ahead.unsigned_abs() > CLOCK_TOLERANCE).count();
    (disagreeing * 2 > offsets.len()).then(|| offsets[offsets.len() / 2])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_clock_is_trusted_if_synchronised_and_confirmed_by_most_hosts() {
        use ClockState::{Synchronised, Unknown, Unsynchronised, Vouched};
        type Row<'a> = (ClockState, &'a [(&'a str, i64)], bool);
        let table: [Row<'_>; 10] = [
            (Synchronised, &[], true),
            (Unsynchronised, &[], false),
            (Unknown, &[("host2", 0)], true),
            (Unknown, &[("host2", 3600)], false),
            (Vouched, &[("host2", 3600)], true),
            // The clock of the host that `spot` runs on does not count.
            (Synchronised, &[("host1", 3600)], true),
            (Synchronised, &[("host2", 3600)], false),
            (Synchronised, &[("host2", -3600), ("host3", 100)], true),
            (Synchronised, &[("host2", -3600), ("host3", -3600)], false),
            (Synchronised, &[("host2", 0), ("host3", 5), ("host4", -3600)], true),
        ];

        let here = Here::Host("host1".into());
        for (clock, clocks, sound) in table {
            let at = Moment { civil: Timestamp::UNIX_EPOCH, monotonic: Duration::ZERO };
            let mut seen = Observation::blank(at);
            seen.clock = clock;
            let ahead = |(host, seconds): &(&str, i64)| {
                ((*host).into(), SignedDuration::from_secs(*seconds))
            };
            seen.clocks = clocks.iter().map(ahead).collect();
            assert_eq!(is_plausible(&seen, &here), sound, "{clock:?} beside {clocks:?}");
        }
    }
}
