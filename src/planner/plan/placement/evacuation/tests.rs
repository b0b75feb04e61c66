//! How a guest is stopped that no other host takes: a row for each rule and each kind of guest.

use std::collections::BTreeMap;
use std::time::Duration;

use spot_model::{
    Answer, GuestFacts, GuestKind, Moment, Observation, ObservedGuest, PassthroughDevice, Question,
    RunState, StampedAnswer, Vmid,
};

use self::Outcome::{Hibernates, KeepsHostOn, ShutsDown, Undecided};
use super::{Departure, otherwise};
use crate::ledger::{AttemptKind, Failure, GuestRecord, Ledger};
use crate::plan::{PreviousTurn, build_context};
use crate::reasons::Blocker;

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
    ShutsDown,
    Hibernates,
    KeepsHostOn,
    Undecided,
}

/// A guest on host2.
struct TestGuest {
    observed: ObservedGuest,
    /// `None`: it has not been read.
    configuration: Option<GuestFacts>,
    record: GuestRecord,
    serves_qdevice: bool,
}

fn now() -> Moment {
    let civil = "2026-11-23T20:00:00Z".parse().unwrap();
    Moment { civil, monotonic: Duration::from_secs(100_000) }
}

fn guest(kind: GuestKind, status: &str) -> TestGuest {
    TestGuest {
        observed: ObservedGuest::plain(kind, "host2".into(), RunState::parse(status)),
        configuration: Some(GuestFacts::default()),
        record: GuestRecord::default(),
        serves_qdevice: false,
    }
}

fn vm() -> TestGuest {
    guest(GuestKind::Vm, "running")
}

fn vm_with_device(key: &str) -> TestGuest {
    let devices = vec![PassthroughDevice { key: key.into(), mapped: false, holds: true }];
    TestGuest { configuration: Some(GuestFacts { devices, ..GuestFacts::default() }), ..vm() }
}

fn vm_that_failed(attempt: AttemptKind, minutes_ago: u64) -> TestGuest {
    let at = now().civil - Duration::from_mins(minutes_ago);
    let failures = BTreeMap::from([(attempt, Failure::again(None, at, None))]);
    TestGuest { record: GuestRecord { failures, ..GuestRecord::default() }, ..vm() }
}

fn outcome(guest: &TestGuest, rule: &str) -> Outcome {
    let quorum = if guest.serves_qdevice { "quorum: { qnetd: 201 }" } else { "" };
    let policy = spot_policy::text::must_read(&format!(
        "
timezone: UTC
hosts:
  host1: {{ tier: low }}
  host2: {{ tier: medium, mac: 'a8:a1:59:00:00:02' }}
guests:
  - {{ match: {{ vmid: [201] }}, prefer: [host2], otherwise: {rule} }}
{quorum}
"
    ));
    let mut seen = Observation::blank(now());
    seen.guests.insert(VMID, guest.observed.clone());
    if let Some(facts) = &guest.configuration {
        let answer = Ok(Answer::Guest(facts.clone().into()));
        seen.answers.insert(Question::Guest(VMID), StampedAnswer { asked: now(), answer });
    }
    let mut ledger = Ledger::default();
    ledger.guests.insert(VMID, guest.record.clone());
    let ctx = build_context(&policy, &seen, &ledger, now().civil, &PreviousTurn::default());
    match otherwise(&ctx, ctx.guest(VMID).unwrap()) {
        Ok(Departure::ShutDown) => ShutsDown,
        Ok(Departure::Hibernate) => Hibernates,
        Err(Blocker::Lasting(_)) => KeepsHostOn,
        Err(Blocker::AwaitingData) => Undecided,
        Ok(Departure::Migrate { .. } | Departure::Unassigned { .. } | Departure::WithPartner) => {
            panic!("it migrates although no host takes it")
        }
        Err(blocker @ (Blocker::Temporary(_) | Blocker::Intrinsic(_))) => panic!("{blocker:?}"),
    }
}

/// What becomes of a guest under each of the `RULES`.
fn row(guest: &TestGuest) -> [Outcome; 5] {
    RULES.map(|rule| outcome(guest, rule))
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
    assert_eq!(row(&vm_that_failed(AttemptKind::Stop, 1)), expected);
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
