//! No host goes off unannounced. Stories cannot expect remarks or count announcements, so that is
//! checked here.

use super::{exit_and_output, spot};

/// The log of a story, with its notifications.
fn play(story: &str) -> String {
    let file = spot_testkit::files::path(story);
    let played = spot().args(["demo", "-v", "--story"]).arg(file).output().expect("it runs");
    let (code, out, err) = exit_and_output(&played);
    assert_eq!(code, 0, "{out}{err}");
    out
}

/// The notifications of a story that announce a power-off of host3.
fn announcements(story: &str) -> Vec<String> {
    play(story)
        .lines()
        .filter_map(|line| Some(line.split_once("notification ")?.1))
        .filter(|message| message.contains("host3 will be powered off"))
        .map(str::to_owned)
        .collect()
}

#[test]
fn the_end_of_use_is_announced_but_a_short_pause_is_not() {
    let sent = announcements("busy-guest-ends-after-twenty-quiet-minutes");
    // The pause from 21:10 lasts for 15 of the 20 quiet minutes, and the one from 21:40 for seven.
    let ends: Vec<_> = sent
        .iter()
        .map(|message| message.strip_prefix("(warning) host3 will be powered off at "))
        .map(|rest| rest.map(|rest| &rest[..5]))
        .collect();
    assert_eq!(ends, [Some("21:30"), Some("22:20")], "{sent:?}");
}

#[test]
fn a_guest_that_was_shut_down_needs_no_announcement() {
    assert_eq!(announcements("warning-after-every-game"), [""; 0]);
}

#[test]
#[ignore = "slow; tests/run cli runs it"]
fn the_end_of_a_voters_lease_is_announced_once() {
    let sent = announcements("votes-return-as-soon-as-a-lease-ends");
    let expected = "(remark) host3 will be powered off at 12:00";
    assert!(matches!(&sent[..], [message] if message.starts_with(expected)), "{sent:?}");
}

#[test]
fn a_host_that_carries_guests_is_not_said_to_go_off() {
    let log = play("a-guest-that-cannot-come-does-not-end-the-need-for-a-helper");
    assert!(log.contains("at 08:30, but it may have to stay on for guests"), "{log}");
    assert!(!log.contains("host2 is no longer needed"), "{log}");
}
