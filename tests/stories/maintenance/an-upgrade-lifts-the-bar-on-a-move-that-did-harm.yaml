# Container 201 is stopped for a migration that fails, so the move is barred for a day.
# An upgrade of host1 may have removed the cause. spot notices it within six hours, and tries again.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
guests:
  - vmid: 201
    kind: ct
    name: media
    host: host2
    disks: [{ storage: nas }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [201] }, prefer: [host2, host1], restart: true }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }
begins: Mon 17:00
events:
  - { at: "Mon 17:55", migration_aborted: 201 }
  - { at: "Mon 19:00", upgrade: { host: host1, version: "9.2.11" } }
ends: Tue 01:00
expect:
  - { from: "Mon 18:15", until: "Mon 19:00", running: { 201: host2 }, at_most: { moves: 0 } }
  - { at: "Tue 00:55", running: { 201: host1 }, off: [host2] }
