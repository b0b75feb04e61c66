//! What `spot.yaml` says under `machines` and `ways`.

use std::collections::BTreeMap;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;

use spot_model::{Gap, HostName, HostSeen, MachineSeen, Observation, WayKind, WaySeen};
use spot_pve::{Fingerprint, Secret};
use spot_backend::Method;
use spot_backend::link::WebCall;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Setup {
    pub machines: BTreeMap<HostName, Machine>,
    pub ways: BTreeMap<String, Way>,
    /// The certificates of machines and ways, by name. Any other is verified by the system's CAs.
    pub pins: BTreeMap<String, Vec<Fingerprint>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Machine {
    pub probe: Probe,
    /// A backup server is shut down through its API unless this says otherwise.
    pub off: Option<Off>,
}

/// How to see that a machine serves.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Probe {
    /// `NAME:PORT` takes connections.
    Tcp(String),
    Url(Url),
    /// The API of a Proxmox Backup Server, without a path.
    Pbs(Url),
}

/// How a machine is shut down.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Off {
    Url(Url),
    /// A program with an absolute path, and its arguments.
    Run(Vec<String>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Way {
    /// The BMC's address, or that of one of its systems.
    Redfish(Url),
    Ipmi {
        address: String,
        port: u16,
        user: String,
        password: Secret,
    },
    Urls(Box<Switch>),
}

/// A socket, a button or a meter.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Switch {
    pub on: Option<Url>,
    /// Takes the machine's power away.
    pub off: Option<Url>,
    pub meter: Option<Meter>,
    /// The machine is off while the meter shows less.
    pub off_below_milliwatts: Option<u64>,
    /// The way whose BMC is in the machine behind this socket.
    pub bmc: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Meter {
    pub url: Url,
    /// Where the watts are in the answer; without it, the answer is the number.
    pub json: Option<String>,
}

/// A request as `spot.yaml` describes it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Url {
    /// It may contain a key.
    pub url: Secret,
    pub method: Method,
    pub body: Option<String>,
    pub login: Login,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Login {
    None,
    Bearer(Secret),
    Basic(String, Secret),
    /// The ID and the secret of an API token of a Proxmox Backup Server.
    PbsToken(String, Secret),
}

impl Setup {
    pub fn is_empty(&self) -> bool {
        self.machines.is_empty() && self.ways.is_empty()
    }

    /// Adds what `spot.yaml` says to an observation. A host of the cluster never counts as a
    /// machine: it must not be powered off by the small safety check.
    pub fn describe(&self, seen: &mut Observation) {
        seen.ways = self.ways.iter().map(|(name, way)| (name.clone(), way.seen())).collect();
        for (name, machine) in &self.machines {
            let address = Some(machine.seen().address);
            let same = |host: &&HostSeen| host.node == name.as_str() || host.address == address;
            match seen.hosts.values().filter(|host| host.listed).find(same) {
                Some(HostSeen { node, .. }) => {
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
            if let Some(Off::Url(url)) = &machine.off {
                all.push((name.as_str(), url.address()));
            }
        }
        for (name, way) in &self.ways {
            let addresses = match way {
                Way::Redfish(url) => vec![url.address()],
                Way::Ipmi { address, .. } => vec![address.clone()],
                Way::Urls(switch) => {
                    let meter = switch.meter.iter().map(|meter| &meter.url);
                    switch.on.iter().chain(&switch.off).chain(meter).map(Url::address).collect()
                }
            };
            all.extend(addresses.into_iter().map(|address| (name.as_str(), address)));
        }
        all
    }
}

impl Machine {
    pub fn seen(&self) -> MachineSeen {
        let address = match &self.probe {
            Probe::Tcp(address) => address_of(address),
            Probe::Url(url) | Probe::Pbs(url) => url.address(),
        };
        let pbs = matches!(self.probe, Probe::Pbs(_));
        MachineSeen { address, lists_tasks: pbs, stoppable: pbs || self.off.is_some() }
    }
}

impl Way {
    pub fn seen(&self) -> WaySeen {
        let Way::Urls(switch) = self else {
            return WaySeen { kind: WayKind::Bmc, sees_off: true, measures: true };
        };
        let kind = match (&switch.on, &switch.off) {
            (Some(_), Some(_)) => WayKind::Socket,
            (Some(_), None) => WayKind::Button,
            (None, _) => WayKind::Meter,
        };
        let sees_off = switch.bmc.is_some() || switch.off_below_milliwatts.is_some();
        WaySeen { kind, sees_off, measures: switch.meter.is_some() }
    }
}

impl Switch {
    /// A socket with Tasmota at `base`, by its documented commands.
    pub fn tasmota(base: &Url) -> Switch {
        let paths = ["/cm?cmnd=Power%20On", "/cm?cmnd=Power%20Off", "/cm?cmnd=Status%208"];
        Switch::socket(base, paths, "/StatusSNS/ENERGY/Power")
    }

    /// A Shelly of the second generation or later.
    pub fn shelly(base: &Url) -> Switch {
        let (on, off) = ("/rpc/Switch.Set?id=0&on=true", "/rpc/Switch.Set?id=0&on=false");
        Switch::socket(base, [on, off, "/rpc/Switch.GetStatus?id=0"], "/apower")
    }

    fn socket(base: &Url, paths: [&str; 3], json: &str) -> Switch {
        let [on, off, url] = paths.map(|path| base.at(path));
        let meter = Some(Meter { url, json: Some(json.to_owned()) });
        Switch { on: Some(on), off: Some(off), meter, ..Switch::default() }
    }
}

impl Url {
    pub fn get(url: impl Into<String>, login: Login) -> Url {
        Url { url: Secret::new(url), method: Method::Get, body: None, login }
    }

    /// Its scheme, name and port; and what follows them.
    pub(super) fn parts(&self) -> (&str, &str) {
        let url = self.url.reveal();
        let name = url.find("://").map_or(0, |at| at + 3);
        url.split_at(url[name..].find(['/', '?']).map_or(url.len(), |at| name + at))
    }

    /// Another path of the same server, so that credentials go nowhere else.
    pub(super) fn at(&self, path: &str) -> Url {
        let path = path.trim_start_matches('/');
        Url::get(format!("{}/{path}", self.parts().0), self.login.clone())
    }

    pub(super) fn post(self, body: &str) -> Url {
        Url { method: Method::Post, body: Some(body.to_owned()), ..self }
    }

    fn address(&self) -> String {
        address_of(self.parts().0)
    }

    pub(super) fn call(&self, to: &str, limit: Duration) -> WebCall {
        let authorization = match &self.login {
            Login::None => None,
            Login::Bearer(token) => Some(format!("Bearer {}", token.reveal())),
            Login::Basic(user, password) => {
                Some(format!("Basic {}", STANDARD.encode(format!("{user}:{}", password.reveal()))))
            }
            Login::PbsToken(id, secret) => Some(format!("PBSAPIToken {id}:{}", secret.reveal())),
        };
        let (url, body) = (self.url.reveal().to_owned(), self.body.clone());
        WebCall { to: to.to_owned(), method: self.method, url, authorization, body, limit }
    }
}

/// The name or IP address in `NAME:PORT`, or in a URL without a path.
pub fn address_of(place: &str) -> String {
    let place = place.rsplit(['/', '@']).next().unwrap_or(place);
    let name = match place.strip_prefix('[') {
        Some(six) => six.split(']').next(),
        None => place.split(':').next(),
    };
    name.unwrap_or(place).to_ascii_lowercase()
}
