//! A guest does not start on a share that its host could not mount.
//!
//! Nothing repeats a mount from fstab. If the host has booted without the server, the mount point
//! stays an empty directory after the server is back, and a media server would empty its library.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{phrase, text};
use spot_model::NetworkMount;

use super::rules::guest_waits_block;
use crate::facts::input::host_mounts;
use crate::facts::leases::for_guest;
use crate::facts::{Blocker, Guest, PlanResult};
use crate::ledger::{LeaseOrigin, Server};
use crate::plan::context::PlanContext;

/// How often the host's report is read while a guest waits for a mount.
const REPORT_READ_EVERY: Duration = Duration::from_mins(2);

/// Adds the check of the mounts to `servers_are_ready`, the verdict on all that `guest` needs.
pub fn are_mounted(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    servers_are_ready: PlanResult,
) -> PlanResult {
    let host = &guest.host;
    let Some(mount) = doubtful_mount(ctx, guest) else { return servers_are_ready };

    match servers_are_ready {
        Ok(()) => {}
        Err(Blocker::Temporary(block)) => {
            let remedy = text!(CAUSES, "remedy/mount_later", first = block.remedy.clone(), host);
            return block.remedy(remedy).temporary();
        }
        Err(other) => return Err(other),
    }

    let report = ctx.seen.report_question(host);
    let is_unread = mounted_now(ctx, guest).is_none();
    let has_failed = ctx.seen.gap(&report).is_some();
    if is_unread && !has_failed {
        ctx.ask(report);
        return Err(Blocker::AwaitingData);
    }
    ctx.ask_every(report, REPORT_READ_EVERY);

    let vmid = guest.vmid;
    let why = phrase!(CAUSES, "unmounted", host, source = mount.source, path = mount.path);
    guest_waits_block(vmid, host, why)
        .remedy(text!(CAUSES, "remedy/mount_now", host, vmid))
        .temporary()
}

/// A mount of `guest` without whose server its host has booted, and which no report has shown since.
fn doubtful_mount<'a>(ctx: &PlanContext<'a>, guest: Guest<'_>) -> Option<&'a NetworkMount> {
    let is_requested = for_guest(ctx, guest.vmid).any(|lease| {
        matches!(lease.origin, LeaseOrigin::Requested | LeaseOrigin::RequestedWithoutLength)
    });
    if is_requested {
        return None;
    }

    let needed = &ctx.storages_of(guest)?.for_start;
    let booted = booted(ctx, guest)?;
    let mounted = mounted_now(ctx, guest);
    host_mounts::of_host(ctx.seen, ctx.ledger, &guest.host)
        .filter(|mount| !mount.is_automount && !mount.is_iscsi_session())
        .filter(|mount| needed.contains(mount.source.as_str()))
        .filter(|mount| mounted.is_none_or(|paths| !paths.contains(&mount.path)))
        .find(|mount| {
            let mut servers = ctx.storage_servers.of(&mount.source);
            servers.any(|found| may_have_been_off(ctx, &found.server, booted))
        })
}

fn booted(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<Timestamp> {
    let record = ctx.ledger.host(&guest.host);
    record.booted.or(record.since)
}

/// The mount points that the host of `guest` has reported in its present boot.
fn mounted_now<'a>(ctx: &PlanContext<'a>, guest: Guest<'_>) -> Option<&'a BTreeSet<String>> {
    let observed = ctx.seen.equipment.get(&guest.host)?;
    let joined = ctx.ledger.host(&guest.host).since;
    (Some(observed.reported?.civil) >= joined).then_some(&observed.mounted)
}

/// Whether `server` has come up only after that time, or has been off since before it.
fn may_have_been_off(ctx: &PlanContext<'_>, server: &Server, at: Timestamp) -> bool {
    let (is_up, since) = match server {
        Server::Host(host) => (ctx.ledger.host(host).member, ctx.ledger.host(host).since),
        Server::Guest(vmid) => {
            let record = ctx.ledger.guest(*vmid);
            (record.runs().is_some(), record.last_event_at())
        }
    };
    let has_changed_since = since.is_some_and(|since| since > at);
    is_up == has_changed_since
}
