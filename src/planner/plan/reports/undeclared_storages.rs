//! Storages that other hosts lose when their server sleeps, because its policy does not name them,
//! and the `serves` that fits each.

use std::collections::BTreeMap;

use spot_messages::{Text, text};
use spot_model::{Answer, HostName, Observation, Question, StorageConfig, Tier, Vmid};
use spot_policy::{Policy, Serves};

use crate::reasons::storage::{MOUNTED, configured_at, may_switch_storages};
use crate::reasons::{Blocked, blocked};

/// The findings for all such storages of hosts and machines. `addresses` are those of each host
/// beside the one by which the cluster knows it.
pub fn undeclared_storages(
    policy: &Policy,
    seen: &Observation,
    addresses: &BTreeMap<HostName, Vec<String>>,
) -> Vec<Blocked> {
    find(policy, seen, addresses).iter().map(|storage| storage.finding(policy, seen)).collect()
}

/// The guests whose configurations decide what is advised for an undeclared storage.
pub fn guests_to_read(policy: &Policy, seen: &Observation) -> Vec<Vmid> {
    let undeclared = find(policy, seen, &BTreeMap::new());
    if !undeclared.iter().any(|storage| storage.may_be_backup_share(policy, seen)) {
        return Vec::new();
    }

    seen.guests
        .iter()
        .filter(|(_, guest)| !guest.template && seen.is_member(&guest.host))
        .map(|(vmid, _)| *vmid)
        .collect()
}

struct Undeclared<'a> {
    server: &'a HostName,
    name: &'a String,
    config: &'a StorageConfig,
}

fn find<'a>(
    policy: &'a Policy,
    seen: &'a Observation,
    addresses: &BTreeMap<HostName, Vec<String>>,
) -> Vec<Undeclared<'a>> {
    let mut found = Vec::new();
    for (host, settings) in policy.hosts() {
        let may_go_off_under_others = match seen.machines.get(host) {
            Some(machine) => machine.stoppable,
            // No other host uses the storages of a standalone host.
            None => seen.standalone.is_none(),
        };
        if settings.tier == Tier::Low || !may_go_off_under_others {
            continue;
        }

        let further = addresses.get(host).map(Vec::as_slice).unwrap_or_default();
        for (storage, config) in configured_at(seen, host, further) {
            let undeclared = Undeclared { server: host, name: storage, config };
            // A storage that hooks enable for each backup would otherwise be reported anew each time.
            let is_in_use =
                !config.disabled || (may_switch_storages(settings) && undeclared.has_job(seen));
            let has_other_users = is_in_use
                && config.hosts.as_ref().is_none_or(|users| users.iter().any(|user| user != host));
            let is_served = settings
                .serves
                .iter()
                .any(|served| matches!(served, Serves::Storage { name, .. } if name == storage));
            let is_declared =
                is_served || (is_backup_server(config) && policy.is_on_for_backups(host, storage));
            if has_other_users && !is_declared {
                found.push(undeclared);
            }
        }
    }
    found
}

fn is_backup_server(config: &StorageConfig) -> bool {
    config.kind == "pbs"
}

impl Undeclared<'_> {
    fn finding(&self, policy: &Policy, seen: &Observation) -> Blocked {
        let Undeclared { server: host, name: storage, config } = *self;
        let is_backup_share = self.may_be_backup_share(policy, seen) && !self.may_serve_guest(seen);
        let is_for_backups = is_backup_share || is_backup_server(config);
        let users = if is_for_backups { "backups" } else { "guests" };

        let lacks_wake =
            is_for_backups && self.has_job(seen) && !policy.is_on_for_backups(host, storage);
        let wake = if lacks_wake {
            text!(CAUSES, "remedy/wake_for_backups", host, storage)
        } else {
            Text::default()
        };
        let hooks =
            if is_backup_share { text!(CAUSES, "remedy/storage_hooks") } else { Text::default() };

        blocked!("storage_undeclared", host, storage, users, wake, hooks).part(storage)
    }

    /// Whether it is a share for backups that an always-on host has mounted. With
    /// `busy_when: guests` its server would never sleep.
    fn may_be_backup_share(&self, policy: &Policy, seen: &Observation) -> bool {
        let is_always_mounted = policy.hosts().iter().any(|(host, settings)| {
            settings.tier == Tier::Low && !seen.is_machine(host) && self.config.is_for(host)
        });
        MOUNTED.contains(&self.config.kind.as_str()) && is_always_mounted && self.has_job(seen)
    }

    fn has_job(&self, seen: &Observation) -> bool {
        let Some(Answer::BackupJobs(jobs)) = seen.last_answer(&Question::BackupJobs) else {
            return false;
        };
        jobs.iter().any(|job| job.enabled && job.storage.as_ref() == Some(self.name))
    }

    /// Whether a guest refers to it. One whose configuration is unknown may, if it can hold disks.
    fn may_serve_guest(&self, seen: &Observation) -> bool {
        seen.guests.iter().filter(|(_, guest)| !guest.template).any(|(vmid, guest)| {
            match seen.guest_facts(*vmid) {
                Some(facts) => facts.storages.contains(self.name),
                None => self.config.content.holds_disks && self.config.is_for(&guest.host),
            }
        })
    }
}
