//! The storages that the policy lists under `serves`: which hosts have them, which of those are
//! mounts, and whether a hook may disable them while their server sleeps.

use spot_model::{BackupJob, HostName, Observation, ObservedStorage, Question};
use spot_policy::{BusyWhen, HostSettings, Serves};

use crate::facts::input::storage_servers::is_declared_by;
use crate::facts::{Facts, Guest};

/// Network file systems: a host that has them mounted hangs when their server is off.
pub const MOUNTED: [&str; 2] = ["nfs", "cifs"];

/// Whether the `serves` of any host or guest lists `storage`. A rule that applies to no guest, for
/// example because an earlier one matches, protects nothing.
pub fn is_declared(facts: &Facts<'_>, storage: &str) -> bool {
    facts.policy.hosts().keys().any(|host| is_declared_by(facts.policy, host, storage))
        || facts.guests().flat_map(Guest::served_storages).any(|name| name == storage)
}

/// Whether `storage` may be disabled only until the `after_on` hooks of its server have run.
pub fn awaits_hook(facts: &Facts<'_>, storage: &str) -> bool {
    facts.policy.hosts().iter().any(|(host, settings)| {
        !settings.after_on.is_empty()
            && may_serve(facts, host, storage)
            && !are_storages_read_since_hooks(facts, host)
    })
}

/// Whether the policy says that `host` or one of its guests serves `storage`, or implies it by
/// waking a machine for the backups to it.
fn may_serve(facts: &Facts<'_>, host: &HostName, storage: &str) -> bool {
    let mut served = facts.policy.host(host).into_iter().flat_map(|settings| &settings.serves);
    let is_server = |guest: Guest<'_>| guest.served_storages().iter().any(|name| name == storage);

    served.any(|served| matches!(served, Serves::Storage { name, .. } if name == storage))
        || facts.guests_on(host).any(is_server)
        || (facts.seen.is_machine(host) && facts.policy.is_on_for_backups(host, storage))
}

fn are_storages_read_since_hooks(facts: &Facts<'_>, host: &HostName) -> bool {
    let record = facts.ledger.host(host);
    let Some((ready, ended)) = record.ready.zip(record.hooks.ended_at) else { return false };

    ready <= ended
        && record.hooks.running.is_none()
        && !record.prepares_sleep()
        && facts.seen.was_asked_since(&Question::Storages, ended)
}

/// Whether a hook may disable a storage before its server sleeps. That is enough for the power-off
/// to be tried in spite of a mount.
pub fn may_disable_storages(settings: &HostSettings) -> bool {
    !settings.before_off.is_empty()
}

/// Whether a hook may also enable it again. A machine that is woken for the guests on a storage
/// needs both, because they cannot start while it is disabled.
pub fn may_switch_storages(settings: &HostSettings) -> bool {
    may_disable_storages(settings) && !settings.after_on.is_empty()
}

/// Whether PVE shows that none of the network file systems that a host serves is enabled.
pub fn are_mounts_disabled(seen: &Observation, settings: &HostSettings) -> bool {
    let is_enabled_mount = |served: &Serves| match served {
        Serves::Storage { name, .. } => where_enabled(seen, name).any(ServedStorage::is_mounted),
        Serves::Qnetd => false,
    };
    seen.is_complete() && !settings.serves.iter().any(is_enabled_mount)
}

/// A storage for guests on one of the hosts that get it from its server.
#[derive(Clone, Copy)]
pub struct ServedStorage<'a> {
    pub name: &'a String,
    pub host: &'a HostName,
    kind: Option<&'a str>,
    /// If not, the `after_on` hooks of its server are expected to enable it.
    pub is_enabled: bool,
}

impl ServedStorage<'_> {
    /// Whether its host has it mounted while it is enabled.
    pub fn is_mounted(self) -> bool {
        self.kind.is_some_and(|kind| MOUNTED.contains(&kind))
    }
}

/// The storages for guests that `server` serves, once for each other host that has them.
pub fn served<'a>(
    facts: &Facts<'a>,
    server: &'a HostName,
) -> impl Iterator<Item = ServedStorage<'a>> + use<'a> {
    let seen = facts.seen;
    let settings = facts.policy.host(server);
    let has_hooks = settings.is_some_and(may_switch_storages);
    let names =
        settings.into_iter().flat_map(|settings| &settings.serves).filter_map(
            |served| match served {
                Serves::Storage { name, busy_when: BusyWhen::Guests } => Some(name),
                Serves::Storage { busy_when: BusyWhen::Backups, .. } | Serves::Qnetd => None,
            },
        );

    let on_each_host = move |name: &'a String| {
        let is_disabled = has_hooks && where_enabled(seen, name).next().is_none();
        let disabled = is_disabled.then(|| where_configured(seen, name));
        where_enabled(seen, name).chain(disabled.into_iter().flatten())
    };
    names.flat_map(on_each_host).filter(move |storage| storage.host != server)
}

fn where_enabled<'a>(
    seen: &'a Observation,
    name: &'a String,
) -> impl Iterator<Item = ServedStorage<'a>> {
    seen.storages.iter().filter(move |listed| listed.name == *name).map(move |listed| {
        ServedStorage { name, host: &listed.host, kind: listed.kind.as_deref(), is_enabled: true }
    })
}

