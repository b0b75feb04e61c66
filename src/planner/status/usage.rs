//! The load and approximate power draw of a host, from API answers that are read anyway.
//!
//! The power draw is measured, or lies between `idle` and `busy` of the policy's `watts`, depending
//! on the CPU load.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_model::{HostName, Observation, ObservedHost, Question};
use spot_policy::{HostSettings, Watts};

use crate::facts::input::watts::known_watts;
use crate::ledger::{AttemptKind, Ledger};
use crate::plan::{HostState, MAX_METER_READING_AGE, WakeStage};

/// Unknown values are `null`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Usage {
    pub cpu_percent: Option<u64>,
    pub memory_used_bytes: Option<u64>,
    pub memory_total_bytes: Option<u64>,
    pub watts: Option<u64>,
    /// Whether a plug or BMC has measured them; otherwise they are estimated.
    pub measured: bool,
}

/// What a host draws now.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct PowerDraw {
    pub watts: f64,
    pub measured: bool,
}

/// What a host draws now: the reading of its meter, or else an estimate from its load.
#[expect(clippy::cast_precision_loss, reason = "watts are within 0 and some thousands")]
pub fn power_draw(
    host: &HostName,
    state: HostState,
    settings: &HostSettings,
    (seen, ledger): (&Observation, &Ledger),
) -> Option<PowerDraw> {
    let record = ledger.host(host);
    // A reading from before the host went on or off says nothing about now.
    if let Some(meter) = &settings.watts.from
        && let Some(stamped) = seen.answers.get(&Question::Power(meter.clone()))
        && record.since.is_none_or(|since| stamped.asked.civil >= since)
        && let Some(power) = seen.power(meter, MAX_METER_READING_AGE)
        && let Some(milliwatts) = power.milliwatts
    {
        return Some(PowerDraw { watts: milliwatts as f64 / 1_000.0, measured: true });
    }

    // After a failed wake, further packets are no sign that the host is booting.
    let is_called_again = state == HostState::Waking(WakeStage::SendingPackets)
        && record.failure(AttemptKind::Wake).is_some();
    let state = if is_called_again { record.presence().into() } else { state };

    let load = Usage::of(seen.hosts.get(host), None).cpu_percent.unwrap_or(0);
    let watts = estimated_watts(state, &known_watts(settings, record)?, load)?;
    Some(PowerDraw { watts, measured: false })
}

impl Usage {
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "watts are within 0 and some thousands"
    )]
    pub(super) fn of(observed: Option<&ObservedHost>, draw: Option<PowerDraw>) -> Usage {
        let up = observed.filter(|observed| observed.member == Some(true));
        let memory = up.and_then(|observed| observed.memory);
        let cpu = up.and_then(|observed| observed.cpu).filter(|cpu| cpu.cores > 0);
        let percent = cpu.map(|cpu| (cpu.used_millicores / u64::from(cpu.cores) / 10).min(100));

        Usage {
            cpu_percent: percent,
            memory_used_bytes: memory.map(|memory| memory.used_bytes),
            memory_total_bytes: memory.map(|memory| memory.total_bytes),
            watts: draw.map(|draw| draw.watts.round() as u64),
            measured: draw.is_some_and(|draw| draw.measured),
        }
    }
}

/// The draw of a lost host is unknown: it may be running or off.
#[expect(clippy::cast_precision_loss, reason = "a percentage is small")]
fn estimated_watts(state: HostState, watts: &Watts, cpu_percent: u64) -> Option<f64> {
    let on = watts.idle + (watts.busy - watts.idle) * cpu_percent as f64 / 100.0;
    match state {
        HostState::On
        | HostState::Waking(_)
        | HostState::ShuttingDown(_)
        | HostState::ShutByOthers => Some(on),
        HostState::Off => Some(watts.off),
        HostState::Lost | HostState::Unknown => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn power_consumption_follows_state_and_load() {
        let watts = Watts { off: 2.0, idle: 40.0, busy: 140.0 };
        for (state, percent, draws_watts) in [
            (HostState::On, 0, Some(40.0)),
            (HostState::On, 25, Some(65.0)),
            (HostState::Waking(WakeStage::Booting), 0, Some(40.0)),
            (HostState::Off, 0, Some(2.0)),
            (HostState::Lost, 0, None),
            (HostState::Unknown, 0, None),
        ] {
            assert_eq!(
                estimated_watts(state, &watts, percent),
                draws_watts,
                "{state:?} at {percent} %"
            );
        }
    }
}
