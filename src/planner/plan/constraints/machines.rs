//! What the plan does differently for machines beside the cluster: what keeps one on, and which
//! hosts wait for it.

use std::time::Duration;

use crate::plan::scene::Scene;
use crate::plan::state::HostState;
use spot_model::{HostName, Question, Vmid};
use crate::ledger::Tried;
use spot_policy::Host;
use crate::reasons::storage::{is_mounted, served, servers};
use crate::reasons::{Desired, May, Urgency, blocked};

/// How old the configuration of a guest may be that could need a sleeping storage.
const CONFIGURATION_FOR: Duration = Duration::from_secs(1800);

/// Whether a machine that nothing needs may be switched off, whatever runs on it.
pub fn may_go_off(scene: &Scene<'_>, host: &HostName, settings: &Host, case: &Desired) -> May {
    let Some(machine) = scene.seen.machines.get(host) else { return Ok(()) };
    let watched = machine.lists_tasks || !settings.busy_while.is_empty();
    let record = scene.ledger.host(host);
    if !machine.stoppable {
        blocked!(MACHINES, "no_off", host).never()
    } else if !watched && !record.woken && !case.sent_off(record) {
        blocked!(MACHINES, "unwatched", host).never()
    } else {
        Ok(())
    }
}

/// A host is woken after the machines that serve its storages, because PVE starts its guests as it
/// boots. It does not wait for one that fails to wake, nor when the cluster needs its votes.
pub fn storage_first(scene: &Scene<'_>, host: &HostName, case: &Desired) -> May {
    let vital = case.reasons.iter().any(|one| one.source.urgency() == Urgency::Vital);
    let awaited = |machine: &&HostName| {
        scene.called.contains(*machine) && scene.ledger.host(machine).failure(Tried::Wake).is_none()
    };
    let Some(machine) = servers(scene, host).find(awaited).filter(|_| !vital) else {
        return Ok(());
    };
    let wake = scene.ledger.waking(machine);
    let began = wake.map(|wake| wake.ways.last().map_or(wake.since, |tried| tried.since));
    let until = began.zip(scene.policy.host(machine)).map(|(at, it)| at + it.boot_within);
    blocked!(MACHINES, "busy/storage", host, machine).until(until).yet()
}

/// A storage that `guest` needs while its machine does not serve. PVE's report of it may be older.
pub fn storage_asleep<'a>(scene: &'a Scene<'_>, guest: Vmid) -> Option<&'a str> {
    let needed = &scene.seen.guest_facts(guest)?.needed;
    let known = |machine: &&HostName| scene.state(machine) != HostState::Unknown;
    let asleep =
        scene.seen.machines.keys().filter(known).filter(|machine| !scene.state(machine).serves());
    let storages = asleep.flat_map(|machine| served(scene, machine));
    storages.map(|storage| storage.name.as_str()).find(|name| needed.contains(*name))
}

/// Reads what the guests use that may need a storage whose server sleeps.
pub fn ask(scene: &Scene<'_>) {
    let hosts = scene.policy.hosts().keys().filter(|host| scene.seen.is_absent(host));
    let of_hosts =
        hosts.filter(|host| !scene.seen.is_machine(host)).flat_map(|it| served(scene, it));
    let storages = scene.seen.machines.keys().flat_map(|machine| served(scene, machine));
    let storages = storages.filter(|one| !is_mounted(one)).chain(of_hosts);
    for storage in storages.filter(|one| scene.seen.is_member(&one.host)) {
        for guest in scene.guests_on(&storage.host) {
            if guest.status.may_run() || scene.asked_for(guest.vmid) || scene.should_run(guest) {
                scene.ask_every(Question::Guest(guest.vmid), CONFIGURATION_FOR);
            }
        }
    }
}
