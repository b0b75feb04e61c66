//! Reopens the journals that released versions left in `tests/journals`, each beside its policy and
//! its cluster. Every lease, pause, drain, freeze and door must still be in force.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::time::Duration;

use serde::Serialize;
use spot_messages::BlockCode;
use spot_model::{Door, DoorTarget, Here, Mode, Vmid};
use spot_planner::ledger::Ledger;
use spot_planner::status::{BookingView, Problem, Status};
use spot_policy::text::{self, PolicyFile};
use spot_service::PolicyUpdate;
use spot_service::journal::{Journal, JournalStore};
use spot_sim::World;

use super::play::{self, CompletedTurn, Hooks, Scenario, Simulation};

/// What was in force when the journal ended, and must be again.
const IN_FORCE: [&str; 30] = [
    "host1 is awake: always_on",
    "host2 is awake: lease_awake",
    "host2 awake for anna until 2030-12-01T12:00:00Z: a long render",
    "host2 awake for ben until 2030-11-01T12:00:00Z",
    "host3 is awake: lease_awake",
    "host3 awake for anna until 2030-10-01T12:00:00Z, guest 203",
    "host4 is resting: lease_rest",
    "host4 rest for ben until 2030-09-01T12:00:00Z",
    "host5 is awake: emptying",
    "host5 is drained",
    "host6 is awake: frozen",
    "host6 is frozen",
    "host7 is resting: nothing",
    "host8 is awake: knock",
    "host8 awake for 127.0.0.1 until 2030-11-03T06:05:14.83966245Z, guest 208: games",
    "host9 is awake: door",
    "host10 is awake: signal",
    "host11 is awake: pressure",
    "host12 is awake: window",
    "host13 is resting: nothing",
    "host14 is resting: shut_by_hand",
    "guest 204 will be started again: shut_down",
    "guest 215 will be started again: hibernated",
    "door chat is open: guest 209 on host9",
    "ledger: host2 has 2 leases",
    "ledger: host4 pauses for ben",
    "ledger: host5 is drained",
    "ledger: host6 is frozen",
    "ledger: guest 204 should run",
    "ledger: guest 215 should run",
];

/// What the later journal has in addition: a machine, the pool and chosen hours.
const ALSO_IN_FORCE: [&str; 4] = [
    "filer is awake: lease_awake",
    "filer awake for anna until 2030-08-01T12:00:00Z: a restore",
    "host15 is awake: pool",
    "host16 is awake: window",
];

/// The bookings in the journals of 0.5.0 and 0.6.0.
const BOOKED: [&str; 4] = [
    "host21 off for anna from 2030-01-07T06:20:00Z until 2030-04-01T00:00:00Z",
    "host21 off for ben from 2030-05-06T00:00:00Z until 2030-05-07T00:00:00Z",
    "host21 off for phone from 2030-06-03T00:00:00Z until 2030-06-17T00:00:00Z",
    "host13 on for anna from 2030-07-01T10:00:00Z until 2030-07-01T12:00:00Z",
];

/// Opens the journal, and keeps the last status and ledger.
struct Reopened {
    journal: PathBuf,
    last: RefCell<Option<(Status, Ledger)>>,
}

impl Hooks for Reopened {
    fn journal(&self, _before: Option<JournalStore>) -> JournalStore {
        Journal::open(&self.journal, "home", "outside").expect("the journal opens")
    }

    fn after_turn(
        &self,
        _simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        let last = (turn.report.status().clone(), turn.store.ledger().clone());
        *self.last.borrow_mut() = Some(last);
        lasts
    }
}

/// The status and the ledger after a minute of the service on the journal in this directory.
fn reopen(name: &str) -> (Status, Ledger) {
    reopen_with_commit(name, "policy.yaml")
}

/// The same, with the policy as this `commit`. Any other than that in the journal is a new policy.
fn reopen_with_commit(name: &str, commit: &str) -> (Status, Ledger) {
    run_on_journal(name, commit, Duration::from_secs(60))
}

