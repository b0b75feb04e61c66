# host2's window closes, and the wiki VM moves to host1. PVE cannot resume it there, and it stops.
# Only the move stopped it, so it is started on host1.
# The mail VM and the photos VM are not migrated either. They keep host2 on, and the owner is notified.
# An hour later the next one is tried, and it survives. The last one follows, and host2 sleeps.
home: reference
guests:
  - { vmid: 201, kind: vm, name: wiki, host: host2, memory_mib: 2048, tags: [home], disks: [{ storage: nas }] }
  - { vmid: 202, kind: vm, name: mail, host: host2, memory_mib: 2048, tags: [home], disks: [{ storage: nas }] }
  - { vmid: 203, kind: vm, name: photos, host: host2, memory_mib: 2048, tags: [home], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: home }, prefer: [host2, host1] }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 17:55", dies_on_arrival: 201 }
ends: Mon 21:30
expect:
  - { running: [202, 203] }
  - { from: "Mon 18:30", until: "Mon 18:55", running: { 201: host1 }, on: [host2] }
  - { at: "Mon 18:50", shown: [guest_waits], of: [host2] }
  - { from: "Mon 18:05", until: "Mon 18:55", at_most: { moves: 0 }, of: [202, 203] }
  - { at: "Mon 20:30", off: [host2], running: { 201: host1, 202: host1, 203: host1 } }
