//! `spot edit` names natural mistakes before it saves, and stays quiet about correct edits, while
//! hosts are on and while they are off. The directory of the same name has the home and the edits.

use std::fs;
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt;

use nix::unistd::geteuid;
use serde_json::Value;
use spot_testkit::running::Running;

use crate::fixture::{Home, PROGRAM, spot};
use crate::init::Talking;

const WORLD: &str = include_str!("edit_mistakes/world.yaml");
const POLICY: &str = include_str!("edit_mistakes/home.yaml");
const MISTAKES: &str = include_str!("edit_mistakes/mistakes.tsv");
const CORRECT_EDITS: &str = include_str!("edit_mistakes/correct.tsv");

const START: &str = "2030-01-07T18:00:00Z";
const FILE: &str = "policies/home.yaml";
const SAVE: &str = "(e edits again) [y/n]";
const NAME_TYPO: &str = "s/name: minecraft/name: mincraft/";
const UNMATCHED: &str = "warning: no guest of the cluster matches this rule";
const LONGER_EVENING: &str = "s/17:00/16:30/";

/// The home with these hosts off, and without a service.
fn home_without(hosts_off: &[&str]) -> Home {
    let mut world = WORLD.to_owned();
    for host in hosts_off {
        world =
            world.replace(&format!("{{ name: {host},"), &format!("{{ name: {host}, state: off,"));
    }
    let home = Home::of(&world, POLICY);
    home.configure(|config| config.replace("mode: act", "mode: dry-run"));
    home
}

/// A service that has seen the cluster. In a dry run it leaves the hosts as they are.
fn service_of(home: &Home) -> Running {
    let mut service = Running::start(&mut home.command(&["run", "--clock", &format!("{START}@1")]));
    service.says("next backups: nightly");
    service
}

/// The home with these hosts off, and a service that has seen their guests before.
fn served_home_without(hosts_off: &[&str]) -> Home {
    let mut home = home_without(hosts_off);
    if !hosts_off.is_empty() {
        let earlier = home_without(&[]);
        drop(service_of(&earlier));
        fs::rename(earlier.path("state"), home.path("state")).expect("moved");
    }
    home.running = Some(service_of(&home));
    home
}

/// Runs `spot edit` at a terminal, with a sed script in place of the editor.
fn edit(home: &Home, script: &str, arguments: &str) -> Talking {
    home.write("edit.sed", script);
    let line = format!("stty cols 1000; exec \"$SPOT\" edit {arguments}");

    let mut terminal = home.program("script");
    terminal.env("TMPDIR", home.folder.path());
    terminal.envs([("SPOT", PROGRAM), ("VISUAL", "sed -i -f edit.sed"), ("SHELL", "/bin/sh")]);
    Talking::start(terminal.env("TERM", "xterm").args(["-qefc", &line, "/dev/null"]))
}

/// The output of an edit that is not saved.
fn declined(home: &Home, script: &str, arguments: &str) -> String {
    let mut talk = edit(home, script, arguments);
    talk.says(SAVE);
    talk.answer("n");
    talk.ends().1
}

fn rows(table: &str) -> impl Iterator<Item = Vec<&str>> {
    table.lines().filter(|line| !line.starts_with('#')).map(|line| line.split('\t').collect())
}

/// Makes every edit of both tables, and returns the output of the last.
fn try_all_edits(hosts_off: &[&str]) -> String {
    let home = served_home_without(hosts_off);
    let mut failures = Vec::new();

    for row in rows(MISTAKES) {
        let [name, needed_host, warning, script] = row[..] else { panic!("{row:?}") };
        if hosts_off.contains(&needed_host) {
            continue;
        }
        let said = declined(&home, script, "");
        if !said.split_once("warning: ").is_some_and(|(_, rest)| rest.contains(warning)) {
            failures.push(format!("{name} lacks `{warning}`:\n{said}"));
        }
    }

    let mut said = String::new();
    for row in rows(CORRECT_EDITS) {
        let [name, script] = row[..] else { panic!("{row:?}") };
        said = declined(&home, script, "");
        if ["warning", "not compared", "incomplete"].iter().any(|word| said.contains(word)) {
            failures.push(format!("{name} is a correct edit:\n{said}"));
        }
    }

    assert!(failures.is_empty(), "{}", failures.join("\n"));
    said
}

#[test]
fn mistakes_are_found_while_all_hosts_are_on() {
    let said = try_all_edits(&[]);
    assert!(!said.contains("could not check"), "{said}");
}

