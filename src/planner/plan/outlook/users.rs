//! The hosts that need a storage or a guest of another host, and how sure that is.

use std::collections::BTreeSet;

use spot_model::HostName;

use crate::facts::Guest;
use crate::facts::priority::order::Wish;
use crate::facts::priority::pause::pause_against;
use crate::facts::storages::served::mounts_served_at;
use crate::plan::constraints::inhibit::must_go_off;
use crate::plan::constraints::needed::is_needed_by_others;
use crate::plan::context::PlanContext;
use crate::plan::placement::staying::{kept_for_others, only_always_on};
use crate::reasons::storage::needed_since;

/// What a host that is on does to its server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Need {
    Nothing,
    Wakes,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct User {
    pub host: HostName,
    pub certain: Need,
    /// This also counts guests that may move there, and those whose disks are not known.
    pub possible: Need,
    /// A pause of the server takes priority over what the host needs until its next power-off.
    pub is_overruled: bool,
    /// The server goes off although the host is on: it was sent off, and only a mount needs it.
    pub is_cut_off: bool,
}

impl User {
    fn new(ctx: &PlanContext<'_>, server: &HostName, host: &HostName, need: Need) -> User {
        // A host that is still being woken counts from the moment at which it joins the cluster.
        let since = needed_since(ctx, server, host, Some(ctx.now)).unwrap_or(ctx.now);
        let is_overruled = pause_against(ctx, server, Wish::demand(since)).is_some();
        let is_cut_off = is_overruled
            && must_go_off(ctx, server)
            && mounts_served_at(ctx, server).any(|(_, by)| by == host)
            && !is_needed_by_others(ctx, server, &BTreeSet::from([host.clone()]));
        User { host: host.clone(), certain: need, possible: need, is_overruled, is_cut_off }
    }
}

pub(super) fn users(ctx: &PlanContext<'_>, server: &HostName) -> Vec<User> {
    // A guest of `server` is needed if all hosts are on, but not by those that are always on.
    let all_hosts = |_: &HostName| true;
    let has_needed_guest = kept_for_others(ctx, server, &all_hosts).is_some()
        && kept_for_others(ctx, server, &only_always_on).is_none();
    if !has_needed_guest && ctx.storage_servers.on_host(server).next().is_none() {
        return Vec::new();
    }

    ctx.policy
        .hosts()
        .keys()
        .map(|host| {
            let is_on = |on: &HostName| on == host;
            if has_needed_guest && kept_for_others(ctx, server, &is_on).is_some() {
                User::new(ctx, server, host, Need::Wakes)
            } else {
                user_of_storages(ctx, server, host)
            }
        })
        .filter(|user| user.possible != Need::Nothing)
        .collect()
}

fn user_of_storages(ctx: &PlanContext<'_>, server: &HostName, host: &HostName) -> User {
    let is_machine = ctx.seen.is_machine(server);
    let mut user = User::new(ctx, server, host, Need::Nothing);

    for storage in ctx.links.served_by(server).iter().filter(|storage| storage.host == host) {
        let name = storage.name.as_str();
        let runs = |guest: &Guest<'_>| guest.record.is_in_service();
        let is_certain_user = |guest: Guest<'_>| {
            let has_disk = ctx
                .storages_of(guest)
                .is_some_and(|known| known.for_start.contains(name) && known.in_use.contains(name));
            runs(&guest) && !guest.has_schedule() && has_disk
        };
        let is_possible_user = |guest: Guest<'_>| {
            let may_start = guest.has_schedule() || !ctx.seen.is_member(&guest.host);
            let may_need_it = ctx.storages_of(guest).is_none_or(|known| {
                let starts_again = may_start || !ctx.is_always_on(&guest.host);
                known.in_use.contains(name) || (starts_again && known.for_start.contains(name))
            });
            (may_start || runs(&guest)) && may_run_on(ctx, guest, host, server) && may_need_it
        };

        if storage.is_always_needed || ctx.guests_on(host).any(is_certain_user) {
            return User { certain: Need::Wakes, possible: Need::Wakes, ..user };
        }
        let boots_with_it =
            is_machine && storage.is_declared_for_guests() && !ctx.is_always_on(host);
        if boots_with_it || ctx.guests().any(is_possible_user) {
            user.possible = Need::Wakes;
        }
    }
    user
}

/// Whether a guest is on `host`, or may be moved there from another host than `server`.
fn may_run_on(ctx: &PlanContext<'_>, guest: Guest<'_>, host: &HostName, server: &HostName) -> bool {
    if guest.host == *server {
        return false;
    }
    let must_leave = || !guest.may_sleep_with_host() && !ctx.is_always_on(&guest.host);
    guest.host == *host || guest.preferred_hosts().contains(host) || must_leave()
}
