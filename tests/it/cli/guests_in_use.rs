//! What the commands and the web UI say of a guest that is in use, and of the one that it needs.

use spot_testkit::ports::free_address;

use super::Home;
use super::another_hour::request;

const WORLD: &str = "
cluster: homelab
start: 2026-11-23T05:00:00Z
hosts:
  - { name: host1, votes: 3, always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02' }
guests:
  - { vmid: 200, kind: vm, name: nas, host: host2 }
  - vmid: 201
    kind: ct
    name: jellyfin
    host: host2
    habits: [{ days: Mon-Fri, from: '03:00', for: 18h }]
tokens: [{ id: 'root@pam!full', secret: '11111111-2222-3333-4444-555555555555' }]
";

const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', enforce: true, wake: { proven: true } }
guests:
  - { match: { name: nas }, otherwise: shutdown }
  - { match: { name: jellyfin }, otherwise: shutdown, in_use: wait, needs: [nas] }
";

#[test]
fn status_why_and_the_page_say_who_is_in_use_and_who_is_needed() {
    let home = Home::of(WORLD, POLICY);
    let page = free_address();
    home.configure(|config| {
        format!("{config}page: {{ listen: '{page}', url: 'https://spot.example.org' }}\n")
    });
    let mut service = home.service();
    service.says("guest 201 is in use");
    for (command, words) in [
        (&["status"][..], "201 jellyfin (in use)"),
        (&["status"], "200 nas (needed by 201)"),
        (&["why", "jellyfin"], "It is in use."),
        (&["why", "nas"], "It is needed by"),
    ] {
        let (_, out, err) = home.spot(command);
        assert!(out.contains(words), "{words}: {out}{err}");
    }
    let shown = request(page, "GET", "/");
    assert!(shown.contains(", in use, needs 200") && shown.contains(", needed by 201"), "{shown}");
}
