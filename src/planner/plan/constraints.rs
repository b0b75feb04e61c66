//! What may and may not be done with one host or guest.

pub(super) mod affinity;
pub(super) mod copies;
pub(super) mod harm;
pub mod inhibit;
pub(super) mod known;
pub(super) mod load;
pub(super) mod machines;
pub mod migratable;
pub mod mounts;
pub(super) mod needed;
pub(super) mod needs;
pub(super) mod out_of_reach;
pub(super) mod pci_cards;
pub(super) mod processor;
mod replication;
pub(super) mod restart;
pub(super) mod rights;
pub(super) mod rules;
pub(super) mod server_search;
pub(super) mod servers_first;
pub(super) mod shutdown;
pub(super) mod stopped_ha;
pub mod target;
pub mod unstartable;
pub(super) mod votes;
pub(super) mod wakeable;
