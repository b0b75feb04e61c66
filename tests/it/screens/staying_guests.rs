//! Several guests keep a tower on, and one of them is a NAS with a PCI card.

use super::scene::Scene;
use super::web::cards;

/// host2 also runs the container `build` (103) of the stock home.
fn home(votes_of_host1: u32, rules: &str, more_guests: &str) -> String {
    format!(
        "
home: stock
hosts: [{{ name: host1, votes: {votes_of_host1} }}, {{ name: host2, state: on }}, {{ name: host3, state: off }}]
storages: [{{ name: tank, kind: nfs, shared: true, served_by_guest: 210 }}]
guests:
  - {{ vmid: 210, kind: vm, name: truenas, host: host2, hostpci: ['0000:02:00.0'], disks: [{{ storage: local-lvm }}] }}
  - {{ vmid: 211, kind: vm, name: docker, host: host2, disks: [{{ storage: local-lvm }}] }}
{more_guests}
policy:
  timezone: Europe/Berlin
  hosts:
    host1: {{ tier: low }}
    host2: {{ tier: medium, mac: 'a8:a1:59:00:00:02' }}
    host3: {{ tier: high, mac: 'a8:a1:59:00:00:03' }}
  guests: [{rules}, {{ match: {{ tag: spot-stop }}, otherwise: shutdown }}]
  policies: [{{ name: evenings, hosts: [host2], run: [{{ from: '17:00', to: '23:00' }}] }}]
begins: Mon 17:00
ends: Tue 03:00
"
    )
}

/// As in an accepted proposal: the container has no rule, because its host stays on anyway.
const KEEPS_NAS: &str = "{ match: { vmid: [210, 211] }, otherwise: keep-awake }";

fn evening_and_night(story: &str, name: &str) {
    let mut scene = Scene::start(story);
    for (time, heading) in [("Mon 21:30", "the window is open"), ("Tue 02:00", "it has closed")] {
        scene.at(time, heading);
        scene.spot("status");
        scene.spot("why host2");
    }
    cards(&mut scene, "/host/host2");
    scene.matches(name);
}

#[test]
fn every_guest_that_keeps_a_host_on_is_named() {
    evening_and_night(&home(3, KEEPS_NAS, ""), "staying-guests");
}

#[test]
fn they_are_also_named_while_their_host_has_the_vote() {
    evening_and_night(&home(1, KEEPS_NAS, ""), "staying-guests-of-voter");
}

#[test]
fn a_nas_with_a_pci_card_is_not_said_to_run_elsewhere() {
    let rules = "{ match: { vmid: [103, 210, 211] }, otherwise: shutdown }";
    let user = "  - { vmid: 120, kind: vm, name: photos, host: host1, disks: [{ storage: tank }] }";
    evening_and_night(&home(3, rules, user), "staying-nas-in-use");
}
