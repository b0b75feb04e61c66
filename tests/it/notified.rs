//! What the owner reads in notifications and in the log is true, and is said once.

mod monitors;

use std::rc::Rc;
use std::time::Duration;

use spot_policy::text::PolicyFile;
use spot_story::play::{Hooks, Pace};
use spot_story::{STRIDE, Story, block_on_local, no_bundles, record_beside};

/// The log depends on the turn that follows each read, so the player must not skip it.
struct ClosePace;

impl Hooks for ClosePace {
    fn turn_interval(&self) -> Option<Duration> {
        Some(STRIDE)
    }

    fn pace(&self) -> Pace {
        Pace::Close
    }
}

/// The lines of a story's log that contain `words`, each with its minute since the beginning.
fn lines(story: &str, words: &str) -> Vec<(u64, String)> {
    let path = spot_testkit::files::path(story);
    let text = std::fs::read_to_string(path).expect("the story exists");
    let reading = Story::read(&PolicyFile { name: "day.yaml".into(), text }, &no_bundles);
    let story = reading.story.expect("valid");
    let (recording, _) = block_on_local(record_beside(&story, &Rc::new(ClosePace)));

    recording
        .lines
        .into_iter()
        .filter(|line| line.what.contains(words))
        .map(|line| (line.at.as_secs() / 60, line.what))
        .collect()
}

#[test]
fn the_return_of_the_quorum_is_told_soon_and_a_freeze_is_no_all_clear() {
    let ends = lines("notice-of-a-dead-voter-that-is-frozen", "(over)");
    let minute = |words| ends.iter().find(|(_, what)| what.contains(words)).map(|(at, _)| *at);
    assert!(minute("lost its quorum").is_some_and(|at| at < 35), "{ends:?}");
    assert!(minute("host3 stopped responding").is_some_and(|at| at > 75), "{ends:?}");
    assert_eq!(minute("did not come up"), None, "{ends:?}");
}

#[test]
fn an_end_repeats_the_sentence_that_was_sent() {
    let ends = lines("notice-of-a-wake-that-works-at-last", "(over) host3 did not come up");
    let [(_, end)] = &ends[..] else { panic!("{ends:?}") };
    assert!(end.contains("after one attempt"), "{end}");
}

#[test]
fn the_problem_of_a_door_is_over_when_its_guest_runs_again() {
    const NAS_STARTED_AT_MINUTE: u64 = 24 * 60 + 10;
    let ends = lines("door-works-again-when-its-guest-can-start", "(over) door app wakes nothing");
    let [(minute, _)] = &ends[..] else { panic!("{ends:?}") };
    assert!(*minute >= NAS_STARTED_AT_MINUTE, "{ends:?}");
}

#[test]
fn a_failed_backup_names_its_guests_and_says_when_its_log_can_be_read() {
    let sent = lines("a-foreign-task-hides-no-failed-backup", "(warning) backup job");
    let names_guest = |what: &str| what.contains("where it covers guest ");
    let (_, warning) = sent.iter().find(|(_, what)| names_guest(what)).expect("a guest is named");
    assert!(warning.contains("PVE shows the log of that task only while"), "{warning}");
}

#[test]
fn a_remedy_that_moves_local_disks_names_the_downtime() {
    let sent = lines("a-local-disk-keeps-a-container-with-a-rule-on-its-host", "local_disks: move");
    assert!(!sent.is_empty());
    assert!(sent.iter().all(|(_, what)| what.contains("is down for that time")), "{sent:?}");
}

#[test]
fn a_stopped_guest_is_no_news_on_another_host() {
    let sent = lines("notice-of-a-stopped-guest-that-is-moved", ") guest 152 has been off since");
    assert_eq!(sent.len(), 1, "{sent:?}");
}

#[test]
fn each_stop_of_a_guest_is_told_once_and_is_never_over() {
    let sent = lines("a-guest-that-is-shut-down-is-told-once", ") guest 160 has been off since");
    let days: Vec<_> = sent.iter().map(|(minute, _)| minute / (24 * 60)).collect();
    assert_eq!(days, [0, 2], "{sent:?}");
    assert!(sent.iter().all(|(_, what)| what.starts_with("(remark)")), "{sent:?}");
}

#[test]
fn the_remedy_for_a_missed_backup_names_every_step() {
    let sent = lines("a-missed-backup-is-repeated-on-a-frozen-host", "Run now");
    let [(_, warning)] = &sent[..] else { panic!("{sent:?}") };
    let steps = "spot unfreeze host3 first; spot up host3 and spot up backup";
    assert!(warning.contains(steps), "{warning}");
}

#[test]
fn a_block_during_a_reboot_does_not_call_the_host_off() {
    let blocks = lines("a-guest-returns-with-its-rebooted-host", "guest 140 waits: it cannot move");
    assert!(!blocks.is_empty());
    assert!(blocks.iter().all(|(_, what)| what.contains("if it stays off")), "{blocks:?}");
}

#[test]
fn a_cause_that_lasts_is_logged_once() {
    let causes = lines("a-late-film-keeps-the-voter-on", "host3 is on: guest");
    assert_eq!(causes.len(), 1, "{causes:?}");
}

