//! A bundle contains none of the planted secrets, and its home can be played.

use std::collections::BTreeSet;

use spot_model::{
    BackupJob, BackupSelection, GuestKind, Moment, ObservedGuest, ObservedHost, ObservedStorage,
    RunState, Tier,
};
use spot_planner::ledger::{AttemptKind, HostRecord, OffRecord};
use spot_planner::plan::PreviousTurn;
use spot_sim::World;

use super::*;

/// None of these may occur in a bundle.
const PLANTED: &[&str] = &[
    "hunter2",
    "192.168.7.13",
    "2001:db8::7",
    "ada@example.org",
    "a8:a1:59:0d:0e:0f",
    "secret-host",
    "secret-node",
    "secret-guest",
    "secret-tag",
    "secret-pool",
    "secret-storage",
    "secret-rule",
    "git.example.org",
    "192.168.7.255",
    "vmbr-secret",
];

const POLICY: &str = r#"# The password is hunter2, ask ada@example.org.
timezone: Europe/Berlin
hosts:
  host1: { tier: low }
  secret-host:
    node: secret-node
    tier: high
    mac: "a8:a1:59:0d:0e:0f"
    wake:
      broadcast: 192.168.7.255
      interface: vmbr-secret
      password: { credential: hunter2 }
      relay: host1
    busy_while: [hunter2]
    before_off: [hunter2]
    min_on: 20m
    serves: [{ storage: secret-storage, busy_when: backups }]
guests:
  - match: { tag: secret-tag, pool: secret-pool }
    prefer: [secret-host, host1]
    otherwise: { hibernate: { else: shutdown } }
  - match: { name: "secret-guest" }
    pinned: true
policies:
  - name: secret-rule
    hosts: [secret-host]
    run: [{ from: "0 9 * * Sat", for: 10h }]
    except: ["12-24"]
quorum: { spare: 0 }
"#;

fn host(node: &str, member: bool) -> ObservedHost {
    ObservedHost { uptime_seconds: Some(7_000), ..ObservedHost::plain(node, Some(member)) }
}

fn bundle() -> (Bundle, String) {
    bundle_with(Anonymiser::new(Naming::Anonymous))
}

fn bundle_with(anonymiser: Anonymiser) -> (Bundle, String) {
    let at: Timestamp = "2026-11-28T10:00:00Z".parse().unwrap();
    let seen = observation(Moment { civil: at, monotonic: std::time::Duration::ZERO });
    let (ledger, entries) = replayed(journal(at), at);
    let files = policy_files();
    let status = status_of(&files.read().policy.unwrap(), &seen, &ledger);

    let input = BundleInput {
        files: &files,
        seen: &seen,
        ledger: &ledger,
        entries: &entries,
        status: Some(&status),
        mode: Mode::Act,
        here: &Here::Host("host1".into()),
        doors: BTreeMap::new(),
        versions: BTreeMap::from([
            ("host1".into(), "9.2.11".into()),
            ("secret-host".into(), "hunter2".into()),
        ]),
    };
    let bundle = Bundle::new(&input, anonymiser);
    let text = serde_json::to_string_pretty(&bundle).unwrap();
    (bundle, text)
}

fn observation(moment: Moment) -> Observation {
    let mut seen = Observation::blank(moment);
    seen.cluster = Some("git.example.org".into());
    seen.config_version = Some(9);
    seen.hosts.insert("host1".into(), host("host1", true));
    seen.hosts.insert("secret-host".into(), host("secret-node", true));
    seen.guests.insert(
        Vmid(201),
        ObservedGuest {
            name: Some("secret-guest".into()),
            tags: BTreeSet::from(["secret-tag".to_owned()]).into(),
            pool: Some("secret-pool".into()),
            lock: Some("hunter2".into()),
            memory_bytes: Some(2 << 30),
            ha: Some("hunter2".into()),
            ..ObservedGuest::plain(GuestKind::Vm, "secret-host".into(), RunState::Running)
        },
    );
    seen.storages.push(ObservedStorage {
        host: "host1".into(),
        name: "secret-storage".into(),
        kind: Some("nfs".into()),
        shared: true,
        content: spot_model::StorageContent::ANY,
        available: true,
        free_bytes: None,
    });
    seen.gaps.push(spot_model::Gap {
        what: "https://192.168.7.13:8006".into(),
        why: "hunter2 is refused at 2001:db8::7".into(),
    });

    seen
}

