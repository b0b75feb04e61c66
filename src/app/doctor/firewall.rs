//! Whether PVE's firewall lets requests reach `spot`: those for the web UI, for doors, and knocks.
//! The rules that are missing are printed, and never added.

use std::net::{IpAddr, SocketAddr};

use spot_io::address::host_of;
use spot_io::subnet::Subnet;
use spot_io::wol::listener::HEARD_AT;
use spot_messages::list;
use spot_model::door::{PortRange, Protocol};
use spot_model::{Here, HostName, Observation};
use spot_policy::Policy;
use spot_pve::{Firewall, FirewallOwner, Ingress, Survey};

use super::DoctorFindings;
use crate::config::Config;
use crate::terminal::hints;

const CODE: &str = "firewall";

/// Ports at which `spot` listens for one purpose.
struct Listener {
    /// As in "the firewall blocks …".
    name: String,
    protocol: Protocol,
    ports: Vec<PortRange>,
    /// An address in the subnet of its clients, unless that is the subnet of the hosts.
    address: Option<IpAddr>,
}

impl Listener {
    /// `None` if only this machine can reach it.
    fn tcp(name: String, listen: SocketAddr) -> Option<Listener> {
        let protocol = Protocol::Tcp;
        let address = listen.ip();
        (!address.is_loopback()).then(|| Listener {
            name,
            protocol,
            ports: vec![single_port(protocol, listen.port())],
            address: (!address.is_unspecified()).then_some(address),
        })
    }

    fn is_admitted(&self, firewall: &Firewall, subnet: &Subnet) -> bool {
        let destination = match (self.address, self.protocol) {
            (Some(address), _) => address.into(),
            (None, Protocol::Tcp) => subnet.own_address.into(),
            // Wake-up packets are broadcasts.
            (None, Protocol::Udp) => subnet.range(),
        };
        let ingress = Ingress {
            subnet: subnet.range(),
            destination,
            interface: subnet.interface.clone(),
            mac: subnet.mac(),
        };
        self.ports.iter().all(|ports| firewall.admits(*ports, &ingress))
    }

    /// The command that adds its rule, in front of all others.
    fn command(&self, owner: &FirewallOwner, subnet: &Subnet) -> String {
        let protocol = match self.protocol {
            Protocol::Tcp => "tcp",
            Protocol::Udp => "udp",
        };
        let path = owner.rules_path();
        let ports = self.ports.iter().map(in_pve_notation).collect::<Vec<_>>().join(",");
        let comment = hints::quoted(&format!("{} (spot)", self.name));
        format!(
            "pvesh create {path} --type in --action ACCEPT --enable 1 --source {subnet} --proto \
             {protocol} --dport {ports} --comment {comment}"
        )
    }
}

pub(super) async fn firewall(
    config: &Config,
    policy: Option<&Policy>,
    survey: &Survey,
    seen: &Observation,
    findings: &mut DoctorFindings,
) {
    let listeners = listeners(config, policy);
    let Some((owner, label)) = owner(&config.here, seen) else { return };
    let Some(api_host) = &seen.seen_from else { return };
    if listeners.is_empty() {
        return;
    }

    let mut results = findings.start(CODE, format!("PVE's firewall options and rules for {label}"));
    let manual = "if it is on, add the rules in \"PVE's firewall\" of the manual's \"Installing\"";
    let hosts_subnet = subnet_of_hosts(config, survey, api_host).await;
    let local_network = hosts_subnet.as_ref().map(Subnet::range);
    let firewall = match survey.firewall(api_host, &owner, local_network).await {
        Ok(Some(firewall)) => firewall,
        Ok(None) => {
            results.good(format!("PVE's firewall is off for {label}"));
            return;
        }
        Err(why) => {
            results.unknown(format!("PVE's firewall could not be read: {why}"), manual);
            return;
        }
    };

    let mut blocked = Vec::new();
    let mut commands = String::new();
    for listener in &listeners {
        let own_subnet = listener.address.and_then(Subnet::around);
        let Some(subnet) = own_subnet.as_ref().or(hosts_subnet.as_ref()) else {
            let sentence = format!(
                "PVE's firewall is on for {label}, and this machine is in no subnet of the hosts, \
                 so spot cannot tell which rules it needs"
            );
            results.warning(sentence, manual);
            return;
        };
        if !listener.is_admitted(&firewall, subnet) {
            blocked.push(&listener.name);
            commands += &format!("\n    {}", listener.command(&owner, subnet));
        }
    }

    blocked.dedup();
    if blocked.is_empty() {
        let names = list(listeners.iter().map(|listener| &listener.name));
        results.good(format!("PVE's firewall for {label} admits {names}"));
        return;
    }
    results.warning(
        format!("PVE's firewall is on for {label}, and has no rule that admits {}", list(blocked)),
        format!("to admit the local subnet, run this as root on any host:{commands}"),
    );
}