fn run_on_journal(name: &str, commit: &str, lasts: Duration) -> (Status, Ledger) {
    let kept = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/journals").join(name);
    let read = |name: &str| std::fs::read_to_string(kept.join(name)).unwrap();
    let directory = tempfile::tempdir().unwrap();
    let journal = directory.path().join("journal.db");
    std::fs::write(&journal, std::fs::read(kept.join("journal.db")).unwrap()).unwrap();

    let file = PolicyFile { name: "policy.yaml".into(), text: read("policy.yaml") };
    let policy = Box::new(text::read(&[file]).policy.unwrap());
    let door = Door::new(DoorTarget::Guest(Vmid(209)), Duration::from_secs(24 * 3600));
    let scenario = Scenario {
        name: "home".into(),
        world: World::read(&read("world.yaml")).unwrap(),
        initial_entries: Vec::new(),
        policy: PolicyUpdate::Valid { policy, commit: commit.into() },
        mode: Mode::Act,
        here: Here::Outside,
        doors: BTreeMap::from([("chat".to_owned(), door)]),
        signals: BTreeMap::from([("builds".to_owned(), Some("1".to_owned().into()))]),
        lasts,
        events: Vec::new(),
        truth: None,
    };

    let reopened = Rc::new(Reopened { journal, last: RefCell::default() });
    drop(super::block_on_local(play::play(scenario, &reopened)));
    reopened.last.take().unwrap()
}

fn assert_in_force<'a>(expected: impl Iterator<Item = &'a str>, status: &Status, ledger: &Ledger) {
    let found = in_force(status, ledger);
    let lost: Vec<&str> = expected.filter(|line| !found.contains(*line)).collect();
    assert!(lost.is_empty(), "lost: {lost:#?}\nfound: {found:#?}");
}

#[test]
fn what_the_released_version_left_in_force_is_in_force_again() {
    let (status, ledger) = reopen("2");
    assert_in_force(IN_FORCE.into_iter(), &status, &ledger);
}

#[test]
fn a_later_lease_chosen_hours_energy_a_machine_and_the_pool_are_kept() {
    let (status, ledger) = reopen("2-pool");

    // The magic packet for host8 came at another moment.
    let knock = "host8 awake for 127.0.0.1 until 2030-11-03T06:02:04.657843325Z, guest 208: games";
    let same = IN_FORCE.into_iter().filter(|line| !line.starts_with("host8 awake for"));
    assert_in_force(same.chain(ALSO_IN_FORCE).chain([knock]), &status, &ledger);

    let host = |name: &str| ledger.host(&name.into());
    let [later] = &host("host13").bookings[..] else { panic!("host13 has one later lease") };
    assert_eq!(later.until, "2030-07-01T12:00:00Z".parse().ok());
    let hours = serde_json::to_string(&ledger.hours).unwrap();
    assert!(hours.contains("2030-01-07T12:30:00Z"), "{hours}");
    for (name, watt_hours) in [("filer", 42), ("host1", 18), ("host16", 46), ("host7", 10)] {
        let (month, used) = host(name).energy.months().next().unwrap();
        let counted = used.all().millijoules / 3_600_000;
        assert!(month == "2030-01" && counted.abs_diff(watt_hours) <= 1, "{name}: {counted} Wh");
    }
    assert_eq!((host("host4").boots.back(), host("host7").boots.back()), (Some(&73), Some(&124)));
}

