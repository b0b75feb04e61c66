# The first five minutes after a start are not measured, so they are not idle either, however short `idle.for` is.
home: reference
guests:
  - { vmid: 131, kind: vm, name: games, host: host3, state: stopped, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, min_on: 2m, idle: { below: 10%, for: 3m } }
  guests:
    - { match: { vmid: [131] }, prefer: [host3], otherwise: shutdown }
begins: Mon 09:00
events:
  - { at: "Mon 09:20", up: 131 }
  - { at: "Mon 09:22:30", load: { guest: 131, cpu: 90%, network: 40 MB/s } }
ends: Mon 10:00
expect:
  - { from: "Mon 09:23", until: "Mon 10:00", running: { 131: host3 } }
