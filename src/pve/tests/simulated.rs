//! The live backend with the simulated cluster, where requests take effect.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use spot_backend::Backend;
use spot_model::request::{Migration, Request, RequestResult};
use spot_model::{
    Answer, GuestKind, HostName, Observation, Question, RunState, TaskKind, Vmid, WolTarget,
};
use spot_sim::{LeapClock, Log, MemoryTransport, MemoryWaker, SharedWorld, World};

use super::alone;
use crate::{Endpoint, Endpoints, PveBackend};

struct Home {
    backend: PveBackend,
    world: SharedWorld,
}

impl Home {
    fn new() -> Home {
        Home::of(World::reference(), Arc::new(|_| {}))
    }

    /// Every request served is added to `log`.
    fn of(world: World, log: Log) -> Home {
        let clock = LeapClock::new(world.start());
        let endpoint = |host: &spot_sim::power::Host| {
            (host.name.clone(), Endpoint { node: host.node.clone(), has_url: true, fixed: true })
        };
        let hosts = world.hosts().map(endpoint).collect();

        let world = world.share(&clock);
        let transport = MemoryTransport::new(world.clone(), clock.clone()).logging(log);
        let waker = MemoryWaker::new(world.clone());
        let prefer = vec!["host1".into()];
        let endpoints = Endpoints { hosts, prefer, token: "spot@pve!spot".into() };
        Home { backend: PveBackend::new(transport, waker, clock, endpoints), world }
    }

    async fn wait(&self, seconds: u64) {
        let at = self.backend.now().plus(Duration::from_secs(seconds));
        self.backend.wait_until(at).await;
    }

    /// Asks until `question` is answered; 20 turns of 3 s are enough for a report.
    async fn answer(&mut self, question: Question) -> Answer {
        let began = self.backend.now();
        for _ in 0..20 {
            let seen = self.backend.observe(std::slice::from_ref(&question)).await;
            if let Some(stamped) = seen.answers.get(&question).filter(|s| s.asked >= began) {
                return stamped.answer.clone().unwrap_or_else(|gap| panic!("{gap}"));
            }
            self.wait(3).await;
        }
        panic!("{question:?} is never answered");
    }

    /// Observes every 5 s until `condition` holds, for 10 minutes at most.
    async fn until(&mut self, condition: impl Fn(&Observation) -> bool) -> Observation {
        for _ in 0..120 {
            let seen = self.backend.observe(&[]).await;
            if condition(&seen) {
                return seen;
            }
            self.wait(5).await;
        }
        panic!("it never comes true");
    }
}

fn member(seen: &Observation, host: &str) -> Option<bool> {
    seen.hosts[&HostName::from(host)].member
}

#[test]
fn the_reference_home_is_observed_completely() {
    alone(async {
        let mut home = Home::new();
        let seen = home.backend.observe(&[]).await;
        assert!(seen.is_complete(), "{:?}", seen.gaps);
        assert_eq!((seen.quorate, seen.cluster.as_deref()), (Some(true), Some("homelab")));
        assert_eq!(seen.seen_from, Some("host1".into()));
        assert_eq!((member(&seen, "host2"), member(&seen, "host3")), (Some(true), Some(false)));
        assert_eq!(seen.guests.len(), 6);
        assert_eq!(seen.guests[&Vmid(301)].kind, GuestKind::Ct);
    });
}

