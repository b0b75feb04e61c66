# A script requests a render host and no guest: only the host starts, and the guest that prefers it stays
# where it runs.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host3, host1] }
settings: { doors: { render: { host: host3, idle: 1h } } }
begins: Mon 18:00
events:
  - { at: "Mon 20:00", door: render }
  - { at: "Mon 20:50", door: render }
ends: Mon 23:00
expect:
  - { from: "Mon 20:05", until: "Mon 21:49", on: [host3] }
  - { from: "Mon 22:00", until: "Mon 23:00", off: [host3] }
  - { running: { 101: host1, 102: host1 }, at_most: { moves: 0, notices: 0 } }
