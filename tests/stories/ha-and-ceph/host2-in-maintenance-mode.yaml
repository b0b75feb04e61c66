# At five the owner puts host2 into the maintenance mode of PVE's HA manager. Its window closes at six.
# spot leaves host2 and its guests to him.
# He ends the maintenance at eight. The guests move to host1, and host2 sleeps.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 17:00", maintenance: { host: host2, on: true } }
  - { at: "Mon 20:00", maintenance: { host: host2, on: false } }
ends: Mon 22:30
expect:
  - { from: "Mon 17:00", until: "Mon 19:59", on: [host2], running: { 101: host2, 102: host2 } }
  - { at: "Mon 21:15", off: [host2], running: { 101: host1, 102: host1 } }