/// The host or guest in which `spot` runs, and what a sentence calls it.
fn owner(here: &Here, seen: &Observation) -> Option<(FirewallOwner, String)> {
    let (host, guest, label) = match here {
        Here::Host(host) => (host, None, host.to_string()),
        Here::Guest(vmid) => {
            let guest = seen.guests.get(vmid)?;
            (&guest.host, Some((guest.kind, *vmid)), format!("guest {vmid}"))
        }
        Here::Outside | Here::Unknown => return None,
    };
    Some((FirewallOwner { node: seen.hosts.get(host)?.node.clone(), guest }, label))
}

fn listeners(config: &Config, policy: Option<&Policy>) -> Vec<Listener> {
    let mut listeners = Vec::new();
    if let Some(page) = &config.page {
        listeners.extend(Listener::tcp("the web UI".to_owned(), page.listen));
    }

    for (name, door) in &config.doors {
        let name = format!("door {name}");
        if let Some(forward) = &door.forward {
            listeners.extend(Listener::tcp(name.clone(), forward.listen));
        }

        // On a host, such a door reads its packets before the firewall does.
        if !matches!(config.here, Here::Guest(_)) {
            continue;
        }
        let Some(own_address) = &door.door.own_address else { continue };
        for protocol in [Protocol::Tcp, Protocol::Udp] {
            let ports: Vec<_> = own_address
                .ports
                .iter()
                .filter(|ports| ports.protocol == protocol)
                .copied()
                .collect();
            if !ports.is_empty() {
                let address = own_address.address.map(IpAddr::V4);
                listeners.push(Listener { name: name.clone(), protocol, ports, address });
            }
        }
    }

    if policy.is_some_and(has_knocks) {
        let protocol = Protocol::Udp;
        let ports = HEARD_AT.map(|port| single_port(protocol, port)).to_vec();
        listeners.push(Listener { name: "knocks".to_owned(), protocol, ports, address: None });
    }
    listeners
}

fn has_knocks(policy: &Policy) -> bool {
    policy.hosts().values().any(|host| host.knock)
        || policy.guest_rules().iter().any(|rule| rule.knock)
}

/// The subnet that this machine shares with the hosts. spot.yaml may have only their names.
async fn subnet_of_hosts(config: &Config, survey: &Survey, asked: &HostName) -> Option<Subnet> {
    let subnet = |address: String| Subnet::around(address.parse().ok()?);
    if let Some(subnet) =
        config.access.addresses.values().map(|address| host_of(&address.url)).find_map(subnet)
    {
        return Some(subnet);
    }
    let nodes = survey.cluster(asked).await.ok()?.nodes;
    nodes.into_iter().filter_map(|node| node.address).find_map(subnet)
}

fn single_port(protocol: Protocol, port: u16) -> PortRange {
    PortRange { protocol, first: port, last: port }
}

fn in_pve_notation(ports: &PortRange) -> String {
    let PortRange { first, last, .. } = ports;
    if first == last { first.to_string() } else { format!("{first}:{last}") }
}
