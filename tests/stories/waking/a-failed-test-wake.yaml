# The network card of host2 receives no packets. Its owner requests a test wake.
# host2 is powered off, and starts again by itself a few seconds later, as its firmware is set.
# No packet woke it, so the test has failed. It stays on after its window, and the owner is notified.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: false } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 11:00", lose_packets: { host: host2, packets: 100000 } }
  - { at: "Mon 11:00", comes_back: host2 }
  - { at: "Mon 12:00", test-wake: host2, by: anna, yes: true }
ends: Tue 07:00
expect:
  - { at: "Mon 13:00", on: [host2] }
  - { from: "Mon 18:00", on: [host2] }
  - { at: "Mon 19:00", shown: [unproven], of: [host2] }
