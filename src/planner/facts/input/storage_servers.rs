//! Who serves a storage: a host, a machine or a guest. PVE names only an address, so this is worked
//! out from what is known of each, whatever the policy lists under `serves`.
//!
//! A server is *known* if it has that address, and *likely* if only a name or the layout of the
//! storages points to it. Only a known server may change what `spot` does.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, Ipv4Addr};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use spot_model::{HostName, Mac, Neighbours, Observation, ObservedStorage, StorageConfig, Vmid};
use spot_policy::{GuestTraits, Policy, Serves};

use super::identity::{Bearer, Claim, Service, macs_of, name_of};
use crate::ledger::Ledger;

/// PVE reports a storage as inactive within this time after its server has stopped.
const INACTIVE_WITHIN: Duration = Duration::from_mins(10);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Server {
    /// A host of the cluster, or a machine beside it.
    Host(HostName),
    Guest(Vmid),
}

impl std::fmt::Display for Server {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Server::Host(host) => write!(f, "{host}"),
            Server::Guest(vmid) => write!(f, "guest {vmid}"),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Certainty {
    Known,
    Likely(Clue),
}

/// What points to a likely server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Clue {
    /// The storage has this DNS name as its server.
    DnsName(String),
    /// It is a shared LVM storage without `base`, and nothing else uses this iSCSI storage.
    UnusedIscsi(String),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StorageServer {
    pub server: Server,
    pub certainty: Certainty,
}

/// The server of each storage that has a known or likely one. Disabled storages are included.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StorageServers(BTreeMap<String, StorageServer>);

impl StorageServers {
    /// `policy` is needed only for an LVM storage on an iSCSI storage whose server is declared.
    pub fn find(policy: Option<&Policy>, seen: &Observation, ledger: &Ledger) -> StorageServers {
        let Some(configs) = seen.storage_configs() else { return StorageServers::default() };

        let cluster = Cluster { seen, ledger };
        let by_address = |(name, config): (&String, &StorageConfig)| {
            Some((name.clone(), cluster.server_at(config.server.as_ref()?)?))
        };
        let mut servers = StorageServers(configs.iter().filter_map(by_address).collect());

        let without_base: Vec<_> =
            configs.keys().filter(|name| may_lie_on_iscsi(seen, name)).collect();
        if !without_base.is_empty()
            && let Some(server) = cluster.server_of_unused_iscsi(policy, configs, &servers)
        {
            servers.0.extend(without_base.into_iter().map(|name| (name.clone(), server.clone())));
        }
        servers
    }

    pub fn of(&self, storage: &str) -> Option<&StorageServer> {
        self.0.get(storage)
    }

    /// The server of `storage`, unless that is only likely.
    pub fn known_of(&self, storage: &str) -> Option<&Server> {
        let found = self.of(storage).filter(|found| found.certainty == Certainty::Known)?;
        Some(&found.server)
    }

    pub fn iter(&self) -> impl Iterator<Item = (&String, &StorageServer)> {
        self.0.iter()
    }

    /// The storages whose server is known, each with that server.
    pub fn known(&self) -> impl Iterator<Item = (&String, &Server)> {
        self.iter()
            .filter(|(_, found)| found.certainty == Certainty::Known)
            .map(|(storage, found)| (storage, &found.server))
    }

    /// The guests that are known to serve a storage of type `pbs`.
    pub fn backup_guests(&self, seen: &Observation) -> BTreeSet<Vmid> {
        self.known()
            .filter(|(storage, _)| is_pbs(seen, storage))
            .filter_map(|(_, server)| match server {
                Server::Guest(vmid) => Some(*vmid),
                Server::Host(_) => None,
            })
            .collect()
    }

