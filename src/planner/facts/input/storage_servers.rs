//! Who serves a storage: a host, a machine or a guest?
//!
//! If a `serves` lists the storage, that is the answer. Otherwise the server is searched for, because
//! PVE names only an address. A server that is found counts exactly like one that is listed.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, Ipv4Addr};
use std::time::Duration;

use spot_model::{HostName, Mac, Neighbours, Observation, ObservedStorage, StorageConfig, Vmid};
use spot_policy::{BusyWhen, GuestRule, GuestTraits, Policy, Serves};

use super::host_mounts;
use super::identity::{Bearer, Claim, Service, macs_of, name_of};
pub use crate::ledger::Server;
use crate::ledger::{Experience, Ledger};

/// PVE reports a storage as inactive within this time after its server has stopped.
pub const INACTIVE_WITHIN: Duration = Duration::from_mins(10);

/// How `spot` knows a server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Source {
    /// Its `serves` lists the storage, for these kinds of use.
    Policy { for_guests: bool, for_backups: bool },
    /// It has the address or the name that the storage has as its server.
    Address(String),
    /// Its network card has answered at that address.
    Card(Ipv4Addr),
    /// It is named like this DNS name, which is the server of the storage.
    SimilarName(String),
    /// The storage is a shared LVM storage without `base`, and nothing else uses this iSCSI storage.
    UnusedIscsi(String),
    /// The storage is of type `drbd`, and so lies on the hosts that have it.
    Drbd,
    /// The storage failed when this host went to sleep, and came back with it. The real server may
    /// be any of its guests.
    Experience,
}

impl Source {
    /// Whether it only points to the server, and may be wrong.
    pub fn is_clue(&self) -> bool {
        matches!(self, Source::SimilarName(_) | Source::UnusedIscsi(_))
    }

    /// Experience may mislead too: a NAS with a timer may come and go at the same times as a host.
    pub fn may_be_wrong(&self) -> bool {
        self.is_clue() || *self == Source::Experience
    }
}

/// One server of one storage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StorageServer {
    /// The name of a storage of PVE, or the source of one of the [`host_mounts`].
    pub storage: String,
    pub server: Server,
    pub source: Source,
}

impl StorageServer {
    pub fn is_declared(&self) -> bool {
        matches!(self.source, Source::Policy { .. })
    }

    /// Whether any backup may write to the storage, so that its server waits for each.
    pub fn takes_backups(&self, seen: &Observation) -> bool {
        let config = seen.storage_configs().and_then(|configs| configs.get(&self.storage));
        let Source::Policy { for_guests, for_backups } = self.source else {
            return config.is_some_and(|config| config.content.holds_backups);
        };
        for_backups && (!for_guests || config.is_none_or(|config| config.content.holds_backups))
    }
}

impl std::fmt::Display for StorageServer {
    /// What is served, and how `spot` knows.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} serves storage {}: ", self.server, self.storage)?;
        match &self.source {
            Source::Policy { .. } => write!(f, "its policy says so"),
            Source::Address(address) => write!(f, "it has the address {address}"),
            Source::Card(address) => write!(f, "its network card answers at {address}"),
            Source::SimilarName(name) => write!(f, "it is named like the server {name}"),
            Source::UnusedIscsi(iscsi) => {
                write!(f, "that storage seems to be based on its iSCSI storage {iscsi}")
            }
            Source::Drbd => write!(f, "a DRBD storage lies on the hosts that have it"),
            Source::Experience => {
                write!(f, "that storage failed when it went to sleep, and came back with it")
            }
        }
    }
}

/// The servers of all storages, including the disabled ones.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StorageServers(Vec<StorageServer>);

impl StorageServers {
    pub fn find(policy: Option<&Policy>, seen: &Observation, ledger: &Ledger) -> StorageServers {
        let cluster = Cluster { policy, seen, ledger };
        let mut servers = StorageServers(cluster.declared());
        let configs = || seen.storage_configs().into_iter().flatten();

        for (storage, config) in configs() {
            if config.kind == "drbd" {
                let hosts = seen.hosts.keys().filter(|host| !seen.is_machine(host));
                let found = hosts.filter(|host| config.is_for(host)).cloned().map(Server::Host);
                servers.add(&cluster, storage, found.map(|host| (host, Source::Drbd)));
            } else {
                let found = config.servers().filter_map(|address| cluster.server_at(address));
                servers.add(&cluster, storage, found);
            }
        }
        for (_, mount) in host_mounts::all(seen, ledger) {
            servers.add(&cluster, &mount.source, cluster.server_at(&mount.server));
        }

        for (storage, _) in configs().filter(|(name, _)| may_lie_on_iscsi(seen, name)) {
            servers.add(&cluster, storage, cluster.server_of_unused_iscsi(&servers));
        }
        for record in ledger.servers.with(Experience::Confirmed) {
            if seen.storage_configs().is_none_or(|configs| configs.contains_key(&record.storage)) {
                servers.add(
                    &cluster,
                    &record.storage,
                    [(record.server.clone(), Source::Experience)],
                );
            }
        }
        servers
    }

