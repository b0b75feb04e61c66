//! What a host draws: its measured averages, else the figures of its policy.

use spot_policy::{Host, Watts};

use crate::ledger::HostRecord;

/// What a host draws while it is on: the measured average, else `idle` of its policy.
pub fn while_on(settings: &Host, record: &HostRecord) -> Option<f64> {
    let measured = record.energy.watts_on().filter(|_| settings.watts.from.is_some());
    measured.or(settings.watts.figures.map(|watts| watts.idle))
}

/// The best figures for estimates. A measured average has the host's usual load in it.
pub fn figures(settings: &Host, record: &HostRecord) -> Option<Watts> {
    let (given, metered) = (settings.watts.figures, settings.watts.from.is_some());
    let idle = while_on(settings, record)?;
    let off = record.energy.watts_off().filter(|_| metered).or(given.map(|watts| watts.off));
    let average = record.energy.watts_on().filter(|_| metered);
    let busy = average.or(given.map(|watts| watts.busy))?;
    Some(Watts { off: off.unwrap_or(0.0).min(idle), idle, busy })
}
