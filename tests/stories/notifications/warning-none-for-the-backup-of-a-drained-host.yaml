# A drained host stays on, so its guests are backed up, and nobody is warned that they will not be.
home: stock
backups: [{ id: nightly, schedule: "21:00", storage: local, all: 1, lasts: 40m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [103] }, otherwise: shutdown }
begins: Mon 12:00
events:
  - { at: "Mon 20:00", drain: host2, yes: true }
ends: Mon 23:00
expect:
  - { from: "Mon 20:00", until: "Mon 23:00", on: [host2], backed_up: [103] }
  - { from: "Mon 20:10", until: "Mon 23:00", at_most: { notices: 0 } }
