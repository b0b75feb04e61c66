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
        Trial::test("remedy for storages: one rule names all of a guest", all_of_a_guest),
        Trial::test("remedy for storages: one line names all of a host", all_of_a_host),
        Trial::test("remedy for storages: a rule that never applies ends nothing", unused_rule),
        Trial::test("remedy for storages: a mount stays where a user moves", user_moves),
        Trial::test("remedy for storages: a mount stays under a guest", guest_on_mount),
        Trial::test("remedy for storages: only idle mounts of a NAS guest end", idle_mounts),
        Trial::test("remedy for storages: a mount stays for backups", mount_for_backups),
        Trial::test("remedy for storages: a mount that hooks end needs none", mount_with_hooks),
        Trial::test("remedy for storages: it says that the server then stays on", user_with_hours),
        Trial::test(
            "remedy for storages: a backup server in a guest is also woken",
            backup_server_guest,
        ),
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

fn lvm_on_iscsi() -> Value {
    let storages = json!([
        { "name": "lun", "kind": "iscsi", "shared": true, "served_by_guest": 210 },
        { "name": "san", "kind": "lvm", "shared": true },
    ]);
    home(&storages, "host1", "san")
}

fn add_rule(story: &mut Value, rule: Value) {
    story["policy"]["guests"].as_array_mut().expect("the base has rules").insert(0, rule);
}

fn warnings(story: &Value, code: &str) -> Result<Vec<Problem>, Failed> {
    Ok(problems_after(story)?.into_iter().filter(|problem| problem.code.as_str() == code).collect())
}

/// The line to paste, which the warnings about both storages must share.
fn shared_line(story: &Value) -> Result<Value, Failed> {
    let found = warnings(story, "storage_undeclared")?;
    let lines: Vec<_> = found.iter().flat_map(|warning| policy_lines(&warning.remedy)).collect();
    assert_eq!(lines.len(), 2, "{found:#?}");
    assert_eq!(lines[0], lines[1]);
    Ok(lines[0].clone())
}

fn keeps_its_disk_at_night(mut story: Value) -> Result<(), Failed> {
    story["ends"] = "Mon 23:40".into();
    story["expect"] = json!([{ "at": "Mon 23:35", "on": ["host2"], "running": [110] }]);
    let left = warnings(&story, "storage_undeclared")?;
    assert!(left.is_empty(), "{left:#?}");
    Ok(())
}

fn all_of_a_guest() -> Result<(), Failed> {
    let mut story = lvm_on_iscsi();
    let line = shared_line(&story)?;
    add_rule(&mut story, line[0].clone());
    keeps_its_disk_at_night(story)
}

fn all_of_a_host() -> Result<(), Failed> {
    let storage =
        |name| json!({ "name": name, "kind": "iscsi", "shared": true, "served_by": "host2" });
    let mut story =
        home(&json!([storage("old"), storage("fast"), storage("slow")]), "host1", "old");
    story["policy"]["hosts"]["host2"]["serves"] =
        json!([{ "storage": "old", "busy_when": "guests" }]);

    let line = shared_line(&story)?;
    merge(&mut story["policy"]["hosts"]["host2"], &line);
    keeps_its_disk_at_night(story)
}

fn unused_rule() -> Result<(), Failed> {
    let mut story = lvm_on_iscsi();
    for storage in ["san", "lun"] {
        let rule =
            json!({ "match": { "vmid": [210] }, "serves": storage, "otherwise": "shutdown" });
        add_rule(&mut story, rule);
    }

    let found = warnings(&story, "storage_undeclared")?;
    assert_eq!(found.len(), 1, "{found:#?}");
    assert!(found[0].remedy.contains("replace the rule at"), "{found:#?}");
    story["policy"]["guests"][0] = policy_lines(&found[0].remedy)[0][0].clone();
    keeps_its_disk_at_night(story)
}

fn user_moves() -> Result<(), Failed> {
    let tank = json!([{ "name": "tank", "kind": "nfs", "shared": true, "served_by_guest": 210 }]);
    let mut story = home(&tank, "host2", "tank");
    add_rule(&mut story, json!({ "match": { "vmid": [110] }, "prefer": ["host2", "host1"] }));

    let remedy = warnings(&story, "storage_undeclared")?.remove(0).remedy;
    assert!(!remedy.contains("pvesm"), "{remedy}");
    assert!(remedy.contains("stays on all the time"), "{remedy}");
    assert!(remedy.contains("guest 110 needs tank on host1"), "{remedy}");

    add_rule(&mut story, policy_lines(&remedy)[0][0].clone());
    keeps_its_disk_at_night(story)
}

fn idle_mounts() -> Result<(), Failed> {
    let tank = json!([{ "name": "tank", "kind": "nfs", "shared": true, "served_by_guest": 210 }]);
    let mut story = home(&tank, "host1", "tank");
    let rule = json!({ "match": { "vmid": [210] }, "serves": "tank", "otherwise": "shutdown" });
    add_rule(&mut story, rule);

    let problems = problems_after(&story)?;
    let found = problems.iter().find(|problem| problem.sentence.contains("is mounted on"));
    let remedy = &found.ok_or_else(|| format!("{problems:#?}"))?.remedy;
    assert!(remedy.contains("`pvesm set tank --nodes host2,host1`"), "{remedy}");
    assert!(remedy.ends_with("`umount /mnt/pve/tank` on host3"), "{remedy}");

    story["storages"][0]["hosts"] = json!(["host2", "host1"]);
    keeps_its_disk_at_night(story)
}

