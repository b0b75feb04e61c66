//! Follows the remedies for storage servers as they are printed, and sees that none does harm.

use libtest_mimic::{Failed, Trial};
use serde_json::{Value, json};
use spot_planner::status::Problem;

use super::never_idle::problems_after;
use super::reading::{merge, policy_lines};

/// host2 sleeps at 23:00 with the NAS, guest 210. A host that is found running stays on for four
/// hours, so the story begins before 19:00.
const BASE: &str = r#"
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host3, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
events: []
ends: Mon 22:30
expect: [{ at: "Mon 22:20", on: [host2] }]
"#;

pub fn trials() -> Vec<Trial> {
    vec![
        Trial::test(
            "remedy for storages: the rule for a guest keeps its other storages",
            of_a_guest,
        ),
        Trial::test("remedy for storages: the line for a host keeps its other storages", of_a_host),
        Trial::test("remedy for storages: a daily wait names the guest", daily_wait),
    ]
}

/// A home with the NAS, and guest 110 on `host` with its disk on `storage`.
fn home(storages: &Value, host: &str, storage: &str) -> Value {
    let guest = |vmid: u32, host: &str, storage: &str| {
        json!({
            "vmid": vmid, "kind": "vm", "host": host, "onboot": true, "memory_mib": 1024,
            "disks": [{ "storage": storage }],
        })
    };
    let guests = [guest(210, "host2", "local-lvm"), guest(110, host, storage)];

    let mut story = serde_yaml::from_str(BASE).expect("the base is valid");
    merge(&mut story, &json!({ "storages": storages, "guests": guests }));
    story
}

fn add_rule(story: &mut Value, rule: Value) {
    story["policy"]["guests"].as_array_mut().expect("the base has rules").insert(0, rule);
}

fn warnings(story: &Value, code: &str) -> Result<Vec<Problem>, Failed> {
    Ok(problems_after(story)?.into_iter().filter(|problem| problem.code.as_str() == code).collect())
}

/// A storage whose server cannot be found, beside one that the policy lists for the same `server`.
fn with_hidden_server(key: &str, server: &Value) -> Value {
    let storage = |name, address| {
        json!({
            "name": name, "kind": "iscsi", "shared": true, key: server, "server": address,
            "mac_unseen": true,
        })
    };
    home(&json!([storage("old", "a.example"), storage("tank", "b.example")]), "host1", "local-lvm")
}

/// The line to paste that the warning has after the first night.
fn line_after_a_night(story: &Value) -> Result<Value, Failed> {
    let mut night = story.clone();
    night["ends"] = "Mon 23:30".into();
    let found = warnings(&night, "storage_lost")?;
    let [warning] = &found[..] else { return Err(format!("{found:#?}").into()) };
    Ok(policy_lines(&warning.remedy).remove(0))
}

fn keeps_its_disks_at_night(story: &Value) -> Result<(), Failed> {
    for storage in ["old", "tank"] {
        let mut story = story.clone();
        story["guests"][1]["disks"][0]["storage"] = storage.into();
        story["ends"] = "Mon 23:40".into();
        story["expect"] = json!([{ "on": ["host2"], "running": [110, 210] }]);
        let left = warnings(&story, "storage_lost")?;
        assert!(left.is_empty(), "{left:#?}");
    }
    Ok(())
}

fn of_a_guest() -> Result<(), Failed> {
    let mut story = with_hidden_server("served_by_guest", &json!(210));
    let hours = json!([{ "from": "07:00", "to": "22:45" }]);
    add_rule(&mut story, json!({ "match": { "vmid": [210] }, "serves": "old", "run": hours }));

    story["policy"]["guests"][0] = line_after_a_night(&story)?[0].clone();
    keeps_its_disks_at_night(&story)
}

fn of_a_host() -> Result<(), Failed> {
    let mut story = with_hidden_server("served_by", &json!("host2"));
    story["policy"]["hosts"]["host2"]["serves"] = json!([{ "storage": "old" }]);
    // With a guest that stops too, either could be the server.
    let mut without_guest = story.clone();
    without_guest["guests"] = json!([{ "vmid": 103, "state": "stopped" }]);

    merge(&mut story["policy"]["hosts"]["host2"], &line_after_a_night(&without_guest)?);
    keeps_its_disks_at_night(&story)
}

fn daily_wait() -> Result<(), Failed> {
    let tank = json!([{ "name": "tank", "kind": "nfs", "shared": true, "served_by": "host2" }]);
    let mut story = home(&tank, "host1", "tank");
    story["ends"] = "Thu 18:00".into();

    let warning = warnings(&story, "stays_on_daily")?.remove(0);
    assert!(warning.sentence.contains("which guest 110 on host1 uses"), "{warning:#?}");
    assert!(warning.remedy.contains("stop guest 110"), "{warning:#?}");
    Ok(())
}
