//! The document of `spot plan`.

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_messages::{ModeCode, Purpose};
use spot_model::HostName;

use super::{BlockView, CarrierView, ImmobileGuestView, Status, VERSION, WakeAheadView};
use crate::plan::Plan;

/// `spot plan`: the moves of the last turn, and what blocks the others.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Plan")]
pub struct PlanView {
    pub version: u32,
    pub cluster: Option<String>,
    pub at: Timestamp,
    pub mode: ModeCode,
    pub moves: Vec<MoveView>,
    /// Wakes planned for the next windows.
    pub ahead: Vec<WakeAheadView>,
    pub holds: Vec<BlockView>,
    pub forecasts: Vec<ImmobileGuestView>,
    /// The hosts that stay on for guests when all windows and leases have ended.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub night: Vec<CarrierView>,
    pub revisit_at: Option<Timestamp>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MoveView {
    pub purpose: Purpose,
    pub host: HostName,
    pub because: String,
    /// The next requests, one sentence each; empty while requests are in progress.
    pub requests: Vec<String>,
}

impl PlanView {
    pub fn of(plan: &Plan, status: &Status) -> PlanView {
        let moves = plan.moves.iter().map(|planned| MoveView {
            purpose: Purpose(planned.purpose.to_string()),
            host: planned.purpose.host().clone(),
            because: planned.because.clone(),
            requests: planned.requests.iter().map(ToString::to_string).collect(),
        });
        PlanView {
            version: VERSION,
            cluster: status.cluster.clone(),
            at: status.at,
            mode: status.mode.clone(),
            moves: moves.collect(),
            ahead: status.hosts.iter().filter_map(|host| host.ahead.clone()).collect(),
            holds: status.holds.clone(),
            forecasts: status.forecasts.clone(),
            night: status.night.clone(),
            revisit_at: plan.revisit_at,
        }
    }
}