#[test]
fn mistakes_are_found_while_host3_is_off() {
    let said = try_all_edits(&["host3"]);
    let unchecked = "host3 is off, so spot could not check its MAC address, or the disks and \
                     devices of its guests.";
    assert!(said.contains(unchecked), "{said}");
}

#[test]
fn mistakes_are_found_while_only_host1_is_on() {
    let said = try_all_edits(&["host2", "host3"]);
    assert!(said.contains("host2 and host3 are off"), "{said}");
}

#[test]
fn an_unknown_name_silences_only_the_rules_that_it_could_match() {
    let home = home_without(&["host3"]);

    for script in [NAME_TYPO, r"s/\[truenas\]/[gaming]/"] {
        let said = declined(&home, script, "");
        assert!(!said.contains("warning") && said.contains("the names, disks and"), "{said}");
    }
    // The guest without a name is a VM, and has no tag.
    for script in ["s/name: jellyfin/name: jelyfin, type: ct/", "s/tag: office/tag: ofice/"] {
        let said = declined(&home, script, "");
        assert!(said.contains(UNMATCHED), "{said}");
    }
}

#[test]
fn a_rule_that_is_never_reached_gets_only_the_warning_that_says_why() {
    let home = home_without(&[]);

    for (script, warning) in [
        (r"s/.*any: true.*/&\n  - { match: { name: paperless } }/", "already matches every guest"),
        (r"s/.*tag: office.*/&\n&/", "a rule before it matches the same guests"),
    ] {
        let said = declined(&home, script, "");
        assert!(said.contains(warning) && !said.contains(UNMATCHED), "{said}");
    }
}

#[test]
fn an_edit_only_reads_and_asks_for_no_report() {
    let home = home_without(&["host3"]);
    declined(&home, LONGER_EVENING, "");

    let requests = home.read("requests.jsonl");
    assert!(requests.contains("/qemu/200/config"), "{requests}");
    for line in requests.lines() {
        let request: Value = serde_json::from_str(line).expect("JSON");
        let path = request["path"].as_str().expect("a path");
        let is_slow = path.ends_with("/report") || path.starts_with("/nodes/host3");
        assert!(request["method"] == "GET" && !is_slow, "{line}");
    }
}

#[test]
fn a_mistake_is_fixed_after_e_and_never_prevents_saving() {
    let home = home_without(&[]);

    let mut talk = edit(&home, NAME_TYPO, "");
    talk.says(UNMATCHED);
    talk.says("home.yaml:7:");
    talk.says(SAVE);
    home.write("edit.sed", "s/mincraft/minecraft/;s/17:00/16:30/");
    talk.answer("e");
    talk.says("Changes:");
    talk.says(SAVE);
    talk.answer("y");
    let (code, said) = talk.ends();
    assert_eq!((code, said.matches(UNMATCHED).count()), (0, 1), "{said}");
    assert_eq!(home.read(FILE), POLICY.replace("17:00", "16:30"));

    let (code, said) = edit(&home, NAME_TYPO, "--yes").ends();
    assert!(code == 0 && said.contains(UNMATCHED), "{said}");
    assert!(home.read(FILE).contains("mincraft"));
}

#[test]
fn old_findings_are_not_repeated_unless_the_old_policy_is_invalid() {
    let home = home_without(&[]);
    let flawed = POLICY.replace("minecraft", "mincraft").replace("[truenas]", "[truenas, truenas]");
    home.write(FILE, &flawed);

    // The new rule moves all others to another line and position.
    let new_rule = r"s/^guests:$/&\n  - { match: { name: router }, needs: [101, 101] }/";
    let said = declined(&home, new_rule, "");
    assert_eq!(said.matches("warning: ").count(), 1, "{said}");
    assert!(said.contains("101") && said.contains("still has 1 earlier warning;"), "{said}");

    home.write(FILE, &flawed.replace("tier: high", "tier: hihg"));
    let said = declined(&home, "s/hihg/high/", "");
    assert!(said.contains(UNMATCHED) && said.contains("is given twice"), "{said}");
}

