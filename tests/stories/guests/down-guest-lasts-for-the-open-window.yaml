# A guest with usual hours that is stopped in its window stays off in it, also after a reboot, and returns in the next.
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
  - { at: "Tue 15:00", up: 100, for: 4h }
  - { at: "Tue 18:00", down: 100 }
  - { at: "Tue 19:00", reboot: host1 }
ends: Wed 17:20
expect:
  - { from: "Tue 18:05", until: "Wed 16:45", stopped: [100] }
  - { at: "Tue 19:20", running: [101] }
  - { at: "Wed 17:15", running: [100, 101] }
