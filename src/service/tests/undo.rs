//! Each command is taken back by itself, and a button ends only what its page has shown.

use std::collections::BTreeSet;

use super::*;

const HOUR: u64 = 3_600;

fn undo() -> Command {
    Command::Undo { host: "host3".into() }
}

fn up_for(hours: u64) -> Command {
    up_all(&["host3"], Some(hours * HOUR), None)
}

fn down_for(hours: u64) -> Command {
    let hosts = vec!["host3".into()];
    Command::Down { hosts, until: None, for_seconds: Some(hours * HOUR), leave_others: false }
}

async fn with_host3_on() -> Fixture {
    let mut home = Fixture::started(Mode::Act).await;
    home.ask_by("bert", up_for(2), false).await;
    home.service.backend.members.borrow_mut().insert("host3", true);
    home.later(60).await;
    home
}

/// The button for `command`, as its page would send it now.
async fn button(home: &mut Fixture, command: Command) -> Command {
    let preview = Command::Preview { of: Box::new(command.clone()) };
    let CommandReply::Preview { ends, .. } = home.ask_as(preview, true).await.0 else {
        panic!("{command:?} has no preview");
    };
    assert_ne!(ends, BTreeSet::new());
    Command::EndOnly { command: Box::new(command), shown: ends }
}

#[tokio::test]
async fn undo_brings_back_the_lease_that_a_longer_one_replaced() {
    let mut home = Fixture::started(Mode::Act).await;
    home.ask(up_for(1)).await;
    let before = home.host3().leases.clone();

    home.later(60).await;
    let reply = reply_text(home.ask(up_for(8)).await.0);
    assert!(
        reply.contains("this replaces your request for host3 until 2026-11-23T07:00:00Z"),
        "{reply}"
    );

    home.later(60).await;
    let reply = reply_text(home.ask(up_for(8)).await.0);
    assert!(!reply.contains("replaces"), "{reply}");

    home.ask(undo()).await;
    assert_eq!(home.host3().leases, before);
}

#[tokio::test]
async fn the_pauses_of_two_users_stand_side_by_side() {
    let mut home = Fixture::started(Mode::Act).await;
    home.ask_by("bert", down_for(14 * 24), false).await;
    home.ask(down_for(5)).await;
    let before = home.host3().pauses.clone();
    assert_eq!(before.len(), 2);

    home.later(60).await;
    let reply = reply_text(home.ask(down_for(1)).await.0);
    assert!(reply.contains("this replaces your request to keep host3 off until"), "{reply}");
    assert!(
        reply.contains("bert's request to keep host3 off until 2026-12-07T06:00:00Z still"),
        "{reply}"
    );

    home.ask_as(undo(), true).await;
    assert_eq!(home.host3().pauses, before);

    home.later(6 * HOUR).await;
    assert_eq!(home.host3().pauses, before[..1]);
}

#[tokio::test]
async fn undo_of_a_down_brings_back_no_lease_against_a_later_down() {
    let mut home = with_host3_on().await;
    home.ask_as(down_for(2), true).await;
    home.later(60).await;
    home.ask_by("carl", down_for(1), false).await;

    let reply = reply_text(home.ask(undo()).await.0);
    assert!(reply.contains("does not come back, because carl's request"), "{reply}");
    assert!(home.holders().is_empty());
    assert_eq!(home.host3().pauses.len(), 1);
}

#[tokio::test]
async fn a_refused_undo_names_the_lease_of_another_user_and_no_reason_of_the_host() {
    let mut home = with_host3_on().await;
    let CommandReply::Refused { sentence, .. } = home.ask(undo()).await.0 else {
        panic!("anna has nothing to undo");
    };
    assert!(sentence.starts_with("host3 has no request of yours, only bert's request"));
}

#[tokio::test]
async fn undo_of_a_second_drain_leaves_the_first_and_the_earlier_lease() {
    let mut home = with_host3_on().await;
    home.ask_as(drain("host3"), true).await;
    for command in [drain("host3"), drain("host3"), undo()] {
        home.ask_by("bert", command, false).await;
    }
    assert_eq!(home.host3().drained().map(|drain| drain.by.as_str()), Some("anna"));
    assert_eq!(home.holders(), ["bert"]);
}

