# The owner drains host2 for a repair, and freezes it while it is open.
# It stays drained through the freeze and after it: its guest returns only after `spot undrain`.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2, host1] }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }
begins: Mon 09:00
events:
  - { at: "Mon 09:10", drain: host2 }
  - { at: "Mon 09:30", freeze: host2 }
  - { at: "Mon 10:00", unfreeze: host2 }
  - { at: "Mon 11:00", undrain: host2 }
ends: Mon 11:30
expect:
  - { from: "Mon 09:25", until: "Mon 10:59", running: { 130: host1 }, on: [host2], at_most: { moves: 0 } }
  - { at: "Mon 11:25", running: { 130: host2 } }
