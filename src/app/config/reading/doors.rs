//! The key `doors`: guests and hosts that are on while requests or connections arrive.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use spot_io::address::{Address, host_of};
use spot_model::door::{AddressRange, Door, DoorCheck, DoorForward, DoorTarget, reading};
use spot_model::{HostName, Vmid};
use spot_policy::scalars;
use spot_pve::Secret;

use super::page::web_address;
use super::{ConfigReader, Located, MappingEntries, Value};
use crate::config::{DoorConfig, address, keys};

/// With a shorter time the door would close while a page is being read, because reading sends no
/// requests. With a time above the maximum, a forgotten door would waste energy.
const IDLE_AT_LEAST: Duration = Duration::from_secs(60);
const IDLE_AT_MOST: Duration = Duration::from_secs(24 * 3600);
/// With a guessable token, anyone could wake a host.
const SHORTEST_TOKEN: usize = 16;

impl ConfigReader<'_> {
    pub(super) fn doors(
        &mut self,
        at: &Located<'_>,
        hosts: &[&HostName],
        machines: &[&HostName],
        has_page: bool,
        page_address: Option<SocketAddr>,
    ) -> BTreeMap<String, DoorConfig> {
        let mut doors: BTreeMap<String, DoorConfig> = BTreeMap::new();
        let Some(fields) = self.read.open_fields(at) else { return doors };

        for (name, at) in fields.all() {
            let is_allowed = |b: u8| b.is_ascii_alphanumeric() || b == b'-' || b == b'_';
            if name.is_empty() || !name.bytes().all(is_allowed) {
                let why =
                    format!("`{name}` is not a valid door name: use letters, digits, `-` and `_`");
                self.report(&at, why);
                continue;
            }

            let Some(door) = self.door(name, &at, hosts) else { continue };
            if let Some((other, _)) = doors.iter().find(|(_, other)| share_port(other, &door)) {
                let why =
                    format!("doors `{other}` and `{name}` listen at the same port: change one");
                self.report(&at, why);
            }
            if page_address.zip(listen_address(&door)).is_some_and(overlap) {
                let why =
                    format!("door `{name}` and the web UI listen at the same port: change one");
                self.report(&at, why);
            }

            if let (DoorTarget::Host(host), Some(_)) = (&door.door.behind, &door.door.own_address)
                && !machines.contains(&host)
            {
                let why = format!(
                    "door `{name}` cannot listen at the address of {host}, because the cluster \
                     talks to its hosts all the time: name a `guest`, or use `listen` and `to`"
                );
                self.report(&at, why);
            }
            if let Some((other, _)) =
                doors.iter().find(|(_, other)| share_address(&other.door, &door.door))
            {
                let why = format!(
                    "doors `{other}` and `{name}` listen at the same address: write all its \
                     `ports` into one door"
                );
                self.report(&at, why);
            }

            doors.insert(name.to_owned(), door);
        }

        if !has_page && doors.values().any(|door| door.route_token().is_some()) {
            let why = "a door with a `token` is reached through the web UI, but there is no \
                       `page`: add `page: { listen: \"127.0.0.1:8010\" }`";
            self.report(at, why);
        }
        doors
    }

    fn door(&mut self, name: &str, at: &Located<'_>, hosts: &[&HostName]) -> Option<DoorConfig> {
        let what = format!("door `{name}`");
        let entries = self.entries(at, &keys::DOOR)?;

        let behind = self.door_target(&entries, at, &what, hosts);
        let idle = entries.get("idle").map_or(Some(Door::USUAL_IDLE), |at| {
            let idle = self.duration(at)?;
            if (IDLE_AT_LEAST..=IDLE_AT_MOST).contains(&idle) {
                return Some(idle);
            }
            self.fault(at, format!("`idle` of {what} must be between 1m and 24h"))
        });
        let forward = self.forward(&entries, at, &what);
        let own_address = reading::own_address(&mut self.read, |key| entries.get(key).cloned());

        let listens =
            ["listen", "to", "ports", "address"].iter().any(|key| entries.contains_key(key));
        let takes_http = !listens || entries.contains_key("token");
        let ignored =
            entries.get("ignore").map(|at| reading::ignored(&mut self.read, at, takes_http));
        let token =
            if takes_http { self.door_token(&entries, at, name) } else { Some(Secret::new("")) };

        let forward = forward?;
        let answers = match entries.get("answers") {
            Some(at) => Some(self.answers(at, forward.as_ref())?),
            None => None,
        };
        let ignored = ignored.unwrap_or_else(|| Some(Default::default()))?;
        if let Some(at) = entries.get("ignore") {
            self.warn_of_whole_subnets(at, name);
        }

        let door = Door { ignored, own_address: own_address?, ..Door::new(behind?, idle?) };
        Some(DoorConfig { door, token: token?, forward, answers })
    }

    fn warn_of_whole_subnets(&mut self, ignore: &Located<'_>, door: &str) {
        if matches!(ignore.node.value, Value::Map(_)) {
            return;
        }
        for item in self.read.list_or_one(ignore, "").unwrap_or_default() {
            if let Value::Scalar { text: subnet, .. } = &item.node.value
                && let Some(address) = AddressRange::device_in_subnet(subnet)
            {
                self.warnings.push((
                    format!(
                        "door {door} ignores every client in the subnet {subnet}, not only \
                         {address}"
                    ),
                    format!(
                        "write {address} alone for that one device, or the first address of the \
                         subnet for all"
                    ),
                ));
            }
        }
    }

    /// The keys `listen` and `to`; `Some(None)` if the door has neither.
    fn forward(
        &mut self,
        entries: &MappingEntries<'_>,
        at: &Located<'_>,
        what: &str,
    ) -> Option<Option<DoorForward>> {
        let (listen, to) = match (entries.get("listen"), entries.get("to")) {
            (None, None) => return Some(None),
            (Some(listen), Some(to)) => (listen, to),
            (Some(_), None) => {
                let why = format!("{what} has no `to`: write the HOST:PORT that it forwards to");
                return self.fault(at, why);
            }
            (None, Some(_)) => {
                let why = format!("{what} has `to` but no `listen`: add one such as 0.0.0.0:2222");
                return self.fault(at, why);
            }
        };

        let listen = self.socket_address(listen);
        let target = self.value(to, "write HOST:PORT such as 192.168.1.13:22", host_and_port);
        let listen = listen?;
        let target = target?;

        if address::socket(&target).is_some_and(|target| is_loop(listen, target)) {
            return self.fault(
                to,
                format!("{what} leads to itself: `to` must be the address behind the door"),
            );
        }
        Some(Some(DoorForward { listen, to: target }))
    }

    fn answers(&mut self, at: &Located<'_>, forward: Option<&DoorForward>) -> Option<DoorCheck> {
        const HELP: &str = "write a URL such as http://192.168.1.60:8080/health, or HOST:PORT";
        if self.text(at)?.contains('@') {
            return self
                .fault(at, "`answers` needs no password, because even a 401 counts: remove it");
        }

        self.value(at, HELP, |text| {
            if text.contains("://") {
                return web_address(text).map(|uri| DoorCheck::Url(uri.to_string()));
            }
            // A bare port refers to the machine that the door forwards connections to.
            let beside = || {
                let host = host_of(&forward?.to);
                host_and_port(&Address { host, port: text.parse().ok() }.to_string())
            };
            host_and_port(text).or_else(beside).map(DoorCheck::Port)
        })
    }

    fn door_target(
        &mut self,
        entries: &MappingEntries<'_>,
        at: &Located<'_>,
        what: &str,
        hosts: &[&HostName],
    ) -> Option<DoorTarget> {
        match (entries.get("guest"), entries.get("host")) {
            (Some(at), None) => {
                let text = self.text(at)?;
                let is_allowed = |b: u8| b.is_ascii_alphanumeric() || b"-_.".contains(&b);
                if text.bytes().all(is_allowed) && text.bytes().any(|b| b.is_ascii_alphabetic()) {
                    return Some(DoorTarget::GuestNamed(text.to_owned()));
                }
                let guest = |text: &str| scalars::whole(text, 0, u32::MAX).map(Vmid);
                self.read.value(at, "write a VMID, or a name in PVE", guest).map(DoorTarget::Guest)
            }
            (None, Some(at)) => {
                let text = self.text(at)?;
                if let Some(host) = hosts.iter().find(|host| host.as_str() == text) {
                    return Some(DoorTarget::Host((*host).clone()));
                }

                let known = hosts.iter().map(|host| host.as_str()).collect::<Vec<_>>().join("`, `");
                let why =
                    format!("{what} opens `{text}`, which is not a host in this file: `{known}`");
                self.fault(at, why)
            }
            (Some(_), Some(_)) => {
                self.fault(at, format!("{what} has both `guest` and `host`; keep one"))
            }
            (None, None) => {
                self.fault(at, format!("{what} needs a `guest`, such as `guest: 200`, or a `host`"))
            }
        }
    }

    /// The token itself, or where it is stored.
    fn door_token(
        &mut self,
        entries: &MappingEntries<'_>,
        at: &Located<'_>,
        name: &str,
    ) -> Option<Secret> {
        let Some(at) = entries.get("token") else {
            let why = format!(
                "door `{name}` has no `token`, so anyone could open it: `token: {{ file: \
                 door-{name} }}`, with what `openssl rand -hex 16` prints in that file; or let it \
                 `listen` itself"
            );
            return self.fault(at, why);
        };

        let secret = match &at.node.value {
            Value::Map(_) => self.secret_at(at)?.0,
            _ => Secret::new(self.text(at)?),
        };
        if secret.reveal().len() < SHORTEST_TOKEN {
            let why = format!(
                "the token of door `{name}` has fewer than {SHORTEST_TOKEN} characters; make one \
                 with `openssl rand -hex 16`"
            );
            return self.fault(at, why);
        }
        Some(secret)
    }
}

