# The database and the shop are shut down with host2 on Monday evening.
# PVE's startup order starts the database first, and the shop ten minutes later.
# On Tuesday they start in that order.
home: reference
guests:
  - { vmid: 201, kind: vm, name: shop, host: host2, tags: [shop], startup: { order: 2 }, disks: [{ storage: nas }] }
  - { vmid: 202, kind: vm, name: database, host: host2, tags: [shop], startup: { order: 1, up: 600 }, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, ahead: 0 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: shop }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events: []
ends: Tue 09:30
expect:
  - { at: "Mon 18:45", off: [host2] }
  - { at: "Tue 08:09", running: [202], stopped: [201] }
  - { from: "Tue 08:30", running: [201, 202] }
