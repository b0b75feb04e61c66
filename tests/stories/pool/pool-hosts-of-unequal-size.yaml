# host2 is too small for the VMs of host3, and host1 for those of host2. One host can sleep: the small one, although it is
# the cheaper.
home: reference
hosts: [{ name: host2, memory_gib: 24 }, { name: host3, state: on }]
guests:
  - { vmid: 401, kind: vm, name: vm401, host: host2, memory_mib: 16384, disks: [{ storage: nas }] }
  - { vmid: 402, kind: vm, name: vm402, host: host3, memory_mib: 20480, disks: [{ storage: nas }] }
  - { vmid: 403, kind: vm, name: vm403, host: host3, memory_mib: 16384, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: day, hosts: [host2, host3], run: [{ from: "0 8 * * *", for: 12h }] }
begins: Mon 07:30
ends: Tue 10:00
expect:
  - { from: "Mon 21:00", until: "Tue 07:30", on: [host3], off: [host2], running: [401, 402, 403] }
  - { at: "Tue 09:00", running: { 401: host2, 402: host3, 403: host3 } }
  - { at_most: { moves: 2 } }
