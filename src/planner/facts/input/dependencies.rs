//! Which guest needs which.
//!
//! A guest needs the guests of its `needs:`, and those that serve a storage on which it has a disk
//! or a mount point. No guest needs itself, so one rule may cover a server together with its users.
//!
//! If several guests have the needed name, `identity` says which one is meant. The others are never
//! started for the guest that needs that name. But that guest may be using one that runs, so a
//! running one is not stopped while it is needed.

use std::collections::{BTreeMap, BTreeSet};

use spot_model::{Mac, Observation, Vmid};
use spot_policy::{GuestRule, GuestTraits, NeededGuest, Policy};

use super::guest_storages::GuestStorages;
use super::identity::{Bearer, Service, is_by_vmid, macs_of, meant_among};
use super::storage_links::StorageLinks;
use super::storage_servers::StorageServers;
use crate::ledger::Ledger;

/// What decides about the dependencies of one guest.
#[derive(Clone)]
pub struct GuestSetup<'a> {
    pub vmid: Vmid,
    pub name: Option<&'a str>,
    pub bearer: Bearer,
    pub macs: &'a BTreeSet<Mac>,
    pub rule: Option<&'a GuestRule>,
    pub serves: Vec<&'a String>,
    /// The storages whose servers are started for it.
    pub needs_storages: Vec<&'a str>,
    /// The storages whose servers are not stopped under it.
    pub uses_storages: Vec<&'a str>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Dependencies {
    needed: BTreeMap<Vmid, BTreeSet<Vmid>>,
    users: BTreeMap<Vmid, BTreeSet<Vmid>>,
    servers: BTreeMap<String, Vec<Vmid>>,
    unknown: BTreeMap<Vmid, UnknownNeed>,
}

/// A name or VMID in a rule for which no guest can be chosen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnknownNeed {
    pub needed: NeededGuest,
    /// The guests that it may mean: none, or several.
    pub candidates: Vec<Vmid>,
}

/// The guests behind one entry of `needs:`, or behind one storage.
#[derive(Default)]
struct Providers {
    meant: Vec<Vmid>,
    /// The guests of that name or storage that run, whether they are meant or not.
    running: Vec<Vmid>,
    unknown: Option<UnknownNeed>,
}

impl Providers {
    fn named(needed: &NeededGuest, guests: &[GuestSetup<'_>]) -> Providers {
        let bearers: Vec<_> = guests
            .iter()
            .filter(|guest| needed.is(guest.vmid, guest.name))
            .map(|guest| guest.bearer)
            .collect();
        let meant = meant_among(&bearers);
        let candidates = bearers.iter().map(|bearer| bearer.vmid).collect();
        let running = bearers.iter().filter(|bearer| bearer.service == Service::Running);

        Providers {
            meant: meant.into_iter().collect(),
            running: running.map(|bearer| bearer.vmid).collect(),
            unknown: meant.is_none().then(|| UnknownNeed { needed: needed.clone(), candidates }),
        }
    }

    /// Several guests may serve one storage together, but not a guest and its copy.
    fn of_storage(servers: &[GuestSetup<'_>]) -> Providers {
        let names: BTreeSet<_> = servers
            .iter()
            .filter_map(|server| match server.name {
                Some(name) if !server.rule.is_some_and(is_by_vmid) => {
                    (!is_unused_copy(server, servers)).then(|| NeededGuest::Name(name.to_owned()))
                }
                Some(_) | None => Some(NeededGuest::Number(server.vmid)),
            })
            .collect();

        let mut providers = Providers::default();
        for name in names {
            let Providers { meant, running, unknown } = Providers::named(&name, servers);
            providers.meant.extend(meant);
            providers.running.extend(running);
            providers.unknown = providers.unknown.or(unknown);
        }
        providers
    }
}

/// Whether a server is out of service, while another one with its MAC address is in service.
fn is_unused_copy(server: &GuestSetup<'_>, servers: &[GuestSetup<'_>]) -> bool {
    server.bearer.service == Service::Off
        && servers
            .iter()
            .filter(|other| other.bearer.service != Service::Off)
            .any(|other| !other.macs.is_disjoint(server.macs))
}

/// Whether any rule says that guests depend on each other.
pub fn are_declared(policy: &Policy) -> bool {
    policy.guest_rules().iter().any(|rule| !rule.needs.is_empty() || !rule.serves.is_empty())
}

impl Dependencies {
    /// The dependencies between the guests of the observed cluster.
    pub fn of(policy: &Policy, seen: &Observation, ledger: &Ledger) -> Dependencies {
        Dependencies::with(policy, seen, ledger, &StorageServers::find(Some(policy), seen, ledger))
    }

    /// The same, for a caller that has found the `servers` already.
    pub fn with(
        policy: &Policy,
        seen: &Observation,
        ledger: &Ledger,
        servers: &StorageServers,
    ) -> Dependencies {
        let links = StorageLinks::new(policy, seen, ledger, servers);
        Dependencies::over(policy, seen, ledger, servers, &links)
    }