fn journal(at: Timestamp) -> Vec<Entry> {
    vec![
        Entry::Started {
            version: "0.1.0".into(),
            mode: "act".into(),
            holder: "secret-host process 7".into(),
            term: 1,
            alive: None,
            after_boot: false,
        },
        Lease {
            until: Some("2026-11-28T12:00:00Z".parse().unwrap()),
            because: Some("hunter2 at 192.168.7.13".into()),
            by: "ada@example.org".into(),
            ..Lease::default()
        }
        .granted(&"secret-host".into()),
        Entry::WakeProven { host: "secret-host".into(), print: "a8:a1:59:0d:0e:0f".into() },
        Entry::Blocked {
            code: "unseen".into(),
            host: Some("secret-host".into()),
            guest: None,
            sentence: "https://ada@example.org@192.168.7.13 hunter2".into(),
            for_seconds: None,
        },
        Entry::GuestKnown {
            guest: Vmid(201),
            name: Some("secret-guest".into()),
            memory_bytes: Some(1),
        },
        Entry::PolicyApplied {
            commit: "0123456789ab".into(),
            author: Some("ada@example.org".into()),
            subject: Some("hunter2".into()),
            committed: Some(at),
            rewritten: false,
            changes: vec!["secret-host: hunter2".into()],
        },
        Entry::GuestStopped {
            guest: Vmid(201),
            kind: GuestKind::Vm,
            host: "secret-host".into(),
            how: StopCause::Hibernated,
            beside: std::collections::BTreeSet::new(),
            not_moved: None,
            stays_off: false,
        },
        Entry::BackupJobs {
            jobs: vec![BackupJob {
                repeats: false,
                has_script: false,
                stops_guests: false,
                inherits_mode: false,
                inherits_storage: false,
                fleecing: None,
                id: "backup-hunter2".into(),
                storage: Some("secret-storage".into()),
                schedule: "sat 02:30".into(),
                node: Some("secret-host".into()),
                enabled: true,
                next_run: Some(at),
                whose: BackupSelection::Pool("secret-pool".into()),
            }],
        },
        Entry::WakeFailed { host: "secret-host".into(), attempts: 5, no_sender: false },
        Entry::PolicyRefused { sentence: "git.example.org hunter2".into() },
        Entry::OtherInstanceSeen {
            upid: "UPID:secret-node:ada@example.org:".into(),
            what: "hunter2".into(),
            before_start: false,
        },
    ]
}

/// The ledger that results from `journal`, and its entries as they are stored.
fn replayed(journal: Vec<Entry>, at: Timestamp) -> (Ledger, Vec<StoredEntry>) {
    let mut ledger = Ledger::default();
    let mut entries = Vec::new();
    for (seq, entry) in (1..).zip(journal) {
        spot_planner::detect::apply(&mut ledger, at, &entry).unwrap();
        entries.push(StoredEntry {
            seq,
            at,
            monotonic: std::time::Duration::ZERO,
            cluster: "git.example.org".into(),
            term: 1,
            kind: serde_json::to_value(&entry).unwrap()["entry"].as_str().unwrap().into(),
            host: Some("secret-host".into()),
            guest: None,
            entry,
        });
    }

    (ledger, entries)
}

fn policy_files() -> PolicyRevision {
    let file = PolicyFile { name: "/home/ada@example.org/p.yaml".into(), text: POLICY.into() };
    let files = PolicyRevision { files: vec![file], faults: vec![], commit: "hunter2".into() };
    assert!(!files.read().refused(), "{:?}", files.read().faults);
    files
}

fn status_of(policy: &Policy, seen: &Observation, ledger: &Ledger) -> Status {
    let plan = spot_planner::plan::plan(policy, seen, ledger, seen.at, &PreviousTurn::default());
    let service_state = spot_planner::status::ServiceState {
        cluster: "git.example.org".into(),
        mode: Mode::Act,
        here: Here::Host("host1".into()),
        policy: spot_planner::status::PolicyView::remembered(ledger),
        price: None,
        trouble: None,
    };
    Status::of(Some(policy), seen, ledger, &plan, &service_state)
}

