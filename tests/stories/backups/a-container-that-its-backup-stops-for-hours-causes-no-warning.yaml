# A backup in mode stop keeps a running container down for two hours of its window, as its owner has chosen. A break in
# the network changes nothing about that.
home: stock
hosts: [{ name: host1, votes: 3 }]
guests:
  - { vmid: 130, kind: ct, name: jellyfin, host: host2, disks: [{ storage: local-lvm, gib: 8 }] }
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
  - { at: "Mon 19:00", backup: { host: host2, guests: [130], for: 2h, mode: stop } }
  - { at: "Mon 19:10", partition: [[host1], [host2], [host3]] }
  - { at: "Mon 19:11", heal: true }
ends: Mon 21:25
expect:
  - { from: "Mon 19:25", until: "Mon 20:55", at_most: { notices: 0 } }
  - { at: "Mon 21:10", running: { 130: host2 } }
  - { at_most: { starts: 0 }, of: [130] }