    /// Adds the servers that were `found` for a storage, unless it has one already.
    fn add(
        &mut self,
        cluster: &Cluster<'_>,
        storage: &str,
        found: impl IntoIterator<Item = (Server, Source)>,
    ) {
        if self.has_server(storage) {
            return;
        }

        for (server, source) in found {
            let is_refuted = source.is_clue()
                && cluster.ledger.servers.of(storage, &server) == Some(Experience::Refuted);
            let is_known = self.of(storage).any(|known| known.server == server);
            if !is_refuted && !is_known && !cluster.serves_nothing(&server) {
                self.0.push(StorageServer { storage: storage.to_owned(), server, source });
            }
        }
    }

    pub fn iter(&self) -> impl Iterator<Item = &StorageServer> {
        self.0.iter()
    }

    pub fn of<'s>(&'s self, storage: &str) -> impl Iterator<Item = &'s StorageServer> {
        self.iter().filter(move |found| found.storage == storage)
    }

    pub fn has_server(&self, storage: &str) -> bool {
        self.of(storage).next().is_some()
    }

    /// What `host` serves itself, without its guests.
    pub fn on_host<'s>(&'s self, host: &HostName) -> impl Iterator<Item = &'s StorageServer> {
        self.iter().filter(move |found| matches!(&found.server, Server::Host(name) if name == host))
    }

    pub fn is_on_host(&self, host: &HostName, storage: &str) -> bool {
        self.on_host(host).any(|found| found.storage == storage)
    }

    /// The storages that a guest serves.
    pub fn in_guest(&self, vmid: Vmid) -> impl Iterator<Item = &String> {
        let served = self.iter().filter(move |found| found.server == Server::Guest(vmid));
        served.map(|found| &found.storage)
    }

    /// What `host` and its guests serve.
    pub fn at<'s>(
        &'s self,
        seen: &Observation,
        host: &HostName,
    ) -> impl Iterator<Item = &'s StorageServer> {
        self.iter().filter(move |found| host_of(seen, &found.server) == Some(host))
    }

    /// The storages that guests serve, each with such a guest.
    pub fn guests(&self) -> impl Iterator<Item = (&String, Vmid)> {
        self.iter().filter_map(|found| match found.server {
            Server::Guest(vmid) => Some((&found.storage, vmid)),
            Server::Host(_) => None,
        })
    }

    /// The guests that serve a storage of type `pbs`.
    pub fn backup_guests(&self, seen: &Observation) -> BTreeSet<Vmid> {
        self.guests().filter(|(storage, _)| is_pbs(seen, storage)).map(|(_, vmid)| vmid).collect()
    }
}

/// The server itself, or the host of that guest.
pub fn host_of<'a>(seen: &'a Observation, server: &'a Server) -> Option<&'a HostName> {
    match server {
        Server::Host(host) => Some(host),
        Server::Guest(vmid) => Some(&seen.guests.get(vmid)?.host),
    }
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
    config.is_some_and(|config| config.server.is_some() || config.kind == "drbd")
        || may_lie_on_iscsi(seen, storage)
}

/// Whether `storage` is a shared LVM storage without `base`, beside an iSCSI storage. PVE's dialog
/// writes no `base` for an existing volume group.
fn may_lie_on_iscsi(seen: &Observation, storage: &str) -> bool {
    let Some(configs) = seen.storage_configs() else { return false };
    configs.get(storage).is_some_and(|config| config.kind == "lvm" && config.base.is_none())
        && configs.values().any(|config| config.kind == "iscsi")
        && seen.storages.iter().any(|listed| listed.name == storage && listed.shared)
}

/// Whether `address` is the server of any storage or mount.
pub fn is_server_address(seen: &Observation, ledger: &Ledger, address: &str) -> bool {
    let configs = seen.storage_configs().into_iter().flat_map(BTreeMap::values);
    configs
        .flat_map(StorageConfig::servers)
        .chain(host_mounts::all(seen, ledger).map(|(_, mount)| &mount.server))
        .flat_map(|server| seen.addresses_of(server))
        .any(|server| ip_address(address) == Some(server))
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
    policy: Option<&'a Policy>,
    seen: &'a Observation,
    ledger: &'a Ledger,
}

