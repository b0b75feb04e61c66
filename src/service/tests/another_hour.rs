//! What a link for another hour can do, and when it can do nothing.

use spot_model::SignalReading;

use super::*;

const HOUR: Duration = Duration::from_hours(1);

fn make(goes_off: Option<Timestamp>) -> Command {
    Command::MakeLink { host: "host3".into(), goes_off, digest: "abc".into() }
}

/// Uses the link; the sentence if it is refused.
async fn refusal(home: &mut Fixture) -> Option<String> {
    match home.ask_by("link", Command::UseLink { digest: "abc".into() }, true).await.0 {
        CommandReply::Refused { sentence, .. } => Some(sentence),
        _ => None,
    }
}

/// The same journal and cluster under a new service.
async fn restarted(home: Fixture, mode: Mode) -> Fixture {
    let (backend, store) = home.service.into_parts();
    let mut home = Fixture { service: Service::new(backend, store, settings(mode)) };
    home.policy(POLICY, "abc").await;
    home
}

#[tokio::test]
async fn a_link_gives_an_hour_from_the_announced_end_and_works_once_across_restarts() {
    let mut home = Fixture::started(Mode::Act).await;
    let goes_off = start().civil + HOUR / 2;
    home.ask(make(Some(goes_off))).await;

    let mut home = restarted(home, Mode::Act).await;
    assert_eq!(refusal(&mut home).await, None);
    assert_eq!(home.host3().leases[0].until, Some(goes_off + HOUR));

    let mut home = restarted(home, Mode::Act).await;
    assert!(refusal(&mut home).await.unwrap().contains("has been used"));
    assert_eq!(home.holders(), ["link"]);
}

#[tokio::test]
async fn a_link_wakes_a_host_that_is_off_and_expires_after_two_hours() {
    for (seconds, works) in [(7_199, true), (7_200, false)] {
        let mut home = Fixture::started(Mode::Act).await;
        home.ask(make(Some(start().civil))).await;
        home.later(seconds).await;
        assert_eq!(refusal(&mut home).await.is_none(), works);
        let until = home.host3().leases.first().and_then(|lease| lease.until);
        assert_eq!(until, works.then(|| home.service.backend.now().civil + HOUR));
        assert_eq!(home.ledger().waking(&"host3".into()).is_some(), works);
    }
}

#[tokio::test]
async fn a_link_overrides_nobody_and_is_not_used_up_by_a_refusal() {
    let host = || HostName::from("host3");
    let release = || Command::Release { host: host() };
    for (begin, expected, end) in [
        (Command::Freeze { host: host() }, "frozen", Command::Unfreeze { host: host() }),
        (drain("host3"), "drained", release()),
        (down("host3"), "on purpose", release()),
        (Command::TestWake { host: host() }, "being tested", release()),
    ] {
        let mut home = Fixture::started(Mode::Act).await;
        home.ask(make(None)).await;
        home.ask(begin).await;
        assert!(refusal(&mut home).await.is_some_and(|why| why.contains(expected)), "{expected}");
        assert_eq!(home.holders(), [""; 0]);

        home.ask(end).await;
        assert_eq!(refusal(&mut home).await, None, "{expected}");
    }
}

#[tokio::test]
async fn a_link_prolongs_a_lease_that_was_taken_during_a_pause_and_leaves_the_pause() {
    let mut home = Fixture::started(Mode::Act).await;
    home.ask(down("host3")).await;
    home.later(60).await;
    home.ask(up("host3")).await;
    home.ask(make(None)).await;
    assert_eq!(refusal(&mut home).await, None);
    assert!(!home.host3().pauses.is_empty());
}

#[tokio::test]
async fn a_link_does_nothing_in_a_dry_run_or_on_battery() {
    let mut home = Fixture::started(Mode::Act).await;
    home.ask(make(None)).await;
    let mut home = restarted(home, Mode::DryRun).await;
    assert!(refusal(&mut home).await.unwrap().contains("dry run"));

    let mut home = restarted(home, Mode::Act).await;
    let signals = home.service.signals();
    signals.register([&"mains".to_owned()]);
    signals.mark_as_ups("mains");
    let at = home.service.backend.now().civil;
    signals.note("mains", SignalReading { at, value: Ok("battery".to_owned()) });
    let outage = "  - { name: ups, hosts: [host3], rest_when: mains = battery }\n";
    home.policy(&format!("{POLICY}{outage}"), "def").await;
    assert!(refusal(&mut home).await.is_some_and(|why| why.contains("on battery")));
    assert_eq!(home.holders(), [""; 0]);
}

#[test]
fn no_client_can_make_a_link() {
    let sent = r#"{"want":"make_link","host":"host3","goes_off":null,"digest":"abc"}"#;
    assert!(serde_json::from_str::<Command>(sent).is_err());
}