#[test]
fn what_version_0_2_0_left_in_force_is_in_force_again() {
    let (status, ledger) = reopen("3");

    // In this home a phone holds a third lease, the magic packet came at another moment, and host14
    // was switched on manually.
    let own = [
        "host2 awake for phone until 2030-05-01T12:00:00Z: music",
        "ledger: host2 has 3 leases",
        "host8 awake for 127.0.0.1 until 2030-11-03T06:02:05.613643725Z, guest 208: games",
        "host14 is awake: by_hand",
    ];
    let replaced = ["ledger: host2 has", "host8 awake for", "host14 is"];
    let same =
        IN_FORCE.into_iter().filter(|line| !replaced.iter().any(|prefix| line.starts_with(prefix)));
    assert_in_force(same.chain(ALSO_IN_FORCE).chain(own), &status, &ledger);

    let host = |name: &str| ledger.host(&name.into());
    let [later] = &host("host13").bookings[..] else { panic!("host13 has one later lease") };
    assert_eq!(later.until, "2030-07-01T12:00:00Z".parse().ok());
    for (name, watt_hours) in [("filer", 43), ("host1", 18), ("host16", 46), ("host7", 10)] {
        let (month, used) = host(name).energy.months().next().unwrap();
        let counted = used.all().millijoules / 3_600_000;
        assert!(month == "2030-01" && counted.abs_diff(watt_hours) <= 1, "{name}: {counted} Wh");
    }
    assert_eq!((host("host4").boots.back(), host("host7").boots.back()), (Some(&73), Some(&123)));
    assert!(host("host4").hooks.prepared.is_some(), "`after_on` is owed when it is back");
}

#[test]
fn what_version_0_3_0_left_in_force_is_in_force_again() {
    let (status, ledger) = reopen("4");

    let own = [
        "host2 awake for phone until 2030-05-01T12:00:00Z: music",
        "ledger: host2 has 3 leases",
        "host8 awake for 127.0.0.1 until 2030-11-03T06:17:40.0830813Z, guest 208: games",
        "host17 is awake: at_work",
        "guest 218 will be started again: shut_down",
    ];
    let replaced = ["ledger: host2 has", "host8 awake for"];
    let same =
        IN_FORCE.into_iter().filter(|line| !replaced.iter().any(|old| line.starts_with(old)));
    assert_in_force(same.chain(ALSO_IN_FORCE).chain(own), &status, &ledger);

    let host = |name: &str| ledger.host(&name.into());
    let [later] = &host("host13").bookings[..] else { panic!("host13 has one later lease") };
    assert_eq!(later.until, "2030-07-01T12:00:00Z".parse().ok());
    for (name, watt_hours) in [("filer", 40), ("host1", 18), ("host16", 46), ("host7", 20)] {
        let (month, used) = host(name).energy.months().next().unwrap();
        let counted = used.all().millijoules / 3_600_000;
        assert!(month == "2030-01" && counted.abs_diff(watt_hours) <= 1, "{name}: {counted} Wh");
    }
    assert_eq!((host("host4").boots.back(), host("host7").boots.back()), (Some(&80), Some(&134)));
    assert!(host("host4").hooks.prepared.is_some(), "the hook after its wake is still owed");
}

#[test]
fn what_version_0_4_0_left_in_force_is_in_force_again() {
    let (status, ledger) = reopen("5");

    let own = [
        "host2 awake for phone until 2030-05-01T12:00:00Z: music",
        "ledger: host2 has 3 leases",
        "host3 awake for ben (job 26902832) until 2030-01-07T07:58:56.47191322Z: sh",
        "host8 awake for 127.0.0.1 until 2030-11-03T06:03:23.884478316Z, guest 208: games",
        "host17 is awake: at_work",
        "host18 is resting: nothing",
        "host19 is awake: guest_by_hand",
        "guest 218 will be started again: shut_down",
    ];
    let replaced = ["ledger: host2 has", "host8 awake for"];
    let same =
        IN_FORCE.into_iter().filter(|line| !replaced.iter().any(|old| line.starts_with(old)));
    assert_in_force(same.chain(ALSO_IN_FORCE).chain(own), &status, &ledger);

    let host = |name: &str| ledger.host(&name.into());
    let [later] = &host("host13").bookings[..] else { panic!("host13 has one later lease") };
    assert_eq!(later.until, "2030-07-01T12:00:00Z".parse().ok());
    for (name, watt_hours) in [("filer", 42), ("host1", 18), ("host16", 46), ("host7", 20)] {
        let (month, used) = host(name).energy.months().next().unwrap();
        let counted = used.all().millijoules / 3_600_000;
        assert!(month == "2030-01" && counted.abs_diff(watt_hours) <= 1, "{name}: {counted} Wh");
    }
    assert_eq!((host("host4").boots.back(), host("host7").boots.back()), (Some(&74), Some(&126)));
    assert!(host("host4").hooks.prepared.is_some(), "the hook after its wake is still owed");
    assert!(host("host20").unproven_because.is_some(), "its wake has failed");

    for (code, since, accepted) in [
        ("certificate_ends", "2030-01-07T04:45:36.977185541Z", false),
        ("scrub_overdue", "2030-01-07T04:45:36.977185541Z", true),
        ("wake_failing", "2030-01-07T04:25:02.637982535Z", false),
    ] {
        let problem = status.problems.iter().find(|problem| problem.code.as_str() == code);
        let found = problem.map(|problem| (problem.since.to_string(), problem.accepted));
        assert_eq!(found, Some((since.to_owned(), accepted)), "{code}");
    }
}

