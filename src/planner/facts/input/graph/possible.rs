//! The servers that a guest may need while its configuration is unknown.
//!
//! After the start of the service that is true of every guest. So the storages are searched once for
//! each host, and not once for each guest and backup job.

use std::collections::{BTreeMap, BTreeSet};

use spot_model::{HostName, Observation, Question, Vmid};

use crate::ledger::{Ledger, Server};

/// A server that the guests of one host can reach, and the storage that it provides to them.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Offer<'a> {
    pub storage: &'a str,
    pub server: Server,
}

/// Which guests may use a storage, beside those that the journal knows to have used it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Users {
    /// The owner has said that guests use it, perhaps in a way that PVE cannot see.
    Any,
    /// It can hold disks, so any guest may whose configuration was never read or cannot be read.
    Unread,
    None,
}

#[derive(Default)]
pub(super) struct PossibleServers<'a>(BTreeMap<&'a HostName, HostOffers<'a>>);

#[derive(Default)]
struct HostOffers<'a> {
    by_storage: BTreeMap<&'a str, Vec<Server>>,
    /// The first storage of each server, for any guest and for an unread one.
    for_any: BTreeMap<Server, &'a str>,
    for_unread: BTreeMap<Server, &'a str>,
}

impl<'a> PossibleServers<'a> {
    /// The storages of a host must be added in the order of their names.
    pub fn add(&mut self, host: &'a HostName, Offer { storage, server }: Offer<'a>, users: Users) {
        let offers = self.0.entry(host).or_default();
        if users == Users::Any {
            offers.for_any.entry(server.clone()).or_insert(storage);
        }
        if users != Users::None {
            offers.for_unread.entry(server.clone()).or_insert(storage);
        }
        offers.by_storage.entry(storage).or_default().push(server);
    }

    /// Each server once. A guest that was read before, as before a restart of `spot`, uses only what
    /// the journal has.
    pub fn of_guest(&self, seen: &Observation, ledger: &Ledger, vmid: Vmid) -> Vec<Offer<'a>> {
        let Some(offers) = self.0.get(&seen.guests[&vmid].host) else { return Vec::new() };
        // The journal has the network cards of every guest whose configuration was ever read.
        let is_unread =
            ledger.guest(vmid).macs.is_empty() || seen.gap(&Question::Guest(vmid)).is_some();

        let guessed = if is_unread { &offers.for_unread } else { &offers.for_any };
        let guessed = guessed.iter().map(|(server, storage)| (*storage, server));
        let used = ledger.start_needs.get(&vmid).into_iter().flat_map(|needs| &needs.storages);
        let used = used
            .filter_map(|storage| offers.by_storage.get_key_value(storage.as_str()))
            .flat_map(|(storage, servers)| servers.iter().map(|server| (*storage, server)));

        let in_order: BTreeSet<_> = guessed.chain(used).collect();
        let mut listed = BTreeSet::from([Server::Guest(vmid)]);
        in_order
            .into_iter()
            .filter(|(_, server)| listed.insert((*server).clone()))
            .map(|(storage, server)| Offer { storage, server: server.clone() })
            .collect()
    }
}
