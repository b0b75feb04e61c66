//! The phases of a host's day, as they were in the undisturbed run.

use std::time::Duration;

use spot_model::HostName;
use spot_sim::Phase as Power;

use crate::home::Home;
use crate::life::{Period, time};
use crate::run::Run;

/// Guests start and migrate within this time after a boot.
const GUESTS_ARRIVE_WITHIN: Duration = Duration::from_mins(2);
/// The requests of a drain come within this time before the host is off.
const DRAIN_WITHIN: Duration = Duration::from_mins(8);
/// A guest counts as in use for this long after its last load.
const QUIET_FOR: Duration = Duration::from_mins(20);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    Asleep,
    Waking,
    InWindow,
    KeptOnByUse,
    Draining,
    InBackup,
}

impl Phase {
    pub const ALL: [Phase; 6] = [
        Phase::Asleep,
        Phase::Waking,
        Phase::InWindow,
        Phase::KeptOnByUse,
        Phase::Draining,
        Phase::InBackup,
    ];

    /// When host2 and host3 were in this phase, from the first wake until before noon.
    pub fn periods(self, home: &Home, run: &Run) -> Vec<(HostName, Period)> {
        let day = time(0, 16, 30)..time(1, 11, 20);
        let mut all = Vec::new();
        for host in ["host2", "host3"].map(HostName::from) {
            let in_day = self
                .periods_of(&host, home, run)
                .into_iter()
                .map(|period| period.start.max(day.start)..period.end.min(day.end))
                .filter(|period| !period.is_empty());
            all.extend(in_day.map(|period| (host.clone(), period)));
        }
        all
    }

    fn periods_of(self, host: &HostName, home: &Home, run: &Run) -> Vec<Period> {
        let closes = time(0, 23, 0);
        let has_window = host.as_str() == "host2";
        match self {
            Phase::Asleep => run.host_periods(host, Power::Off, Power::Firmware),
            Phase::Waking => run
                .host_periods(host, Power::Firmware, Power::Up)
                .into_iter()
                .map(|boot| boot.start..boot.end + GUESTS_ARRIVE_WITHIN)
                .collect(),
            Phase::InWindow => has_window.then_some(time(0, 17, 0)..closes).into_iter().collect(),
            Phase::KeptOnByUse => home
                .uses
                .iter()
                .filter(|used| has_window && used.request.is_none())
                .filter_map(|used| {
                    // The last burst of a film may come minutes before its end.
                    let on_periods = run.host_periods(host, Power::Up, Power::Stopping);
                    let evening = on_periods.iter().find(|on| on.contains(&closes))?;
                    Some(closes..evening.end.min(used.period.end + QUIET_FOR))
                })
                .collect(),
            Phase::Draining => run
                .host_periods(host, Power::Up, Power::Off)
                .into_iter()
                .filter_map(|on| drain_before(on.end, host, run))
                .collect(),
            Phase::InBackup => vec![run.backup_period(1)],
        }
    }
}

fn drain_before(off: Duration, host: &HostName, run: &Run) -> Option<Period> {
    run.recording
        .requests
        .iter()
        .find(|(at, request)| off <= *at + DRAIN_WITHIN && request.hosts().contains(&host))
        .map(|(first, _)| *first..off)
}
