//! Replies name the true cause, lease and end.

use spot_model::{GuestKind, ObservedGuest, RunState, Vmid};
use spot_planner::ledger::LeaseOrigin;

use super::*;

#[tokio::test]
async fn a_service_that_starts_on_a_full_disk_does_not_blame_the_policy() {
    let store = Journal::in_memory("home", "host1").unwrap();
    let mut home =
        Fixture { service: Service::new(FakeCluster::new(), store, settings(Mode::Act)) };
    home.service.store.journal().writable(false);
    home.policy(POLICY, "abc").await;

    for command in [up("host3"), Command::Preview { of: Box::new(up("host3")) }] {
        let reply = reply_text(home.ask(command).await.0);
        assert!(reply.contains("make the state directory writable"), "{reply}");
    }
}

#[tokio::test]
async fn an_old_link_names_the_end_of_a_longer_lease_or_window() {
    for (host, end) in [("host3", "10:00"), ("host2", "18:00")] {
        let mut home = Fixture::started(Mode::Act).await;
        let goes_off = Some(start().civil + Duration::from_mins(90));
        home.ask(Command::MakeLink { host: host.into(), goes_off, digest: "abc".into() }).await;
        home.ask(up("host3")).await;

        let reply = home.ask_by("link", Command::UseLink { digest: "abc".into() }, true).await;
        let expected = format!(" until 2026-11-23T{end}:00Z");
        let reply = reply_text(reply.0);
        assert!(
            reply.starts_with(&format!("taken: {host}")) && reply.contains(&expected),
            "{reply}"
        );
    }
}

#[tokio::test]
async fn a_host_that_was_found_on_has_no_lease_of_a_power_button() {
    let mut home = Fixture::started(Mode::Act).await;
    home.service.backend.members.borrow_mut().insert("host3", true);
    home.later(5).await;
    home.ask(down("host3")).await;
    home.ask(Command::Release { host: "host3".into() }).await;
    let since = home.service.backend.now().civil;
    let origin = LeaseOrigin::Found;
    let until = Some(since + Duration::from_hours(1));
    home.happened(&[Lease { origin, since, until, ..Lease::default() }.granted(&"host3".into())]);
    home.ask(up("host3")).await;

    let reply = reply_text(home.ask(down("host3")).await.0);
    assert!(reply.starts_with("taken"), "{reply}");
    let reply = reply_text(home.ask(Command::Undo { host: "host3".into() }).await.0);
    assert!(reply.contains("when spot found it running") && !reply.contains("button"), "{reply}");
}

#[tokio::test]
async fn giving_a_guest_back_ends_only_the_own_lease_for_that_guest() {
    let mut home = Fixture::started(Mode::Act).await;
    let since = start().civil;
    let until = Some(since + Duration::from_hours(1));
    for (by, guest) in
        [("anna", Some(201)), ("anna", Some(202)), ("anna", None), ("ben", Some(201))]
    {
        let lease =
            Lease { by: by.into(), guest: guest.map(Vmid), since, until, ..Lease::default() };
        home.happened(&[lease.granted(&"host3".into())]);
    }

    let command = Command::ReleaseGuest { guest: Vmid(201) };
    let seen = Observation::blank(start());
    let requester = crate::commands::Requester { by: "anna", confirmed: true };
    let accepted = home.service.context(&seen, start()).evaluate(&command, requester).unwrap();
    home.happened(&accepted.entries);

    let left: Vec<_> = home.host3().leases.iter().map(|lease| (&*lease.by, lease.guest)).collect();
    assert_eq!(left, [("anna", Some(Vmid(202))), ("anna", None), ("ben", Some(Vmid(201)))]);
    assert!(reply_text(home.ask(command).await.0).starts_with("refused: you have no request"));
}

#[tokio::test]
async fn the_log_names_the_end_of_an_earlier_lease_that_lasts_longer() {
    let mut home = Fixture::started(Mode::Act).await;
    home.ask(up("host3")).await;
    let mut shorter = up("host3");
    if let Command::Up { for_seconds, .. } = &mut shorter {
        *for_seconds = Some(3_600);
    }

    let (_, turn) = home.ask(shorter).await;
    let line = turn.entries[0].entry.to_string();
    assert!(line.ends_with("keeps it on until 2026-11-23T10:00:00Z"), "{line}");
}

#[tokio::test]
async fn a_guest_that_spot_may_not_stop_is_said_to_keep_its_host_on() {
    for (rule, is_said) in [
        ("", true),
        ("guests: [{ match: { vmid: [200] }, pinned: true }]", true),
        ("guests: [{ match: { vmid: [200] }, otherwise: shutdown }]", false),
    ] {
        let mut home = Fixture::started(Mode::Act).await;
        let guest = ObservedGuest::plain(GuestKind::Vm, "host3".into(), RunState::Stopped);
        home.service.backend.guests.push((Vmid(200), guest));
        home.policy(&format!("{POLICY}\n{rule}"), "def").await;
        let mut start = up("host3");
        if let Command::Up { hosts, guest, .. } = &mut start {
            hosts.clear();
            *guest = Some(Vmid(200).into());
        }

        let reply = reply_text(home.ask(start).await.0);
        assert!(reply.starts_with("taken"), "{reply}");
        assert_eq!(reply.contains("keeps host3 on until you stop it"), is_said, "{reply}");
    }
}

#[tokio::test]
async fn undo_names_the_command_that_ends_a_freeze() {
    let mut home = Fixture::started(Mode::Act).await;
    home.ask(Command::Freeze { host: "host3".into() }).await;
    let reply = reply_text(home.ask(Command::Undo { host: "host3".into() }).await.0);
    assert!(reply.starts_with("refused") && reply.ends_with("spot unfreeze host3"), "{reply}");
}

