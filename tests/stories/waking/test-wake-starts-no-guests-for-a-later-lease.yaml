# After its test wake host2 is sent off, and later woken for guest 131 alone. Guest 130, which was shut down for the
# test an hour before, stays off.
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
    - { match: { vmid: [131] }, prefer: [host2, host1] }
begins: Mon 09:00
events:
  - { at: "Mon 09:20", test-wake: host2, yes: true }
  - { at: "Mon 09:45", down: host2, yes: true }
  - { at: "Mon 10:20", up: 131, for: 2h }
ends: Mon 10:50
expect:
  - { at: "Mon 10:45", running: { 131: host2 }, stopped: [130] }
