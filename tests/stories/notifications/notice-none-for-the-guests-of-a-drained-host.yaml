# A drain shuts a guest down during its window. The owner has asked for that, and gets no warning.
home: reference
guests: [{ vmid: 130, kind: vm, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }]
  policies: [{ name: office, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 09:00
events:
  - { at: "Mon 09:10", drain: host2, yes: true }
  - { at: "Mon 10:30", undrain: host2 }
ends: Mon 10:45
expect:
  - { at: "Mon 10:25", stopped: [130], told: [130] }
  - { from: "Mon 09:05", at_most: { notices: 0 } }
  - { at: "Mon 10:45", running: { 130: host2 } }
