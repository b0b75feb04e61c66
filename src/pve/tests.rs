//! The live backend with replies recorded from real servers, on a clock that jumps.

use jiff::Timestamp;
use spot_backend::{Call, Method, Reply, SentPackets, TransportError};
use spot_model::{Answer, ClockState, ReportedStatus, RunState, Vmid, WolTarget};
#[cfg(test)]
use spot_sim::{LeapClock, SimClock};

use super::*;

type Answers = BTreeMap<(String, String), (Duration, Result<Reply, TransportError>)>;

/// Replies by host and path; any other path returns 501. Every call is recorded.
#[derive(Clone)]
struct Recorded {
    clock: LeapClock,
    answers: Rc<RefCell<Answers>>,
    calls: Rc<RefCell<Vec<Call>>>,
    /// By host: calls in flight, and their maximum so far.
    in_flight: Rc<RefCell<BTreeMap<HostName, (usize, usize)>>>,
}

#[spot_backend::async_trait(?Send)]
impl Transport for Recorded {
    async fn send(&self, call: Call) -> Result<Reply, TransportError> {
        let key = (call.to.to_string(), call.path.clone());
        let (takes, answer) = self.answers.borrow().get(&key).cloned().unwrap_or_else(|| {
            let reason = format!("Method '{} {}' not implemented", call.method.as_str(), call.path);
            (Duration::ZERO, Ok(Reply { status: 501, reason, date: None, body: Vec::new() }))
        });

        let began = self.clock.now().monotonic;
        self.calls.borrow_mut().push(call.clone());
        {
            let mut in_flight = self.in_flight.borrow_mut();
            let (now, most) = in_flight.entry(call.to.clone()).or_default();
            *now += 1;
            *most = (*now).max(*most);
        }

        self.clock.pass_until(began + takes.min(call.limit)).await;
        self.in_flight.borrow_mut().get_mut(&call.to).unwrap().0 -= 1;

        if takes > call.limit {
            let seconds = call.limit.as_secs();
            return Err(TransportError::Lost(format!(
                "{} did not respond within {seconds} s",
                call.to
            )));
        }
        answer
    }
}

/// A waker that sends nothing.
#[derive(Clone)]
struct Mute;

#[spot_backend::async_trait(?Send)]
impl Waker for Mute {
    fn check_senders(&self, _targets: &WolTargets) -> SendErrors {
        SendErrors::new()
    }

    async fn send_wake_packets(&self, targets: &[WolTarget]) -> Result<SentPackets, String> {
        Ok(SentPackets { count: targets.len() as u32, interfaces: vec!["vmbr0".into()] })
    }
}

fn file(name: &str) -> Vec<u8> {
    let path = format!("{}/../../tests/recorded/client/{name}", env!("CARGO_MANIFEST_DIR"));
    std::fs::read(&path).unwrap_or_else(|why| panic!("{path}: {why}"))
}

fn body(bytes: Vec<u8>) -> Result<Reply, TransportError> {
    Ok(Reply { status: 200, reason: "OK".into(), date: None, body: bytes })
}

/// The recorded cluster of three hosts; every host answers at once.
struct Fixture {
    clock: LeapClock,
    transport: Recorded,
    backend: PveBackend,
}

const LIVE_QUORUM: &str = "/cluster/ha/status/manager_status";

const HOSTS: [(&str, &str); 3] = [("host1", "pve1"), ("host2", "pve2"), ("host3", "pve3")];

impl Fixture {
    fn new() -> Fixture {
        let hosts = HOSTS.map(|(host, node)| {
            (host.into(), Endpoint { node: node.into(), has_url: true, fixed: true })
        });
        Fixture::with(BTreeMap::from(hosts))
    }