/// Tells every door that listens at the address of its guest or machine the IP addresses in the
/// hosts' API `urls`, so that packets from the hosts wake nothing.
pub(super) fn ignore_hosts<'u>(
    doors: &mut BTreeMap<String, DoorConfig>,
    urls: impl Iterator<Item = &'u str>,
) {
    let addresses: Vec<IpAddr> = urls.filter_map(|url| host_of(url).parse().ok()).collect();
    for own_address in doors.values_mut().filter_map(|config| config.door.own_address.as_mut()) {
        own_address.api_addresses.clone_from(&addresses);
    }
}

fn listen_address(door: &DoorConfig) -> Option<SocketAddr> {
    door.forward.as_ref().map(|forward| forward.listen)
}

fn share_port(door: &DoorConfig, other: &DoorConfig) -> bool {
    listen_address(door).zip(listen_address(other)).is_some_and(overlap)
}

/// Whether both doors would answer at the same guest's or machine's address.
fn share_address(door: &Door, other: &Door) -> bool {
    let Some(first) = &door.own_address else { return false };
    let Some(second) = &other.own_address else { return false };
    match first.address.zip(second.address) {
        Some((first, second)) => first == second,
        None => door.behind == other.behind,
    }
}

/// Whether a door that listens at `listen` would forward its connections to itself.
fn is_loop(listen: SocketAddr, target: SocketAddr) -> bool {
    if target == listen {
        return true;
    }
    let is_local = target.ip().is_loopback() || target.ip().is_unspecified();
    is_local && overlap((target, listen))
}

