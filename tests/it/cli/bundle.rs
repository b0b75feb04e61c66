//! The replay of a support bundle has the bookings and the doors of its home.

use super::Home;

#[test]
fn a_replay_keeps_a_booking_and_has_the_doors_without_their_secrets() {
    let mut home = Home::new();
    home.write_with_mode("door-token", "0123456789abcdef-secret", 0o600);
    home.add_config(
        "page: { listen: '127.0.0.1:0' }
doors: { secret-door: { guest: 201, idle: 25m, token: { file: door-token } } }\n",
    );
    let _service = home.service();
    assert_eq!(home.run(&["up", "host3", "--from", "9:00", "--for", "1h"]).0, 0);
    assert_eq!(home.run(&["down", "host2", "--from", "19:00", "--for", "4h"]).0, 0);

    let (code, said) = home.run(&["history", "--bundle", "home.json"]);
    assert_eq!(code, 0, "{said}");
    assert!(!home.read("home.json").contains("secret"));

    home.write(
        "story.yaml",
        "home: home.json
begins: Mon 05:00
events: [{ at: Mon 11:00, door: door-1 }]
ends: Mon 20:30
expect:
  - { at: Mon 09:30, on: [host-3] }
  - { at: Mon 10:50, off: [host-3] }
  - { at: Mon 20:25, off: [host-2] }",
    );
    let (code, said) = home.run(&["demo", "--story", "story.yaml"]);
    assert_eq!(code, 0, "{said}");
}
