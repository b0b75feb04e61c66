//! `spot reload`: has the service read `spot.yaml` and the policies again, and tells what came of
//! it. `systemctl reload spot` runs this command, so it fails when the reload does.

use serde::de::DeserializeOwned;
use spot_planner::status::ServiceTrouble;
use spot_remote::control::{Admin, ControlError};

use crate::client;
use crate::config::Config;
use crate::terminal::{Exit, hints, output};

pub async fn reload(config: &Config) -> anyhow::Result<Exit> {
    // `spot.yaml` comes first, because it may name another source of policies.
    let settings = request::<Vec<ServiceTrouble>>(config, Admin::Reload).await?;
    let policy_trouble = request(config, Admin::ReloadPolicies).await?.unwrap_or_else(Some);

    match &settings {
        Ok(warnings) if warnings.is_empty() => output::line(match policy_trouble {
            None => "The service has reloaded spot.yaml and the policies.",
            Some(_) => "The service has reloaded spot.yaml, but not the policies:",
        })?,
        Ok(warnings) => {
            output::line("The service has reloaded spot.yaml, with these warnings:")?;
            warnings.iter().try_for_each(print_trouble)?;
        }
        Err(refusal) => print_trouble(refusal)?,
    }
    policy_trouble.iter().try_for_each(print_trouble)?;

    Ok(if settings.is_ok() && policy_trouble.is_none() { Exit::Success } else { Exit::Failure })
}

/// The response of the service, or why it refused.
async fn request<T: DeserializeOwned>(
    config: &Config,
    what: Admin,
) -> anyhow::Result<Result<T, ServiceTrouble>> {
    let Some(mut client) = client::connect_service(config).await? else {
        anyhow::bail!("no service runs, so there is nothing to reload; systemctl start spot");
    };

    match client.admin(what).await {
        Ok(response) => Ok(Ok(response)),
        Err(ControlError::Refused(refusal)) => Ok(Err(refusal)),
        Err(error) => Err(client::with_remedy(error)),
    }
}

fn print_trouble(ServiceTrouble { sentence, remedy }: &ServiceTrouble) -> anyhow::Result<()> {
    let line = hints::adapt_commands(&format!("{sentence}; {remedy}"));
    Ok(output::line(&output::escaped(&line))?)
}
