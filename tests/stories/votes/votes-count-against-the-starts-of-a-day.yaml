# host2 may be started once a day. After the second turn host3 keeps the vote until midnight.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 10m, starts_a_day: 1 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: build }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: render, hosts: [host3], run: [{ from: "0 13,19 * * *", for: 3h }] }
begins: Mon 12:30
ends: Tue 01:00
expect:
  - { at: "Mon 16:30", on: [host2], off: [host3] }
  - { from: "Mon 20:00", until: "Mon 23:59", on: [host3], off: [host2] }
  - { at: "Mon 23:00", shown: [starts_a_day], of: [host2] }
  - { from: "Tue 00:45", on: [host2], off: [host3] }
  - { at_most: { seconds_without_quorum: 0 } }
