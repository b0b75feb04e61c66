# host2 may be started once a day for lack of room. So after its start it stays on until midnight, although host1 has
# room again; the next day has a start of its own.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 130, kind: vm, name: vm130, host: host1, memory_mib: 8192, disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, name: vm131, host: host1, memory_mib: 6144, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", starts_a_day: 1 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 85% } }
begins: Mon 08:00
events:
  - { at: "Mon 08:01", load: { guest: 130, memory: 20% } }
  - { at: "Mon 10:00", load: { guest: 130, memory: 100% } }
  - { at: "Mon 11:00", load: { guest: 130, memory: 20% } }
  - { at: "Tue 09:00", load: { guest: 130, memory: 100% } }
ends: Tue 10:00
expect:
  - { from: "Mon 10:15", until: "Mon 23:59", on: [host2] }
  - { from: "Tue 00:15", until: "Tue 09:00", off: [host2] }
  - { from: "Tue 09:15", on: [host2] }
