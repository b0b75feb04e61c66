# host2 must not be woken before two o'clock, so host3 keeps the vote beyond its window.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 10m, quiet: [{ from: "0 12 * * *", for: 2h }] }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: build }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: render, hosts: [host3], run: [{ from: "0 9 * * *", for: 4h }] }
begins: Mon 08:30
ends: Mon 15:00
expect:
  - { from: "Mon 09:45", until: "Mon 13:59", on: [host3], off: [host2] }
  - { at: "Mon 13:30", shown: [quiet], of: [host2] }
  - { from: "Mon 14:45", on: [host2], off: [host3] }
  - { at_most: { seconds_without_quorum: 0 } }
