# host2 is on when `spot` first looks, and sleeps four hours later. In the afternoon host1 is full: that is the first
# time today that host2 is needed, so it sleeps again when host1 has room.
home: reference
guests:
  - { vmid: 110, kind: vm, name: cloud, host: host1, memory_mib: 8192, disks: [{ storage: nas }] }
  - { vmid: 120, kind: vm, name: photos, host: host1, memory_mib: 5120, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { name: photos }, prefer: [host2, host1] }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 65% } }
begins: Mon 08:00
events:
  - { at: "Mon 08:01", load: { guest: 101, memory: 30% } }
  - { at: "Mon 08:01", load: { guest: 110, memory: 30% } }
  - { at: "Mon 08:01", load: { guest: 120, memory: 30% } }
  - { at: "Mon 14:00", load: { guest: 101, memory: 100% } }
  - { at: "Mon 14:00", load: { guest: 110, memory: 100% } }
  - { at: "Mon 14:00", load: { guest: 120, memory: 100% } }
  - { at: "Mon 17:00", load: { guest: 101, memory: 30% } }
  - { at: "Mon 17:00", load: { guest: 110, memory: 30% } }
  - { at: "Mon 17:00", load: { guest: 120, memory: 30% } }
ends: Mon 23:00
expect:
  - { from: "Mon 12:30", until: "Mon 13:59", off: [host2] }
  - { from: "Mon 14:30", until: "Mon 17:00", running: { 120: host2 } }
  - { from: "Mon 18:20", off: [host2], running: { 120: host1 } }
