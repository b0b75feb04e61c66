//! What `spot demo` says about the votes and the savings of a home.

use std::fs;
use std::os::unix::process::CommandExt;

use serde_json::Value;
use spot_testkit::root;
use spot_testkit::running::Running;
use tempfile::TempDir;

use crate::fixture::{exit_and_output, run, spot};
use crate::screens::assert_snapshot;

fn example(path: &str) -> String {
    fs::read_to_string(root().join("policies").join(path)).expect(path)
}

/// The output of a demo with this policy, on this world or else the built-in one.
fn demo(policy: &str, world: Option<&str>) -> String {
    let folder = TempDir::new().expect("a directory");
    fs::write(folder.path().join("policy"), policy).expect("written");
    let mut demo = spot();
    demo.current_dir(folder.path()).args(["demo", "--policies", "policy"]);
    if let Some(world) = world {
        fs::write(folder.path().join("world"), world).expect("written");
        demo.args(["--world", "world"]);
    }

    let (code, said) = run(&mut demo);
    assert_eq!(code, 0, "{said}");
    said
}

fn number_after(text: &str, words: &str) -> f64 {
    text.split_once(words)
        .and_then(|(_, rest)| rest.split(' ').next()?.parse().ok())
        .unwrap_or_else(|| panic!("no number after `{words}`: {text}"))
}

/// The signs of a host's half hours.
fn bar(said: &str, host: &str) -> Vec<char> {
    said.lines()
        .find_map(|line| line.strip_prefix(&format!("  {host}  ")))
        .expect(said)
        .chars()
        .take(48)
        .collect()
}

fn half_hours_with_both_off(said: &str) -> usize {
    bar(said, "host2")
        .into_iter()
        .zip(bar(said, "host3"))
        .filter(|signs| *signs == ('·', '·'))
        .count()
}

#[test]
#[ignore = "slow; tests/run cli runs it"]
fn the_command_of_the_three_tiers_shows_both_hosts_asleep() {
    let readme = example("README.md");
    let command =
        readme.lines().find_map(|line| line.strip_prefix("    spot ")).expect("a command");

    let (code, said) = run(spot().current_dir(root()).args(command.split(' ')));

    assert_eq!(code, 0, "{said}");
    assert!(half_hours_with_both_off(&said) >= 24, "{said}");
    assert!(!said.contains("needed its vote") && !said.contains("spot down"), "{said}");
    assert!(said.contains(&format!("{command} --page 127.0.0.1:8010\n")), "{said}");
    assert!(!said.contains("The same day"), "{said}");
}

#[test]
#[ignore = "slow; tests/run cli runs it"]
fn the_built_in_day_is_repeated_with_the_default_votes() {
    let mut demo = spot();
    demo.arg0("spot").arg("demo").env("COLUMNS", "80");
    let (code, said, errors) = exit_and_output(&demo.output().expect("it runs"));

    assert_eq!(code, 0, "{said}{errors}");
    assert_snapshot("demo", &said);

    let (first, second) = said.split_once("The same day with PVE's default").expect(&said);
    assert!(half_hours_with_both_off(first) >= 20, "{said}");
    assert_eq!(half_hours_with_both_off(second), 0, "{said}");

    // host2 draws 35 W while it is on for its vote, and a kWh costs 0.32 EUR.
    let hours = half_hours_with_both_off(first) as f64 / 2.0;
    let expected = hours * 0.035 * 0.32 * 365.0;
    assert!((number_after(second, "which costs ") - expected).abs() < 0.1 * expected, "{said}");
}

#[test]
fn the_policy_of_the_demo_is_that_of_the_readme() {
    let read = |path| fs::read_to_string(root().join(path)).expect("it can be read");
    let readme = read("README.md");
    let policy = readme.split("```").find_map(|block| block.strip_prefix("yaml\n"));

    assert_eq!(policy, Some(read("src/app/cli/demo/readme-policy.yaml").as_str()));
}

