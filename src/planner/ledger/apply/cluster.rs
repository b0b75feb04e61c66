//! Changes to what is known of the cluster and its votes.

use std::collections::BTreeSet;

use jiff::Timestamp;
use spot_model::HostName;

use crate::ledger::{Inventory, Ledger, QDevice};

impl Ledger {
    pub(super) fn inventory_seen(&mut self, inventory: &Inventory) {
        self.inventory = Some(inventory.clone());

        // The host is standalone now. Forget the votes, in case it was a cluster of one until now.
        self.votes = None;
        self.device = None;
        self.config_version = None;
    }

    pub(super) fn config_version_seen(&mut self, at: Timestamp, version: u64) {
        // The age of a version is unknown when it is first seen, so it counts as changed now.
        if self.config_version != Some(version) {
            self.config_changed = Some(at);
        }
        self.config_version = Some(version);
    }

    pub(super) fn qdevice_seen(
        &mut self,
        at: Timestamp,
        device: QDevice,
        plain_majority: Option<bool>,
    ) {
        let was_voting = self.device.is_some_and(|known| known.is_voting);
        if was_voting && !device.is_voting && device.votes > 0 {
            self.device_failed = Some(at);
        }

        self.device = Some(device);
        self.plain_majority = plain_majority.or(self.plain_majority);
    }

    pub(super) fn voters_chosen(
        &mut self,
        at: Timestamp,
        hosts: &BTreeSet<HostName>,
        called: &BTreeSet<HostName>,
    ) {
        self.voters.choose(at, hosts, called, |host| {
            self.hosts.get(host).filter(|record| record.member)?.since
        });
    }
}
