# host1 is full in the afternoon, and host2 takes a VM of 8 GiB. In the evening that uses a third of its memory, as do
# the others: it fits on host1 again, whatever its limit is, and host2 sleeps.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 110, kind: vm, name: cloud, host: host1, memory_mib: 8192, disks: [{ storage: nas }] }
  - { vmid: 120, kind: vm, name: photos, host: host1, memory_mib: 5120, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 65% } }
begins: Mon 13:00
events:
  - { at: "Mon 13:01", load: { guest: 101, memory: 100% } }
  - { at: "Mon 13:01", load: { guest: 110, memory: 100% } }
  - { at: "Mon 13:01", load: { guest: 120, memory: 100% } }
  - { at: "Mon 17:00", load: { guest: 101, memory: 30% } }
  - { at: "Mon 17:00", load: { guest: 110, memory: 30% } }
  - { at: "Mon 17:00", load: { guest: 120, memory: 30% } }
ends: Mon 23:00
expect:
  - { from: "Mon 13:30", until: "Mon 17:30", running: { 110: host2 } }
  - { from: "Mon 18:15", off: [host2], running: { 110: host1 } }
  - { at_most: { moves: 2 } }
