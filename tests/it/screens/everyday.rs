//! Everyday tasks, on the command line and in the web UI.

use super::STOCK;
use super::scene::Scene;
use super::web::{cards, confirmation};

#[test]
fn keeping_a_host_on_for_longer() {
    let mut scene = Scene::start("home: three-tiers\nbegins: Mon 16:30\nends: Mon 22:00");
    scene.at("Mon 18:30", "host2 is on until 23:00, and host3 is off");
    confirmation(&mut scene, "/ask/up/host2");
    confirmation(&mut scene, "/ask/up/host2?hours=8");
    confirmation(&mut scene, "/ask/up/host3?hours=2&until=2026-01-05T22:15");
    confirmation(&mut scene, "/ask/up/host3?until=2026-01-05T08:00");
    confirmation(&mut scene, "/ask/up/host2?until=2026-01-05T19:27");
    scene.matches("keep-on");
}

#[test]
fn no_extension_is_offered_for_a_host_that_stays_on_for_good() {
    let mut scene = Scene::start(
        "home: stock
begins: Mon 18:00
ends: Mon 19:00
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true } }
    host3: { tier: high, mac: 'a8:a1:59:00:00:03', wake: { proven: true } }
  quorum: { voters: [host1, host2] }",
    );

    scene.at("Mon 18:30", "host2 is on for the quorum, and anna requests it twice");
    scene.spot("up host2 --for 2h --no-wait");
    scene.at("Mon 18:31", "no time is to be added to the end of the forecast");
    scene.spot("up host2 --for 2h --no-wait");
    scene.matches("voter-requested-twice");
}

#[test]
fn replies_give_the_next_command() {
    let mut scene = Scene::start("home: three-tiers\nbegins: Mon 18:00\nends: Mon 22:00");
    scene.at("Mon 18:30", "anna wants two more hours, twice");
    for command in [
        "up host2 --until 20:00 --no-wait",
        "up host2 --for +2h --no-wait",
        "up host2 --until 2026-01-06T01:00 --no-wait",
        "up host3 --for 2h --no-wait",
    ] {
        scene.spot(command);
    }

    scene.at("Mon 18:33", "she repeats a request");
    scene.spot("up host3 --for +2h --no-wait");

    scene.at("Mon 18:40", "she books a holiday, and takes it back");
    scene.spot("down --all --from Fri --for 14d");
    scene.spot("undo host2 host3 --from 2026-01-09T00:00");

    scene.at("Mon 18:45", "only one of two hosts has something to undo");
    scene.spot("release host2");
    scene.spot("undo host2 host3");
    scene.matches("next-command");
}

#[test]
fn keeping_a_host_on_promises_no_power_off_in_a_dry_run() {
    let mut scene = Scene::start(
        "home: three-tiers\nsettings: { mode: dry-run }\nhosts: [{ name: host2, state: on }]\n\
         begins: Mon 18:00\nends: Mon 22:00",
    );
    scene.at("Mon 18:30", "host2 is in its window, and spot only watches");
    confirmation(&mut scene, "/ask/up/host2");
    scene.matches("keep-on-dry-run");
}

#[test]
fn a_time_of_day_is_enough_for_an_end() {
    let mut scene = Scene::start("home: three-tiers\nbegins: Mon 18:00\nends: Mon 22:00");
    scene.at("Mon 18:30", "anna types the end without its day, and then makes mistakes");
    for path in [
        "/ask/up/host3?until=22:15",
        "/ask/up/host3?until=01:00",
        "/ask/book-on/host3?from=2026-01-10T20:00&until=02:00",
        "/ask/book-on/host3?from=2026-01-10T20:00&until=02:00&until_day=2026-01-12",
        "/ask/up/host3?until=25:00",
        "/ask/up/host3?until_day=2028-01-01",
        "/ask/up/host3?until_day=9999-12-31",
        "/ask/guest/nobody",
        "/ask/undo/host2",
    ] {
        confirmation(&mut scene, path);
    }
    scene.matches("web-typed-ends");
}

