# The VM returns to host1 when the request ends, so nothing is stopped.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 130, kind: vm, name: office, host: host1, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { vmid: [130] }, prefer: [host2, host1], otherwise: shutdown }]
begins: Mon 18:30
events: [{ at: "Mon 19:00", up: host2, for: 3h }]
ends: Mon 22:30
expect:
  - { at: "Mon 21:00", running: { 130: host2 } }
  - { at: "Mon 22:25", running: { 130: host1 }, off: [host2] }
  - { at_most: { notices: 0 } }
