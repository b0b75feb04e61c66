# VM 110 may use 16 GB and uses all of it, so host1 is full and host2 takes it. From 10:00 on it uses 3 GB: the memory
# in use counts, so it returns to host1, and host2 sleeps.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 110, kind: vm, name: photos, host: host1, memory_mib: 16384, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 85% } }
begins: Mon 09:00
ends: Tue 09:00
events:
  - { at: "Mon 10:00", load: { guest: 110, memory: 20% } }
expect:
  - { at: "Mon 09:20", running: { 110: host2 } }
  - { at: "Mon 12:00", off: [host2], running: { 110: host1 } }
