//! What a guest needs to start on a host, and the rule that a guest which ran before an API token
//! moved it is not left stopped.
//!
//! PVE moves a container or a stopped VM without looking at the target. Only the start fails there.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{HostName, Vmid};

use super::guests::{Guest, GuestRunState};
use super::tally::SafetyRule;
use super::world::{QueuedEvent, Stranding, World};

/// If a migration leaves a guest stopped, the caller must try within this time to start the guest
/// or to move it on.
const RESCUE_TIMEOUT: Duration = Duration::from_mins(15);
/// For this long after a fault, a caller may have been unable to read what a target host offers.
const FAULT_GRACE: Duration = Duration::from_mins(15);

impl Guest {
    /// The bridges of its network cards.
    fn bridges(&self) -> impl Iterator<Item = &str> {
        let usual = (!self.config.contains_key("net0")).then_some("vmbr0");
        self.config
            .iter()
            .filter(|(key, _)| key.starts_with("net"))
            .flat_map(|(_, line)| line.split(','))
            .filter_map(|option| option.strip_prefix("bridge="))
            .chain(usual)
    }

    /// The storages of which the container bind-mounts a folder.
    fn bound_storages(&self) -> impl Iterator<Item = &str> {
        self.config
            .iter()
            .filter(|(key, _)| key.starts_with("mp"))
            .filter_map(|(_, line)| line.strip_prefix("/mnt/pve/")?.split(['/', ',']).next())
    }
}

impl World {
    /// PVE's error if a guest is started on a host that lacks something that every token can see.
    fn visibly_missing_requirement(&self, guest: &Guest, host: &HostName) -> Option<String> {
        let target = &self.hosts[host];
        if target.architecture != guest.architecture {
            return Some("Exec format error".into());
        }
        if let Some(bridge) = guest.bridges().find(|name| !target.bridges.contains(*name)) {
            return Some(format!("bridge '{bridge}' does not exist"));
        }

        let isolated = guest
            .config
            .values()
            .filter(|line| line.contains(",tag="))
            .flat_map(|line| line.split(','))
            .filter_map(|option| option.strip_prefix("bridge="))
            .find(|name| target.isolated_bridges.contains(*name));
        if let Some(bridge) = isolated {
            return Some(format!("no physical interface on bridge '{bridge}'"));
        }

        let missing = guest.bound_storages().find(|name| {
            let hosts = self.storages.get(*name).and_then(|storage| storage.file.hosts.as_ref());
            hosts.is_some_and(|hosts| !hosts.contains(host))
        });
        missing.map(|name| format!("directory '/mnt/pve/{name}' does not exist"))
    }

    /// PVE's error if a guest is started on a host that lacks something its configuration names.
    pub(crate) fn missing_requirement(&self, guest: &Guest, host: &HostName) -> Option<String> {
        let script = guest.config.get("hookscript").filter(|volume| {
            let is_shared = volume.split(':').next().is_some_and(|name| self.is_shared(name));
            !is_shared && !self.hosts[host].snippets.contains(*volume)
        });
        self.visibly_missing_requirement(guest, host).or(script.map(|volume| {
            format!(
                "hookscript error for {} on pre-start: script '{volume}' does not exist",
                guest.vmid
            )
        }))
    }

    /// PVE's error if a running VM cannot continue on `host`.
    pub(crate) fn live_migration_error(&self, guest: &Guest, host: &HostName) -> Option<String> {
        let target = &self.hosts[host];
        let sockets = guest.config.get("sockets").and_then(|count| count.parse().ok());
        if guest.cores.saturating_mul(sockets.unwrap_or(1)) > target.cores {
            return Some(format!("MAX {} vcpus allowed per VM on this node", target.cores));
        }
        if guest.qemu > target.qemu {
            let version = target.qemu;
            let machine = guest.qemu.machine();
            return Some(format!(
                "Installed QEMU version '{version}' is too old to run machine type '{machine}'"
            ));
        }
        self.missing_requirement(guest, host)
    }

    /// PVE's error if a guest cannot start on the host that it is on.
    pub(crate) fn start_error(&self, guest: &Guest) -> Option<String> {
        let starts = guest.starts_on.as_ref().is_none_or(|hosts| hosts.contains(&guest.host));
        let failed = || format!("startup for {} {} failed", guest.kind_in_capitals(), guest.vmid);
        self.missing_requirement(guest, &guest.host).or_else(|| (!starts).then(failed))
    }

    /// Counts the restart of a container on a host where PVE shows that it cannot start.
    pub(crate) fn count_restart_on(&mut self, guest: &Guest, target: &HostName) {
        let could_know = self.stranding.last_fault.is_none_or(|at| at + FAULT_GRACE < self.now);
        if could_know && let Some(error) = self.visibly_missing_requirement(guest, target) {
            let what = format!("guest {} was asked to restart on {target}: {error}", guest.vmid);
            self.broken(SafetyRule::Guests, what);
        }
    }