#[test]
fn storages_with_the_content_types_of_pve_9_3_hold_guest_disks() {
    // The server of all storages is off.
    let world = "
hosts:
  - { name: host1, votes: 3, version: '9.3.1' }
  - { name: host2, version: '9.2.11' }
  - { name: host3, state: off }
storages:
  - { name: classic, shared: true, kind: nfs, served_by: host3, content: images }
  - { name: containers, shared: true, kind: nfs, served_by: host3, content: 'backup,ct-vol' }
  - { name: dumps, shared: true, kind: nfs, served_by: host3, content: 'backup,iso' }
  - { name: states, shared: true, kind: nfs, served_by: host3, content: vm-state }
  - { name: vms, shared: true, kind: nfs, served_by: host3, content: vm-vol }
";
    let for_guests = ["classic", "containers", "states", "vms"];

    alone(async {
        let mut home = Home::of(World::read(world).unwrap(), Arc::new(|_| {}));
        let seen = home.backend.observe(&[]).await;
        assert_eq!(seen.shared_disk_storages(), for_guests.into());

        for (host, missing) in [("host1", for_guests.as_slice()), ("host2", ["classic"].as_slice())]
        {
            let answer = home.answer(Question::Readiness(host.into())).await;
            let Answer::Readiness(readiness) = answer else { panic!("{answer:?}") };
            assert_eq!(readiness.storages_missing, missing, "{host}");
        }
    });
}

#[test]
fn evidence_and_live_lists_match_the_simulated_cluster() {
    alone(async {
        let mut home = Home::new();
        home.backend.observe(&[]).await;

        let Answer::Evidence(evidence) = home.answer(Question::Evidence("host1".into())).await
        else {
            panic!("another answer than asked for")
        };
        let votes: Vec<String> =
            evidence.members.iter().map(|(host, m)| format!("{host}={}", m.votes)).collect();
        assert_eq!(votes, ["host1=3", "host2=1"]);
        assert_eq!((evidence.expected, evidence.quorum, evidence.total), (5, 3, 4));

        let listed = evidence.guests.as_ref().unwrap();
        let Answer::LiveGuests(live) = home.answer(Question::LiveGuests("host1".into())).await
        else {
            panic!("another answer than asked for")
        };
        assert_eq!(listed.keys().collect::<Vec<_>>(), live.keys().collect::<Vec<_>>());
        assert!(live.values().all(|guest| guest.status == RunState::Running));

        for question in [
            Question::Readiness("host2".into()),
            Question::Membership("host2".into()),
            Question::Permissions,
            Question::ConfiguredVotes,
            Question::Guest(Vmid(201)),
            Question::Guest(Vmid(301)),
        ] {
            home.answer(question).await;
        }

        // PVE forwards the question to the guest's host, which is off.
        let asleep = Question::Guest(Vmid(202));
        let seen = home.backend.observe(std::slice::from_ref(&asleep)).await;
        let told = seen.answers.get(&asleep).map(|stamped| stamped.answer.is_err());
        assert_ne!(told, Some(false));
    });
}

#[test]
fn a_host_is_woken_gets_a_guest_is_drained_and_powers_off() {
    alone(async {
        let mut home = Home::new();
        let target = WolTarget {
            mac: "a8:a1:59:00:00:03".parse().unwrap(),
            broadcast: None,
            interface: None,
            password_credential: None,
            relay: None,
        };
        let wake = Request::Wake { host: "host3".into(), targets: vec![target], step: None };
        assert!(matches!(
            home.backend.perform(&wake).await,
            RequestResult::Sent { packets: 1, .. }
        ));
        home.until(|seen| member(seen, "host3") == Some(true)).await;

        let readiness = Question::Readiness("host3".into());
        let mut ready = false;
        for _ in 0..20 {
            let seen = home.backend.observe(std::slice::from_ref(&readiness)).await;
            let answer = seen.answers.get(&readiness).map(|stamped| &stamped.answer);
            ready = matches!(answer, Some(Ok(Answer::Readiness(host3))) if host3.ready());
            if ready {
                break;
            }
            home.wait(5).await;
        }
        assert!(ready, "host3 serves");

        for (from, to) in [("host2", "host3"), ("host3", "host2")] {
            let migrate = Request::Migrate {
                guest: Vmid(201),
                kind: GuestKind::Vm,
                from: from.into(),
                to: to.into(),
                how: Migration::Live,
                local_disks: false,
                bandwidth: None,
                timeout_seconds: None,
            };
            let answered = home.backend.perform(&migrate).await;
            let RequestResult::Accepted { task: Some(upid) } = answered else {
                panic!("{answered:?}")
            };

            home.until(|seen| {
                let guest = &seen.guests[&Vmid(201)];
                guest.host == to.into() && guest.lock.is_none()
            })
            .await;
            let Answer::Task(Some(task)) = home.answer(Question::Task(upid)).await else {
                panic!("the task is known where it ran")
            };
            assert_eq!(task.succeeded(), Some(true));
        }

        let off = Request::PowerOff { host: "host3".into() };
        assert_eq!(home.backend.perform(&off).await, RequestResult::Accepted { task: None });
        let seen = home.until(|seen| member(seen, "host3") == Some(false)).await;
        assert_eq!(seen.quorate, Some(true));

        let again = home.backend.perform(&off).await;
        assert!(matches!(again, RequestResult::Undelivered { .. }), "{again:?}");

        let tally = home.world.lock().unwrap().tally();
        assert_eq!((tally.wakes, tally.power_offs, tally.migrations), (1, 1, 2));
        assert!(tally.promises_broken.is_empty(), "{:?}", tally.promises_broken);
    });
}

