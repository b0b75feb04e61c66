//! The guests and storages of a standalone host, for the time when it is off.
//!
//! In a cluster the other hosts go on listing them. Rules, doors and commands need that list to
//! decide whether the host is woken.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use spot_model::{GuestKind, Vmid};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Inventory {
    pub guests: Vec<ListedGuest>,
    pub storages: Vec<ListedStorage>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedGuest {
    pub vmid: Vmid,
    pub kind: GuestKind,
    pub name: Option<String>,
    pub template: bool,
    pub tags: BTreeSet<String>,
    pub pool: Option<String>,
    pub hibernated: bool,
    pub memory_bytes: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ListedStorage {
    pub name: String,
    pub kind: Option<String>,
    pub shared: bool,
}
