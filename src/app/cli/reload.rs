//! `spot reload`: has the service read `spot.yaml` and the policies again, and tells what came of
//! it. `systemctl reload spot` runs this command, so it fails when the reload does.

use spot_planner::status::ServiceTrouble;
use spot_remote::control::{Admin, ControlError};

use crate::client;
use crate::config::Config;
use crate::terminal::{Exit, hints, output};

pub async fn reload(config: &Config) -> anyhow::Result<Exit> {
    let Some(mut client) = client::connect_service(config).await? else {
        anyhow::bail!("no service runs, so there is nothing to reload; systemctl start spot");
    };

    match client.admin::<Vec<ServiceTrouble>>(Admin::Reload).await {
        Ok(warnings) => {
            output::line(if warnings.is_empty() {
                "The service has reloaded spot.yaml and the policies."
            } else {
                "The service has reloaded spot.yaml, with these warnings:"
            })?;
            for warning in &warnings {
                print_trouble(warning)?;
            }
            Ok(Exit::Success)
        }
        Err(ControlError::Refused(refusal)) => {
            print_trouble(&refusal)?;
            Ok(Exit::Failure)
        }
        Err(error) => Err(client::with_remedy(error)),
    }
}

fn print_trouble(ServiceTrouble { sentence, remedy }: &ServiceTrouble) -> anyhow::Result<()> {
    let line = hints::adapt_commands(&format!("{sentence}; {remedy}"));
    Ok(output::line(&output::escaped(&line))?)
}