    pub(super) fn over(
        policy: &Policy,
        seen: &Observation,
        ledger: &Ledger,
        servers: &StorageServers,
        links: &StorageLinks<'_>,
    ) -> Dependencies {
        let has_servers = servers.guests().next().is_some();
        if !has_servers && !are_declared(policy) {
            return Dependencies::default();
        }

        let matcher = policy.matcher();
        let setups: Vec<_> = seen
            .guests
            .iter()
            .filter(|(_, guest)| !guest.template)
            .map(|(vmid, guest)| {
                let traits = GuestTraits::of(*vmid, guest)
                    .or_known_name(|| ledger.guest(*vmid).name.as_deref());
                let storages = links.of_guest(*vmid).filter(|_| has_servers);
                GuestSetup {
                    vmid: *vmid,
                    name: traits.name,
                    bearer: Bearer::of(*vmid, guest, ledger.guest(*vmid), seen),
                    macs: macs_of(seen, ledger, *vmid),
                    rule: matcher.rule(&traits),
                    serves: servers.in_guest(*vmid).collect(),
                    needs_storages: storages.into_iter().flat_map(GuestStorages::needed).collect(),
                    uses_storages: storages
                        .into_iter()
                        .flat_map(GuestStorages::protected)
                        .copied()
                        .collect(),
                }
            })
            .collect();

        Dependencies::between(&setups)
    }

    pub fn between(guests: &[GuestSetup<'_>]) -> Dependencies {
        let mut servers: BTreeMap<&str, Vec<GuestSetup<'_>>> = BTreeMap::new();
        for guest in guests {
            for storage in &guest.serves {
                servers.entry(storage).or_default().push(guest.clone());
            }
        }
        let servers: BTreeMap<&str, Providers> = servers
            .iter()
            .map(|(storage, guests)| (*storage, Providers::of_storage(guests)))
            .collect();

        let mut dependencies = Dependencies::default();
        // A rule may cover thousands of guests, so each name is looked up once.
        let mut by_name: BTreeMap<&NeededGuest, Providers> = BTreeMap::new();
        for user in guests {
            let needs = user.rule.iter().flat_map(|rule| &rule.needs);
            for needed in needs.filter(|needed| !needed.is(user.vmid, user.name)) {
                let providers =
                    by_name.entry(needed).or_insert_with(|| Providers::named(needed, guests));
                dependencies.add(user.vmid, providers);
            }

            for providers in user.needs_storages.iter().filter_map(|name| servers.get(name)) {
                dependencies.add(user.vmid, providers);
            }
            for providers in user.uses_storages.iter().filter_map(|name| servers.get(name)) {
                dependencies.protect(user.vmid, providers);
            }
        }

        dependencies.servers = servers
            .into_iter()
            .map(|(storage, providers)| (storage.to_owned(), providers.meant))
            .collect();
        dependencies
    }

    fn add(&mut self, user: Vmid, providers: &Providers) {
        for needed in providers.meant.iter().filter(|needed| **needed != user) {
            self.needed.entry(user).or_default().insert(*needed);
            self.users.entry(*needed).or_default().insert(user);
        }

        self.protect(user, providers);

        if let Some(unknown) = &providers.unknown {
            self.unknown.entry(user).or_insert_with(|| unknown.clone());
        }
    }

    /// Keeps the running `providers` from being stopped under `user`.
    fn protect(&mut self, user: Vmid, providers: &Providers) {
        // A server does not use its own copy.
        if !providers.running.contains(&user) {
            for running in &providers.running {
                self.users.entry(*running).or_default().insert(user);
            }
        }
    }

    /// Whether no guest needs another, or serves a storage.
    pub fn is_empty(&self) -> bool {
        self.users.is_empty() && self.servers.is_empty() && self.unknown.is_empty()
    }

    /// The guests that need any other.
    pub fn all_users(&self) -> impl Iterator<Item = Vmid> {
        self.needed.keys().copied()
    }

    /// The guests that any other needs.
    pub fn all_needed(&self) -> impl Iterator<Item = Vmid> {
        self.users.keys().copied()
    }

    /// The guests that `user` needs itself.
    pub fn needs_of(&self, user: Vmid) -> impl Iterator<Item = Vmid> {
        self.needed.get(&user).into_iter().flatten().copied()
    }

    /// The guests that need this one.
    pub fn users_of(&self, needed: Vmid) -> impl Iterator<Item = Vmid> {
        self.users.get(&needed).into_iter().flatten().copied()
    }

    /// The guests that `user` needs itself or through others. In a circle it is among them.
    pub fn transitive_needs_of(&self, user: Vmid) -> BTreeSet<Vmid> {
        let mut found = BTreeSet::new();
        let mut pending = vec![user];
        while let Some(next) = pending.pop() {
            pending.extend(self.needs_of(next).filter(|needed| found.insert(*needed)));
        }
        found
    }

    pub fn is_in_circle(&self, guest: Vmid) -> bool {
        self.users.contains_key(&guest) && self.transitive_needs_of(guest).contains(&guest)
    }

    /// The guests that need each other together with this one; none if it is in no circle.
    pub fn circle_of(&self, guest: Vmid) -> BTreeSet<Vmid> {
        let mut circle = self.transitive_needs_of(guest);
        circle.retain(|other| self.transitive_needs_of(*other).contains(&guest));
        circle
    }

    /// The storages that guests serve, each with such a guest. Copies are left out.
    pub fn servers(&self) -> impl Iterator<Item = (&String, Vmid)> {
        self.servers
            .iter()
            .flat_map(|(storage, servers)| servers.iter().map(move |vmid| (storage, *vmid)))
    }

    /// Guests that need one which the cluster does not show, or which cannot be told from another.
    pub fn unknown_needs(&self) -> &BTreeMap<Vmid, UnknownNeed> {
        &self.unknown
    }
}

#[cfg(test)]
mod tests {
    use spot_policy::text::must_read;

