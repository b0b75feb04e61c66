//! Outcomes that a story cannot arrange, or cannot tell apart.

use spot_model::{
    GuestKind, LiveGuest, Moment, ObservedHost, Readiness, StampedAnswer, TaskStarter,
};

use super::*;
use crate::ledger::HostRecord;

const GUEST: Vmid = Vmid(131);
const UPID: &str = "UPID:131";

fn at(seconds: u64) -> Timestamp {
    Timestamp::UNIX_EPOCH + Duration::from_hours(24) + Duration::from_secs(seconds)
}

/// An observation at `now`, in which host1 has just listed its `guest`.
fn observation(now: u64, guest: ObservedGuest) -> Observation {
    let asked = Moment { civil: at(now), monotonic: Duration::from_secs(now) };
    let mut seen = Observation::blank(asked);
    for host in ["host1", "host3"] {
        seen.hosts.insert(host.into(), ObservedHost::plain(host, Some(true)));
    }

    let listed = LiveGuest {
        kind: guest.kind,
        status: guest.status.clone(),
        memory_bytes: None,
        lock: guest.lock.clone(),
        template: false,
    };
    let answer = Ok(Answer::LiveGuests([(GUEST, listed)].into()));
    seen.answers.insert(Question::LiveGuests("host1".into()), StampedAnswer { asked, answer });
    seen.guests.insert(GUEST, guest);
    seen
}

/// The outcome of a `request` from second 0.
fn outcome_of(request: Request, ledger: &Ledger, seen: &Observation) -> Option<Outcome> {
    let result = Some(RequestResult::Accepted { task: Some(UPID.into()) });
    let sent = InFlight { request, requested_at: at(0), result };
    outcome(PendingRequest { sent: &sent, ledger, seen })
}

/// The outcome at `now` of a container's migration whose task has ended well at second 96, if its
/// target lists the container in this `state`.
fn outcome_of_restart(now: u64, state: RunState) -> Option<Outcome> {
    let seen = observation(now, ObservedGuest::plain(GuestKind::Ct, "host1".into(), state));
    outcome_of_migration(seen, "OK")
}

/// The outcome of a container's migration whose task has ended at second 96.
fn outcome_of_migration(mut seen: Observation, exit_status: &str) -> Option<Outcome> {
    seen.tasks.push(ObservedTask {
        upid: UPID.into(),
        host: "host3".into(),
        starter: TaskStarter::Us,
        kind: TaskKind::Migrate,
        guest: Some(GUEST),
        ha: false,
        label: String::new(),
        started: at(0),
        exit_status: Some(exit_status.into()),
        ended_at: Some(at(96)),
    });

    let request = Request::Migrate {
        guest: GUEST,
        kind: GuestKind::Ct,
        from: "host3".into(),
        to: "host1".into(),
        how: Migration::Restart,
        local_disks: false,
        bandwidth: None,
        timeout_seconds: None,
    };
    outcome_of(request, &Ledger::default(), &seen)
}

/// The outcome of a hibernation on a host that has booted since, and lists the VM as stopped with
/// this `lock`.
fn outcome_of_hibernation(lock: Option<&str>, ready: Option<Timestamp>) -> Option<Outcome> {
    let mut guest = ObservedGuest::plain(GuestKind::Vm, "host1".into(), RunState::Stopped);
    guest.lock = lock.map(str::to_owned);

    let record = HostRecord {
        member: true,
        booted: Some(at(60)),
        since: Some(at(100)),
        answering: Some(at(110)),
        ready,
        ..HostRecord::default()
    };
    let mut ledger = Ledger::default();
    ledger.hosts.insert("host1".into(), record);

    let request = Request::Hibernate { guest: GUEST, host: "host1".into() };
    outcome_of(request, &ledger, &observation(120, guest))
}

#[test]
fn a_hibernation_before_a_boot_needs_its_saved_state() {
    let ready = Some(at(115));
    assert_eq!(outcome_of_hibernation(Some("suspended"), ready), Some(Outcome::Effective));
    for lock in [Some("suspending"), None] {
        let outcome = outcome_of_hibernation(lock, ready);
        assert!(matches!(outcome, Some(Outcome::HostLeft { .. })), "{lock:?}: {outcome:?}");
    }
}

#[test]
fn a_request_before_a_boot_is_judged_only_once_its_host_is_ready() {
    assert_eq!(outcome_of_hibernation(Some("suspended"), None), None);
}

#[test]
fn a_list_from_the_second_in_which_a_migration_ends_proves_no_failure() {
    assert_eq!(outcome_of_restart(96, RunState::Stopped), None);
    assert_eq!(outcome_of_restart(97, RunState::Running), Some(Outcome::Effective));
}

#[test]
fn a_container_that_stays_stopped_on_its_target_has_failed_to_move() {
    let outcome = outcome_of_restart(120, RunState::Stopped);
    assert!(matches!(outcome, Some(Outcome::Failed { .. })), "{outcome:?}");
}

#[test]
fn the_cause_from_the_log_replaces_a_failed_command() {
    let command = "command '/usr/bin/ssh root@10.77.0.11 pvecm mtunnel' failed: exit code 255";
    let cause = "ssh: connect to host 10.77.0.11 port 22: No route to host";
    let guest = ObservedGuest::plain(GuestKind::Ct, "host3".into(), RunState::Running);
    let mut seen = observation(120, guest);

    let listed = seen.answers.remove(&Question::LiveGuests("host1".into())).unwrap();
    seen.answers.insert(Question::LiveGuests("host3".into()), listed);
    let answer = Ok(Answer::TaskReason(Some(cause.into())));
    seen.answers
        .insert(Question::TaskReason(UPID.into()), StampedAnswer { asked: seen.at, answer });

    let outcome = outcome_of_migration(seen, command);
    let Some(Outcome::Failed { sentence }) = outcome else { panic!("{outcome:?}") };
    assert!(sentence.contains(cause) && !sentence.contains("pvecm"), "{sentence}");
}

#[test]
fn a_power_off_without_a_response_is_given_up_if_the_host_answers_two_minutes_later() {
    let host = HostName::from("host3");
    let mut ledger = Ledger::default();
    ledger.hosts.insert(host.clone(), HostRecord { member: true, ..HostRecord::default() });
    let accepted = Some(RequestResult::Accepted { task: None });

    for (result, now, expected) in
        [(None, 110, None), (None, 120, Some(Outcome::NeverBegan)), (accepted, 120, None)]
    {
        let guest = ObservedGuest::plain(GuestKind::Ct, "host1".into(), RunState::Running);
        let mut seen = observation(now, guest);
        let answer = Ok(Answer::Readiness(Readiness {
            api: true,
            quorate: true,
            uptime_seconds: 3_600,
            storages_missing: Vec::new(),
            startall_done: Some(true),
            processor: None,
            memory: None,
        }));
        seen.answers
            .insert(Question::Readiness(host.clone()), StampedAnswer { asked: seen.at, answer });

        let request = Request::PowerOff { host: host.clone() };
        let sent = InFlight { request, requested_at: at(0), result };
        let pending = PendingRequest { sent: &sent, ledger: &ledger, seen: &seen };
        assert_eq!(outcome(pending), expected, "{sent:?} after {now} s");
    }
}
