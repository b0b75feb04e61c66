//! What the HA manager has against a power-off: maintenance mode, services that would remain on the
//! host, and its watchdog.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::BlockCode;
use spot_model::{Answer, HaStatus, HostName, Question, Vmid};
use spot_policy::Inhibitor;

use super::DrainPhase;
use super::answers::{FAILURE_RENEWED_AFTER, Subject, judge_answer};
use crate::facts::{Blocked, Guest, PlanResult, blocked};
use crate::plan::constraints::stopped_ha::{keeps_watchdog_armed, must_leave};
use crate::plan::context::PlanContext;

/// How long the HA manager keeps its watchdog after the last service has left a host.
const WATCHDOG_IDLE_DELAY: Duration = Duration::from_secs(600);

/// Blocks while `host` is in maintenance mode, while HA services would remain there, or while its
/// watchdog is armed. HA services whose guests run do not block, because they migrate like any
/// other guest.
pub(super) fn ha_allows_power_off(
    ctx: &PlanContext<'_>,
    host: &HostName,
    phase: DrainPhase,
) -> PlanResult {
    if ctx.seen.in_maintenance.contains(host) {
        return blocked!("maintenance", host, node = ctx.seen.node(host)).lasting();
    }

    let subject = Subject { host, what: "the HA manager's view", code: BlockCode::Ha };
    judge_answer(ctx, Question::HaStatus, &subject, |answer| {
        let Answer::HaStatus(status) = answer else { return Ok(()) };
        if status.hosts.get(host).is_some_and(|state| state == "maintenance") {
            return blocked!("maintenance", host, node = ctx.seen.node(host)).lasting();
        }
        no_ha_service_remains(ctx, host, status, phase)?;
        if status.armed(host) { armed_watchdog(ctx, host, phase) } else { Ok(()) }
    })
}

fn no_ha_service_remains(
    ctx: &PlanContext<'_>,
    host: &HostName,
    status: &HaStatus,
    phase: DrainPhase,
) -> PlanResult {
    let immovable = status.immovable_on(host);
    if let Some(mode) = status.disarmed_mode()
        && !immovable.is_empty()
    {
        return blocked!("ha/disarmed", host, mode, sids = immovable.join(", ")).lasting();
    }

    let remaining: Vec<&str> = status
        .ha_managed(host)
        .filter(|(sid, state)| remains_active(ctx, host, sid, state, phase))
        .map(|(sid, _)| sid)
        .collect();
    let Some(first) = remaining.first() else { return Ok(()) };
    block_of_ha_services(host, &remaining, first, status.shutdown_policy.as_deref()).lasting()
}

/// Judges a host whose watchdog is armed. Its drain may go on, but its power-off waits.
fn armed_watchdog(ctx: &PlanContext<'_>, host: &HostName, phase: DrainPhase) -> PlanResult {
    let (leaving, staying): (Vec<_>, Vec<_>) = ctx
        .guests_on(host)
        .filter(|guest| guest.ha.is_some())
        .partition(|guest| leaves_with_drain(ctx, *guest));

    // A drain does not move a guest that the HA manager has given up. That is reported now, so that
    // no other guest is stopped in vain.
    let is_given_up = |guest: &Guest<'_>| matches!(guest.ha.as_deref(), Some("error" | "stopped"));
    if let Some(guest) = staying.into_iter().find(is_given_up) {
        return keeps_watchdog_armed(guest).lasting();
    }

    if phase == DrainPhase::Pending || !leaving.is_empty() {
        return Ok(());
    }

    ctx.ask_every(Question::HaStatus, FAILURE_RENEWED_AFTER);
    blocked!("ha/armed", host).until(disarmed_at(ctx, host)).temporary()
}

/// Whether an active service of the HA manager will still be on `host` after its drain. A drain
/// does not move a guest that should run and is stopped.
fn remains_active(
    ctx: &PlanContext<'_>,
    host: &HostName,
    sid: &str,
    state: &str,
    phase: DrainPhase,
) -> bool {
    let number = sid.split_once(':').and_then(|(_, number)| number.parse().ok());
    let Some(guest) = number.and_then(|number| ctx.guest(Vmid(number))) else {
        return phase == DrainPhase::Finished;
    };

    // The guest's own state is newer than the answer of the HA manager.
    let is_active = guest.ha.as_deref().is_some_and(|state| state != "stopped");
    let moves = matches!(state, "migrate" | "relocate");
    if guest.host != *host || !is_active || ctx.ledger.has_request_for(guest.vmid) {
        return false;
    }

    match phase {
        DrainPhase::Finished => true,
        DrainPhase::Pending => guest.is_plainly_stopped() && !moves,
    }
}

fn leaves_with_drain(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    ctx.ledger.has_request_for(guest.vmid) || must_leave(ctx, guest) != Ok(None)
}

/// How long the watchdog may delay the next power-off of `host` after its guests have left.
pub fn watchdog_delay(ctx: &PlanContext<'_>, host: &HostName) -> Option<Duration> {
    let is_inhibited = ctx
        .policy
        .host(host)
        .is_some_and(|settings| !settings.uninhibited.contains(&Inhibitor::Ha));
    let has_service = ctx.running_on(host).any(|guest| guest.ha.is_some());
    (is_inhibited && has_service).then_some(WATCHDOG_IDLE_DELAY)
}

/// When the HA manager closes its watchdog, if a guest has left the host lately.
fn disarmed_at(ctx: &PlanContext<'_>, host: &HostName) -> Option<Timestamp> {
    let last = *ctx.ledger.last_left().get(host)?;
    Some(last + WATCHDOG_IDLE_DELAY).filter(|until| *until > ctx.now)
}

fn block_of_ha_services(
    host: &HostName,
    sids: &[&str],
    sid: &str,
    policy: Option<&str>,
) -> Blocked {
    let what = match policy {
        Some("migrate") => "it would wait until it has moved them",
        Some("failover") => "they would stop and start elsewhere",
        Some("freeze") => "they would stop until the host is back",
        Some(_) | None => "they would stop and start elsewhere a minute later",
    };
    blocked!(
        "ha",
        host,
        sids = sids.join(", "),
        sid,
        policy = policy.unwrap_or("conditional"),
        what
    )
}