#[test]
fn a_bundle_contains_no_planted_secret() {
    let (_, text) = bundle();
    for planted in PLANTED {
        assert!(!text.contains(planted), "{planted} has leaked into {text}");
    }

    // What a replay needs is still there.
    for kept in [
        "lease_granted",
        "\"unseen\"",
        "Europe/Berlin",
        "0 9 * * Sat",
        "host-2",
        "9.2.11",
        "sat 02:30",
    ] {
        assert!(text.contains(kept), "{kept} is missing from {text}");
    }
}

#[test]
fn the_shapes_of_the_ledger_name_only_fields_that_it_has() {
    // `woken` is serialised only if it is set.
    let record = HostRecord { woken: true, ..HostRecord::default() };

    for (shape, document) in
        [(shapes::LEDGER, json!(Ledger::default())), (shapes::HOST_RECORD, json!(record))]
    {
        let shapes::Shape::Fields(fields) = shape else { panic!("it is an object") };
        for (key, _) in fields {
            assert!(document.get(*key).is_some(), "{key} is missing from {document}");
        }
    }
}

#[test]
fn a_bundle_has_the_leases_and_failures_of_a_host_without_users() {
    let (bundle, _) = bundle();
    let host = &bundle.ledger["hosts"]["host-2"];

    assert_eq!(host["failures"]["wake"]["times"], 5);
    assert_eq!(host["leases"][0]["until"], "2026-11-28T12:00:00Z");
    assert_eq!(host["leases"][0].get("by"), None);
}

#[test]
fn a_bundle_says_how_a_host_went_off() {
    let at = Timestamp::UNIX_EPOCH;
    let off = OffRecord { at, by: LeaveCause::Vanished, gone: None, in_order: false };
    let record = HostRecord { off: Some(off), ..HostRecord::default() };

    let kept = Anonymiser::new(Naming::Anonymous).filter(&shapes::HOST_RECORD, &json!(record));

    assert_eq!(kept["member"], false);
    assert_eq!(kept["off"], json!({ "at": at, "by": "vanished", "in_order": false }));
}

#[test]
fn a_bundle_can_be_replayed() {
    let (_, text) = bundle();
    let bundle: Bundle = serde_json::from_str(&text).unwrap();

    let policy = bundle.policy().unwrap();
    let host = HostName::from("host-2");
    let settings = policy.host(&host).unwrap();
    assert_eq!(
        (settings.tier, settings.min_on.as_secs(), settings.node.as_str()),
        (Tier::High, 1200, "node-1")
    );
    let (name, opening) = policy.next_opening(&host, bundle.at, &[]).unwrap();
    assert_eq!((name, opening.opens.to_string().as_str()), ("policy-1", "2026-12-05T08:00:00Z"));

    let world = World::read(&bundle.world()).unwrap();
    let has_guest = world.guest(Vmid(201)).is_some();
    assert!(has_guest && world.host(&host).is_some() && world.start() == bundle.at);
    assert_eq!(bundle.here(), Here::Host("host-1".into()));

    let mut ledger = Ledger::default();
    for entry in bundle.entries(&policy) {
        spot_planner::detect::apply(&mut ledger, bundle.at, &entry).unwrap();
    }
    assert!(!ledger.host(&host).leases.is_empty());
    assert_eq!(
        ledger.host(&host).proof,
        Some(settings.wake_fingerprint()),
        "proven by its made-up MAC"
    );

    let (last, how) = ledger.guests[&Vmid(201)].stopped().expect("spot is to start it again");
    assert_eq!((&last.host, how), (&host, StopCause::Hibernated));
    assert_eq!(ledger.host(&host).failure(AttemptKind::Wake).unwrap().times, 5);
    assert!(bundle.describe().contains("1 stopped guest"), "{}", bundle.describe());
}

