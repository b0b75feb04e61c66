//! Whether the wall clock can be trusted: it is synchronised and agrees with most of the other
//! machines that answer.
//!
//! A wrong clock would open and close windows at the wrong time and give every entry a wrong date.
//! So nothing is decided and nothing learned until it agrees again. A small step back is no fault,
//! but it is waited out, because decisions compare the dates of what came before and after it.

use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use spot_model::{ClockState, Here, HostName, Observation};
use spot_planner::ledger::{Entry, Ledger};

/// The largest accepted difference: windows last minutes at least, and a host's clock may be
/// adjusted slowly for a while after its boot.
const APART: Duration = Duration::from_secs(120);

/// The result of checking the wall clock.
pub(super) struct ClockTrust {
    pub trusted: bool,
    pub entry: Option<Entry>,
}

pub(super) fn check_clock(seen: &Observation, here: &Here, ledger: &Ledger) -> ClockTrust {
    let behind = behind(seen, here);
    let sound = match seen.clock {
        ClockState::Vouched => true,
        // Packets do no harm while the state is unknown; for anything more, others must agree.
        ClockState::Synchronised | ClockState::Unknown => behind.is_none(),
        ClockState::Unsynchronised => false,
    };
    let doubted = ledger.clock_stepped.is_some();
    let entry = match behind {
        Some(behind) if !doubted && !sound => {
            Some(Entry::ClockStepped { seconds: behind.as_secs().saturating_neg() })
        }
        _ => (doubted && sound).then_some(Entry::ClockSettled),
    };
    ClockTrust { trusted: sound, entry }
}

/// The latest time that the wall clock has shown.
#[derive(Default)]
pub(super) struct LatestTime(Option<Timestamp>);

impl LatestTime {
    /// Takes over the time that the clock showed to the previous service.
    pub fn resume(&mut self, alive: Timestamp) {
        self.0 = self.0.max(Some(alive));
    }

    /// Whether the clock has stepped back a little, and has not reached that time again.
    pub fn repeats(&mut self, now: Timestamp) -> bool {
        let repeats = self.0.is_some_and(|latest| now < latest && latest <= now + APART);
        if !repeats {
            self.0 = Some(now);
        }
        repeats
    }
}

/// By how much the clock of `spot` is behind, if most machines other than its own say so.
fn behind(seen: &Observation, here: &Here) -> Option<SignedDuration> {
    let own = |host: &HostName| matches!(here, Here::Host(own) if own == host);
    let mut others: Vec<SignedDuration> =
        seen.clocks.iter().filter(|(host, _)| !own(host)).map(|(_, ahead)| *ahead).collect();
    others.sort();
    let apart = others.iter().filter(|ahead| ahead.unsigned_abs() > APART).count();
    (apart * 2 > others.len()).then(|| others[others.len() / 2])
}

#[cfg(test)]
mod tests {
    use spot_model::Moment;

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
            let verdict = check_clock(&seen, &here, &Ledger::default());
            assert_eq!(verdict.trusted, sound, "{clock:?} beside {clocks:?}");
        }
    }
}
