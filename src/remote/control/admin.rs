//! Requests that concern the service's own process and not the cluster. They are taken only at the
//! socket, because they read files and run programs on its machine.

use serde::{Deserialize, Serialize};
use spot_io::policy_source::PolicyOrigin;
use spot_model::{HostName, WolTargets};
use spot_planner::status::ServiceTrouble;
use tokio::sync::oneshot;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "do", rename_all = "snake_case")]
pub enum Admin {
    /// Reads spot.yaml and the policies again. The answer is a list of warnings.
    Reload,
    /// Asks where the service reads its policies. The answer is a [`PolicyLocation`].
    LocatePolicies,
    /// Reads the policies again, but not spot.yaml. The answer comes when they are in force, and is
    /// null; or it says why they are not.
    ReloadPolicies,
    /// Runs a check of spot.yaml. The answer is `{"Ok": in use}` or `{"Err": why}`.
    Check { host: HostName, check: String },
    /// Looks for the program of a hook. The answer is null, or the path that cannot be run.
    FindHook { host: HostName, hook: String },
    /// Checks whether these wake-up packets could be sent. The answer has an error for each host
    /// whose packets could not.
    CheckSenders { targets: WolTargets },
}

/// Where a service reads its policies.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PolicyLocation {
    /// The absolute path of a directory or a file.
    Path(String),
    Git {
        repository: String,
        branch: String,
        path: String,
    },
}

impl From<&PolicyOrigin> for PolicyLocation {
    fn from(origin: &PolicyOrigin) -> PolicyLocation {
        match origin {
            PolicyOrigin::Folder(path) => {
                let absolute = std::path::absolute(path).unwrap_or_else(|_| path.clone());
                PolicyLocation::Path(absolute.to_string_lossy().into_owned())
            }
            PolicyOrigin::Branch(branch) => PolicyLocation::Git {
                repository: branch.repository(),
                branch: branch.name().to_owned(),
                path: branch.path().to_owned(),
            },
        }
    }
}

#[derive(Debug)]
pub struct AdminRequest {
    pub what: Admin,
    pub reply_to: oneshot::Sender<Result<serde_json::Value, ServiceTrouble>>,
}
