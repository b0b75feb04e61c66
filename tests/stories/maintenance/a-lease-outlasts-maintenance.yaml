# anna has a lease for the desktop on host3 until half past ten.
# At half past eight bert drains host3 to change a fan. The desktop moves to host1, and host3 stays on.
# At nine he undrains host3. anna's lease is still in force, so the desktop returns.
# At half past ten it moves to host1, and host3 sleeps.
home: reference
hosts:
  - { name: host2, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host3, host2, host1], restart: true }
  policies: []
begins: Mon 07:30
events:
  - { at: "Mon 08:00", up: 101, for: 150m, by: anna }
  - { at: "Mon 08:30", drain: host3, by: bert, yes: true }
  - { at: "Mon 09:00", release: host3, by: bert }
ends: Mon 12:00
expect:
  - { from: "Mon 08:00", until: "Mon 10:29", running: [101] }
  - { from: "Mon 08:45", until: "Mon 08:59", on: [host3], running: { 101: host1 } }
  - { from: "Mon 09:15", until: "Mon 10:29", running: { 101: host3 } }
  - { at: "Mon 11:15", off: [host3], running: { 101: host1 } }
