//! Which guest serves a storage, and which guests need it.

use std::collections::{BTreeMap, BTreeSet};

use spot_model::Vmid;
use spot_planner::facts::input::storage_servers::{Server, Source, StorageServers, is_pbs};
use spot_policy::Serves;

use super::answers::{Answers, ChoiceKind};
use super::choices::StuckGuest;
use super::home::Home;
use super::reading::RemoteStorage;
use super::roles::EssentialRole;

/// What the rules of the proposal say under `serves` and `needs`.
#[derive(Debug, Default)]
pub struct DeclaredNeeds {
    /// The guest that serves each storage.
    servers: BTreeMap<String, Vmid>,
    /// The guests that each one names under `needs`.
    needs: BTreeMap<Vmid, BTreeSet<Vmid>>,
    /// The new values of `serves` and `needs`, for the guests whose rules say something else.
    pub(super) changed_serves: BTreeMap<Vmid, Vec<String>>,
    pub(super) changed_needs: BTreeMap<Vmid, BTreeSet<Vmid>>,
    /// The guests that the service would take for a server, although the owner says otherwise.
    pub(super) wrongly_found: BTreeSet<Vmid>,
}

/// The remote storages that a guest may serve, because no host of the policy serves them.
pub fn storages(home: &Home) -> Vec<&RemoteStorage> {
    let served: Vec<_> = home.policy.hosts().values().flat_map(|host| &host.serves).collect();
    let is_served_by_host = |storage: &RemoteStorage| {
        served
            .iter()
            .any(|served| matches!(served, Serves::Storage { name, .. } if *name == storage.name))
    };
    home.findings.remote_storages.iter().filter(|storage| !is_served_by_host(storage)).collect()
}

/// The guest that serves a storage by the service's own search, and how that is known.
fn found_server(home: &Home, storage: &RemoteStorage) -> Option<(Vmid, Source)> {
    let servers =
        StorageServers::find(Some(&home.policy), &home.findings.seen, &home.setting.ledger);
    servers.of(&storage.name).find_map(|found| match found.server {
        Server::Guest(vmid) => home.uses.contains_key(&vmid).then(|| (vmid, found.source.clone())),
        Server::Host(_) => None,
    })
}

/// The guest that is known to serve a storage.
pub fn certain_server(home: &Home, storage: &RemoteStorage) -> Option<Vmid> {
    let (vmid, source) = found_server(home, storage)?;
    (!source.is_clue()).then_some(vmid)
}

/// The only guest that looks like a server of this kind of storage.
fn likely_server(home: &Home, storage: &RemoteStorage) -> Option<Vmid> {
    let role = if storage.kind == "pbs" { EssentialRole::BackupServer } else { EssentialRole::Nas };
    let seen = &home.findings.seen;
    let candidates: Vec<_> = home
        .uses
        .keys()
        .copied()
        .filter(|vmid| {
            // One with another fixed address, or with its own disk there, is not the server.
            let may_serve = seen.guest_facts(*vmid).is_none_or(|facts| {
                facts.addresses.is_empty() && !facts.needed.contains(&storage.name)
            });
            may_serve && EssentialRole::of(&seen.guests[vmid]) == Some(role)
        })
        .collect();

    if candidates.len() == 1 { Some(candidates[0]) } else { None }
}

