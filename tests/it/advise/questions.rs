//! The questions before the proposal, as a person at a terminal answers them.

use super::{SPEED, WORLD, advise, typed, typed_with, without_gpu};
use crate::fixture::Home;

const POLICY: &str = "policies/home.yaml";

fn on_one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn enter_takes_the_suggestions_and_changes_nothing_in_a_second_run() {
    let home = Home::without_policy(&without_gpu(), SPEED);
    let (code, out, err) = typed(&home, &["", "", ""]);
    assert_eq!(code, 0, "{out}{err}");

    let (questions, replays) = err.split_once("Replaying").expect(&err);
    assert!(questions.contains("When should host2 be on? [Mon-Fri 08:30-17:00]"), "{err}");
    assert!(questions.contains("[dns]") && !replays.contains("Replaying"), "{err}");
    for line in [
        "host2 has dns (101) and desktop (103).",
        "[x] dns (101) It looks like a DNS server. [ ] desktop (103)",
        "Moves to host1 permanently.",
        "Shuts down with host2, once it is idle.",
        "New guests A new guest is shut down with its host.",
    ] {
        assert!(on_one_line(&out).contains(line), "{line}: {out}");
    }

    let first = home.read(POLICY).replace("\nhosts:\n", "\nhosts:\n  # In the cellar.\n");
    home.write(POLICY, &first);
    let (code, out, err) = typed(&home, &["", "", ""]);
    assert!(code == 0 && out.contains("The policy is unchanged"), "{out}{err}");
    assert_eq!(home.read(POLICY), first);
    assert!(!home.path("policies/home.yaml.old").exists());

    let (code, out, err) = typed(&home, &["", "", "9", "1", "07-01", "4", "", "55", ""]);
    assert!(code == 0 && err.contains("type a number from 1 to 4"), "{out}{err}");
    let third = home.read(POLICY);
    for part in ["# In the cellar.", "prefer: [host1]", "watts: 55", r#""07:00", to: "01:00""#] {
        assert!(third.contains(part), "{part}: {third}");
    }
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn a_wrong_answer_is_explained_and_bare_hours_are_hours_on() {
    let home = Home::without_policy(&format!("history_days: 2{WORLD}"), SPEED);
    let (code, out, err) = typed(&home, &["evenings", "6-11", "18:00-23:30", "dsn", "none", ""]);
    assert_eq!(code, 0, "{out}{err}");

    for part in ["[always on]", "names no hours", "is ambiguous", "no guest is called `dsn`"] {
        assert!(on_one_line(&err).contains(part), "{part}: {err}");
    }
    assert_eq!(out.matches("Shuts down with host2").count(), 3, "{out}");
    assert!(home.read(POLICY).contains(r#"from: "18:00", to: "23:30""#), "{out}{err}");

    advise(&home, &["--yes", "--write", "--off", "host2=18:00-23:30"]);
    assert!(home.read(POLICY).contains(r#"from: "23:30", to: "18:00""#));
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn on_demand_asks_who_mounts_the_nas_and_offers_a_door() {
    let guests = "
  - { vmid: 110, kind: vm, name: truenas, host: host2, disks: [{ storage: local-zfs }] }
  - vmid: 112
    kind: ct
    name: jellyfin
    host: host2
    disks: [{ storage: local-zfs }]
    config: { net0: 'name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:01:12,ip=192.168.1.60/24' }
tokens:";
    let home = Home::without_policy(&without_gpu().replace("\ntokens:", guests), SPEED);

    let (code, out, err) = typed_with(&home, &["--off=always"], &["", "jellyfin", "", "", "", ""]);
    assert!(code == 0 && !err.contains("When should host2 be on?"), "{out}{err}");

    for part in ["[ ] truenas (110)", "televisions lose its shares", "wait for host2 to boot"] {
        assert!(on_one_line(&out).contains(part), "{part}: {out}");
    }
    assert!(
        home.read(POLICY).contains("vmid: [112] }, otherwise: shutdown, needs: [110]"),
        "{out}"
    );
    assert!(home.read("spot.yaml").contains("address: 192.168.1.60, ports: [8096]"), "{out}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn a_policy_without_a_last_rule_is_offered_one() {
    let policy = "hosts: { host1: { tier: low }, host2: { tier: high, mac: 'a8:a1:59:00:00:02' } }
guests: [{ match: { vmid: [101, 103] }, otherwise: shutdown }]
";
    let home = Home::without_policy(&without_gpu(), SPEED);
    home.write(POLICY, policy);

    let (code, out, err) = typed(&home, &["", "", "", ""]);
    assert!(code == 0 && err.contains("[on demand]") && err.contains("[y/N]"), "{out}{err}");
    assert_eq!(home.read(POLICY), policy);

    typed(&home, &["", "", "y", ""]);
    assert!(home.read(POLICY).ends_with("- { match: { any: true }, otherwise: shutdown }\n"));
    let (code, said) = home.run(&["check", "--live"]);
    assert!(code == 0 && !said.contains("matches this rule"), "{said}");
}
