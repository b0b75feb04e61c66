//! What PVE's firewall lets in at a host or a guest.
//!
//! It filters only if it is enabled for the datacenter. A host is then protected unless its own
//! options say otherwise, and a guest only if its options and one of its network cards say so
//! (`pve-firewall`, `Firewall.pm`). Reading all that needs only `Sys.Audit` and `VM.Audit`.

use serde_json::Value;
use spot_model::door::{AddressRange, PortRange, Protocol};
use spot_model::{GuestKind, HostName, Vmid};

use super::Survey;
use super::wire::Scalar;

const DATACENTER: &str = "/cluster/firewall";

/// A host or a guest that has a firewall of its own.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FirewallOwner {
    pub node: String,
    pub guest: Option<(GuestKind, Vmid)>,
}

impl FirewallOwner {
    fn path(&self) -> String {
        let node = &self.node;
        match self.guest {
            None => format!("/nodes/{node}"),
            Some((GuestKind::Vm, vmid)) => format!("/nodes/{node}/qemu/{vmid}"),
            Some((GuestKind::Ct, vmid)) => format!("/nodes/{node}/lxc/{vmid}"),
        }
    }

    /// Where its rules are in PVE's API.
    pub fn rules_path(&self) -> String {
        format!("{}/firewall/rules", self.path())
    }
}

/// The inbound side of a firewall that is on.
#[derive(Clone, Debug)]
pub struct Firewall {
    /// In the order in which they apply.
    rules: Vec<Rule>,
    accepts_by_default: bool,
}

impl Firewall {
    /// Whether it lets packets to all these ports in from `subnet`, or from the clients that the
    /// owner has chosen for them.
    pub fn admits(&self, ports: PortRange, subnet: AddressRange) -> bool {
        (ports.first..=ports.last).all(|port| {
            let first = self.rules.iter().find(|rule| rule.decides(ports.protocol, port, subnet));
            first.map_or(self.accepts_by_default, |rule| rule.accepts)
        })
    }
}

#[derive(Clone, Debug)]
struct Rule {
    accepts: bool,
    protocol: Option<String>,
    /// As in `7,9,8000:8100`.
    ports: Option<String>,
    /// Addresses, an alias or an IP set.
    source: Option<String>,
    has_destination: bool,
}

impl Rule {
    /// `None` for an outbound rule, and for a macro, which stands for the ports of another service.
    fn read(entry: &Value) -> Option<Rule> {
        let applies = is_enabled(entry)
            && text(entry, "type").as_deref() == Some("in")
            && text(entry, "macro").is_none();
        applies.then(|| Rule {
            accepts: text(entry, "action").as_deref() == Some("ACCEPT"),
            protocol: text(entry, "proto"),
            ports: text(entry, "dport"),
            source: text(entry, "source"),
            has_destination: text(entry, "dest").is_some(),
        })
    }

    /// Whether this rule settles what happens to the packets. One that accepts named ports does so
    /// whatever its source, because the owner has chosen those clients. Any other must apply to the
    /// whole subnet.
    fn decides(&self, protocol: Protocol, port: u16, subnet: AddressRange) -> bool {
        let names = match protocol {
            Protocol::Tcp => ["tcp", "6"],
            Protocol::Udp => ["udp", "17"],
        };
        let is_other_protocol = self.protocol.as_deref().is_some_and(|name| !names.contains(&name));
        let is_other_port = self.ports.as_deref().is_some_and(|ports| !has_port(ports, port));
        if is_other_protocol || is_other_port {
            return false;
        }
        let is_owners_choice = self.accepts && self.ports.is_some();
        is_owners_choice || (!self.has_destination && self.applies_to_all_of(subnet))
    }

    fn applies_to_all_of(&self, subnet: AddressRange) -> bool {
        let Some(source) = &self.source else { return true };
        source.split(',').filter_map(AddressRange::parse).any(|range| range.includes(subnet))
    }
}

fn has_port(list: &str, port: u16) -> bool {
    list.split(',').any(|range| {
        let (first, last) = range.split_once(':').unwrap_or((range, range));
        let bounds = first.parse::<u16>().ok().zip(last.parse::<u16>().ok());
        bounds.is_some_and(|(first, last)| (first..=last).contains(&port))
    })
}

impl Survey {
    /// The firewall of `owner`, asked at `to`; `None` if it is off.
    pub async fn firewall(
        &self,
        to: &HostName,
        owner: &FirewallOwner,
    ) -> Result<Option<Firewall>, String> {
        let datacenter = self.data(to, format!("{DATACENTER}/options")).await?;
        if !is_enabled(&datacenter) {
            return Ok(None);
        }
        let options = self.data(to, format!("{}/firewall/options", owner.path())).await?;
        let is_host = owner.guest.is_none();
        let is_on = if is_host {
            text(&options, "enable").is_none() || is_enabled(&options)
        } else {
            is_enabled(&options)
                && has_filtered_card(&self.data(to, format!("{}/config", owner.path())).await?)
        };
        if !is_on {
            return Ok(None);
        }
        let mut rules = self.rules(to, owner.rules_path()).await?;
        if is_host {
            rules.extend(self.rules(to, format!("{DATACENTER}/rules")).await?);
        }
        let policy = text(if is_host { &datacenter } else { &options }, "policy_in");
        Ok(Some(Firewall { rules, accepts_by_default: policy.as_deref() == Some("ACCEPT") }))
    }

    /// The rules at `path`, with those of each security group in its place.
    async fn rules(&self, to: &HostName, path: String) -> Result<Vec<Rule>, String> {
        let mut rules = Vec::new();
        for entry in entries(&self.data(to, path).await?) {
            let Some(group) = group_of(entry) else {
                rules.extend(Rule::read(entry));
                continue;
            };
            let members = self.data(to, format!("{DATACENTER}/groups/{group}")).await?;
            rules.extend(entries(&members).filter_map(Rule::read));
        }
        Ok(rules)
    }
}

/// The security group that a rule inserts. Its name becomes part of a path.
fn group_of(entry: &Value) -> Option<String> {
    if !is_enabled(entry) || text(entry, "type").as_deref() != Some("group") {
        return None;
    }
    let is_plain = |letter: char| letter.is_ascii_alphanumeric() || matches!(letter, '-' | '_');
    text(entry, "action").filter(|name| name.chars().all(is_plain))
}

fn has_filtered_card(config: &Value) -> bool {
    let lines = config.as_object().into_iter().flatten();
    let mut cards = lines.filter(|(key, _)| key.starts_with("net"));
    cards.any(|(_, line)| line.as_str().is_some_and(|line| line.contains("firewall=1")))
}

/// `enable` may be any number.
fn is_enabled(entry: &Value) -> bool {
    text(entry, "enable").is_some_and(|number| number != "0")
}

fn entries(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn text(entry: &Value, key: &str) -> Option<String> {
    serde_json::from_value::<Scalar>(entry.get(key)?.clone()).ok()?.text()
}
