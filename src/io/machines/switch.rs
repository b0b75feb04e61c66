//! Reads and switches a plug, a button or a meter.
//!
//! An accepted request proves nothing: Home Assistant answers 200 for a switch that is unavailable.
//! So a plug counts as switched on only when its state says so, wherever that can be read.

use serde_json::Value;
use spot_backend::link::MachineLink;
use spot_model::request::RequestResult;

use super::plug::{PLUG_LIMIT, SwitchTo, is_on};
use super::setup::{HttpValue, PowerAction, SwitchControl};
use super::shutdown::by_program;
use super::web;

impl SwitchControl {
    /// What the device measures; `None` if it has no meter. A device that does not answer is an
    /// error even then.
    pub(super) async fn milliwatts(
        &self,
        link: &impl MachineLink,
        name: &str,
    ) -> Result<Option<u64>, String> {
        let urls = match self {
            SwitchControl::Plug(plug) => return plug.milliwatts(link, name).await,
            SwitchControl::Urls(urls) => urls,
        };

        // The state is read only to find out whether the device answers.
        self.is_on(link, name).await?;

        let Some(meter) = &urls.meter else { return Ok(None) };
        let pointer = meter.json.as_deref().unwrap_or_default();
        let milliwatts = web::milliwatts(&value(link, name, meter).await?)
            .ok_or_else(|| format!("the response of {name} has no watts at `{pointer}`"))?;
        Ok(Some(milliwatts))
    }

    /// `None` if it has no state that can be read.
    async fn is_on(&self, link: &impl MachineLink, name: &str) -> Result<Option<bool>, String> {
        let state = match self {
            SwitchControl::Plug(plug) => return plug.is_on(link, name).await,
            SwitchControl::Urls(urls) => urls.state(),
        };
        let Some(state) = state else { return Ok(None) };

        let state = value(link, name, &state).await?;
        is_on(&state).map(Some).ok_or_else(|| match state.as_str() {
            Some(word @ ("unavailable" | "unknown")) => format!("the state of {name} is {word}"),
            Some(_) | None => format!("the state of {name} is neither on nor off"),
        })
    }

    pub(super) async fn switch_on(
        &self,
        link: &impl MachineLink,
        name: &str,
    ) -> Result<(), RequestResult> {
        self.switch(link, name, SwitchTo::On).await?;

        match self.is_on(link, name).await {
            Ok(Some(true) | None) => Ok(()),
            Ok(Some(false)) => Err(format!("{name} accepted the request and is still off")),
            Err(why) => Err(why),
        }
        .map_err(|sentence| RequestResult::Refused { sentence })
    }

    /// A refusal counts as ambiguous, because the plug may have switched off all the same. Only a
    /// request that was never delivered is known to have done nothing.
    pub(super) async fn switch_off(
        &self,
        link: &impl MachineLink,
        name: &str,
    ) -> Result<(), RequestResult> {
        self.switch(link, name, SwitchTo::Off).await.map_err(|result| match result {
            RequestResult::Refused { sentence } => RequestResult::Ambiguous { sentence },
            other => other,
        })
    }

    async fn switch(
        &self,
        link: &impl MachineLink,
        name: &str,
        target: SwitchTo,
    ) -> Result<(), RequestResult> {
        let (key, url) = match self {
            SwitchControl::Plug(plug) => return plug.switch(link, name, target).await,
            SwitchControl::Urls(urls) if target == SwitchTo::On => match &urls.on {
                Some(PowerAction::Run(words)) => {
                    return by_program(link, name, words, Vec::new()).await;
                }
                Some(PowerAction::Url(url)) => ("on", Some(url)),
                None => ("on", None),
            },
            SwitchControl::Urls(urls) => ("off", urls.off.as_ref()),
        };
        let Some(url) = url else {
            let sentence = format!("spot.yaml names no `{key}` for {name}");
            return Err(RequestResult::Undelivered { sentence });
        };

        web::request(link, url.call(name, PLUG_LIMIT)).await
    }
}

/// Reads one value. Without a JSON pointer, a body in plain text such as `on` is the value.
async fn value(link: &impl MachineLink, name: &str, source: &HttpValue) -> Result<Value, String> {
    let call = source.url.call(name, PLUG_LIMIT);
    let reply = link.fetch(call.clone()).await.map_err(|fault| fault.to_string())?;
    match (web::document(&call, &reply), &source.json) {
        (Ok(answer), Some(pointer)) => Ok(answer.pointer(pointer).cloned().unwrap_or_default()),
        (Err(_), None) if reply.status == 200 => Ok(reply.body.into()),
        (answer, _) => answer,
    }
}
