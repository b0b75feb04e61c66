# host2 is on when spot first looks, and stays on after its test wake. The guest that was shut down for the test
# runs again, and the one that was moved returns.
home: reference
guests:
  - { vmid: 130, kind: vm, name: games, host: host2, disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, name: web, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }
begins: Mon 09:00
events:
  - { at: "Mon 09:20", test-wake: host2, yes: true }
ends: Mon 10:30
expect:
  - { at: "Mon 10:00", on: [host2] }
  - { at: "Mon 10:00", running: { 130: host2, 131: host2 } }
