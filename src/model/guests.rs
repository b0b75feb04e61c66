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
    seen: BTreeMap<Vmid, ObservedGuest>,
    /// The numbers of each host's guests, once a host was asked for; made anew after every change.
    on: OnceLock<BTreeMap<HostName, Vec<Vmid>>>,
}

impl Guests {
    /// The guests of `host`, by number.
    pub fn on<'a>(
        &'a self,
        host: &HostName,
    ) -> impl Iterator<Item = (&'a Vmid, &'a ObservedGuest)> + use<'a> {
        let sorted = || {
            let mut on: BTreeMap<HostName, Vec<Vmid>> = BTreeMap::new();
            for (vmid, guest) in &self.seen {
                on.entry(guest.host.clone()).or_default().push(*vmid);
            }
            on
        };
        let here = self.on.get_or_init(sorted).get(host);
        here.into_iter().flatten().filter_map(|vmid| self.seen.get_key_value(vmid))
    }
}

impl PartialEq for Guests {
    fn eq(&self, other: &Guests) -> bool {
        self.seen == other.seen
    }
}

impl<S: Into<BTreeMap<Vmid, ObservedGuest>>> From<S> for Guests {
    fn from(seen: S) -> Guests {
        Guests { seen: seen.into(), on: OnceLock::new() }
    }
}

impl Deref for Guests {
    type Target = BTreeMap<Vmid, ObservedGuest>;

    fn deref(&self) -> &BTreeMap<Vmid, ObservedGuest> {
        &self.seen
    }
}

impl DerefMut for Guests {
    fn deref_mut(&mut self) -> &mut BTreeMap<Vmid, ObservedGuest> {
        self.on = OnceLock::new();
        &mut self.seen
    }
}

impl<'a> IntoIterator for &'a Guests {
    type Item = (&'a Vmid, &'a ObservedGuest);
    type IntoIter = std::collections::btree_map::Iter<'a, Vmid, ObservedGuest>;

    fn into_iter(self) -> Self::IntoIter {
        self.seen.iter()
    }
}
