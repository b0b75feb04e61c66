//! What the screens say while `spot` knows less than usual: after its start, after a backup, and
//! during a break in the network.

use super::Scene;

/// host2 runs a media server in the evening, and is woken for its backup at 03:00.
const EVENINGS: &str = "
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }]
guests:
  - { vmid: 130, kind: vm, name: jellyfin, host: host2, disks: [{ storage: local-lvm }],
      onboot: true }
backups: [{ id: nightly, schedule: '03:00', storage: local, vmid: '130', lasts: 20m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true } }
    host3: { tier: high, mac: 'a8:a1:59:00:00:03', wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown, in_use: wait }]
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: '17:00', to: '23:00' }] }
    - { name: backups, hosts: [host2], for_backups: { storage: local } }";

#[test]
fn a_host_that_is_out_of_reach_is_not_shown_as_off() {
    let mut scene = Scene::start(&format!(
        "{EVENINGS}
begins: Mon 16:30
events:
  - {{ at: 'Mon 19:00', partition: [[host1], [host2], [host3]] }}
  - {{ at: 'Mon 19:08', heal: true }}
  - {{ at: 'Mon 20:00', crash: host2 }}
  - {{ at: 'Mon 20:10', cut: host2 }}
  - {{ at: 'Mon 20:11', mains_back: host2 }}
  - {{ at: 'Mon 20:11', switch_on: host2 }}
ends: Mon 21:00"
    ));

    scene.at("Mon 19:03", "host2 is cut off from the cluster, and jellyfin keeps running");
    scene.spot("status");
    scene.spot("why jellyfin");

    scene.at("Mon 19:15", "the network works again");
    scene.spot("status");

    scene.at("Mon 20:03", "host2 has crashed, and spot tries to wake it");
    scene.spot("status");
    super::web::overview(&mut scene);

    scene.at("Mon 20:20", "it has been reset");
    scene.spot("status");
    scene.matches("out-of-reach");
}

#[test]
fn the_watch_after_a_backup_names_its_real_end() {
    let mut scene = Scene::start(&format!("{EVENINGS}\nbegins: Mon 02:30\nends: Mon 04:00"));
    for time in ["Mon 03:22", "Mon 03:25"] {
        scene.at(time, "the backup has ended");
        scene.spot("why host2");
    }

    scene.at("Mon 03:35", "nobody has used jellyfin");
    scene.spot("why host2");
    scene.matches("watch-after-backup");
}

#[test]
fn a_power_off_that_failed_its_last_check_names_the_next_try() {
    let mut scene = Scene::start(&format!(
        "{}
begins: Mon 16:30
events:
  - {{ at: 'Mon 23:01', answers: {{ host: host2, path: /report, times: 2, how: half }} }}
ends: Tue 01:00",
        EVENINGS.replace("onboot: true", "onboot: true, shutdown_seconds: 100")
    ));

    scene.at("Mon 23:04", "jellyfin was shut down, but then the report of host2 was incomplete");
    scene.spot("status");
    scene.spot("why host2");
    scene.spot("agenda --days 1");
    scene.spot("history --since 23:00");
    scene.spot("down host2");
    scene.matches("declined-power-off");
}

#[test]
fn a_repeated_down_waits_for_its_own_attempt() {
    let mut scene = Scene::start(&format!(
        "{EVENINGS}
begins: Mon 16:30
events: [{{ at: 'Mon 19:00', answers: {{ host: host2, path: /report, times: 1, how: half }} }}]
ends: Mon 20:00"
    ));

    scene.at("Mon 19:01", "the next report of host2 will be incomplete");
    scene.spot("down host2");
    scene.at("Mon 19:02", "that report is less than a minute old");
    scene.spot("down host2");
    scene.matches("repeated-down");
}

#[test]
fn a_host_that_may_be_rebooting_is_not_said_to_be_kept_off() {
    let mut scene = Scene::start(&format!(
        "{}
begins: Mon 07:30
events:
  - {{ at: 'Mon 08:00', down: host2, by: anna }}
  - {{ at: 'Mon 09:00', up: host2, for: 1h, by: anna }}
  - {{ at: 'Mon 09:10', reboot: host2 }}
ends: Mon 10:30",
        EVENINGS.replace("state: off", "state: off, boot_seconds: 180")
    ));

    scene.at("Mon 09:12", "host2 reboots after a `down` and an `up`");
    scene.spot("status");
    scene.spot("why host2");
    scene.matches("reboot-after-down");
}

#[test]
fn the_start_of_a_guest_does_not_put_a_later_power_off_in_doubt() {
    let mut scene = Scene::start(&format!(
        "{EVENINGS}
begins: Mon 08:30
events:
  - {{ at: 'Mon 09:00', up: host2, for: 2h, by: anna }}
  - {{ at: 'Mon 10:29', task: {{ host: host2, kind: qmstart, for: 3m }} }}
ends: Mon 11:30"
    ));

    scene.at("Mon 10:40", "a guest was starting half an hour before the end of the request");
    scene.notifications();
    scene.matches("notifications-brief-task");
}

#[test]
fn a_release_names_the_drain_that_it_ends() {
    let mut scene = Scene::start(&format!(
        "{EVENINGS}
begins: Mon 08:30
events:
  - {{ at: 'Mon 09:00', drain: host3, by: anna }}
  - {{ at: 'Mon 09:01', drain: host3, by: ben }}
ends: Mon 10:00"
    ));

    scene.at("Mon 09:10", "anna and ben have both drained host3");
    scene.spot("release host3 --yes");
    scene.matches("release-drain");
}