fn by_relay(relay: &str) -> WolTarget {
    WolTarget {
        mac: "a8:a1:59:00:00:03".parse().unwrap(),
        broadcast: None,
        interface: None,
        password_credential: None,
        relay: Some(relay.into()),
    }
}

#[test]
fn a_relay_sends_pves_wake_packet_as_a_second_path() {
    alone(async {
        let mut home = Home::new();
        let wake = |target: WolTarget| Request::Wake {
            host: "host3".into(),
            targets: vec![target],
            step: None,
        };

        // Before the first look the relay is assumed to be up.
        let RequestResult::Sent { packets, via, failures } =
            home.backend.perform(&wake(by_relay("host2"))).await
        else {
            panic!("it is sent")
        };
        assert_eq!((packets, via.as_slice()), (2, &["vmbr0".into(), "host2 as relay".into()][..]));
        assert_eq!(failures, Vec::<String>::new());

        home.until(|seen| member(seen, "host3") == Some(true)).await;
        assert_eq!(home.world.lock().unwrap().tally().wakes, 1);
    });
}

#[test]
fn a_failing_relay_is_reported_and_the_wake_continues() {
    alone(async {
        let mut home = Home::new();
        home.backend.observe(&[]).await;
        let cases = [
            ("host9", "a8:a1:59:00:00:03", "spot.yaml names no address for it"),
            ("host3", "a8:a1:59:00:00:03", "it is not up"),
            ("host1", "a8:a1:59:00:00:77", "PVE knows host3 by the address `a8:a1:59:00:00:03`"),
        ];

        for (relay, mac, told) in cases {
            let mut target = by_relay(relay);
            target.mac = mac.parse().unwrap();
            let wake = Request::Wake { host: "host3".into(), targets: vec![target], step: None };
            let RequestResult::Sent { packets: 1, failures, .. } =
                home.backend.perform(&wake).await
            else {
                panic!("our own packet is sent anyway")
            };
            assert!(failures[0].contains(told), "{failures:?}");
        }
    });
}

#[test]
fn renamed_hosts_take_effect_at_once() {
    alone(async {
        let mut home = Home::new();

        let host2 = HostName::from("host2");
        let task =
            serde_json::json!({ "task": { "host": "host2", "kind": "aptupdate", "for": "10m" } });
        home.world.lock().unwrap().apply_event(&serde_json::from_value(task).unwrap());
        let seen = home.backend.observe(&[]).await;
        assert_eq!((member(&seen, "host2"), &seen.tasks[0].host), (Some(true), &host2));

        let mut backend = home.backend;
        // Node names in spot.yaml take precedence over the policies.
        backend.name_nodes(&[("host2".into(), "other".into())].into());
        assert_eq!(member(&backend.observe(&[]).await, "host2"), Some(true));

        let free = |(host, endpoint): (&HostName, &Endpoint)| {
            (host.clone(), Endpoint { fixed: false, ..endpoint.clone() })
        };
        let hosts = backend.context.endpoints().hosts.iter().map(free).collect();
        let endpoints = Endpoints { hosts, ..(*backend.context.endpoints()).clone() };
        *backend.context.endpoints.borrow_mut() = std::rc::Rc::new(endpoints);

        backend
            .name_nodes(&[("big".into(), "host2".into()), ("host2".into(), "other".into())].into());
        let seen = backend.observe(&[Question::Membership("host2".into())]).await;
        assert_eq!(member(&seen, "big"), Some(true), "{:?}", seen.hosts);
        assert_eq!(seen.tasks[0].host, "big".into(), "the same list, but another name");
        assert_eq!(seen.hosts[&HostName::from("host2")].member, None);

        let membership = &seen.answers[&Question::Membership(host2)];
        let why = &membership.answer.as_ref().unwrap_err().why;
        assert!(why.contains("the address of host2 in spot.yaml is big's"), "{why}");
    });
}

