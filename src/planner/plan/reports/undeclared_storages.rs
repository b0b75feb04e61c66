//! Storages that other hosts lose when `spot` stops their server, because its policy does not name
//! them, and the `serves` that fits each.

use std::time::Duration;

use spot_messages::{Text, list, text};
use spot_model::{GuestKind, HostName, Observation, Question, StorageConfig};
use spot_policy::{BusyWhen, EvidencePolicy, Serves};

use crate::facts::guests::own_rule::place_of_rule;
use crate::facts::guests::pve_settings::restrict_storage;
use crate::facts::input::storage_servers::{
    Certainty, Clue, Server, StorageServer, is_declared_by, is_on_network,
};
use crate::facts::storages::mounts::{jobs_to, step_before_unmount};
use crate::facts::storages::served::{MOUNTED, is_declared, may_switch_storages};
use crate::facts::{Blocked, Facts, Guest, blocked};
use crate::plan::context::PlanContext;

/// How often the configurations of guests are read to see who serves a storage, and who uses it.
const GUESTS_READ_EVERY: Duration = Duration::from_hours(3);
/// How often the storages are read while a host lists one that they did not include.
const NEW_STORAGE_READ_EVERY: Duration = Duration::from_mins(5);

/// A storage whose server `spot` may stop, and which the policy does not list for that server.
pub struct UndeclaredStorage<'a> {
    pub name: &'a String,
    pub server: &'a Server,
    pub certainty: &'a Certainty,
    config: &'a StorageConfig,
    /// The server itself, or the host of the guest.
    host: &'a HostName,
    guest: Option<Guest<'a>>,
}

/// All such storages.
pub fn undeclared_storages<'a>(facts: &'a Facts<'a>) -> Vec<UndeclaredStorage<'a>> {
    facts
        .storage_servers
        .iter()
        .filter_map(|(name, found)| UndeclaredStorage::new(facts, name, found))
        .filter(|storage| storage.may_be_stopped(facts) && storage.has_other_users(facts))
        .filter(|storage| !storage.is_covered_by_policy(facts))
        .collect()
}

/// The change that would be advised if `server` were known to serve `storage`.
pub fn fix_if_served_by(facts: &Facts<'_>, storage: &String, server: &Server) -> Option<String> {
    let assumed = StorageServer { server: server.clone(), certainty: Certainty::Known };
    Some(UndeclaredStorage::new(facts, storage, &assumed)?.fix(facts))
}

/// Asks for what shows the servers and the users of the storages that no `serves` names.
pub(in crate::plan) fn ask(ctx: &PlanContext<'_>) {
    let Some(configs) = ctx.seen.storage_configs() else { return };
    if ctx.seen.storages.iter().any(|listed| listed.shared && !configs.contains_key(&listed.name)) {
        ctx.ask_every(Question::Storages, NEW_STORAGE_READ_EVERY);
    }

    let open: Vec<&String> = configs
        .iter()
        .filter(|(name, config)| !config.disabled && needs_watching(ctx, name, config))
        .map(|(name, _)| name)
        .collect();
    if open.is_empty() {
        return;
    }

    for guest in
        ctx.guests().filter(|guest| ctx.seen.is_member(&guest.host) && guest.lock.is_none())
    {
        ctx.ask_every(Question::Guest(guest.vmid), GUESTS_READ_EVERY);
    }
    if open.iter().any(|storage| ctx.storage_servers.of(storage).is_none()) {
        ask_for_host_addresses(ctx);
    }
}

/// Whether the configurations of guests may show who serves a storage, or what its sleep would do.
fn needs_watching(facts: &Facts<'_>, name: &str, config: &StorageConfig) -> bool {
    match facts.storage_servers.of(name).map(|found| &found.server) {
        Some(Server::Host(host)) => {
            !config.is_pbs()
                && !facts.is_always_on(host)
                && !is_declared_by(facts.policy, host, name)
        }
        Some(Server::Guest(vmid)) => {
            facts.guest(*vmid).is_some_and(|guest| !serves_by_rule(guest, name))
        }
        None => is_on_network(facts.seen, name) && !is_declared(facts, name),
    }
}

/// Only its own report shows the address of a host on a separate storage network. One is enough,
/// because each power-off reads the report again.
fn ask_for_host_addresses(ctx: &PlanContext<'_>) {
    if ctx.policy.quorum().evidence != EvidencePolicy::Runtime || ctx.seen.standalone.is_some() {
        return;
    }

    for host in ctx.seen.members() {
        let is_read = ctx.seen.equipment.get(&host).is_some_and(|seen| seen.reported.is_some());
        if !is_read && ctx.may_sleep(&host) && ctx.open_to_guests(&host) {
            ctx.ask_every(Question::Evidence(host), GUESTS_READ_EVERY);
        }
    }
}

fn serves_by_rule(guest: Guest<'_>, storage: &str) -> bool {
    guest.served_storages().iter().any(|name| name == storage)
}

/// Whether `spot` may stop a guest while its host stays on.
fn may_stop_alone(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    guest.has_schedule()
        || guest.preemptible()
        || facts.policy.guest_rest_conditions(guest.traits()).next().is_some()
}