#[tokio::test]
async fn one_undo_takes_back_a_down_that_was_repeated_with_yes() {
    let mut home = Fixture::started(Mode::Act).await;
    home.ask_by("bert", up("host3"), false).await;
    home.service.backend.members.borrow_mut().insert("host3", true);
    home.later(60).await;

    home.ask(down("host3").leaving_others().unwrap()).await;
    home.later(10).await;
    home.ask_as(down("host3"), true).await;
    assert!(home.holders().is_empty());

    home.ask(Command::Undo { host: "host3".into() }).await;
    assert!(home.holders() == ["bert"] && home.host3().pauses.is_empty());
}

#[tokio::test]
async fn up_wakes_the_other_hosts_if_one_is_always_on() {
    let mut home = Fixture::started(Mode::Act).await;
    let (reply, turn) = home.ask(up_all(&["host1", "host3"], None, None)).await;
    assert!(reply_text(reply).starts_with("taken: host1 is always on; host3 will be on"));
    assert_eq!(turn.requests_sent, 1);
}

#[tokio::test]
async fn down_announces_no_window_for_a_drained_host() {
    let mut home = Fixture::started(Mode::Act).await;
    home.ask(drain("host2")).await;
    let (reply, turn) = home.ask(down("host2")).await;
    assert!(reply_text(reply).contains("stay off until spot undrain host2"));
    assert_eq!(turn.entries[0].entry.to_string(), "anna switches host2 off");
}

#[tokio::test]
async fn nothing_is_promised_to_stop_while_the_clock_may_be_wrong() {
    let mut home = Fixture::started(Mode::Act).await;
    let guest = Vmid(200);
    let host = HostName::from("host3");
    let running = ObservedGuest::plain(GuestKind::Vm, host.clone(), RunState::Running);
    home.service.backend.guests.push((guest, running));
    home.service.backend.members.borrow_mut().insert("host3", true);
    home.later(60).await;

    let request = Lease { by: "anna".into(), guest: Some(guest), ..Lease::default() };
    let started = Entry::GuestRunning {
        guest,
        why: String::new(),
        by_others: false,
        host: Some(host.clone()),
    };
    home.happened(&[request.granted(&host), started]);

    let mut ledger = home.ledger().clone();
    ledger.guests.get_mut(&guest).unwrap().started_on_request = true;
    let mut seen = home.service.backend.observe(&[]).await;
    seen.clock = ClockState::Unsynchronised;
    let mut context = home.service.context(&seen, seen.at);
    context.ledger = &ledger;
    let anna = crate::commands::Requester { by: "anna", confirmed: true };

    let stop = context.evaluate(&Command::StopGuest { guest: guest.into() }, anna);
    let refusal = reply_text(stop.map(drop).unwrap_err());
    assert!(refusal.contains("clock") && refusal.ends_with("spot undo host3"), "{refusal}");
    let reply = context.evaluate(&down("host3"), anna).unwrap().sentences.join("; ");
    assert!(reply.contains("host3 stays on for as long as"), "{reply}");
}

#[tokio::test]
async fn no_wake_is_announced_before_the_end_of_a_time_off() {
    let hosts = vec![HostName::from("host2")];
    let at = |time: &str| format!("2026-11-23T{time}:00Z").parse::<jiff::Timestamp>().unwrap();
    let until = Some(at("08:00"));
    for time_off in [
        Command::BookOff { hosts: hosts.clone(), from: at("07:48"), until, for_seconds: None },
        Command::Down { hosts, until, for_seconds: None, leave_others: false },
    ] {
        let mut home = Fixture::started(Mode::Act).await;
        let (_, report) = home.ask(time_off).await;
        let wake = report.status().hosts[1].ahead.as_ref().expect("host2 has a window at 08:00");
        assert_eq!(wake.wakes_at, at("08:00"));
        assert!(wake.sentence.starts_with("wakes at 2026-11-23T08:00"), "{}", wake.sentence);
    }
}

#[tokio::test]
async fn the_remedy_of_a_refused_test_wake_ends_all_requests() {
    let test_wake = || Command::TestWake { host: "host3".into() };
    for (second_user, remedy) in
        [("anna", "spot release host3 first"), ("bert", "spot release host3 --yes first")]
    {
        let mut home = Fixture::started(Mode::Act).await;
        home.ask(up("host3")).await;
        let mut shorter = up("host3");
        if let Command::Up { for_seconds, .. } = &mut shorter {
            *for_seconds = Some(3_600);
        }
        home.ask_by(second_user, shorter, false).await;

        let refusal = reply_text(home.ask(test_wake()).await.0);
        assert!(refusal.contains(remedy), "{refusal}");

        home.ask_as(Command::Release { host: "host3".into() }, remedy.contains("--yes")).await;
        let reply = reply_text(home.ask(test_wake()).await.0);
        assert!(reply.starts_with("taken"), "{reply}");
    }
}

#[tokio::test]
async fn a_request_for_a_host_that_cannot_be_woken_is_accepted_with_a_warning() {
    let mut booking = up("host3");
    if let Command::Up { from, .. } = &mut booking {
        *from = Some(start().civil + Duration::from_hours(5));
    }

    for command in [up("host3"), Command::Preview { of: Box::new(up("host3")) }, booking] {
        let mut home = Fixture::started(Mode::Act).await;
        home.service.backend.send_errors.insert("host3".into(), "eno1 has no link".into());

        let reply = reply_text(home.ask(command).await.0);
        assert!(reply.starts_with("taken") || reply.starts_with("shown"), "{reply}");
        assert!(reply.contains("eno1 has no link") && !reply.contains("will be on"), "{reply}");
    }
}
