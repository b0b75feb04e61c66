//! The graph of who needs whom. Wakes, the order of boots and stops, the inhibitors, the forecast and
//! the backups all read it.
//!
//! Its users are hosts, guests and the tasks of backup jobs, and its servers are hosts, machines and
//! guests. An [`Edge`] knows the hosts of both ends, so a need for a guest is also one for its host.
//! [`Kind::effects`] is the one table of what a need does.
//!
//! The graph does not know which users will run. The plan decides that, and follows their edges until
//! nothing is new (`plan/guests/needs.rs`).

mod build;
mod edge;
mod possible;
mod providers;
mod reach;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

pub use edge::{Edge, Effects, Kind, User, When};
pub use providers::UnknownNeed;
use spot_model::{BackupJob, HostName, Observation, Vmid};
use spot_policy::Policy;

use self::build::{Builder, Found};
use self::reach::{Reach, reached};
use super::guest_storages::starts_at_boot;
use super::storage_links::StorageLinks;
use super::storage_servers::StorageServers;
use crate::ledger::{Ledger, Server};

#[derive(Clone, Debug, Default)]
pub struct Graph {
    /// The edges of hosts and guests. The next three maps have positions in this list.
    edges: Vec<Edge>,
    by_guest: BTreeMap<Vmid, Vec<usize>>,
    by_server: BTreeMap<Server, Vec<usize>>,
    /// Only those of users on other hosts.
    by_host_of_server: BTreeMap<HostName, Vec<usize>>,
    of_jobs: BTreeMap<String, Vec<Edge>>,

    /// The guests that are started for each guest, and those that each guest is kept running for.
    needed: BTreeMap<Vmid, BTreeSet<Vmid>>,
    users: BTreeMap<Vmid, BTreeSet<Vmid>>,
    all_needed: Reach<Vmid>,
    serving_guests: BTreeMap<String, Vec<Vmid>>,
    unknown: BTreeMap<Vmid, UnknownNeed>,

    /// The servers elsewhere that each host needs when it boots, each with its host.
    at_boot: BTreeMap<HostName, BTreeMap<Server, HostName>>,
    hosts_at_boot: Reach<HostName>,
    /// The hosts that each host needs now, and those that it needs even without guests.
    hosts_in_use: Reach<HostName>,
    hosts_mounted: Reach<HostName>,
}

/// Whether any rule says that guests depend on each other.
pub fn are_needs_declared(policy: &Policy) -> bool {
    policy.guest_rules().iter().any(|rule| !rule.needs.is_empty() || !rule.serves.is_empty())
}

impl Graph {
    pub fn of(policy: &Policy, seen: &Observation, ledger: &Ledger) -> Graph {
        Graph::with(policy, seen, ledger, &StorageServers::find(Some(policy), seen, ledger))
    }

    /// The same, for a caller that has found the `servers` already.
    pub fn with(
        policy: &Policy,
        seen: &Observation,
        ledger: &Ledger,
        servers: &StorageServers,
    ) -> Graph {
        if has_no_server(policy, seen, servers) {
            return Graph::default();
        }
        Graph::over(
            policy,
            seen,
            ledger,
            servers,
            &StorageLinks::new(policy, seen, ledger, servers),
        )
    }

    pub(super) fn over(
        policy: &Policy,
        seen: &Observation,
        ledger: &Ledger,
        servers: &StorageServers,
        links: &StorageLinks<'_>,
    ) -> Graph {
        if has_no_server(policy, seen, servers) {
            return Graph::default();
        }

        let Found { edges, of_jobs, serving_guests, unknown } =
            Builder::new(policy, seen, ledger, servers, links).build();
        let mut graph = Graph { edges, of_jobs, serving_guests, unknown, ..Graph::default() };
        graph.index();
        graph.find_orders(|vmid| starts_at_boot(seen, ledger, vmid));
        graph
    }

    fn index(&mut self) {
        for (position, edge) in self.edges.iter().enumerate() {
            self.by_server.entry(edge.server.clone()).or_default().push(position);
            if edge.joins_hosts() {
                self.by_host_of_server.entry(edge.to.clone()).or_default().push(position);
            }

            let Some(user) = edge.guest() else { continue };
            self.by_guest.entry(user).or_default().push(position);

            let Some(server) = edge.serving_guest().filter(|_| edge.is_certain) else { continue };
            if edge.wakes() {
                self.needed.entry(user).or_default().insert(server);
            }
            if edge.keeps_on() {
                self.users.entry(server).or_default().insert(user);
            }
        }
    }

