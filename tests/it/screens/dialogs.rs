//! What the dialogs of the web UI say, and what the cards and the history show afterwards.

use super::scene::Scene;
use super::web::{card, confirmation, load, section, text_of};

fn evening() -> Scene {
    let mut scene = Scene::start("home: demo\nbegins: Mon 16:30\nends: Mon 22:00");
    scene.at("Mon 17:30", "host2 is on for the evening");
    scene
}

#[test]
fn a_card_names_the_request_that_outlasts_the_schedule() {
    let mut scene = evening();
    confirmation(&mut scene, "/ask/up/host2");
    // The script asks for this when the user has cleared the end.
    confirmation(&mut scene, "/ask/up/host2?until=&until_day=");
    scene.spot("up host2 --until 00:00 --no-wait");
    card(&mut scene, "host2");
    scene.matches("web-keep-on");
}

#[test]
fn choosing_the_usual_length_names_an_end_like_any_other_choice() {
    let page = load(&mut evening(), "/ask/up/host3");
    assert!(page.contains(r#"<a href="?hours=4" aria-current="true">4 h</a>"#), "{page}");
}

#[test]
fn stopping_the_last_requested_guest_names_the_earlier_turn_off() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 16:30\nends: Mon 22:00
guests: [{ vmid: 250, kind: vm, name: lab, host: host2, state: stopped }]
events:
  - { at: Mon 17:10, down: host2, by: anna }
  - { at: Mon 17:30, up: 250, by: anna }",
    );
    scene.at("Mon 17:45", "anna has turned host2 off, and then started a guest there");
    confirmation(&mut scene, "/ask/stop-guest/250");
    confirmation(&mut scene, "/ask/release-guest/250");
    scene.matches("web-stop-after-turn-off");
}

#[test]
fn a_host_is_starting_although_its_request_has_ended_at_once() {
    let mut scene = evening();
    scene.spot("up host3 --no-wait");
    scene.spot("undo host3");

    scene.at("Mon 17:31", "the wake-up packet cannot be taken back");
    card(&mut scene, "host3");
    scene.spot("status host3");

    scene.at("Mon 17:35", "it has booted");
    card(&mut scene, "host3");
    scene.matches("web-request-ended-at-once");
}

#[test]
fn the_history_has_the_end_of_a_booking_and_of_its_missed_backup() {
    let mut scene = evening();
    scene.spot("down host3 --from 02:00 --for 3h");
    scene.at("Mon 18:00", "anna changes her mind");
    scene.spot("undo host3 --from 02:00");

    scene.at("Mon 18:05", "the backup will run");
    section(&mut scene, "/history?host=host3", "entries");
    section(&mut scene, "/history?words=turned+on", "entries");
    scene.matches("web-history-cancelled");
}

#[test]
fn the_dialog_of_a_drain_or_a_freeze_has_no_link_that_ends_it() {
    let mut scene = evening();
    for (action, end) in [("drain", "undrain"), ("freeze", "unfreeze")] {
        let page = load(&mut scene, &format!("/ask/{action}/host2"));
        assert!(text_of(&page).contains(&format!("until you {end} host2.")), "{page}");
        assert!(!page.contains(&format!("/ask/{end}/")), "{page}");
    }
}