impl DeclaredNeeds {
    /// What the present policy says, changed by the answers.
    pub fn of(home: &Home, answers: &Answers) -> DeclaredNeeds {
        let mut found = DeclaredNeeds::default();
        for (vmid, rule) in home.uses.keys().filter_map(|vmid| Some((*vmid, home.rule(*vmid)?))) {
            found.servers.extend(rule.serves.iter().map(|storage| (storage.clone(), vmid)));
            let needed = rule
                .needs
                .iter()
                .flat_map(|need| home.guests_called(&need.to_string()))
                .filter(|other| *other != vmid)
                .collect();
            found.needs.insert(vmid, needed);
        }

        // Only the first advice guesses. Later, a server that is missing in the policy was
        // declined.
        let may_guess = answers.takes_proposal && home.is_first_run;
        for storage in storages(home) {
            let name = &storage.name;
            let by_search = found_server(home, storage).map(|(vmid, _)| vmid);
            let server = match (answers.servers.get(name), found.server_of(name)) {
                (Some(answer), _) => *answer,
                (None, Some(present)) => Some(present),
                (None, None) if may_guess => by_search.or_else(|| likely_server(home, storage)),
                (None, None) => by_search,
            };

            // `serves` is only for what the service does not find itself.
            if let Some(vmid) = by_search {
                found.servers.entry(name.clone()).or_insert(vmid);
            }
            found.set_server(name, server);
            let is_declared =
                |vmid: &Vmid| home.rule(*vmid).is_some_and(|rule| rule.serves.contains(name));
            found
                .wrongly_found
                .extend(by_search.filter(|vmid| server.is_none() && !is_declared(vmid)));
        }

        for (server, users) in &answers.users {
            found.set_users(home, *server, users);
        }
        found
    }

    fn set_server(&mut self, storage: &str, server: Option<Vmid>) {
        let before = match server {
            Some(server) => self.servers.insert(storage.into(), server),
            None => self.servers.remove(storage),
        };
        if before == server {
            return;
        }
        for vmid in before.into_iter().chain(server) {
            self.changed_serves.insert(vmid, self.served_by(vmid));
        }
    }

    fn set_users(&mut self, home: &Home, server: Vmid, users: &BTreeSet<Vmid>) {
        for vmid in home.uses.keys().filter(|vmid| **vmid != server) {
            let needs = self.needs.entry(*vmid).or_default();
            let has_changed =
                if users.contains(vmid) { needs.insert(server) } else { needs.remove(&server) };
            if has_changed {
                self.changed_needs.insert(*vmid, needs.clone());
            }
        }
    }

    pub fn server_of(&self, storage: &str) -> Option<Vmid> {
        self.servers.get(storage).copied()
    }

    fn served_by(&self, vmid: Vmid) -> Vec<String> {
        self.servers
            .iter()
            .filter(|(_, server)| **server == vmid)
            .map(|(name, _)| name.clone())
            .collect()
    }

    /// What a guest is if it serves a storage, whatever it is called.
    pub(super) fn role_as_server(&self, home: &Home, vmid: Vmid) -> Option<EssentialRole> {
        let served = self.served_by(vmid);
        let holds_only_backups = served.iter().all(|name| is_pbs(&home.findings.seen, name));
        let role =
            if holds_only_backups { EssentialRole::BackupServer } else { EssentialRole::Nas };
        (!served.is_empty()).then_some(role)
    }

    /// The guests that `user` names under `needs`, or that serve one of its storages.
    pub(super) fn servers_of(&self, home: &Home, user: Vmid) -> impl Iterator<Item = Vmid> {
        let facts = home.findings.seen.guest_facts(user);
        let storages = facts.into_iter().flat_map(|facts| &facts.needed);
        let named = self.needs.get(&user).into_iter().flatten().copied();
        storages.filter_map(|storage| self.server_of(storage)).chain(named)
    }

    /// The guests that name `server` under `needs`.
    pub fn named_users(&self, server: Vmid) -> BTreeSet<Vmid> {
        self.needs
            .iter()
            .filter(|(_, needed)| needed.contains(&server))
            .map(|(vmid, _)| *vmid)
            .collect()
    }

    /// Sets `needs_guest_that_stops` by the choices that have been made so far.
    pub(super) fn mark_users_of_stopped_guests(&self, guests: &mut [StuckGuest]) {
        let hosts_of_stopped: BTreeMap<_, _> = guests
            .iter()
            .filter(|guest| guest.chosen == ChoiceKind::Stop)
            .map(|guest| (guest.vmid, guest.host.clone()))
            .collect();

        for guest in guests {
            guest.needs_guest_that_stops = self
                .needs
                .get(&guest.vmid)
                .into_iter()
                .flatten()
                .any(|vmid| hosts_of_stopped.get(vmid) == Some(&guest.host));
        }
    }
}
