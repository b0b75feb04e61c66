# anna needs one file from host2 at ten at night and types `spot up host2 --for 15m`.
# The desktop and three other guests prefer host2 when it is on.
# A quarter of an hour is not worth four migrations there and four back.
# host2 is on for little more than a quarter of an hour.
home: reference
guests:
  - { vmid: 111, kind: vm, name: a, host: host1, memory_mib: 4096, disks: [{ storage: nas }] }
  - { vmid: 112, kind: vm, name: b, host: host1, memory_mib: 4096, disks: [{ storage: nas }] }
  - { vmid: 113, kind: ct, name: c, host: host1, memory_mib: 512, disks: [{ storage: nas }] }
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
  - { at: "Mon 22:00", up: host2, for: 15m, by: anna, because: a file }
ends: Tue 03:30
expect:
  - { from: "Mon 21:55", until: "Tue 03:00", at_most: { moves: 2 } }
  - { at: "Mon 22:10", on: [host2] }
  - { from: "Mon 23:00", off: [host2] }
