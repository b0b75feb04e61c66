//! Pacing: which of the planned migrations begin in this turn.
//!
//! Draining and placing plan every migration they want. Here all of them are checked once against
//! the limits of every host and put in the order that finishes first. Drains go before placements,
//! and placements follow the policy's order of rules. What does not begin now is planned again in
//! the next turn.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::phrase;
use spot_model::request::{Migration, Move, Request};
use spot_model::{GuestKind, HostName, Vmid};

use super::stopping::stop_seconds;
use super::transfers::{Link, Network, Transfer};
use crate::facts::{Blocker, Facts, Guest, PlanResult};
use crate::ledger::learned::OVERHEAD_SECONDS;
use crate::plan::constraints::affinity::{partners_on_same_host, partners_to_move};
use crate::plan::constraints::migratable::{may_go, migratable};
use crate::plan::constraints::needed::{Interruption, is_unneeded, nothing_goes_first};
use crate::plan::constraints::shutdown::is_yielding;
use crate::plan::context::{PlanContext, PlannedMove};
use crate::plan::placement::capacity::local_bytes;

/// The assumed speed of an unmeasured link: gigabit, as in most homes.
const UNMEASURED_BYTES_PER_SECOND: u64 = 110 << 20;
/// `spot` notices the end of a migration about this much later.
const END_NOTICED_AFTER: Duration = Duration::from_secs(4);
/// The progress of a running transfer is not known, so at least this part of it counts as left.
const MIN_SHARE_LEFT: f64 = 0.05;

/// The bandwidth of one migration, so that all migrations that may run at once stay within the
/// owner's limit.
pub fn bandwidth(facts: &Facts<'_>) -> Option<u64> {
    let migrations = facts.policy.migrations();
    migrations.bandwidth.map(|bytes| bytes / u64::from(migrations.per_host.max(1)))
}

/// The request to migrate a guest.
pub fn migration(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    to: &HostName,
    how: Migration,
    local_disks: bool,
) -> Request {
    Request::Migrate {
        guest: guest.vmid,
        kind: guest.kind,
        from: guest.host.clone(),
        to: to.clone(),
        how,
        local_disks,
        bandwidth: bandwidth(ctx),
        timeout_seconds: stop_seconds(ctx, guest.vmid, how),
    }
}

/// What a host can send and receive, as far as measured.
pub fn link(facts: &Facts<'_>, host: &HostName) -> Link {
    let pace = facts.ledger.host(host).link_pace.unwrap_or(UNMEASURED_BYTES_PER_SECOND);
    let limit = facts.policy.migrations().bandwidth.unwrap_or(u64::MAX);
    let at_once = facts.policy.migrations().per_host;
    Link { bytes_per_second: pace.min(limit) as f64, at_once }
}

/// The time a migration takes in addition to its transfer.
pub fn overhead() -> Duration {
    Duration::from_secs(OVERHEAD_SECONDS) + END_NOTICED_AFTER
}

/// Bytes that a migration transfers, as far as known.
pub fn transfer_bytes(
    ctx: &PlanContext<'_>,
    guest: Vmid,
    to: &HostName,
    how: Migration,
    local_disks: bool,
) -> u64 {
    let memory = match how {
        Migration::Live => ctx.guest(guest).map_or(0, |guest| {
            partners_on_same_host(ctx, guest)
                .into_iter()
                .chain([guest])
                .filter_map(|guest| ctx.memory(guest))
                .sum()
        }),
        // The guest is stopped, so only its disks are transferred.
        Migration::Restart | Migration::Offline => 0,
    };
    let disks: u64 = if local_disks { local_bytes(ctx, guest, [to]).values().sum() } else { 0 };
    memory.saturating_add(disks)
}

/// The request that takes a guest to `target`, if it may go there now.
pub fn migrate(ctx: &PlanContext<'_>, guest: Guest<'_>, target: &HostName) -> PlanResult<Request> {
    let (how, local_disks) = migratable(ctx, guest)
        .map_err(|obstacle| need_of_container(ctx, guest).unwrap_or(obstacle))?;
    may_go(ctx, guest, how, target)?;

    if how == Migration::Restart {
        is_unneeded(ctx, guest, Interruption::Restart, &|dependent| is_yielding(ctx, dependent))?;
    }
    for partner in partners_to_move(ctx, guest, target) {
        may_be_taken_along(ctx, partner)?;
    }

    Ok(migration(ctx, guest, target, how, local_disks))
}