#[test]
fn a_read_that_fails_is_not_blamed_on_a_permission() {
    let sent = lines("the-backup-jobs-cannot-be-read", "backup jobs cannot be read");
    assert!(!sent.is_empty());
    for (_, line) in sent {
        assert!(!line.contains("Sys.Audit") && !line.contains("stays on"), "{line}");
    }
}

#[test]
#[ignore = "slow; tests/run notified runs it"]
fn a_host_that_stays_on_is_reported_with_its_cause() {
    for (story, cause) in [
        ("a-vm-that-ignores-its-shutdown", "ignored its shutdown"),
        ("pool-shared-and-local-disks", "guest 402 keeps host3 on: it has a local disk"),
        ("a-host-that-cannot-sleep-takes-the-vote", "is a container"),
    ] {
        let sent = lines(story, "more than 6 hours");
        assert!(sent.first().is_some_and(|(_, line)| line.contains(cause)), "{story}: {sent:?}");
    }
}

#[test]
fn a_power_cut_that_takes_the_qdevice_is_not_called_a_reset() {
    let reset = "reset by its HA watchdog";
    assert_ne!(lines("a-reset-by-the-watchdog-after-the-qdevice-fails", reset), []);
    assert_eq!(lines("a-power-cut-takes-the-qdevice-too", reset), []);
}

#[test]
fn traffic_that_pve_cannot_count_is_worth_one_remark() {
    let sent =
        lines("a-guest-has-only-a-passed-through-card", "(remark) guest 110 has only passed");
    assert_eq!(sent.len(), 1, "{sent:?}");
}

#[test]
fn a_silent_qdevice_is_not_declared_over_when_another_host_reports_it() {
    let ends = lines("a-reset-by-the-watchdog-after-the-qdevice-fails", "(over)");
    assert!(!ends.is_empty());
    assert!(ends.iter().all(|(_, line)| !line.contains("QDevice")), "{ends:?}");
}

#[test]
fn a_host_that_a_power_cut_left_off_is_reported_once_and_with_that_cause() {
    let sent = lines("a-restart-does-not-prolong-the-wait-after-a-power-cut", "(urgent)");
    let [(_, warning)] = &sent[..] else { panic!("{sent:?}") };
    assert!(warning.contains("there was a power cut"), "{warning}");
}

#[test]
fn a_power_cut_that_needs_nobody_is_worth_one_remark() {
    for (story, words) in [
        ("a-voter-stays-off-after-a-power-cut", "every host that is needed is on again"),
        ("an-unneeded-host-stays-off-after-a-power-cut", "host2 has not come back on"),
    ] {
        let mut sent = lines(story, "(remark)");
        sent.retain(|(_, what)| what.contains("power cut"));
        let [(_, remark)] = &sent[..] else { panic!("{story}: {sent:?}") };
        assert!(remark.contains(words), "{remark}");
    }
}

#[test]
fn the_remark_about_a_power_cut_waits_for_a_host_that_is_needed_by_now() {
    let story = "a-window-opens-during-a-power-cut";
    let remarks = lines(story, "every host that is needed is on again");
    let arrivals = lines(story, "host2 is up");

    let ([(remarked, _)], [(arrived, _)]) = (&remarks[..], &arrivals[..]) else {
        panic!("{remarks:?} {arrivals:?}")
    };
    assert!(arrived <= remarked, "{remarks:?} {arrivals:?}");
}

#[test]
fn a_crash_is_not_called_a_power_cut() {
    assert_eq!(lines("a-host-that-is-lost-and-woken-at-once-is-reported", "power cut"), []);
}

#[test]
fn a_lost_host_and_its_failed_wakes_have_one_all_clear() {
    let ends = lines("a-crashed-host-under-repair", "(over) host2");
    let [(_, end)] = &ends[..] else { panic!("{ends:?}") };
    assert!(end.contains("stopped responding"), "{end}");
}

#[test]
fn a_loss_of_quorum_names_the_host_that_went_down() {
    assert_ne!(lines("votes-the-voter-is-shut-down-manually", "went down just before"), []);
}

#[test]
fn no_command_is_advised_that_an_outage_forbids() {
    let sent = lines("an-outage-costs-a-backup", "(warning)");
    assert!(sent.first().is_some_and(|(_, line)| !line.contains("spot up")), "{sent:?}");
}

#[test]
fn the_end_of_a_window_is_no_all_clear_for_a_host_that_was_shut_down() {
    let sent = lines("a-manual-shutdown-outlasts-its-window", ") host2 was shut down");
    let [(_, remark)] = &sent[..] else { panic!("{sent:?}") };
    assert!(remark.starts_with("(remark)"), "{remark}");
}

#[test]
#[ignore = "slow; tests/run notified runs it"]
fn the_qdevice_is_not_called_back_while_one_host_lacks_its_vote() {
    let story = "the-qdevice-daemon-stops-on-the-host-that-stays";
    assert_eq!(lines(story, "the QDevice has 1 vote").len(), 2);
    assert_eq!(lines(story, "(over)"), []);
}
