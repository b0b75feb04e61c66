//! What makes a monitor raise an alarm: fewer things than lead to a warning, but without delay.

use spot_messages::problems::Fault;
use spot_messages::{BlockCode, StateCode, phrase};
use spot_planner::ledger::StopCause;
use spot_planner::status::{
    AlertKind, GuestView, HostView, ModeCode, Problem, RunCode, Severity, Status,
};

use super::outcomes;
use crate::alerts;

/// What is wrong with this host itself.
pub fn host_fault(host: &HostView, status: &Status) -> Option<String> {
    listed_fault(host, status).map(|fault| fault.sentence.clone()).or_else(|| state_fault(host))
}

/// The newest listed fault of a host. Faults of the whole cluster, such as a lost quorum, do not
/// count, even if they name this host.
pub fn listed_fault<'s>(host: &HostView, status: &'s Status) -> Option<&'s Problem> {
    status
        .problems
        .iter()
        .filter(|problem| {
            problem.fault
                && problem.host.as_ref() == Some(&host.name)
                && problem.kind != AlertKind::Quorum
                && !problem.code.stops_all_power_offs()
        })
        .max_by_key(|fault| fault.since)
}

/// A host that is not known to be on or off on purpose never counts as fine.
fn state_fault(host: &HostView) -> Option<String> {
    match host.state {
        StateCode::Lost => Some(phrase!(COMMANDS, "missing", host = host.name)),
        StateCode::Unknown => Some(phrase!(COMMANDS, "step/unseen", host = host.name)),
        _ => host
            .holds
            .iter()
            .find(|block| block.code == BlockCode::HostMissing)
            .map(|block| block.sentence.clone()),
    }
}

/// Why a guest is down, unless it runs or is off on purpose. No delay is added, as for hosts.
pub fn guest_fault(guest: &GuestView, status: &Status) -> Option<String> {
    if guest.status == RunCode::Running {
        return None;
    }

    let vmid = guest.vmid;
    if let Some(cause) = warning_about(guest, status) {
        return Some(cause);
    }

    let is_listed = status.problems.iter().any(|problem| {
        problem.guest == Some(vmid)
            && problem.code == BlockCode::GuestWaits
            && problem.severity > Severity::Remark
    });
    let has_died = guest.stop_record.as_ref().is_some_and(|stopped| stopped.how == StopCause::Died);
    if has_died || is_listed {
        return Some(format!("guest {vmid} should run, but does not"));
    }

    let host = status.hosts.iter().find(|host| host.name == guest.host)?;
    let is_left_off = guest.left_off.is_some() && guest.asked.is_none();
    if is_left_off || outcomes::is_ready(host) {
        return None;
    }
    host_fault(host, status).map(|fault| format!("guest {vmid} cannot run: {fault}"))
}

/// The sentence of the first block of a guest that is worth a warning.
fn warning_about(guest: &GuestView, status: &Status) -> Option<String> {
    status
        .holds
        .iter()
        .filter(|block| block.guest == Some(guest.vmid) && !alerts::waits_for_ordinary_start(block))
        .filter_map(|block| alerts::block_alert(block, status))
        .find(|alert| alert.kind == AlertKind::Guests && alert.severity > Severity::Remark)
        .map(|alert| alert.sentence)
}

/// Whether a guest is stopped and not about to start, or its host is down. After a boot, PVE may
/// take minutes to report guests that already run.
pub fn is_known_to_be_off(guest: &GuestView, status: &Status) -> bool {
    let mut blocks = status.holds.iter().filter(|block| block.guest == Some(guest.vmid));
    (guest.is_stopped() && !blocks.any(alerts::waits_for_ordinary_start))
        || status.hosts.iter().any(|host| host.name == guest.host && host.state.is_down())
}

/// Whether a host has failed, or `spot` cannot do its job as a whole.
pub(super) fn is_fault(problem: &Problem, status: &Status) -> bool {
    match problem.code.definition().fault {
        Fault::Never => false,
        Fault::Always => true,
        Fault::OnceRaised => problem.raised.is_some(),
        Fault::WhenArmed => status.mode == ModeCode::Act,
    }
}
