//! How far the power-off of a host has got, according to the journal. The plan and the service use
//! this; the safety check and the simulated cluster work it out independently.

use std::collections::BTreeSet;

use jiff::Timestamp;
use spot_model::request::{Move, Request};
use spot_model::{HostName, ObservedTask, shutting_down};

use super::{GuestRecord, Ledger, StopCause};

impl Ledger {
    /// Whether `host` is leaving, or guests that were stopped for its power-off are still down. In
    /// that case the power-off waits, or was called off.
    pub fn has_begun_power_off(&self, host: &HostName) -> bool {
        self.is_leaving(host) || self.stopped_for_power_off(host).is_some()
    }

    /// Whether `spot` is running hooks, moving guests or waiting for the host to go off. Unlike
    /// [`Ledger::has_begun_power_off`] it does not search the guests, so it may be asked for each
    /// of them.
    pub fn is_leaving(&self, host: &HostName) -> bool {
        self.is_powering_off(host)
            || self.operation(&Move::PowerOff(host.clone())).is_some()
            || self.draining(host)
            || self.host(host).prepares_sleep()
    }

    /// Whether the power-off was requested, and the host is still a member.
    pub fn is_powering_off(&self, host: &HostName) -> bool {
        self.stopping().contains(host)
    }

    /// The hosts whose power-off was requested, and that are still members.
    pub fn stopping(&self) -> BTreeSet<HostName> {
        self.requested()
            .filter_map(|request| {
                let Request::PowerOff { host } = request else { return None };
                Some(host.clone())
            })
            .collect()
    }

    /// When a guest that is still down was last stopped for the power-off of `host`. Only stops
    /// count that came after the host came up, and after its power-off was last declined.
    pub fn stopped_for_power_off(&self, host: &HostName) -> Option<Timestamp> {
        let record = self.host(host);
        let since = record.came_up.max(record.declined.as_ref().map(|declined| declined.since));

        self.guests
            .values()
            .filter(|guest| guest.stopped().is_some_and(|(stop, _)| stop.host == *host))
            .filter(|guest| guest.stopped_by_command().is_none())
            .filter(|guest| !guest.is_stopped_after_maintenance())
            .filter_map(GuestRecord::stopped)
            .filter(|(_, how)| !matches!(how, StopCause::WithHost | StopCause::ByPolicy))
            .map(|(stop, _)| stop.at)
            .filter(|at| since.is_none_or(|since| *at > since))
            .max()
    }

    /// Whether the `tasks` of PVE show that `host` is shutting down, whoever asked for that.
    pub fn shows_shutdown(&self, host: &HostName, tasks: &[ObservedTask], now: Timestamp) -> bool {
        let record = self.host(host);
        shutting_down(tasks, host, record.booted.or(record.since), now)
    }
}
