//! `spot reload`: has the service read `spot.yaml` and the policies again, and tells what came of
//! it. `systemctl reload spot` runs this command, so it fails when the reload does.

use spot_planner::status::ServiceTrouble;
use spot_remote::control::{Admin, ControlError};

use crate::client;
use crate::config::Config;
use crate::terminal::{Exit, hints, output};

pub async fn reload(config: &Config) -> anyhow::Result<Exit> {
    let Some(mut client) = client::connect_service(config).await? else {
        let sentence = "no service runs, so there is nothing to reload".to_owned();
        let remedy = "systemctl start spot".to_owned();
        anyhow::bail!("{sentence}; {remedy}");
    };
    let (exit, said) = match client.admin::<Vec<ServiceTrouble>>(Admin::Reload).await {
        Ok(warnings) => {
            let reloaded =
                ["The service has reloaded spot.yaml, and reads the policies again.".to_owned()]
                    .into_iter();
            (Exit::Success, reloaded.chain(warnings.iter().map(with_its_remedy)).collect())
        }
        Err(ControlError::Refused(refused)) => (Exit::Failure, vec![with_its_remedy(&refused)]),
        Err(error) => return Err(client::with_remedy(error)),
    };
    for line in said {
        output::line(&output::plain(&line))?;
    }
    Ok(exit)
}

fn with_its_remedy(ServiceTrouble { sentence, remedy }: &ServiceTrouble) -> String {
    hints::adapt_commands(&format!("{sentence}; {remedy}"))
}