/// What depends on a running container. That is named before its obstacles, because no rule would
/// let it be restarted for a move.
fn need_of_container(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<Blocker> {
    if guest.kind != GuestKind::Ct || guest.phase.is_stopped() {
        return None;
    }

    let ctx = &ctx.cached_only();
    is_unneeded(ctx, guest, Interruption::Restart, &|dependent| is_yielding(ctx, dependent))
        .err()
        .filter(|blocker| matches!(blocker, Blocker::Intrinsic(_)))
}

/// The HA manager restarts a container that it moves with another guest, so nothing may need it.
fn may_be_taken_along(ctx: &PlanContext<'_>, partner: Guest<'_>) -> PlanResult {
    if partner.kind != GuestKind::Ct {
        return Ok(());
    }
    is_unneeded(ctx, partner, Interruption::Restart, &nothing_goes_first).map_err(|blocker| {
        let Blocker::Intrinsic(need) = blocker else { return blocker };
        let partner_stays =
            phrase!(CAUSES, "partner_stays", kind = partner.kind, partner = partner.vmid);
        Blocker::temporary(format!("{partner_stays}, {}", need.sentence))
    })
}

/// Keeps, of all planned migrations, those that begin now, and returns when all will have ended.
pub fn select_migrations(ctx: &PlanContext<'_>, moves: &mut [PlannedMove]) -> Option<Timestamp> {
    let hosts: BTreeSet<HostName> = moves
        .iter()
        .flat_map(|planned| &planned.requests)
        .chain(ctx.ledger.requested())
        .filter(|request| request.migrates())
        .flat_map(Request::hosts)
        .cloned()
        .collect();
    if hosts.is_empty() {
        return None;
    }

    let link_index: BTreeMap<&HostName, usize> =
        hosts.iter().enumerate().map(|(index, host)| (host, index)).collect();
    let links: Vec<Link> = hosts.iter().map(|host| link(ctx, host)).collect();

    let mut waiting = Vec::new();
    for planned in moves.iter() {
        let class = transfer_class(ctx, &planned.purpose);
        for request in &planned.requests {
            waiting.extend(transfer(ctx, &link_index, request, class));
        }
    }

    let mut running = Vec::new();
    for (_, _, in_flight) in ctx.ledger.in_flight() {
        if let Some(whole) = transfer(ctx, &link_index, &in_flight.request, Transfer::FIRST_CLASS) {
            let seconds = ctx.now.duration_since(in_flight.requested_at).as_secs_f64().max(0.0);
            running.push(remainder_after(whole, &links, seconds));
        }
    }

    let speed_limit = bandwidth(ctx).map(|bytes| bytes as f64);
    let network = Network { links: &links, speed_limit, overhead: overhead() };
    let schedule = network.schedule(&waiting, &running);
    keep_migrations(moves, &schedule.begin);
    ctx.now.checked_add(schedule.lasts).ok()
}

/// The transfer that a request causes, if it is a migration.
fn transfer(
    ctx: &PlanContext<'_>,
    link_index: &BTreeMap<&HostName, usize>,
    request: &Request,
    class: u32,
) -> Option<Transfer> {
    let Request::Migrate { guest, from, to, how, local_disks, .. } = request else { return None };
    let bytes = transfer_bytes(ctx, *guest, to, *how, *local_disks) as f64;
    Some(Transfer { from: link_index[from], to: link_index[to], bytes, class })
}

/// What is estimated to be left of a transfer that has been running for these `seconds`.
fn remainder_after(whole: Transfer, links: &[Link], seconds: f64) -> Transfer {
    let pace = links[whole.from].bytes_per_second.min(links[whole.to].bytes_per_second);
    let bytes = (whole.bytes - seconds * pace).max(whole.bytes * MIN_SHARE_LEFT);
    Transfer { bytes, ..whole }
}

/// Removes all migrations from `moves` but those whose indexes are `kept`. The indexes count the
/// migration requests of all moves in a row, from 0.
fn keep_migrations(moves: &mut [PlannedMove], kept: &[usize]) {
    let mut index = 0;
    for planned in moves {
        planned.requests.retain(|request| {
            if !request.migrates() {
                return true;
            }
            let is_kept = kept.contains(&index);
            index += 1;
            is_kept
        });
    }
}

/// The [`Transfer::class`] of the migrations of a move: drains come first, then the placements in
/// the order of the rules of their guests.
fn transfer_class(ctx: &PlanContext<'_>, purpose: &Move) -> u32 {
    match purpose {
        Move::Drain(_) | Move::Wake(_) | Move::PowerOff(_) | Move::Stop(..) => {
            Transfer::FIRST_CLASS
        }
        Move::Place(guest, _) => {
            let rule = ctx.guest(*guest).and_then(|guest| guest.rule);
            let number = rule.map_or(usize::MAX, |rule| ctx.policy.rule_number(rule));
            u32::try_from(number.saturating_add(1)).unwrap_or(u32::MAX)
        }
    }
}
