//! What the owner reads about replication, a host that has just booted, and PVE's own commands.

use super::scene::Scene;

/// A home in which `guest` runs on host2 in the evening, and has a replica on host1.
fn with_replica(guest: &str, rule: &str, times: &str) -> Scene {
    Scene::start(&format!(
        "
home: reference
hosts: [{{ name: host2, state: on, startall_seconds: 60 }}]
storages: [{{ name: tank, kind: zfspool }}]
guests: [{{ vmid: 240, name: wiki, host: host2, replicated_to: [host1], disks: [{{ storage: tank }}], {guest} }}]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: {{ tier: low }}
    host2: {{ tier: medium, mac: 'a8:a1:59:00:00:02', wake: {{ proven: true }} }}
    host3: {{ tier: high, mac: 'a8:a1:59:00:00:03', wake: {{ proven: true }} }}
  guests: [{{ match: {{ name: wiki }}, prefer: [host2, host1], {rule} }}]
  policies: [{{ name: evenings, hosts: [host2], run: [{{ from: '17:00', to: '23:00' }}] }}]
begins: Mon 18:00
{times}"
    ))
}

#[test]
fn a_migration_that_runs_its_replication_job_is_shown_as_a_migration() {
    let mut scene =
        with_replica("kind: vm, replication_seconds: 150", "restart: true", "ends: Tue 01:00");
    scene.at("Mon 23:02", "the replica was old, so the migration of wiki takes minutes");
    scene.spot("status");

    scene.at("Mon 23:20", "host2 has gone off");
    scene.spot("history --since 22:50");
    scene.matches("replication-in-migration");
}

#[test]
fn a_migration_by_a_person_is_not_taken_for_a_replication_either() {
    let mut scene = with_replica(
        "kind: vm, replication_seconds: 600",
        "restart: true",
        "events:
  - { at: Mon 22:00, migrate: { guest: 240, to: host1 } }
  - { at: Mon 22:58, migrate: { guest: 240, to: host2 } }
ends: Tue 01:00",
    );
    scene.at(
        "Mon 23:04",
        "a person began to migrate wiki to host2 just before the end of the window",
    );
    scene.spot("why host2");
    scene.matches("replication-in-manual-migration");
}

#[test]
fn a_scheduled_run_is_only_waited_for() {
    let mut scene = with_replica(
        "kind: vm",
        "restart: true",
        "events: [{ at: Mon 19:00, replicate: { guest: 240, to: host1, for: 30m } }]
ends: Mon 22:00",
    );
    scene.at("Mon 19:01", "PVE replicates wiki");
    scene.spot("down host2 --yes");
    scene.matches("replication-running");
}

#[test]
fn a_failed_replication_names_its_cause_and_no_retry() {
    let mut scene = with_replica(
        "kind: ct, replication_error: 'cannot receive incremental stream: out of space'",
        "restart: true, otherwise: shutdown",
        "ends: Tue 01:00",
    );
    scene.at("Mon 23:01", "the pool of host1 is full, and the migration of wiki has failed");
    scene.spot("status");

    scene.at("Mon 23:30", "wiki was shut down instead");
    scene.spot("status");
    scene.spot("history --since 22:50");
    scene.matches("replication-failing");
}

#[test]
fn a_host_that_has_not_reported_since_its_boot_is_not_said_to_shut_down() {
    let times = "events: [{ at: Mon 18:30, down: host2, by: anna }]\nends: Mon 20:00";
    let mut scene = with_replica("kind: vm", "restart: true", times);
    scene.at("Mon 18:42", "host2 went off some minutes ago, and is slow to start its guests");
    scene.spot("up host2");
    scene.matches("before-first-report");
}

#[test]
fn a_command_of_pve_has_the_name_of_the_node() {
    let mut scene = Scene::start(
        "
home: reference
hosts: [{ name: host2, state: on, node: pve2 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, node: pve2, mac: 'a8:a1:59:00:00:02', wake: { proven: true } }
    host3: { tier: high, mac: 'a8:a1:59:00:00:03', wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: '08:00', for: 6h }] }]
begins: Mon 09:00
events: [{ at: Mon 12:00, maintenance: { host: host2, on: true } }]
ends: Mon 16:00",
    );
    scene.at("Mon 15:00", "host2, which PVE calls pve2, is in maintenance mode");
    scene.spot("why host2");
    scene.spot("down host2 --yes");
    scene.matches("node-name");
}