#[test]
fn a_wrong_value_in_place_of_another_is_a_new_mistake() {
    let home = home_without(&[]);
    let mac = r#"mac: "a8:a1:59:00:00:03","#;
    for (flawed, script, warning) in [
        (POLICY.replace(":00:03", ":00:30"), "s/00:30/00:31/", "is woken at a8:a1:59:00:00:31"),
        (POLICY.replace(mac, ""), "s/high,/& mac: a8:a1:59:00:00:31,/", "is woken at a8:a1"),
        (
            POLICY.replace("host3", "big").replace("high,", "high, node: pve3,"),
            "s/pve3/pve4/",
            "no node named `pve4`",
        ),
    ] {
        home.write(FILE, &flawed);
        let said = declined(&home, script, "");
        assert!(said.contains(warning), "{said}");

        let said = declined(&home, LONGER_EVENING, "");
        assert!(!said.contains("warning: "), "{said}");
    }
}

#[test]
fn the_comparison_is_complete_without_backup_jobs() {
    let without = |text: &str, words: [&str; 2]| -> String {
        let is_kept = |line: &&str| !words.iter().any(|word| line.contains(word));
        text.split_inclusive('\n').filter(is_kept).collect()
    };
    let words = ["backups", "nightly"];
    let home = Home::of(&without(WORLD, words), &without(POLICY, words));

    let said = declined(&home, NAME_TYPO, "");

    assert!(said.contains(UNMATCHED) && !said.contains("incomplete"), "{said}");
}

#[test]
fn a_rule_that_newly_keeps_a_host_on_is_a_line_of_the_changes() {
    let home = home_without(&["host3"]);
    let new_rule = |keys: &str| format!(r"s/^guests:$/&\n  - {{ {keys} }}/");
    let for_jellyfin = |keys: &str| format!("s/jellyfin }}.*/jellyfin }}, {keys} }}/");

    for (script, line) in [
        (for_jellyfin("pinned: true"), "- host2 will stay on while jellyfin runs"),
        (
            new_rule("match: { vmid: [200, 204] }, otherwise: keep-awake"),
            "- host2 will stay on while any of truenas and paperless runs",
        ),
    ] {
        let said = declined(&home, &script, "");
        assert!(said.contains(line) && !said.contains("warning"), "{said}");
    }

    // The host is always on, sleeps anyway, or is named in a warning.
    for script in [
        new_rule("match: { name: router }, pinned: true"),
        for_jellyfin("pinned: true, otherwise: shutdown"),
        for_jellyfin("in_use: wait"),
    ] {
        let said = declined(&home, &script, "");
        assert!(!said.contains("will stay on"), "{said}");
    }

    home.write(FILE, &POLICY.replace("office }, otherwise", "office }, pinned: true } #"));
    let said = declined(&home, LONGER_EVENING, "");
    assert!(!said.contains("will stay on"), "it did so before: {said}");
}

#[test]
fn a_host_that_is_on_for_its_vote_needs_no_wake_for_backups() {
    let mut home = Home::of(&WORLD.replace("votes: 3", "votes: 1"), POLICY);
    home.configure(|config| config.replace("mode: act", "mode: dry-run"));
    home.running = Some(service_of(&home));

    let script = r"s/hosts: \[host2, host3\]/hosts: [host3]/; s/watts: 35/&, upkeep: false/";
    let said = declined(&home, script, "");
    assert!(!said.contains("no schedule keeps host2 on"), "{said}");
}

#[test]
fn an_edit_goes_on_without_the_cluster_or_the_secret() {
    let home = home_without(&[]);
    let not_compared = |why: &str| {
        let said = declined(&home, NAME_TYPO, "");
        let line = said.lines().find(|line| line.contains("was not compared with the cluster"));
        assert!(line.is_some_and(|line| line.contains(why)), "{said}");
    };

    home.configure(|config| config.replace("env: SPOT_TOKEN", "env: SPOT_UNSET"));
    not_compared("SPOT_UNSET");

    // These accept connections, and never respond.
    let mut config = home.config.clone();
    let _listeners = ["host1", "host2", "host3"].map(|host| {
        let silent = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let url = format!("https://{}", silent.local_addr().expect("its address"));
        config = config.replace(&home.cluster.url(host), &url);
        silent
    });
    home.write("spot.yaml", &config);
    not_compared("did not respond in time");
}

#[test]
fn an_edit_in_a_clone_contacts_nothing() {
    let home = home_without(&[]);
    home.write("clone/home.yaml", POLICY);

    let said = declined(&home, NAME_TYPO, "clone");

    assert!(said.contains("check --live clone") && !said.contains("warning"), "{said}");
    assert_eq!(home.read("requests.jsonl"), "");
}

