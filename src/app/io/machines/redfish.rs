//! A BMC that speaks Redfish: whether its machine is on, what it draws, and switching it on.
//!
//! Names are those of DMTF's schemas `ComputerSystem`, `Chassis`, `Power` and `EnvironmentMetrics`.
//! The only reset that is ever requested is `On`.

use std::time::Duration;

use serde_json::Value;
use spot_backend::link::MachineLink;
use spot_model::request::RequestResult;

use super::setup::HttpEndpoint;
use super::web;

/// Older BMCs take seconds for each answer.
const LIMIT: Duration = Duration::from_secs(5);
const SYSTEMS: &str = "/redfish/v1/Systems";

async fn get(
    link: &impl MachineLink,
    name: &str,
    bmc: &HttpEndpoint,
    path: &str,
) -> Result<Value, String> {
    web::json(link, bmc.at(path).call(name, LIMIT)).await
}

/// The system that the address names, or the only one of the BMC.
async fn system(link: &impl MachineLink, name: &str, bmc: &HttpEndpoint) -> Result<Value, String> {
    let path = bmc.path();
    let named = path.trim_end_matches('/');
    if named.len() > SYSTEMS.len() {
        return get(link, name, bmc, named).await;
    }
    let systems = get(link, name, bmc, SYSTEMS).await?;
    let members = systems["Members"].as_array().into_iter().flatten();
    match members.filter_map(|one| one["@odata.id"].as_str()).collect::<Vec<_>>().as_slice() {
        [only] => get(link, name, bmc, only).await,
        [] => Err(format!("{name} lists no system")),
        many => Err(format!(
            "{name} has several systems; end its address with one: {}",
            many.join(", ")
        )),
    }
}

/// Whether the machine is off, and its milliwatts if the BMC measures them.
pub async fn read(
    link: &impl MachineLink,
    name: &str,
    bmc: &HttpEndpoint,
) -> Result<(bool, Option<u64>), String> {
    let system = system(link, name, bmc).await?;
    let state = system["PowerState"].as_str().ok_or(format!("{name} shows no power state"))?;
    Ok((state == "Off", milliwatts(link, name, bmc, &system).await))
}

async fn milliwatts(
    link: &impl MachineLink,
    name: &str,
    bmc: &HttpEndpoint,
    system: &Value,
) -> Option<u64> {
    let chassis = system["Links"]["Chassis"][0]["@odata.id"].as_str()?;
    let chassis = get(link, name, bmc, chassis).await.ok()?;
    // The first replaces the second, which older BMCs have.
    for (resource, pointer) in [
        ("EnvironmentMetrics", "/PowerWatts/Reading"),
        ("Power", "/PowerControl/0/PowerConsumedWatts"),
    ] {
        if let Some(path) = chassis[resource]["@odata.id"].as_str()
            && let Ok(found) = get(link, name, bmc, path).await
            && let Some(milliwatts) = found.pointer(pointer).and_then(web::milliwatts)
        {
            return Some(milliwatts);
        }
    }
    None
}

/// Switches the machine on, unless it is: many BMCs refuse that.
pub async fn switch_on(
    link: &impl MachineLink,
    name: &str,
    bmc: &HttpEndpoint,
) -> Result<(), RequestResult> {
    let system = system(link, name, bmc)
        .await
        .map_err(|sentence| RequestResult::Undelivered { sentence })?;
    if matches!(system["PowerState"].as_str(), Some("On" | "PoweringOn")) {
        return Ok(());
    }
    let Some(target) = system["Actions"]["#ComputerSystem.Reset"]["target"].as_str() else {
        return Err(RequestResult::Refused {
            sentence: format!("{name} offers no action to switch on"),
        });
    };
    web::request(link, bmc.at(target).post(r#"{"ResetType":"On"}"#).call(name, LIMIT)).await
}
