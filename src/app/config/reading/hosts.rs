//! The keys `hosts`, `ca` and `standalone`: where the API of each host is, and which certificate it
//! must show.

use spot_model::HostName;
use spot_pve::{ApiAddress, Fingerprint, Trust};

use super::{ConfigReader, Located, plain_name};
use crate::config::{address, keys, text_of};

/// What the key `ca` gives.
pub(super) enum ClusterCa {
    NotGiven,
    /// Its fault has been reported.
    Faulty,
    /// In PEM.
    Certificate(Vec<u8>),
}

/// What the key `pins` of a host gives.
enum HostPins {
    NotGiven,
    /// Its error has been reported.
    Faulty,
    Given(Vec<Fingerprint>),
}

/// One entry of `hosts`.
pub(super) struct HostEntry {
    pub name: HostName,
    pub api: ApiAddress,
    /// The name in PVE, if the entry gives one.
    pub node: Option<String>,
}

impl HostEntry {
    fn node_name(&self) -> &str {
        self.node.as_deref().unwrap_or(self.name.as_str())
    }
}

impl ConfigReader<'_> {
    pub(super) fn standalone(&mut self, at: &Located<'_>, hosts: usize) -> Option<bool> {
        let standalone = self.read.yes_or_no(at)?;
        if standalone && hosts > 1 {
            let why = "`standalone` is for a single host; give every other host a spot.yaml of its \
                       own, such as /etc/spot/lab/spot.yaml for the service `spot@lab`";
            return self.fault(at, why);
        }
        Some(standalone)
    }

    pub(super) fn cluster_ca(&mut self, at: &Located<'_>) -> ClusterCa {
        self.ca_certificate(at).map_or(ClusterCa::Faulty, ClusterCa::Certificate)
    }

    /// The certificate (PEM) in the file that `ca` names.
    fn ca_certificate(&mut self, at: &Located<'_>) -> Option<Vec<u8>> {
        let path = self.path(at)?;
        match text_of(&path) {
            Ok(text) if text.contains("BEGIN CERTIFICATE") => Some(text.into_bytes()),
            Ok(_) => self.fault(
                at,
                format!(
                    "{} contains no certificate; copy PVE's /etc/pve/pve-root-ca.pem there",
                    path.display()
                ),
            ),
            Err(why) => self.fault(at, format!("`ca`: {why}; copy PVE's /etc/pve/pve-root-ca.pem")),
        }
    }

    pub(super) fn hosts(&mut self, at: &Located<'_>, ca: &ClusterCa) -> Option<Vec<HostEntry>> {
        let fields = self.read.open_fields(at)?;
        let named: Vec<(&str, Located<'_>)> = fields.all().collect();
        if named.is_empty() {
            return self.fault(at, "`hosts` is empty: name at least the host that is always on");
        }

        let mut hosts: Vec<HostEntry> = Vec::new();
        for (name, at) in &named {
            let Some(host) = self.host(name, at, ca) else { continue };
            for earlier in &hosts {
                let other = &earlier.name;
                if earlier.api.url == host.api.url {
                    self.report(at, format!("{name} and {other} have the same URL"));
                }
                if earlier.node_name() == host.node_name() {
                    self.report(at, format!("{name} and {other} are the same node of PVE"));
                }
            }
            hosts.push(host);
        }

        (hosts.len() == named.len()).then_some(hosts)
    }

    fn host(&mut self, name: &str, at: &Located<'_>, ca: &ClusterCa) -> Option<HostEntry> {
        if !plain_name(name) {
            let why = format!("`{name}` is not a valid host name: use letters, digits and `-`");
            self.report(at, why);
        }

        let entries = self.entries(at, &keys::HOST)?;
        let url = match entries.get("url") {
            Some(at) => self.url(at),
            None => {
                self.fault(at, format!("host `{name}` has no `url`: write https://ADDRESS:8006"))
            }
        };
        let pins = match entries.get("pins") {
            Some(at) => self.pins(at, name).map_or(HostPins::Faulty, HostPins::Given),
            None => HostPins::NotGiven,
        };
        let node = match entries.get("node") {
            Some(at) => {
                let node = self.text(at)?;
                if !plain_name(node) || node.eq_ignore_ascii_case("localhost") {
                    return self.fault(at, format!("`{node}` is not a valid name for a PVE node"));
                }
                Some(node.to_owned())
            }
            None => None,
        };

        let certificate_name = match entries.get("certificate_name") {
            Some(at) => Some(self.value(at, "write a name such as pve1.example.org", dns_name)?),
            None => None,
        };

        let trust = match (certificate_name, pins) {
            (_, HostPins::Faulty) => return None,
            (Some(domain), HostPins::Given(pins)) => Trust::Public { name: domain, pins },
            (Some(domain), HostPins::NotGiven) => Trust::Public { name: domain, pins: Vec::new() },
            (None, HostPins::Given(pins)) => match ca {
                ClusterCa::Certificate(pem) => Trust::Either(pins, pem.clone()),
                ClusterCa::NotGiven | ClusterCa::Faulty => Trust::Pins(pins),
            },
            (None, HostPins::NotGiven) => self.trust_without_pins(name, at, ca)?,
        };

        Some(HostEntry { name: HostName::new(name), api: ApiAddress { url: url?, trust }, node })
    }

    /// Only the cluster's CA can verify a host that has neither `pins` nor `certificate_name`.
    fn trust_without_pins(
        &mut self,
        name: &str,
        at: &Located<'_>,
        ca: &ClusterCa,
    ) -> Option<Trust> {
        match ca {
            ClusterCa::Certificate(pem) => Some(Trust::Authority(pem.clone())),
            ClusterCa::Faulty => None,
            // A `pins` without a value has been reported already.
            ClusterCa::NotGiven if self.read.open_fields(at).is_some_and(|all| all.has("pins")) => {
                None
            }
            ClusterCa::NotGiven => self.fault(
                at,
                format!(
                    "the certificate of {name} cannot be verified: add its `pins` (as `pvenode \
                     cert info` shows them), a `ca` for the whole cluster, or the \
                     `certificate_name` of a public certificate"
                ),
            ),
        }
    }

    fn url(&mut self, at: &Located<'_>) -> Option<String> {
        match address::api(self.text(at)?) {
            Ok(url) => Some(url),
            Err(why) => self.fault(at, why),
        }
    }

    pub(super) fn pins(&mut self, at: &Located<'_>, name: &str) -> Option<Vec<Fingerprint>> {
        let mut pins = Vec::new();
        for item in self.read.list_or_one(at, "write a list of fingerprints")? {
            match self.text(&item)?.parse() {
                Ok(pin) => pins.push(pin),
                Err(why) => return self.fault(&item, why),
            }
        }
        if pins.is_empty() {
            let why = format!("`pins` of {name} is empty, so no certificate would be accepted");
            return self.fault(at, why);
        }
        Some(pins)
    }
}

fn dns_name(text: &str) -> Option<String> {
    let is_name = text.split('.').all(plain_name) && text.parse::<std::net::IpAddr>().is_err();
    is_name.then(|| text.to_ascii_lowercase())
}
