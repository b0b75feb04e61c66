//! The hosts that need a storage or a guest of another host, and how sure that is.

use spot_model::{GuestKind, HostName};

use crate::facts::Guest;
use crate::facts::priority::order::Wish;
use crate::facts::priority::pause::pause_against;
use crate::facts::storages::served::{keeps_server_on, lasting_mount, served};
use crate::facts::storages::undeclared::{UndeclaredDiskStorages, runs_with_its_host};
use crate::plan::constraints::rules::fallback_hosts;
use crate::plan::context::PlanContext;
use crate::plan::placement::staying::{
    cannot_migrate, declared_need, kept_for_others, only_always_on,
};
use crate::reasons::storage::needed_since;

/// What a host that is on does to its server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Need {
    Nothing,
    /// The server is not woken, but cannot go off.
    KeepsOn,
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
}

impl User {
    fn new(ctx: &PlanContext<'_>, server: &HostName, host: &HostName, need: Need) -> User {
        // A host that is still being woken counts from the moment at which it joins the cluster.
        let since = needed_since(ctx, server, host, Some(ctx.now)).unwrap_or(ctx.now);
        let is_overruled = pause_against(ctx, server, Wish::demand(since)).is_some();
        User { host: host.clone(), certain: need, possible: need, is_overruled }
    }
}

pub(super) fn users(ctx: &PlanContext<'_>, server: &HostName) -> Vec<User> {
    // A guest of `server` is needed if all hosts are on, but not by those that are always on.
    let all_hosts = |_: &HostName| true;
    let has_needed_guest = kept_for_others(ctx, server, &all_hosts).is_some()
        && kept_for_others(ctx, server, &only_always_on).is_none();
    let serves = ctx.policy.host(server).is_some_and(|settings| !settings.serves.is_empty());
    let undeclared = undeclared_storages(ctx, server);
    if !has_needed_guest && !serves && undeclared.is_empty() {
        return Vec::new();
    }

    ctx.policy
        .hosts()
        .keys()
        .map(|host| {
            let is_on = |on: &HostName| on == host;
            let wakes = has_needed_guest
                && kept_for_others(ctx, server, &is_on)
                    .is_some_and(|guest| declared_need(ctx, guest, &is_on).is_some());
            if wakes {
                return User::new(ctx, server, host, Need::Wakes);
            }

            let mut user = user_of_storages(ctx, server, host);
            for served in undeclared.iter().filter(|_| host != server) {
                served.add_need(ctx, server, &mut user);
            }
            user
        })
        .filter(|user| user.possible != Need::Nothing)
        .collect()
}

/// Storages that a host or one of its guests is known to serve without `serves`.
struct UndeclaredOnHost<'a> {
    storages: UndeclaredDiskStorages<'a>,
    /// Their server is a VM that could migrate to another host, if that is on.
    may_leave: bool,
}

fn undeclared_storages<'a>(
    ctx: &'a PlanContext<'_>,
    server: &HostName,
) -> Vec<UndeclaredOnHost<'a>> {
    let of_guest = |guest: Guest<'_>| {
        let storages = UndeclaredDiskStorages::of_guest(ctx, guest);
        if storages.is_empty() || (guest.record.runs().is_none() && !guest.record.should_run()) {
            return None;
        }
        let may_leave = guest.kind == GuestKind::Vm && !cannot_migrate(ctx, guest);
        let leaves = may_leave && fallback_hosts(ctx, guest).any(|(to, _)| ctx.is_always_on(to));
        (!leaves).then_some(UndeclaredOnHost { storages, may_leave })
    };

    let own = UndeclaredDiskStorages::of_host(ctx, server);
    let own = (!own.is_empty()).then_some(UndeclaredOnHost { storages: own, may_leave: false });
    own.into_iter().chain(ctx.guests_on(server).filter_map(of_guest)).collect()
}

impl UndeclaredOnHost<'_> {
    /// The guests that have a disk there keep `server` on, but never wake it.
    fn add_need(&self, ctx: &PlanContext<'_>, server: &HostName, user: &mut User) {
        let host = &user.host;
        for guest in ctx.guests().filter(|guest| self.storages.used_by(ctx, *guest).is_some()) {
            let may_run =
                guest.record.runs().is_some() || guest.record.should_run() || guest.has_schedule();
            let may_come = || {
                fallback_hosts(ctx, guest).any(|(to, _)| to == host) && !cannot_migrate(ctx, guest)
            };

            if guest.host == *host && runs_with_its_host(guest) && !self.may_leave {
                user.certain = user.certain.max(Need::KeepsOn);
            }
            if may_run && (may_run_on(ctx, guest, host, server) || may_come()) {
                user.possible = user.possible.max(Need::KeepsOn);
            }
        }
    }
}

/// A mount alone wakes a machine, but not a host of the cluster: that takes a guest's disk.
fn user_of_storages(ctx: &PlanContext<'_>, server: &HostName, host: &HostName) -> User {
    let is_machine = ctx.seen.is_machine(server);
    let kept_on = if keeps_server_on(ctx, host, server) { Need::KeepsOn } else { Need::Nothing };
    let mut user = User::new(ctx, server, host, kept_on);

    for storage in served(ctx, server).filter(|storage| storage.host == host) {
        let has_disk = |guest: &Guest<'_>| {
            guest.facts(ctx.seen).map(|config| config.needed.contains(storage.name))
        };
        let runs = |guest: &Guest<'_>| guest.record.runs().is_some() || guest.record.should_run();
        let is_certain_user = |guest: Guest<'_>| {
            runs(&guest) && !guest.has_schedule() && has_disk(&guest) == Some(true)
        };
        let is_possible_user = |guest: Guest<'_>| {
            let may_start = guest.has_schedule() || !ctx.seen.is_member(&guest.host);
            (may_start || runs(&guest))
                && may_run_on(ctx, guest, host, server)
                && has_disk(&guest) != Some(false)
        };

        let has_lasting_mount = is_machine
            && storage.is_mounted()
            && lasting_mount(ctx, server, storage.name).is_some();
        if (has_lasting_mount && storage.is_enabled) || ctx.guests_on(host).any(is_certain_user) {
            return User { certain: Need::Wakes, possible: Need::Wakes, ..user };
        }
        let boots_with_it = is_machine && !ctx.is_always_on(host);
        if boots_with_it || ctx.guests().any(is_possible_user) {
            user.possible = Need::Wakes;
        }
        if has_lasting_mount {
            // It is enabled again with the next wake.
            user.certain = user.certain.max(Need::KeepsOn);
        }
        if storage.is_mounted() {
            // A `before_off` hook may unmount it, or not.
            user.possible = user.possible.max(Need::KeepsOn);
        } else {
            user.certain = Need::Nothing;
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