/// A name or an address, with a port.
fn host_and_port(text: &str) -> Option<String> {
    (Address::parse(text)?.port? != 0).then(|| text.to_owned())
}

/// Whether two listeners at these addresses would conflict.
fn overlap((first, second): (SocketAddr, SocketAddr)) -> bool {
    let any = first.ip().is_unspecified() || second.ip().is_unspecified();
    first.port() == second.port() && first.port() != 0 && (any || first.ip() == second.ip())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Config;

    fn read(doors: &str) -> Result<Config, String> {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("spot.yaml");
        let pin = ["AB"; 32].join(":");
        let text = format!(
            "hosts: {{ host3: {{ url: 'https://127.0.0.1:8006', pins: ['{pin}'] }} }}\n\
             token: {{ id: 'spot@pve!spot', env: CARGO_PKG_NAME }}\ndoors: {doors}\n"
        );
        std::fs::write(&path, text).unwrap();
        Config::read(path).map_err(|faults| faults.join("\n"))
    }

    #[test]
    fn a_door_that_listens_needs_neither_token_nor_page() {
        let config =
            read("{ ssh: { host: host3, listen: '[::]:2222', to: 'pc.lan:22', answers: 80 } }");

        let door = &config.unwrap().doors["ssh"];
        assert_eq!(door.route_token(), None);
        assert_eq!(door.answers, Some(DoorCheck::Port("pc.lan:80".into())));
    }

    #[test]
    fn a_door_at_the_port_of_the_page_is_refused() {
        let door = "{ ssh: { guest: llm, listen: '0.0.0.0:8010', to: 'pc:22' } }";
        let faults = read(&format!("{door}\npage: {{ listen: '127.0.0.1:8010' }}")).unwrap_err();
        assert!(faults.contains("`ssh` and the web UI listen at the same port"), "{faults}");

        let config = read(&format!("{door}\npage: {{ listen: '127.0.0.1:8011' }}")).unwrap();
        assert_eq!(config.doors["ssh"].door.behind, DoorTarget::GuestNamed("llm".into()));
    }

    #[test]
    fn a_door_at_the_address_of_its_guest_needs_neither_token_nor_page() {
        let keys = "address: 192.0.2.60, ports: [8096, 27015/udp], ignore: 192.0.2.0/29";
        let config = read(&format!("{{ films: {{ guest: jellyfin, {keys} }} }}")).unwrap();

        let door = &config.doors["films"];
        assert_eq!(door.route_token(), None);
        let own = door.door.own_address.as_ref().unwrap();
        assert_eq!(own.ports.len(), 2);
        assert_eq!(own.api_addresses, [IpAddr::from([127, 0, 0, 1])]);
        assert!(door.door.ignored.has_client([192, 0, 2, 5].into()));
    }

    #[test]
    fn each_mistake_at_an_own_address_is_one_fault() {
        for (keys, why) in [
            ("guest: 200, address: 192.0.2.60", "needs `ports`"),
            ("guest: 200, ports: []", "between 1 and 64"),
            ("guest: 200, ports: [smb]", "27015/udp"),
            ("guest: 200, ports: 445, address: 192.0.2.60/24", "address alone"),
            ("guest: 200, ports: 445, address: 'fd00::1'", "IPv4"),
            ("guest: 200, ports: 445, mac: eth0", "MAC address"),
            ("guest: 200, ports: 445, gateway: yes", "`wakes`"),
            ("guest: 200, ports: 445, ignore: [kuma.lan]", "write an IP address"),
            ("guest: 200, ports: 80, ignore: [/health]", "sees no path"),
            ("guest: 200, ports: 80, ignore: { agent: Kuma }", "no user agent"),
            ("host: host3, ports: 22", "talks to its hosts"),
            ("guest: 200, ports: 22, address: 192.0.2.61", "the same address"),
            ("guest: 201, ports: 22", "the same address"),
        ] {
            let other = "games: { guest: 201, address: 192.0.2.61, ports: 27015/udp }";
            let faults = read(&format!("{{ {other}, films: {{ {keys} }} }}")).unwrap_err();
            assert!(faults.contains(why) && faults.lines().count() == 1, "{keys}: {faults}");
        }
    }

    #[test]
    fn a_door_that_cannot_work_is_refused() {
        for (keys, why) in [
            ("listen: '0.0.0.0:2222'", "has no `to`"),
            ("to: 'pc:22'", "no `listen`"),
            ("listen: 2222, to: 'pc:22'", "ADDRESS:PORT"),
            ("listen: '0.0.0.0:2222', to: pc", "HOST:PORT"),
            ("listen: '0.0.0.0:2222', to: 'localhost:2222'", "leads to itself"),
            ("listen: '0.0.0.0:2222', to: 'pc:22', answers: 'ftp://pc'", "write a URL"),
            ("listen: '0.0.0.0:2222', to: 'pc:22', answers: 'http://a:hunter2@pc'", "no password"),
            ("listen: '127.0.0.1:3389', to: 'pc:22'", "the same port"),
        ] {
            let other = "rdp: { host: host3, listen: '0.0.0.0:3389', to: 'pc:3389' }";
            let faults =
                read(&format!("{{ {other}, ssh: {{ host: host3, {keys} }} }}")).unwrap_err();
            assert!(faults.contains(why) && !faults.contains("hunter2"), "{keys}: {faults}");
        }
    }
}
