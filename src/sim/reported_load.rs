//! Adds the load in each report of a host to the history.

use jiff::Timestamp;
use spot_model::HostName;

use super::guests::GuestRunState;
use super::load::{Draw, HostNetwork};
use super::played::RunningLoad;
use super::world::World;

impl World {
    /// Adds the report of a host to the history.
    pub(crate) fn record_report(&mut self, name: &HostName, now: Timestamp) {
        let now = now.as_second();
        let host = &self.hosts[name];

        for guest in self.guests.values().filter(|guest| guest.host == *name) {
            let running = |steady, bursts| Some(RunningLoad { host: host.number, steady, bursts });
            let load = match guest.run {
                GuestRunState::Stopped => None,
                GuestRunState::Suspended | GuestRunState::Prelaunch => {
                    running(Draw::default(), None)
                }
                GuestRunState::Running | GuestRunState::Paused => running(
                    guest.load.steady(),
                    guest.rhythm.bursts.map(|cycle| (cycle, guest.load.between_bursts())),
                ),
            };
            self.played.guests.entry(guest.vmid).or_default().note(now, load);
        }

        let copied = if self.copies_guests(name) { self.link_bytes_per_second } else { 0 };
        let network = HostNetwork { sent: host.network.sent + copied, ..host.network };
        self.played.hosts.entry(name.clone()).or_default().note(now, network);
    }

    /// Whether a backup, a migration or a replication sends data from this host.
    fn copies_guests(&self, host: &HostName) -> bool {
        let is_there = |vmid| self.guests.get(vmid).is_some_and(|guest| guest.host == *host);
        self.replicating.keys().any(is_there)
            || self
                .running_tasks(host)
                .any(|task| ["vzdump", "qmigrate", "vzmigrate"].contains(&task.kind.as_str()))
    }
}