#[test]
fn what_version_0_5_0_left_in_force_is_in_force_again() {
    let (status, ledger) = reopen("6");

    let own = [
        "host2 awake for phone until 2030-05-01T12:00:00Z: music",
        "ledger: host2 has 3 leases",
        "host3 awake for anna until 2030-04-01T12:00:00Z, guest 222",
        "host3 awake for ben (job 63480372) until 2030-01-07T07:58:18.110814641Z: sh",
        "host8 awake for 127.0.0.1 until 2030-11-03T06:06:51.522056258Z, guest 208: games",
        "host17 is awake: at_work",
        "host18 is resting: nothing",
        "host19 is awake: guest_by_hand",
        "host21 is resting: booked_off",
        "guest 218 will be started again: shut_down",
    ];
    let replaced = ["ledger: host2 has", "host8 awake for"];
    let same =
        IN_FORCE.into_iter().filter(|line| !replaced.iter().any(|old| line.starts_with(old)));
    assert_in_force(same.chain(ALSO_IN_FORCE).chain(own), &status, &ledger);

    assert_eq!(booked(&status), BOOKED);
    assert_eq!(started_on_request(&status), [208, 209, 222]);

    let host = |name: &str| ledger.host(&name.into());
    for (name, watt_hours) in [("filer", 41), ("host1", 17), ("host16", 46), ("host7", 19)] {
        let (month, used) = host(name).energy.months().next().unwrap();
        let counted = used.all().millijoules / 3_600_000;
        assert!(month == "2030-01" && counted.abs_diff(watt_hours) <= 1, "{name}: {counted} Wh");
    }
    assert_eq!((host("host4").boots.back(), host("host7").boots.back()), (Some(&77), Some(&122)));
    assert!(host("host4").hooks.prepared.is_some(), "the hook after its wake is still owed");
    assert!(host("host20").unproven_because.is_some(), "its wake has failed");

    for (code, since, accepted) in [
        ("certificate_ends", "2030-01-07T04:45:32.720871254Z", false),
        ("scrub_overdue", "2030-01-07T04:45:32.720871254Z", true),
        ("wake_failing", "2030-01-07T04:25:15.719548796Z", false),
    ] {
        let problem = status.problems.iter().find(|problem| problem.code.as_str() == code);
        let found = problem.map(|problem| (problem.since.to_string(), problem.accepted));
        assert_eq!(found, Some((since.to_owned(), accepted)), "{code}");
    }
}

