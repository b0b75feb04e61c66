//! The side effects of an entry on hosts, leases and guests. They are worked out once, when the
//! entry is written, and are stored with it.
//!
//! **Does not know:** the observation; the entry already says who did what.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::phrase;
use spot_model::operation::{
    InFlight, OperationEvent, OperationId, OutOfOrder, Outcome, RequestId,
};
use spot_model::request::{Migration, Move, Request, RequestResult};
use spot_model::{HostName, Vmid};

use super::links::link_speeds;
use super::{out_of_reach, usual_hours};
use crate::ledger::{
    AttemptKind, BY_HAND, BootCause, Effect, Entry, HostRecord, Lease, LeaseOrigin, LeaveCause,
    Ledger, NOTICE_BEFORE_SLEEP, OffRecord, RunningBackup, StopCause, Wants,
};

/// A shutdown this close to the beginning of an outage, or a boot this close to its end, counts as
/// caused by the outage. So a shutdown or boot that seemed manual may be reclassified for this
/// long.
pub(crate) const SAME_OUTAGE_WITHIN: Duration = Duration::from_mins(10);
/// A service that ran for less has observed almost nothing.
const MIN_OBSERVATION_TIME: Duration = Duration::from_secs(60);
/// PVE's result for a task whose process ended without one, as in a power cut.
pub(crate) const TASK_DIED: &str = "unexpected status";

pub(super) fn in_same_outage(first: Timestamp, second: Timestamp) -> bool {
    first.duration_since(second).unsigned_abs() <= SAME_OUTAGE_WITHIN
}

/// Applies an entry with its effects, and returns these.
pub fn apply(ledger: &mut Ledger, at: Timestamp, entry: &Entry) -> Result<Vec<Effect>, OutOfOrder> {
    let mut effects = effects(ledger, at, entry);
    effects.extend(usual_hours::effects(ledger, at, entry));
    ledger.write(at, entry, &effects)?;
    Ok(effects)
}

#[expect(clippy::wildcard_enum_match_arm, reason = "all others change only what they name")]
fn effects(ledger: &Ledger, at: Timestamp, entry: &Entry) -> Vec<Effect> {
    match entry {
        Entry::Started { alive, .. } => {
            effect_of_service_start(ledger, *alive).into_iter().collect()
        }
        Entry::HostLeft { host, leaving, config_version, began, gone, .. } => {
            let off = OffRecord {
                at: began.or(*gone).unwrap_or(at),
                by: *leaving,
                // The entry's `gone` is set if nobody saw the host leave. Only otherwise is the
                // time of this entry the time at which it left.
                gone: gone.is_none().then_some(at),
                in_order: *leaving == LeaveCause::Vanished && began.is_some(),
            };
            let mut effects = effects_of_leave(ledger, host, off, *config_version);
            effects.extend(out_of_reach::effect_of_leave(ledger, host, off));
            effects.extend(forget_guests_that_left_for_test(ledger, host));
            effects
        }
        Entry::HostUp { host, booted, how, until } => {
            let mut effects: Vec<_> =
                effect_of_boot(ledger, host, *how, *booted).into_iter().collect();
            effects.extend(out_of_reach::effect_of_return(ledger, at, host, *booted));
            if let Some(until) = until {
                let since = if *how == BootCause::Found { at } else { *booted };
                effects.push(lease_for_switching_on(ledger, host, *how, since, *until));
            }
            effects
        }
        Entry::WakeServed { host, expected_seconds, took_seconds, .. } => {
            error_of_estimate(ledger, host, *expected_seconds, *took_seconds).into_iter().collect()
        }
        Entry::BackupBegan { host, started, storages, .. } => {
            let backup =
                RunningBackup { host: host.clone(), started: *started, storages: storages.clone() };
            ledger
                .backups
                .runs_of(&backup)
                .into_iter()
                .map(|(job, due)| Effect::Begun(job, due))
                .collect()
        }
        Entry::PowerWasOut { from, until } => effects_of_outage(ledger, *from, *until),
        // A restored lease replaces no other, and is no new request.
        Entry::LeaseOrPause { restored_since: Some(_), .. } => Vec::new(),
        Entry::LeaseOrPause { host, wants: Wants::On, .. } => {
            entry.lease(at).map_or_else(Vec::new, |lease| vec![leases_with(ledger, host, lease)])
        }
        Entry::GuestRunning { guest, by_others, host: Some(host), .. } => {
            effects_of_guest_start(ledger, at, *guest, host, *by_others)
        }
        Entry::GuestMoved { guest, from, to, bytes, seconds, beside } => {
            let mut effects = leases_following_guest(ledger, *guest, from, to);
            if let (Some(bytes), Some(seconds)) = (bytes, seconds) {
                effects.extend(link_speeds(ledger, [from, to], *bytes, *seconds, *beside));
            }
            effects.extend(left_for_test(ledger, *guest, Some(from)));
            effects
        }
        Entry::GuestMovedAway { guest, from, to } => {
            let mut effects = leases_following_guest(ledger, *guest, from, to);
            effects.extend(left_for_test(ledger, *guest, None));
            effects
        }
        Entry::GuestStopped { host, how: StopCause::Died, .. } => {
            vec![Effect::MigrationKilledGuest(host.clone())]
        }
        Entry::GuestStopped { guest, host, .. } => {
            left_for_test(ledger, *guest, Some(host)).into_iter().collect()
        }
        Entry::GuestMaintenanceEnded { guest, host, .. } => {
            vec![shortened_start_lease(ledger, at, *guest, host)]
        }
        Entry::GuestLeftPaused { guest, host } => {
            let failed = Effect::Failed(*guest, AttemptKind::Arrival, None, Some(host.clone()));
            vec![Effect::MigrationKilledGuest(host.clone()), failed]
        }
        Entry::Progress { id, event: OperationEvent::Settled { request_id, outcome } } => {
            effects_of_settled_request(ledger, at, *id, *request_id, outcome)
        }
        _others => Vec::new(),
    }
}

