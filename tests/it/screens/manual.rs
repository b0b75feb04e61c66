//! The transcripts in the README and the manual are what the program prints in the demo's home.

use std::fs;

use spot_testkit::root;

use super::scene::Scene;

/// Each page, with the screens that its transcripts come from.
const PAGES: [(&str, &str); 5] = [
    ("README.md", "manual"),
    ("docs/getting-started.md", "manual"),
    ("docs/everyday.md", "manual"),
    ("docs/in-use.md", "late-film"),
    ("docs/backups.md", "quiet-day"),
];

#[test]
fn the_transcripts_of_the_manual_are_those_of_the_program() {
    // PVE shows the names of guests only while their host is on.
    let events = "events: [{ at: Mon 16:05, up: host3, for: 30m }]";
    let mut scene =
        Scene::start(&format!("home: demo\nbegins: Mon 16:00\nends: Mon 22:00\n{events}"));

    scene.at("Mon 19:00", "host2 is on for the evening");
    scene.spot("status");
    scene.spot("why host2");
    scene.spot_at_terminal("up host3 --until 23:00");

    scene.at("Mon 21:00", "anna has finished early");
    scene.spot_at_terminal("down host3");
    scene.matches("manual");

    for (page, scene) in PAGES {
        let snapshot = format!("tests/screens/{scene}.txt");
        let screens = fs::read_to_string(root().join(&snapshot)).expect("a snapshot");
        let text = fs::read_to_string(root().join(page)).expect("a page");
        let transcripts: Vec<_> =
            text.split("```").filter_map(|block| block.strip_prefix("console\n")).collect();

        assert!(!transcripts.is_empty(), "{page} has no transcript");
        for transcript in transcripts {
            assert!(screens.contains(transcript), "{page} differs from {snapshot}:\n{transcript}");
        }
    }
}