    /// Follows the edges through any number of links, which also finds the circles.
    fn find_orders(&mut self, starts_at_boot: impl Fn(Vmid) -> bool) {
        let between_guests = self
            .needed
            .iter()
            .flat_map(|(user, needed)| needed.iter().map(|other| (*user, *other)));
        self.all_needed = Reach::over(between_guests);

        let orders_start = |edge: &&Edge| edge.kind.effects().orders_start;
        let mut at_boot: BTreeMap<HostName, BTreeMap<Server, HostName>> = BTreeMap::new();
        for first in self.edges.iter().filter(orders_start) {
            if first.guest().is_some_and(|vmid| !starts_at_boot(vmid)) {
                continue;
            }

            let guests = first.serving_guest().map(|vmid| self.with_needs([vmid]));
            let further = guests.into_iter().flatten().flat_map(|vmid| self.edges_of(vmid));
            let further = further.filter(orders_start).filter(|edge| edge.is_certain);
            for edge in further.chain([first]).filter(|edge| edge.to != first.from) {
                let servers = at_boot.entry(first.from.clone()).or_default();
                servers.insert(edge.server.clone(), edge.to.clone());
            }
        }

        self.hosts_at_boot = Reach::over(at_boot.iter().flat_map(|(host, servers)| {
            servers.values().map(move |first| (host.clone(), first.clone()))
        }));
        self.at_boot = at_boot;

        let is_in_use =
            |edge: &Edge| edge.is_certain && edge.user_runs && edge.kind.effects().orders_stop;
        self.hosts_in_use = self.reach_of_hosts(is_in_use);
        self.hosts_mounted = self.reach_of_hosts(|edge| edge.kind == Kind::Mount);
    }

    fn reach_of_hosts(&self, follows: impl Fn(&Edge) -> bool) -> Reach<HostName> {
        let edges = self.edges.iter().filter(|edge| edge.joins_hosts() && follows(edge));
        Reach::over(edges.map(|edge| (edge.from.clone(), edge.to.clone())))
    }

    fn at<'g>(&'g self, positions: Option<&'g Vec<usize>>) -> impl Iterator<Item = &'g Edge> {
        positions.into_iter().flatten().map(|position| &self.edges[*position])
    }
}

/// What a user needs.
impl Graph {
    pub fn edges_of(&self, user: Vmid) -> impl Iterator<Item = &Edge> {
        self.at(self.by_guest.get(&user))
    }

    /// What `job` needs, on every host on which PVE starts its task.
    pub fn edges_of_job<'g>(&'g self, job: &BackupJob) -> &'g [Edge] {
        self.of_jobs.get(&job.id).map_or(&[], Vec::as_slice)
    }

    /// The guests that `user` needs itself.
    pub fn needs_of(&self, user: Vmid) -> impl Iterator<Item = Vmid> {
        self.needed.get(&user).into_iter().flatten().copied()
    }

    /// The hosts and machines in the `needs` of `user`.
    pub fn hosts_needed_by(&self, user: Vmid) -> impl Iterator<Item = &HostName> {
        self.edges_of(user)
            .filter(|edge| edge.kind == Kind::Declared && edge.serving_guest().is_none())
            .map(|edge| &edge.to)
    }

    /// The guests that `user` needs itself or through others. In a circle it is among them.
    pub fn all_needs_of(&self, user: Vmid) -> impl Iterator<Item = Vmid> {
        self.all_needed.from(&user).copied()
    }

    /// These guests, and all that they need.
    pub fn with_needs(&self, guests: impl IntoIterator<Item = Vmid>) -> BTreeSet<Vmid> {
        let mut all: BTreeSet<Vmid> = guests.into_iter().collect();
        all.extend(reached(all.clone(), |user| self.needs_of(*user)));
        all
    }

    /// The guests that need any other.
    pub fn all_users(&self) -> impl Iterator<Item = Vmid> {
        self.needed.keys().copied()
    }

    /// Guests that need one which the cluster does not show, or which cannot be told from another.
    pub fn unknown_needs(&self) -> &BTreeMap<Vmid, UnknownNeed> {
        &self.unknown
    }
}