fn effects_of_settled_request(
    ledger: &Ledger,
    at: Timestamp,
    operation_id: OperationId,
    request_id: RequestId,
    outcome: &Outcome,
) -> Vec<Effect> {
    let Some(operation) = ledger.operations.get(&operation_id) else { return Vec::new() };
    let Some(sent) = operation.in_flight.get(&request_id) else { return Vec::new() };

    let mut effects = effects_of_outcome(at, sent, outcome);
    effects.extend(moved_unharmed(ledger, &sent.request, outcome));
    effects
}

/// Notes until when the previous service has watched the cluster, unless it hardly ran.
fn effect_of_service_start(ledger: &Ledger, alive: Option<Timestamp>) -> Option<Effect> {
    let last_alive = ledger.noted_at.max(alive);
    let has_watched =
        ledger.started.is_none_or(|started| last_alive > Some(started + MIN_OBSERVATION_TIME));
    has_watched.then_some(Effect::Watched(last_alive))
}

/// How much longer than expected a wake took, if a service has watched all of it.
fn error_of_estimate(
    ledger: &Ledger,
    host: &HostName,
    expected_seconds: u64,
    took_seconds: u64,
) -> Option<Effect> {
    let wake = ledger.host(host).expected.as_ref();
    if wake.is_some_and(|wake| !ledger.is_watched_since(wake.began)) {
        return None;
    }

    let error = took_seconds.cast_signed().saturating_sub_unsigned(expected_seconds);
    // The error is capped, because a guest that was delayed for hours says nothing about the next
    // wake.
    Some(Effect::Late(host.clone(), error.min(expected_seconds.cast_signed())))
}

fn effects_of_guest_start(
    ledger: &Ledger,
    at: Timestamp,
    guest: Vmid,
    host: &HostName,
    by_others: bool,
) -> Vec<Effect> {
    let on_request = !by_others && is_started_on_request(ledger, at, guest, host);
    let has_changed = on_request != ledger.guest(guest).started_on_request;
    has_changed.then_some(Effect::StartedOnRequest(guest, on_request)).into_iter().collect()
}

