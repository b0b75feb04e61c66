# A guest with usual hours that was requested and stopped returns when somebody asks for its host. One without them does not.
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
  - { at: "Tue 11:00", up: 100 }
  - { at: "Tue 11:01", up: 120 }
  - { at: "Tue 11:20", down: 100 }
  - { at: "Tue 11:30", up: 101, for: 2h }
  - { at: "Tue 11:40", down: 120 }
  - { at: "Tue 12:00", up: host1, for: 1h }
ends: Tue 17:20
expect:
  - { from: "Tue 11:25", until: "Tue 11:59", stopped: [100] }
  - { at: "Tue 12:10", running: [100] }
  - { from: "Tue 11:45", until: "Tue 17:20", stopped: [120] }
