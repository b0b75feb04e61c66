# With one vote each, host2 is on for its vote. It carries what host1 cannot, and host3 sleeps.
home: equals
guests:
  - { vmid: 401, kind: vm, name: vm401, host: host3, memory_mib: 14336, disks: [{ storage: nas }] }
  - { vmid: 402, kind: vm, name: vm402, host: host3, memory_mib: 14336, disks: [{ storage: nas }] }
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
  - { from: "Mon 21:00", until: "Tue 07:30", on: [host1, host2], off: [host3], running: [101, 401, 402] }
  - { at: "Tue 09:00", running: { 401: host3, 402: host3 } }
  - { at_most: { seconds_without_quorum: 0 } }
