//! Which guests are in use, and for how long `spot` waits for them.

use std::collections::BTreeMap;

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_messages::list;
use spot_model::history::rate_in_words;
use spot_model::{LoadFigures, LoadSample, Vmid};

use crate::facts::usage::activity::{load_record, use_state};
use crate::facts::usage::load::UseState;
use crate::facts::usage::settings::thresholds;
use crate::facts::usage::waits;
use crate::plan::context::PlanContext;

/// The use of one guest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GuestUse {
    /// While it is quiet: when the use is over unless it goes on.
    pub over_at: Option<Timestamp>,
    /// Whether a stop or a restart waits for it now.
    pub awaited: bool,
    /// Until when that waits at the latest, if the wait has a limit.
    pub limit: Option<Timestamp>,
    /// The share of its processors from which it has load, if that counts.
    pub cpu_percent: Option<u32>,
    /// The traffic from which it has load, if that counts.
    pub bytes_per_second: Option<u64>,
    /// The same for what it sends over the network.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sent_bytes_per_second: Option<u64>,
    /// The same for what it receives.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub received_bytes_per_second: Option<u64>,
    /// Its last load that reached one of these thresholds; absent if its signal shows the use.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub measured: Option<MeasuredUse>,
}

/// What a guest in use was measured to draw.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MeasuredUse {
    /// The share of its processors that was busy, rounded.
    pub cpu_percent: u32,
    /// Its traffic over network cards and disks.
    pub bytes_per_second: u64,
    /// The part of that which it sent over the network.
    pub sent_bytes_per_second: u64,
    /// The part which it received.
    #[serde(default)]
    pub received_bytes_per_second: u64,
}

impl From<LoadFigures> for MeasuredUse {
    fn from(figures: LoadFigures) -> MeasuredUse {
        MeasuredUse {
            cpu_percent: (figures.load().cpu * 100.0).round() as u32,
            bytes_per_second: figures.bytes_per_second.unwrap_or(0),
            sent_bytes_per_second: figures.sent_per_second.unwrap_or(0),
            received_bytes_per_second: figures.received_per_second.unwrap_or(0),
        }
    }
}

impl GuestUse {
    /// The words beside the name of the guest.
    pub fn label(&self) -> &'static str {
        if self.over_at.is_some() { "in use a moment ago" } else { "in use" }
    }

    /// Each measurement that has reached its threshold: `18 % CPU (busy from 10 %)`.
    pub fn evidence(&self) -> Option<String> {
        let measured = self.measured?;
        let reached = |threshold: Option<u64>, rate: u64| {
            let threshold = threshold.filter(|threshold| rate >= *threshold)?;
            Some((rate_in_words(rate), rate_in_words(threshold)))
        };

        let cpu = self
            .cpu_percent
            .filter(|threshold| measured.cpu_percent >= *threshold)
            .map(|from| format!("{} % CPU (busy from {from} %)", measured.cpu_percent));
        let traffic = reached(self.bytes_per_second, measured.bytes_per_second)
            .map(|(rate, from)| format!("{rate} of network and disk traffic (busy from {from})"));
        let sent = reached(self.sent_bytes_per_second, measured.sent_bytes_per_second)
            .map(|(rate, from)| format!("{rate} sent (busy from {from})"));
        let received = reached(self.received_bytes_per_second, measured.received_bytes_per_second)
            .map(|(rate, from)| format!("{rate} received (busy from {from})"));

        let evidence = list(cpu.into_iter().chain(traffic.or(sent).or(received)));
        (!evidence.is_empty()).then_some(evidence)
    }
}

/// The guests that are in use. The plan is made again when a use is over or reaches its limit.
pub fn guests_in_use(ctx: &PlanContext<'_>) -> BTreeMap<Vmid, GuestUse> {
    let mut in_use = BTreeMap::new();
    for guest in ctx.seen.activity.guests.keys().filter_map(|vmid| ctx.guest(*vmid)) {
        let over_at = match use_state(ctx, guest) {
            UseState::Active => None,
            UseState::Paused { over_at } => Some(over_at),
            UseState::Uncertain | UseState::Unused => continue,
        };

        let outside_windows = waits::outside_windows(ctx, guest).map(|wait| wait.limit);
        let of_sleep = ctx.use_limits.get(&guest.vmid).copied();
        let limit = of_sleep.into_iter().chain(outside_windows).flatten().min();
        for at in [over_at, limit].into_iter().flatten() {
            ctx.set_timer(at);
        }

        let thresholds = thresholds(ctx, guest);
        let measured = load_record(ctx, guest)
            .filter(|record| !matches!(record.sample, LoadSample::Use | LoadSample::Unreadable))
            .and_then(|record| record.last_load)
            .map(MeasuredUse::from);
        in_use.insert(
            guest.vmid,
            GuestUse {
                over_at,
                awaited: of_sleep.or(outside_windows).is_some(),
                limit,
                cpu_percent: thresholds.whole_cpu_percent(),
                bytes_per_second: thresholds.bytes_per_second,
                sent_bytes_per_second: thresholds.sent_per_second,
                received_bytes_per_second: thresholds.received_per_second,
                measured,
            },
        );
    }
    in_use
}
