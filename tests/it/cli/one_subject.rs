//! Commands that show less: one host, one guest, or only what is wrong.

use super::{Home, Shape};

#[test]
fn status_and_why_show_one_host_or_guest() {
    let home = Home::new();
    let _service = home.service();

    let status = home.json(&["status", "host3", "--json"]);
    Shape::named("status").holds(&status);
    assert_eq!(status["hosts"].as_array().expect("hosts").len(), 1);
    assert!(
        status["hosts"][0]["name"] == "host3" && status["guests"] == serde_json::json!([]),
        "{status}"
    );

    let (_, out, _) = home.spot(&["status", "host1"]);
    assert!(out.contains("router (100)") && !out.contains("host2"), "{out}");

    let router = home.json(&["why", "router", "--json"]);
    Shape::named("why-guest").holds(&router);
    assert_eq!(router["guest"]["vmid"], 100);
    let (_, out, err) = home.spot(&["why", "201"]);
    for part in ["runs on host1", "prefers host3, then host1", "host3 is off", "host1 is on"] {
        assert!(out.contains(part) && !out.contains('\u{1b}'), "{part}: {out}{err}");
    }

    for command in ["status", "why"] {
        let (code, _, err) = home.spot(&[command, "host9"]);
        assert!(code == 2 && err.contains("known hosts: host1, host2, host3"), "{err}");
    }
}

#[test]
fn a_guest_is_not_called_unknown_while_the_cluster_cannot_be_seen() {
    let home = Home::new();
    drop(home.service());
    let (code, _, err) = home.spot(&["why", "router"]);
    assert!(code == 2 && err.contains("cannot look for such a guest now"), "{err}");
    assert!(err.contains("no service runs"), "{err}");
}

#[test]
fn doctor_lists_passed_checks_only_on_request() {
    let home = Home::new();
    let lines = |args: &[&str], mark: &str| {
        home.spot(args).1.lines().filter(|line| line.starts_with(mark)).count()
    };

    let passed = lines(&["doctor", "-v"], "good");
    let (_, short, _) = home.spot(&["doctor"]);
    assert!(passed > 5 && short.contains(&format!("{passed} checks passed")), "{passed}: {short}");
    assert!(!short.lines().any(|line| line.starts_with("good")), "{short}");
    assert!(short.lines().any(|line| line.starts_with("warning")), "no service runs: {short}");
}
