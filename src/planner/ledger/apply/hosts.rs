//! Changes for hosts that reach beyond the record of a single host.

use std::collections::BTreeMap;

use jiff::Timestamp;
use spot_model::HostName;

use crate::ledger::{EnergyUse, LeaseOrigin, Ledger};

impl Ledger {
    pub(super) fn begin_test_wake(&mut self, at: Timestamp, host: &HostName, by: &str) {
        self.test_wakes.insert(host.clone(), at);
        self.host_mut(host).tested_by = Some(by.to_owned());
    }

    pub(super) fn end_test_wake(&mut self, host: &HostName) {
        self.test_wakes.remove(host);
        self.host_mut(host).tested_by = None;
    }

    pub(super) fn plug_restored(&mut self, at: Timestamp, host: &HostName, way: &str) {
        self.host_mut(host).plug_restored = Some(at);

        for operation in self.operations.values_mut() {
            if let Some(attempt) = operation.ways.last_mut()
                && attempt.way == way
            {
                attempt.accepted_at.get_or_insert(at);
            }
        }
    }

    pub(super) fn end_door_leases(&mut self, door: &str) {
        for record in self.hosts.values_mut() {
            record.leases.retain(|lease| lease.origin != LeaseOrigin::Door || lease.by != door);
        }
    }

    pub(super) fn add_energy(&mut self, month: &str, used: &BTreeMap<HostName, EnergyUse>) {
        for (host, energy) in used {
            self.host_mut(host).energy.add(month, energy);
        }
    }
}