    use super::*;
    use crate::facts::input::identity::Claim;

    /// Guests 100 and up, each with its name, the keys of its rule and its storage.
    fn dependencies(guests: &[(&str, &str, &str)]) -> Dependencies {
        let rules = guests
            .iter()
            .map(|(_, keys, _)| format!("{{ match: {{ tag: a }}, {keys} }}"))
            .collect::<Vec<_>>()
            .join(", ");
        let policy = must_read(&format!("hosts: {{ a: {{ tier: low }} }}\nguests: [{rules}]"));

        let macs = BTreeSet::new();
        let setups: Vec<_> = guests
            .iter()
            .zip(100..)
            .enumerate()
            .map(|(index, (guest, vmid))| GuestSetup {
                vmid: Vmid(vmid),
                name: Some(guest.0),
                bearer: Bearer { vmid: Vmid(vmid), claim: Claim::New, service: Service::Running },
                macs: &macs,
                rule: policy.guest_rules().get(index),
                serves: policy.guest_rules()[index].serves.iter().collect(),
                needs_storages: vec![guest.2],
                uses_storages: vec![guest.2],
            })
            .collect();

        Dependencies::between(&setups)
    }

    fn numbers(guests: impl IntoIterator<Item = Vmid>) -> Vec<u32> {
        guests.into_iter().map(|guest| guest.0).collect()
    }

    #[test]
    fn a_guest_needs_what_it_names_and_the_servers_of_its_disks_but_not_itself() {
        let found = dependencies(&[
            ("nas", "serves: [tank, iso], needs: nas", "tank"),
            ("db", "restart: true", "tank"),
            ("web", "needs: [db, cache, 100]", "local"),
            ("blog", "needs: 102", "local"),
        ]);

        assert_eq!(numbers(found.needs_of(Vmid(100))), [0; 0]);
        assert_eq!(numbers(found.users_of(Vmid(100))), [101, 102]);
        assert_eq!(numbers(found.transitive_needs_of(Vmid(103))), [100, 101, 102]);
        let cache = UnknownNeed { needed: NeededGuest::Name("cache".into()), candidates: vec![] };
        assert_eq!(found.unknown_needs(), &[(Vmid(102), cache)].into());
        assert!((100..104).all(|vmid| !found.is_in_circle(Vmid(vmid))));
    }

    #[test]
    fn of_two_running_guests_with_one_name_none_is_chosen_and_both_are_protected() {
        let found = dependencies(&[
            ("nas", "serves: tank", "local"),
            ("nas", "serves: tank", "local"),
            ("db", "restart: true", "tank"),
            ("web", "needs: nas", "local"),
        ]);

        for (server, user) in [(Vmid(100), Vmid(102)), (Vmid(101), Vmid(103))] {
            assert_eq!(found.needs_of(user).count(), 0);
            assert_eq!(found.unknown_needs()[&user].candidates, [Vmid(100), Vmid(101)]);
            assert_eq!(numbers(found.users_of(server)), [102, 103]);
        }
    }

    #[test]
    fn a_circle_has_only_the_guests_that_need_each_other() {
        let found = dependencies(&[
            ("nas", "serves: tank, needs: [dns, router]", "local"),
            ("dns", "restart: true", "tank"),
            ("router", "restart: true", "local"),
            ("web", "needs: dns", "local"),
        ]);

        assert_eq!(numbers(found.circle_of(Vmid(101))), [100, 101]);
        assert_eq!(
            numbers((100..104).map(Vmid).filter(|vmid| found.is_in_circle(*vmid))),
            [100, 101]
        );
    }
}