fn guest_on_mount() -> Result<(), Failed> {
    let tank = json!([{ "name": "tank", "kind": "nfs", "shared": true, "served_by": "host2" }]);
    let mut story = home(&tank, "host1", "tank");
    story["policy"]["hosts"]["host2"]["serves"] =
        json!([{ "storage": "tank", "busy_when": "guests" }]);
    story["ends"] = "Thu 18:00".into();

    let warning = warnings(&story, "stays_on_daily")?.remove(0);
    assert!(warning.sentence.contains("which guest 110 on host1 uses"), "{warning:#?}");
    assert!(warning.remedy.contains("stop guest 110"), "{warning:#?}");
    assert!(!warning.remedy.contains("umount"), "{warning:#?}");
    Ok(())
}

/// The NAS takes the backups of guest 110 on host1, on a storage of this `kind`.
fn backups_to_nas(kind: &str) -> Value {
    let storages = json!([
        { "name": "tank", "kind": kind, "shared": true, "content": "backup", "served_by_guest": 210 },
    ]);
    let mut story = home(&storages, "host1", "local-lvm");
    story["backups"] =
        json!([{ "id": "nightly", "schedule": "02:00", "storage": "tank", "vmid": "110" }]);
    story
}

fn declared_backup_share() -> Value {
    let mut story = backups_to_nas("nfs");
    let rule = json!({ "match": { "vmid": [210] }, "serves": "tank", "otherwise": "shutdown" });
    add_rule(&mut story, rule);
    story
}

fn mount_for_backups() -> Result<(), Failed> {
    let mut story = declared_backup_share();
    let remedy = warnings(&story, "needs_mismatch")?.remove(0).remedy;
    assert!(remedy.contains("`pvesm set tank --nodes host2,host1`"), "{remedy}");

    // The guest is on host1 only at night, when its backup runs.
    story["guests"][1]["host"] = "host2".into();
    add_rule(&mut story, json!({ "match": { "vmid": [110] }, "prefer": ["host2", "host1"] }));
    let remedy = warnings(&story, "needs_mismatch")?.remove(0).remedy;
    assert!(remedy.starts_with("host1 backs up to tank"), "{remedy}");
    Ok(())
}

fn mount_with_hooks() -> Result<(), Failed> {
    let hook = |disabled| json!({ "does": { "disable_storage": { "storage": "tank", "disabled": disabled } } });
    let mut story = declared_backup_share();
    story["settings"] = json!({ "hooks": { "detach": hook(true), "attach": hook(false) } });
    merge(
        &mut story["policy"]["hosts"]["host2"],
        &json!({ "before_off": "detach", "after_on": "attach" }),
    );

    let found = warnings(&story, "needs_mismatch")?;
    assert!(found.is_empty(), "{found:#?}");
    Ok(())
}

fn user_with_hours() -> Result<(), Failed> {
    let tank = json!([{ "name": "tank", "kind": "nfs", "shared": true, "served_by_guest": 210 }]);
    let mut story = home(&tank, "host1", "tank");
    let hours = json!([{ "from": "07:00", "to": "22:45" }]);
    add_rule(&mut story, json!({ "match": { "vmid": [110] }, "run": hours }));

    let remedy = warnings(&story, "storage_undeclared")?.remove(0).remedy;
    assert!(remedy.contains("stays on all the time: guest 110 needs tank on host1"), "{remedy}");

    add_rule(&mut story, policy_lines(&remedy)[0][0].clone());
    story["ends"] = "Mon 23:40".into();
    story["expect"] = json!([{ "at": "Mon 23:35", "on": ["host2"], "stopped": [110] }]);
    problems_after(&story)?;
    Ok(())
}

fn backup_server_guest() -> Result<(), Failed> {
    let mut story = backups_to_nas("pbs");

    let mut with_hours = story.clone();
    let hours = json!([{ "from": "17:00", "to": "22:45" }]);
    add_rule(&mut with_hours, json!({ "match": { "vmid": [210] }, "run": hours }));
    let remedy = warnings(&with_hours, "storage_undeclared")?.remove(0).remedy;
    assert!(!remedy.contains("for_backups"), "a wake would not start it: {remedy}");

    let remedy = warnings(&story, "storage_undeclared")?.remove(0).remedy;
    let [rule, policy] = &policy_lines(&remedy)[..] else { return Err(remedy.into()) };
    add_rule(&mut story, rule[0].clone());
    story["policy"]["policies"].as_array_mut().expect("the base has policies").push(policy.clone());

    story["ends"] = "Tue 03:00".into();
    story["expect"] = json!([
        { "at": "Mon 23:35", "off": ["host2"] },
        { "at": "Tue 02:00", "on": ["host2"], "running": [210] },
    ]);
    let problems = problems_after(&story)?;
    assert!(problems.is_empty(), "{problems:#?}");
    Ok(())
}