#[tokio::test]
async fn a_second_undo_does_not_end_the_lease_that_the_first_brought_back() {
    let mut home = with_host3_on().await;
    home.ask_by("bert", down("host3"), false).await;
    home.ask_by("bert", undo(), false).await;
    for confirmed in [false, true] {
        let reply = reply_text(home.ask_by("bert", undo(), confirmed).await.0);
        assert!(reply.starts_with("refused") && reply.ends_with("spot release host3"), "{reply}");
    }
    assert_eq!(home.holders(), ["bert"]);
}

#[tokio::test]
async fn a_double_click_ends_one_instruction() {
    let mut home = with_host3_on().await;
    home.ask_as(drain("host3"), true).await;
    let undrain = button(&mut home, Command::Release { host: "host3".into() }).await;

    for expected in ["taken", "refused: nothing was done"] {
        let reply = reply_text(home.ask_as(undrain.clone(), true).await.0);
        assert!(reply.starts_with(expected), "{reply}");
    }

    assert!(home.host3().drained().is_none());
    assert_eq!(home.holders(), ["bert"]);
}

#[tokio::test]
async fn cancelling_a_booking_that_was_replaced_does_not_look_successful() {
    let mut home = with_host3_on().await;
    let from = start().civil + Duration::from_hours(24);
    let book = |hours: u64| Command::BookOff {
        hosts: vec!["host3".into()],
        from,
        until: None,
        for_seconds: Some(hours * HOUR),
    };
    let cancel = Command::CancelBooking { host: "host3".into(), from: Some(from), key: None };

    home.ask(book(5)).await;
    let old_button = button(&mut home, cancel.clone()).await;
    home.later(60).await;
    home.ask(book(8)).await;

    let reply = reply_text(home.ask_as(old_button, true).await.0);
    assert!(reply.starts_with("refused: nothing was done"), "{reply}");
    assert_eq!(home.host3().off_bookings.len(), 1);

    // The page shows only refusals, so a booking that is gone must not look cancelled by it.
    let new_button = button(&mut home, cancel).await;
    for expected in ["taken", "refused: nothing was done, because this booking no longer exists"] {
        let reply = reply_text(home.ask_as(new_button.clone(), true).await.0);
        assert!(reply.starts_with(expected), "{reply}");
    }
    assert_eq!(home.host3().off_bookings.len(), 0);
}

#[tokio::test]
async fn an_old_page_ends_no_newer_instruction() {
    let mut home = with_host3_on().await;
    let end_lease = button(&mut home, Command::Release { host: "host3".into() }).await;
    home.ask_by("carl", up_for(3), false).await;

    let reply = reply_text(home.ask_as(end_lease, true).await.0);
    assert!(reply.starts_with("refused: nothing was done"), "{reply}");
    assert_eq!(home.holders(), ["bert", "carl"]);
}

#[tokio::test]
async fn a_down_that_spares_others_spares_a_holder_with_a_lease_that_has_run_out() {
    let mut home = with_host3_on().await;
    home.ask_by("bert", up_for(1), false).await;
    home.later(HOUR + 60).await;
    home.ask(down("host3").leaving_others().unwrap()).await;
    assert!(home.holders().contains(&"bert"));
}

#[tokio::test]
async fn a_confirmation_does_not_change_what_is_undone() {
    let mut home = with_host3_on().await;
    home.ask_as(down("host3"), true).await;
    home.ask_by("carl", up_for(1), false).await;
    home.ask_by("dora", undo(), true).await;
    assert_eq!(home.holders(), ["carl", "bert"]);
    assert!(home.host3().pauses.is_empty());
}

#[tokio::test]
async fn a_token_ends_only_its_own_drain() {
    let mut home = with_host3_on().await;
    home.ask_as(drain("host3"), true).await;
    home.ask_by("carl", drain("host3"), true).await;
    home.ask(Command::ReleaseOwn { host: "host3".into(), repeatable: true }).await;
    assert_eq!(home.host3().drained().map(|drain| drain.by.as_str()), Some("carl"));
}