#[test]
fn what_version_0_6_0_left_in_force_is_in_force_again() {
    let (status, ledger) = reopen("7");

    let own = [
        "host2 awake for phone until 2030-05-01T12:00:00Z: music",
        "ledger: host2 has 3 leases",
        "host3 awake for anna until 2030-04-01T12:00:00Z, guest 222",
        "host3 awake for ben (job 99157487) until 2030-01-07T08:01:24.30818411Z: sh",
        "host3 awake for phone until 2030-05-01T12:00:00Z: third",
        "host4 rest for phone until 2030-10-01T12:00:00Z",
        "host8 awake for 127.0.0.1 until 2030-11-03T06:04:39.84451622Z, guest 208: games",
        "host10 awake for ben until 2030-03-01T12:00:00Z",
        "host10 awake for phone until 2030-02-01T12:00:00Z",
        "host17 is awake: at_work",
        "host18 is resting: nothing",
        "host19 is awake: guest_by_hand",
        "host21 is resting: booked_off",
        "host22 awake for anna until 2030-04-01T12:00:00Z, guest 224",
        "host22 rest for ben until 2030-08-01T12:00:00Z",
        "host22 rest for phone until 2030-09-01T12:00:00Z",
        "guest 218 will be started again: shut_down",
        "guest 226 will be started again: shut_down",
    ];
    let replaced = ["ledger: host2 has", "host8 awake for"];
    let same =
        IN_FORCE.into_iter().filter(|line| !replaced.iter().any(|old| line.starts_with(old)));
    assert_in_force(same.chain(ALSO_IN_FORCE).chain(own), &status, &ledger);

    assert_eq!(booked(&status), BOOKED);
    assert_eq!(started_on_request(&status), [208, 209, 222, 224]);

    let begun: Vec<_> = ledger
        .leases()
        .filter_map(|(host, lease)| Some((host, lease.tag.booked_from?)))
        .map(|(host, from)| format!("{host} {from}"))
        .collect();
    assert_eq!(begun, ["host10 2030-01-07T06:30:00Z"]);

    for (code, since, accepted) in [
        ("certificate_ends", "2030-01-07T04:18:30.802566935Z", false),
        ("scrub_overdue", "2030-01-07T04:45:38.700869225Z", true),
        ("wake_failing", "2030-01-07T04:25:09.303508025Z", false),
    ] {
        let problem = status.problems.iter().find(|problem| problem.code.as_str() == code);
        let found = problem.map(|problem| (problem.since.to_string(), problem.accepted));
        assert_eq!(found, Some((since.to_owned(), accepted)), "{code}");
    }
}

/// What the journals since 0.7.0 have in common. `own` and the bookings in `skips` are only in this
/// one.
fn assert_recent_state(own: &[&str], skips: &[&str], status: &Status, ledger: &Ledger) {
    let common = [
        "host2 awake for phone until 2030-05-01T12:00:00Z: music",
        "ledger: host2 has 3 leases",
        "host3 awake for anna until 2030-04-01T12:00:00Z, guest 222",
        "host3 awake for phone until 2030-05-01T12:00:00Z: third",
        "host4 rest for phone until 2030-10-01T12:00:00Z",
        "host10 awake for ben until 2030-03-01T12:00:00Z",
        "host10 awake for phone until 2030-02-01T12:00:00Z",
        "host10 awake for phone until 2030-03-02T12:00:00Z, guest 231",
        "host10 awake for phone until 2030-04-02T12:00:00Z, guest 230",
        "host17 is awake: at_work",
        "host18 is resting: nothing",
        "host19 is awake: guest_by_hand",
        "host21 is resting: booked_off",
        "host22 awake for anna until 2030-04-01T12:00:00Z, guest 224",
        "host22 awake for ben until 2030-04-03T12:00:00Z, guest 229",
        "host22 rest for ben until 2030-08-01T12:00:00Z",
        "host22 rest for phone until 2030-09-01T12:00:00Z",
        "guest 218 will be started again: shut_down",
        "guest 226 will be started again: shut_down",
    ];
    let replaced = ["ledger: host2 has", "host8 awake for"];
    let same =
        IN_FORCE.into_iter().filter(|line| !replaced.iter().any(|old| line.starts_with(old)));
    let expected = same.chain(ALSO_IN_FORCE).chain(common).chain(own.iter().copied());
    assert_in_force(expected, status, ledger);

    let moved = "host13 on for anna from 2030-07-02T10:00:00Z until 2030-07-02T12:00:00Z";
    assert_eq!(booked(status), [&BOOKED[..1], skips, &BOOKED[1..], &[moved]].concat());

    assert_eq!(started_on_request(status), [208, 209, 222, 224, 230, 231]);
    assert!(ledger.guest(Vmid(228)).runs_for_backup());
}

