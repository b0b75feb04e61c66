//! What `spot edit` learns from the service on this machine, if there is one.
//!
//! The service itself is asked where it reads its policies, because `spot.yaml` may have changed
//! since it was loaded. That file only names the socket, and is never reloaded from here: `mode:
//! act` may be waiting in it.

use std::path::Path;
use std::time::Duration;

use serde::de::DeserializeOwned;
use spot_planner::status::{ServiceTrouble, Status};
use spot_remote::control::{Admin, ControlError, PolicyLocation, Query};

use super::whole_policy::WholePolicy;
use crate::client;
use crate::config::Config;
use crate::config_path::ConfigPath;
use crate::terminal::output::escaped;

/// A service that hangs must not keep its owner from editing the policy.
const LOCATED_WITHIN: Duration = Duration::from_secs(10);

pub enum Installation {
    /// There is no `spot.yaml` that this user can read.
    Unknown,
    Stopped(Config),
    Running(Config, PolicyLocation),
    /// A service may run, but could not be asked.
    Unreachable(Config, anyhow::Error),
}

impl Installation {
    pub async fn find(path: &ConfigPath) -> Installation {
        let config =
            Config::read_without_secrets(&path.path).ok().or_else(|| Config::salvage(&path.path));
        let Some(config) = config else { return Installation::Unknown };

        let located = tokio::time::timeout(LOCATED_WITHIN, request(&config, Admin::LocatePolicies))
            .await
            .unwrap_or_else(|_late| Err(client::with_remedy(ControlError::TimedOut)));
        match located {
            Ok(Some(location)) => Installation::Running(config, location),
            Ok(None) => Installation::Stopped(config),
            Err(why) => Installation::Unreachable(config, why),
        }
    }

    /// Where the service reads its policies, or will read them once it runs.
    pub fn location(&self) -> Option<PolicyLocation> {
        match self {
            Installation::Unknown => None,
            Installation::Running(_, location) => Some(location.clone()),
            Installation::Stopped(config) | Installation::Unreachable(config, _) => {
                Some(PolicyLocation::from(&config.policies))
            }
        }
    }

    /// The service's policy, if `file` is part of it.
    pub fn policy_with(&self, file: &Path) -> Option<WholePolicy> {
        let PolicyLocation::Path(source) = self.location()? else { return None };
        WholePolicy::containing(Path::new(&source), file)
    }

    /// The status of the running service, if `file` is part of its policy.
    pub async fn status_for(&self, file: &Path) -> Option<Status> {
        let Installation::Running(config, _) = self else { return None };
        self.policy_with(file)?;
        client::query_service(config, Query::Status).await.ok().flatten()
    }

    /// What the running service reads, if that does not include `file`.
    pub fn other_source(&self, file: &Path) -> Option<String> {
        let Installation::Running(_, location) = self else { return None };
        let sentence = match location {
            PolicyLocation::Path(_) if self.policy_with(file).is_some() => return None,
            PolicyLocation::Path(path) => {
                format!("The running service does not read this file, but {path}.")
            }
            PolicyLocation::Git { repository, branch, .. } => format!(
                "The running service reads the branch {branch} of {repository}, so this takes \
                 effect only once it is committed and pushed there."
            ),
        };
        Some(escaped(&sentence))
    }

    /// Waits until the saved `file` is in force, and returns a sentence about the result. `None` if
    /// no service runs.
    pub async fn put_in_force(&self, file: &Path) -> Option<String> {
        if self.policy_with(file).is_none() {
            return self.other_source(file);
        }
        let not_asked = |why: &anyhow::Error| {
            format!("The service could not be asked whether it is in force: {why:#}")
        };

        let sentence = match self {
            Installation::Unknown | Installation::Stopped(_) => return None,
            Installation::Unreachable(_, why) => not_asked(why),
            Installation::Running(config, _) => {
                match request::<Option<ServiceTrouble>>(config, Admin::ReloadPolicies).await {
                    Ok(None) => return None,
                    Ok(Some(None)) => "The new policy is in force.".to_owned(),
                    Ok(Some(Some(ServiceTrouble { sentence, remedy }))) => {
                        format!("However, {sentence}; {remedy}")
                    }
                    Err(why) => not_asked(&why),
                }
            }
        };
        Some(escaped(&sentence))
    }
}

/// The response of the service; `None` if none runs.
async fn request<T: DeserializeOwned>(config: &Config, what: Admin) -> anyhow::Result<Option<T>> {
    let Some(mut client) = client::connect_service(config).await? else { return Ok(None) };
    client.admin(what).await.map(Some).map_err(client::with_remedy)
}
