//! What the owner reads of a camera recorder, a noisy VM and a share on the host itself.

use super::scene::Scene;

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
fn only_a_guest_beyond_the_limits_gets_a_rule_in_its_first_evening() {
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
