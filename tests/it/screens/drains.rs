//! What a drain announces, and how its host is shown during and after it.

use super::scene::Scene;
use super::web::{card, confirmation, overview};

#[test]
fn a_drain_names_the_host_that_it_wakes_and_where_the_guests_go() {
    let mut scene = Scene::start(
        "home: stock\nbegins: Mon 16:00\nends: Mon 18:00
storages: [{ name: nas, kind: nfs, shared: true }]
guests: [{ vmid: 202, kind: vm, name: minecraft, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
    host3: { tier: high, mac: 'a8:a1:59:00:00:03' }
  guests:
    - { match: { name: build }, otherwise: shutdown }
    - { match: { name: minecraft }, prefer: [host3, host2, host1] }",
    );
    scene.at("Mon 17:00", "host3 is off, so the cluster needs the vote of host2");
    confirmation(&mut scene, "/ask/drain/host2");
    scene.spot("drain host2 --no-wait");

    scene.at("Mon 17:20", "host3 has taken over");
    scene.spot("status");
    scene.matches("drain-wakes-voter");
}

#[test]
fn a_card_names_the_guest_that_holds_up_a_drain_and_a_finished_drain_blocks_nothing() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 16:30\nends: Mon 22:00
events:
  - { at: Mon 17:55, lock_guest: { guest: 202, lock: snapshot } }
  - { at: Mon 18:00, drain: host2, by: anna }
  - { at: Mon 18:10, unlock_guest: 202 }",
    );
    scene.at("Mon 18:05", "minecraft is locked");
    card(&mut scene, "host2");

    scene.at("Mon 21:40", "the drain has been finished for hours");
    overview(&mut scene);
    confirmation(&mut scene, "/ask/undrain/host2");
    scene.matches("drain-held-up");
}

#[test]
fn nobody_is_told_to_switch_on_a_drained_host_that_was_unplugged() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 16:30\nends: Mon 22:00
events: [{ at: Mon 18:00, drain: host2, by: anna }, { at: Mon 18:10, cut: host2 }]",
    );
    scene.at("Mon 18:20", "anna has drained host2, and pulled its plug");
    scene.notifications();
    scene.spot("why host2");
    overview(&mut scene);
    scene.matches("drained-and-unplugged");
}

#[test]
fn the_undrain_of_a_host_that_is_off_calls_no_guest_blocked() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 16:30\nends: Mon 22:00
events:
  - { at: Mon 18:00, drain: host2, by: anna }
  - { at: Mon 18:31, down: host2, by: anna }",
    );
    scene.at("Mon 18:33", "anna has drained host2, and turned it off");
    confirmation(&mut scene, "/ask/undrain/host2");
    scene.matches("undrain-of-host-that-is-off");
}
