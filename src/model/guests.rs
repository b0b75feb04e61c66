//! The guests of an observation, by number and by host.
//!
//! Every host is asked for its guests several times in a turn, which would otherwise search
//! through all guests of the cluster each time.

use std::collections::BTreeMap;
use std::ops::{Deref, DerefMut};
use std::sync::OnceLock;

use super::{HostName, ObservedGuest, Vmid};

/// Every guest by its number.
#[derive(Clone, Debug, Default)]
pub struct Guests {
    by_vmid: BTreeMap<Vmid, ObservedGuest>,
    /// The numbers of each host's guests, once a host was asked for; made anew after every change.
    on: OnceLock<BTreeMap<HostName, Vec<Vmid>>>,
}

impl Guests {
    /// The guests of `host`, by number.
    pub fn on<'a>(
        &'a self,
        host: &HostName,
    ) -> impl Iterator<Item = (&'a Vmid, &'a ObservedGuest)> + use<'a> {
        let by_host = || {
            let mut on: BTreeMap<HostName, Vec<Vmid>> = BTreeMap::new();
            for (vmid, guest) in &self.by_vmid {
                on.entry(guest.host.clone()).or_default().push(*vmid);
            }
            on
        };

        self.on
            .get_or_init(by_host)
            .get(host)
            .into_iter()
            .flatten()
            .filter_map(|vmid| self.by_vmid.get_key_value(vmid))
    }
}

impl PartialEq for Guests {
    fn eq(&self, other: &Guests) -> bool {
        self.by_vmid == other.by_vmid
    }
}

impl<S: Into<BTreeMap<Vmid, ObservedGuest>>> From<S> for Guests {
    fn from(by_vmid: S) -> Guests {
        Guests { by_vmid: by_vmid.into(), on: OnceLock::new() }
    }
}

impl Deref for Guests {
    type Target = BTreeMap<Vmid, ObservedGuest>;

    fn deref(&self) -> &BTreeMap<Vmid, ObservedGuest> {
        &self.by_vmid
    }
}

impl DerefMut for Guests {
    fn deref_mut(&mut self) -> &mut BTreeMap<Vmid, ObservedGuest> {
        self.on = OnceLock::new();
        &mut self.by_vmid
    }
}

impl<'a> IntoIterator for &'a Guests {
    type Item = (&'a Vmid, &'a ObservedGuest);
    type IntoIter = std::collections::btree_map::Iter<'a, Vmid, ObservedGuest>;

    fn into_iter(self) -> Self::IntoIter {
        self.by_vmid.iter()
    }
}
