//! What PVE's firewall lets in at a host or a guest.
//!
//! It filters only if it is enabled for the datacenter. A host is then protected unless its own
//! options say otherwise, and a guest only if its options and one of its network cards say so
//! (`pve-firewall`, `Firewall.pm`). Reading all that needs only `Sys.Audit` and `VM.Audit`.

mod addresses;

use addresses::{AddressBook, Addresses};
use serde_json::Value;
use spot_model::door::{AddressRange, PortRange, Protocol};
use spot_model::{GuestKind, HostName, Mac, Vmid};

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

/// Where packets come from, and where they arrive on this machine.
#[derive(Clone, Debug)]
pub struct Ingress {
    /// The subnet of the clients.
    pub subnet: AddressRange,
    /// The addresses to which they may be sent.
    pub destination: AddressRange,
    /// The name of this machine's interface in that subnet, and its hardware address.
    pub interface: String,
    pub mac: Option<Mac>,
}

/// The inbound side of a firewall that is on.
#[derive(Clone, Debug)]
pub struct Firewall {
    /// In the order in which they apply.
    rules: Vec<Rule>,
    accepts_by_default: bool,
    /// The network cards of a guest; `None` for a host.
    cards: Option<Vec<GuestCard>>,
}

impl Firewall {
    /// Whether it lets packets to all these ports in from the subnet of `ingress`, or from the
    /// clients that the owner has chosen for them.
    pub fn admits(&self, ports: PortRange, ingress: &Ingress) -> bool {
        let interface = match &self.cards {
            None => Some(ingress.interface.as_str()),
            Some(cards) => match card_of(cards, ingress) {
                Some(card) if !card.is_filtered => return true,
                card => card.map(|card| card.name.as_str()),
            },
        };
        let rules: Vec<_> = self.rules.iter().filter(|rule| rule.applies_at(interface)).collect();

        (ports.first..=ports.last).all(|port| {
            rules
                .iter()
                .find(|rule| rule.decides(ports.protocol, port, ingress))
                .map_or(self.accepts_by_default, |rule| rule.accepts)
        })
    }
}

#[derive(Clone, Debug)]
struct GuestCard {
    /// `net0`. The rules of a guest use this name, and not the one inside the guest.
    name: String,
    mac: Option<Mac>,
    is_filtered: bool,
}

impl GuestCard {
    fn all(config: &Value) -> Vec<GuestCard> {
        let read = |(name, line): (&String, &Value)| {
            name.strip_prefix("net")?.parse::<u32>().ok()?;
            let mut options = line.as_str()?.split(',');
            Some(GuestCard {
                name: name.clone(),
                mac: options.clone().find_map(|option| option.split_once('=')?.1.parse().ok()),
                is_filtered: options.any(|option| option == "firewall=1"),
            })
        };
        config.as_object().into_iter().flatten().filter_map(read).collect()
    }
}

/// `None` if the guest has several cards and none has the hardware address, as with a bond.
fn card_of<'c>(cards: &'c [GuestCard], ingress: &Ingress) -> Option<&'c GuestCard> {
    match cards {
        [only] => Some(only),
        cards => cards.iter().find(|card| card.mac.is_some() && card.mac == ingress.mac),
    }
}

#[derive(Clone, Debug)]
struct Rule {
    accepts: bool,
    /// `4` or `6`, if its addresses or its protocol limit the rule to one version of IP.
    ip_version: Option<String>,
    interface: Option<String>,
    protocol: Option<String>,
    /// As in `7,9,8000:8100`.
    ports: Option<String>,
    source: Option<Addresses>,
    destination: Option<Addresses>,
}

impl Rule {
    /// `None` for an outbound rule, and for a macro, which stands for the ports of another service.
    async fn read(entry: &Value, book: &mut AddressBook<'_>) -> Result<Option<Rule>, String> {
        let applies = is_enabled(entry)
            && !has_errors(entry)
            && text(entry, "type").as_deref() == Some("in")
            && text(entry, "macro").is_none();
        if !applies {
            return Ok(None);
        }

        Ok(Some(Rule {
            accepts: text(entry, "action").as_deref() == Some("ACCEPT"),
            ip_version: text(entry, "ipversion"),
            interface: text(entry, "iface"),
            protocol: text(entry, "proto"),
            ports: text(entry, "dport"),
            source: book.resolve(text(entry, "source")).await?,
            destination: book.resolve(text(entry, "dest")).await?,
        }))
    }

    /// If the interface is unknown, a rule for a single one is assumed to apply only if it blocks.
    fn applies_at(&self, interface: Option<&str>) -> bool {
        let Some(own) = &self.interface else { return true };
        interface.map_or(!self.accepts, |interface| interface == own)
    }

