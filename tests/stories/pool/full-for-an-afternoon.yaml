# host1 runs everything while host2 sleeps. At ten two of its VMs begin to use all of their memory: more than 85 % of
# host1's. host2 comes on, and the smallest VM that makes room enough moves there.
# At three one of them is done. host2 still waits a while, hands the VM back and sleeps.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 130, kind: vm, name: database, host: host1, memory_mib: 8192, disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, name: search, host: host1, memory_mib: 6144, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { vmid: [100] }, pinned: true }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 85%, cpu: 80%, for: 5m } }
begins: Mon 08:00
events:
  - { at: "Mon 08:01", load: { guest: 130, memory: 20% } }
  - { at: "Mon 08:01", load: { guest: 131, memory: 20% } }
  - { at: "Mon 10:00", load: { guest: 130, memory: 100% } }
  - { at: "Mon 10:00", load: { guest: 131, memory: 100% } }
  - { at: "Mon 15:00", load: { guest: 130, memory: 30% } }
ends: Mon 20:00
expect:
  - { from: "Mon 08:00", until: "Mon 10:04", off: [host2] }
  - { from: "Mon 10:25", until: "Mon 15:35", running: { 101: host2, 130: host1, 131: host1 } }
  - { from: "Mon 16:15", off: [host2], running: { 101: host1 } }
  - { from: "Mon 08:00", off: [host3] }
  - { at_most: { moves: 2, notices: 0 } }
