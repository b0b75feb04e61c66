# The big VM fits only on host2, and only if the small ones go to host1. host3 sleeps.
home: reference
hosts: [{ name: host3, state: on }]
guests:
  - { vmid: 401, kind: vm, name: vm401, host: host3, memory_mib: 26624, disks: [{ storage: nas }] }
  - { vmid: 402, kind: vm, name: vm402, host: host3, memory_mib: 3072, disks: [{ storage: nas }] }
  - { vmid: 403, kind: vm, name: vm403, host: host3, memory_mib: 3072, disks: [{ storage: nas }] }
  - { vmid: 404, kind: vm, name: vm404, host: host3, memory_mib: 3072, disks: [{ storage: nas }] }
  - { vmid: 405, kind: vm, name: vm405, host: host3, memory_mib: 3072, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: day, hosts: [host2, host3], run: [{ from: "0 8 * * *", for: 12h }] }
begins: Mon 07:30
ends: Tue 07:00
expect:
  - { from: "Mon 21:00", on: [host2], off: [host3], running: { 401: host2, 402: host1, 403: host1, 404: host1, 405: host1 } }
  - { at_most: { moves: 5 } }
