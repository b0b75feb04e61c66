//! `spot doctor` shows the list of problems, whether or not the service runs. The log has each
//! problem once.

use serde_json::Value;
use spot_testkit::running::Running;

use super::{Home, POLICY, WORLD};
use crate::fixture::START;

/// The codes of the checks whose sentence contains `words`.
fn checks_that_say(home: &Home, words: &str) -> Vec<String> {
    let (_, out, err) = home.spot(&["doctor", "--json"]);
    let report: Value = serde_json::from_str(&out).unwrap_or_else(|why| panic!("{why}: {err}"));
    let text = |check: &Value, key: &str| check[key].as_str().expect("a text").to_owned();
    report["checks"]
        .as_array()
        .expect("checks")
        .iter()
        .filter(|check| text(check, "sentence").contains(words))
        .map(|check| text(check, "code"))
        .collect()
}

/// host2 should be on, but has another MAC address.
fn policy_with_failing_wake() -> String {
    POLICY
        .replace("00:02' }", "00:0f', boot_within: 1m }")
        .replace("0 20 * * *', for: 1h", "0 4 * * *', for: 18h")
}

#[test]
fn a_warning_is_logged_once_as_warn_and_not_again_after_a_restart() {
    let home = Home::of(WORLD, &policy_with_failing_wake());
    let warning = "WARN warning: host2 did not come up";

    let mut service = home.service();
    service.says(warning);
    service.signal("TERM");
    let (_, log) = service.ends();
    assert_eq!(log.matches(warning).count(), 1, "{log}");

    let mut service = Running::start(&mut home.service_command("2026-11-23T05:05:00Z"));
    service.says("blocked: host2 did not come up");
    service.signal("TERM");
    let (_, log) = service.ends();
    assert!(!log.contains(warning), "{log}");
}

#[test]
fn an_accepted_problem_is_logged_as_info() {
    let policy = policy_with_failing_wake() + "\naccept: [{ problem: wake_failing, of: host2 }]\n";
    let home = Home::of(WORLD, &policy);

    let line = home.service().says("accepted problem: host2 did not come up");

    assert!(line.contains(" INFO "), "{line}");
}

#[test]
fn an_urgent_problem_is_logged_as_error() {
    // host1 has no quorum alone, and the others do not wake.
    let home =
        Home::of(&WORLD.replace("votes: 3", "votes: 1"), &POLICY.replace("a8:a1:59", "a8:a1:60"));

    let line = Running::start(&mut home.service_command(START)).says("urgent: ");

    assert!(line.contains(" ERROR ") && line.contains("quorum"), "{line}");
}

#[test]
fn doctor_shows_a_failed_wake_with_and_without_the_service() {
    let home = Home::of(WORLD, &policy_with_failing_wake());
    let failed_wake = "host2 did not come up after";

    let mut service = home.service();
    service.says(failed_wake);
    assert_eq!(checks_that_say(&home, failed_wake), ["problems"]);

    let (_, why, _) = home.spot(&["why", "host2"]);
    let line = why.lines().map(str::trim).find(|line| line.starts_with("accept:")).expect(&why);
    assert_eq!(line, "accept: [{ problem: wake_failing, of: host2 }]");

    drop(service);
    assert_eq!(checks_that_say(&home, failed_wake), ["problems"]);
}

#[test]
fn doctor_reports_a_listed_fault_only_once() {
    let home = Home::new();
    home.configure(|config| {
        config.split_inclusive('\n').filter(|line| !line.starts_with("  host3:")).collect()
    });
    let _service = home.service();
    assert_eq!(home.json(&["status", "--json"])["problems"][0]["code"], "no_url");
    let (_, status, _) = home.spot(&["status"]);
    assert!(status.contains("setup` adds it"), "{status}");
    assert_eq!(checks_that_say(&home, "so nothing is powered off"), ["names"]);
    let (_, doctor, _) = home.spot(&["doctor"]);
    assert!(doctor.contains("setup` adds it"), "{doctor}");
}

#[test]
fn doctor_warns_of_a_card_that_any_packet_wakes() {
    let world = WORLD.replace("02', state: off", "02', version: 9.2.11, wol: unicast");
    let (_, out, _) = Home::of(&world, POLICY).spot(&["doctor"]);
    assert!(out.contains("also wakes host2") && out.contains("ethtool -s eno1 wol g"), "{out}");
}
