//! Which guest needs which.
//!
//! A guest needs the guests of its `needs:`, and those that serve a storage on which it has a disk
//! or a mount point. No guest needs itself, so one rule may cover a server together with its users.

use std::collections::{BTreeMap, BTreeSet};

use spot_model::{Observation, Vmid};
use spot_policy::{GuestRule, GuestTraits, NeededGuest, Policy};

use crate::ledger::Ledger;

/// What decides about the dependencies of one guest.
#[derive(Clone, Copy)]
pub struct GuestSetup<'a> {
    pub vmid: Vmid,
    pub name: Option<&'a str>,
    pub rule: Option<&'a GuestRule>,
    /// The storages that it needs to start; `None` until its configuration has been read.
    pub storages: Option<&'a BTreeSet<String>>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Dependencies {
    needed: BTreeMap<Vmid, BTreeSet<Vmid>>,
    users: BTreeMap<Vmid, BTreeSet<Vmid>>,
    unknown: BTreeMap<Vmid, NeededGuest>,
}

/// Whether any rule says that guests depend on each other.
pub fn are_declared(policy: &Policy) -> bool {
    policy.guest_rules().iter().any(|rule| !rule.needs.is_empty() || !rule.serves.is_empty())
}

impl Dependencies {
    /// Those in the observed cluster.
    pub fn of(policy: &Policy, seen: &Observation, ledger: &Ledger) -> Dependencies {
        if !are_declared(policy) {
            return Dependencies::default();
        }
        let matcher = policy.matcher();
        let guests = seen.guests.iter().filter(|(_, guest)| !guest.template);
        let setups = guests.map(|(vmid, guest)| {
            let traits = GuestTraits::of(*vmid, guest, || ledger.guest(*vmid).name.as_deref());
            let storages = seen.guest_facts(*vmid).map(|config| &config.needed);
            GuestSetup { vmid: *vmid, name: traits.name, rule: matcher.rule(&traits), storages }
        });
        Dependencies::between(&Vec::from_iter(setups))
    }

    pub fn between(guests: &[GuestSetup<'_>]) -> Dependencies {
        let mut servers: BTreeMap<&String, Vec<Vmid>> = BTreeMap::new();
        for guest in guests {
            for storage in guest.rule.iter().flat_map(|rule| &rule.serves) {
                servers.entry(storage).or_default().push(guest.vmid);
            }
        }
        let mut dependencies = Dependencies::default();
        // A rule may cover thousands of guests, so each name is looked up once.
        let mut named: BTreeMap<&NeededGuest, Vec<Vmid>> = BTreeMap::new();
        for user in guests {
            for needed in user.rule.iter().flat_map(|rule| &rule.needs) {
                let found = named.entry(needed).or_insert_with(|| {
                    let found = guests.iter().filter(|guest| needed.is(guest.vmid, guest.name));
                    found.map(|guest| guest.vmid).collect()
                });
                if found.is_empty() {
                    dependencies.unknown.entry(user.vmid).or_insert_with(|| needed.clone());
                }
                dependencies.add(user.vmid, found);
            }
            for found in user.storages.into_iter().flatten().filter_map(|name| servers.get(name)) {
                dependencies.add(user.vmid, found);
            }
        }
        dependencies
    }

    fn add(&mut self, user: Vmid, needed: &[Vmid]) {
        for needed in needed.iter().filter(|needed| **needed != user) {
            self.needed.entry(user).or_default().insert(*needed);
            self.users.entry(*needed).or_default().insert(user);
        }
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

    /// Guests whose `needs:` names a guest that the cluster does not show, with that name.
    pub fn unknown_needs(&self) -> &BTreeMap<Vmid, NeededGuest> {
        &self.unknown
    }
}

#[cfg(test)]
mod tests {
    use spot_policy::text::must_read;

    use super::*;

    /// Guests 100 and up, each with its name, the keys of its rule and its storage.
    fn dependencies(guests: &[(&str, &str, &str)]) -> Dependencies {
        let rules = guests.iter().map(|(_, keys, _)| format!("{{ match: {{ tag: a }}, {keys} }}"));
        let rules = Vec::from_iter(rules).join(", ");
        let policy = must_read(&format!("hosts: {{ a: {{ tier: low }} }}\nguests: [{rules}]"));
        let storages = Vec::from_iter(guests.iter().map(|guest| BTreeSet::from([guest.2.into()])));
        let setups = guests.iter().zip(100..).enumerate().map(|(at, (guest, vmid))| GuestSetup {
            vmid: Vmid(vmid),
            name: Some(guest.0),
            rule: policy.guest_rules().get(at),
            storages: storages.get(at),
        });
        Dependencies::between(&Vec::from_iter(setups))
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
        assert_eq!(found.unknown_needs(), &[(Vmid(102), NeededGuest::Name("cache".into()))].into());
        assert!((100..104).all(|vmid| !found.is_in_circle(Vmid(vmid))));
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
        assert_eq!(numbers((100..104).map(Vmid).filter(|it| found.is_in_circle(*it))), [100, 101]);
    }
}
