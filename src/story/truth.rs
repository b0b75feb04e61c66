//! The state of the simulated cluster during a story: one row for each change.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{HostName, Vmid};
use spot_sim::guests::GuestRunState;
use spot_sim::{Phase, World};

/// The state from `at` on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TruthRow {
    /// Since the start of the story.
    pub at: Duration,
    pub hosts: Vec<(HostName, Phase)>,
    pub guests: Vec<GuestTruth>,
    /// How long the cluster had been without quorum by then.
    pub without_quorum: Duration,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GuestTruth {
    pub vmid: Vmid,
    pub host: HostName,
    pub run: GuestRunState,
    pub hibernated: bool,
}

/// All rows, oldest first.
#[derive(Default)]
pub struct GroundTruth(Vec<TruthRow>);

impl GroundTruth {
    /// Adds a row if the state has changed.
    pub(super) fn sample(&mut self, world: &World, start: Timestamp) {
        let without_quorum = world.without_quorum();
        let phases = || {
            let machines = world.machines().map(|machine| (&machine.name, machine.phase));
            world.hosts().map(|host| (&host.name, host.phase)).chain(machines)
        };

        if let Some(last) = self.0.last() {
            let same_hosts = last.hosts.iter().map(|(name, phase)| (name, *phase)).eq(phases());
            let guests = last
                .guests
                .iter()
                .map(|guest| (guest.vmid, &guest.host, guest.run, guest.hibernated));
            let now =
                world.guests().map(|guest| (guest.vmid, &guest.host, guest.run, guest.hibernated));
            if same_hosts && guests.eq(now) && last.without_quorum == without_quorum {
                return;
            }
        }

        let guest = |guest: &spot_sim::guests::Guest| GuestTruth {
            vmid: guest.vmid,
            host: guest.host.clone(),
            run: guest.run,
            hibernated: guest.hibernated,
        };
        self.0.push(TruthRow {
            at: Duration::try_from(world.now().duration_since(start)).unwrap_or_default(),
            hosts: phases().map(|(name, phase)| (name.clone(), phase)).collect(),
            guests: world.guests().map(guest).collect(),
            without_quorum,
        });
    }

    /// For how long `host` drew power in this period.
    pub fn time_on(&self, host: &HostName, from: Duration, until: Duration) -> Duration {
        let rows = self.during(from, until);
        let ends = rows.iter().skip(1).map(|row| row.at).chain([until]);
        let on = |(row, _): &(&TruthRow, Duration)| {
            row.hosts.iter().any(|(name, phase)| name == host && phase.draws_power())
        };
        rows.iter()
            .zip(ends)
            .filter(on)
            .map(|(row, end)| end.saturating_sub(row.at.max(from)))
            .sum()
    }

    /// The state at `from`, and every change until `until`.
    pub fn during(&self, from: Duration, until: Duration) -> &[TruthRow] {
        let first = self.0.partition_point(|row| row.at <= from).saturating_sub(1);
        let end = self.0.partition_point(|row| row.at <= until);
        &self.0[first..end.max(first)]
    }
}
