# host2 and host3 are idle. anna requested one until ten and the other without an end.
# The first stays on until ten. The second counts as idle after half an hour and sleeps.
home: reference
hosts:
  - { name: host2, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", idle: { below: 5%, for: 30m } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", idle: { below: 5%, for: 30m } }
  guests:
    - { match: { any: true }, pinned: true }
  policies: []
begins: Mon 18:00
events:
  - { at: "Mon 19:00", up: host2, for: 3h, by: anna }
  - { at: "Mon 19:00", up: host3, by: anna }
ends: Mon 23:30
expect:
  - { from: "Mon 19:10", until: "Mon 21:58", on: [host2] }
  - { from: "Mon 19:10", until: "Mon 19:28", on: [host3] }
  - { from: "Mon 20:00", off: [host3] }
  - { from: "Mon 22:30", off: [host2] }
