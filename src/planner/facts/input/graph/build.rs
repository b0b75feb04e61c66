//! Finds the edges: from the rules of the guests, their storages, the mounts of the hosts and the
//! backup jobs.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_model::{Answer, BackupJob, HostName, Observation, Question, Tier, Vmid};
use spot_policy::{GuestTraits, NeededGuest, Policy};

use super::edge::{Edge, Kind, User};
use super::possible::{Offer, PossibleServers, Users};
use super::providers::{Candidate, Providers, UnknownNeed};
use crate::facts::input::guest_storages::GuestStorages;
use crate::facts::input::identity::{Bearer, macs_of};
use crate::facts::input::repeated_runs;
use crate::facts::input::storage_links::{ServedStorage, StorageLinks, may_switch_storages};
use crate::facts::input::storage_servers::{Source, StorageServer, StorageServers, is_pbs};
use crate::ledger::{Ledger, Server};

/// PVE has started the guests of a host within this time after its boot.
const MAX_STARTUP_TIME: Duration = Duration::from_mins(15);

#[derive(Default)]
pub(super) struct Found {
    /// Those of hosts and guests.
    pub edges: Vec<Edge>,
    pub of_jobs: BTreeMap<String, Vec<Edge>>,
    /// The guests that are meant as the servers of each storage.
    pub serving_guests: BTreeMap<String, Vec<Vmid>>,
    pub unknown: BTreeMap<Vmid, UnknownNeed>,
}

/// A need before its server is known.
#[derive(Clone, Copy)]
struct Need<'n> {
    user: User,
    from: &'n HostName,
    kind: Kind,
    storage: Option<&'n str>,
    is_certain: bool,
    user_runs: bool,
}

/// Who serves one storage.
#[derive(Default)]
struct Servers<'a> {
    hosts: Vec<&'a HostName>,
    guests: Providers,
    /// The owner has said that guests use it.
    is_declared_for_guests: bool,
}

pub(super) struct Builder<'a> {
    policy: &'a Policy,
    seen: &'a Observation,
    ledger: &'a Ledger,
    links: &'a StorageLinks<'a>,
    guests: Vec<Candidate<'a>>,
    servers: BTreeMap<&'a str, Servers<'a>>,
    /// Each storage of a host or machine with the other hosts on which it works while that is on.
    served: BTreeSet<(&'a str, &'a HostName)>,
    /// For each guest whose configuration is unknown.
    possible: BTreeMap<Vmid, Vec<Offer<'a>>>,
}

impl<'a> Builder<'a> {
    pub fn new(
        policy: &'a Policy,
        seen: &'a Observation,
        ledger: &'a Ledger,
        servers: &'a StorageServers,
        links: &'a StorageLinks<'a>,
    ) -> Builder<'a> {
        let matcher = policy.matcher();
        let guests: Vec<_> = seen
            .guests
            .iter()
            .filter(|(_, guest)| !guest.template)
            .map(|(vmid, guest)| {
                let record = ledger.guest(*vmid);
                let traits = GuestTraits::of(*vmid, guest).or_known_name(|| record.name.as_deref());
                Candidate {
                    vmid: *vmid,
                    name: traits.name,
                    bearer: Bearer::of(*vmid, guest, record, seen),
                    macs: macs_of(seen, ledger, *vmid),
                    rule: matcher.rule(&traits),
                }
            })
            .collect();

        let mut by_storage: BTreeMap<&str, Vec<&StorageServer>> = BTreeMap::new();
        for found in servers.iter() {
            by_storage.entry(&found.storage).or_default().push(found);
        }
        let servers = by_storage
            .into_iter()
            .map(|(name, found)| (name, Servers::of(&found, &guests)))
            .collect();

