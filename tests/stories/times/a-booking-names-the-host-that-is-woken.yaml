# The guest prefers host3, but cannot leave host2 once that is off. So host2 is woken, against the request of bert.
home: reference
guests:
  - { vmid: 140, kind: vm, name: render, host: host2, state: stopped, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [140] }, prefer: [host3, host2], otherwise: shutdown }
begins: Mon 09:45
events:
  - { at: "Mon 10:00", down: host2, from: "Mon 14:00", for: 8h, by: bert }
  - { at: "Mon 10:10", up: 140, from: "Mon 16:00", for: 1h, by: anna }
ends: Mon 16:30
expect:
  - { at: "Mon 15:00", off: [host2, host3] }
  - { at: "Mon 16:20", running: { 140: host2 }, off: [host3] }
