# The request succeeds only when the guest runs again, and not while it is still shutting down.
home: single
guests:
  - { vmid: 120, kind: vm, name: games, host: host1, disks: [{ storage: local-lvm }], state: stopped, shutdown_seconds: 150 }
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
  - { at: "Mon 18:30", down: 120 }
  - { at: "Mon 18:31", up: 120, for: 1h }
ends: Mon 19:00
expect:
  - { at: "Mon 18:45", running: [120] }
  - { from: "Mon 18:29", until: "Mon 19:00", at_most: { starts: 1, shutdowns: 1 }, of: [120] }