#[test]
fn a_wrong_secret_is_a_gap_with_its_remedy() {
    alone(async {
        let home = Home::new();
        let world = home.world.clone();
        let start = world.lock().unwrap().start();
        let clock = LeapClock::new(start);
        let transport =
            MemoryTransport::new(world.clone(), clock.clone()).asking_as("spot@pve!spot", "wrong");
        let hosts =
            [("host1".into(), Endpoint { node: "host1".into(), has_url: true, fixed: true })]
                .into();
        let endpoints = Endpoints { hosts, prefer: Vec::new(), token: "spot@pve!spot".into() };
        let mut backend = PveBackend::new(transport, MemoryWaker::new(world), clock, endpoints);

        let seen = backend.observe(&[]).await;
        assert!(!seen.is_complete());
        assert!(seen.gaps[0].why.contains("does not accept the token spot@pve!spot"), "{seen:?}");
        assert_eq!(seen.refused_token.as_deref(), Some("spot@pve!spot"));
    });
}

/// Two hosts of these releases, each with a running and a stopped guest of both kinds.
fn of_releases(first: &str, second: &str) -> World {
    World::read(&format!(
        "
hosts:
  - {{ name: host1, votes: 2, version: '{first}', mac: 'a8:a1:59:00:00:01' }}
  - {{ name: host2, votes: 1, version: '{second}', mac: 'a8:a1:59:00:00:02' }}
storages: [{{ name: nas, shared: true, kind: nfs }}, {{ name: local-lvm }}]
guests:
  - {{ vmid: 101, kind: vm, name: a, host: host1, disks: [{{ storage: nas }}] }}
  - {{ vmid: 102, kind: vm, name: b, host: host1, disks: [{{ storage: local-lvm }}] }}
  - {{ vmid: 103, kind: vm, name: c, host: host1, state: stopped, disks: [{{ storage: nas }}] }}
  - {{ vmid: 201, kind: ct, name: d, host: host1, disks: [{{ storage: nas }}] }}
  - {{ vmid: 202, kind: ct, name: e, host: host2, state: stopped, disks: [{{ storage: nas }}] }}
backups: [{{ id: nightly, schedule: '23:00', storage: nas, all: 1 }}]
"
    ))
    .unwrap()
}

