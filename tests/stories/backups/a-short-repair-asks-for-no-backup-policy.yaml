# host2, which is always on for its vote, is drained and off for two hours on Tuesday.
# Sunday's backup is five days away, so there is nothing to warn of.
home: stock
backups: [{ id: weekly, schedule: "sun 01:00", storage: local, vmid: "103", lasts: 20m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [103] }, otherwise: keep-awake }]
begins: Tue 07:30
events:
  - { at: "Tue 12:00", drain: host2, yes: true }
  - { at: "Tue 12:10", stop_guest: 103 }
  - { at: "Tue 12:15", down: host2, yes: true }
  - { at: "Tue 14:25", press: host2 }
  - { at: "Tue 14:35", undrain: host2 }
ends: Tue 15:00
expect:
  - { from: "Tue 12:00", until: "Tue 15:00", at_most: { notices: 0 } }