/// Each problem is given with its code, its beginning, and whether the policy accepts it.
fn assert_problems_are_open(status: &Status, problems: &[(&str, &str, bool)]) {
    for &(code, since, accepted) in problems {
        let problem = status.problems.iter().find(|problem| problem.code.as_str() == code);
        let found = problem.map(|problem| (problem.since.to_string(), problem.accepted));
        assert_eq!(found, Some((since.to_owned(), accepted)), "{code}");
    }
}

#[test]
fn what_version_0_7_0_left_in_force_is_in_force_again() {
    let (status, ledger) = reopen("8");

    let own = [
        "host3 awake for ben (job 76170504) until 2030-01-07T08:00:21.692006856Z: sh",
        "host8 awake for 127.0.0.1 until 2030-11-03T06:04:45.412875775Z, guest 208: games",
    ];
    assert_recent_state(&own, &[], &status, &ledger);

    let problems = [
        ("backup_hibernated", "2030-01-07T04:14:39.900677646Z", false),
        ("certificate_ends", "2030-01-07T04:18:20.494905513Z", false),
        ("scrub_overdue", "2030-01-07T04:58:18.368344838Z", true),
        ("token_expires", "2030-01-07T04:14:39.900677646Z", false),
        ("wake_failing", "2030-01-07T04:25:02.73900997Z", false),
    ];
    assert_problems_are_open(&status, &problems);
}

#[test]
fn what_version_0_8_0_left_in_force_is_in_force_again() {
    let (status, ledger) = reopen("9");

    let own = [
        "host3 awake for ben (job 37654994) until 2030-01-07T08:00:58.542122657Z: sh",
        "host8 awake for 127.0.0.1 until 2030-11-03T06:09:23.016859391Z, guest 208: games",
        "guest 234 will be started again: shut_down",
        "guest 236 will be started again: shut_down",
        "guest 237 will be started again: shut_down",
    ];
    assert_recent_state(&own, &[], &status, &ledger);

    let problems = [
        ("backup_hibernated", "2030-01-07T04:14:25.244274455Z", false),
        ("backup_stops_guest", "2030-01-07T05:45:31.188838907Z", false),
        ("certificate_ends", "2030-01-07T04:18:20.200535462Z", false),
        ("not_sent", "2030-01-07T04:15:02.51027498Z", false),
        ("scrub_overdue", "2030-01-07T04:59:46.501441226Z", true),
        ("token_expires", "2030-01-07T04:14:25.244274455Z", false),
        ("zfs_suspended", "2030-01-07T05:15:18.731714645Z", false),
    ];
    assert_problems_are_open(&status, &problems);
}

#[test]
fn what_version_0_9_0_left_in_force_is_in_force_again() {
    let (status, ledger) = reopen("10");

    let own = [
        "host3 awake for ben (job 86345076) until 2030-01-07T07:59:09.530227865Z: sh",
        "host8 awake for 127.0.0.1 until 2030-11-03T06:03:36.544543954Z, guest 208: games",
        "guest 234 will be started again: shut_down",
        "guest 236 will be started again: shut_down",
        "guest 237 will be started again: shut_down",
    ];
    let skips = [
        "host17 off for anna from 2030-01-08T06:00:00Z until 2030-01-08T06:30:00Z",
        "host17 off for ben from 2030-01-09T06:00:00Z until 2030-01-09T06:30:00Z",
    ];
    assert_recent_state(&own, &skips, &status, &ledger);

    let problems = [
        ("backup_hibernated", "2030-01-07T04:14:22.818237515Z", false),
        ("backup_stops_guest", "2030-01-07T05:45:25.087500381Z", false),
        ("certificate_ends", "2030-01-07T04:18:19.149626744Z", false),
        ("not_sent", "2030-01-07T04:15:01.924596404Z", false),
        ("scrub_overdue", "2030-01-07T04:57:42.636383115Z", true),
        ("token_expires", "2030-01-07T04:14:22.818237515Z", false),
        ("zfs_suspended", "2030-01-07T05:15:11.06305988Z", false),
    ];
    assert_problems_are_open(&status, &problems);
}

