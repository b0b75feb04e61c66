//! What the owner is told in an outage: whose leases are suspended, and what keeps a host on.

use std::collections::BTreeMap;

use crate::plan::scene::Scene;
use crate::ledger::Lease;
use crate::reasons::outage::{self, Outage};
use crate::reasons::{Blocked, blocked, standing};
use spot_messages::list;

/// The blocks to report during an outage. `known` has the blocks of the other stages.
pub fn tell(scene: &Scene<'_>, known: &[Blocked]) -> Vec<Blocked> {
    let mut told = Vec::new();
    for host in scene.policy.hosts().keys().filter(|host| !scene.left_alone(host)) {
        let suspended = |lease: &Lease| {
            let outage = outage::suspension(scene, host, lease)?;
            lease.origin.asked().then(|| (lease.by.clone(), outage.condition))
        };
        let holders: BTreeMap<String, _> = standing(scene, host).filter_map(suspended).collect();
        if let Some(condition) = holders.values().next() {
            told.push(blocked!("lease_suspended", host, by = list(holders.keys()), condition));
        }
        let Some(Outage { condition, .. }) = outage::of(scene, host, None) else { continue };
        let holds = |one: &&Blocked| {
            one.host.as_ref() == Some(host) && (one.code.keeps_on() || one.code.lasts())
        };
        if let Some(held) = known.iter().find(holds).filter(|_| !scene.wanted(host)) {
            let blocked = blocked!("outage_held", host, condition, why = held.sentence);
            told.push(blocked.remedy(held.remedy.clone()));
        }
    }
    told
}
