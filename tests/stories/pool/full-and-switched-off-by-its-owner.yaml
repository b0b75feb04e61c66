# host1 is full, and host2 helps. Its owner switches host2 off all the same: it stays off for twelve hours, although
# host1 is full the whole time. `spot up` would wake it at once.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 130, kind: vm, name: database, host: host1, memory_mib: 8192, disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, name: search, host: host1, memory_mib: 5120, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, reserve: 5% }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 80% } }
begins: Mon 08:00
events:
  - { at: "Mon 09:00", down: host2, by: anna, yes: true }
ends: Mon 23:00
expect:
  - { from: "Mon 08:30", until: "Mon 08:59", on: [host2] }
  - { from: "Mon 09:30", until: "Mon 20:59", off: [host2], running: [101, 130, 131] }
  - { from: "Mon 21:30", on: [host2] }
