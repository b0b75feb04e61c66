# The owner has armed the card of host2 only until its next boot, and the test wake passes.
# After that boot the card is disarmed, so host2 stays on when its window ends.
# Once the card is armed for good, host2 sleeps, and wakes for its next window.
home: reference
hosts: [{ name: host2, version: "9.2.11", wol: disarmed, state: on }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", enforce: true, wake: { proven: false } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", to: "09:00" }, { from: "11:00", for: 1h }] }
begins: Mon 08:00
events:
  - { at: "Mon 08:10", ethtool: { host: host2, wol: armed } }
  - { at: "Mon 08:15", test-wake: host2, by: anna, yes: true }
  - { at: "Mon 09:40", ethtool: { host: host2, wol: armed, for_good: true } }
ends: Mon 11:10
expect:
  - { from: "Mon 08:40", until: "Mon 09:39", on: [host2] }
  - { at: "Mon 10:30", off: [host2] }
  - { at: "Mon 11:05", on: [host2] }
