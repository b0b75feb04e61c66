//! Requests that concern the service's own process and not the cluster. They are taken only at the
//! socket, because they read files and run programs on its machine.

use serde::{Deserialize, Serialize};
use spot_model::{HostName, WolTargets};
use spot_planner::status::ServiceTrouble;
use tokio::sync::oneshot;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "do", rename_all = "snake_case")]
pub enum Admin {
    /// Reads spot.yaml and the policies again. The answer is a list of warnings.
    Reload,
    /// Runs a check of spot.yaml. The answer is `{"Ok": in use}` or `{"Err": why}`.
    Check { host: HostName, check: String },
    /// Looks for the program of a hook. The answer is null, or the path that cannot be run.
    FindHook { host: HostName, hook: String },
    /// Checks whether these wake-up packets could be sent. The answer has an error for each host
    /// whose packets could not.
    CheckSenders { targets: WolTargets },
}

#[derive(Debug)]
pub struct AdminRequest {
    pub what: Admin,
    pub reply_to: oneshot::Sender<Result<serde_json::Value, ServiceTrouble>>,
}