#[test]
#[ignore = "slow; tests/run cli runs it"]
fn the_request_log_has_the_power_offs_of_the_first_run_only() {
    let folder = TempDir::new().expect("a directory");
    let log = folder.path().join("requests.jsonl");

    let (code, said) = run(spot().args(["demo", "--requests"]).arg(&log));

    assert_eq!(code, 0, "{said}");
    let power_offs = fs::read_to_string(log)
        .expect("a log")
        .lines()
        .map(|line| serde_json::from_str::<Value>(line).expect("JSON"))
        .filter(|request| request["form"]["command"] == "shutdown")
        .count();
    assert!(said.contains(&format!("power-offs: {power_offs},")), "{power_offs}: {said}");
    assert_eq!(said.matches("quorum check for").count(), power_offs, "{said}");
}

#[test]
#[ignore = "slow; tests/run cli runs it"]
fn more_votes_and_a_qdevice_save_what_the_demo_says() {
    let policy = example("default-votes/home.yaml");
    let said = demo(&policy, None);
    let promised = number_after(&said, "or a QDevice would save another ");
    let saved = number_after(&said, " EUR (");
    assert!(promised > 24.0, "{said}");

    let tested =
        policy.replace("    tier: medium\n", "    tier: medium\n    wake: { proven: true }\n");
    // With either remedy, host2 is off when the day begins.
    let world = example("worlds/default-votes.yaml").replace("boot_seconds: 60", "state: off");
    let more_votes = world.replace("host1, votes: 1", "host1, votes: 3");
    let qdevice = format!("{world}qdevice: {{ algorithm: lms, votes: 2, server: 10.0.0.9 }}\n");
    let outside = format!("{tested}quorum: {{ qnetd: outside }}\n");

    for said in [demo(&tested, Some(&more_votes)), demo(&outside, Some(&qdevice))] {
        let more = number_after(&said, " EUR (") - saved;
        assert!(
            (more - promised).abs() < 0.15 * promised,
            "{promised} EUR a year were promised: {said}"
        );
    }
}

#[test]
#[ignore = "slow; tests/run cli runs it"]
fn hours_of_an_untested_wake_are_not_blamed_on_the_vote() {
    let policy = example("default-votes/home.yaml");
    let said = demo(&policy, Some(&example("worlds/default-votes.yaml")));

    assert!(
        said.contains("host2 could not sleep, because waking it has not been tested"),
        "{said}"
    );
    assert!(!bar(&said, "host2").contains(&'▒') && !said.contains("needed its vote"), "{said}");
}

#[test]
#[ignore = "slow; tests/run cli runs it"]
fn the_web_ui_of_the_demo_gets_a_past_week_with_savings() {
    let folder = TempDir::new().expect("a directory");
    let mut demo = spot();
    demo.env("TMPDIR", folder.path()).args(["demo", "--page", "127.0.0.1:0"]);
    let mut demo = Running::start(&mut demo);

    let line = demo.says("The page is at ");
    assert!(line.contains("it can be read without a login"), "{line}");
    let url = line.split(' ').find(|word| word.starts_with("http://")).expect("an address");
    let json = |args: &[&str]| -> Value {
        let mut command = spot();
        command.current_dir(folder.path()).envs([("SPOT_URL", url), ("SPOT_API_TOKEN", "demo")]);
        let output = command.args(args).arg("--json").output().expect("it runs");
        serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"))
    };

    demo.says("The past week and its savings are now complete");
    let status = json(&["status"]);
    // Both hosts are off most of the time.
    let off = status["savings"]["week"]["asleep_seconds"].as_u64().expect("seconds");
    assert!((240..=270).contains(&(off / 3600)), "{status:#}");

    let saved = status["savings"]["total"]["money"].as_f64().expect("money");
    let months = status["energy"]["months"].as_array().expect("months");
    let in_month = months.last().and_then(|sum| sum["saved_money"].as_f64()).expect("a sum");
    assert!(saved > 3.0 && (saved - in_month).abs() < 0.1, "{saved} and {in_month}");

    let week = json(&["history", "--week"]);
    let host1 = &week["hosts"][0]["causes"][0];
    assert!(host1["seconds"].as_u64().is_some_and(|on| on > 167 * 3600), "{week:#}");
}
