//! The wakes for backups in Week: their reasons, their times, and what a holiday skips.

use super::scene::Scene;
use super::web::{confirmation, load, section, text_of};

/// The text of the folded list with this `id` in Week.
fn folded(scene: &mut Scene, id: &str) -> String {
    let page = load(scene, "/week");
    let (_, rest) = page.split_once(&format!("id=\"{id}\"")).expect(&page);
    let (list, _) = rest.split_once("</details>").expect(&page);
    text_of(list)
}

fn write_folded(scene: &mut Scene, id: &str) {
    let list = folded(scene, id);
    scene.write(&format!("GET /week#{id}\n{list}"));
}

#[test]
fn each_wake_has_its_own_reason_and_one_row() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 09:00\nends: Tue 13:00
events: [{ at: Tue 09:00, up: host3, for: 1h, by: anna }]",
    );
    scene.at("Mon 09:10", "spot was installed a moment ago");
    section(&mut scene, "/week", "coming");

    scene.at("Tue 03:05", "the backup runs");
    write_folded(&mut scene, "coming-times");

    scene.at("Tue 12:00", "anna has used host3");
    write_folded(&mut scene, "backup-windows");
    scene.matches("web-backup-wakes");
}

/// host2 has the storage of the job, and host3 has a guest that it covers.
const NAS: &str = "
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: off }]
storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by: host2 }]
guests: [{ vmid: 300, kind: vm, name: lab, host: host3, state: stopped, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: '03:00', storage: pbs, vmid: '300', lasts: 20m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: 'a8:a1:59:00:00:02', serves: [{ storage: pbs, busy_when: backups }] }
    host3: { tier: high, mac: 'a8:a1:59:00:00:03' }
begins: Mon 20:00
ends: Tue 13:00";

#[test]
fn a_server_is_woken_for_another_host_and_a_failed_run_gets_another_wake() {
    let cut = "events: [{ at: Tue 03:10, cut: host3 }, { at: Tue 03:11, mains_back: host3 }]";
    let mut scene = Scene::start(&format!("{NAS}\n{cut}"));

    scene.at("Tue 12:00", "host3 has lost its power during the backup");
    let wakes = folded(&mut scene, "backup-windows");
    assert!(wakes.contains("the backup of host3 needs a storage of host2"), "{wakes}");
    assert!(wakes.contains("the last run on host3 failed"), "{wakes}");
}

#[test]
fn a_holiday_skips_only_the_wakes_that_were_planned() {
    let mut scene = Scene::start("home: demo\nbegins: Mon 09:00\nends: Mon 13:00");
    scene.at("Mon 09:10", "host2 is used every evening, and host3 needs only its first backup");
    let holiday = "/ask/book-off/host2?all=true&from=2026-01-06T00:00&until=2026-01-10T12:00";
    confirmation(&mut scene, holiday);
    scene.spot("down --all --from Tue --for 108h");

    write_folded(&mut scene, "backup-windows");
    scene.matches("web-holiday-backups");
}

#[test]
fn a_turn_off_ends_at_the_time_of_the_backup_on_every_screen() {
    let mut scene = Scene::start("home: demo\nbegins: Mon 16:30\nends: Mon 23:00");
    scene.at("Mon 19:00", "anna turns host2 off");
    scene.spot("down host2 --no-wait");

    for time in ["Mon 19:00", "Mon 19:30"] {
        scene.at(time, "it is still on at first");
        let page = load(&mut scene, "/host/host2");
        let (card, _) = page.split_once("</article>").expect(&page);
        let card = text_of(card);
        assert!(card.contains("Tue 03:00") && !card.contains("02:5"), "{card}");
    }
}

#[test]
fn a_backup_right_after_a_turn_off_is_not_called_a_window() {
    let mut scene = Scene::start("home: demo\nbegins: Tue 02:00\nends: Tue 03:30");
    scene.at("Tue 02:40", "anna turns host3 off shortly before the backup");
    scene.spot("down host3 --no-wait");

    let status = scene.published().status_with_forecast();
    assert!(status.hosts.iter().all(|host| host.skips_window_at.is_none()), "{:#?}", status.hosts);
}
