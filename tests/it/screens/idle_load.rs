//! What the owner reads of a camera recorder, a noisy VM and a share on the host itself.

use super::scene::Scene;
use super::web::{card, confirmation, section};

const HOME: &str = "
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }]
guests:
  - { vmid: 200, kind: ct, name: frigate, host: host2, cores: 4, onboot: true, idle_load: { cpu: 25%, received: 2 MB/s } }
  - { vmid: 201, kind: vm, name: docker, host: host2, cores: 4, onboot: true, idle_load: { cpu: 12%, network: 40 kB/s } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
    host3: { tier: high, mac: 'a8:a1:59:00:00:03' }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: '21:00', to: '23:00' }] }]
begins: Mon 20:30
events:
  - { at: 'Mon 22:00', load: { guest: 201, network: 300 kB/s } }
  - { at: 'Mon 22:20', load: { guest: 201, network: 40 kB/s } }
  - { at: 'Mon 22:20', stop_guest: 200 }
  - { at: 'Mon 22:30', load: { host: host2, network: 900 kB/s } }
ends: Tue 01:00
";

#[test]
fn only_a_guest_beyond_the_limits_is_named_in_its_first_evening() {
    let mut scene = Scene::start(HOME);
    scene.at("Mon 21:50", "nobody uses the guests");
    scene.spot("why host2");
    scene.spot("why frigate");

    scene.at("Mon 22:10", "docker streams a film");
    scene.spot("why docker");

    scene.at("Mon 23:20", "the recorder is stopped, and a film comes from a share of the host");
    scene.spot("why host2");
    scene.matches("idle-load");
}

/// Two guests become noisier, a third gets bursts of traffic, and a fourth plays a film.
const NOISIER: &str = "
home: stock
hosts: [{ name: host1, votes: 3, version: 9.1.1 }, { name: host2, state: off, version: 9.1.1 }]
guests:
  - { vmid: 200, kind: ct, name: sync, host: host2, cores: 2, onboot: true }
  - { vmid: 201, kind: vm, name: docker, host: host2, cores: 4, onboot: true }
  - { vmid: 202, kind: ct, name: wiki, host: host2, cores: 2, onboot: true }
  - { vmid: 203, kind: ct, name: media, host: host2, cores: 2, onboot: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
    host3: { tier: high, mac: 'a8:a1:59:00:00:03' }
  guests:
    - { match: { name: wiki }, otherwise: shutdown, in_use: { cpu: 10% } }
    - { match: { any: true }, otherwise: shutdown }
  policies: [{ name: evenings, hosts: [host2], run: [{ from: '21:00', to: '23:00' }] }]
begins: Mon 20:30
events:
  - { at: 'Mon 21:30', idle_load: { guest: 201, cpu: 14%, network: 40 kB/s } }
  - { at: 'Mon 21:30', load: { guest: 200, network: 2 MB/s, bursts: { every: 4m, for: 30s } } }
  - { at: 'Mon 21:30', load: { guest: 202, cpu: 20% } }
  - { at: 'Mon 21:30', load: { guest: 203, network: 500 kB/s } }
  - { at: 'Mon 22:50', load: { guest: 203, network: 0 kB/s } }
  - { at: 'Mon 22:50', load: { guest: 200, network: 0 kB/s } }
  - { at: 'Mon 22:50', load: { guest: 202, cpu: 1% } }
ends: Thu 01:00
";

#[test]
fn spot_learn_says_what_follows_or_why_it_cannot_help() {
    let mut scene = Scene::start(NOISIER);
    scene.at("Mon 20:40", "host2 is still off");
    scene.spot("learn 201");

    scene.at("Mon 21:20", "the guests are quiet");
    scene.spot("learn docker");

    scene.at("Mon 22:00", "they have been busy for half an hour");
    scene.spot("learn docker");

    scene.at("Mon 22:45", "and for over an hour");
    scene.spot("learn sync");
    scene.spot("learn wiki");

    scene.at("Mon 23:00", "a film on media has ended ten minutes ago");
    scene.spot("learn media");

    scene.at("Tue 23:30", "docker has kept host2 on for a day");
    scene.notifications();
    card(&mut scene, "host2");
    confirmation(&mut scene, "/ask/learn/201");
    scene.spot("learn docker");
    scene.spot("learn docker");

    scene.at("Wed 00:10", "host2 sleeps");
    scene.spot("history --since 1h");

    scene.at("Wed 22:00", "the next evening");
    scene.spot("why docker");
    section(&mut scene, "/host/host2", "guests");
    scene.spot("learn docker --forget");
    scene.spot("learn docker --forget");

    scene.at("Wed 23:30", "its load counts again");
    scene.spot("why host2");
    scene.matches("learn");
}

#[test]
fn an_unreadable_history_is_named() {
    let events = "events:
  - { at: 'Mon 20:40', answers: { path: rrddata, times: 1000, how: { status: 500 } } }
  - { at: 'Mon 22:20', stop_guest: 201 }";
    let home = HOME
        .replace("events:", events)
        .replace("host: host2, network: 900", "host: host2, network: 20");
    let mut scene = Scene::start(&home);
    scene.at("Mon 21:50", "PVE shows no history");
    scene.spot("why docker");

    scene.at("Mon 23:10", "the guests are stopped, and the sleep is due");
    scene.spot("why host2");

    scene.at("Mon 23:30", "host2 sleeps");
    scene.spot("history --since 40m");
    scene.matches("unreadable-history");
}