    /// The storages that `host` itself is known to serve, without those of its guests.
    pub fn known_on<'s>(&'s self, host: &'s HostName) -> impl Iterator<Item = &'s String> {
        self.known()
            .filter(move |(_, server)| matches!(server, Server::Host(name) if name == host))
            .map(|(storage, _)| storage)
    }
}

/// Whether the `serves` of `host` lists `storage`.
pub fn is_declared_by(policy: &Policy, host: &HostName, storage: &str) -> bool {
    let mut served = policy.host(host).into_iter().flat_map(|settings| &settings.serves);
    served.any(|served| matches!(served, Serves::Storage { name, .. } if name == storage))
}

/// Whether the storage with this `name` is on a Proxmox Backup Server.
pub fn is_pbs(seen: &Observation, name: &str) -> bool {
    seen.storages
        .iter()
        .filter(|storage| storage.name == name)
        .any(|storage| storage.kind.as_deref() == Some("pbs"))
}

/// Whether `storage` has a server, known or not.
pub fn is_on_network(seen: &Observation, storage: &str) -> bool {
    let config = seen.storage_configs().and_then(|configs| configs.get(storage));
    config.is_some_and(|config| config.server.is_some()) || may_lie_on_iscsi(seen, storage)
}

/// Whether `storage` is a shared LVM storage without `base`, beside an iSCSI storage. PVE's dialog
/// writes no `base` for an existing volume group.
fn may_lie_on_iscsi(seen: &Observation, storage: &str) -> bool {
    let Some(configs) = seen.storage_configs() else { return false };
    configs.get(storage).is_some_and(|config| config.kind == "lvm" && config.base.is_none())
        && configs.values().any(|config| config.kind == "iscsi")
        && seen.storages.iter().any(|listed| listed.name == storage && listed.shared)
}

/// Whether `address` is the server of any storage.
pub fn is_server_address(seen: &Observation, address: &str) -> bool {
    let configs = seen.storage_configs().into_iter().flat_map(BTreeMap::values);
    configs
        .filter_map(|config| config.server.as_ref())
        .any(|server| is_same_address(server, address))
}

/// The addresses of storage servers for which one of a guest's `macs` was the last to answer. The
/// neighbour table loses an address soon after its guest has stopped, so the ledger remembers it.
pub fn answered_addresses(
    seen: &Observation,
    ledger: &Ledger,
    guest: Vmid,
    macs: &BTreeSet<Mac>,
) -> Neighbours {
    let mut answered = ledger.guest(guest).answered.clone();
    answered.extend(&seen.neighbours);
    answered.retain(|_, mac| macs.contains(mac));
    answered
}

/// What is known of the hosts, machines and guests.
struct Cluster<'a> {
    seen: &'a Observation,
    ledger: &'a Ledger,
}

