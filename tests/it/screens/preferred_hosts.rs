//! Why a guest stays where it is, although a host that it prefers is on.

use super::scene::Scene;

#[test]
fn a_host_that_is_on_for_one_guest_brings_no_other_along() {
    let mut scene = Scene::start(
        "home: reference\nbegins: Mon 10:00\nends: Mon 12:00
guests:
  - { vmid: 160, kind: vm, name: games, host: host3, state: stopped, disks: [{ storage: nas }] }
  - { vmid: 161, kind: vm, name: wiki, host: host1, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
    host3: { tier: high, mac: 'a8:a1:59:00:00:03' }
  guests:
    - { match: { vmid: [160] }, prefer: [host3], otherwise: shutdown }
    - { match: { vmid: [161] }, prefer: [host3, host1] }
events:
  - { at: Mon 10:05, up: 160, by: anna }
  - { at: Mon 10:30, up: host3, by: anna }
  - { at: Mon 10:50, migrate: { guest: 161, to: host1 } }",
    );
    for (time, heading) in [
        ("Mon 10:20", "anna has requested only games"),
        ("Mon 10:45", "she has requested the whole host"),
        ("Mon 11:00", "she has moved wiki back in PVE"),
    ] {
        scene.at(time, heading);
        scene.spot("why wiki");
    }
    scene.matches("guest-not-invited");
}
