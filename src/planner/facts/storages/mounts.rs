//! Which hosts can do without the mount of a storage. No fix may take it from any other.

use spot_messages::phrase;
use spot_model::HostName;
use spot_policy::{OrElse, Otherwise};

use crate::facts::guests::pve_settings::restrict_storage;
use crate::facts::{Facts, Guest};

/// A guest that is known to use `storage`, and is on `host` or may be moved there.
pub fn user_on<'a>(facts: &Facts<'a>, storage: &str, host: &HostName) -> Option<Guest<'a>> {
    facts.guests().find(|guest| {
        let config = facts.seen.guest_facts(guest.vmid);
        config.is_some_and(|config| config.storages.contains(storage))
            && (guest.host == *host || may_move_to(facts, *guest, host))
    })
}

fn may_move_to(facts: &Facts<'_>, guest: Guest<'_>, host: &HostName) -> bool {
    let is_pinned = guest.template || guest.rule.is_some_and(|rule| rule.pinned);
    let migrates = guest.rule.is_none_or(|rule| {
        matches!(rule.otherwise, Otherwise::Migrate | Otherwise::Hibernate { or: OrElse::Migrate })
    });
    let may_be_evacuated = migrates && !facts.is_always_on(&guest.host);
    !is_pinned && (guest.preferred_hosts().contains(host) || may_be_evacuated)
}

/// The command that leaves `storage` only on the host of its `server`, and where guests need it.
pub fn restrict_to_users(facts: &Facts<'_>, storage: &str, server: Guest<'_>) -> String {
    let listed = facts.seen.storages.iter().filter(|listed| listed.name == storage);
    let needing = listed
        .map(|listed| &listed.host)
        .filter(|host| **host != server.host && user_on(facts, storage, host).is_some());
    restrict_storage(facts.seen, storage, [&server.host].into_iter().chain(needing))
}

/// What must happen before `host` can do without `storage`; `None` if it can already.
pub fn step_before_unmount(facts: &Facts<'_>, storage: &str, host: &HostName) -> Option<String> {
    let user = user_on(facts, storage, host)?.vmid;
    Some(phrase!(CAUSES, "remedy/mount_needed", user, host, storage))
}
