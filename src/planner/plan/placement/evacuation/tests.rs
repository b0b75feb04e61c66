//! What becomes of a guest when its host sleeps, with a column for each `otherwise:`. First how it
//! is stopped if no other host takes it, then whether it moves instead.

use std::collections::BTreeMap;
use std::time::Duration;

use spot_model::{
    Answer, GuestConfiguration, GuestKind, Memory, Moment, Observation, ObservedGuest,
    ObservedHost, PassthroughDevice, Question, RunState, StampedAnswer, Vmid,
};

use self::Outcome::{Hibernates, IsWaitedFor, KeepsHostOn, Moves, ShutsDown, Undecided};
use super::{Departure, Reservations, departure_without_target, departures};
use crate::facts::{Blocker, PlanResult};
use crate::ledger::{AttemptKind, Failure, GuestRecord, Ledger};
use crate::plan::placement::staying::stuck_guest;
use crate::plan::{PlanContext, PreviousTurn, new_draft};

const VMID: Vmid = Vmid(201);

/// The columns of the table.
const RULES: [&str; 5] = [
    "shutdown",
    "{ hibernate: { else: shutdown } }",
    "{ hibernate: { else: keep-awake } }",
    "keep-awake",
    "migrate",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Outcome {
    Moves,
    ShutsDown,
    Hibernates,
    KeepsHostOn,
    IsWaitedFor,
    Undecided,
}

/// A guest on host2.
struct TestGuest {
    observed: ObservedGuest,
    /// `None`: it has not been read.
    configuration: Option<GuestConfiguration>,
    record: GuestRecord,
    serves_qdevice: bool,
}

fn now() -> Moment {
    let civil = "2026-11-23T20:00:00Z".parse().unwrap();
    Moment { civil, monotonic: Duration::from_secs(100_000) }
}

fn guest(kind: GuestKind, status: &str) -> TestGuest {
    TestGuest {
        observed: ObservedGuest {
            memory_bytes: Some(2 << 30),
            ..ObservedGuest::plain(kind, "host2".into(), RunState::parse(status))
        },
        configuration: Some(GuestConfiguration::default()),
        record: GuestRecord::default(),
        serves_qdevice: false,
    }
}

fn vm() -> TestGuest {
    guest(GuestKind::Vm, "running")
}

fn vm_with_device(key: &str) -> TestGuest {
    let devices =
        vec![PassthroughDevice { key: key.into(), mapped: false, prevents_migration: true }];
    TestGuest {
        configuration: Some(GuestConfiguration { devices, ..GuestConfiguration::default() }),
        ..vm()
    }
}

fn vm_that_failed(attempt: AttemptKind, minutes_ago: u64) -> TestGuest {
    let at = now().civil - Duration::from_mins(minutes_ago);
    let failures = BTreeMap::from([(attempt, Failure::again(None, at, None))]);
    TestGuest { record: GuestRecord { failures, ..GuestRecord::default() }, ..vm() }
}

/// What `decide` makes of a guest under this `rule`. host1 is on, and has 16 GiB free.
fn outcome(
    guest: &TestGuest,
    rule: &str,
    decide: impl Fn(&PlanContext<'_>) -> PlanResult<Departure>,
) -> Outcome {
    let quorum = if guest.serves_qdevice { "quorum: { qnetd: 201 }" } else { "" };
    let policy = spot_policy::text::must_read(&format!(
        "
timezone: UTC
hosts:
  host1: {{ tier: low }}
  host2: {{ tier: medium, mac: 'a8:a1:59:00:00:02' }}
guests:
  - {{ match: {{ vmid: [201] }}, {rule} }}
{quorum}
"
    ));

    let mut seen = Observation::blank(now());
    seen.quorate = Some(true);
    seen.guests.insert(VMID, guest.observed.clone());
    if let Some(facts) = &guest.configuration {
        let answer = Ok(Answer::Guest(facts.clone().into()));
        seen.answers.insert(Question::Guest(VMID), StampedAnswer { asked: now(), answer });
    }

    let mut ledger = Ledger::default();
    ledger.guests.insert(VMID, guest.record.clone());
    for host in ["host1", "host2"] {
        let memory = Some(Memory { total_bytes: 32 << 30, used_bytes: 16 << 30 });
        seen.hosts
            .insert(host.into(), ObservedHost { memory, ..ObservedHost::plain(host, Some(true)) });
        let record = ledger.hosts.entry(host.into()).or_default();
        let long_ago = Some(now().civil - Duration::from_hours(5));
        record.member = true;
        record.since = long_ago;
        record.ready = long_ago;
    }

    let draft = new_draft(&policy, &seen, &ledger, now().civil, &PreviousTurn::default());
    let ctx = draft.context();
    match decide(&ctx) {
        Ok(Departure::Migrate { .. }) => Moves,
        Ok(Departure::ShutDown(_)) => ShutsDown,
        Ok(Departure::Hibernate(_)) => Hibernates,
        Err(Blocker::Lasting(_)) => KeepsHostOn,
        Err(Blocker::AwaitingData) => Undecided,
        Ok(Departure::Unassigned { .. } | Departure::WithPartner) => {
            panic!("it has no target")
        }
        Err(Blocker::Temporary(_)) => IsWaitedFor,
        Err(blocker @ Blocker::Intrinsic(_)) => panic!("{blocker:?}"),
    }
}

/// What becomes of a guest that no other host takes, under each of the `RULES`.
fn row(guest: &TestGuest) -> [Outcome; 5] {
    RULES.map(|rule| {
        let rule = format!("prefer: [host2], otherwise: {rule}");
        outcome(guest, &rule, |ctx| departure_without_target(ctx, ctx.guest(VMID).unwrap()))
    })
}

/// What the drain of host2 does with a guest under this `rule`.
fn in_drain(guest: &TestGuest, rule: &str) -> Outcome {
    outcome(guest, rule, |ctx| {
        departures(ctx, &mut Reservations::default(), &"host2".into()).remove(0).1
    })
}

/// The same under each of the `RULES`, with these further `keys`.
fn row_in_drain(guest: &TestGuest, keys: &str) -> [Outcome; 5] {
    RULES.map(|rule| in_drain(guest, &format!("{keys}, otherwise: {rule}")))
}

const AS_ITS_RULE_SAYS: [Outcome; 5] =
    [ShutsDown, Hibernates, Hibernates, KeepsHostOn, KeepsHostOn];
const WITHOUT_HIBERNATION: [Outcome; 5] =
    [ShutsDown, ShutsDown, KeepsHostOn, KeepsHostOn, KeepsHostOn];
const NEVER_STOPPED: [Outcome; 5] = [KeepsHostOn; 5];

#[test]
fn a_vm_is_stopped_as_its_rule_says() {
    assert_eq!(row(&vm()), AS_ITS_RULE_SAYS);
    assert_eq!(row(&guest(GuestKind::Vm, "suspended")), AS_ITS_RULE_SAYS);
    assert_eq!(row(&vm_with_device("usb0")), AS_ITS_RULE_SAYS);
}

#[test]
fn the_else_applies_to_a_guest_that_pve_cannot_hibernate() {
    assert_eq!(row(&guest(GuestKind::Ct, "running")), WITHOUT_HIBERNATION);
    assert_eq!(row(&vm_with_device("hostpci0")), WITHOUT_HIBERNATION);
}

#[test]
fn the_else_applies_for_a_while_after_a_failed_hibernation() {
    assert_eq!(row(&vm_that_failed(AttemptKind::Hibernate, 29)), WITHOUT_HIBERNATION);
    assert_eq!(row(&vm_that_failed(AttemptKind::Hibernate, 31)), AS_ITS_RULE_SAYS);
}

#[test]
fn a_vm_that_ignored_its_shutdown_can_still_be_hibernated() {
    let expected = [KeepsHostOn, Hibernates, Hibernates, KeepsHostOn, KeepsHostOn];
    assert_eq!(row(&vm_that_failed(AttemptKind::Stop, 21)), expected);
}

#[test]
fn a_vm_whose_shutdown_has_just_timed_out_is_waited_for() {
    let expected = [IsWaitedFor, Hibernates, Hibernates, KeepsHostOn, KeepsHostOn];
    assert_eq!(row(&vm_that_failed(AttemptKind::Stop, 19)), expected);
}

#[test]
fn a_hibernation_waits_for_the_configuration() {
    let expected = [ShutsDown, Undecided, Undecided, KeepsHostOn, KeepsHostOn];
    assert_eq!(row(&TestGuest { configuration: None, ..vm() }), expected);
}

#[test]
fn a_paused_vm_is_never_stopped() {
    assert_eq!(row(&guest(GuestKind::Vm, "paused")), NEVER_STOPPED);
}

#[test]
fn a_guest_of_the_ha_manager_is_never_stopped() {
    let mut managed = vm();
    managed.observed.ha = Some("started".into());
    assert_eq!(row(&managed), NEVER_STOPPED);
}

#[test]
fn the_server_of_the_qdevice_is_never_stopped() {
    assert_eq!(row(&TestGuest { serves_qdevice: true, ..vm() }), NEVER_STOPPED);
}

#[test]
fn a_guest_moves_to_a_host_that_it_prefers_whatever_its_otherwise_says() {
    assert_eq!(row_in_drain(&vm(), "prefer: [host2, host1]"), [Moves; 5]);
}

#[test]
fn only_migrate_takes_a_guest_to_a_host_that_it_does_not_prefer() {
    let expected = [ShutsDown, Hibernates, Hibernates, KeepsHostOn, Moves];
    assert_eq!(row_in_drain(&vm(), "prefer: [host2]"), expected);
}

#[test]
fn a_guest_without_room_elsewhere_is_not_moved() {
    let mut large = vm();
    large.observed.memory_bytes = Some(20 << 30);
    assert_eq!(row_in_drain(&large, "prefer: [host2, host1]"), AS_ITS_RULE_SAYS);
}

#[test]
fn a_vm_with_a_pci_card_is_not_moved() {
    let with_card = vm_with_device("hostpci0");
    assert_eq!(row_in_drain(&with_card, "prefer: [host2, host1]"), WITHOUT_HIBERNATION);
}

#[test]
fn a_container_moves_only_if_it_may_restart() {
    let container = guest(GuestKind::Ct, "running");
    assert_eq!(row_in_drain(&container, "prefer: [host2, host1]"), WITHOUT_HIBERNATION);
    assert_eq!(row_in_drain(&container, "prefer: [host2, host1], restart: true"), [Moves; 5]);
}

#[test]
fn a_pinned_guest_is_not_moved() {
    assert_eq!(in_drain(&vm(), "pinned: true"), KeepsHostOn);
    assert_eq!(in_drain(&vm(), "pinned: true, otherwise: shutdown"), ShutsDown);
}

/// Why the drain shuts down a guest with these further keys in its rule.
fn cause_of_shutdown(guest: &TestGuest, keys: &str) -> String {
    let cause = std::cell::OnceCell::new();
    outcome(guest, &format!("{keys}, otherwise: shutdown"), |ctx| {
        let departure =
            departures(ctx, &mut Reservations::default(), &"host2".into()).remove(0).1?;
        cause.set(departure.not_moved().unwrap().to_string()).unwrap();
        Ok(departure)
    });
    cause.into_inner().unwrap()
}

#[test]
fn a_shutdown_carries_its_cause() {
    let mut large = vm();
    large.observed.memory_bytes = Some(24 << 30);
    large.observed.used_bytes = None;

    for (guest, keys, cause) in [
        (large, "prefer: [host2, host1]", "host1 has too little free memory"),
        (vm_with_device("hostpci0"), "prefer: [host2, host1]", "has a PCI device"),
        (vm(), "prefer: [host2]", "is allowed on no other host by the policy"),
        (vm(), "pinned: true", "is pinned"),
    ] {
        let found = cause_of_shutdown(&guest, keys);
        assert!(found.contains(cause), "{keys}: {found}");
    }
}

#[test]
fn a_backup_does_not_make_a_vm_keep_its_host_on_in_the_forecast() {
    let keeps_host_on = |guest: &TestGuest| {
        let stuck = |ctx: &PlanContext<'_>| match stuck_guest(ctx, &"host2".into()) {
            Some(_) => Err(Blocker::lasting("it stays".to_owned())),
            None => Err(Blocker::AwaitingData),
        };
        outcome(guest, "otherwise: shutdown", stuck) == KeepsHostOn
    };

    for status in ["prelaunch", "paused"] {
        let mut vm = guest(GuestKind::Vm, status);
        assert!(keeps_host_on(&vm), "{status}");

        vm.observed.lock = Some("backup".into());
        assert!(!keeps_host_on(&vm), "{status}, in a backup");
    }
}
