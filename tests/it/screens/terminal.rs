//! What a command that waits leaves on a terminal, and what it prints without one.

use super::scene::Scene;

#[test]
fn a_terminal_keeps_results_and_any_other_output_gets_each_step_once() {
    let mut scene = Scene::start("home: demo\nbegins: Mon 16:30\nends: Mon 22:00");
    scene.at("Mon 18:00", "anna is at a terminal");
    scene.spot_at_terminal("up host3");
    scene.at("Mon 18:30", "she turns everything off");
    let drawn = scene.spot_at_terminal("down --all");

    let has_a_line_for_each_host =
        |lines: &str| lines.matches("] stopping or moving the guests of host").count() == 2;
    assert!(drawn.split("\x1b[K").any(has_a_line_for_each_host), "{drawn:?}");

    scene.at("Mon 19:00", "a script does the same");
    scene.spot("up --all");
    scene.at("Mon 19:30", "it turns everything off");
    scene.spot("down --all");
    scene.matches("terminal");
}

#[test]
fn a_wait_and_a_failure_stay_on_a_terminal() {
    let mut scene = Scene::start(
        "home: three-tiers\nbegins: Mon 22:00\nends: Tue 02:00
events:
  - { at: Mon 22:05, cut: host3 }
  - { at: Mon 22:10, backup: { host: host2, guests: [201], for: 2h } }",
    );

    scene.at("Mon 22:20", "a backup runs on host2, and host3 is unplugged");
    scene.spot_at_terminal("down host2");
    scene.spot_at_terminal("up host3");
    scene.matches("terminal-failures");
}
