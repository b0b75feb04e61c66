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
