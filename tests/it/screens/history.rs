//! `spot history` after an ordinary evening, after commands, and after failures.

use super::scene::Scene;

/// minecraft runs on host1 while host2 is off.
const WITH_MIGRATION: &str = "
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }]
storages: [{ name: local-zfs, kind: zfspool }]
guests:
  - { vmid: 103, name: jellyfin, state: stopped, onboot: true }
  - { vmid: 202, kind: vm, name: minecraft, host: host1, replicated_to: [host2], disks: [{ storage: local-zfs }] }
  - { vmid: 301, kind: vm, name: games, host: host3, state: stopped, disks: [{ storage: local-zfs }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true } }
    host3: { tier: high, mac: 'a8:a1:59:00:00:03', wake: { proven: true } }
  guests:
    - { match: { name: minecraft }, prefer: [host2, host1] }
    - { match: { any: true }, otherwise: shutdown, in_use: wait }
  policies: [{ name: evenings, hosts: [host2], run: [{ from: '17:00', to: '23:00' }] }]";

#[test]
fn an_evening_with_a_film() {
    let mut scene = Scene::start(&format!(
        "{WITH_MIGRATION}\nbegins: Mon 16:00\nends: Tue 02:00
events:
  - {{ at: Mon 22:00, load: {{ guest: 103, cpu: 60% }} }}
  - {{ at: Mon 23:50, load: {{ guest: 103, cpu: 1% }} }}"
    ));

    scene.at("Tue 01:00", "a film has delayed the end of the evening");
    scene.spot("history --since 16:30");
    scene.spot("history --host host2 --last 3");
    scene.spot("history --since 1h --verbose");
    scene.spot("history --since 10m");
    scene.spot("history --since tomorrow");
    scene.spot("history --since lunch");
    scene.matches("history-evening");
}

#[test]
fn commands_and_their_authors() {
    let mut scene = Scene::start(&format!(
        "{WITH_MIGRATION}\nbegins: Mon 09:00\nends: Mon 14:00
events:
  - {{ at: Mon 09:30, up: 301, by: sam }}
  - {{ at: Mon 09:40, up: host3, for: 3h, by: anna }}
  - {{ at: Mon 10:00, down: 301, by: sam }}
  - {{ at: Mon 10:10, policy: {{ quorum: {{ evidence: configured }} }} }}
  - {{ at: Mon 10:20, task: {{ host: host3, kind: vzdump, for: 30m }} }}
  - {{ at: Mon 10:30, down: host3, by: anna }}
  - {{ at: Mon 11:30, undo: host3, by: anna }}"
    ));

    scene.at("Mon 12:00", "sam and anna have used host3");
    scene.spot("history --since 09:15");
    scene.matches("history-commands");
}

#[test]
fn failures_and_problems() {
    let mut scene = Scene::start(&format!(
        "{WITH_MIGRATION}\nbegins: Mon 16:00\nends: Mon 21:00
events:
  - {{ at: Mon 16:10, migration_aborted: 202 }}
  - {{ at: Mon 17:59, no_boot: host3 }}
  - {{ at: Mon 18:00, up: host3, for: 12m, by: anna }}
  - {{ at: Mon 19:00, crash: host2 }}"
    ));

    scene.at("Mon 19:08", "a migration and a wake have failed, and host2 has crashed");
    scene.spot("history --since 16:30");
    scene.matches("history-failures");
}