/// PVE rejects parameters and calls that its release does not have. `spot` uses none that any
/// release since 7.4 lacks, except for two reads.
#[test]
fn requests_fit_every_pve_release() {
    let releases = [
        ("7.4-17", "7.4-17"),
        ("8.1.4", "8.1.4"),
        ("8.4.21", "8.4.21"),
        ("9.0.3", "9.0.3"),
        ("9.2.11", "9.2.11"),
        // During an upgrade the releases are mixed.
        ("7.4-17", "8.4.21"),
        ("9.2.11", "8.4.21"),
    ];
    for (first, second) in releases {
        alone(async move {
            let served = Arc::new(Mutex::new(Vec::new()));
            let log = served.clone();
            let mut home = Home::of(
                of_releases(first, second),
                Arc::new(move |line| {
                    log.lock().unwrap().push((
                        line.status,
                        format!("{} {} {:?}", line.method, line.path, line.form),
                    ));
                }),
            );

            let seen = home.backend.observe(&[]).await;
            assert!(seen.is_complete(), "{first}, {second}: {:?}", seen.gaps);

            let hosts = ["host1", "host2"].map(HostName::from);
            let of_hosts = hosts.iter().flat_map(|host| {
                [
                    Question::Evidence(host.clone()),
                    Question::LiveGuests(host.clone()),
                    Question::Membership(host.clone()),
                    Question::Device(host.clone()),
                    Question::Readiness(host.clone()),
                    Question::WakeAddress(host.clone()),
                    Question::Ceph(host.clone()),
                ]
            });
            let of_guests = [101, 102, 103, 201, 202].map(|vmid| Question::Guest(Vmid(vmid)));
            let others = [
                Question::Permissions,
                Question::ConfiguredVotes,
                Question::BackupJobs,
                Question::Replications,
                Question::HaStatus,
                Question::Storages,
            ];
            for question in of_hosts.chain(of_guests).chain(others) {
                home.answer(question).await;
            }

            let host1 = &hosts[0];
            let host2 = &hosts[1];
            let migrate = |guest: u32, kind, how, local_disks, bandwidth| Request::Migrate {
                guest: Vmid(guest),
                kind,
                from: host1.clone(),
                to: host2.clone(),
                how,
                local_disks,
                bandwidth,
                timeout_seconds: (how == Migration::Restart).then_some(90),
            };
            let vm = GuestKind::Vm;
            let ct = GuestKind::Ct;
            let start = Request::StartGuest { guest: Vmid(202), kind: ct, host: host2.clone() };
            let stop = |guest: u32, kind| Request::ShutDownGuest {
                guest: Vmid(guest),
                kind,
                host: host2.clone(),
                timeout_seconds: 60,
            };

            for request in [
                migrate(101, vm, Migration::Live, false, Some(50 << 20)),
                migrate(102, vm, Migration::Live, true, None),
                migrate(103, vm, Migration::Offline, false, None),
                migrate(201, ct, Migration::Restart, false, Some(50 << 20)),
                start,
                stop(202, ct),
                stop(101, vm),
                Request::Hibernate { guest: Vmid(102), host: host2.clone() },
                Request::PowerOff { host: host2.clone() },
            ] {
                let answered = home.backend.perform(&request).await;
                assert!(
                    matches!(answered, RequestResult::Accepted { .. }),
                    "{first}, {second}: {request:?}: {answered:?}"
                );
                home.until(|seen| seen.tasks.iter().all(|task| !task.running())).await;
            }

            let mut served = served.lock().unwrap().clone();
            // Both live migrations keep their connections where both hosts can do that.
            let keeping = served.iter().filter(|(_, call)| call.contains("with-conntrack-state"));
            let expected = if first.starts_with('9') && second.starts_with('9') { 2 } else { 0 };
            assert_eq!(keeping.count(), expected, "{first}, {second}");

            served.retain(|(status, _)| matches!(status, 400 | 501));
            for (status, call) in &served {
                let container = call.starts_with("GET ") && call.contains("/lxc/");
                assert!(
                    *status == 501
                        && (container && call.contains("/migrate ")
                            || call.contains("/capabilities/qemu/migration ")),
                    "{first}, {second}: {status} {call}"
                );
            }

            // The call is used wherever it is available.
            assert_eq!(served.is_empty(), first.starts_with('9') && second.starts_with('9'));
        });
    }
}

impl Home {
    /// Carries out an event, which is written as in a script.
    fn apply(&self, event: &str) {
        let event: spot_sim::Event = serde_json::from_str(event).unwrap();
        self.world.lock().unwrap().apply_event(&event);
    }
}

/// The tasks of host2, oldest first, each as its type and its starter.
fn starters(seen: &Observation) -> Vec<String> {
    let mut tasks: Vec<_> =
        seen.tasks.iter().filter(|task| task.host.as_str() == "host2").collect();
    tasks.sort_by_key(|task| (task.started, task.upid.clone()));

    tasks
        .into_iter()
        .map(|task| format!("{} {:?}", task.label.split(' ').next().unwrap(), task.starter))
        .collect()
}

