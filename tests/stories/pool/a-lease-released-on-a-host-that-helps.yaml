# host1 is full from ten on, and host2 helps. Anna needs host2 too, and is done after twenty minutes.
# Her release ends her lease, not the help: host2 stays on, and no guest moves twice.
# The same when host2 is drained at one and released at two.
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
  - { at: "Mon 12:00", up: host2, for: 2h, by: anna }
  - { at: "Mon 12:20", release: host2, by: anna }
  - { at: "Mon 13:00", drain: host2, by: owner, yes: true }
  - { at: "Mon 14:00", release: host2, by: owner }
ends: Mon 15:00
expect:
  - { from: "Mon 10:25", until: "Mon 12:59", running: { 101: host2, 130: host1, 131: host1 } }
  - { from: "Mon 10:25", on: [host2] }
