# host2 was turned off last night. Today a lease ends a quarter of an hour before a booking, so it stays on until that ends.
home: stock
hosts:
  - { name: host1, votes: 3 }
  - { name: host2, state: off }
guests:
  - { vmid: 130, kind: vm, name: jellyfin, host: host2, disks: [{ storage: local-lvm, gib: 8 }], onboot: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown, in_use: wait }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 16:30
events:
  - { at: "Mon 20:00", down: host2 }
  - { at: "Tue 08:00", up: host2, from: "Tue 11:00", for: 1h }
  - { at: "Tue 09:45", up: host2, for: 1h }
ends: Tue 12:30
expect:
  - { from: "Tue 09:55", until: "Tue 11:59", running: { 130: host2 } }
  - { at: "Tue 12:15", off: [host2] }