/// The guests that ran on a host count as stopped with it, unless it returns without a boot.
fn effects_of_leave(
    ledger: &Ledger,
    host: &HostName,
    off: OffRecord,
    version: Option<u64>,
) -> Vec<Effect> {
    let record = ledger.host(host);
    let ran = ledger
        .guests
        .iter()
        .filter(|(_, guest)| guest.runs().is_some_and(|run| run.host == *host))
        .map(|(vmid, _)| *vmid)
        .collect();
    let mut effects = vec![Effect::WentDown(host.clone(), off.at, ran)];

    // A host that never became ready may have been rejected for its old corosync.conf. It then
    // still has the old version, so the recorded one is kept.
    if record.ready.is_some() || record.config_version_at_leave.is_none() {
        effects.push(Effect::LeftWith(host.clone(), version));
    }

    let off = match record.off {
        // The host vanished again before its boot was classified, so the record of its earlier
        // leave still applies.
        Some(_) if record.member && off.by == LeaveCause::Vanished => return effects,
        // This leave is already recorded, and a quorate cluster has now shown its cause. The
        // original time is kept.
        Some(known) if !record.member => OffRecord { at: known.at, ..off },
        Some(_) | None => off,
    };
    effects.push(Effect::Off(host.clone(), off));
    effects
}

/// Every boot but a reboot begins a new period in which the host is on.
fn effect_of_boot(
    ledger: &Ledger,
    host: &HostName,
    how: BootCause,
    booted: Timestamp,
) -> Option<Effect> {
    let record = ledger.host(host);
    (!continues_period(record, how))
        .then(|| Effect::CameUp(host.clone(), booted, is_woken_after_boot(record, how)))
}

fn continues_period(record: &HostRecord, how: BootCause) -> bool {
    matches!(how, BootCause::Reboot | BootCause::Watchdog) && record.came_up.is_some()
}

/// Whether a host counts as having come up without a person, after a boot with this cause.
pub(super) fn is_woken_after_boot(record: &HostRecord, how: BootCause) -> bool {
    if continues_period(record, how) {
        return record.woken;
    }

    // If the returning mains start a host that was asleep before the outage, or that `spot` had
    // woken, no person is behind that start either.
    let was_asleep = record.off.is_some_and(|off| !off.is_unwanted());
    let is_started_by_mains = how == BootCause::PowerBack && (was_asleep || record.woken);
    how == BootCause::Woken || is_started_by_mains
}

/// A host that was switched on manually has one lease for that, which a reboot prolongs.
fn lease_for_switching_on(
    ledger: &Ledger,
    host: &HostName,
    how: BootCause,
    since: Timestamp,
    until: Timestamp,
) -> Effect {
    let origin = match how {
        BootCause::Found => LeaseOrigin::Found,
        BootCause::CameBack => LeaseOrigin::CameBack,
        BootCause::Woken
        | BootCause::Reboot
        | BootCause::Watchdog
        | BootCause::PowerBack
        | BootCause::ByHand => LeaseOrigin::Button,
    };

    let mut leases = ledger.host(host).leases.clone();
    match leases.iter_mut().find(|lease| lease.origin.is_manual()) {
        Some(lease) => lease.until = Some(until),
        None => leases.push(Lease {
            by: BY_HAND.into(),
            origin,
            since,
            until: Some(until),
            alone: true,
            ..Lease::default()
        }),
    }

    Effect::Leases(host.clone(), leases)
}

/// Corrects what seemed manual before the outage was known: hosts that shut down as it began count
/// as lost, and hosts that booted as it ended lose their lease for being switched on.
fn effects_of_outage(ledger: &Ledger, from: Timestamp, until: Timestamp) -> Vec<Effect> {
    let mut effects = Vec::new();
    for (host, record) in &ledger.hosts {
        if let Some(off) = record.off.filter(|off| off.is_manual() && in_same_outage(off.at, from))
        {
            let lost = OffRecord { by: LeaveCause::Vanished, in_order: false, ..off };
            effects.push(Effect::Off(host.clone(), lost));
        }

        let mut leases = record.leases.clone();
        leases.retain(|lease| !(lease.origin.is_manual() && in_same_outage(lease.since, until)));
        if leases.len() < record.leases.len() {
            effects.push(Effect::Leases(host.clone(), leases));
        }
    }
    effects
}

