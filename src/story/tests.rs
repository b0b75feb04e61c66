//! Faulty stories are refused with the place of the fault, and a small one is played to its end.

use spot_policy::text::PolicyFile;

use super::*;

/// The example in the documentation.
fn example() -> String {
    include_str!("lib.rs")
        .lines()
        .skip_while(|line| *line != "//! ```yaml")
        .skip(1)
        .take_while(|line| *line != "//! ```")
        .map(|line| line.trim_start_matches("//! ").to_owned() + "\n")
        .collect()
}

fn read(text: &str) -> ParsedStory {
    Story::read(&PolicyFile { name: "a/story.yaml".into(), text: text.into() }, &no_bundles)
}

#[test]
fn the_documented_story_is_valid() {
    let reading = read(&example());

    assert_eq!(reading.faults, []);
    let story = reading.story.expect("no fault refuses it");
    assert_eq!(story.name, "story");
    assert_eq!(story.head, ["The comment at the top tells the story."]);

    let expected: Vec<String> =
        story.expects.iter().map(|expectation| expectation.shown(&story.times)).collect();
    assert_eq!(
        expected,
        [
            "Mon 08:15: host2 on, 130 running on host2",
            "Mon 23:00 to Tue 07:45: host2 off, 130 stopped",
            "Tue 08:15: 130 running, or told",
            "Mon 07:30 to Tue 09:00: host2 on for 10 h to 16 h",
            "Mon 07:30 to Tue 09:00: at most 0 moves of 130, at most 3 shutdowns of 130, at most 1 \
             notices of 130, at most 0 seconds without quorum of 130",
        ]
    );
}

/// Each row: the line to change, its faulty version, where the fault is reported, a part of the
/// text.
#[test]
fn an_error_in_a_story_has_its_place_and_remedy() {
    for (right, wrong, at, says) in [
        ("press: host2 ", "prress: host2", "prress", "did you mean `press`?"),
        ("press: host2 ", "press: hots2", "hots2", "did you mean `host2`?"),
        ("press: host2 ", "stop_guest: 131", "131", "there are 100, 101, 102, 130"),
        ("press: host2 ", "signal: { jobs: 3 }", "jobs", "`settings: { signals: { jobs: 0 } }`"),
        ("home: reference", "home: refrence", "refrence", "the path of a bundle"),
        ("ends: Tue 09:00", "ends: Tue 9", "Tue 9", "`Mon 07:30`"),
        ("ends: Tue 09:00", "finishes: Tue 09:00", "finishes", "the keys here are"),
        ("by: anna, because", "who: anna, because", "{ at: \"Mon 20:00\"", "one thing"),
        ("off: [host2]", "of: [host2], offf: [host2]", "offf", "did you mean `off`?"),
        ("or: told", "or: tell", "tell", "`told`"),
        ("{ at: \"Tue 08:15\", running", "{ at: \"Wed 08:15\", running", "Wed 08:15", "`ends`"),
        ("tier: medium", "tier: medum", "medum", "did you mean `medium`?"),
        ("memory_mib", "memory_mib", "", ""),
    ] {
        let text = example().replacen(right, wrong, 1);
        let faults = read(&text).faults;

        let Some(fault) = faults.first() else {
            assert!(at.is_empty(), "{wrong} is accepted");
            continue;
        };
        assert!(text[fault.span.clone()].contains(at), "{wrong}: {fault:?}");
        assert!(fault.help.contains(says), "{wrong}: {fault:?}");
    }
}

#[test]
fn a_story_is_judged_by_the_state_of_the_cluster() {
    let story = read(&example()).story.expect("no fault refuses it");

    let record = block_on_local(record(&story));
    let verdicts = judge(&story, &record);

    let held: Vec<bool> = verdicts.iter().map(|verdict| verdict.mismatches.is_empty()).collect();
    assert_eq!(held, [true; 6], "{verdicts:#?}");
}

/// host2 was switched on manually, and is powered off with a warning after its `lease`.
const EVENING: &str = "
home: reference
hosts: [{ name: host2, state: off }]
backups: [{ id: evening, schedule: '19:30', storage: nas, vmid: '100', lasts: 10m }]
policy:
  timezone: Europe/Berlin
  hosts: { host1: { tier: low }, host2: { tier: medium, mac: 'a8:a1:59:00:00:02', lease: 1h } }
begins: Mon 19:00
events: [{ at: 'Mon 19:10', press: host2 }]
ends: Mon 20:30
expect:
";

#[test]
fn backups_hours_and_warnings_are_judged() {
    let with = |item: &str| read(&format!("{EVENING}  - {item}\n")).story.expect(item);
    let silent = with("{ running: [100] }");
    let record = block_on_local(record(&silent));

    for (item, holds) in [
        ("{ backed_up: [100] }", true),
        ("{ backed_up: [101] }", false),
        ("{ at: 'Mon 19:35', backed_up: [100] }", false),
        ("{ on_for: { host2: { at_least: 1h, at_most: 65m } } }", true),
        ("{ on_for: { host2: { at_most: 55m } } }", false),
        ("{ from: 'Mon 20:00', on_for: { host2: { at_least: 20m } } }", false),
        ("{ warned: [goes_off], of: [host2] }", true),
        ("{ warned: [goes_off], of: [host3] }", false),
        ("{ warned: [wake_failing] }", false),
        ("{ at: 'Mon 19:35', shown: [wake_failing], of: [host2] }", false),
    ] {
        let verdicts = judge(&with(item), &record);
        assert_eq!(verdicts[0].mismatches.is_empty(), holds, "{verdicts:#?}");
    }

    assert!(record.lines.iter().any(|line| line.what.starts_with("(warning) host2")));
    let needed = "{ warned: [goes_off], of: [host2] }";
    let unexpected = unexpected_warnings(&silent, &record);
    assert!(unexpected.len() == 1 && unexpected[0].contains(needed), "{unexpected:?}");
    assert_eq!(unexpected_warnings(&with(needed), &record), [""; 0]);
}

#[test]
fn a_signal_may_be_written_as_in_the_settings_of_a_real_home() {
    let signal = "builds: { url: 'http://127.0.0.1:1/queue', json: /waiting }";
    let reading = read(&example().replacen("builds: 0", signal, 1));
    assert_eq!(reading.faults, []);
    assert_eq!(reading.story.expect("no fault refuses it").home().signals["builds"], None);
}