/// An evening with more `settings` for host3, and with more `events`.
fn with_host3(settings: &str, events: &str) -> Scene {
    Scene::start(&format!(
        "home: three-tiers\nbegins: Mon 16:30\nends: Mon 22:00
events:
  - at: Mon 16:35
    policy:
      hosts:
        host1: {{ tier: low }}
        host2: {{ tier: medium, mac: 'a8:a1:59:00:00:02', wake: {{ proven: true }} }}
        host3: {{ tier: high, mac: 'a8:a1:59:00:00:03', wake: {{ proven: true }}, {settings} }}
  {events}"
    ))
}

#[test]
fn a_host_that_turns_off_when_idle() {
    let mut scene = with_host3("idle: { below: 5%, for: 30m }", "");
    scene.at("Mon 18:00", "host3 is off, and has `idle:`");
    confirmation(&mut scene, "/ask/up/host3");
    confirmation(&mut scene, "/ask/up/host3?hours=2");
    scene.matches("idle-host");
}

#[test]
fn a_warning_names_the_end_of_min_on() {
    let mut scene = with_host3("min_on: 90m, lease: 1h", "- { at: Mon 18:00, press: host3 }");
    scene.at("Mon 18:45", "the power button gave host3 one hour, but its `min_on` is longer");
    scene.notifications();
    scene.spot("why host3");
    scene.matches("warning-min-on");
}

#[test]
fn a_film_that_outlasts_the_window() {
    let mut scene = Scene::start(
        "home: three-tiers\nbegins: Mon 21:30\nends: Tue 01:00
events:
  - at: Mon 21:35
    policy: { guests: [{ match: { vmid: [201, 202, 301] }, otherwise: shutdown, in_use: wait }] }
  - { at: Mon 22:00, load: { guest: 201, cpu: 60% } }
  - { at: Mon 23:40, load: { guest: 201, cpu: 1% } }",
    );
    scene.at("Mon 22:30", "somebody is watching a film");
    cards(&mut scene, "/");
    confirmation(&mut scene, "/ask/down/host2");

    for (time, heading) in
        [("Mon 23:20", "only a film keeps host2 on"), ("Mon 23:50", "the film has ended")]
    {
        scene.at(time, heading);
        scene.spot("why host2");
        cards(&mut scene, "/");

        // The words of a bar leave out where an uncertain time ends.
        let published = scene.published();
        let Some(after_use) = published.hours_after_use(&published.status.hosts[1]) else {
            scene.write("No end of the use is known.");
            continue;
        };
        let (bar_ends, _) = after_use.hours.next_sleep(published.status.at);
        let bar_ends = bar_ends.in_tz("Europe/Berlin").expect("a zone").strftime("%a %H:%M");
        scene.write(&format!("The first bar of host2 ends at {bar_ends}."));
    }
    scene.matches("late-film");
}

/// An evening on which a person creates and starts a VM. No rule matches it.
fn with_a_new_vm(more_rules: &str) -> Scene {
    Scene::start(&format!(
        "home: three-tiers
begins: Mon 16:30
events:
  - at: Mon 16:35
    policy:
      guests: [{{ match: {{ vmid: [201, 202, 301] }}, otherwise: shutdown }}, {more_rules}]
  - at: Mon 20:00
    create_guest:
      {{ vmid: 210, kind: vm, name: lab, host: host2, state: stopped, disks: [{{ storage: local-lvm }}] }}
  - {{ at: Mon 20:05, start_guest: 210 }}
ends: Tue 03:00"
    ))
}

#[test]
fn a_new_vm_that_needs_the_tag() {
    let mut scene = with_a_new_vm("{ match: { tag: spot-stop }, otherwise: shutdown }");
    for (time, heading) in
        [("Mon 20:30", "lab is new, and has a local disk"), ("Tue 02:00", "it has kept host2 on")]
    {
        scene.at(time, heading);
        scene.notifications();
        scene.spot("status");
        scene.spot("why host2");
        scene.spot("why lab");
        cards(&mut scene, "/");
        cards(&mut scene, "/host/host2");
    }
    scene.matches("new-vm-tag");
}