/// Whether the sleep of a host may stop a guest, even if only for its move.
fn may_stop_with_host(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    let stops = guest.may_sleep_with_host() && guest.ha.is_none();
    let restarts = guest.kind == GuestKind::Ct && guest.rule.is_some_and(|rule| rule.restart);
    let mut hosts = guest.preferred_hosts().iter().chain([&guest.host]);
    (stops || restarts) && hosts.any(|host| facts.may_sleep(host))
}

impl<'a> UndeclaredStorage<'a> {
    fn new(facts: &Facts<'a>, name: &'a String, found: &'a StorageServer) -> Option<Self> {
        let StorageServer { server, certainty } = found;
        let config = facts.seen.storage_configs()?.get(name)?;
        let (host, guest) = match server {
            Server::Host(host) => (host, None),
            Server::Guest(vmid) => {
                let guest = facts.guest(*vmid)?;
                (&guest.seen.host, Some(guest))
            }
        };
        Some(UndeclaredStorage { name, server, certainty, config, host, guest })
    }

    fn may_be_stopped(&self, facts: &Facts<'_>) -> bool {
        if let Some(guest) = self.guest {
            return may_stop_alone(facts, guest) || may_stop_with_host(facts, guest);
        }
        facts.may_sleep(self.host)
            && facts.seen.machines.get(self.host).is_none_or(|machine| machine.stoppable)
    }

    /// A storage that hooks enable for each backup counts, or it would be reported anew each time.
    fn is_in_use(&self, facts: &Facts<'_>) -> bool {
        !self.config.disabled || (self.has_hooks(facts) && self.has_job(facts.seen))
    }

    fn has_other_users(&self, facts: &Facts<'_>) -> bool {
        self.is_in_use(facts) && self.hosts_with_it(facts).any(|user| user != self.host)
    }

    /// The owner knows better than a guess.
    fn is_overruled(&self, facts: &Facts<'_>) -> bool {
        *self.certainty != Certainty::Known && is_declared(facts, self.name)
    }

    fn is_covered_by_policy(&self, facts: &Facts<'_>) -> bool {
        let policy = facts.policy;
        if self.is_overruled(facts) {
            return true;
        }

        let is_on_host = is_declared_by(policy, self.host, self.name);
        match self.guest {
            Some(guest) => {
                serves_by_rule(guest, self.name) || (is_on_host && !may_stop_alone(facts, guest))
            }
            None => {
                is_on_host
                    || (self.config.is_pbs() && policy.is_on_for_backups(self.host, self.name))
            }
        }
    }

    /// The warning, with the change that ends it.
    pub fn finding(&self, facts: &Facts<'_>) -> Blocked {
        let storage = self.name;
        let fix = self.fix(facts);
        let server = self.server;

        let finding = match self.certainty {
            Certainty::Known if self.config.is_pbs() => {
                blocked!("storage_undeclared/backups", server, storage, fix)
            }
            Certainty::Known => blocked!("storage_undeclared", server, storage, fix),
            Certainty::Likely(Clue::DnsName(name)) => {
                blocked!("storage_undeclared/by_name", server, storage, name, fix)
            }
            Certainty::Likely(Clue::UnusedIscsi(iscsi)) => {
                blocked!("storage_undeclared/lvm", server, storage, iscsi, fix)
            }
        };

        match self.guest {
            Some(guest) => finding.guest(guest.vmid).part(storage),
            None => finding.host(self.host).part(storage),
        }
    }

    fn fix(&self, facts: &Facts<'_>) -> String {
        let is_backup_share = self.is_backup_share(facts);
        let line = match self.guest {
            Some(guest) => self.line_for_guest(facts, guest),
            None => self.line_for_host(facts),
        };
        let declaration = format!("{line}{}", self.wake_for_backups(facts));

        if is_backup_share {
            return format!("{declaration}{}", text!(CAUSES, "remedy/storage_hooks"));
        }

        if self.has_hooks(facts) {
            return declaration;
        }

        // Once the server is declared, the mount of an always-on host keeps it on for ever.
        let mounting = self.always_on_mounts(facts);
        if let Some(step) =
            mounting.iter().find_map(|host| step_before_unmount(facts, self.name, host))
        {
            return format!("{declaration}. Its server then stays on all the time: {step}");
        }

        let may_be_used = mounting
            .iter()
            .flat_map(|host| facts.guests_on(host))
            .any(|guest| self.may_be_used_by(facts.seen, guest));
        if mounting.is_empty() || may_be_used {
            return declaration;
        }
        format!("{}. Then {declaration}", self.end_of_mounts(facts, &mounting))
    }

    /// The policy that wakes the server for the backups to it, if that is missing. A guest with
    /// hours of its own would not be started by it.
    fn wake_for_backups(&self, facts: &Facts<'_>) -> Text {
        let UndeclaredStorage { host, name: storage, config, .. } = *self;
        let lacks_wake = (self.is_backup_share(facts) || config.is_pbs())
            && self.has_job(facts.seen)
            && facts.may_sleep(host)
            && self.guest.is_none_or(|guest| !guest.has_schedule())
            && !facts.policy.is_on_for_backups(host, storage);
        if lacks_wake {
            text!(CAUSES, "remedy/wake_for_backups", host, storage)
        } else {
            Text::default()
        }
    }

