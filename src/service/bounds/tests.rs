//! When a host may be powered off, as a table.

use std::time::Duration;

use serde_json::json;
use spot_model::{
    MachineInfo, Moment, ObservedHost, PowerDeviceInfo, PowerDeviceKind, SendFailure, Signal,
    StampedAnswer,
};
use spot_planner::ledger::{Entry, HoldRecord, HostHold, Lease, OffBooking, PausedBy, StopRequest};
use spot_policy::text::{PolicyFile, read};

use self::Given::*;
use super::*;

const POLICY: &str = r#"
timezone: UTC
hosts:
  router: { tier: low }
  idle: { tier: high, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  office: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  untested: { tier: high, mac: "a8:a1:59:00:00:04" }
  archive: { tier: high, mac: "a8:a1:59:00:00:05", wake: { proven: true } }
  watched: { tier: high, mac: "a8:a1:59:00:00:06", wake: { proven: true }, busy_while: [smb] }
  remote: { tier: high, mac: "a8:a1:59:00:00:07", wake: { proven: true, relay: router, by: [packet, bmc] } }
policies:
  - { name: day, hosts: [office], run: [{ from: "0 8 * * *", for: 10h }] }
  - { name: builds, hosts: [idle], when: "builds > 0" }
  - { name: backups, hosts: [archive], for_backups: { storage: attic } }
  - { name: dear, hosts: [idle, office], rest_when: { is: "price > 1" } }
  - { name: outage, hosts: [idle], rest_when: { is: "mains = battery", over_leases: true } }
"#;

/// What is known at noon. Numbers are hours of that day.
#[derive(Clone, Copy, Debug)]
enum Given {
    LeaseUntil(u8),
    DownAt(u8),
    PausedByIdleness,
    BookedOff(u8, u8),
    DrainedAt(u8),
    Frozen,
    TestWake,
    CameUpAt(u8),
    WokenBySpot,
    WakeSeen,
    WakeSeenWithAnotherMac,
    WakeFailed,
    CannotSend,
    RelayIsOn,
    HasBmc,
    DeviceIsOnlyMeter,
    /// A condition, and the reading for which it holds.
    Holds(&'static str, &'static str),
    MainsComeFromUps,
    Nas,
    BackupServer,
    /// A backup job to this storage, and its next run.
    Job(&'static str, Option<u8>),
    /// A backup job to `attic` that is due now, and runs only on this host.
    DueJobOf(&'static str),
}

const DEAR: Given = Holds("price > 1", "2");
const OUTAGE: Given = Holds("mains = battery", "Battery");

type Case = (&'static str, &'static [Given], Result<(), StaysOn>);

const CASES: &[Case] = &[
    ("idle", &[], Ok(())),
    ("router", &[DownAt(11), TestWake], Err(StaysOn::AlwaysOn)),
    ("idle", &[Frozen, DownAt(11), TestWake, OUTAGE], Err(StaysOn::Frozen)),
    ("idle", &[DrainedAt(10), TestWake], Err(StaysOn::Drained)),
    ("idle", &[DownAt(9), DrainedAt(10)], Err(StaysOn::Drained)),
    ("idle", &[DownAt(10), DrainedAt(10)], Err(StaysOn::Drained)),
    ("idle", &[DrainedAt(10), PausedByIdleness], Err(StaysOn::Drained)),
    ("idle", &[DrainedAt(10), DownAt(11)], Ok(())),
    ("idle", &[LeaseUntil(12)], Ok(())),
    ("idle", &[LeaseUntil(13)], Err(StaysOn::Leased)),
    ("idle", &[LeaseUntil(13), DownAt(11)], Err(StaysOn::Leased)),
    ("idle", &[LeaseUntil(13), DEAR], Err(StaysOn::Leased)),
    ("idle", &[LeaseUntil(13), OUTAGE], Ok(())),
    ("idle", &[LeaseUntil(13), TestWake], Ok(())),
    ("idle", &[Nas], Err(StaysOn::UseUnknown)),
    ("idle", &[Nas, DEAR], Err(StaysOn::UseUnknown)),
    ("idle", &[Nas, DownAt(9), CameUpAt(10)], Err(StaysOn::UseUnknown)),
    ("idle", &[Nas, CameUpAt(10), DownAt(10)], Ok(())),
    ("idle", &[Nas, CameUpAt(10), DownAt(11)], Ok(())),
    ("idle", &[Nas, WokenBySpot], Ok(())),
    ("idle", &[Nas, OUTAGE], Ok(())),
    ("idle", &[Nas, MainsComeFromUps], Err(StaysOn::UseUnknown)),
    ("idle", &[Nas, MainsComeFromUps, Holds("mains = battery", "OB")], Ok(())),
    ("idle", &[BackupServer], Ok(())),
    ("watched", &[Nas], Ok(())),
    ("office", &[], Err(StaysOn::Scheduled)),
    ("office", &[DownAt(11)], Ok(())),
    ("office", &[PausedByIdleness], Ok(())),
    ("office", &[DEAR], Ok(())),
    ("office", &[BookedOff(12, 13)], Ok(())),
    ("office", &[BookedOff(11, 12), BookedOff(13, 14)], Err(StaysOn::Scheduled)),
    ("office", &[BookedOff(11, 14), LeaseUntil(13)], Err(StaysOn::Leased)),
    ("untested", &[BookedOff(11, 14)], Err(StaysOn::WakeUnproven)),
    ("idle", &[Holds("builds > 0", "3")], Err(StaysOn::Scheduled)),
    ("archive", &[], Err(StaysOn::BackupTimeUnknown)),
    ("archive", &[Job("attic", None)], Err(StaysOn::BackupTimeUnknown)),
    ("archive", &[Job("attic", Some(23))], Ok(())),
    ("archive", &[Job("cellar", None)], Ok(())),
    ("archive", &[DueJobOf("archive")], Err(StaysOn::Scheduled)),
    ("archive", &[DueJobOf("idle")], Ok(())),
    ("archive", &[DueJobOf("idle"), BackupServer], Err(StaysOn::Scheduled)),
    ("untested", &[], Err(StaysOn::WakeUnproven)),
    ("untested", &[PausedByIdleness], Err(StaysOn::WakeUnproven)),
    ("untested", &[DownAt(11)], Ok(())),
    ("untested", &[DownAt(9), CameUpAt(10)], Err(StaysOn::WakeUnproven)),
    ("untested", &[TestWake], Ok(())),
    ("untested", &[WakeSeen], Ok(())),
    ("idle", &[WakeSeenWithAnotherMac], Err(StaysOn::WakeUnproven)),
    ("idle", &[WakeFailed], Err(StaysOn::WakeUnproven)),
    ("idle", &[CannotSend], Err(StaysOn::NoSender)),
    ("idle", &[CannotSend, TestWake], Err(StaysOn::NoSender)),
    ("idle", &[CannotSend, DEAR], Err(StaysOn::NoSender)),
    ("idle", &[CannotSend, DownAt(11)], Ok(())),
    ("idle", &[CannotSend, DownAt(9), CameUpAt(10)], Err(StaysOn::NoSender)),
    ("office", &[DownAt(9), CameUpAt(10)], Ok(())),
    ("idle", &[CannotSend, OUTAGE], Ok(())),
    ("remote", &[CannotSend], Err(StaysOn::NoSender)),
    ("remote", &[CannotSend, RelayIsOn], Ok(())),
    ("remote", &[CannotSend, HasBmc], Ok(())),
    ("remote", &[CannotSend, HasBmc, DeviceIsOnlyMeter], Err(StaysOn::NoSender)),
];

#[test]
fn a_host_may_go_off_only_if_nothing_keeps_it_on() {
    let reading = read(&[PolicyFile { name: "home.yaml".into(), text: POLICY.into() }]);
    let policy = reading.policy.unwrap_or_else(|| panic!("{:?}", reading.faults));

    for (host, givens, expected) in CASES {
        let host = HostName::from(*host);
        let mut seen = Observation::blank(Moment { civil: at(12), monotonic: Duration::ZERO });
        let mut ledger = Ledger::default();
        for given in *givens {
            arrange(*given, &host, &policy, &mut seen, &mut ledger);
        }

        let found = verdicts(&policy, &seen, &ledger, at(12));
        assert!(found.contains(&(&host, *expected)), "{host} with {givens:?}: {found:?}");
    }
}

#[test]
fn the_gate_lets_a_command_stop_only_an_unneeded_guest_that_was_started_on_request() {
    use spot_model::{GuestKind, ObservedGuest, RunState};
    for (rule, started_on_request, hour, may_stop) in [
        ("{ match: { vmid: 200 }, pinned: true }", true, 12, true),
        ("{ match: { vmid: 200 }, pinned: true }", false, 12, false),
        ("{ match: { vmid: 200 }, pinned: true }", true, 11, false),
        ("{ match: { vmid: 200 }, serves: tank }", true, 12, false),
        ("{ match: { vmid: 201 }, needs: 200 }", true, 12, false),
    ] {
        let text = format!("{POLICY}guests: [{rule}]");
        let policy = read(&[PolicyFile { name: "home.yaml".into(), text }]).policy.unwrap();
        let mut seen = Observation::blank(Moment { civil: at(12), monotonic: Duration::ZERO });
        let mut ledger = Ledger::default();
        for guest in [Vmid(200), Vmid(201)] {
            seen.guests.insert(
                guest,
                ObservedGuest::plain(GuestKind::Vm, "idle".into(), RunState::Running),
            );
            let why = String::new();
            let host = Some("idle".into());
            ledger
                .write(at(10), &Entry::GuestRunning { guest, why, by_others: false, host }, &[])
                .unwrap();
        }

        let record = ledger.guests.get_mut(&Vmid(200)).unwrap();
        record.started_on_request = started_on_request;
        record.stop_request =
            Some(StopRequest { by: "anna".into(), since: at(hour), returns: false });

        let graph = Graph::of(&policy, &seen, &ledger);
        let found = guests::guest_bounds(&policy, &seen, &ledger, &graph, at(12));
        assert_eq!(found.may_stop.contains(&Vmid(200)), may_stop, "{rule} at {hour}");
    }
}

fn at(hour: u8) -> Timestamp {
    format!("2026-11-23T{hour:02}:00:00Z").parse().unwrap()
}

fn arrange(
    given: Given,
    host: &HostName,
    policy: &Policy,
    seen: &mut Observation,
    ledger: &mut Ledger,
) {
    let record = ledger.hosts.entry(host.clone()).or_default();
    let by = "anna".to_owned();
    match given {
        DownAt(hour) => {
            record.pauses = vec![Pause {
                by: PausedBy::Command(by),
                since: at(hour),
                until: None,
                command: None,
            }]
        }
        PausedByIdleness => {
            record.pauses =
                vec![Pause { by: PausedBy::Idleness, since: at(11), until: None, command: None }]
        }
        BookedOff(from, until) => record.off_bookings.push(OffBooking {
            by,
            from: at(from),
            until: at(until),
            command: None,
        }),
        DrainedAt(hour) => {
            record.hold = Some(HoldRecord { what: HostHold::Drained, by, since: at(hour) })
        }
        Frozen => record.hold = Some(HoldRecord { what: HostHold::Frozen, by, since: at(10) }),
        TestWake => _ = ledger.test_wakes.insert(host.clone(), at(11)),
        CameUpAt(hour) => record.came_up = Some(at(hour)),
        WokenBySpot => record.woken = true,
        WakeSeen => record.proof = policy.host(host).map(HostSettings::wake_fingerprint),
        WakeSeenWithAnotherMac => {
            record.proof = policy.host(&"office".into()).map(HostSettings::wake_fingerprint)
        }
        WakeFailed => record.unproven_because = Some("it did not wake".into()),
        CannotSend => {
            let failure = SendFailure { why: "no link".into(), since: at(12) };
            seen.send_failures.insert(host.clone(), failure);
        }
        RelayIsOn => {
            seen.hosts.insert("router".into(), ObservedHost::plain("router", Some(true)));
        }
        HasBmc => {
            let bmc = PowerDeviceInfo {
                kind: PowerDeviceKind::Bmc,
                sees_off: true,
                measures: false,
                asks_bmc: true,
            };
            seen.ways.insert("bmc".into(), bmc);
        }
        DeviceIsOnlyMeter => seen.ways.get_mut("bmc").unwrap().kind = PowerDeviceKind::Meter,
        LeaseUntil(hour) => {
            let lease = Lease { by, until: Some(at(hour)), ..Lease::default() }.granted(host);
            ledger.write(at(10), &lease, &[]).unwrap();
        }
        Holds(condition, reading) => {
            let condition = condition.into();
            let reading = reading.into();
            let change = Entry::ConditionChanged { condition, counts: true, reading };
            ledger.write(at(11), &change, &[]).unwrap();
        }
        MainsComeFromUps => {
            seen.signals.insert("mains".into(), Signal { ups: true, ..Signal::default() });
        }
        Nas | BackupServer => {
            let lists_tasks = matches!(given, BackupServer);
            let machine = MachineInfo {
                address: "nas".into(),
                lists_tasks,
                stoppable: true,
                denied: Default::default(),
            };
            seen.machines.insert(host.clone(), machine);
        }
        Job(storage, next_run) => {
            let jobs = json!([{
                "id": "nightly", "storage": storage, "schedule": "unreadable", "enabled": true,
                "next_run": next_run.map(at),
            }]);
            let answer = Ok(Answer::BackupJobs(serde_json::from_value(jobs).unwrap()));
            seen.answers.insert(Question::BackupJobs, StampedAnswer { asked: seen.at, answer });
        }
        DueJobOf(node) => {
            arrange(Job("attic", Some(12)), host, policy, seen, ledger);

            let jobs = json!([{
                "id": "nightly", "storage": "attic", "schedule": "12:00", "enabled": true,
                "next_run": at(12), "node": node,
            }]);
            let jobs = serde_json::from_value(jobs).unwrap();
            ledger.write(at(11), &Entry::BackupJobs { jobs }, &[]).unwrap();
        }
    }
}