#[test]
fn a_host_that_version_0_10_0_had_lost_is_still_out_of_reach() {
    let (status, ledger) = reopen("10-lost");
    let host = |name: &str| status.hosts.iter().find(|host| host.name.as_str() == name).unwrap();

    assert_in_force(["guest 300 will be started again: with_host"].into_iter(), &status, &ledger);
    assert_problems_are_open(&status, &[("host_lost", "2030-01-07T09:10:09.19917729Z", false)]);
    assert!(host("host3").out_of_reach);
    assert!(status.guests.iter().any(|guest| guest.vmid == Vmid(300) && guest.is_out_of_reach()));
    assert_eq!(host("host2").since, "2030-01-07T09:00:04.0111438Z".parse().ok());
}

#[test]
fn the_missed_sleeps_and_hook_times_of_version_0_11_0_are_kept() {
    let (status, ledger) = reopen_with_commit("10-sleeps", "f48e729b6023");
    let hooks = |name: &str| &ledger.host(&name.into()).hooks;

    let on = ["host2 is awake: window"];
    assert_in_force(on.into_iter(), &status, &ledger);
    assert_eq!(hooks("host4").longest_run("unlock"), Some(Duration::from_secs(245)));

    let since = "2030-01-07T13:20:00.07832396Z";
    assert_problems_are_open(&status, &[("stays_on_daily", since, false)]);
    let missed = status.problems.iter().find(|problem| problem.code == BlockCode::StaysOnDaily);
    let Problem { sentence, remedy, .. } = missed.unwrap();
    assert!(sentence.contains("three times in a row") && sentence.contains("200"), "{sentence}");
    // The saved rule would not wait for a stream, so it is not offered again.
    assert!(!remedy.contains("cpu: 27%") && remedy.contains("`spot why host2`"), "{remedy}");
}

#[test]
fn what_version_0_12_0_left_in_force_is_in_force_again() {
    // The load of guest 400 must be measured anew before it counts as use.
    let (status, ledger) = run_on_journal("10-defaults", "policy.yaml", Duration::from_mins(20));

    let expected = [
        "host1 is awake: always_on",
        "host3 is resting: lease_rest",
        "host3 rest for root until 2030-01-10T10:20:28.39540841Z",
        "host4 is awake: at_work",
        "host5 is resting: nothing",
        "guest 300 will be started again: shut_down",
    ];
    assert_in_force(expected.into_iter(), &status, &ledger);

    let booking = "host5 on for root from 2030-01-12T14:00:00Z until 2030-01-12T18:00:00Z";
    assert_eq!(booked(&status), [booking]);
    assert!(status.hosts.iter().skip(1).all(|host| host.proven));
}

#[test]
fn what_version_0_13_0_left_in_force_is_in_force_again() {
    let (status, ledger) = run_on_journal("11", "7735cfc4610f", Duration::from_mins(20));

    let expected = [
        "host1 is awake: always_on",
        "host2 is awake: nothing",
        "host3 is awake: nothing",
        "host4 is awake: at_work",
        "host5 is resting: nothing",
    ];
    assert_in_force(expected.into_iter(), &status, &ledger);

    let bookings = [
        "host4 off for root from 2030-01-10T08:00:00Z until 2030-01-12T08:00:00Z",
        "host5 on for root from 2030-01-12T14:00:00Z until 2030-01-12T18:00:00Z",
    ];
    assert_eq!(booked(&status), bookings);
    assert!(status.hosts.iter().skip(1).all(|host| host.proven));
    assert_problems_are_open(&status, &[("backup_missed", "2030-01-07T09:00:09.05982669Z", false)]);

    // Only the journal knows that host3 serves a storage. Without that, it would be drained again.
    assert_eq!(ledger.host(&"host3".into()).power_offs.len(), 1);
    assert!(ledger.guest(Vmid(300)).stopped().is_none());
}

