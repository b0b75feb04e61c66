//! The commands of Tasmota and of Shelly, as their makers document them.
//!
//! A plug is asked for its outlets before every switching, so that no outlet of a power strip is
//! ever taken for its only one. It is switched off with a timer of its own that switches it on
//! again, in case `spot` or the network is gone by then.
//!
//! In Tasmota every command, even a reading, ends a `Delay` early, and the rest of the `Backlog`
//! then runs. Shelly does not document whether a new command ends its timer, so that is read back.

use std::collections::BTreeMap;
use std::time::Duration;

use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::Value;
use spot_backend::TransportError;
use spot_backend::link::{MachineLink, WebCall};
use spot_messages::list;
use spot_model::machine::PLUG_OFF_DURATION;
use spot_model::request::RequestResult;

use super::setup::{PlugFirmware, SmartPlug};
use super::web;

/// A plug in a wireless network may need a second try.
pub const PLUG_LIMIT: Duration = Duration::from_secs(5);

/// The state that a plug is switched to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum SwitchTo {
    On,
    Off,
}

/// What a plug says about each of its outlets, by their numbers.
type Outlets = BTreeMap<u8, Value>;

/// `on`, `ON`, `true` and `1`, or their opposites.
pub fn is_on(state: &Value) -> Option<bool> {
    let word = state.as_str().map_or_else(|| state.to_string(), str::to_owned);
    match word.trim().to_ascii_lowercase().as_str() {
        "on" | "true" | "1" => Some(true),
        "off" | "false" | "0" => Some(false),
        _ => None,
    }
}

impl SmartPlug {
    /// Whether its outlet is on; `None` if the owner has given Tasmota other words for that.
    pub(super) async fn is_on(
        &self,
        link: &impl MachineLink,
        name: &str,
    ) -> Result<Option<bool>, String> {
        let outlets = self.outlets(link, name).await?;
        let outlet = &outlets[&self.chosen_outlet(name, &outlets)?];

        let on = is_on(outlet.get("output").unwrap_or(outlet));
        if on == Some(true)
            && outlet["timer_duration"].as_f64() == Some(PLUG_OFF_DURATION.as_secs_f64())
        {
            return Err(format!("the timer of {name} still runs, and may switch it off again"));
        }
        Ok(on)
    }

    /// What its outlet draws; `None` if it has no meter.
    pub(super) async fn milliwatts(
        &self,
        link: &impl MachineLink,
        name: &str,
    ) -> Result<Option<u64>, String> {
        let outlets = self.outlets(link, name).await?;
        let watts = match self.firmware {
            PlugFirmware::Shelly => {
                outlets[&self.chosen_outlet(name, &outlets)?].get("apower").cloned()
            }
            PlugFirmware::Tasmota => {
                let sensors = self.get(link, name, "/cm?cmnd=Status%208").await?;
                match sensors.pointer("/StatusSNS/ENERGY/Power") {
                    // A device without outlets is a meter without a relay.
                    Some(watts) if outlets.is_empty() => Some(sum(watts)),
                    Some(Value::Array(each)) if outlets.len() > 1 => {
                        let index =
                            usize::from(self.chosen_outlet(name, &outlets)?).saturating_sub(1);
                        Some(each.get(index).cloned().unwrap_or_default())
                    }
                    watts => {
                        // One meter serves the whole device, but the outlet must still exist.
                        self.chosen_outlet(name, &outlets)?;
                        watts.map(sum)
                    }
                }
            }
        };

        let unfit = || format!("the meter of {name} shows no usable figure");
        watts.map(|watts| web::milliwatts(&watts).ok_or_else(unfit)).transpose()
    }