    fn with(hosts: BTreeMap<HostName, Endpoint>) -> Fixture {
        // The recordings were made on this day; 1795408400 is just after their newest task.
        let clock = LeapClock::new(Timestamp::from_second(1_795_408_400).unwrap());
        let transport = Recorded {
            clock: clock.clone(),
            answers: Rc::default(),
            calls: Rc::default(),
            in_flight: Rc::default(),
        };
        let token = "spot@pve!spot".to_owned();
        let endpoints = Endpoints { hosts, prefer: vec!["host1".into(), "host2".into()], token };
        let backend = PveBackend::new(transport.clone(), Mute, clock.clone(), endpoints);
        let fixture = Fixture { clock, transport, backend };

        for (host, node) in HOSTS {
            fixture.says(host, "/cluster/status", status_of(node));
            fixture.says(host, LIVE_QUORUM, br#"{"data":{"quorum":{"quorate":"1"}}}"#.to_vec());
            fixture.says(host, "/cluster/resources", file("9.2-resources.json"));
            fixture.says(host, "/cluster/tasks", file("9.2-cluster-tasks.json"));
            fixture.says(host, "/cluster/config/nodes", file("9.2-config-nodes.json"));
            fixture.says(host, "/cluster/config/totem", file("9.2-config-totem.json"));
            fixture.says(host, "/access/permissions", file("9.2-permissions.json"));
            fixture.says(host, &format!("/nodes/{node}/status"), file("9.2-node-status.json"));
            fixture.says(host, &format!("/nodes/{node}/storage"), file("9.2-storage.json"));
            fixture.says(host, &format!("/nodes/{node}/tasks"), br#"{"data":[]}"#.to_vec());
            fixture.says(host, &format!("/nodes/{node}/qemu"), file("9.2-qemu.json"));
            fixture.says(host, &format!("/nodes/{node}/lxc"), br#"{"data":[]}"#.to_vec());
        }
        fixture
    }

    fn says(&self, host: &str, path: &str, bytes: Vec<u8>) {
        self.answers(host, path, 0, body(bytes));
    }

    fn answers(&self, host: &str, path: &str, seconds: u64, answer: Result<Reply, TransportError>) {
        let takes = Duration::from_secs(seconds);
        let key = (host.to_owned(), path.to_owned());
        self.transport.answers.borrow_mut().insert(key, (takes, answer));
    }

    /// The host no longer answers.
    fn cut(&self, host: &str, seconds: u64) {
        for ((name, _), answer) in self.transport.answers.borrow_mut().iter_mut() {
            if name == host {
                let why = format!("{host} cannot be reached: No route to host");
                *answer = (Duration::from_secs(seconds), Err(TransportError::Unreached(why)));
            }
        }
    }

    /// The paths requested since the last call, with their hosts.
    fn asked(&self) -> Vec<String> {
        let calls = std::mem::take(&mut *self.transport.calls.borrow_mut());
        calls.iter().map(|call| format!("{} {}", call.to, call.path)).collect()
    }

    async fn wait(&self, seconds: u64) {
        let at = self.backend.now().plus(Duration::from_secs(seconds));
        self.backend.wait_until(at).await;
    }

    async fn observe(&mut self, questions: &[Question]) -> Observation {
        let began = self.clock.now();
        let seen = self.backend.observe(questions).await;
        assert!(self.clock.now().since(began) <= OBSERVE_LIMIT, "an observation takes 5 s at most");
        seen
    }
}

/// `/cluster/status` as `node` would return it.
fn status_of(node: &str) -> Vec<u8> {
    let text = String::from_utf8(file("9.2-cluster-status.json")).unwrap();
    let mut answer: serde_json::Value = serde_json::from_str(&text).unwrap();
    for entry in answer["data"].as_array_mut().unwrap() {
        if entry["type"] == "node" {
            entry["local"] = serde_json::json!(i32::from(entry["name"] == node));
        }
    }
    serde_json::to_vec(&answer).unwrap()
}

fn alone<F: Future>(future: F) -> F::Output {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    tokio::task::LocalSet::new().block_on(&runtime, future)
}

fn refused(status: u16, reason: &str) -> Result<Reply, TransportError> {
    Ok(Reply { status, reason: reason.into(), date: None, body: Vec::new() })
}

#[test]
fn the_quiet_look_takes_three_requests_to_one_host() {
    alone(async {
        let mut fixture = Fixture::new();
        let seen = fixture.observe(&[]).await;

        let three = ["host1 /cluster/status", "host1 /cluster/resources", "host1 /cluster/tasks"];
        assert_eq!(fixture.asked(), three);
        assert!(seen.is_complete() && seen.gaps.is_empty(), "{:?}", seen.gaps);
        assert_eq!((seen.cluster.as_deref(), seen.quorate), (Some("realtest"), Some(true)));
        assert_eq!(seen.config_version, Some(3));
        assert_eq!(seen.seen_from, Some("host1".into()));
        assert_eq!(seen.clock, ClockState::Synchronised);
        assert_eq!(seen.members().len(), 3);

        let host3 = &seen.hosts[&HostName::from("host3")];
        assert_eq!((host3.node.as_str(), host3.reported), ("pve3", ReportedStatus::Online));
        assert_eq!(host3.uptime_seconds, Some(5841));

        let web = &seen.guests[&Vmid(100)];
        assert_eq!((web.host.as_str(), &web.status), ("host1", &RunState::Running));
        assert_eq!(web.tags.iter().collect::<Vec<_>>(), ["prod", "web"]);
        assert_eq!(seen.guests[&Vmid(200)].kind, GuestKind::Ct);
        assert_eq!(seen.storages.iter().filter(|s| s.shared).count(), 3);
        assert_eq!(seen.tasks[0].host, "host2".into());
        assert!(seen.tasks[0].label.ends_with("root@pam!full"), "{:?}", seen.tasks[0]);
        assert_eq!(seen.tasks[0].succeeded(), Some(true));
    });
}

#[test]
fn the_live_quorum_overrides_the_cached_one() {
    alone(async {
        let mut fixture = Fixture::new();
        for (host, _) in HOSTS {
            fixture.says(host, LIVE_QUORUM, br#"{"data":{"quorum":{"quorate":""}}}"#.to_vec());
        }
        let membership = Question::Membership("host2".into());
        let readiness = Question::Readiness("host2".into());

        let seen =
            fixture.observe(&[Question::LiveQuorum, membership.clone(), readiness.clone()]).await;

        assert_eq!(seen.quorate, Some(false));
        assert!(
            matches!(seen.last_answer(&membership), Some(Answer::Membership(view)) if view.quorate == Ok(false))
        );
        assert!(
            matches!(seen.last_answer(&readiness), Some(Answer::Readiness(view)) if !view.quorate)
        );
    });
}

#[test]
fn the_survey_uses_the_cached_quorum_only_if_the_live_one_is_unreadable() {
    alone(async {
        let fixture = Fixture::new();
        fixture.says("host1", "/nodes", br#"{"data":[]}"#.to_vec());
        let survey = crate::Survey::new(fixture.transport.clone(), "spot@pve!spot".to_owned());

        for (live, quorate) in [(r#"{"data":{"quorum":{"quorate":""}}}"#, false), ("{}", true)] {
            fixture.says("host1", LIVE_QUORUM, live.as_bytes().to_vec());
            assert_eq!(survey.cluster(&"host1".into()).await.unwrap().quorate, quorate);
        }
    });
}

#[test]
fn a_cached_loss_of_the_quorum_is_checked_without_being_asked() {
    alone(async {
        let mut fixture = Fixture::new();
        let status = String::from_utf8(status_of("pve1")).unwrap();
        let stale = status.replace(r#""quorate":1"#, r#""quorate":0"#);
        fixture.says("host1", "/cluster/status", stale.into_bytes());

        let seen = fixture.observe(&[]).await;

        assert_eq!((seen.quorate, seen.seen_from), (Some(true), Some("host1".into())));
        assert_eq!(fixture.asked().len(), 4);
    });
}

#[test]
fn an_unreadable_live_quorum_is_a_gap_that_leaves_the_members_known() {
    alone(async {
        let mut fixture = Fixture::new();
        fixture.says("host1", LIVE_QUORUM, br#"{"data":{"quorum":{}}}"#.to_vec());
        let membership = Question::Membership("host1".into());

        let seen = fixture.observe(&[Question::LiveQuorum, membership.clone()]).await;

        assert!(!seen.has_part(spot_model::ObservationPart::LiveQuorum));
        let answer = seen.last_answer(&membership);
        assert!(matches!(answer, Some(Answer::Membership(view)) if view.quorate.is_err()));
        assert_eq!(seen.members().len(), 3);
    });
}

#[test]
fn a_host_that_is_off_is_skipped_without_later_delay() {
    alone(async {
        let mut fixture = Fixture::new();
        fixture.cut("host1", 3);
        let status = String::from_utf8(status_of("pve2")).unwrap();
        let gone = status.replacen(r#""name":"pve1","nodeid":1,"online":1"#, "", 1);
        assert_ne!(gone, status);
        let gone = status.replacen(
            r#""name":"pve1","nodeid":1,"online":1"#,
            r#""name":"pve1","nodeid":1,"online":0"#,
            1,
        );
        fixture.says("host2", "/cluster/status", gone.into_bytes());

        let seen = fixture.observe(&[]).await;
        assert_eq!(seen.seen_from, Some("host2".into()));
        assert_eq!(seen.hosts[&HostName::from("host1")].member, Some(false));
        assert_eq!(fixture.asked().len(), 4);

        for _ in 0..30 {
            fixture.wait(30).await;
            fixture.observe(&[]).await;
            assert_eq!(fixture.asked().len(), 3, "the host that is off is left alone");
        }

        // The host is back: the others see it, and as the preferred host it is asked first again.
        fixture.says("host2", "/cluster/status", status_of("pve2"));
        fixture.says("host1", "/cluster/status", status_of("pve1"));
        fixture.says("host1", "/cluster/resources", file("9.2-resources.json"));
        fixture.says("host1", "/cluster/tasks", file("9.2-cluster-tasks.json"));
        for _ in 0..2 {
            fixture.wait(2).await;
            fixture.observe(&[]).await;
        }

        let seen = fixture.observe(&[]).await;
        assert_eq!(seen.seen_from, Some("host1".into()));
        assert_eq!(fixture.asked().len(), 6);
    });
}

#[test]
fn without_an_answer_everything_is_unknown_and_no_host_counts_as_absent() {
    alone(async {
        let mut fixture = Fixture::new();
        fixture.observe(&[]).await;
        fixture.wait(2).await;

        for (host, _) in HOSTS {
            fixture.cut(host, 1);
        }
        let seen = fixture.observe(&[]).await;

        assert!(!seen.is_complete());
        let gaps: Vec<&str> = seen.gaps.iter().map(|gap| gap.what.as_str()).collect();
        assert_eq!(gaps, ["cluster status", "resources", "tasks"]);
        assert!(seen.gaps[0].why.contains("host1 cannot be reached: No route to host"));
        assert!(seen.gaps[0].why.contains("host3"));
        assert_eq!(seen.quorate, None);
        assert!(seen.hosts.values().all(|host| host.member.is_none() && host.listed));

        for (host, _) in HOSTS {
            fixture.cut(host, 60);
        }
        let seen = fixture.observe(&[]).await;
        assert!(seen.gaps[0].why.contains("no response within 5 s"), "{:?}", seen.gaps);
    });
}

#[test]
fn a_burst_of_errors_is_a_gap_and_not_a_smaller_cluster() {
    alone(async {
        let mut fixture = Fixture::new();
        let alone = br#"{"data":[{"type":"node","name":"pve1","nodeid":0,"online":1,"local":1}]}"#;
        for answer in [
            body(alone.to_vec()),
            refused(500, "ipcc_send_rec[1] failed: Connection refused"),
            refused(401, "permission denied - invalid PVE ticket"),
            refused(595, "Connection refused"),
            body(b"{".to_vec()),
        ] {
            for (host, _) in HOSTS {
                fixture.answers(host, "/cluster/status", 0, answer.clone());
            }
            let seen = fixture.observe(&[]).await;
            assert_eq!((seen.quorate, seen.members().len()), (None, 0), "{answer:?}");
            assert!(!seen.has_part(spot_model::ObservationPart::Status));
        }

        // The same privilege is missing at every host, so one reply is enough.
        fixture.asked();
        let forbidden = refused(403, "Permission check failed (/, Sys.Audit)");
        fixture.answers("host1", "/cluster/status", 0, forbidden.clone());
        let mut fresh = Fixture::new();
        fresh.answers("host1", "/cluster/status", 0, forbidden);
        let seen = fresh.observe(&[]).await;
        assert_eq!(fresh.asked(), ["host1 /cluster/status"]);
        assert!(seen.gaps[0].why.contains("pveum acl modify / --roles SpotAudit"));
    });
}

/// pvedaemon is away for 3 s at each of its updates, and pveproxy then answers with 595.
#[test]
fn a_read_counts_as_failed_only_after_a_second_try() {
    alone(async {
        let mut fixture = Fixture::new();
        fixture.observe(&[]).await;
        let question = Question::Membership("host2".into());
        let asked = std::slice::from_ref(&question);
        let away = || refused(595, "Connection refused");
        let tried = |fixture: &Fixture| {
            fixture.asked().iter().filter(|call| *call == "host2 /cluster/status").count()
        };

        for back in [true, false] {
            fixture.answers("host2", "/cluster/status", 0, away());
            fixture.wait(30).await;
            let seen = fixture.observe(asked).await;
            let before = seen.answers.get(&question).map(|stamped| stamped.answer.is_ok());
            assert_eq!(before, (!back).then_some(true), "the last answer stands");
            assert!(seen.gaps.is_empty(), "{:?}", seen.gaps);

            if back {
                fixture.says("host2", "/cluster/status", status_of("pve2"));
            }
            fixture.wait(30).await;
            let seen = fixture.observe(&[]).await;
            assert_eq!(seen.answers[&question].answer.is_ok(), back);
            assert_eq!(tried(&fixture), 2);
        }
    });
}

/// PVE rejects a wrong token after 3 s, so two hosts cannot do so within one look.
#[test]
fn a_refused_token_differs_from_no_answer() {
    alone(async {
        let mut fixture = Fixture::new();
        for _ in 0..2 {
            for (host, _) in HOSTS {
                fixture.answers(host, "/cluster/status", 3, refused(401, "invalid token value!"));
            }
            let seen = fixture.observe(&[]).await;
            assert!(seen.gaps[0].why.contains("invalid token value!"), "{:?}", seen.gaps);
            assert!(seen.gaps[0].why.starts_with("host1"), "{:?}", seen.gaps);
            fixture.wait(30).await;
        }
    });
}

#[test]
fn reports_are_collected_in_the_background() {
    alone(async {
        let mut fixture = Fixture::new();
        let report = std::fs::read_to_string(format!(
            "{}/../../tests/recorded/client/report-9.2-votes-3-1-1.txt",
            env!("CARGO_MANIFEST_DIR")
        ));
        let text = serde_json::json!({ "data": report.unwrap() }).to_string();
        fixture.answers("host1", "/nodes/pve1/report", 9, body(text.into_bytes()));
        let question = Question::Evidence("host1".into());

        let asked = fixture.clock.now();
        let first = fixture.observe(std::slice::from_ref(&question)).await;
        assert!(first.answers.is_empty() && first.gaps.is_empty());
        assert_eq!(fixture.clock.now(), asked, "the turn does not wait for a report");

        fixture.wait(5).await;
        assert!(fixture.observe(std::slice::from_ref(&question)).await.answers.is_empty());

        fixture.wait(5).await;
        // The answer has not been shown yet, so the question is not asked again.
        let later = fixture.observe(std::slice::from_ref(&question)).await;
        let stamped = &later.answers[&question];
        assert_eq!(stamped.asked, asked, "stamped with when its asking began");
        let Ok(Answer::Evidence(evidence)) = &stamped.answer else { panic!("{stamped:?}") };
        assert_eq!(evidence.members[&HostName::from("host1")].votes, 3);

        let reports = fixture.asked().iter().filter(|call| call.ends_with("/report")).count();
        assert_eq!(reports, 1, "one job a question");

        fixture.wait(601).await;
        assert!(fixture.observe(&[]).await.answers.is_empty(), "answers are forgotten");
    });
}

#[test]
fn cluster_wide_facts_are_read_from_a_host_that_is_up() {
    alone(async {
        let mut fixture = Fixture::new();
        fixture.cut("host1", 3);
        let questions = [Question::Permissions, Question::ConfiguredVotes];
        let seen = fixture.observe(&questions).await;
        for question in &questions {
            assert!(seen.answers[question].answer.is_ok(), "{:?}", seen.answers[question]);
        }

        // The same privilege is missing at every host.
        fixture.asked();
        fixture.answers("host2", "/access/permissions", 0, refused(403, "Permission check failed"));
        fixture.wait(30).await;
        let seen = fixture.observe(&questions[..1]).await;
        assert!(seen.answers[&questions[0]].answer.is_err());
        assert_eq!(fixture.asked().iter().filter(|call| call.contains("/access/")).count(), 1);
    });
}

#[test]
fn a_host_that_answers_counts_as_up() {
    alone(async {
        let mut fixture = Fixture::new();
        fixture.answers("host2", "/cluster/status", 0, refused(401, "Authentication failed!"));
        fixture.cut("host3", 3);
        let questions = ["host1", "host2", "host3"].map(|host| Question::Up(host.into()));

        let began = fixture.clock.now();
        fixture.observe(&questions).await;
        assert!(
            fixture.clock.now().since(began) < Duration::from_secs(3),
            "the turn does not wait for it"
        );

        fixture.backend.answered(began.plus(Duration::from_secs(60))).await;
        assert_eq!(fixture.clock.now().since(began), Duration::from_secs(3));

        let seen = fixture.observe(&[]).await;
        let up = questions.map(|question| seen.answers[&question].answer.clone().unwrap());
        assert_eq!(up, [true, true, false].map(Answer::Up));
    });
}

#[test]
fn a_late_answer_is_a_gap_now_and_used_later() {
    alone(async {
        let mut fixture = Fixture::new();
        fixture.answers("host2", "/nodes/pve2/storage", 8, body(file("9.2-storage.json")));
        let question = Question::Readiness("host2".into());

        let seen = fixture.observe(std::slice::from_ref(&question)).await;
        assert!(seen.answers.is_empty());
        assert_eq!(
            seen.gaps[0].to_string(),
            "could not see whether host2 is ready: no response within 5 s"
        );
        assert!(seen.is_complete(), "the look itself was whole");

        fixture.wait(4).await;
        let seen = fixture.observe(&[]).await;
        let Ok(Answer::Readiness(ready)) = &seen.answers[&question].answer else { panic!() };
        assert!(ready.ready());
        assert_eq!(ready.uptime_seconds, 5850);

        let processor = ready.processor.as_ref().expect("9.2 shows one");
        assert_eq!(processor.vendor.as_deref(), Some("AuthenticAMD"));
        assert_eq!((processor.model.as_str(), processor.flags.len()), ("Example CPU", 6));
        assert_eq!(ready.startall_done, Some(true), "long after the boot, without a trace");
    });
}

#[test]
fn no_host_gets_more_than_two_reads_at_once() {
    alone(async {
        let mut fixture = Fixture::new();
        for path in ["/cluster/status", "/cluster/resources", "/access/permissions"] {
            let answers = fixture.transport.answers.borrow().clone();
            let (_, answer) = answers[&("host1".to_owned(), path.to_owned())].clone();
            fixture.answers("host1", path, 1, answer);
        }
        fixture.answers("host1", "/nodes/pve1/report", 9, body(br#"{"data":""}"#.to_vec()));
        let questions = [
            Question::Evidence("host1".into()),
            Question::Permissions,
            Question::Membership("host1".into()),
            Question::LiveGuests("host1".into()),
            Question::ConfiguredVotes,
        ];

        let seen = fixture.observe(&questions).await;
        assert_eq!(fixture.transport.in_flight.borrow()[&HostName::from("host1")].1, 2);
        assert!(seen.answers.contains_key(&Question::Permissions), "{:?}", seen.gaps);

        fixture.wait(10).await;
        let seen = fixture.observe(&[]).await;
        assert_eq!(seen.answers.len(), 5);
        let evidence = &seen.answers[&questions[0]].answer;
        assert!(evidence.as_ref().unwrap_err().why.contains("report of host1"), "{evidence:?}");
    });
}

#[test]
fn quick_questions_are_answered_in_the_same_look() {
    alone(async {
        let mut fixture = Fixture::new();
        fixture.says("host1", "/nodes/pve1/qemu/100/config", file("9.2-guest-config.json"));
        fixture.says("host1", "/nodes/pve1/qemu/100/migrate", file("9.2-guest-migrate.json"));
        let upid = "UPID:pve1:00000600:0008360B:6B03C034:qmigrate:100:root@pam!full:";
        let path = format!("/nodes/pve1/tasks/{upid}/status");
        fixture.says("host1", &path, file("9.2-task-running.json"));
        fixture.says("host2", "/nodes/pve2/tasks", file("9.2-cluster-tasks.json"));
        let since = Timestamp::from_second(1_795_408_000).unwrap();
        let questions = [
            Question::Membership("host2".into()),
            Question::LiveGuests("host1".into()),
            Question::Permissions,
            Question::ConfiguredVotes,
            Question::Guest(Vmid(100)),
            Question::Guest(Vmid(999)),
            Question::Task(upid.into()),
            Question::Tasks { host: "host2".into(), guest: Some(Vmid(105)), since },
        ];

        let seen = fixture.observe(&questions).await;
        let answer = |index: usize| match &seen.answers[&questions[index]].answer {
            Ok(answer) => answer.clone(),
            Err(gap) => panic!("{gap}"),
        };

        let Answer::Membership(members) = answer(0) else { panic!() };
        assert!(members.quorate == Ok(true) && members.members[&HostName::from("host3")]);

        let Answer::LiveGuests(guests) = answer(1) else { panic!() };
        assert_eq!(guests.len(), 4);
        assert_eq!(guests[&Vmid(101)].status, RunState::Stopped);

        let Answer::Permissions(rights) = answer(2) else { panic!() };
        assert!(rights.allow("/vms/100", "VM.Migrate"));
        assert!(!rights.allow("/nodes/pve2", "Sys.PowerMgmt"));

        let Answer::ConfiguredVotes(file) = answer(3) else { panic!() };
        assert_eq!((file.hosts[&HostName::from("host3")], file.config_version), (1, 3));

        let Answer::Guest(facts) = answer(4) else { panic!() };
        assert!(facts.local.is_empty() && facts.devices.is_empty());
        let allowed = facts.allowed.as_ref().unwrap();
        assert_eq!(allowed.iter().map(HostName::as_str).collect::<Vec<_>>(), ["host2", "host3"]);

        let Err(gap) = &seen.answers[&questions[5]].answer else { panic!() };
        assert!(gap.why.contains("not among the guests"), "{gap}");

        let Answer::Task(Some(task)) = answer(6) else { panic!() };
        assert!(task.running() && task.host == "host1".into());

        let Answer::Tasks(tasks) = answer(7) else { panic!() };
        assert_eq!(tasks.len(), 4);

        let calls = fixture.transport.calls.borrow();
        let list = calls.iter().find(|call| call.path == "/nodes/pve2/tasks").unwrap();
        let shown: Vec<String> = list.params.iter().map(|(k, v)| format!("{k}={v}")).collect();
        assert_eq!(shown, ["source=all", "since=1795408000", "limit=500", "vmid=105"]);
    });
}

#[test]
fn unknown_tasks_and_missing_preconditions_of_older_versions_are_tolerated() {
    alone(async {
        let mut fixture = Fixture::new();
        let upid = "UPID:pve1:0000ABCD:00ABCDEF:66666666:qmigrate:100:root@pam!full:";
        let unknown = Reply {
            date: None,
            status: 400,
            reason: "Parameter verification failed.".into(),
            body: file("8.4-task-unknown.json"),
        };
        let path = format!("/nodes/pve1/tasks/{upid}/status");
        fixture.answers("host1", &path, 0, Ok(unknown));

        let config = br#"{"data":{"rootfs":"local:200/vm-200-disk-0.raw,size=64M","onboot":1}}"#;
        fixture.says("host3", "/nodes/pve3/lxc/200/config", config.to_vec());
        fixture.says("host3", "/nodes/pve3/replication", br#"{"data":[]}"#.to_vec());
        let questions = [Question::Task(upid.into()), Question::Guest(Vmid(200))];

        let seen = fixture.observe(&questions).await;
        assert_eq!(seen.answers[&questions[0]].answer, Ok(Answer::Task(None)));
        let Ok(Answer::Guest(facts)) = &seen.answers[&questions[1]].answer else { panic!() };
        assert_eq!(facts.local[0].name, "local:200/vm-200-disk-0.raw");
        assert_eq!(facts.local[0].bytes, Some(64 << 20));
        assert_eq!((facts.allowed.as_ref(), facts.onboot), (None, true));
    });
}

#[test]
fn an_address_of_another_host_is_not_accepted() {
    alone(async {
        let mut fixture = Fixture::new();
        fixture.says("host2", "/cluster/status", status_of("pve3"));
        let question = Question::Membership("host2".into());
        let seen = fixture.observe(std::slice::from_ref(&question)).await;
        let Err(gap) = &seen.answers[&question].answer else { panic!() };
        assert!(gap.why.contains("the address of host2 in spot.yaml is host3's"), "{gap}");
    });
}

#[test]
fn the_end_of_startall_shows_that_guests_were_started() {
    alone(async {
        let mut fixture = Fixture::new();
        let young = br#"{"data":{"uptime":60}}"#.to_vec();
        fixture.says("host1", "/nodes/pve1/status", young);
        let question = Question::Readiness("host1".into());
        let started = 1_795_408_400 - 20;
        let task = |more: &str, started: i64| {
            format!(
                r#"{{"data":[{{"upid":"UPID:pve1:00000001:00000001:{started:08X}:startall::root@pam:"{more}}}]}}"#
            )
        };

        for (list, done) in [
            (r#"{"data":[]}"#.to_owned(), None),
            (task(r#","status":"RUNNING""#, started), Some(false)),
            (task(r#","status":"OK","endtime":1795408390"#, started), Some(true)),
            // A task of the previous boot does not count.
            (task(r#","status":"OK","endtime":1795408390"#, started - 3600), None),
        ] {
            fixture.says("host1", "/nodes/pve1/tasks", list.into_bytes());
            let seen = fixture.observe(std::slice::from_ref(&question)).await;
            let Ok(Answer::Readiness(ready)) = &seen.answers[&question].answer else { panic!() };
            assert_eq!(ready.startall_done, done);
        }
    });
}

#[test]
fn hosts_without_an_address_and_hosts_unknown_to_pve_are_distinguished() {
    alone(async {
        let endpoint = |node: &str, has_url| Endpoint { node: node.into(), has_url, fixed: true };
        let mut fixture = Fixture::with(BTreeMap::from([
            ("host1".into(), endpoint("pve1", true)),
            ("host2".into(), endpoint("pve2", false)),
            ("host9".into(), endpoint("pve9", true)),
        ]));
        let question = Question::Evidence("host2".into());

        let seen = fixture.observe(std::slice::from_ref(&question)).await;
        let facts: Vec<String> = seen
            .hosts
            .iter()
            .map(|(h, s)| format!("{h} {} {} {:?}", s.listed, s.has_url, s.member))
            .collect();
        assert_eq!(
            facts,
            [
                "host1 true true Some(true)",
                "host2 true false Some(true)",
                "host9 false true None",
                "pve3 true false Some(true)"
            ]
        );

        let seen = fixture.observe(&[]).await;
        let Err(gap) = &seen.answers[&question].answer else { panic!() };
        assert!(gap.why.contains("spot.yaml names no address for host2"));
        assert!(!fixture.asked().iter().any(|call| call.contains("report")));

        let off = fixture.backend.perform(&Request::PowerOff { host: "host2".into() }).await;
        assert!(matches!(off, RequestResult::Refused { .. }), "{off:?}");
        let off = fixture.backend.perform(&Request::PowerOff { host: "pve3".into() }).await;
        assert!(matches!(off, RequestResult::Refused { .. }), "{off:?}");
        assert!(fixture.asked().is_empty(), "nothing was sent");
    });
}

/// Checks each request as it is sent to PVE.
#[test]
fn requests_use_the_parameters_of_pve() {
    let fixture = Fixture::new();
    let endpoints = fixture.backend.context.endpoints();
    let migrate = |kind, how, local_disks| Request::Migrate {
        guest: Vmid(100),
        kind,
        from: "host1".into(),
        to: "host3".into(),
        how,
        local_disks,
        bandwidth: None,
        timeout_seconds: (how == Migration::Restart).then_some(600),
    };
    let api_call = |request: &Request| match endpoints.api_call(request) {
        Ok(crate::requests::ApiCall { host: to, path, form: params }) => {
            let form: Vec<String> = params.iter().map(|(k, v)| format!("{k}={v}")).collect();
            format!("{to} {path} {}", form.join("&"))
        }
        Err(why) => why,
    };
    let host: HostName = "host3".into();

    for (request, expected) in [
        (
            migrate(GuestKind::Vm, Migration::Live, true),
            "host1 /nodes/pve1/qemu/100/migrate target=pve3&online=1&with-local-disks=1",
        ),
        (
            migrate(GuestKind::Vm, Migration::Live, false),
            "host1 /nodes/pve1/qemu/100/migrate target=pve3&online=1",
        ),
        (
            migrate(GuestKind::Ct, Migration::Restart, false),
            "host1 /nodes/pve1/lxc/100/migrate target=pve3&restart=1&timeout=600",
        ),
        (
            migrate(GuestKind::Ct, Migration::Offline, false),
            "host1 /nodes/pve1/lxc/100/migrate target=pve3",
        ),
        (
            migrate(GuestKind::Ct, Migration::Live, false),
            "container 100 cannot migrate live in PVE",
        ),
        (
            migrate(GuestKind::Vm, Migration::Restart, false),
            "PVE has no migration by restart for vm 100",
        ),
        (
            Request::Hibernate { guest: Vmid(100), host: host.clone() },
            "host3 /nodes/pve3/qemu/100/status/suspend todisk=1",
        ),
        (
            Request::ShutDownGuest {
                guest: Vmid(200),
                kind: GuestKind::Ct,
                host: host.clone(),
                timeout_seconds: 90,
            },
            "host3 /nodes/pve3/lxc/200/status/shutdown timeout=90",
        ),
        (
            Request::StartGuest { guest: Vmid(100), kind: GuestKind::Vm, host: host.clone() },
            "host3 /nodes/pve3/qemu/100/status/start ",
        ),
        (
            Request::Migrate {
                guest: Vmid(100),
                kind: GuestKind::Vm,
                from: "host1".into(),
                to: host.clone(),
                how: Migration::Live,
                local_disks: false,
                bandwidth: Some(110 << 20),
                timeout_seconds: None,
            },
            "host1 /nodes/pve1/qemu/100/migrate target=pve3&online=1&bwlimit=112640",
        ),
        (Request::PowerOff { host }, "host3 /nodes/pve3/status command=shutdown"),
    ] {
        assert_eq!(api_call(&request), expected);
    }
}

#[test]
fn a_power_off_is_never_sent_to_localhost() {
    alone(async {
        for node in ["localhost", "LocalHost", "", "pve3/../pve1", "pve3?x"] {
            let endpoint = Endpoint { node: node.into(), has_url: true, fixed: true };
            let fixture = Fixture::with(BTreeMap::from([("host3".into(), endpoint)]));
            let answered =
                fixture.backend.perform(&Request::PowerOff { host: "host3".into() }).await;
            let RequestResult::Refused { sentence } = answered else {
                panic!("{node}: {answered:?}")
            };
            assert!(sentence.contains("not a node name"), "{sentence}");
            assert!(fixture.asked().is_empty());
        }
    });
}

#[test]
fn a_request_bypasses_the_read_limit_and_has_a_timeout_of_ten_seconds() {
    alone(async {
        let mut fixture = Fixture::new();
        fixture.answers("host3", "/nodes/pve3/report", 40, body(br#"{"data":""}"#.to_vec()));
        fixture.answers("host3", "/nodes/pve3/storage", 40, body(file("9.2-storage.json")));
        let questions = [Question::Evidence("host3".into()), Question::Readiness("host3".into())];
        fixture.observe(&questions).await;

        fixture.answers("host3", "/nodes/pve3/status", 0, body(br#"{"data":null}"#.to_vec()));
        let power_off = Request::PowerOff { host: "host3".into() };
        let began = fixture.clock.now();
        let answered = fixture.backend.perform(&power_off).await;
        assert_eq!(answered, RequestResult::Accepted { task: None });
        assert_eq!(fixture.clock.now(), began);

        fixture.answers("host3", "/nodes/pve3/status", 60, body(br#"{"data":null}"#.to_vec()));
        let answered = fixture.backend.perform(&power_off).await;
        assert!(matches!(answered, RequestResult::Ambiguous { .. }), "{answered:?}");
        assert_eq!(fixture.clock.now().since(began), Duration::from_secs(10));

        let posts = fixture.transport.calls.borrow();
        let posts = posts.iter().filter(|call| call.method == Method::Post).count();
        assert_eq!(posts, 2, "an ambiguous request is never repeated");
    });
}

#[test]
fn the_recent_load_of_a_host_that_is_off_is_parsed() {
    for (name, online) in [
        ("8.4-host3-off-1min-status.json", 2),
        ("9.2-host3-off-1min-status.json", 2),
        ("8.4-cold-start-pve1-alone-status.json", 1),
        ("9.2-cold-start-pve1-alone-status.json", 1),
    ] {
        let status = wire::cluster_status(&file(name)).unwrap();
        let seen = status.nodes.iter().filter(|node| node.online).count();
        assert_eq!((status.nodes.len(), seen), (3, online), "{name}");
    }

    let seen = wire::resources(&file("9.2-host3-off-6min-resources.json")).unwrap();
    let lost: Vec<&wire::GuestResource> =
        seen.guests.iter().filter(|guest| guest.node == "pve3").collect();
    assert!(!lost.is_empty());
    assert!(lost.iter().all(|guest| guest.status == RunState::Unknown && guest.name.is_none()));
}

mod simulated;
mod spoiled;