impl Cluster<'_> {
    fn server_at(&self, address: &str) -> Option<StorageServer> {
        let known = |server| StorageServer { server, certainty: Certainty::Known };
        if let Some(host) = self.hosts().find(|host| self.has_address(host, address)) {
            return Some(known(Server::Host(host.clone())));
        }

        match ip_address(address) {
            Some(IpAddr::V4(address)) => self.guest_at(address).map(Server::Guest).map(known),
            Some(IpAddr::V6(_)) => None,
            None => Some(StorageServer {
                server: self.named_like(address)?,
                certainty: Certainty::Likely(Clue::DnsName(address.to_owned())),
            }),
        }
    }

    fn hosts(&self) -> impl Iterator<Item = &HostName> {
        self.seen.hosts.keys().chain(self.seen.machines.keys())
    }

    fn has_address(&self, host: &HostName, address: &str) -> bool {
        let in_cluster = self.seen.hosts.get(host).and_then(|host| host.address.as_ref());
        let of_machine = self.seen.machines.get(host).map(|machine| &machine.address);
        let reported = self.seen.equipment.get(host).map(|observed| &observed.equipment.addresses);

        in_cluster
            .into_iter()
            .chain(of_machine)
            .chain(reported.into_iter().flatten())
            .chain(&self.ledger.host(host).equipment.addresses)
            .map(String::as_str)
            .chain([host.as_str(), self.seen.node(host)])
            .any(|own| is_same_address(own, address))
    }

    fn guest_at(&self, address: Ipv4Addr) -> Option<Vmid> {
        let Cluster { seen, ledger } = *self;
        let last_to_answer = |vmid: Vmid| {
            seen.neighbours.get(&address).or_else(|| ledger.guest(vmid).answered.get(&address))
        };
        let has_answered = |vmid: Vmid| {
            last_to_answer(vmid).is_some_and(|mac| macs_of(seen, ledger, vmid).contains(mac))
        };
        let has_fixed_address = |vmid: Vmid| {
            let fixed = seen.guest_facts(vmid).map(|config| &config.addresses);
            fixed.unwrap_or_else(|| &ledger.guest(vmid).addresses).contains_key(&address)
                && !self.has_given_up(vmid, address)
        };

        self.best_guest(has_answered).or_else(|| self.best_guest(has_fixed_address))
    }

    /// Whether a guest is out of service, and something else has taken over its fixed `address`.
    fn has_given_up(&self, vmid: Vmid, address: Ipv4Addr) -> bool {
        let Cluster { seen, ledger } = *self;
        let record = ledger.guest(vmid);
        if Bearer::of(vmid, &seen.guests[&vmid], record, seen).service != Service::Off {
            return false;
        }

        let is_foreign = |mac: &Mac| !macs_of(seen, ledger, vmid).contains(mac);
        let is_at_address = |storage: &ObservedStorage| {
            let config = seen.storage_configs().and_then(|configs| configs.get(&storage.name));
            config.and_then(|config| config.server.as_ref()?.parse().ok()) == Some(address)
        };
        let is_long_stopped =
            record.last_event_at().is_none_or(|at| at + INACTIVE_WITHIN < seen.at.civil);
        let still_works =
            seen.storages.iter().any(|storage| storage.available && is_at_address(storage));

        seen.neighbours.get(&address).is_some_and(is_foreign) || (is_long_stopped && still_works)
    }

    /// The host, machine or guest whose name is the first label of `dns_name`.
    fn named_like(&self, dns_name: &str) -> Option<Server> {
        let fits = |name: &str| first_label(name).eq_ignore_ascii_case(first_label(dns_name));
        if let Some(host) =
            self.hosts().find(|host| fits(host.as_str()) || fits(self.seen.node(host)))
        {
            return Some(Server::Host(host.clone()));
        }

        let has_name = |vmid: Vmid| {
            name_of(&self.seen.guests[&vmid], self.ledger.guest(vmid)).is_some_and(fits)
        };
        self.best_guest(has_name).map(Server::Guest)
    }

    /// A restored copy has the name and the addresses of its original. So of the guests that fit,
    /// one that is in service is meant, and then the one that was there first.
    fn best_guest(&self, fits: impl Fn(Vmid) -> bool) -> Option<Vmid> {
        self.seen
            .guests
            .iter()
            .filter(|(vmid, guest)| !guest.template && fits(**vmid))
            .map(|(vmid, guest)| Bearer::of(*vmid, guest, self.ledger.guest(*vmid), self.seen))
            .min_by_key(|bearer| (bearer.service, bearer.claim != Claim::Established))
            .map(|bearer| bearer.vmid)
    }

    /// The server of the iSCSI storages that no other storage and no guest refers to, if they all
    /// have the same one.
    fn server_of_unused_iscsi(
        &self,
        policy: Option<&Policy>,
        configs: &BTreeMap<String, StorageConfig>,
        servers: &StorageServers,
    ) -> Option<StorageServer> {
        let is_used = |name: &String| {
            let mut guests =
                self.seen.guests.keys().filter_map(|vmid| self.seen.guest_facts(*vmid));
            configs.values().any(|other| other.base.as_ref() == Some(name))
                || guests.any(|config| config.storages.contains(name))
        };
        let server_of = |name: &str| match servers.of(name) {
            Some(found) => Some(found.server.clone()),
            None => self.declared_server(policy?, name),
        };

        let mut unused = configs
            .iter()
            .filter(|(name, config)| config.kind == "iscsi" && !is_used(name))
            .map(|(name, _)| name);
        let first = unused.next()?;
        let server = server_of(first)?;
        let certainty = Certainty::Likely(Clue::UnusedIscsi(first.clone()));
        unused
            .all(|other| server_of(other).as_ref() == Some(&server))
            .then_some(StorageServer { server, certainty })
    }

    fn declared_server(&self, policy: &Policy, storage: &str) -> Option<Server> {
        if let Some(host) = self.hosts().find(|host| is_declared_by(policy, host, storage)) {
            return Some(Server::Host(host.clone()));
        }

        let matcher = policy.matcher();
        let serves = |vmid: Vmid| {
            let traits = GuestTraits::of(vmid, &self.seen.guests[&vmid])
                .or_known_name(|| self.ledger.guest(vmid).name.as_deref());
            matcher.rule(&traits).is_some_and(|rule| rule.serves.iter().any(|name| name == storage))
        };
        self.best_guest(serves).map(Server::Guest)
    }
}

/// An IPv6 address may stand in brackets.
fn ip_address(text: &str) -> Option<IpAddr> {
    text.trim_matches(['[', ']']).parse().ok()
}

/// Names may differ in case, and an IPv6 address has several notations.
pub fn is_same_address(first: &str, second: &str) -> bool {
    first.eq_ignore_ascii_case(second)
        || ip_address(first).is_some_and(|address| ip_address(second) == Some(address))
}

fn first_label(name: &str) -> &str {
    name.split_once('.').map_or(name, |(label, _)| label)
}
