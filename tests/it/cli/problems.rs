//! `spot doctor` shows the list of problems, whether or not the service runs.

use serde_json::Value;

use super::{Home, POLICY, WORLD};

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

#[test]
fn doctor_shows_a_failed_wake_with_and_without_the_service() {
    let policy = POLICY
        .replace("00:02' }", "00:0f', boot_within: 1m }")
        .replace("0 20 * * *', for: 1h", "0 4 * * *', for: 18h");
    let home = Home::of(super::WORLD, &policy);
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
    assert_eq!(checks_that_say(&home, "so nothing is powered off"), ["names"]);
}

#[test]
fn doctor_warns_of_a_card_that_any_packet_wakes() {
    let world = WORLD.replace("02', state: off", "02', version: 9.2.11, wol: unicast");
    let (_, out, _) = Home::of(&world, POLICY).spot(&["doctor"]);
    assert!(out.contains("also wakes host2") && out.contains("ethtool -s eno1 wol g"), "{out}");
}