fn has_ended(seen: &Observation, kind: TaskKind) -> bool {
    seen.tasks.iter().any(|task| task.kind == kind && !task.running())
}

/// host2 has an ordinary guest, and one of the HA manager that is slow to shut down.
fn with_an_ha_guest() -> World {
    let text = "hosts: [{ name: host1, votes: 2 }, { name: host2 }]
guests:
  - { vmid: 100, kind: vm, host: host2, onboot: true }
  - { vmid: 101, kind: vm, host: host2, ha: started, shutdown_seconds: 50 }
";
    World::read(text).unwrap()
}

#[test]
fn bulk_actions_of_root_belong_to_a_person_and_are_checked_once() {
    alone(async {
        let requests = Arc::new(Mutex::new(0));
        let counted = requests.clone();
        let mut home =
            Home::of(with_an_ha_guest(), Arc::new(move |_| *counted.lock().unwrap() += 1));
        let host2 = HostName::from("host2");

        home.apply(r#"{"bulk_shutdown":{"host":"host2"}}"#);
        home.until(|seen| seen.is_shutting_down(&host2)).await;
        let seen = home.until(|seen| has_ended(seen, TaskKind::StopAll)).await;
        assert!(!seen.is_shutting_down(&host2));

        home.apply(r#"{"bulk_start":{"host":"host2"}}"#);
        home.until(|seen| has_ended(seen, TaskKind::StartAll)).await;
        home.wait(60).await;
        *requests.lock().unwrap() = 0;
        let seen = home.backend.observe(&[]).await;
        let expected = ["stopall Person", "qmshutdown Person", "startall Person", "qmstart Person"];
        assert_eq!(starters(&seen), expected);
        assert_eq!(*requests.lock().unwrap(), 3);
    });
}

#[test]
fn a_reboot_belongs_to_pve_although_an_ha_guest_outlasts_its_stopall() {
    for keeps_uptime in [false, true] {
        alone(async move {
            let mut home = Home::of(with_an_ha_guest(), Arc::new(|_| {}));
            if keeps_uptime {
                home.apply(r#"{"keeps_uptime":"host2"}"#);
            }
            home.apply(r#"{"reboot":"host2"}"#);
            let seen = home.until(|seen| has_ended(seen, TaskKind::StopAll)).await;
            assert_eq!(seen.guests[&Vmid(101)].status, RunState::Running);
            assert!(seen.is_shutting_down(&"host2".into()));

            home.until(|seen| has_ended(seen, TaskKind::StartAll)).await;
            home.wait(30).await;
            // A second `startall` is a person's, however soon after the boot.
            home.apply(r#"{"bulk_start":{"host":"host2","guests":[100]}}"#);
            home.wait(30).await;
            let seen = home.backend.observe(&[]).await;

            let found = starters(&seen);
            let shutdown = ["stopall System", "qmshutdown System", "qmshutdown System"];
            assert_eq!(found[..3], shutdown, "{found:?}");
            assert_eq!(found[3..5], ["startall System", "qmstart System"], "{found:?}");
            assert_eq!(found.last().unwrap(), "startall Person", "{found:?}");
            assert!(!seen.is_shutting_down(&"host2".into()));
        });
    }
}

#[test]
fn a_stopall_counts_as_a_shutdown_until_its_host_says_otherwise() {
    alone(async {
        let mut home = Home::of(with_an_ha_guest(), Arc::new(|_| {}));
        let host2 = HostName::from("host2");
        home.apply(r#"{"answers":{"path":"pvescheduler","times":2,"how":{"status":500}}}"#);
        home.apply(r#"{"bulk_shutdown":{"host":"host2"}}"#);

        let doubtful = home.until(|seen| has_ended(seen, TaskKind::StopAll)).await;
        assert!(doubtful.is_complete() && doubtful.is_shutting_down(&host2));

        let sure = home.until(|seen| !seen.is_shutting_down(&host2)).await;
        assert!((60..90).contains(&sure.at.since(doubtful.at).as_secs()));
    });
}