        let served = links.all_served().map(|(_, storage)| (storage.name.as_str(), storage.host));
        let served = served.collect();
        let possible = BTreeMap::new();
        let builder = Builder { policy, seen, ledger, links, guests, servers, served, possible };
        Builder { possible: builder.possible_servers(), ..builder }
    }

    pub fn build(self) -> Found {
        let mut found = Found::default();
        self.add_hosts(&mut found.edges);

        // A rule may cover thousands of guests, so each name is looked up once.
        let mut by_name: BTreeMap<&NeededGuest, Providers> = BTreeMap::new();
        for user in &self.guests {
            let need = self.need_of(user.vmid);
            let named = user.rule.iter().flat_map(|rule| &rule.needs);
            for needed in named.filter(|needed| !needed.is(user.vmid, user.name)) {
                let providers =
                    by_name.entry(needed).or_insert_with(|| Providers::named(needed, &self.guests));
                match self.host_named(providers) {
                    Some(host) if host == need.from => {}
                    Some(host) => found.edges.push(self.edge(need, Server::Host(host.clone()))),
                    None => self.add_providers(need, providers, &mut found),
                }
            }
            self.add_storages(need, user.vmid, &mut found);
        }

        for job in self.jobs() {
            found.of_jobs.entry(job.id.clone()).or_insert_with(|| self.edges_of_job(job));
        }

        for job in self.ledger.backups.jobs.iter().filter(|job| job.repeats) {
            found.edges.extend(self.edges_of_repeated_run(job, &found.of_jobs[&job.id]));
        }

        let in_guests = self.servers.into_iter().map(|(name, all)| (name.to_owned(), all.guests));
        found.serving_guests = in_guests
            .filter(|(_, guests)| !guests.meant.is_empty() || guests.unknown.is_some())
            .map(|(storage, guests)| (storage, guests.meant))
            .collect();
        found
    }

    /// The host or machine that an entry of `needs` names, unless a guest has that name.
    fn host_named(&self, providers: &Providers) -> Option<&'a HostName> {
        let unknown = providers.unknown.as_ref().filter(|unknown| unknown.candidates.is_empty())?;
        let NeededGuest::Name(name) = &unknown.needed else { return None };
        let mut hosts = self.seen.hosts.keys().chain(self.seen.machines.keys());
        hosts.find(|host| host.as_str() == name)
    }

    fn edge(&self, need: Need<'_>, server: Server) -> Edge {
        let Need { user, from, kind, storage, is_certain, user_runs } = need;
        let to = match &server {
            Server::Host(host) => host.clone(),
            Server::Guest(vmid) => self.seen.guests[vmid].host.clone(),
        };
        let storage = storage.map(str::to_owned);
        Edge { user, from: from.clone(), server, to, kind, storage, is_certain, user_runs }
    }

    /// The servers that are meant for a storage.
    fn servers_of(&self, storage: &str) -> impl Iterator<Item = Server> {
        self.servers.get(storage).into_iter().flat_map(|servers| {
            let hosts = servers.hosts.iter().map(|host| Server::Host((*host).clone()));
            hosts.chain(servers.guests.meant.iter().copied().map(Server::Guest))
        })
    }

    /// Adds what hosts need, whichever guests they run.
    fn add_hosts(&self, edges: &mut Vec<Edge>) {
        let need = |from, kind, storage, user_runs| Need {
            user: User::Host,
            from,
            kind,
            storage: Some(storage),
            is_certain: true,
            user_runs,
        };

        for (host, source) in self.links.lasting_mounts() {
            let mount = need(host, Kind::Mount, source, true);
            let to_servers = self.servers_of(source).map(|server| self.edge(mount, server));
            edges.extend(to_servers.filter(Edge::joins_hosts));
        }

        for (machine, storage) in self.links.all_served() {
            if self.seen.is_machine(machine) && storage.is_declared_for_guests() {
                let kind = if self.is_share(machine, storage) { Kind::Share } else { Kind::Boot };
                // No boot can use a storage that is disabled.
                let is_booting = storage.is_enabled && self.may_be_booting(storage.host);
                let need = need(storage.host, kind, &storage.name, !is_booting);
                edges.push(self.edge(need, Server::Host(machine.clone())));
            }
        }
    }

    /// The owner of such a machine expects it to come and go with the hosts that sleep.
    fn is_share(&self, machine: &HostName, storage: &ServedStorage<'_>) -> bool {
        storage.is_file_share
            && self.policy.host(storage.host).is_some_and(|settings| settings.tier != Tier::Low)
            && !self.policy.host(machine).is_some_and(may_switch_storages)
    }

    /// Whether PVE may still start guests of `host` by itself.
    fn may_be_booting(&self, host: &HostName) -> bool {
        let now = self.seen.at.civil;
        let record = self.ledger.host(host);
        let reported = self.seen.hosts.get(host).and_then(|observed| observed.up_since(now));
        let booted = reported.or(record.booted).or(record.since);

        let is_on = self.seen.is_member(host) || record.member;
        !is_on || booted.is_none_or(|booted| now < booted + MAX_STARTUP_TIME)
    }

    fn need_of(&self, vmid: Vmid) -> Need<'a> {
        Need {
            user: User::Guest(vmid),
            from: &self.seen.guests[&vmid].host,
            kind: Kind::Declared,
            storage: None,
            is_certain: true,
            user_runs: GuestStorages::is_running(self.seen, self.ledger, vmid),
        }
    }

    fn add_storages(&self, need: Need<'_>, vmid: Vmid, found: &mut Found) {
        let Some(known) = self.links.of_guest(vmid) else {
            let possible = Need { kind: Kind::Disk, is_certain: false, ..need };
            found
                .edges
                .extend(self.possible[&vmid].iter().map(|offer| self.guess(possible, offer)));
            return;
        };

        for storage in known.for_start.union(&known.in_use) {
            let Some(servers) = self.servers.get(storage) else { continue };
            let kind = match (known.for_start.contains(storage), known.in_use.contains(storage)) {
                (true, true) => Kind::Disk,
                (true, false) => Kind::Start,
                (false, _) => Kind::Optional,
            };
            let need = Need { kind, storage: Some(storage), ..need };

            self.add_providers(need, &servers.guests, found);
            let is_served = self.served.contains(&(*storage, need.from));
            if let Some(need) = if is_served { Some(need) } else { need.without_wake() } {
                let hosts = servers.hosts.iter().filter(|host| **host != need.from);
                found
                    .edges
                    .extend(hosts.map(|host| self.edge(need, Server::Host((*host).clone()))));
            }
        }
    }

    /// Adds the edges of a guest to other guests. No guest needs itself, so one rule may cover a
    /// server together with its users.
    fn add_providers(&self, need: Need<'_>, providers: &Providers, found: &mut Found) {
        let User::Guest(user) = need.user else { return };
        let meant: &[Vmid] = if need.kind == Kind::Optional { &[] } else { &providers.meant };
        let others = meant.iter().filter(|server| **server != user);
        found.edges.extend(others.map(|server| self.edge(need, Server::Guest(*server))));

        // A server does not use its own copy.
        if let Some(need) = need.without_wake().filter(|_| !providers.running.contains(&user)) {
            let copies = providers.running.iter().filter(|running| !meant.contains(running));
            found.edges.extend(copies.map(|copy| self.edge(need, Server::Guest(*copy))));
        }

        if let Some(unknown) = &providers.unknown
            && need.kind.effects().wakes.applies(need.user_runs)
        {
            found.unknown.entry(user).or_insert_with(|| unknown.clone());
        }
    }

    /// The edge to a server that a guest with an unknown configuration may need.
    fn guess(&self, need: Need<'_>, offer: &Offer<'_>) -> Edge {
        self.edge(Need { storage: Some(offer.storage), ..need }, offer.server.clone())
    }

    fn possible_servers(&self) -> BTreeMap<Vmid, Vec<Offer<'a>>> {
        let Builder { seen, ledger, links, .. } = *self;
        let unknown: Vec<Vmid> =
            seen.guests.keys().copied().filter(|vmid| links.of_guest(*vmid).is_none()).collect();
        let hosts: BTreeSet<&HostName> =
            unknown.iter().map(|vmid| &seen.guests[vmid].host).collect();
        if hosts.is_empty() {
            return BTreeMap::new();
        }

        let listed: BTreeSet<_> =
            seen.storages.iter().map(|listed| (listed.name.as_str(), &listed.host)).collect();
        let mut possible = PossibleServers::default();
        for storage in self.servers.keys().copied() {
            let users = self.possible_users(storage);
            for host in hosts.iter().copied() {
                let is_on_host = listed.contains(&(storage, host))
                    || links.hosts_that_mount(storage).any(|other| other == host);
                let is_reachable = |server: &Server| match server {
                    Server::Host(_) => self.served.contains(&(storage, host)),
                    Server::Guest(_) => is_on_host,
                };
                for server in self.servers_of(storage).filter(is_reachable) {
                    possible.add(host, Offer { storage, server }, users);
                }
            }
        }

        unknown.into_iter().map(|vmid| (vmid, possible.of_guest(seen, ledger, vmid))).collect()
    }

    fn possible_users(&self, storage: &str) -> Users {
        let config = self.seen.storage_configs().and_then(|configs| configs.get(storage));
        let holds_disks = config.is_some_and(|config| config.content.holds_disks)
            || self.links.hosts_that_mount(storage).next().is_some();

        if self.servers[storage].is_declared_for_guests && !is_pbs(self.seen, storage) {
            Users::Any
        } else if holds_disks {
            Users::Unread
        } else {
            Users::None
        }
    }

    /// A command without a journal knows the jobs only from PVE.
    fn jobs(&self) -> impl Iterator<Item = &'a BackupJob> {
        let listed = match self.seen.last_answer(&Question::BackupJobs) {
            Some(Answer::BackupJobs(jobs)) => jobs.as_slice(),
            Some(_) | None => &[],
        };
        self.ledger.backups.jobs.iter().chain(listed)
    }

    /// What hosts need for their next boot, of all that the tasks of `job` need.
    fn edges_of_repeated_run(&self, job: &BackupJob, of_job: &[Edge]) -> Vec<Edge> {
        let Builder { ledger, seen, .. } = *self;
        // Once the host has booted, it is too late to wake a server.
        let is_due = |Edge { from, to, .. }: &Edge| {
            repeated_runs::is_pending(ledger, job, from)
                || ((ledger.host(to).member || ledger.waking(to).is_some())
                    && repeated_runs::may_be_running(ledger, job, from, seen.at.civil))
        };
        let is_repeated = |edge: &&Edge| {
            edge.is_certain
                && edge.joins_hosts()
                && repeated_runs::wakes(self.policy, job, &edge.to)
                && is_due(edge)
        };
        let of_host = |edge: &Edge| Edge { user: User::Host, kind: Kind::Repeat, ..edge.clone() };
        of_job.iter().filter(is_repeated).map(of_host).collect()
    }

    fn edges_of_job(&self, job: &'a BackupJob) -> Vec<Edge> {
        let mut edges = Vec::new();
        for from in self.links.hosts_with_task(job) {
            let user_runs = self.ledger.backups.runs_on(&job.id, from);
            let need = |user, storage| Need {
                user,
                from,
                kind: Kind::Backup,
                storage,
                is_certain: true,
                user_runs,
            };
            let to_servers = |user, storage: &'a str| {
                let servers = self.servers_of(storage);
                servers.map(move |server| self.edge(need(user, Some(storage)), server))
            };

            for target in self.links.written(job, from) {
                edges.extend(to_servers(User::Writer, target));

                // The policy implies a server by waking a machine for the backups to a storage.
                let machines = self.seen.machines.keys();
                let implied =
                    machines.filter(|machine| self.policy.is_on_for_backups(machine, target));
                for machine in implied.cloned().map(Server::Host) {
                    if self.servers_of(target).all(|server| server != machine) {
                        edges.push(self.edge(need(User::Writer, Some(target)), machine));
                    }
                }
            }

            let mut guessed = BTreeSet::new();
            for vmid in self.links.covered_on(job, from) {
                let reader = User::Reader(vmid);
                match self.links.read_for(job, vmid) {
                    Some(read) => {
                        edges.extend(read.into_iter().flat_map(|name| to_servers(reader, name)))
                    }
                    // The configurations on a sleeping host cannot be read, so any guest that went
                    // to sleep beside a server may have a disk there.
                    None if self.ledger.guest(vmid).should_run() => {
                        let possible = Need { is_certain: false, ..need(reader, None) };
                        let beside = self.possible[&vmid].iter().filter(|offer| {
                            matches!(offer.server, Server::Guest(server)
                                if self.seen.guests[&server].host == *from && guessed.insert(server))
                        });
                        edges.extend(beside.map(|offer| self.guess(possible, offer)));
                    }
                    None => {}
                }
            }
        }

        // PVE starts a stopped VM for its backup, whether it serves anything or not.
        edges.retain(|edge| edge.guest().is_none() || edge.guest() != edge.serving_guest());
        edges
    }
}

impl Need<'_> {
    /// The need that only keeps a server on; `None` if this one would not either.
    fn without_wake(self) -> Option<Self> {
        let keeps_on = self.kind.effects().keeps_on.applies(self.user_runs);
        keeps_on.then_some(Need { kind: Kind::Optional, ..self })
    }
}

impl<'a> Servers<'a> {
    /// `guests` are ordered by their VMIDs.
    fn of(found: &[&'a StorageServer], guests: &[Candidate<'_>]) -> Servers<'a> {
        let mut servers = Servers::default();
        let mut candidates = Vec::new();
        for StorageServer { server, source, .. } in found.iter().copied() {
            servers.is_declared_for_guests |=
                matches!(source, Source::Policy { for_guests: true, .. });
            match server {
                Server::Host(host) => servers.hosts.push(host),
                Server::Guest(vmid) => {
                    let position = guests.binary_search_by_key(vmid, |guest| guest.vmid);
                    candidates.extend(position.map(|position| guests[position]));
                }
            }
        }

        Servers { guests: Providers::of_storage(&candidates), ..servers }
    }
}
