# A request without an end counts as a start in PVE, but not if it is undone.
home: single
guests:
  - { vmid: 120, kind: vm, name: games, host: host1, disks: [{ storage: local-lvm }], state: stopped }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: evening, hosts: [host1], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 17:00
events:
  - { at: "Mon 19:00", up: 120 }
  - { at: "Mon 19:05", undo: host1 }
ends: Tue 17:30
expect:
  - { at: "Mon 22:00", running: [120] }
  - { at: "Tue 17:25", stopped: [120], running: [100] }
