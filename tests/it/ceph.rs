//! What `spot doctor` and `spot advise` say about a simulated Ceph.

mod recorded;

use serde_json::Value;

use crate::fixture::Home;

const WORLD: &str = "
hosts:
  - { name: host1, votes: 3, ceph: [mon, mgr, '0'] }
  - { name: host2, mac: 'a8:a1:59:00:00:02', ceph: [mon, '1'] }
  - { name: host3, mac: 'a8:a1:59:00:00:03', ceph: [mon, '2'] }
tokens: [{ id: 'spot@pve!spot', secret: '11111111-2222-3333-4444-555555555555', rights: suffices }]
";
const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03' }
";

/// Further lines of the world with which Ceph lets no host sleep, each with what the owner is told.
const OBSTACLES: [(&str, &str); 2] = [
    ("noout: false", "ceph osd set-group noout host3"),
    ("noout: true\nceph_pool: { size: 2, min_size: 2 }", "pool guests has size 2 and min_size 2"),
];

fn home(further_lines: &str) -> Home {
    Home::at_speed(&format!("{WORLD}{further_lines}"), POLICY, 20)
}

fn check_of_host3(home: &Home) -> Value {
    let report: Value = serde_json::from_str(&home.spot(&["doctor", "--json"]).1).expect("JSON");
    let checks = report["checks"].as_array().expect("a list");
    checks.iter().rfind(|check| check["code"] == "ceph").expect("Ceph is checked").clone()
}

#[test]
fn the_doctor_says_why_ceph_will_block_a_sleep() {
    assert_eq!(check_of_host3(&home("noout: true"))["state"], "good");

    for (lines, cause) in OBSTACLES {
        let check = check_of_host3(&home(lines));
        let text = check.to_string();
        assert_eq!(check["state"], "warning");
        assert!(text.contains(cause) && !text.contains("inhibit"), "{text}");
    }
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn advise_promises_no_saving_that_ceph_prevents() {
    for (lines, cause) in OBSTACLES {
        let advice = home(lines).json(&["advise", "--json"]);

        assert_eq!(advice["savings"]["a_year"]["kwh"], 0.0);
        assert_eq!(advice["summary"]["hosts"][2]["can_sleep"], false);
        assert!(advice["summary"]["obstacles"].to_string().contains(cause), "{advice:#}");
        assert!(!advice.to_string().contains("ceph: false"), "{advice:#}");
    }
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn advise_counts_on_one_of_three_ceph_hosts_at_a_time() {
    let advice = home("noout: true").json(&["advise", "--json"]);

    let hosts = advice["savings"]["week"]["hosts"].as_array().expect("a list");
    let hours_off: f64 = hosts.iter().filter_map(|host| host["hours_off"].as_f64()).sum();
    assert!((160.0..=168.0).contains(&hours_off), "{hosts:#?}");
}