#[test]
fn a_new_vm_that_needs_a_rule() {
    let mut scene = with_a_new_vm("");
    scene.at("Mon 20:30", "lab is new, and the policy has no rule for a tag");
    scene.spot("why host2");
    scene.spot("plan");
    confirmation(&mut scene, "/ask/down/host2");
    confirmation(&mut scene, "/ask/up/host2?hours=4");
    scene.matches("new-vm-rule");
}

#[test]
fn a_host_that_starts_for_a_door() {
    let mut scene = Scene::start(
        "home: three-tiers\nbegins: Mon 16:30\nends: Mon 22:00
settings: { doors: { desktop: { guest: 301, idle: 1h } } }
events: [{ at: Mon 18:00, door: desktop }]",
    );
    scene.at("Mon 18:01", "the door keeps host3 on for longer than its `min_on`");
    scene.spot("status");
    scene.matches("door-start");
}

#[test]
fn a_backup_that_only_a_guest_keeps_its_host_on_for() {
    let mut scene = Scene::start(
        "home: three-tiers\nbegins: Mon 16:30\nends: Mon 22:00
events:
  - at: Mon 16:35
    policy:
      policies: [{ name: evenings, hosts: [host2], run: [{ from: '17:00', to: '23:00' }] }]
      guests: [{ match: { vmid: [201, 202, 301] }, otherwise: shutdown }]
  - at: Mon 20:00
    create_guest:
      { vmid: 210, kind: vm, name: lab, host: host2, state: stopped, disks: [{ storage: local-lvm }] }
  - { at: Mon 20:05, start_guest: 210 }",
    );
    scene.at("Mon 20:30", "lab keeps host2 on, and no schedule covers the backup");
    scene.spot("why host2");
    scene.matches("new-vm-backup");
}

#[test]
fn an_earlier_down_is_shown_only_if_it_skips_a_window() {
    let mut scene = Scene::start(
        "home: three-tiers\nbegins: Mon 16:30\nends: Mon 22:00
events:
  - { at: Mon 16:35, down: host3, by: root }
  - { at: Mon 16:35, down: host2, for: 20h, by: root }
  - { at: Mon 18:00, up: host3, for: 4h, by: Sam }
  - { at: Mon 18:00, up: host2, for: 2h, by: Sam }",
    );

    scene.at("Mon 17:00", "root has turned both hosts off");
    scene.spot("status");
    cards(&mut scene, "/");

    scene.at("Mon 18:10", "Sam has turned them on");
    scene.spot("status");
    scene.spot("why host3");
    cards(&mut scene, "/host/host3");
    cards(&mut scene, "/host/host2");
    confirmation(&mut scene, "/ask/release/host3");
    scene.matches("on-for-sam");
}

#[test]
fn a_voter_while_all_hosts_are_on() {
    let rest = "hosts: [{ name: host3, state: on }]\nbegins: Sat 10:00\nends: Sat 11:00";
    let mut scene = Scene::start(&format!("{STOCK}\n{rest}"));
    scene.at("Sat 10:15", "spot has just started, and all hosts are on");
    scene.spot("status");
    scene.spot("why host2");
    cards(&mut scene, "/");
    scene.matches("all-hosts-on");
}

#[test]
fn wrong_guesses_show_the_form_that_works() {
    let mut scene = Scene::start("home: three-tiers\nbegins: Mon 09:00\nends: Mon 10:00");
    for guess in [
        "holiday",
        "skip host2 tonight",
        "schedule",
        "extend host2",
        "link",
        "saved",
        "up host3 --until tonight",
        "down host2 --from tomorrow",
    ] {
        scene.spot(guess);
    }
    scene.matches("wrong-guesses");
}
