//! Whether the MQTT broker of Home Assistant accepts the login in `spot.yaml`.

use spot_messages::BlockCode;
use spot_remote::home_assistant::try_login;

use super::{DoctorFindings, FindingState};
use crate::config::Config;

pub(super) async fn home_assistant(config: &Config, findings: &mut DoctorFindings) {
    let Some(settings) = &config.home_assistant else { return };
    let how = format!("connecting to {}:{} once", settings.broker, settings.port);
    let mut results = findings.start("home_assistant", how);

    match try_login(settings).await {
        Ok(()) => results.good("Home Assistant's MQTT broker accepts spot's login"),
        Err(problem) if problem.code == BlockCode::MqttLoginRefused => {
            results.add_block(FindingState::Fault, *problem);
        }
        // The broker may run in a guest that sleeps.
        Err(problem) => results.add_block(FindingState::Unknown, *problem),
    }
}