    /// A move that a token `began` has left a guest stopped that ran before.
    pub(crate) fn watch_stranded(&mut self, guest: Vmid, began: Timestamp) {
        self.stranding.untried.insert(guest, began);
        self.queue_after(RESCUE_TIMEOUT, QueuedEvent::Stranded(guest, began));
    }

    /// Counts a broken rule if the guest is still stopped and got no request since its migration
    /// `began`. A fault or a command in that time excuses the caller.
    pub(crate) fn count_stranded(&mut self, vmid: Vmid, began: Timestamp) {
        let Stranding { untried, last_fault, last_news } = &self.stranding;
        let is_excused =
            untried.get(&vmid) != Some(&began) || *last_fault.max(last_news) > Some(began);
        if is_excused {
            return;
        }

        let Some(guest) = self.guests.get(&vmid) else { return };
        let host = &guest.host;
        let could_try = self.hosts[host].phase.api_answers() && self.quorate(host);
        if guest.run == GuestRunState::Stopped && guest.lock.is_none() && could_try {
            let what = format!("guest {vmid} ran before its move to {host}, and was left stopped");
            self.broken(SafetyRule::Guests, what);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::answer::{ApiRequest, answer};

    const WORLD: &str = "
hosts:
  - { name: a, bridges: [vmbr0, iot], snippets: ['local:snippets/up.sh'] }
  - { name: b }
  - { name: arm, architecture: aarch64 }
storages: [{ name: s, shared: true }, { name: local }, { name: films, shared: true, hosts: [a] }]
guests:
  - { vmid: 100, kind: ct, host: a }
  - { vmid: 101, kind: ct, host: a, config: { net1: 'name=eth1,bridge=iot' } }
  - { vmid: 102, kind: ct, host: a, config: { mp0: '/mnt/pve/films,mp=/films,shared=1' } }
  - { vmid: 103, kind: ct, host: a, config: { hookscript: 'local:snippets/up.sh' } }
  - { vmid: 104, kind: vm, host: a, state: stopped, ha: stopped }
tokens: [{ id: 'u@pve!t', secret: s }]
";

    fn post(world: &mut World, path: &str, form: &[(&str, &str)]) {
        let request = ApiRequest {
            method: "POST".into(),
            path: path.into(),
            query: Vec::new(),
            form: form.iter().map(|(key, value)| ((*key).into(), (*value).into())).collect(),
            authorization: Some("PVEAPIToken=u@pve!t=s".into()),
        };
        assert_eq!(answer(world, &"a".into(), &request).status, 200, "{path}");
    }

    fn pass(world: &mut World, minutes: u64) {
        world.advance_to(world.now() + Duration::from_mins(minutes));
    }

    #[test]
    fn a_container_stays_stopped_on_a_host_that_lacks_what_it_needs() {
        for (guest, target, runs, broken) in [
            (100, "b", true, 0),
            (100, "arm", false, 2),
            (101, "b", false, 2),
            (102, "b", false, 2),
            // No token of spot sees a hook script, so only leaving the guest stopped counts.
            (103, "b", false, 1),
        ] {
            let mut world = World::read(WORLD).unwrap();

            let path = format!("/nodes/a/lxc/{guest}/migrate");
            post(&mut world, &path, &[("target", target), ("restart", "1")]);
            pass(&mut world, 20);

            let moved = world.guest(Vmid(guest)).unwrap();
            assert_eq!((moved.host.as_str(), moved.run == GuestRunState::Running), (target, runs));
            assert_eq!(world.tally().promises_broken.len(), broken, "{guest} to {target}");
        }
    }

    #[test]
    fn a_host_that_goes_off_with_a_stopped_ha_guest_is_fenced() {
        for (more, state, broken, moves) in [
            ("", "stopped", 1, true),
            ("shutdown_policy: migrate", "stopped", 1, false),
            ("shutdown_policy: freeze", "stopped", 0, false),
            ("", "disabled", 0, false),
        ] {
            let text = WORLD.replace("ha: stopped", &format!("ha: {state}")) + more;
            let mut world = World::read(&text).unwrap();

            post(&mut world, "/nodes/a/status", &[("command", "shutdown")]);
            pass(&mut world, 5);

            // The running containers, which this power-off cuts off, are counted too.
            let rules = world.tally().promises_broken;
            let fences = rules.iter().filter(|what| what.contains("stopped HA guest 104"));
            assert_eq!(fences.count(), broken, "{state} {more}");
            assert_eq!(world.guest(Vmid(104)).unwrap().host.as_str() != "a", moves);
        }
    }
}
