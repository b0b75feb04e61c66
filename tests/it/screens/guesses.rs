//! What a user gets who guesses at a command, or asks about a guest that the policy does not know.

use super::scene::Scene;

#[test]
fn a_time_in_place_of_a_host_gets_the_command_that_was_meant() {
    let mut scene = Scene::start("home: three-tiers\nbegins: Mon 18:00\nends: Mon 22:00");
    scene.at("Mon 18:30", "anna leaves out the options");
    for guess in [
        "up host3 3h",
        "up host3 until 23:00",
        "down host2 tomorrow",
        "skip tomorrow",
        "status tomorrow",
        "pause",
        "uninstall",
    ] {
        scene.spot(guess);
    }
    scene.matches("guessed-times");
}

#[test]
fn a_guess_at_undo_takes_nothing_back_and_names_the_hosts() {
    let mut scene = Scene::start("home: three-tiers\nbegins: Mon 18:00\nends: Mon 22:00");
    scene.at("Mon 18:30", "anna has given no command yet");
    scene.spot("undo --all");

    scene.at("Mon 18:31", "she books a holiday");
    scene.spot("down --all --from Fri --for 14d");
    scene.spot("undo --all");
    scene.spot("undo --all --from Fri");

    scene.at("Mon 18:32", "she also requests host3, and that request outlasts her guesses");
    scene.spot("up host3 --for 2h --no-wait");
    scene.spot("undo host3 Fri");
    scene.spot("undo host3 --all");
    scene.spot("undo host3");
    scene.matches("guessed-undo");
}

#[test]
fn why_says_what_will_happen_to_a_guest_without_a_rule() {
    let mut scene = Scene::start(
        "home: reference
begins: Mon 09:00
ends: Mon 11:00
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: '08:00', to: '18:00' }] }]
hosts: [{ name: host2, state: on }, { name: host3, state: on }]
guests:
  - { vmid: 401, kind: vm, name: wiki, host: host2, disks: [{ storage: nas }] }
  - { vmid: 402, kind: vm, name: lab, host: host2, state: stopped, disks: [{ storage: nas }] }
  - { vmid: 403, kind: vm, name: mail, host: host1, disks: [{ storage: nas }] }
  - { vmid: 404, kind: vm, name: build, host: host3, disks: [{ storage: nas }] }
events:
  - at: Mon 09:30
    policy: { guests: [{ match: { tag: spot-stop }, otherwise: shutdown }] }",
    );

    scene.at("Mon 09:20", "the policy has no guest rules, and lacks host3, which has joined");
    for guest in ["wiki", "mail", "build"] {
        scene.spot(&format!("why {guest}"));
    }
    scene.spot("status host3");

    scene.at("Mon 09:40", "it has a rule for the tag now");
    scene.spot("why lab");
    scene.matches("without-rule");
}
