//! The hosts that need a storage or a guest of another host, and how sure that is.

use std::collections::BTreeSet;

use spot_model::HostName;

use crate::facts::Guest;
use crate::facts::input::graph::{Edge, Kind, When};
use crate::facts::input::guest_storages::starts_at_boot;
use crate::facts::priority::order::Wish;
use crate::facts::priority::pause::pause_against;
use crate::ledger::Server;
use crate::plan::constraints::inhibit::must_go_off;
use crate::plan::constraints::needed::is_needed_by_others;
use crate::plan::context::PlanContext;
use crate::plan::placement::staying::{kept_for_others, only_always_on};
use crate::reasons::storage::needed_since;

/// What a host that is on does to its server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Need {
    Nothing,
    /// It wakes the server, unless it is on only as a server itself and starts no guests.
    ForItsGuests,
    Always,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct User {
    pub host: HostName,
    /// Beyond this it may need the server whenever it is on, as for a guest that may move there.
    pub certain: Need,
    /// A pause of the server takes priority over what the host needs until its next power-off.
    pub is_overruled: bool,
    /// The server goes off although the host is on: it was sent off, and only a mount needs it.
    pub is_cut_off: bool,
}

impl User {
    fn new(ctx: &PlanContext<'_>, server: &HostName, host: &HostName, certain: Need) -> User {
        // A host that is still being woken counts from the moment at which it joins the cluster.
        let since = needed_since(ctx, server, host, Some(ctx.now)).unwrap_or(ctx.now);
        let is_overruled = pause_against(ctx, server, Wish::demand(since)).is_some();
        let is_cut_off = is_overruled
            && must_go_off(ctx, server)
            && ctx
                .graph
                .edges_into(server)
                .filter(|edge| edge.kind != Kind::Repeat)
                .any(|edge| edge.from == *host && edge.kind.effects().yields)
            && !is_needed_by_others(ctx, server, &BTreeSet::from([host.clone()]));
        User { host: host.clone(), certain, is_overruled, is_cut_off }
    }
}

pub(super) fn users(ctx: &PlanContext<'_>, server: &HostName) -> Vec<User> {
    // A guest of `server` is needed if all hosts are on, but not by those that are always on.
    let all_hosts = |_: &HostName| true;
    let has_needed_guest = kept_for_others(ctx, server, &all_hosts).is_some()
        && kept_for_others(ctx, server, &only_always_on).is_none();
    if !has_needed_guest && ctx.graph.edges_to(&Server::Host(server.clone())).next().is_none() {
        return Vec::new();
    }

    ctx.policy
        .hosts()
        .keys()
        .filter_map(|host| {
            let is_on = |on: &HostName| on == host;
            if has_needed_guest && kept_for_others(ctx, server, &is_on).is_some() {
                Some(User::new(ctx, server, host, Need::ForItsGuests))
            } else {
                user_of_storages(ctx, server, host)
            }
        })
        .collect()
}

fn user_of_storages(ctx: &PlanContext<'_>, server: &HostName, host: &HostName) -> Option<User> {
    let node = Server::Host(server.clone());
    // A repeated backup needs it for one boot only, which is a matter of `backups`.
    let edges = || ctx.graph.edges_to(&node).filter(|edge| edge.kind != Kind::Repeat);
    let starts_with_host = |vmid| starts_at_boot(ctx.seen, ctx.ledger, vmid);

    let certain = edges()
        .filter(|edge| edge.from == *host && is_certain_need(ctx, edge))
        .map(|edge| match edge.guest().is_none_or(starts_with_host) {
            true => Need::Always,
            false => Need::ForItsGuests,
        })
        .max();
    let is_possible = certain.is_some() || edges().any(|edge| is_possible_need(ctx, edge, host));
    is_possible.then(|| User::new(ctx, server, host, certain.unwrap_or(Need::Nothing)))
}

/// Whether the server is on whenever the host of the user is.
fn is_certain_need(ctx: &PlanContext<'_>, edge: &Edge) -> bool {
    let runs_with_host = |guest: Guest<'_>| guest.record.is_in_service() && !guest.has_schedule();
    edge.is_certain
        && edge.kind.effects().wakes == When::Always
        && edge.guest().and_then(|vmid| ctx.guest(vmid)).is_none_or(runs_with_host)
}

/// Whether the server may be on at some time at which `host` is.
fn is_possible_need(ctx: &PlanContext<'_>, edge: &Edge, host: &HostName) -> bool {
    let Some(guest) = edge.guest().and_then(|vmid| ctx.guest(vmid)) else {
        return edge.from == *host && !ctx.is_always_on(host);
    };

    let may_start = guest.has_schedule() || !ctx.seen.is_member(&guest.host);
    let starts_again = may_start || !ctx.is_always_on(&guest.host);
    (may_start || guest.record.is_in_service())
        && (edge.kind != Kind::Start || starts_again)
        && may_run_on(ctx, guest, host, &edge.to)
        && ctx.links.is_available_to(edge.storage_name(), host)
}

/// Whether a guest is on `host`, or may be moved there from another host than `server`.
fn may_run_on(ctx: &PlanContext<'_>, guest: Guest<'_>, host: &HostName, server: &HostName) -> bool {
    if guest.host == *server || host == server {
        return false;
    }
    let must_leave = || !guest.may_sleep_with_host() && !ctx.is_always_on(&guest.host);
    guest.host == *host || guest.preferred_hosts().contains(host) || must_leave()
}