    /// Whether this rule settles what happens to the packets. One that accepts named ports does so
    /// whatever its addresses, because the owner has chosen those clients. Any other must apply to
    /// the whole subnet.
    fn decides(&self, protocol: Protocol, port: u16, ingress: &Ingress) -> bool {
        let names = match protocol {
            Protocol::Tcp => ["tcp", "6"],
            Protocol::Udp => ["udp", "17"],
        };
        let is_other_protocol = self.protocol.as_deref().is_some_and(|name| !names.contains(&name));
        let is_other_port = self.ports.as_deref().is_some_and(|ports| !has_port(ports, port));
        let version = if ingress.subnet.first().is_ipv4() { "4" } else { "6" };
        let is_other_version = self.ip_version.as_deref().is_some_and(|own| own != version);
        if is_other_version || is_other_protocol || is_other_port {
            return false;
        }

        let covers = |addresses: &Option<Addresses>, range| match addresses {
            None => true,
            // The devices that an IP set excepts are the owner's choice too.
            Some(addresses) if self.accepts => addresses.cover(range),
            Some(addresses) => addresses.cover(range) && !addresses.except_part_of(range),
        };
        let is_owners_choice = self.accepts && self.ports.is_some();
        is_owners_choice
            || (covers(&self.source, ingress.subnet)
                && covers(&self.destination, ingress.destination))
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
    /// The firewall of `owner`, asked at `to`; `None` if it is off. `hosts_subnet` is what PVE
    /// calls `local_network`, unless the owner has defined that alias.
    pub async fn firewall(
        &self,
        to: &HostName,
        owner: &FirewallOwner,
        hosts_subnet: Option<AddressRange>,
    ) -> Result<Option<Firewall>, String> {
        let datacenter = self.data(to, format!("{DATACENTER}/options")).await?;
        if !is_enabled(&datacenter) {
            return Ok(None);
        }

        let own = format!("{}/firewall", owner.path());
        let options = self.data(to, format!("{own}/options")).await?;
        let is_host = owner.guest.is_none();
        if !text(&options, "enable").map_or(is_host, |_| is_enabled(&options)) {
            return Ok(None);
        }

        let mut book = AddressBook::new(self, to, (!is_host).then_some(own), hosts_subnet);
        let (rules, cards) = if is_host {
            let mut rules = self.rules(to, owner.rules_path(), &mut book).await?;
            rules.extend(self.rules(to, format!("{DATACENTER}/rules"), &mut book).await?);
            (rules, None)
        } else {
            let cards = GuestCard::all(&self.data(to, format!("{}/config", owner.path())).await?);
            if !cards.iter().any(|card| card.is_filtered) {
                return Ok(None);
            }
            (self.rules(to, owner.rules_path(), &mut book).await?, Some(cards))
        };

        let policy = text(if is_host { &datacenter } else { &options }, "policy_in");
        Ok(Some(Firewall { rules, cards, accepts_by_default: policy.as_deref() == Some("ACCEPT") }))
    }

    /// The rules at `path`, with those of each security group in its place.
    async fn rules(
        &self,
        to: &HostName,
        path: String,
        book: &mut AddressBook<'_>,
    ) -> Result<Vec<Rule>, String> {
        let mut rules = Vec::new();
        for entry in entries(&self.data(to, path).await?) {
            let Some(group) = group_of(entry) else {
                rules.extend(Rule::read(entry, book).await?);
                continue;
            };

            let members = self.data(to, format!("{DATACENTER}/groups/{group}")).await?;
            // The rules of a group apply at the interface for which it is inserted.
            for member in entries(&members) {
                if let Some(rule) = Rule::read(member, book).await? {
                    rules.push(Rule { interface: text(entry, "iface"), ..rule });
                }
            }
        }
        Ok(rules)
    }
}

/// The security group that a rule inserts. Its name becomes part of a path.
fn group_of(entry: &Value) -> Option<String> {
    if !is_enabled(entry) || has_errors(entry) || text(entry, "type").as_deref() != Some("group") {
        return None;
    }
    text(entry, "action").filter(|name| is_plain_name(name))
}

fn is_plain_name(name: &str) -> bool {
    name.chars().all(|letter| letter.is_ascii_alphanumeric() || matches!(letter, '-' | '_'))
}

/// `enable` may be any number.
fn is_enabled(entry: &Value) -> bool {
    text(entry, "enable").is_some_and(|number| number != "0")
}

/// PVE lists a rule or a member of an IP set that has errors, such as a deleted alias, but skips it.
fn has_errors(entry: &Value) -> bool {
    entry["errors"].is_object()
}

fn entries(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn text(entry: &Value, key: &str) -> Option<String> {
    serde_json::from_value::<Scalar>(entry.get(key)?.clone()).ok()?.text()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_guest_is_judged_at_the_card_that_has_the_hardware_address() {
        let config = json!({
            "net0": "virtio=BC:24:11:00:00:00,bridge=vmbr0,firewall=1",
            "net1": "name=eth1,bridge=vmbr1,firewall=1,hwaddr=BC:24:11:00:00:01",
            "net2": "virtio=BC:24:11:00:00:02,bridge=vmbr2",
        });
        let accept_at_net1 = Rule {
            accepts: true,
            ip_version: None,
            interface: Some("net1".into()),
            protocol: None,
            ports: None,
            source: None,
            destination: None,
        };
        let cards = Some(GuestCard::all(&config));
        let firewall = Firewall { rules: vec![accept_at_net1], accepts_by_default: false, cards };
        let subnet = AddressRange::parse("192.168.1.0/24").unwrap();
        let ports = PortRange { protocol: Protocol::Tcp, first: 8010, last: 8010 };

        let admitted = [0, 1, 2, 9].map(|card| {
            let mac = Some(Mac([0xbc, 0x24, 0x11, 0, 0, card]));
            let ingress = Ingress { subnet, destination: subnet, interface: "eth0".into(), mac };
            firewall.admits(ports, &ingress)
        });

        assert_eq!(admitted, [false, true, true, false]);
    }
}
