//! What `spot.yaml` says under `machines` and `ways`.

use std::collections::BTreeMap;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use spot_backend::Method;
use spot_backend::link::WebCall;
use spot_model::{
    Gap, HostName, MachineInfo, Observation, ObservedHost, PowerDeviceInfo, PowerDeviceKind,
};
use spot_pve::{Fingerprint, Secret};
use url::{Position, Url};

use crate::io::address::host_of;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MachinesConfig {
    pub machines: BTreeMap<HostName, MachineConfig>,
    pub ways: BTreeMap<String, PowerDevice>,
    /// The certificates of machines and ways, by name. Any other is verified by the system's CAs.
    pub pins: BTreeMap<String, Vec<Fingerprint>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MachineConfig {
    pub probe: MachineProbe,
    /// A backup server is shut down through its API unless this says otherwise.
    pub off: Option<ShutdownMethod>,
}

/// How to see that a machine serves.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MachineProbe {
    /// `NAME:PORT` takes connections.
    Tcp(String),
    Url(HttpEndpoint),
    /// The API of a Proxmox Backup Server, without a path.
    Pbs(HttpEndpoint),
}

/// How a machine is shut down.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ShutdownMethod {
    Url(HttpEndpoint),
    /// A program with an absolute path, and its arguments.
    Run(Vec<String>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PowerDevice {
    /// The BMC's address, or that of one of its systems.
    Redfish(HttpEndpoint),
    Ipmi {
        address: String,
        port: u16,
        user: String,
        password: Secret,
    },
    Urls(Box<HttpSwitch>),
}

/// A socket, a button or a meter.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HttpSwitch {
    pub on: Option<HttpEndpoint>,
    /// Takes the machine's power away.
    pub off: Option<HttpEndpoint>,
    pub meter: Option<Meter>,
    /// The machine is off while the meter shows less.
    pub off_below_milliwatts: Option<u64>,
    /// The way whose BMC is in the machine behind this socket.
    pub bmc: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Meter {
    pub url: HttpEndpoint,
    /// Where the watts are in the answer; without it, the answer is the number.
    pub json: Option<String>,
}

/// A request as `spot.yaml` describes it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HttpEndpoint {
    /// It may contain a key.
    pub url: Secret,
    pub method: Method,
    pub body: Option<String>,
    pub login: HttpAuth,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HttpAuth {
    None,
    Bearer(Secret),
    Basic(String, Secret),
    /// The ID and the secret of an API token of a Proxmox Backup Server.
    PbsToken(String, Secret),
}

impl MachinesConfig {
    pub fn is_empty(&self) -> bool {
        self.machines.is_empty() && self.ways.is_empty()
    }

    /// Adds what `spot.yaml` says to an observation. A host of the cluster never counts as a
    /// machine: it must not be powered off by the small safety check.
    pub fn describe(&self, seen: &mut Observation) {
        seen.ways = self.ways.iter().map(|(name, way)| (name.clone(), way.seen())).collect();
        for (name, machine) in &self.machines {
            let address = Some(machine.seen().address);
            let same = |host: &&ObservedHost| host.node == name.as_str() || host.address == address;
            match seen.hosts.values().filter(|host| host.listed).find(same) {
                Some(ObservedHost { node, .. }) => {
                    let why =
                        format!("it is {node}, a host of the cluster; remove it from `machines`");
                    seen.gaps.push(Gap { what: format!("machine {name}"), why });
                }
                None => drop(seen.machines.insert(name.clone(), machine.seen())),
            }
        }
    }

    /// The name or IP address of everything that is contacted, with the name of its entry.
    pub fn addresses(&self) -> Vec<(&str, String)> {
        let mut all = Vec::new();
        for (name, machine) in &self.machines {
            all.push((name.as_str(), machine.seen().address));
            if let Some(ShutdownMethod::Url(url)) = &machine.off {
                all.push((name.as_str(), url.address()));
            }
        }
        for (name, way) in &self.ways {
            let addresses = match way {
                PowerDevice::Redfish(url) => vec![url.address()],
                PowerDevice::Ipmi { address, .. } => vec![address.clone()],
                PowerDevice::Urls(switch) => {
                    let meter = switch.meter.iter().map(|meter| &meter.url);
                    switch
                        .on
                        .iter()
                        .chain(&switch.off)
                        .chain(meter)
                        .map(HttpEndpoint::address)
                        .collect()
                }
            };
            all.extend(addresses.into_iter().map(|address| (name.as_str(), address)));
        }
        all
    }
}

impl MachineConfig {
    pub fn seen(&self) -> MachineInfo {
        let address = match &self.probe {
            MachineProbe::Tcp(address) => host_of(address),
            MachineProbe::Url(url) | MachineProbe::Pbs(url) => url.address(),
        };
        let pbs = matches!(self.probe, MachineProbe::Pbs(_));
        MachineInfo { address, lists_tasks: pbs, stoppable: pbs || self.off.is_some() }
    }
}

impl PowerDevice {
    pub fn seen(&self) -> PowerDeviceInfo {
        let switch = match self {
            PowerDevice::Redfish(_) | PowerDevice::Ipmi { .. } => {
                let kind = PowerDeviceKind::Bmc;
                return PowerDeviceInfo { kind, sees_off: true, measures: true };
            }
            PowerDevice::Urls(switch) => switch,
        };
        let kind = match (&switch.on, &switch.off) {
            (Some(_), Some(_)) => PowerDeviceKind::Socket,
            (Some(_), None) => PowerDeviceKind::Button,
            (None, _) => PowerDeviceKind::Meter,
        };
        let sees_off = switch.bmc.is_some() || switch.off_below_milliwatts.is_some();
        PowerDeviceInfo { kind, sees_off, measures: switch.meter.is_some() }
    }
}

impl HttpSwitch {
    /// A socket with Tasmota at `base`, by its documented commands.
    pub fn tasmota(base: &HttpEndpoint) -> HttpSwitch {
        let paths = ["/cm?cmnd=Power%20On", "/cm?cmnd=Power%20Off", "/cm?cmnd=Status%208"];
        HttpSwitch::socket(base, paths, "/StatusSNS/ENERGY/Power")
    }

    /// A Shelly of the second generation or later.
    pub fn shelly(base: &HttpEndpoint) -> HttpSwitch {
        let (on, off) = ("/rpc/Switch.Set?id=0&on=true", "/rpc/Switch.Set?id=0&on=false");
        HttpSwitch::socket(base, [on, off, "/rpc/Switch.GetStatus?id=0"], "/apower")
    }

    fn socket(base: &HttpEndpoint, paths: [&str; 3], json: &str) -> HttpSwitch {
        let [on, off, url] = paths.map(|path| base.at(path));
        let meter = Some(Meter { url, json: Some(json.to_owned()) });
        HttpSwitch { on: Some(on), off: Some(off), meter, ..HttpSwitch::default() }
    }
}

impl HttpEndpoint {
    pub fn get(url: impl Into<String>, login: HttpAuth) -> HttpEndpoint {
        HttpEndpoint { url: Secret::new(url), method: Method::Get, body: None, login }
    }

    /// The path in its URL.
    pub(super) fn path(&self) -> String {
        Url::parse(self.url.reveal()).map(|url| url.path().to_owned()).unwrap_or_default()
    }

    /// Another path of the same server, so that credentials go nowhere else.
    pub(super) fn at(&self, path: &str) -> HttpEndpoint {
        let url = Url::parse(self.url.reveal());
        let server = url.as_ref().map_or(self.url.reveal(), |url| &url[..Position::BeforePath]);
        HttpEndpoint::get(format!("{server}/{}", path.trim_start_matches('/')), self.login.clone())
    }

    pub(super) fn post(self, body: &str) -> HttpEndpoint {
        HttpEndpoint { method: Method::Post, body: Some(body.to_owned()), ..self }
    }

    fn address(&self) -> String {
        host_of(self.url.reveal())
    }

    pub(super) fn call(&self, to: &str, limit: Duration) -> WebCall {
        let authorization = match &self.login {
            HttpAuth::None => None,
            HttpAuth::Bearer(token) => Some(format!("Bearer {}", token.reveal())),
            HttpAuth::Basic(user, password) => {
                Some(format!("Basic {}", STANDARD.encode(format!("{user}:{}", password.reveal()))))
            }
            HttpAuth::PbsToken(id, secret) => Some(format!("PBSAPIToken {id}:{}", secret.reveal())),
        };
        let (url, body) = (self.url.reveal().to_owned(), self.body.clone());
        WebCall { to: to.to_owned(), method: self.method, url, authorization, body, limit }
    }
}
