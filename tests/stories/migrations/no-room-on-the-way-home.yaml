# The database has its disk on host2 itself, and its rule lets the disk move along.
# The window closes, and the first migration finds no room for the disk on host1. PVE only reports that it was aborted.
# The database keeps running, host2 stays on for it, and a later attempt succeeds.
home: reference
storages:
  - { name: fast, kind: zfspool }
guests:
  - { vmid: 110, kind: vm, name: db, host: host2, memory_mib: 1024, disks: [{ storage: fast, gib: 4 }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [110] }, prefer: [host2, host1], local_disks: move }
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 17:30", storage_full: 110 }
ends: Mon 22:00
expect:
  - { running: [110] }
  - { at: "Mon 21:00", off: [host2], running: { 110: host1 } }
  - { at_most: { moves: 3 }, of: [110] }
