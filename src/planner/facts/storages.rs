//! Questions about the storages of a server: whether a hook may disable them while it sleeps, and
//! whether they tie it to another host.

use spot_model::{HostName, ObservedStorage, Question};

use crate::facts::{Facts, Guest};
use crate::ledger::Server;

/// Whether `storage` may be disabled only until the `after_on` hooks of its server have run.
pub fn awaits_hook(facts: &Facts<'_>, storage: &str) -> bool {
    facts.policy.hosts().iter().any(|(host, settings)| {
        !settings.after_on.is_empty()
            && may_serve(facts, host, storage)
            && !are_storages_read_since_hooks(facts, host)
    })
}

/// Whether `host` or one of its guests serves `storage`, or the policy implies it by waking a
/// machine for the backups to it.
fn may_serve(facts: &Facts<'_>, host: &HostName, storage: &str) -> bool {
    facts.storage_servers.at(facts.seen, host).any(|found| found.storage == storage)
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

/// The storages of PVE that a guest serves, once for each host that has them.
pub fn served_by_guest<'a>(
    facts: &'a Facts<'_>,
    server: Guest<'_>,
) -> impl Iterator<Item = &'a ObservedStorage> + use<'a> {
    let storages = &facts.seen.storages;
    let servers = &facts.storage_servers;
    servers
        .in_guest(server.vmid)
        .flat_map(move |name| storages.iter().filter(move |storage| storage.name == *name))
}

/// Whether `server` itself would have to be on as long as `host` is: for a mount, or for a guest
/// that is in service there.
pub fn keeps_server_on(facts: &Facts<'_>, host: &HostName, server: &HostName) -> bool {
    facts
        .graph
        .edges_to(&Server::Host(server.clone()))
        .filter(|edge| edge.from == *host && edge.kind.effects().orders_stop)
        .any(|edge| edge.guest().is_none_or(|vmid| facts.ledger.guest(vmid).is_in_service()))
}