#[test]
fn with_real_names_a_bundle_becomes_a_story() {
    let (mut bundle, text) = bundle_with(Anonymiser::new(Naming::Real));
    let written = bundle.at;
    let hours = std::time::Duration::from_hours;
    bundle.state.with_known_boot = vec!["host1".into()];
    bundle.state.came_up = [("host1".into(), written - hours(5))].into();
    for secret in ["192.168.7.13", "ada@example.org"] {
        assert!(!text.contains(secret), "{secret} has leaked into {text}");
    }

    let story = "home: mine.json\nbegins: Mon 07:30\nevents: [{ at: Mon 08:00, up: secret-host }]\n\
                 ends: Mon 12:00\nexpect: [{ at: Mon 09:00, on: [secret-host], running: [201] }]\n";
    let file = PolicyFile { name: "story.yaml".into(), text: story.into() };
    let home = std::cell::Cell::new(Some(bundle.into_home()));
    let bundles = |_: &str| home.take().ok_or_else(|| "it is read once".to_owned());
    let reading = spot_story::Story::read(&file, &bundles);
    assert_eq!(reading.faults, []);
    let home = reading.story.expect("no fault refuses it").home();

    // The lease ends two hours after the bundle was written.
    let ends = home.initial_entries.iter().find_map(|entry| match entry {
        Entry::LeaseOrPause { until, .. } => *until,
        _ => None,
    });
    let begins = home.world.start();
    assert!((written..written + hours(7 * 24)).contains(&begins), "it begins at {begins}");
    assert_eq!(ends, Some(begins + hours(2)));

    let booted = home.initial_entries.iter().find_map(|entry| match entry {
        Entry::HostUp { booted, .. } => Some(*booted),
        _ => None,
    });
    assert_eq!(booted, Some(begins - hours(5)));
}

#[test]
fn an_incomplete_bundle_is_refused_in_one_sentence() {
    let (_, text) = bundle();
    assert!(Bundle::parse(text.as_bytes()).is_ok());

    let refused = |text: &str| Bundle::parse(text.as_bytes()).unwrap_err();
    assert!(refused(&text[..text.len() / 2]).contains("was not copied completely"));
    assert!(refused("").contains("is not a bundle"));
    assert!(refused("{\"data\": []}").contains("is not a bundle"));
    assert!(refused("PK\u{3}\u{4}").contains("is not a bundle"));

    let newer = refused(&text.replacen("\"version\": 1", "\"version\": 2", 1));
    assert!(newer.contains("of version 2, written by spot"), "{newer}");
    let changed = refused(&text.replacen("\"standing\": {", "\"standing\": 7, \"other\": {", 1));
    assert!(changed.contains("was edited"), "{changed}");
}

#[test]
fn an_address_is_not_taken_for_a_schedule() {
    for text in ["192.168.7.13", "a8:a1:59:0d:0e:0f", "2001:db8::7", "hunter2", "ada@example.org"] {
        assert!(!shapes::is_schedule(text), "{text}");
    }
    for text in ["0 9 * * Sat", "*/5 * * * *", "10h", "sat 02:30", "02:30"] {
        assert!(shapes::is_schedule(text), "{text}");
    }
}

#[test]
fn replaced_names_keep_their_meaning() {
    let mut anonymiser = Anonymiser::new(Naming::Anonymous);
    let mac = anonymiser.alias(NameKind::Mac, "A8-A1-59-00-00-02");
    assert_eq!(mac, anonymiser.alias(NameKind::Mac, "a8:a1:59:00:00:02"));
    assert_eq!(anonymiser.alias(NameKind::Tag, "NAS"), anonymiser.alias(NameKind::Tag, "nas"));
    assert_eq!(anonymiser.alias(NameKind::Tag, "spot-stay"), "spot-stay");
}

#[test]
fn a_name_in_a_condition_is_replaced() {
    let mut anonymiser = Anonymiser::new(Naming::Anonymous);
    for (condition, expected) in [
        ("presence == alice", "signal-1 = value-1"),
        ("presence != alice", "signal-1 != value-1"),
        ("presence = Alice", "signal-1 = value-1"),
        ("presence = bob", "signal-1 = value-2"),
        ("mains = battery", "signal-2 = battery"),
        ("builds > 0.5", "signal-3 > 0.5"),
    ] {
        assert_eq!(anonymiser.filter(&shapes::Shape::Condition, &json!(condition)), expected);
    }

    let real =
        Anonymiser::new(Naming::Real).filter(&shapes::Shape::Condition, &json!("presence = alice"));
    assert_eq!(real, "presence = alice");
}