    fn line_for_host(&self, facts: &Facts<'_>) -> String {
        let host = self.host;
        let declared = facts.policy.host(host).map_or(&[][..], |settings| &settings.serves);
        let missing = self.with_others_of_server(facts, |other| {
            (!is_declared_by(facts.policy, host, other.name)).then(|| other.entry_for_host(facts))
        });
        let line = Serves::line(declared.iter().cloned().chain(missing));
        if declared.is_empty() {
            format!("add `{line}` to {host} in its policy")
        } else {
            format!("replace `serves` of {host} in its policy with `{line}`")
        }
    }

    fn entry_for_host(&self, facts: &Facts<'_>) -> Serves {
        let is_for_backups = self.is_backup_share(facts) || self.config.is_pbs();
        let busy_when = if is_for_backups { BusyWhen::Backups } else { BusyWhen::Guests };
        Serves::Storage { name: self.name.clone(), busy_when }
    }

    /// What `pick` makes of this storage and of the others that its server is known or likely to
    /// serve. A server has only one `serves`, so each printed line must name them all.
    fn with_others_of_server<T>(
        &self,
        facts: &Facts<'_>,
        pick: impl Fn(&UndeclaredStorage<'_>) -> Option<T>,
    ) -> Vec<T> {
        let others: Vec<_> = facts
            .storage_servers
            .iter()
            .filter(|(name, found)| *name != self.name && found.server == *self.server)
            .filter_map(|(name, found)| UndeclaredStorage::new(facts, name, found))
            .filter(|other| other.is_in_use(facts) && !other.is_overruled(facts))
            .collect();

        let (before, after) =
            others.split_at(others.partition_point(|other| other.name < self.name));
        let own = pick(self);
        before.iter().filter_map(&pick).chain(own).chain(after.iter().filter_map(&pick)).collect()
    }

    fn line_for_guest(&self, facts: &Facts<'_>, guest: Guest<'_>) -> String {
        let (place, written) = place_of_rule(facts, guest);
        let missing = self.with_others_of_server(facts, |other| {
            (!serves_by_rule(guest, other.name)).then(|| other.name.clone())
        });
        let storages: Vec<&str> =
            guest.served_storages().iter().chain(&missing).map(String::as_str).collect();
        format!("{place}: `{}`", written.serving(&storages))
    }

    /// The commands that end the mounts of these hosts.
    fn end_of_mounts(&self, facts: &Facts<'_>, mounting: &[&HostName]) -> String {
        let storage = self.name;
        let others: Vec<_> =
            self.hosts_with_it(facts).filter(|host| !mounting.contains(host)).collect();
        let command = if others.is_empty() {
            format!("pvesm set {storage} --disable 1")
        } else {
            restrict_storage(facts.seen, storage, others)
        };
        let hosts = list(mounting);
        format!(
            "run `{command}`, and `umount /mnt/pve/{storage}` on {hosts}: no guest there uses it, \
             but with `serves` that mount would keep its server on all the time"
        )
    }

    /// The hosts of the cluster for which it is configured.
    fn hosts_with_it<'f>(&self, facts: &Facts<'f>) -> impl Iterator<Item = &'f HostName> {
        let seen = facts.seen;
        seen.hosts.keys().filter(move |host| !seen.is_machine(host) && self.config.is_for(host))
    }

    /// The always-on hosts that mount it, other than that of its server.
    fn always_on_mounts<'f>(&self, facts: &Facts<'f>) -> Vec<&'f HostName> {
        if !MOUNTED.contains(&self.config.kind.as_str()) {
            return Vec::new();
        }
        self.hosts_with_it(facts)
            .filter(|host| *host != self.host && facts.is_always_on(host))
            .collect()
    }

    /// Whether it is a share only for backups that an always-on host has mounted. With
    /// `busy_when: guests` its server would never sleep.
    fn is_backup_share(&self, facts: &Facts<'_>) -> bool {
        self.has_job(facts.seen)
            && !self.always_on_mounts(facts).is_empty()
            && !facts.guests().any(|guest| self.may_be_used_by(facts.seen, guest))
    }

    fn has_hooks(&self, facts: &Facts<'_>) -> bool {
        facts.policy.host(self.host).is_some_and(may_switch_storages)
    }

    fn has_job(&self, seen: &Observation) -> bool {
        jobs_to(seen, self.name).next().is_some()
    }

    /// Whether a guest refers to it. One whose configuration is unknown may, if it can hold disks.
    fn may_be_used_by(&self, seen: &Observation, guest: Guest<'_>) -> bool {
        match seen.guest_facts(guest.vmid) {
            Some(config) => config.storages.contains(self.name),
            None => self.config.content.holds_disks && self.config.is_for(&guest.host),
        }
    }
}
