# In a dry run host2 stays on after a test wake, so its guests return as part of the test. That also holds for
# the second test, when host2 no longer has a reason to be on.
settings: { mode: dry-run }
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
  - { at: "Mon 14:00", test-wake: host2, yes: true }
ends: Mon 15:00
expect:
  - { from: "Mon 09:40", until: "Mon 13:59", running: { 130: host2, 131: host2 } }
  - { from: "Mon 14:20", until: "Mon 15:00", running: { 130: host2, 131: host2 } }
