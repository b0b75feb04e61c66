# Three equal votes, no schedule. host2 is on for its vote, and the desktop runs there. Its plug is pulled for two
# minutes.
home: equals
hosts:
  - { name: host3, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies: []
begins: Mon 07:30
events:
  - { at: "Tue 10:00", cut: host2 }
  - { at: "Tue 10:02", mains_back: host2 }
ends: Wed 12:00
expect:
  - { at: "Tue 11:30", on: [host2], running: { 101: host2 } }
  - { from: "Tue 12:30", off: [host3] }
