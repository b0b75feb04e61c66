# host1 is full, and everything on it is pinned: no guest could go to host2, so it stays off.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 110, kind: vm, name: photos, host: host1, memory_mib: 14336, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 80% } }
begins: Mon 08:00
ends: Wed 08:00
expect:
  - { at: "Wed 07:00", off: [host2] }