impl<'a> Cluster<'a> {
    /// What the `serves` of hosts and guests list. A rule that applies to no guest, for example
    /// because an earlier one matches, lists nothing.
    fn declared(&self) -> Vec<StorageServer> {
        let Some(policy) = self.policy else { return Vec::new() };

        let mut declared = Vec::new();
        for (host, settings) in policy.hosts() {
            for served in &settings.serves {
                let Serves::Storage { name, .. } = served else { continue };
                let lists = |busy_when| {
                    settings.serves.contains(&Serves::Storage { name: name.clone(), busy_when })
                };
                let source = Source::Policy {
                    for_guests: lists(BusyWhen::Guests),
                    for_backups: lists(BusyWhen::Backups),
                };
                let entry = StorageServer {
                    storage: name.clone(),
                    server: Server::Host(host.clone()),
                    source,
                };
                if !declared.contains(&entry) {
                    declared.push(entry);
                }
            }
        }

        if policy.guest_rules().iter().any(|rule| !rule.serves.is_empty()) {
            let matcher = policy.matcher();
            for (vmid, _) in self.seen.guests.iter().filter(|(_, guest)| !guest.template) {
                let rule = self.traits(*vmid).and_then(|traits| matcher.rule(&traits));
                declared.extend(rule.into_iter().flat_map(|rule| &rule.serves).map(|storage| {
                    let source = Source::Policy { for_guests: true, for_backups: true };
                    StorageServer { storage: storage.clone(), server: Server::Guest(*vmid), source }
                }));
            }
        }
        declared
    }

    fn traits(&self, vmid: Vmid) -> Option<GuestTraits<'a>> {
        let known_name = || self.ledger.guest(vmid).name.as_deref();
        Some(GuestTraits::of(vmid, self.seen.guests.get(&vmid)?).or_known_name(known_name))
    }

    /// Whether the policy has `serves: []` for `server`.
    fn serves_nothing(&self, server: &Server) -> bool {
        let Some(policy) = self.policy else { return false };
        let says_so = |rule: &GuestRule| rule.serves.is_nothing();
        match server {
            Server::Host(host) => policy.host(host).is_some_and(|host| host.serves.is_nothing()),
            Server::Guest(vmid) => {
                policy.guest_rules().iter().any(says_so)
                    && self
                        .traits(*vmid)
                        .is_some_and(|traits| policy.matcher().rule(&traits).is_some_and(says_so))
            }
        }
    }

    /// The server with this address or name.
    fn server_at(&self, server: &str) -> Option<(Server, Source)> {
        let host_at = |address: &str| {
            let host = self.hosts().find(|host| self.has_address(host, address))?;
            Some((Server::Host(host.clone()), Source::Address(address.to_owned())))
        };
        let at = |address: IpAddr| match address {
            IpAddr::V4(v4) => host_at(&address.to_string()).or_else(|| self.guest_at(v4)),
            IpAddr::V6(_) => host_at(&address.to_string()),
        };
        let by_name = || {
            if ip_address(server).is_some() {
                return None;
            }
            Some((self.named_like(server)?, Source::SimilarName(server.to_owned())))
        };

        host_at(server)
            .or_else(|| self.seen.addresses_of(server).into_iter().find_map(at))
            .or_else(by_name)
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

    fn guest_at(&self, address: Ipv4Addr) -> Option<(Server, Source)> {
        let Cluster { seen, ledger, .. } = *self;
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

        if let Some(vmid) = self.best_guest(has_answered) {
            return Some((Server::Guest(vmid), Source::Card(address)));
        }
        let vmid = self.best_guest(has_fixed_address)?;
        Some((Server::Guest(vmid), Source::Address(address.to_string())))
    }

    /// Whether a guest is out of service, and something else has taken over its fixed `address`.
    fn has_given_up(&self, vmid: Vmid, address: Ipv4Addr) -> bool {
        let Cluster { seen, ledger, .. } = *self;
        let record = ledger.guest(vmid);
        if Bearer::of(vmid, &seen.guests[&vmid], record, seen).service != Service::Off {
            return false;
        }

        let is_foreign = |mac: &Mac| !macs_of(seen, ledger, vmid).contains(mac);
        let is_at_address = |storage: &ObservedStorage| {
            let config = seen.storage_configs().and_then(|configs| configs.get(&storage.name));
            let servers = config.into_iter().flat_map(StorageConfig::servers);
            servers.flat_map(|server| seen.addresses_of(server)).any(|other| other == address)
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
    fn server_of_unused_iscsi(&self, servers: &StorageServers) -> Option<(Server, Source)> {
        let configs = self.seen.storage_configs()?;
        let is_used = |name: &String| {
            let mut guests =
                self.seen.guests.keys().filter_map(|vmid| self.seen.guest_facts(*vmid));
            configs.values().any(|other| other.base.as_ref() == Some(name))
                || guests.any(|config| config.storages.contains(name))
        };
        let server_of = |name: &str| servers.of(name).next().map(|found| found.server.clone());

        let mut unused = configs
            .iter()
            .filter(|(name, config)| config.kind == "iscsi" && !is_used(name))
            .map(|(name, _)| name);
        let first = unused.next()?;
        let server = server_of(first)?;
        unused
            .all(|other| server_of(other).as_ref() == Some(&server))
            .then(|| (server, Source::UnusedIscsi(first.clone())))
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
