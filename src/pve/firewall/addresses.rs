//! The addresses that the `source` or `dest` of a firewall rule stands for: a list, an alias or an
//! IP set.
//!
//! A name may have a scope, as in `dc/lan` or `+guest/admins`. Without one, a guest's own
//! definition takes priority over the datacenter's (`pve-firewall`, `Firewall.pm`).

use std::collections::BTreeMap;

use serde_json::Value;
use spot_model::HostName;
use spot_model::door::AddressRange;

use super::{DATACENTER, entries, has_errors, is_plain_name, text};
use crate::Survey;

/// The alias that PVE defines itself, unless the owner has.
const LOCAL_NETWORK: &str = "local_network";
/// The datacenter's IP set to which PVE always adds [`LOCAL_NETWORK`].
const MANAGEMENT: &str = "management";

/// A name that cannot be resolved, such as an IP set of the SDN, stands for no address.
#[derive(Clone, Debug, Default)]
pub(super) struct Addresses {
    included: Vec<AddressRange>,
    /// The `nomatch` entries of an IP set.
    excepted: Vec<AddressRange>,
}

impl Addresses {
    /// Whether they include `range`, apart from exceptions within it.
    pub(super) fn cover(&self, range: AddressRange) -> bool {
        // In an IP set, the most specific entry decides.
        let decides = |entry: &AddressRange| {
            let is_inside =
                |excepted: &AddressRange| entry.includes(*excepted) && excepted.includes(range);
            entry.includes(range) && !self.excepted.iter().any(is_inside)
        };
        self.included.iter().any(decides)
    }

    pub(super) fn except_part_of(&self, range: AddressRange) -> bool {
        self.excepted.iter().any(|excepted| range.includes(*excepted))
    }
}

/// Reads aliases and IP sets when a rule names them, each list only once.
pub(super) struct AddressBook<'a> {
    survey: &'a Survey,
    to: &'a HostName,
    /// The path of the guest's firewall; a host has no names of its own.
    guest: Option<String>,
    hosts_subnet: Option<AddressRange>,
    lists: BTreeMap<String, Value>,
}

impl<'a> AddressBook<'a> {
    pub(super) fn new(
        survey: &'a Survey,
        to: &'a HostName,
        guest: Option<String>,
        hosts_subnet: Option<AddressRange>,
    ) -> AddressBook<'a> {
        AddressBook { survey, to, guest, hosts_subnet, lists: BTreeMap::new() }
    }

    /// `None` if the rule has no such field, and so applies to every address.
    pub(super) async fn resolve(
        &mut self,
        field: Option<String>,
    ) -> Result<Option<Addresses>, String> {
        let Some(field) = field else { return Ok(None) };
        if let Some(set) = field.strip_prefix('+') {
            return self.ip_set(set).await.map(Some);
        }

        let mut addresses = Addresses::default();
        for item in field.split(',') {
            addresses.included.extend(self.range(item).await?);
        }
        Ok(Some(addresses))
    }

    /// An address, a subnet, a range or an alias.
    async fn range(&mut self, item: &str) -> Result<Option<AddressRange>, String> {
        if let Some(range) = AddressRange::parse(item) {
            return Ok(Some(range));
        }

        let (scopes, name) = self.scopes(item);
        for scope in scopes {
            if let Some(alias) = self.named(format!("{scope}/aliases"), name).await? {
                return Ok(text(&alias, "cidr").as_deref().and_then(AddressRange::parse));
            }
        }

        Ok(if name.eq_ignore_ascii_case(LOCAL_NETWORK) { self.hosts_subnet } else { None })
    }

    async fn ip_set(&mut self, set: &str) -> Result<Addresses, String> {
        let (scopes, name) = self.scopes(set);
        let mut addresses = Addresses::default();
        for scope in scopes {
            if scope == DATACENTER && name == MANAGEMENT {
                addresses.included.extend(self.range(&format!("dc/{LOCAL_NETWORK}")).await?);
            }
            if !is_plain_name(name) || self.named(format!("{scope}/ipset"), name).await?.is_none() {
                continue;
            }

            let members = self.list(format!("{scope}/ipset/{name}")).await?.clone();
            for member in entries(&members).filter(|member| !has_errors(member)) {
                let range = self.range(&text(member, "cidr").unwrap_or_default()).await?;
                if text(member, "nomatch").is_some_and(|flag| flag != "0") {
                    addresses.excepted.extend(range);
                } else {
                    addresses.included.extend(range);
                }
            }
            break;
        }

        Ok(addresses)
    }

    /// The paths of the firewalls that may define a name, in order, and the name without its scope.
    fn scopes<'n>(&self, name: &'n str) -> (Vec<String>, &'n str) {
        let (scope, name) = name.split_once('/').unwrap_or(("", name));
        let guest = if matches!(scope, "" | "guest") { self.guest.clone() } else { None };
        let datacenter = matches!(scope, "" | "dc").then(|| DATACENTER.to_owned());
        (guest.into_iter().chain(datacenter).collect(), name)
    }

    async fn named(&mut self, path: String, name: &str) -> Result<Option<Value>, String> {
        let has_name =
            |entry: &&Value| text(entry, "name").is_some_and(|own| own.eq_ignore_ascii_case(name));
        Ok(entries(self.list(path).await?).find(has_name).cloned())
    }

    async fn list(&mut self, path: String) -> Result<&Value, String> {
        if !self.lists.contains_key(&path) {
            self.lists.insert(path.clone(), self.survey.data(self.to, path.clone()).await?);
        }
        Ok(&self.lists[&path])
    }
}
