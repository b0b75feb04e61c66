//! The notifications about power cuts, reboots and breaks in the network.

use super::scene::Scene;

/// A home with local disks and `spot` on host1. Its nightly backup goes to a VM on host2.
const HOME: &str = "
home: stock
guests:
  - { vmid: 210, kind: vm, name: vault, host: host2, disks: [{ storage: local-lvm }], onboot: true }
  - { vmid: 500, kind: vm, name: lab, host: host3, disks: [{ storage: local-lvm }], state: stopped }
storages: [{ name: vault, kind: pbs, content: backup, shared: true, served_by_guest: 210 }]
backups: [{ id: nightly, schedule: '03:00', storage: vault, all: 1, exclude: '210', lasts: 20m }]
settings: { here: host1 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true } }
    host3: { tier: high, mac: 'a8:a1:59:00:00:03', wake: { proven: true } }
  guests:
    - { match: { name: vault }, otherwise: shutdown, serves: vault }
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: '17:00', to: '23:00' }] }
    - { name: backups, hosts: [host2, host3], for_backups: { storage: vault } }
begins: Mon 18:00
ends: Tue 05:00";

/// Five minutes without power, at ten past that `hour`. The service then starts before PVE reports
/// the uptime of host1.
fn power_cut(hour: &str) -> String {
    format!(
        "events:
  - {{ at: {hour}:10, cut: host1 }}
  - {{ at: {hour}:10, cut: host2 }}
  - {{ at: {hour}:10, cut: host3 }}
  - {{ at: {hour}:10, spot_loses_power: 390s }}
  - {{ at: {hour}:15, mains_back: host1 }}
  - {{ at: {hour}:15, mains_back: host2 }}
  - {{ at: {hour}:15, mains_back: host3 }}"
    )
}

#[test]
fn a_power_cut_during_the_backup_causes_one_warning_about_that_backup() {
    let hosts = "hosts: [{ name: host1, votes: 3 }]";
    let mut scene = Scene::start(&format!("{HOME}\n{hosts}\n{}", power_cut("Tue 03")));
    scene.at("Tue 04:30", "the power failed while all hosts were making their backups");
    scene.notifications();
    scene.matches("notifications-power-cut-in-backup");
}

#[test]
fn a_power_cut_is_reported_if_all_hosts_are_back_before_the_service() {
    let hosts = "hosts:
  - { name: host1, votes: 3 }
  - { name: host2, starts_with_power: true, boot_seconds: 45 }";
    let mut scene = Scene::start(&format!("{HOME}\n{hosts}\n{}", power_cut("Mon 19")));
    scene.at("Mon 20:00", "host2 has started with the power, and faster than host1");
    scene.notifications();
    scene.matches("notifications-power-cut-quick-hosts");
}

#[test]
fn a_power_cut_is_not_called_over_while_a_needed_host_does_not_wake() {
    let mut scene = Scene::start(
        "home: demo\nbegins: Mon 16:00\nends: Mon 18:30
events:
  - { at: Mon 16:40, no_boot: host2 }
  - { at: Mon 16:45, cut: host1 }
  - { at: Mon 16:45, spot_loses_power: 32m }
  - { at: Mon 17:15, mains_back: host1 }
  - { at: Mon 17:16, switch_on: host1 }",
    );
    scene.at("Mon 18:00", "host2 has slept through a power cut, and does not boot for its window");
    scene.notifications();
    scene.matches("notifications-failed-wake-after-power-cut");
}

#[test]
fn no_wake_is_announced_for_a_voter_that_is_on_outside_the_cluster() {
    let mut scene = Scene::start(&format!(
        "{HOME}
events:
  - {{ at: Tue 03:05, partition: [[host1, host3], [host2]] }}
  - {{ at: Tue 03:25, heal: true }}"
    ));
    scene.at("Tue 03:40", "corosync could not reach host2 for 20 minutes");
    scene.notifications();
    scene.matches("notifications-voter-outside");
}

#[test]
fn an_outage_gives_a_slow_shutdown_no_more_time() {
    let mut scene = Scene::start(
        "
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 430, kind: vm, name: windows, host: host2, state: stopped, onboot: true, deaf: true }
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true } }
    host3: { tier: high, mac: 'a8:a1:59:00:00:03', wake: { proven: true } }
  guests: [{ match: { name: windows }, prefer: [host2], otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host2], run: [{ from: '08:00', to: '20:00' }] }
    - { name: battery, hosts: [host2], rest_when: { is: mains = battery, for: 5m } }
begins: Mon 07:30
events: [{ at: Mon 10:00, signal: { mains: battery } }]
ends: Mon 10:45",
    );
    scene.at("Mon 10:15", "the UPS is on battery, and the shutdown of windows has timed out");
    scene.notifications();
    scene.matches("notifications-slow-shutdown-on-battery");
}

#[test]
fn the_alarm_about_a_reboot_of_the_majority_does_not_rule_that_reboot_out() {
    let home = HOME.replace("here: host1", "here: outside");
    let hosts = "hosts: [{ name: host1, votes: 3 }]";
    let mut scene =
        Scene::start(&format!("{home}\n{hosts}\nevents: [{{ at: Mon 19:08, reboot: host1 }}]"));
    scene.at("Mon 19:30", "host1 was rebooted without a drain, and took the quorum with it");
    scene.notifications();
    scene.matches("notifications-reboot-of-majority");
}
