# The guest dies while its host is out of reach, perhaps of the same failure. It is started when the host is back.
home: stock
hosts: [{ name: host1, votes: 3 }]
guests:
  - { vmid: 130, kind: vm, name: jellyfin, host: host2, disks: [{ storage: local-lvm, gib: 8 }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, otherwise: shutdown, in_use: wait }
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 17:30
events:
  - { at: "Mon 19:00", partition: [[host1], [host2], [host3]] }
  - { at: "Mon 19:05", crash_guest: 130 }
  - { at: "Mon 19:10", heal: true }
ends: Mon 20:00
expect:
  - { from: "Mon 19:20", running: { 130: host2 } }
