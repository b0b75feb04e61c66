//! What a guest draws: its idle load, and the load of a habit or a script that replaces it.

use fastrand::Rng;
use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::Vmid;

use super::notations::{Rate, Share};

/// The share of its processors that a guest without an `idle_load` uses (recorded).
const QUIET_CPU: f64 = 0.0111015205357642;
/// An idle load is up to this much higher or lower in each report.
const WAVERS_BY: f64 = 0.25;

/// `idle_load` of a guest: what it draws while nobody uses it.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
pub struct IdleLoad {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cpu: Option<Share>,
    /// What it sends.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub network: Option<Rate>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub received: Option<Rate>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub disk: Option<Rate>,
}

/// A share of a guest's processors, and rates in bytes per second.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Draw {
    pub cpu: f64,
    pub sent: f64,
    pub received: f64,
    pub disk: f64,
}

impl Draw {
    pub(crate) const QUIET: Draw = Draw { cpu: QUIET_CPU, sent: 0.0, received: 0.0, disk: 0.0 };

    /// Over its network cards and disks together.
    pub fn traffic(self) -> f64 {
        self.sent + self.received + self.disk
    }

    /// Each of its values combined with that of `other`.
    pub(crate) fn zip(self, other: Draw, combine: impl Fn(f64, f64) -> f64) -> Draw {
        Draw {
            cpu: combine(self.cpu, other.cpu),
            sent: combine(self.sent, other.sent),
            received: combine(self.received, other.received),
            disk: combine(self.disk, other.disk),
        }
    }
}

/// The bytes per second that a host sends and receives besides its guests.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct HostNetwork {
    pub sent: u64,
    pub received: u64,
}

/// The values that a habit or a script has set. Each replaces that of the idle load.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct SetLoad {
    pub cpu: Option<f64>,
    pub sent: Option<f64>,
    pub received: Option<f64>,
    pub disk: Option<f64>,
}

impl SetLoad {
    pub fn of(cpu: Option<Share>, [sent, received, disk]: [Option<Rate>; 3]) -> SetLoad {
        let value = |rate: Option<Rate>| rate.map(|rate| rate.0 as f64);
        SetLoad {
            cpu: cpu.map(|share| share.0),
            sent: value(sent),
            received: value(received),
            disk: value(disk),
        }
    }

    /// These values, and those of `earlier` where it has none.
    pub fn or(self, earlier: SetLoad) -> SetLoad {
        SetLoad {
            cpu: self.cpu.or(earlier.cpu),
            sent: self.sent.or(earlier.sent),
            received: self.received.or(earlier.received),
            disk: self.disk.or(earlier.disk),
        }
    }

    pub fn over(self, idle: Draw) -> Draw {
        Draw {
            cpu: self.cpu.unwrap_or(idle.cpu),
            sent: self.sent.unwrap_or(idle.sent),
            received: self.received.unwrap_or(idle.received),
            disk: self.disk.unwrap_or(idle.disk),
        }
    }
}

/// The load of one guest, apart from its bursts and spikes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct GuestLoad {
    idle: Option<Draw>,
    /// Its idle load in the month before the start.
    pub idle_before_start: Draw,
    pub set: SetLoad,
    /// The factor by which the idle load wavers in the present report.
    waver: f64,
}

impl GuestLoad {
    pub fn new(idle: Option<IdleLoad>) -> GuestLoad {
        let draw = |IdleLoad { cpu, network, received, disk }| {
            SetLoad::of(cpu, [network, received, disk]).over(Draw::QUIET)
        };
        let idle = idle.map(draw);
        let idle_before_start = idle.unwrap_or(Draw::QUIET);
        GuestLoad { idle, idle_before_start, set: SetLoad::default(), waver: 1.0 }
    }

    pub fn change_idle(&mut self, changes: SetLoad) {
        self.idle = Some(changes.over(self.idle()));
    }

    /// The `idle_load` of its file or of an event, or nothing.
    pub fn stated_idle(&self) -> Draw {
        self.idle.unwrap_or_default()
    }

    /// What it draws on average while nobody uses it.
    pub fn idle(&self) -> Draw {
        self.idle.unwrap_or(Draw::QUIET)
    }

    /// What it draws on average, or during a burst.
    pub fn steady(&self) -> Draw {
        self.set.over(self.idle())
    }

    /// What it draws on average between two bursts.
    pub fn between_bursts(&self) -> Draw {
        self.idle().zip(self.steady(), f64::min)
    }

    /// What it draws at this moment.
    pub fn present(&self, is_between_bursts: bool) -> Draw {
        let idle = self.idle().zip(Draw::default(), |value, _| value * self.waver);
        let steady = self.set.over(Draw { cpu: idle.cpu.min(1.0), ..idle });
        if is_between_bursts { idle.zip(steady, f64::min) } else { steady }
    }

    /// Lets the idle load waver. The factor depends only on the guest and the time.
    pub fn waver(&mut self, guest: Vmid, now: Timestamp) {
        if self.idle.is_some() {
            let seed = (u64::from(guest.0) << 32) ^ now.as_second().cast_unsigned();
            self.waver = 1.0 + WAVERS_BY * (2.0 * Rng::with_seed(seed).f64() - 1.0);
        }
    }
}