/// The leases of `host` after a `new` one is granted. It replaces the earlier leases of the same
/// holder, but must not shorten them: the longest is kept if it outlasts the new one and no manual
/// shutdown has ended it.
fn leases_with(ledger: &Ledger, host: &HostName, mut new: Lease) -> Effect {
    let record = ledger.host(host);
    if new.origin.is_manual() {
        let earlier = record.leases.iter().find(|lease| lease.origin == new.origin);
        new.since = earlier.map_or(new.since, |lease| lease.since);
    }

    let shut_at = record.off.filter(OffRecord::is_manual).map(|off| off.at);
    let longest = record
        .leases
        .iter()
        .filter(|lease| has_same_holder(lease, &new))
        .filter(|lease| shut_at.is_none_or(|shut_at| lease.since > shut_at))
        .filter(|lease| end_of(lease) > end_of(&new))
        .max_by_key(|lease| end_of(lease));

    // An expired booking of this holder may still be listed: its end is journaled only when all
    // leases of the holder have ended. It is dropped here.
    let is_spent_booking = |lease: &Lease| {
        lease.tag.booked_from.is_some()
            && (&lease.by, lease.guest) == (&new.by, new.guest)
            && end_of(lease) <= new.since
    };

    let leases = record
        .leases
        .iter()
        .filter(|lease| !is_spent_booking(lease))
        .filter(|lease| !has_same_holder(lease, &new) || Some(*lease) == longest)
        .chain([&new])
        .cloned()
        .collect();
    Effect::Leases(host.clone(), leases)
}

/// Whether the same person or program took both leases, in the same way and for the same guest.
/// Each booking can be cancelled by itself, so it counts as a way of its own.
fn has_same_holder(lease: &Lease, other: &Lease) -> bool {
    (&lease.by, lease.origin, lease.guest) == (&other.by, other.origin, other.guest)
        && lease.tag.booked_from == other.tag.booked_from
}

fn end_of(lease: &Lease) -> Timestamp {
    lease.until.unwrap_or(Timestamp::MAX)
}

/// Whether `spot` has started a guest, or woken its host, because somebody asked for that guest. A
/// request does not count if the guest ran already, or returns after a power cut: it did not cause
/// that run, and anybody can make such a request, even for the router.
fn is_started_on_request(ledger: &Ledger, at: Timestamp, guest: Vmid, host: &HostName) -> bool {
    let record = ledger.guest(guest);
    let host_record = ledger.host(host);
    if record.runs().is_some() {
        return record.started_on_request;
    }

    let is_started_by_spot = ledger.operation(&Move::Place(guest, host.clone())).is_some();
    let mut requests = ledger.leases().map(|(_, lease)| lease).filter(|lease| {
        lease.guest == Some(guest) && lease.origin != LeaseOrigin::Start && at < end_of(lease)
    });
    if matches!(record.stopped(), Some((_, StopCause::WithHost))) {
        // "Start at boot" continues the requested run only while somebody still asks for it.
        return record.started_on_request && (is_started_by_spot || requests.next().is_some());
    }

    requests.any(|lease| {
        let was_stopped =
            record.last_event_at().is_none_or(|at| at <= lease.since) || record.started_on_request;
        let has_woken_host = host_record.woken && host_record.since >= Some(lease.since);
        was_stopped && (is_started_by_spot || has_woken_host)
    })
}

/// Notes whether a guest that `spot` took from `host` left for a test wake.
fn left_for_test(ledger: &Ledger, guest: Vmid, host: Option<&HostName>) -> Option<Effect> {
    let tested_host = host.filter(|host| ledger.test_wakes.contains_key(*host));
    let changes_record = tested_host.is_some() || ledger.guest(guest).left_for_test.is_some();
    changes_record.then(|| Effect::LeftForTest(guest, tested_host.cloned()))
}

/// Guests that left `host` for its test wake are brought back afterwards. If the host goes off
/// again after the test, that no longer applies.
fn forget_guests_that_left_for_test(ledger: &Ledger, host: &HostName) -> Vec<Effect> {
    if ledger.test_wakes.contains_key(host) {
        return Vec::new();
    }

    ledger
        .guests
        .iter()
        .filter(|(_, record)| record.left_for_test.as_ref().is_some_and(|(from, _)| from == host))
        .map(|(guest, _)| Effect::LeftForTest(*guest, None))
        .collect()
}

/// After the maintenance of a guest, the lease for its start lasts only another half hour, in which
/// a script can go on to the next guest.
fn shortened_start_lease(ledger: &Ledger, at: Timestamp, guest: Vmid, host: &HostName) -> Effect {
    let mut leases = ledger.host(host).leases.clone();
    for lease in &mut leases {
        if lease.origin == LeaseOrigin::Start && lease.guest == Some(guest) {
            lease.until = Some(end_of(lease).min(at + NOTICE_BEFORE_SLEEP));
        }
    }
    Effect::Leases(host.clone(), leases)
}