#[test]
fn an_edit_is_compared_with_the_cluster_of_a_demo() {
    let home = home_without(&[]);
    home.write("trial/home.yaml", POLICY);
    let mut demo = spot();
    demo.current_dir(home.folder.path()).env("TMPDIR", home.folder.path());
    demo.args(["demo", "--world", "world.yaml", "--policies", "trial", "--page", "127.0.0.1:0"]);
    let mut demo = Running::start(&mut demo);
    demo.says(" edit /");

    let said = declined(&home, &format!("s/tag: office/tag: ofice/;{LONGER_EVENING}"), "trial");

    assert!(said.contains(UNMATCHED) && said.contains("did you mean `office`?"), "{said}");
    assert!(said.contains("Tue 01-08"), "the days are those of the simulated cluster: {said}");
    assert_eq!(home.read("requests.jsonl"), "", "the installation's cluster is not asked");
}

#[test]
fn check_live_uses_the_names_of_the_service_only_for_warnings() {
    let home = served_home_without(&["host3"]);
    let policy = POLICY.replace("minecraft", "mincraft").replace("[truenas]", "[turenas]");
    home.write("clone/home.yaml", &policy);

    let (code, said) = home.run(&["check", "--live", "clone"]);

    assert!(code == 0 && said.contains(UNMATCHED) && said.contains("300 gaming"), "{said}");
    assert!(said.contains("warning: guest 201 needs guest turenas"), "{said}");
}

#[test]
fn a_guest_that_is_never_idle_is_named_from_its_history_while_its_host_is_off() {
    let world = "
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3 }]
guests:
  - { vmid: 200, kind: vm, host: host2, cores: 4, idle_load: { cpu: 25%, received: 2 MB/s } }
  - { vmid: 201, kind: vm, host: host2, cores: 4, idle_load: { cpu: 12%, network: 40 kB/s } }
tokens: [{ id: 'root@pam!full', secret: '11111111-2222-3333-4444-555555555555' }]
";
    let policy = "timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
  host3: { tier: low }
guests:
  - { match: { any: true }, otherwise: shutdown }
policies:
  - { name: evenings, hosts: [host2], run: [{ from: '17:00', to: '23:00' }] }
";
    let rule =
        "- { match: { vmid: [200] }, otherwise: shutdown, in_use: { cpu: 38%, traffic: 3 MB/s } }";
    let home = Home::of(world, policy);
    let outputs = || {
        let edit = declined(&home, LONGER_EVENING, "");
        [home.run(&["check", "--live"]).1, home.run(&["doctor"]).1, edit]
            .map(|said| said.split_whitespace().collect::<Vec<_>>().join(" "))
    };

    for said in outputs() {
        assert!(said.contains("guest 200 is never idle") && said.contains("learn 200"), "{said}");
        assert_eq!(said.matches("is never idle").count(), 1, "{said}");
    }

    home.write(FILE, &policy.replace("shutdown }", "shutdown, in_use: { cpu: 20% } }"));
    for said in outputs() {
        assert!(
            said.contains("because the policy sets the threshold") && said.contains(rule),
            "{said}"
        );
    }

    home.write(FILE, &policy.replace("guests:\n", &format!("guests:\n  {rule}\n")));
    for said in outputs() {
        assert!(!said.contains("never idle"), "{said}");
    }
}

#[test]
fn needs_may_name_a_machine() {
    let world = format!("{WORLD}machines: [{{ name: filer, mac: 'a8:a1:59:00:00:0c' }}]\n");
    let home = Home::of(&world, &POLICY.replace("[truenas]", "[filer]"));

    let (_, said) = home.run(&["check", "--live"]);

    assert!(said.contains("policies: 1 file, valid"), "{said}");
    assert!(!said.contains("filer"), "{said}");
}

#[test]
fn a_service_that_may_not_read_its_policy_names_the_permission() {
    let home = home_without(&[]);
    let mut service = home.program("setpriv");
    if geteuid().is_root() {
        service.args(["--bounding-set", "-dac_override,-dac_read_search"]);
    }
    service.args([PROGRAM, "--config", "spot.yaml", "run", "--clock", &format!("{START}@1")]);
    let mut service = Running::start(&mut service);
    service.says("next backups: nightly");

    fs::set_permissions(home.path(FILE), fs::Permissions::from_mode(0o000)).expect("set");
    let (_, said) = home.run(&["reload"]);

    assert!(said.contains("has no permission to read this"), "{said}");
    assert!(!said.contains("shows every error"), "{said}");
}
