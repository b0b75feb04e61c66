//! The clauses about moving, stopping and starting a guest.
//!
//! A guest is touched only on the host and in the state that the request names, and only as its
//! rule allows. The guest in which `spot` itself runs is never interrupted.

use std::collections::BTreeSet;

use spot_model::request::{Migration, Request};
use spot_model::{GuestKind, Here, RunState};

use super::{refuse_if, unlock_remedy};
use crate::{ClauseInput, ClauseResult, QnetdIn};

/// One request at a time for each guest.
pub(crate) fn guest_free(input: &ClauseInput<'_>) -> ClauseResult {
    let busy = |other: &&Request| other.guest().is_some() && other.guest() == input.request.guest();
    match input.others().find(busy) {
        Some(other) => refuse!("guest_busy", other),
        None => ClauseResult::Pass,
    }
}

/// The guest is on the host and in the state that the request names, and it is not locked.
pub(crate) fn guest_as_said(input: &ClauseInput<'_>) -> ClauseResult {
    let (Some(guest), Some(vmid)) = (input.guest(), input.request.guest()) else {
        return refuse!("guest/gone");
    };
    let host = input.host();
    if guest.host != *host {
        let there = &guest.host;
        return refuse!("guest/elsewhere", vmid, there, host);
    }
    if guest.template {
        return refuse!("guest/template", vmid);
    }

    let starts = matches!(input.request, Request::StartGuest { .. });
    match guest.lock.as_deref() {
        None => {}
        // Hibernated by `spot`: a start resumes it.
        Some("suspended") if starts => {}
        Some(lock) => {
            return refuse!(
                "no_lock/guest",
                vmid,
                lock,
                remedy = unlock_remedy(guest.kind, vmid, host)
            );
        }
    }

    let wanted = match input.request {
        Request::Migrate { how: Migration::Live, .. } if guest.status.moves_live() => {
            return ClauseResult::Pass;
        }
        Request::Migrate { how: Migration::Offline, .. } | Request::StartGuest { .. } => {
            RunState::Stopped
        }
        Request::ResumeGuest { .. } => RunState::parse("suspended"),
        Request::Migrate { how: Migration::Live | Migration::Restart, .. }
        | Request::Hibernate { .. }
        | Request::ShutDownGuest { .. }
        | Request::Wake { .. }
        | Request::PowerOff { .. } => RunState::Running,
    };
    refuse_if(guest.status != wanted, || {
        refuse!("guest/state", vmid, status = guest.status, wanted)
    })
}

/// Every host involved is a member and stays one. (PVE accepts a migration to a dead host and fails
/// it later.)
pub(crate) fn hosts_up(input: &ClauseInput<'_>) -> ClauseResult {
    let stopping = input.stopping();
    for host in input.request.hosts() {
        if !input.seen.is_member(host) {
            return refuse!("hosts_up", host);
        }
        if !stopping.contains(host) && input.seen.awaits_first_report(host) {
            return refuse!("hosts_up/unreported", host);
        }
        if stopping.contains(host) || input.seen.is_shutting_down(host) {
            return refuse!("hosts_up/leaving", host);
        }
    }
    ClauseResult::Pass
}

/// A guest is interrupted only if its rule allows it.
pub(crate) fn may_stop_guest(input: &ClauseInput<'_>) -> ClauseResult {
    let allowed =
        |guests: &BTreeSet<_>| input.request.guest().is_some_and(|guest| guests.contains(&guest));
    let denied = match input.request {
        Request::Migrate { how: Migration::Restart, .. } => {
            !allowed(&input.bounds.may_restart_guests)
        }
        Request::Hibernate { .. } => !allowed(&input.bounds.may_hibernate_guests),
        Request::ShutDownGuest { .. } => !allowed(&input.bounds.may_stop_guests),
        Request::Migrate { how: Migration::Live | Migration::Offline, .. }
        | Request::Wake { .. }
        | Request::StartGuest { .. }
        | Request::ResumeGuest { .. }
        | Request::PowerOff { .. } => false,
    };

    refuse_if(denied, || {
        let vmid = input.request.guest().map(|guest| guest.to_string()).unwrap_or_default();
        refuse!("may_stop_guest", vmid)
    })
}

pub(super) fn interrupts(request: &Request) -> bool {
    match request {
        Request::Migrate { how, .. } => *how == Migration::Restart,
        Request::Hibernate { .. } | Request::ShutDownGuest { .. } => true,
        Request::Wake { .. }
        | Request::StartGuest { .. }
        | Request::ResumeGuest { .. }
        | Request::PowerOff { .. } => false,
    }
}

/// If the guest with the QDevice's server stops, its votes are lost, and with them perhaps the
/// quorum.
pub(crate) fn device_guest(input: &ClauseInput<'_>) -> ClauseResult {
    if !interrupts(input.request) {
        return ClauseResult::Pass;
    }

    match (input.request.guest(), input.bounds.qnetd_in) {
        (Some(_), QnetdIn::Undeclared) if !input.stopping().is_empty() => {
            refuse!("qnetd/unsaid")
        }
        (Some(guest), QnetdIn::Guest(server)) if guest == server => {
            refuse!("qnetd/guest", guest)
        }
        (Some(guest), QnetdIn::Any) => refuse!("qnetd/any", guest),
        (Some(_) | None, _) => ClauseResult::Pass,
    }
}

/// `spot` must not interrupt the guest in which it runs.
pub(crate) fn own_guest(input: &ClauseInput<'_>) -> ClauseResult {
    let is_spots_guest = match &input.bounds.here {
        Here::Guest(here) => input.request.guest() == Some(*here),
        Here::Host(_) | Here::Outside | Here::Unknown => false,
    };
    refuse_if(interrupts(input.request) && is_spots_guest, || refuse!("own_guest"))
}

/// PVE refuses to hibernate an HA guest, and a shutdown would change the state that HA has to
/// maintain.
pub(crate) fn no_ha_stop(input: &ClauseInput<'_>) -> ClauseResult {
    let stops = matches!(input.request, Request::Hibernate { .. } | Request::ShutDownGuest { .. });
    let managed = input.guest().is_some_and(|guest| guest.ha.is_some());
    refuse_if(stops && managed, || refuse!("ha_stop"))
}

/// A running container cannot migrate without a restart (`pct`: "lxc live migration is currently
/// not implemented").
pub(crate) fn live_only_for_vms(input: &ClauseInput<'_>) -> ClauseResult {
    let live_ct = match input.request {
        Request::Migrate { kind: GuestKind::Ct, how: Migration::Live, .. } => true,
        Request::Migrate { .. }
        | Request::Wake { .. }
        | Request::Hibernate { .. }
        | Request::ShutDownGuest { .. }
        | Request::StartGuest { .. }
        | Request::ResumeGuest { .. }
        | Request::PowerOff { .. } => false,
    };
    refuse_if(live_ct, || refuse!("live_container"))
}

/// A guest that a person or another program stopped is not started, unless a person has asked for
/// it since. A suspended VM is also resumed if it may be stopped.
pub(crate) fn may_start_guest(input: &ClauseInput<'_>) -> ClauseResult {
    let among =
        |guests: &BTreeSet<_>| input.request.guest().is_some_and(|guest| guests.contains(&guest));
    let may_be_stopped =
        among(&input.bounds.may_stop_guests) || among(&input.bounds.may_hibernate_guests);
    let may_be_resumed = may_be_stopped && matches!(input.request, Request::ResumeGuest { .. });
    let allowed = among(&input.bounds.may_start_guests) || may_be_resumed;

    refuse_if(!allowed, || refuse!("may_start_guest"))
}
