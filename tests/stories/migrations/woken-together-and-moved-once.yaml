# anna requests host2 and host3 together, and host2 boots faster.
# The desktop prefers host3 to host2, and host2 to host1. It waits for host3, and moves once.
# The web container belongs on host2 and moves there at once.
home: reference
hosts:
  - { name: host2, state: off }
  - { name: host3, boot_seconds: 180 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { tag: desktop }, prefer: [host3, host2, host1] }
    - { match: { tag: build }, prefer: [host2, host1], restart: true }
  policies: []
begins: Mon 07:30
events:
  - { at: "Mon 10:00", up: [host2, host3], for: 3h, by: anna }
ends: Mon 14:30
expect:
  - { at: "Mon 10:20", running: { 101: host3, 102: host2 } }
  - { from: "Mon 10:00", until: "Mon 12:00", at_most: { moves: 1 }, of: [101] }
  - { at: "Mon 14:00", off: [host2, host3], running: { 101: host1, 102: host1 } }
