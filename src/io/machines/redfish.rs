//! A BMC that speaks Redfish: whether its machine is on, what it draws, and switching it on.
//!
//! Names are those of DMTF's schemas `ComputerSystem`, `Chassis`, `Power` and `EnvironmentMetrics`.
//! The only reset that is ever requested is `On`.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use serde_json::Value;
use spot_backend::TransportError;
use spot_backend::link::{MachineLink, WebCall, WebReply};
use spot_model::request::RequestResult;
use url::{Position, Url};

use super::reading::PowerReading;
use super::setup::HttpEndpoint;
use super::web;

/// Older BMCs take many seconds for the TLS handshake alone.
pub const CONNECT_LIMIT: Duration = Duration::from_secs(20);
/// The limit of a whole call. It is longer than [`CONNECT_LIMIT`], so that a dead BMC fails as
/// unreached, and its request is known not to have arrived.
const LIMIT: Duration = Duration::from_secs(25);
const REDIRECTS_AT_MOST: usize = 3;
pub const SYSTEMS: &str = "/redfish/v1/Systems";

/// The paths found at each BMC, by its name. They are remembered to save requests, because each
/// request is a login, which some BMCs log.
#[derive(Clone, Default)]
pub struct KnownPaths(Rc<RefCell<BTreeMap<String, BmcPaths>>>);

#[derive(Clone)]
struct BmcPaths {
    system: String,
    /// The resource with the watts, and where they are in it.
    watts: Option<(String, &'static str)>,
}

pub struct RedfishBmc<'a, L> {
    pub link: &'a L,
    pub name: &'a str,
    pub url: &'a HttpEndpoint,
    pub paths: &'a KnownPaths,
}

impl<L: MachineLink> RedfishBmc<'_, L> {
    pub async fn read(&self) -> Result<PowerReading, String> {
        let system = self.system().await?;
        let off = Some(self.shows_off(&system)?);
        Ok(PowerReading { off, milliwatts: self.milliwatts(&system).await })
    }

    pub async fn is_off(&self) -> Result<bool, String> {
        self.shows_off(&self.system().await?)
    }

    fn shows_off(&self, system: &Value) -> Result<bool, String> {
        let state = system["PowerState"]
            .as_str()
            .ok_or_else(|| format!("{} shows no power state", self.name))?;
        Ok(state == "Off")
    }

    /// Switches the machine on. Nothing is sent if it is on already, because many BMCs would
    /// refuse.
    pub async fn switch_on(&self) -> Result<(), RequestResult> {
        let system =
            self.system().await.map_err(|sentence| RequestResult::Undelivered { sentence })?;
        if matches!(system["PowerState"].as_str(), Some("On" | "PoweringOn")) {
            return Ok(());
        }

        let Some(target) = system["Actions"]["#ComputerSystem.Reset"]["target"].as_str() else {
            let sentence = format!("{} offers no action to switch on", self.name);
            return Err(RequestResult::Refused { sentence });
        };

        let reset = self.url.at(target).post(r#"{"ResetType":"On"}"#);
        let (call, reply) = self.send(&reset).await.map_err(web::unanswered)?;
        web::accepted(&call, &reply)
    }

    /// Follows redirects that keep scheme, host and port: many BMCs add a slash at the end.
    async fn send(&self, request: &HttpEndpoint) -> Result<(WebCall, WebReply), TransportError> {
        let mut call = request.call(self.name, LIMIT);
        let mut reply = self.link.fetch(call.clone()).await?;
        for _ in 0..REDIRECTS_AT_MOST {
            let Some(target) = same_origin_redirect(&call, &reply) else { break };
            call.url = target;
            reply = self.link.fetch(call.clone()).await?;
        }
        Ok((call, reply))
    }

    /// The resource, and the path at which it was found in the end.
    async fn get(&self, path: &str) -> Result<(Value, String), String> {
        let (call, reply) =
            self.send(&self.url.at(path)).await.map_err(|error| error.to_string())?;
        let found = Url::parse(&call.url).map(|url| url[Position::BeforePath..].to_owned());
        Ok((web::document(&call, &reply)?, found.unwrap_or_else(|_| path.to_owned())))
    }

    fn known(&self) -> Option<BmcPaths> {
        self.paths.0.borrow().get(self.name).cloned()
    }

    /// The system that the address names, or the only one of the BMC.
    async fn system(&self) -> Result<Value, String> {
        let path = match self.known() {
            Some(known) => known.system,
            None => self.find_system().await?,
        };
        let found = self.get(&path).await;

        let mut paths = self.paths.0.borrow_mut();
        // After a failure everything is looked up again: new firmware may have moved it.
        let watts = paths.remove(self.name).and_then(|known| known.watts);
        let (document, system) = found?;
        paths.insert(self.name.to_owned(), BmcPaths { system, watts });
        Ok(document)
    }

    async fn find_system(&self) -> Result<String, String> {
        let name = self.name;
        let named = self.url.path();
        if named.trim_end_matches('/').len() > SYSTEMS.len() {
            return Ok(named);
        }

        let (systems, _) = self.get(SYSTEMS).await?;
        let paths: Vec<&str> = systems["Members"]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(|member| member["@odata.id"].as_str())
            .collect();
        match paths.as_slice() {
            [only] => Ok((*only).to_owned()),
            [] => Err(format!("{name} lists no system")),
            many => Err(format!(
                "{name} has several systems; end its address with one: {}",
                many.join(", ")
            )),
        }
    }

    async fn milliwatts(&self, system: &Value) -> Option<u64> {
        if let Some((path, pointer)) = self.known().and_then(|known| known.watts)
            && let Ok((found, _)) = self.get(&path).await
        {
            return found.pointer(pointer).and_then(web::milliwatts);
        }

        let chassis = system["Links"]["Chassis"][0]["@odata.id"].as_str()?;
        let (chassis, _) = self.get(chassis).await.ok()?;

        // Newer BMCs have `EnvironmentMetrics`, older ones only `Power`.
        for (resource, pointer) in [
            ("EnvironmentMetrics", "/PowerWatts/Reading"),
            ("Power", "/PowerControl/0/PowerConsumedWatts"),
        ] {
            if let Some(path) = chassis[resource]["@odata.id"].as_str()
                && let Ok((found, path)) = self.get(path).await
                && let Some(milliwatts) = found.pointer(pointer).and_then(web::milliwatts)
            {
                if let Some(known) = self.paths.0.borrow_mut().get_mut(self.name) {
                    known.watts = Some((path, pointer));
                }
                return Some(milliwatts);
            }
        }
        None
    }
}

/// Where a redirect leads, if that is the same server. Any other would get the password.
fn same_origin_redirect(call: &WebCall, reply: &WebReply) -> Option<String> {
    if !matches!(reply.status, 301 | 302 | 307 | 308) {
        return None;
    }

    let location = reply.location.as_ref()?;
    let from = Url::parse(&call.url).ok()?;
    let target = from.join(location).ok()?;
    (target.origin() == from.origin()).then(|| target.into())
}
