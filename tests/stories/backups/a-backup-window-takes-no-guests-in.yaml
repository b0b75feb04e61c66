# The window of host2 ends at 18:00, and its guests leave. They like host3 second best, which is on at that moment, but
# only for the backup to its storage. They go to host1, and do not move a second time.
home: reference
hosts:
  - { name: host3, state: off }
storages:
  - { name: pbs, kind: pbs, content: backup, shared: true, served_by: host3 }
backups:
  - { id: evening, schedule: "18:00", storage: pbs, vmid: "100", lasts: 15m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host3, host1], restart: true }
  policies:
    - { name: backups, hosts: [host3], for_backups: { storage: pbs, before: 10m } }
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 14:00
events: []
ends: Mon 22:00
expect:
  - { at: "Mon 18:05", on: [host3] }
  - { at: "Mon 19:30", running: { 101: host1, 102: host1 }, off: [host2, host3] }
  - { from: "Mon 17:30", at_most: { moves: 2 } }
