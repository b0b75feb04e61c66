# spot waits for a busy guest that anna started herself. So it does not warn that host3 goes off at 17:10.
# This story needs the close pace.
home: stock
hosts:
  - { name: host1, votes: 3 }
  - { name: host2, state: off }
  - { name: host3, state: off }
guests:
  - { vmid: 140, kind: vm, name: nixos, host: host3, state: stopped, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, watts: 12 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 40 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: 110 }
  guests:
    - { match: { any: true }, otherwise: shutdown }
begins: Sun 12:45
events:
  - { at: "Sun 13:00", up: host3, by: anna }
  - { at: "Sun 13:10", start_guest: 140 }
  - { at: "Sun 13:25", load: { guest: 140, cpu: 45%, bursts: { every: 10m, for: 3m } } }
ends: Sun 18:30
expect:
  - { from: "Sun 13:15", until: "Sun 18:30", running: [140] }
  - { from: "Sun 13:15", until: "Sun 18:30", at_most: { notices: 0 } }
