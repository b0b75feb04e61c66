# The service restarts between two commands and their undo. The earlier lease still comes back.
home: single
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
begins: Mon 10:00
events:
  - { at: "Mon 10:05", down: host1, yes: true }
  - { at: "Mon 10:20", up: host1, for: 2h }
  - { at: "Mon 10:30", up: host1, for: 8h }
  - { at: "Mon 10:35", service_down: 15m }
  - { at: "Mon 11:00", undo: host1 }
ends: Mon 12:40
expect: [{ from: "Mon 10:30", until: "Mon 12:15", on: [host1] }, { at: "Mon 12:35", off: [host1] }]
