# host3 has the vote for the time of a lease. The first lease runs out, and the second is released early. Both times
# host3 goes off as soon as host2 is back, and not half an hour later.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 10m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: build }, prefer: [host2], otherwise: shutdown }
begins: Mon 08:30
events:
  - { at: "Mon 09:00", up: host3, for: 3h, by: anna }
  - { at: "Mon 13:00", up: host3, for: 6h, by: anna }
  - { at: "Mon 14:00", release: host3, by: anna }
ends: Mon 14:45
expect:
  - { at: "Mon 11:00", on: [host3], off: [host2] }
  - { at: "Mon 12:45", on: [host2], off: [host3] }
  - { at: "Mon 13:59", on: [host3], off: [host2] }
  - { from: "Mon 14:20", on: [host2], off: [host3] }
  - { at_most: { seconds_without_quorum: 0 } }
