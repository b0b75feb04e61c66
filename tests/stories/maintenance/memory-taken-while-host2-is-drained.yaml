# host2's window closes, and all its guests fit on host1. While they move, the owner starts a large VM on host1.
# The last of them no longer fit. They keep running on host2, which stays on for them.
# He deletes the large VM at eight, and host2 sleeps.
home: reference
guests:
  - { vmid: 101, memory_mib: 8192 }
  - { vmid: 104, kind: vm, name: wiki, host: host2, memory_mib: 2048, disks: [{ storage: nas }] }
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
  - { at: "Mon 18:00:10", create_guest: { vmid: 151, kind: vm, name: large, host: host1, memory_mib: 16384, disks: [{ storage: nas }] } }
  - { at: "Mon 20:00", delete_guest: 151 }
ends: Mon 22:00
expect:
  - { running: [101, 104] }
  - { from: "Mon 18:05", until: "Mon 19:59", on: [host2] }
  - { at: "Mon 19:15", running: { 102: host2, 104: host2 } }
  - { at: "Mon 21:30", off: [host2], running: { 101: host1, 104: host1 } }