#[test]
fn what_version_0_14_0_left_in_force_is_in_force_again() {
    let (status, ledger) = run_on_journal("13", "7735cfc4610f", Duration::from_mins(20));

    let expected = [
        "host1 is awake: always_on",
        "host2 is awake: nothing",
        "host3 is awake: lease_awake",
        "host3 awake for root until 2030-01-07T19:00:02.51593008Z: work",
        "host4 is awake: at_work",
        "host5 is resting: nothing",
    ];
    assert_in_force(expected.into_iter(), &status, &ledger);

    let bookings = [
        "host4 off for root from 2030-01-10T08:00:00Z until 2030-01-12T08:00:00Z",
        "host5 on for root from 2030-01-12T14:00:00Z until 2030-01-12T18:00:00Z",
    ];
    assert_eq!(booked(&status), bookings);
    assert!(status.hosts.iter().skip(1).all(|host| host.proven));
    assert_problems_are_open(&status, &[("backup_missed", "2030-01-07T09:00:10.92494562Z", false)]);

    let level = ledger.uses.idle_levels[&Vmid(300)].load();
    assert_eq!(((level.cpu * 100.0).round(), level.sent_per_second), (12.0, 40_000.0));
}

fn started_on_request(status: &Status) -> Vec<u32> {
    status
        .guests
        .iter()
        .filter(|guest| guest.started_on_request)
        .map(|guest| guest.vmid.0)
        .collect()
}

fn booked(status: &Status) -> Vec<String> {
    status
        .bookings
        .iter()
        .map(|booking| {
            let BookingView { host, by, from, until, .. } = booking;
            format!("{host} {} for {by} from {from} until {until}", booking.state())
        })
        .collect()
}

fn word(value: &impl Serialize) -> String {
    serde_json::to_value(value).unwrap().as_str().unwrap_or_default().to_owned()
}

/// Everything in force, one line each.
fn in_force(status: &Status, ledger: &Ledger) -> BTreeSet<String> {
    let mut lines = BTreeSet::new();
    for host in &status.hosts {
        let name = &host.name;
        let state = &host.state;
        lines.extend(
            host.reasons.iter().map(|reason| format!("{name} is {state}: {}", reason.code)),
        );
        lines.extend(host.frozen.then(|| format!("{name} is frozen")));
        lines.extend(host.draining.then(|| format!("{name} is drained")));
        for lease in &host.leases {
            let until = lease.until.map_or("none".into(), |until| until.to_string());
            let guest = lease.guest.map_or(String::new(), |guest| format!(", guest {guest}"));
            let because = lease.because.as_ref().map_or(String::new(), |why| format!(": {why}"));
            let wants = word(&lease.wants);
            lines.insert(format!("{name} {wants} for {} until {until}{guest}{because}", lease.by));
        }

        let record = ledger.host(name);
        let leases = record.leases.len();
        lines.insert(format!("ledger: {name} has {leases} leases"));
        for pause in &record.pauses {
            lines.insert(format!("ledger: {name} pauses for {}", String::from(pause.by.clone())));
        }
        lines.extend(record.drained().map(|_| format!("ledger: {name} is drained")));
        lines.extend(record.frozen().map(|_| format!("ledger: {name} is frozen")));
    }

    for guest in &status.guests {
        let vmid = guest.vmid;
        let again = guest.stop_record.as_ref().map(|away| word(&away.how));
        lines.extend(again.map(|how| format!("guest {vmid} will be started again: {how}")));
    }

    for door in &status.doors {
        let guest = door.guest.map(|vmid| vmid.to_string()).unwrap_or_default();
        let host = door.host.as_ref().map_or("", |host| host.as_str());
        let to = format!("guest {guest} on {host}");
        lines.insert(format!("door {} is {}: {to}", door.name, word(&door.state)));
    }

    let waiting = ledger.guests.iter().filter(|(_, record)| record.should_run());
    lines.extend(waiting.map(|(vmid, _)| format!("ledger: guest {vmid} should run")));
    lines
}
