//! Whether a guest that somebody asked for starts again when its host next wakes. It does only if
//! it would have without the request: a guest that is usually off stays off after `spot up`.
//!
//! A door or a knock is treated like a start in PVE, after which the guest returns with its host.

use jiff::Timestamp;
use spot_model::operation::OperationEvent;
use spot_model::request::Request;
use spot_model::{HostName, Vmid};

use crate::facts::priority::outage;
use crate::facts::{Facts, leases};
use crate::ledger::{
    Effect, Entry, Lease, LeaseOrigin, Ledger, RunOrigin, ScriptRun, StopCause, Wants,
};

/// Whether a guest that `spot` stops now for the power-off of `host` stays off when the host is
/// back. It does if it ran only for a request that has ended. After a drain, an outage or a test
/// wake, such a guest is started again. One that ran only for a hook script always stays off.
pub(crate) fn stays_off_after_sleep(facts: &Facts<'_>, guest: Vmid, host: &HostName) -> bool {
    if facts.ledger.guest(guest).script_run == Some(ScriptRun::Unrequested) {
        return true;
    }

    facts.ledger.guest(guest).is_only_requested()
        && leases::for_guest(facts, guest).next().is_none()
        && facts.ledger.host(host).drained().is_none()
        && !facts.ledger.test_wakes.contains_key(host)
        && outage::affecting(facts, host, None).is_none()
}

#[expect(clippy::wildcard_enum_match_arm, reason = "no other entry concerns the usual hours")]
pub(super) fn effects(ledger: &Ledger, at: Timestamp, entry: &Entry) -> Vec<Effect> {
    let (guest, origin) = match entry {
        // The request may be undone before the guest is seen to run.
        Entry::Progress {
            event: OperationEvent::Intended { request: Request::StartGuest { guest, .. }, .. },
            ..
        } => (*guest, origin_of_start(ledger, at, *guest)),
        Entry::GuestRunning { guest, by_others: true, .. } => (*guest, None),
        Entry::GuestRunning { guest, .. } if ledger.guest(*guest).is_only_requested() => {
            (*guest, Some(RunOrigin::Request))
        }
        Entry::GuestRunning { guest, .. } => (*guest, origin_of_start(ledger, at, *guest)),
        Entry::LeaseOrPause { wants: Wants::On, guest: Some(guest), origin, .. }
            if counts_as_manual_start(*origin) && ledger.guest(*guest).is_only_requested() =>
        {
            (*guest, None)
        }
        Entry::HostLeft { host, .. } => return guests_left_behind(ledger, host),
        _others => return Vec::new(),
    };

    let has_changed = origin != ledger.guest(guest).run_origin;
    if has_changed { vec![Effect::RunOrigin(guest, origin)] } else { Vec::new() }
}

/// The origin of the run that begins now. One that was only interrupted keeps its origin.
fn origin_of_start(ledger: &Ledger, at: Timestamp, guest: Vmid) -> Option<RunOrigin> {
    let record = ledger.guest(guest);
    let is_request = |lease: &&Lease| {
        let lasts = lease.until.is_none_or(|until| at < until);
        lease.guest == Some(guest) && lease.origin != LeaseOrigin::Start && lasts
    };
    let requests: Vec<_> = ledger.leases().map(|(_, lease)| lease).filter(is_request).collect();

    if record.runs().is_some() {
        return record.run_origin;
    }
    let Some((stop, cause)) = record.stopped() else {
        let is_used = requests.iter().any(|request| counts_as_manual_start(request.origin));
        return (!requests.is_empty() && !is_used).then_some(RunOrigin::Request);
    };

    let was_interrupted = cause == StopCause::WithHost
        || record.is_only_requested()
        || (record.started_on_request && requests.iter().any(|request| request.since < stop.at));
    if was_interrupted { record.run_origin } else { Some(RunOrigin::DueBack) }
}

/// Whether a lease of this origin counts like a start of its guest in PVE.
fn counts_as_manual_start(origin: LeaseOrigin) -> bool {
    matches!(origin, LeaseOrigin::Knock | LeaseOrigin::Door)
}

/// The guests that were stopped for this sleep of `host` after their requests had ended.
fn guests_left_behind(ledger: &Ledger, host: &HostName) -> Vec<Effect> {
    ledger
        .guests
        .iter()
        .filter(|(_, record)| {
            record.run_origin == Some(RunOrigin::EndedRequest)
                && record.stopped().is_some_and(|(stop, _)| stop.host == *host)
        })
        .map(|(guest, _)| Effect::OffAfterRequest(*guest))
        .collect()
}
