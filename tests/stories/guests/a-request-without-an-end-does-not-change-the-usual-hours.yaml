# A guest that was requested without an end does not return in later windows either.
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
  - { at: "Mon 18:00", up: 120, for: 1h }
  - { at: "Mon 18:30", up: 120 }
ends: Tue 17:30
expect:
  - { at: "Tue 17:25", stopped: [120] }
