//! host2 mounts by fstab a share of a NAS on host3, and both hosts sleep.

use super::scene::Scene;
use super::web::{cards, confirmation};

/// host2 shuts down slowly, and backs up its container to the NAS.
const HOME: &str = "
home: stock
hosts:
  - { name: host1, votes: 3 }
  - { name: host2, state: on, shutdown_seconds: 150, mounts: [{ path: /mnt/films, served_by_guest: 300 }] }
  - { name: host3, state: on }
storages: [{ name: vault, kind: cifs, shared: true, content: backup, served_by_guest: 300 }]
guests:
  - { vmid: 200, kind: ct, name: wiki, host: host2, shutdown_seconds: 120, disks: [{ storage: local-lvm }] }
  - { vmid: 300, kind: ct, name: nas, host: host3, onboot: true, disks: [{ storage: local-lvm }] }
backups: [{ id: nightly, schedule: '03:00', storage: vault, vmid: '200', lasts: 10m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
    host3: { tier: high, mac: 'a8:a1:59:00:00:03' }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: '17:00', to: '23:00' }] }]
";

/// Both hosts have slept since 16:00, and have been woken for the window.
fn at_the_beginning_of_the_window() -> Scene {
    let events = "events: [{ at: Mon 15:50, down: [host2, host3], for: 30m, yes: true }]";
    let mut scene = Scene::start(&format!("{HOME}begins: Mon 15:30\n{events}\nends: Mon 23:00"));
    scene.at("Mon 17:02", "host3 is on for the NAS, and its `min_on` has not passed");
    scene
}

#[test]
fn the_host_of_the_nas_is_shown_as_needed() {
    let mut scene = at_the_beginning_of_the_window();
    scene.spot("status");
    scene.spot("why host3");
    scene.spot("agenda --days 1");
    cards(&mut scene, "/host/host3");
    scene.matches("mount-in-use");
}

#[test]
fn a_command_for_the_nas_alone_names_the_mount() {
    let mut scene = Scene::start(&format!("{HOME}begins: Mon 17:00\nends: Mon 23:00"));
    scene.at("Mon 17:19", "no host has been off yet, so the mounts are read for the first dialog");
    confirmation(&mut scene, "/ask/test-wake/host3");
    scene.at("Mon 17:20", "they are known");
    scene.spot("test-wake host3 --no-wait");

    scene.at("Mon 17:40", "the NAS is back");
    scene.spot("down host3 --no-wait");
    scene.at("Mon 17:50", "host3 is off, and host2 is not");
    scene.spot("status");
    scene.matches("mount-interrupted");
}

#[test]
fn the_nas_stops_last_and_starts_first_for_a_command_with_both_hosts() {
    let mut scene = at_the_beginning_of_the_window();
    scene.spot("down host2 host3 --for 2h");

    scene.at("Mon 17:30", "both are off");
    scene.spot("release host2 host3");

    scene.at("Mon 17:40", "both are back");
    scene.spot("history --since 17:29");
    scene.matches("mount-both-hosts");
}

#[test]
fn the_nas_waits_for_a_user_that_cannot_turn_off_yet() {
    let events = "events:
  - { at: Mon 17:10, test-wake: host2, yes: true }
  - { at: Mon 17:39, task: { host: host2, kind: aptupdate, for: 15m } }";
    let mut scene = Scene::start(&format!("{HOME}begins: Mon 17:00\n{events}\nends: Mon 23:00"));
    scene.at("Mon 17:40", "a task runs on host2");
    scene.spot("down host2 host3");

    scene.at("Mon 18:10", "the task has ended");
    scene.spot("history --since 17:40");
    scene.matches("mount-user-stays");
}

#[test]
fn the_nas_is_woken_for_a_host_that_is_released_alone() {
    let mut scene = Scene::start(&format!("{HOME}begins: Mon 17:00\nends: Mon 23:00"));
    scene.at("Mon 17:20", "no host has been off yet, so the mount is not known");
    scene.spot("down host2 host3");

    scene.at("Mon 17:30", "both are off");
    scene.spot("status");
    scene.spot("release host2");

    scene.at("Mon 17:40", "both are back");
    scene.spot("history --since 17:29");
    scene.matches("mount-released-alone");
}

#[test]
fn the_nas_runs_on_during_a_test_wake_of_its_user() {
    let mut scene = at_the_beginning_of_the_window();
    scene.at("Mon 17:20", "anna tests host2");
    scene.spot("test-wake host2 --no-wait");

    scene.at("Mon 17:30", "the test is over");
    scene.spot("history --since 17:19");
    scene.matches("mount-test-wake");
}

#[test]
fn a_backup_that_fails_for_another_reason_does_not_blame_the_nas() {
    let events = "events: [{ at: Tue 02:55, lock_guest: { guest: 200, lock: snapshot } }]";
    let mut scene = Scene::start(&format!("{HOME}begins: Tue 02:50\n{events}\nends: Tue 04:00"));
    scene.at("Tue 03:20", "the NAS runs, and a lock has failed the backup");
    scene.notifications();
    scene.matches("mount-failed-backup");
}
