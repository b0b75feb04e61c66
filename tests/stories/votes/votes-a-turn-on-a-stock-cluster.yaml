# host3 is on for its window and takes the vote. host2 sleeps with its container, and is back before host3 goes.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 10m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: build }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: render, hosts: [host3], run: [{ from: "0 9 * * *", for: 4h }] }
begins: Mon 08:30
ends: Mon 13:30
expect:
  - { from: "Mon 09:45", until: "Mon 12:45", on: [host3], off: [host2] }
  - { from: "Mon 12:58", on: [host2] }
  - { from: "Mon 13:05", off: [host3] }
  - { at: "Mon 13:00", running: { 103: host2 } }
  - { at_most: { seconds_without_quorum: 0, moves: 0 } }
  - { from: "Mon 08:45", at_most: { notices: 0 } }