/// Who uses a server.
impl Graph {
    /// The needs of hosts and guests for `server` itself.
    pub fn edges_to<'g>(&'g self, server: &Server) -> impl Iterator<Item = &'g Edge> + use<'g> {
        self.at(self.by_server.get(server))
    }

    /// The needs of other hosts and their guests for `host`, or for one of its guests.
    pub fn edges_into<'g>(&'g self, host: &HostName) -> impl Iterator<Item = &'g Edge> + use<'g> {
        self.at(self.by_host_of_server.get(host))
    }

    /// The mounts of other hosts that a guest serves.
    pub fn mounts_of(&self, server: Vmid) -> impl Iterator<Item = &Edge> {
        self.edges_to(&Server::Guest(server)).filter(|edge| edge.kind == Kind::Mount)
    }

    /// The needs of the backups that are running.
    pub fn edges_of_running_backups(&self) -> impl Iterator<Item = &Edge> {
        self.of_jobs.values().flatten().filter(|edge| edge.is_certain && edge.keeps_on())
    }

    /// The guests under which this one is not stopped.
    pub fn users_of(&self, needed: Vmid) -> impl Iterator<Item = Vmid> {
        self.users.get(&needed).into_iter().flatten().copied()
    }

    /// The guests that any other needs.
    pub fn all_needed(&self) -> impl Iterator<Item = Vmid> {
        self.users.keys().copied()
    }

    /// The guests that serve any storage. Copies are left out.
    pub fn serving_guests(&self) -> BTreeSet<Vmid> {
        self.serving_guests.values().flatten().copied().collect()
    }

    pub fn guests_serving<'g>(&'g self, storage: &str) -> &'g [Vmid] {
        self.serving_guests.get(storage).map_or(&[], Vec::as_slice)
    }

    /// Whether no guest needs another, or serves a storage.
    pub fn has_no_needed_guest(&self) -> bool {
        self.users.is_empty() && self.serving_guests.is_empty() && self.unknown.is_empty()
    }
}

/// The orders of starts and stops. Hosts in a circle have none.
impl Graph {
    /// The servers elsewhere that `host` waits for before it boots. PVE mounts the file systems of
    /// fstab and starts the guests with "Start at boot" before `spot` can intervene.
    pub fn awaited_by<'g>(&'g self, host: &'g HostName) -> impl Iterator<Item = &'g Server> {
        let servers = self.at_boot.get(host).into_iter().flatten();
        servers.filter(|(_, first)| self.boots_after(host, first)).map(|(server, _)| server)
    }

    /// How many other hosts must be ready before `host` boots. That is more than for any of them.
    pub fn rank_at_boot(&self, host: &HostName) -> usize {
        self.hosts_at_boot.from(host).filter(|first| *first != host).count()
    }

    fn boots_after(&self, host: &HostName, first: &HostName) -> bool {
        self.hosts_at_boot.leads(host, first) && !self.hosts_at_boot.leads(first, host)
    }

    /// Whether `user` is to be off before `server`, if both go off.
    pub fn goes_off_before(&self, user: &HostName, server: &HostName) -> bool {
        self.boots_after(user, server) && !self.uses_now(server, user)
    }

    /// Whether `host` or a guest that runs there needs `other`, itself or through further hosts.
    pub fn uses_now(&self, host: &HostName, other: &HostName) -> bool {
        self.hosts_in_use.leads(host, other)
    }

    /// The same for mounts alone, which remain when all guests have stopped.
    pub fn mounts_from(&self, host: &HostName, other: &HostName) -> bool {
        self.hosts_mounted.leads(host, other)
    }

    pub fn is_in_circle(&self, guest: Vmid) -> bool {
        self.all_needed.leads(&guest, &guest)
    }

    /// The guests that need each other together with this one; none if it is in no circle.
    pub fn circle_of(&self, guest: Vmid) -> BTreeSet<Vmid> {
        self.all_needs_of(guest).filter(|other| self.all_needed.leads(other, &guest)).collect()
    }
}

/// Most clusters have no server, and need not pay for the graph.
fn has_no_server(policy: &Policy, seen: &Observation, servers: &StorageServers) -> bool {
    servers.iter().next().is_none() && seen.machines.is_empty() && !are_needs_declared(policy)
}
