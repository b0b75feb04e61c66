//! Where this program runs, as far as this machine itself can tell.
//!
//! If `spot` powered off the host it runs on, it could neither finish its work nor report it.
//! `here` in spot.yaml prevents that, but it may be wrong, or outdated after `spot` was moved. If
//! this machine has the address or network card of a host, `spot` runs there. If not, nothing is
//! certain, because a container has a network of its own.

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};

use nix::ifaddrs::getifaddrs;
use spot_model::{Here, HostName, Mac};

use crate::config::Config;

/// This machine's addresses, and the hardware addresses of its network cards.
#[derive(Clone, Debug, Default)]
pub struct LocalMachine {
    addresses: BTreeSet<IpAddr>,
    nics: BTreeSet<Mac>,
}

impl LocalMachine {
    pub fn this() -> LocalMachine {
        let mut machine = LocalMachine::default();
        for interface in getifaddrs().into_iter().flatten() {
            let Some(address) = interface.address else { continue };
            if let Some(ipv4) = address.as_sockaddr_in() {
                machine.addresses.insert(IpAddr::V4(ipv4.ip()));
            } else if let Some(ipv6) = address.as_sockaddr_in6() {
                machine.addresses.insert(IpAddr::V6(ipv6.ip()));
            } else if let Some(bytes) = address.as_link_addr().and_then(|link| link.addr())
                && bytes != [0; 6]
            {
                machine.nics.insert(Mac(bytes));
            }
        }
        machine
    }

    /// Whether this machine has `address`. Loopback does not count, because every machine has it.
    pub fn has_address(&self, address: IpAddr) -> bool {
        !address.is_loopback() && self.addresses.contains(&address)
    }

    pub fn has_mac(&self, mac: Mac) -> bool {
        self.nics.contains(&mac)
    }

    /// The host whose address in spot.yaml belongs to this machine.
    pub fn host<'a>(&self, config: &'a Config) -> Option<(&'a HostName, IpAddr)> {
        config.access.addresses.iter().find_map(|(host, api)| {
            let place = api.url.strip_prefix("https://")?.trim_end_matches('/');
            let address = place.parse::<SocketAddr>().ok()?.ip();
            self.has_address(address).then_some((host, address))
        })
    }
}

/// `here` of spot.yaml. If this machine contradicts it, it counts as unknown, and nothing is
/// powered off until the owner has corrected it.
pub fn here(config: &Config) -> Here {
    checked_here(config, &LocalMachine::this())
}

fn checked_here(config: &Config, machine: &LocalMachine) -> Here {
    let Some((host, address)) = machine.host(config) else { return config.here.clone() };
    match &config.here {
        Here::Host(here) if here == host => config.here.clone(),
        Here::Unknown => Here::Unknown,
        Here::Host(_) | Here::Guest(_) | Here::Outside => {
            tracing::error!(
                "this machine has {host}'s address {address}, and spot.yaml says that spot runs \
                 elsewhere: nothing is powered off until it says `here: {host}`"
            );
            Here::Unknown
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_machine_with_a_hosts_address_counts_as_that_host() {
        let folder = tempfile::tempdir().unwrap();
        let pin = "AB".to_owned() + &":AB".repeat(31);
        let secret = folder.path().join("token");
        std::fs::write(&secret, "s3cret").unwrap();
        let closed = std::os::unix::fs::PermissionsExt::from_mode(0o600);
        std::fs::set_permissions(&secret, closed).unwrap();

        let machine = LocalMachine {
            addresses: ["192.168.1.12".parse().unwrap(), "127.0.0.1".parse().unwrap()].into(),
            nics: BTreeSet::new(),
        };
        let found = |first: &str, here: &str| {
            let path = folder.path().join("spot.yaml");
            let text = format!(
                "hosts:\n  host1: {{ url: \"https://{first}:8006\", pins: [\"{pin}\"] }}\n  host2: {{ \
                 url: \"https://192.168.1.12:8006\", pins: [\"{pin}\"] }}\ntoken: {{ id: \"a@pve!b\", \
                 file: token }}\n{here}"
            );
            std::fs::write(&path, text).unwrap();
            checked_here(&Config::read(&path).unwrap(), &machine)
        };

        assert_eq!(found("192.168.1.11", "here: host2"), Here::Host("host2".into()));
        for elsewhere in ["here: host1", "here: outside", "here: { vmid: 105 }", ""] {
            assert_eq!(found("192.168.1.11", elsewhere), Here::Unknown, "{elsewhere}");
        }

        // A simulated cluster is on loopback, which every machine has.
        assert!(!machine.has_address("127.0.0.1".parse().unwrap()));
        let config = Config::read(folder.path().join("spot.yaml")).unwrap();
        let config = Config { here: Here::Outside, ..config };
        assert_eq!(checked_here(&config, &LocalMachine::default()), Here::Outside);
    }
}