/// A disabled storage, once for each host that will have it when it is enabled.
fn where_configured<'a>(
    seen: &'a Observation,
    name: &'a String,
) -> impl Iterator<Item = ServedStorage<'a>> {
    let config = seen.storage_configs().and_then(|configs| configs.get(name));
    seen.hosts.keys().filter(|host| !seen.is_machine(host)).filter_map(move |host| {
        let config = config.filter(|config| config.is_for(host))?;
        Some(ServedStorage { name, host, kind: Some(&config.kind), is_enabled: false })
    })
}

/// The storages that a guest serves, once for each host that has them.
pub fn served_by_guest<'a>(
    facts: &Facts<'a>,
    server: Guest<'a>,
) -> impl Iterator<Item = &'a ObservedStorage> + use<'a> {
    let storages = &facts.seen.storages;
    server
        .served_storages()
        .iter()
        .flat_map(move |name| storages.iter().filter(move |storage| storage.name == *name))
}

/// The machines that serve a storage of `host`.
pub fn servers<'a>(facts: &'a Facts<'a>, host: &'a HostName) -> impl Iterator<Item = &'a HostName> {
    facts
        .seen
        .machines
        .keys()
        .filter(move |machine| served(facts, machine).any(|storage| storage.host == host))
}

pub fn is_mounted(storage: &ObservedStorage) -> bool {
    storage.kind.as_deref().is_some_and(|kind| MOUNTED.contains(&kind))
}

/// Why a mounted storage keeps its server on.
pub enum LastingMount<'a> {
    /// No hook is expected to disable it.
    Plain,
    /// The hooks left it enabled under this policy, and have not disabled it since.
    LeftEnabled,
    /// This job writes to it, or may read disks there.
    Backup(&'a BackupJob),
}

/// Why the mounts of a `storage` for guests keep `server` on; `None` if that is left to its
/// `before_off` hooks, which may disable it.
pub fn lasting_mount<'a>(
    facts: &Facts<'a>,
    server: &HostName,
    storage: &str,
) -> Option<LastingMount<'a>> {
    let Some(settings) = facts.policy.host(server) else { return Some(LastingMount::Plain) };
    // A mount gives a host of the cluster no reason, so its hooks always get to run.
    if !facts.seen.is_machine(server) {
        return (!may_disable_storages(settings)).then_some(LastingMount::Plain);
    }
    // Without a hook that enables the storage again, no guest could wake the machine.
    if !may_switch_storages(settings) {
        return Some(LastingMount::Plain);
    }

    if facts.ledger.host(server).hooks.left_mounted && !are_mounts_disabled(facts.seen, settings) {
        return Some(LastingMount::LeftEnabled);
    }
    if facts.seen.gap(&Question::BackupJobs).is_some() {
        return Some(LastingMount::Plain);
    }
    let mut jobs = facts.ledger.backups.jobs.iter().filter(|job| job.enabled);
    jobs.find(|job| is_used_by(facts, storage, job)).map(LastingMount::Backup)
}

/// Whether `job` writes to `storage`, or may read a disk there. A guest whose configuration is
/// unknown counts only while its host is on: that host's wake would wake the server for it too.
fn is_used_by(facts: &Facts<'_>, storage: &str, job: &BackupJob) -> bool {
    let may_have_disk = |guest: Guest<'_>| match facts.seen.guest_facts(guest.vmid) {
        Some(config) => config.needed_for_backup.contains(storage),
        None => {
            let mut listed = facts.seen.storages.iter();
            facts.seen.is_member(&guest.host)
                && listed.any(|listed| listed.name == storage && listed.host == guest.host)
        }
    };

    job.storage.as_deref() == Some(storage)
        || facts
            .guests()
            .filter(|guest| job.covers(&guest.host, guest.vmid, guest.pool.as_deref()))
            .any(may_have_disk)
}

/// Whether `server` would have to be on as long as `host` is: for a mount, or for a guest of
/// `host`. A guest whose configuration cannot be read may use any storage of its host.
pub fn keeps_server_on(facts: &Facts<'_>, host: &HostName, server: &HostName) -> bool {
    if host == server {
        return false;
    }
    let Some(settings) = facts.policy.host(server) else { return false };

    settings.serves.iter().any(|served| {
        let Serves::Storage { name, busy_when } = served else { return false };
        let mut listed = facts.seen.storages.iter().filter(|storage| storage.name == *name);
        if !listed.clone().any(|storage| storage.host == *host) {
            return false;
        }

        // A mount needs its server all the time, unless a `before_off` hook may disable it.
        let has_mount = listed.any(is_mounted);
        match busy_when {
            BusyWhen::Guests => {
                (has_mount && lasting_mount(facts, server, name).is_some())
                    || may_use(facts, host, name)
            }
            BusyWhen::Backups => has_mount && !may_disable_storages(settings),
        }
    })
}

/// Whether a guest that runs while `host` is on may use `storage`.
fn may_use(facts: &Facts<'_>, host: &HostName, storage: &str) -> bool {
    facts.guests_on(host).any(|guest| {
        let runs = guest.record.runs().is_some() || guest.record.should_run();
        runs && guest.facts(facts.seen).is_none_or(|config| config.storages.contains(storage))
    })
}
