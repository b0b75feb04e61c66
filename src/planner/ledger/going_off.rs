//! How far the power-off of a host has got, according to the journal. The plan and the service use
//! this; the safety check and the simulated cluster work it out independently.

use std::collections::BTreeSet;

use jiff::Timestamp;
use spot_model::request::{Move, Request};
use spot_model::{HostName, ObservedTask, shutting_down};

use super::{GuestRecord, Ledger, StopCause};

/// How far `spot` has taken a host towards its power-off. Each step is further than the one before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PowerOffProgress {
    NotBegun,
    /// Guests were stopped for it and are still down, but nothing is in progress. The power-off
    /// waits, or was called off.
    GuestsAreDown,
    /// Its `before_off` has begun, or its guests are leaving.
    Leaving,
    /// The power-off was requested, and the host is still a member.
    Requested,
}

impl PowerOffProgress {
    pub fn has_begun(self) -> bool {
        self != PowerOffProgress::NotBegun
    }

    pub fn is_requested(self) -> bool {
        self == PowerOffProgress::Requested
    }
}

impl Ledger {
    pub fn power_off_progress(&self, host: &HostName) -> PowerOffProgress {
        if self.stopping().contains(host) {
            PowerOffProgress::Requested
        } else if self.is_leaving(host) {
            PowerOffProgress::Leaving
        } else if self.stopped_for_power_off(host).is_some() {
            PowerOffProgress::GuestsAreDown
        } else {
            PowerOffProgress::NotBegun
        }
    }

    /// Whether `spot` is running hooks, moving guests or waiting for the host to go off. Unlike
    /// [`Ledger::power_off_progress`] it does not search the guests, so it may be asked for each
    /// of them.
    pub fn is_leaving(&self, host: &HostName) -> bool {
        self.stopping().contains(host)
            || self.operation(&Move::PowerOff(host.clone())).is_some()
            || self.draining(host)
            || self.host(host).prepares_sleep()
    }

    /// The hosts whose power-off is [`PowerOffProgress::Requested`].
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
            .filter(|guest| guest.stopped_by_command().is_none())
            .filter(|guest| !guest.is_stopped_after_maintenance())
            .filter_map(GuestRecord::stopped)
            .filter(|(stop, how)| {
                stop.host == *host && !matches!(how, StopCause::WithHost | StopCause::ByPolicy)
            })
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
