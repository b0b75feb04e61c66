//! Tries the owner's checks, looks for hooks and checks the sender of wake-up packets on behalf of
//! `spot doctor`. Only the service can tell whether they work for its user and in its sandbox.

use serde_json::{Value, json};
use spot_backend::Waker;
use spot_io::checks;
use spot_model::{HostName, WolTargets};
use spot_planner::status::ServiceTrouble;

use crate::config::Config;
use crate::connect;

pub async fn check(config: &Config, host: &HostName, name: &str) -> Result<Value, ServiceTrouble> {
    ensure_known(config, host)?;
    let check = config.checks.get(name).ok_or_else(|| unknown(name))?;
    Ok(json!(checks::logged_busy(name, check, host).await))
}

pub fn find_hook(config: &Config, host: &HostName, name: &str) -> Result<Value, ServiceTrouble> {
    ensure_known(config, host)?;
    let hook = config.host_hooks.get(name).ok_or_else(|| unknown(name))?;
    Ok(json!(hook.missing_program(host)))
}

pub fn check_senders(config: &Config, targets: &WolTargets) -> Value {
    json!(connect::waker(config).check_senders(targets))
}

/// The name becomes part of a command or a URL, so it must be one of spot.yaml.
fn ensure_known(config: &Config, host: &HostName) -> Result<(), ServiceTrouble> {
    if config.host_names().contains(host) { Ok(()) } else { Err(unknown(host.as_str())) }
}

fn unknown(name: &str) -> ServiceTrouble {
    let sentence = format!("the spot.yaml that the service runs with does not have `{name}`");
    let remedy = "systemctl reload spot".to_owned();
    ServiceTrouble { sentence, remedy }
}