    pub(super) async fn switch(
        &self,
        link: &impl MachineLink,
        name: &str,
        target: SwitchTo,
    ) -> Result<(), RequestResult> {
        let outlet = self
            .outlets(link, name)
            .await
            .and_then(|all| self.chosen_outlet(name, &all))
            .map_err(|sentence| RequestResult::Undelivered { sentence })?;

        let seconds = PLUG_OFF_DURATION.as_secs();
        let path = match (self.firmware, target) {
            (PlugFirmware::Shelly, SwitchTo::On) => format!("/rpc/Switch.Set?id={outlet}&on=true"),
            (PlugFirmware::Shelly, SwitchTo::Off) => {
                format!("/rpc/Switch.Set?id={outlet}&on=false&toggle_after={seconds}")
            }
            (PlugFirmware::Tasmota, SwitchTo::On) => format!("/cm?cmnd=Power{outlet}%20On"),
            (PlugFirmware::Tasmota, SwitchTo::Off) => {
                // `Delay` counts tenths of a second.
                let steps = format!("Power{outlet} Off;Delay {};Power{outlet} On", seconds * 10);
                format!("/cm?cmnd=Backlog%20{}", utf8_percent_encode(&steps, NON_ALPHANUMERIC))
            }
        };

        web::request(link, self.call(name, &path)).await
    }

    async fn outlets(&self, link: &impl MachineLink, name: &str) -> Result<Outlets, String> {
        let (path, prefix) = match self.firmware {
            PlugFirmware::Tasmota => ("/cm?cmnd=State", "POWER"),
            PlugFirmware::Shelly => ("/rpc/Shelly.GetStatus", "switch:"),
        };
        let status = self.get(link, name, path).await?;

        let numbered = |(key, value): (&String, &Value)| {
            let number = key.strip_prefix(prefix)?;
            // Tasmota gives a single outlet no number.
            Some((if number.is_empty() { 1 } else { number.parse().ok()? }, value.clone()))
        };
        Ok(status.as_object().into_iter().flatten().filter_map(numbered).collect())
    }

    /// The outlet that `spot.yaml` names, or the only one.
    fn chosen_outlet(&self, name: &str, outlets: &Outlets) -> Result<u8, String> {
        let numbers: Vec<u8> = outlets.keys().copied().collect();
        let all = list(&numbers);
        match (self.outlet, numbers.as_slice()) {
            (_, []) => Err(format!("{name} has no outlet that can be switched")),
            (None, [only]) => Ok(*only),
            (None, _) => Err(format!(
                "{name} has the outlets {all}; write the number of the right one as its `outlet` \
                 in spot.yaml"
            )),
            (Some(outlet), _) if numbers.contains(&outlet) => Ok(outlet),
            (Some(outlet), _) => {
                Err(format!("{name} has no outlet {outlet}, only {all}; correct it in spot.yaml"))
            }
        }
    }

    fn call(&self, name: &str, path: &str) -> WebCall {
        // Tasmota takes commands only from what looks like its own page.
        let referer = (self.firmware == PlugFirmware::Tasmota)
            .then(|| format!("http://{}/", self.url.address()));
        WebCall { referer, ..self.url.at(path).call(name, PLUG_LIMIT) }
    }

    async fn get(&self, link: &impl MachineLink, name: &str, path: &str) -> Result<Value, String> {
        let call = self.call(name, path);
        let reply = match (link.fetch(call.clone()).await, self.firmware) {
            (Ok(reply), PlugFirmware::Shelly) if reply.status == 401 => {
                return Err(format!(
                    "{name} asks for a password, and spot cannot log in to a Shelly; turn off \
                     its authentication, or switch it through Home Assistant"
                ));
            }
            (Ok(reply), _) => reply,
            (Err(TransportError::Lost(why)), PlugFirmware::Tasmota) => {
                return Err(format!(
                    "{why}; Tasmota answers only to its IP address or its own host name, unless \
                     `SetOption128 1` is set"
                ));
            }
            (Err(fault), _) => return Err(fault.to_string()),
        };

        let answer = web::document(&call, &reply)?;
        // Older versions of Tasmota refuse with the status 200.
        match answer["WARNING"].as_str() {
            Some(warning) if warning.starts_with("Need user") => {
                Err(format!("{name} needs its right `user` and `password` in spot.yaml"))
            }
            Some(_) | None => Ok(answer),
        }
    }
}

/// Tasmota lists the phases or channels of one meter separately.
fn sum(watts: &Value) -> Value {
    match watts.as_array() {
        Some(each) => each.iter().map(Value::as_f64).sum::<Option<f64>>().into(),
        None => watts.clone(),
    }
}
