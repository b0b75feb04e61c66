//! The question about the votes and the Quorum line of the advice, on a cluster with one vote for each host.

use super::{SPEED, advise, typed, typed_with};
use crate::fixture::Home;

const WORLD: &str = "
start: 2026-06-08T04:00:00Z
hosts:
  - { name: host1, version: '9.2.11', mac: 'a8:a1:59:00:00:01', always_on: true }
  - { name: host2, version: '9.2.11', mac: 'a8:a1:59:00:00:02' }
  - { name: host3, version: '9.2.11', mac: 'a8:a1:59:00:00:03', pools: [{ name: tank }] }
storages:
  - { name: local-lvm, kind: lvmthin }
  - { name: backups, kind: dir, shared: true, content: 'backup,iso' }
backups: [{ id: nightly, schedule: '03:00', storage: backups, vmid: '301' }]
guests:
  - { vmid: 100, kind: vm, name: router, host: host1, disks: [{ storage: local-lvm }] }
  - { vmid: 201, kind: vm, name: desktop, host: host2, disks: [{ storage: local-lvm }], habits: [{ days: Mon-Fri, from: '09:00', for: 8h }] }
  - { vmid: 301, kind: vm, name: games, host: host3, hostpci: ['0000:01:00.0'], habits: [{ days: Sat, from: '19:00', for: 3h }] }
tokens:
  - id: 'spot@pve!spot'
    secret: '11111111-2222-3333-4444-555555555555'
    rights: { by: { /: [Sys.Audit, Datastore.Audit, Pool.Audit], /vms: [VM.Audit] } }
";

