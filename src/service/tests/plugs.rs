//! A plug that was switched off is switched on again, whatever happens meanwhile.

use spot_messages::BlockCode;
use spot_model::request::WakeStep;

use super::*;

/// A wake has just asked the plug of host3 to switch off; `answer` is what it said.
async fn cut(answer: Option<RequestResult>) -> Fixture {
    slow_cut(answer, 0).await
}

/// The same with a request that takes this many seconds.
async fn slow_cut(answer: Option<RequestResult>, seconds: u64) -> Fixture {
    let mut home = Fixture::started(Mode::Act).await;
    let host = HostName::from("host3");
    let now = home.service.backend.now();
    let by = Some(WakeStep { way: "plug3".into(), cut: true, fingerprint: String::new() });
    let request = Request::Wake { host: host.clone(), targets: Vec::new(), step: by };
    let intended = OperationEvent::Intended {
        request_id: 1,
        request,
        at: now.civil,
        by_configured_votes: false,
    };
    let answered = answer.map(|answer| OperationEvent::Answered { request_id: 1, answer });

    home.happened(&[Entry::Begun { id: 1, purpose: Move::Wake(host), because: String::new() }]);
    for event in [intended].into_iter().chain(answered) {
        home.happened(&[Entry::Progress { id: 1, event }]);
    }

    home.service.backend.pass(seconds);
    home.service.schedule_plug_restores(&Observation::blank(now), &mut turn::TurnResult::default());
    home
}

fn switched_on(backend: &FakeCluster) -> usize {
    let asked = backend.asked.borrow();
    asked.iter().filter(|request| request.to_string() == "switch host3 on by plug3").count()
}

#[tokio::test]
async fn power_returns_after_15_seconds_whatever_falls_into_them() {
    for mishap in ["nothing", "freeze", "policy", "no policy", "disk", "clock", "host joins"] {
        let mut home = cut(None).await;
        match mishap {
            "freeze" => drop(home.ask(Command::Freeze { host: "host3".into() }).await),
            "policy" => drop(home.policy("hosts: { host1: { tier: low } }", "def").await),
            "no policy" => home.service.policy = None,
            "disk" => home.service.store.journal().writable(false),
            "clock" => home.service.backend.ahead.set(-24),
            "host joins" => drop(home.service.backend.members.borrow_mut().insert("host3", true)),
            _ => {}
        }

        home.service.backend.pass(14);
        let report = home.service.turn(Inbox::default()).await;
        assert_eq!(switched_on(&home.service.backend), 0, "{mishap}");
        assert!(report.revisit.monotonic <= Duration::from_secs(15), "{mishap}");

        home.later(1).await;
        home.later(60).await;
        assert_eq!(switched_on(&home.service.backend), 1, "{mishap}");

        home.service.store.journal().writable(true);
        home.service.backend.ahead.set(0);
        home.later(30).await;
        assert!(home.ledger().cut_plugs.is_empty(), "{mishap}: the journal learns of it");
    }
}

#[tokio::test]
async fn power_returns_before_an_orderly_stop_ends() {
    let home = cut(None).await;
    let commands = mpsc::channel(1);
    let policies = mpsc::channel(1);
    let (backend, store) =
        home.service.run(InboxReceivers::new(commands.1, policies.1), async {}).await;
    assert_eq!(switched_on(&backend), 1);
    assert!(store.ledger().cut_plugs.is_empty());
}

#[tokio::test]
async fn power_returns_in_the_first_turn_after_a_crash_even_in_a_dry_run() {
    let (backend, store) = cut(None).await.service.into_parts();
    let mut service = Service::new(backend, store.reopened().unwrap(), settings(Mode::DryRun));
    service.turn(Inbox::default()).await;
    assert_eq!(switched_on(&service.backend), 1);
}

#[tokio::test]
async fn a_plug_that_stays_off_is_named_until_it_is_on() {
    let mut home = cut(None).await;
    for (seconds, drops_requests, named) in
        [(15, true, false), (3, true, true), (3_600, true, true), (15, false, false)]
    {
        home.service.backend.drops_requests.set(drops_requests);
        home.service.backend.pass(seconds);
        let report = home.service.turn(Inbox::default()).await;
        let why = report.status().why(&"host3".into()).unwrap();
        let hold = why.host.holds.iter().find(|hold| hold.code == BlockCode::PlugOff);
        assert_eq!(hold.is_some(), named, "after {seconds} s more");
        assert!(hold.is_none_or(|hold| hold.sentence.contains("smart plug plug3")));
    }
}

#[tokio::test]
async fn nothing_is_owed_for_a_cut_that_was_refused() {
    let mut home = cut(Some(RequestResult::Refused { sentence: String::new() })).await;
    home.later(60).await;
    assert_eq!(switched_on(&home.service.backend), 0);
}

#[tokio::test]
async fn the_15_seconds_count_from_the_answer_of_the_plug() {
    let mut home = slow_cut(None, 10).await;
    home.later(14).await;
    assert_eq!(switched_on(&home.service.backend), 0);
    home.later(1).await;
    assert_eq!(switched_on(&home.service.backend), 1);
}