/// When a manually started guest moves, its lease moves with it and keeps the new host on.
fn leases_following_guest(
    ledger: &Ledger,
    guest: Vmid,
    from: &HostName,
    to: &HostName,
) -> Vec<Effect> {
    let (following, staying): (Vec<_>, _) = ledger
        .host(from)
        .leases
        .iter()
        .cloned()
        .partition(|lease| lease.origin == LeaseOrigin::Start && lease.guest == Some(guest));
    if following.is_empty() {
        return Vec::new();
    }

    let on_target = [ledger.host(to).leases.clone(), following].concat();
    vec![Effect::Leases(from.clone(), staying), Effect::Leases(to.clone(), on_target)]
}

/// A successful migration of a running guest resets the count of its harmful moves to that target.
fn moved_unharmed(ledger: &Ledger, request: &Request, outcome: &Outcome) -> Option<Effect> {
    let Request::Migrate { guest, to, how, .. } = request else { return None };
    let runs_on = *outcome == Outcome::Effective && *how != Migration::Offline;
    (runs_on && ledger.guest(*guest).harms.contains_key(to))
        .then(|| Effect::MovedUnharmed(*guest, to.clone()))
}

/// What the outcome of a request says about its guest.
fn effects_of_outcome(at: Timestamp, sent: &InFlight, outcome: &Outcome) -> Vec<Effect> {
    let Some(guest) = sent.request.guest() else { return Vec::new() };
    let attempt = interrupting_attempt(at, sent, outcome);

    match outcome {
        Outcome::Effective => {
            attempt.map(|attempt| Effect::Succeeded(guest, attempt.kind)).into_iter().collect()
        }
        // If the request never began or the host went down, that is not a failure of the guest.
        Outcome::NeverBegan | Outcome::HostLeft { .. } => Vec::new(),
        Outcome::Failed { sentence } => {
            let because = Some(sentence.clone());
            let mut effects =
                vec![Effect::Failed(guest, AttemptKind::Guest, because.clone(), None)];
            if let Some(attempt) = attempt
                && attempt.reached_guest
            {
                effects.push(Effect::Failed(guest, attempt.kind, because, attempt.target));
            }
            effects
        }
        // The task has vanished, so nothing shows that the request reached the guest. Only the
        // general failure is counted, not an interruption of the guest.
        Outcome::Overdue => {
            let because = phrase!(CAUSES, "outcome/task_gone");
            vec![Effect::Failed(guest, AttemptKind::Guest, Some(because), None)]
        }
    }
}

/// A request whose failures are counted separately, because every retry interrupts the guest.
struct InterruptingAttempt {
    kind: AttemptKind,
    target: Option<HostName>,
    /// A failure does not count if the request never reached the guest.
    reached_guest: bool,
}

fn interrupting_attempt(
    at: Timestamp,
    sent: &InFlight,
    outcome: &Outcome,
) -> Option<InterruptingAttempt> {
    match &sent.request {
        Request::Hibernate { .. } => Some(InterruptingAttempt {
            kind: AttemptKind::Hibernate,
            target: None,
            reached_guest: true,
        }),
        Request::ShutDownGuest { timeout_seconds, .. } => {
            let has_timed_out =
                at >= sent.requested_at + Duration::from_secs((*timeout_seconds).into());
            let task_died =
                matches!(outcome, Outcome::Failed { sentence } if sentence.contains(TASK_DIED));
            Some(InterruptingAttempt {
                kind: AttemptKind::Stop,
                target: None,
                reached_guest: has_timed_out && !task_died,
            })
        }
        Request::Migrate { to, how: Migration::Restart, .. } => Some(InterruptingAttempt {
            kind: AttemptKind::Restart,
            target: Some(to.clone()),
            reached_guest: !matches!(sent.result, Some(RequestResult::Refused { .. })),
        }),
        Request::Migrate { .. }
        | Request::ResumeGuest { .. }
        | Request::StartGuest { .. }
        | Request::Wake { .. }
        | Request::PowerOff { .. } => None,
    }
}