/// Step 2 of `spot setup` is this too. `SNAPSHOTS=overwrite` writes the file again.
#[test]
#[ignore = "slow; tests/run advise runs it"]
fn the_questions_lead_from_a_host_on_demand_to_the_steps_for_more_votes() {
    let home = Home::without_policy(WORLD, SPEED).with_env("COLUMNS", "100");
    let (code, out, err) = typed(&home, &["", "on demand", "", "", "more", "", "q"]);
    assert!(code == 0 && err.contains("Which do you want? [1]"), "{out}{err}");

    let (shown, _) = out.rsplit_once("\nNEXT STEPS").expect(&out);
    snapbox::assert_data_eq!(shown.to_owned(), snapbox::file!["../../screens/setup-step-2.txt"]);
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn typed_weekdays_show_only_the_lines_that_they_change() {
    let world = WORLD.replace("always_on: true", "always_on: true, votes: 3");
    let home = Home::without_policy(&world, SPEED).with_env("COLUMNS", "100");
    let lines = ["", "", "", "1", "Mon-Fri 17:00-23:00", ""];
    let (code, out, err) = typed_with(&home, &["--off=host3=always", "--price=0.35"], &lines);
    assert_eq!(code, 0, "{out}{err}");

    assert!(!out.contains("QUORUM"), "the votes are enough: {out}");
    let (_, changes) = out.split_once("WHAT HAS CHANGED").expect(&out);
    assert!(changes.contains("On Mon-Fri 17:00-23:00."), "{out}");
    assert!(changes.contains(" in your currency) a year"), "{out}");
    assert!(!changes.contains("Time zone"), "{out}");

    let policy = home.read("policies/home.yaml");
    assert!(policy.contains(r#"from: "Mon-Fri 17:00", to: "23:00""#), "{policy}");
    assert_eq!(policy.matches("watts: 40").count(), 2, "{policy}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn with_enough_votes_the_screen_says_that_all_guests_would_leave_a_host() {
    let world = WORLD
        .replace("always_on: true", "always_on: true, votes: 3")
        .replace("name: desktop,", "name: dns,")
        .replace(", habits: [{ days: Mon-Fri, from: '09:00', for: 8h }]", "");
    let (code, out, err) = typed(&Home::without_policy(&world, SPEED), &["17-23", "", "", "", "q"]);
    assert!(code == 0 && out.contains("No guest will stay on host2."), "{out}{err}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn guest_disks_on_shared_storage_leave_only_the_qdevice() {
    let home = Home::without_policy(&WORLD.replace("'backup,iso'", "'backup,rootdir'"), SPEED);
    let (code, out, err) = typed(&home, &["", "", "", "", "2", "raspberry", "192.168.1.5", "", ""]);
    assert!(code == 0 && err.contains("is not an IP address"), "{out}{err}");
    for part in ["not offered", "Proxmox discourages", "pvecm qdevice setup 192.168.1.5 --force"] {
        assert!(out.contains(part), "{part}: {out}");
    }
    assert!(!out.contains("More votes for host1") && !out.contains("quorum_votes"), "{out}");
    assert!(home.read("policies/home.yaml").contains("quorum: { qnetd: outside }"));
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn two_hosts_are_offered_both_remedies() {
    let pair = WORLD.lines().filter(|line| !line.contains("host3") && !line.contains("nightly"));
    let home = Home::without_policy(&pair.collect::<Vec<_>>().join("\n"), SPEED);

    let (code, out, err) = typed(&home, &["", "", "", "q"]);
    assert!(code == 0 && out.contains("So no host may sleep."), "{out}{err}");
    for choice in ["1. Leave it", "A QDevice on a separate machine", "More votes for host1", "[1]"]
    {
        assert!(err.contains(choice), "{choice}: {err}");
    }
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn with_ha_guests_neither_change_is_recommended() {
    let home = Home::without_policy(&WORLD.replace("name: router,", "ha: started,"), SPEED);
    let (code, out, err) = typed_with(&home, &["--spare=0"], &["", "", "", "", "q"]);
    assert!(code == 0 && out.contains("Type 6 for details"), "{out}{err}");
    assert!(out.contains("watchdog") && out.contains("neither is recommended"), "{out}");
    assert!(!out.contains("how to save") && !out.contains("pvecm"), "{out}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn a_qdevice_that_the_policy_does_not_locate_is_asked_for_but_stops_no_script() {
    let home = Home::without_policy(&format!("qdevice: {{ algorithm: lms }}{WORLD}"), SPEED);
    let (code, said) = home.run(&["advise", "--yes"]);
    assert!(code == 0 && said.contains("only once spot knows where the QDevice runs"), "{said}");

    let (code, said) = home.run(&["advise", "--qnetd", "pi"]);
    assert!(code == 2 && said.contains("--qnetd: `pi` is neither a host nor"), "{said}");

    let (code, out, err) = typed(&home, &["", "", "router", "", "", ""]);
    assert!(code == 0 && out.contains("Its server runs in router (100)."), "{out}{err}");
    assert!(home.read("policies/home.yaml").contains("quorum: { qnetd: 100 }"));
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn an_answer_that_changes_nothing_repeats_no_line() {
    let home = Home::without_policy(WORLD, SPEED);
    let (code, out, err) =
        typed_with(&home, &["--off=host3=always"], &["", "", "", "", "2", "", "", "q"]);
    assert!(code == 0 && out.contains("The lines of the proposal are unchanged."), "{out}{err}");
    assert_eq!(out.matches("Time zone").count(), 1, "{out}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn the_comments_of_rules_follow_a_changed_choice() {
    let for_vote = "Left where it is for as long as the quorum keeps its host on anyway";
    let dns = "guests:
  - { vmid: 202, kind: vm, name: dns, host: host2, disks: [{ storage: local-lvm }] }";
    let policy = format!(
        "{THREE_TIERS}
guests:
  # {for_vote}: desktop (201) and dns (202).
  - {{ match: {{ vmid: [201, 202] }}, otherwise: keep-awake }}
  # The host stays on while this runs: games (301).
  - {{ match: {{ vmid: [301] }}, otherwise: keep-awake }}
"
    );
    let home = Home::at_speed(&WORLD.replace("guests:", dns), &policy, SPEED);

    let advice = advise(&home, &["--choose=desktop=shutdown", "--choose=games=shutdown"]);

    let policy = advice["policy"]["text"].as_str().expect("text");
    assert!(policy.contains(&format!("{for_vote}: dns (202).")), "{policy}");
    assert!(!policy.contains("stays on while this runs"), "{policy}");
}

const THREE_TIERS: &str = "hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03' }";

#[test]
fn the_steps_that_revert_a_change_are_complete_and_apart_from_those_that_apply_it() {
    let home = Home::of(WORLD, THREE_TIERS);
    let (_, out, err) = home.spot(&["quorum", "--advise", "--json"]);
    let advice: serde_json::Value = serde_json::from_str(&out).expect(&err);
    let steps = advice["with_reserve"]["procedure"].as_array().expect("a list of steps");
    let apply: String =
        steps.iter().filter(|step| step["reverts"] == false).map(|step| step.to_string()).collect();
    assert!(apply.contains("of host1 to 3") && !apply.contains("of host1 to 1"), "{apply}");

    let (_, said) = home.run(&["quorum", "--advise"]);
    let reverts: Vec<_> = said.split("\n  To revert the change later\n  1. ").skip(1).collect();
    let [of_votes, of_qdevice] = reverts[..] else { panic!("one for each remedy: {said}") };
    let (of_votes, _) = of_votes.split_once("Alternative").expect(&said);
    for part in [" up --all", "of host1 to 1", "mv /etc/pve/corosync.conf.new", "Total votes: 3"] {
        assert!(of_votes.contains(part), "{part}: {said}");
    }
    assert!(of_qdevice.contains("pvecm qdevice remove") && !of_qdevice.contains("nano"), "{said}");

    let mut backups = said.lines().filter(|line| line.ends_with("corosync.conf.bak"));
    assert!(backups.clone().count() > 1 && backups.all(|line| line.contains("--backup=numbered")));
}

#[test]
fn with_ha_guests_the_only_change_that_is_advised_is_back_to_even_votes() {
    let world = WORLD.replace("name: router,", "ha: started,");
    for (votes, advice) in [(1, "Leave the votes as they are"), (3, "Use one vote for every host")]
    {
        let world = world.replace("always_on: true", &format!("always_on: true, votes: {votes}"));
        let (_, said) = Home::of(&world, THREE_TIERS).run(&["quorum", "--advise"]);
        assert!(said.contains("watchdog") && said.contains(advice), "{said}");
        for unsafe_advice in ["Use a QDevice", "qdevice setup", "of host1 to 3"] {
            assert!(!said.contains(unsafe_advice), "{unsafe_advice}: {said}");
        }
    }
}

#[test]
fn doctor_warns_of_uneven_votes_only_if_a_shared_storage_can_hold_guest_disks() {
    let world = WORLD.replace("always_on: true", "always_on: true, votes: 3");
    for (content, state) in [("'backup,iso'", "good"), ("'images'", "warning")] {
        let home =
            Home::of(&world.replace("'backup,iso'", content), "hosts: { host1: { tier: low } }");
        let (_, out, err) = home.spot(&["doctor", "--json"]);
        let report: serde_json::Value = serde_json::from_str(&out).expect(&err);

        let checks = report["checks"].as_array().expect("a list");
        let check =
            checks.iter().find(|check| check["code"] == "uneven_votes").expect("it is checked");
        assert_eq!(check["state"], state, "{check}");

        let (_, advice) = home.run(&["quorum", "--advise"]);
        assert_eq!(advice.contains("Use one vote for every host"), state == "warning", "{advice}");
    }
}
