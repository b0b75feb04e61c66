//! The storages to which PVE will save the memory of hibernated VMs. PVE chooses one for each VM,
//! and refuses the hibernation unless the API token may allocate space there.

use std::collections::BTreeSet;

use spot_model::{GuestKind, Observation, Question};
use spot_policy::Policy;

use super::facts::{Facts, Guest};
use crate::ledger::{Entry, Ledger};

pub fn has_hibernation_rule(policy: &Policy) -> bool {
    policy.guest_rules().iter().any(|rule| rule.otherwise.hibernates())
}

/// The VMs that their rules hibernate, unless they stay on hosts that are always on.
pub fn hibernating_vms<'a>(facts: &Facts<'a>) -> impl Iterator<Item = Guest<'a>> {
    facts.guests().filter(|guest| {
        let mut hosts = guest.preferred_hosts().iter().chain([&guest.host]);
        guest.rule.is_some_and(|rule| rule.otherwise.hibernates())
            && guest.kind == GuestKind::Vm
            && guest.ha.is_none()
            && (guest.has_schedule() || hosts.any(|host| !facts.is_always_on(host)))
    })
}

/// The storages of those VMs as far as they are known; `None` if no rule hibernates.
pub fn needed(facts: &Facts<'_>) -> Option<Vec<String>> {
    has_hibernation_rule(facts.policy).then(|| {
        let names: BTreeSet<&str> =
            hibernating_vms(facts).filter_map(|guest| storage_of(facts, guest)).collect();
        names.into_iter().map(str::to_owned).collect()
    })
}

/// The configurations that a command without a journal must read for [`needed`].
pub fn questions(policy: &Policy, seen: &Observation) -> Vec<Question> {
    let ledger = Ledger::default();
    let facts = Facts::new(policy, seen, &ledger, seen.at.civil);
    hibernating_vms(&facts)
        .filter(|guest| seen.is_member(&guest.host))
        .map(|guest| Question::Guest(guest.vmid))
        .collect()
}

/// The entries for the VMs whose storage or "Start at boot" has changed. Both are journaled, because
/// they cannot be read while the host of the VM is off.
pub(crate) fn learned(facts: &Facts<'_>) -> Vec<Entry> {
    hibernating_vms(facts)
        .map(|guest| (guest, storage_of(facts, guest)))
        .filter(|(guest, storage)| {
            guest.record.state_storage.as_deref() != *storage
                || guest.record.onboot != starts_at_boot(facts, *guest)
        })
        .map(|(guest, storage)| Entry::GuestStateStorage {
            guest: guest.vmid,
            storage: storage.map(str::to_owned),
            onboot: starts_at_boot(facts, guest),
        })
        .collect()
}

/// Whether a VM has "Start at boot", with which PVE resumes it when its host boots.
pub(crate) fn starts_at_boot(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    facts.seen.guest_facts(guest.vmid).map_or(guest.record.onboot, |config| config.onboot)
}

fn storage_of<'a>(facts: &Facts<'a>, guest: Guest<'a>) -> Option<&'a str> {
    let config = facts.seen.guest_facts(guest.vmid);
    if config.is_some_and(|config| config.blocks_hibernation().is_some()) {
        return None;
    }

    config
        .and_then(|config| config.state_storage(&facts.seen.storages))
        .or(guest.record.state_storage.as_deref())
}
